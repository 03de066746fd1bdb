package check

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
)

// applyAdvice returns the command that creates a ConfigMap from the user's own manifest, or "" if no file defines it.
// It looks beside the definitions first, and then in the uploaded directories.
func applyAdvice(p *plan.Plan, n plan.Need, client *cluster.Client) string {
	if n.Kind != plan.KindConfigMap {
		return ""
	}
	var found []string
	var fix string
	for _, files := range [][]string{besideDefinitions(p), uploadedFiles(p)} {
		for _, file := range files {
			if advice := applyFile(file, n, client); advice != "" {
				found, fix = append(found, file), advice
			}
		}
		if len(found) > 1 { // they may be for different environments
			return fmt.Sprintf("run kubectl apply -f FILE %s, with the right one of %s", client.ScopeFlags(), collect.List(found))
		} else if len(found) == 1 {
			break
		}
	}
	return fix
}

func besideDefinitions(p *plan.Plan) (files []string) {
	for _, dir := range slices.Compact(slices.Sorted(slices.Values(collect.Map(p.Files, filepath.Dir)))) {
		entries, _ := os.ReadDir(dir) // without the file, the advice is to create the object
		files = append(files, collect.Map(entries, func(e os.DirEntry) string { return filepath.Join(dir, e.Name()) })...)
	}
	return files
}

func uploadedFiles(p *plan.Plan) (files []string) {
	for _, s := range p.Uploads {
		for _, e := range s.Tree.Entries {
			files = append(files, filepath.Join(s.Dir, e.Name))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// applyFile returns the advice to apply file, or "" if file does not define n.
func applyFile(file string, n plan.Need, client *cluster.Client) string {
	if !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(file)) {
		return ""
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	text, err := os.ReadFile(file)
	if err != nil || !bytes.Contains(text, []byte(n.Kind)) || !bytes.Contains(text, []byte(n.Name)) {
		return ""
	}
	in, _ := lint.Load([]string{"-"}, bytes.NewReader(text), lint.Config{}) // only a path can cause an error
	for _, o := range in.ConfigData {
		if o.GetKind() != n.Kind || o.GetName() != n.Name {
			continue
		}
		fix := "run kubectl apply -f " + command.ShellQuote(file) + " " + client.ScopeFlags()
		if namespace := o.GetNamespace(); namespace != "" && namespace != client.Namespace {
			fix = fmt.Sprintf("if %s is meant for this run, change its namespace %q to %q, and %s", file, namespace, client.Namespace, fix)
		}
		if bytes.Count(text, []byte("apiVersion")) > 1 {
			fix += " (this also applies the file's other objects)"
		}
		return fix
	}
	return ""
}
