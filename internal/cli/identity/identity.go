// Package identity says who has started a run, in which checkout, and for which repository.
package identity

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/pac"
)

// An Identity describes a checkout, or the start of a run. What is unknown is empty.
type Identity struct {
	Repository string // a URL, or a unique name if the repository has no remote
	Checkout   string // the Key of the top directory
	User       string // only for display; nothing verifies it
}

// Of returns the identity that Mark or Pipelines-as-Code has put on a run.
func Of(run metav1.Object) Identity {
	a := run.GetAnnotations()
	if pac.Created(run) { // its files can have any annotations
		return Identity{Repository: cmp.Or(a[pac.URL], a[pac.Repository]), User: a[pac.Sender]}
	}
	repository := cmp.Or(a[crds.AnnotationRepository], strings.TrimSuffix(a[crds.AnnotationCacheProject], ".git"))
	return Identity{Repository: repository, Checkout: a[crds.AnnotationStartedIn], User: a[crds.AnnotationStartedBy]}
}

// Mark puts id on a new run, in place of the identity of a run that it was copied from.
func (id Identity) Mark(run metav1.Object) {
	own := map[string]string{crds.AnnotationRepository: id.Repository, crds.AnnotationStartedIn: id.Checkout, crds.AnnotationStartedBy: id.User}
	annotations := collect.Merged(run.GetAnnotations(), own)
	maps.DeleteFunc(annotations, func(key, value string) bool {
		_, isOwn := own[key]
		return isOwn && value == ""
	})
	run.SetAnnotations(annotations)
}

// Key identifies the user, the machine and dir, without revealing them. dir must be absolute and without symlinks. more distinguishes the uses of dir.
func Key(dir string, more ...any) string {
	host, _ := os.Hostname()                                                          // the secret is enough, unless it was copied with an image
	text, _ := json.Marshal(append([]any{secret(), host, os.Getuid(), dir}, more...)) //nolint:errchkjson // the values are strings and numbers
	return fmt.Sprintf("%.16x", sha256.Sum256(text))
}

// processSecret is the secret of a user without a cache directory. That user's keys match none of another command.
var processSecret = sync.OnceValue(rand.Text) //nolint:gochecknoglobals // it never changes

// secret tells apart two people who have the same user name, host name and path, for example in containers.
func secret() []byte {
	dir, err := os.UserCacheDir()
	if err != nil {
		return []byte(processSecret())
	}
	file := filepath.Join(dir, "millrace", "upload-key")
	text, _ := os.ReadFile(file) // the first command creates it
	if len(text) == 0 {
		if text = []byte(rand.Text()); os.MkdirAll(filepath.Dir(file), 0o700) != nil || os.WriteFile(file, text, 0o600) != nil {
			return []byte(processSecret())
		}
	}
	return text
}
