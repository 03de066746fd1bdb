package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// sampleInterval is short enough to see memory that a step holds for a tenth of a second.
const sampleInterval = 40 * time.Millisecond

// A cgroup reads the counters of the container's control group. A counter that the kernel lacks is 0.
type cgroup struct {
	v2                   bool
	memory, cpu, cpuacct string // directories
}

// findCgroup returns the cgroup that membership, the content of /proc/self/cgroup, names below root.
func findCgroup(root, membership string) cgroup {
	dir := func(controller string) string {
		for line := range strings.Lines(membership) {
			if parts := strings.SplitN(strings.TrimSpace(line), ":", 3); len(parts) == 3 && slices.Contains(strings.Split(parts[1], ","), controller) {
				if own := filepath.Join(root, controller, parts[2]); isDir(own) {
					return own
				}
			}
		}
		return filepath.Join(root, controller) // the runtime has mounted only the container's own cgroup
	}
	if isDir(filepath.Join(root, "memory")) {
		return cgroup{memory: dir("memory"), cpu: dir("cpu"), cpuacct: dir("cpuacct")}
	}
	return cgroup{v2: true, memory: dir(""), cpu: dir("")}
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// readCounters returns a function that finds a line "KEY NUMBER" in a file. With the key "", it reads a file that holds one number.
func readCounters(dir, file string) func(key string) int64 {
	content, _ := os.ReadFile(filepath.Join(dir, file))
	return func(key string) int64 {
		for line := range bytes.Lines(content) {
			if rest, ok := bytes.CutPrefix(line, []byte(key)); ok && (key == "" || bytes.HasPrefix(rest, []byte(" "))) {
				n, _ := strconv.ParseInt(string(bytes.TrimSpace(rest)), 10, 64)
				return n
			}
		}
		return 0
	}
}

// memoryNow returns the bytes that the container needs, and those that the kernel could take back. Files in a tmpfs are needed.
func (c cgroup) memoryNow() (needed, reclaimable int64) {
	stat := readCounters(c.memory, "memory.stat")
	if c.v2 {
		return stat("anon") + stat("shmem"), stat("file") - stat("shmem") + stat("slab_reclaimable")
	}
	return stat("total_rss") + stat("total_shmem"), stat("total_cache") - stat("total_shmem")
}

// memoryPeak returns the kernel's own maximum, which includes the page cache.
func (c cgroup) memoryPeak() int64 {
	if c.v2 {
		return readCounters(c.memory, "memory.peak")("")
	}
	return readCounters(c.memory, "memory.max_usage_in_bytes")("") - readCounters(c.memory, "memory.kmem.max_usage_in_bytes")("")
}

func (c cgroup) cpuTimes() (used, throttled time.Duration) {
	stat := readCounters(c.cpu, "cpu.stat")
	if c.v2 {
		return time.Duration(stat("usage_usec")) * time.Microsecond, time.Duration(stat("throttled_usec")) * time.Microsecond
	}
	return time.Duration(readCounters(c.cpuacct, "cpuacct.usage")("")), time.Duration(stat("throttled_time"))
}

// measureUsage measures the whole container until the returned function is called. That function returns the peak memory in bytes, and
// then the elapsed, CPU and throttled time in milliseconds. It returns "" if the cgroup is unreadable.
//
// No counter has the peak without the page cache, so memory is sampled. A spike between two samples still shows in the kernel's maximum,
// as far as it exceeds the largest page cache.
func measureUsage(c cgroup) (stop func() string) {
	start, done, stopped := time.Now(), make(chan struct{}), make(chan struct{})
	cpuBefore, throttledBefore := c.cpuTimes()
	var mostNeeded, mostReclaimable int64
	sample := func() {
		needed, reclaimable := c.memoryNow()
		mostNeeded, mostReclaimable = max(mostNeeded, needed), max(mostReclaimable, reclaimable)
	}
	go func() {
		defer close(stopped)
		for ticks := time.Tick(sampleInterval); ; {
			select {
			case <-ticks:
				sample()
			case <-done:
				return
			}
		}
	}()
	return func() string {
		close(done)
		<-stopped
		if sample(); mostNeeded == 0 {
			return ""
		}
		cpu, throttled := c.cpuTimes()
		return fmt.Sprint(max(mostNeeded, c.memoryPeak()-mostReclaimable),
			time.Since(start).Milliseconds(), (cpu - cpuBefore).Milliseconds(), (throttled - throttledBefore).Milliseconds())
	}
}

// startMeasuring is like measureUsage, but measures nothing outside a step.
func (s stepRunner) startMeasuring() (stop func() string) {
	if s.cgroupRoot == "" || s.postFile == "" {
		return func() string { return "" }
	}
	membership, _ := os.ReadFile("/proc/self/cgroup")
	return measureUsage(findCgroup(s.cgroupRoot, string(membership)))
}
