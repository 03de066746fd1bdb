package variables

import (
	"fmt"

	"millrace/crds/expression"
	"millrace/crds/reference"
)

// Expression replaces the references of an expression so that no value is taken for
// a part of it: within quotes it is text, whatever quotes it has itself; elsewhere
// it can only be a number, true or false.
func (v Set) Expression(s string) (string, error) {
	var out Draft
	var at expression.Place
	for more := true; more; {
		var before, name string
		before, name, s, more = reference.Next(s)
		out.WriteString(v.output(before))
		at = at.After(Plain(before))
		if !more {
			break
		}
		if err := v.insert(&out, name, at); err != nil {
			return "", err
		}
	}
	return out.Settle(v.Later()), nil
}

// insert writes what the reference of that name stands for at that place.
func (v Set) insert(out *Draft, name string, at expression.Place) error {
	value, known := v.value(name)
	switch {
	case v.AttemptLater && "("+name+")" == LaterAttempt:
		out.Refer(name)
		return nil
	case reference.IsStepResult(name) && !isMarked(name):
		out.Refer(name)
		return nil
	case !known:
		v.note(name)
		out.WriteString("$(" + v.output(name) + ")")
		return nil
	}
	literal, err := at.Literal(Plain(value))
	if err != nil {
		return fmt.Errorf("when.cel: $(%s) %w", name, err)
	}
	if v.keepMarks && isMarked(value) {
		literal = Literal(literal)
	}
	if v.Budget.Afford(len(literal)) {
		out.WriteString(literal)
	}
	return nil
}
