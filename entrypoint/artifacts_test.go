package main

import (
	"fmt"
	"os"
	"slices"
	"testing"
)

func TestArtifactsAreReportedAndSubstitutedInLaterSteps(t *testing.T) {
	const description = `{"outputs":[{"name":"o","values":[{"uri":"$(steps.0.outputs.o)","size":1,"digest":{"a":"1"}}]}]}`
	const values = `[{"digest":{"a":"1"},"uri":"$(steps.0.outputs.o)","size":1}]`
	t.Setenv("A", "$(m=steps.0.outputs.o)$(m=steps.0.inputs.o)")
	p := newPod(t)
	p.must(os.Mkdir(p.path("artifacts"), 0o777))
	own, shared, script := p.path("run", "0", "status", artifactsFile), p.path(artifactsFile), p.path("scripts", "s")
	steps := p.isolated([]string{"-artifacts"}, fmt.Sprintf("printf %%s '%s' >%s; printf {} >%s", description, own, shared), script)
	steps[1].Args = slices.Insert(steps[1].Args, 1, "-marker", "m", "-env", "A",
		"-script", "#!/bin/sh\necho \"$A\" '", "-script_artifact", "steps.0.outputs.o", "-script", "'", "-script_file", script)
	p.allSucceed()
	steps[0].wantMessage("5/"+own, description, "6/"+shared, "{}")
	steps[1].wantMessage().wantStderr("cannot substitute the artifact reference $(steps.0.inputs.o)")
	equal(t, "output", steps[1].stdout.String(), values+"$(steps.0.inputs.o) "+values+"\n")

	collector := p.collector("-artifacts", "-steps", "step-0,step-1")
	p.must(collector.Run())
	equal(t, "log", fmt.Sprint(collector.Stdout),
		fmt.Sprintf(`{"step":"step-0","name":%q,"value":%q}`+"\n"+`{"name":%[1]q,"value":"{}"}`+"\n", artifactsFile, description))
}

func TestStepArtifactsDirectoryExistsEvenIfArtifactsAreDisabled(t *testing.T) {
	p := newPod(t)
	equal(t, "files", p.sh("ls "+p.status(0)).wantExit(0).stdout.String(), "artifacts\nresults\n")
}
