// Latency measures what a run costs on real kubelets: time, CPU time, memory and etcd writes.
//
//	latency taskrun [flags]    compares a one-step TaskRun with a bare pod, on kubectl's current cluster
//	latency pipeline [flags]   compares Millrace with bare pods, Tekton and an earlier release, on the clusters of pipeline.sh
//
// To add a workload to the second command, add an entry to the list in workloads.go. A test checks that the
// tables in bench/README.md match results.json.
package main

import (
	"context"
	"errors"

	"millrace/test/util/benchmark"
)

func main() {
	benchmark.Main(func(ctx context.Context, args []string) error {
		switch {
		case len(args) > 0 && args[0] == "taskrun":
			return compareTaskRun(ctx, args[1:])
		case len(args) > 0 && args[0] == "pipeline":
			return comparePipelines(ctx, args[1:])
		}
		return errors.New("usage: latency taskrun|pipeline [flags]")
	})
}
