package validation

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
)

// A dry run that only a quota rejects does not return the object that admission produced. To learn
// that no policy changed the spec, the controller names the object after the spec that it sends. The
// validating webhook, which runs after every mutation, returns UnmutatedWarning if the name still
// matches.
const (
	UnmutatedPrefix  = "unmutated-"
	UnmutatedWarning = "the spec matches the digest in the name"
)

// UnmutatedName returns an object name that contains a digest of the JSON spec. Key order and whitespace do not affect the digest.
// It returns "" for invalid JSON.
func UnmutatedName(spec []byte) string {
	var value any
	if json.Unmarshal(spec, &value) != nil {
		return ""
	}
	canonical, err := json.Marshal(value)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%s%.24x", UnmutatedPrefix, sha256.Sum256(canonical))
}
