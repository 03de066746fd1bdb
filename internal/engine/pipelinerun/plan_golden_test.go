package pipelinerun

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/test/util/golden"
)

// Each YAML file holds a PipelineRun, its definitions and a series of events (kind Moment). The golden file records the
// plans, created objects and status changes after each event. The planner keeps no state between events.
func TestPlannedActionsMatchGoldenFiles(t *testing.T) {
	golden.Run(t, "testdata/plans", recordPlans)
}

// A planMoment describes the events that happen at one point in a golden-file test.
type planMoment struct {
	Kind string `json:"kind"`
	At   string `json:"at"` // time since the run was created
	Say  string `json:"say"`

	End    map[string]ending `json:"end,omitempty"`    // children that complete, by name
	Delete []string          `json:"delete,omitempty"` // children that a user deletes
	Forget []string          `json:"forget,omitempty"` // children to drop from the status, as if the controller crashed before recording them
	Run    map[string]any    `json:"run,omitempty"`    // a user's merge patch
	Answer *answer           `json:"answer,omitempty"` // the resolver's response
	Refuse map[string]string `json:"refuse,omitempty"` // error messages for create requests, by object name
}

type answer struct {
	Pipeline string `json:"pipeline,omitempty"` // the resolved Pipeline's YAML
	Failure  string `json:"failure,omitempty"`  // the error message if resolution fails
}

type ending struct {
	Reason  string                     `json:"reason"`
	Results map[string]crds.ParamValue `json:"results,omitempty"`
}

// planConfig is the optional Config document at the start of a test file.
type planConfig struct {
	Kind           string          `json:"kind"`
	DefaultTimeout metav1.Duration `json:"defaultTimeout,omitzero"`
	MaxMatrix      int             `json:"maxMatrix,omitempty"`
	CEL            bool            `json:"cel,omitempty"`
	Alpha          bool            `json:"alpha,omitempty"`
	ParamEnum      bool            `json:"paramEnum,omitempty"`
	Resolvers      []string        `json:"resolvers,omitempty"`
	Namespace      string          `json:"namespace,omitempty"`
}

type planRecorder struct {
	*world

	out      bytes.Buffer
	recorded bool
}

func recordPlans(t *testing.T, file string) string {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	s := &planRecorder{}
	var config planConfig
	var pipeline *crds.Pipeline
	tasks := map[string]*crds.TaskSpec{}
	for document := range strings.SplitSeq(string(raw), "\n---\n") {
		var kind metav1.TypeMeta
		if err := yaml.Unmarshal([]byte(document), &kind); err != nil {
			t.Fatal(err)
		}
		switch kind.Kind {
		case "Config":
			readDocument(t, document, &config)
		case crds.KindTask:
			task := &crds.Task{}
			readDocument(t, document, task)
			tasks[task.Name] = &task.Spec
		case crds.KindPipeline:
			pipeline = &crds.Pipeline{}
			readDocument(t, document, pipeline)
		case crds.KindPipelineRun:
			run := &crds.PipelineRun{}
			readDocument(t, document, run)
			s.world = newWorld(t, run)
			s.tasks, s.pipeline = tasks, pipeline
			s.config = Config{Namespace: config.Namespace, DefaultTimeout: config.DefaultTimeout.Duration,
				MaxMatrix: config.MaxMatrix, CEL: config.CEL, Alpha: config.Alpha, ParamEnum: config.ParamEnum,
				Resolver: func(name string) bool { return slices.Contains(config.Resolvers, name) }}
		case "Moment":
			s.begin()
			var m planMoment
			readDocument(t, document, &m)
			s.applyMoment(m)
		default:
			t.Fatalf("%s: kind %q", file, kind.Kind)
		}
	}
	s.begin()
	return s.out.String()
}

func readDocument(t *testing.T, document string, into any) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(document), into); err != nil {
		t.Fatalf("%v in\n%s", err, document)
	}
}

func (s *planRecorder) begin() {
	if !s.recorded {
		s.recorded = true
		s.record("0s", "the run is created")
	}
}

func (s *planRecorder) applyMoment(m planMoment) {
	at, err := time.ParseDuration(m.At)
	if err != nil {
		s.t.Fatalf("moment %q: %v", m.Say, err)
	}
	s.now = s.start.Add(at)
	for _, name := range slices.Sorted(maps.Keys(m.End)) {
		var results []crds.TaskRunResult
		for _, result := range slices.Sorted(maps.Keys(m.End[name].Results)) {
			results = append(results, crds.TaskRunResult{Name: result, Value: m.End[name].Results[result]})
		}
		s.end(name, m.End[name].Reason, results...)
	}
	for _, name := range m.Delete {
		s.deleteChild(name)
	}
	s.run.Status.ChildReferences = slices.DeleteFunc(s.run.Status.ChildReferences,
		func(r crds.ChildStatusReference) bool { return slices.Contains(m.Forget, r.Name) })
	if m.Answer != nil {
		s.resolve(*m.Answer)
	}
	if m.Run != nil {
		s.patch(m.Run)
	}
	for name, message := range m.Refuse {
		s.createErr[name] = apierrors.NewForbidden(schema.GroupResource{Group: crds.Group, Resource: crds.ResourceTaskRuns}, name, fmt.Errorf("%s", message))
		if message == "" {
			delete(s.createErr, name)
		}
		if rest, bad := strings.CutPrefix(message, "bad: "); bad {
			s.createErr[name] = apierrors.NewBadRequest(rest)
		}
	}
	s.record(m.At, m.Say)
}

