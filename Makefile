# `make` lists the targets, and `make help WHAT=sim` describes the variants of one.
#
# hack/targets.sh reads two kinds of comment from the rules below:
#   sim: ## TEXT                       a listed target
#   sim-plans: ### sim plans: TEXT     the rule behind `make sim WHAT=plans`; a target's first variant is its default
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
MAKEFLAGS += --no-print-directory
.DEFAULT_GOAL := help
.PHONY: $(shell sed -n 's/^\([a-z0-9-]*\):.*/\1/p' Makefile)

BUILD    := .build
GO       ?= go
DIR      ?= examples
FUZZTIME ?= 20s
REPLAYS  ?= 20
SEEDS    ?= 100
# The first seed. The quick tests use fixed seeds. The long runs draw one of a billion and print it; set FROM only to repeat a run.
FROM     ?= $(NEW_SEED)
NEW_SEED := $(shell echo $$((1000000 + RANDOM * 32768 + RANDOM)))
# 0.3.0+abcdef1 for a release, otherwise 0.3.0-dev.gabcdef1.
VERSION ?= $(shell hack/version.sh)
# Image tags and label values cannot contain a plus sign, so a release's tag omits the commit.
VERSION_TAG = $(firstword $(subst +, ,$(VERSION)))
LINT := $(CURDIR)/$(BUILD)/bin/golangci-lint run --config $(CURDIR)/.golangci.yml ./...
export CGO_ENABLED ?= 0
# With -trimpath, tests, tools and the image share one build cache, also between
# checkouts. make lint runs vet, so go test does not have to.
export GOFLAGS := $(sort $(shell $(GO) env GOFLAGS 2>/dev/null) -trimpath -vet=off)
# The releases that the install test upgrades from, oldest first. The runs that were recorded on the last one must keep working.
RELEASE_COMMITS := 383e0e7 a227d94 08948e1 0a8e3eb0 675f8b8e 358f4840 aaca8846 c94d26b0
FROM_RELEASES = $(if $(filter file,$(origin FROM)),$(RELEASE_COMMITS),$(FROM))

# Make ignores a misspelled variable, and runs other tests than you asked for. A known name is in capitals, and occurs in the source.
# An unknown name is not an error, because it may be meant for Go or another program.
GIVEN = $(foreach name,$(.VARIABLES),$(if $(filter command,$(origin $(name))),$(name)))
KNOWN = $(shell [[ '$(1)' != *[[:lower:]]* ]] && grep -rlwF -m1 --include=Makefile --include='*.sh' --include='*.go' --exclude-dir='.?*' '$(1)' .)
ifeq ($(MAKELEVEL),0)
$(foreach name,$(GIVEN),$(if $(call KNOWN,$(name)),,$(warning warning: no target uses the variable $(name); check its spelling)))
endif

# VARIANT runs the rule that WHAT selects. It clears WHAT, because nested calls of make would inherit it.
VARIANT = +@rule=$$(hack/targets.sh resolve $@ '$(WHAT)'); exec $(MAKE) $$rule WHAT=

# make unit runs these packages under the race detector.
CONCURRENT := informer|reflector|fifo|indexer|handler|workqueue|reconcile|examples/foo|internal/controller/(shard|leader|manager|runs|inspect|settings)|internal/remote/resolver|internal/cli/logs|test/stagetest
# make unit WHAT=fips runs these packages. FIPS mode cannot seed a second random generator in a synctest bubble,
# so it uses one thread and skips the test with many concurrent TLS handshakes.
CRYPTOGRAPHIC := ./entrypoint/transfer ./internal/engine/placement ./internal/engine/taskrun ./internal/engine/taskrun/pod \
	$(addprefix ./internal/,controller/webhook/... formats/childname controller/cloudevents controller/manager controller/tracing files/... network/... remote/...)
