package main

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"syscall"

	"millrace/test/util/benchreport"
)

// A result holds all measurements of one benchmark workload on one cluster configuration.
type result struct {
	Cluster  string              `json:"cluster"`
	Workload string              `json:"workload"`
	Cores    int                 `json:"cores"`
	Samples  map[string][]sample `json:"samples"` // keyed by the compared setup, such as bare pods or Tekton
	// Tekton is the version of Tekton, if it was measured.
	Tekton string `json:"tekton,omitempty"`
}

// save merges new results into the given JSON file, and regenerates the results tables in the given Markdown file.
func save(path, page string, measured []result) error {
	// Take a file lock, because benchmarks for two Kubernetes versions may save their results at the same time.
	lock, err := os.Open(page)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	all, err := readResults(path)
	if err != nil {
		return err
	}
	for _, r := range measured {
		all = append(slices.DeleteFunc(all, func(old result) bool { return old.Cluster == r.Cluster && old.Workload == r.Workload }), r)
	}
	slices.SortFunc(all, func(a, b result) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Workload, b.Workload))
	})
	if err := benchreport.WriteJSON(path, all); err != nil {
		return err
	}
	return benchreport.UpdatePage(page, func(page []byte) ([]byte, error) { return withTables(page, all) })
}

func readResults(path string) (all []result, err error) {
	raw, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(raw, &all)
	}
	return all, err
}

const (
	beginTables = "<!-- the tables: written by `make bench-pipeline`, do not edit -->"
	endTables   = "<!-- end of the tables of bench-pipeline -->"
)

func withTables(page []byte, all []result) ([]byte, error) {
	return benchreport.ReplaceSection(page, beginTables, endTables, func(string) string { return "\n\n" + markdown(all) })
}
