package prune

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/crds"
	"millrace/wire"
)

const tektonAPIPath = "/apis/" + crds.APIVersion

// A Cluster reads the cleanup policy from the API server, and lists and deletes runs there.
type Cluster struct {
	Client          typedcorev1.CoreV1Interface // also used for requests to Tekton's API paths
	SystemNamespace string                      // the namespace of the global ConfigMap
	Namespace       string                      // the namespace of the runs; empty for all
}

// readPolicy reads the ConfigMaps from the API server. A stale cache could still hold a limit that
// the user has removed.
func (c Cluster) readPolicy(ctx context.Context) (*policy, error) {
	global, err := c.Client.ConfigMaps(c.SystemNamespace).Get(ctx, globalConfigMap, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return &policy{}, nil
	} else if err != nil {
		return nil, fmt.Errorf("read ConfigMap %s/%s: %w", c.SystemNamespace, globalConfigMap, err)
	}
	p := newPolicy(global)
	if p.global == nil {
		return p, nil
	}
	if p.global.WaitForResults == nil {
		if p.resultsInstalled, err = c.resultsInstalled(ctx); err != nil {
			return nil, err
		}
	}
	options := metav1.ListOptions{FieldSelector: "metadata.name=" + namespaceConfigMap}
	for {
		list, err := c.Client.ConfigMaps(c.Namespace).List(ctx, options)
		if err != nil {
			return nil, fmt.Errorf("list the ConfigMaps %s: %w", namespaceConfigMap, err)
		}
		for i := range list.Items {
			p.addNamespaceConfigMap(&list.Items[i])
		}
		if options.Continue = list.Continue; list.Continue == "" {
			return p, nil
		}
	}
}

// DryRun lists the runs and returns what a pruner would delete now.
func (c Cluster) DryRun(ctx context.Context) (Plan, error) {
	policy, err := c.readPolicy(ctx)
	if err != nil {
		return Plan{}, err
	}
	if policy.global == nil && len(policy.problems) == 0 {
		return Plan{}, fmt.Errorf("there is no cleanup policy in namespace %s: create the ConfigMap %s in the namespace where Millrace is installed; "+
			"--namespace names that namespace, and millrace prune NAMESPACE selects the runs", c.SystemNamespace, globalConfigMap)
	}
	p := newPlanner(policy, time.Now())
	for _, resource := range []string{crds.ResourcePipelineRuns, crds.ResourceTaskRuns} {
		for next, more := "", true; more; more = next != "" {
			if next, err = c.addPageToPlanner(ctx, p, resource, next); err != nil {
				return Plan{}, fmt.Errorf("list %s: %w", resource, err)
			}
		}
	}
	return p.buildPlan(), nil
}

type listedRun struct{ *wire.Object }

func (l listedRun) Peek() *wire.Object { return l.Object }

func (c Cluster) addPageToPlanner(ctx context.Context, p *planner, resource, token string) (next string, err error) {
	body, err := c.Client.RESTClient().Get().AbsPath(tektonAPIPath).Namespace(c.Namespace).Resource(resource).
		SetHeader("Accept", "application/json").Param("limit", "500").Param("continue", token).Stream(ctx)
	if err != nil {
		return "", err
	}
	defer body.Close()
	page, err := wire.NewScanner(p.facetsByResource[resource]...).List(wire.JSON, body, func(o *wire.Object, err error) error {
		if err == nil {
			p.addRun(resource, listedRun{o.Own()})
		}
		return err
	})
	return page.Continue, err
}

// createIgnoredSettingEvent creates the warning Event for an ignored setting. Deletions wait for
// this Event, so it bypasses the recorder, which can drop Events.
func (c Cluster) createIgnoredSettingEvent(ctx context.Context, ignored Problem) error {
	now := metav1.Now()
	_, err := c.Client.Events(ignored.Object.Namespace).Create(ctx, &corev1.Event{
		Name:           fmt.Sprintf("cleanup.%x", now.UnixNano()),
		InvolvedObject: ignored.Object, Type: corev1.EventTypeWarning, Reason: "IgnoredSetting",
		Message: fmt.Sprintf("%.900s; cleanup may delete the runs that this setting would have kept, starting at %s",
			ignored.Message, now.Add(noticePeriod).UTC().Format(time.RFC3339)),
		FirstTimestamp: now, LastTimestamp: now, Count: 1, Source: corev1.EventSource{Component: "millrace"}, ReportingController: "millrace",
	}, metav1.CreateOptions{})
	return err
}

// deleteRun deletes a run. It fails with a conflict if the run has changed or been recreated.
func (c Cluster) deleteRun(ctx context.Context, d *Deletion) error {
	options, err := json.Marshal(metav1.DeleteOptions{
		APIVersion: "v1", Kind: "DeleteOptions",
		Preconditions: &metav1.Preconditions{UID: &d.uid, ResourceVersion: &d.resourceVersion},
	})
	if err != nil {
		return err
	}
	return c.Client.RESTClient().Delete().AbsPath(tektonAPIPath).Namespace(d.Namespace).Resource(d.Resource).Name(d.Name).
		SetHeader("Accept", "application/json").SetHeader("Content-Type", "application/json").Body(options).MaxRetries(0).Do(ctx).Error()
}
