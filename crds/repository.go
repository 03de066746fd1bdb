package crds

import "strings"

// RepositoryNamespaceVariable stands for the run's namespace in the name of the OCI repository that stores workspace files.
const RepositoryNamespaceVariable = "$(context.namespace)"

// ExpandRepository replaces RepositoryNamespaceVariable with namespace in the name of an OCI repository.
func ExpandRepository(repository, namespace string) string {
	return strings.ReplaceAll(repository, RepositoryNamespaceVariable, namespace)
}
