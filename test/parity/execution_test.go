//go:build e2e

package parity

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/crds"
	"millrace/test/util/testcluster"
)

var (
	timeout  = flag.Duration("run-timeout", 10*time.Minute, "how long to wait for the runs of one file")
	annotate = flag.String("annotate", "", "KEY=VALUE pairs, separated by spaces, to put on every run on the cluster under test")

	createdLine = regexp.MustCompile(`(?m)^Created (\w+) \S+/(\S+)$`)
)

// A cluster is where input files are run, with the options for running them.
type cluster struct {
	*testcluster.Cluster

	prestart        bool          // annotate every PipelineRun to create its pods early (prestart)
	annotations     []string      // KEY=VALUE pairs to put on every run
	cli             string        // path of the millrace CLI; if set, the test creates the Tekton objects through "millrace run"
	customRuns      bool          // include CustomRuns when listing runs; optional because the recorded outcomes omit them
	firstPoll       time.Duration // the initial polling interval when waiting for runs
	namespaceLabels map[string]string
}

// newClient connects to the cluster under test. KUBECONFIG must be set explicitly, because the tests change the cluster's feature flags.
func newClient(t *testing.T) cluster {
	t.Helper()
	c := connect(t, testcluster.FromEnv(t).Kubeconfig)
	c.prestart, c.annotations = *prestart, strings.Fields(*annotate)
	return c
}

// connect returns the cluster of a kubeconfig file, or kubectl's current cluster if the path is empty.
func connect(t *testing.T, kubeconfig string) cluster {
	t.Helper()
	c, err := testcluster.Connect(kubeconfig, 0)
	check(t, err)
	return cluster{Cluster: c, firstPoll: time.Second}
}

// An execution is one run of an input file, in its own namespace.
type execution struct {
	client    cluster
	namespace string
	text      []byte
	lax       bool
	// mustSucceed reports whether the run with this path is known to succeed. It may be nil.
	mustSucceed func(path string) bool
	fixedNames  bool // complete each generateName as the replay does

	rejected   bool
	prestarted int          // the number of adopted pods; set by outcome
	created    []createdRun // the runs that the input file created, in file order
	runs       []run        // the latest list of the namespace's runs, including child TaskRuns
}

// newExecution reads a YAML file and creates a namespace for it.
func newExecution(t *testing.T, client cluster, file string) *execution {
	t.Helper()
	return newExecutionOf(t, client, readInput(t, file))
}

func newExecutionOf(t *testing.T, client cluster, text []byte) *execution {
	t.Helper()
	e := &execution{client: client, lax: isLax(text)}
	if client.prestart {
		text = withAnnotation(t, text, crds.AnnotationPrestart, crds.PrestartSharedFiles, crds.KindPipelineRun)
	}
	for _, annotation := range client.annotations {
		key, value, _ := strings.Cut(annotation, "=")
		text = withAnnotation(t, text, key, value, crds.KindPipelineRun, crds.KindTaskRun)
	}
	// The expected outcomes were recorded with an 11-character namespace name. Another length would truncate derived names differently.
	namespace, err := client.CreateNamespace(t.Context(), metav1.ObjectMeta{GenerateName: "parity", Labels: client.namespaceLabels})
	check(t, err)
	e.namespace, e.text = namespace, inNamespace(text, namespace)
	return e
}

func (e *execution) cleanUp(t *testing.T) {
	t.Helper()
	check(t, e.client.DeleteNamespace(t.Context(), e.namespace))
}

// create creates the file's objects like "kubectl create", and returns an error if one of them is rejected.
// It does not call kubectl, because starting kubectl for each file would add 10% to the test's CPU time.
func (e *execution) create(t *testing.T) error {
	t.Helper()
	err := eachObject(e.text, func(object *unstructured.Unstructured) error { return e.createObject(t, object) })
	if err == nil && e.client.cli != "" {
		err = e.runWithCLI(t)
	}
	e.rejected = err != nil
	return err
}

// runWithCLI passes the file to millrace run, and waits for the command. It returns an error if no run was created.
func (e *execution) runWithCLI(t *testing.T) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), *timeout)
	defer cancel()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, e.client.cli, "run", "-f", "-", "-n", e.namespace, "--kubeconfig", e.client.Kubeconfig)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(e.text), &stderr
	err := cmd.Run() // also an error if the run fails, which the outcome shows
	created := createdLine.FindStringSubmatch(stderr.String())
	if created == nil {
		return errors.Join(err, fmt.Errorf("millrace run created no run: %s", &stderr))
	}
	e.created = append(e.created, createdRun{"run0", created[1], created[2]})
	return nil
}

func (e *execution) createObject(t *testing.T, object *unstructured.Unstructured) error {
	t.Helper()
	kind := object.GroupVersionKind()
	if e.client.cli != "" && kind.Group == crds.Group {
		return nil // millrace run reads it from the file
	}
	options := metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict}
	if e.lax {
		options.FieldValidation = metav1.FieldValidationIgnore
	}
	path := fmt.Sprint("run", len(e.created))
	if kind.Kind == crds.KindTaskRun && e.mustSucceed != nil && e.mustSucceed(path) {
		unstructured.RemoveNestedField(object.Object, "spec", "timeout") // it could expire only because the machine is slow
	}
	if e.fixedNames {
		completeName(object, len(e.created))
	}
	created, err := e.client.createAdmitted(t, e.namespace, object, options)
	if err == nil && (isRunKind(kind.Kind) || e.client.customRuns && kind.Kind == crds.KindCustomRun) {
		e.created = append(e.created, createdRun{path, kind.Kind, created.GetName()})
	}
	if err == nil && kind.Kind == "ConfigMap" {
		e.client.awaitNamespaceSettings(t, e.namespace, object.GetName())
	}
	if err == nil && kind.Kind == "LimitRange" {
		testcluster.Eventually(t, *timeout, "the controller to cache the LimitRange", func() bool { return !e.client.limitRangesAreStale(t) })
	}
	return err
}

