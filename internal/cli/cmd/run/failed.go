package run

import (
	"cmp"
	"context"

	"millrace/internal/cli/cmd/run/lastrun"
	"millrace/internal/cli/cmd/run/plan"
)

// addFailedTasks implements --failed. It reads the earlier runs only once, so that --watch repeats the same tasks after they have passed.
func (r *runner) addFailedTasks(ctx context.Context, in *plan.Input) error {
	target := in.Definitions.Target
	hasTarget := target != nil && in.Definitions.Err == nil
	if r.OnlyFailed && r.failed == nil && hasTarget {
		client, err := r.connectTo(cmp.Or(in.Namespace, target.Namespace), r.Err)
		if err != nil {
			return err
		}
		failed, err := lastrun.Of(client, target).Failed(ctx)
		if err != nil {
			return err
		}
		r.failed = append([]string{}, failed...) // not nil, even for a TaskRun
	}
	in.Failed = r.failed
	return nil
}
