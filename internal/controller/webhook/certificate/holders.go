package certificate

import (
	"context"
	"encoding/json"
	"fmt"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
)

// These are the resources that can hold a caBundle.
const (
	ResourceMutating   = "mutatingwebhookconfigurations"
	ResourceValidating = "validatingwebhookconfigurations"
	ResourceCRDs       = "customresourcedefinitions"
)

// A CustomResourceDefinition holds only a CRD's conversion settings, to avoid a large dependency.
type CustomResourceDefinition struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Conversion *Conversion `json:"conversion,omitempty"`
	} `json:"spec"`
}

// A Conversion is spec.conversion of a CustomResourceDefinition.
type Conversion struct {
	Strategy string `json:"strategy"`
	Webhook  *struct {
		ClientConfig *admissionv1.WebhookClientConfig `json:"clientConfig,omitempty"`
	} `json:"webhook,omitempty"`
}

// Published implements Holders for a cluster's webhook configurations and CRDs, using caches.
type Published struct {
	Service types.NamespacedName // the webhook's Service; entries for other Services are ignored

	Configuration string   // the name of both webhook configurations
	OtherMutating []string // names of further mutating webhook configurations
	CRDs          []string // names of the CRDs that may use the conversion webhook

	Mutating   func(types.NamespacedName) (admissionv1.MutatingWebhookConfiguration, bool, error)
	Validating func(types.NamespacedName) (admissionv1.ValidatingWebhookConfiguration, bool, error)
	CRD        func(types.NamespacedName) (CustomResourceDefinition, bool, error)

	Registration, Extensions rest.Interface // clients for admissionregistration.k8s.io/v1 and apiextensions.k8s.io/v1
}

// List implements Holders.
func (p Published) List() (holders []Holder, err error) {
	add := func(resource string, meta metav1.ObjectMeta, bundles []Bundle) {
		if len(bundles) > 0 {
			holders = append(holders, Holder{Resource: resource, Name: meta.Name, ResourceVersion: meta.ResourceVersion, Bundles: bundles})
		}
	}
	bundlePath := func(i int) string { return fmt.Sprintf("/webhooks/%d/clientConfig/caBundle", i) }
	name := types.NamespacedName{Name: p.Configuration}

	for _, each := range append([]string{p.Configuration}, p.OtherMutating...) {
		mutating, _, err := p.Mutating(types.NamespacedName{Name: each})
		if err != nil {
			return nil, fmt.Errorf("%s/%s: %w", ResourceMutating, each, err)
		}
		var bundles []Bundle
		for i, w := range mutating.Webhooks {
			bundles = p.appendBundleIfOwnService(bundles, w.ClientConfig, bundlePath(i))
		}
		add(ResourceMutating, mutating.ObjectMeta, bundles)
	}

	validating, _, err := p.Validating(name)
	if err != nil {
		return nil, fmt.Errorf("%s/%s: %w", ResourceValidating, name.Name, err)
	}
	var bundles []Bundle
	for i, w := range validating.Webhooks {
		bundles = p.appendBundleIfOwnService(bundles, w.ClientConfig, bundlePath(i))
	}
	add(ResourceValidating, validating.ObjectMeta, bundles)

	for _, crdName := range p.CRDs {
		crd, _, err := p.CRD(types.NamespacedName{Name: crdName})
		if err != nil {
			return nil, fmt.Errorf("%s/%s: %w", ResourceCRDs, crdName, err)
		}
		if c := crd.Spec.Conversion; c != nil && c.Webhook != nil && c.Webhook.ClientConfig != nil {
			add(ResourceCRDs, crd.ObjectMeta, p.appendBundleIfOwnService(nil, *c.Webhook.ClientConfig, "/spec/conversion/webhook/clientConfig/caBundle"))
		}
	}
	return holders, nil
}

func (p Published) appendBundleIfOwnService(to []Bundle, c admissionv1.WebhookClientConfig, path string) []Bundle {
	if c.Service == nil || c.Service.Name != p.Service.Name || c.Service.Namespace != p.Service.Namespace {
		return to
	}
	return append(to, Bundle{path, c.CABundle})
}

// Publish implements Holders. The patch sets resourceVersion as a precondition.
func (p Published) Publish(ctx context.Context, h Holder, bundle []byte) error {
	patch := make([]map[string]any, 0, 1+len(h.Bundles))
	patch = append(patch, map[string]any{"op": "replace", "path": "/metadata/resourceVersion", "value": h.ResourceVersion})
	for _, b := range h.Bundles {
		patch = append(patch, map[string]any{"op": "add", "path": b.Path, "value": bundle}) // encoding/json writes []byte as base64
	}
	raw, err := json.Marshal(patch)
	if err != nil {
		return fmt.Errorf("encode the patch: %w", err)
	}
	client := p.Registration
	if h.Resource == ResourceCRDs {
		client = p.Extensions
	}
	// Disable client-go's retries, because the caller decides when to retry.
	return client.Patch(types.JSONPatchType).Resource(h.Resource).Name(h.Name).MaxRetries(0).Body(raw).Do(ctx).Error()
}
