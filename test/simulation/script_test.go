package simulation

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// A script plays the controller, the kubelet and the user against the model API server, so that a test can see what one invariant reports.
// Its commands are separated by semicolons, and the methods below describe them. In a command, "p" names the PipelineRun, and any other
// name, such as "a", names the TaskRun blue/p-a or its first pod.
//
// The leader sends the controller's requests. A prefix changes that for one command:
//
//	successor:   the leader's next process sends it
//	standby:     another replica sends it
//	unanswered:  its response is lost
//	slow:        it was sent an hour ago
type script struct {
	*testing.T
	*monitor

	server     *apiserver.Server
	violations []string
	prefix     string            // the prefix of the current command, such as "slow:"
	pipeline   *apiserver.Object // the PipelineRun that owns new children
	backup     apiserver.Backup
}

const leader = "millrace-0.1"

// play runs a script in virtual time, as if fault injection had already ended. It checks only the invariant named id.
// The violations are collected in s.violations.
func play(t *testing.T, id, commands string) (s *script) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s = &script{T: t, monitor: &monitor{Facts: newFacts(Plan{}, Config{RenewDeadline: 30 * time.Second, RetryPeriod: 7 * time.Second})}}
		s.faultsEnd = s.start.Add(-time.Hour)
		s.server = apiserver.New(apiserver.Config{OnExchange: s.exchanged})
		invariants := slices.Concat(Invariants(), ShardedInvariants())
		invariants[slices.IndexFunc(invariants, func(i Invariant) bool { return i.ID == id })].check(
			checker{s.monitor, func(message string) { s.violations = append(s.violations, message) }})
		s.lease(leaseName, "")
		for command := range strings.SplitSeq(commands, ";") {
			time.Sleep(time.Millisecond)
			s.run(strings.Fields(command))
		}
		s.finish()
	})
	return s
}

func (s *script) run(words []string) {
	if s.prefix = ""; len(words) > 0 && strings.HasSuffix(words[0], ":") {
		s.prefix, words = words[0], words[1:]
	}
	if len(words) == 0 {
		return
	}
	verb, args := words[0], append(slices.Clone(words[1:]), "", "") // pad, so that omitted arguments read as ""
	for _, commands := range []func(subject, arg string, rest []string) map[string]func(){
		s.userCommands, s.runCommands, s.podCommands, s.processCommands, s.cleanupCommands,
	} {
		if do := commands(args[0], args[1], words[min(2, len(words)):])[verb]; do != nil {
			do()
			return
		}
	}
	s.Fatalf("the script has the unknown command %q", verb)
}

func (s *script) userCommands(name, arg string, _ []string) map[string]func() {
	user := s.server.Actor("user")
	create := func(name string, m manifest) *apiserver.Object {
		return s.must(user.Create(m.resource(), m.object("blue", name)))
	}
	edit := func(patch string) { s.must(user.Patch(resourceOf(name), "", runKey(name), patch)) }
	return map[string]func(){
		"taskrun": func() { // creates a TaskRun with one retry and one volumeClaimTemplate; arg, if set, names its concurrency group
			m := lasting(time.Second).withWorkspace(crds.WorkspaceBinding{VolumeClaimTemplate: minimalPVC()}).with(crds.AnnotationConcurrencyGroup, arg)
			m.task.Retries = 1
			create(runKey(name).Name, m)
		},
		"pipeline": func() { s.pipeline = create("p", pipelines()[name]) },
		"rerun": func() {
			s.pipeline = create("again", manifest{pipeline: &apiserver.As[crds.PipelineRun](s.pipeline).Spec}.rerunOf(name))
		},
		"delete":          func() { s.must(user.Delete("taskruns", runKey(name), metav1.DeleteOptions{})) },
		"timeout":         func() { edit(`{"spec":{"timeout":"` + arg + `"}}`) },
		"finally-timeout": func() { edit(`{"spec":{"timeouts":{"finally":"` + arg + `"}}}`) },
		"late-value": func() { // passes a$$b to the step, as an argument and as the variable LATE
			edit(`{"spec":{"params":[{"name":"p","value":"a$$b"}],` +
				`"taskSpec":{"steps":[{"name":"only","args":["$(params.p)"],"env":[{"name":"LATE","value":"$(params.p)"}]}]}}}`)
		},
		"edit-often": func() { // edits the run 40 times; after each edit, the controller GETs a missing Task arg times
			for i := range 40 {
				edit(fmt.Sprintf(`{"metadata":{"annotations":{"edit":"%d"}}}`, i))
				for range number(arg) {
					s.request("get", "tasks", runKey(name), 404, "")
				}
			}
		},
		"lose-pod": func() { s.must(user.Delete("pods", podKey(name), metav1.DeleteOptions{})) },
		"lose-pvc": func() { s.must(user.Delete("persistentvolumeclaims", keyOf("blue", name), metav1.DeleteOptions{})) },
	}
}

