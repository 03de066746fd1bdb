package preflight

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"millrace/internal/cli/cluster"
)

const minKubernetesVersion = "1.33"

func (c *checker) checkVersion(ctx context.Context) error {
	server, err := cluster.Read[struct{ GitVersion string }](ctx, c.newGetRequest("/version"))
	if err != nil {
		return err
	}
	c.report.Kubernetes = server.GitVersion
	v, err := version.ParseGeneric(server.GitVersion)
	if err == nil && v.LessThan(version.MustParseGeneric(minKubernetesVersion)) {
		c.report.addFinding(Blocker, "API server", "Kubernetes "+server.GitVersion+" is not supported", "upgrade to "+minKubernetesVersion+" or later")
	}
	return err
}

func (c *checker) checkNodes(ctx context.Context) {
	severity := Blocker // becomes a Warning if at least one node is supported
	var unsupported []string
	forEachObject(ctx, c, "/api/v1/nodes", "", func(node *corev1.Node) {
		if info := node.Status.NodeInfo; info.OperatingSystem == "linux" && (info.Architecture == "amd64" || info.Architecture == "arm64") {
			severity = Warning
		} else {
			unsupported = append(unsupported, node.Name)
		}
	})
	for _, name := range unsupported {
		c.report.addFinding(severity, "Node "+name, "only linux/amd64 and linux/arm64 nodes are supported",
			"keep runs on supported nodes with a taint, or a nodeSelector in default-pod-template")
	}
}

func (c *checker) checkClusterTasks(ctx context.Context) {
	forEachObject(ctx, c, "/apis/tekton.dev/v1beta1/clustertasks", "", func(task *metav1.PartialObjectMetadata) {
		c.report.add(impact{blocks: step2 | step3, warns: step1}, "ClusterTask "+task.Name, "ClusterTasks are not supported",
			"replace each with a Task, and refer to it with the cluster resolver")
	})
}
