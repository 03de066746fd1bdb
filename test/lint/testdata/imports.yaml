# Each entry names a package of this module, and the packages that it and its tests may import.
# An entry that ends with _test adds to that, for the package's external tests alone.

# The informer pipeline.
fifo: [wire]
handler: [indexer, predicate, wire, workqueue]
indexer: [fifo, wire]
informer: [fifo, handler, indexer, internal/controller/leader, internal/controller/probes, internal/controller/stagemetrics, predicate, reconcile,
  reconcile/call, reflector, transform, wire, workqueue]
informer_test: [informer/informertest, test/simulation/apiserver, test/util/require, test/util/testserver]
informer/informertest: [internal/base/editdistance, test/simulation/apiserver, test/util/testserver]
informer/informertest_test: [informer, reconcile, test/util/require]
predicate: [indexer, wire]
reconcile: [internal/base/hook, workqueue]
reflector: [internal/base/hook, test/simulation/apiserver, test/util/testserver, wire]
internal/controller/shard: [fifo, reflector, wire]
transform: [wire]
wire: [internal/base/deepcopy, internal/base/fastjson, wire/internal/compress, wire/internal/facet, wire/internal/fieldpath, wire/internal/input,
  wire/internal/jsonscan, wire/internal/metadata, wire/internal/protoscan, wire/internal/redecode]
wire/internal/compress: []
wire/internal/facet: [wire/internal/input]
wire/internal/fieldpath: []
wire/internal/input: [internal/base/jsoncursor]
wire/internal/jsonscan: [internal/base/jsoncursor, wire/internal/facet, wire/internal/fieldpath, wire/internal/input, wire/internal/metadata]
wire/internal/metadata: [wire/internal/facet, wire/internal/input]
wire/internal/protoscan: [wire/internal/facet, wire/internal/fieldpath, wire/internal/input, wire/internal/metadata]
wire/internal/redecode: [internal/base/fastjson, wire/internal/jsonscan, wire/internal/protoscan]
workqueue: [internal/base/hook]

# API types, admission and the entrypoint.
crds: [internal/api/fields]
internal/api/conversion: [crds, internal/base/fastjson]
internal/api/defaulting: [crds]
internal/api/expression: [test/util/cputime]
internal/api/fields: [internal/base/editdistance]
internal/api/fields_test: [crds]
internal/api/graph: [crds, internal/api/reference, internal/base/jsontree]
internal/api/reference: [crds, test/util/cputime]
internal/api/validation: [crds, internal/api/defaulting, internal/api/expression, internal/api/fields, internal/api/graph, internal/api/reference,
  internal/formats/cachespec, internal/formats/velero, internal/formats/origin, internal/formats/retrymemory, test/util/cputime]
entrypoint: [internal/formats/buildtools, internal/formats/logcipher, internal/formats/redirect, internal/formats/secretfiles, internal/formats/secretmarks, test/util/race,
  test/util/require]
entrypoint/cel: [internal/api/expression]
entrypoint/local: [internal/formats/redirect, internal/files/uploads]
entrypoint/mask: [internal/formats/secretfiles, internal/formats/secretmarks, test/util/require]
entrypoint/transfer: [crds, internal/formats/buildtools, internal/formats/cachespec, internal/formats/buildcache, internal/files/layers, internal/network/logins,
  internal/network/plainhttp, test/util/filetest, test/util/hostedregistry, test/util/require]
internal/formats/logcipher: []
internal/formats/secretfiles: [test/util/require]
internal/formats/secretmarks: [test/util/require]
internal/files/archive: [test/util/filetest]
internal/formats/redirect: []
internal/files/layers: [internal/files/archive, internal/network/plainhttp, test/util/filetest]
internal/files/uploads: [internal/files/archive, test/util/filetest, test/util/require]
internal/network/imagelookup: [internal/base/imageconfig, internal/network/egress, internal/network/registry, test/util/fixture]
internal/network/logins: []
internal/network/plainhttp: []
internal/controller/webhook: [crds, internal/api/conversion, internal/api/defaulting, internal/api/fields, internal/api/validation, internal/base/fastjson,
  internal/base/jsoncursor, internal/formats/pac, internal/formats/velero, internal/controller/webhook/certificate, internal/engine/variables, test/simulation/apiserver, test/util/cputime,
  test/util/race, test/util/require, test/util/testserver]
internal/controller/webhook/certificate: [crds, test/simulation/apiserver, test/util/require, test/util/testserver]

# The reconcilers.
internal/formats/buildcache: [crds, internal/formats/cachespec, internal/formats/origin, test/util/require]
internal/formats/objectstate: [crds, internal/base/mounted, test/util/require]
internal/formats/origin: [crds, internal/base/collect, internal/formats/pac, test/util/require]
internal/formats/retrymemory: [crds, internal/base/collect, test/util/require]
internal/formats/stepusage: [crds]
reconcile/call: [internal/base/fastjson, internal/base/partial]
internal/engine/features/concurrency: [crds, fifo, indexer, internal/api/validation, internal/base/collect, internal/formats/externalqueue, internal/base/notes,
  internal/formats/pac, internal/engine/pipelinerun, internal/engine/pipelinerun/children, internal/engine/pipelinerun/failure,
  internal/engine/pipelinerun/planner, internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/runstatus, internal/engine/pipelinerun/scope,
  internal/engine/runclient, internal/engine/taskrun, internal/engine/taskrun/failure, internal/engine/taskrun/planner, internal/engine/taskrun/status,
  internal/engine/taskrun/taskspec, internal/engine/timing, internal/engine/variables, internal/formats/origin, reconcile/call, wire]
