//go:build !linux

package layers

import "os"

// Pods run on Linux. Elsewhere, these are what a filesystem without the features would answer.

func markEmpty(*os.File) {}

func hasEmptyMark(*os.File) bool { return false }

func createdAfter(*os.File, int64) bool { return false }