// pipelines returns the PipelineRuns that the command "pipeline" can create.
func pipelines() map[string]manifest {
	sequence := pipelineRun(pipelineTask("a"), pipelineTask("b").after("a")).expecting(Expect{Reason: succeeded, Runs: once("a", "b"), Results: "r=1"})
	controlled := func(c ExpectedControls, beforeB ...string) manifest {
		return pipelineRun(
			pipelineTask("a"), pipelineTask("b").after(beforeB...), pipelineTask("ignored").ignoringFailure(),
			matrixOf("0", "1"), pipelineTask(gatherTask).after(matrixTask),
		).withFinally(pipelineTask(reportTask).withParam("$(tasks.status) $(tasks."+matrixTask+".status)")).withResult("all", matrixResults).
			expecting(Expect{Runs: map[string]int{"a": 1, matrixTask: 2}, Controls: &c})
	}
	return map[string]manifest{
		"a-then-b":    sequence,
		"prestarting": sequence.annotated(prestarting()),
		"failing":     sequence.expecting(Expect{Reason: "Failed", Runs: once("a", "b", "c")}),

		"plain":             controlled(ExpectedControls{}),
		"fail-fast":         controlled(ExpectedControls{FailFast: true}),
		"invalid-b":         controlled(ExpectedControls{FailFast: true, Invalid: "b"}, "a"),
		"limit-1":           controlled(ExpectedControls{MaxParallel: 1}),
		"limit-2":           controlled(ExpectedControls{MaxParallel: 2}),
		"matrix-limit-1":    controlled(ExpectedControls{MatrixMaxParallel: 1}),
		"retry-on-75":       controlled(ExpectedControls{Retry: RetryPolicy{On: []string{"75"}}}),
		"retry-on-eviction": controlled(ExpectedControls{Retry: RetryPolicy{On: []string{"PodEvicted"}}}),
		"backoff-10s":       controlled(ExpectedControls{Retry: RetryPolicy{Backoff: 10 * time.Second}}),
	}
}

// runCommands returns the script commands that simulate the controller's writes to runs. statusOf parses their status arguments.
func (s *script) runCommands(name, arg string, words []string) map[string]func() {
	now := text(metav1.Now())
	failure := func() map[string]any { return statusOf(append([]string{"is=" + failed}, words...)) }
	return map[string]func(){
		"create": func() { s.must(s.controller().Create("taskruns", s.child(name, words))) }, // the remaining arguments become the value of the child's param
		"reject": func() { // tries to create the child, but a quota rejects it
			s.server.SetQuota("blue", "taskruns", 0)
			_, _ = s.controller().Create("taskruns", s.child(name, words))
			s.server.SetQuota("blue", "taskruns", ampleQuota)
		},
		"cancel": func() { // cancels the TaskRun, with the status message: task "<arg>" failed
			s.must(s.controller().Patch("taskruns", "", runKey(name), `{"spec":{"status":"TaskRunCancelled","statusMessage":"task \"`+arg+`\" failed"}}`))
		},
		"label": func() {
			s.must(s.controller().Patch("taskruns", "", runKey(name), `{"metadata":{"labels":{"`+arg+`":"1"}}}`))
		},
		"set": func() { s.setStatus(name, statusOf(words)) },
		"unguarded": func() {
			s.must(s.controller().Patch(resourceOf(name), "status", runKey(name), `{"status":`+text(statusOf(words))+`}`))
		},
		"start": func() {
			s.must(s.controller().Patch("taskruns", "status", runKey(name), `{"status":{"startTime":`+now+`}}`))
		},
		"succeed": func() { s.setStatus(name, statusOf([]string{"start=0", "end=9", "is=Succeeded"})) },
		"fail":    func() { s.setStatus(name, failure()) },
		"retry": func() { // moves a failed attempt to retriesStatus
			var all []any
			for _, earlier := range apiserver.As[crds.TaskRun](s.object(name)).Status.RetriesStatus {
				all = append(all, earlier)
			}
			cleared := map[string]any{"retriesStatus": append(all, failure()), "startTime": nil, "steps": nil, "annotations": nil}
			s.setStatus(name, merged(statusOf([]string{"is=ToBeRetried"}), cleared))
		},
		"hold": func() { // starts a backoff, during which the status keeps showing the failed attempt
			held := map[string]string{annotationFailedAttempt: `{"type":"Succeeded","status":"False","reason":"StepFailed","lastTransitionTime":` + now + `}`}
			s.setStatus(name, merged(statusOf([]string{"is=ToBeRetried", "exit=1"}), map[string]any{"annotations": held}))
		},
	}
}

