package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"

	"millrace/internal/formats/podflag"
	"millrace/internal/formats/steplog"
)

// lateValues hold what the controller did not know when it created a prestarted pod. They are final:
// the entrypoint expands nothing in them.
type lateValues struct {
	// Args replaces the container's arguments if it is set. An element is either a string or the
	// index of one of the container's arguments.
	Args []json.RawMessage `json:"args"`
	Env  map[string]string `json:"env"`
}

// runAwait runs a step of a prestarted pod. It does nothing until the controller has published the
// late values of all steps in FILE.
func runAwait(args []string) int {
	signals := notifySignals()
	if len(args) < 2 {
		logf("usage: entrypoint await FILE STEP [-chdir DIR] [flags] -entrypoint COMMAND -- [arguments]")
		return exitUsage
	}
	file, step, predicted := args[0], args[1], args[2:]
	var dir string
	if len(predicted) > 1 && predicted[0] == podflag.Chdir {
		dir, predicted = predicted[1], predicted[2:]
	}
	s, _ := parseStepFlags(predicted) // only the paths are needed, and they are parsed first
	final, err := awaitLateValues(file, step, predicted, signals)
	if err == nil { // the kubelet starts containers in order, which decides whose credential files a shared HOME gets
		err = s.layout.awaitPreviousStart(signals)
	}
	if err == nil && dir != "" {
		if err := cmp.Or(makeSharedDir(dir), os.Chdir(dir)); err != nil {
			logf("cannot enter the working directory: %v", err)
			return exitSignalled // like a container that the runtime cannot start, so no step runs
		}
	}
	if err == nil {
		return runStep(final, signals)
	}
	logf(steplog.NotStarting+"the step: %v", err)
	_ = s.layout.markContainerStarted() // the error is ignored, because the step fails anyway
	return s.recordExit(exitForWaitError(err))
}

func awaitContent(file string, signals <-chan os.Signal) error {
	published := fileWait{files: []string{file}, needContent: true}
	return published.wait(signals)
}

// awaitLateValues waits for the late values, sets the step's environment and returns its arguments.
func awaitLateValues(file, step string, predicted []string, signals <-chan os.Signal) ([]string, error) {
	if err := awaitContent(file, signals); err != nil {
		return nil, err
	}
	raw, err := os.ReadFile(file) // the kubelet replaces the file atomically
	if err != nil {
		return nil, err
	}
	args, env, err := parseLateValues(raw, step, predicted)
	if err != nil {
		return nil, fmt.Errorf("read the step's arguments and environment from %s: %w", file, err)
	}
	for name, value := range env {
		if err := os.Setenv(name, value); err != nil {
			return nil, fmt.Errorf("set the step's environment variable %q: %w", name, err)
		}
	}
	return args, nil
}

func parseLateValues(raw []byte, step string, predicted []string) (args []string, env map[string]string, err error) {
	var steps []lateValues
	if err := json.Unmarshal(raw, &steps); err != nil {
		return nil, nil, err
	}
	i, err := strconv.Atoi(step)
	if err != nil || i < 0 || i >= len(steps) {
		return nil, nil, errors.New("no entry for step " + step)
	}
	if steps[i].Args == nil {
		return predicted, steps[i].Env, nil
	}
	args = make([]string, len(steps[i].Args))
	for j, element := range steps[i].Args {
		if index, err := strconv.Atoi(string(element)); err == nil && index >= 0 && index < len(predicted) {
			args[j] = predicted[index]
		} else if element[0] != '"' || json.Unmarshal(element, &args[j]) != nil {
			return nil, nil, fmt.Errorf("args[%d] must be a string or an index into the container's %d arguments", j, len(predicted))
		}
	}
	return args, steps[i].Env, nil
}
