package wire

import (
	"cmp"
	"fmt"
	"strings"
)

// CompareResourceVersions returns -1, 0 or +1 if a is older than, equal to or newer than b. As
// KEP-5504 specifies, each must be a positive decimal number of any length without leading zeros;
// anything else, including "" and "0", is an error. The order holds only within one resource of one
// server, and not across a restore from backup.
func CompareResourceVersions(a, b string) (int, error) {
	for _, v := range [...]string{a, b} {
		if !isPositiveDecimal(v) {
			return 0, fmt.Errorf("compare resourceVersions: %q is not a positive decimal number", v)
		}
	}
	if len(a) != len(b) {
		return cmp.Compare(len(a), len(b)), nil
	}
	return strings.Compare(a, b), nil
}

func isPositiveDecimal(v string) bool {
	if v == "" || v[0] == '0' {
		return false
	}
	for i := range len(v) {
		if v[i] < '0' || v[i] > '9' {
			return false
		}
	}
	return true
}
