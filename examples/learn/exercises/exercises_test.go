package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/test/util/require"
)

// firstGoMod caches the go.mod of the first module that a test created. Later tests reuse it, which saves a run of the go command.
var firstGoMod string

// newModule creates a learner's Go module. The argument solved is how many chapters, counting from chapter 1, have their solution instead of a stub.
func newModule(t *testing.T, solved int) module {
	t.Helper()
	t.Chdir("../../..")
	m := module{dir: filepath.Join(t.TempDir(), "my-informer"), out: t.Output()}
	if firstGoMod != "" {
		m.dir = t.TempDir()
		require.WriteFile(t, filepath.Join(m.dir, "go.mod"), firstGoMod)
	}
	require.NoError(t, m.create(t.Context()))
	firstGoMod = require.ReadFile(t, filepath.Join(m.dir, "go.mod"))
	install(t, m, "program", chapters()[:solved])
	return m
}

// install copies chapters from a folder of solutions into the module.
func install(t *testing.T, m module, folder string, selected []chapter) {
	t.Helper()
	for _, c := range selected {
		require.WriteFile(t, filepath.Join(m.dir, c.file), require.ReadFile(t, filepath.Join(home, folder, c.file)))
	}
}

func build(t *testing.T, m module) (binary string) {
	t.Helper()
	binary, err := m.buildChecks(t.Context(), t.TempDir())
	require.NoError(t, err)
	return binary
}

// buildWithRace returns the checks with the race detector, or "" without the flag -thorough.
func buildWithRace(t *testing.T, m module) (binary string) {
	t.Helper()
	if !*thorough {
		return ""
	}
	binary, err := m.buildRaceChecks(t.Context(), t.TempDir())
	require.NoError(t, err)
	return binary
}

func mustRun(t *testing.T, binary string, c chapter, patience time.Duration) result {
	t.Helper()
	r, err := runChecks(t.Context(), binary, c, patience)
	require.NoError(t, err)
	return r
}

// learn runs the course's command with args. It checks that the command returns wantErr, and that the output contains each string in want.
func learn(t *testing.T, m module, wantErr error, args string, want ...string) {
	t.Helper()
	var out strings.Builder
	if err := run(t.Context(), &out, append([]string{"-dir", m.dir, "-patience=0"}, strings.Fields(args)...)); !errors.Is(err, wantErr) {
		t.Fatalf("%s: got the error %v, want %v\n%s", args, err, wantErr, &out)
	}
	for _, part := range want {
		if !strings.Contains(out.String(), part) {
			t.Errorf("%s: the output lacks %q:\n%s", args, part, &out)
		}
	}
}

// Each solution must pass while the later chapters are still stubs. Chapters 1 to 5 do not call later chapters, so they share chapter 6's module.
// Chapters 6 to 8 do, so each gets a module that is solved up to that chapter.
func TestChaptersPassWithLaterStubsAndEachStubFails(t *testing.T) {
	for solved, from := range map[int]int{0: 1, 6: 1, 7: firstControllerChapter, 8: firstControllerChapter} {
		t.Run(fmt.Sprint(solved, " solved"), func(t *testing.T) {
			binary := build(t, newModule(t, solved))
			for _, c := range chapters()[from-1:] {
				if r := mustRun(t, binary, c, 0); (r.problem == "") != (c.number <= solved) {
					t.Errorf("chapter %d has the problem %q, want one only in an unsolved chapter", c.number, r.problem)
				}
			}
		})
	}
}

