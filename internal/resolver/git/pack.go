package git

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"

	"millrace/internal/egress"
)

const (
	maxRefsBytes     = 64 << 20
	maxPackBytes     = 512 << 20
	maxInflatedBytes = 2 << 30
	maxObjectBytes   = 2 << 20 // larger objects are skipped
	maxObjects       = 250_000
	maxDeltaDepth    = 4095 // git's own maximum
)

// errSkipped marks an object that is too large, or is a delta of such an object.
var errSkipped = errors.New("object skipped")

// A missingBaseError names the base of a delta that has not been indexed yet.
type missingBaseError struct{ base plumbing.Hash }

func (e missingBaseError) Error() string { return "missing delta base " + e.base.String() }

// A Pack reads files from a downloaded commit. It indexes objects on demand, as far as
// the files require. It is not safe for concurrent use.
type Pack struct {
	data      io.ReaderAt
	want      plumbing.Hash
	truncated bool // data is the first maxPackBytes of a longer pack
	index
}

// An index is the progress of one pass over a Pack.
type index struct {
	stream, spool *scanner // for sequential and for random access
	unread        uint32
	scanned       int
	inflated      int64
	offsets       map[plumbing.Hash]int64
	deferred      map[plumbing.Hash][]int64 // offsets of deltas, by the base that they wait for
}

type object struct {
	kind plumbing.ObjectType
	data []byte
}

// ReadFile returns a file and the hash of its commit.
func (p *Pack) ReadFile(ctx context.Context, path string) (data []byte, commit string, err error) {
	hash, root, err := p.commit(ctx, p.want)
	if err == nil {
		data, err = p.file(ctx, root, path)
	}
	if p.truncated && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)) {
		err = egress.TooLarge("repository", maxPackBytes)
	}
	if err != nil {
		return nil, "", egress.Sanitize(err, "git pack")
	}
	return data, hash.String(), nil
}

// Indexed returns the number of objects in the index, each of which takes memory.
func (p *Pack) Indexed() int { return p.scanned }

// DropIndex frees the index. The next ReadFile builds it again.
func (p *Pack) DropIndex() { p.index = index{} }

// get returns the object whose content has that hash.
func (p *Pack) get(ctx context.Context, hash plumbing.Hash) (object, error) {
	for {
		var err error
		switch offset, found := p.offsets[hash]; {
		case found:
			return p.readAt(ctx, offset, 0)
		case p.stream == nil:
			p.index = index{stream: newScanner(p.data), spool: newScanner(p.data), offsets: map[plumbing.Hash]int64{}, deferred: map[plumbing.Hash][]int64{}}
			p.unread, err = p.stream.count()
		case p.unread == 0:
			return object{}, egress.Errorf("git object %s is missing or exceeds the limit of %d MiB", hash, maxObjectBytes>>20)
		default:
			err = p.indexNext(ctx)
		}
		if err != nil {
			p.DropIndex() // the scanner stopped inside an object
			return object{}, err
		}
	}
}

func (p *Pack) indexNext(ctx context.Context) error {
	p.unread--
	p.scanned++
	header, err := p.stream.nextHeader()
	switch {
	case err != nil:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	case p.scanned > maxObjects:
		return egress.Errorf("the commit has more than %d objects: use the repo and org params", maxObjects)
	case header.length > maxInflatedBytes-p.inflated:
		return egress.TooLarge("decompressed repository", maxInflatedBytes)
	}
	p.inflated += header.length
	if header.kind.IsDelta() || header.length > maxObjectBytes {
		if err := p.stream.content(io.Discard, header); err != nil || !header.kind.IsDelta() {
			return err
		}
		return p.indexDeltas(ctx, []int64{header.offset})
	}
	hasher := plumbing.NewHasher(header.kind, header.length)
	if err := p.stream.content(hasher, header); err != nil {
		return err
	}
	return p.indexDeltas(ctx, p.add(hasher.Sum(), header.offset))
}

// add records an object and returns the deltas that waited for it.
func (p *Pack) add(hash plumbing.Hash, offset int64) []int64 {
	if _, duplicate := p.offsets[hash]; !duplicate { // a second copy could be based on the first
		p.offsets[hash] = offset
	}
	ready := p.deferred[hash]
	delete(p.deferred, hash)
	return ready
}

// indexDeltas indexes the deltas at these offsets, and then those that waited for them.
// A delta may precede its base, so one whose base is unknown is deferred.
func (p *Pack) indexDeltas(ctx context.Context, offsets []int64) error {
	for i := 0; i < len(offsets); i++ {
		o, err := p.readAt(ctx, offsets[i], 0)
		switch missing, early := errors.AsType[missingBaseError](err); {
		case early:
			p.deferred[missing.base] = append(p.deferred[missing.base], offsets[i])
		case err == nil:
			offsets = append(offsets, p.add(plumbing.ComputeHash(o.kind, o.data), offsets[i])...)
		case !errors.Is(err, errSkipped):
			return err
		}
	}
	return nil
}

// readAt resolves a delta's base before it inflates the delta, so a chain of any length
// holds at most three objects in memory.
func (p *Pack) readAt(ctx context.Context, offset int64, depth int) (object, error) {
	header, err := p.spool.headerAt(offset)
	if err != nil {
		return object{}, err
	}
	if !header.kind.IsDelta() {
		return inflate(p.spool, header)
	}
	baseOffset := header.baseOffset
	if header.kind == plumbing.REFDeltaObject {
		if baseOffset = p.offsets[header.baseHash]; baseOffset == 0 {
			return object{}, missingBaseError{header.baseHash}
		}
	}
	if depth > maxDeltaDepth {
		return object{}, errSkipped
	}
	base, err := p.readAt(ctx, baseOffset, depth+1)
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return object{}, err
	}
	if _, err := p.spool.headerAt(offset); err != nil {
		return object{}, err
	}
	delta, err := inflate(p.spool, header)
	if err != nil {
		return object{}, err
	}
	base.data, err = patch(base.data, delta.data)
	return base, err
}

func inflate(s *scanner, h header) (object, error) {
	if h.length > maxObjectBytes {
		return object{}, errSkipped
	}
	data := bytes.NewBuffer(make([]byte, 0, h.length+bytes.MinRead)) // ReadFrom grows a buffer with less free space
	err := s.content(data, h)
	return object{h.kind, data.Bytes()}, err
}

// patch applies a delta, which starts with the sizes of its base and its result.
func patch(base, delta []byte) ([]byte, error) {
	_, n := binary.Uvarint(delta)
	if size, m := binary.Uvarint(delta[max(n, 0):]); n <= 0 || m <= 0 || size > maxObjectBytes {
		return nil, errSkipped
	}
	return packfile.PatchDelta(base, delta)
}
