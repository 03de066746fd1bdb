package local

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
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
			run := decode[claimUser](t, fmt.Sprintf(`{metadata: {uid: %q, generateName: ci-}, status: {conditions: [{type: Succeeded, status: %q}]},
				spec: {workspaces: [{persistentVolumeClaim: {claimName: %[1]q}}]}}`, name, status))
			if status != "Unknown" {
				run.Status.CompletionTime = &at
			}
			switch option {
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
		for _, claim := range expiredClaims(claims, runs, now) {
			got = append(got, claim.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %v expired, want %q", history, got, want)
		}
	}
}

const sixRunning = " Unknown Unknown Unknown Unknown Unknown Unknown"
