openapi: '3.1.1'
info:
  title: hadir
  summary: Real-time distributed attendance
  version: '1.0'
  description: |-
    Times are RFC 3339 in UTC with milliseconds. Durations have their unit in the name (_ms, _s). Ids are integers
    unless noted. Text is UTF-8. GET also serves HEAD.

    Sign in at POST /api/v1/session and send the token as Authorization: Bearer, or let a browser keep the cookie.
    Each operation lists the roles that may use it, and whose data they reach. own: the caller's. group: also that of
    the members of the caller's groups. all: everyone's. allowed: the operation is not about other people.
    A script sends an API token instead (POST /tokens), and has the role admin.
    A duty widens a teacher's reach for days, notes, corrections, roll calls and check-ins: see POST /duties.

    If a response to an operation with the header Idempotency-Key is lost, send the same request again under the same
    key: it is decided once, and you receive that decision. The response headers Idempotency-Key and
    Idempotency-Replayed report the key and whether the decision is an earlier one.

    Every response has X-Request-Id, X-Hadir-Node and X-Hadir-Index. Pass the index as min_index to a later read on
    any node to see at least as much. Responses 429 and 503 have Retry-After, in seconds.

    A read shows every write that the same node has answered. It waits for them for at most 250 ms, and is stale after
    that. Before a node with a leader refuses a password or a token, it catches up once, within the same limit.

    A body holds at most 64 KiB unless noted. Unknown fields are refused, and so are unknown parameters of operations
    that have parameters. A field that is null counts as absent. Later releases may add fields to any response, so
    ignore those that you do not know.

    Errors are application/problem+json (RFC 9457) with a stable code. Each operation lists the codes that are
    particular to it. These may come from any operation: invalid_body, invalid_query, invalid_key, unauthenticated,
    forbidden, cross_origin, not_found, method_not_allowed, body_timeout, too_large, unsupported_type, rate_limited,
    internal, behind, no_leader, unknown_outcome, overloaded, not_ready, closing, upgrading, storage_unavailable,
    key_reused. Through a tunnel from outside, most operations respond with school_only.

    A hosted school, which an operator runs, lacks the operations about its machine: /cluster, /restore, /queue,
    /webhooks, /export, /presence and /metrics respond with not_found. Its /readyz has no lines about the checks, and
    its cookie is __Host-hadir_session.
