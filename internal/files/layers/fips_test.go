package layers

import "crypto/rand"

// In FIPS 140 mode, Go seeds crypto/rand from clock jitter, which synctest's fake clock lacks. This call seeds it before any test runs.
var _ = rand.Text()
