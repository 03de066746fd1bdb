package mutation

import (
	"fmt"

	"millrace/internal/testing/simulation"
)

func ofCleanup() []Mutation {
	const in = "internal/runs/prune"
	return []Mutation{
		{
			Name: "prune-too-many", Description: "cleanup keeps one run fewer than the history limit", CaughtBy: "I20",
			Dir: in, Plans: quiet(simulation.Features),
			Old: "			slices.SortFunc(runs, oldestFirst)\n",
			New: "			slices.SortFunc(runs, oldestFirst)\nif planted(\"prune-too-many\") { excess++ }\n",
		},
		keeping("prune-exempt", "cleanup ignores a run's exemption", `if r.marks.exempt() {
			return nil, nil
		}`, `if r.marks.exempt() { if %s { return []source{fallback}, nil }; return nil, nil }`),
		keeping("prune-typo", "cleanup skips an unknown annotation", "range prunerKeys(annotations) {", "range prunerKeys(annotations) { if %s { break }"),
		keeping("prune-prefix", "cleanup skips a misspelled prefix", "key = strings.ToLower(key)", "if %s { return strings.HasPrefix(key, annotationPrefix) }; key = strings.ToLower(key)"),
		keeping("prune-label", "cleanup skips a limit that is a label", "range prunerKeys(labels) {", "range prunerKeys(labels) { if %s { break }"),
		keeping("prune-empty", "cleanup skips an empty annotation", "string(s)]\n\t\tif !ok {", `string(s)]; if !ok || text == "" && %s {`),
		keeping("prune-child-exempt", "cleanup deletes an exempt child with its parent", "== levelResource:\n\t\t\tkept[root] = true", "== levelResource: if !%s { kept[root] = true }"),
		keeping("prune-child-typo", "cleanup skips a child's unknown annotation", `case c.marks.invalid != "":`, `case c.marks.invalid != "" && !%s:`),
		keeping("prune-no-notice", "cleanup deletes right after it reports an ignored setting", "time.Since(at) < noticePeriod", "time.Since(at) < noticePeriod && !%s"),
		keeping("prune-silent-annotation", "cleanup does not report an ignored annotation", "level != levelResource {", "level != levelResource && !%s {"),
		keeping("prune-silent-configmap", "cleanup does not report an ignored ConfigMap", "level != levelNamespace {", "level != levelNamespace { if %s { return }"),
		keeping("prune-ceiling", "a group escapes the ceilings", "g.validate(at, global)", "g.validate(at, map[bool]*limits{false: global}[%s])"),
		keeping("prune-null", "cleanup skips a limit without a value", "&& root != nil {", "&& root != nil && !%s {"),
		keeping("prune-data-key", "cleanup skips a misspelled data key", "if other != key &&", "if !%s && other != key &&"),
	}
}

// keeping returns a fault that deletes a kept run. The %s in planted is true while it is active.
func keeping(name, says, old, planted string) Mutation {
	return Mutation{
		Name: name, Description: says, CaughtBy: "I20b", Dir: "internal/runs/prune", Plans: quiet(simulation.Features),
		Old: old, New: fmt.Sprintf(planted, fmt.Sprintf("planted(%q)", name)),
	}
}
