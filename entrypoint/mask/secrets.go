package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
)

// variablePrefix starts the names of the variables in which the kubelet passes a copy of a secret variable. A number, an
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
	patternsOf func(patterns []string, value string, lines []string, plain bool) []string
	explain    bool // log what is not masked

	values        map[string]string // the name of each value, which may be empty
	borrowed      map[string]bool   // the values that only an earlier step was given
	added         []string          // the values whose patterns are not in current
	unsaved       []record          // what the backup lacks
	located       []string          // the values that earlier tasks have left in a workspace
	current       *matcher
	leftOut       []string // the names of the values that are not masked
	logged        int      // how many of leftOut are in the log
	usuallyPublic []string // the values that are masked only because the user has asked to mask every value
	backup        *backup  // nil if the process is never restarted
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
	own := s.leftOut
	s.leftOut = nil
	ownValues := len(s.added)
	if s.addRecords(string(content)) < len(content) {
		return fmt.Errorf("%s is damaged", file)
	}
	s.borrowed = map[string]bool{}
	for _, value := range s.added[ownValues:] {
		s.borrowed[value] = true
	}
	s.logged = len(s.leftOut) // only one step reports each name
	for _, name := range own {
		s.leaveOut(name)
	}
	err = s.refresh() // pass the secrets on even after an error; with a breakpoint, the next step can still run
	var next []byte
	if !last {
		next = appendRecords(nil, s.unsaved)
		for _, name := range s.leftOut {
			next = appendRecords(next, []record{{leftOutRecord, name}})
		}
	}
	return errors.Join(err, writeShared(file, os.O_TRUNC, next))
}

// addRecords adds what another filter has stored. It returns the size of the complete records.
func (s *secrets) addRecords(content string) (size int) {
	for r, n := nextRecord(content); n > 0; r, n = nextRecord(content[size:]) {
		size += n
		switch r.kind {
		case leftOutRecord:
			s.leaveOut(r.text)
		case publicRecord:
			s.markPublic(r.text)
		case locatedRecord:
			s.addLocated(r.text)
		default:
			s.add("", r.text)
		}
	}
	return size
}

// addVariables adds the copies of secret variables, and the variables that names lists as NAME or NAME..KEY.
func (s *secrets) addVariables(environ []string, names ...string) {
	keys := map[string]string{}
	for _, name := range names {
		name, key, _ := strings.Cut(name, keySeparator)
		keys[name] = key
	}
	for _, variable := range environ {
		name, value, _ := strings.Cut(variable, "=")
		key, isSecret := keys[name]
		if numbered, ok := strings.CutPrefix(name, variablePrefix); ok && !isSecret {
			number, original, _ := strings.Cut(numbered, "_")
			name, key, _ = strings.Cut(original, keySeparator)
			isSecret = number != "" && strings.Trim(number, "0123456789") == ""
		}
		if isSecret {
			s.addNamed("$"+name, value, name, key)
		}
	}
}

func (s *secrets) addFile(path, content string) { s.addNamed(path, content, path) }

// addNamed adds a value, unless its form and one of its keys show that it is public. name is for the log.
func (s *secrets) addNamed(name, value string, keys ...string) {
	delete(s.borrowed, value)
	finder, text := s.public, strings.Trim(value, whitespace)
	finder.disabled = false
	isPublic := finder.isCommonWord(text, keys...) || slices.ContainsFunc(keys, func(key string) bool { return finder.isPublicValue(key, text) })
	if !isPublic || s.public.disabled {
		s.add(name, value)
	}
	if isPublic && s.public.disabled {
		s.markPublic(value)
	}
}

func (s *secrets) markPublic(value string) {
	if !slices.Contains(s.usuallyPublic, value) {
		s.usuallyPublic, s.unsaved = append(s.usuallyPublic, value), append(s.unsaved, record{publicRecord, value})
	}
}

// useForFiles makes the matcher find what a later task must treat as a secret. Source code has user names, host names and common words
// for other reasons. If they counted, they would keep that task from saving its caches.
func (s *secrets) useForFiles() {
	s.patternsOf, s.public.disabled, s.current, s.added = patternsInFiles, false, nil, nil
	for value := range s.values {
		if !slices.Contains(s.usuallyPublic, value) && !s.public.isCommonWord(strings.Trim(value, whitespace)) {
			s.added = append(s.added, value)
		}
	}
}

