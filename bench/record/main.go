// Record saves the raw watch streams of TaskRuns and their pods while a command creates them, or
// of PipelineRuns while a simulated cluster runs them.
//
//	record -out DIR COMMAND [ARG...]
//	record -out DIR -model MILLRACE FILE...
//
// It writes one zstd-compressed stream per resource and format, and the first page of a list.
// Frames are grouped by object and otherwise unchanged. KUBECONFIG selects the cluster.
//
// With -model, the given controller binary runs the manifests in a simulated cluster. Simulated steps need no image,
// and their scripts list the results to report. The recorded PipelineRuns lack only managedFields, which the
// benchmarks strip anyway.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/wire"
)

// settle is how long recording continues after the command exits, because the last watch events can arrive later.
const settle = 3 * time.Second

// source is one stream to record.
type source struct {
	path   string // the resource's API path
	query  string
	format wire.Format
	accept string
	file   string
}

func sources() []source {
	const json, protobuf = "application/json", "application/vnd.kubernetes.protobuf"
	const pods, ofRuns = "/api/v1/pods", "labelSelector=tekton.dev%2FtaskRun"
	return []source{
		{pods, ofRuns, wire.JSON, json, "pods.json"},
		{pods, ofRuns, wire.Protobuf, protobuf, "pods.pb"},
		{"/apis/tekton.dev/v1/taskruns", "", wire.JSON, json, "taskruns.json"},
	}
}

func pipelineRuns() source {
	return source{"/apis/tekton.dev/v1/pipelineruns", "", wire.JSON, "application/json", "pipelineruns.json"}
}

func main() {
	out := flag.String("out", "", "folder to write to")
	program := flag.String("model", "", "path of a millrace binary; if set, run the files in a simulated cluster")
	flag.Parse()
	if err := run(*out, *program, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "record:", err)
		os.Exit(1)
	}
}

func run(out, program string, args []string) error {
	if out == "" || len(args) == 0 {
		return errors.New("usage: record -out DIR COMMAND [ARG...], or with -model MILLRACE FILE [FILE...]")
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	if program == "" {
		client, err := connect()
		if err != nil {
			return err
		}
		return record(ctx, client, out, sources(), func() error { return runCommand(ctx, args) })
	}
	m, err := newModel(ctx, program)
	if err != nil {
		return err
	}
	client, err := m.connect()
	if err != nil {
		return err
	}
	err = record(ctx, client, out, []source{pipelineRuns()}, func() error { return m.play(ctx, args) })
	stop()
	for range m.ended { // wait for the controller to exit
	}
	return err
}

// record saves the events of each watch stream while the callback runs.
func record(ctx context.Context, client rest.Interface, out string, sources []source, do func() error) (err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	recordings := make([]*recording, len(sources))
	var watching errgroup.Group
	for i, s := range sources {
		if recordings[i], err = newRecording(ctx, client, s); err != nil {
			return fmt.Errorf("watch %s: %w", s.file, err)
		}
		watching.Go(recordings[i].run)
	}
	if err := do(); err != nil {
		return err
	}
	time.Sleep(settle) //nolint:forbidigo // A watch gives no signal that it has caught up.
	for i, s := range sources {
		page, err := get(ctx, client, s, "limit=3")
		if err != nil {
			return fmt.Errorf("list %s: %w", s.file, err)
		}
		if err := write(out, "list-"+s.file, page); err != nil {
			return err
		}
		defer recordings[i].close()
	}
	stop()
	if err := watching.Wait(); err != nil {
		return err
	}
	for i, s := range sources {
		if err := write(out, s.file, recordings[i].frames()); err != nil {
			return err
		}
	}
	return nil
}

func connect() (rest.Interface, error) {
	cfg, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("no cluster to record: %w (set KUBECONFIG)", err)
	}
	cfg.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	return rest.UnversionedRESTClientFor(cfg)
}

func runCommand(ctx context.Context, command []string) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", command[0], err)
	}
	return nil
}

func get(ctx context.Context, client rest.Interface, s source, query string) ([]byte, error) {
	return client.Get().RequestURI(s.path+"?"+s.query+"&"+query).SetHeader("Accept", s.accept).Do(ctx).Raw()
}

func write(dir, name string, raw []byte) error {
	packer, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithWindowSize(8<<20))
	if err != nil {
		return err
	}
	packed := packer.EncodeAll(raw, nil)
	fmt.Printf("%-20s %8d bytes, %7d packed\n", name, len(raw), len(packed))
	return os.WriteFile(filepath.Join(dir, name+".zst"), packed, 0o644)
}
