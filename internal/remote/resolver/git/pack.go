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

	"millrace/internal/network/egress"
)

const (
	maxRefsBytes     = 64 << 20
	maxPackBytes     = 512 << 20
	maxInflatedBytes = 2 << 30
	maxObjectBytes   = 2 << 20 // larger objects are skipped
	maxObjects       = 250_000
	maxDeltaDepth    = 4095 // git's own maximum
)

// errObjectOverLimit means that an object or its base is too large, or its delta chain too long.
var errObjectOverLimit = errors.New("git object was skipped while reading the pack")

// A missingBaseError means that a delta's base object has not been indexed yet.
type missingBaseError struct{ base plumbing.Hash }

func (e missingBaseError) Error() string { return "missing delta base " + e.base.String() }

// A Pack reads files from the packfile of one commit. It indexes objects lazily, and stops once it
// finds the object that it needs. It is not safe for concurrent use.
type Pack struct {
	data       io.ReaderAt
	wantedHash plumbing.Hash
	truncated  bool // data is the first maxPackBytes of a longer pack
	objectIndex
}

// An objectIndex holds the offsets of the objects scanned so far, and the state of the scan.
type objectIndex struct {
	sequentialScanner, randomAccessScanner *packScanner
	unreadObjects                          uint32
	scannedObjects                         int
	inflatedBytes                          int64
	offsets                                map[plumbing.Hash]int64
	deferredDeltas                         map[plumbing.Hash][]int64 // offsets of deltas whose base is not indexed yet, by base hash
}

type gitObject struct {
	kind plumbing.ObjectType
	data []byte
}

// ReadFile returns a file and the hash of its commit.
func (p *Pack) ReadFile(ctx context.Context, path string) (data []byte, commit string, err error) {
	hash, root, err := p.resolveCommit(ctx, p.wantedHash)
	if err == nil {
		data, err = p.readPath(ctx, root, path)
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
func (p *Pack) Indexed() int { return p.scannedObjects }

// DropIndex frees the index. The next ReadFile builds it again.
func (p *Pack) DropIndex() { p.objectIndex = objectIndex{} }

// getObject returns the object with the given hash, indexing more of the pack if necessary.
func (p *Pack) getObject(ctx context.Context, hash plumbing.Hash) (gitObject, error) {
	for {
		var err error
		switch offset, found := p.offsets[hash]; {
		case found:
			return p.readObjectAt(ctx, offset, 0)
		case p.sequentialScanner == nil:
			p.objectIndex = objectIndex{sequentialScanner: newPackScanner(p.data), randomAccessScanner: newPackScanner(p.data),
				offsets: map[plumbing.Hash]int64{}, deferredDeltas: map[plumbing.Hash][]int64{}}
			p.unreadObjects, err = p.sequentialScanner.readObjectCount()
		case p.unreadObjects == 0:
			return gitObject{}, egress.Errorf("git object %s is missing or exceeds the limit of %d MiB", hash, maxObjectBytes>>20)
		default:
			err = p.indexNextObject(ctx)
		}
		if err != nil {
			p.DropIndex() // the scan cannot resume from the middle of an object
			return gitObject{}, err
		}
	}
}

func (p *Pack) indexNextObject(ctx context.Context) error {
	p.unreadObjects--
	p.scannedObjects++
	header, err := p.sequentialScanner.nextHeader()
	switch {
	case err != nil:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	case p.scannedObjects > maxObjects:
		return egress.Errorf("the commit has more than %d objects: use the repo and org params instead of url", maxObjects)
	case header.length > maxInflatedBytes-p.inflatedBytes:
		return egress.TooLarge("decompressed repository", maxInflatedBytes)
	}
	p.inflatedBytes += header.length
	if header.kind.IsDelta() || header.length > maxObjectBytes {
		if err := p.sequentialScanner.inflateTo(io.Discard, header); err != nil || !header.kind.IsDelta() {
			return err
		}
		return p.indexDeltas(ctx, []int64{header.offset})
	}
	hasher := plumbing.NewHasher(header.kind, header.length)
	if err := p.sequentialScanner.inflateTo(hasher, header); err != nil {
		return err
	}
	return p.indexDeltas(ctx, p.addToIndex(hasher.Sum(), header.offset))
}

// addToIndex records an object's offset, and returns the offsets of deltas that were waiting for
// it.
func (p *Pack) addToIndex(hash plumbing.Hash, offset int64) []int64 {
	if _, duplicate := p.offsets[hash]; !duplicate { // keep the first offset: a later copy may be a delta against this same hash, which would form a cycle
		p.offsets[hash] = offset
	}
	ready := p.deferredDeltas[hash]
	delete(p.deferredDeltas, hash)
	return ready
}

// indexDeltas indexes the deltas at offsets, and then any deltas that are based on them. A delta
// can precede its base in the pack, so it is deferred until its base is indexed.
func (p *Pack) indexDeltas(ctx context.Context, offsets []int64) error {
	for i := 0; i < len(offsets); i++ {
		o, err := p.readObjectAt(ctx, offsets[i], 0)
		switch missing, early := errors.AsType[missingBaseError](err); {
		case early:
			p.deferredDeltas[missing.base] = append(p.deferredDeltas[missing.base], offsets[i])
		case err == nil:
			offsets = append(offsets, p.addToIndex(plumbing.ComputeHash(o.kind, o.data), offsets[i])...)
		case !errors.Is(err, errObjectOverLimit):
			return err
		}
	}
	return nil
}

// readObjectAt returns the object at offset, with deltas applied. It reads a delta's base before
// the delta itself, so at most three objects are in memory for a delta chain of any length.
func (p *Pack) readObjectAt(ctx context.Context, offset int64, depth int) (gitObject, error) {
	header, err := p.randomAccessScanner.headerAt(offset)
	if err != nil {
		return gitObject{}, err
	}
	if !header.kind.IsDelta() {
		return inflateObject(p.randomAccessScanner, header)
	}
	baseOffset := header.baseOffset
	if header.kind == plumbing.REFDeltaObject {
		if baseOffset = p.offsets[header.baseHash]; baseOffset == 0 {
			return gitObject{}, missingBaseError{header.baseHash}
		}
	}
	if depth > maxDeltaDepth {
		return gitObject{}, errObjectOverLimit
	}
	base, err := p.readObjectAt(ctx, baseOffset, depth+1)
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return gitObject{}, err
	}
	if _, err := p.randomAccessScanner.headerAt(offset); err != nil {
		return gitObject{}, err
	}
	delta, err := inflateObject(p.randomAccessScanner, header)
	if err != nil {
		return gitObject{}, err
	}
	base.data, err = applyDelta(base.data, delta.data)
	return base, err
}

func inflateObject(s *packScanner, h objectHeader) (gitObject, error) {
	if h.length > maxObjectBytes {
		return gitObject{}, errObjectOverLimit
	}
	data := bytes.NewBuffer(make([]byte, 0, h.length+bytes.MinRead)) // MinRead spare bytes keep ReadFrom from reallocating
	err := s.inflateTo(data, h)
	return gitObject{h.kind, data.Bytes()}, err
}

// applyDelta applies a git delta to base. It first checks the result size in the delta's header.
func applyDelta(base, delta []byte) ([]byte, error) {
	_, n := binary.Uvarint(delta)
	if size, m := binary.Uvarint(delta[max(n, 0):]); n <= 0 || m <= 0 || size > maxObjectBytes {
		return nil, errObjectOverLimit
	}
	return packfile.PatchDelta(base, delta)
}
