// Package retrymemory implements crds.AnnotationRetryMemory, which gives a step more memory after it was killed for exceeding its limit.
//
// The only state is [Steps], which is stored in the TaskRun's status and passes from each attempt to the next:
//
//  1. [Steps.WithPod] records the memory that the attempt's pod has, and [Steps.WithKills] marks the steps that were killed.
//  2. Before the next pod is created, [Steps.Raised] turns each mark into a higher limit. The status is written before the pod,
//     so a restarted controller builds the same pod.
//  3. If the API server finds that pod too large for the namespace, [Steps.Fitted] lowers the raise.
//
// The package never decides whether a task is retried. It does no I/O.
package retrymemory

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// A Policy is a parsed crds.AnnotationRetryMemory. The zero Policy raises nothing.
type Policy struct {
	Max    resource.Quantity
	Factor float64
}

const (
	defaultFactor = 2
	number        = `\d{1,6}(\.\d{1,3})?` // short enough for any amount to fit an int64
	usage         = `write "max=4Gi", or "max=4Gi, factor=1.5"`
)

var (
	factorSyntax = regexp.MustCompile(`^` + number + `$`)
	// maxSyntax is stricter than a Kubernetes quantity, in which "512" means bytes and "512m" means thousandths of a byte.
	maxSyntax = regexp.MustCompile(`^` + number + `[MGT]i?$`)
)

// Parse parses a value such as "max=4Gi, factor=1.5". With an error it returns the zero Policy.
func Parse(value string) (Policy, error) {
	policy, seen := Policy{Factor: defaultFactor}, map[string]bool{}
	for item := range strings.SplitSeq(value, ",") {
		key, text, _ := strings.Cut(item, "=")
		key, text = strings.TrimSpace(key), strings.TrimSpace(text)
		var err error
		switch {
		case seen[key]:
			err = fmt.Errorf("%s is set twice; remove one", key)
		case key == "max":
			policy.Max, err = parseMax(text)
		case key == "factor":
			policy.Factor, err = parseFactor(text)
		default:
			err = fmt.Errorf("%.40q does not set max or factor; %s", strings.TrimSpace(item), usage)
		}
		if err != nil {
			return Policy{}, err
		}
		seen[key] = true
	}
	if !seen["max"] {
		return Policy{}, errors.New("max is required; " + usage)
	}
	return policy, nil
}

func parseMax(text string) (resource.Quantity, error) {
	if maxSyntax.MatchString(text) {
		if q, err := resource.ParseQuantity(text); err == nil && !q.IsZero() {
			return *resource.NewQuantity(q.Value(), q.Format), nil // Value rounds up to whole bytes
		}
	}
	return resource.Quantity{}, fmt.Errorf("max is %.40q; use an amount above 0 with the unit Mi, Gi, Ti, M, G or T, such as 512Mi or 4Gi", text)
}

func parseFactor(text string) (float64, error) {
	if factor, err := strconv.ParseFloat(text, 64); err == nil && factor > 1 && factorSyntax.MatchString(text) {
		return factor, nil
	}
	return 0, fmt.Errorf("factor is %.40q; use a number above 1 with at most three decimals, such as 1.5", text)
}
