package kubetext

import (
	"errors"
	"maps"
	"net/http"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A sample is a text or an error, with the names of all the predicates that are true of it.
type sample[T any] struct {
	input T
	want  []string
}

func checkSamples[T any](t *testing.T, predicates map[string]func(T) bool, samples []sample[T]) {
	t.Helper()
	untested := maps.Clone(predicates)
	for _, s := range samples {
		for name, holds := range predicates {
			want := slices.Contains(s.want, name)
			if got := holds(s.input); got != want {
				t.Errorf("%s(%v) = %t, want %t", name, s.input, got, want)
			}
			if want {
				delete(untested, name)
			}
		}
	}
	for name := range untested {
		t.Errorf("no sample satisfies %s", name)
	}
}

func statusError(code int32, message string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Code: code, Message: message}}
}

func forbidden(message string) error {
	return statusError(http.StatusForbidden, `pods "p" is forbidden: `+message)
}

const overQuota = "exceeded quota: q, requested: pods=1,requests.cpu=500m, used: pods=2,requests.cpu=1, limited: pods=2,requests.cpu=1"

func TestErrorsOfTheAPIServer(t *testing.T) {
	predicates := map[string]func(error) bool{
		"IsQuotaExceeded": IsQuotaExceeded, "IsFromQuotaPlugin": IsFromQuotaPlugin, "IsQuotaUnknown": IsQuotaUnknown,
		"LacksCreatePermission": LacksCreatePermission, "IsAdmissionNotReady": IsAdmissionNotReady, "IsNamespaceTerminating": IsNamespaceTerminating,
		"IsServiceAccountMissing": IsServiceAccountMissing, "IsPodSecurityViolation": IsPodSecurityViolation,
		"IsDeniedByWebhook": IsDeniedByWebhook, "IsDeniedByPolicy": IsDeniedByPolicy, "IsDeniedByTekton": IsDeniedByTekton,
		"IsFieldUnknownToTekton": IsFieldUnknownToTekton, "IsWebhookUnavailable": IsWebhookUnavailable,
		"IsConversionFailure": IsConversionFailure, "IsExecTargetGone": IsExecTargetGone,
		"IsFromPolicy": func(err error) bool { return IsFromPolicy(err, "sidecars") },
	}
	const tekton = `admission webhook "validation.webhook.pipeline.tekton.dev" denied the request: `
	checkSamples(t, predicates, []sample[error]{
		{input: nil},
		{input: errors.New(overQuota)},
		{input: errors.New(`failed calling webhook "w"`)},
		{forbidden(overQuota), []string{"IsQuotaExceeded", "IsFromQuotaPlugin"}},
		{statusError(http.StatusForbidden, `admission webhook "w" denied the request: exceeded quota`), []string{"IsQuotaExceeded", "IsDeniedByWebhook"}},
		{forbidden("status unknown for quota: q, resources: pods"), []string{"IsQuotaUnknown"}},
		{forbidden(`User "u" cannot create resource "pods" in API group "" in the namespace "ci"`), []string{"LacksCreatePermission"}},
		{forbidden("not yet ready to handle request"), []string{"IsAdmissionNotReady"}},
		{forbidden("unable to create new content in namespace ci because it is being terminated"), []string{"IsNamespaceTerminating"}},
		{forbidden(`error looking up service account ci/a: serviceaccount "a" not found`), []string{"IsServiceAccountMissing"}},
		{forbidden(`violates PodSecurity "restricted:latest": runAsNonRoot != true`), []string{"IsPodSecurityViolation"}},
		{forbidden("unable to validate against any security context constraint"), []string{"IsPodSecurityViolation"}},
		{forbidden("ValidatingAdmissionPolicy 'sidecars' with binding 'b' denied request: no"), []string{"IsDeniedByPolicy", "IsFromPolicy"}},
		{forbidden("ValidatingAdmissionPolicy 'sidecars-2' with binding 'b' denied request: no"), []string{"IsDeniedByPolicy"}},
		{statusError(http.StatusBadRequest, tekton+"validation failed: missing field(s): spec"), []string{"IsDeniedByWebhook", "IsDeniedByTekton"}},
		{
			statusError(http.StatusBadRequest, tekton+`decoding request failed: cannot decode incoming new object: json: unknown field "x"`),
			[]string{"IsDeniedByWebhook", "IsFieldUnknownToTekton"},
		},
		{apierrors.NewInternalError(errors.New(`failed calling webhook "w": connection refused`)), []string{"IsWebhookUnavailable"}},
		{NewWebhookUnavailable("it has no rules"), []string{"IsWebhookUnavailable"}},
		{apierrors.NewTooManyRequests("conversion webhook for tekton.dev/v1beta1, Kind=Task failed", 1), []string{"IsConversionFailure"}},
		{errors.New(`unable to upgrade connection: container not found ("step-s")`), []string{"IsExecTargetGone"}},
		{errors.New("cannot exec into a container in a completed pod; current phase is Failed"), []string{"IsExecTargetGone"}},
	})
	checkSamples(t, map[string]func(string) bool{"ProxyCannotConnect": ProxyCannotConnect}, []sample[string]{
		{"error trying to reach service: dial tcp 10.0.0.7:6060: connect: connection refused", []string{"ProxyCannotConnect"}},
		{input: "404 page not found"},
	})
}

