//go:build !linux

package layers

import "os"

func startWriteback(*os.File) {}
