# Millrace. `make` alone prints what it can do.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
MAKEFLAGS += --no-print-directory
.DEFAULT_GOAL := help

BUILD := .build
GO    ?= go
# Examples of Tekton's, where they are at hand; see `make acceptance`.
DIR  ?= examples
LIST ?=
# How long each fuzz target is tried.
FUZZTIME ?= 20s
# Which storms are simulated.
SEEDS ?= 100
# The first seed. make test uses 1; the other targets try new seeds, and print this one.
FROM  ?= $(NEW_SEED)
NEW_SEED := $(shell echo $$((RANDOM * 1000 + 1)))
SEED  ?=
REPLAYS ?= 20
ONLY  ?=
# 0.3.0+abcdef1 for a release, otherwise 0.3.0-dev.gabcdef1.
VERSION ?= $(shell hack/version.sh)
# Image tags and label values cannot contain a plus sign, so a release's omit the commit.
VERSION_TAG = $(firstword $(subst +, ,$(VERSION)))
LINT    := $(CURDIR)/$(BUILD)/bin/golangci-lint run --config $(CURDIR)/.golangci.yml ./...
export CGO_ENABLED ?= 0
# With -trimpath, tests, tools and the image share one build cache, also between
# checkouts. make lint runs vet, so go test need not.
export GOFLAGS := $(sort $(shell $(GO) env GOFLAGS 2>/dev/null) -trimpath -vet=off)
# The releases whose Go API and recorded runs must keep working, and that make e2e-install upgrades from.
RELEASED := 383e0e7 a227d94 08948e1
FROM_RELEASES = $(if $(filter file,$(origin FROM)),$(RELEASED),$(FROM))

##@ Start here

.PHONY: demo
demo: ## start a cluster, install Millrace and run an example (KUBECONFIG and IMAGE: use your cluster)
	@hack/demo/demo.sh

.PHONY: demo-vm
demo-vm: ## make demo on cgroup v2, in QEMU with Debian's kernel and systemd (20 minutes without KVM)
	@hack/demo/vm.sh

.PHONY: test
test: ## required before a change: lint, unit tests and end-to-end tests on a local cluster
	@test/e2e/gate.sh

.PHONY: verify
verify: ## make test plus the slow suites: simulations, fuzzing, fault injection and the devcluster's self-test
	FULL=1 $(MAKE) test
	CGO_ENABLED=1 $(GO) test -race -timeout 1h -skip EachMutationIsCaught ./...
	$(MAKE) parity-packaged
	$(MAKE) sim-few
	$(MAKE) sim-replay
	$(MAKE) sim SEEDS=500
	$(MAKE) sim-features SEEDS=500
	$(MAKE) sim-prestart SEEDS=500
	$(MAKE) sim-controls SEEDS=500
	$(MAKE) sim-plans
	$(MAKE) sim-planted
	$(MAKE) fuzz
	$(MAKE) e2e-faults
	$(MAKE) e2e-nodes
	$(MAKE) e2e-lost-nodes
	$(MAKE) -C devcluster selftest

##@ Build and test

.PHONY: build
build: ## build the controller and the entrypoint for this machine, into .build/bin
	@mkdir -p $(BUILD)/bin
	$(GO) build -trimpath -ldflags "-s -w -X main.version=$(VERSION)" -o $(BUILD)/bin/millrace .
	$(GO) build -trimpath -ldflags "-s -w" -o $(BUILD)/bin/entrypoint ./entrypoint

# make unit runs these packages under the race detector; make verify runs all of them so.
CONCURRENT := ^millrace/(reflector|fifo|indexer|handler|workqueue|reconcile|shard|examples/foo|internal/(leader|manager|runs|inspect|resolver|settings|testing/stagetest))$$
# These tests are too slow for make unit. .ci/run runs the last three, and make verify all of them.
SLOW := EachMutationIsCaught|BeforeItExpires|RecordedTraffic|OnlyUsedPermissions|ShardsWriteOnly|ShardedSimulationIs

