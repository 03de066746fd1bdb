package resolver

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/internal/api/fields"
	"millrace/internal/base/yamlread"
)

// A Mistake is a key of a resolver's ConfigMap that is unknown or has an invalid value. It omits the value, which may be a URL with a password.
type Mistake struct {
	Key, Problem string
}

// A valueRule returns what it wants instead of a value, or "" if the value is valid. A nil rule accepts any text.
type valueRule func(value string) (wants string)

// knownKeys returns the keys of each ConfigMap. Like Tekton, it allows a fetch policy in each resolver's own.
func knownKeys() map[string]map[string]valueRule {
	duration := ruleOf(time.ParseDuration, "a duration such as 30s or 5m")
	count := ruleOf(strconv.Atoi, "an integer of 0 or more")
	factor := ruleOf(func(s string) (float64, error) { return strconv.ParseFloat(s, 64) }, "a number of 0 or more")
	withPolicy := func(keys map[string]valueRule) map[string]valueRule {
		maps.Copy(keys, map[string]valueRule{
			"fetch-timeout": duration, "ttl": duration, "default-cache-mode": oneOf("always", "never", "auto"),
			"backoff-duration": duration, "backoff-cap": duration, "backoff-factor": factor, "backoff-jitter": factor, "backoff-steps": count,
		})
		return keys
	}
	flags := map[string]valueRule{}
	for _, name := range []string{"bundles", "cluster", "git", "http", "hub"} {
		flags["enable-"+name+"-resolver"] = boolean
	}
	return map[string]map[string]valueRule{
		featureFlagsConfigMap:   flags,
		"resolver-cache-config": {"max-size": count, "ttl": duration},
		"http-resolver-config":  withPolicy(map[string]valueRule{}),
		"bundleresolver-config": withPolicy(map[string]valueRule{"default-kind": nil, "default-service-account": nil}),
		"cluster-resolver-config": withPolicy(map[string]valueRule{
			"default-kind": nil, "default-namespace": nil, "allowed-namespaces": namespaces, "blocked-namespaces": namespaces,
		}),
		gitConfigMap: withPolicy(map[string]valueRule{
			"default-url": nil, "default-revision": nil, "default-org": nil, "server-url": nil,
			"api-token-secret-name": nil, "api-token-secret-key": nil, "api-token-secret-namespace": nil,
			"scm-type": oneOf("github", "gitlab", "gitea", "bitbucketserver", "bitbucketcloud", "bitbucket", "stash"),
		}),
		"hubresolver-config": withPolicy(map[string]valueRule{
			"default-kind": nil, "default-type": oneOf("artifact", "tekton"), "artifact-hub-urls": urlList, "tekton-hub-urls": urlList,
			"default-tekton-hub-catalog": nil, "default-artifact-hub-task-catalog": nil, "default-artifact-hub-pipeline-catalog": nil,
		}),
	}
}

const gitConfigMap = "git-resolver-config"

// ConfigMaps returns the names of the resolvers' ConfigMaps.
func ConfigMaps() []string { return slices.Sorted(maps.Keys(knownKeys())) }

// CheckSettings returns the mistakes in the data of one of the ConfigMaps, sorted by key.
func CheckSettings(configMap string, data map[string]string) (mistakes []Mistake) {
	rules := knownKeys()[configMap]
	for _, key := range slices.Sorted(maps.Keys(data)) {
		name := key
		if configMap == gitConfigMap {
			name = key[strings.LastIndex(key, ".")+1:] // without the profile
		}
		switch rule, known := rules[name]; {
		case strings.TrimSpace(data[key]) == "", strings.HasPrefix(key, "_"): // keys such as _example are documentation
		case !known:
			mistakes = append(mistakes, Mistake{key, "the key is not known and has no effect" + suggestion(name, rules)})
		case rule != nil && rule(data[key]) != "":
			mistakes = append(mistakes, Mistake{key, "the value is not valid: want " + rule(data[key])})
		}
	}
	return mistakes
}

func suggestion(written string, rules map[string]valueRule) string {
	for _, name := range slices.Sorted(maps.Keys(rules)) {
		if fields.Resembles(written, strings.ReplaceAll(name, "-", "")) {
			return "; did you mean " + name + "?"
		}
	}
	return ""
}

func wantUnless(valid bool, wants string) string {
	if valid {
		return ""
	}
	return wants
}

func ruleOf[T int | float64 | time.Duration](parse func(string) (T, error), wants string) valueRule {
	return func(text string) string {
		value, err := parse(strings.TrimSpace(text))
		return wantUnless(err == nil && value >= 0, wants)
	}
}

func oneOf(words ...string) valueRule {
	return func(text string) string {
		return wantUnless(slices.Contains(words, strings.TrimSpace(text)), "one of "+strings.Join(words, ", "))
	}
}

func boolean(text string) string {
	_, err := strconv.ParseBool(strings.TrimSpace(text))
	return wantUnless(err == nil, "true or false")
}

func urlList(text string) string {
	return wantUnless(yamlread.Decode([]byte(text), new([]string)) == nil, "a YAML list of URLs")
}

// namespaces rejects a pattern such as team-*, which matches nothing in Tekton, or in allowed-namespaces.
func namespaces(text string) string {
	isInvalid := func(name string) bool { return name != "*" && len(validation.IsDNS1123Label(name)) > 0 }
	return wantUnless(!slices.ContainsFunc(splitList(text), isInvalid), "names of namespaces, separated by commas")
}
