// Package local connects a run to the user's machine: it uploads directories, downloads files and opens shells.
//
//	create the run, pending ─▶ choose PVCs or a registry ─▶ upload ─▶ start the run ─▶ (shells) ─▶ download
//
// Files pass through a helper TaskRun, whose one step mounts the PVCs and waits. The step has the image and the
// security context of a step that uses the workspace, so it runs as the same Unix user and passes the same admission checks.
// The CLI runs the helper program (entrypoint/local) in that step through pods/exec, with the user's RBAC permissions.
//
// Guarantees:
//
//  1. Every PVC, Secret and helper TaskRun is created with the run as its owner.
//  2. No task starts before the upload is complete. If the upload fails, the run is deleted.
//  3. A run with uploaded files or a shell starts only if it is marked so that Tekton Chains skips it.
//  4. An upload is the tree as it was at one moment (snapshot.go), without the ignored files (ignore.go).
//  5. A download writes only inside its directory, and never destroys the only copy of a file (merge.go).
//  6. Files go to an OCI repository only if the run would store its workspaces there anyway (registry.go).
//  7. A run that reuses an earlier run's PVC starts with the same files as on a new one, except for --cache (reuse.go).
package local

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/files/uploads"
	"millrace/reconcile/rerun"
)

// A Plan holds what one run needs from the user's machine. The zero value needs nothing.
type Plan struct {
	// Warnings lists the files that cannot be uploaded, and the ignore rules that do not apply.
	Warnings []string

	created time.Time // a download keeps the files that changed later
	sources []source
	outputs []output
	debug   bool
	claims  []*corev1.PersistentVolumeClaim
	secrets []*corev1.Secret
	history *history // of the download, once it has started
	// recreated means that Tekton's webhook admits the run, so its workspaces cannot be bound to other PVCs later.
	recreated bool
	// leftovers means that an upload may leave an expired PVC behind, because it has used that PVC as its seed.
	leftovers bool
}

// A source is the value of -w NAME=./DIR[,into=SUBDIR][,size=SIZE][,git=true].
type source struct {
	workspace, dir, into, size string
	git                        bool

	root     string        // dir as an absolute path without symlinks
	tree     *uploads.Tree // the files that dir held when the Plan was created
	warnings []string
	caches   []string // the values of --cache, relative to the workspace
	snapshot *snapshot
	sent     *uploads.Tree // the files that were uploaded, with their hashes

	reuse
}

// An output is the value of --out WORKSPACE:PATH=DIR.
type output struct{ workspace, path, dir string }

func (o output) String() string { return o.workspace + ":" + o.path }

// NewPlan parses the values of -w and --out, and lists the files to upload. It also returns the -w values, with each local directory replaced by new-pvc:SIZE.
func NewPlan(workspaces, outputs []string, debug bool) (*Plan, []string, error) {
	p, bindings := &Plan{created: time.Now(), debug: debug}, slices.Clone(workspaces)
	for i, assignment := range workspaces {
		name, value, _ := strings.Cut(assignment, "=")
		if !strings.HasPrefix(value, ".") && !filepath.IsAbs(value) {
			continue
		}
		s, err := newSource(name, value)
		if err != nil {
			return nil, nil, fmt.Errorf("-w %s: %w", assignment, err)
		}
		p.Warnings = append(p.Warnings, s.warnings...)
		for _, omitted := range s.tree.Omitted {
			p.Warnings = append(p.Warnings, filepath.Join(s.dir, omitted)+" is not uploaded, because it is not a file, directory or symlink")
		}
		// The default PVC size leaves room for the files that the tasks build.
		size := fmt.Sprintf("%dGi", 1+(4*s.tree.Bytes)>>30)
		if s.size != "" {
			size = s.size
		}
		p.sources, bindings[i] = append(p.sources, s), name+"=new-pvc:"+size
	}
	for _, text := range outputs {
		o, err := parseOutput(text)
		if err != nil {
			return nil, nil, fmt.Errorf("--out %s: %w", text, err)
		}
		p.outputs = append(p.outputs, o)
	}
	return p, bindings, nil
}

func newSource(workspace, value string) (source, error) {
	s := source{workspace: workspace, dir: value, into: "."}
	// A directory's name may contain a comma. So strip one ",option" at a time from the end, and stop as soon as the remaining path exists.
	for _, err := os.Stat(s.dir); err != nil; _, err = os.Stat(s.dir) {
		comma := strings.LastIndex(s.dir, ",")
		if comma < 0 {
			return s, fmt.Errorf("%w; name an existing directory", err)
		}
		switch key, text, _ := strings.Cut(s.dir[comma+1:], "="); key {
		case "into":
			s.into = path.Clean(text)
		case "size":
			if size, err := resource.ParseQuantity(text); err != nil || size.Sign() <= 0 {
				return s, errors.New("specify a size such as size=5Gi")
			}
			s.size = text
		case "git":
			if s.git = text == "true"; !s.git && text != "false" {
				return s, errors.New("specify git=true or git=false")
			}
		default:
			return s, fmt.Errorf("unknown option %q; use ./DIR[,into=SUBDIR][,size=SIZE][,git=true]", key)
		}
		s.dir = s.dir[:comma]
	}
	if info, err := os.Stat(s.dir); err != nil || !info.IsDir() {
		return s, fmt.Errorf("%s is not a directory; name the directory that holds it", s.dir)
	}
	if !filepath.IsLocal(s.into) {
		return s, errors.New("into must be a relative path inside the workspace")
	}
	var err error
	if s.root, err = resolve(s.dir); err == nil && s.git {
		err = checkRepository(s.root)
	}
	if err == nil {
		s.tree, s.warnings, err = scan(s.dir)
	}
	return s, err
}

