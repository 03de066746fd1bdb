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

const overlayFile = "overlay.json"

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

// started reports whether the learner has edited a chapter's code. It ignores comments, which differ in the stubs of earlier releases.
func (m module) started(c chapter) bool {
	code := func(dir string) []string {
		text, _ := os.ReadFile(filepath.Join(dir, c.file))
		return strings.Fields(regexp.MustCompile(`//.*`).ReplaceAllString(string(text), ""))
	}
	return !slices.Equal(code(filepath.Join(home, "_stubs")), code(m.dir))
}

// writeOverlay writes a build overlay that replaces the solution's files with instrumented copies of the learner's files.
func (m module) writeOverlay(temp string) error {
	program, overlay := filepath.Join(home, "program"), map[string]string{}
	for _, dir := range []string{program, m.dir} {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}
		for _, entry := range entries {
			name := entry.Name()
			if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				continue
			}
			overlay[filepath.Join(program, name)] = "" // hides the file
			if dir == m.dir {
				overlay[filepath.Join(program, name)] = filepath.Join(temp, name)
				if err := copyInstrumented(filepath.Join(dir, name), filepath.Join(temp, name)); err != nil {
					return err
				}
			}
		}
	}
	overlay[filepath.Join(program, pauseFile)] = filepath.Join(temp, pauseFile)
	if err := os.WriteFile(filepath.Join(temp, pauseFile), []byte(pauseSource), 0o644); err != nil {
		return err
	}
	text, err := json.Marshal(map[string]any{"Replace": overlay})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(temp, overlayFile), text, 0o644)
}

func copyInstrumented(from, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, instrument(filepath.Base(from), text), 0o644)
}

// buildChecks compiles the tests in the directory "program", with the learner's files, into a binary in temp.
// The tests stay in this repository, so the learner's module does not depend on Millrace.
func (m module) buildChecks(ctx context.Context, temp string) (binary string, err error) {
	if err := m.writeOverlay(temp); err != nil {
		return "", err
	}
	binary = filepath.Join(temp, "checks")
	if out, err := compile(ctx, temp, binary); err != nil {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		out = regexp.MustCompile(`(?m)^(#|FAIL).*\n`).ReplaceAllString(out, "")
		// The go command prints the path of a copy as relative or absolute, whichever is shorter.
		out = regexp.MustCompile(`\S*/`+regexp.QuoteMeta(filepath.Base(temp))+`/`).ReplaceAllLiteralString(out, m.dir+"/")
		m.printf("Your module does not compile:\n\n%s", m.localize(strings.ReplaceAll(out, substitutePrefix, "")))
		if strings.Contains(out, "_test.go") {
			m.printf("\nThe checks use the names and signatures in the stubs, so keep those.\n")
		}
		return "", errFailed
	}
	return binary, nil
}

// buildRaceChecks is like buildChecks, with the race detector. It is for code that compiles, so an error means that the detector is unavailable.
func (m module) buildRaceChecks(ctx context.Context, temp string) (binary string, err error) {
	compiler, err := goCommand(ctx, ".", "env", "CC")
	if err != nil {
		return "", err
	}
	compiler, _, _ = strings.Cut(strings.TrimSpace(compiler), " ")
	if _, err := exec.LookPath(compiler); err != nil {
		return "", fmt.Errorf("it needs cgo, and the C compiler %s is not installed", compiler)
	}
	if err := m.writeOverlay(temp); err != nil {
		return "", err
	}
	m.printf("\nRunning the checks again with the race detector. Its first build can take a few minutes.\n")
	binary = filepath.Join(temp, "race-checks")
	if out, err := compile(ctx, temp, binary, "-race"); err != nil {
		return "", fmt.Errorf("the build failed:\n%s", strings.TrimSpace(out))
	}
	return binary, nil
}

func compile(ctx context.Context, temp, binary string, flags ...string) (string, error) {
	args := []string{"test", "-c", "-vet=off", "-ldflags=-s", "-overlay", filepath.Join(temp, overlayFile), "-o", binary}
	return goCommand(ctx, ".", slices.Concat(args, flags, []string{"./" + home + "/program"})...)
}

// localize rewrites the file paths in text: each path of a solution file becomes the path of the learner's corresponding file.
func (m module) localize(text string) string {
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
	cgo := "CGO_ENABLED=0" // only the race detector needs a C compiler
	if slices.Contains(args, "-race") {
		cgo = "CGO_ENABLED=1"
	}
	cmd.Env = append(os.Environ(), cgo)
	out, err := cmd.Output()
	if err != nil {
		return messages.String(), fmt.Errorf("go %s: %w\n%s", args[0], err, messages.String())
	}
	return string(out), nil
}
