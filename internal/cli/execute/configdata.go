package execute

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/internal/base/pure"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// checkConfigData warns about each ConfigMap and Secret that the runs name and that a changed file defines, unless the cluster's copy has the
// same data. It also warns about those that the files no longer define. manifests is the result of Source.Manifests for dir.
func (e *execution) checkConfigData(ctx context.Context, dir string, manifests map[string][]string, runs []runspec.Run) (warnings []string) {
	defined, lost := map[string]bool{}, map[string][]string{}
	for name, versions := range manifests {
		if len(versions) == 1 { // the file has not changed
			continue
		}
		file := filepath.Join(dir, name)
		for i, text := range versions {
			in, _ := lint.Load([]string{"-"}, strings.NewReader(text), lint.Config{}) // only a path can cause an error
			for _, local := range in.ConfigData {
				object := fmt.Sprintf("%s %q", local.GetKind(), local.GetName())
				named, optional := referencesTo(local.GetName(), runs)
				if !named || i > 0 && defined[object] {
					continue
				}
				stored, err := cluster.Read[map[string]any](ctx, e.client.Object(local.GetKind(), "", local.GetName()))
				switch defined[object] = i == 0; {
				case apierrors.IsNotFound(err) && (!optional || i > 0):
				case i > 0:
					lost[object] = append(lost[object], fmt.Sprintf("%s no longer defines %s, but the run may have used the cluster's copy", file, object))
				case err != nil || !maps.Equal(dataOf(local.Object), dataOf(*stored)):
					warnings = append(warnings, fmt.Sprintf("%s has your changes to %s, which the cluster may lack; %s%s",
						file, object, applyAdvice(e.client, file, local.GetNamespace()), e.removalAdvice(local, *stored)))
				}
			}
		}
	}
	maps.DeleteFunc(lost, func(object string, _ []string) bool { return defined[object] }) // it has moved to another file
	return slices.Concat(append(slices.Collect(maps.Values(lost)), warnings)...)
}

// applyAdvice says how to get an object from a file into the client's namespace. namespace is the object's own, or "".
func applyAdvice(client *cluster.Client, file, namespace string) string {
	advice := "run kubectl apply -f " + command.ShellQuote(file) + " " + client.ScopeFlags()
	if namespace != "" && namespace != client.Namespace {
		advice = fmt.Sprintf("change the namespace %q in the file to %q, and %s", namespace, client.Namespace, advice)
	}
	if text, _ := os.ReadFile(file); bytes.Count(text, []byte("apiVersion")) > 1 {
		advice += " (this also applies the file's other objects)"
	}
	return advice
}

// removalAdvice names the keys that only the cluster's copy has, because kubectl apply does not always remove them.
func (e *execution) removalAdvice(local unstructured.Unstructured, stored map[string]any) string {
	extra := dataOf(stored)
	for key := range dataOf(local.Object) {
		delete(extra, key)
	}
	if len(extra) == 0 {
		return ""
	}
	return fmt.Sprintf("; then remove %s with kubectl edit %s %s %s",
		pure.List(slices.Sorted(maps.Keys(extra))), strings.ToLower(local.GetKind()), command.ShellQuote(local.GetName()), e.client.ScopeFlags())
}

// referencesTo reports whether a field of the runs holds name, and whether a pod can start without the object of that name.
func referencesTo(name string, runs []runspec.Run) (named, optional bool) {
	runspec.EachObject(runspec.Tree(runs), "", func(_ string, fields map[string]any) {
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
