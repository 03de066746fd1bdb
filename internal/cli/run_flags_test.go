package cli

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

const flagsRun = `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {params: [{name: x, value: x}],
  workspaces: [{name: temp, emptyDir: {}}, {name: own, persistentVolumeClaim: {claimName: c}, subPath: $(params.x)}],
  taskSpec: {steps: [{image: i, env: [{name: A, valueFrom: {secretKeyRef: {name: gh, key: token}}}]}]}}}`

func TestBadFlagsNameTheFix(t *testing.T) {
	p := newTestProject(t, map[string]string{"file": flagsRun})
	for flag, want := range map[string]string{
		"-w a=./missing":                  "-w a=./missing: stat ./missing: no such file or directory; name an existing directory",
		"-w a=./file":                     "-w a=./file: ./file is not a directory; name the directory that holds it",
		"-w a=.,subPath=x":                `-w a=.,subPath=x: unknown option "subPath"; use ./DIR[,into=SUBDIR][,size=SIZE][,git=true][,credentials=true]`,
		"-w a=.,size=big":                 "-w a=.,size=big: specify a size such as size=5Gi",
		"-w a=.,into=../x":                "-w a=.,into=../x: into must be a relative path inside the workspace",
		"-w a=.":                          `-w a: TaskRun "r" has no such workspace; use own, temp`,
		"--out a=b":                       "--out a=b: use WORKSPACE:PATH=DIR, such as source:build/reports=./reports",
		"--out a:/etc=b":                  "--out a:/etc=b: PATH must be relative to the workspace, and inside it",
		"--out a:x/../..=b":               "--out a:x/../..=b: PATH must be relative to the workspace, and inside it",
		"--out a:x=file":                  "--out a:x=file: file is a file; name the directory to copy into",
		"--out a:x=b":                     `--out a:x: the run binds no workspace "a"; check the name, or pass -w a=new-pvc:1Gi`,
		"-w temp=secret:s --out temp:x=r": "--out temp:x: a task cannot leave files in this kind of volume; pass -w temp=new-pvc:1Gi",
		"--out own:x=reports":             "--out own:x: the workspace's binding contains a variable; bind it with -w instead",
	} {
		require.Equal(t, p.dryRun(2, strings.Fields("-f file "+flag)...), "millrace: "+want+"\n")
	}
}

func TestSecretErrorsNameTheFixButNotTheValue(t *testing.T) {
	p := newTestProject(t, map[string]string{"file": flagsRun})
	large := require.TempFile(t, "large", strings.Repeat("x", 1<<20+1))
	for flags, want := range map[string]string{
		"hunter2":                               "use NAME/KEY=env:VARIABLE",
		"gh=hunter2":                            "use NAME/KEY=env:VARIABLE",
		"gh/token=hunter2":                      "write env:VARIABLE or file:PATH",
		"gh/token=env:hunter2":                  "without a $",
		"gh/token=file:/nowhere":                "no such file",
		"gh/token=file:" + large:                "larger than 1 MiB",
		"hg/token=env:TOKEN":                    "--secret hg: the run refers to no Secret of that name",
		"gh/tokn=env:TOKEN":                     `needs the key "token"; add --secret gh/token=env:VARIABLE`,
		"gh/token=env:TOKEN gh/token=env:TOKEN": "is repeated",
	} {
		got := p.dryRun(2, strings.Fields("-f file --secret "+strings.ReplaceAll(flags, " ", " --secret "))...)
		require.Contains(t, got, want)
		requireAbsent(t, got, "hunter2")
	}
}

func TestSecretFileIsUploadedOnlyOnPurpose(t *testing.T) {
	p := newTestProject(t, map[string]string{"file": flagsRun, ".gitignore": "ignored", "ignored": "a", "exposed": "b"})
	flags := []string{"-f", "file", "--secret", "gh/token=file:ignored", "--secret", "gh/id=file:exposed", "-w"}
	got := p.dryRun(2, append(flags, "temp=.")...)
	require.Contains(t, got, "exposed holds a secret, but would also be uploaded for every task to read; "+
		"add it to .gitignore, or pass -w temp=.,credentials=true")
	requireAbsent(t, got, "ignored")
	p.dryRun(0, append(flags, "temp=.,credentials=true")...)
}
