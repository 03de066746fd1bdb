//go:build !linux

package edits

// watchAbsent finds nothing, because steps run only on Linux.
func watchAbsent([]string) (finish func() map[string]bool) {
	return func() map[string]bool { return nil }
}
