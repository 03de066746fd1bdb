package preflight

import (
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// checkTakeover tests with a dry run whether admission lets Millrace label one of Tekton's unfinished runs.
func (c *checker) checkTakeover(ctx context.Context, run *unstructured.Unstructured) {
	if c.report.current == full || c.tekton == nil && !c.sharesCluster() {
		return
	}
	dryRun := func(patch string) error {
		return c.client.Patch(types.MergePatchType).AbsPath("/apis", crds.APIVersion, "namespaces", run.GetNamespace(), strings.ToLower(run.GetKind())+"s",
			run.GetName()).Param("dryRun", "All").Param("fieldManager", "millrace-preflight").Timeout(time.Minute).Body([]byte(patch)).Do(ctx).Error()
	}
	says := func(err error, text string) bool { return err != nil && strings.Contains(err.Error(), text) }

	// The first patch changes nothing, so only Tekton's own defaults can make it an edit.
	err := dryRun("{}")
	const edited = "has started, only status"
	if says(err, edited) {
		c.report.add(impact{warns: step1 | step2}, nameOf(run), "Tekton's webhook rejects updates of runs that lack its current defaults",
			"nothing if Millrace is 0.6.0 or later, which takes these runs over unchanged; otherwise upgrade Millrace before step 2")
	}
	if err == nil || says(err, edited) {
		err = dryRun(fmt.Sprintf(`{"metadata":{"labels":{%q:%q}}}`, crds.LabelEngine, crds.EngineMillrace))
	}
	switch {
	case err == nil, apierrors.IsNotFound(err), says(err, edited):
	case says(err, "a run cannot change its engine"): // the policy of 0.5.0 has no exception for this dry run
	case apierrors.IsForbidden(err) && says(err, "cannot patch resource"):
		c.report.add(impact{warns: step2}, nameOf(run), "the takeover of unfinished runs could not be tested",
			"run preflight as a user who can patch runs; it sends only dry runs")
	default:
		c.report.add(impact{blocks: step2, warns: step2}, nameOf(run), "Millrace could not take over the run: "+err.Error(),
			"change the policy or setting that the message names, or wait for the run to complete")
	}
}
