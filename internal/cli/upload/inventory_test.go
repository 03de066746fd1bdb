package upload

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestOnlyUploadsThatNoRunNeedsExpire(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	// Each key lists runs as STATUS[,OPTION], oldest first and ten minutes apart. The first run owns the PVC "0", the second owns "1", and so on.
	// Each value lists the expired PVCs.
	for history, want := range map[string]string{
		"True True":                       "1 0",
		"Unknown True":                    "1",
		"False False":                     "",
		"False False True False":          "2 0",
		"False,other False False":         "",
		"False,cleanup":                   "0",
		"False False False,superseded":    "2",
		"True,keep":                       "",
		"False,unfinished":                "0",
		"True,download":                   "",
		"True,download True" + sixRunning: "1 0",
		"True Unknown,rerun":              "",
		"False True,rerun":                "0",
		// Guarantee 4: the options name a checkout, and say whether its run had --cache.
		"True,theirs+cache True,mine+cache":             "1",
		"True,theirs+cache True,theirs+cache":           "0",
		"True,theirs":                                   "0",
		"False,theirs False,mine False,mine False,mine": "1",
		"False,theirs False,theirs False,theirs":        "0",
		"True,idle+cache":                               "0",
		"False,idle False False":                        "0",
		"True False,rerun":                              "",
	} {
		var claims []*metav1.PartialObjectMetadata
		var runs []*claimUser
		entries := strings.Fields(history)
		for i, entry := range entries {
			status, option, _ := strings.Cut(entry, ",")
			name, at := fmt.Sprint(i), metav1.NewTime(now.Add(time.Duration(i-len(entries))*10*time.Minute))
			claim := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{
				Name: name, CreationTimestamp: at, OwnerReferences: []metav1.OwnerReference{{UID: types.UID(name)}},
			}}
			run := new(claimUser)
			require.NoError(t, yaml.Unmarshal(fmt.Appendf(nil, `{metadata: {uid: %q, generateName: ci-}, status: {conditions: [{type: Succeeded, status: %q}]},
				spec: {workspaces: [{persistentVolumeClaim: {claimName: %[1]q}}]}}`, name, status), run))
			if status != "Unknown" {
				run.Status.CompletionTime = &at
			}
			run.CreationTimestamp = at
			if name, cached := strings.CutSuffix(option, "+cache"); cached {
				option, claim.Labels = name, map[string]string{crds.LabelUploadCache: "true"}
			}
			switch option {
			case "idle":
				run.CreationTimestamp.Time = now.Add(-checkoutIdleLimit)
				fallthrough
			case "mine", "theirs":
				claim.Annotations = map[string]string{crds.AnnotationUploadRecord: `{"source":"` + option + `"}`}
			case "other":
				run.GenerateName = "other-"
			case "cleanup", "keep":
				run.Annotations = map[string]string{crds.AnnotationAutoCleanupPVC: fmt.Sprint(option == "cleanup")}
			case "unfinished":
				run.Labels = map[string]string{crds.LabelUploading: "true"}
			case "download":
				claim.Labels = map[string]string{crds.LabelTemporary: awaitingDownload}
			case "superseded":
				claim.Labels = map[string]string{crds.LabelTemporary: superseded}
			case "rerun":
				run.Spec.Workspaces[0].PersistentVolumeClaim.ClaimName = "0"
			}
			if runs = append(runs, run); option != "rerun" {
				claims = append(claims, claim)
			}
		}
		var got []string
		for _, claim := range expiredClaims(claims, runs, func(key string) bool { return key == "mine" }, now) {
			got = append(got, claim.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %v expired, want %q", history, got, want)
		}
	}
}

const sixRunning = " Unknown Unknown Unknown Unknown Unknown Unknown"