internal/engine/controls: [crds]
internal/engine/coschedule: [crds, fifo, indexer, internal/engine/placement, reconcile/call, wire]
internal/formats/frozen: [crds]
internal/engine/beside: [crds, internal/api/validation]
internal/formats/childname: []
internal/engine/describe: [crds]
internal/engine/features: [crds, internal/engine/features/caches, internal/engine/features/concurrency, internal/engine/features/failedlog,
  internal/engine/features/failures, internal/engine/features/local, internal/engine/features/masking, internal/engine/features/memory,
  internal/engine/features/prestart, internal/engine/features/registryworkspaces, internal/engine/features/rerun, internal/engine/features/reserve,
  internal/engine/features/restores, internal/engine/features/takeover, internal/engine/features/usage, internal/engine/pipelinerun, internal/engine/taskrun]
internal/engine/features/caches: [crds, internal/api/validation, internal/formats/buildtools, internal/formats/cachespec, internal/base/collect,
  internal/base/imageconfig, internal/base/notes, internal/formats/buildcache, internal/engine/features/masking, internal/engine/rejection, internal/engine/resolution,
  internal/engine/taskrun, internal/formats/layout, internal/engine/taskrun/planner, internal/engine/taskrun/pod, internal/engine/taskrun/status,
  internal/engine/taskrun/taskspec, internal/engine/taskrun/transfer, internal/engine/taskrun/workspace, internal/formats/origin, internal/formats/runwarning, reconcile/call,
  test/util/fixture, test/util/require]
internal/engine/features/failedlog: [crds, internal/base/collect, internal/base/notes, internal/engine/logsecrets, internal/engine/taskrun,
  internal/formats/layout, internal/engine/taskrun/planner, internal/engine/taskrun/status, internal/formats/keptlog, internal/formats/runwarning, reconcile/call]
internal/engine/features/failures: [crds, internal/base/collect, internal/base/notes, internal/formats/secretmarks, internal/engine/pipelinerun,
  internal/engine/pipelinerun/children, internal/engine/pipelinerun/dag, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/planner,
  internal/engine/rerunplan, internal/engine/taskrun, internal/engine/taskrun/planner, internal/formats/keptlog, internal/formats/runwarning, reconcile/call, test/util/require]
internal/engine/features/local: [crds, internal/base/collect, internal/formats/externalqueue, internal/base/notes, internal/formats/redirect,
  internal/engine/pipelinerun, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/planner, internal/engine/pipelinerun/runinfo,
  internal/engine/resolution, internal/engine/taskrun, internal/engine/taskrun/failure, internal/formats/layout, internal/engine/taskrun/planner,
  internal/engine/taskrun/pod, internal/engine/taskrun/taskspec, internal/engine/timing, test/util/fixture, test/util/require]
internal/engine/features/masking: [crds, internal/api/graph, internal/api/validation, internal/base/collect, internal/base/notes, internal/formats/secretfiles,
  internal/formats/secretmarks, internal/engine/logsecrets, internal/engine/pipelinerun, internal/engine/pipelinerun/check, internal/engine/pipelinerun/children,
  internal/engine/pipelinerun/dag, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/planner,
  internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/runstatus, internal/engine/pipelinerun/scope, internal/engine/taskrun,
  internal/formats/layout, internal/engine/taskrun/planner, internal/engine/taskrun/pod, internal/engine/taskrun/status, reconcile/call,
  test/util/fixture, test/util/require]
internal/engine/features/memory: [crds, internal/engine/features/reserve, internal/engine/taskrun, internal/formats/layout,
  internal/engine/taskrun/planner, internal/engine/taskrun/pod, internal/engine/taskrun/status, internal/engine/taskrun/taskspec, internal/formats/retrymemory,
  test/util/fixture]
internal/engine/features/registryworkspaces: [crds, internal/api/reference, internal/api/validation, internal/base/collect, internal/base/imageconfig,
  internal/base/notes, internal/engine/controls, internal/engine/legacy, internal/engine/lostfiles, internal/engine/pipelinerun,
  internal/engine/pipelinerun/children, internal/engine/pipelinerun/dag, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/failure,
  internal/engine/pipelinerun/planner, internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/runstatus, internal/engine/rerunplan,
  internal/engine/taskrun, internal/engine/taskrun/failure, internal/formats/layout, internal/engine/taskrun/planner, internal/engine/taskrun/pod,
  internal/engine/taskrun/status, internal/engine/taskrun/taskspec, internal/engine/taskrun/transfer, internal/engine/taskrun/workspace, internal/engine/timing,
  internal/formats/runwarning, test/util/fixture, test/util/require]
internal/engine/features/reserve: [crds, internal/engine/taskrun, internal/formats/layout, internal/engine/taskrun/pod, internal/engine/taskrun/taskspec,
  internal/formats/runwarning, test/util/fixture]
internal/engine/features/restores: [crds, internal/formats/velero, internal/engine/pipelinerun, internal/engine/pipelinerun/failure,
  internal/engine/pipelinerun/planner, internal/engine/taskrun, internal/engine/taskrun/failure, internal/engine/taskrun/planner]
internal/engine/features/takeover: [crds, internal/base/collect, internal/base/notes, internal/engine/beside, internal/engine/legacy,
  internal/engine/pipelinerun, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/planner, internal/engine/pipelinerun/runinfo,
  internal/engine/placement, internal/engine/taskrun, internal/engine/taskrun/planner, internal/engine/taskrun/status, internal/engine/taskrun/taskspec,
  internal/engine/taskrun/workspace]
