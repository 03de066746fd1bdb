package describe

import (
	"context"
	"time"

	"k8s.io/client-go/rest"
)

// Read returns the summary of a run, without its logs.
func Read(ctx context.Context, api rest.Interface, target Target) (*Summary, error) {
	snap, err := newClient(api, 0).fetch(ctx, target)
	if err != nil {
		return nil, err
	}
	return summarize(snap, time.Now()), nil
}
