package git

import (
	"bytes"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"

	"millrace/internal/network/egress"
)

// Limits on nested tags and on symbolic links.
const (
	maxLinks     = 40
	maxLinkBytes = 4096
)

// resolveCommit follows annotated tags and returns the hashes of the commit and its root tree.
func (p *Pack) resolveCommit(ctx context.Context, hash plumbing.Hash) (commit, tree plumbing.Hash, err error) {
	for range maxLinks {
		o, err := p.getObject(ctx, hash)
		if err != nil {
			return commit, tree, err
		}
		line, _, _ := bytes.Cut(o.data, []byte("\n")) // the first line is "tree HASH" in a commit, "object HASH" in a tag
		_, target, _ := strings.Cut(string(line), " ")
		if o.kind == plumbing.CommitObject {
			return hash, plumbing.NewHash(target), nil
		}
		if o.kind != plumbing.TagObject {
			break
		}
		hash = plumbing.NewHash(target)
	}
	return commit, tree, egress.Errorf("the revision does not point to a commit")
}

// readPath returns the content of the named file, following symbolic links within the repository.
func (p *Pack) readPath(ctx context.Context, root plumbing.Hash, name string) ([]byte, error) {
	parents, rest, links := []plumbing.Hash{root}, strings.Split(name, "/"), 0
	for len(rest) > 0 {
		part := rest[0]
		rest = rest[1:]
		if part == "" || part == "." {
			continue
		}
		if part == ".." && len(parents) > 1 {
			parents = parents[:len(parents)-1]
			continue
		}
		mode, hash, data, err := p.readTreeEntry(ctx, parents[len(parents)-1], part)
		switch {
		case err != nil:
			return nil, err
		case part == ".." || mode == filemode.Symlink && path.IsAbs(string(data)):
			return nil, egress.Errorf("pathInRepo %q leads outside the repository", name)
		case mode == filemode.Dir:
			parents = append(parents, hash)
		case mode == filemode.Symlink && (links == maxLinks || len(data) > maxLinkBytes):
			return nil, egress.Errorf("pathInRepo %q has too many levels of symbolic links", name)
		case mode == filemode.Symlink:
			links++
			rest = slices.Concat(strings.Split(string(data), "/"), rest)
		case mode.IsFile() && len(rest) == 0:
			return data, nil
		default:
			return nil, egress.Errorf("file %q does not exist at this revision: check pathInRepo", name)
		}
	}
	return nil, egress.Errorf("pathInRepo %q is a directory: name a file", name)
}

// readTreeEntry returns an entry of a tree, with its content if it is a file or a link.
func (p *Pack) readTreeEntry(ctx context.Context, tree plumbing.Hash, name string) (mode filemode.FileMode, hash plumbing.Hash, data []byte, err error) {
	o, err := p.getObject(ctx, tree)
	if err != nil {
		return mode, hash, nil, err
	}
	if mode, hash = findEntry(o.data, name); !mode.IsFile() {
		return mode, hash, nil, ctx.Err()
	}
	o, err = p.getObject(ctx, hash)
	return mode, hash, o.data, err
}

// findEntry returns the mode and hash of the named entry in a tree object, whose entries have the
// form "MODE NAME\x00HASH". The mode is filemode.Empty if there is no such entry.
func findEntry(tree []byte, name string) (filemode.FileMode, plumbing.Hash) {
	const hashSize = len(plumbing.Hash{})
	for {
		entry, rest, _ := bytes.Cut(tree, []byte{0})
		if len(rest) < hashSize {
			return filemode.Empty, plumbing.ZeroHash
		}
		if octal, entryName, _ := bytes.Cut(entry, []byte(" ")); string(entryName) == name {
			mode, _ := filemode.New(string(octal)) // a malformed mode gives filemode.Empty
			return mode, plumbing.Hash(rest)
		}
		tree = rest[hashSize:]
	}
}