func TestCheckShowsProgressAndExplainsTheFirstFailure(t *testing.T) {
	m := newModule(t, 1)
	file := filepath.Join(m.dir, "ch2_cache.go")
	learn(t, m, nil, "check", "[done] 1. List and watch (14 checks)\n[ >> ] 2. Relist and tombstones\n[    ] 3. The DeltaFIFO\n", "write "+file)
	learn(t, m, nil, "hint", "Hints for chapter 2", "needs a tombstone")
	learn(t, m, nil, "solution", "// A solution to chapter 2", "func Diff(")
	learn(t, m, nil, "-chapter 9 hint", "UpdateStatus")

	solution := require.ReadFile(t, filepath.Join(home, "program/ch2_cache.go"))
	wrong := strings.Replace(solution, "now == nil || now", "now != nil && now", 1)
	require.WriteFile(t, file, wrong)
	learn(t, m, errFailed, "check", "  ok    takes snapshots\n", "  FAIL  finds a deletion during a disconnect\n", "2s  user: deletes job\n",
		"server: discards its history\n", "Problem: job was deleted during the disconnect, and your cache still has it.")
	if require.ReadFile(t, file) != wrong {
		t.Error("check changed the learner's file")
	}

	require.WriteFile(t, file, strings.Replace(solution, "return old", "return older", 1))
	learn(t, m, errFailed, "check", "Your module does not compile", file+":28:9: undefined: older")
}

// The folder testdata/other has a correct program that shares no design with the solutions. For example, its informer serializes
// the handler with a second mutex.
func TestChecksAcceptADifferentProgramAndReportASkippedRaceDetector(t *testing.T) {
	m := newModule(t, 0)
	install(t, m, "testdata/other", chapters())
	if *thorough {
		learn(t, m, nil, "check", "[done] 11. ", "[done] Race detector\n")
		file := filepath.Join(m.dir, "ch8_index.go")
		index := require.ReadFile(t, file)
		require.WriteFile(t, file, strings.Replace(index, "return &Index{", "go func() { n++ }(); n++; return &Index{", 1)+"var n int\n")
		learn(t, m, errFailed, "-chapter 8 check", "[ >> ] Race detector: 8. ", dataRace, "    at "+file+":")
		require.WriteFile(t, file, index)
	}
	t.Setenv("CC", "no-such-cc")
	learn(t, m, nil, "check", "[done] 11. ", "[skip] Race detector: it needs cgo, and the C compiler no-such-cc is not installed\n", "You have built")
}

func TestCorrectProgramsPassManyRandomRuns(t *testing.T) {
	if !*thorough {
		t.Skip("is slow; run make learn WHAT=mutants")
	}
	m := newModule(t, 0)
	for _, folder := range []string{"program", "testdata/other"} {
		install(t, m, folder, chapters())
		if out, err := exec.CommandContext(t.Context(), build(t, m), "-test.run=/random_run", "-test.failfast", "-seeds=20").CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", folder, err, out)
		}
	}
}

// A module from an earlier release lacks the last chapters, has other comments in its stubs, and may have files that the learner added.
func TestCheckKeepsAnExistingModuleAndAddsNewChapters(t *testing.T) {
	m := newModule(t, 1)
	stub := filepath.Join(m.dir, "ch2_cache.go")
	require.WriteFile(t, stub, strings.ReplaceAll(require.ReadFile(t, stub), "// ", "// Earlier: "))
	require.WriteFile(t, filepath.Join(m.dir, "own.go"), "package main\n\nimport locks \"sync\"\n\nvar own locks.Mutex\n")
	require.WriteFile(t, filepath.Join(m.dir, "own_test.go"), "not Go yet")
	require.WriteFile(t, filepath.Join(m.dir, currentChapterFile), "2")
	files := func() map[string]string {
		entries, err := os.ReadDir(m.dir)
		require.NoError(t, err)
		all := map[string]string{}
		for _, entry := range entries {
			all[entry.Name()] = require.ReadFile(t, filepath.Join(m.dir, entry.Name()))
		}
		return all
	}
	want := files()
	for _, c := range chapters()[lastControllerChapter:] {
		require.NoError(t, os.Remove(filepath.Join(m.dir, c.file)))
	}
	learn(t, m, nil, "check", "[done] 1. ", "[    ] 11. ", "Read chapter 2 of")
	require.Equal(t, files(), want)
}

