package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkMasking runs a step that prints 512 MiB, alternately through the log filter and through cat. The step has 100
// secrets: 50 variables and 50 files. Use -benchtime 9x.
func BenchmarkMasking(b *testing.B) {
	for _, shortest := range []int{20, 6} {
		b.Run(fmt.Sprintf("shortest=%d", shortest), func(b *testing.B) {
			var variables, files []string
			for i := range 50 {
				variables = append(variables, fmt.Sprintf("TOKEN_%d=%s", i, (rand.Text() + strings.ToLower(rand.Text()))[:shortest+i*(52-shortest)/49]))
				files = append(files, fmt.Sprint("password-", i), strings.ToLower(rand.Text())+"/+@"+rand.Text()[:i%20])
			}
			log := sampleLog(b, strings.SplitN(variables[0], "=", 2)[1])
			script := fmt.Sprintf("cat %s", strings.Repeat(log+" ", 32))
			var ratios, masked, piped, memory []float64
			for b.Loop() {
				p := newMaskedPod(b, 1)
				p.project("secret", files...)
				c := p.masked(script+"; grep VmHWM /proc/"+filterPID+"/status >&2", variables)
				masked = append(masked, outputRate(b, c))
				piped = append(piped, outputRate(b, newPod(b).sh(script+" | cat")))
				ratios = append(ratios, masked[len(masked)-1]/piped[len(piped)-1])
				peak, err := strconv.ParseFloat(regexp.MustCompile(`\d+`).FindString(c.stderr.String()), 64)
				must(b, err)
				memory = append(memory, peak/1024)
			}
			median := func(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
			b.ReportMetric(median(masked), "masked-MiB/s")
			b.ReportMetric(median(piped), "piped-MiB/s")
			b.ReportMetric(median(ratios), "ratio")
			b.ReportMetric(slices.Max(memory), "peak-MiB")
		})
	}
}

// BenchmarkMaskedStart measures the time and memory that masking adds to a step that prints one line.
func BenchmarkMaskedStart(b *testing.B) {
	store := make([]byte, 1<<20)
	_, _ = rand.Read(store) // never fails
	for name, files := range map[string][]string{"login": {"username", "ci-builder", "password", rand.Text()}, "1MiB": {"store", string(store)}} {
		b.Run(name, func(b *testing.B) {
			var added, memory []float64
			for b.Loop() {
				var seconds [2]float64
				for i, masked := range []bool{false, true} {
					p := newMaskedPod(b, 1)
					p.project("secret", files...)
					c := p.masked("echo done", nil)
					if !masked {
						c.Args = withoutMaskFlags(c.Args)
					}
					start := time.Now()
					c.wantExit(0)
					seconds[i] = time.Since(start).Seconds()
				}
				p := newMaskedPod(b, 1)
				p.project("secret", files...)
				c := p.masked("echo done; sleep 0.3; grep RssAnon /proc/"+filterPID+"/status >&2", nil).wantExit(0)
				anonymous, err := strconv.ParseFloat(regexp.MustCompile(`\d+`).FindString(c.stderr.String()), 64)
				must(b, err)
				added, memory = append(added, 1000*(seconds[1]-seconds[0])), append(memory, anonymous/1024)
			}
			b.ReportMetric(slices.Sorted(slices.Values(added))[len(added)/2], "added-ms")
			b.ReportMetric(slices.Max(memory), "anonymous-MiB")
		})
	}
}

// BenchmarkWorkspaceSearch runs a step whose workspace is Go's source tree. Its files count as changed only with -all_files.
func BenchmarkWorkspaceSearch(b *testing.B) {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	must(b, err)
	for _, flag := range []string{"-all_files=false", "-all_files"} {
		b.Run(flag, func(b *testing.B) {
			for b.Loop() {
				c := newMaskedPod(b, 1).masked("true", []string{"TOKEN=" + rand.Text()})
				shared := "-shared=" + strings.TrimSpace(string(root)) + "/src="
				c.Args = slices.Insert(c.Args, slices.Index(c.Args, "-explain")+1, "-mask", shared, "-mask", "-search", "-mask", flag)
				c.wantExit(0)
			}
		})
	}
}

// sampleLog writes 16 MiB of this repository's code and manual to a file, with the secret once in every 64 KiB.
func sampleLog(b *testing.B, secret string) string {
	b.Helper()
	var text []byte
	for _, pattern := range []string{"../docs/*/*.md", "../internal/engine/*/*.go", "../go.sum"} {
		names, err := filepath.Glob(pattern)
		must(b, err)
		for _, name := range names {
			content, err := os.ReadFile(name)
			must(b, err)
			text = append(text, content...)
		}
	}
	text = slices.Repeat(text, 16<<20/len(text)+1)[:16<<20]
	for at := 0; at < len(text); at += 64 << 10 {
		copy(text[at:], secret)
	}
	file := filepath.Join(b.TempDir(), "log")
	must(b, os.WriteFile(file, text, 0o644))
	return file
}

// outputRate runs the step and returns the MiB per second that it prints.
func outputRate(b *testing.B, c *container) float64 {
	b.Helper()
	c.Stdout = nil
	out, err := c.StdoutPipe()
	must(b, err)
	start := time.Now()
	c.start()
	n, err := io.CopyBuffer(struct{ io.Writer }{io.Discard}, struct{ io.Reader }{out}, make([]byte, 64<<10))
	must(b, err)
	equal(b, "exit code", c.exit(), 0)
	return float64(n) / (1 << 20) / time.Since(start).Seconds()
}
