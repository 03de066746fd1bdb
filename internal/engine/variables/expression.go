package variables

import (
	"fmt"

	"millrace/internal/api/expression"
	"millrace/internal/api/reference"
)

// Expression substitutes references in a CEL expression without allowing injection. Inside quotes a
// value is escaped. Outside quotes it must be a number or a boolean.
func (v Set) Expression(s string) (string, error) {
	var out Draft
	var place expression.Place
	for more := true; more; {
		var before, name string
		before, name, s, more = reference.Next(s)
		out.WriteString(v.stripNoExpandMarkersUnlessKept(before))
		place = place.After(Plain(before))
		if !more {
			break
		}
		if err := v.writeCELValue(&out, name, place); err != nil {
			return "", err
		}
	}
	return out.Settle(v.Later()), nil
}

// writeCELValue writes the value of a reference, escaped for its position in the expression.
func (v Set) writeCELValue(out *Draft, name string, place expression.Place) error {
	value, known := v.lookup(name)
	switch {
	case v.AttemptLater && "("+name+")" == LaterAttempt, reference.IsStepResult(name) && !hasNoExpandMarker(name):
		out.Refer(name)
		return nil
	case !known:
		v.recordInvalidReference(name)
		out.WriteString("$(" + v.stripNoExpandMarkersUnlessKept(name) + ")")
		return nil
	}
	literal, err := place.Literal(Plain(value))
	if err != nil {
		return fmt.Errorf("when.cel: $(%s) %w", name, err)
	}
	if v.keepNoExpandMarkers && hasNoExpandMarker(value) {
		literal = Literal(literal)
	}
	if v.Budget.Afford(len(literal)) {
		out.WriteString(literal)
	}
	return nil
}
