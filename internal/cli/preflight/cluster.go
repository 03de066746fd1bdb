package preflight

import (
	"context"
	"slices"
	"strings"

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

// crdVersions lists the versions in Millrace's CRDs, the storage version first.
func crdVersions() map[string][]string {
	return map[string][]string{
		"tasks.tekton.dev":                         {"v1", "v1beta1"},
		"taskruns.tekton.dev":                      {"v1", "v1beta1"},
		"pipelines.tekton.dev":                     {"v1", "v1beta1"},
		"pipelineruns.tekton.dev":                  {"v1", "v1beta1"},
		"stepactions.tekton.dev":                   {"v1beta1", "v1alpha1"},
		"customruns.tekton.dev":                    {"v1beta1"},
		"verificationpolicies.tekton.dev":          {"v1alpha1"},
		"resolutionrequests.resolution.tekton.dev": {"v1beta1", "v1alpha1"},
	}
}

// partialCRD holds the CustomResourceDefinition fields that preflight checks.
type partialCRD struct {
	Metadata struct{ Labels map[string]string }
	Spec     struct{ Versions []crdVersion }
	Status   struct{ StoredVersions []string }
}

type crdVersion struct {
	Name   string
	Served bool
}

func (c *checker) checkCRDs(ctx context.Context) {
	const rewrite = "run kubectl get RESOURCE -A -o json | kubectl replace -f -, then remove the version from the CRD's status.storedVersions"
	for name, supported := range crdVersions() {
		crd, ok := getOrAddBlocker[partialCRD](ctx, c, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"+name)
		if !ok {
			continue
		}
		if !slices.Contains(crd.Spec.Versions, crdVersion{supported[0], true}) {
			c.report.addFinding(Blocker, "CRD "+name, "objects could not be checked because this Tekton does not serve "+supported[0], "upgrade Tekton first")
		}
		if c.hasReplacedTekton() && crd.Metadata.Labels["app.kubernetes.io/part-of"] == "tekton-pipelines" {
			c.report.add(impact{blocks: step3}, "CRD "+name, "the CRD is still Tekton's, so runs can get no status without Tekton's webhook",
				"repeat the apply or the Helm upgrade of step 3 until it reports no error")
		}
		for _, stored := range crd.Status.StoredVersions {
			switch {
			case !slices.Contains(supported, stored):
				c.report.add(impact{blocks: step3}, "CRD "+name,
					"status.storedVersions lists "+stored+", so the API server would reject Millrace's CRD", rewrite)
			case stored != supported[0] && supported[0] == "v1":
				c.report.add(impact{warns: step3}, "CRD "+name, "objects stored as "+stored+" are unreadable while no webhook is running", rewrite)
			case stored != supported[0] && strings.HasPrefix(name, "resolutionrequests."):
				c.report.add(impact{warns: step3}, "CRD "+name,
					"requests stored as "+stored+" would lose their params, which can break external resolvers", rewrite)
			}
		}
	}
	forEachObject(ctx, c, "/apis/tekton.dev/v1beta1/clustertasks", "", func(task *metav1.PartialObjectMetadata) {
		c.report.add(impact{blocks: step2 | step3, warns: step1}, "ClusterTask "+task.Name, "ClusterTasks are not supported",
			"replace each with a Task, and refer to it with the cluster resolver")
	})
}
