package time

import "sync/atomic"

// Jump is an offset in seconds that is added to the wall clock. As when a system clock is set, the monotonic clock
// is unaffected.
var Jump atomic.Int64
