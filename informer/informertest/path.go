package informertest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/editdistance"
	"millrace/test/simulation/apiserver"
)

// find returns the object at path and its resource, or nil if the path is valid but the object does not exist.
func (s *Server) find(path string) (resource *apiserver.Resource, object *apiserver.Object, err error) {
	parts := strings.Split(path, "/")
	if len(parts) < 2 || len(parts) > 3 || slices.Contains(parts, "") {
		return nil, nil, errors.New("write the path as RESOURCE/NAMESPACE/NAME, or as RESOURCE/NAME for a cluster-scoped kind")
	}
	key := types.NamespacedName{Name: parts[len(parts)-1]}
	if len(parts) == 3 {
		key.Namespace = parts[1]
	}
	candidates, err := s.resolve(parts[0], key)
	for _, r := range candidates {
		stored, exists := s.model.Object(r.Name(), key)
		if exists && object != nil {
			return nil, nil, fmt.Errorf("several resources have this object; replace %s with %s or %s", parts[0], fullName(resource), fullName(r))
		} else if exists {
			resource, object = r, stored
		}
	}
	return resource, object, err
}

// resolve returns the resources that have the given name and the scope of key. It returns an error if there is none.
func (s *Server) resolve(name string, key types.NamespacedName) ([]*apiserver.Resource, error) {
	named := slices.DeleteFunc(slices.Clone(s.resources), func(r *apiserver.Resource) bool {
		return name != r.Resource && name != r.GroupResource().String() && name != fullName(r)
	})
	if len(named) == 0 {
		return nil, s.unknownResource(name)
	}
	inScope := slices.DeleteFunc(named, func(r *apiserver.Resource) bool { return r.Namespaced() != (key.Namespace != "") })
	switch {
	case len(inScope) > 0:
		return inScope, nil
	case key.Namespace == "":
		return nil, fmt.Errorf("%s are namespaced; write %[1]s/NAMESPACE/%s", name, key.Name)
	default:
		return nil, fmt.Errorf("%s are cluster-scoped; write %[1]s/%s", name, key.Name)
	}
}

// fullName returns PLURAL.VERSION.GROUP, or PLURAL.VERSION for the core group.
func fullName(r *apiserver.Resource) string {
	return strings.TrimSuffix(r.Resource+"."+r.Version+"."+r.Group, ".")
}

func (s *Server) unknownResource(name string) error {
	const maxTypos = 2
	hint, best := "use the lowercase plural", maxTypos+1
	for _, r := range s.resources {
		distance := editdistance.WithSwaps(strings.ToLower(name), r.Resource)
		if strings.EqualFold(name, r.Kind) {
			distance = 0
		}
		if distance < best {
			hint, best = "write "+r.Resource, distance
		}
	}
	return fmt.Errorf("unknown resource %q; %s, or pass the CRD's file to Start", name, hint)
}
