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
	"millrace/internal/buildcache"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/terminal"
	"millrace/reconcile/call"
	"millrace/reconcile/resolution"
)

// New returns the command.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	c := &cobra.Command{
		Use:   "cache list | clear NAME... [flags]",
		Short: "list or clear a namespace's build caches",
		Long: "millrace cache list shows what tasks with the annotation millrace.dev/cache can restore.\n" +
			"millrace cache clear makes the named caches start empty, for every branch and pull request.",
		ValidArgs: []string{"list", "clear"},
		RunE: func(c *cobra.Command, args []string) error {
			if !slices.Equal(args, []string{"list"}) && (len(args) < 2 || args[0] != "clear") {
				return command.Usagef("use millrace cache list, or millrace cache clear NAME")
			}
			target.UseProjectCluster(c.Context(), streams, "", true)
			namespace, err := target.CurrentNamespace()
			if err != nil {
				return err
			}
			client, err := target.Connect(namespace, streams.Err)
			if err != nil {
				return err
			}
			request := client.API.Get().AbsPath(resolution.RequestPath(namespace, buildcache.RecordName))
			record, err := call.Get[crds.ResolutionRequest](c.Context(), request, crds.KindResolutionRequest)
			if apierrors.IsNotFound(err) {
				record = &crds.ResolutionRequest{}
			} else if err != nil {
				return fmt.Errorf("read the list of caches: %w", err)
			}
			if args[0] == "clear" {
				return clearCaches(c.Context(), streams, client, record, args[1:])
			}
			return list(streams, namespace, buildcache.Entries(record, time.Now()))
		},
	}
	target.AddNamespaceFlags(c.Flags())
	return c
}

func list(streams command.Streams, namespace string, entries []buildcache.Entry) error {
	if len(entries) == 0 {
		streams.Println("Namespace", namespace, "has no caches")
		return nil
	}
	lines := []string{"NAME\tSCOPE\tSIZE\tSAVED\tEXPIRES\tPLATFORM\tREPOSITORY"}
	for _, e := range entries {
		size := terminal.ByteSize(e.Size)
		if e.Filled {
			size = "off (filled a volume)"
		}
		lines = append(lines, strings.Join([]string{
			command.TableCell(e.Name), command.TableCell(e.Scope.String()), size,
			e.Saved.Format(time.RFC3339), e.Started.Add(buildcache.MaxAge).Format(time.DateOnly),
			command.TableCell(cmp.Or(e.Platform, "-")), command.TableCell(e.Repository),
		}, "\t"))
	}
	return command.WriteColumns(streams.Out, lines)
}

func clearCaches(ctx context.Context, streams command.Streams, client *cluster.Client, record *crds.ResolutionRequest, names []string) error {
	annotations, entries := map[string]string{}, buildcache.Entries(record, time.Now())
	for _, name := range names {
		if !slices.ContainsFunc(entries, func(e buildcache.Entry) bool { return e.Name == name }) {
			return fmt.Errorf("namespace %s has no cache %q; see millrace cache list", client.Namespace, name)
		}
		annotations[buildcache.ClearedPrefix+name] = record.ResourceVersion // differs from every earlier value
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": annotations}})
	if err == nil {
		_, err = call.Write(ctx, client.API.Patch(types.MergePatchType).AbsPath(resolution.RequestPath(client.Namespace, record.Name)), patch)
	}
	if err != nil {
		return fmt.Errorf("clear the caches: %w", err)
	}
	streams.Println("Cleared", strings.Join(names, ", "))
	return nil
}
