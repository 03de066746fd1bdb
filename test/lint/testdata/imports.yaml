# Each entry names a package of this module, and the packages that it and its tests may import.
# An entry that ends with _test adds to that, for the package's external tests alone.

# The informer pipeline.
fifo: [wire]
handler: [indexer, predicate, wire, workqueue]
indexer: [fifo, wire]
informer: [fifo, handler, indexer, predicate, reconcile, reconcile/call, reflector, test/simulation/apiserver, test/util/require, test/util/testserver,
  transform, wire, workqueue]
predicate: [indexer, wire]
reconcile: [internal/base/hook, internal/base/pure, workqueue]
reflector: [internal/base/hook, test/simulation/apiserver, test/util/testserver, wire]
shard: [fifo, reflector, wire]
transform: [wire]
wire: [internal/base/deepcopy, internal/base/fastjson, wire/internal/compress, wire/internal/facet, wire/internal/fieldpath, wire/internal/input,
  wire/internal/jsonscan, wire/internal/metadata, wire/internal/protoscan, wire/internal/redecode]
wire/internal/compress: []
wire/internal/facet: [wire/internal/input]
wire/internal/fieldpath: []
wire/internal/input: []
wire/internal/jsonscan: [wire/internal/facet, wire/internal/fieldpath, wire/internal/input, wire/internal/metadata]
wire/internal/metadata: [wire/internal/facet, wire/internal/input]
wire/internal/protoscan: [wire/internal/facet, wire/internal/fieldpath, wire/internal/input, wire/internal/metadata]
wire/internal/redecode: [internal/base/fastjson, wire/internal/jsonscan, wire/internal/protoscan]
workqueue: [internal/base/hook]

# API types, admission and the entrypoint.
crds: [crds/fields, internal/base/fastjson]
crds/conversion: [crds]
crds/defaulting: [crds]
crds/expression: [test/util/cputime]
crds/fields: []
crds/graph: [crds, crds/reference, internal/base/jsontree]
crds/reference: [crds, test/util/cputime]
crds/validation: [crds, crds/defaulting, crds/expression, crds/fields, crds/graph, crds/reference, internal/base/cachespec, internal/base/velero,
  internal/origin, internal/retrymemory, test/util/cputime]
entrypoint: [internal/base/buildtools, internal/base/logcipher, internal/base/secretmarks, internal/files/edits, test/util/race, test/util/require]
entrypoint/cel: [crds/expression]
entrypoint/local: [internal/files/uploads]
entrypoint/mask: [internal/base/secretmarks, test/util/require]
entrypoint/transfer: [crds, internal/base/buildtools, internal/base/cachespec, internal/buildcache, internal/files/layers, internal/network/logins, internal/network/plainhttp,
  test/util/filetest, test/util/require]
internal/base/logcipher: []
internal/base/secretmarks: [test/util/require]
internal/files/archive: [test/util/filetest]
internal/files/edits: []
internal/files/layers: [internal/files/archive, internal/network/plainhttp, test/util/filetest]
internal/files/uploads: [internal/files/archive, test/util/filetest, test/util/require]
internal/network/imagelookup: [internal/base/imageconfig, internal/network/egress, internal/network/registry, test/util/fixture]
internal/network/logins: []
internal/network/plainhttp: []
webhook: [crds, crds/conversion, crds/defaulting, crds/fields, crds/validation, internal/base/fastjson, internal/base/pac, internal/base/velero,
  reconcile/variables, test/simulation/apiserver, test/util/cputime, test/util/race, test/util/require, test/util/testserver, webhook/certificate]
webhook/certificate: [crds, test/simulation/apiserver, test/util/require, test/util/testserver]

# The reconcilers.
internal/buildcache: [crds, internal/base/cachespec, internal/origin, test/util/require]
internal/objectstate: [crds, internal/base/mounted, test/util/require]
internal/origin: [crds, internal/base/pac, test/util/require]
internal/retrymemory: [crds, internal/base/pure, test/util/require]
internal/stepusage: [crds]
reconcile/call: [crds, internal/base/fastjson, internal/base/pure, reconcile, reconcile/internal/partial, reconcile/internal/rejection]
reconcile/concurrency: [crds, crds/validation, fifo, indexer, internal/base/externalqueue, internal/base/pac, internal/base/pure, internal/origin, reconcile,
  reconcile/call, reconcile/variables, wire]
reconcile/controls: [crds]
reconcile/coschedule: [crds, fifo, indexer, reconcile/call, reconcile/internal/placement, wire]
reconcile/frozen: [crds]
reconcile/internal/beside: [crds, crds/validation]
reconcile/internal/describe: [crds]
reconcile/internal/features: [crds, reconcile/concurrency, reconcile/internal/features/caches, reconcile/internal/features/failedlog,
  reconcile/internal/features/failures, reconcile/internal/features/groups, reconcile/internal/features/local, reconcile/internal/features/masking,
  reconcile/internal/features/memory, reconcile/internal/features/registryworkspaces, reconcile/internal/features/reserve, reconcile/internal/features/reuse,
  reconcile/internal/features/restores,
  reconcile/internal/features/takeover, reconcile/internal/features/usage, reconcile/internal/features/waiting, reconcile/internal/pipelinerun,
  reconcile/internal/taskrun]
