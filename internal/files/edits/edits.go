// Package edits is the evidence that a step of "millrace run" has worked on the user's changes.
//
//	the command line lists the changed files ─▶ the controller tells each step where it mounts them ─▶ the entrypoint
//	checks them before and after the step's command ─▶ the controller copies the reports to the status
//
// It detects accidents, such as git reset. A step that wants to can deceive it.
package edits

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"hash/fnv"
	"io"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"syscall"
)

// A File is a file that the user has changed. An empty sum means that the file is absent or, for Committed, unknown.
type File struct {
	Path      string `json:"path"`
	Uploaded  string `json:"uploaded,omitempty"`
	Committed string `json:"committed,omitempty"`
	IsDir     bool   `json:"dir,omitempty"` // it stands for an upload without changes, and is always intact
}

// A List holds the files of each volume. A key is ClaimPrefix and the name of a PVC, or the name of a registry workspace.
type List map[string][]File

// ClaimPrefix starts the key of a PVC in a List.
const ClaimPrefix = "pvc/"

// String returns l as JSON, or "" if it is empty.
func (l List) String() string {
	if len(l) == 0 {
		return ""
	}
	text, _ := json.Marshal(l) //nolint:errchkjson // strings always encode
	return string(text)
}

// Mounted returns the files that a container sees if it mounts a volume's subPath at mountPath, with their paths in the container.
func (l List) Mounted(volume, subPath, mountPath string) (files []File) {
	asPrefix := func(name string) string { return strings.TrimSuffix(path.Join("/", name), "/") + "/" }
	for _, f := range l[volume] {
		if rest, ok := strings.CutPrefix(asPrefix(f.Path), asPrefix(subPath)); ok || f.IsDir && strings.HasPrefix(asPrefix(subPath), asPrefix(f.Path)) {
			f.Path = path.Join(mountPath, rest)
			files = append(files, f)
		}
	}
	return files
}

// EncodeFlag returns the value of the entrypoint's flag -edits. It uses base64, so that nothing expands a $ in a file's name.
func EncodeFlag(files []File) string {
	text, _ := json.Marshal(files) //nolint:errchkjson // strings always encode
	return base64.StdEncoding.EncodeToString(text)
}

// DecodeFlag is the opposite of EncodeFlag.
func DecodeFlag(value string) (files []File, err error) {
	text, err := base64.StdEncoding.DecodeString(value)
	if err == nil {
		err = json.Unmarshal(text, &files)
	}
	return files, err
}

// SumBytes is how much of a file its sum covers, besides the size.
const SumBytes = 8 << 20

// Sum identifies content of the given size. It avoids package crypto, which would make the entrypoint of every step larger.
func Sum(content io.Reader, size int64) string {
	hash := fnv.New64a()
	_, _ = io.CopyN(hash, content, min(size, SumBytes)) // a failed read gives another sum
	return strconv.FormatUint(hash.Sum64()+uint64(size), 36)
}

// SumFile returns the Sum of a file's first size bytes, or of a symlink's target.
func SumFile(name string, size int64) (string, error) {
	if target, err := os.Readlink(name); err == nil {
		return Sum(strings.NewReader(target), int64(len(target))), nil
	}
	file, err := os.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return "", err
	}
	defer file.Close()
	return Sum(file, size), nil
}

// The values of Report.State and Report.When.
const (
	Intact     = "intact"
	Reverted   = "reverted" // to the committed version
	Removed    = "removed"
	Rewritten  = "rewritten" // even with the same content
	Unreadable = "unreadable"

	Before = "before"
	During = "during"
)

// A Report is what one step has found. Unless all files are intact, it describes one that is not: a reverted file, or else one that the
// step itself has altered. If there are more, Path ends with their number.
type Report struct{ Step, State, When, Path string }

// ParseReports parses lines that each hold a step's name, a space and the result of Check.
func ParseReports(text string) (reports []Report) {
	for line := range strings.Lines(text) {
		fields := append(strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 4), "", "", "")
		reports = append(reports, Report{fields[0], fields[1], fields[2], fields[3]})
	}
	return reports
}

// Check looks at the files, and returns a function that looks again after the step's command. Its result is Intact, or "STATE WHEN PATH".
func Check(files []File) (finish func() string) {
	states, times := make([]string, len(files)), make([]int64, len(files))
	var absent []string
	for i, f := range files {
		if states[i], times[i] = f.inspect(); f.Uploaded == "" && !f.IsDir {
			absent = append(absent, f.Path)
		}
	}
	finishWatch := watchAbsent(absent)
	return func() string {
		report, altered, appeared := Report{}, 0, finishWatch()
		for i, f := range files {
			state, when := states[i], Before
			switch now, modified := f.inspect(); {
			case now != Intact && now != state:
				state, when = now, During
			case state == Intact && (modified != times[i] || appeared[f.Path]): // the command may have put the file back, as git stash pop does
				state, when = Rewritten, During
			}
			if state == Intact {
				continue
			}
			if altered++; altered == 1 || report.State != Reverted && (state == Reverted || when == During && report.When == Before) {
				report = Report{State: state, When: when, Path: strings.ReplaceAll(f.Path, "\n", " ")}
			}
		}
		if altered == 0 {
			return Intact
		} else if altered > 1 {
			report.Path += " (one of " + strconv.Itoa(altered) + " altered files)"
		}
		return report.State + " " + report.When + " " + report.Path
	}
}

func (f File) inspect() (state string, modified int64) {
	sum := ""
	info, err := os.Lstat(f.Path)
	if err == nil && !info.IsDir() {
		modified = info.ModTime().UnixNano()
		sum, err = SumFile(f.Path, info.Size())
	}
	switch {
	case f.IsDir:
		return Intact, 0
	case sum == f.Uploaded:
		return Intact, modified
	case errors.Is(err, fs.ErrPermission):
		return Unreadable, modified
	case sum == "":
		return Removed, modified
	case sum == f.Committed:
		return Reverted, modified
	default:
		return Rewritten, modified
	}
}
