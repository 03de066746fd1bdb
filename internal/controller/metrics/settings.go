package metrics

import "github.com/prometheus/client_golang/prometheus"

// Settings returns a function that records whether a ConfigMap key has an invalid value. Pass only
// known keys, to bound the number of series.
func (r *Registry) Settings() func(configMap, key string, invalid bool) {
	invalid := r.Factory.NewGaugeVec(prometheus.GaugeOpts{
		Name: "settings_invalid",
		Help: "1 for each ConfigMap key that is unknown or has an invalid value.",
	}, []string{"configmap", "key"})
	return func(configMap, key string, isInvalid bool) {
		if isInvalid {
			invalid.WithLabelValues(configMap, key).Set(1)
		} else {
			invalid.DeleteLabelValues(configMap, key)
		}
	}
}
