package layout

import (
	"strings"
	"testing"

	"millrace/crds"
)

// A long container name is truncated to 63 characters and must not end with a dash.
func TestStepContainerNameIsValidLabel(t *testing.T) {
	for step, want := range map[string]string{
		"":                                "step-unnamed-3",
		"a":                               "step-a",
		strings.Repeat("a", 63):           "step-" + strings.Repeat("a", 58),
		strings.Repeat("a", 56) + "--bcd": "step-" + strings.Repeat("a", 56),
	} {
		if got := StepContainer(crds.Step{Name: step}, 3); got != want {
			t.Errorf("%q: %s, want %s", step, got, want)
		}
	}
}