# make unit and .ci/run skip these tests. make unit WHAT=full runs all but the first, which is make sim WHAT=mutations.
SLOWEST := EachMutationIsCaught|BeforeItExpires|RecordedTraffic|OnlyUsedPermissions|ShardedSimulationIs|OneLargeMatrixAfterAnother
SLOWEST := $(SLOWEST)|ChecksNameEachMistake|ChaptersPassWithLater|AcceptADifferentProgram|GenerateIsDeterministic|ImageDigestIsReproducible
SLOWEST := $(SLOWEST)|BothSidesRead|ReplayRejectsMerged|AboutAsLargeAs|SameSeedGeneratesTheSameObjects|RunsHaveUniqueKeys
# make check and make test also skip these tests. make unit and .ci/run run them.
SLOW := $(SLOWEST)|ShardsWriteOnly|SystematicFaults|TestSimulationIsDeterministic|PrestartBreaksNo|ControlsBreakNo|RetestsBreakNo|ReuseBreakNo|DeploymentsBreakNo|DefinitionsBreakNo|SmallAndStatic|DiffCompiles
# With -short, random tests draw fewer cases. Many tests wait, so more packages run at once than the machine has cores.
SAMPLE := -short
UNIT = test $(SAMPLE) -timeout 1h -p $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 1)))

##@ Start here

demo: ## start a cluster, install Millrace and run an example
	$(VARIANT)

demo-pipeline: ### demo pipeline: run an example pipeline, on kind or minikube if that is the current context (KUBECONFIG and IMAGE: on any cluster)
	@hack/demo/demo.sh

demo-devcluster: ### demo devcluster: run it on a temporary cluster, whatever the current context; needs root
	@hack/demo/demo.sh devcluster

demo-foo: ### demo foo: run the sample Foo controller, built on the stages, against a temporary cluster
	@examples/foo/demo.sh

demo-vm: ### demo vm: run the demo on cgroup v2, in QEMU with Debian's kernel and systemd (20 minutes without KVM)
	@hack/vm.sh 'make demo'

learn: ## learn how an informer works; needs no cluster
	$(VARIANT)

# EXERCISES builds the program instead of using go run, which would add a line to the output of a failed check.
EXERCISES = $(GO) build -o $(BUILD)/bin/learn ./examples/learn/exercises && \
	$(BUILD)/bin/learn $(if $(MODULE),-dir '$(MODULE)') -chapter '$(CHAPTER)' -namespace '$(NAMESPACE)'

learn-check: ### learn check: create your module for the course "Build an informer", and check it (CHAPTER=n: one chapter; MODULE=my-informer)
	@$(EXERCISES) check

learn-hint: ### learn hint: print hints for the current chapter (or CHAPTER=n)
	@$(EXERCISES) hint

learn-solution: ### learn solution: print a solution to the current chapter (or CHAPTER=n)
	@$(EXERCISES) solution

learn-cluster: ### learn cluster: test your finished program in NAMESPACE of the cluster in KUBECONFIG
	@$(EXERCISES) cluster

learn-mutants: ### learn mutants: test the course's checks with automatic and hand-written mistakes; needs gcc for the race detector
	$(GO) test ./examples/learn/exercises -count=1 -timeout=1h -v -thorough | grep --line-buffered -Ev '^ *(=== |--- PASS)'

tour: ### learn tour: trace one object through every stage (STEP=1: pause at each stage; WEB=1: show it in a browser)
	@$(GO) run ./examples/tour $(if $(STEP),-step) $(if $(WEB),-web localhost:8042)

check: ## lint and test what changed since main (or BASE=COMMIT); needs no root or cluster
	@SKIP='$(SLOW)' hack/check.sh

test: ## run the unit tests, then run pipelines on a temporary cluster; needs root
	$(VARIANT)

test-quick: ### test quick: test the main module and run the core end-to-end tests (KEEP=1: keep the cluster)
	$(if $(SUITES),$(error SUITES needs WHAT=long))
	$(if $(ONLY),$(error make test has no ONLY; see "Run one test" in CONTRIBUTING.md))
	@test/e2e/gate.sh

test-long: ### test long: run the suites that are too slow for .ci/run and cover your change; the same command resumes (BASE=COMMIT; SUITES=all or 'NAME…'; LIST=1)
	@test/e2e/long.sh

verify: ### test all: run the whole gate, as .ci/run does, and then the long suites
	EXTRA=1 $(MAKE) test SUITES=
	$(MAKE) test-long SUITES=all

generate: ## regenerate the CRDs, the reference pages and the lists of flags, keys and metrics
	$(VARIANT)

generate-committed: crds annotations ### generate committed: regenerate the committed files that need neither a cluster nor a browser
	$(GO) test $(addprefix ./internal/controller/,config metrics) ./internal/cli -short -update

##@ Test without a cluster

lint: ## run the static checks
	$(VARIANT)

lint-all: lint-go lint-modules lint-docs interfaces rules lint-workflows ### lint all: every variant below, and golangci-lint on the other modules

