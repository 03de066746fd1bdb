// Package config implements the command millrace config.
package config

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config"
	"millrace/internal/controller/config/option"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/settings"
	"millrace/internal/remote/resolver"
)

// New returns "millrace config", which prints every setting and where it comes from.
func New(streams command.Streams) *cobra.Command {
	var format, namespace string
	c := &cobra.Command{
		Use:   "config [flags]",
		Short: "print every setting, and where it comes from",
		Long: "millrace config prints the effective value and the source of every setting, given these flags,\n" +
			"environment variables and config file. If a cluster is reachable, it also prints the settings\n" +
			"in the ConfigMaps and marks those that have no effect. With --for-namespace, those settings include\n" +
			"what that namespace overrides.",
		Example: "  millrace config\n  millrace config --for-namespace team-a\n  millrace config --config millrace.yaml -o yaml",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cfg, origins, err := config.Read(c.Flags(), streams.Getenv)
			if err != nil {
				return command.UsageError{Err: err}
			}
			report := configReport{Options: flagReports(origins)}
			if report.Settings, err = readSettings(c.Context(), cfg, namespace, streams.Err); err != nil {
				if namespace != "" {
					return err
				}
				report.NoCluster = err.Error()
			}
			return report.print(streams.Out, format)
		},
	}
	c.Flags().VarP(option.Choice(&format, "table", "yaml", "json"), "output", "o", "output format: table, yaml or json")
	c.Flags().StringVar(&namespace, "for-namespace", "", "show the settings that apply to the runs of this namespace (default: the cluster's settings)")
	config.AddFlags(c.Flags())
	return c
}

// A configReport is the output of millrace config.
type configReport struct {
	Options  []flagReport         `json:"options"`
	Settings []configMapKeyReport `json:"settings,omitempty"`
	// NoCluster holds the error if the ConfigMaps could not be read from the cluster.
	NoCluster string `json:"noCluster,omitempty"`
}

type flagReport struct {
	Flag  string `json:"flag"`
	Env   string `json:"env"`
	Field string `json:"field,omitempty"` // the option's field name in the config file
	Value any    `json:"value"`
	From  string `json:"from"`

	displayValue string
}

type configMapKeyReport struct {
	ConfigMap string `json:"configMap"`
	Key       string `json:"key"`
	Value     string `json:"value"` // the effective value
	From      string `json:"from"`
	Problem   string `json:"problem,omitempty"`
}

func flagReports(origins []config.Origin) []flagReport {
	return collect.Map(origins, func(o config.Origin) flagReport {
		return flagReport{Flag: "--" + o.Flag, Env: o.Env, Field: o.Field, Value: o.Value.JSON(), From: o.From, displayValue: o.Value.Shown()}
	})
}

// readSettings reads the settings from the cluster, with a short timeout. The namespace is optional.
func readSettings(ctx context.Context, cfg config.Config, namespace string, stderr io.Writer) ([]configMapKeyReport, error) {
	rc, err := cfg.RESTConfig()
	if err != nil {
		return nil, err
	}
	rc.Timeout, rc.WarningHandler = 10*time.Second, cluster.NewWarningPrinter(stderr)
	rc.QPS = -1 // there are more requests than the default burst allows
	core, err := typedcorev1.NewForConfig(rc)
	if err != nil {
		return nil, fmt.Errorf("create a client for core/v1: %w", err)
	}
	found, err := manager.GetConfigMaps(ctx, cfg.Namespace, core)
	if err != nil {
		return nil, err
	}
	s := settings.New(settings.Trace{})
	for name, configMap := range found {
		s.Take(name, configMap.UID, configMap.Data)
	}
	all := configMapKeyReports(cfg.Namespace, found, s)
	if namespace != "" {
		n, err := readNamespace(ctx, core, namespace, s.Now(), cfg.Namespace)
		if err != nil {
			return nil, err
		}
		all = withNamespace(all, namespace, n)
	}
	ofResolvers, err := manager.GetResolverConfigMaps(ctx, cfg, core)
	if err != nil { // a user may be allowed to read only the others
		_, _ = fmt.Fprintf(stderr, "Warning: the resolvers' settings were not checked: %v\n", err)
	}
	return append(all, resolverKeyReports(ofResolvers)...), nil
}

// resolverKeyReports returns a row for each mistake in the resolvers' ConfigMaps.
func resolverKeyReports(found []*corev1.ConfigMap) (all []configMapKeyReport) {
	for _, c := range found {
		for _, m := range resolver.CheckSettings(c.Name, c.Data) {
			all = append(all, configMapKeyReport{ConfigMap: c.Name, Key: m.Key, From: "ConfigMap " + c.Namespace + "/" + c.Name, Problem: m.Problem})
		}
	}
	return all
}

// configMapKeyReports returns a row for each supported ConfigMap key, then for each ignored key.
func configMapKeyReports(namespace string, found map[string]*corev1.ConfigMap, s *settings.Settings) []configMapKeyReport {
	all := make([]configMapKeyReport, 0, len(settings.Keys()))
	for i, k := range settings.Keys() {
		r := configMapKeyReport{ConfigMap: k.ConfigMap, Key: k.Name, Value: s.InForce()[i], From: config.ByDefault}
		if given := found[k.ConfigMap]; given != nil && strings.TrimSpace(given.Data[k.Name]) != "" {
			r.From = "ConfigMap " + namespace + "/" + k.ConfigMap
		}
		all = append(all, r)
	}
	for _, c := range s.Complaints() {
		if c.Fault != settings.Invalid {
			all = append(all,
				configMapKeyReport{
					ConfigMap: c.ConfigMap, Key: c.Key, Value: c.Value,
					From: "ConfigMap " + namespace + "/" + c.ConfigMap, Problem: string(c.Fault) + "; it has no effect",
				})
			continue
		}
		for i := range all {
			if r := &all[i]; r.ConfigMap == c.ConfigMap && r.Key == c.Key {
				r.Problem = fmt.Sprintf("%q %s: %s", c.Value, c.Fault, c.Wants)
				if r.Value == settings.Keys()[i].Text() { // after an invalid value, the effective value may or may not be the default
					r.From = config.ByDefault
				}
			}
		}
	}
	return all
}

func (r configReport) print(out io.Writer, format string) error {
	if format != "table" {
		return command.PrintJSONOrYAML(out, format, r)
	}
	options := make([]string, 0, 1+len(r.Options))
	options = append(options, "OPTION\tVALUE\tFROM")
	for _, o := range r.Options {
		options = append(options, o.Flag+"\t"+terminal.Cell(o.displayValue)+"\t"+o.From)
	}
	inCluster := []string{"", "SETTING\tVALUE\tFROM"}
	for _, s := range r.Settings {
		from := s.From
		if s.Problem != "" {
			from += " (" + s.Problem + ")"
		}
		inCluster = append(inCluster, strings.TrimSuffix(s.ConfigMap+": "+s.Key, ": ")+"\t"+terminal.Cell(s.Value)+"\t"+from)
	}
	if r.NoCluster != "" {
		inCluster = []string{"", "Could not read the cluster's ConfigMaps: " + r.NoCluster}
	}
	return errors.Join(command.WriteColumns(out, options), command.WriteColumns(out, inCluster))
}
