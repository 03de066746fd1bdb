package main

import (
	"os"
	"strings"
	"testing"

	"millrace/internal/files/edits"
)

func TestStepReportsWhatHappenedToAnEditedFile(t *testing.T) {
	for script, want := range map[string]string{
		"cat F": "intact", "printf old >F": "reverted during F", "rm F": "removed during F", "echo >>F": "rewritten during F",
		"touch -t 200101010000 F": "rewritten during F",
	} {
		p := newPod(t)
		file := edits.File{Path: p.path("main.c"), Uploaded: edits.Sum(strings.NewReader("new"), 3), Committed: edits.Sum(strings.NewReader("old"), 3)}
		p.must(os.WriteFile(file.Path, []byte("new"), 0o644))
		step := p.sh(strings.ReplaceAll(script, "F", file.Path), "-edits", edits.EncodeFlag([]edits.File{file})).wantExit(0)
		step.wantMessage("3/Edits", strings.ReplaceAll(want, "F", file.Path))
	}
}

func TestStepWarnsInItsLogIfTheReportDoesNotFit(t *testing.T) {
	p := newPod(t)
	file := edits.File{Path: p.path(strings.Repeat("long", 50)), Uploaded: edits.Sum(strings.NewReader("new"), 3)}
	p.must(os.WriteFile(file.Path, []byte("new"), 0o644))
	p.sh("rm "+file.Path, "-max_message", "200", "-edits", edits.EncodeFlag([]edits.File{file})).wantExit(0).
		wantStderr("warning: " + file.Path + " was removed during this step")
}

func TestStepCountsTheAlteredFilesAndNamesTheOneThatMattersMost(t *testing.T) {
	for script, want := range map[string]string{
		":":                   "removed before D/gone",
		"rm b":                "removed during D/b (one of 2 altered files)",
		"rm a; printf old >b": "reverted during D/b (one of 3 altered files)",
	} {
		p := newPod(t)
		var files []edits.File
		uploaded, committed := edits.Sum(strings.NewReader("new"), 3), edits.Sum(strings.NewReader("old"), 3)
		for _, name := range []string{"gone", "a", "b"} {
			files = append(files, edits.File{Path: p.path(name), Uploaded: uploaded, Committed: committed})
		}
		p.must(os.WriteFile(p.path("a"), []byte("new"), 0o644))
		p.must(os.WriteFile(p.path("b"), []byte("new"), 0o644))
		step := p.sh("cd "+p.path(".")+"; "+script, "-edits", edits.EncodeFlag(files)).wantExit(0)
		step.wantMessage("3/Edits", strings.ReplaceAll(want, "D", p.path(".")))
	}
}
