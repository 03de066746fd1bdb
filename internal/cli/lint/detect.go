package lint

import (
	"bytes"
	"io"
	"regexp"
	"strings"

	"millrace/crds"
	"millrace/internal/api/fields"
)

var tektonKindPattern = regexp.MustCompile(`kind["']?\s*:\s*["']?(Task|Pipeline|StepAction|CustomRun|ResolutionRequest|VerificationPolicy)`)

// SeeWorkflowGuide ends a message about a workflow of GitHub Actions.
const SeeWorkflowGuide = "see docs/guides/github-actions.md in Millrace's manual"

var workflowPattern = regexp.MustCompile(`(?ms)^jobs:.*^\s+(runs-on|uses):`)

// isWorkflow reports whether text is a workflow of GitHub Actions.
func isWorkflow(text []byte) bool {
	return bytes.Contains(text, []byte("jobs:")) && workflowPattern.Match(text)
}

// mayBeTekton reports whether text is worth parsing. Either the group or the kind is enough, so that
// a typo in one of them does not hide an object.
func mayBeTekton(text []byte) bool {
	return bytes.Contains(text, []byte(crds.Group)) || tektonKindPattern.Match(text)
}

// streamMayBeTekton is mayBeTekton for a file that is too large to keep in memory.
func streamMayBeTekton(r io.Reader) bool {
	const overlap = 256 // a match can span two chunks
	chunk := make([]byte, overlap+1<<20)
	for {
		n, err := io.ReadFull(r, chunk[overlap:])
		if found := mayBeTekton(chunk[:overlap+n]); found || err != nil {
			return found
		}
		copy(chunk, chunk[n:])
	}
}

// resemblesTektonGroup reports whether group is probably meant to be Tekton's. Other projects also
// have kinds named Task and Pipeline.
func resemblesTektonGroup(group string) bool {
	first, _, _ := strings.Cut(group, ".")
	isRelated := group == triggersGroup || group+"/" == crds.KeyPrefix
	isMisspelt := fields.Resembles(group, crds.Group) || fields.Resembles(first, "tekton")
	return isRelated || isMisspelt
}
