# docs/develop/testing.md describes these jobs.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 18 * * *" # 01:17 in Jakarta
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  readme:
    name: "README: ${{ matrix.command }}"
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        command: [make demo, docker compose up, make test]
    steps:
      - &checkout
        uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
          persist-credentials: false
      - &go
        uses: actions/setup-go@v7
        with:
          go-version: "1.27"
      - &node
        uses: actions/setup-node@v7
        with:
          node-version: 26
      - if: matrix.command == 'make test'
        run: make test
      - name: Start the demo, and check a pupil in twice
        if: matrix.command != 'make test'
        run: |
          log=$RUNNER_TEMP/demo.log
          trap 'cat "$log"' EXIT
          ${{ matrix.command }} >"$log" 2>&1 &
          demo=$!
          # The demo prints a sample request when it is ready.
          until grep -qs 'curl .*/api/v1/checkins' "$log"; do
            kill -0 "$demo" # This fails the step if the demo has ended.
            sleep 5
          done
          for status in accepted duplicate; do
            curl -sS http://127.0.0.1:8080/api/v1/checkins --oauth2-bearer hd1.hadir-demo-gate \
              -H 'Content-Type: application/json' -d '{"user_id":2,"type":"in"}' | grep "^{\"status\":\"$status\""
          done

  # This job chooses the arguments of .ci/run: none on a push, and each long test at night.
  plan:
    runs-on: ubuntu-latest
    outputs:
      suites: ${{ steps.list.outputs.suites || '[""]' }}
    steps:
      - *checkout
      - *go
      - id: list
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: |
          suites=$(make -s list-long LONG='all cases fuzz mutants' | jq -cnR '[inputs | split(" ")[0]]')
          echo "suites=$suites" >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.suite || 'tests and checks' }}
    needs: plan
    runs-on: ubuntu-latest
    timeout-minutes: 350 # A hosted runner ends a job after six hours.
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.plan.outputs.suites) }}
    # .ci/run needs root on Debian. The tests create network namespaces, and keep temporary files in memory.
    container:
      image: golang:1.27-bookworm
      options: --privileged --init --shm-size 4g
    steps:
      - *checkout
      - *node
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
      - run: .ci/run ${{ matrix.suite }}
        env:
          # Each night draws other random cases. On a push, .ci/run derives the seed from the commit.
          HADIR_SEED: ${{ matrix.suite && github.run_number || '' }}

  dist:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - *checkout
      - *go
      - *node
      - run: make dist
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: dist/
          if-no-files-found: error