.PHONY: unit
unit: ## unit tests and a few simulations, with the race detector on the concurrent packages; no cluster needed
	$(GO) test -timeout 1h -skip '$(SLOW)' $$($(GO) list ./... | grep -vE '$(CONCURRENT)')
	CGO_ENABLED=1 $(GO) test -race -timeout 1h $$($(GO) list ./... | grep -E '$(CONCURRENT)')
	$(GO) -C hack/tools/crdgen test ./...
	$(GO) -C hack/tools/manifests test ./...
	$(MAKE) rules
	$(GO) -C internal/image test ./...
	$(GO) -C bench test ./...
	$(MAKE) -C devcluster test

.PHONY: lint
lint: $(BUILD)/bin/golangci-lint ## golangci-lint, import rules, documentation checks and compatibility with the releases
	$(LINT) --build-tags e2e
	cd hack/tools/crdgen && $(LINT)
	cd hack/tools/manifests && $(LINT)
	cd internal/image && $(LINT)
	cd bench && $(LINT)
	cd devcluster && $(LINT)
	$(GO) test ./test/lint
	$(MAKE) interfaces apidiff

.PHONY: interfaces
interfaces: ## compare flags, config keys, routes and metrics with the committed lists (UPDATE=1: record additions)
	$(GO) test -run '^TestReleased' ./internal/cli ./internal/config ./internal/metrics ./internal/runs/prune ./test/lint

# a227d94 had fields of these two internal types, which no other module could name. They are public now.
MADE_PUBLIC := \,from (\*?)millrace/internal/runs/(concurrency\.Groups|coschedule\.Config) to \1millrace/reconcile/\2$$,d

.PHONY: apidiff
apidiff: $(BUILD)/bin/apidiff $(RELEASED:%=$(BUILD)/api-%) ## check that the exported Go API is compatible with each release
	@$< -m -w $(BUILD)/api millrace
	@for release in $(RELEASED); do \
		changes=$$($< -m -incompatible $(BUILD)/api-$$release $(BUILD)/api 2> >(grep -v '^Ignoring internal' >&2) | sed -E '$(MADE_PUBLIC)'); \
		[ -z "$$changes" ] || { echo "Incompatible with $$release; keep the old API beside the new one:"; echo "$$changes"; exit 1; }; \
	done

$(BUILD)/api-%: $(BUILD)/bin/apidiff
	@git cat-file -e $* || { echo "apidiff needs commit $*; run git fetch --unshallow"; exit 1; }
	mkdir -p $@.src && git archive $* | tar -x -C $@.src
	cd $@.src && ../bin/apidiff -m -w $(CURDIR)/$@ millrace
	rm -rf $@.src

$(BUILD)/bin/apidiff: hack/tools/apidiff/go.mod hack/tools/apidiff/go.sum
	$(GO) -C hack/tools/apidiff build -o $(CURDIR)/$@ golang.org/x/exp/cmd/apidiff

$(BUILD)/bin/golangci-lint: hack/tools/golangci/go.mod hack/tools/golangci/go.sum
	@echo "building golangci-lint (a minute or two, once)"
	@mkdir -p $(@D)
	$(GO) -C hack/tools/golangci build -o $(CURDIR)/$@ github.com/golangci/golangci-lint/v2/cmd/golangci-lint

.PHONY: crds
crds: ## regenerate the CRDs from the Go types
	$(GO) -C hack/tools/crdgen run . -out $(CURDIR)/crds

.PHONY: image
image: ## build the image as an OCI layout, for amd64 and arm64 (or PLATFORM=linux/arm64)
	$(GO) -C internal/image run . -out $(CURDIR)/$(BUILD)/image -version $(VERSION) -tag $(VERSION_TAG) -revision "$$(git rev-parse --verify --quiet HEAD 2>/dev/null)" $(if $(PLATFORM),-platform $(PLATFORM))

.PHONY: manifests
manifests: ## render each overlay into .build/manifests (IMAGE=REGISTRY/millrace:TAG, RUNBOOKS=https://…/docs/operate/monitoring.md)
	$(GO) -C hack/tools/manifests run . -out $(CURDIR)/$(BUILD)/manifests -version $(VERSION_TAG) $(if $(IMAGE),-image $(IMAGE)) $(if $(RUNBOOKS),-runbooks '$(RUNBOOKS)')