reconcile/internal/features/caches: [crds, crds/validation, internal/base/buildtools, internal/base/cachespec, internal/base/notes, internal/base/pure, internal/buildcache,
  internal/origin, reconcile/call, reconcile/internal/features/masking, reconcile/internal/rejection, reconcile/internal/taskrun,
  reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status,
  reconcile/internal/taskrun/taskspec, reconcile/internal/taskrun/transfer, reconcile/internal/taskrun/workspace, test/util/fixture, test/util/require]
reconcile/internal/features/failedlog: [crds, internal/base/notes, internal/base/pure, reconcile/call, reconcile/internal/taskrun,
  reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/status]
reconcile/internal/features/failures: [crds, internal/base/notes, internal/base/pure, internal/base/secretmarks, reconcile/internal/pipelinerun,
  reconcile/internal/pipelinerun/children, reconcile/internal/pipelinerun/dag, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/planner,
  reconcile/internal/pipelinerun/runinfo, reconcile/internal/taskrun, reconcile/internal/taskrun/plan]
reconcile/internal/features/groups: [crds, internal/base/externalqueue, internal/base/notes, internal/base/pure, reconcile/concurrency,
  reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/children, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/planner,
  reconcile/internal/pipelinerun/runinfo, reconcile/internal/pipelinerun/runstatus, reconcile/internal/pipelinerun/scope, reconcile/internal/taskrun,
  reconcile/internal/taskrun/failure, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/status, reconcile/internal/taskrun/taskspec,
  reconcile/variables]
reconcile/internal/features/local: [crds, internal/base/externalqueue, internal/base/notes, internal/base/pure, internal/files/edits,
  reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/planner, reconcile/internal/taskrun,
  reconcile/internal/taskrun/failure, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/resolution]
reconcile/internal/features/masking: [crds, crds/graph, crds/validation, internal/base/notes, internal/base/pure, internal/base/secretmarks,
  reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/children, reconcile/internal/pipelinerun/runstatus, reconcile/internal/taskrun,
  reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status, test/util/fixture,
  test/util/require]
reconcile/internal/features/memory: [crds, internal/retrymemory, reconcile/internal/features/reserve, reconcile/internal/taskrun,
  reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status,
  reconcile/internal/taskrun/taskspec, test/util/fixture]
reconcile/internal/features/registryworkspaces: [crds, crds/reference, crds/validation, internal/base/notes, internal/base/pure, reconcile/controls,
  reconcile/internal/legacy, reconcile/internal/lostfiles, reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/children,
  reconcile/internal/pipelinerun/dag, reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/planner,
  reconcile/internal/pipelinerun/runinfo, reconcile/internal/pipelinerun/runstatus, reconcile/internal/taskrun, reconcile/internal/taskrun/failure,
  reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status,
  reconcile/internal/taskrun/taskspec, reconcile/internal/taskrun/transfer, reconcile/internal/taskrun/workspace, reconcile/rerun, test/util/fixture]
reconcile/internal/features/reserve: [crds, reconcile/internal/taskrun, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/pod,
  reconcile/internal/taskrun/taskspec, test/util/fixture]
reconcile/internal/features/restores: [crds, internal/base/velero, reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/failure,
  reconcile/internal/pipelinerun/planner, reconcile/internal/taskrun, reconcile/internal/taskrun/failure, reconcile/internal/taskrun/plan]
reconcile/internal/features/reuse: [crds, crds/reference, crds/validation, internal/base/notes, internal/base/pac, internal/base/pure, internal/objectstate,
  internal/origin, reconcile/call, reconcile/concurrency, reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/check,
  reconcile/internal/pipelinerun/dag, reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/planner,
  reconcile/internal/pipelinerun/runinfo, reconcile/internal/pipelinerun/runstatus, reconcile/internal/pipelinerun/scope, reconcile/internal/placement,
  reconcile/internal/taskrun, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod,
  reconcile/internal/taskrun/status, reconcile/internal/taskrun/taskspec, reconcile/rerun, reconcile/resolution]
reconcile/internal/features/takeover: [crds, internal/base/notes, internal/base/pure, reconcile/internal/beside, reconcile/internal/legacy,
  reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/planner, reconcile/internal/pipelinerun/runinfo,
  reconcile/internal/placement, reconcile/internal/taskrun, reconcile/internal/taskrun/plan, reconcile/internal/taskrun/status,
  reconcile/internal/taskrun/taskspec]
reconcile/internal/features/usage: [crds, internal/base/pure, internal/stepusage, reconcile/internal/taskrun, reconcile/internal/taskrun/layout,
  reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status]
