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
)

// A Cache is one NAME=DIRECTORY in the annotation millrace.dev/cache.
type Cache struct {
	Name, Dir string
	Tasks     []string // the pipeline tasks that get it; nil means all
}

// AppliesTo reports whether a pipeline task gets the cache.
func (c Cache) AppliesTo(task string) bool { return c.Tasks == nil || slices.Contains(c.Tasks, task) }

var (
	comment  = regexp.MustCompile(`(^|\s)#.*`)
	name     = regexp.MustCompile(`^[a-z0-9]([a-z0-9._-]{0,38}[a-z0-9])?$`)
	taskList = regexp.MustCompile(`^([^=]*):\s+(.*=.*)`)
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

// Parse reads lines of the form "[TASK, ...:] NAME=DIRECTORY, ...". It returns the valid entries even with an error, which names the others.
func Parse(text string) (caches []Cache, _ error) {
	if len(text) > 4096 {
		return nil, errors.New("use at most 4096 bytes")
	}
	invalid := map[string][]string{} // by advice, which would not fit in a pod's annotation if each entry repeated it
	for line := range strings.Lines(comment.ReplaceAllString(text, "$1")) {
		var tasks []string
		if match := taskList.FindStringSubmatch(line); match != nil {
			tasks, line = append(tasks, strings.Fields(strings.ReplaceAll(match[1], ",", " "))...), match[2]
		}
		for entry := range strings.SplitSeq(line, ",") {
			if entry = strings.TrimSpace(entry); entry == "" {
				continue
			}
			if c, err := parseEntry(entry, tasks); err != nil {
				invalid[err.Error()] = append(invalid[err.Error()], strconv.Quote(entry))
			} else {
				caches = append(caches, c)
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
	return caches, errors.New(strings.Join(problems, "; "))
}

func parseEntry(entry string, tasks []string) (Cache, error) {
	left, right, found := strings.Cut(entry, "=")
	c := Cache{strings.TrimSpace(left), strings.TrimSpace(right), tasks}
	if !found || !name.MatchString(param.ReplaceAllString(c.Name, "x")) || strings.Contains(c.Dir, "=") {
		return c, errors.New("use NAME=DIRECTORY with a short name in lower case, such as go-mod=/go/pkg/mod, separated by commas or lines")
	}
	return c, CheckDir(variable.ReplaceAllString(c.Dir, "/x"))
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
