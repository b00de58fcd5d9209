# The Makefile includes these targets, which run the tests. Paths are relative to the top of the clone.
# docs/develop/testing.md explains the tests, and what they need.

GOTESTSUM_VERSION := v1.13.0
PEBBLE_VERSION    := v2.10.3
MYSQL_VERSIONS    := 8.0 8.4 9.6
GOTESTSUM := $(TOOLS)/gotestsum@$(GOTESTSUM_VERSION)/gotestsum
PEBBLE    := $(TOOLS)/pebble@$(PEBBLE_VERSION)/pebble

# The seed is fixed, so that every run draws the same cases. CI passes another seed for each commit.
HADIR_SEED ?= 1
export HADIR_SEED
export RAPID_SEED = $(HADIR_SEED)

PKG      ?=
RUN      ?= .
SHARE    ?= 1/1
FUZZTIME ?= 10s
# This ends a test binary that hangs. tests/browser needs about half of it on a slow machine.
TIMEOUT  ?= 30m
# SQLite is C translated to Go: the race detector finds nothing in it and makes it three times as slow.
# Its driver stays instrumented. Otherwise the linker may take its copy of sync.Map, which causes false reports.
RACEFLAGS := -race $(foreach p,libc/... sqlite/lib,'-gcflags=modernc.org/$(p)=-dwarf=false -race=false')
# make lint does what go vet does.
TESTFLAGS = -timeout $(TIMEOUT) -run '$(RUN)' $(if $(SKIP),-skip '$(SKIP)') -vet=off $(if $(RACE),$(RACEFLAGS))
# Go's test cache does not see RAPID_SEED, so only the default seed may use the cache.
TESTFLAGS += $(if $(filter-out 1,$(HADIR_SEED)),-count=1)

GOTEST := tests/tools/test.sh $(GOTESTSUM)
# The slowest packages start first.
SLOWEST := ./cluster ./tests/http ./tests/system ./tests/browser ./tests/compat/promises

$(GOTESTSUM):
	GOBIN="$$PWD/$(@D)" go install gotest.tools/gotestsum@$(GOTESTSUM_VERSION)

# Without PKG or FULL, exhaustive tests check a sample. Compiling and linking take more than a third of the time.
SAMPLE = $(if $(PKG)$(FULL),0,1)

# Tests often wait, so more of them run at once than there are cores. With the race detector they need the cores.
# With DATE, only plain packages run, because a server reads the real clock.
.PHONY: test
test: assets $(GOTESTSUM) $(if $(PKG),,test-ui) ## Common: run the tests that start no service and no browser (PKG: any packages; FULL=1: all cases)
	@HADIR_TEST_SAMPLE=$(SAMPLE) $(if $(DATE),go run ./tests/tools/ondate $(DATE)) \
		$(GOTEST) $(if $(DATE),plain,$(if $(PKG),any,plain)) '$(or $(PKG),$(SLOWEST) ./...)' \
		'-toolexec=env $(FAST_COMPILER)' \
		$(if $(PKG),-parallel $(if $(RACE),2,4),-p 3 -parallel $(if $(RACE),2,8)) $(TESTFLAGS)

# The tests of upgrades need other programs. Compiling those beside a browser would starve it.
# Without a date the program never warns of its age, so the tests pass in any year.
.PHONY: programs
programs: SOURCE_DATE := unknown
programs: build
	@go test -count=1 -vet=off -timeout $(TIMEOUT) ./tests/released

# Each of these tests is several processes with real timeouts. More than four of them starve each other on two cores.
.PHONY: test-system
test-system: programs $(GOTESTSUM) ## Common: run the tests with real processes, Redis, MariaDB, nginx and Chromium
	@$(if $(RACE),,HADIR_BIN="$$PWD/bin/hadir") \
		$(GOTEST) system '$(or $(PKG),$(SLOWEST) ./... -./tests/released)' -p 2 -parallel 2 $(TESTFLAGS)

# The small packages whose goroutines carry a check-in or an event. The long tests cover the others.
RACED := ./cluster/gossip ./cluster/rpc ./cluster/transport ./queue/... ./jobs/... ./redis ./export/webhook \
	./httpapi/live ./httpapi/stream ./school/parents/notices ./node/serve ./tests/simulation

.PHONY: test-race
test-race: ## Test: run the race detector on the small packages that own goroutines
	@$(MAKE) --no-print-directory test RACE=1 PKG='$(RACED)'

# These packages test a hadir in another process, whose coverage go test does not measure.
OUT_OF_PROCESS := ./tests/system ./tests/browser ./tests/deploy ./tests/compat/promises ./tests/released

# go test -coverprofile would repeat each statement for every test binary. covdata merges their counts.
COVERAGE := .cache/coverage

.PHONY: cover
cover: assets $(GOTESTSUM) ## Common: report test coverage by package, and write coverage.out
	@rm -rf $(COVERAGE) && mkdir -p $(COVERAGE)
	@$(GOTEST) any '$(or $(PKG),$(SLOWEST) ./... $(OUT_OF_PROCESS:%=-%))' -p 3 -parallel 4 $(TESTFLAGS) \
		-coverpkg=$$(tr ' ' , <<<'$(filter-out %/pb,$(PRODUCT))') -args -test.gocoverdir="$$PWD/$(COVERAGE)" | \
		sed 's/.coverage: .*//; /^coverage: /d'
	@go tool covdata percent -i $(COVERAGE) -o coverage.out
	@go tool cover -func coverage.out | awk 'END { print "total:", $$NF }'
	@echo "To see the uncovered lines, run: go tool cover -html=coverage.out"

