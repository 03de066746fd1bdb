package layers

import (
	"archive/tar"
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"golang.org/x/sys/unix"

	"millrace/internal/files/archive"
)

// SaveCache uploads the changes since base was restored. The result has no digest if nothing has changed, or the directory is
// empty. If the layers would be too many, too large to restore, or mostly replaced files, it uploads all files as one layer instead.
func (r *Repository) SaveCache(ctx context.Context, base CacheState, c Cache) (saved CacheState, _ error) {
	err := Workspace{TempDir: filepath.Dir(c.Index)}.withTempFile(func(file *os.File) error {
		p, descriptor, err := packCache(ctx, c, base.Digest != "", file)
		if err != nil || p.changes == 0 || p.files == 0 {
			return err
		}
		if len(base.Layers) >= maxCacheLayers(p.size) || base.Size+p.written > 2*p.size || base.Used.Plus(p.added).Exceeds(c.Room) {
			base = CacheState{}
			if p, descriptor, err = packCache(ctx, c, false, file); err != nil {
				return err
			}
		}
		if c.BeforeUpload != nil {
			if err := c.BeforeUpload(p.names); err != nil {
				return err
			}
		}
		layer, err := partial.CompressedToLayer(layerFile{descriptor, file.Name()})
		if err != nil {
			return err
		}
		saved = CacheState{Layers: append(slices.Clip(base.Layers), descriptor), Size: p.size, Transferred: descriptor.Size}
		ctx, cancel := context.WithTimeoutCause(ctx, timeFor(descriptor.Size), errTooSlow)
		defer cancel()
		if saved.Digest, err = r.upload(ctx, time.Now(), saved.Layers, layer); err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
		return nil
	})
	return saved, err
}

// maxCacheLayers weighs two costs for files of this size. Each layer adds a request to every restore. Replacing the layers makes one
// task upload all files, and the next one restore them again. The result fits in one manifest.
func maxCacheLayers(size int64) int { return int(min(16+size/(16<<20), 128)) }

// A cachePacker compares a directory with its index, and writes the differences.
type cachePacker struct {
	root   *archive.Dir
	stream *archive.Writer
	index  *gob.Decoder
	next   *indexEntry // the first entry that has not been compared; nil after the last
	buffer []byte

	names          []string // of the files in the layer
	files, changes int
	size, written  int64
	used, added    Space // of all files, and of those in the layer
	room           Space
}

func packCache(ctx context.Context, c Cache, onlyChanges bool, file *os.File) (p *cachePacker, none v1.Descriptor, err error) {
	p = &cachePacker{buffer: make([]byte, archive.BufferSize), room: c.Room}
	if onlyChanges {
		index, err := os.Open(c.Index)
		if err != nil {
			return nil, none, err
		}
		defer index.Close()
		p.index = gob.NewDecoder(bufio.NewReader(index))
		if err := p.advance(); err != nil {
			return nil, none, err
		}
	}
	if p.root, err = archive.OpenDir(c.Dir); err != nil {
		return nil, none, err
	}
	defer p.root.Close()
	out, hash, diffID := io.NewOffsetWriter(file, 0), sha256.New(), sha256.New()
	err = archive.Write(io.MultiWriter(out, hash), archive.Options{Parallel: true, Uncompressed: diffID}, func(stream *archive.Writer) error {
		p.stream = stream
		if err := walkCache(c.Dir, func(name string, s stat) error { return errors.Join(ctx.Err(), p.add(name, s)) }); err != nil {
			return err
		}
		return p.deleteWhile(func(string) bool { return true })
	})
	if err == nil {
		_, err = io.MultiWriter(out, hash).Write(uniqueFrame())
	}
	size, seekErr := out.Seek(0, io.SeekCurrent)
	annotations := map[string]string{
		annotationDiffID: digestOf(diffID).String(), annotationPlatform: c.Platform, annotationSpace: fmt.Sprint(p.added.Bytes, p.added.Files),
	}
	return p, v1.Descriptor{MediaType: layerType, Size: size, Digest: digestOf(hash), Annotations: annotations}, errors.Join(err, seekErr, file.Truncate(size))
}

