package main

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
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

var (
	indentedBlock = regexp.MustCompile(`(?m)(?:^    .*\n)+`)
	yamlBlock     = regexp.MustCompile("(?ms)^```yaml\n(.*?)^```$")

	// kustomizationLine matches a line that marks a code block as a kustomization of Millrace, or as a part of one.
	kustomizationLine = regexp.MustCompile(`(?m)^(resources: \[\.\./millrace/|patches:|(components: \[|- )\.\./millrace/manifests/components/)`)
)

// kustomizationsIn returns the code blocks of markdown that are a kustomization, or lines to put into one.
func kustomizationsIn(markdown string) (found []string) {
	for _, block := range indentedBlock.FindAllString(markdown, -1) {
		found = append(found, strings.ReplaceAll("\n"+block, "\n    ", "\n"))
	}
	for _, block := range yamlBlock.FindAllStringSubmatch(markdown, -1) {
		found = append(found, block[1])
	}
	return slices.DeleteFunc(found, func(block string) bool { return !kustomizationLine.MatchString(block) })
}

// newUserBuild copies the manifests to where a user has them. The returned function builds the installation page's kustomization in a
// folder next to that checkout, after it has added or replaced the top-level keys that lines sets.
func newUserBuild(t *testing.T) func(lines string) []byte {
	t.Helper()
	folder := t.TempDir()
	must(t, os.CopyFS(filepath.Join(folder, "millrace", "manifests"), os.DirFS(manifestsDir)))
	must(t, os.CopyFS(filepath.Join(folder, "millrace", "crds"), os.DirFS(filepath.Join(manifestsDir, "..", "crds"))))
	root := filepath.Join(folder, "mine")
	must(t, os.MkdirAll(root, 0o755))
	base := kustomizationsIn(read(t, "docs", "operate", "install.md"))[0]
	return func(lines string) []byte {
		t.Helper()
		var whole, changes map[string]any
		must(t, yaml.UnmarshalStrict([]byte(base), &whole))
		must(t, yaml.UnmarshalStrict([]byte(lines), &changes))
		maps.Copy(whole, changes)
		text, err := yaml.Marshal(whole)
		must(t, err)
		built := kustomized(t, root, string(text))
		decoded(t, lines, built)
		if !bytes.Contains(built, []byte("image: REGISTRY/millrace:TAG")) {
			t.Errorf("the output does not use the kustomization's image:\n%s", text)
		}
		return built
	}
}

func TestDocumentedKustomizationsBuild(t *testing.T) {
	build, documented := newUserBuild(t), kustomizationsIn(manual(t))
	checks := map[string]func(*testing.T, []byte){"tracing": checkTracingOptions, "namespaced": checkNamespaceOverride, "runbooks": checkRunbookLinks}
	unused := maps.Clone(checks)
	for _, text := range documented {
		built := build(text)
		for word, check := range checks {
			if strings.Contains(text, word) {
				check(t, built)
				delete(unused, word)
			}
		}
	}
	for word := range unused {
		t.Errorf("no kustomization in the manual contains %q", word)
	}
}

func TestEveryComponentIsDocumentedAndBuilds(t *testing.T) {
	_, section, _ := strings.Cut(read(t, "docs", "operate", "install.md"), "\n## Components\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var documented, existing []string
	for _, row := range regexp.MustCompile("(?m)^\\| `([\\w-]+)` \\|").FindAllStringSubmatch(section, -1) {
		documented = append(documented, row[1])
	}
	entries, err := os.ReadDir(filepath.Join(manifestsDir, "components"))
	must(t, err)
	build := newUserBuild(t)
	for _, entry := range entries {
		existing = append(existing, entry.Name())
		build("components: [../millrace/manifests/components/" + entry.Name() + "]")
	}
	if slices.Sort(documented); !slices.Equal(documented, existing) {
		t.Errorf("docs/operate/install.md lists the components %v, want %v", documented, existing)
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
