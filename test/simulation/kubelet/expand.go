package kubelet

import (
	"regexp"

	corev1 "k8s.io/api/core/v1"
)

var reference = regexp.MustCompile(`\$\$|\$\([^)]*\)`)

// Expand does what a kubelet does to each argument: $$ becomes $, and $(NAME) becomes the value of
// a defined environment variable.
func Expand(args []string, env map[string]string) []string {
	expanded := make([]string, len(args))
	for i, arg := range args {
		expanded[i] = reference.ReplaceAllStringFunc(arg, func(match string) string {
			if match == "$$" {
				return "$"
			}
			if value, ok := env[match[2:len(match)-1]]; ok {
				return value
			}
			return match
		})
	}
	return expanded
}

// Environment returns a container's environment variables. Each value can refer to earlier ones.
func Environment(variables []corev1.EnvVar) map[string]string {
	env := map[string]string{}
	for _, v := range variables {
		env[v.Name] = Expand([]string{v.Value}, env)[0]
	}
	return env
}