// podCommands returns the commands for the controller's writes of pods and PVCs, and for the kubelet's actions.
func (s *script) podCommands(name, arg string, words []string) map[string]func() {
	createPod := func(pod *corev1.Pod) { s.must(s.controller().Create("pods", pod)) }
	discard := func(version *string) {
		preconditions := &metav1.Preconditions{UID: new(s.pod(name).GetUID()), ResourceVersion: version}
		s.must(s.controller().Delete("pods", podKey(name), metav1.DeleteOptions{GracePeriodSeconds: new(int64), Preconditions: preconditions}))
	}
	step := func(argument, late string) {
		start := kubelet.StepStart{Pod: podKey(name), UID: s.pod(name).GetUID(), Container: "step-only", Words: []string{"sim", argument}}
		start.Env = map[string]string{"LATE": late}
		s.seeStep(start)
	}
	return map[string]func(){
		"pod": func() { createPod(podFor(podOf(s.object(name)).Name+arg, s.object(name))) }, // creates the current attempt's pod, with arg appended to its name
		"pod-with-pvc": func() {
			pod := podFor(podKey(name).Name, s.object(name))
			source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: arg}}
			pod.Spec.Volumes = []corev1.Volume{{VolumeSource: source}}
			createPod(pod)
		},
		"pvc": func() {
			s.must(s.controller().Create("persistentvolumeclaims", &corev1.PersistentVolumeClaim{ObjectMeta: ownedBy(s.object(name), arg)}))
		},
		"prestart": func() {
			pod := podFor(podKey(name).Name, s.pipeline)
			pod.Labels = map[string]string{crds.LabelWaiting: "true"}
			createPod(pod)
		},
		"adopt": func() { // sets a deadline of one hour
			s.must(apiserver.Change(s.controller(), "pods", "", podKey(name), func(pod *corev1.Pod) {
				pod.Labels, pod.OwnerReferences, pod.Spec.ActiveDeadlineSeconds = nil, ownedBy(s.object(name), "").OwnerReferences, new(int64(3600))
			}))
		},
		"reject-pod":     func() { s.request("create", "pods", podKey(name), 403, messages[arg]) },
		"stop-pod":       func() { s.must(s.controller().Patch("pods", "", podKey(name), `{"spec":{"activeDeadlineSeconds":1}}`)) },
		"delete-pod":     func() { s.must(s.controller().Delete("pods", podKey(name), metav1.DeleteOptions{})) },
		"discard":        func() { discard(new(s.pod(name).GetResourceVersion())) },
		"discard-by-uid": func() { discard(nil) },
		"bind": func() {
			s.must(s.server.Actor("kubelet").Patch("pods", "", podKey(name), `{"spec":{"nodeName":"node-1"}}`))
		},
		"report": func() { // sets the pod's phase to arg; an optional further argument sets the step's state (see stepState)
			status := map[string]any{"phase": arg}
			if len(words) > 1 {
				status["containerStatuses"] = []any{map[string]any{"name": "step-only", "state": stepState(words[1])}}
			}
			s.must(s.server.Actor("kubelet").Patch("pods", "status", podKey(name), `{"status":`+text(status)+`}`))
		},
		"step": func() { step(arg, strings.Join(words[min(1, len(words)):], "")) }, // starts the step and passes arg to it; further words go into $LATE
		"run": func() { // creates the child if it is missing, and starts its step with the child's param
			if s.object(name) == nil {
				s.must(s.controller().Create("taskruns", s.child(name, nil)))
			}
			createPod(podFor(podKey(name).Name, s.object(name)))
			step(apiserver.As[crds.TaskRun](s.object(name)).Spec.Params[0].Value.StringVal, "")
		},
	}
}

