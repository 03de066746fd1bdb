package yamlread

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"

	"go.yaml.in/yaml/v3"
)

const (
	nullTag   = "!!null"
	boolTag   = "!!bool"
	intTag    = "!!int"
	floatTag  = "!!float"
	stringTag = "!!str"
	binaryTag = "!!binary"
	mergeTag  = "!!merge"
)

// yaml11Booleans lists YAML 1.1's boolean spellings. The parser implements YAML 1.2, which has
// fewer.
var yaml11Booleans = map[string]bool{ //nolint:gochecknoglobals // a constant table
	"true": true, "True": true, "TRUE": true, "false": false, "False": false, "FALSE": false,
	"yes": true, "Yes": true, "YES": true, "no": false, "No": false, "NO": false,
	"on": true, "On": true, "ON": true, "off": false, "Off": false, "OFF": false,
	"y": true, "Y": true, "n": false, "N": false,
}

// convertScalar returns nil, a boolean, a number or a string.
func (c *converter) convertScalar(n *yaml.Node) (any, error) {
	if value, ok := yaml11Booleans[n.Value]; ok && (n.Style == 0 || n.Tag == boolTag) {
		c.checkSpelling(n, value)
		return value, nil
	}
	switch n.Tag {
	case nullTag, boolTag, intTag, floatTag, binaryTag:
		var value any
		if n.Decode(&value) != nil {
			return nil, c.errorAt(n, "the value does not match its !! tag: remove the tag")
		}
		if f, ok := value.(float64); ok && (math.IsInf(f, 0) || math.IsNaN(f)) {
			return nil, c.errorAt(n, "the number is not finite: put the value in quotes")
		}
		c.checkSpelling(n, value)
		return value, nil
	default:
		return n.Value, nil
	}
}

// maxRespelt limits the length of Document.Respelt, because YAML aliases can repeat one value many times.
const maxRespelt = 1000

// checkSpelling records a warning if a number or boolean is spelled differently in JSON than in the YAML source.
func (c *converter) checkSpelling(n *yaml.Node, value any) {
	switch v := value.(type) {
	case nil, string:
		return
	case uint64: // Kubernetes decodes a number beyond int64 as a float
		value = float64(v)
	}
	if text, err := json.Marshal(value); err == nil && string(text) != n.Value && len(c.respelt) < maxRespelt {
		c.respelt = append(c.respelt, c.errorAt(n, fmt.Sprintf("%.63s is read as %q: put it in quotes", n.Value, text)))
	}
}

// asString converts a scalar to a string, the way kubectl converts a non-string map key.
func (c *converter) asString(n *yaml.Node, value any) string {
	var text string
	switch value := value.(type) {
	case string:
		return value
	case float64:
		text = strconv.FormatFloat(value, 'g', -1, 32)
	default:
		text = fmt.Sprint(value)
	}
	if c.lenient && text != n.Value {
		c.addWarning(n, "YAML converts an unquoted value to another type: put it in quotes", func() string {
			return fmt.Sprintf("%.63s is read as %q: put it in quotes", n.Value, text)
		})
	}
	return text
}
