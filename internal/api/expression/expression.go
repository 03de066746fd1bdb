// Package expression checks and evaluates the CEL of when expressions, without I/O. It limits an
// expression's size, depth and cost, so a user cannot stall a worker. [Place.Literal] escapes
// substituted values, so a value cannot inject CEL.
package expression

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"cel.dev/cel-go/cel"
)

// These limits bound the work per expression. Without them, type-checking maps nested 240 levels
// deep takes five seconds per kilobyte.
const (
	maxSize  = 4 << 10 // in characters
	maxDepth = 30
	maxCost  = 100_000 // in CEL cost units: about one per operation or ten characters
)

// Check compiles an expression without evaluating it. Any $(...) must be inside quotes.
func Check(expression string) error {
	_, _, err := compile(expression)
	return err
}

func compile(expression string, options ...cel.EnvOption) (*cel.Env, *cel.Ast, error) {
	env, err := cel.NewEnv(append(options, cel.ParserExpressionSizeLimit(maxSize), cel.ParserRecursionLimit(maxDepth))...)
	if err != nil {
		return nil, nil, fmt.Errorf("set up CEL: %w", err)
	}
	ast, issues := env.Compile(expression)
	if issues.Err() != nil {
		first := issues.Errors()[0]
		return nil, nil, fmt.Errorf("at %d:%d: %s", first.Location.Line(), first.Location.Column()+1, first.Message)
	}
	return env, ast, nil
}

// Evaluate returns the value of a boolean expression.
func Evaluate(expression string) (bool, error) {
	env, ast, err := compile(expression)
	if err != nil {
		return false, err
	}
	program, err := env.Program(ast, cel.CostLimit(maxCost))
	if err != nil {
		return false, err
	}
	value, _, err := program.Eval(cel.NoVars())
	if err != nil {
		return false, err
	}
	result, ok := value.Value().(bool)
	if !ok {
		return false, fmt.Errorf("the expression has type %s: it must evaluate to true or false", value.Type().TypeName())
	}
	return result, nil
}

// Place is the lexer state at a position in a CEL expression, such as inside a string literal. The
// zero value is the start of the expression.
type Place struct {
	closingQuote   string // the closing delimiter: empty outside a literal, "\n" in a comment
	inRawString    bool   // inside a raw string literal
	afterBackslash bool   // the previous character is an escaping backslash
	previousChar   byte   // the previous character outside literals
}

// After returns the state after scanning text from p.
func (p Place) After(text string) Place {
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case p.afterBackslash:
			p.afterBackslash = false
		case p.closingQuote == "" && (c == '\'' || c == '"'):
			raw := p.previousChar == 'r' || p.previousChar == 'R'
			p = Place{closingQuote: string(c), inRawString: raw}
			if triple := strings.Repeat(p.closingQuote, 3); strings.HasPrefix(text[i:], triple) {
				p.closingQuote = triple
				i += 2
			}
		case p.closingQuote == "" && strings.HasPrefix(text[i:], "//"):
			p.closingQuote = "\n"
		case p.closingQuote == "":
			p.previousChar = c
		case strings.HasPrefix(text[i:], p.closingQuote):
			i += len(p.closingQuote) - 1
			p = Place{}
		case c == '\\' && !p.inRawString && p.closingQuote != "\n":
			p.afterBackslash = true
		}
	}
	return p
}

// unquotedPattern matches the values that may be substituted outside quotes.
var unquotedPattern = regexp.MustCompile(`^(true|false|-?[0-9]+(\.[0-9]+)?)$`)

// Literal returns value escaped for insertion at p, or an error if that is unsafe.
func (p Place) Literal(value string) (string, error) {
	switch {
	case p.afterBackslash:
		return "", errors.New("follows a backslash: remove the backslash")
	case p.closingQuote == "" || p.closingQuote == "\n":
		if !unquotedPattern.MatchString(value) {
			return "", errors.New("is unquoted and its value is not a number, true or false: put it in quotes")
		}
		return value, nil
	case p.inRawString:
		if strings.ContainsAny(value, "'\"\r\n") {
			return "", errors.New("is in a raw string and its value contains a quote or line break: use an ordinary string")
		}
		return value, nil
	default:
		return escapeString(value), nil
	}
}

// escapeString makes a value safe inside any non-raw string literal.
func escapeString(value string) string {
	return strings.NewReplacer(`\`, `\\`, `'`, `\'`, `"`, `\"`, "\n", `\n`, "\r", `\r`).Replace(value)
}

// Text returns the value of an expression that has one variable. A value other than a string is written as JSON.
func Text(expression, variable string, value any) (string, error) {
	env, ast, err := compile(expression, cel.Variable(variable, cel.DynType))
	if err != nil {
		return "", err
	}
	program, err := env.Program(ast)
	if err != nil {
		return "", err
	}
	result, _, err := program.Eval(map[string]any{variable: value})
	if err != nil {
		return "", err
	}
	if text, ok := result.Value().(string); ok {
		return text, nil
	}
	encoded, err := json.Marshal(result.Value())
	return string(encoded), err
}
