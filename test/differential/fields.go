package differential

import "slices"

// A field puts variables into one place of a fieldRun.
type field struct {
	name    string
	percent uint64
	set     func(c chooser)
}

// The chances of a field. A result in a rare field prevents prestart, so higher chances would leave few pods prestarted.
const (
	often  = 25
	rarely = 3
)

func (r *fieldRun) fields() []field {
	return slices.Concat(r.processFields(), r.containerFields(), r.volumeFields(), r.pipelineFields())
}

// anyText returns a value that need not be a valid name.
func anyText(c chooser) string {
	return pick(c, "text", word, "", "two words", "$$", "$(KUBERNETES_SERVICE_PORT)", `"quoted"`, "-entrypoint")
}

func configMapSource() object { return object{"configMap": object{"name": word}} }

func whenEqual(input, value string) object {
	return object{"input": input, "operator": "in", "values": []any{value}}
}

// processFields returns the fields that the entrypoint or the kubelet's $(NAME) expansion reads.
func (r *fieldRun) processFields() []field {
	return []field{
		{"script", often, func(c chooser) { r.script += "echo '" + r.param(c, anyText(c)) + "'\n" }},
		{"command", often, func(c chooser) { r.step.add("command", r.kubeletText(c, "sh"), "-c", r.script, "sh") }},
		{"args", often, func(c chooser) { r.step.add("args", r.kubeletText(c, anyText(c))) }},
		{"env", 2 * often, func(c chooser) {
			name := pick(c, "name", "A", "HOME", "TMPDIR", "LANG", "GODEBUG", "HOSTNAME")
			r.step.add("env", object{"name": name, "value": r.kubeletText(c, anyText(c))})
		}},
		{"when", often, func(c chooser) {
			r.step.add("when", whenEqual(r.kubeletText(c, word), r.kubeletText(c.at("values"), word)))
		}},
		{"output", often, func(c chooser) {
			stream := pick(c, "stream", "stdoutConfig", "stderrConfig")
			r.step[stream] = object{"path": "/tekton/results/" + r.kubeletText(c, word)}
			r.spec.add("results", object{"name": word})
		}},
		{"subPathExpr", often, func(c chooser) { r.mount(configMapSource(), object{"subPathExpr": r.kubeletText(c, word)}) }},
		{"podEnv", often, func(c chooser) { r.podTemplate.add("env", object{"name": "POD", "value": r.param(c, anyText(c))}) }},
		{"secret", often, func(chooser) {
			r.step.add("envFrom", object{"secretRef": object{"name": word}})
			r.mount(object{"secret": object{"secretName": word}}, nil)
		}},
		{"action", 3 * rarely, func(c chooser) {
			r.create("StepAction", "copy", object{
				"image": image, "params": []any{object{"name": "p"}}, "results": []any{object{"name": "r"}},
				"args": []any{"$(params.p)"}, "script": `printf %s "$1" >$(step.results.r.path)`,
			})
			r.spec.add("steps", object{"name": "copy", "ref": object{"name": "copy"}, "params": []any{object{"name": "p", "value": r.param(c, word)}}})
			r.step.add("env", object{"name": "COPY", "value": "$(steps.copy.results.r)"})
		}},
	}
}

