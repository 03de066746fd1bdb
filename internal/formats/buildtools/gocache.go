package buildtools

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Go finds an entry of its build cache by a hash of the inputs that it knows. sweepGoBuild removes the entries that have other inputs:
//
//   - A test's result depends on what its child processes read.
//   - A package with C or assembly files depends on headers outside its directory.
//   - An executable of "go run" depends on the C libraries that it was linked with.
//   - The index of a package's imports and build constraints identifies files by size and time.
func sweepGoBuild(dir string) error {
	// Go ignores the test results from before this time, in the year 2255. "go clean -testcache" writes the same file.
	const expiry = "9000000000000000000\n"
	var err error
	file := filepath.Join(dir, "testexpire.txt")
	if stored, _ := os.ReadFile(file); string(stored) != expiry {
		if err = os.RemoveAll(file); err == nil { // it may be a symlink
			err = os.WriteFile(file, []byte(expiry), 0o666)
		}
	}
	groups, readErr := os.ReadDir(dir)
	for _, group := range groups {
		if !group.IsDir() || len(group.Name()) != 2 {
			continue
		}
		entries, readErr := os.ReadDir(filepath.Join(dir, group.Name()))
		err = errors.Join(err, readErr)
		for _, entry := range entries {
			output := filepath.Join(dir, group.Name(), entry.Name())
			if strings.HasSuffix(output, "-d") && (!entry.Type().IsRegular() || hasUnknownInputs(output)) { // an executable has a directory
				err = errors.Join(err, os.RemoveAll(output))
			}
		}
	}
	return errors.Join(err, readErr)
}

func hasUnknownInputs(output string) bool {
	file, err := os.Open(output)
	if err != nil {
		return true
	}
	defer file.Close()
	switch start := readAt(file, 0, 20); {
	case bytes.HasPrefix(start, []byte(archiveMagic)):
		return mayIncludeHeaders(file)
	case bytes.HasPrefix(start, []byte("go index v")) && len(start) == 20:
		return binary.LittleEndian.Uint32(start[16:]) == 1 // the number of packages; only a downloaded module has one index for several
	default:
		return false
	}
}

const archiveMagic = "!<arch>\n"

// mayIncludeHeaders reports whether a compiled package has an object from C or assembly. It makes two exceptions, whose headers cannot
// change and which every build needs: the standard library, and the assembly in downloaded modules.
func mayIncludeHeaders(archive *os.File) bool {
	const headerBytes = 60
	var goObject int64
	for offset := int64(len(archiveMagic)); ; {
		header := readAt(archive, offset, headerBytes)
		if len(header) < headerBytes {
			return false
		}
		size, err := strconv.ParseInt(strings.TrimSpace(string(header[48:58])), 10, 64)
		if offset += headerBytes; err != nil || size < 0 {
			return true
		}
		switch name := strings.TrimSpace(string(header[:16])); {
		case name == "_go_.o":
			goObject = offset
		case name != "__.PKGDEF" && size > 0 && !isDownloadedAssembly(readAt(archive, offset, min(size, 4096))):
			return !isStandardLibrary(readAt(archive, goObject, 1<<16)) // the header follows the cgo directives
		}
		offset += size + size%2
	}
}

// goObjectFlags returns the flags in the header of an object that Go's compiler or assembler has written. It returns 0 for
// any other format, so that an unknown version of Go compiles the package again.
func goObjectFlags(start []byte) uint32 {
	const fingerprintBytes = 8
	_, header, _ := bytes.Cut(start, []byte("\n!\n\x00go120ld"))
	if len(header) < fingerprintBytes+4 {
		return 0
	}
	return binary.LittleEndian.Uint32(header[fingerprintBytes:])
}

func isStandardLibrary(object []byte) bool { return goObjectFlags(object)&(1<<4) != 0 }

// isDownloadedAssembly looks for the source's path near the start of the object. With -trimpath, it finds none.
func isDownloadedAssembly(object []byte) bool {
	return goObjectFlags(object)&(1<<2) != 0 && (bytes.Contains(object, []byte(Root+"/go-mod/")) || bytes.Contains(object, []byte("/go/pkg/mod/")))
}

// readAt returns fewer bytes at the end of the file, or after an error.
func readAt(file io.ReaderAt, offset, length int64) []byte {
	data := make([]byte, length)
	n, _ := file.ReadAt(data, offset)
	return data[:n]
}
