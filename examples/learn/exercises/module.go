package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// currentChapterFile records the chapter that the last check stopped at. The commands "hint" and "solution" default to that chapter.
const currentChapterFile = ".chapter"

// A module is the learner's Go module.
type module struct {
	dir string
	out io.Writer
}

func (m module) printf(format string, args ...any) { _, _ = fmt.Fprintf(m.out, format, args...) }

// create writes the module's missing files, and never overwrites one. Deleting a chapter's file therefore resets the chapter.
func (m module) create(ctx context.Context) error {
	goMod := filepath.Join(m.dir, "go.mod")
	if text, err := os.ReadFile(goMod); err != nil || !bytes.HasPrefix(text, []byte("module informer\n")) {
		if entries, _ := os.ReadDir(m.dir); len(entries) > 0 {
			return fmt.Errorf("%s is not empty, and is not the course's module; set MODULE to a new folder", m.dir)
		}
		m.printf("Creating your module in %s. The first build can take a few minutes.\n\n", m.dir)
		text, err := requirements(ctx)
		if err != nil {
			return err
		}
		if err := errors.Join(os.MkdirAll(m.dir, 0o755), os.WriteFile(goMod, text, 0o644)); err != nil {
			return err
		}
	}
	originals := []string{"go.sum", home + "/program/main.go", home + "/program/types.go", home + "/program/controller.go"}
	for _, c := range chapters() {
		originals = append(originals, home+"/_stubs/"+c.file)
	}
	for _, original := range originals {
		file := filepath.Join(m.dir, filepath.Base(original))
		if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		text, err := os.ReadFile(original)
		if err != nil {
			return err
		}
		if err := os.WriteFile(file, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// requirements returns a go.mod for the learner's module. It lists the modules that the solutions need, at the versions that this repository uses.
func requirements(ctx context.Context) ([]byte, error) {
	const format = `{{with .Module}}{{if .Main}}go {{.GoVersion}}{{else}}	{{.Path}} {{.Version}}{{end}}{{end}}`
	out, err := goCommand(ctx, ".", "list", "-deps", "-f", format, "./"+home+"/program")
	if err != nil {
		return nil, err
	}
	lines := slices.Compact(slices.Sorted(strings.Lines(out))) // the line "go VERSION" sorts last
	last := len(lines) - 1
	return fmt.Appendf(nil, "module informer\n\n%s\nrequire (\n%s)\n", lines[last], strings.Join(lines[:last], "")), nil
}

// started reports whether the learner has edited a chapter's file.
func (m module) started(c chapter) bool {
	stub, _ := os.ReadFile(filepath.Join(home, "_stubs", c.file))
	own, _ := os.ReadFile(filepath.Join(m.dir, c.file))
	return !bytes.Equal(stub, own)
}

// buildChecks compiles the tests in the directory "program" into a binary in temp. A build overlay replaces the solution's files with the
// learner's files. The tests stay in this repository, so the learner's module does not depend on Millrace.
func (m module) buildChecks(ctx context.Context, temp string) (binary string, err error) {
	program, overlay := filepath.Join(home, "program"), map[string]string{}
	for _, dir := range []string{program, m.dir} {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return "", err
		}
		for _, entry := range entries {
			if name := entry.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
				overlay[filepath.Join(program, name)] = "" // hides the file
				if dir == m.dir {
					overlay[filepath.Join(program, name)] = filepath.Join(dir, name)
				}
			}
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": overlay})
	if err != nil {
		return "", err
	}
	binary, overlayFile := filepath.Join(temp, "checks"), filepath.Join(temp, "overlay.json")
	if err := os.WriteFile(overlayFile, text, 0o644); err != nil {
		return "", err
	}
	if out, err := goCommand(ctx, ".", "test", "-c", "-vet=off", "-ldflags=-s", "-overlay", overlayFile, "-o", binary, "./"+program); err != nil {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		m.printf("Your module does not compile:\n\n%s", m.localize(regexp.MustCompile(`(?m)^(#|FAIL).*\n`).ReplaceAllString(out, "")))
		if strings.Contains(out, "_test.go") {
			m.printf("\nThe checks use the names and signatures in the stubs, so keep those.\n")
		}
		return "", errFailed
	}
	return binary, nil
}

// localize rewrites the file paths in text: each path of a solution file becomes the path of the learner's corresponding file.
func (m module) localize(text string) string {
	// The go command prints a file's relative path if that is shorter than the absolute one. Make such paths absolute.
	if cwd, err := os.Getwd(); err == nil {
		if relative, err := filepath.Rel(cwd, m.dir); err == nil && strings.HasPrefix(relative, "../") {
			text = strings.ReplaceAll(text, relative+"/", m.dir+"/")
		}
	}
	return regexp.MustCompile(`\S*`+home+`/program/\w+\.go`).ReplaceAllStringFunc(text, func(file string) string {
		if strings.HasSuffix(file, "_test.go") {
			return file
		}
		return filepath.Join(m.dir, filepath.Base(file))
	})
}

// goCommand returns the go command's standard output, or its messages if it fails.
func goCommand(ctx context.Context, dir string, args ...string) (string, error) {
	var messages strings.Builder
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = dir, &messages
	out, err := cmd.Output()
	if err != nil {
		return messages.String(), fmt.Errorf("go %s: %w\n%s", args[0], err, messages.String())
	}
	return string(out), nil
}
