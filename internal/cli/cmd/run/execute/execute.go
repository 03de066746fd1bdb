// Package execute is the last phase of "millrace run". It calls the parts in this order:
//
//	create the run, pending ─▶ secrets, PVCs, upload ─▶ start ─▶ logs and shells ─▶ download ─▶ say what was tested
//
// Guarantees:
//
//  1. Every PVC, Secret and helper TaskRun is created with the run as its owner.
//  2. No task starts before the upload is complete. If the upload fails, the run is deleted.
//  3. A run with uploaded files or a shell starts only if it is marked so that Tekton Chains skips it.
//  4. Run fails if no step fetched or mounted the user's files, or if the cluster shows that something else ran in place of the user's
//     definitions. Where it cannot tell, it warns. Otherwise it states which tasks got the files (tested.go).
//  5. If Kueue queues the run, only Kueue clears its spec.status. The label crds.LabelUploading holds the run back during the set-up.
package execute

import (
	"cmp"
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/download"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/cmd/run/live"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/cmd/run/upload"
	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
)

// Options say how a run is shown, and when it is abandoned.
type Options struct {
	command.Streams

	Tasks   []string          // the values of --task
	Screen  *live.Screen      // nil for plain lines
	Watcher *worktree.Watcher // nil without --watch
	Detach  bool              // return as soon as the run has started
	OnStart func(runspec.Run) // if not nil, is called once the run exists and has all that it needs to start
}

// OnScreen returns the streams that print above the live view, if there is one.
func (o Options) OnScreen() command.Streams {
	streams := o.Streams
	if o.Screen != nil {
		streams.Out = o.Screen
		if command.IsTerminal(o.Err) {
			streams.Err = o.Screen
		}
	}
	return streams
}

// An execution holds the parts that work on one run.
type execution struct {
	Options

	plan     *plan.Plan
	client   *cluster.Client
	helpers  helperpod.Runner
	uploader upload.Uploader
	view     *live.View // nil for plain lines

	run           runspec.Run // a copy of the plan's run, and after its creation the stored run
	queuedByKueue bool
	isDownloaded  func(file string) bool // nil before the download
}

func newExecution(client *cluster.Client, p *plan.Plan, options Options) *execution {
	e := &execution{Options: options, plan: p, client: client, helpers: helperpod.Runner{Client: client, Streams: options.OnScreen()}}
	e.uploader = upload.Uploader{Runner: e.helpers, Volumes: upload.NewVolumes(client, p)}
	if options.Screen != nil {
		e.view = live.NewView(options.Screen, options.Colour())
		e.uploader.ShowProgress = e.view.SetStatus
	}
	return e
}

// Run creates the plan's run, and follows it until it completes or the user interrupts. It returns nil only if the run has succeeded,
// or with Options.Detach if it has started.
func Run(ctx context.Context, client *cluster.Client, p *plan.Plan, options Options) error {
	e := newExecution(client, p, options)
	current, stopWatching := cancelOnChange(ctx, options.Watcher)
	defer stopWatching()
	if err := e.create(current); err != nil {
		return cmp.Or(outdated(current), err)
	}
	if e.view != nil {
		e.view.Show(current, describe.NewLive(client.API, e.run))
	}
	if err := e.start(current); err != nil {
		e.view.Close()
		return cmp.Or(outdated(current), err)
	}
	if e.OnStart != nil {
		e.OnStart(e.run)
	}
	if e.Detach {
		e.uploader.Volumes.Release(ctx, e.run)
		e.Printf("%s", e.detachHelp())
		return nil
	}
	completed, err := e.follow(current)
	if err != nil {
		return e.leave(ctx, cmp.Or(outdated(current), err))
	}
	stopWatching() // the download's own writes are not changes
	if err := outdated(current); err != nil {
		e.uploader.Volumes.Release(ctx, completed)
		return err
	}
	if err = e.download(ctx); err == nil { // after a failed download, keep the PVC: it has the only copy of the files
		e.uploader.Volumes.Release(ctx, completed)
	}
	err = errors.Join(err, e.reportWhatWasTested(context.WithoutCancel(ctx), completed))
	if err == nil && completed.Succeeded().Status != corev1.ConditionTrue {
		return command.ErrReported
	}
	return err
}

func (e *execution) download(ctx context.Context) error {
	if len(e.plan.Outputs) == 0 {
		return nil
	}
	downloader := download.New(e.helpers, e.plan.Outputs, e.plan.ReadAt, e.uploader.Sent())
	if e.isDownloaded = downloader.Wrote; e.Watcher != nil {
		e.Watcher.IsDownloaded = downloader.Wrote
	}
	return downloader.Download(ctx, e.run)
}

// ErrOutdated means that --watch has abandoned a run, because a file has changed.
var ErrOutdated = errors.New("files have changed")

// cancelOnChange returns a context that is cancelled with ErrOutdated when a file changes. Call stop before using files again. files may be nil.
func cancelOnChange(ctx context.Context, files *worktree.Watcher) (_ context.Context, stop func()) {
	if files == nil {
		return ctx, func() {}
	}
	current, cancel := context.WithCancelCause(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		if files.Wait(current) != nil {
			cancel(ErrOutdated)
		}
	}()
	return current, func() {
		cancel(nil)
		<-stopped
	}
}

// outdated returns ErrOutdated if a change of files has cancelled ctx, and otherwise nil.
func outdated(ctx context.Context) error {
	if errors.Is(context.Cause(ctx), ErrOutdated) {
		return ErrOutdated
	}
	return nil
}
