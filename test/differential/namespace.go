package differential

import "sigs.k8s.io/yaml"

// The ConfigMaps that override settings in one namespace.
const (
	NamespaceFlags    = "tekton-feature-flags"
	NamespaceDefaults = "tekton-config-defaults"
)

// NamespaceTimeoutMinutes is in every generated NamespaceDefaults, so that a test can see when a webhook has loaded that ConfigMap.
const NamespaceTimeoutMinutes = "45"

// addNamespaceSettings sometimes adds ConfigMaps that turn artifacts on, or that give pods a default template.
func (g *generator) addNamespaceSettings(c chooser) {
	if g.inlineArtifacts = c.chance("artifacts", 35); g.inlineArtifacts {
		g.addSettings(NamespaceFlags, object{"enable-artifacts": "true"})
	}
	if c.chance("defaults", 25) {
		holder := object{}
		g.addPodTemplate(c.at("defaults"), holder, 100)
		template, err := yaml.Marshal(holder["podTemplate"])
		if err != nil {
			panic(err) // the template holds only maps, lists, strings and numbers
		}
		data := object{"default-timeout-minutes": NamespaceTimeoutMinutes}
		if len(holder) > 0 {
			data["default-pod-template"] = string(template)
		}
		g.addSettings(NamespaceDefaults, data)
	}
}

func (g *generator) addSettings(name string, data object) {
	labels := object{"tekton.dev/pipeline-config": "true", "app.kubernetes.io/part-of": "tekton-pipelines"}
	g.objects = append(g.objects, object{"apiVersion": "v1", "kind": "ConfigMap", "metadata": object{"name": name, "labels": labels}, "data": data})
}

// allowsArtifacts reports whether a spec may use artifacts. A namespace's settings apply to the admission of runs, and not of definitions.
func (g *generator) allowsArtifacts(inRun bool) bool { return g.alpha || g.inlineArtifacts && inRun }

// embeds decides whether a spec is embedded, instead of referenced. It prefers to embed it if only embedded specs may use artifacts.
func (g *generator) embeds(c chooser, percentReferenced uint64) bool {
	if g.inlineArtifacts && !g.alpha {
		percentReferenced = 10
	}
	return !c.chance("ref", percentReferenced)
}
