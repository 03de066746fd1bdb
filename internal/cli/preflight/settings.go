package preflight

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/cli/cluster"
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
	data := map[string]map[string]string{}
	for _, name := range settings.Names() {
		data[name] = c.configMapData(ctx, c.Namespace, name)
		s.Take(name, "", data[name])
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
		c.reportComplaint(c.Namespace, complaint)
	}
	c.checkChangedDefaults(data[settings.FeatureFlags])
	c.checkNamespaceSettings(ctx, planned, s.Now())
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

func (c *checker) reportComplaint(namespace string, complaint settings.Complaint) {
	object, setting := "ConfigMap "+namespace+"/"+complaint.ConfigMap, fmt.Sprintf("%s: %.100q", complaint.Key, complaint.Value)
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

// settingsAreInEffect reports whether Millrace already runs with the settings that are being checked.
func (c *checker) settingsAreInEffect() bool {
	return c.hasReplacedTekton() && c.millrace.Namespace == c.Namespace
}

// checkChangedDefaults reports each unset flag whose default in the installed Tekton is, or may be, another than Millrace's.
func (c *checker) checkChangedDefaults(flags map[string]string) {
	nothingToMigrate := c.tekton == nil && len(flags) == 0
	if c.settingsAreInEffect() || nothingToMigrate {
		return
	}
	var installed *version.Version // nil if it is unknown which Tekton reads these flags
	if c.tekton != nil && c.tekton.Namespace == c.Namespace {
		installed, _ = version.ParseGeneric(c.report.Tekton)
	}
	for _, flag := range []struct {
		name, earlier, effect string
		since                 *version.Version
	}{
		{name: "set-security-context", earlier: "false", since: version.MajorMinor(1, 16), effect: "each run's status.provenance would record it as true"},
		{name: "keep-status-spec-descriptions", earlier: "true", since: version.MajorMinor(1, 17), effect: "a run's status would no longer have descriptions"},
	} {
		if strings.TrimSpace(flags[flag.name]) != "" || installed != nil && installed.AtLeast(flag.since) {
			continue
		}
		problem := fmt.Sprintf("%s is not set, and Millrace has the default of Tekton v%s and later: %s", flag.name, flag.since, flag.effect)
		if installed == nil {
			problem += " (the version of the Tekton that reads this ConfigMap is unknown)"
		}
		c.report.addFinding(Warning, "ConfigMap "+c.Namespace+"/"+settings.FeatureFlags, problem,
			fmt.Sprintf("to keep the behaviour of earlier versions, set %s to %q", flag.name, flag.earlier))
	}
}

// checkNamespaceSettings names each ConfigMap that holds a namespace's own settings, and reports what Millrace does with its keys.
func (c *checker) checkNamespaceSettings(ctx context.Context, planned config.Config, values *settings.Values) {
	byNamespace := map[string][]corev1.ConfigMap{}
	for _, name := range settings.NamespaceNames() {
		for _, found := range c.configMapsNamed(ctx, name) {
			byNamespace[found.Namespace] = append(byNamespace[found.Namespace], found)
		}
	}
	for _, found := range c.listConfigMaps(ctx, "labelSelector", settings.NamespaceLabel, settings.IsMisnamed) {
		byNamespace[found.Namespace] = append(byNamespace[found.Namespace], found)
	}
	c.namespaceOptions = map[string]validation.Options{}
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		n := values.InNamespace(byNamespace[namespace], c.Namespace)
		c.namespaceOptions[namespace] = manager.AdmissionOptions(planned, n.Values)
		c.reportNamespace(namespace, n)
	}
	for _, found := range c.configMapsNamed(ctx, settings.ConfigArtifactStorage) {
		if found.Namespace == c.Namespace {
			continue // it is one of the cluster's settings
		}
		s := settings.New(settings.Trace{})
		s.Take(found.Name, "", found.Data)
		for _, complaint := range s.Complaints() {
			c.reportComplaint(found.Namespace, complaint)
		}
	}
}

func (c *checker) reportNamespace(namespace string, n *settings.Namespace) {
	for _, name := range settings.NamespaceNames() {
		var applied []string
		for _, key := range slices.Sorted(maps.Keys(n.Overrides)) {
			if n.Overrides[key].Source.Name == name {
				applied = append(applied, key)
			}
		}
		if len(applied) > 0 && !c.settingsAreInEffect() {
			c.report.addFinding(Warning, "ConfigMap "+namespace+"/"+name, "Millrace applies "+strings.Join(applied, ", ")+" to the runs of this namespace",
				"check that these keys should apply: Tekton ignores all of them if one has an invalid value")
		}
	}
	for _, p := range n.Problems {
		c.report.addFinding(Warning, "ConfigMap "+namespace+"/"+p.Source.Name, p.Message, "correct it, or remove it")
	}
}

// configMapsNamed returns the ConfigMaps with this name in all namespaces.
func (c *checker) configMapsNamed(ctx context.Context, name string) []corev1.ConfigMap {
	return c.listConfigMaps(ctx, "fieldSelector", "metadata.name="+name, func(configMap *corev1.ConfigMap) bool { return configMap.Name == name })
}

func (c *checker) listConfigMaps(ctx context.Context, param, selector string, keep func(*corev1.ConfigMap) bool) (found []corev1.ConfigMap) {
	const path = "/api/v1/configmaps"
	request := func() *rest.Request { return c.newGetRequest(path).Param(param, selector) }
	c.reportUnreadable(impact{warns: allSteps}, path+" with "+selector, cluster.Each(ctx, request, func(configMap *corev1.ConfigMap) {
		if keep(configMap) {
			found = append(found, *configMap)
		}
	}))
	return found
}
