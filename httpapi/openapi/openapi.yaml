openapi: '3.1.1'
info:
  title: hadir
  summary: Real-time distributed attendance
  version: '1.0'
  description: |-
    Times are RFC 3339 in UTC with milliseconds. The name of a duration ends with its unit (_ms, _s). Ids are integers
    unless noted. Text is UTF-8. Every GET operation also supports HEAD.

    A check-in reports that a person arrives or leaves. The cluster decides it: it commits an outcome, such as accepted
    or duplicate. An accepted check-in is a record. Each decision is stored as an event with a sequence number (seq). A
    school session is a block of school hours, for which each person gets one attendance code, such as present, late or
    absent. A group is a class or a department.

    Sign in at POST /api/v1/session and send the token as Authorization: Bearer, or let a browser keep the cookie. A
    script sends an API token instead (POST /tokens), which has the role admin. Each operation lists the roles that may
    use it, and whose data they can access. own: the caller's data. group: also the data of the members of the caller's
    groups. all: everyone's data. allowed: the operation does not concern other people. A duty, such as the front desk,
    gives a teacher more permissions: see POST /duties.

    If you lose the response to a request with the header Idempotency-Key, send the same request again with the same
    key. The cluster decides it only once, and returns the original decision. The response header Idempotency-Key
    contains the key, and Idempotency-Replayed reports whether the decision was made for an earlier request.

    Every response contains the headers X-Request-Id, X-Hadir-Node and X-Hadir-Index. Pass the index as min_index to a
    later read on any node, to get data that is at least as new. Responses with status 429 or 503 contain Retry-After,
    in seconds.

    A read includes every write that the same node has acknowledged. It waits up to 250 ms for those writes, and is
    marked stale if any is still missing. Before a node refuses a password or a token, it tries once to catch up with
    the leader, if it knows one, within the same time limit.

    A request body is limited to 64 KiB unless noted. Unknown fields are refused. An operation that takes parameters
    also refuses unknown parameters. A null field is treated as omitted. Later releases may add fields to any response,
    so ignore fields that you do not recognise.

    Errors are application/problem+json (RFC 9457) with a stable code. Each operation lists its specific codes. Any
    operation may also return invalid_body, invalid_query, invalid_key, unauthenticated, forbidden, cross_origin,
    not_found, method_not_allowed, body_timeout, too_large, unsupported_type, rate_limited, internal, behind, no_leader,
    unknown_outcome, overloaded, not_ready, closing, upgrading, storage_unavailable or key_reused. Through the
    remote-access tunnel, most operations return school_only.

    A school that is hosted by an operator cannot manage its server: /cluster, /restore, /queue, /webhooks, /export,
    /presence and /metrics return not_found. Its /readyz omits the individual checks, and its cookie is named
    __Host-hadir_session.
servers: [{url: /, description: 'This node, or the load balancer in front of the cluster.'}]
security: [{bearer: []}, {cookie: []}]
tags:
  - name: Sessions
    description: Sign in and out on any node. Signing in works without a quorum, but signing out needs one.
  - {name: Check-ins, description: 'Check in and out, and read the decision.'}
  - {name: Records, description: 'Attendance records, events, statistics and reviews.'}
  - name: Days
    description: >-
      The attendance code of each person and school session, and the facts from which it is computed, such as schedules
      and leave notes.
  - {name: People, description: 'Users, groups, and the devices that check people in.'}
  - {name: Jobs, description: 'Long-running operations. Start a job, and fetch its result later.'}
  - {name: Stream, description: Decisions as they happen.}
  - {name: Cluster, description: 'State of the nodes, and the actions of an operator.'}
  - {name: Health, description: For probes and monitoring. Also served without the prefix /api/v1.}
  - {name: Demo, description: Available in a demo only.}
  - {name: Contract, description: Description of this API.}
