openapi: 3.0.3
info:
  title: Murmuration bank
  # The version of this description, not of the node that serves it: the release in which the API last changed.
  version: 0.3.0
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0.txt
  description: |
    A ledger of accounts in whole cents, replicated on several nodes. Any node answers any request. Money is conserved, no
    balance goes below zero, and a payment is executed once per Idempotency-Key. A key is remembered for at least 24 hours,
    unless 1,000,000 payments follow, and often for far longer: never use one for a second payment.

    Errors are application/problem+json (RFC 9457). After "not-applied", the request had no effect. After "outcome-unknown",
    retry with the same Idempotency-Key. With the header "Prefer: status-in-body", errors have the HTTP status 200.

    A sharded bank (--shards) spreads the accounts over several groups. Its transfers answer 202 and complete later, its
    reads have no index and cannot be local, and a read of all accounts is not one snapshot.

    A browser may write only from the bank's own origin. Clients that send neither Origin nor Sec-Fetch-Site are not affected.
    On a loopback address, any request gets 403 ("cross-origin") unless its Host is localhost, an IP address, or a name from
    --host or --origin.
servers:
  - url: http://127.0.0.1:8081
paths:
  /accounts/{id}:
    parameters:
      - $ref: '#/components/parameters/id'
    put:
      operationId: open
      summary: Opens an account.
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The account was already open.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Account'
        '201':
          description: The account was opened.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Account'
        '400':
          $ref: '#/components/responses/malformed'
        '403':
          $ref: '#/components/responses/crossOrigin'
        '408':
          $ref: '#/components/responses/tooSlow'
        '413':
          $ref: '#/components/responses/tooLarge'
        '415':
          $ref: '#/components/responses/unsupportedEncoding'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
        '504':
          $ref: '#/components/responses/outcomeUnknown'
    get:
      operationId: balance
      summary: Returns the balance of an account. Linearizable by default.
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The balance, and the index of the log that it reflects.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AccountAt'
        '400':
          $ref: '#/components/responses/malformed'
        '404':
          $ref: '#/components/responses/noSuchAccount'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
  /accounts/{id}/deposits:
    parameters:
      - $ref: '#/components/parameters/id'
    post:
      operationId: deposit
      summary: Deposits money into an account.
      parameters:
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        $ref: '#/components/requestBodies/amount'
      responses: &payment
        '200':
          description: The payment was executed. Returns the balance right after it.
          headers: &key
            Idempotency-Key:
              $ref: '#/components/headers/idempotencyKey'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AccountAt'
        '400':
          $ref: '#/components/responses/malformed'
        '403':
          $ref: '#/components/responses/crossOrigin'
        '404':
          $ref: '#/components/responses/noSuchAccount'
        '408':
          $ref: '#/components/responses/tooSlow'
        '409':
          $ref: '#/components/responses/rejected'
        '413':
          $ref: '#/components/responses/tooLarge'
        '415':
          $ref: '#/components/responses/unsupportedEncoding'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
        '504':
          $ref: '#/components/responses/outcomeUnknown'
  /accounts/{id}/withdrawals:
    parameters:
      - $ref: '#/components/parameters/id'
    post:
      operationId: withdraw
      summary: Withdraws money. Fails with "insufficient-funds" if the balance is too low.
      parameters:
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        $ref: '#/components/requestBodies/amount'
      responses: *payment
  /transfers:
    get:
      operationId: transferState
      summary: Sharded bank only. Returns the state of a transfer.
      parameters:
        - name: from
          in: query
          required: true
          schema:
            $ref: '#/components/schemas/AccountId'
        - name: key
          in: query
          required: true
          description: The transfer's Idempotency-Key.
          schema:
            type: string
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The transfer.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Transfer'
        '400':
          $ref: '#/components/responses/malformed'
        '404':
          description: The account has no transfer with this key, or has forgotten it ("no-such-transfer").
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
    post:
      operationId: transfer
      summary: Moves money from one account to another.
      parameters:
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [from, to, amount]
              properties:
                from:
                  $ref: '#/components/schemas/AccountId'
                to:
                  $ref: '#/components/schemas/AccountId'
                amount:
                  $ref: '#/components/schemas/Amount'
      responses:
        '200':
          description: The payment was executed. Returns the balances right after it.
          headers: *key
          content:
            application/json:
              schema:
                type: object
                required: [from, to, index]
                properties:
                  from:
                    $ref: '#/components/schemas/Account'
                  to:
                    $ref: '#/components/schemas/Account'
                  index:
                    $ref: '#/components/schemas/Index'
        '202':
          description: Sharded bank only. The payer was debited. A retry returns the current state, which may be refunded.
          headers: *key
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Transfer'
        '400':
          $ref: '#/components/responses/malformed'
        '403':
          $ref: '#/components/responses/crossOrigin'
        '404':
          $ref: '#/components/responses/noSuchAccount'
        '408':
          $ref: '#/components/responses/tooSlow'
        '409':
          $ref: '#/components/responses/rejected'
        '413':
          $ref: '#/components/responses/tooLarge'
        '415':
          $ref: '#/components/responses/unsupportedEncoding'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
        '504':
          $ref: '#/components/responses/outcomeUnknown'
  /accounts:
    get:
      operationId: accounts
      summary: All accounts, sorted by id, in pages. Each page is a separate read.
      parameters:
        - name: after
          in: query
          description: The id after which the page begins; empty for the first page.
          schema:
            type: string
            maxLength: 64
        - name: limit
          in: query
          description: The maximum number of accounts.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 100
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A page; its "next" is the "after" of the next page, or null on the last page.
          content:
            application/json:
              schema:
                type: object
                required: [accounts, next]
                properties:
                  accounts:
                    type: array
                    items:
                      $ref: '#/components/schemas/Account'
                  next:
                    type: string
                    nullable: true
                  shards:
                    $ref: '#/components/schemas/Shards'
                  snapshot:
                    $ref: '#/components/schemas/Snapshot'
                  index:
                    $ref: '#/components/schemas/Index'
        '400':
          $ref: '#/components/responses/malformed'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
  /total:
    get:
      operationId: total
      summary: Returns the number of accounts and the sum of their balances. Linearizable by default.
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The sum, and the index of the log that it reflects.
          content:
            application/json:
              schema:
                type: object
                required: [accounts, total]
                properties:
                  accounts:
                    type: integer
                  total:
                    type: integer
                    description: In cents. It may exceed 64 bits, though no single balance does.
                  inFlight:
                    type: integer
                    description: |
                      Sharded bank only. The cents that were debited and not yet credited or refunded. It can be briefly
                      negative, but transfers never change total + inFlight.
                  pending:
                    type: integer
                    description: Sharded bank only. The number of pending transfers.
                  shards:
                    $ref: '#/components/schemas/Shards'
                  snapshot:
                    $ref: '#/components/schemas/Snapshot'
                  index:
                    $ref: '#/components/schemas/Index'
        '400':
          $ref: '#/components/responses/malformed'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
  /placement:
    get:
      operationId: placement
      summary: Sharded bank only. Returns the nodes, shards and moves, as in Murmuration's admin API.
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The placement map.
          content:
            application/json:
              schema:
                type: object
                required: [balanced, nodes, shards, moves]
        '400':
          $ref: '#/components/responses/malformed'
        '503':
          $ref: '#/components/responses/notApplied'
  /events:
    get:
      operationId: events
      summary: Streams this node's view of the group as it changes. The stream does not end by itself.
      responses:
        '200':
          description: |
            Events named "status", each with one JSON object as data. The first is sent at once. A comment line
            is sent after five idle seconds.
          content:
            text/event-stream:
              schema:
                $ref: '#/components/schemas/View'
  /explain:
    get:
      operationId: explain
      summary: Returns this node's diagnosis of the group within two seconds, even if parts of the replica hang.
      responses:
        '200':
          description: The diagnosis. It has no findings if the replica is healthy.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Explanation'
  /murmuration/groups/bank/view:
    get:
      operationId: view
      summary: Returns this node's view of the group, as in Murmuration's admin API. Not in a sharded bank.
      responses:
        '200':
          description: The view. Errors have the format of the admin API.
          content:
            application/json:
              schema:
                type: object
  /murmuration/groups/bank/views:
    get:
      operationId: views
      summary: Returns every node's view of the group, as in Murmuration's admin API. Not in a sharded bank.
      responses:
        '200':
          description: The views, each with its age. Errors have the format of the admin API.
          content:
            application/json:
              schema:
                type: object
  /openapi.yaml:
    get:
      operationId: openapi
      summary: This description.
      responses:
        '200':
          description: OpenAPI 3.
          content:
            application/yaml:
              schema:
                type: string
  /:
    get:
      operationId: welcome
      summary: Returns the bank's page if Accept names text/html, otherwise a line of text.
      responses:
        '307':
          description: Under "bank up", a browser on the same machine is sent to the page with the fault buttons.
        '200':
          description: The page, whose files are below /page/ and /murmuration/console/, or the text.
          content:
            text/html:
              schema:
                type: string
            text/plain:
              schema:
                type: string
