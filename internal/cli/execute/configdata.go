package execute

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/base/pure"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// checkConfigData warns about each ConfigMap and Secret in a changed file that the runs name, unless the cluster's copy has the same data.
func (e *execution) checkConfigData(ctx context.Context, file, text string, runs []runspec.Run) (warnings []string) {
	in, _ := lint.Load([]string{"-"}, strings.NewReader(text), lint.Config{}) // only a path can cause an error
	for _, local := range in.ConfigData {
		named, optional := referencesTo(local.GetName(), runs)
		if !named {
			continue
		}
		stored, err := cluster.Read[map[string]any](ctx, e.client.Object(local.GetKind(), "", local.GetName()))
		wanted, found := dataOf(local.Object), dataOf(*cmp.Or(stored, new(map[string]any)))
		if err == nil && maps.Equal(wanted, found) || apierrors.IsNotFound(err) && !optional {
			continue
		}
		warnings = append(warnings, fmt.Sprintf("%s has your changes to %s %q, which the cluster may lack; %s",
			file, local.GetKind(), local.GetName(), e.updateAdvice(file, local.GetNamespace(), wanted, found)))
	}
	return warnings
}

// updateAdvice says how to get the wanted data from a file to the run. namespace is the object's own, or "".
func (e *execution) updateAdvice(file, namespace string, wanted, found map[string]string) string {
	flags := command.ShellQuote(file) + " " + e.client.ScopeFlags()
	extra := slices.DeleteFunc(slices.Sorted(maps.Keys(found)), func(key string) bool { _, ok := wanted[key]; return ok })
	switch {
	case namespace != "" && namespace != e.client.Namespace:
		return fmt.Sprintf("the file names the namespace %q and the run is in %q, so change one of them", namespace, e.client.Namespace)
	case len(extra) > 0: // kubectl apply does not always remove a key
		return fmt.Sprintf("run kubectl replace -f %s, which removes %s", flags, pure.List(extra))
	default:
		return "run kubectl apply -f " + flags
	}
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
