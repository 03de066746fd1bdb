//go:build e2e

package parity

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/test/util/testcluster"
)

var (
	fileDir   = flag.String("file-dir", "examples", "the folder of YAML files for TestFilesEndAsTheyExpect")
	fileList  = flag.String("file-list", "", "a file that names the files of -file-dir to run, one per line (default: all)")
	casesFile = flag.String("cases", committedCases, "the JSON file for TestAdmissionGivesEachCaseItsVerdict")
)

// TestFilesEndAsTheyExpect implements "make acceptance". It needs no recorded outcomes, because each file states its expected outcome.
func TestFilesEndAsTheyExpect(t *testing.T) {
	if *fileDir == "" {
		t.Fatal("DIR is empty; set it to a folder of YAML files")
	}
	dir := fromRoot(*fileDir)
	var files []string
	if *fileList != "" {
		files = listedFiles(t, fromRoot(*fileList))
	} else {
		files = runnableFiles(t, os.DirFS(dir))
	}
	if len(files) == 0 {
		t.Fatalf("found no YAML file to run in %s (list: %q)", *fileDir, *fileList)
	}
	client := connect(t, "")
	client.customRuns, client.firstPoll = true, testcluster.PollInterval
	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(filepath.Join(dir, file))
			check(t, err)
			e := newExecutionOf(t, client, text)
			defer e.cleanUp(t)
			checkExpectation(t, e)
		})
	}
}

// checkExpectation creates a file's objects, and compares the runs with the file's "# expect:" comment.
func checkExpectation(t *testing.T, e *execution) {
	t.Helper()
	want, err := parseExpectation(string(e.text))
	check(t, err)
	e.mustSucceed = func(string) bool { return want.status == "True" }
	err = e.create(t)
	if want.refused {
		if err == nil {
			t.Errorf("every object was accepted, want %s", want)
		} else if !strings.Contains(err.Error(), want.message) {
			t.Errorf("got the rejection %q, want %s", err, want)
		}
		return
	}
	check(t, err)
	if len(e.created) == 0 {
		t.Fatal("the file creates no run")
	}
	if err := e.poll(t, func(r run) bool { return !includes(e.created, r) || want.decided(r.Status) }); err != nil {
		t.Errorf("waiting for the runs: %v", err)
	}
	for _, c := range e.created {
		if i := slices.IndexFunc(e.runs, c.is); i < 0 {
			t.Errorf("%s %s was deleted", c.kind, c.name)
		} else if status := e.runs[i].Status; !want.met(status) {
			t.Errorf("%s %s has %s, want %s", c.kind, c.name, status.Succeeded(), want)
		}
	}
}

// TestAdmissionGivesEachCaseItsVerdict implements "make acceptance WHAT=validation". It submits each case in the same way as
// "kubectl create --dry-run=server --validate=ignore".
func TestAdmissionGivesEachCaseItsVerdict(t *testing.T) {
	cases, client := loadCases(t, *casesFile), connect(t, "")
	namespace := client.Namespace(t, metav1.ObjectMeta{GenerateName: "acceptance-"})
	options := metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}, FieldValidation: metav1.FieldValidationIgnore}
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			_, err := client.Create(t.Context(), namespace, &unstructured.Unstructured{Object: c.Object}, options)
			check(t, c.verify(err))
		})
	}
}
