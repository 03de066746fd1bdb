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
		"True False,rerun":                "",
		// Guarantee 4: a PVC is from this checkout unless its option says otherwise.
		"True,theirs True":                   "1",
		"True,theirs+old":                    "",
		"True,theirs True,theirs":            "",
		"False,theirs False False False":     "1",
		"True,theirs+cleanup":                "0",
		"True,pending":                       "0",
		"True,unknown":                       "",
		"True,unknown+old":                   "0",
		"False,unknown+old True,unknown+old": "1",
	} {
		var claims []*metav1.PartialObjectMetadata
		var runs []*claimUser
		entries := strings.Fields(history)
		for i, entry := range entries {
			status, option, _ := strings.Cut(entry, ",")
			name, at := fmt.Sprint(i), metav1.NewTime(now.Add(time.Duration(i-len(entries))*10*time.Minute))
			claim := &metav1.PartialObjectMetadata{
				Name: name, CreationTimestamp: at, OwnerReferences: []metav1.OwnerReference{{UID: types.UID(name)}}}
			run := new(claimUser)
			require.NoError(t, yaml.Unmarshal(fmt.Appendf(nil, `{metadata: {uid: %q, generateName: ci-}, status: {conditions: [{type: Succeeded, status: %q}]},
				spec: {workspaces: [{persistentVolumeClaim: {claimName: %[1]q}}]}}`, name, status), run))
			if status != "Unknown" {
				run.Status.CompletionTime = &at
			}
			run.CreationTimestamp = at
			record := `{"source":"mine"}`
			switch checkout, rest, _ := strings.Cut(option, "+"); checkout {
			case "theirs":
				option, record = rest, `{"source":"theirs"}`
			case "pending":
				option, record = rest, `{"pending":"mine"}`
			case "unknown":
				option, record = rest, ""
			}
			claim.Annotations = map[string]string{crds.AnnotationUploadRecord: record}
			switch option {
			case "old":
				run.Status.CompletionTime = &metav1.Time{Time: now.Add(-unattributedLifetime)}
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
