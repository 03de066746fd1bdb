package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
)

// An Unidentified is a document that seems to be meant for Tekton, but whose kind is not clear. It may hold a run.
type Unidentified struct {
	File, Name string // Name is a guess
	Problem    string // starts with the position
}

var (
	// tektonHeader matches a top-level line that marks a document as Tekton's, even if the document is not valid YAML.
	tektonHeader = regexp.MustCompile(`(?im)^[{ ]?"?(apiVersion"?\s*:\s*["']?tekton\.dev/|kind"?\s*:\s*["']?(Pipeline|Task)Run\b)`)
	topLevelKind = regexp.MustCompile(`(?m)^kind:`)
	listKind     = regexp.MustCompile(`kind"?:\s*["']?\w*List\b`)
	// formerKind matches the kinds that were once in the group tekton.dev.
	formerKind = regexp.MustCompile(`^(ClusterTask|PipelineResource|Condition|Run|EventListener|TriggerTemplate|(Cluster)?TriggerBinding)$`)
)

// noteUnidentified records d if it is an Unidentified. objects holds what load has found in d.
func (d *document) noteUnidentified(objects []*Object) {
	var problem string
	isTekton := tektonHeader.Match(d.text)
	i := slices.IndexFunc(objects, func(o *Object) bool {
		hasUnknownKind := NewTypedObject(o.Kind) == nil && !formerKind.MatchString(o.Kind)
		isMeantForTekton := isTekton || !o.unparsed
		return hasUnknownKind && o.templated == nil && isMeantForTekton
	})
	switch {
	case isTekton && len(topLevelKind.FindAll(d.text, 2)) > 1:
		problem = "the document has more than one kind; put a line with --- between the objects"
	case i >= 0 && objects[i].Kind == "":
		problem = "the document has no kind; add one, such as kind: PipelineRun"
	case i >= 0:
		kinds := []string{crds.KindPipelineRun, crds.KindTaskRun, crds.KindPipeline, crds.KindTask, crds.KindStepAction}
		problem = fmt.Sprintf("%q is not a Tekton kind; %s", objects[i].Kind, suggest(objects[i].Kind, kinds, "check its spelling"))
	case isTekton && len(objects) == 0 && !listKind.Match(d.text):
		problem = "the document is not a Tekton object; check its apiVersion, kind and YAML syntax"
	default:
		return
	}
	d.file.unidentified = append(d.file.unidentified, Unidentified{File: d.file.name, Name: guessName(d.text), Problem: d.String() + ": " + problem})
}

// guessName returns the name in a document that may not be valid YAML, or else its generateName without the trailing hyphen.
func guessName(text []byte) string {
	if name := metadataName.FindSubmatch(text); name != nil {
		return strings.TrimRight(string(name[1]), "-")
	}
	return ""
}
