package reconciletest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/reconcile"
	"millrace/test/util/transcript"
)

// A Reconciler is the code under test.
type Reconciler interface {
	Reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error)
}

// A Handler implements one command of a test script. It writes its output with [Cluster.Printf].
type Handler struct {
	Run        func(transcript.Command) error
	Options    []string // the keys that the command accepts as key=value
	TakesInput bool
	// InputIsCommand allows an input line to start with a command name. By default that is an error, because it usually
	// means that the script lacks a "----" line between two commands.
	InputIsCommand bool
	Reconciles     bool // the command calls the reconciler, so injected faults change its output
}

// A Cluster is an API server, its caches, and a reconciler that can be restarted.
type Cluster struct {
	Server

	Kind     string // of the runs that the reconciler reconciles
	Gate     Gate
	Commands map[string]Handler // the test script's commands, by name; each reconciler's tests add their own
	Topics   []string           // the valid values of the option show=TOPIC; each reconciler's tests add their own
	// Detail, if set, returns extra text for a request's line in the test output, such as the fields that the request changes.
	Detail func(*Request) string

	tb            testing.TB
	newReconciler func() Reconciler
	reconciler    Reconciler      // nil before the first reconcile and after a restart
	runs          map[string]bool // the names of all runs that were ever cached

	caches     map[string]cache
	paused     bool
	heldEvents []func()

	faults []*fault
	// afterReconcile, if set, is called with the error of each reconcile. PlayWithFaults sets it.
	afterReconcile func(error)

	shown  []string // the topics that the current command selected with show=TOPIC
	output []string
}

// New returns an empty Cluster. The Cluster calls newReconciler before the first reconcile, and after each restart.
// The argument kind is the Kubernetes kind that the reconciler handles. The caller must create a cache for that kind with NewCache.
func New(tb testing.TB, kind string, newReconciler func() Reconciler) *Cluster {
	tb.Helper()
	c := &Cluster{tb: tb, Kind: kind, newReconciler: newReconciler, Gate: Gate{}, runs: map[string]bool{}, caches: map[string]cache{}}
	c.objects, c.Respond, c.onEvent = map[string]map[string][]byte{}, c.Serve, c.sendEvent
	c.Topics = []string{"requests", "events"}
	c.Commands = map[string]Handler{
		"apply":     {Run: c.doApply, TakesInput: true},
		"patch":     {Run: c.doPatch, TakesInput: true},
		"delete":    {Run: c.doDelete},
		"advance":   {Run: c.doAdvance},
		"reconcile": {Run: c.doReconcile, Options: []string{"show"}, Reconciles: true},
		"get":       {Run: c.doGet},
		"fail":      {Run: c.doFail, Options: []string{"error", "skip"}, TakesInput: true},
		"restart":   {Run: func(transcript.Command) error { c.Restart(); return nil }},
		"compact":   {Run: func(transcript.Command) error { c.compacted = c.version; return nil }},
		"cache":     {Run: c.doCache},
	}
	return c
}

// Key returns the key of the object with this name.
func Key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: Namespace, Name: name}
}

// Play runs one command of a test script and returns its output. It has the signature of a transcript.Player.
func (c *Cluster) Play(command transcript.Command) (string, error) {
	if err := c.checkCommand(command); err != nil {
		return "", err
	}
	c.shown, c.output = command.Values("show"), nil
	if err := c.Commands[command.Verb].Run(command); err != nil {
		return "", fmt.Errorf("%s: %w", command.Verb, err)
	}
	return strings.Join(c.output, ""), nil
}

// Do runs one script command from Go test code, and returns the output without its trailing newline.
// The first line of text is the command, and any further lines are the command's input.
func (c *Cluster) Do(text string) string {
	c.tb.Helper()
	command, parseErr := transcript.Parse(text)
	output, err := c.Play(command)
	if err := errors.Join(parseErr, err); err != nil {
		c.tb.Fatalf("%s: %v", text, err)
	}
	return strings.TrimSuffix(output, "\n")
}

// Printf adds a line to the output of the current command.
func (c *Cluster) Printf(format string, args ...any) {
	c.output = append(c.output, strings.TrimSpace(fmt.Sprintf(format, args...))+"\n")
}

// Showf is like Printf, but prints only if the command has the option show=TOPIC.
func (c *Cluster) Showf(topic, format string, args ...any) {
	if slices.Contains(c.shown, topic) {
		c.Printf(format, args...)
	}
}

// Event implements call.Recorder.
func (c *Cluster) Event(_ runtime.Object, eventType, reason, message string) {
	c.Showf("events", "event %s", strings.TrimSuffix(eventType+" "+reason+": "+message, ": "))
}

// Reconciler returns the current reconciler.
func (c *Cluster) Reconciler() Reconciler {
	if c.reconciler == nil {
		c.reconciler = c.newReconciler()
	}
	return c.reconciler
}

// Restart discards the reconciler and the state of its Gate.
func (c *Cluster) Restart() {
	c.reconciler = nil
	clear(c.Gate)
}

// Objects parses command arguments of the form "KIND NAME...". It returns an error if a named object does not exist.
func (c *Cluster) Objects(words []string) (kind string, names []string, err error) {
	if len(words) < 2 {
		return "", nil, errors.New("want a kind and a name")
	}
	t, err := typeOfKind(words[0])
	if err != nil {
		return "", nil, err
	}
	for _, name := range words[1:] {
		if c.Object(t.Name(), name) == nil {
			return "", nil, fmt.Errorf("there is no %s %s, only %q", words[0], name, c.Names(t.Name()))
		}
	}
	return t.Name(), words[1:], nil
}

// Patch merges YAML or JSON into an object, as another client would. An unknown field or a wrong type is an error.
func (c *Cluster) Patch(kind, name, patch string) error {
	if err := checkFields(kind, patch); err != nil {
		return err
	}
	return c.patchUnchecked(kind, name, patch)
}

func (c *Cluster) patchUnchecked(kind, name, patch string) error {
	body, err := yaml.YAMLToJSONStrict([]byte(patch))
	if err == nil {
		_, err = c.Serve(&Request{Verb: "patch", Kind: kind, Name: name, Body: body})
	}
	return err
}

var documentSeparator = regexp.MustCompile(`(?m)^---$`)

func (c *Cluster) doApply(command transcript.Command) error {
	for _, document := range documentSeparator.Split(command.Input, -1) {
		body, err := yaml.YAMLToJSONStrict([]byte(document))
		if err != nil {
			return err
		}
		object := decode(body)
		t, err := typeOfKind(object.GetKind())
		if err != nil {
			return err
		}
		if !command.Has("unchecked") {
			if err := checkFields(t.Name(), document); err != nil {
				return err
			}
		}
		if _, err := c.Serve(&Request{Verb: "create", Kind: t.Name(), Name: object.GetName(), Body: body}); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) doPatch(command transcript.Command) error {
	words, unchecked := cutUnchecked(command)
	patch := c.Patch
	if unchecked {
		patch = c.patchUnchecked
	}
	kind, names, err := c.Objects(words)
	for _, name := range names {
		err = errors.Join(err, patch(kind, name, command.Input))
	}
	return err
}

func (c *Cluster) doDelete(command transcript.Command) error {
	kind, names, err := c.Objects(command.Words())
	for _, name := range names {
		c.Remove(kind, name)
	}
	return err
}

func (c *Cluster) doAdvance(command transcript.Command) error {
	d, err := time.ParseDuration(command.Word(0))
	<-time.After(d)
	return err
}