reconcile/internal/features/waiting: [crds, crds/reference, crds/validation, internal/base/kubeletvars, internal/base/notes, reconcile/call,
  reconcile/internal/pipelinerun, reconcile/internal/pipelinerun/children, reconcile/internal/pipelinerun/dag, reconcile/internal/pipelinerun/expand,
  reconcile/internal/pipelinerun/planner, reconcile/internal/pipelinerun/runinfo, reconcile/internal/taskrun, reconcile/internal/taskrun/layout,
  reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status, reconcile/internal/taskrun/taskspec, reconcile/prestart,
  reconcile/variables, test/util/fixture]
reconcile/internal/legacy: [crds, crds/graph, reconcile/internal/pipelinerun/expand, reconcile/internal/taskrun/layout, reconcile/variables]
reconcile/internal/lostfiles: [crds, reconcile/internal/legacy]
reconcile/internal/namespacedefaults: [crds, crds/validation]
reconcile/internal/partial: []
reconcile/internal/pipelinerun: [crds, crds/defaulting, crds/validation, fifo, indexer, internal/base/notes, internal/base/pac, internal/base/pure, reconcile,
  reconcile/call, reconcile/concurrency, reconcile/controls, reconcile/internal/beside, reconcile/internal/namespacedefaults, reconcile/internal/partial,
  reconcile/internal/pipelinerun/check, reconcile/internal/pipelinerun/children, reconcile/internal/pipelinerun/dag, reconcile/internal/pipelinerun/expand,
  reconcile/internal/pipelinerun/planner, reconcile/internal/pipelinerun/runinfo, reconcile/internal/pipelinerun/runstatus, reconcile/internal/placement,
  reconcile/internal/shell, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/status, reconcile/prestart, reconcile/resolution, reconcile/variables,
  test/util/golden, test/util/reconciletest, test/util/transcript, test/util/verdicts, wire]
reconcile/internal/pipelinerun/check: [crds, crds/defaulting, crds/graph, crds/reference, crds/validation, internal/base/pure,
  reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/matrix, reconcile/internal/pipelinerun/runinfo,
  reconcile/internal/pipelinerun/scope, reconcile/resolution, reconcile/variables]
reconcile/internal/pipelinerun/children: [crds, crds/defaulting, crds/graph, crds/reference, internal/base/notes, internal/base/pac, internal/origin,
  reconcile/controls, reconcile/internal/legacy, reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/matrix,
  reconcile/internal/pipelinerun/runinfo, reconcile/internal/pipelinerun/scope, reconcile/internal/placement, reconcile/resolution, reconcile/variables]
reconcile/internal/pipelinerun/dag: [crds, crds/expression, crds/graph, crds/reference, internal/base/notes, reconcile/controls, reconcile/internal/legacy,
  reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/matrix, reconcile/internal/pipelinerun/runinfo,
  reconcile/internal/pipelinerun/scope, reconcile/variables]
reconcile/internal/pipelinerun/expand: [crds, crds/reference, reconcile/variables]
reconcile/internal/pipelinerun/failure: [crds]
reconcile/internal/pipelinerun/matrix: [crds, reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/failure, reconcile/variables]
reconcile/internal/pipelinerun/planner: [crds, crds/defaulting, internal/base/notes, internal/base/pure, internal/origin, reconcile/controls, reconcile/frozen,
  reconcile/internal/describe, reconcile/internal/namespacedefaults, reconcile/internal/pipelinerun/check, reconcile/internal/pipelinerun/children,
  reconcile/internal/pipelinerun/dag, reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/runinfo,
  reconcile/internal/pipelinerun/runstatus, reconcile/internal/pipelinerun/scope, reconcile/internal/placement, reconcile/internal/rejection,
  reconcile/resolution, reconcile/variables]
reconcile/internal/pipelinerun/runinfo: [crds, internal/base/pure, reconcile/frozen, reconcile/internal/legacy, reconcile/internal/pipelinerun/expand,
  reconcile/resolution, reconcile/variables]
reconcile/internal/pipelinerun/runstatus: [crds, crds/reference, internal/base/pure, internal/origin, reconcile/internal/describe,
  reconcile/internal/pipelinerun/dag, reconcile/internal/pipelinerun/expand, reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/runinfo,
  reconcile/variables]
reconcile/internal/pipelinerun/scope: [crds, crds/graph, crds/reference, reconcile/internal/legacy, reconcile/internal/pipelinerun/expand,
  reconcile/internal/pipelinerun/failure, reconcile/internal/pipelinerun/matrix, reconcile/internal/pipelinerun/runinfo, reconcile/variables]
