package definitions

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/yamlread"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// This file holds the checks and messages for selecting a run without -f, where the user has not said which files matter.

// IsRun reports whether o is a PipelineRun or a TaskRun.
func IsRun(o *lint.Object) bool { return o.Kind == crds.KindPipelineRun || o.Kind == crds.KindTaskRun }

// checkProjectChoice returns an error if source.Choice matches nothing, or if the user may have meant a document that cannot be identified.
func checkProjectChoice(in *lint.Inputs, source Source) error {
	if !source.FromProject {
		return nil
	}
	choice := source.Choice
	found, runnable := candidates(in, choice)
	var problems []string
	for _, u := range in.Unidentified {
		isChosenByName := choice == u.Name && !slices.ContainsFunc(found, IsRun)
		if choice == "" || isFile(u.File, choice) || isChosenByName {
			problems = append(problems, u.Problem)
		}
	}
	switch {
	case len(problems) > 0 && choice == "":
		return fmt.Errorf("cannot tell which run to start, because a document cannot be identified; fix it, or name a run:%s", indented(problems))
	case len(problems) > 0:
		return fmt.Errorf("%q may mean a document that cannot be identified; fix it:%s", choice, indented(problems))
	case len(found) == 1 && choice == "" && triggerOf(found[0]).isOnlyForTags():
		return fmt.Errorf("%s runs only for tags, so it may be a release; to run it on your files anyway, name it: millrace run %s",
			Describe(found[0]), uniqueName(in, found[0]))
	case len(found) > 0:
		return nil
	}
	message := "the project has no PipelineRun, TaskRun, Pipeline or Task; write one with millrace init, or name your YAML files with -f"
	if choice != "" && len(runnable) > 0 {
		message = fmt.Sprintf("the project has no run named %q; %s", choice, adviseOnChoice(in, runnable, choice))
	}
	if broken := brokenDocuments(in); len(broken) > 0 {
		message += "\nThese errors may hide the run:" + indented(broken)
	}
	return errors.New(message)
}

// adviseOnChoice says what the user probably meant by a choice that matches nothing.
func adviseOnChoice(in *lint.Inputs, runnable []*lint.Object, choice string) string {
	for _, o := range runnable {
		// The tasks before it may be checks, so the advice keeps them. For a finally task, that would be the whole pipeline.
		if spec := PipelineSpecOf(o); slices.ContainsFunc(spec.Tasks, func(t crds.PipelineTask) bool { return t.Name == choice }) {
			return fmt.Sprintf("to run that task of %s, pass --only %s", Describe(o), strings.Join(runspec.WithNeeds(spec, []string{choice}), " --only "))
		}
	}
	known := collect.Map(runnable, func(o *lint.Object) string { return uniqueName(in, o) })
	similar := collect.Filter(known, func(name string) bool { return strings.Contains(name, strings.ToLower(choice)) })
	if nearest := yamlread.Nearest(choice, known); nearest != "" && len(similar) == 0 {
		similar = []string{nearest}
	}
	switch _, err := os.Stat(choice); {
	case err == nil && (len(similar) == 0 || strings.ContainsAny(choice, "./")):
		return "put -f before each file or directory"
	case len(similar) > 0:
		return "did you mean " + strings.Join(collect.Map(similar, strconv.Quote), " or ") + "?"
	default:
		return "name one of these:" + indented(known)
	}
}

// brokenDocuments returns a line for each document that cannot be identified, and for each run or Pipeline that cannot be decoded.
func brokenDocuments(in *lint.Inputs) []string {
	problems := collect.Map(in.Unidentified, func(u lint.Unidentified) string { return u.Problem })
	for _, o := range in.Objects {
		if problem := decodingError(o); problem != "" && (IsRun(o) || o.Kind == crds.KindPipeline) {
			problems = append(problems, problem)
		}
	}
	return problems
}

// decodingError returns the first error of an object that cannot be decoded, or "".
func decodingError(o *lint.Object) string {
	if i := slices.IndexFunc(o.Findings, func(f lint.Finding) bool { return f.Severity == lint.Error }); i >= 0 && o.Typed == nil {
		return o.Findings[i].String()
	}
	return ""
}

func indented(lines []string) string { return "\n  " + strings.Join(lines, "\n  ") }
