package reconciletest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/test/util/transcript"
)

var errLost = errors.New("connection reset by peer")

// A fault makes requests fail.
type fault struct {
	request string // a prefix that selects the requests to fail, such as "patch taskrun"; empty selects all requests
	skip    int    // the number of matching requests to let through before failing one
	every   bool
	name    string // of the error
	message string
	onFail  func() // optional
}

// err returns the error to inject for a request. The second result is false if f.name is unknown. The fault "garbled" has no error,
// because it only corrupts the response body.
func (f *fault) err(r *Request) (injected error, known bool) { //nolint:revive // the error is the value
	switch f.name {
	case "already-exists":
		return apierrors.NewAlreadyExists(r.Resource, r.Name), true
	case "bad-request":
		return apierrors.NewBadRequest(cmp.Or(f.message, "the request is invalid")), true
	case "conflict":
		return conflict(r), true
	case "forbidden":
		return apierrors.NewForbidden(r.Resource, r.Name, errors.New(cmp.Or(f.message, "permission denied"))), true
	case "internal":
		return apierrors.NewInternalError(errors.New(cmp.Or(f.message, "the server is broken"))), true
	case "invalid":
		cause := field.Forbidden(field.NewPath("spec"), cmp.Or(f.message, "not allowed"))
		return apierrors.NewInvalid(schema.GroupKind{Kind: r.Kind}, r.Name, field.ErrorList{cause}), true
	case "overloaded":
		return apierrors.NewTooManyRequests("too many requests", 1), true
	case "quota":
		return apierrors.NewForbidden(r.Resource, r.Name, errors.New("exceeded quota: "+r.Resource.Resource)), true
	case "unauthorized":
		return apierrors.NewUnauthorized("Unauthorized"), true
	case "lost-request", "lost-response":
		return errLost, true
	default:
		return nil, f.name == "garbled"
	}
}

func (c *Cluster) doFail(command transcript.Command) (err error) {
	when := command.Word(0)
	if when == "none" {
		c.faults = nil
		return nil
	}
	if when != "next" && when != "every" {
		return fmt.Errorf("unknown subcommand %q: want next, every or none", when)
	}
	f := &fault{request: strings.Join(command.Words()[1:], " "), every: when == "every", name: command.Value("error"), message: command.Input}
	if _, known := f.err(&Request{}); !known {
		return fmt.Errorf("unknown error %q: see the documentation of package reconciletest", f.name)
	}
	f.skip, err = strconv.Atoi(cmp.Or(command.Value("skip"), "0"))
	c.faults = append(c.faults, f)
	return err
}

// respondOrFail answers a request, unless a fault applies to it.
func (c *Cluster) respondOrFail(r *Request) ([]byte, error) {
	for i, f := range c.faults {
		if f.request != "" && !strings.HasPrefix(r.String()+" ", f.request+" ") {
			continue
		}
		if f.skip--; f.skip >= 0 {
			continue
		}
		if !f.every {
			c.faults = slices.Delete(c.faults, i, i+1)
		}
		if f.onFail != nil {
			f.onFail()
		}
		if f.name == "lost-response" {
			_, _ = c.Respond(r)
		}
		err, _ := f.err(r)
		return fmt.Appendf(nil, `{"kind":%q,"spec":"garbled"}`, r.Kind), err
	}
	return c.Respond(r)
}

// PlayWithFaults checks that no single failed API request changes the outcome of the test scripts that match a glob pattern.
//
// It replays each test case many times, and fails one request in each replay. It tries every request with every error in errorNames, both with and
// without restarting the reconciler after a failed reconcile. The caches are paused from the failed request to the end of that reconcile.
// Commands that call the reconciler may print different output. All other commands must print the output that the script expects.
func PlayWithFaults(t *testing.T, pattern string, start func(*testing.T) *Cluster, errorNames ...string) {
	t.Helper()
	for _, file := range transcript.Read(t, pattern) {
		for _, c := range file.Cases {
			for _, name := range errorNames {
				t.Run(file.Name+"/"+c.Name+"/"+name, func(t *testing.T) {
					playWithFaultAtEachRequest(t, c.Steps, start, name, false)
					playWithFaultAtEachRequest(t, c.Steps, start, name, true)
				})
			}
		}
	}
}

func playWithFaultAtEachRequest(t *testing.T, steps []*transcript.Step, start func(*testing.T) *Cluster, errorName string, restart bool) {
	t.Helper()
	for n, injected := 0, true; injected; n++ {
		injected = false
		synctest.Test(t, func(t *testing.T) {
			c := start(t)
			situation := "no failed request"
			c.faults = []*fault{{skip: n, name: errorName, onFail: func() {
				injected, c.paused = true, true
				situation = fmt.Sprintf("request %d (%s) failing, restart=%t", n, c.Requests[n], restart)
			}}}
			c.afterReconcile = func(err error) {
				c.resumeCaches()
				if err != nil && restart {
					c.Restart()
				}
			}
			for _, step := range steps {
				injectedBefore := injected
				if got, err := c.Play(step.Command); err != nil || got != step.Output && !c.Commands[step.Verb].Reconciles {
					t.Fatalf("%s, with %s: got the error %v and the output:\n%s\nwant:\n%s", step.Position, situation, err, got, step.Output)
				}
				if injected != injectedBefore { // the request may have been made outside a reconcile
					c.resumeCaches()
				}
			}
		})
	}
}