.PHONY: push
push: ## build the image and push it to IMAGE=REGISTRY/millrace:TAG (INSECURE=1: plain HTTP)
	$(if $(IMAGE),,$(error IMAGE is not set; run make push IMAGE=REGISTRY/millrace:TAG))
	$(MAKE) image
	$(GO) -C internal/image run . push $(if $(filter 1,$(INSECURE)),-insecure) $(CURDIR)/$(BUILD)/image '$(IMAGE)'

.PHONY: release
release: ## CLI archives, the image, manifests, instructions and checksums, into dist/ (IMAGE, PLATFORM)
	@hack/release.sh $(VERSION)

.PHONY: rules
rules: $(BUILD)/bin/promtool ## test the alerting rules with promtool
	@$(GO) -C hack/tools/manifests run . -out $(CURDIR)/$(BUILD)/rules -version $(VERSION_TAG) >/dev/null
	cd $(BUILD)/rules && ../bin/promtool check rules millrace.rules && ../bin/promtool test rules rules_test.yaml

# Without the clouds' SDKs, which only service discovery needs.
$(BUILD)/bin/promtool: hack/tools/promtool/go.mod hack/tools/promtool/go.sum
	@echo "building promtool (a minute or two, once)"
	@mkdir -p $(@D)
	$(GO) -C hack/tools/promtool build -tags remove_all_sd -o $(CURDIR)/$@ github.com/prometheus/prometheus/cmd/promtool

.PHONY: fuzz
fuzz: ## every fuzz target for FUZZTIME (20s) each
	@for p in $$($(GO) list ./...); do \
		for f in $$($(GO) test -list '^Fuzz' $$p | grep '^Fuzz' || true); do \
			echo "$$p $$f"; $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1x $$p; \
		done; \
	done

# The last line that a simulation prints is what it came to.
SIMULATION = $(GO) test -count=1 -timeout 0 -v -run '$(1)' . | grep --line-buffered -v -E '^(=== RUN|PASS$$|--- (PASS|SKIP)|ok  )|_test.go:[0-9]+: .*ask for others$$'

.PHONY: sim
sim: ## simulate SEEDS (100) runs with random faults, starting at seed FROM (random); SEED=7 or PLAN='…' repeats one
	@$(if $(PLAN)$(SEED),SEED=$(SEED) $(call SIMULATION,^TestOnePlan$$),echo FROM=$(FROM); SEEDS=$(SEEDS) FROM=$(FROM) $(call SIMULATION,RandomFaults))

.PHONY: sim-features
sim-features: ## make sim for concurrency groups, reruns and cleanup: with a leader, then with four shards
	@WORKLOAD=features $(MAKE) sim FROM=$(FROM)
	@WORKLOAD=features SEEDS= SHARED=$(SEEDS) FROM=$(FROM) $(call SIMULATION,ShardsWriteOnly)

.PHONY: sim-prestart
sim-prestart: ## make sim for pipelines that create their pods early
	@WORKLOAD=prestart $(MAKE) sim FROM=$(FROM)

.PHONY: sim-controls
sim-controls: ## make sim for fail fast, parallelism limits, retry policies and quotas
	@WORKLOAD=controls $(MAKE) sim FROM=$(FROM)

.PHONY: sim-plans
sim-plans: ## a crash at every write, and a sample (by FROM) of stale caches and missed events (PLANS=every: all; ONLY=pipeline)
	@echo FROM=$(FROM); FROM=$(FROM) PLANS=$(or $(PLANS),all) ONLY='$(ONLY)' $(call SIMULATION,SystematicFaults)

.PHONY: sim-few
sim-few: ## a few simulations of each kind with fixed seeds, and the check for unused RBAC permissions
	@$(call SIMULATION,RandomFaults|ShardsWriteOnly|TestSimulationIsDeterministic|SystematicFaults|Scenarios|OnlyUsedPermissions|RegressionPlans|BeforeItExpires)
	$(GO) test -run NeverOverlap ./internal/leader

.PHONY: sim-shards
sim-shards: ## simulate four shards with fixed seeds, and check that a run replays identically (SHARED=seeds, REPLAYS)
	$(GO) test -count=1 -timeout 0 -run 'ShardsWriteOnly|ShardedSimulationIs' .

