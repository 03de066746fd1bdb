package settings

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/internal/config/option"
	"millrace/internal/registry/plainhttp"
	"millrace/internal/trust"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/taskrun"
)

// The ConfigMaps that control runs.
const (
	FeatureFlags   = "feature-flags"
	ConfigDefaults = "config-defaults"
)

// Names returns the names of the settings ConfigMaps.
func Names() []string {
	return []string{FeatureFlags, ConfigDefaults, ConfigObservability, ConfigEvents}
}

// An Effect describes when a change to a setting takes effect.
type Effect string

// A change does not affect existing runs and pods, unless its Effect is AtOnce.
const (
	AtOnce   Effect = "immediately"
	NextRun  Effect = "for new runs"
	NextPod  Effect = "for new pods"
	NextTask Effect = "for new pipeline tasks"
	Created  Effect = "at admission"
	Restart  Effect = "after a restart"
)

// A Key defines one supported setting, for the parser, the documentation and `millrace config`.
type Key struct {
	ConfigMap, Name string
	Effect          Effect
	Help            string

	value option.Value
}

// Text returns the setting's value as text.
func (k Key) Text() string { return k.value.String() }

// Type names the setting's type.
func (k Key) Type() string { return k.value.Type() }

// Keys returns the supported settings, with their default values.
func Keys() []Key { return new(Values).bindKeys() }