servers: [{url: /, description: 'This node, or the load balancer in front of the cluster.'}]
security: [{bearer: []}, {cookie: []}]
tags:
  - {name: Sessions, description: 'Sign in and out. Works on every node, with or without a quorum.'}
  - {name: Check-ins, description: 'Check in and out, and read the decision.'}
  - {name: Records, description: 'Attendance records, events, statistics and reviews.'}
  - {name: Days, description: 'One letter for each person and session, and the facts that it depends on.'}
  - {name: People, description: 'Users, groups, and the devices that check people in.'}
  - {name: Jobs, description: 'Work that takes longer than a request: start it, then fetch the result.'}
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
        Works without a quorum. Sessions of administrators last 12 hours, others 30 days. The response does not reveal
        whether the login exists. Failed attempts are limited.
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
                email: {type: string, description: Another name for login. Send one of the two.}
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
      description: Also replaces the secret that signs sessions. Device tokens stay valid.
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
        A check-in is decided once, even if it is sent several times or to several nodes. Repeat the request under the
        same key while the response is 503. 201, 409, 422 and a 202 with the status review are final. After a 202 with
        the status queued, read the decision from status_url. Through a tunnel, a school may require a gate code or a
        location inside its area. Without one, the response is 403 unproven_place, which is final.
      x-access: {student: own, teacher: group, admin: all, device: all}
      x-problems: [unproven_place]
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - name: Hadir-Gate-Code
          in: header
          description: The code that the caller has scanned at the gate. One that is wrong or old is ignored.
          schema: {type: string, examples: [3.119692552.n4bQgYhMfWWaL-qg]}
        - name: Hadir-Device-Signature
          in: header
          description: >-
            Public key (65 bytes), r and s (32 each) of an ECDSA signature with P-256 and SHA-256, in base64url without
            padding. The signed text is "hadir-check-in-1", the idempotency key as in the response, and the gate code
            or nothing, joined by spaces. A wrong one is ignored.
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
                type: {type: string, enum: [in, out], description: Direction.}
                user_id:
                  type: integer
                  description: User to check in; defaults to the caller. A device sends this or card.
                  examples: [7]
                card:
                  type: string
                  description: >-
                    Number of a card, from a device. Its holder is found at the decision. Without one, the status is
                    review and the reason unknown_card; the check-in counts if a user gets the card on the same day.
                  examples: ['0563537489']
                card_format:
                  type: string
                  enum: [decimal, decimal_reversed, hex, hex_reversed, decimal_tail, hex_tail, wiegand, untested]
                  description: >-
                    How the reader has written the card. By default it is decimal, or hexadecimal if it has a letter
                    or begins with 0x. untested also takes eight digits for hexadecimal. The formats with tail drop the
                    first of five bytes. wiegand reads 18824910 as 188,24910.
                latitude: {type: number, description: Degrees with up to seven decimals., examples: [-6.2009]}
                longitude: {type: number, description: Degrees with up to seven decimals., examples: [106.8451]}
                accuracy_m: {type: number, description: Accuracy in metres., examples: [18]}
                location_error:
                  type: string
                  enum: [denied, unavailable, timeout]
                  description: Why there is no location.
                client_time:
                  $ref: '#/components/schemas/Time'
                  description: Time by the client's clock. Required with offline, and otherwise only evidence.
                offline:
                  type: boolean
                  description: >-
                    True for a check-in that was stored at client_time and sent later. From a device it is decided at
                    that time. From a user it is a claim, with the status review and the reason offline_claim.
                    A claim is rejected if it is over 12 hours old or of an earlier school day (claim_expired), or
                    if its session has an open one of that type (claim_exists).
                    docs/integrate/checkins.md has the exceptions.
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
            review: an administrator must decide. queued: recorded on the disks listed in copies, and not decided yet.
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
          description: Duplicate of the record in attendance.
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
          description: Rejected by a rule, or because the key belongs to another request.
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
        Works on every node. 404 means that no reachable node has queued the key, and that this node knows no decision
        after it has tried to catch up with the leader.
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
        As CSV or XLSX, the whole list is one file with names, without limit and cursor. The file is complete
        only if the chunked body ends properly. A workbook has two more columns than a CSV file: class, on the date of
        the record, and nis. While check-ins may be missing, a file has a last column, warning.
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {name: date, in: query, description: A single day of the site., schema: {type: string, format: date}}
        - {name: from, in: query, description: First day., schema: {type: string, format: date}}
        - {name: to, in: query, description: Last day., schema: {type: string, format: date}}
        - {name: user_id, in: query, description: Only records of this user., schema: {type: integer, minimum: 1}}
        - {name: type, in: query, description: Direction., schema: {type: string, enum: [in, out]}}
        - {name: node_id, in: query, description: Only records received by this node., schema: {type: string}}
        - {name: q, in: query, description: 'Only people whose name contains this text, in any spelling.', schema: {type: string}}
        - name: by_words
          in: query
          description: Lets `q` also match a name if each of its words begins a different word of that name.
          schema: {type: boolean, default: false}
        - name: format
          in: query
          description: Media type, for links that cannot set Accept.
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
      description: The event that created the record and all later ones about it, oldest first.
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
      summary: List refused requests of this node
      description: >-
        Refusals, failed sign-ins and repeated decisions, newest first. None of them is an event. Above 100 per second
        from one source, or 1,000 in total, they are summarised. A crash may lose the last second.
      x-access: {admin: allowed}
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/Cursor'}]
      responses:
        '200':
          description: A page.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Journal'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/logs:
    get:
      operationId: getLogs
      tags: [Records]
      summary: List events
      description: >-
        By seq, upwards with after or downwards with before. Pass next_cursor in the same parameter. A page may be
        short or empty and still have a next one.
      x-access: {admin: allowed}
      parameters:
        - name: after
          in: query
          description: List the events after this seq, upwards.
          schema: {type: integer, minimum: 0}
        - name: before
          in: query
          description: List the events before this seq, downwards.
          schema: {type: integer, minimum: 1}
        - {name: user_id, in: query, description: Only events about this user., schema: {type: integer, minimum: 1}}
        - name: event_type
          in: query
          description: Only events of this type, such as attendance.accepted.
          schema: {type: string}
        - {name: node_id, in: query, description: Only events of requests to this node., schema: {type: string}}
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
        Oldest first: check-ins that could not be decided, and the claims of offline phones for the last 62 days that
        would change a letter or have no schedule.
      x-access: {teacher: group, admin: all}
      parameters:
        - {name: all, in: query, description: Also all other open claims., schema: {type: boolean}}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page.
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
                          description: Number of the event. Events are numbered without gaps.
                          examples: [10482]
                        waits_for:
                          type: string
                          enum: [tap, claim]
                          description: >-
                            tap: a check-in that could not be decided. claim: the time of an offline phone.
                        user_id: {type: integer, description: Id of the user; 0 for a card without a holder., examples: [7]}
                        card:
                          type: string
                          description: Number of a card without a holder.
                          examples: ['0563537489']
                        machine_pin: {type: string, description: PIN without a holder., examples: ['17']}
                        event: {$ref: '#/components/schemas/Event', description: Event to be reviewed.}
                        attendance:
                          $ref: '#/components/schemas/Attendance'
                          description: The person's first record of that type between the claimed time and the delivery.
                        others:
                          type: integer
                          description: >-
                            Of a claim: the records of other people that reached a node within a minute of its time.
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
        Each open review gets an event of its own, and those that are decided already stay as they are. After an error,
        the same request decides the rest.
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
                  description: The reviews, such as those of an outage.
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
                      Reviews that have the opposite decision, or cannot be decided so, such as the caller's own. Decide
                      one alone to get the reason.
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/outages:
    get:
      operationId: getOutages
      tags: [Records]
      summary: List the claims that can be decided together
      description: >-
        An outage is the claims of several people that need a decision, of one day, made at most ten minutes and
        delivered at most an hour apart. It omits the caller's own, and those with online_at, a record or doubtful evidence.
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
                        last_received_at: {$ref: '#/components/schemas/Time', description: Delivery of the last one to arrive.}
                        others:
                          type: integer
                          description: Records of other people that reached a node in that time, or within a minute of it.
                        seqs: {type: array, items: {type: integer}, description: The reviews.}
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
        An accepted check-in is checked for duplicates like any other. The field became has the result. An accepted
        claim counts at its claimed time.
      x-access: {admin: allowed}
      x-problems: [already_resolved, own_case, too_old, unknown_user]
      parameters:
        - {name: seq, in: path, required: true, description: Seq of the event., schema: {type: integer, minimum: 1}}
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
                    It is at most 100 days before the review, and not in the future. Defaults to the timestamp of the event.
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
      summary: Get the numbers of the day
      description: Totals cover the whole site, and for a student only the own records. Groups are those that the caller may see.
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The numbers of the day.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Stats'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/days:
    get:
      operationId: getDays
      tags: [Days]
      summary: List letters, by person and day
      description: >-
        Letters are computed for each request from all facts that are known now. Without any date, each person has the
        day of their running session, which is today except during a night. Otherwise a missing date is today. The range has
        at most 366 days. A day on which a person is in no group has no sessions, and is listed only with user_id.
      x-access: {student: own, teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - {name: group_id, in: query, description: Only the days of membership in this group., schema: {type: integer}}
        - name: as_of
          in: query
          description: Time that decides between not_yet and absent; defaults to now.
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
          description: A page. It may be short and still have a next one.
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
                    description: 'When not_yet next becomes absent; null for never.'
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
      summary: Get the recap of a month or a semester
      description: >-
        One sheet for each group; pupils get their own rows. Accept or format selects a file with the same rows. A closed
        month has its revision while its figures equal the stored ones. More than 300,000 people times days need
        POST /reports/recap.
      x-access: {student: own, teacher: group, admin: all}
      x-problems: [not_found, too_many_days]
      parameters: &recap
        - {name: group_id, in: query, description: Only this group., schema: {type: integer, minimum: 1}}
        - {name: month, in: query, description: 'Month, such as 2026-11; the present one by default.', schema: {type: string}}
        - name: from
          in: query
          description: First day, instead of month; the start of the semester by default.
          schema: {type: string, format: date}
        - name: to
          in: query
          description: Last day, instead of month; the end of the semester by default. At most 366 days.
          schema: {type: string, format: date}
        - name: view
          in: query
          description: >-
            days has each day of a month, and is the default without from and to. totals has the sums. report_card also
            counts a person's days in earlier groups, and adds the field report_card, which includes earlier totals.
          schema: {type: string, enum: [days, totals, report_card]}
        - {name: revision, in: query, description: A stored revision of the group's month., schema: {type: integer, minimum: 1}}
        - name: format
          in: query
          description: Media type, for links that cannot set Accept.
          schema: {type: string, enum: [json, csv, xlsx]}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - {name: lang, in: query, description: Language of a file., schema: {type: string, enum: [id, en], default: id}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The sheets, in the order of a school.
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
      summary: Get the timesheets of a month, or of any dates
      description: >-
        Arrivals, departures, hours worked and leave of one person, of a department, or of all teachers and
        administrators whom the caller may see. The letters are those of the recap. A teacher sees the own sheet, and
        as its head those of a department. Of the duties, only the principal's adds to that. Accept or format selects a
        file.
      x-access: {teacher: group, admin: all}
      x-problems: [not_found, too_many_days]
      parameters:
        - {name: user_id, in: query, description: Only this person., schema: {type: integer, minimum: 1}}
        - {name: group_id, in: query, description: 'Only the days in this department, instead of user_id.', schema: {type: integer, minimum: 1}}
        - {name: month, in: query, description: 'Month, such as 2026-11; the present one by default.', schema: {type: string}}
        - {name: from, in: query, description: 'First day, with to and instead of month.', schema: {type: string, format: date}}
        - {name: to, in: query, description: 'Last day. A sheet has at most 366 days.', schema: {type: string, format: date}}
        - name: view
          in: query
          description: days has each day, and is the default with user_id. totals has the sums of each person.
          schema: {type: string, enum: [days, totals]}
        - name: format
          in: query
          description: Media type, for links that cannot set Accept.
          schema: {type: string, enum: [json, csv, xlsx]}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - {name: lang, in: query, description: Language of a file., schema: {type: string, enum: [id, en], default: id}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The sheets, by name.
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
                  month: {type: string, examples: ['2026-11'], description: 'Month of the sheets; empty unless they have one whole month.'}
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
      summary: List the pupils who have reached a limit
      description: >-
        Each pupil is listed once, in the class of their last day in the period, with the days in earlier classes. The
        principal and the counsellor see all classes. Accept or format selects a file with all pages.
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
          description: Last day; the end of the semester by default. At most 366 days. Days after today do not count.
          schema: {type: string, format: date}
        - name: sort
          in: query
          description: Order. Figures descend. risk has those first who are furthest beyond the limits.
          schema: {type: string, enum: [risk, absent, missed, streak, late, trend, name, class], default: risk}
        - name: all
          in: query
          description: Also the pupils below the limits, and those who have left.
          schema: {type: boolean, default: false}
        - name: rule
          in: query
          description: >-
            What the missed share and the trend count. basic counts S, I and A. school is the rule of the pages: it counts
            I and A, and a share needs 20 known school days and three missed ones.
          schema: {type: string, enum: [basic, school], default: basic}
        - name: limit
          in: query
          description: Maximum number of items; not for a file.
          schema: {type: integer, minimum: 1, maximum: 2000, default: 2000}
        - {$ref: '#/components/parameters/Cursor'}
        - name: format
          in: query
          description: Media type, for links that cannot set Accept.
          schema: {type: string, enum: [json, csv, xlsx]}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - {name: lang, in: query, description: Language of a file., schema: {type: string, enum: [id, en], default: id}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page.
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
                  at_risk: {type: integer, examples: [12], description: 'Number of pupils at a limit, without those who have left.'}
                  enrolled: {type: integer, examples: [1020], description: 'Number of all pupils, without those who have left.'}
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
      summary: Get the limits of risk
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
      summary: Replace the limits of risk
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
                  description: Share of the school days that are sick, excused or absent. It needs two such days.
                streak_days: {type: integer, minimum: 0, maximum: 366, examples: [3], description: 'School days absent in a row.'}
                late_days: {type: integer, minimum: 0, maximum: 366, examples: [10], description: 'Days late.'}
                trend_points: {type: integer, minimum: 0, maximum: 100, examples: [25], description: 'Points of the trend.'}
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
      description: A day belongs to the class of that day, as in the recap. The principal and the counsellor see all classes.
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
          description: Last day; the end of the semester by default. At most 366 days. Days after today do not count.
          schema: {type: string, format: date}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The classes, in the order of a school.
          content:
            application/json:
              schema:
                type: object
                required: [items, weeks, from, to, index, as_of, stale, incomplete]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/ClassWeeks'}, description: 'Classes.'}
                  weeks: {type: array, items: {$ref: '#/components/schemas/WeekTotals'}, description: 'All these classes together.'}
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
        Stores a revision for each group whose figures are new, so it may be repeated. Below command level 18, groups
        with more than 100 people stay open.
        After closing, a note or a correction of those days needs an administrator and a reason, and stores the
        next revision. With wider rights the principal may close, too, but stores only first revisions.
      x-access: {admin: allowed}
      x-problems: [fact_changed, month_closed, no_leader, not_found, not_now, partly_done, unknown_outcome, upgrading]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [month]
              properties:
                month: {type: string, description: 'Month whose last school day is over.', examples: ['2026-11']}
                group_id: {type: integer, description: 'Only this group.'}
                reason: {type: string, description: 'Required after the first revision; at most 200 bytes. It is never erased.'}
            example: {month: '2026-11'}
      responses:
        '200':
          description: The last revision of each group.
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
          description: A page. It may be short and still have a next one.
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
        It applies through an assignment.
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
                  description: Needs since and week. If absent, the breaks that applied on that day stay, as far as the new hours contain them.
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
        Absent fields stay as they are. since and week add a version, or replace the one of that day. Earlier days keep
        their letters.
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
        The previous version then applies to its days. Deleting the only version deletes the schedule.
      x-access: {admin: allowed}
      x-problems: [fact_changed, schedule_in_use, unknown_fact]
      parameters:
        - {$ref: '#/components/parameters/FactID'}
        - {name: since, in: path, required: true, description: Its first day., schema: {type: string, format: date}}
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
          description: A page. It may be short and still have a next one.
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
        A person comes before a group, and a group before the site; then the later since, then the later change. Among
        groups, one with replaces_class comes first.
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
                to: {type: string, enum: [site, group, person], description: 'Target. Required for the site.'}
                group_id: {type: integer, description: 'Group, if it is the target.'}
                user_id: {type: integer, description: 'Person, if that is the target.'}
                schedule_id: {type: integer, description: 'Schedule.'}
                since: {$ref: '#/components/schemas/Date', description: 'First day.'}
                until: {$ref: '#/components/schemas/Date', description: 'Day after the last; absent for no end.'}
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
      description: >-
        Absent fields stay as they are.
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
      summary: Delete an assignment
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
          description: A page. It may be short and still have a next one.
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
        It replaces the sessions of the week. One for groups comes before one for all; then the later change.
        Hours for all leave out those who usually start more than three hours before or after the site: see own-hours.
        The front desk may do this for today's hours, with keep_days_off.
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
                last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. At most 366 days.'}
                groups: {type: array, items: {type: integer}, description: 'Groups; empty for all.'}
                kind: {type: string, enum: ['off', hours], description: 'No school, or other sessions.'}
                sessions: {$ref: '#/components/schemas/Sessions'}
                ends: {$ref: '#/components/schemas/Ends'}
                keep_days_off: {type: boolean, description: 'True if weekends and holidays among the days stay free.'}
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
        Absent fields stay as they are. The front desk may do this for today's hours, with keep_days_off.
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
      description: The front desk may do this for today's hours, with keep_days_off.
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
        The groups and people whose schedule starts more than three hours before or after that of the site, on some of
        its days. The list is empty for days off, and for a special day with groups.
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
                        kind: {type: string, enum: [class, department, person], description: What the id names.}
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
                counts_from: {type: string, description: 'A day, always or undecided.'}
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
      summary: Get the gateway and the texts of messages to guardians
      description: The token is never returned. Without a gateway the status is 404.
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
      summary: Replace the gateway and the texts of messages to guardians
      description: A field that is left out gets its default. The fields are those of the response to GET. An API token gets a 403.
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
                  description: Has the defaults of url, headers, body and private. whatsapp needs its url.
                token: {type: string, description: 'Defaults to the stored one, if url, headers and body stay the same.'}
                enabled: {type: boolean, description: Defaults to false.}
                url: {type: string, description: Required without a preset.}
                headers: {type: string, description: One in each line.}
                body: {type: string, description: JSON or a form.}
                private: {type: boolean, description: Allows an address that is not public.}
                pause_seconds: {type: integer, minimum: 0, maximum: 60, description: Defaults to 5.}
                lateness: {type: boolean, description: Defaults to false.}
                arrivals: {type: boolean, description: Defaults to false.}
                sent_home: {type: boolean, description: Defaults to false.}
                language: {enum: [id, en], description: Defaults to id.}
                absent_text: {type: string, description: 'Needs {name}.'}
                late_text: {type: string, description: 'Needs {name}.'}
                retraction_text: {type: string, description: 'Needs {name} and {status}.'}
            example: {preset: fonnte, token: TOKEN, enabled: true}
      responses:
        '204': {description: Stored.}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteGateway
      tags: [Days]
      summary: Remove the gateway with its token
      description: An API token gets a 403.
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
      description: It takes up to 20 seconds, and works while messages are off. A repeated request sends again.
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
                phone: {type: string, description: As people write it.}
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
                  sent: {type: boolean, description: The gateway has taken the message., examples: [true]}
                  fault: {type: string, description: 'Why not, such as token or quota.', examples: [quota]}
                  detail: {type: string, description: The reason in words., examples: [insufficient quota]}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices:
    get:
      operationId: getNotices
      tags: [Days]
      summary: List the messages to guardians, by id
      description: >-
        Without dates it has the current ones: those of today and of a running night, those that have changed today,
        and the open ones. The front desk may list these, and a homeroom teacher those of her class.
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {$ref: '#/components/parameters/UserID'}
        - {name: group_id, in: query, description: Only those of this class., schema: {type: integer}}
        - name: type
          in: query
          description: Only those of this type.
          schema: {enum: [absent, late, retraction]}
        - name: state
          in: query
          description: Only those in this state.
          schema: {enum: [held, failed, waiting, sending, sent, withdrawn, discarded, expired, told]}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page.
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
      summary: Send held notices, or retry failed ones
      description: >-
        It lifts the hold of these notices only. The letter is judged again before each is sent.
        The front desk and the homeroom teacher may do this for the current notices and for those of open items.
        A repeated request completes the first one.
        A restored copy refuses it until it is confirmed.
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
          description: Decided. Notices that are being sent or are settled stay as they are.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoticesDecided'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices/discard:
    post:
      operationId: postNoticesDiscard
      tags: [Days]
      summary: Discard notices that are not sent
      description: >-
        A discarded notice is never sent.
        The front desk and the homeroom teacher may do this for the current notices and for those of open items.
        A repeated request completes the first one.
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
          description: Decided. Notices that are being sent or are settled stay as they are.
          content:
            application/json: {schema: {$ref: '#/components/schemas/NoticesDecided'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices/pupils:
    get:
      operationId: getNoticesPupils
      tags: [Days]
      summary: Show whether the parents of missing pupils were told
      description: >-
        It has the pupils who are absent now and whose guardians the caller sees, and the caller's open items of the
        last 30 days. The latest days are first. It has one page.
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
                    description: 'One for each pupil and session.'
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/notices/answer:
    post:
      operationId: postNoticesAnswer
      tags: [Days]
      summary: Decide about the messages of one pupil
      description: >-
        It applies to all unsent messages of one session, and also settles an open item that has none.
        The front desk and the pupil's homeroom teacher may do this. A repeated request completes the first one.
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
                user_id: {type: integer, description: 'Pupil.'}
                date: {$ref: '#/components/schemas/Date', description: 'Day of the letter.'}
                session: {type: integer, default: 1, description: 'Counted from 1.'}
                act: {enum: [send, discard, told], description: 'With `told`, the caller has told the parents.'}
            example: {user_id: 3, date: '2026-11-23', act: told}
      responses:
        '200':
          description: Decided. Nothing changes if the item is settled, or its message is being sent.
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
        - {name: state, in: query, description: Only this state., schema: {$ref: '#/components/schemas/NoteState'}}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page. It may be short and still have a next one.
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
        For themselves users request sick or excused, pupils only if the school allows it. Staff also request
        annual_leave and official_travel. A note needs a code or a reason.
        A note that begins more than 7 days ago needs an administrator.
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
                last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. At most 366 days.'}
                session: {type: integer, description: '1 or 2; 0 for all, which is the default.'}
                code: {type: string, enum: [sick, excused, on_duty, late], description: 'Letter; late only records a reason.'}
                state: {$ref: '#/components/schemas/NoteState'}
                text: {type: string, description: 'Explanation, at most 300 bytes.'}
                from: {type: string, description: 'Time of day at which the leave begins, such as 09:00; "" for the start.'}
                until: {type: string, description: 'Time of day at which the leave ends; "" for the end.'}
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
        Absent fields stay as they are. Users can only withdraw their own request. A change of last, also with text,
        needs the rights only for the days that it adds or takes away. A note that changes leaves its batch.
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
  /api/v1/note-batches:
    post:
      operationId: postNoteBatches
      tags: [Days]
      summary: Create one note for many people
      description: >-
        Each person gets a note. The caller needs the rights of POST /notes for each, and one decision stores all
        notes or none. At most 1,000 people.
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
                user_ids: {type: array, items: {type: integer}, description: 'People.'}
                group_ids:
                  type: array
                  items: {type: integer}
                  description: 'Groups, for their active members of the first day. Each needs at least one.'
                first: {$ref: '#/components/schemas/Date', description: 'First day.'}
                last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. At most 366 days.'}
                session: {type: integer, description: '1 or 2; 0 for all, which is the default.'}
                code: {type: string, enum: [sick, excused, on_duty, late], description: 'Letter; late only records a reason.'}
                state: {type: string, enum: [approved, withdrawn], description: 'The default is approved.'}
                text: {type: string, description: 'Explanation, at most 300 bytes.'}
                from: {type: string, description: 'Time of day at which the leave begins; "" for the start.'}
                until: {type: string, description: 'Time of day at which the leave ends; "" for the end.'}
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
      description: It has the notes that the caller may see.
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
        Absent fields stay as they are. The caller needs the rights for each note. To take one person out, withdraw or
        delete that note.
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
                last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. At most 366 days.'}
                session: {type: integer, description: '1 or 2; 0 for all, which is the default.'}
                code: {type: string, enum: [sick, excused, on_duty, late], description: 'Letter; late only records a reason.'}
                state: {type: string, enum: [approved, withdrawn], description: 'The default is approved.'}
                text: {type: string, description: 'Explanation, at most 300 bytes.'}
                from: {type: string, description: 'Time of day at which the leave begins; "" for the start.'}
                until: {type: string, description: 'Time of day at which the leave ends; "" for the end.'}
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
          description: A page. It may be short and still have a next one.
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
        A correction changes only what it names, and a new arrival time ends a standing letter. Records stay as they are.
        Teachers correct today and the 7 days before.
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
                session: {type: integer, description: '1, which is the default, or 2.'}
                in: {type: string, description: 'Arrival: keep, which is the default, a time of day up to 47:59, or none, which discards the check-in that is the arrival now.'}
                out: {type: string, description: 'Departure, like in.'}
                clear:
                  type: array
                  items: {type: string, enum: [in, out, code, discards]}
                  description: 'Parts of the earlier corrections of the session that this one takes back.'
                code:
                  type: string
                  enum: [present, late, sick, excused, on_duty, absent, '']
                  description: 'Letter. Without one the times decide.'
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
      description: >-
        Absent fields stay as they are.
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
          description: A page. It may be short and still have a next one.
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
        On its days the front desk sees and acts for everyone, for that day only. The principal sees the days of everyone,
        and the counsellor those of all pupils. A stand-in sees and changes the days of the duty in one class, while it
        lasts. A later release may add kinds. With wider rights, the principal may read duties, and create, change and
        delete those of stand-ins.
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
                kind: {type: string, enum: [front_desk, principal, counsellor, stand_in], description: 'Kind of duty.'}
                group_id: {type: integer, description: 'Class. Only a stand-in has it, and needs it.'}
                note_id: {type: integer, description: 'Leave of a teacher of that class. The stand-in has only days on which it is approved.'}
                first: {$ref: '#/components/schemas/Date', description: 'First day.'}
                last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. At most 366 days.'}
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
      description: >-
        Absent fields stay as they are.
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
          description: A page. It may be short and still have a next one.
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
        The days that a pupil missed from the start of a semester until last, before the pupil's attendance counted. Only the
        report card uses them, in place of the attendance codes of those days. A pupil has at most one entry in a semester.
        Their sum cannot exceed the school days of the period. The teachers of the pupil's present class may enter them, and
        with wider rights the principal. Needs command level 18.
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
      description: >-
        Absent fields stay as they are.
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
        Teachers see those of their present classes. The principal and the counsellor see all, and the front desk
        those of active pupils, on its day.
      x-access: {teacher: group, admin: all}
      parameters:
        - {name: user_id, in: query, description: Only those of this pupil., schema: {type: integer, minimum: 1}}
        - {name: group_id, in: query, description: Only those of the present members of this group., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page.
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
        A pupil has at most two, each with a name, a number or both. Administrators and the teachers of the pupil's
        class enter them.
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
                name: {type: string, maxLength: 200, description: 'Name; empty for none.'}
                phone:
                  type: string
                  maxLength: 100
                  description: >-
                    One number as people write it, such as 0812-3456-7890 or +62 812 3456 7890. A foreign one needs
                    its plus sign. An empty text or a placeholder such as "-" is no number.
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
      description: >-
        Absent fields stay as they are.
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
          description: A page. It may be short and still have a next one.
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
        A circle or a polygon, at most 16 in all. Check-ins outside all places are flagged, and count like others.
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
      description: >-
        Absent fields stay as they are, and so does the evidence of earlier check-ins.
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
          description: A page. It may be short and still have a next one.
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
        It replaces the earlier one of its session. Members who are at school and missing get the flag not_in_class.
        With marks or all_present it also gives letters, today or on an earlier day, and changes only the members
        that it names. Its observations, notes and corrections are stored with it, all of them or none.
        With missing alone it ticks no one, and states the absence of all members who were not seen.
      x-access: {teacher: group, admin: all}
      x-problems: [unknown_group, month_closed, fact_changed, too_many, partly_done]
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
                group_id: {type: integer, description: 'Group.'}
                date: {$ref: '#/components/schemas/Date', description: 'Day. An earlier one needs marks or all_present.'}
                session: {type: integer, description: '1, which is the default, or 2.'}
                missing:
                  type: array
                  items: {type: integer}
                  description: >-
                    Members who are not in the room; at most 1000. One who was seen keeps the letter. Required without
                    marks and all_present.
                all_present:
                  type: boolean
                  description: >-
                    Makes the members present who are not named, except those who have leave or have requested it, have
                    gone home, or have a corrected letter.
                marks:
                  type: array
                  description: 'The letters of some members; at most 1000.'
                  items:
                    type: object
                    additionalProperties: false
                    required: [user_id, code]
                    properties:
                      user_id: {type: integer, description: 'A member on that day, other than the caller.'}
                      code:
                        type: string
                        enum: [present, late, sick, excused, absent]
                        description: >-
                          The letter. present and late store a tick, and a correction only if the letter would still differ.
                          A member who has checked in late stays late with present. absent means that the member did not come.
                reason: {type: string, description: 'Reason of the corrections, with marks or all_present; "roll call" by default.'}
            example: {group_id: 1, date: '2026-11-23', missing: [7]}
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
  /api/v1/lessons:
    get:
      operationId: getLessons
      tags: [Days]
      summary: List lessons with their marks, by day and start
      description: >-
        Teachers get their own lessons, those held for them, and those of their groups. The front desk gets today's, and the
        principal and the counsellor get all. Accept or format selects the journal as a file: without limit and cursor, of this semester by
        default, and with at most 366 days and 5,000 lessons.
      x-access: {teacher: group, admin: all}
      x-problems: [not_found, too_many_days]
      parameters:
        - {$ref: '#/components/parameters/Date'}
        - {$ref: '#/components/parameters/From'}
        - {$ref: '#/components/parameters/To'}
        - {name: group_id, in: query, description: Only this group., schema: {type: integer}}
        - {name: teacher_id, in: query, description: 'Only those that this teacher has held.', schema: {type: integer}}
        - {name: user_id, in: query, description: Only those that list this pupil., schema: {type: integer}}
        - {name: subject, in: query, description: 'Only this subject, in any case.', schema: {type: string}}
        - name: format
          in: query
          description: Media type, for links that cannot set Accept.
          schema: {type: string, enum: [json, csv, xlsx]}
        - name: view
          in: query
          description: Rows of a file. pupils has a column for each lesson, and needs group_id and subject.
          schema: {type: string, enum: [lessons, pupils], default: lessons}
        - name: substitutes
          in: query
          description: The view pupils with teacher_id also has the lessons that were held for that teacher.
          schema: {type: boolean, default: false}
        - {$ref: '#/components/parameters/Spreadsheet'}
        - {name: lang, in: query, description: Language of a file., schema: {type: string, enum: [id, en], default: id}}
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
        Teachers enter their own, in any class or in a department of their own, for today and the 7 days before. A substitute
        names in for_id a head of that department. A counsellor or a non-teaching head needs a lesson there within 60 days.
        The front desk enters any teacher's for today. A lesson with pupils can be entered from 15 minutes before its start.
        Its lists store observations, which decide the letters of its session unless the month is closed.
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
                teacher_id: &lesson_teacher_id {type: integer, description: 'Who has held it; the caller by default.'}
                for_id: &lesson_for_id {type: integer, description: 'The teacher who was replaced; 0 for none.'}
                date: &lesson_date {$ref: '#/components/schemas/Date', description: 'Day.'}
                from: &lesson_from {type: string, description: 'Start, such as 08:45.'}
                until: &lesson_until {type: string, description: 'End, at most 24:00.'}
                first: &lesson_first {type: integer, description: 'First period, 0 to 20. An activity has none.'}
                last: &lesson_last {type: integer, description: 'Last period. It equals first if only that is given.'}
                subject: &lesson_subject {type: string, description: 'At most 40 characters.'}
                topic: &lesson_topic {type: string, description: 'At most 300 characters. It must name no pupil, because an erasure cannot find names there.'}
                state: &lesson_state {enum: [held, task, cancelled], description: 'held by default, which needs a pupil. cancelled has none.'}
                present: &lesson_present {type: array, items: {type: integer}, description: 'Pupils of the group. All lists together have at most 200.'}
                late: &lesson_late {type: array, items: {type: integer}, description: 'Pupils who came late.'}
                missing: &lesson_missing {type: array, items: {type: integer}, description: 'Pupils who were not there.'}
                sick: &lesson_sick {type: array, items: {type: integer}, description: 'Further missing pupils. Each gets a request for sick leave, unless a note exists.'}
                excused: &lesson_excused {type: array, items: {type: integer}, description: 'Like sick, for other leave.'}
                as_roll: &lesson_as_roll {type: boolean, description: 'Also stores a roll call, if the session has neither one nor an earlier lesson, and more of the class were unknown than inside. The letters follow the lesson either way.'}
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
      summary: Get a lesson with its marks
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
        Absent fields stay as they are. A list replaces the stored one, and its pupils leave the other lists.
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
                seq: {type: integer, description: 'The seq that was read. After another change, the code is fact_changed.'}
                activity: {type: boolean, description: 'Takes the periods away.'}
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
        Its observations are deleted, unless the month is closed. Its requests for leave that still wait are withdrawn.
        The roll call that came from it stays.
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
      description: Without them the status is 404, and lessons are off.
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
                  special: {$ref: '#/components/schemas/BellPeriods', description: 'For days with special hours. Those of the weekday apply without any, or if they begin nearer to the start of that day.'}
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: putBells
      tags: [Days]
      summary: Replace the bell times, and switch lessons on
      description: From then on, any teacher without non_teaching sees the names and that day's letters of any class.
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
      summary: Remove the bell times, and switch lessons off
      description: The stored lessons stay.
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
      description: With the ids of their members and teachers. A page may be short and still have a next one.
      x-access: {teacher: group, admin: all}
      parameters:
        - {name: q, in: query, description: 'Only groups whose name contains this text, in any spelling.', schema: {type: string}}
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
          description: A page.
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
                    description: Total number; absent if a filter or the caller's rights narrow the list.
                    examples: [1500]
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: postGroups
      tags: [People]
      summary: Create a group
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
        Moves the members of a class to another one from a day on, which may be in the past. Lists of earlier days stay
        as they are. Members who enter the old class on that day stay, so classes can be promoted in any order.
        So do members who move up on another day within 180 days, unless again is true.
        Members who are deactivated on that day do not enter the new class.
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
                graduate: {type: boolean, description: 'True instead of to, for a class that leaves the school.'}
                'on': {type: string, description: First day in the new class.}
                except: {type: array, items: {type: integer}, description: Ids of up to 350 users who stay.}
                again: {type: boolean, description: Also move those who already move up on another day.}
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
        The users are in their old class again, from the day of the promotion. Their later moves stay. Users who left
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
        Sets how long users belong to the group from since on; earlier days stay as they are. With until equal to since
        they leave on that day. Members who join a class leave all other classes for the period.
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
                as_teachers: {type: boolean, description: True if they are responsible for the group.}
                since: {type: string, description: First day in the group.}
                until: {type: string, description: First day on which they no longer belong to it; none by default.}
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
        - {name: date, in: query, description: 'Day whose people are listed, such as 2026-11-23.', schema: {type: string}}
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
        Absent fields stay as they are. members and teachers replace the whole list. The fields with add_ and remove_
        change a part of it, and do not undo changes that others make at the same time.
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
        Its members and their records stay. A group that has had members is archived: it is gone for all routes about groups and users, and its
        days keep their letters. `/recap`, `/days` and `/closings` still take its id for those days.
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
        A device checks people in with this bearer token. The secret is returned once; a repeated response lacks it.
        A wall display, a kiosk or a gate screen gets a pairing code instead, which is typed in at /wall, /kiosk or /gate. An
        attendance machine is known by its serial number, and gets neither; a revoked one becomes valid again.

        With the scope api, a script acts for the caller without an expiry. It is revoked when its owner is no longer an
        active administrator, when all sessions of the owner end, as by a new password, and by a restore. It gets a 403 for
        pages, for signing out, for an unencrypted backup, for setting the gateway, and when it creates an API token or an
        administrator or changes one.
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
          description: The machines. A revoked one is listed while it has a bundle.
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
                    description: Machines that a node has refused since its start, the latest first.
                  index: {$ref: '#/components/schemas/Index'}
                  as_of: {$ref: '#/components/schemas/AsOf'}
                  stale: {$ref: '#/components/schemas/Stale'}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/machines/{id}/bundle':
    post:
      operationId: postMachinesIdBundle
      tags: [People]
      summary: Accept or discard the old lines of a machine
      description: >-
        Accepted lines become check-ins at their own times. Those without a holder, with an impossible time or of the
        caller stay in the bundle. Discarded lines stay discarded when the machine sends them again. One
        decision about a machine runs at a time.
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
                    Accept only the lines with an impossible time, with these minutes added: negative for a fast clock.
                    0 accepts those that came ahead of their time as they are, once it has passed.
                  examples: [-60]
                shift_all: {type: boolean, description: Also shift and accept the lines whose time is possible.}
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
      summary: Bind a machine to its address
      description: Requests with its serial number from elsewhere are refused like those of an unknown machine.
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
              properties:
                address: {type: string, description: An IP address or a network; empty for any., examples: [192.168.9.20]}
            example: {address: 192.168.9.20}
      responses:
        '204': {description: Saved.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/machines/{id}/files':
    post:
      operationId: postMachinesIdFiles
      tags: [People]
      summary: Upload a file from the USB stick of a machine
      description: >-
        1_attlog.dat or AGL_001.TXT, of up to 8 MiB. A line counts once, also if the machine has sent it. Lines that
        cannot count yet join the bundle, unless there is a shift. The result of the job lists unreadable ones.
      x-access: {admin: allowed}
      parameters:
        - {name: id, in: path, required: true, description: Id of the token., schema: {type: integer, minimum: 1}}
        - {name: dry_run, in: query, description: Only report what would count., schema: {type: boolean}}
        - {name: since, in: query, description: First day that counts; seven days ago by default., schema: {type: string}}
        - {name: shift_minutes, in: query, description: Minutes to add for a wrong clock., schema: {type: integer}}
        - name: order
          in: query
          description: What comes first in a date such as 03-11-2026. It is needed if no day of the file is above 12.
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
      summary: Ask a machine for its whole memory
      description: The machine gets the request from any node at its next contact. Each line still counts once.
      x-access: {admin: allowed}
      x-problems: [too_many]
      parameters:
        - {name: id, in: path, required: true, description: Id of the token., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Saved. GET /machines shows in memory whether the machine has taken the request.}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/users:
    get:
      operationId: getUsers
      tags: [People]
      summary: List users, by id
      description: A page of a filtered list may be short or empty and still have a next one.
      x-access: {teacher: group, admin: all}
      parameters:
        - name: q
          in: query
          description: >-
            Only people whose name or email address contains this text, or who have it as an identifier. Case,
            accents, apostrophes and spaces of a name make no difference.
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
          description: A page.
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
                    description: Total number; absent if a filter or the caller's rights narrow the list.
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
                  description: Role, which determines the rights.
                active:
                  type: boolean
                  description: False for a deactivated user, who cannot sign in or check in.
                  examples: [true]
                password: {type: string, description: Uncommon password of at least 8 characters., examples: [rahasia banget]}
            example: {name: Ani, email: ani@sekolah.test, role: student, password: rahasia banget}
      responses:
        '201':
          description: Created.
          headers: {Location: {$ref: '#/components/headers/Location'}}
          content:
            application/json: {schema: {$ref: '#/components/schemas/User'}}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/users/import:
    post:
      operationId: postUsersImport
      tags: [People]
      summary: Import users and wait for the report
      description: >-
        A CSV file of up to 2 MiB and 5,000 people, with the columns name, email and role, and optionally password and
        groups (separated by |; class means the same). Other columns are refused. Users are matched by their address.
        A wrong line does not keep the others from being applied. Groups must exist. No user leaves a group or is
        deactivated, and a password is set only for users who have none. No change begins after 20 s: if the report has
        stopped, send the same file again. POST /imports takes larger files and more columns.
      x-access: {admin: allowed}
      x-problems: [out_of_time]
      parameters:
        - name: dry_run
          in: query
          description: Report what would change, without changing it.
          schema: {type: boolean}
      requestBody:
        required: true
        content:
          text/csv: {schema: {type: string}, example: "name,email,role,groups\nAni,ani@sekolah.test,student,X-1\n"}
      responses:
        '200':
          description: The outcome of each line.
          content:
            application/json: {schema: {$ref: '#/components/schemas/BasicImport'}}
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
        Absent fields and identifiers stay as they are; an empty email address or identifier is removed. Concurrent
        changes of different fields both take effect.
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
                  description: Role, which determines the rights.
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
      description: Records stay and sessions end. PATCH with active reactivates the user.
      x-access: {admin: all}
      x-problems: [erased_user, last_admin, unknown_user]
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: Deactivated.}
        default: {$ref: '#/components/responses/Problem'}
  '/api/v1/users/{id}/erase':
    post:
      operationId: postUsersIdErase
      tags: [People]
      summary: Erase a deactivated user
      description: >-
        Deletes names, sex, identifiers, password, coordinates and review notes for good, also from earlier events and
        from the SQL exports. Records and memberships stay, and the id takes the place of the name.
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
        The link is a secret. It stays the same until it is replaced. An active pupil without a link gets 404. The first
        reading of a day is an event with the action links.shown, and needs a quorum.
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
      description: An earlier link ends at once, also on the devices that have opened it.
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
      description: New devices get five tries again.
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
        One decision replaces the links of all active members who have one, also on the devices that have opened them.
        For an administrator, that includes the planned members.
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
        One decision replaces the printed cards of all active members who have one, present or planned. Only the page
        /admin/cards/{id}/print has the new codes.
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
        - {name: kind, in: path, required: true, description: Kind., schema: {$ref: '#/components/schemas/IdentifierKind'}}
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
        - {name: kind, in: path, required: true, description: Kind., schema: {$ref: '#/components/schemas/IdentifierKind'}}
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
                password: {type: string, description: Uncommon password of at least 8 characters., examples: [rahasia banget]}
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
        The caller's session, then the newest 50. A session is added shortly after its sign-in, and is missing if that
        node stops before it reaches a quorum, or if the user has signed in more than 20 times in a row.
      x-access: {student: own, teacher: own, admin: all}
      parameters:
        - {name: id, in: path, required: true, description: Id., schema: {type: integer, minimum: 1}}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The only page.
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
        A CSV or XLSX file of up to 8 MiB and 50,000 people, such as an export of Dapodik or EMIS. It needs the column
        name. Users are matched by dapodik, nisn, nis, nip, login (or nuptk) and email, in this order, and then by name
        within the class or the staff. A new pupil needs an identifier or a class. An
        invalid optional cell is a warning, except for role, class and password. Optional columns: role,
        class, groups (separated by |), sex, card, machine_pin, password, and Jenis PTK, which sets
        non_teaching for new users. The column class replaces the user's class; the
        column groups only adds, and missing groups are created. A password is set for users who have none. Errors of
        the file as a whole are reported at once, errors of lines in the result. Importing a file again changes nothing.
      x-access: {admin: allowed}
      parameters:
        - name: dry_run
          in: query
          description: Report what would change, without changing it.
          schema: {type: boolean}
        - {name: 'on', in: query, description: First day in the new groups; today by default., schema: {type: string}}
        - name: deactivate_missing
          in: query
          description: >-
            Deactivate the students and teachers whom the file lacks, if it has others of their role and all its
            sheets and lines are accepted. Activate the students whom it has. An empty class then means none.
          schema: {type: boolean}
        - name: generate_passwords
          in: query
          description: Generate a password for each user without one. /admin/imports/{job}/slips prints them.
          schema: {type: boolean}
        - name: replace_passwords
          in: query
          description: >-
            Also set the passwords of users who have one: those of the file and, with generate_passwords, generated
            ones except for administrators.
          schema: {type: boolean}
        - name: columns
          in: query
          description: >-
            A JSON object with the field of a column by its title, such as {"No. Absen":"nis","Email":"ignore"}. Titles
            and fields are those of ImportColumn. Other columns keep the meaning of their titles.
          schema: {type: string}
        - name: role
          in: query
          description: Role of new users whose line has none.
          schema: {type: string, enum: [student, teacher]}
        - name: ignore_headings
          in: query
          description: Take no class, role or status from the names of sheets and the lines above a header.
          schema: {type: boolean}
        - name: phone_owner
          in: query
          description: >-
            Whose number a column such as HP or Telepon has, whose title does not say so. Without this parameter, or
            with pupil, that column is not imported.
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
        Reports, imports, bundles and webhook deliveries of all nodes, newest first. Failed jobs are also listed by
        GET /queue, where they can be retried or dismissed.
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
      description: The file of a report, or the outcome of each line of an import.
      x-access: {admin: allowed}
      x-problems: [job_unavailable, not_done]
      parameters: [{name: job, in: path, required: true, description: Id of the job., schema: {type: string}}]
      responses:
        '200':
          description: The outcome of each line of an import, what is left of a bundle, or the file of a report.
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
            text/csv: {schema: {type: string}, example: "id,user_id,name,…\r\n10482,7,Ani,…\r\n"}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string}, example: 'PK…'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/reports:
    post:
      operationId: postReports
      tags: [Jobs]
      summary: Start a report of attendances
      description: >-
        Writes the CSV of GET /attendances in the background, from one consistent snapshot, and keeps it for 24 hours.
        With Redis every node can write and return it; without Redis, only the node that was asked, until it stops. Up
        to 500,000 lines.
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
      summary: Start a recap as a job
      description: Writes the file of GET /recap in the background, without its limit. The format is xlsx unless csv is selected.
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
        The leader delivers the events, so this is its state. While an endpoint does not answer, its webhook waits and
        skips nothing. An event that the endpoint refuses becomes a job.
      x-access: {admin: allowed}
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
      description: Users with a stream connection to any node. Nodes exchange this every two seconds.
      x-access: {teacher: group, admin: all}
      parameters:
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/Cursor'}
        - {$ref: '#/components/parameters/MinIndex'}
        - {$ref: '#/components/parameters/MaxStale'}
        - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page.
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
        A WebSocket with JSON text frames. The first frame is
        {"t":"hello","node":"n2","epoch":"c7f2a1e09b3d5c48-1","seq":10481,"resume":"ok"}. Events after that seq follow as
        {"t":"event","seq":10482,…}, each as in GET /logs. Administrators receive all events. Others receive those of
        the check-ins, notes and corrections of people whom they may see, and {"t":"mark","seq":10490} once all of them
        up to that seq were sent.

        To resume after a break, connect to any node with the epoch and the last seq. If the node cannot continue from
        there, the field resume has the value reset, and reason says why (epoch, pruned or future): fetch the data, then
        continue from the new seq. {"t":"scope","seq":n} reports that the caller's rights have changed for events after
        n: fetch the data again.

        Frames of other topics have the topic's name as t, and data. The topic pending reports each own check-in that
        this node queues (queued), sets aside (set_aside) or decides (decided). The topic queue sends the numbers of
        GET /queue and GET /export when they change. The topic facts sends {"index":n} when any fact but a guardian has
        changed: read again with that min_index. Its field after is the index of the frame before, and groups, if it is
        there, has the only groups that the facts since then are about.

        A client may send {"t":"status"}. The answer is a frame with that t, whose data has has_leader and stale of
        this node. A teacher or an administrator also gets queued.

        A client may send {"t":"ping"}, which is answered with a mark, and up to 20 messages of 8 KiB in 10 s. Close
        codes: 4001 the node is shutting down, 4003 the permission has ended, 4008 the client reads too slowly, 4010 the
        node does not have the position. Reconnect after each of them except 4003. Pages of other sites are refused.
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
            Epoch of the position to resume from. The short form with four digits, such as c7f2-1, is accepted, too; hello
            then repeats it.
          schema: {type: string}
        - name: after
          in: query
          description: Seq to resume after; starts with the newest event by default.
          schema: {type: integer, minimum: 0}
        - name: ticket
          in: query
          description: Ticket of POST /stream-ticket, instead of a bearer token or a cookie.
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
        For browser programs with a bearer token, which a WebSocket cannot carry. Valid for one connection within
        30 seconds, to any node that reaches this one.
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
        A consistent copy of all decisions, taken from this node while it runs. It is encrypted with the cluster
        key. hadir backup verifies it and hadir restore restores it. Without a leader the backup
        may lack the latest decisions of other nodes. A node whose data is damaged answers 503 storage_unavailable.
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
        By name or server id. A leader transfers leadership first. The removed node stops and does not rejoin by
        itself; its data stays on its disk. Refused if too few reachable voters would remain.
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
        Each target as this node sees it. The leader writes to MySQL targets; each node writes its own SQLite file.
        The state unknown marks a target that is not configured on this node and for which events are still kept.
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
        For a target that is ahead, has another epoch, or lacks events that were pruned. By default the export
        continues if the newest exported event belongs to this cluster or events were pruned; otherwise the target is
        emptied if it belongs to this cluster, or to one whose backup this cluster was restored from, and the cluster
        still has all events. empty clears the target and exports all kept events again. retire
        forgets a target that is configured on no node. The exporting node acts within seconds. A SQLite target is
        that of the node that receives the request.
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
                  description: 'Name of the target: its URL without user, password and options, or webhook: and a name.'
                  examples: [mysql://db.example:3306/hadir]
                how:
                  type: string
                  enum: [empty, retire]
                  description: >-
                    By default the export continues, or the target is emptied if that loses nothing. empty: empty it in
                    any case. retire: forget it.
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
        Events that the database refused: those listed, or all. The exporting node retries them within seconds.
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
                  description: Seqs of the events; all by default.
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
        Counts and checksums per UTC day, and the first hundred rows that differ. Reads everything, which takes
        minutes for millions of rows.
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
        Queued check-ins of all nodes, the answering one first, and the copies in Redis. A node that cannot be reached
        is listed with the error. failed lists the entries that cannot be decided as they are.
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
      summary: Dismiss entries that were set aside
      description: >-
        Select them by up to 1,000 ids, by reason, or all. The note goes to the audit log. A repeated request acts again.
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
                reason: {type: string, description: Selects the entries that were set aside for this reason.}
                all: {type: boolean, description: Selects all entries that were set aside.}
                note: {type: string, description: 'Reason, for the audit log.'}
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
        Up to 200 lines of hadir outbox export. The check-ins are recorded here and decided as of their original time. A
        known check-in is not recorded again.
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
      summary: Retry entries that were set aside
      description: >-
        Select them by up to 1,000 ids, by reason, or all. An entry keeps its place and its key. A repeated request acts
        again.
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
                reason: {type: string, description: Selects the entries that were set aside for this reason.}
                all: {type: boolean, description: Selects all entries that were set aside.}
                note: {type: string, description: 'Reason, for the audit log.'}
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
        For a newly founded cluster with all nodes reachable. The backup may have any size, and is verified before
        anything changes. If it is encrypted, the nodes must have its cluster key.
        Afterwards the cluster has a new epoch, all sessions have ended, and the passwords are those of the backup.
      x-access: {admin: allowed}
      x-problems: [busy, incomplete_cluster, invalid_backup, no_space, not_empty]
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string}, example: HADIRBK2}
      responses:
        '200':
          description: The restored backup. Nodes in waiting receive it later and have no vote until then.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Restored'}}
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
        Clients in the networks of --metrics-allow, by default the machine of the node, need no token if they connect
        directly. A request with the header of a proxy, such as X-Forwarded-For, always needs one.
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
        A node without a quorum is ready, because it queues check-ins. A node that cannot talk to another one has a line
        with the cause, and is not ready if the others can decide without it.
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
      summary: Get this description
      security: []
      responses:
        '200':
          description: An OpenAPI 3.1 document.
          content:
            application/json: {schema: {type: object, additionalProperties: {}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    bearer: {type: http, description: 'Token of POST /api/v1/session, API token, or token of a device.', scheme: bearer}
    cookie: {type: apiKey, description: Cookie of the web pages., in: cookie, name: hadir_session}
    ticket:
      type: apiKey
      description: Ticket of POST /api/v1/stream-ticket, for the stream only.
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
    FactID: {name: id, in: path, required: true, description: Its id., schema: {type: integer, minimum: 1}}
    Spreadsheet:
      name: spreadsheet
      in: query
      description: >-
        Writes CSV for a spreadsheet with Indonesian settings: a byte order mark, semicolons, decimal commas, and
        ="0042" for a text that resembles a value.
      schema: {type: boolean, default: false}
    MinIndex:
      name: min_index
      in: query
      description: X-Hadir-Index of an earlier response that this one must reflect, to read your writes on another node.
      schema: {type: integer, minimum: 0}
    MaxStale:
      name: max_stale_ms
      in: query
      description: Maximum age of the data in milliseconds.
      schema: {type: integer, minimum: 1, maximum: 86400000}
    Consistency:
      name: consistency
      in: query
      description: strong confirms with the leader that no earlier decision is missing.
      schema: {type: string, enum: [local, strong], default: local}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        UUID or ULID chosen by the client. Without it the server creates a key, and a lost response cannot be
        retrieved.
      schema: {type: string}
  headers:
    Content-Disposition: {description: Name of the file., schema: {type: string}}
    Location: {description: URL of the created resource., schema: {type: string}}
    Set-Cookie: {description: Session cookie for browsers., schema: {type: string}}
    X-Hadir-As-Of: {description: Like the field as_of., schema: {type: string}}
    X-Hadir-Closed-Months:
      description: 'Closed months whose reports the request has changed, such as "2027-01, 2027-02"; absent for none.'
      schema: {type: string}
    X-Hadir-Seq: {description: Newest event that the report reflects., schema: {type: string}}
    X-Hadir-Stale: {description: Like the field stale., schema: {type: string}}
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
        fact.created, fact.updated, fact.deleted, locations.erased, attendance.withdrawn]
      description: Type of event.
    Index: {type: integer, description: Raft index that the response reflects., examples: [20931]}
    AsOf:
      type: [string, 'null']
      format: date-time
      description: Time up to which the response is known to be complete; null when unknown.
    Stale:
      type: boolean
      description: >-
        True if freshness was not confirmed for more than 2 s, or if the data lacks a write that this node has answered.
    Incomplete:
      type: array
      description: >-
        Why check-ins may be missing from this response; empty if none is. no_leader and behind are about this node.
        node_away: a member does not answer. queued: check-ins wait on a node or in Redis. set_aside: check-ins wait for an
        administrator. disk_full: a member refuses check-ins. wrong_time: the time is unknown, or a pending time
        correction affects a requested day. More reasons may be added.
      items: {type: string, enum: [disk_full, wrong_time, no_leader, behind, node_away, queued, set_aside]}
      examples: [[]]
    NextCursor:
      type: [string, 'null']
      description: Cursor of the next page; null on the last one.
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
        role: {type: string, enum: [student, teacher, admin], description: 'Role, which determines the rights.'}
        duty: {type: string, enum: [front_desk, principal, counsellor, subject_teacher], description: Duty of a teacher; missing for none.}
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
        type: {type: string, enum: [in, out], description: Direction.}
        timestamp: {$ref: '#/components/schemas/Time', description: 'Time of the check-in, as decided.'}
        first_seen_at:
          $ref: '#/components/schemas/Time'
          description: >-
            Earliest known arrival, by which lateness is judged. Earlier than timestamp if an older check-in was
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
          description: What shows that the person was present. Decisions lack it below command level 11.
        offline:
          type: boolean
          description: True for a check-in that was stored without a connection and sent later.
        claimed_at: {$ref: '#/components/schemas/Time', description: Time that an offline check-in claims.}
        claim_trusted:
          type: boolean
          description: True if a device token sent the claimed time; false for the claim of a user.
        node_id: {type: string, description: Name of the node., examples: [n2]}
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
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
        type: {type: string, enum: [in, out], description: Direction.}
        timestamp: {$ref: '#/components/schemas/Time', description: 'Time of the check-in, as decided.'}
        first_seen_at:
          $ref: '#/components/schemas/Time'
          description: >-
            Earliest known arrival, by which lateness is judged. Earlier than timestamp if an older check-in was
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
          description: What shows that the person was present. Decisions lack it below command level 11.
        offline:
          type: boolean
          description: True for a check-in that was stored without a connection and sent later.
        claimed_at: {$ref: '#/components/schemas/Time', description: Time that an offline check-in claims.}
        claim_trusted:
          type: boolean
          description: True if a device token sent the claimed time; false for the claim of a user.
        node_id: {type: string, description: Name of the node., examples: [n2]}
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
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
        healthy: {type: boolean, description: True if the leader's autopilot reports no fault., examples: [true]}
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
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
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
        reason: {type: string, description: 'Reason, as a stable word.'}
        detail: {type: string, description: Explanation for people.}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
        attendance:
          $ref: '#/components/schemas/Attendance'
          description: The new record or, for a duplicate, the record that it conflicts with.
        delta_ms:
          type: integer
          description: Distance of a duplicate from that record in milliseconds.
          examples: [1200]
        sync: {$ref: '#/components/schemas/Sync', description: How the cluster decided.}
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    EventRange:
      type: object
      required: [first_seq, last_seq]
      properties:
        first_seq: {type: integer, description: First event whose coordinates have expired., examples: [10482]}
        last_seq: {type: integer, description: Last such event., examples: [12907]}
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
          description: Health by the leader's autopilot; null when unknown.
        warnings:
          type: array
          items: {type: string}
          description: 'Conditions that need attention: two_voters (neither may fail), disk_low, stalled or damaged.'
          examples: [[two_voters]]
        refusals:
          type: array
          items: {$ref: '#/components/schemas/RefusingNode'}
          description: Nodes that run, but that this node cannot talk to. Absent if there are none.
        nodes: {type: array, items: {$ref: '#/components/schemas/Node'}, description: Members as this node sees them.}
        elections:
          type: array
          items: {$ref: '#/components/schemas/Election'}
          description: >-
            Recent elections, newest first. Each has the times of this node until those of its winner arrive, within a
            second.
        candidate_since:
          $ref: '#/components/schemas/Time'
          description: Since when this node stands for election. Absent if it does not.
        now:
          $ref: '#/components/schemas/Time'
          description: When this node made the view, by its own clock. Each last_contact_ms counts back from it.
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
            What differs: version, key, cluster or epoch. For a firewall or a wrong advertised address: blocked_to (this
            node cannot connect to the other) or blocked_from (the other cannot connect to this node).
          examples: [version]
        detail:
          type: string
          description: The cause and the remedy in words.
          examples: ['the two versions of hadir have no common protocol: install the same version on all nodes']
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
        reason: {type: string, description: 'Reason, as a stable word.'}
        detail: {type: string, description: Explanation for people.}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
        attendance:
          $ref: '#/components/schemas/Attendance'
          description: The new record or, for a duplicate, the record that it conflicts with.
        delta_ms:
          type: integer
          description: Distance of a duplicate from that record in milliseconds.
          examples: [1200]
        sync: {$ref: '#/components/schemas/Sync', description: How the cluster decided.}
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
        former: {type: string, description: Name of the leader before. Absent if it is unknown., examples: [n2]}
        called_at:
          $ref: '#/components/schemas/Time'
          description: When the winner called the election. Absent until the times of the winner have arrived.
        at: {$ref: '#/components/schemas/Time', description: Time.}
        leaderless_ms:
          type: integer
          description: Time without a leader before the election, in milliseconds.
          examples: [850]
    Event:
      type: object
      required: [seq, id, type, at, node_id, index, principal, data]
      properties:
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
        id:
          type: [string, 'null']
          description: Idempotency key of the request; null without one.
          examples: ['01930000-0000-7000-8000-000000000001']
        type: {$ref: '#/components/schemas/EventType', description: Type of event.}
        at: {$ref: '#/components/schemas/Time', description: Time.}
        node_id: {type: string, description: Name of the node., examples: [n2]}
        index: {type: integer, description: Raft index of the entry that decided it., examples: [20931]}
        principal: {type: string, description: User or device that sent the request., examples: [user:7]}
        token_id: {type: integer, description: API token that acted for the principal; absent for none., examples: [2]}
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
        events: {type: integer, description: 'Number of events of the day, without refused ones.', examples: [1204]}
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
        decision: {type: string, description: 'Decision, for people.', examples: ['kept: goes on after event 10482']}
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
        at: {$ref: '#/components/schemas/Time', description: Time since when the target is down or stopped.}
        reason:
          type: string
          enum: [unreachable, schema, drift, privileges, read_only, disk_full, packet, damaged, gap, ahead, parked, copy]
          description: Error, as a stable word.
        detail: {type: string, description: Message of the database., examples: [connection refused]}
    ExportList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ExportTarget'}, description: Export targets.}
    ExportParked:
      type: object
      required: [seq, event_type, reason, attempts, retry]
      properties:
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
        event_type: {$ref: '#/components/schemas/EventType', description: Type of event.}
        reason:
          type: string
          description: Message of the database.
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
        watermark: {type: integer, description: Seq up to which all events are exported., examples: [10482]}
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
          description: Comparison of the tables without days.
        differences:
          type: array
          items: {$ref: '#/components/schemas/ExportDifference'}
          description: The first hundred differences.
    ExportRetry:
      type: object
      required: [target, retried]
      properties:
        target:
          type: string
          description: 'Name of the target: its URL without user, password and options.'
          examples: [mysql://db.example:3306/hadir]
        retried: {type: integer, description: Number of events to be retried., examples: [1]}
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
        kind: {type: string, enum: [mysql, sqlite, webhook], description: 'Kind of database, or a removed webhook.'}
        state:
          type: string
          enum: [running, standby, down, stopped, unknown]
          description: >-
            State of the export on the answering node. An unknown target is not configured there, and keeps old school
            years from being deleted until it is retired.
        connected: {type: boolean, description: True if the target answers this node., examples: [true]}
        watermark: {type: integer, description: Seq up to which all events are exported., examples: [10482]}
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
        mark: {type: integer, description: Replicated watermark. Later events are not pruned., examples: [10400]}
    Schedule:
      type: object
      required: [id, seq, name, versions]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        name: {type: string, description: 'Name.'}
        versions: {type: array, items: {$ref: '#/components/schemas/Version'}, description: 'Oldest first.'}
    Assignment:
      type: object
      required: [id, seq, to, schedule_id, since]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        to: {type: string, enum: [site, group, person], description: 'Target. Required for the site.'}
        group_id: {type: integer, description: 'Group, if it is the target.'}
        user_id: {type: integer, description: 'Person, if that is the target.'}
        schedule_id: {type: integer, description: 'Schedule.'}
        since: {$ref: '#/components/schemas/Date', description: 'First day.'}
        until: {$ref: '#/components/schemas/Date', description: 'Day after the last; absent for no end.'}
        replaces_class: {$ref: '#/components/schemas/ReplacesClass'}
    ReplacesClass:
      type: boolean
      description: >-
        True if the fact of a department also applies to its members who are in a class, as for a work placement. False
        leaves the week of their class alone, as for a club, and is the default. It is absent without a group, and in
        facts from version 0.2.0, which replace the week.
      examples: [true]
    Gateway:
      type: object
      required:
        [enabled, url, headers, body, private, pause_seconds, lateness, language, absent_text, late_text,
         retraction_text]
      properties:
        enabled: {type: boolean, description: Messages are sent., examples: [true]}
        url:
          type: string
          description: 'Receives a POST. It may have {phone}, {text}, {token} and {id}.'
          examples: ['https://gateway.example/send']
        headers:
          type: string
          description: 'One in each line. They may have {token} and {id}.'
          examples: ['Authorization: {token}']
        body:
          type: string
          description: JSON or a form, with the placeholders of url.
          examples: ['to={phone}&message={text}']
        private: {type: boolean, description: Allows an address that is not public., examples: [false]}
        pause_seconds: {type: integer, description: Least time between two messages. It varies by up to a half., examples: [5]}
        lateness: {type: boolean, description: Late arrivals are reported., examples: [false]}
        arrivals: {type: boolean, description: Guardians may choose a message at each arrival and departure., examples: [false]}
        sent_home: {type: boolean, description: Guardians get a message when a pupil is sent home ill., examples: [false]}
        language: {enum: [id, en], description: 'Of dates, states and default texts.', examples: [id]}
        absent_text:
          type: string
          description: >-
            It may have {name}, {class}, {school}, {date}, {time}, {status}, {absences} and {page}. The last two are the days with an A in
            the semester, and a sentence with the child's page if that opens from home.
          examples: ['{name} belum hadir.']
        late_text: {type: string, description: As absent_text., examples: ['{name} terlambat.']}
        retraction_text: {type: string, description: As absent_text., examples: ['Ralat: {name} {status}.']}
    Settings:
      type: object
      required: [counts_from]
      properties:
        counts_from:
          type: string
          description: The first day on which attendance counts. always for every day; undecided for none so far.
          examples: ['2026-07-20']
    Ends:
      type: array
      maxItems: 7
      items: {type: [string, 'null']}
      description: >-
        When each of the seven weekdays ends, Monday first; null for the end of the sessions. A session that starts later is left out.
        A response lacks it if all are null. A change without it keeps those that follow the start.
      examples: [[null, null, null, null, '11:00', null, null]]
    SpecialDay:
      type: object
      required: [id, seq, name, first, last, groups, kind, sessions, keep_days_off]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        name: {type: string, description: 'Name.'}
        first: {$ref: '#/components/schemas/Date', description: 'First day.'}
        last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. At most 366 days.'}
        groups: {type: array, items: {type: integer}, description: 'Groups; empty for all.'}
        kind: {type: string, enum: ['off', hours], description: 'No school, or other sessions.'}
        sessions: {$ref: '#/components/schemas/Sessions'}
        ends: {$ref: '#/components/schemas/Ends'}
        keep_days_off: {type: boolean, description: 'True if weekends and holidays among the days stay free.'}
        replaces_class: {$ref: '#/components/schemas/ReplacesClass'}
        except_user_id: {type: integer, description: 'The author, if it would have changed their own letter.'}
        except_until: {$ref: '#/components/schemas/Date', description: 'First day on which it applies to that user.'}
    Note:
      type: object
      required: [id, seq, user_id, first, last, session, code, state, text]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, description: 'Person; defaults to the caller. It cannot be changed.'}
        first: {$ref: '#/components/schemas/Date', description: 'First day.'}
        last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. At most 366 days.'}
        session: {type: integer, description: '1 or 2; 0 for all, which is the default.'}
        code: {type: string, enum: [sick, excused, on_duty, late], description: 'Letter; late only records a reason.'}
        state: {$ref: '#/components/schemas/NoteState'}
        text: {type: string, description: 'Explanation, at most 300 bytes.'}
        from: {type: string, examples: ['09:00'], description: 'Time of day at which the leave begins; absent for the start.'}
        until: {type: string, examples: ['10:00'], description: 'Time of day at which the leave ends; absent for the end.'}
        reason: {$ref: '#/components/schemas/NoteReason'}
        continuous: {$ref: '#/components/schemas/NoteContinuous'}
        yields: {$ref: '#/components/schemas/NoteYields'}
        batch_id: {type: integer, description: 'Batch that has the note; absent for a note of its own.'}
        by_guardian: {type: boolean, description: 'A guardian has requested it through the link; otherwise absent.'}
    NoteBatch:
      type: object
      required: [id, notes]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        notes:
          type: array
          items: {$ref: '#/components/schemas/Note'}
          description: 'One for each person, by id. They are equal but for id, seq and user_id.'
    Correction:
      type: object
      required: [id, seq, user_id, date, session, in, out, reason, text]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, description: 'Person. It cannot be changed.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day.'}
        session: {type: integer, description: '1, which is the default, or 2.'}
        in: {type: string, description: 'Arrival: keep, which is the default, a time of day up to 47:59, or none, which discards the check-in that is the arrival now.'}
        out: {type: string, description: 'Departure, like in.'}
        clear:
          type: array
          items: {type: string, enum: [in, out, code, discards]}
          description: 'Parts of the earlier corrections of the session that this one takes back.'
        discards:
          type: array
          description: 'The check-ins that it discards.'
          items:
            type: object
            required: [type, at]
            properties:
              type: {type: string, enum: [in, out], description: 'Direction.'}
              at: {$ref: '#/components/schemas/Time', description: 'Its first_seen_at.'}
        code:
          type: string
          enum: [present, late, sick, excused, on_duty, absent, '']
          description: 'Letter. Without one the times decide.'
        reason: {type: string, description: 'Reason, in a few words.'}
        text: {type: string, description: 'Explanation, at most 300 bytes.'}
    Duty:
      type: object
      required: [id, seq, user_id, kind, first, last, weekday]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, description: 'Teacher. It cannot be changed.'}
        kind: {type: string, enum: [front_desk, principal, counsellor, stand_in], description: 'Kind of duty.'}
        group_id: {type: integer, description: 'Class of a stand-in; missing for other kinds.'}
        note_id: {type: integer, description: 'Leave that a stand-in covers, or 0. It limits the days, and leaves first and last as they are.'}
        named_by: {type: integer, description: 'User who has named a stand-in.'}
        first: {$ref: '#/components/schemas/Date', description: 'First day.'}
        last: {$ref: '#/components/schemas/Date', description: 'Last day; defaults to first. A duty without an end has 9999-12-31.'}
        weekday: {type: integer, description: '1 for Monday … 7 for Sunday; 0 for every day, which is the default.'}
    EarlierTotals:
      type: object
      description: The days that a pupil missed before attendance counted. In the events of an erased pupil, the numbers are 0.
      required: [id, seq, user_id, first, last, sick, excused, absent]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, description: 'Pupil.'}
        first: {$ref: '#/components/schemas/Date', description: 'First day of the semester.'}
        last: {$ref: '#/components/schemas/Date', description: 'Last covered day.'}
        sick: {type: integer, examples: [2], description: 'Sick days.'}
        excused: {type: integer, examples: [0], description: 'Excused days.'}
        absent: {type: integer, examples: [1], description: 'Days absent without an excuse.'}
    Relation:
      type: string
      enum: [parent, father, mother, guardian]
      description: 'What a guardian is to the pupil. The default is parent; guardian is a wali in place of the parents.'
    Guardian:
      type: object
      required: [id, seq, user_id, relation, name, phone]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, description: 'Pupil.'}
        relation: {$ref: '#/components/schemas/Relation'}
        name: {type: string, examples: [Sri Wahyuni], description: 'Name; empty for none.'}
        phone: {type: string, examples: ['+6280000001234'], description: 'Number in the form of E.164; empty for none.'}
        arrivals: {type: boolean, description: 'The guardian has chosen a message at each arrival and departure; otherwise absent.'}
    GuardianChange:
      type: object
      description: A guardian in an event, which has neither the name nor the number.
      required: [id, seq, user_id, relation]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, description: 'Pupil.'}
        relation: {$ref: '#/components/schemas/Relation'}
        arrivals: {type: boolean, description: 'The guardian has chosen a message at each arrival and departure; otherwise absent.'}
    Notice:
      type: object
      description: A message to one phone of a pupil's guardians.
      required:
        [id, user_id, name, group_id, class, guardian, date, session, type, about, state, holds, released, failed_tries,
         lost_responses, due_at, expires_at, updated_at]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        user_id: {type: integer, examples: [3], description: 'Pupil.'}
        group_id: {type: integer, examples: [1], description: 'Class of the pupil on that day.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the letter.'}
        session: {type: integer, examples: [1], description: 'Counted from 1.'}
        type: {enum: [absent, late, retraction], examples: [absent], description: 'Type of message.'}
        about: {enum: [absent, late], examples: [absent], description: 'What it reports, or retracts.'}
        code: {type: string, examples: [absent], description: 'Letter that it reports; absent for a day without one, and not_yet for an unknown absence.'}
        released: {type: boolean, examples: [false], description: 'A person has lifted its hold.'}
        failed_tries: {type: integer, examples: [0], description: 'Attempts without a success.'}
        lost_responses: {type: integer, examples: [0], description: 'Attempts in which the gateway may have taken it.'}
        fault: {type: string, examples: [quota], description: 'Why the last attempt has failed.'}
        due_at: {$ref: '#/components/schemas/Time', description: 'Since when the letter calls for it.'}
        expires_at: {$ref: '#/components/schemas/Time', description: 'It is not sent from then on.'}
        updated_at: {$ref: '#/components/schemas/Time', description: 'Last change; for a sent one, when it was sent.'}
        name: {type: string, examples: [Ani], description: 'Name of the pupil.'}
        class: {type: string, examples: [X-1], description: 'Name of the class.'}
        guardian: {type: string, examples: [Ibu Sri], description: 'Name of the guardian who has the number now.'}
        state:
          enum: [held, failed, waiting, sending, sent, withdrawn, discarded, expired, told]
          examples: [held]
          description: 'Sent means that the gateway has taken it; withdrawn, that its reason ended before.'
        holds: {$ref: '#/components/schemas/Holds'}
    Holds:
      type: array
      description: Why it is held.
      items:
        type: object
        required: [reason]
        properties:
          reason:
            enum:
              ['off', no_leader, node_away, queued, set_aside, gate_silent, gate_draining, bundle, undecided,
               requested, class_missing, few_cards, unlisted, restored, overdue]
            examples: [gate_silent]
            description: >-
              `class_missing`: over half of the class is late or missing, which holds only a lateness. `few_cards`: the class
              uses cards, its gate has not worked, and no teacher has missed the pupil from absent_from on. `unlisted`: a
              roll call with missing alone has not named the pupil.
          name: {type: string, examples: [Gerbang depan], description: 'Of the node, gate or pupil.'}
          since: {$ref: '#/components/schemas/Time', description: 'Last contact or file of the gate; time of the restore.'}
          count: {type: integer, examples: [9], description: 'Pupils who are missing or late, or await a decision.'}
          of: {type: integer, examples: [36], description: 'Pupils of the class who are due.'}
          not_taken: {type: boolean, description: 'No longer occurs since 0.5.0: an unknown absence has no notice.'}
    Telling:
      type: object
      description: Whether the parents of a pupil were told about one session.
      required: [user_id, name, group_id, class, date, session, status, open, type, notice_ids, holds]
      properties:
        user_id: {type: integer, examples: [3], description: 'Pupil.'}
        name: {type: string, examples: [Ani], description: 'Name of the pupil.'}
        group_id: {type: integer, examples: [1], description: 'Class of the pupil on that day.'}
        class: {type: string, examples: [X-1], description: 'Name of the class.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the letter.'}
        session: {type: integer, examples: [1], description: 'Counted from 1.'}
        status:
          enum: [sent, told, discarded, asked, waiting, not_taken, held, stuck, failed, expired, retracted, no_number, sign]
          examples: [held]
          description: >-
            `asked`: a guardian has asked for leave. `stuck`: the gateway fails. `retracted`: the pupil is absent again
            after a retraction. `not_taken`: the absence is unknown. `sign` no longer occurs since 0.5.0.
        open: {type: boolean, examples: [true], description: 'It needs a person.'}
        type: {enum: [absent, late, retraction], examples: [absent], description: 'Of the most urgent message.'}
        notice_ids: {type: array, items: {type: integer}, examples: [[1]], description: 'Messages that have not left.'}
        holds: {$ref: '#/components/schemas/Holds'}
        fault: {type: string, examples: [number], description: 'Why the last attempt has failed.'}
        sign: {enum: [gate, pending, stay, tick], examples: [gate], description: 'No longer occurs since 0.5.0.'}
        sign_at: {$ref: '#/components/schemas/Time', description: 'No longer occurs since 0.5.0.'}
        told_at: {$ref: '#/components/schemas/Time', description: 'When a message left, or a person told the parents.'}
    NoticeChange:
      type: object
      description: A notice in an event, which has neither the number nor the text.
      required:
        [id, seq, user_id, group_id, date, session, type, about, state, released, failed_tries, lost_responses, due_at,
         expires_at, updated_at]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        user_id: {type: integer, examples: [3], description: 'Pupil.'}
        group_id: {type: integer, examples: [1], description: 'Class of the pupil on that day.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the letter.'}
        session: {type: integer, examples: [1], description: 'Counted from 1.'}
        type: {enum: [absent, late, retraction], examples: [absent], description: 'Type of message.'}
        about: {enum: [absent, late], examples: [absent], description: 'What it reports, or retracts.'}
        code: {type: string, examples: [absent], description: 'Letter that it reports; absent for a day without one, and not_yet for an unknown absence.'}
        released: {type: boolean, examples: [false], description: 'A person has lifted its hold.'}
        failed_tries: {type: integer, examples: [0], description: 'Attempts without a success.'}
        lost_responses: {type: integer, examples: [0], description: 'Attempts in which the gateway may have taken it.'}
        fault: {type: string, examples: [quota], description: 'Why the last attempt has failed.'}
        due_at: {$ref: '#/components/schemas/Time', description: 'Since when the letter calls for it.'}
        expires_at: {$ref: '#/components/schemas/Time', description: 'It is not sent from then on.'}
        updated_at: {$ref: '#/components/schemas/Time', description: 'Last change; for a sent one, when it was sent.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        state:
          enum: [failed, waiting, sending, sent, withdrawn, discarded, expired, told]
          examples: [sent]
          description: 'A held notice is waiting.'
    BulletinChange:
      type: object
      description: A message that reports no letter, in an event. GET /notices does not list it.
      required: [id, seq, user_id, date, topic, state]
      properties:
        id: {type: integer, examples: [1], description: 'Id. No notice has the same.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, examples: [3], description: 'Pupil.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the session, or of the first attempt.'}
        topic: {enum: [request, arrival, departure, sent_home, sent_home_retracted, key], examples: [arrival], description: 'What it reports.'}
        note_id: {type: integer, examples: [7], description: 'The request that it confirms.'}
        state: {enum: [sending, sent, waiting, failed, used], examples: [sent], description: 'State of its last attempt. A key is used once.'}
        fault: {type: string, examples: [quota], description: 'Why the last attempt has failed.'}
    NoticesDecided:
      type: object
      required: [changed]
      properties:
        changed: {type: integer, examples: [2], description: 'Notices that this request has changed.'}
    Place:
      type: object
      required: [id, seq, name, shape]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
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
            The location, compared with the places at the receipt. Uncertain: its accuracy is larger than the distance
            to the edge. Unknown: there was no location, or no place.
        gate_code: {type: boolean, description: A node has received the check-in with a gate code that was at most 30 s old.}
        from_outside: {type: boolean, description: 'The check-in has come through the tunnel from the internet; absent for false.'}
        device:
          type: string
          enum: [known, new, shared, none]
          description: >-
            The phone that signed it. Known: the user's own, which is the first. New: the user's own check-in lacks the
            signature of that phone. Shared: another user owns the phone, or has used it on that day. None: all others.
        by:
          type: [string, integer]
          description: 'Sender: self, device, or the id of another user.'
          examples: [self]
    RollCall:
      type: object
      required: [id, seq, group_id, date, session, at, missing]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        group_id: {type: integer, description: 'Group.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day.'}
        session: {type: integer, description: '1, which is the default, or 2.'}
        missing: {type: array, items: {type: integer}, description: 'Members who are not in the room; at most 1000.'}
        at: {type: string, format: date-time, description: 'Time at which it was taken.'}
        afterwards: {type: boolean, description: 'Present and true if it was first entered after its session. It then gives no not_in_class.'}
    Observation:
      type: object
      description: What a roll call or a lesson has stored about one person. It occurs only in events.
      required: [id, seq, user_id, date, session, code, at]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, examples: [3], description: 'Person.'}
        date: {$ref: '#/components/schemas/Date', description: 'Day of the session.'}
        session: {type: integer, examples: [1], description: 'Counted from 1.'}
        code: {type: string, enum: [present, late, absent, not_taken], description: 'A tick is present or late, and a miss is absent. A teacher who has saved at an unknown place has not_taken.'}
        at: {type: string, format: date-time, description: 'Time of saving, kept within the lesson and the session.'}
        afterwards: {type: boolean, description: 'Present and true if it was entered after their end.'}
        group_id: {type: integer, description: 'Group of the roll call or the lesson; absent for a teacher who is seen because she saves one.'}
        lesson_id: {type: integer, description: 'Lesson; absent for a roll call.'}
        saved_for: {type: integer, description: 'Group whose roll call or lesson that teacher has saved.'}
    LessonChange:
      type: object
      required: [id, seq, group_id, teacher_id, date, from, until, subject, topic, state, present, late, missing, at]
      properties:
        id: &stored_id {type: integer, examples: [1], description: 'Id.'}
        seq: &stored_seq {type: integer, examples: [10482], description: 'Event of the last change.'}
        group_id: &stored_group_id {type: integer, description: 'Group.'}
        teacher_id: &stored_teacher_id {type: integer, description: 'Who has held it.'}
        for_id: &stored_for_id {type: integer, description: 'The teacher who was replaced; absent for none.'}
        date: &stored_date {$ref: '#/components/schemas/Date', description: 'Day.'}
        from: &stored_from {type: string, examples: ['08:45'], description: 'Start.'}
        until: &stored_until {type: string, examples: ['10:15'], description: 'End.'}
        periods: &stored_periods {type: array, items: {type: integer}, examples: [[3, 4]], description: 'First and last period; absent for an activity.'}
        subject: &stored_subject {type: string, examples: [Matematika], description: 'Subject.'}
        topic: &stored_topic {type: string, description: 'Topic.'}
        state: &stored_state {type: string, enum: [held, task, cancelled], description: 'With task, the class was left with work.'}
        present: &stored_present {type: array, items: {type: integer}, description: 'Pupils who were there.'}
        late: &stored_late {type: array, items: {type: integer}, description: 'Pupils who came late.'}
        missing: &stored_missing {type: array, items: {type: integer}, description: 'Pupils who were not there.'}
        at: &stored_at {type: string, format: date-time, description: 'Time at which it was first entered.'}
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
        first: {type: integer, description: 'First period; absent for an activity.'}
        last: {type: integer, description: 'Last period; absent for an activity.'}
        subject: *stored_subject
        topic: *stored_topic
        state: *stored_state
        present: *stored_present
        late: *stored_late
        missing: *stored_missing
        at: *stored_at
        marks:
          type: array
          description: 'The marks of its pupils, by id. They are computed at each read, so events lack them.'
          items:
            type: object
            required: [user_id, code]
            properties:
              user_id: {type: integer, description: 'Pupil.'}
              code:
                type: string
                enum: [present, late, sick, excused, on_duty, skipped, absent]
                description: 'With skipped, the pupil was seen at school before the lesson, and was missing in it without leave.'
              unsure: {type: boolean, description: 'Present and true on skipped while a request for leave waits or only one tick shows the pupil at school; on absent while the letter is unknown; on both if a waiting claim would change it.'}
        is_roll: {type: boolean, description: 'Present and true if this request has also stored a roll call.'}
        incomplete: {$ref: '#/components/schemas/Incomplete'}
    BellPeriods:
      type: array
      description: The periods of one day, ascending by number and time.
      items:
        type: object
        required: [number, from, until]
        properties:
          number: {type: integer, examples: [1], description: '0 to 20.'}
          from: {type: string, examples: ['07:15'], description: 'Start.'}
          until: {type: string, examples: ['08:00'], description: 'End.'}
    Closing:
      type: object
      required: [group_id, month, revision, fingerprint, at, reason]
      properties:
        id: {type: integer, examples: [1], description: 'Id; only in events.'}
        seq: {type: integer, examples: [10482], description: 'Its event; only in events.'}
        group_id: {type: integer, description: 'Group.'}
        month: {type: string, examples: ['2026-11'], description: 'Month.'}
        revision: {type: integer, examples: [1], description: 'Counted from 1.'}
        fingerprint: {type: string, examples: [3F2A-91C0-77DE-0B14], description: 'Hash of group, month, user ids, letters and any minutes.'}
        at: {type: string, format: date-time, description: 'Time at which it was stored.'}
        reason: {type: string, description: 'Empty for the first revision, and after a note or a correction.'}
    Sheet:
      type: object
      required: [group_id, name, from, to, revision, revisions, rows, totals, not_taken]
      properties:
        group_id: {type: integer, description: 'Group.'}
        name: {type: string, description: 'Name of the group.'}
        from: {$ref: '#/components/schemas/Date', description: 'First day.'}
        to: {$ref: '#/components/schemas/Date', description: 'Last day.'}
        revision: {type: integer, description: 'Revision that has exactly these figures; 0 for a draft.'}
        fingerprint: {type: string, description: 'Fingerprint of that revision.'}
        partial: {type: boolean, description: 'Present if the sheet lacks days that the calling teacher may not see. It then has no revisions.'}
        revisions: {type: array, items: {$ref: '#/components/schemas/Closing'}, description: 'All revisions of the month.'}
        rows: {type: array, items: {$ref: '#/components/schemas/SheetRow'}, description: 'People, by name.'}
        totals: {$ref: '#/components/schemas/DayTotals', description: 'Sums of all rows.'}
        not_taken:
          type: array
          items: {$ref: '#/components/schemas/NotTakenSession'}
          description: 'Sessions in which the absence of some row is unknown, ascending.'
    NotTakenSession:
      type: object
      required: [date, session]
      properties:
        date: {$ref: '#/components/schemas/Date', description: 'Day on which it starts.'}
        session: {type: integer, examples: [1], description: 'Counted from 1.'}
    SheetRow:
      type: object
      required: [user_id, nis, nisn, name, sex, totals]
      properties:
        user_id: {type: integer, description: 'Person.'}
        nis: {type: string, description: 'Number in the school. Empty for the front desk.'}
        nisn: {type: string, description: 'National number. Empty for the front desk.'}
        name: {type: string, description: 'Present name.'}
        sex: {type: string, enum: ['', male, female], description: 'Empty if it is not known.'}
        days:
          type: array
          items: {type: array, items: {enum: [present, late, sick, excused, on_duty, absent, not_yet, no_school]}}
          description: 'In the view days: the letters of each day; none outside the group.'
        totals: {$ref: '#/components/schemas/DayTotals', description: 'Sums of the person.'}
        not_taken:
          type: array
          items: {$ref: '#/components/schemas/NotTakenSession'}
          description: 'Sessions in which the absence of the person is unknown; omitted for none.'
        minutes: {$ref: '#/components/schemas/WorkMinutes', description: 'In a month that was closed with minutes, unless the sheet is partial.'}
        report_card: {$ref: '#/components/schemas/ReportCard', description: 'Only in the view report_card.'}
    ReportCard:
      type: object
      description: The numbers of the printed report card. Unlike totals, they include earlier totals.
      required: [sick, excused, absent, not_taken, earlier_totals, covered_from]
      properties:
        sick: {type: number, description: 'Sick days.'}
        excused: {type: number, description: 'Excused days.'}
        absent: {type: number, description: 'Days absent without an excuse. Unlike in totals, they exclude not_taken.'}
        not_taken: {type: number, description: 'Days with an unconfirmed absence that no earlier totals cover.'}
        covered_from:
          $ref: '#/components/schemas/Date'
          description: First day that the numbers cover without a gap. It equals from if they lack no school day, and follows to if no day counts.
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
        user_id: {type: integer, description: 'Person.'}
        name: {type: string, description: 'Present name.'}
        nip: {type: string, description: 'Number of the employee; empty for none.'}
        revision: {type: integer, description: 'Last revision of the closed month, if it has exactly the figures of this person; else 0.'}
        fingerprint: {type: string, description: 'Fingerprint of that revision.'}
        changed: {type: boolean, description: 'Present if the month is closed, and the letters or the stored minutes have changed since.'}
        minutes_computed: {type: boolean, description: 'Present if the month was closed without minutes. They may then differ from the signed sheet.'}
        signed_minutes: {$ref: '#/components/schemas/WorkMinutes', description: 'Those of the last revision, if it has any and the sheet is about one group.'}
        partial: {type: boolean, description: 'Present if the sheet lacks days that the calling teacher may not see.'}
        days: {type: array, items: {$ref: '#/components/schemas/WorkDay'}, description: 'In the view days: each day.'}
        totals: {$ref: '#/components/schemas/WorkTotals', description: 'Sums of the person.'}
    WorkDay:
      type: object
      required: [date, worked_minutes, sessions]
      properties:
        date: {$ref: '#/components/schemas/Date', description: 'Day on which the sessions start.'}
        worked_minutes: {type: integer, description: 'Sum of the sessions.'}
        sessions:
          type: array
          items: {$ref: '#/components/schemas/WorkSession'}
          description: 'One on a day off. None on a day outside the department, or one that the caller may not see.'
    WorkSession:
      type: object
      required:
        [code, kind, arrived_at, left_at, late_minutes, left_early_minutes, worked_minutes, no_check_out, running, corrected, stays,
         doubtful, break_minutes]
      properties:
        code:
          type: string
          enum: ['', present, late, sick, excused, on_duty, absent, not_yet, no_school]
          description: 'Letter, as in the recap; empty for a person in no group.'
        kind:
          type: string
          enum: ['', present, late, sick, excused, annual_leave, official_travel, on_duty, absent]
          description: 'The total in which the session counts; empty for none.'
        not_taken: {type: boolean, description: 'The absence is unknown, as with that flag of a day. Pages show "?". Omitted if false.'}
        arrived_at: {type: [string, 'null'], format: date-time, description: 'First arrival.'}
        left_at: {type: [string, 'null'], format: date-time, description: 'Last departure; null after a return.'}
        late_minutes: {type: integer, description: 'As in GET /days.'}
        left_early_minutes: {type: integer, description: 'As in GET /days, but also from a doubtful check-in that is taken as the departure.'}
        worked_minutes: {type: integer, description: 'The stays less the break. A stay across two sessions is divided at the start of the second.'}
        break_minutes: {type: integer, description: 'The part of the stays that is deducted as a break.'}
        no_check_out: {type: boolean, description: 'The last arrival has no departure, and adds no time.'}
        running: {type: boolean, description: 'The same, while the check-out can still come.'}
        corrected: {type: boolean, description: 'The session has a correction.'}
        stays:
          type: array
          description: Times that count, in order.
          items:
            type: object
            required: [from, until]
            properties:
              from: {type: string, format: date-time, description: 'Start, without seconds.'}
              until: {type: string, format: date-time, description: 'End, without seconds.'}
        doubtful:
          type: array
          description: Check-ins that a person should look at. A correction of in or out settles them.
          items:
            type: object
            required: [at, taken_as]
            properties:
              at: {type: string, format: date-time, description: 'Time of the check-in.'}
              taken_as:
                type: string
                enum: ['', in, out]
                description: 'What it counts as, against its stored type; empty if it lies outside all stays.'
        remote:
          type: array
          description: The times above whose check-ins may have been made away from school. They count. Omitted if empty.
          items:
            type: object
            required: [at, why]
            properties:
              at: {type: string, format: date-time, description: 'Time of the check-in.'}
              why:
                type: string
                enum: [remote, outside]
                description: 'remote: through the tunnel, without a gate code or a place inside. outside: the place is outside.'
    WorkTotals:
      type: object
      required:
        [work_days, present, late, sick, excused, annual_leave, official_travel, on_duty, absent, late_minutes, left_early_minutes,
         worked_minutes, days_off_minutes, no_check_outs, doubtful, break_minutes]
      properties:
        work_days: {type: number, description: 'Sum of the days from present to absent. Each of two sessions is half a day.'}
        present: {type: number, description: 'Days on time.'}
        late: {type: number, description: 'Days late.'}
        sick: {type: number, description: 'Days sick.'}
        excused: {type: number, description: 'Days excused, without annual leave.'}
        annual_leave: {type: number, description: 'Days of annual leave (cuti). The recap counts them as excused.'}
        official_travel: {type: number, description: 'Days of official travel (dinas luar). The recap counts them as on duty.'}
        on_duty: {type: number, description: 'Days on other duty.'}
        absent: {type: number, description: 'Days absent.'}
        not_taken: {type: number, description: 'The part of absent and of work_days that is unknown. Pages and files leave it out of both. Omitted if 0.'}
        late_minutes: {type: integer, description: 'Minutes late.'}
        left_early_minutes: {type: integer, description: 'Minutes left early.'}
        worked_minutes: {type: integer, description: 'Minutes worked.'}
        days_off_minutes: {type: integer, description: 'The part of them on days off.'}
        break_minutes: {type: integer, description: 'Minutes that were deducted as breaks.'}
        no_check_outs: {type: integer, description: 'Sessions without a check-out.'}
        doubtful: {type: integer, description: 'Sessions with a doubtful check-in, except those that are running.'}
        remote: {type: integer, description: 'The entries of remote in all sessions. Omitted if 0.'}
    DayTotals:
      type: object
      required: [present, late, sick, excused, on_duty, absent, not_taken, school_days, percent, exact_percent]
      properties:
        present: {type: number, description: 'Days on time. Each of two sessions is half a day.'}
        late: {type: number, description: 'Days late.'}
        sick: {type: number, description: 'Days sick.'}
        excused: {type: number, description: 'Days excused.'}
        on_duty: {type: number, description: 'Days on school duty.'}
        absent: {type: number, description: 'Days absent, with those that are not taken.'}
        not_taken: {type: number, description: 'The part of absent that is unknown; see the flag not_taken of a day. Pages show it as "?".'}
        school_days: {type: number, description: 'Sum of present, late, sick, excused, on_duty and absent.'}
        percent: {type: integer, examples: [3], description: 'Sick, excused and absent among the school days, both without not_taken; one half is rounded up.'}
        exact_percent: {type: number, examples: [3.04], description: 'The same with two decimals.'}
    RiskLimits:
      type: object
      description: Figures at which a pupil is at risk. Reaching one is enough; 0 turns it off.
      required: [absent_days, missed_percent, streak_days, late_days, trend_points]
      properties: *riskLimits
    RiskPupil:
      type: object
      required: [user_id, name, group_id, group_name, left, reasons, totals, streak, running_streak, trend, weeks]
      properties:
        user_id: {type: integer, examples: [7], description: 'Id of the pupil.'}
        name: {type: string, examples: [Ani], description: 'Name of the pupil.'}
        group_id: {type: integer, examples: [4], description: 'Class of the last day.'}
        group_name: {type: string, examples: [X-1], description: 'Name of that class.'}
        left: {type: boolean, examples: [false], description: 'The pupil is deactivated, or in no class at the end of the days.'}
        reasons:
          type: array
          items: {type: string, enum: [absent, streak, missed, late, trend]}
          description: Limits that the pupil has reached.
        totals: {$ref: '#/components/schemas/DayTotals', description: 'Days with each letter.'}
        streak: {type: integer, examples: [4], description: 'Longest row of school days absent.'}
        running_streak: {type: integer, examples: [0], description: 'Row that has not ended, with today once it is absent.'}
        trend:
          type: [object, 'null']
          description: Shares of missed days; null with fewer than 20 school days.
          required: [earlier_percent, recent_percent, points]
          properties:
            earlier_percent: {type: integer, examples: [5], description: 'Before the last 10 school days.'}
            recent_percent: {type: integer, examples: [40], description: 'In the last 10 school days.'}
            points: {type: integer, examples: [35], description: 'Their difference; negative for an improvement.'}
        weeks: {type: array, items: {$ref: '#/components/schemas/WeekTotals'}, description: 'Each week up to today.'}
    ClassWeeks:
      type: object
      required: [group_id, name, partial, totals, weeks]
      properties:
        group_id: {type: integer, examples: [4], description: 'Id of the class.'}
        name: {type: string, examples: [X-1], description: 'Name of the class.'}
        partial: {type: boolean, examples: [false], description: 'School days are missing that the calling teacher may not see.'}
        totals: {$ref: '#/components/schemas/DayTotals', description: 'Days with each letter.'}
        weeks: {type: array, items: {$ref: '#/components/schemas/WeekTotals'}, description: 'Each week up to today.'}
    WeekTotals:
      type: object
      description: The selected days from a Monday to a Sunday.
      required: [monday, totals]
      properties:
        monday: {$ref: '#/components/schemas/Date'}
        totals: {$ref: '#/components/schemas/DayTotals', description: 'Days with each letter.'}
    Version:
      type: object
      required: [since, week]
      properties:
        since: {$ref: '#/components/schemas/Date', description: 'First day of the version.'}
        week: {$ref: '#/components/schemas/Week'}
        breaks: {$ref: '#/components/schemas/Breaks', description: 'Absent if no day has a break.'}
    Breaks:
      type: array
      description: 'Breaks of seven days, Monday first. A timesheet deducts them, and no letter depends on them.'
      items:
        type: array
        description: 'At most one, between the first start and the last end of the day.'
        items:
          type: object
          required: [start, end]
          properties:
            start: {type: string, examples: ['12:00'], description: 'Time of day; 25:00 is 01:00 in the following night.'}
            end: {type: string, examples: ['13:00'], description: 'Time of day.'}
    Date: {type: string, format: date, examples: ['2026-11-23'], description: 'Local day.'}
    Week:
      type: array
      items: {$ref: '#/components/schemas/Sessions'}
      description: 'Sessions of seven days, Monday first.'
    Sessions: {type: array, items: {$ref: '#/components/schemas/Hours'}, description: 'At most two, in order.'}
    NoteContinuous:
      type: boolean
      description: >-
        True if from is on the first day and until on the last. By default both apply on each day. It is kept only for a
        note with a time and several days, and absent in a response unless it is true. It needs command level 15.
    NoteYields:
      type: boolean
      description: >-
        True if the person's other approved notes keep their days and hours, also earlier ones. That is the default of a
        new batch from command level 15 on; send false to replace them. It is absent in a response unless it is true.
    NoteReason:
      type: string
      enum: ['', annual_leave, official_travel, sent_home, permit]
      description: >-
        Refines the code: annual_leave is excused, official_travel is on_duty, sent_home is sick or excused, and permit
        is excused or on_duty. The first is the default. sent_home and permit need from. A request sends "" for none,
        and a response omits it.
    NoteState:
      type: string
      enum: [requested, approved, refused, withdrawn]
      description: 'Only an approved note counts. The default is requested for the caller, and approved for others.'
    Hours:
      type: object
      required: [start, end]
      properties:
        start: {type: string, examples: ['07:00'], description: 'Time of day.'}
        tolerance: {type: integer, default: 10, description: 'Minutes after start that are on time.'}
        absent_from:
          type: string
          description: 'Time at which not_yet becomes absent; defaults to an hour after start.'
        end: {type: string, examples: ['14:15'], description: 'Time of day; 31:00 is 07:00 on the next day. After a start in the evening, a request may send 07:00 for it.'}
        opens:
          type: integer
          default: -90
          description: 'Check-ins belong to the session from start plus so many minutes.'
        closes: {type: integer, default: 240, description: 'Departures belong to it up to so many minutes after end.'}
        early_tolerance:
          type: integer
          default: 0
          description: 'Minutes before end from which a departure is on time.'
    Day:
      type: object
      required: [user_id, date, sessions, next_change_at]
      properties:
        user_id: {type: integer, examples: [7], description: 'Person.'}
        date: {$ref: '#/components/schemas/Date'}
        sessions:
          type: array
          items: {$ref: '#/components/schemas/Mark'}
          description: 'One for each session, and a single one on a day without school.'
        next_change_at:
          type: [string, 'null']
          format: date-time
          description: 'When not_yet next becomes absent; null for never.'
        pending_claims:
          type: array
          items: {type: integer}
          description: 'Reviews that would change a letter, by seq.'
    Mark:
      type: object
      required: [code, late_minutes, left_early_minutes, flags, arrived_at, left_at]
      properties:
        code:
          type: string
          enum: [present, late, sick, excused, on_duty, absent, not_yet, no_school]
          description: 'Letter.'
        late_minutes: {type: integer, description: 'Counted from the start, without leave; 0 unless the code is late, and after a tick.'}
        left_early_minutes: {type: integer, description: 'Counted to the end, without leave; 0 within the tolerance.'}
        flags:
          type: array
          items: {enum: [left_early, no_check_out, came_although_excused, offline, corrected, claim_pending, not_in_class, on_leave, sent_home, not_taken]}
          description: 'Remarks beside the letter. With not_taken, an absence is unknown: no teacher has missed the person, and the gate has not worked or has a trace of the person.'
        arrived_at: {type: [string, 'null'], format: date-time, description: 'First arrival.'}
        left_at: {type: [string, 'null'], format: date-time, description: 'Last departure; null after a return.'}
        not_in_class_at: {type: string, format: date-time, description: 'Time of the roll call, with the flag not_in_class.'}
        leave_minutes: {type: integer, description: 'Minutes of the session that notes with hours cover; absent for 0.'}
    FactChange:
      type: object
      required: [kind, fact]
      properties:
        kind:
          type: string
          enum: [schedule, assignment, special_day, note, correction, duty, roll_call, closing, place, guardian, notice, guardian_link,
                 bulletin, lesson, observation, earlier_totals]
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
    Replaced:
      type: object
      required: [user_ids]
      properties:
        user_ids: {type: array, items: {type: integer}, description: The members who have a new link or card.}
    GuardianLink:
      type: object
      required: [user_id, url, has_phone, wrong_tries, locked, index, as_of, stale]
      properties:
        user_id: {type: integer, examples: [7], description: 'Pupil.'}
        url:
          type: string
          description: The link, with the address from home, or else the school's domain, or else the host of the request.
          examples: ['https://absen.sekolah.example/family?k=01234-56789-abcde-fghjk-mnpqr-s7']
        has_phone: {type: boolean, description: 'False if no guardian has a number; no device can then open the link.'}
        wrong_tries: {type: integer, description: 'Wrong tries in a row. The fifth at school locks the link. Tries from outside lock it only there.'}
        locked: {type: boolean, description: 'True if new devices cannot open the link.'}
        index: {$ref: '#/components/schemas/Index'}
        as_of: {$ref: '#/components/schemas/AsOf'}
        stale: {$ref: '#/components/schemas/Stale'}
    GuardianLinkChange:
      type: object
      description: What has happened to the link of a pupil's guardians. It never has the secret.
      required: [id, seq, user_id, change, wrong_tries]
      properties:
        id: {type: integer, examples: [1], description: 'Id.'}
        seq: {type: integer, examples: [10482], description: 'Event of the last change.'}
        user_id: {type: integer, description: 'Pupil.'}
        change: {type: string, enum: [issued, replaced, unlocked, opened, wrong_digits], description: 'What has happened.'}
        wrong_tries: {type: integer, description: 'Wrong tries in a row. The fifth at school locks the link. Tries from outside lock it only there.'}
    FieldError:
      type: object
      required: [field, code, reason]
      properties:
        field:
          type: string
          description: Name of the field or parameter; empty for the whole body or query.
          examples: [type]
        code: {type: string, description: 'What is wrong, for programs.', examples: [choice]}
        reason: {type: string, description: 'What is wrong, for people.', examples: ['is not one of: in, out']}
    Group:
      type: object
      required: [id, name, kind, members, teachers, member_count, created_at, updated_at]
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
      required: [id, name, kind, members, teachers, member_count, created_at, updated_at, index, as_of, stale]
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
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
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
        The first five share one namespace, and users sign in with any of them. Each of the others has its own
        namespace and never signs in.
    IdentifierValue:
      type: string
      description: >-
        Up to 64 ASCII characters; case-insensitive. Spaces in numbers are dropped. A card of 32 bits is returned
        as ten decimal digits, and one of 5, 7 or 10 bytes in hexadecimal after 0x. It is read as hexadecimal if it has
        a letter or begins with 0x. In events, and for a caller who does not manage them, a card is masked as
        ******7489 and a PIN as ******. The user's own masked value changes nothing in a request, and any other is refused.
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
    BasicImport:
      type: object
      required: [dry_run, rows, created, updated, unchanged, errors, unknown, skipped, items]
      properties:
        dry_run: {type: boolean, description: True if nothing was changed., examples: [false]}
        rows: {type: integer, description: Number of lines with people., examples: [1]}
        created: {type: integer, description: Number of users created., examples: [1]}
        updated: {type: integer, description: Number of users changed.}
        unchanged: {type: integer, description: Number of users who already matched the file.}
        errors: {type: integer, description: Number of refused lines.}
        unknown: {type: integer, description: Number of lines that may have been applied.}
        skipped: {type: integer, description: 'Number of lines that were not applied, or not with their groups.'}
        stopped: {$ref: '#/components/schemas/ImportStop'}
        items:
          type: array
          description: Lines in the order of the file.
          items:
            type: object
            required: [row, status]
            properties:
              row: {type: integer, description: 'Line of the file, from 1, including the header.', examples: [2]}
              status: {type: string, enum: [created, updated, unchanged, error, unknown, skipped], description: Outcome.}
              id: {type: integer, description: Id of the user., examples: [7]}
              field: {type: string, description: Invalid column., examples: [email]}
              reason: {type: string, description: 'What is wrong, for people.', examples: [is missing]}
    ImportStop:
      type: object
      description: Why POST /users/import ended early; absent if it came to its end, and in the result of a job.
      required: [code, detail]
      properties:
        code: {type: string, description: Code of the problem., examples: [out_of_time]}
        detail: {type: string, description: What to do., examples: [The time was up. Send the same file again.]}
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
        unknown: {type: integer, description: 'Always 0, because a job that stops runs again.'}
        skipped: {type: integer, description: 'Always 0, because a job that stops runs again.'}
        stopped: {$ref: '#/components/schemas/ImportStop'}
        moved: {type: integer, description: Number of users who leave a class.}
        deactivated: {type: integer, description: Number of users deactivated.}
        kept_active: {type: integer, description: Number of missing users who stay active because of refused lines or ignored sheets.}
        slips: {type: integer, description: Number of generated passwords.}
        'on': {type: string, description: First day in the new groups., examples: ['2027-07-12']}
        new_groups: {type: array, items: {type: string}, description: Names of the groups created.}
        ignored_columns: {type: array, items: {type: string}, description: Titles of unknown columns.}
        ignored_sheets: {type: array, items: {type: string}, description: Sheets that are hidden or have no header.}
        items:
          type: array
          items: {$ref: '#/components/schemas/ImportRow'}
          description: Lines in the order of the file, then the deactivated users.
        active: {type: integer, description: Number of active users before the import.}
        tables: {type: array, items: {$ref: '#/components/schemas/ImportTable'}, description: The lists in the file.}
        columns: {type: array, items: {$ref: '#/components/schemas/ImportColumn'}, description: How columns were read.}
        skipped_rows:
          type: array
          items: {$ref: '#/components/schemas/ImportNote'}
          description: Lines that are about no person or about one who has left, such as totals and signatures.
        warnings:
          type: array
          items: {$ref: '#/components/schemas/ImportNote'}
          description: Doubts and invalid cells that refuse no line.
        guardians: {type: integer, description: Number of guardians created or changed; absent for none.}
        phone_columns: {type: array, items: {type: string}, description: Titles of the columns that phone_owner is about.}
        past_days:
          type: array
          items: {$ref: '#/components/schemas/PastDays'}
          description: People whose school days before today change; absent for none.
        closed_months:
          type: array
          items: {$ref: '#/components/schemas/ClosedMonth'}
          description: Closed months whose reports change; absent for none.
    PastDays:
      type: object
      required: [name, first, last, added, removed, moved]
      properties:
        id: {type: integer, description: Id of the user; absent for a new user.}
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
    ImportTable:
      type: object
      required: [row, rows]
      properties:
        sheet: {type: string, description: 'Sheet of the table, if the file has several.'}
        row: {type: integer, description: Line of the header., examples: [1]}
        rows: {type: integer, description: Number of lines with people., examples: [1]}
        role: {type: string, enum: [student, teacher], description: Role of new users whose line has none.}
        class: {type: string, description: Class that the title or the name of the sheet gives to its students.}
        leavers: {type: boolean, description: True if the title or the name of the sheet says that its people have left.}
    ImportColumn:
      type: object
      required: [title, field]
      properties:
        title:
          type: string
          description: 'Title of the column. One that is repeated ends with its position, as in "Nama #7".'
          examples: [NIPD]
        field:
          type: string
          description: >-
            Meaning of the column: name, nis, nisn, nip, nuptk, email, login, role, class, homeroom, groups, sex, card,
            machine_pin, password, status, dapodik, nis_nisn, nisn_nis, nip_nuptk, year, year_class, duty, post, male,
            female, left, father_name, father_phone, mother_name, mother_phone, parent_name, parent_phone, guardian_name,
            guardian_phone, phone, telephone, section or ignore.
          examples: [nis]
    ImportNote:
      type: object
      required: [code, reason]
      properties:
        sheet: {type: string, description: 'Sheet of the line, if the file has several.'}
        row: {type: integer, description: Line of the file; absent for the file as a whole., examples: [2]}
        text: {type: string, description: 'Name of the person, or the beginning of the line.', examples: [Ani]}
        field: {type: string, description: Column that it concerns., examples: [email]}
        code: {type: string, description: 'The cause, for programs.', examples: [email]}
        args: {type: array, items: {type: string}, description: Values that the reason quotes.}
        reason: {type: string, description: 'The cause, for people.', examples: [needs the form name@domain]}
        left_out: {type: string, description: 'Text of the cell, if it was not imported.'}
    ImportRow:
      type: object
      required: [status]
      properties:
        row:
          type: integer
          description: Line of the file, from 1, including the header. Absent only for a deactivated user.
          examples: [2]
        status:
          type: string
          enum: [created, updated, moved, unchanged, deactivated, error, unknown, skipped]
          description: Outcome. Only POST /users/import leaves lines unknown or skipped.
        id: {type: integer, description: Id of the user., examples: [7]}
        field: {type: string, description: Invalid column., examples: [email]}
        sheet: {type: string, description: 'Sheet of the line, if the file has several.'}
        name: {type: string, description: Name of the person., examples: [Ani]}
        old_name: {type: string, description: 'Name before the import, if it differs.'}
        login: {type: string, description: Identifier to sign in with., examples: ['12345']}
        role: {type: string, enum: [student, teacher, admin], description: Role after the import.}
        non_teaching: {type: boolean, description: True for a new user whom the import marks as not teaching.}
        class: {type: string, description: Names of the user's classes., examples: [X-1]}
        old_class: {type: string, description: Names of the classes before a move.}
        changed: {type: array, items: {type: string}, description: Fields of an existing user that change.}
        password: {type: string, description: Generated password; absent in a dry run.}
        code: {type: string, description: 'What is wrong, for programs.', examples: [missing]}
        args: {type: array, items: {type: string}, description: Values that the reason quotes.}
        reason: {type: string, description: 'What is wrong, for people.', examples: [is missing]}
    Job:
      type: object
      required: [id, kind, state, owner_id, tries, created_at, ended_at, kept_until, progress, status_url]
      properties:
        id: {type: string, description: 'Id of the job, the same on every node.', examples: [n1-1795388400000001]}
        kind: {type: string, enum: [report, recap, import, bundle, machine_file, webhook], description: Kind of job.}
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
          description: Cursor of the next page; null on the last one.
          examples: ['10482']
    JournalRow:
      type: object
      required: ['no', first, last, count, why, status, from]
      properties:
        'no': {type: integer, description: Number of the row in the node's journal., examples: [318]}
        first:
          $ref: '#/components/schemas/Time'
          description: Time by the node's clock; in a summary, the first time.
        last: {$ref: '#/components/schemas/Time', description: 'In a summary, the last time.'}
        count: {type: integer, description: Number of requests that the row stands for., examples: [1]}
        why: {type: string, description: 'Problem code, sign_in_failed or replayed.', examples: [sign_in_failed]}
        status: {type: integer, description: HTTP status of the response., examples: [401]}
        from:
          type: string
          description: Address of the client; in a summary, its network, or empty for several.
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
        total: {type: number, description: Total., examples: [4.1]}
        forward: {type: number, description: Forwarding to the leader and back., examples: [0.6]}
        commit: {type: number, description: From proposal to decision., examples: [2.9]}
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
        as_teachers: {type: boolean, description: True if they are responsible for the group.}
        since: {type: string, description: First day in the group., examples: ['2027-07-12']}
        until: {type: string, description: First day on which they no longer belong to it., examples: ['2028-07-10']}
    Promotion:
      type: object
      required: [from, 'on', users]
      properties:
        from: {type: integer, description: Id of the old class., examples: [4]}
        to: {type: integer, description: Id of the new class; absent for graduates., examples: [14]}
        'on': {type: string, description: First day in the new class., examples: ['2027-07-12']}
        users: {type: array, items: {type: integer}, description: Ids of the promoted users., examples: [[7]]}
        stayed:
          type: array
          items: {type: integer}
          description: Ids of the users who were left out because they move up on another day. Only in the response.
          examples: [[8]]
    Sex: {type: string, enum: [male, female], description: 'Sex, for class lists; absent if it is not known.'}
    Nickname:
      type: string
      maxLength: 200
      description: Name by which pages greet the user. An empty one removes it, and responses then leave it out.
      examples: [Bu Dewi]
    NonTeaching:
      type: boolean
      description: >-
        True for a user with the role teacher who enters no lessons, such as a clerk. Responses leave it out if it is
        false, which is the default, and always so for other roles.
    Membership:
      type: object
      required: [id, name, kind, as, since]
      properties:
        id: {type: integer, description: Id of the group., examples: [4]}
        name: {type: string, description: Name of the group., examples: [X-1]}
        kind: {type: string, enum: [class, department], description: Kind of group.}
        as: {type: string, enum: [member, teacher], description: How the user belongs to the group.}
        since: {type: string, description: First day in the group., examples: ['2026-07-13']}
        until: {type: string, description: First day on which the user no longer belongs to it., examples: ['2027-07-12']}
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
        reachable: {type: boolean, description: True if the node answered recently., examples: [true]}
        last_contact_ms:
          type: [integer, 'null']
          description: Milliseconds since the last answer; null if there was none.
          examples: [12]
        commit: {type: integer, description: Raft index known to be committed., examples: [20931]}
        applied: {type: integer, description: Applied raft index., examples: [20931]}
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
        lag: {type: integer, description: Number of events behind the newest known one., examples: [0]}
        connections: {type: integer, description: Number of stream clients.}
        outbox: {type: integer, description: Number of queued check-ins.}
        received:
          type: integer
          description: Number of check-ins that the node has received since its start. Absent if it is unknown.
        version: {type: string, description: Version of hadir., examples: ['1.0.0']}
        level: {type: integer, description: Highest command level that the node understands., examples: [1]}
        started_at:
          oneOf: [{$ref: '#/components/schemas/Time'}, {type: 'null'}]
          description: Start time; null when unknown.
        replica: {type: boolean, description: True for a permanent read replica., examples: [false]}
        healthy: {type: boolean, description: True if the leader's autopilot reports no fault., examples: [true]}
        disk_low:
          type: boolean
          description: True if the disk is nearly full, so that the node refuses writes.
          examples: [false]
        stall:
          type: string
          description: >-
            Present while the node answers but its work stands still: disk (a write hangs), undecided (it leads and decides
            nothing) or behind (it does not catch up).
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
            Typical duration of the node's recent synced log writes, in milliseconds. Absent if it is unknown, such as
            for a node that is unreachable, is idle, or runs 0.6.0 or earlier.
          examples: [1.85]
        slow_disk:
          type: boolean
          description: Present and true while the node's log writes are slow. The node keeps working.
          examples: [true]
        round_trip_ms:
          type: number
          description: >-
            Typical recent round trip from the responding node, in milliseconds. Absent if it is unknown, and for the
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
        reachable: {type: boolean, description: True if the node answered recently., examples: [true]}
        lag: {type: integer, description: Number of events behind the newest known one., examples: [0]}
    Offset:
      type: object
      required: [from, offset_s]
      properties:
        from: {$ref: '#/components/schemas/Time', description: Start of the offset.}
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
        deferral_ms: {type: integer, description: Maximum age at which a check-in is decided., examples: [604800000]}
        key_retention_ms: {type: integer, description: How long idempotency keys are kept., examples: [691200000]}
        keep_years: {type: integer, description: Finished school years that are kept; 3 if absent., examples: [5]}
        coordinate_days:
          type: integer
          description: >-
            Days for which coordinates are kept. If it is absent they are 30, and data from version 0.1.0 keeps all
            coordinates and school years.
          examples: [60]
        counts_from:
          type: string
          description: The first day on which attendance counts, or undecided. It is absent if every day counts.
          examples: ['2026-07-20']
        no_requests: {type: boolean, description: True if pupils cannot request leave themselves., examples: [true]}
        export_margin: {type: integer, description: Number of exported events that are kept., examples: [10000]}
        school_name: {type: string, description: Name of the school on pages and prints., examples: [SMAN 1 Contoh]}
        time_zone: {type: string, description: Time zone of the site., examples: [Asia/Jakarta]}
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
        title: {type: string, description: 'Kind of problem, for people.', examples: [Not found]}
        status: {type: integer, description: HTTP status of the response., examples: [404]}
        detail: {type: string, description: Explanation for people.}
        instance:
          type: string
          description: Request id, as in the log.
          examples: [urn:hadir:request:0123456789abcdef01234567]
        code: {type: string, description: 'Code of the problem, for programs.', examples: [not_found]}
        errors: {type: array, items: {$ref: '#/components/schemas/FieldError'}, description: Invalid fields.}
        key: {type: string, description: Idempotency key under which to retry the request.}
        lesson_id: {type: integer, description: 'The lesson that exists already, with the code lesson_exists.'}
        became: {type: string, description: Type of the event that resolved the review., examples: [review.accepted]}
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
    Queue:
      type: object
      required: [nodes, redis, failed]
      properties:
        nodes:
          type: array
          items: {$ref: '#/components/schemas/QueueNode'}
          description: All nodes, the answering one first.
        redis:
          oneOf: [{$ref: '#/components/schemas/QueueRedis'}, {type: 'null'}]
          description: Copies and jobs in Redis, of all nodes; null without Redis or while it is unreachable.
        failed:
          type: array
          items: {$ref: '#/components/schemas/QueueFailed'}
          description: Entries that cannot be decided as they are, and failed jobs. At most 100 of each per node, and in Redis.
    QueueAct:
      type: object
      required: [done, not_asked]
      properties:
        done: {type: integer, description: Number of entries acted on., examples: [1]}
        not_asked: {type: array, items: {type: string}, description: 'Nodes that could not be reached, and redis if it could not.'}
    QueueFailed:
      type: object
      required: [id, where, failed_at, reason]
      properties:
        id: {type: string, description: Id for retry and dismiss., examples: [n1/17]}
        where: {type: string, description: 'Name of the node, or redis.', examples: [n1]}
        principal: {type: string, description: User or device that sent the request., examples: [user:7]}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        user_id: {type: integer, description: Id of the user., examples: [7]}
        type: {type: string, enum: [in, out], description: Direction.}
        received_at: {$ref: '#/components/schemas/Time', description: Time of receipt by the node's clock.}
        failed_at: {$ref: '#/components/schemas/Time', description: Time at which it was set aside.}
        reason: {type: string, description: 'Why the entry cannot be decided; for a job, its kind and error.'}
    QueueImport:
      type: object
      required: [taken, known, errors]
      properties:
        taken: {type: integer, description: Number of check-ins recorded by this request., examples: [1]}
        known: {type: integer, description: Number of check-ins that were already known.}
        errors: {type: array, items: {$ref: '#/components/schemas/QueueRowErrors'}, description: Refused entries.}
    QueueNode:
      type: object
      required: [id, waiting, set_aside, bytes, oldest_age_ms, decided, per_second, empty_in_s, waits, mirror]
      properties:
        id: {type: string, description: Name of the node., examples: [n1]}
        error: {type: string, description: Why the node could not be queried., examples: [node cannot be reached]}
        waiting: {type: integer, description: Number of queued check-ins., examples: [3]}
        set_aside: {type: integer, description: Number of check-ins that were set aside., examples: [1]}
        bytes: {type: integer, description: Size of the queue in bytes., examples: [512]}
        oldest_age_ms: {type: integer, description: Age of the oldest queued check-in in milliseconds.}
        decided:
          type: integer
          description: Number of queued check-ins decided since the node started.
          examples: [120]
        per_second: {type: number, description: Recent rate of such decisions per second., examples: [12.5]}
        empty_in_s:
          type: [integer, 'null']
          description: Estimated seconds until the queue is empty; null when unknown.
          examples: [4]
        waits:
          oneOf: [{$ref: '#/components/schemas/QueueWaits'}, {type: 'null'}]
          description: Waiting times of up to 1,024 check-ins decided in the last hour; null if there are none.
        unusable: {type: string, description: Why the node cannot record check-ins.}
        mirror:
          oneOf: [{$ref: '#/components/schemas/QueueRoute'}, {type: 'null'}]
          description: Connection to Redis; null without Redis.
    QueueRedis:
      type: object
      required: [scheduled, pending, active, retry, archived]
      properties:
        scheduled: {type: integer, description: Copies that are not due yet., examples: [3]}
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
        count: {type: integer, description: Number of these check-ins., examples: [120]}
        median_ms: {type: integer, description: Median waiting time in milliseconds., examples: [850]}
        p99_ms: {type: integer, description: '99th percentile of the waiting time in milliseconds.', examples: [4200]}
    Queued:
      type: object
      required: [status, key, status_url, received_at, copies]
      properties:
        status: {type: string, enum: [queued], description: Recorded and not decided yet.}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        status_url:
          type: string
          description: URL of the check-in's status, on any node.
          examples: [/api/v1/checkins/01930000-0000-7000-8000-000000000001]
        received_at:
          $ref: '#/components/schemas/Time'
          description: Time of receipt, which counts for the decision.
        copies: {type: array, items: {$ref: '#/components/schemas/Copy'}, description: Places that hold a copy.}
        likely_duplicate:
          type: boolean
          description: True if this node knows an accepted check-in within the window.
          examples: [true]
        reason:
          type: string
          enum: [set_aside]
          description: Present if the check-in was set aside for an administrator.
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
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
        key: {type: string, description: Idempotency key., examples: ['01930000-0000-7000-8000-000000000001']}
        attendance:
          $ref: '#/components/schemas/Attendance'
          description: The new record or, for a duplicate, the record that it conflicts with.
        delta_ms:
          type: integer
          description: Distance of a duplicate from that record in milliseconds.
          examples: [1200]
    Restored:
      type: object
      required: [epoch, seq, waiting, backup]
      properties:
        epoch:
          type: string
          description: Id of the history, which changes with a restore or a recovery.
          examples: [c7f2-1]
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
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
          description: Present while the user has a password that another user has set, or one of the user's or the school's own names and numbers. Ask for a new one, as the pages do.
          examples: [true]
    ListedSession:
      type: object
      required: [id, device, created_at, expires_at, current]
      properties:
        id: {type: string, description: Id of the session., examples: [9f3c01d27ab45e60]}
        device: {type: string, description: Browser and operating system; empty if unknown., examples: ['Chrome, Android']}
        created_at: {$ref: '#/components/schemas/Time', description: Time of the sign-in.}
        expires_at: {$ref: '#/components/schemas/Time', description: Time at which the session ends.}
        current: {type: boolean, description: The request belongs to this session., examples: [true]}
        from_outside: {type: boolean, description: Present if the sign-in has come through a tunnel., examples: [true]}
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
        date: {type: string, description: Day of the site., examples: ['2026-11-23']}
        time_zone: {type: string, description: Time zone of the site., examples: [Asia/Jakarta]}
        in: {type: integer, description: Accepted check-ins., examples: [1482]}
        out: {type: integer, description: Accepted check-outs., examples: [0]}
        people: {$ref: '#/components/schemas/Heads', description: 'Number of people, each counted once. A person in a night counts with the records of that night.'}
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
          description: Groups with the numbers of today.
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
        seq: {type: integer, description: Number of the event. Events are numbered without gaps., examples: [10482]}
        forwarded: {type: boolean, description: True if the request was forwarded to the leader., examples: [true]}
        latency_ms: {$ref: '#/components/schemas/Latency', description: Duration of each part in milliseconds.}
    Tap:
      type: object
      required: [user_id, type, timestamp, day, minute, latitude, longitude, accuracy_m, received_at, proposed_at]
      properties:
        user_id: {type: integer, description: Id of the user; 0 for an unknown card or PIN., examples: [7]}
        by_machine: {type: boolean, description: True for a line of an attendance machine., examples: [true]}
        by_card: {type: boolean, description: True if a device has read a card., examples: [true]}
        type: {type: string, enum: [in, out], description: Direction.}
        timestamp: {$ref: '#/components/schemas/Time', description: 'Time of the check-in, as decided.'}
        day: {type: string, description: Day of the site., examples: ['2026-11-23']}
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
        place: {type: string, enum: [inside, outside, uncertain], description: 'As in the evidence of a record; absent for unknown.'}
        gate_code: {type: boolean, description: 'As in the evidence of a record; absent for false.'}
        from_outside: {type: boolean, description: 'As in the evidence of a record; absent for false.'}
        device: {type: string, enum: [known, new, shared], description: 'As in the evidence of a record; absent for none.'}
        online_at:
          $ref: '#/components/schemas/Time'
          description: 'Of a claim: when its session reached a node between the claimed time and the receipt. Absent if not known.'
        sent_by: {type: string, description: 'In the decision of a review: sender of the check-in.', examples: ['user:7']}
        received_at:
          $ref: '#/components/schemas/Time'
          description: Time of receipt by the node's clock. The end of the year 9999 stands for a time that version 0.4.0 has lost.
        proposed_at: {$ref: '#/components/schemas/Time', description: Time at which the leader proposed it.}
        client_time: {$ref: '#/components/schemas/Time', description: Time by the client's clock; evidence only.}
        offline:
          type: boolean
          description: True for a check-in that was stored without a connection and sent later.
        claimed_at: {$ref: '#/components/schemas/Time', description: Time that an offline check-in claims.}
        claim_trusted:
          type: boolean
          description: True if a device token sent the claimed time; false for the claim of a user.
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
          description: True if the person who has accepted its review has given the timestamp.
          examples: [true]
        reason: {type: string, description: 'Reason, as a stable word.'}
        winner: {type: integer, description: Record that a duplicate conflicts with., examples: [10482]}
        delta_ms:
          type: integer
          description: Distance of a duplicate from that record in milliseconds.
          examples: [1200]
        first_seen_at:
          $ref: '#/components/schemas/Time'
          description: >-
            Earliest known arrival, by which lateness is judged. Earlier than timestamp if an older check-in was
            delivered later.
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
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
        pair_by: {$ref: '#/components/schemas/Time', description: End of the pairing code; absent once it is used.}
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
        Whether the device checks people in, shows counts on a wall, is the page /kiosk, is an attendance machine,
        shows gate codes or is a script with the rights of an administrator; checkin by default.
      examples: [checkin]
    Serial:
      type: string
      description: Serial number of an attendance machine. It is the machine's only credential.
      examples: [CKJF192960123]
    MachineDirection:
      type: string
      enum: [schedule, button]
      description: What decides whether a line of a machine is an arrival or a departure; schedule by default.
      examples: [schedule]
    Machine:
      type: object
      required: [token, stamp, waiting, memory]
      properties:
        token: {$ref: '#/components/schemas/Token', description: Device token of the machine.}
        stamp: {type: string, description: How far the machine has sent its memory; empty at first., examples: ['9999']}
        waiting: {type: integer, description: Number of lines in its bundle., examples: [30000]}
        contact: {$ref: '#/components/schemas/Contact', description: Its last request; absent if no node remembers one.}
        memory:
          type: string
          enum: [wanted, refused, asked]
          description: Whether it has yet to take the request for its whole memory, cannot carry it out, or has taken it.
        access_control: {type: boolean, description: True in the mode for access control; else absent.}
        address: {type: string, description: The address or network to which it is bound., examples: [192.168.9.20]}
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
            How far its newest line was ahead of its receipt; absent within two minutes. It is negative for a slow clock,
            and for a line that has waited in the machine.
          examples: [60]
    MachineFile:
      type: object
      required: [dry_run, accepted, known, waiting, unshifted, ambiguous, older, unreadable]
      properties:
        dry_run: {type: boolean, description: True if nothing was stored.}
        accepted: {type: integer, description: Lines that became check-ins., examples: [812]}
        known: {type: integer, description: Lines that were decided before., examples: [30000]}
        waiting: {type: integer, description: Lines that wait in the bundle., examples: [12]}
        unshifted: {type: integer, description: Lines that are not stored because they would wait without the shift., examples: [0]}
        ambiguous: {type: integer, description: Lines that are not stored because their padded PIN fits several users., examples: [0]}
        older: {type: integer, description: Waiting or unshifted lines that an earlier since would accept., examples: [10]}
        unreadable: {type: integer, description: Lines without a PIN or a time., examples: [1]}
        first: {type: string, description: Local time of the first accepted line., examples: ['2026-11-23 06:31:02']}
        last: {type: string, description: Local time of the last accepted line., examples: ['2026-11-23 14:20:02']}
        unknown_pins: {type: array, items: {type: string}, description: The first 50 PINs without a holder.}
        faults:
          type: array
          description: The first 100 unreadable lines.
          items:
            type: object
            required: [line, text, code, reason]
            properties:
              line: {type: integer, description: Number of the line., examples: [7]}
              text: {type: string, description: Its beginning., examples: ['17 2026-11-2']}
              code: {type: string, description: Code of the reason., examples: [no_line_time]}
              reason: {type: string, description: The reason in English., examples: [has no readable date and time]}
    BundleResult:
      type: object
      required: [waiting]
      properties:
        waiting: {type: integer, description: Number of lines that are still in the bundle., examples: [12]}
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
        role: {type: string, enum: [student, teacher, admin], description: 'Role, which determines the rights.'}
        active:
          type: boolean
          description: False for a deactivated user, who cannot sign in or check in.
          examples: [true]
        erased: {type: boolean, description: True if the personal data was erased; else absent.}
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
        role: {type: string, enum: [student, teacher, admin], description: 'Role, which determines the rights.'}
        active:
          type: boolean
          description: False for a deactivated user, who cannot sign in or check in.
          examples: [true]
        erased: {type: boolean, description: True if the personal data was erased; else absent.}
        created_at: {$ref: '#/components/schemas/Time', description: Time of creation.}
        updated_at: {$ref: '#/components/schemas/Time', description: Time of the last change.}
        groups:
          type: array
          items: {$ref: '#/components/schemas/Membership'}
          description: Groups that the user belongs to.
        memberships:
          type: array
          items: {$ref: '#/components/schemas/Membership'}
          description: Past, present and planned memberships, the latest first.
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
          description: delivering, waiting for the endpoint, or standby while another node delivers.
        seq: {type: integer, description: All events up to this one were delivered or became jobs., examples: [10482]}
        lag_events: {type: integer, description: Number of later events., examples: [0]}
        reason: {type: string, description: Error of the last failed delivery.}
        failed_at: {$ref: '#/components/schemas/Time', description: Time of that failure.}
    Webhooks:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Webhook'}, description: All webhooks.}
