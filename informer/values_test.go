package informer_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/informer"
	"millrace/reflector"
	"millrace/test/util/require"
)

type plainSpec struct {
	Enabled bool              `json:"enabled,omitempty"`
	Allow   []string          `json:"allow,omitempty"`
	Opts    map[string]string `json:"opts,omitempty"`
}

type defaultedSpec plainSpec

func (s *defaultedSpec) UnmarshalJSON(raw []byte) error {
	s.Enabled = true
	return json.Unmarshal(raw, (*plainSpec)(s))
}

type withSpec[S any] struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec S `json:"spec"`
}

func TestReadsKeepExplicitZeroValuesAndShareNoMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, config := newCluster(t), informer.Config{Resource: widgetResource, Reflector: reflector.Config{Kind: "Widget"}}
		plain, defaulted := informer.New[withSpec[plainSpec]](c.group, config), informer.New[withSpec[defaultedSpec]](c.group, config)
		c.start()
		for n := range 3 {
			c.Put("widgets", json.RawMessage(fmt.Sprintf(`{
				"metadata": {"namespace": "default", "name": "web", "generation": %d, "managedFields": [{"manager": "m"}]},
				"spec": {"enabled": false, "allow": [], "opts": {"k": "v"}}}`, n)))
			pass(time.Second)
			for _, spec := range []plainSpec{cached(t, plain).Spec, cached(t, plain).Spec, plainSpec(cached(t, defaulted).Spec)} {
				require.Equal(t, spec, plainSpec{Allow: []string{}, Opts: map[string]string{"k": "v"}})
				clear(spec.Opts)
			}
		}
	})
}
