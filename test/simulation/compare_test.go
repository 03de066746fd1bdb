package simulation

import "testing"

func TestRetestsMaySwapOnlyAsAWhole(t *testing.T) {
	ran, failedOnce := outcome{Reason: succeeded, Pods: 1}, outcome{Reason: failed, Pods: 1}
	want := map[string]outcome{"blue/p-1-last": failedOnce, "blue/p-2-top": ran, "blue/p-2-last": failedOnce} // p-1 reuses the task "top"
	swapped := map[string]outcome{"blue/p-2-last": failedOnce, "blue/p-1-top": ran, "blue/p-1-last": failedOnce}
	for name, tc := range map[string]struct {
		workload   string
		got        map[string]outcome
		violations int
	}{
		"same order":       {"reuse key", want, 0},
		"swapped":          {"reuse key", swapped, 0},
		"another workload": {"rerun", swapped, 1},
		"both reuse":       {"reuse key", map[string]outcome{"blue/p-1-last": failedOnce, "blue/p-2-last": failedOnce}, 1},
		"neither reuses":   {"reuse key", merged(want, swapped), 1},
		"swapped, with a second pod": {
			"reuse key", map[string]outcome{"blue/p-2-last": failedOnce, "blue/p-1-top": {Reason: succeeded, Pods: 2}, "blue/p-1-last": failedOnce}, 2,
		},
		"swapped, with another result": {"reuse key", map[string]outcome{"blue/p-2-last": ran, "blue/p-1-top": ran, "blue/p-1-last": failedOnce}, 3},
	} {
		if got := compareOutcomes(tc.workload, want, tc.got, 0); len(got) != tc.violations {
			t.Errorf("%s: got the violations %v, want %d", name, got, tc.violations)
		}
	}
}
