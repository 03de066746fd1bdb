package tracing_test

import (
	"context"
	"fmt"
	"net/http"

	"millrace/internal/controller/tracing"
	"millrace/reflector"
	"millrace/test/util/tracetest"
)

// This example traces a failed and a successful list of pods, and prints the spans that the collector receives.
func Example() {
	collector := tracetest.New()
	defer collector.Close()
	tracer, err := tracing.New(tracing.Config{Endpoint: collector.URL, Transport: collector, SamplingRatePerMillion: 1e6})
	if err != nil {
		fmt.Println(err)
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	source := tracer.Resource("pods").Source(reflector.Trace{}) // A real program passes these hooks in reflector.Config.
	source.Moved(reflector.Stopped, reflector.Listing)
	source.Failed(reflector.Failure{Err: fmt.Errorf("the server answers %d", http.StatusServiceUnavailable)})
	source.Moved(reflector.BackingOff, reflector.Listing)
	source.Listed(reflector.List{Pages: 3, Items: 1200})

	cancel() // With a cancelled context, Run flushes the buffered spans and returns.
	if err := tracer.Run(ctx); err != nil {
		fmt.Println(err)
	}
	for _, span := range collector.Named("list pods") {
		fmt.Println(span.GetName(), tracetest.Attribute(span, "millrace.list.items"), span.GetStatus().GetMessage())
	}
	// Output:
	// list pods  the server answers 503
	// list pods 1200
}
