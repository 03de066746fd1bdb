package execute

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kjson "sigs.k8s.io/json"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/reconcile/call"
)

// checkConfigData names each ConfigMap and Secret that the user has edited or removed, if the runs may have used other data.
// manifests is the result of Source.Manifests for dir.
func (e *execution) checkConfigData(ctx context.Context, dir string, manifests map[string][]string, runs []runspec.Run) (v verdict) {
	var defined []unstructured.Unstructured
	removed := map[string][]unstructured.Unstructured{} // by file
	for name, versions := range manifests {
		if len(versions) == 1 { // the file has not changed
			continue
		}
		file, all := filepath.Join(dir, name), collect.Map(versions, configDataIn)
		defined, removed[file] = append(defined, all[0]...), slices.Concat(all[1:]...)
		for _, local := range all[0] {
			lacksIt := func(earlier []unstructured.Unstructured) bool {
				return !slices.ContainsFunc(earlier, func(o unstructured.Unstructured) bool { return collect.Same(o.Object, local.Object) })
			}
			if slices.ContainsFunc(all[1:], lacksIt) {
				v.add(e.checkEditedData(ctx, file, local, runs))
			}
		}
	}
	for file, objects := range removed {
		for _, o := range objects {
			if slices.ContainsFunc(defined, func(d unstructured.Unstructured) bool { return kindAndName(d) == kindAndName(o) }) {
				continue
			}
			if named, _ := e.referencesTo(ctx, o, runs); named && !apierrors.IsNotFound(e.client.Object(o.GetKind(), "", o.GetName()).Do(ctx).Error()) {
				v.warnf("%s no longer defines %s, but the run may have used the cluster's copy", file, kindAndName(o))
			}
		}
	}
	return v
}

// unparsedText is the field that holds the file's text, for an object of which only the kind and name can be read.
const unparsedText = "(unparsed)"

func configDataIn(text string) []unstructured.Unstructured {
	in, _ := lint.Load([]string{"-"}, strings.NewReader(text), lint.Config{KeepUnparsed: true}) // only a path can cause an error
	for _, o := range in.Objects {
		if o.Kind == "ConfigMap" || o.Kind == "Secret" {
			fields := map[string]any{"kind": o.Kind, "metadata": map[string]any{"name": o.Name}, unparsedText: text}
			in.ConfigData = append(in.ConfigData, unstructured.Unstructured{Object: fields})
		}
	}
	return in.ConfigData
}

func kindAndName(o unstructured.Unstructured) string {
	return fmt.Sprintf("%s %q", o.GetKind(), o.GetName())
}

// checkEditedData objects if the runs name local, unless the cluster has had its data since the run was created. A Secret only gets a
// warning, because its file rarely holds the real values.
func (e *execution) checkEditedData(ctx context.Context, file string, local unstructured.Unstructured, runs []runspec.Run) (v verdict) {
	named, optional := e.referencesTo(ctx, local, runs)
	if !named {
		return v
	}
	stored, err := cluster.Read[map[string]any](ctx, e.client.Object(local.GetKind(), "", local.GetName()))
	start, object := fmt.Sprintf("%s has your changes to %s", file, kindAndName(local)), v.warnf
	if local.GetKind() == "ConfigMap" && call.UnlessGone(err) == nil && podsUseConfigMap(runs, local.GetName()) {
		object = v.failf
	}
	switch invalid := decodeStrictly(local); {
	case apierrors.IsNotFound(err) && !optional:
	case local.Object[unparsedText] != nil:
		v.warnf("%s, which the cluster may lack; the file is a template or is not valid YAML, so it cannot be compared", start)
	case invalid != nil:
		object("%s, which is not valid: %v", start, invalid)
	case err != nil || !maps.Equal(dataOf(local.Object), dataOf(*stored)):
		object("%s, which the cluster may lack; %s%s", start, applyAdvice(e.client, file, local.GetNamespace()), e.removalAdvice(local, *stored))
	case e.changedDuringRun(&unstructured.Unstructured{Object: *stored}):
		object("%s, but the cluster's copy changed during the run; run it again", start)
	}
	return v
}

