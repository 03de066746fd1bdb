package tektonnames

import (
	"fmt"
	"slices"
	"strings"
)

// A Finding is a name of Tekton's that Millrace neither implements nor rejects by name.
type Finding struct {
	Name    string // such as "key feature-flags coschedule"
	Problem string
}

// Unmatched checks a list of names against Millrace. crdFolder has Millrace's CRDs.
func Unmatched(lines []string, crdFolder string) ([]Finding, error) {
	api, err := newAPIChecker(lines, crdFolder)
	if err != nil {
		return nil, err
	}
	var findings []Finding
	for _, line := range lines {
		switch words := strings.Fields(line); {
		case len(words) < 2 || len(words) < 3 && words[0] == "version" || len(words) < 4 && words[0] == "default":
			return nil, fmt.Errorf("the line %q is incomplete", line)
		case words[0] == "release", words[0] == "fields":
		case words[0] == "version":
			findings = append(findings, api.checkVersion(words[1], words[2])...)
		case words[0] == "configmap":
			findings = append(findings, checkConfigMap(words[1], words[2:])...)
		case words[0] == "default":
			findings = append(findings, checkDefault(words[1], words[2], strings.Join(words[3:], " "))...)
		case words[0] == "provenance" && words[1] == "default":
			findings = append(findings, checkDefaultProvenance(words[2:])...)
		case words[0] == "provenance" && words[1] == "all":
			findings = append(findings, checkProvenanceNames(words[2:], allFlagsOn(lines))...)
		default:
			return nil, fmt.Errorf("the line %q has an unknown form", line)
		}
	}
	slices.SortStableFunc(findings, func(a, b Finding) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(findings, func(a, b Finding) bool { return a.Name == b.Name }), nil
}
