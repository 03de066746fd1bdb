package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/formats/podflag"
)

// parseStepFlags parses the flags. On error it also returns the fields parsed so far.
func parseStepFlags(args []string) (*stepRunner, error) {
	s := newStepRunner()
	f := podflag.NewSet("entrypoint")
	f.SetOutput(io.Discard)
	s.addFlags(f)

	// The values of these flags are combined with others below.
	var (
		index               int
		entrypoint, onError string
		archWords           []string
		defaultWords        uint
	)
	f.IntVar(&index, podflag.Step, -1, "the step's `index`, which selects its subdirectory of -run_dir, "+
		"sets the defaults of -wait_file and -script_file, and adds -workspace "+workspaceDir)
	f.StringVar(&onError, podflag.OnError, "stopAndFail", "what to do if the command fails: continue, continueAndFail or stopAndFail")
	f.StringVar(&entrypoint, podflag.Entrypoint, "", "the `command` to run; its arguments follow --")
	f.Func(podflag.ArchWord, "one word of the image's command for an architecture, as `GOARCH=word`; may be repeated", repeatedFlag(&archWords))
	f.UintVar(&defaultWords, podflag.DefaultWords, 0, "number of `words` at the start of the command to replace with the -arch_word values")

	err := f.Parse(args)
	s.applyIndex(index) // also after an error, so that the later steps learn of it
	if errors.Is(err, flag.ErrHelp) {
		return s, errors.New(usage(f))
	}
	if err != nil {
		return s, err
	}
	if sub := &s.substituter; sub.whenJSON != "" {
		if sub.whenExpressions, err = parseWhen(sub.whenJSON, sub.marker); err != nil {
			return s, err
		}
	}
	s.onError = newErrorPolicy(onError, s.debugger.breakpointDir != "")
	s.process.command = commandFor(runtime.GOARCH, append([]string{entrypoint}, f.Args()...), archWords, defaultWords)
	return s, s.validate(onError)
}

func (s *stepRunner) addFlags(f podflag.Set) {
	s.layout.addFlags(f)
	s.start.addFlags(f)
	s.credentials.addFlags(f)
	s.repositories.addFlags(f)
	s.masker.addFlags(f)
	s.debugger.addFlags(f)
	s.substituter.addFlags(f)
	s.script.addFlags(f)
	s.caches.addFlags(f)
	s.process.addFlags(f)
	s.results.addFlags(f)
	s.writes.addFlags(f)
	s.message.addFlags(f)
}

// applyIndex fills in the paths that follow from a step's index, which is negative for a sidecar. The controller omits those paths,
// because every write of a pod stores all of its arguments again.
func (s *stepRunner) applyIndex(index int) {
	if index < 0 {
		s.process.cgroupRoot = "" // only the usage of steps is reported
		return
	}
	s.layout.setIndex(index)
	if index > 0 && len(s.start.files) == 0 {
		s.start.files = []string{s.layout.stepPath(index-1, postFileName)}
	}
	if len(s.script.segments) > 0 {
		s.script.file = cmp.Or(s.script.file, writableScriptDir+"/script-"+strconv.Itoa(index))
	}
}

func (s *stepRunner) validate(onError string) error {
	usesStepResults := len(s.results.stepNames) > 0 || s.substituter.marker != "" || len(s.substituter.whenExpressions) > 0
	switch {
	case s.process.command[0] == "":
		return errors.New("-entrypoint is missing: specify the command to run")
	case onError != "continue" && onError != "continueAndFail" && onError != "stopAndFail":
		return fmt.Errorf("-on_error %q: must be continue, continueAndFail or stopAndFail", onError)
	case s.debugger.pauseBeforeStep && s.debugger.breakpointDir == "":
		return errors.New("-debug_before_step needs -debug_dir")
	case s.process.timeout < 0:
		return fmt.Errorf("-timeout %v: must not be negative", s.process.timeout)
	case s.message.maxBytes <= 0:
		return fmt.Errorf("-max_message %d: must be positive", s.message.maxBytes)
	case (len(s.script.segments) == 0) != (s.script.file == ""):
		return errors.New("-script and -script_file must be set together")
	case usesStepResults && s.layout.metadataDir == "":
		return errors.New("-step_results, -marker and -when need -step")
	}
	for _, name := range slices.Concat(s.results.taskNames, s.results.stepNames) {
		if !isFileName(name) {
			return fmt.Errorf("result %q: must be a file name", name)
		}
	}
	return nil
}

// isFileName reports whether name, joined to a directory, names a file directly inside it.
func isFileName(name string) bool {
	isDirectory := name == "" || name == "." || name == ".."
	return !isDirectory && !strings.ContainsRune(name, '/')
}

// commaListFlag returns a flag parser that drops empty elements, because Tekton passes `-results ""`.
func commaListFlag(dst *[]string) func(string) error {
	return func(list string) error {
		for name := range strings.SplitSeq(list, ",") {
			if name != "" {
				*dst = append(*dst, name)
			}
		}
		return nil
	}
}

func repeatedFlag(list *[]string) func(string) error {
	return func(value string) error {
		*list = append(*list, value)
		return nil
	}
}

func usage(f podflag.Set) string {
	var b strings.Builder
	b.WriteString("usage: entrypoint [flags] -entrypoint COMMAND -- [arguments]\n       entrypoint init SOURCE DESTINATION\n" +
		"       entrypoint mkdir DIRECTORY...\n       entrypoint results [flags]\n       entrypoint sidecar [flags] -- COMMAND [arguments]\n")
	f.SetOutput(&b)
	f.PrintDefaults()
	return strings.TrimSuffix(b.String(), "\n")
}
