// Package git holds the only code of the command line that starts git.
package git

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// A Client runs git in one directory.
type Client struct {
	Dir string
	Env []string // git's whole environment
}

// In returns a client for the user's repository that contains dir. It never contacts a remote or refreshes the index.
func In(dir string) Client {
	// Git sets GIT_DIR and the like when it runs a hook, and an editor may set GIT_*_PATHSPECS. They would change git's answers.
	env := slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains([]string{"GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"}, name) || strings.HasSuffix(name, "_PATHSPECS")
	})
	// A partial clone fetches missing objects on demand. Git versions without GIT_NO_LAZY_FETCH obey the list of protocols.
	return Client{dir, append(env, "LC_ALL=C", "GIT_OPTIONAL_LOCKS=0", "GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=none")}
}

// Run returns the output of a git command. Its error includes git's message.
func (c Client) Run(ctx context.Context, args ...string) (string, error) {
	return c.Feed(ctx, "", args...)
}

// Feed is like Run, for a command that reads standard input.
func (c Client) Feed(ctx context.Context, stdin string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir, cmd.Env, cmd.Stdin = c.Dir, c.Env, strings.NewReader(stdin)
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("git %s in %s: %w: %s", args[0], c.Dir, err, bytes.TrimSpace(exit.Stderr))
	}
	return string(out), err
}

// Line returns the first line that a command prints. It returns "" if the command fails, as it does outside a work tree or without git.
func (c Client) Line(ctx context.Context, args ...string) string {
	out, err := c.Run(ctx, args...)
	if err != nil {
		return ""
	}
	line, _, _ := strings.Cut(out, "\n")
	return line
}

// FoundNothing reports whether a command exited with 1, which is how git's queries say no.
func FoundNothing(err error) bool {
	exit, ok := errors.AsType[*exec.ExitError](err)
	return ok && exit.ExitCode() == 1
}