// processCommands returns the commands for a controller process's reads, watch events and lifecycle.
func (s *script) processCommands(subject, arg string, words []string) map[string]func() {
	d, _ := time.ParseDuration(subject)
	show := func(resource string, o *apiserver.Object) {
		s.seeEvent(apiserver.Event{Watch: apiserver.Request{Actor: s.actor(), Resource: resource}, Object: o})
	}
	return map[string]func(){
		"wait":           func() { time.Sleep(d) },
		"idle":           func() { s.quietStart = time.Now() },
		"clock":          func() { s.server.SetClock(d) },
		"show":           func() { show(resourceOf(subject), s.object(subject)) }, // delivers a watch event
		"list-pipelines": func() { s.request("list", "pipelineruns", keyOf("", ""), 200, "") },
		"rejected": func() { // fakes requests that get a 503, spread over 29 s; "rejected get 5" fakes five get requests
			for range number(arg) {
				s.request(subject, "taskruns", runKey("a"), 503, "")
				time.Sleep(29 * time.Second / time.Duration(number(arg)))
			}
		},
		"outage": func() { // fakes an outage of 20 s; in "outage 3 5", the controller tries five times to read each of three runs
			o := outage{period{s.start, s.start.Add(20 * time.Second)}, number(subject) * number(arg), map[string]int{}}
			for run := range number(subject) {
				o.reads[fmt.Sprint(run)] = number(arg)
			}
			s.outages = []outage{o}
		},
		// "over-quota" fakes a create request that a ResourceQuota rejects.
		"over-quota": func() { s.request("create", subject, runKey("b"), 403, "") },
		"grant":      func() { s.config.Grants = []Grant{{Verb: "create", Resource: subject}} },
		"lease":      func() { s.lease(leaseName, "") },
		// "assign" acquires a shard Lease. Only "assign blue" puts the namespace blue in that shard. "release" gives up the range.
		"assign":  func() { s.lease("millrace-shard-0", shardRange(subject == "blue")) },
		"release": func() { s.lease("millrace-shard-0", "") },
		"silence": func() { s.silentWatches = []silentWatch{{period: period{s.start, s.start.Add(d)}}} },
		"exit":    func() { s.exits = []exit{{actor: s.actor(), at: time.Now()}} },
		"stop":    func() { s.exits = []exit{{actor: s.actor(), terminated: time.Now().Add(-d), at: time.Now()}} }, // d is the time from SIGTERM to exit
		"leak":    func() { s.leaks = "goroutine 7 [select]" },
		"log":     func() { _, _ = s.logs.Write([]byte("the token is " + messages[subject])) },
		"exist":   func() { s.objectCounts[arg] = number(subject) },
		"scrape":  func() { s.Metrics = map[string]string{"millrace-0": metricsOf(append(words, subject))} },
		"sample": func() {
			s.samples = []sample{{metrics(metricsOf(append(words, subject))), "millrace-0", time.Now(), map[string]int{}}}
		},
		// "damage-pod" records that a pod lost its owner reference. arg is the index in s.TaskRuns of the TaskRun that owned the pod.
		"damage-pod": func() { s.disturbNext(runKey(subject), s.TaskRuns[number(arg)].UID, "pod loses its owner") },
	}
}

// cleanupCommands returns the script commands for cleanup and backups. In the namespace "overruled", the controller must ignore the cleanup ConfigMap.
func (s *script) cleanupCommands(_, _ string, _ []string) map[string]func() {
	user := s.server.Actor("user")
	return map[string]func(){
		"ignored-policy": func() {
			s.must(user.Create("configmaps", &corev1.ConfigMap{ObjectMeta: named(overruled, namespacePolicy)}))
		},
		"prune": func() { // creates a TaskRun, which the controller then deletes
			run := s.must(user.Create("taskruns", lasting(time.Second).object(overruled, "run")))
			s.must(s.controller().Delete("taskruns", run.Key(), metav1.DeleteOptions{}))
		},
		"back-up": func() { s.backup = s.server.Backup() },
		"restore": func() { s.seeRestore(s.backup) },
	}
}

