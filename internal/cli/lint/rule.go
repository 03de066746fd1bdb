package lint

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/base/collect"
)

// A Rule names a kind of finding. Users write these names in scripts, so they must not change.
type Rule string

const (
	ruleSyntax              Rule = "syntax"
	ruleUnquotedValue       Rule = "unquoted-value"
	ruleAdmission           Rule = "admission"
	ruleScriptInjection     Rule = "script-injection"
	ruleDeprecated          Rule = "deprecated"
	ruleAnnotation          Rule = "annotation"
	ruleUnknownVariable     Rule = "unknown-variable"
	ruleResolverParam       Rule = "resolver-param"
	ruleUnknownParam        Rule = "unknown-param"
	ruleParamType           Rule = "param-type"
	ruleParamDefault        Rule = "param-default"
	ruleUnknownResult       Rule = "unknown-result"
	ruleUnknownTask         Rule = "unknown-task"
	ruleAmbiguousDefinition Rule = "ambiguous-definition"

	// RuleDuplicateKey finds a key that replaces an earlier one.
	RuleDuplicateKey Rule = "duplicate-key"
	// RuleMissingDefinition finds a reference to a definition that is not in the files.
	RuleMissingDefinition Rule = "missing-definition"
	// RuleMissingParam finds a required param that is not passed.
	RuleMissingParam Rule = "missing-param"
	// RuleWorkspace finds a workspace that is not bound, or not declared.
	RuleWorkspace Rule = "workspace"
	// RuleUnknownField finds a field that the API lacks.
	RuleUnknownField Rule = "unknown-field"
	// RulePortability finds YAML that runs only on Millrace. Its findings are always warnings.
	RulePortability Rule = "portability"
)

func allRules() []Rule {
	return []Rule{
		ruleSyntax, RuleDuplicateKey, ruleUnquotedValue, RuleUnknownField, ruleAdmission, ruleScriptInjection, ruleDeprecated, ruleAnnotation,
		ruleUnknownVariable, ruleResolverParam, RuleMissingParam, ruleUnknownParam, ruleParamType, ruleParamDefault, RuleWorkspace,
		ruleUnknownResult, ruleUnknownTask, RuleMissingDefinition, ruleAmbiguousDefinition, RulePortability,
	}
}

// admissionRule returns the rule under which lint reports one of admission's errors or warnings.
func admissionRule(f finding.Finding) Rule {
	switch {
	case f.Reason == finding.Nonportable:
		return RulePortability
	case isAboutUnknownKey(f), strings.Contains(f.Field, "annotations["+crds.KeyPrefix):
		return ruleAnnotation
	case f.Reason == finding.UnknownField:
		return RuleUnknownField
	case f.Reason == finding.ScriptInjection:
		return ruleScriptInjection
	case f.Reason == finding.Deprecated:
		return ruleDeprecated
	default:
		return ruleAdmission
	}
}

func isAboutUnknownKey(f finding.Finding) bool {
	return f.Reason == finding.UnknownAnnotation || f.Reason == finding.UnknownLabel
}

// ParseRules parses the values of --disable. The error for an unknown name suggests a similar rule, or lists them all.
func ParseRules(names []string) (map[Rule]bool, error) {
	known := collect.Map(allRules(), func(rule Rule) string { return string(rule) })
	rules := map[Rule]bool{}
	for _, name := range collect.Map(names, strings.TrimSpace) {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("--disable: unknown rule %q: %s", name, suggest(name, known, "use one of "+strings.Join(known, ", ")))
		}
		rules[Rule(name)] = true
	}
	return rules, nil
}
