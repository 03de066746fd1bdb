package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// etcd returns a command that posts a request to the JSON gateway of the devcluster's etcd,
// which listens only in the node's network namespace.
func (c *cluster) etcd(ctx context.Context, path string, request object) (*exec.Cmd, error) {
	node, err := os.ReadFile(filepath.Join(c.state, "pid", "node"))
	if err != nil {
		return nil, fmt.Errorf("the etcd workload needs a devcluster's own kubeconfig file: %w", err)
	}
	body, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	pid, _, _ := strings.Cut(string(node), " ")
	return exec.CommandContext(ctx, "nsenter", "--net=/proc/"+pid+"/ns/net",
		"curl", "--silent", "--fail", "--no-buffer", "--noproxy", "*", "--data", string(body), "http://127.0.0.1:2379"+path), nil
}

// revision returns etcd's current revision.
func (c *cluster) revision(ctx context.Context) (int64, error) {
	cmd, err := c.etcd(ctx, "/v3/kv/range", object{"key": []byte("/")})
	if err != nil {
		return 0, err
	}
	raw, err := cmd.Output()
	if err != nil {
		return 0, fmt.Errorf("read etcd's revision: %w", err)
	}
	var response struct {
		Header struct {
			Revision int64 `json:"revision,string"`
		} `json:"header"`
	}
	err = json.Unmarshal(raw, &response)
	return response.Header.Revision, err
}

// writes returns the kilobytes written to etcd in the revision range (before, last], by watching etcd's history.
func (c *cluster) writes(ctx context.Context, before, last int64) (sample, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	everyKey := []byte{0}
	cmd, err := c.etcd(ctx, "/v3/watch", object{"create_request": object{"key": everyKey, "range_end": everyKey, "start_revision": before + 1}})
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
	_ = cmd.Wait() // the error is expected, because the watch command has to be killed
	return written, err
}

// sumWrites returns the total size in kilobytes of the keys and values in an etcd watch's PUT events.
// etcd's own metric for written bytes counts the same way.
func sumWrites(history io.Reader, last int64) (sample, error) {
	written := sample{}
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
				size := float64(len(e.KV.Key)+len(e.KV.Value)) / 1000
				written[total] += size
				written[kindOf(e.KV.Key)] += size
			}
			if e.KV.Revision >= last {
				return written, nil
			}
		}
	}
}

func kindOf(key []byte) string {
	key = bytes.TrimPrefix(bytes.TrimPrefix(key, []byte("/registry/")), []byte("tekton.dev/"))
	switch kind, _, _ := strings.Cut(string(key), "/"); kind {
	case "pods", "taskruns", "pipelineruns":
		return kind
	}
	return "other"
}
