package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"millrace/internal/base/pure"
	"millrace/internal/cli/live"
	"millrace/internal/cli/local"
	"millrace/internal/cli/project"
	"millrace/internal/cli/run"
	"millrace/internal/cli/terminal"
)

// errOutdated means that --watch has abandoned a run, because a file has changed.
var errOutdated = errors.New("files have changed")

// noteDefinitions records where build has read the definitions. loaded may be nil.
func (f *followFlags) noteDefinitions(paths []string, loaded *run.Loaded) {
	f.definitions = slices.Clone(paths)
	if loaded != nil {
		for _, object := range loaded.Objects {
			f.definitions = append(f.definitions, object.File())
		}
	}
}

// A firstBuild holds what --watch needs to know from before the first build.
type firstBuild struct {
	started   time.Time
	namespace string // from the flags; a build replaces it with the namespace in the files
	saves     bool   // whether the build writes the project's file
}

// watchFiles implements --watch, and runs until ctx is done. r is the first run, or nil if the files have errors.
func (o *runOptions) watchFiles(ctx context.Context, c *cobra.Command, screen *live.Screen, r *run.Run, first firstBuild) error {
	started := first.started
	// The time makes this line unique, so that the watcher can recognize a file that receives the command's output through a pipe.
	greeting := "-- Watching for changes since " + started.Format(time.DateTime) + "; press Ctrl-C to stop\n"
	c.Print(greeting)
	files := local.NewWatcher(func(file string) bool {
		return first.saves && isProjectFile(file) || isOwnOutput(file, greeting)
	})
	for {
		files.Track(o.local.plan, o.definitions, started)
		var err error
		if r != nil {
			err = (&execution{runOptions: o, c: c, r: r, screen: screen, files: files}).execute(ctx)
		}
		if ctx.Err() != nil {
			return interruption(ctx)
		} else if errors.As(err, new(*usageError)) {
			return err
		}
		if printError(c, err); !errors.Is(err, errOutdated) {
			c.Print("\n-- Waiting for a file to change\n")
		}
		changed := files.Wait(ctx)
		if ctx.Err() != nil {
			return interruption(ctx)
		}
		c.Printf("\n-- Changed: %s\n", terminal.Plain(pure.List(changed), ""))
		if o.file != nil && slices.ContainsFunc(changed, isProjectFile) {
			printWarnings(c, []string{"--watch keeps the flags that it started with; to apply " + project.FileName + ", start the command again"})
		}
		started, o.namespace = time.Now(), first.namespace
		r, err = o.buildAndCheck(c)
		printError(c, err)
	}
}

func isProjectFile(file string) bool { return filepath.Base(file) == project.FileName }

// printError prints an error that would otherwise have ended the command.
func printError(c *cobra.Command, err error) {
	if err != nil && !errors.Is(err, errAlreadyReported) && !errors.Is(err, errInvalidInput) && !errors.Is(err, errOutdated) {
		c.PrintErrln("millrace:", plainError(err))
	}
}

// cancelOnChange returns a context that is cancelled with errOutdated when a file changes. After stop, it is not in use and files is free. files may be nil.
func cancelOnChange(ctx context.Context, files *local.Watcher) (_ context.Context, stop func()) {
	if files == nil {
		return ctx, func() {}
	}
	current, cancel := context.WithCancelCause(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		if files.Wait(current) != nil {
			cancel(errOutdated)
		}
	}()
	return current, func() {
		cancel(nil)
		<-stopped
	}
}

// outdated returns errOutdated if a change of files has cancelled ctx, and otherwise nil.
func outdated(ctx context.Context) error {
	if errors.Is(context.Cause(ctx), errOutdated) {
		return errOutdated
	}
	return nil
}

// isOwnOutput reports whether file receives this process's output: directly, or through a program such as tee. In the second case, the
// file has greeting near its end.
func isOwnOutput(file, greeting string) bool {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if own, err := stream.Stat(); err == nil && os.SameFile(info, own) {
			return true
		}
	}
	if out, err := os.Stdout.Stat(); err != nil || out.Mode()&(os.ModeNamedPipe|os.ModeSocket) == 0 {
		return false
	}
	opened, err := os.Open(file)
	if err != nil {
		return false
	}
	defer opened.Close()
	const searched = 1 << 20
	var end strings.Builder
	_, _ = io.Copy(&end, io.NewSectionReader(opened, max(info.Size()-searched, 0), searched)) // search whatever was read
	return strings.Contains(end.String(), strings.TrimSpace(greeting))
}
