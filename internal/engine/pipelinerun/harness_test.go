package pipelinerun

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/api/validation"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/resolution"
	"millrace/test/util/reconciletest"
	"millrace/test/util/transcript"
)

func TestTranscripts(t *testing.T) {
	transcript.Run(t, "testdata/*/*.txt", func(t *testing.T) transcript.Player {
		t.Helper()
		h := newHarness(t)
		h.checksPlanner = true
		return h.Play
	})
}

// A harness connects a Reconciler to an in-memory cluster. Its commands are in commands_test.go.
type harness struct {
	*reconciletest.Cluster

	tb         testing.TB
	caches     Caches
	accounts   indexer.Reader[corev1.ServiceAccount]
	settings   settings
	remotes    map[string]remote
	prestarter fakePrestarter

	checksPlanner bool  // see checkPlannerIsPure
	pass          *Pass // of the current reconcile, if checksPlanner is set and the reconcile has called the features
}

// settings is the input of the command "config".
type settings struct {
	Config

	DefaultTimeout    metav1.Duration // replaces the field of Config, so that it can be written as "2h"
	ExternalResolvers []string        // the resolvers that are called through a ResolutionRequest
	TrustedKey        string          // if set, a remote definition must have this value in its annotation "signature"
	DeletedManifest   string          // a digest that the workspace registry no longer has
	OnlyWarn          bool            // accept a remote definition even if its signature does not match TrustedKey
	WithoutPins       bool            // behave like an earlier release, which did not store (pin) resolved definitions in ResolutionRequests
	SharedPins        bool            // share pins between runs, as the controller does
}

// runKey is the key of the run that runOfTasks returns.
var runKey = reconciletest.Key("run")

// runOfTasks returns the YAML of a PipelineRun. tasks is the indented list under spec.pipelineSpec.tasks.
func runOfTasks(annotations, tasks string) string {
	return "kind: PipelineRun\nmetadata: {name: run, annotations: {" + annotations + "}}\nspec:\n  pipelineSpec:\n    tasks:\n" + tasks
}

// newHarness returns a harness whose cluster has the objects in the YAML documents.
func newHarness(tb testing.TB, documents ...string) *harness {
	tb.Helper()
	h := &harness{tb: tb, settings: settings{Config: Config{Alpha: true}}, remotes: map[string]remote{}}
	h.Cluster = reconciletest.New(tb, crds.KindPipelineRun, h.newReconciler)
	h.Detail = describePatch
	h.addCaches()
	h.addCommands()
	for _, document := range documents {
		h.Do("apply\n" + document)
	}
	return h
}

func (h *harness) addCaches() {
	pipelineRuns := h.NewCache(crds.KindPipelineRun, InnerFacets().List()...)
	taskRuns := h.NewCache(crds.KindTaskRun, TaskRunFacets().List()...)
	customRuns := h.NewCache(crds.KindCustomRun, TaskRunFacets().List()...)
	h.caches = Caches{
		PipelineRun: reportDecodes[crds.PipelineRun](h, "pipelinerun", pipelineRuns),
		TaskRun:     reportDecodes[crds.TaskRun](h, "taskrun", taskRuns),
		CustomRun:   reportDecodes[crds.CustomRun](h, "customrun", customRuns),
		Head:        indexer.Read[Head](pipelineRuns).Get,
		Known:       pipelineRuns.Known,
		Pipeline:    indexer.Read[crds.Pipeline](h.NewCache(crds.KindPipeline)).Get,
		Task:        indexer.Read[crds.Task](h.NewCache(crds.KindTask)).Get,
		Children: []Children{
			TaskRunsOf(taskRuns, TaskRunFacets()), CustomRunsOf(customRuns, TaskRunFacets()), PipelineRunsOf(pipelineRuns, InnerFacets()),
		},
		PipelineRuns: pipelineRuns, TaskRuns: taskRuns, CustomRuns: customRuns,
	}
	h.accounts = indexer.Read[corev1.ServiceAccount](h.NewCache("ServiceAccount"))
}

func reportDecodes[T any](h *harness, kind string, cache *indexer.Indexer) func(types.NamespacedName) (T, bool, error) {
	get := indexer.Read[T](cache).Get
	return func(key types.NamespacedName) (T, bool, error) {
		h.Showf("decodes", "decode %s %s", kind, key.Name)
		return get(key)
	}
}

