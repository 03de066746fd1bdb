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

	// Tekton's webhook treats any update of a run that lacks its current defaults as an edit. Millrace takes such a run over unchanged.
	const edited = "has started, only status"
	switch err := dryRun(fmt.Sprintf(`{"metadata":{"labels":{%q:%q}}}`, crds.LabelEngine, crds.EngineMillrace)); {
	case err == nil, apierrors.IsNotFound(err), says(err, edited):
	case apierrors.IsForbidden(err) && says(err, "cannot patch resource"):
		c.report.add(impact{warns: step2}, nameOf(run), "the takeover of unfinished runs could not be tested",
			"run preflight as a user who can patch runs; it sends only dry runs")
	default:
		c.report.add(impact{blocks: step2, warns: step2}, nameOf(run), "Millrace could not take over the run: "+err.Error(),
			"change the policy or setting that the message names, or wait for the run to complete")
	}
}
