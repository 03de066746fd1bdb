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

// maxFindings limits a document's findings of each severity, because locating each takes time.
const maxFindings = 100

// A document is one YAML document or JSON value of a file.
type document struct {
	file   *file
	text   []byte
	offset int              // the number of lines before text in the file
	counts map[Severity]int // the number of findings so far
}

// split separates the documents before parsing, so that a syntax error hides no other document.
func (f *file) split(text []byte) ([]*document, error) {
	ends := jsonEnds(text)
	if ends == nil {
		ends = yamlEnds(text)
	}
	if len(ends) > maxDocuments {
		return nil, fmt.Errorf("the file has more than %d documents: split it", maxDocuments)
	}
	documents := make([]*document, len(ends))
	start, offset := 0, 0
	for i, end := range ends {
		documents[i] = &document{file: f, text: text[start:end], offset: offset, counts: map[Severity]int{}}
		start, offset = end, offset+bytes.Count(text[start:end], []byte("\n"))
	}
	return documents, nil
}

// jsonEnds returns where each value ends, or nil if text is not a stream of JSON values
// of a size that the reader accepts.
func jsonEnds(text []byte) (ends []int) {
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
	separator  = regexp.MustCompile(`^(---|%YAML)(\s|$)`)
	directives = regexp.MustCompile(`^(\s|#.*\n|%.*\n)*$`)
)

func yamlEnds(text []byte) (ends []int) {
	at := 0
	for line := range bytes.Lines(text) {
		if at > 0 && len(ends) < maxDocuments && (line[0] == '-' || line[0] == '%') && separator.Match(line) {
			ends = append(ends, at)
		}
		at += len(line)
	}
	return append(ends, at)
}

func (d *document) load(batch *yamlread.Batch, cfg Config) {
	content, err := batch.Read(d.text, d.offset)
	var value any
	if err == nil {
		err = kjson.Unmarshal(content.JSON, &value)
	}
	if err != nil {
		d.reportUnreadable(err)
		return
	}
	before := len(d.file.objects)
	d.add(value, "", cfg)
	if len(d.file.objects) == before {
		return
	}
	// These are warnings, because kubectl sends the same values and the cluster accepts them.
	for _, ignored := range content.Ignored {
		d.report(&yamlv3.Node{Line: ignored.Line, Column: ignored.Column}, Warning, "", ignored.Message)
	}
}

func (d *document) reportUnreadable(err error) {
	if !d.file.isRelevant(d.text) || len(d.text) <= yamlread.MaxBytes && directives.Match(d.text) {
		return
	}
	problem, ok := errors.AsType[*yamlread.Error](err)
	if !ok {
		problem = &yamlread.Error{Message: err.Error()}
	}
	d.report(&yamlv3.Node{Line: problem.Line, Column: problem.Column}, Error, "", problem.Message)
}

// add checks a value if it is a Tekton object, or its items if it is a List.
func (d *document) add(value any, prefix string, cfg Config) {
	fields, _ := value.(map[string]any)
	kind, _ := fields["kind"].(string)
	apiVersion, _ := fields["apiVersion"].(string)
	if items, ok := fields["items"].([]any); ok && newValue(kind) == nil || strings.HasSuffix(kind, "List") {
		for i, item := range items {
			if untyped, ok := item.(map[string]any); ok && untyped["kind"] == nil && untyped["apiVersion"] == nil {
				untyped["kind"], untyped["apiVersion"] = strings.TrimSuffix(kind, "List"), apiVersion
			}
			d.add(item, fmt.Sprintf("%sitems[%d].", prefix, i), cfg)
		}
		return
	}
	group, _, _ := strings.Cut(apiVersion, "/")
	lacksGroup := !strings.Contains(apiVersion, "/") && newValue(kind) != nil && fields["spec"] != nil
	if group == crds.Group || group == crds.GroupResolution || lacksGroup {
		o := &object{document: d, prefix: prefix, kind: kind}
		d.file.objects = append(d.file.objects, o)
		o.admit(apiVersion, fields, cfg)
	}
}

// reportField reports a finding at the position of path, up to maxFindings.
func (d *document) reportField(path string, severity Severity, field, message string) {
	if d.counts[severity]++; d.counts[severity] <= maxFindings {
		d.report(d.locate(path), severity, field, message)
	} else if d.counts[severity] == maxFindings+1 {
		d.report(d.node(), severity, "", fmt.Sprintf("the document has more than %d %ss: fix these to see the rest", maxFindings, severity))
	}
}

func (d *document) report(at *yamlv3.Node, severity Severity, field, message string) {
	d.file.findings = append(d.file.findings, Finding{d.file.name, d.offset + max(at.Line, 1), max(at.Column, 1), severity, field, message})
}
