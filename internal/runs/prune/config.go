package prune

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/internal/yamlread"
)

// The values of enforcedConfigLevel.
const (
	levelGlobal    = "global"
	levelNamespace = "namespace"
	levelResource  = "resource"
)

// A setting is one of the limits that can delete a run.
type setting string

const (
	ttl               setting = "ttlSecondsAfterFinished"
	successfulHistory setting = "successfulHistoryLimit"
	failedHistory     setting = "failedHistoryLimit"
	anyHistory        setting = "historyLimit"
)

// The ceilings for a namespace where the global policy has no value.
const (
	maxTTL     = 30 * 24 * 60 * 60
	maxHistory = 100
)

type limits struct {
	Level      string `json:"enforcedConfigLevel"`
	TTL        *int32 `json:"ttlSecondsAfterFinished"`
	Successful *int32 `json:"successfulHistoryLimit"`
	Failed     *int32 `json:"failedHistoryLimit"`
	History    *int32 `json:"historyLimit"`
}

type globalSpec struct {
	limits

	Namespaces map[string]*namespaceSpec `json:"namespaces"`
}

type namespaceSpec struct {
	limits

	PipelineRuns []group `json:"pipelineRuns"`
	TaskRuns     []group `json:"taskRuns"`
}

type group struct {
	limits

	Name     string     `json:"name"`
	Selector []selector `json:"selector"`
}

type selector struct {
	MatchLabels      map[string]string `json:"matchLabels"`
	MatchAnnotations map[string]string `json:"matchAnnotations"`
}

// field returns a setting as written, or nil.
func (l *limits) field(s setting) *int32 {
	switch s {
	case ttl:
		return l.TTL
	case successfulHistory:
		return l.Successful
	case failedHistory:
		return l.Failed
	default:
		return l.History
	}
}

// effective returns the setting that provides the value of s: s itself or historyLimit.
func (l *limits) effective(s setting) setting {
	if s != ttl && l.field(s) == nil {
		return anyHistory
	}
	return s
}

// without returns the annotation limits of l that differ from those of other.
func (l *limits) without(other *limits) *limits {
	own := func(s setting) *int32 {
		if a, b := l.field(s), other.field(s); a != nil && b != nil && *a == *b {
			return nil
		}
		return l.field(s)
	}
	return &limits{TTL: own(ttl), Successful: own(successfulHistory), Failed: own(failedHistory)}
}

func (l *limits) ceiling(s setting) int32 {
	if n := l.field(l.effective(s)); n != nil {
		return *n
	}
	if s == ttl {
		return maxTTL
	}
	return maxHistory
}

// validate checks the values, and their ceilings unless global is nil.
func (l *limits) validate(path string, global *limits) error {
	if !slices.Contains([]string{"", levelGlobal, levelNamespace, levelResource}, l.Level) {
		return fmt.Errorf("%s.enforcedConfigLevel: %q is not a level: use global, namespace or resource", path, l.Level)
	}
	for _, s := range []setting{ttl, successfulHistory, failedHistory, anyHistory} {
		written := l.effective(s)
		switch n := l.field(written); {
		case n == nil:
		case *n < 0:
			return fmt.Errorf("%s.%s: %d is negative: use 0 or more, or remove the field", path, written, *n)
		case global != nil && *n > global.ceiling(s):
			return fmt.Errorf("%s.%s: %d exceeds the cluster's limit of %d: lower it, or raise it in %s", path, written, *n, global.ceiling(s), globalKey)
		}
	}
	return nil
}

func (n *namespaceSpec) validate(path string, global *limits) error {
	return cmp.Or(n.limits.validate(path, global),
		validateGroups(path+".pipelineRuns", n.PipelineRuns, global), validateGroups(path+".taskRuns", n.TaskRuns, global))
}

// validateGroups applies the ceilings to each group, and to the sum of the selectors' history limits.
func validateGroups(path string, groups []group, global *limits) error {
	sums := map[setting]int64{}
	for i, g := range groups {
		at := fmt.Sprintf("%s[%d]", path, i)
		if g.Name == "" && len(g.Selector) == 0 {
			return fmt.Errorf("%s: the group matches no run: specify name or selector", at)
		}
		if g.Name != "" && slices.ContainsFunc(groups[:i], func(earlier group) bool { return earlier.Name == g.Name }) {
			return fmt.Errorf("%s.name: an earlier group is also named %q: merge them", at, g.Name)
		}
		if err := cmp.Or(g.validate(at, global), g.validateMatch(at)); err != nil {
			return err
		}
		for _, s := range []setting{successfulHistory, failedHistory, anyHistory} {
			if n := g.field(g.effective(s)); n != nil && len(g.Selector) > 0 {
				sums[s] += int64(*n)
			}
			if sums[s] > int64(global.ceiling(s)) {
				return fmt.Errorf("%s.%s: the selectors add up to %d, over the cluster's limit of %d: lower them", at, g.effective(s), sums[s], global.ceiling(s))
			}
		}
	}
	return nil
}

