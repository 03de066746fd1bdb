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
// underscore and the original name follow.
const variablePrefix = "MILLRACE_SECRET_"

// handoverFile, in the state directory, passes the secrets from one filter to the next. It is empty before any command runs.
const handoverFile = "handover"

// secrets holds every value that a filter has seen.
type secrets struct {
	stateDir   string
	volumes    []*volume
	registered registry
	finder     credentialFinder

	values  map[string]bool
	added   []string // the values whose patterns are not in current
	current *matcher
	leftOut []string // the names of the values that are not masked
	logged  int      // how many of leftOut are in the log
	quiet   bool     // do not log leftOut
}

func newSecrets(stateDir string) *secrets {
	return &secrets{
		stateDir: stateDir, registered: registry{path: filepath.Join(stateDir, registeredFile)}, finder: newCredentialFinder(), values: map[string]bool{},
	}
}

// A handover is the content of handoverFile.
type handover struct {
	Values  [][]byte `json:"values"`  // a JSON string could not hold a binary value
	LeftOut []string `json:"leftOut"` // so that only one step reports each name
}

// load reads the secrets of the earlier steps and of this step. Unless last is set, it leaves them for the next step.
func (s *secrets) load(environ []string, last bool) error {
	file := filepath.Join(s.stateDir, handoverFile)
	content, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var inherited handover
	if len(content) > 0 && json.Unmarshal(content, &inherited) != nil {
		return fmt.Errorf("%s is damaged", file) // the decoder's error could quote a secret
	}
	s.leftOut, s.logged = inherited.LeftOut, len(inherited.LeftOut)
	for _, value := range inherited.Values {
		s.addAny("", string(value))
	}
	s.addVariables(environ)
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
			s.add("$"+name, value)
		}
	}
}

// add records a value and the credentials inside it. If one cannot be masked and name is set, the log will say so.
func (s *secrets) add(name, value string) {
	s.addAny(name, value)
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
	for _, value := range values {
		if !isMaskable(strings.Trim(value, whitespace)) {
			continue
		}
		if name = ""; !s.values[value] {
			s.values[value] = true
			s.added = append(s.added, value)
		}
	}
	if name != "" && strings.Trim(values[0], whitespace) != "" && !slices.Contains(s.leftOut, name) {
		s.leftOut = append(s.leftOut, name)
	}
}

// refresh reads the secrets that have been rotated or registered since the last call.
func (s *secrets) refresh() error {
	var err error
	for _, v := range s.volumes {
		err = errors.Join(err, v.readIfChanged(s.add))
	}
	err = errors.Join(err, s.registered.readNew(func(value string) { s.add("", value) }))
	if names := s.leftOut[s.logged:]; len(names) > 0 && !s.quiet {
		slices.Sort(names)
		logf("not masked, because the value is too short or too common: %s", strings.Join(names, ", "))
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
		patterns = append(patterns, patternsOf(value)...)
	}
	s.current, s.added = newMatcher(patterns), nil
	return s.current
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
