package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/check"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/cmd/run/download"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/cmd/run/secrets"
	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/worktree"
)

// A round is one attempt to plan the run.
type round struct {
	input plan.Input
	files []string   // the definitions' files and directories
	plan  *plan.Plan // incomplete if err is set
	err   error
}

// plan reads the files, and computes and explains the plan.
func (r *runner) plan(ctx context.Context) *round {
	this := &round{input: plan.Input{Arguments: r.Arguments, Namespace: r.Cluster.Namespace, ReadAt: time.Now()}, plan: &plan.Plan{}}
	err := r.readUploads(ctx, &this.input) // first, because the definitions' placeholders name the commit of those files
	if this.err = r.readDefinitions(ctx, this); this.err != nil {
		return this
	}
	if this.err = r.addFailedTasks(ctx, &this.input); this.err != nil {
		return this
	}
	if err = cmp.Or(err, r.readLocalFiles(&this.input)); err == nil {
		if !r.DryRun {
			this.input.IsMissing = func(n plan.Need) bool { return r.isMissing(ctx, this.input.Definitions.Target.Namespace, n) }
		}
		this.plan, err = plan.New(this.input)
		r.explain(this.plan, err == nil)
	}
	if err != nil {
		this.err = command.InputError{Err: errors.Join(err, r.checkIncomplete(ctx, this.plan))}
	} else if err := logs.CheckTasks(this.plan.Run, r.Tasks); err != nil {
		this.err = command.UsageError{Err: err}
	} else if r.Save && !r.saved {
		this.err = r.save(ctx, this.plan)
	}
	return this
}

func (r *runner) readDefinitions(ctx context.Context, this *round) error {
	source, err := r.Definitions(ctx, r.In)
	if err != nil {
		return command.InputError{Err: err}
	}
	this.files, source.Uploaded = slices.Clone(source.Paths), this.input.Uploaded
	if repository := this.input.Repository(); repository != nil {
		source.Changes = func(target string) (map[string][]string, error) { return repository.Commit.Changes(ctx, target) }
	}
	if source.Disabled, err = lint.ParseRules(r.DisabledRules); err != nil {
		return command.UsageError{Err: err}
	}
	set, err := definitions.Load(ctx, source)
	if err != nil {
		return command.UsageError{Err: err}
	}
	this.input.Definitions, this.files = set, append(this.files, collect.Map(set.Objects, (*lint.Object).File)...)
	if set.Err == nil && r.Chosen.Kind != "" && set.Target.Kind != r.Chosen.Kind { // during --watch, the run was removed from its file
		set.Err = fmt.Errorf("the files now select a %s instead of the %s in %s; undo the change, or start the command again",
			set.Target.Kind, r.Chosen.Kind, r.Chosen.File)
	}
	return nil
}

// isMissing reports whether the cluster says that it lacks a Task. namespace is the one in the run's file.
func (r *runner) isMissing(ctx context.Context, namespace string, n plan.Need) bool {
	client, err := r.connectTo(cmp.Or(r.Cluster.Namespace, namespace), io.Discard) // the next phase reports an error
	return err == nil && apierrors.IsNotFound(client.Object(n.Kind, n.Namespace, n.Name).Do(ctx).Error())
}

// readUploads adds the working tree, and the directories that -w names.
func (r *runner) readUploads(ctx context.Context, in *plan.Input) error {
	for _, flag := range r.Workspaces {
		if name, value, _ := strings.Cut(flag, "="); worktree.IsSource(flag) {
			source, err := worktree.ParseSource(name, value)
			if err != nil {
				return fmt.Errorf("-w %s: %w", flag, err)
			}
			in.Uploads = append(in.Uploads, source)
		}
	}
	if dir := r.WorkingTree(); dir != "" {
		source, err := worktree.ParseWorkingTree(dir)
		in.WorkingTree = &plan.WorkingTree{Source: source, Err: err, Checkout: source.Checkout(ctx)}
		in.Uploaded = &in.WorkingTree.Checkout
	} else if i := slices.IndexFunc(in.Uploads, func(s worktree.Source) bool { return s.IsRepository }); i >= 0 {
		in.Uploaded = new(in.Uploads[i].Checkout(ctx))
	}
	return nil
}

// readLocalFiles adds what --out and --secret name. It tells the uploads which of their files the run embeds, and which tags the user has passed.
func (r *runner) readLocalFiles(in *plan.Input) (err error) {
	embedded := collect.Map(in.Definitions.Objects, func(o *lint.Object) string {
		file, _ := worktree.Resolve(o.File()) // at worst, a save during the run gets no warning
		return file
	})
	passed := slices.Collect(maps.Values(in.Definitions.Given))
	for _, flag := range r.Params {
		_, value, _ := strings.Cut(flag, "=")
		passed = append(passed, value)
	}
	prepare := func(s *worktree.Source) {
		if s.Definitions = embedded; s.Commit != nil {
			s.Commit.HideTags(passed, in.Definitions.Given["git_tag"])
		}
	}
	for i := range in.Uploads {
		prepare(&in.Uploads[i])
	}
	if in.WorkingTree != nil {
		prepare(&in.WorkingTree.Source)
	}
	if in.Outputs, err = download.ParseOutputs(r.Outputs); err != nil {
		return fmt.Errorf("--out %w", err)
	}
	for i := range r.SavedOutputs {
		in.Outputs[i].Optional = in.IsPartial()
	}
	in.Secrets, err = secrets.Read(r.Secrets, r.SavedSecrets, r.Getenv)
	return err
}

// explain prints a plan's errors, and its other lines unless the previous plan had them too.
func (r *runner) explain(p *plan.Plan, valid bool) {
	lines := slices.Concat(collect.Map(p.Findings, command.FindingLine), p.Summary)
	if valid {
		lines = slices.Concat(lines, collect.Map(p.Warnings, func(w string) string { return "millrace: warning: " + w }), p.Notes, p.NotFullRun())
	}
	for i, line := range lines {
		if i < len(p.Findings) && p.Findings[i].Severity == lint.Error || !slices.Contains(r.printed, line) {
			r.Println(line)
		}
	}
	if !valid {
		lines = append(lines, r.printed...)
	}
	r.printed = lines
}

// checkIncomplete returns what the cluster lacks for a plan that lacks inputs, so that the first attempt in a repository lists both.
func (r *runner) checkIncomplete(ctx context.Context, p *plan.Plan) error {
	if p.Run == nil || r.DryRun || r.WorkingTree() == "" {
		return nil
	}
	if client, err := r.connect(p, io.Discard); err == nil {
		if report := check.Cluster(ctx, client, p); report.Message != "" {
			return errors.New(report.Message)
		}
	}
	return nil
}

// save implements --save. It first checks the flags that select the cluster, although a dry run needs no cluster.
func (r *runner) save(ctx context.Context, p *plan.Plan) error {
	_, err := r.connect(p, io.Discard)
	mayLackCluster := r.DryRun && r.Cluster.Context == "" && !errors.As(err, new(command.UsageError))
	if err != nil && !mayLackCluster {
		return err
	}
	r.saved = true
	return r.SaveFlags(ctx, r.Streams)
}
