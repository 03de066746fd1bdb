//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/clientcmd"
)

// BenchmarkDescribe times `millrace describe` on a completed PipelineRun of 500 tasks. To keep setup fast, it runs
// one task and stores 500 copies of its TaskRun and pod, which the controller and the kubelet ignore.
func BenchmarkDescribe(b *testing.B) {
	const tasks, ns = 500, "bench-describe"
	must := func(out string, err error) string {
		b.Helper()
		if err != nil {
			b.Fatal(err, out)
		}
		return out
	}
	cli := program(b)
	must(kubectl("", "create", "namespace", ns))
	b.Cleanup(func() { must(kubectl("", "delete", "namespace", ns, "--wait=false")) })
	const step = "{image: busybox, script: 'true'}"
	must(kubectl(runYAML("PipelineRun", "seed", "pipelineSpec: {tasks: [{name: t000, taskSpec: {steps: ["+step+", "+step+", "+step+"]}}]}"),
		"-n", ns, "create", "-f", "-"))
	must(kubectl("", "-n", ns, "wait", "pipelinerun/seed", "--for=condition=Succeeded", "--timeout="+patience.String()))

	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil).ClientConfig()
	must("", err)
	config.QPS = -1
	client := dynamic.NewForConfigOrDie(config)
	// store creates an object including its status. It sets spec.<field> to a dummy value so that the controller or scheduler ignores it.
	store := func(resource, text string, owner *unstructured.Unstructured, field string) *unstructured.Unstructured {
		object := &unstructured.Unstructured{}
		must("", json.Unmarshal([]byte(text), object))
		spec := object.Object["spec"].(map[string]any)
		spec[field] = "example.com"
		delete(spec, "nodeName")
		object.SetResourceVersion("")
		object.SetFinalizers(nil)
		if owner != nil {
			object.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(owner, owner.GroupVersionKind())})
		}
		api := client.Resource(schema.FromAPIVersionAndKind(object.GetAPIVersion(), "").GroupVersion().WithResource(resource)).Namespace(ns)
		created, err := api.Create(b.Context(), object, metav1.CreateOptions{})
		must("", err)
		created.Object["status"] = object.Object["status"]
		created, err = api.UpdateStatus(b.Context(), created, metav1.UpdateOptions{})
		must("", err)
		return created
	}
	seed := func(object string) string {
		return strings.ReplaceAll(must(kubectl("", "-n", ns, "get", object, "-o", "json")), "seed", "large")
	}
	name := func(text string, i int) string { return strings.ReplaceAll(text, "t000", fmt.Sprintf("t%03d", i)) }

	var run map[string]any
	must("", json.Unmarshal([]byte(seed("pipelinerun/seed")), &run))
	for _, path := range [][]string{{"spec", "pipelineSpec", "tasks"}, {"status", "pipelineSpec", "tasks"}, {"status", "childReferences"}} {
		one, _, err := unstructured.NestedSlice(run, path...)
		must("", err)
		raw, err := json.Marshal(one[0])
		must("", err)
		all := make([]any, tasks)
		for i := range all {
			must("", json.Unmarshal([]byte(name(string(raw), i)), &all[i]))
		}
		must("", unstructured.SetNestedSlice(run, all, path...))
	}
	raw, err := json.Marshal(run)
	parent := store("pipelineruns", must(string(raw), err), nil, "managedBy")
	taskRun, pod := seed("taskrun/seed-t000"), seed("pod/seed-t000-pod")
	for i := range tasks {
		store("pods", name(pod, i), store("taskruns", name(taskRun, i), parent, "managedBy"), "schedulerName")
	}

	var times []time.Duration
	for b.Loop() {
		start := time.Now()
		out, err := exec.CommandContext(b.Context(), cli, "describe", ns+"/large").CombinedOutput()
		times = append(times, time.Since(start))
		if n := strings.Count(must(string(out), err), "✓ succeeded"); n != tasks+1 {
			b.Fatalf("got %d rows that succeeded, want the run and %d tasks:\n%s", n, tasks, out)
		}
	}
	slices.Sort(times)
	b.ReportMetric(times[len(times)/2].Seconds(), "median-s")
	b.ReportMetric(times[len(times)-1].Seconds(), "max-s")
}
