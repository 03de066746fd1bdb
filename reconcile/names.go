package reconcile

import (
	"crypto/md5" //nolint:gosec // a checksum in names, see ChildName
	"encoding/hex"
	"strings"
)

// MaxName is the maximum length of a label value, and so of a name that is used as one.
const MaxName = 63

// ChildName returns parent+suffix, shortened with a hash if it exceeds MaxName. The result is
// deterministic, which makes creating a child idempotent. It matches Tekton's algorithm, including
// MD5 as a checksum, so children keep their names when a cluster switches controllers.
func ChildName(parent, suffix string) string {
	const maxUnhashed = MaxName - 2*md5.Size // characters left beside the hash
	switch {
	case len(parent)+len(suffix) <= MaxName:
		return parent + suffix
	case len(suffix) < maxUnhashed:
		return parent[:maxUnhashed-len(suffix)] + md5Hex(parent) + suffix
	}
	name := parent[:min(len(parent), maxUnhashed)] + md5Hex(parent+suffix)
	if remaining := MaxName - len(name); remaining > 0 {
		name += suffix[:remaining]
	}
	return strings.TrimRight(name, "-._")
}

func md5Hex(text string) string {
	digest := md5.Sum([]byte(text)) //nolint:gosec // MD5 is only a checksum here.
	return hex.EncodeToString(digest[:])
}
