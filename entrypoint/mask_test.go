package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"millrace/internal/formats/logcipher"
	"millrace/internal/formats/secretmarks"
)

// maskedPod is a fake pod whose steps mask their secrets.
type maskedPod struct {
	*pod
	names []string
}

func newMaskedPod(tb testing.TB, steps int) maskedPod {
	tb.Helper()
	p := maskedPod{pod: newPod(tb)}
	p.must(os.Mkdir(p.path("bin"), 0o755))
	for _, name := range []string{"entrypoint", "mask"} {
		p.must(os.Link(filepath.Join(filepath.Dir(program), name), p.path("bin", name)))
	}
	p.must(os.Mkdir(p.path("mask"), 0o777))
	p.must(os.Chmod(p.path("mask"), 0o777|os.ModeSticky)) // as the kubelet creates an emptyDir in memory
	for i := range steps {
		p.names = append(p.names, fmt.Sprintf("step-%d", i))
	}
	return p
}

// masked adds a step whose secrets are the given NAME=value variables and the volume "secret".
func (p maskedPod) masked(script string, variables []string, flags ...string) *container {
	p.t.Helper()
	flags = append(flags, "-steps", strings.Join(p.names, ","), "-mask", "filter", "-mask", "-explain",
		"-mask", "-public="+p.path("secret")+"="+p.path("public"))
	if len(p.steps) == len(p.names)-1 {
		flags = append(flags, "-mask", "-last")
	}
	c := p.sh(script, append(flags, "-mask", p.path("secret"))...)
	c.Path, c.Args[0] = p.path("bin", "entrypoint"), p.path("bin", "entrypoint")
	c.Env = []string{"PATH=/usr/bin:/bin", "POD=" + p.dir, "GORACE=" + os.Getenv("GORACE")}
	for _, variable := range variables {
		c.Env = append(c.Env, variable, "MILLRACE_SECRET_1_"+variable)
	}
	return c
}

// project replaces the files of a volume as the kubelet does. pairs alternates names and contents.
func (p maskedPod) project(volume string, pairs ...string) {
	p.t.Helper()
	p.must(os.MkdirAll(p.path(volume), 0o755))
	dir, err := os.MkdirTemp(p.path(volume), "..")
	p.must(err)
	p.must(os.Chmod(dir, 0o755))
	for i := 0; i < len(pairs); i += 2 {
		p.must(os.WriteFile(filepath.Join(dir, pairs[i]), []byte(pairs[i+1]), 0o644))
		_ = os.Symlink("..data/"+pairs[i], p.path(volume, pairs[i])) // may exist
	}
	p.must(os.Symlink(filepath.Base(dir), p.path(volume, "..data_tmp")))
	p.must(os.Rename(p.path(volume, "..data_tmp"), p.path(volume, "..data")))
}

func (c *container) wantLog(stdout, stderr string) {
	c.pod.t.Helper()
	equal(c.pod.t, c.name+" stdout", c.stdout.String(), stdout)
	equal(c.pod.t, c.name+" stderr", c.stderr.String(), stderr)
}

// logToFile makes the step's stdout readable while the step runs.
func (c *container) logToFile() *container {
	c.pod.t.Helper()
	file, err := os.Create(c.pod.path("log"))
	c.pod.must(err)
	c.pod.t.Cleanup(func() { _ = file.Close() })
	c.Stdout = file
	return c
}

// filterPID is shell code for the process ID of the log filter, which is the entrypoint's other child.
const filterPID = `$(cat /proc/$PPID/task/*/children | tr " " "\n" | grep -vx $$)`

var token = []string{"TOKEN=hunter2-token"}

func TestMaskingHidesVariablesAndFilesButNotPublicFiles(t *testing.T) {
	p := newMaskedPod(t, 1)
	p.project("secret", "password", "from-a-file\n", "port", "5432", "motd", "from a ConfigMap\n")
	p.project("public", "motd", "from a ConfigMap\n")
	p.masked(`cat $POD/secret/password $POD/secret/motd; env | grep ^MILLRACE_; set -x; : $TOKEN; exit 7`, append(token, "USER=git", "CODE=abc")).
		wantExit(7).wantLog("***\nfrom a ConfigMap\nMILLRACE_MASK="+p.path("bin", "mask")+"\n",
		"entrypoint: not masked, because the value is too short or too common: $CODE, "+p.path("secret", "port")+"\n+ : ***\n+ exit 7\n")
}

