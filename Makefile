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
# The tag, how far from it, and the commit: v0.1.0-0-gabcdef1
VERSION ?= $(shell git describe --tags --always --long --abbrev=7 --dirty 2>/dev/null || echo unknown)
LINT    := $(CURDIR)/$(BUILD)/bin/golangci-lint run --config $(CURDIR)/.golangci.yml ./...
export CGO_ENABLED ?= 0
# With -trimpath, tests, tools and the image share one build cache, also between
# checkouts. make lint runs vet, so go test need not.
export GOFLAGS := $(sort $(shell $(GO) env GOFLAGS 2>/dev/null) -trimpath -vet=off)
# The release whose exported Go API must keep working.
RELEASED := 383e0e7

##@ The two to begin with

.PHONY: demo
demo: ## bring up a cluster, install Millrace, run an example, show what happened (KUBECONFIG and IMAGE: on yours)
	@hack/demo/demo.sh

.PHONY: test
test: ## everything that gates a change: lint, unit tests, end-to-end on a real cluster
	@test/e2e/gate.sh

.PHONY: verify
verify: ## everything there is, however long: test, simulations, every fuzz target, the cluster's own test
	FULL=1 $(MAKE) test
	CGO_ENABLED=1 $(GO) test -race -timeout 1h -skip EachPlanted ./...
	$(MAKE) parity-packaged
	$(MAKE) sim-few
	$(MAKE) sim-replay
	$(MAKE) sim SEEDS=500
	$(MAKE) sim-features SEEDS=500
	$(MAKE) sim-plans
	$(MAKE) sim-planted
	$(MAKE) fuzz
	$(MAKE) e2e-faults
	$(MAKE) e2e-nodes
	$(MAKE) -C devcluster selftest

##@ Parts of it

.PHONY: build
build: ## the controller and the entrypoint, for this machine, into .build/bin
	@mkdir -p $(BUILD)/bin
	$(GO) build -trimpath -ldflags "-s -w -X main.version=$(VERSION)" -o $(BUILD)/bin/millrace .
	$(GO) build -trimpath -ldflags "-s -w" -o $(BUILD)/bin/entrypoint ./entrypoint

# make unit runs these packages under the race detector; make verify runs all of them so.
CONCURRENT := ^millrace/(reflector|fifo|indexer|handler|workqueue|reconcile|shard|examples/foo|internal/(leader|manager|runs|inspect|resolver|settings|testing/chaintest))$$
# These tests run in make verify. They are slow or, with shards, do not replay exactly.
SLOW := EachPlanted|ShippedRights|BeforeItExpires|RecordedTraffic|WhoHasTheNamespace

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
lint: $(BUILD)/bin/golangci-lint ## golangci-lint, gofmt and the table of imports
	$(LINT) --build-tags e2e
	cd hack/tools/crdgen && $(LINT)
	cd hack/tools/manifests && $(LINT)
	cd internal/image && $(LINT)
	cd bench && $(LINT)
	cd devcluster && $(LINT)
	$(GO) test ./test/lint
	$(MAKE) apidiff

.PHONY: apidiff
apidiff: $(BUILD)/bin/apidiff $(BUILD)/api-$(RELEASED) ## check that the exported Go API is compatible with the last release
	@changes=$$($< -m -incompatible $(BUILD)/api-$(RELEASED) millrace 2> >(grep -v '^Ignoring internal' >&2)); \
	[ -z "$$changes" ] || { echo "Incompatible with $(RELEASED); keep the old API beside the new one:"; echo "$$changes"; exit 1; }

$(BUILD)/api-$(RELEASED): $(BUILD)/bin/apidiff
	@git cat-file -e $(RELEASED) || { echo "apidiff needs commit $(RELEASED); run git fetch --unshallow"; exit 1; }
	mkdir -p $@.src && git archive $(RELEASED) | tar -x -C $@.src
	cd $@.src && ../bin/apidiff -m -w $(CURDIR)/$@ millrace
	rm -rf $@.src

$(BUILD)/bin/apidiff: hack/tools/apidiff/go.mod hack/tools/apidiff/go.sum
	$(GO) -C hack/tools/apidiff build -o $(CURDIR)/$@ golang.org/x/exp/cmd/apidiff

$(BUILD)/bin/golangci-lint: hack/tools/golangci/go.mod hack/tools/golangci/go.sum
	@echo "building golangci-lint (a minute or two, once)"
	@mkdir -p $(@D)
	$(GO) -C hack/tools/golangci build -o $(CURDIR)/$@ github.com/golangci/golangci-lint/v2/cmd/golangci-lint

