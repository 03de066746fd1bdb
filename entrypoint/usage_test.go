package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// cgroupFiles writes the counters of a cgroup below root. Memory is in MiB, and CPU time in milliseconds.
func cgroupFiles(t *testing.T, root string, v2 bool, anon, tmpfs, cache, peak, cpu, throttled int) {
	t.Helper()
	anon, tmpfs, cache, peak = anon<<20, tmpfs<<20, cache<<20, peak<<20
	files := map[string]string{
		"memory/memory.stat":               fmt.Sprintf("rss 1\ntotal_rss_huge 2\ntotal_rss %d\ntotal_shmem %d\ntotal_cache %d", anon, tmpfs, cache+tmpfs),
		"memory/memory.max_usage_in_bytes": fmt.Sprint(peak),
		"cpu/cpu.stat":                     fmt.Sprintf("nr_throttled 3\nthrottled_time %d", throttled*1e6),
		"cpuacct/cpuacct.usage":            fmt.Sprint(cpu * 1e6),
	}
	if v2 {
		files = map[string]string{
			"memory.stat": fmt.Sprintf("anon_thp 2\nanon %d\nfile_mapped 1\nfile %d\nshmem %d", anon, cache+tmpfs, tmpfs),
			"memory.peak": fmt.Sprint(peak),
			"cpu.stat":    fmt.Sprintf("usage_usec %d\nthrottled_usec %d", cpu*1000, throttled*1000),
		}
	}
	for name, content := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(root, name), []byte(content+"\n"), 0o644))
	}
}

func TestUsageCountsWhatTheKernelCannotTakeBack(t *testing.T) {
	for name, c := range map[string]struct{ anon, tmpfs, cache, peak, want int }{
		"memory that is freed before the end": {anon: 200, cache: 500, peak: 600, want: 200},
		"files in a tmpfs":                    {anon: 10, tmpfs: 90, peak: 100, want: 100},
		"page cache":                          {anon: 3, cache: 2000, peak: 2003, want: 3},
		"a spike between two samples":         {anon: 3, cache: 10, peak: 210, want: 200},
	} {
		for _, v2 := range []bool{false, true} {
			root := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				cgroupFiles(t, root, v2, c.anon, c.tmpfs, c.cache, c.peak, 5, 1)
				stop := measureUsage(findCgroup(root, "0::/"))
				time.Sleep(100 * time.Millisecond)
				cgroupFiles(t, root, v2, 1, 0, 0, c.peak, 75, 31)
				if got, want := stop(), fmt.Sprint(c.want<<20, 100, 70, 30); got != want {
					t.Errorf("%s, v2=%v: got %q, want %q", name, v2, got, want)
				}
			})
		}
	}
}

// A privileged container sees the cgroups of its node.
func TestUsageIsReadFromTheContainersOwnCgroup(t *testing.T) {
	root := t.TempDir()
	cgroupFiles(t, root, true, 9000, 0, 0, 9000, 0, 0)
	cgroupFiles(t, filepath.Join(root, "pod", "step"), true, 7, 0, 0, 7, 0, 0)
	if got := measureUsage(findCgroup(root, "0::/pod/step\n"))(); !strings.HasPrefix(got, fmt.Sprint(7<<20, " ")) {
		t.Errorf("the usage is %q, want a peak of 7 MiB", got)
	}
}

// An entrypoint that allocates while its command runs out of memory can be killed too, and then cannot start the next step.
func TestSamplingNeitherAllocatesNorOpensAFile(t *testing.T) {
	for _, v2 := range []bool{false, true} {
		root := t.TempDir()
		cgroupFiles(t, root, v2, 1, 0, 0, 1, 0, 0)
		memory, err := findCgroup(root, "0::/").newMemorySampler()
		must(t, err)
		defer memory.stat.Close()
		cgroupFiles(t, root, v2, 40, 8, 300, 348, 0, 0)
		must(t, os.RemoveAll(root))
		if allocations := testing.AllocsPerRun(100, memory.sample); allocations != 0 || memory.needed != 48<<20 || memory.reclaimable != 300<<20 {
			t.Errorf("v2=%v: a sample allocates %v times, and finds %d needed and %d reclaimable bytes; want 0, 48 MiB and 300 MiB",
				v2, allocations, memory.needed, memory.reclaimable)
		}
	}
}

func TestUsageNeverTakesTheRoomOfAResult(t *testing.T) {
	root := t.TempDir()
	cgroupFiles(t, root, true, 1, 0, 0, 1, 0, 0)
	for size, wantUsage := range map[int]bool{1800: true, 2000: false, 3980: false} {
		p := newPod(t)
		p.must(os.WriteFile(p.path("results", "r"), []byte(strings.Repeat("x", size)), 0o644))
		message, err := os.ReadFile(p.sh("true", "-cgroup_dir", root, "-results", "r").wantExit(0).message)
		must(t, err)
		if strings.Count(string(message), "x") != size || strings.Contains(string(message), `"key":"Usage","value":"1048576 `) != wantUsage {
			t.Errorf("with a result of %d bytes, the message is %s", size, message)
		}
	}
}

func TestMeasuringLetsAStepUnmountItsCgroup(t *testing.T) {
	root := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		cgroupFiles(t, root, false, 7, 0, 0, 7, 0, 0)
		c := findCgroup(root, "0::/")
		c.unmountable = true
		stop := measureUsage(c)
		time.Sleep(sampleInterval * 3 / 2)
		open, _ := filepath.Glob("/proc/self/fd/*")
		for _, fd := range open {
			if target, _ := os.Readlink(fd); strings.HasPrefix(target, root) {
				t.Errorf("%s is open between two samples", target)
			}
		}
		must(t, os.RemoveAll(filepath.Join(root, "memory")))
		if got := stop(); !strings.HasPrefix(got, fmt.Sprint(7<<20, " ")) {
			t.Errorf("the usage is %q, want the 7 MiB from before the unmount", got)
		}
	})
}
