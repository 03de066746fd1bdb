package settings

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/controller/config/option"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/taskrun"
	"millrace/internal/network/plainhttp"
	"millrace/internal/remote/trust"
)

// The ConfigMaps that control runs.
const (
	FeatureFlags   = "feature-flags"
	ConfigDefaults = "config-defaults"
)

// Names returns the names of the cluster's settings ConfigMaps.
func Names() []string {
	return []string{FeatureFlags, ConfigDefaults, ConfigObservability, ConfigEvents, ConfigArtifactStorage}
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
	Help            string // Markdown for docs/operate/configuration.md

	value option.Value
}

// Text returns the setting's value as text.
func (k Key) Text() string { return k.value.String() }

// Type names the setting's type.
func (k Key) Type() string { return k.value.Type() }

// Words returns the allowed values, or nil if the type is not an enumeration.
func (k Key) Words() []string { return k.value.Words() }

// Keys returns the supported settings, with their default values.
func Keys() []Key { return new(Values).bindKeys() }

// bindKeys resets v to the defaults, and returns one Key per setting that writes to v's field.
func (v *Values) bindKeys() []Key {
	flags, defaults := FeatureFlags, ConfigDefaults
	return append([]Key{
		{flags, "enable-api-fields", NextRun,
			"Selects the API fields that you may use: `stable`, `beta` (stable and beta fields) or `alpha` (also nested pipelines and breakpoints).",
			caseInsensitiveChoice(&v.APIFields, Beta, Alpha, Stable)},
		{flags, "coschedule", NextRun,
			"Selects which pods [share a node](../use/scheduling.md): `workspaces`, `pipelineruns`, `isolate-pipelinerun` or `disabled`.",
			caseInsensitiveChoice(&v.Coschedule, placement.Workspaces, placement.PipelineRuns, placement.Isolate, placement.Disabled)},
		{flags, "results-from", NextPod,
			"Selects how results leave a pod: `termination-message` (4 KiB per step, 12 KiB per pod) or `sidecar-logs` (for larger results).",
			caseInsensitiveChoice(&v.ResultsFrom, taskrun.ResultsFromMessages, taskrun.ResultsFromLogs)},
		{flags, "max-result-size", NextPod,
			"Limits the size of one result, in bytes, if `results-from` is `sidecar-logs`.",
			option.Number(&v.MaxResultSize, 4096, 1, resultSizeLimit-1)},
		{flags, "enable-termination-message-compression", NextPod,
			"Compresses a step's results if they would not fit in the termination message of the step's container.",
			option.Boolean(&v.CompressMessages, false)},
		{flags, "keep-pod-on-cancel", AtOnce,
			"Stops the pod of a cancelled or timed-out run instead of deleting the pod, so that you can still read the logs.",
			option.Boolean(&v.KeepPodOnCancel, false)},
		{flags, "await-sidecar-readiness", NextPod,
			"Makes the first step wait until every sidecar is ready or has finished.",
			option.Boolean(&v.AwaitSidecars, true)},
		{flags, "running-in-environment-with-injected-sidecars", NextPod,
			"Makes the first step wait for sidecars that a webhook injects, such as a service mesh's proxy, even if the Task declares no sidecar.",
			option.Boolean(&v.InjectedSidecars, true)},
		{flags, "enable-kubernetes-sidecar", NextPod,
			"Runs sidecars as native Kubernetes sidecars, which start in order and restart when they exit.",
			option.Boolean(&v.NativeSidecars, false)},
		{flags, "disable-creds-init", NextPod,
			"Stops Millrace from giving steps the git and registry credentials in the Secrets of the run's ServiceAccount.",
			option.Boolean(&v.DisableCredentials, false)},
		{flags, "require-git-ssh-secret-known-hosts", NextPod,
			"Fails a run if a git SSH Secret of the run's ServiceAccount has no `known_hosts` entry.",
			option.Boolean(&v.RequireKnownHosts, false)},
		{flags, "set-security-context", NextPod,
			"Millrace always [restricts the containers that it adds](security.md#pod-security). " +
				"If the ConfigMap itself has `true`, they are also non-root where a run would need root.",
			v.securityContextOption()},
		{flags, "set-security-context-read-only-root-filesystem", NextPod,
			"Has no effect. The containers that Millrace adds have a read-only root file system, except `working-dir-initializer`, which follows its step.",
			option.Boolean(&v.ReadOnlyRoot, false)},
		{flags, "enforce-nonfalsifiability", NextPod,
			"Must be `none`. Millrace does not support Tekton's other value, `spire`, and fails every TaskRun if you set that value.",
			caseInsensitiveChoice(&v.Nonfalsifiability, "none", "spire")},
		{flags, "trusted-resources-verification-no-match-policy", NextRun,
			"Selects what a run does if no VerificationPolicy (a signature rule) matches its remote Task or Pipeline: `ignore`, `warn` or `fail`.",
			caseInsensitiveChoice(&v.NoMatchPolicy, trust.NoMatchIgnore, trust.NoMatchWarn, trust.NoMatchFail)},
		{flags, "disable-inline-spec", NextRun,
			"Lists the kinds that must not contain a `taskSpec` or `pipelineSpec`, separated by commas: `taskrun`, `pipelinerun` or `pipeline`.",
			option.Of(&v.DisableInlineSpec, nil, "list", parseLowercaseList, formatList)},
		{flags, "enable-artifacts", NextRun,
			"Lets steps report [artifacts](../reference/runs.md#artifacts).",
			option.Boolean(&v.Artifacts, false)},
		{flags, "enable-provenance-in-status", NextRun,
			"Records in each run's `status.provenance` which feature flags applied, and where a remote Task or Pipeline was fetched from.",
			option.Boolean(&v.ProvenanceInStatus, true)},
		{flags, "keep-status-spec-descriptions", NextRun,
			"Keeps `description` fields when Millrace copies a Task or Pipeline into a run's status or a child run. `true` makes runs larger.",
			option.Boolean(&v.KeepDescriptions, false)},
		{flags, "enable-param-enum", NextRun,
			"Lets a param list its allowed values in `enum`, and rejects other values.",
			option.Boolean(&v.ParamEnum, false)},
		{flags, "enable-cel-in-whenexpression", NextRun,
			"Allows Common Expression Language (CEL) in [`when` expressions](../use/concepts.md#when-expression).",
			option.Boolean(&v.CEL, false)},
		{flags, "enable-wait-exponential-backoff", NextRun,
			"Has no effect, except that a run's `status.provenance` records it. Millrace always retries a failed request with a backoff.",
			option.Boolean(&v.WaitBackoff, false)},
		{flags, "surface-pod-events", AtOnce,
			"Changes only wording. A run's status always reports a warning about its pending pod. With `true`, the text is the same as Tekton's.",
			option.Boolean(&v.SurfacePodEvents, false)},
		{flags, "enable-immutable-labels", Created,
			"Rejects changes to a run's [pipeline labels](security.md#updates), such as `tekton.dev/pipelineRun`. Tekton always rejects such changes.",
			option.Boolean(&v.ImmutableLabels, true)},
		{flags, "reserve-largest-step", NextPod,
			"Makes a pod request the resources of its [largest step](../use/scheduling.md), instead of the sum of all steps.",
			option.Boolean(&v.ReserveLargestStep, false)},
		{flags, "mask-secrets", NextPod,
			"Turns [masking](../use/mask-secrets.md) on or off for tasks without the annotation. If it is empty, each task that has a secret is masked.",
			option.OptionalBoolean(&v.MaskSecrets)},
		{flags, "require-mask-secrets", NextPod,
			"Lists the namespaces in which secrets are always masked, separated by commas. In a name, `*` matches any text.",
			option.Of(&v.RequireMaskSecrets, nil, "list", parseNamespaces, formatList)},
		{flags, "per-namespace-configuration", NextRun,
			"Lets a namespace override some settings in [ConfigMaps of its own](#settings-for-a-namespace).",
			option.Boolean(&v.PerNamespace, false)},
		{flags, "non-overridable-fields", NextRun,
			"Lists the keys that [a namespace](#lock-a-key) must not set, separated by commas.",
			keyListValue{option.Text(&v.NonOverridable, "")}},
		{flags, "enable-informer-cache-transforms", Restart,
			"Saves memory by leaving `managedFields` and kubectl's last-applied annotation out of the controller's cache.",
			option.Boolean(&v.CacheTransforms, true)},

		{defaults, "default-timeout-minutes", NextRun,
			"Sets the timeout of a run that specifies none. `0` means no timeout.",
			option.Of(&v.DefaultTimeout, time.Hour, "minutes", parseMinutes, formatMinutes)},
		{defaults, "default-service-account", NextPod,
			"Names the ServiceAccount of a run that specifies none.",
			option.Text(&v.DefaultServiceAccount, "default")},
		{defaults, "default-managed-by-label-value", NextPod,
			"Sets the value of the label `app.kubernetes.io/managed-by` on TaskRuns and their pods.",
			option.Of(&v.ManagedByLabel, "tekton-pipelines", "string", parseLabelValue, func(text string) string { return text })},
		{defaults, "default-max-matrix-combinations-count", NextTask,
			"Limits the number of runs that one [matrix](../use/concepts.md#matrix) may create.",
			option.Number(&v.MaxMatrix, 256, 1, math.MaxInt32)},
		{defaults, "default-imagepullbackoff-timeout", AtOnce,
			"Sets how long a run waits for an image after the first failed pull. With `0s`, the run fails at once.",
			durationOptionDefaultZero(&v.ImagePullBackOffTimeout)},
		{defaults, "default-create-container-error-timeout", AtOnce,
			"Sets how long a run waits after the kubelet fails to create a container. With `0s`, the run fails at once.",
			durationOptionDefaultZero(&v.CreateContainerErrorTimeout)},
		{defaults, "default-maximum-resolution-timeout", AtOnce,
			"Limits the time to fetch one remote definition. For a resolver that runs in a separate controller, the default is two minutes.",
			resolutionTimeout(&v.ResolutionTimeout)},
		{defaults, "default-resolver-type", Created,
			"Sets the [resolver](../use/resolvers.md), such as `git`, for a `taskRef`, `pipelineRef` or step `ref` that omits both `name` and `resolver`.",
			option.Text(&v.DefaultResolver, "")},
		{defaults, "default-forbidden-env", NextPod,
			"Lists the environment variables that a run's pod template must not set, separated by commas.",
			option.Of(&v.ForbiddenEnv, nil, "list", parseList, formatList)},
		{defaults, "default-pod-template", NextPod,
			"Sets default pod fields in YAML, such as `nodeSelector`. They apply if the run's own `podTemplate` omits them.",
			yamlOption(&v.PodTemplate)},
		{defaults, "default-affinity-assistant-pod-template", NextRun,
			"Holds a pod template in YAML for [affinity assistant](../use/scheduling.md) pods.",
			yamlOption(&v.AssistantTemplate)},
		{defaults, "default-container-resource-requirements", NextPod,
			"Sets default requests and limits in task pods. Each YAML key is a container name, `prefix-NAME` (containers named `NAME-*`) or `default`.",
			yamlOption(&v.ContainerResources)},
		{defaults, "default-workspace-repository", Created,
			"Names an OCI repository that [stores workspaces](../use/registry-workspaces.md) in place of `volumeClaimTemplate` PVCs. " +
				"In the name, `$(context.namespace)` stands for the run's namespace.",
			option.Of(&v.WorkspaceRepository, "", "string", parseRepository, func(text string) string { return text })},
		{defaults, plainhttp.Setting, NextPod,
			"Lists the hosts to which pods and the controller may [send logins and files without TLS](#plain-http).",
			option.Of(&v.WorkspacePlainHTTP, plainhttp.Policy{}, "list", plainhttp.Parse, plainhttp.Policy.String)},
		{defaults, "default-task-run-workspace-binding", NextPod,
			"Sets the volume, such as `emptyDir: {}`, for a required [workspace](../use/concepts.md#workspace) if the run supplies no volume.",
			yamlOption(&v.WorkspaceBinding)},
	}, v.observabilityKeys()...)
}

