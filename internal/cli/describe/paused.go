package describe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/logs"
)

// A PausedStep is a failed step that millrace run --debug has paused.
type PausedStep struct {
	Task      string `json:"task"`
	Step      string `json:"step"`
	Pod       string `json:"pod"`
	Container string `json:"container"`
}

// addPausedSteps finds the steps that millrace run --debug has paused. It searches their logs, because the container status only shows Running.
func (c *client) addPausedSteps(ctx context.Context, s *Summary) {
	const lines = 100 // search this many lines, because a background process may keep logging after the pause message
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	walkWithRoot(s.Task, s.Name, func(path string, t *Task) {
		i := slices.IndexFunc(t.Steps, func(step *Step) bool { return step.State == Running })
		if t.debuggedPod == "" || i < 0 {
			return
		}
		step := t.Steps[i]
		log, _ := c.tail(ctx, s.Namespace, logKey{pod: t.debuggedPod, container: step.container}, lines)
		if slices.ContainsFunc(log, func(line string) bool { return strings.Contains(line, logs.PauseMessage) }) {
			t.Detail = fmt.Sprintf("step %s has failed and is paused for debugging", step.Name)
			s.Paused = append(s.Paused, &PausedStep{Task: path, Step: step.Name, Pod: t.debuggedPod, Container: step.container})
		}
	})
}

func (r *renderer) pausedSteps() (lines []string) {
	for _, p := range r.Paused {
		target := strings.TrimSpace(fmt.Sprintf("%s -c %s -n %s %s", p.Pod, p.Container, r.Namespace, r.clusterFlags))
		title := fmt.Sprintf("%s is paused in step %s by millrace run --debug, until it times out", p.Task, p.Step)
		lines = append(lines, r.wrapped(yellow, "", plain(title), 3)...)
		lines = append(lines, // these commands are not wrapped, so that the user can copy them
			plain(fmt.Sprintf("To open a shell: millrace attach %s/%s -n %s %s", strings.ToLower(r.Kind), r.Name, r.Namespace, r.clusterFlags)),
			plain(fmt.Sprintf("To let it fail:  kubectl exec %s -- %s fail", target, crds.PathLocalHelper)))
	}
	return lines
}
