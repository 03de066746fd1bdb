package plan

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
)

// This file prepares a run for its uploads and downloads.

// An Output is the value of --out WORKSPACE:PATH=DIR.
type Output struct {
	Workspace, Path, Dir string
	Optional             bool // the flag is saved, and the task that writes Path may be left out
}

func (o Output) String() string { return o.Workspace + ":" + o.Path }

// Uploaded returns the names of the workspaces in p.Uploads.
func (p *Plan) Uploaded() []string {
	return collect.Map(p.Uploads, func(s worktree.Source) string { return s.Workspace })
}

// Downloads reports whether an output is in the volume of a workspace.
func (p *Plan) Downloads(workspace string) bool {
	return slices.ContainsFunc(p.Outputs, func(o Output) bool { return p.Holder(o.Workspace) == workspace })
}

// Transfers reports whether files are copied to or from the volume of a workspace.
func (p *Plan) Transfers(workspace string) bool {
	return slices.Contains(p.Uploaded(), workspace) || p.Downloads(workspace)
}

// NeedsExec reports whether the command must reach into a pod.
func (p *Plan) NeedsExec() bool { return len(p.Uploads)+len(p.Outputs) > 0 || p.Debug }

// withUploadsAsPVCs returns the arguments with new-pvc:SIZE for each upload. The default size leaves room for the files that the tasks build.
func (p *Plan) withUploadsAsPVCs() Arguments {
	args := p.args
	args.Workspaces = slices.Clone(args.Workspaces)
	for _, s := range p.Uploads {
		flag := s.Workspace + "=new-pvc:" + s.Size
		if s.Size == "" {
			flag = s.Workspace + "=" + newPVC(4*s.Tree.Bytes)
		}
		if i := slices.IndexFunc(args.Workspaces, worktree.IsSource); i >= 0 { // the user's uploads come first, in the order of their flags
			args.Workspaces[i] = flag
		} else {
			args.Workspaces = append(args.Workspaces, flag)
		}
	}
	return args
}

// addTransfers adds the annotations for uploads and --debug to run, and checks that its workspace bindings allow the uploads and downloads.
// The argument written is the original object from the user's YAML file.
func (p *Plan) addTransfers(written metav1.Object, c git.Checkout) error {
	run, annotations := p.Run, collect.Merged(p.Run.GetAnnotations(), nil)
	delete(annotations, crds.AnnotationDebug) // a run that was exported from a cluster may have these annotations
	delete(annotations, crds.AnnotationEdits)
	if !keepsInputs(run) {
		delete(annotations, crds.AnnotationWorkspaceInputs)
	}
	if p.Debug {
		annotations[crds.AnnotationDebug] = "true"
	}
	for _, s := range p.Uploads {
		if runspec.IsRerun(run) {
			return fmt.Errorf("-w %s: a rerun continues with the files of its source run; remove the flag, or the annotation %s",
				s.Workspace, crds.AnnotationRerunOf)
		}
		b := runspec.Binding(run, s.Workspace)
		if b == nil {
			return fmt.Errorf("-w %s: no task that runs uses this workspace; remove the flag", s.Workspace)
		}
		// Prefer the volumeClaimTemplate from the user's YAML: it may name a storage class or a size that the tasks need.
		if own := runspec.Binding(written, s.Workspace); own != nil && own.VolumeClaimTemplate != nil {
			template := own.VolumeClaimTemplate.DeepCopy()
			if s.Size != "" {
				template.Spec.Resources = b.VolumeClaimTemplate.Spec.Resources
			}
			b.VolumeClaimTemplate = template
		}
		p.Warnings = append(p.Warnings, s.Warnings...)
		for _, omitted := range s.Tree.Omitted {
			p.Warnings = append(p.Warnings, filepath.Join(s.Dir, omitted)+" is not uploaded, because it is not a file, directory or symlink")
		}
	}
	if uploaded := p.Uploaded(); len(uploaded) > 0 {
		annotations[crds.AnnotationLocalSource] = strings.Join(uploaded, ",")
	}
	crds.PreventSigning(annotations)
	run.SetAnnotations(annotations)
	if err := p.separateTasks(runspec.Bindings(written), c); err != nil {
		return err
	}
	for _, b := range runspec.Bindings(run) {
		if b.VolumeClaimTemplate != nil && p.args.StorageClass != "" {
			b.VolumeClaimTemplate.Spec.StorageClassName = &p.args.StorageClass
		}
	}
	p.shareUploads(runspec.Bindings(written))
	p.configureGit(c)
	return cmp.Or(p.keepCaches(), p.checkOutputs())
}

