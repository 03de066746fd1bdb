package tektonnames

import (
	"slices"
	"strings"
	"testing"

	"millrace/test/util/require"
)

const (
	namesFile      = "testdata/names.txt"
	exceptionsFile = "testdata/exceptions.txt"
	crdFolder      = "../../crds"
)

// readLines returns a file's lines, except for empty lines and comments.
func readLines(t *testing.T, file string) []string {
	t.Helper()
	return slices.DeleteFunc(strings.Split(require.ReadFile(t, file), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

// readExceptions returns the names in exceptions.txt, and checks that the manual has the text that each of them quotes.
func readExceptions(t *testing.T) (names []string) {
	t.Helper()
	for _, line := range readLines(t, exceptionsFile) {
		parts := strings.SplitN(line, " | ", 3)
		if len(parts) != 3 {
			t.Fatalf("%s: %q: want NAME | PAGE | TEXT", exceptionsFile, line)
		}
		if !strings.Contains(require.ReadFile(t, "../../"+parts[1]), parts[2]) {
			t.Errorf("%s: %s does not contain %q", parts[0], parts[1], parts[2])
		}
		names = append(names, parts[0])
	}
	return names
}

// checkNames fails the test for each unmatched name that is not an exception, and for each exception that is no longer needed.
func checkNames(t *testing.T, lines []string) {
	t.Helper()
	findings, err := Unmatched(lines, crdFolder)
	require.NoError(t, err)
	unused := readExceptions(t)
	for _, f := range findings {
		if i := slices.Index(unused, f.Name); i >= 0 {
			unused = slices.Delete(unused, i, i+1)
		} else {
			t.Errorf("%s: %s", f.Name, f.Problem)
		}
	}
	for _, name := range unused {
		t.Errorf("%s lists %q, which is no longer a difference; remove it", exceptionsFile, name)
	}
}

func TestEachNameOfTheSupportedReleaseIsImplementedOrRejected(t *testing.T) {
	checkNames(t, readLines(t, namesFile))
}

func TestInventedNamesOfALaterReleaseAreFound(t *testing.T) {
	lines, err := Read([]byte(require.ReadFile(t, "testdata/invented-release.yaml")))
	require.NoError(t, err)
	findings, err := Unmatched(append(lines, "provenance all enableArtifacts enableTeleport"), crdFolder)
	require.NoError(t, err)
	var got []string
	for _, f := range findings {
		got = append(got, f.Name)
	}
	want := []string{
		"configmap config-teleport",
		"default config-defaults default-timeout-minutes 90",
		"default feature-flags coschedule nearby",
		"default git-resolver-config scm-type fossil",
		"field Task/v1.spec.steps[].teleport",
		"field Task/v1beta1.spec.steps[].resources.teleport",
		"field TaskRun/v1.spec.taskSpec.steps[].teleport",
		"field TaskRun/v1.status.teleported",
		"key config-defaults in-example",
		"key config-defaults in-example-comment",
		"key feature-flags in-comment",
		"key feature-flags in-data",
		"key git-resolver-config in-data",
		"provenance all enableTeleport",
		"version Task/v1beta1 stored",
		"version TaskRun/v2 served",
	}
	require.Equal(t, got, want)
}

func TestChangedDefaultInProvenanceIsFound(t *testing.T) {
	recorded := ourProvenance(nil)
	recorded["coschedule"] = "disabled"
	got := checkDefaultProvenance(flagPairs(recorded))
	if len(got) != 2 || got[0].Name != "provenance default coschedule=disabled" || got[1].Name != "provenance default coschedule=workspaces" {
		t.Errorf("got %v, want a finding for each engine's value", got)
	}
}

func TestFileWithoutTektonsNamesIsAnError(t *testing.T) {
	if lines, err := Read([]byte("kind: Namespace\n")); err == nil {
		t.Errorf("got %q, want an error", lines)
	}
}
