package kubelet

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"flag"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// post models the post file with which a step signals its outcome to the next step.
type post int

const (
	nothing post = iota
	succeeded
	failed
)

// step holds the parsed entrypoint arguments of a step container.
type step struct {
	bad      bool // the arguments are invalid
	waits    bool // waits for the previous step
	results  []string
	own      []string // names of the step's own results
	onError  string
	timeout  time.Duration
	words    []string // the command, its arguments and the words of the script
	env      map[string]string
	marker   string  // the entrypoint's -marker flag; $(<marker>=CONTAINER/NAME) refers to an earlier step's result
	program  program // the simulated behaviour; parsed again after step results are substituted
	maxBytes int

	held        bool     // the pod was created early, and the step still waits for its final arguments
	awaitsReady bool     // waits for the ready annotation
	steps       []string // containers that must have started
	checkedDirs []string // the values of -check_writes
}

// program is the simulated behaviour of a container's command.
type program struct {
	sleep   time.Duration
	exit    int
	hang    bool
	results [][2]string
	own     [][2]string
	oom     bool

	attempt, until int // the current attempt, and the first attempt that ignores the scripted failure (0 for none)

	// The remaining fields apply to sidecars.
	ready    time.Duration
	never    bool // never becomes ready
	stubborn bool // ignores SIGTERM
}

// fails reports whether the command's scripted failure (exit code, hang or OOM kill) applies to the given attempt.
func (p program) fails(attempt int) bool { return p.until == 0 || attempt < p.until }

// entrypointPath is the command of every container that the entrypoint wraps.
const entrypointPath = "/tekton/bin/entrypoint"

// parseStep parses a container's command line, with or without the entrypoint wrapper.
func parseStep(c corev1.Container) step {
	if len(c.Command) > 0 && c.Command[0] != entrypointPath {
		return step{program: parseProgram(c.Args)}
	}
	if awaitsRelease(c) {
		return step{held: true}
	}
	env := Environment(c.Env)
	return parseFlags(Expand(c.Args, env), env)
}

// parseFlags reads the entrypoint's arguments, which are already expanded.
func parseFlags(args []string, env map[string]string) step {
	s := step{maxBytes: 4096, env: env}
	f := flag.NewFlagSet("entrypoint", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	var script, results, own, wait, command, ignored string
	for _, name := range []string{"termination_path", "results_dir", "stdout_path", "stderr_path",
		"script_file", "workspace", "env", "overflow_up_to", "mask", "cache"} {
		f.StringVar(&ignored, name, "", "")
	}
	index := f.Int("step", 0, "")
	stay := false
	f.BoolVar(&stay, "stay", false, "")
	f.Bool("exec", false, "")
	f.Bool("lock", false, "")
	f.BoolVar(&s.awaitsReady, "wait_file_content", false, "")
	f.Func("steps", "", func(list string) error { s.steps = names(list); return nil })
	f.Func("check_writes", "", func(dir string) error { s.checkedDirs = append(s.checkedDirs, dir); return nil })
	f.StringVar(&command, "entrypoint", "", "")
	f.StringVar(&wait, "wait_file", "", "")
	f.StringVar(&results, "results", "", "")
	f.StringVar(&own, "step_results", "", "")
	f.String("optional_results", "", "")
	f.String("later_results", "", "")
	f.StringVar(&s.onError, "on_error", "stopAndFail", "")
	f.DurationVar(&s.timeout, "timeout", 0, "")
	f.IntVar(&s.maxBytes, "max_message", 4096, "")
	f.Func("script", "", func(piece string) error { script += piece; return nil })
	f.Func("script_gzip", "", func(piece string) error {
		text, err := decompress(piece)
		script += strings.ReplaceAll(text, "$", "$$") // escape dollar signs, as the uncompressed -script flag does
		return err
	})
	f.StringVar(&s.marker, "marker", "", "")
	if f.Parse(args) != nil {
		return step{bad: true}
	}
	s.waits = wait != "" || *index > 0
	s.results, s.own = names(results), names(own)
	s.words = slices.Concat([]string{command}, f.Args(), strings.Fields(script))
	s.program = parseProgram(s.words)
	return s
}

// decompress decodes a value of -script_gzip.
func decompress(encoded string) (string, error) {
	r, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(encoded)))
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(r)
	return string(text), err
}

func names(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}

