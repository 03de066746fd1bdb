package layers

import (
	"archive/tar"
	"bufio"
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"golang.org/x/sys/unix"

	"millrace/internal/files/archive"
)

// A build cache uses the layers and manifests of a workspace, but its history is a line, so nothing is merged. It can have far
// more files, so their list stays on disk. This file restores a cache, and cachesave.go saves it.

const (
	maxCacheBytes = 10 << 30
	// annotationPlatform, on a cache's layer, holds Cache.Platform.
	annotationPlatform = "dev.millrace.platform"
	// annotationSpace holds the bytes and files that a layer adds, so that a cache without room is not downloaded. Release 0.6 did not set it.
	annotationSpace = "dev.millrace.space"
)

// A Cache is a directory that is kept between runs.
type Cache struct {
	Dir      string
	Index    string   // a file outside Dir, in which RestoreCache lists the files for SaveCache
	Platform string   // the CPU architecture and the users; files from another platform are not restored
	Group    *FSGroup // nil if the pod has none
	Room     Space    // the most that the files may take
	AnyUser  bool     // all users get the owner's access to the restored files
	MayPush  bool     // the task saves the cache, so RestoreCache may create a deleted repository again

	// MaxStagedBytes is for a directory that other pods can see. If the layers are no larger, RestoreCache downloads and verifies
	// them beside Index before it changes Dir.
	MaxStagedBytes int64
	// BeforeExtract, if set, is called before RestoreCache changes Dir.
	BeforeExtract func() error
	// BeforeUpload, if set, is called after SaveCache has read the changes, with the names of the files that it will upload.
	BeforeUpload func(names []string) error
}

// A CacheState describes a manifest of a cache. The zero value is an empty cache.
type CacheState struct {
	Digest string          `json:"digest"`
	Layers []v1.Descriptor `json:"layers"`
	// Size counts the bytes of the files. After a restore, it includes those that a later layer has replaced.
	Size int64 `json:"size"`
	// Used is the space that a restore has taken. Like Size, it includes replaced files.
	Used Space `json:"used"`
	// Transferred counts the compressed bytes that were downloaded or uploaded.
	Transferred int64 `json:"transferred"`
}

// An indexEntry describes a restored file. The entries are in the order of walkCache.
type indexEntry struct {
	Name string
	Stat stat
	Sum  uint64
}

// RestoreCache fills an empty directory. It may extract a layer during its download, before the digest is verified.
// After an error, the caller must therefore discard the directory's contents.
func (r *Repository) RestoreCache(ctx context.Context, digest string, c Cache) (CacheState, error) {
	return r.UpdateCache(ctx, CacheState{}, digest, c)
}

// UpdateCache is like RestoreCache, for a directory that is unchanged since base was restored. It fails unless digest only adds layers to base.
func (r *Repository) UpdateCache(ctx context.Context, base CacheState, digest string, c Cache) (none CacheState, _ error) {
	if digest == base.Digest {
		return base, nil
	}
	manifest, err := r.getCacheManifest(ctx, digest)
	if c.MayPush && mayLackRepository(err) && r.startPush(ctx) {
		manifest, err = r.getCacheManifest(ctx, digest)
	}
	if err != nil {
		return none, err
	}
	have := min(len(base.Layers), len(manifest.Layers))
	if !slices.EqualFunc(base.Layers, manifest.Layers[:have], func(a, b v1.Descriptor) bool { return a.Digest == b.Digest }) {
		return none, errors.New("the cache was replaced")
	}
	added, addedBytes, needed := manifest.Layers[have:], int64(0), base.Used
	for _, layer := range added {
		if other := layer.Annotations[annotationPlatform]; other != c.Platform {
			return none, fmt.Errorf("it was saved on %q, and this is %q", other, c.Platform)
		}
		var space Space
		_, _ = fmt.Sscan(layer.Annotations[annotationSpace], &space.Bytes, &space.Files) // the extraction counts too
		addedBytes, needed = addedBytes+layer.Size, needed.Plus(space)
	}
	if needed.Exceeds(c.Room) {
		return none, ErrNoRoom
	}
	state := base
	state.Digest, state.Layers, state.Transferred = digest, manifest.Layers, base.Transferred+addedBytes
	if addedBytes > c.MaxStagedBytes {
		err = extractCache(c, &state, added, func(layer v1.Descriptor, use func(io.Reader) error) error { return r.fetchLayer(ctx, layer, use) })
	} else {
		err = r.extractStaged(ctx, c, &state, added)
	}
	if err != nil {
		return none, err
	}
	return state, nil
}

