package crds_test

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"millrace/crds"
)

func TestFailFastParallelismAndRetryAnnotationsParseOnlyValidValues(t *testing.T) {
	const invalid = "invalid"
	check := func(value, want string, got any, err error) {
		t.Helper()
		if err != nil && reflect.ValueOf(got).IsZero() {
			got = invalid
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%q gives %v (%v), want %s", value, got, err, want)
		}
	}
	for value, want := range map[string]string{"true": "true", "false": "false", "True": invalid, "1": invalid, "": invalid} {
		got, err := crds.ParseFailFast(value)
		check(value, want, got, err)
	}
	for value, want := range map[string]string{"1": "1", "2147483647": "2147483647", "2147483648": invalid,
		"0": invalid, "-1": invalid, "1.5": invalid, "": invalid} {
		got, err := crds.ParseMaxParallel(value)
		check(value, want, got, err)
	}
	for value, want := range map[string]string{
		"4": "{4 map[]}", "test=4, build=2": "{0 map[build:2 test:4]}", " a = 1 ,4\n": "{4 map[a:1]}",
		"": invalid, "4,": invalid, "4,5": invalid, "a=1,a=1": invalid, "a=0": invalid, "=1": invalid, "A=1": invalid, "a": invalid, "a=1 b=2": invalid,
	} {
		got, err := crds.ParseMatrixMaxParallel(value)
		check(value, want, got, err)
	}
	for value, want := range map[string]string{
		"PodEvicted, 75": "{[PodEvicted] [75]}", "1,255": "{[] [1 255]}", "TaskRunTimeout,StepOOM": "{[TaskRunTimeout StepOOM] []}",
		"": invalid, "0": invalid, "256": invalid, "-1": invalid, "75,": invalid, "podevicted": invalid, "TaskRunCancelled": invalid, "FailureIgnored": invalid,
	} {
		got, err := crds.ParseRetryOn(value)
		check(value, want, got, err)
	}
	for value, want := range map[string]string{"0s": "0s", "90s": "1m30s", "1h": "1h0m0s", "61m": invalid,
		"-1s": invalid, "500ms": invalid, "10": invalid, "": invalid} {
		got, err := crds.ParseRetryBackoff(value)
		check(value, want, got, err)
	}
}

func TestRetryDelayDoublesUpToTheCap(t *testing.T) {
	for retry, want := range map[int]time.Duration{1: 10 * time.Second, 2: 20 * time.Second, 9: 2560 * time.Second, 10: time.Hour, 1 << 30: time.Hour} {
		if got, none := crds.RetryDelay(10*time.Second, retry), crds.RetryDelay(0, retry); got != want || none != 0 {
			t.Errorf("retry %d waits %v, and %v without a backoff; want %v and 0s", retry, got, none, want)
		}
	}
}

// FuzzControlParsers checks that each annotation value that parses is within its limits, and is unchanged by formatting and parsing it again.
func FuzzControlParsers(f *testing.F) {
	for _, seed := range []string{"true", "4", "4, a=2,b=3", "PodEvicted, 75", "1m30s", ",=", "\xff"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		if on, err := crds.ParseFailFast(value); (err == nil) != (value == strconv.FormatBool(on)) {
			t.Errorf("fail-fast: %v, %v", on, err)
		}
		if n, err := crds.ParseMaxParallel(value); (err == nil) != (n > 0) || err == nil && strconv.Itoa(n) != strings.TrimLeft(value, "0") {
			t.Errorf("max-parallel: %v, %v", n, err)
		}
		if d, err := crds.ParseRetryBackoff(value); d < 0 || d > crds.MaxRetryBackoff || d%time.Second != 0 || err != nil && d != 0 {
			t.Errorf("retry-backoff: %v, %v", d, err)
		}
		if limits, err := crds.ParseMatrixMaxParallel(value); err == nil {
			var items []string
			for task := range limits.ByTask {
				items = append(items, fmt.Sprintf("%s=%d", task, limits.For(task)))
			}
			if n := limits.For("not a task"); n != 0 {
				items = append(items, strconv.Itoa(n))
			}
			if again, err := crds.ParseMatrixMaxParallel(strings.Join(items, ",")); err != nil ||
				!reflect.DeepEqual(again, limits) || len(items) != strings.Count(value, ",")+1 {
				t.Errorf("matrix-max-parallel: %v, then %v, %v", limits, again, err)
			}
		}
		if on, err := crds.ParseRetryOn(value); err == nil {
			items := strings.Fields(strings.NewReplacer("[", " ", "]", " ").Replace(fmt.Sprint(on.Reasons, on.ExitCodes)))
			if again, err := crds.ParseRetryOn(strings.Join(items, ",")); err != nil || !reflect.DeepEqual(again, on) ||
				len(items) != strings.Count(value, ",")+1 {
				t.Errorf("retry-on: %v, then %v, %v", on, again, err)
			}
		}
	})
}
