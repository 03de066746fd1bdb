package runs

import (
	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/formats/externalqueue"
	"millrace/internal/formats/pac"
)

// WaitChanged matches the updates that let a waiting PipelineRun advance without changing its spec: its upload
// has completed, or Pipelines-as-Code has queued it.
func WaitChanged(c indexer.Change) bool {
	if c.Old == nil || c.New == nil {
		return false
	}
	_, wasUploading := c.Old.Label(crds.LabelUploading)
	_, isUploading := c.New.Label(crds.LabelUploading)
	if state, _ := c.New.Label(pac.State); state != "queued" { // reading an annotation parses the object
		return wasUploading != isUploading
	}
	_, wasQueued := c.Old.Annotation(externalqueue.AnnotationPAC)
	_, isQueued := c.New.Annotation(externalqueue.AnnotationPAC)
	return wasUploading != isUploading || wasQueued != isQueued
}

// SkipsFinally matches the update in which a cancellation stops the finally tasks of a run. If the run was already being
// cancelled, its spec does not change.
func SkipsFinally(c indexer.Change) bool {
	if c.Old == nil || c.New == nil {
		return false
	}
	if _, ok := c.New.Label(pac.State); !ok { // reading an annotation parses the object
		return false
	}
	_, before := c.Old.Annotation(crds.AnnotationSkipFinally)
	_, after := c.New.Annotation(crds.AnnotationSkipFinally)
	return after && !before
}
