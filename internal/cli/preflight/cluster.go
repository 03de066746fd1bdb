package preflight

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
)

const (
	oldestKubernetes = "1.33"
	tektonController = "app.kubernetes.io/part-of=tekton-pipelines,app.kubernetes.io/component=controller,app.kubernetes.io/name=controller"
)

func (c *checker) checkVersion(ctx context.Context) error {
	var server struct{ GitVersion string }
	if err := decode(ctx, c.get("/version"), &server); err != nil {
		return err
	}
	c.report.Kubernetes = server.GitVersion
	v, err := version.ParseGeneric(server.GitVersion)
	if err == nil && v.LessThan(version.MustParseGeneric(oldestKubernetes)) {
		c.report.add(Blocker, "API server", "Kubernetes "+server.GitVersion+" is not supported", "upgrade to "+oldestKubernetes+" or later")
	}
	return err
}

func (c *checker) checkNodes(ctx context.Context) {
	severity := Blocker // downgraded if any node is supported
	var unsupported []string
	list(ctx, c, "/api/v1/nodes", "", func(node *corev1.Node) {
		if info := node.Status.NodeInfo; info.OperatingSystem == "linux" && (info.Architecture == "amd64" || info.Architecture == "arm64") {
			severity = Warning
		} else {
			unsupported = append(unsupported, node.Name)
		}
	})
	for _, name := range unsupported {
		c.report.add(severity, "Node "+name, "only linux/amd64 and linux/arm64 nodes are supported",
			"keep runs on supported nodes with a taint, or a nodeSelector in default-pod-template")
	}
}

func (c *checker) checkInstallation(ctx context.Context) {
	list(ctx, c, "/apis/apps/v1/deployments", tektonController, func(d *metav1.PartialObjectMetadata) {
		name := "Deployment " + d.Namespace + "/" + d.Name
		c.report.Tekton = cmp.Or(d.Labels["app.kubernetes.io/version"], "unknown")
		if d.Namespace != c.Namespace {
			c.report.add(Blocker, name, fmt.Sprintf("Tekton's settings are in namespace %s, but Millrace would read them from %s", d.Namespace, c.Namespace),
				"install Millrace in "+d.Namespace+", and pass that as --namespace")
		}
		for _, owner := range d.OwnerReferences {
			c.report.add(Blocker, name, fmt.Sprintf("%s %s manages Tekton and would restart it", owner.Kind, owner.Name),
				"stop the operator and remove its ownerReferences from Tekton's Deployments, ConfigMaps and CRDs; deleting the owner can delete the CRDs and all runs")
		}
	})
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

// definition holds the fields of a CRD that are checked.
type definition struct {
	Spec   struct{ Versions []definitionVersion }
	Status struct{ StoredVersions []string }
}

type definitionVersion struct {
	Name   string
	Served bool
}

func (c *checker) checkCRDs(ctx context.Context) {
	const rewrite = "run kubectl get RESOURCE -A -o json | kubectl replace -f -, then remove the version from the CRD's status.storedVersions"
	for name, supported := range crdVersions() {
		var crd definition
		if !c.read(ctx, c.get("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"+name), &crd) {
			continue
		}
		if !slices.Contains(crd.Spec.Versions, definitionVersion{supported[0], true}) {
			c.report.add(Blocker, "CRD "+name, "objects could not be checked because this Tekton does not serve "+supported[0], "upgrade Tekton first")
		}
		for _, stored := range crd.Status.StoredVersions {
			switch {
			case !slices.Contains(supported, stored):
				c.report.add(Blocker, "CRD "+name, "status.storedVersions lists "+stored+", so the API server would reject Millrace's CRD", rewrite)
			case stored != supported[0] && supported[0] == "v1":
				c.report.add(Warning, "CRD "+name, "objects stored as "+stored+" are unreadable while no webhook is running", rewrite)
			case stored != supported[0] && strings.HasPrefix(name, "resolutionrequests."):
				c.report.add(Warning, "CRD "+name, "requests stored as "+stored+" would lose their params, which can break external resolvers", rewrite)
			}
		}
	}
	list(ctx, c, "/apis/tekton.dev/v1beta1/clustertasks", "", func(task *metav1.PartialObjectMetadata) {
		c.report.add(Blocker, "ClusterTask "+task.Name, "ClusterTasks are not supported", "replace each with a Task, and refer to it with the cluster resolver")
	})
}
