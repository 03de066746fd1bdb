package lint

import (
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/golden"
)

const annotationsPage = "docs/reference/annotations.md"

// A declaredKey is a label or annotation in crds/keys.go.
type declaredKey struct {
	constant, key, comment string
	setByUsers             bool
}

// declaredKeys returns the keys in the order of their declaration.
func declaredKeys(t *testing.T) (keys []declaredKey) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "../../crds/keys.go", nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for group, spec := range constantSpecs(file) {
		name := spec.Names[0].Name
		if key, _ := stringLiteral(spec.Values[0]); strings.Contains(key, "millrace.dev/") && !strings.HasSuffix(name, "Prefix") {
			keys = append(keys, declaredKey{name, key, spec.Doc.Text(), strings.HasPrefix(group.Doc.Text(), "Users write")})
		}
	}
	return keys
}

// keyComment parses the doc comment of a label or annotation constant that users set. It captures the kind of key, the description,
// the "Value", "Default" and "Set on" bullets, and the title and path of the linked docs page.
var keyComment = regexp.MustCompile(`(?s)^(Annotation|Label)\w+ (.+?)\n(  - Value: .+\n  - Default: .+\n  - Set on: .+\n)  - See: (.+) \(docs/(\S+)\)\n$`)

func TestAnnotationsPageMatchesKeyComments(t *testing.T) {
	var index, entries strings.Builder
	index.WriteString("\n| Key | Feature |\n| --- | --- |\n")
	for _, k := range declaredKeys(t) {
		if !k.setByUsers {
			continue
		}
		m := keyComment.FindStringSubmatch(k.comment)
		if m == nil {
			t.Fatalf("crds/keys.go: the comment of %s needs a description and the items Value, Default, Set on and See", k.constant)
		}
		facts := regexp.MustCompile(`(?m)^  `).ReplaceAllString(m[3], "")
		anchor := strings.NewReplacer(".", "", "/", "").Replace(k.key)
		fmt.Fprintf(&index, "| [`%s`](#%s) | %s |\n", k.key, anchor, m[4])
		fmt.Fprintf(&entries, "\n### `%s`\n\nThis %s %s\n\n%s- See: [%s](../%s)\n", k.key, strings.ToLower(m[1]), m[2], facts, m[4], m[5])
	}
	const begin, end = "<!-- keys: written by `make generate WHAT=annotations` from crds/keys.go, do not edit -->\n", "<!-- end -->"
	page := sources(t, ".md")[annotationsPage]
	before, rest, opened := strings.Cut(page, begin)
	_, after, closed := strings.Cut(rest, end)
	switch want := before + begin + index.String() + entries.String() + "\n" + end + after; {
	case !opened || !closed:
		t.Fatalf("%s has no markers for the list of keys", annotationsPage)
	case page == want:
	case golden.Updating():
		if err := os.WriteFile("../../"+annotationsPage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s differs from crds/keys.go; run make generate WHAT=annotations", annotationsPage)
	}
}

// Admission rejects a key that internal/api/validation/keys.go does not list, so a copy of a run with such a key could not be created.
func TestAdmissionKnowsEveryKeyThatARunCanHave(t *testing.T) {
	notOnRuns := []string{ // these are on pods, PVCs, Secrets or CRDs, or are prefixes under another domain
		"AnnotationAllowDeletion", "AnnotationSidecarSecrets",
		"AnnotationCAPublishedAt", "AnnotationCacheWarnings", "AnnotationCreatedAt", "AnnotationLastRun", "AnnotationLateValues", "AnnotationMountedBy",
		"AnnotationNoSidecars", "AnnotationPodHash", "AnnotationPodInputs", "AnnotationReleasedAt", "AnnotationUploadRecord", "LabelSlot", "LabelWaiting",
	}
	code := productCode(t)
	lists := code["internal/api/validation/keys.go"] + code["internal/api/validation/controls.go"]
	for _, k := range declaredKeys(t) {
		var want []string
		switch {
		case strings.HasPrefix(k.constant, "Status"), slices.Contains(notOnRuns, k.constant):
		case strings.HasPrefix(k.constant, "Label"):
			want = []string{"internalLabels"}
		case k.setByUsers:
			want = []string{"knownAnnotations", "pipelineControls", "retryControls"}
		default:
			want = []string{"internalAnnotations"}
		}
		got := ""
		for _, list := range regexp.MustCompile(`(?ms)^func (\w+)\(\) \[\]string \{$.*?^}`).FindAllStringSubmatch(lists, -1) {
			if regexp.MustCompile(`\bcrds\.` + k.constant + `\b`).MatchString(list[0]) {
				got += list[1]
			}
		}
		if (got != "" || want != nil) && !slices.Contains(want, got) {
			t.Errorf("internal/api/validation lists %s in %q, want one of %q; if no run can have the key, add it to notOnRuns", k.constant, got, want)
		}
	}
}

func TestAnnotationsPageNamesOnlyDeclaredKeys(t *testing.T) {
	keys := declaredKeys(t)
	named := regexp.MustCompile(`slot\.millrace\.dev/|millrace\.dev/[a-z-]+`).FindAllString(sources(t, ".md")[annotationsPage], -1)
	for _, name := range named {
		if !slices.ContainsFunc(keys, func(k declaredKey) bool { return k.key == name }) {
			t.Errorf("%s names %s, which crds/keys.go does not declare", annotationsPage, name)
		}
	}
	if len(named) == 0 {
		t.Errorf("%s names no key", annotationsPage)
	}
}
