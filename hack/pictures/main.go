// Pictures takes the screenshots of the live page for the documentation:
//
//	make pictures
//
// It runs Millrace against a model cluster that keeps creating runs, and drives a
// headless Chromium: wide and narrow, light and dark. With -serve it only keeps the
// page up.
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
	flag.StringVar(&tools.millrace, "millrace", ".build/bin/millrace", "the program")
	flag.StringVar(&tools.browser, "browser", "chromium", "a Chromium")
	flag.StringVar(&tools.to, "to", "docs/pictures", "directory of the pictures")
	address := flag.String("address", "127.0.0.1:6061", "where the program serves its page")
	warm := flag.Duration("after", 20*time.Second, "how long people are at work before the first picture of the page")
	serve := flag.Bool("serve", false, "take none, and serve the page until interrupted")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	return page(ctx, tools, *address, *warm, *serve)
}

// tools are the programs that are run, and where the pictures go.
type tools struct{ millrace, browser, to string }