components:
  parameters:
    id:
      name: id
      in: path
      required: true
      schema:
        $ref: '#/components/schemas/AccountId'
    timeout:
      name: timeout
      in: query
      description: How long the node tries, for example 500ms, 5s or 1m; from 1ms to 5m.
      schema:
        type: string
        pattern: '^[0-9]{1,9}(ms|s|m)$'
        default: 10s
    consistency:
      name: consistency
      in: query
      description: With local, the node returns its own state, which may be stale. This works without a leader. A sharded bank refuses it.
      schema:
        type: string
        enum: [linearizable, local]
        default: linearizable
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: Identifies this payment across retries. The node generates one if it is missing. A key with letters of other scripts is sent in UTF-8, or in its stored form as for an AccountId.
      schema:
        type: string
        minLength: 1
        maxLength: 128
  headers:
    idempotencyKey:
      description: The request's key, or the generated one. Also sent with errors.
      schema:
        type: string
  requestBodies:
    amount:
      required: true
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [amount]
            properties:
              amount:
                $ref: '#/components/schemas/Amount'
  responses:
    malformed:
      description: The request is malformed; "field" and "detail" say where and why.
      content: &problem
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    crossOrigin:
      description: A browser sent the request for a page of another origin ("cross-origin"). The request had no effect.
      content: *problem
    noSuchAccount:
      description: An account is not open ("no-such-account").
      content: *problem
    rejected:
      description: |
        The ledger refused the payment: "insufficient-funds", "balance-overflow", or "idempotency-conflict" if the key was used for another
        payment.
      content: *problem
    tooSlow:
      description: The body did not arrive within ten seconds ("too-slow"). The request had no effect and is safe to retry.
      content: *problem
    tooLarge:
      description: |
        The body exceeds 64 KiB ("too-large"), whether it has a Content-Length or is chunked. The request had no effect. The
        node answers at once and discards the rest of the body for up to 60 seconds.
      content: *problem
    unsupportedEncoding:
      description: The body has a Content-Encoding ("unsupported-encoding"). The request had no effect. Send it uncompressed.
      content: *problem
    overloaded:
      description: Too many requests are in flight ("overloaded"). The request had no effect. Retry after Retry-After.
      headers:
        Retry-After:
          schema:
            type: integer
      content: *problem
    notApplied:
      description: The request had no effect ("not-applied"), for example because there is no leader. It is safe to retry.
      content: *problem
    outcomeUnknown:
      description: The request may have taken effect ("outcome-unknown"). Retry with the same Idempotency-Key.
      content: *problem
  schemas:
    AccountId:
      type: string
      description: |
        Letters and digits of any script, hyphens and underscores. An id that is not ASCII is normalized to NFC and stored as
        "xu--", its Punycode and a checksum, which must not exceed 64 characters either. Requests may use both forms.
      minLength: 1
      maxLength: 64
    Amount:
      type: integer
      format: int64
      minimum: 1
      maximum: 9223372036854775807
    Index:
      type: integer
      format: int64
      description: An index of the replicated log. All nodes agree on what is at each index. In a sharded bank, each shard
        has its own log, and only payments have an index.
    Shard:
      type: integer
      description: Sharded bank only. The shard of the account, or of the payer.
    Shards:
      type: integer
      description: Sharded bank only. The number of shards.
    Snapshot:
      type: boolean
      enum: [false]
      description: Sharded bank only. Always false, because the shards answer at different times.
    Transfer:
      type: object
      required: [state, reason, from, to, amount, index, shard]
      properties:
        state:
          type: string
          enum: [pending, completed, refunded, refused]
        reason:
          type: string
          nullable: true
          description: Why it was refunded or refused, such as "no-such-account" or "balance-overflow".
        from:
          type: object
          required: [account]
          properties:
            account:
              $ref: '#/components/schemas/AccountId'
            balance: {type: integer, format: int64, description: Right after the debit; missing if it was refused.}
        to:
          type: object
          required: [account]
          properties:
            account:
              $ref: '#/components/schemas/AccountId'
        amount:
          $ref: '#/components/schemas/Amount'
        index:
          $ref: '#/components/schemas/Index'
        shard:
          $ref: '#/components/schemas/Shard'
    Account:
      type: object
      required: [account, balance]
      properties:
        account:
          $ref: '#/components/schemas/AccountId'
        balance:
          type: integer
          format: int64
          minimum: 0
        shard:
          $ref: '#/components/schemas/Shard'
        groupId:
          type: string
          description: Sharded bank only. The random id of the shard's group, which a restore changes.
    AccountAt:
      type: object
      required: [account, balance]
      properties:
        shard:
          $ref: '#/components/schemas/Shard'
        account:
          $ref: '#/components/schemas/AccountId'
        balance:
          type: integer
          format: int64
          minimum: 0
        index:
          $ref: '#/components/schemas/Index'
    Problem:
      type: object
      required: [type, title, status, detail, code]
      properties:
        type:
          type: string
          description: The prefix "urn:murmuration:bank:" followed by the code.
        title:
          type: string
        status:
          type: integer
        detail:
          type: string
        code:
          type: string
        field:
          type: string
          description: Which part of the request is wrong; "body" for the whole body.
        index:
          $ref: '#/components/schemas/Index'
    Explanation:
      type: object
      required: [group, node, well, summary, findings]
      properties:
        group: {type: string}
        node: {type: string}
        well: {type: boolean, description: Whether there is no finding.}
        summary: {type: string, description: 'The leader, the term and the progress of this node.'}
        findings:
          type: array
          items:
            type: object
            required: [kind, about, sentence]
            properties:
              kind: {type: string, description: 'The kind of finding, for example NO_LEADER or MEMBER_BEHIND.'}
              about: {type: string, nullable: true, description: The node that it is about.}
              sentence: {type: string, description: 'The problem, its values and the remedy.'}
    View:
      type: object
      description: A node of a sharded bank has only group, node, shards, diskBytes, why and replicas.
      properties:
        shards:
          $ref: '#/components/schemas/Shards'
        replicas:
          type: array
          description: Sharded bank only. The view of each replica on this node, including the placement group's.
          items:
            $ref: '#/components/schemas/View'
        outbox:
          type: integer
          description: In a replica of a shard, the commands to other accounts that are not yet delivered.
        group:
          type: string
        groupId:
          type: string
          description: Empty while the node does not know it.
        node:
          type: string
        role:
          type: string
          enum:
            [leader, follower, candidate, pre-candidate, learner, recovering, founding, waiting, stopped, stalled,
             forked, duplicate]
        term:
          type: integer
          format: int64
        leader:
          type: string
          nullable: true
        last:
          $ref: '#/components/schemas/Index'
        durable:
          $ref: '#/components/schemas/Index'
        commit:
          $ref: '#/components/schemas/Index'
        applied:
          $ref: '#/components/schemas/Index'
        logBytes:
          type: integer
          format: int64
          description: The size of the log in memory.
        diskBytes:
          type: integer
          format: int64
          description: The size of the node's data directory.
        members:
          type: array
          items:
            type: string
        outgoing:
          type: array
          description: During a membership change, the voters of the previous configuration.
          items:
            type: string
        learners:
          type: array
          items:
            type: string
        change:
          type: string
          nullable: true
          description: The membership change in progress.
        matched:
          type: object
          description: On the leader, the highest index known to be replicated on each other member.
          additionalProperties:
            type: integer
            format: int64
        why:
          type: string
          nullable: true
          description: Why there is no leader, or why the replica does not participate.
        window:
          type: object
          description: How far back payment ids are remembered; missing while the state machine does not respond.
          properties:
            payments:
              type: integer
            reachesBackSeconds:
              type: integer
              format: int64
