package preflight

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	strictjson "sigs.k8s.io/json"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/resolution"
)

// A subject is the object that is being checked.
type subject struct {
	name string
	// severity applies to problems that would fail a run. A completed run cannot fail any
	// more, but shows what its creator will submit again.
	severity Severity
}

func (c *checker) checkObjects(ctx context.Context) {
	d := c.admission.Defaults
	checkKind(ctx, c, "v1/tasks", d.Task, validation.Task)
	checkKind(ctx, c, "v1/pipelines", d.Pipeline, validation.Pipeline)
	checkKind(ctx, c, "v1/taskruns", d.TaskRun, validation.TaskRun)
	checkKind(ctx, c, "v1/pipelineruns", d.PipelineRun, validation.PipelineRun)
	checkKind(ctx, c, "v1beta1/stepactions", d.StepAction, validation.StepAction)
	list(ctx, c, "/apis/tekton.dev/v1alpha1/verificationpolicies", "", func(policy *crds.VerificationPolicy) {
		c.report.Checked[crds.KindVerificationPolicy]++
		if slices.ContainsFunc(policy.Spec.Authorities, func(a crds.Authority) bool { return a.Key != nil && a.Key.KMS != "" }) {
			c.report.add(Blocker, "VerificationPolicy "+policy.Namespace+"/"+policy.Name, "KMS keys are not supported", "export the public key to key.data or key.secretRef")
		}
	})
}

func checkKind[T any](ctx context.Context, c *checker, path string, setDefaults func(*T), validate func(*T, validation.Options) (field.ErrorList, []string)) {
	list(ctx, c, "/apis/tekton.dev/"+path, "", func(object *unstructured.Unstructured) {
		if by, _, _ := unstructured.NestedString(object.Object, "spec", "managedBy"); by != "" && by != "tekton.dev/pipeline" {
			return
		}
		s := c.checkUsage(object)
		delete(object.Object, "status")
		typed := new(T)
		var unknown []error
		raw, err := json.Marshal(object.Object)
		if err == nil {
			unknown, err = strictjson.UnmarshalStrict(raw, typed)
		}
		if err != nil {
			c.report.add(s.severity, s.name, "cannot be decoded: "+err.Error(), "correct the value")
			return
		}
		for _, err := range unknown {
			c.report.add(s.severity, s.name, err.Error()+" would be dropped", "remove the field")
		}
		setDefaults(typed)
		errs, _ := validate(typed, c.admission) // warnings are for input that fails on Tekton too
		for _, err := range errs {
			c.report.add(s.severity, s.name, err.Error(), "change the field as the message describes, or delete the object if it is unused")
		}
	})
}

// checkUsage reports valid input that Millrace handles differently.
func (c *checker) checkUsage(object *unstructured.Unstructured) subject {
	kind := object.GetKind()
	c.report.Checked[kind]++
	s := subject{kind + " " + object.GetNamespace() + "/" + object.GetName(), Blocker}
	if completed, _, _ := unstructured.NestedString(object.Object, "status", "completionTime"); completed != "" {
		s = subject{s.name + " (completed)", Warning}
	} else if kind == crds.KindTaskRun || kind == crds.KindPipelineRun {
		c.report.add(Warning, s.name, "runs in flight start no new tasks during the switch, and their timeouts keep counting", "let urgent runs complete first; Millrace resumes the others")
	}
	// The status of a run holds the definitions that were resolved remotely.
	walk("", object.Object, func(key string, fields map[string]any) {
		switch key {
		case "taskRef", "pipelineRef", "ref":
			c.checkResolver(s, fields)
		case "sidecars":
			if !c.nativeSidecars {
				c.report.add(Warning, s.name, "a pod with an injected sidecar, or a running sidecar that has a command or script, ends as Failed, even if its run succeeds", "exclude TaskRun pods from alerts on failed pods, or set enable-kubernetes-sidecar")
			}
		}
	})
	return s
}

// walk visits each JSON object with the name of the field that holds it or its list.
func walk(key string, value any, visit func(key string, fields map[string]any)) {
	switch v := value.(type) {
	case map[string]any:
		visit(key, v)
		for key, inner := range v {
			walk(key, inner, visit)
		}
	case []any:
		for _, item := range v {
			walk(key, item, visit)
		}
	}
}

func (c *checker) checkResolver(s subject, ref map[string]any) {
	resolver, _ := ref["resolver"].(string)
	if resolver == "" || resolver == resolution.ClusterResolver || slices.Contains(c.Resolvers, resolver) {
		return
	}
	if !resolution.IsRemote(resolver) {
		c.report.add(Warning, s.name, fmt.Sprintf("resolver %q is not built in", resolver), "keep its controller running; to silence this warning, pass --resolvers="+resolver+" to Millrace and preflight")
		return
	}
	params := map[string]string{}
	walk("", ref["params"], func(_ string, param map[string]any) {
		name, _ := param["name"].(string)
		params[name], _ = param["value"].(string)
	})
	url := cmp.Or(params["url"], c.gitConfig[cmp.Or(params["configKey"], "default")+".default-url"], c.gitConfig["default-url"])
	if resolver == "git" && params["repo"] == "" && url != "" && !mayBeHTTP.MatchString(url) {
		c.report.add(s.severity, s.name, "the built-in git resolver clones only over HTTP(S)", "use an HTTPS URL, or keep Tekton's resolvers running and pass --resolvers=git to Millrace and preflight")
	}
}

// mayBeHTTP also matches a URL that starts with a variable.
var mayBeHTTP = regexp.MustCompile(`(?i)^\s*(https?://|\$\()`)