reconcile/internal/pipelinerun_test: [reconcile/internal/features]
reconcile/internal/placement: [crds, crds/defaulting]
reconcile/internal/rejection: []
reconcile/internal/shell: [crds, internal/base/secretmarks, reconcile, reconcile/call, reconcile/internal/beside]
reconcile/internal/taskrun: [crds, crds/defaulting, crds/validation, indexer, internal/base/imageconfig, internal/base/mounted, internal/base/notes,
  internal/base/pure, internal/network/imagelookup, internal/network/registry, reconcile, reconcile/call, reconcile/concurrency, reconcile/coschedule,
  reconcile/internal/beside, reconcile/internal/namespacedefaults, reconcile/internal/placement, reconcile/internal/shell, reconcile/internal/taskrun/layout,
  reconcile/internal/taskrun/plan, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status, reconcile/internal/taskrun/taskspec,
  reconcile/internal/taskrun/workspace, reconcile/prestart, reconcile/resolution, reconcile/retrywait, reconcile/variables, test/util/fixture, test/util/golden,
  test/util/reconciletest, test/util/require, test/util/transcript, test/util/verdicts]
reconcile/internal/taskrun/failure: [crds]
reconcile/internal/taskrun/layout: [crds, internal/base/pure]
reconcile/internal/taskrun/plan: [crds, internal/base/notes, internal/base/pure, internal/retrymemory, reconcile, reconcile/controls, reconcile/frozen,
  reconcile/internal/describe, reconcile/internal/namespacedefaults, reconcile/internal/placement, reconcile/internal/rejection,
  reconcile/internal/taskrun/failure, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/pod, reconcile/internal/taskrun/status,
  reconcile/internal/taskrun/taskspec, reconcile/internal/taskrun/workspace, reconcile/resolution, reconcile/retrywait, reconcile/variables]
reconcile/internal/taskrun/pod: [crds, crds/defaulting, crds/reference, crds/validation, internal/base/imageconfig, internal/base/kubeletvars,
  internal/base/mounted, internal/base/notes, internal/base/pure, reconcile/internal/legacy, reconcile/internal/taskrun/failure,
  reconcile/internal/taskrun/layout, reconcile/internal/taskrun/taskspec, reconcile/internal/taskrun/workspace, reconcile/resolution, reconcile/variables,
  test/util/cputime, test/util/fixture]
reconcile/internal/taskrun/status: [crds, internal/base/logcipher, internal/base/pure, reconcile/controls, reconcile/internal/describe,
  reconcile/internal/taskrun/failure, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/taskspec, test/util/fixture]
reconcile/internal/taskrun/taskspec: [crds, crds/defaulting, crds/expression, crds/reference, crds/validation, internal/base/pure,
  reconcile/internal/taskrun/failure, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/workspace, reconcile/resolution, reconcile/variables,
  test/util/cputime, test/util/fixture]
reconcile/internal/taskrun/transfer: [crds, internal/network/plainhttp, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/pod, test/util/fixture]
reconcile/internal/taskrun/workspace: [crds, crds/validation, reconcile/internal/taskrun/layout, reconcile/variables]
reconcile/internal/taskrun_test: [reconcile/internal/features]
reconcile/pipelinerun: [crds, indexer, reconcile, reconcile/call, reconcile/concurrency, reconcile/internal/features, reconcile/internal/pipelinerun,
  reconcile/internal/pipelinerun/planner, reconcile/prestart, reconcile/resolution, test/simulation/apiserver, test/util/require, test/util/testserver, wire]
reconcile/prestart: [crds, fifo, handler, indexer, internal/base/mounted, internal/base/pure, internal/base/secretmarks, internal/objectstate, reconcile,
  reconcile/call, reconcile/coschedule, reconcile/internal/taskrun/pod, test/util/reconciletest, wire, workqueue]
reconcile/rerun: [crds, crds/defaulting, crds/graph, crds/reference, internal/base/mounted, internal/base/pac, internal/base/pure, internal/base/velero,
  reconcile/internal/lostfiles, reconcile/internal/pipelinerun/runinfo, reconcile/variables, test/util/require]
reconcile/resolution: [crds, crds/conversion, crds/defaulting, crds/fields, crds/validation, internal/base/velero, internal/base/yamlread, internal/origin,
  reconcile/variables]
reconcile/retrywait: [crds, internal/base/pure]
reconcile/taskrun: [crds, internal/base/imageconfig, internal/network/imagelookup, reconcile, reconcile/call, reconcile/concurrency,
  reconcile/internal/features, reconcile/internal/taskrun, reconcile/internal/taskrun/layout, reconcile/internal/taskrun/plan, reconcile/resolution]
reconcile/variables: [crds, crds/defaulting, crds/expression, crds/reference, internal/base/jsontree, test/util/cputime]

