package main

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// manual returns the text of all pages in docs.
func manual(t *testing.T) string {
	t.Helper()
	var text strings.Builder
	err := fs.WalkDir(os.DirFS("../../.."), "docs", func(name string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(name, ".md") {
			text.WriteString(read(t, name))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// Each kustomization that the manual shows can be built, as a user's would be: in a folder
// beside the one of this repository.
func TestDocumentedKustomizationsBuild(t *testing.T) {
	folder := t.TempDir()
	if err := os.CopyFS(filepath.Join(folder, "millrace", "manifests"), os.DirFS(manifestsDir)); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(filepath.Join(folder, "millrace", "crds"), os.DirFS(filepath.Join(manifestsDir, "..", "crds"))); err != nil {
		t.Fatal(err)
	}
	root := filepath.Join(folder, "mine")
	if err := os.MkdirAll(root, 0o755); err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, block := range regexp.MustCompile(`(?m)(?:^    .*\n)+`).FindAllString(manual(t), -1) {
		text := regexp.MustCompile(`(?m)^    `).ReplaceAllString(block, "")
		if !strings.Contains(text, "resources: [../millrace/") {
			continue
		}
		n++
		if err := os.WriteFile(filepath.Join(root, "kustomization.yaml"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		built, err := runKustomize(root)
		if err != nil {
			t.Errorf("%v:\n%s", err, text)
			continue
		}
		decoded(t, "a kustomization of the page", built)
		if !bytes.Contains(built, []byte("image: REGISTRY/millrace:TAG")) {
			t.Errorf("the image is not the one of the page:\n%s", text)
		}
		if strings.Contains(text, "managed-by") {
			besideTekton(t, built)
		}
		if strings.Contains(text, "tracing") {
			withACollector(t, built)
		}
		if strings.Contains(text, "namespaced") {
			inItsNamespace(t, built)
		}
		if strings.Contains(text, "runbooks") {
			withLinks(t, built)
		}
	}
	if n != 6 {
		t.Errorf("the manual shows %d kustomizations: want 6", n)
	}
}

// withLinks is told of alerts whose link leads nowhere, and of what was needed for them
// and is nothing to install.
func withLinks(t *testing.T, built []byte) {
	t.Helper()
	all, links := bytes.Count(built, []byte(" runbook_url: ")), bytes.Count(built, []byte(" runbook_url: https://GIT/millrace/docs/operate/monitoring.md#millrace"))
	if all == 0 || links != all || bytes.Contains(built, []byte("name: runbooks")) {
		t.Errorf("of %d alerts %d have a link, or something else is left over", all, links)
	}
}

// withACollector is told of what the component of tracing says in vain: variables of that
// name nobody reads, or one that was there is lost.
func withACollector(t *testing.T, built []byte) {
	t.Helper()
	options, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "operate", "configuration.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"OTEL_EXPORTER_OTLP_ENDPOINT", "TRACING_SAMPLING_RATE_PER_MILLION", "POD_NAME"} {
		if !bytes.Contains(built, []byte("- name: "+name+"\n")) || !bytes.Contains(options, []byte("`"+name+"`")) {
			t.Errorf("%s is not told, or not read", name)
		}
	}
	if !bytes.Contains(built, []byte("- --tracing-endpoint=http://tempo.tracing:4318\n")) || !bytes.Contains(options, []byte("`--tracing-endpoint`")) {
		t.Error("the argument is not told, or not read")
	}
}

// inItsNamespace is told of what stays behind when an install is given another namespace: a
// Role that is bound to nobody there, for one.
func inItsNamespace(t *testing.T, built []byte) {
	t.Helper()
	objects, there := bytes.Count(built, []byte("\nkind: ")), bytes.Count(built, []byte("\n  namespace: team-a\n"))
	if subjects := bytes.Count(built, []byte("\nsubjects:\n")); there != objects+subjects || bytes.Contains(built, []byte("tekton-pipelines")) {
		t.Errorf("of %d objects and %d subjects %d are of the namespace", objects, subjects, there)
	}
}

// besideTekton is told of what stays out of a cluster that is Tekton's, since it is there
// already, and would be gone with us.
func besideTekton(t *testing.T, built []byte) {
	t.Helper()
	for _, kind := range []string{"CustomResourceDefinition", "Namespace", "ConfigMap", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy"} {
		if bytes.Contains(built, []byte("\nkind: "+kind+"\n")) {
			t.Errorf("beside Tekton there is a %s", kind)
		}
	}
	if bytes.Contains(built, []byte("name: tekton-aggregate-")) {
		t.Error("the kustomization would overwrite Tekton's ClusterRoles")
	}
	for _, arg := range []string{"--managed-by=millrace.dev/controller", "--webhook-bind-address="} {
		if !bytes.Contains(built, []byte("- "+arg+"\n")) {
			t.Errorf("beside Tekton the controller is not told %s", arg)
		}
	}
}

// The memory formula names rows of the benchmark, and its example follows from their values.
func TestMemoryFormulaMatchesMeasurements(t *testing.T) {
	measured, page := read(t, "bench", "README.md"), read(t, "docs", "operate", "scaling.md")
	size := map[string]float64{}
	for _, row := range regexp.MustCompile("`(heap-[a-z-]+)`").FindAllStringSubmatch(page, -1) {
		found := regexp.MustCompile(`(?m)^\| ` + row[1] + ` \| (\d+)`).FindStringSubmatch(measured)
		if found == nil {
			t.Fatalf("bench/README.md has no row %s", row[1])
		}
		size[row[1]], _ = strconv.ParseFloat(found[1], 64) // digits only
	}
	example := regexp.MustCompile(`512Mi covers about (\d+),000 `).FindStringSubmatch(page)
	if example == nil || !strings.Contains(page, "limit = 2.5 × (60 MB + total bytes of all objects) ÷ 0.9") {
		t.Fatal("docs/operate/scaling.md has another formula or example than this test")
	}
	thousands, _ := strconv.ParseFloat(example[1], 64) // digits only
	want := (512<<20*0.9/2.5 - 60e6) / (size["heap-packed-pod"] + size["heap-packed-taskrun"])
	if ratio := thousands * 1000 / want; ratio < 0.95 || ratio > 1.05 {
		t.Errorf("docs/operate/scaling.md says that 512Mi covers %s,000 runs, but the formula gives %.0f", example[1], want)
	}
}

// The formula for CPU refers to rows by their titles in the table of make bench-scale, and
// to what the Deployment asks for.
func TestCPUFormulaNamesExistingRows(t *testing.T) {
	_, chapter, _ := strings.Cut(read(t, "docs", "operate", "scaling.md"), "\n### CPU\n")
	chapter, _, _ = strings.Cut(chapter, "\n## ")
	chapter = strings.Join(strings.Fields(chapter), " ")
	rows := read(t, "test", "scale", "table.go")
	for _, title := range []string{"Controller CPU per TaskRun", "TaskRuns per second", "Controller CPU time"} {
		if !strings.Contains(rows, `"`+title+`"`) || !strings.Contains(chapter, "*"+title+"*") {
			t.Errorf("no row is called %q, or the page refers to none", title)
		}
	}
	asked := regexp.MustCompile(`requests: \{cpu: (\w+),`).FindStringSubmatch(read(t, "manifests", "base", "deployment.yaml"))
	if asked == nil || !strings.Contains(chapter, "requests "+asked[1]+",") {
		t.Errorf("the Deployment asks for %v of CPU, and the page says something else", asked)
	}
}

// read is a file of the repository.
func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(append([]string{"..", "..", ".."}, path...)...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
