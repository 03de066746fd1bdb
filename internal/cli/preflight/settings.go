package preflight

import (
	"context"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"millrace/crds"
	"millrace/internal/controller/config"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/settings"
	"millrace/internal/remote/resolver"
)

const resolverFlags = "resolvers-feature-flags"

func configMapPath(namespace, name string) string {
	return "/api/v1/namespaces/" + namespace + "/configmaps/" + name
}

func (c *checker) configMapData(ctx context.Context, namespace, name string) map[string]string {
	found, _ := getOrAddBlocker[corev1.ConfigMap](ctx, c, configMapPath(namespace, name))
	return found.Data
}

// checkSettings reports problems in Tekton's ConfigMaps, and saves the settings for checkObjects.
func (c *checker) checkSettings(ctx context.Context) {
	s := settings.New(settings.Trace{})
	for _, name := range settings.Names() {
		s.Take(name, "", c.configMapData(ctx, c.Namespace, name))
	}
	planned := config.Config{Namespace: c.Namespace, Resolvers: c.Resolvers}
	c.admissionOptions = manager.AdmissionOptions(planned, s.Now())
	c.nativeSidecars = s.Now().NativeSidecars
	c.gitResolverConfig = c.configMapData(ctx, planned.ResolversNamespace(), "git-resolver-config")

	for _, name := range resolver.ConfigMaps() {
		namespace := planned.ResolversNamespace()
		for _, mistake := range resolver.CheckSettings(name, c.configMapData(ctx, namespace, name)) {
			c.report.addFinding(Warning, "ConfigMap "+namespace+"/"+name, mistake.Key+": "+mistake.Problem, "correct or remove the key")
		}
	}

	prefix := "ConfigMap " + c.Namespace + "/"
	if resolvers := planned.ResolversNamespace(); c.isAbsent(ctx, configMapPath(resolvers, resolverFlags)) &&
		!c.isAbsent(ctx, configMapPath(c.Namespace, resolverFlags)) { // Tekton's operator keeps the resolvers' ConfigMaps in Tekton's own namespace
		c.report.addFinding(Warning, prefix+resolverFlags,
			"in step 3, Millrace reads the resolvers' settings from "+resolvers+", so these would have no effect",
			"before step 3, copy the resolvers' ConfigMaps to the namespace "+resolvers)
	}
	for _, complaint := range s.Complaints() {
		object, setting := prefix+complaint.ConfigMap, fmt.Sprintf("%s: %.100q", complaint.Key, complaint.Value)
		switch {
		case complaint.Fault != settings.Invalid:
			c.report.addFinding(Warning, object, setting+" would have no effect", "check that nothing depends on the key, then remove it")
		case complaint.NeverGood:
			c.report.addFinding(Blocker, object, setting+" is invalid, so Millrace would not become ready", "correct the value: "+complaint.Wants)
		default:
			c.report.addFinding(Warning, object, fmt.Sprintf("%s is invalid, so Millrace would use %.100q", setting, complaint.InForce),
				"correct the value: "+complaint.Wants)
		}
	}
	if s.Now().Nonfalsifiability == "spire" {
		c.report.addFinding(Blocker, prefix+settings.FeatureFlags, "SPIRE is not supported, so every TaskRun would fail",
			"set enforce-nonfalsifiability to none")
	}
	if v, err := version.ParseGeneric(c.report.Tekton); err == nil && v.LessThan(version.MajorMinor(1, 12)) && s.Now().Events.Sink() != "" {
		c.report.add(impact{warns: step1}, c.tekton.String(),
			"Tekton before v1.12 sends CloudEvents for its rejected attempts on Millrace's runs, so the sink can get false events",
			"upgrade Tekton, or make the sink ignore runs with the label "+crds.LabelEngine)
	}
	if on, _ := strconv.ParseBool(c.configMapData(ctx, c.Namespace, "config-tracing")["enabled"]); on {
		c.report.addFinding(Warning, prefix+"config-tracing",
			"tracing would stop because Millrace does not read this ConfigMap", "set the controller's --tracing-traces-endpoint")
	}
}