# Test support.
test/util/audit: []
test/util/benchmark: []
test/util/cgroup: []
test/util/cputime: []
test/util/filetest: []
test/faultproxy: []
test/util/fixture: [crds, reconcile/variables]
test/util/golden: []
test/util/modelcluster: [test/simulation/apiserver, test/simulation/kubelet, test/simulation/schedule]
test/util/race: []
test/util/released: []
test/util/remotes: []
test/util/require: []
test/simulation: [crds, internal/base/pac, test/simulation/apiserver, test/simulation/kubelet, test/simulation/schedule, test/util/golden]
test/simulation/apiserver: [crds, wire]
test/simulation/conformance: [test/simulation/apiserver, test/util/golden]
test/simulation/kubelet: [test/simulation/apiserver, test/simulation/schedule]
test/simulation/mutation: [test/simulation, test/simulation/apiserver, test/simulation/schedule, test/util/golden]
test/simulation/schedule: []
test/stagetest: [crds, fifo, handler, indexer, internal/controller/inspect, predicate, reconcile, reflector, test/simulation/apiserver, test/util/transcript,
  transform, wire, workqueue]
test/util/testcluster: [crds]
test/util/testimage: []
test/util/testserver: [test/simulation/apiserver]
test/util/testterminal: []
test/util/reconciletest: [crds, fifo, indexer, reconcile, test/util/transcript, wire]
test/util/tracetest: []
test/util/transcript: []
test/util/verdicts: []

# The process around the stages. Package main may import everything.
internal/cli: [crds, fifo, handler, indexer, internal/base/pure, internal/cli/cluster, internal/cli/cmd/attach, internal/cli/cmd/caches,
  internal/cli/cmd/cancel, internal/cli/cmd/config, internal/cli/cmd/describe, internal/cli/cmd/download, internal/cli/cmd/lint, internal/cli/cmd/list,
  internal/cli/cmd/logs, internal/cli/cmd/man, internal/cli/cmd/preflight, internal/cli/cmd/prune, internal/cli/cmd/rerun, internal/cli/cmd/resources,
  internal/cli/cmd/run, internal/cli/cmd/version, internal/cli/cmd/why, internal/cli/command, internal/cli/preflight, internal/cli/project, internal/cli/runarg,
  internal/controller/config, internal/controller/inspect, internal/controller/manager, internal/controller/runs, reconcile, reflector,
  test/simulation/apiserver, test/util/filetest, test/util/golden, test/util/released, test/util/require, test/util/testserver, test/util/testterminal, wire,
  workqueue]
internal/cli/check: [crds, internal/base/pure, internal/cli/cluster, internal/cli/plan, internal/cli/runspec]
internal/cli/cluster: [crds, internal/base/pac, internal/base/pure, internal/cli/command, internal/cli/runspec, internal/cli/terminal,
  internal/controller/config/option, reconcile/call, test/simulation/apiserver, test/util/testserver]
internal/cli/cmd/attach: [crds, internal/cli/command, internal/cli/debugshell, internal/cli/logs, internal/cli/runarg]
internal/cli/cmd/caches: [crds, internal/base/buildtools, internal/buildcache, internal/cli/cluster, internal/cli/command, internal/cli/runarg, internal/cli/terminal,
  internal/controller/config/option, reconcile/call, reconcile/resolution]
internal/cli/cmd/cancel: [crds, internal/cli/command, internal/cli/runarg, internal/cli/terminal]
internal/cli/cmd/config: [internal/base/pure, internal/cli/cluster, internal/cli/command, internal/cli/terminal, internal/controller/config,
  internal/controller/config/option, internal/controller/manager, internal/controller/settings, internal/remote/resolver]
internal/cli/cmd/describe: [internal/cli/command, internal/cli/describe, internal/cli/runarg, internal/controller/config/option]
internal/cli/cmd/download: [internal/cli/command, internal/cli/download, internal/cli/helperpod, internal/cli/runarg]
internal/cli/cmd/lint: [internal/cli/command, internal/cli/lint, internal/controller/config, internal/controller/config/option, internal/controller/manager,
  internal/controller/settings]
internal/cli/cmd/list: [crds, internal/base/pure, internal/cli/cluster, internal/cli/command, internal/cli/runarg, internal/cli/sleep, internal/cli/terminal,
  internal/controller/config/option, test/util/require]
internal/cli/cmd/logs: [internal/cli/command, internal/cli/logs, internal/cli/runarg]
internal/cli/cmd/man: [internal/cli/command, internal/controller/config]
internal/cli/cmd/preflight: [internal/cli/cluster, internal/cli/command, internal/cli/preflight, internal/controller/config,
  internal/controller/config/option]
internal/cli/cmd/prune: [internal/cli/cluster, internal/cli/command, internal/cli/terminal, internal/controller/config/option, internal/controller/prune]
internal/cli/cmd/rerun: [crds, internal/cli/command, internal/cli/logs, internal/cli/rerun, internal/cli/runarg]
internal/cli/cmd/resources: [crds, internal/base/pac, internal/base/pure, internal/cli/cluster, internal/cli/command, internal/cli/runarg,
  internal/cli/runspec, internal/cli/usage, internal/controller/config/option, reconcile/call]
