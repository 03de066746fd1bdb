package main

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/controller/config"
	"millrace/internal/engine/coschedule"
	"millrace/internal/engine/features"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun"
	"millrace/internal/remote/trust"
	"millrace/workqueue"
)

// resolutionHooks connects the built-in resolvers. They download in the background and
// then enqueue the run.
func (a *app) resolutionHooks(c controller) resolution.Hooks {
	hooks := a.API.Resolvers.Hooks(func(key types.NamespacedName) {
		c.queue.Add(key, workqueue.Cause{Source: "resolver", Event: "generic"})
	})
	verifier := trust.Verifier{API: a.API.Tekton, NoMatch: func() trust.NoMatchPolicy { return a.API.Settings.Now().NoMatchPolicy }}
	hooks.Verify, hooks.Checksum = verifier.Verify, trust.Checksum
	hooks.NewVerify, hooks.Admit = verifier.ForOneRun, a.API.DryRuns.Admit
	hooks.SharedPins = resolution.NewSharedPins(pipelinerun.NewAPIClient(a.API.Tekton, a.API.TektonBeta, a.API.CoreV1))
	return hooks
}

// isExternalResolver reports whether the named resolver is called through ResolutionRequests.
func (a *app) isExternalResolver(name string) bool {
	return resolution.IsCustom(name) || a.Config.MayResolve(name)
}

// buildTaskRunReconciler creates the TaskRun reconciler. It reads from the caches, which
// decode on read, and writes to the API server.
func (a *app) buildTaskRunReconciler() {
	c := a.taskRunController
	cfg := taskrun.Config{
		EntrypointImage: a.API.EntrypointImage,
		Mode:            a.API.EntrypointMode,
		OpenShift:       a.API.OpenShift,
		ManagedBy:       a.Config.ManagedBy,
		Resolver:        a.isExternalResolver,
		Namespace:       a.Config.WatchNamespace,
		Release:         config.Commit(a.Config.Version),

		RegistryCertificates: a.API.RegistryCertificates,
	}
	a.taskRunReconciler = taskrun.New(cfg, taskrun.Parts{
		Caches: taskrun.Caches{
			TaskRun:           indexer.Read[crds.TaskRun](a.taskRuns.Indexer).Get,
			Head:              indexer.Read[taskrun.Head](a.taskRuns.Indexer).Get,
			Known:             a.taskRuns.Known,
			Task:              indexer.Read[crds.Task](a.tasks.Indexer).Get,
			StepAction:        indexer.Read[crds.StepAction](a.stepActions.Indexer).Get,
			ServiceAccount:    indexer.Read[corev1.ServiceAccount](a.serviceAccounts.Indexer).Get,
			LimitRanges:       indexer.Read[corev1.LimitRange](a.limitRanges.Indexer).List,
			Pod:               indexer.Read[corev1.Pod](a.pods.Indexer).Get,
			PreviousNode:      coschedule.PreviousNodes(a.pods.Indexer),
			NodeState:         a.nodeState,
			AvoidImageVolumes: a.avoidImageVolumes,
			KnownPod:          a.pods.Known,
			TaskRuns:          a.taskRuns.Indexer,
			Pods:              a.pods.Indexer,
			PodsVersion:       a.pods.ResourceVersion,
		},
		Client:   taskrun.NewAPIClient(a.API.Tekton, a.API.CoreV1),
		Gate:     c.gate,
		Images:   a.API.Images,
		Recorder: a.API.Recorder,
		Trace:    c.hooks.TaskRuns(a.activeTaskRuns),
		Settings: func(namespace string, cfg *taskrun.Config) { a.API.Namespaces.Now(namespace).Values.TaskRuns(cfg) },

		NamespaceDefaults: a.namespaceDefaults,
		Resolution:        a.resolutionHooks(c),

		SidecarPolicyInstalled: a.SidecarPolicyInstalled,
	}, features.ForTaskRuns(features.Parts{Groups: &a.concurrencyGroups, CountCaches: a.Metrics.BuildCaches()}))
	a.OnStepDown(a.taskRunReconciler.StepDown)
}

// buildPipelineRunReconciler creates the PipelineRun reconciler. It reads each child's state from
// fields extracted on arrival (facets), and decodes a child only for its results.
func (a *app) buildPipelineRunReconciler() {
	c := a.pipelineRunController
	cfg := pipelinerun.Config{ManagedBy: a.Config.ManagedBy, Resolver: a.isExternalResolver, Namespace: a.Config.WatchNamespace}
	cfg.Release = config.Commit(a.Config.Version)
	cfg.Coschedule.Image, cfg.Coschedule.OpenShift = a.API.EntrypointImage, a.API.OpenShift
	client := pipelinerun.NewAPIClient(a.API.Tekton, a.API.TektonBeta, a.API.CoreV1)
	a.pipelineRunReconciler = pipelinerun.New(cfg, pipelinerun.Parts{
		Caches: pipelinerun.Caches{
			PipelineRun: indexer.Read[crds.PipelineRun](a.pipelineRuns.Indexer).Get,
			Head:        indexer.Read[pipelinerun.Head](a.pipelineRuns.Indexer).Get,
			Known:       a.pipelineRuns.Known,
			Pipeline:    indexer.Read[crds.Pipeline](a.pipelines.Indexer).Get,
			Task:        indexer.Read[crds.Task](a.tasks.Indexer).Get,
			TaskRun:     indexer.Read[crds.TaskRun](a.taskRuns.Indexer).Get,
			CustomRun:   indexer.Read[crds.CustomRun](a.customRuns.Indexer).Get,
			Children: []pipelinerun.Children{
				pipelinerun.TaskRunsOf(a.taskRuns.Indexer, a.taskRunFacets), pipelinerun.CustomRunsOf(a.customRuns.Indexer, a.customRunFacets),
				pipelinerun.PipelineRunsOf(a.pipelineRuns.Indexer, a.pipelineRunFacets),
			},
			PipelineRuns: a.pipelineRuns.Indexer,
			TaskRuns:     a.taskRuns.Indexer,
			CustomRuns:   a.customRuns.Indexer,
		},
		Client:   a.Tracer.Children(client),
		Gate:     c.gate,
		Recorder: a.API.Recorder,
		Trace:    c.hooks.PipelineRuns(a.activePipelineRuns),
		Settings: func(namespace string, cfg *pipelinerun.Config) {
			a.API.Namespaces.Now(namespace).Values.PipelineRuns(cfg)
		},

		NamespaceDefaults: a.namespaceDefaults,
		Resolution:        a.resolutionHooks(c),

		ConcurrentCancels: 16,
	}, features.ForPipelineRuns(features.Parts{Groups: &a.concurrencyGroups, Prestart: a.waitingPods, RegistryLacks: a.RegistryLacks}))
	a.OnStepDown(a.pipelineRunReconciler.StepDown)
}
