# make demo     starts three nodes and a sample school
# make build    builds bin/hadir
# make test     runs the tests that start no service and no browser
# make verify   runs the checks and tests for your change
# make help     lists the common targets, and make help-all lists the others, too
#
# This file builds hadir. It includes the other targets from the files that its last lines name.
# All of these files must work with GNU Make 3.81, which macOS has.

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
MAKEFLAGS += --no-builtin-rules

# $(call list,GROUP) prints the targets whose line ends with "## GROUP: description".
list = echo "$(1) targets:"; \
	awk -F ":.*\#\# $(1): " '/^[a-z-]+:/ && NF == 2 { printf "  %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST); echo

.PHONY: help
help:
	@$(call list,Common)
	@echo "make help-all also lists the targets for other tests, checks, deployment, benchmarks and generated files."

.PHONY: help-all
help-all:
	@$(foreach group,Common Test Check Deployment Benchmark Generator,$(call list,$(group));)
	@echo "Test variables: PKG=./store/... RUN=TestName RACE=1 HADIR_SEED=2. See docs/develop/testing.md for more."

.PHONY: demo
demo: build ## Common: start three nodes and a sample school on this machine (DEMO: arguments)
	@echo "Starting hadir with a sample school."
	@bin/hadir demo --full $(DEMO)

.PHONY: build
build: assets ## Common: build bin/hadir
	@[ -e bin/hadir ] || echo "Compiling hadir. The first build downloads Go modules, and takes several minutes."
	$(FAST_COMPILER) go build -ldflags '-w -X main.commit=$(STAMP) -X main.date=$(SOURCE_DATE)' -o bin/hadir ./cmd/hadir

PREFIX ?= /usr/local
BINDIR := $(patsubst ~/%,$(HOME)/%,$(PREFIX)/bin)

.PHONY: install
install: scripts build ## Common: install hadir into /usr/local/bin (PREFIX=~/.local, DESTDIR; needs Node)
	install -d $(call quote,$(DESTDIR)$(BINDIR))
	install -m 755 bin/hadir $(call quote,$(DESTDIR)$(BINDIR)/hadir)

.PHONY: clean
clean: ## Common: remove everything that make has built or installed in this clone
	rm -rf bin dist .cache coverage.out screenshots ui/node_modules ui/dist/* $(ESLINT)/node_modules

# Node builds the JavaScript, which the binary embeds. Without Node, the binary lacks it until hadir build-ui has run.
HAVE_NPM := $(shell command -v npm)
UI_SOURCES := $(wildcard ui/src/*.ts ui/src/*/*.ts ui/css/*.css ui/build/*.mjs) ui/build.mjs

.PHONY: assets
ifneq ($(HAVE_NPM),)
assets: ui/dist/app.css ## Generator: build the JavaScript and CSS (needs Node)

ui/node_modules/.installed: ui/.npmrc ui/package.json ui/package-lock.json
	@echo "Downloading the tools that build the JavaScript and CSS."
	cd ui && npm ci
	@touch $@

ui/dist/app.css: $(UI_SOURCES) ui/node_modules/.installed
	cd ui && npm run build
else
assets:
	@echo "assets: Node is not installed, the pages will have no scripts"
endif

# A released or installed binary must contain the JavaScript, because a kiosk does nothing without it.
.PHONY: scripts
scripts: assets
	@if [ -z "$(HAVE_NPM)" ]; then echo "the pages' scripts need Node 26 or newer, with npm: install it"; exit 1; fi
	@for source in $(filter-out %.test.ts %.d.ts,$(wildcard ui/src/*.ts)); do \
		script=ui/dist/$$(basename $$source .ts).js; \
		if [ ! -s $$script ]; then echo "$$script is missing: delete ui/dist/app.css, and try again"; exit 1; fi; \
	done

PROTO := attendance/pb/command.proto

protoc = protoc --plugin=protoc-gen-go="$$(go tool -n protoc-gen-go)" --go_out="$(1)" --go_opt=module=$(MODULE) $(PROTO)

.PHONY: generate
generate: ## Generator: regenerate the protobuf code (needs protoc)
	$(call protoc,.)

MODULE  := github.com/hadir-school/hadir
COMMIT  := $(shell git rev-parse -q --verify HEAD 2>/dev/null)
STAMP   := $(COMMIT)$(if $(shell git status --porcelain 2>/dev/null),-dirty)
SOURCE_DATE := $(shell git log -1 --format=%cs 2>/dev/null)
VERSION := $(shell sed -n 's/^const Current = "\(.*\)"$$/\1/p' internal/release/release.go)
# The packages that the binary is built from.
PRODUCT  = $(filter $(MODULE)/%,$(shell go list -deps ./cmd/hadir))

# With these settings, one build cache serves build, test and dist in every clone. The commit goes in by -ldflags.
# Stack traces and profiles need no DWARF data. For a debugger, build with the go command itself.
export GOFLAGS := $(sort -buildvcs=false -gcflags=all=-dwarf=false -trimpath $(GOFLAGS))
# Released binaries are built without cgo. Only the race detector needs it.
export CGO_ENABLED := $(if $(RACE)$(filter -race,$(GOFLAGS)),1,0)
# The compiler collects garbage less often, unless that would take more than this memory per process.
FAST_COMPILER := GOGC=400 GOMEMLIMIT=1200MiB

# The clone's path may contain spaces or quotes, and make splits file names at spaces. Targets therefore have relative
# names. A recipe that needs an absolute path writes "$$PWD/name", and passes a user's path through quote.
quote = '$(subst ','\'',$(1))'

# Each pinned tool is installed once, into .cache/bin/NAME@VERSION. The tools are not in go.mod, so that their
# dependencies cannot change the versions of ours.
TOOLS := .cache/bin

include tests/tests.mk
include tests/tools/checks.mk
include tests/bench/bench.mk
include deploy/deploy.mk