func TestLaterStepsMaskEarlierSecretsWithoutGettingThem(t *testing.T) {
	p := newMaskedPod(t, 3)
	first := p.masked(`echo $TOKEN >file; cat $POD/mask/*; set -x; value=$($MILLRACE_MASK)`, token)
	first.Stdin = strings.NewReader("obtained-later")
	second := p.masked(`true`, nil)
	third := p.masked(`cat file; echo obtained-later; env | grep -c hunter2; grep -rl hunter2 $POD/mask $POD/run || true`, nil)
	third.start()
	second.start()
	first.wantExit(0).wantLog("", "+ "+p.path("bin", "mask")+"\n+ value=***\n")
	equal(t, "exit codes", second.exit()+third.exit(), 0)
	third.wantLog("***\n***\n0\n", "")
}

func TestStepCannotReadTheFiltersMemory(t *testing.T) {
	p := newMaskedPod(t, 1)
	c := p.masked(`pid=`+filterPID+`; cat /proc/$pid/comm /proc/$pid/mem`, token)
	asNobody(c).wantExit(1).wantStderr("mem: Permission denied")
	equal(t, "stdout", c.stdout.String(), "mask\n")
}

// The entrypoint holds the backup of the filter's secrets, so a step must not be able to take control of it.
func TestStepCannotOpenTheMemoryOfAnEntrypointWithOtherStepsSecrets(t *testing.T) {
	p := newMaskedPod(t, 2)
	first, second := asNobody(p.masked(`echo first >/proc/$PPID/fd/1`, token)), asNobody(p.masked(`cat /proc/$PPID/mem`, nil)).start()
	first.wantExit(0).wantLog("first\n", "")
	equal(t, "exit code", second.exit(), 1)
	second.wantStderr("mem: Permission denied")
}

// asNobody makes a step that would run as root run as another user.
func asNobody(c *container) *container {
	if os.Geteuid() == 0 {
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	}
	return c
}

func TestRotatedSecretStaysMasked(t *testing.T) {
	p := newMaskedPod(t, 1)
	p.project("secret", "token", "first-value\n")
	c := p.masked(`old=$(cat $POD/secret/token); touch started; until [ -e $POD/secret/added ]; do sleep 0.01; done
		until grep -q second $POD/secret/token; do sleep 0.01; done; cat $POD/secret/token $POD/secret/added; echo $old`, nil).start()
	p.waitForFile("workspace", "started")
	p.project("secret", "token", "second-value\n", "added", "third-value\n")
	equal(t, "exit code", c.exit(), 0)
	c.wantLog("***\n***\n***\n", "")
}

func TestPromptAppearsAndSplitSecretDoesNot(t *testing.T) {
	p := newMaskedPod(t, 1)
	c := p.masked(`printf 'waiting for h'; until [ -e next ]; do sleep 0.01; done
		printf ' hunter2'; sleep 0.5; printf -- '-token hunt'`, token).logToFile().start()
	p.until("the prompt is in the log", func() bool { return p.read("log") == "waiting for h" })
	must(t, os.WriteFile(p.path("workspace", "next"), nil, 0o644))
	equal(t, "exit code", c.exit(), 0)
	equal(t, "log", p.read("log"), "waiting for h *** hunt")
}

func TestMaskingLeavesResultsAndOutputFilesAlone(t *testing.T) {
	p := newMaskedPod(t, 1)
	p.masked(`printf $TOKEN | tee $POD/results/leak; printf ok >$POD/results/fine`, token, "-results", "fine,leak", "-stdout_path", p.path("copy")).
		wantExit(0).wantMessage("1/leak", "hunter2-token", "1/fine", "ok", "3/Secrets", secretmarks.Of("hunter2-token").String()).
		wantLog("***", "entrypoint: result leak contains a secret; later tasks mask it, but anyone who can read the run can read it\n")
	equal(t, "the copy", p.read("copy"), "hunter2-token")
}

func TestOversizedTerminationMessageIsNotMasked(t *testing.T) {
	p := newMaskedPod(t, 1)
	p.masked(`head -c 900 /dev/urandom | base64 >$POD/results/big`, []string{"S=termination message"},
		"-results", "big", "-max_message", "200", "-overflow_up_to", "4096").wantExit(0).wantStderr("entrypoint: termination message: tknz:")
}

func TestMaskedStepDoesNotWaitForBackgroundProcesses(t *testing.T) {
	p := newMaskedPod(t, 1)
	p.masked(`yes $TOKEN >&2 & sleep 600 & echo $! >pid; echo done`, token).wantExit(0)
	var pid int
	_, err := fmt.Sscan(p.read("workspace", "pid"), &pid)
	must(t, err)
	must(t, syscall.Kill(pid, syscall.SIGKILL)) // fails if the step waited for it
	equal(t, "stdout", p.steps[0].stdout.String(), "done\n")
	equal(t, "leaks", strings.Count(p.steps[0].stderr.String(), "hunter2-token"), 0)
}

