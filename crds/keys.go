package crds

// This file declares every label and annotation under millrace.dev. Stored objects have these keys,
// so none may change. A key that ends with a dot or a slash is a prefix. Writers and readers are
// named by their package under internal, or by their command.
//
// In the groups that start with "Users write", each key's comment is its entry in docs/reference/annotations.md.
// After editing one, run make generate WHAT=annotations.
//
// Admission rejects a key that internal/api/validation/keys.go does not list. Add each key there that can be in the metadata of a run.

// KeyPrefix starts the keys of Millrace's labels and annotations.
const KeyPrefix = "millrace.dev/"

// Users write these annotations on a run or its definition, to put the run into a concurrency group. Package concurrency reads them.
const (
	AnnotationConcurrencyPrefix = "millrace.dev/concurrency" // starts the three keys below

	// AnnotationConcurrencyGroup puts the run into a concurrency group. The group limits how many of its runs in one
	// namespace execute at once. The other runs wait in a queue.
	//   - Value: a name of 1 to 1,024 bytes, which may use string params and context variables, such as
	//     `deploy-$(params.env)`
	//   - Default: the run is in no group
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Concurrency groups (docs/use/concurrency.md)
	AnnotationConcurrencyGroup = "millrace.dev/concurrency-group"
	// AnnotationConcurrencyLimit sets how many runs of the concurrency group may execute at once. If the runs of a group
	// specify different limits, the lowest limit applies.
	//   - Value: a whole number of 1 or more, such as `"2"`
	//   - Default: `"1"`
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Concurrency groups (docs/use/concurrency.md)
	AnnotationConcurrencyLimit = "millrace.dev/concurrency-limit"
	// AnnotationConcurrencyPolicy sets what a new run does when its concurrency group is full.
	//   - Value: `queue` to wait for the older runs, or `cancel-in-progress` to cancel the oldest runs
	//   - Default: `queue`
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Concurrency groups (docs/use/concurrency.md)
	AnnotationConcurrencyPolicy = "millrace.dev/concurrency-policy"
	// AnnotationConcurrencyOrder says when the event behind a run happened. With `cancel-in-progress`, a run does not
	// cancel a run that has a higher number, so a late or redelivered webhook does not cancel a newer commit's run.
	//   - Value: a whole number, such as the time of the push in seconds since 1970
	//   - Default: the order is unknown, as with an empty value
	//   - Set on: PipelineRun, TaskRun
	//   - See: Concurrency groups (docs/use/concurrency.md)
	AnnotationConcurrencyOrder = "millrace.dev/concurrency-order"
)

