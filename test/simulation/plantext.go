package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/schedule"
)

// String returns the plan as name=value pairs that ParsePlan accepts. "only" may be repeated. The text contains no
// single quotes, so it can be single-quoted in a shell.
//
//	seed=7 workload="storm" chaos=1 only="429: millrace-0.1 create pods/blue/a-pod #1" only="user run: blue/a"
//	seed=7 workload="cancel" crash=3:unanswered
//	seed=7 workload="cancel" stale=pods:2:5
//	seed=7 workload="cancel" unseen=millrace-0.1:pods/blue/a-pod#3:taskruns/blue/a#2
//
// In the first example, "chaos" enables random faults and "only" restricts them to the named ones. The second crashes the controller before it gets
// the response to its third write. The third crashes it after its fifth write and then serves pods as they were at its second write. The last delays
// the watch event for the pod's third change until the TaskRun's second change arrives.
func (p Plan) String() string {
	words := []string{fmt.Sprintf("seed=%d workload=%s", p.Seed, quoted(p.Workload))}
	if p.Chaos != 0 {
		words = append(words, "chaos="+strconv.FormatFloat(p.Chaos, 'g', -1, 64))
	}
	if p.Registry {
		words = append(words, "registry=true")
	}
	if p.Sharded {
		words = append(words, "sharded=true")
	}
	for _, name := range slices.Sorted(maps.Keys(p.Only)) {
		words = append(words, "only="+quoted(name))
	}
	if p.Only != nil && len(p.Only) == 0 {
		words = append(words, "only=")
	}
	if c := p.Crash; c != nil {
		words = append(words, fmt.Sprintf("crash=%d:%s", c.Write, phaseNames()[c.When]))
	}
	if s := p.StaleRestart; s != nil {
		words = append(words, fmt.Sprintf("stale=%s:%d:%d", s.Resource, s.Seen, s.Lost))
	}
	if u := p.MissedEvent; u != nil {
		words = append(words, fmt.Sprintf("unseen=%s:%s:%s", u.Actor, u.Event, u.Until))
	}
	return strings.Join(words, " ")
}

func quoted(s string) string { return strings.ReplaceAll(strconv.Quote(s), "'", `\u0027`) }

// phaseNames maps each phase of an API request at which the controller can crash to that phase's name in a plan's text form.
func phaseNames() map[apiserver.Phase]string {
	return map[apiserver.Phase]string{
		apiserver.BeforeActing: "unsent", apiserver.BeforeResponse: "unanswered", apiserver.AfterResponse: "answered",
	}
}

// ParsePlan reads the text of a plan.
func ParsePlan(text string) (Plan, error) {
	var p Plan
	for rest := strings.TrimSpace(text); rest != ""; rest = strings.TrimSpace(rest) {
		name, after, ok := strings.Cut(rest, "=")
		if !ok {
			return p, fmt.Errorf("invalid plan: got %q, want name=value", rest)
		}
		var value string
		var err error
		if value, rest, err = valueOf(after); err == nil {
			err = p.set(name, value)
		}
		if err != nil {
			return p, fmt.Errorf("invalid %s in plan: %w", name, err)
		}
	}
	if p.Workload == "" {
		return p, fmt.Errorf("the plan %q names no workload", text)
	}
	return p, nil
}

// valueOf splits text into its leading value, which may be quoted, and the rest.
func valueOf(text string) (value, rest string, err error) {
	if !strings.HasPrefix(text, `"`) {
		value, rest, _ = strings.Cut(text, " ")
		return value, rest, nil
	}
	prefix, err := strconv.QuotedPrefix(text)
	if err != nil {
		return "", "", fmt.Errorf("%q: %w", text, err)
	}
	value, err = strconv.Unquote(prefix)
	return value, text[len(prefix):], err
}

func (p *Plan) set(name, value string) (err error) {
	if name != "workload" && name != "only" && strings.ContainsFunc(value, invalidRune) {
		return fmt.Errorf("%q must be printable ASCII without spaces or quotes", value)
	}
	switch name {
	case "seed":
		seed, err := strconv.ParseUint(value, 10, 64)
		p.Seed = schedule.Seed(seed)
		return err
	case "workload":
		p.Workload = value
	case "chaos":
		p.Chaos, err = strconv.ParseFloat(value, 64)
		if !(p.Chaos >= 0 && p.Chaos < 1e6) { // also rejects NaN
			return fmt.Errorf("%s must be at least 0 and less than 1e6", value)
		}
	case "registry":
		p.Registry, err = strconv.ParseBool(value)
	case "sharded":
		p.Sharded, err = strconv.ParseBool(value)
	case "only":
		if p.Only == nil {
			p.Only = map[string]bool{}
		}
		if value != "" {
			p.Only[value] = true
		}
	case "crash":
		p.Crash, err = parseCrash(value)
	case "stale":
		p.StaleRestart, err = parseStale(value)
	case "unseen":
		p.MissedEvent, err = parseUnseen(value)
	default:
		return fmt.Errorf("unknown key; use seed, workload, chaos, registry, sharded, only, crash, stale or unseen")
	}
	return err
}

func invalidRune(c rune) bool { return c <= ' ' || c > '~' || c == '"' || c == '\'' }

func parseCrash(value string) (*Crash, error) {
	write, when, _ := strings.Cut(value, ":")
	n, err := strconv.Atoi(write)
	if err != nil {
		return nil, err
	}
	for moment, word := range phaseNames() {
		if word == when {
			return &Crash{Write: n, When: moment}, nil
		}
	}
	return nil, fmt.Errorf("%q must be unsent, unanswered or answered", when)
}

func parseStale(value string) (*StaleRestart, error) {
	parts := strings.Split(value, ":")
	if len(parts) != 3 {
		return nil, fmt.Errorf("%q is not RESOURCE:SEEN:LOST", value)
	}
	seen, err := strconv.Atoi(parts[1])
	if err != nil {
		return nil, err
	}
	lost, err := strconv.Atoi(parts[2])
	return &StaleRestart{Resource: parts[0], Seen: seen, Lost: lost}, err
}

func parseUnseen(value string) (*MissedEvent, error) {
	parts := strings.Split(value, ":")
	if len(parts) != 3 {
		return nil, fmt.Errorf("%q is not PROCESS:CHANGE:CHANGE", value)
	}
	event, err := parseChange(parts[1])
	if err != nil {
		return nil, err
	}
	until, err := parseChange(parts[2])
	return &MissedEvent{Actor: parts[0], Event: event, Until: until}, err
}

func parseChange(value string) (Change, error) {
	path, nth, _ := strings.Cut(value, "#")
	parts := strings.Split(path, "/")
	n, err := strconv.Atoi(nth)
	if err != nil || len(parts) != 3 {
		return Change{}, fmt.Errorf("%q is not RESOURCE/NAMESPACE/NAME#NTH", value)
	}
	return Change{Resource: parts[0], Key: types.NamespacedName{Namespace: parts[1], Name: parts[2]}, Nth: n}, nil
}
