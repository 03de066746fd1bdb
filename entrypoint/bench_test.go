package main

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// BenchmarkStartUp compares the median time to run `true` with and without the entrypoint, and the part that measuring the usage adds.
// Use -benchtime 100x.
func BenchmarkStartUp(b *testing.B) {
	message := filepath.Join(b.TempDir(), "message")
	runDir := b.TempDir()
	run := func(name string, args ...string) time.Duration {
		start := time.Now()
		must(b, exec.Command(name, args...).Run())
		return time.Since(start)
	}
	var direct, through, unmeasured []time.Duration
	for b.Loop() {
		direct = append(direct, run("/bin/true"))
		through = append(through, run(program, "-termination_path", message, "-step", "0", "-run_dir", runDir, "-entrypoint", "true"))
		unmeasured = append(unmeasured, run(program, "-termination_path", message, "-step", "0", "-run_dir", runDir, "-cgroup_dir=", "-entrypoint", "true"))
	}
	median := func(d []time.Duration) float64 {
		slices.Sort(d)
		return float64(d[len(d)/2].Microseconds())
	}
	b.ReportMetric(median(direct), "direct-µs")
	b.ReportMetric(median(through), "through-µs")
	b.ReportMetric(median(through)-median(direct), "cost-µs")
	b.ReportMetric(median(through)-median(unmeasured), "usage-µs")
}

// BenchmarkStepTransition measures the delay between the end of one step and the start of the next, waiting step.
func BenchmarkStepTransition(b *testing.B) {
	var gaps []time.Duration
	for b.Loop() {
		p := newPod(b)
		first := p.sh("date +%s%N > ended")
		second := p.sh("date +%s%N > started").start()
		time.Sleep(30 * time.Millisecond)
		first.wantExit(0)
		if status := second.exit(); status != 0 {
			b.Fatal(second.stderr)
		}
		gaps = append(gaps, nanoseconds(b, p.read("workspace", "started"))-nanoseconds(b, p.read("workspace", "ended")))
	}
	slices.Sort(gaps)
	b.ReportMetric(float64(gaps[len(gaps)/2].Microseconds()), "gap-µs")
}

func nanoseconds(b *testing.B, text string) time.Duration {
	b.Helper()
	d, err := time.ParseDuration(text[:len(text)-1] + "ns")
	must(b, err)
	return d
}
