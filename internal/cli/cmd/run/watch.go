package run

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"millrace/internal/base/pure"
	"millrace/internal/cli/command"
	"millrace/internal/cli/execute"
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
	options.Watcher = worktree.NewWatcher(func(file string) bool { return r.Save && isProjectFile(file) || isOwnOutput(file, greeting) })
	for dirs := []string(nil); ; this = r.plan(ctx) {
		err := this.err
		if err == nil || len(this.plan.Uploads) > 0 { // a plan that has failed early does not know the directories
			dirs = pure.Map(this.plan.Uploads, func(s worktree.Source) string { return s.Root })
		}
		options.Watcher.Track(dirs, this.files, this.input.ReadAt)
		if err == nil {
			if err = r.checkAndExecute(ctx, this.plan, options); errors.As(err, new(command.UsageError)) {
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
		say("\n-- Changed: " + terminal.Plain(pure.List(changed), "") + "\n")
		if r.UsesProjectFile() && slices.ContainsFunc(changed, isProjectFile) {
			options.Warn("--watch keeps the flags that it started with; to apply " + project.FileName + ", start the command again")
		}
	}
}

func isProjectFile(file string) bool { return filepath.Base(file) == project.FileName }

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
