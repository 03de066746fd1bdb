package reconciletest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/reconcile"
	"millrace/test/util/transcript"
)

// maxRounds limits how many times Settle reconciles each run, so that a reconciler that never settles fails the test instead of hanging it.
const maxRounds = 100

func (c *Cluster) doReconcile(command transcript.Command) error {
	names := slices.DeleteFunc(command.Words(), func(word string) bool { return word == "once" })
	if i := slices.IndexFunc(names, func(name string) bool { return !c.runs[name] }); i >= 0 {
		return fmt.Errorf("the cache has never had a run named %q", names[i])
	}
	before := c.conditions()
	if command.Has("once") {
		c.reconcileRound(names, true)
	} else if err := c.Settle(names...); err != nil {
		return err
	}
	after := c.conditions()
	for _, name := range c.Names(c.Kind) {
		if after[name] != before[name] && after[name] != noCondition {
			c.Printf("%s %s %s", strings.ToLower(c.Kind), name, after[name])
		}
	}
	if len(c.output) == 0 {
		c.Printf("nothing to report")
	}
	return nil
}

// conditions describes each run's condition. It omits the condition message of an unfinished run, because that message changes with every step.
func (c *Cluster) conditions() map[string]string {
	conditions := map[string]string{}
	for name, raw := range c.objects[c.Kind] {
		conditions[name] = DescribeCondition(raw)
		if strings.HasPrefix(conditions[name], unfinished) {
			conditions[name], _, _ = strings.Cut(conditions[name], ": ")
		}
	}
	return conditions
}

// Settle reconciles the named runs repeatedly, until the reconciler makes no API requests or only repeats the same ones. Without names, it reconciles all runs.
func (c *Cluster) Settle(names ...string) error {
	var previous []string
	for range maxRounds {
		version, printed := c.version, len(c.output)
		round := c.reconcileRound(names, false)
		switch {
		case len(round) == 0:
			return nil
		case c.version == version && slices.Equal(round, previous):
			c.output = c.output[:printed]
			c.Printf("every further reconcile repeats: %s", strings.Join(round, ", "))
			return nil
		}
		previous = round
	}
	return fmt.Errorf("the reconciler has not settled after %d rounds; the last one did: %q", maxRounds, previous)
}

// reconcileRound reconciles each named run once, or every run if names is empty. The result has one entry per API request,
// plus the entry "requeue" for each reconcile that failed or set Requeue.
func (c *Cluster) reconcileRound(names []string, printResult bool) (round []string) {
	if len(names) == 0 {
		names = slices.Sorted(maps.Keys(c.runs))
	}
	for _, name := range names {
		first := len(c.Requests)
		result, err := c.Reconciler().Reconcile(c.tb.Context(), Key(name))
		if reconcile.IsTerminal(err) {
			c.tb.Fatalf("reconciling %s: got the terminal error %q, want an error that is retried", name, err)
		}
		if printResult || err != nil {
			c.Printf("%s", describeResult(result, err))
		}
		for _, r := range c.Requests[first:] {
			if r.Err != nil {
				round = append(round, r.String()+" (fails)")
			} else {
				round = append(round, r.String())
			}
		}
		if err != nil || result.Requeue {
			round = append(round, "requeue")
		}
		if c.afterReconcile != nil {
			c.afterReconcile(err)
		}
	}
	return round
}

func describeResult(result reconcile.Result, err error) string {
	switch {
	case errors.Is(err, errLost):
		return "the reconcile fails, and is retried" // omit the error text, which contains a URL
	case err != nil:
		return "the reconcile fails, and is retried: " + err.Error()
	case result.RequeueAfter != 0:
		return "requeue after " + result.RequeueAfter.String()
	case result.Requeue:
		return "requeue with backoff"
	default:
		return "no requeue"
	}
}

// reportRequest prints an API request. Reads, repeated failures and patches of a run's metadata or status
// are printed only if the command has the option show=requests.
func (c *Cluster) reportRequest(r *Request) {
	line := r.String()
	if c.Detail != nil {
		if detail := c.Detail(r); detail != "" {
			line += " (" + detail + ")"
		}
	}
	if r.Err != nil {
		line += " fails: " + r.Err.Error()
	}
	read := slices.Contains([]string{"get", "list", "watch"}, r.Verb) && (r.Err == nil || apierrors.IsNotFound(r.Err))
	patchedRun := r.Verb == "patch" && r.Kind == c.Kind && r.Err == nil
	ownWrite := patchedRun && decode(r.Body).Object["spec"] == nil
	failsAgain := r.Err != nil && slices.Contains(c.output, line+"\n")
	if read || ownWrite || failsAgain {
		c.Showf("requests", "%s", line)
	} else {
		c.Printf("%s", line)
	}
}
