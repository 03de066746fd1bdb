package simulation

import (
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
)

func TestPanicOfAnInvariantIsAViolation(t *testing.T) {
	broken := Invariant{ID: "broken", check: func(c checker) { c.onExchange(func(apiserver.Exchange) { panic("a bug in the check") }) }}
	w := newWorld(Plan{Seed: 1, Workload: "one step"}, Config{Invariants: []Invariant{broken}})
	w.namespace("blue")
	if got := w.result().Violations; len(got) != 1 || !strings.Contains(got[0].Message, "a bug in the check") {
		t.Errorf("after a request on which an invariant panics: got violations %v, want one that quotes the panic", got)
	}
}
