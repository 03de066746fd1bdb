package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"millrace/test/util/audit"
	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// compareTaskRun times a bare pod, a TaskRun with a command, and a TaskRun with a script, each from creation to success. It also times
// the bare pod until its container exits, because a TaskRun waits for the container to exit and not for the pod's phase.
func compareTaskRun(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("taskrun", flag.ContinueOnError)
	rounds := flags.Int("rounds", 20, "number of samples of each side")
	image := flags.String("image", "busybox", "image of the step and of the pod")
	auditLog := flags.String("audit", "", "the API server's audit log, to count the controller's calls")
	if err := flags.Parse(args); err != nil {
		return err
	}
	c, err := connect(ctx, "")
	if err != nil {
		return err
	}
	defer c.close(ctx)
	sides := oneStepSides(side{cluster: c, name: current}, *image)
	// The first round pulls the image and warms caches.
	if _, err := (benchmark.Workload{Name: "warm-up", Sides: sides, Rounds: 1}).Run(ctx); err != nil {
		return err
	}
	results, err := benchmark.Workload{Name: "one step", Sides: sides, Rounds: *rounds}.Run(ctx)
	if err != nil {
		return err
	}
	table := benchmark.Table{Rows: [][]string{{"create→Succeeded, ms", "median", "min", "max", "over the pod", "over its container"}}, NumberColumns: 5}
	for _, r := range results {
		over := func(base benchmark.Result) string { return fmt.Sprintf("%+.0f", r.Median("ms")-base.Median("ms")) }
		table.Rows = append(table.Rows, []string{
			r.Side, benchmark.Number(r.Median("ms")), benchmark.Number(r.Min("ms")), benchmark.Number(r.Max("ms")), over(results[0]), over(results[1]),
		})
	}
	fmt.Print(table)
	if *auditLog == "" {
		return nil
	}
	return printCalls(*auditLog, c.namespace, 2*(*rounds+1))
}

func oneStepSides(s side, image string) []benchmark.Side {
	created := 0
	timed := func(title, kind string, spec object, done func(status) (bool, error)) benchmark.Side {
		return benchmark.Side{Name: title, Measure: func(ctx context.Context, _ int) (benchmark.Sample, error) {
			created++
			name, start := fmt.Sprint("step-", created), time.Now()
			if err := s.create(ctx, kind, name, spec); err != nil {
				return nil, err
			}
			_, err := s.await(ctx, kind, name, done)
			return benchmark.Sample{"ms": time.Since(start).Seconds() * 1000}, err
		}}
	}
	// The step runs long enough for the kubelet to see it running. If it exited sooner, the kubelet would
	// notice only at its next poll, which would make the measured time vary by as much as a second.
	command := []object{{"name": "step", "image": image, "command": []string{"sleep", "0.5"}}}
	script := []object{{"name": "step", "image": image, "script": "sleep 0.5\n"}}
	pod := object{"restartPolicy": "Never", "containers": command}
	return []benchmark.Side{
		timed("bare pod", "Pod", pod, status.succeeded),
		timed("bare pod, container", "Pod", pod, status.exited),
		timed("TaskRun, command", "TaskRun", object{"taskSpec": object{"steps": command}}, status.succeeded),
		timed("TaskRun, script", "TaskRun", object{"taskSpec": object{"steps": script}}, status.succeeded),
	}
}

func printCalls(auditLog, namespace string, runs int) error {
	calls, err := audit.Calls(auditLog, testcluster.ControllerUser, namespace)
	if err != nil {
		return err
	}
	sum := 0.0
	var kinds []string
	for _, kind := range slices.Sorted(maps.Keys(calls)) {
		each := float64(calls[kind]) / float64(runs)
		sum += each
		kinds = append(kinds, fmt.Sprintf("%s %.1f", kind, each))
	}
	fmt.Printf("API calls by the controller for each TaskRun, events aside: %.1f (%s)\n", sum, strings.Join(kinds, ", "))
	return nil
}
