package project

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"millrace/internal/base/collect"
)

// secretValue matches a NAME=VALUE whose name suggests a credential, or whose value is a URL with a user.
var secretValue = regexp.MustCompile(`(?i)^[^=]*(passw(or)?d|passphrase|token|(api|private|access|secret)[-_]?key|client[-_]?secret)=|https?://[^/\s]+@`)

// secretSource matches a valid value of --secret.
var secretSource = regexp.MustCompile(`^[\w.-]+/[\w.-]+=(env|file):.`)

// Redact returns the value of a flag for printing, without the part that may be a secret.
func Redact(flag, value string) string {
	if flag == "secret" && !secretSource.MatchString(value) {
		return valueForms[flag]
	} else if name, _, _ := strings.Cut(value, "="); mayBeSecret(flag, value) {
		return name + "=VALUE"
	}
	return value
}

func mayBeSecret(flag, value string) bool {
	return slices.Contains([]string{"param", "placeholder", "result"}, flag) && secretValue.MatchString(value)
}

// Save adds the flags of the command line to the file. If the user has named the run, it becomes the default, and the flags apply only to it,
// except --filename, --namespace and --context. A flag that the run already has is always changed there, because it overrides the top level.
// Save returns a warning for each flag that it leaves out.
func (f *File) Save(run string, named bool) (warnings []string, err error) {
	var forAll, others []entry
	own := cmp.Or(f.sections[run], &section{}).entries
	for _, e := range f.typed {
		switch name, _, _ := strings.Cut(e.value, "="); {
		case e.flag == "kubeconfig":
			warnings = append(warnings, "--kubeconfig is not saved; set KUBECONFIG instead")
		case slices.Contains(neverSaved, e.flag):
		case mayBeSecret(e.flag, e.value):
			warnings = append(warnings, fmt.Sprintf("--%s %s is not saved, because its value may be a secret; pass secrets with --secret", e.flag, name))
		case len(f.overlay(own, []entry{e})) <= len(own): // e overrides an entry of the run
			others = append(others, e)
		case !named, e.flag == flagFilename, e.flag == flagNamespace, e.flag == flagContext:
			forAll = append(forAll, e)
		default:
			others = append(others, e)
		}
	}
	top := f.sections[""]
	f.update(top, forAll)
	if named {
		setScalar(valueOf(top.mapping, keyRun), run)
	}
	if f.sections[run] == nil && len(others) > 0 {
		f.sections[run] = &section{mapping: valueOf(valueOf(top.mapping, keyRuns), run)}
	}
	if len(others) > 0 {
		f.update(f.sections[run], others)
	}
	if err := f.write(); err != nil {
		return nil, fmt.Errorf("--save: %w", err)
	}
	if err := f.checkTrust(slices.Concat(forAll, others), true); err != nil { // the user typed these, so they need no further approval
		warnings = append(warnings, err.Error())
	}
	return warnings, nil
}

// update merges entries into s. It reuses the existing nodes, which carry the comments.
func (f *File) update(s *section, entries []entry) {
	old := s.entries
	s.entries = f.overlay(old, entries)
	for _, e := range slices.Concat(old, entries) {
		kept := collect.Filter(s.entries, func(other entry) bool { return other.flag == e.flag })
		value := valueOf(s.mapping, e.flag)
		switch i := slices.Index(s.mapping.Content, value); {
		case len(kept) == 0:
			s.mapping.Content = slices.Delete(s.mapping.Content, i-1, i+1)
		case !f.isRepeatable(e.flag):
			setScalar(value, kept[0].value)
		default:
			if value.Kind != yaml.SequenceNode {
				value = &yaml.Node{Kind: yaml.SequenceNode}
				s.mapping.Content[i] = value
			}
			value.Content = nil
			for _, item := range kept {
				value.Content = append(value.Content, nodeFor(item, old))
			}
		}
	}
}

// nodeFor returns the node for an item of a list. A new value takes over the comments of the old value that has the same name.
func nodeFor(item entry, old []entry) *yaml.Node {
	if item.node != nil {
		return item.node
	}
	node := &yaml.Node{Kind: yaml.ScalarNode}
	name, _, _ := strings.Cut(item.value, "=")
	if i := slices.IndexFunc(old, func(e entry) bool {
		return e.flag == item.flag && e.node != nil && strings.HasPrefix(e.value+"=", name+"=")
	}); i >= 0 {
		*node = *old[i].node
	}
	setScalar(node, item.value)
	return node
}

// valueOf returns the value of a key in mapping. If the key is missing, valueOf adds it with an empty mapping.
func valueOf(mapping *yaml.Node, key string) *yaml.Node {
	for pair := range slices.Chunk(mapping.Content, 2) {
		if pair[0].Value == key {
			return pair[1]
		}
	}
	value := &yaml.Node{Kind: yaml.MappingNode}
	mapping.Style, mapping.Content = 0, append(mapping.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: key}, value)
	return value
}

func setScalar(n *yaml.Node, text string) {
	if n.Kind, n.Value, n.Tag = yaml.ScalarNode, text, "!!str"; text == "true" || text == "false" {
		n.Tag = "!!bool"
	}
}

// write replaces the file in one step, so that a failure leaves the old file intact.
func (f *File) write() error {
	content, err := yaml.Marshal(f.sections[""].mapping)
	if err != nil {
		return err
	}
	mode := os.FileMode(0o644)
	if info, err := os.Stat(f.Path()); err == nil {
		mode = info.Mode().Perm()
	}
	temporary := f.Path() + "." + rand.Text()
	defer os.Remove(temporary) //nolint:errcheck // the file is gone after a successful rename
	if err := os.WriteFile(temporary, []byte(f.head+string(content)+f.foot), mode); err != nil {
		return err
	}
	return os.Rename(temporary, f.Path())
}