internal/engine/features/usage: [crds, internal/base/collect, internal/engine/taskrun, internal/formats/layout, internal/engine/taskrun/planner,
  internal/engine/taskrun/pod, internal/engine/taskrun/status, internal/formats/stepusage]
internal/engine/legacy: [crds, internal/api/graph, internal/engine/pipelinerun/expand, internal/formats/layout, internal/engine/variables]
internal/engine/logsecrets: [crds, internal/formats/secretfiles, internal/formats/secretmarks, internal/formats/layout, internal/engine/taskrun/pod]
internal/engine/lostfiles: [crds, internal/engine/legacy]
internal/engine/pipelinerun: [crds, fifo, indexer, internal/api/defaulting, internal/api/validation, internal/base/collect, internal/base/notes,
  internal/formats/pac, internal/base/partial, internal/engine/beside, internal/engine/controls, internal/engine/pipelinerun/check,
  internal/engine/pipelinerun/children, internal/engine/pipelinerun/dag, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/planner,
  internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/runstatus, internal/engine/placement, internal/engine/rejection, internal/engine/resolution,
  internal/engine/runclient, internal/formats/layout, internal/engine/taskrun/status, internal/engine/timing, internal/engine/variables,
  internal/formats/runwarning, reconcile, reconcile/call, test/util/golden, test/util/reconciletest, test/util/transcript, test/util/verdicts, wire]
internal/engine/pipelinerun/check: [crds, internal/api/defaulting, internal/api/graph, internal/api/reference, internal/api/validation,
  internal/formats/childname, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/matrix,
  internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/scope, internal/engine/resolution, internal/engine/variables, internal/formats/runwarning]
internal/engine/pipelinerun/children: [crds, internal/api/defaulting, internal/api/graph, internal/api/reference, internal/base/notes, internal/formats/pac,
  internal/engine/controls, internal/engine/legacy, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/matrix, internal/engine/pipelinerun/runinfo,
  internal/engine/pipelinerun/scope, internal/engine/placement, internal/engine/resolution, internal/engine/variables, internal/formats/origin]
internal/engine/pipelinerun/dag: [crds, internal/api/expression, internal/api/graph, internal/api/reference, internal/base/notes, internal/engine/controls,
  internal/engine/legacy, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/matrix,
  internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/scope, internal/engine/variables]
internal/engine/pipelinerun/expand: [crds, internal/api/reference, internal/engine/variables]
internal/engine/pipelinerun/failure: [crds]
internal/engine/pipelinerun/matrix: [crds, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/failure, internal/engine/variables]
internal/engine/pipelinerun/planner: [crds, internal/api/defaulting, internal/base/collect, internal/base/notes, internal/engine/controls,
  internal/engine/describe, internal/formats/frozen, internal/engine/pipelinerun/check, internal/engine/pipelinerun/children, internal/engine/pipelinerun/dag,
  internal/engine/pipelinerun/expand, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/runstatus,
  internal/engine/pipelinerun/scope, internal/engine/placement, internal/engine/rejection, internal/engine/resolution, internal/engine/timing,
  internal/engine/variables, internal/formats/origin, internal/formats/runwarning]
internal/engine/pipelinerun/runinfo: [crds, internal/formats/childname, internal/formats/frozen, internal/engine/legacy, internal/engine/pipelinerun/expand,
  internal/engine/resolution, internal/engine/timing, internal/engine/variables]
internal/engine/pipelinerun/runstatus: [crds, internal/api/reference, internal/base/collect, internal/engine/describe, internal/engine/pipelinerun/dag,
  internal/engine/pipelinerun/expand, internal/engine/pipelinerun/failure, internal/engine/pipelinerun/runinfo, internal/engine/timing,
  internal/engine/variables, internal/formats/origin]
internal/engine/pipelinerun/scope: [crds, internal/api/graph, internal/api/reference, internal/engine/legacy, internal/engine/pipelinerun/expand,
  internal/engine/pipelinerun/failure, internal/engine/pipelinerun/matrix, internal/engine/pipelinerun/runinfo, internal/engine/variables]
internal/engine/pipelinerun_test: [internal/controller/settings, internal/engine/features, internal/engine/features/concurrency,
  internal/engine/features/prestart, test/simulation/apiserver, test/util/require, test/util/testserver]
internal/engine/placement: [crds, internal/api/defaulting]
internal/engine/rejection: []
internal/engine/taskrun: [crds, indexer, internal/api/defaulting, internal/api/validation, internal/base/imageconfig, internal/base/mounted,
  internal/base/notes, internal/engine/beside, internal/engine/coschedule, internal/engine/placement, internal/engine/rejection, internal/engine/resolution,
  internal/formats/retrywait, internal/engine/runclient, internal/formats/layout, internal/engine/taskrun/planner, internal/engine/taskrun/pod,
  internal/engine/taskrun/status, internal/engine/taskrun/taskspec, internal/engine/taskrun/workspace, internal/engine/timing, internal/engine/variables,
  internal/network/imagelookup, internal/network/registry, internal/formats/runwarning, reconcile, reconcile/call, test/util/fixture, test/util/golden,
  test/util/reconciletest, test/util/require, test/util/transcript, test/util/verdicts, wire]
internal/engine/taskrun/failure: [crds]
internal/formats/layout: [crds, internal/formats/childname]
internal/engine/taskrun/planner: [crds, internal/base/collect, internal/base/notes, internal/engine/controls, internal/engine/describe, internal/formats/frozen,
  internal/engine/placement, internal/engine/rejection, internal/engine/resolution, internal/formats/retrywait, internal/engine/taskrun/failure,
  internal/formats/layout, internal/engine/taskrun/pod, internal/engine/taskrun/status, internal/engine/taskrun/taskspec,
  internal/engine/taskrun/workspace, internal/engine/timing, internal/engine/variables, internal/formats/retrymemory, internal/formats/runwarning]
