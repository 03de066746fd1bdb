package lint

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
	"millrace/internal/yamlread"
)

// maxFindings limits the findings per document and severity, because computing positions is slow.
const maxFindings = 100

// A document is one YAML document or JSON value of a file.
type document struct {
	file          *file
	text          []byte
	lineOffset    int              // the number of lines before text in the file
	findingCounts map[Severity]int // the number of findings so far
}

// splitDocuments splits text without parsing it, so that a syntax error affects only one document.
func (f *file) splitDocuments(text []byte) ([]*document, error) {
	ends := jsonEndOffsets(text)
	if ends == nil {
		ends = yamlEndOffsets(text)
	}
	if len(ends) > maxDocuments {
		return nil, fmt.Errorf("the file has more than %d documents: split it", maxDocuments)
	}
	documents := make([]*document, len(ends))
	start, offset := 0, 0
	for i, end := range ends {
		documents[i] = &document{file: f, text: text[start:end], lineOffset: offset, findingCounts: map[Severity]int{}}
		start, offset = end, offset+bytes.Count(text[start:end], []byte("\n"))
	}
	return documents, nil
}

// jsonEndOffsets returns the end offset of each JSON value in text. It returns nil if text is not a
// stream of JSON values, or if a value exceeds yamlread.MaxBytes.
func jsonEndOffsets(text []byte) (ends []int) {
	limited := &io.LimitedReader{R: bytes.NewReader(text)}
	for decoder := json.NewDecoder(limited); len(ends) <= maxDocuments; {
		limited.N = yamlread.MaxBytes
		if err := decoder.Decode(new(json.RawMessage)); errors.Is(err, io.EOF) && limited.N > 0 {
			break
		} else if err != nil {
			return nil
		}
		ends = append(ends, int(decoder.InputOffset()))
	}
	return ends
}

var (
	documentSeparator         = regexp.MustCompile(`^(---|%YAML)(\s|$)`)
	onlyDirectivesAndComments = regexp.MustCompile(`^(\s|#.*\n|%.*\n)*$`)
)

func yamlEndOffsets(text []byte) (ends []int) {
	at := 0
	for line := range bytes.Lines(text) {
		if at > 0 && len(ends) < maxDocuments && (line[0] == '-' || line[0] == '%') && documentSeparator.Match(line) {
			ends = append(ends, at)
		}
		at += len(line)
	}
	return append(ends, at)
}

func (d *document) load(batch *yamlread.Batch, cfg Config) {
	content, err := batch.Read(d.text, d.lineOffset)
	var value any
	if err == nil {
		err = kjson.Unmarshal(content.JSON, &value)
	}
	if err != nil {
		d.reportParseError(err)
		return
	}
	before := len(d.file.objects)
	d.addObjects(value, "", cfg)
	if len(d.file.objects) == before {
		return
	}
	// Duplicate keys are only warnings, because kubectl also keeps the last value.
	for _, ignored := range content.Ignored {
		d.addFinding(&yamlv3.Node{Line: ignored.Line, Column: ignored.Column}, Warning, "", ignored.Message)
	}
}

func (d *document) reportParseError(err error) {
	if !d.file.shouldReportParseError(d.text) || len(d.text) <= yamlread.MaxBytes && onlyDirectivesAndComments.Match(d.text) {
		return
	}
	problem, ok := errors.AsType[*yamlread.Error](err)
	if !ok {
		problem = &yamlread.Error{Message: err.Error()}
	}
	d.addFinding(&yamlv3.Node{Line: problem.Line, Column: problem.Column}, Error, "", problem.Message)
}

// addObjects validates and records value if it is a Tekton object, or its items if it is a List.
func (d *document) addObjects(value any, pathPrefix string, cfg Config) {
	fields, _ := value.(map[string]any)
	kind, _ := fields["kind"].(string)
	apiVersion, _ := fields["apiVersion"].(string)
	if items, ok := fields["items"].([]any); ok && newTypedObject(kind) == nil || strings.HasSuffix(kind, "List") {
		for i, item := range items {
			if untyped, ok := item.(map[string]any); ok && untyped["kind"] == nil && untyped["apiVersion"] == nil {
				untyped["kind"], untyped["apiVersion"] = strings.TrimSuffix(kind, "List"), apiVersion
			}
			d.addObjects(item, fmt.Sprintf("%sitems[%d].", pathPrefix, i), cfg)
		}
		return
	}
	group, _, _ := strings.Cut(apiVersion, "/")
	lacksGroup := !strings.Contains(apiVersion, "/") && newTypedObject(kind) != nil && fields["spec"] != nil
	if group == crds.Group || group == crds.GroupResolution || lacksGroup {
		o := &Object{document: d, pathPrefix: pathPrefix, Kind: kind}
		d.file.objects = append(d.file.objects, o)
		o.admit(apiVersion, fields, cfg)
	}
}

func (d *document) addFindingAtPath(path string, severity Severity, displayedField, message string) {
	if d.findingCounts[severity]++; d.findingCounts[severity] <= maxFindings {
		d.addFinding(d.locate(path), severity, displayedField, message)
	} else if d.findingCounts[severity] == maxFindings+1 {
		d.addFinding(d.syntaxTree(), severity, "", fmt.Sprintf("the document has more than %d %ss: fix these to see the rest", maxFindings, severity))
	}
}

func (d *document) addFinding(at *yamlv3.Node, severity Severity, field, message string) {
	d.file.findings = append(d.file.findings, Finding{d.file.name, d.lineOffset + max(at.Line, 1), max(at.Column, 1), severity, field, message})
}
