package execute

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/test/util/require"
)

func TestChangedConfigMapOrSecretIsComparedWithTheClustersCopy(t *testing.T) {
	const (
		configMap = "{apiVersion: v1, kind: ConfigMap, metadata: {name: cfg}, data: {mode: new}}"
		secret    = "{apiVersion: v1, kind: Secret, metadata: {name: cfg}, stringData: {mode: new}}"
		warning   = `cfg.yaml has your changes to KIND "cfg", which the cluster may lack; `
		apply     = "if the file is meant for this run as it is, run kubectl apply -f cfg.yaml -n ci"
		push      = "git add .; " + commit + " -m edit; git update-ref refs/remotes/origin/main HEAD"
	)
	for name, tc := range map[string]struct{ local, object, stored, then, want, advice string }{
		"edited":          {local: configMap, object: "configmaps/ci/cfg", stored: "data: {mode: old}", want: "ConfigMap"},
		"applied":         {local: configMap, object: "configmaps/ci/cfg", stored: "data: {mode: new}"},
		"pushed":          {local: configMap, object: "configmaps/ci/cfg", stored: "data: {mode: old}", then: push},
		"second document": {local: "---\nkind: Other\ndata: 1\n---\n" + configMap, object: "configmaps/ci/cfg", stored: "data: {}", want: "ConfigMap"},
		"in a List":       {local: "kind: List\nitems: [" + configMap + "]", object: "configmaps/ci/cfg", stored: "data: {}", want: "ConfigMap"},
		"removed key": {
			local: secret, object: "secrets/ci/cfg", stored: "data: {mode: bmV3, other: eA==}", want: "Secret",
			advice: apply + "; then remove other with kubectl edit secret cfg -n ci",
		},
		"immutable": {
			local: configMap, object: "configmaps/ci/cfg", stored: "{immutable: true, data: {mode: old}}", want: "ConfigMap",
			advice: apply + "; the cluster's copy is immutable, so first run kubectl delete configmap cfg -n ci",
		},
		"a Helm template": {
			local:  "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: cfg\ndata:\n  mode: {{ .Values.mode }}",
			object: "configmaps/ci/cfg", stored: "data: {}", want: "ConfigMap",
			advice: "the file is a template or is not valid YAML, so it cannot be compared",
		},
		"with the run's namespace": {
			local: strings.Replace(configMap, "cfg", "cfg, namespace: ci", 1), object: "configmaps/ci/cfg", stored: "data: {}", want: "ConfigMap",
		},
		"with another namespace": {
			local: strings.Replace(configMap, "cfg", "cfg, namespace: a", 1), object: "configmaps/ci/cfg", stored: "data: {}", want: "ConfigMap",
			advice: `if the file is meant for this run, change its namespace "a" to "ci", and run kubectl apply -f cfg.yaml -n ci`,
		},
		"beside another object": {
			local: configMap + "\n---\n{apiVersion: v1, kind: ServiceAccount}", object: "configmaps/ci/cfg", stored: "data: {}", want: "ConfigMap",
			advice: apply + " (this also applies the file's other objects)",
		},
		"missing and optional":  {local: secret, object: "secrets/ci/other", stored: "data: {}", want: "Secret"},
		"not named by a run":    {local: strings.Replace(configMap, "cfg", "app", 1), object: "configmaps/ci/app", stored: "data: {mode: old}"},
		"of the ServiceAccount": {local: strings.Replace(secret, "cfg", "git", 1), object: "secrets/ci/git", stored: "data: {}", want: "Secret"},
		"not in the cluster":    {local: configMap, object: "configmaps/ci/other", stored: "data: {}"},
		"forbidden":             {local: configMap, object: "configmaps/ci/cfg", stored: "data: {mode: new}", want: "ConfigMap"},
		"edited Secret":         {local: secret, object: "secrets/ci/cfg", stored: "data: {mode: b2xk}", want: "Secret"},
		"applied Secret":        {local: secret, object: "secrets/ci/cfg", stored: "data: {mode: bmV3}"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "run.yaml={apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: unit}}}")
			shell(t, ".", "git init -q; "+push+"; w cfg.yaml '"+tc.local+"'; "+tc.then)
			n.Apply(tc.object, tc.stored)
			n.Apply("serviceaccounts/ci/bot", "secrets: [{name: git}]")
			if name == "forbidden" {
				n.Handle("GET .*/configmaps/cfg", func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "forbidden", http.StatusForbidden) })
			}
			ref := fmt.Sprintf("{name: cfg, optional: %t}", name == "missing and optional")
			run := decode[crds.TaskRun](t, "status: {taskSpec: {steps: [{envFrom: [{configMapRef: "+ref+"}, {secretRef: "+ref+"}]}]}}")
			if run.Spec.ServiceAccountName = "bot"; name == "of the ServiceAccount" {
				tc.want = strings.Replace(warning, `KIND "cfg"`, `Secret "git"`, 1) + apply
			} else if tc.want != "" {
				tc.want = strings.Replace(warning, "KIND", tc.want, 1) + cmp.Or(tc.advice, apply)
			}
			v := n.createFromFile("run.yaml").checkDefinitions(t.Context(), []runspec.Run{run})
			require.Equal(t, strings.Join(v.lines(), "\n"), tc.want)
			isCertain := strings.Contains(tc.want, "ConfigMap") && name != "a Helm template" && name != "forbidden"
			require.Equal(t, len(v.untested) > 0, isCertain)
		})
	}
}

