package prune

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// These names match those of Tekton's pruner.
const (
	globalConfigMap, globalConfigKey       = "tekton-pruner-default-spec", "global-config"
	namespaceConfigMap, namespaceConfigKey = "tekton-pruner-namespace-spec", "ns-config"
	annotationPrefix                       = "pruner.tekton.dev/"
)

// A Problem is a setting that is invalid or ignored.
type Problem struct {
	Object  corev1.ObjectReference `json:"object"`
	Message string                 `json:"message"`
}

func (p Problem) String() string {
	return fmt.Sprintf("%s %s/%s: %s", p.Object.Kind, p.Object.Namespace, p.Object.Name, p.Message)
}

// A policy is a parsed snapshot of all of the pruner's ConfigMaps.
type policy struct {
	global                     *globalSpec               // nil if the global ConfigMap is missing or invalid
	namespaces                 map[string]*namespaceSpec // a nil entry means that the namespace's ConfigMap is invalid
	resultsInstalled           bool
	problems                   []Problem
	ignoredSettingsByNamespace map[string][]Problem // ignored settings, keyed by the namespace that they affect
}

func newPolicy(global *corev1.ConfigMap) *policy {
	p := &policy{namespaces: map[string]*namespaceSpec{}, ignoredSettingsByNamespace: map[string][]Problem{}}
	spec, err := parseGlobalSpec(global.Data)
	if p.checkConfigMap(global, globalConfigKey, err) {
		p.global = spec
		p.recordIgnoredNamespaceEntries(global)
	}
	return p
}

func (p *policy) addNamespaceConfigMap(c *corev1.ConfigMap) {
	if level := p.enforcedLevel(c.Namespace); level != levelNamespace {
		p.recordIgnoredSetting(c, c.Namespace, wrongLevelMessage(namespaceConfigKey, level, levelNamespace))
		return
	}
	p.namespaces[c.Namespace] = nil
	spec, err := parseNamespaceSpec(c.Data, &p.global.limits)
	if p.checkConfigMap(c, namespaceConfigKey, err) {
		p.namespaces[c.Namespace] = spec
		p.recordIgnoredConfigLevels(c, c.Namespace, namespaceConfigKey, spec)
	}
}

// checkConfigMap reports whether a ConfigMap is usable, and otherwise records a Problem. It is not
// usable if parsing failed with err, or if it has an unknown key, pruner label or pruner
// annotation.
func (p *policy) checkConfigMap(c *corev1.ConfigMap, key string, err error) bool {
	for _, other := range slices.Concat(slices.Sorted(maps.Keys(c.Data)), slices.Sorted(maps.Keys(c.BinaryData))) {
		if other != key && !strings.HasPrefix(other, "_") {
			err = fmt.Errorf("the key %s is unknown: put the whole policy under %s; only keys that start with _ are ignored", other, key)
			break
		}
	}
	if err = cmp.Or(err, checkPrunerKeys(c.Labels, c.Annotations, nil)); err != nil {
		p.problems = append(p.problems, Problem{configMapReference(c), err.Error()})
	}
	return err == nil
}

func configMapReference(c *corev1.ConfigMap) corev1.ObjectReference {
	return corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: c.Namespace, Name: c.Name, UID: c.UID}
}

func (p *policy) enforcedLevel(namespace string) string {
	if n := p.global.Namespaces[namespace]; n != nil && n.Level != "" {
		return n.Level
	}
	return cmp.Or(p.global.Level, levelResource)
}

// A limitSource is a set of limits and the place that defines them, such as a ConfigMap field.
type limitSource struct {
	limits    *limits
	fieldPath string
}

// A limitRule is the value of one limit and the place that defines it. Runs under the same history
// rule are counted together.
type limitRule struct {
	name      limitName
	value     int32
	fieldPath string
}

func (r limitRule) String() string {
	return fmt.Sprintf("%s is %d in %s", r.name, r.value, r.fieldPath)
}

// findLimitRule returns the named limit from the first source that sets it.
func findLimitRule(sources []limitSource, s limitName) (limitRule, bool) {
	for _, from := range sources {
		effective := from.limits.effectiveName(s)
		if n := from.limits.valueOf(effective); n != nil {
			return limitRule{effective, *n, from.fieldPath}, true
		}
	}
	return limitRule{}, false
}

// limitSources returns the limits that apply to a run, most specific first.
func (p *policy) limitSources(r *candidateRun) ([]limitSource, error) {
	namespace := r.object.Key().Namespace
	level, inline := p.enforcedLevel(namespace), p.global.Namespaces[namespace]
	fallback := limitSource{&p.global.limits, globalConfigKey}
	if inline != nil && level != levelGlobal {
		// As in Tekton, a namespace's entry replaces the global limits and inherits none of them.
		fallback = limitSource{&inline.limits, globalConfigKey + ".namespaces." + namespace}
	}
	var sources []limitSource
	var err error
	switch namespaceConfig, hasConfig := p.namespaces[namespace]; {
	case hasConfig && namespaceConfig == nil:
		return nil, nil
	case hasConfig:
		sources, err = namespaceConfig.matchGroup(r, namespaceConfigKey)
		sources = append(sources, limitSource{&namespaceConfig.limits, namespaceConfigKey})
	case level == levelResource:
		if inline != nil {
			sources, err = inline.matchGroup(r, fallback.fieldPath)
		}
		if r.annotations.limits != (limits{}) {
			sources = slices.Insert(sources, 0, limitSource{&r.annotations.limits, "the annotations of runs of " + strconv.Quote(r.definitionName())})
		}
	}
	return append(sources, fallback), err
}

// matchGroup returns the limits of the group that the run belongs to, if any. A match by name takes
// precedence over a match by selector.
func (n *namespaceSpec) matchGroup(r *candidateRun, path string) ([]limitSource, error) {
	groups, list := n.PipelineRuns, "pipelineRuns"
	if r.resource == crds.ResourceTaskRuns {
		groups, list = n.TaskRuns, "taskRuns"
	}
	if r.annotations.nameLabel != "" && r.annotations.nameLabelValue == "" && slices.ContainsFunc(groups, func(g runGroup) bool { return g.Name != "" }) {
		return nil,
			fmt.Errorf("annotation %s%s: the run has no label %.100q, which is needed to choose its cleanup limits: add the label, or remove the annotation",
				annotationPrefix, nameLabelAnnotation, r.annotations.nameLabel)
	}
	for i := range groups {
		if g := &groups[i]; g.Name != "" && g.Name == r.definitionName() {
			return []limitSource{{&g.limits, fmt.Sprintf("%s.%s[%d]", path, list, i)}}, nil
		}
	}
	for i := range groups {
		if j := slices.IndexFunc(groups[i].Selector, r.matches); j >= 0 {
			return []limitSource{{&groups[i].limits, fmt.Sprintf("%s.%s[%d].selector[%d]", path, list, i, j)}}, nil
		}
	}
	return nil, nil
}
