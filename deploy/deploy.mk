# The Makefile includes these targets, which build the packages and the image, and run an installation with Compose.
# Paths are relative to the top of the clone.

NFPM_VERSION := v2.49.1
NFPM := $(TOOLS)/nfpm@$(NFPM_VERSION)/nfpm

DIST    ?= dist
TARGETS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64

.PHONY: dist
dist: scripts $(if $(filter linux/%,$(TARGETS)),$(NFPM)) ## Common: build binaries and Debian packages into dist/ (TARGETS=linux/amd64; needs Node)
	@deploy/dist.sh $(call quote,$(DIST)) $(VERSION) '$(STAMP)' "$$PWD/$(NFPM)" $(TARGETS)

$(NFPM):
	GOBIN="$$PWD/$(@D)" go install github.com/goreleaser/nfpm/v2/cmd/nfpm@$(NFPM_VERSION)

IMAGE ?= hadir:dev

.PHONY: docker
docker: ## Deployment: build the image (IMAGE=hadir:dev; DOCKER_FLAGS: arguments of docker build)
	DOCKER_BUILDKIT=1 docker build -t $(IMAGE) --build-arg VERSION=$(VERSION) --build-arg COMMIT=$(STAMP) \
		--build-arg SOURCE_DATE=$(SOURCE_DATE) $(DOCKER_FLAGS) .

.PHONY: secrets
secrets: ## Deployment: create keys, passwords and a certificate in secrets/ (HOSTS="absen.lan 192.168.1.10")
	@HADIR_IMAGE=$(IMAGE) deploy/secrets.sh $(HOSTS)

.PHONY: up
up: ## Deployment: start the installation with Compose and check it, after make docker secrets
	@deploy/installation.sh up

.PHONY: down
down: ## Deployment: stop the installation, and keep its data
	@deploy/installation.sh down

.PHONY: pull
pull: ## Deployment: download the current base images and the images of the installation
	@deploy/installation.sh pull
