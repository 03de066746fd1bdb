package uploads

import (
	"compress/flate"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"time"

	"millrace/internal/files/archive"
)

// This file is the sending side of a sync, which makes a volume that an earlier run has used equal to a tree. volume.go is the receiving side.
//
//	sender ─▶ a request: every entry, with its hash
//	       ◀─ a reply: the files that the receiver lacks
//	       ─▶ a stream with those files
//	       ◀─ the number of entries, as a confirmation
//
// Neither side remembers anything between syncs. The receiver hashes every file that it keeps.

// SyncOptions say where a tree goes, and what else stays in the volume. Paths are relative to the volume.
type SyncOptions struct {
	Into  string   // the directory that receives the tree
	Keep  []string // directories whose contents stay, or are copied from the seed if there is one
	Blank Blank    // the volume before its first upload
}

type request struct {
	Entries []listed // each directory precedes its contents
	Keep    []string
	Blank   Blank
}

// A listed is an Entry in a request.
type listed struct {
	Name, Link     string
	Mode           fs.FileMode
	Size, Modified int64 // Modified is in seconds
	Sum            []byte
}

type reply struct {
	Missing []int    // indexes into request.Entries, in ascending order
	Lost    []string // the elements of request.Keep that the volume lacks
}

// Synced describes what Sync did.
type Synced struct {
	Files int      // the files whose content was sent, without the attached ones
	Lost  []string // the elements of SyncOptions.Keep that the volume lacks
}

// Sync makes a volume equal to a tree that HashSnapshot has read. It talks to Receive through w and r, and closes w after the last write.
// It returns a *ChangedError if a file that it must send has changed since then. progress receives the bytes read so far, and their total.
func (t *Tree) Sync(w io.WriteCloser, r io.Reader, o SyncOptions, progress func(done, total int64)) (synced Synced, _ error) {
	req := request{Keep: o.Keep, Blank: o.Blank}
	var entries []*Entry // parallel to req.Entries
	for dir := o.Into; dir != "."; dir = path.Dir(dir) {
		entries = append(entries, nil)
		req.Entries = slices.Insert(req.Entries, 0, listed{Name: dir, Mode: fs.ModeDir | 0o755, Modified: time.Now().Unix()})
	}
	for e := range t.All {
		l := listed{Name: path.Join(o.Into, e.Name), Link: e.Link, Mode: e.Mode, Size: e.Size, Modified: e.ModTime().Unix()}
		if e.Mode.IsRegular() {
			l.Sum = e.Sum[:]
		}
		req.Entries, entries = append(req.Entries, l), append(entries, e)
	}
	compressor, _ := flate.NewWriter(w, flate.BestSpeed) // fails only for an invalid level
	if err := errors.Join(gob.NewEncoder(compressor).Encode(req), compressor.Close()); err != nil {
		return synced, err
	}

	var answer reply
	replies := gob.NewDecoder(r)
	if err := replies.Decode(&answer); err != nil {
		return synced, err
	}
	var total int64
	for _, i := range answer.Missing {
		if i < 0 || i >= len(entries) || req.Entries[i].Sum == nil {
			return synced, errors.New("the pod asked for a file that is not in the list")
		}
		if total += entries[i].Size; entries[i].source == "" {
			synced.Files++
		}
	}
	counter := &byteCounter{report: func(done int64) { progress(done, total) }}
	if err := archive.Write(w, archive.Options{}, func(stream *archive.Writer) error {
		for _, i := range answer.Missing {
			if err := t.sendHashed(stream, &req.Entries[i], entries[i], counter); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		return synced, err
	}
	var confirmed int
	if err := errors.Join(w.Close(), replies.Decode(&confirmed)); err != nil || confirmed != len(req.Entries) {
		return synced, ErrUnconfirmed
	}
	synced.Lost = answer.Lost
	return synced, nil
}

// ErrUnconfirmed means that the receiver may lack some of the files that were sent.
var ErrUnconfirmed = errors.New("the connection closed before the pod confirmed the files")

func (t *Tree) sendHashed(stream *archive.Writer, l *listed, e *Entry, counter io.Writer) error {
	if err := stream.WriteHeader(l.header()); err != nil {
		return err
	}
	return t.read(e, func(e *Entry, file *os.File) error {
		hash := sha256.New()
		err := stream.Copy(io.TeeReader(file, io.MultiWriter(hash, counter)), e.Size)
		if err == nil && [sha256.Size]byte(hash.Sum(nil)) != e.Sum {
			return &ChangedError{t.file(e)}
		}
		return err
	})
}
