package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/modelcluster"
)

// A model is a simulated cluster with a running Millrace controller, used to record PipelineRuns without a real cluster.
type model struct {
	*modelcluster.Cluster

	ended <-chan error // receives the controller's exit error
}

// newModel starts the simulated cluster and the controller. Both stop when ctx is cancelled.
func newModel(ctx context.Context, program string) (*model, error) {
	cluster, err := modelcluster.Start(ctx)
	if err != nil {
		return nil, err
	}
	ended, err := cluster.Program(ctx, program, "--bind-address=127.0.0.1:0", "--webhook-bind-address=", "--debug-bind-address=", "--leader-elect=false",
		"--entrypoint-image=registry.example.com/millrace")
	return &model{cluster, ended}, err
}

func (m *model) connect() (rest.Interface, error) {
	return rest.UnversionedRESTClientFor(&rest.Config{Host: m.Host, QPS: -1,
		NegotiatedSerializer: scheme.Codecs.WithoutConversion()})
}

// play applies each file in two namespaces, and waits until all PipelineRuns complete.
func (m *model) play(ctx context.Context, files []string) error {
	for _, again := range []string{"", "-2"} {
		for _, file := range files {
			namespace := "ci-" + strings.TrimSuffix(filepath.Base(file), ".yaml") + again
			if err := m.apply(namespace, file); err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for ticker := time.NewTicker(time.Second); ; {
		select {
		case <-ticker.C:
			if left := m.running(); left == 0 {
				return nil
			}
		case err := <-m.ended:
			return errors.Join(errors.New("the controller exited before the PipelineRuns completed"), err)
		case <-ctx.Done():
			return fmt.Errorf("%d PipelineRuns did not complete: %w", m.running(), ctx.Err())
		}
	}
}

func (m *model) running() (n int) {
	for _, o := range m.Server.Objects(crds.ResourcePipelineRuns) {
		if apiserver.As[crds.PipelineRun](o).Status.CompletionTime == nil {
			n++
		}
	}
	return n
}

// apply creates the objects in a file. It sets their defaults, because the simulated cluster calls no webhook.
func (m *model) apply(namespace, file string) error {
	user := m.Server.Actor("people")
	account := &corev1.ServiceAccount{Namespace: namespace, Name: "default"}
	if _, err := user.Create("serviceaccounts", account); err != nil {
		return err
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	for objects := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096); ; {
		var raw json.RawMessage
		if err := objects.Decode(&raw); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		resource, object, err := withDefaults(raw, namespace)
		if err != nil {
			return err
		}
		if _, err := user.Create(resource, object); err != nil {
			return err
		}
	}
}

// withDefaults decodes an object, sets its namespace and defaults, and returns it with its resource name.
func withDefaults(raw []byte, namespace string) (resource string, object any, err error) {
	var of metav1.TypeMeta
	if err := json.Unmarshal(raw, &of); err != nil {
		return "", nil, err
	}
	d := defaulting.Defaults{}
	switch of.Kind {
	case crds.KindTask:
		object, err = decoded(raw, namespace, &crds.Task{}, d.Task)
		return crds.ResourceTasks, object, err
	case crds.KindPipeline:
		object, err = decoded(raw, namespace, &crds.Pipeline{}, d.Pipeline)
		return crds.ResourcePipelines, object, err
	case crds.KindPipelineRun:
		object, err = decoded(raw, namespace, &crds.PipelineRun{}, d.PipelineRun)
		return crds.ResourcePipelineRuns, object, err
	default:
		return "", nil, fmt.Errorf("unsupported kind %s; use Task, Pipeline or PipelineRun", of.Kind)
	}
}

func decoded[O interface{ SetNamespace(string) }](raw []byte, namespace string, o O, fill func(O)) (O, error) {
	err := json.Unmarshal(raw, o)
	o.SetNamespace(namespace)
	fill(o)
	return o, err
}
