package prune

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// noticePeriod is the time between the Event about an ignored setting and the deletion of
// a run that the setting might have kept.
const noticePeriod = time.Hour

// ignore records a setting that has no effect on the runs of a namespace.
func (p *policy) ignore(c *corev1.ConfigMap, namespace, message string) {
	object := configMapReference(c)
	object.ResourceVersion = c.ResourceVersion // an edit starts a new notice period
	p.ignored[namespace] = append(p.ignored[namespace], Problem{object, message})
}

func needsLevel(what, level, needed string) string {
	return fmt.Sprintf("%s is ignored because enforcedConfigLevel is %s: set the level to %s, or remove the setting", what, level, needed)
}

// findIgnoredEntries records the parts of global-config that the levels override.
func (p *policy) findIgnoredEntries(c *corev1.ConfigMap) {
	for _, namespace := range slices.Sorted(maps.Keys(p.global.Namespaces)) {
		n, level, path := p.global.Namespaces[namespace], p.level(namespace), globalKey+".namespaces."+namespace
		hasGroups := len(n.PipelineRuns)+len(n.TaskRuns) > 0
		switch {
		case level == levelGlobal && (hasGroups || n.limits != limits{Level: levelGlobal}):
			p.ignore(c, namespace, needsLevel(path, level, levelResource))
		case level == levelNamespace && hasGroups:
			p.ignore(c, namespace, needsLevel("each group in "+path, level, levelResource))
		default:
			p.findIgnoredLevels(c, namespace, path, n)
		}
	}
}

// findIgnoredLevels records an enforcedConfigLevel in a place that cannot change the level.
func (p *policy) findIgnoredLevels(c *corev1.ConfigMap, namespace, path string, n *namespaceSpec) {
	check := func(path, level string) {
		if level != "" && level != p.level(namespace) {
			p.ignore(c, namespace, fmt.Sprintf("%s.enforcedConfigLevel is ignored: set it in %s.namespaces.%s, or remove it", path, globalKey, namespace))
		}
	}
	check(path, n.Level)
	for i, g := range n.PipelineRuns {
		check(fmt.Sprintf("%s.pipelineRuns[%d]", path, i), g.Level)
	}
	for i, g := range n.TaskRuns {
		check(fmt.Sprintf("%s.taskRuns[%d]", path, i), g.Level)
	}
}

// ignoredAnnotations names the annotations of a run that would change the result of sources,
// and reports whether one of them might keep the run longer.
func ignoredAnnotations(annotated *limits, sources []source) (names string, mightKeep bool) {
	for _, s := range []setting{ttl, successfulHistory, failedHistory} {
		n := annotated.field(s)
		enforced, limited := findRule(sources, s)
		// Tekton's pruner copies the TTL of its policy to each run.
		if n == nil || s == ttl && limited && *n == enforced.value {
			continue
		}
		if names != "" {
			names += " and "
		}
		names += fmt.Sprintf("annotation %s%s: \"%d\"", annotationPrefix, s, *n)
		mightKeep = mightKeep || s != ttl || *n == -1 || limited && *n > enforced.value
	}
	return names, mightKeep
}
