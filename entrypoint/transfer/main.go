// Transfer moves a task's workspaces between its pod and a registry. It runs twice in the pod:
//
//	transfer FLAGS pull   as an init container: gets the ancestors' files, and notes their state
//	transfer FLAGS push   beside the steps: waits until all have stopped, stops the sidecars, and pushes what has changed
//
// The termination message holds the error. Otherwise it is JSON: after a pull, what could not be merged exactly, if
// anything, and after a push, the new digests and the time that both commands took.
//
// The subcommands "restore" and "save" do the same for build caches. cachespec.EncodeReports writes their message.
package main

import (
	"cmp"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"millrace/internal/files/layers"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/podflag"
)

// A transfer holds the flags of the subcommands "pull" and "push". Workspace number i is mounted at <dir>/<i>.
// "pull" leaves data for "push" in <dir>/state.
type transfer struct {
	dir, author    string
	postFiles      []string
	sidecars       [][]string
	workspaces     []string // NAME=DIGEST,DIGEST
	stepMounts     stepMounts
	caches         []cachespec.Job
	sources        []string
	maskCommand    []string
	timeLimit      time.Duration
	retry          bool
	rooms          map[string]layers.Space // by cache; set while restoring
	oldSources     error                   // the result of checkSourceTimes; set while restoring
	group          *layers.FSGroup
	exclude        string
	identical      string
	allowConflicts bool
	ignoreOwners   bool
	lateValues     string
	early          bool
	repository     *layers.Repository
}

// pulled is the data that the pull command saves in the state file, for the push command to read.
type pulled struct {
	States  []*layers.State
	Elapsed time.Duration
}

func main() {
	log.SetFlags(0)
	configureProcess()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	message, err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		message = err.Error()
	}
	if err := errors.Join(err, os.WriteFile("/dev/termination-log", []byte(message), 0o644)); err != nil {
		log.Fatal(err)
	}
}

func configureProcess() {
	if slices.Contains(os.Args, podflag.TransferCaches) {
		syscall.Umask(0)
		debug.SetMemoryLimit(48 << 20)
	}
}

func run(ctx context.Context, args []string) (message string, _ error) {
	var t transfer
	flags := podflag.NewSet("transfer")
	flags.StringVar(&t.dir, podflag.TransferDir, "/tekton/transfer", "`directory` of the volumes")
	flags.StringVar(&t.author, podflag.TransferAuthor, "", "the `task` to name in a conflict")
	flags.Func(podflag.WaitFile, "a step's post `file`, which ends in .err after a failure; may be repeated", func(value string) error {
		t.postFiles = append(t.postFiles, value)
		return nil
	})
	flags.Func(podflag.TransferSidecars, "the control `files` of sidecars to stop together, separated by commas; may be repeated", func(value string) error {
		t.sidecars = append(t.sidecars, strings.Split(value, ","))
		return nil
	})
	flags.Func(podflag.TransferWorkspace, "a workspace as `NAME=DIGESTS`; may be repeated", func(value string) error {
		t.workspaces = append(t.workspaces, value)
		return nil
	})
	flags.Func(podflag.TransferStepMount, "where a step mounts a workspace, as `NUMBER:DIRECTORY[:SUBPATH]`; may be repeated", t.stepMounts.add)
	flags.Func(podflag.TransferCaches, "the caches, as `JSON`", func(value string) error { return json.Unmarshal([]byte(value), &t.caches) })
	flags.Func(podflag.TransferSource, "a `directory` with the task's sources; may be repeated", func(value string) error {
		t.sources = append(t.sources, value)
		return nil
	})
	flags.Func(podflag.TransferMask, "a `word` of the command that checks a cache for secrets; may be repeated", func(value string) error {
		t.maskCommand = append(t.maskCommand, value)
		return nil
	})
	flags.DurationVar(&t.timeLimit, podflag.TransferTimeLimit, cachespec.TimeLimit(0), "how long restoring or saving all caches may take")
	flags.BoolVar(&t.retry, podflag.TransferRetry, false, "an earlier attempt may have left a partly restored cache")
	flags.StringVar(&t.lateValues, podflag.Await, "", "the `file` in which a prestarted pod gets its digests")
	flags.BoolVar(&t.early, podflag.TransferEarly, false, "restore the caches before that file has content")
	flags.StringVar(&t.exclude, podflag.TransferExclude, "", "`patterns` of the paths whose changes are not pushed")
	flags.StringVar(&t.identical, podflag.TransferIdentical, "", "`patterns` of the paths to which parallel tasks may write the same content")
	flags.BoolVar(&t.allowConflicts, podflag.TransferAllowConflicts, false, "report a conflict and keep one version, instead of failing")
	flags.BoolVar(&t.ignoreOwners, podflag.TransferIgnoreOwners, false, "take ownership of the files, unless run as root")
	var group int
	flags.IntVar(&group, podflag.TransferFSGroup, -1, "the pod's fsGroup, as an `ID`")
	var onRootMismatch bool
	flags.BoolVar(&onRootMismatch, podflag.TransferOnRootMismatch, false, "the pod's fsGroupChangePolicy is OnRootMismatch")
	connect := addRepositoryFlags(flags)
	var more []string
	if err := json.Unmarshal([]byte(cmp.Or(os.Getenv(podflag.TransferFlagsVariable), "[]")), &more); err != nil {
		return "", fmt.Errorf("%s: %w", podflag.TransferFlagsVariable, err)
	}
	if err := flags.Parse(slices.Concat(more, args)); err != nil {
		return "", err
	}
	if group < 0 {
		group = assignedFSGroup(filepath.Dir(t.stateFile()))
	}
	if group >= 0 {
		t.group = &layers.FSGroup{ID: group, OnRootMismatch: onRootMismatch}
	}
	var err error
	if t.repository, err = connect(); err != nil {
		return "", err
	}
	switch flags.Arg(0) {
	case "pull":
		return t.pull(ctx)
	case "push":
		return t.push(ctx)
	case "restore":
		return t.restoreCaches(ctx)
	case "save":
		return t.saveCaches(ctx)
	default:
		return "", errors.New("usage: transfer FLAGS pull|push|restore|save")
	}
}

