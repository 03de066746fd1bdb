package operate

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"millrace/test/util/benchmark"
)

// A failover holds timings that are measured from the moment the leader was stopped.
type failover struct {
	how   string
	bound time.Duration // the time limit for the next leader's first write; 0 means no limit
	lease time.Duration // time until the next leader acquired the Lease
	write time.Duration // time until the next leader's first write for a run
}

// table formats the failover times, with one row per failure mode in order of first occurrence.
func table(all []failover) string {
	t := benchmark.Table{Rows: [][]string{{"the leader", "times", "Lease, p50", "max", "first write, p50", "max", "bound"}}, NumberColumns: 6}
	for i, kind := range all {
		if slices.ContainsFunc(all[:i], func(f failover) bool { return f.how == kind.how }) {
			continue
		}
		var leases, writes []time.Duration
		for _, f := range all {
			if f.how == kind.how {
				leases, writes = append(leases, f.lease), append(writes, f.write)
			}
		}
		bound := "none"
		if kind.bound > 0 {
			bound = seconds(kind.bound)
		}
		t.Rows = append(t.Rows, []string{
			kind.how, fmt.Sprint(len(leases)), seconds(median(leases)), seconds(slices.Max(leases)),
			seconds(median(writes)), seconds(slices.Max(writes)), bound,
		})
	}
	return t.String()
}

func median(of []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(of))[(len(of)-1)/2]
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.2fs", d.Seconds()) }

func TestFailoverTableShowsMedianAndMaximum(t *testing.T) {
	const s = time.Second
	got := table([]failover{
		{"killed", 20 * s, 3 * s, 4 * s}, {"killed", 20 * s, 1 * s, 1 * s}, {"killed", 20 * s, 2 * s, 21 * s},
		{"deleted", 0, s / 2, s * 3 / 4},
	})
	want := `the leader  times  Lease, p50    max  first write, p50     max   bound
killed          3       2.00s  3.00s             4.00s  21.00s  20.00s
deleted         1       0.50s  0.50s             0.75s   0.75s    none
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
