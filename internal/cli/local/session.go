package local

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/internal/cli/terminal"
)

// A Session carries out a Plan.
type Session struct {
	Config

	plan *Plan
	exec execFunc

	screen sync.Mutex // guards the terminal: held while a debug shell is open, and during each log write
	keys   *keyboard
	paused map[container]bool // the steps for which a debug shell was already opened; guarded by screen
}

// NewSession returns a session for one run.
func NewSession(plan *Plan, cfg Config) *Session {
	s := &Session{plan: plan, Config: cfg, keys: &keyboard{in: cfg.Stdin}, paused: map[container]bool{}}
	s.exec = s.execOverNetwork
	return s
}

// printf escapes control characters, because messages and file names can come from a pod.
func (s *Session) printf(format string, args ...any) {
	_, _ = io.WriteString(s.Stderr, terminal.Plain(fmt.Sprintf(format, args...), "\n")) // there is nowhere else to report the error
}

// scopeFlags returns the flags that select the namespace and cluster, for a kubectl command that is suggested to the user.
func (s *Session) scopeFlags() string {
	return strings.TrimSpace("-n " + s.Namespace + " " + s.KubectlFlags)
}

// Prepare marks a run as pending before it is created. If the run must wait for the CLI to set up its workspaces, Prepare also adds crds.LabelUploading.
func (s *Session) Prepare(ctx context.Context, run metav1.Object) error {
	// A run that was exported from the cluster may still bind the PVC of its upload.
	if err := s.checkFilesKept(ctx, run, workspacesOf(run)); err != nil || s.plan.isEmpty() {
		return err
	}
	if err := s.checkPermission(ctx); err != nil {
		return err
	}
	if len(s.plan.sources) > 0 {
		run.SetLabels(labels.Merge(run.GetLabels(), labels.Set{crds.LabelUpload: newUploadID()}))
	}
	switch run := run.(type) {
	case *crds.PipelineRun:
		run.Spec.Status = crds.PipelineRunSpecStatusPending
	case *crds.TaskRun:
		run.Spec.Status = crds.TaskRunSpecStatusPending
	}
	if s.plan.needsDefinition(run) {
		run.SetLabels(labels.Merge(run.GetLabels(), labels.Set{crds.LabelUploading: crds.UploadingAwaitsRepository}))
	} else if len(s.plan.sources) > 0 {
		run.SetLabels(labels.Merge(run.GetLabels(), labels.Set{crds.LabelUploading: "true"}))
	}
	return nil
}

// Start uploads the local directories and starts the pending run. If that fails or is interrupted, it deletes the run. Start
// may recreate the run under a new name. In that case it overwrites run with the new object.
func (s *Session) Start(ctx context.Context, run metav1.Object) error {
	err := s.checkFilesKept(ctx, run, workspacesOf(run)) // again, now that run keeps later runs from taking over the PVCs
	if err == nil && !s.plan.isEmpty() {
		err = s.start(ctx, run)
	}
	if err == nil {
		return nil
	}
	if deleteErr := s.deleteRun(ctx, run); deleteErr != nil {
		s.printf("%s %s did not start, and could not be deleted: %v\nTo delete it and its PVCs:\n  kubectl delete %s %[2]s %[5]s\n",
			kindOf(run), run.GetName(), deleteErr, strings.ToLower(kindOf(run)), s.scopeFlags())
	} else {
		s.printf("Deleted %s %s/%s, which had not started\n", kindOf(run), s.Namespace, run.GetName())
	}
	return err
}

func (s *Session) start(ctx context.Context, run metav1.Object) error {
	if err := s.awaitEngine(ctx, run); err != nil {
		return err
	}
	registry, err := s.registryOf(ctx, run)
	if err != nil {
		return err
	}
	if err := s.bindClaims(ctx, run, registry); err != nil {
		return err
	}
	if err := s.createSecrets(ctx, run); err != nil {
		return err
	}
	if err := s.createClaims(ctx, run); err != nil {
		return err
	}
	uploaded, err := s.uploadAll(ctx, run, registry)
	if err != nil {
		return err
	}
	// The "test" operation keeps the patch from undoing a cancellation that arrived during the upload.
	operations := []patchOperation{{"op": "test", "path": "/spec/status", "value": kindOf(run) + "Pending"}, {"op": "remove", "path": "/spec/status"}}
	if run.GetLabels()[crds.LabelUploading] != "" {
		operations = append(operations, patchOperation{"op": "remove", "path": "/metadata/labels/" + strings.ReplaceAll(crds.LabelUploading, "/", "~1")})
	}
	if uploaded != "" {
		path := "/metadata/annotations/" + strings.ReplaceAll(crds.AnnotationWorkspaceInputs, "/", "~1")
		operations = append(operations, patchOperation{"op": "add", "path": path, "value": uploaded})
	}
	if err := s.patchRun(ctx, run, operations); err != nil {
		return fmt.Errorf("start the run, unless it was cancelled: %w", err)
	}
	if s.plan.leftovers {
		s.deleteExpiredClaims(ctx, "")
	}
	return nil
}

// Uploads maps the name of each uploaded workspace to the subdirectory that receives the files.
func (p *Plan) Uploads() map[string]string {
	uploads := map[string]string{}
	for _, s := range p.sources {
		uploads[s.workspace] = s.into
	}
	return uploads
}