internal/engine/taskrun/pod: [crds, internal/api/defaulting, internal/api/reference, internal/api/validation, internal/base/collect, internal/base/imageconfig,
  internal/base/kubeletvars, internal/base/mounted, internal/base/notes, internal/engine/legacy, internal/engine/resolution, internal/engine/taskrun/failure,
  internal/formats/layout, internal/engine/taskrun/taskspec, internal/engine/taskrun/workspace, internal/engine/variables, test/util/cputime,
  test/util/fixture]
internal/engine/taskrun/status: [crds, internal/base/collect, internal/formats/logcipher, internal/engine/controls, internal/engine/describe,
  internal/engine/taskrun/failure, internal/formats/layout, internal/engine/taskrun/taskspec, test/util/fixture]
internal/engine/taskrun/taskspec: [crds, internal/api/defaulting, internal/api/expression, internal/api/reference, internal/api/validation,
  internal/formats/childname, internal/engine/resolution, internal/engine/taskrun/failure, internal/formats/layout, internal/engine/taskrun/workspace,
  internal/engine/variables, internal/formats/runwarning, test/util/cputime, test/util/fixture]
internal/engine/taskrun/transfer: [crds, internal/base/notes, internal/formats/layout, internal/engine/taskrun/planner, internal/engine/taskrun/pod,
  internal/network/plainhttp, test/util/fixture]
internal/engine/taskrun/workspace: [crds, internal/api/validation, internal/formats/layout, internal/engine/variables]
internal/engine/taskrun_test: [internal/controller/settings, internal/engine/features, internal/engine/features/concurrency, internal/engine/features/prestart]
internal/engine/features/prestart: [crds, fifo, handler, indexer, internal/api/reference, internal/api/validation, internal/base/kubeletvars,
  internal/base/mounted, internal/base/notes, internal/formats/pac, internal/formats/secretmarks, internal/formats/childname, internal/engine/pipelinerun,
  internal/engine/pipelinerun/children, internal/engine/pipelinerun/dag, internal/engine/pipelinerun/expand, internal/engine/pipelinerun/planner,
  internal/engine/pipelinerun/runinfo, internal/engine/placement, internal/engine/rejection, internal/engine/taskrun, internal/formats/layout,
  internal/engine/taskrun/planner, internal/engine/taskrun/pod, internal/engine/taskrun/status, internal/engine/taskrun/taskspec, internal/engine/timing,
  internal/engine/variables, internal/formats/waitingpod, internal/formats/objectstate, internal/formats/runwarning, reconcile, reconcile/call, test/util/fixture,
  test/util/reconciletest, wire, workqueue]
internal/engine/features/rerun: [crds, internal/api/reference, internal/api/validation, internal/base/collect, internal/base/notes, internal/formats/pac,
  internal/engine/pipelinerun, internal/engine/pipelinerun/check, internal/engine/pipelinerun/dag, internal/engine/pipelinerun/expand,
  internal/engine/pipelinerun/failure, internal/engine/pipelinerun/planner, internal/engine/pipelinerun/runinfo, internal/engine/pipelinerun/runstatus,
  internal/engine/pipelinerun/scope, internal/engine/placement, internal/engine/rerunplan, internal/engine/resolution, internal/engine/runclient,
  internal/engine/taskrun, internal/formats/layout, internal/engine/taskrun/planner, internal/engine/taskrun/pod, internal/engine/taskrun/status,
  internal/engine/taskrun/taskspec, internal/formats/objectstate, internal/formats/origin, internal/formats/runwarning, reconcile/call]
internal/engine/resolution: [crds, internal/api/conversion, internal/api/defaulting, internal/api/fields, internal/api/validation, internal/formats/velero,
  internal/base/yamlread, internal/engine/variables, internal/formats/origin]
internal/formats/retrywait: [crds, internal/base/collect]
internal/engine/runclient: [crds, internal/api/validation, internal/base/collect, internal/formats/secretmarks, internal/engine/beside, internal/engine/rejection,
  internal/engine/resolution, internal/formats/runwarning, reconcile, reconcile/call, wire]
internal/engine/timing: []
internal/engine/variables: [crds, internal/api/defaulting, internal/api/expression, internal/api/reference, internal/base/jsontree, test/util/cputime]
internal/formats/waitingpod: []

# Test support.
test/util/audit: []
test/util/benchmark: []
test/util/cgroup: []
test/util/configtest: [internal/controller/config]
test/util/cputime: []
test/util/filetest: []
test/faultproxy: []
test/util/fixture: [crds, internal/engine/variables]
test/util/golden: []
test/util/hostedregistry: []
test/util/modelcluster: [test/simulation/apiserver, test/simulation/kubelet, test/simulation/schedule]
test/util/race: []
test/util/remotes: []
test/util/require: []
test/simulation: [crds, internal/formats/pac, test/simulation/apiserver, test/simulation/kubelet, test/simulation/schedule, test/util/golden]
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
test/util/reconciletest: [crds, fifo, indexer, reconcile, test/util/fixture, test/util/transcript, wire]
test/util/tracetest: []
test/util/transcript: []
test/util/verdicts: []