// Users write these annotations on a run or its definition. Read by controls, which copies the first three to the status.
const (
	// AnnotationFailFast makes Millrace cancel the running tasks when one task fails and has no retries left. The
	// `finally` tasks still run.
	//   - Value: `"true"` or `"false"`
	//   - Default: `"false"`, which lets the running tasks finish
	//   - Set on: Pipeline, PipelineRun
	//   - See: Fail fast (docs/use/concurrency.md#fail-fast)
	AnnotationFailFast = "millrace.dev/fail-fast"
	// AnnotationMaxParallel limits how many tasks of a PipelineRun run at once. Each matrix combination counts as one
	// task, and so does a nested pipeline.
	//   - Value: a whole number of 1 or more, such as `"8"`
	//   - Default: no limit
	//   - Set on: Pipeline, PipelineRun
	//   - See: Maximum parallelism (docs/use/concurrency.md#maximum-parallelism)
	AnnotationMaxParallel = "millrace.dev/max-parallel"
	// AnnotationMatrixMaxParallel limits how many combinations of each matrix run at once.
	//   - Value: limits separated by commas. For example, `"4, build=2"` limits the task `build` to 2, and every other
	//     matrix to 4.
	//   - Default: no limit
	//   - Set on: Pipeline, PipelineRun
	//   - See: Maximum parallelism (docs/use/concurrency.md#maximum-parallelism)
	AnnotationMatrixMaxParallel = "millrace.dev/matrix-max-parallel"
	// AnnotationRetryOn lists the failures that Millrace retries. Any other failure is final. The task's `retries` field
	// still sets the number of retries.
	//   - Value: TaskRun failure reasons and exit codes from 1 to 255, separated by commas, such as `"PodEvicted, 75"`
	//   - Default: Millrace retries every failure that can be retried
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Retries (docs/use/retries.md)
	AnnotationRetryOn = "millrace.dev/retry-on"
	// AnnotationRetryBackoff sets the delay before a task's first retry. The delay doubles for each further retry, up to
	// one hour.
	//   - Value: a duration in whole seconds from `0s` to `1h`, such as `10s` or `2m`
	//   - Default: `0s`, which retries at once
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Retries (docs/use/retries.md)
	AnnotationRetryBackoff = "millrace.dev/retry-backoff"
	// AnnotationRetryMemory gives a step more memory in the next retry, after it was killed for exceeding its memory
	// limit. Millrace multiplies the step's memory request and limit by `factor`, until the limit reaches `max`.
	//   - Value: `max`, and optionally a `factor` above 1, such as `max=4Gi` or `"max=4Gi, factor=1.5"`. The factor
	//     defaults to 2.
	//   - Default: every attempt gets the same memory
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Retry with more memory (docs/use/retries.md#retry-with-more-memory)
	AnnotationRetryMemory = "millrace.dev/retry-memory"
)

// Users write these annotations on a PipelineRun. It can inherit the first and the last from its Pipeline.
// Read by pipelinerun, the first also by preflight, and the second also by rerun and prune.
const (
	// AnnotationPrestart makes Millrace create each task's pod while the tasks before it still run. The pod then waits,
	// so the task starts sooner.
	//   - Value: `"true"`, `"false"`, or `shared-files`, which includes more tasks that share a workspace
	//   - Default: `"false"`
	//   - Set on: Pipeline, PipelineRun
	//   - See: Prestart (docs/use/scheduling.md#prestart)
	AnnotationPrestart = "millrace.dev/prestart"
	// AnnotationRerunOf makes a new PipelineRun reuse the tasks that succeeded in an earlier PipelineRun.
	// `millrace rerun --failed` sets it for you.
	//   - Value: the name of a completed PipelineRun in the same namespace
	//   - Default: every task runs
	//   - Set on: PipelineRun, only when you create it
	//   - See: Rerun (docs/use/rerun.md)
	AnnotationRerunOf = "millrace.dev/rerun-of"
	// AnnotationReuseKey makes a new PipelineRun a retest of the latest run with the same key, if that run failed and had
	// the same pipeline and params. The retest reuses only the tasks that `millrace.dev/reusable-tasks` names.
	//   - Value: text that contains the full hash of the commit under test. It may use string params.
	//   - Default: every task runs, as with an empty value
	//   - Set on: PipelineRun
	//   - See: Rerun (docs/use/rerun.md)
	AnnotationReuseKey = "millrace.dev/reuse-key"
	// AnnotationReusableTasks names the tasks whose only effects are their results and workspace files. A run with a
	// reuse key reuses no other task.
	//   - Value: names from the pipeline's `tasks`, separated by commas, such as `fetch-source, build`
	//   - Default: a reuse key reuses nothing, as with an empty value
	//   - Set on: Pipeline, PipelineRun
	//   - See: Rerun (docs/use/rerun.md)
	AnnotationReusableTasks = "millrace.dev/reusable-tasks"
)

// Package features/rerun writes these keys, and package rerunplan decides from them whether tasks can be reused.
const (
	// AnnotationMountedBy is on a PVC that a PipelineRun created. It names another run's TaskRun that has mounted the PVC for writing.
	AnnotationMountedBy = "millrace.dev/mounted-by"
	// AnnotationLastRun is on such a PVC too. It holds NAME/UID of the latest run that took over the PVC with the tasks that it reused.
	AnnotationLastRun = "millrace.dev/last-run"
	// StatusReads holds the version of each ConfigMap, Secret, Task and StepAction that a child TaskRun has read, as JSON.
	// On a PipelineRun, it holds the same for all reused tasks.
	StatusReads = "millrace.dev/reads"
	// StatusWrites reports whether an attempt of a child TaskRun has changed its pipeline's PVCs, with a line for each mount.
	StatusWrites = "millrace.dev/writes"
)

// Package features/rerun writes and reads these keys on runs with AnnotationReuseKey.
const (
	LabelReuse            = "millrace.dev/reuse"        // a digest of the key, by which later runs find this one
	AnnotationContinuedBy = "millrace.dev/continued-by" // this run's UID, then "/NAME/UID" of the one run that may continue it
	StatusReuseInputs     = "millrace.dev/reuse-inputs" // digests of the key, the definitions and the params, as JSON
	StatusContinues       = "millrace.dev/continues"    // the name of the run whose tasks are reused
	StatusNotReused       = "millrace.dev/not-reused"   // why every task runs; also on a rerun
)

// Users write these annotations on a run or its definition, and children inherit them. Read by taskrun, and the first by pipelinerun.
const (
	// AnnotationWorkspaceRepository makes tasks pass their workspace files through an OCI registry instead of a PVC. It
	// applies to the workspaces that the run binds to a `volumeClaimTemplate`.
	//   - Value: a repository without a tag, such as `registry.example.com/ci/$(context.namespace)`, or `none` to use PVCs
	//   - Default: `default-workspace-repository` in the ConfigMap `config-defaults`. If that is unset, the run uses PVCs.
	//   - Set on: Pipeline, PipelineRun, or a Task or TaskRun that runs outside a pipeline
	//   - See: Registry workspaces (docs/use/registry-workspaces.md)
	AnnotationWorkspaceRepository = "millrace.dev/workspace-repository"
	// AnnotationWorkspaceExclude lists the paths, such as caches, that a task does not push to the workspace's registry.
	// Later tasks do not see changes to those paths.
	//   - Value: up to 4,096 bytes of `.gitignore` patterns, separated by commas or line breaks, such as `.cache, *.pyc`
	//   - Default: a task pushes all its changes
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Registry workspaces (docs/use/registry-workspaces.md)
	AnnotationWorkspaceExclude = "millrace.dev/workspace-exclude"
	// AnnotationWorkspaceIdentical lists the paths in a registry workspace to which parallel tasks may write the same content, as
	// two runs of `npm ci` do. Later tasks get one copy. List only files that a task writes whole, without reading them first.
	//   - Value: up to 4,096 bytes of `.gitignore` patterns, separated by commas or line breaks, such as `node_modules`
	//   - Default: it is a conflict if parallel tasks write the same content to a file
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Registry workspaces (docs/use/registry-workspaces.md)
	AnnotationWorkspaceIdentical = "millrace.dev/workspace-identical"
	// AnnotationReserveLargestStep makes a pod request the CPU and memory of its largest step, plus its sidecars. Without
	// it, the pod requests the sum of all its steps, although they run one at a time.
	//   - Value: `"true"` or `"false"`
	//   - Default: `reserve-largest-step` in the ConfigMap `feature-flags`. If that is unset, the default is `"false"`.
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Pod scheduling (docs/use/scheduling.md)
	AnnotationReserveLargestStep = "millrace.dev/reserve-largest-step"
	// AnnotationMaskSecrets makes the steps' logs show `***` in place of the secrets that the steps were given.
	//   - Value: `"false"` turns masking off. `"true"` also masks a task without a secret, hides user and host names, and logs what is left out.
	//   - Default: `mask-secrets` in the ConfigMap `feature-flags`. If that is unset, Millrace masks each task that has a secret.
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Mask secrets (docs/use/mask-secrets.md)
	AnnotationMaskSecrets = "millrace.dev/mask-secrets" //nolint:gosec // a key, not a credential
)

// Users write these annotations on a run or its definition, and children inherit them. Read by taskrun when a run fails.
const (
	// AnnotationKeepFailedLog keeps the end of the failed step's log in the TaskRun's status, where it outlives the pod.
	// It has no effect if masking is turned off.
	//   - Value: `"true"` or `"false"`
	//   - Default: `"false"`
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Report failures (docs/use/describe.md#report-failures)
	AnnotationKeepFailedLog = "millrace.dev/keep-failed-log"
	// AnnotationStepFailureReason sets the reason of a TaskRun that ends because a step has failed. Pipelines-as-Code
	// before 0.52 quotes the step's log only if the reason is `Failed`.
	//   - Value: `StepFailed` or `Failed`
	//   - Default: `StepFailed`
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Check pull requests (docs/guides/pull-requests.md)
	AnnotationStepFailureReason = "millrace.dev/step-failure-reason"
)

// The reconcilers write these reports for users and their tools.
const (
	AnnotationFailures     = "millrace.dev/failures"           // on the running child of a finally task: which tasks have failed, and why
	StatusWarnings         = "millrace.dev/warnings"           // what had no effect on the run, as JSON; see package internal/formats/runwarning
	StatusFailedLog        = "millrace.dev/failed-log"         // on a TaskRun; see AnnotationKeepFailedLog
	StatusFailedContainer  = "millrace.dev/failed-container"   // the container that wrote StatusFailedLog
	StatusFailedSidecarLog = "millrace.dev/failed-sidecar-log" // like StatusFailedLog, for a sidecar that has crashed
	StatusFailedSidecar    = "millrace.dev/failed-sidecar"     // the container that wrote StatusFailedSidecarLog
	StatusStepUsage        = "millrace.dev/step-usage"         // on a TaskRun whose attempt has ended; see package internal/formats/stepusage
)

// AnnotationSecretMarks identifies the secrets that results have put in a child run's spec. In a run's status.annotations, it identifies
// those in the status. Package features/masking writes it, and "millrace describe" also reads it; see package internal/formats/secretmarks.
const AnnotationSecretMarks = "millrace.dev/secret-marks" //nolint:gosec // a key, not a credential

// AnnotationSecretFiles locates the secrets that earlier tasks have left in a child run's workspaces. In a run's status.annotations, it
// locates those that the run has left. Package features/masking writes and reads it; see package internal/formats/secretfiles.
const AnnotationSecretFiles = "millrace.dev/secret-files" //nolint:gosec // a key, not a credential

// AnnotationSidecarSecrets is "true" on a pod if a sidecar has a secret and can write to a workspace that other tasks get.
// Package features/masking writes and reads it.
const AnnotationSidecarSecrets = "millrace.dev/sidecar-secrets" //nolint:gosec // a key, not a credential

// Users write these annotations to keep directories between runs. Read by taskrun; see package internal/formats/buildcache.
const (
	// AnnotationCache lists the build tools and directories whose files a task keeps between runs, in an OCI registry.
	//   - Value: entries, separated by commas or line breaks. An entry is a tool's name, such as `go` or `npm`, or `NAME=DIRECTORY`.
	//     A line can start with the pipeline tasks that it applies to, as in `test, build: go`.
	//   - Default: no cache
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Build caches (docs/use/caches.md)
	AnnotationCache = "millrace.dev/cache"
	// AnnotationCacheRepository names the OCI repository for caches, without moving any workspace to a registry.
	//   - Value: a repository without a tag, such as `registry.example.com/ci/$(context.namespace)`
	//   - Default: the namespace's default, or else the run's `workspace-repository`, or else `default-workspace-repository` in the
	//     ConfigMap `config-defaults`
	//   - Set on: Pipeline, PipelineRun, Task, TaskRun, or one pipeline task
	//   - See: Build caches (docs/use/caches.md)
	AnnotationCacheRepository = "millrace.dev/cache-repository"
	// AnnotationCacheBranch names the branch whose caches a run replaces. On a run of Pipelines-as-Code, it cannot
	// name another branch than the event does.
	//   - Value: a name without variables, such as `main`, or `pr-12` for a pull request. With an empty value, the run saves nothing.
	//   - Default: the namespace's default. Without one, runs that name no branch share caches only with each other. A run of Tekton
	//     Triggers has no default, and saves nothing.
	//   - Set on: PipelineRun, or a TaskRun that runs outside a pipeline
	//   - See: Build caches (docs/use/caches.md)
	AnnotationCacheBranch = "millrace.dev/cache-branch"
	// AnnotationCacheProject names the git repository that a run builds, as part of the run's origin. Each repository has its own caches.
	// Pipelines-as-Code names its Repository instead.
	//   - Value: any text without variables, such as the repository's URL
	//   - Default: for `millrace run`, your repository. Otherwise none, and a run of Tekton Triggers then does not use a cache of the form `NAME=DIRECTORY`.
	//   - Set on: PipelineRun, or a TaskRun that runs outside a pipeline
	//   - See: Build caches (docs/use/caches.md)
	AnnotationCacheProject = "millrace.dev/cache-project"
)

// Package taskrun writes these reports on a task's caches, as JSON.
const (
	AnnotationCacheWarnings = "millrace.dev/cache-warnings" // on a pod: the caches that it does not use or save
	StatusCaches            = "millrace.dev/cache-reports"  // on a completed TaskRun; "millrace describe" reads it
)

// These keys pass a workspace's files through a registry. Packages pipelinerun and taskrun and "millrace run" write and read them.
const (
	// AnnotationWorkspaceInputs holds a run's RegistryWorkspaces as JSON. When a PipelineRun starts, the controller also saves them under
	// this key in status.annotations.
	AnnotationWorkspaceInputs = "millrace.dev/workspace-inputs"
	// AnnotationDefaultRepository holds the setting default-workspace-repository as it was when the run was created.
	// AnnotationWorkspaceRepository overrides it, even if the run inherits that annotation later from its Pipeline or Task.
	AnnotationDefaultRepository = "millrace.dev/default-workspace-repository"
	// StatusWorkspaceOutputs holds the WorkspaceDigests of a run's files when it ends. During a retry, it holds those of the last failed attempt.
	StatusWorkspaceOutputs = "millrace.dev/workspace-outputs"
	// StatusWorkspaceSeconds is how long a TaskRun's last pod took to pull and push files. "millrace describe" reads it.
	StatusWorkspaceSeconds = "millrace.dev/workspace-seconds"
	// StatusWorkspaceWarning is where releases before 0.8.0 stored the warning WorkspaceFilesDiffer. Package internal/formats/runwarning reads it.
	StatusWorkspaceWarning = "millrace.dev/workspace-warning"
	// StatusWorkspaceProblems holds a run's WorkspaceProblems as JSON. Package rerunplan also reads it.
	StatusWorkspaceProblems = "millrace.dev/workspace-problems"
	// StatusDefinitionRepository is the AnnotationWorkspaceRepository of a pending run's Task or Pipeline, or "". See AwaitsRepository.
	StatusDefinitionRepository = "millrace.dev/definition-repository"
)

// The "millrace run" command writes these annotations on a run, and its children inherit them. See PreventSigning.
const (
	AnnotationLocalSource = "millrace.dev/local-source"    // the workspaces that hold uploaded files, separated by commas
	AnnotationLocalBranch = "millrace.dev/local-branch"    // the branch that the uploaded repository was on; only for display
	AnnotationLocalCommit = "millrace.dev/local-commit"    // its HEAD, followed by "+" if it had uncommitted changes; only for display
	AnnotationDebug       = "millrace.dev/pause-for-shell" // "true" pauses a failed step; read by package taskrun
)

// The commands "millrace run" and "millrace rerun" write these annotations; see package identity. Admission does not check keys with this prefix,
// so an older controller accepts them.
const (
	AnnotationRepository   = "cli.millrace.dev/repository"    // the git repository of the uploaded files, or else of the command's directory
	AnnotationStartedIn    = "cli.millrace.dev/started-in"    // the checkout in which the command ran
	AnnotationStartedBy    = "cli.millrace.dev/started-by"    // the user's name; only for display
	AnnotationUploadedFrom = "cli.millrace.dev/uploaded-from" // the checkout that the files of AnnotationLocalSource come from; a rerun keeps it
)

// StatusFetched is "true" if a step of a TaskRun has fetched the user's commit from WorkspaceRepository. "millrace run" reads it.
const StatusFetched = "millrace.dev/fetched"

// Users write this annotation on a CRD or a namespace. Only the admission policy in manifests/base/data.yaml reads it.
const (
	// AnnotationAllowDeletion lets the API server delete one of Tekton's CRDs, with all of its objects, or one of Millrace's namespaces.
	//   - Value: `"true"`
	//   - Default: the deletion is rejected
	//   - Set on: CustomResourceDefinition, Namespace
	//   - See: Delete the data (docs/operate/install.md#delete-the-data)
	AnnotationAllowDeletion = "millrace.dev/allow-deletion"
)

// Users write this label on a namespace. The webhook and package adopt write it on Millrace's runs, whose children and pods inherit it.
const (
	// LabelEngine chooses whether Millrace or Tekton executes a namespace's new runs. You need it only while you try
	// Millrace beside Tekton, with the `trial` overlay. Millrace puts the same label on each run that it owns.
	//   - Value: `millrace` or `tekton`
	//   - Default: `tekton`
	//   - Set on: Namespace
	//   - See: Migration from Tekton (docs/operate/migration.md)
	LabelEngine = "millrace.dev/engine"

	EngineMillrace = "millrace" // the value of LabelEngine that selects Millrace
	EngineTekton   = "tekton"
)

// LabelTakeover holds a run's UID while package adopt sets LabelEngine on the objects that the run owns.
const LabelTakeover = "millrace.dev/takeover"

// The "millrace run" command writes these labels.
const (
	LabelUploading = "millrace.dev/uploading" // on a pending run until its local files are uploaded; the run cannot start while it has this label
	LabelTemporary = "millrace.dev/temporary" // on a PVC that a later "millrace run" may delete
	// LabelUpload identifies the upload of one command. It is on the run, on its children and reruns, and on the PVCs that hold the
	// files. A later upload from the same machine has a greater value. See UploadReplaced.
	LabelUpload = "millrace.dev/upload"
)

// AnnotationUploadRecord says which later uploads of "millrace run" can reuse or delete a PVC, as JSON. A PVC without it is never reused.
const AnnotationUploadRecord = "millrace.dev/upload-record"

// Package concurrency writes and reads these keys on runs.
const (
	// LabelQueue holds a hash of the name of the run's concurrency group.
	LabelQueue = "millrace.dev/queue"
	// LabelSlot is a key prefix, completed by a concurrency group's hash. The value is the UID of the run that joined the group. Child runs inherit it.
	LabelSlot = "slot.millrace.dev/"
	// AnnotationQueueTicket holds the run's concurrency group and its place in that group's queue, as JSON.
	AnnotationQueueTicket = "millrace.dev/queue-ticket"
	// AnnotationParentQueues, on a child run, holds the hashes of the concurrency groups that its ancestor runs are in.
	AnnotationParentQueues = "millrace.dev/parent-queues"
)

// Package pipelinerun writes these keys on a child run, and the child's reconciler reads them.
const (
	// LabelCoschedule names a group of pods that must share a node. Packages coschedule and prestart also read it.
	LabelCoschedule = "millrace.dev/coschedule"
	// AnnotationLiterals records which text in the spec came from task results. Variables in that text must not be expanded.
	AnnotationLiterals = "millrace.dev/literals"
	// AnnotationBindingDefaults holds param defaults of the enclosing Pipelines, as JSON. They apply to $(params.NAME) in the child's workspace bindings.
	AnnotationBindingDefaults = "millrace.dev/binding-defaults"
	// AnnotationPipelineClaims lists the child's PVCs that a parent PipelineRun created from a volumeClaimTemplate, separated by commas.
	AnnotationPipelineClaims = "millrace.dev/pipeline-claims"
	// AnnotationLegacyParams is set on a nested PipelineRun whose parent was started by Millrace 0.1.0. The run gets its params as in that release.
	AnnotationLegacyParams = "millrace.dev/legacy-params"
)

// These annotations are on runs.
const (
	// AnnotationStatusMessage says why a PipelineRun was cancelled. Written by pipelinerun and concurrency, and read by pipelinerun and describe.
	AnnotationStatusMessage = "millrace.dev/status-message"
	// AnnotationSkipFinally holds a PipelineRun's UID. It makes the spec.status CancelledRunFinally act as Cancelled, which
	// Pipelines-as-Code would report before the run has completed, as a success. "millrace cancel" and the webhook write it, and package pipelinerun reads it.
	AnnotationSkipFinally = "millrace.dev/skip-finally"
	// AnnotationCopied marks a user's copy of a run, if it keeps the labels of Tekton Triggers, the policy cancel-in-progress,
	// or metadata that a new run may not have. "millrace rerun" writes it, and package origin reads it.
	AnnotationCopied = "millrace.dev/copied"
	// AnnotationReuseRequest holds "RERUN/SOURCE", where SOURCE names the run whose tasks are reused. Only the run named RERUN reuses them,
	// so a copy of that run does not. Package features/rerun writes it, and package rerunplan reads it.
	AnnotationReuseRequest = "millrace.dev/reuse-request"
	// AnnotationSeveralPVCs is neither written nor read, but runs that an older release created may have it.
	AnnotationSeveralPVCs = "millrace.dev/several-pvcs"
	// AnnotationEdits is neither written nor read, but runs that an older release created may have it.
	AnnotationEdits = "millrace.dev/edits"
)

// The controller writes these keys in status.annotations.
const (
	// StatusArrival saves a run's place in its concurrency queue while the run waits for a resolver. Package concurrency writes and reads it.
	StatusArrival = "millrace.dev/arrival"
	// StatusCodeOrigin says where a top-level run's code comes from, as JSON. Package internal/formats/origin writes and reads it.
	StatusCodeOrigin = "millrace.dev/code-origin"
	// StatusDefaultTimeout is the cluster's default timeout at the time that the run started. Package frozen writes and reads it.
	StatusDefaultTimeout = "millrace.dev/default-timeout"
	// StatusWorkspaceClaims is set once a TaskRun's pod may have written to the run's PVCs. Package taskrun writes and reads it.
	StatusWorkspaceClaims = "millrace.dev/workspace-claims"
	// StatusFailedAttempt holds a failed attempt's condition, as JSON, while the TaskRun waits to retry. Package retrywait writes and reads it.
	StatusFailedAttempt = "millrace.dev/failed-attempt"
	// StatusStepMemory holds the memory of an attempt's steps, as JSON, if the TaskRun has AnnotationRetryMemory. Package taskrun
	// writes and reads it, and "millrace describe" reads it.
	StatusStepMemory = "millrace.dev/step-memory"
	// StatusTakenOver is set on a TaskRun that Tekton started, and names the engine that stored status.taskSpec. Package taskrun writes and reads it.
	StatusTakenOver = "millrace.dev/task-stored-by"
)

// Package pipelinerun writes and reads these status annotations. A key that ends with a dot is completed by a task's or workspace's name.
const (
	StatusSubstituted = "millrace.dev/substituted"         // set if the params in status.pipelineSpec have been substituted
	StatusAssistants  = "millrace.dev/affinity-assistants" // StatefulSet names, separated by commas
	StatusFailedFirst = "millrace.dev/failed-first"        // the task whose failure triggered AnnotationFailFast
	StatusClaimOf     = "millrace.dev/pvc."                // per workspace: the PVC's name, if Tekton or another run created the PVC
	// StatusCombinations, per task, is the number of matrix combinations. It is set if the matrix has a parallelism limit, or if the run
	// stopped before it created all of the matrix's child runs. Package rerunplan also reads it.
	StatusCombinations = "millrace.dev/combinations."
	// StatusNamedMatrices lists the tasks whose children are named after the entries of matrix.include, separated by commas. It is stored
	// before the first child exists, so that every later plan generates the same names. Preflight also reads it.
	StatusNamedMatrices = "millrace.dev/named-matrices"
	// StatusChildrenSubmitted names a PipelineRun's children from just before they are created until childReferences lists them. Each line
	// has a child's kind, name and pipeline task, the time, and a resourceVersion of that kind from before the creation.
	StatusChildrenSubmitted = "millrace.dev/children-submitted"
	// StatusUntraced lists the missing children of a running PipelineRun for which nothing shows whether they were created.
	StatusUntraced = "millrace.dev/untraced-children"
	// StatusParallelWriters, per task of a running PipelineRun, names as JSON the tasks that can leave a secret in its PVC while it runs.
	StatusParallelWriters = "millrace.dev/parallel-writers."
	// StatusPodSubmitted is set from just before a TaskRun's pod is created until a step has started. It holds a resourceVersion of the
	// pods from before the creation.
	StatusPodSubmitted = "millrace.dev/pod-submitted"
	// StatusRefusedPods lists the UIDs of a TaskRun's pods that were replaced because their node refused them.
	StatusRefusedPods = "millrace.dev/refused-pods"
	// StatusStoppedAttempt holds the outcome of a failed attempt, as JSON, until its stopped pod has pushed any workspace files and reported its end.
	StatusStoppedAttempt = "millrace.dev/workspace-saving"
	// StatusTasksStoppedAt is when a PipelineRun with finally tasks stopped its other tasks at timeouts.tasks, before timeouts.pipeline.
	StatusTasksStoppedAt = "millrace.dev/tasks-stopped-at"
	// StatusCustomTaskDeadline is the time at which a stopping run no longer waits for its cancelled custom tasks.
	StatusCustomTaskDeadline = "millrace.dev/custom-task-deadline"
	// StatusRejected, per task, says why the task's child runs cannot be created.
	StatusRejected = "millrace.dev/rejected."
	// StatusMistyped, per task, is the error message for a task that must not start: it uses a result of the wrong type, or a stale reference.
	StatusMistyped = "millrace.dev/mistyped."
	// StatusBindingParams, per task, lists the $(params.NAME) references in workspace bindings that are left for the child run to substitute.
	StatusBindingParams = "millrace.dev/binding-params."
	// StatusBindingDefaults is like StatusBindingParams, for a task whose params are not known yet, such as a nested Pipeline. If the child
	// run lacks a listed param, it uses the parent Pipeline's default.
	StatusBindingDefaults = "millrace.dev/binding-defaults."
)

// Packages features/rerun, rerunplan and pipelinerun write and read these status annotations.
const (
	StatusOrigin          = "millrace.dev/origin"            // NAME/UID of the first run in a series of reruns; also read by package prune
	StatusReused          = "millrace.dev/reused"            // the child runs that the rerun reuses, as JSON
	StatusRepeated        = "millrace.dev/repeated"          // the tasks that run again although they succeeded, as JSON
	StatusSourcePipeline  = "millrace.dev/source-pipeline"   // the Pipeline of the run being rerun, as JSON; removed when the rerun starts
	StatusSourceHadChains = "millrace.dev/source-had-chains" // set if Tekton Chains watched the run being rerun
	StatusWithheld        = "millrace.dev/withheld-results"  // artifact results moved out of status.results so that Tekton Chains cannot sign them
)

// Package taskrun writes and reads these keys on pods.
const (
	LabelWaiting         = "millrace.dev/waiting"     // "true" on a prestarted pod until its TaskRun adopts it; also read by prestart
	AnnotationPodHash    = "millrace.dev/pod-hash"    // the hash of a waiting pod as the controller built it
	AnnotationPodInputs  = "millrace.dev/pod-inputs"  // the versions of the objects that a waiting pod may have read, as JSON; written by prestart
	AnnotationLateValues = "millrace.dev/late-values" // an adopted pod's final arguments and environment, which the entrypoint waits for
	// AnnotationReleasedAt is the time at which the controller let the steps of a running pod start. The controller later removes it,
	// so that the kubelet publishes the late values and AnnotationReady again.
	AnnotationReleasedAt = "millrace.dev/released-at"
	// AnnotationNoSidecars is "true" on a pod that is created with AnnotationReady because it has no sidecar. If a webhook injects one, the
	// admission policy PolicySidecars rejects the pod. The controller then retries with "false" and without AnnotationReady.
	AnnotationNoSidecars = "millrace.dev/no-sidecars"
	// AnnotationCreatedAt is on the pod of a run that waited for quota. It holds the pod's creation time by the controller's clock,
	// which becomes the run's start time.
	AnnotationCreatedAt = "millrace.dev/created-at"
)

// AnnotationCAPublishedAt is on the webhook's Secret. It holds the time from which every caBundle has contained all of the Secret's CAs.
// Package internal/controller/webhook/certificate writes and reads it.
const AnnotationCAPublishedAt = "millrace.dev/ca-published-at"

// PrestartSharedFiles is the value of AnnotationPrestart that also prestarts the pods that change a shared volume when they start.
// "true" leaves them out, because an existing pipeline may rely on them getting an image or a Secret that an earlier task updates.
const PrestartSharedFiles = "shared-files"

// UsesPrestart reports whether a PipelineRun's annotations turn on prestart.
func UsesPrestart(annotations map[string]string) bool {
	return annotations[AnnotationPrestart] == "true" || annotations[AnnotationPrestart] == PrestartSharedFiles
}

// AppliesToNestedRuns reports whether a user's annotation on a PipelineRun also takes effect in its
// nested runs, where it overrides the nested Pipeline's value.
func AppliesToNestedRuns(key string) bool {
	return key == AnnotationPrestart || key == AnnotationFailFast || key == AnnotationRetryOn || key == AnnotationRetryBackoff ||
		key == AnnotationCache || key == AnnotationCacheRepository || key == AnnotationRetryMemory || key == AnnotationMaskSecrets ||
		key == AnnotationKeepFailedLog || key == AnnotationStepFailureReason
}
