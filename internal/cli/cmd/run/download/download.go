// Package download copies files from a run's workspaces. It writes only inside its directory, and never destroys the only copy of a file (merge.go).
package download

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/reconcile/call"
)

// A Downloader copies the outputs of one run.
type Downloader struct {
	helperpod.Runner

	outputs []plan.Output
	history *history
}

// New returns a Downloader that keeps the local files that differ from those in sent, and the others that have changed since start.
func New(runner helperpod.Runner, outputs []plan.Output, start time.Time, sent worktree.Manifest) *Downloader {
	runner.IfFilesGone = "download from that later run, or start the run again with millrace run --out"
	return &Downloader{Runner: runner, outputs: outputs, history: newHistory(start, sent)}
}

func (d *Downloader) workspaces() (names []string) {
	for _, o := range d.outputs {
		if !slices.Contains(names, o.Workspace) {
			names = append(names, o.Workspace)
		}
	}
	return names
}

// Wrote reports whether file is still as the download wrote it.
func (d *Downloader) Wrote(file string) bool {
	written := d.history.downloaded[file]
	if written == nil {
		return false
	}
	now, err := (&merge{buffer: make([]byte, 32<<10)}).read(file)
	if err != nil || !sameContent(written, now) {
		return false
	}
	return now.Mode.IsDir() || now.Mode == written.Mode
}

// Download copies files from a completed run's workspaces to the user's machine, once per --out flag. If one download fails, the others still run.
func (d *Downloader) Download(ctx context.Context, run metav1.Object) (err error) {
	errs := make([]error, 0, len(d.outputs)+1)
	helper, outputs := helperpod.New(run, d.workspaces(), true), d.outputs
	defer func() {
		if ctx.Err() != nil && err != nil { // the caller prints no error after an interrupt
			for _, o := range outputs {
				d.Printf("The download of %s to %s is incomplete, because it was interrupted\n", o, o.Dir)
			}
		}
	}()
	if err := d.CheckFilesKept(ctx, run, d.workspaces()); err != nil {
		return err
	}
	registry, err := d.finalFiles(ctx, run)
	if err != nil {
		return err
	}
	parts, err := d.partsOf(ctx, run)
	if err != nil {
		return err
	}
	helperpod.UseRegistry(helper, registry)
	downloadAll := func(c cluster.Container) error {
		// Check again, now that the helper TaskRun keeps later runs from taking over the PVCs.
		if err := d.CheckFilesKept(ctx, run, d.workspaces()); err != nil {
			return err
		}
		var failed []plan.Output
		errs = errs[:0]
		for _, o := range outputs {
			if err := d.download(ctx, c, o, parts[o.Workspace]); err != nil {
				failed, errs = append(failed, o), append(errs, fmt.Errorf("download %s: %w", o, err))
			}
		}
		outputs = failed
		return nil
	}
	err = d.WithHelper(ctx, helper, downloadAll)
	if slices.ContainsFunc(errs, cluster.DeniedInPod) {
		d.Printf("-- The files belong to another user; trying again as root\n")
		err = d.WithHelper(ctx, helperpod.AsRoot(helper), downloadAll)
	}
	return errors.Join(append(errs, err)...)
}

// download copies all the files of one --out flag into a staging directory, and only then changes the user's files.
func (d *Downloader) download(ctx context.Context, c cluster.Container, o plan.Output, parts []part) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	m, err := newMerge(o.Dir, d.history)
	if err != nil {
		return err
	}
	defer m.close()
	m.from = o.Path
	extracted, err := d.receiveParts(ctx, c, o, parts, m)
	if _, inPod := errors.AsType[cluster.PodError](err); isMissing(err) {
		if o.Optional {
			d.Printf("Not downloading the saved --out %s, because no task that ran wrote that path\n", o)
			return nil
		}
		return fmt.Errorf("%w; check that a step wrote this path, which is relative to the workspace", err)
	} else if inPod {
		return err
	} else if err != nil {
		return fmt.Errorf("the download is incomplete, so %s is unchanged: %w", o.Dir, err)
	}
	err = m.apply(ctx)
	for _, name := range extracted.Omitted {
		d.Printf("millrace: warning: the symlink %s is not copied, because it points outside %s\n", name, o)
	}
	d.Printf("%s", m.report())
	if err != nil {
		return fmt.Errorf("the download is incomplete, so %s has only some of the new files: %w", o.Dir, err)
	}
	d.Printf("Downloaded %s from %s to %s\n", terminal.FileCount(extracted.Files-m.withheldFiles, extracted.Bytes-m.withheldBytes), o, o.Dir)
	return nil
}

