package library_test

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// TestDocumentedModule builds and tests the module that docs/library.md describes.
func TestDocumentedModule(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	read := func(name string) []byte {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	dir := filepath.Join(t.TempDir(), "controller")
	if err := errors.Join(os.Mkdir(dir, 0o755), os.Symlink(root, filepath.Join(dir, "../millrace"))); err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{"go.sum": read("go.sum")}
	for _, block := range regexp.MustCompile("(?s)```\\w*\n// (\\S+)\n(.*?)```").FindAllSubmatch(read("docs/library.md"), -1) {
		files[string(block[1])] = block[2]
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "go", "test", "-mod=mod", "-v", ".")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil || !bytes.Contains(out, []byte("--- PASS")) {
		t.Errorf("go test: %v\n%s", err, out)
	}
}
