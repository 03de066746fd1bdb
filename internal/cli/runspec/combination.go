package runspec

import (
	"regexp"
	"slices"
	"strings"

	"millrace/internal/engine/rerunplan"
)

// CombinationName returns the name that every command uses for a combination of a matrix, such as test[os=linux python=3.13].
func CombinationName(task string, values map[string]string) string {
	return rerunplan.CombinationName(task, values, nil)
}

// pairsOf returns each param twice: with its whole value, and as the combination's name shows it.
func pairsOf(values map[string]string) (pairs []string) {
	for name, value := range values {
		pairs = append(pairs, name+"="+value, name+"="+rerunplan.ShownValue(value))
	}
	return pairs
}

// A Selector is a value of --only, --skip or --task. It is a task's name, or the name of a combination, in which the user may leave out params.
type Selector string

// Task returns the name of the pipeline task, without the matrix values in brackets.
func (s Selector) Task() string {
	task, _, _ := strings.Cut(string(s), "[")
	return task
}

// IsCombination reports whether s selects only some combinations of its task.
func (s Selector) IsCombination() bool { return strings.Contains(string(s), "[") }

// Matches reports whether s selects the combination of task that has the given values. values is empty for a task without a matrix.
func (s Selector) Matches(task string, values map[string]string) bool {
	if s.Task() != task || !s.IsCombination() {
		return string(s) == task
	}
	rest, closed := strings.CutSuffix(string(s)[len(task)+1:], "]")
	// A value may contain spaces, so look for the combination's own pairs instead of splitting the text. The longest fits first.
	pairs := pairsOf(values)
	slices.SortStableFunc(pairs, func(a, b string) int { return len(b) - len(a) })
	for closed && rest != "" {
		i := slices.IndexFunc(pairs, func(pair string) bool { return strings.HasPrefix(rest+" ", pair+" ") })
		if i < 0 {
			return false
		}
		if rest = strings.TrimLeft(rest[len(pairs[i]):], " "); rest == "" {
			return true
		}
	}
	return false
}

// pairStart matches the start of each param in the name of a combination.
var pairStart = regexp.MustCompile(`[\[ ]([A-Za-z_][\w.-]*)=`)

// Includes reports whether s selects the combination that has the given name. Prefer Matches if the values are known, because
// a value that contains " NAME=" reads as two params.
func (s Selector) Includes(name Selector) bool {
	text, values := strings.TrimSuffix(string(name), "]"), map[string]string{}
	for _, at := range slices.Backward(pairStart.FindAllStringSubmatchIndex(text, -1)) {
		values[text[at[2]:at[3]]] = text[at[1]:]
		text = text[:at[0]]
	}
	return s == name || s.Matches(name.Task(), values)
}
