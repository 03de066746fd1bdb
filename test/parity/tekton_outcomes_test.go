//go:build e2e

package parity

import (
	"bytes"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/differential"
	"millrace/test/util/testcluster"
)

var record = flag.Bool("record", false, "write what the Tekton of -reference does into the repository, instead of only reporting changes")

// releasedInputs is the only folder whose expected.json was not recorded on Tekton.
const releasedInputs = "test/parity/released"

// TestTektonStillEndsEachInputAsRecorded runs the inputs on a cluster with Tekton, and reports each recorded value that has changed.
// A YAML file that its folder's expected.json does not list is a new input.
func TestTektonStillEndsEachInputAsRecorded(t *testing.T) {
	if *reference == "" {
		t.Skip("run make parity WHAT=tekton")
	}
	client, recordings := connect(t, *reference), loadTektonRecordings(t)
	info, err := client.CoreV1().ConfigMaps(testcluster.SystemNamespace).Get(t.Context(), "pipelines-info", metav1.GetOptions{})
	check(t, err)
	if version := info.Data["version"]; strings.Contains(version, "millrace") {
		t.Fatalf("the reference runs %s; set REFERENCE to the kubeconfig of a cluster with Tekton", version)
	}
	var ordinary, alpha []string
	for _, file := range selected(t, slices.Sorted(maps.Keys(recordings.folderOf))) {
		if needsAlpha(file, readInput(t, file)) {
			alpha = append(alpha, file)
		} else {
			ordinary = append(ordinary, file)
		}
	}
	runAll := func(p differential.Profile, files []string) func(*testing.T) {
		return func(t *testing.T) {
			t.Helper()
			if len(files) > 0 {
				setFeatureFlags(t, client, p.FeatureFlags())
			}
			for _, file := range files {
				t.Run(file, func(t *testing.T) {
					t.Parallel()
					checkOnTekton(t, client, recordings, file)
				})
			}
		}
	}
	t.Run("alpha", runAll(differential.Alpha, alpha))
	t.Run("default", runAll(differential.Default, ordinary))
}

// checkOnTekton runs an input once, and a second time if it is new or a value differs from the recording.
func checkOnTekton(t *testing.T, client cluster, recordings *tektonRecordings, file string) {
	t.Helper()
	recorded := recordings.get(file)
	run := func() map[string]any {
		e := newExecution(t, client, file)
		defer e.cleanUp(t)
		e.mustSucceed = func(path string) bool { return recorded[path+" succeeded"] == "True" }
		if err := e.create(t); err != nil {
			t.Log(err)
		}
		if err := e.await(t, e.created); err != nil {
			t.Logf("runs did not complete: %v", err)
		}
		return e.outcome(t, recorded)
	}
	first := run()
	if len(recorded) > 0 && len(changedValues(recorded, first)) == 0 {
		return
	}
	second := run()
	if unsteady := changedValues(first, second); len(unsteady) > 0 {
		t.Logf("two runs disagree on these values, so they are not recorded:\n%s", strings.Join(unsteady, "\n"))
	}
	updated := updatedRecording(recorded, first, second)
	changes := changedValues(recorded, updated)
	switch {
	case len(recorded) > 0 && len(changes) == 0:
	case *record:
		t.Logf("recorded again:\n%s", strings.Join(changes, "\n"))
		recordings.set(t, file, updated)
	case len(recorded) == 0:
		t.Error("the input has no recorded outcome; record it with RECORD=1")
	default:
		t.Errorf("Tekton's outcome has changed; RECORD=1 records it again:\n%s", strings.Join(changes, "\n"))
	}
}

// tektonRecordings holds the expected.json files as Tekton produced them, without the overrides of differences.json.
type tektonRecordings struct {
	folderOf map[string]string // maps an input file to the folder of its expected.json

	mu       sync.Mutex
	byFolder map[string]map[string]map[string]any
}

func loadTektonRecordings(t *testing.T) *tektonRecordings {
	t.Helper()
	r := &tektonRecordings{folderOf: map[string]string{}, byFolder: map[string]map[string]map[string]any{}}
	folders := strings.Fields(*dirs)
	if *dirs == "" || *all {
		for _, recording := range slices.Concat(glob(t, "test/parity/*/expected.json"), glob(t, "test/parity/*/*/expected.json")) {
			if folder := filepath.Dir(recording); folder != releasedInputs {
				folders = append(folders, folder)
				for _, file := range glob(t, folder+"/*.yaml") {
					r.folderOf[file] = folder
				}
			}
		}
	}
	for _, folder := range folders {
		r.byFolder[folder] = readValues(t, fromRoot(filepath.Join(folder, "expected.json")))
		for name := range r.byFolder[folder] {
			r.folderOf[filepath.Join(folder, name)] = folder
		}
	}
	return r
}

func (r *tektonRecordings) get(file string) map[string]any {
	r.mu.Lock()
	defer r.mu.Unlock()
	folder := r.folderOf[file]
	return r.byFolder[folder][strings.TrimPrefix(file, folder+"/")]
}

// set writes the folder's expected.json at once, so that an interrupted test keeps what it has recorded.
func (r *tektonRecordings) set(t *testing.T, file string, values map[string]any) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	folder := r.folderOf[file]
	r.byFolder[folder][strings.TrimPrefix(file, folder+"/")] = values
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	check(t, encoder.Encode(r.byFolder[folder]))
	check(t, os.WriteFile(fromRoot(filepath.Join(folder, "expected.json")), text.Bytes(), 0o644))
}
