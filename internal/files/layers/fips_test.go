package layers

import "crypto/rand"

// In FIPS 140 mode, Go seeds its generator from clock jitter, which a synctest bubble lacks. This seeds it beforehand.
var _ = rand.Text()
