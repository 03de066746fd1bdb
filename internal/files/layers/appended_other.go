//go:build !linux

package layers

import "os"

// Pods run on Linux. On other systems, these functions behave as on a file system that does not support the mark.

func markUntruncated(*os.File) {}

func isUntruncated(*os.File) bool { return false }
