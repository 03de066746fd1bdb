package why

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/cli/command"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/inspect"
)

// A replicaGetter gets debugPath from a replica. It may return errUnknownKey.
type replicaGetter func(replica string, query url.Values) ([]byte, error)

const debugPath = "debug/key"

var errUnknownKey = errors.New("unknown run")

// isUnknownKey reports whether an error response means that the replica does not know the key. That
// includes "no such controller", because a replica without a shard runs no controllers.
func isUnknownKey(body []byte) bool {
	return strings.Contains(string(body), inspect.UnknownKey) || strings.Contains(string(body), inspect.UnknownController)
}

var standbyResponse = regexp.MustCompile(`(?m)^replica +does not lead|^  "leads": false`)

func (q Question) accept() string {
	if q.Format == "json" || q.Format == "yaml" {
		return "application/json"
	}
	return "text/plain"
}

// queryReplicas prints the response of the first active replica that knows the key. If there is
// none, it prints a standby replica's response. A Forbidden error ends the search, because all
// replicas require the same permission.
func (q Question) queryReplicas(replicas []string, get replicaGetter, out io.Writer) error {
	var standbyBody []byte
	var errs []error
	for _, replica := range replicas {
		body, err := q.queryControllers(replica, get)
		switch {
		case errors.Is(err, errUnknownKey):
		case apierrors.IsForbidden(err):
			return err
		case err != nil:
			errs = append(errs, err)
		case standbyResponse.Match(body):
			standbyBody = body
		default:
			return q.printResponse(body, out)
		}
	}
	if standbyBody != nil {
		return q.printResponse(standbyBody, out)
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	return fmt.Errorf("no %s of that name is known: %s", strings.Join(q.Controllers, " or "), q.Key)
}

// queryControllers queries each controller of one replica until one knows the key.
func (q Question) queryControllers(replica string, get replicaGetter) ([]byte, error) {
	for _, controller := range q.Controllers {
		body, err := get(replica, url.Values{"controller": {controller}, "key": {q.Key.String()}})
		if !errors.Is(err, errUnknownKey) {
			return body, err
		}
	}
	return nil, errUnknownKey
}

func (q Question) printResponse(body []byte, out io.Writer) error {
	if q.accept() != "text/plain" {
		return command.PrintJSONOrYAML(out, q.Format, json.RawMessage(body))
	}
	_, err := io.WriteString(out, terminal.Plain(string(body), "\n\t"))
	return err
}
