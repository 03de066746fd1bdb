package run

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"time"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/execute"
	"millrace/internal/cli/command"
	"millrace/internal/cli/project"
	"millrace/internal/cli/terminal"
	"millrace/internal/cli/worktree"
)

// watch implements --watch, and runs until ctx is done.
func (r *runner) watch(ctx context.Context, this *round, options execute.Options) error {
	say := func(text string) { _, _ = io.WriteString(options.Out, text) } // a closed pipe cancels ctx
	// The time makes this line unique, so that the watcher can recognize a file that receives the command's output through a pipe.
	greeting := "-- Watching for changes since " + this.input.ReadAt.Format(time.DateTime) + "; press Ctrl-C to stop\n"
	say(greeting)
	options.Watcher = worktree.NewWatcher(func(file string) bool { return r.Save && isProjectFile(file) || worktree.IsOwnOutput(file, greeting) })
	for dirs := []string(nil); ; this = r.plan(ctx) {
		err := this.err
		if err == nil || len(this.plan.Uploads) > 0 { // a plan that has failed early does not know the directories
			dirs = slices.Compact(slices.Sorted(slices.Values(collect.Map(this.plan.Uploads, func(s worktree.Source) string { return s.Root }))))
		}
		options.Watcher.Track(dirs, this.files, this.input.ReadAt)
		if err == nil {
			if err = r.checkAndExecute(ctx, this, options); errors.As(err, new(command.UsageError)) {
				return err
			}
		}
		if ctx.Err() == nil && !errors.Is(err, execute.ErrOutdated) {
			if err != nil && !errors.Is(err, command.ErrReported) {
				options.Printf("millrace: %v\n", err)
			}
			say("\n-- Waiting for a file to change\n")
		}
		changed := options.Watcher.Wait(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		say("\n-- Changed: " + terminal.Plain(collect.List(changed), "") + "\n")
		if r.UsesProjectFile() && slices.ContainsFunc(changed, isProjectFile) {
			options.Warn("--watch keeps the flags that it started with; to apply " + project.FileName + ", start the command again")
		}
	}
}

func isProjectFile(file string) bool { return filepath.Base(file) == project.FileName }
