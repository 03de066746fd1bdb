// Command volumes makes each new volume directory writable by every user, as the provisioners of kind and minikube do.
// The controller manager's provisioner creates them for root only, and the kubelet applies no fsGroup to a hostPath.
package main

import (
	"errors"
	"io/fs"
	"log"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: volumes DIRECTORY")
	}
	log.Fatal("volumes: ", run(os.Args[1]))
}

func run(dir string) error {
	watcher, err := unix.InotifyInit1(unix.IN_CLOEXEC)
	if err != nil {
		return err
	}
	if _, err := unix.InotifyAddWatch(watcher, dir, unix.IN_CREATE); err != nil {
		return err
	}
	opened := map[string]bool{} // chmod each directory only once, because a pod may set its own mode later
	for events := make([]byte, 4096); ; {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}
		for _, entry := range entries {
			if entry.IsDir() && !opened[entry.Name()] {
				opened[entry.Name()] = true
				if err := os.Chmod(filepath.Join(dir, entry.Name()), 0o777); err != nil && !errors.Is(err, fs.ErrNotExist) {
					return err
				}
			}
		}
		if _, err := unix.Read(watcher, events); err != nil && !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}
