package plan

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/command"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/redirect"
)

// This file handles the references that do not name a local definition, and the placeholders that have no value.

var wholePlaceholder = regexp.MustCompile(`^\{\{\s*([\w-]+)\s*\}\}$`)

// InCluster returns the definition that a reference names directly or through the cluster resolver. For any other reference, its Name is empty.
func InCluster(kind, name string, remote crds.ResolverRef) Need {
	switch params := variables.Values(nil, remote.Params); {
	case remote.Resolver == "":
		return Need{Kind: kind, Name: name}
	case remote.Resolver == "cluster" && len(content.IsDNS1123Label(params["namespace"].StringVal)) == 0:
		return Need{Kind: kind, Name: params["name"].StringVal, Namespace: params["namespace"].StringVal}
	default:
		return Need{}
	}
}

// useHub applies --from-hub to a reference.
func (e *embedder) useHub(ref *crds.TaskRef) {
	named := InCluster(crds.KindTask, ref.Name, ref.ResolverRef).Name
	for _, flag := range e.FromHub {
		if name, version, _ := strings.Cut(flag, "="); name == named && name != "" {
			*ref = crds.TaskRef{Resolver: "hub", Params: crds.Params{
				{Name: "kind", Value: crds.NewString("task")},
				{Name: "name", Value: crds.NewString(name)},
				{Name: "version", Value: crds.NewString(cmp.Or(version, ">= 0"))},
			}}
		}
	}
}

// checkHubFlags rejects a --from-hub for a Task that no file names. The Task of a task that is left out is accepted, because the flag may be saved.
func (e *embedder) checkHubFlags() (err error) {
	for _, flag := range e.FromHub {
		name, _, _ := strings.Cut(flag, "=")
		text := jsonOf([]any{e.plan.Run, e.Definitions.Objects})
		if !strings.Contains(text, `"taskRef":{"name":`+jsonOf(name)) && !strings.Contains(text, `{"name":"name","value":`+jsonOf(name)) {
			err = errors.Join(err, fmt.Errorf("--from-hub %s: no taskRef has that name; use NAME or NAME=VERSION", flag))
		}
	}
	return err
}

// isOwn reports whether address is the working tree's repository or a fork of it. known is false if there is no way to tell.
func (in *Input) isOwn(address string) (own, known bool) {
	repository := git.WebURL(address)
	if repository == nil || strings.ContainsAny(repository.Path, "${") {
		return false, false
	}
	remotes := in.WorkingTree.Checkout.Remotes
	own = slices.ContainsFunc(remotes, func(remote string) bool { return strings.EqualFold(path.Base(remote), path.Base(repository.Path)) })
	return own || repository.Host == redirect.Host, len(remotes) > 0
}

// findInRepository returns the local definition for a git reference to the working tree's own repository, or nil. If the reference
// may mean a local file that is not used, it adds a warning.
func (e *embedder) findInRepository(kind string, remote crds.ResolverRef) (local *lint.Object, _ error) {
	if e.WorkingTree == nil || remote.Resolver != "git" {
		return local, nil
	}
	if run, ok := e.Definitions.Target.Typed.(*crds.PipelineRun); ok {
		remote = runspec.Substitute(remote, variables.Values(nil, run.Spec.Params))
	}
	params, checkout := variables.Values(nil, remote.Params), e.WorkingTree.Checkout
	name, revision := params["pathInRepo"].StringVal, strings.TrimPrefix(params["revision"].StringVal, "refs/heads/")
	own, known := e.isOwn(cmp.Or(params["url"].StringVal, "https://host/"+params["repo"].StringVal))
	var why string
	file := e.Definitions.InRepository[name]
	switch {
	case !own && (known || file == nil):
		return local, nil
	case !own:
		why = "its URL may be another repository's"
	case !slices.Contains([]string{
		"", "HEAD", "main", "master", checkout.Branch, checkout.DefaultBranch, checkout.Commit, checkout.LocalBranch(), git.LocalBase,
	}, revision):
		why = "it names the revision " + revision
	case file == nil || len(file.Objects) != 1 || file.Objects[0].Kind != kind:
		why = "no local file of that path holds just that " + kind
	default:
		for _, f := range file.Report.Findings {
			if f.Severity == lint.Error && !isCheckedByNew(f) {
				return nil, errors.New(f.String())
			}
		}
		appendOnce(&e.plan.Notes, fmt.Sprintf("Using your %s for the git reference to this repository", name))
		return e.counted(file.Objects[0])
	}
	appendOnce(&e.plan.caveats, fmt.Sprintf("the %s %s comes from the git server, without your changes, because %s", kind, name, why))
	return local, nil
}

