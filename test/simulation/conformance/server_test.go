//go:build e2e

package conformance_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"millrace/test/simulation/conformance"
	"millrace/test/util/golden"
)

// TestRealAPIServerMatchesRecordedResponses needs a cluster without Millrace. Millrace's webhooks and CEL rules would change the responses, and the simulated
// server has neither. The request scripts run in parallel because they mostly wait.
func TestRealAPIServerMatchesRecordedResponses(t *testing.T) {
	server := connect(t)
	applyCRDs(t, server)
	var exchanges, equal atomic.Int64
	var all sync.WaitGroup
	for _, script := range scripts(t) {
		all.Go(func() {
			n, same, err := runScript(t, server, script)
			if err != nil {
				t.Error(err)
			}
			exchanges.Add(int64(n))
			equal.Add(int64(same))
		})
	}
	all.Wait()
	fmt.Printf("exchanges=%d equal=%d\n", exchanges.Load(), equal.Load())
}

// runScript runs a script and compares the responses with the recorded ones. When golden files are being updated, it records the responses instead.
func runScript(t *testing.T, server realServer, script *conformance.Script) (exchanges, equal int, err error) {
	t.Helper()
	name := strings.TrimSuffix(script.Name, ".txt")
	ns, err := server.newNamespace(t, name)
	if err != nil {
		return 0, 0, err
	}
	answers, err := server.Run(t.Context(), script, ns)
	if err != nil {
		return 0, 0, err
	}
	for i, e := range script.Exchanges {
		if golden.Updating() {
			e.Answer = answers[i]
		}
		if e.Answer == answers[i] {
			equal++
		} else {
			t.Errorf("%s: %s\nrecorded\n%s\nanswered\n%s", name, e.Title, e.Answer, answers[i])
		}
	}
	if golden.Updating() {
		err = os.WriteFile(filepath.Join("testdata", script.Name), []byte(script.String()), 0o644)
	}
	return len(answers), equal, err
}

// applyCRDs applies the project's CRDs, reduced to what the simulated server supports: no conversion and no CEL rules.
func applyCRDs(t *testing.T, server realServer) {
	t.Helper()
	files, err := filepath.Glob("../../../crds/*.dev_*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no CRDs: %v", err)
	}
	for _, file := range append(files, widgetsCRD) {
		raw, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var crd map[string]any
		if err := yaml.Unmarshal(raw, &crd); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		withoutRules(crd)
		spec := crd["spec"].(map[string]any)
		delete(spec, "conversion")
		if versions := spec["versions"].([]any); storedFirst(versions) {
			spec["versions"] = versions[:1]
		}
		body, err := json.Marshal(crd)
		if err != nil {
			t.Fatal(err)
		}
		name := crd["metadata"].(map[string]any)["name"].(string)
		server.applyCRD(t, name, body)
		server.untilWatched(t, spec)
	}
}

// storedFirst reports whether a CRD's first version is v1. The other versions of such a CRD need the conversion webhook.
func storedFirst(versions []any) bool {
	first := versions[0].(map[string]any)
	return first["name"] == "v1"
}

// withoutRules removes all CEL rules from a schema and enables pruning of unknown fields, to match the simulated server.
func withoutRules(node any) {
	switch node := node.(type) {
	case map[string]any:
		delete(node, "x-kubernetes-validations")
		if node["type"] == "object" && node["properties"] != nil {
			delete(node, "x-kubernetes-preserve-unknown-fields")
		}
		for _, below := range node {
			withoutRules(below)
		}
	case []any:
		for _, below := range node {
			withoutRules(below)
		}
	}
}

