package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/files/uploads"
)

const (
	// reusePatience is how long a helper pod with an earlier run's PVC may take to start. The volume may be on a node that is full or gone.
	reusePatience = time.Minute
	// syncAttempts limits how often a sync starts over because a file has changed between hashing and sending.
	syncAttempts = 3
)

func workspacePath(workspace string) string { return path.Join(crds.PathWorkspaces, workspace) }

func seedWorkspace(workspace string) string { return workspace + "-millrace-seed" }

// uploadAll uploads every local directory to its workspace. If the files go to an OCI registry, it returns the run's new crds.AnnotationWorkspaceInputs.
// If the upload may not write to a new volume, a helper TaskRun that runs as root makes the volume world-writable, and the upload is repeated.
// If an upload that uses an earlier run's PVC fails, it is repeated with less reuse, and finally with none.
func (s *Session) uploadAll(ctx context.Context, run metav1.Object, registry crds.RegistryWorkspaces) (inputs string, err error) {
	if len(s.plan.sources) == 0 {
		return "", nil
	}
	defer func() {
		for i := range s.plan.sources {
			s.plan.sources[i].snapshot.close()
		}
	}()
	for shared := false; ; {
		inputs, err := s.uploadOnce(ctx, run, registry)
		_, unreadable := errors.AsType[snapshotError](err)
		switch taken := slices.ContainsFunc(s.plan.sources, func(s source) bool { return s.taken != nil }); {
		case err == nil || unreadable || ctx.Err() != nil:
			return inputs, err
		case deniedInPod(err) && !taken && !shared && !slices.ContainsFunc(s.plan.uploaded(), func(name string) bool { return registry.Find(name) != nil }):
			if rootErr := s.shareVolumes(ctx, run); rootErr != nil {
				return "", fmt.Errorf("%w; set securityContext.fsGroup in the run's pod template, or use a storage class with writable volumes\n%w",
					err, rootErr)
			}
			shared = true
		case !s.plan.reuses():
			return "", err
		default:
			s.printf("-- Trying again with a new PVC, because an earlier run's cannot be used: %v\n", err)
			if err := s.reuseLess(ctx, run, err); err != nil {
				return "", err
			}
		}
	}
}

func (p *Plan) reuses() bool {
	return slices.ContainsFunc(p.sources, func(s source) bool { return s.active() })
}

// shareVolumes makes the new volumes writable by every user.
func (s *Session) shareVolumes(ctx context.Context, run metav1.Object) error {
	s.printf("-- The step's user cannot write to the new volume; changing its mode as root\n")
	return s.withHelper(ctx, asRoot(newHelper(run, s.plan.uploaded(), false)), func(c container) (err error) {
		for _, workspace := range s.plan.uploaded() {
			err = errors.Join(err, s.call(ctx, c, nil, nil, "share", workspacePath(workspace)))
		}
		return err
	})
}

// uploadOnce starts one helper TaskRun, and uploads the directories that are not in their PVCs yet.
func (s *Session) uploadOnce(ctx context.Context, run metav1.Object, registry crds.RegistryWorkspaces) (inputs string, err error) {
	helper := newHelper(run, s.plan.uploaded(), false)
	var pending []*source
	for i := range s.plan.sources {
		source := &s.plan.sources[i]
		if source.sent != nil && registry.Find(source.workspace) == nil {
			continue
		}
		pending = append(pending, source)
		source.prepareSnapshot(ctx, source.active() || source.dirty) // reads the files while the helper's pod starts
		if name := seedWorkspace(source.workspace); source.seed != "" {
			helper.Spec.TaskSpec.Workspaces = append(helper.Spec.TaskSpec.Workspaces, crds.WorkspaceDeclaration{Name: name, ReadOnly: true})
			helper.Spec.Workspaces = append(helper.Spec.Workspaces, crds.WorkspaceBinding{
				Name: name, PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: source.seed, ReadOnly: true},
			})
		}
	}
	startCtx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if s.plan.reuses() {
		defer time.AfterFunc(reusePatience, func() { cancel(errors.New("the pod that copies the files did not start within a minute")) }).Stop()
	}
	pushes, started := useRegistry(helper, registry), false
	err = s.withHelper(startCtx, helper, func(c container) (err error) {
		started = true
		// Print nothing until all snapshots are done. The CLI's output may be redirected to a file in an uploaded directory, which printing would change.
		for _, source := range pending {
			<-source.snapshot.done
		}
		for _, source := range pending {
			if err := s.upload(ctx, c, run, source); err != nil {
				return fmt.Errorf("upload %s: %w", source.dir, err)
			}
		}
		if pushes {
			registry, err = s.push(ctx, c, registry)
			inputs = registry.String()
		}
		return err
	})
	if err != nil && !started {
		err = cmp.Or(context.Cause(startCtx), err)
	}
	return inputs, err
}

