//go:build !race

// This file is excluded under -race, because the race detector distorts timings.

package webhook

import (
	"testing"
	"time"
)

// The test uses the fastest of five attempts, so that a busy machine does not cause a failure.
func TestLargestObjectIsAdmittedWithinASecond(t *testing.T) {
	h := NewHandler(Config{})
	for _, path := range []string{PathDefault, PathValidate} {
		fastest := time.Hour
		for range 5 {
			began := time.Now()
			if r := admit(t, h, path, review{kind: "PipelineRun", object: largestRun()}); !r.Allowed {
				t.Fatalf("%s: %+v", path, r.Result)
			}
			fastest = min(fastest, time.Since(began))
		}
		if fastest > time.Second {
			t.Errorf("%s took %s", path, fastest)
		}
	}
}
