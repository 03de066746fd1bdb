// Package lastrun remembers which runs "millrace run" has started from a file, so that --failed can find the tasks that failed.
//
// The record is in the user's cache directory. It therefore never names a run of another user, of another checkout or of Pipelines-as-Code.
package lastrun

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/formats/runmessage"
)

const (
	maxRuns = 20                  // limits the requests of Failed
	maxAge  = 30 * 24 * time.Hour // removes the records of files that no longer exist
)

// These are the scopes of a run.
const (
	allTasks  = "all"
	someTasks = "some" // --only, --skip or --failed has left out tasks
)

// A History lists the latest runs of one definition in one namespace.
type History struct {
	client *cluster.Client
	target *lint.Object
	file   string // has a line "KIND NAME UID SCOPE" for each run, oldest first; "" if the user has no cache directory
}

// Of returns the history of the object that the user runs.
func Of(client *cluster.Client, target *lint.Object) History {
	h, source := History{client: client, target: target}, "."
	if info, err := os.Stat(target.File()); err == nil && info.Mode().IsRegular() { // a pipe has no lasting name
		source = target.File()
	}
	if source, err := worktree.Resolve(source); err == nil && worktree.CacheDir() != os.TempDir() {
		key := sha256.Sum256(fmt.Appendf(nil, "%q", []string{client.REST.Host, client.Namespace, source, definitions.Describe(target)}))
		h.file = filepath.Join(worktree.CacheDir(), "last-runs", fmt.Sprintf("%.16x", key))
	}
	return h
}

func (h History) lines() []string {
	text, _ := os.ReadFile(h.file) // without a record, there is no earlier run
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return len(strings.Fields(line)) != 4 })
}

func hasAllTasks(line string) bool { return strings.HasSuffix(line, " "+allTasks) }

// Add records a run. partial means that a flag has left out some of its tasks.
func (h History) Add(run runspec.Run, partial bool) error {
	if h.file == "" {
		return nil
	}
	lines, scope := h.lines(), allTasks
	if partial {
		scope = someTasks
	}
	lines = append(lines, fmt.Sprintf("%s %s %s %s", runspec.Kind(run), run.GetName(), run.GetUID(), scope))
	if len(lines) > maxRuns {
		oldest := 0
		if hasAllTasks(lines[0]) && !slices.ContainsFunc(lines[1:], hasAllTasks) { // keep the only run with all tasks
			oldest = 1
		}
		lines = slices.Delete(lines, oldest, oldest+1)
	}
	dir := filepath.Dir(h.file)
	records, _ := os.ReadDir(dir) // the directory may not exist yet
	for _, record := range records {
		if info, err := record.Info(); err == nil && time.Since(info.ModTime()) > maxAge {
			_ = os.Remove(filepath.Join(dir, record.Name())) // the next run tries again
		}
	}
	return errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(h.file, []byte(strings.Join(lines, "\n")), 0o600))
}

// Failed returns the names of the tasks and matrix combinations that have failed, and have not passed since. It returns no names for a
// failed TaskRun. If there is nothing to run again, it returns an error that says why.
func (h History) Failed(ctx context.Context) (failed []string, _ error) {
	runs, err := h.read(ctx)
	if err != nil {
		return nil, err
	}
	var last *describe.Summary
	for _, run := range slices.Backward(runs) {
		if run.full {
			failed = slices.DeleteFunc(failed, run.supersedes)
		}
		last, failed = run.Summary, update(failed, run.Summary)
	}
	switch {
	case last == nil:
		return nil, cannotSelectf("you have not run %s from these files in namespace %s", definitions.Describe(h.target), h.client.Namespace)
	case !last.Done:
		return nil, command.InputError{Err: fmt.Errorf("--failed: your last run has not completed; wait for it, or run millrace cancel %s/%s %s",
			strings.ToLower(last.Kind), last.Name, h.client.ScopeFlags())}
	case len(failed) > 0 && last.Kind == crds.KindTaskRun:
		return nil, nil
	case len(failed) > 0:
		return failed, nil
	default:
		return nil, cannotSelectf("no task failed in your last run, %s %s (%s)", last.Kind, last.Name, last.State)
	}
}

// A pastRun is a recorded run that still exists.
type pastRun struct {
	*describe.Summary

	full bool // no flag has left out tasks
}

// read returns the recorded runs, newest first. It stops at a run that has an outcome for every task.
func (h History) read(ctx context.Context) (runs []pastRun, _ error) {
	for _, line := range slices.Backward(h.lines()) {
		words := strings.Fields(line)
		run, err := describe.Read(ctx, h.client.API, describe.Target{Kind: words[0], Namespace: h.client.Namespace, Name: words[1]})
		switch gone := apierrors.IsNotFound(err) || err == nil && run.UID != words[2]; {
		case gone && len(runs) == 0:
			return nil, cannotSelectf("your last run, %s %s, has been deleted", words[0], words[1])
		case gone:
			continue
		case err != nil:
			return nil, fmt.Errorf("--failed: %w", err)
		}
		runs = append(runs, pastRun{run, hasAllTasks(line)})
		listsTasks := len(run.Tasks) > 0 || run.Kind == crds.KindTaskRun
		if hasAllTasks(line) && !lacksOutcome(run.Task) && listsTasks {
			break
		}
	}
	return runs, nil
}

// supersedes reports whether a full run makes an earlier failure obsolete, even if the run has no task or combination of that name.
func (r pastRun) supersedes(failed string) bool {
	task := runspec.Selector(failed).Task()
	return len(r.Tasks) > 0 && !slices.ContainsFunc(r.Tasks, func(t *describe.Task) bool { return t.Name == task && lacksOutcome(t) })
}

// lacksOutcome reports whether any part of t has neither passed nor failed.
func lacksOutcome(t *describe.Task) bool {
	outcomes := []describe.State{describe.Succeeded, describe.Reused, describe.Ignored, describe.Failed}
	return !slices.Contains(outcomes, t.State) || t.NotStarted > 0 || slices.ContainsFunc(t.Tasks, lacksOutcome)
}

func cannotSelectf(format string, args ...any) error {
	return command.InputError{Err: fmt.Errorf("--failed: "+format+"; nothing was started; remove the flag for a full run", args...)}
}

// update adds the failures of run to failed, and removes what has passed in it. A task that was cancelled counts only if a timeout stopped it,
// because the user may have cancelled the run in order to stop that task.
func update(failed []string, run *describe.Summary) []string {
	record := func(name string, t *describe.Task) {
		timedOut := run.Reason == string(crds.PipelineRunReasonTimedOut) || runmessage.SaysParentTimedOut(t.Message)
		switch {
		case t.State == describe.Failed, t.State == describe.Cancelled && timedOut:
			if !slices.Contains(failed, name) {
				failed = append(failed, name)
			}
		case t.State == describe.Succeeded, t.State == describe.Reused, t.State == describe.Ignored:
			failed = slices.DeleteFunc(failed, func(other string) bool { return other == name })
		}
	}
	if run.Kind == crds.KindTaskRun {
		record("", run.Task)
	}
	for _, t := range run.Tasks {
		if !slices.ContainsFunc(t.Tasks, func(c *describe.Task) bool { return len(c.Matrix) > 0 }) || t.Kind == crds.KindPipelineRun {
			record(t.Name, t)
			continue
		}
		for _, combination := range t.Tasks {
			record(runspec.CombinationName(t.Name, combination.Matrix), combination)
		}
	}
	return failed
}
