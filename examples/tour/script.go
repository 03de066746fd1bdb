package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/datadriven"

	"millrace/internal/testing/stagetest"
)

// A scene is one step of the tour: narration and a command.
type scene struct {
	narration   []string
	commandText string // the command's source text
	command     stagetest.Command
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
			verb, args, err := datadriven.ParseLine(line)
			if err != nil {
				return s, fmt.Errorf("read %q: %w", line, err)
			}
			s.command = stagetest.CommandOf(verb, args)
		}
	}
	return s, nil
}
