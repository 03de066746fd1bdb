package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// newBrowser returns the context of a headless Chromium tab.
func newBrowser(ctx context.Context, program string) (context.Context, context.CancelFunc) {
	ctx, stop := chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program), chromedp.DisableGPU,
		chromedp.Flag("no-proxy-server", true), chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost"))...)
	ctx, closeTab := chromedp.NewContext(ctx)
	return ctx, func() { closeTab(); stop() }
}

// waitFor waits until a JavaScript expression is true. The timeout only guards against a hang.
func waitFor(ctx context.Context, condition string) error {
	script := `new Promise((done, fail) => {
		const timer = setInterval(() => { if (` + condition + `) { clearInterval(timer); done(true); } }, 50);
		setTimeout(() => fail(new Error("timed out")), 120000);
	})`
	if _, err := chromedp.Run(ctx, chromedp.Evaluate[bool](script, chromedp.EvalAwaitPromise)); err != nil {
		return fmt.Errorf("wait for %s: %w", condition, err)
	}
	return nil
}

// openPage loads the debug page and waits for its second data snapshot, which the page needs to compute rates.
func openPage(ctx context.Context, url string, width int, scheme string) error {
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(int64(width), 2000), chromedp.Navigate(url)); err != nil {
		return err
	}
	if _, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: scheme}, {Name: "prefers-reduced-motion", Value: "reduce"},
	}}); err != nil {
		return err
	}
	return waitFor(ctx, `before && document.querySelector(".keys button")`)
}

// followKey selects the first workqueue key on the page with Tab and Enter, and waits for its history.
func followKey(ctx context.Context) error {
	for range 40 {
		if err := chromedp.Do(ctx, chromedp.KeyEvent(kb.Tab)); err != nil {
			return err
		}
		onKey, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`"key" in document.activeElement.dataset`))
		if err != nil {
			return err
		}
		if onKey {
			return errors.Join(chromedp.Do(ctx, chromedp.KeyEvent(kb.Enter)), waitFor(ctx, `document.querySelector("#events tbody tr")`))
		}
	}
	return errors.New("pressing Tab did not focus any workqueue key on the page")
}

// screenshot returns a PNG of the page with one workqueue key selected. It fails if any text is truncated.
func screenshot(ctx context.Context, url string, width int, scheme string) ([]byte, error) {
	if err := openPage(ctx, url, width, scheme); err != nil {
		return nil, err
	}
	if err := followKey(ctx); err != nil {
		return nil, err
	}
	overflow, err := chromedp.Run(ctx, chromedp.Evaluate[[]string](`scrollTo(0, 0);
		[...document.querySelectorAll("svg text")].map((e) => e.textContent).filter((text) => text.endsWith("…"))
			.concat(document.documentElement.scrollWidth > innerWidth ? ["the page"] : [])`))
	if err != nil {
		return nil, err
	}
	if len(overflow) > 0 {
		return nil, fmt.Errorf("content does not fit the viewport: %q", overflow)
	}
	png, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err != nil {
		return nil, err
	}
	return shrink(png, 64)
}
