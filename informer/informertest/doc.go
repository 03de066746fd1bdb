// Package informertest tests a controller without a cluster, against an in-memory model of the Kubernetes API server.
//
//	synctest.Test(t, func(t *testing.T) {
//		server := informertest.Start(t, "crd.yaml")
//		group := informer.NewGroup(server.Config())
//		addController(group)
//		server.Go(group.Run)
//
//		server.Apply(`{apiVersion: example.com/v1, kind: Foo, metadata: {name: web}, spec: {replicas: 2}}`)
//		synctest.Sleep(time.Minute) // takes no real time
//		var deployment appsv1.Deployment
//		if !server.Get("deployments/default/web", &deployment) {
//			t.Fatal("the controller created no Deployment")
//		}
//	})
//
// The server opens no socket, so it works in a [testing/synctest] bubble, where a test can wait until the controller is
// idle. Outside a bubble, poll [Server.Get].
//
// # Supported
//
//   - Every built-in kind that can be watched, and the custom resources of the CRDs that you pass to [Start].
//   - Lists, watches, label and field selectors, generateName, finalizers, resourceVersion conflicts, generation
//     and the status subresource, in JSON and protobuf.
//   - Updates, patches and server-side apply, with managedFields.
//   - A CRD's scope, list types, defaults, pruning, selectable fields and OpenAPI validation.
//   - Garbage collection of dependents, which runs in the background as in a cluster.
//
// # Differences from a cluster
//
//   - No other controller runs. A Deployment gets no pods and no status, and deleting a Namespace leaves its objects.
//     Use [Server.Apply] to set a status.
//   - Every request is authorized, there are no admission webhooks, and a namespace need not exist.
//   - Most built-in kinds get no defaults, and only their metadata and field types are validated. Only Pods and core
//     Events have field selectors besides name and namespace.
//   - A CRD's CEL rules are not checked, and only an apply rejects duplicate keys in a list.
//   - Nothing is converted. All versions of a custom resource have the schema of the storage version. Each API version
//     of a built-in kind has its own objects, and so do the two groups of Events.
//   - There is no discovery, and no subresource such as scale or eviction.
package informertest
