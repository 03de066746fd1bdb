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
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/files/uploads"
)

// uploadAll uploads every local directory to its workspace. If the files go to an OCI registry, it returns the run's new crds.AnnotationWorkspaceInputs.
// If the upload may not write to a new volume, a helper TaskRun that runs as root makes the volume world-writable, and the upload is repeated.
func (s *Session) uploadAll(ctx context.Context, run metav1.Object, registry crds.RegistryWorkspaces) (inputs string, err error) {
	if len(s.plan.sources) == 0 {
		return "", nil
	}
	helper := newHelper(run, s.plan.uploaded(), false)
	snapshots := make([]*snapshot, len(s.plan.sources))
	for i := range s.plan.sources {
		snapshots[i] = startSnapshot(ctx, &s.plan.sources[i]) // reads the files while the helper's pod starts
		defer snapshots[i].close()
	}
	upload := func(c container) error {
		// Print nothing until all snapshots are done. The CLI's output may be redirected to a file in an uploaded directory, which printing would change.
		for _, snapshot := range snapshots {
			<-snapshot.done
		}
		for i, snapshot := range snapshots {
			source := &s.plan.sources[i]
			if err := s.upload(ctx, c, source, snapshot); err != nil {
				return fmt.Errorf("upload %s: %w", source.dir, err)
			}
			source.sent = snapshot.tree
			for _, file := range snapshot.grown {
				s.printf("millrace: warning: %s keeps growing, so only its start is uploaded; add it to .gitignore if no task needs it\n", file)
			}
			for _, warning := range snapshot.warnings {
				s.printf("millrace: warning: %s\n", warning)
			}
			s.printf("Uploaded %s from %s to workspace %s\n", count(source.sent.Files, source.sent.Bytes), source.dir, source.workspace)
		}
		return nil
	}
	if useRegistry(helper, registry) {
		err := s.withHelper(ctx, helper, func(c container) (err error) {
			if err = upload(c); err == nil {
				registry, err = s.push(ctx, c, registry)
			}
			return err
		})
		return registry.String(), err
	}
	if err = s.withHelper(ctx, helper, upload); !deniedInPod(err) {
		return "", err
	}
	s.printf("-- The step's user cannot write to the new volume; changing its mode as root\n")
	if rootErr := s.withHelper(ctx, asRoot(helper), func(c container) (err error) {
		for _, workspace := range s.plan.uploaded() {
			err = errors.Join(err, s.call(ctx, c, nil, nil, "share", path.Join(crds.PathWorkspaces, workspace)))
		}
		return err
	}); rootErr != nil {
		return "", fmt.Errorf("%w; set securityContext.fsGroup in the run's pod template, or use a storage class with writable volumes\n%w", err, rootErr)
	}
	return "", s.withHelper(ctx, helper, upload)
}

func (s *Session) upload(ctx context.Context, c container, source *source, snapshot *snapshot) error {
	if snapshot.err != nil {
		return snapshot.err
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
	err := s.call(withoutLog(ctx), c, stream, confirmed, "unpack", path.Join(crds.PathWorkspaces, source.workspace, source.into))
	_ = stream.Close()
	if readErr := <-written; readErr != nil && !errors.Is(readErr, io.ErrClosedPipe) {
		return readErr
	}
	// After a dropped connection, exec can still report success. So also check the file count that the "unpack" command prints.
	if err != nil {
		return err
	}
	if files, _ := snapshot.tree.Total(); confirmed.String() != strconv.Itoa(files) {
		return errors.New("the connection closed before the pod confirmed the files")
	}
	return nil
}

// Download copies files from a completed run's workspaces to the user's machine, once per --out flag. If one download fails, the others still run.
func (s *Session) Download(ctx context.Context, run metav1.Object) (err error) {
	if len(s.plan.outputs) == 0 {
		return nil
	}
	errs := make([]error, 0, len(s.plan.outputs)+1)
	helper, outputs := newHelper(run, s.plan.downloaded(), true), s.plan.outputs
	defer func() {
		if ctx.Err() != nil && err != nil { // the caller prints no error after an interrupt
			for _, o := range outputs {
				s.printf("The download of %s to %s is incomplete, because it was interrupted\n", o, o.dir)
			}
		}
	}()
	registry, err := s.finalFiles(ctx, run)
	if err != nil {
		return err
	}
	useRegistry(helper, registry)
	history := s.plan.newHistory()
	downloadAll := func(c container) error {
		var failed []output
		errs = errs[:0]
		for _, o := range outputs {
			if err := s.download(ctx, c, o, history); err != nil {
				failed, errs = append(failed, o), append(errs, fmt.Errorf("--out %s: %w", o, err))
			}
		}
		outputs = failed
		return nil
	}
	err = s.withHelper(ctx, helper, downloadAll)
	if slices.ContainsFunc(errs, deniedInPod) {
		s.printf("-- The files belong to another user; trying again as root\n")
		err = s.withHelper(ctx, asRoot(helper), downloadAll)
	}
	return errors.Join(append(errs, err)...)
}

// download copies all the files of one --out flag into a staging directory, and only then changes the user's files.
func (s *Session) download(ctx context.Context, c container, o output, history *history) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	m, err := newMerge(o.dir, history)
	if err != nil {
		return err
	}
	defer m.close()
	extracted, err := s.receive(ctx, c, o, m)
	if _, inPod := errors.AsType[podError](err); inPod && strings.Contains(err.Error(), "no such file") {
		return fmt.Errorf("%w; check that a step wrote this path, which is relative to the workspace", err)
	} else if inPod {
		return err
	} else if err != nil {
		return fmt.Errorf("the download is incomplete, so %s is unchanged: %w", o.dir, err)
	}
	err = m.apply(ctx)
	for _, name := range extracted.Omitted {
		s.printf("millrace: warning: the symlink %s is not copied, because it points outside %s\n", name, o)
	}
	s.printf("%s", m.report())
	if err != nil {
		return fmt.Errorf("the download is incomplete, so %s has only some of the new files: %w", o.dir, err)
	}
	s.printf("Downloaded %s from %s to %s\n", count(extracted.Files, extracted.Bytes), o, o.dir)
	return nil
}

func (s *Session) receive(ctx context.Context, c container, o output, m *merge) (uploads.Extracted, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, sink := io.Pipe()
	sent := make(chan error, 1)
	go func() {
		err := s.call(withoutLog(ctx), c, nil, sink, "pack", path.Join(crds.PathWorkspaces, o.workspace, o.path))
		_ = sink.CloseWithError(err)
		sent <- err
	}()
	extracted, err := uploads.ExtractExcept(stream, m.backup.incoming, uploads.Untrusted, m.skip)
	cancel()
	_ = stream.Close()
	return extracted, cmp.Or(err, <-sent)
}

// withoutLog returns a context in which client-go logs nothing. Otherwise it would log each broken exec stream, which the caller already reports.
func withoutLog(ctx context.Context) context.Context { return klog.NewContext(ctx, klog.Logger{}) }

// A limitedBuffer keeps only the first bytes of a command's output. It is safe for concurrent use, because a cancelled exec call may still write to it.
type limitedBuffer struct {
	mu   sync.Mutex
	text []byte
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.text = append(b.text, p[:min(len(p), 4096-len(b.text))]...)
	return len(p), nil
}

func (b *limitedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return string(b.text)
}
