package differential

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/internal/api/validation"
	"millrace/internal/controller/webhook"
)

func checkValid(t *testing.T, in Input) {
	t.Helper()
	alpha := in.options.Profile == Alpha
	for document := range bytes.SplitSeq(in.YAML, []byte("\n---\n")) {
		raw, err := yaml.YAMLToJSON(document)
		var kind metav1.TypeMeta
		if err != nil || yaml.Unmarshal(raw, &kind) != nil {
			t.Fatalf("seed %d: %v\n%s", in.seed, err, document)
		}
		if kind.APIVersion == "v1" {
			continue
		}
		namespaceAllows := in.EnablesArtifacts && strings.HasSuffix(kind.Kind, "Run")
		options := validation.Options{Alpha: alpha, Artifacts: alpha || namespaceAllows, ParamEnum: alpha, CEL: alpha}
		if errs, _ := webhook.Admit(kind.GroupVersionKind(), raw, options); len(errs) > 0 {
			t.Fatalf("seed %d: %v\n%s", in.seed, errs, in.YAML)
		}
	}
}

func TestGeneratedRunsAreValidAndUseEveryEnabledFeature(t *testing.T) {
	features := []string{
		"kind: TaskRun", "kind: StepAction", "pipelineRef:", "matrix:", "include:", "finally:", "when:", "onError:", "retries:", "runAsUser:",
		"envFrom:", "stepTemplate:", "podTemplate:", "taskRunSpecs:", "name: $(params.cfg)", "$(steps.s1.results.list[*])", "$(tasks.fetch.results.obj.k)",
		`\000`, "$$(A)", otherScript,
		"$(params.gone)", "$(params.text.key)", "$(params.pair.gone)", "$(params.none[0])", "name: gone", "$(workspaces.gone.path)",
		"v1\nkind: StepAction", "v1beta1\nkind: StepAction", "name: mac", "Not.A.Label", "$(steps.s1.results.list)", `"a\134tb"`, "name: shorten",
		cleanupAnnotation, NamespaceFlags, "default-pod-template:", `"subject":true`, "subject: true", "from: tasks.fetch.outputs.out",
		"$(step.artifacts.path)", "$(artifacts.path)",
	}
	alphaFeatures := []string{"cel:", "enum:", "      pipelineRef:"}
	for _, profile := range []Profile{Default, Alpha} {
		var all strings.Builder
		for seed := 1; seed <= 200; seed++ {
			in := Generate(seed, Options{Profile: profile, NamespaceSettings: true})
			checkValid(t, in)
			all.Write(in.YAML)
		}
		for _, feature := range features {
			if !strings.Contains(all.String(), feature) {
				t.Errorf("no input of profile %s has %q", profile, feature)
			}
		}
		for _, feature := range alphaFeatures {
			if got := strings.Contains(all.String(), feature); got != (profile == Alpha) {
				t.Errorf("an input of profile %s has %q: %t", profile, feature, got)
			}
		}
	}
}

func TestGeneratedMountsAreValidAndUseEveryKindOfVolumeAndCredential(t *testing.T) {
	var all strings.Builder
	for seed := 1; seed <= 200; seed++ {
		in := Generate(seed, Options{Profile: Mounts})
		checkValid(t, in)
		all.Write(in.YAML)
	}
	for _, feature := range []string{
		"emptyDir:", "medium: Memory", "configMap:", "secret:", "projected:", "downwardAPI:", "hostPath:", "ephemeral:", "reference: busybox",
		"persistentVolumeClaim:", "volumeClaimTemplate:", "subPath:", "readOnly: true", "workingDir:", "sidecars:", "fsGroup:", "name: HOME",
		"basic-auth", "ssh-auth", "dockerconfigjson", "dockercfg", "kind: PipelineRun", "xxx-xxx",
	} {
		if !strings.Contains(all.String(), feature) {
			t.Errorf("no input has %q", feature)
		}
	}
}

func TestGeneratedFieldsAreValidAndIncludeEveryField(t *testing.T) {
	var choices []string
	for seed := 1; seed <= 300; seed++ {
		in := Generate(seed, Options{Profile: Fields, Claims: seed%4 == 0})
		checkValid(t, in)
		choices = append(choices, in.choices...)
	}
	for _, f := range new(fieldRun).fields() {
		if !slices.Contains(choices, "/"+f.name) {
			t.Errorf("no input has the field %s", f.name)
		}
	}
}

func TestSameSeedGeneratesTheSameYAML(t *testing.T) {
	first := Generate(1, Options{}).YAML
	if !bytes.Equal(first, Generate(1, Options{}).YAML) || bytes.Equal(first, Generate(2, Options{}).YAML) {
		t.Error("want equal inputs for one seed, and different inputs for two")
	}
}

// With the Mounts profile, the generator evaluates some random choices twice. Each must be recorded only once, and Shrink must be able to remove it.
func TestShrinkRemovesEveryChoiceOfAMountsInputThatAlwaysFails(t *testing.T) {
	for seed := 1; seed <= 10; seed++ {
		in := Generate(seed, Options{Profile: Mounts})
		if unique := slices.Compact(slices.Sorted(slices.Values(in.choices))); len(unique) != len(in.choices) {
			t.Fatalf("seed %d: only %d of %d choices are distinct", seed, len(unique), len(in.choices))
		}
		small := in.Shrink(func(Input) bool { return true })
		if checkValid(t, small); len(small.choices) > 0 {
			t.Errorf("seed %d: the choices %v remain", seed, small.choices)
		}
	}
}

func TestShrinkReducesFailingYAMLToASmallValidCaseThatStillFails(t *testing.T) {
	differs := func(in Input) bool {
		return bytes.Contains(in.YAML, []byte("envFrom:")) && bytes.Contains(in.YAML, []byte("onError:"))
	}
	shrunk := 0
	for seed := 1; seed <= 40; seed++ {
		in := Generate(seed, Options{})
		if !differs(in) {
			continue
		}
		shrunk++
		small := in.Shrink(func(candidate Input) bool {
			checkValid(t, candidate)
			return differs(candidate)
		})
		// envFrom needs up to 4 random choices, counting those that add its task and step. onError needs up to 4 more.
		if !differs(small) || len(small.choices) > 8 {
			t.Errorf("seed %d: %d of %d choices remain:\n%s", seed, len(small.choices), len(in.choices), small.YAML)
		}
	}
	if shrunk == 0 {
		t.Error("no input has both features")
	}
}
