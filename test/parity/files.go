package parity

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"millrace/crds"
)

var (
	documentSeparator = regexp.MustCompile(`(?m)^---.*$`)
	imageDigest       = regexp.MustCompile(`((?:image|default):\s*"?[^\s"@]+)@sha256:[0-9a-f]{64}`)
	defaultNamespace  = regexp.MustCompile(`namespace:\s*(default\b|"default"|'default')`)
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fromRoot resolves a path that is absolute or relative to the repository's root. The tests run in that root or in this package's directory.
func fromRoot(path string) string {
	if _, err := os.Stat("go.mod"); err == nil || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join("../..", path)
}

// readInput reads a YAML file. It strips image digests, because the development cluster's registry does not have them.
func readInput(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(fromRoot(file))
	check(t, err)
	return imageDigest.ReplaceAll(text, []byte("$1"))
}

// inNamespace replaces "namespace: default" in a file.
func inNamespace(text []byte, namespace string) []byte {
	return defaultNamespace.ReplaceAll(text, []byte("namespace: "+namespace))
}

// isLax reports whether the file's objects are to be created without strict field validation.
func isLax(text []byte) bool { return bytes.Contains(text, []byte("# lax:")) }

func isRunKind(kind string) bool { return kind == crds.KindTaskRun || kind == crds.KindPipelineRun }

// eachObject visits the object in each YAML document, or each item of a List. Like kubectl, it goes on after an error.
func eachObject(text []byte, visit func(*unstructured.Unstructured) error) (errs error) {
	for _, document := range documentSeparator.Split(string(text), -1) {
		var object unstructured.Unstructured
		err := yaml.Unmarshal([]byte(document), &object.Object)
		switch {
		case err != nil, object.Object == nil:
		case object.IsList():
			err = object.EachListItem(func(item runtime.Object) error {
				return visit(item.(*unstructured.Unstructured)) //nolint:forcetypeassert // the items of an Unstructured have its type
			})
		default:
			err = visit(&object)
		}
		errs = errors.Join(errs, err)
	}
	return errs
}
