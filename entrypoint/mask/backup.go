package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A backup is a file in memory with all that a filter's successor needs: a journal for each output, and then the records of the secrets.
//
// The file outlives a killed filter, because its descriptor waits in a socket that the entrypoint holds. A step could open a
// descriptor of the entrypoint through /proc, but not a socket.
type backup struct {
	file     *os.File
	journals *[2]journal
}

const journalsBytes = int64(unsafe.Sizeof([2]journal{}))

// createBackup returns an empty backup. Call publish when it has the secrets.
func createBackup() (*backup, error) {
	fd, err := unix.MemfdCreate("mask", unix.MFD_CLOEXEC)
	if err == nil {
		err = unix.Ftruncate(fd, journalsBytes)
	}
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	return mapBackup(fd)
}

func (b *backup) publish() error {
	return os.NewSyscallError("sendmsg", unix.Sendmsg(backupSendFD, []byte{0}, unix.UnixRights(int(b.file.Fd())), nil, 0))
}

// openBackup returns the backup that an earlier filter has published, or nil. It leaves the descriptor in the socket.
func openBackup() (*backup, error) {
	control := make([]byte, unix.CmsgSpace(4))
	_, n, _, _, err := unix.Recvmsg(backupReceiveFD, make([]byte, 1), control, unix.MSG_PEEK|unix.MSG_DONTWAIT) //nolint:dogsled // only the descriptor matters
	switch {
	case errors.Is(err, unix.EAGAIN):
		return nil, nil //nolint:nilnil // this is the first filter
	case err != nil:
		return nil, os.NewSyscallError("recvmsg", err)
	case n < unix.CmsgLen(4):
		return nil, errors.New("the backup of the secrets is gone")
	}
	return mapBackup(int(binary.NativeEndian.Uint32(control[unix.CmsgLen(0):])))
}

func mapBackup(fd int) (*backup, error) {
	memory, err := unix.Mmap(fd, 0, int(journalsBytes), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, os.NewSyscallError("mmap", err)
	}
	return &backup{file: os.NewFile(uintptr(fd), "backup"), journals: (*[2]journal)(unsafe.Pointer(&memory[0]))}, nil //nolint:gosec // the size fits
}

func (b *backup) add(records []record) error {
	_, err := b.file.Seek(0, io.SeekEnd)
	if err == nil {
		_, err = b.file.Write(appendRecords(nil, records))
	}
	return err
}

// restore adds the stored secrets to known, and removes a record that was cut short.
func (b *backup) restore(known *secrets) error {
	end, err := b.file.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	content := make([]byte, end-journalsBytes)
	if _, err := b.file.ReadAt(content, journalsBytes); err != nil {
		return err
	}
	size := known.addRecords(string(content))
	known.unsaved = nil
	return b.file.Truncate(journalsBytes + int64(size))
}

// A journal holds the output that a filter has taken from a pipe and not yet logged. The filter can be killed between any two
// instructions, so each change takes effect with one store.
type journal struct {
	state uint32 // selects one of held, and has the bit reading
	held  [2]heldText
	// The kernel reads into chunk, which is otherwise zero. So its content has a known size even if the read never returns.
	chunk [readSize]byte
}

// reading is set in a journal's state while its chunk is empty or still has to be logged.
const reading = 2

// heldText is the state of a stream, without its decorations.
type heldText struct {
	size, done int
	masked     bool
	text       [maxPatternBytes]byte
}

// commit records that the first n bytes of the chunk have passed through s and are in the log.
func (j *journal) commit(s *stream, n int) {
	next := (j.state + 1) & 1
	held := &j.held[next]
	held.size, held.done, held.masked = copy(held.text[:], s.held), s.done, s.masked
	atomic.StoreUint32(&j.state, next)
	clear(j.chunk[:n])
	atomic.StoreUint32(&j.state, next|reading)
}

// resume returns the stream of the last commit, and the size of the chunk that has been read since. That chunk may be in the log already.
func (j *journal) resume() (s stream, n int) {
	held := &j.held[j.state&1]
	s = stream{held: bytes.Clone(held.text[:held.size]), done: held.done, masked: held.masked}
	if j.state&reading == 0 {
		return s, 0
	}
	return s, len(bytes.TrimRight(j.chunk[:], "\x00"))
}

// A record is an entry of a backup or of handoverFile.
type record struct {
	kind byte
	text string
}

// The kinds of records.
const (
	valueRecord   = 'v'
	locatedRecord = 'w' // a value that an earlier task has left in a workspace
	publicRecord  = 'p' // a value that is usually public
	leftOutRecord = 'n' // the name of a value that is not masked
)

const recordHeaderBytes = 5

func appendRecords(out []byte, records []record) []byte {
	for _, r := range records {
		out = append(binary.LittleEndian.AppendUint32(append(out, r.kind), uint32(len(r.text))), r.text...)
	}
	return out
}

// nextRecord returns the record that starts content, and its size. The size is 0 if there is no complete record.
func nextRecord(content string) (r record, size int) {
	if len(content) < recordHeaderBytes {
		return r, 0
	}
	if size = recordHeaderBytes + int(binary.LittleEndian.Uint32([]byte(content[1:recordHeaderBytes]))); size > len(content) {
		return r, 0
	}
	return record{kind: content[0], text: content[recordHeaderBytes:size]}, size
}