.PHONY: crds
crds: ## write the CRDs' YAML anew from the Go types
	$(GO) -C hack/tools/crdgen run . -out $(CURDIR)/crds

.PHONY: image
image: ## the image (controller and entrypoint, amd64 and arm64; or PLATFORM=linux/arm64) as an OCI layout
	$(GO) -C internal/image run . -out $(CURDIR)/$(BUILD)/image -version $(VERSION) $(if $(PLATFORM),-platform $(PLATFORM))

.PHONY: manifests
manifests: ## the overlays of manifests/, a file each, into .build/manifests (IMAGE=REGISTRY/millrace:TAG, RUNBOOKS=https://…/docs/operating.md)
	$(GO) -C hack/tools/manifests run . -out $(CURDIR)/$(BUILD)/manifests -version $(VERSION) $(if $(IMAGE),-image $(IMAGE)) $(if $(RUNBOOKS),-runbooks '$(RUNBOOKS)')

.PHONY: push
push: ## build the image and push it to IMAGE=REGISTRY/millrace:TAG (INSECURE=1: plain HTTP)
	$(if $(IMAGE),,$(error IMAGE is not set; run make push IMAGE=REGISTRY/millrace:TAG))
	$(MAKE) image
	$(GO) -C internal/image run . push $(if $(filter 1,$(INSECURE)),-insecure) $(CURDIR)/$(BUILD)/image '$(IMAGE)'

.PHONY: release
release: ## CLI archives, the image, release.yaml and checksums, into dist/ (IMAGE, PLATFORM)
	@hack/release.sh $(VERSION)

.PHONY: rules
rules: $(BUILD)/bin/promtool ## promtool's tests of the alerts: each fires when it should, says what it should, and keeps still
	@$(GO) -C hack/tools/manifests run . -out $(CURDIR)/$(BUILD)/rules -version $(VERSION) >/dev/null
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
sim: ## the whole program in a simulated cluster: SEEDS (100) storms of faults from FROM (random) on; or one, SEED=7; or PLAN='what a failure printed'
	@$(if $(PLAN)$(SEED),SEED=$(SEED) $(call SIMULATION,^TestOnePlan$$),echo FROM=$(FROM); SEEDS=$(SEEDS) FROM=$(FROM) $(call SIMULATION,InAStorm))

.PHONY: sim-features
sim-features: ## make sim for concurrency groups, reruns and cleanup: with a leader, then with four shards
	@WORKLOAD=features $(MAKE) sim FROM=$(FROM)
	@WORKLOAD=features SEEDS= SHARED=$(SEEDS) FROM=$(FROM) $(call SIMULATION,WhoHasTheNamespace)

.PHONY: sim-plans
sim-plans: ## a crash at every write, and a sample (by FROM) of stale caches and missed events (PLANS=every: all; ONLY=pipeline)
	@echo FROM=$(FROM); FROM=$(FROM) PLANS=$(or $(PLANS),all) ONLY='$(ONLY)' $(call SIMULATION,AFaultAtAny)

.PHONY: sim-few
sim-few: ## a few simulations of each kind with fixed seeds, and the check for unused RBAC permissions
	@$(call SIMULATION,InAStorm|TheSameEachTime|AFaultAtAny|Scenarios|ShippedRights|StaysFixed|BeforeItExpires)
	$(GO) test -run EverInside ./internal/leader

.PHONY: sim-replay
sim-replay: ## ten seeds (SEEDS, FROM), played REPLAYS (20) times each: the same each time
	@echo FROM=$(FROM); REPLAYS=$(REPLAYS) SEEDS=$(if $(filter file,$(origin SEEDS)),10,$(SEEDS)) FROM=$(FROM) $(call SIMULATION,TheSameEachTime)

.PHONY: sim-planted
sim-planted: ## faults planted in the program, each of which the simulation must find
	PLANTED=all $(GO) test -count=1 -timeout 0 -v -run EachPlanted ./internal/testing/simulation/planted

.PHONY: e2e-faults
e2e-faults: ## what can go wrong with a real server and process, a scenario each (SCENARIO=name, PLAN=plan, LIST=1)
	@test/e2efaults/faults.sh

.PHONY: e2e-nodes
e2e-nodes: ## coscheduling with the real scheduler and three kwok nodes, on a cluster of its own
	@test/e2e/nodes.sh -run '^TestNodes'

