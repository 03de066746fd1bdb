package main

import (
	"io"
	"os"
)

// installBinary copies a binary into the pod's shared volume, on clusters without image volumes.
// The copy is atomic, because the init container may be killed and restarted.
func installBinary(source, destination string) error {
	src, err := os.Open(source)
	if err != nil {
		return err
	}
	defer src.Close()
	tempPath := destination + ".part"
	if err := os.Remove(tempPath); err != nil && !os.IsNotExist(err) {
		return err
	}
	dst, err := os.OpenFile(tempPath, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o555)
	if err != nil {
		return err
	}
	defer dst.Close()
	if _, err := io.Copy(dst, src); err != nil {
		return err
	}
	if err := dst.Close(); err != nil {
		return err
	}
	return os.Rename(tempPath, destination)
}
