package main

import (
	"context"
	"fmt"
	"net"

	"k8s.io/apimachinery/pkg/types"
)

// nodeAddress is the devcluster node's address. An endpoint cannot be on loopback.
const nodeAddress = "10.99.0.1"

// startShipped starts the controller as its Deployment would: with the ServiceAccount's
// permissions, and as an endpoint of the webhook's Service. It returns a ready process.
func (s benchEnv) startShipped(ctx context.Context, part string) (*process, error) {
	address, err := freePort(ctx)
	if err != nil {
		return nil, err
	}
	_, port, _ := net.SplitHostPort(address)
	p, err := s.start(ctx, part, "--kubeconfig="+s.account, "--webhook-bind-address="+net.JoinHostPort(nodeAddress, port))
	if err != nil {
		return nil, err
	}
	if err := p.ready(ctx); err != nil {
		return nil, err
	}
	// Point the webhook's EndpointSlice at the new controller process only, because any previous one is about to stop.
	slice := fmt.Appendf(nil, `{"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
		"metadata": {"name": "scale", "labels": {"kubernetes.io/service-name": "millrace-webhook"}}, "addressType": "IPv4",
		"endpoints": [{"addresses": [%q]}], "ports": [{"name": "https", "port": %s}]}`, nodeAddress, port)
	err = s.core.Patch(types.ApplyPatchType).AbsPath("/apis/discovery.k8s.io/v1/namespaces", installNamespace, "endpointslices/scale").
		Param("fieldManager", "scale").Body(slice).Do(ctx).Error()
	if err != nil {
		return nil, fmt.Errorf("publish the webhook's endpoint: %w", err)
	}
	return p, nil
}
