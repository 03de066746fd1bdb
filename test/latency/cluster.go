package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// An object is a JSON object.
type object = map[string]any

// A cluster is a connection with a new namespace for the benchmark's runs.
type cluster struct {
	*testcluster.Cluster

	version     string // the Kubernetes version, such as 1.34
	namespace   string
	hasGitLogin bool             // every ServiceAccount lists the Secret gitLogin
	isTuned     bool             // see setFlags
	bundle      string           // the reference of the build pipeline's Tasks, once they are published
	idleRates   benchmark.Sample // the cost of one idle second
}

func connect(ctx context.Context, kubeconfig string) (*cluster, error) {
	c, err := testcluster.Connect(kubeconfig, 0)
	if err != nil {
		return nil, err
	}
	server, err := c.ServerVersion()
	if err != nil {
		return nil, err
	}
	// Do not change the length of the namespace's name. It affects the benchmark that measures the bytes written to etcd.
	namespace, err := c.CreateNamespace(ctx, metav1.ObjectMeta{Name: fmt.Sprint("race-", time.Now().Unix())})
	return &cluster{Cluster: c, version: server.Major + "." + server.Minor, namespace: namespace}, err
}

const gitLogin = "git"

// addGitLogin creates the Secret gitLogin, if the benchmark uses one, and adds it to the default ServiceAccount.
func (c *cluster) addGitLogin(ctx context.Context) error {
	if !c.hasGitLogin {
		return nil
	}
	secret := corev1.Secret{
		Name: gitLogin, Annotations: map[string]string{"tekton.dev/git-0": "https://git.example"},
		Type: corev1.SecretTypeBasicAuth, StringData: map[string]string{"username": "ci-builder", "password": rand.Text()},
	}
	if _, err := c.CoreV1().Secrets(c.namespace).Create(ctx, &secret, metav1.CreateOptions{}); err != nil {
		return err
	}
	patch := encode(object{"secrets": []object{{"name": gitLogin}}})
	_, err := c.CoreV1().ServiceAccounts(c.namespace).Patch(ctx, "default", types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}

// setFlags gives the engine its fastest feature flags, or the default ones. After a change, it waits for the engine to read them.
func (c *cluster) setFlags(ctx context.Context, tuned bool) error {
	if c.isTuned == tuned {
		return nil
	}
	c.isTuned = tuned
	patch := []byte(benchmark.FeatureFlags(tuned))
	_, err := c.CoreV1().ConfigMaps(testcluster.SystemNamespace).Patch(ctx, "feature-flags", types.MergePatchType, patch, metav1.PatchOptions{})
	return errors.Join(err, testcluster.Sleep(ctx, time.Second))
}

func (c *cluster) close(ctx context.Context) {
	if _, err := os.Stat(c.Kubeconfig); err != nil {
		return // the scale workload has removed the cluster
	}
	if err := errors.Join(c.setFlags(context.WithoutCancel(ctx), false), c.DeleteNamespace(ctx, c.namespace)); err != nil {
		log.Print(err)
	}
}

// devcluster runs one of devcluster's scripts on the cluster, which may belong to another checkout, and returns its output.
func (c *cluster) devcluster(ctx context.Context, script string, args ...string) (string, error) {
	state := filepath.Dir(c.Kubeconfig) // devcluster/.state/NAME
	cmd := exec.CommandContext(ctx, filepath.Join(state, "..", "..", script), args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "NAME="+filepath.Base(state)), os.Stderr
	out, err := cmd.Output()
	return strings.TrimSpace(string(out)), err
}

// tektonVersion returns the version that Tekton's installation reports.
func (c *cluster) tektonVersion(ctx context.Context) (string, error) {
	info, err := c.CoreV1().ConfigMaps(testcluster.SystemNamespace).Get(ctx, "pipelines-info", metav1.GetOptions{})
	if err != nil {
		return "", fmt.Errorf("read Tekton's version: %w", err)
	}
	version := info.Data["version"]
	if version == "" || version == "devel" {
		return "", fmt.Errorf("ConfigMap tekton-pipelines/pipelines-info has version %q; set it to Tekton's release or commit", version)
	}
	return version, nil
}

// collection returns the API version of a kind, and the path of its objects in the namespace.
func (c *cluster) collection(kind string) (apiVersion, path string) {
	prefix, apiVersion := "/apis/", "tekton.dev/v1"
	if kind == "Pod" {
		prefix, apiVersion = "/api/", "v1"
	}
	return apiVersion, prefix + apiVersion + "/namespaces/" + c.namespace + "/" + strings.ToLower(kind) + "s"
}

// A side is one of the compared setups, such as bare pods or Tekton, with the cluster that it runs on.
type side struct {
	*cluster

	name   string
	builds int    // how many the scale workload starts
	labels object // for the objects that it creates
}

func (s side) create(ctx context.Context, kind, name string, spec object) error {
	apiVersion, path := s.collection(kind)
	metadata := object{"name": name, "labels": s.labels}
	if (s.name == prestart || s.name == baseline) && kind == crds.KindPipelineRun {
		metadata["annotations"] = object{crds.AnnotationPrestart: crds.PrestartSharedFiles}
	}
	body, err := json.Marshal(object{"apiVersion": apiVersion, "kind": kind, "metadata": metadata, "spec": spec})
	if err != nil {
		return err
	}
	return s.Tekton.Post().AbsPath(path).Body(body).Do(ctx).Error()
}

// run creates a pod or run, and returns its status when it has succeeded.
func (s side) run(ctx context.Context, kind, name string, spec object) (status, error) {
	if err := s.create(ctx, kind, name, spec); err != nil {
		return status{}, err
	}
	return s.await(ctx, kind, name, status.succeeded)
}

// await watches a pod or run until done returns true or an error. Polling would add to the measured time.
func (c *cluster) await(ctx context.Context, kind, name string, done func(status) (bool, error)) (status, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	_, path := c.collection(kind)
	stream, err := c.Tekton.Get().AbsPath(path).Param("watch", "1").Param("resourceVersion", "0").Param("fieldSelector", "metadata.name="+name).Stream(ctx)
	if err != nil {
		return status{}, err
	}
	defer stream.Close()
	for events := json.NewDecoder(stream); ; {
		var event struct {
			Object struct {
				Status status `json:"status"`
			} `json:"object"`
		}
		if err := events.Decode(&event); err != nil { //nolint:musttag // RunStatus is only decoded, which ignores the case of field names
			return status{}, fmt.Errorf("watch %s %s: %w", kind, name, err)
		}
		if ok, err := done(event.Object.Status); ok || err != nil {
			return event.Object.Status, err
		}
	}
}

// A status has the fields that the benchmark reads from runs and pods.
type status struct {
	testcluster.RunStatus

	Phase             corev1.PodPhase          `json:"phase"`
	ContainerStatuses []corev1.ContainerStatus `json:"containerStatuses"`
}

// succeeded reports whether the pod or run has succeeded, and returns an error if it has failed.
func (s status) succeeded() (bool, error) {
	switch condition := s.Succeeded(); {
	case s.Phase == corev1.PodFailed:
		return false, errors.New("the pod failed")
	case condition.Status == "False":
		return false, fmt.Errorf("the run failed: %s", condition)
	default:
		return condition.Status == "True" || s.Phase == corev1.PodSucceeded, nil
	}
}

// exited reports whether a pod's only container has exited successfully. This is visible up to a second before the pod's phase becomes Succeeded.
func (s status) exited() (bool, error) {
	if state := s.terminated(); state != nil && state.ExitCode == 0 {
		return true, nil
	}
	return s.succeeded()
}

// terminated returns the final state of a pod's only container, or nil if it has none yet.
func (s status) terminated() *corev1.ContainerStateTerminated {
	if len(s.ContainerStatuses) != 1 {
		return nil
	}
	return s.ContainerStatuses[0].State.Terminated
}
