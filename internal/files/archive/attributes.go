package archive

import (
	"archive/tar"
	"cmp"
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// completeFile closes a file and sets its attributes. It sets the mode after the owner, because a change of the owner clears the
// setuid bit. It sets the time last, because closing a file on a network file system may write to the file.
func (p Policy) completeFile(d *Dir, file *os.File, header *tar.Header) error {
	at, err := d.locate(header.Name)
	if err != nil {
		return cmp.Or(err, file.Close())
	}
	return cmp.Or(p.setOwner(at, header), p.setMode(int(file.Fd()), header), file.Close(), setTime(at, header))
}

// completeDir sets a directory's attributes. The mode comes last because of the top directory: its owner and time
// are set through the path "." inside it, which a restrictive mode would make inaccessible.
func (p Policy) completeDir(d *Dir, header *tar.Header) error {
	at, err := d.locate(header.Name)
	if err != nil {
		return err
	}
	fd, err := openAt(at.parent, at.name, openDirFlags, 0)
	if err != nil {
		return err
	}
	return cmp.Or(p.setOwner(at, header), setTime(at, header), p.setMode(fd, header), unix.Close(fd))
}

func (p Policy) setOwner(at location, header *tar.Header) error {
	if !p.AllAttributes {
		return nil
	}
	err := IgnoringEINTR(func() error {
		return unix.Fchownat(at.parent, at.name, header.Uid, header.Gid, unix.AT_SYMLINK_NOFOLLOW)
	})
	if errors.Is(err, unix.EPERM) {
		return p.OwnerDenied(header)
	}
	return err
}

func (p Policy) setMode(fd int, header *tar.Header) error {
	mode := uint32(header.Mode & 0o777)
	if p.AllAttributes {
		mode = uint32(header.Mode & 0o7777)
	}
	return IgnoringEINTR(func() error { return unix.Fchmod(fd, mode) })
}

func setTime(at location, header *tar.Header) error {
	modified, err := unix.TimeToTimespec(header.ModTime)
	if err != nil {
		return err
	}
	return IgnoringEINTR(func() error {
		return unix.UtimesNanoAt(at.parent, at.name, []unix.Timespec{modified, modified}, unix.AT_SYMLINK_NOFOLLOW)
	})
}
