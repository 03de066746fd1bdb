package describe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// Millrace and Tekton both set these labels on child runs and pods.
const (
	labelPipelineRun  = "tekton.dev/pipelineRun"
	labelPipelineTask = "tekton.dev/pipelineTask"
	labelTaskRun      = "tekton.dev/taskRun"
)

// A snapshot holds the objects that describe a run. The lists are selected by label, so they may
// include the children of an earlier run with the same name.
type snapshot struct {
	pipelineRun *crds.PipelineRun // exactly one of pipelineRun and taskRun is set
	taskRun     *crds.TaskRun

	pipelineRuns []*crds.PipelineRun
	taskRuns     []*crds.TaskRun
	customRuns   []*crds.CustomRun
	pods         []corev1.Pod
	podsErr      error // why the pods could not be listed; a summary does not need them
}

// A client reads runs, pods and logs. It needs only get and list permissions.
type client struct {
	core     typedcorev1.CoreV1Interface
	logLines int
	logs     map[logKey][]string // logs of failed steps, which no longer change
}

func newClient(rc *rest.Config, logLines int) (*client, error) {
	core, err := typedcorev1.NewForConfig(rc)
	if err != nil {
		return nil, fmt.Errorf("create the API client: %w", err)
	}
	return &client{core: core, logLines: logLines, logs: map[logKey][]string{}}, nil
}

// summary reads a run and the logs of its failures.
func (c *client) summary(ctx context.Context, target Target, now func() time.Time) (*Summary, error) {
	snap, err := c.fetch(ctx, target)
	if err != nil {
		return nil, err
	}
	s := summarize(snap, now())
	c.addLogs(ctx, s)
	c.addPausedSteps(ctx, s)
	s.Hints = append(memoryHints(s.Task), lostLogHints(s, snap)...)
	return s, nil
}

func (c *client) fetch(ctx context.Context, target Target) (*snapshot, error) {
	snap := &snapshot{}
	if target.Kind != crds.KindTaskRun {
		err := c.get(ctx, target, crds.ResourcePipelineRuns, &snap.pipelineRun)
		if err == nil {
			return snap, c.fetchChildren(ctx, snap)
		}
		if target.Kind != "" || !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	err := c.get(ctx, target, crds.ResourceTaskRuns, &snap.taskRun)
	if target.Kind == "" && apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("namespace %q has no PipelineRun or TaskRun named %q", target.Namespace, target.Name)
	}
	if err != nil {
		return nil, err
	}
	c.fetchPods(ctx, snap, target.Namespace, labelTaskRun+"="+target.Name)
	return snap, nil
}

// fetchChildren sends one request per level of nested pipelines, and then one each for the
// TaskRuns, CustomRuns and pods of all levels. It skips the kinds that the pipelines do not use.
func (c *client) fetchChildren(ctx context.Context, snap *snapshot) error {
	namespace := snap.pipelineRun.Namespace
	runs := []*crds.PipelineRun{snap.pipelineRun}
	for level := runs; hasChildren(level, crds.KindPipelineRun); {
		listed, err := list[crds.PipelineRun](ctx, c, crds.APIVersion, namespace, crds.ResourcePipelineRuns, childSelector(level))
		if err != nil {
			return err
		}
		// Labels can form a cycle, so do not visit a run twice.
		level = slices.DeleteFunc(listed, func(child *crds.PipelineRun) bool {
			return slices.ContainsFunc(runs, func(seen *crds.PipelineRun) bool { return seen.Name == child.Name })
		})
		runs = append(runs, level...)
	}
	snap.pipelineRuns = runs[1:]

	var wg sync.WaitGroup
	var taskErr, customErr error
	selector := childSelector(runs)
	wg.Go(func() {
		snap.taskRuns, taskErr = list[crds.TaskRun](ctx, c, crds.APIVersion, namespace, crds.ResourceTaskRuns, selector)
	})
	wg.Go(func() { c.fetchPods(ctx, snap, namespace, selector) })
	if hasChildren(runs, crds.KindCustomRun) {
		snap.customRuns, customErr = list[crds.CustomRun](ctx, c, crds.APIVersionCustomRuns, namespace, crds.ResourceCustomRuns, selector)
	}
	wg.Wait()
	return errors.Join(taskErr, customErr)
}

func hasChildren(runs []*crds.PipelineRun, kind string) bool {
	return slices.ContainsFunc(runs, func(run *crds.PipelineRun) bool {
		return slices.ContainsFunc(run.Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.Kind == kind })
	})
}

func childSelector(parents []*crds.PipelineRun) string {
	names := make([]string, len(parents))
	for i, parent := range parents {
		names[i] = parent.Name
	}
	return labelPipelineRun + " in (" + strings.Join(names, ",") + ")"
}

func (c *client) fetchPods(ctx context.Context, snap *snapshot, namespace, selector string) {
	pods, err := c.core.Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
	if snap.podsErr = err; err == nil {
		snap.pods = pods.Items
	}
}

func (c *client) get(ctx context.Context, target Target, resource string, into any) error {
	request := c.core.RESTClient().Get().AbsPath("/apis", crds.APIVersion).Namespace(target.Namespace).Resource(resource).Name(target.Name)
	return decode(ctx, request, into, "get "+path.Join(resource, target.Name)+" in namespace "+target.Namespace)
}

func list[T any](ctx context.Context, c *client, apiVersion, namespace, resource, selector string) ([]*T, error) {
	var response struct{ Items []*T }
	request := c.core.RESTClient().Get().AbsPath("/apis", apiVersion).Namespace(namespace).Resource(resource).Param("labelSelector", selector)
	err := decode(ctx, request, &response, "list "+resource+" in namespace "+namespace)
	return response.Items, err
}

func decode(ctx context.Context, request *rest.Request, into any, operation string) error {
	result := request.SetHeader("Accept", "application/json").Do(ctx)
	raw, _ := result.Raw()
	err := result.Error() // unlike Raw, Error returns the API server's message
	if err == nil {
		err = json.Unmarshal(raw, into)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", operation, err)
	}
	return nil
}