# The process around the stages. Package main may import everything.
internal/cli: [crds, fifo, handler, indexer, internal/formats/secretmarks, internal/cli/cluster, internal/cli/cmd/attach, internal/cli/cmd/caches,
  internal/cli/cmd/cancel, internal/cli/cmd/config, internal/cli/cmd/deleteruns, internal/cli/cmd/describe, internal/cli/cmd/download,
  internal/cli/cmd/initrepo, internal/cli/cmd/lint, internal/cli/cmd/list, internal/cli/cmd/logs, internal/cli/cmd/man, internal/cli/cmd/preflight,
  internal/cli/cmd/prune, internal/cli/cmd/rerun, internal/cli/cmd/resources, internal/cli/cmd/run, internal/cli/cmd/version, internal/cli/cmd/why,
  internal/cli/command, internal/cli/describe, internal/cli/git, internal/cli/preflight, internal/cli/project, internal/cli/runarg, internal/cli/runspec,
  internal/controller/config, internal/controller/inspect, internal/controller/manager, internal/controller/runs, internal/formats/origin, reconcile, reflector,
  test/simulation/apiserver, test/util/filetest, test/util/golden, test/util/require, test/util/testserver, test/util/testterminal, wire, workqueue]
internal/cli/cmd/run/check: [crds, internal/base/collect, internal/cli/cluster, internal/cli/command, internal/cli/lint, internal/cli/cmd/run/plan, internal/cli/runspec]
internal/cli/cluster: [crds, internal/base/collect, internal/formats/pac, internal/cli/command, internal/cli/runspec, internal/cli/terminal,
  internal/controller/config/option, reconcile/call, test/simulation/apiserver, test/util/require, test/util/testserver]
internal/cli/cmd/attach: [crds, internal/cli/command, internal/cli/cmd/run/debugshell, internal/cli/logs, internal/cli/runarg]
internal/cli/cmd/caches: [crds, internal/formats/buildtools, internal/formats/buildcache, internal/cli/cluster, internal/cli/command, internal/cli/runarg,
  internal/cli/terminal, internal/controller/config/option, internal/engine/resolution, internal/engine/runclient, reconcile/call]
internal/cli/cmd/cancel: [crds, internal/cli/command, internal/cli/runarg, internal/cli/terminal]
internal/cli/cmd/config: [internal/base/collect, internal/cli/cluster, internal/cli/command, internal/cli/terminal, internal/controller/config,
  internal/controller/config/option, internal/controller/manager, internal/controller/settings, internal/remote/resolver]
internal/cli/cmd/deleteruns: [crds, internal/base/collect, internal/cli/cluster, internal/cli/command, internal/cli/runarg, internal/cli/runlist,
  internal/cli/sleep]
internal/cli/cmd/describe: [internal/cli/command, internal/cli/describe, internal/cli/runarg, internal/controller/config/option]
internal/cli/cmd/download: [internal/cli/command, internal/cli/cmd/run/download, internal/cli/cmd/run/helperpod, internal/cli/runarg]
internal/cli/cmd/initrepo: [internal/base/collect, internal/base/utf8text, internal/base/yamlread, internal/cli/command, internal/cli/git, internal/cli/lint,
  internal/cli/worktree, test/util/filetest, test/util/require]
internal/cli/cmd/lint: [internal/cli/command, internal/cli/lint, internal/controller/config, internal/controller/config/option, internal/controller/manager,
  internal/controller/settings]
internal/cli/cmd/list: [internal/base/collect, internal/cli/cluster, internal/cli/command, internal/cli/runarg, internal/cli/runlist, internal/cli/sleep,
  internal/controller/config/option]
internal/cli/cmd/logs: [internal/cli/command, internal/cli/describe, internal/cli/logs, internal/cli/runarg]
internal/cli/cmd/man: [internal/cli/command, internal/controller/config]
internal/cli/cmd/preflight: [internal/cli/cluster, internal/cli/command, internal/cli/preflight, internal/controller/config, internal/controller/config/option]
internal/cli/cmd/prune: [internal/cli/cluster, internal/cli/command, internal/cli/terminal, internal/controller/config/option, internal/controller/prune]
internal/cli/cmd/rerun: [crds, internal/cli/command, internal/cli/describe, internal/cli/logs, internal/cli/project, internal/cli/rerun, internal/cli/runarg]
internal/cli/cmd/resources: [crds, internal/base/collect, internal/cli/cluster, internal/cli/command, internal/cli/identity, internal/cli/project,
  internal/cli/runarg, internal/cli/runspec, internal/cli/terminal, internal/cli/usage, internal/controller/config/option, reconcile/call]
internal/cli/cmd/run: [crds, internal/base/collect, internal/cli/cmd/run/check, internal/cli/cluster, internal/cli/command, internal/cli/cmd/run/definitions,
  internal/cli/describe, internal/cli/cmd/run/download, internal/cli/cmd/run/execute, internal/cli/cmd/run/lastrun, internal/cli/lint, internal/cli/cmd/run/live, internal/cli/logs,
  internal/cli/cmd/run/plan, internal/cli/project, internal/cli/runspec, internal/cli/cmd/run/secrets, internal/cli/cmd/run/settings, internal/cli/terminal, internal/cli/worktree,
  test/util/filetest, test/util/require]
internal/cli/cmd/version: [internal/cli/command, internal/controller/config, internal/controller/config/option]
internal/cli/cmd/why: [internal/cli/command, internal/cli/complete, internal/cli/runarg, internal/cli/why, internal/controller/config/option,
  internal/controller/leader]
