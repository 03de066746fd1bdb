package execute

import (
	"context"
	"os"
	"strings"
	"testing"

	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/worktree"
	"millrace/test/util/filetest"
)

// Guarantee 1 of package upload.
func TestUploadIsTheTreeOfOneMoment(t *testing.T) {
	filetest.InNewDir(t, "ci.log", "e=old")
	tr := planTrip(t, ".")
	shell(t, ".", "echo -n Created >>ci.log; w e NEW; w added n")
	tr.client.Exec = func(ctx context.Context, c cluster.Container, streams remotecommand.StreamOptions, args ...string) error {
		shell(t, ".", "echo Waiting >>ci.log; w e end; rm added; w late")
		if names := filetest.FilesIn(t, worktree.CacheDir()); strings.Contains(strings.Join(names, " "), "millrace-") {
			t.Errorf("a kill would leave temporary files: %s", names)
		}
		return tr.cluster.exec(ctx, c, streams, args...)
	}
	_, err := tr.uploader.Upload(t.Context(), tr.run, crds.RegistryWorkspaces{})
	must(t, err)
	if got := describeTree(t, tr.workspace); got != "added=n ci.log=Created e=NEW" {
		t.Errorf("uploaded %s", got)
	}
}

func TestUploadOfFilesThatAreBeingWritten(t *testing.T) {
	// A case's script runs each time the files are listed, and $n counts the listings. An upload attempt lists the files before and after reading them.
	for name, c := range map[string]struct{ script, files, message string }{
		"one save":     {script: "[ $n != 2 ] || { printf NEW >a; printf n >added; }", files: "a=NEW added=n", message: "Uploaded 2 files"},
		"a log":        {script: "printf . >>a", files: "a=old.........", message: "warning: a keeps growing, so only its start is uploaded"},
		"endless save": {script: "printf $((n % 10)) >a", message: "upload .: a changed while it was being copied, in each of 7 attempts; stop the program"},
	} {
		t.Run(name, func(t *testing.T) {
			filetest.InNewDir(t, "a=old")
			tr := planTrip(t, ".")
			t.Setenv("COUNT", t.TempDir()+"/count")
			filetest.WrapGit(t, `if [ $1 = rev-parse ]; then echo >>"$COUNT"; n=$(grep -c '' "$COUNT"); `+c.script+`; fi; "$git" "$@"`)
			_, err := tr.uploader.Upload(t.Context(), tr.run, crds.RegistryWorkspaces{})
			message := tr.cluster.stderr.String()
			if err != nil {
				message = err.Error()
			}
			if got := describeTree(t, tr.workspace); got != c.files || !strings.Contains(message, c.message) {
				t.Errorf("uploaded %s, with the message %s", got, message)
			}
		})
	}
}

func TestUploadNeedsNoRoomForACopy(t *testing.T) {
	if !inOwnProcess(t) {
		return
	}
	filetest.InNewDir(t)
	shell(t, ".", "head -c 500000 /dev/urandom >a; head -c 500000 /dev/urandom >b")
	limitFileSize(t)
	tr := newTrip(t, ".")
	for _, name := range []string{"a", "b"} {
		want, _ := os.ReadFile(name)
		if got, err := os.ReadFile(tr.workspace + "/" + name); err != nil || string(got) != string(want) {
			t.Errorf("%s has %d other bytes (%v)", name, len(got), err)
		}
	}
}
