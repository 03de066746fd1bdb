package reconciletest

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	yaml "go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/util/transcript"
)

func (c *Cluster) doGet(command transcript.Command) error {
	t, err := typeOfKind(command.Word(0))
	if err != nil {
		return err
	}
	words, unchecked := cutUnchecked(command)
	firstPath := slices.IndexFunc(words, func(word string) bool { return strings.HasPrefix(word, ".") })
	if firstPath < 0 {
		firstPath = len(words)
	}
	names, paths := words[1:firstPath], words[firstPath:]
	for _, path := range paths {
		if err := checkPath(t, pathSegment.FindAllString(path, -1)); err != nil && !unchecked {
			return err
		}
	}
	oneName := len(names) == 1
	if len(names) == 0 {
		if names = c.Names(t.Name()); len(names) == 0 {
			c.Printf("there is no %s", command.Word(0))
		}
	}
	for _, name := range names {
		raw := c.Object(t.Name(), name)
		switch {
		case raw == nil:
			c.Printf("%s does not exist", name)
		case len(paths) == 0:
			c.Printf("%s %s", name, DescribeCondition(raw))
		default:
			if err := c.printFields(raw, paths, oneName); err != nil {
				return err
			}
		}
	}
	return nil
}

// printFields prints the object's value at each path, one per line. The argument oneName means that the command names
// a single object, so the lines omit the object's name.
func (c *Cluster) printFields(raw []byte, paths []string, oneName bool) error {
	object := decode(raw)
	for _, path := range paths {
		value, err := OneLine(lookup(object.Object, pathSegment.FindAllString(path, -1)))
		if err != nil {
			return err
		}
		var label []string
		if !oneName {
			label = append(label, object.GetName())
		}
		if len(paths) > 1 {
			label = append(label, path)
		}
		if len(label) > 0 {
			value = strings.Join(label, " ") + ": " + value
		}
		c.Printf("%s", value)
	}
	return nil
}

// pathSegment matches ".field" or "[key]".
var pathSegment = regexp.MustCompile(`\.[^.\[]+|\[[^\]]+\]`)

// lookup returns the part of a JSON value at a path, or nil if there is none.
func lookup(value any, path []string) any {
	if len(path) == 0 {
		return value
	}
	key := strings.Trim(path[0], ".[]")
	switch value := value.(type) {
	case map[string]any:
		return lookup(value[key], path[1:])
	case []any:
		return lookupInList(value, key, path[1:])
	case string:
		var nested any
		if json.Unmarshal([]byte(value), &nested) == nil {
			return lookup(nested, path)
		}
	}
	return nil
}

func lookupInList(list []any, key string, rest []string) any {
	if key == "*" {
		all := make([]any, len(list))
		for i, item := range list {
			all[i] = lookup(item, rest)
		}
		return all
	}
	for i, item := range list {
		if strconv.Itoa(i) == key || lookup(item, []string{".name"}) == key {
			return lookup(item, rest)
		}
	}
	return nil
}

// OneLine formats a value as YAML in flow style, or as "not set" if it is nil.
func OneLine(value any) (string, error) {
	if value == nil {
		return "not set", nil
	}
	var node yaml.Node
	if err := node.Encode(value); err != nil {
		return "", err
	}
	node.Style |= yaml.FlowStyle
	text, err := yaml.Marshal(&node)
	return strings.TrimSpace(string(text)), err
}

const (
	noCondition = "exists"
	unfinished  = "is unfinished"
)

// DescribeCondition describes an object's Succeeded condition, as in "has failed (Cancelled): the message".
func DescribeCondition(raw []byte) string {
	var object struct {
		Status struct {
			Conditions crds.Conditions `json:"conditions"`
		} `json:"status"`
	}
	if err := json.Unmarshal(raw, &object); err != nil {
		return "has invalid conditions: " + err.Error()
	}
	condition, ok := object.Status.Conditions.Get(crds.ConditionSucceeded)
	if !ok {
		return noCondition
	}
	state := unfinished
	switch condition.Status {
	case corev1.ConditionTrue:
		state = "has succeeded"
	case corev1.ConditionFalse:
		state = "has failed"
	}
	return strings.TrimSuffix(state+" ("+condition.Reason+"): "+condition.Message, ": ")
}
