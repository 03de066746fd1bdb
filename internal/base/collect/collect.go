// Package pure holds helpers for names and times that do no I/O. Packages reconcile and call
// re-export them. The planners import this package instead, to avoid depending on API clients.
package pure

import (
	"bytes"
	"crypto/fips140"
	"crypto/md5" //nolint:gosec // a checksum in names
	"encoding/hex"
	"encoding/json"
	"maps"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// MaxName is the maximum length of a label value. It also limits names that are used in labels.
const MaxName = 63

// MaxSkew is the largest clock skew between the API server and this process that StartTime
// corrects.
const MaxSkew = time.Minute

// ChildName returns parent+suffix, shortened with a checksum if it exceeds MaxName. It follows
// Tekton's rule exactly, so children keep their names when a cluster changes controllers.
func ChildName(parent, suffix string) string {
	const room = MaxName - 2*md5.Size
	switch {
	case len(parent)+len(suffix) <= MaxName:
		return parent + suffix
	case len(suffix) < room:
		return parent[:room-len(suffix)] + checksum(parent) + suffix
	}
	name := parent[:min(len(parent), room)] + checksum(parent+suffix)
	if left := MaxName - len(name); left > 0 {
		name += suffix[:left]
	}
	return strings.TrimRight(name, "-._")
}

func checksum(text string) string {
	var digest [md5.Size]byte
	fips140.WithoutEnforcement(func() { digest = md5.Sum([]byte(text)) }) //nolint:gosec // a checksum, not a security measure
	return hex.EncodeToString(digest[:])
}

// StartTime returns a run's start time: now, truncated to seconds. If the run's creation time is
// later than that by at most MaxSkew, StartTime returns the creation time.
func StartTime(now time.Time, created metav1.Time) *metav1.Time {
	start := metav1.NewTime(now.Truncate(time.Second))
	if start.Time.Before(created.Time) && created.Sub(start.Time) <= MaxSkew {
		start = created
	}
	return &start
}

// CompletionTime returns now in whole seconds, but never a time before started.
func CompletionTime(now time.Time, started metav1.Time) *metav1.Time {
	end := metav1.NewTime(now.Truncate(time.Second))
	if end.Time.Before(started.Time) {
		end = started
	}
	return &end
}

// Pause returns a retry backoff equal to the time already waited, but between 1 and 30 seconds.
func Pause(waited time.Duration) time.Duration {
	return min(max(waited.Round(time.Second), time.Second), 30*time.Second)
}

// Soonest returns the shorter of two delays, where zero means never.
func Soonest(a, b time.Duration) time.Duration {
	if a == 0 || (b > 0 && b < a) {
		return b
	}
	return a
}

// Merged returns a new map with the entries of base, overridden by those of overrides.
func Merged(base, overrides map[string]string) map[string]string {
	out := make(map[string]string, len(base)+len(overrides))
	maps.Copy(out, base)
	maps.Copy(out, overrides)
	return out
}

// Same reports whether a and b have the same JSON encoding.
func Same[T any](a, b T) bool {
	rawA, errA := json.Marshal(a)
	rawB, errB := json.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(rawA, rawB)
}
