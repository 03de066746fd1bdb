package settings

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/command"
	"millrace/internal/cli/project"
	"millrace/internal/controller/config/option"
)

// Flags holds the flags of "millrace run". Most can also be keys of the project's file.
type Flags struct {
	plan.Arguments // the flags that change the run itself

	Cluster cluster.Flags

	Files, Placeholders, DisabledRules []string
	Outputs, Secrets, Tasks            []string
	Format                             string
	DryRun, Plain, Watch, Save, Trust  bool
	OnlyFailed, Detach                 bool
}

// AddTo defines the flags of "millrace run", so that parsing them fills f.
func (f *Flags) AddTo(flags *pflag.FlagSet) {
	flags.StringArrayVarP(&f.Files, "filename", "f", nil, "YAML file or directory to read, or - for stdin; repeatable")
	flags.StringArrayVarP(&f.Params, "param", "p", nil,
		"set a param as NAME=VALUE; an array is a,b or JSON, and an object is NAME.KEY=VALUE or JSON; repeatable")
	flags.StringArrayVarP(&f.Workspaces, "workspace", "w", nil,
		"bind a workspace as NAME=SOURCE[,subPath=DIR], where SOURCE is "+plan.WorkspaceSources+"; repeatable")
	flags.StringArrayVar(&f.Skip, "skip", nil,
		"leave out a pipeline task or a matrix combination; the others keep their order, and what only this task uses is not required; repeatable")
	flags.StringArrayVar(&f.Only, "only", nil,
		"run this pipeline task or matrix combination, such as 'test[python=3.13]', and leave out the others, including finally; repeatable")
	flags.BoolVar(&f.OnlyFailed, "failed", false,
		"run only the tasks that failed in your last run, those that they need, and the finally tasks, on your current files")
	flags.BoolVar(&f.Detach, "detach", false, "upload the files, start the run, print its name and exit")
	flags.StringArrayVar(&f.CloneTasks, "clone-task", nil,
		"leave out this TASK or TASK/STEP, and upload your files in its place; auto lets the run clone your files, and none lets it clone from the server; "+
			"repeatable (default: auto without -f)")
	flags.BoolVar(&f.AllowClone, "allow-clone", false,
		"upload your files to a workspace although a task may clone, and let git in the steps fetch from any server")
	flags.BoolVar(&f.AllowPush, "allow-push", false,
		"let git in the steps push to other repositories than yours, although that can publish your uncommitted changes")
	flags.BoolVar(&f.AllowUntested, "allow-untested", false,
		"only warn if the run succeeds although no step got your files, or a task has used another copy of your definition or ConfigMap")
	flags.StringArrayVar(&f.Results, "result", nil,
		"supply a result of a task that is left out as TASK.NAME=VALUE, with arrays and objects as for -p; "+
			"TASK.status and TASK.reason supply those variables; repeatable")
	flags.StringArrayVar(&f.Placeholders, "placeholder", nil,
		"replace {{ NAME }} in the files, as NAME=VALUE; in a Pipelines-as-Code run, revision, repo_url, source_url, repo_owner, repo_name, "+
			"source_branch, target_branch, git_tag and event_type default to those of a pull request from your files, and target_namespace to -n; repeatable")
	flags.StringVar(&f.ServiceAccount, "service-account", "", "ServiceAccount of the run; a task keeps one that taskRunSpecs sets")
	flags.StringSliceVar(&f.DisabledRules, "disable", nil, "lint rules to switch off, separated by commas")
	flags.BoolVar(&f.DryRun, "dry-run", false, "print the run, without contacting the cluster")
	flags.Lookup("dry-run").Value = clientAsTrue{flags.Lookup("dry-run").Value}
	flags.VarP(option.Choice(&f.Format, "yaml", "json"), "output", "o",
		"print the outcome on stdout as millrace describe does, and all else on stderr: json or yaml; with --dry-run, the format of the run")
	flags.Lookup("output").DefValue = "" // only --dry-run has a default
	flags.BoolVar(&f.Plain, "plain", false, "print every log line instead of the live view, as when the output is not a terminal")
	flags.BoolVar(&f.Watch, "watch", false, "run again whenever an uploaded file or a definition changes, and cancel the previous run")
	flags.StringArrayVar(&f.Tasks, "task", nil, "print the whole log of this pipeline task, and no other logs; all tasks still run; repeatable")
	flags.StringArrayVar(&f.Outputs, "out", nil,
		"copy a file or a directory's contents back as WORKSPACE:PATH=DIR when the run completes, even if it fails; repeatable")
	flags.StringArrayVar(&f.Secrets, "secret", nil,
		"give the run its own copy of a Secret that it names, as NAME/KEY=env:VARIABLE or NAME/KEY=file:PATH; repeatable")
	flags.StringArrayVar(&f.Caches, "cache", nil,
		"keep this directory from the previous run, such as node_modules; it is relative to the uploaded directory; repeatable")
	flags.BoolVar(&f.Debug, "debug", false, "open a shell in each step that fails, and then ask whether to continue; Ctrl-C outside the shell cancels the run")
	flags.BoolVar(&f.Save, "save", false, "add NAME and the other flags to "+project.FileName+" in the repository's root, for later commands without -f")
	flags.BoolVar(&f.Trust, "trust", false,
		"approve the flags in "+project.FileName+" that read secrets, select a cluster, allow a push or name paths outside the repository; "+
			"needed once for each flag")
	flags.StringSliceVar(&f.FromHub, "from-hub", nil, "get the Task of this NAME or NAME=VERSION from Tekton's catalog, with the hub resolver; repeatable")
	flags.StringVar(&f.StorageClass, "storage-class", "", "StorageClass of the run's new PVCs (default: as written, or else the cluster's default)")
	f.Cluster.AddNamespaceFlags(flags)
	flags.VisitAll(func(flag *pflag.Flag) { flag.DefValue = strings.TrimPrefix(flag.DefValue, "[]") }) // keep "(default [])" out of the help
}

// clientAsTrue lets a boolean flag accept kubectl's --dry-run=client.
type clientAsTrue struct{ pflag.Value }

func (v clientAsTrue) Set(text string) error {
	return v.Value.Set(strings.Replace(text, "client", "true", 1))
}

// check rejects the combinations of flags that cannot work.
func (f *Flags) check(parsed *pflag.FlagSet) error {
	var follower string
	for flag, isSet := range map[string]bool{"out": len(f.Outputs) > 0, "debug": f.Debug, "watch": f.Watch, "task": len(f.Tasks) > 0} {
		if isSet {
			follower = max(follower, flag) // the same one each time
		}
	}
	switch {
	case f.OnlyFailed && len(f.Only) > 0:
		return command.Usagef("--failed and --only both select the tasks to run; remove one of them")
	case f.Detach && follower != "":
		return command.Usagef("--%s needs the command to follow the run, which --detach does not; remove one of them", follower)
	case parsed.Changed("output") && f.Watch:
		return command.Usagef("--output prints the outcome of one run, but --watch starts many; remove one of them")
	case f.Watch && f.DryRun:
		return command.Usagef("--dry-run starts no run to repeat; remove --watch")
	case f.Watch && slices.Contains(f.Files, "-"):
		return command.Usagef("--watch cannot read standard input again; pass a file to -f")
	case f.Watch && f.Debug:
		return command.Usagef("--watch would close the shell of --debug whenever you save a file; remove one of them")
	case len(f.Tasks) > 0 && f.Debug:
		return command.Usagef("--debug needs the logs of all tasks to find a paused step; remove --task")
	default:
		return nil
	}
}
