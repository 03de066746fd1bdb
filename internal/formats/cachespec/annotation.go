package cachespec

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/formats/buildtools"
)

// A Cache is one NAME=DIRECTORY in the annotation millrace.dev/cache, or one directory of a tool that the annotation names.
type Cache struct {
	Name, Dir string
	Tasks     []string // the pipeline tasks that get it; nil means all
	Tool      string   // set if Millrace has chosen the directory, which CheckDir would reject
}

// Entry returns the cache as the annotation has it.
func (c Cache) Entry() string { return cmp.Or(c.Tool, c.Name+"="+c.Dir) }

// AppliesTo reports whether a pipeline task gets the cache.
func (c Cache) AppliesTo(task string) bool { return c.Tasks == nil || slices.Contains(c.Tasks, task) }

var (
	comment  = regexp.MustCompile(`(^|\s)#.*`)
	name     = regexp.MustCompile(`^[a-z0-9]([a-z0-9._-]{0,38}[a-z0-9])?$`)
	taskList = regexp.MustCompile(`^([^=]*):\s+(\S.*)`)
	toolName = regexp.MustCompile(`^[^=/${}]+$`)
	param    = regexp.MustCompile(`\$\(params\.([\w.-]+)\)`)
	nonWord  = regexp.MustCompile(`[^a-z0-9]+`)
	variable = regexp.MustCompile(`\$\((params\.[\w.-]+|workspaces\.[\w.-]+\.path)\)`)
)

// Params returns the names of the params in the cache's name and directory.
func (c Cache) Params() (names []string) {
	for _, match := range param.FindAllStringSubmatch(c.Name+"="+c.Dir, -1) {
		names = append(names, match[1])
	}
	return names
}

// NameFor returns the cache's name for a task that is passed these params. Each value of a param in the name or the directory
// has its own cache, so that the combinations of a matrix do not get each other's files.
func (c Cache) NameFor(params map[string]string) string {
	parts := []string{c.Name}
	for _, reference := range param.FindAllString(c.Dir, -1) {
		if !strings.Contains(c.Name, reference) {
			parts = append(parts, reference)
		}
	}
	text := param.ReplaceAllStringFunc(strings.Join(parts, "-"), func(reference string) string {
		return cmp.Or(params[param.FindStringSubmatch(reference)[1]], "default")
	})
	if name.MatchString(text) {
		return text
	}
	return strings.TrimLeft(fmt.Sprintf("%.30s-%.4x", nonWord.ReplaceAllString(text, "-"), sha256.Sum256([]byte(text))), "-")
}

// An UnknownToolError is the error of Parse if an entry can only have been meant as a tool's name.
type UnknownToolError struct{ error }

// Parse reads lines of the form "[TASK, ...:] ENTRY, ...", where an entry is a tool's name or NAME=DIRECTORY. It returns the
// valid entries even with an error, which names the others.
func Parse(text string) (caches []Cache, _ error) {
	if len(text) > 4096 {
		return nil, errors.New("use at most 4096 bytes")
	}
	invalid := map[string][]string{} // by advice, which would not fit in a pod's annotation if each entry repeated it
	unknownTool := false
	for line := range strings.Lines(comment.ReplaceAllString(text, "$1")) {
		var tasks []string
		if match := taskList.FindStringSubmatch(line); match != nil {
			tasks, line = append(tasks, strings.Fields(strings.ReplaceAll(match[1], ",", " "))...), match[2]
		}
		for entry := range strings.SplitSeq(line, ",") {
			if entry = strings.TrimSpace(entry); entry == "" {
				continue
			}
			if parsed, err := parseEntry(entry, tasks); err != nil {
				invalid[err.Error()] = append(invalid[err.Error()], strconv.Quote(entry))
				unknownTool = unknownTool || toolName.MatchString(entry)
			} else {
				caches = append(caches, parsed...)
			}
		}
	}
	if len(invalid) == 0 {
		return caches, nil
	}
	var problems []string
	for _, advice := range slices.Sorted(maps.Keys(invalid)) {
		problems = append(problems, strings.Join(invalid[advice], ", ")+": "+advice)
	}
	err := errors.New(strings.Join(problems, "; "))
	if unknownTool {
		err = UnknownToolError{err}
	}
	return caches, err
}

func parseEntry(entry string, tasks []string) (caches []Cache, _ error) {
	if tool, known := buildtools.Find(entry); known {
		for _, c := range tool.Caches {
			caches = append(caches, Cache{Name: c.Name, Dir: path.Join(buildtools.Root, c.Name), Tasks: tasks, Tool: tool.Name})
		}
		return caches, nil
	} else if toolName.MatchString(entry) {
		return nil, fmt.Errorf(`unknown tool; use one of %s, or NAME=DIRECTORY, as in "go, npm" or "build: go"`, buildtools.Names())
	}
	left, right, found := strings.Cut(entry, "=")
	c := Cache{Name: strings.TrimSpace(left), Dir: strings.TrimSpace(right), Tasks: tasks}
	if !found || !name.MatchString(param.ReplaceAllString(c.Name, "x")) || strings.Contains(c.Dir, "=") {
		return nil, errors.New("use NAME=DIRECTORY with a short name in lower case, such as go-mod=/go/pkg/mod, separated by commas or lines")
	}
	return []Cache{c}, CheckDir(variable.ReplaceAllString(c.Dir, "/x"))
}

// CheckDir returns an error if a directory, without variables, cannot be a cache.
func CheckDir(dir string) error {
	switch dir = path.Clean(dir); {
	case !path.IsAbs(dir) || strings.Contains(dir, "$"):
		return errors.New("use an absolute path, and only a $(workspaces.NAME.path) or $(params.NAME) that the Task declares and has a value for; " +
			"to skip other tasks, start the line with task names")
	case dir == "/", dir == "/workspace", Within(dir, "/proc"), Within(dir, "/dev"), Within(dir, "/sys"),
		Within(dir, "/tekton") && !strings.HasPrefix(dir, "/tekton/home/"):
		return errors.New("this directory is reserved; name the one that your tool writes to")
	}
	return nil
}

// Within reports whether a clean path is dir or below it.
func Within(file, dir string) bool {
	return strings.HasPrefix(file+"/", strings.TrimSuffix(dir, "/")+"/")
}
