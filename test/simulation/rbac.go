package simulation

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"millrace/test/simulation/apiserver"
)

// A Grant is an RBAC permission for one verb on one resource. An empty Name or Namespace matches any.
type Grant struct {
	Verb, Group, Resource string // Resource may include a subresource, as in "taskruns/status"
	Name                  string
	Namespace             string
}

// String formats the grant like "get taskruns.tekton.dev".
func (g Grant) String() string {
	s := g.Verb + " " + g.Resource
	if g.Group != "" {
		s += "." + g.Group
	}
	if g.Name != "" {
		s += " " + g.Name
	}
	return s
}

// ReadGrants expands the rules of the ClusterRoles and Roles in manifests into individual grants.
func ReadGrants(manifests []byte) ([]Grant, error) {
	var grants []Grant
	documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(manifests), 4096)
	for {
		var role rbacv1.Role // a ClusterRole has the same fields, and no namespace
		err := documents.Decode(&role)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("read roles: %w", err)
		}
		if role.Kind != "Role" && role.Kind != "ClusterRole" {
			continue
		}
		for _, rule := range role.Rules {
			grants = append(grants, grantsOf(rule, role.Namespace)...)
		}
	}
	slices.SortFunc(grants, func(a, b Grant) int {
		return cmp.Or(cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.String(), b.String()))
	})
	return grants, nil
}

func grantsOf(rule rbacv1.PolicyRule, namespace string) (grants []Grant) {
	names := rule.ResourceNames
	if len(names) == 0 {
		names = []string{""}
	}
	for _, group := range rule.APIGroups {
		for _, resource := range rule.Resources {
			for _, verb := range rule.Verbs {
				for _, name := range names {
					grants = append(grants, Grant{Verb: verb, Group: group, Resource: resource, Name: name, Namespace: namespace})
				}
			}
		}
	}
	return grants
}

// Allows reports whether the grant permits a request.
func (g Grant) Allows(r apiserver.Request) bool {
	resource := r.Resource
	if r.Subresource != "" {
		resource += "/" + r.Subresource
	}
	return g.Verb == r.Verb && g.Group == r.Group && g.Resource == resource &&
		(g.Namespace == "" || g.Namespace == r.Key.Namespace) &&
		(g.Name == "" || g.Name == cmp.Or(r.Key.Name, r.OnlyName))
}

// requestsArePermitted checks invariant I13: the RBAC rules permit every request of the controller. It also counts the uses of each permission in Facts.Used,
// so that tests can find permissions that no simulation needs.
func requestsArePermitted(c checker) {
	reported := map[Grant]bool{}
	c.onExchange(func(e apiserver.Exchange) {
		if !isController(e.Actor) || c.config.Grants == nil {
			return
		}
		granted := false
		for _, g := range c.config.Grants {
			if g.Allows(e.Request) {
				granted = true
				c.Used[g]++
			}
		}
		if this := (Grant{Verb: e.Verb, Group: e.Group, Resource: e.Resource + e.Subresource}); !granted && !reported[this] {
			reported[this] = true
			c.reportf("%s: no RBAC rule in the manifests permits this request", e.Request)
		}
	})
}