.PHONY: rbac
rbac: ## check that the controller uses every RBAC permission that the manifests grant
	$(GO) test -count=1 -timeout 1h -run OnlyUsedPermissions .

.PHONY: sim-replay
sim-replay: ## check that ten seeds (SEEDS, FROM) replay identically REPLAYS (20) times
	@echo FROM=$(FROM); REPLAYS=$(REPLAYS) SEEDS=$(if $(filter file,$(origin SEEDS)),10,$(SEEDS)) FROM=$(FROM) $(call SIMULATION,TestSimulationIsDeterministic)

.PHONY: sim-planted
sim-planted: ## check that the simulation detects each mutation of the controller
	PLANTED=all $(GO) test -count=1 -timeout 0 -v -run EachMutationIsCaught ./internal/testing/simulation/mutation

.PHONY: e2e-faults
e2e-faults: ## inject faults between a real controller and a real cluster (SCENARIO=name, PLAN=plan, LIST=1)
	@test/e2efaults/faults.sh

.PHONY: e2e-nodes
e2e-nodes: ## coscheduling with the real scheduler and three kwok nodes, on a cluster of its own
	@test/e2e/nodes.sh -run '^TestNodes'

.PHONY: e2e-lost-nodes
e2e-lost-nodes: ## drain, partition, reboot and delete nodes of a cluster with three kubelets (SHORT=1: one test)
	@test/e2e/workers.sh -run '^TestWorkers$(if $(SHORT),Partition)'

.PHONY: e2e-soak
e2e-soak: ## run 200 pipelines on three kubelets while the nodes fail (20 minutes)
	@SOAK=1 test/e2e/workers.sh -run '^TestSoak'

.PHONY: e2e-install
e2e-install: ## run the documented install, upgrade and uninstall commands on a temporary cluster, from each release (or FROM=COMMIT)
	@FROM='$(FROM_RELEASES)' test/operate/operate.sh install
	@test/parity/releases.sh upgrade $(filter $(RELEASED),$(FROM_RELEASES))

.PHONY: record-releases
record-releases: ## record what each release (or FROM=COMMIT) does with new inputs, for make parity (ONLY=pattern: record these again)
	@ONLY='$(ONLY)' test/parity/releases.sh record $(FROM_RELEASES)

.PHONY: e2e-release
e2e-release: ## the part of e2e-install that installs, upgrades and uninstalls from the files of make release
	@test/operate/operate.sh release

.PHONY: e2e-kill
e2e-kill: ## kill -9 the leader every EVERY (20s) for MINUTES (10) with RUNS (50) in flight, and report failover times
	@test/operate/operate.sh kill

.PHONY: bench
bench: ## compare the informer pipeline with client-go (several minutes; ONLY='sync|queue' selects rows)
	@$(GO) run -C bench . $(if $(ONLY),-only '$(ONLY)')

##@ Local cluster

.PHONY: cluster-up
cluster-up: ## start a real Kubernetes on loopback (NAME=dev PORT=6443)
	@$(MAKE) -C devcluster up

.PHONY: cluster-down
cluster-down: ## stop that cluster and delete its state
	@$(MAKE) -C devcluster down

.PHONY: parity-packaged
parity-packaged: ## make parity on a temporary Kubernetes 1.34 cluster (needs micromamba)
	@test/e2e/packaged.sh

.PHONY: dialogue
dialogue: ## check that the model API server and a real one answer alike (UPDATE=1: record the answers again)
	@internal/testing/simulation/conformance/play.sh $(if $(UPDATE),-update)

##@ On a cluster (KUBECONFIG)

.PHONY: acceptance
acceptance: ## apply each file of DIR (or those that LIST names) and report whether its runs succeed
	@$(GO) run ./test/acceptance -dir "$(DIR)" $(if $(LIST),-list "$(LIST)")

.PHONY: parity
parity: ## compare results, logs and skips with those recorded from Tekton and the releases, or in each PARITY_DIR (ALL=1: both; ONLY=pattern, PRESTART=1, PROFILE=alpha)
	@$(GO) test -count=1 -timeout 1h -tags e2e -parallel 16 -v ./test/parity -run RecordedOutcomes -only '$(ONLY)' -dirs '$(abspath $(PARITY_DIR))' $(if $(ALL),-all) $(if $(PRESTART),-prestart) -profile $(or $(PROFILE),default) | grep -v '^=== [RPC]'

