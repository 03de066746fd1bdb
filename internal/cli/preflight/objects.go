package preflight

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	strictjson "sigs.k8s.io/json"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/resolution"
	"millrace/internal/remote/resolver/git"
)

// A findingSubject is the Tekton object that a finding is about.
type findingSubject struct {
	name string
	spec map[string]any
	// failure is the impact to report if a problem in this object would fail a run. For a completed run it is only a
	// warning, because the problem matters only if the same spec is submitted again.
	failure impact
}

func (c *checker) checkObjects(ctx context.Context) {
	checkObjectsOfKind(ctx, c, "v1/tasks", defaulting.Defaults.Task, validation.Task)
	checkObjectsOfKind(ctx, c, "v1/pipelines", defaulting.Defaults.Pipeline, validation.Pipeline)
	checkObjectsOfKind(ctx, c, "v1/pipelineruns", defaulting.Defaults.PipelineRun, validation.PipelineRun)
	checkObjectsOfKind(ctx, c, "v1/taskruns", defaulting.Defaults.TaskRun, validation.TaskRun)
	checkObjectsOfKind(ctx, c, "v1beta1/stepactions", defaulting.Defaults.StepAction, validation.StepAction)
	forEachObject(ctx, c, "/apis/tekton.dev/v1alpha1/verificationpolicies", "", func(policy *crds.VerificationPolicy) {
		c.report.Checked[crds.KindVerificationPolicy]++
		if slices.ContainsFunc(policy.Spec.Authorities, func(a crds.Authority) bool { return a.Key != nil && a.Key.KMS != "" }) {
			c.report.add(c.blockerIn(policy.Namespace), "VerificationPolicy "+policy.Namespace+"/"+policy.Name, "KMS keys are not supported",
				"export the public key to key.data or key.secretRef")
		}
	})
}

func checkObjectsOfKind[T any](
	ctx context.Context, c *checker, path string, setDefaults func(defaulting.Defaults, *T),
	validate func(*T, validation.Options) (errs, warnings finding.List),
) {
	forEachObject(ctx, c, "/apis/tekton.dev/"+path, "", func(object *unstructured.Unstructured) {
		by, _, _ := unstructured.NestedString(object.Object, "spec", "managedBy")
		foreign := by != "" && by != crds.ManagedBy
		switch {
		case c.isUnfinishedMillraceRun(object):
			c.listUnfinishedRun(object, foreign)
		case foreign:
			return
		case isRun(object) && !isCompleted(object):
			c.checkTakeover(ctx, object)
		}
		subject := c.reportDifferencesFromTekton(object)
		delete(object.Object, "status")
		typed := new(T)
		var unknown []error
		raw, err := json.Marshal(object.Object)
		if err == nil {
			unknown, err = strictjson.UnmarshalStrict(raw, typed)
		}
		if err != nil {
			c.report.add(subject.failure, subject.name, "cannot be decoded: "+err.Error(), "correct the value")
			return
		}
		for _, err := range unknown {
			c.report.add(subject.failure, subject.name, err.Error()+" would be dropped", "remove the field")
		}
		options, overridden := c.namespaceOptions[object.GetNamespace()]
		if !overridden {
			options = c.admissionOptions
		}
		setDefaults(options.Defaults, typed)
		options.IgnoreInvalidAnnotations = validation.InFlight(object) // skip a child run's annotations, which Tekton copies from its PipelineRun
		errs, _ := validate(typed, options)                            // validation warnings are not reported: Tekton cannot run such input either
		for _, err := range errs {
			c.report.add(subject.failure, subject.name, err.String(), "change the field as the message describes, or delete the object if it is unused")
		}
	})
}

func nameOf(object *unstructured.Unstructured) string {
	return object.GetKind() + " " + object.GetNamespace() + "/" + object.GetName()
}

func isRun(object *unstructured.Unstructured) bool {
	return object.GetKind() == crds.KindTaskRun || object.GetKind() == crds.KindPipelineRun
}

func isCompleted(object *unstructured.Unstructured) bool {
	completed, _, _ := unstructured.NestedString(object.Object, "status", "completionTime")
	return completed != ""
}

func (c *checker) isUnfinishedMillraceRun(object *unstructured.Unstructured) bool {
	_, labelled := object.GetLabels()[crds.LabelEngine]
	isMillraces := c.sharesCluster() && labelled
	return isMillraces && isRun(object) && !isCompleted(object)
}

