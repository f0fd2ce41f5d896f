openapi: 3.0.3
info:
  title: Murmuration bank
  version: 0.1.0
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0.txt
  description: |
    A ledger of accounts in whole cents, replicated on several nodes. Any node answers any request. Money is conserved, no
    balance goes below zero, and a payment is carried out once per Idempotency-Key. A key is remembered for at least 24 hours,
    unless 1,000,000 payments follow, and often for far longer: never use one for a second payment.

    Errors are application/problem+json (RFC 9457). "not-applied" was surely without effect; after "outcome-unknown" ask
    again with the same Idempotency-Key.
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
          description: It is open already.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Account'
        '201':
          description: It was opened.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Account'
        '400':
          $ref: '#/components/responses/malformed'
        '408':
          $ref: '#/components/responses/tooSlow'
        '413':
          $ref: '#/components/responses/tooLarge'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
        '504':
          $ref: '#/components/responses/outcomeUnknown'
    get:
      operationId: balance
      summary: What is in an account. Linearizable, unless asked otherwise.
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
      summary: Brings money in from outside.
      parameters:
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        $ref: '#/components/requestBodies/amount'
      responses: &payment
        '200':
          description: It was carried out; the balance is that right after.
          headers: &key
            Idempotency-Key:
              $ref: '#/components/headers/idempotencyKey'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AccountAt'
        '400':
          $ref: '#/components/responses/malformed'
        '404':
          $ref: '#/components/responses/noSuchAccount'
        '408':
          $ref: '#/components/responses/tooSlow'
        '409':
          $ref: '#/components/responses/rejected'
        '413':
          $ref: '#/components/responses/tooLarge'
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
      summary: Takes money out; "insufficient-funds" if there is less.
      parameters:
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        $ref: '#/components/requestBodies/amount'
      responses: *payment
  /transfers:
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
          description: It was carried out; the balances are those right after.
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
        '400':
          $ref: '#/components/responses/malformed'
        '404':
          $ref: '#/components/responses/noSuchAccount'
        '408':
          $ref: '#/components/responses/tooSlow'
        '409':
          $ref: '#/components/responses/rejected'
        '413':
          $ref: '#/components/responses/tooLarge'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
        '504':
          $ref: '#/components/responses/outcomeUnknown'
  /accounts:
    get:
      operationId: accounts
      summary: All accounts, sorted by id, in pages. Each page is a read of its own.
      parameters:
        - name: after
          in: query
          description: The id behind which the page begins; empty for the first page.
          schema:
            type: string
            maxLength: 64
        - name: limit
          in: query
          description: How many accounts at most.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 100
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A page; its "next" is the "after" of the next page, or null behind the last.
          content:
            application/json:
              schema:
                type: object
                required: [accounts, next, index]
                properties:
                  accounts:
                    type: array
                    items:
                      $ref: '#/components/schemas/Account'
                  next:
                    type: string
                    nullable: true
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
      summary: How many accounts there are and the sum of their balances. Linearizable, unless asked otherwise.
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
                required: [accounts, total, index]
                properties:
                  accounts:
                    type: integer
                  total:
                    type: integer
                    description: In cents. It may exceed 64 bits, though no single balance does.
                  index:
                    $ref: '#/components/schemas/Index'
        '400':
          $ref: '#/components/responses/malformed'
        '429':
          $ref: '#/components/responses/overloaded'
        '503':
          $ref: '#/components/responses/notApplied'
  /events:
    get:
      operationId: events
      summary: What this node sees of the group, as it changes. Never ends by itself.
      responses:
        '200':
          description: |
            Events named "status", each with one JSON object as data, the first at once; lines that begin with a colon in
            between, at least each five seconds.
          content:
            text/event-stream:
              schema:
                $ref: '#/components/schemas/View'
  /explain:
    get:
      operationId: explain
      summary: What is wrong with the group as this node sees it, in words; within two seconds, whatever hangs.
      responses:
        '200':
          description: No finding if all is well.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Explanation'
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
      summary: A page for people.
      responses:
        '200':
          description: A short text.
          content:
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
      description: local reads this node as it is, possibly behind, and also while there is no leader.
      schema:
        type: string
        enum: [linearizable, local]
        default: linearizable
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: What this payment is known by. Made up when there is none.
      schema:
        type: string
        minLength: 1
        maxLength: 128
        pattern: '^[!-~]([ -~]*[!-~])?$'
  headers:
    idempotencyKey:
      description: The request's own, or the one that was made up; also on errors.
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
    noSuchAccount:
      description: An account is not open ("no-such-account").
      content: *problem
    rejected:
      description: |
        The ledger said no: "insufficient-funds", "balance-overflow", or "idempotency-conflict" if the key was used for another
        payment.
      content: *problem
    tooSlow:
      description: The body did not arrive within ten seconds ("too-slow"); surely without effect. Send it again.
      content: *problem
    tooLarge:
      description: |
        The body exceeds 64 KiB ("too-large"), whether it has a Content-Length or is chunked. The request had no effect. The
        node answers at once and discards the rest of the body for up to 60 seconds.
      content: *problem
    overloaded:
      description: Too much is under way ("overloaded"); surely without effect. Ask again after Retry-After.
      headers:
        Retry-After:
          schema:
            type: integer
      content: *problem
    notApplied:
      description: Surely without effect ("not-applied"), for example as there is no leader. Ask again.
      content: *problem
    outcomeUnknown:
      description: It may have taken effect ("outcome-unknown"). Ask again with the same Idempotency-Key.
      content: *problem
  schemas:
    AccountId:
      type: string
      pattern: '^[A-Za-z0-9_-]{1,64}$'
    Amount:
      type: integer
      format: int64
      minimum: 1
      maximum: 9223372036854775807
    Index:
      type: integer
      format: int64
      description: An index of the replicated log. All nodes agree on what is at each index.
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
    AccountAt:
      type: object
      required: [account, balance, index]
      properties:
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
          description: urn:murmuration:bank: and the code.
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
          description: Which part of the request is wrong; "body" for all of it.
        index:
          $ref: '#/components/schemas/Index'
    Explanation:
      type: object
      required: [group, node, well, summary, findings]
      properties:
        group: {type: string}
        node: {type: string}
        well: {type: boolean, description: Whether there is no finding.}
        summary: {type: string, description: Who leads which term, and how far this node is.}
        findings:
          type: array
          items:
            type: object
            required: [kind, about, sentence]
            properties:
              kind: {type: string, description: 'One of a few words, for example NO_LEADER or MEMBER_BEHIND.'}
              about: {type: string, nullable: true, description: The node that it is about.}
              sentence: {type: string, description: 'What is wrong, with the values, and what can be done.'}
    View:
      type: object
      properties:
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
            [leader, follower, candidate, pre-candidate, learner, recovering, founding, waiting, stopped, stalled]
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
          description: The log in memory.
        diskBytes:
          type: integer
          format: int64
          description: The node's data folder.
        members:
          type: array
          items:
            type: string
        matched:
          type: object
          description: On the leader, up to which index each other member is known to hold the log.
          additionalProperties:
            type: integer
            format: int64
        why:
          type: string
          nullable: true
          description: Why there is no leader, or why the replica does not take part.
        window:
          type: object
          description: How far back payment ids are remembered; missing while the machine does not answer.
          properties:
            payments:
              type: integer
            reachesBackSeconds:
              type: integer
              format: int64
