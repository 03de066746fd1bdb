package preflight

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
)

const (
	crdPath       = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"
	stepActionCRD = "stepactions.tekton.dev"
)

// crdVersions lists the versions in Millrace's CRDs, the storage version first.
func crdVersions() map[string][]string {
	return map[string][]string{
		"tasks.tekton.dev":                         {"v1", "v1beta1"},
		"taskruns.tekton.dev":                      {"v1", "v1beta1"},
		"pipelines.tekton.dev":                     {"v1", "v1beta1"},
		"pipelineruns.tekton.dev":                  {"v1", "v1beta1"},
		stepActionCRD:                              {"v1", "v1beta1", "v1alpha1"},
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
	Name            string
	Served, Storage bool
}

func (crd *partialCRD) serves(version string) bool {
	return slices.ContainsFunc(crd.Spec.Versions, func(v crdVersion) bool { return v.Name == version && v.Served })
}

// storageVersion returns the version in which the API server writes objects now.
func (crd *partialCRD) storageVersion() string {
	for _, v := range crd.Spec.Versions {
		if v.Storage {
			return v.Name
		}
	}
	return ""
}

func (crd *partialCRD) belongsTo(project string) bool {
	return crd.Metadata.Labels["app.kubernetes.io/part-of"] == project
}

func (c *checker) checkCRDs(ctx context.Context) {
	for name, supported := range crdVersions() {
		crd, ok := getOrAddBlocker[partialCRD](ctx, c, crdPath+name)
		if !ok {
			continue
		}
		read := supported[0]
		if name == stepActionCRD {
			read = crds.VersionStepActions
		}
		if !crd.serves(read) {
			c.report.addFinding(Blocker, "CRD "+name, "objects could not be checked because this Tekton does not serve "+read, "upgrade Tekton first")
			continue
		}
		if c.hasReplacedTekton() && crd.belongsTo("tekton-pipelines") {
			c.report.add(impact{blocks: step3}, "CRD "+name, "the CRD is still Tekton's, so runs can get no status without Tekton's webhook",
				"repeat the apply or the Helm upgrade of step 3 until it reports no error")
		}
		c.checkStoredVersions(name, crd, supported)
	}
}

// checkStoredVersions reports the versions in which objects may be stored, if Millrace's CRD cannot read them at every moment.
func (c *checker) checkStoredVersions(name string, crd *partialCRD, supported []string) {
	storage := crd.storageVersion()
	if !slices.Contains(supported, storage) {
		c.report.add(impact{blocks: step3}, "CRD "+name, fmt.Sprintf("Tekton stores %s as %s, which Millrace's CRD lacks", name, storage),
			"stay at step 2 until a release of Millrace has that version; do not edit status.storedVersions")
		return
	}
	fix := "run: " + c.rewriteObjects(name, storage)
	for _, stored := range crd.Status.StoredVersions {
		switch problem := fmt.Sprintf("%s may be stored as %s", name, stored); {
		case !slices.Contains(supported, stored):
			c.report.add(impact{blocks: step3}, "CRD "+name, problem+", so the API server would reject Millrace's CRD", fix)
		case stored == supported[0], name == stepActionCRD: // the API server converts StepActions by itself
		case stored == storage:
			c.report.add(impact{warns: step3}, "CRD "+name, fmt.Sprintf("Tekton still stores %s as %s", name, stored),
				"upgrade Tekton, and run preflight again")
		case strings.HasPrefix(name, "resolutionrequests."):
			c.report.add(impact{warns: step3}, "CRD "+name, problem+", and would lose their params, which can break external resolvers", fix)
		default:
			c.report.add(impact{warns: step3}, "CRD "+name, problem+", which is unreadable while no webhook is running", fix)
		}
	}
}

// rewriteObjects returns a command that stores every object of a CRD in its storage version, and then makes the CRD forget the others.
// Removing an annotation that no object has is an empty patch, which changes only the encoding. The second command must not run
// if the first one fails, because an object in a version that the CRD lacks makes every list of its kind fail.
func (c *checker) rewriteObjects(crd, storage string) string {
	return c.kubectl("annotate %s -A --all no-such-annotation-", crd) + " && " +
		c.kubectl(`patch crd %s --subresource=status --type=merge -p '{"status":{"storedVersions":[%q]}}'`, crd, storage)
}

// checkStepActionStorage reports StepActions that are stored as v1, which the CRD of a release before 0.9.0 lacks.
// Beside Tekton, a rollback leaves the CRDs alone.
func (c *checker) checkStepActionStorage(ctx context.Context) {
	crd, ok := getOrAdd[partialCRD](ctx, c, impact{warns: allSteps}, crdPath+stepActionCRD) // an installation in one namespace cannot read CRDs
	if !ok || !crd.belongsTo("millrace") || !slices.Contains(crd.Status.StoredVersions, crds.Version) {
		return
	}
	storeAsBeta := c.kubectl(`patch crd %s --type=json -p '[{"op":"replace","path":"/spec/versions/0/storage","value":false},`+
		`{"op":"replace","path":"/spec/versions/1/storage","value":true}]'`, stepActionCRD)
	c.report.addFinding(Blocker, "CRD "+stepActionCRD, "StepActions are stored as v1, so the API server would reject the CRD of "+c.RollbackTo,
		"run: "+storeAsBeta+" && "+c.rewriteObjects(stepActionCRD, crds.VersionStepActions))
}