LONG    ?=
# A change is what the working tree has gained since it left this branch or commit.
SINCE   ?= $(or $(shell git rev-parse -q --verify '@{upstream}' 2>/dev/null),main)
RUNLONG  = go run ./tests/tools/runlong -since '$(SINCE)'

.PHONY: verify
verify: ## Common: run the checks and tests for your change, before you send it (SINCE: a commit)
	@tests/tools/verify.sh '$(SINCE)'

.PHONY: test-long
test-long: ## Common: run the long tests for changed code (LONG: names, or all; SINCE: a commit)
	@$(RUNLONG) $(or $(LONG),due)

.PHONY: list-long
list-long: ## Test: list the long tests and the folders that they check (LONG=due: only for changed code)
	@$(RUNLONG) -list $(or $(LONG),all)

.PHONY: long-packages
long-packages: ## Test: print the Debian packages that the long tests need (LONG: names, or all)
	@$(RUNLONG) -debian $(or $(LONG),due)

.PHONY: test-full
test-full: ## Test: run all tests (takes hours; a second run skips those that passed; LONG: some steps)
	@$(RUNLONG) -resume $(or $(LONG),full)

.PHONY: test-go-alone
test-go-alone: ## Test: run go test -short without root, git history, Node or any other program
	@tests/tools/go-alone.sh

# make --dry-run executes a recipe that names MAKE directly, and would then start containers.
BUILD_IMAGE = $(MAKE) --no-print-directory docker

.PHONY: test-compose
test-compose: $(GOTESTSUM) ## Test: test the image, an installation and the demo under faults (needs a container engine)
	@if ! docker info >/dev/null 2>&1; then echo "left out: Compose, no container engine runs"; exit; fi; \
	$(BUILD_IMAGE); \
	HADIR_IMAGE=$(IMAGE) HADIR_TEST_REQUIRE=docker $(GOTEST) any ./tests/deploy -vet=off -timeout 40m -run Compose

# Each share has its own seed.
CASES := 200000

.PHONY: cases
cases: $(GOTESTSUM) ## Test: run the property tests with 200,000 cases
	@HADIR_CASES=$$(($(CASES) / $(notdir $(SHARE)))) HADIR_SEED=$$(($(HADIR_SEED) + $(CASES) * $(firstword $(subst /, ,$(SHARE))))) \
		$(GOTEST) any './export ./fsm ./queue ./attendance' -vet=off -timeout 2h

.PHONY: test-ui
test-ui: assets
	@if [ -n "$(HAVE_NPM)" ]; then cd ui && npm run test; else echo "left out: the scripts' tests, Node is not installed"; fi

.PHONY: upgrade-test
upgrade-test: ## Test: test compatibility, upgrade and rollback (HADIR_UPGRADE_FROM: a version, or all)
	@HADIR_TEST_REQUIRE=history,redis,mysql,zbarimg $(MAKE) --no-print-directory test-system PKG='./tests/compat/promises ./tests/system' \
		RUN='Releases|ARelease|EachRelease|PreviousRelease|OlderRelease|RollingUpgrade|NodesRollBack'

.PHONY: mysql-test
mysql-test: $(MYSQL_VERSIONS:%=$(TOOLS)/mysql@%/bin/mysqld) | $(GOTESTSUM) ## Test: test the export on real MySQL servers (needs micromamba)
	for server in $^; do \
		HADIR_MYSQLD="$$PWD/$$server" HADIR_TEST_REQUIRE=mysql $(GOTEST) any ./tests/export -vet=off -timeout $(TIMEOUT); \
	done

$(TOOLS)/mysql@%/bin/mysqld:
	micromamba create -q -y -p "$$PWD/$(TOOLS)/mysql@$*" --override-channels -c conda-forge mysql-server=$*

SIMULATE ?= 1m

.PHONY: simulation
simulation: ## Test: simulate the cluster under faults for a minute (SIMULATE=1h: longer)
	HADIR_SIMULATE=$(SIMULATE) go test -count=1 -v -timeout 0 -vet=off $(if $(RACE),$(RACEFLAGS)) ./tests/simulation | grep -Ev '^(=== |    --- PASS)'

.PHONY: fuzz
fuzz: ## Test: run every fuzz target for FUZZTIME
	@tests/tools/fuzz.sh $(FUZZTIME) $(SHARE)

.PHONY: mutants
mutants: ## Test: insert known bugs, and check that the tests find each of them
	@go run ./tests/mutants -share $(SHARE)

.PHONY: chaos
chaos: build ## Test: inject faults into a demo under load, and write chaos-report/ (CHAOS: arguments)
	@bin/hadir chaos --out chaos-report $(CHAOS)

.PHONY: chaos-full
chaos-full: build ## Test: run chaos with three seeds, for three minutes each
	@for seed in 1 2 3; do bin/hadir chaos --out chaos-report --duration 3m --seed $$seed; done

$(PEBBLE):
	GOBIN="$$PWD/$(@D)" go install github.com/letsencrypt/pebble/v2/cmd/pebble@$(PEBBLE_VERSION)

# The long tests of ACME ask for the path of their authority.
.PHONY: pebble
pebble: $(PEBBLE)
	@echo "$$PWD/$(PEBBLE)"

.PHONY: screenshots
screenshots: assets ## Generator: capture every page into screenshots/ (needs Chromium and MariaDB)
	go run ./tests/browser/screenshots

.PHONY: pictures
pictures: assets ## Generator: retake the screenshots in the manual and the README (needs Chromium, MariaDB and the font Roboto)
	go run ./tests/browser/screenshots -manual -dir docs
