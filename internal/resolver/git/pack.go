package git

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"os"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"

	"millrace/internal/resolver/egress"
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

// A pack finds objects in a stream. What it has read is copied to a temporary file,
// because a later delta may be based on any earlier object.
type pack struct {
	stream, spool *packfile.Scanner
	unread        uint32
	scanned       int
	inflated      int64
	offsets       map[plumbing.Hash]int64
}

type object struct {
	kind plumbing.ObjectType
	data []byte
}

func readFromPack(ctx context.Context, stream io.Reader, want plumbing.Hash, path string) (data []byte, commit string, err error) {
	file, err := os.CreateTemp("", "millrace-pack-")
	if err != nil {
		return nil, "", egress.Errorf("the controller needs a writable temporary directory: %v", err)
	}
	defer file.Close()
	if err := os.Remove(file.Name()); err != nil { // so that a crash leaves nothing behind
		return nil, "", err
	}
	p := &pack{
		stream:  packfile.NewScanner(io.TeeReader(stream, file)),
		spool:   packfile.NewScanner(io.NewSectionReader(file, 0, math.MaxInt64)),
		offsets: map[plumbing.Hash]int64{},
	}
	if _, p.unread, err = p.stream.Header(); err != nil {
		return nil, "", err
	}
	want, root, err := p.commit(ctx, want)
	if err != nil {
		return nil, "", err
	}
	data, err = p.file(ctx, root, path)
	return data, want.String(), err
}

// get returns the object whose content has that hash.
func (p *pack) get(ctx context.Context, hash plumbing.Hash) (object, error) {
	for {
		if offset, ok := p.offsets[hash]; ok {
			return p.readAt(ctx, offset, 0)
		}
		if p.unread == 0 {
			return object{}, egress.Errorf("git object %s is missing or exceeds the limit of %d MiB", hash, maxObjectBytes>>20)
		}
		if err := p.indexNext(ctx); err != nil && !errors.Is(err, errSkipped) {
			return object{}, err
		}
	}
}

func (p *pack) indexNext(ctx context.Context) error {
	p.unread--
	p.scanned++
	header, err := p.stream.NextObjectHeader()
	switch {
	case err != nil:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	case p.scanned > maxObjects:
		return egress.Errorf("the commit has more than %d objects: use the repo and org params", maxObjects)
	case header.Length < 0 || header.Length > maxInflatedBytes-p.inflated:
		return egress.TooLarge("decompressed repository", maxInflatedBytes)
	}
	p.inflated += header.Length
	o, err := inflate(p.stream, header)
	if err == nil && o.kind.IsDelta() {
		o, err = p.readAt(ctx, header.Offset, 0)
	}
	if err == nil {
		p.offsets[plumbing.ComputeHash(o.kind, o.data)] = header.Offset
	}
	return err
}

// readAt resolves a delta's base before it inflates the delta, so a chain of any length
// holds at most three objects in memory.
func (p *pack) readAt(ctx context.Context, offset int64, depth int) (object, error) {
	header, err := p.spool.SeekObjectHeader(offset)
	if err != nil {
		return object{}, err
	}
	if !header.Type.IsDelta() {
		return inflate(p.spool, header)
	}
	baseOffset := header.OffsetReference
	if header.Type == plumbing.REFDeltaObject {
		baseOffset = p.offsets[header.Reference]
	}
	if baseOffset == 0 || depth > maxDeltaDepth {
		return object{}, errSkipped
	}
	base, err := p.readAt(ctx, baseOffset, depth+1)
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return object{}, err
	}
	if _, err := p.spool.SeekObjectHeader(offset); err != nil {
		return object{}, err
	}
	delta, err := inflate(p.spool, header)
	if err != nil {
		return object{}, err
	}
	base.data, err = patch(base.data, delta.data)
	return base, err
}

func inflate(scanner *packfile.Scanner, header *packfile.ObjectHeader) (object, error) {
	if header.Length < 0 || header.Length > maxObjectBytes {
		return object{}, errSkipped
	}
	data := bytes.NewBuffer(make([]byte, 0, header.Length))
	_, _, err := scanner.NextObject(data) // fails if the object exceeds its declared length
	return object{header.Type, data.Bytes()}, err
}

// patch applies a delta, which starts with the sizes of its base and its result.
func patch(base, delta []byte) ([]byte, error) {
	_, n := binary.Uvarint(delta)
	if size, m := binary.Uvarint(delta[max(n, 0):]); n <= 0 || m <= 0 || size > maxObjectBytes {
		return nil, errSkipped
	}
	return packfile.PatchDelta(base, delta)
}
