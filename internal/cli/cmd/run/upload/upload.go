// Package upload sends local directories to a pending run's workspaces.
//
// Guarantees:
//
//  1. An upload is the tree as it was at one moment (snapshot.go), without the files that git ignores. With git=true,
//     it is a clean checkout of the commit that the plan names.
//  2. Files go to an OCI repository only if the run would store its workspaces there anyway (registry.go).
//  3. A run that reuses an earlier run's PVC starts with the same files as on a new one, except for --cache (reuse.go).
//  4. An upload replaces only the files of its own checkout (inventory.go).
package upload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/internal/formats/redirect"
)

// syncAttempts limits how often a sync starts over because a file has changed between hashing and sending.
const syncAttempts = 3

// An Uploader sends one run's directories to their Volumes.
type Uploader struct {
	helperpod.Runner

	Volumes *Volumes
	// ShowProgress, if set, receives each state of the progress bar instead of stderr. An empty line removes the bar.
	ShowProgress func(line string)
}

// A source is a directory and the state of its upload.
type source struct {
	worktree.Source
	reuse

	snapshot *snapshot
	sent     *uploads.Tree // the files that were uploaded, with their hashes
}

// Sent returns the files that Upload has sent from each directory. For a repository that the run clones, they are the files
// that the commit was made from, without hashes.
func (u Uploader) Sent() worktree.Manifest {
	sent := worktree.Manifest{}
	for _, s := range u.Volumes.sources {
		if s.sent != nil && s.Redirect == nil {
			sent[s.Root] = s.sent
		} else if s.sent != nil && sent[s.Root] == nil {
			sent[s.Root] = s.Tree
		}
	}
	return sent
}

func seedWorkspace(workspace string) string { return workspace + "-millrace-seed" }

// Upload uploads every local directory to its workspace. If the files go to an OCI registry, it returns the run's new crds.AnnotationWorkspaceInputs.
// If the upload may not write to a new volume, a helper TaskRun that runs as root makes the volume world-writable, and the upload is repeated.
// If an upload that uses an earlier run's PVC fails, it is repeated with less reuse, and finally with none.
func (u Uploader) Upload(ctx context.Context, run metav1.Object, registry crds.RegistryWorkspaces) (inputs string, err error) {
	if len(u.Volumes.sources) == 0 {
		return "", nil
	}
	defer func() {
		for i := range u.Volumes.sources {
			u.Volumes.sources[i].snapshot.close()
		}
	}()
	inRegistry := slices.ContainsFunc(u.Volumes.sources, func(s source) bool { return registry.Find(s.Workspace) != nil })
	for shared := false; ; {
		inputs, err := u.uploadOnce(ctx, run, registry)
		_, unreadable := errors.AsType[snapshotError](err)
		taken := slices.ContainsFunc(u.Volumes.sources, func(s source) bool { return s.taken != nil })
		mayShareVolumes := !taken && !shared && !inRegistry
		switch {
		case err == nil || unreadable || ctx.Err() != nil:
			return inputs, err
		case cluster.DeniedInPod(err) && mayShareVolumes:
			if rootErr := u.shareVolumes(ctx, run); rootErr != nil {
				return "", notWritable(err, rootErr)
			}
			shared = true
		case !u.Volumes.reuses():
			return "", err
		default:
			u.Printf("-- Trying again with a new PVC, because an earlier run's cannot be used: %v\n", err)
			if err := u.Volumes.reuseLess(ctx, run, err); err != nil {
				return "", err
			}
		}
	}
}

func (v *Volumes) reuses() bool {
	return slices.ContainsFunc(v.sources, func(s source) bool { return s.active() })
}

const changingMode = "-- The step's user cannot write to the new volume; changing its mode as root\n"

func notWritable(err, rootErr error) error {
	return fmt.Errorf("%w; set securityContext.fsGroup in the run's pod template, or use a storage class with writable volumes\n%w", err, rootErr)
}

// shareVolumes makes the new volumes writable by every user.
func (u Uploader) shareVolumes(ctx context.Context, run metav1.Object) error {
	u.Printf(changingMode)
	return u.WithHelper(ctx, helperpod.AsRoot(helperpod.New(run, u.Volumes.plan.Uploaded(), false)), func(c cluster.Container) (err error) {
		for _, workspace := range u.Volumes.plan.Uploaded() {
			err = errors.Join(err, u.Call(ctx, c, nil, nil, "share", helperpod.WorkspacePath(workspace)))
		}
		return err
	})
}

