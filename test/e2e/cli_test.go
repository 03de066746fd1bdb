//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// binDir is the directory of the millrace binary. All tests share one binary, because linking it takes seconds.
var binDir string

func TestMain(m *testing.M) {
	var err error
	if binDir, err = os.MkdirTemp("", "millrace-e2e"); err != nil {
		log.Fatal(err)
	}
	m.Run()
	if err := os.RemoveAll(binDir); err != nil {
		log.Fatal(err)
	}
}

var buildProgram = sync.OnceValues(func() ([]byte, error) {
	return exec.CommandContext(context.Background(), "go", "build", "-ldflags=-s -w", "-o", filepath.Join(binDir, "millrace"), "../..").CombinedOutput()
})

// program returns the path of the millrace binary.
func program(tb testing.TB) string {
	tb.Helper()
	if out, err := buildProgram(); err != nil {
		tb.Fatalf("go build: %v: %s", err, out)
	}
	return filepath.Join(binDir, "millrace")
}

// millrace runs the CLI and returns its stdout. The error includes its stderr.
func millrace(t *testing.T, path string, args ...string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, path, args...).Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		err = fmt.Errorf("millrace %s: %w: %s", strings.Join(args, " "), err, exit.Stderr)
	}
	return string(out), err
}
