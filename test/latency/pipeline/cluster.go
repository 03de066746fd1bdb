package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// An object is a JSON object.
type object = map[string]any

// A cluster is a connection to a local test cluster, with a fresh namespace for the benchmark's runs.
type cluster struct {
	client    rest.Interface
	state     string // the devcluster's state directory
	version   string // the Kubernetes version, such as 1.34
	namespace string
	hasCI     bool // true once the Pipeline "ci", used to measure etcd writes, has been created
}

func connect(ctx context.Context, kubeconfig string) (*cluster, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	config.QPS, config.NegotiatedSerializer = -1, scheme.Codecs.WithoutConversion()
	config.WarningHandler = rest.NoWarnings{}
	client, err := rest.UnversionedRESTClientFor(config)
	if err != nil {
		return nil, err
	}
	raw, err := client.Get().AbsPath("/version").DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", kubeconfig, err)
	}
	var server version.Info
	if err := json.Unmarshal(raw, &server); err != nil {
		return nil, err
	}
	c := &cluster{client: client, state: filepath.Dir(kubeconfig), version: server.Major + "." + server.Minor,
		namespace: fmt.Sprint("race-", time.Now().Unix())}
	body := fmt.Appendf(nil, `{"metadata": {"name": %q}}`, c.namespace)
	if err := client.Post().AbsPath("/api/v1/namespaces").Body(body).Do(ctx).Error(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for client.Get().AbsPath("/api/v1/namespaces", c.namespace, "serviceaccounts/default").Do(ctx).Error() != nil {
		if err := pause(ctx, 100*time.Millisecond); err != nil {
			return nil, fmt.Errorf("wait for the default ServiceAccount: %w", err)
		}
	}
	return c, nil
}

// tektonVersion returns the version that Tekton's installation reports, or "" if Tekton is not measured.
func tektonVersion(ctx context.Context, sides []side) (string, error) {
	i := slices.IndexFunc(sides, func(s side) bool { return s.name == tekton })
	if i < 0 {
		return "", nil
	}
	var info corev1.ConfigMap
	if err := sides[i].client.Get().AbsPath("/api/v1/namespaces/tekton-pipelines/configmaps/pipelines-info").Do(ctx).Into(&info); err != nil {
		return "", fmt.Errorf("read Tekton's version: %w", err)
	}
	release := info.Data["version"]
	if release == "" || release == "devel" {
		return "", fmt.Errorf("ConfigMap tekton-pipelines/pipelines-info has version %q; set it to Tekton's release or commit", release)
	}
	return release, nil
}

// collection returns the API version of a kind, and the path of its objects in the namespace.
func (c *cluster) collection(kind string) (apiVersion, path string) {
	prefix, apiVersion := "/apis/", "tekton.dev/v1"
	if kind == "Pod" {
		prefix, apiVersion = "/api/", "v1"
	}
	return apiVersion, prefix + apiVersion + "/namespaces/" + c.namespace + "/" + strings.ToLower(kind) + "s"
}

func (s side) create(ctx context.Context, kind, name string, spec object) error {
	apiVersion, path := s.collection(kind)
	metadata := object{"name": name}
	if s.name == prestart && kind == "PipelineRun" {
		metadata["annotations"] = object{"millrace.dev/prestart": "true"}
	}
	body, err := json.Marshal(object{"apiVersion": apiVersion, "kind": kind, "metadata": metadata, "spec": spec})
	if err != nil {
		return err
	}
	return s.client.Post().AbsPath(path).Body(body).Do(ctx).Error()
}

// A status has the fields that the benchmark reads from pods and runs.
type status struct {
	Phase             corev1.PodPhase          `json:"phase"`
	ContainerStatuses []corev1.ContainerStatus `json:"containerStatuses"`
	Conditions        []metav1.Condition       `json:"conditions"`
	Results           []struct {
		Value string `json:"value"`
	} `json:"results"`
}

// succeeded reports whether the pod or run has succeeded, and returns an error if it has failed.
func (s status) succeeded() (bool, error) {
	if s.Phase == corev1.PodFailed {
		return false, errors.New("the pod failed")
	}
	for _, c := range s.Conditions {
		if c.Type == "Succeeded" && c.Status == metav1.ConditionFalse {
			return false, fmt.Errorf("the run failed: %s: %s", c.Reason, c.Message)
		} else if c.Type == "Succeeded" {
			return c.Status == metav1.ConditionTrue, nil
		}
	}
	return s.Phase == corev1.PodSucceeded, nil
}

// result returns a run's only result, or a pod's termination message.
func (s status) result() string {
	if len(s.Results) == 1 {
		return s.Results[0].Value
	}
	if len(s.ContainerStatuses) == 1 && s.ContainerStatuses[0].State.Terminated != nil {
		return s.ContainerStatuses[0].State.Terminated.Message
	}
	return ""
}

// run creates a pod or run, and returns its status when it has succeeded.
func (s side) run(ctx context.Context, kind, name string, spec object) (status, error) {
	if err := s.create(ctx, kind, name, spec); err != nil {
		return status{}, err
	}
	return s.await(ctx, kind, name)
}

func (c *cluster) await(ctx context.Context, kind, name string) (status, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	_, path := c.collection(kind)
	stream, err := c.client.Get().AbsPath(path).Param("watch", "1").Param("resourceVersion", "0").
		Param("fieldSelector", "metadata.name="+name).Stream(ctx)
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
		if err := events.Decode(&event); err != nil {
			return status{}, fmt.Errorf("watch %s %s: %w", kind, name, err)
		}
		if done, err := event.Object.Status.succeeded(); done || err != nil {
			return event.Object.Status, err
		}
	}
}
