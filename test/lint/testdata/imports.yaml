# Each entry names a package of this module, and the packages that it and its tests may import.

# The informer pipeline.
fifo: [wire]
handler: [indexer, predicate, wire, workqueue]
indexer: [fifo, wire]
predicate: [indexer, wire]
reconcile: [internal/hook, internal/pure, workqueue]
reflector: [internal/hook, wire]
shard: [fifo, reflector, wire]
transform: [wire]
wire: [internal/deepcopy, internal/fastjson, wire/internal/compress, wire/internal/facet, wire/internal/fieldpath, wire/internal/input,
  wire/internal/jsonscan, wire/internal/metadata, wire/internal/protoscan, wire/internal/redecode]
wire/internal/compress: []
wire/internal/facet: [wire/internal/input]
wire/internal/fieldpath: []
wire/internal/input: []
wire/internal/jsonscan: [wire/internal/facet, wire/internal/fieldpath, wire/internal/input, wire/internal/metadata]
wire/internal/metadata: [wire/internal/facet, wire/internal/input]
wire/internal/protoscan: [wire/internal/facet, wire/internal/fieldpath, wire/internal/input, wire/internal/metadata]
wire/internal/redecode: [internal/fastjson, wire/internal/jsonscan, wire/internal/protoscan]
workqueue: [internal/hook]

# API types, admission and the entrypoint.
crds: [crds/fields, internal/fastjson]
crds/conversion: [crds]
crds/defaulting: [crds]
crds/expression: [internal/testing/cputime]
crds/fields: []
crds/graph: [crds, crds/reference, internal/jsontree]
crds/reference: [crds, internal/testing/cputime]
crds/validation: [crds, crds/defaulting, crds/expression, crds/fields, crds/graph, crds/reference, internal/testing/cputime]
entrypoint: []
entrypoint/cel: [crds/expression]
entrypoint/local: [internal/archive]
entrypoint/transfer: [internal/layers, internal/registry/logins, internal/registry/plainhttp]
internal/archive: []
internal/layers: [internal/registry/plainhttp]
internal/registry/logins: []
internal/registry/plainhttp: []
webhook: [crds, crds/conversion, crds/defaulting, crds/fields, crds/validation, internal/fastjson, reconcile/variables, webhook/certificate]
webhook/certificate: [crds]

# The reconcilers. walls_test.go has further rules for them.
reconcile/call: [crds, internal/fastjson, internal/pure, reconcile]
reconcile/concurrency: [crds, crds/validation, fifo, indexer, reconcile, reconcile/call, reconcile/variables, wire]
reconcile/controls: [crds]
reconcile/coschedule: [crds, crds/defaulting, fifo, indexer, reconcile/call, wire]
reconcile/frozen: [crds]
reconcile/internal/beside: [crds, crds/validation]
reconcile/internal/describe: [crds]
reconcile/internal/shell: [crds, reconcile, reconcile/call, reconcile/internal/beside]
reconcile/internal/workspacefiles: [crds]
reconcile/pipelinerun: [crds, crds/defaulting, crds/validation, fifo, indexer, internal/pure, internal/testing/fakeapi, internal/testing/verdicts,
  reconcile, reconcile/call, reconcile/concurrency, reconcile/controls, reconcile/coschedule, reconcile/internal/beside, reconcile/internal/shell,
  reconcile/internal/workspacefiles, reconcile/pipelinerun/internal/check, reconcile/pipelinerun/internal/children,
  reconcile/pipelinerun/internal/dag, reconcile/pipelinerun/internal/expand, reconcile/pipelinerun/internal/failure,
  reconcile/pipelinerun/internal/planner, reconcile/pipelinerun/internal/runinfo, reconcile/prestart, reconcile/rerun, reconcile/resolution,
  reconcile/variables, wire]