// listUnfinishedRun adds run to the report's UnfinishedRuns, unless its parent is already there. Parents come first, because
// checkObjects visits PipelineRuns before TaskRuns.
func (c *checker) listUnfinishedRun(run *unstructured.Unstructured, hasCustomManager bool) {
	if owner := metav1.GetControllerOf(run); owner != nil && owner.Kind == crds.KindPipelineRun &&
		c.unfinishedRuns[owner.Kind+" "+run.GetNamespace()+"/"+owner.Name] {
		return
	}
	if status, _, _ := unstructured.NestedString(run.Object, "spec", "status"); status != run.GetKind()+"Pending" { // Tekton can start a pending run
		c.report.UnfinishedRuns = append(c.report.UnfinishedRuns, nameOf(run))
		c.unfinishedRuns[nameOf(run)] = true
	}
	if hasCustomManager {
		c.report.add(impact{warns: step3}, nameOf(run), "the overlays of step 3 ignore a run with a custom spec.managedBy",
			"add the value to the controller's --managed-by, or let these runs finish and stop setting the field")
	}
}

// reportDifferencesFromTekton reports valid input that Millrace handles differently from Tekton.
func (c *checker) reportDifferencesFromTekton(object *unstructured.Unstructured) findingSubject {
	c.report.Checked[object.GetKind()]++
	spec, _ := object.Object["spec"].(map[string]any)
	subject := findingSubject{nameOf(object), spec, c.blockerIn(object.GetNamespace())}
	if isCompleted(object) {
		subject = findingSubject{subject.name + " (completed)", spec, impact{warns: allSteps}}
	} else if isRun(object) && !c.isUnfinishedMillraceRun(object) && c.report.current != full {
		c.report.add(impact{warns: step2 | step3}, subject.name, "runs in flight start no new tasks during the switch, and their timeouts keep counting",
			"let urgent runs complete first; Millrace resumes the others")
	}
	// Walk the status too, because it holds the specs of remotely resolved Tasks and Pipelines.
	runspec.EachObject(object.Object, "", func(path string, fields map[string]any) {
		name := path[strings.LastIndex(path, ".")+1:]
		c.checkChangesOfTekton(subject, object, name, fields)
		switch name {
		case "taskRef", "pipelineRef", "ref":
			c.checkResolver(subject, fields)
		case "spec", "taskSpec":
			c.checkCommandLookups(subject, fields)
		case "sidecars":
			if !c.nativeSidecars {
				c.report.addFinding(Warning, subject.name, "a pod with an injected sidecar, or a running sidecar that has a command or script, "+
					"ends as Failed, even if its run succeeds", "exclude TaskRun pods from alerts on failed pods, or set enable-kubernetes-sidecar")
			}
		}
	})
	return subject
}

func (c *checker) checkResolver(subject findingSubject, ref map[string]any) {
	resolver, _ := ref["resolver"].(string)
	if resolver == "" || resolver == crds.ResolverCluster || slices.Contains(c.Resolvers, resolver) {
		return
	}
	if !resolution.IsRemote(resolver) {
		c.report.addFinding(Warning, subject.name, fmt.Sprintf("resolver %q is not built in", resolver),
			"keep its controller running; to silence this warning, pass --resolvers="+resolver+" to Millrace and preflight")
		return
	}
	params := map[string]string{}
	runspec.EachObject(ref["params"], "", func(_ string, param map[string]any) {
		name, _ := param["name"].(string)
		params[name], _ = param["value"].(string)
	})
	if resolver == "bundles" {
		c.checkBundle(subject, params)
	}
	url := cmp.Or(params["url"], c.gitResolverConfig[cmp.Or(params["configKey"], "default")+".default-url"], c.gitResolverConfig["default-url"])
	if resolver == "git" && params["repo"] == "" {
		c.checkCloneURL(subject, strings.TrimSpace(url))
	}
}

func (c *checker) checkCloneURL(subject findingSubject, url string) {
	if url == "" || httpOrVariableURL.MatchString(url) {
		return
	}
	// ParseSSH rejects an ssh:// URL whose port is still a variable.
	if _, ok := git.ParseSSH(url); ok || strings.HasPrefix(url, "ssh://") && strings.Contains(url, "$(") {
		c.report.addFinding(Warning, subject.name, "git over SSH needs a private key and known_hosts, and Millrace cannot read those in Tekton's resolver pod",
			"mount them into the controller and set HOME, or set the param gitToken to a Secret that has both")
		return
	}
	c.report.add(subject.failure, subject.name, "the built-in git resolver clones only over HTTP(S) and SSH",
		"use https://host/path, ssh://host/path or user@host:path, or keep Tekton's resolvers running and pass --resolvers=git to Millrace and preflight")
}

// httpOrVariableURL matches an HTTP(S) URL, or a URL that starts with a $(variable).
var httpOrVariableURL = regexp.MustCompile(`(?i)^(https?://|\$\()`)
