// Tour follows one object through the informer pipeline, using an in-process fake API server.
//
//	make tour           plays the whole tour
//	make tour STEP=1    waits for Enter after each step, except during the server outage
//	make tour WEB=1     serves the tour in a browser, with the contents of each stage
//
// life.txt supplies the narration and commands. Its recorded output is used only by the tests.
package main

import (
	"bufio"
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"

	"k8s.io/klog/v2"

	"millrace/test/stagetest"
)

//go:embed life.txt
var tourScript string

func main() {
	flags := flag.NewFlagSet("tour", flag.ExitOnError) // the global flag set also has the datadriven package's flags
	step := flags.Bool("step", false, "wait for Enter after each step, except during the server outage")
	address := flags.String("web", "", "serve the tour as a web page on this host:port")
	_ = flags.Parse(os.Args[1:]) // Parse exits on error
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	p := terminalPlayer{out: os.Stdout, style: styleFor(os.Stdout)}
	if *step {
		p.stdin = bufio.NewReader(os.Stdin)
	}
	err := p.run(ctx, *address)
	stop()
	if err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, "tour:", err)
		os.Exit(1)
	}
}

// A terminalPlayer plays the tour in a terminal.
type terminalPlayer struct {
	out   io.Writer
	style terminalStyle
	stdin *bufio.Reader // nil disables pauses
}

// run plays the tour in the terminal, or serves it on address if that is set.
func (p terminalPlayer) run(ctx context.Context, address string) error {
	if address == "" {
		return p.play(ctx, tourScript)
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return fmt.Errorf("-web %s: %w", address, err)
	}
	if _, err := fmt.Fprintf(p.out, "serving the tour at http://%s/; press Ctrl-C to stop\n", listener.Addr()); err != nil {
		return err
	}
	return serveWeb(ctx, listener, tourScript)
}

// play runs a script in real time.
func (p terminalPlayer) play(ctx context.Context, script string) error {
	scenes, err := parseScript(script)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(klog.NewContext(ctx, klog.Logger{})) // discards logs, which would duplicate the output
	var w *stagetest.World
	w = stagetest.New(func() { pollUntil(ctx, w.CaughtUp) })
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	for i, scene := range scenes {
		if i > 0 && !w.Unavailable() {
			err = p.pause()
		}
		if err == nil {
			err = p.playScene(ctx, w, scene)
		}
		if err != nil {
			break
		}
	}
	stop()
	return errors.Join(err, <-done)
}

func pollUntil(ctx context.Context, condition func() bool) {
	for tick := time.NewTicker(time.Millisecond); !condition(); {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

func (p terminalPlayer) playScene(ctx context.Context, w *stagetest.World, scene scene) error {
	output, err := w.Do(ctx, scene.command)
	if err != nil {
		return err
	}
	_, err = io.WriteString(p.out, p.style.formatScene(scene, output))
	return err
}

func (p terminalPlayer) pause() error {
	if p.stdin == nil {
		return nil
	}
	_, err := io.WriteString(p.out, p.style.colourize("sentence", "Enter ↵ "))
	_, _ = p.stdin.ReadString('\n') // at EOF, the tour continues without pausing
	return err
}
