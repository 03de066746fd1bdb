package parity

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	// stepsFile has the recordings that the replay uses.
	stepsFile = "test/parity/steps.json"
	// replayNamespace replaces the namespace in a recording. It is as long as the namespaces on a cluster.
	replayNamespace = "parity00000"
	// startedAt replaces the time in a recorded termination message.
	startedAt = "<started>"
	// plainMessage is the termination message of a step that reports nothing. Recordings omit it.
	plainMessage = `[{"key":"StartedAt","value":"` + startedAt + `","type":3}]`
)

// A stepRecording has what an input's steps did on a real kubelet, in a run that had the expected outcome.
type stepRecording struct {
	Name string `json:"name"`
	// Entrypoint identifies the entrypoint's source. With another entrypoint, the steps could do something else.
	Entrypoint string                  `json:"entrypoint"`
	Pods       map[string]*recordedPod `json:"pods"`
}

type recordedPod struct {
	// Digest identifies the pod as the controller creates it. The steps of any other pod could do something else.
	Digest string                  `json:"digest,omitempty"`
	Steps  map[string]recordedStep `json:"steps"` // by container name
}

type recordedStep struct {
	Unfinished bool   `json:"unfinished,omitempty"` // it ran until its pod was stopped
	Seconds    int    `json:"seconds,omitempty"`
	Exit       int32  `json:"exit,omitempty"`
	Message    string `json:"message,omitempty"`
	Log        string `json:"log,omitempty"`
}

// loadSteps returns the recordings in a file, by the digests of their inputs. So an edited input has no recording, and runs on real pods.
func loadSteps(t *testing.T, path string) (recordings map[string]*stepRecording) {
	t.Helper()
	raw, err := os.ReadFile(path)
	check(t, err)
	check(t, json.Unmarshal(raw, &recordings))
	return recordings
}

// saveSteps writes one recording per line, sorted by name, so that a diff shows which inputs have changed.
func saveSteps(t *testing.T, path string, recordings map[string]*stepRecording) {
	t.Helper()
	digests := slices.SortedFunc(maps.Keys(recordings), func(a, b string) int {
		return cmp.Or(strings.Compare(recordings[a].Name, recordings[b].Name), strings.Compare(a, b))
	})
	lines := make([]string, len(digests))
	for i, digest := range digests {
		var line bytes.Buffer
		encoder := json.NewEncoder(&line)
		encoder.SetEscapeHTML(false)
		check(t, encoder.Encode(recordings[digest]))
		lines[i] = fmt.Sprintf("%q: %s", digest, bytes.TrimSpace(line.Bytes()))
	}
	check(t, os.WriteFile(path, []byte("{\n"+strings.Join(lines, ",\n")+"\n}\n"), 0o600))
}

// completeName gives an object with a generateName the name that it has in a recording. earlierRuns counts the runs before it in its file.
func completeName(object *unstructured.Unstructured, earlierRuns int) {
	const longestPrefix = 58 // as in the API server
	if object.GetName() == "" && object.GetGenerateName() != "" {
		object.SetName(fmt.Sprintf("%.*sgen%02d", longestPrefix, object.GetGenerateName(), earlierRuns))
	}
}