internal/cli/cmd/run: [internal/base/pure, internal/cli/check, internal/cli/cluster, internal/cli/command, internal/cli/definitions, internal/cli/download,
  internal/cli/execute, internal/cli/git, internal/cli/lint, internal/cli/live, internal/cli/logs, internal/cli/plan, internal/cli/project,
  internal/cli/secrets, internal/cli/settings, internal/cli/terminal, internal/cli/worktree, test/util/filetest, test/util/require]
internal/cli/cmd/version: [internal/cli/command, internal/controller/config, internal/controller/config/option]
internal/cli/cmd/why: [internal/cli/command, internal/cli/complete, internal/cli/runarg, internal/cli/why, internal/controller/config/option,
  internal/controller/leader]
internal/cli/command: [internal/cli/lint, internal/cli/terminal]
internal/cli/complete: [crds, internal/cli/cluster, test/simulation/apiserver, test/util/testserver]
internal/cli/debugshell: [crds, internal/cli/cluster, internal/cli/command, internal/cli/logs, test/simulation/apiserver, test/util/testserver]
internal/cli/definitions: [crds, crds/validation, internal/base/pure, internal/base/yamlread, internal/cli/git, internal/cli/lint, internal/cli/runspec]
internal/cli/describe: [crds, crds/graph, crds/reference, crds/validation, internal/base/cachespec, internal/base/externalqueue, internal/base/pure,
  internal/base/secretmarks, internal/cli/cluster, internal/cli/command, internal/cli/logs, internal/cli/runspec, internal/cli/sleep, internal/cli/terminal,
  internal/cli/usage, internal/retrymemory, internal/stepusage, reconcile/rerun, reconcile/retrywait, test/simulation/apiserver, test/util/golden,
  test/util/require, test/util/testserver]
internal/cli/download: [crds, internal/cli/cluster, internal/cli/helperpod, internal/cli/plan, internal/cli/runspec, internal/cli/terminal,
  internal/cli/worktree, internal/files/uploads, reconcile/call, reconcile/coschedule, reconcile/variables, test/util/filetest, test/util/require]
internal/cli/execute: [crds, crds/defaulting, internal/base/externalqueue, internal/base/pure, internal/cli/cluster, internal/cli/command,
  internal/cli/debugshell, internal/cli/definitions, internal/cli/describe, internal/cli/download, internal/cli/git, internal/cli/helperpod,
  internal/cli/lint, internal/cli/live, internal/cli/logs, internal/cli/plan, internal/cli/project, internal/cli/runspec, internal/cli/secrets,
  internal/cli/upload, internal/cli/worktree, internal/files/edits, internal/files/uploads, reconcile/call, test/simulation/apiserver, test/util/filetest,
  test/util/require, test/util/testserver]
internal/cli/git: [test/util/filetest, test/util/require]
internal/cli/gitdir: [internal/cli/git, test/util/require]
internal/cli/helperpod: [crds, crds/defaulting, internal/base/pure, internal/cli/cluster, internal/cli/command, internal/cli/logs, internal/cli/runspec,
  reconcile/call, reconcile/variables, test/simulation/apiserver, test/util/require, test/util/testserver]
internal/cli/lint: [crds, crds/conversion, crds/defaulting, crds/fields, crds/graph, crds/reference, crds/validation, internal/base/cachespec,
  internal/base/pac, internal/base/pure, internal/base/yamlread, internal/cli/runspec, internal/cli/worktree, internal/remote/resolver, reconcile/variables,
  test/util/cputime, test/util/require, webhook]
internal/cli/live: [internal/base/pure, internal/cli/describe, internal/cli/logs, internal/cli/sleep, internal/cli/terminal, internal/cli/worktree]
internal/cli/logs: [crds, crds/graph, internal/base/pure, internal/cli/cluster, internal/cli/command, internal/cli/runspec, internal/cli/sleep,
  internal/cli/terminal, reconcile/call, reconcile/retrywait, test/simulation/apiserver, test/util/require, test/util/testserver]
internal/cli/plan: [crds, crds/defaulting, crds/graph, crds/reference, crds/validation, internal/base/pure, internal/cli/command, internal/cli/definitions,
  internal/cli/git, internal/cli/lint, internal/cli/runspec, internal/cli/worktree, internal/files/uploads, internal/origin, reconcile/concurrency,
  reconcile/coschedule, reconcile/resolution, reconcile/variables, test/util/filetest, test/util/require]
internal/cli/preflight: [crds, crds/validation, internal/base/pure, internal/cli/cluster, internal/cli/runspec, internal/cli/terminal,
  internal/controller/config, internal/controller/manager, internal/controller/settings, internal/remote/resolver, internal/remote/resolver/git,
  reconcile/rerun, reconcile/resolution, test/util/golden, test/util/require, test/util/testserver]
