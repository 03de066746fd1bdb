// Package lint implements the command millrace lint.
package lint

import (
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
	"millrace/internal/controller/config"
	"millrace/internal/controller/config/option"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/settings"
)

// New returns "millrace lint", which checks Tekton YAML without a cluster.
func New(streams command.Streams) *cobra.Command {
	var format string
	var strict bool
	var files, assignments, disabled []string
	c := &cobra.Command{
		Use:   "lint FILE|DIR|-... [flags]",
		Short: "check Tekton YAML without a cluster",
		Long: "millrace lint applies admission's checks to Tekton objects, and checks params, workspaces and\n" +
			"results against the definitions in the same files. It searches directories recursively, reads\n" +
			"stdin for -, and skips other kinds. It exits with 1 if there are errors.",
		Example: "  millrace lint .tekton\n  millrace lint --strict pipeline.yaml tasks/",
		RunE: func(c *cobra.Command, paths []string) error {
			if paths = append(paths, files...); len(paths) == 0 {
				return command.Usagef("nothing to check: specify files, directories, or - for stdin")
			}
			cfg, err := lintConfig(assignments)
			if err != nil {
				return command.UsageError{Err: err}
			}
			cfg.Strict = strict
			if cfg.Disabled, err = lint.ParseRules(disabled); err != nil {
				return command.UsageError{Err: err}
			}
			defer debug.SetGCPercent(debug.SetGCPercent(75)) // main lowers GOGC to save memory in the controller, which would slow lint down
			in, err := lint.Load(paths, streams.In, cfg)
			if err != nil {
				return command.UsageError{Err: err}
			}
			report := in.Report
			if report.Objects+report.Errors == 0 {
				streams.Println("millrace: warning: found no Tekton objects")
			}
			if len(in.Workflows) > 0 {
				streams.Printf("millrace: note: %s is a workflow of GitHub Actions, which Millrace does not run; to port it, %s\n",
					in.Workflows[0], lint.SeeWorkflowGuide)
			}
			if err := printFindings(streams.Out, format, report); err != nil {
				return err
			}
			if note := uncheckedNote(report); note != "" && format == "text" {
				streams.Println(note)
			}
			if report.Errors == 0 {
				return nil
			}
			return command.ErrReported
		},
	}
	c.Flags().VarP(option.Choice(&format, "text", "json", "yaml"), "output", "o", "output format: text, json or yaml")
	c.Flags().StringArrayVarP(&files, "filename", "f", nil, "a file or directory to check, like an argument; repeatable")
	c.Flags().Lookup("filename").DefValue = "" // keep "(default [])" out of the help
	c.Flags().BoolVar(&strict, "strict", false, "treat unknown fields as errors also in files that Pipelines-as-Code, Triggers or a resolver reads")
	c.Flags().StringArrayVar(&assignments, "set", nil, "KEY=VALUE from feature-flags or config-defaults to assume; repeatable (default: Tekton's defaults)")
	c.Flags().StringSliceVar(&disabled, "disable", nil, "rules to switch off, separated by commas; each finding ends with its rule's name")
	return c
}

// uncheckedNote says how many references lint could not follow. It returns "" if there are none.
func uncheckedNote(report lint.Report) string {
	var counts []string
	add := func(n int, noun string) {
		if n == 1 {
			counts = append(counts, "1 "+noun)
		} else if n > 1 {
			counts = append(counts, fmt.Sprintf("%d %ss", n, noun))
		}
	}
	add(report.UncheckedTasks, "task")
	add(report.UncheckedPipelines, "pipeline")
	if len(counts) == 0 {
		return ""
	}
	return "millrace: note: " + strings.Join(counts, " and ") + " could not be checked: the definition is remote, custom, missing, ambiguous or invalid"
}

func lintConfig(assignments []string) (lint.Config, error) {
	keys, data := settings.Keys(), map[string]map[string]string{}
	for _, name := range settings.Names() {
		data[name] = map[string]string{}
	}
	for _, assignment := range assignments {
		key, value, ok := strings.Cut(assignment, "=")
		i := slices.IndexFunc(keys, func(k settings.Key) bool { return k.Name == key })
		if !ok || i < 0 {
			return lint.Config{}, fmt.Errorf("--set %s: want a supported setting and its value, such as enable-api-fields=alpha", assignment)
		}
		data[keys[i].ConfigMap][key] = value
	}
	s := settings.New(settings.Trace{})
	for name, values := range data {
		s.Take(name, "", values)
	}
	if invalid := s.Complaints(); len(invalid) > 0 {
		return lint.Config{}, fmt.Errorf("--set %s=%s: %s", invalid[0].Key, invalid[0].Value, invalid[0].Wants)
	}
	values := s.Now()
	return lint.Config{
		Admission: manager.AdmissionOptions(config.Config{}, values), DefaultWorkspace: values.WorkspaceBinding != nil,
		NativeSidecars: values.NativeSidecars, SeveralPVCs: values.Coschedule != settings.New(settings.Trace{}).Now().Coschedule,
	}, nil
}

func printFindings(out io.Writer, format string, report lint.Report) error {
	if format != "text" {
		return command.PrintJSONOrYAML(out, format, report)
	}
	for _, f := range report.Findings {
		if _, err := fmt.Fprintln(out, command.FindingLine(f)); err != nil {
			return err
		}
	}
	return nil
}
