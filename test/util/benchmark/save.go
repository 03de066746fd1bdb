package benchmark

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// A Section is the part of a Markdown page that a benchmark writes, between two marker comments.
type Section struct {
	Variant string // the NAME in "make bench WHAT=NAME" that runs this benchmark
	// Render returns the section's new text, given all stored results and the section's current text.
	Render func(stored Results, current string) string
}

// Markers returns the HTML comments that mark the start and end of the section in the Markdown page.
func (s Section) Markers() (begin, end string) {
	return "<!-- written by `make bench WHAT=" + s.Variant + "`, do not edit -->\n\n", "<!-- end of the " + s.Variant + " results -->"
}

// Save merges results into o.ResultsFile, and updates the section in o.Page if that is set. It does nothing without o.ResultsFile.
//
// New results for a Workload replace all stored results of that Workload, even for a Side that was not measured again. A ratio between two Sides
// therefore never mixes old and new measurements.
func (o Options) Save(measured Results, section Section) error {
	if o.ResultsFile == "" || len(measured) == 0 {
		return nil
	}
	// Lock the directory, because benchmarks on two Kubernetes versions may save their results at the same time.
	lock, err := os.Open(filepath.Dir(o.ResultsFile))
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	stored, err := Load(o.ResultsFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// Drop the entries that the new results replace. Also drop entries without samples, which are in an incompatible format.
	stored = slices.DeleteFunc(stored, func(old Result) bool {
		return len(old.Samples) == 0 || slices.ContainsFunc(measured, func(r Result) bool { return r.Cluster == old.Cluster && r.Workload == old.Workload })
	})
	stored = append(stored, measured...)
	raw, err := json.MarshalIndent(stored, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(o.ResultsFile, append(raw, '\n'), 0o644); err != nil || o.Page == "" {
		return err
	}
	_, updated, err := section.apply(o.Page, stored)
	if err != nil {
		return err
	}
	return os.WriteFile(o.Page, []byte(updated), 0o644)
}

// Load reads the results that [Options.Save] stored.
func Load(path string) (stored Results, err error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(raw, &stored); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return stored, nil
}

// Check returns an error if the section's text does not match the results in resultsFile. The argument page is the Markdown file's path.
func (s Section) Check(page, resultsFile string) error {
	stored, err := Load(resultsFile)
	if err != nil {
		return err
	}
	current, updated, err := s.apply(page, stored)
	if err == nil && current != updated {
		return fmt.Errorf("%s differs from %s; make bench WHAT=%s WRITE=1 writes both. Want:\n%s", page, resultsFile, s.Variant, s.Render(stored, ""))
	}
	return err
}

// apply reads a page, and returns its text before and after rendering the section.
func (s Section) apply(page string, stored Results) (current, updated string, err error) {
	raw, err := os.ReadFile(page)
	if err != nil {
		return "", "", err
	}
	begin, end := s.Markers()
	before, rest, hasBegin := strings.Cut(string(raw), begin)
	inside, after, hasEnd := strings.Cut(rest, end)
	if !hasBegin || !hasEnd {
		return "", "", fmt.Errorf("%s lacks the marker %q or %q", page, begin, end)
	}
	return string(raw), before + begin + s.Render(stored, inside) + end + after, nil
}