// fill substitutes the results of earlier steps into a step's command, arguments and script. It returns false if a result is missing.
func (m *podState) fill(s *step) bool {
	for i, word := range s.words {
		parts := strings.Split(word, "$("+s.marker+"=")
		for j, part := range parts[1:] {
			ref, rest, _ := strings.Cut(part, ")")
			value, ok := m.result(ref)
			if !ok {
				return false
			}
			parts[j+1] = value + rest
		}
		s.words[i] = strings.Join(parts, "")
	}
	s.program = parseProgram(s.words)
	return true
}

// result looks up a step result by a reference of the form CONTAINER/NAME.
func (m *podState) result(ref string) (string, bool) {
	container, name, _ := strings.Cut(ref, "/")
	for _, c := range m.main {
		if c.spec.Name == container {
			value, ok := c.results[name]
			return value, ok
		}
	}
	return "", false
}

// parseProgram parses the directives of a simulated command, such as sleep=5s, and ignores other words.
func parseProgram(words []string) program {
	var p program
	for _, word := range words {
		verb, value, _ := strings.Cut(word, "=")
		name, rest, _ := strings.Cut(value, "=")
		switch verb {
		case "sleep":
			p.sleep, _ = time.ParseDuration(value)
		case "exit":
			p.exit, _ = strconv.Atoi(value)
		case "hang":
			p.hang = true
		case "result":
			p.results = append(p.results, [2]string{name, rest})
		case "step-result":
			p.own = append(p.own, [2]string{name, rest})
		case "oom":
			p.oom = true
		case "attempt":
			p.attempt, _ = strconv.Atoi(value)
		case "until":
			p.until, _ = strconv.Atoi(value)
		case "ready":
			p.ready, _ = time.ParseDuration(value)
			p.never = value == "never"
		case "stubborn":
			p.stubborn = true
		}
	}
	return p
}

// outcome describes how a step terminated.
type outcome struct {
	ran    bool
	code   int
	reason string

	signalled bool
	writes    string // the report for -check_writes
}

// An entry is one element of the JSON array in a termination message.
type entry struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	Type  int    `json:"type"`
}

// startedAt is the entrypoint's timestamp format.
const startedAt = "2006-01-02T15:04:05.000Z07:00"

// message returns the termination message that the entrypoint would write.
func (s step) message(began metav1.Time, o outcome) string {
	var entries []entry
	if o.ran {
		for _, r := range s.program.results {
			if slices.Contains(s.results, r[0]) {
				entries = append(entries, entry{r[0], r[1], 1})
			}
		}
		for _, r := range s.program.own {
			if slices.Contains(s.own, r[0]) {
				entries = append(entries, entry{r[0], r[1], 4})
			}
		}
	}
	entries = append(entries, entry{"StartedAt", began.UTC().Format(startedAt), 3})
	if o.signalled {
		entries = append(entries, entry{"Signalled", "true", 3})
	}
	if o.reason != "" {
		entries = append(entries, entry{"Reason", o.reason, 3})
	}
	if o.ran && o.reason == "" && o.code != 0 && s.onError == "continue" {
		entries = append(entries, entry{"ExitCode", strconv.Itoa(o.code), 3})
	}
	if o.writes != "" {
		entries = append(entries, entry{"Writes", o.writes, 3})
	}
	raw, err := json.Marshal(entries)
	if err != nil {
		panic(err) // cannot fail for strings and numbers
	}
	return string(raw)
}

// awaitTurn starts step i's command if the previous step has succeeded, and skips step i if the previous step has failed.
func (k *Kubelet) awaitTurn(m *podState, i int) {
	c := m.main[i]
	before := succeeded
	if c.step.waits && i > 0 {
		before = m.posted[i-1]
	}
	if m.over() || c.running == nil || c.commandStarted || !c.isStep() || m.gated(c.step) {
		return
	}
	switch {
	case before == nothing:
	case k.cfg.Recorded != nil:
		c.commandStarted, c.began = true, metav1.NewTime(time.Now())
		k.replayStep(m, i)
	case before == failed:
		k.later(m, time.Millisecond, 20*time.Millisecond, "skip", func(m *podState) {
			k.endStep(m, i, 1, "Error", outcome{code: 1, reason: "Skipped"})
		})
	default:
		c.commandStarted, c.began = true, metav1.NewTime(time.Now())
		k.runProgram(m, i)
	}
}