func parseOutput(text string) (output, error) {
	from, dir, _ := strings.Cut(text, "=")
	workspace, name, _ := strings.Cut(from, ":")
	o := output{workspace: workspace, path: path.Clean(name), dir: dir}
	if workspace == "" || name == "" || dir == "" {
		return o, errors.New("use WORKSPACE:PATH=DIR, such as source:build/reports=./reports")
	}
	if !filepath.IsLocal(o.path) {
		return o, errors.New("PATH must be relative to the workspace, and inside it")
	}
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return o, fmt.Errorf("%s is a file; name the directory to copy into", dir)
	}
	_, err := destination(dir)
	return o, err
}

// Apply adds the annotations for uploads and --debug to run, and checks that its workspace bindings allow the uploads and downloads.
// The argument written is the original object from the user's YAML file.
func (p *Plan) Apply(run, written metav1.Object) error {
	annotations := map[string]string{}
	maps.Copy(annotations, run.GetAnnotations())
	delete(annotations, crds.AnnotationDebug) // a run that was exported from a cluster may have this annotation
	if !keepsInputs(run) {
		delete(annotations, crds.AnnotationWorkspaceInputs)
	}
	if p.debug {
		annotations[crds.AnnotationDebug] = "true"
	}
	for _, s := range p.sources {
		if isRerun(run) {
			return fmt.Errorf("-w %s: a rerun continues with the files of its source run; remove the flag, or the annotation %s",
				s.workspace, crds.AnnotationRerunOf)
		}
		b := binding(run, s.workspace)
		if b == nil {
			return fmt.Errorf("-w %s: no task that runs uses this workspace; remove the flag", s.workspace)
		}
		// Prefer the volumeClaimTemplate from the user's YAML: it may name a storage class or a size that the tasks need.
		if own := binding(written, s.workspace); own != nil && own.VolumeClaimTemplate != nil {
			template := own.VolumeClaimTemplate.DeepCopy()
			if s.size != "" {
				template.Spec.Resources = b.VolumeClaimTemplate.Spec.Resources
			}
			b.VolumeClaimTemplate = template
		}
		if s.git {
			trustRepositories(run)
		}
	}
	if uploaded := p.uploaded(); len(uploaded) > 0 {
		annotations[crds.AnnotationLocalSource] = strings.Join(uploaded, ",")
	}
	crds.PreventSigning(annotations)
	run.SetAnnotations(annotations)

	for _, o := range p.outputs {
		switch b := binding(run, o.workspace); {
		case b == nil:
			return fmt.Errorf("--out %s: the run binds no workspace %q; check the name, or pass -w %[2]s=new-pvc:1Gi", o, o.workspace)
		case b.VolumeClaimTemplate == nil && b.PersistentVolumeClaim == nil:
			return fmt.Errorf("--out %s: only a PVC keeps its files after the run; pass -w %s=new-pvc:1Gi", o, o.workspace)
		case strings.Contains(b.SubPath, "$(") || b.PersistentVolumeClaim != nil && strings.Contains(b.PersistentVolumeClaim.ClaimName, "$("):
			return fmt.Errorf("--out %s: the workspace's binding contains a variable; bind it with -w instead", o)
		}
	}
	return nil
}

func (p *Plan) uploaded() (workspaces []string) {
	for _, s := range p.sources {
		workspaces = append(workspaces, s.workspace)
	}
	return workspaces
}

func (p *Plan) downloaded() (workspaces []string) {
	for _, o := range p.outputs {
		if !slices.Contains(workspaces, o.workspace) {
			workspaces = append(workspaces, o.workspace)
		}
	}
	return workspaces
}

func (p *Plan) transfers(workspace string) bool {
	return slices.Contains(p.uploaded(), workspace) || slices.Contains(p.downloaded(), workspace)
}

// isRerun reports whether run reuses tasks of an earlier run. crds.AnnotationRerunOf alone does not show that, because a copy of a rerun has it too.
func isRerun(run metav1.Object) bool {
	pipelineRun, ok := run.(*crds.PipelineRun)
	return ok && run.GetAnnotations()[crds.AnnotationRerunOf] != "" && rerun.Requested(pipelineRun)
}

func (p *Plan) isEmpty() bool { return !p.needsExec() && len(p.secrets) == 0 }

func (p *Plan) needsExec() bool { return len(p.sources) > 0 || len(p.outputs) > 0 || p.debug }

func count(files int, bytes int64) string {
	if files == 1 {
		return "1 file (" + byteSize(bytes) + ")"
	}
	return fmt.Sprintf("%d files (%s)", files, byteSize(bytes))
}

func byteSize(bytes int64) string {
	switch {
	case bytes < 1e3:
		return fmt.Sprintf("%d B", bytes)
	case bytes < 1e6:
		return fmt.Sprintf("%.1f kB", float64(bytes)/1e3)
	default:
		return fmt.Sprintf("%.1f MB", float64(bytes)/1e6)
	}
}

// binding returns a run's binding of a workspace, or nil.
func binding(run metav1.Object, workspace string) *crds.WorkspaceBinding {
	bindings := bindingsOf(run)
	if i := slices.IndexFunc(bindings, func(b crds.WorkspaceBinding) bool { return b.Name == workspace }); i >= 0 {
		return &bindings[i]
	}
	return nil
}

func workspacesOf(run metav1.Object) (names []string) {
	for _, b := range bindingsOf(run) {
		names = append(names, b.Name)
	}
	return names
}

func bindingsOf(run metav1.Object) []crds.WorkspaceBinding {
	switch run := run.(type) {
	case *crds.PipelineRun:
		return run.Spec.Workspaces
	case *crds.TaskRun:
		return run.Spec.Workspaces
	default:
		return nil
	}
}
