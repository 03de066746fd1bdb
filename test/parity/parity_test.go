//go:build e2e

// Package parity_test runs YAML files on the cluster of KUBECONFIG and compares the
// outcome with the one recorded from Tekton in the folder's expected.json. Only recorded keys are
// compared. A file that contains "# lax:" is created without strict field validation.
package parity_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

var (
	dirs    = flag.String("dirs", "*", "glob of the folders that have an expected.json")
	timeout = flag.Duration("run-timeout", 10*time.Minute, "how long to wait for the runs of one file")

	imageDigest      = regexp.MustCompile(`((?:image|default):\s*"?[^\s"@]+)@sha256:[0-9a-f]{64}`)
	defaultNamespace = regexp.MustCompile(`namespace:\s*default\b`)
	createdRun       = regexp.MustCompile(`(?m)^(taskrun|pipelinerun)\.\S+/(\S+)$`)
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSameOutcomeAsTekton(t *testing.T) {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	check(t, err)
	config.QPS = -1
	client, err := kubernetes.NewForConfig(config)
	check(t, err)
	recordings, err := filepath.Glob(filepath.Join(*dirs, "expected.json"))
	if len(recordings) == 0 {
		t.Fatalf("no expected.json in %s (error: %v)", *dirs, err)
	}
	for _, recording := range recordings {
		raw, err := os.ReadFile(recording)
		check(t, err)
		var expected map[string]map[string]any
		check(t, json.Unmarshal(raw, &expected))
		for _, file := range slices.Sorted(maps.Keys(expected)) {
			t.Run(file, func(t *testing.T) {
				t.Parallel()
				got := runFile(t, client, filepath.Join(filepath.Dir(recording), file), expected[file])
				for key, want := range expected[file] {
					if diff := cmp.Diff(want, got[key]); diff != "" {
						t.Errorf("%s (-Tekton +Millrace):\n%s", key, diff)
					}
				}
			})
		}
	}
}

// runFile creates the file's objects in a new namespace and returns the outcome of its runs.
func runFile(t *testing.T, client *kubernetes.Clientset, file string, want map[string]any) map[string]any {
	t.Helper()
	text, err := os.ReadFile(file)
	check(t, err)
	validate := "--validate=strict"
	if bytes.Contains(text, []byte("# lax:")) {
		validate = "--validate=ignore"
	}
	if *prestart {
		text = withPrestart(t, text)
	}

	core := client.CoreV1()
	// The recorded namespaces had 11 characters too, which matters where names are truncated.
	ns, err := core.Namespaces().Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "parity"}}, metav1.CreateOptions{})
	check(t, err)
	defer func() { check(t, core.Namespaces().Delete(t.Context(), ns.Name, metav1.DeleteOptions{})) }()
	check(t, wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, *timeout, true, func(ctx context.Context) (bool, error) {
		_, err := core.ServiceAccounts(ns.Name).Get(ctx, "default", metav1.GetOptions{})
		return err == nil, nil
	}))

	text = defaultNamespace.ReplaceAll(imageDigest.ReplaceAll(text, []byte("$1")), []byte("namespace: "+ns.Name))
	create := exec.CommandContext(t.Context(), "kubectl", "-n", ns.Name, "create", validate, "-f", "-", "-o", "name")
	create.Stdin = bytes.NewReader(text)
	created, err := create.CombinedOutput()
	if exit := new(exec.ExitError); errors.As(err, &exit) && want["created"] == false {
		t.Logf("rejected: %s", created)
		return map[string]any{"created": false}
	}
	if err != nil {
		t.Fatalf("kubectl create: %v\n%s", err, created)
	}

	o := outcome{t: t, pods: core.Pods(ns.Name), want: want, values: map[string]any{"created": true}, paths: map[string]string{}}
	if err := wait.PollUntilContextTimeout(t.Context(), 500*time.Millisecond, *timeout, false, func(context.Context) (bool, error) {
		o.runs = listRuns(t, client, ns.Name)
		return !slices.ContainsFunc(o.runs, func(r run) bool { return r.succeeded() == "Unknown" }), nil
	}); err != nil {
		t.Errorf("runs did not complete: %v", err)
	}
	for i, match := range createdRun.FindAllStringSubmatch(string(created), -1) {
		for _, r := range o.runs {
			if strings.EqualFold(r.Kind, match[1]) && r.Name == match[2] {
				o.add(r, fmt.Sprint("run", i))
			}
		}
	}
	if *prestart {
		checkWaitingPods(t, o.pods)
	}
	return o.normalized(ns.Name)
}

// listRuns lists parents first, so that a completed PipelineRun comes with all its children.
func listRuns(t *testing.T, client *kubernetes.Clientset, namespace string) (runs []run) {
	t.Helper()
	for _, resource := range []string{"pipelineruns", "taskruns"} {
		raw, err := client.RESTClient().Get().AbsPath("/apis/tekton.dev/v1/namespaces", namespace, resource).DoRaw(t.Context())
		check(t, err)
		var list struct{ Items []run }
		check(t, json.Unmarshal(raw, &list))
		runs = append(runs, list.Items...)
	}
	return runs
}