// uploadOnce starts one helper TaskRun, and uploads the directories that are not in their PVCs yet.
func (u Uploader) uploadOnce(ctx context.Context, run metav1.Object, registry crds.RegistryWorkspaces) (inputs string, err error) {
	helper := helperpod.New(run, u.Volumes.plan.Uploaded(), false)
	var pending []*source
	for i := range u.Volumes.sources {
		source := &u.Volumes.sources[i]
		if source.sent != nil && registry.Find(source.Workspace) == nil {
			continue
		}
		pending = append(pending, source)
		source.prepareSnapshot(ctx, source.active() || source.dirty) // reads the files while the helper's pod starts
		if name := seedWorkspace(source.Workspace); source.seed != "" {
			helper.Spec.TaskSpec.Workspaces = append(helper.Spec.TaskSpec.Workspaces, crds.WorkspaceDeclaration{Name: name, ReadOnly: true})
			helper.Spec.Workspaces = append(helper.Spec.Workspaces, crds.WorkspaceBinding{
				Name: name, PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: source.seed, ReadOnly: true},
			})
		}
	}
	runner, pushes := u.Runner, helperpod.UseRegistry(helper, registry)
	runner.HasOtherVolumes = u.Volumes.reuses()
	err = runner.WithHelper(ctx, helper, func(c cluster.Container) (err error) {
		// Print nothing until all snapshots are done. The CLI's output may be redirected to a file in an uploaded directory, which printing would change.
		for _, source := range pending {
			<-source.snapshot.done
		}
		for _, source := range pending {
			if err := u.upload(ctx, c, run, source); err != nil {
				return fmt.Errorf("upload %s: %w", source.Dir, err)
			}
		}
		if pushes {
			registry, err = u.push(ctx, c, registry)
			inputs = registry.String()
		}
		return err
	})
	return inputs, err
}

// upload sends one directory to the helper in c, and reports the result.
func (u Uploader) upload(ctx context.Context, c cluster.Container, run metav1.Object, source *source) (err error) {
	if source.Redirect != nil { // an older controller would let the run's git reach the server
		if err := u.Call(ctx, c, nil, nil, redirect.Host); err != nil {
			return fmt.Errorf("the controller cannot redirect a clone; upgrade it, or name the clone with --clone-task: %w", err)
		}
	}
	if source.taken != nil {
		// The check is this late because the API server delays a list that closely follows another by up to 100 ms.
		if err := u.Volumes.confirmTakeover(ctx, run, source.claim.Name); err != nil {
			return err
		}
	} else if !u.Volumes.recordBlank(ctx, c, source) && !source.dirty {
		source.seed = ""
	}
	lost, details := source.Caches, ""
	if source.active() || source.dirty {
		lost, details, err = u.sendChanges(ctx, c, source)
	} else {
		err = u.sendAll(ctx, c, source)
	}
	if err == nil && source.taken != nil {
		earlierRuns := collect.Filter(source.taken.OwnerReferences, func(o metav1.OwnerReference) bool {
			return strings.HasPrefix(o.APIVersion, crds.Group+"/") && o.UID != run.GetUID()
		})
		err = u.Volumes.setOwners(ctx, source.claim.Name, metav1.ObjectMeta{Labels: source.claim.Labels, OwnerReferences: runspec.OwnedBy(run)}, earlierRuns...)
	}
	if err != nil {
		return err
	}
	source.sent, source.taken, source.seed = source.snapshot.tree, nil, ""
	for _, file := range source.snapshot.grown {
		u.Printf("millrace: warning: %s keeps growing, so only its start is uploaded; add it to .gitignore if no task needs it\n", file)
	}
	u.Warn(source.snapshot.warnings...)
	if source.Redirect != nil {
		u.Printf("Uploaded commit %.7s with its history (%s)%s\n", source.Commit.ID, terminal.ByteSize(source.sent.Bytes), details)
	} else {
		u.Printf("Uploaded %s from %s to workspace %s%s\n", terminal.FileCount(source.sent.Files, source.sent.Bytes), source.Dir, source.Workspace, details)
	}
	if len(lost) > 0 && source.claim == nil {
		u.Printf("millrace: warning: --cache has no effect on workspace %s, because its files pass through a registry\n", source.Workspace)
	} else if len(lost) > 0 {
		u.Printf("-- This run starts without the cache %s, because no earlier run's copy is available\n", terminal.Summarize(lost))
	}
	return nil
}

