package config

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"millrace/internal/controller/settings"
	"millrace/test/util/golden"
)

// The Helm chart's schema rejects the values that would keep the controller from starting.
func TestChartKnowsTheTypesOfFlagsAndSettings(t *testing.T) {
	var types strings.Builder
	for _, row := range new(Config).Rows() {
		fmt.Fprintf(&types, "flags\t%s\t%s\t%s\n", row.Flag, row.Value.Type(), strings.Join(row.Value.Words(), "|"))
	}
	for _, key := range settings.Keys() {
		s := settings.New(settings.Trace{})
		s.Take(key.ConfigMap, "", map[string]string{key.Name: "?"})
		if slices.ContainsFunc(s.Complaints(), func(c settings.Complaint) bool { return c.NeverGood }) {
			fmt.Fprintf(&types, "%s\t%s\t%s\t%s\n", key.ConfigMap, key.Name, key.Type(), strings.Join(key.Words(), "|"))
		}
	}
	golden.Compare(t, "../../../hack/tools/manifests/valuetypes.txt", strings.ReplaceAll(types.String(), "\t\n", "\n"))
}
