//go:build !linux

package layers

import "os"

// Pods run on Linux. Elsewhere, these are what a filesystem without the features would answer.

func markUntruncated(*os.File) {}

func isUntruncated(*os.File) bool { return false }
