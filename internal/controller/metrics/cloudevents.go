package metrics

import (
	"millrace/internal/controller/cloudevents"
	"millrace/internal/controller/stagemetrics"
)

// CloudEvents returns a function that counts the result of each event.
func (r *Registry) CloudEvents() func(cloudevents.Result) {
	events := r.NewCounterVec("cloudevents_total", "CloudEvents that were sent, failed or dropped.", nil, "result")
	stagemetrics.InitSeriesAtZero(events, cloudevents.Sent, cloudevents.Failed, cloudevents.Dropped)
	return func(result cloudevents.Result) { events.WithLabelValues(string(result)).Inc() }
}
