package differential

// addEnv adds random env variables. Steps, step templates, pod templates and ConfigMaps share a few variable names, to test which one takes precedence.
func (g *generator) addEnv(c chooser, to object, s scope, percent uint64) {
	c = c.at("env")
	for _, name := range c.some(percent, "A", "B", "C") {
		switch c := c.at(name); {
		case c.chance("valueFrom", 12):
			g.usesConfig = true
			to.add("env", object{"name": name, "valueFrom": object{"configMapKeyRef": object{"name": s.configName(c), "key": "A"}}})
		case c.chance("empty", 12):
			to.add("env", object{"name": name, "value": ""})
		case c.chance("extends", 20):
			text := s.withoutNUL().text(c).content.(string) //nolint:forcetypeassert // the content from text is always a string
			to.add("env", object{"name": name, "value": "$(" + name + ") " + text})
		default:
			to.add("env", object{"name": name, "value": s.withoutNUL().text(c).content})
		}
	}
}

func (g *generator) addEnvFrom(c chooser, to object, s scope) {
	if c.chance("envFrom", 30) {
		g.usesConfig = true
		to.add("envFrom", object{"configMapRef": object{"name": s.configName(c.at("envFrom"))}})
	}
}

func addUser(c chooser, to object, percent uint64) {
	if c.chance("user", percent) {
		to["securityContext"] = object{"runAsUser": pick(c, "uid", 1000, 2000, 0)}
	}
}

func addWorkingDir(c chooser, to object, s scope) {
	if c.chance("workingDir", 15) {
		to["workingDir"] = pick(c, "parent", "/tmp/", "/workspace/") + s.configName(c.at("workingDir"))
	}
}

// addPodTemplate adds a pod template to a run, or to one of a PipelineRun's tasks.
func (g *generator) addPodTemplate(c chooser, to object, percent uint64) {
	if c.chance("podTemplate", percent) {
		c, template := c.at("podTemplate"), object{}
		g.addEnv(c, template, literalScope(), 50)
		addUser(c, template, 25)
		to["podTemplate"] = template
	}
}

// workspaceBinding returns a random volume binding for the workspace "w". needsParam is true if the binding contains $(params.cfg).
func (g *generator) workspaceBinding(c chooser, mayUseParam bool) (binding object, needsParam bool) {
	c, binding = c.at("binding"), object{"name": "w"}
	name := pick(c, "name", configNames()...)
	if needsParam = mayUseParam && c.chance("param", 70); needsParam {
		name = "$(params.cfg)"
	}
	if g.claims {
		binding["subPath"], binding["volumeClaimTemplate"] = name, object{"spec": claimSpec()}
		return binding, needsParam
	}
	source := pick(c, "source", "configMap", "items", "projected", "emptyDir")
	g.usesConfig = g.usesConfig || source != "emptyDir"
	switch source {
	case "configMap":
		binding["configMap"] = object{"name": name}
	case "items":
		binding["configMap"] = object{"name": "dev", "items": []any{object{"key": "A", "path": name}}}
	case "projected":
		binding["projected"] = object{"sources": []any{object{"configMap": object{"name": name}}}}
	default:
		binding["emptyDir"], binding["subPath"] = object{}, name
	}
	return binding, needsParam
}