internal/cli/command: [internal/base/yamlread, internal/cli/lint, internal/cli/terminal, test/util/require]
internal/cli/complete: [crds, internal/cli/cluster, test/simulation/apiserver, test/util/testserver]
internal/cli/cmd/run/debugshell: [crds, internal/cli/cluster, internal/cli/command, internal/cli/logs, test/simulation/apiserver, test/util/testserver]
internal/cli/cmd/run/definitions: [crds, internal/api/expression, internal/api/reference, internal/api/validation, internal/base/collect, internal/formats/redirect,
  internal/base/yamlread, internal/cli/git, internal/cli/lint, internal/cli/runspec]
internal/cli/describe: [crds, internal/api/graph, internal/api/reference, internal/formats/cachespec, internal/base/collect, internal/formats/externalqueue,
  internal/formats/pac, internal/formats/secretfiles, internal/formats/secretmarks, internal/cli/cluster, internal/cli/command, internal/cli/identity, internal/cli/logs,
  internal/cli/runspec, internal/cli/sleep, internal/cli/terminal, internal/cli/usage, internal/engine/logsecrets, internal/engine/rerunplan,
  internal/formats/retrywait, internal/formats/layout, internal/formats/keptlog, internal/formats/origin, internal/formats/retrymemory, internal/formats/runwarning, internal/formats/stepusage,
  test/simulation/apiserver, test/util/golden, test/util/require, test/util/testserver]
internal/cli/cmd/run/download: [crds, internal/cli/cluster, internal/cli/cmd/run/helperpod, internal/cli/cmd/run/plan, internal/cli/runspec, internal/cli/terminal,
  internal/cli/worktree, internal/engine/placement, internal/engine/variables, internal/files/uploads, reconcile/call, test/util/filetest, test/util/require]
internal/cli/cmd/run/execute: [crds, internal/engine/variables,
  internal/api/defaulting, internal/base/collect, internal/formats/externalqueue, internal/formats/redirect, internal/cli/cluster,
  internal/cli/command, internal/cli/cmd/run/debugshell, internal/cli/cmd/run/definitions, internal/cli/describe, internal/cli/cmd/run/download, internal/cli/git,
  internal/cli/cmd/run/helperpod, internal/cli/lint, internal/cli/cmd/run/live, internal/cli/logs, internal/cli/cmd/run/plan, internal/cli/project, internal/cli/runspec,
  internal/cli/cmd/run/secrets, internal/cli/cmd/run/upload, internal/cli/worktree, internal/files/uploads, reconcile/call, test/simulation/apiserver, test/util/filetest,
  test/util/require, test/util/testserver]
internal/cli/git: [internal/cli/identity, test/util/filetest, test/util/require]
internal/cli/gitdir: [internal/formats/redirect, internal/cli/git, internal/files/uploads, test/util/require]
internal/cli/cmd/run/helperpod: [crds, internal/api/defaulting, internal/cli/cluster, internal/cli/command, internal/cli/logs, internal/cli/runspec,
  internal/engine/timing, internal/engine/variables, internal/formats/runwarning, reconcile/call, test/simulation/apiserver, test/util/require, test/util/testserver]
internal/cli/identity: [crds, internal/base/collect, internal/formats/pac, test/util/require]
internal/cli/cmd/run/lastrun: [crds, internal/cli/cluster, internal/cli/command, internal/cli/cmd/run/definitions, internal/cli/describe, internal/cli/lint,
  internal/cli/runspec, internal/cli/worktree]
internal/cli/lint: [crds, internal/api/conversion, internal/api/defaulting, internal/api/fields, internal/api/graph, internal/api/reference,
  internal/api/validation, internal/formats/cachespec, internal/base/collect, internal/base/editdistance, internal/formats/pac, internal/base/utf8text,
  internal/base/yamlread, internal/cli/runspec, internal/cli/worktree, internal/controller/webhook, internal/engine/variables, internal/remote/resolver,
  test/util/cputime, test/util/require]
internal/cli/cmd/run/live: [internal/base/collect, internal/cli/describe, internal/cli/logs, internal/cli/sleep, internal/cli/terminal, internal/cli/worktree]
internal/cli/logs: [crds, internal/api/graph, internal/base/collect, internal/formats/secretmarks, internal/cli/cluster, internal/cli/command,
  internal/cli/runspec, internal/cli/sleep, internal/cli/terminal, internal/formats/retrywait, reconcile/call, test/simulation/apiserver, test/util/require,
  test/util/testserver]
internal/cli/cmd/run/plan: [crds, internal/files/uploads,
  internal/api/defaulting, internal/api/graph, internal/api/reference, internal/api/validation, internal/base/collect,
  internal/formats/redirect, internal/cli/command, internal/cli/cmd/run/definitions, internal/cli/git, internal/cli/gitdir, internal/cli/lint, internal/cli/runspec,
  internal/cli/worktree, internal/engine/pipelinerun/matrix, internal/engine/placement, internal/engine/resolution, internal/engine/variables,
  internal/files/uploads, internal/formats/origin, test/util/filetest, test/util/require]
internal/cli/preflight: [crds, internal/api/defaulting,
  internal/api/reference, internal/api/validation, internal/base/collect, internal/cli/cluster, internal/cli/runspec,
  internal/cli/terminal, internal/engine/pipelinerun/runinfo, internal/engine/variables,
  internal/controller/config, internal/controller/manager, internal/controller/settings, internal/engine/rerunplan, internal/engine/resolution,
  internal/remote/resolver, internal/remote/resolver/git, test/util/golden, test/util/require, test/util/testserver]
