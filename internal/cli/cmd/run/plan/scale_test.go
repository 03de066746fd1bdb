package plan

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// Allocated bytes stand in for time, which depends on the machine's load.
func TestPlanGrowsInProportionToTheParams(t *testing.T) {
	allocated := func(count int) uint64 {
		each := func(format string) string {
			var list strings.Builder
			for i := range count {
				fmt.Fprintf(&list, format+",", i)
			}
			return "[" + list.String() + "]"
		}
		files := withSpec("Task", "t", "params: "+each("{name: p%d}")+", steps: [{image: i, args: "+each("$(params.p%d)")+"}]") +
			withSpec("Pipeline", "p", "params: "+each("{name: p%d}")+", tasks: [{name: t, taskRef: {name: t}, params: "+
				each("{name: p%d, value: $(params.p%[1]d)}")+"}]") +
			withSpec("PipelineRun", "r", "pipelineRef: {name: p}, params: "+each("{name: p%d, value: v}"))
		in := read(t, fromText(files), Arguments{})
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, err := New(in); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if small, large := allocated(100), allocated(1000); large > 20*small {
		t.Errorf("ten times the params need %d times the memory", large/small)
	}
}