// replayStep schedules the recorded end of a step.
func (k *Kubelet) replayStep(m *podState, i int) {
	step, reason := k.cfg.Recorded(m.key, m.main[i].spec.Name), "Completed"
	if step.ExitCode != 0 {
		reason = "Error"
	}
	k.later(m, step.Duration+time.Millisecond, step.Duration+200*time.Millisecond, "work", func(m *podState) {
		if !m.over() && m.main[i].running != nil {
			k.postStep(m, i, step.ExitCode, reason, step.Message)
		}
	})
}

// runProgram starts a step's command and schedules its exit.
func (k *Kubelet) runProgram(m *podState, i int) {
	c := m.main[i]
	filled := m.fill(&c.step)
	start := StepStart{Pod: m.key, UID: m.uid, Container: c.spec.Name, Words: c.step.words, Env: c.step.env}
	k.cfg.OnStep(start)
	p := c.step.program
	o, work := outcome{ran: true}, p.sleep
	if p.fails(p.attempt) {
		o.code = p.exit
		if p.hang {
			work = time.Hour
		}
	} else {
		p.oom = false
	}
	if k.cfg.Files != nil && !k.cfg.Files.Step(start) {
		o.code = 1
	}
	reason := "Completed"
	switch {
	case c.step.bad || !filled:
		o, work = outcome{code: 2}, 0
	case c.step.timeout > 0 && c.step.timeout < work:
		work, o = c.step.timeout, outcome{ran: true, code: 1, reason: "TimeoutExceeded"}
	case p.oom:
		o.code = 137
	}
	exit := o.code
	if o.reason == "" && o.ran && c.step.onError == "continue" {
		exit = 0
	}
	switch {
	case p.oom:
		reason = oomKilled
	case exit != 0:
		reason = "Error"
	}
	k.later(m, work+time.Millisecond, work+200*time.Millisecond, "work", func(m *podState) { k.endStep(m, i, int32(exit), reason, o) })
}

// saveResults stores the step's results for later steps.
func (c *container) saveResults(o outcome) {
	if !o.ran {
		return
	}
	c.results = map[string]string{}
	for _, r := range c.step.program.own {
		if slices.Contains(c.step.own, r[0]) {
			c.results[r[0]] = r[1]
		}
	}
}

// endStep ends a simulated program.
func (k *Kubelet) endStep(m *podState, i int, exit int32, reason string, o outcome) {
	c := m.main[i]
	if m.over() || c.running == nil {
		return
	}
	began := c.began
	if !c.commandStarted {
		began = metav1.NewTime(time.Now())
	}
	c.saveResults(o)
	o.writes = k.checkWrites(m, i)
	k.postStep(m, i, exit, reason, c.step.message(began, o))
}

// checkWrites returns the report of step i for -check_writes, or "" if an earlier step may still run.
func (k *Kubelet) checkWrites(m *podState, i int) string {
	if slices.Contains(m.posted[:i], nothing) {
		return ""
	}
	var lines []string
	for _, checked := range m.main[i].step.checkedDirs {
		name, dir, _ := strings.Cut(checked, "=")
		report := "unchanged"
		if k.cfg.Files != nil {
			if file := k.cfg.Files.ChangedFile(m.uid, m.main[i].spec, dir); file != "" {
				report = "changed " + file
			}
		}
		lines = append(lines, name+" "+report)
	}
	return strings.Join(lines, "\n")
}

// postStep terminates a step's container, and tells the next step whether this one succeeded.
func (k *Kubelet) postStep(m *podState, i int, exit int32, reason, message string) {
	m.main[i].end(exit, reason, message)
	m.posted[i] = succeeded
	if exit != 0 {
		m.posted[i] = failed
	}
	if last := i+1 == len(m.main) || !m.main[i+1].isStep(); last && exit == 0 && k.cfg.OnSuccess != nil {
		k.cfg.OnSuccess(m.uid)
	}
	k.settle(m)
	k.report(m)
	if i+1 < len(m.main) {
		k.awaitTurn(m, i+1)
	}
	k.awaitPush(m)
	k.awaitSave(m)
}

// lastPost returns what the last step has signalled to the containers that follow the steps. The pod must have such a container.
func (m *podState) lastPost() post {
	return m.posted[slices.IndexFunc(m.main, func(c *container) bool { return !c.isStep() })-1]
}
