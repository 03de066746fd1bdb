//go:build !race

// This file is excluded under -race, because the race detector distorts timings.

package webhook

import (
	"testing"
	"time"

	"millrace/test/util/cputime"
)

func TestLargestObjectIsCheapToAdmit(t *testing.T) {
	h, run := NewHandler(Config{}), largestRun()
	for _, path := range []string{PathDefault, PathValidate} {
		cputime.Within(t, time.Second, path, func() {
			if r := admit(t, h, path, review{kind: "PipelineRun", object: run}); !r.Allowed {
				t.Fatalf("%s: %+v", path, r.Result)
			}
		})
	}
}