reconcile/pipelinerun/internal/check: [crds, crds/defaulting, crds/graph, crds/reference, crds/validation, internal/pure,
  reconcile/pipelinerun/internal/expand, reconcile/pipelinerun/internal/failure, reconcile/pipelinerun/internal/matrix,
  reconcile/pipelinerun/internal/runinfo, reconcile/pipelinerun/internal/scope, reconcile/resolution, reconcile/variables]
reconcile/pipelinerun/internal/children: [crds, crds/defaulting, crds/graph, crds/reference, reconcile/controls,
  reconcile/pipelinerun/internal/expand, reconcile/pipelinerun/internal/matrix, reconcile/pipelinerun/internal/runinfo,
  reconcile/pipelinerun/internal/scope, reconcile/resolution, reconcile/variables]
reconcile/pipelinerun/internal/dag: [crds, crds/expression, crds/graph, crds/reference, reconcile/controls, reconcile/internal/workspacefiles,
  reconcile/pipelinerun/internal/expand, reconcile/pipelinerun/internal/failure, reconcile/pipelinerun/internal/matrix,
  reconcile/pipelinerun/internal/runinfo, reconcile/pipelinerun/internal/scope, reconcile/rerun, reconcile/variables]
reconcile/pipelinerun/internal/expand: [crds, crds/reference, reconcile/variables]
reconcile/pipelinerun/internal/failure: [crds]
reconcile/pipelinerun/internal/matrix: [crds, reconcile/pipelinerun/internal/expand, reconcile/pipelinerun/internal/failure, reconcile/variables]
reconcile/pipelinerun/internal/planner: [crds, crds/defaulting, internal/pure, reconcile/controls, reconcile/frozen, reconcile/internal/beside,
  reconcile/internal/describe, reconcile/pipelinerun/internal/check, reconcile/pipelinerun/internal/children, reconcile/pipelinerun/internal/dag,
  reconcile/pipelinerun/internal/expand, reconcile/pipelinerun/internal/failure, reconcile/pipelinerun/internal/runinfo,
  reconcile/pipelinerun/internal/runstatus, reconcile/pipelinerun/internal/scope, reconcile/rerun, reconcile/resolution, reconcile/variables]
reconcile/pipelinerun/internal/runinfo: [crds, internal/pure, reconcile/frozen, reconcile/pipelinerun/internal/expand, reconcile/rerun,
  reconcile/resolution, reconcile/variables]
reconcile/pipelinerun/internal/runstatus: [crds, crds/reference, internal/pure, reconcile/internal/describe, reconcile/pipelinerun/internal/dag,
  reconcile/pipelinerun/internal/expand, reconcile/pipelinerun/internal/failure, reconcile/pipelinerun/internal/runinfo, reconcile/rerun,
  reconcile/variables]
reconcile/pipelinerun/internal/scope: [crds, crds/graph, crds/reference, reconcile/pipelinerun/internal/expand,
  reconcile/pipelinerun/internal/failure, reconcile/pipelinerun/internal/matrix, reconcile/pipelinerun/internal/runinfo, reconcile/variables]
reconcile/prestart: [crds, fifo, handler, indexer, internal/pure, reconcile, reconcile/call, reconcile/coschedule, wire, workqueue]
reconcile/rerun: [crds, crds/defaulting, crds/graph, crds/reference, internal/pure, reconcile/internal/workspacefiles, reconcile/variables]
reconcile/resolution: [crds, crds/conversion, crds/defaulting, crds/fields, crds/validation, internal/yamlread, reconcile/variables]
reconcile/retrywait: [crds, internal/pure]
reconcile/taskrun: [crds, crds/defaulting, crds/validation, internal/egress, internal/registry, internal/testing/fakeapi, internal/testing/verdicts,
  reconcile, reconcile/call, reconcile/concurrency, reconcile/coschedule, reconcile/internal/beside, reconcile/internal/shell, reconcile/resolution,
  reconcile/taskrun/internal/layout, reconcile/taskrun/internal/plan, reconcile/taskrun/internal/pod, reconcile/taskrun/internal/status,
  reconcile/taskrun/internal/taskspec, reconcile/taskrun/internal/workspace, reconcile/variables]
