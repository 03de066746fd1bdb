package testcluster

import (
	"context"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// A Run holds the fields that tests read from a TaskRun, a PipelineRun or a CustomRun.
type Run struct {
	metav1.PartialObjectMetadata

	Spec   struct{ Params []json.RawMessage }
	Status RunStatus
}

// A RunStatus is the status of a run. It omits status.taskSpec and status.pipelineSpec, which are large and slow to decode.
type RunStatus struct {
	Conditions    []Condition
	PodName       string
	Steps         []crds.StepState
	Sidecars      []struct{}
	RetriesStatus []struct{}
	SkippedTasks  []struct{ Name, Reason string }
	Artifacts     json.RawMessage
	Results       []struct {
		Name  string
		Value json.RawMessage
	}
}

// A Condition is an entry of status.conditions.
type Condition struct{ Type, Status, Reason, Message string }

func (c Condition) String() string {
	if c.Type == "" {
		return "no condition"
	}
	return fmt.Sprintf("%s=%s %s: %s", c.Type, c.Status, c.Reason, c.Message)
}

// Succeeded returns the run's Succeeded condition. If there is none yet, it returns a Condition with only the Status "Unknown".
func (s RunStatus) Succeeded() Condition {
	for _, c := range s.Conditions {
		if c.Type == "Succeeded" {
			return c
		}
	}
	return Condition{Status: "Unknown"}
}

// Done reports whether the run has succeeded or failed.
func (s RunStatus) Done() bool { return s.Succeeded().Status != "Unknown" }

// Result returns the value of a string result, or "" if the run has no such result.
func (s RunStatus) Result(name string) (value string) {
	for _, r := range s.Results {
		if r.Name == name && json.Unmarshal(r.Value, &value) == nil {
			break
		}
	}
	return value
}

// Get reads an object as JSON, and decodes it into a T such as [Run].
func Get[T any](ctx context.Context, client rest.Interface, namespace, resource, name string) (object T, err error) {
	if err := decode(client.Get().Namespace(namespace).Resource(resource).Name(name).Do(ctx), &object); err != nil {
		return object, fmt.Errorf("get %s %s/%s: %w", resource, namespace, name, err)
	}
	return object, nil
}

// List is like [Get] for all objects of a resource in a namespace. It reads them in pages.
func List[T any](ctx context.Context, client rest.Interface, namespace, resource string) (all []T, err error) {
	for next := ""; ; {
		var page struct {
			Metadata metav1.ListMeta `json:"metadata"`
			Items    []T             `json:"items"`
		}
		if err := decode(client.Get().Namespace(namespace).Resource(resource).Param("limit", "500").Param("continue", next).Do(ctx), &page); err != nil {
			return nil, fmt.Errorf("list %s in %s: %w", resource, namespace, err)
		}
		all = append(all, page.Items...)
		if next = page.Metadata.Continue; next == "" {
			return all, nil
		}
	}
}

func decode(response rest.Result, into any) error {
	raw, err := response.Raw()
	if err != nil {
		return response.Error() // unlike err, this has the API server's message
	}
	return json.Unmarshal(raw, into)
}
