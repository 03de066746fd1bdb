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

// binDir holds the Go programs that the tests run. The gate builds them before it starts a cluster, and names their directory in $PROGRAMS.
var binDir = os.Getenv("PROGRAMS")

func TestMain(m *testing.M) {
	if binDir != "" {
		m.Run()
		return
	}
	var err error
	if binDir, err = os.MkdirTemp("", "millrace-e2e"); err != nil {
		log.Fatal(err)
	}
	m.Run()
	if err := os.RemoveAll(binDir); err != nil {
		log.Fatal(err)
	}
}

var building sync.Mutex

// goProgram returns the path of the program with this import path. All tests share one binary, because linking it takes seconds.
func goProgram(tb testing.TB, importPath string) string {
	tb.Helper()
	building.Lock()
	defer building.Unlock()
	path := filepath.Join(binDir, filepath.Base(importPath))
	if _, err := os.Stat(path); err == nil {
		return path
	}
	if os.Getenv("PROGRAMS") != "" {
		tb.Fatalf("$PROGRAMS lacks %s; add it to the programs in test/e2e/gate.sh", importPath)
	}
	build := exec.CommandContext(tb.Context(), "go", "build", "-ldflags=-s -w", "-o", path, importPath)
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // some programs run in containers
	if out, err := build.CombinedOutput(); err != nil {
		tb.Fatalf("go build: %v: %s", err, out)
	}
	return path
}

// program returns the path of the millrace binary.
func program(tb testing.TB) string {
	tb.Helper()
	return goProgram(tb, "millrace")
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
