package preflight

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/internal/cli/runspec"
)

// cloudRegistry matches the hosts of Google, Amazon and Azure registries. Tekton logs in to these with its controller's cloud identity.
var cloudRegistry = regexp.MustCompile(`^(gcr\.io|.+\.(gcr\.io|pkg\.dev|google\.com)|.+\.dkr[.-]ecr(-fips)?\..+|.+\.azurecr\.(io|cn|de|us))$`)

// findCredentialHelpers records the registries for which the installed Millrace has a Docker credential helper. The kustomize
// component cloud-registries configures these helpers.
func (c *checker) findCredentialHelpers(ctx context.Context) {
	if c.millrace == nil {
		return
	}
	for _, volume := range c.millrace.Spec.Template.Spec.Volumes {
		if volume.Name != "docker-config" || volume.ConfigMap == nil {
			continue
		}
		var config struct {
			CredHelpers map[string]string `json:"credHelpers"`
		}
		if json.Unmarshal([]byte(c.configMapData(ctx, c.millrace.Namespace, volume.ConfigMap.Name)["config.json"]), &config) == nil {
			c.credentialHelpers = config.CredHelpers
		}
	}
}

// checkCommandLookups warns about steps that have no command and use an image from a cloud registry, because the controller
// must then read the entrypoint from that registry. A StepAction's spec counts as one step. Sidecars need no such lookup.
func (c *checker) checkCommandLookups(subject findingSubject, spec map[string]any) {
	steps, isTask := spec["steps"].([]any)
	if !isTask {
		steps = []any{spec}
	}
	template, _ := spec["stepTemplate"].(map[string]any)
	for _, item := range steps {
		step, _ := item.(map[string]any)
		if step["ref"] != nil || hasCommand(step) || hasCommand(template) {
			continue
		}
		image, _ := step["image"].(string)
		if image == "" {
			image, _ = template["image"].(string)
		}
		if host := c.cloudRegistryOf(withParamDefaults(image, spec)); host != "" {
			c.report.addFinding(Warning, subject.name, "Tekton can look up the commands of images in "+host+" with its cloud identity, and Millrace does not",
				"if the images are private and have no pull secret, set the step's command or script, or add the component cloud-registries")
		}
	}
}

func hasCommand(step map[string]any) bool {
	command, _ := step["command"].([]any)
	script, _ := step["script"].(string)
	return len(command) > 0 || script != ""
}

func (c *checker) checkBundle(subject findingSubject, params map[string]string) {
	if host := c.cloudRegistryOf(withParamDefaults(params["bundle"], subject.spec)); host != "" && params["secret"] == "" {
		c.report.addFinding(Warning, subject.name, "Tekton can fetch bundles from "+host+" with its cloud identity, and Millrace does not",
			"if the bundles are private and have no pull secret, set the param secret, or add the component cloud-registries")
	}
}

// cloudRegistryOf returns an image's registry host if that is a cloud registry for which Millrace has no credential helper, or else "".
func (c *checker) cloudRegistryOf(reference string) string {
	if host, _, found := strings.Cut(reference, "/"); found && cloudRegistry.MatchString(host) && c.credentialHelpers[host] == "" {
		return host
	}
	return ""
}

// withParamDefaults replaces the references to a spec's string params with their defaults.
func withParamDefaults(text string, spec map[string]any) string {
	runspec.EachObject(spec["params"], "", func(_ string, param map[string]any) {
		name, _ := param["name"].(string)
		if value, found, _ := unstructured.NestedString(param, "default"); found {
			text = strings.ReplaceAll(text, "$(params."+name+")", value)
		}
	})
	return text
}
