version: "2"

linters:
  default: none
  enable:
    - bodyclose
    - depguard
    - errcheck
    - errorlint
    - forbidigo
    - gocritic
    - govet
    - ineffassign
    - misspell
    - nilerr
    - revive
    - staticcheck
    - unconvert
    - unparam
    - unused

  settings:
    misspell:
      ignore-rules: [paralel] # an Indonesian column title
    # Imports point one way:
    #   cmd → demo → node → httpapi → school → queue → jobs → redis → cluster → fsm → store → attendance
    #   httpapi/pages → ui → export/report, school/reports/sheet
    #   school → export/report, export/gateway, export/webhook, ui/texts     export → cluster     cmd → client
    # A rule denies all of ours and allows what lies below; the longer prefix wins.
    depguard:
      rules:
        attendance:
          list-mode: lax
          files: ["${base-path}/attendance/**"]
          allow:
            - github.com/hadir-school/hadir/attendance
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "attendance is the bottom: it imports nothing of ours but its own wire form"}
        store:
          list-mode: lax
          files: ["${base-path}/store/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/tests/scratch
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "store sees attendance only"}
        fsm:
          list-mode: lax
          files: ["${base-path}/fsm/**"]
          allow:
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/internal/advice
            - github.com/hadir-school/hadir/tests/scratch
            - github.com/hadir-school/hadir/tests/longtest
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "fsm sees store and attendance only"}
        pure:
          list-mode: lax
          files: ["${base-path}/attendance/**", "${base-path}/store/**", "${base-path}/fsm/**", "!$test"]
          deny:
            - {pkg: net$, desc: "no network below cluster"}
            - {pkg: net/http, desc: "no network below cluster"}
        raft:
          list-mode: lax
          files: ["${base-path}/attendance/**", "${base-path}/store/**", "${base-path}/fsm/**", "!${base-path}/fsm/raft.go", "!$test"]
          deny:
            - {pkg: github.com/hashicorp/raft, desc: "raft is known to the adapter fsm/raft.go alone"}
        cluster:
          list-mode: lax
          files: ["${base-path}/cluster/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/cluster
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/tests/ports
            - github.com/hadir-school/hadir/tests/scratch
            - github.com/hadir-school/hadir/tests/longtest
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "cluster sees fsm, store and attendance only"}
        carriers:
          list-mode: lax
          files: ["${base-path}/cluster/transport/**", "${base-path}/cluster/rpc/**", "${base-path}/cluster/gossip/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/cluster/transport
            - github.com/hadir-school/hadir/cluster/raftlog
            - github.com/hadir-school/hadir/cluster/rpc
            - github.com/hadir-school/hadir/cluster/gossip
            - github.com/hadir-school/hadir/tests/scratch
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "transport, rpc and gossip carry bytes: they see no state and no state machine"}
        raftlog:
          list-mode: lax
          files: ["${base-path}/cluster/raftlog/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/tests/scratch
            - github.com/hadir-school/hadir/tests/longtest
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "raftlog stores bytes: it sees no network and no state"}
        redis:
          list-mode: lax
          files: ["${base-path}/redis/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/redis
            - github.com/hadir-school/hadir/cluster
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/tests/needs
            - github.com/hadir-school/hadir/tests/ports
            - github.com/hadir-school/hadir/tests/scratch
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "redis sees nothing beside or above itself"}
        jobs:
          list-mode: lax
          files: ["${base-path}/jobs/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/jobs
            - github.com/hadir-school/hadir/redis
            - github.com/hadir-school/hadir/cluster
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/tests/ports
            - github.com/hadir-school/hadir/tests/scratch
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "jobs sees nothing beside or above itself"}
        queue:
          list-mode: lax
          files: ["${base-path}/queue/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/queue
            - github.com/hadir-school/hadir/jobs
            - github.com/hadir-school/hadir/redis
            - github.com/hadir-school/hadir/cluster
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/tests/ports
            - github.com/hadir-school/hadir/tests/scratch
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "queue sees nothing beside or above itself"}
        export:
          list-mode: lax
          files: ["${base-path}/export/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/export
            - github.com/hadir-school/hadir/redis/redistest
            - github.com/hadir-school/hadir/cluster
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/tests/ports
            - github.com/hadir-school/hadir/tests/scratch
            - github.com/hadir-school/hadir/tests/longtest
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "export sees nothing beside or above itself"}
        internal:
          list-mode: lax
          files: ["${base-path}/internal/**"]
          allow:
            - github.com/hadir-school/hadir/internal
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "internal imports nothing of ours: every floor may use it"}
        client:
          list-mode: lax
          files: ["${base-path}/client/**"]
          allow:
            - github.com/hadir-school/hadir/client
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/cluster/faults
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "client uses hadir from outside, and none of the server but the faults that it asks for"}
        school:
          list-mode: lax
          files: ["${base-path}/school/**"]
          allow:
            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/school
            - github.com/hadir-school/hadir/ui/texts
            - github.com/hadir-school/hadir/queue
            - github.com/hadir-school/hadir/jobs
            - github.com/hadir-school/hadir/export/report
            - github.com/hadir-school/hadir/export/gateway
            - github.com/hadir-school/hadir/export/webhook
            - github.com/hadir-school/hadir/cluster
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
            - github.com/hadir-school/hadir/tests/scratch
            - github.com/hadir-school/hadir/tests/longtest
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "school sees nothing beside or above itself"}
            - {pkg: net/http, desc: "school would be the same without HTTP"}
        ui:
          list-mode: lax
          files: ["${base-path}/ui/**", "!${base-path}/ui/scripts_test.go"] # That test renders real pages.
          allow:
            - github.com/hadir-school/hadir/ui
            - github.com/hadir-school/hadir/docs
            - github.com/hadir-school/hadir/export/report
            - github.com/hadir-school/hadir/school/reports/sheet
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "ui renders what it is given: it imports only plain data"}
        texts:
          list-mode: lax
          files: ["${base-path}/ui/texts/**"]
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "ui/texts imports nothing of ours: school and the API read it, too"}
        httpapi:
          list-mode: lax
          files: ["${base-path}/httpapi/**"]
          allow:
            # The tests of the pages use these.
            - github.com/hadir-school/hadir/tests/http/world
            - github.com/hadir-school/hadir/tests/longtest
            - github.com/hadir-school/hadir/tests/needs
            - github.com/hadir-school/hadir/tests/texts/texttest

            - github.com/hadir-school/hadir/internal
            - github.com/hadir-school/hadir/httpapi
            - github.com/hadir-school/hadir/ui
            - github.com/hadir-school/hadir/school
            - github.com/hadir-school/hadir/queue
            - github.com/hadir-school/hadir/jobs
            - github.com/hadir-school/hadir/redis
            - github.com/hadir-school/hadir/export/report
            - github.com/hadir-school/hadir/export/gateway
            - github.com/hadir-school/hadir/export/copies
            - github.com/hadir-school/hadir/export/outbound
            - github.com/hadir-school/hadir/export/webhook
            - github.com/hadir-school/hadir/cluster
            - github.com/hadir-school/hadir/fsm
            - github.com/hadir-school/hadir/store
            - github.com/hadir-school/hadir/attendance
          deny:
            - {pkg: github.com/hadir-school/hadir, desc: "httpapi sees no command and no database driver"}
        node:
          list-mode: lax
          files: ["${base-path}/node/**"]
          deny:
            - {pkg: github.com/hadir-school/hadir/cmd, desc: "node reads no flags"}
            - {pkg: github.com/hadir-school/hadir/demo, desc: "the demo starts nodes, and no node knows it"}
        demo:
          list-mode: lax
          files: ["${base-path}/demo/**"]
          deny:
            - {pkg: github.com/hadir-school/hadir/cmd, desc: "demo reads no flags"}
        handlers:
          list-mode: lax
          files: ["${base-path}/httpapi/*/**", "!${base-path}/httpapi/pages/**"]
          deny:
            - {pkg: github.com/hadir-school/hadir/httpapi/rest, desc: "only httpapi itself imports the handlers"}
            - {pkg: github.com/hadir-school/hadir/httpapi/pages, desc: "only httpapi itself imports the handlers"}
        areas:
          list-mode: lax
          files: ["${base-path}/httpapi/pages/**"]
          deny:
            - {pkg: github.com/hadir-school/hadir/httpapi/rest, desc: "only httpapi itself imports the handlers"}
        pages:
          list-mode: lax
          files: ["${base-path}/httpapi/**", "!${base-path}/httpapi/pages/**", "!$test"]
          allow:
            - github.com/hadir-school/hadir/ui/texts
          deny:
            - {pkg: github.com/hadir-school/hadir/ui, desc: "only the pages import ui"}
        # Clock, Rand and Halt are injected below httpapi, so that a simulator can
        # drive the whole core; the functions are forbidigo's, below.
        chance:
          list-mode: lax
          files: &core
            - "${base-path}/attendance/**"
            - "${base-path}/store/**"
            - "${base-path}/fsm/**"
            - "${base-path}/cluster/**"
            - "${base-path}/redis/**"
            - "${base-path}/jobs/**"
            - "${base-path}/queue/**"
            - "${base-path}/export/**"
            - "${base-path}/school/**"
            - "!$test"
          deny:
            - {pkg: math/rand, desc: "Rand is injected below httpapi"}
            - {pkg: crypto/rand, desc: "Rand is injected below httpapi"}

    forbidigo:
      analyze-types: true # an alias of the import or a method value does not hide the call
      forbid:
        - pattern: ^time\.(Now|Since|Until|Sleep|After|AfterFunc|Tick|NewTimer|NewTicker)$
          pkg: ^time$
          msg: Clock is injected below httpapi
        - pattern: ^os\.Exit$
          pkg: ^os$
          msg: Halt is injected below httpapi
        - pattern: ^log\.(Fatal|Panic)(f|ln)?$
          pkg: ^log$
          msg: Halt is injected below httpapi
        - pattern: ^log\.Logger\.(Fatal|Panic)(f|ln)?$
          pkg: ^log$
          msg: Halt is injected below httpapi
        # A handler decodes, calls school, and encodes.
        - pattern: ^attendance\.Evaluate$
          pkg: ^github\.com/hadir-school/hadir/attendance$
          msg: only school computes an attendance code
        - pattern: \.(Caller|Request|Cluster|Node|API|Site|Pages|Authenticator)\.(Change|Propose|Step|Audit|AuditChange|Command|Submit)$
          pkg: ^github\.com/hadir-school/hadir/
          msg: only school proposes a command
        - pattern: ^store\.ReadTx$
          pkg: ^github\.com/hadir-school/hadir/store$
          msg: a page reads through school

    staticcheck:
      # The default, less what only suggests another way to write the same.
      checks: [all, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, "-QF*"]
    gocritic:
      disabled-checks: [ifElseChain] # a chain of two reads no worse than a switch
    govet:
      enable: [nilness, unusedwrite]
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: dot-imports
        - name: error-naming
        - name: error-return
        - name: errorf
        - name: exported
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: unexported-return
        - name: var-declaration

  exclusions:
    generated: strict # "Code generated … DO NOT EDIT."
    rules:
      - path-except: ^(attendance|store|fsm|cluster|redis|jobs|queue|export|school)/
        text: is injected below httpapi
        linters: [forbidigo]
      - path-except: ^httpapi/
        text: only school
        linters: [forbidigo]
      - path-except: ^httpapi/pages/
        text: a page reads through school
        linters: [forbidigo]
      - path: _test\.go$
        linters: [forbidigo, unparam]
      # The helpers of tests need no more comments than the tests themselves.
      - path: ^tests/http/world/
        text: "^exported: exported .* should have (comment|its own declaration)"
        linters: [revive]
      # A view has the name of its template, and the templates of all areas share one namespace.
      - path: _view\.go$
        text: "^exported: type name .* stutters"
        linters: [revive]
      - path: ^redis/redistest/ # for tests alone
        linters: [forbidigo]
      # rand.Int reads the injected source.
      - path: ^school/access/pairing\.go$
        text: crypto/rand
        linters: [depguard]
      # Closed after it was only read, or when there is another error to report.
      - source: ^\s*defer .*[.][cC]lose\(\)$
        linters: [errcheck]
      # Programs that print: a closed pipe ends them anyway.
      - path: ^(cmd|node|demo|client|internal|tests)/
        text: (fmt\.Fprint(f|ln)?|os\.RemoveAll).? is not checked
        linters: [errcheck]
      # One line for each type, documented at the interfaces Body and Content.
      - source: "^func \\([\\w ]+\\) (Op\\(\\) Op|Kind\\(\\) FactKind|Subject\\(\\) uint64|Days\\(\\) DayRange) "
        linters: [revive]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
