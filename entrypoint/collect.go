package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"millrace/internal/formats/logcipher"
	"millrace/internal/formats/podflag"
)

// A resultCollector runs in a sidecar if results are reported through logs. After the last step, it
// prints the results as JSON lines, which the controller reads from the sidecar's log.
type resultCollector struct {
	podLayout
	waitFiles        []string // the file that each step writes when it finishes
	terminationPath  string
	resultsDir       string
	resultNames      []string
	stepResults      []stepResultRef
	maxResultBytes   int64 // size limit of one result, in bytes
	artifactsEnabled bool
}

type stepResultRef struct{ container, name string }

// A resultLine is one line of the collector's output. A long value is split over consecutive lines
// with the same name, because container runtimes break lines at 16 KiB. An oversized result has
// Size but no Value.
type resultLine struct {
	Step  string `json:"step,omitempty"` // container name; empty for a task result
	Name  string `json:"name"`
	Value string `json:"value,omitempty"`
	Size  int64  `json:"size,omitempty"`
	Error string `json:"error,omitempty"` // why the result cannot be read
}

func parseCollectorFlags(args []string) (resultCollector, error) {
	var c resultCollector
	f := podflag.NewSet("results")
	f.SetOutput(io.Discard)
	c.addFlags(f)
	f.BoolVar(&c.artifactsEnabled, podflag.Artifacts, false, "also print artifacts")
	f.Func(podflag.WaitFile, "comma-separated `files` to wait for; FILE.err also ends the wait", commaListFlag(&c.waitFiles))
	f.StringVar(&c.terminationPath, podflag.TerminationPath, "/dev/termination-log", "`file` for the termination message")
	f.StringVar(&c.resultsDir, podflag.ResultsDir, "/tekton/results", "`directory` of the task's results")
	f.Func(podflag.Results, "comma-separated `names` of the task's results", commaListFlag(&c.resultNames))
	f.Func(podflag.StepResult, "a step result to print, as `step/result`; may be repeated", func(ref string) error {
		container, name, _ := strings.Cut(ref, "/")
		c.stepResults = append(c.stepResults, stepResultRef{container, name})
		return validateResultRef(ref)
	})
	f.Int64Var(&c.maxResultBytes, podflag.MaxSize, maxMessageBytes, "maximum size of one result, in `bytes`")
	if err := f.Parse(args); err != nil {
		return c, err
	}
	for _, name := range c.resultNames {
		if validateResultRef("step/"+name) != nil {
			return c, fmt.Errorf("result %q: must be a file name", name)
		}
	}
	return c, nil
}

func runCollector(args []string) int {
	signals := notifySignals()
	c, err := parseCollectorFlags(args)
	if err != nil {
		logf("%v", err)
		return exitUsage
	}
	if err := waitForFiles(c.waitFiles, c.stepsFinished, signals); err != nil {
		logf("collecting results: %v", err)
		return exitFailed
	}
	if err := c.logResults(); err != nil {
		logf("printing results: %v", err)
		return exitFailed
	}
	return 0
}

// secretsSuffix, after the name of a step's post file, names a file that says that the step's results may contain a secret.
const secretsSuffix = ".secrets"

// logResults encrypts the results if they may contain a secret. The termination message then has the key.
func (c resultCollector) logResults() error {
	if !slices.ContainsFunc(c.waitFiles, func(file string) bool { _, err := os.Lstat(file + secretsSuffix); return err == nil }) {
		return c.printResults(os.Stdout)
	}
	var plain strings.Builder
	if err := c.printResults(&plain); err != nil {
		return err
	}
	encrypted, key := logcipher.Encrypt(plain.String())
	for line := range slices.Chunk([]byte(encrypted), 4*maxChunkBytes) {
		if _, err := fmt.Printf("%s\n", line); err != nil {
			return err
		}
	}
	return overwriteFile(c.terminationPath, messageInLog+" "+key)
}

// stepsFinished reports whether every step has succeeded or failed.
func (c resultCollector) stepsFinished() (bool, error) {
	for _, file := range c.waitFiles {
		_, err := os.Stat(file)
		if errors.Is(err, fs.ErrNotExist) {
			_, err = os.Stat(file + ".err")
		}
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return false, nil
		case err != nil:
			return false, err
		}
	}
	return true, nil
}

func (c resultCollector) printResults(w io.Writer) error {
	out := json.NewEncoder(w)
	out.SetEscapeHTML(false)
	for _, name := range c.resultNames {
		if err := c.printResult(out, c.resultsDir, "", name); err != nil {
			return err
		}
	}
	for _, result := range c.stepResults {
		dir, ok := c.stepResultsDir(result.container)
		if !ok {
			continue
		}
		if err := c.printResult(out, dir, result.container, result.name); err != nil {
			return err
		}
	}
	if c.artifactsEnabled {
		return c.printArtifacts(out)
	}
	return nil
}

// maxChunkBytes limits the result bytes per output line. JSON escaping can expand each byte to six.
const maxChunkBytes = 2000

func (c resultCollector) printResult(out *json.Encoder, dir, step, name string) error {
	line, ok := c.readResult(dir, step, name)
	if !ok {
		return nil
	}
	value := line.Value
	for {
		line.Value = truncateToChunkSize(value)
		value = value[len(line.Value):]
		if err := out.Encode(line); err != nil {
			return err
		}
		if value == "" {
			return nil
		}
	}
}

// truncateToChunkSize returns up to maxChunkBytes bytes of text without splitting a character.
func truncateToChunkSize(text string) string {
	if len(text) <= maxChunkBytes {
		return text
	}
	end := maxChunkBytes
	for end > maxChunkBytes-utf8.UTFMax && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end]
}

func (c resultCollector) readResult(dir, step, name string) (resultLine, bool) {
	line := resultLine{Step: step, Name: name}
	file := filepath.Join(dir, name)
	symlinkCheckDepth := 1
	if step != "" {
		symlinkCheckDepth = 2 // also check the step's directory, which a step could replace with a symlink
	}
	content, size, err := readFileWithSize(file, symlinkCheckDepth, c.maxResultBytes)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return line, false
	case errors.Is(err, errTooLarge):
		line.Size = size
		return line, true
	case err != nil:
		line.Error = err.Error()
		return line, true
	}
	if !utf8.Valid(content) {
		logf("result %s is not UTF-8: invalid bytes are replaced with U+FFFD", name)
	}
	line.Value = string(content)
	return line, true
}
