package simulation

import (
	"fmt"
	"time"

	"millrace/internal/testing/simulation/apiserver"
)

// runningSince returns a Running status whose lastTransitionTime is at the given second.
func runningSince(second string) string {
	return `{"conditions":[{"type":"Succeeded","status":"Unknown","reason":"Running","lastTransitionTime":"2026-01-01T00:00:` + second + `Z"}]}`
}

func (l *fixture) reconciled(times int) {
	l.facts.Metrics = map[string]string{"millrace-0": fmt.Sprintf("controller_runtime_reconcile_total{controller=\"taskrun\",result=\"success\"} %d\n", times)}
}

func (l *fixture) lists() {
	l.check.OnExchange(apiserver.Exchange{Request: apiserver.Request{Actor: leader, Verb: "list", Resource: "pods"}, At: time.Now(), Code: 200})
}

func (l *fixture) refusedWrites(n int) {
	for i := range n {
		at := l.facts.Start.Add(time.Duration(i) * 29 * time.Second / time.Duration(n))
		l.check.OnExchange(apiserver.Exchange{Request: apiserver.Request{Actor: leader, Verb: "patch", Resource: "taskruns", Key: aRun}, At: at, Code: 500})
	}
}
