//go:build e2e

package main

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"millrace/test/util/require"
)

// startTour serves the web tour on loopback and returns its URL.
func startTour(t *testing.T) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "tour")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", binary, "../../examples/tour").CombinedOutput(); err != nil {
		t.Fatalf("building the tour failed: %v\n%s", err, out)
	}
	tour := exec.CommandContext(t.Context(), binary, "-web", "127.0.0.1:0")
	tour.Stderr = os.Stderr
	stdout, err := tour.StdoutPipe()
	if err == nil {
		err = tour.Start()
	}
	require.NoError(t, err)
	t.Cleanup(func() { _ = tour.Wait() }) // the process is killed when the test's context is cancelled
	line, err := bufio.NewReader(stdout).ReadString('\n')
	require.NoError(t, err)
	return regexp.MustCompile(`http://[^;]+`).FindString(line)
}

// sceneProblems is JavaScript that lists the problems of the tour's current scene: elements that are out of view, and a wrongly highlighted stage.
const sceneProblems = `(() => {
	const inside = (e, box) => {
		const r = e.getBoundingClientRect();
		return r.height > 0 && r.top >= box.top - 1 && r.bottom <= box.bottom + 1 && r.left >= box.left - 1 && r.right <= box.right + 1;
	};
	const windowOf = (w) => ({ top: 0, left: 0, bottom: w.innerHeight, right: w.innerWidth });
	const problems = [...document.querySelectorAll("h1, #intro, #stages li, #next, #scenes, iframe")]
		.filter((e) => !inside(e, windowOf(window))).map((e) => "hidden: " + e.outerHTML.slice(0, 40));
	const narration = document.querySelector("#scenes li:last-child p");
	if (!narration) return problems;
	if (!inside(narration, document.getElementById("scenes").getBoundingClientRect())) problems.push("hidden: the narration");
	const stage = narration.textContent.split(":")[0], highlighted = [...document.querySelectorAll("[aria-current]")].map((e) => e.textContent);
	if (String(highlighted) !== stage) problems.push("highlighted " + highlighted + " instead of " + stage);
	const live = document.querySelector("iframe").contentWindow;
	const inInformer = ["API server", "Reflector", "Transform", "FIFO", "Indexer"].includes(stage);
	const panel = live.document.querySelector(inInformer ? "#resources svg" : "#controllers svg");
	if (panel && !inside(panel, windowOf(live))) problems.push("hidden: the live panel of " + stage);
	return problems;
})()`

func TestTourShowsEachScenesStageWithoutScrolling(t *testing.T) {
	ctx, closeBrowser := newBrowser(t.Context(), "chromium")
	defer closeBrowser()
	require.NoError(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 800), chromedp.Navigate(startTour(t))))
	for clicks := 0; ; clicks++ {
		require.NoError(t, waitFor(ctx, `document.getElementById("progress").textContent.startsWith("scene")`))
		progress, err := chromedp.Run(ctx, chromedp.Evaluate[string](`document.getElementById("progress").textContent`))
		require.NoError(t, err)
		if clicks >= 2 { // the second scene starts the informer
			require.NoError(t, waitFor(ctx, `document.querySelector("iframe").contentDocument.querySelector("#resources svg")`))
		}
		problems, err := chromedp.Run(ctx, chromedp.Evaluate[[]string](sceneProblems))
		if require.NoError(t, err); len(problems) > 0 {
			t.Errorf("%s: %s", progress, strings.Join(problems, "; "))
		}
		ended, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`((next) => next.disabled || (next.click(), false))(document.getElementById("next"))`))
		if require.NoError(t, err); ended {
			return
		}
	}
}
