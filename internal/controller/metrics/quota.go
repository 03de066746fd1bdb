package metrics

import (
	"bytes"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/wire"
)

func (r *Registry) registerQuotaWaits(resource string, in Runs) {
	r.Factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "quota_waiting_runs", Help: "Runs that wait because a ResourceQuota rejects their pod, PVC, child run or other object.",
		ConstLabels: prometheus.Labels{"resource": resource},
	}, func() (count float64) {
		for _, run := range in.Active.Unfinished() {
			if waitsForQuota(run.Peek()) {
				count++
			}
		}
		return count
	})
}

// waitsForQuota searches the bytes first, so that it decodes few runs. A facet would keep the message of every completed run uncompressed.
func waitsForQuota(o *wire.Object) bool {
	if !bytes.Contains(o.Bytes(), []byte(kubetext.ExceededQuota)) {
		return false
	}
	run, _ := wire.Decode[runConditions](o) // a run that cannot be decoded does not wait
	condition, _ := run.Status.Conditions.Get(crds.ConditionSucceeded)
	return strings.Contains(condition.Message, kubetext.ExceededQuota) // a waiting run quotes the rejection
}

type runConditions struct {
	Status struct {
		Conditions crds.Conditions `json:"conditions"`
	} `json:"status"`
}
