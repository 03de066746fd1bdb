package download

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"millrace/internal/cli/terminal"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/internal/formats/credfiles"
)

// This file holds the only code that changes the user's files. For each received file, it compares three versions: the one
// that was uploaded from the same place, the one that is there now, and the run's.
//
//	the run's version is the uploaded one, or the local one    nothing happens
//	the local one was edited, created or deleted since         the local one stays, and the run's goes to the backup
//	otherwise                                                  the local one goes to the backup, and the run's replaces it
//
// It never follows a symlink, removes a directory that holds files, or writes into an existing file.

// credentialFile matches the files with secrets that the entrypoint writes to a step's HOME, which may be in a workspace.
var credentialFile = regexp.MustCompile(`(^|/)(` + credfiles.Expression(credfiles.NotDownloaded) + `)$`)

// A history holds what this command knows about local files, by absolute path.
type history struct {
	start      time.Time
	uploaded   map[string]*uploads.Entry
	downloaded map[string]*uploads.Entry // files written for an earlier --out flag; they do not count as the user's edits
	// moved holds the hashes of the files that this command moved to the backup directory. Moving a file changes the ctime of its other hard
	// links, which would otherwise look like an edit by the user.
	moved map[[sha256.Size]byte]bool
	// generated holds what git=true has added: a .git, which the user need not hear about, and the files that git has converted.
	generated map[string]*uploads.Entry
}

func newHistory(start time.Time, sent worktree.Manifest) *history {
	h := &history{
		start: start, uploaded: map[string]*uploads.Entry{}, downloaded: map[string]*uploads.Entry{}, moved: map[[sha256.Size]byte]bool{},
		generated: map[string]*uploads.Entry{},
	}
	for root, tree := range sent {
		for i, entry := range tree.Entries {
			h.uploaded[filepath.Join(root, entry.Name)] = &tree.Entries[i]
		}
		for i, entry := range tree.Attached {
			h.generated[filepath.Join(root, entry.Name)] = &tree.Attached[i]
		}
	}
	return h
}

// sent returns the version of a file that the run has started with, or nil.
func (h *history) sent(file string) *uploads.Entry {
	return cmp.Or(h.uploaded[file], h.generated[file])
}

// edited reports whether the user changed file while the CLI was running. The argument local is the file's current state, or nil if it does not exist.
func (h *history) edited(file string, local *uploads.Entry) bool {
	switch known := cmp.Or(h.downloaded[file], h.uploaded[file]); {
	case isUnhashed(known) && local == nil:
		return true
	case known != nil && !isUnhashed(known):
		return !sameContent(known, local)
	}
	if local == nil || !local.ChangedAfter(h.start) {
		return false
	}
	wasOnlyMoved := local.Mode.IsRegular() && h.moved[local.Sum]
	return !wasOnlyMoved
}

// isUnhashed reports whether e is a file whose content is unknown, as in the listing of a repository that the run has cloned.
func isUnhashed(e *uploads.Entry) bool {
	return e != nil && e.Mode.IsRegular() && e.Sum == [sha256.Size]byte{}
}

// A merge moves the downloaded files of one --out flag from the staging directory to their destination.
type merge struct {
	*history

	dir, root string   // the destination: dir as the user typed it, and root as an absolute path without symlinks
	created   []string // the directories that newMerge had to create: the destination and any missing parents
	backup    *backup
	gitDirs   gitDirs
	buffer    []byte
	from      string // the path in the workspace that is downloaded

	withheldFiles int // the staged files that are left out as credentials
	withheldBytes int64

	protected, replaced, conflicts, credentials, keptApart []string
}

func newMerge(dir string, h *history) (*merge, error) {
	root, err := destination(dir) // check dir again: a symlink may have changed since the --out flag was parsed
	if err != nil {
		return nil, err
	}
	m := &merge{history: h, dir: dir, root: root, gitDirs: gitDirsAround(root), buffer: make([]byte, 128<<10)}
	for parent := range worktree.Ancestors(root) {
		if !worktree.Exists(parent) {
			m.created = append(m.created, parent)
		}
	}
	if err = os.MkdirAll(root, 0o755); err == nil {
		m.backup, err = openBackup(root)
	}
	return m, err
}

func (m *merge) close() {
	m.backup.close()
	for _, dir := range m.created {
		_ = syscall.Rmdir(dir) // fails harmlessly if the directory is not empty
	}
}