// upload sends one directory to the helper in c, and reports the result.
func (s *Session) upload(ctx context.Context, c container, run metav1.Object, source *source) (err error) {
	if source.taken != nil {
		// The check is this late because the API server delays a list that closely follows another by up to 100 ms.
		if err := s.confirmTakeover(ctx, run, source.claim.Name); err != nil {
			return err
		}
	} else if !s.recordBlank(ctx, c, source) && !source.dirty {
		source.seed = ""
	}
	lost, details := source.caches, ""
	if source.active() || source.dirty {
		lost, details, err = s.sendChanges(ctx, c, source)
	} else {
		err = s.sendAll(ctx, c, source)
	}
	if err == nil && source.taken != nil {
		err = s.setOwners(ctx, source.claim.Name, metav1.ObjectMeta{Labels: source.claim.Labels, OwnerReferences: ownedBy(run)})
	}
	if err != nil {
		return err
	}
	source.sent, source.taken, source.seed = source.snapshot.tree, nil, ""
	for _, file := range source.snapshot.grown {
		s.printf("millrace: warning: %s keeps growing, so only its start is uploaded; add it to .gitignore if no task needs it\n", file)
	}
	for _, warning := range source.snapshot.warnings {
		s.printf("millrace: warning: %s\n", warning)
	}
	s.printf("Uploaded %s from %s to workspace %s%s\n", count(source.sent.Files, source.sent.Bytes), source.dir, source.workspace, details)
	if len(lost) > 0 && source.claim == nil {
		s.printf("millrace: warning: --cache has no effect on workspace %s, because its files pass through a registry\n", source.workspace)
	} else if len(lost) > 0 {
		s.printf("-- This run starts without the cache %s, because no earlier run's copy is available\n", summarize(lost))
	}
	return nil
}

// sendAll sends every file to an empty volume.
func (s *Session) sendAll(ctx context.Context, c container, source *source) error {
	snapshot := source.prepareSnapshot(ctx, false)
	if <-snapshot.done; snapshot.err != nil {
		return snapshotError{snapshot.err}
	}
	bar := s.newProgressBar("Uploading "+source.workspace, source.tree.Bytes)
	defer bar.clear()
	stream, sink := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := snapshot.send(ctx, sink, bar.update)
		_ = sink.Close() // if send failed, the pod detects that the stream is incomplete
		written <- err
	}()
	confirmed := &limitedBuffer{}
	err := s.call(withoutLog(ctx), c, stream, confirmed, "unpack", path.Join(workspacePath(source.workspace), source.into))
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
func (s *Session) sendChanges(ctx context.Context, c container, source *source) (lost []string, details string, _ error) {
	var sent atomic.Int64
	for attempt := 1; ; attempt++ {
		snapshot := source.prepareSnapshot(ctx, true)
		if <-snapshot.done; snapshot.err != nil {
			return nil, "", snapshotError{snapshot.err}
		}
		synced, err := s.sync(ctx, c, source, &sent)
		if _, changed := errors.AsType[*uploads.ChangedError](err); !changed || attempt == syncAttempts {
			return synced.Lost, fmt.Sprintf(": %d changed, %s sent", synced.Files, byteSize(sent.Load())), err
		}
		snapshot.close()
		source.snapshot = startSnapshot(ctx, source, true)
	}
}

// sync runs the helper's command "sync" once. It adds the number of bytes that it sends to sent.
func (s *Session) sync(ctx context.Context, c container, source *source, sent *atomic.Int64) (uploads.Synced, error) {
	args := []string{"sync", workspacePath(source.workspace)}
	if source.seed != "" {
		args = append(args, workspacePath(seedWorkspace(source.workspace)))
	}
	source.dirty = true
	stdin, requests := io.Pipe()
	replies, stdout := io.Pipe()
	called := make(chan error, 1)
	go func() {
		err := s.call(withoutLog(ctx), c, countingReader{stdin, sent}, stdout, args...)
		_, _ = stdin.CloseWithError(uploads.ErrUnconfirmed), stdout.CloseWithError(uploads.ErrUnconfirmed)
		called <- err
	}()
	var bar *progressBar
	options := uploads.SyncOptions{Into: source.into, Keep: source.caches, Blank: source.Blank}
	synced, err := source.snapshot.tree.Sync(requests, replies, options, func(done, total int64) {
		if bar == nil {
			bar = s.newProgressBar("Uploading "+source.workspace, total)
		}
		bar.update(done)
	})
	if bar != nil {
		bar.clear()
	}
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
