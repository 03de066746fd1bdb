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
	globalConfigMap, globalKey       = "tekton-pruner-default-spec", "global-config"
	namespaceConfigMap, namespaceKey = "tekton-pruner-namespace-spec", "ns-config"
	annotationPrefix                 = "pruner.tekton.dev/"
)

// A Problem is a setting that is invalid or ignored.
type Problem struct {
	Object  corev1.ObjectReference `json:"object"`
	Message string                 `json:"message"`
}

func (p Problem) String() string {
	return fmt.Sprintf("%s %s/%s: %s", p.Object.Kind, p.Object.Namespace, p.Object.Name, p.Message)
}

// A policy is the content of all ConfigMaps at one time.
type policy struct {
	global     *globalSpec               // nil if missing or invalid
	namespaces map[string]*namespaceSpec // an invalid ConfigMap has a nil entry
	problems   []Problem
	ignored    map[string][]Problem // by the namespace of the affected runs
}

func newPolicy(global *corev1.ConfigMap) *policy {
	p := &policy{namespaces: map[string]*namespaceSpec{}, ignored: map[string][]Problem{}}
	spec, err := parseGlobal(global.Data)
	if p.accept(global, globalKey, err) {
		p.global = spec
		p.findIgnoredEntries(global)
	}
	return p
}

func (p *policy) addNamespace(c *corev1.ConfigMap) {
	if level := p.level(c.Namespace); level != levelNamespace {
		p.ignore(c, c.Namespace, needsLevel(namespaceKey, level, levelNamespace))
		return
	}
	p.namespaces[c.Namespace] = nil
	spec, err := parseNamespace(c.Data, &p.global.limits)
	if p.accept(c, namespaceKey, err) {
		p.namespaces[c.Namespace] = spec
		p.findIgnoredLevels(c, c.Namespace, namespaceKey, spec)
	}
}

// accept records a problem unless the policy under key was parsed and the ConfigMap has no
// other setting.
func (p *policy) accept(c *corev1.ConfigMap, key string, err error) bool {
	for _, other := range slices.Concat(slices.Sorted(maps.Keys(c.Data)), slices.Sorted(maps.Keys(c.BinaryData))) {
		if other != key && !strings.HasPrefix(other, "_") {
			err = fmt.Errorf("the key %s is unknown: put the whole policy under %s, and start the key of a comment with _", other, key)
			break
		}
	}
	if err = cmp.Or(err, checkKeys(c.Labels, c.Annotations, nil)); err != nil {
		p.problems = append(p.problems, Problem{configMapReference(c), err.Error()})
	}
	return err == nil
}

func configMapReference(c *corev1.ConfigMap) corev1.ObjectReference {
	return corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: c.Namespace, Name: c.Name, UID: c.UID}
}

func (p *policy) level(namespace string) string {
	if n := p.global.Namespaces[namespace]; n != nil && n.Level != "" {
		return n.Level
	}
	return cmp.Or(p.global.Level, levelResource)
}

// A source is a place that sets limits for a run.
type source struct {
	limits *limits
	path   string
}

// A rule is the value of one setting and its origin. Runs that share a history rule are
// counted together.
type rule struct {
	setting setting
	value   int32
	path    string
}

func (r rule) String() string { return fmt.Sprintf("%s is %d in %s", r.setting, r.value, r.path) }

// findRule returns the rule of the first source that has the setting.
func findRule(sources []source, s setting) (rule, bool) {
	for _, from := range sources {
		effective := from.limits.effective(s)
		if n := from.limits.field(effective); n != nil {
			return rule{effective, *n, from.path}, true
		}
	}
	return rule{}, false
}

// sources returns the limits that apply to a run, most specific first. An exempt run has none.
func (p *policy) sources(r *run) ([]source, error) {
	namespace := r.object.Key().Namespace
	level, inline := p.level(namespace), p.global.Namespaces[namespace]
	fallback := source{&p.global.limits, globalKey}
	if inline != nil && level != levelGlobal {
		// As in Tekton, the entry replaces the global limits and inherits none of them.
		fallback = source{&inline.limits, globalKey + ".namespaces." + namespace}
	}
	var sources []source
	var err error
	switch namespaceConfig, hasConfig := p.namespaces[namespace]; {
	case hasConfig && namespaceConfig == nil:
		return nil, nil
	case hasConfig:
		sources, err = namespaceConfig.match(r, namespaceKey)
		sources = append(sources, source{&namespaceConfig.limits, namespaceKey})
	case level == levelResource:
		if r.marks.exempt() {
			return nil, nil
		}
		if inline != nil {
			sources, err = inline.match(r, fallback.path)
		}
		if r.marks.limits != (limits{}) {
			sources = slices.Insert(sources, 0, source{&r.marks.limits, "the annotations of runs of " + strconv.Quote(r.definition())})
		}
	}
	return append(sources, fallback), err
}

// match returns the run's group, if any. A name takes precedence over all selectors.
func (n *namespaceSpec) match(r *run, path string) ([]source, error) {
	groups, list := n.PipelineRuns, "pipelineRuns"
	if r.resource == crds.ResourceTaskRuns {
		groups, list = n.TaskRuns, "taskRuns"
	}
	if r.marks.nameLabel != "" && r.marks.name == "" && slices.ContainsFunc(groups, func(g group) bool { return g.Name != "" }) {
		return nil, fmt.Errorf("annotation %s%s: the run has no label %.100q, so its group is unknown: add the label, or remove the annotation", annotationPrefix, nameLabelKey, r.marks.nameLabel)
	}
	for i := range groups {
		if g := &groups[i]; g.Name != "" && g.Name == r.definition() {
			return []source{{&g.limits, fmt.Sprintf("%s.%s[%d]", path, list, i)}}, nil
		}
	}
	for i := range groups {
		if j := slices.IndexFunc(groups[i].Selector, r.matches); j >= 0 {
			return []source{{&groups[i].limits, fmt.Sprintf("%s.%s[%d].selector[%d]", path, list, i, j)}}, nil
		}
	}
	return nil, nil
}
