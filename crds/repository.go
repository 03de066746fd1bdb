package crds

import "strings"

// RepositoryNamespaceVariable stands for the run's namespace in the name of a workspace repository.
const RepositoryNamespaceVariable = "$(context.namespace)"

// ExpandRepository returns the workspace repository of a run in the given namespace.
func ExpandRepository(repository, namespace string) string {
	return strings.ReplaceAll(repository, RepositoryNamespaceVariable, namespace)
}
