// Acceptance applies YAML files to a cluster, each in its own namespace, and reports whether their
// runs end as expected.
//
//	acceptance -dir DIR [-list FILE] [-parallel 4] [-timeout 2m] [-kubectl kubectl]
//	acceptance -cases FILE
//
// A file passes when every TaskRun, PipelineRun and CustomRun that it creates reaches
// Succeeded=True. A comment in the file can expect another outcome:
//
//	# expect: Succeeded=False reason=TaskRunTimeout
//	# expect: Succeeded=Unknown reason=Pending message="cannot be pulled"
//	# expect: refused message="spec.steps"
//
// An omitted reason or message matches anything, and a message matches as a substring.
// `namespace: default` is replaced by the file's namespace. Without -list, all files below DIR are
// applied, except in folders that contain Go source, and except files with a comment such as
// "# page: docs/use/prestart.md". The commands on that page prepare and run such a file.
//
// With -cases, FILE is a JSON list of objects that are created as a dry run:
//
//	[{"name": "no steps", "verdict": "refuse", "paths": ["spec.steps"], "object": {…}}]
//
// A case passes if the cluster gives that verdict and, if paths are listed, reports an error at,
// above or below one of them.
//
// The output has one line per file or case, then "N passed, M failed". The exit status is 0 if all
// passed, 1 if any failed, and 2 if none could be tried.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

func main() {
	failed, err := run(os.Args[1:])
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, "acceptance:", err)
		os.Exit(2)
	case failed > 0:
		os.Exit(1)
	}
}

func run(args []string) (failed int, err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	flags := flag.NewFlagSet("acceptance", flag.ContinueOnError)
	dir := flags.String("dir", "", "folder of YAML files")
	cases := flags.String("cases", "", "JSON file of objects that the cluster should accept or reject; replaces -dir")
	list := flags.String("list", "", "file that lists the YAML files to run, one path relative to -dir per line (default: all files)")
	parallel := flags.Int("parallel", 4, "number of files to run in parallel")
	timeout := flags.Duration("timeout", 2*time.Minute, "timeout for the runs of each file")
	kubectl := flags.String("kubectl", "kubectl", "the kubectl to use; KUBECONFIG names the cluster")
	if err := flags.Parse(args); err != nil {
		return 0, err
	}
	if *cases != "" {
		return runCases(ctx, *cases, *kubectl)
	}
	return runFiles(ctx, *dir, *list, *parallel, *timeout, *kubectl)
}

func runCases(ctx context.Context, path, kubectl string) (failed int, err error) {
	samples, err := readSamples(path)
	if err != nil {
		return 0, err
	}
	cluster, err := newCluster(kubectl)
	if err != nil {
		return 0, err
	}
	return tryCases(ctx, os.Stdout, cluster, samples)
}

func runFiles(ctx context.Context, dir, list string, parallel int, timeout time.Duration, kubectl string) (failed int, err error) {
	files, err := choose(dir, list)
	if err != nil {
		return 0, err
	}
	cluster, err := newCluster(kubectl)
	if err != nil {
		return 0, err
	}

	results := make([]result, len(files))
	done := make([]chan struct{}, len(files))
	places := make(chan struct{}, max(1, parallel))
	var workers sync.WaitGroup
	for i, file := range files {
		done[i] = make(chan struct{})
		workers.Go(func() {
			defer close(done[i])
			places <- struct{}{}
			defer func() { <-places }()
			one, cancel := context.WithTimeoutCause(ctx, timeout, errTimeout)
			defer cancel()
			results[i] = cluster.try(one, filepath.Join(dir, file))
		})
	}
	// Print the results in list order, each as soon as it is available.
	width := len(slices.MaxFunc(files, func(a, b string) int { return len(a) - len(b) }))
	for i, file := range files {
		<-done[i]
		r := results[i]
		verdict := "pass"
		if r.err != nil {
			verdict, failed = "fail", failed+1
		}
		fmt.Printf("%s  %-*s  %5.1fs  %s\n", verdict, width, file, r.took.Seconds(), r.why())
	}
	workers.Wait()
	fmt.Printf("%d passed, %d failed\n", len(files)-failed, failed)
	return failed, nil
}

var errTimeout = errors.New("timed out")

// choose returns the YAML files to apply, as paths below dir.
func choose(dir, list string) ([]string, error) {
	if dir == "" {
		return nil, errors.New("-dir is needed: the folder of YAML files to try")
	}
	files, err := listed(list)
	if list == "" {
		files, err = found(dir)
	}
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no YAML file to try in %s (list: %q)", dir, list)
	}
	for _, f := range files {
		if _, err := os.Stat(filepath.Join(dir, f)); err != nil {
			return nil, fmt.Errorf("list %s: %w", list, err)
		}
	}
	return files, nil
}

func listed(list string) ([]string, error) {
	if list == "" {
		return nil, nil
	}
	f, err := os.Open(list)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var files []string
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		line, _, _ := strings.Cut(lines.Text(), "#")
		if line = strings.TrimSpace(line); line != "" {
			files = append(files, line)
		}
	}
	return files, lines.Err()
}

func found(dir string) (files []string, err error) {
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != dir && isProgram(path):
			return fs.SkipDir
		case d.IsDir():
			return nil
		}
		if ext := filepath.Ext(path); ext == ".yaml" || ext == ".yml" {
			rel, err := filepath.Rel(dir, path)
			if err != nil {
				return err
			}
			files = append(files, rel)
		}
		return nil
	})
	return slices.DeleteFunc(files, func(file string) bool { return namesAPage(filepath.Join(dir, file)) }), err
}

var pageComment = regexp.MustCompile(`(?m)^# page: \S+\.md$`)

// namesAPage is false for an unreadable file, so that applying the file reports the error.
func namesAPage(path string) bool {
	text, err := os.ReadFile(path)
	return err == nil && pageComment.Match(text)
}

// isProgram reports whether a folder contains Go source.
func isProgram(path string) bool {
	source, err := filepath.Glob(filepath.Join(path, "*.go"))
	return err == nil && len(source) > 0
}
