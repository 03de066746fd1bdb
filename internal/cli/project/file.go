package project

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"millrace/internal/base/collect"
	"millrace/internal/base/utf8text"
	"millrace/internal/base/yamlread"
)

// FileName is the file in the project's root that holds saved flags. Each key is the long name of a flag, except keyRun and keyRuns.
const FileName = ".millrace.yaml"

const (
	keyRun        = "run"  // the run to start if the command names none
	keyRuns       = "runs" // maps the name of a run to flags for that run only
	flagFilename  = "filename"
	flagNamespace = "namespace"
	flagContext   = "context"
)

//nolint:gochecknoglobals // constant tables
var (
	// neverSaved lists the flags that apply to one command or one machine.
	neverSaved = []string{"kubeconfig", "dry-run", "output", "failed", "detach", "save", "trust", "help"}
	// replacedWhole lists the repeatable flags that replace the saved values. The others are merged with them by name.
	replacedWhole = []string{flagFilename, "only", "clone-task", "task"}
	// excludes maps a flag to the saved flags that it cannot be combined with, and therefore overrides. Each --result belongs to one selection of tasks.
	excludes = map[string][]string{
		"only": {"skip", "result"}, "skip": {"only"}, "dry-run": {"watch"}, "debug": {"watch", "task"}, "watch": {"debug"}, "task": {"debug"},
		"failed": {"only"}, "detach": {"out", "debug", "watch", "task"}, "output": {"watch"},
	}
	// valueForms shows the form of a key's value in error messages.
	valueForms = map[string]string{ //nolint:gosec // these are not credentials
		"param": "NAME=VALUE", "placeholder": "NAME=VALUE", "result": "TASK.NAME=VALUE", "workspace": "NAME=SOURCE", "out": "WORKSPACE:PATH=DIR",
		"secret": "NAME/KEY=env:VARIABLE", "skip": "TASK", "only": "TASK", "task": "TASK", "clone-task": "TASK", "cache": "DIR", flagFilename: "PATH",
		"from-hub": "TASK", flagNamespace: "NAME", flagContext: "NAME", keyRun: "NAME",
	}
)

// A File holds the flags that are saved in a project, and those on the command line.
type File struct {
	// Run is the name of the run to start if the command names none.
	Run string

	project    *Project
	flags      *pflag.FlagSet
	head, foot string              // the comments before and after the content
	sections   map[string]*section // by the name of a run; "" is for all runs
	typed      []entry             // the command line, with paths relative to the root
}

type section struct {
	key, mapping *yaml.Node
	entries      []entry
}

// An entry is one value of a flag.
type entry struct {
	flag, value string
	node        *yaml.Node // nil if the value is from the command line
}

func (e entry) String() string { return "--" + e.flag + "=" + e.value }

// Open reads the project's file, which need not exist. flags must hold only what the command line has set.
func (p *Project) Open(flags *pflag.FlagSet) (*File, error) {
	top := &section{mapping: &yaml.Node{Kind: yaml.MappingNode}}
	f := &File{project: p, flags: flags, sections: map[string]*section{"": top}, head: "# Flags for millrace run. Paths are relative to this file.\n"}
	flags.Visit(func(flag *pflag.Flag) {
		for _, value := range ValuesOf(flag) {
			f.typed = append(f.typed, entry{flag: flag.Name, value: mapPath(flag.Name, value, p.fromCurrent)})
		}
	})
	switch info, err := os.Lstat(f.Path()); {
	case errors.Is(err, fs.ErrNotExist):
		return f, nil
	case err == nil && !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is a symlink or another special file; replace it with a regular file", f.Path())
	}
	text, err := os.ReadFile(f.Path())
	if err != nil {
		return nil, err
	}
	parts := outerComments.FindSubmatch(utf8text.WithLF(utf8text.Decode(text)))
	f.head, f.foot = string(parts[1]), string(parts[3])
	if len(bytes.TrimSpace(parts[2])) == 0 {
		return f, nil
	}
	text = append(bytes.Repeat([]byte("\n"), bytes.Count(parts[1], []byte("\n"))), parts[2]...) // keep the line numbers
	if _, err = yamlread.ToJSON(text); err == nil {                                             // unlike Tree, it rejects repeated keys and a second document
		top.mapping, err = yamlread.Tree(text)
	}
	if located, ok := errors.AsType[*yamlread.Error](err); ok {
		return nil, f.errorAt(&yaml.Node{Line: max(located.Line, 1), Column: max(located.Column, 1)}, "%s", located.Message)
	}
	return f, f.readSection(top)
}

