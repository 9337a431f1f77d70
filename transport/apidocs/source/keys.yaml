tags:
- name: Keys
  description: |
    A key proves who makes a request. Until there is one, every caller that reaches the server may do everything.
    [Security](/docs/operations/security) says who may do what, and how a shop goes live. The calls for keys and for the audit are also on
    [the operations listener](/docs/api/operations), where a program on the same machine needs no key: so it makes the first one.

    ## Send a key

    ```http
    GET /v1/feed
    Authorization: Bearer usk_d2f6k3x7q4ma_7Q2…
    ```

    A websocket can send it in a [frame](/docs/api/live).

    ## Tokens of buyers

    A shop signs tokens for its buyers, without asking Usher, with any library for JWT: algorithm `HS256`, header `kid` the
    `key_id` of a key with the role `shop`. The HMAC key is the text of its `signing_key`, as it was printed and not decoded.

    | claim | says |
    |---|---|
    | `sub` | the holder, as [`holder_id`](/docs/api/#names-of-holders) names them |
    | `exp` | when the token ends: at most 24 hours ahead |
    | `events`, `venues` | for which events or venues it is good. One of them is needed; with both, both must fit |
    | `tier` | the tier of the waiting room that the buyer may join. Optional |
    | `channels` | names of [channels](/docs/api/events#block-seats) whose seats the buyer may have without their key. Optional |
    | `origin` | the website whose pages alone may send the token, such as `https://shop.example`. Optional |

    A token never allows more than its key, and ends with it. The [clients for backends](/docs/reference/backend-clients) sign tokens in one call.
paths:
  /v1/keys:
    get:
      operationId: keys
      tags: [Keys]
      x-right: govern
      summary: List the keys
      description: All keys in the order in which they were made, also those that have ended.
      responses:
        '200':
          description: The keys, without their secrets
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/Key'}}}
              example: {items: [{key_id: key_d2f6k3x7q4ma, name: web-shop, role: shop, venues: [metalist], status: active, created_at: '2026-12-24T10:00:00Z', last_used_at: '2026-12-24T11:30:07Z'}]}
      x-errors: [not_found]
    post:
      operationId: createKey
      tags: [Keys]
      x-right: govern
      summary: Make a key
      description: |
        The answer has the secrets, which can never be read again. To replace a key without a gap, make another one with the same
        name, give it to all who have the old one, and [revoke](#revoke-a-key) that.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/KeyRequest'}
            example: {name: web-shop, role: shop, venues: [metalist]}
      responses:
        '201':
          description: The key with its secrets
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NewKey'}
              example: {key_id: key_d2f6k3x7q4ma, name: web-shop, role: shop, venues: [metalist], status: active, created_at: '2026-12-24T10:00:00Z', secret: usk_d2f6k3x7q4ma_7Q2…, signing_key: usig_W5R…}
      x-errors: [too_many_keys, not_found]
  /v1/keys/{key_id}:
    delete:
      operationId: revokeKey
      tags: [Keys]
      x-right: govern
      summary: Revoke a key
      description: |
        The key and all tokens signed with it end for good, on each node as soon as it hears of that. Repeating the call changes
        nothing.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {name: key_id, in: path, required: true, schema: {type: string}, example: key_d2f6k3x7q4ma}
      responses:
        '204': {description: The key has ended}
      x-errors: [unknown_key, not_found]
  /v1/audit:
    get:
      operationId: audit
      tags: [Keys]
      x-right: govern
      summary: Read what operators did
      description: |
        Every change by an operator, the newest first: with its key, its time, and the reason that its header `Usher-Reason` or
        its body gave. It is stored before it is made. The newest 32 MiB are kept, some 100,000 changes.
      parameters:
      - {name: key_id, in: query, description: Only what this key did., schema: {type: string}}
      - {name: about, in: query, description: 'Only changes with this text in their path, such as an `event_id`.', schema: {type: string}}
      - {name: since, in: query, description: Only later changes., schema: {type: string, format: date-time}}
      - {name: after, in: query, description: 'Where to go on: `next` of the page before.', schema: {type: string}}
      - {name: limit, in: query, description: 'How many to list.', schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: A page of changes
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AuditPage'}
              example: {items: [{number: 7, at: '2026-12-24T10:00:00Z', key_id: key_d2f6k3x7q4ma, name: web-shop, address: 192.0.2.7, action: 'POST /v1/events/metalist:2030-05-01:19:30/seats', reason: camera, status: 200}]}
      x-errors: [not_found]
  /v1/caller:
    get:
      operationId: caller
      tags: [Keys]
      x-right: ask
      summary: Ask who one is
      description: What the server knows of the caller. Use it to try a key or a token.
      responses:
        '200':
          description: The caller
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Caller'}
              example: {trusted: false, role: buyer, key_id: key_d2f6k3x7q4ma, name: web-shop, holder_id: ada, venues: [metalist], expires_at: '2026-12-24T12:00:00Z'}
components:
  parameters:
    OperatorThere:
      name: Usher-Operator
      in: header
      description: "Anything. Needed only on the operations listener."
      schema: {type: string, minLength: 1}
  schemas:
    KeyRequest:
      type: object
      additionalProperties: false
      required: [name, role]
      properties:
        name: {type: string, minLength: 1, maxLength: 64, description: 'Who gets the key. A key that replaces another has the same name.'}
        role: {type: string, description: '`door`, `viewer`, `box-office`, `shop` or `admin`.'}
        venues: {type: array, items: {type: string}, maxItems: 100, description: 'The `venue_id`s for which alone the key is good. Default: all.'}
        expires_at: {type: string, description: 'When it ends: a time, or a date whose end in UTC is meant. Default: never.'}
    Key:
      type: object
      required: [key_id, name, role, venues, status, created_at]
      properties:
        key_id: {type: string}
        name: {type: string}
        role: {type: string, enum: [door, viewer, box-office, shop, admin]}
        venues: {type: array, items: {type: string}, description: Empty for all.}
        status: {type: string, enum: [active, expired, revoked]}
        created_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time, description: Absent if it never ends.}
        revoked_at: {type: string, format: date-time}
        last_used_at: {type: string, format: date-time, description: When this node last saw it. Absent if it has not since the node started.}
    NewKey:
      type: object
      required: [key_id, name, role, venues, status, created_at, secret]
      properties:
        key_id: {type: string}
        name: {type: string}
        role: {type: string, enum: [door, viewer, box-office, shop, admin]}
        venues: {type: array, items: {type: string}, description: Empty for all.}
        status: {type: string, enum: [active]}
        created_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time, description: Absent if it never ends.}
        secret: {type: string, description: 'What callers send as `Authorization: Bearer …`.'}
        signing_key: {type: string, description: 'Signs the [tokens of buyers](#tokens-of-buyers). Only for the role `shop`.'}
    AuditPage:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [number, at, action]
            properties:
              number: {type: integer, format: int64}
              at: {type: string, format: date-time}
              key_id: {type: string, description: Absent for a call without a key.}
              name: {type: string, description: The key's.}
              address: {type: string, description: Where the call came from.}
              action: {type: string, description: The call's method and path.}
              reason: {type: string}
              status: {type: integer, description: 'That of the answer. Absent while the call is under way, or if its node ended.'}
              made: {type: string, description: The address of what was made.}
        next: {type: string, description: Where the next page begins. Absent on the last one.}
    Caller:
      type: object
      required: [trusted]
      properties:
        trusted: {type: boolean, description: 'The caller may do everything without a key.'}
        role: {type: string, enum: [buyer, door, viewer, box-office, shop, admin], description: Absent for callers without a key.}
        key_id: {type: string}
        name: {type: string, description: The key's.}
        holder_id: {type: string, description: For whom alone the caller may act.}
        venues: {type: array, items: {type: string}}
        events: {type: array, items: {type: string}}
        tier: {type: string}
        expires_at: {type: string, format: date-time, description: When the key or the token ends.}
