// Package preflight reports what would block or change in each step of a migration from Tekton, or what would block a rollback to
// an older release. It sends only reads and dry runs, and uses the controller's own settings parser and validation.
package preflight

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"millrace/internal/api/validation"
	"millrace/internal/cli/cluster"
)

// Options describe the planned installation.
type Options struct {
	Mode      string   // the only step to check; by default, the report covers all steps and counts the blockers of the last
	Namespace string   // default: Tekton's
	Resolvers []string // the names of resolvers that run outside Millrace

	RollbackTo string // one of RollbackReleases, to check a rollback instead of a migration

	KubectlFlags string // shell-quoted flags, such as --context, that make the printed commands use this cluster
}

type checker struct {
	Options

	client            rest.Interface
	report            Report
	admissionOptions  validation.Options
	namespaceOptions  map[string]validation.Options // for each namespace that has settings of its own
	gitResolverConfig map[string]string
	nativeSidecars    bool
	credentialHelpers map[string]string   // by registry
	unfinishedRuns    map[string]bool     // an index of report.UnfinishedRuns
	tasksWithActions  map[string][]string // the namespaces of the Tasks that refer to a StepAction by name, by the Task's name

	tekton, tektonEvents, tektonWebhook, millrace *workload // nil if not installed
	withoutTektonConfig                           bool      // Tekton's operator is configured by a TektonPipeline object, not a TektonConfig
	incomplete                                    bool      // a read from the API server failed
}

// Check inspects a cluster. It returns an error if the API server is unreachable.
// Anything else that it cannot read is a blocker in the report.
func Check(ctx context.Context, api rest.Interface, options Options) (*Report, error) {
	c := &checker{Options: options, client: api, report: Report{Checked: map[string]int{}, Findings: []*Finding{}}}
	c.unfinishedRuns, c.tasksWithActions = map[string]bool{}, map[string][]string{}
	if err := c.checkVersion(ctx); err != nil {
		return nil, fmt.Errorf("read the Kubernetes version: %w", err)
	}
	if options.RollbackTo != "" {
		c.checkRollback(ctx)
		c.checkStepActionStorage(ctx)
		c.report.judge(full, allSteps)
	} else {
		c.checkNodes(ctx)
		c.checkInstallation(ctx)
		c.checkCRDs(ctx)
		c.checkClusterTasks(ctx)
		c.checkSettings(ctx)
		c.findCredentialHelpers(ctx)
		c.checkObjects(ctx)
		c.planSteps()
	}
	return &c.report, nil
}

func (c *checker) newGetRequest(path string) *rest.Request {
	return c.client.Get().AbsPath(path).Timeout(time.Minute)
}

// getOrAddBlocker reads an object. NotFound adds no blocker.
func getOrAddBlocker[T any](ctx context.Context, c *checker, path string) (_ *T, ok bool) {
	return getOrAdd[T](ctx, c, impact{blocks: allSteps}, path)
}

// getOrAdd reads an object, and adds a finding with the given impact for any error but NotFound.
func getOrAdd[T any](ctx context.Context, c *checker, unreadable impact, path string) (_ *T, ok bool) {
	object, err := cluster.Read[T](ctx, c.newGetRequest(path))
	c.reportUnreadable(unreadable, path, err)
	return object, err == nil
}

func (c *checker) reportUnreadable(in impact, path string, err error) {
	if err != nil && !apierrors.IsNotFound(err) {
		c.incomplete = true
		c.report.add(in, path, "could not be checked: "+err.Error(), "run preflight again, as a user who can read this resource")
	}
}

func (c *checker) isAbsent(ctx context.Context, path string) bool {
	return apierrors.IsNotFound(c.newGetRequest(path).Do(ctx).Error())
}

// forEachObject is like listObjects, but an error blocks every step.
func forEachObject[T any](ctx context.Context, c *checker, path, selector string, visit func(*T)) {
	c.reportUnreadable(impact{blocks: allSteps}, path, listObjects(ctx, c, path, selector, visit))
}

// listObjects visits the objects of a collection.
func listObjects[T any](ctx context.Context, c *checker, path, selector string, visit func(*T)) error {
	return cluster.Each(ctx, func() *rest.Request { return c.newGetRequest(path).Param("labelSelector", selector) }, visit)
}
