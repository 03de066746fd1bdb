package restores

import (
	"context"

	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
)

// observeTaskRun skips all further reads for a restored run, because some of them have effects. For example, a run that
// checks its concurrency group can cancel other runs.
func observeTaskRun(_ context.Context, p *taskrun.Pass) (held bool, _ error) {
	return mustFailTaskRun(p.Run), nil
}

// observePipelineRun is like observeTaskRun.
func observePipelineRun(_ context.Context, p *pipelinerun.Pass) (held bool, _ error) {
	return mustFailPipelineRun(p.Run), nil
}
