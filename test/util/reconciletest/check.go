package reconciletest

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"millrace/test/util/transcript"
)

// checkCommand rejects mistakes in a script command, such as an unknown option. Without this check, they would be silently ignored.
func (c *Cluster) checkCommand(command transcript.Command) error {
	handler, ok := c.Commands[command.Verb]
	if !ok {
		return fmt.Errorf("unknown command %q: want one of %s", command.Verb, strings.Join(slices.Sorted(maps.Keys(c.Commands)), ", "))
	}
	if command.Input != "" && !handler.TakesInput {
		return fmt.Errorf("%s takes no input: put a line with ---- after it", command.Verb)
	}
	for line := range strings.SplitSeq(command.Input, "\n") {
		if verb, _, _ := strings.Cut(line, " "); c.Commands[verb].Run != nil && !handler.InputIsCommand {
			return fmt.Errorf("the input of %s has the command %q: put a line with ---- and a blank line before it", command.Verb, line)
		}
	}
	for _, arg := range command.Args {
		if arg.Value != "" && !slices.Contains(handler.Options, arg.Key) {
			return fmt.Errorf("%s has no option %q: want one of %q", command.Verb, arg.Key, handler.Options)
		}
	}
	for _, topic := range command.Values("show") {
		if !slices.Contains(c.Topics, topic) {
			return fmt.Errorf("unknown topic %q: want one of %q", topic, c.Topics)
		}
	}
	return nil
}

// cutUnchecked returns a command's positional arguments with the keyword "unchecked" removed, and reports whether the keyword was present.
func cutUnchecked(command transcript.Command) (words []string, unchecked bool) {
	return slices.DeleteFunc(command.Words(), func(word string) bool { return word == "unchecked" }), command.Has("unchecked")
}

// checkFields returns an error if a full or partial YAML object has an unknown field or a value of the wrong type. Field names are case-insensitive.
func checkFields(kind, document string) error {
	t, err := typeOfKind(kind)
	if err != nil {
		return err
	}
	return yaml.UnmarshalStrict([]byte(document), reflect.New(t).Interface())
}

// checkPath returns an error if type t has no field at the given path. Once the path reaches a string or a type with a custom JSON decoder, the rest
// of the path is not checked.
func checkPath(t reflect.Type, path []string) error {
	switch kind := t.Kind(); {
	case len(path) == 0, kind == reflect.String, reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()):
		return nil
	case kind == reflect.Pointer:
		return checkPath(t.Elem(), path)
	case kind == reflect.Map, kind == reflect.Slice && strings.HasPrefix(path[0], "["):
		return checkPath(t.Elem(), path[1:])
	case kind == reflect.Struct:
		for field := range t.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if name == strings.Trim(path[0], ".[]") {
				return checkPath(field.Type, path[1:])
			}
			if name == "" && field.Anonymous && checkPath(field.Type, path) == nil {
				return nil
			}
		}
	}
	return fmt.Errorf("the type %s has no field %s", t, strings.Join(path, ""))
}