internal/cli/project: [internal/base/utf8text, internal/base/yamlread, internal/cli/git, internal/cli/identity, internal/cli/worktree]
internal/cli/rerun: [crds, internal/api/defaulting, internal/api/validation, internal/base/collect, internal/base/mounted, internal/formats/pac,
  internal/cli/cluster, internal/cli/command, internal/cli/identity, internal/cli/runspec, internal/cli/terminal, internal/engine/pipelinerun,
  internal/engine/pipelinerun/runinfo, internal/engine/placement, internal/engine/rerunplan, internal/engine/resolution, internal/engine/variables,
  internal/formats/objectstate, internal/formats/origin, reconcile/call, test/util/reconciletest, test/util/require, test/util/testserver]
internal/cli/runarg: [crds, internal/cli/cluster, internal/cli/command, internal/cli/complete, internal/cli/identity, internal/cli/project,
  internal/cli/runspec, internal/cli/cmd/run/settings, internal/cli/terminal, internal/controller/config/option]
internal/cli/runlist: [crds, internal/base/collect, internal/cli/cluster, internal/cli/command, internal/cli/describe, internal/cli/runspec,
  internal/cli/terminal, test/util/require]
internal/cli/runspec: [crds, internal/api/graph, internal/api/reference, internal/base/collect, internal/formats/pac, internal/formats/secretmarks,
  internal/engine/rerunplan, test/util/require]
internal/cli/cmd/run/secrets: [crds, internal/cli/cluster, internal/cli/cmd/run/plan, internal/cli/runspec, internal/cli/worktree, test/util/require]
internal/cli/cmd/run/settings: [internal/base/collect, internal/cli/cluster, internal/cli/command, internal/cli/cmd/run/definitions, internal/cli/cmd/run/plan, internal/cli/project,
  internal/cli/terminal, internal/controller/config/option, test/util/require]
internal/cli/sleep: []
internal/cli/terminal: [internal/base/collect]
internal/cli/cmd/run/upload: [crds, internal/base/collect, internal/formats/redirect, internal/cli/cluster, internal/cli/command, internal/cli/cmd/run/helperpod,
  internal/cli/identity, internal/cli/cmd/run/plan, internal/cli/runspec, internal/cli/sleep, internal/cli/terminal, internal/cli/worktree, internal/files/uploads,
  reconcile/call, test/util/require]
internal/cli/usage: [crds, internal/base/collect, internal/base/yamlread, internal/cli/command, internal/cli/terminal, internal/formats/stepusage, test/util/require]
internal/cli/why: [internal/cli/command, internal/cli/terminal, internal/controller/guard, internal/controller/inspect, internal/controller/shard,
  test/simulation/apiserver, test/util/require, test/util/testserver, workqueue]
internal/cli/worktree: [crds, internal/base/collect, internal/base/utf8text, internal/cli/git, internal/cli/gitdir, internal/cli/sleep, internal/cli/terminal,
  internal/files/uploads, test/util/filetest, test/util/require]
internal/controller/config: [internal/base/yamlread, internal/controller/config/option, internal/controller/settings, internal/controller/shard,
  internal/controller/tracing, internal/network/egress, internal/network/imagelookup, test/util/golden, test/util/require]
internal/controller/config/option: []
internal/base/deepcopy: [crds]
internal/remote/dryrun: [crds, internal/api/validation, internal/base/collect, internal/engine/rejection, internal/engine/resolution, reconcile/call]
internal/network/egress: [internal/network/plainhttp]
internal/formats/externalqueue: []
internal/base/fastjson: [internal/base/jsoncursor]
internal/base/jsoncursor: []
internal/controller/guard: [test/util/require]
internal/base/hook: []
internal/base/imageconfig: []
internal/base/jsontree: [crds, test/util/require]
internal/controller/inspect: [fifo, handler, indexer, predicate, reconcile, reflector, test/util/golden, test/util/require, wire, workqueue]
internal/controller/leader: [internal/controller/config, internal/controller/shard, reconcile, test/simulation/apiserver, test/util/configtest, test/util/race,
  test/util/require, test/util/testserver]
internal/controller/manager: [crds, fifo, handler, indexer, internal/api/defaulting, internal/api/validation, internal/controller/cloudevents,
  internal/controller/config, internal/controller/events, internal/controller/guard, internal/controller/inspect, internal/controller/leader,
  internal/controller/metrics, internal/controller/probes, internal/controller/prune, internal/controller/runs, internal/controller/settings,
  internal/controller/shard, internal/controller/stagemetrics,
  internal/controller/tracing, internal/controller/webhook, internal/controller/webhook/certificate, internal/engine/pipelinerun, internal/engine/resolution,
  internal/engine/taskrun, internal/network/egress, internal/network/imagelookup, internal/network/plainhttp, internal/network/registry, internal/remote/dryrun,
  internal/remote/resolver, reconcile, reconcile/call, reflector, test/util/configtest, test/util/require, transform, wire, workqueue]
internal/controller/events: [reconcile/call, test/util/require]
internal/controller/probes: [fifo, reflector]
internal/controller/stagemetrics: [fifo, indexer, reconcile, reflector, wire, workqueue]
internal/controller/metrics: [crds, fifo, handler, indexer, internal/formats/cachespec, internal/controller/cloudevents, internal/controller/prune,
  internal/controller/stagemetrics,
  internal/controller/runs, internal/controller/settings, internal/controller/shard, internal/controller/tracing, internal/controller/webhook,
  internal/engine/features, internal/engine/pipelinerun, internal/engine/taskrun, internal/formats/waitingpod, internal/formats/runwarning, reconcile, reflector,
  test/util/golden, test/util/reconciletest, test/util/require, test/util/testserver, wire, workqueue]
