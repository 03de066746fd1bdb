# A real Kubernetes on this machine's loopback; README.md tells more.
# NAME and PORT choose the cluster: make up NAME=test PORT=7443

export NAME ?= dev

.PHONY: help build up down status env test selftest
help: ## print these targets
	@sed -n 's/^\([a-z]*\):.*## /\1\t/p' $(MAKEFILE_LIST)

build: ## build the programs (minutes, the first time on a machine)
	@./install.sh && ./build.sh

up: ## start the cluster NAME, or find it running
	@./up.sh

down: ## stop it and remove all that it made
	@./down.sh

status: ## tell whether it runs (exit status 0, 1 not, 2 partly)
	@./status.sh

env: ## print what a shell needs to use it
	@./env.sh

test: ## unit tests of imgserver and relay
	@go vet ./... && CGO_ENABLED=1 go test -race ./...

selftest: ## start clusters of its own, try everything, leave nothing
	@./selftest.sh
