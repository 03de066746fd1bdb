package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// folder is the relative path of package crds.
var folder = filepath.Join("..", "..", "..", "crds")

func TestCheckedInCRDsAreUpToDate(t *testing.T) {
	generated, err := Generate(folder)
	must(t, err)
	for name, want := range generated {
		got, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			t.Errorf("%v: run `make crds`", err)
			continue
		}
		if !bytes.Equal(got, want) {
			t.Errorf("%s is out of date: run `make crds`\n%s", name, firstDifference(got, want))
		}
	}
	kept, err := filepath.Glob(filepath.Join(folder, "*tekton.dev_*.yaml")) // skips kustomization.yaml, which is not generated
	must(t, err)
	for _, path := range kept {
		if _, ok := generated[filepath.Base(path)]; !ok {
			t.Errorf("%s has no Go type; delete the file", path)
		}
	}
}

// The generator keeps schemas in maps, whose iteration order must not affect the output.
func TestGenerateIsDeterministic(t *testing.T) {
	first, err := Generate(folder)
	must(t, err)
	for range 5 {
		again, err := Generate(folder)
		must(t, err)
		for name := range first {
			if !bytes.Equal(first[name], again[name]) {
				t.Fatalf("%s differs from one run to the next\n%s", name, firstDifference(first[name], again[name]))
			}
		}
	}
}

func TestCRDGenerationFailsForDirectoryWithoutGoFiles(t *testing.T) {
	if _, err := Generate(t.TempDir()); err == nil {
		t.Error("Generate succeeded for a directory without Go files")
	}
}

func firstDifference(a, b []byte) string {
	as, bs := bytes.Split(a, []byte("\n")), bytes.Split(b, []byte("\n"))
	for i := range min(len(as), len(bs)) {
		if !bytes.Equal(as[i], bs[i]) {
			return "- " + string(as[i]) + "\n+ " + string(bs[i])
		}
	}
	return "the files differ in length"
}
