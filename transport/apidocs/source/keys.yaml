tags:
- name: Keys
  description: |
    API keys authenticate requests. Until the first key is created, direct callers on the server's machine have full access.
    [Security](/docs/operations/security) covers permissions and how to take a shop live. The key and audit operations are also
    available on [the operations listener](/docs/api/operations), where the node's user and root need no key. Use that listener to create the
    first key.

    ## Send a key

    ```http
    GET /v1/feed
    Authorization: Bearer usk_d2f6k3x7q4ma_7Q2…
    ```

    On a websocket, you can send the key in a [frame](/docs/api/live).

    ## Dependents

    The *dependents* of a key, a session or a member of staff are the keys, staff, sign-in links and webhooks that it has created, and
    those that they have created in turn. Changing a webhook's URL, venues or secret, or a person's address, role or venues, counts as
    creating. The caller of a revocation is not among them, nor is a link that ends anyway.

    A revocation or a demotion that would leave dependents gets 409 [`has_dependents`](/docs/api/errors#has_dependents) with their list, and changes
    nothing. Repeat it with `dependents=keep` for a rotation, or with `dependents=revoke` after a leak. What you keep stays on record, so
    you can revoke it later with the same request. A key's expiry keeps its dependents, as a rotation does. To end them,
    revoke the key, before or after it has expired.

    ## Buyer tokens

    A shop signs tokens for its buyers with any JWT library, without calling Usher. Use the `HS256` algorithm, and set the `kid`
    header to the `key_id` of a key with the `shop` role. The HMAC key is that key's `signing_key` string exactly as printed; do not
    decode it.

    | claim | value |
    |---|---|
    | `sub` | the buyer's [`holder_id`](/docs/api/#holder-ids). A whole number stands for its digits, so `4711` is the holder `"4711"`. It must not begin with `usher-guest-`, which is for [guests](/docs/api/guests), or be a reserved id |
    | `exp` | the expiry time, at most 24 hours ahead. From this moment on the token is rejected, without leeway |
    | `nbf` | the time from which the token is valid. It is accepted a minute earlier, in case the shop's clock is ahead. Optional |
    | `aud` | must include the server's `--token-audience`. Ignored if the server has none |
    | `events`, `venues` | the events or venues that the token is valid for. At least one is required; if both are given, both must match |
    | `tier` | the waiting room tier that the buyer may join. Optional |
    | `channels` | the names of [channels](/docs/api/events#block-seats) whose seats the buyer may claim without the channel key. Optional |
    | `origin` | the only web origin allowed to send the token, such as `https://shop.example`. Optional |

    A claim that is `null` counts as absent, and a list of one may be a plain string. A token with a `crit` header is rejected.

    A token never grants more than its key, and becomes invalid when the key does. The
    [backend clients](/docs/reference/backend-clients) sign a token in one call.
paths:
  /v1/keys:
    get:
      operationId: keys
      tags: [Keys]
      x-right: govern
      summary: List the keys
      description: Returns all keys in creation order, including expired and revoked ones.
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
      summary: Create a key
      description: |
        The response contains the secrets, which cannot be retrieved again. To rotate a key without downtime, create a new key with
        the same name, distribute it to everyone who has the old one, and then [revoke](#revoke-a-key) the old key with `dependents=keep`.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {$ref: '#/components/parameters/CreationKey'}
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
      x-errors: [already_created, too_many_keys, not_found]
  /v1/keys/{key_id}:
    delete:
      operationId: revokeKey
      tags: [Keys]
      x-right: govern
      summary: Revoke a key
      description: |
        Permanently invalidates the key, all tokens signed with it and all [sessions](/docs/api/sessions) made from it. After the
        response, no call with any of them changes anything,
        whichever node it reaches, and exports that are being sent break off. The operation needs a quorum in every group. It is
        idempotent, so retry it until it succeeds.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {name: key_id, in: path, required: true, schema: {type: string}, example: key_d2f6k3x7q4ma}
      - {$ref: '#/components/parameters/Dependents'}
      responses:
        '204': {description: The key is revoked}
      x-errors: [has_dependents, unknown_key, not_found]
  /v1/audit:
    get:
      operationId: audit
      tags: [Keys]
      x-right: govern
      summary: Read the audit log
      description: |
        Returns every change made by an operator, newest first, with the key, the time, and the reason given in the `Usher-Reason`
        header or the body. No change is made without its entry. [Security](/docs/operations/security#audit-log) says
        what is recorded, and for how long.
      parameters:
      - {name: key_id, in: query, description: 'Only changes made with this key and its sessions, or in the session with this id.', schema: {type: string}}
      - {name: about, in: query, description: 'Only changes whose path contains this text, such as an `event_id` or `waive_fees`.', schema: {type: string}}
      - {name: since, in: query, description: Only changes after this time., schema: {type: string, format: date-time}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: limit, in: query, description: 'The page size.', schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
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
      summary: Identify the caller
      description: Returns the identity that the server has authenticated. Use it to test a key or token.
      responses:
        '200':
          description: The caller
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Caller'}
              example: {trusted: false, role: buyer, key_id: key_d2f6k3x7q4ma, name: web-shop, permissions: [ask, buy, read-own, see], holder_id: ada, venues: [metalist], expires_at: '2026-12-24T12:00:00Z'}
components:
  parameters:
    OperatorThere:
      name: Usher-Operator
      in: header
      description: 'Any value. Required only on the operations listener.'
      schema: {type: string, minLength: 1}
    Dependents:
      name: dependents
      in: query
      description: 'What becomes of its [dependents](/docs/api/keys#dependents). Required if there are any.'
      schema: {type: string, enum: [keep, revoke]}
  schemas:
    Dependent:
      type: object
      required: [kind, id, name, venues, created_at]
      properties:
        kind: {type: string, enum: [key, staff, session, webhook]}
        id: {type: string, description: 'The `key_id`, `staff_id`, `session_id` or `webhook_id`.'}
        name: {type: string, description: 'For staff the e-mail address, and for a webhook the URL.'}
        role: {type: string, description: Absent for a webhook.}
        venues: {type: array, items: {type: string}, description: Empty for all venues.}
        created_at: {type: string, format: date-time}
    KeyRequest:
      type: object
      additionalProperties: false
      required: [name, role]
      properties:
        name: {type: string, minLength: 1, maxLength: 64, description: 'Identifies the key''s owner. A replacement key should have the same name.'}
        role: {type: string, description: '`door`, `viewer`, `box-office`, `shop`, `admin` or `gateway`.'}
        venues: {type: array, items: {type: string}, maxItems: 100, description: 'The `venue_id`s that the key is scoped to. Defaults to all venues.'}
        expires_at: {type: string, description: 'When the key expires: a timestamp, or a date, meaning the end of that day in UTC. It must be before the year 10000. By default, it never expires.'}
    Key:
      type: object
      required: [key_id, name, role, venues, status, created_at]
      properties:
        key_id: {type: string}
        name: {type: string}
        role: {type: string, enum: [door, viewer, box-office, shop, admin, gateway]}
        venues: {type: array, items: {type: string}, description: Empty for all venues.}
        status: {type: string, enum: [active, expired, revoked]}
        created_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time, description: Absent if the key never expires.}
        revoked_at: {type: string, format: date-time}
        last_used_at: {type: string, format: date-time, description: When the key was last used on this node. Absent if it has not been used since the node started.}
    NewKey:
      type: object
      required: [key_id, name, role, venues, status, created_at, secret]
      properties:
        key_id: {type: string}
        name: {type: string}
        role: {type: string, enum: [door, viewer, box-office, shop, admin, gateway]}
        venues: {type: array, items: {type: string}, description: Empty for all venues.}
        status: {type: string, enum: [active]}
        created_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time, description: Absent if the key never expires.}
        secret: {type: string, description: 'What callers send as `Authorization: Bearer …`.'}
        signing_key: {type: string, description: 'Signs [buyer tokens](#buyer-tokens). Only for the `shop` role.'}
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
              key_id: {type: string, description: 'The key, or the one from which the session was made. Absent if there is none.'}
              session_id: {type: string, description: The session in which the request was made.}
              name: {type: string, description: 'The name of the key, or of the session''s person.'}
              address: {type: string, description: The address that the request came from.}
              action: {type: string, description: 'The request''s method and path. Waived fees are added to the path as `waive_fees` parameters.'}
              reason: {type: string}
              status: {type: integer, description: 'The response status, or 499 if the caller left before the change was attempted. Absent while the request is in flight, or if its node stopped before responding.'}
              made: {type: string, description: The URL of the created resource.}
              holder_id: {type: string, description: The holder that the request named.}
              privilege: {type: string, description: 'Why a routine action needed an operator: `external_payment`, `long_hold`, `staff_ticket`, `override`, `check_in` or `sign_in`.'}
        next: {type: string, description: The cursor for the next page. Absent on the last page.}
    Caller:
      type: object
      required: [trusted, permissions]
      properties:
        trusted: {type: boolean, description: 'The caller has full access without a key.'}
        role: {type: string, enum: [buyer, door, viewer, box-office, shop, admin, gateway], description: Absent for callers without a key.}
        key_id: {type: string}
        session_id: {type: string, description: 'The caller''s [session](/docs/api/sessions).'}
        name: {type: string, description: 'The name of the key, or of the session''s person.'}
        permissions:
          type: array
          items: {type: string, enum: [ask, buy, check-in, govern, make, read, read-door, read-own, relay, run, see]}
          description: 'What the caller may do, at least for some venues. Each operation names the one that it needs in `x-right`.'
        holder_id: {type: string, description: The only holder that the caller may act for.}
        booking_id: {type: string, description: 'The only booking that the token of an [order link](/docs/api/guests#open-a-mailed-link) reaches.'}
        venues: {type: array, items: {type: string}}
        events: {type: array, items: {type: string}}
        tier: {type: string}
        expires_at: {type: string, format: date-time, description: 'When the key, token or session expires.'}