reconcile/taskrun/internal/failure: [crds]
reconcile/taskrun/internal/layout: [crds, internal/pure]
reconcile/taskrun/internal/plan: [crds, internal/pure, reconcile, reconcile/controls, reconcile/frozen, reconcile/internal/beside, reconcile/internal/describe,
  reconcile/internal/workspacefiles, reconcile/resolution, reconcile/retrywait, reconcile/taskrun/internal/failure, reconcile/taskrun/internal/layout,
  reconcile/taskrun/internal/pod, reconcile/taskrun/internal/status, reconcile/taskrun/internal/taskspec, reconcile/taskrun/internal/workspace,
  reconcile/variables]
reconcile/taskrun/internal/pod: [crds, crds/defaulting, crds/reference, crds/validation, internal/registry/plainhttp, internal/testing/cputime,
  reconcile/internal/workspacefiles, reconcile/resolution, reconcile/taskrun/internal/failure, reconcile/taskrun/internal/layout,
  reconcile/taskrun/internal/taskspec, reconcile/taskrun/internal/workspace, reconcile/variables]
reconcile/taskrun/internal/status: [crds, internal/pure, reconcile/controls, reconcile/internal/describe, reconcile/taskrun/internal/failure,
  reconcile/taskrun/internal/layout, reconcile/taskrun/internal/taskspec]
reconcile/taskrun/internal/taskspec: [crds, crds/defaulting, crds/expression, crds/reference, crds/validation, internal/pure,
  internal/testing/cputime, reconcile/resolution, reconcile/taskrun/internal/failure, reconcile/taskrun/internal/layout,
  reconcile/taskrun/internal/workspace, reconcile/variables]
reconcile/taskrun/internal/workspace: [crds, crds/validation, reconcile/internal/workspacefiles, reconcile/taskrun/internal/failure,
  reconcile/taskrun/internal/layout, reconcile/variables]
reconcile/variables: [crds, crds/defaulting, crds/expression, crds/reference, internal/jsontree, internal/testing/cputime]

# Test support.
internal/testing/audit: []
internal/testing/benchreport: []
internal/testing/cgroup: []
internal/testing/cputime: []
internal/testing/fakeapi: [crds, reconcile/call]
internal/testing/faultproxy: [internal/testing/simulation, internal/testing/simulation/apiserver]
internal/testing/modelcluster: [internal/testing/simulation/apiserver, internal/testing/simulation/kubelet, internal/testing/simulation/schedule]
internal/testing/race: []
internal/testing/released: []
internal/testing/remotes: []
internal/testing/simulation: [crds, internal/testing/simulation/apiserver, internal/testing/simulation/kubelet, internal/testing/simulation/schedule]
internal/testing/simulation/apiserver: [crds, wire]
internal/testing/simulation/conformance: [internal/testing/simulation/apiserver]
internal/testing/simulation/kubelet: [internal/testing/simulation/apiserver, internal/testing/simulation/schedule]
internal/testing/simulation/mutation: [internal/testing/simulation, internal/testing/simulation/schedule]
internal/testing/simulation/schedule: []
internal/testing/stagetest: [crds, fifo, handler, indexer, internal/inspect, internal/testing/simulation/apiserver, predicate, reconcile, reflector,
  transform, wire, workqueue]
internal/testing/tracetest: []
internal/testing/verdicts: []

# The process around the stages. Package main may import everything.
internal/cli: [crds, fifo, handler, indexer, internal/cli/complete, internal/cli/describe, internal/cli/lint, internal/cli/logs, internal/cli/man,
  internal/cli/local,
  internal/cli/preflight, internal/cli/rerun, internal/cli/run, internal/cli/terminal, internal/cli/why, internal/config, internal/config/option,
  internal/inspect, internal/leader, internal/manager, internal/runs, internal/runs/prune, internal/settings, internal/testing/released,
  internal/testing/simulation/apiserver, reconcile, reflector, wire, workqueue]
