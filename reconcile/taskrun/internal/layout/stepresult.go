package layout

import (
	"regexp"
	"strings"

	"millrace/crds"
)

// A StepResult identifies a step's result, or one element of that result.
type StepResult struct {
	Container string
	Name      string
	Selector  string // "", "[*]", "[0]" or "[key]"
}

func (r StepResult) String() string { return r.Container + "/" + r.Name + r.Selector }

// FindStepResult parses steps.<step>.results.<result>[selector], for a result that a step declares.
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

var stepResultPattern = regexp.MustCompile(`^steps\.([\w-]+)\.results\.([\w-]+)([.\[].*)?$`)

// ParseStepResult is like FindStepResult, but also accepts a result that no step declares.
func ParseStepResult(steps []crds.Step, reference string) (StepResult, bool) {
	if result, ok := FindStepResult(steps, reference); ok {
		return result, true
	}
	if m := stepResultPattern.FindStringSubmatch(reference); m != nil {
		return StepResult{StepPrefix + m[1], m[2], normalizeSelector(m[3])}, true
	}
	return StepResult{}, false
}

// normalizeSelector rewrites .key, ["key"] and ['key'] as [key].
func normalizeSelector(selector string) string {
	if key, ok := strings.CutPrefix(selector, "."); ok {
		return "[" + key + "]"
	}
	return strings.NewReplacer(`["`, "[", `"]`, "]", "['", "[", "']", "]").Replace(selector)
}
