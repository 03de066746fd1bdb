package kubetext

import (
	"fmt"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
)

func errorContains(err error, phrases ...string) bool {
	return err != nil && containsAny(err.Error(), phrases...)
}

func isForbiddenWith(err error, phrases ...string) bool {
	return apierrors.IsForbidden(err) && errorContains(err, phrases...)
}

// ExceededQuota is in every rejection by a ResourceQuota. It is exported so that a caller can search an object before decoding it.
const ExceededQuota = "exceeded quota"

// IsQuotaExceeded reports whether a create was rejected because the namespace has too little quota left.
func IsQuotaExceeded(err error) bool { return isForbiddenWith(err, ExceededQuota) }

// IsFromQuotaPlugin is stricter than [IsQuotaExceeded]: the message must have the form that the ResourceQuota admission plugin gives it.
// That plugin runs last, so its rejection shows that the rest of admission accepted the object.
func IsFromQuotaPlugin(err error) bool { return isForbiddenWith(err, "is forbidden: "+ExceededQuota) }

// IsQuotaUnknown reports whether a create was rejected because the usage of a new ResourceQuota has not been computed yet.
func IsQuotaUnknown(err error) bool { return isForbiddenWith(err, "status unknown for quota") }

// A QuotaRejection holds the parts of a ResourceQuota's rejection.
type QuotaRejection struct {
	Quota string // the name of the ResourceQuota
	// Requested and Limited are lists such as "pods=1,requests.cpu=500m", which [ParseQuantities] reads. They name only the exceeded resources.
	Requested, Limited string
}

var quotaRejection = regexp.MustCompile(ExceededQuota + `: (\S+), requested: (\S+), used: \S+, limited: (\S+)`)

// ParseQuotaRejection returns false if the message has no rejection by a ResourceQuota, or has one in an unknown form.
func ParseQuotaRejection(message string) (QuotaRejection, bool) {
	match := quotaRejection.FindStringSubmatch(message)
	if match == nil {
		return QuotaRejection{}, false
	}
	return QuotaRejection{Quota: match[1], Requested: match[2], Limited: match[3]}, true
}

// plainQuantity excludes a large exponent, which would take minutes to parse or compare.
var plainQuantity = regexp.MustCompile(`^\d{1,30}([a-zA-Z]{0,2}|e-?\d{1,2})$`)

// ParseQuantities parses a list such as "pods=1,requests.cpu=500m". It returns nil for other text.
func ParseQuantities(list string) map[string]resource.Quantity {
	quantities := map[string]resource.Quantity{}
	for item := range strings.SplitSeq(list, ",") {
		name, value, _ := strings.Cut(item, "=")
		if !plainQuantity.MatchString(value) {
			return nil
		}
		quantity, err := resource.ParseQuantity(value)
		if err != nil {
			return nil
		}
		quantities[name] = quantity
	}
	return quantities
}

var podMemoryRejection = regexp.MustCompile(`maximum memory usage per Pod is (\w+), but limit is (\w+)`)

// ParsePodMemoryRejection returns the two quantities in a LimitRange's rejection of a pod whose memory limits add up to too much.
func ParsePodMemoryRejection(message string) (allowed, requested string, ok bool) {
	match := podMemoryRejection.FindStringSubmatch(message)
	if match == nil {
		return "", "", false
	}
	return match[1], match[2], true
}

// LacksCreatePermission reports whether RBAC rejected a create. Admission uses the same status code.
func LacksCreatePermission(err error) bool { return isForbiddenWith(err, "cannot create resource") }

// IsAdmissionNotReady reports whether an API server that has just started rejected a request because its admission plugins have not synced.
func IsAdmissionNotReady(err error) bool {
	return isForbiddenWith(err, "not yet ready to handle request")
}

// IsNamespaceTerminating reports whether a create was rejected because its namespace is being deleted.
func IsNamespaceTerminating(err error) bool { return isForbiddenWith(err, "being terminated") }

// IsServiceAccountMissing reports whether a pod was rejected because admission could not find its ServiceAccount.
func IsServiceAccountMissing(err error) bool {
	return errorContains(err, "error looking up service account")
}

// IsPodSecurityViolation reports whether Pod Security admission or an OpenShift SCC rejected a pod.
func IsPodSecurityViolation(err error) bool {
	return isForbiddenWith(err, "violates PodSecurity", "security context constraint")
}

// IsDeniedByWebhook reports whether an admission webhook rejected a request. The status code does not show that, because the webhook chooses it.
func IsDeniedByWebhook(err error) bool { return errorContains(err, "denied the request") }

// IsDeniedByPolicy reports whether an admission policy rejected a request. A policy chooses its status code, as a webhook does.
func IsDeniedByPolicy(err error) bool { return errorContains(err, "denied request") }

// IsFromPolicy reports whether an error comes from the ValidatingAdmissionPolicy with this name.
func IsFromPolicy(err error, name string) bool {
	return errorContains(err, "ValidatingAdmissionPolicy '"+name+"'")
}

// IsDeniedByTekton reports whether Tekton is also installed, and its validating webhook found an object invalid.
func IsDeniedByTekton(err error) bool {
	return errorContains(err, `"validation.webhook.pipeline.tekton.dev" denied the request: validation failed`)
}

// IsFieldUnknownToTekton reports whether one of Tekton's webhooks could not decode an object, because it has a field that Tekton lacks.
func IsFieldUnknownToTekton(err error) bool {
	return errorContains(err, "cannot decode incoming new object: json: unknown field")
}

const webhookCallFailed = "failed calling webhook"

// IsWebhookUnavailable reports whether the API server could not call an admission webhook. The status is 500, but admission
// runs before storage, so the write certainly did not happen.
func IsWebhookUnavailable(err error) bool {
	return apierrors.IsInternalError(err) && errorContains(err, webhookCallFailed)
}

// NewWebhookUnavailable returns an error that satisfies [IsWebhookUnavailable], for an outage that the API server reports in another way.
func NewWebhookUnavailable(detail string) error {
	return apierrors.NewInternalError(fmt.Errorf("%s: %s", webhookCallFailed, detail))
}

// IsConversionFailure reports whether a request failed in a CRD's conversion webhook. The status is a generic 429 or 500.
func IsConversionFailure(err error) bool { return errorContains(err, "conversion webhook") }

// ProxyCannotConnect reports whether the body of a response from pods/proxy says that the API server could not reach the pod's port.
func ProxyCannotConnect(body string) bool {
	return strings.Contains(body, "error trying to reach service")
}
