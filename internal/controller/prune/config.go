package prune

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/internal/base/yamlread"
)

// The values of enforcedConfigLevel.
const (
	levelGlobal    = "global"
	levelNamespace = "namespace"
	levelResource  = "resource"
)

// A limitName is the name of a TTL or history limit.
type limitName string

const (
	ttlAfterFinished       limitName = "ttlSecondsAfterFinished"
	successfulHistoryLimit limitName = "successfulHistoryLimit"
	failedHistoryLimit     limitName = "failedHistoryLimit"
	historyLimit           limitName = "historyLimit"
	podTTLAfterFinished    limitName = "podTTLSecondsAfterFinished"
)

// The highest TTL and history limit that a namespace may set, if the global policy has none.
const (
	maxTTLSeconds   = 30 * 24 * 60 * 60
	maxHistoryLimit = 100
)

type limits struct {
	Level      string `json:"enforcedConfigLevel"`
	TTL        *int32 `json:"ttlSecondsAfterFinished"`
	Successful *int32 `json:"successfulHistoryLimit"`
	Failed     *int32 `json:"failedHistoryLimit"`
	History    *int32 `json:"historyLimit"`
	PodTTL     *int32 `json:"podTTLSecondsAfterFinished"` // Tekton's pruner lacks this field
}

type globalSpec struct {
	limits

	Namespaces map[string]*namespaceSpec `json:"namespaces"`

	// WaitForResults overrides the detection of Tekton Results. Tekton's pruner lacks this field.
	WaitForResults *bool `json:"waitForResults"`
}

type namespaceSpec struct {
	limits

	PipelineRuns []runGroup `json:"pipelineRuns"`
	TaskRuns     []runGroup `json:"taskRuns"`
}

type runGroup struct {
	limits

	Name     string        `json:"name"`
	Selector []runSelector `json:"selector"`
}

type runSelector struct {
	MatchLabels      map[string]string `json:"matchLabels"`
	MatchAnnotations map[string]string `json:"matchAnnotations"`
}

func (l *limits) valueOf(s limitName) *int32 {
	switch s {
	case ttlAfterFinished:
		return l.TTL
	case podTTLAfterFinished:
		return l.PodTTL
	case successfulHistoryLimit:
		return l.Successful
	case failedHistoryLimit:
		return l.Failed
	default:
		return l.History
	}
}

// effectiveName returns the name of the field that supplies a limit. If l does not set the
// successful or failed history limit, the general historyLimit applies instead.
func (l *limits) effectiveName(s limitName) limitName {
	if s != ttlAfterFinished && s != podTTLAfterFinished && l.valueOf(s) == nil {
		return historyLimit
	}
	return s
}

// withoutInherited returns l's TTL, successful and failed limits, except those equal to parent's.
func (l *limits) withoutInherited(parent *limits) *limits {
	own := func(s limitName) *int32 {
		if a, b := l.valueOf(s), parent.valueOf(s); a != nil && b != nil && *a == *b {
			return nil
		}
		return l.valueOf(s)
	}
	return &limits{TTL: own(ttlAfterFinished), Successful: own(successfulHistoryLimit), Failed: own(failedHistoryLimit)}
}

func (l *limits) maxForNamespaces(s limitName) int32 {
	if n := l.valueOf(l.effectiveName(s)); n != nil {
		return *n
	}
	if s == ttlAfterFinished || s == podTTLAfterFinished {
		return maxTTLSeconds
	}
	return maxHistoryLimit
}

// validate rejects an unknown level and negative limits. If global is not nil, it also rejects
// limits that exceed the global ones.
func (l *limits) validate(path string, global *limits) error {
	if !slices.Contains([]string{"", levelGlobal, levelNamespace, levelResource}, l.Level) {
		return fmt.Errorf("%s.enforcedConfigLevel: %q is not a level: use global, namespace or resource", path, l.Level)
	}
	for _, s := range []limitName{ttlAfterFinished, successfulHistoryLimit, failedHistoryLimit, historyLimit, podTTLAfterFinished} {
		written := l.effectiveName(s)
		switch n := l.valueOf(written); {
		case n == nil:
		case *n < 0:
			return fmt.Errorf("%s.%s: %d is negative: use 0 or more, or remove the field", path, written, *n)
		case global != nil && *n > global.maxForNamespaces(s):
			return fmt.Errorf("%s.%s: %d exceeds the cluster's limit of %d: lower the value, or raise the limit in %s",
				path, written, *n, global.maxForNamespaces(s), globalConfigKey)
		}
	}
	return nil
}

func (n *namespaceSpec) validate(path string, global *limits) error {
	return cmp.Or(n.limits.validate(path, global),
		validateGroups(path+".pipelineRuns", n.PipelineRuns, global), validateGroups(path+".taskRuns", n.TaskRuns, global))
}

