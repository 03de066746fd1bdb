package retrymemory

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
)

func parseCases() map[string]string {
	const unit = "use an amount above 0 with the unit Mi, Gi, Ti, M, G or T, such as 512Mi or 4Gi"
	const factor = "use a number above 1 with at most three decimals, such as 1.5"
	return map[string]string{
		"max=4Gi": "4Gi 2", "max=4Gi, factor=1.5": "4Gi 1.5", " factor = 3 ,max = 1.5Gi ": "1536Mi 3", "max=2G": "2G 2", "max=0.001Mi": "1049 2",

		"":                     `"" does not set max or factor; ` + usage,
		"4Gi":                  `"4Gi" does not set max or factor; ` + usage,
		"true":                 `"true" does not set max or factor; ` + usage,
		"max: 4Gi":             `"max: 4Gi" does not set max or factor; ` + usage,
		"max=4Gi, facter=2":    `"facter=2" does not set max or factor; ` + usage,
		"factor=2":             "max is required; " + usage,
		"max=1Gi,max=2Gi":      "max is set twice; remove one",
		"max=4gb":              `max is "4gb"; ` + unit,
		"max=512m":             `max is "512m"; ` + unit,
		"max=512":              `max is "512"; ` + unit,
		"max=0Gi":              `max is "0Gi"; ` + unit,
		"max=-1Gi":             `max is "-1Gi"; ` + unit,
		"max=9999999Ti":        `max is "9999999Ti"; ` + unit,
		"max=4Gi factor=2":     `max is "4Gi factor=2"; ` + unit,
		"max=4Gi, factor=1":    `factor is "1"; ` + factor,
		"max=4Gi, factor=2x":   `factor is "2x"; ` + factor,
		"max=4Gi, factor=+Inf": `factor is "+Inf"; ` + factor,
	}
}

func TestParseReturnsThePolicyOrSaysWhatToWrite(t *testing.T) {
	for value, want := range parseCases() {
		policy, err := Parse(value)
		got := fmt.Sprint(&policy.Max, policy.Factor)
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", value, got, want)
		}
	}
}

// Any value is either rejected, or gives a policy that raises a lower limit, but not beyond max.
func FuzzParse(f *testing.F) {
	for value := range parseCases() {
		f.Add(value, int64(64*mebibyte))
	}
	f.Add("max=999999.999Ti, factor=999999.999", int64(1)<<59)
	f.Fuzz(func(t *testing.T, value string, bytes int64) {
		policy, err := Parse(value)
		if err != nil && (!policy.Max.IsZero() || policy.Factor != 0) {
			t.Fatalf("got %v with the error %v, want the zero Policy", policy, err)
		}
		if err == nil && (policy.Max.Sign() <= 0 || policy.Factor <= 1 ||
			strings.Contains(value, "factor") && !strings.Contains(value, strconv.FormatFloat(policy.Factor, 'f', -1, 64))) {
			t.Fatalf("got the policy %v", policy)
		}
		if bytes < mebibyte {
			return
		}
		limit := *resource.NewQuantity(bytes, resource.BinarySI)
		raised := Steps{"a": {Limit: limit, Killed: true}}.Raised(policy, nil)["a"].Limit
		if below := limit.Cmp(policy.Max) < 0; below && (raised.Cmp(limit) <= 0 || raised.Cmp(policy.Max) > 0) || !below && raised.Cmp(limit) != 0 {
			t.Fatalf("%v raises %s to %s", policy, &limit, &raised)
		}
	})
}