// messages holds the texts that a script can refer to by name.
var messages = map[string]string{
	"quota": quotaExceeded().Error(), "limit-range": limitRange().Error(), "denied": webhookDenied().Error(), "unavailable": webhookUnavailable().Error(),
	"vague": "forbidden", "secret": canary,
}

// statusOf turns words of the form key=value into a status patch. A time, as in start=5, is in seconds after 2026-01-01T00:00:00Z.
func statusOf(words []string) map[string]any {
	status, condition, spec := map[string]any{}, map[string]any{"type": "Succeeded"}, map[string]any{}
	for _, word := range words {
		key, value, _ := strings.Cut(word, "=")
		at := fmt.Sprintf("2026-01-01T00:00:%02dZ", number(value))
		list := func(prefix string) (all []map[string]string) {
			for name := range strings.SplitSeq(value, ",") {
				all = append(all, map[string]string{"name": prefix + name})
			}
			return all
		}
		switch key {
		case "is": // the reason of the Succeeded condition, which implies its status
			status["conditions"], condition["reason"], condition["status"] = []any{condition}, value, "False"
			if value == succeeded {
				condition["status"] = "True"
			} else if slices.Contains([]string{"Running", "ToBeRetried", crds.ReasonQueued, "ResolvingTaskRef"}, value) {
				condition["status"] = "Unknown"
			}
		case "since":
			condition["lastTransitionTime"] = at
		case "blames":
			condition["message"] = fmt.Sprintf("task %q failed", value)
		case "quotes":
			condition["message"] = "failed to create a pod: " + messages[value]
		case "start":
			status["startTime"] = at
		case "end":
			status["completionTime"] = at
		case "pod":
			status["podName"] = "p-" + value
		case "waiting", "running", "exit":
			status["steps"] = []any{merged(stepState(word), map[string]any{"container": "step-only"})}
		case "image":
			status["taskSpec"] = map[string]any{"steps": []any{map[string]any{"image": value}}}
		case "no-retries":
			status["retriesStatus"] = nil
		case "result":
			status["results"] = []any{map[string]any{"name": value, "value": "1"}}
		case "children":
			status["childReferences"] = list("p-")
		case "skipped":
			status["skippedTasks"] = list("")
		case "tasks", "finally":
			status["pipelineSpec"], spec[key] = spec, list("")
		case "ignoring-first":
			spec["tasks"].([]map[string]string)[0]["onError"] = "continue"
		default:
			panic("the script has the unknown status word " + word)
		}
	}
	return status
}

// stepState returns the container state for one of the words "waiting", "running" or "exit=CODE".
func stepState(word string) map[string]any {
	const started = "2026-01-01T00:00:00Z"
	if code, ok := strings.CutPrefix(word, "exit="); ok {
		return map[string]any{"terminated": map[string]any{"exitCode": number(code), "startedAt": started}}
	}
	return map[string]any{word: map[string]any{"waiting": struct{}{}, "running": map[string]any{"startedAt": started}}[word]}
}

// metricsOf turns words of the form name=value into the output of /metrics.
func metricsOf(words []string) string {
	series := map[string]string{
		"cached-pods":    `informer_store_objects{resource="pods",tier="plain"}`,
		"version":        `informer_store_resource_version{resource="pods"}`,
		"first-lists":    `informer_relists_total{cause="start",resource="pods"}`,
		"queue":          `workqueue_depth{name="taskrun"}`,
		"pipeline-queue": `workqueue_depth{name="pipelinerun"}`,
		"leading":        `leader_election_master_status{name="` + leaseName + `"}`,
		"reconciles":     `controller_runtime_reconcile_total{controller="taskrun",result="success"}`,
	}
	lines := make([]string, len(words))
	for i, word := range words {
		name, value, _ := strings.Cut(word, "=")
		lines[i] = series[name] + " " + value + "\n"
	}
	return strings.Join(lines, "")
}

