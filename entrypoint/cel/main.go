// Cel evaluates a step's CEL when expression that uses results of earlier steps.
// It is separate from the entrypoint so that other steps do not load CEL.
//
//	cel TEXT [VALUE TEXT]...
//
// The TEXT arguments are the expression. Each VALUE is inserted as a literal and
// is never evaluated. The exit status is 0 for true, 3 for false, 1 for an error.
package main

import (
	"fmt"
	"os"
	"strings"

	"millrace/internal/api/expression"
)

func main() {
	holds, err := evaluate(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "entrypoint: when.cel:", err)
		os.Exit(1)
	}
	if !holds {
		os.Exit(3)
	}
}

func evaluate(parts []string) (bool, error) {
	var source strings.Builder
	var place expression.Place
	for i, part := range parts {
		if i%2 == 1 {
			var err error
			if part, err = place.Literal(part); err != nil {
				return false, fmt.Errorf("a step result reference in the expression %w", err)
			}
		}
		source.WriteString(part)
		place = place.After(part)
	}
	return expression.Evaluate(source.String())
}
