package main

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/internal/formats/secretfiles"
)

// A sharedVolume is a workspace that tasks use in turn.
type sharedVolume struct {
	t         *testing.T
	dir       string
	locations string // what the controller has collected
}

func newSharedVolume(t *testing.T) *sharedVolume {
	t.Helper()
	return &sharedVolume{t: t, dir: t.TempDir()}
}

// run runs a task of one step in a directory of the volume, and returns its log and its report.
func (v *sharedVolume) run(subPath, script string, variables []string, maskFlags ...string) (log, report string) {
	v.t.Helper()
	dir := v.dir + "/" + subPath
	must(v.t, os.MkdirAll(dir, 0o755))
	p := newMaskedPod(v.t, 1)
	c := p.masked("cd "+dir+"; "+script, variables, "-termination_path", p.path("message"))
	for _, flag := range append(maskFlags, "-shared="+dir+"="+subPath, "-search", "-earlier="+v.locations) {
		c.Args = slices.Insert(c.Args, slices.Index(c.Args, "-explain")+1, "-mask", flag)
	}
	c.wantExit(0)
	var entries []messageEntry
	must(v.t, json.Unmarshal([]byte(p.read("message")), &entries))
	if i := slices.IndexFunc(entries, func(e messageEntry) bool { return e.Key == "Files" }); i >= 0 {
		report = entries[i].Value
	}
	v.locations = secretfiles.Join(v.locations, report)
	return c.stdout.String() + c.stderr.String(), report
}

func TestLaterTaskMasksASecretInItsWorkspace(t *testing.T) {
	key := "KEY=-----BEGIN KEY-----\n" + strings.Repeat("T3duS2V5Qm9keTEyMzQ1Njc4OQ\n", 20) + "QW5vdGhlcktleUJvZHkxMjM0NQ\n-----END KEY-----\n"
	for name, c := range map[string]struct{ write, read, want string }{
		"a variable":    {`echo "NPM_TOKEN=$TOKEN" >.env`, `set -x; . ./.env`, "+ . ./.env\n+ NPM_TOKEN=***\n"},
		"registered":    {`echo obtained-later | $MILLRACE_MASK >'a file'`, `cat 'a file'; base64 'a file'`, "***\n***\n"},
		"in base64":     {`printf '{"auth":"%s"}' $(printf robot:$TOKEN | base64) >config`, `cut -d'"' -f4 config | base64 -d`, "***"},
		"its password":  {`printf robot:$TOKEN | base64 >config`, `base64 -d config | cut -d: -f2`, "***\n"},
		"a key":         {`printf %s "$KEY" >key`, `sed -n '2p;22p' key`, "***\n***\n"},
		"a large file":  {`(head -c 196600 /dev/zero; echo $TOKEN) >program`, `tail -c 14 program`, "***\n"},
		"in many files": {`for i in $(seq 300); do echo $TOKEN >$i; done`, `cat 299`, "***\n"},
	} {
		t.Run(name, func(t *testing.T) {
			v := newSharedVolume(t)
			_, report := v.run("", c.write, append(token, key))
			log, _ := v.run("", c.read, nil)
			equal(t, "the log after "+report, log, c.want)
			equal(t, "the report is incomplete", secretfiles.HasUnknown(report), false)
		})
	}
}

func TestSecretIsFollowedThroughMovesAndSubPaths(t *testing.T) {
	v := newSharedVolume(t)
	v.run("source", `mkdir login; echo "token: $TOKEN" >login/config`, token)
	time.Sleep(2 * time.Second) // the file must be older than the next step
	v.run("", `mkdir out; mv source/login out/moved`, nil)
	log, _ := v.run("out", `cat moved/config`, nil)
	equal(t, "log", log, "token: ***\n")
}

func TestLaterTaskGetsOnlyTheSecretsThatAreInItsFiles(t *testing.T) {
	v := newSharedVolume(t)
	_, report := v.run("", `echo built >out`, token)
	equal(t, "the report of a step that leaves no secret", report, secretfiles.None)
	v.run("private", `echo $TOKEN >token`, token)
	v.run("public", `echo "token = $TOKEN" >replaced`, token)
	must(t, os.WriteFile(v.dir+"/public/replaced", []byte("another text of at least that size\n"), 0o644))
	log, _ := v.run("public", `cat replaced; echo hunter2-token`, nil)
	equal(t, "log", log, "another text of at least that size\nhunter2-token\n")
}

func TestOnlyARetrySearchesUnchangedFiles(t *testing.T) {
	v := newSharedVolume(t)
	must(t, os.WriteFile(v.dir+"/token", []byte("hunter2-token"), 0o644))
	time.Sleep(2 * time.Second)
	_, first := v.run("", `true`, token)
	_, retry := v.run("", `true`, token, "-all_files")
	equal(t, "reports", first+" "+retry, "none 0+13:0:token")
}

// The container that saves caches reads the registered values.
func TestSecretOfAWorkspaceIsRegisteredAfterTheLastStep(t *testing.T) {
	v := newSharedVolume(t)
	v.run("", `echo $TOKEN >token`, token)
	p := newMaskedPod(t, 2)
	first, last := p.masked(`true`, nil), p.masked(`cat $POD/mask/* | wc -c`, nil)
	first.Args = slices.Insert(first.Args, slices.Index(first.Args, "-explain")+1, "-mask", "-shared="+v.dir+"=", "-mask", "-earlier="+v.locations)
	first.start()
	last.wantExit(0).wantLog("0\n", "")
	equal(t, "exit code", first.exit(), 0)
	equal(t, "registered", p.read("mask", "registered"), `"hunter2-token"`+"\n")
}

func TestNamesAndCommonWordsInAWorkspaceAreNotFollowed(t *testing.T) {
	variables := []string{"GIT_USER=release-bot", "HOST=git.example.com", "PASSWORD=postgres"}
	log, report := newSharedVolume(t).run("", `echo $GIT_USER $HOST $PASSWORD | tee go.mod`, variables, "-all")
	equal(t, "log and report", log+report, "*** *** ***\n"+secretfiles.None)
}
