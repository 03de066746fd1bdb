package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// podWithClone returns a pod whose workspace has files that are older than its steps.
func podWithClone(t *testing.T) *pod {
	t.Helper()
	p := newPod(t)
	p.must(os.MkdirAll(p.path("workspace", "src", "deep"), 0o755))
	p.must(os.WriteFile(p.path("workspace", "src", "deep", "code"), []byte("old"), 0o644))
	p.must(os.WriteFile(p.path("written"), nil, 0o644))
	written, err := os.Stat(p.path("written"))
	p.must(err)
	p.until("the kernel's clock has advanced", func() bool {
		p.must(os.WriteFile(p.path("now"), []byte("x"), 0o644))
		now, err := os.Stat(p.path("now"))
		return err == nil && now.ModTime().After(written.ModTime())
	})
	return p
}

// checkedSteps adds two steps, of which the second checks the workspace.
func checkedSteps(p *pod, firstScript string) (first, last *container) {
	layout := []string{"-steps", "step-0,step-1"}
	return p.sh(firstScript, layout...), p.sh("true", append(layout, "-check_writes", "pvc="+p.path("workspace"))...)
}

func TestLastStepReportsWhetherAnyStepChangedAVolume(t *testing.T) {
	for script, want := range map[string]string{
		"cat src/deep/code; ls -R":  "unchanged",
		"cat src/deep/code; exit 1": "unchanged",
		"printf new >src/deep/code; touch -t 200101010000 src/deep/code; exit 1": "changed D/src/deep/code",
		"chmod +x src/deep/code":      "changed D/src/deep/code",
		"rm src/deep/code":            "changed D/src/deep",
		"rm -r src":                   "changed D",
		"mkdir out; touch out/report": "changed D/out/report",
		"ln -s /nowhere src/link":     "changed D/src/link",
	} {
		p := podWithClone(t)
		first, last := checkedSteps(p, script)
		last.start()
		first.run()
		last.exit()
		if want = strings.ReplaceAll(want, "D", p.path("workspace")); last.entries()["3/Writes"] != "pvc "+want[:min(len(want), 120)] {
			t.Errorf("%s: got %q, want %q", script, last.entries()["3/Writes"], want)
		}
	}
}

// The first step starts as soon as the last marker exists. If the marker's time changed after that, the step's first writes would look older.
func TestStartedMarkerKeepsTheTimeAtWhichItAppeared(t *testing.T) {
	marker, appeared := filepath.Join(t.TempDir(), startedFile), time.Unix(1_000_000_000, 0)
	must(t, os.WriteFile(marker, nil, 0o644))
	must(t, os.Chtimes(marker, appeared, appeared))
	must(t, overwriteFile(marker, ""))
	info, err := os.Stat(marker)
	must(t, err)
	equal(t, "the marker's time", info.ModTime().Unix(), appeared.Unix())
}

func TestStepReportsNoWritesWhileAnEarlierStepMayRun(t *testing.T) {
	p := podWithClone(t)
	layout := []string{"-steps", "step-0,step-1,step-2"}
	running, stopped := p.sh("until [ -e ../done ]; do sleep 0.01; done", layout...).start(), p.sh("true", layout...).start()
	last := p.sh("true", append(layout, "-check_writes", "pvc="+p.path("workspace"))...).start()
	p.waitForFile("run", "1", "started")
	p.must(stopped.Process.Signal(os.Interrupt))
	stopped.exit()
	last.exit()
	last.wantMessage("3/Reason", "Skipped")
	p.must(os.WriteFile(p.path("done"), nil, 0o644))
	equal(t, "exit code of the first step", running.exit(), 0)
}

func TestChangeSearchGivesUpRatherThanGuess(t *testing.T) {
	dir, later := t.TempDir(), time.Now().Add(time.Hour)
	must(t, os.WriteFile(filepath.Join(dir, "file"), nil, 0o644))
	if _, err := (&changeSearch{since: later, entries: freeEntries}).searchVolume(dir); !errors.Is(err, errTooManyFiles) {
		t.Errorf("after the time limit: got %v", err)
	}
	equal(t, "another file system", (&changeSearch{since: later}).describe("/proc"), "unknown its file system may use another clock than the node")
	equal(t, "a missing directory", (&changeSearch{since: later}).describe("/missing"), "unknown /missing: no such file or directory")
	equal(t, "a mounted file", (&changeSearch{since: later}).describe(filepath.Join(dir, "file")), "unchanged")
}
