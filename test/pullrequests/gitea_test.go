//go:build e2e

package pullrequests

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"testing"

	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

type object = map[string]any

// rendered receives a response that is HTML instead of JSON.
type rendered []byte

var (
	giteaURL = os.Getenv("GITEA_URL")
	inNode   = &http.Client{Timeout: patience, Transport: &http.Transport{
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			return testcluster.InNodeNetwork(func() (net.Conn, error) { return new(net.Dialer).DialContext(ctx, network, address) })
		},
	}}
)

// A user calls Gitea's API.
type user struct {
	t           *testing.T
	name, token string
}

// login waits for Gitea, and creates a token for one of the users of gitea.sh.
func login(t *testing.T, name string, scopes ...string) user {
	t.Helper()
	if giteaURL == "" {
		t.Fatal("GITEA_URL is not set; run make e2e WHAT=pull-requests")
	}
	u := user{t, name, "test-password"}
	var token struct{ SHA1 string }
	eventually(t, "Gitea", func() bool {
		return u.try("POST", "/users/"+name+"/tokens", object{"name": rand.Text(), "scopes": scopes}, &token) == nil
	})
	return user{t, name, token.SHA1}
}

func (u user) call(method, path string, body object, result any) {
	u.t.Helper()
	require.NoError(u.t, u.try(method, path, body, result))
}

func (u user) try(method, path string, body object, result any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(context.Background(), method, giteaURL+"/api/v1"+path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.SetBasicAuth(u.name, u.token)
	response, err := inNode.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err = io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s: %s", method, path, response.Status, text)
	}
	if err != nil || result == nil {
		return err
	}
	if page, ok := result.(*rendered); ok {
		*page = text
		return nil
	}
	return json.Unmarshal(text, result)
}
