package lint

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds/validation"
	"millrace/internal/base/pure"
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
		ruleUnknownVariable, ruleResolverParam, RuleMissingParam, ruleUnknownParam, ruleParamType, RuleWorkspace,
		ruleUnknownResult, ruleUnknownTask, RuleMissingDefinition, ruleAmbiguousDefinition, RulePortability,
	}
}

// ParseRule returns the rule of the given name.
func ParseRule(name string) (Rule, error) {
	names := pure.Map(allRules(), func(rule Rule) string { return string(rule) })
	if slices.Contains(names, name) {
		return Rule(name), nil
	}
	return "", fmt.Errorf("unknown rule %q: %s", name, suggest(name, names, "use one of "+strings.Join(names, ", ")))
}

// admissionRule classifies one of admission's errors or warnings, which have only a field and a text.
func admissionRule(path, message string) Rule {
	switch {
	case strings.Contains(path, "annotations[millrace.dev/"), strings.Contains(message, validation.UnknownAnnotation):
		return ruleAnnotation
	case strings.Contains(message, `unknown field "`):
		return RuleUnknownField
	case strings.Contains(message, "in a script allows command injection"):
		return ruleScriptInjection
	case strings.Contains(message, "deprecated syntax"), strings.Contains(message, "does not exist in v1"):
		return ruleDeprecated
	default:
		return ruleAdmission
	}
}

// ParseRules parses the values of --disable.
func ParseRules(names []string) (map[Rule]bool, error) {
	rules := map[Rule]bool{}
	for _, name := range names {
		rule, err := ParseRule(strings.TrimSpace(name))
		if err != nil {
			return nil, fmt.Errorf("--disable: %w", err)
		}
		rules[rule] = true
	}
	return rules, nil
}
