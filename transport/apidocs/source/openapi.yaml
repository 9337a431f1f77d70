# The part of the description shared by all operations. x-pages lists the files that contain the operations. Package
# transport/apidocs/internal/build explains how these files become openapi.json and docs/api.
openapi: 3.1.0
info:
  title: Usher API
  version: v1
  summary: Sells each seat exactly once.
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    A shop [stores a chart](/docs/api/charts#store-a-chart) of the venue and [creates an event](/docs/api/events#create-an-event)
    from it. It then [holds seats](/docs/api/reservations#hold-seats) for each buyer and
    [pays for the hold](/docs/api/bookings#pay-for-a-hold). Any node can serve any request under `/v1`, and so can a
    [gateway](/docs/operations/gateways), except those of sessions.

    A running server hosts this reference at `/docs`, where you can edit and send the examples. They use the event that
    [the first guide](/docs/guides/first-seat) puts on sale. There is a client
    [for browsers](/docs/reference/components#javascript-client). The [backend clients](/docs/reference/backend-clients) for
    TypeScript, Go and other languages are generated from the [OpenAPI 3.1](/openapi.json) description.

    ## Conventions

    **Identifiers.** An event id has the form `venue_id:event_date[:show_time]`, such as `metalist:2030-05-01:19:30`. A hotel night
    has no time: `grand-hotel:2030-05-01`. A `space` follows a tilde: `rex:2030-05-01:20:00~screen-2`. The same `seat_id` on a different night is a different seat.

    **Bodies** are UTF-8 JSON, and are parsed strictly. An unknown, duplicate or wrongly typed field is rejected, with its path in
    `field` (`seat_ids[3]`). Unknown query parameters are rejected too. This reference marks optional fields with a question mark.
    Responses may gain fields, so ignore any that you do not know. The size and depth of a body are [limited](/docs/reference/guarantees#limits-of-a-request).

    **Lists** come in pages. A page of large items has [fewer than `limit`](/docs/reference/guarantees#limits-of-a-request), so follow `next` instead
    of counting them.

    **Times** are RFC 3339 in UTC, up to the year 9999. Base countdowns on `server_time`, the log's clock. It can differ from the wall clock, and
    converges on it by at most 1 ms per second.

    **Money** is written as `{"amount":2500,"currency":"EUR"}` for 25.00 EUR. Amounts are in the currency's ISO 4217 minor unit: the
    yen has none, and the dinar has a thousand.

    **Authentication** uses [an API key, or a token](/docs/api/keys) that a shop signs for its buyer. The console uses
    [sessions](/docs/api/sessions). Until the first key is created, direct callers on the server's machine are trusted.
    A proxy that authenticates its callers can pass the holder in the
    `Usher-Holder` header, which makes a request without a key that [buyer's](/docs/operations/security#roles-and-permissions). A key keeps its
    role, and the header only [narrows](/docs/api/bookings#booking-ownership) the calls that list it.
    Operators can give the reason for a change in the `Usher-Reason` header, which is recorded in
    [the audit log](/docs/api/keys#read-the-audit-log).

    **Compression.** Large responses (events, seats, heat and charts) are compressed with gzip or Zstandard if the client accepts
    it.

    **CORS.** Pages on other websites may call the API if their origin is listed in
    [`--allowed-origin`](/docs/reference/configuration#callers), or [by a venue](/docs/api/integrations#set-the-allowed-origins). The server's
    own pages are always allowed, and `/usher.js` can be imported from any origin. Through a proxy, [public reads](/docs/operations/security#origins-of-a-venue)
    may allow every origin too.

    ## Request ids

    Every response has an `X-Request-Id` header. With it, the operator can [explain a slow or failed call](/docs/operations/monitoring#explain-a-slow-call),
    so put it into your own logs. To choose the id, send the header with 1 to 128 ASCII letters, digits or characters of `-_.:+/=`, and
    without personal data. Any other value is replaced by a random id. The id stays the same through gateways, and pages of allowed
    origins can send and read it. It does not make a retry safe; an [idempotency key](#idempotency) does.

    A call in a batch or over a websocket has its id in `headers`, in both directions. If a call in a batch brings none, it gets the
    batch's id, a dot and its index, such as `order-7.0`. A response from a browser's or a CDN's cache has the id of the request that was cached.

    A W3C `traceparent` header makes the call part of your [trace](/docs/operations/monitoring#traces), if the server has tracing on.

    ## Idempotency

    To retry a write safely, send an `Idempotency-Key` of 1 to 128 printable ASCII characters. A request with the same key and body
    returns the original response, on any node and across failovers. Reusing the key of a successful request with a different body
    returns 422 [`idempotency_mismatch`](/docs/api/errors#idempotency_mismatch). Idempotency keys are scoped to the caller, the
    operation and the event. A caller is identified by the name of the API key in `Authorization`, and a buyer also by its `sub`. A
    retry therefore still gets the original response if the API key has been replaced by one with the same name, or did not exist at
    the first attempt.

    | write | idempotency key |
    |---|---|
    | hold, extend, release, book, cancel, block | is remembered for 24 hours |
    | cancel some tickets or units, move, resell, reissue, refund or pay out, block places, adjust a stock | is remembered for as long as the event exists, if the write has taken effect. It is required for an adjustment, for blocking or unblocking `areas`, and for a change that names a number of a booking's places or units. For a booking's places, `if_revision` will do instead |
    | create an event | returns the same event indefinitely, or 409 [`event_deleted`](/docs/api/errors#event_deleted) for 24 hours after its deletion. A different key, or none, gets 409 [`event_exists`](/docs/api/errors#event_exists) |
    | delete an event, a chart or a draft | is remembered for 24 hours, so a retry does not delete a new one with the same id |
    | store a chart, rotate a secret, change a webhook or a member of staff, or set a package, a waiting room, or a venue's profile, origins or quota | is remembered for 24 hours. A retry that would undo a later change gets 409 [`superseded`](/docs/api/errors#superseded) |
    | add or withdraw invitations, remove a network, retry or drop dead letters | is remembered for 24 hours. The retry of a completed request changes nothing, and counts nothing as added or removed |
    | create an API key or a sign-in link | creates only one. A retry gets 409 [`already_created`](/docs/api/errors#already_created), since the secret is not stored |
    | a buyer's requests to a waiting room | is accepted but not needed |

    A retry gets the original status and ids whatever has changed since: seats that were renamed or removed, prices, vouchers, ticket
    types, a moved booking, a cancelled event. A booking, an event or an entry in the response is shown as it is at the retry, and so
    is the `status` of a claim's hold. The retry of a change to an event that has been deleted since gets 409
    [`event_deleted`](/docs/api/errors#event_deleted), even if a new event has its id.

    **A rejection is as final as a success.** It is logged, has `"remembered":true`, and stays the response to that request and key for
    24 hours. An earlier attempt that was delayed in a proxy or in another node can then no longer take effect. To try the same
    request again, use a new key. A corrected request may keep its key. The retry of a buyer's request gets the `code` without the
    other fields. Claims and joining a waiting room are not logged, since a stray hold or place expires.

    **Only Usher's own response counts.** The header `Usher-Cluster` [tells it from a proxy's](/docs/reference/backend-clients#proxies),
    and [keeps a client to one cluster](/docs/reference/backend-clients#clusters).

    A rejection has the `outcome` `unknown` if it could not be logged, or if another attempt is still running. It has `applied` if an
    earlier attempt took effect, as when a deletion is retried.

    **An error with `"retryable":true` tells nothing about earlier attempts.** Neither do 401 and 429, nor a 403 or 404 for a caller
    that has lost access or needs a bot check. Their `outcome` is that of this attempt alone. Retry with the same key until you get
    another response.

    An event remembers up to 1,048,576 keys. Buyers' tokens share three quarters of them, so the rest is always there for API keys.
    One buyer may have 1,024 keys in an event, or 32 while buyers together have half of all keys. Beyond that, the buyer's writes
    that need a new key get 429 [`idempotency_share_used`](/docs/api/errors#idempotency_share_used). Retries still get their
    original responses, and releases still work, but are not remembered. The guests of one network also have
    [a share together](/docs/api/guests#the-share-of-a-network).

    The share also bounds what a buyer can leave behind without a result. Each of these counts as one key, with or without an
    `Idempotency-Key`: a payment, each further attempt to pay for the same hold, each full KiB of names and metadata in an order,
    joining a waiting list, a change of a hold, and a change to a resale. A multi-event reservation can count as two, or as one if it
    is rejected. At three quarters of the share, changes of holds get `idempotency_share_used` and rejections are no longer logged, so
    that the buyer can still pay.

    ### Prepaid requests

    A booking or a move is prepaid if its payment method says that you have already taken the money, as `external` does. If it has an
    `Idempotency-Key`, every rejection is final, even `payment_in_progress`. One that cannot be logged is replaced by a 503.

    A booking with the same hold, method and `reference` as an earlier one gets that booking, with any key or none, and however old it is.
    If the earlier request is still in flight, it waits for the result. It changes nothing, even if its order details differ.

    Likewise, a move whose method and `reference` have already bought it gets the booking, as long as that has the new tickets. If the
    first attempt was paid but could not be made, the ledger has its refund, and a retry is rejected too. Within a booking, a `reference` with an
    `amount` pays once, and one without `amount` matches any: another move with the payment of the sale or of a move gets `already_booked`.
    A move that costs nothing is rejected if it names a `reference` or an `amount`, unless that `amount` is 0: no ledger would have the money.

    After a rejection it is safe to refund the buyer, unless it is [`already_booked`](/docs/api/errors#already_booked). Then read the
    booking in `booking_id`, and refund only a second payment. The hold was paid with another reference or another `amount`, and the
    buyer has the seats. Or the reference has bought the booking. Or it has bought a move, but with another `amount` or to other tickets
    than the booking has now.

    ## Conditional writes

    A write with an `If-Match` header is applied only if the header has the `ETag` that `GET` returns for the same path, or is `*`.
    Otherwise the response is 412 [`precondition_failed`](/docs/api/errors#precondition_failed). Events, charts and venues have an `ETag`;
    holds, bookings and waiting rooms have none, so only `*` matches them.

    The retry of a write that was applied can fail this check, because the write has changed the `ETag`. So the 412 has the `outcome`
    `unknown` if the request has an `Idempotency-Key`, or is a `PUT` or `DELETE` of an event or a chart. Read the resource to find out.
    The exception is a change of an event, whose retry with the same key gets the first response.

    For a change of an event, and for a write of a chart, a venue's profile or its logo, the check is atomic with the write. A deletion of
    an event or a chart also removes a change that is made at the same moment. An event's `ETag` changes with every hold, so during a sale
    send `if_version` instead, which depends only on the settings.

    ## Read consistency

    Every node serves reads from its own memory. A node's reads reflect every response it has sent, so if you write and read on the
    same node, you see your own write. For stronger guarantees, add `?consistency=` to a read:

    | value | the response reflects |
    |---|---|
    | `stale` | the node's local state. This is the default, and needs no quorum |
    | `leader` | everything that the group's leader has applied |
    | `linearizable` | everything committed before the request arrived, even across leader changes |

    Without a leader, the last two fail with 503 `no_quorum` after 8 s. Their responses must not be cached. A node checks with the
    leader before it rejects a read or a write from its own state, so a node that lags never gives a 4xx for something that another
    node has acknowledged. If it reaches no leader, the response is 503. Previews and dry runs are always `linearizable`.

    **Reads continue without a leader.** Once a node has not heard from a leader for 3 s, event and seat responses carry the header
    `Usher-Stale: <seconds>`, and `"stale":true` in their JSON. These responses have a distinct `ETag`. `stale` describes the node's
    connection to the leader; it does not mean that anything has changed.

    **Writes** are forwarded to the leader of the event's group in one hop. If there is no leader, they wait for up to 8 s and then
    fail with 503 `no_quorum`.

    ## Holder ids

    A `holder_id` is 1 to 128 characters in any script. It is stored, compared and returned in Unicode Normalization Form C, so it
    matches regardless of the system it was typed on. These characters are rejected:

    | characters | reason |
    |---|---|
    | control characters, tabs, line breaks | they break headers, logs and lists |
    | invisible characters: zero-width spaces, soft hyphens, byte order marks, bidirectional controls | two different ids could look the same. The joiners U+200C and U+200D are allowed, because some scripts need them |
    | private-use and unassigned code points | other systems, or a later Unicode version, could interpret them differently |
    | U+FFFD, unpaired surrogates, invalid UTF-8 | a character has been lost, so two ids could collide |

    These ids are reserved: `usher-exchange`, those that begin with `usher-queue-`, and the pseudonyms of [erasures](/docs/api/erasures).
    No buyer can have one, and they cannot claim seats, accept an offer or join a waiting list.

    Headers are limited to ASCII. In a header, use RFC 8187 encoding for an id that has non-ASCII characters, has leading or
    trailing spaces, or begins with `UTF-8'`:

    ```text
    Usher-Holder: UTF-8''%C3%85sa%20%C3%96str%C3%B6m
    ```

tags:
- {name: Live updates, description: "[A websocket](/docs/api/live)"}

servers:
- {url: 'http://127.0.0.1:8080', description: A node on this machine}

x-pages: [charts, drafts, events, series, stock, reservations, bookings, seasons, counter, door, reports, waiting-list, waiting-room, feed, guests, mail, integrations, batch, keys, sessions, staff, venues, erasures, admin, operations]

paths:
  /v1/live:
    get:
      operationId: live
      tags: [Live updates]
      x-right: ask
      summary: Open the websocket
      description: |
        See [live updates](/docs/api/live) for the protocol. A [full server](/docs/reference/guarantees#when-websockets-run-out) responds
        with 503 and `Retry-After`. It does so without `Upgrade` too, because browsers cannot read the response to a handshake.
      parameters: [{$ref: '#/components/parameters/Holder'}]
      responses:
        '101': {description: The websocket is open}
      x-errors: [upgrade_required, origin_not_allowed]

  /v1/relay:
    get:
      operationId: relay
      tags: [Live updates]
      x-right: relay
      summary: Open a gateway's link
      description: 'Only gateways call this. The protocol is internal.'
      responses:
        '101': {description: The websocket is open}
      x-errors: [upgrade_required]

components:
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: 'Makes the request [safe to retry](/docs/api/#idempotency).'
      schema: {type: string, minLength: 1, maxLength: 128}
    CreationKey:
      name: Idempotency-Key
      in: header
      description: 'With it, a retry [creates no second one](/docs/api/#idempotency).'
      x-no-retry: true # the clients for backends do not retry by themselves, since that would not bring the secret
      schema: {type: string, minLength: 1, maxLength: 128}
    Column:
      name: column
      in: query
      description: 'Says what a column of a [spreadsheet](/docs/reference/files#spreadsheets) is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column.'
      schema: {type: array, items: {type: string}}
    Sheet:
      name: sheet
      in: query
      description: The sheet of a workbook to read.
      schema: {type: string}
    DecimalMark:
      name: decimal
      in: query
      description: 'The decimal mark of the file''s amounts: `point` or `comma`. By default, its other amounts and their currency decide.'
      schema: {type: string}
    DateOrder:
      name: dates
      in: query
      description: 'What comes first in a date such as `03/04/2029`: `day` or `month`. By default, the other dates of the file decide.'
      schema: {type: string}
    Holder:
      name: Usher-Holder
      in: header
      description: The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match.
      schema: {type: string, minLength: 1}
    Consistency:
      name: consistency
      in: query
      description: 'The [consistency level](/docs/api/#read-consistency) of the read.'
      schema: {type: string, enum: [stale, leader, linearizable], default: stale}
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body.
      schema: {type: string}
    EventID:
      name: event_id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/EventID'}
      example: metalist:2030-05-01:19:30
    HoldID:
      name: hold_id
      in: path
      required: true
      schema: {type: string}
      example: hold_7f3k
  headers:
    Location: {description: The URL of the new resource., schema: {type: string}}
    ETag: {description: 'Identifies this version of the response, for `If-None-Match`.', schema: {type: string}}
    RetryAfter: {description: Seconds to wait before retrying., schema: {type: integer}}
    Version: {description: "The event's version.", schema: {type: integer, format: int64}}
    Epoch: {description: "The event's epoch.", schema: {type: string}}
    Stale: {description: 'Seconds since the node last heard from a leader. Absent while it has one.', schema: {type: integer}}
  schemas:
    EventID: {type: string, description: 'The event id: `venue_id:event_date[:show_time]`, then any `id_suffix` after `_`, and any `space` after `~`.'}
    Money:
      title: Money
      externalDocs: {url: /docs/api/#conventions}
      type: object
      required: [amount, currency]
      additionalProperties: false
      properties:
        amount: {type: integer, format: int64, description: "In the currency's minor units."}
        currency: {type: string, description: 'A three-letter ISO 4217 code, such as `EUR`.', minLength: 3, maxLength: 3}
    Problem:
      type: object
      description: |
        Responses with status 400 or above are `application/problem+json` (RFC 9457). Branch on `code` in your application, and show
        `detail` to people. Each operation lists its own codes, but not those that any request can return. A 503 includes a
        `Retry-After` header, in seconds. For writes, `outcome` says whether the write took effect:

        | `outcome` | the write | what to do |
        |---|---|---|
        | `not_applied` | had no effect | |
        | `unknown` | may have taken effect, in whole or in part: its result was lost, a later step of it failed, or the error is a 500 | retry it on any node with the same `Idempotency-Key`. A node that is waiting for a leader retries the write itself |
        | `applied` | took effect, but the response could not be made, or this is a retry that its own effect has made impossible | read the result, or retry with the same `Idempotency-Key` |
      required: [type, title, status, detail, code, retryable]
      properties:
        type: {type: string, const: 'about:blank'}
        title: {type: string, description: 'A short summary, fixed for each `code`. It is the phrase of the HTTP status if the code says no more than that. Other codes have a more specific title than RFC 9457 recommends for `about:blank`.'}
        status: {type: integer}
        detail: {type: string, description: 'A human-readable explanation.'}
        code: {type: string, description: One of the codes below.}
        help: {type: string, format: uri-reference, description: A link to this error's entry on this page.}
        retryable: {type: boolean, description: Whether the same request may succeed if retried shortly.}
        outcome: {type: string, enum: [not_applied, unknown, applied], description: 'For writes: whether the write took effect.'}
        remembered: {type: boolean, const: true, description: 'The rejection is [final](/docs/api/#idempotency): no attempt of the request has taken effect or will. To try again, use a new `Idempotency-Key`.'}
        field: {type: string, description: 'The invalid field, parameter or header.'}
        subcode:
          type: string
          description: |
            Tells apart some causes of one `code`, so that an application need not read `detail`. Later releases may add values. With
            `starting`, `old_nodes` means that the request must wait for an upgrade. With `bad_request`, a change of a booking can get
            `nothing_changes`, `seat_twice`, `not_of_booking`, `listed_for_resale`, `type_not_offered`, `other_currency`, `not_a_stay`,
            `not_a_span`, `too_many_nights` and `too_many_tickets`, or `splits_table` and `night_over`, which `override` lifts. It also lifts
            `drops_settings` and `releases_early`, of a change of an event. A code can be `guessable`, and a stay can have a `missing_night`.
            Settings and details can get `settings_too_long`, `ends_too_early`, `in_the_past`, `key_in_use`, `not_an_email` and `not_a_url`.
        limit: {type: integer, format: int64, description: 'The maximum body size in bytes, the maximum number of seats and places per holder or with a voucher, or the limit of a quota.'}
        event_id: {$ref: '#/components/schemas/EventID', description: 'The conflicting event. With `ticket_foreign`: the ticket''s own, if the caller may see it.'}
        event_ids: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: 'For a [span](/docs/reference/series#spans): the events that are in the way, by date.'}
        version: {type: integer, format: int64, description: "That event's version."}
        conflicts:
          type: array
          description: The conflicting seats.
          items:
            type: object
            required: [seat_id, status]
            properties:
              seat_id: {type: string}
              status: {type: string, enum: [available, held, booked, blocked]}
              version: {type: integer, format: int64, description: 'With `version_conflict`: the version at the seat''s last change.'}
        areas:
          type: array
          description: The conflicting standing areas.
          items:
            type: object
            required: [area_id]
            properties:
              area_id: {type: string}
              left: {type: integer, format: int64, description: 'With `seats_unavailable`: how many places are free.'}
              version: {type: integer, format: int64, description: 'With `version_conflict`: the version at the area''s last change.'}
        alternatives:
          type: array
          description: 'Groups of the same number of adjacent seats in the same category, nearest first. They are not held for you.'
          items: {type: array, items: {type: string}}
        suggested:
          type: array
          description: 'With `"accept":"suggest"`: a free substitute for each unavailable seat.'
          items:
            type: object
            required: [wanted, got]
            properties: {wanted: {type: string}, got: {type: string}}
        seat_ids: {type: array, items: {type: string}, description: 'The seats that are not in the chart, that would be left isolated, or that are needed to complete a table.'}
        has: {type: integer, format: int64, description: 'With `limit_exceeded`: how many seats and places the holder already has.'}
        product: {type: string, description: 'With `limit_exceeded`: `limit` and `has` count only this product.'}
        all_nights: {type: boolean, description: 'With `limit_exceeded`: `limit` and `has` count all events of the waiting room.'}
        available: {type: integer, format: int64, description: 'With `places_promised`: how many places the request could have taken from general sale.'}
        at_a_time: {type: boolean, description: 'With `limit_exceeded`: the limit is on what a buyer''s token may hold at a time, so booked seats do not count.'}
        expires_at: {type: string, format: date-time, description: 'With `not_extendable`: when the hold expires.'}
        max_hold_seconds: {type: integer, format: int64, description: 'With `not_extendable`: how long the hold may last in all. Absent for a waiting list offer.'}
        quota: {type: string, description: 'With `quota_exceeded`: the name of the quota.'}
        total: {type: integer, format: int64, description: 'With `quota_exceeded`: what would count against the quota with this request. With `has_dependents`: how many there are.'}
        dependents: {type: array, items: {$ref: '#/components/schemas/Dependent'}, description: 'With `has_dependents`: the newest 1,000 of them, newest first.'}
        quantity: {type: integer, format: int64, description: 'With `claim_size`: how many seats and places were requested.'}
        min_per_claim: {type: integer, format: int64, description: 'With `claim_size`: the minimum per claim.'}
        max_per_claim: {type: integer, format: int64, description: 'With `claim_size`: the maximum per claim.'}
        entry_id: {type: string, description: 'With `already_waiting`: the holder''s waiting list entry.'}
        still_held: {type: boolean, description: 'With `payment_declined`: whether the seats are still held, so that the buyer can try again.'}
        decline_code: {type: string, description: 'With `payment_declined`: the reason, if [the buyer can act on it](/docs/operations/payments#declines).'}
        ticket_type: {type: string, description: 'With `tickets_missing`: the ticket type that cannot be sold on its own. With `ticket_type_sold_out` or `ticket_type_not_on_sale`: the one that is unavailable.'}
        left: {type: integer, format: int64, description: 'With `ticket_type_sold_out`: how many more tickets of the type can be had.'}
        counts_left: {$ref: '#/components/schemas/Counts', description: 'With `out_of_stock`: how many units are left of each item that is short.'}
        on_hand: {$ref: '#/components/schemas/Counts', description: 'With `count_changed`: what is on hand now.'}
        from: {type: string, format: date-time, description: 'With `ticket_type_not_on_sale`: when the type goes on sale.'}
        until: {type: string, format: date-time, description: 'With `ticket_type_not_on_sale`: when its sale ended.'}
        needs: {type: array, items: {type: string}, description: 'With `tickets_missing`: the ticket types, one of which is required. Absent if any type that can be sold on its own qualifies.'}
        per_needed: {type: integer, format: int64, description: 'With `tickets_missing`: how many tickets of the type each required ticket allows. Absent if there is no limit.'}
        reason: {type: string, description: 'With `event_cancelled`: the human-readable reason. With `ticket_ended`: why a [season pass](/docs/api/door#season-passes) does not admit.'}
        sale_over: {type: boolean, description: 'With `not_on_sale`: true if the sale has ended, absent if it has not begun.'}
        offsale_at: {type: string, format: date-time, description: When the sale ended.}
        amount: {$ref: '#/components/schemas/Money', description: 'With `payment_required`: the price difference. With `prices_changed`: what the changed hold would cost.'}
        paid: {$ref: '#/components/schemas/Money', description: 'With `amount_mismatch`: the amount of the payment.'}
        due: {$ref: '#/components/schemas/Money', description: The amount due for the seats.}
        lost: {type: boolean, description: 'With `ticket_invalid` or `ticket_ended`: the ticket is genuine, but a restore has lost its sale, or the move or reissue that made it.'}
        booking_id: {type: string, description: 'With `already_booked` for a payment: the booking that is already paid.'}
        checkin_id: {type: string, description: 'With `already_checked_in`: the ticket''s existing check-in.'}
        checked_in_at: {type: string, format: date-time, description: When the ticket was checked in.}
        door: {type: string, description: Where the ticket was checked in.}
        problems:
          type: array
          description: 'With `bad_chart`: the errors, at most 10,000.'
          items:
            type: object
            required: [where, problem]
            properties:
              where: {type: string, description: 'A line, a cell or a field.'}
              problem: {type: string}
        questions:
          type: array
          description: 'For a [spreadsheet](/docs/reference/files#questions): what must be settled before it can be imported, at most 100. With `bad_chart`, the only question is for the charset.'
          items:
            type: object
            required: [where, problem]
            properties:
              where: {type: string, description: 'A line, or a sheet and a row.'}
              problem: {type: string}
              option: {type: string, description: 'The parameter that answers it, such as `column` or `status`. `charset` is a parameter of the `Content-Type`, and the others are in the query. Absent if the file must be changed.'}
              key: {type: string, description: 'The header or value that this parameter must map.'}
              choices: {type: string, description: 'What `key` can be mapped to, separated by vertical bars. `FIELD`, `AREA` and `EVENT` stand for any of their kind.'}
        columns: {type: array, items: {$ref: '#/components/schemas/FileColumn'}, description: 'With `questions`: how the file''s columns were read.'}
        sheet: {type: string, description: 'With `columns`, for a workbook: the sheet that was read.'}
        sheets: {type: array, items: {type: string}, description: 'With `sheet`: all sheets of the workbook.'}
        problems_total: {type: integer, format: int64, description: 'The total number of errors, if `problems` is grouped or truncated.'}
        read_as: {$ref: '#/components/schemas/ChartReadAs', description: 'With `bad_chart`, for a spreadsheet: how it was interpreted.'}
        id: {type: string, description: 'With status 500: the [request id](/docs/api/#request-ids), under which the server''s log has the details.'}
        check: {$ref: '#/components/schemas/Check', description: 'With `check_required`: the challenge to solve.'}
    Check:
      type: object
      description: 'A challenge that a buyer solves to pass [bot protection](/docs/operations/security#bot-protection). The JavaScript client solves `work` challenges automatically.'
      required: [kind]
      properties:
        kind: {type: string, enum: [work, verifier], description: 'Proof of work in the browser, or a third-party verification widget.'}
        challenge: {type: object, additionalProperties: true, description: 'With `work`: an ALTCHA version 2 challenge. Respond with `{"challenge":…,"solution":…}` in Base64.'}
        verifier: {type: string, description: 'With `verifier`: the name of the service, such as `turnstile`. Respond with the token that its widget produces.'}
        site_key: {type: string, description: 'The value needed to set up the widget.'}
        action: {type: string, description: 'The action to give the widget, if the server requires one.'}