// bindKeys resets v to the defaults, and returns one Key per setting that writes to v's field.
func (v *Values) bindKeys() []Key {
	flags, defaults := FeatureFlags, ConfigDefaults
	return append([]Key{
		{flags, "enable-api-fields", NextRun, "alpha allows nested pipelines and breakpoints; stable rejects beta fields",
			caseInsensitiveChoice(&v.APIFields, Beta, Alpha, Stable)},
		{flags, "coschedule", NextRun, "which pods share a node: workspaces, pipelineruns, isolate-pipelinerun or disabled",
			caseInsensitiveChoice(&v.Coschedule, coschedule.Workspaces, coschedule.PipelineRuns, coschedule.Isolate, coschedule.Disabled)},
		{flags, "results-from", NextPod, "termination-message (4 KiB per step, 12 KiB per pod) or sidecar-logs",
			caseInsensitiveChoice(&v.ResultsFrom, taskrun.ResultsFromMessages, taskrun.ResultsFromLogs)},
		{flags, "max-result-size", NextPod, "maximum bytes per result with sidecar-logs", option.Number(&v.MaxResultSize, 4096, 1, resultSizeLimit-1)},
		{flags, "enable-termination-message-compression", NextPod,
			"compress termination messages that would exceed the limit", option.Boolean(&v.CompressMessages, false)},
		{flags, "keep-pod-on-cancel", AtOnce, "stop the pod of a cancelled or timed-out run and keep its logs, instead of deleting it",
			option.Boolean(&v.KeepPodOnCancel, false)},
		{flags, "await-sidecar-readiness", NextPod,
			"the first step waits until every sidecar is ready or has finished", option.Boolean(&v.AwaitSidecars, true)},
		{flags, "running-in-environment-with-injected-sidecars", NextPod,
			"also wait for injected sidecars in tasks that declare none", option.Boolean(&v.InjectedSidecars, true)},
		{flags, "enable-kubernetes-sidecar", NextPod,
			"run sidecars as native Kubernetes sidecars, which start in order and restart", option.Boolean(&v.NativeSidecars, false)},
		{flags, "disable-creds-init", NextPod, "do not give steps their ServiceAccount's credentials", option.Boolean(&v.DisableCredentials, false)},
		{flags, "require-git-ssh-secret-known-hosts", NextPod,
			"fail runs with an SSH Secret that lacks known_hosts", option.Boolean(&v.RequireKnownHosts, false)},
		{flags, "set-security-context", NextPod, "keep Millrace's containers non-root even in a root pod", option.Boolean(&v.SetSecurityContext, false)},
		{flags, "set-security-context-read-only-root-filesystem", NextPod,
			"Millrace's containers are read-only with either value", option.Boolean(&v.ReadOnlyRoot, false)},
		{flags, "enforce-nonfalsifiability", NextPod, "spire is unsupported and fails every TaskRun",
			caseInsensitiveChoice(&v.Nonfalsifiability, "none", "spire")},
		{flags, "trusted-resources-verification-no-match-policy", NextRun, "ignore, warn or fail if no VerificationPolicy matches",
			caseInsensitiveChoice(&v.NoMatchPolicy, trust.NoMatchIgnore, trust.NoMatchWarn, trust.NoMatchFail)},
		{flags, "disable-inline-spec", NextRun, "reject embedded specs in these kinds: taskrun, pipelinerun, pipeline",
			option.Of(&v.DisableInlineSpec, nil, "list", parseLowercaseList, formatList)},
		{flags, "enable-artifacts", NextRun, "allow artifacts", option.Boolean(&v.Artifacts, false)},
		{flags, "enable-provenance-in-status", NextRun,
			"record feature flags and the resolved source in status.provenance", option.Boolean(&v.ProvenanceInStatus, true)},
		{flags, "keep-status-spec-descriptions", NextRun,
			"false strips descriptions from status.taskSpec, status.pipelineSpec and child runs", v.descriptionsOption()},
		{flags, "enable-param-enum", NextRun, "allow and enforce enum on params", option.Boolean(&v.ParamEnum, false)},
		{flags, "enable-cel-in-whenexpression", NextRun, "allow CEL in when expressions", option.Boolean(&v.CEL, false)},
		{flags, "surface-pod-events", AtOnce, "use Tekton's message for a pending pod's warning event, which is always reported",
			option.Boolean(&v.SurfacePodEvents, false)},
		{flags, "enable-immutable-labels", Created,
			"reject changes to the pipeline labels of a run, as Tekton always does", option.Boolean(&v.ImmutableLabels, false)},
		{flags, "reserve-largest-step", NextPod, "a pod requests what its largest step does, instead of the sum", option.Boolean(&v.ReserveLargestStep, false)},
		{flags, "enable-informer-cache-transforms", Restart,
			"strip managedFields and kubectl's last-applied annotation before caching", option.Boolean(&v.CacheTransforms, true)},

		{defaults, "default-timeout-minutes", NextRun, "timeout of runs that specify none; 0 disables it",
			option.Of(&v.DefaultTimeout, time.Hour, "minutes", parseMinutes, formatMinutes)},
		{defaults, "default-service-account", NextPod,
			"ServiceAccount of runs that specify none; empty means default", option.Text(&v.DefaultServiceAccount, "")},
		{defaults, "default-managed-by-label-value", NextPod,
			"value of the app.kubernetes.io/managed-by label", option.Text(&v.ManagedByLabel, "tekton-pipelines")},
		{defaults, "default-max-matrix-combinations-count", NextTask, "maximum runs per matrix", option.Number(&v.MaxMatrix, 256, 1, math.MaxInt32)},
		{defaults, "default-imagepullbackoff-timeout", AtOnce,
			"how long to wait after the first image pull failure; 0 fails immediately", durationOptionDefaultZero(&v.ImagePullBackOffTimeout)},
		{defaults, "default-create-container-error-timeout", AtOnce,
			"how long to wait after a container creation error; 0 fails immediately", durationOptionDefaultZero(&v.CreateContainerErrorTimeout)},
		{defaults, "default-maximum-resolution-timeout", AtOnce,
			"time limit for resolving one reference; if unset, external resolvers get `2m`", resolutionTimeout(&v.ResolutionTimeout)},
		{defaults, "default-resolver-type", Created, "resolver for references without a name or resolver", option.Text(&v.DefaultResolver, "")},
		{defaults, "default-forbidden-env", NextPod, "comma-separated environment variables that pod templates must not set",
			option.Of(&v.ForbiddenEnv, nil, "list", parseList, formatList)},
		{defaults, "default-pod-template", NextPod, "defaults for fields that a run's pod template omits", yamlOption(&v.PodTemplate)},
		{defaults, "default-affinity-assistant-pod-template", NextRun, "pod template defaults for affinity assistants", yamlOption(&v.AssistantTemplate)},
		{defaults, "default-container-resource-requirements", NextPod,
			"resources for containers without any, keyed by container name, prefix-NAME or default", yamlOption(&v.ContainerResources)},
		{defaults, "default-workspace-repository", Created, "OCI repository that replaces volumeClaimTemplates; may contain `$(context.namespace)`",
			option.Of(&v.WorkspaceRepository, "", "string", parseRepository, func(text string) string { return text })},
		{defaults, plainhttp.Setting, NextPod, "hosts that registry workspaces may reach without TLS; none requires TLS",
			option.Of(&v.WorkspacePlainHTTP, plainhttp.Policy{}, "list", plainhttp.Parse, plainhttp.Policy.String)},
		{defaults, "default-task-run-workspace-binding", NextPod, "binding for required workspaces that a run leaves unbound", yamlOption(&v.WorkspaceBinding)},
	}, v.observabilityKeys()...)
}