lint-modules: $(BUILD)/bin/golangci-lint
	cd hack/tools/crdgen && $(LINT)
	cd hack/tools/manifests && $(LINT)
	cd internal/image && $(LINT)
	cd bench && $(LINT)
	cd crcache && $(LINT)
	cd devcluster && $(LINT)

lint-go: $(BUILD)/bin/golangci-lint ### lint go: run golangci-lint on the main module
	$(LINT) --build-tags e2e

lint-docs: ### lint docs: check the import rules, and the links, commands and quoted code in the docs
	$(GO) test ./test/lint

interfaces: ### lint interfaces: compare flags, config keys, chart values, routes and metrics with their golden files (UPDATE=1: rewrite the files)
	$(GO) test ./internal/cli $(addprefix ./internal/controller/,config metrics prune) ./test/lint -run 'MatchGoldenList$$' $(if $(UPDATE),-update)

rules: $(BUILD)/bin/promtool ### lint alerts: test the alerting rules with promtool
	@$(GO) -C hack/tools/manifests run . -out $(CURDIR)/$(BUILD)/rules -version $(VERSION_TAG) >/dev/null
	cd $(BUILD)/rules && ../bin/promtool check rules millrace.rules && ../bin/promtool test rules rules_test.yaml

lint-workflows: $(BUILD)/bin/actionlint ### lint workflows: validate the GitHub workflows with actionlint
	$< -shellcheck= -pyflakes= .github/workflows/*.yml

unit: ## run the unit tests and a few simulations
	$(VARIANT)

unit-all: unit-main unit-race unit-modules ### unit all: test every module, with the race detector on the concurrent packages

unit-main:
	$(GO) $(UNIT) -skip '$(SLOWEST)' $$($(GO) list ./... | grep -vE '^millrace/($(CONCURRENT))$$')

unit-race:
	CGO_ENABLED=1 $(GO) $(UNIT) -race $$($(GO) list ./... | grep -E '^millrace/($(CONCURRENT))$$')

unit-modules:
	$(GO) -C hack/tools/crdgen $(UNIT) -skip '$(SLOWEST)' ./...
	$(GO) -C hack/tools/manifests $(UNIT) ./...
	$(GO) -C internal/image $(UNIT) -skip '$(SLOWEST)' ./...
	$(GO) -C bench $(UNIT) -skip '$(SLOWEST)' ./...
	$(GO) -C crcache $(UNIT) ./...
	cd crcache && CGO_ENABLED=1 $(GO) $(UNIT) -race ./...
	$(MAKE) -C devcluster test

unit-quick: ### unit quick: test the main module, without the race detector and the slow tests
	$(GO) $(UNIT) -skip '$(SLOW)' ./...

unit-full: ### unit full: test every module with all random cases and the slowest tests
	$(MAKE) --keep-going unit-all SAMPLE= SLOWEST=EachMutationIsCaught

unit-race-all: ### unit race: test all of the main module with the race detector, including the slowest tests
	CGO_ENABLED=1 $(GO) test -race -timeout 2h -skip EachMutationIsCaught ./...

unit-fips: ### unit fips: test the packages that use cryptography in Go's FIPS 140 modes on and only (or FIPS140=only)
	for mode in $(or $(FIPS140),on only); do GODEBUG=fips140=$$mode $(GO) test -cpu 1 -timeout 1h -skip '$(SLOW)|DuringCertificateRotation' $(CRYPTOGRAPHIC); done

# SIMULATION runs the tests that match $(1). It filters go test's own output, so that the summary is the last line.
SIMULATION = $(GO) test -count=1 -timeout 0 -v -run '$(1)' . | \
	{ grep --line-buffered -v -E '^(=== RUN|PASS$$|--- (PASS|SKIP)|ok  )|_test.go:[0-9]+: .*select other simulations$$' || [ $$? = 1 ]; }

sim: ## run the controller in a simulated cluster with injected faults (SEED=7: one seed)
	$(VARIANT)

sim-random: ### sim random: SEEDS (100) runs with random faults, starting at seed FROM (random); SEED=7 or PLAN='…' repeats one
	@$(if $(PLAN)$(SEED),SEED=$(SEED) $(call SIMULATION,^TestSelectedFaultPlanBreaksNoInvariant$$),echo FROM=$(FROM); SEEDS=$(SEEDS) FROM=$(FROM) $(call SIMULATION,RandomFaults))

sim-features: ### sim features: random faults on concurrency groups, reruns and cleanup, with a leader and then with four shards
	@WORKLOAD=features $(MAKE) sim FROM=$(FROM)
	@WORKLOAD=features SHARDED=1 $(MAKE) sim FROM=$(FROM)

sim-definitions: ### sim definitions: random faults on runs that share remote definitions, with pushes and cleanup
	@WORKLOAD=definitions $(MAKE) sim FROM=$(FROM)

sim-retests: ### sim retests: random faults on runs with a reuse key, with cleanup and two retests at once
	@WORKLOAD=retests $(MAKE) sim FROM=$(FROM)

sim-trust: ### sim trust: random histories of forks, merges and retests, with caches and every kind of volume
	@WORKLOAD=trust $(MAKE) sim FROM=$(FROM)

sim-deployments: ### sim deployments: random histories of retests, nightly runs and redeliveries, with steps that deploy to a server
	@WORKLOAD=deployments $(MAKE) sim FROM=$(FROM)

sim-outages: ### sim outages: deadlines, cancellations and deleted pods, with kubelets that report late by up to 15 minutes
	@WORKLOAD=outages $(MAKE) sim FROM=$(FROM)

sim-prestart: ### sim prestart: random faults on pipelines that create their pods early
	@WORKLOAD=prestart $(MAKE) sim FROM=$(FROM)

sim-controls: ### sim controls: random faults on fail fast, parallelism limits, retry policies and quotas
	@WORKLOAD=controls $(MAKE) sim FROM=$(FROM)

sim-registry: ### sim registry: the four random workloads, with workspaces that pass through a registry
	@for workload in storm features prestart controls; do REGISTRY=1 WORKLOAD=$$workload $(MAKE) sim FROM=$(FROM) || exit; done

sim-plans: ### sim plans: a crash at every write, and a sample (by FROM) of stale caches and missed events (PLANS=every: all; ONLY=pipeline)
	@echo FROM=$(FROM); FROM=$(FROM) PLANS=$(or $(PLANS),all) ONLY='$(ONLY)' $(call SIMULATION,SystematicFaults)

FEW := RandomFaults|ShardsWriteOnly|TestSimulationIsDeterministic|SystematicFaults|Scenarios|OnlyUsedPermissions|RegressionPlans|BeforeItExpires

sim-few: ### sim few: a few simulations of each kind with fixed seeds, and the check for unused RBAC permissions
	@$(call SIMULATION,$(FEW))
	$(GO) test -run ReplicasNeverReconcile ./internal/controller/leader

sim-shards: ### sim shards: simulate four shards with fixed seeds, and check that a run replays identically (SHARED=seeds, REPLAYS)
	$(GO) test -count=1 -timeout 0 -run 'ShardsWriteOnly|ShardedSimulationIs' .

sim-replay: ### sim replay: check that ten seeds (SEEDS, FROM) replay identically REPLAYS (20) times, and the gate's seeds also on four threads
	@echo FROM=$(FROM); REPLAYS=$(REPLAYS) SEEDS=$(if $(filter file,$(origin SEEDS)),10,$(SEEDS)) FROM=$(FROM) \
		$(call SIMULATION,TestSimulationIsDeterministic)
	@PROCS=4 REPLAYS=$(REPLAYS) SEEDS= FROM=1 $(call SIMULATION,SimulationIsDeterministic)

sim-planted: ### sim mutations: check that the simulation detects each mutation of the controller
	PLANTED=all $(GO) test -count=1 -timeout 0 -v -run EachMutationIsCaught ./test/simulation/mutation

rbac: ### sim rbac: check that the controller uses every RBAC permission that the manifests grant
	$(GO) test -count=1 -timeout 1h -run OnlyUsedPermissions .

fuzz: ## run every fuzz target for FUZZTIME (20s)
	@$(GO) list -f '{{.ImportPath}} {{.Dir}}' ./... | while read -r p dir; do \
		for f in $$(grep -sho '^func Fuzz[[:alnum:]_]*' "$$dir"/*_test.go | cut -c6-); do \
			echo "$$p $$f"; $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1x $$p </dev/null || exit; \
		done; \
	done

##@ Test on a cluster

cluster: ## start or stop a local Kubernetes cluster (NAME=dev PORT=6443); needs root
	$(VARIANT)

cluster-up: ### cluster up: start the cluster on loopback (BINARIES=packaged: do not compile Kubernetes)
	@$(MAKE) -C devcluster up

cluster-down: ### cluster down: stop the cluster and delete its state
	@$(MAKE) -C devcluster down

e2e: ## run end-to-end tests; most variants start their own cluster
	$(VARIANT)

e2e-existing: ### e2e existing: run test/e2e on the devcluster in KUBECONFIG, with Millrace installed (ONLY=pattern; AUDIT_LOG: its audit log)
	$(GO) test -count=1 -timeout 1h -tags e2e -v ./test/e2e -run '$(value ONLY)'

e2e-fresh: ### e2e fresh: start a cluster, install this checkout and run the core tests (ONLY=pattern: these tests instead; KEEP=1)
	@ONLY='$(value ONLY)' test/e2e/gate.sh e2e

e2e-live-page: ### e2e live-page: test the controller's web page and the tour in Chromium; needs no cluster
	@type -P chromium >/dev/null || devcluster/install.sh chromium fonts-dejavu-core
	$(GO) test -count=1 -tags e2e ./hack/pictures

e2e-faults: ### e2e faults: inject the faults that the simulation cannot, such as TLS errors and an etcd restore (SCENARIO=name, LIST=1)
	@test/e2efaults/faults.sh

e2e-cgroup-v2: ### e2e cgroup-v2: test step exits, OOM kills, masking and caches on cgroup v2, in QEMU (ONLY=pattern: these tests instead)
	@ONLY='$(value ONLY)' test/e2e/cgroupv2.sh

e2e-crio: ### e2e crio: run the recorded inputs, the tutorial and the end-to-end tests on CRI-O (CRIO_BIN=the directory with its programs)
	@RUNTIME=crio RUNTIME_BIN='$(CRIO_BIN)' test/e2e/gate.sh runtime

e2e-docker: ### e2e docker: run the same tests on Docker with cri-dockerd (DOCKER_BIN=the directory with their programs)
	@RUNTIME=docker RUNTIME_BIN='$(DOCKER_BIN)' test/e2e/gate.sh runtime

e2e-nodes: ### e2e nodes: test coscheduling with the real scheduler and three kwok nodes
	@test/e2e/nodes.sh -run '^TestNodes'

e2e-lost-nodes: ### e2e lost-nodes: drain, partition, reboot and delete nodes of a cluster with three kubelets (SHORT=1: three tests)
	@test/e2e/workers.sh -run '^TestWorkers$(if $(SHORT),(Partition|PassFiles|FitMore))'

e2e-soak: ### e2e soak: run 200 pipelines on three kubelets while the nodes fail (20 minutes)
	@SOAK=1 test/e2e/workers.sh -run '^TestSoak'

e2e-install: ### e2e install: run the documented install, upgrade and uninstall commands, from each release (or FROM=COMMIT)
	@FROM='$(FROM_RELEASES)' test/operate/operate.sh install
	@test/parity/releases.sh upgrade $(filter $(RELEASE_COMMITS),$(FROM_RELEASES))

e2e-release: ### e2e release: install, upgrade and uninstall using only the files of make release
	@test/operate/operate.sh release

e2e-helm: ### e2e helm: install, upgrade, roll back and uninstall the Helm chart with runs in flight (needs helm or micromamba)
	@test/operate/operate.sh helm

e2e-publish: ### e2e publish: run the release workflow's scripts against a registry on loopback; needs micromamba, but no cluster
	@test/publish/publish.sh

e2e-cache-tools: ### e2e cache-tools: test the manual's table of caches with the real build tools (ONLY=Maven: one row); needs micromamba, but no cluster
	@test/cachetools/run.sh

e2e-beside: ### e2e beside: test the trial and controller-only overlays, with a stand-in for Tekton's ServiceAccount
	@NAME=beside PORT=16447 test/operate/operate.sh beside

e2e-migration: ### e2e migration: walk through the migration at random, on the running devcluster NAME with the real Tekton (TEKTON=its release.yaml, FROM, ROUNDS)
	@FROM=$(FROM) test/operate/operate.sh migration

e2e-pull-requests: ### e2e pull-requests: open pull requests in Gitea, on the running devcluster NAME with Millrace and Pipelines-as-Code (ONLY=pattern)
	@test/pullrequests/run.sh -run '$(value ONLY)'

e2e-kill: ### e2e kill: kill -9 the leader every EVERY (20s) for MINUTES (10) with RUNS (50) in flight, and report failover times
	@test/operate/operate.sh kill

e2e-controllers: ### e2e controllers: compare small controllers on package informer and on controller-runtime, and send random patches, against a real API server
	@FROM=$(FROM) bench/controllers/run.sh

dialogue: ### e2e conformance: check that the model API server and a real one respond alike (UPDATE=1: record the responses again)
	@test/simulation/conformance/play.sh $(if $(UPDATE),-update)

acceptance: ## apply YAML files to the cluster in KUBECONFIG and check the outcome
	$(VARIANT)

acceptance-runs: ### acceptance runs: apply each file of DIR (or those that LIST names) and report whether its runs succeed
	@$(GO) test -count=1 -timeout 0 -tags e2e -parallel 4 -v ./test/parity -run '^TestFilesEndAsTheyExpect$$' -file-dir "$(DIR)" -file-list "$(LIST)" | grep -v '^=== [RP]'

acceptance-validation: ### acceptance validation: check that the cluster accepts and rejects the objects in CASES as expected
	@$(GO) test -count=1 -tags e2e -v ./test/parity -run '^TestAdmissionGivesEachCaseItsVerdict$$' $(if $(CASES),-cases "$(CASES)") | grep -v '^=== [RP]'

parity: ## compare results, logs and skipped tasks with Tekton's and with the latest release's
	$(VARIANT)

parity-recorded: ### parity recorded: compare with the committed outcomes, or those in PARITY_DIR (ALL=1: both; ONLY=pattern, PRESTART=1, PROFILE=alpha)
	@$(GO) test -count=1 -timeout 1h -tags e2e -parallel 16 -v ./test/parity -run RecordedOutcomes -only '$(ONLY)' \
		-dirs '$(abspath $(PARITY_DIR))' $(if $(ALL),-all) $(if $(PRESTART),-prestart) -profile $(or $(PROFILE),default) | grep -v '^=== [RP]'

parity-fresh: ### parity fresh: run the inputs on the real pods of a temporary cluster (ONLY=pattern, KEEP=1)
	@ONLY='$(value ONLY)' test/e2e/gate.sh outcomes

parity-replay: ### parity replay: run the inputs that have recorded steps, without a cluster (ONLY=pattern)
	PARITY_DIR='$(abspath $(PARITY_DIR))' PARITY_ONLY='$(value ONLY)' $(GO) test -run '^TestReplayedInputs' .

parity-packaged: ### parity packaged: compare with the committed outcomes on a temporary Kubernetes 1.33 cluster (needs micromamba)
	@test/e2e/packaged.sh

parity-tekton: ### parity tekton: report the names and outcomes of the Tekton in REFERENCE that Millrace lacks (TEKTON=its release.yaml, RECORD=1, ONLY=pattern)
	@[ -f '$(REFERENCE)' ] && [ -f '$(TEKTON)' ] || { echo "set REFERENCE to the kubeconfig of a cluster with Tekton, and TEKTON to its release.yaml"; exit 1; }
	@failed=0; options='-reference $(abspath $(REFERENCE)) $(if $(RECORD),-record)'; \
	$(GO) test -count=1 -timeout 1h -tags e2e ./test/tektonnames -run RunningTekton $$options -tekton '$(abspath $(TEKTON))' || failed=1; \
	$(GO) test -count=1 -timeout 0 -tags e2e -parallel 8 -v ./test/parity -run '^TestTektonStill' $$options -run-timeout 4m -only '$(value ONLY)' \
		-dirs '$(abspath $(PARITY_DIR))' $(if $(ALL),-all) | grep -vE '^ *(=== [RPC]|--- PASS)' || failed=1; exit $$failed

differential: ### parity differential: compare SEEDS generated runs on KUBECONFIG and REFERENCE (PROFILE=alpha, mounts or fields, RELEASE=1, PRESTART=1, ANNOTATE=key=value, CLI=1, SHRINK=0)
	@[ -n '$(REFERENCE)$(PRESTART)$(ANNOTATE)$(CLI)$(REPOSITORY)' ] || { echo "set REFERENCE to the kubeconfig of a cluster with Tekton or an earlier release"; exit 1; }
	@$(if $(CLI),$(GO) build -o $(BUILD)/differential/millrace .)
	@$(GO) test -count=1 -timeout 0 -tags e2e -parallel $(if $(CLI),2,4) -v ./test/parity -run '^TestDifferential$$' -run-timeout 3m -out $(CURDIR)/$(BUILD)/differential \
		-reference '$(abspath $(or $(REFERENCE),$(KUBECONFIG)))' -profile $(or $(PROFILE),default) -from $(FROM) -seeds $(SEEDS) \
		-shrink=$(or $(SHRINK),1) $(if $(RELEASE),-only-promises) $(if $(PRESTART),-prestart) -repository '$(REPOSITORY)' -annotate '$(ANNOTATE)' \
		$(if $(CLI),-cli $(CURDIR)/$(BUILD)/differential/millrace) | grep -vE '^ *(=== [RPC]|--- PASS)'

bench: ## run a benchmark; the first variant needs no cluster
	$(VARIANT)

bench-informer: ### bench informer: compare the informer pipeline with client-go (half an hour; ONLY='sync|queue' selects rows)
	@$(GO) run -C bench . $(if $(ONLY),-only '$(ONLY)')

bench-e2e: ### bench e2e: compare the latency of a one-step TaskRun with a bare pod, on the cluster in KUBECONFIG
	@$(GO) run ./test/latency taskrun $(if $(AUDIT_LOG),-audit "$(AUDIT_LOG)")

bench-pipeline: ### bench pipeline: compare the overhead and cost of pipelines with bare pods, Tekton and a release (ONLY=build, ROUNDS=5, WRITE=1)
	@test/latency/pipeline.sh

bench-builds: ### bench builds: time Go, npm and make builds with caches and with a volume, on the devcluster in KUBECONFIG (TEKTON=its kubeconfig, ONLY=go, ROUNDS=5)
	@. test/e2e/lib.sh; unpack_registry; $(GO) test -count=1 -timeout 0 -tags e2e ./test/e2e -run '^$$' -bench '^BenchmarkBuilds$$/($(ONLY))' -benchtime 1x

bench-starter: ### bench starter: time the file of millrace init for Go and npm, on the devcluster in KUBECONFIG (TEKTON=its kubeconfig, BASELINE=another millrace)
	@. test/e2e/lib.sh; unpack_registry; $(GO) test -count=1 -timeout 0 -tags e2e ./test/e2e -run '^$$' -bench '^BenchmarkStarter$$/($(ONLY))' -benchtime 1x

bench-advice: ### bench advice: apply millrace resources to the Go, npm and make builds, on the devcluster in KUBECONFIG (ONLY=go, ROUNDS=7)
	@. test/e2e/lib.sh; unpack_registry; $(GO) test -count=1 -timeout 0 -tags e2e ./test/e2e -run '^$$' -bench '^BenchmarkAdvice$$/($(ONLY))' -benchtime 1x

bench-scale: ### bench scale: measure throughput and memory on a temporary cluster with kwok nodes (ONLY=completed, RUNS=200, KEEP=1, WRITE=1)
	@test/scale/scale.sh

bench-queue: ### bench queue: measure the time from a free slot to the next start with 5,000 queued runs, on a temporary cluster
	@test/e2e/nodes.sh -run '^$$' -bench '^BenchmarkQueue$$' -benchtime 1x

bench-controls: ### bench controls: time fail fast, and count the running children of a limited 256-way matrix, on the cluster in KUBECONFIG
	@$(GO) test -count=1 -tags e2e ./test/e2e -run '^$$' -bench '^Benchmark(FailFast|MatrixLimit)$$' -benchtime 1x

bench-tekton: ### bench tekton: compare Tekton's CPU time for Millrace's runs and for its own, on the devcluster NAME with the trial overlay (ROUNDS=3)
	@test/operate/operate.sh tekton-cpu

bench-shards: ### bench shards: measure one, two and four shards with 200 namespaces (RUNS=2000, KEEP=1)
	@SHARDS=1 test/scale/scale.sh

##@ Build

build: ## build the controller and the entrypoint for this machine, into .build/bin
	@mkdir -p $(BUILD)/bin
	$(GO) build -trimpath -ldflags "-s -w -X main.version=$(VERSION)" -o $(BUILD)/bin/millrace .
	$(GO) build -trimpath -gcflags=all=-l -ldflags "-s -w -funcalign=16" -o $(BUILD)/bin/entrypoint ./entrypoint

crds: ### generate crds: generate the CRDs from the Go types
	$(GO) -C hack/tools/crdgen run . -out $(CURDIR)/crds

schemas: ### generate schemas: convert the CRDs to JSON Schemas for editors, in .build/schemas
	@rm -rf $(BUILD)/schemas
	@$(GO) -C hack/tools/manifests run . -schemas -out $(CURDIR)/$(BUILD)/schemas

annotations: ### generate annotations: write docs/reference/annotations.md from the comments in crds/keys.go
	$(GO) test ./test/lint -run AnnotationsPageMatches -update

pictures: build ### generate pictures: take the docs' screenshots of the live page (needs Chromium)
	$(GO) run ./hack/pictures

record-outcomes: ### generate outcomes: record what the latest release does with new parity inputs (ONLY=pattern: record these again)
	@ONLY='$(ONLY)' test/parity/releases.sh record $(lastword $(RELEASE_COMMITS))

record-steps: ### generate steps: run the parity inputs on real pods, and record their steps for the replay (ONLY=pattern); needs root
	@ONLY='$(value ONLY)' test/e2e/gate.sh steps

image: ## build the image as an OCI layout, for amd64 and arm64 (or PLATFORM=linux/arm64; FIPS140=on or only)
	$(GO) -C internal/image run . -out $(CURDIR)/$(BUILD)/image -version $(VERSION) -tag $(VERSION_TAG) \
		-revision "$$(git rev-parse --verify --quiet HEAD 2>/dev/null)" $(if $(PLATFORM),-platform $(PLATFORM)) $(if $(SOURCE),-source '$(SOURCE)') \
		$(if $(FIPS140),-fips140 $(FIPS140))

push: ## build the image and push it to IMAGE=REGISTRY/millrace:TAG (INSECURE=1: plain HTTP)
	$(if $(IMAGE),,$(error IMAGE is not set; run make push IMAGE=REGISTRY/millrace:TAG))
	$(MAKE) image
	$(GO) -C internal/image run . push $(if $(filter 1,$(INSECURE)),-insecure) $(CURDIR)/$(BUILD)/image '$(IMAGE)'

manifests: ## render each overlay and the Helm chart into .build/manifests (IMAGE, RUNBOOKS=https://…/docs/operate/monitoring.md)
	$(GO) -C hack/tools/manifests run . -out $(CURDIR)/$(BUILD)/manifests -version $(VERSION_TAG) \
		$(if $(IMAGE),-image $(IMAGE)) $(if $(RUNBOOKS),-runbooks '$(RUNBOOKS)')

site: schemas ## build the manual as a website in .build/site, and check its links (needs micromamba; SOURCE=the repository's URL)
	@SOURCE='$(SOURCE)' REF='$(REF)' hack/site/build.sh

release: $(BUILD)/bin/cyclonedx-gomod ## write CLI archives, the image, manifests, the chart, schemas, SBOMs and checksums to dist/ (IMAGE, PLATFORM)
	@hack/release.sh $(VERSION)

clean: ## remove .build and dist
	rm -rf $(BUILD) dist

help:
	@hack/targets.sh help '$(WHAT)'

# Each tool's version is pinned by a module in hack/tools. Unlike go build, go run keeps the linked program in the build cache.
define BUILD_TOOL
@echo "building $(@F) (only the first time; this can take a few minutes)"
@mkdir -p $(@D)
$(GO) -C $(<D) run -exec 'install -t "$(CURDIR)/$(@D)"'
endef

$(BUILD)/bin/actionlint: hack/tools/actionlint/go.mod hack/tools/actionlint/go.sum
	$(BUILD_TOOL) github.com/rhysd/actionlint/cmd/actionlint

$(BUILD)/bin/cyclonedx-gomod: hack/tools/cyclonedx/go.mod hack/tools/cyclonedx/go.sum
	$(BUILD_TOOL) github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod

$(BUILD)/bin/golangci-lint: hack/tools/golangci/go.mod hack/tools/golangci/go.sum
	$(BUILD_TOOL) github.com/golangci/golangci-lint/v2/cmd/golangci-lint

$(BUILD)/bin/kwok: hack/tools/kwok/go.mod hack/tools/kwok/go.sum
	$(BUILD_TOOL) sigs.k8s.io/kwok/cmd/kwok

# The build tag omits the cloud providers' SDKs, which only service discovery needs.
$(BUILD)/bin/promtool: hack/tools/promtool/go.mod hack/tools/promtool/go.sum
	$(BUILD_TOOL) -tags remove_all_sd github.com/prometheus/prometheus/cmd/promtool