// warnOfRemoteDefinitions warns if a Task or Pipeline is missing from the local files and a Pipelines-as-Code annotation may
// point to it. This is not an error, because the cluster may have the definition.
func (e *embedder) warnOfRemoteDefinitions(target, pipeline *lint.Object) {
	for i, ref := range e.plan.unresolved {
		var locations []string
		for _, d := range definitions.Annotated(target, pipeline) {
			hubName, _, _ := strings.Cut(d.Location, ":")
			isLoaded := slices.ContainsFunc(e.Definitions.Objects, func(o *lint.Object) bool {
				return strings.HasSuffix(filepath.ToSlash(o.File()), filepath.ToSlash(filepath.Clean(d.Location)))
			})
			mayDefineIt := hubName == ref.Name || strings.Contains(d.Location, "/") && !isLoaded
			if d.Kind == ref.Kind && ref.Namespace == "" && mayDefineIt {
				locations = append(locations, fmt.Sprintf("%s (%s)", d.Location, d.Annotation))
				if strings.Contains(d.Location, "://") && strings.Contains(d.Location, "/"+ref.Name) {
					e.plan.unresolved[i].URL = d.Location
				}
			}
		}
		if len(locations) > 0 && (e.IsMissing == nil || e.IsMissing(ref)) {
			advice := "add its file with -f"
			if e.plan.args.substitution != nil { // -f would turn the substitution off
				advice = "use --from-hub, put a copy beside the run"
			}
			e.warnf("%s %q is not in the files, and only Pipelines-as-Code fetches %s; %s, or apply it to the cluster",
				ref.Kind, ref.Name, strings.Join(locations, " or "), advice)
		}
	}
}

// checkPlaceholders returns an error for each {{ NAME }} placeholder that is still unfilled after the run is built.
func (e *embedder) checkPlaceholders() (err error) {
	if run, ok := e.plan.Run.(*crds.PipelineRun); ok && e.Definitions.PipelinesAsCode {
		for _, p := range run.Spec.Params {
			if custom := wholePlaceholder.FindStringSubmatch(p.Value.StringVal); custom != nil {
				e.warnf("the param %q stays %s; if a Repository defines that name, %s", p.Name, custom[0], placeholderAdvice(custom[1]))
			}
		}
	}
	e.keepPlaceholdersOfOwnGroup()
	_, missing := e.Definitions.Unmask(jsonOf(e.plan.Run))
	for _, name := range missing {
		advice := placeholderAdvice(name)
		s := e.plan.args.substitution
		hasNoCommit := s != nil && s.facts.commit == ""
		if hasNoCommit && name == "revision" && e.Definitions.PipelinesAsCode {
			advice = "your files are in no git repository, so run git init, or " + advice
		}
		if e.WorkingTree != nil && strings.Contains(name, "files.") {
			advice = "it can use only files, and needs the target branch of the remote origin, so run git fetch origin, or " + advice
		}
		err = errors.Join(err, fmt.Errorf("the placeholder {{ %s }} has no value; %s", name, advice))
	}
	return err
}

// keepPlaceholdersOfOwnGroup leaves placeholders unfilled in a concurrency group that contains the generated name of the user's branch.
// No run for the server's branches is in that group, whatever their values.
func (e *embedder) keepPlaceholdersOfOwnGroup() {
	annotations := e.plan.Run.GetAnnotations()
	if group := annotations[crds.AnnotationConcurrencyGroup]; e.WorkingTree != nil && strings.Contains(group, e.WorkingTree.Checkout.LocalBranch()) {
		annotations[crds.AnnotationConcurrencyGroup], _ = e.Definitions.Unmask(group)
	}
}

func placeholderAdvice(name string) string {
	return "pass --placeholder " + command.ShellQuote(name+"=VALUE")
}
