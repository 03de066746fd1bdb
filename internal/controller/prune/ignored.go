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

// recordIgnoredSetting records that a setting in ConfigMap c has no effect on a namespace's runs.
func (p *policy) recordIgnoredSetting(c *corev1.ConfigMap, namespace, message string) {
	object := configMapReference(c)
	object.ResourceVersion = c.ResourceVersion // an edit makes this a new Problem, which restarts noticePeriod
	p.ignoredSettingsByNamespace[namespace] = append(p.ignoredSettingsByNamespace[namespace], Problem{object, message})
}

func wrongLevelMessage(what, level, needed string) string {
	return fmt.Sprintf("%s is ignored because enforcedConfigLevel is %s: set the level to %s, or remove the setting", what, level, needed)
}

// recordIgnoredNamespaceEntries records the namespace entries in global-config that enforcedConfigLevel
// disables.
func (p *policy) recordIgnoredNamespaceEntries(c *corev1.ConfigMap) {
	for _, namespace := range slices.Sorted(maps.Keys(p.global.Namespaces)) {
		n, level, path := p.global.Namespaces[namespace], p.enforcedLevel(namespace), globalConfigKey+".namespaces."+namespace
		hasGroups := len(n.PipelineRuns)+len(n.TaskRuns) > 0
		switch {
		case level == levelGlobal && (hasGroups || n.limits != limits{Level: levelGlobal}):
			p.recordIgnoredSetting(c, namespace, wrongLevelMessage(path, level, levelResource))
		case level == levelNamespace && hasGroups:
			p.recordIgnoredSetting(c, namespace, wrongLevelMessage("each group in "+path, level, levelResource))
		default:
			p.recordIgnoredConfigLevels(c, namespace, path, n)
		}
	}
}

// recordIgnoredConfigLevels records each enforcedConfigLevel field that is set where it has no effect.
func (p *policy) recordIgnoredConfigLevels(c *corev1.ConfigMap, namespace, path string, n *namespaceSpec) {
	check := func(path, level string) {
		if level != "" && level != p.enforcedLevel(namespace) {
			p.recordIgnoredSetting(c, namespace,
				fmt.Sprintf("%s.enforcedConfigLevel is ignored: set it in %s.namespaces.%s, or remove it", path, globalConfigKey, namespace))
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

// describeIgnoredAnnotations formats a run's limit annotations for a warning that they are ignored.
// sources holds the limits that apply instead. mightProtectRun reports whether the annotations
// might have kept the run longer.
func describeIgnoredAnnotations(annotated *limits, sources []limitSource) (names string, mightProtectRun bool) {
	for _, s := range []limitName{ttlAfterFinished, successfulHistoryLimit, failedHistoryLimit} {
		n := annotated.valueOf(s)
		enforced, limited := findLimitRule(sources, s)
		// Do not warn about a TTL equal to the policy's: Tekton's pruner adds it to every run.
		if n == nil || s == ttlAfterFinished && limited && *n == enforced.value {
			continue
		}
		if names != "" {
			names += " and "
		}
		names += fmt.Sprintf("annotation %s%s: \"%d\"", annotationPrefix, s, *n)
		mightProtectRun = mightProtectRun || s != ttlAfterFinished || limited && *n > enforced.value
	}
	return names, mightProtectRun
}
