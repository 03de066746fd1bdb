package stagetest

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/transcript"
)

func (c *informer) owners() map[string]*indexer.Index[types.UID] {
	return map[string]*indexer.Index[types.UID]{"owner": c.byOwner, "first-owner": c.byFirst}
}

func (w *World) doServer(_ context.Context, c transcript.Command) (string, error) {
	switch c.Word(0) {
	case "set", "delete":
		kind, name, _ := strings.Cut(c.Word(1), "/")
		r, err := byKind(kind)
		if err != nil {
			return "", err
		}
		if c.Word(0) == "delete" {
			return "", w.remove(r, name)
		}
		_, err = w.set(r, name, c)
		return "", err
	case "has":
		return w.present(c.Word(1))
	}
	disturb := map[string]func(){
		"drop":   func() { w.server.EndWatches(apiserver.Close) },
		"tear":   func() { w.server.EndWatches(apiserver.CloseMidEvent) },
		"expire": w.server.Compact,
		"down":   func() { w.down = true; w.server.Down() },
		"up":     func() { w.down, w.atGone = false, c.Has("until-410"); w.server.Up() },
	}[c.Word(0)]
	if disturb == nil {
		return "", fmt.Errorf("unknown subcommand %q: want set, delete, has, drop, tear, expire, down or up", c.Word(0))
	}
	disturb()
	return "", nil
}

// object looks up "kind/name" on the server.
func (w *World) object(kindAndName string) (*apiserver.Object, error) {
	kind, name, _ := strings.Cut(kindAndName, "/")
	r, err := byKind(kind)
	if err != nil {
		return nil, err
	}
	o, ok := w.server.Object(r.name, nameOf(name))
	if !ok {
		return nil, fmt.Errorf("the server has no %s", kindAndName)
	}
	return o, nil
}

// present formats the server's objects of one resource.
func (w *World) present(resource string) (string, error) {
	r, err := byKind(resource)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for _, o := range w.server.Objects(r.name) {
		fmt.Fprintf(&text, "%s/%s %s @%s\n", o.GetNamespace(), o.GetName(), w.uid(o.GetUID()), o.GetResourceVersion())
	}
	return text.String(), nil
}

func (w *World) remove(r resource, name string) error {
	_, err := w.user.Delete(r.name, nameOf(name), metav1.DeleteOptions{GracePeriodSeconds: new(int64)})
	if err == nil {
		w.newest[r.name] = strconv.FormatUint(w.server.Version(), 10)
		w.printf("server", "DELETED %s/%s", namespace, name)
	}
	return err
}

// set creates or updates an object. The command's options spec=, status=, app= and owners=(taskrun/a, taskrun/b) set the object's
// spec, status, "app" label and owners. An empty app= removes all labels. The status is written in a separate request.
func (w *World) set(r resource, name string, c transcript.Command) (o *apiserver.Object, err error) {
	change, status, err := w.changes(r, c)
	if err != nil {
		return nil, err
	}
	o, there := w.server.Object(r.name, nameOf(name))
	switch {
	case !there:
		o, err = w.user.Create(r.name, merged(blank(r, name), change))
	case len(change) > 0:
		o, err = w.patch(r, "", name, change)
	}
	if err == nil && len(status) > 0 {
		o, err = w.patch(r, "status", name, status)
	}
	if err != nil {
		return nil, err
	}
	w.newest[r.name] = o.GetResourceVersion()
	what := "MODIFIED"
	if !there {
		what = "ADDED"
	}
	w.printf("server", "%s %s/%s %s @%s", what, namespace, name, w.uid(o.GetUID()), o.GetResourceVersion())
	return o, nil
}

func (w *World) patch(r resource, subresource, name string, change tree) (*apiserver.Object, error) {
	raw, err := json.Marshal(change)
	if err != nil {
		return nil, err
	}
	return w.user.Patch(r.name, subresource, nameOf(name), string(raw))
}

// changes builds the merge patches for an object and its status from a command's arguments.
func (w *World) changes(r resource, c transcript.Command) (change, status tree, err error) {
	change, status = tree{}, tree{}
	for _, a := range c.Args {
		switch {
		case a.Key == "spec" && r.kind == crds.KindTaskRun:
			merged(change, tree{"spec": tree{"serviceAccountName": a.Value}})
		case a.Key == "spec":
			merged(change, tree{"spec": tree{"nodeName": a.Value}})
		case a.Key == "status" && r.kind == crds.KindTaskRun:
			merged(status, tree{"status": tree{"podName": a.Value}})
		case a.Key == "status":
			merged(status, tree{"status": tree{"phase": a.Value}})
		case a.Key == "app" && a.Value == "":
			merged(change, tree{"metadata": tree{"labels": nil}})
		case a.Key == "app":
			merged(change, tree{"metadata": tree{"labels": tree{"app": a.Value}}})
		case a.Key == "applied": // adds the annotation that kubectl apply adds
			merged(change, tree{"metadata": tree{"annotations": tree{corev1.LastAppliedConfigAnnotation: `{"kind":"` + r.kind + `"}`}}})
		case a.Key == "owners":
			owners, err := w.references(a.Value)
			if err != nil {
				return nil, nil, err
			}
			merged(change, tree{"metadata": tree{"ownerReferences": owners}})
		}
	}
	return change, status, nil
}

// merged recursively merges one JSON object into another and returns the result.
func merged(into, from tree) tree {
	for key, branch := range from {
		if more, ok := branch.(tree); ok {
			if has, ok := into[key].(tree); ok {
				merged(has, more)
				continue
			}
		}
		into[key] = branch
	}
	return into
}

// tree is a decoded JSON object.
type tree = map[string]any

// references builds owner references from a comma-separated list of "kind/name".
func (w *World) references(names string) ([]metav1.OwnerReference, error) {
	var refs []metav1.OwnerReference
	for name := range strings.SplitSeq(names, ",") {
		o, err := w.object(strings.TrimSpace(name))
		if err != nil {
			return nil, err
		}
		refs = append(refs, metav1.OwnerReference{APIVersion: o.GetAPIVersion(), Kind: o.GetKind(), Name: o.GetName(), UID: o.GetUID()})
	}
	return refs, nil
}

// blank returns an object with only the required fields.
func blank(r resource, name string) tree {
	spec := tree{"taskRef": tree{"name": "build"}}
	if r.kind != crds.KindTaskRun {
		spec = tree{"containers": []tree{{"name": "step", "image": "busybox"}}}
	}
	return tree{"apiVersion": r.version.String(), "kind": r.kind, "metadata": tree{"namespace": namespace, "name": name}, "spec": spec}
}
