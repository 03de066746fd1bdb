// Package option binds configuration fields to text from flags, variables, files and ConfigMaps.
// Each constructor sets the field to its default. A Value is not safe for concurrent use.
package option

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Value is a configuration field that is set from text. It implements flag.Value and pflag.Value.
type Value interface {
	// Set parses text into the field. On error the field is unchanged.
	Set(text string) error
	// String returns the field in a form that Set accepts.
	String() string
	// Shown is like String, but redacts secrets.
	Shown() string
	// Type names the value's type, for help text.
	Type() string
	// FromJSON converts a decoded JSON value to text for Set. It rejects the wrong JSON type.
	FromJSON(value any) (string, error)
	// JSON returns the field as a value for encoding/json.
	JSON() any
	// Words returns the allowed values, or nil if the type is not an enumeration.
	Words() []string
}

type fieldValue[T any] struct {
	field         *T
	typeName      string
	parse         func(string) (T, error)
	format        func(T) string
	fromJSON      func(any) (string, bool)
	toJSON        func(T) any
	allowedValues []string
}

func (v fieldValue[T]) Set(text string) error {
	parsed, err := v.parse(text)
	if err == nil {
		*v.field = parsed
	}
	return err
}

func (v fieldValue[T]) String() string { return v.format(*v.field) }

func (v fieldValue[T]) Shown() string { return v.String() }

func (v fieldValue[T]) Type() string { return v.typeName }

func (v fieldValue[T]) JSON() any { return v.toJSON(*v.field) }

func (v fieldValue[T]) Words() []string { return v.allowedValues }

func (v fieldValue[T]) FromJSON(decoded any) (string, error) {
	if text, ok := v.fromJSON(decoded); ok {
		return text, nil
	}
	if v.typeName == "duration" {
		return "", fmt.Errorf("is %v: want a duration with a unit, such as 90s", decoded)
	}
	return "", fmt.Errorf("is %v: want %s%s", decoded, withIndefiniteArticle(v.typeName), v.quotingHint(decoded))
}

// quotingHint returns advice to add or remove quotes, if that would give a value the right type.
func (v fieldValue[T]) quotingHint(decoded any) string {
	switch decoded := decoded.(type) {
	case string:
		if _, err := v.parse(decoded); err == nil && (v.typeName == "integer" || v.typeName == "boolean") {
			return "; remove the quotes"
		}
	case bool, json.Number:
		if _, ok := v.fromJSON(fmt.Sprint(decoded)); ok {
			return "; put the value in quotes"
		}
	}
	return ""
}

func withIndefiniteArticle(kind string) string {
	if strings.IndexByte("aeiou", kind[0]) >= 0 {
		return "an " + kind
	}
	return "a " + kind
}

// newStringValue returns a Value that is encoded as a JSON string.
func newStringValue[T any](field *T, kind string, parse func(string) (T, error), format func(T) string, words ...string) Value {
	return fieldValue[T]{field, kind, parse, format,
		func(decoded any) (text string, ok bool) { text, ok = decoded.(string); return text, ok },
		func(t T) any { return format(t) },
		words,
	}
}

func identity(text string) string { return text }

// Text returns a Value for a string field.
func Text(field *string, defaultValue string) Value {
	*field = defaultValue
	return newStringValue(field, "string", func(text string) (string, error) { return text, nil }, identity)
}

type secretValue struct{ Value }

func (s secretValue) Shown() string {
	if s.String() == "" {
		return ""
	}
	return "(secret)"
}

func (s secretValue) JSON() any { return s.Shown() }

// FromJSON converts a JSON value to text. Its error omits the value, which is secret.
func (s secretValue) FromJSON(decoded any) (string, error) {
	text, err := s.Value.FromJSON(decoded)
	if err != nil {
		err = errors.New("has the wrong type (value redacted): want " + withIndefiniteArticle(s.Type()))
	}
	return text, err
}

// Secret binds a string that is redacted in Shown, JSON and errors.
func Secret(field *string) Value {
	return secretValue{Text(field, "")}
}

