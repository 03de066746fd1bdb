//go:build race

package webhook_test

import "time"

// pauseUnderRotation is longer under the race detector, which makes each TLS handshake much slower.
const pauseUnderRotation = 100 * time.Millisecond
