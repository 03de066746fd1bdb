// Exercises is the program behind make learn. It creates the learner's module, and checks it.
//
// The folder program holds the finished program and the checks, _stubs the chapters as the learner gets them, hints
// the hints, and _sync and _maps the packages that the checks substitute. It must run in the repository's root.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// home is the directory of this program, relative to the repository's root.
const home = "examples/learn/exercises"

// A chapter is one file that the learner writes.
type chapter struct {
	number      int
	title, file string
	concurrent  bool // several goroutines share the memory of the file's types
}

func chapters() []chapter {
	return []chapter{
		{number: 1, title: "List and watch", file: "ch1_reflector.go"},
		{number: 2, title: "Relist and tombstones", file: "ch2_cache.go", concurrent: true},
		{number: 3, title: "The DeltaFIFO", file: "ch3_informer.go", concurrent: true},
		{number: 4, title: "The work queue", file: "ch4_queue.go", concurrent: true},
		{number: 5, title: "Backoff", file: "ch5_workers.go", concurrent: true},
		{number: 6, title: "Stale caches", file: "ch6_badge.go"},
		{number: 7, title: "Finalizers", file: "ch7_finalizer.go"},
		{number: 8, title: "Indexes and references", file: "ch8_index.go", concurrent: true},
		{number: 9, title: "Conditions and predicates", file: "ch9_status.go"},
		{number: 10, title: "Share one informer", file: "ch10_shared.go", concurrent: true},
		{number: 11, title: "Rate limits and metrics", file: "ch11_limits.go", concurrent: true},
	}
}

// The checks of these chapters, and of those between them, run the whole controller. The later chapters use only chapters 1 to 5.
const firstControllerChapter, lastControllerChapter = 6, 9

// errFailed means that a check failed, and that the output already explains why.
var errFailed = errors.New("a check failed")

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Stdout, os.Args[1:])
	stop()
	if err != nil {
		if !errors.Is(err, errFailed) {
			fmt.Fprintln(os.Stderr, "learn:", err)
		}
		os.Exit(1)
	}
}

func run(ctx context.Context, out io.Writer, args []string) error {
	flags := flag.NewFlagSet("learn", flag.ContinueOnError)
	dir := flags.String("dir", "my-informer", "the learner's module")
	number := flags.String("chapter", "", "the chapter's number (default: the first unfinished chapter)")
	namespace := flags.String("namespace", "", "the namespace for the command cluster")
	patience := flags.Duration("patience", 30*time.Second, "report a busy loop if a check uses this much CPU time (0: never)")
	if err := flags.Parse(args); err != nil {
		return err
	}
	m := module{dir: filepath.Clean(*dir), out: out}
	switch command := strings.Join(flags.Args(), " "); command {
	case "check":
		selected := chapters()
		if *number != "" {
			c, err := chapterByNumber(*number)
			if err != nil {
				return err
			}
			selected = []chapter{c}
		}
		return m.check(ctx, selected, *patience)
	case "hint", "solution":
		return m.show(command, *number)
	case "cluster":
		return m.checkOnCluster(ctx, *namespace)
	default:
		return fmt.Errorf("unknown command %q; use check, hint, solution or cluster", command)
	}
}

func chapterByNumber(number string) (chapter, error) {
	for _, c := range chapters() {
		if number == strconv.Itoa(c.number) {
			return c, nil
		}
	}
	return chapter{}, fmt.Errorf("there is no chapter %q; set CHAPTER to a number from 1 to %d", number, len(chapters()))
}

// show prints a chapter's hint or solution. It never changes the learner's files.
func (m module) show(what, number string) error {
	if number == "" {
		saved, err := os.ReadFile(filepath.Join(m.dir, currentChapterFile))
		if err != nil {
			return errors.New("no chapter is in progress; run make learn first, or set CHAPTER")
		}
		number = strings.TrimSpace(string(saved))
	}
	c, err := chapterByNumber(number)
	if err != nil {
		return err
	}
	file, heading := fmt.Sprintf("hints/ch%d.txt", c.number), "Hints for"
	if what == "solution" {
		file, heading = "program/"+c.file, "// A solution to"
	}
	text, err := os.ReadFile(filepath.Join(home, file))
	if err != nil {
		return err
	}
	m.printf("%s chapter %d: %s\n\n%s", heading, c.number, c.title, text)
	return nil
}
