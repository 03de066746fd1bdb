package upload

import (
	"bytes"
	"context"
	"errors"
	"path"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/runspec"
	"millrace/internal/files/uploads"
)

// OpenTaskDirectories lets the steps write to each new PVC that stands in for an emptyDir. The kubelet gives a task's directory the mode
// of the volume's top directory, which on a disk often lets only root write.
func (u Uploader) OpenTaskDirectories(ctx context.Context, run metav1.Object) error {
	hasNoPVC := func(workspace string) bool { return runspec.Binding(run, workspace).PersistentVolumeClaim == nil }
	workspaces := slices.DeleteFunc(runspec.Workspaces(run), func(workspace string) bool {
		return hasNoPVC(workspace) || !u.Volumes.plan.Downloads(workspace) || !runspec.HasTaskDirectories(runspec.Binding(run, workspace))
	})
	if len(workspaces) == 0 {
		return nil
	}
	// The helper also mounts the uploads, so that the new volumes are provisioned where one pod can have them all.
	helper := helperpod.New(run, slices.Concat(workspaces, slices.DeleteFunc(u.Volumes.plan.Uploaded(), hasNoPVC)), false)
	open := func(c cluster.Container) (err error) {
		for _, workspace := range workspaces {
			err = errors.Join(err, u.open(ctx, c, helperpod.WorkspacePath(workspace)))
		}
		return err
	}
	err := u.WithHelper(ctx, helper, open)
	if cluster.DeniedInPod(err) {
		u.Printf(changingMode)
		if rootErr := u.WithHelper(ctx, helperpod.AsRoot(helper), open); rootErr != nil {
			return notWritable(err, rootErr)
		}
		return nil
	}
	return err
}

// open makes dir writable by every user. If the helper's user does not own dir, it is enough that this user can write there.
func (u Uploader) open(ctx context.Context, c cluster.Container, dir string) error {
	if u.Call(ctx, c, nil, nil, "share", dir) == nil {
		return nil
	}
	var noFiles bytes.Buffer
	if err := new(uploads.Tree).Write(&noFiles, nil); err != nil {
		return err
	}
	return u.Call(ctx, c, &noFiles, &cluster.LimitedBuffer{}, "unpack", path.Join(dir, ".writable"))
}