// validateGroups validates each group of runs. The history limits of all groups with a selector
// must not add up to more than the global limit.
func validateGroups(path string, groups []runGroup, global *limits) error {
	sums := map[limitName]int64{}
	for i, g := range groups {
		at := fmt.Sprintf("%s[%d]", path, i)
		if g.Name == "" && len(g.Selector) == 0 {
			return fmt.Errorf("%s: the group matches no run: specify name or selector", at)
		}
		if g.Name != "" && slices.ContainsFunc(groups[:i], func(earlier runGroup) bool { return earlier.Name == g.Name }) {
			return fmt.Errorf("%s.name: an earlier group is also named %q: merge them", at, g.Name)
		}
		if err := cmp.Or(g.validate(at, global), g.validateNameAndSelector(at)); err != nil {
			return err
		}
		for _, s := range []limitName{successfulHistoryLimit, failedHistoryLimit, historyLimit} {
			if n := g.valueOf(g.effectiveName(s)); n != nil && len(g.Selector) > 0 {
				sums[s] += int64(*n)
			}
			if sums[s] > int64(global.maxForNamespaces(s)) {
				return fmt.Errorf("%s.%s: the limits of all selectors add up to %d, over the cluster's limit of %d: lower them",
					at, g.effectiveName(s), sums[s], global.maxForNamespaces(s))
			}
		}
	}
	return nil
}

// validateNameAndSelector rejects a name or selector that can match no run, such as a wildcard.
func (g *runGroup) validateNameAndSelector(path string) error {
	if len(content.IsLabelValue(g.Name)) > 0 {
		return fmt.Errorf("%s.name: %.100q matches no run: use the exact name of a Pipeline or Task", path, g.Name)
	}
	for i, s := range g.Selector {
		for _, key := range slices.Sorted(maps.Keys(s.MatchLabels)) {
			if len(content.IsLabelKey(key))+len(content.IsLabelValue(s.MatchLabels[key])) > 0 {
				return fmt.Errorf("%s.selector[%d].matchLabels: %.100q: %.100q matches no run: use a valid label", path, i, key, s.MatchLabels[key])
			}
		}
		for _, key := range slices.Sorted(maps.Keys(s.MatchAnnotations)) {
			if len(content.IsLabelKey(strings.ToLower(key))) > 0 {
				return fmt.Errorf("%s.selector[%d].matchAnnotations: %.100q matches no run: use a valid annotation name", path, i, key)
			}
		}
	}
	return nil
}

// checkYAMLValues rejects two mistakes that the decoder accepts: a key without a value, and a
// number with a leading zero, which YAML reads as octal. n is the value of the key parent.field.
func checkYAMLValues(n *yaml.Node, parent, field string) error {
	if n.Alias != nil {
		n = n.Alias
	}
	// A list or a namespace entry may be null, which means empty.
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
			err = checkYAMLValues(child, field, fmt.Sprintf("%s[%d]", field, i))
		} else if i%2 == 1 {
			err = checkYAMLValues(child, field, n.Content[i-1].Value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// decodePolicy decodes the YAML under a ConfigMap key. Unlike Tekton's pruner, it rejects input
// that would be partly ignored, because the ignored part might protect runs from deletion.
func decodePolicy(data map[string]string, key string, into any) error {
	text, ok := data[key]
	if !ok {
		return fmt.Errorf("the key %s is missing: put the policy under it", key)
	}
	warnings, err := yamlread.DecodeLenient([]byte(text), into)
	if len(warnings) > 0 {
		err = warnings[0]
		if place, _, ok := strings.Cut(err.Error(), "waitForResults: unknown field"); ok { // the usual advice, to remove it, would lose runs
			err = fmt.Errorf("%swaitForResults applies to all namespaces: move it to the top level of %s", place, globalConfigKey)
		}
	}
	if err == nil {
		var root *yaml.Node
		if root, err = yamlread.Tree([]byte(text)); err == nil && root != nil {
			err = checkYAMLValues(root, "", "")
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	return nil
}

func parseGlobalSpec(data map[string]string) (*globalSpec, error) {
	spec := &globalSpec{}
	if err := decodePolicy(data, globalConfigKey, spec); err != nil {
		return nil, err
	}
	if err := spec.validate(globalConfigKey, nil); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(spec.Namespaces)) {
		n, path := cmp.Or(spec.Namespaces[name], &namespaceSpec{}), globalConfigKey+".namespaces."+name
		spec.Namespaces[name] = n
		if len(validation.IsDNS1123Label(name)) > 0 {
			return nil, fmt.Errorf("%s.namespaces: %.100q is not a valid namespace name: use the exact name, in lower case", globalConfigKey, name)
		}
		if slices.ContainsFunc(slices.Concat(n.PipelineRuns, n.TaskRuns), func(g runGroup) bool { return len(g.Selector) > 0 }) {
			return nil, fmt.Errorf("%s: selector is not supported here: move it to the namespace's ConfigMap %s", path, namespaceConfigMap)
		}
		if err := n.validate(path, &spec.limits); err != nil {
			return nil, err
		}
	}
	return spec, nil
}

func parseNamespaceSpec(data map[string]string, global *limits) (*namespaceSpec, error) {
	spec := &namespaceSpec{}
	if err := decodePolicy(data, namespaceConfigKey, spec); err != nil {
		return nil, err
	}
	if err := spec.validate(namespaceConfigKey, global); err != nil {
		return nil, err
	}
	return spec, nil
}
