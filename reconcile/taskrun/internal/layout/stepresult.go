package layout

import (
	"regexp"
	"strings"

	"millrace/crds"
)

// A stepResult is where a result of a step is kept, and which part of it is meant.
type StepResult struct {
	Container string
	Name      string
	Selector  string // "", "[*]", "[0]" or "[key]"
}

func (r StepResult) String() string { return r.Container + "/" + r.Name + r.Selector }

// FindStepResult reads steps.<step>.results.<result>, maybe with an index or a
// key, as a result that one of these steps declares.
func FindStepResult(steps []crds.Step, reference string) (StepResult, bool) {
	step, rest, _ := strings.Cut(strings.TrimPrefix(reference, "steps."), ".results.")
	for i := range steps {
		container := StepContainer(steps[i], i)
		if container != step && container != StepPrefix+step {
			continue
		}
		for _, declared := range steps[i].Results {
			if selector, ok := strings.CutPrefix(rest, declared.Name); ok && (selector == "" || selector[0] == '[' || selector[0] == '.') {
				return StepResult{container, declared.Name, normalizeSelector(selector)}, true
			}
		}
	}
	return StepResult{}, false
}

var undeclaredResult = regexp.MustCompile(`^steps\.([\w-]+)\.results\.([\w-]+)([.\[].*)?$`)

// ParseStepResult is like FindStepResult, but also accepts a result that no step declares.
func ParseStepResult(steps []crds.Step, reference string) (StepResult, bool) {
	if result, ok := FindStepResult(steps, reference); ok {
		return result, true
	}
	if m := undeclaredResult.FindStringSubmatch(reference); m != nil {
		return StepResult{StepPrefix + m[1], m[2], normalizeSelector(m[3])}, true
	}
	return StepResult{}, false
}

// normalizeSelector writes .key, ["key"] and ['key'] as [key].
func normalizeSelector(selector string) string {
	if key, ok := strings.CutPrefix(selector, "."); ok {
		return "[" + key + "]"
	}
	return strings.NewReplacer(`["`, "[", `"]`, "]", "['", "[", "']", "]").Replace(selector)
}
