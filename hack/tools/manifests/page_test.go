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
	must(t, err)
	return text.String()
}

// Each kustomization in the manual is built where a user would put it: in a folder next to the checkout.
func TestDocumentedKustomizationsBuild(t *testing.T) {
	folder := t.TempDir()
	must(t, os.CopyFS(filepath.Join(folder, "millrace", "manifests"), os.DirFS(manifestsDir)))
	must(t, os.CopyFS(filepath.Join(folder, "millrace", "crds"), os.DirFS(filepath.Join(manifestsDir, "..", "crds"))))
	root := filepath.Join(folder, "mine")
	must(t, os.MkdirAll(root, 0o755))
	n := 0
	for _, block := range regexp.MustCompile(`(?m)(?:^    .*\n)+`).FindAllString(manual(t), -1) {
		text := regexp.MustCompile(`(?m)^    `).ReplaceAllString(block, "")
		if !strings.Contains(text, "resources: [../millrace/") {
			continue
		}
		n++
		built := kustomized(t, root, text)
		decoded(t, "a kustomization of the page", built)
		if !bytes.Contains(built, []byte("image: REGISTRY/millrace:TAG")) {
			t.Errorf("the output does not use the kustomization's image:\n%s", text)
		}
		if strings.Contains(text, "tracing") {
			checkTracingOptions(t, built)
		}
		if strings.Contains(text, "namespaced") {
			checkNamespaceOverride(t, built)
		}
		if strings.Contains(text, "runbooks") {
			checkRunbookLinks(t, built)
		}
	}
	if n == 0 {
		t.Error("found no kustomization in the manual")
	}
}

// checkRunbookLinks checks that every alert in the built manifests has the full runbook URL. The ConfigMap that supplies the URL must not be among them.
func checkRunbookLinks(t *testing.T, built []byte) {
	t.Helper()
	all := bytes.Count(built, []byte(" runbook_url: "))
	links := bytes.Count(built, []byte(" runbook_url: https://GIT/millrace/docs/operate/monitoring.md#millrace"))
	if all == 0 || links != all || bytes.Contains(built, []byte("name: runbooks")) {
		t.Errorf("%d of %d alerts have the runbook URL; want all, and no runbooks ConfigMap", links, all)
	}
}

// checkTracingOptions checks that the Deployment has the documented tracing settings, and still has the POD_NAME environment variable.
func checkTracingOptions(t *testing.T, built []byte) {
	t.Helper()
	options := []byte(read(t, "docs", "operate", "configuration.md"))
	for _, name := range []string{"OTEL_EXPORTER_OTLP_ENDPOINT", "TRACING_SAMPLING_RATE_PER_MILLION", "POD_NAME"} {
		if !bytes.Contains(built, []byte("- name: "+name+"\n")) || !bytes.Contains(options, []byte("`"+name+"`")) {
			t.Errorf("%s is missing from the Deployment or from the documented options", name)
		}
	}
	if !bytes.Contains(built, []byte("- --tracing-endpoint=http://tempo.tracing:4318\n")) || !bytes.Contains(options, []byte("`--tracing-endpoint`")) {
		t.Error("--tracing-endpoint is missing from the Deployment or from the documented options")
	}
}

// checkNamespaceOverride checks that every object and RoleBinding subject moved to the kustomization's namespace.
func checkNamespaceOverride(t *testing.T, built []byte) {
	t.Helper()
	objects, moved := bytes.Count(built, []byte("\nkind: ")), bytes.Count(built, []byte("\n  namespace: team-a\n"))
	if subjects := bytes.Count(built, []byte("\nsubjects:\n")); moved != objects+subjects || bytes.Contains(built, []byte("tekton-pipelines")) {
		t.Errorf("want %d objects and %d subjects in team-a, and no mention of tekton-pipelines; got %d in team-a", objects, subjects, moved)
	}
}

// The docs say how many runs fit in a memory limit of 512Mi. That number must follow from the documented formula and the benchmarked object sizes.
func TestDocumentedMemorySizingMatchesBenchmarkResults(t *testing.T) {
	measured, page := read(t, "bench", "README.md"), read(t, "docs", "operate", "scaling.md")
	size := map[string]float64{}
	for _, row := range regexp.MustCompile("`(heap-[a-z-]+)`").FindAllStringSubmatch(page, -1) {
		found := regexp.MustCompile(`(?m)^\| ` + row[1] + ` \| (\d+)`).FindStringSubmatch(measured)
		if found == nil {
			t.Fatalf("bench/README.md has no row %s", row[1])
		}
		size[row[1]], _ = strconv.ParseFloat(found[1], 64) // cannot fail: the pattern matches only digits
	}
	example := regexp.MustCompile(`512Mi covers about (\d+),000 `).FindStringSubmatch(page)
	if example == nil || !strings.Contains(page, "limit = 2.5 × (60 MB + total bytes of all objects) ÷ 0.9") {
		t.Fatal("docs/operate/scaling.md has another formula or example than this test")
	}
	thousands, _ := strconv.ParseFloat(example[1], 64) // cannot fail: the pattern matches only digits
	want := (512<<20*0.9/2.5 - 60e6) / (size["heap-packed-pod"] + size["heap-packed-taskrun"])
	if ratio := thousands * 1000 / want; ratio < 0.95 || ratio > 1.05 {
		t.Errorf("docs/operate/scaling.md says that 512Mi covers %s,000 runs, but the formula gives %.0f", example[1], want)
	}
}

// The docs on CPU sizing must cite only results that the scale benchmark reports, and must state the Deployment's actual CPU request.
func TestCPUSizingDocsMatchBenchmarkNamesAndDeploymentCPURequest(t *testing.T) {
	_, chapter, _ := strings.Cut(read(t, "docs", "operate", "scaling.md"), "\n### CPU\n")
	chapter, _, _ = strings.Cut(chapter, "\n## ")
	chapter = strings.Join(strings.Fields(chapter), " ")
	rows := read(t, "test", "scale", "table.go")
	for _, title := range []string{"Controller CPU per TaskRun", "TaskRuns per second", "Controller CPU time"} {
		if !strings.Contains(rows, `"`+title+`"`) || !strings.Contains(chapter, "*"+title+"*") {
			t.Errorf("the row %q is missing from the scale benchmark or from the sizing page", title)
		}
	}
	request := regexp.MustCompile(`requests: \{cpu: (\w+),`).FindStringSubmatch(read(t, "manifests", "base", "deployment.yaml"))
	if request == nil || !strings.Contains(chapter, "requests "+request[1]+",") {
		t.Errorf("the sizing page does not give the Deployment's CPU request, %v", request)
	}
}

// read returns the contents of a file, given its path from the repository root.
func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(append([]string{"..", "..", ".."}, path...)...))
	must(t, err)
	return string(text)
}
