// Package transcript runs tests that are written as commands and their output.
//
//	# A comment says what the next commands show.
//	verb word key=value key=(one,two)
//	Optional lines of input, none of them blank.
//	----
//	The expected output, up to the next blank line.
//
// The command "case NAME" starts a subtest. Each case starts from scratch, and first runs the commands that precede the
// file's first case. The test that calls [Run] implements all other commands.
//
// Every case runs in a testing/synctest bubble, so its clock is fake. go test -rewrite records the output.
package transcript

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/datadriven"
)

// A Player runs one command and returns its output. An error means that the transcript is invalid.
type Player func(Command) (string, error)

// A Step is a command of a transcript, with its recorded output.
type Step struct {
	Command

	Position string // FILE:LINE
	Output   string
}

// A Case is one subtest of a transcript. It shares no state with other cases.
type Case struct {
	Name  string // empty if the file has no case command
	Steps []*Step
}

// A File is a parsed transcript.
type File struct {
	Name  string // "a/b" for the file testdata/a/b.txt
	Cases []Case

	path    string
	steps   []*Step // in the order of the file, including the case commands
	rewrite bool
}

// Read parses the files that match a glob pattern.
func Read(t *testing.T, pattern string) []*File {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("looking for transcripts in %s: found none, error %v", pattern, err)
	}
	files := make([]*File, len(paths))
	for i, path := range paths {
		files[i] = readFile(t, path)
	}
	return files
}

func readFile(t *testing.T, path string) *File {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := checkLayout(string(text)); err != nil {
		t.Fatalf("%s:%v", path, err)
	}
	f := &File{path: path, Name: strings.TrimSuffix(path[strings.Index(path, "/")+1:], filepath.Ext(path))}
	var shared []*Step
	datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string {
		step := &Step{Command: newCommand(d.Cmd, d.CmdArgs, d.Input), Position: d.Pos, Output: d.Expected}
		f.steps, f.rewrite = append(f.steps, step), d.Rewrite
		switch last := len(f.Cases) - 1; {
		case step.Verb == "case" && step.Input == "":
			f.Cases = append(f.Cases, Case{Name: strings.Join(step.Words(), "-"), Steps: slices.Clone(shared)})
		case last < 0:
			shared = append(shared, step)
		default:
			f.Cases[last].Steps = append(f.Cases[last].Steps, step)
		}
		return d.Expected
	})
	if len(f.Cases) == 0 {
		f.Cases = []Case{{Steps: shared}}
	}
	return f
}

// Run runs each transcript file that matches a glob pattern as a subtest. It calls start at the beginning of each case.
// It fails the test if the testdata directory has a transcript that the pattern does not match.
func Run(t *testing.T, pattern string, start func(*testing.T) Player) {
	t.Helper()
	if err := checkNoStrays(os.DirFS("."), pattern); err != nil {
		t.Fatal(err)
	}
	for _, f := range Read(t, pattern) {
		t.Run(f.Name, func(t *testing.T) {
			for _, c := range f.Cases {
				play := func(t *testing.T) {
					t.Helper()
					synctest.Test(t, func(t *testing.T) { f.play(t, c, start(t)) })
				}
				if c.Name == "" {
					play(t)
				} else {
					t.Run(c.Name, play)
				}
			}
			if f.rewrite && !t.Failed() {
				f.write(t)
			}
		})
	}
}

func (f *File) play(t *testing.T, c Case, player Player) {
	t.Helper()
	for _, step := range c.Steps {
		got, err := player(step.Command)
		switch {
		case err != nil:
			t.Fatalf("%s: %v", step.Position, err)
		case f.rewrite:
			step.Output = got
		case got != step.Output:
			t.Fatalf("%s: %s printed:\n%s\nwant:\n%s\nIf the new output is right, record it with -rewrite.", step.Position, step.Verb, got, step.Output)
		}
	}
}

// write replaces the expected output in the transcript file with each step's Output.
func (f *File) write(t *testing.T) {
	t.Helper()
	next := 0
	datadriven.RunTest(t, f.path, func(*testing.T, *datadriven.TestData) string {
		next++
		return f.steps[next-1].Output
	})
}