internal/cli/complete: [crds]
internal/cli/describe: [crds, crds/graph, crds/reference, internal/cli/logs, internal/cli/terminal, internal/pure, reconcile/rerun, reconcile/retrywait]
internal/cli/lint: [crds, crds/conversion, crds/defaulting, crds/fields, crds/graph, crds/reference, crds/validation, internal/testing/cputime,
  internal/yamlread, reconcile/variables, webhook]
internal/cli/local: [crds, crds/defaulting, internal/archive, internal/cli/logs, internal/cli/terminal, internal/pure,
  reconcile/call, reconcile/rerun, reconcile/variables]
internal/cli/logs: [crds, crds/graph, internal/cli/terminal, reconcile/retrywait]
internal/cli/man: []
internal/cli/preflight: [crds, crds/validation, internal/cli/terminal, internal/config, internal/manager, internal/resolver/git, internal/settings,
  reconcile/rerun, reconcile/resolution]
internal/cli/rerun: [crds, crds/defaulting, internal/cli/terminal, reconcile/call, reconcile/concurrency, reconcile/coschedule, reconcile/pipelinerun,
  reconcile/rerun, reconcile/resolution, reconcile/variables]
internal/cli/run: [crds, crds/defaulting, crds/graph, crds/reference, crds/validation, internal/cli/lint, internal/pure, reconcile/call,
  reconcile/concurrency, reconcile/coschedule, reconcile/rerun, reconcile/resolution, reconcile/variables]
internal/cli/terminal: []
internal/cli/why: [internal/cli/terminal, internal/guard, internal/inspect, shard, workqueue]
internal/config: [internal/config/option, internal/egress, internal/settings, internal/testing/released, internal/tracing, internal/yamlread,
  reconcile/taskrun, shard]
internal/config/option: []
internal/deepcopy: [crds]
internal/dryrun: [crds, crds/validation, reconcile/call, reconcile/resolution]
internal/egress: []
internal/fastjson: []
internal/guard: []
internal/hook: []
internal/jsontree: [crds]
internal/inspect: [fifo, handler, indexer, predicate, reconcile, reflector, wire, workqueue]
internal/leader: [internal/config, internal/testing/race, reconcile, shard]
internal/manager: [crds, crds/defaulting, crds/validation, fifo, handler, indexer, internal/config, internal/dryrun, internal/egress, internal/guard,
  internal/inspect, internal/leader, internal/manager/events, internal/metrics, internal/registry, internal/registry/plainhttp,
  internal/resolver, internal/runs, internal/runs/cloudevents, internal/runs/prune, internal/settings, internal/tracing, reconcile, reconcile/call,
  reconcile/pipelinerun, reconcile/resolution, reconcile/taskrun, reflector, shard, transform, webhook, webhook/certificate, wire, workqueue]
internal/manager/events: [reconcile/call]
internal/metrics: [crds, fifo, handler, indexer, internal/runs, internal/runs/cloudevents, internal/runs/prune, internal/settings,
  internal/testing/released, internal/tracing, reconcile, reconcile/pipelinerun, reconcile/prestart, reconcile/taskrun, reflector, shard, webhook,
  wire, workqueue]
internal/pure: []
internal/registry: [internal/registry/logins, internal/egress]
internal/resolver: [crds, internal/egress, internal/registry, internal/resolver/git, internal/testing/remotes, internal/yamlread,
  reconcile/resolution]
