package config

import (
	"fmt"
	"strings"
	"testing"

	"millrace/internal/controller/settings"
	"millrace/test/util/golden"
	"millrace/test/util/require"
)

func TestDocsTablesMatchOptions(t *testing.T) {
	const page = "../../../docs/operate/configuration.md"
	text := replaceTable(t, require.ReadFile(t, page), "options", optionsTable())
	golden.Compare(t, page, replaceTable(t, text, "settings", settingsTable()))
}

// replaceTable returns text with table in place of everything between the markers <!-- NAME --> and <!-- end -->.
func replaceTable(t *testing.T, text, name, table string) string {
	t.Helper()
	begin, end := "<!-- "+name+" -->\n", "<!-- end -->"
	before, rest, found := strings.Cut(text, begin)
	_, after, closed := strings.Cut(rest, end)
	if !found || !closed {
		t.Fatalf("the page has no markers for the %s table", name)
	}
	return before + begin + table + end + after
}

func optionsTable() string {
	var b strings.Builder
	b.WriteString("| Flag | Variable | Config file field | Default |\n| --- | --- | --- | --- |\n")
	for _, r := range new(Config).Rows() {
		fmt.Fprintf(&b, "| `--%s` | `%s` | %s | %s |\n", r.Flag, r.Env, code(r.Field), code(r.Value.String()))
	}
	return b.String()
}

func settingsTable() string {
	var b strings.Builder
	for _, name := range settings.Names() {
		if name == settings.ConfigArtifactStorage { // it has no supported key
			continue
		}
		fmt.Fprintf(&b, "| `%s` | Default | Description | Takes effect |\n| --- | --- | --- | --- |\n", name)
		for _, k := range settings.Keys() {
			if k.ConfigMap == name {
				fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", k.Name, code(k.Text()), k.Help, k.Effect)
			}
		}
		b.WriteString("\n")
	}
	return strings.TrimSuffix(b.String(), "\n")
}

func code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}
