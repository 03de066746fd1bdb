package layers

import (
	"archive/tar"
	"cmp"
	"fmt"
	"os"
)

// A smallFile has been created, and still lacks its content and attributes.
type smallFile struct {
	file    *os.File
	header  *tar.Header
	content []byte
}

const maxSmallFileBytes = 64 << 10

// completeSmallFiles completes files in a second goroutine, because the system calls for many small files take most of a
// pull's time. wait closes the queue, and returns the first error.
func completeSmallFiles(dir string) (queue chan<- smallFile, wait func() error, _ error) {
	root, err := openTree(dir) // a tree is not safe for concurrent use
	if err != nil {
		return nil, nil, err
	}
	files, done := make(chan smallFile, 64), make(chan error)
	go func() {
		var first error
		for f := range files {
			_, err := f.file.Write(f.content)
			if err = cmp.Or(err, closeWithAttributes(root, f.file, f.header)); err != nil && first == nil {
				first = fmt.Errorf("%s: %w", f.header.Name, err)
			}
		}
		done <- cmp.Or(first, root.Close())
	}()
	return files, func() error {
		close(files)
		return <-done
	}, nil
}
