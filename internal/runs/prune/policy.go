package prune

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// The names of Tekton's pruner.
const (
	globalConfigMap, globalKey       = "tekton-pruner-default-spec", "global-config"
	namespaceConfigMap, namespaceKey = "tekton-pruner-namespace-spec", "ns-config"
	annotationPrefix                 = "pruner.tekton.dev/"
)

// A Problem is an invalid setting. The runs that the setting would govern are kept.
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
}

func newPolicy(global *corev1.ConfigMap) *policy {
	spec, err := parseGlobal(global.Data)
	p := &policy{global: spec, namespaces: map[string]*namespaceSpec{}}
	p.report(global, err)
	return p
}

func (p *policy) addNamespace(c *corev1.ConfigMap) {
	if p.level(c.Namespace) == levelNamespace {
		spec, err := parseNamespace(c.Data, &p.global.limits)
		p.namespaces[c.Namespace] = spec
		p.report(c, err)
	}
}

func (p *policy) report(c *corev1.ConfigMap, err error) {
	if err != nil {
		p.problems = append(p.problems, Problem{corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: c.Namespace, Name: c.Name, UID: c.UID}, err.Error()})
	}
}

func (p *policy) level(namespace string) string {
	if n := p.global.Namespaces[namespace]; n != nil && n.Level != "" {
		return n.Level
	}
	return cmp.Or(p.global.Level, levelResource)
}

func (p *policy) usesNamespaceConfigMaps() bool {
	if p.global == nil {
		return false
	}
	for _, n := range p.global.Namespaces {
		if n.Level == levelNamespace {
			return true
		}
	}
	return p.global.Level == levelNamespace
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

// find returns the rule of the first source that has the setting.
func find(sources []source, s setting) (rule, bool) {
	for _, from := range sources {
		effective := from.limits.effective(s)
		if n := from.limits.field(effective); n != nil {
			return rule{effective, *n, from.path}, true
		}
	}
	return rule{}, false
}

// sources returns the limits that apply to a run, most specific first.
func (p *policy) sources(r *run) ([]source, error) {
	namespace := r.object.Key().Namespace
	level, inline := p.level(namespace), p.global.Namespaces[namespace]
	fallback := source{&p.global.limits, globalKey}
	if inline != nil && level != levelGlobal {
		// As in Tekton, the entry replaces the global limits and inherits none of them.
		fallback = source{&inline.limits, globalKey + ".namespaces." + namespace}
	}
	var sources []source
	switch own, hasOwn := p.namespaces[namespace]; {
	case hasOwn && own == nil:
		return nil, nil
	case hasOwn:
		sources = append(own.match(r, namespaceKey), source{&own.limits, namespaceKey})
	case level == levelResource:
		annotated, err := r.annotations()
		if err != nil || annotated.TTL != nil && *annotated.TTL == -1 {
			return nil, err
		}
		if annotated != (limits{}) {
			sources = []source{{new(annotated), "the annotations of runs of " + strconv.Quote(r.definition())}}
		}
		if inline != nil {
			sources = append(sources, inline.match(r, fallback.path)...)
		}
	}
	return append(sources, fallback), nil
}

// match returns the run's group, if any. A name takes precedence over all selectors.
func (n *namespaceSpec) match(r *run, path string) []source {
	groups, list := n.PipelineRuns, "pipelineRuns"
	if r.resource == crds.ResourceTaskRuns {
		groups, list = n.TaskRuns, "taskRuns"
	}
	for i := range groups {
		if g := &groups[i]; g.Name != "" && g.Name == r.definition() {
			return []source{{&g.limits, fmt.Sprintf("%s.%s[%d]", path, list, i)}}
		}
	}
	for i := range groups {
		if j := slices.IndexFunc(groups[i].Selector, r.matches); j >= 0 {
			return []source{{&groups[i].limits, fmt.Sprintf("%s.%s[%d].selector[%d]", path, list, i, j)}}
		}
	}
	return nil
}
