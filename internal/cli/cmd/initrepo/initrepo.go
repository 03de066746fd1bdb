// Package initrepo implements the command millrace init.
package initrepo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/command"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/worktree"
)

// target is where Pipelines-as-Code and millrace run look for the file, relative to the repository's root.
const target = ".tekton/ci.yaml"

// New returns the command.
func New(streams command.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "init [LANGUAGE]",
		Short: "write a pipeline that tests this repository",
		Long: "millrace init writes " + target + ", which runs the repository's tests for each pull request and push, and with millrace run. " +
			"It needs no cluster, and overwrites nothing.\n\n" +
			"LANGUAGE is " + listLanguages() + ". Without it, the files in the repository's root decide.",
		Example:   "  millrace init\n  millrace init npm",
		Args:      cobra.MaximumNArgs(1),
		ValidArgs: languageNames(),
		RunE: func(c *cobra.Command, args []string) error {
			return findRepository(c.Context()).initialize(streams, args)
		},
	}
}

// A repository is the user's git work tree, or else the current directory.
type repository struct {
	root          string // relative to the current directory
	isGit         bool
	defaultBranch string // empty if it is unknown
}

func findRepository(ctx context.Context) repository {
	client := git.In(".")
	up, err := client.Run(ctx, "rev-parse", "--show-cdup")
	checkout := client.Checkout(ctx)
	if checkout.DefaultBranch == "" && client.Line(ctx, "branch", "--all", "--list", "main", "master", "*/main", "*/master") == "" {
		checkout.DefaultBranch = checkout.Branch // the repository was not cloned
	}
	return repository{filepath.Clean(strings.TrimSpace(up)), err == nil, checkout.DefaultBranch}
}

func (r repository) path(name string) string { return filepath.Join(r.root, name) }

func (r repository) has(name string) bool { return worktree.Exists(r.path(name)) }

func (r repository) initialize(streams command.Streams, args []string) error {
	if file := r.tektonFile(); file != "" {
		return fmt.Errorf("%s exists, so nothing was written; run it with millrace run, or move it away and use millrace init again", file)
	}
	chosen, err := r.chooseLanguage(args)
	if err != nil {
		return command.UsageError{Err: err}
	}
	if err := writeNew(r.path(target), chosen.starter()); err != nil {
		return err
	}
	streams.Printf("Wrote %s, which runs %s\n", r.path(target), chosen.runs)
	for _, note := range r.notes(chosen, len(args) > 0) {
		streams.Println(note)
	}
	if !r.isGit {
		streams.Println("Next, type git init, and test your files on a cluster: millrace run")
	} else {
		streams.Println("Next, test your files on a cluster: millrace run")
	}
	streams.Println("To check pull requests, follow docs/guides/pull-requests.md in Millrace's manual.")
	return nil
}

// tektonFile returns a YAML or JSON file in the directories that millrace run reads, or "". A new file could hide it, or clash with its run.
func (r repository) tektonFile() (found string) {
	for _, dir := range []string{".tekton", "tekton"} {
		_ = filepath.WalkDir(r.path(dir)+string(filepath.Separator), func(name string, entry fs.DirEntry, err error) error { // dir may be missing
			if err == nil && !entry.IsDir() && worktree.IsManifest(name) {
				found = cmp.Or(found, name)
			}
			return nil
		})
	}
	return found
}

// notes says what the user must change in the new file, or may want to read.
func (r repository) notes(chosen language, named bool) (notes []string) {
	if len(chosen.markers) == 0 && !named {
		notes = append(notes, "The repository's root has no file of a known language. For another starter, delete the file, and name one: "+
			"millrace init LANGUAGE, with "+listLanguages()+".")
	}
	if len(chosen.markers) == 0 && !r.has("test.sh") {
		notes = append(notes, `Write your test commands in test.sh, and give the task "test" an image that has your tools.`)
	}
	if len(chosen.markers) > 0 {
		notes = append(notes, `The task "test" has an image with a recent version of your tools. Change its tag if your project needs another.`)
	}
	if len(chosen.markers) > 0 && !slices.ContainsFunc(chosen.markers, r.has) {
		notes = append(notes, fmt.Sprintf(`The repository's root has no %s. Add the project's directory to the command cd in the task "test".`,
			chosen.markers[0]))
	}
	for _, lockFile := range chosen.otherTools {
		if r.has(lockFile) {
			notes = append(notes, fmt.Sprintf(`The task "test" does not read %s. To use that file, change the task's commands.`, lockFile))
		}
	}
	if !slices.Contains([]string{"", "main", "master"}, r.defaultBranch) {
		notes = append(notes, fmt.Sprintf("Add your default branch %q to the annotation on-target-branch. Otherwise no check starts for it.", r.defaultBranch))
	}
	if workflows, _ := os.ReadDir(r.path(".github/workflows")); len(workflows) > 0 {
		notes = append(notes, "Millrace does not run the files in .github/workflows. To port them, "+lint.SeeWorkflowGuide+".")
	}
	return notes
}

// writeNew fails if the file exists.
func writeNew(name string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil { // the umask applies
		return err
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, file.Close())
}