func shardRange(withBlue bool) string {
	const first, second = "0x0000000000000000-0x8000000000000000", "0x8000000000000000-0x10000000000000000"
	if (&assignment{text: first}).holds("blue") == withBlue {
		return first
	}
	return second
}

func (s *script) actor() string {
	if actor, ok := map[string]string{"successor:": "millrace-0.2", "standby:": "millrace-1.1"}[s.prefix]; ok {
		return actor
	}
	return leader
}

func (s *script) controller() apiserver.Actor { return s.server.Actor(s.actor()) }

func (s *script) exchanged(e apiserver.Exchange) {
	if e.Lost = s.prefix == "unanswered:"; s.prefix == "slow:" {
		e.Sent = e.Sent.Add(-time.Hour)
	}
	s.see(e)
}

// request records a fake request from the controller. The request never reaches the API server, so it changes nothing.
func (s *script) request(verb, resource string, key types.NamespacedName, code int, message string) {
	r := apiserver.Request{Actor: s.actor(), Verb: verb, Resource: resource, Key: key}
	s.see(apiserver.Exchange{Request: r, Sent: time.Now(), At: time.Now(), Code: code, Message: message})
}

// lease acquires or renews a Lease. The argument namespaces is a shard's namespace range, or "" for the leader Lease.
func (s *script) lease(name, namespaces string) {
	change := func(l *coordinationv1.Lease) {
		l.Annotations = map[string]string{"millrace/claim": namespaces}
		l.Spec.HolderIdentity, l.Spec.RenewTime = new(replicaOf(s.actor())), new(metav1.NowMicro())
	}
	if _, err := apiserver.Change(s.controller(), "leases", "", keyOf(namespace, name), change); err != nil {
		lease := &coordinationv1.Lease{ObjectMeta: named(namespace, name)}
		change(lease)
		s.must(s.controller().Create("leases", lease))
	}
}

// setStatus patches a run's status with a resourceVersion precondition.
func (s *script) setStatus(name string, status map[string]any) {
	patch := fmt.Sprintf(`{"metadata":{"resourceVersion":%q},"status":%s}`, s.object(name).GetResourceVersion(), text(status))
	s.must(s.controller().Patch(resourceOf(name), "status", runKey(name), patch))
}

// child builds a child TaskRun of the PipelineRun. The argument name is normally the pipeline task's name. The name "b-again" means a second
// TaskRun of task b, and "t-matrix-0" means combination 0 of the matrix task.
func (s *script) child(name string, values []string) *crds.TaskRun {
	task, spec := strings.TrimSuffix(name, "-again"), *taskRun(stepOf("only")).task
	spec.Retries, spec.Params = 2, params("p", strings.Join(values, " "))
	if word, ok := strings.CutPrefix(task, matrixTask+"-"); ok {
		task, spec.Params = matrixTask, params("word", word)
	} else if task == gatherTask {
		spec.Params[0].Value = crds.NewArray(values...)
	}
	child := &crds.TaskRun{ObjectMeta: ownedBy(s.pipeline, runKey(name).Name), Spec: spec}
	child.Labels = map[string]string{"tekton.dev/pipelineTask": task}
	return child
}

func podFor(name string, owner *apiserver.Object) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: ownedBy(owner, name), Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-only"}}}}
}

func ownedBy(owner *apiserver.Object, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "blue", Name: name, OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(owner, owner.GroupVersionKind())}}
}

func resourceOf(name string) string {
	if name == "p" {
		return "pipelineruns"
	}
	return "taskruns"
}

func runKey(name string) types.NamespacedName {
	if name == "p" {
		return keyOf("blue", name)
	}
	return keyOf("blue", "p-"+name)
}

func podKey(name string) types.NamespacedName { return keyOf("blue", podName(runKey(name).Name, 0)) }

func (s *script) object(name string) *apiserver.Object {
	o, _ := s.server.Object(resourceOf(name), runKey(name))
	return o
}

func (s *script) pod(name string) *apiserver.Object {
	o, _ := s.server.Object("pods", podKey(name))
	return o
}

func (s *script) must(o *apiserver.Object, err error) *apiserver.Object {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
	return o
}

func number(word string) int {
	n, _ := strconv.Atoi(word)
	return n
}
