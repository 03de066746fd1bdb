package simulation

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

func TestRBACRuleWithResourceNameAllowsWatchingOnlyThatObject(t *testing.T) {
	grant := Grant{Verb: "watch", Resource: "configmaps", Namespace: "here", Name: "mine"}
	for only, want := range map[string]bool{"mine": true, "yours": false, "": false} {
		r := apiserver.Request{Verb: "watch", Resource: "configmaps", Key: types.NamespacedName{Namespace: "here"}, OnlyName: only}
		if got := grant.Allows(r); got != want {
			t.Errorf("watch of %q: allowed = %v, want the opposite", only, got)
		}
	}
}
