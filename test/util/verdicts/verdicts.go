// Package verdicts runs the cases in internal/api/validation/testdata against a reconciler. A reconciler
// cannot assume that admission ran, so it must reach the same verdict as the webhook.
package verdicts

import (
	"os"
	"strings"
	"testing"
)

// A Verdict is the admission webhook's decision about an object.
type Verdict string

// Refused means that the object is rejected. Fails means that it is accepted with a warning that its run will
// fail. Begins means that it is accepted and its run starts.
const (
	Refused Verdict = "refused"
	Fails   Verdict = "fails"
	Begins  Verdict = "begins"
)

// minCases is how many test cases must have each Verdict. It keeps a test from passing on empty test data.
const minCases = 10

// Play calls judge with each YAML object and its expected Verdict. It reads internal/api/validation/testdata/NAME.txt for each NAME in tables.
// An object is skipped if its YAML starts with a key of the map except. The map's values say why. An unused key fails the test.
func Play(t *testing.T, tables []string, except map[string]string, judge func(t *testing.T, object string, verdict Verdict)) {
	t.Helper()
	tried, used := map[Verdict]int{}, map[string]bool{}
	for _, name := range tables {
		table, err := os.ReadFile("../../../internal/api/validation/testdata/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		for block := range strings.SplitSeq(string(table), "\n\n") {
			object, response, _ := strings.Cut(block, "\n----\n")
			if prefix := excepted(object, except); prefix != "" {
				used[prefix] = true
				continue
			}
			verdict := verdictOf(response)
			tried[verdict]++
			judge(t, object, verdict)
		}
	}
	for _, v := range []Verdict{Refused, Fails, Begins} {
		if tried[v] < minCases {
			t.Errorf("only %d cases have the admission verdict %s", tried[v], v)
		}
	}
	for prefix := range except {
		if !used[prefix] {
			t.Errorf("unused exception: no object starts with %s", prefix)
		}
	}
}

func excepted(object string, except map[string]string) string {
	for prefix := range except {
		if strings.HasPrefix(object, prefix) {
			return prefix
		}
	}
	return ""
}

func verdictOf(response string) Verdict {
	switch {
	case strings.Contains(response, "refused "):
		return Refused
	case strings.Contains(response, "the run will fail"):
		return Fails
	default:
		return Begins
	}
}
