package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const reasonsPage = "docs/reference/reasons.md"

// parsedProduct parses Millrace's Go files. It also returns their string constants, keyed by a name such as "crds.ReasonQueued".
func parsedProduct(t *testing.T) (files []*ast.File, constants map[string]string) {
	t.Helper()
	all, constants := sources(t, ".go"), map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(productCode(t))) {
		file, err := parser.ParseFile(token.NewFileSet(), name, all[name], parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
		for _, spec := range constantSpecs(file) {
			if text, ok := stringLiteral(spec.Values[0]); ok {
				constants[file.Name.Name+"."+spec.Names[0].Name] = text
			}
		}
	}
	return files, constants
}

// reasonsInCode returns the reasons that the controller sets in statuses and Events, keyed by their section heading in docs/reference/reasons.md.
func reasonsInCode(t *testing.T) map[string][]string {
	t.Helper()
	_, constants := parsedProduct(t)
	sections := map[string]string{"TaskRun": "TaskRun reasons", "PipelineRun": "PipelineRun reasons", "Skipping": "Skipped tasks"}
	condition := regexp.MustCompile(`\bcrds\.(TaskRun|PipelineRun|Skipping|)Reason[A-Z]\w*`)
	event := regexp.MustCompile(`EventTypeWarning,\s+(?:Reason: )?(?:"(\w+)"|([\w.]+))`)
	warning := regexp.MustCompile(`\brunwarning\.[A-Z]\w+`)
	reasons := map[string][]string{}
	add := func(section, reason string) { reasons[section] = append(reasons[section], reason) }
	for name, text := range productCode(t) {
		if strings.HasPrefix(name, "internal/cli/") { // skip the CLI, which reads reasons but never sets them
			continue
		}
		for _, m := range condition.FindAllStringSubmatch(text, -1) {
			for kind, section := range sections {
				if m[1] == kind || m[1] == "" && kind != "Skipping" { // a constant named just crds.ReasonX applies to both TaskRuns and PipelineRuns
					add(section, constants[m[0]])
				}
			}
		}
		for _, m := range warning.FindAllString(text, -1) {
			if constants[m] != "" {
				add("Warnings on a run", constants[m])
			}
		}
		text = strings.Replace(text, "EventTypeWarning, string(w.Reason)", "", 1) // the Event of a runwarning.Warning
		for _, m := range event.FindAllStringSubmatch(text, -1) {
			if m[1]+constants[m[2]] == "" {
				t.Errorf("%s: the warning event's reason %s is neither a literal nor a constant of another package", name, m[2])
			}
			add("Warning events", m[1]+constants[m[2]])
		}
	}
	return reasons
}

// docs/reference/reasons.md must have an entry for each reason. An entry is a heading or table row that starts with the reason in backticks.
func TestReasonsPageHasAnEntryForEachReason(t *testing.T) {
	page, entry := sources(t, ".md")[reasonsPage], regexp.MustCompile("(?m)^(?:### |\\| )`([^`…]+)`")
	reasons := reasonsInCode(t)
	for _, heading := range []string{"TaskRun reasons", "PipelineRun reasons", "Skipped tasks", "Warnings on a run", "Warning events"} {
		_, section, _ := strings.Cut(page, "\n## "+heading+"\n")
		section, _, _ = strings.Cut(section, "\n## ")
		var documented []string
		for _, m := range entry.FindAllStringSubmatch(messageTable.ReplaceAllString(section, ""), -1) {
			if documented = append(documented, m[1]); !slices.Contains(reasons[heading], m[1]) {
				t.Errorf("%s: %q has an entry for %s, which the controller does not use", reasonsPage, heading, m[1])
			}
		}
		if len(documented) == 0 {
			t.Errorf("%s: %q has no entries", reasonsPage, heading)
		}
		for _, reason := range slices.Compact(slices.Sorted(slices.Values(reasons[heading]))) {
			if !slices.Contains(documented, reason) {
				t.Errorf("%s: %q needs an entry for %s", reasonsPage, heading, reason)
			}
		}
	}
}

// The page quotes messages in the first column of tables headed "Message".
var messageTable = regexp.MustCompile(`(?m)^\| Message \|.*\n(?:\|.*\n)+`)

func quotedMessages(page string) (messages []string) {
	var places []string
	for _, table := range messageTable.FindAllString(page, -1) {
		for row := range strings.Lines(table) {
			places = append(places, strings.Split(row, "|")[1])
		}
	}
	for _, m := range ticked.FindAllStringSubmatch(strings.Join(places, "\n"), -1) {
		messages = append(messages, m[1])
	}
	return messages
}

// fixedText returns the constant text of a string expression, with a line break for each part that varies.
func fixedText(n ast.Node, pkg string, constants map[string]string) string {
	text, ok := stringLiteral(n)
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			return fixedText(n.X, pkg, constants) + fixedText(n.Y, pkg, constants)
		}
	case *ast.Ident:
		text, ok = constants[pkg+"."+n.Name]
	case *ast.SelectorExpr:
		text, ok = constants[receiver(n.X)+"."+n.Sel.Name]
	}
	if !ok {
		return "\n"
	}
	return text
}

// Each message that docs/reference/reasons.md quotes must occur in Millrace's source. In a quote, … stands for text that varies, and
// each part between those marks must occur within one Go string.
func TestMessagesInReasonsPageOccurInTheSource(t *testing.T) {
	files, constants := parsedProduct(t)
	var source strings.Builder
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if text := fixedText(n, file.Name.Name, constants); text != "\n" {
				source.WriteString(text + "\n")
			}
			return true
		})
	}
	messages := quotedMessages(sources(t, ".md")[reasonsPage])
	for _, message := range messages {
		for words := range strings.SplitSeq(message, "…") {
			if words = strings.Trim(words, ` "[]:;`); !strings.Contains(source.String(), words) {
				t.Errorf("%s: no message of the product contains %q", reasonsPage, words)
			}
		}
	}
	rows := strings.Count(messageTable.FindString(sources(t, ".md")[reasonsPage]), "\n") - 2 // without the header
	if rows < 1 || len(messages) < rows {
		t.Errorf("found %d messages in %d rows, want at least as many messages as rows", len(messages), rows)
	}
}
