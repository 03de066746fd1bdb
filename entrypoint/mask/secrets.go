package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// variablePrefix starts the names of the variables in which the kubelet passes a copy of each secret variable. A number, an
// underscore and the original name follow. If the Secret's key differs from that name, keySeparator and the key come last.
const variablePrefix, keySeparator = "MILLRACE_SECRET_", ".."

// handoverFile, in the state directory, passes the secrets from one filter to the next. It is empty before any command runs.
const handoverFile = "handover"

// secrets holds every value that a filter has seen.
type secrets struct {
	stateDir   string // empty if the process shares no secrets with others
	volumes    []*volume
	registered registry
	finder     credentialFinder
	public     publicFinder
	patternsOf func(value string, lines []string) []string
	explain    bool // log what is not masked

	values  map[string]string // the name of each value, which may be empty
	added   []string          // the values whose patterns are not in current
	current *matcher
	leftOut []string // the names of the values that are not masked
	logged  int      // how many of leftOut are in the log
}

func newSecrets(stateDir string) *secrets {
	s := &secrets{stateDir: stateDir, finder: newCredentialFinder(), public: newPublicFinder(), patternsOf: patternsOf, values: map[string]string{}}
	if stateDir != "" {
		s.registered.path = filepath.Join(stateDir, registeredFile)
	}
	return s
}

// notef logs a remark only if a user has asked for masking. By default, a log differs from Tekton's only where it has a secret.
func (s *secrets) notef(format string, args ...any) {
	if s.explain {
		logf(format, args...)
	}
}

// A handover is the content of handoverFile.
type handover struct {
	Values  [][]byte `json:"values"`  // a JSON string could not hold a binary value
	LeftOut []string `json:"leftOut"` // so that only one step reports each name
}

// load reads the secrets of the earlier steps and of this step. Unless last is set, it leaves them for the next step.
func (s *secrets) load(last bool) error {
	if s.stateDir == "" {
		return s.refresh()
	}
	file := filepath.Join(s.stateDir, handoverFile)
	content, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var inherited handover
	if len(content) > 0 && json.Unmarshal(content, &inherited) != nil {
		return fmt.Errorf("%s is damaged", file) // the decoder's error could quote a secret
	}
	own := slices.DeleteFunc(s.leftOut, func(name string) bool { return slices.Contains(inherited.LeftOut, name) })
	s.leftOut, s.logged = slices.Concat(inherited.LeftOut, own), len(inherited.LeftOut)
	for _, value := range inherited.Values {
		s.addAny("", string(value))
	}
	err = s.refresh() // pass the secrets on even after an error; with a breakpoint, the next step can still run
	if last {
		return errors.Join(err, writeShared(file, os.O_TRUNC, nil))
	}
	next := handover{LeftOut: s.leftOut}
	for value := range s.values {
		next.Values = append(next.Values, []byte(value))
	}
	content, encodeErr := json.Marshal(next)
	return errors.Join(err, encodeErr, writeShared(file, os.O_TRUNC, content))
}

func (s *secrets) addVariables(environ []string) {
	for _, variable := range environ {
		if numbered, ok := strings.CutPrefix(variable, variablePrefix); ok {
			_, original, _ := strings.Cut(numbered, "_")
			name, value, _ := strings.Cut(original, "=")
			name, key, _ := strings.Cut(name, keySeparator)
			if !s.isPublic(name, value) && !s.isPublic(key, value) {
				s.add("$"+name, value)
			}
		}
	}
}

func (s *secrets) addFile(path, content string) {
	if !s.isPublic(path, content) {
		s.add(path, content)
	}
}

func (s *secrets) isPublic(key, value string) bool {
	return s.public.isPublicValue(key, strings.Trim(value, whitespace))
}

// add records a value and the credentials inside it. If one cannot be masked and name is set, the log will say so.
func (s *secrets) add(name, value string) {
	lines, hasPublic := s.public.secretLines(value)
	if len(lines) > 0 || !hasPublic {
		s.addAny(name, value)
	}
	if len(value) <= maxEncodedValueBytes {
		s.addAny("", tokensIn(lines)...)
	}
	for _, c := range s.finder.find(value) {
		if name == "" || c.name == "" {
			s.addAny("", c.texts...)
		} else {
			s.addAny(c.name+" in "+name, c.texts...)
		}
	}
}

// addAny records the values that can be masked. If there is none, it records name as left out.
func (s *secrets) addAny(name string, values ...string) {
	masked := false
	for _, value := range values {
		if !isMaskable(strings.Trim(value, whitespace)) {
			continue
		}
		masked = true
		if _, known := s.values[value]; !known {
			s.values[value], s.added = name, append(s.added, value)
		}
	}
	if !masked && name != "" && strings.Trim(values[0], whitespace) != "" && !slices.Contains(s.leftOut, name) {
		s.leftOut = append(s.leftOut, name)
	}
}

// refresh reads the secrets that have been rotated or registered since the last call.
func (s *secrets) refresh() error {
	var err error
	for _, v := range s.volumes {
		if unreadable := v.readIfChanged(s.addFile); v.foreign {
			err = errors.Join(err, unreadable)
		} else if unreadable != nil && mayChangeUser() {
			s.notef("not masked, because user %d cannot read it: %v; set the volume's defaultMode or the pod's fsGroup", os.Geteuid(), unreadable)
		}
	}
	err = errors.Join(err, s.registered.readNew(func(value string) { s.add("", value) }))
	if names := s.leftOut[s.logged:]; len(names) > 0 {
		slices.Sort(names)
		s.notef("not masked, because the value is too short or too common: %s", strings.Join(names, ", "))
		s.logged = len(s.leftOut)
	}
	return err
}

// matcher returns a matcher for all values. It is built on first use, so that a waiting step needs little memory.
func (s *secrets) matcher() *matcher {
	if s.current != nil && len(s.added) == 0 {
		return s.current
	}
	var patterns []string
	if s.current != nil {
		patterns = s.current.patterns
	}
	for _, value := range s.added {
		patterns = s.appendPatterns(patterns, value)
	}
	s.current, s.added = newMatcher(patterns), nil
	return s.current
}

func (s *secrets) appendPatterns(patterns []string, value string) []string {
	lines, _ := s.public.secretLines(value)
	for _, pattern := range s.patternsOf(value, lines) {
		patterns = append(patterns, pattern)
		if !strings.ContainsAny(pattern, "\x00\x1b") {
			continue
		}
		if plain := withoutDecorations(pattern); len(plain) >= minPatternBytes {
			patterns = append(patterns, plain)
		}
	}
	return patterns
}

// writeShared writes to a file in the state directory, which the steps may use as different users.
func writeShared(path string, flag int, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL|flag, 0o666)
	if err == nil {
		err = file.Chmod(0o666)
	} else if errors.Is(err, fs.ErrExist) { // fs.protected_regular forbids O_CREAT for another user's file
		file, err = os.OpenFile(path, os.O_WRONLY|flag, 0)
	}
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, file.Close())
}