func (r *fieldRun) containerFields() []field {
	return []field{
		{"image", rarely, func(c chooser) { r.step["image"] = r.param(c, image) }},
		{"imagePullPolicy", rarely, func(c chooser) { r.step["imagePullPolicy"] = r.param(c, "IfNotPresent") }},
		{"workingDir", rarely, func(c chooser) { r.step["workingDir"] = pick(c, "parent", "/tmp/", "/workspace/") + r.param(c, word) }},
		{"onError", rarely, func(c chooser) { r.step["onError"], r.script = r.param(c, "continue"), r.script+"exit 3\n" }},
		{"valueFrom", rarely, func(c chooser) {
			ref := object{"name": r.param(c, word), "key": r.param(c.at("key"), word), "optional": true}
			r.step.add("env", object{"name": "FROM", "valueFrom": object{pick(c, "kind", "configMapKeyRef", "secretKeyRef"): ref}})
		}},
		{"fieldRef", rarely, func(c chooser) {
			r.step.add("env", object{"name": "FIELD", "valueFrom": object{"fieldRef": object{"fieldPath": "metadata." + r.param(c, "name")}}})
		}},
		{"envFrom", rarely, func(c chooser) {
			ref := object{"name": r.param(c, word), "optional": true}
			r.step.add("envFrom", object{"prefix": r.param(c.at("prefix"), word), pick(c, "kind", "configMapRef", "secretRef"): ref})
		}},
		{"sidecar", rarely, func(c chooser) {
			r.spec.add("sidecars", object{"name": "side", "image": image, "command": []any{"sleep"}, "args": []any{r.param(c, "600")}})
		}},
		{"hostAliases", rarely, func(c chooser) {
			r.podTemplate.add("hostAliases", object{"ip": "192.0.2.1", "hostnames": []any{r.param(c, word)}})
		}},
		{"dnsConfig", rarely, func(c chooser) { r.podTemplate["dnsConfig"] = object{"searches": []any{r.param(c, word)}} }},
		{"nodeSelector", rarely, func(c chooser) { r.podTemplate["nodeSelector"] = object{"kubernetes.io/os": r.param(c, "linux")} }},
	}
}

func (r *fieldRun) volumeFields() []field {
	// The sources are optional, so that a wrong name gives a wrong value instead of a pod that is replaced.
	source := func(c chooser, nameField string) object {
		item := object{"key": r.param(c.at("key"), word), "path": r.param(c.at("path"), word)}
		return object{nameField: r.param(c, word), "optional": true, "items": []any{item}}
	}
	return []field{
		{"mountPath", rarely, func(c chooser) { r.mount(configMapSource(), object{"mountPath": "/m/" + r.param(c, word)}) }},
		{"subPath", rarely, func(c chooser) { r.mount(configMapSource(), object{"subPath": r.param(c, word)}) }},
		{"volumeName", rarely, func(c chooser) {
			name := object{"name": r.param(c, word)}
			r.mount(merged(name, configMapSource()), name)
		}},
		{"configMap", rarely, func(c chooser) { r.mount(object{"configMap": source(c, "name")}, nil) }},
		{"secretName", rarely, func(c chooser) { r.mount(object{"secret": source(c, "secretName")}, nil) }},
		{"projected", rarely, func(c chooser) {
			r.mount(object{"projected": object{"sources": []any{object{pick(c, "kind", "configMap", "secret"): source(c, "name")}}}}, nil)
		}},
		{"claimName", rarely, func(c chooser) {
			r.mount(object{"persistentVolumeClaim": object{"claimName": r.param(c, r.claim(word))}}, nil)
		}},
		{"workspacePath", rarely, func(c chooser) {
			r.bind(merged(object{"name": "a"}, configMapSource()), nil, object{"mountPath": "/m/w-" + r.param(c, word)})
		}},
	}
}

func (r *fieldRun) pipelineFields() []field {
	return []field{
		{"workspaceSubPath", rarely, func(c chooser) {
			r.bind(merged(object{"name": "b"}, configMapSource()), object{"subPath": r.text(c, word)}, nil)
		}},
		{"binding", rarely, func(c chooser) {
			r.bind(object{"name": "c", "configMap": object{"name": r.text(c, word), "optional": true}}, nil, nil)
		}},
		{"guard", 3 * rarely, func(c chooser) { r.use.add("when", whenEqual(r.text(c, pick(c, "input", word, "other")), word)) }},
		{"displayName", rarely, func(c chooser) { r.use["displayName"] = r.text(c, word) }},
		{"matrix", rarely, func(c chooser) {
			r.use["matrix"] = object{"params": []any{object{"name": "os", "value": []any{r.text(c, word)}}}}
			r.spec.add("params", object{"name": "os"})
			r.step.add("args", "$(params.os)")
		}},
	}
}
