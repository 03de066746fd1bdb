package main

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"millrace/test/util/testcluster"
)

func TestOwnersComeOnlyFromWritesThatAreLoggedMeanwhile(t *testing.T) {
	line := func(user, verb, namespace string) string {
		return fmt.Sprintf(`{"stage":"ResponseComplete","verb":%q,"user":{"username":"system:serviceaccount:tekton-pipelines:%s"},`+
			`"objectRef":{"resource":"pods","namespace":%q},"responseStatus":{"code":201}}`+"\n", verb, user, namespace)
	}
	log := filepath.Join(t.TempDir(), "audit.log")
	if err := os.WriteFile(log, []byte(line("earlier", "create", "a")), 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		owners, err := ownersDuring(t.Context(), log, func() error {
			f, err := os.OpenFile(log, os.O_APPEND|os.O_WRONLY, 0o600)
			if err != nil {
				return err
			}
			_, err = f.WriteString(line("x", "create", "a") + line("y", "get", "a") + line("y", "patch", "b") + line("x", "delete", "b"))
			return errors.Join(err, f.Close())
		})
		got := strings.ReplaceAll(fmt.Sprint(owners), "system:serviceaccount:tekton-pipelines:", "")
		if want := "map[a:[x] b:[y x]]"; err != nil || got != want {
			t.Errorf("got the owners %s, %v; want %s", got, err, want)
		}
	})
}

// The second replica's token request is denied after the first replica has started.
func TestStartedReplicasAreStoppedIfAnotherFailsToStart(t *testing.T) {
	program := filepath.Join(t.TempDir(), "replica")
	const script = "#!/bin/sh\ntrap 'rm -f \"$0.runs\"; exit' TERM\ntouch \"$0.runs\"\nwhile :; do sleep 0.01; done\n"
	if err := os.WriteFile(program, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	running := func() bool {
		_, err := os.Stat(program + ".runs")
		return err == nil
	}
	s := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, account(1)+"/token") {
			if err := testcluster.Poll(r.Context(), "the first replica", func() (bool, error) { return running(), nil }); err != nil {
				t.Error(err)
			}
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = fmt.Fprint(w, `{"status":{"token":"t"}}`) // the client reports a write error
	})
	s.program, s.logs = program, t.TempDir()
	if all, err := s.startReplicas(t.Context(), 2); err == nil || !strings.Contains(err.Error(), account(1)) || all != nil || running() {
		t.Errorf("got %d replicas, the error %v and running=%t; want only an error about %s", len(all), err, running(), account(1))
	}
}
