package resolution

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// Patience is how long an external resolver may leave a ResolutionRequest unanswered, unless Scope.Timeout is set.
const Patience = 2 * time.Minute

// RequestPath returns the API path of a ResolutionRequest, or of the collection if name is empty.
func RequestPath(namespace, name string) string {
	path := "/apis/" + crds.APIVersionResolution + "/namespaces/" + namespace + "/" + crds.ResourceResolutionRequests
	if name != "" {
		path += "/" + name
	}
	return path
}

// RequestName returns the name of a run's ResolutionRequest. As in Tekton, it is a hash of the run
// and the params, which makes creation idempotent.
func RequestName(namespace, run string, ref crds.ResolverRef) string {
	sum := fnv.New128a()
	sum.Write([]byte(namespace + "/" + run))
	params := slices.Clone(ref.Params)
	slices.SortStableFunc(params, func(a, b crds.Param) int { return strings.Compare(a.Name, b.Name) })
	for _, param := range params {
		value := param.Value.StringVal
		if param.Value.Type == crds.ParamTypeArray || param.Value.Type == crds.ParamTypeObject {
			raw, err := param.Value.MarshalJSON()
			if err != nil {
				panic(err) // unreachable: the value holds only strings
			}
			value = string(raw)
		}
		sum.Write([]byte(param.Name + value))
	}
	return ref.Resolver + "-" + hex.EncodeToString(sum.Sum(nil))
}

// Request returns the ResolutionRequest for a run's reference.
func Request(namespace, run string, owner metav1.OwnerReference, ref crds.ResolverRef) *crds.ResolutionRequest {
	return &crds.ResolutionRequest{
		APIVersion: crds.APIVersionResolution, Kind: crds.KindResolutionRequest,
		Namespace: namespace, Name: RequestName(namespace, run, ref),
		Labels:          map[string]string{crds.LabelResolver: ref.Resolver},
		OwnerReferences: []metav1.OwnerReference{owner},
		Spec:            crds.ResolutionRequestSpec{Params: ref.Params},
	}
}

// ErrPending means that no resolver has answered the ResolutionRequest yet.
var ErrPending = errors.New("no resolver has answered yet")

// requestTime returns when the run began to wait for a request. The API server's clock may be
// behind, so the result is not before the controller reported that the run is resolving.
func requestTime(request *crds.ResolutionRequest, run metav1.Object) time.Time {
	created := request.CreationTimestamp.Time
	if run, ok := run.(interface{ Succeeded() crds.Condition }); ok {
		if c := run.Succeeded(); strings.HasPrefix(c.Reason, "Resolving") && created.Before(c.LastTransitionTime.Time) {
			return c.LastTransitionTime.Time
		}
	}
	return created
}

// resolvedData returns the document in a ResolutionRequest's status. It does not require a
// Succeeded condition, because Tekton's resolvers set only the data.
func resolvedData(request *crds.ResolutionRequest, waited, timeout time.Duration) ([]byte, error) {
	switch condition := request.Succeeded(); {
	case condition.Status == "False":
		return nil, fmt.Errorf("error requesting remote resource: %s", condition.Message)
	case condition.Status == "True" || request.Status.Data != "":
		data, err := base64.StdEncoding.DecodeString(request.Status.Data)
		if err != nil {
			return nil, fmt.Errorf("the resolver returned invalid base64: %w", err)
		}
		return data, nil
	case waited >= timeout:
		return nil, fmt.Errorf("ResolutionRequest %q was not resolved within %s: check that the %q resolver is installed",
			request.Name, timeout, request.Labels[crds.LabelResolver])
	default:
		return nil, ErrPending
	}
}

func refSourceOf(status crds.ResolutionRequestStatus) *crds.RefSource {
	return cmp.Or(status.RefSource, status.Source)
}
