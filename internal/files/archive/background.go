package archive

import (
	"archive/tar"
	"cmp"
	"fmt"
	"os"
)

// A background is a goroutine that writes the content and attributes of extracted files. With many small files, system calls take
// most of the extraction time, and a second goroutine spreads those calls over two cores.
type background struct {
	files chan pendingFile
	done  chan error
}

// A pendingFile has been created, and still lacks its content and attributes.
type pendingFile struct {
	file    *os.File
	header  *tar.Header
	content []byte
}

// CompleteLater writes a small file's content, closes the file and sets its attributes, all in another goroutine.
// Call Wait before you add another entry with the same name, and before you call Finish.
func (e *Extractor) CompleteLater(file *os.File, header *tar.Header, content []byte) error {
	if e.background == nil {
		dir, err := OpenDir(e.path) // the goroutine needs its own Dir
		if err != nil {
			return cmp.Or(err, file.Close())
		}
		e.background = &background{files: make(chan pendingFile, 64), done: make(chan error)}
		go e.background.run(dir, e.policy)
	}
	e.background.files <- pendingFile{file, header, content}
	return nil
}

func (b *background) run(dir *Dir, policy Policy) {
	var first error
	for f := range b.files {
		_, err := f.file.Write(f.content)
		if err = cmp.Or(err, policy.completeFile(dir, f.file, f.header)); err != nil && first == nil {
			first = fmt.Errorf("%s: %w", f.header.Name, err)
		}
	}
	b.done <- cmp.Or(first, dir.Close())
}

// Wait waits until the files that were passed to CompleteLater are complete, and returns the first error.
func (e *Extractor) Wait() error {
	b := e.background
	if b == nil {
		return nil
	}
	e.background = nil
	close(b.files)
	return <-b.done
}
