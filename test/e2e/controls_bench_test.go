//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// unscheduledMatrix returns a PipelineRun with a matrix of n combinations. No scheduler handles
// its pods, so they cost the node nothing and last until setPodPhase completes them.
func unscheduledMatrix(name, annotation string, n int) string {
	return fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: %s, annotations: {%s}}
spec:
  taskRunTemplate: {podTemplate: {schedulerName: none}}
  pipelineSpec:
    tasks:
    - name: m
      matrix: {params: [{name: i, value: [%s]}]}
      taskSpec: {params: [{name: i}], steps: [{image: busybox, script: "true"}]}`, name, annotation, quotedNumbers(n))
}

func quotedNumbers(n int) string {
	numbers := make([]string, n)
	for i := range numbers {
		numbers[i] = fmt.Sprintf(`"%d"`, i)
	}
	return strings.Join(numbers, ", ")
}

// setPodPhase sets the phase of pods in place of a kubelet. Each pod is given as pod/NAME.
func setPodPhase(ns, phase string, pods ...string) error {
	_, err := kubectl("", append([]string{"-n", ns, "patch", "--subresource=status", "--type=merge", "-p", `{"status":{"phase":"` + phase + `"}}`}, pods...)...)
	return err
}

// BenchmarkFailFast measures the time from one TaskRun's failure until watch events show that all other TaskRuns
// of the PipelineRun are cancelled.
func BenchmarkFailFast(b *testing.B) {
	for _, siblings := range []int{10, 50} {
		b.Run(fmt.Sprint(siblings), func(b *testing.B) {
			delays := make([]time.Duration, 5)
			ns, must := benchNamespace(b)
			next := taskRunEvents(b, ns, "0")
			for round := range delays {
				name := fmt.Sprint("r", round)
				must(unscheduledMatrix(name, `millrace.dev/fail-fast: "true"`, siblings+1), "create", "-f", "-")
				for pending := map[string]bool{}; len(pending) <= siblings; { // wait until all TaskRuns are Pending, so the controller is idle
					if r := next(); r.reason() == "Pending" && strings.HasPrefix(r.Metadata.Name, name) {
						pending[r.Metadata.Name] = true
					}
				}
				delays[round] = timeUntilSiblingsAreCancelled(b, ns, name+"-m-0", siblings, next)
			}
			slices.Sort(delays)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(delays[len(delays)/2].Seconds()*1000, "median-ms")
			b.ReportMetric(delays[len(delays)-1].Seconds()*1000, "max-ms")
		})
	}
}

func timeUntilSiblingsAreCancelled(b *testing.B, ns, failing string, siblings int, next func() run) time.Duration {
	b.Helper()
	patched := make(chan error, 1)
	go func() { patched <- setPodPhase(ns, "Failed", "pod/"+failing+"-pod") }()
	var failedAt time.Time
	for cancelled := map[string]bool{}; len(cancelled) < siblings; {
		switch r := next(); {
		case r.Metadata.Name == failing && r.reason() == "Failed" && failedAt.IsZero():
			failedAt = time.Now()
		case r.reason() == "TaskRunCancelled" && !failedAt.IsZero():
			cancelled[r.Metadata.Name] = true
		}
	}
	delay := time.Since(failedAt)
	if err := <-patched; err != nil {
		b.Fatal(err)
	}
	return delay
}

// BenchmarkMatrixLimit completes the pods of a 256-way matrix as they appear. It counts the
// unfinished TaskRuns at every watch event, and fails if they ever exceed the limit.
func BenchmarkMatrixLimit(b *testing.B) {
	const combinations, limit = 256, 16
	for _, annotation := range []string{"max-parallel", "matrix-max-parallel"} {
		b.Run(annotation, func(b *testing.B) {
			ns, must := benchNamespace(b)
			next := taskRunEvents(b, ns, "0")
			must(unscheduledMatrix("r", fmt.Sprintf(`millrace.dev/%s: "%d"`, annotation, limit), combinations), "create", "-f", "-")
			kubeletErr := make(chan error, 1)
			go func() { kubeletErr <- completePods(b, ns, combinations) }()
			unfinished, succeeded, peak := map[string]bool{}, map[string]bool{}, 0
			for len(succeeded) < combinations {
				if r := next(); r.reason() == "Succeeded" {
					succeeded[r.Metadata.Name] = true
					delete(unfinished, r.Metadata.Name)
				} else {
					unfinished[r.Metadata.Name] = true
				}
				peak = max(peak, len(unfinished))
			}
			if err := <-kubeletErr; err != nil || peak > limit {
				b.Fatalf("%d unfinished TaskRuns with a limit of %d; completing pods: %v", peak, limit, err)
			}
			must("", "wait", "pipelinerun/r", "--for=condition=Succeeded")
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(float64(peak), "peak-unfinished")
			b.ReportMetric(limit, "limit")
		})
	}
}

// completePods marks the namespace's pods as succeeded, until it has done so for n of them.
func completePods(b *testing.B, ns string, n int) error {
	b.Helper()
	for n > 0 && b.Context().Err() == nil {
		out, err := kubectl("", "-n", ns, "get", "pods", "--field-selector=status.phase=Pending", "-o", "name")
		if pods := strings.Fields(out); err == nil && len(pods) > 0 {
			err = setPodPhase(ns, "Succeeded", pods...)
			n -= len(pods)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