func TestRejectionsForQuotaAndLimitRangeAreParsed(t *testing.T) {
	want := QuotaRejection{Quota: "q", Requested: "pods=1,requests.cpu=500m", Limited: "pods=2,requests.cpu=1"}
	if got, ok := ParseQuotaRejection(forbidden(overQuota).Error()); !ok || got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got, ok := ParseQuotaRejection(ExceededQuota); ok {
		t.Errorf("got %+v from a rejection without amounts", got)
	}
	if cpu := ParseQuantities(want.Requested)["requests.cpu"]; cpu.MilliValue() != 500 {
		t.Errorf("got %s of CPU, want 500m", &cpu)
	}
	for _, list := range []string{"", "cpu", "cpu=1e999999999", "cpu=1xy"} {
		if got := ParseQuantities(list); got != nil {
			t.Errorf("ParseQuantities(%q) = %v, want nil", list, got)
		}
	}
	allowed, requested, ok := ParsePodMemoryRejection(`pods "p" is forbidden: maximum memory usage per Pod is 900Mi, but limit is 1Gi`)
	if !ok || allowed != "900Mi" || requested != "1Gi" {
		t.Errorf("got %q allowed and %q requested", allowed, requested)
	}
}

func TestMessagesOfTheScheduler(t *testing.T) {
	predicates := map[string]func(string) bool{
		"LacksResources": LacksResources, "ExceedsPodLimit": ExceedsPodLimit, "ExceedsVolumeLimit": ExceedsVolumeLimit,
		"ViolatesPodAffinity": ViolatesPodAffinity, "ConflictsWithOtherPods": ConflictsWithOtherPods, "HasCordonedNode": HasCordonedNode,
		"PreemptionCannotHelp": PreemptionCannotHelp, "AwaitsUnboundClaim": AwaitsUnboundClaim, "IsFromVolumeBinding": IsFromVolumeBinding,
		"BlamesClaim": func(message string) bool { return BlamesClaim(message, "data") },
	}
	const (
		none       = "0/3 nodes are available: "
		full       = none + "1 Insufficient memory, 1 Too many pods, 2 Insufficient nvidia.com/gpu."
		preemption = " preemption: " + none
		notHelpful = " Preemption is not helpful for scheduling"
	)
	checkSamples(t, predicates, []sample[string]{
		{full, []string{"LacksResources", "ExceedsPodLimit"}},
		{none + "3 Insufficient cpu." + preemption + "3" + notHelpful + ".", []string{"LacksResources", "PreemptionCannotHelp"}},
		{none + "3 Insufficient cpu." + preemption + "1" + notHelpful + ", 2 No preemption victims found for incoming pod.", []string{"LacksResources"}},
		{none + "3 node(s) exceed max volume count.", []string{"ExceedsVolumeLimit"}},
		{none + "1 node(s) were unschedulable, 2 node(s) didn't match pod affinity rules.", []string{"HasCordonedNode", "ViolatesPodAffinity"}},
		{none + "3 node(s) didn't match pod anti-affinity rules.", []string{"ConflictsWithOtherPods"}},
		{none + "3 node(s) didn't match pod topology spread constraints.", []string{"ConflictsWithOtherPods"}},
		{input: none + "3 node(s) didn't match Pod's node affinity/selector."},
		{none + "pod has unbound immediate PersistentVolumeClaims.", []string{"AwaitsUnboundClaim"}},
		{`running PreBind plugin "VolumeBinding": binding volumes: context deadline exceeded`, []string{"IsFromVolumeBinding"}},
		{none + `persistentvolumeclaim "data" not found.`, []string{"BlamesClaim"}},
		{input: none + `persistentvolumeclaim "data-2" not found.`},
	})
	if got, want := LackingResources(full), []corev1.ResourceName{"memory", "nvidia.com/gpu"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestMessagesOfTheKubeletAndRuntimes(t *testing.T) {
	predicates := map[string]func(string) bool{
		"BlamesEphemeralStorage": BlamesEphemeralStorage, "ExceedsPodStorageLimit": ExceedsPodStorageLimit,
		"IsRuntimeTimeout": IsRuntimeTimeout, "AwaitsKubeletCache": AwaitsKubeletCache,
		"IsMemoryLimitTooLow": IsMemoryLimitTooLow, "LacksUserNamespaces": LacksUserNamespaces, "IsRemovedLogLine": IsRemovedLogLine,
		"IsMissingLog":      func(text string) bool { return IsMissingLog([]byte(text)) },
		"BlamesImageVolume": func(message string) bool { return BlamesImageVolume(message, "/tekton/bin") },
		"MissingSecret":     func(message string) bool { name, ok := MissingSecret(message); return ok && name == "token" },
		"OutOfResource":     func(reason string) bool { name, ok := OutOfResource(reason); return ok && name == corev1.ResourceCPU },
	}
	const noUserNamespaces = "can't set `spec.hostUsers: false`, runtime does not support user namespaces"
	checkSamples(t, predicates, []sample[string]{
		{"OutOfcpu", []string{"OutOfResource"}},
		{"Pod ephemeral local storage usage exceeds the total limit of containers 1Mi. ", []string{"BlamesEphemeralStorage", "ExceedsPodStorageLimit"}},
		{`Container step-a exceeded its local ephemeral storage limit "1Mi". `, []string{"BlamesEphemeralStorage"}},
		{`Usage of EmptyDir volume "v" exceeds the limit "1Mi". `, []string{"ExceedsPodStorageLimit"}},
		{"context deadline exceeded", []string{"IsRuntimeTimeout"}},
		{"failed to sync secret cache: timed out waiting for the condition", []string{"AwaitsKubeletCache"}},
		{`secret "token" not found`, []string{"MissingSecret"}},
		{input: `configmap "token" not found`},
		{"pod set memory limit 8388608 too low; should be at least 12582912 bytes", []string{"IsMemoryLimitTooLow"}},
		{noUserNamespaces, []string{"LacksUserNamespaces"}},
		{input: noUserNamespaces + ": connection refused"},
		{`failed to generate spec: failed to mkdir "": mkdir : no such file or directory`, []string{"BlamesImageVolume"}},
		{`exec: "/tekton/bin/entrypoint": no such file or directory`, []string{"BlamesImageVolume"}},
		{input: `failed to generate spec: failed to mkdir "/data": mkdir /data: read-only file system`},
		{"unable to retrieve container logs for containerd://0a1b", []string{"IsRemovedLogLine", "IsMissingLog"}},
		{`failed to try resolving symlinks in path "/var/log/pods/0.log": no such file or directory`, []string{"IsMissingLog"}},
		{input: "a line of the step\nunable to retrieve container logs for x\n"},
	})
}

func TestWarningEvents(t *testing.T) {
	onWarning := func(holds func(string) bool) func(corev1.Event) bool {
		return func(event corev1.Event) bool { return holds(Warning(event)) }
	}
	predicates := map[string]func(corev1.Event) bool{
		"IsMountWarning": onWarning(IsMountWarning), "QuotesMountWarning": onWarning(QuotesMountWarning), "IsSchedulingWarning": onWarning(IsSchedulingWarning),
		"SandboxError": onWarning(func(warning string) bool {
			message, ok := SandboxError(warning)
			return ok && message == "no IP address"
		}),
		"LacksVolumePlugin":     onWarning(func(warning string) bool { return LacksVolumePlugin(warning, "bin") }),
		"IsStorageClassMissing": func(event corev1.Event) bool { return IsStorageClassMissing(event, "fast") },
	}
	checkSamples(t, predicates, []sample[corev1.Event]{
		{
			corev1.Event{Reason: "FailedMount", Message: `failed to get Plugin from volumeSpec for volume "bin" err=no volume plugin matched`},
			[]string{"IsMountWarning", "QuotesMountWarning", "LacksVolumePlugin"},
		},
		{corev1.Event{Reason: "FailedScheduling", Message: "0/1 nodes are available"}, []string{"IsSchedulingWarning"}},
		{corev1.Event{Reason: "FailedCreatePodSandBox", Message: "no IP address"}, []string{"SandboxError"}},
		{corev1.Event{Reason: "ProvisioningFailed", Message: `storageclass.storage.k8s.io "fast" not found`}, []string{"IsStorageClassMissing"}},
		{input: corev1.Event{Reason: "ProvisioningFailed", Message: "the pool is full"}},
	})
}

func TestProbeFailureKeepsOnlyTheKubeletsOwnText(t *testing.T) {
	const refused = "dial tcp 10.0.0.7:80: connect: connection refused"
	for message, want := range map[string]ProbeFailure{
		`Readiness probe failed: Get "http://10.0.0.7/?token=secret": ` + refused: {Probe: "Readiness", SafeError: refused},
		"(combined from similar events): Startup probe failed: " + refused:        {Probe: "Startup", SafeError: refused},
		"Readiness probe failed: the password is secret":                          {Probe: "Readiness"},
		"Readiness probe errored and resulted in unknown state: rpc error":        {Probe: "Readiness", Errored: true},
		"Liveness probe failed: " + refused:                                       {},
	} {
		if got, ok := ParseProbeFailure(corev1.Event{Reason: "Unhealthy", Message: message}); got != want || ok != (want.Probe != "") {
			t.Errorf("%s: got %+v and %t, want %+v", message, got, ok, want)
		}
	}
}