// createAdmitted creates an object, and waits for the webhook if it does not answer in time. See requireWebhooks.
func (c cluster) createAdmitted(
	t *testing.T, namespace string, object *unstructured.Unstructured, options metav1.CreateOptions,
) (created *unstructured.Unstructured, err error) {
	t.Helper()
	testcluster.Eventually(t, *timeout, "the webhook to answer", func() bool {
		created, err = c.Create(t.Context(), namespace, object, options)
		return err == nil || !strings.Contains(err.Error(), "failed calling webhook")
	})
	return created, err
}

// limitRangesAreStale reports whether Millrace's metrics show that its cache lacks a LimitRange. Like Tekton, Millrace reads
// LimitRanges only from its cache, so a run that is created in the next instant could get other requests.
func (c cluster) limitRangesAreStale(t *testing.T) bool {
	t.Helper()
	text, err := c.CoreV1().Services(testcluster.SystemNamespace).ProxyGet("", "millrace-controller", "metrics", "metrics", nil).DoRaw(t.Context())
	if err != nil || !bytes.Contains(text, []byte(`informer_store_objects{resource="limitranges"`)) {
		return false // the controller may be Tekton
	}
	metrics, err := testcluster.ParseMetrics(text)
	check(t, err)
	stored, err := c.CoreV1().LimitRanges("").List(t.Context(), metav1.ListOptions{})
	check(t, err)
	return int(metrics.Sum("informer_store_objects", "resource", "limitranges")) < len(stored.Items)
}

// await waits until the given runs and all child runs have completed.
func (e *execution) await(t *testing.T, awaited []createdRun) error {
	t.Helper()
	if e.rejected {
		return nil
	}
	return e.poll(t, func(r run) bool { return isSettled(r, awaited) })
}

// poll lists the runs until all of them satisfy the predicate. The polling interval grows over time, to avoid adding load
// to a machine that is already slow.
func (e *execution) poll(t *testing.T, ready func(run) bool) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), *timeout)
	defer cancel()
	delays := wait.Backoff{Duration: e.client.firstPoll, Factor: 1.5, Steps: 4}.DelayFunc()
	return delays.Until(ctx, false, true, func(context.Context) (bool, error) {
		e.runs = e.listRuns(t)
		return !slices.ContainsFunc(e.runs, func(r run) bool { return !ready(r) }), nil
	})
}

// outcome returns the runs' state in the format of expected.json. It waits for a pod's final phase only if the expected outcome (want) includes that phase.
func (e *execution) outcome(t *testing.T, want map[string]any) map[string]any {
	t.Helper()
	if e.rejected {
		return map[string]any{"created": false}
	}
	o := outcome{
		runs: e.runs, want: want,
		log:        func(pod, container string) string { return e.log(t, pod, container) },
		finalPhase: func(pod string) corev1.PodPhase { return e.finalPhase(t, pod) },
	}
	values := o.of(t, e.namespace, e.created)
	if e.client.prestart {
		e.prestarted = checkWaitingPods(t, e.client.CoreV1().Pods(e.namespace))
	}
	return values
}

// log returns a container's log. A deleted pod, or a container that never started, has an empty log.
func (e *execution) log(t *testing.T, pod, container string) string {
	t.Helper()
	log, err := e.client.CoreV1().Pods(e.namespace).GetLogs(pod, &corev1.PodLogOptions{Container: container}).DoRaw(t.Context())
	if err != nil {
		return ""
	}
	return string(log)
}

// finalPhase waits for the pod to complete and returns its phase.
func (e *execution) finalPhase(t *testing.T, name string) (phase corev1.PodPhase) {
	t.Helper()
	if err := wait.PollUntilContextTimeout(t.Context(), 500*time.Millisecond, *timeout, true, func(ctx context.Context) (bool, error) {
		pod, err := e.client.CoreV1().Pods(e.namespace).Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		phase = pod.Status.Phase
		return phase != corev1.PodPending && phase != corev1.PodRunning, nil
	}); err != nil {
		t.Errorf("pod %s did not complete: %v", name, err)
	}
	return phase
}

// listRuns lists PipelineRuns before TaskRuns, so that the result includes every TaskRun of a completed PipelineRun.
func (e *execution) listRuns(t *testing.T) (runs []run) {
	t.Helper()
	collections := [][2]string{{"v1", "pipelineruns"}, {"v1", "taskruns"}}
	if slices.ContainsFunc(e.created, func(c createdRun) bool { return c.kind == crds.KindCustomRun }) {
		collections = append(collections, [2]string{"v1beta1", "customruns"})
	}
	for _, c := range collections {
		raw, err := e.client.Tekton.Get().AbsPath("/apis/tekton.dev", c[0], "namespaces", e.namespace, c[1]).DoRaw(t.Context())
		check(t, err)
		var list struct{ Items []run }
		check(t, json.Unmarshal(raw, &list))
		runs = append(runs, list.Items...)
	}
	return runs
}
