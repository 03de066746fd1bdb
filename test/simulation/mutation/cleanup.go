package mutation

import (
	"fmt"

	"millrace/test/simulation"
)

const pruneDir = "internal/controller/prune"

func cleanupMutations() []Mutation {
	return []Mutation{
		{
			Name: "prune-too-many", Description: "cleanup keeps one run fewer than the history limit", CaughtBy: "I20",
			Dir: pruneDir, Plans: workloadOnly(simulation.Features),
			Old: "			slices.SortFunc(runs, oldestFirst)\n",
			New: "			slices.SortFunc(runs, oldestFirst)\nif mutated(\"prune-too-many\") { excess++ }\n",
		},
		retentionMutation("prune-exempt", "cleanup ignores a run's exemption",
			"if r.annotations.exemptFromCleanup() {", "if r.annotations.exemptFromCleanup() && !%s {"),
		retentionMutation("prune-typo", "cleanup ignores an unknown annotation",
			"range prunerKeys(annotations) {", "range prunerKeys(annotations) { if %s { break }"),
		retentionMutation("prune-prefix", "cleanup ignores a misspelled annotation prefix", "key = strings.ToLower(key)",
			"if %s { return strings.HasPrefix(key, annotationPrefix) }; key = strings.ToLower(key)"),
		retentionMutation("prune-label", "cleanup ignores a limit that is set as a label",
			"range prunerKeys(labels) {", "range prunerKeys(labels) { if %s { break }"),
		retentionMutation("prune-empty", "cleanup ignores an empty annotation", "string(s)]\n\t\tif !ok {", `string(s)]; if !ok || text == "" && %s {`),
		retentionMutation("prune-child-exempt", "cleanup deletes an exempt child with its parent",
			"case c.annotations.exemptFromCleanup():", "case c.annotations.exemptFromCleanup(): if %s { continue }"),
		retentionMutation("prune-child-typo", "cleanup ignores a child's unknown annotation",
			`case c.annotations.invalidMessage != "":`, `case c.annotations.invalidMessage != "" && !%s:`),
		retentionMutation("prune-no-notice", "cleanup does not wait for the notice period after it reports an ignored setting",
			"time.Since(at) < noticePeriod", "time.Since(at) < noticePeriod && !%s"),
		retentionMutation("prune-silent-annotation", "cleanup does not report an ignored annotation",
			"level != levelResource {", "level != levelResource && !%s {"),
		retentionMutation("prune-silent-configmap", "cleanup does not report an ignored ConfigMap",
			"level != levelNamespace {", "level != levelNamespace { if %s { return }"),
		retentionMutation("prune-ceiling", "a group's limits may exceed the global limits",
			"g.validate(at, global)", "g.validate(at, map[bool]*limits{false: global}[%s])"),
		retentionMutation("prune-null", "cleanup ignores a limit without a value", "&& root != nil {", "&& root != nil && !%s {"),
		retentionMutation("prune-data-key", "cleanup ignores a misspelled ConfigMap key", "if other != key &&", "if !%s && other != key &&"),
		{
			Name: "pins-deleted-in-use", Description: "shared pins are deleted with their first run", CaughtBy: "I32",
			Dir: "internal/engine/resolution", Plans: workloadOnly("shared pins"),
			Old: "run.Controller, run.BlockOwnerDeletion = nil, nil",
			New: "run.Controller, run.BlockOwnerDeletion = nil, nil; if mutated(\"pins-deleted-in-use\") { return true }",
		},
		{
			Name: "dry-run-gives-up", Description: "a run fails as soon as its namespace rejects a dry run", CaughtBy: "I16",
			Dir: "internal/remote/dryrun", Plans: []simulation.Plan{{Seed: 720012, Workload: simulation.Definitions, Chaos: 1,
				Only: map[string]bool{"namespace terminating: at about 2m30s": true, "user run: blue/pinned-2": true}}},
			Old: "time.Since(since) >= timeout", New: "time.Since(since) >= timeout || mutated(\"dry-run-gives-up\")",
		},
	}
}

// retentionMutation returns a mutation that makes the controller prune a run that should be retained. The %s in
// newFormat becomes an expression that is true while the mutation is active.
func retentionMutation(name, description, old, newFormat string) Mutation {
	return Mutation{
		Name: name, Description: description, CaughtBy: "I20b", Dir: pruneDir, Plans: workloadOnly(simulation.Features),
		Old: old, New: fmt.Sprintf(newFormat, fmt.Sprintf("mutated(%q)", name)),
	}
}
