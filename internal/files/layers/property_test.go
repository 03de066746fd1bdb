package layers

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"millrace/test/util/filetest"
)

var pipelines = flag.Int("pipelines", 1000, "the number of random pipelines")

// A randomTask is a task that performs random operations on the files that it pulled. The operations can be replayed on another directory.
type randomTask struct {
	ancestors map[int]bool
	ops       []func(dir string)
	paths     []string // the paths that the operations name
	outputs   []string
}

// Each task must see the files that its ancestors would have left on a shared volume, in whichever order parallel ancestors ran.
// If Pull reports a conflict, the error names two tasks and a path. The tasks must be parallel, and both must have changed that path.
func TestTasksSeeWhatASharedVolumeWouldHold(t *testing.T) {
	t.Parallel()
	const shards = 16 // the number of goroutines; it is high because each Pull sleeps in awaitNextTick
	count := *pipelines
	if testing.Short() {
		count /= 5
	}
	results := make(chan [2]int, shards)
	for shard := range shards {
		go func() {
			var counts [2]int
			for seed := shard; seed < count; seed += shards {
				t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
					dir := dirInMemory
					if seed%10 == 0 { // also test on a disk, where inode reuse and append detection differ from tmpfs
						dir = (*testing.T).TempDir
					}
					joins, conflicts := checkRandomPipeline(t, dir(t), rand.New(rand.NewPCG(uint64(seed), 0)), seed%4 == 0)
					counts[0], counts[1] = counts[0]+joins, counts[1]+conflicts
				})
			}
			results <- counts
		}()
	}
	joins, conflicts := 0, 0
	for range shards {
		counts := <-results
		joins, conflicts = joins+counts[0], conflicts+counts[1]
	}
	if t.Logf("%d joins succeeded and %d conflicted", joins, conflicts); min(joins, conflicts) < count/20 {
		t.Error("the generator draws too few of one kind")
	}
}

// dirInMemory returns a temporary directory, on tmpfs if possible. Creating and deleting files is much faster there.
func dirInMemory(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/dev/shm", "layers") //nolint:usetesting // t.TempDir cannot choose the file system
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	return dir
}

func checkRandomPipeline(t *testing.T, base string, random *rand.Rand, chain bool) (joins, conflicts int) {
	t.Helper()
	r, tasks := newTestRegistryIn(t, base), make([]*randomTask, 3+random.IntN(4))
	shared := &volumes{registry: r, tasks: tasks, dirTimes: chain, files: map[string]map[string]string{}, dirs: map[string]string{}}
	for i := range tasks {
		task := &randomTask{ancestors: map[int]bool{}}
		var inputs []string
		for j, other := range tasks[:i] {
			if chain && j == i-1 || !chain && (j == 0 || i == len(tasks)-1 || random.IntN(3) == 0) {
				inputs, task.ancestors[j] = append(inputs, other.outputs...), true
				maps.Copy(task.ancestors, other.ancestors)
			}
		}
		random.Shuffle(len(inputs), func(a, b int) { inputs[a], inputs[b] = inputs[b], inputs[a] })
		var err error
		task.outputs, err = r.task(fmt.Sprint(i), func(dir string) {
			got := filetest.Describe(t, dir, chain)
			for _, direction := range []int{1, -1} {
				order := runOrder(tasks, task.ancestors, direction)
				if want := shared.after(order); !maps.Equal(want, got) {
					t.Fatalf("task %d after the tasks %v (-volume +registry):\n%s", i, order, cmp.Diff(want, got))
				}
			}
			task.draw(t, random, dir, i, chain)
		}, inputs...)
		if conflict, ok := errors.AsType[ConflictError](err); ok {
			a, b := int(conflict.First[0]-'0'), int(conflict.Second[0]-'0')
			if a == b || tasks[a].ancestors[b] || tasks[b].ancestors[a] || !tasks[a].affects(conflict.Path) || !tasks[b].affects(conflict.Path) {
				t.Errorf("task %d: %v, but they changed %q and %q", i, err, tasks[a].paths, tasks[b].paths)
			}
			return joins, 1
		}
		must(t, err)
		if tasks[i] = task; len(inputs) > 2 {
			joins++
		}
	}
	return joins, 0
}

// runOrder returns a topological order of the selected tasks. When several tasks are ready, it takes the lowest index, or the
// highest if direction is -1.
func runOrder(tasks []*randomTask, selected map[int]bool, direction int) (order []int) {
	pending := slices.SortedFunc(maps.Keys(selected), func(a, b int) int { return direction * (a - b) })
	for len(pending) > 0 {
		next := slices.IndexFunc(pending, func(i int) bool {
			return !slices.ContainsFunc(pending, func(j int) bool { return tasks[i].ancestors[j] })
		})
		order = append(order, pending[next])
		pending = slices.Delete(pending, next, next+1)
	}
	return order
}

// volumes simulates a shared volume by replaying tasks on directories. The keys of its maps list the replayed tasks by index, such as "[0 2 1]".
type volumes struct {
	registry *testRegistry
	tasks    []*randomTask
	dirTimes bool

	files map[string]map[string]string // the files that each replayed sequence left
	dirs  map[string]string            // the directory on which each sequence was replayed, until a longer sequence reuses it
}

