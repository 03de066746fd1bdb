package objects

import (
	"fmt"
	"math/rand/v2"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/crds"
)

// variations is the number of variants of each recorded run, including the original. They differ in labels, env and other fields.
const variations = 3

// vary returns variation n of a recorded run, with the same changes in every version. Variation 0 is unchanged.
func vary(r *recorded, n int) *recorded {
	v := &recorded{key: r.key, file: r.file}
	runRand := func() *rand.Rand { return rand.New(rand.NewPCG(uint64(n), uint64(len(r.key.Name)))) }
	for _, run := range r.runs {
		run = run.DeepCopy()
		if n > 0 {
			varyRun(run, runRand())
		}
		v.runs = append(v.runs, run)
	}
	for _, pod := range r.pods {
		pod = pod.DeepCopy()
		if n > 0 {
			varyPod(pod, runRand())
		}
		v.pods = append(v.pods, pod)
	}
	return v
}

// commonLabels returns labels that teams and tools typically add to runs.
func commonLabels() [][2]string {
	return [][2]string{
		{"backstage.io/kubernetes-id", "checkout-service"}, {"cost-centre", "cc-418273"},
		{"app.kubernetes.io/created-by", "event-listener"}, {"triggers.tekton.dev/eventlistener", "github-push"},
		{"triggers.tekton.dev/triggers-eventid", "5f0c2b7e-0f49-4b52-9a49-4a7c7b0be3d1"},
	}
}

// varyRun adds random labels and possibly a timeout. Given the same seed, varyPod adds the same labels.
func varyRun(run *unstructured.Unstructured, r *rand.Rand) {
	labels := run.GetLabels()
	if labels == nil {
		labels = map[string]string{}
	}
	for _, l := range randomLabels(r) {
		labels[l[0]] = l[1]
	}
	run.SetLabels(labels)
	if r.IntN(2) == 0 {
		where := []string{"spec", "timeout"}
		if run.GetKind() == crds.KindPipelineRun {
			where = []string{"spec", "timeouts", "pipeline"}
		}
		// SetNestedField fails only if spec is not an object, which cannot happen in a recorded run.
		_ = unstructured.SetNestedField(run.Object, fmt.Sprintf("%dm", 5+5*r.IntN(20)), where...)
	}
}

func varyPod(pod *corev1.Pod, r *rand.Rand) {
	for _, l := range randomLabels(r) {
		metav1.SetMetaDataLabel(&pod.ObjectMeta, l[0], l[1])
	}
	env := corev1.EnvVar{Name: "TRACE_ENDPOINT", Value: "http://otel-collector.observability.svc:4317"}
	more := r.IntN(3)
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		switch more {
		case 0:
			c.Env = append(c.Env, env)
		case 1:
			c.Env = c.Env[:len(c.Env)/2]
		}
	}
	if r.IntN(3) == 0 {
		pod.Spec.Tolerations = append(pod.Spec.Tolerations,
			corev1.Toleration{Key: "ci", Operator: corev1.TolerationOpEqual, Value: "spot", Effect: corev1.TaintEffectNoSchedule})
	}
}

func randomLabels(r *rand.Rand) [][2]string {
	all := commonLabels()
	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:r.IntN(len(all))]
}
