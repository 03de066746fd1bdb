package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"time"

	"millrace/internal/formats/buildtools"
	"millrace/internal/formats/podflag"
)

// parseStepFlags parses the flags. On error it also returns the fields parsed so far.
func parseStepFlags(args []string) (stepRunner, error) {
	var s stepRunner
	var entrypoint, onError string
	f := podflag.NewSet("entrypoint")
	f.SetOutput(io.Discard)
	s.addFlags(f)
	var index int
	f.IntVar(&index, podflag.Step, -1, "the step's `index`, which selects its subdirectory of -run_dir, "+
		"sets the defaults of -wait_file and -script_file, and adds -workspace "+workspaceDir)
	f.StringVar(&s.linksDir, podflag.LinksDir, writableLinksDir, "`directory` to fill with links to the status of all -steps; if it is empty, no links are created")
	f.Func(podflag.Workspace, "`directory` that a symlinked result file may point into; may be repeated", repeatedFlag(&s.workspaceDirs))
	f.DurationVar(&s.outputGracePeriod, podflag.OutputGrace, 30*time.Second, "how long to copy the output of background processes after the command exits")
	f.BoolVar(&s.replaceProcess, podflag.Exec, false, "replace this process with the command")
	f.Func(podflag.WaitFile, "comma-separated `files` to wait for", commaListFlag(&s.waitFiles))
	f.BoolVar(&s.waitForContent, podflag.WaitFileContent, false, "also wait until each -wait_file is non-empty")
	f.BoolVar(&s.holdLock, podflag.Lock, false, "lock the step's started file, so that other containers can see that it was killed")
	f.StringVar(&s.terminationPath, podflag.TerminationPath, "/tekton/termination", "`file` for the termination message")
	f.StringVar(&s.resultsDir, podflag.ResultsDir, "/tekton/results", "`directory` of the task's results")
	f.Func(podflag.Results, "comma-separated `names` of the task's results", commaListFlag(&s.resultNames))
	f.Func(podflag.StepResults, "comma-separated `names` of the step's results", commaListFlag(&s.stepResultNames))
	f.Func(podflag.OptionalResults, "comma-separated `names` of the step's results that are reported only if they fit", commaListFlag(&s.optionalResultNames))
	f.Func(podflag.LaterResults, "comma-separated `names` of the task's results that a later step may shorten", commaListFlag(&s.laterResultNames))
	f.StringVar(&onError, podflag.OnError, "stopAndFail", "what to do if the command fails: continue, continueAndFail or stopAndFail")
	f.DurationVar(&s.timeout, podflag.Timeout, 0, "how long the command may run")
	f.IntVar(&s.maxMessageBytes, podflag.MaxMessage, maxMessageBytes, "the kubelet's size limit for the termination message, in `bytes`")
	f.BoolVar(&s.compressionEnabled, podflag.Compress, false, "compress the termination message if it exceeds -max_message")
	f.IntVar(&s.maxOverflowBytes, podflag.OverflowUpTo, 0, "maximum `bytes` of a termination message that is compressed or logged if it exceeds -max_message")
	f.BoolVar(&s.resultsInSidecar, podflag.ResultsElsewhere, false, "leave results out of the termination message; the results sidecar logs them")
	f.StringVar(&s.stdoutPath, podflag.StdoutPath, "", "`file` that gets a copy of standard output")
	f.StringVar(&s.stderrPath, podflag.StderrPath, "", "`file` that gets a copy of standard error")
	// The flag is repeatable, because a script may exceed the 128 KiB limit of one argument.
	f.Func(podflag.Script, "a `piece` of the script; may be repeated", func(text string) error {
		s.script = append(s.script, templateSegment{Text: text})
		return nil
	})
	f.Func(podflag.ScriptGzip, "like -script, for a `piece` in gzip and base64", s.appendCompressedScript)
	f.Func(podflag.ScriptArtifact, "append the value of this artifact `reference` to the script", func(ref string) error {
		s.script = append(s.script, templateSegment{Artifact: ref})
		return nil
	})
	f.BoolVar(&s.artifactsEnabled, podflag.Artifacts, false, "report the artifacts of the step and the task")
	f.BoolVar(&s.hermetic, podflag.Hermetic, false, "run the command without a network")
	f.StringVar(&s.debugDir, podflag.DebugDir, "", "pause after a failure, with debug scripts in this `directory`")
	f.BoolVar(&s.pauseBeforeStep, podflag.DebugBeforeStep, false, "also pause before the command")
	f.StringVar(&s.pauseDir, podflag.PauseDir, "", "after a failure, wait for the file resume or resume.err in this `directory`")
	f.StringVar(&s.repositoryDir, podflag.Repository, "", "make git fetch from the repositories in this `directory`, and report whether it got their commit")
	f.Func(podflag.CheckWrites, "for the last step: report whether any step has changed a directory, as `NAME=DIRECTORY`; may be repeated",
		repeatedFlag(&s.checkedDirs))
	f.Func(podflag.Mask, "mask secrets in the log, with this `argument` for the program mask; may be repeated", repeatedFlag(&s.maskArgs))
	f.StringVar(&s.cgroupRoot, podflag.CgroupDir, "/sys/fs/cgroup", "`directory` of the cgroups; if it is empty, the step's usage is not measured")
	f.BoolVar(&s.keepAliveAfterSuccess, podflag.Stay, false, "for native sidecars: after the command succeeds, wait for a stop signal and then exit with 0")
	f.DurationVar(&s.minLifetime, podflag.MinLifetime, 0, "minimum time that the entrypoint keeps running, even if the command exits sooner")
	f.Func(podflag.Cache, "a build cache, as `NAME=DIRECTORY`, whose tool gets its settings; may be repeated", repeatedFlag(&s.caches))
	f.StringVar(&s.cacheRoot, podflag.CacheRoot, buildtools.Root, "`directory` of the caches at which tools are pointed")
	c := &s.credentials
	f.StringVar(&c.outputDir, podflag.CredsDir, "/tekton/creds", "`directory` to write credential files to, in addition to HOME")
	f.StringVar(&c.secretsDir, podflag.CredsSecretsDir, "/tekton/creds-secrets", "`directory` where the credential Secrets are mounted")
	f.Func(podflag.LastingDir, "`directory` that outlives the pod, in which no HOME is created for git; may be repeated", repeatedFlag(&s.lastingDirs))
	f.Func(podflag.BasicGit, "basic-auth Secret for a Git server, as `secret=url`", secretURLFlag(&c.basicGitSecrets))
	f.Func(podflag.SSHGit, "SSH key Secret for a Git server, as `secret=host`", secretURLFlag(&c.sshGitSecrets))
	f.Func(podflag.BasicDocker, "basic-auth Secret for an image registry, as `secret=url`", secretURLFlag(&c.basicDockerSecrets))
	f.Func(podflag.DockerConfig, "name of a `secret` of type kubernetes.io/dockerconfigjson", secretNameFlag(&c.dockerConfigSecrets))
	f.Func(podflag.DockerCfg, "name of a `secret` of type kubernetes.io/dockercfg", secretNameFlag(&c.legacyDockerCfgSecrets))
	f.StringVar(&s.marker, podflag.Marker, "",
		"replace $(`MARKER`=step/result) in the command, its arguments, -when and each -env; add [*], [0] or [key] for a part of the result")
	f.Func(podflag.Env, "`name` of an environment variable in which to substitute step results; may be repeated", repeatedFlag(&s.markedEnv))
	var when string
	f.Func(podflag.When, "a `piece` of the step's when expressions, in JSON; may be repeated", func(piece string) error {
		when += piece
		return nil
	})
	f.Func(podflag.WhenText, "like -when, for `text` inside a JSON string, which the entrypoint escapes", func(text string) error {
		quoted, err := json.Marshal(text)
		when += strings.TrimSuffix(strings.TrimPrefix(string(quoted), `"`), `"`)
		return err
	})
	f.StringVar(&s.scriptFile, podflag.ScriptFile, "", "`file` to write the script to")
	f.StringVar(&entrypoint, podflag.Entrypoint, "", "the `command` to run; its arguments follow --")
	var archWords []string
	f.Func(podflag.ArchWord, "one word of the image's command for an architecture, as `GOARCH=word`; may be repeated", repeatedFlag(&archWords))
	var defaultWords uint
	f.UintVar(&defaultWords, podflag.DefaultWords, 0, "number of `words` at the start of the command to replace with the -arch_word values")

	err := f.Parse(args)
	if index >= 0 { // also after an error, so that the later steps learn of it
		s.applyDefaultPaths(index)
	}
	if err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return s, errors.New(usage(f))
		}
		return s, err
	}
	if when != "" {
		if s.whenExpressions, err = parseWhen(when, s.marker); err != nil {
			return s, err
		}
	}
	if continues := onError == "continue" || onError == "continueAndFail"; s.debugDir == "" {
		s.ignoreExitCode, s.continueOnError = onError == "continue", continues
	} else { // in debug mode, the user decides at the breakpoint whether the step has failed
		s.continueInDebug = continues
	}
	s.command = commandFor(runtime.GOARCH, append([]string{entrypoint}, f.Args()...), archWords, defaultWords)
	return s, s.validate(onError)
}

