package lint

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"millrace/crds"
)

// A document is one YAML document or JSON value of a file.
type document struct {
	file   *file
	text   []byte
	offset int          // lines before text
	root   *yamlv3.Node // parsed on first use
}

// split separates the documents before parsing, so that a syntax error hides no other document.
func (f *file) split(text []byte) []*document {
	ends := jsonEnds(text)
	if ends == nil {
		ends = yamlEnds(text)
	}
	documents := make([]*document, len(ends))
	start, offset := 0, 0
	for i, end := range ends {
		documents[i] = &document{file: f, text: text[start:end], offset: offset}
		start, offset = end, offset+bytes.Count(text[start:end], []byte("\n"))
	}
	return documents
}

// jsonEnds returns where each value ends, or nil if text is not a stream of JSON values.
func jsonEnds(text []byte) (ends []int) {
	for decoder := json.NewDecoder(bytes.NewReader(text)); ; {
		if err := decoder.Decode(new(json.RawMessage)); errors.Is(err, io.EOF) {
			return ends
		} else if err != nil {
			return nil
		}
		ends = append(ends, int(decoder.InputOffset()))
	}
}

var (
	separator   = regexp.MustCompile(`^---(\s|$)`)
	directives  = regexp.MustCompile(`^(\s|#.*\n|%.*\n)*$`)
	syntaxError = regexp.MustCompile(`(?s)^(?:yaml: )?(?:line (\d+): )?(.*)`)
)

func yamlEnds(text []byte) (ends []int) {
	at := 0
	for line := range bytes.Lines(text) {
		if separator.Match(line) {
			ends = append(ends, at)
		}
		at += len(line)
	}
	return append(ends, at)
}

func (d *document) load(cfg Config) {
	raw, duplicates := d.text, false
	var err error
	if !json.Valid(raw) {
		if raw, err = yaml.YAMLToJSONStrict(d.text); err != nil {
			raw, err = yaml.YAMLToJSON(d.text)
			duplicates = true
		}
	}
	var value any
	if err == nil {
		err = kjson.Unmarshal(raw, &value)
	}
	if err != nil {
		d.reportSyntax(err)
		return
	}
	before := len(d.file.objects)
	d.add(value, "", cfg)
	if duplicates && len(d.file.objects) > before {
		d.reportDuplicates(d.node())
	}
}

// reportSyntax ignores unrelated files in a directory, such as Helm templates.
func (d *document) reportSyntax(err error) {
	if directives.Match(d.text) || !d.file.explicit && !bytes.Contains(d.text, []byte(crds.Group+"/v")) {
		return
	}
	parts := syntaxError.FindStringSubmatch(err.Error())
	line, _ := strconv.Atoi(parts[1])
	message := parts[2]
	if before, _, found := bytes.Cut(d.text, []byte("{{")); found && strings.Contains(message, "map key") {
		line = 1 + bytes.Count(before, []byte("\n"))
		message = "a {{ placeholder }} is not quoted: put it in quotes, or render the template first"
	}
	d.report(&yamlv3.Node{Line: line}, Error, "", "invalid YAML: "+message)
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

func (d *document) report(at *yamlv3.Node, severity Severity, field, message string) {
	d.file.findings = append(d.file.findings, Finding{d.file.name, d.offset + max(at.Line, 1), max(at.Column, 1), severity, field, message})
}
