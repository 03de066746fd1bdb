package crds

import "millrace/crds/fields"

// The cache and the API clients decode these kinds with DecodeJSON, so that an object that
// bypassed the webhook gets the same value or an error. See fields.Decode.

// DecodeJSON decodes a stored Task.
func (t *Task) DecodeJSON(raw []byte) error { return fields.Decode(raw, t, neverStarted) }

// DecodeJSON decodes a stored Pipeline.
func (p *Pipeline) DecodeJSON(raw []byte) error { return fields.Decode(raw, p, neverStarted) }

// DecodeJSON decodes a stored StepAction.
func (a *StepAction) DecodeJSON(raw []byte) error { return fields.Decode(raw, a, neverStarted) }

// DecodeJSON decodes a stored TaskRun.
func (tr *TaskRun) DecodeJSON(raw []byte) error {
	return fields.Decode(raw, tr, func() bool { return tr.Status.TaskSpec != nil })
}

// DecodeJSON decodes a stored PipelineRun. A run that failed for an unknown field has a start
// time but no status.pipelineSpec. It stays undecodable, so that a rerun cannot drop the field.
func (pr *PipelineRun) DecodeJSON(raw []byte) error {
	return fields.Decode(raw, pr, func() bool { return pr.Status.PipelineSpec != nil })
}

func neverStarted() bool { return false }
