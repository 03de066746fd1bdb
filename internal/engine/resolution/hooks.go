package resolution

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
)

// Hooks connect [Load] to the rest of the controller. Each may be nil. An error
// that a hook returns is transient, and the reconcile is retried.
type Hooks struct {
	// Fetch gets a document from the git, bundles, http or hub resolver. It must not block on the
	// network: it returns a pending Outcome and enqueues the run later.
	Fetch func(context.Context, Query) ([]byte, Outcome, error)
	// ClusterPolicy returns the settings of the cluster resolver.
	ClusterPolicy func(context.Context) (ClusterPolicy, error)
	// Verify checks every Task and Pipeline that any resolver delivers.
	Verify func(context.Context, Document) (Verdict, error)
	// Admit applies the cluster's admission policies to a remote definition. It returns
	// the spec if a policy changed it. The error of a denial wraps ErrInvalid.
	Admit func(ctx context.Context, q Query, metadata metav1.ObjectMeta, spec []byte) ([]byte, Outcome, error)
	// Checksum returns the SHA-256 digest that the cluster resolver reports for a JSON
	// document. Its errors fail the run. Default: the digest that Source computes.
	Checksum func(raw []byte) ([]byte, error)
	// NewVerify returns a replacement for Verify that serves one Scope, and so needs to read the policies only once.
	NewVerify func() func(context.Context, Document) (Verdict, error)
	// SharedPins lets PipelineRuns share their pins. Set it for both reconcilers, or for neither.
	SharedPins *SharedPins
}

// IsRemote reports whether resolver is one of the built-in resolvers that use the network.
func IsRemote(resolver string) bool {
	return slices.Contains([]string{"git", "bundles", "http", "hub"}, resolver)
}

// IsCustom reports whether resolver is not built in, and so needs an external controller.
func IsCustom(resolver string) bool {
	return resolver != "" && resolver != crds.ResolverCluster && !IsRemote(resolver)
}

// A Query is a request for the Task, Pipeline or StepAction that a run refers to.
type Query struct {
	Run     metav1.Object
	Kind    string
	Ref     crds.ResolverRef
	Timeout time.Duration
}

// A Document is a resolved Task or Pipeline before conversion and defaulting.
type Document struct {
	Namespace string // the run's namespace
	Kind      string
	Ref       crds.ResolverRef // what was resolved; it may be empty for a copy
	Raw       []byte           // JSON, in the document's own apiVersion
	Source    *crds.RefSource  // the document's origin; nil if an external resolver reported none
}

// A Verdict is the result of verifying a Document.
type Verdict struct {
	Condition *crds.Condition // the verification condition to add to the run's status; may be nil
	Rejected  error           // if set, the run fails with reason ResourceVerificationFailed
}

// ClusterPolicy restricts the cluster resolver. The zero value allows everything.
type ClusterPolicy struct {
	Disabled         error  // why the cluster resolver is disabled; nil if it is enabled
	DefaultKind      string // used if the kind param is omitted; empty means the kind that the reference needs
	DefaultNamespace string // used if the namespace param is omitted; empty means the run's namespace, unless RequireNamespace is set
	RequireNamespace bool
	Allowed, Blocked []string
}

// objectKey returns the namespace and name that ref refers to, with the policy's defaults applied.
func (p ClusterPolicy) objectKey(ref crds.ResolverRef, kind, runNamespace string) (types.NamespacedName, error) {
	namespace := p.DefaultNamespace
	if namespace == "" && !p.RequireNamespace && !slices.ContainsFunc(ref.Params, func(p crds.Param) bool { return p.Name == "namespace" }) {
		namespace = runNamespace
	}
	key, err := Cluster(ref, kind, namespace)
	return key, cmp.Or(err, CheckDefaultKind(ref, kind, p.DefaultKind, "cluster-resolver-config"))
}

// CheckDefaultKind returns an error if ref has no "kind" param and the default-kind setting in the
// resolver's ConfigMap differs from the expected kind.
func CheckDefaultKind(ref crds.ResolverRef, kind, defaultKind, configMap string) error {
	given := slices.ContainsFunc(ref.Params, func(p crds.Param) bool { return p.Name == "kind" && p.Value.StringVal != "" })
	if given || defaultKind == "" || strings.EqualFold(defaultKind, kind) {
		return nil
	}
	return fmt.Errorf("param kind is missing and default-kind in %s is %.63q: set kind to %s", configMap, defaultKind, strings.ToLower(kind))
}

func (p ClusterPolicy) checkAccess(key types.NamespacedName) error {
	allowed := slices.Contains(p.Allowed, key.Namespace)
	switch {
	case p.Disabled != nil:
		return p.Disabled
	case len(validation.IsDNS1123Label(key.Namespace))+len(validation.IsDNS1123Subdomain(key.Name)) > 0:
		return fmt.Errorf("cluster resolver: %.320q is not a valid object name: correct the namespace and name params", key)
	case p.blocks(key.Namespace):
		return fmt.Errorf("access to specified namespace %s is blocked: see blocked-namespaces in cluster-resolver-config", key.Namespace)
	case !allowed && (len(p.Allowed) > 0 || slices.Contains(p.Blocked, "*")):
		return fmt.Errorf("access to specified namespace %s is not allowed: add it to allowed-namespaces in cluster-resolver-config", key.Namespace)
	default:
		return nil
	}
}

// blocks also reads an invalid list, such as "a;b" or "team-*", as its author meant it. A mistake must not lift the restriction.
func (p ClusterPolicy) blocks(namespace string) bool {
	isSeparator := func(r rune) bool {
		return !strings.ContainsRune("-*", r) && !unicode.In(r, unicode.Letter, unicode.Digit)
	}
	return slices.ContainsFunc(strings.FieldsFunc(strings.ToLower(strings.Join(p.Blocked, ",")), isSeparator), func(pattern string) bool {
		matches, _ := path.Match(pattern, namespace) // * is its only special character, so it is valid
		return matches && pattern != "*"
	})
}