// assignedFSGroup returns the pod's fsGroup, even if an admission plugin set it, as on OpenShift. It returns -1 if the pod has none.
// The kubelet makes the fsGroup the group of each emptyDir, and sets the directory's setgid bit.
func assignedFSGroup(emptyDir string) int {
	var stat syscall.Stat_t
	if syscall.Stat(emptyDir, &stat) != nil || stat.Mode&syscall.S_ISGID == 0 {
		return -1
	}
	return int(stat.Gid)
}

func (t transfer) volume(i int) layers.Workspace {
	return layers.Workspace{
		Dir: filepath.Join(t.dir, strconv.Itoa(i)), TempDir: filepath.Dir(t.stateFile()),
		Group: t.group, Exclude: layers.ParseExclusion(t.exclude), Identical: layers.ParseExclusion(t.identical),
		AllowConflicts: t.allowConflicts, IgnoreOwners: t.ignoreOwners, Withheld: t.credentialTest(i),
	}
}

func (t transfer) stateFile() string { return filepath.Join(t.dir, "state", "pulled") }

// A pullReport is the termination message of the subcommand "pull". It holds the first file conflict and the first warning found in any workspace.
// Conflict must stay before Warning, because the kubelet may truncate the message.
type pullReport struct {
	Conflict string `json:"conflict,omitempty"`
	Warning  string `json:"warning,omitempty"`
}

func (t transfer) pull(ctx context.Context) (string, error) {
	if err := t.awaitDigests(ctx); err != nil {
		return "", err
	}
	var result pulled
	var report pullReport
	start := time.Now()
	for i, workspace := range t.workspaces {
		name, digests, _ := strings.Cut(workspace, "=")
		state, err := t.repository.Pull(ctx, strings.FieldsFunc(digests, func(r rune) bool { return r == ',' }), t.volume(i))
		if err != nil {
			return "", fmt.Errorf("workspace %q: %w", name, err)
		}
		result.States = append(result.States, state)
		report.Conflict, report.Warning = cmp.Or(report.Conflict, warn(name, state.Conflict)), cmp.Or(report.Warning, warn(name, state.Warning))
	}
	result.Elapsed = time.Since(start)
	file, err := os.Create(t.stateFile())
	if err != nil {
		return "", err
	}
	if err := errors.Join(gob.NewEncoder(file).Encode(result), file.Close()); err != nil || report == (pullReport{}) {
		return "", err
	}
	message, err := json.Marshal(report)
	return string(message), err
}

// warn logs text with the workspace's name as a prefix, and returns the prefixed text. If text is empty, warn logs nothing and returns "".
func warn(workspace, text string) string {
	if text != "" {
		text = fmt.Sprintf("workspace %q: %s", workspace, text)
		log.Print("warning: ", text)
	}
	return text
}

func (t transfer) push(ctx context.Context) (string, error) {
	if err := awaitWriters(ctx, t.postFiles, t.sidecars); err != nil {
		return "", err
	}
	ctx = context.WithoutCancel(ctx) // keep pushing if the pod is evicted, because the push may finish within the grace period
	start := time.Now()
	var before pulled
	file, err := os.Open(t.stateFile())
	if err != nil {
		return "", err
	}
	if err := errors.Join(gob.NewDecoder(file).Decode(&before), file.Close()); err != nil {
		return "", err
	}
	outputs := map[string]string{}
	for i, workspace := range t.workspaces {
		name, _, _ := strings.Cut(workspace, "=")
		digest, err := t.repository.Push(ctx, before.States[i], t.volume(i), t.author)
		if err != nil {
			return "", fmt.Errorf("push workspace %q: %w", name, err)
		}
		if digest != "" {
			outputs[name] = digest
		}
	}
	report, err := json.Marshal(map[string]any{"outputs": outputs, "seconds": (before.Elapsed + time.Since(start)).Round(time.Millisecond).Seconds()})
	return string(report), err
}
