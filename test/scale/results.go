package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"

	"millrace/test/util/benchreport"
)

// A result holds the measurements of one scenario.
type result struct {
	Part    string  `json:"part"`
	Title   string  `json:"title"`
	Cores   int     `json:"cores"` // the machine's CPU count
	Took    float64 `json:"took"`  // the scenario's duration in seconds
	Numbers numbers `json:"numbers"`
}

// report prints the results table. Depending on the command-line flags, it also updates the results file and the documentation page.
func report(w io.Writer, o options, measured []result) error {
	_, _ = fmt.Fprint(w, cells(measured, rows()))
	if o.results == "" {
		return nil
	}
	known, err := readResults(o.results)
	if err != nil {
		return err
	}
	all := publishable(merge(known, measured))
	if err := benchreport.WriteJSON(o.results, all); err != nil {
		return err
	}
	if o.page == "" {
		return nil
	}
	return benchreport.UpdatePage(o.page, func(page []byte) ([]byte, error) { return withTable(page, all) })
}

// merge returns the results in scenario order. New measurements replace old ones of the same scenario.
func merge(old, measured []result) (all []result) {
	for _, p := range parts(0) {
		is := func(r result) bool { return r.Part == p.name }
		for _, from := range [][]result{measured, old} {
			if i := slices.IndexFunc(from, is); i >= 0 {
				all = append(all, from[i])
				break
			}
		}
	}
	return all
}

func readResults(path string) (all []result, err error) {
	raw, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(raw, &all); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

const (
	beginTable = "<!-- the table: written by `make bench-scale`, do not edit -->"
	endTable   = "<!-- end of the table of bench-scale -->"
)

// withTable regenerates the results table in a Markdown page, and returns the updated page.
func withTable(page []byte, all []result) ([]byte, error) {
	return benchreport.ReplaceSection(page, beginTable, endTable, func(string) string {
		if len(all) == 0 {
			return "\n"
		}
		took := 0.0
		for _, r := range all {
			took += r.Took
		}
		return fmt.Sprintf("\n\nMeasured on %d cores, in %.0f minutes.\n\n%s\n",
			all[0].Cores, math.Ceil(took/60), pageTable(withOneRate(all)).Markdown())
	})
}

// withOneRate removes the throughput from all results except the small TaskRun batch and its bare-pod baseline,
// so that the documentation shows a single throughput figure for Millrace.
func withOneRate(all []result) []result {
	all = slices.Clone(all)
	for i, r := range all {
		if !(part{name: r.Part}).alternates() {
			all[i].Numbers = maps.Clone(r.Numbers)
			delete(all[i].Numbers, "rate")
		}
	}
	return all
}
