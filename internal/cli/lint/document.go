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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
	"millrace/internal/base/yamlread"
)

// A document is one YAML document or JSON value of a file.
type document struct {
	file          *file
	text          []byte
	lineOffset    int               // the number of lines that precede this document in the file
	placeholders  map[string]string // maps a token to NAME; maskPlaceholders replaces each {{ NAME }} in the document with such a token
	problems      []problem
	problemCounts map[Severity]int
}

// String returns the file's name, and the first line of the document if others precede it.
func (d *document) String() string {
	if d.lineOffset == 0 {
		return d.file.name
	}
	return fmt.Sprintf("%s:%d", d.file.name, d.lineOffset+1)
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
		documents[i] = &document{file: f, text: text[start:end], lineOffset: offset, problemCounts: map[Severity]int{}}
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
		mayEndDocument := at > 0 && (line[0] == '-' || line[0] == '%') // spares most lines the regular expression
		if mayEndDocument && len(ends) < maxDocuments && documentSeparator.Match(line) {
			ends = append(ends, at)
		}
		at += len(line)
	}
	return append(ends, at)
}

func (d *document) load(batch *yamlread.Batch, cfg Config) {
	if !d.file.namedByUser && !mayBeTekton(d.text) {
		return
	}
	d.maskPlaceholders(cfg.IsPlaceholder)
	content, err := batch.Read(d.text, d.lineOffset)
	var value any
	if err == nil {
		err = kjson.Unmarshal(content.JSON, &value)
	}
	if err != nil {
		d.reportParseError(err, cfg)
		return
	}
	before := len(d.file.objects)
	value = d.fillPlaceholders(value, cfg.PlaceholderValues)
	d.addObjects(value, "", nil, cfg)
	if len(d.file.objects) == before {
		return
	}
	d.file.documents = append(d.file.documents, d)
	d.checkText(d.file.objects[before], content)
	for _, respelt := range content.Respelt {
		for _, o := range d.file.objects[before:] {
			if field, ok := strings.CutPrefix(respelt.Field, o.pathPrefix); ok && paramValuePath.MatchString(field) {
				o.report(ruleUnquotedValue, Warning, field, respelt.Message)
			}
		}
	}
}

// paramValuePath matches the field paths of param values and defaults. There, an unquoted number or boolean is converted to a string.
// In other string fields, it is an error.
var paramValuePath = regexp.MustCompile(`^spec\.(.*\.)?params\[\d+\]\.(default|value)\b`)

func (d *document) reportParseError(err error, cfg Config) {
	if !d.file.shouldReportParseError(d.text) || len(d.text) <= yamlread.MaxBytes && onlyDirectivesAndComments.Match(d.text) {
		return
	}
	located, ok := errors.AsType[*yamlread.Error](err)
	if !ok {
		located = &yamlread.Error{Message: err.Error()}
	}
	var o *Object
	if kind := kindLine.FindSubmatch(d.text); cfg.KeepUnparsed && kind != nil {
		o = &Object{document: d, Kind: string(kind[1]), Name: guessName(d.text), unparsed: true, passedParams: map[string]bool{}}
		d.file.objects = append(d.file.objects, o)
	}
	d.addFinding(o, &yamlv3.Node{Line: located.Line, Column: located.Column}, Finding{Rule: ruleSyntax, Severity: Error, Message: located.Message})
}

// These patterns find the kind and name in a document that cannot be parsed.
var (
	kindLine     = regexp.MustCompile(`(?m)(?:^|[{,]\s*)"?kind"?:\s*["']?(\w+)`)
	metadataName = regexp.MustCompile(`(?s)metadata"?:.*?[\s{,"](?:name|generateName)"?:\s*["']?([\w.-]*)`)
)

// addObjects validates and records value if it is a Tekton object, or the objects in it if it is a
// List or has Triggers' resource templates. in is the enclosing template, or nil.
func (d *document) addObjects(value any, pathPrefix string, in *triggerTemplate, cfg Config) {
	fields, _ := value.(map[string]any)
	kind, _ := fields["kind"].(string)
	apiVersion, _ := fields["apiVersion"].(string)
	if items, ok := fields["items"].([]any); ok && NewTypedObject(kind) == nil || strings.HasSuffix(kind, "List") {
		for i, item := range items {
			if untyped, ok := item.(map[string]any); ok && untyped["kind"] == nil && untyped["apiVersion"] == nil {
				untyped["kind"], untyped["apiVersion"] = strings.TrimSuffix(kind, "List"), apiVersion
			}
			d.addObjects(item, fmt.Sprintf("%sitems[%d].", pathPrefix, i), in, cfg)
		}
		return
	}
	group, _, _ := strings.Cut(apiVersion, "/")
	isTektonKind := NewTypedObject(kind) != nil
	lacksGroup := isTektonKind && !strings.Contains(apiVersion, "/") && fields["spec"] != nil
	isConfigData := (kind == "ConfigMap" || kind == "Secret") && apiVersion == "v1"
	switch {
	case group == crds.Group, group == crds.GroupResolution, lacksGroup, isTektonKind && resemblesTektonGroup(group):
		o := &Object{document: d, pathPrefix: pathPrefix, Kind: kind, passedParams: map[string]bool{}}
		d.file.objects = append(d.file.objects, o)
		if in != nil {
			in.render(o, fields)
		}
		dropPlaceholderTimeouts(fields)
		o.admit(apiVersion, fields, cfg)
	case isConfigData && in == nil:
		d.file.configData = append(d.file.configData, unstructured.Unstructured{Object: fields})
	case group == triggersGroup && in == nil:
		d.addResourceTemplates(fields, pathPrefix, cfg)
	}
}