// sendAll sends every file to an empty volume.
func (u Uploader) sendAll(ctx context.Context, c cluster.Container, source *source) error {
	snapshot := source.prepareSnapshot(ctx, false)
	if <-snapshot.done; snapshot.err != nil {
		return snapshotError{snapshot.err}
	}
	bar := u.newProgressBar("Uploading "+source.Workspace, source.Tree.Bytes)
	defer bar.clear()
	stream, sink := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := snapshot.send(ctx, sink, bar.update)
		_ = sink.Close() // if send failed, the pod detects that the stream is incomplete
		written <- err
	}()
	confirmed := &cluster.LimitedBuffer{}
	err := u.Call(ctx, c, stream, confirmed, "unpack", path.Join(helperpod.WorkspacePath(source.Workspace), source.Into))
	_ = stream.Close()
	if readErr := <-written; readErr != nil && !errors.Is(readErr, io.ErrClosedPipe) {
		return snapshotError{readErr}
	} else if err != nil {
		return err
	}
	// After a dropped connection, exec can still report success. So also check the file count that the "unpack" command prints.
	if files, _ := snapshot.tree.Total(); confirmed.String() != strconv.Itoa(files) {
		return uploads.ErrUnconfirmed
	}
	return nil
}

// sendChanges sends the files that the source's PVC and its seed lack. It returns the caches that could not be kept, and the end of the message.
func (u Uploader) sendChanges(ctx context.Context, c cluster.Container, source *source) (lost []string, details string, _ error) {
	var sent atomic.Int64
	for attempt := 1; ; attempt++ {
		snapshot := source.prepareSnapshot(ctx, true)
		if <-snapshot.done; snapshot.err != nil {
			return nil, "", snapshotError{snapshot.err}
		}
		synced, err := u.sync(ctx, c, source, &sent)
		if _, changed := errors.AsType[*uploads.ChangedError](err); !changed || attempt == syncAttempts {
			if source.Redirect != nil { // its files are packs
				return nil, ": " + terminal.ByteSize(sent.Load()) + " sent", err
			}
			return synced.Lost, fmt.Sprintf(": %d changed, %s sent", synced.Files, terminal.ByteSize(sent.Load())), err
		}
		snapshot.close()
		source.snapshot = startSnapshot(ctx, source, true)
	}
}

// sync runs the helper's command "sync" once. It adds the number of bytes that it sends to sent.
func (u Uploader) sync(ctx context.Context, c cluster.Container, source *source, sent *atomic.Int64) (uploads.Synced, error) {
	args := []string{"sync", helperpod.WorkspacePath(source.Workspace)}
	if source.seed != "" {
		args = append(args, helperpod.WorkspacePath(seedWorkspace(source.Workspace)))
	}
	source.dirty = true
	stdin, requests := io.Pipe()
	replies, stdout := io.Pipe()
	called := make(chan error, 1)
	go func() {
		err := u.Call(ctx, c, countingReader{stdin, sent}, stdout, args...)
		_, _ = stdin.CloseWithError(uploads.ErrUnconfirmed), stdout.CloseWithError(uploads.ErrUnconfirmed)
		called <- err
	}()
	bar := u.newProgressBar("Uploading "+source.Workspace, 0)
	options := uploads.SyncOptions{Into: source.Into, Keep: source.Caches, Blank: source.Blank}
	synced, err := source.snapshot.tree.Sync(requests, replies, options, func(done, total int64) {
		bar.total = total
		bar.update(done)
	})
	bar.clear()
	// Wait for the command even after an error, so that it no longer changes the volume when the next one starts.
	_ = requests.Close()
	_, _ = io.Copy(io.Discard, replies)
	if callErr := <-called; callErr != nil && errors.Is(err, uploads.ErrUnconfirmed) {
		return synced, callErr
	}
	return synced, err
}

// A countingReader adds the number of bytes that are read to total.
type countingReader struct {
	io.Reader

	total *atomic.Int64
}

func (r countingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.total.Add(int64(n))
	return n, err
}