// skip reports whether to leave an entry out of the download. It skips reserved names such as .git. It also skips a symlink that is unchanged
// since the upload. Otherwise the user's own link would cause a warning if it points outside the directory.
func (m *merge) skip(name, link string) bool {
	elements := strings.Split(name, "/")
	if i := slices.IndexFunc(elements, reserved); i >= 0 {
		if i == len(elements)-1 && m.generated[filepath.Join(m.root, name)] == nil && !slices.Contains(m.protected, name) {
			m.protected = append(m.protected, name)
		}
		return true
	}
	base := m.sent(filepath.Join(m.root, name))
	return link != "" && base != nil && base.Link == link
}

func (m *merge) apply(ctx context.Context) error {
	m.created = nil
	return m.mergeDir(ctx, ".", false)
}

// mergeDir merges the downloaded contents of dir into the destination. The argument blocked is true if dir or one of its parents cannot be
// created locally, for example because the user has saved a file under that name.
func (m *merge) mergeDir(ctx context.Context, dir string, blocked bool) error {
	entries, err := os.ReadDir(filepath.Join(m.backup.incoming, dir))
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if err := ctx.Err(); err != nil {
			return err
		}
		name := path.Join(dir, entry.Name())
		remote, err := m.read(filepath.Join(m.backup.incoming, name))
		var local *uploads.Entry
		if err == nil && !blocked {
			local, err = m.read(filepath.Join(m.root, name))
		}
		switch {
		case err != nil:
		case remote == nil:
			err = fmt.Errorf("%s was deleted during the download", filepath.Join(m.backup.incoming, name))
		case local != nil && local.Mode.IsDir() && m.gitDirs.contains(filepath.Join(m.root, name)):
			m.protected = append(m.protected, name)
		case entry.IsDir():
			err = m.enterDir(ctx, name, local, remote, blocked)
		default:
			err = m.mergeFile(name, local, remote, blocked)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *merge) enterDir(ctx context.Context, name string, local, remote *uploads.Entry, blocked bool) error {
	file := filepath.Join(m.root, name)
	base := m.uploaded[file]
	switch {
	case blocked:
		return m.mergeDir(ctx, name, true)
	case local != nil && local.Mode.IsDir():
		m.gitDirs.add(file)
		return m.mergeDir(ctx, name, false)
	case local == nil && sameContent(base, remote): // the user deleted the directory; recreate it only for a new file
		return m.mergeDir(ctx, name, false)
	case m.edited(file, local) || local != nil && local.Mode&fs.ModeIrregular != 0:
		return m.mergeDir(ctx, name, true)
	}
	if err := m.replace(name, local, func() error { return os.Mkdir(file, remote.Mode.Perm()) }); err != nil {
		return err
	}
	m.downloaded[file] = remote
	if err := m.mergeDir(ctx, name, false); err != nil {
		return err
	}
	return os.Chtimes(file, remote.ModTime(), remote.ModTime())
}

func (m *merge) mergeFile(name string, local, remote *uploads.Entry, blocked bool) error {
	file, received := filepath.Join(m.root, name), filepath.Join(m.backup.incoming, name)
	base := m.sent(file)
	if sameContent(base, remote) && mergeMode(base, base, remote) == base.Mode {
		return nil
	}
	if m.isCredential(name) && !sameContent(local, remote) {
		m.credentials = append(m.credentials, name)
		m.withheldFiles++
		m.withheldBytes += remote.Size
		return nil
	}
	if mode := mergeMode(base, local, remote); mode != remote.Mode {
		if err := os.Chmod(received, mode); err != nil {
			return err
		}
		remote.Mode = mode
	}
	edited := blocked || m.edited(file, local)
	var err error
	switch same := sameContent(local, remote); {
	case same && (edited || local.Mode == remote.Mode):
		return nil
	case same: // only the mode differs; replace the file, because a chmod would also change its other hard links
		err = move(received, file, os.Rename)
	case edited || local != nil && !replaceable(file, local):
		if _, err = m.backup.keep(received, "downloaded", name); err == nil {
			m.conflicts = append(m.conflicts, name)
		}
		return err
	default:
		err = m.replace(name, local, func() error { return move(received, file, renameIfAbsent) })
	}
	if err == nil {
		m.downloaded[file] = remote
	}
	if local != nil && local.Mode.IsRegular() {
		m.moved[local.Sum] = true
	}
	return err
}

// isCredential reports whether a file may hold a login that the user has not asked for by name.
//
// The entrypoint copies all that the user has mounted in a directory such as .docker, under any name. A repository can have such a
// directory too, so only a file that the run started with is known to be safe there.
func (m *merge) isCredential(name string) bool {
	if slices.ContainsFunc(strings.Split(path.Dir(name), "/"), credfiles.IsCopiedDir) && m.sent(filepath.Join(m.root, name)) == nil {
		return true
	}
	return credentialFile.MatchString(path.Join(m.from, name)) && !credentialFile.MatchString(m.from)
}

func replaceable(file string, local *uploads.Entry) bool {
	if local.Mode.IsDir() {
		entries, err := os.ReadDir(file)
		return err == nil && len(entries) == 0
	}
	return local.Mode&fs.ModeIrregular == 0
}

// replace moves the local file to the backup directory, and then calls create. Moving instead of copying preserves even an edit
// that the user saved after the files were compared.
func (m *merge) replace(name string, local *uploads.Entry, create func() error) error {
	file := filepath.Join(m.root, name)
	if local == nil || local.Mode.IsDir() {
		_ = syscall.Rmdir(file) // if the directory cannot be removed, create returns the error
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		return create()
	}
	kept, err := m.backup.keep(file, "replaced", name)
	if err != nil {
		return err
	}
	if err = create(); err == nil || move(kept, file, renameIfAbsent) != nil {
		m.replaced = append(m.replaced, name)
	}
	return err
}

// read returns a file's metadata and hash, or nil if the file does not exist.
func (m *merge) read(name string) (*uploads.Entry, error) {
	entry, err := uploads.Stat(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil //nolint:nilnil // absence is one of the versions
	} else if err != nil || !entry.Mode.IsRegular() {
		return &entry, err
	}
	file, err := os.Open(name)
	if errors.Is(err, fs.ErrPermission) {
		return &entry, nil // an unreadable file gets no hash, so it differs from every other file; it can still be moved
	} else if err != nil {
		return nil, err
	}
	defer file.Close()
	hash := sha256.New()
	_, err = io.CopyBuffer(hash, struct{ io.Reader }{file}, m.buffer) // the wrapper hides WriteTo, which would allocate a buffer
	entry.Sum = [sha256.Size]byte(hash.Sum(nil))
	return &entry, err
}

func sameContent(a, b *uploads.Entry) bool {
	if a == nil || b == nil {
		return false
	}
	if a.Mode.Type() != b.Mode.Type() || a.Link != b.Link {
		return false
	}
	hasSameSum := a.Sum == b.Sum && a.Sum != [sha256.Size]byte{}
	return !a.Mode.IsRegular() || hasSameSum
}

// mergeMode applies the run's permission changes to the local file's mode. The arguments are the file as uploaded (base), as it is now (local) and
// as downloaded (remote). mergeMode never adds read or write permission, because a volume with an fsGroup adds those to every file.
func mergeMode(base, local, remote *uploads.Entry) fs.FileMode {
	if local == nil || !local.Mode.IsRegular() || !remote.Mode.IsRegular() {
		return remote.Mode
	}
	before := local.Mode
	if base != nil && base.Mode.IsRegular() {
		before = base.Mode
	}
	removed := before & 0o755 &^ remote.Mode
	removed |= removed & 0o044 >> 1 // a download never has group or other write bits, so clear those if the matching read bit was cleared
	kept := local.Mode &^ removed
	return kept | remote.Mode&^before&(kept&0o444>>2)
}

// report returns the messages that list the skipped, replaced and conflicting files, and say where their other versions were saved.
func (m *merge) report() string {
	var lines strings.Builder
	kept := filepath.Join(m.dir, worktree.BackupName, filepath.Base(m.backup.kept))
	if len(m.protected) > 0 {
		fmt.Fprintf(&lines, "Left out %s, because a download never writes inside .git or %s\n", terminal.Summarize(m.protected), worktree.BackupName)
	}
	if len(m.keptApart) > 0 {
		fmt.Fprintf(&lines, "Several tasks wrote different files to one path, so each has its task's name: %s\n", terminal.Summarize(m.keptApart))
	}
	if len(m.replaced) > 0 {
		fmt.Fprintf(&lines, "Replaced %s; a copy of each previous version is in %s\n", terminal.Summarize(m.replaced), filepath.Join(kept, "replaced"))
	}
	if len(m.conflicts) > 0 {
		fmt.Fprintf(&lines, "millrace: warning: did not replace %s, because that would undo a local change or delete a directory; "+
			"the run's version is in %s\n", terminal.Summarize(m.conflicts), filepath.Join(kept, "downloaded"))
	}
	if len(m.credentials) > 0 {
		fmt.Fprintf(&lines, "Left out %s, which may hold the ServiceAccount's credentials; to download such a file, name it as the path\n",
			terminal.Summarize(m.credentials))
	}
	return lines.String()
}