// after returns the files on a shared volume after the tasks have run in the given order. To save time, it reuses a
// directory on which a prefix of that order has already run.
func (v *volumes) after(order []int) map[string]string {
	key := fmt.Sprint(order)
	if files, known := v.files[key]; known {
		return files
	}
	done := len(order)
	for done > 0 && v.dirs[fmt.Sprint(order[:done])] == "" {
		done--
	}
	dir, found := v.dirs[fmt.Sprint(order[:done])]
	if delete(v.dirs, fmt.Sprint(order[:done])); !found {
		dir = v.registry.newDir()
	}
	for _, i := range order[done:] {
		for _, op := range v.tasks[i].ops {
			op(dir)
		}
	}
	v.dirs[key], v.files[key] = dir, filetest.Describe(v.registry.t, dir, v.dirTimes)
	return v.files[key]
}

func overlap(a, b string) bool {
	return strings.HasPrefix(a+"/", b+"/") || strings.HasPrefix(b+"/", a+"/")
}

func (task *randomTask) affects(name string) bool {
	return slices.ContainsFunc(task.paths, func(own string) bool { return overlap(own, name) })
}

func touch(file string, nanoseconds int64) {
	at := unix.NsecToTimespec(1e18 + nanoseconds)
	_ = unix.UtimesNanoAt(unix.AT_FDCWD, file, []unix.Timespec{at, at}, unix.AT_SYMLINK_NOFOLLOW)
}

// draw performs random file operations and records them for replay. They ignore errors, because in a replay a parallel task may
// already have made the same change. If chain is true, the pipeline has no parallel tasks. Only then does a task rename files or
// undo its own operations, because on a shared volume that would affect parallel tasks.
func (task *randomTask) draw(t *testing.T, random *rand.Rand, dir string, index int, chain bool) {
	t.Helper()
	files := filetest.Describe(t, dir, false)
	do := func(name string, op func(file string)) {
		before := files
		op(filepath.Join(dir, name))
		files = filetest.Describe(t, dir, false)
		// With parallel tasks, do not record a no-op. Replaying that operation could undo another task's change.
		if task.paths = append(task.paths, name); chain || !maps.Equal(before, files) {
			task.ops = append(task.ops, func(dir string) { op(filepath.Join(dir, name)) })
		}
	}
	count := random.IntN(4)
	if index == 0 || chain {
		count += 6
	}
	for range count {
		parents := []string{"."}
		for _, name := range slices.Sorted(maps.Keys(files)) {
			if files[name][0] == 'd' {
				parents = append(parents, name)
			}
		}
		name := path.Join(parents[random.IntN(len(parents))], []string{"a", "b", "ü c", ".wh.a"}[random.IntN(4)])
		if index > 0 && !chain && task.affects(name) {
			continue
		}
		state, exists := files[name]
		isFile, isDir, variant := exists && strings.Trim(state[:1], "-ugt") == "", exists && state[0] == 'd', random.IntN(2)
		switch kind := random.IntN(9); {
		case kind == 0 && exists:
			do(name, func(file string) { _ = os.RemoveAll(file) })
		case kind == 1:
			do(name, func(file string) {
				_ = os.RemoveAll(file)
				_ = os.Symlink([]string{"a", "/nowhere"}[variant], file)
				touch(file, 1)
			})
		case kind == 2 && (isFile || isDir):
			do(name, func(file string) { _ = os.Chmod(file, []fs.FileMode{0o700, 0o775 | fs.ModeSticky}[variant]) })
		case kind == 3 && exists && os.Geteuid() == 0:
			do(name, func(file string) { _ = os.Lchown(file, 1000+variant, 2000) })
		case kind == 4 && isFile:
			do(name, func(file string) {
				content, _ := os.ReadFile(file)
				_ = os.WriteFile(file, append(content, '+'), 0)
				touch(file, 1)
			})
		case kind == 5 && exists && chain:
			do(name, func(file string) { _ = os.Rename(file, filepath.Join(filepath.Dir(file), "b")) })
		case kind <= 6 && !isDir:
			do(name, func(file string) {
				if info, err := os.Lstat(file); err != nil || !info.IsDir() {
					_ = os.Remove(file)
					_ = os.Mkdir(file, 0o755)
				}
			})
		case kind == 7 && (isFile || !exists):
			do(name, func(file string) { // parallel tasks add the same line, but replace the file to do so
				content, _ := os.ReadFile(file)
				_ = os.Remove(file)
				_ = os.WriteFile(file, append(content, '+'), 0o644)
				touch(file, 1)
			})
		default:
			do(name, func(file string) {
				_ = os.RemoveAll(file)
				_ = os.WriteFile(file, fmt.Append(nil, variant), 0o644)
				touch(file, int64(variant))
			})
		}
	}
	// Give the changed directories a fixed modification time, so that a replay produces the same times.
	settle := func(dir string) {
		_ = filepath.WalkDir(dir, func(file string, entry fs.DirEntry, _ error) error {
			if info, err := entry.Info(); err == nil && info.IsDir() && info.ModTime().After(time.Unix(11e8, 0)) {
				touch(file, int64(100+index))
			}
			return nil
		})
	}
	task.ops = append(task.ops, settle)
	settle(dir)
}