func (h *harness) newReconciler() reconciletest.Reconciler {
	client := NewAPIClient(reconciletest.TektonClient(h, "v1"), reconciletest.TektonClient(h, "v1beta1"), reconciletest.CoreClient(h))
	parts := Parts{
		Caches: h.caches, Client: client, Gate: h.Gate, Recorder: h,
		Resolution: resolution.Hooks{Fetch: h.fetch, Verify: h.verify},
		NamespaceDefaults: func(namespace, kind string) (map[string]string, []string, error) {
			return ReadNamespaceDefaults(h.accounts.Get, namespace, kind)
		},
		Settings: func(string, *Config) { h.pass = nil }, // each reconcile starts by reading the settings
		Trace: Trace{
			Planned: func(_ types.NamespacedName, p planner.Plan) {
				h.Showf("plans", "compute a plan")
				h.Showf("actions", "plan: %s", p)
				if h.pass != nil {
					h.checkPlannerIsPure(p)
				}
			},
			Done: func(d Done) {
				h.Showf("done", "report that %s, of the Pipeline %q, completed after %s: Succeeded=%s, reason %s",
					d.Key, d.Pipeline, d.Duration, d.Status, d.Reason)
			},
		},
	}
	if h.settings.WithoutPins {
		parts.Client = pinless{client}
	}
	if h.settings.SharedPins {
		parts.Resolution.SharedPins = resolution.NewSharedPins(client)
	}
	config := h.settings.Config
	config.DefaultTimeout = h.settings.DefaultTimeout.Duration
	config.Resolver = func(name string) bool { return slices.Contains(h.settings.ExternalResolvers, name) }
	return New(config, parts, h.features(nil))
}

// checkPlannerIsPure plans again for the same input. The planner must return the same plan, and must not change the input.
func (h *harness) checkPlannerIsPure(first planner.Plan) {
	config := h.pass.PlannerConfig()
	config.Check.Rules.IgnoreInvalidAnnotations = validation.InFlight(h.pass.Run)
	before := text(h.pass.Observation)
	if diff := cmp.Diff(text(first), text(planner.Next(h.pass.Observation, time.Now(), config))); diff != "" {
		h.tb.Errorf("the planner is not deterministic:\n%s", diff)
	}
	if diff := cmp.Diff(before, text(h.pass.Observation)); diff != "" {
		h.tb.Errorf("the planner has changed its input:\n%s", diff)
	}
}

// A pinless client neither stores nor finds pins. It leaves runs as the releases before pins did.
type pinless struct{ Client }

func isPin(name string) bool { return strings.HasPrefix(name, "pin-") }

func (c pinless) GetRequest(ctx context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error) {
	if isPin(key.Name) {
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: crds.ResourceResolutionRequests}, key.Name)
	}
	return c.Client.GetRequest(ctx, key)
}

func (c pinless) CreateRequest(ctx context.Context, request *crds.ResolutionRequest) error {
	if isPin(request.Name) {
		return nil
	}
	return c.Client.CreateRequest(ctx, request)
}

func (pinless) PatchRequestStatus(context.Context, *crds.ResolutionRequest) error { return nil }

// features returns all features. Concurrency groups are enforced only if groupCache is set.
func (h *harness) features(groupCache *indexer.Indexer) []Feature {
	lacks := func(_ context.Context, _ *crds.PipelineRun, digests []string) bool {
		return slices.Contains(digests, h.settings.DeletedManifest)
	}
	all := AllFeatures(FeatureParts{
		GroupCache: groupCache, GroupClient: reconciletest.TektonClient(h, "v1"), Prestart: &h.prestarter, RegistryLacks: lacks,
	})
	if !h.checksPlanner {
		return all
	}
	return slices.Insert(all, 0, Feature{Observe: func(_ context.Context, p *Pass) (bool, error) {
		h.pass = p
		return false, nil
	}})
}

// describePatch describes a dry run, or a patch that cancels a run or only appends to its status. It returns "" for any other request.
func describePatch(r *reconciletest.Request) string {
	if r.PatchType == types.JSONPatchType {
		return "append only"
	}
	if r.DryRun() {
		return "dry run"
	}
	var patch struct{ Spec struct{ Status string } }
	if r.Verb != "patch" || json.Unmarshal(r.Body, &patch) != nil || patch.Spec.Status == "" {
		return ""
	}
	return "set spec.status to " + patch.Spec.Status
}

func (h *harness) reconciler() *Reconciler { return h.Reconciler().(*Reconciler) }

func (h *harness) pipelineRun(name string) *crds.PipelineRun {
	h.tb.Helper()
	return stored[crds.PipelineRun](h, crds.KindPipelineRun, name)
}

func (h *harness) taskRun(name string) *crds.TaskRun {
	h.tb.Helper()
	return stored[crds.TaskRun](h, crds.KindTaskRun, name)
}

func stored[T any](h *harness, kind, name string) *T {
	h.tb.Helper()
	object := new(T)
	if err := json.Unmarshal(h.Object(kind, name), object); err != nil {
		h.tb.Fatalf("reading the %s %s, among %q: %v", kind, name, h.Names(kind), err)
	}
	return object
}

// wantOutput runs a command, and stops the test unless it prints want.
func (h *harness) wantOutput(command, want string) {
	h.tb.Helper()
	if got := h.Do(command); got != want {
		h.tb.Fatalf("%s printed:\n%s\nwant:\n%s", command, got, want)
	}
}
