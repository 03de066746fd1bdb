// Package settings is the first phase of "millrace run". It defines the flags, and merges them with those that the project has saved.
package settings

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/command"
	"millrace/internal/cli/project"
)

// Settings holds the flags of one command, merged with the saved ones. It does not change after Resolve.
type Settings struct {
	*Flags

	Chosen       definitions.Choice // the object to run; set only if the command line has no -f
	SavedSecrets []string           // the values of --secret that come from the project's file
	SavedOutputs int                // how many values of --out, from the first, come from the project's file

	choice  string           // the argument NAME, the saved default or the user's answer
	bare    bool             // the command line has no -f
	project *project.Project // nil if the command needs none
	file    *project.File    // likewise
}

// Resolve applies the project's saved flags, and settles which object runs. parsed is the FlagSet that has filled flags.
func Resolve(ctx context.Context, streams command.Streams, flags *Flags, parsed *pflag.FlagSet, name string) (*Settings, error) {
	s := &Settings{Flags: flags, choice: name, bare: len(flags.Files) == 0}
	var err error
	if s.Save && slices.Contains(s.Files, "-") {
		err = errors.New("--save cannot remember standard input; write the YAML to a file, and name that file with -f")
	} else if s.bare || s.Save || len(s.CloneTasks) > 0 {
		s.project, err = project.Find(ctx, streams.Getenv)
	}
	if err == nil && (s.bare || s.Save) {
		s.file, err = s.project.Open(parsed)
	}
	if err == nil && s.bare {
		err = s.applySaved(ctx, streams, quoteFlags(parsed))
	}
	if err != nil {
		return nil, command.InputError{Err: err}
	}
	return s, s.check(parsed)
}

func (s *Settings) applySaved(ctx context.Context, streams command.Streams, typedFlags string) error {
	applied, err := s.file.ApplyFilenames(s.Trust)
	if err != nil {
		return err
	}
	defer func() { PrintSaved(streams, s.file, applied) }()
	if s.choice == "" && s.file.Run != "" {
		s.choice, applied = s.file.Run, append(applied, s.file.Run)
	}
	all, err := s.chooseRun(ctx, streams, typedFlags)
	if err != nil {
		return err
	}
	typed, typedOutputs := len(s.Secrets), len(s.Outputs)
	more, err := s.file.Apply(s.Chosen.Name, all, s.Trust)
	applied, s.SavedSecrets = append(applied, more...), s.Secrets[:len(s.Secrets)-typed]
	s.SavedOutputs = len(s.Outputs) - typedOutputs
	return err
}

// PrintSaved tells the user which of the saved flags apply.
func PrintSaved(streams command.Streams, file *project.File, applied []string) {
	if len(applied) > 0 {
		streams.Println("Using", file.Path()+":", strings.Join(applied, " "))
	}
}

// UsesProjectFile reports whether the command reads or writes the project's file.
func (s *Settings) UsesProjectFile() bool { return s.file != nil }

// WorkingTree returns the directory to test in place of the run's clone, or "" if the run stays as written.
func (s *Settings) WorkingTree() string {
	if !s.bare && len(s.CloneTasks) == 0 || slices.Contains(s.CloneTasks, plan.CloneNone) {
		return ""
	}
	return s.project.Root()
}

// Definitions returns what to read. If no flag names the files, it looks for them again each time, because some may have been added.
func (s *Settings) Definitions(ctx context.Context, stdin io.Reader) (source definitions.Source, err error) {
	source = definitions.Source{
		Paths: s.Files, Stdin: stdin, Choice: s.choice, Namespace: s.Cluster.Namespace, Placeholders: s.Placeholders,
		Root: s.WorkingTree(), FromProject: s.bare,
	}
	if len(s.Files) == 0 {
		source.Paths, err = s.project.Definitions(ctx)
	}
	return source, err
}

// SaveFlags implements --save. Call it once the flags are known to be valid.
func (s *Settings) SaveFlags(ctx context.Context, streams command.Streams) error {
	name := cmp.Or(s.Chosen.Name, s.choice)
	if source, err := s.Definitions(ctx, streams.In); err == nil && !s.bare {
		if matching, _, _ := definitions.Choices(source); len(matching) == 1 {
			name = matching[0].Name
		}
	}
	warnings, err := s.file.Save(name, s.choice != "")
	if err == nil {
		streams.Warn(warnings...)
		streams.Println("Saved the flags in", s.file.Path())
	}
	return err
}