internal/cli/project: [internal/base/yamlread, internal/cli/git, internal/cli/worktree]
internal/cli/rerun: [crds, crds/defaulting, crds/validation, internal/base/mounted, internal/base/pac, internal/base/pure, internal/cli/cluster,
  internal/cli/command, internal/cli/runspec, internal/cli/terminal, internal/objectstate, internal/origin, reconcile/call, reconcile/concurrency,
  reconcile/coschedule, reconcile/pipelinerun, reconcile/rerun, reconcile/resolution, reconcile/variables, test/util/reconciletest, test/util/require,
  test/util/testserver]
internal/cli/runarg: [internal/cli/cluster, internal/cli/command, internal/cli/complete, internal/cli/project, internal/cli/runspec,
  internal/cli/settings, internal/controller/config/option]
internal/cli/runspec: [crds, internal/base/pure, reconcile/rerun]
internal/cli/secrets: [crds, internal/cli/cluster, internal/cli/plan, internal/cli/runspec, internal/cli/worktree, test/util/require]
internal/cli/settings: [internal/base/pure, internal/cli/cluster, internal/cli/command, internal/cli/definitions, internal/cli/plan, internal/cli/project,
  internal/cli/terminal, internal/controller/config/option, test/util/require]
internal/cli/sleep: []
internal/cli/terminal: [internal/base/pure]
internal/cli/upload: [crds, internal/base/pure, internal/cli/cluster, internal/cli/command, internal/cli/gitdir, internal/cli/helperpod, internal/cli/plan,
  internal/cli/runspec, internal/cli/sleep, internal/cli/terminal, internal/cli/worktree, internal/files/edits, internal/files/uploads, reconcile/call,
  test/util/require]
internal/cli/usage: [crds, internal/base/pure, internal/base/yamlread, internal/cli/command, internal/cli/terminal, internal/stepusage]
internal/cli/why: [internal/cli/command, internal/cli/terminal, internal/controller/guard, internal/controller/inspect, shard, test/simulation/apiserver,
  test/util/require, test/util/testserver, workqueue]
internal/cli/worktree: [crds, internal/base/pure, internal/cli/git, internal/cli/sleep, internal/cli/terminal, internal/files/edits, internal/files/uploads,
  test/util/filetest, test/util/require]
internal/controller/config: [internal/base/yamlread, internal/controller/config/option, internal/controller/settings, internal/controller/tracing,
  internal/network/egress, reconcile/taskrun, shard, test/util/golden, test/util/released, test/util/require]
internal/controller/config/option: []
internal/base/deepcopy: [crds]
internal/remote/dryrun: [crds, crds/validation, reconcile/call, reconcile/resolution]
internal/network/egress: [internal/network/plainhttp]
internal/base/externalqueue: []
internal/base/fastjson: []
internal/controller/guard: [test/util/require]
internal/base/hook: []
internal/base/imageconfig: []
internal/base/jsontree: [crds, test/util/require]
internal/controller/inspect: [fifo, handler, indexer, predicate, reconcile, reflector, test/util/golden, test/util/require, wire, workqueue]
internal/controller/leader: [internal/controller/config, reconcile, shard, test/simulation/apiserver, test/util/race, test/util/require, test/util/testserver]
internal/controller/manager: [crds, crds/defaulting, crds/validation, fifo, handler, indexer, internal/controller/cloudevents, internal/controller/config,
  internal/controller/events, internal/controller/guard, internal/controller/inspect, internal/controller/leader, internal/controller/metrics,
  internal/controller/prune, internal/controller/runs, internal/controller/settings, internal/controller/tracing, internal/network/egress,
  internal/network/plainhttp, internal/network/registry, internal/remote/dryrun, internal/remote/resolver, reconcile, reconcile/call, reconcile/pipelinerun,
  reconcile/resolution, reconcile/taskrun, reflector, shard, test/util/require, transform, webhook, webhook/certificate, wire, workqueue]
internal/controller/events: [reconcile/call, test/util/require]
internal/controller/metrics: [crds, fifo, handler, indexer, internal/base/cachespec, internal/controller/cloudevents, internal/controller/prune,
  internal/controller/runs, internal/controller/settings, internal/controller/tracing, reconcile, reconcile/pipelinerun, reconcile/prestart,
  reconcile/taskrun, reflector, shard, test/util/golden, test/util/reconciletest, test/util/released, test/util/require, test/util/testserver, webhook, wire,
  workqueue]
internal/base/kubeletvars: []
internal/base/notes: []
internal/base/pac: []
internal/base/buildtools: [test/util/filetest, test/util/require]
internal/base/cachespec: [internal/base/buildtools]
internal/base/velero: []
internal/base/mounted: [test/util/require]
internal/base/pure: []
internal/network/registry: [internal/network/egress, internal/network/logins, internal/network/plainhttp, test/util/require]
internal/remote/resolver: [crds, crds/fields, internal/base/yamlread, internal/network/egress, internal/network/registry, internal/remote/resolver/git,
  reconcile/resolution, test/util/remotes]
