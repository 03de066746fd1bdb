package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"millrace/test/util/transcript"
)

// stages returns the event-processing stages that the tour explains, in the order in which a watch event passes through them.
func stages() []string {
	return []string{"API server", "Reflector", "Transform", "FIFO", "Indexer", "Predicate", "Handler", "Work queue", "Gate", "Reconcile"}
}

// A scene is one step of the tour: narration and a command.
type scene struct {
	narration   []string
	commandText string // the command's source text
	command     transcript.Command
}

// stage returns the event-processing stage that the scene explains, or "". The stage's name is the prefix of the narration, as in "FIFO: …".
func (s scene) stage() string {
	if name, _, _ := strings.Cut(strings.Join(s.narration, " "), ":"); slices.Contains(stages(), name) {
		return name
	}
	return ""
}

// parseScript parses the scenes of a script and ignores its recorded output.
func parseScript(script string) ([]scene, error) {
	var scenes []scene
	for block := range strings.SplitSeq(script, "\n\n") {
		s, err := parseScene(strings.TrimSpace(block))
		if err != nil {
			return nil, err
		}
		if s.commandText != "" {
			scenes = append(scenes, s)
		}
	}
	if len(scenes) == 0 {
		return nil, errors.New("the script has no commands")
	}
	return scenes, nil
}

func parseScene(block string) (s scene, err error) {
	for line := range strings.Lines(block) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "#"):
			s.narration = append(s.narration, strings.TrimSpace(line[1:]))
		case line == "----" || s.commandText != "":
			return s, nil
		default:
			s.commandText = line
			if s.command, err = transcript.Parse(line); err != nil {
				return s, fmt.Errorf("read %q: %w", line, err)
			}
		}
	}
	return s, nil
}
