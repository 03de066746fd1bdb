# Runs a Kubernetes cluster on this machine's loopback interface. See README.md.
# NAME and PORT choose the cluster: make up NAME=test PORT=7443

export NAME ?= dev

.PHONY: help build up down status env test selftest
help: ## print these targets
	@sed -n 's/^\([a-z]*\):.*## /\1\t/p' $(MAKEFILE_LIST)

build: ## build the programs (minutes, the first time on a machine)
	@./install.sh && ./build.sh

up: ## start the cluster NAME, unless it is running
	@./up.sh

down: ## stop the cluster and delete its state
	@./down.sh

status: ## report whether the cluster is running, stopped or partly running
	@./status.sh

env: ## print the shell variables for using the cluster
	@./env.sh

test: ## unit tests of imgserver and relay
	@go vet ./... && CGO_ENABLED=1 go test -race ./...

selftest: ## test devcluster on temporary clusters
	@./selftest.sh
