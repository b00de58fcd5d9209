# The Makefile includes these targets, which run the static checks. Paths are relative to the top of the clone.
# docs/develop/testing.md explains the checks.

ACTIONLINT_VERSION  := v1.7.12
GOLANGCI_VERSION    := v2.16.0
GOVULNCHECK_VERSION := v1.11.0
RUFF_VERSION        := 0.16.9
ACTIONLINT  := $(TOOLS)/actionlint@$(ACTIONLINT_VERSION)/actionlint
GOLANGCI    := $(TOOLS)/golangci-lint@$(GOLANGCI_VERSION)/golangci-lint
GOVULNCHECK := $(TOOLS)/govulncheck@$(GOVULNCHECK_VERSION)/govulncheck
RUFF        := $(TOOLS)/ruff@$(RUFF_VERSION)
ESLINT      := tests/tools/eslint

# $(call missing,NAME,CHECK) reports a check that cannot run without NAME, and fails if HADIR_TEST_REQUIRE lists NAME.
missing = echo "left out: $(2), $(1) is missing"; [[ ",$${HADIR_TEST_REQUIRE:-}," != *,$(1),* ]]

# These three versions work only together: raft-boltdb v2.3.1 and raft-wal v0.4.2 do not build with raft v1.8.0.
PINS := github.com/hashicorp/raft@v1.8.0 github.com/hashicorp/raft-boltdb/v2@v2.3.0 github.com/hashicorp/raft-wal@v0.4.1

.PHONY: check
check: check-code check-other-systems check-vulnerabilities ## Common: run the linters and all other static checks

.PHONY: check-code
check-code: check-format check-ui check-modules check-generated check-mutants lint check-deploy ## Check: run check without the builds for other systems and the vulnerability scan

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
		if [ "$$got" != "$$pin" ]; then echo "go.mod has $$got and must have $$pin (see PINS in tests/tools/checks.mk)"; exit 1; fi; \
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
lint: lint-go lint-scripts lint-workflows ## Check: run golangci-lint (with go vet), eslint, shellcheck, ruff and actionlint

.PHONY: lint-go
lint-go: $(GOLANGCI)
	$(GOLANGCI) run --allow-serial-runners $(or $(PKG),./...)

.PHONY: lint-workflows
lint-workflows: $(ACTIONLINT)
	$(ACTIONLINT) .github/workflows/*.yml

SHELL_SCRIPTS = $(shell grep -rlIE --exclude-dir=node_modules --exclude='*.go' '^.!/.*[/ ](ba)?sh$$' .ci deploy tests)

.PHONY: lint-scripts
lint-scripts: linters
	@if [ -n "$(HAVE_NPM)" ]; then $(ESLINT)/node_modules/.bin/eslint --config $(ESLINT)/eslint.config.mjs 'ui/**/*.ts'; \
	else $(call missing,eslint,the linter of TypeScript); fi
	@if command -v shellcheck >/dev/null; then shellcheck $(SHELL_SCRIPTS); \
	else $(call missing,shellcheck,the linter of shell scripts); fi
	@if command -v ruff >/dev/null; then ruff check --quiet --no-cache; else $(call missing,ruff,the linter of Python); fi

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

$(ACTIONLINT):
	GOBIN="$$PWD/$(@D)" go install github.com/rhysd/actionlint/cmd/actionlint@$(ACTIONLINT_VERSION)

$(GOLANGCI):
	GOBIN="$$PWD/$(@D)" go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI_VERSION)

$(GOVULNCHECK):
	GOBIN="$$PWD/$(@D)" go install golang.org/x/vuln/cmd/govulncheck@$(GOVULNCHECK_VERSION)

.PHONY: tools
tools: $(GOTESTSUM) $(ACTIONLINT) $(GOLANGCI) $(GOVULNCHECK) linters ## Check: install the pinned tools of make test and make check into .cache/

# Also the packages that only tests and benchmarks use.
.PHONY: build-other-systems
build-other-systems:
	GOOS=darwin GOARCH=arm64 CGO_ENABLED=0 go build ./...
	GOOS=linux GOARCH=arm64 CGO_ENABLED=0 go build ./...

# Not in check, because compiling etcd takes a minute.
.PHONY: check-peers
check-peers: ## Check: vet the separate module of bench-peers
	cd tests/bench/peers && go mod tidy -diff && go vet .
