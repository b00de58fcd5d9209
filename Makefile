# make help lists the targets. docs/develop/testing.md explains the tests, and what they need.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
MAKEFLAGS += --no-builtin-rules

# The clone's path may contain spaces or quotes, and make splits file names at spaces. Targets therefore have relative
# names. A recipe that needs an absolute path writes "$$PWD/name", and passes a user's path through quote.
quote = '$(subst ','\'',$(1))'

# Pinned tools are built once into .cache/bin/NAME@VERSION; they are no part of
# go.mod, so that their dependencies cannot move ours.
GOLANGCI_VERSION    := v2.15.0
GOVULNCHECK_VERSION := v1.9.0
PEBBLE_VERSION      := v2.10.3
NFPM_VERSION        := v2.45.2
RUFF_VERSION        := 0.16.9
MYSQL_VERSIONS      := 8.0 8.4 9.6
TOOLS       := .cache/bin
GOLANGCI    := $(TOOLS)/golangci-lint@$(GOLANGCI_VERSION)/golangci-lint
GOVULNCHECK := $(TOOLS)/govulncheck@$(GOVULNCHECK_VERSION)/govulncheck
PEBBLE      := $(TOOLS)/pebble@$(PEBBLE_VERSION)/pebble
NFPM        := $(TOOLS)/nfpm@$(NFPM_VERSION)/nfpm
RUFF        := $(TOOLS)/ruff@$(RUFF_VERSION)
ESLINT      := tests/tools/eslint

# make check-new ignores the lines of this commit.
LINT_BASELINE := ea87a2fd

# $(call missing,NAME,CHECK) reports a check that cannot run without NAME, and fails if HADIR_TEST_REQUIRE lists NAME.
missing = echo "left out: $(2), $(1) is missing"; [[ ",$${HADIR_TEST_REQUIRE:-}," != *,$(1),* ]]

# These three versions work only together: raft-boltdb v2.3.1 and raft-wal v0.4.2 do not build with raft v1.8.0.
PINS := github.com/hashicorp/raft@v1.8.0 github.com/hashicorp/raft-boltdb/v2@v2.3.0 github.com/hashicorp/raft-wal@v0.4.1

MODULE  := github.com/hadir-school/hadir
COMMIT  := $(shell git rev-parse -q --verify HEAD 2>/dev/null)
STAMP   := $(COMMIT)$(if $(shell git status --porcelain 2>/dev/null),-dirty)
SOURCE_DATE := $(shell git log -1 --format=%cs 2>/dev/null)
VERSION := $(shell sed -n 's/^const Current = "\(.*\)"$$/\1/p' internal/release/release.go)
# The packages that the binary is built from.
PRODUCT  = $(filter $(MODULE)/%,$(shell go list -deps ./cmd/hadir))

# The seed is fixed, so that every run draws the same cases. CI passes another seed for each commit.
HADIR_SEED ?= 1
export HADIR_SEED
export RAPID_SEED = $(HADIR_SEED)

# With these settings, one build cache serves build, test and dist in every clone. The commit goes in by -ldflags.
# Stack traces and profiles need no DWARF data. For a debugger, build with the go command itself.
export GOFLAGS := $(sort -buildvcs=false -gcflags=all=-dwarf=false -trimpath $(GOFLAGS))
# Released binaries are built without cgo. Only the race detector needs it.
export CGO_ENABLED := $(if $(RACE)$(filter -race,$(GOFLAGS)),1,0)
# The compiler collects garbage less often, unless that would take more than this memory per process.
FAST_COMPILER := GOGC=400 GOMEMLIMIT=1200MiB

