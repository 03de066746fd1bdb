package testcluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// EtcdURL is the URL of etcd's JSON gateway in a devcluster. It is reachable only from the network namespace of the devcluster's "node" process.
const EtcdURL = "http://127.0.0.1:2379/v3/"

// EtcdCommand returns a curl command that posts the same request n times to a devcluster's etcd. The command prints the responses.
// The argument path is relative to [EtcdURL], such as "kv/range".
func (c *Cluster) EtcdCommand(ctx context.Context, path string, request any, n int) (*exec.Cmd, error) {
	node, err := c.Process("node")
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	curl := []string{"curl", "--silent", "--fail", "--no-buffer", "--noproxy", "*", "--data", string(body)}
	args := slices.Concat([]string{fmt.Sprintf("--net=/proc/%d/ns/net", node)}, curl, slices.Repeat([]string{EtcdURL + path}, n))
	return exec.CommandContext(ctx, "nsenter", args...), nil
}

// Etcd posts one request to a devcluster's etcd, and decodes the response.
func (c *Cluster) Etcd(ctx context.Context, path string, request, response any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	post, err := http.NewRequestWithContext(ctx, http.MethodPost, EtcdURL+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	reply, err := c.inNode.RoundTrip(post)
	if err != nil {
		return fmt.Errorf("etcd request %s: %w", path, err)
	}
	defer reply.Body.Close()
	text, err := io.ReadAll(reply.Body)
	if err != nil || reply.StatusCode != http.StatusOK {
		return errors.Join(fmt.Errorf("etcd request %s: %s: %s", path, reply.Status, text), err)
	}
	return json.Unmarshal(text, response)
}

// An EtcdEntry is an object as etcd stores it.
type EtcdEntry struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value"`
}

// EtcdGet returns the entries whose keys start with prefix.
func (c *Cluster) EtcdGet(ctx context.Context, prefix string) ([]EtcdEntry, error) {
	var response struct {
		Entries []EtcdEntry `json:"kvs"`
	}
	err := c.Etcd(ctx, "kv/range", map[string]any{"key": []byte(prefix), "range_end": []byte(prefix + "\xff")}, &response)
	return response.Entries, err
}

// EtcdPut stores objects directly, which avoids the API server's work for a write. Each gets its own revision, as the API server expects.
func (c *Cluster) EtcdPut(ctx context.Context, entries ...EtcdEntry) error {
	for _, entry := range entries {
		if err := c.Etcd(ctx, "kv/put", entry, &struct{}{}); err != nil {
			return err
		}
	}
	return nil
}

// EtcdRevision returns etcd's current revision.
func (c *Cluster) EtcdRevision(ctx context.Context) (int64, error) {
	var response struct {
		Header struct {
			Revision int64 `json:"revision,string"`
		} `json:"header"`
	}
	err := c.Etcd(ctx, "kv/range", map[string]any{"key": []byte("/")}, &response)
	return response.Header.Revision, err
}

// EtcdWrites returns the number of bytes written to etcd for each resource, such as "pods", in the revision range (before, last].
// Like etcd's own metric, it counts the keys and values of put operations.
func (c *Cluster) EtcdWrites(ctx context.Context, before, last int64) (map[string]int, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	everyKey := []byte{0}
	watch := map[string]any{"create_request": map[string]any{"key": everyKey, "range_end": everyKey, "start_revision": before + 1}}
	cmd, err := c.EtcdCommand(ctx, "watch", watch, 1)
	if err != nil {
		return nil, err
	}
	history, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	written, err := sumWrites(history, last)
	cancel()
	_ = cmd.Wait() // always an error, because a watch ends only when its command is killed
	return written, err
}

// sumWrites reads the responses of an etcd watch up to revision "last", and returns the bytes that put operations wrote for each resource.
func sumWrites(history io.Reader, last int64) (map[string]int, error) {
	written := map[string]int{}
	for responses := json.NewDecoder(history); ; {
		var response struct {
			Result struct {
				Events []struct {
					Type string `json:"type"`
					KV   struct {
						Key      []byte `json:"key"`
						Value    []byte `json:"value"`
						Revision int64  `json:"mod_revision,string"`
					} `json:"kv"`
				} `json:"events"`
			} `json:"result"`
		}
		if err := responses.Decode(&response); err != nil {
			return nil, fmt.Errorf("read etcd's history up to revision %d: %w", last, err)
		}
		for _, e := range response.Result.Events {
			if e.Type != "DELETE" {
				path := strings.TrimPrefix(strings.TrimPrefix(string(e.KV.Key), "/registry/"), "tekton.dev/")
				resource, _, _ := strings.Cut(path, "/")
				written[resource] += len(e.KV.Key) + len(e.KV.Value)
			}
			if e.KV.Revision >= last {
				return written, nil
			}
		}
	}
}