// podsUseConfigMap reports whether a volume, workspace or variable of a TaskRun refers to a ConfigMap.
func podsUseConfigMap(runs []runspec.Run, name string) (found bool) {
	for _, run := range runs {
		if task, ok := run.(*crds.TaskRun); ok {
			runspec.EachObject(runspec.Tree(task), "", func(at string, fields map[string]any) {
				found = found || strings.HasPrefix(path.Ext(at), ".configMap") && fields["name"] == name
			})
		}
	}
	return found
}

// decodeStrictly returns the first unknown field or wrong type in a ConfigMap or Secret.
func decodeStrictly(o unstructured.Unstructured) error {
	var typed any = &corev1.ConfigMap{}
	if o.GetKind() == "Secret" {
		typed = &corev1.Secret{}
	}
	raw, marshalErr := json.Marshal(o.Object)
	unknown, err := kjson.UnmarshalStrict(raw, typed)
	return cmp.Or(marshalErr, err, cmp.Or(unknown...))
}

// applyAdvice says how to get an object from a file into the client's namespace. namespace is the object's own, or "".
func applyAdvice(client *cluster.Client, file, namespace string) string {
	advice := "run kubectl apply -f " + command.ShellQuote(file) + " " + client.ScopeFlags()
	if namespace != "" && namespace != client.Namespace {
		advice = fmt.Sprintf("if the file is meant for this run, change its namespace %q to %q, and %s", namespace, client.Namespace, advice)
	} else { // it may be for another environment, or have placeholders
		advice = "if the file is meant for this run as it is, " + advice
	}
	if text, _ := os.ReadFile(file); bytes.Count(text, []byte("apiVersion")) > 1 {
		advice += " (this also applies the file's other objects)"
	}
	return advice
}

// removalAdvice says what kubectl apply cannot do: replace an immutable object, or reliably remove the keys that only the cluster's copy has.
func (e *execution) removalAdvice(local unstructured.Unstructured, stored map[string]any) string {
	extra, object := dataOf(stored), strings.ToLower(local.GetKind())+" "+command.ShellQuote(local.GetName())+" "+e.client.ScopeFlags()
	for key := range dataOf(local.Object) {
		delete(extra, key)
	}
	switch {
	case stored["immutable"] == true:
		return "; the cluster's copy is immutable, so first run kubectl delete " + object
	case len(extra) > 0:
		return fmt.Sprintf("; then remove %s with kubectl edit %s", collect.List(slices.Sorted(maps.Keys(extra))), object)
	default:
		return ""
	}
}

// referencesTo reports whether a field of the runs, or the Secrets of their ServiceAccounts, name o. optional is true if a pod can start without o.
func (e *execution) referencesTo(ctx context.Context, o unstructured.Unstructured, runs []runspec.Run) (named, optional bool) {
	users, isRead := []any{runs}, map[string]bool{"": true}
	for _, run := range runs {
		if run, ok := run.(*crds.TaskRun); ok && o.GetKind() == "Secret" && !isRead[run.Spec.ServiceAccountName] {
			isRead[run.Spec.ServiceAccountName] = true
			account, _ := cluster.Read[corev1.ServiceAccount](ctx, e.client.Object("ServiceAccount", "", run.Spec.ServiceAccountName)) // empty if forbidden
			users = append(users, account.Secrets, account.ImagePullSecrets)
		}
	}
	return findName(users, o.GetName())
}

// findName reports whether any field in users has the value name, and whether such a reference is optional.
func findName(users any, name string) (named, optional bool) {
	runspec.EachObject(runspec.Tree(users), "", func(_ string, fields map[string]any) {
		if name != "" && slices.Contains(slices.Collect(maps.Values(fields)), any(name)) {
			named, optional = true, optional || fields["optional"] == true
		}
	})
	return named, optional
}

// dataOf returns the values of a ConfigMap or Secret, as the API server stores them.
func dataOf(object map[string]any) map[string]string {
	data := map[string]string{}
	for _, field := range []string{"data", "binaryData", "stringData"} {
		values, _ := object[field].(map[string]any)
		for key, value := range values {
			data[key] = fmt.Sprint(value)
			if field == "stringData" {
				data[key] = base64.StdEncoding.EncodeToString([]byte(data[key]))
			}
		}
	}
	return data
}
