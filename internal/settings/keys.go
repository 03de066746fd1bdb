package settings

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"millrace/internal/config/option"
	"millrace/internal/trust"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/taskrun"
)

// The ConfigMaps that control runs.
const (
	FeatureFlags   = "feature-flags"
	ConfigDefaults = "config-defaults"
)

// Names are those of the ConfigMaps.
func Names() []string {
	return []string{FeatureFlags, ConfigDefaults, ConfigObservability, ConfigEvents}
}

// An Effect is when a change of a setting makes a difference, in words for people.
type Effect string

// What is frozen for whom: a run keeps what it began with, a pod what it was made with.
const (
	AtOnce   Effect = "immediately"
	NextRun  Effect = "for new runs"
	NextPod  Effect = "for new pods"
	NextTask Effect = "for new pipeline tasks"
	Created  Effect = "at admission"
	Restart  Effect = "after a restart"
)

// A Key is a setting that is served: a row of the table that the parser, the
// documentation and millrace config all come from.
type Key struct {
	ConfigMap, Name string
	Effect          Effect
	Help            string

	value option.Value
}

// Text is the value as text.
func (k Key) Text() string { return k.value.String() }

// Type is what the key takes, in a word.
func (k Key) Type() string { return k.value.Type() }

// Keys are the settings that are served, with their defaults.
func Keys() []Key { return new(Values).keys() }

