package uploads

import (
	"bytes"
	"errors"
	"io"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestSnapshotFailsBothEndsAfterAnyChange(t *testing.T) {
	for script, want := range map[string]string{
		"cp -p a t; printf new >a; touch -r t a; rm t": "a", "echo >>a": "a", ": >a": "a", "chmod +x a": "a", "rm a": "a", "rm a; mkdir a": "a",
		"rm a; mkfifo a": "a", "rm a; ln -s d/b a": "a", "cp a t; mv t a": "a", "touch c": "c", "touch z": "z", "rm -r d": "d", "ln -sf d l": "l", "rm l": "l",
		"touch t; rm t": "",
	} {
		for _, afterReading := range []bool{false, true} {
			from := t.TempDir()
			run := func(script string) { must(t, exec.Command("sh", "-ec", `cd "$0"; `+script, from).Run()) }
			run("printf old >a; mkdir d; touch d/b; ln -s a l")
			tree, err := Scan(from, nil)
			must(t, err)
			run("until touch tick; [ tick -nt a ]; do :; done; rm tick") // wait for the file system's coarse clock to advance
			if !afterReading {
				run(script)
			}
			var stream bytes.Buffer
			_, err = tree.WriteSnapshot(&stream, func() (*Tree, error) {
				if afterReading {
					run(script)
				}
				return Scan(from, nil)
			}, false)
			got := ""
			if changed, ok := errors.AsType[*ChangedError](err); ok {
				got, _ = filepath.Rel(tree.dir, changed.File)
			}
			_, extractErr := Extract(&stream, t.TempDir(), Trusted)
			if got != want && got != want+"/b" || (extractErr == nil) != (want == "") {
				t.Errorf("%s (after reading: %t): got %v and %v, want a change of %q", script, afterReading, err, extractErr, want)
			}
		}
	}
}

func TestSnapshotNoticesAWriteThatTimestampsMiss(t *testing.T) {
	from := t.TempDir()
	writeFile(t, from+"/a", "old", 0o644)
	tree, err := Scan(from, nil)
	must(t, err)
	_, err = tree.WriteSnapshot(io.Discard, func() (*Tree, error) { writeFile(t, from+"/a", "new", 0o644); return tree, nil }, false)
	if _, changed := errors.AsType[*ChangedError](err); !changed {
		t.Errorf("got %v", err)
	}
}

func TestSnapshotAcceptsGrowthOnlyByAppending(t *testing.T) {
	for content, appended := range map[string]bool{"old and more": true, "new and more": false} {
		from := t.TempDir()
		writeFile(t, from+"/a", "old", 0o644)
		tree, err := Scan(from, nil)
		must(t, err)
		grown, err := tree.WriteSnapshot(io.Discard, func() (*Tree, error) { writeFile(t, from+"/a", content, 0o644); return Scan(from, nil) }, true)
		if (err == nil) != appended || (len(grown) == 1) != appended {
			t.Errorf("%s: got %v, %v", content, grown, err)
		}
	}
}
