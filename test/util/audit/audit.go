// Package audit reads an API server's audit log, so that tests can count a client's requests
// without relying on the client.
package audit

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

// A Request is an API request that the server has completed.
type Request struct {
	Received time.Time
	Code     int // HTTP status code
	User     string
	Pod      string // the pod that the request's token is bound to, if any
	Verb     string
	Resource string // "pods", "taskruns/status"
	// Namespace is empty for cluster-scoped objects, and for lists and watches across all namespaces.
	Namespace, Name string
	// Path is set only for a request without a resource, such as discovery.
	Path string
}

// event holds the needed fields of an audit.k8s.io/v1 Event, which is one line of the log.
type event struct {
	Stage string `json:"stage"`
	Verb  string `json:"verb"`
	URI   string `json:"requestURI"`
	User  struct {
		Username string              `json:"username"`
		Extra    map[string][]string `json:"extra"`
	} `json:"user"`
	ObjectRef struct {
		Resource    string `json:"resource"`
		Subresource string `json:"subresource"`
		Namespace   string `json:"namespace"`
		Name        string `json:"name"`
	} `json:"objectRef"`
	ResponseStatus struct {
		Code int `json:"code"`
	} `json:"responseStatus"`
	RequestReceivedTimestamp time.Time `json:"requestReceivedTimestamp"`
}

// parseCompleted parses a line of the log. It returns false unless the line records a completed request.
func parseCompleted(line []byte) (Request, bool) {
	var e event
	if json.Unmarshal(line, &e) != nil || e.Stage != "ResponseComplete" {
		return Request{}, false // the server may still be writing this line
	}
	r := Request{
		Received: e.RequestReceivedTimestamp, Code: e.ResponseStatus.Code, User: e.User.Username,
		Verb: e.Verb, Resource: e.ObjectRef.Resource, Namespace: e.ObjectRef.Namespace, Name: e.ObjectRef.Name,
	}
	if r.Resource == "" {
		r.Path = e.URI
	}
	if e.ObjectRef.Subresource != "" {
		r.Resource += "/" + e.ObjectRef.Subresource
	}
	if pod := e.User.Extra["authentication.kubernetes.io/pod-name"]; len(pod) == 1 {
		r.Pod = pod[0]
	}
	return r, true
}

// Calls counts a user's requests in a namespace, keyed by "verb resource". It omits Events, which are sent
// asynchronously, and cluster-wide lists and watches, which have no namespace.
func Calls(log, user, namespace string) (map[string]int, error) {
	f, err := os.Open(log)
	if err != nil {
		return nil, fmt.Errorf("audit log: %w", err)
	}
	defer f.Close()
	calls := map[string]int{}
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 4<<20)
	for lines.Scan() {
		r, is := parseCompleted(lines.Bytes())
		if is && r.User == user && r.Namespace == namespace && r.Resource != "events" {
			calls[r.Verb+" "+r.Resource]++
		}
	}
	return calls, lines.Err()
}

// A Tail reads the entries that are appended to an audit log. Create one with [FromNow]. [Tail.Follow] closes the file on return.
type Tail struct {
	name string
	file *os.File
}

// FromNow opens the log at its current end. The Tail sees every later request, even if Follow is called much later.
func FromNow(log string) (*Tail, error) {
	f, err := os.Open(log)
	if err != nil {
		return nil, fmt.Errorf("audit log: %w", err)
	}
	if _, err := f.Seek(0, io.SeekEnd); err != nil {
		return nil, errors.Join(fmt.Errorf("audit log: %w", err), f.Close())
	}
	return &Tail{log, f}, nil
}

// Follow passes every completed request to the callback, in log order, and continues across log rotation. It returns nil
// when ctx is cancelled. Call it only once.
func (t *Tail) Follow(ctx context.Context, each func(Request)) error {
	f := t.file
	defer func() { f.Close() }()
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	lines := bufio.NewReader(f)
	var partial []byte // a line whose newline has not been written yet
	for {
		next := successor(f, t.name) // check for rotation before reading, so that the last lines of f are not missed
		for {
			part, err := lines.ReadBytes('\n')
			partial = append(partial, part...)
			if errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				return fmt.Errorf("audit log: %w", err)
			}
			if r, is := parseCompleted(partial); is {
				each(r)
			}
			partial = partial[:0]
		}
		if next != nil {
			f.Close() //nolint:errcheck // the file is read-only
			f, partial = next, nil
			lines.Reset(f)
			continue
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return nil
		}
	}
}

// successor opens the new log file if the server has rotated f, and otherwise returns nil.
func successor(f *os.File, log string) *os.File {
	old, err := f.Stat()
	if err != nil {
		return nil
	}
	now, err := os.Stat(log)
	if err != nil || os.SameFile(old, now) {
		return nil // the file is briefly missing during rotation
	}
	next, err := os.Open(log)
	if err != nil {
		return nil
	}
	return next
}
