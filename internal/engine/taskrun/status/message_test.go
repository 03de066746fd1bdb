package status

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/fixture"
)

func TestTerminationMessageIsParsedOrKeptAsPlainTextIfMalformed(t *testing.T) {
	at := metav1.NewTime(time.Date(2026, 1, 2, 3, 4, 5, 678e6, time.UTC))
	seven := int32(7)
	for name, c := range map[string]struct {
		message string
		want    stepReport
	}{
		"none":                  {"", stepReport{}},
		"not the entrypoint's":  {"exec: no such file", stepReport{userMessage: "exec: no such file"}},
		"cut by the kubelet":    {`[{"key":"a","val`, stepReport{userMessage: `[{"key":"a","val`}},
		"JSON of another shape": {`{"key":"a"}`, stepReport{userMessage: `{"key":"a"}`}},
		"badly compressed":      {"tknz:abc", stepReport{userMessage: "tknz:abc"}},
		"all internal keys": {`[{"key":"StartedAt","value":"2026-01-02T03:04:05.678Z","type":3},{"key":"Reason","value":"Skipped","type":3},` +
			`{"key":"ExitCode","value":"7","type":3}]`, stepReport{startedAt: &at, reason: "Skipped", exitCode: &seven}},
		"the last one counts": {`[{"key":"r","value":"1","type":1},{"key":"r","value":"2","type":1}]`,
			stepReport{userMessage: `[{"key":"r","value":"2","type":1}]`, taskResults: []messageEntry{{"r", "2", 1}}}},
		"types as strings": {`[{"key":"r","value":"1","type":"TaskRunResult"},{"key":"Reason","value":"x","type":"InternalTektonResult"}]`,
			stepReport{reason: "x", userMessage: `[{"key":"r","value":"1","type":1}]`, taskResults: []messageEntry{{"r", "1", 1}}}},
		"a result named Reason": {`[{"key":"Reason","value":"mine","type":1}]`,
			stepReport{userMessage: `[{"key":"Reason","value":"mine","type":1}]`, taskResults: []messageEntry{{"Reason", "mine", 1}}}},
		"unknown types": {`[{"key":"a","value":"b","type":9},{"key":"c","value":"d","type":"?"},{"key":"e","value":"f","type":{}}]`,
			stepReport{userMessage: `[{"key":"a","value":"b","type":9},{"key":"c","value":"d","type":0},{"key":"e","value":"f","type":0}]`}},
		"invalid internal values": {`[{"key":"StartedAt","value":"yesterday","type":3},{"key":"ExitCode","value":"many","type":3}]`, stepReport{}},
	} {
		if got := parseStepReport(c.message); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// The limit protects the controller from a decompression bomb in a termination message.
func TestDecompressedSizeIsLimited(t *testing.T) {
	for size, fine := range map[int]bool{maxDecompressedBytes: true, maxDecompressedBytes + 1: false} {
		var packed bytes.Buffer
		w := fixture.Must(flate.NewWriter(&packed, flate.BestCompression))
		_ = fixture.Must(w.Write(bytes.Repeat([]byte(" "), size)))
		fixture.Check(w.Close())
		text, err := decompressMessage(compressedPrefix + base64.StdEncoding.EncodeToString(packed.Bytes()))
		if (err == nil) != fine || fine && len(text) != size {
			t.Errorf("%d bytes: %d, %v", size, len(text), err)
		}
	}
}

// FuzzReadReport checks that no termination message, which a step fully controls, makes the parser panic.
func FuzzReadReport(f *testing.F) {
	f.Add(`[{"key":"r","value":"1","type":1},{"key":"StartedAt","value":"2026-01-02T03:04:05.678Z","type":3}]`)
	f.Add(`[{"key":1}]`)
	f.Add("tknz:")
	f.Add(`[null,{"type":"\ud800"}]`)
	f.Fuzz(func(_ *testing.T, message string) { parseStepReport(message) })
}

// A step cannot use its termination message to set undeclared results, another step's results or the run's outcome.
func TestTerminationMessageCanSetOnlyDeclaredResults(t *testing.T) {
	spec := fixture.TaskRun(t,
		"taskSpec: {results: [{name: r}], steps: [{name: a, image: x, script: x}, {name: b, image: x, script: x, results: [{name: own}]}]}").Spec.TaskSpec
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}, {Name: "step-b"}}}}
	for _, name := range []string{"step-a", "step-b"} {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses,
			corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				ExitCode: 3, Reason: "Error",
				Message: `[{"key":"undeclared","value":"x","type":1},{"key":"own","value":"of ` + name +
					`","type":4},{"key":"step-b/own","value":"forged","type":4},{"key":"Succeeded","value":"True","type":3},{"key":"../r","value":"x",` +
					`"type":1},{"key":"r","value":"y","type":9},{"key":"StartedAt","value":"2000-01-01T00:00:00Z","type":3}]`,
			}}})
	}
	found := readResults(pod, nil)
	if h := parseTaskResults(spec, found); len(h.results) != 0 {
		t.Errorf("results: %v", h.results)
	}
	states := found.addToStepStates(spec, stepStates(pod, nil))
	if len(states[0].Results) != 0 || len(states[1].Results) != 1 || states[1].Results[0].Value.StringVal != "of step-b" {
		t.Errorf("results of steps: %v, %v", states[0].Results, states[1].Results)
	}
	if !PodFailed(pod) {
		t.Error("the termination message hid the step's failure")
	}
}