.PHONY: differential
differential: ## compare SEEDS generated runs on KUBECONFIG and on the kubeconfig REFERENCE (PROFILE=alpha, RELEASE=1, PRESTART=1, SHRINK=0)
	@[ -n '$(REFERENCE)$(PRESTART)' ] || { echo "set REFERENCE to the kubeconfig of a cluster with Tekton or an earlier release"; exit 1; }
	@$(GO) test -count=1 -timeout 0 -tags e2e -parallel 4 -v ./test/parity -run '^TestDifferential$$' -run-timeout 3m -out $(CURDIR)/$(BUILD)/differential \
		-reference '$(abspath $(or $(REFERENCE),$(KUBECONFIG)))' -profile $(or $(PROFILE),default) -from $(FROM) -seeds $(SEEDS) \
		-shrink=$(or $(SHRINK),1) $(if $(RELEASE),-only-promises) $(if $(PRESTART),-prestart) | grep -vE '^ *(=== [RPC]|--- PASS)'

.PHONY: acceptance-validation
acceptance-validation: ## check that the cluster accepts and rejects the objects in CASES as expected
	@$(GO) build -o $(BUILD)/bin/acceptance ./test/acceptance
	@$(BUILD)/bin/acceptance -cases "$(or $(CASES),test/acceptance/testdata/validation.json)"

.PHONY: e2e
e2e: ## run only the end-to-end tests, on a devcluster with Millrace installed (AUDIT_LOG: its audit log)
	$(GO) test -count=1 -tags e2e -v ./test/e2e

.PHONY: bench-e2e
bench-e2e: ## compare the latency of a one-step TaskRun with a bare pod (medians of 20)
	@$(GO) run ./test/latency $(if $(AUDIT_LOG),-audit "$(AUDIT_LOG)")

.PHONY: bench-pipeline
bench-pipeline: ## compare task overhead and etcd writes with bare pods and a227d94, on temporary clusters (ONLY=chain, ROUNDS=3, WRITE=1)
	@test/latency/pipeline/pipeline.sh

.PHONY: bench-scale
bench-scale: ## measure throughput and memory on a temporary cluster with kwok nodes (ONLY=completed, RUNS=200, KEEP=1, WRITE=1)
	@test/scale/scale.sh

.PHONY: bench-queue
bench-queue: ## time from a free slot to the next start with 5,000 queued runs, on a cluster of its own
	@test/e2e/nodes.sh -run '^$$' -bench '^BenchmarkQueue$$' -benchtime 1x

.PHONY: bench-controls
bench-controls: ## time fail fast, and count the running children of a limited 256-way matrix, on the cluster in KUBECONFIG
	@$(GO) test -count=1 -tags e2e ./test/e2e -run '^$$' -bench '^Benchmark(FailFast|MatrixLimit)$$' -benchtime 1x

.PHONY: bench-shards
bench-shards: ## measure one, two and four shards with 200 namespaces (RUNS=2000, KEEP=1)
	@SHARDS=1 test/scale/scale.sh

##@ Learn

.PHONY: pictures
pictures: build ## screenshots of the live page for the docs (needs Chromium)
	$(GO) run ./hack/pictures

.PHONY: learn
learn: ## run the course "Build an informer" without a cluster (CHAPTER=n: one chapter)
	@$(GO) run ./examples/learn $(CHAPTER)

.PHONY: tour
tour: ## trace one object through every stage (STEP=1: pause at each stage; WEB=1: show it in a browser)
	@$(GO) run ./examples/tour $(if $(STEP),-step) $(if $(WEB),-web localhost:8042)

.PHONY: demo-foo
demo-foo: ## run the sample Foo controller, built on the stages, against a temporary cluster
	@examples/foo/demo.sh

.PHONY: clean
clean: ## remove .build and dist
	rm -rf $(BUILD) dist

.PHONY: help
help: ## list the targets
	@awk 'BEGIN {FS = ":.*## "} \
		/^##@/ {printf "\n%s\n", substr($$0, 5)} \
		/^[a-z0-9-]+:.*## / {printf "  %-21s %s\n", $$1, $$2}' Makefile