// The shell creates the file itself. The signal could still reach a touch, and the shell would then print "Terminated".
func TestMaskedStepGetsSignalsAndLogsAfterThem(t *testing.T) {
	p := newMaskedPod(t, 1)
	c := p.masked(`trap 'kill `+filterPID+`; echo bye $TOKEN; exit 3' TERM
		: >started; while :; do sleep 0.01 & wait; done`, token).start()
	p.waitForFile("workspace", "started")
	must(t, c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit code", c.exit(), 3)
	c.wantMessage("3/Signalled", "true").wantLog("bye ***\n", "")
}

func TestEntrypointsOwnMessagesAreMasked(t *testing.T) {
	c := newMaskedPod(t, 1).masked("", token)
	c.Args[len(c.Args)-4] = "curl -u hunter2-token"
	c.wantExit(1).wantStderr("curl -u ***")
	equal(t, "leaks", strings.Count(c.stderr.String(), "hunter2"), 0)
}

func TestStepPassesWithoutALeakIfMaskingCannotWork(t *testing.T) {
	const leftOut = "the rest of the log is left out, because the process that masks secrets "
	for name, c := range map[string]struct {
		breakPod     func(p maskedPod) error
		script, want string
	}{
		"no program":         {func(p maskedPod) error { return os.Remove(p.path("bin", "mask")) }, "", leftOut + "cannot start"},
		"no state directory": {func(p maskedPod) error { return os.Remove(p.path("mask")) }, "", leftOut + "has failed"},
		"unreadable secret":  {func(p maskedPod) error { return os.Chmod(p.path("secret", "key"), 0) }, "", "defaultMode or the pod's fsGroup"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newMaskedPod(t, 1)
			p.project("secret", "key", "private-key")
			must(t, c.breakPod(p))
			step := asNobody(p.masked(c.script+"yes $TOKEN | head -n 30000; printf $TOKEN >$POD/results/r", token,
				"-results", "r", "-termination_path", p.path("workspace", "message")))
			step.wantExit(0).wantStderr(c.want)
			equal(t, "leaks", strings.Count(step.stdout.String(), "hunter2"), 0)
			equal(t, "the message signals a secret", signalsSecret.MatchString(p.read("workspace", "message")), true)
		})
	}
}

var signalsSecret = regexp.MustCompile(`"StartedAt","value":"[^"]+,\d+Z"`)

func TestMaskingAddsNoRemarksUnlessAsked(t *testing.T) {
	c := newMaskedPod(t, 1).masked(`printf $TOKEN >$POD/results/r`, append(token, "CODE=abc"), "-results", "r")
	i := slices.Index(c.Args, "-explain")
	c.Args = slices.Delete(c.Args, i-1, i+1)
	c.wantExit(0).wantLog("", "")
}

func TestSecretInAResultNeverMakesTheMessageTooLarge(t *testing.T) {
	for limit := 125; limit < 135; limit++ {
		exitOf := func(value string) int {
			return newMaskedPod(t, 1).masked(`printf `+value+` >$POD/results/r`, token, "-results", "r", "-max_message", strconv.Itoa(limit)).start().exit()
		}
		equal(t, fmt.Sprint("the exit code with the limit ", limit), exitOf("hunter2-token-and-so-on-up-to-it"), exitOf("nothing-to-hide-and-so-on-up-to-"))
	}
}

func TestLargeResultHasTheMarksOfItsSecrets(t *testing.T) {
	newMaskedPod(t, 1).masked(`printf '%02500d %s' 0 $TOKEN >$POD/results/r`, token, "-results", "r").wantExit(0).
		wantMessage("1/r", strings.Repeat("0", 2500)+" hunter2-token", "3/Secrets", secretmarks.Of("hunter2-token").String())
}

func TestOversizedMessageWithASecretIsEncryptedInTheLog(t *testing.T) {
	p := newMaskedPod(t, 1)
	c := p.masked(`(echo $TOKEN; head -c 900 /dev/urandom | base64) >$POD/results/big`, token,
		"-results", "big", "-max_message", "200", "-overflow_up_to", "4096", "-termination_path", p.path("message"))
	_, logged, _ := strings.Cut(c.wantExit(0).stderr.String(), "termination message: ")
	message, err := logcipher.Decrypt(strings.TrimSpace(logged), strings.TrimPrefix(p.read("message"), messageInLog+" "))
	must(t, err)
	equal(t, "only the decrypted message is readable", strings.HasPrefix(message, compressedPrefix) && !strings.Contains(logged, compressedPrefix), true)
}

