// Package caches implements the command millrace cache.
package caches

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config/option"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/buildtools"
	"millrace/reconcile/call"
)

// New returns "millrace cache", which lists or clears a namespace's build caches.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var all bool
	var format string
	c := &cobra.Command{
		Use:   "cache list | clear NAME... [flags]",
		Short: "list or clear a namespace's build caches",
		Long: "millrace cache list shows what tasks with the annotation millrace.dev/cache can restore.\n" +
			"millrace cache clear makes the named caches start empty, for every branch and pull request. A tool's name stands for all of its caches.",
		Example:   "  millrace cache list\n  millrace cache clear go",
		ValidArgs: []string{"list", "clear"},
		RunE: func(c *cobra.Command, args []string) error {
			isList := slices.Equal(args, []string{"list"})
			isClear := len(args) >= 2 && args[0] == "clear" && !all
			if !isList && !isClear {
				return command.Usagef("use millrace cache list, or millrace cache clear NAME in one namespace")
			}
			client, err := target.ConnectToProject(c.Context(), streams, all)
			if err != nil {
				return err
			}
			records, err := readRecords(c.Context(), client)
			if err != nil && !apierrors.IsNotFound(err) {
				return fmt.Errorf("read the list of caches: %w", err)
			} else if args[0] == "clear" {
				return clearCaches(c.Context(), streams, client, cmp.Or(append(records, &crds.ResolutionRequest{})...), args[1:])
			}
			return list(streams, client, format, records)
		},
	}
	c.Flags().BoolVarP(&all, "all-namespaces", "A", false, "list the caches of every namespace")
	c.Flags().VarP(option.Choice(&format, "table", "json", "yaml"), "output", "o", "output format of the list: table, json or yaml")
	target.AddNamespaceFlags(c.Flags())
	return c
}

func readRecords(ctx context.Context, client *cluster.Client) ([]*crds.ResolutionRequest, error) {
	if client.Namespace == "" {
		request := client.API.Get().AbsPath("/apis", crds.APIVersionResolution, "resolutionrequests")
		return cluster.List[crds.ResolutionRequest](ctx, request.Param("fieldSelector", "metadata.name="+buildcache.RecordName))
	}
	request := client.API.Get().AbsPath(resolution.RequestPath(client.Namespace, buildcache.RecordName))
	record, err := call.Get[crds.ResolutionRequest](ctx, request, crds.KindResolutionRequest)
	return []*crds.ResolutionRequest{cmp.Or(record, &crds.ResolutionRequest{})}, err
}

func list(streams command.Streams, client *cluster.Client, format string, records []*crds.ResolutionRequest) error {
	byNamespace, lines := map[string][]buildcache.Entry{}, []string{"NAME\tSCOPE\tSIZE\tSAVED\tEXPIRES\tPLATFORM\tREPOSITORY"}
	if client.Namespace == "" {
		lines[0] += "\tNAMESPACE"
	}
	for _, record := range records {
		for _, e := range buildcache.Entries(record, time.Now()) {
			size := terminal.ByteSize(e.Size)
			if e.Filled {
				size = "off (filled a volume)"
			}
			cells := []string{
				terminal.Cell(e.Name), terminal.Cell(e.Scope.String()), size,
				e.Saved.Format(time.RFC3339), e.Started.Add(buildcache.MaxAge).Format(time.DateOnly),
				terminal.Cell(cmp.Or(e.Platform, "-")), terminal.Cell(e.Repository), record.Namespace,
			}
			byNamespace[record.Namespace] = append(byNamespace[record.Namespace], e)
			lines = append(lines, strings.Join(cells[:1+strings.Count(lines[0], "\t")], "\t"))
		}
	}
	if format != "table" {
		return command.PrintJSONOrYAML(streams.Out, format, byNamespace)
	} else if len(byNamespace) == 0 {
		streams.Println(client.Place(), "has no caches")
		return nil
	}
	return command.WriteColumns(streams.Out, lines)
}

func clearCaches(ctx context.Context, streams command.Streams, client *cluster.Client, record *crds.ResolutionRequest, names []string) error {
	annotations, entries := map[string]string{}, buildcache.Entries(record, time.Now())
	for _, name := range names {
		tool, _ := buildtools.Find(name)
		found := false
		for _, e := range entries {
			if e.Name == name || slices.ContainsFunc(tool.Caches, func(c buildtools.Cache) bool { return c.Name == e.Name }) {
				found, annotations[buildcache.ClearedPrefix+e.Name] = true, record.ResourceVersion // differs from every earlier value
			}
		}
		if !found {
			return fmt.Errorf("namespace %s has no cache %q; see millrace cache list", client.Namespace, name)
		}
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": annotations}})
	if err == nil {
		_, err = runclient.Write(ctx, client.API.Patch(types.MergePatchType).AbsPath(resolution.RequestPath(client.Namespace, record.Name)), patch)
	}
	if err != nil {
		return fmt.Errorf("clear the caches: %w", err)
	}
	streams.Println("Cleared", strings.Join(names, ", "))
	return nil
}
