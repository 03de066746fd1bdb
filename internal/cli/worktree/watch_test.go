package worktree

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A watchedDir is an uploaded git repository, and the working directory of a test.
type watchedDir struct {
	*Watcher

	t    *testing.T
	root string
}

// watchDir runs test with a fake clock. The repository has the files a and sub/b, and ignores *.o and the directory build.
func watchDir(t *testing.T, setup string, test func(d watchedDir)) {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		d := watchedDir{t: t, Watcher: NewWatcher(func(file string) bool { return filepath.Base(file) == "own.log" })}
		d.shell(`git init -q; mkdir sub build; echo 1 | tee a sub/b build/task.yaml; printf '*.o\nbuild\n' >.gitignore; ` + setup)
		var err error
		if d.root, err = Resolve("."); err != nil {
			t.Fatal(err)
		}
		time.Sleep(100 * 365 * 24 * time.Hour) // the fake clock starts in 2000, before the files' timestamps
		d.track()
		test(d)
	})
}

func (d watchedDir) track() { d.Track([]string{d.root}, []string{"build/task.yaml"}, time.Now()) }

func (d watchedDir) shell(script string) {
	if out, err := exec.Command("bash", "-ec", script).CombinedOutput(); err != nil {
		d.t.Errorf("%s: %v\n%s", script, err, out)
	}
}

// expect checks the changes that Wait reports within limit, and starts the next round.
func (d watchedDir) expect(limit time.Duration, want ...string) {
	d.t.Helper()
	ctx, cancel := context.WithTimeout(d.t.Context(), limit)
	defer cancel()
	if got := d.Wait(ctx); !slices.Equal(got, want) {
		d.t.Errorf("got the changes %q, want %q", got, want)
	}
	d.track()
}

func TestWatcherReportsChangesOfUploadedFilesAndDefinitions(t *testing.T) {
	watchDir(t, "", func(d watchedDir) {
		for _, c := range [][]string{
			{"echo 22 >a", "a"}, {"chmod +x a", "a"}, {"cp -p a t; mv t a", "a"}, {"mv a c", "a", "c"}, {"rm -r sub", "sub/b"},
			{"mkdir -p x/y; touch x/y/z", "x/y/z"}, {"ln -s c link", "link"}, {"echo 22 >build/task.yaml", "build/task.yaml"},
			{"touch m.o build/out own.log; mkdir empty .millrace-backup; touch .millrace-backup/f; git add c; git status; git gc -q"},
			{"echo more >>own.log"}, {"git add -f m.o", "m.o"},
		} {
			d.shell(c[0])
			d.expect(minRelistInterval+2*time.Second, c[1:]...)
		}
	})
}

func TestWatcherReportsABurstOnce(t *testing.T) {
	watchDir(t, "", func(d watchedDir) {
		go func() {
			for i := range 5 {
				d.shell(fmt.Sprint("touch f", i))
				time.Sleep(quietPeriod - 30*time.Millisecond)
			}
		}()
		d.expect(time.Minute, "f0", "f1", "f2", "f3", "f4")
		d.expect(time.Second)
	})
}

func TestWatcherFindsAnOldFileAmongMany(t *testing.T) {
	watchDir(t, "seq 2000 | xargs touch; touch -t 200101010000 a", func(d watchedDir) {
		d.shell("echo 22 >a")
		d.expect(minRelistInterval/2, "a")
	})
}

func TestWatcherReportsASaveDuringTheFirstBuild(t *testing.T) {
	watchDir(t, "touch -t 200101010000 a", func(d watchedDir) {
		d.Watcher = NewWatcher(func(string) bool { return false })
		d.Track(nil, []string{"a"}, time.Unix(0, 0))
		d.expect(time.Second, "a")
	})
}

func TestWatcherIgnoresADownloadButNotASaveDuringIt(t *testing.T) {
	watchDir(t, "", func(d watchedDir) {
		d.shell("echo from the run | tee a report")
		d.IsDownloaded = func(file string) bool { return filepath.Base(file) != "b" }
		d.shell("echo 22 >sub/b")
		d.expect(time.Minute, "sub/b")
		d.shell("echo mine >report")
		d.expect(time.Minute, "report")
	})
}
