//go:build e2e

package e2efaults

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation"
)

// A workload creates runs while a fault is active, and then checks their outcomes.
type workload struct {
	begin func(*testEnv) // creates the runs, and must return without waiting for them to complete
	end   func(*testEnv)
}

// singleRun returns a workload of one TaskRun that must succeed.
func singleRun(spec string) workload {
	return workload{
		begin: func(s *testEnv) { s.t.Helper(); s.create("a", spec) },
		end:   func(s *testEnv) { s.t.Helper(); s.succeeds("a") },
	}
}

// singleRunOfTask returns a workload that creates a Task and one TaskRun that refers to it.
func singleRunOfTask() workload {
	of := singleRun(fromTask)
	return workload{begin: func(s *testEnv) { s.t.Helper(); s.createTask(); of.begin(s) }, end: of.end}
}

// fromActions returns a workload that replays a simulation's user actions in one namespace, with their original timing.
func fromActions(all []simulation.UserAction) workload {
	var done chan error
	return workload{
		begin: func(s *testEnv) {
			done = make(chan error, 1)
			s.parts.Go(func() {
				err := s.doAll(all)
				if done <- err; err != nil && s.ctx.Err() == nil {
					s.t.Error(err)
					s.stop() // abort the scenario instead of waiting for a timeout
				}
			})
		},
		end: func(s *testEnv) {
			s.t.Helper()
			s.must(<-done)
			for _, d := range all {
				if d.Verb == "create" && d.Expect.Reason != "" {
					s.checkOutcome(d, slices.ContainsFunc(all, func(o simulation.UserAction) bool {
						return o.Verb != "create" && o.Resource == d.Resource && o.Name == d.Name
					}))
				}
			}
		},
	}
}

func (s *testEnv) doAll(all []simulation.UserAction) error {
	from := time.Now()
	for _, d := range all {
		s.sleep(time.Until(from.Add(d.At)))
		if s.ctx.Err() != nil {
			return s.ctx.Err()
		}
		if err := s.do(d); err != nil {
			return fmt.Errorf("user: %s %s %s: %w", d.Verb, d.Resource, d.Name, err)
		}
	}
	return nil
}

// do performs one user action in the scenario's namespace.
func (s *testEnv) do(d simulation.UserAction) error {
	client, path := s.cluster.tekton, s.path(d.Resource)
	switch d.Verb {
	case "create":
		body, err := s.forCluster(d.Body)
		if err != nil {
			return err
		}
		s.created[d.Name] = time.Now()
		return client.Post().AbsPath(path).Body(body).Do(s.ctx).Error()
	case "update":
		body, err := s.forCluster(d.Body)
		if err != nil {
			return err
		}
		return client.Patch(types.MergePatchType).AbsPath(path, d.Name).Body(body).Do(s.ctx).Error()
	case "patch":
		return client.Patch(types.MergePatchType).AbsPath(path, d.Name).Body(d.Body).Do(s.ctx).Error()
	case "delete":
		return client.Delete().AbsPath(path, d.Name).Do(s.ctx).Error()
	default:
		return fmt.Errorf("unsupported verb %s", d.Verb)
	}
}

// path returns the API path of a resource in the scenario's namespace.
func (s *testEnv) path(resource string) string {
	group := "apis/" + crds.Group + "/v1"
	switch resource {
	case "pods", "persistentvolumeclaims", "serviceaccounts":
		group = "api/v1"
	case "stepactions":
		group = "apis/" + crds.Group + "/v1beta1"
	}
	return fmt.Sprintf("/%s/namespaces/%s/%s", group, s.ns, resource)
}

// forCluster adapts an object from the simulation to the real cluster. It removes server-set fields, makes the
// steps run in a shell, and assigns runs to this scenario's controller.
func (s *testEnv) forCluster(object []byte) ([]byte, error) {
	var o map[string]any
	if err := json.Unmarshal(object, &o); err != nil {
		return nil, err
	}
	delete(o, "status")
	meta, _ := o["metadata"].(map[string]any)
	o["metadata"] = map[string]any{"name": meta["name"], "namespace": s.ns, "labels": meta["labels"]}
	spec, _ := o["spec"].(map[string]any)
	if o["kind"] == "TaskRun" || o["kind"] == "PipelineRun" {
		spec["managedBy"] = s.ns
	}
	rewriteSteps(spec, meta["name"])
	return json.Marshal(o)
}

//go:embed testdata/words.sh
var stepInterpreter string

// rewriteSteps makes the simulator's steps runnable in real containers, by replacing their fake command "sim" with a shell
// script. The script receives the name of the step or StepAction as $0.
func rewriteSteps(v, of any) {
	switch v := v.(type) {
	case map[string]any:
		if name, ok := v["name"]; ok {
			of = name
		}
		if command, ok := v["command"].([]any); ok && len(command) == 1 && command[0] == "sim" {
			v["command"] = []any{"sh", "-c", stepInterpreter, of}
		}
		for _, inner := range v {
			rewriteSteps(inner, of)
		}
	case []any:
		for _, inner := range v {
			rewriteSteps(inner, of)
		}
	}
}

// checkOutcome waits for a run to complete, and checks that its condition reason matches the simulation's. It skips that
// check if the workload edited or deleted the run.
func (s *testEnv) checkOutcome(d simulation.UserAction, changed bool) {
	s.t.Helper()
	var got struct {
		metav1.ObjectMeta `json:"metadata"`
		Status            struct{ Conditions crds.Conditions }
	}
	ended := false
	s.within(waitLimit, d.Resource+" "+d.Name+" to end", func() bool {
		raw, err := s.cluster.tekton.Get().Namespace(s.ns).Resource(d.Resource).Name(d.Name).Do(s.ctx).Raw()
		if err != nil || json.Unmarshal(raw, &got) != nil {
			return changed && err != nil && strings.Contains(err.Error(), "not found")
		}
		c, _ := got.Status.Conditions.Get(crds.ConditionSucceeded)
		ended = c.Status == "True" || c.Status == "False"
		return ended
	})
	if changed {
		return
	}
	if c, _ := got.Status.Conditions.Get(crds.ConditionSucceeded); c.Reason != d.Expect.Reason {
		s.fatalf("%s %s ended with %s (%s), and ends with %s in the simulation (I16)", d.Resource, d.Name, c.Reason, c.Message, d.Expect.Reason)
	}
	if d.Resource == crds.ResourceTaskRuns {
		s.podCounts[d.Name] = max(1, d.Expect.Attempts)
		return
	}
	s.checkChildren(d)
}

// checkChildren checks that each task of a PipelineRun has the expected number of TaskRuns (invariant I3).
func (s *testEnv) checkChildren(d simulation.UserAction) {
	s.t.Helper()
	var list struct{ Items []crds.TaskRun }
	s.must(s.list(&list))
	made := map[string]int{}
	for _, run := range list.Items {
		if run.Labels["tekton.dev/pipelineRun"] == d.Name {
			made[run.Labels["tekton.dev/pipelineTask"]]++
		}
	}
	if got, want := fmt.Sprint(made), fmt.Sprint(d.Expect.Runs); got != want {
		s.fatalf("%s has TaskRuns by task %s, want %s (I3)", d.Name, got, want)
	}
}
