package runarg

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/complete"
	"millrace/internal/cli/identity"
	"millrace/internal/cli/project"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
)

// A candidate is a run that --last may select.
type candidate struct {
	Ref
	identity.Identity

	created metav1.Time
}

// describe returns the run's name, with its repository and its user if those are known.
func (c candidate) describe() string {
	text := fmt.Sprint(c.Kind, " ", c.Key)
	if c.Repository != "" {
		text += " of " + c.Repository
	}
	if c.User != "" {
		text += " by " + c.User
	}
	return terminal.Plain(text, "")
}

// newestRun returns the top-level run that was created last, unless that was started in another checkout. It skips such runs only to select
// one of the current checkout: an older run that belongs to no checkout, such as one of kubectl, may be unrelated to what the user means.
//
// Creation times are whole seconds. Within a second, a PipelineRun wins, and then the last name.
func (f *Flags) newestRun(ctx context.Context, streams command.Streams) (Ref, error) {
	client, err := f.ConnectCurrent(io.Discard)
	if err != nil {
		return Ref{}, err
	}
	var newest, allowed candidate
	here, kinds := project.Identity(ctx, ".", streams.Getenv).Checkout, complete.RunKinds(f.OnlyKind)
	err = cluster.EachTopLevel(ctx, client, kinds, func(kind string, run *metav1.PartialObjectMetadata) {
		if kind == crds.KindTaskRun && slices.ContainsFunc(run.OwnerReferences, runspec.IsRun) { // it copies the files of its owner
			return
		}
		c := candidate{
			Kind: kind, Key: types.NamespacedName{Namespace: run.Namespace, Name: run.Name},
			Identity: identity.Of(run), created: run.CreationTimestamp,
		}
		if !c.created.Before(&newest.created) {
			newest = c
		}
		hasCheckout := c.Checkout != "" || run.Annotations[crds.AnnotationLocalSource] != "" // release 0.8.0 does not say which
		if (c.Checkout == here || !hasCheckout) && !c.created.Before(&allowed.created) {
			allowed = c
		}
	})
	switch {
	case err != nil:
		return Ref{}, fmt.Errorf("--last: %w", err)
	case newest.Kind == "":
		return Ref{}, fmt.Errorf("--last: namespace %s has no %s; select another with --namespace", client.Namespace, strings.Join(kinds, " or "))
	case allowed.Checkout == here:
		streams.Printf("Using %s %s\n", allowed.Kind, allowed.Key)
	case allowed.Ref == newest.Ref:
		streams.Printf("Using %s\n", allowed.describe())
	default:
		return Ref{}, fmt.Errorf("--last skips %s, which was started in another checkout; to select it, replace --last with %s/%s; "+
			"millrace list %s shows the other runs", newest.describe(), strings.ToLower(newest.Kind), newest.Key.Name, client.ScopeFlags())
	}
	return allowed.Ref, nil
}
