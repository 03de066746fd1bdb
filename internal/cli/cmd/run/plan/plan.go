// Package plan is the second phase of "millrace run". It computes the run to create, and uses no client, file or process.
//
//	decide how it gets the files (workingtree.go) ─▶ build the run (build.go) ─▶ add transfers and secrets ─▶ verify (verify.go)
//
// Guarantees:
//
//  1. New never modifies its input.
//  2. An embedded definition behaves like a referenced one. Where it cannot, New returns an error or a warning.
//  3. New rejects an unknown or missing param, workspace, result or placeholder.
//  4. New reads no script. It leaves out a clone only if the user names it, or if it is the catalog's git-clone and cannot run.
//  5. New guesses only if Input.WorkingTree is set, and Plan.Summary reports every guess.
package plan

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
)

// Arguments holds the flags that the plan interprets itself.
type Arguments struct {
	selection

	Params, Workspaces []string
	Skip, Only         []string // the names of tasks or of matrix combinations; in Plan.args, only of tasks
	Failed             []string // with --failed, the tasks and combinations that have failed
	Results            []string // of the tasks that Skip or Only omits
	Caches, FromHub    []string
	ServiceAccount     string
	StorageClass       string
	Debug              bool
	AllowUntested      bool     // succeed although something else ran in place of the user's changes
	AllowClone         bool     // with uploaded files, let the run's git reach the server
	AllowPush          bool     // let the run's git push to other repositories than the user's
	CloneTasks         []string // the tasks or steps that the working tree replaces, or CloneAuto or CloneNone

	substitution *substitution // set in Plan.args if the working tree replaces the run's clone
	skipped      []string      // the tasks that a completed run has skipped, also in nested pipelines
}

// An Input holds everything that a Plan depends on.
type Input struct {
	Arguments

	Namespace   string // from -n, or empty
	Definitions *definitions.Set
	WorkingTree *WorkingTree      // nil if the run stays as written
	Uploads     []worktree.Source // the directories in Arguments.Workspaces
	Uploaded    *git.Checkout     // describes WorkingTree, or else the first of Uploads that is a repository; may be nil
	Outputs     []Output
	Secrets     map[string]*Secret // by the name that the YAML uses
	ReadAt      time.Time
	// IsMissing reports whether the cluster is known to lack a Task. It is nil in a dry run.
	IsMissing func(Need) bool
}

// A WorkingTree is the directory to test in place of the run's clone.
type WorkingTree struct {
	Source   worktree.Source
	Err      error // why the directory cannot be uploaded
	Checkout git.Checkout
}

// A Plan is a run that is ready to be created, with its transfers and its explanation. It does not change after New.
type Plan struct {
	Run     runspec.Run // nil if it could not be built
	Uploads []worktree.Source
	Outputs []Output
	Secrets []corev1.Secret
	Debug   bool
	// AllowUntested and AllowClone are the flags of those names.
	AllowUntested, AllowClone bool

	Files  []string  // the files that the command has read definitions from
	ReadAt time.Time // a download keeps the files that changed later

	Findings []lint.Finding
	Summary  []string // what runs, on which files, and which values were guessed
	Warnings []string
	Notes    []string
	External []string // the definitions that the controller looks up, such as `Task "build"`

	SecretNames []string // the names that the YAML uses for the objects in Secrets

	wholeMatrices  []string  // the tasks of --failed whose failed combinations cannot be selected
	args           Arguments // the user's flags, and the changes that make the run test the working tree
	inputs         *definitions.Set
	shared         map[string]mount // the workspaces that are directories of an uploaded one
	unresolved     []Need           // the references by name that have no local definition
	caveats        []string         // warnings that the run may not use the definitions or files that the user intends
	earlierUploads []string         // for a run exported from a cluster, the workspaces that still hold the original run's upload
}

// New returns the plan for in. After an error, the plan is incomplete but not nil, because its Findings and Summary may explain the error.
func New(in Input) (*Plan, error) {
	e := newEmbedder(&in)
	p, set := e.plan, in.Definitions
	if set.Target == nil { // keep the errors of undecodable objects, because the user may have meant to run one of them
		p.reportOn(set, func(o *lint.Object, _ lint.Finding) bool { return o.Typed == nil }, nil)
		return p, set.Err
	}
	if err := p.args.selectTasks(set); err != nil {
		return p, err
	}
	err := errors.Join(useWorkingTree(&in, p), set.Err)
	used := p.selectFindings(set)
	if err != nil {
		return p, err
	}
	if lintErrors := collect.Filter(p.Findings, func(f lint.Finding) bool { return f.Severity == lint.Error }); len(lintErrors) > 0 {
		e.missing = append(e.missing, errors.New("nothing was created; fix the errors above"))
		// Unknown fields do not keep the first attempt in a repository from finding what else is missing.
		if in.WorkingTree == nil || slices.ContainsFunc(lintErrors, func(f lint.Finding) bool { return f.Rule != lint.RuleUnknownField }) {
			return p, e.missing[0]
		}
		if slices.ContainsFunc(lintErrors, func(f lint.Finding) bool { return f.Field == "spec.serviceAccountName" }) { // its value is lost
			e.missing = append(e.missing, errors.New("if the cluster lacks that ServiceAccount, also pass --service-account default"))
		}
	}
	p.args = p.withUploadsAsPVCs()
	in.Arguments = p.args
	if err = e.build(set.Target, p.args); err == nil {
		p.addRepository(&in)
	}
	e.explain(used)
	if err != nil {
		p.Run = nil
		return p, err
	}
	p.Run.SetNamespace(cmp.Or(in.Namespace, p.Run.GetNamespace()))
	missing := errors.Join(append(e.missing, e.checkPlaceholders(), e.checkHubFlags())...)
	if err := cmp.Or(missing, p.addTransfers(set.Target.Typed, *cmp.Or(in.Uploaded, &git.Checkout{})), p.addSecrets(in.Secrets)); err != nil {
		return p, err
	}
	p.noteCheckout(in.Uploaded)
	return p, p.verifyAsWritten(&in)
}

func newEmbedder(in *Input) *embedder {
	p := &Plan{Uploads: slices.Clone(in.Uploads), Outputs: in.Outputs, Debug: in.Debug, ReadAt: in.ReadAt, args: in.Arguments}
	p.AllowUntested, p.AllowClone = in.AllowUntested, in.AllowClone
	p.inputs, p.Files = in.Definitions, collect.Map(in.Definitions.Objects, (*lint.Object).File)
	return &embedder{Input: in, plan: p, rivalsNoted: map[*lint.Object]bool{}}
}

// explain sets the plan's Summary, and adds to its Notes.
func (e *embedder) explain(used []*lint.Object) {
	p, set := e.plan, e.Definitions
	var fromCheckout []string
	for _, name := range definitions.PlaceholdersIn(used) {
		if value, ok := set.FromCheckout[name]; ok {
			fromCheckout = append(fromCheckout, name+"="+value)
		}
	}
	if e.WorkingTree != nil || len(e.CloneTasks) > 0 {
		p.Summary = p.summarize(set.Target, fromCheckout)
	} else if len(fromCheckout) > 0 {
		p.Notes = append(p.Notes, "Placeholders from the git checkout: "+strings.Join(fromCheckout, ", "))
	}
	if len(p.External) > 0 {
		p.Notes = append(p.Notes, "Not in the files, so resolved in the cluster: "+strings.Join(p.External, ", "))
	}
}