internal/base/kubeletvars: []
internal/base/notes: []
internal/formats/pac: []
internal/formats/buildtools: [test/util/filetest, test/util/require]
internal/formats/cachespec: [internal/formats/buildtools, test/util/require]
internal/base/collect: []
internal/base/editdistance: []
internal/formats/velero: [crds]
internal/base/mounted: [test/util/require]
internal/base/partial: []
internal/base/utf8text: []
internal/network/registry: [internal/network/egress, internal/network/logins, internal/network/plainhttp, test/util/hostedregistry, test/util/require]
internal/remote/resolver: [crds, internal/api/fields, internal/base/yamlread, internal/engine/resolution, internal/network/egress, internal/network/registry,
  internal/remote/resolver/git, test/util/remotes]
internal/remote/resolver/git: [internal/network/egress]
internal/controller/runs: [crds, fifo, handler, indexer, internal/formats/externalqueue, internal/formats/pac, internal/engine/pipelinerun, internal/engine/placement,
  test/util/require, wire, workqueue]
internal/controller/adopt: [crds, fifo, handler, indexer, internal/controller/runs, internal/engine/placement, internal/engine/rejection, reconcile,
  reconcile/call, wire, workqueue]
internal/controller/cloudevents: [crds, indexer, internal/api/conversion, reconcile/call, wire]
internal/controller/prune: [crds, fifo, indexer, internal/base/editdistance, internal/formats/pac, internal/base/yamlread, reconcile, reconcile/call,
  test/simulation/apiserver, test/util/golden, test/util/require, test/util/testserver, wire]
internal/controller/settings: [crds, internal/api/validation, internal/base/yamlread, internal/controller/config/option, internal/engine/pipelinerun,
  internal/engine/placement, internal/engine/taskrun, internal/network/plainhttp, internal/remote/trust, test/util/require, transform]
internal/controller/tracing: [crds, fifo, handler, indexer, internal/base/hook, internal/engine/pipelinerun, internal/engine/taskrun, reconcile, reflector,
  test/util/require, test/util/tracetest, wire, workqueue]
internal/remote/trust: [crds, internal/api/defaulting, internal/engine/resolution]
internal/base/yamlread: [internal/base/editdistance, internal/base/utf8text, test/util/require]
internal/engine/rerunplan: [crds, internal/api/defaulting, internal/api/graph, internal/api/reference, internal/base/collect, internal/base/mounted,
  internal/formats/pac, internal/formats/secretmarks, internal/formats/velero, internal/engine/lostfiles, internal/engine/pipelinerun/runinfo, internal/engine/variables,
  test/util/require]
internal/formats/keptlog: [crds, internal/base/collect]
internal/formats/runwarning: [crds, internal/base/collect, test/util/require]

# The course. The exercises' program stands alone.
examples/learn/exercises: [test/util/require]
examples/learn/exercises/program: [examples/learn/lab, test/simulation/apiserver]
examples/learn/lab: [test/simulation/apiserver]

# Examples, tests and tools.
examples/configcheck: [handler, indexer, informer, reconcile]
examples/explicit: [fifo, handler, indexer, predicate, reconcile, reconcile/call, reflector, transform, workqueue]
examples/foo: [indexer, informer, informer/informertest, predicate, reconcile, reflector, wire]
examples/pods: [fifo, handler, indexer, reconcile, reflector, test/simulation/apiserver, test/util/require, test/util/testserver, transform, wire, workqueue]
examples/tour: [internal/controller/inspect, test/stagetest, test/util/require, test/util/transcript]
examples/wait: [crds, fifo, handler, indexer, reconcile, reflector, test/simulation/apiserver, test/util/require, test/util/testserver, workqueue]
hack/demo: []
hack/pictures: [crds, fifo, indexer, internal/controller/inspect, reconcile, reflector, test/util/modelcluster, test/util/require, workqueue]
hack/site: []
test/cachetools: [internal/formats/buildtools, internal/formats/cachespec, internal/files/layers, test/util/require]
test/e2e: [crds, internal/formats/cachespec, internal/cli/describe, internal/cli/logs, internal/remote/trust, internal/formats/runwarning, internal/formats/stepusage,
  test/util/audit, test/util/benchmark, test/util/cgroup, test/util/fixture, test/util/remotes, test/util/require, test/util/testcluster, test/util/testimage, test/util/testterminal]
test/e2efaults: [crds, test/faultproxy, test/util/testcluster]
test/latency: [crds, test/util/audit, test/util/benchmark, test/util/cgroup, test/util/testcluster]
test/library: [crds, fifo, handler, indexer, predicate, reconcile, reconcile/call, reflector, test/simulation/apiserver, test/util/require,
  test/util/testserver, transform, wire, workqueue]
test/lint: [crds, test/util/golden]
test/operate: [crds, internal/engine/placement, test/util/audit, test/util/benchmark, test/util/cgroup, test/util/require, test/util/testcluster]
test/oracle: [crds, fifo, indexer, reflector, test/simulation/apiserver, test/util/testserver, transform, wire, workqueue]
test/parity: [crds, internal/api/validation, internal/cli/lint, internal/controller/webhook, test/differential, test/simulation/apiserver,
  test/simulation/kubelet, test/simulation/schedule, test/util/testcluster]
test/publish: []
test/pullrequests: [test/util/filetest, test/util/fixture, test/util/golden, test/util/require, test/util/testcluster, test/util/testimage]
test/tektonnames: [crds, internal/api/conversion, internal/controller/settings, internal/engine/taskrun, internal/remote/resolver,
  test/util/require, test/util/testcluster]
test/scale: [test/util/audit, test/util/benchmark, test/util/testcluster]

test/differential: [internal/api/validation, internal/controller/webhook]