// outerComments splits a file into the comments at its start, its content, and the comments at its end. A syntax tree would lose some of those.
var outerComments = regexp.MustCompile(`^((?:[ \t]*(?:#.*|---\s*?)?\n)*)((?s:.*?))((?m:^(?:#.*)?\n?)*)$`)

// ValuesOf returns each value of a repeatable flag, or the only value of another.
func ValuesOf(flag *pflag.Flag) []string {
	if list, ok := flag.Value.(pflag.SliceValue); ok {
		return slices.Clone(list.GetSlice())
	}
	return []string{flag.Value.String()}
}

func (f *File) isRepeatable(flag string) bool {
	_, ok := f.flags.Lookup(flag).Value.(pflag.SliceValue)
	return ok
}

// Path returns the file's path, relative to the current directory.
func (f *File) Path() string { return f.project.relative(filepath.Join(f.project.root, FileName)) }

func (f *File) errorAt(n *yaml.Node, format string, args ...any) error {
	return fmt.Errorf("%s:%d:%d: %s", f.Path(), n.Line, n.Column, fmt.Sprintf(format, args...))
}

// eachKey calls visit for each key of a mapping. It rejects another kind of node.
func (f *File) eachKey(mapping *yaml.Node, visit func(key, value *yaml.Node) error) error {
	if mapping.Kind != yaml.MappingNode {
		return f.errorAt(mapping, "expected keys and values, such as namespace: ci")
	}
	for pair := range slices.Chunk(mapping.Content, 2) {
		if pair[0].Kind != yaml.ScalarNode || pair[0].Value == "" {
			return f.errorAt(pair[0], "expected the name of a flag or run")
		}
		if err := visit(pair[0], pair[1]); err != nil {
			return err
		}
	}
	return nil
}

func (f *File) readSection(s *section) error {
	return f.eachKey(s.mapping, func(key, value *yaml.Node) error {
		name, items := key.Value, []*yaml.Node{value}
		switch {
		case s.key != nil && slices.Contains([]string{keyRun, keyRuns, flagFilename}, name):
			return f.errorAt(key, "%s applies to all runs; move it to the top level", name)
		case name == keyRuns:
			return f.eachKey(value, func(run, flags *yaml.Node) error {
				f.sections[run.Value] = &section{key: run, mapping: flags}
				return f.readSection(f.sections[run.Value])
			})
		case name == keyRun:
		case slices.Contains(neverSaved, name):
			return f.errorAt(key, "--%s cannot be saved; remove the key, and pass the flag on the command line", name)
		case f.flags.Lookup(name) == nil:
			return f.errorAt(key, "unknown key %q; %s", name, f.suggestKey(name))
		case value.Kind == yaml.SequenceNode && f.isRepeatable(name):
			items = value.Content
		}
		for _, item := range items {
			switch {
			case item.Kind != yaml.ScalarNode || item.Tag == "!!null":
				return f.errorAt(item, "%s", f.expectedForm(name))
			case name == "secret" && !secretSource.MatchString(item.Value): // do not print the value, which may be the secret itself
				return f.errorAt(item, "secret must say where a value comes from, never the value; write secret: [%s]", valueForms[name])
			case name == keyRun:
				f.Run = item.Value
			default:
				s.entries = append(s.entries, entry{flag: name, value: item.Value, node: item})
			}
		}
		return nil
	})
}

// expectedForm says how to write the value of a key.
func (f *File) expectedForm(key string) string {
	form := cmp.Or(valueForms[key], "VALUE")
	if key != keyRun && f.isRepeatable(key) {
		return fmt.Sprintf("%s takes a list of strings; write %[1]s: [%s, ...]", key, form)
	} else if key != keyRun && f.flags.Lookup(key).NoOptDefVal != "" {
		form = "true"
	}
	return fmt.Sprintf("%s takes one value; write %[1]s: %s", key, form)
}