// keys is the table, of values that have their defaults then.
func (v *Values) keys() []Key {
	flags, defaults := FeatureFlags, ConfigDefaults
	return append([]Key{
		{flags, "enable-api-fields", NextRun, "alpha allows nested pipelines and breakpoints; stable rejects beta fields", choice(&v.APIFields, Beta, Alpha, Stable)},
		{flags, "coschedule", NextRun, "which pods share a node: workspaces, pipelineruns, isolate-pipelinerun or disabled", choice(&v.Coschedule, coschedule.Workspaces, coschedule.PipelineRuns, coschedule.Isolate, coschedule.Disabled)},
		{flags, "results-from", NextPod, "termination-message (4 KiB per step, 12 KiB per pod) or sidecar-logs", choice(&v.ResultsFrom, taskrun.ResultsFromMessages, taskrun.ResultsFromLogs)},
		{flags, "max-result-size", NextPod, "maximum bytes per result with sidecar-logs", option.Number(&v.MaxResultSize, 4096, 1, tooLarge-1)},
		{flags, "enable-termination-message-compression", NextPod, "compress termination messages that would exceed the limit", option.Boolean(&v.CompressMessages, false)},
		{flags, "keep-pod-on-cancel", AtOnce, "stop the pod of a cancelled or timed-out run and keep its logs, instead of deleting it", option.Boolean(&v.KeepPodOnCancel, false)},
		{flags, "await-sidecar-readiness", NextPod, "the first step waits until every sidecar is ready or has finished", option.Boolean(&v.AwaitSidecars, true)},
		{flags, "running-in-environment-with-injected-sidecars", NextPod, "also wait for injected sidecars in tasks that declare none; false saves one API write per run", option.Boolean(&v.InjectedSidecars, true)},
		{flags, "enable-kubernetes-sidecar", NextPod, "run sidecars as native Kubernetes sidecars, which start in order and restart", option.Boolean(&v.NativeSidecars, false)},
		{flags, "disable-creds-init", NextPod, "do not give steps their ServiceAccount's credentials", option.Boolean(&v.DisableCredentials, false)},
		{flags, "require-git-ssh-secret-known-hosts", NextPod, "fail runs with an SSH Secret that lacks known_hosts", option.Boolean(&v.RequireKnownHosts, false)},
		{flags, "set-security-context", NextPod, "keep Millrace's containers non-root even in a root pod", option.Boolean(&v.SetSecurityContext, false)},
		{flags, "set-security-context-read-only-root-filesystem", NextPod, "Millrace's containers are read-only with either value", option.Boolean(&v.ReadOnlyRoot, false)},
		{flags, "enforce-nonfalsifiability", NextPod, "spire is unsupported and fails every TaskRun", choice(&v.Nonfalsifiability, "none", "spire")},
		{flags, "trusted-resources-verification-no-match-policy", NextRun, "ignore, warn or fail if no VerificationPolicy matches", choice(&v.NoMatchPolicy, trust.NoMatchIgnore, trust.NoMatchWarn, trust.NoMatchFail)},
		{flags, "disable-inline-spec", NextRun, "reject embedded specs in these kinds: taskrun, pipelinerun, pipeline", option.Of(&v.DisableInlineSpec, nil, "list", lowercaseWords, commas)},
		{flags, "enable-artifacts", NextRun, "allow artifacts", option.Boolean(&v.Artifacts, false)},
		{flags, "enable-provenance-in-status", NextRun, "record feature flags and the resolved source in status.provenance", option.Boolean(&v.ProvenanceInStatus, true)},
		{flags, "enable-param-enum", NextRun, "allow and enforce enum on params", option.Boolean(&v.ParamEnum, false)},
		{flags, "enable-cel-in-whenexpression", NextRun, "allow CEL in when expressions", option.Boolean(&v.CEL, false)},
		{flags, "enable-informer-cache-transforms", Restart, "strip managedFields and kubectl's last-applied annotation before caching", option.Boolean(&v.CacheTransforms, true)},

		{defaults, "default-timeout-minutes", NextRun, "timeout of runs that specify none; 0 disables it", option.Of(&v.DefaultTimeout, time.Hour, "minutes", minutes, printMinutes)},
		{defaults, "default-service-account", NextPod, "ServiceAccount of runs that specify none; empty means default", option.Text(&v.DefaultServiceAccount, "")},
		{defaults, "default-managed-by-label-value", NextPod, "value of the app.kubernetes.io/managed-by label", option.Text(&v.ManagedByLabel, "tekton-pipelines")},
		{defaults, "default-max-matrix-combinations-count", NextTask, "maximum runs per matrix", option.Number(&v.MaxMatrix, 256, 1, math.MaxInt32)},
		{defaults, "default-imagepullbackoff-timeout", AtOnce, "how long to wait after the first image pull failure; 0 fails immediately", patience(&v.ImagePullBackOffTimeout)},
		{defaults, "default-create-container-error-timeout", AtOnce, "how long to wait after a container creation error; 0 fails immediately", patience(&v.CreateContainerErrorTimeout)},
		{defaults, "default-maximum-resolution-timeout", AtOnce, "time limit for resolving one reference", duration(&v.ResolutionTimeout, time.Minute)},
		{defaults, "default-resolver-type", Created, "resolver for references without a name or resolver", option.Text(&v.DefaultResolver, "")},
		{defaults, "default-forbidden-env", NextPod, "comma-separated environment variables that pod templates must not set", option.Of(&v.ForbiddenEnv, nil, "list", words, commas)},
		{defaults, "default-pod-template", NextPod, "defaults for fields that a run's pod template omits", document(&v.PodTemplate)},
		{defaults, "default-affinity-assistant-pod-template", NextRun, "pod template defaults for affinity assistants", document(&v.AssistantTemplate)},
		{defaults, "default-container-resource-requirements", NextPod, "resources for containers without any, keyed by container name, prefix-NAME or default", document(&v.ContainerResources)},
		{defaults, "default-task-run-workspace-binding", NextPod, "binding for required workspaces that a run leaves unbound", document(&v.WorkspaceBinding)},
	}, v.observabilityKeys()...)
}

// tooLarge is the bound that Tekton has for results: what is larger than an object can
// be is no limit that anybody means.
const tooLarge = 1572864

func patience(to *time.Duration) option.Value { return duration(to, 0) }

func duration(to *time.Duration, byDefault time.Duration) option.Value {
	return option.Of(to, byDefault, "duration", func(text string) (time.Duration, error) {
		d, err := time.ParseDuration(text)
		if err != nil || d < 0 {
			return 0, errors.New("want a duration of 0 or more, as 90s or 1h30m")
		}
		return d, nil
	}, time.Duration.String)
}

// minutes is a time-out; "0" is none, which the reconcilers have negative numbers for.
func minutes(text string) (time.Duration, error) {
	const most = int(math.MaxInt64 / time.Minute)
	n, err := strconv.Atoi(text)
	switch {
	case err != nil || n < 0 || n > most:
		return 0, fmt.Errorf("want a number of minutes from 0 to %d", most)
	case n == 0:
		return -1, nil
	default:
		return time.Duration(n) * time.Minute, nil
	}
}

func printMinutes(d time.Duration) string {
	if d < 0 {
		return "0"
	}
	return strconv.Itoa(int(d / time.Minute))
}

func words(text string) ([]string, error) {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' }), nil
}

func commas(words []string) string { return strings.Join(words, ",") }
