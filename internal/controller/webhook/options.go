package webhook

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/api/validation"
)

// applyDefaults gives a new run the latest defaults of its namespace, because the run keeps them.
func (c Config) applyDefaults(kinds kindTable, req admissionRequest) admissionResult {
	return c.withOptions(req, !req.isUpdate, func(o validation.Options) admissionResult { return kinds.applyDefaults(req, o) })
}

// validate checks a run with the settings of its namespace. It accepts a definition if either the cluster's settings allow it, as Tekton does, or
// its namespace's. Before it rejects either, it reads the latest settings: the same file may have just turned on a feature.
func (c Config) validate(kinds kindTable, req admissionRequest) admissionResult {
	check := func(o validation.Options) admissionResult {
		o.ImmutableLabels = o.ImmutableLabels && !req.mayRelabel(c.SystemNamespace)
		return kinds.validate(req, o)
	}
	result := c.withOptions(req, false, check)
	dependsOnNamespace := c.NamespaceOptions != nil && (req.isRun() || req.isDefinition())
	if len(result.errs) > 0 && dependsOnNamespace {
		return c.withNamespaceOptions(req, true, check)
	}
	return result
}

// withOptions calls decide with the namespace's settings for a run, and with the cluster's for any other kind.
func (c Config) withOptions(req admissionRequest, latest bool, decide func(validation.Options) admissionResult) admissionResult {
	if c.NamespaceOptions == nil || !req.isRun() {
		return decide(c.Options())
	}
	return c.withNamespaceOptions(req, latest, decide)
}

func (c Config) withNamespaceOptions(req admissionRequest, latest bool, decide func(validation.Options) admissionResult) admissionResult {
	o, err := c.NamespaceOptions(req.namespace, latest)
	if err != nil {
		return admissionResult{failureStatus: &apierrors.NewServiceUnavailable(err.Error()).ErrStatus}
	}
	return decide(o)
}

func (req admissionRequest) isRun() bool {
	return req.kind.Kind == crds.KindTaskRun || req.kind.Kind == crds.KindPipelineRun
}

func (req admissionRequest) isDefinition() bool {
	return req.kind.Kind == crds.KindTask || req.kind.Kind == crds.KindPipeline || req.kind.Kind == crds.KindStepAction
}
