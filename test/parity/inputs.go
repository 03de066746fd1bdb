package parity

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	// alphaInputs is the folder of YAML files that need alpha feature flags.
	alphaInputs = "test/parity/alpha"
	// statedInputs is the folder of YAML files that state their own outcome; see README.md.
	statedInputs = "test/e2e/testdata"
	// samplePrefix starts the name of an input that is outside the repository.
	samplePrefix = "PARITY_DIR/"
)

var openingComment = regexp.MustCompile(`^(#.*\n)+`)

// An input is a YAML file and what is known about its outcome. Files that differ only in their opening comment are one input, so that they run once.
type input struct {
	name   string // the first file's path in the repository, or samplePrefix and its key in an expected.json
	digest string // identifies the content
	text   []byte

	expected map[string]map[string]any // the values in expected.json, by file
	promises []promise

	alpha     bool // it needs the alpha feature flags
	stated    bool // it is in statedInputs
	fakeClock bool // a pod must beat a timeout, so only the replay has a verdict that is the same on every machine
}

// loadInputs returns the inputs of the folders, each of which has an expected.json. With repository, it adds those of this repository.
func loadInputs(t *testing.T, folders []string, repository bool) (inputs []*input) {
	t.Helper()
	expected, names := loadExpected(t, folders, repository)
	promises := map[string][]promise{}
	if repository {
		promises = loadPromises(t)
		for _, file := range slices.Concat(slices.Collect(maps.Keys(promises)), glob(t, statedInputs+"/*.yaml")) {
			names[file] = file
		}
	}
	byDigest := map[string]*input{}
	for _, file := range slices.Sorted(maps.Keys(names)) {
		text := readInput(t, file)
		digest := digestOf(fmt.Append(nil, isLax(text), string(openingComment.ReplaceAll(text, nil))))
		in := byDigest[digest]
		if in == nil {
			in = &input{digest: digest, expected: map[string]map[string]any{}}
			byDigest[digest], inputs = in, append(inputs, in)
		}
		stated := filepath.Dir(file) == statedInputs
		if in.name == "" || strings.HasPrefix(in.name, samplePrefix) || stated {
			in.name, in.text = names[file], text
		}
		in.expected[file], in.promises = expected[file], append(in.promises, promises[file]...)
		in.alpha = in.alpha || needsAlpha(file, text)
		in.stated = in.stated || stated
		in.fakeClock = in.fakeClock || bytes.Contains(text, []byte("# fake clock:"))
	}
	return inputs
}

func needsAlpha(file string, text []byte) bool {
	return filepath.Dir(file) == alphaInputs || bytes.Contains(text, []byte("# alpha:"))
}

func digestOf(content []byte) string { return fmt.Sprintf("%.6x", sha256.Sum256(content)) }

// glob returns the matching files, relative to the repository's root.
func glob(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(fromRoot(pattern))
	check(t, err)
	for i := range files {
		files[i], err = filepath.Rel(fromRoot("."), files[i])
		check(t, err)
	}
	return files
}

// loadExpected returns the expected outcome and the name of each input file. Files in this repository are keyed by their path
// relative to the repository root.
func loadExpected(t *testing.T, folders []string, repository bool) (expected map[string]map[string]any, names map[string]string) {
	t.Helper()
	if repository {
		for _, recording := range glob(t, "test/parity/*/expected.json") {
			folders = append(folders, filepath.Dir(recording))
		}
	}
	expected, names = map[string]map[string]any{}, map[string]string{}
	for _, folder := range folders {
		for name, values := range readValues(t, fromRoot(filepath.Join(folder, "expected.json"))) {
			file := filepath.Join(folder, name)
			expected[file], names[file] = values, file
			if filepath.IsAbs(file) {
				names[file] = samplePrefix + name
			}
		}
	}
	differences := readValues(t, fromRoot("test/parity/differences.json"))
	for file, name := range names {
		maps.Copy(expected[file], differences[name])
	}
	for name := range differences {
		if repository && expected[name] == nil && !strings.HasPrefix(name, samplePrefix) {
			t.Errorf("differences.json lists %s, which no expected.json has; remove it", name)
		}
	}
	return expected, names
}

func readValues(t *testing.T, path string) (byFile map[string]map[string]any) {
	t.Helper()
	raw, err := os.ReadFile(path)
	check(t, err)
	check(t, json.Unmarshal(raw, &byFile))
	return byFile
}

// want returns the values that any of the input's files expects.
func (in *input) want() map[string]any {
	want := map[string]any{}
	for _, values := range in.expected {
		maps.Copy(want, values)
	}
	return want
}

// awaited returns the runs to wait for. Without expected values, it returns only those with a promise, because the others may need user action.
func (in *input) awaited(created []createdRun) []createdRun {
	if len(in.want()) > 0 {
		return created
	}
	return slices.DeleteFunc(slices.Clone(created), func(r createdRun) bool {
		return !slices.ContainsFunc(in.promises, func(p promise) bool { return p.run() == r.path })
	})
}

// mustSucceed reports whether the run with this path succeeded on Tekton or on a release.
func (in *input) mustSucceed(path string) bool {
	fact := path + " succeeded"
	return in.want()[fact] == "True" || slices.ContainsFunc(in.promises, func(p promise) bool { return p.fact == fact })
}

// problems compares an outcome with the expected values of each file, and with the outcomes of earlier releases.
func (in *input) problems(got map[string]any) (problems []string) {
	for file, values := range in.expected {
		for key, want := range values {
			if diff := cmp.Diff(want, got[key]); diff != "" {
				problems = append(problems, fmt.Sprintf("%s: %s (-expected.json +got):\n%s", file, key, diff))
			}
		}
	}
	slices.Sort(problems)
	return append(problems, brokenPromises(in.promises, got)...)
}
