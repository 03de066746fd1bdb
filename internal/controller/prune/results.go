package prune

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
)

// Tekton Results marks each run that it has archived. Its finalizer is not enough: a run that is created while Results is stopped
// has none, and Results removes it ten minutes after the run's completion, even if the database is down.

// resultsGrace is how long an archived run must be unchanged. Results marks a run before it has copied the log, and by default
// gives a log forwarder 150 seconds.
const resultsGrace = 3 * time.Minute

const resultsPrefix = "results.tekton.dev/"

type resultsState int8

const (
	unknownToResults resultsState = iota
	inheritsRecord                // from its parent, or from the run that it is a copy of
	seenByResults
	archived
)

func resultsStateOf(uid types.UID, annotations map[string]string) resultsState {
	switch record := annotations[resultsPrefix+"record"]; {
	case record == "":
		return unknownToResults
	case !strings.HasSuffix(record, "/"+string(uid)):
		return inheritsRecord
	case annotations[resultsPrefix+"stored"] == "true", annotations[resultsPrefix+"log"] != "": // a watcher that copies logs sets only the second
		return archived
	default:
		return seenByResults
	}
}

// awaitsResults reports whether Results has yet to archive a run.
func (p *planner) awaitsResults(state resultsState, changed time.Time) bool {
	if state == archived {
		return p.now.Sub(changed) < p.resultsGrace
	}
	forced := p.policy.global.WaitForResults
	return state != unknownToResults || p.policy.resultsInstalled || forced != nil && *forced
}

// ignoresResults reports whether the policy allows the deletion of a run that Results has yet to archive.
func (p *policy) ignoresResults() bool {
	return p.global.WaitForResults != nil && !*p.global.WaitForResults
}

// resultsInstalled looks for the ConfigMap that holds the version of Results, which exists even while Results is stopped. Results lets
// every user read it, so Forbidden also means that it is absent. Only the usual namespaces count, or a tenant could stop all cleanup.
func (c Cluster) resultsInstalled(ctx context.Context) (bool, error) {
	const name = "tekton-results-info"
	for _, namespace := range slices.Compact([]string{c.SystemNamespace, "tekton-pipelines", "tekton-results"}) {
		_, err := c.Client.ConfigMaps(namespace).Get(ctx, name, metav1.GetOptions{})
		if err == nil {
			return true, nil
		}
		if !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
			return false, fmt.Errorf("read ConfigMap %s/%s: %w", namespace, name, err)
		}
	}
	return false, nil
}

// reportUnarchived logs, once an hour, that runs outlive their limits because of Results.
func (p *Pruner) reportUnarchived(ctx context.Context, runs []*Deletion) {
	if len(runs) == 0 || time.Since(p.unarchivedReportedAt) < time.Hour {
		return
	}
	p.unarchivedReportedAt = time.Now()
	klog.FromContext(ctx).Info("Keeping finished runs until Tekton Results has archived them; if it never will, set waitForResults to false",
		"runs", len(runs), "oldest", klog.KRef(runs[0].Namespace, runs[0].Name))
}
