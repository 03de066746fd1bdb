package adopt

import "testing"

func TestOnlyARunThatHasNotStartedGetsTheDefaultRepository(t *testing.T) {
	const template = `"spec":{"workspaces":[{"name":"w","volumeClaimTemplate":{}}]}`
	for run, want := range map[string]string{
		template: "p:r.example/ci p",
		template + `,"status":{"startTime":"2026-01-01T00:00:00Z"}`: "p",
		template + `,"status":{"retriesStatus":[{}]}`:               "p",
		`"spec":{"workspaces":[{"name":"w","emptyDir":{}}]}`:        "p",
	} {
		if got, err := adopt(t, fakeCluster{rest: "," + run, stopped: true}); got != want || err != nil {
			t.Errorf("%s: got the writes %q (%v), want %q", run, got, err, want)
		}
	}
}
