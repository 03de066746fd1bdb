package git

import (
	"bytes"
	"compress/zlib"
	"context"
	"crypto/ed25519"
	"crypto/fips140"
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"
	"golang.org/x/crypto/ssh"
)

// An entry is one object in a Git packfile. For a delta, base is the encoded reference to its base object.
type entry struct {
	kind       plumbing.ObjectType
	base, data string
}

func (e entry) encode() []byte {
	out := bytes.NewBuffer(binary.AppendUvarint([]byte{0x80 | byte(e.kind)<<4 | byte(len(e.data)&15)}, uint64(len(e.data)>>4)))
	out.WriteString(e.base)
	w := zlib.NewWriter(out)
	_, _ = w.Write([]byte(e.data))
	_ = w.Close()
	return out.Bytes()
}

func blobHash(content string) string {
	hash := plumbing.ComputeHash(plumbing.BlobObject, []byte(content))
	return string(hash[:])
}

// prefixDelta returns a Git delta that copies the first n bytes of base.
func prefixDelta(base string, n byte) entry {
	return entry{plumbing.REFDeltaObject, blobHash(base), string([]byte{byte(len(base)), n, 0x90, n})}
}

var taskTree = "100644 file\x00" + blobHash("task")

// packOf returns a Git packfile with the entries and a commit whose only file has the content "task".
func packOf(entries ...entry) (data []byte, commit plumbing.Hash) {
	header := "tree " + plumbing.ComputeHash(plumbing.TreeObject, []byte(taskTree)).String() + "\n"
	data = binary.BigEndian.AppendUint32([]byte("PACK\x00\x00\x00\x02"), uint32(len(entries)+2))
	for _, e := range append([]entry{{plumbing.CommitObject, "", header}, {plumbing.TreeObject, "", taskTree}}, entries...) {
		data = append(data, e.encode()...)
	}
	var sum [sha1.Size]byte
	fips140.WithoutEnforcement(func() { sum = sha1.Sum(data) })
	return append(data, sum[:]...), plumbing.ComputeHash(plumbing.CommitObject, []byte(header))
}

func readFromPack(ctx context.Context, data []byte, commit plumbing.Hash) (string, error) {
	content, _, err := (&Pack{data: bytes.NewReader(data), wantedHash: commit}).ReadFile(ctx, "file")
	return string(content), err
}

// FuzzServerResponse checks that arbitrary data from a Git server yields either the correct file or an error.
func FuzzServerResponse(f *testing.F) {
	blob := entry{plumbing.BlobObject, "", "task"}
	valid, commit := packOf(blob)
	forward, _ := packOf(prefixDelta("tasks", 4), entry{plumbing.BlobObject, "", "tasks"})
	for _, seed := range []string{
		string(valid), string(forward), taskTree,
		encodePackets("# service=git-upload-pack", "", commit.String()+" HEAD\x00filter", ""), encodePackets("version 2", "fetch=shallow filter", ""),
		encodePackets("NAK", "\x02counting") + band(valid), encodePackets("shallow-info") + "0001" + encodePackets("packfile", "\x03failed"),
		encodePackets("ERR no"),
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		s := &Session{revision: "HEAD"}
		_, _ = s.readRefs(bytes.NewReader(input), []string{"HEAD"})
		findEntry(input, "file")
		packs := [][]byte{input}
		s.protocolV2 = true
		if stream, err := s.openPackStream(bytes.NewReader(input)); err == nil {
			data, _ := io.ReadAll(stream)
			packs = append(packs, data)
		}
		for _, pack := range packs {
			if data, err := readFromPack(t.Context(), pack, commit); err == nil && data != "task" {
				t.Errorf("got %q", data)
			}
		}
	})
}

// FuzzParseSSH checks that the repository path reaches the remote shell as one quoted argument, never as an option.
func FuzzParseSSH(f *testing.F) {
	for _, seed := range []string{"git@host:a/b.git", "ssh://me@[::1]:2222/~me/it's!", "git@host:-x", "git@host:'; true '"} {
		f.Add(seed)
	}
	oneWord := regexp.MustCompile(`^git-upload-pack '[^'-][^']*'(\\['!]'[^']*')*$|^git-upload-pack ''(\\['!]'[^']*')+$`)
	f.Fuzz(func(t *testing.T, address string) {
		if parsed, ok := ParseSSH(address); ok && !oneWord.MatchString(parsed.uploadPackCommand()) {
			t.Errorf("%q runs %s", address, parsed.uploadPackCommand())
		}
	})
}

// FuzzKnownHosts checks that a host key is trusted only if the known_hosts file contains it.
func FuzzKnownHosts(f *testing.F) {
	key, _ := ssh.NewPublicKey(make(ed25519.PublicKey, ed25519.PublicKeySize))
	entry := string(ssh.MarshalAuthorizedKey(key))
	for _, seed := range []string{"host " + entry, "@revoked * " + entry + "h?st,!other " + entry, "|1|AAAA|AAAA " + entry, "@cert-authority\n[\xff*"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, knownHosts string) {
		keys, err := findHostKeys(knownHosts, "host:2222")
		if err == nil && keys.check("host:2222", key) == nil && !strings.Contains(knownHosts, strings.Fields(entry)[1]) {
			t.Errorf("%q trusts a key that it does not list", knownHosts)
		}
	})
}

func TestOversizedGitObjectsAreRejectedBeforeMemoryIsAllocated(t *testing.T) {
	if _, err := applyDelta([]byte("x"), binary.AppendUvarint([]byte{1}, 1<<40)); !errors.Is(err, errObjectOverLimit) {
		t.Errorf("applying a huge delta returned %v, want errObjectOverLimit", err)
	}
	huge := binary.AppendUvarint([]byte("PACK\x00\x00\x00\x02\x00\x00\x00\x01\xb0"), 1<<40)
	if _, err := readFromPack(t.Context(), huge, plumbing.ZeroHash); err == nil || !strings.Contains(err.Error(), "decompressed repository exceeds") {
		t.Errorf("reading a huge blob returned %v, want an error about the decompressed size", err)
	}
}
