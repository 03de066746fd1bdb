package validation

import (
	"fmt"
	"strings"

	"millrace/crds"
)

// stepIndex maps step names to steps. lookup also accepts the container name, step-NAME.
type stepIndex map[string]indexedStep

type indexedStep struct {
	index   int
	results map[string]bool // nil if a StepAction declares the results
}

func indexSteps(list []crds.Step) stepIndex {
	all := make(stepIndex, len(list))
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

func (s stepIndex) declaresResult(step, result string) bool {
	n, ok := s.lookup(step)
	return ok && (n.results == nil || n.results[result])
}

func (s stepIndex) lookup(step string) (indexedStep, bool) {
	n, ok := s[step]
	if !ok {
		n, ok = s[strings.TrimPrefix(step, "step-")]
	}
	return n, ok
}

// earlierStepDeclares reports whether a step before the given index declares the result, which may
// end in an index or key. A step that uses a StepAction may declare any result.
func (s stepIndex) earlierStepDeclares(step, result string, before int) bool {
	n, ok := s.lookup(step)
	if !ok || n.index >= before {
		return false
	}
	for end := len(result); end > 0; end = max(strings.LastIndexByte(result[:end], '['), strings.LastIndexByte(result[:end], '.')) {
		if n.results[result[:end]] {
			return true
		}
	}
	return n.results == nil
}
