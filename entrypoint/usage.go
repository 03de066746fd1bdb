package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// sampleInterval is short enough to see memory that a step holds for a tenth of a second.
const sampleInterval = 40 * time.Millisecond

// A cgroup reads the counters of the container's control group. A counter that the kernel lacks is 0.
type cgroup struct {
	v2                   bool
	memory, cpu, cpuacct string // directories
	// unmountable is true if the step may unmount the cgroup, which an open file would prevent.
	unmountable bool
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

// counters is the content of a cgroup's file.
type counters []byte

func readCounters(dir, file string) counters {
	content, _ := os.ReadFile(filepath.Join(dir, file))
	return content
}

// get finds a line "KEY NUMBER". With the key "", it reads a file that holds one number.
func (c counters) get(key string) int64 {
	for line := range bytes.Lines(c) {
		if rest, ok := bytes.CutPrefix(line, []byte(key)); ok && (key == "" || bytes.HasPrefix(rest, []byte(" "))) {
			n, _ := strconv.ParseInt(string(bytes.TrimSpace(rest)), 10, 64)
			return n
		}
	}
	return 0
}

// A memorySampler keeps the highest figures that it has read from memory.stat.
//
// After the first sample it must not allocate, and so must not open a file either. A process that asks for memory in a full cgroup
// invokes the OOM killer, which kills that process too if the command is still exiting. The Go runtime's own allocations remain a small risk.
// Only a step that may unmount its cgroup takes that risk with each sample.
type memorySampler struct {
	v2   bool
	path string
	stat *os.File // nil if each sample opens the file
	buf  []byte

	needed      int64 // includes the files in a tmpfs
	reclaimable int64 // what the kernel could take back
}

func (c cgroup) newMemorySampler() (*memorySampler, error) {
	path := filepath.Join(c.memory, "memory.stat")
	stat, err := os.Open(path)
	if err == nil && c.unmountable {
		stat, err = nil, stat.Close()
	}
	return &memorySampler{v2: c.v2, path: path, stat: stat, buf: make([]byte, 4096)}, err
}

// read returns nothing after the step has unmounted the cgroup.
func (m *memorySampler) read() counters {
	if m.stat == nil {
		return readCounters(m.path, "")
	}
	n, _ := m.stat.ReadAt(m.buf, 0)
	return m.buf[:n]
}

func (m *memorySampler) sample() {
	stat := m.read()
	if m.v2 {
		m.needed = max(m.needed, stat.get("anon")+stat.get("shmem"))
		m.reclaimable = max(m.reclaimable, stat.get("file")-stat.get("shmem")+stat.get("slab_reclaimable"))
		return
	}
	m.needed = max(m.needed, stat.get("total_rss")+stat.get("total_shmem"))
	m.reclaimable = max(m.reclaimable, stat.get("total_cache")-stat.get("total_shmem"))
}

// memoryPeak returns the kernel's own maximum, which includes the page cache.
func (c cgroup) memoryPeak() int64 {
	if c.v2 {
		return readCounters(c.memory, "memory.peak").get("")
	}
	return readCounters(c.memory, "memory.max_usage_in_bytes").get("") - readCounters(c.memory, "memory.kmem.max_usage_in_bytes").get("")
}

func (c cgroup) cpuTimes() (used, throttled time.Duration) {
	stat := readCounters(c.cpu, "cpu.stat")
	if c.v2 {
		return time.Duration(stat.get("usage_usec")) * time.Microsecond, time.Duration(stat.get("throttled_usec")) * time.Microsecond
	}
	return time.Duration(readCounters(c.cpuacct, "cpuacct.usage").get("")), time.Duration(stat.get("throttled_time"))
}

// measureUsage measures the whole container until the returned function is called. That function returns the peak memory in bytes, and
// then the elapsed, CPU and throttled time in milliseconds. It returns "" if the cgroup is unreadable.
//
// No counter has the peak without the page cache, so memory is sampled. A spike between two samples still shows in the kernel's maximum,
// as far as it exceeds the largest page cache.
func measureUsage(c cgroup) (stop func() string) {
	memory, err := c.newMemorySampler()
	if err != nil {
		return func() string { return "" }
	}
	start, done, stopped := time.Now(), make(chan struct{}), make(chan struct{})
	cpuBefore, throttledBefore := c.cpuTimes()
	go func() {
		defer close(stopped)
		for ticks := time.Tick(sampleInterval); ; {
			memory.sample()
			select {
			case <-ticks:
			case <-done:
				return
			}
		}
	}()
	return func() string {
		defer memory.stat.Close()
		close(done)
		<-stopped
		if memory.sample(); memory.needed == 0 {
			return ""
		}
		cpu, throttled := c.cpuTimes()
		return fmt.Sprint(max(memory.needed, c.memoryPeak()-memory.reclaimable),
			time.Since(start).Milliseconds(), (cpu - cpuBefore).Milliseconds(), (throttled - throttledBefore).Milliseconds())
	}
}

// startMeasuring is like measureUsage, but measures nothing if cgroupRoot is empty.
func (p *process) startMeasuring() (stop func() string) {
	if p.cgroupRoot == "" {
		return func() string { return "" }
	}
	membership, _ := os.ReadFile("/proc/self/cgroup")
	c := findCgroup(p.cgroupRoot, string(membership))
	c.unmountable = mayUnmount()
	return measureUsage(c)
}

// mayUnmount reports whether any process of the container can get CAP_SYS_ADMIN, for example through sudo.
func mayUnmount() bool {
	const capSysAdmin = 21
	allowed, _, _ := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_CAPBSET_READ, capSysAdmin, 0)
	return allowed == 1
}
