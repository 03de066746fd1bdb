package resolution

import (
	"time"

	"millrace/crds"
)

// Read gives the tests the steps with which Lookup reads an answered ResolutionRequest.
// It returns the resolved object and its source. Every error except ErrPending is permanent. An
// unanswered request fails once it is older than [Patience].
func Read[T any](request *crds.ResolutionRequest, kind string, now time.Time) (*T, *crds.RefSource, error) {
	data, err := resolvedData(request, now.Sub(request.CreationTimestamp.Time), Patience)
	if err != nil {
		return nil, nil, err
	}
	decoded, err := decodeDocument[T](data, kind)
	if err != nil {
		return nil, refSourceOf(request.Status), err
	}
	new(Scope).setDefaults(decoded.object)
	return decoded.object, refSourceOf(request.Status), nil
}
