package reconcile

import "millrace/internal/base/collect"

// MaxName is the maximum length of a child's name. The name must fit in a label value.
const MaxName = pure.MaxName

// ChildName returns parent+suffix, shortened with a hash if it exceeds MaxName. The result is
// deterministic, which makes creating a child idempotent. It matches Tekton's algorithm, including
// MD5 as a checksum, so children keep their names when a cluster switches controllers.
func ChildName(parent, suffix string) string { return pure.ChildName(parent, suffix) }
