package mounted

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Logins is a kind that stands for the git and registry logins that a ServiceAccount gives to steps. They have the ServiceAccount's name.
const Logins = "Logins"

// SecretNames returns a ServiceAccount's Secret names, without duplicates or empty entries.
func SecretNames(account *corev1.ServiceAccount) []string {
	var names []string
	for _, listed := range account.Secrets {
		if listed.Name != "" && !slices.Contains(names, listed.Name) {
			names = append(names, listed.Name)
		}
	}
	return names
}