func TestEachKindOfEditToAConfigMapsFileIsChecked(t *testing.T) {
	const (
		removed = `cfg.yaml no longer defines ConfigMap "cfg", but the run may have used the cluster's copy`
		edited  = `cfg.yaml has your changes to ConfigMap "cfg", `
		invalid = "which the cluster may lack; the file is a template or is not valid YAML, so it cannot be compared"
		old     = "data: {mode: old}"
	)
	for name, tc := range map[string]struct{ edit, stored, want string }{
		"deleted":                {"rm k/cfg.yaml", old, removed},
		"renamed":                {"sed -i.old s/cfg/other/ k/cfg.yaml", old, removed},
		"misspelt kind":          {"sed -i.old s/ConfigMap/Configmap/ k/cfg.yaml", old, removed},
		"no apiVersion":          {"sed -i.old 's/apiVersion: v1, //' k/cfg.yaml", old, removed},
		"invalid YAML":           {"sed -i.old 's/data: {mode/data: [ {mode/' k/cfg.yaml", old, edited + invalid},
		"moved":                  {"mv k/cfg.yaml a.yaml", old, ""},
		"also gone from cluster": {"rm k/cfg.yaml", "", ""},
		"only a comment":         {"printf '\\n# a\\n' >> k/cfg.yaml", "data: {mode: real}", ""},
		"misspelt field":         {"sed -i.old 's/data: {mode/Data: {mode/' k/cfg.yaml", old, edited + `which is not valid: unknown field "Data"`},
		"applied during the run": {
			"sed -i.old s/old/new/ k/cfg.yaml", "{data: {mode: new}, metadata: {managedFields: [{time: '2999-01-01T00:00:00Z'}]}}",
			edited + "but the cluster's copy changed during the run; run it again",
		},
		"outside the sparse checkout": {
			"sed -i.old s/old/new/ k/cfg.yaml; git add k; git sparse-checkout set doc", old,
			"the run did not get your changes to cfg.yaml, which git has not checked out in .",
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "run.yaml={apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: unit}}}",
				"k/cfg.yaml={apiVersion: v1, kind: ConfigMap, metadata: {name: cfg}, "+old+"}")
			shell(t, ".", "git init -q; git add .; "+commit+" -m first; "+tc.edit)
			if tc.stored != "" {
				n.Apply("configmaps/ci/cfg", tc.stored)
			}
			run := decode[crds.TaskRun](t, "status: {taskSpec: {steps: [{envFrom: [{configMapRef: {name: cfg, optional: true}}]}]}}")
			got := strings.Join(n.createFromFile("run.yaml").checkDefinitions(t.Context(), []runspec.Run{run}).lines(), "\n")
			require.Equal(t, got, strings.Replace(tc.want, "cfg.yaml", "k/cfg.yaml", 1))
		})
	}
}

func TestEditedConfigMapIsFoundInAFileOfAnyName(t *testing.T) {
	const object = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: cfg}\ndata: {mode: old}\n"
	const push = "git add b; " + commit + " -m b; git update-ref refs/remotes/origin/main HEAD; "
	for name, tc := range map[string]struct{ file, before, setUp, edit, want string }{
		"no extension":       {"cfg", "", "", "", "cfg"},
		"after a comment":    {"cfg.txt", "# a\n\n--- # b\r\n", "", "", "cfg.txt"},
		"byte order mark":    {"cfg", "\ufeff", "", "", "cfg"},
		"behind a symlink":   {"cfg.txt", "", "ln -s cfg.txt link.yaml;", "", "cfg.txt"},
		"a changed symlink":  {"cfg.bak", "", "ln -s run.yaml link;", "ln -sf cfg.bak link", "link"},
		"linked template":    {"cfg.tmpl", "", "ln -s cfg.tmpl link.yaml;", "", "cfg.tmpl"},
		"linked directory":   {"b/cfg.yaml", "", "ln -s a current;", push + "ln -sfn b current", "current/cfg.yaml"},
		"new":                {"cfg.txt", "", "", "cp cfg.txt .added; git checkout -q cfg.txt", ".added"},
		"UTF-16":             {"cfg.yaml", "", "", "iconv -f UTF-8 -t UTF-16 cfg.yaml > wide; mv wide cfg.yaml", "cfg.yaml"},
		"backups":            {"cfg", "", "", "for copy in cfg~ cfg.orig a.yaml.in; do cp cfg $copy; done; git checkout -q cfg; git add .", ""},
		"example in a guide": {"README.md", "An example\n\n---\n", "", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "run.yaml={apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: unit}}}",
				tc.file+"="+tc.before+object)
			shell(t, ".", tc.setUp+"git init -q; git add .; "+commit+" -m first; sed -i.old s/old/new/ "+tc.file+"; "+tc.edit)
			n.Apply("configmaps/ci/cfg", "data: {mode: old}")
			run := decode[crds.TaskRun](t, "status: {taskSpec: {steps: [{envFrom: [{configMapRef: {name: cfg}}]}]}}")
			got := strings.Join(n.createFromFile("run.yaml").checkDefinitions(t.Context(), []runspec.Run{run}).lines(), "\n")
			file, _, _ := strings.Cut(got, ` has your changes to ConfigMap "cfg", which the cluster may lack`)
			require.Equal(t, file, tc.want)
		})
	}
}
