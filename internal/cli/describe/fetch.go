package describe

import (
	"context"
	"errors"
	"fmt"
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
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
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
	events       map[string][]corev1.Event // of the pods that are slow to start, by name
	podsErr      error                     // why the pods could not be listed; a summary does not need them
}

// A client reads runs, pods and logs. It needs only get and list permissions.
type client struct {
	core     typedcorev1.CoreV1Interface
	logLines int
	logs     map[logKey][]string // logs of failed steps, which no longer change
}

func newClient(api rest.Interface, logLines int) *client {
	return &client{core: typedcorev1.New(api), logLines: logLines, logs: map[logKey][]string{}}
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
	snap, err := c.fetchRuns(ctx, target)
	if err == nil {
		c.fetchEvents(ctx, snap, target.Namespace)
	}
	return snap, err
}

func (c *client) fetchRuns(ctx context.Context, target Target) (*snapshot, error) {
	snap := &snapshot{}
	if target.Kind != crds.KindTaskRun {
		run, err := get[crds.PipelineRun](ctx, c, target, crds.ResourcePipelineRuns)
		if err == nil {
			snap.pipelineRun = run
			return snap, c.fetchChildren(ctx, snap)
		}
		if target.Kind != "" || !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	run, err := get[crds.TaskRun](ctx, c, target, crds.ResourceTaskRuns)
	if target.Kind == "" && apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("namespace %q has no PipelineRun or TaskRun named %q", target.Namespace, target.Name)
	}
	if err != nil {
		return nil, err
	}
	snap.taskRun = run
	c.fetchPods(ctx, snap, target.Namespace, crds.LabelTaskRun+"="+target.Name)
	return snap, nil
}

// fetchChildren sends one request per level of nested pipelines, and then one each for the
// TaskRuns, CustomRuns and pods of all levels. It skips the kinds that the pipelines do not use.
func (c *client) fetchChildren(ctx context.Context, snap *snapshot) error {
	namespace := snap.pipelineRun.Namespace
	runs := []*crds.PipelineRun{snap.pipelineRun}
	seen := map[string]bool{snap.pipelineRun.Name: true}
	for level := runs; hasChildren(level, crds.KindPipelineRun); {
		listed, err := list[crds.PipelineRun](ctx, c, crds.APIVersion, namespace, crds.ResourcePipelineRuns, childSelector(level))
		if err != nil {
			return err
		}
		// Labels can form a cycle, so do not visit a run twice.
		level = slices.DeleteFunc(listed, func(child *crds.PipelineRun) bool { return seen[child.Name] })
		for _, child := range level {
			seen[child.Name] = true
		}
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
	return crds.LabelPipelineRun + " in (" + strings.Join(collect.Map(parents, (*crds.PipelineRun).GetName), ",") + ")"
}

func (c *client) fetchPods(ctx context.Context, snap *snapshot, namespace, selector string) {
	pods, err := c.core.Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
	if snap.podsErr = err; err == nil {
		snap.pods = pods.Items
	}
}

func get[T any](ctx context.Context, c *client, target Target, resource string) (*T, error) {
	run, err := cluster.Read[T](ctx, c.request(crds.APIVersion, target.Namespace, resource).Name(target.Name))
	if err != nil {
		return nil, fmt.Errorf("get %s/%s in namespace %s: %w", resource, target.Name, target.Namespace, err)
	}
	return run, nil
}

func list[T any](ctx context.Context, c *client, apiVersion, namespace, resource, selector string) ([]*T, error) {
	runs, err := cluster.List[T](ctx, c.request(apiVersion, namespace, resource).Param("labelSelector", selector))
	if err != nil {
		return nil, fmt.Errorf("list %s in namespace %s: %w", resource, namespace, err)
	}
	return runs, nil
}

func (c *client) request(apiVersion, namespace, resource string) *rest.Request {
	return c.core.RESTClient().Get().AbsPath("/apis", apiVersion).Namespace(namespace).Resource(resource)
}
