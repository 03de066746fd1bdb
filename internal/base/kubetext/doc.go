// Package kubetext interprets the free text of Kubernetes, of admission webhooks and of container runtimes.
//
// That text is not an API, and any release may reword it. Use a status code, a reason or a typed field if one has the fact.
// If none does, add the phrase to the file of the component that writes it, and add a real sample to the test.
//
// A function that takes an error accepts nil. A function that takes a message also finds its phrase in a run's condition that
// quotes the message, unless its comment says otherwise.
package kubetext

import (
	"slices"
	"strings"
)

func containsAny(text string, phrases ...string) bool {
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}
