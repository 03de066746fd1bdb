package prune

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// noticePeriod is how long the pruner waits after it warns about an ignored setting, before it
// deletes runs that the setting might have protected.
const noticePeriod = time.Hour

// recordIgnored records that a setting in ConfigMap c has no effect on a namespace's runs.
func (p *policy) recordIgnored(c *corev1.ConfigMap, namespace, message string) {
	object := configMapReference(c)
	object.ResourceVersion = c.ResourceVersion // editing the ConfigMap restarts the notice period
	p.ignoredByNamespace[namespace] = append(p.ignoredByNamespace[namespace], Problem{object, message})
}

func wrongLevelMessage(what, level, needed string) string {
	return fmt.Sprintf("%s is ignored because enforcedConfigLevel is %s: set the level to %s, or remove the setting", what, level, needed)
}

// findIgnoredEntries records the namespace entries in global-config that enforcedConfigLevel
// disables.
func (p *policy) findIgnoredEntries(c *corev1.ConfigMap) {
	for _, namespace := range slices.Sorted(maps.Keys(p.global.Namespaces)) {
		n, level, path := p.global.Namespaces[namespace], p.enforcedLevel(namespace), globalConfigKey+".namespaces."+namespace
		hasGroups := len(n.PipelineRuns)+len(n.TaskRuns) > 0
		switch {
		case level == levelGlobal && (hasGroups || n.limits != limits{Level: levelGlobal}):
			p.recordIgnored(c, namespace, wrongLevelMessage(path, level, levelResource))
		case level == levelNamespace && hasGroups:
			p.recordIgnored(c, namespace, wrongLevelMessage("each group in "+path, level, levelResource))
		default:
			p.findIgnoredLevels(c, namespace, path, n)
		}
	}
}

// findIgnoredLevels records each enforcedConfigLevel field that is set where it has no effect.
func (p *policy) findIgnoredLevels(c *corev1.ConfigMap, namespace, path string, n *namespaceSpec) {
	check := func(path, level string) {
		if level != "" && level != p.enforcedLevel(namespace) {
			p.recordIgnored(c, namespace, fmt.Sprintf("%s.enforcedConfigLevel is ignored: set it in %s.namespaces.%s, or remove it", path, globalConfigKey, namespace))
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

// ignoredAnnotations lists a run's limit annotations, which the caller is ignoring in favour of
// sources. mightKeep reports whether honouring them might keep the run longer.
func ignoredAnnotations(annotated *limits, sources []limitSource) (names string, mightKeep bool) {
	for _, s := range []limitName{ttlAfterFinished, successfulHistoryLimit, failedHistoryLimit} {
		n := annotated.valueOf(s)
		enforced, limited := findLimitRule(sources, s)
		// Skip a TTL that equals the policy's. Tekton's pruner copies that value to every run.
		if n == nil || s == ttlAfterFinished && limited && *n == enforced.value {
			continue
		}
		if names != "" {
			names += " and "
		}
		names += fmt.Sprintf("annotation %s%s: \"%d\"", annotationPrefix, s, *n)
		mightKeep = mightKeep || s != ttlAfterFinished || *n == -1 || limited && *n > enforced.value
	}
	return names, mightKeep
}
