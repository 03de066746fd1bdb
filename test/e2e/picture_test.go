//go:build e2e

package e2e

import (
	"fmt"
	"html"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/crds"
	"millrace/internal/cli/describe"
)

const pictureCommand = "$ millrace describe --last"

var (
	svgLine = regexp.MustCompile(`<text[^>]*>(.*)</text>`)
	svgTag  = regexp.MustCompile(`<[^>]*>`)
	// styledText matches either text wrapped in ANSI colour codes, or plain text.
	styledText = regexp.MustCompile("\x1b\\[(\\d+)m([^\x1b]*)\x1b\\[0m|([^\x1b]+)")
)

// pictureShowsRealOutput checks that the README's terminal screenshot matches real CLI output. UPDATE=1 regenerates the screenshot.
func (s space) pictureShowsRealOutput(cli string) {
	args, update := []string{"-f", "local/picture.yaml"}, os.Getenv("UPDATE") != ""
	if update {
		args = append(args, "-p", "scale=1")
	}
	_, name, _ := strings.Cut(strings.Fields(s.expectExit(s.runCommand(cli, "", args...), 1))[2], "/")
	if update {
		s.drawPicture(name)
	}
	got, err := millrace(s.t, cli, "describe", "--last", "-n", s.ns)
	if err != nil {
		s.t.Fatal(err)
	}
	var want strings.Builder
	for _, line := range svgLine.FindAllStringSubmatch(readDoc(s.t, "pictures/describe.svg"), -1) {
		want.WriteString(html.UnescapeString(svgTag.ReplaceAllString(line[1], "")) + "\n")
	}
	unmarked := strings.NewReplacer("\n* ", "\n  ", s.ns, "ci") // ignore the critical-path marker "*", which depends on timing
	s.expectOutput(unmarked.Replace(pictureCommand+"\n"+got), unmarked.Replace(want.String()))
}

// drawPicture saves a run's coloured summary as SVG.
func (s space) drawPicture(name string) {
	rc, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		s.t.Fatal(err)
	}
	api, options := typedcorev1.NewForConfigOrDie(rc).RESTClient(), describe.Options{Colour: true, Usage: true, LogLines: describe.DefaultLogLines}
	var summary strings.Builder
	target := describe.Target{Kind: crds.KindPipelineRun, Namespace: s.ns, Name: name}
	if err := describe.Print(s.t.Context(), api, target, options, &summary); err != nil {
		s.t.Fatal(err)
	}
	lines := strings.Split("\x1b[36m"+pictureCommand+"\x1b[0m\n"+strings.TrimSpace(strings.ReplaceAll(summary.String(), s.ns, "ci")), "\n")

	const margin, columnWidth, lineHeight = 14, 7.8, 18
	colours := map[string]string{"": "#c9d1d9", "1": "#ffffff", "2": "#8b949e", "31": "#ff7b72", "32": "#7ee787", "33": "#d29922", "36": "#79c0ff"}
	width, height := 2*margin+100*columnWidth, 2*margin+len(lines)*lineHeight
	var svg strings.Builder
	fmt.Fprintf(&svg, `<svg xmlns="http://www.w3.org/2000/svg" width="%v" height="%v" viewBox="0 0 %[1]v %[2]v" `+
		`font-family="ui-monospace, Menlo, 'DejaVu Sans Mono', Consolas, monospace" font-size="13">
<!-- TestRunCommand/Picture in test/e2e checks this text against a cluster, and redraws it with UPDATE=1. -->
<rect width="%[1]v" height="%[2]v" rx="6" fill="#161b22"/>
`, width, height)
	for i, line := range lines {
		fmt.Fprintf(&svg, `<text y="%d" xml:space="preserve">`, margin+13+i*lineHeight)
		column := 0
		for _, span := range styledText.FindAllStringSubmatch(line, -1) {
			text := span[2] + span[3]
			fmt.Fprintf(&svg, `<tspan x="%.1f" fill="%s">%s</tspan>`, margin+float64(column)*columnWidth, colours[span[1]], html.EscapeString(text))
			column += utf8.RuneCountInString(text)
		}
		svg.WriteString("</text>\n")
	}
	if err := os.WriteFile("../../docs/pictures/describe.svg", []byte(svg.String()+"</svg>\n"), 0o644); err != nil {
		s.t.Fatal(err)
	}
}
