package simulation

import (
	"slices"
	"strings"
	"time"

	"millrace/test/simulation/apiserver"
)

// longestBackoff is how long the controller may wait before it repeats a rejected create.
const longestBackoff = 30 * time.Second

// A quotaRejection records that a ResourceQuota rejected the creation of a PipelineRun's child run or PVC.
type quotaRejection struct {
	at   time.Time
	name string
}

func (f *Facts) seeQuotaRejection(e apiserver.Exchange) {
	if e.Owner == "" || !strings.Contains(e.Message, "exceeded quota") {
		return
	}
	switch e.Resource {
	case "pods":
		f.Controls.PodsOverQuota++
		return
	case "taskruns":
		f.Controls.TaskRunsOverQuota++
	default:
		f.Controls.PVCsOverQuota++
	}
	if p := f.PipelineRuns[e.Owner]; p != nil {
		p.quotaRejections = append(p.quotaRejections, quotaRejection{e.At, e.Key.Name})
	}
}

// waitedForQuota reports whether the creation of child run c may have been delayed by the backoff after a ResourceQuota rejection.
func (p *PipelineRun) waitedForQuota(c *Child) bool {
	return slices.ContainsFunc(p.quotaRejections, func(r quotaRejection) bool {
		return !r.at.After(c.created) && c.created.Sub(r.at) < longestBackoff+promptly
	})
}

// finallyStart returns when the controller first tried to create a run for a finally task, or the zero time if it never tried.
func (p *PipelineRun) finallyStart() (first time.Time) {
	consider := func(task string, at time.Time) {
		if slices.ContainsFunc(specOf(p).Finally, hasName(task)) && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	for _, c := range p.Children {
		consider(c.Task, c.created)
	}
	for _, r := range p.quotaRejections {
		consider(strings.TrimPrefix(r.name, p.Key.Name+"-"), r.at)
	}
	return first
}