// resultSizeLimit is the size limit of a Kubernetes object. As in Tekton, max-result-size must be
// less.
const resultSizeLimit = 1572864

// descriptionsOption binds keep-status-spec-descriptions. Provenance records it only if it is set,
// so that the default feature flags match Tekton's.
func (v *Values) descriptionsOption() option.Value {
	return option.Of(&v.KeepDescriptions, true, "boolean", func(text string) (bool, error) {
		keep, err := strconv.ParseBool(text)
		if err != nil {
			return false, errors.New("want true or false")
		}
		v.recordKeepDescriptions = keep
		return keep, nil
	}, strconv.FormatBool)
}

func durationOptionDefaultZero(field *time.Duration) option.Value {
	return nonNegativeDuration(field, time.Duration.String)
}

// resolutionTimeout leaves an unset timeout at 0, because the default depends on the resolver.
func resolutionTimeout(field *time.Duration) option.Value {
	return nonNegativeDuration(field, func(d time.Duration) string { return cmp.Or(d, time.Minute).String() })
}

func nonNegativeDuration(field *time.Duration, format func(time.Duration) string) option.Value {
	return option.Of(field, 0, "duration", func(text string) (time.Duration, error) {
		d, err := time.ParseDuration(text)
		if err != nil || d < 0 {
			return 0, errors.New("want a duration of 0 or more, such as 90s or 1h30m")
		}
		return d, nil
	}, format)
}

// parseMinutes parses a timeout. It maps "0" to -1, which the reconcilers treat as no timeout.
func parseMinutes(text string) (time.Duration, error) {
	const maxMinutes = int(math.MaxInt64 / time.Minute)
	n, err := strconv.Atoi(text)
	switch {
	case err != nil || n < 0 || n > maxMinutes:
		return 0, fmt.Errorf("want a number of minutes from 0 to %d", maxMinutes)
	case n == 0:
		return -1, nil
	default:
		return time.Duration(n) * time.Minute, nil
	}
}

func formatMinutes(d time.Duration) string {
	if d < 0 {
		return "0"
	}
	return strconv.Itoa(int(d / time.Minute))
}

func parseRepository(text string) (string, error) {
	if text != "" && !validation.IsRepository(text) {
		return "", errors.New("want REGISTRY/PATH without a tag; the only variable is " + crds.RepositoryNamespaceVariable)
	}
	return text, nil
}

func parseList(text string) ([]string, error) {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' }), nil
}

func formatList(words []string) string { return strings.Join(words, ",") }