// extractStaged downloads all layers to one file before it extracts them.
func (r *Repository) extractStaged(ctx context.Context, c Cache, state *CacheState, added []v1.Descriptor) error {
	return Workspace{TempDir: filepath.Dir(c.Index)}.withTempFile(func(file *os.File) error {
		for _, layer := range added {
			if err := r.fetchLayer(ctx, layer, func(blob io.Reader) error { _, err := io.Copy(file, blob); return err }); err != nil {
				return err
			}
		}
		var end int64
		return extractCache(c, state, added, func(layer v1.Descriptor, use func(io.Reader) error) error {
			end += layer.Size
			return use(interruptibleReader{io.NewSectionReader(file, end-layer.Size, layer.Size), ctx.Err})
		})
	})
}

// An interruptibleReader fails once interrupted returns an error.
type interruptibleReader struct {
	source      io.Reader
	interrupted func() error
}

func (r interruptibleReader) Read(p []byte) (int, error) {
	if err := r.interrupted(); err != nil {
		return 0, err
	}
	return r.source.Read(p)
}

// extractCache applies the last layers of state, which open reads, and adds their files to the sizes in state.
func extractCache(c Cache, state *CacheState, added []v1.Descriptor, open func(v1.Descriptor, func(io.Reader) error) error) error {
	if c.BeforeExtract != nil {
		if err := c.BeforeExtract(); err != nil {
			return err
		}
	}
	files, err := archive.NewExtractor(c.Dir, archive.Policy{Overwrite: true, AllAttributes: true, OwnerDenied: func(*tar.Header) error { return nil }})
	if err != nil {
		return err
	}
	defer files.Close()
	e := &cacheExtractor{
		Extractor: files, group: c.Group, anyUser: c.AnyUser, sums: map[uint64]uint64{}, size: state.Size, room: c.Room,
		buffer: make([]byte, archive.BufferSize),
	}
	if len(added) < len(state.Layers) {
		if err := e.readIndex(c); err != nil {
			return err
		}
	}
	e.used = state.Used
	for _, layer := range added {
		if err := cmp.Or(open(layer, e.addLayer), e.Wait()); err != nil {
			return err
		}
	}
	if err := e.Finish(); err != nil {
		return err
	}
	state.Size, state.Used = e.size, e.used
	return e.writeIndex(c)
}

type cacheExtractor struct {
	*archive.Extractor

	group      *FSGroup
	anyUser    bool
	sums       map[uint64]uint64 // the hash of each file's content, by the hash of its name
	size       int64
	used, room Space
	buffer     []byte
}

func (e *cacheExtractor) addLayer(blob io.Reader) error {
	stream, err := archive.NewReader(bufio.NewReaderSize(blob, archive.BufferSize), archive.Options{Parallel: true})
	if err != nil {
		return err
	}
	defer stream.Close()
	if err := stream.Each(e.add); errors.Is(err, ErrNoRoom) {
		return ErrNoRoom // without a file's name
	} else if err != nil {
		return err
	}
	return stream.Verify()
}

// goCacheEntry matches a file of Go's build cache. Go finds it by content, and deletes it if it looks old.
var goCacheEntry = regexp.MustCompile(`^[0-9a-f]{64}-[ad]$`)

