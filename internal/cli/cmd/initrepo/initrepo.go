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

	"millrace/internal/base/collect"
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
			"The file has a task for each project in the repository. The command needs no cluster, and overwrites nothing.\n\n" +
			"LANGUAGE leaves out the projects of other languages. It is " + listLanguages() + ". With script, the only task runs test.sh.",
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

func (r repository) initialize(streams command.Streams, args []string) error {
	if file := r.tektonFile(); file != "" {
		return fmt.Errorf("%s exists, so nothing was written; run it with millrace run, or move it away and use millrace init again", file)
	}
	language := strings.ToLower(strings.Join(args, ""))
	if len(args) > 0 && !slices.Contains(languageNames(), language) {
		return command.UsageError{Err: fmt.Errorf("there is no starter for %q; name %s, or nothing to test every project", args[0], listLanguages())}
	}
	files, err := scan(r.root)
	if err != nil {
		return err
	}
	root := directory{files, "."}
	tasks, notes := files.survey().choose(root, language)
	if err := writeNew(r.path(target), []byte(pipeline(root, r.defaultBranch, tasks))); err != nil {
		return err
	}
	streams.Printf("Wrote %s\n", r.path(target))
	for _, t := range tasks {
		streams.Printf("  Task %s %s\n", t.name, t.summary)
	}
	for _, note := range append(notes, repositoryNotes(root)...) {
		streams.Println(note)
	}
	if !r.isGit {
		streams.Println("Next, type git init, and test your files on a cluster: millrace run")
	} else {
		streams.Println("Next, test your files on a cluster: millrace run")
	}
	streams.Println("For the next steps, see docs/use/init.md in Millrace's manual.")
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

// choose returns the tasks for a language, or for all if it is empty. Its notes name everything that no task tests.
func (s survey) choose(root directory, language string) (tasks []task, notes []string) {
	var chosen []*project
	var others, withoutTests []string
	for _, p := range s.projects {
		switch {
		case language != "" && p.tool.language != language:
			others = append(others, p.marker())
		case len(p.tests) == 0:
			withoutTests = append(withoutTests, p.marker())
		default:
			chosen = append(chosen, p)
		}
	}
	if len(chosen) == 0 {
		if p := s.firstOf(root, language); p != nil {
			chosen, withoutTests = []*project{p}, slices.Delete(withoutTests, 0, min(1, len(withoutTests)))
			notes = append(notes, "No file looks like a test. The task fails until a test runs.")
		}
	}
	if tasks = tasksFor(chosen); len(tasks) == 0 {
		tasks = []task{scriptTask()}
		if !root.has("test.sh") {
			notes = append(notes, `Write your test commands in test.sh, in the repository's root, and give the step "test" an image that has your tools.`)
		}
	} else if root.has("test.sh") {
		notes = append(notes, "No task runs test.sh. To run only that script, delete the file, and type: millrace init script")
	}
	leftOut := func(what string, names []string) {
		if len(names) > 0 {
			notes = append(notes, "No task tests "+what+": "+strings.Join(names, ", "))
		}
	}
	leftOut("these projects of other languages", others)
	leftOut("these projects, which have no tests", withoutTests)
	leftOut("the projects in these directories, which hold test data or other people's code", s.foreign)
	if len(chosen) > 0 && len(s.strays) > 0 {
		leftOut("these files, which are in no project", []string{collect.List(s.strays)})
	}
	return tasks, notes
}

// firstOf returns the project to test in a repository that has no tests yet, or nil to run test.sh. A named language need not have a project yet.
func (s survey) firstOf(root directory, language string) *project {
	if language == scriptLanguage || language == "" && root.has("test.sh") {
		return nil
	}
	for _, p := range s.projects {
		if language == "" || p.tool.language == language {
			return p
		}
	}
	for _, t := range slices.Backward(tools()) { // a language's last tool is its plainest
		if t.language == language {
			return &project{directory: root, tool: t}
		}
	}
	return nil
}

func repositoryNotes(root directory) (notes []string) {
	if strings.Contains(root.read(".gitattributes"), "filter=lfs") {
		notes = append(notes, `The step "checkout" does not download files from Git LFS. If the tests need them, give it an image with git-lfs.`)
	}
	if root.has(".github/workflows/*") {
		notes = append(notes, "Millrace does not run the files in .github/workflows. To port them, "+lint.SeeWorkflowGuide+".")
	}
	return notes
}

func listLanguages() string {
	names := languageNames()
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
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