internal/remote/resolver/git: [internal/network/egress]
internal/controller/runs: [crds, fifo, handler, indexer, internal/base/externalqueue, internal/base/pac, internal/base/pure, reconcile/pipelinerun,
  test/util/require, wire, workqueue]
internal/controller/adopt: [crds, fifo, handler, indexer, internal/controller/runs, reconcile, reconcile/call, reconcile/coschedule, wire, workqueue]
internal/controller/cloudevents: [crds, crds/conversion, indexer, reconcile/call, wire]
internal/controller/prune: [crds, fifo, indexer, internal/base/pac, internal/base/yamlread, reconcile, reconcile/call, test/simulation/apiserver,
  test/util/released, test/util/require, test/util/testserver, wire]
internal/controller/settings: [crds, crds/validation, internal/base/yamlread, internal/controller/config/option, internal/network/plainhttp,
  internal/remote/trust, reconcile/coschedule, reconcile/pipelinerun, reconcile/taskrun, transform]
internal/controller/tracing: [crds, fifo, handler, indexer, internal/base/hook, reconcile, reconcile/pipelinerun, reconcile/taskrun, reflector,
  test/util/require, test/util/tracetest, wire, workqueue]
internal/remote/trust: [crds, crds/defaulting, reconcile/resolution]
internal/base/yamlread: [test/util/require]

# The course. Each demonstration may use the earlier ones. The exercises' program stands alone.
examples/learn: [examples/learn/ch1, examples/learn/ch2, examples/learn/ch3, examples/learn/ch4, examples/learn/ch5, examples/learn/ch6, examples/learn/ch7,
  examples/learn/controller, examples/learn/lab, test/util/golden, test/util/require]
examples/learn/ch1: [examples/learn/lab]
examples/learn/ch2: [examples/learn/ch1, examples/learn/lab]
examples/learn/ch3: [examples/learn/ch2, examples/learn/lab]
examples/learn/ch4: [examples/learn/ch2, examples/learn/ch3, examples/learn/lab]
examples/learn/ch5: [examples/learn/ch2, examples/learn/ch3, examples/learn/ch4, examples/learn/lab]
examples/learn/ch6: [examples/learn/ch2, examples/learn/ch3, examples/learn/ch5, examples/learn/lab]
examples/learn/ch7: [examples/learn/ch6, examples/learn/controller, examples/learn/lab]
examples/learn/cluster: [examples/learn/controller]
examples/learn/controller: [examples/learn/ch2, examples/learn/ch3, examples/learn/ch5]
examples/learn/exercises: [test/util/require]
examples/learn/exercises/program: [examples/learn/lab, test/simulation/apiserver]
examples/learn/lab: [test/simulation/apiserver]

# Examples, tests and tools.
examples/foo: [indexer, informer, predicate, reconcile, reflector, test/simulation/apiserver, test/util/testserver, wire]
examples/pods: [fifo, handler, indexer, reconcile, reflector, test/simulation/apiserver, test/util/require, test/util/testserver, transform, wire, workqueue]
examples/tour: [internal/controller/inspect, test/stagetest, test/util/require, test/util/transcript]
examples/wait: [crds, fifo, handler, indexer, reconcile, reflector, test/simulation/apiserver, test/util/require, test/util/testserver, workqueue]
hack/demo: []
hack/pictures: [crds, fifo, indexer, internal/controller/inspect, reconcile, reflector, test/util/modelcluster, test/util/require, workqueue]
hack/site: []
test/cachetools: [internal/base/buildtools, internal/base/cachespec, internal/files/layers, test/util/require]
test/e2e: [crds, internal/cli/describe, internal/cli/logs, internal/remote/trust, internal/stepusage, test/util/audit, test/util/cgroup, test/util/fixture,
  test/util/remotes, test/util/require, test/util/testcluster, test/util/testimage, test/util/testterminal]
test/e2efaults: [crds, test/faultproxy, test/util/testcluster]
test/latency: [crds, test/util/audit, test/util/benchmark, test/util/cgroup, test/util/testcluster]
test/library: [crds, fifo, handler, indexer, predicate, reconcile, reconcile/call, reflector, test/simulation/apiserver, test/util/require,
  test/util/testserver, transform, wire, workqueue]
test/lint: [crds, test/util/released]
test/operate: [crds, reconcile/coschedule, test/util/audit, test/util/benchmark, test/util/cgroup, test/util/require, test/util/testcluster]
test/oracle: [crds, fifo, indexer, reflector, test/simulation/apiserver, test/util/testserver, transform, wire, workqueue]
test/parity: [crds, test/differential, test/simulation/apiserver, test/simulation/kubelet, test/simulation/schedule, test/util/testcluster, webhook]
test/publish: []
test/pullrequests: [test/util/golden, test/util/require, test/util/testcluster, test/util/testimage]
test/scale: [test/util/audit, test/util/benchmark, test/util/testcluster]

test/differential: [crds/validation, webhook]
