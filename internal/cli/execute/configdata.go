package execute

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"millrace/internal/base/pure"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/plan"
	"millrace/internal/cli/runspec"
	"millrace/reconcile/call"
)

// configData is a ConfigMap or a Secret.
type configData struct {
	metav1.PartialObjectMetadata

	Data, BinaryData, StringData map[string]string
	Items                        []json.RawMessage // if it is a List
}

func (c *configData) values() map[string]string {
	return pure.Merged(pure.Merged(c.Data, c.BinaryData), c.StringData)
}

// checkConfigData warns about each ConfigMap and Secret in a changed file that the runs name, if the cluster has other data. Pods get the cluster's copy.
func (e *execution) checkConfigData(ctx context.Context, file, text string, runs []runspec.Run) (warnings []string) {
	used, _ := json.Marshal(runs)
	documents := yaml.NewYAMLOrJSONDecoder(strings.NewReader(text), len(text))
	for raw := json.RawMessage(nil); documents.Decode(&raw) == nil; {
		var local configData
		_ = json.Unmarshal(raw, &local) // a value of the wrong type becomes a difference
		for _, item := range local.Items {
			warnings = append(warnings, e.checkConfigData(ctx, file, string(item), runs)...)
		}
		if local.Kind != plan.KindConfigMap && local.Kind != plan.KindSecret || !strings.Contains(string(used), strconv.Quote(local.Name)) ||
			local.Name == "" || local.Namespace != "" && local.Namespace != e.client.Namespace {
			continue
		}
		for key, value := range local.StringData {
			local.StringData[key] = base64.StdEncoding.EncodeToString([]byte(value))
		}
		stored, err := cluster.Read[configData](ctx, e.client.Object(local.Kind, "", local.Name))
		if call.UnlessGone(err) != nil || err == nil && !maps.Equal(local.values(), stored.values()) {
			warnings = append(warnings, fmt.Sprintf("%s has your changes to %s %q, but the run may have used the cluster's copy; run kubectl apply -f %s %s",
				file, local.Kind, local.Name, command.ShellQuote(file), e.client.ScopeFlags()))
		}
	}
	return warnings
}