paths:
  /api/v1/session:
    get:
      operationId: getSession
      tags: [Sessions]
      summary: Get the current session
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      responses:
        '200':
          description: The session, without its token.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Session'}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postSession
      tags: [Sessions]
      summary: Sign in
      description: >-
        Works without a quorum. An administrator's session lasts 12 hours, and other sessions last 30 days. The response
        does not reveal whether the login exists. Failed attempts are rate-limited.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [password]
              properties:
                login:
                  type: string
                  description: Login, email address, NIS, NISN or NIP of the user. Case and spaces are ignored.
                  examples: ['12345']
                email: {type: string, description: Alias of login. Send only one of the two fields.}
                password: {type: string, description: Password., examples: [rahasia]}
            example: {login: '12345', password: rahasia}
      responses:
        '200':
          description: Signed in.
          headers: {Set-Cookie: {$ref: '#/components/headers/Set-Cookie'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
              example:
                token: hs1.AAAA
                expires_at: '2026-12-23T06:58:14.011Z'
                user:
                  id: 7
                  name: Ani
                  email: ani@sekolah.test
                  role: student
                  active: true
                  created_at: '2026-07-13T01:00:00.000Z'
                  updated_at: '2026-07-13T01:00:00.000Z'
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteSession
      tags: [Sessions]
      summary: Sign out
      description: Ends the session on every node and deletes the cookie. It needs a quorum.
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      parameters:
        - {name: everywhere, in: query, description: End all sessions of the user., schema: {type: boolean}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Signed out., headers: {Set-Cookie: {$ref: '#/components/headers/Set-Cookie'}}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/sessions:
    delete:
      operationId: deleteSessions
      tags: [Sessions]
      summary: End all sessions of all users
      description: Also replaces the secret that signs sessions, and revokes all API tokens. Device tokens stay valid.
      x-access: {admin: allowed}
      parameters:
        - name: everybody
          in: query
          required: true
          description: Must be true, as a safeguard.
          schema: {type: boolean}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: 'All sessions ended, including this one.'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/checkins:
    post:
      operationId: postCheckins
      tags: [Check-ins]
      summary: Check in or out
      description: >-
        A check-in is decided once, even if it is sent several times or to several nodes. After a 503, retry with the
        same idempotency key. The responses 201, 409 and 422 are final, and so is a 202 with the status review. After a
        202 with the status queued, read the decision from status_url. For check-ins through a tunnel, a school may
        require a gate code or a location inside its area. A check-in with neither returns 403 unproven_place, which is
        final.
      x-access: {student: own, teacher: group, admin: all, device: all}
      x-problems: [unproven_place]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - name: Hadir-Gate-Code
          in: header
          description: >-
            Code that the caller has scanned from the screen at the gate. An invalid or expired code is ignored.
          schema: {type: string, examples: [3.119692552.n4bQgYhMfWWaL-qg]}
        - name: Hadir-Device-Signature
          in: header
          description: >-
            ECDSA signature (P-256, SHA-256) that identifies the phone: the public key (65 bytes), r and s (32 bytes
            each), in base64url without padding. The signed text joins three parts with spaces: "hadir-check-in-1", the
            idempotency key as the response returns it, and the gate code, which may be empty. An invalid signature is
            ignored.
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [type]
              properties:
                type: {type: string, enum: [in, out], description: 'Direction: in for an arrival, out for a departure.'}
                user_id:
                  type: integer
                  description: User to check in; defaults to the caller. A device must send either user_id or card.
                  examples: [7]
                card:
                  type: string
                  description: >-
                    Card number, which only a device may send. The cluster looks up the holder when it decides the
                    check-in. An unassigned card gets the status review with the reason unknown_card. That check-in
                    counts if the card is assigned to a user on the same day.
                  examples: ['0563537489']
                card_format:
                  type: string
                  enum: [decimal, decimal_reversed, hex, hex_reversed, decimal_tail, hex_tail, wiegand, untested]
                  description: >-
                    Format in which the reader reports the card number. By default, the number is decimal, or
                    hexadecimal if it contains a to f or begins with 0x. untested also reads any eight digits as
                    hexadecimal. decimal_tail and hex_tail drop the first of five bytes. wiegand reads 18824910 as
                    188,24910.
                latitude: {type: number, description: Degrees with up to seven decimals., examples: [-6.2009]}
                longitude: {type: number, description: Degrees with up to seven decimals., examples: [106.8451]}
                accuracy_m: {type: number, description: Accuracy in metres., examples: [18]}
                location_error:
                  type: string
                  enum: [denied, unavailable, timeout]
                  description: Why there is no location.
                client_time:
                  $ref: '#/components/schemas/Time'
                  description: >-
                    Time on the client's clock. Required with offline. Otherwise it is stored only as evidence.
                offline:
                  type: boolean
                  description: >-
                    True for a check-in that was made at client_time and sent later. With a device token, it counts at
                    that time. From a user it is a claim, whose time cannot be verified: it gets the status review with
                    the reason offline_claim. A claim is rejected with claim_expired if it is over 12 hours old or from
                    an earlier school day. It is rejected with claim_exists if the person has an open claim of that type
                    in the same school session. See docs/integrate/checkins.md for the exceptions.
            example:
              type: in
              latitude: -6.2009
              longitude: 106.8451
              accuracy_m: 18
              client_time: '2026-11-23T06:58:13.902Z'
              user_id: 7
      responses:
        '201':
          description: Accepted. The record was created.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Decision'
                properties:
                  status: {const: accepted}
              example:
                status: accepted
                key: '01930000-0000-7000-8000-000000000001'
                seq: 10482
                attendance:
                  id: 10482
                  user_id: 7
                  type: in
                  timestamp: '2026-11-23T06:58:14.011Z'
                  first_seen_at: '2026-11-23T06:58:14.011Z'
                  latitude: -6.2009
                  longitude: 106.8451
                  accuracy_m: 18
                  node_id: n2
                  seq: 10482
                  created_at: '2026-11-23T06:58:14.011Z'
                  updated_at: '2026-11-23T06:58:14.011Z'
                sync:
                  handled_by: n2
                  leader: n1
                  term: 7
                  index: 20931
                  seq: 10482
                  forwarded: true
                  latency_ms: {total: 4.1, forward: 0.6, commit: 2.9}
        '202':
          description: >-
            With the status review, an administrator must decide. With the status queued, the check-in is stored on the
            disks listed in copies, and is decided later.
          content:
            application/json:
              schema: {anyOf: [{$ref: '#/components/schemas/Decision'}, {$ref: '#/components/schemas/Queued'}]}
              example:
                status: review
                reason: too_old
                key: '01930000-0000-7000-8000-000000000001'
                seq: 10484
                sync:
                  handled_by: n2
                  leader: n1
                  term: 7
                  index: 20931
                  seq: 10482
                  forwarded: true
                  latency_ms: {total: 4.1, forward: 0.6, commit: 2.9}
        '409':
          description: >-
            Duplicate. The field attendance contains the existing record. With the reason reversal, the check-in follows
            one of the other type, and changes whether the person is at school.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Decision'
                properties:
                  status: {const: duplicate}
              example:
                status: duplicate
                key: '01930000-0000-7000-8000-000000000001'
                seq: 10483
                attendance:
                  id: 10482
                  user_id: 7
                  type: in
                  timestamp: '2026-11-23T06:58:14.011Z'
                  first_seen_at: '2026-11-23T06:58:14.011Z'
                  latitude: -6.2009
                  longitude: 106.8451
                  accuracy_m: 18
                  node_id: n2
                  seq: 10482
                  created_at: '2026-11-23T06:58:14.011Z'
                  updated_at: '2026-11-23T06:58:14.011Z'
                delta_ms: 1200
                sync:
                  handled_by: n2
                  leader: n1
                  term: 7
                  index: 20931
                  seq: 10482
                  forwarded: true
                  latency_ms: {total: 4.1, forward: 0.6, commit: 2.9}
        '422':
          description: Rejected by a rule, or because the idempotency key was used for a different request.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Decision'
                properties:
                  status: {const: rejected}
              example:
                status: rejected
                code: key_reused
                reason: key_reused
                detail: The key belongs to another request. Use a new key for a new check-in.
                key: '01930000-0000-7000-8000-000000000001'
                seq: 10482
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/checkins/{key}':
    get:
      operationId: getCheckinsKey
      tags: [Check-ins]
      summary: Get the decision about a check-in
      description: >-
        Works on every node. It returns 404 if the key is in no reachable node's queue, and this node finds no decision
        even after trying to catch up with the leader.
      x-access: {student: own, teacher: group, admin: all, device: all}
      parameters:
        - name: key
          in: path
          required: true
          description: 'Idempotency key: a UUID or a ULID.'
          schema: {type: string}
        - name: user_id
          in: query
          description: User who sent the check-in; defaults to the caller.
          schema: {type: integer, minimum: 1}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The decision, or the state of the queued check-in.
          content:
            application/json:
              schema: {anyOf: [{$ref: '#/components/schemas/CheckInState'}, {$ref: '#/components/schemas/Queued'}]}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/attendances:
    get:
      operationId: getAttendances
      tags: [Records]
      summary: List records, newest first
      description: >-
        CSV and XLSX return the whole list as one file that includes names; limit and cursor do not apply. The file is
        complete only if the transfer ends without an error. XLSX adds two columns: class (on the record's date) and
        nis. While check-ins may be missing, a file ends with the column warning.
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - name: date
          in: query
          description: Only this day, in the school's time zone.
          schema: {type: string, format: date}
        - {name: from, in: query, description: First day., schema: {type: string, format: date}}
        - {name: to, in: query, description: Last day., schema: {type: string, format: date}}
        - {name: user_id, in: query, description: Only records of this user., schema: {type: integer, minimum: 1}}
        - name: type
          in: query
          description: 'Direction: in for an arrival, out for a departure.'
          schema: {type: string, enum: [in, out]}
        - {name: node_id, in: query, description: Only records received by this node., schema: {type: string}}
        - name: q
          in: query
          description: Only people whose name contains this text, ignoring case, accents, apostrophes and spaces.
          schema: {type: string}
        - name: by_words
          in: query
          description: >-
            Also match a name if each word of q begins a different word of the name. For example, "m rizki" finds
            Muhammad Rizki.
          schema: {type: boolean, default: false}
        - name: format
          in: query
          description: Response format, for links that cannot set the Accept header.
          schema: {type: string, enum: [json, csv, xlsx]}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page, or the whole list as a file.
          headers:
            Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}
            X-Hadir-As-Of: {$ref: '#/components/headers/X-Hadir-As-Of'}
            X-Hadir-Stale: {$ref: '#/components/headers/X-Hadir-Stale'}
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Attendance'}
                    description: Items of this page.
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
            text/csv: {schema: {type: string}, example: "id,user_id,name,…\r\n10482,7,Ani,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/attendances/{id}':
    get:
      operationId: getAttendancesId
      tags: [Records]
      summary: Get a record
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - name: id
          in: path
          required: true
          description: 'Id of the record: the seq of the event that accepted it.'
          schema: {type: integer, minimum: 1}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The record.
          content:
            application/json: {schema: {$ref: '#/components/schemas/AttendanceState'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/attendances/{id}/logs':
    get:
      operationId: getAttendancesIdLogs
      tags: [Records]
      summary: List the events of a record
      description: Returns the event that created the record and all later events about it, oldest first.
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - name: id
          in: path
          required: true
          description: 'Id of the record: the seq of the event that accepted it.'
          schema: {type: integer, minimum: 1}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of events.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Event'}, description: Items of this page.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/journal:
    get:
      operationId: getJournal
      tags: [Records]
      summary: List the requests that this node has refused
      description: >-
        Returns refused requests, failed sign-ins and replayed decisions, newest first. These entries are local to the
        node, and are not events. Above 100 per second from one source, or 1,000 per second in total, they are combined
        into summary rows. A crash may lose the entries of the last second.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/Cursor'}]
      responses:
        '200':
          description: A page of results.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Journal'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/logs:
    get:
      operationId: getLogs
      tags: [Records]
      summary: List events
      description: >-
        Events are ordered by seq: ascending with after, or descending with before. To get the next page, pass
        next_cursor in that same parameter; this operation does not accept cursor. A short or empty page may be followed
        by another page.
      x-access: {admin: allowed}
      parameters:
        - name: after
          in: query
          description: List the events after this seq, in ascending order.
          schema: {type: integer, minimum: 0}
        - name: before
          in: query
          description: List the events before this seq, in descending order.
          schema: {type: integer, minimum: 1}
        - {name: user_id, in: query, description: Only events about this user., schema: {type: integer, minimum: 1}}
        - name: event_type
          in: query
          description: Only events of this type, such as attendance.accepted.
          schema: {type: string}
        - name: node_id
          in: query
          description: Only events for requests that this node received.
          schema: {type: string}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of events, identical on every node.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Event'}, description: Items of this page.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/reviews:
    get:
      operationId: getReviews
      tags: [Records]
      summary: List open reviews
      description: >-
        A review is a check-in that waits for an administrator's decision. The list is ordered oldest first. By default,
        it includes a claim (an offline check-in from a phone) only if the claim is from the last 62 days, and either
        would change an attendance code or has no schedule.
      x-access: {teacher: group, admin: all}
      parameters:
        - {name: all, in: query, description: Include all other open claims., schema: {type: boolean}}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [seq, waits_for, user_id, event]
                      properties:
                        seq:
                          type: integer
                          description: Sequence number of the event. Events are numbered without gaps.
                          examples: [10482]
                        waits_for:
                          type: string
                          enum: [tap, claim]
                          description: >-
                            What must be decided. tap: a check-in that could not be decided automatically. claim: the
                            time that an offline phone has reported.
                        user_id: {type: integer, description: Id of the user; 0 for an unassigned card., examples: [7]}
                        card:
                          type: string
                          description: Card number, if the card is unassigned.
                          examples: ['0563537489']
                        machine_pin:
                          type: string
                          description: Attendance machine PIN, if the PIN is unassigned.
                          examples: ['17']
                        event: {$ref: '#/components/schemas/Event', description: Event to be reviewed.}
                        attendance:
                          $ref: '#/components/schemas/Attendance'
                          description: The person's first record of that type between the claimed time and the delivery.
                        others:
                          type: integer
                          description: >-
                            For a claim, the number of other people's records that reached a node within a minute of the
                            claimed time.
                    description: Items of this page.
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postReviews
      tags: [Records]
      summary: Decide many reviews
      description: >-
        Emits one event for each open review. Reviews that are already decided are unchanged. After an error, repeat the
        request to decide the remaining reviews.
      x-access: {admin: allowed}
      x-problems: [not_found]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [seqs, decision]
              properties:
                seqs:
                  type: array
                  maxItems: 5000
                  items: {type: integer}
                  description: Sequence numbers of the reviews, for example from GET /outages.
                decision: {type: string, enum: [accept, reject], description: Whether the check-ins count.}
                note: {type: string, description: 'Reason, in a sentence.', examples: [the network was down]}
            example: {seqs: [10482, 10483], decision: accept, note: the network was down}
      responses:
        '200':
          description: Outcome.
          content:
            application/json:
              schema:
                type: object
                required: [key, missed]
                properties:
                  key: {type: string, description: Idempotency key of the request.}
                  missed:
                    type: array
                    items: {type: integer}
                    description: >-
                      Reviews that already have the opposite decision, or for which this decision is refused, such as
                      the caller's own check-in. Use POST /reviews/{seq} to get the reason.
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/outages:
    get:
      operationId: getOutages
      tags: [Records]
      summary: List offline check-ins, grouped by network outage
      description: >-
        An outage groups the open claims (offline check-ins from phones) of several people on one day, so that they can
        be decided together. Consecutive claimed times are at most ten minutes apart, and consecutive deliveries at most
        an hour apart. It omits the caller's own claims, claims with online_at or doubtful evidence, and people who were
        recorded in another way.
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: All outages, oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [first_claimed_at, last_claimed_at, last_received_at, others, seqs]
                      properties:
                        first_claimed_at: {$ref: '#/components/schemas/Time', description: Earliest claimed time.}
                        last_claimed_at: {$ref: '#/components/schemas/Time', description: Latest claimed time.}
                        last_received_at:
                          $ref: '#/components/schemas/Time'
                          description: Time at which the last claim was delivered.
                        others:
                          type: integer
                          description: >-
                            Number of other people's records that reached a node during the outage, or within a minute
                            of it.
                        seqs: {type: array, items: {type: integer}, description: Sequence numbers of the reviews.}
                    description: The outages.
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/reviews/{seq}':
    post:
      operationId: postReviewsSeq
      tags: [Records]
      summary: Decide a review
      description: >-
        An accepted review is checked for duplicates like any check-in, and the field became contains the result. An
        accepted claim (an offline check-in from a phone) counts at its claimed time.
      x-access: {admin: allowed}
      x-problems: [already_resolved, own_case, too_old, unknown_user]
      parameters:
        - name: seq
          in: path
          required: true
          description: Sequence number of the event.
          schema: {type: integer, minimum: 1}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [decision]
              properties:
                decision:
                  type: string
                  enum: [accept, reject]
                  description: Whether the check-in or the claimed time counts.
                note: {type: string, description: 'Reason, in a sentence.', examples: [seen at the gate]}
                timestamp:
                  type: string
                  format: date-time
                  description: >-
                    Time at which an accepted check-in counts, if the reason of its review is clock_suspect or too_old.
                    It must be at most 100 days before the review, and not in the future. Defaults to the timestamp of
                    the event.
            example: {decision: accept, note: seen at the gate}
      responses:
        '200':
          description: Outcome.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Resolved'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/stats/today:
    get:
      operationId: getStatsToday
      tags: [Records]
      summary: Get today's statistics
      description: >-
        The totals cover the whole school, except that a pupil gets only the totals of their own records. The response
        lists only the groups that the caller may see.
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: Today's statistics.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Stats'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/days:
    get:
      operationId: getDays
      tags: [Days]
      summary: List attendance codes, by person and day
      description: >-
        Attendance codes are computed on each request, from the current check-ins and facts. A request without dates
        returns today or, for a person in an overnight session, the day on which that session began. If only one of from
        and to is given, the other defaults to today. The range is limited to 366 days. A day on which a person is in no
        group has no sessions, and is listed only if user_id is given.
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - name: group_id
          in: query
          description: Only the days on which a person is a member of this group.
          schema: {type: integer}
        - name: as_of
          in: query
          description: Time used to distinguish not_yet from absent; defaults to now.
          schema: {type: string, format: date-time}
        - name: limit
          in: query
          description: Maximum number of items.
          schema: {type: integer, minimum: 1, maximum: 5000, default: 5000}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_change_at, next_cursor, index, as_of, stale, incomplete]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Day'}, description: 'Items of this page.'}
                  next_change_at:
                    type: [string, 'null']
                    format: date-time
                    description: >-
                      Next time at which a code changes from not_yet to absent or unknown; null if none is due.
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  incomplete: {$ref: '#/components/schemas/Incomplete'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/recap:
    get:
      operationId: getRecap
      tags: [Days]
      summary: Get the recap (attendance summary) of a month or a semester
      description: >-
        Returns one sheet for each group. A pupil gets only their own row. Use the Accept header or format to get the
        same rows as a file. A closed month's sheet carries its revision number as long as it matches the stored
        revision. If the number of people multiplied by the number of days exceeds 300,000, use POST /reports/recap.
      x-access: {student: own, teacher: group, admin: all}
      x-problems: [not_found, too_many_days]
      parameters: &recap
        - {name: group_id, in: query, description: Only this group., schema: {type: integer, minimum: 1}}
        - name: month
          in: query
          description: Month, such as 2026-11; defaults to the current month.
          schema: {type: string}
        - name: from
          in: query
          description: First day, as an alternative to month; defaults to the start of the semester.
          schema: {type: string, format: date}
        - name: to
          in: query
          description: >-
            Last day, as an alternative to month; defaults to the end of the semester. The range is limited to 366 days.
          schema: {type: string, format: date}
        - name: view
          in: query
          description: >-
            The view days lists each day of a month, and is the default without from and to. The view totals lists only
            the sums. The view report_card also counts a person's days in previous groups, and adds the field
            report_card, which includes the totals from /earlier-totals.
          schema: {type: string, enum: [days, totals, report_card]}
        - name: revision
          in: query
          description: Return this stored revision of the group's closed month.
          schema: {type: integer, minimum: 1}
        - name: format
          in: query
          description: Response format, for links that cannot set the Accept header.
          schema: {type: string, enum: [json, csv, xlsx]}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - name: lang
          in: query
          description: Language of a CSV or XLSX file.
          schema: {type: string, enum: [id, en], default: id}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The sheets, in class order.
          headers:
            Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}
            X-Hadir-As-Of: {$ref: '#/components/headers/X-Hadir-As-Of'}
            X-Hadir-Stale: {$ref: '#/components/headers/X-Hadir-Stale'}
          content:
            application/json:
              schema:
                type: object
                required: [items, index, as_of, stale, incomplete]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Sheet'}, description: 'Sheets.'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  incomplete: {$ref: '#/components/schemas/Incomplete'}
            text/csv: {schema: {type: string}, example: "No,NIS,NISN,Nama,L/P,1,2,…\r\n1,0042,0051234567,Ani,P,,H,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/timesheets:
    get:
      operationId: getTimesheets
      tags: [Days]
      summary: Get the staff timesheets for a month or a date range
      description: >-
        Returns the arrivals, departures, hours worked and leave of one person, one department, or all staff whom the
        caller may see. The attendance codes are the same as in GET /recap. A teacher sees their own sheet, a head of
        department sees the department's sheets, and the principal sees all sheets. Other duties grant no access. Use
        the Accept header or format to get a file.
      x-access: {teacher: group, admin: all}
      x-problems: [not_found, too_many_days]
      parameters:
        - {name: user_id, in: query, description: Only this person., schema: {type: integer, minimum: 1}}
        - name: group_id
          in: query
          description: Only the days on which a person is in this department. Cannot be combined with user_id.
          schema: {type: integer, minimum: 1}
        - name: month
          in: query
          description: Month, such as 2026-11; defaults to the current month.
          schema: {type: string}
        - name: from
          in: query
          description: First day, as an alternative to month. Requires to.
          schema: {type: string, format: date}
        - name: to
          in: query
          description: Last day. The range is limited to 366 days.
          schema: {type: string, format: date}
        - name: view
          in: query
          description: >-
            The view days lists each day, and is the default with user_id. The view totals lists each person's sums.
          schema: {type: string, enum: [days, totals]}
        - name: format
          in: query
          description: Response format, for links that cannot set the Accept header.
          schema: {type: string, enum: [json, csv, xlsx]}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - name: lang
          in: query
          description: Language of a CSV or XLSX file.
          schema: {type: string, enum: [id, en], default: id}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The sheets, ordered by name.
          headers:
            Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}
            X-Hadir-As-Of: {$ref: '#/components/headers/X-Hadir-As-Of'}
            X-Hadir-Stale: {$ref: '#/components/headers/X-Hadir-Stale'}
          content:
            application/json:
              schema:
                type: object
                required: [month, from, to, items, totals, index, as_of, stale, incomplete]
                properties:
                  month:
                    type: string
                    examples: ['2026-11']
                    description: Month of the sheets; empty unless they cover exactly one whole month.
                  from: {$ref: '#/components/schemas/Date', description: 'First day.'}
                  to: {$ref: '#/components/schemas/Date', description: 'Last day.'}
                  items: {type: array, items: {$ref: '#/components/schemas/Timesheet'}, description: 'Sheets.'}
                  totals: {$ref: '#/components/schemas/WorkTotals', description: 'Sums of all sheets.'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  incomplete: {$ref: '#/components/schemas/Incomplete'}
            text/csv: {schema: {type: string}, example: "Nama,NIP,Hari kerja,H,T,…\r\nSari,198001012005012001,21,19,1,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/at-risk:
    get:
      operationId: getAtRisk
      tags: [Days]
      summary: List the pupils who have reached an absence or lateness limit
      description: >-
        Each pupil is listed once, under their last class in the period. Their totals include the days in previous
        classes. The principal and the counsellor see all classes. Use the Accept header or format to get the whole list
        as a file.
      x-access: {teacher: group, admin: all}
      x-problems: [not_found]
      parameters:
        - {name: group_id, in: query, description: Only this class., schema: {type: integer, minimum: 1}}
        - name: from
          in: query
          description: First day; the start of the semester by default.
          schema: {type: string, format: date}
        - name: to
          in: query
          description: >-
            Last day; defaults to the end of the semester. The range is limited to 366 days. Days after today do not
            count.
          schema: {type: string, format: date}
        - name: sort
          in: query
          description: >-
            Sort order. The worst number comes first. With risk, the pupils who exceed the limits most come first.
          schema:
            type: string
            enum: [risk, absent, missed, streak, late, trend, sick, excused, unknown, present, name, class]
            default: risk
        - name: all
          in: query
          description: Include the pupils who are below the limits or have left.
          schema: {type: boolean, default: false}
        - name: rule
          in: query
          description: >-
            Which days count as missed, for the percentage and the trend. The rule basic counts sick, excused and absent
            days. The rule school, which the web pages use, counts only excused and absent days. It applies the
            percentage limit only after 20 known school days and three missed days.
          schema: {type: string, enum: [basic, school], default: basic}
        - name: limit
          in: query
          description: Maximum number of items. Does not apply to a file.
          schema: {type: integer, minimum: 1, maximum: 2000, default: 2000}
        - {$ref: '#/components/parameters/Cursor'}
        - name: format
          in: query
          description: Response format, for links that cannot set the Accept header.
          schema: {type: string, enum: [json, csv, xlsx]}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - name: lang
          in: query
          description: Language of a CSV or XLSX file.
          schema: {type: string, enum: [id, en], default: id}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results.
          headers:
            Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}
            X-Hadir-As-Of: {$ref: '#/components/headers/X-Hadir-As-Of'}
            X-Hadir-Stale: {$ref: '#/components/headers/X-Hadir-Stale'}
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, at_risk, enrolled, limits, from, to, index, as_of, stale, incomplete]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/RiskPupil'}, description: 'Pupils.'}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  at_risk:
                    type: integer
                    examples: [12]
                    description: Number of pupils who have reached a limit, excluding pupils who have left.
                  enrolled:
                    type: integer
                    examples: [1020]
                    description: Total number of pupils, excluding pupils who have left.
                  limits: {$ref: '#/components/schemas/RiskLimits'}
                  from: {$ref: '#/components/schemas/Date'}
                  to: {$ref: '#/components/schemas/Date'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  incomplete: {$ref: '#/components/schemas/Incomplete'}
            text/csv: {schema: {type: string}, example: "NIS,NISN,Nama,…\r\n0042,0051234567,Ani,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/at-risk/limits:
    get:
      operationId: getRiskLimits
      tags: [Days]
      summary: Get the limits for pupils at risk
      x-access: {teacher: allowed, admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The limits of the school, or the defaults.
          content:
            application/json: {schema: {$ref: '#/components/schemas/RiskLimits'}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: putRiskLimits
      tags: [Days]
      summary: Replace the limits for pupils at risk
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [absent_days, missed_percent, streak_days, late_days, trend_points]
              properties: &riskLimits
                absent_days: {type: integer, minimum: 0, maximum: 366, examples: [3], description: 'Days absent.'}
                missed_percent:
                  type: integer
                  minimum: 0
                  maximum: 100
                  examples: [10]
                  description: >-
                    Percentage of school days missed. The parameter rule of GET /at-risk defines which days count. By
                    default these are sick, excused and absent days, and at least two are required.
                streak_days:
                  type: integer
                  minimum: 0
                  maximum: 366
                  examples: [3]
                  description: Consecutive school days absent.
                late_days: {type: integer, minimum: 0, maximum: 366, examples: [10], description: 'Days late.'}
                trend_points:
                  type: integer
                  minimum: 0
                  maximum: 100
                  examples: [25]
                  description: Rise of the percentage missed in the last 10 school days, in percentage points.
            example: {absent_days: 3, missed_percent: 10, streak_days: 3, late_days: 5, trend_points: 25}
      responses:
        '200':
          description: The limits.
          content:
            application/json: {schema: {$ref: '#/components/schemas/RiskLimits'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/weeks:
    get:
      operationId: getWeeks
      tags: [Days]
      summary: Get the attendance of classes by week
      description: >-
        Each day counts for the class that the pupil was in on that day, as in GET /recap. The principal and the
        counsellor see all classes.
      x-access: {teacher: group, admin: all}
      x-problems: [not_found]
      parameters:
        - {name: group_id, in: query, description: Only this class., schema: {type: integer, minimum: 1}}
        - name: from
          in: query
          description: First day; the start of the semester by default.
          schema: {type: string, format: date}
        - name: to
          in: query
          description: >-
            Last day; defaults to the end of the semester. The range is limited to 366 days. Days after today do not
            count.
          schema: {type: string, format: date}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The weekly totals, in class order.
          content:
            application/json:
              schema:
                type: object
                required: [items, weeks, from, to, index, as_of, stale, incomplete]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/ClassWeeks'}, description: 'Classes.'}
                  weeks:
                    type: array
                    items: {$ref: '#/components/schemas/WeekTotals'}
                    description: Weekly totals of all listed classes together.
                  from: {$ref: '#/components/schemas/Date'}
                  to: {$ref: '#/components/schemas/Date'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  incomplete: {$ref: '#/components/schemas/Incomplete'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/closings:
    post:
      operationId: postClosings
      tags: [Days]
      summary: Close a month
      description: >-
        Stores a fixed copy of the month's attendance, called a revision, for each group whose results are new or have
        changed. It is safe to repeat. In a closed month, a note or a correction needs an administrator and a reason,
        and stores the next revision. With extended permissions, the principal may also close a month, but can store
        only the first revision. The reason explains a change, so it is ignored for a first revision.
      x-access: {admin: allowed}
      x-problems: [fact_changed, month_closed, no_leader, not_found, not_now, partly_done, unknown_outcome]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [month]
              properties:
                month:
                  type: string
                  description: Month to close. Its last school day must be over.
                  examples: ['2026-11']
                group_id: {type: integer, description: 'Only this group.'}
                reason:
                  type: string
                  description: >-
                    Reason for the change, at most 200 bytes. Required after the first revision. Erasing personal data
                    does not remove it.
            example: {month: '2026-11'}
      responses:
        '200':
          description: The latest revision of each group.
          content:
            application/json:
              schema:
                type: object
                required: [items, incomplete]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Closing'}, description: 'Revisions.'}
                  incomplete: {$ref: '#/components/schemas/Incomplete'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/schedules:
    get:
      operationId: getSchedules
      tags: [Days]
      summary: List schedules, by id
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Schedule'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postSchedules
      tags: [Days]
      summary: Create a schedule
      description: >-
        A schedule defines the school hours of each weekday. It takes effect when it is assigned with POST /assignments.
      x-access: {admin: allowed}
      x-problems: [too_many]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, since, week]
              properties: &schedules
                name: {type: string, description: 'Name.'}
                since: {$ref: '#/components/schemas/Date', description: 'First day of the version.'}
                week: {$ref: '#/components/schemas/Week'}
                breaks:
                  $ref: '#/components/schemas/Breaks'
                  description: >-
                    Requires since and week. If omitted, the breaks that applied on since are kept, unless they fall
                    outside the new hours.
            example:
              name: Regular
              since: '2026-07-13'
              week:
                - &usual [{start: '07:00', tolerance: 10, absent_from: '08:00', end: '14:15'}]
                - *usual
                - *usual
                - *usual
                - [{start: '07:00', end: '11:00'}]
                - []
                - []
      responses:
        '201':
          description: The schedule.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Schedule'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/schedules/{id}':
    get:
      operationId: getSchedulesId
      tags: [Days]
      summary: Get a schedule
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The schedule.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Schedule'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchSchedulesId
      tags: [Days]
      summary: Change a schedule
      description: >-
        Omitted fields are unchanged. Sending since and week adds a version, or replaces the version that starts on that
        day. Earlier days keep their attendance codes.
      x-access: {admin: allowed}
      x-problems: [fact_changed, too_many, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *schedules
            example: {name: Morning}
      responses:
        '200':
          description: The schedule.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Schedule'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteSchedulesId
      tags: [Days]
      summary: Delete a schedule
      x-access: {admin: allowed}
      x-problems: [fact_changed, schedule_in_use, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/schedules/{id}/versions/{since}':
    delete:
      operationId: deleteSchedulesIdVersion
      tags: [Days]
      summary: Delete a version of a schedule
      description: >-
        The previous version then also covers the days of the deleted version. Deleting the only version deletes the
        schedule.
      x-access: {admin: allowed}
      x-problems: [fact_changed, schedule_in_use, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - name: since
          in: path
          required: true
          description: First day of the version.
          schema: {type: string, format: date}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/assignments:
    get:
      operationId: getAssignments
      tags: [Days]
      summary: List assignments, by id
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Assignment'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postAssignments
      tags: [Days]
      summary: Create an assignment
      description: >-
        Assigns a schedule to a person, a group or the whole school (site). If several assignments apply, the priority
        is: person, group with replaces_class, other group, site. Ties go to the later since, and then to the later
        change.
      x-access: {admin: allowed}
      x-problems: [erased_user, too_many, unknown_group, unknown_schedule, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [schedule_id, since]
              properties: &assignments
                to:
                  type: string
                  enum: [site, group, person]
                  description: Kind of target. Required only for site, which means the whole school.
                group_id: {type: integer, description: 'Id of the group, if the target is a group.'}
                user_id: {type: integer, description: 'Id of the user, if the target is a person.'}
                schedule_id: {type: integer, description: Id of the schedule.}
                since: {$ref: '#/components/schemas/Date', description: 'First day.'}
                until:
                  $ref: '#/components/schemas/Date'
                  description: First day on which the assignment no longer applies; omitted if it has no end.
                replaces_class: {$ref: '#/components/schemas/ReplacesClass'}
            example: {to: site, schedule_id: 1, since: '2026-07-13'}
      responses:
        '201':
          description: The assignment.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Assignment'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/assignments/{id}':
    get:
      operationId: getAssignmentsId
      tags: [Days]
      summary: Get an assignment
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The assignment.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Assignment'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchAssignmentsId
      tags: [Days]
      summary: Change an assignment
      description: Omitted fields are unchanged.
      x-access: {admin: allowed}
      x-problems: [erased_user, fact_changed, too_many, unknown_fact, unknown_group, unknown_schedule, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *assignments
            example: {until: '2027-01-04'}
      responses:
        '200':
          description: The assignment.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Assignment'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteAssignmentsId
      tags: [Days]
      summary: Delete the assignment of a schedule to a user, a group or the whole school
      x-access: {admin: allowed}
      x-problems: [fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/special-days:
    get:
      operationId: getSpecialDays
      tags: [Days]
      summary: List special days, by id
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/SpecialDay'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postSpecialDays
      tags: [Days]
      summary: Create a special day
      description: >-
        A special day replaces the schedule with a day off or with different hours. An entry for groups overrides an
        entry for the whole school, and ties go to the later change. Hours for the whole school do not apply to people
        whose usual start differs from the school's by more than three hours: see GET /special-days/{id}/own-hours. The
        front desk and the principal may only set today's hours, or give the whole school today off. They must send
        keep_days_off.
      x-access: {admin: allowed}
      x-problems: [own_case, too_many, unknown_group]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, first, kind]
              properties: &special-days
                name: {type: string, description: 'Name.'}
                first: {$ref: '#/components/schemas/Date', description: 'First day.'}
                last:
                  $ref: '#/components/schemas/Date'
                  description: Last day; defaults to first. The range is limited to 366 days.
                groups:
                  type: array
                  items: {type: integer}
                  description: Ids of the affected groups; empty for the whole school.
                kind:
                  type: string
                  enum: ['off', hours]
                  description: off for days without school, or hours for days with different sessions.
                sessions: {$ref: '#/components/schemas/Sessions'}
                ends: {$ref: '#/components/schemas/Ends'}
                keep_days_off: {type: boolean, description: True if weekends and holidays in the range remain days off.}
                replaces_class: {$ref: '#/components/schemas/ReplacesClass'}
            example: {name: Natal, first: '2026-12-25', kind: 'off'}
      responses:
        '201':
          description: The special day.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/SpecialDay'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/special-days/{id}':
    get:
      operationId: getSpecialDaysId
      tags: [Days]
      summary: Get a special day
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The special day.
          content:
            application/json: {schema: {$ref: '#/components/schemas/SpecialDay'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchSpecialDaysId
      tags: [Days]
      summary: Change a special day
      description: >-
        Omitted fields are unchanged. The front desk and the principal may change only an entry that they could create.
      x-access: {admin: allowed}
      x-problems: [fact_changed, own_case, too_many, unknown_fact, unknown_group]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *special-days
            example: {last: '2026-12-26'}
      responses:
        '200':
          description: The special day.
          content:
            application/json: {schema: {$ref: '#/components/schemas/SpecialDay'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteSpecialDaysId
      tags: [Days]
      summary: Delete a special day
      description: The front desk and the principal may delete only an entry that they could create.
      x-access: {admin: allowed}
      x-problems: [fact_changed, own_case, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/special-days/{id}/own-hours':
    get:
      operationId: getSpecialDaysIdOwnHours
      tags: [Days]
      summary: List who keeps their own hours on a special day
      description: >-
        Returns the groups and people whose usual start differs from the school's by more than three hours, on any day
        of the entry. The special hours do not apply to them. The list is empty for days off, and for an entry that
        names groups.
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The groups and people, in the order of their assignments.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    description: Groups and people.
                    items:
                      type: object
                      required: [id, name, kind]
                      properties:
                        id: {type: integer, description: Id of the group or the user., examples: [5]}
                        name: {type: string, description: Name., examples: [VII-5]}
                        kind: {type: string, enum: [class, department, person], description: What the id refers to.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/settings:
    get:
      operationId: getSettings
      tags: [Days]
      summary: Get the day from which attendance counts
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The settings.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Settings'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchSettings
      tags: [Days]
      summary: Set the day from which attendance counts
      description: Earlier days have the code no_school, and keep their check-ins. Closed months keep their revisions.
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [counts_from]
              properties:
                counts_from:
                  type: string
                  description: A date, always (every day counts) or undecided (no day counts yet).
            example: {counts_from: '2026-07-20'}
      responses:
        '200':
          description: The settings.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Settings'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/gateway:
    get:
      operationId: getGateway
      tags: [Days]
      summary: Get the settings for messages to guardians
      description: >-
        Returns the message texts and the settings of the gateway, the HTTP service that delivers the messages. The
        gateway's token is never returned. Returns 404 if no gateway is configured.
      x-access: {admin: allowed}
      x-problems: [not_found, not_now]
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The settings, with the texts in effect.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Gateway'}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: putGateway
      tags: [Days]
      summary: Replace the settings for messages to guardians
      description: >-
        Omitted fields are reset to their defaults. GET /gateway describes the fields. A request with an API token
        returns 403.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                preset:
                  enum: [fonnte, wablas, waha, whatsapp]
                  description: >-
                    Provider whose defaults are used for url, headers, body and private. The preset whatsapp also
                    requires url.
                token:
                  type: string
                  description: >-
                    Secret token for the gateway. Defaults to the stored token if url, headers and body are unchanged.
                enabled: {type: boolean, description: Send messages. Defaults to false.}
                url: {type: string, description: URL that receives each message. Required without a preset.}
                headers: {type: string, description: 'HTTP headers, one per line.'}
                body: {type: string, description: 'Template of the request body, as JSON or as a form.'}
                private: {type: boolean, description: True if the gateway may have a non-public address.}
                pause_seconds:
                  type: integer
                  minimum: 0
                  maximum: 60
                  description: Minimum pause between two messages, in seconds; defaults to 5.
                lateness: {type: boolean, description: Send a message about a late arrival. Defaults to false.}
                arrivals:
                  type: boolean
                  description: Let guardians opt in to a message at each arrival and departure. Defaults to false.
                sent_home:
                  type: boolean
                  description: Send a message when a pupil is sent home ill. Defaults to false.
                language: {enum: [id, en], description: Language of the messages; defaults to id (Indonesian).}
                absent_text: {type: string, description: 'Template of the absence message. It must contain {name}.'}
                late_text: {type: string, description: 'Template of the lateness message. It must contain {name}.'}
                retraction_text:
                  type: string
                  description: Template of a retraction. It must contain {name} and {status}.
            example: {preset: fonnte, token: TOKEN, enabled: true}
      responses:
        '204': {description: Stored.}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteGateway
      tags: [Days]
      summary: Remove the gateway and its token
      description: A request with an API token returns 403.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      responses:
        '204': {description: Removed.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/gateway/trial:
    post:
      operationId: postGatewayTrial
      tags: [Days]
      summary: Send a trial message through the stored gateway
      description: >-
        Takes up to 20 seconds, and works even while messages are disabled. Repeating the request sends another message.
      x-access: {admin: allowed}
      x-problems: [not_now]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [phone]
              properties:
                phone:
                  type: string
                  description: Recipient's phone number in any common notation, such as 0812-3456-7890.
            example: {phone: 0812-0000-0000}
      responses:
        '200':
          description: The outcome.
          content:
            application/json:
              schema:
                type: object
                required: [sent]
                properties:
                  sent: {type: boolean, description: True if the gateway has accepted the message., examples: [true]}
                  fault:
                    type: string
                    description: Error code if the message was not sent, such as token or quota.
                    examples: [quota]
                  detail:
                    type: string
                    description: Human-readable description of the error.
                    examples: [insufficient quota]
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices:
    get:
      operationId: getNotices
      tags: [Days]
      summary: List the messages to guardians, by id
      description: >-
        A notice is a message about an absence or a late arrival, or the retraction of such a message. Without a date
        filter, the list contains the current notices: those that concern today, changed today, or have not expired
        (older retractions only while unresolved). The front desk may list the current notices, and a homeroom teacher
        may list them for her class.
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - {name: group_id, in: query, description: Only notices about this class., schema: {type: integer}}
        - name: type
          in: query
          description: Only notices of this type.
          schema: {enum: [absent, late, retraction]}
        - name: state
          in: query
          description: Only notices in this state.
          schema: {enum: [held, failed, waiting, sending, sent, withdrawn, discarded, expired, told]}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Notice'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices/send:
    post:
      operationId: postNoticesSend
      tags: [Days]
      summary: Send held notices, or retry failed notices
      description: >-
        Releases the hold on the given notices only. The attendance code is recomputed before each notice is sent. The
        front desk and the homeroom teacher may send current notices, and the notices of open items in GET
        /notices/pupils. Repeating the request completes any remaining work. A restored copy of a school refuses the
        request until an administrator confirms the copy.
      x-access: {teacher: group, admin: all}
      x-problems: [not_now]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [ids]
              properties:
                ids: {type: array, items: {type: integer}, description: 'Up to 5,000 ids from GET /notices.'}
            example: {ids: [1, 2]}
      responses:
        '200':
          description: Done. Notices that are being sent or are already resolved are unchanged.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoticesDecided'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices/discard:
    post:
      operationId: postNoticesDiscard
      tags: [Days]
      summary: Discard unsent notices
      description: >-
        A notice is a message to a pupil's guardian. A discarded notice is never sent. The front desk and the homeroom
        teacher may discard notices that are about today, have changed today, or have not yet expired. They may also
        discard the notices of open items, which are the cases in GET /notices/pupils that staff must follow up because
        the parents were not notified. If the request is interrupted, repeat it with the same idempotency key to discard
        the remaining notices.
      x-access: {teacher: group, admin: all}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [ids]
              properties:
                ids: {type: array, items: {type: integer}, description: 'Up to 5,000 ids from GET /notices.'}
            example: {ids: [1, 2]}
      responses:
        '200':
          description: Done. Notices that are being sent or are already resolved are unchanged.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoticesDecided'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices/pupils:
    get:
      operationId: getNoticesPupils
      tags: [Days]
      summary: Show whether the parents of absent pupils were notified
      description: >-
        Lists the currently absent pupils whose guardians the caller may see, and the caller's open items of the last 30
        days. An open item is a case that staff must follow up, because the parents were not notified. The list is a
        single page, with the latest day first.
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The list.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Telling'}
                    description: One item for each pupil and session.
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices/answer:
    post:
      operationId: postNoticesAnswer
      tags: [Days]
      summary: Resolve the unsent messages about one pupil
      description: >-
        Applies to all unsent messages about one school session. It also resolves an open item of GET /notices/pupils
        that has no message. The front desk and the pupil's homeroom teacher may do this. Repeating the request
        completes any remaining work.
      x-access: {teacher: group, admin: all}
      x-problems: [not_now]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user_id, date, act]
              properties:
                user_id: {type: integer, description: Id of the pupil.}
                date: {$ref: '#/components/schemas/Date', description: Day of the school session.}
                session:
                  type: integer
                  default: 1
                  description: Number of the session within the day, starting at 1.
                act:
                  enum: [send, discard, told]
                  description: Action to take. Use told if the caller has notified the parents personally.
            example: {user_id: 3, date: '2026-11-23', act: told}
      responses:
        '200':
          description: Done. Nothing changes if the item is already resolved, or its message is being sent.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoticesDecided'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notes:
    get:
      operationId: getNotes
      tags: [Days]
      summary: List notes, by id
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - name: state
          in: query
          description: Only notes in this state.
          schema: {$ref: '#/components/schemas/NoteState'}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Note'}, description: 'Items of this page.'}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postNotes
      tags: [Days]
      summary: Create a note
      description: >-
        A note records sickness or leave, and requires a code or a reason. Users can request sick or excused for
        themselves, but pupils can do so only if the school allows it. Staff can also request annual_leave and
        official_travel. A note that begins more than 7 days ago needs an administrator or extended permissions
        (docs/integrate/rights.md).
      x-access: {student: own, teacher: group, admin: all}
      x-problems: [erased_user, month_closed, own_case, partly_done, too_many, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [first]
              properties: &notes
                user_id: {type: integer, description: 'Person; defaults to the caller. It cannot be changed.'}
                first: {$ref: '#/components/schemas/Date', description: 'First day.'}
                last:
                  $ref: '#/components/schemas/Date'
                  description: Last day; defaults to first. The range is limited to 366 days.
                session:
                  type: integer
                  description: Session of the day, 1 or 2. The default, 0, covers all sessions.
                code:
                  type: string
                  enum: [sick, excused, on_duty, late]
                  description: Attendance code that the note gives. With late, the note only records a reason.
                state: {$ref: '#/components/schemas/NoteState'}
                text: {type: string, description: 'Explanation, at most 300 bytes.'}
                from:
                  type: string
                  description: Time of day at which the leave begins, such as 09:00; "" for the start of school.
                until: {type: string, description: Time of day at which the leave ends; "" for the end of school.}
                reason: {$ref: '#/components/schemas/NoteReason'}
                continuous: {$ref: '#/components/schemas/NoteContinuous'}
                yields: {$ref: '#/components/schemas/NoteYields'}
            example: {user_id: 7, first: '2026-11-23', code: sick, text: demam}
      responses:
        '201':
          description: The note.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Note'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/notes/{id}':
    get:
      operationId: getNotesId
      tags: [Days]
      summary: Get a note
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The note.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Note'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchNotesId
      tags: [Days]
      summary: Change a note
      description: >-
        Omitted fields are unchanged. For their own request, users can only change the state to withdrawn. Changing only
        last, optionally with text, needs permission only for the days that are added or removed. Changing a note
        detaches it from its batch.
      x-access: {student: own, teacher: group, admin: all}
      x-problems: [erased_user, fact_changed, month_closed, own_case, partly_done, too_many, unknown_fact, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *notes
            example: {state: approved}
      responses:
        '200':
          description: The note.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Note'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteNotesId
      tags: [Days]
      summary: Delete a note
      x-access: {teacher: group, admin: all}
      x-problems: [fact_changed, month_closed, own_case, partly_done, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/notes/{id}/photo':
    get:
      operationId: getNotesIdPhoto
      tags: [Days]
      summary: Get the photo of a note's letter
      description: >-
        A pupil's photo is for its sender, and for the staff who may read the note. The photo of a member of the staff
        is for that person, the principal and administrators. A note without a photo returns 404. A note whose photo has
        expired or was erased returns 410 photo_deleted.
      x-access: {student: own, teacher: group, admin: all}
      x-problems: [photo_deleted]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The photo, with at most 120 KiB. It must not be cached.
          content:
            image/jpeg: {schema: {type: string}, example: JFIF…}
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: putNotesIdPhoto
      tags: [Days]
      summary: Add the photo of a letter to a note
      description: >-
        The file may have 8 MiB, and must arrive within two minutes. The server stores it upright, scaled down to 1,600
        pixels, and without metadata. A note has one photo, so another file returns 409 photo_exists. A caller sends one
        photo at a time. No failure changes the note.
      x-access: {student: own, teacher: group, admin: all}
      x-problems:
        [erased_user, fact_changed, not_an_image, not_now, photo_exists, photo_too_late, photos_full, photos_off,
         too_many_photos, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          image/jpeg: {schema: {type: string}, example: JFIF…}
          image/png: {schema: {type: string}, example: PNG…}
      responses:
        '204': {description: Stored.}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteNotesIdPhoto
      tags: [Days]
      summary: Remove the photo of a note
      description: The note then has no letter, and can take another photo.
      x-access: {student: own, teacher: group, admin: all}
      x-problems: [erased_user, photo_deleted, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Removed.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/note-batches:
    post:
      operationId: postNoteBatches
      tags: [Days]
      summary: Create one note for many people
      description: >-
        Atomically creates the same note for up to 1,000 people. The caller needs the permissions of POST /notes for
        each person.
      x-access: {teacher: group, admin: all}
      x-problems: [erased_user, month_closed, own_case, partly_done, too_many, unknown_group, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [first]
              properties:
                user_ids: {type: array, items: {type: integer}, description: Ids of the users.}
                group_ids:
                  type: array
                  items: {type: integer}
                  description: >-
                    Ids of groups. Their active members on the first day get the note. Each group must have at least one
                    such member.
                first: {$ref: '#/components/schemas/Date', description: 'First day.'}
                last:
                  $ref: '#/components/schemas/Date'
                  description: Last day; defaults to first. The range is limited to 366 days.
                session:
                  type: integer
                  description: Session of the day, 1 or 2. The default, 0, covers all sessions.
                code:
                  type: string
                  enum: [sick, excused, on_duty, late]
                  description: Attendance code that the note gives. With late, the note only records a reason.
                state:
                  type: string
                  enum: [approved, withdrawn]
                  description: State of the notes; defaults to approved.
                text: {type: string, description: 'Explanation, at most 300 bytes.'}
                from: {type: string, description: Time of day at which the leave begins; "" for the start of school.}
                until: {type: string, description: Time of day at which the leave ends; "" for the end of school.}
                reason: {$ref: '#/components/schemas/NoteReason'}
                continuous: {$ref: '#/components/schemas/NoteContinuous'}
                yields: {$ref: '#/components/schemas/NoteYields'}
            example: {group_ids: [1], first: '2026-11-23', code: on_duty, text: kunjungan museum}
      responses:
        '201':
          description: The batch.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoteBatch'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/note-batches/{id}':
    get:
      operationId: getNoteBatchesId
      tags: [Days]
      summary: Get the notes of a batch
      description: Returns only the notes that the caller may see.
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The batch.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoteBatch'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchNoteBatchesId
      tags: [Days]
      summary: Change all notes of a batch
      description: >-
        Omitted fields are unchanged. The caller needs permission for every note. To remove one person from the batch,
        withdraw or delete that person's note.
      x-access: {teacher: group, admin: all}
      x-problems: [fact_changed, month_closed, own_case, partly_done, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                first: {$ref: '#/components/schemas/Date', description: 'First day.'}
                last:
                  $ref: '#/components/schemas/Date'
                  description: Last day; defaults to first. The range is limited to 366 days.
                session:
                  type: integer
                  description: Session of the day, 1 or 2. The default, 0, covers all sessions.
                code:
                  type: string
                  enum: [sick, excused, on_duty, late]
                  description: Attendance code that the note gives. With late, the note only records a reason.
                state: {type: string, enum: [approved, withdrawn], description: New state of the notes.}
                text: {type: string, description: 'Explanation, at most 300 bytes.'}
                from: {type: string, description: Time of day at which the leave begins; "" for the start of school.}
                until: {type: string, description: Time of day at which the leave ends; "" for the end of school.}
                reason: {$ref: '#/components/schemas/NoteReason'}
                continuous: {$ref: '#/components/schemas/NoteContinuous'}
                yields: {$ref: '#/components/schemas/NoteYields'}
            example: {state: withdrawn}
      responses:
        '200':
          description: The batch.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoteBatch'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteNoteBatchesId
      tags: [Days]
      summary: Delete all notes of a batch
      x-access: {teacher: group, admin: all}
      x-problems: [fact_changed, month_closed, own_case, partly_done, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/corrections:
    get:
      operationId: getCorrections
      tags: [Days]
      summary: List corrections, by id
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Correction'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postCorrections
      tags: [Days]
      summary: Create a correction
      description: >-
        A correction overrides the times or the attendance code of one school session, without changing the check-in
        records. It changes only the fields that it sets, except that a new arrival time cancels a previously corrected
        code. Teachers may correct today and the previous 7 days, or more with extended permissions
        (docs/integrate/rights.md).
      x-access: {teacher: group, admin: all}
      x-problems: [erased_user, month_closed, own_case, partly_done, too_many, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user_id, date, reason]
              properties: &corrections
                user_id: {type: integer, description: 'Person. It cannot be changed.'}
                date: {$ref: '#/components/schemas/Date', description: 'Day.'}
                session: {type: integer, description: 'Session of the day, 1 or 2; defaults to 1.'}
                in:
                  type: string
                  description: >-
                    Corrected arrival, as a time of day up to 47:59 that is not in the future. The default, keep, leaves
                    the arrival unchanged. The value none discards the check-in that currently counts as the arrival.
                out: {type: string, description: 'Corrected departure. Like the field in, but it may be in the future.'}
                clear:
                  type: array
                  items: {type: string, enum: [in, out, code, discards]}
                  description: Parts of the session's earlier corrections that this correction undoes.
                code:
                  type: string
                  enum: [present, late, sick, excused, on_duty, absent, '']
                  description: Attendance code to set. Without it, the code is computed from the times.
                reason: {type: string, description: 'Reason, in a few words.'}
                text: {type: string, description: 'Explanation, at most 300 bytes.'}
            example: {user_id: 7, date: '2026-11-23', in: '06:55', reason: card forgotten}
      responses:
        '201':
          description: The correction.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Correction'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/corrections/{id}':
    get:
      operationId: getCorrectionsId
      tags: [Days]
      summary: Get a correction
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The correction.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Correction'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchCorrectionsId
      tags: [Days]
      summary: Change a correction
      description: Omitted fields are unchanged.
      x-access: {teacher: group, admin: all}
      x-problems: [erased_user, fact_changed, month_closed, own_case, partly_done, too_many, unknown_fact, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *corrections
            example: {in: '07:05'}
      responses:
        '200':
          description: The correction.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Correction'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteCorrectionsId
      tags: [Days]
      summary: Delete a correction
      x-access: {teacher: group, admin: all}
      x-problems: [fact_changed, month_closed, own_case, partly_done, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/duties:
    get:
      operationId: getDuties
      tags: [Days]
      summary: List duties, by id
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Duty'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postDuties
      tags: [Days]
      summary: Create a duty
      description: >-
        A duty gives a teacher additional permissions. The front desk may read and change everyone's attendance, but
        only for the current day of duty. The principal may read everyone's attendance, and the counsellor may read all
        pupils' attendance. While the duty lasts, a stand-in may read and change one class's attendance on the days of
        the duty. Later releases may add kinds. With extended permissions, the principal may read duties, and create,
        change and delete stand-in duties.
      x-access: {admin: allowed}
      x-problems: [erased_user, not_a_teacher, too_many, unknown_group, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user_id, kind, first]
              properties: &duties
                user_id: {type: integer, description: 'Teacher. It cannot be changed.'}
                kind:
                  type: string
                  enum: [front_desk, principal, vice_principal, counsellor, stand_in]
                  description: Kind of duty. A vice-principal has the principal's permissions, and signs no report.
                group_id:
                  type: integer
                  description: Id of the class. Required for a stand-in, and not allowed for other kinds.
                note_id:
                  type: integer
                  description: >-
                    Id of a leave note of that class's teacher. The duty then applies only on the days of that leave,
                    and only while it is approved.
                runs_class:
                  type: boolean
                  description: >-
                    Only for a stand-in; defaults to false. While the duty lasts, she may also read the class's
                    attendance and reports since 1 July, and its guardians. She is named to the guardians, and signs the
                    sheets. It grants no passwords, links, cards or messages.
                first: {$ref: '#/components/schemas/Date', description: 'First day.'}
                last:
                  $ref: '#/components/schemas/Date'
                  description: >-
                    Last day; defaults to first. Send 9999-12-31 for a duty without an end. A stand-in's duty is limited
                    to 366 days.
                weekday: {type: integer, description: '1 for Monday … 7 for Sunday; 0 for every day, which is the default.'}
            example: {user_id: 2, kind: front_desk, first: '2026-07-13', last: '2026-12-18', weekday: 1}
      responses:
        '201':
          description: The duty.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Duty'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/duties/{id}':
    get:
      operationId: getDutiesId
      tags: [Days]
      summary: Get a duty
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The duty.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Duty'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchDutiesId
      tags: [Days]
      summary: Change a duty
      description: Omitted fields are unchanged.
      x-access: {admin: allowed}
      x-problems: [erased_user, fact_changed, not_a_teacher, unknown_fact, unknown_group]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *duties
            example: {last: '2026-12-26'}
      responses:
        '200':
          description: The duty.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Duty'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteDutiesId
      tags: [Days]
      summary: Delete a duty
      x-access: {admin: allowed}
      x-problems: [fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/earlier-totals:
    get:
      operationId: getEarlierTotals
      tags: [Days]
      summary: List earlier totals, by id
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/EarlierTotals'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postEarlierTotals
      tags: [Days]
      summary: Create earlier totals
      description: >-
        Earlier totals are the days that a pupil missed before hadir counted the pupil's attendance, from the start of a
        semester to the day in last. Only the report card uses them, in place of the attendance codes of those days. A
        pupil has at most one entry in a semester. The sum cannot exceed the school days of the period. The teachers of
        the pupil's current class may enter them, and so may the principal with extended permissions.
      x-access: {teacher: group, admin: all}
      x-problems: [erased_user, too_many, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user_id, last]
              properties: &earlierTotals
                user_id: {type: integer, description: 'Pupil. It cannot be changed.'}
                last: {$ref: '#/components/schemas/Date', description: 'Last covered day: yesterday at the latest, and before the first counted day.'}
                sick: {type: integer, minimum: 0, description: 'Sick days; 0 by default.'}
                excused: {type: integer, minimum: 0, description: 'Excused days; 0 by default.'}
                absent: {type: integer, minimum: 0, description: 'Days absent without an excuse; 0 by default.'}
            example: {user_id: 7, last: '2026-07-24', sick: 2, absent: 1}
      responses:
        '201':
          description: The totals.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/EarlierTotals'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/earlier-totals/{id}':
    get:
      operationId: getEarlierTotalsId
      tags: [Days]
      summary: Get earlier totals
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The totals.
          content:
            application/json: {schema: {$ref: '#/components/schemas/EarlierTotals'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchEarlierTotalsId
      tags: [Days]
      summary: Change earlier totals
      description: Omitted fields are unchanged.
      x-access: {teacher: group, admin: all}
      x-problems: [erased_user, fact_changed, too_many, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *earlierTotals
            example: {sick: 3}
      responses:
        '200':
          description: The totals.
          content:
            application/json: {schema: {$ref: '#/components/schemas/EarlierTotals'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteEarlierTotalsId
      tags: [Days]
      summary: Delete earlier totals
      x-access: {teacher: group, admin: all}
      x-problems: [fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/guardians:
    get:
      operationId: getGuardians
      tags: [People]
      summary: List guardians, by id
      description: >-
        Teachers see the guardians of their current classes. The principal and the counsellor see all guardians. On its
        day of duty, the front desk sees the guardians of active pupils.
      x-access: {teacher: group, admin: all}
      parameters:
        - name: user_id
          in: query
          description: Only the guardians of this pupil.
          schema: {type: integer, minimum: 1}
        - name: group_id
          in: query
          description: Only the guardians of this group's current members.
          schema: {type: integer, minimum: 1}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Guardian'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postGuardians
      tags: [People]
      summary: Create a guardian
      description: >-
        A pupil has at most two guardians, each with a name, a phone number or both. Administrators and the teachers of
        the pupil's class may enter them.
      x-access: {teacher: group, admin: all}
      x-problems: [erased_user, too_many, unknown_user]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user_id]
              properties: &guardians
                user_id: {type: integer, description: 'Pupil. It cannot be changed.'}
                relation: {$ref: '#/components/schemas/Relation'}
                name: {type: string, maxLength: 200, description: Name of the guardian; may be empty.}
                phone:
                  type: string
                  maxLength: 100
                  description: >-
                    One phone number in any common notation, such as 0812-3456-7890 or +62 812 3456 7890. A foreign
                    number needs its plus sign. An empty string or a placeholder such as "-" means no number.
            example: {user_id: 3, relation: mother, name: Sri Wahyuni, phone: 0800-0000-1234}
      responses:
        '201':
          description: The guardian.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Guardian'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/guardians/{id}':
    get:
      operationId: getGuardiansId
      tags: [People]
      summary: Get a guardian
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The guardian.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Guardian'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchGuardiansId
      tags: [People]
      summary: Change a guardian
      description: Omitted fields are unchanged.
      x-access: {teacher: group, admin: all}
      x-problems: [fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *guardians
            example: {phone: '+62 800 0000 5678'}
      responses:
        '200':
          description: The guardian.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Guardian'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteGuardiansId
      tags: [People]
      summary: Delete a guardian
      x-access: {teacher: group, admin: all}
      x-problems: [fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/places:
    get:
      operationId: getPlaces
      tags: [Days]
      summary: List places, by id
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Place'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postPlaces
      tags: [Days]
      summary: Create a place
      description: >-
        A place is a circle or a polygon that marks the school's area. A school can have up to 16 places. A check-in
        outside all places is flagged, but still counts.
      x-access: {admin: allowed}
      x-problems: [too_many]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name]
              properties: &places
                name: {type: string, description: 'Name.'}
                latitude: {type: number, description: 'Centre of a circle, in degrees.'}
                longitude: {type: number, description: 'Centre of a circle, in degrees.'}
                radius_m: {type: integer, description: 'Radius of a circle: 10 to 5000 metres.'}
                corners:
                  type: array
                  items: {$ref: '#/components/schemas/Point'}
                  description: '3 to 32 corners of a polygon, in their order along the edge.'
            example: {name: Kampus, latitude: -6.2009, longitude: 106.8451, radius_m: 150}
      responses:
        '201':
          description: The place.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Place'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/places/{id}':
    get:
      operationId: getPlacesId
      tags: [Days]
      summary: Get a place
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The place.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Place'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchPlacesId
      tags: [Days]
      summary: Change a place
      description: Omitted fields are unchanged. The evidence of earlier check-ins is not recomputed.
      x-access: {admin: allowed}
      x-problems: [fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: *places
            example: {radius_m: 200}
      responses:
        '200':
          description: The place.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Place'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deletePlacesId
      tags: [Days]
      summary: Delete a place
      x-access: {admin: allowed}
      x-problems: [fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/roll-calls:
    get:
      operationId: getRollCalls
      tags: [Days]
      summary: List roll calls, by id
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {name: group_id, in: query, description: Only this group., schema: {type: integer}}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results. A short page may be followed by another page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/RollCall'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postRollCalls
      tags: [Days]
      summary: Take a roll call
      description: >-
        Marks members of a group present or absent in one session, for today or an earlier day. A member whom the
        request omits stays as before, unless all_present is set. Members who are at school but missing from the room
        get the flag not_in_class. The roll call is stored atomically with its observations, notes and corrections. A
        department's roll call omits the pupils with a class whose hours it does not set. A department with only such
        pupils is a club, and enters its meetings with POST /lessons.
      x-access: {teacher: group, admin: all}
      x-problems: [unknown_group, group_is_club, month_closed, fact_changed, too_many, partly_done]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [group_id, date]
              properties:
                group_id: {type: integer, description: Id of the group.}
                date:
                  $ref: '#/components/schemas/Date'
                  description: Day of the roll call.
                session: {type: integer, description: 'Session of the day, 1 or 2; defaults to 1.'}
                missing:
                  type: array
                  items: {type: integer}
                  description: >-
                    Ids of up to 1000 members who are not in the room. A member who was seen at school keeps their
                    attendance code, and any other is absent. Required unless marks or all_present is sent.
                all_present:
                  type: boolean
                  description: >-
                    Marks all unlisted members present, except those who have leave or have requested it, have checked
                    out, or have a corrected attendance code.
                marks:
                  type: array
                  description: Attendance codes for up to 1000 members.
                  items:
                    type: object
                    additionalProperties: false
                    required: [user_id, code]
                    properties:
                      user_id:
                        type: integer
                        description: Id of a user who is a member on that day, other than the caller.
                      code:
                        type: string
                        enum: [present, late, sick, excused, absent]
                        description: >-
                          Attendance code. present and late store an observation, and also a correction if the computed
                          code would still differ. A member who checked in late stays late when marked present. absent
                          means that the member did not come to school.
                reason:
                  type: string
                  description: >-
                    Reason stored with any corrections that marks or all_present cause; defaults to "roll call".
            example: {group_id: 1, date: '2026-11-23', all_present: true, missing: [7]}
      responses:
        '201':
          description: The roll call.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/RollCall'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/roll-calls/{id}':
    get:
      operationId: getRollCallsId
      tags: [Days]
      summary: Get a roll call
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The roll call.
          content:
            application/json: {schema: {$ref: '#/components/schemas/RollCall'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteRollCallsId
      tags: [Days]
      summary: Undo a roll call
      description: >-
        Undoes all saves of the roll call, like POST /events/{seq}/undo, and so deletes the notes and corrections that
        they have entered. In a closed month, use that route, which takes the reason.
      x-access: {teacher: group, admin: all}
      x-problems: [month_closed, own_case]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Undone.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/events/{seq}/undo':
    get:
      operationId: getEventsSeqUndo
      tags: [Days]
      summary: Preview an undo
      description: >-
        Returns what undoing the act of an event would change now. The caller needs the permission to make each of those
        changes. The response is 404 if the event belongs to nothing that can be undone.
      x-access: {teacher: group, admin: all}
      x-problems: [month_closed, own_case]
      parameters:
        - {$ref: '#/components/parameters/ActSeq'}
        - {$ref: '#/components/parameters/OneSave'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The plan.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Undo'}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postEventsSeqUndo
      tags: [Days]
      summary: Undo an act
      description: >-
        Reverts the changes of the preview with new events. Repeating the request is harmless, and finishes an undo that
        was interrupted. In a closed month, it needs an administrator and a reason, and stores a new revision.
      x-access: {teacher: group, admin: all}
      x-problems: [month_changed, month_closed, own_case, partly_done]
      parameters:
        - {$ref: '#/components/parameters/ActSeq'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {type: string, description: 'Reason, at most 300 bytes; required for a closed month.'}
                one_save: {type: boolean, description: 'Undo only one save of a roll call, as in the preview.'}
            example: {reason: the list was that of Tuesday}
      responses:
        '200':
          description: The plan that was carried out. It has no changes if the act was undone before.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Undo'}}
        '202':
          description: >-
            The act concerns more than 1,000 people, so a job was started. Its result is the act, or the problem that
            stopped the undo.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/lessons:
    get:
      operationId: getLessons
      tags: [Days]
      summary: List lessons with their attendance, by day and start time
      description: >-
        Teachers get their own lessons, the lessons that substitutes held for them, and the lessons of their groups. The
        front desk gets today's lessons, and the principal and the counsellor get all lessons. Use the Accept header or
        format to get the teaching journal as one file, to which limit and cursor do not apply. The file covers the
        current semester by default, and at most 366 days and 5,000 lessons.
      x-access: {teacher: group, admin: all}
      x-problems: [not_found, too_many_days]
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {name: group_id, in: query, description: Only this group., schema: {type: integer}}
        - {name: teacher_id, in: query, description: Only lessons that this teacher held., schema: {type: integer}}
        - {name: user_id, in: query, description: Only lessons that list this pupil., schema: {type: integer}}
        - name: subject
          in: query
          description: Only lessons in this subject; case-insensitive.
          schema: {type: string}
        - name: format
          in: query
          description: Response format, for links that cannot set the Accept header.
          schema: {type: string, enum: [json, csv, xlsx]}
        - name: view
          in: query
          description: >-
            Layout of the file. The view pupils has a row for each pupil and a column for each lesson, and requires
            group_id.
          schema: {type: string, enum: [lessons, pupils], default: lessons}
        - name: substitutes
          in: query
          description: With view=pupils and teacher_id, include the lessons that substitutes held for that teacher.
          schema: {type: boolean, default: false}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - name: lang
          in: query
          description: Language of a CSV or XLSX file.
          schema: {type: string, enum: [id, en], default: id}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page, or the file.
          headers:
            Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}
            X-Hadir-As-Of: {$ref: '#/components/headers/X-Hadir-As-Of'}
            X-Hadir-Stale: {$ref: '#/components/headers/X-Hadir-Stale'}
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale, incomplete]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Lesson'}
                    description: 'Items of this page.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  incomplete: {$ref: '#/components/schemas/Incomplete'}
            text/csv: {schema: {type: string}, example: "No,Tanggal,Jam ke,Pukul,Kelas,Guru,…\r\n1,2026-11-23,3–4,08.45–10.15,X-1,Sari,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postLessons
      tags: [Days]
      summary: Enter a lesson or an activity
      description: >-
        Teachers may enter their own lessons for today and the previous 7 days, in any class or in a department that
        they head. A substitute in a department must name its head in for_id. If that head is a counsellor or
        non-teaching staff, the head must have held a lesson there within the last 60 days. The front desk may enter any
        teacher's lessons for today. A lesson with pupils can be entered from 15 minutes before its start. Marking
        pupils present or absent affects their attendance codes for the school session, unless the month is closed, or
        the group is a club. A group's head may enter its activities even without bell times, or as non-teaching staff.
      x-access: {teacher: group, admin: all}
      x-problems: [lessons_off, lesson_exists, unknown_group, too_many, erased_user, partly_done]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [group_id, date, from, until, subject]
              properties:
                group_id: &lesson_group_id {type: integer, description: 'A class, or a department such as a club.'}
                teacher_id: &lesson_teacher_id
                  type: integer
                  description: Teacher who held the lesson; defaults to the caller.
                for_id: &lesson_for_id {type: integer, description: 'The teacher who was replaced; 0 for none.'}
                date: &lesson_date {$ref: '#/components/schemas/Date', description: 'Day.'}
                from: &lesson_from {type: string, description: 'Start, such as 08:45.'}
                until: &lesson_until {type: string, description: 'End, at most 24:00.'}
                first: &lesson_first
                  type: integer
                  description: Number of the first period, 0 to 20. An activity has no periods.
                last: &lesson_last {type: integer, description: Number of the last period; defaults to first.}
                subject: &lesson_subject {type: string, description: 'Subject, at most 40 characters.'}
                topic: &lesson_topic
                  type: string
                  description: >-
                    Topic, at most 300 characters. Do not include a pupil's name, because erasing personal data cannot
                    find it there.
                state: &lesson_state
                  enum: [held, task, cancelled]
                  description: >-
                    Defaults to held, which requires at least one pupil. With task, the class was left with an
                    assignment. A cancelled lesson has no pupils.
                present: &lesson_present
                  type: array
                  items: {type: integer}
                  description: Ids of the group's pupils who were present. All lists together are limited to 1000 pupils.
                late: &lesson_late {type: array, items: {type: integer}, description: 'Pupils who came late.'}
                missing: &lesson_missing {type: array, items: {type: integer}, description: 'Pupils who were not there.'}
                sick: &lesson_sick
                  type: array
                  items: {type: integer}
                  description: >-
                    Additional missing pupils who are reported sick. A request for sick leave is created for each,
                    unless a note already covers the lesson.
                excused: &lesson_excused
                  type: array
                  items: {type: integer}
                  description: Like sick, but creates requests with the code excused.
                as_roll: &lesson_as_roll
                  type: boolean
                  description: >-
                    Also store a roll call. This applies only if the session has neither a roll call nor an earlier
                    lesson, and more of the class were unaccounted for than known to be at school. The lesson affects
                    the attendance codes either way.
            example: {group_id: 1, date: '2026-11-23', from: '06:30', until: '07:00', subject: Tadarus, state: task}
      responses:
        '201':
          headers: {Location: {$ref: '#/components/headers/Location'}}
          description: The lesson.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lesson'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/lessons/{id}':
    get:
      operationId: getLessonsId
      tags: [Days]
      summary: Get a lesson with its attendance
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The lesson.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lesson'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchLessonsId
      tags: [Days]
      summary: Change a lesson
      description: >-
        Omitted fields are unchanged. A list of pupils replaces the stored list, and removes those pupils from the other
        lists.
      x-access: {teacher: group, admin: all}
      x-problems: [lessons_off, lesson_exists, fact_changed, unknown_fact, unknown_group, too_many, erased_user, partly_done]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                group_id: *lesson_group_id
                teacher_id: *lesson_teacher_id
                for_id: *lesson_for_id
                date: *lesson_date
                from: *lesson_from
                until: *lesson_until
                first: *lesson_first
                last: *lesson_last
                subject: *lesson_subject
                topic: *lesson_topic
                state: *lesson_state
                present: *lesson_present
                late: *lesson_late
                missing: *lesson_missing
                sick: *lesson_sick
                excused: *lesson_excused
                as_roll: *lesson_as_roll
                seq:
                  type: integer
                  description: >-
                    The lesson's seq as you last read it. If the lesson has changed since, the request fails with
                    fact_changed.
                activity: {type: boolean, description: Turns the lesson into an activity by removing its periods.}
            example: {topic: Pecahan}
      responses:
        '200':
          description: The lesson.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lesson'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteLessonsId
      tags: [Days]
      summary: Delete a lesson
      description: >-
        Also deletes the lesson's observations, unless the month is closed, and withdraws its pending leave requests. A
        roll call that was stored with the lesson is kept.
      x-access: {teacher: group, admin: all}
      x-problems: [lessons_off, fact_changed, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/bells:
    get:
      operationId: getBells
      tags: [Days]
      summary: Get the bell times
      description: Returns 404 if no bell times are set. Lessons are then disabled.
      x-access: {teacher: allowed, admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The bell times.
          content:
            application/json:
              schema:
                type: object
                required: [week]
                properties: &bells
                  week:
                    type: array
                    items: {$ref: '#/components/schemas/BellPeriods'}
                    description: 'The periods of the seven weekdays, Monday first.'
                  special:
                    $ref: '#/components/schemas/BellPeriods'
                    description: >-
                      Periods for days with special hours. The weekday's periods apply instead if this list is empty, or
                      if they begin closer to that day's start.
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: putBells
      tags: [Days]
      summary: Replace the bell times, and enable lessons
      description: >-
        While lessons are enabled, every teacher without non_teaching can see the names in any class, and their
        attendance codes on the lesson's day.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [week]
              properties: *bells
            example: {week: [[{number: 1, from: '07:15', until: '08:00'}], [], [], [], [], [], []]}
      responses:
        '204': {description: Stored.}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteBells
      tags: [Days]
      summary: Remove the bell times, and disable lessons
      description: The stored lessons are kept.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      responses:
        '204': {description: Removed.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/groups:
    get:
      operationId: getGroups
      tags: [People]
      summary: List groups, by id
      description: >-
        Each group includes the ids of its members and teachers. A short page may be followed by another page.
      x-access: {teacher: group, admin: all}
      parameters:
        - name: q
          in: query
          description: Only groups whose name contains this text, ignoring case, accents, apostrophes and spaces.
          schema: {type: string}
        - name: kind
          in: query
          description: Only groups of this kind.
          schema: {type: string, enum: [class, department]}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Group'}, description: Items of this page.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  total:
                    type: integer
                    description: Total number of items; omitted if a filter or the caller's permissions narrow the list.
                    examples: [1500]
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postGroups
      tags: [People]
      summary: Create a group
      description: A class cannot take the name of another class, in any spelling, such as 7A for VII A.
      x-access: {admin: allowed}
      x-problems: [group_full, not_a_teacher, partly_done, unknown_group, unknown_user]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, kind]
              properties:
                name: {type: string, description: Name of the group., examples: [X-1]}
                kind: {type: string, enum: [class, department], description: Kind of group.}
                members: {type: array, items: {type: integer}, description: Ids of the members., examples: [[7, 8]]}
                teachers:
                  type: array
                  items: {type: integer}
                  description: Ids of the teachers who are responsible for the group.
                  examples: [[2]]
                head_cares: &head_cares
                  type: boolean
                  description: >-
                    True if the heads of a department, such as a dormitory, care for its members. They then read the
                    members' days, notes and guardians, and create notes with the state requested. A class cannot have
                    it.
            example: {name: X-1, kind: class, members: [7], teachers: [2]}
      responses:
        '201':
          description: Created.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Group'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/groups/promote:
    post:
      operationId: postGroupsPromote
      tags: [People]
      summary: Promote a class
      description: >-
        Moves the members of a class to another class from a given day, which may be in the past. The member lists of
        earlier days are unchanged. Members who enter the old class on that day are not moved, so classes can be
        promoted in any order. To avoid promoting a pupil twice, the request skips members who have another promotion on
        a different day, up to 180 days before or after the given day. It also skips members who move to a higher grade
        in another way, such as by an import, up to 60 days before or after that day. Set again to true to move these
        members too. Members whose accounts are inactive on the given day do not enter the new class.
      x-access: {admin: allowed}
      x-problems: [group_full, no_members, unknown_group]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [from, 'on']
              properties:
                from: {type: integer, description: Id of the old class.}
                to: {type: integer, description: Id of the new class.}
                graduate:
                  type: boolean
                  description: True if the class leaves the school. Send it instead of the field to.
                'on': {type: string, description: First day in the new class.}
                except:
                  type: array
                  items: {type: integer}
                  description: Ids of up to 350 users who stay in the old class.
                again: {type: boolean, description: Also move the members who already move up on another day.}
            example: {from: 4, to: 14, 'on': '2027-07-12', except: [7]}
      responses:
        '200':
          description: The promotion.
          headers: {X-Hadir-Closed-Months: {$ref: '#/components/headers/X-Hadir-Closed-Months'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Promotion'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/groups/{id}/promotion':
    delete:
      operationId: deleteGroupsIdPromotion
      tags: [People]
      summary: Undo the last promotion of a class
      description: >-
        Returns the users to their old class, from the day of the promotion. Their later moves are kept. Users who left
        the school before that day do not return.
      x-access: {admin: allowed}
      x-problems: [group_full, no_promotion]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204':
          description: Undone.
          headers: {X-Hadir-Closed-Months: {$ref: '#/components/headers/X-Hadir-Closed-Months'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/groups/{id}/join':
    post:
      operationId: postGroupsIdJoin
      tags: [People]
      summary: Set a membership by date
      description: >-
        Sets the period in which users belong to the group. Days before since are unchanged. If until equals since, the
        users leave the group on that day. Members who join a class leave all other classes for that period, so
        their planned moves in it are cancelled.
      x-access: {admin: allowed}
      x-problems: [group_full, not_a_teacher, unknown_group, unknown_user]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [users, since]
              properties:
                users: {type: array, items: {type: integer}, description: Ids of up to 350 users.}
                as_teachers: {type: boolean, description: True if the users join as the group's teachers.}
                since: {type: string, description: First day in the group.}
                until:
                  type: string
                  description: >-
                    First day on which the users no longer belong to the group. By default, the membership has no end.
            example: {users: [7], since: '2026-11-16'}
      responses:
        '204':
          description: The membership is set.
          headers: {X-Hadir-Closed-Months: {$ref: '#/components/headers/X-Hadir-Closed-Months'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/groups/{id}':
    get:
      operationId: getGroupsId
      tags: [People]
      summary: Get a group
      x-access: {teacher: group, admin: all}
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - name: date
          in: query
          description: List the members and teachers on this day, such as 2026-11-23.
          schema: {type: string}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The group with its members and teachers.
          content:
            application/json: {schema: {$ref: '#/components/schemas/GroupState'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchGroupsId
      tags: [People]
      summary: Change a group
      description: >-
        Omitted fields are unchanged. The fields members and teachers replace the whole list. The fields that begin with
        add_ or remove_ change only the given users, and preserve concurrent changes.
      x-access: {admin: allowed}
      x-problems: [group_full, not_a_teacher, partly_done, unknown_group, unknown_user]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string, description: Name of the group., examples: [X-1]}
                kind: {type: string, enum: [class, department], description: Kind of group.}
                members: {type: array, items: {type: integer}, description: Ids of the members., examples: [[7, 8]]}
                add_members:
                  type: array
                  items: {type: integer}
                  description: Ids of members to add.
                  examples: [[7]]
                remove_members:
                  type: array
                  items: {type: integer}
                  description: Ids of members to remove.
                  examples: [[8]]
                teachers:
                  type: array
                  items: {type: integer}
                  description: Ids of the teachers who are responsible for the group.
                  examples: [[2]]
                add_teachers:
                  type: array
                  items: {type: integer}
                  description: Ids of teachers to add.
                  examples: [[2]]
                remove_teachers:
                  type: array
                  items: {type: integer}
                  description: Ids of teachers to remove.
                  examples: [[3]]
                head_cares: *head_cares
            example: {add_members: [7], remove_teachers: [2]}
      responses:
        '200':
          description: The group after the change.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Group'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteGroupsId
      tags: [People]
      summary: Delete a group
      description: >-
        The members' accounts and records are kept. A group that has ever had members is archived: the group and user
        routes treat it as deleted, but its attendance codes are kept. /recap, /days and /closings still accept its id
        for those days. Planned moves into the group are cancelled.
      x-access: {admin: allowed}
      x-problems: [group_not_empty, partly_done, unknown_group]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deleted.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/tokens:
    get:
      operationId: getTokens
      tags: [People]
      summary: List device and API tokens, by id
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of tokens, without their secrets.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Token'}, description: Items of this page.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postTokens
      tags: [People]
      summary: Create a device or API token
      description: >-
        A device uses this bearer token to check people in. The secret is returned only once, and a replayed response
        omits it. A wall display, a kiosk or a gate screen gets a pairing code instead, to be entered at /wall, /kiosk
        or /gate. An attendance machine gets neither, because its serial number identifies it. Adding a revoked machine
        makes it valid again. The scope api creates an API token, which acts as the caller and does not expire. An API
        token is revoked by a restore, when its owner stops being an active administrator, and when all of the owner's
        sessions end, for example after a password change. It gets 403 if it tries to open web pages, sign out, take an
        unencrypted backup, set the gateway, create an API token, or create or change an administrator.
      x-access: {admin: allowed}
      x-problems: [token_taken, unknown_group]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name]
              properties:
                name: {type: string, description: Name of the device., examples: [gate]}
                groups:
                  type: array
                  items: {type: integer}
                  description: Ids of the groups whose members the device may check in or show; everyone by default.
                  examples: [[4]]
                scope: {$ref: '#/components/schemas/TokenScope'}
                serial: {$ref: '#/components/schemas/Serial'}
                direction: {$ref: '#/components/schemas/MachineDirection'}
            example: {name: gate, groups: [4]}
      responses:
        '201':
          description: Created. The response contains the secret.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Token'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/tokens/{id}':
    delete:
      operationId: deleteTokensId
      tags: [People]
      summary: Revoke a device or API token
      x-access: {admin: allowed}
      x-problems: [unknown_token]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Revoked. Each node refuses the token as soon as it has applied the change.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/machines:
    get:
      operationId: getMachines
      tags: [People]
      summary: List attendance machines
      description: POST /tokens adds a machine, and DELETE /tokens/{id} removes it.
      x-access: {admin: allowed}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The machines. A revoked machine is listed as long as some of its uploaded lines await a decision.
          content:
            application/json:
              schema:
                type: object
                required: [items, unknown, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Machine'}, description: 'Machines, by id.'}
                  unknown:
                    type: array
                    items: {$ref: '#/components/schemas/Contact'}
                    description: Unregistered machines that a node has refused since it started, most recent first.
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/machines/{id}/bundle':
    post:
      operationId: postMachinesIdBundle
      tags: [People]
      summary: Accept or discard a machine's pending lines
      description: >-
        A line is one check-in from an attendance machine's log, and the bundle collects the lines that need an
        administrator's decision. Accepted lines become check-ins at their original times. Lines with an unassigned PIN,
        lines with an impossible time, and the caller's own lines stay in the bundle. Discarded lines stay discarded if
        the machine resends them. Only one such job runs for a machine at a time.
      x-access: {admin: allowed}
      x-problems: [not_now]
      parameters:
        - {name: id, in: path, required: true, description: Id of the token., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [decision]
              properties:
                decision: {type: string, enum: [accept, discard], description: What happens to the lines.}
                since: {type: string, description: Only lines from this day on., examples: ['2026-07-13']}
                received_since:
                  $ref: '#/components/schemas/Time'
                  description: Only lines that arrived at this time or later.
                received_until:
                  $ref: '#/components/schemas/Time'
                  description: Only lines that had arrived by this time; now by default.
                shift_minutes:
                  type: integer
                  description: >-
                    Time correction in minutes, negative for a fast clock. If it is set, only the lines with an
                    impossible time or from a slow clock are accepted, with this offset added. 0 accepts them
                    unchanged, once their time has passed.
                  examples: [-60]
                shift_all:
                  type: boolean
                  description: With shift_minutes, also correct and accept the lines whose time is plausible.
            example: {decision: accept, since: '2026-07-13'}
      responses:
        '202':
          description: The job was started.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/machines/{id}/address':
    put:
      operationId: putMachinesIdAddress
      tags: [People]
      summary: Confirm a machine's address
      description: >-
        Requests with the machine's serial number from any other address are refused, so the machine keeps its lines.
      x-access: {admin: allowed}
      x-problems: [too_many]
      parameters:
        - {name: id, in: path, required: true, description: Id of the token., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [address]
              properties:
                address:
                  type: string
                  description: IP address, or a network of /8 or smaller.
                  examples: [192.168.9.20]
            example: {address: 192.168.9.20}
      responses:
        '204': {description: Saved.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/machines/{id}/files':
    post:
      operationId: postMachinesIdFiles
      tags: [People]
      summary: Upload an attendance machine's log file
      description: >-
        Accepts a USB export such as 1_attlog.dat or AGL_001.TXT, of up to 8 MiB. Each line counts once, even if the
        machine has also uploaded it. Lines that cannot count yet wait for POST /machines/{id}/bundle; with
        shift_minutes, they are not stored. The job's result lists the unreadable lines.
      x-access: {admin: allowed}
      parameters:
        - {name: id, in: path, required: true, description: Id of the token., schema: {type: integer, minimum: 1}}
        - name: dry_run
          in: query
          description: Report what would be imported, without storing anything.
          schema: {type: boolean}
        - {name: since, in: query, description: First day that counts; seven days ago by default., schema: {type: string}}
        - {name: shift_minutes, in: query, description: Minutes to add for a wrong clock., schema: {type: integer}}
        - name: order
          in: query
          description: >-
            What comes first in a date such as 03-11-2026. Required if no date in the file has a day above 12.
          schema: {type: string, enum: [day, month]}
      requestBody:
        required: true
        content:
          text/csv: {schema: {type: string}, example: "17\t2026-11-23 06:58:14\t1\t0\t1\t0\n"}
          text/plain: {schema: {type: string}, example: "17\t2026-11-23 06:58:14\t1\t0\t1\t0\n"}
          application/octet-stream: {schema: {type: string}, example: "17\t2026-11-23 06:58:14\t1\t0\t1\t0\n"}
          application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: PK…}
      responses:
        '202':
          description: The job was started.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/machines/{id}/read-again':
    post:
      operationId: postMachinesIdReadAgain
      tags: [People]
      summary: Ask a machine to resend its full log
      description: The machine receives the request when it next contacts any node. Each line still counts only once.
      x-access: {admin: allowed}
      x-problems: [too_many]
      parameters:
        - {name: id, in: path, required: true, description: Id of the token., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204':
          description: Saved. The field memory of GET /machines shows whether the machine has received the request.
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/users:
    get:
      operationId: getUsers
      tags: [People]
      summary: List users, by id
      description: In a filtered list, a short or empty page may be followed by another page.
      x-access: {teacher: group, admin: all}
      parameters:
        - name: q
          in: query
          description: >-
            Only people whose name or email address contains this text, or who have it as an identifier. In names, case,
            accents, apostrophes and spaces are ignored.
          schema: {type: string}
        - name: identifier
          in: query
          description: 'Only the user with this identifier: its kind, a colon and its value, such as nis:12345.'
          schema: {type: string}
        - name: role
          in: query
          description: Only users with this role.
          schema: {type: string, enum: [student, teacher, admin]}
        - {name: active, in: query, description: Only active or only deactivated users., schema: {type: boolean}}
        - name: group
          in: query
          description: Only members and teachers of this group.
          schema: {type: integer, minimum: 1}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/User'}, description: Items of this page.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
                  total:
                    type: integer
                    description: Total number of items; omitted if a filter or the caller's permissions narrow the list.
                    examples: [1500]
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postUsers
      tags: [People]
      summary: Create a user
      description: Without a password the user cannot sign in.
      x-access: {admin: allowed}
      x-problems: [email_taken, identifier_taken]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, role]
              properties:
                name: {type: string, description: Name of the person., examples: [Ani]}
                email:
                  type: string
                  description: Email address for signing in; case-insensitive. Empty for none.
                  examples: [ani@sekolah.test]
                identifiers: {$ref: '#/components/schemas/Identifiers'}
                sex: {$ref: '#/components/schemas/Sex'}
                non_teaching: {$ref: '#/components/schemas/NonTeaching'}
                nickname: {$ref: '#/components/schemas/Nickname'}
                role:
                  type: string
                  enum: [student, teacher, admin]
                  description: Role, which determines the permissions.
                active:
                  type: boolean
                  description: False for a deactivated user, who cannot sign in or check in.
                  examples: [true]
                password:
                  type: string
                  description: Password of at least 8 characters. Common passwords are refused.
                  examples: [rahasia banget]
            example: {name: Ani, email: ani@sekolah.test, role: student, password: rahasia banget}
      responses:
        '201':
          description: Created.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/User'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/users/export:
    get:
      operationId: getUsersExport
      tags: [People]
      summary: Download the list of people
      description: >-
        The file has the columns of POST /imports, with today's classes and the guardians. It omits erased people,
        passwords, guardians' links and printed cards. Importing it changes only what was edited.
      x-access: {admin: allowed}
      parameters:
        - {name: q, in: query, description: Only people with this name or identifier., schema: {type: string}}
        - name: role
          in: query
          description: Only users with this role.
          schema: {type: string, enum: [student, teacher, admin]}
        - {name: active, in: query, description: Only active or only deactivated users., schema: {type: boolean}}
        - name: class
          in: query
          description: Only current and planned members and teachers of this class.
          schema: {type: integer, minimum: 1}
        - name: lacks
          in: query
          description: Only pupils without a class, without a guardian's number, or without a card.
          schema: {type: string, enum: [class, phone, card]}
        - name: format
          in: query
          description: Response format, for links that cannot set the Accept header.
          schema: {type: string, enum: [csv, xlsx], default: xlsx}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - {name: lang, in: query, description: Language of the file., schema: {type: string, enum: [id, en], default: id}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The people, by name. Deactivated people come last.
          headers:
            Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}
            X-Hadir-As-Of: {$ref: '#/components/headers/X-Hadir-As-Of'}
            X-Hadir-Stale: {$ref: '#/components/headers/X-Hadir-Stale'}
          content:
            text/csv: {schema: {type: string}, example: "Nama,NIS,NISN,Kelas,…\r\nAni,0042,0051234567,X-1,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}':
    get:
      operationId: getUsersId
      tags: [People]
      summary: Get a user
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The user and their groups.
          content:
            application/json: {schema: {$ref: '#/components/schemas/UserDetail'}}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      operationId: patchUsersId
      tags: [People]
      summary: Change a user
      description: >-
        Omitted fields and identifiers are unchanged. An empty string removes the email address or an identifier.
        Concurrent changes of different fields both take effect.
      x-access: {admin: allowed}
      x-problems: [email_taken, erased_user, identifier_taken, last_admin, not_a_teacher]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string, description: Name of the person., examples: [Ani]}
                email:
                  type: string
                  description: Email address for signing in; case-insensitive. Empty for none.
                  examples: [ani@sekolah.test]
                identifiers: {$ref: '#/components/schemas/Identifiers'}
                sex: {$ref: '#/components/schemas/Sex'}
                non_teaching: {$ref: '#/components/schemas/NonTeaching'}
                nickname: {$ref: '#/components/schemas/Nickname'}
                role:
                  type: string
                  enum: [student, teacher, admin]
                  description: Role, which determines the permissions.
                active:
                  type: boolean
                  description: False for a deactivated user, who cannot sign in or check in.
                  examples: [true]
            example: {role: teacher}
      responses:
        '200':
          description: The user after the change.
          content:
            application/json: {schema: {$ref: '#/components/schemas/User'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteUsersId
      tags: [People]
      summary: Deactivate a user
      description: >-
        Ends the user's sessions, and keeps the records. To reactivate the user, set active with PATCH /users/{id}.
      x-access: {admin: all}
      x-problems: [erased_user, last_admin, unknown_user]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deactivated.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/remove':
    post:
      operationId: postUsersIdRemove
      tags: [People]
      summary: Remove a user who was entered by mistake
      description: >-
        Deactivates the user, frees the identifiers, and ends all memberships outside closed months. Lists omit the
        user, and the facts and records about the user. The records stay available with user_id. Callers cannot remove
        themselves.
      x-access: {admin: all}
      x-problems: [erased_user, last_admin, own_case, unknown_user]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: Removed.
          content:
            application/json:
              schema:
                type: object
                required: [seq]
                properties:
                  seq: {type: integer, description: 'Event of the removal, by which it can be undone.', examples: [42]}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/erase':
    post:
      operationId: postUsersIdErase
      tags: [People]
      summary: Erase a deactivated user
      description: >-
        Permanently deletes the user's names, sex, identifiers, password, coordinates and review notes, including from
        earlier events and SQL exports. Records and memberships are kept, and the id replaces the name.
      x-access: {admin: all}
      x-problems: [active_user, erased_user, unknown_user]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Erased. Each node then purges its files in the background.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/guardian-link':
    get:
      operationId: getUsersIdGuardianLink
      tags: [People]
      summary: Get the link of a pupil's guardians
      description: >-
        Guardians open their child's pages through this secret link. It stays the same until it is replaced. Returns 404
        for an active pupil without a link. The first read of each day emits an audit event with the action links.shown,
        and needs a quorum.
      x-access: {teacher: group, admin: all}
      parameters:
        - {name: id, in: path, required: true, description: Id of the pupil., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The link.
          content:
            application/json: {schema: {$ref: '#/components/schemas/GuardianLink'}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postUsersIdGuardianLink
      tags: [People]
      summary: Create or replace the link of a pupil's guardians
      description: The previous link stops working immediately, even on devices that have already opened it.
      x-access: {teacher: group, admin: all}
      parameters:
        - {name: id, in: path, required: true, description: Id of the pupil., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: The new link.
          content:
            application/json: {schema: {$ref: '#/components/schemas/GuardianLink'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/guardian-link/lock':
    delete:
      operationId: deleteUsersIdGuardianLinkLock
      tags: [People]
      summary: Unlock the link of a pupil's guardians
      description: >-
        Resets the count of failed attempts to enter a guardian's phone digits, so new devices get five attempts again.
        The link then admits new devices for at least seven days.
      x-access: {teacher: group, admin: all}
      x-problems: [unknown_fact]
      parameters:
        - {name: id, in: path, required: true, description: Id of the pupil., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Unlocked.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/groups/{id}/guardian-links/replace':
    post:
      operationId: postGroupsIdGuardianLinksReplace
      tags: [People]
      summary: Replace the guardians' links of a group
      description: >-
        Atomically replaces the existing links of all active members, and signs out the devices that used them. If the
        caller is an administrator, this includes future members.
      x-access: {teacher: group, admin: all}
      x-problems: [unknown_group]
      parameters:
        - {name: id, in: path, required: true, description: Id of the group., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: Replaced.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Replaced'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/groups/{id}/printed-cards/replace':
    post:
      operationId: postGroupsIdPrintedCardsReplace
      tags: [People]
      summary: Replace the printed cards of a group
      description: >-
        Atomically replaces the existing printed cards of all active members, including future members. The new codes
        are shown only on the page /admin/cards/{id}/print.
      x-access: {admin: allowed}
      x-problems: [unknown_group]
      parameters:
        - {name: id, in: path, required: true, description: Id of the group., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: Replaced.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Replaced'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/identifiers/{kind}':
    put:
      operationId: putUsersIdIdentifiersKind
      tags: [People]
      summary: Set an identifier
      description: Replaces the user's identifier of this kind.
      x-access: {admin: allowed}
      x-problems: [email_taken, erased_user, identifier_taken]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - name: kind
          in: path
          required: true
          description: Kind of identifier.
          schema: {$ref: '#/components/schemas/IdentifierKind'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [value]
              properties:
                value: {$ref: '#/components/schemas/IdentifierValue'}
            example: {value: '12345'}
      responses:
        '200':
          description: The user after the change.
          content:
            application/json: {schema: {$ref: '#/components/schemas/User'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteUsersIdIdentifiersKind
      tags: [People]
      summary: Remove an identifier
      x-access: {admin: allowed}
      x-problems: [erased_user, last_admin]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - name: kind
          in: path
          required: true
          description: Kind of identifier.
          schema: {$ref: '#/components/schemas/IdentifierKind'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The user has no identifier of this kind.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/password':
    post:
      operationId: postUsersIdPassword
      tags: [People]
      summary: Set a password
      description: >-
        Ends all sessions of the user. For the caller's own account the current password is required, and a new
        session starts.
      x-access: {student: own, teacher: own, admin: all}
      x-problems: [erased_user, unknown_user, wrong_password]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [password]
              properties:
                password:
                  type: string
                  description: Password of at least 8 characters. Common passwords are refused.
                  examples: [rahasia banget]
                current_password:
                  type: string
                  description: Current password; required for the caller's own account.
                  examples: [rahasia]
            example: {current_password: rahasia, password: rahasia banget}
      responses:
        '200':
          description: The caller's own password was set. Returns the new session.
          headers: {Set-Cookie: {$ref: '#/components/headers/Set-Cookie'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
              example:
                token: hs1.AAAA
                expires_at: '2026-12-23T06:58:14.011Z'
                user:
                  id: 7
                  name: Ani
                  email: ani@sekolah.test
                  role: student
                  active: true
                  created_at: '2026-07-13T01:00:00.000Z'
                  updated_at: '2026-07-13T01:00:00.000Z'
        '204': {description: The password was set., headers: {Set-Cookie: {$ref: '#/components/headers/Set-Cookie'}}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/sessions':
    get:
      operationId: getUsersIdSessions
      tags: [People]
      summary: List the sessions of a user
      description: >-
        Returns the caller's session, followed by the newest 50 sessions. A session is listed shortly after its sign-in.
        It is missing from the list if its node stops before reaching a quorum, or if the user has signed in more than
        20 times in quick succession.
      x-access: {student: own, teacher: own, admin: all}
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The sessions, as a single page.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/ListedSession'}, description: The sessions.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteUsersIdSessions
      tags: [People]
      summary: End all sessions of a user
      x-access: {student: own, teacher: own, admin: all}
      x-problems: [erased_user, unknown_user]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: All sessions of the user ended.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/sessions/{session}':
    delete:
      operationId: deleteUsersIdSessionsSession
      tags: [People]
      summary: End one session of a user
      x-access: {student: own, teacher: own, admin: all}
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {name: session, in: path, required: true, description: Id of the session., schema: {type: string}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The session ended., headers: {Set-Cookie: {$ref: '#/components/headers/Set-Cookie'}}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/imports:
    post:
      operationId: postImports
      tags: [Jobs]
      summary: Start an import of users
      description: >-
        Accepts a CSV or XLSX file of up to 8 MiB and 50,000 people, such as an export from the national school
        databases Dapodik and EMIS. The column name is required. Users are matched by dapodik, nisn, nis, nip, login (or
        nuptk) and email, in this order, and then by name within the class or the staff. A new pupil needs an identifier
        or a class. The optional columns are role, class, groups (separated by |), sex, card, machine_pin, password, and
        Jenis PTK, which sets non_teaching for new users. An invalid role, class or password refuses the line, and any
        other invalid optional cell causes a warning. The column class replaces the user's class, while groups only adds
        memberships. Missing groups are created. Passwords are set only for users who have none. The response reports
        errors that affect the whole file, and the job's result reports errors in individual lines. Importing the same
        file again changes nothing.
      x-access: {admin: allowed}
      parameters:
        - name: dry_run
          in: query
          description: Report what would change, without changing it.
          schema: {type: boolean}
        - name: 'on'
          in: query
          description: >-
            First day in the new groups; today by default. If it is given, it also becomes the first day of a pupil who
            has only been in the class of her line, and has no attendance before that day. A first day in the past
            stays, with the warning kept_first_day, unless confirm contains first_days.
          schema: {type: string}
        - name: matches
          in: query
          description: >-
            JSON object with answers by the id of a question, such as {"3fa1c09b77e2":"57","*":"new"}. The id * applies
            to every other question. An answer is new, the id of one of the question's people, or same. same leaves a
            question open if it has several people, or if its person is an administrator or occurs in another question.
          schema: {type: string}
        - name: confirm
          in: query
          description: Any of the needs moves_down and staff_class, and first_days (see on), separated by commas.
          schema: {type: string}
        - name: replace_phones
          in: query
          description: Replace the stored phone numbers of guardians, which otherwise stay with the warning kept_phone.
          schema: {type: boolean}
        - name: deactivate_missing
          in: query
          description: >-
            Declares the file complete. Pupils and teachers who are not in it are deactivated, provided that it lists
            others with their role and that every sheet and line is accepted. Deactivated pupils in the file are
            reactivated. An empty class cell then means no class.
          schema: {type: boolean}
        - name: generate_passwords
          in: query
          description: Generate a password for each user without one. /admin/imports/{job}/slips prints them.
          schema: {type: boolean}
        - name: replace_passwords
          in: query
          description: >-
            Also replace existing passwords with the passwords in the file or, with generate_passwords, with generated
            passwords. An administrator's password is never replaced by a generated one.
          schema: {type: boolean}
        - name: columns
          in: query
          description: >-
            JSON object that maps column titles to fields, such as {"No. Absen":"nis","Email":"ignore"}. The schema
            ImportColumn describes the titles and fields. Other columns are recognised by their titles as usual.
          schema: {type: string}
        - name: sheets
          in: query
          description: >-
            JSON object with choices by the name of a sheet, such as {"Old":{"read":false},"B":{"class":"7B"}}. The name
            * applies to every sheet, and to a CSV file. read leaves a sheet out, or reads a sheet that lacks the
            identifiers of the others. class is the class of all its pupils; an empty class discards the class of its
            heading. no_header states that its first line is a person; its columns then have the titles #1, #2 and so
            on.
          schema: {type: string}
        - name: role
          in: query
          description: Default role for new users.
          schema: {type: string, enum: [student, teacher]}
        - name: ignore_headings
          in: query
          description: Do not infer a class, role or status from sheet names or from the lines above a header.
          schema: {type: boolean}
        - name: phone_owner
          in: query
          description: >-
            Whose phone number a column with a generic title, such as HP or Telepon, contains. Without this parameter,
            or with pupil, such a column is not imported.
          schema: {type: string, enum: [parent, father, mother, guardian, pupil]}
      requestBody:
        required: true
        content:
          text/csv: {schema: {type: string}, example: "name,nis,class\nAni,12345,X-1\n"}
          application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: PK…}
      responses:
        '202':
          description: The job was started.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/jobs:
    get:
      operationId: getJobs
      tags: [Jobs]
      summary: List jobs
      description: >-
        Returns the background jobs of all nodes, such as reports and imports, newest first. Failed
        jobs are also listed by GET /queue, where they can be retried or dismissed.
      x-access: {admin: allowed}
      responses:
        '200':
          description: The jobs.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Jobs'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/jobs/{job}':
    get:
      operationId: getJobsJob
      tags: [Jobs]
      summary: Get a job
      description: The stream reports the progress as well, in frames of the topic progress.
      x-access: {admin: allowed}
      x-problems: [job_unavailable]
      parameters: [{name: job, in: path, required: true, description: Id of the job., schema: {type: string}}]
      responses:
        '200':
          description: The job.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/jobs/{job}/result':
    get:
      operationId: getJobsJobResult
      tags: [Jobs]
      summary: Get the result of a job
      description: The file of a report, the outcome of each line of an import, or the act of an undo.
      x-access: {admin: allowed}
      x-problems: [job_unavailable, not_done]
      parameters: [{name: job, in: path, required: true, description: Id of the job., schema: {type: string}}]
      responses:
        '200':
          description: >-
            The outcome of each imported line, the number of a machine's lines that still await a decision, an undone
            act, or a report file.
          headers:
            Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}
            X-Hadir-Seq: {$ref: '#/components/headers/X-Hadir-Seq'}
          content:
            application/json:
              schema:
                anyOf:
                  - {$ref: '#/components/schemas/Import'}
                  - {$ref: '#/components/schemas/BundleResult'}
                  - {$ref: '#/components/schemas/MachineFile'}
                  - {$ref: '#/components/schemas/Undo'}
            text/csv: {schema: {type: string}, example: "id,user_id,name,…\r\n10482,7,Ani,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/reports:
    post:
      operationId: postReports
      tags: [Jobs]
      summary: Start a report of attendance records
      description: >-
        Generates the CSV of GET /attendances in the background, from one consistent snapshot, and keeps it for 24
        hours. With Redis, any node can run the job. Without Redis, the node that received the request runs it, and
        loses the result when it stops. The report is limited to 500,000 lines.
      x-access: {admin: allowed}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                date:
                  type: string
                  description: A single day. Either date or from is required.
                  examples: ['2026-11-23']
                from: {type: string, description: First day., examples: ['2026-11-01']}
                to: {type: string, description: Last day; open-ended by default., examples: ['2026-11-23']}
                user_id: {type: integer, description: Only records of this user., examples: [7]}
                type: {type: string, enum: [in, out], description: Direction; both by default.}
                min_index:
                  type: integer
                  description: X-Hadir-Index of a response that the report must reflect.
                  examples: [20931]
            example: {date: '2026-11-23'}
      responses:
        '202':
          description: The job was started.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/reports/recap:
    post:
      operationId: postReportsRecap
      tags: [Jobs]
      summary: Start a recap (attendance summary) as a job
      description: >-
        Generates the file of GET /recap in the background, without that operation's size limit. The format is xlsx
        unless csv is selected.
      x-access: {admin: allowed}
      parameters: *recap
      responses:
        '202':
          description: The job was started.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/webhooks:
    get:
      operationId: getWebhooks
      tags: [Jobs]
      summary: Get the state of the webhooks
      description: >-
        Returns the leader's state, because the leader delivers the events. After any failure, a webhook retries
        the same event, and later events wait.
      x-access: {admin: allowed}
      responses:
        '200':
          description: The webhooks.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Webhooks'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/webhooks/skip:
    post:
      operationId: postWebhookSkip
      tags: [Jobs]
      summary: Skip the event that a webhook is retrying
      description: The webhook never receives that event, and continues with the next. The audit trail records the skip.
      x-access: {admin: allowed}
      x-problems: [not_found, not_now]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, seq]
              properties:
                name: {type: string, description: Name of the webhook., examples: [gate]}
                seq: {type: integer, description: The failed_seq of the webhook., examples: [10483]}
            example: {name: gate, seq: 10483}
      responses:
        '200':
          description: The webhooks.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Webhooks'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/presence:
    get:
      operationId: getPresence
      tags: [Stream]
      summary: List connected users, by id
      description: >-
        Returns the users who have a stream connection to any node. Nodes exchange their lists every two seconds.
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of results.
          content:
            application/json:
              schema:
                type: object
                required: [items, next_cursor, index, as_of, stale]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Present'}
                    description: Items of this page.
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/stream:
    get:
      operationId: getStream
      tags: [Stream]
      summary: Subscribe to decisions
      description: |-
        Opens a WebSocket with JSON text frames. The first frame is
        {"t":"hello","node":"n2","epoch":"c7f2a1e09b3d5c48-1","seq":10481,"resume":"ok"}. The events after that seq
        follow as {"t":"event","seq":10482,…}, in the format of GET /logs. Administrators receive all events. Other
        users receive the events about the check-ins, notes, corrections and observations of people whom they may see.
        The frame {"t":"mark","seq":10490} means that all visible events up to that seq have been sent.

        To resume after a disconnection, connect to any node with the epoch and the last seq. If the node cannot resume
        from that position, the field resume is reset, and reason is epoch, pruned or future. In that case, reload your
        data and continue from the new seq. The frame {"t":"scope","seq":n} means that the caller's permissions have
        changed for events after n: reload your data.

        Frames of other topics contain the topic's name in t, and the payload in data. The topic pending reports each of
        the caller's check-ins that this node has queued, set_aside or decided. The topic queue sends the numbers of GET
        /queue and GET /export when they change. The topic facts sends {"index":n} when a fact changes, other than a
        guardian, a guardian's link or a notice: reload with n as min_index. Its field after is the index of the
        previous frame. If groups is present, only those groups were affected since that frame.

        A client may send {"t":"status"}. The node responds with a status frame, whose data contains has_leader and
        stale. Teachers and administrators also get queued.

        A client may send {"t":"ping"}, to which the node responds with a mark. Clients are limited to 20 messages in 10
        s, each of up to 8 KiB. The close codes are 4001 (the node is shutting down), 4003 (the caller's access has
        ended), 4008 (the client reads too slowly) and 4010 (the node has not reached the position). Reconnect after any
        of these except 4003. Connections from web pages of other origins are refused.
      security: [{bearer: []}, {cookie: []}, {ticket: []}]
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      x-problems: [invalid_handshake, upgrade_required]
      parameters:
        - name: topics
          in: query
          description: >-
            Comma-separated topics: attendance, totals, pending and progress (all users); cluster, presence and facts
            (teachers and administrators); queue (administrators).
          schema: {type: string, default: attendance}
        - name: epoch
          in: query
          description: >-
            Epoch of the position to resume from. The four-digit short form, such as c7f2-1, is also accepted, and the
            hello frame then uses that form.
          schema: {type: string}
        - name: after
          in: query
          description: Sequence number to resume after. By default, the stream begins after the newest event.
          schema: {type: integer, minimum: 0}
        - name: ticket
          in: query
          description: Ticket from POST /stream-ticket, instead of a bearer token or a cookie.
          schema: {type: string}
      responses:
        '101': {description: Frames follow.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/stream-ticket:
    post:
      operationId: postStreamTicket
      tags: [Stream]
      summary: Create a ticket for the stream
      description: >-
        A ticket authenticates a client that cannot send its bearer token with a WebSocket, such as a browser. It is
        valid for one connection within 30 seconds, to any node that can reach the issuing node.
      x-access: {student: allowed, teacher: allowed, admin: allowed}
      responses:
        '200':
          description: The ticket.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Ticket'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/backup:
    get:
      operationId: getBackup
      tags: [Cluster]
      summary: Create a backup
      description: >-
        Returns a consistent copy of the replicated data, taken from this node while it runs. The backup is encrypted
        with the cluster key. The command hadir backup verifies it, and hadir restore restores it. If the cluster has no
        leader, the backup may lack the latest changes that other nodes have committed. A node whose data is damaged
        returns 503 storage_unavailable.
      x-access: {admin: allowed}
      x-problems: [busy]
      parameters:
        - name: unencrypted
          in: query
          description: Skip the encryption. The backup then reveals password hashes and the secret that signs sessions.
          schema: {type: boolean}
      responses:
        '200':
          description: The backup, which ends with its SHA-256.
          headers: {Content-Disposition: {$ref: '#/components/headers/Content-Disposition'}}
          content:
            application/octet-stream: {schema: {type: string}, example: HADIRBK2}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/cluster:
    get:
      operationId: getCluster
      tags: [Cluster]
      summary: Get the state of the cluster
      description: Works without a leader.
      x-access: {teacher: allowed, admin: allowed}
      responses:
        '200':
          description: The cluster as this node sees it.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Cluster'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/cluster/health:
    get:
      operationId: getClusterHealth
      tags: [Cluster]
      summary: Get the public state of the cluster
      description: Works without a leader.
      security: []
      responses:
        '200':
          description: The cluster as this node sees it.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ClusterHealth'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/cluster/remove:
    post:
      operationId: postClusterRemove
      tags: [Cluster]
      summary: Remove a node from the cluster
      description: >-
        A leader transfers leadership before it is removed. The removed node stops and does not rejoin by itself; its
        data stays on its disk. The request is refused if too few reachable voters would remain.
      x-access: {admin: allowed}
      x-problems: [quorum_at_risk]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [id]
              properties:
                id: {type: string, description: Name or server id of the node., examples: [n3]}
            example: {id: n3}
      responses:
        '200':
          description: The node was removed.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Removed'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/cluster/transfer:
    post:
      operationId: postClusterTransfer
      tags: [Cluster]
      summary: Transfer leadership
      x-access: {admin: allowed}
      x-problems: [not_leader, transfer_failed]
      responses:
        '200':
          description: The new leader.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Leadership'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/cluster/verify:
    post:
      operationId: postClusterVerify
      tags: [Cluster]
      summary: Compare the state of all nodes
      description: Every node reads its whole state, so do not run this every minute.
      x-access: {admin: allowed}
      responses:
        '200':
          description: The hashes of every node at the same event.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Comparison'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/export:
    get:
      operationId: getExport
      tags: [Cluster]
      summary: Get the state of the SQL export
      description: >-
        Returns each target database as this node sees it. The leader writes to MySQL targets; each node writes its own
        SQLite file. The state unknown marks a target that is not configured on this node and for which events are still
        kept.
      x-access: {admin: allowed}
      responses:
        '200':
          description: The targets.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ExportList'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/export/reset:
    post:
      operationId: postExportReset
      tags: [Cluster]
      summary: Reset a stopped export target
      description: >-
        Use this for a target that is ahead of the cluster, belongs to another epoch, or needs events that were pruned.
        By default, the export keeps the rows and continues if the newest exported event belongs to this cluster, or if
        the missing events were pruned. Otherwise it empties the target, but only if the cluster still has all events,
        and the target belongs to this cluster or to the cluster whose backup it restored. The field how overrides this.
        The exporting node acts within seconds. For SQLite, the request applies to the receiving node's own file.
      x-access: {admin: allowed}
      x-problems: [in_order, needs_empty, target_configured, target_unavailable]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [target]
              properties:
                target:
                  type: string
                  description: 'Name of the target: a database URL without user, password and options, or webhook:NAME.'
                  examples: [mysql://db.example:3306/hadir]
                how:
                  type: string
                  enum: [empty, retire]
                  description: >-
                    By default, the export continues, or empties the target if that loses no data. With empty, it always
                    empties the target, and exports all retained events again. With retire, the cluster forgets a target
                    that is not configured on any node.
            example: {target: mysql://db.example:3306/hadir}
      responses:
        '200':
          description: The decision.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ExportDecision'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/export/retry:
    post:
      operationId: postExportRetry
      tags: [Cluster]
      summary: Retry refused events
      description: >-
        Retries the given events, or all events that the database has refused. The exporting node does so within
        seconds. For SQLite, the request applies to the file of every node.
      x-access: {admin: allowed}
      x-problems: [target_unavailable]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [target]
              properties:
                target:
                  type: string
                  description: 'Name of the target: its URL without user, password and options.'
                  examples: [mysql://db.example:3306/hadir]
                seqs:
                  type: array
                  items: {type: integer}
                  description: Sequence numbers of the events; all by default.
                  examples: [[10482]]
            example: {target: mysql://db.example:3306/hadir, seqs: [10482]}
      responses:
        '200':
          description: Number of events to be retried.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ExportRetry'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/export/verify:
    post:
      operationId: postExportVerify
      tags: [Cluster]
      summary: Compare an export target with the events
      description: >-
        Returns counts and checksums for each UTC day, and the first hundred rows that differ. It reads all data, which
        takes minutes for millions of rows.
      x-access: {admin: allowed}
      x-problems: [busy, target_unavailable]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [target]
              properties:
                target:
                  type: string
                  description: 'Name of the target: its URL without user, password and options.'
                  examples: [mysql://db.example:3306/hadir]
            example: {target: mysql://db.example:3306/hadir}
      responses:
        '200':
          description: The comparison, with or without differences.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ExportReport'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/queue:
    get:
      operationId: getQueue
      tags: [Cluster]
      summary: Get the queues
      description: >-
        Reports the queued check-ins of all nodes, starting with the responding node, and their copies in Redis. An
        unreachable node is listed with its error. The field failed lists the entries that an administrator must retry
        or dismiss.
      x-access: {admin: allowed}
      responses:
        '200':
          description: The queues of all nodes.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Queue'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/queue/dismiss:
    post:
      operationId: postQueueDismiss
      tags: [Cluster]
      summary: Dismiss failed queue entries
      description: >-
        Select the entries with ids (up to 1,000), reason or all. The note is recorded in the audit trail. Repeating the
        request runs it again.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [note]
              properties:
                ids: {type: array, items: {type: string}, description: Ids from GET /queue., examples: [[n1/17]]}
                reason: {type: string, description: Selects the entries that failed for this reason.}
                all: {type: boolean, description: Selects all failed entries.}
                note: {type: string, description: 'Reason, for the audit trail.'}
            example: {ids: [n1/17], note: sent by a test}
      responses:
        '200':
          description: The number of entries acted on, and the nodes that could not be reached.
          content:
            application/json: {schema: {$ref: '#/components/schemas/QueueAct'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/queue/import:
    post:
      operationId: postQueueImport
      tags: [Cluster]
      summary: Import check-ins from the disk of a dead node
      description: >-
        Accepts up to 200 lines from hadir outbox export. This node queues the check-ins, and they are decided with
        their original times. Check-ins that are already known are skipped.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [entries]
              properties:
                entries:
                  type: array
                  items: {type: string}
                  description: Lines of hadir outbox export.
                  examples: [[AQF…]]
            example: {entries: [AQF…]}
      responses:
        '200':
          description: The outcome of each entry.
          content:
            application/json: {schema: {$ref: '#/components/schemas/QueueImport'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/queue/retry:
    post:
      operationId: postQueueRetry
      tags: [Cluster]
      summary: Retry failed queue entries
      description: >-
        Select the entries with ids (up to 1,000), reason or all. Each entry keeps its position in the queue and its
        idempotency key. Repeating the request runs it again.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                ids: {type: array, items: {type: string}, description: Ids from GET /queue., examples: [[n1/17]]}
                reason: {type: string, description: Selects the entries that failed for this reason.}
                all: {type: boolean, description: Selects all failed entries.}
                note: {type: string, description: 'Reason, for the audit trail.'}
            example: {ids: [n1/17]}
      responses:
        '200':
          description: The number of entries acted on, and the nodes that could not be reached.
          content:
            application/json: {schema: {$ref: '#/components/schemas/QueueAct'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/restore:
    post:
      operationId: postRestore
      tags: [Cluster]
      summary: Restore a backup into an empty cluster
      description: >-
        The cluster must be new, and all its nodes must be reachable. The backup may have any size, and is verified
        before anything changes. If it is encrypted, the nodes must have the cluster key with which it was encrypted.
        After the restore, the cluster has a new epoch, which is the id of its event history, so clients cannot resume
        the event stream from an earlier position. All users are signed out, and the passwords in the backup apply.
        The cluster is a copy, which sends nothing, until POST /restore/confirm.
      x-access: {admin: allowed}
      x-problems: [busy, incomplete_cluster, invalid_backup, no_space, not_empty]
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string}, example: HADIRBK2}
      responses:
        '200':
          description: >-
            The restored backup. The nodes listed in the field waiting receive it later, and cannot vote until then.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Restored'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/restore/confirm:
    post:
      operationId: postRestoreConfirm
      tags: [Cluster]
      summary: Make a restored copy the real school
      description: >-
        Starts the messages, webhooks, exports, remote access, certificates and nightly backups of a restored cluster.
        Switch the old servers off first, because this cannot be undone. Any other cluster stays unchanged.
      x-access: {admin: allowed}
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204':
          description: The cluster is the real school.
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/healthz:
    get:
      operationId: getHealthz
      tags: [Health]
      summary: Check that the process serves requests
      security: []
      responses:
        '200':
          description: The process serves requests.
          content:
            text/plain: {schema: {type: string}, example: "ok\n"}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/metrics:
    get:
      operationId: getMetrics
      tags: [Health]
      summary: Get metrics for Prometheus
      description: >-
        Clients in the --metrics-allow networks (loopback by default) need no token if they connect directly. A request
        with a proxy header, such as X-Forwarded-For, always needs a token.
      x-access: {admin: allowed}
      responses:
        '200':
          description: Metrics in the text format of Prometheus.
          content:
            text/plain: {schema: {type: string}, example: "hadir_leader_known 1\n"}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/readyz:
    get:
      operationId: getReadyz
      tags: [Health]
      summary: Check that the node accepts check-ins
      description: >-
        A node without a quorum is ready, because it queues check-ins. If the node cannot communicate with another node,
        the response names the cause. The node is then not ready if the other nodes can decide without it. For load
        balancers, see docs/operate/load-balancer.md.
      security: []
      parameters:
        - name: decide
          in: query
          description: If present, with any value, also check for a quorum, and that neither this node nor the leader is stalled.
          schema: {type: string}
      responses:
        '200':
          description: Ready. One line per check.
          content:
            text/plain: {schema: {type: string}, example: "[+]member of a cluster\n[+]raft leader known\n"}
        '503':
          description: Not ready. Failed checks start with [-].
          content:
            text/plain: {schema: {type: string}, example: "[+]member of a cluster\n[-]raft leader known\n"}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/demo/accounts:
    get:
      operationId: getDemoAccounts
      tags: [Demo]
      summary: List the sample accounts
      security: []
      responses:
        '200':
          description: The accounts with their passwords, which the sign-in page shows as well.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Accounts'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/demo/failing-job:
    post:
      operationId: postDemoFailingJob
      tags: [Demo]
      summary: Start a job that fails once
      description: Starts a report of today's records. Its first attempt fails, and POST /queue/retry completes it.
      x-access: {admin: allowed}
      responses:
        '202':
          description: The job was started.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/Job'}}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/demo/{node}/{act}':
    post:
      operationId: postDemoNodeAct
      tags: [Demo]
      summary: Act on a process of the demo
      x-access: {admin: allowed}
      x-problems: [demo_failed, not_now]
      parameters:
        - {name: node, in: path, required: true, description: Name of the node., schema: {type: string}}
        - name: act
          in: path
          required: true
          description: Action.
          schema: {type: string, enum: [kill, freeze, thaw, start, stop]}
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {$ref: '#/components/schemas/DemoAct'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/openapi.json:
    get:
      operationId: getOpenapiJson
      tags: [Contract]
      summary: Get this OpenAPI document
      security: []
      responses:
        '200':
          description: An OpenAPI 3.1 document.
          content:
            application/json: {schema: {type: object, additionalProperties: {}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    bearer:
      type: http
      description: Session token from POST /api/v1/session, API token, or device token.
      scheme: bearer
    cookie: {type: apiKey, description: Cookie of the web pages., in: cookie, name: hadir_session}
    ticket:
      type: apiKey
      description: Ticket from POST /api/v1/stream-ticket, for the stream only.
      in: query
      name: ticket
  parameters:
    Limit:
      name: limit
      in: query
      description: Maximum number of items.
      schema: {type: integer, minimum: 1, maximum: 200, default: 50}
    Cursor: {name: cursor, in: query, description: next_cursor of the previous page., schema: {type: string}}
    Date: {name: date, in: query, description: Only this day., schema: {type: string, format: date}}
    From: {name: from, in: query, description: First day., schema: {type: string, format: date}}
    To: {name: to, in: query, description: Last day., schema: {type: string, format: date}}
    UserID: {name: user_id, in: query, description: Only this person., schema: {type: integer, minimum: 1}}
    FactID: {name: id, in: path, required: true, description: Id of the resource., schema: {type: integer, minimum: 1}}
    OneSave:
      name: one_save
      in: query
      description: >-
        With true, the act of a roll call's event is only the save that stored the event, instead of all saves. Other
        acts are unaffected. The response is 404 if a time correction has changed the roll call since that save.
      schema: {type: boolean, default: false}
    ActSeq:
      name: seq
      in: path
      required: true
      description: Sequence number of any event of the act, such as the seq of a fact or the id of a record.
      schema: {type: integer, minimum: 1}
    Spreadsheet:
      name: spreadsheet
      in: query
      description: >-
        Formats CSV for a spreadsheet in an Indonesian locale: a byte order mark, semicolons, decimal commas, and
        ="0042" for text that looks like a value.
      schema: {type: boolean, default: false}
    MinIndex:
      name: min_index
      in: query
      description: >-
        X-Hadir-Index of an earlier response. The read reflects at least that index, so you can read your own writes on
        another node.
      schema: {type: integer, minimum: 0}
    MaxStale:
      name: max_stale_ms
      in: query
      description: Maximum age of the data in milliseconds.
      schema: {type: integer, minimum: 1, maximum: 86400000}
    Consistency:
      name: consistency
      in: query
      description: With strong, the node confirms with the leader that the response includes every earlier decision.
      schema: {type: string, enum: [local, strong], default: local}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        UUID or ULID chosen by the client, which makes retries safe. Without it, the server generates a key, and a retry
        counts as a new request.
      schema: {type: string}
  headers:
    Content-Disposition: {description: Name of the file., schema: {type: string}}
    Location: {description: URL of the created resource., schema: {type: string}}
    Set-Cookie: {description: Session cookie for browsers., schema: {type: string}}
    X-Hadir-As-Of:
      description: Time up to which the response is known to be complete, as in the field as_of.
      schema: {type: string}
    X-Hadir-Closed-Months:
      description: >-
        Closed months whose reports the request has changed, such as "2027-01, 2027-02"; omitted if there are none.
      schema: {type: string}
    X-Hadir-Seq: {description: Newest event that the report reflects., schema: {type: string}}
    X-Hadir-Stale: {description: 'Whether the data may be out of date, as in the field stale.', schema: {type: string}}
  responses:
    Problem:
      description: The request failed.
      x-problems:
        [invalid_body, invalid_query, invalid_key, unauthenticated, forbidden, cross_origin, not_found,
        method_not_allowed, body_timeout, too_large, unsupported_type, rate_limited, internal, behind, no_leader,
        unknown_outcome, overloaded, not_ready, closing, upgrading, storage_unavailable, key_reused, school_only]
      content:
        'application/problem+json': {schema: {$ref: '#/components/schemas/Problem'}}
  schemas:
    Time:
      type: string
      format: date-time
      pattern: '^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$'
      description: RFC 3339 in UTC with milliseconds.
    EventType:
      type: string
      enum:
        [attendance.accepted, attendance.duplicate, attendance.review, attendance.rejected, review.accepted,
        review.duplicate, review.rejected, claim.accepted, claim.rejected, user.created, user.updated,
        user.deactivated, user.password_set, user.sessions_ended, group.created, group.updated, group.deleted,
        params.set, clock.set, secret.rotated, token.created, token.updated, token.revoked, audit.noted,
        command.refused, group.membership_set, group.promoted, group.promotion_undone, user.signed_out, user.erased,
        fact.created, fact.updated, fact.deleted, locations.erased, attendance.withdrawn, act.undone]
      description: Type of event.
    Index: {type: integer, description: Raft index that the response reflects., examples: [20931]}
    AsOf:
      type: [string, 'null']
      format: date-time
      description: Time up to which the response is known to be complete; null when unknown.
    Stale:
      type: boolean
      description: >-
        True if the leader has not confirmed this node's state for more than 2 s, or if the data lacks a write that this
        node has acknowledged.
    Incomplete:
      type: array
      description: >-
        Reasons why check-ins may be missing from this response; empty if it is complete. no_leader: this node knows no
        leader. behind: this node's state is stale. node_away: a node does not respond. queued: check-ins wait on a node
        or in Redis. set_aside: check-ins wait for an administrator. disk_full: a node refuses check-ins for lack of
        space. wrong_time: the time is unknown, or a pending time correction affects a requested day. Later releases may
        add reasons.
      items: {type: string, enum: [disk_full, wrong_time, no_leader, behind, node_away, queued, set_aside]}
      examples: [[]]
    NextCursor:
      type: [string, 'null']
      description: Cursor of the next page; null on the last page.
      examples: ['10482']
    Account:
      type: object
      required: [name, email, password, role]
      properties:
        name: {type: string, description: Name of the person., examples: [Ani]}
        email:
          type: string
          description: Email address for signing in; case-insensitive.
          examples: [ani@sekolah.test]
        password:
          type: string
          description: Password of a sample account, which is public.
          examples: [rahasia]
        role: {type: string, enum: [student, teacher, admin], description: 'Role, which determines the permissions.'}
        duty:
          type: string
          enum: [front_desk, principal, vice_principal, counsellor, subject_teacher]
          description: The teacher's duty; omitted if there is none.
    Accounts:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Account'}, description: Sample accounts.}
    Attendance:
      type: object
      required:
        [id, user_id, type, timestamp, first_seen_at, latitude, longitude, accuracy_m, node_id, seq, created_at,
        updated_at]
      properties:
        id: {type: integer, description: Id., examples: [10482]}
        user_id: {type: integer, description: Id of the user., examples: [7]}
        type: {type: string, enum: [in, out], description: 'Direction: in for an arrival, out for a departure.'}
        timestamp: {$ref: '#/components/schemas/Time', description: 'Time of the check-in, as decided.'}
        first_seen_at:
          $ref: '#/components/schemas/Time'
          description: >-
            Earliest known arrival, from which lateness is computed. Earlier than timestamp if an older check-in was
            delivered later.
        latitude:
          type: [number, 'null']
          description: Degrees with up to seven decimals; null when unknown or expired (by default after 30 days).
          examples: [-6.2009]
        longitude:
          type: [number, 'null']
          description: Degrees with up to seven decimals; null when unknown or expired (by default after 30 days).
          examples: [106.8451]
        accuracy_m: {type: [number, 'null'], description: Accuracy in metres; null when unknown or expired (by default after 30 days)., examples: [18]}
        location_error: {type: string, enum: [denied, unavailable, timeout], description: Why there is no location.}
        evidence:
          $ref: '#/components/schemas/Evidence'
          description: Evidence that the person was at school. Omitted from decisions stored by version 0.1.0.
        offline:
          type: boolean
          description: True for a check-in that was stored without a connection and sent later.
        claimed_at: {$ref: '#/components/schemas/Time', description: Time that an offline check-in claims.}
        claim_trusted:
          type: boolean
          description: True if a device token sent the claimed time; false if a user sent it.
        node_id: {type: string, description: Name of the node., examples: [n2]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
    AttendanceState:
      type: object
      required:
        [id, user_id, type, timestamp, first_seen_at, latitude, longitude, accuracy_m, node_id, seq, created_at,
        updated_at, index, as_of, stale]
      properties:
        id: {type: integer, description: Id., examples: [10482]}
        user_id: {type: integer, description: Id of the user., examples: [7]}
        type: {type: string, enum: [in, out], description: 'Direction: in for an arrival, out for a departure.'}
        timestamp: {$ref: '#/components/schemas/Time', description: 'Time of the check-in, as decided.'}
        first_seen_at:
          $ref: '#/components/schemas/Time'
          description: >-
            Earliest known arrival, from which lateness is computed. Earlier than timestamp if an older check-in was
            delivered later.
        latitude:
          type: [number, 'null']
          description: Degrees with up to seven decimals; null when unknown or expired (by default after 30 days).
          examples: [-6.2009]
        longitude:
          type: [number, 'null']
          description: Degrees with up to seven decimals; null when unknown or expired (by default after 30 days).
          examples: [106.8451]
        accuracy_m: {type: [number, 'null'], description: Accuracy in metres; null when unknown or expired (by default after 30 days)., examples: [18]}
        location_error: {type: string, enum: [denied, unavailable, timeout], description: Why there is no location.}
        evidence:
          $ref: '#/components/schemas/Evidence'
          description: Evidence that the person was at school. Omitted from decisions stored by version 0.1.0.
        offline:
          type: boolean
          description: True for a check-in that was stored without a connection and sent later.
        claimed_at: {$ref: '#/components/schemas/Time', description: Time that an offline check-in claims.}
        claim_trusted:
          type: boolean
          description: True if a device token sent the claimed time; false if a user sent it.
        node_id: {type: string, description: Name of the node., examples: [n2]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    AuditNote:
      type: object
      required: [action, subject, note]
      properties:
        action: {type: string, description: Action., examples: [backup.taken]}
        subject: {type: string, description: Subject of the action., examples: [n1]}
        note: {type: string, description: 'Reason, in a sentence.', examples: [seen at the gate]}
    Autopilot:
      type: object
      required: [healthy, failure_tolerance]
      properties:
        healthy: {type: boolean, description: True if the leader reports all nodes as healthy., examples: [true]}
        failure_tolerance:
          type: integer
          description: Number of healthy voters that may fail before the quorum is lost.
          examples: [1]
    Backup:
      type: object
      required: [cluster_id, epoch, index, term, seq, schema, at]
      properties:
        cluster_id: {type: string, description: Id of the cluster., examples: [c7f20000000000000000000000000000]}
        epoch:
          type: string
          description: Id of the history, which changes with a restore or a recovery.
          examples: [c7f2-1]
        index: {type: integer, description: Raft index of the backup in its original cluster., examples: [20931]}
        term: {type: integer, description: Raft term., examples: [7]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        schema: {type: integer, description: Version of the data layout., examples: [1]}
        at:
          oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]
          description: Time of the last decision in the backup; null if there is none.
    CheckInState:
      type: object
      required: [status, key, seq, index, as_of, stale]
      properties:
        status: {type: string, enum: [accepted, duplicate, review, rejected], description: Outcome.}
        code: {type: string, description: Problem code of a rejection.}
        reason: {type: string, description: 'Reason, as a stable code.'}
        detail: {type: string, description: Human-readable explanation.}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        attendance:
          $ref: '#/components/schemas/Attendance'
          description: The new record or, for a duplicate, the record that it conflicts with.
        delta_ms:
          type: integer
          description: Time between a duplicate and the record that it conflicts with, in milliseconds.
          examples: [1200]
        sync: {$ref: '#/components/schemas/Sync', description: 'Which nodes handled the request, and how long it took.'}
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    EventRange:
      type: object
      required: [first_seq, last_seq]
      properties:
        first_seq: {type: integer, description: First event whose coordinates have expired., examples: [10482]}
        last_seq: {type: integer, description: Last event whose coordinates have expired., examples: [12907]}
    UndoStep:
      type: object
      required: [act, kind, reason, reverted, stayed, last]
      properties:
        act: {type: integer, description: Seq of the first decision of the act that is undone., examples: [10482]}
        kind:
          type: string
          enum: [roll_call, roll_call_save, entry, group_leave, departure, import, removal, card_link]
          description: Kind of the act.
        reason: {type: string, description: Reason for the undo; may be empty., examples: [Wrong day]}
        reverted: {type: integer, description: Number of changes that this step has reverted., examples: [32]}
        stayed: {type: integer, description: Number of changes that this step has left as they are., examples: [0]}
        last: {type: boolean, description: True for the last step of the undo.}
    ClockChange:
      type: object
      required: [from, to]
      properties:
        from: {$ref: '#/components/schemas/Time', description: Decision time before the change.}
        to: {$ref: '#/components/schemas/Time', description: Decision time after the change.}
    Cluster:
      type: object
      required:
        [node_id, cluster_id, epoch, leader_id, term, quorum, can_lose, health, warnings, nodes, elections, index,
        as_of, stale]
      properties:
        node_id: {type: string, description: Name of the node., examples: [n2]}
        cluster_id: {type: string, description: Id of the cluster., examples: [c7f20000000000000000000000000000]}
        epoch:
          type: string
          description: Id of the history, which changes with a restore or a recovery.
          examples: [c7f2-1]
        leader_id:
          type: [string, 'null']
          description: Name of the leader; null if this node knows none.
          examples: [n1]
        term: {type: integer, description: Raft term., examples: [7]}
        quorum: {type: integer, description: Number of voters that a decision needs., examples: [2]}
        can_lose:
          type: integer
          description: Number of voters that may fail before the quorum is lost.
          examples: [1]
        health:
          oneOf: [{$ref: '#/components/schemas/Autopilot'}, {type: 'null'}]
          description: Cluster health as the leader reports it; null when unknown.
        warnings:
          type: array
          items: {type: string}
          description: 'Conditions that need attention: two_voters (neither may fail), disk_low, stalled or damaged.'
          examples: [[two_voters]]
        refusals:
          type: array
          items: {$ref: '#/components/schemas/RefusingNode'}
          description: Running nodes with which this node cannot communicate. Omitted if there are none.
        nodes: {type: array, items: {$ref: '#/components/schemas/Node'}, description: Members as this node sees them.}
        elections:
          type: array
          items: {$ref: '#/components/schemas/Election'}
          description: >-
            Recent elections, newest first. Each shows this node's own timings until the winner's timings arrive, within
            a second.
        candidate_since:
          $ref: '#/components/schemas/Time'
          description: Time at which this node became a candidate in an election. Omitted if it is not a candidate.
        now:
          $ref: '#/components/schemas/Time'
          description: Time of this response, on this node's clock. Each last_contact_ms is relative to it.
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    RefusingNode:
      type: object
      required: [node_id, cause, detail]
      properties:
        node_id: {type: string, description: Name of the other node., examples: [n2]}
        cause:
          type: string
          description: >-
            What differs: version, key, cluster, epoch or history. For a firewall or a wrong advertised address:
            blocked_to (this node cannot connect to the other) or blocked_from (the other cannot connect to this
            node).
          examples: [version]
        detail:
          type: string
          description: Human-readable cause and remedy.
          examples: ['the two versions of hadir cannot run in one cluster: stop all nodes, install the newer version on all, and start them']
    ClusterHealth:
      type: object
      required: [node_id, leader_id, term, quorum, can_lose, nodes, index, as_of, stale]
      properties:
        node_id: {type: string, description: Name of the node., examples: [n2]}
        leader_id:
          type: [string, 'null']
          description: Name of the leader; null if this node knows none.
          examples: [n1]
        term: {type: integer, description: Raft term., examples: [7]}
        quorum: {type: integer, description: Number of voters that a decision needs., examples: [2]}
        can_lose:
          type: integer
          description: Number of voters that may fail before the quorum is lost.
          examples: [1]
        nodes:
          type: array
          items: {$ref: '#/components/schemas/NodeHealth'}
          description: Members as this node sees them.
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    Comparison:
      type: object
      required: [equal, items]
      properties:
        equal: {type: boolean, description: True if all nodes hold the same state., examples: [true]}
        items: {type: array, items: {$ref: '#/components/schemas/Hashes'}, description: Hashes of each node.}
    Copy:
      type: object
      required: [where, fsync]
      properties:
        where: {type: string, description: 'Name of the node, or redis.', examples: [n3]}
        fsync: {type: boolean, description: True if the copy survives a power failure., examples: [true]}
    Decision:
      type: object
      required: [status, key, seq]
      properties:
        status: {type: string, enum: [accepted, duplicate, review, rejected], description: Outcome.}
        code: {type: string, description: Problem code of a rejection.}
        reason: {type: string, description: 'Reason, as a stable code.'}
        detail: {type: string, description: Human-readable explanation.}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        attendance:
          $ref: '#/components/schemas/Attendance'
          description: The new record or, for a duplicate, the record that it conflicts with.
        delta_ms:
          type: integer
          description: Time between a duplicate and the record that it conflicts with, in milliseconds.
          examples: [1200]
        sync: {$ref: '#/components/schemas/Sync', description: 'Which nodes handled the request, and how long it took.'}
    DemoAct:
      type: object
      required: [node_id, act]
      properties:
        node_id: {type: string, description: Name of the node., examples: [n2]}
        act: {type: string, enum: [kill, freeze, thaw, start, stop], description: Action.}
    Election:
      type: object
      required: [term, leader, at, leaderless_ms]
      properties:
        term: {type: integer, description: Raft term., examples: [7]}
        leader: {type: string, description: Name of the leader., examples: [n1]}
        former: {type: string, description: Name of the previous leader. Omitted if it is unknown., examples: [n2]}
        called_at:
          $ref: '#/components/schemas/Time'
          description: Time at which the winner started the election. Omitted until the winner's timings have arrived.
        at: {$ref: '#/components/schemas/Time', description: Time.}
        leaderless_ms:
          type: integer
          description: Time without a leader before the election, in milliseconds.
          examples: [850]
    Event:
      type: object
      required: [seq, id, type, at, node_id, index, principal, data]
      properties:
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        id:
          type: [string, 'null']
          description: Idempotency key of the request; null without one.
          examples: ['01930000-0000-7000-8000-000000000001']
        type: {$ref: '#/components/schemas/EventType', description: Type of event.}
        at: {$ref: '#/components/schemas/Time', description: Time.}
        node_id: {type: string, description: Name of the node., examples: [n2]}
        index: {type: integer, description: Raft index of the entry that decided it., examples: [20931]}
        principal: {type: string, description: User or device that sent the request., examples: [user:7]}
        token_id:
          type: integer
          description: API token that acted for the principal; omitted if there is none.
          examples: [2]
        token_name: {type: string, description: Name of that token., examples: [backup]}
        user_id: {type: integer, description: User that the event is about., examples: [7]}
        attendance_id:
          type: integer
          description: Record that the event created, or that a duplicate conflicts with.
          examples: [10482]
        data:
          anyOf:
            - {$ref: '#/components/schemas/Tap'}
            - {$ref: '#/components/schemas/User'}
            - {$ref: '#/components/schemas/SessionsChange'}
            - {$ref: '#/components/schemas/SessionEnd'}
            - {$ref: '#/components/schemas/GroupChange'}
            - {$ref: '#/components/schemas/MembershipChange'}
            - {$ref: '#/components/schemas/Promotion'}
            - {$ref: '#/components/schemas/FactChange'}
            - {$ref: '#/components/schemas/Params'}
            - {$ref: '#/components/schemas/ClockChange'}
            - {$ref: '#/components/schemas/EventRange'}
            - {$ref: '#/components/schemas/UndoStep'}
            - {$ref: '#/components/schemas/SecretChange'}
            - {$ref: '#/components/schemas/TokenChange'}
            - {$ref: '#/components/schemas/AuditNote'}
            - {$ref: '#/components/schemas/Refusal'}
          description: Details, by type of event.
    ExportDay:
      type: object
      required: [day, equal, events, rows, records, found, want_sum, got_sum]
      properties:
        day: {type: string, description: Day., examples: ['2026-11-23']}
        equal: {type: boolean, description: True if the checksums agree., examples: [true]}
        events:
          type: integer
          description: Number of events on that day, excluding events that the database refused.
          examples: [1204]
        rows: {type: integer, description: Number of event rows in the target., examples: [1204]}
        records: {type: integer, description: Number of records of the day., examples: [1100]}
        found: {type: integer, description: Number of records in the target., examples: [1100]}
        want_sum: {type: string, description: SHA-256 of the expected rows.}
        got_sum: {type: string, description: SHA-256 of the rows in the target.}
    ExportDecision:
      type: object
      required: [target, decision]
      properties:
        target:
          type: string
          description: 'Name of the target: its URL without user, password and options.'
          examples: [mysql://db.example:3306/hadir]
        decision:
          type: string
          description: Human-readable description of the decision.
          examples: ['kept: goes on after event 10482']
    ExportDifference:
      type: object
      required: [table, key, column, want, got]
      properties:
        table: {type: string, description: Name of the table., examples: [users]}
        key: {type: string, description: Key of the row., examples: ['10482']}
        column:
          type: string
          description: Name of the column; empty if the whole row is missing or superfluous.
          examples: [first_seen_at]
        want: {type: string, description: Expected value., examples: [there]}
        got: {type: string, description: Actual value., examples: [missing]}
    ExportFailure:
      type: object
      required: [at, reason, detail]
      properties:
        at: {$ref: '#/components/schemas/Time', description: Time at which the target went down or stopped.}
        reason:
          type: string
          enum: [unreachable, schema, drift, privileges, read_only, disk_full, packet, damaged, gap, ahead, parked, copy]
          description: Cause, as a stable code.
        detail: {type: string, description: Error message from the database., examples: [connection refused]}
    ExportList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ExportTarget'}, description: Export targets.}
    ExportParked:
      type: object
      required: [seq, event_type, reason, attempts, retry]
      properties:
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        event_type: {$ref: '#/components/schemas/EventType', description: Type of event.}
        reason:
          type: string
          description: Error message from the database.
          examples: ['Error 4025 (23000): CONSTRAINT failed']
        attempts: {type: integer, description: Number of attempts., examples: [1]}
        retry: {type: boolean, description: True if the event will be retried., examples: [false]}
    ExportReport:
      type: object
      required: [target, watermark, equal, parked, missing, unchecked, different, days, tables, differences]
      properties:
        target:
          type: string
          description: 'Name of the target: its URL without user, password and options.'
          examples: [mysql://db.example:3306/hadir]
        watermark: {type: integer, description: Sequence number up to which all events are exported., examples: [10482]}
        equal: {type: boolean, description: True if there are no differences., examples: [true]}
        parked: {type: integer, description: Number of events that the database refused., examples: [0]}
        missing: {type: integer, description: Number of events that were pruned and have no rows.}
        unchecked: {type: integer, description: Number of rows whose events were pruned.}
        different: {type: integer, description: Number of differences.}
        days:
          type: array
          items: {$ref: '#/components/schemas/ExportDay'}
          description: Comparison by UTC day of the decision.
        tables:
          type: array
          items: {$ref: '#/components/schemas/ExportTable'}
          description: Comparison of the tables that are not compared by day.
        differences:
          type: array
          items: {$ref: '#/components/schemas/ExportDifference'}
          description: The first hundred differences.
    ExportRetry:
      type: object
      required: [target, retried, not_asked]
      properties:
        target:
          type: string
          description: 'Name of the target: its URL without user, password and options.'
          examples: [mysql://db.example:3306/hadir]
        retried: {type: integer, description: Number of events to be retried., examples: [1]}
        not_asked: {type: array, items: {type: string}, description: Nodes that could not be reached.}
    ExportTable:
      type: object
      required: [table, equal, want, rows]
      properties:
        table: {type: string, description: Name of the table., examples: [users]}
        equal: {type: boolean, description: True if no row differs., examples: [true]}
        want: {type: integer, description: Number of expected rows., examples: [36]}
        rows: {type: integer, description: Number of rows in the target., examples: [36]}
    ExportTarget:
      type: object
      required:
        [target, kind, state, connected, watermark, lag_events, lag_s, last_error, parked, parked_events, mark]
      properties:
        target:
          type: string
          description: 'Name of the target: its URL without user, password and options.'
          examples: [mysql://db.example:3306/hadir]
        kind:
          type: string
          enum: [mysql, sqlite, webhook]
          description: Kind of database, or webhook for a webhook that was removed from the configuration.
        state:
          type: string
          enum: [running, standby, down, stopped, unknown]
          description: >-
            State of the export on the responding node. unknown means that the target is not configured there. Such a
            target blocks the deletion of old school years until it is retired.
        connected: {type: boolean, description: True if the target responds to this node., examples: [true]}
        watermark: {type: integer, description: Sequence number up to which all events are exported., examples: [10482]}
        lag_events: {type: integer, description: Number of events not exported yet., examples: [0]}
        lag_s: {type: number, description: 'Age of the oldest event not exported yet, in seconds.', examples: [0.4]}
        last_error:
          oneOf: [{$ref: '#/components/schemas/ExportFailure'}, {type: 'null'}]
          description: Why the export is down or stopped; null otherwise.
        parked: {type: integer, description: Number of events that the database refused., examples: [0]}
        parked_events:
          type: array
          items: {$ref: '#/components/schemas/ExportParked'}
          description: The first fifty refused events.
        mark:
          type: integer
          description: Export position that the cluster has replicated. Later events are not pruned.
          examples: [10400]
    Schedule:
      type: object
      required: [id, seq, name, versions]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        name: {type: string, description: 'Name.'}
        versions:
          type: array
          items: {$ref: '#/components/schemas/Version'}
          description: Versions of the schedule, oldest first.
    Assignment:
      type: object
      required: [id, seq, to, schedule_id, since]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        to:
          type: string
          enum: [site, group, person]
          description: Kind of target. Required only for site, which means the whole school.
        group_id: {type: integer, description: 'Id of the group, if the target is a group.'}
        user_id: {type: integer, description: 'Id of the user, if the target is a person.'}
        schedule_id: {type: integer, description: Id of the schedule.}
        since: {$ref: '#/components/schemas/Date', description: 'First day.'}
        until:
          $ref: '#/components/schemas/Date'
          description: First day on which the assignment no longer applies; omitted if it has no end.
        replaces_class: {$ref: '#/components/schemas/ReplacesClass'}
    ReplacesClass:
      type: boolean
      description: >-
        True if a department's hours also apply to its members who are in a class, as for a work placement. With false,
        the default, those members keep their class's hours, as for a club. Omitted if the entry names no group. It is
        also omitted from entries stored by version 0.2.0, which behave as if it were true.
      examples: [true]
    Gateway:
      type: object
      required:
        [enabled, url, headers, body, private, pause_seconds, lateness, language, absent_text, late_text,
         retraction_text]
      properties:
        enabled: {type: boolean, description: True if messages are sent., examples: [true]}
        url:
          type: string
          description: >-
            URL that receives one POST for each message. It may contain placeholders such as {phone}, {text}, {token}
            and {id}; docs/integrate/gateway.md lists them all.
          examples: ['https://gateway.example/send']
        headers:
          type: string
          description: HTTP headers, one per line. They may contain {token} and {id}.
          examples: ['Authorization: {token}']
        body:
          type: string
          description: Template of the request body, as JSON or as a form. It may contain the same placeholders as url.
          examples: ['to={phone}&message={text}']
        private: {type: boolean, description: True if the gateway may have a non-public address., examples: [false]}
        pause_seconds:
          type: integer
          description: Minimum pause between two messages, in seconds. Each pause is randomly up to 50% longer.
          examples: [5]
        lateness: {type: boolean, description: True if guardians get a message about a late arrival., examples: [false]}
        arrivals:
          type: boolean
          description: True if guardians may opt in to a message at each arrival and departure.
          examples: [false]
        sent_home:
          type: boolean
          description: True if guardians get a message when a pupil is sent home ill.
          examples: [false]
        language:
          enum: [id, en]
          description: Language of dates, attendance codes and default texts in messages.
          examples: [id]
        absent_text:
          type: string
          description: >-
            Template of the absence message. It may contain {name}, {class}, {school}, {date}, {time}, {status},
            {absences} and {page}. {absences} is the number of days absent in the semester. {page} is a sentence with a
            link to the child's page, if remote access is enabled.
          examples: ['{name} belum hadir.']
        late_text:
          type: string
          description: Message template, with the same placeholders as absent_text.
          examples: ['{name} terlambat.']
        retraction_text:
          type: string
          description: Message template, with the same placeholders as absent_text.
          examples: ['Ralat: {name} {status}.']
    Settings:
      type: object
      required: [counts_from]
      properties:
        counts_from:
          type: string
          description: >-
            First day on which attendance counts: a date, always (every day counts) or undecided (no day counts yet).
          examples: ['2026-07-20']
    Ends:
      type: array
      maxItems: 7
      items: {type: [string, 'null']}
      description: >-
        End of school on each of the seven weekdays, Monday first; null keeps the end given in sessions. A session that
        would start after this end is dropped. Responses omit the field if all values are null. A PATCH without this
        field keeps the stored ends that are still after the start.
      examples: [[null, null, null, null, '11:00', null, null]]
    SpecialDay:
      type: object
      required: [id, seq, name, first, last, groups, kind, sessions, keep_days_off]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        name: {type: string, description: 'Name.'}
        first: {$ref: '#/components/schemas/Date', description: 'First day.'}
        last:
          $ref: '#/components/schemas/Date'
          description: Last day; defaults to first. The range is limited to 366 days.
        groups:
          type: array
          items: {type: integer}
          description: Ids of the affected groups; empty for the whole school.
        kind:
          type: string
          enum: ['off', hours]
          description: off for days without school, or hours for days with different sessions.
        sessions: {$ref: '#/components/schemas/Sessions'}
        ends: {$ref: '#/components/schemas/Ends'}
        keep_days_off: {type: boolean, description: True if weekends and holidays in the range remain days off.}
        replaces_class: {$ref: '#/components/schemas/ReplacesClass'}
        except_user_id:
          type: integer
          description: >-
            Author of the entry, who is exempt from it because it would have changed their own attendance code.
        except_until:
          $ref: '#/components/schemas/Date'
          description: First day on which the entry also applies to except_user_id.
    Note:
      type: object
      required: [id, seq, user_id, first, last, session, code, state, text]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, description: 'Person; defaults to the caller. It cannot be changed.'}
        first: {$ref: '#/components/schemas/Date', description: 'First day.'}
        last:
          $ref: '#/components/schemas/Date'
          description: Last day; defaults to first. The range is limited to 366 days.
        session: {type: integer, description: 'Session of the day, 1 or 2. The default, 0, covers all sessions.'}
        code:
          type: string
          enum: [sick, excused, on_duty, late]
          description: Attendance code that the note gives. With late, the note only records a reason.
        state: {$ref: '#/components/schemas/NoteState'}
        text: {type: string, description: 'Explanation, at most 300 bytes.'}
        from:
          type: string
          examples: ['09:00']
          description: Time of day at which the leave begins; omitted if it begins at the start of school.
        until:
          type: string
          examples: ['10:00']
          description: Time of day at which the leave ends; omitted if it lasts until the end of school.
        reason: {$ref: '#/components/schemas/NoteReason'}
        continuous: {$ref: '#/components/schemas/NoteContinuous'}
        yields: {$ref: '#/components/schemas/NoteYields'}
        gaps:
          type: array
          description: >-
            Days between first and last to which the note does not apply, because its sender skipped a school day on
            the leave sheet. Other notes omit the field. A change of first or last drops the gaps outside the new dates.
          items:
            type: object
            required: [first, last]
            properties:
              first: {$ref: '#/components/schemas/Date', description: 'First day.'}
              last: {$ref: '#/components/schemas/Date', description: 'Last day.'}
        batch_id: {type: integer, description: Batch that contains the note; omitted for an individual note.}
        part_of:
          type: integer
          description: >-
            Request from which these days were divided, because only some of its days were decided or withdrawn. Other
            notes omit the field.
        by_guardian:
          type: boolean
          description: True if a guardian requested the leave through the guardians' link; otherwise omitted.
    Undo:
      type: object
      description: An act, which is what one request or job did, and the changes that undoing it makes.
      required: [act, kind, principal, at, undone, changes, closed_months]
      properties:
        act: {type: integer, description: 'Id of the act, as in the event act.undone.', examples: [10482]}
        kind:
          type: string
          enum: [roll_call, roll_call_save, entry, group_leave, departure, import, removal, card_link]
          description: Kind of act. An entry is a note, a correction or a check-in that staff entered for one person.
        principal: {type: string, description: User who made the act., examples: [user:7]}
        at: {$ref: '#/components/schemas/Time', description: Time of the act's first event.}
        undone: {type: boolean, description: Whether the act is undone.}
        changes:
          type: array
          description: What is reverted, and what stays.
          items:
            type: object
            required: [what, stays]
            properties:
              what:
                type: string
                enum: [departure, class, membership, account, password, badge, person, group, roll_call, mark, check_in,
                  note, photo, correction, duty, guardian, earlier_totals]
                description: >-
                  What is reverted. With person and group, the undo removes one that the act created. With class, a
                  pupil returns to a class. A mark is an observation. A password that an import has set always stays,
                  and is also listed after the undo. The photo of a deleted note stays deleted. It is listed if the
                  note had one, or is too old to tell.
              user_id: {type: integer, description: 'Person concerned, if the caller may see her.', examples: [7]}
              group_id:
                type: integer
                description: Group of the roll call, group that is deleted, or group to which the person returns.
                examples: [1]
              stays:
                type: boolean
                description: >-
                  Whether the undo leaves it, usually because it has changed since the act. The mark that a teacher got
                  for taking a roll call always stays.
              deletes:
                type: boolean
                description: True if the act created this roll call, note or other fact, so that the undo deletes it.
        closed_months:
          type: array
          description: Closed months that get a new revision. If there are any, the undo needs a reason.
          items:
            type: object
            required: [month, group_id]
            properties:
              month: {type: string, description: The month., examples: ['2027-01']}
              group_id: {type: integer, description: Group whose report changes., examples: [1]}
    NoteBatch:
      type: object
      required: [id, notes]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        notes:
          type: array
          items: {$ref: '#/components/schemas/Note'}
          description: One note for each person, ordered by id. The notes differ only in id, seq and user_id.
    Correction:
      type: object
      required: [id, seq, user_id, date, session, in, out, reason, text]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, description: 'Person. It cannot be changed.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day.'}
        session: {type: integer, description: 'Session of the day, 1 or 2; defaults to 1.'}
        in:
          type: string
          description: >-
            Corrected arrival, as a time of day up to 47:59. The default, keep, leaves the arrival unchanged. The value
            none discards the check-in that currently counts as the arrival.
        out: {type: string, description: Corrected departure. Accepts the same values as the field in.}
        clear:
          type: array
          items: {type: string, enum: [in, out, code, discards]}
          description: Parts of the session's earlier corrections that this correction undoes.
        discards:
          type: array
          description: Check-ins that the correction discards.
          items:
            type: object
            required: [type, at]
            properties:
              type: {type: string, enum: [in, out], description: 'Direction: in for an arrival, out for a departure.'}
              at: {$ref: '#/components/schemas/Time', description: The first_seen_at of the discarded check-in.}
        code:
          type: string
          enum: [present, late, sick, excused, on_duty, absent, '']
          description: Attendance code to set. Without it, the code is computed from the times.
        reason: {type: string, description: 'Reason, in a few words.'}
        text: {type: string, description: 'Explanation, at most 300 bytes.'}
    Duty:
      type: object
      required: [id, seq, user_id, kind, first, last, weekday]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, description: 'Teacher. It cannot be changed.'}
        kind:
          type: string
          enum: [front_desk, principal, vice_principal, counsellor, stand_in]
          description: Kind of duty.
        group_id: {type: integer, description: Class of a stand-in; omitted for other kinds.}
        note_id:
          type: integer
          description: >-
            Leave note that a stand-in covers, or 0. The duty applies only on the days of that leave, but first and last
            keep the values that were entered.
        named_by: {type: integer, description: User who assigned the stand-in.}
        runs_class: {type: boolean, description: True if the stand-in is the acting homeroom teacher; otherwise omitted.}
        first: {$ref: '#/components/schemas/Date', description: 'First day.'}
        last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. A duty without an end has 9999-12-31.'}
        weekday: {type: integer, description: '1 for Monday … 7 for Sunday; 0 for every day, which is the default.'}
    EarlierTotals:
      type: object
      description: The days that a pupil missed before attendance counted. In the events of an erased pupil, the numbers are 0.
      required: [id, seq, user_id, first, last, sick, excused, absent]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, description: Id of the pupil.}
        first: {$ref: '#/components/schemas/Date', description: 'First day of the semester.'}
        last: {$ref: '#/components/schemas/Date', description: 'Last covered day.'}
        sick: {type: integer, examples: [2], description: 'Sick days.'}
        excused: {type: integer, examples: [0], description: 'Excused days.'}
        absent: {type: integer, examples: [1], description: 'Days absent without an excuse.'}
    Relation:
      type: string
      enum: [parent, father, mother, guardian]
      description: >-
        Relation to the pupil; defaults to parent. The value guardian means a person who acts in place of the parents
        (wali).
    Guardian:
      type: object
      required: [id, seq, user_id, relation, name, phone]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, description: Id of the pupil.}
        relation: {$ref: '#/components/schemas/Relation'}
        name: {type: string, examples: [Sri Wahyuni], description: Name of the guardian; may be empty.}
        phone:
          type: string
          examples: ['+6280000001234']
          description: Phone number in E.164 format; empty if there is none.
        arrivals:
          type: boolean
          description: True if the guardian has opted in to a message at each arrival and departure; otherwise omitted.
    GuardianChange:
      type: object
      description: A guardian as it appears in events, without the name and the phone number.
      required: [id, seq, user_id, relation]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, description: Id of the pupil.}
        relation: {$ref: '#/components/schemas/Relation'}
        arrivals:
          type: boolean
          description: True if the guardian has opted in to a message at each arrival and departure; otherwise omitted.
    Notice:
      type: object
      description: A message about a pupil to one guardian's phone number.
      required:
        [id, user_id, name, group_id, class, guardian, date, session, type, about, state, holds, released, failed_tries,
         lost_responses, due_at, expires_at, updated_at]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        user_id: {type: integer, examples: [3], description: Id of the pupil.}
        group_id: {type: integer, examples: [1], description: 'Class of the pupil on that day.'}
        date: {$ref: '#/components/schemas/Date', description: Day of the school session.}
        session: {type: integer, examples: [1], description: 'Number of the session within the day, starting at 1.'}
        type: {enum: [absent, late, retraction], examples: [absent], description: 'Type of message.'}
        about: {enum: [absent, late], examples: [absent], description: What the message reports or retracts.}
        code:
          type: string
          examples: [absent]
          description: >-
            Attendance code that the message reports. It is not_yet if the code is unknown. The field is omitted for
            a day without a code.
        released:
          type: boolean
          examples: [false]
          description: True if a member of staff has released the hold on the message.
        failed_tries: {type: integer, examples: [0], description: Number of failed attempts.}
        lost_responses:
          type: integer
          examples: [0]
          description: Number of attempts with an ambiguous result, in which the gateway may have accepted the message.
        fault: {type: string, examples: [quota], description: Error code of the last failed attempt.}
        due_at: {$ref: '#/components/schemas/Time', description: Time at which the message became due.}
        expires_at: {$ref: '#/components/schemas/Time', description: Time from which the message is no longer sent.}
        updated_at:
          $ref: '#/components/schemas/Time'
          description: Time of the last change. For a sent message, this is when it was sent.
        name: {type: string, examples: [Ani], description: 'Name of the pupil.'}
        class: {type: string, examples: [X-1], description: 'Name of the class.'}
        guardian:
          type: string
          examples: [Ibu Sri]
          description: Name of the guardian to whom the phone number currently belongs.
        state:
          enum: [held, failed, waiting, sending, sent, withdrawn, discarded, expired, told]
          examples: [held]
          description: >-
            State of the message. sent: the gateway has accepted it. withdrawn: it became unnecessary before it was
            sent.
        holds: {$ref: '#/components/schemas/Holds'}
    Holds:
      type: array
      description: Reasons why the message is held back.
      items:
        type: object
        required: [reason]
        properties:
          reason:
            enum:
              ['off', no_leader, node_away, queued, set_aside, gate_silent, gate_draining, bundle, undecided,
               requested, class_missing, few_cards, disputed, restored, overdue]
            examples: [gate_silent]
            description: >-
              Reason for the hold. off: messages are disabled. no_leader, node_away, queued, set_aside: check-ins may be
              missing, as in the field incomplete. gate_silent, gate_draining: a gate device is out of contact, or is
              still sending old check-ins. bundle, undecided: a machine's line or another check-in of the pupil awaits a
              decision. requested: a leave request is pending. restored: a restore may have lost check-ins or sent
              messages. overdue: the message is over an hour late or from before an upgrade, or the pupil joined late.
              class_missing: over half of the class is late or missing, which holds only messages about lateness.
              few_cards: the class uses cards, too few pupils checked in at the gate, and no teacher has marked the
              pupil absent since absent_from. disputed: two teachers contradict each other in the roll call.
          name:
            type: string
            examples: [Gerbang depan]
            description: Name of the node, gate device or pupil that causes the hold.
          since:
            $ref: '#/components/schemas/Time'
            description: Time of the gate device's last contact or uploaded file, or time of the restore.
          count:
            type: integer
            examples: [9]
            description: Number of pupils who are missing or late, or who await a decision.
          of: {type: integer, examples: [36], description: Number of pupils in the class who are expected at school.}
    Telling:
      type: object
      description: Whether a pupil's parents were notified about one school session.
      required: [user_id, name, group_id, class, date, session, status, open, type, notice_ids, holds]
      properties:
        user_id: {type: integer, examples: [3], description: Id of the pupil.}
        name: {type: string, examples: [Ani], description: 'Name of the pupil.'}
        group_id: {type: integer, examples: [1], description: 'Class of the pupil on that day.'}
        class: {type: string, examples: [X-1], description: 'Name of the class.'}
        date: {$ref: '#/components/schemas/Date', description: Day of the school session.}
        session: {type: integer, examples: [1], description: 'Number of the session within the day, starting at 1.'}
        status:
          enum: [sent, told, discarded, asked, waiting, not_taken, held, stuck, failed, expired, retracted, no_number]
          examples: [held]
          description: >-
            Notification status. asked: a guardian has requested leave. stuck: the gateway is failing. retracted: the
            pupil is absent again after a retraction, or present after one that said otherwise. not_taken: the
            attendance code is unknown.
        open: {type: boolean, examples: [true], description: True if a member of staff must follow up.}
        type: {enum: [absent, late, retraction], examples: [absent], description: Type of the most urgent message.}
        notice_ids: {type: array, items: {type: integer}, examples: [[1]], description: Ids of the unsent messages.}
        holds: {$ref: '#/components/schemas/Holds'}
        fault: {type: string, examples: [number], description: Error code of the last failed attempt.}
        told_at:
          $ref: '#/components/schemas/Time'
          description: Time at which a message was sent, or a member of staff notified the parents.
    NoticeChange:
      type: object
      description: A notice as it appears in events, without the phone number and the text.
      required:
        [id, seq, user_id, group_id, date, session, type, about, state, released, failed_tries, lost_responses, due_at,
         expires_at, updated_at]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        user_id: {type: integer, examples: [3], description: Id of the pupil.}
        group_id: {type: integer, examples: [1], description: 'Class of the pupil on that day.'}
        date: {$ref: '#/components/schemas/Date', description: Day of the school session.}
        session: {type: integer, examples: [1], description: 'Number of the session within the day, starting at 1.'}
        type: {enum: [absent, late, retraction], examples: [absent], description: 'Type of message.'}
        about: {enum: [absent, late], examples: [absent], description: What the message reports or retracts.}
        code:
          type: string
          examples: [absent]
          description: >-
            Attendance code that the message reports. It is not_yet if the code is unknown. The field is omitted for
            a day without a code.
        released:
          type: boolean
          examples: [false]
          description: True if a member of staff has released the hold on the message.
        failed_tries: {type: integer, examples: [0], description: Number of failed attempts.}
        lost_responses:
          type: integer
          examples: [0]
          description: Number of attempts with an ambiguous result, in which the gateway may have accepted the message.
        fault: {type: string, examples: [quota], description: Error code of the last failed attempt.}
        due_at: {$ref: '#/components/schemas/Time', description: Time at which the message became due.}
        expires_at: {$ref: '#/components/schemas/Time', description: Time from which the message is no longer sent.}
        updated_at:
          $ref: '#/components/schemas/Time'
          description: Time of the last change. For a sent message, this is when it was sent.
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        state:
          enum: [failed, waiting, sending, sent, withdrawn, discarded, expired, told]
          examples: [sent]
          description: State of the notice. A held notice has the state waiting.
    BulletinChange:
      type: object
      description: >-
        A bulletin as it appears in events. A bulletin is a message to a guardian about something other than an
        attendance code. GET /notices does not list bulletins.
      required: [id, seq, user_id, date, topic, state]
      properties:
        id: {type: integer, examples: [1], description: 'Id, which is unique among bulletins and notices.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, examples: [3], description: Id of the pupil.}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the session, or of the first attempt.'}
        topic:
          enum: [request, arrival, departure, sent_home, sent_home_retracted, key]
          examples: [arrival]
          description: What the message reports.
        note_id: {type: integer, examples: [7], description: Id of the leave request that the message confirms.}
        state:
          enum: [sending, sent, waiting, failed, used]
          examples: [sent]
          description: >-
            State after the last attempt. A message with the topic key becomes used when its one-time link is used.
        fault: {type: string, examples: [quota], description: Error code of the last failed attempt.}
    NoticesDecided:
      type: object
      required: [changed]
      properties:
        changed: {type: integer, examples: [2], description: Number of notices that this request has changed.}
    Place:
      type: object
      required: [id, seq, name, shape]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        name: {type: string, examples: [Kampus], description: 'Name.'}
        shape: {type: string, enum: [circle, polygon], description: 'Shape.'}
        latitude: {type: number, examples: [-6.2009], description: 'Centre of a circle, in degrees.'}
        longitude: {type: number, examples: [106.8451], description: 'Centre of a circle, in degrees.'}
        radius_m: {type: integer, examples: [150], description: 'Radius of a circle, in metres.'}
        corners: {type: array, items: {$ref: '#/components/schemas/Point'}, description: 'Corners of a polygon.'}
    Point:
      type: object
      required: [latitude, longitude]
      properties:
        latitude: {type: number, examples: [-6.2009], description: 'Degrees with up to seven decimals.'}
        longitude: {type: number, examples: [106.8451], description: 'Degrees with up to seven decimals.'}
    Evidence:
      type: object
      required: [place, gate_code, device, by]
      properties:
        place:
          type: string
          enum: [inside, outside, uncertain, unknown]
          description: >-
            Result of comparing the location with the school's places when the check-in was received. uncertain: the
            accuracy radius exceeds the distance to the boundary. unknown: the check-in had no location, or the school
            had no place.
        gate_code:
          type: boolean
          description: True if a node received the check-in with a gate code that was at most 30 s old.
        from_outside:
          type: boolean
          description: True if the check-in came from the internet through the tunnel; otherwise omitted.
        device:
          type: string
          enum: [known, new, shared, none]
          description: >-
            Phone that signed the check-in. known: the user's own phone, which is the first that they used. new: the
            user checked in without that phone's signature. shared: another user owns the phone, or used it on that day.
            none: any other case.
        by:
          type: [string, integer]
          description: 'Sender: self, device, or the id of another user.'
          examples: [self]
    RollCall:
      type: object
      required: [id, seq, group_id, date, session, at, missing]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        group_id: {type: integer, description: Id of the group.}
        date: {$ref: '#/components/schemas/Date', description: 'Day.'}
        session: {type: integer, description: 'Session of the day, 1 or 2; defaults to 1.'}
        missing: {type: array, items: {type: integer}, description: 'Members who are not in the room; at most 1000.'}
        at: {type: string, format: date-time, description: Time at which the roll call was taken.}
        afterwards:
          type: boolean
          description: >-
            True if the roll call was first entered after its session had ended; otherwise omitted. Such a roll call
            does not set not_in_class.
    Observation:
      type: object
      description: >-
        Records that a teacher marked one person present or absent in a roll call or a lesson. Observations appear only
        in events.
      required: [id, seq, user_id, date, session, code, at]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, examples: [3], description: Id of the user.}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the session.'}
        session: {type: integer, examples: [1], description: 'Number of the session within the day, starting at 1.'}
        code:
          type: string
          enum: [present, late, absent, not_taken]
          description: >-
            How the person was marked: present, late or absent. not_taken is stored for a teacher who saved a roll call
            or a lesson from an unknown location.
        at:
          type: string
          format: date-time
          description: Time at which the form was saved, limited to the hours of the lesson and the session.
        afterwards:
          type: boolean
          description: True if the observation was entered after the lesson or session had ended; otherwise omitted.
        group_id:
          type: integer
          description: >-
            Group of the roll call or lesson. Omitted if the observation records the saving teacher's own attendance.
        lesson_id: {type: integer, description: Lesson; omitted for a roll call.}
        saved_for:
          type: integer
          description: >-
            If the observation records a teacher's own attendance, the group whose roll call or lesson the teacher
            saved.
    LessonChange:
      type: object
      required: [id, seq, group_id, teacher_id, date, from, until, subject, topic, state, present, late, missing, at]
      properties:
        id: &stored_id {type: integer, examples: [1], description: 'Id.'}
        seq: &stored_seq
          type: integer
          examples: [10482]
          description: Sequence number of the event that made the last change.
        group_id: &stored_group_id {type: integer, description: Id of the group.}
        teacher_id: &stored_teacher_id {type: integer, description: Teacher who held the lesson.}
        for_id: &stored_for_id {type: integer, description: The teacher who was replaced; omitted if there is none.}
        date: &stored_date {$ref: '#/components/schemas/Date', description: 'Day.'}
        from: &stored_from {type: string, examples: ['08:45'], description: Start time.}
        until: &stored_until {type: string, examples: ['10:15'], description: End time.}
        periods: &stored_periods
          type: array
          items: {type: integer}
          examples: [[3, 4]]
          description: First and last period; omitted for an activity.
        subject: &stored_subject {type: string, examples: [Matematika], description: 'Subject.'}
        topic: &stored_topic {type: string, description: 'Topic.'}
        state: &stored_state
          type: string
          enum: [held, task, cancelled]
          description: State of the lesson. With task, the class was left with an assignment.
        present: &stored_present {type: array, items: {type: integer}, description: 'Pupils who were there.'}
        late: &stored_late {type: array, items: {type: integer}, description: 'Pupils who came late.'}
        missing: &stored_missing {type: array, items: {type: integer}, description: 'Pupils who were not there.'}
        at: &stored_at {type: string, format: date-time, description: Time at which the lesson was first entered.}
    Lesson:
      type: object
      required: [id, seq, group_id, teacher_id, date, from, until, subject, topic, state, present, late, missing, at]
      properties:
        id: *stored_id
        seq: *stored_seq
        group_id: *stored_group_id
        teacher_id: *stored_teacher_id
        for_id: *stored_for_id
        date: *stored_date
        from: *stored_from
        until: *stored_until
        periods: *stored_periods
        first: {type: integer, description: First period; omitted for an activity.}
        last: {type: integer, description: Last period; omitted for an activity.}
        subject: *stored_subject
        topic: *stored_topic
        state: *stored_state
        present: *stored_present
        late: *stored_late
        missing: *stored_missing
        at: *stored_at
        marks:
          type: array
          description: >-
            Each pupil's attendance in the lesson, ordered by user id. It is computed on each read, so events omit it.
          items:
            type: object
            required: [user_id, code]
            properties:
              user_id: {type: integer, description: Id of the pupil.}
              code:
                type: string
                enum: [present, late, sick, excused, on_duty, skipped, absent]
                description: >-
                  Attendance in the lesson. skipped: the pupil was seen at school before the lesson, but missed it
                  without leave.
              unsure:
                type: boolean
                description: >-
                  True if the code is uncertain; otherwise omitted. skipped is uncertain while a leave request is
                  pending, and absent while the day's code is unknown. Both are uncertain if a pending offline check-in
                  would change them.
        is_roll: {type: boolean, description: True if this request also stored a roll call; otherwise omitted.}
        incomplete: {$ref: '#/components/schemas/Incomplete'}
    BellPeriods:
      type: array
      description: The periods of one day, ascending by number and time.
      items:
        type: object
        required: [number, from, until]
        properties:
          number: {type: integer, examples: [1], description: 'Number of the period, 0 to 20.'}
          from: {type: string, examples: ['07:15'], description: Start time.}
          until: {type: string, examples: ['08:00'], description: End time.}
    Closing:
      type: object
      required: [group_id, month, revision, fingerprint, at, reason]
      properties:
        id: {type: integer, examples: [1], description: 'Id; only in events.'}
        seq:
          type: integer
          examples: [10482]
          description: Sequence number of the event that stored the revision; only in events.
        group_id: {type: integer, description: Id of the group.}
        month: {type: string, examples: ['2026-11'], description: 'Month.'}
        revision: {type: integer, examples: [1], description: 'Number of the revision, starting at 1.'}
        fingerprint:
          type: string
          examples: [3F2A-91C0-77DE-0B14]
          description: Hash of the group, the month, the user ids, the attendance codes and any stored minutes.
        at: {type: string, format: date-time, description: Time at which the revision was stored.}
        reason:
          type: string
          description: >-
            Reason for the revision. Empty for the first revision, and for a revision caused by a note or a correction.
    Sheet:
      type: object
      required: [group_id, name, from, to, revision, revisions, rows, totals, not_taken]
      properties:
        group_id: {type: integer, description: Id of the group.}
        name: {type: string, description: 'Name of the group.'}
        from: {$ref: '#/components/schemas/Date', description: 'First day.'}
        to: {$ref: '#/components/schemas/Date', description: 'Last day.'}
        revision: {type: integer, description: Stored revision that matches this sheet exactly; 0 for a draft.}
        fingerprint: {type: string, description: 'Fingerprint of that revision.'}
        partial:
          type: boolean
          description: >-
            True if the sheet omits days that the calling teacher may not see; otherwise omitted. A partial sheet has no
            revisions.
        revisions: {type: array, items: {$ref: '#/components/schemas/Closing'}, description: 'All revisions of the month.'}
        rows:
          type: array
          items: {$ref: '#/components/schemas/SheetRow'}
          description: One row for each person, ordered by name.
        totals: {$ref: '#/components/schemas/DayTotals', description: 'Sums of all rows.'}
        not_taken:
          type: array
          items: {$ref: '#/components/schemas/NotTakenSession'}
          description: Sessions in which at least one person has the code unknown, in ascending order.
    NotTakenSession:
      type: object
      required: [date, session]
      properties:
        date: {$ref: '#/components/schemas/Date', description: Day on which the session starts.}
        session: {type: integer, examples: [1], description: 'Number of the session within the day, starting at 1.'}
    SheetRow:
      type: object
      required: [user_id, nis, nisn, name, sex, totals]
      properties:
        user_id: {type: integer, description: Id of the user.}
        nis:
          type: string
          description: The school's pupil number (NIS). Empty if the caller has access only as the front desk.
        nisn:
          type: string
          description: National pupil number (NISN). Empty if the caller has access only as the front desk.
        name: {type: string, description: Current name.}
        sex: {type: string, enum: ['', male, female], description: Sex; empty if unknown.}
        days:
          type: array
          items: {type: array, items: {enum: [present, late, sick, excused, on_duty, absent, unknown, not_yet, no_school]}}
          description: >-
            Attendance codes for each day, only with view=days. A day on which the person was not in the group has no
            codes.
        totals: {$ref: '#/components/schemas/DayTotals', description: The person's totals.}
        not_taken:
          type: array
          items: {$ref: '#/components/schemas/NotTakenSession'}
          description: Sessions in which the person has the code unknown; omitted if there are none.
        minutes:
          $ref: '#/components/schemas/WorkMinutes'
          description: >-
            Working minutes. Included only if the month was closed with stored minutes and the sheet is not partial.
        report_card:
          $ref: '#/components/schemas/ReportCard'
          description: Report card numbers, only with view=report_card.
    ReportCard:
      type: object
      description: >-
        The numbers on the printed report card. Unlike the field totals, they include the entries of /earlier-totals.
      required: [sick, excused, absent, not_taken, earlier_totals, covered_from]
      properties:
        sick: {type: number, description: 'Sick days.'}
        excused: {type: number, description: 'Excused days.'}
        absent: {type: number, description: 'Days absent without an excuse.'}
        not_taken: {type: number, description: 'Days with the code unknown that no earlier totals cover.'}
        covered_from:
          $ref: '#/components/schemas/Date'
          description: >-
            First day from which the numbers are complete. It equals the sheet's from if every school day is covered,
            and is after the sheet's to if no day counts.
        earlier_totals:
          type: array
          items: {$ref: '#/components/schemas/IncludedTotals'}
          description: The earlier totals that are included, at most one for each semester.
    IncludedTotals:
      type: object
      required: [first, last, sick, excused, absent]
      properties:
        first: {$ref: '#/components/schemas/Date', description: 'First day of the semester.'}
        last: {$ref: '#/components/schemas/Date', description: 'Last covered day.'}
        sick: {type: integer, examples: [2], description: 'Sick days.'}
        excused: {type: integer, examples: [0], description: 'Excused days.'}
        absent: {type: integer, examples: [1], description: 'Days absent without an excuse.'}
    WorkMinutes:
      type: object
      required: [worked_minutes, late_minutes, left_early_minutes]
      properties:
        worked_minutes: {type: integer, description: 'Minutes worked in the month.'}
        late_minutes: {type: integer, description: 'Minutes late.'}
        left_early_minutes: {type: integer, description: 'Minutes left early.'}
    Timesheet:
      type: object
      required: [user_id, name, nip, revision, totals]
      properties:
        user_id: {type: integer, description: Id of the user.}
        name: {type: string, description: Current name.}
        nip: {type: string, description: Staff number (NIP); empty if there is none.}
        revision:
          type: integer
          description: Latest revision of the closed month, if it matches this person's results exactly; otherwise 0.
        fingerprint: {type: string, description: 'Fingerprint of that revision.'}
        changed:
          type: boolean
          description: >-
            True if the attendance codes or the stored minutes have changed since the month was closed; otherwise
            omitted.
        minutes_computed:
          type: boolean
          description: >-
            True if the month was closed without stored minutes; otherwise omitted. The computed minutes may then differ
            from the signed sheet.
        signed_minutes:
          $ref: '#/components/schemas/WorkMinutes'
          description: >-
            Minutes stored in the latest revision. Included only if that revision stores minutes and the sheet covers
            one group.
        partial:
          type: boolean
          description: True if the sheet omits days that the calling teacher may not see; otherwise omitted.
        days:
          type: array
          items: {$ref: '#/components/schemas/WorkDay'}
          description: One item for each day, only with view=days.
        totals: {$ref: '#/components/schemas/WorkTotals', description: The person's totals.}
    WorkDay:
      type: object
      required: [date, worked_minutes, sessions]
      properties:
        date: {$ref: '#/components/schemas/Date', description: 'Day on which the sessions start.'}
        worked_minutes: {type: integer, description: Minutes worked in all sessions of the day.}
        sessions:
          type: array
          items: {$ref: '#/components/schemas/WorkSession'}
          description: >-
            Sessions of the day. A day off has one item. The list is empty if the person was not in the department on
            that day, or if the caller may not see the day.
    WorkSession:
      type: object
      required:
        [code, kind, arrived_at, left_at, late_minutes, left_early_minutes, worked_minutes, no_check_out, running, corrected, stays,
         doubtful, break_minutes]
      properties:
        code:
          type: string
          enum: ['', present, late, sick, excused, on_duty, absent, unknown, not_yet, no_school]
          description: Attendance code, as in GET /recap; empty for a person in no group.
        kind:
          type: string
          enum: ['', present, late, sick, excused, annual_leave, official_travel, on_duty, absent, unknown]
          description: Field of totals in which the session is counted; empty if it is not counted.
        arrived_at: {type: [string, 'null'], format: date-time, description: 'First arrival.'}
        left_at:
          type: [string, 'null']
          format: date-time
          description: Last departure; null if the person returned afterwards.
        late_minutes: {type: integer, description: 'Minutes late, as in GET /days.'}
        left_early_minutes:
          type: integer
          description: Minutes left early. Unlike in GET /days, a doubtful check-in can count as the departure.
        worked_minutes:
          type: integer
          description: >-
            Total length of stays, minus break_minutes. A stay that spans two sessions is split at the start of the
            second session.
        break_minutes: {type: integer, description: Minutes deducted as a break.}
        no_check_out:
          type: boolean
          description: True if the last arrival has no departure. That arrival adds no working time.
        running:
          type: boolean
          description: True if the last arrival has no departure yet, but the person can still check out.
        corrected: {type: boolean, description: True if the session has a correction.}
        stays:
          type: array
          description: Intervals from a check-in to a check-out that count as working time, in order.
          items:
            type: object
            required: [from, until]
            properties:
              from: {type: string, format: date-time, description: 'Start, without seconds.'}
              until: {type: string, format: date-time, description: 'End, without seconds.'}
        doubtful:
          type: array
          description: Check-ins that need a manual check. To resolve them, send POST /corrections with in or out.
          items:
            type: object
            required: [at, taken_as]
            properties:
              at: {type: string, format: date-time, description: 'Time of the check-in.'}
              taken_as:
                type: string
                enum: ['', in, out]
                description: >-
                  Direction in which the check-in counts, contrary to its stored type; empty if it lies outside all
                  stays.
        remote:
          type: array
          description: Times of check-ins that may have been made away from school. They still count. Omitted if empty.
          items:
            type: object
            required: [at, why]
            properties:
              at: {type: string, format: date-time, description: 'Time of the check-in.'}
              why:
                type: string
                enum: [remote, outside]
                description: >-
                  remote: the check-in came through the tunnel, without a gate code or a location inside the school.
                  outside: its location is outside the school.
    WorkTotals:
      type: object
      required:
        [work_days, present, late, sick, excused, annual_leave, official_travel, on_duty, absent, unknown, late_minutes,
         left_early_minutes, worked_minutes, days_off_minutes, no_check_outs, doubtful, break_minutes]
      properties:
        work_days:
          type: number
          description: >-
            Sum of present, late, sick, excused, annual_leave, official_travel, on_duty and absent. On a day with two
            sessions, each counts as half a day.
        present: {type: number, description: 'Days on time.'}
        late: {type: number, description: 'Days late.'}
        sick: {type: number, description: 'Days sick.'}
        excused: {type: number, description: 'Days excused, excluding annual leave.'}
        annual_leave: {type: number, description: 'Days of annual leave (cuti). The recap counts them as excused.'}
        official_travel: {type: number, description: 'Days of official travel (dinas luar). The recap counts them as on duty.'}
        on_duty: {type: number, description: 'Days on other duty.'}
        absent: {type: number, description: 'Days absent.'}
        unknown: {type: number, description: 'Days with the code unknown. They are neither absences nor work days.'}
        late_minutes: {type: integer, description: 'Minutes late.'}
        left_early_minutes: {type: integer, description: 'Minutes left early.'}
        worked_minutes: {type: integer, description: 'Minutes worked.'}
        days_off_minutes: {type: integer, description: Part of worked_minutes that falls on days off.}
        break_minutes: {type: integer, description: 'Minutes that were deducted as breaks.'}
        no_check_outs: {type: integer, description: 'Sessions without a check-out.'}
        doubtful:
          type: integer
          description: Number of sessions with a doubtful check-in, excluding running sessions.
        remote:
          type: integer
          description: Number of check-ins that may have been made away from school. Omitted if 0.
    DayTotals:
      type: object
      required: [present, late, sick, excused, on_duty, absent, unknown, school_days, percent, exact_percent]
      properties:
        present: {type: number, description: 'Days on time. On a day with two sessions, each counts as half a day.'}
        late: {type: number, description: 'Days late.'}
        sick: {type: number, description: 'Days sick.'}
        excused: {type: number, description: 'Days excused.'}
        on_duty: {type: number, description: 'Days on school duty.'}
        absent: {type: number, description: 'Days absent without an excuse.'}
        unknown: {type: number, description: 'Days with the code unknown. They are neither absences nor school days.'}
        school_days: {type: number, description: 'Sum of present, late, sick, excused, on_duty and absent.'}
        percent:
          type: integer
          examples: [3]
          description: Sick, excused and absent days as a percentage of the school days, rounded half up.
        exact_percent: {type: number, examples: [3.04], description: 'Like percent, with two decimals.'}
    RiskLimits:
      type: object
      description: A pupil who reaches any of these limits is at risk. A limit of 0 is disabled.
      required: [absent_days, missed_percent, streak_days, late_days, trend_points]
      properties: *riskLimits
    RiskPupil:
      type: object
      required: [user_id, name, group_id, group_name, left, reasons, totals, report_card, streak, running_streak,
        trend, weeks]
      properties:
        user_id: {type: integer, examples: [7], description: 'Id of the pupil.'}
        name: {type: string, examples: [Ani], description: 'Name of the pupil.'}
        group_id: {type: integer, examples: [4], description: The pupil's last class in the period.}
        group_name: {type: string, examples: [X-1], description: 'Name of that class.'}
        left:
          type: boolean
          examples: [false]
          description: True if the pupil is deactivated, or in no class at the end of the period.
        reasons:
          type: array
          items: {type: string, enum: [absent, streak, missed, late, trend]}
          description: Limits that the pupil has reached.
        totals: {$ref: '#/components/schemas/DayTotals', description: Number of days with each attendance code.}
        report_card:
          $ref: '#/components/schemas/ReportCard'
          description: The missed days with the totals from a paper register. The limit absent_days applies to these.
        streak: {type: integer, examples: [4], description: Longest run of consecutive school days absent.}
        running_streak:
          type: integer
          examples: [0]
          description: Current run of consecutive school days absent. It includes today once today's code is absent.
        trend:
          type: [object, 'null']
          description: Change in the percentage of missed days; null with fewer than 20 school days.
          required: [earlier_percent, recent_percent, points]
          properties:
            earlier_percent:
              type: integer
              examples: [5]
              description: Percentage missed before the last 10 school days.
            recent_percent: {type: integer, examples: [40], description: Percentage missed in the last 10 school days.}
            points:
              type: integer
              examples: [35]
              description: recent_percent minus earlier_percent; negative for an improvement.
        weeks:
          type: array
          items: {$ref: '#/components/schemas/WeekTotals'}
          description: Totals for each week up to today.
    ClassWeeks:
      type: object
      required: [group_id, name, partial, totals, weeks]
      properties:
        group_id: {type: integer, examples: [4], description: 'Id of the class.'}
        name: {type: string, examples: [X-1], description: 'Name of the class.'}
        partial:
          type: boolean
          examples: [false]
          description: True if the totals omit school days that the calling teacher may not see.
        totals: {$ref: '#/components/schemas/DayTotals', description: Number of days with each attendance code.}
        weeks:
          type: array
          items: {$ref: '#/components/schemas/WeekTotals'}
          description: Totals for each week up to today.
    WeekTotals:
      type: object
      description: Totals of the requested days in one week, from Monday to Sunday.
      required: [monday, totals]
      properties:
        monday: {$ref: '#/components/schemas/Date'}
        totals: {$ref: '#/components/schemas/DayTotals', description: Number of days with each attendance code.}
    Version:
      type: object
      required: [since, week]
      properties:
        since: {$ref: '#/components/schemas/Date', description: 'First day of the version.'}
        week: {$ref: '#/components/schemas/Week'}
        breaks: {$ref: '#/components/schemas/Breaks', description: Omitted if no day has a break.}
    Breaks:
      type: array
      description: >-
        Breaks on each of the seven weekdays, Monday first. Timesheets deduct them, but they do not affect attendance
        codes.
      items:
        type: array
        description: At most one break, between the start of the day's first session and the end of its last session.
        items:
          type: object
          required: [start, end]
          properties:
            start: {type: string, examples: ['12:00'], description: Time of day; 25:00 is 01:00 on the next day.}
            end: {type: string, examples: ['13:00'], description: 'Time of day.'}
    Date: {type: string, format: date, examples: ['2026-11-23'], description: Date in the school's time zone.}
    Week:
      type: array
      items: {$ref: '#/components/schemas/Sessions'}
      description: School sessions on each of the seven weekdays, Monday first.
    Sessions:
      type: array
      items: {$ref: '#/components/schemas/Hours'}
      description: Up to two school sessions of one day, in chronological order.
    NoteContinuous:
      type: boolean
      description: >-
        True if the leave runs without interruption: the time from applies to the first day, and until to the last day.
        By default, both times apply on each day. The field is stored only if the note has a time and covers several
        days. Responses omit it unless it is true.
    NoteYields:
      type: boolean
      description: >-
        True if the person's other approved notes take priority, even if they are older. This is the default for a new
        batch; send false to override those notes. Responses omit the field unless it is true.
    NoteReason:
      type: string
      enum: ['', annual_leave, official_travel, sent_home, permit]
      description: >-
        Refines the code. annual_leave allows the code excused, official_travel allows on_duty, sent_home allows sick
        (the default) or excused, and permit allows excused (the default) or on_duty. sent_home and permit require from.
        Send "" to clear the reason. Responses omit an empty reason.
    NoteState:
      type: string
      enum: [requested, approved, refused, withdrawn]
      description: >-
        Only an approved note affects attendance codes. The default is requested for the caller's own note, and approved
        for another person's note.
    Hours:
      type: object
      required: [start, end]
      properties:
        start: {type: string, examples: ['07:00'], description: 'Time of day.'}
        tolerance: {type: integer, default: 10, description: Minutes after start during which an arrival is on time.}
        absent_from:
          type: string
          description: 'Time at which not_yet becomes absent; defaults to an hour after start.'
        end:
          type: string
          examples: ['14:15']
          description: >-
            Time of day; 31:00 is 07:00 on the next day. If the session starts in the evening, a request may also write
            this as 07:00.
        opens:
          type: integer
          default: -90
          description: >-
            Minutes from start at which the session opens for check-ins. For example, -90 is 90 minutes before start.
        closes:
          type: integer
          default: 240
          description: >-
            Minutes after end at which the session closes. A person who has not checked out by then gets the flag
            no_check_out.
        early_tolerance:
          type: integer
          default: 0
          description: 'Minutes before end from which a departure is on time.'
    Day:
      type: object
      required: [user_id, date, sessions, next_change_at]
      properties:
        user_id: {type: integer, examples: [7], description: Id of the user.}
        date: {$ref: '#/components/schemas/Date'}
        sessions:
          type: array
          items: {$ref: '#/components/schemas/Mark'}
          description: One item for each session. A day without school has a single item.
        next_change_at:
          type: [string, 'null']
          format: date-time
          description: Next time at which a code changes from not_yet to absent or unknown; null if none is due.
        pending_claims:
          type: array
          items: {type: integer}
          description: Sequence numbers of the open reviews that would change an attendance code.
    Mark:
      type: object
      required: [code, late_minutes, left_early_minutes, flags, arrived_at, left_at]
      properties:
        code:
          type: string
          enum: [present, late, sick, excused, on_duty, absent, unknown, not_yet, no_school]
          description: >-
            Attendance code. unknown means that no teacher has marked the person absent, and the check-ins do not prove
            an absence, for example because the gate was down. The web pages show it as "?".
        late_minutes:
          type: integer
          description: >-
            Minutes from the session's start to the arrival, excluding leave. It is 0 unless the code is late, and also
            0 if the code comes from a teacher's observation.
        left_early_minutes:
          type: integer
          description: Minutes from the departure to the session's end, excluding leave; 0 within the tolerance.
        flags:
          type: array
          items: {enum: [left_early, no_check_out, came_although_excused, offline, corrected, claim_pending, not_in_class, on_leave, sent_home]}
          description: Remarks on the attendance code, explained in docs/integrate/facts.md.
        arrived_at: {type: [string, 'null'], format: date-time, description: 'First arrival.'}
        left_at:
          type: [string, 'null']
          format: date-time
          description: Last departure; null if the person returned afterwards.
        not_in_class_at:
          type: string
          format: date-time
          description: Time of the roll call that set the flag not_in_class.
        leave_minutes: {type: integer, description: Minutes of the session that partial leave covers; omitted if 0.}
    FactChange:
      type: object
      required: [kind, fact]
      properties:
        kind:
          type: string
          enum: [schedule, assignment, special_day, note, correction, duty, roll_call, closing, place, guardian, notice, guardian_link,
                 bulletin, lesson, observation, earlier_totals, outage]
          description: 'Type of fact.'
        fact:
          description: The fact after the change, or before its deletion.
          anyOf:
            - {$ref: '#/components/schemas/Schedule'}
            - {$ref: '#/components/schemas/Assignment'}
            - {$ref: '#/components/schemas/SpecialDay'}
            - {$ref: '#/components/schemas/Note'}
            - {$ref: '#/components/schemas/Correction'}
            - {$ref: '#/components/schemas/Duty'}
            - {$ref: '#/components/schemas/Place'}
            - {$ref: '#/components/schemas/RollCall'}
            - {$ref: '#/components/schemas/LessonChange'}
            - {$ref: '#/components/schemas/Observation'}
            - {$ref: '#/components/schemas/Closing'}
            - {$ref: '#/components/schemas/GuardianChange'}
            - {$ref: '#/components/schemas/NoticeChange'}
            - {$ref: '#/components/schemas/BulletinChange'}
            - {$ref: '#/components/schemas/GuardianLinkChange'}
            - {$ref: '#/components/schemas/EarlierTotals'}
            - {$ref: '#/components/schemas/Outage'}
    Outage:
      type: object
      description: >-
        Records that a kiosk or an attendance machine was out of service while some groups could still arrive on time.
        Their missing check-ins then prove no absence. Outages appear only in events.
      required: [id, seq, token_id, date, from, until, group_ids]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that stored the outage.}
        token_id: {type: integer, examples: [2], description: Id of the device's token.}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the session.'}
        from: {type: string, format: date-time, description: Time from which the device was missed.}
        until: {type: string, format: date-time, description: Time from which an arrival would have been late.}
        group_ids: {type: array, items: {type: integer}, description: The groups that use the device.}
    Replaced:
      type: object
      required: [user_ids]
      properties:
        user_ids: {type: array, items: {type: integer}, description: The members who have a new link or card.}
    GuardianLink:
      type: object
      required: [user_id, url, has_phone, wrong_tries, locked, last_day, index, as_of, stale]
      properties:
        user_id: {type: integer, examples: [7], description: Id of the pupil.}
        url:
          type: string
          description: >-
            The secret link. It uses the public URL for remote access if there is one, otherwise the school's domain,
            and otherwise the host of the request.
          examples: ['https://absen.sekolah.example/family?k=01234-56789-abcde-fghjk-mnpqr-s7']
        has_phone:
          type: boolean
          description: False if no guardian has a phone number. The link cannot be opened in that case.
        wrong_tries:
          type: integer
          description: >-
            Consecutive failed attempts to enter a guardian's phone digits. The fifth failure at school locks the link.
            Failures from the internet lock it only for the internet.
        locked: {type: boolean, description: 'True if new devices cannot open the link, also after last_day.'}
        last_day:
          type: string
          format: date
          description: Last day on which new devices can open the link. Devices that have opened it keep working.
          examples: ['2026-12-22']
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    GuardianLinkChange:
      type: object
      description: A change to a guardians' link, as it appears in events. It never contains the secret.
      required: [id, seq, user_id, change, wrong_tries]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: Sequence number of the event that made the last change.}
        user_id: {type: integer, description: Id of the pupil.}
        change: {type: string, enum: [issued, replaced, unlocked, opened, wrong_digits], description: Kind of change.}
        wrong_tries:
          type: integer
          description: >-
            Consecutive failed attempts to enter a guardian's phone digits. The fifth failure at school locks the link.
            Failures from the internet lock it only for the internet.
    FieldError:
      type: object
      required: [field, code, reason]
      properties:
        field:
          type: string
          description: Name of the field or parameter; empty for the whole body or query.
          examples: [type]
        code: {type: string, description: Machine-readable error code., examples: [choice]}
        reason:
          type: string
          description: Human-readable description of the error.
          examples: ['is not one of: in, out']
    Group:
      type: object
      required: [id, name, kind, members, teachers, member_count, head_cares, created_at, updated_at]
      properties:
        id: {type: integer, description: Id of the group., examples: [4]}
        name: {type: string, description: Name of the group., examples: [X-1]}
        kind: {type: string, enum: [class, department], description: Kind of group.}
        members: {type: array, items: {type: integer}, description: Ids of the members., examples: [[7, 8]]}
        teachers:
          type: array
          items: {type: integer}
          description: Ids of the teachers who are responsible for the group.
          examples: [[2]]
        member_count: {type: integer, description: Number of members., examples: [2]}
        head_cares: *head_cares
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
    GroupChange:
      type: object
      required:
        [id, name, kind, members, teachers, created_at, updated_at, added_members, removed_members, added_teachers,
        removed_teachers]
      properties:
        id: {type: integer, description: Id of the group., examples: [4]}
        name: {type: string, description: Name of the group., examples: [X-1]}
        kind: {type: string, enum: [class, department], description: Kind of group.}
        members: {type: integer, description: Number of members., examples: [36]}
        teachers: {type: integer, description: Number of teachers., examples: [2]}
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
        added_members: {type: array, items: {type: integer}, description: Ids of added members., examples: [[7]]}
        removed_members: {type: array, items: {type: integer}, description: Ids of removed members., examples: [[8]]}
        added_teachers: {type: array, items: {type: integer}, description: Ids of added teachers., examples: [[2]]}
        removed_teachers:
          type: array
          items: {type: integer}
          description: Ids of removed teachers.
          examples: [[3]]
    GroupCount:
      type: object
      required: [id, name, kind, member_count, arrived, left, present]
      properties:
        id: {type: integer, description: Id of the group., examples: [4]}
        name: {type: string, description: Name of the group., examples: [X-1]}
        kind: {type: string, enum: [class, department], description: Kind of group.}
        member_count: {type: integer, description: Number of members., examples: [2]}
        arrived: {type: integer, description: People who arrived., examples: [1470]}
        left: {type: integer, description: People who left., examples: [0]}
        present: {type: integer, description: People who arrived and have not left., examples: [1470]}
    GroupState:
      type: object
      required: [id, name, kind, members, teachers, member_count, head_cares, created_at, updated_at, index, as_of, stale]
      properties:
        id: {type: integer, description: Id of the group., examples: [4]}
        name: {type: string, description: Name of the group., examples: [X-1]}
        kind: {type: string, enum: [class, department], description: Kind of group.}
        members: {type: array, items: {type: integer}, description: Ids of the members., examples: [[7, 8]]}
        teachers:
          type: array
          items: {type: integer}
          description: Ids of the teachers who are responsible for the group.
          examples: [[2]]
        member_count: {type: integer, description: Number of members., examples: [2]}
        head_cares: *head_cares
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    Hashes:
      type: object
      required: [node_id, index, seq, chain, state, error]
      properties:
        node_id: {type: string, description: Name of the node., examples: [n2]}
        index: {type: integer, description: Raft index that the response reflects., examples: [20931]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        chain: {type: string, description: Hash over all events up to seq.}
        state: {type: string, description: Hash over the whole state.}
        error: {type: [string, 'null'], description: Why the node could not be compared; null if it was.}
    Heads:
      type: object
      required: [arrived, left, present]
      properties:
        arrived: {type: integer, description: People who arrived., examples: [1470]}
        left: {type: integer, description: People who left., examples: [0]}
        present: {type: integer, description: People who arrived and have not left., examples: [1470]}
    IdentifierKind:
      type: string
      enum: [nis, nisn, nip, login, email, card, machine_pin, dapodik]
      description: >-
        Users can sign in with nis (the school's pupil number), nisn (national pupil number), nip (staff number), login
        or email, which share one namespace. Each other kind has its own namespace, and cannot be used to sign in.
    IdentifierValue:
      type: string
      description: >-
        Up to 64 ASCII characters; case-insensitive. Spaces in numbers are dropped. A 32-bit card number is returned as
        ten decimal digits, and a number of 5, 7 or 10 bytes as hexadecimal with the prefix 0x. In a request, a card
        number is hexadecimal if it contains a to f or begins with 0x. In events, and for callers without permission to
        read them, a card is masked as ******7489 and a PIN as ******. Sending the same masked value back changes
        nothing, and any other masked value is refused.
      examples: ['12345']
    Identifiers:
      type: array
      description: Identifiers besides the email address, at most one of each kind. Events omit an empty list.
      items:
        type: object
        required: [kind, value]
        properties:
          kind: {$ref: '#/components/schemas/IdentifierKind'}
          value: {$ref: '#/components/schemas/IdentifierValue'}
    Import:
      type: object
      required:
        [dry_run, 'on', rows, created, updated, moved, unchanged, errors, unknown, skipped, deactivated, kept_active,
        slips, items]
      properties:
        dry_run: {type: boolean, description: True if nothing was changed., examples: [false]}
        rows: {type: integer, description: Number of lines with people., examples: [1]}
        created: {type: integer, description: Number of users created., examples: [1]}
        updated: {type: integer, description: Number of users changed.}
        unchanged: {type: integer, description: Number of users who already matched the file.}
        errors: {type: integer, description: Number of refused lines.}
        unknown: {type: integer, description: 'Always 0, because an interrupted job is run again.'}
        skipped: {type: integer, description: 'Always 0, because an interrupted job is run again.'}
        moved: {type: integer, description: Number of users who leave a class.}
        deactivated: {type: integer, description: Number of users deactivated.}
        kept_active: {type: integer, description: Number of missing users who stay active because of refused lines or ignored sheets.}
        slips: {type: integer, description: Number of generated passwords.}
        'on': {type: string, description: First day in the new groups., examples: ['2027-07-12']}
        new_groups: {type: array, items: {type: string}, description: Names of the groups created.}
        ignored_columns: {type: array, items: {type: string}, description: Titles of unknown columns.}
        ignored_sheets: {type: array, items: {type: string}, description: 'Sheets that are not read, unless the parameter sheets leaves them out.'}
        items:
          type: array
          items: {$ref: '#/components/schemas/ImportRow'}
          description: Lines in the order of the file, then the deactivated users.
        active: {type: integer, description: Number of active users before the import.}
        sheets: {type: array, items: {$ref: '#/components/schemas/ImportSheet'}, description: How each sheet was read.}
        tables: {type: array, items: {$ref: '#/components/schemas/ImportTable'}, description: Tables found in the file.}
        columns: {type: array, items: {$ref: '#/components/schemas/ImportColumn'}, description: How columns were read.}
        skipped_rows:
          type: array
          items: {$ref: '#/components/schemas/ImportNote'}
          description: Lines that describe no person, such as totals and signatures, or a person who has left.
        warnings:
          type: array
          items: {$ref: '#/components/schemas/ImportNote'}
          description: >-
            Suspicious values and invalid cells that did not cause a line to be refused. The codes gains_admin and
            loses_admin name each person whose role changes to or from administrator.
        guardians: {type: integer, description: Number of guardians created or changed; omitted if there are none.}
        phone_columns:
          type: array
          items: {type: string}
          description: Titles of the columns to which phone_owner applies.
        needs:
          type: array
          items: {type: string, enum: [matches, moves_down, staff_class, admins, confirm]}
          description: >-
            What the import waits for. It then changes nothing, dry_run is true, and the lines concerned are refused with
            likely_match or unconfirmed. matches means that a question is open. moves_down means that ten pupils, or
            several and more than a fifth of the file, move to a lower grade. staff_class means that pupils join a new
            class that is named like the staff. admins and confirm occur only in a preview of the web interface.
        questions:
          type: array
          items: {$ref: '#/components/schemas/ImportQuestion'}
          description: Lines that match no user, but resemble one whom the file does not list.
        homerooms:
          type: array
          items: {$ref: '#/components/schemas/ImportHomeroom'}
          description: Classes that lose a teacher, or that gain one and then have several.
        seq: {type: integer, description: Event by which the import can be undone; omitted if there is none.}
        past_days:
          type: array
          items: {$ref: '#/components/schemas/PastDays'}
          description: People whose school days before today change; omitted if there are none.
        closed_months:
          type: array
          items: {$ref: '#/components/schemas/ClosedMonth'}
          description: Closed months whose reports change; omitted if there are none.
    PastDays:
      type: object
      required: [name, first, last, added, removed, moved]
      properties:
        id: {type: integer, description: Id of the user; omitted for a new user.}
        name: {type: string, description: Name of the user.}
        login: {type: string, description: Sign-in name of an existing user.}
        first: {type: string, description: First day that changes., examples: ['2027-01-18']}
        last: {type: string, description: Last day that changes., examples: ['2027-01-29']}
        added: {type: integer, description: Number of school days on which the user only joins groups.}
        removed: {type: integer, description: Number of school days on which the user only leaves groups.}
        moved: {type: integer, description: Number of school days on which the user changes groups.}
        leaves: {type: array, items: {type: string}, description: Names of the groups that lose past days.}
        joins: {type: array, items: {type: string}, description: Names of the groups that gain past days.}
    ClosedMonth:
      type: object
      required: [month, groups]
      properties:
        month: {type: string, description: The month., examples: ['2027-01']}
        groups:
          type: array
          description: Groups whose closed reports change.
          items:
            type: object
            required: [id, name]
            properties:
              id: {type: integer, description: Id of the group.}
              name: {type: string, description: Name of the group in its last revision.}
    ImportQuestion:
      type: object
      required: [id, row, name, role, people]
      properties:
        id: {type: string, description: Key of its answer in the parameter matches., examples: [3fa1c09b77e2]}
        sheet: {type: string, description: 'Sheet of the line, if the file has several.'}
        row: {type: integer, description: Line of the file., examples: [14]}
        name: {type: string, description: Name in the line., examples: [Muhammad Rizki]}
        login: {type: string, description: Identifier in the line.}
        role: {type: string, enum: [student, teacher, admin], description: Role of the line.}
        class: {type: string, description: Classes in the line.}
        people:
          type: array
          description: Users whom the line may be about.
          items:
            type: object
            required: [id, name, active]
            properties:
              id: {type: integer, description: Id of the user., examples: [57]}
              name: {type: string, description: Name of the user., examples: [M. Rizki]}
              login: {type: string, description: Sign-in name of the user.}
              class: {type: string, description: Names of the user's classes.}
              active: {type: boolean, description: False for a deactivated user.}
        answer: {type: string, description: 'new, or the id of the chosen user; omitted while the question is open.'}
    ImportHomeroom:
      type: object
      required: [class, before, after]
      properties:
        class: {type: string, description: Name of the class., examples: [X-1]}
        before: {type: array, items: {type: string}, description: Names of its teachers before the import.}
        after: {type: array, items: {type: string}, description: Names of its teachers after the import.}
    ImportSheet:
      type: object
      required: [read, rows]
      properties:
        name: {type: string, description: Name of the sheet; omitted unless the file is a workbook.}
        read: {type: boolean, description: True if its lines are imported., examples: [true]}
        hidden: {type: boolean, description: 'True for a hidden sheet, which is never read.'}
        left_out:
          type: string
          enum: [hidden, no_header, no_identifier, only_names, choice]
          description: >-
            Why the sheet is not read. With no_identifier and only_names, another sheet has more columns, so this one may
            repeat its people.
        rows: {type: integer, description: 'Number of lines with people, also if the sheet is left out.', examples: [1]}
        leavers: {type: integer, description: Number of these lines that are skipped because their people have left.}
        first_person: {type: string, description: Name of its first person., examples: [Ani]}
        class: {type: string, description: 'Class of all its pupils, from its heading or from the parameter sheets.'}
        classes: {type: array, items: {type: string}, description: 'Classes of its pupils, as the file spells them.'}
        filled_twice: {type: array, items: {type: string}, description: Those of its classes that another sheet fills.}
        no_header: {type: boolean, description: True if its first line is stated to be a person.}
        unknown_header: {type: string, description: 'Start of its header, if that has no known title and may be a person.'}
    ImportTable:
      type: object
      required: [row, rows]
      properties:
        sheet: {type: string, description: 'Sheet of the table, if the file has several.'}
        row: {type: integer, description: Line of the header., examples: [1]}
        rows: {type: integer, description: Number of lines with people., examples: [1]}
        role: {type: string, enum: [student, teacher], description: Default role for the new users in this table.}
        class: {type: string, description: 'Class of the table''s pupils, inferred from its heading or the sheet name.'}
        leavers:
          type: boolean
          description: True if the heading or the sheet name shows that the table lists people who have left.
    ImportColumn:
      type: object
      required: [title, field]
      properties:
        title:
          type: string
          description: 'Title of the column. A repeated title ends with the column''s position, as in "Nama #7".'
          examples: [NIPD]
        field:
          type: string
          description: >-
            Meaning of the column: name, nis, nisn, nip, nuptk, email, login, role, class, homeroom, groups, sex, card,
            machine_pin, password, status, dapodik, nis_nisn, nisn_nis, nip_nuptk, year, year_class, duty, post, male,
            female, left, father_name, father_phone, mother_name, mother_phone, parent_name, parent_phone, guardian_name,
            guardian_phone, phone, telephone, section, new_role, hadir_id or ignore. new_role chooses between pupil and
            teacher, only for a new user. hadir_id identifies a person in the file of GET /users/export.
          examples: [nis]
    ImportNote:
      type: object
      required: [code, reason]
      properties:
        sheet: {type: string, description: 'Sheet of the line, if the file has several.'}
        row: {type: integer, description: Line of the file; omitted for the file as a whole., examples: [2]}
        text: {type: string, description: 'Name of the person, or the beginning of the line.', examples: [Ani]}
        field: {type: string, description: Affected column., examples: [email]}
        code: {type: string, description: Machine-readable cause., examples: [email]}
        args: {type: array, items: {type: string}, description: Values that the reason quotes.}
        reason: {type: string, description: Human-readable cause., examples: [needs the form name@domain]}
        left_out: {type: string, description: 'Text of the cell, if it was not imported.'}
    ImportRow:
      type: object
      required: [status]
      properties:
        row:
          type: integer
          description: >-
            Line number in the file, starting at 1 and counting the header. Omitted only for a deactivated user.
          examples: [2]
        status:
          type: string
          enum: [created, updated, moved, unchanged, deactivated, error]
          description: Outcome.
        id: {type: integer, description: Id of the user., examples: [7]}
        field: {type: string, description: Invalid column., examples: [email]}
        sheet: {type: string, description: 'Sheet of the line, if the file has several.'}
        name: {type: string, description: Name of the person., examples: [Ani]}
        old_name: {type: string, description: 'Name before the import, if it differs.'}
        login: {type: string, description: Identifier to sign in with., examples: ['12345']}
        role: {type: string, enum: [student, teacher, admin], description: Role after the import.}
        old_role: {type: string, enum: [student, teacher, admin], description: 'Role before the import, if it differs.'}
        non_teaching: {type: boolean, description: True for a new user whom the import marks as not teaching.}
        class: {type: string, description: Names of the user's classes., examples: [X-1]}
        old_class: {type: string, description: Names of the classes before a move.}
        changed: {type: array, items: {type: string}, description: Fields of an existing user that change.}
        password: {type: string, description: Generated password; omitted in a dry run.}
        code: {type: string, description: Machine-readable error code., examples: [missing]}
        args: {type: array, items: {type: string}, description: Values that the reason quotes.}
        reason: {type: string, description: Human-readable description of the error., examples: [is missing]}
    Job:
      type: object
      required: [id, kind, state, owner_id, tries, created_at, ended_at, kept_until, progress, status_url]
      properties:
        id: {type: string, description: 'Id of the job, the same on every node.', examples: [n1-1795388400000001]}
        kind: {type: string, enum: [report, recap, import, bundle, machine_file, webhook, bulk], description: Kind of job.}
        state:
          type: string
          enum: [waiting, running, retrying, done, failed]
          description: State of the job. A failed job waits for an administrator.
        owner_id: {type: integer, description: User who started the job., examples: [1]}
        tries: {type: integer, description: Number of failed attempts., examples: [0]}
        reason: {type: string, description: Error of the last attempt.}
        created_at:
          oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]
          description: Time at which the job was started.
        ended_at:
          oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]
          description: Time at which the job was done or failed.
        kept_until:
          oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]
          description: Time at which the job and its result are deleted.
        progress:
          oneOf: [{$ref: '#/components/schemas/JobProgress'}, {type: 'null'}]
          description: Progress of a running job, if known.
        seq: {type: integer, description: Newest event that the result reflects., examples: [10482]}
        bytes: {type: integer, description: Size of the result in bytes., examples: [512]}
        status_url: {type: string, description: URL of the job., examples: [/api/v1/jobs/n1-1795388400000001]}
        result_url:
          type: string
          description: URL of the result.
          examples: [/api/v1/jobs/n1-1795388400000001/result]
        queue_id:
          type: string
          description: Id for POST /queue/retry and /queue/dismiss.
          examples: [n1/1795388400000001]
    JobProgress:
      type: object
      required: [done, of]
      properties:
        done: {type: integer, description: Lines processed., examples: [120]}
        of: {type: integer, description: Lines in total., examples: [900]}
    Jobs:
      type: object
      required: [items, not_asked]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Job'}, description: 'Jobs, newest first.'}
        not_asked: {type: array, items: {type: string}, description: Nodes that could not be reached.}
    Journal:
      type: object
      required: [node_id, items, next_cursor]
      properties:
        node_id: {type: string, description: Name of the node., examples: [n2]}
        items: {type: array, items: {$ref: '#/components/schemas/JournalRow'}, description: Items of this page.}
        next_cursor:
          type: [string, 'null']
          description: Cursor of the next page; null on the last page.
          examples: ['10482']
    JournalRow:
      type: object
      required: ['no', first, last, count, why, status, from]
      properties:
        'no': {type: integer, description: Number of the row in the node's journal., examples: [318]}
        first:
          $ref: '#/components/schemas/Time'
          description: Time of the request on the node's clock. In a summary row, the time of the first request.
        last: {$ref: '#/components/schemas/Time', description: 'In a summary row, the time of the last request.'}
        count: {type: integer, description: Number of requests that the row stands for., examples: [1]}
        why: {type: string, description: 'Problem code, sign_in_failed or replayed.', examples: [sign_in_failed]}
        status: {type: integer, description: HTTP status of the response., examples: [401]}
        from:
          type: string
          description: >-
            Address of the client. A summary row contains the clients' network, or is empty if there are several
            networks.
          examples: ['203.0.113.7']
        principal: {type: string, description: User or device that sent the request., examples: [user:7]}
        tried:
          type: string
          description: Login of a sign-in attempt, shortened.
          examples: [ani@sekolah.test]
        action: {type: string, description: Method and route., examples: [POST /api/v1/session]}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        request_id: {type: string, description: 'Request id, as in the log.', examples: ['0123456789abcdef01234567']}
    Latency:
      type: object
      required: [total, forward, commit]
      properties:
        total: {type: number, description: Total time., examples: [4.1]}
        forward: {type: number, description: Time spent forwarding to the leader and back., examples: [0.6]}
        commit: {type: number, description: Time from the proposal to the decision., examples: [2.9]}
    Leadership:
      type: object
      required: [leader_id, term]
      properties:
        leader_id:
          type: [string, 'null']
          description: Name of the leader; null if this node knows none.
          examples: [n1]
        term: {type: integer, description: Raft term., examples: [7]}
    MembershipChange:
      type: object
      required: [group_id, users, since]
      properties:
        group_id: {type: integer, description: Id of the group., examples: [4]}
        users: {type: array, items: {type: integer}, description: Ids of the users., examples: [[7]]}
        as_teachers: {type: boolean, description: True if the users join as the group's teachers.}
        since: {type: string, description: First day in the group., examples: ['2027-07-12']}
        until:
          type: string
          description: First day on which the users no longer belong to the group.
          examples: ['2028-07-10']
    Promotion:
      type: object
      required: [from, 'on', users]
      properties:
        from: {type: integer, description: Id of the old class., examples: [4]}
        to: {type: integer, description: Id of the new class; omitted for graduates., examples: [14]}
        'on': {type: string, description: First day in the new class., examples: ['2027-07-12']}
        users: {type: array, items: {type: integer}, description: Ids of the promoted users., examples: [[7]]}
        stayed:
          type: array
          items: {type: integer}
          description: Ids of the users who were left out because they move up on another day. Only in the response.
          examples: [[8]]
    Sex: {type: string, enum: [male, female], description: 'Sex, for class lists; omitted if it is not known.'}
    Nickname:
      type: string
      maxLength: 200
      description: >-
        Name with which the web pages greet the user. An empty string removes it, and responses then omit the field.
      examples: [Bu Dewi]
    NonTeaching:
      type: boolean
      description: >-
        True for a user with the role teacher who enters no lessons, such as a clerk. It is false by default, and always
        false for other roles. Responses omit it if it is false.
    Membership:
      type: object
      required: [id, name, kind, as, since]
      properties:
        id: {type: integer, description: Id of the group., examples: [4]}
        name: {type: string, description: Name of the group., examples: [X-1]}
        kind: {type: string, enum: [class, department], description: Kind of group.}
        as: {type: string, enum: [member, teacher], description: How the user belongs to the group.}
        since: {type: string, description: First day in the group., examples: ['2026-07-13']}
        until:
          type: string
          description: First day on which the user no longer belongs to the group.
          examples: ['2027-07-12']
    MinuteCount:
      type: object
      required: [minute, in, out]
      properties:
        minute: {type: integer, description: Minute of the day., examples: [418]}
        in: {type: integer, description: Accepted check-ins., examples: [1482]}
        out: {type: integer, description: Accepted check-outs., examples: [0]}
    Node:
      type: object
      required:
        [id, server_id, address, http, state, voter, reachable, last_contact_ms, commit, applied, seq, lag,
        connections, outbox, version, level, started_at, replica, healthy, disk_low, disk_free_bytes]
      properties:
        id: {type: string, description: Name of the node., examples: [n2]}
        server_id:
          type: string
          description: Id of the node's data directory. A wiped node gets a new one.
          examples: [n1-5f0c]
        address: {type: string, description: Address for other nodes., examples: ['10.0.0.1:7400']}
        http: {type: string, description: Base URL for clients., examples: [http://10.0.0.1:8080]}
        state:
          type: string
          enum: [leader, follower, candidate, joining, stopping, down]
          description: State of the node.
        voter: {type: boolean, description: True if the node has a vote., examples: [true]}
        reachable: {type: boolean, description: True if the node has responded recently., examples: [true]}
        last_contact_ms:
          type: [integer, 'null']
          description: Milliseconds since the node's last response; null if it has never responded.
          examples: [12]
        commit: {type: integer, description: Raft index known to be committed., examples: [20931]}
        applied: {type: integer, description: Applied raft index., examples: [20931]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        lag:
          type: integer
          description: Number of events by which the node lags behind the newest known event.
          examples: [0]
        connections: {type: integer, description: Number of stream clients.}
        outbox: {type: integer, description: Number of queued check-ins.}
        received:
          type: integer
          description: Number of check-ins that the node has received since its start. Omitted if it is unknown.
        version: {type: string, description: Version of hadir., examples: ['1.0.0']}
        level:
          type: integer
          description: Highest command level that the node understands, which is the version of the replicated commands.
          examples: [20]
        started_at:
          oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]
          description: Start time; null when unknown.
        replica: {type: boolean, description: True for a permanent read replica., examples: [false]}
        paired:
          type: boolean
          description: True if the node gets a vote only when the number of voters is then odd.
          examples: [false]
        healthy: {type: boolean, description: True if the leader reports this node as healthy., examples: [true]}
        disk_low:
          type: boolean
          description: True if the disk is nearly full, so that the node refuses writes.
          examples: [false]
        stall:
          type: string
          description: >-
            Why a responding node makes no progress: disk (a write hangs), undecided (it is the leader, but decides
            nothing) or behind (it does not catch up). Omitted if the node is not stalled.
          examples: [disk]
        damaged:
          type: boolean
          description: Present and true while the node's data is damaged and it has no healthy copy from another node yet.
          examples: [true]
        disk_free_bytes:
          type: integer
          description: Free disk space in bytes; 0 if it is not monitored.
          examples: [53687091200]
        log_write_ms:
          type: number
          description: >-
            Typical duration of the node's recent synced log writes, in milliseconds. Omitted if it is unknown, such as
            for a node that is unreachable or idle.
          examples: [1.85]
        slow_disk:
          type: boolean
          description: Present and true while the node's log writes are slow. The node keeps working.
          examples: [true]
        round_trip_ms:
          type: number
          description: >-
            Typical recent round trip from the responding node, in milliseconds. Omitted if it is unknown, and for the
            responding node itself.
          examples: [0.42]
        slow_link:
          type: boolean
          description: Present and true while round trips from the responding node are slow. The node keeps working.
          examples: [true]
    NodeCount:
      type: object
      required: [node_id, in, out]
      properties:
        node_id: {type: string, description: Name of the node., examples: [n2]}
        in: {type: integer, description: Accepted check-ins., examples: [1482]}
        out: {type: integer, description: Accepted check-outs., examples: [0]}
    NodeHealth:
      type: object
      required: [id, state, reachable, lag]
      properties:
        id: {type: string, description: Name of the node., examples: [n2]}
        state:
          type: string
          enum: [leader, follower, candidate, joining, stopping, down]
          description: State of the node.
        reachable: {type: boolean, description: True if the node has responded recently., examples: [true]}
        lag:
          type: integer
          description: Number of events by which the node lags behind the newest known event.
          examples: [0]
    Offset:
      type: object
      required: [from, offset_s]
      properties:
        from: {$ref: '#/components/schemas/Time', description: Time from which the offset applies.}
        offset_s: {type: integer, description: Seconds east of UTC., examples: [25200]}
    Params:
      type: object
      required: [window_ms, skew_ms, deferral_ms, key_retention_ms, export_margin, time_zone, offsets]
      properties:
        window_ms:
          type: integer
          description: Minimum time between two accepted check-ins of a person in one direction.
          examples: [300000]
        skew_ms: {type: integer, description: Maximum difference between the clocks of nodes., examples: [2000]}
        deferral_ms:
          type: integer
          description: Maximum age at which a check-in is decided without a review.
          examples: [604800000]
        key_retention_ms: {type: integer, description: How long idempotency keys are kept., examples: [691200000]}
        keep_years:
          type: integer
          description: Number of finished school years that are kept; all if omitted.
          examples: [5]
        coordinate_days:
          type: integer
          description: >-
            Days for which coordinates are kept. If the field is omitted, the period is 30 days, except that a school
            upgraded from 0.1.0 keeps all coordinates and school years.
          examples: [60]
        counts_from:
          type: string
          description: First day on which attendance counts, or undecided. Omitted if every day counts.
          examples: ['2026-07-20']
        no_requests: {type: boolean, description: True if pupils cannot request leave themselves., examples: [true]}
        export_margin:
          type: integer
          description: Number of events that are kept before the position of the slowest export target.
          examples: [10000]
        school_name:
          type: string
          description: Name of the school on web pages and printouts.
          examples: [SMAN 1 Contoh]
        time_zone: {type: string, description: Time zone of the school., examples: [Asia/Jakarta]}
        offsets:
          type: array
          items: {$ref: '#/components/schemas/Offset'}
          description: Offsets of the zone from UTC.
    Present:
      type: object
      required: [user_id, name, connections, nodes]
      properties:
        user_id: {type: integer, description: Id of the user., examples: [7]}
        name: {type: string, description: Name of the person., examples: [Ani]}
        connections: {type: integer, description: Number of connections of the user., examples: [2]}
        nodes:
          type: array
          items: {type: string}
          description: Nodes that the user is connected to.
          examples: [[n1, n2]]
    Problem:
      type: object
      required: [type, title, status, code]
      properties:
        type: {type: string, description: URI of the kind of problem., examples: [urn:hadir:problem:not_found]}
        title: {type: string, description: Human-readable summary of the problem., examples: [Not found]}
        status: {type: integer, description: HTTP status of the response., examples: [404]}
        detail: {type: string, description: Human-readable explanation.}
        instance:
          type: string
          description: Request id, as in the log.
          examples: [urn:hadir:request:0123456789abcdef01234567]
        code: {type: string, description: Machine-readable problem code., examples: [not_found]}
        errors: {type: array, items: {$ref: '#/components/schemas/FieldError'}, description: Invalid fields.}
        key: {type: string, description: Idempotency key under which to retry the request.}
        lesson_id: {type: integer, description: 'With the code lesson_exists, the id of the existing lesson.'}
        became: {type: string, description: Type of the event that resolved the review., examples: [review.accepted]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
    Queue:
      type: object
      required: [nodes, redis, failed]
      properties:
        nodes:
          type: array
          items: {$ref: '#/components/schemas/QueueNode'}
          description: All nodes, starting with the responding node.
        redis:
          oneOf: [{$ref: '#/components/schemas/QueueRedis'}, {type: 'null'}]
          description: Copies and jobs in Redis, of all nodes; null without Redis or while it is unreachable.
        failed:
          type: array
          items: {$ref: '#/components/schemas/QueueFailed'}
          description: >-
            Failed check-ins and jobs, which an administrator must retry or dismiss. The list contains at most 100 of
            each kind per node, and as many from Redis.
    QueueAct:
      type: object
      required: [done, not_asked]
      properties:
        done: {type: integer, description: Number of entries acted on., examples: [1]}
        not_asked:
          type: array
          items: {type: string}
          description: Nodes that could not be reached. Includes redis if Redis could not be reached.
    QueueFailed:
      type: object
      required: [id, where, failed_at, reason]
      properties:
        id: {type: string, description: Id for retry and dismiss., examples: [n1/17]}
        where: {type: string, description: 'Name of the node, or redis.', examples: [n1]}
        principal: {type: string, description: User or device that sent the request., examples: [user:7]}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        user_id: {type: integer, description: Id of the user., examples: [7]}
        type: {type: string, enum: [in, out], description: 'Direction: in for an arrival, out for a departure.'}
        received_at: {$ref: '#/components/schemas/Time', description: Time of receipt by the node's clock.}
        failed_at: {$ref: '#/components/schemas/Time', description: Time at which the entry failed.}
        reason: {type: string, description: 'Why the entry cannot be decided; for a job, its kind and error.'}
    QueueImport:
      type: object
      required: [taken, known, errors]
      properties:
        taken: {type: integer, description: Number of check-ins that this request has queued., examples: [1]}
        known: {type: integer, description: Number of check-ins that were already known.}
        errors: {type: array, items: {$ref: '#/components/schemas/QueueRowErrors'}, description: Refused entries.}
    QueueNode:
      type: object
      required: [id, waiting, set_aside, bytes, oldest_age_ms, decided, per_second, empty_in_s, waits, mirror]
      properties:
        id: {type: string, description: Name of the node., examples: [n1]}
        error: {type: string, description: Why the node could not be queried., examples: [node cannot be reached]}
        waiting: {type: integer, description: Number of queued check-ins., examples: [3]}
        set_aside:
          type: integer
          description: Number of failed check-ins that wait for an administrator.
          examples: [1]
        bytes: {type: integer, description: Size of the queue in bytes., examples: [512]}
        oldest_age_ms: {type: integer, description: Age of the oldest queued check-in in milliseconds.}
        decided:
          type: integer
          description: Number of queued check-ins decided since the node started.
          examples: [120]
        per_second: {type: number, description: Recent number of queued check-ins decided per second., examples: [12.5]}
        empty_in_s:
          type: [integer, 'null']
          description: Estimated seconds until the queue is empty; null when unknown.
          examples: [4]
        waits:
          oneOf: [{$ref: '#/components/schemas/QueueWaits'}, {type: 'null'}]
          description: Waiting times of up to 1,024 check-ins decided in the last hour; null if there are none.
        unusable: {type: string, description: Why the node cannot queue check-ins.}
        mirror:
          oneOf: [{$ref: '#/components/schemas/QueueRoute'}, {type: 'null'}]
          description: Connection to Redis; null without Redis.
    QueueRedis:
      type: object
      required: [scheduled, pending, active, retry, archived]
      properties:
        scheduled:
          type: integer
          description: Number of copies of queued check-ins that are not due for processing yet.
          examples: [3]
        pending: {type: integer, description: Copies and jobs that are ready to be processed.}
        active: {type: integer, description: Copies and jobs that are being processed.}
        retry: {type: integer, description: Copies and jobs that will be retried.}
        archived: {type: integer, description: Unusable copies and failed jobs.}
    QueueRoute:
      type: object
      required: [up, fsync]
      properties:
        up: {type: boolean, description: True while the connection works., examples: [true]}
        fsync: {type: boolean, description: True if copies survive a power failure., examples: [true]}
        why: {type: string, description: Why the connection does not work.}
    QueueRowErrors:
      type: object
      required: [row, reason]
      properties:
        row: {type: integer, description: 'Position in entries, from 1.', examples: [1]}
        reason: {type: string, description: Reason.}
    QueueWaits:
      type: object
      required: [count, median_ms, p99_ms]
      properties:
        count: {type: integer, description: Number of check-ins measured., examples: [120]}
        median_ms: {type: integer, description: Median waiting time in milliseconds., examples: [850]}
        p99_ms: {type: integer, description: '99th percentile of the waiting time in milliseconds.', examples: [4200]}
    Queued:
      type: object
      required: [status, key, status_url, received_at, copies]
      properties:
        status: {type: string, enum: [queued], description: 'The check-in is stored, but not decided yet.'}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        status_url:
          type: string
          description: URL of the check-in's status, on any node.
          examples: [/api/v1/checkins/01930000-0000-7000-8000-000000000001]
        received_at:
          $ref: '#/components/schemas/Time'
          description: Time of receipt. The check-in counts at this time.
        copies:
          type: array
          items: {$ref: '#/components/schemas/Copy'}
          description: Where copies of the check-in are stored.
        likely_duplicate:
          type: boolean
          description: True if this node knows an accepted check-in within the duplicate window.
          examples: [true]
        reason:
          type: string
          enum: [set_aside]
          description: Included if the check-in has failed, and waits for an administrator.
    Refusal:
      type: object
      required: [command, reason]
      properties:
        command: {type: string, description: Refused command., examples: [put_user]}
        reason: {type: string, description: Reason., examples: [email_taken]}
        subject: {type: integer, description: Id of the subject., examples: [7]}
    Removed:
      type: object
      required: [removed, leader_id, term]
      properties:
        removed: {type: string, description: Server id of the removed node., examples: [n3-6f0c2d4e8a1b3c5d]}
        leader_id:
          type: [string, 'null']
          description: Name of the leader; null if this node knows none.
          examples: [n1]
        term: {type: integer, description: Raft term., examples: [7]}
    Resolved:
      type: object
      required: [review_of, became, seq, key]
      properties:
        review_of: {type: integer, description: Event that was reviewed., examples: [10484]}
        became: {type: string, description: Type of the event that resolved the review., examples: [review.accepted]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        attendance:
          $ref: '#/components/schemas/Attendance'
          description: The new record or, for a duplicate, the record that it conflicts with.
        delta_ms:
          type: integer
          description: Time between a duplicate and the record that it conflicts with, in milliseconds.
          examples: [1200]
    Restored:
      type: object
      required: [epoch, seq, waiting, backup]
      properties:
        epoch:
          type: string
          description: Id of the history, which changes with a restore or a recovery.
          examples: [c7f2-1]
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        waiting:
          type: array
          items: {type: string}
          description: Nodes that have not received the backup yet.
          examples: [[]]
        backup: {$ref: '#/components/schemas/Backup', description: The restored backup.}
    SecretChange:
      type: object
      required: [name, id]
      properties:
        name: {type: string, description: Name of the secret., examples: [session]}
        id: {type: integer, description: Number of the change., examples: [9]}
        dropped_previous:
          type: boolean
          description: True if the previous secret is no longer valid.
          examples: [true]
    Session:
      type: object
      required: [expires_at, user]
      properties:
        token:
          type: string
          description: 'Session token for Authorization: Bearer, valid on every node.'
          examples: [hs1.AAAA…]
        expires_at: {$ref: '#/components/schemas/Time', description: Time at which the session ends; the year 9999 for an API token.}
        user: {$ref: '#/components/schemas/User', description: User who is signed in.}
        must_change_password:
          type: boolean
          description: >-
            True if the password was set by another user, or can be guessed from the user's or the school's names and
            numbers; otherwise omitted. The client should ask for a new password.
          examples: [true]
    ListedSession:
      type: object
      required: [id, device, created_at, expires_at, current]
      properties:
        id: {type: string, description: Id of the session., examples: [9f3c01d27ab45e60]}
        device: {type: string, description: Browser and operating system; empty if unknown., examples: ['Chrome, Android']}
        created_at: {$ref: '#/components/schemas/Time', description: Time of the sign-in.}
        expires_at: {$ref: '#/components/schemas/Time', description: Time at which the session ends.}
        current: {type: boolean, description: True if this request uses the session., examples: [true]}
        from_outside:
          type: boolean
          description: True if the sign-in came through a tunnel; otherwise omitted.
          examples: [true]
    SessionEnd:
      type: object
      required: [user_id, session_id]
      properties:
        user_id: {type: integer, description: User whose session ended., examples: [7]}
        session_id: {type: string, description: Id of the session., examples: [9f3c01d27ab45e60]}
    SessionsChange:
      type: object
      required: [user_id, epoch]
      properties:
        user_id: {type: [integer, 'null'], description: User whose sessions ended; null for all users., examples: [7]}
        epoch: {type: integer, description: Sessions of earlier epochs have ended., examples: [4]}
    Stats:
      type: object
      required: [date, time_zone, in, out, people, types, nodes, minutes, groups, index, as_of, stale, incomplete]
      properties:
        date: {type: string, description: Date in the school's time zone., examples: ['2026-11-23']}
        time_zone: {type: string, description: Time zone of the school., examples: [Asia/Jakarta]}
        in: {type: integer, description: Accepted check-ins., examples: [1482]}
        out: {type: integer, description: Accepted check-outs., examples: [0]}
        people:
          $ref: '#/components/schemas/Heads'
          description: >-
            Number of people, each counted once. A person in an overnight session is counted by that session's records.
        types:
          type: object
          description: Decisions about check-ins, by type of event.
          examples: [{attendance.accepted: 1482}]
          additionalProperties: {type: integer}
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeCount'}, description: Records by receiving node.}
        minutes:
          type: array
          items: {$ref: '#/components/schemas/MinuteCount'}
          description: Records by minute, without empty minutes.
        groups:
          type: array
          items: {$ref: '#/components/schemas/GroupCount'}
          description: Today's counts for each group.
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
        incomplete: {$ref: '#/components/schemas/Incomplete'}
    Sync:
      type: object
      required: [handled_by, leader, term, index, seq, forwarded, latency_ms]
      properties:
        handled_by: {type: string, description: Node that received the request., examples: [n2]}
        leader: {type: string, description: Name of the leader., examples: [n1]}
        term: {type: integer, description: Raft term., examples: [7]}
        index: {type: integer, description: Raft index that the response reflects., examples: [20931]}
        seq:
          type: integer
          description: Sequence number of the event. Events are numbered without gaps.
          examples: [10482]
        forwarded: {type: boolean, description: True if the request was forwarded to the leader., examples: [true]}
        latency_ms: {$ref: '#/components/schemas/Latency', description: Duration of each part in milliseconds.}
    Tap:
      type: object
      required: [user_id, type, timestamp, day, minute, latitude, longitude, accuracy_m, received_at, proposed_at]
      properties:
        user_id: {type: integer, description: Id of the user; 0 for an unknown card or PIN., examples: [7]}
        by_machine: {type: boolean, description: True if an attendance machine uploaded the check-in., examples: [true]}
        by_card: {type: boolean, description: True if a device has read a card., examples: [true]}
        type: {type: string, enum: [in, out], description: 'Direction: in for an arrival, out for a departure.'}
        timestamp: {$ref: '#/components/schemas/Time', description: 'Time of the check-in, as decided.'}
        day: {type: string, description: Date in the school's time zone., examples: ['2026-11-23']}
        minute: {type: integer, description: Minute of the day., examples: [418]}
        latitude:
          type: [number, 'null']
          description: Degrees with up to seven decimals; null when unknown or expired (by default after 30 days).
          examples: [-6.2009]
        longitude:
          type: [number, 'null']
          description: Degrees with up to seven decimals; null when unknown or expired (by default after 30 days).
          examples: [106.8451]
        accuracy_m: {type: [number, 'null'], description: Accuracy in metres; null when unknown or expired (by default after 30 days)., examples: [18]}
        location_error: {type: string, enum: [denied, unavailable, timeout], description: Why there is no location.}
        place:
          type: string
          enum: [inside, outside, uncertain]
          description: As in a record's evidence; omitted if unknown.
        gate_code: {type: boolean, description: As in a record's evidence; omitted if false.}
        from_outside: {type: boolean, description: As in a record's evidence; omitted if false.}
        device:
          type: string
          enum: [known, new, shared]
          description: As in a record's evidence; omitted if the value is none.
        online_at:
          $ref: '#/components/schemas/Time'
          description: >-
            For an offline claim, a time between the claimed time and the delivery at which the sender was online.
            Omitted if no such time is known.
        sent_by:
          type: string
          description: Original sender of the check-in, in an event that decides a review.
          examples: ['user:7']
        received_at:
          $ref: '#/components/schemas/Time'
          description: >-
            Time of receipt on the node's clock. The end of the year 9999 means that version 0.4.0 lost the time.
        proposed_at: {$ref: '#/components/schemas/Time', description: Time at which the leader proposed the check-in.}
        client_time: {$ref: '#/components/schemas/Time', description: Time by the client's clock; evidence only.}
        offline:
          type: boolean
          description: True for a check-in that was stored without a connection and sent later.
        claimed_at: {$ref: '#/components/schemas/Time', description: Time that an offline check-in claims.}
        claim_trusted:
          type: boolean
          description: True if a device token sent the claimed time; false if a user sent it.
        recorded:
          type: boolean
          description: True for a check-in that was queued until there was a leader.
          examples: [true]
        wall_clock:
          type: boolean
          description: True if the time comes from the node's wall clock because the node restarted meanwhile.
          examples: [true]
        time_given:
          type: boolean
          description: True if the administrator who accepted the review entered the timestamp.
          examples: [true]
        reason: {type: string, description: 'Reason, as a stable code.'}
        winner: {type: integer, description: Record that a duplicate conflicts with., examples: [10482]}
        delta_ms:
          type: integer
          description: Time between a duplicate and the record that it conflicts with, in milliseconds.
          examples: [1200]
        first_seen_at:
          $ref: '#/components/schemas/Time'
          description: >-
            Earliest known arrival, from which lateness is computed. Earlier than timestamp if an older check-in was
            delivered later.
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
        copy_of:
          type: integer
          description: >-
            First decision about the same check-in, if this event is about a copy that another node received earlier.
          examples: [10482]
        review_of: {type: integer, description: Event that was reviewed., examples: [10484]}
        received_by: {type: string, description: Node that received the check-in., examples: [n2]}
        note: {type: string, description: 'Reason, in a sentence.', examples: [seen at the gate]}
    Ticket:
      type: object
      required: [ticket, expires_at, node_id]
      properties:
        ticket:
          type: string
          description: Value of the parameter ticket.
          examples: [YWJjZGVmZ2hpamtsbW5vcHFyc3R1dnd4]
        expires_at: {$ref: '#/components/schemas/Time', description: Time at which the ticket expires.}
        node_id: {type: string, description: Node that created the ticket., examples: [n2]}
    Token:
      type: object
      required: [id, name, groups, scope, revoked, created_at, updated_at]
      properties:
        id: {type: integer, description: Id of the device token., examples: [2]}
        name: {type: string, description: Name of the device., examples: [gate]}
        groups:
          type: array
          items: {type: integer}
          description: Ids of the groups whose members the device may check in or show; empty for everyone.
          examples: [[4]]
        revoked: {type: boolean, description: True if the token was revoked., examples: [false]}
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
        token:
          type: string
          description: Secret of the token, returned only when it is created.
          examples: [hd1.AAAA]
        scope: {$ref: '#/components/schemas/TokenScope'}
        pairing_code:
          type: string
          description: Code for one display, kiosk or gate screen, returned only when it is created.
          examples: ['042917']
        pair_by:
          $ref: '#/components/schemas/Time'
          description: Time at which the pairing code expires; omitted once the code is used.
        serial: {$ref: '#/components/schemas/Serial'}
        direction: {$ref: '#/components/schemas/MachineDirection'}
        owner_id: {type: integer, description: Administrator for whom an API token acts., examples: [1]}
    TokenChange:
      type: object
      required: [id, name, groups]
      properties:
        id: {type: integer, description: Id of the device token., examples: [2]}
        name: {type: string, description: Name of the device., examples: [gate]}
        groups:
          type: array
          items: {type: integer}
          description: Ids of the groups whose members the device may check in or show; empty for everyone.
          examples: [[4]]
        revoked: {type: boolean, description: True if the token was revoked., examples: [false]}
        scope: {$ref: '#/components/schemas/TokenScope'}
        owner_id: {type: integer, description: Administrator for whom an API token acts., examples: [1]}
    TokenScope:
      type: string
      enum: [checkin, display, kiosk, machine, gate, api]
      description: >-
        What the token is for. checkin (the default): a device that checks people in. display: a wall display with
        counts. kiosk: the page /kiosk. machine: an attendance machine. gate: a screen that shows gate codes. api: a
        script with an administrator's permissions.
      examples: [checkin]
    Serial:
      type: string
      description: Serial number of an attendance machine. It is the machine's only credential.
      examples: [CKJF192960123]
    MachineDirection:
      type: string
      enum: [schedule, button]
      description: >-
        What determines whether a machine's check-in is an arrival or a departure: the person's schedule (the default),
        or the button that they pressed.
      examples: [schedule]
    Machine:
      type: object
      required: [token, stamp, waiting, memory]
      properties:
        token: {$ref: '#/components/schemas/Token', description: Device token of the machine.}
        stamp:
          type: string
          description: Position up to which the machine has uploaded its log; initially empty.
          examples: ['9999']
        waiting:
          type: integer
          description: Number of uploaded lines that await an administrator's decision.
          examples: [30000]
        contact:
          $ref: '#/components/schemas/Contact'
          description: The machine's last request; omitted if no node remembers a request.
        memory:
          type: string
          enum: [wanted, refused, asked]
          description: >-
            State of the request for the machine's full log. wanted: the machine has not received it yet. refused: the
            machine cannot carry it out. asked: the machine has received it.
        access_control: {type: boolean, description: True if the machine is in access-control mode; otherwise omitted.}
        address:
          type: string
          description: The confirmed IP address or network; omitted until there is one.
          examples: [192.168.9.20]
        new_address:
          type: string
          description: Unconfirmed address from which the machine now calls. It keeps its lines meanwhile.
          examples: [192.168.9.31]
    Contact:
      type: object
      required: [serial, address, at]
      properties:
        serial: {$ref: '#/components/schemas/Serial'}
        address: {type: string, description: IP address of the machine., examples: [192.168.9.20]}
        at: {$ref: '#/components/schemas/Time', description: Time of the request.}
        clock_ahead_minutes:
          type: integer
          description: >-
            Minutes by which the machine's newest line was ahead of its time of receipt; omitted if the difference is
            within two minutes. It is negative for a slow clock, or for a line that the machine sent late.
          examples: [60]
    MachineFile:
      type: object
      required: [dry_run, accepted, known, waiting, unshifted, ambiguous, older, unreadable]
      properties:
        dry_run: {type: boolean, description: True if nothing was stored.}
        accepted: {type: integer, description: Lines that became check-ins., examples: [812]}
        known: {type: integer, description: Lines that were decided before., examples: [30000]}
        waiting: {type: integer, description: Lines that await an administrator's decision., examples: [12]}
        unshifted:
          type: integer
          description: >-
            Lines that cannot count yet and were not stored, because shift_minutes cannot be stored with a waiting line.
          examples: [0]
        ambiguous:
          type: integer
          description: Lines that were not stored because their zero-padded PIN matches several users.
          examples: [0]
        older:
          type: integer
          description: Lines in waiting or unshifted that would be accepted with an earlier date in since.
          examples: [10]
        unreadable: {type: integer, description: Lines without a PIN or a time., examples: [1]}
        first: {type: string, description: Local time of the first accepted line., examples: ['2026-11-23 06:31:02']}
        last: {type: string, description: Local time of the last accepted line., examples: ['2026-11-23 14:20:02']}
        unknown_pins: {type: array, items: {type: string}, description: The first 50 unassigned PINs.}
        faults:
          type: array
          description: The first 100 unreadable lines.
          items:
            type: object
            required: [line, text, code, reason]
            properties:
              line: {type: integer, description: Number of the line., examples: [7]}
              text: {type: string, description: Beginning of the line., examples: ['17 2026-11-2']}
              code: {type: string, description: Code of the reason., examples: [no_line_time]}
              reason: {type: string, description: The reason in English., examples: [has no readable date and time]}
    BundleResult:
      type: object
      required: [waiting]
      properties:
        waiting:
          type: integer
          description: Number of the machine's lines that still await a decision.
          examples: [12]
    User:
      type: object
      required: [id, name, email, role, active, created_at, updated_at]
      properties:
        id: {type: integer, description: Id of the user., examples: [7]}
        name: {type: string, description: Name of the person., examples: [Ani]}
        email:
          type: string
          description: Email address for signing in; case-insensitive. Empty for none.
          examples: [ani@sekolah.test]
        identifiers: {$ref: '#/components/schemas/Identifiers'}
        sex: {$ref: '#/components/schemas/Sex'}
        non_teaching: {$ref: '#/components/schemas/NonTeaching'}
        nickname: {$ref: '#/components/schemas/Nickname'}
        role: {type: string, enum: [student, teacher, admin], description: 'Role, which determines the permissions.'}
        active:
          type: boolean
          description: False for a deactivated user, who cannot sign in or check in.
          examples: [true]
        last_day: {$ref: '#/components/schemas/Date', description: 'Day after which the account ends by itself; omitted for none.'}
        erased: {type: boolean, description: True if the personal data was erased; otherwise omitted.}
        removed: {type: boolean, description: True if the user was entered by mistake and removed; otherwise omitted.}
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
    UserDetail:
      type: object
      required: [id, name, email, role, active, created_at, updated_at, groups, memberships, index, as_of, stale]
      properties:
        id: {type: integer, description: Id of the user., examples: [7]}
        name: {type: string, description: Name of the person., examples: [Ani]}
        email:
          type: string
          description: Email address for signing in; case-insensitive. Empty for none.
          examples: [ani@sekolah.test]
        identifiers: {$ref: '#/components/schemas/Identifiers'}
        sex: {$ref: '#/components/schemas/Sex'}
        non_teaching: {$ref: '#/components/schemas/NonTeaching'}
        nickname: {$ref: '#/components/schemas/Nickname'}
        role: {type: string, enum: [student, teacher, admin], description: 'Role, which determines the permissions.'}
        active:
          type: boolean
          description: False for a deactivated user, who cannot sign in or check in.
          examples: [true]
        last_day: {$ref: '#/components/schemas/Date', description: 'Day after which the account ends by itself; omitted for none.'}
        erased: {type: boolean, description: True if the personal data was erased; otherwise omitted.}
        removed: {type: boolean, description: True if the user was entered by mistake and removed; otherwise omitted.}
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
        groups:
          type: array
          items: {$ref: '#/components/schemas/Membership'}
          description: Groups that the user belongs to.
        memberships:
          type: array
          items: {$ref: '#/components/schemas/Membership'}
          description: Past, current and future memberships, the latest first.
        has_password:
          type: boolean
          description: True if the user has a password; shown to administrators.
          examples: [true]
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    Webhook:
      type: object
      required: [name, place, kinds, node_id, state, seq, lag_events]
      properties:
        name: {type: string, description: Configured name., examples: [gate]}
        place: {type: string, description: Scheme and host of the endpoint., examples: [https://gate.example]}
        kinds:
          type: array
          items: {type: string}
          description: Event types that are delivered; empty for all.
          examples: [[attendance.accepted]]
        node_id: {type: string, description: Node that reports this state., examples: [n1]}
        state:
          type: string
          enum: [standby, delivering, waiting]
          description: 'State of the delivery. waiting: the last attempt has failed. standby: another node delivers.'
        seq:
          type: integer
          description: Sequence number up to which all events were delivered or skipped.
          examples: [10482]
        lag_events: {type: integer, description: Number of events after seq., examples: [0]}
        reason: {type: string, description: Error of the last failed delivery.}
        failed_at: {$ref: '#/components/schemas/Time', description: Time of that failure.}
        failed_seq: {type: integer, description: Sequence number of the event that is being retried., examples: [10483]}
    Webhooks:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Webhook'}, description: All webhooks.}
