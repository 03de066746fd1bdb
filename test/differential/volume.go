package differential

import "slices"

// A source is a random volume source.
type source struct {
	fields   object
	readOnly bool
}

// bindingSource returns a random volume source that is valid in a workspace binding. The volume is writable unless mayBeReadOnly is set.
func (g *generator) bindingSource(c chooser, mayBeReadOnly bool) source {
	kinds := []string{"emptyDir", "memory"}
	if mayBeReadOnly {
		kinds = append(kinds, "configMap", "secret", "projected", "absent")
	}
	switch kind := pick(c, "kind", kinds...); kind {
	case "emptyDir":
		return source{fields: object{"emptyDir": object{}}}
	case "memory":
		return source{fields: object{"emptyDir": object{"medium": "Memory", "sizeLimit": "8Mi"}}}
	case "configMap":
		g.usesConfig = true
		return source{object{kind: withFileOptions(c, object{"name": pick(c, "name", configNames()...)}, "defaultMode")}, true}
	case "secret":
		return source{object{kind: withFileOptions(c, object{"secretName": g.plainSecret()}, "defaultMode")}, true}
	case "projected":
		g.usesConfig = true
		sources := []any{object{"configMap": withFileOptions(c, object{"name": "dev"}, "")}}
		if c.chance("secret", 50) {
			sources = append(sources, object{"secret": object{"name": g.plainSecret(), "items": []any{object{"key": "A", "path": "secret"}}}})
		}
		if c.chance("token", 30) {
			sources = append(sources, object{"serviceAccountToken": object{"path": "token"}})
		}
		return source{object{kind: object{"sources": sources}}, true}
	default:
		return source{object{"configMap": object{"name": "absent", "optional": true}}, true}
	}
}

// volumeSource returns a random volume source for a pod or Task. It uses only the volume types that the local test cluster supports.
func (g *generator) volumeSource(c chooser, name string) source {
	if !c.chance("volumeOnly", 35) {
		return g.bindingSource(c, true)
	}
	switch kind := pick(c, "only", "downwardAPI", "hostPath", "ephemeral", "persistentVolumeClaim", "image"); kind {
	case "downwardAPI":
		items := []any{object{"path": "run", "fieldRef": object{"fieldPath": "metadata.labels['tekton.dev/taskRun']"}}}
		return source{object{kind: object{"items": items}}, true}
	case "hostPath": // all runs share this directory, so containers mount it only read-only
		return source{object{kind: object{"path": "/run/differential", "type": "DirectoryOrCreate"}}, true}
	case "ephemeral":
		return source{fields: object{kind: object{"volumeClaimTemplate": object{"spec": claimSpec()}}}}
	case "image":
		return source{object{kind: object{"reference": image}}, true}
	default:
		return source{fields: object{kind: object{"claimName": g.claim(name)}}}
	}
}

// withFileOptions sometimes adds items and a file mode to a ConfigMap or Secret volume source. modeField is the mode's field name, or "" for no mode.
func withFileOptions(c chooser, fields object, modeField string) object {
	if c.chance("items", 30) {
		fields.add("items", object{"key": "A", "path": pick(c, "path", "A", "renamed"), "mode": pick(c, "itemMode", 0o644, 0o400)})
	}
	if modeField != "" && c.chance("mode", 30) {
		fields[modeField] = pick(c, "defaultMode", 0o755, 0o440, 0o400)
	}
	return fields
}

func claimSpec() object {
	return object{"accessModes": []any{"ReadWriteOnce"}, "resources": object{"requests": object{"storage": "1Mi"}}}
}

func (g *generator) claim(name string) string {
	return g.createCore("PersistentVolumeClaim", name, object{"spec": claimSpec()})
}

func (g *generator) plainSecret() string {
	return g.createCore("Secret", "plain", object{"stringData": object{"A": "secret-A", "B": "secret-B"}})
}

// createCore adds a core/v1 object to the generated test case, unless the object was already added. It returns the object's name.
func (g *generator) createCore(kind, name string, fields object) string {
	exists := func(o object) bool {
		metadata, _ := o["metadata"].(object)
		return o["kind"] == kind && metadata["name"] == name
	}
	if !slices.ContainsFunc(g.objects, exists) {
		metadata := object{"name": name}
		if annotations, ok := fields["annotations"]; ok {
			metadata["annotations"] = annotations
			delete(fields, "annotations")
		}
		fields["apiVersion"], fields["kind"], fields["metadata"] = "v1", kind, metadata
		g.objects = append(g.objects, fields)
	}
	return name
}
