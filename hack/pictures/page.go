package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"millrace/crds"
)

// page starts a controller under load, then takes screenshots of its debug page or keeps serving it.
func page(ctx context.Context, tools tools, address string, warm time.Duration, serve bool) error {
	// The cluster must outlive the controller, which would otherwise log connection errors during shutdown.
	clusterCtx, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	world, err := newWorld(clusterCtx)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	ended, err := world.program(ctx, tools.millrace, "--bind-address=127.0.0.1:0", "--webhook-bind-address=",
		"--debug-bind-address="+address, "--leader-elect=false")
	if err != nil {
		stop()
		return err
	}
	defer func() {
		stop()
		for range ended { // wait for the controller to exit
		}
	}()
	go world.createRuns(ctx)
	// Remove the CustomRun CRD, so that the screenshots also show a failing watch.
	time.AfterFunc(warm/2, func() { world.Server.RemoveCRD(crds.ResourceCustomRuns) })
	if serve {
		fmt.Printf("http://%s/debug/pipeline\n", address)
		select {
		case <-ctx.Done():
			return nil
		case err := <-ended:
			return unexpectedExit(err)
		}
	}
	select {
	case <-time.After(warm):
	case err := <-ended:
		return unexpectedExit(err)
	}
	return pagePicture(ctx, tools, "http://"+address+"/debug/pipeline")
}

// unexpectedExit returns an error saying that the controller exited early. The error wraps err, unless err is nil.
func unexpectedExit(err error) error {
	if err == nil {
		return errors.New("the controller exited unexpectedly")
	}
	return fmt.Errorf("the controller exited unexpectedly: %w", err)
}

// pagePicture takes the screenshot that the manual shows.
func pagePicture(ctx context.Context, tools tools, url string) error {
	ctx, closeBrowser := newBrowser(ctx, tools.browser)
	defer closeBrowser()
	png, err := screenshot(ctx, url, 1280, "light")
	if err != nil {
		return err
	}
	return tools.save("pipeline-1280-light.png", png)
}

// save writes a screenshot to the output directory.
func (t tools) save(name string, png []byte) error {
	if err := os.MkdirAll(t.to, 0o755); err != nil {
		return err
	}
	name = filepath.Join(t.to, name)
	if err := os.WriteFile(name, png, 0o644); err != nil {
		return err
	}
	fmt.Println(name, len(png), "bytes")
	return nil
}
