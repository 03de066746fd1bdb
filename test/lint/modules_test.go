package lint

import (
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A module is a directory with a go.mod and Go source files. The pattern ./... does not
// descend into nested modules, so the Makefile has to name each one.
type module struct{ tested bool }

// modules returns the repository's modules by directory. The main module is ".".
func modules(t *testing.T) map[string]module {
	t.Helper()
	all := sources(t, "go.mod")
	found := map[string]module{}
	for name := range sources(t, ".go") {
		dir := path.Dir(name)
		for all[path.Join(dir, "go.mod")] == "" && dir != "." {
			dir = path.Dir(dir)
		}
		found[dir] = module{tested: found[dir].tested || strings.HasSuffix(name, "_test.go")}
	}
	return found
}

// recipe returns the commands of a Makefile target, and those of the targets that it depends on.
func recipe(t *testing.T, makefile, target string) string {
	t.Helper()
	m := regexp.MustCompile(`(?m)^` + target + `:([^#\n]*).*\n((?:\t.*\n)*)`).FindStringSubmatch(makefile)
	if m == nil {
		t.Fatalf("the Makefile has no recipe for %s", target)
	}
	commands := []string{m[2]}
	for prerequisite := range strings.FieldsSeq(m[1]) {
		if !strings.Contains(prerequisite, "$") { // a prerequisite with a make variable names files, not a target
			commands = append(commands, recipe(t, makefile, prerequisite))
		}
	}
	return strings.Join(commands, "")
}

// entered returns the root directory and every directory that a recipe changes into.
func entered(recipe string) map[string]bool {
	dirs := map[string]bool{".": true}
	for _, m := range regexp.MustCompile(`(?m)^\t(?:cd|\S+ -C) (\S+) `).FindAllStringSubmatch(recipe, -1) {
		dirs[m[1]] = true
	}
	return dirs
}

// unlinted maps each module that make lint skips to the reason.
var unlinted = map[string]string{
	"devcluster/kube": "linting its single file would compile all of Kubernetes; building the cluster type-checks it",
}

func TestMakefileLintsAndTestsEveryModule(t *testing.T) {
	makefile, err := os.ReadFile("../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	all := modules(t)
	linted, tested := entered(recipe(t, string(makefile), "lint-all")), entered(recipe(t, string(makefile), "unit-all"))
	for _, dir := range slices.Sorted(maps.Keys(all)) {
		if linted[dir] != (unlinted[dir] == "") {
			t.Errorf("module %s must be either linted or listed in unlinted: linted = %v, reason = %q", dir, linted[dir], unlinted[dir])
		}
		if all[dir].tested && !tested[dir] {
			t.Errorf("make unit skips module %s, which has tests", dir)
		}
	}
	for dir := range tested {
		if !all[dir].tested {
			t.Errorf("make unit runs module %s, which has no tests", dir)
		}
	}
	if len(all) < 2 || len(linted) < 2 || len(tested) < 2 {
		t.Errorf("found %d modules, %d linted and %d tested; want at least 2 of each", len(all), len(linted), len(tested))
	}
}
