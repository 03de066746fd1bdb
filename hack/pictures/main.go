// Pictures takes the screenshots of the controller's debug page for the documentation:
//
//	make pictures
//
// It runs Millrace against a simulated cluster that keeps creating runs. Headless Chromium captures
// the page at two widths, in light and dark mode. With -serve, the command serves the page and
// takes no screenshots.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"time"
)

func main() {
	if err := run(); err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, "pictures:", err)
		os.Exit(1)
	}
}

func run() error {
	var tools tools
	flag.StringVar(&tools.millrace, "millrace", ".build/bin/millrace", "path of the millrace binary")
	flag.StringVar(&tools.browser, "browser", "chromium", "name or path of the Chromium binary")
	flag.StringVar(&tools.to, "to", "docs/pictures", "output directory for the screenshots")
	address := flag.String("address", "127.0.0.1:6061", "listen address of the controller's debug page")
	warm := flag.Duration("after", 20*time.Second, "how long to create runs before the first screenshot")
	serve := flag.Bool("serve", false, "serve the page until interrupted, without taking screenshots")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	return page(ctx, tools, *address, *warm, *serve)
}

// tools holds the paths of the controller binary, the browser binary and the output directory.
type tools struct{ millrace, browser, to string }
