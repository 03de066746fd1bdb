package plan

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
)

// This file handles workspaces that name one PVC. They are one directory, so an upload to one of them must reach the others.

// Holder returns the uploaded workspace whose volume a workspace shares, or else that workspace itself.
func (p *Plan) Holder(workspace string) string { return cmp.Or(p.shared[workspace].upload, workspace) }

// binds reports whether -w names a workspace.
func (a Arguments) binds(workspace string) bool {
	return slices.ContainsFunc(a.Workspaces, func(flag string) bool { return strings.HasPrefix(flag, workspace+"=") })
}

// encloses reports whether inner binds the same directory of a PVC as outer, or one below it.
func encloses(outer, inner crds.WorkspaceBinding) bool {
	a, b := outer.PersistentVolumeClaim, inner.PersistentVolumeClaim
	isSamePVC := a != nil && b != nil && a.ClaimName == b.ClaimName
	return isSamePVC && contains(path.Clean(outer.SubPath), path.Clean(inner.SubPath))
}

// enclosingMounts maps each workspace that -w leaves as written to one that encloses it: an uploaded one, or else the outermost.
func (p *Plan) enclosingMounts(written []crds.WorkspaceBinding) map[string]mount {
	mounts := map[string]mount{}
	isUploaded := func(b crds.WorkspaceBinding) bool { return slices.Contains(p.Uploaded(), b.Name) }
	for _, inner := range written {
		if inner.PersistentVolumeClaim == nil || p.args.binds(inner.Name) || isUploaded(inner) {
			continue
		}
		enclosing := collect.Filter(written, func(b crds.WorkspaceBinding) bool {
			return encloses(b, inner) && (!p.args.binds(b.Name) || isUploaded(b))
		})
		outer := slices.MinFunc(collect.Prefer(enclosing, isUploaded), func(a, b crds.WorkspaceBinding) int { return len(a.SubPath) - len(b.SubPath) })
		below := strings.TrimPrefix(path.Join("/", inner.SubPath), path.Join("/", outer.SubPath))
		mounts[inner.Name] = mount{outer.Name, strings.TrimPrefix(below, "/")}
	}
	return mounts
}

// shareUploads gives the volume of each uploaded workspace to the workspaces that it encloses.
func (p *Plan) shareUploads(written []crds.WorkspaceBinding) {
	p.shared = p.enclosingMounts(written)
	maps.DeleteFunc(p.shared, func(_ string, m mount) bool { return !slices.Contains(p.Uploaded(), m.upload) })
	for _, w := range written {
		b, m := runspec.Binding(p.Run, w.Name), p.shared[w.Name]
		isInside := func(inner crds.WorkspaceBinding) bool {
			return encloses(w, inner) && slices.Contains(p.Uploaded(), inner.Name)
		}
		switch {
		case b == nil || b.PersistentVolumeClaim == nil || p.args.binds(w.Name):
		case m.upload != "":
			*b = crds.WorkspaceBinding{Name: w.Name, SubPath: m.subPath, VolumeClaimTemplate: runspec.Binding(p.Run, m.upload).VolumeClaimTemplate}
			p.Run.GetAnnotations()[crds.AnnotationWorkspaceRepository] = crds.NoWorkspaceRepository // only a PVC can be shared
			p.Notes = append(p.Notes, fmt.Sprintf("The workspaces %s and %s name one PVC, so both get the upload", m.upload, w.Name))
		case slices.ContainsFunc(written, isInside):
			p.caveats = append(p.caveats,
				fmt.Sprintf("the workspace %q keeps its PVC, which has older files in place of your upload; upload with -w %[1]s=DIR,into=SUBDIR", w.Name))
		}
	}
}
