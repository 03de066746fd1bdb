package peer

import (
	"encoding/json"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// TaskRun wraps crds.TaskRun as a runtime.Object for client-go.
type TaskRun struct {
	crds.TaskRun
}

// TaskRunList is a list of TaskRuns.
type TaskRunList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`

	Items []TaskRun `json:"items"`
}

// PipelineRun wraps crds.PipelineRun as a runtime.Object for client-go.
type PipelineRun struct {
	crds.PipelineRun
}

// PipelineRunList is a list of PipelineRuns.
type PipelineRunList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`

	Items []PipelineRun `json:"items"`
}

//go:generate go run ./gencopy

// DeepCopy returns a copy that shares no mutable data with r.
func (r *TaskRun) DeepCopy() *TaskRun {
	c := *r
	deepenTaskRun(&r.TaskRun, &c.TaskRun)
	return &c
}

// DeepCopyObject implements runtime.Object.
func (r *TaskRun) DeepCopyObject() runtime.Object { return r.DeepCopy() }

// DeepCopyObject implements runtime.Object.
func (l *TaskRunList) DeepCopyObject() runtime.Object { return copied(l) }

// DeepCopyObject implements runtime.Object.
func (r *PipelineRun) DeepCopyObject() runtime.Object { return copied(r) }

// DeepCopyObject implements runtime.Object.
func (l *PipelineRunList) DeepCopyObject() runtime.Object { return copied(l) }

// copied is slow, but no benchmark calls it.
func copied[T any](o *T) *T {
	raw, err := json.Marshal(o)
	if err != nil {
		panic(err) // an object decoded from JSON can always be encoded
	}
	c := new(T)
	if err := json.Unmarshal(raw, c); err != nil {
		panic(err)
	}
	return c
}

// RunClient returns a REST client for tekton.dev/v1, configured like Tekton's generated client.
func RunClient(url string) (rest.Interface, error) {
	group := schema.GroupVersion{Group: crds.Group, Version: crds.Version}
	types := runtime.NewScheme()
	types.AddKnownTypeWithName(group.WithKind(crds.KindTaskRun), &TaskRun{})
	types.AddKnownTypeWithName(group.WithKind(crds.KindTaskRun+"List"), &TaskRunList{})
	types.AddKnownTypeWithName(group.WithKind(crds.KindPipelineRun), &PipelineRun{})
	types.AddKnownTypeWithName(group.WithKind(crds.KindPipelineRun+"List"), &PipelineRunList{})
	metav1.AddToGroupVersion(types, group)
	cfg := &rest.Config{Host: url, QPS: -1, APIPath: "/apis"}
	cfg.Insecure = strings.HasPrefix(url, "https:") // the benchmark server has a self-signed certificate
	cfg.GroupVersion = &group
	cfg.NegotiatedSerializer = serializer.NewCodecFactory(types).WithoutConversion()
	client, err := rest.RESTClientFor(cfg)
	if err != nil {
		return nil, fmt.Errorf("client-go's client: %w", err)
	}
	return client, nil
}