var errNoTask = errors.New("no task has run")

// isMissing reports whether err means that the run has left nothing at the path.
func isMissing(err error) bool {
	_, inPod := errors.AsType[cluster.PodError](err)
	return inPod && strings.Contains(err.Error(), "no such file") || errors.Is(err, errNoTask)
}

// receiveParts fills the staging directory of m from the parts that have o.Path.
func (d *Downloader) receiveParts(ctx context.Context, c cluster.Container, o plan.Output, parts []part, m *merge) (all uploads.Extracted, err error) {
	volume := helperpod.WorkspacePath(o.Workspace)
	if len(parts) == 1 {
		return d.receive(ctx, c, path.Join(volume, parts[0].dir, o.Path), m.backup.incoming, m)
	}
	staged, err := os.MkdirTemp(m.backup.dir, incomingPrefix)
	if err != nil {
		return all, err
	}
	defer func() { _ = os.RemoveAll(staged) }() // if this fails, a later download removes it
	missing, isFound := errNoTask, false
	for _, p := range parts {
		switch extracted, err := d.receive(ctx, c, path.Join(volume, p.dir, o.Path), filepath.Join(staged, p.task), m); {
		case isMissing(err):
			missing = err
		case err != nil:
			return all, err
		default:
			isFound, all.Omitted = true, append(all.Omitted, extracted.Omitted...)
		}
	}
	if !isFound {
		return all, missing
	}
	if err := m.combine(staged); err != nil {
		return all, err
	}
	combined, err := uploads.Scan(m.backup.incoming, nil)
	if err == nil {
		all.Files, all.Bytes = combined.Total()
	}
	return all, err
}

// receive extracts the path from, which is in the helper's pod, into the local directory to.
func (d *Downloader) receive(ctx context.Context, c cluster.Container, from, to string, m *merge) (uploads.Extracted, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, sink := io.Pipe()
	sent := make(chan error, 1)
	go func() {
		err := d.Call(ctx, c, nil, sink, "pack", from)
		_ = sink.CloseWithError(err)
		sent <- err
	}()
	extracted, err := uploads.ExtractExcept(stream, to, uploads.Untrusted, m.skip)
	cancel()
	_ = stream.Close()
	return extracted, cmp.Or(err, <-sent)
}

// finalFiles returns the settings that a helper TaskRun needs to pull a completed run's files from the OCI registry. The pull is allowed to
// be incomplete, because users often need the files of a failed run.
func (d *Downloader) finalFiles(ctx context.Context, run metav1.Object) (crds.RegistryWorkspaces, error) {
	templates := slices.DeleteFunc(d.workspaces(), func(name string) bool { return runspec.Binding(run, name).VolumeClaimTemplate == nil })
	if len(templates) == 0 {
		return crds.RegistryWorkspaces{}, nil
	}
	completed, err := call.Get[cluster.RunState](ctx, d.RunRequest(d.API.Get(), runspec.Kind(run)).Name(run.GetName()), runspec.Kind(run))
	if err != nil {
		return crds.RegistryWorkspaces{}, err
	}
	// Let status.annotations override metadata.annotations, because a rerun takes its registry settings from the original run.
	registry, err := crds.RegistryWorkspacesOf(labels.Merge(completed.Annotations, completed.Status.Annotations), runspec.Bindings(run))
	if err != nil {
		return registry, err
	}
	if i := slices.IndexFunc(templates, func(name string) bool { return registry.Find(name) == nil }); i >= 0 {
		return registry, fmt.Errorf("--out: workspace %q did not pass through a registry, so nothing is downloaded; "+
			"if any task ran, its files are on the run's PVC", templates[i])
	}
	if _, pushed := completed.Status.Annotations[crds.StatusWorkspaceOutputs]; !pushed {
		d.Printf("millrace: warning: the run ended before it pushed its files, so --out copies only what it started with\n")
	}
	registry.AllowIncomplete, registry.IgnoreOwners = true, true
	return registry.WithOutputs(completed.Status.Annotations), nil
}
