package transcript

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// separator is the line between a command (with its input) and the command's expected output.
const separator = "----"

// checkLayout returns an error if a "----" line or a blank line is missing. Without this check, the parser would read the
// next command as input or output of the previous one.
func checkLayout(text string) error {
	var command int // the line number of the current command, or 0 between commands
	var inOutput bool
	for i, line := range strings.Split(text+"\n", "\n") {
		trimmed := strings.TrimSpace(line)
		switch {
		case command == 0:
			if trimmed != "" && !strings.HasPrefix(trimmed, "#") {
				command = i + 1
			}
		case trimmed == "" && !inOutput:
			return fmt.Errorf("%d: the command needs a line %s before the next blank line", command, separator)
		case trimmed == "":
			command, inOutput = 0, false
		case inOutput && strings.HasPrefix(trimmed, "---"):
			return fmt.Errorf("%d: the command's output has a line %s: put a blank line before the next command", command, trimmed)
		case strings.TrimSuffix(line, "\r") == separator:
			inOutput = true
		}
	}
	return nil
}

// checkNoStrays returns an error if a transcript under testdata does not match the glob pattern, because that transcript would never run.
func checkNoStrays(dir fs.FS, pattern string) error {
	err := fs.WalkDir(dir, "testdata", func(name string, entry fs.DirEntry, err error) error {
		if matches, _ := path.Match(pattern, name); err != nil || matches || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(dir, name)
		if path.Ext(name) == ".txt" || slices.Contains(strings.Split(string(text), "\n"), separator) {
			return fmt.Errorf("%s looks like a transcript, but would never run: rename it to match %s", name, pattern)
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
