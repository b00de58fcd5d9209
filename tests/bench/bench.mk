# The Makefile includes these targets, which run the benchmarks. Paths are relative to the top of the clone.
# docs/develop/performance.md contains their results.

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

.PHONY: bench-audience
bench-audience: build ## Benchmark: measure a class that joins the demo by phone (AUDIENCE: arguments)
	go run ./tests/bench/audience $(AUDIENCE)

.PHONY: bench-grow
bench-grow: build ## Benchmark: measure how soon a server that is added to the demo serves (GROW: arguments)
	go run ./tests/bench/grow $(GROW)

.PHONY: bench-faults
bench-faults: build ## Benchmark: measure what users see during faults, through nginx (FAULTS: arguments; needs root)
	go run ./tests/bench/faults $(FAULTS)

.PHONY: bench-phones
bench-phones: build ## Benchmark: measure how soon pages leave a failed node (PHONES: arguments; needs Chromium, nginx)
	go run ./tests/bench/phones $(PHONES)

.PHONY: bench-photos
bench-photos: build ## Benchmark: measure the cost of the photos of letters (PHOTOS: arguments)
	go run ./tests/bench/photos $(or $(PHOTOS),size checkins memory)

.PHONY: bench-undo
bench-undo: build ## Benchmark: compare a large import with its undo (UNDO: arguments; needs Redis)
	go run ./tests/bench/undo $(UNDO)

.PHONY: bench-peers
bench-peers: build ## Benchmark: compare hadir with etcd and a bare WebSocket server (PEERS: arguments)
	go run -C tests/bench/peers . -hadir "$$PWD/bin/hadir" $(or $(PEERS),checkins stream idle)
