package tracing

import (
	"fmt"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
)

// otelResource returns the OpenTelemetry resource that identifies this process. ServiceName overrides
// ResourceAttributes, which override the built-in values. The SDK's resource is not used because it
// merges in environment variables, which flags must be able to override.
func (c Config) otelResource() (*resourcepb.Resource, error) {
	configured, err := parseNameValuePairs(c.ResourceAttributes, func(nameValuePair) bool { return true })
	if err != nil {
		return nil, fmt.Errorf("resource attributes: %w", err)
	}
	builtIn := []nameValuePair{
		{"service.name", "millrace"},
		{"service.version", c.Version},
		{"service.instance.id", c.Pod},
		{"k8s.namespace.name", c.Namespace},
		{"k8s.pod.name", c.Pod},
	}
	var attributes []*commonpb.KeyValue
	indexByName := map[string]int{}
	for _, p := range append(append(builtIn, configured...), nameValuePair{"service.name", c.ServiceName}) {
		if p.value == "" {
			continue
		}
		value := &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: p.value}}
		if i, exists := indexByName[p.name]; exists {
			attributes[i].Value = value
			continue
		}
		indexByName[p.name] = len(attributes)
		attributes = append(attributes, &commonpb.KeyValue{Key: p.name, Value: value})
	}
	return &resourcepb.Resource{Attributes: attributes}, nil
}
