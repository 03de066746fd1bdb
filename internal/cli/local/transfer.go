package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/internal/files/uploads"
)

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
	if err := s.checkFilesKept(ctx, run, s.plan.downloaded()); err != nil {
		return err
	}
	registry, err := s.finalFiles(ctx, run)
	if err != nil {
		return err
	}
	useRegistry(helper, registry)
	history := s.plan.newHistory()
	downloadAll := func(c container) error {
		// Check again, now that the helper TaskRun keeps later runs from taking over the PVCs.
		if err := s.checkFilesKept(ctx, run, s.plan.downloaded()); err != nil {
			return err
		}
		var failed []output
		errs = errs[:0]
		for _, o := range outputs {
			if err := s.download(ctx, c, o, history); err != nil {
				failed, errs = append(failed, o), append(errs, fmt.Errorf("download %s: %w", o, err))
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
		err := s.call(withoutLog(ctx), c, nil, sink, "pack", path.Join(workspacePath(o.workspace), o.path))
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
