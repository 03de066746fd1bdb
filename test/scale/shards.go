package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"millrace/test/util/audit"
	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

const (
	shardedNamespaces = 200
	mostReplicas      = 4
)

// A shardingBenchmark runs the same workload on different numbers of controller replicas.
type shardingBenchmark struct {
	benchEnv

	where    []string
	auditLog string
	whole    float64 // the cache size in bytes when only one replica runs
}

// compareShards measures one, two and four replicas. It then kills one of the four while runs are in flight.
func (s benchEnv) compareShards(ctx context.Context, auditLog string) error {
	if auditLog == "" {
		return errors.New("AUDIT_LOG is not set; set it to the path of the API server's audit log")
	}
	b := &shardingBenchmark{benchEnv: s, auditLog: auditLog}
	for i := range shardedNamespaces {
		b.where = append(b.where, fmt.Sprintf("shared-%03d", i))
	}
	// This cluster does not serve v1beta1 TaskRuns, so there are no conversions to wait for.
	if err := s.fill(ctx, max(cmp.Or(s.runs, 2000), shardedNamespaces), b.where, func(context.Context) error { return nil }); err != nil {
		return err
	}
	for _, n := range []int{1, 2, mostReplicas} {
		if err := b.measure(ctx, n); err != nil {
			return fmt.Errorf("%d replicas: %w", n, err)
		}
	}
	return nil
}

// measure runs the benchmark with n replicas, and prints each replica's cache size, CPU time and memory.
func (b *shardingBenchmark) measure(ctx context.Context, n int) error {
	all, err := b.startReplicas(ctx, n)
	if err != nil {
		return err
	}
	defer all.stop()
	if err := b.awaitStableShards(ctx, all); err != nil {
		return err
	}
	before, err := all.readings(ctx)
	if err != nil {
		return err
	}
	var after []reading
	owners, err := ownersDuring(ctx, b.auditLog, func() error {
		return b.runEverywhere(ctx, fmt.Sprint("of-", n), func() (err error) {
			after, err = all.readings(ctx)
			return err
		})
	})
	if err != nil {
		return err
	}
	problems := owners.Problems(b.where, 0)
	table := benchmark.Table{NumberColumns: 5, Rows: [][]string{
		{"Replica", "Cached, MB", "… of one replica's", "CPU at start, s", "CPU for the new runs, s", "Memory, MiB"},
	}}
	for i := range all {
		cached := before[i].Sum("informer_store_bytes")
		if n == 1 {
			b.whole = cached
		}
		if cached == 0 || n == mostReplicas && cached > 0.35*b.whole {
			problems = append(problems, fmt.Sprintf("replica %d caches %.0f of %.0f bytes; want some, and at most 0.35 with four", i+1, cached, b.whole))
		}
		row := []string{fmt.Sprintf("%d of %d", i+1, n)}
		for _, value := range []float64{cached / 1e6, cached / b.whole, before[i].CPU, after[i].CPU - before[i].CPU, after[i].RSS / mebibyte} {
			row = append(row, benchmark.Number(value))
		}
		table.Rows = append(table.Rows, row)
	}
	fmt.Print(table)
	if len(problems) > 0 {
		return errors.New(strings.Join(problems, "\n"))
	}
	fmt.Printf("Each of %d namespaces had one writer.\n\n", len(b.where))
	if n == mostReplicas {
		return b.killOne(ctx, all[0])
	}
	return nil
}

// killOne kills a replica while runs are in flight. It checks that the other replicas complete all runs, and that no namespace moves
// between replicas more than once.
func (b *shardingBenchmark) killOne(ctx context.Context, victim *controller) error {
	killed := make(chan time.Time, 1)
	var took time.Duration
	owners, err := ownersDuring(ctx, b.auditLog, func() error {
		both, ctx := errgroup.WithContext(ctx)
		both.Go(func() error {
			return b.runEverywhere(ctx, "killed", func() error {
				if len(killed) == 0 {
					return errors.New("all runs completed before the replica was killed")
				}
				took = time.Since(<-killed)
				return nil
			})
		})
		both.Go(func() error {
			var counts []int
			err := victim.untilMetrics(ctx, "reconcile a new run", func(m testcluster.Metrics) (bool, error) {
				counts = append(counts, taskRunReconciles(m))
				return slices.Max(counts) > counts[0], nil
			})
			killed <- time.Now()
			victim.stop(syscall.SIGKILL)
			return err
		})
		return both.Wait()
	})
	if err != nil {
		return err
	}
	if problems := owners.Problems(b.where, 1); len(problems) > 0 || owners.Moves() == 0 {
		return fmt.Errorf("%d namespaces moved to another replica, want at least one; problems: %q", owners.Moves(), problems)
	}
	fmt.Printf("One of %d killed: all runs had completed %.0f s later; %d namespaces moved, each once.\n", mostReplicas, took.Seconds(), owners.Moves())
	return nil
}

// runEverywhere creates one TaskRun in each namespace, and calls the callback once all have succeeded. It then
// deletes the runs, so that every measurement starts with the same objects.
func (b *shardingBenchmark) runEverywhere(ctx context.Context, prefix string, succeeded func() error) (err error) {
	runs := batch{name: fmt.Sprintf("%s-%d", prefix, time.Now().Unix()), runs: len(b.where)}
	if err := b.create(ctx, runs, b.where); err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, inParallel(ctx, runs.runs, func(ctx context.Context, i int) error {
			return b.Tekton.Delete().Namespace(b.where[i]).Resource("taskruns").Name(runs.runName(i)).Do(ctx).Error()
		}))
	}()
	for i, namespace := range b.where {
		err := testcluster.Poll(ctx, "the run in "+namespace, func() (bool, error) {
			b.progress("new runs", i, runs.runs)
			run, err := testcluster.Get[testcluster.Run](ctx, b.Tekton, namespace, "taskruns", runs.runName(i))
			if condition := run.Status.Succeeded(); condition.Status == "False" {
				return false, fmt.Errorf("run %s in %s has %s", run.Name, namespace, condition)
			}
			return run.Status.Done(), err
		})
		if err != nil {
			return err
		}
	}
	return succeeded()
}

// ownersDuring returns the replicas that wrote to each namespace while do() ran, according to the API server's audit log.
func ownersDuring(ctx context.Context, auditLog string, do func() error) (audit.Owners, error) {
	tail, err := audit.FromNow(auditLog)
	if err != nil {
		return nil, err
	}
	var writes []audit.Request
	following, stop := context.WithCancel(ctx)
	followed := make(chan error, 1)
	go func() {
		followed <- tail.Follow(following, func(r audit.Request) {
			byReplica := strings.HasPrefix(r.User, "system:serviceaccount:"+testcluster.SystemNamespace+":")
			if byReplica && r.IsWrite() && r.Code < 300 && r.Resource != "events" && r.Namespace != "" && r.Namespace != testcluster.SystemNamespace {
				writes = append(writes, r)
			}
		})
	}()
	err = do()
	err = errors.Join(err, testcluster.Sleep(ctx, 2*time.Second)) // the audit log lags behind the requests
	stop()
	err = errors.Join(err, <-followed)
	return audit.OwnersOf(writes, func(r audit.Request) string { return r.User }), err
}
