package frozen_test

import (
	"fmt"
	"testing"
	"time"

	"millrace/internal/formats/frozen"
)

func TestStartedRunKeepsRecordedTimeout(t *testing.T) {
	for _, began := range []time.Duration{0, time.Minute, time.Hour, 25 * time.Hour} {
		status := frozen.Record(map[string]string{"other": "x"}, began)
		for _, later := range []time.Duration{0, time.Minute, time.Hour, 3 * time.Hour} {
			if got := frozen.Timeout(status, true, later); got != began {
				t.Errorf("began with %s, has %s when the default is %s", began, got, later)
			}
		}
		if status["other"] != "x" {
			t.Errorf("the status annotations are %v, want other=x kept", status)
		}
	}
}

func TestUnstartedRunUsesTheCurrentDefaultTimeout(t *testing.T) {
	if got := frozen.Timeout(nil, false, time.Minute); got != time.Minute {
		t.Error(got)
	}
}

func TestTimeoutAnnotationIsOmittedForTektonsDefaultTimeout(t *testing.T) {
	if kept := frozen.Record(nil, frozen.TektonDefault); kept != nil {
		t.Error(kept)
	}
}

func TestMalformedDefaultTimeoutAnnotationIsIgnored(t *testing.T) {
	for _, text := range []string{"", "soon", "-1h"} {
		if got := frozen.Timeout(map[string]string{frozen.Annotation: text}, true, time.Minute); got != frozen.TektonDefault {
			t.Errorf("Timeout with the annotation %q = %s, want %s", text, got, frozen.TektonDefault)
		}
	}
}

// A run that started with a default timeout of five minutes keeps it after the default changes to ten.
func Example() {
	status := frozen.Record(nil, 5*time.Minute)
	fmt.Println(status)
	fmt.Println(frozen.Timeout(status, true, 10*time.Minute))
	// Output:
	// map[millrace.dev/default-timeout:5m0s]
	// 5m0s
}
