package describe

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/base/collect"
)

// These limits bound the cost of a run with many failures, huge log lines or an unreachable node.
const (
	maxDetailedFailures = 5
	maxLogBytes         = 256 << 10
	logTimeout          = 5 * time.Second
)

type logKey struct{ pod, container string }

// addLogs adds the last log lines to the first failures, or the reason that there are none. Any failure can fall back on its kept log.
func (c *client) addLogs(ctx context.Context, s *Summary) {
	if c.logLines <= 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	failures := s.Failures[:min(len(s.Failures), maxDetailedFailures)]
	var wg sync.WaitGroup
	for _, f := range failures {
		if lines, ok := c.logs[logKey{pod: f.Pod, container: f.Container}]; ok {
			f.Log, f.LogError = lines, ""
		} else if f.Container != "" && f.LogError == "" {
			wg.Go(func() {
				f.Log, f.LogError = c.tail(ctx, s.Namespace, logKey{pod: f.Pod, container: f.Container}, c.logLines)
			})
		}
	}
	wg.Wait()
	for _, f := range failures {
		if f.LogError == "" {
			c.logs[logKey{pod: f.Pod, container: f.Container}] = f.Log
		}
	}
	for _, f := range s.Failures {
		if f.LogError != "" && f.keptLog != "" {
			f.Log, f.LogError, f.LogKept, f.LogWithheld = lastLines(f.keptLog, c.logLines), "", true, false
		}
		if f.otherKeptLog != "" {
			f.OtherLog = lastLines(f.otherKeptLog, c.logLines)
		}
	}
}

func lastLines(log string, count int) []string {
	lines := strings.Split(strings.TrimSuffix(log, "\n"), "\n")
	return lines[max(0, len(lines)-count):]
}

// lostLogHints suggests the feature flag keep-pod-on-cancel if a timeout or cancellation deleted a task's pod, and with it the log.
// Call it after addLogs. If the pods could not be listed, it finds the deleted ones from the errors that addLogs recorded.
func lostLogHints(s *Summary, snap *snapshot) []string {
	kept := map[string]bool{}
	for i := range snap.pods {
		kept[snap.pods[i].Name] = snap.pods[i].DeletionTimestamp == nil
	}
	deleted := func(pod string) bool {
		if snap.podsErr == nil {
			return !kept[pod]
		}
		return slices.ContainsFunc(s.Failures, func(f *Failure) bool { return f.Pod == pod && f.LogError == podDeleted })
	}
	var tasks []string
	walkWithRoot(s.Task, s.Name, func(path string, t *Task) {
		if slices.ContainsFunc(t.stoppedPods, deleted) {
			tasks = append(tasks, `"`+path+`"`)
		}
	})
	if len(tasks) == 0 {
		return nil
	}
	return []string{"A timeout or cancellation deleted the pod and log of " + collect.List(tasks) +
		`. To keep them in later runs, set keep-pod-on-cancel: "true" in the feature-flags ConfigMap.`}
}

func (c *client) tail(ctx context.Context, namespace string, of logKey, count int) (lines []string, problem string) {
	options := &corev1.PodLogOptions{Container: of.container, TailLines: new(int64(count)), LimitBytes: new(int64(maxLogBytes))}
	stream, err := c.core.Pods(namespace).GetLogs(of.pod, options).Stream(ctx)
	switch {
	case apierrors.IsForbidden(err):
		return nil, "you need the permission to get pods/log"
	case apierrors.IsNotFound(err):
		return nil, podDeleted
	case err != nil:
		return nil, err.Error()
	}
	defer stream.Close()
	raw, err := io.ReadAll(io.LimitReader(stream, maxLogBytes))
	if err != nil {
		return nil, err.Error()
	}
	if len(raw) == 0 {
		return nil, ""
	}
	lines = lastLines(string(raw), count)
	if len(raw) == maxLogBytes {
		lines = append(lines, fmt.Sprintf("[truncated after %d KiB; the log continues]", maxLogBytes>>10))
	}
	return lines, ""
}
