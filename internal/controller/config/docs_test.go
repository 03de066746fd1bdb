package config

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"millrace/internal/controller/settings"
)

var update = flag.Bool("update", false, "rewrite the tables in docs/operate/configuration.md")

func TestDocsTablesMatchOptions(t *testing.T) {
	const page = "../../../docs/operate/configuration.md"
	raw, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	text := replaceTable(t, string(raw), "options", optionsTable())
	text = replaceTable(t, text, "settings", settingsTable())
	if text == string(raw) {
		return
	}
	if *update {
		if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Errorf("the tables in %s are out of date; run go test -update", page)
}

// replaceTable replaces the text between the HTML comment markers for name with table.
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