func TestRegisteringReportsMistakes(t *testing.T) {
	c := newMaskedPod(t, 1).masked(`echo abc | $MILLRACE_MASK; $MILLRACE_MASK </dev/null; yes | $MILLRACE_MASK; $MILLRACE_MASK some-value`, nil)
	c.wantExit(1).wantStderr("too short or too common: the input of $MILLRACE_MASK", "nothing to mask", "exceeds 64 KiB", "takes no arguments")
	equal(t, "stdout", c.stdout.String(), "abc\n")
}

// Guarantee 22: pkill -f cannot match the path or the name of a secret.
func TestMaskingAddsOnlyItsProgramToCommandLines(t *testing.T) {
	for _, prestarted := range []bool{false, true} {
		p := newMaskedPod(t, 1)
		c := p.masked(`cat /proc/$PPID/cmdline /proc/`+filterPID+`/cmdline`, token)
		if prestarted {
			p.project("late", "values", "[{}]")
			c.Args = slices.Insert(c.Args, 1, "await", p.path("late", "values"), "0")
		}
		want := append(withoutMaskFlags(c.Args), p.path("bin", "mask"))
		got := strings.FieldsFunc(c.wantExit(0).stdout.String(), func(r rune) bool { return r == 0 })
		equal(t, "the command lines", strings.Join(got, " "), strings.Join(want, " "))
	}
}

func withoutMaskFlags(args []string) []string {
	for i := slices.Index(args, "-mask"); i >= 0; i = slices.Index(args, "-mask") {
		args = slices.Concat(args[:i], args[i+2:])
	}
	return args
}

func TestMaskingAddsOnlyItsVariableToTheCommandsProcess(t *testing.T) {
	describe := func(masking bool) string {
		p := newMaskedPod(t, 1)
		c := p.masked(`exec >seen; env | grep -v ^MILLRACE_MASK= | sort; ls /proc/self/fd; umask; ulimit -a
			grep -E '^(Sig(Blk|Ign)|NoNewPrivs)' /proc/self/status`, token)
		if !masking {
			c.Args, c.Env = withoutMaskFlags(c.Args), c.Env[:len(c.Env)-1]
		}
		c.Env = append(c.Env, "GOGC=200", "MILLRACE_SECRET_NAME=a", "MILLRACE_SECRET_2FA=b", "MILLRACE_SECRET__=c")
		c.wantExit(0)
		return strings.ReplaceAll(p.read("workspace", "seen"), p.dir, "")
	}
	equal(t, "the process with masking", describe(true), describe(false))
}

func TestResultWithALineOfASecretFileGivesAWarning(t *testing.T) {
	const login, warning = "https://git:hunter2-token@git.example.com", "entrypoint: result url contains a secret; " +
		"later tasks mask it, but anyone who can read the run can read it\n"
	p := newMaskedPod(t, 1)
	p.project("secret", "credentials", login+"\n")
	p.masked(`head -1 $POD/secret/credentials | xargs printf %s >$POD/results/url`, nil, "-results", "url").
		wantExit(0).wantMessage("1/url", login, "3/Secrets", secretmarks.Of(login).String()).wantLog("", warning)

	p = newMaskedPod(t, 1)
	p.masked(`printf '[{"key":"url","value":"%s","type":1}]' $TOKEN >$POD/message`, token, "-results", "url", "-termination_path", p.path("message")).
		wantExit(0).wantLog("", warning)
}

func TestUserAndHostNamesAreMaskedOnlyOnRequest(t *testing.T) {
	const script = "echo $PASSWORD $DB_HOST $DB_USER $API_USER"
	variables := []string{"PASSWORD=7fQx2mVd9kLp4sR", "DB_HOST=billing-db.corp.example.com", "DB_USER=billing_admin", "API_USER=k8Zq2LxP0vRt7Yw"}
	newMaskedPod(t, 1).masked(script, variables[:3]).wantExit(0).wantLog("*** billing-db.corp.example.com billing_admin\n", "")
	c := newMaskedPod(t, 1).masked(script, variables)
	c.Args = slices.Insert(c.Args, slices.Index(c.Args, "-explain")+1, "-mask", "-all")
	c.wantExit(0).wantLog("*** *** *** ***\n", "")
}
