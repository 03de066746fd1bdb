// Package preflight reports what would block or change in each step of a migration from Tekton, or what would block a rollback to
// an older release. It sends only reads and dry runs, and uses the controller's own settings parser and validation.
package preflight

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds/validation"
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
	gitResolverConfig map[string]string
	nativeSidecars    bool
	credentialHelpers map[string]string // by registry

	tekton, tektonEvents, tektonWebhook, millrace *workload // nil if not installed
	withoutTektonConfig                           bool      // Tekton's operator is configured by a TektonPipeline object, not a TektonConfig
	incomplete                                    bool      // a read from the API server failed
}

// Check inspects a cluster. It returns an error if the API server is unreachable.
// Anything else that it cannot read is a blocker in the report.
func Check(ctx context.Context, rc *rest.Config, options Options) (*Report, error) {
	rc = rest.CopyConfig(rc)
	rc.Timeout, rc.WarningHandler = time.Minute, rest.NoWarnings{}
	core, err := typedcorev1.NewForConfig(rc)
	if err != nil {
		return nil, fmt.Errorf("create the API client: %w", err)
	}
	c := &checker{Options: options, client: core.RESTClient(), report: Report{Checked: map[string]int{}, Findings: []*Finding{}}}
	if err := c.checkVersion(ctx); err != nil {
		return nil, fmt.Errorf("read the Kubernetes version: %w", err)
	}
	if options.RollbackTo != "" {
		c.checkRollback(ctx)
		c.report.judge(full, allSteps)
	} else {
		c.checkNodes(ctx)
		c.checkInstallation(ctx)
		c.checkCRDs(ctx)
		c.checkSettings(ctx)
		c.findCredentialHelpers(ctx)
		c.checkObjects(ctx)
		c.planSteps()
	}
	return &c.report, nil
}

func (c *checker) newGetRequest(path string) *rest.Request {
	return c.client.Get().AbsPath(path).SetHeader("Accept", "application/json")
}

func getJSON(ctx context.Context, request *rest.Request, into any) error {
	result := request.Do(ctx)
	raw, err := result.Raw()
	if err != nil {
		return result.Error() // unlike err, this includes the API server's message
	}
	return json.Unmarshal(raw, into)
}

// getOrAddBlocker decodes the response and returns true on success. NotFound adds no blocker.
func (c *checker) getOrAddBlocker(ctx context.Context, request *rest.Request, into any) bool {
	err := getJSON(ctx, request, into)
	c.reportUnreadable(impact{blocks: allSteps}, request.URL().Path, err)
	return err == nil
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

// listObjects visits the objects of a collection, one page in memory at a time.
func listObjects[T any](ctx context.Context, c *checker, path, selector string, visit func(*T)) error {
	for next := ""; ; {
		var page struct {
			Metadata metav1.ListMeta
			Items    []T
		}
		if err := getJSON(ctx, c.newGetRequest(path).Param("labelSelector", selector).Param("limit", "200").Param("continue", next), &page); err != nil {
			return err
		}
		for i := range page.Items {
			visit(&page.Items[i])
		}
		if next = page.Metadata.Continue; next == "" {
			return nil
		}
	}
}
