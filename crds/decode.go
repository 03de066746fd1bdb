package crds

import "millrace/internal/api/fields"

// The cache and the API clients decode these kinds with DecodeJSON. It handles unknown fields as
// the webhook does, because a stored object may have bypassed the webhook. See fields.Decode.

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

// DecodeJSON decodes a stored PipelineRun. Unknown fields are tolerated only once the run has a
// status.pipelineSpec. A run that failed because of an unknown field has none, so decoding it keeps
// failing and a rerun cannot silently drop the field.
func (pr *PipelineRun) DecodeJSON(raw []byte) error {
	return fields.Decode(raw, pr, func() bool { return pr.Status.PipelineSpec != nil })
}

// DecodesKnownFieldsNormally is a marker method. It lets package wire skip DecodeJSON when the JSON has no unknown fields.
func (*Task) DecodesKnownFieldsNormally(*Task) {}

// DecodesKnownFieldsNormally is a marker method. It lets package wire skip DecodeJSON when the JSON has no unknown fields.
func (*Pipeline) DecodesKnownFieldsNormally(*Pipeline) {}

// DecodesKnownFieldsNormally is a marker method. It lets package wire skip DecodeJSON when the JSON has no unknown fields.
func (*StepAction) DecodesKnownFieldsNormally(*StepAction) {}

// DecodesKnownFieldsNormally is a marker method. It lets package wire skip DecodeJSON when the JSON has no unknown fields.
func (*TaskRun) DecodesKnownFieldsNormally(*TaskRun) {}

// DecodesKnownFieldsNormally is a marker method. It lets package wire skip DecodeJSON when the JSON has no unknown fields.
func (*PipelineRun) DecodesKnownFieldsNormally(*PipelineRun) {}

func neverStarted() bool { return false }