// noteCheckout records the branch and the commit of the uploaded repository, for millrace list. c may be nil.
func (p *Plan) noteCheckout(c *git.Checkout) {
	annotations := p.Run.GetAnnotations()
	delete(annotations, crds.AnnotationLocalBranch) // a run that was exported from a cluster may have them
	delete(annotations, crds.AnnotationLocalCommit)
	if c == nil || c.Head == "" {
		return
	}
	if annotations[crds.AnnotationLocalCommit] = c.Head; c.Changed {
		annotations[crds.AnnotationLocalCommit] += "+"
	}
	if c.Branch != "" {
		annotations[crds.AnnotationLocalBranch] = c.Branch
	}
}

func (p *Plan) checkOutputs() error {
	for _, o := range p.Outputs {
		switch b := runspec.Binding(p.Run, o.Workspace); {
		case b == nil:
			return fmt.Errorf("--out %s: the run binds no workspace %q; check the name, or pass -w %[2]s=new-pvc:1Gi", o, o.Workspace)
		case b.VolumeClaimTemplate == nil && b.PersistentVolumeClaim == nil:
			return fmt.Errorf("--out %s: a task cannot leave files in this kind of volume; pass -w %s=new-pvc:1Gi", o, o.Workspace)
		case runspec.HasVariable(b):
			return fmt.Errorf("--out %s: the workspace's binding contains a variable; bind it with -w instead", o)
		}
	}
	return nil
}

// keepCaches applies the values of --cache. Each is a path relative to the uploaded directories, which a run gets from the previous run.
func (p *Plan) keepCaches() error {
	for _, dir := range p.args.Caches {
		if len(p.Directories()) == 0 && p.Redirects() {
			return fmt.Errorf("--cache %s: the run clones into a new directory each time; "+
				"pass --clone-task TASK to upload your files instead, or remove the flag", dir)
		} else if len(p.Uploads) == 0 {
			return fmt.Errorf("--cache %s: the run uploads no directory; pass -w NAME=./DIR, or remove the flag", dir)
		}
		for i := range p.Directories() {
			if err := keepCache(&p.Uploads[i], path.Clean(dir)); err != nil {
				return fmt.Errorf("--cache %s: %w", dir, err)
			}
		}
	}
	return nil
}

func keepCache(s *worktree.Source, dir string) error {
	inVolume := path.Join(s.Into, dir)
	isInWorkspace := !path.IsAbs(dir) && filepath.IsLocal(inVolume) && inVolume != "."
	if !isInWorkspace || uploads.Within(s.Into, inVolume) {
		return fmt.Errorf("name a directory inside the workspace, by its path from %s, such as node_modules", s.Dir)
	}
	if slices.Contains(strings.Split(dir, "/"), ".git") {
		return errors.New(".git cannot be kept; use the option git=true of -w")
	}
	// A file that the user deletes would otherwise stay in the cache, and be tested.
	for _, e := range s.Tree.Entries {
		if name := path.Join(s.Into, e.Name); !e.Mode.IsDir() && (uploads.Within(name, inVolume) || uploads.Within(inVolume, name)) {
			return fmt.Errorf("a cache cannot overlap the upload, which has %s; add the directory to .gitignore, or name another", filepath.Join(s.Dir, e.Name))
		}
	}
	s.Caches = append(s.Caches, inVolume)
	return nil
}

// keepsInputs reports whether run should keep crds.AnnotationWorkspaceInputs, which names the files to pull from an OCI registry.
// A user may export a PipelineRun's child run and run it again. It should then start with the same files as the original. So the
// annotation stays, unless the user has replaced the emptyDir binding of a workspace that the annotation lists.
func keepsInputs(run metav1.Object) bool {
	registry, err := crds.RegistryWorkspacesOf(run.GetAnnotations(), nil)
	return err == nil && len(registry.Workspaces) > 0 &&
		!slices.ContainsFunc(runspec.Bindings(run), func(b crds.WorkspaceBinding) bool { return registry.Find(b.Name) != nil && b.EmptyDir == nil })
}