// validateMatch rejects a name or selector that no run can have, such as a pattern.
func (g *group) validateMatch(path string) error {
	if len(validation.IsValidLabelValue(g.Name)) > 0 {
		return fmt.Errorf("%s.name: %.100q matches no run: use the exact name of a Pipeline or Task", path, g.Name)
	}
	for i, s := range g.Selector {
		for _, key := range slices.Sorted(maps.Keys(s.MatchLabels)) {
			if len(validation.IsQualifiedName(key))+len(validation.IsValidLabelValue(s.MatchLabels[key])) > 0 {
				return fmt.Errorf("%s.selector[%d].matchLabels: %.100q: %.100q matches no run: use a valid label", path, i, key, s.MatchLabels[key])
			}
		}
		for _, key := range slices.Sorted(maps.Keys(s.MatchAnnotations)) {
			if len(validation.IsQualifiedName(strings.ToLower(key))) > 0 {
				return fmt.Errorf("%s.selector[%d].matchAnnotations: %.100q matches no run: use a valid annotation name", path, i, key)
			}
		}
	}
	return nil
}

// checkValues rejects what decodes without an error but not as its author meant: a missing
// value, and a number that YAML reads as octal. n is the value of field, a key in parent.
func checkValues(n *yaml.Node, parent, field string) error {
	if n.Alias != nil {
		n = n.Alias
	}
	// An empty list or namespace entry is the same as [] or {}.
	collection := strings.EqualFold(parent, "namespaces") ||
		slices.Contains([]string{"", "namespaces", "pipelineruns", "taskruns", "selector"}, strings.ToLower(field))
	digits := strings.TrimLeft(n.Value, "+-")
	switch {
	case n.Tag == "!!null" && !collection, n.Value == "" && strings.EqualFold(field, "enforcedConfigLevel"):
		return fmt.Errorf("line %d: %s has no value: specify one, or remove it", n.Line, field)
	case n.Tag == "!!int" && len(digits) > 1 && digits[0] == '0' && digits[1] <= '9':
		return fmt.Errorf("line %d: %s: %s is read as an octal number: remove the leading zero", n.Line, field, n.Value)
	}
	for i, child := range n.Content {
		var err error
		if n.Kind == yaml.SequenceNode {
			err = checkValues(child, field, fmt.Sprintf("%s[%d]", field, i))
		} else if i%2 == 1 {
			err = checkValues(child, field, n.Content[i-1].Value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// decode accepts what Tekton's pruner accepts, unless a part of the text would be lost or
// changed: a dropped exception would delete what it was meant to keep.
func decode(data map[string]string, key string, into any) error {
	text, ok := data[key]
	if !ok {
		return fmt.Errorf("the key %s is missing: put the policy under it", key)
	}
	warnings, err := yamlread.DecodeLenient([]byte(text), into)
	if len(warnings) > 0 {
		err = warnings[0]
	}
	if err == nil {
		var root *yaml.Node
		if root, err = yamlread.Tree([]byte(text)); err == nil && root != nil {
			err = checkValues(root, "", "")
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	return nil
}

func parseGlobal(data map[string]string) (*globalSpec, error) {
	spec := &globalSpec{}
	if err := decode(data, globalKey, spec); err != nil {
		return nil, err
	}
	if err := spec.validate(globalKey, nil); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(spec.Namespaces)) {
		n, path := cmp.Or(spec.Namespaces[name], &namespaceSpec{}), globalKey+".namespaces."+name
		spec.Namespaces[name] = n
		if len(validation.IsDNS1123Label(name)) > 0 {
			return nil, fmt.Errorf("%s.namespaces: %.100q is not a valid namespace name: use the exact name, in lower case", globalKey, name)
		}
		if slices.ContainsFunc(slices.Concat(n.PipelineRuns, n.TaskRuns), func(g group) bool { return len(g.Selector) > 0 }) {
			return nil, fmt.Errorf("%s: selector is not supported here: move it to the namespace's ConfigMap %s", path, namespaceConfigMap)
		}
		if err := n.validate(path, &spec.limits); err != nil {
			return nil, err
		}
	}
	return spec, nil
}

func parseNamespace(data map[string]string, global *limits) (*namespaceSpec, error) {
	spec := &namespaceSpec{}
	if err := decode(data, namespaceKey, spec); err != nil {
		return nil, err
	}
	if err := spec.validate(namespaceKey, global); err != nil {
		return nil, err
	}
	return spec, nil
}
