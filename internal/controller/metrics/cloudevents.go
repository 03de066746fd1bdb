package metrics

import "millrace/internal/controller/cloudevents"

// CloudEvents returns a function that counts the result of each event.
func (r *Registry) CloudEvents() func(cloudevents.Result) {
	events := r.newCounterVec("cloudevents_total", "CloudEvents that were sent, failed or dropped.", nil, "result")
	initSeriesAtZero(events, cloudevents.Sent, cloudevents.Failed, cloudevents.Dropped)
	return func(result cloudevents.Result) { events.WithLabelValues(string(result)).Inc() }
}