// resultSizeLimit is the size limit of a Kubernetes object. As in Tekton, max-result-size must be
// less.
const resultSizeLimit = 1572864

// securityContextOption returns the option for set-security-context. As in Tekton, the default is true. Only an operator's own
// "true" also forbids root, because that has a price: restored files lose their owners, and OpenShift chooses another SCC.
func (v *Values) securityContextOption() option.Value {
	return securityContextValue{option.Boolean(&v.SetSecurityContext, true), v}
}

type securityContextValue struct {
	option.Value

	values *Values
}

func (s securityContextValue) Set(text string) error {
	err := s.Value.Set(text)
	s.values.ForbidRoot = err == nil && s.values.SetSecurityContext
	return err
}

func durationOptionDefaultZero(field *time.Duration) option.Value {
	return nonNegativeDuration(field, time.Duration.String)
}

// resolutionTimeout returns the option for a resolution timeout. An unset timeout stays 0, because the default depends on the resolver.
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
		return "", errors.New("want REGISTRY/PATH without a scheme or tag; the only variable is " + crds.RepositoryNamespaceVariable)
	}
	return text, nil
}

func parseLabelValue(text string) (string, error) {
	if len(content.IsLabelValue(text)) > 0 {
		return "", errors.New("want a label value: at most 63 letters, digits, dashes, underscores and dots, with a letter or digit at each end")
	}
	return text, nil
}

func parseList(text string) ([]string, error) { return splitList(text), nil }

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' })
}

var namespacePattern = regexp.MustCompile(`^[a-z0-9*-]+$`)

// parseNamespaces parses a list of namespace patterns. As the whole value, "true" means all namespaces, and "false" none.
func parseNamespaces(text string) ([]string, error) {
	switch text = strings.ToLower(text); text {
	case "true":
		text = "*"
	case "false":
		text = ""
	}
	names := splitList(text)
	if slices.ContainsFunc(names, func(name string) bool { return !namespacePattern.MatchString(name) }) {
		return nil, errors.New("want namespaces separated by commas, such as ci,team-*")
	}
	return names, nil
}

func formatList(words []string) string { return strings.Join(words, ",") }