PKG      ?=
RUN      ?= .
SHARE    ?= 1/1
FUZZTIME ?= 10s
# This ends a test binary that hangs. tests/browser needs about half of it on a slow machine.
TIMEOUT  ?= 30m
# SQLite is C translated to Go: the race detector finds nothing in it and makes it three times as slow.
RACEFLAGS := -race '-gcflags=modernc.org/...=-dwarf=false -race=false'
# make lint does what go vet does.
TESTFLAGS = -timeout $(TIMEOUT) -run '$(RUN)' $(if $(SKIP),-skip '$(SKIP)') -vet=off $(if $(RACE),$(RACEFLAGS))
# Go's test cache does not see RAPID_SEED, so only the default seed may use the cache.
TESTFLAGS += $(if $(filter-out 1,$(HADIR_SEED)),-count=1)

# A target is listed if its line ends with "## Group: description".
.PHONY: help
help:
	@for group in Common Test Check Deployment Benchmark Generator; do \
		echo "$$group targets:"; \
		awk -F ":.*## $$group: " '/^[a-z-]+:/ && NF == 2 { printf "  %-15s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST)); \
		echo; \
	done
	@echo "Test variables: PKG=./store/... RUN=TestName RACE=1 HADIR_SEED=2. See docs/develop/testing.md for more."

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

.PHONY: build
build: assets ## Common: build bin/hadir
	@[ -e bin/hadir ] || echo "Compiling hadir. The first build downloads Go modules, and takes several minutes."
	$(FAST_COMPILER) go build -ldflags '-w -X main.commit=$(STAMP) -X main.date=$(SOURCE_DATE)' -o bin/hadir ./cmd/hadir