// RestoredTime returns the modification time of a restored file. It is older than any source, because the saved time
// could be newer than that of a changed source, and make would then skip that source.
func RestoredTime(name string) time.Time {
	if goCacheEntry.MatchString(path.Base(name)) {
		return time.Now()
	}
	return time.Date(1980, 1, 2, 0, 0, 0, 0, time.UTC) // ZIP archives cannot hold an earlier time
}

func (e *cacheExtractor) add(header *tar.Header, content io.Reader) error {
	if header.PAXRecords[changeRecord] == deleted {
		if err := e.Remove(header.Name); !isMissingDir(err) {
			return err
		}
		return nil
	}
	if e.size += header.Size; header.Size > maxCacheBytes || e.size > 3*maxCacheBytes {
		return errors.New("the layers exceed the size limit")
	}
	if e.used = e.used.Plus(SpaceOf(header.Size)); e.used.Exceeds(e.room) {
		return ErrNoRoom
	}
	header.ModTime = RestoredTime(header.Name)
	if e.group != nil { // as if a step had created the file
		header.Gid = e.group.ID
	}
	if e.anyUser {
		header.Mode |= (header.Mode & 0o700 >> 6) * 0o011
	}
	if header.Typeflag != tar.TypeReg {
		return e.Add(header, content)
	}
	sum, err := e.addFile(header, content)
	e.sums[xxhash.Sum64String(header.Name)] = sum
	return err
}

// addFile returns the hash of the content.
func (e *cacheExtractor) addFile(header *tar.Header, content io.Reader) (sum uint64, _ error) {
	file, err := e.Create(header.Name)
	if err != nil {
		return 0, err
	}
	if header.Size <= maxSmallFileBytes {
		data := make([]byte, header.Size)
		_, err := io.ReadFull(content, data)
		return xxhash.Sum64(data), cmp.Or(err, e.CompleteLater(file, header, data))
	}
	hash := xxhash.New()
	_, err = io.CopyBuffer(io.MultiWriter(file, hash), content, e.buffer)
	startWriteback(file)
	return hash.Sum64(), cmp.Or(err, e.Complete(file, header))
}

// readIndex continues an earlier restore. It adds the directories again, so that Finish resets their times.
func (e *cacheExtractor) readIndex(c Cache) error {
	file, err := os.Open(c.Index)
	if err != nil {
		return err
	}
	defer file.Close()
	for decoder := gob.NewDecoder(file); err == nil; {
		var entry indexEntry
		if err = decoder.Decode(&entry); errors.Is(err, io.EOF) {
			return nil
		}
		if s := entry.Stat; err == nil && s.Mode&unix.S_IFMT == unix.S_IFDIR {
			err = e.add(&tar.Header{Typeflag: tar.TypeDir, Name: entry.Name, Mode: int64(s.Mode &^ unix.S_IFMT), Uid: int(s.UID), Gid: int(s.GID)}, nil)
		}
		e.sums[xxhash.Sum64String(entry.Name)] = entry.Sum
	}
	return err
}

func (e *cacheExtractor) writeIndex(c Cache) error {
	file, err := os.Create(c.Index)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(file)
	encoder := gob.NewEncoder(out)
	err = walkCache(c.Dir, func(name string, s stat) error {
		return encoder.Encode(indexEntry{name, s, e.sums[xxhash.Sum64String(name)]})
	})
	<-time.After(tick) // see awaitNextTick
	return errors.Join(err, out.Flush(), file.Close())
}

// walkCache visits the files, directories and symlinks below dir, each directory directly before its contents.
func walkCache(dir string, visit func(name string, s stat) error) error {
	return filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == dir {
			return err
		}
		if entry.Type()&fs.ModeDevice != 0 { // overlay file systems mark a deleted file with one
			return fmt.Errorf("%s is a device, which cannot be saved", entry.Name())
		} else if entry.Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
			return nil
		}
		var s unix.Stat_t
		if err := unix.Lstat(file, &s); err != nil {
			return err
		}
		return visit(file[len(dir)+1:], statOf(&s))
	})
}
