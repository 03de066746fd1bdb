package parity

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRecordingChangesOnlyWhereTwoRunsAgree(t *testing.T) {
	type values = map[string]any
	for name, test := range map[string]struct{ recorded, first, second, want values }{
		"a new input gets the values that agree": {
			first:  values{"created": true, "run0/a log": "12:00"},
			second: values{"created": true, "run0/a log": "12:01"},
			want:   values{"created": true},
		},
		"one run that differs changes nothing": {
			recorded: values{"run0 reason": "Succeeded"},
			first:    values{"run0 reason": "TaskRunTimeout", "run0/a exit": 0},
			second:   values{"run0 reason": "Succeeded", "run0/a exit": 0},
			want:     values{"run0 reason": "Succeeded"},
		},
		"an omitted value stays omitted when another step changes": {
			recorded: values{"run0/a exit": 0, "run0/b log": "old"},
			first:    values{"run0/a exit": 0, "run0/a log": "omitted", "run0/b log": "new"},
			want:     values{"run0/a exit": 0, "run0/b log": "new"},
		},
		"a step that now runs gets its values": {
			recorded: values{"run0/a skipped": true},
			first:    values{"run0/a exit": 0, "run0/b exit": 1},
			want:     values{"run0/a exit": 0, "run0/b exit": 1},
		},
		"a rejected input loses its other values": {
			recorded: values{"created": true, "run0 succeeded": "True"},
			first:    values{"created": false},
			want:     values{"created": false},
		},
	} {
		if test.second == nil {
			test.second = test.first
		}
		if diff := cmp.Diff(test.want, updatedRecording(test.recorded, test.first, test.second)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
