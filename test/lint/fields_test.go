package lint

import (
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/crds"
)

// A row of testdata/fields.md lists fields of one API type, their support status and the test that covers them.
type row struct {
	kind      string
	fields    []string
	verdict   string
	coveredBy string
}

var rowPattern = regexp.MustCompile("(?m)^\\| ([A-Z]\\w+): ((?:`\\w+` ?)+) \\| ([^|]+) \\| `([^`]+)` \\|$")

func rowsOfDocs(t *testing.T) []row {
	t.Helper()
	text, err := os.ReadFile("testdata/fields.md")
	if err != nil {
		t.Fatal(err)
	}
	var rows []row
	for _, match := range rowPattern.FindAllStringSubmatch(string(text), -1) {
		rows = append(rows, row{match[1], strings.Fields(strings.ReplaceAll(match[2], "`", " ")), match[3], match[4]})
	}
	return rows
}

// testdata/fields.md must list every API field exactly once, and no field that does not exist.
func TestFieldTableListsEveryAPIFieldOnce(t *testing.T) {
	want := map[string]bool{}
	for _, kind := range []reflect.Type{
		reflect.TypeFor[crds.Task](), reflect.TypeFor[crds.TaskRun](), reflect.TypeFor[crds.StepAction](),
		reflect.TypeFor[crds.Pipeline](), reflect.TypeFor[crds.PipelineRun](), reflect.TypeFor[crds.CustomRun](), reflect.TypeFor[crds.ResolutionRequest](),
	} {
		collectFields(kind, want)
	}
	got := map[string]bool{}
	for _, r := range rowsOfDocs(t) {
		for _, field := range r.fields {
			name := r.kind + "." + field
			switch {
			case got[name]:
				t.Errorf("%s has two rows", name)
			case !want[name]:
				t.Errorf("%s has a row but is not an API field", name)
			case !slices.Contains([]string{"supported", "differs", "unsupported", "not written"}, r.verdict):
				t.Errorf("%s has the unknown status %q", name, r.verdict)
			}
			got[name] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if !got[name] {
			t.Errorf("%s has no row in testdata/fields.md", name)
		}
	}
}

// Each row of testdata/fields.md must name an existing test, or a transcript that contains the row's API fields.
func TestEveryListedAPIFieldCitesATestThatCoversIt(t *testing.T) {
	tests := testNames(t)
	for _, r := range rowsOfDocs(t) {
		if strings.HasPrefix(r.coveredBy, "Test") {
			if !tests[r.coveredBy] {
				t.Errorf("%s %v: the test %s does not exist", r.kind, r.fields, r.coveredBy)
			}
			continue
		}
		transcript, err := os.ReadFile(filepath.Join("../..", r.coveredBy))
		if err != nil {
			t.Errorf("%s %v: %v", r.kind, r.fields, err)
			continue
		}
		for _, field := range r.fields {
			if !regexp.MustCompile(`(?m)\b`+field+`\b:`).Match(transcript) && field != "status" {
				t.Errorf("%s.%s: the transcript %s does not contain the field", r.kind, field, r.coveredBy)
			}
		}
	}
}

func collectFields(goType reflect.Type, fields map[string]bool) {
	for goType.Kind() == reflect.Pointer || goType.Kind() == reflect.Slice || goType.Kind() == reflect.Map {
		goType = goType.Elem()
	}
	if goType.Kind() != reflect.Struct || goType.PkgPath() != reflect.TypeFor[crds.Task]().PkgPath() || goType == reflect.TypeFor[crds.ParamValue]() {
		return
	}
	collectFieldsAs(goType.Name(), goType, fields)
}

// collectFieldsAs records goType's JSON fields under name, including the fields of embedded structs.
func collectFieldsAs(name string, goType reflect.Type, fields map[string]bool) {
	for field := range goType.Fields() {
		jsonName, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if jsonName == "" && field.Anonymous {
			collectFieldsAs(name, field.Type, fields)
			continue
		}
		if fields[name+"."+jsonName] {
			continue
		}
		fields[name+"."+jsonName] = true
		collectFields(field.Type, fields)
	}
}

// testNames returns the names of all tests in the repository.
func testNames(t *testing.T) map[string]bool {
	t.Helper()
	names := map[string]bool{}
	for _, inPackage := range tests(t) {
		maps.Copy(names, inPackage)
	}
	return names
}
