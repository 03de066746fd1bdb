// Package definitions reads the Tekton files of "millrace run", and selects the object to run.
package definitions

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"

	"millrace/internal/api/validation"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// A Source specifies the files to read, and the object in them to run.
type Source struct {
	Paths        []string // files and directories; "-" is Stdin
	Stdin        io.Reader
	Choice       string   // selects the object to run: NAME, KIND/NAME or empty
	Namespace    string   // from -n, or empty
	Placeholders []string // the values of --placeholder
	Disabled     map[lint.Rule]bool
	// Root is the working tree in which to look for the files that git references name. It may be empty.
	Root string
	// Uploaded describes the repository whose files the run gets, and so supplies the placeholders. If it is nil, the definitions' repository does.
	Uploaded *git.Checkout
	// Changes returns the files that a pull request from Uploaded to a branch would change, by git's letter for the kind of change.
	Changes func(target string) (map[string][]string, error)
	// FromProject means that the command had no -f, so Paths holds all of the project's definitions.
	FromProject bool
}

// A Set holds the objects read from a Source.
type Set struct {
	*lint.Inputs

	Target *lint.Object // the object to run; nil only if Err is set
	Err    error        // why nothing can run; a lint finding may explain it

	FromProject     bool
	PipelinesAsCode bool                    // Target is written for Pipelines-as-Code
	Given           map[string]string       // the values of --placeholder
	FromCheckout    map[string]string       // the placeholders whose values come from the git checkout
	InRepository    map[string]*lint.Inputs // the files in Source.Root that a pathInRepo names, by that value
}

// Load reads and lints the files, and selects the object to run. It returns an error only if the files cannot be read.
//
// An unknown field is an error, because it would otherwise be dropped silently. Load assumes that every feature flag is
// enabled, because the cluster checks the flags when it admits the run.
func Load(ctx context.Context, source Source) (*Set, error) {
	given, err := parsePlaceholders(source.Placeholders)
	if err != nil {
		return nil, err
	}
	r := newReader(source, given)
	// The first read selects the object to run. That object determines whether {{ }} marks a Pipelines-as-Code placeholder, and which
	// git checkout supplies the values. The files may then need a second read.
	var fromGit map[string]string
	switch err = r.read(); {
	case err != nil:
	case usesPipelinesAsCode(r.set.Target):
		fromGit, err = r.readAsPipelinesAsCode(ctx)
	case len(PlaceholdersIn(r.set.Objects)) > 0:
		r.config.IsPlaceholder = func(name string) bool { _, ok := given[name]; return ok }
		err = r.read()
	}
	set := r.set
	if set == nil {
		return nil, err
	} else if err != nil {
		return &Set{Inputs: set.Inputs, Err: err}, nil //nolint:nilerr // see Set.Err
	}
	set.FromProject, set.PipelinesAsCode, set.FromCheckout, set.Given = source.FromProject, fromGit != nil, fromGit, given
	for _, name := range slices.Sorted(maps.Keys(given)) {
		delete(set.FromCheckout, name)
		if !slices.Contains(PlaceholdersIn(set.Objects), name) {
			set.Err = errors.Join(set.Err, fmt.Errorf("--placeholder %s: the files have no {{ %[1]s }}; correct the name, or remove the flag", name))
		}
	}
	if source.Root != "" {
		r.config.IsPlaceholder, r.config.Overrides = func(string) bool { return false }, nil // a resolver fills no placeholders
		r.readGitReferences(set.Objects)
	}
	return set, nil
}

// readGitReferences reads the local files that have the path of a git reference in objects. They stay out of Set.Objects, so that
// no reference by name finds them.
func (r *reader) readGitReferences(objects []*lint.Object) {
	for _, o := range objects {
		runspec.EachObject(runspec.Tree(o.Typed), "", func(_ string, param map[string]any) {
			name, _ := param["value"].(string)
			if param["name"] != "pathInRepo" || r.set.InRepository[name] != nil {
				return
			}
			if file := (AnnotatedDefinition{Location: "./" + name}).localFile(r.Root); file != "" {
				if in, err := lint.Load([]string{file}, nil, r.config); err == nil {
					r.set.InRepository[name] = in
					r.readGitReferences(in.Objects)
				}
			}
		})
	}
}

// A reader reads a Source, and can read it again with another configuration.
type reader struct {
	Source

	config lint.Config
	stdin  bytes.Buffer // what has been read from Stdin
	set    *Set         // nil if the files cannot be read
}

func newReader(source Source, placeholders map[string]string) *reader {
	return &reader{Source: source, config: lint.Config{
		Disabled:     source.Disabled,
		Strict:       true,
		Admission:    validation.Options{Alpha: true, Artifacts: true, ParamEnum: true, CEL: true, MaxMatrix: math.MaxInt32},
		KeepUnparsed: true,
		IsPlaceholder: func(name string) bool {
			_, isGiven := placeholders[name]
			return isGiven || standardPlaceholder.MatchString(name)
		},
		PlaceholderValues: maps.Clone(placeholders),
	}}
}

func (r *reader) read() error {
	r.set = nil
	in, err := lint.Load(r.Paths, io.MultiReader(bytes.NewReader(r.stdin.Bytes()), io.TeeReader(r.Stdin, &r.stdin)), r.config)
	if err != nil {
		return err
	}
	if r.stdin.Len() > 0 {
		r.Stdin = bytes.NewReader(nil) // do not read stdin again: a terminal would wait for more input
	}
	r.set = &Set{Inputs: in, InRepository: map[string]*lint.Inputs{}}
	r.set.Target, err = selectTarget(in, r.Choice)
	return cmp.Or(checkProjectChoice(in, r.Source), err)
}