// Duration binds a duration in the format of time.ParseDuration.
func Duration(field *time.Duration, defaultValue time.Duration) Value {
	*field = defaultValue
	parse := func(text string) (time.Duration, error) {
		d, err := time.ParseDuration(text)
		if err != nil {
			return 0, errors.New("want a duration, such as 90s or 1h30m")
		}
		return d, nil
	}
	fromJSON := func(decoded any) (string, bool) {
		if decoded == json.Number("0") {
			return "0", true // 0 is the only duration that needs no unit
		}
		text, ok := decoded.(string)
		return text, ok
	}
	return fieldValue[time.Duration]{field, "duration", parse, time.Duration.String, fromJSON, func(d time.Duration) any { return d.String() }, nil}
}

// Choice returns a Value that accepts only the given words. The first word is the default.
func Choice[T ~string](field *T, words ...T) Value {
	*field = words[0]
	names := make([]string, len(words))
	for i, word := range words {
		names[i] = string(word)
	}
	parse := func(text string) (T, error) {
		if !slices.Contains(names, text) {
			return "", fmt.Errorf("want one of %s", strings.Join(names, ", "))
		}
		return T(text), nil
	}
	return newStringValue(field, "word", parse, func(t T) string { return string(t) }, names...)
}

// Of returns a Value with custom parse and format functions. It is a string in JSON.
func Of[T any](field *T, defaultValue T, kind string, parse func(string) (T, error), format func(T) string) Value {
	*field = defaultValue
	return newStringValue(field, kind, parse, format)
}

// Number binds an integer between minimum and maximum, inclusive.
func Number(field *int, defaultValue, minimum, maximum int) Value {
	*field = defaultValue
	parse := func(text string) (int, error) {
		n, err := strconv.Atoi(text)
		if err != nil || n < minimum || n > maximum {
			return 0, fmt.Errorf("want an integer from %d to %d", minimum, maximum)
		}
		return n, nil
	}
	return fieldValue[int]{field, "integer", parse, strconv.Itoa,
		func(decoded any) (string, bool) { n, ok := decoded.(json.Number); return n.String(), ok },
		func(n int) any { return n },
		nil,
	}
}

// Boolean binds a bool in the format of strconv.ParseBool.
func Boolean(field *bool, defaultValue bool) Value {
	*field = defaultValue
	parse := func(text string) (bool, error) {
		b, err := strconv.ParseBool(text)
		if err != nil {
			return false, errors.New("want true or false")
		}
		return b, nil
	}
	return fieldValue[bool]{field, "boolean", parse, strconv.FormatBool,
		func(decoded any) (string, bool) { b, ok := decoded.(bool); return strconv.FormatBool(b), ok },
		func(b bool) any { return b },
		[]string{"true", "false"},
	}
}

// OptionalBoolean is like Boolean, for a setting whose default is neither true nor false. The empty text stands for that default.
func OptionalBoolean(field **bool) Value {
	*field = nil
	parse := func(text string) (b *bool, err error) {
		if text != "" {
			b = new(bool)
			err = Boolean(b, false).Set(text)
		}
		return b, err
	}
	format := func(b *bool) string {
		if b == nil {
			return ""
		}
		return strconv.FormatBool(*b)
	}
	return fieldValue[*bool]{field, "boolean", parse, format,
		func(decoded any) (string, bool) { b, ok := decoded.(bool); return strconv.FormatBool(b), ok },
		func(b *bool) any { return b },
		[]string{"true", "false"},
	}
}

// List binds a comma-separated list, and drops empty elements.
func List(field *[]string, defaultValue ...string) Value {
	*field = defaultValue
	parse := func(text string) (words []string, _ error) {
		for word := range strings.SplitSeq(text, ",") {
			if word = strings.TrimSpace(word); word != "" {
				words = append(words, word)
			}
		}
		return words, nil
	}
	return fieldValue[[]string]{field, "list of strings", parse, func(words []string) string { return strings.Join(words, ",") },
		joinJSONList, func(words []string) any { return append([]string{}, words...) },
		nil,
	}
}

func joinJSONList(decoded any) (string, bool) {
	items, ok := decoded.([]any)
	words := make([]string, len(items))
	for i, item := range items {
		word, isString := item.(string)
		if !isString || strings.Contains(word, ",") {
			return "", false
		}
		words[i] = word
	}
	return strings.Join(words, ","), ok
}
