// Package usage shows what steps have used, and advises resources for them.
package usage

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/collect"
	"millrace/internal/cli/command"
	"millrace/internal/cli/terminal"
	"millrace/internal/formats/stepusage"
)

const mebibyte = 1 << 20

// A Row is a step and the name to show for it.
type Row struct {
	Label string
	stepusage.Step
}

// Table returns a heading and a line for each row.
func Table(rows []Row) []string {
	table := append(make([]string, 0, 1+len(rows)), "STEP\tPEAK MEMORY\tREQUEST\tLIMIT\tMEAN CPU\tREQUEST\tLIMIT\t")
	for _, r := range rows {
		memory, cpu := fmt.Sprintf("%dMi", (r.MemoryBytes+mebibyte-1)/mebibyte), "-"
		switch {
		case r.OOMKilled && r.MemoryBytes == 0:
			memory = "-"
		case r.OOMKilled:
			memory = "at least " + memory
		}
		if r.Seconds > 0 {
			cpu = fmt.Sprintf("%.0fm", r.Cores()*1000)
		}
		table = append(table, strings.Join([]string{
			terminal.Plain(r.Label, ""), memory, quantity(r.Requests, corev1.ResourceMemory), quantity(r.Limits, corev1.ResourceMemory),
			cpu, quantity(r.Requests, corev1.ResourceCPU), quantity(r.Limits, corev1.ResourceCPU), Note(r.Step),
		}, "\t"))
	}
	var out strings.Builder
	_ = command.WriteColumns(&out, table) // a Builder never fails
	return collect.Map(slices.Collect(strings.Lines(out.String())), func(line string) string { return strings.TrimRight(line, " \n") })
}

func quantity(list corev1.ResourceList, name corev1.ResourceName) string {
	if q, ok := list[name]; ok {
		return q.String()
	}
	return "-"
}

// Note returns what a user should know about a step's limits, or "".
func Note(s stepusage.Step) string {
	const nearLimit = 0.9
	var notes []string
	switch limit := s.Limits.Memory().Value(); {
	case s.OOMKilled:
		notes = append(notes, "out of memory")
	case limit > 0 && float64(s.MemoryBytes) >= nearLimit*float64(limit):
		notes = append(notes, "near its memory limit")
	}
	if isThrottled(s) {
		notes = append(notes, fmt.Sprintf("throttled for %.0fs", s.ThrottledSeconds))
	}
	return strings.Join(notes, ", ")
}

// isThrottled ignores less than a second, and less than a fifth of the step's time.
func isThrottled(s stepusage.Step) bool { return s.ThrottledSeconds >= max(1, s.Seconds/5) }