func (f *File) suggestKey(written string) string {
	known := []string{keyRun, keyRuns}
	f.flags.VisitAll(func(flag *pflag.Flag) { known = append(known, flag.Name) })
	if nearest := yamlread.Nearest(written, known); nearest != "" {
		return fmt.Sprintf("did you mean %q?", nearest)
	}
	return "use the long name of a flag of millrace run"
}

// overlay returns the entries of base that over does not override, followed by over.
func (f *File) overlay(base, over []entry) []entry {
	has := func(entries []entry, flag string) bool {
		return slices.ContainsFunc(entries, func(e entry) bool { return e.flag == flag })
	}
	endsOnly := has(base, "only") && has(over, "skip")
	kept := collect.Filter(base, func(old entry) bool {
		isResultOfOnly := endsOnly && old.flag == "result"
		return !isResultOfOnly && !slices.ContainsFunc(over, func(e entry) bool { return f.overrides(e, old) })
	})
	return append(kept, over...)
}

// overrides reports whether e excludes old, or replaces its value. The values of a repeatable flag replace each other by name.
func (f *File) overrides(e, old entry) bool {
	if slices.Contains(excludes[e.flag], old.flag) && e.value != "false" {
		return true
	}
	if e.flag != old.flag {
		return false
	}
	oldName, _, _ := strings.Cut(old.value, "=")
	name, _, _ := strings.Cut(e.value, "=")
	return name == oldName || !f.isRepeatable(e.flag) || slices.Contains(replacedWhole, e.flag)
}

// ApplyFilenames sets only the flag --filename, which is needed to list the runs. It works like Apply.
func (f *File) ApplyFilenames(trust bool) (applied []string, err error) {
	return f.apply(collect.Filter(f.sections[""].entries, func(e entry) bool { return e.flag == flagFilename }), trust)
}

// Apply sets the flags that are saved for a run, unless the command line overrides them, and returns them. runs lists the names of all runs,
// or is nil if they are not known. With trust, Apply approves the flags that need approval.
func (f *File) Apply(run string, runs []string, trust bool) (applied []string, err error) {
	saved := collect.Filter(f.sections[""].entries, func(e entry) bool { return e.flag != flagFilename })
	for _, name := range slices.Sorted(maps.Keys(f.sections)) {
		switch s := f.sections[name]; {
		case name == "":
		case name == run:
			saved = f.overlay(saved, s.entries)
		case runs != nil && !slices.Contains(runs, name):
			return nil, f.errorAt(s.key, "the project has no run named %q; correct the name, or remove the entry", name)
		}
	}
	return f.apply(saved, trust)
}

// Cluster returns the saved namespace and context for the commands other than run: those at the top level, or else those of the default run.
// Either may be empty. approved is false if the context still needs the user's approval.
func (f *File) Cluster() (namespace, context string, approved bool) {
	values := map[string]string{}
	for _, s := range []*section{cmp.Or(f.sections[f.Run], &section{}), f.sections[""]} {
		for _, e := range s.entries {
			values[e.flag] = e.value
		}
	}
	context = values[flagContext]
	return values[flagNamespace], context, context == "" || f.checkTrust([]entry{{flag: flagContext, value: context}}, false) == nil
}

func (f *File) apply(saved []entry, trust bool) (applied []string, err error) {
	saved = f.overlay(saved, f.typed)
	saved = saved[:len(saved)-len(f.typed)]
	if err := f.checkTrust(saved, trust); err != nil {
		return nil, err
	}
	for _, e := range slices.Backward(saved) {
		e.value = mapPath(e.flag, e.value, f.project.fromRoot)
		flag := f.flags.Lookup(e.flag)
		if list, ok := flag.Value.(pflag.SliceValue); ok { // put the saved value first, because a later -p can override a part of an earlier one
			later := ValuesOf(flag)
			err = errors.Join(list.Replace(nil), f.flags.Set(e.flag, e.value), list.Replace(append(ValuesOf(flag), later...)))
		} else {
			err = f.flags.Set(e.flag, e.value)
		}
		if err != nil {
			return nil, f.errorAt(e.node, "%v", err)
		}
		applied = slices.Insert(applied, 0, "--"+e.flag+"="+Redact(e.flag, e.value))
	}
	return applied, nil
}
