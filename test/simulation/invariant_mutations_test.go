package simulation

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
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

// exitsAfterAStall lets a stall of 20 s end the given time before the leader's last renewal arrives. The leader exits 17 s after that renewal.
func (l *fixture) exitsAfterAStall(gap time.Duration) {
	l.lists()
	arrived := time.Now().Add(time.Minute)
	lease, _ := l.server.Object("leases", types.NamespacedName{Namespace: namespace, Name: leaseName})
	request := apiserver.Request{Actor: leader, Verb: "update", Resource: "leases", Key: types.NamespacedName{Namespace: namespace, Name: leaseName}}
	l.check.OnExchange(apiserver.Exchange{Request: request, Sent: arrived, At: arrived, Code: 200, After: lease})
	l.facts.Stalls = []Outage{{From: arrived.Add(-gap - 20*time.Second), To: arrived.Add(-gap)}}
	l.facts.Exits = []UnexpectedExit{{Actor: leader, At: arrived.Add(17 * time.Second)}}
}

func (l *fixture) refusedWrites(n int) {
	for i := range n {
		at := l.facts.Start.Add(time.Duration(i) * 29 * time.Second / time.Duration(n))
		l.check.OnExchange(apiserver.Exchange{Request: apiserver.Request{Actor: leader, Verb: "patch", Resource: "taskruns", Key: aRun}, At: at, Code: 500})
	}
}