internal/resolver/git: [internal/egress]
internal/runs: [crds, fifo, handler, indexer, internal/pure, reconcile/pipelinerun, wire, workqueue]
internal/runs/adopt: [crds, fifo, handler, indexer, internal/runs, reconcile, reconcile/call, wire, workqueue]
internal/runs/cloudevents: [crds, crds/conversion, indexer, reconcile/call, wire]
internal/runs/prune: [crds, fifo, indexer, internal/testing/released, internal/testing/simulation/apiserver, internal/yamlread, reconcile,
  reconcile/call, wire]
internal/settings: [crds, crds/validation, internal/config/option, internal/registry/plainhttp, internal/trust, internal/yamlread,
  reconcile/coschedule, reconcile/pipelinerun, reconcile/taskrun, transform]
internal/tracing: [crds, fifo, handler, indexer, internal/hook, internal/testing/tracetest, reconcile, reconcile/pipelinerun, reconcile/taskrun,
  reflector, wire, workqueue]
internal/trust: [crds, crds/defaulting, reconcile/resolution]
internal/yamlread: []

# The course. Each demonstration may use the earlier ones, and the controller stands alone.
examples/learn: [examples/learn/ch1, examples/learn/ch2, examples/learn/ch3, examples/learn/ch4, examples/learn/ch5, examples/learn/ch6,
  examples/learn/ch7, examples/learn/controller, examples/learn/lab]
examples/learn/ch1: [examples/learn/lab]
examples/learn/ch2: [examples/learn/ch1, examples/learn/lab]
examples/learn/ch3: [examples/learn/ch2, examples/learn/lab]
examples/learn/ch4: [examples/learn/ch2, examples/learn/ch3, examples/learn/lab]
examples/learn/ch5: [examples/learn/ch2, examples/learn/ch3, examples/learn/ch4, examples/learn/lab]
examples/learn/ch6: [examples/learn/ch2, examples/learn/ch3, examples/learn/ch5, examples/learn/lab]
examples/learn/ch7: [examples/learn/ch6, examples/learn/controller, examples/learn/lab]
examples/learn/cluster: [examples/learn/controller]
examples/learn/controller: []
examples/learn/exercises: []
examples/learn/exercises/program: [examples/learn/lab, internal/testing/simulation/apiserver]
examples/learn/lab: [internal/testing/simulation/apiserver]

# Examples, tests and tools.
examples/foo: [fifo, handler, indexer, internal/testing/simulation/apiserver, predicate, reconcile, reconcile/call, reflector, transform, wire,
  workqueue]
examples/pods: [fifo, handler, indexer, internal/testing/simulation/apiserver, reconcile, reflector, transform, wire, workqueue]
examples/tour: [internal/inspect, internal/testing/stagetest]
examples/wait: [crds, fifo, handler, indexer, internal/testing/simulation/apiserver, reconcile, reflector, workqueue]
hack/demo: []
hack/pictures: [crds, fifo, indexer, internal/inspect, internal/testing/modelcluster, reconcile, reflector, workqueue]
hack/site: []
test/acceptance: []
test/e2e: [crds, internal/cli/describe, internal/cli/logs, internal/testing/audit, internal/testing/cgroup, internal/testing/remotes, internal/trust]
test/e2efaults: [crds, internal/testing/faultproxy, internal/testing/simulation, internal/testing/simulation/apiserver]
test/latency: [internal/testing/audit, internal/testing/benchreport]
test/library: [fifo, handler, indexer, internal/testing/simulation/apiserver, predicate, reconcile, reconcile/call, reflector, transform, wire, workqueue]
test/lint: [crds, internal/testing/released]
test/operate: [crds, internal/testing/audit, internal/testing/cgroup]
test/oracle: [crds, fifo, indexer, internal/testing/simulation/apiserver, reflector, transform, wire, workqueue]
test/parity: [crds, test/differential]
test/publish: []
test/scale: [internal/testing/audit, internal/testing/benchreport]

test/differential: [crds/validation, webhook]
test/latency/pipeline: [internal/testing/benchreport]
