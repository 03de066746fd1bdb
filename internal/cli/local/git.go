package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/gitdir"
	"millrace/internal/files/uploads"
)

// This file implements the option git=true.

// checkRepository returns an error unless root is the top directory of a git repository.
func checkRepository(root string) error {
	for parent := range ancestors(root) {
		switch {
		case !exists(filepath.Join(parent, ".git")):
		case parent == root:
			return nil
		default:
			return fmt.Errorf("git=true needs the whole repository; upload %s, or remove the option", parent)
		}
	}
	return errors.New("git=true needs a git repository; run git init, or remove the option")
}

// addGit adds a generated .git to tree, for the repository in the directory name and for each of its submodules. The argument root is tree's directory.
func addGit(ctx context.Context, tree *uploads.Tree, root, name string) (warnings []string, err error) {
	cache := filepath.Join(cacheDir(), "git")
	if cacheDir() == os.TempDir() { // other users could read or replace the files there
		return nil, errors.New("git=true needs a cache directory; set HOME or XDG_CACHE_HOME to a writable directory")
	}
	dir, err := gitdir.Export(ctx, filepath.Join(root, name), cache)
	if err == nil {
		err = tree.Attach(path.Join(name, ".git"), dir.Path)
	}
	if err != nil {
		return nil, fmt.Errorf("prepare %s: %w; to upload without it, use git=false", path.Join(name, ".git"), err)
	}
	if dir.Shortened {
		warnings = append(warnings, fmt.Sprintf("%s has only the latest %d commits, so git describe prints something else in a step; tag a newer commit",
			path.Join(name, ".git"), gitdir.MaxCommits))
	}
	for _, submodule := range dir.Submodules {
		submodule = path.Join(name, submodule)
		if slices.ContainsFunc(tree.Entries, func(e uploads.Entry) bool { return e.Name == submodule && e.Mode.IsDir() }) {
			more, err := addGit(ctx, tree, root, submodule)
			if err != nil {
				return nil, err
			}
			warnings = append(warnings, more...)
		}
	}
	return warnings, nil
}

// trustRepositories turns off git's ownership check in the run's steps. A volume's top directory usually belongs to root, so git would reject the
// repository in every other user's step. Git ignores safe.directory in the repository's own configuration. The variable is the one that "git -c"
// sets, which leaves GIT_CONFIG_COUNT to the steps.
func trustRepositories(run metav1.Object) {
	var template **crds.PodTemplate
	switch run := run.(type) {
	case *crds.PipelineRun:
		template = &run.Spec.TaskRunTemplate.PodTemplate
	case *crds.TaskRun:
		template = &run.Spec.PodTemplate
	default:
		return
	}
	own := crds.PodTemplate{}
	if *template != nil {
		own = **template
	}
	trust := corev1.EnvVar{Name: "GIT_CONFIG_PARAMETERS", Value: "'safe.directory=*'"}
	if !slices.ContainsFunc(own.Env, func(v corev1.EnvVar) bool { return v.Name == trust.Name }) {
		own.Env = append(slices.Clip(own.Env), trust)
		*template = &own
	}
}