# What is handed out or installed must have its scripts: a kiosk does nothing without them.
.PHONY: scripts
scripts: assets
	@if [ -z "$(HAVE_NPM)" ]; then echo "the pages' scripts need Node 20 or newer, with npm: install it"; exit 1; fi
	@for source in $(filter-out %.test.ts %.d.ts,$(wildcard ui/src/*.ts)); do \
		script=ui/dist/$$(basename $$source .ts).js; \
		if [ ! -s $$script ]; then echo "$$script is missing: delete ui/dist/app.css, and try again"; exit 1; fi; \
	done

DIST    ?= dist
TARGETS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64
PREFIX  ?= /usr/local
BINDIR  := $(patsubst ~/%,$(HOME)/%,$(PREFIX)/bin)

.PHONY: dist
dist: scripts $(if $(filter linux/%,$(TARGETS)),$(NFPM)) ## Common: build binaries and Debian packages into dist/ (TARGETS=linux/amd64; needs Node)
	@deploy/dist.sh $(call quote,$(DIST)) $(VERSION) '$(STAMP)' "$$PWD/$(NFPM)" $(TARGETS)

$(NFPM):
	GOBIN="$$PWD/$(@D)" go install github.com/goreleaser/nfpm/v2/cmd/nfpm@$(NFPM_VERSION)

.PHONY: install
install: scripts build ## Common: install hadir into /usr/local/bin (PREFIX=~/.local, DESTDIR; needs Node)
	install -d $(call quote,$(DESTDIR)$(BINDIR))
	install -m 755 bin/hadir $(call quote,$(DESTDIR)$(BINDIR)/hadir)

.PHONY: demo
demo: build ## Common: start three nodes and a sample school on this machine (DEMO: arguments)
	@echo "Starting three nodes with a sample school."
	@bin/hadir demo --full $(DEMO)

# Tests often wait, so more of them run at once than there are cores. With the race detector they need the cores.
# The slowest packages start first.
GOTEST  := go run ./tests/tools/gotest
SLOWEST := ./cluster ./tests/http ./tests/system ./tests/browser ./tests/compat/promises

# Without PKG or FULL, exhaustive tests check a sample. Compiling and linking take more than a third of the time.
.PHONY: test
test: assets $(if $(PKG),,test-ui) ## Common: run the tests that start no service and no browser (PKG: any packages; FULL=1: all cases)
	@HADIR_TEST_SAMPLE=$(if $(PKG)$(FULL),0,1) $(GOTEST) $(if $(PKG),,-only plain) $(if $(DATE),-date $(DATE)) -- \
		'-toolexec=env $(FAST_COMPILER)' \
		$(if $(PKG),-parallel $(if $(RACE),2,4),-p 3 -parallel $(if $(RACE),2,8)) $(TESTFLAGS) '$(or $(PKG),$(SLOWEST) ./...)'

# The tests of upgrades need other programs. Compiling those beside a browser would starve it.
# Without a date the program never warns of its age, so the tests pass in any year.
.PHONY: programs
programs: SOURCE_DATE := unknown
programs: build
	@go test -count=1 -vet=off -timeout $(TIMEOUT) ./tests/released

# Each of these tests is several processes with real timeouts. More than four of them starve each other on two cores.
.PHONY: test-system
test-system: programs ## Common: run the tests with real processes, Redis, MariaDB, nginx and Chromium
	@$(if $(RACE),,HADIR_BIN="$$PWD/bin/hadir") $(GOTEST) -only system -- \
		-p 2 -parallel 2 $(TESTFLAGS) '$(or $(PKG),$(SLOWEST) ./... -./tests/released)'

# The small packages whose goroutines carry a check-in or an event. The long tests cover the others.
RACED := ./cluster/gossip ./cluster/rpc ./cluster/transport ./queue/... ./jobs/... ./redis ./export/webhook \
	./httpapi/live ./httpapi/stream ./school/parents/notices ./node/serve ./tests/simulation

.PHONY: test-race
test-race: ## Test: run the race detector on the small packages that own goroutines
	@$(MAKE) --no-print-directory test RACE=1 PKG='$(RACED)'

# These packages test a hadir in another process, whose coverage go test does not measure.
OUT_OF_PROCESS := ./tests/system ./tests/browser ./tests/deploy ./tests/compat/promises ./tests/released

.PHONY: cover
cover: assets ## Common: report test coverage by top-level package, and write coverage.out
	@mkdir -p .cache
	@$(GOTEST) -- -p 3 -parallel 4 $(TESTFLAGS) -coverprofile=.cache/coverage.raw \
		-coverpkg=$$(tr ' ' , <<<'$(filter-out %/pb,$(PRODUCT))') '$(or $(PKG),$(SLOWEST) ./... $(OUT_OF_PROCESS:%=-%))' | \
		sed 's/.coverage: .*//; /^coverage: /d'
	@awk -v module=$(MODULE) -v merged=coverage.out -f tests/tools/cover.awk .cache/coverage.raw
	@rm .cache/coverage.raw
	@echo "To see the uncovered lines, run: go tool cover -html=coverage.out"

LONG    ?= $(SLOT)
SINCE   ?=
RUNLONG := go run ./tests/tools/runlong -since '$(SINCE)'

.PHONY: test-long
test-long: ## Common: run the long tests for changed code (LONG: names, or all; SINCE: a commit)
	@$(RUNLONG) $(or $(LONG),due)

.PHONY: list-long
list-long: ## Test: list the long tests and the folders that they check (LONG=due: only for changed code)
	@$(RUNLONG) -list $(or $(LONG),all)

.PHONY: long-packages
long-packages: ## Test: print the Debian packages that the long tests need (LONG: names, or all)
	@$(RUNLONG) -debian $(or $(LONG),due)

# Earlier releases have these targets and the variable SLOT, so they remain as aliases.
.PHONY: slot slots slot-packages slot-names check-cross check-darwin check-windows fuzz-rotating mutants-rotating
slot: test-long
slots: list-long
slot-packages: long-packages
slot-names:
	@$(RUNLONG) -list $(or $(LONG),due) | cut -d ' ' -f 1
check-cross: build-other-systems
check-darwin check-windows: check-other-systems
fuzz-rotating mutants-rotating: SHARE = $(shell echo $$(($(HADIR_SEED) % 24 + 1)))/24
fuzz-rotating: fuzz
mutants-rotating: mutants

.PHONY: test-full
test-full: ## Test: run all tests (takes hours; a second run skips those that passed; LONG: some steps)
	@$(RUNLONG) -resume $(or $(LONG),full)

.PHONY: test-go-alone
test-go-alone: ## Test: run go test -short without root, git history, Node or any other program
	@tests/tools/go-alone.sh

.PHONY: test-compose
test-compose: ## Test: test the image, an installation and the demo under faults (needs a container engine)
	@if ! docker info >/dev/null 2>&1; then echo "left out: Compose, no container engine runs"; exit; fi; \
	$(MAKE) --no-print-directory docker; \
	HADIR_IMAGE=$(IMAGE) HADIR_TEST_REQUIRE=docker $(GOTEST) -- -vet=off -timeout 40m -run Compose ./tests/deploy

# Each share has its own seed.
CASES := 200000

.PHONY: cases
cases: ## Test: run the property tests with 200,000 cases
	@HADIR_CASES=$$(($(CASES) / $(notdir $(SHARE)))) HADIR_SEED=$$(($(HADIR_SEED) + $(CASES) * $(firstword $(subst /, ,$(SHARE))))) \
		$(GOTEST) -- -vet=off -timeout 2h './export ./fsm ./queue ./attendance'

.PHONY: test-ui
test-ui: assets
	@if [ -n "$(HAVE_NPM)" ]; then cd ui && npm run test; else echo "left out: the scripts' tests, Node is not installed"; fi

.PHONY: upgrade-test
upgrade-test: ## Test: test compatibility, upgrade and rollback (HADIR_UPGRADE_FROM: a version, or all)
	@HADIR_TEST_REQUIRE=history,redis,mysql,zbarimg $(MAKE) --no-print-directory test-system PKG='./tests/compat/promises ./tests/system' \
		RUN='Releases|ARelease|RollingUpgrade|NodesRollBack|AnotherProtocol'

.PHONY: mysql-test
mysql-test: $(MYSQL_VERSIONS:%=$(TOOLS)/mysql@%/bin/mysqld) ## Test: test the export on real MySQL servers (needs micromamba)
	for server in $^; do \
		HADIR_MYSQLD="$$PWD/$$server" HADIR_TEST_REQUIRE=mysql $(GOTEST) -- -vet=off -timeout $(TIMEOUT) ./tests/export; \
	done

$(TOOLS)/mysql@%/bin/mysqld:
	micromamba create -q -y -p "$$PWD/$(TOOLS)/mysql@$*" --override-channels -c conda-forge mysql-server=$*

SIMULATE ?= 1m

.PHONY: simulation
simulation: ## Test: simulate the cluster under faults for a minute (SIMULATE=1h: longer)
	HADIR_SIMULATE=$(SIMULATE) go test -count=1 -v -timeout 0 -vet=off $(if $(RACE),$(RACEFLAGS)) ./tests/simulation | grep -Ev '^(=== |    --- PASS)'

.PHONY: check
check: check-code check-other-systems check-vulnerabilities ## Common: run the linters and all other static checks

.PHONY: check-code
check-code: check-format check-ui check-modules check-generated check-mutants check-new lint check-deploy ## Check: run check without the builds for other systems and the vulnerability scan

.PHONY: check-format
check-format:
	@unformatted=$$(gofmt -l $$(find . -name '*.go' -not -path './.cache/*' -not -path '*/node_modules/*')); \
	if [ -n "$$unformatted" ]; then echo "gofmt would change:"; echo "$$unformatted"; exit 1; fi

.PHONY: check-ui
check-ui: assets
	@if [ -n "$(HAVE_NPM)" ]; then cd ui && npm run check; else echo "left out: the scripts' types, Node is not installed"; fi
	@if grep -nE '"(resolved|funding)"|https?:' {ui,$(ESLINT)}/package-lock.json; then \
		echo "a lock file holds addresses: run npm run lock in its folder"; exit 1; \
	fi

.PHONY: check-modules
check-modules:
	go mod verify
	@go mod tidy -diff || { echo "go.mod is not tidy: run go mod tidy"; exit 1; }
	@for pin in $(PINS); do \
		got=$$(go list -m -f '{{.Path}}@{{.Version}}{{with .Replace}} => {{.Path}}@{{.Version}}{{end}}' "$${pin%@*}"); \
		if [ "$$got" != "$$pin" ]; then echo "go.mod has $$got and must have $$pin (see PINS in the Makefile)"; exit 1; fi; \
	done

# Regenerates into a directory of its own and compares; the line that names
# protoc's version may differ.
.PHONY: check-generated
check-generated:
	@if command -v protoc >/dev/null; then \
		tmp=$$(mktemp -d); trap 'rm -rf "$$tmp"' EXIT; \
		$(call protoc,$$tmp); \
		for f in $(PROTO:.proto=.pb.go); do \
			diff -u <(grep -v '^// 	protoc  ' $$f) <(grep -v '^// 	protoc  ' "$$tmp/$$f") || { echo "$$f is out of date: run make generate"; exit 1; }; \
		done; \
		echo "generated code is up to date"; \
	else $(call missing,protoc,generated code); fi

# A mutant whose text is gone tests nothing; this only looks, make mutants runs them.
.PHONY: check-mutants
check-mutants:
	@go run ./tests/mutants -list | { grep -Ev "^[a-z]" || true; }

# For macOS, only the packages with files for one system are compiled. make dist builds the whole binaries.
.PHONY: check-other-systems
check-other-systems:
	GOOS=darwin GOARCH=arm64 CGO_ENABLED=0 go build $$(find . -name '*_other.go' -exec dirname {} \; | sort -u)
	@echo "GOOS=windows go vet"; GOOS=windows GOARCH=amd64 CGO_ENABLED=0 go vet $(PRODUCT)

.PHONY: lint
lint: lint-go lint-scripts ## Check: run golangci-lint (with go vet), eslint, shellcheck and ruff

.PHONY: lint-go
lint-go: $(GOLANGCI)
	$(GOLANGCI) run ./...

SHELL_SCRIPTS = $(shell grep -rlIE --exclude-dir=node_modules --exclude='*.go' '^.!/.*[/ ](ba)?sh$$' .ci deploy tests)

.PHONY: lint-scripts
lint-scripts: linters
	@if [ -n "$(HAVE_NPM)" ]; then $(ESLINT)/node_modules/.bin/eslint --config $(ESLINT)/eslint.config.mjs 'ui/**/*.ts'; \
	else $(call missing,eslint,the linter of TypeScript); fi
	@if command -v shellcheck >/dev/null; then shellcheck $(SHELL_SCRIPTS); \
	else $(call missing,shellcheck,the linter of shell scripts); fi
	@if command -v ruff >/dev/null; then ruff check --quiet --no-cache; else $(call missing,ruff,the linter of Python); fi

.PHONY: check-new
check-new: $(GOLANGCI) ## Check: check the length and style of new and changed lines
	@if git cat-file -e $(LINT_BASELINE) 2>/dev/null; then \
		$(GOLANGCI) run --enable-only lll --new-from-rev $(LINT_BASELINE) ./...; \
		go run ./tests/tools/lintnew $(LINT_BASELINE); \
	else $(call missing,history,the checks of new lines); fi

# Without micromamba, an installed ruff is used.
export PATH := $(CURDIR)/$(RUFF)/bin:$(PATH)

.PHONY: linters
linters: $(if $(HAVE_NPM),$(ESLINT)/node_modules/.installed) $(if $(shell command -v micromamba),$(RUFF)/bin/ruff)

$(ESLINT)/node_modules/.installed: $(ESLINT)/.npmrc $(ESLINT)/package.json $(ESLINT)/package-lock.json
	cd $(ESLINT) && npm ci
	@touch $@

# The package asks for Python, which the program does not need.
$(RUFF)/bin/ruff:
	micromamba create -q -y -p "$$PWD/$(RUFF)" --override-channels -c conda-forge --no-deps ruff=$(RUFF_VERSION)

.PHONY: imports
imports: ## Check: list the packages from the top layer down, each with its imports
	@edges=$$(go list -f '{{$$p := .ImportPath}}{{range .Imports}}{{$$p}} {{.}}{{"\n"}}{{end}}' ./... | \
		sed -n 's|^$(MODULE)/\([^ ]*\) $(MODULE)/\(.*\)|\1 \2|p' | grep -v '^tests/'); \
	tsort <<< "$$edges" | while read -r package; do \
		echo "$$package → $$(awk -v p="$$package" '$$1 == p { printf "%s ", $$2 }' <<< "$$edges")"; \
	done

.PHONY: check-deploy
check-deploy:
	@tests/deploy/check.sh

# Exit code 3 means findings. Anything else that names the database means that it
# could not be read, which is no finding and must not look like a clean result.
.PHONY: check-vulnerabilities
check-vulnerabilities: $(GOVULNCHECK)
	@code=0; out=$$($(GOVULNCHECK) ./... 2>&1) || code=$$?; \
	if [ $$code -eq 0 ]; then echo "$$out" | tail -n 1; \
	elif [ $$code -ne 3 ] && grep -q 'fetching vulnerabilities' <<<"$$out"; then \
		echo "****************************************************************************"; \
		echo "*** NOT CHECKED: the vulnerability database is out of reach from here.   ***"; \
		echo "*** Run make check-vulnerabilities where it is, before a release.        ***"; \
		echo "****************************************************************************"; \
	else echo "$$out"; exit 1; fi

$(GOLANGCI):
	GOBIN="$$PWD/$(@D)" go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI_VERSION)

$(GOVULNCHECK):
	GOBIN="$$PWD/$(@D)" go install golang.org/x/vuln/cmd/govulncheck@$(GOVULNCHECK_VERSION)

$(PEBBLE):
	GOBIN="$$PWD/$(@D)" go install github.com/letsencrypt/pebble/v2/cmd/pebble@$(PEBBLE_VERSION)

# The long tests of ACME ask for the path of their authority.
.PHONY: pebble
pebble: $(PEBBLE)
	@echo "$$PWD/$(PEBBLE)"

.PHONY: tools
tools: $(GOLANGCI) $(GOVULNCHECK) linters ## Check: install the pinned tools of make check into .cache/

PROTO := attendance/pb/command.proto

protoc = protoc --plugin=protoc-gen-go="$$(go tool -n protoc-gen-go)" --go_out="$(1)" --go_opt=module=$(MODULE) $(PROTO)

.PHONY: generate
generate: ## Generator: regenerate the protobuf code (needs protoc)
	$(call protoc,.)

.PHONY: fuzz
fuzz: ## Test: run every fuzz target for FUZZTIME
	@tests/tools/fuzz.sh $(FUZZTIME) $(SHARE)

.PHONY: mutants
mutants: ## Test: insert known bugs, and check that the tests find each of them
	@go run ./tests/mutants -share $(SHARE)

.PHONY: bench
bench: ## Benchmark: run the benchmarks (BENCH: arguments)
	go run ./tests/bench $(BENCH)

.PHONY: bench-morning
bench-morning: build ## Benchmark: measure a school morning with open pages, on real processes (MORNING: arguments)
	go run ./tests/bench/morning $(MORNING)

.PHONY: bench-scale
bench-scale: assets ## Benchmark: measure every action in a large school, behind nginx (SCALE: arguments)
	go run ./tests/bench/scale $(SCALE)

.PHONY: bench-records
bench-records: build ## Benchmark: measure the live records page (RECORDS: arguments; needs Chromium)
	go run ./tests/bench/records $(RECORDS)

.PHONY: bench-replicas
bench-replicas: build ## Benchmark: measure the demo's Replicas page (REPLICAS: arguments; needs Chromium)
	go run ./tests/bench/replicas $(REPLICAS)

.PHONY: bench-faults
bench-faults: build ## Benchmark: measure what users see during faults, through nginx (FAULTS: arguments; needs root)
	go run ./tests/bench/faults $(FAULTS)

.PHONY: bench-peers
bench-peers: build ## Benchmark: compare hadir with etcd and a bare WebSocket server (PEERS: arguments)
	go run -C tests/bench/peers . -hadir "$$PWD/bin/hadir" $(or $(PEERS),checkins stream idle)

# Also the packages that only tests and benchmarks use.
.PHONY: build-other-systems
build-other-systems:
	GOOS=darwin GOARCH=arm64 CGO_ENABLED=0 go build ./...
	GOOS=linux GOARCH=arm64 CGO_ENABLED=0 go build ./...

# Not in check, because compiling etcd takes a minute.
.PHONY: check-peers
check-peers: ## Check: vet the separate module of bench-peers
	cd tests/bench/peers && go mod tidy -diff && go vet .

.PHONY: chaos
chaos: build ## Test: inject faults into a demo under load, and write chaos-report/ (CHAOS: arguments)
	@bin/hadir chaos --out chaos-report $(CHAOS)

.PHONY: chaos-full
chaos-full: build ## Test: run chaos with three seeds, for three minutes each
	@for seed in 1 2 3; do bin/hadir chaos --out chaos-report --duration 3m --seed $$seed; done

.PHONY: screenshots
screenshots: assets ## Generator: capture every page into screenshots/ (needs Chromium)
	go run ./tests/browser/screenshots

.PHONY: pictures
pictures: assets ## Generator: retake the screenshots in the manual and the README (needs Chromium and the font Roboto)
	go run ./tests/browser/screenshots -manual -dir docs

IMAGE   ?= hadir:dev
COMPOSE ?= $(if $(shell docker compose version 2>/dev/null),docker compose,docker-compose)

.PHONY: docker
docker: ## Deployment: build the image (IMAGE=hadir:dev; DOCKER_FLAGS: arguments of docker build)
	DOCKER_BUILDKIT=1 docker build -t $(IMAGE) --build-arg VERSION=$(VERSION) --build-arg COMMIT=$(STAMP) \
		--build-arg SOURCE_DATE=$(SOURCE_DATE) $(DOCKER_FLAGS) .

.PHONY: secrets
secrets: ## Deployment: create keys, passwords and a certificate in secrets/ (HOSTS="absen.lan 192.168.1.10")
	@HADIR_IMAGE=$(IMAGE) deploy/secrets.sh $(HOSTS)

# Without the setting HADIR_SECRETS, Compose would act on the demo.
.PHONY: installation
installation:
	@[ -n "$${HADIR_SECRETS:-}" ] || grep -qs '^[^#]*HADIR_SECRETS' .env || \
		{ echo ".env is missing or lacks HADIR_SECRETS: run make secrets, or see .env.example" >&2; exit 1; }

.PHONY: up
up: installation ## Deployment: start the installation with Compose and check it, after make docker secrets
	@deploy/compose.sh up $(COMPOSE)

.PHONY: down
down: installation ## Deployment: stop the installation, and keep its data
	@deploy/compose.sh down $(COMPOSE)

.PHONY: pull
pull: installation ## Deployment: download the current base images and the images of the installation
	@deploy/compose.sh pull $(COMPOSE)

.PHONY: clean
clean: ## Common: remove everything that make has built or installed in this clone
	rm -rf bin dist .cache coverage.out screenshots ui/node_modules ui/dist/* $(ESLINT)/node_modules