func (s *stepRunner) validate(onError string) error {
	switch {
	case s.command[0] == "":
		return errors.New("-entrypoint is missing: specify the command to run")
	case onError != "continue" && onError != "continueAndFail" && onError != "stopAndFail":
		return fmt.Errorf("-on_error %q: must be continue, continueAndFail or stopAndFail", onError)
	case s.pauseBeforeStep && s.debugDir == "":
		return errors.New("-debug_before_step needs -debug_dir")
	case s.timeout < 0:
		return fmt.Errorf("-timeout %v: must not be negative", s.timeout)
	case s.maxMessageBytes <= 0:
		return fmt.Errorf("-max_message %d: must be positive", s.maxMessageBytes)
	case (len(s.script) == 0) != (s.scriptFile == ""):
		return errors.New("-script and -script_file must be set together")
	case (len(s.stepResultNames) > 0 || s.marker != "" || len(s.whenExpressions) > 0) && s.metadataDir == "":
		return errors.New("-step_results, -marker and -when need -step")
	}
	for _, name := range slices.Concat(s.resultNames, s.stepResultNames) {
		if name == "." || name == ".." || strings.ContainsRune(name, '/') {
			return fmt.Errorf("result %q: must be a file name", name)
		}
	}
	return nil
}

// commaListFlag returns a flag parser that drops empty elements, because Tekton passes `-results ""`.
func commaListFlag(dst *[]string) func(string) error {
	return func(list string) error {
		for name := range strings.SplitSeq(list, ",") {
			if name != "" {
				*dst = append(*dst, name)
			}
		}
		return nil
	}
}

func repeatedFlag(list *[]string) func(string) error {
	return func(value string) error {
		*list = append(*list, value)
		return nil
	}
}

func usage(f podflag.Set) string {
	var b strings.Builder
	b.WriteString("usage: entrypoint [flags] -entrypoint COMMAND -- [arguments]\n       entrypoint init SOURCE DESTINATION\n" +
		"       entrypoint mkdir DIRECTORY...\n       entrypoint results [flags]\n       entrypoint sidecar [flags] -- COMMAND [arguments]\n")
	f.SetOutput(&b)
	f.PrintDefaults()
	return strings.TrimSuffix(b.String(), "\n")
}