// add records a value. If it or a credential inside it cannot be masked and name is set, the log will say so.
func (s *secrets) add(name, value string) {
	if name != "" && s.explain {
		s.finder.each(value, func(c credential) {
			if c.name != "" && !slices.ContainsFunc(c.texts, canMask) && strings.Trim(c.texts[0], whitespace) != "" {
				s.leaveOut(c.name + " in " + name)
			}
		})
	}
	if _, known := s.values[value]; !known && canMask(value) {
		s.values[value], s.added, s.unsaved = name, append(s.added, value), append(s.unsaved, record{valueRecord, value})
	} else if !known && name != "" && strings.Trim(value, whitespace) != "" {
		s.leaveOut(name)
	}
}

func (s *secrets) addLocated(value string) {
	if s.add("", value); !slices.Contains(s.located, value) {
		s.located, s.unsaved = append(s.located, value), append(s.unsaved, record{locatedRecord, value})
	}
}

func canMask(value string) bool { return isMaskable(strings.Trim(value, whitespace)) }

func (s *secrets) leaveOut(name string) {
	if !slices.Contains(s.leftOut, name) {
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
	if s.backup != nil && len(s.unsaved) > 0 {
		err, s.unsaved = errors.Join(err, s.backup.add(s.unsaved)), nil
	}
	return err
}

// maxEncodedBytes bounds the memory for the patterns of the values that arrive together. It is enough for several hundred tokens.
// Further values are masked only as plain text, which needs no copy of them.
const maxEncodedBytes = 2 << 20

// buildMemoryLimit makes the garbage collector keep up with the patterns of a large Secret, even on a busy node.
const buildMemoryLimit = 12 << 20

// matcher returns a matcher for all values. It is built on first use, so that a waiting step needs little memory.
func (s *secrets) matcher() *matcher {
	if s.current != nil && len(s.added) == 0 {
		return s.current
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(buildMemoryLimit))
	p := patternList{room: maxEncodedBytes}
	if s.current != nil {
		p.patterns = s.current.patterns
	}
	slices.SortStableFunc(s.added, func(a, b string) int { return cmp.Compare(len(a), len(b)) }) // a large file must not take the room of a token
	for _, value := range s.added {
		s.addPatterns(&p, value)
	}
	s.current, s.added = newMatcher(p.patterns), nil
	return s.current
}

// countLines returns at least the number of lines that can be masked.
func countLines(value string) int {
	return min(strings.Count(value, "\n")+1, len(value)/minPatternBytes)
}

// A patternList collects patterns.
type patternList struct {
	patterns []string
	room     int // the bytes that are left for encoded forms
}

// addPatterns adds the patterns of a value and of the credentials inside it.
func (s *secrets) addPatterns(p *patternList, value string) {
	seen := map[string]bool{}
	add := func(text string) {
		if canMask(text) && !seen[text] {
			if p.room > 0 {
				seen[text] = true
			}
			lines, _ := s.public.secretLines(text)
			s.addForms(p, text, lines)
		}
	}
	seen[value] = true
	if len(value) > maxEncodedValueBytes { // growing step by step would need twice the memory
		const bytesPerPattern = 28
		p.patterns = slices.Grow(p.patterns, 2*countLines(value)+(len(value)+max(0, p.room))/bytesPerPattern)
	}
	s.finder.each(value, func(c credential) {
		for _, text := range c.texts {
			if c.name == "" || !s.public.isCommonWord(text, c.name) {
				add(text)
			}
		}
	})
	lines, hasPublic := s.public.secretLines(value)
	if len(lines) > 0 || !hasPublic {
		s.addForms(p, value, lines)
	}
	if len(value) <= maxEncodedValueBytes {
		for _, token := range tokensIn(lines) {
			add(token)
		}
	}
}

func (s *secrets) addForms(p *patternList, text string, lines []string) {
	first := len(p.patterns)
	p.patterns = s.patternsOf(p.patterns, text, lines, p.room <= 0)
	for _, pattern := range p.patterns[first:] {
		const stringHeaderBytes = 16
		p.room -= len(pattern) + stringHeaderBytes
		if !strings.ContainsAny(pattern, "\x00\x1b") {
			continue
		}
		if plain := withoutDecorations(pattern); len(plain) >= minPatternBytes {
			p.patterns = append(p.patterns, plain)
		}
	}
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
