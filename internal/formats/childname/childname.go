// Package childname names the objects that a run creates. The names are deterministic, which makes creating a child idempotent.
package childname

import (
	"crypto/fips140"
	"crypto/md5" //nolint:gosec // a checksum in names
	"encoding/hex"
	"strings"
)

// MaxLength is the maximum length of a label value. It also limits names that are used in labels.
const MaxLength = 63

// Of returns parent+suffix, shortened with a checksum if it exceeds MaxLength. It follows
// Tekton's rule exactly, so children keep their names when a cluster changes controllers.
func Of(parent, suffix string) string {
	const room = MaxLength - 2*md5.Size
	switch {
	case len(parent)+len(suffix) <= MaxLength:
		return parent + suffix
	case len(suffix) < room:
		return parent[:room-len(suffix)] + checksum(parent) + suffix
	}
	name := parent[:min(len(parent), room)] + checksum(parent+suffix)
	if left := MaxLength - len(name); left > 0 {
		name += suffix[:left]
	}
	return strings.TrimRight(name, "-._")
}

func checksum(text string) string {
	var digest [md5.Size]byte
	fips140.WithoutEnforcement(func() { digest = md5.Sum([]byte(text)) }) //nolint:gosec // a checksum, not a security measure
	return hex.EncodeToString(digest[:])
}