func (s *planRecorder) resolve(a answer) {
	condition := crds.Condition{Type: crds.ConditionSucceeded, Status: "True"}
	if a.Failure != "" {
		condition.Status, condition.Reason, condition.Message = "False", "ResolutionFailed", a.Failure
	}
	s.request.Status.Conditions.Set(condition, s.now)
	s.request.Status.Data = base64.StdEncoding.EncodeToString([]byte(a.Pipeline))
	s.request.Status.RefSource = &crds.RefSource{URI: "git+https://example.dev/repository", EntryPoint: "pipeline.yaml"}
}

func (s *planRecorder) patch(change map[string]any) {
	raw := must(jsonpatch.MergePatch([]byte(text(s.run)), []byte(text(change))))
	s.run = &crds.PipelineRun{}
	mustSucceed(json.Unmarshal(raw, s.run))
}

func (s *planRecorder) record(at, say string) {
	fmt.Fprintf(&s.out, "%s after its creation: %s\n", at, say)
	before := len(s.created)
	status := s.run.Status
	for _, p := range s.reconcile() {
		fmt.Fprintf(&s.out, "plan: %s\n", p)
	}
	for _, name := range s.created[before:] {
		s.out.WriteString("-> created\n" + indented(s.createdObject(name)))
	}
	s.recordStatus(status)
	s.out.WriteString("\n")
}

// recordStatus prints the changed status fields. It omits the condition, which the printed plan already shows.
func (s *planRecorder) recordStatus(before crds.PipelineRunStatus) {
	after := *clone(&s.run.Status)
	after.PipelineSpec, after.ObservedGeneration, after.Conditions = nil, 0, nil
	delete(after.Annotations, crds.StatusSubstituted)
	delete(after.Annotations, crds.StatusCodeOrigin) // the same in every plan; see testdata/pull-requests/origin.txt
	after.ChildReferences = slices.DeleteFunc(after.ChildReferences, func(ref crds.ChildStatusReference) bool {
		return slices.ContainsFunc(before.ChildReferences, func(old crds.ChildStatusReference) bool { return old.Name == ref.Name })
	})
	after.SkippedTasks = slices.DeleteFunc(after.SkippedTasks, func(skip crds.SkippedTask) bool {
		return slices.ContainsFunc(before.SkippedTasks, func(old crds.SkippedTask) bool { return text(old) == text(skip) })
	})
	if before.StartTime != nil {
		after.StartTime = nil
	}
	if before.FinallyStartTime != nil {
		after.FinallyStartTime = nil
	}
	if before.CompletionTime == nil || after.CompletionTime == nil {
		if recorded := text(after); recorded != "{}" {
			s.out.WriteString("-> new in the status\n" + indented(after))
		}
	}
}

// createdObject returns a copy of a child without the fields that are the same in every child.
func (s *planRecorder) createdObject(name string) any {
	if run, ok := s.taskRuns[name]; ok {
		run = clone(run)
		if run.Spec.Timeout.Duration == time.Hour {
			run.Spec.Timeout = nil
		}
		s.strip(&run.ObjectMeta)
		return run
	}
	if run, ok := s.pipelines[name]; ok {
		run = clone(run)
		s.strip(&run.ObjectMeta)
		return run
	}
	run := clone(s.customs[name])
	s.strip(&run.ObjectMeta)
	return run
}

func (s *planRecorder) strip(meta *metav1.ObjectMeta) {
	meta.OwnerReferences, meta.Namespace = nil, ""
	for _, usual := range []string{crds.LabelPipeline, crds.LabelPipelineRun, "tekton.dev/pipelineRunUID",
		crds.LabelPipelineTask, defaulting.LabelManagedBy} {
		delete(meta.Labels, usual)
	}
	if meta.Labels["tekton.dev/memberOf"] == "tasks" {
		delete(meta.Labels, "tekton.dev/memberOf")
	}
}

func indented(value any) string {
	raw := must(yaml.Marshal(value))
	return "   " + strings.ReplaceAll(strings.TrimSuffix(string(raw), "\n"), "\n", "\n   ") + "\n"
}
