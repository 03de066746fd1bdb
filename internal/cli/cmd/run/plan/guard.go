package plan

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
	"millrace/internal/cli/worktree"
	"millrace/internal/formats/redirect"
)

// This file configures git in the steps of a run that gets a directory of the user's. The variable is the one that "git -c" sets, which
// leaves GIT_CONFIG_COUNT to the steps. A run that only clones gets its settings with the repository; see package redirect.

// configureGit keeps the steps from publishing the user's files with git, and from replacing them with a server's.
func (p *Plan) configureGit(c git.Checkout) {
	if len(p.Directories()) == 0 {
		return
	}
	var settings []git.Setting
	// A volume's top directory usually belongs to root, so git would reject the repository in every other user's step.
	// Git ignores safe.directory in the repository's own configuration.
	if slices.ContainsFunc(p.Directories(), func(s worktree.Source) bool { return s.Git }) {
		settings = append(settings, git.Setting{Key: "safe.directory", Value: "*"})
	}
	if !p.args.AllowPush {
		settings = append(settings, git.NoPush()...)
	}
	if !p.args.AllowClone {
		settings = append(settings, git.NoHTTP(collect.Map(c.Remotes, git.WebURL))...)
	}
	guarded := slices.Concat(settings, git.NoFetch(redirect.Served))
	switch tasks, isEveryTask := p.mayReplaceUploads(); run := p.Run.(type) {
	case *crds.TaskRun:
		if isEveryTask {
			settings = guarded
		}
		run.Spec.PodTemplate = withGitSettings(run.Spec.PodTemplate, nil, settings)
	case *crds.PipelineRun:
		if isEveryTask {
			settings, tasks = guarded, nil
		}
		configureTasks(&run.Spec, settings, guarded, tasks)
	}
}

// mayReplaceUploads returns the top-level tasks whose git could put a server's files in the place of an upload. Nothing shows whether a
// fetch is for the source or for a dependency, so these are all tasks that mount one, until the user has named the clone or allowed it.
func (p *Plan) mayReplaceUploads() (names []string, isEveryTask bool) {
	if s := p.args.substitution; p.args.AllowClone || s != nil && len(s.steps)+len(s.tasksLeftOut) > 0 {
		return nil, false
	}
	tasks := p.sourceTasks(p.Run, p.uploadMounts())
	exposed := collect.Filter(tasks, func(t *sourceTask) bool {
		return slices.ContainsFunc(p.Directories(), func(s worktree.Source) bool {
			return (t.uses(s.Workspace) || len(t.path) == 0) && !t.clonesBeside(s)
		})
	})
	for _, t := range exposed {
		if len(t.path) > 0 && (t.hasPod || t.isPipeline) {
			appendOnce(&names, t.path[0])
		}
	}
	return names, len(exposed) == len(tasks)
}

// clonesBeside reports whether t is the catalog's git-clone, and its params name a directory that does not overlap an upload.
func (t *sourceTask) clonesBeside(upload worktree.Source) bool {
	c := t.asClone(wholeTask)
	overlaps := c.workspace == upload.Workspace && (contains(c.dir, upload.Into) || contains(upload.Into, c.dir))
	return t.isGitClone() && !overlaps
}

// configureTasks gives the named tasks the settings guarded, and all others settings.
func configureTasks(spec *crds.PipelineRunSpec, settings, guarded []git.Setting, names []string) {
	written := spec.TaskRunTemplate.PodTemplate
	spec.TaskRunTemplate.PodTemplate = withGitSettings(written, nil, settings)
	for _, name := range names {
		if !slices.ContainsFunc(spec.TaskRunSpecs, func(s crds.PipelineTaskRunSpec) bool { return s.PipelineTaskName == name }) {
			spec.TaskRunSpecs = append(spec.TaskRunSpecs, crds.PipelineTaskRunSpec{PipelineTaskName: name})
		}
	}
	for i := range spec.TaskRunSpecs {
		if own := &spec.TaskRunSpecs[i]; slices.Contains(names, own.PipelineTaskName) {
			own.PodTemplate = withGitSettings(own.PodTemplate, written, guarded)
		} else if gitParameters(own.PodTemplate) != nil { // it overrides the run's
			own.PodTemplate = withGitSettings(own.PodTemplate, nil, settings)
		}
	}
}

// gitParameters returns the variable with git's settings in a template, or nil. template may be nil.
func gitParameters(template *crds.PodTemplate) *corev1.EnvVar {
	env := cmp.Or(template, &crds.PodTemplate{}).Env
	if i := slices.IndexFunc(env, isGitParameters); i >= 0 {
		return &env[i]
	}
	return nil
}

func isGitParameters(v corev1.EnvVar) bool { return v.Name == redirect.ParametersVariable }

// withGitSettings returns a copy of template that has settings after the user's own, which may come from the template inherited.
func withGitSettings(template, inherited *crds.PodTemplate, settings []git.Setting) *crds.PodTemplate {
	own, written := *cmp.Or(template, &crds.PodTemplate{}), *cmp.Or(gitParameters(template), gitParameters(inherited), &corev1.EnvVar{})
	own.Env = collect.Filter(own.Env, func(env corev1.EnvVar) bool { return !isGitParameters(env) })
	if written.ValueFrom != nil { // Kubernetes expands a reference to an earlier variable
		written.Name = "MILLRACE_" + written.Name
		own.Env, written.Value = append(own.Env, written), "$("+written.Name+")"
	}
	before, _, _ := strings.Cut(written.Value, crds.LocalGitSettings)
	value := strings.TrimSpace(strings.TrimSpace(before) + " " + crds.LocalGitSettings + " " + git.Parameters(settings))
	own.Env = append(own.Env, corev1.EnvVar{Name: redirect.ParametersVariable, Value: value})
	return &own
}
