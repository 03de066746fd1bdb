package archive

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"millrace/test/util/filetest"
)

func extract(t *testing.T, dir string, policy Policy, entries string) error {
	t.Helper()
	stream, err := NewReader(bytes.NewReader(filetest.Stream(t, entries)), Options{})
	filetest.Must(t, err)
	defer stream.Close()
	e, err := NewExtractor(dir, policy)
	filetest.Must(t, err)
	defer e.Close()
	if err := stream.Each(e.Add); err != nil {
		return err
	}
	return errors.Join(e.Finish(), stream.Verify())
}

func TestPolicyDecidesWhatAnEntryMayReplace(t *testing.T) {
	// Before each extraction, the target directory holds the subdirectory "d" with the file "d/old".
	const existing = "d drwx------, d/old -rw-------"
	for _, test := range []struct{ entries, byDefault, withEverything string }{
		{"f", existing + ", f -rwxrwxrwx", existing + ", f urwxrwxrwx"},
		{"d/", existing, "d dr-xr-xr-x, d/old -rw-------"},
		{"d/old -> x", "d drwx------, d/old -> x", "d drwx------, d/old -> x"},
		{"e/;e -> x", existing + ", e -> x", existing + ", e -> x"},
		{"d -> x", "d: directory not empty", "d -> x"},
		{"d/old/", "d/old: file exists", "d drwx------, d/old dr-xr-xr-x"},
		{"l -> d;l/f", "l/f: not a directory", "l/f: not a directory"},
		{"missing/f", "missing/f: no such file or directory", "missing/f: no such file or directory"},
		{"h = d/old", "h: only files, directories and symlinks can be copied", "h: only files, directories and symlinks can be copied"},
		{".", ".: the root must stay a directory", ".: the root must stay a directory"},
	} {
		check := func(policy Policy, want string) {
			filetest.Confined(t, func(dir string) {
				filetest.Must(t, errors.Join(os.Remove(dir+"/mine"), os.Mkdir(dir+"/d", 0o700), os.WriteFile(dir+"/d/old", nil, 0o600)))
				err := extract(t, dir, policy, test.entries)
				got := fmt.Sprint(err)
				if err == nil {
					got = strings.Join(filetest.List(t, dir), ", ")
				}
				if got != want {
					t.Errorf("extracting %q with Overwrite and AllAttributes %t: got %q, want %q", test.entries, policy.Overwrite, got, want)
				}
			})
		}
		check(Policy{}, test.byDefault)
		check(Policy{Overwrite: true, AllAttributes: true, OwnerDenied: func(*tar.Header) error { return unix.EPERM }}, test.withEverything)
	}
}

// A Reader already rejects names that lead outside the directory, but the Extractor must not rely on that check.
func TestExtractorRejectsANameOutsideItsDirectory(t *testing.T) {
	filetest.Confined(t, func(dir string) {
		e, err := NewExtractor(dir, Policy{Overwrite: true})
		filetest.Must(t, err)
		defer e.Close()
		const name = "../outside/file"
		_, openErr := e.Open(name)
		_, linkErr := e.Readlink(name)
		for method, err := range map[string]error{
			"Add": e.Add(&tar.Header{Typeflag: tar.TypeReg, Name: name}, strings.NewReader("")), "Remove": e.Remove(name), "Open": openErr, "Readlink": linkErr,
		} {
			if !errors.Is(err, ErrOutside) {
				t.Errorf("%s of %q returned %v, want %v", method, name, err, ErrOutside)
			}
		}
	})
}

func TestInterruptedSystemCallIsRepeated(t *testing.T) {
	results := []error{unix.EINTR, unix.EINTR, unix.ENOSPC}
	err := IgnoringEINTR(func() (err error) {
		err, results = results[0], results[1:]
		return err
	})
	if !errors.Is(err, unix.ENOSPC) {
		t.Errorf("a call that is interrupted twice and then fails returned %v, want %v", err, unix.ENOSPC)
	}
}