func TestFinishedModuleBuildsWithoutMillrace(t *testing.T) {
	m := newModule(t, len(chapters()))
	t.Setenv("GOPROXY", "off")
	if _, err := goCommand(t.Context(), m.dir, "build", "-ldflags=-s", "-buildvcs=false", "-o", os.DevNull, "."); err != nil {
		t.Error(err)
	}
	if goMod := require.ReadFile(t, filepath.Join(m.dir, "go.mod")); strings.Contains(goMod, "millrace") {
		t.Errorf("go.mod mentions Millrace:\n%s", goMod)
	}
}

// A learner may use any name that the standard packages export.
func TestSubstitutePackagesHaveEveryStandardName(t *testing.T) {
	for _, name := range []string{"sync", "maps"} {
		standard, err := goCommand(t.Context(), ".", "doc", "-short", name)
		require.NoError(t, err)
		source := require.ReadFile(t, filepath.Join("_"+name, name+".go"))
		for _, declared := range regexp.MustCompile(`(?m)^ *(?:func|type) (\w+)`).FindAllStringSubmatch(standard, -1) {
			if !regexp.MustCompile(`(?m)^(func |type |\t)` + declared[1] + `\b`).MatchString(source) {
				t.Errorf("_%s lacks %s", name, declared[1])
			}
		}
	}
}

func TestBadArgumentsAreRejected(t *testing.T) {
	t.Chdir("../../..")
	other := t.TempDir()
	require.WriteFile(t, filepath.Join(other, "go.mod"), "module example.com/other\n")
	for args, want := range map[string]string{
		"check":                other + " is not empty, and is not the course's module; set MODULE to a new folder",
		"-chapter 12 check":    `there is no chapter "12"; set CHAPTER to a number from 1 to 11`,
		"hint":                 "no chapter is in progress; run make learn first, or set CHAPTER",
		"cluster":              "set NAMESPACE to an existing namespace in which the check may create a pod and two ConfigMaps",
		"-chapter 1 solutions": `unknown command "solutions"; use check, hint, solution or cluster`,
	} {
		if err := run(t.Context(), t.Output(), append([]string{"-dir", other}, strings.Fields(args)...)); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", args, err, want)
		}
	}
}

func TestSummarizeShortensHotLoopsAndKeepsWhatTheUserDid(t *testing.T) {
	loop := slices.Repeat([]string{"0s program: fails"}, 100)
	got := summarize(slices.Concat([]string{"0s user: creates web"}, loop, []string{"1s user: deletes web"}, loop[:3]))
	want := slices.Concat([]string{"0s user: creates web"}, loop[:5], []string{"… 90 more events"}, loop[:5], []string{"1s user: deletes web"}, loop[:3])
	require.Equal(t, got, want)
}

func TestSummarizeKeepsTheEndOfALongLog(t *testing.T) {
	events := append(slices.Repeat([]string{"0s user: creates web"}, 99), "1s user: deletes web")
	require.Equal(t, summarize(events), append([]string{"… 40 earlier lines"}, events[40:]...))
}

func TestCourseHasASectionForEachChapter(t *testing.T) {
	course := require.ReadFile(t, "../../../docs/learn/course.md")
	for _, c := range chapters() {
		if heading := fmt.Sprintf("\n## %d. %s\n", c.number, c.title); !strings.Contains(course, heading) {
			t.Errorf("the course lacks the heading %q", heading)
		}
	}
}

// The tests in test/lint compare each code block in the docs with the file that it quotes. They can do so only if the block names that file.
func TestEveryCourseCodeBlockNamesItsSourceFile(t *testing.T) {
	for i, block := range strings.Split(require.ReadFile(t, "../../../docs/learn/course.md"), "```") {
		info, _, _ := strings.Cut(block, "\n")
		if i%2 == 1 && info != "sh" && !strings.Contains(info, " examples/learn/") {
			t.Errorf("this block names no file:\n%s", block)
		}
	}
}
