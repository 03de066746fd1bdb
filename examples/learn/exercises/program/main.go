// This program is an informer and a controller, built in the course "Build an informer".
//
//	Reflector → transform → DeltaFIFO → Cache → handler → WorkQueue → Reconcile
//
// Each chapter is one file, named ch1_reflector.go and so on. controller.go connects the chapters, and types.go
// declares what they share. "go run . -namespace NAME" runs the program on the cluster of your current kubectl context.
// It changes only pods that have the annotation learn.millrace.dev/badge, and the ConfigMaps that it creates for them.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"

	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
)

func main() {
	namespace := flag.String("namespace", "", "the namespace to watch (required)")
	if flag.Parse(); *namespace == "" || flag.NArg() > 0 {
		log.Fatal("usage: go run . -namespace NAME")
	}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil).ClientConfig()
	if err != nil {
		log.Fatalf("cannot load the kubeconfig: %v", err)
	}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return requestLogger{next} })
	client := typedv1.NewForConfigOrDie(config)

	log.SetFlags(log.Ltime)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	NewController(client, *namespace, &loggingDirectory{}, log.Printf).Run(ctx)
}

// requestLogger prints each API request and its outcome.
type requestLogger struct{ next http.RoundTripper }

func (l requestLogger) RoundTrip(request *http.Request) (*http.Response, error) {
	verb := request.Method
	if request.URL.Query().Has("watch") {
		verb = "WATCH"
	}
	response, err := l.next.RoundTrip(request)
	outcome := fmt.Sprint(err)
	if err == nil {
		outcome = response.Status
	}
	log.Printf("%s %s: %s", verb, request.URL.Path, outcome) //nolint:gosec // this program builds the path, so it is not untrusted input
	return response, err
}

// loggingDirectory prints the calls that an external system would receive.
type loggingDirectory struct{ registered sync.Map }

func (d *loggingDirectory) Register(_ context.Context, key string) error {
	if _, repeated := d.registered.Swap(key, true); !repeated {
		log.Printf("directory: registers %s", key)
	}
	return nil
}

func (d *loggingDirectory) Unregister(_ context.Context, key string) error {
	d.registered.Delete(key)
	log.Printf("directory: unregisters %s", key)
	return nil
}
