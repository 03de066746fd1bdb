package validation

import (
	"fmt"
	"strings"

	"millrace/crds"
)

// stepsByName indexes a task's steps. Its lookup method also accepts a container name, step-NAME.
type stepsByName map[string]indexedStep

type indexedStep struct {
	index   int
	results map[string]bool // nil if a StepAction declares the results
}

func indexSteps(list []crds.Step) stepsByName {
	all := make(stepsByName, len(list))
	for i, step := range list {
		n := indexedStep{index: i}
		if step.Ref == nil {
			n.results = stepResultNames(step.Results)
		}
		all[effectiveStepName(step, i)] = n
	}
	return all
}

func effectiveStepName(step crds.Step, i int) string {
	if step.Name == "" {
		return fmt.Sprintf("unnamed-%d", i)
	}
	return step.Name
}

func (s stepsByName) declaresResult(step, result string) bool {
	n, ok := s.lookup(step)
	return ok && (n.results == nil || n.results[result])
}

func (s stepsByName) lookup(step string) (indexedStep, bool) {
	n, ok := s[step]
	if !ok {
		n, ok = s[strings.TrimPrefix(step, "step-")]
	}
	return n, ok
}

// earlierStepDeclaresResult reports whether the named step comes before the given index and
// declares the result. result may end in an index or key. A step with a StepAction may declare any
// result.
func (s stepsByName) earlierStepDeclaresResult(step, result string, beforeIndex int) bool {
	n, ok := s.lookup(step)
	if !ok || n.index >= beforeIndex {
		return false
	}
	for end := len(result); end > 0; end = max(strings.LastIndexByte(result[:end], '['), strings.LastIndexByte(result[:end], '.')) {
		if n.results[result[:end]] {
			return true
		}
	}
	return n.results == nil
}
