//go:build e2e

package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"millrace/test/util/require"
)

var tourPictures = flag.String("tour-pictures", "", "save a screenshot of each scene of the tour in this `directory`")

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

// sceneProblems is JavaScript that lists the problems of the tour's current scene: elements that are out of view or overflow, and a wrongly
// highlighted stage. On a phone, the page may scroll down to the contents, but never sideways.
const sceneProblems = `(() => {
	const inside = (e, box) => {
		const r = e.getBoundingClientRect();
		return r.height > 0 && r.top >= box.top - 1 && r.bottom <= box.bottom + 1 && r.left >= box.left - 1 && r.right <= box.right + 1;
	};
	const outside = (selector, boxOf) => [...document.querySelectorAll(selector)]
		.filter((e) => !inside(e, boxOf(e))).map((e) => "hidden: " + e.outerHTML.slice(0, 60));
	const root = document.documentElement, isPhone = root.clientWidth < 600;
	const view = { top: 0, left: 0, bottom: innerHeight, right: root.clientWidth }, page = { ...view, bottom: root.scrollHeight };
	const problems = [
		...outside("h1, #stages li, #back, #next, #scenes li:last-child p" + (isPhone ? "" : ", #intro, #scenes"), () => view),
		...outside("#contents li, #legend", () => isPhone ? page : view),
		...outside("#contents div > *", (e) => e.closest("li").getBoundingClientRect()),
		...outside("#scenes li:last-child > *", (e) => e.closest("ol").getBoundingClientRect()),
	];
	if (root.scrollWidth > root.clientWidth) problems.push("the page scrolls sideways");
	const stage = document.querySelector("#scenes li:last-child p")?.textContent.split(":")[0] ?? "";
	const highlighted = [...document.querySelectorAll("[aria-current]")].map((e) => e.textContent);
	if (String(highlighted) !== stage) problems.push("highlighted " + highlighted + " instead of " + stage);
	return problems;
})()`

// shownContents is JavaScript that reads the boxes of the stages, without the lines that are shown as gone.
const shownContents = `Object.fromEntries([...document.querySelectorAll("#contents div")]
	.map((box) => [box.id, [...box.querySelectorAll("span, ins")].map((e) => e.textContent.trim()).join(" | ")]).filter(([, text]) => text))`

// contentsByScene holds the stages' contents around a dirty key, and from the server's outage to the end of the relist.
func contentsByScene() map[int]map[string]string {
	const first, second = "n/build u1 @1003", "n/build u2 @1005"
	return map[int]map[string]string{
		0: {},
		7: {
			"server": first, "reflector": "watching, last saw @1003", "fifo": "n/build: Updated u1 @1003, merged 1", "cache": "n/build u1 @1001",
			"queue": "n/build: processing", "workers": "n/build",
		},
		8: {
			"server": first, "reflector": "watching, last saw @1003", "cache": first,
			"queue": "n/build: processing and dirty | because of taskruns update 1001→1003 ×2", "workers": "n/build",
		},
		16: {"server": second, "reflector": "backing-off, last saw @1003 | 410 Expired: too old resource version: 1003 (1005)", "cache": first},
		17: {
			"server": second, "reflector": "watching, last saw @1005", "cache": first,
			"fifo": "n/build: Deleted u1, final state unknown | n/build: Added u2 @1005",
		},
		18: {
			"server": second, "reflector": "watching, last saw @1005", "cache": second,
			"queue": "n/build: ready | because of taskruns delete 1003→ | because of taskruns create →1005",
		},
	}
}

func evaluate[T any](ctx context.Context, t *testing.T, script string) T {
	t.Helper()
	value, err := chromedp.Run(ctx, chromedp.Evaluate[T](script))
	require.NoError(t, err)
	return value
}

// checkScene waits for a scene, checks its layout and returns the contents that it shows.
func checkScene(ctx context.Context, t *testing.T, scene int) map[string]string {
	t.Helper()
	require.NoError(t, waitFor(ctx, fmt.Sprintf(`document.getElementById("progress").textContent.startsWith("scene %d of")`, scene)))
	evaluate[bool](ctx, t, `document.getAnimations().forEach((a) => a.finish()); true`)
	if problems := evaluate[[]string](ctx, t, sceneProblems); len(problems) > 0 {
		t.Errorf("scene %d: %s", scene, strings.Join(problems, "; "))
	}
	return evaluate[map[string]string](ctx, t, shownContents)
}

func TestTourShowsTheContentsOfEachScene(t *testing.T) {
	for name, size := range map[string]struct{ width, height int64 }{"laptop": {width: 1280, height: 800}, "phone": {width: 375, height: 667}} {
		t.Run(name, func(t *testing.T) {
			ctx, closeBrowser := newBrowser(t.Context(), "chromium")
			defer closeBrowser()
			require.NoError(t, chromedp.Do(ctx, chromedp.EmulateViewport(size.width, size.height), chromedp.Navigate(startTour(t))))
			press := func(id string) bool {
				return evaluate[bool](ctx, t, `((button) => !button.disabled && (button.click(), true))(document.getElementById("`+id+`"))`)
			}
			shown := []map[string]string{checkScene(ctx, t, 0)}
			for press("next") {
				shown = append(shown, checkScene(ctx, t, len(shown)))
				if *tourPictures != "" {
					png, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
					require.NoError(t, err)
					require.WriteFile(t, filepath.Join(*tourPictures, fmt.Sprintf("%s-%02d.png", name, len(shown)-1)), string(png))
				}
			}
			for scene, want := range contentsByScene() {
				require.Equal(t, shown[scene], want)
			}
			for scene := len(shown) - 2; scene >= 1; scene-- {
				require.Equal(t, press("back"), true)
				require.Equal(t, checkScene(ctx, t, scene), shown[scene])
			}
		})
	}
}