func (s realServer) applyCRD(t *testing.T, name string, body []byte) {
	t.Helper()
	crds := s.core.RESTClient()
	at := "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + name
	t.Cleanup(func() { // later tests install the complete CRDs
		_ = crds.Delete().AbsPath(at).Do(context.WithoutCancel(t.Context())).Error()
	})
	err := crds.Patch(types.ApplyPatchType).AbsPath(at).Param("fieldManager", "dialogue").Param("force", "true").Body(body).Do(t.Context()).Error()
	if err != nil {
		t.Fatalf("apply %s: %v", name, err)
	}
	err = until(t.Context(), func(ctx context.Context) bool {
		raw, err := crds.Get().AbsPath(at).Do(ctx).Raw()
		return err == nil && bytes.Contains(raw, []byte(`"type":"Established"`))
	})
	if err != nil {
		t.Fatalf("%s is not established: %v", name, err)
	}
}

// untilWatched waits until a new CRD can be watched. The server returns 429 until its watch cache is ready.
func (s realServer) untilWatched(t *testing.T, spec map[string]any) {
	t.Helper()
	first, names := spec["versions"].([]any)[0].(map[string]any), spec["names"].(map[string]any)
	at := fmt.Sprintf("/apis/%s/%s/%s", spec["group"], first["name"], names["plural"])
	err := until(t.Context(), func(ctx context.Context) bool {
		events, err := s.core.RESTClient().Get().AbsPath(at).Param("watch", "1").Stream(ctx)
		return err == nil && events.Close() == nil
	})
	if err != nil {
		t.Fatalf("%s cannot be watched: %v", at, err)
	}
}

// until polls a condition for up to five minutes, which allows for slow machines.
func until(ctx context.Context, is func(context.Context) bool) error {
	return wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, 5*time.Minute, true, func(ctx context.Context) (bool, error) { return is(ctx), nil })
}

// A realServer is a cluster's API server, with a client for test setup.
type realServer struct {
	*conformance.Server

	core typedcorev1.CoreV1Interface
}

// newNamespace creates a namespace with a unique name, and waits for its default ServiceAccount and CA ConfigMap.
func (s realServer) newNamespace(t *testing.T, script string) (string, error) {
	t.Helper()
	name := fmt.Sprintf("dialogue-%s-%x", script, time.Now().UnixNano()&0xffffff)
	ns := &corev1.Namespace{Name: name}
	if _, err := s.core.Namespaces().Create(t.Context(), ns, metav1.CreateOptions{}); err != nil {
		return "", err
	}
	t.Cleanup(func() {
		_ = s.core.Namespaces().Delete(context.WithoutCancel(t.Context()), name, metav1.DeleteOptions{})
	})
	return name, until(t.Context(), func(ctx context.Context) bool {
		_, account := s.core.ServiceAccounts(name).Get(ctx, "default", metav1.GetOptions{})
		_, authority := s.core.ConfigMaps(name).Get(ctx, "kube-root-ca.crt", metav1.GetOptions{})
		return account == nil && authority == nil
	})
}

func connect(t *testing.T) realServer {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		t.Fatal(err)
	}
	config.QPS = -1
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	core, err := typedcorev1.NewForConfigAndClient(config, client)
	if err != nil {
		t.Fatal(err)
	}
	return realServer{core: core, Server: &conformance.Server{
		URL: config.Host, Client: client, Compact: compact,
		Pause: func(ctx context.Context) error {
			select {
			case <-time.After(50 * time.Millisecond):
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		},
	}}
}

// compact compacts only etcd's first revision, which affects no other client. etcd is reachable only from the node's
// network namespace.
func compact(ctx context.Context) error {
	file := filepath.Join(filepath.Dir(os.Getenv("KUBECONFIG")), "pid", "node")
	pid, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("find devcluster's node: %w", err)
	}
	node, _, _ := bytes.Cut(pid, []byte(" "))
	out, err := exec.CommandContext(ctx, "nsenter", fmt.Sprintf("--net=/proc/%s/ns/net", node),
		"curl", "-sS", "http://127.0.0.1:2379/v3/kv/compaction", "-d", `{"revision":"2"}`).CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("revision")) && !bytes.Contains(out, []byte("compacted")) {
		return fmt.Errorf("compact etcd: %w: %s", err, out)
	}
	return nil
}