// uniqueFrame returns a zstd frame that readers skip. It gives each layer its own digest. A registry never replaces a blob
// that it has, so the same files saved again would otherwise refer to a layer that was damaged there.
func uniqueFrame() []byte {
	const skippableFrame = 0x184d2a50
	text := rand.Text()
	return append(binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, skippableFrame), uint32(len(text))), text...)
}

func (p *cachePacker) advance() error {
	p.next = &indexEntry{}
	err := p.index.Decode(p.next)
	if errors.Is(err, io.EOF) {
		p.next, err = nil, nil
	}
	return err
}

func (p *cachePacker) deleteWhile(gone func(name string) bool) (err error) {
	for err == nil && p.next != nil && gone(p.next.Name) {
		p.changes++
		header := &tar.Header{Name: p.next.Name, Typeflag: tar.TypeReg, PAXRecords: map[string]string{changeRecord: deleted}}
		err = errors.Join(p.stream.WriteHeader(header), p.advance())
	}
	return err
}

// walksBefore compares two names in the order of walkCache.
func walksBefore(a, b string) bool {
	return a != b && strings.ReplaceAll(a, "/", "\x00") < strings.ReplaceAll(b, "/", "\x00")
}

func (p *cachePacker) add(name string, is stat) error {
	space := SpaceOf(0)
	if p.files++; is.isRegular() {
		p.size, space = p.size+is.Size, SpaceOf(is.Size)
	}
	if p.used = p.used.Plus(space); p.used.Exceeds(p.room) {
		return ErrNoRoom
	}
	if p.files > maxFiles || p.size > maxCacheBytes {
		return fmt.Errorf("it has more than %d GiB or %d files; cache a smaller directory", maxCacheBytes>>30, maxFiles)
	}
	if err := p.deleteWhile(func(old string) bool { return walksBefore(old, name) }); err != nil {
		return err
	}
	if was := p.next; was != nil && was.Name == name {
		if err := p.advance(); err != nil || p.isUnchanged(was, is) {
			return err
		}
	}
	p.changes, p.added, p.names = p.changes+1, p.added.Plus(space), append(p.names, name)
	header := &tar.Header{Name: name, Typeflag: tar.TypeDir, Mode: int64(is.Mode &^ unix.S_IFMT), Uid: int(is.UID), Gid: int(is.GID)}
	if is.isRegular() {
		header.Typeflag, header.Size = tar.TypeReg, is.Size
		return p.addFile(header, is)
	} else if is.Mode&unix.S_IFMT == unix.S_IFLNK {
		header.Typeflag = tar.TypeSymlink
	}
	return writeEntry(p.stream, p.root, header)
}

func (p *cachePacker) addFile(header *tar.Header, is stat) error {
	file, err := p.root.Open(header.Name)
	if err != nil {
		return fmt.Errorf("%s: %w", header.Name, err)
	}
	defer file.Close()
	p.written += header.Size
	var after unix.Stat_t
	err = errors.Join(p.stream.WriteHeader(header), p.stream.Copy(file, header.Size), unix.Fstat(int(file.Fd()), &after))
	if err == nil && statOf(&after) != is {
		return fmt.Errorf("%s changed after the last step; stop the process that writes to it", header.Name)
	}
	return err
}

// isUnchanged ignores times, because tools touch the entries that they use.
func (p *cachePacker) isUnchanged(was *indexEntry, is stat) bool {
	switch {
	case was.Stat == is, was.Stat.sameAccess(is) && is.Mode&unix.S_IFMT == unix.S_IFDIR:
		return true
	case !is.isRegular(), !was.Stat.sameAccess(is), was.Stat.Size != is.Size:
		return false
	}
	file, err := p.root.Open(was.Name)
	if err != nil {
		return false
	}
	defer file.Close()
	hash := xxhash.New()
	_, err = io.CopyBuffer(hash, io.LimitReader(file, is.Size), p.buffer)
	return err == nil && hash.Sum64() == was.Sum
}