.PHONY: e2e-install
e2e-install: ## install, run, upgrade (FROM=COMMIT) and remove by the commands of the README and the manual, on a cluster of its own
	@test/operate/operate.sh install

.PHONY: e2e-kill
e2e-kill: ## kill -9 the leader every EVERY (20s) for MINUTES (10) under RUNS (50) at a time: each run is done once; hand-over times
	@test/operate/operate.sh kill

.PHONY: bench
bench: ## the chain beside client-go's, one table (some minutes); ONLY='sync|queue' for a part of it
	@$(GO) run -C bench . $(if $(ONLY),-only '$(ONLY)')

##@ A cluster on this machine

.PHONY: cluster-up
cluster-up: ## start a real Kubernetes on loopback (NAME=dev PORT=6443)
	@$(MAKE) -C devcluster up

.PHONY: cluster-down
cluster-down: ## stop it and remove what it kept
	@$(MAKE) -C devcluster down

.PHONY: parity-packaged
parity-packaged: ## make parity on a temporary Kubernetes 1.34 cluster (needs micromamba)
	@test/e2e/packaged.sh

.PHONY: dialogue
dialogue: ## the exchanges that the model API server is held to, with a real one (UPDATE=1: record them anew)
	@internal/testing/simulation/dialogue/play.sh $(if $(UPDATE),-update)

##@ On a cluster (KUBECONFIG)

.PHONY: acceptance
acceptance: ## apply each file of DIR (or those that LIST names), wait, say pass or fail
	@$(GO) run ./test/acceptance -dir "$(DIR)" $(if $(LIST),-list "$(LIST)")

.PHONY: parity
parity: ## compare results, logs and skips with those recorded from Tekton: test/parity, or PARITY_DIR (ONLY=pattern)
	@$(GO) test -count=1 -timeout 1h -tags e2e -parallel 8 -v ./test/parity -run '/$(ONLY)' $(if $(PARITY_DIR),-dirs '$(abspath $(PARITY_DIR))') | grep -v '^=== [RPC]'

.PHONY: acceptance-validation
acceptance-validation: ## does the cluster accept and refuse what CASES says, and say where
	@$(GO) build -o $(BUILD)/bin/acceptance ./test/acceptance
	@$(BUILD)/bin/acceptance -cases "$(or $(CASES),test/acceptance/testdata/validation.json)"

.PHONY: e2e
e2e: ## the end-to-end tests alone, on a devcluster that has Millrace (AUDIT_LOG: its audit log)
	$(GO) test -count=1 -tags e2e -v ./test/e2e

.PHONY: bench-e2e
bench-e2e: ## a one-step TaskRun beside the same bare pod: medians of 20
	@$(GO) run ./test/latency $(if $(AUDIT_LOG),-audit "$(AUDIT_LOG)")

.PHONY: bench-scale
bench-scale: ## many runs with instant pods on a cluster of its own, one table (ONLY=completed, RUNS=200, KEEP=1, WRITE=1)
	@test/scale/scale.sh

.PHONY: bench-queue
bench-queue: ## time from a free slot to the next start with 5,000 queued runs, on a cluster of its own
	@test/e2e/nodes.sh -run '^$$' -bench '^BenchmarkQueue$$' -benchtime 1x

.PHONY: bench-shards
bench-shards: ## one, two and four replicas that share 200 namespaces: caches, CPU, and who wrote what (RUNS=2000, KEEP=1)
	@SHARDS=1 test/scale/scale.sh

##@ To learn from

.PHONY: pictures
pictures: build ## screenshots of the live page for the docs (needs Chromium)
	$(GO) run ./hack/pictures

.PHONY: tour
tour: ## one object's life through every stage of the chain (STEP=1: Enter by Enter; WEB=1: as a page)
	@$(GO) run ./examples/tour $(if $(STEP),-step) $(if $(WEB),-web localhost:8042)

.PHONY: demo-foo
demo-foo: ## the Foo controller of the textbook, on our stages, beside a cluster of its own
	@examples/foo/demo.sh

.PHONY: clean
clean: ## remove what make built here
	rm -rf $(BUILD) dist

.PHONY: help
help: ## print this
	@awk 'BEGIN {FS = ":.*## "} \
		/^##@/ {printf "\n%s\n", substr($$0, 5)} \
		/^[a-z0-9-]+:.*## / {printf "  %-21s %s\n", $$1, $$2}' Makefile
