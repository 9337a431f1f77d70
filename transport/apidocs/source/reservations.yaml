tags:
- name: Reservations
  description: |
    A reservation, or claim, holds seats for a few minutes while the buyer [pays](/docs/api/bookings#pay-for-a-hold). It creates a
    hold:

    | `status` | the seats |
    |---|---|
    | `held` | are reserved for the holder until `expires_at`. You can extend, release or pay for the hold |
    | `paying` | stay reserved while the payment is [in progress](/docs/api/bookings#track-a-payment) |
    | `booked` | are sold. `booking_id` identifies the [booking](/docs/api/bookings#read-a-booking) |
    | `released`, `expired` | are back on sale, except those that a [change](#change-a-hold) has passed to the hold in `replaced_by` |

    ## Reservation modes

    | you want | body, besides `holder_id` | you get |
    |---|---|---|
    | [specific seats](#specific-seats) | `event_id`, `seat_ids` | exactly those seats |
    | [specific seats, or substitutes](#substitute-seats) | `"mode":"skip_locked"`, `seat_ids` | adjacent seats in the same category for any that are taken |
    | [specific seats, if unchanged](#optimistic-concurrency) since you read them | `"mode":"optimistic"`, `seat_ids`, `expected` or `if_version` | those seats, or 409 `version_conflict` with the current versions |
    | [a short, renewable hold](#leases) | `"mode":"lease"`, `seat_ids`, `ttl_seconds` | a hold that requires its fencing token at every later step |
    | [to require an admission](#require-an-admission) | `"mode":"queue"`, and an `Admission-Token` | nothing without a token |
    | [the best available seats](#best-available) | `"best":{"quantity":4,"category":"premium"}` | adjacent seats, nearest to the stage or to `near` |
    | [general admission](#general-admission) | `"areas":[{"area_id":"pit","quantity":3}]` | places in a standing area, with or without seats |
    | [counted stock](#counted-stock) | `"stock_id":"shop","counts":{"air.42":1,"socks":2}` | all units of the basket, or none |
    | [multiple events](#multiple-events) | `"items":[{"event_id":…,"seat_ids":[…]},…]` | all items or none, any one item, or the same seats at every event |
    | [Usher to choose the mode](#automatic-mode) | `"mode":"auto"` | one of the above, based on contention and on the request |

    Specify exactly one of `seat_ids`, `best`, `items`, or `areas` on its own. `areas` can also be combined with `seat_ids` or
    `best`. `mode` defaults to the event's `strategy`, which itself defaults to `direct`: exactly the requested seats.

    ### Specific seats

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30",
     "seat_ids": ["west-1-2-1", "west-1-2-2"], "holder_id": "ada"}
    ```

    ### Substitute seats

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "skip_locked",
     "seat_ids": ["west-1-2-2", "west-1-2-3"], "holder_id": "bob"}
    ```

    If ada already has the first seat, bob gets the second and one next to it. The response lists the swap in `substituted`:
    `[{"wanted":"west-1-2-2","got":"west-1-2-4"}]`. With `"accept":"suggest"`, nothing is held, and the error lists the same seats
    in `suggested`.

    ### Optimistic concurrency

    `expected` gives the version of each seat, as returned by
    [`GET /v1/events/{event_id}/seats?versions=1`](/docs/api/events#read-the-seats). A seat that has never changed has version 0.
    Alternatively, set `if_version` to the event version that you read. This is shorter, and is the only option for areas.

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "optimistic",
     "seat_ids": ["west-1-3-1"], "holder_id": "ada",
     "expected": [{"seat_id": "west-1-3-1", "version": 0}]}
    ```

    ### Leases

    A lease suits an automated buyer that may crash, because its seats are freed quickly. [Extend](#extend-a-hold) it before it
    expires. Extending, releasing and paying all require its `fencing_token`.

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "lease",
     "seat_ids": ["west-1-3-2"], "ttl_seconds": 60, "holder_id": "bot-7"}
    ```

    ### Require an admission

    If the event has a [waiting room](/docs/api/waiting-room), every reservation requires an admission token, regardless of mode,
    except those at the [counter](/docs/api/counter).
    `"mode":"queue"` requires one for any event.

    ```http
    POST /v1/reservations
    Admission-Token: ua1.eyJ2IjoxLCJrIjox.cr25zyUX

    {"event_id": "metalist:2030-05-01:19:30", "mode": "queue",
     "seat_ids": ["west-1-3-3"], "holder_id": "ada"}
    ```

    ### Best available

    [BestRequest](#bestrequest) lists all the criteria, such as a section, accessible seats, a location to be near, and whether the
    party may be split.

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30",
     "best": {"quantity": 4, "category": "premium"}, "holder_id": "ada"}
    ```

    ### General admission

    For events whose [chart](/docs/api/charts) has standing areas.

    ```http
    POST /v1/reservations

    {"event_id": "club:2030-05-01:21:00",
     "areas": [{"area_id": "pit", "quantity": 3}], "holder_id": "ada"}
    ```

    ### Counted stock

    `counts` is the short form of `areas`, and `stock_id` takes the place of `event_id`. `counts` also works for an event's areas, with
    `through`, in `items`, in a [quote](#price-a-selection) and in a [change](#change-a-hold). If a [stock](/docs/api/stock) has too few units,
    the response is 409 [`out_of_stock`](/docs/api/errors#out_of_stock), with `counts_left` for each item that is short.

    ```json
    {"stock_id": "shop", "counts": {"air.42": 1, "socks": 2}, "holder_id": "ada"}
    ```

    ### Multiple events

    Each item carries the fields for one event: seats, areas, versions and the channel key.

    ```http
    POST /v1/reservations

    {"holder_id": "ada", "items": [
      {"event_id": "inn:2030-05-01", "seat_ids": ["204"]},
      {"event_id": "inn:2030-05-02", "seat_ids": ["204"]}]}
    ```

    - With `"any_of":true`, you get the first item that is available. Even a rejected claim of this kind may use up its
      idempotency key, so send a different request with a new key.
    - With `"same_seats":true`, you get the best seats that are free at every event. All items must then have the same `best`.
    - In the response, `items` gives the seats and `fencing_token` for each event, and the top-level fields describe the first
      event. To extend, release or book the hold, send the first token as `fencing_token`, or all tokens as `fencing_tokens`.

    ### Automatic mode

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "auto",
     "seat_ids": ["west-1-4-1"], "holder_id": "ada"}
    ```

    `routing` in the response says which mode was chosen and why. A claim on several contested events becomes a lease, and the
    response has `mode` set to `lease`. This lease lasts as long as a normal hold, but requires its token at every later step.

    `auto` sends nobody to a waiting room, and lets nobody past one. In a flood, it chooses `queue` for an event that has a room,
    and the claim gets exactly its seats. Without a room, `routing` names the flood, and you can [add one](/docs/guides/waiting-room#7-add-a-room-during-a-rush).

    ## Limits on holds

    | | a buyer's token | an API key |
    |---|---|---|
    | longest `ttl_seconds` | the event's `hold_seconds`. A higher value, up to 3,600, is lowered to it | 3,600, or 45 days for a long hold |
    | life of a hold from `held_at`, with extensions and payments | the event's [`limits.max_hold_seconds`](/docs/api/events#limits), or two hours | `max_hold_seconds` if the event sets it, except for a long hold |
    | seats and standing places held at a time in an event | 100. For a [guest](/docs/api/guests), a tenth of the capacity or the largest table that is sold whole, between 20 and 100. More if `per_holder`, `min_per_claim`, `max_per_claim` or the invitation's `seats` is higher | no limit but `per_holder` |
    | seats and standing places held at a time by the guests of one network | [the network's share](/docs/api/guests#the-share-of-a-network), and then 429 [`network_limit`](/docs/api/errors#network_limit). A shop's tokens have no such limit | no limit |
    | a [waiting list offer](/docs/api/waiting-list) | cannot be extended | can be extended |

    A long hold is a reservation or extension with `ttl_seconds` above 3,600, as for an order paid by invoice.

    - **Life.** A hold has `extendable_until` if its life is limited for the caller. A reservation or extension that would go beyond
      that time ends at it, and the next extension gets 409 [`not_extendable`](/docs/api/errors#not_extendable). The
      [grace period](/docs/reference/configuration#payments) of a payment also ends there, and a payment that succeeds afterwards is a late
      payment. Offers keep their grace period within the life of a hold, and holds that outlast that life keep all of it.
    - **Seats.** The count covers the holds that the buyer made with a token, and its offers, in every mode. Booked seats and holds
      made with an API key do not count. A claim beyond the limit gets 409 [`limit_exceeded`](/docs/api/errors#limit_exceeded).
    - **Several events.** The shortest `hold_seconds` and the shortest life apply to the whole hold. Seats are counted per event.
    - **Changes.** A lower limit never shortens or ends a hold, but applies to its next extension. A multi-event hold may keep the
      life that its other events had when it was made.

    A buyer can release a hold at the end of its life and claim the same seats again. That is a new claim without priority: the
    [waiting list](/docs/api/waiting-list) gets the seats first, and other buyers can take them in between. It needs a valid token,
    a running session if the event has a waiting room, and the [bot check](/docs/operations/security#bot-protection) if that is on.
    It also counts towards the [`holder-holds`](/docs/operations/security#rate-limits) rate limit. To bound the total time, use a
    waiting room's `session_seconds`, or stop signing tokens for the buyer. To bound the seats, set `per_holder`.

    ## Unavailable seats

    If seats are unavailable, nothing is held. The response is 409 [`seats_unavailable`](/docs/api/errors#seats_unavailable) with
    these fields:

    | field | |
    |---|---|
    | `conflicts` | every unavailable seat, with its status. Empty if `best` found no match |
    | `areas` | standing areas with too few places, and how many are `left` |
    | `alternatives` | for `seat_ids` at a single event: up to three groups of the same number of adjacent seats in the same category, nearest first. They are not held for you. At most 50 responses per second include them; the rest have an empty list |
    | `suggested` | with `"accept":"suggest"`: a substitute for each unavailable seat |
    | `retryable` | true if a multi-event reservation has one of the seats and may still release it. Retry immediately |

    ## High claim rates

    System calls dominate the cost of a claim over HTTP, so send as few requests as you can. Claims of any kind that arrive in one
    [batch](/docs/api/batch) or over one [websocket](/docs/api/live) are decided together, at a fraction of the cost. For individual
    requests, keep connections open and stay on the [fast path](/docs/operations/server#api-only-listener). `usher bench api` measures each option
    on your machine. With `--real --tls new`, every simulated buyer sends a token and an admission over a new TLS connection.
paths:
  /v1/reservations:
    post:
      operationId: reserve
      tags: [Reservations]
      x-right: buy
      summary: Hold seats
      description: |
        Holds seats for `holder_id`, atomically: you get everything you requested, or nothing. See
        [reservation modes](#reservation-modes).

        **Pricing.** In the response, `amount` is exactly what [booking](/docs/api/bookings) the hold will charge, and `price` is
        its breakdown. The amount is fixed, even if the event's prices change later. For child or member prices, give a ticket type
        per seat: `"seats":[{"seat_id":"A-1"},{"seat_id":"A-2","ticket_type":"child"}]`. For best-available seats and for areas,
        give a count per type: `"ticket_types":{"child":1}`. The remaining tickets have no type.
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - {$ref: '#/components/parameters/AdmissionToken'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/HoldRequest'}
            example: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], holder_id: ada}
      responses:
        '201':
          description: The seats are held.
          headers:
            Location: {$ref: '#/components/headers/Location'}
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
              example: {hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], holder_id: ada, status: held, fencing_token: 7, expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:00:00Z', version: 31}
      x-errors:
      - check_required
      - guest_checkout_off
      - confirmation_required
      - seats_unavailable
      - places_promised
      - version_conflict
      - limit_exceeded
      - claim_size
      - sold_whole
      - event_cancelled
      - orphan_seats
      - companion_needs_accessible
      - not_on_sale
      - no_seating_plan
      - holds_exhausted
      - channel_key_refused
      - unknown_package
      - not_in_package
      - unknown_voucher
      - voucher_used_up
      - voucher_expired
      - voucher_too_small
      - tickets_missing
      - ticket_type_sold_out
      - ticket_type_not_on_sale
      - settings_changed
      - admission_required
      - admission_invalid
      - admission_foreign
      - admission_expired
      - admission_replayed
      - unknown_event
      - unknown_seat
      - unknown_area
      - unknown_item
      - out_of_stock
      - idempotency_mismatch
    get:
      operationId: holds
      tags: [Reservations]
      x-right: read-own
      summary: List a holder's holds
      description: Returns a holder's active holds by event, oldest first. Holds that have ended are omitted.
      parameters:
      - name: holder_id
        in: query
        description: 'Required unless the `Usher-Holder` header or a token identifies the holder.'
        schema: {type: string, minLength: 1, maxLength: 128}
        example: ada
      - {$ref: '#/components/parameters/Holder'}
      - name: event_id
        in: query
        schema: {$ref: '#/components/schemas/EventID'}
      - name: limit
        in: query
        schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}
      - name: after
        in: query
        description: 'The `next` cursor from the previous page.'
        schema: {type: string}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The holds.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/HoldPage'}
      x-errors: [unknown_event]
  /v1/quotes:
    post:
      operationId: quote
      tags: [Reservations]
      x-right: buy
      summary: Price a selection
      description: |
        Returns the `amount` and `price` that a [reservation](#hold-seats) of the same places would have now, to the cent. It checks
        ticket types, their rules, the size of the claim and the voucher as a reservation does. Nothing is held or stored.

        - Named seats and standing places are priced whether or not they are free, and whether or not the event is on sale. With `best`,
          `seat_ids` are the best seats at the moment.
        - A `voucher` without any places only checks the code.
        - A quote with `voucher`, `channel_key` or `best` is guarded as a reservation is. It needs the `Admission-Token` of an event with
          a waiting room, but does not begin the session. It must pass the bot check, and a wrong code or key counts towards
          [`holder-guesses`](/docs/operations/security#rate-limits). Other quotes tell only what the event's prices do, and need neither.
        - A quote covers one event. A gateway forwards it to a node.
      parameters:
      - {$ref: '#/components/parameters/AdmissionToken'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QuoteRequest'}
            example: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2]}
      responses:
        '200':
          description: What the places cost now.
          headers:
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Quote'}
              example: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], amount: {amount: 9000, currency: EUR}, price: {places: [{seat_id: west-1-1-1, price: {amount: 4500, currency: EUR}}, {seat_id: west-1-1-2, price: {amount: 4500, currency: EUR}}]}}
      x-errors: [check_required, guest_checkout_off, confirmation_required, seats_unavailable, claim_size, no_seating_plan, channel_key_refused, unknown_package, not_in_package, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, tickets_missing, ticket_type_sold_out, ticket_type_not_on_sale, settings_changed, admission_required, admission_invalid, admission_foreign, admission_expired, admission_replayed, unknown_event, unknown_seat, unknown_area, unknown_item, out_of_stock, companion_needs_accessible]
  /v1/reservations/{hold_id}:
    get:
      operationId: reservation
      tags: [Reservations]
      x-right: read-own
      summary: Read a hold
      description: |
        A hold remains readable for 24 hours after it ends. To be notified of changes, subscribe to it over the
        [websocket](/docs/api/live).
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The current state of the hold.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
              example: {hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], holder_id: ada, status: held, fencing_token: 7, held_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:03:20Z', version: 48}
      x-errors: [unknown_hold, limit_exceeded]
    patch:
      operationId: changeHold
      tags: [Reservations]
      x-right: buy
      summary: Change a hold
      description: |
        Changes a hold's seats, standing places, ticket types or voucher, atomically. Fields that you omit stay as they are. If the
        change is rejected, the hold is unchanged, and seats that it keeps are never on sale in between.

        **The response is a new hold**, with its own `hold_id` and a higher `fencing_token`: use these from now on. It has the old hold's
        `held_at` and `expires_at`, so a change gains no time. The old hold is `released`, and its `replaced_by` names the new one. Paying
        for the old hold fails, and releasing it has no effect.

        **Ticket types stay unless you name them,** with `seats` or `ticket_types`. New places get the types of those that the change drops,
        and further ones the base price. The change gets 400 if it is unclear which types stay, or which category gets them. For the base
        price in an area or for `best`, send `"ticket_types":{}`.

        **Giving seats or places back is not a sale.** If a change does nothing else and has no `reprice`, the remaining tickets keep their
        prices, fees, types and voucher, even if these have since changed or ended. The event need not be on sale, and a rule rejects the
        change only if it causes a new violation. The first four rows below apply to all other changes.

        | | |
        |---|---|
        | Prices | The new hold has the event's current prices. If the old hold's total or any of its places would cost more at those, the change gets 409 [`prices_changed`](/docs/api/errors#prices_changed) unless it has `reprice` |
        | Rules | Ticket rules, whole tables and the size of a claim apply to the result. Limits per holder reject only growth, and the orphan rule only new orphans |
        | Reserved ticket types | Tickets that the hold has keep theirs, whoever makes the change |
        | Voucher | It must be valid now, even if the hold has it already. The old hold's use does not count against it |
        | More seats | Only seats and places that are added need a channel's key and, behind a waiting room, an `Admission-Token`. The waiting list gets free seats first, and is offered those that the change drops |
        | Payment | A hold cannot be changed while it is being paid for |
        | Waiting list offer | Its ticket types and voucher can change, but not its seats. The entry gets the new `hold_id`, and the feed another `waitlist.offered`. So the change counts as a [join](/docs/operations/security#rate-limits). Other holds are not in the feed |
        | Long hold | Adding to a hold with more than an hour left requires permission to run sales |
        | Several events | The hold of a [package](/docs/api/seasons) changes on all its nights. Any other multi-event hold cannot be changed |
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - {$ref: '#/components/parameters/AdmissionToken'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/HoldChange'}
            example: {seat_ids: [west-1-1-1, west-1-1-2, west-1-1-3]}
      responses:
        '200':
          description: The hold that replaces the old one.
          headers:
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
              example: {hold_id: hold_9q2m, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2, west-1-1-3], holder_id: ada, status: held, fencing_token: 9, held_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:02:10Z', version: 44}
      x-errors: [check_required, guest_checkout_off, confirmation_required, not_changeable, prices_changed, seats_unavailable, places_promised, limit_exceeded, claim_size, sold_whole, event_cancelled, orphan_seats, not_on_sale, no_seating_plan, holds_exhausted, channel_key_refused, unknown_package, not_in_package, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, tickets_missing, ticket_type_sold_out, ticket_type_not_on_sale, settings_changed, admission_required, admission_invalid, admission_foreign, admission_expired, admission_replayed, unknown_hold, unknown_event, unknown_seat, unknown_area, unknown_item, out_of_stock, hold_expired, already_booked, stale_fencing_token, payment_in_progress, idempotency_mismatch, companion_needs_accessible, hold_not_accepted]
    delete:
      operationId: release
      tags: [Reservations]
      x-right: buy
      summary: Release a hold
      description: |
        Puts the seats back on sale. Releasing a hold that is already released or expired succeeds. You can also release a hold
        while it is being paid for, in which case the payment is refunded.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - name: fencing_token
        in: query
        description: The hold's fencing token (the first event's, for a multi-event hold). Required only for leases.
        schema: {type: integer, format: int64, minimum: 1}
      - name: fencing_tokens
        in: query
        style: deepObject
        explode: true
        description: 'Alternatively, the token for every event: `fencing_tokens[inn:2030-05-01]=3&fencing_tokens[inn:2030-05-02]=5`.'
        schema: {type: object, additionalProperties: {type: integer, format: int64, minimum: 1}}
      responses:
        '204': {description: The seats are free again.}
      x-errors: [unknown_hold, already_booked, stale_fencing_token, idempotency_mismatch]
  /v1/reservations/{hold_id}/payment:
    delete:
      operationId: cancelPayment
      tags: [Reservations]
      x-right: buy
      summary: Cancel a pending payment
      description: |
        Gives up a payment that waits for the buyer, such as one who has left the bank's page, and keeps the hold. Without such a
        payment, nothing happens. Then [track the payment](/docs/api/bookings#track-a-payment): it becomes `failed`, and the hold can be paid
        again, or `returned` if the hold has expired. If the buyer has already paid, it succeeds all the same.

        If the payment is still pending after a few seconds, repeat the request, since a failover loses it. It always cancels the
        newest payment, so stop repeating it before you pay again.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      responses:
        '204': {description: 'The payment is being cancelled, or there is none to cancel.'}
      x-errors: [unknown_hold]
  /v1/reservations/{hold_id}/extend:
    post:
      operationId: extend
      tags: [Reservations]
      x-right: buy
      summary: Extend a hold
      description: |
        Sets the hold to expire `ttl_seconds` from now, or at its `extendable_until` if that is earlier: see
        [limits on holds](#limits-on-holds). Its fencing token does not change. A hold cannot be extended while it is being paid for.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ExtendRequest'}
            example: {fencing_token: 7, ttl_seconds: 300}
      responses:
        '200':
          description: The hold, with its new `expires_at`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
              example: {hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], holder_id: ada, status: held, fencing_token: 7, held_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T10:11:40Z', server_time: '2026-12-24T10:06:40Z', version: 52}
      x-errors: [unknown_hold, hold_expired, not_extendable, already_booked, stale_fencing_token, payment_in_progress, idempotency_mismatch, hold_not_accepted, limit_exceeded]
  /v1/reservations/{hold_id}/accept:
    post:
      operationId: acceptHold
      tags: [Reservations]
      x-right: buy
      summary: Accept a hold
      description: |
        Gives a buyer the hold that the waiting room has made for their [request](/docs/api/waiting-room#set-a-request), and starts their
        session. The hold then lasts at least `hold_seconds`, and is like any other. Accepting it again changes nothing.

        A waiting room knows only a hash of the holder. So until the hold is accepted, its `holder_id` is `usher-queue-` and the place's
        `entrant`, it can only be read and released, and it ends with the admission. Accept it only when the buyer is present, so that
        the seats of absent buyers go to the next in line.

        These also accept it:

        - any request with the buyer's token that names the hold, even a `GET`;
        - any claim with the admission;
        - a booking with `holder_id`.

        For another holder, the response is `unknown_hold`. If the holder has got too many other seats meanwhile, it is
        `limit_exceeded`, and the hold is released.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AcceptRequest'}
            example: {holder_id: ada}
      responses:
        '200':
          description: The hold, with its holder and its new `expires_at`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
      x-errors: [unknown_hold, hold_expired, limit_exceeded, admission_expired, admission_replayed, guest_checkout_off, confirmation_required]
  /v1/reservations/{hold_id}/fence:
    get:
      operationId: fence
      tags: [Reservations]
      x-right: run
      summary: Check a fencing token
      description: |
        Lets another system, such as a door or a printer, verify that a possibly delayed holder still owns the seats. Check before
        you act on the holder's behalf. The `fencing_token` increases with every grant in the event, which distinguishes a stale
        token from the current one. The read is linearizable and is never cached.

        | response | the seats |
        |---|---|
        | 200 | belong to this hold: held, paying, or booked and not cancelled |
        | 409 [`stale_fencing_token`](/docs/api/errors#stale_fencing_token) | have been granted again, or the token does not match |
        | 410 [`hold_expired`](/docs/api/errors#hold_expired) | were freed, and have not been granted since |

        A booked hold passes until its whole booking is cancelled. After a move, an exchange or a partial cancellation,
        [read the booking](/docs/api/bookings#read-a-booking) for its seats.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - name: token
        in: query
        required: true
        description: The hold's `fencing_token` (the first event's, for a multi-event hold).
        schema: {type: integer, format: int64, minimum: 1}
        example: 7
      responses:
        '200':
          description: The seats belong to this hold.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Fence'}
              example: {valid: true, hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', status: held, fencing_token: 7, expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:01:10Z'}
      x-errors: [unknown_hold, stale_fencing_token, hold_expired]
components:
  headers:
    Check:
      description: 'Returned after a third-party service has verified a [challenge](/docs/api/errors#check_required). Send this value in `Usher-Check` from now on, because the service accepts each of its own tokens only once.'
      schema: {type: string}
  parameters:
    CheckAnswer:
      name: Usher-Check
      in: header
      description: 'The solution to a [challenge](/docs/api/errors#check_required), if one was issued. It is valid for ten minutes, for the same holder and event.'
      schema: {type: string, minLength: 1, maxLength: 4096}
    AdmissionToken:
      name: Admission-Token
      in: header
      description: 'The token from the [waiting room](/docs/api/waiting-room), if the event has one.'
      schema: {type: string, minLength: 1, maxLength: 1024}
  schemas:
    HoldPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Hold'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
    HoldRequest:
      type: object
      additionalProperties: false
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        stock_id: {$ref: '#/components/schemas/StockID', description: 'In place of `event_id`, for a [stock](/docs/api/stock).'}
        counts: {$ref: '#/components/schemas/Counts', description: 'In place of `areas`: 1 to 1,000 units of each item or area.'}
        seat_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000, description: 'The seats to hold, without duplicates. A claim can have at most 1,000 seats and places in total.'}
        seats: {type: array, items: {$ref: '#/components/schemas/SeatRequest'}, minItems: 1, maxItems: 1000, description: 'Use instead of `seat_ids` to give seats a ticket type.'}
        ticket_types: {$ref: '#/components/schemas/TicketCounts', description: 'Applies to `best` or, if there is no `best`, to the single entry in `areas`.'}
        voucher: {type: string, minLength: 1, maxLength: 128, description: 'The code of one of the event''s [vouchers](/docs/api/events#create-an-event).'}
        best: {$ref: '#/components/schemas/BestRequest', description: Selects the best available seats.}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1, description: 'Places in standing areas. List each area only once.'}
        holder_id: {type: string, description: 'The shop''s [id for the buyer](/docs/api/#holder-ids). Optional only if a token or header identifies the holder.', minLength: 1, maxLength: 128}
        ttl_seconds: {type: integer, format: int64, minimum: 1, maximum: 3888000, description: 'How long the hold lasts. Defaults to the event''s `hold_seconds`, or 30 for a lease. Values above 3,600, as for an order paid by invoice, require permission to run sales. [Limits](#limits-on-holds) may shorten the hold.'}
        mode: {type: string, enum: [direct, skip_locked, optimistic, lease, queue, auto], description: 'The [reservation mode](#reservation-modes). `direct` holds exactly the requested seats. Defaults to the event''s `strategy`.'}
        accept: {type: string, enum: [exact, suggest, substitute], description: 'How to handle unavailable seats: reject the claim, reject it with `suggested`, or substitute other seats (in mode `skip_locked`). The default depends on the mode.'}
        expected: {type: array, items: {$ref: '#/components/schemas/SeatVersion'}, minItems: 1, description: 'The expected version of every seat in `seat_ids`. Cannot be combined with `areas`, `best` or substitutes.'}
        if_version: {type: integer, format: int64, minimum: 0, description: 'The event version at which you read the seats and areas. Cannot be combined with `best` or substitutes.'}
        orphans: {type: string, enum: [allow, avoid, forbid], description: 'Whether the claim may leave isolated single seats. It can tighten the event''s rule but not relax it.'}
        channel_key: {type: string, minLength: 1, maxLength: 128, description: 'Unlocks the seats of a [channel](/docs/api/events#block-seats). The claim can include other seats too.'}
        package: {type: string, minLength: 1, description: 'Holds the seats on all remaining nights of this [package](/docs/api/seasons#sell-a-package) of the event''s series. Cannot be combined with `items`, `expected` or `if_version`.'}
        through: {$ref: '#/components/schemas/EventID', description: 'Holds the seats on every event of the series from `event_id` through this one: a [span](/docs/reference/series#spans) of up to 64 events. Cannot be combined with `package`, `items`, `expected` or `if_version`.'}
        tier: {type: string, description: 'The holder''s tier, for mode `auto`. In a flood at an event with a waiting room, `gold` and `platinum` holders get substitutes and leases for longer than others. It never replaces an admission. For priority in the line, join with a [tier](/docs/reference/waiting-room#tiers).'}
        items: {type: array, items: {$ref: '#/components/schemas/ItemRequest'}, minItems: 1, maxItems: 64, description: 'One item per event, for a multi-event claim. All events must use the same currency.'}
        any_of: {type: boolean, default: false, description: 'Hold only the first available entry of `items`.'}
        same_seats: {type: boolean, default: false, description: 'Hold the same seats for all `items`. The items must have the same `best`, and their events the same chart.'}
        override: {type: boolean, default: false, description: 'Only at the counter: also takes places that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise).'}
        waive_fees: {type: array, items: {type: string}, maxItems: 20, description: 'Only [at the counter](/docs/api/counter#hold-seats-at-the-counter): the names of fees that are not charged.'}
    ItemRequest:
      type: object
      description: One event's part of a multi-event claim. Its fields are the same as in a single-event request.
      additionalProperties: false
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        stock_id: {$ref: '#/components/schemas/StockID', description: 'In place of `event_id`, for a [stock](/docs/api/stock).'}
        counts: {$ref: '#/components/schemas/Counts', description: 'In place of `areas`: 1 to 1,000 units of each item or area.'}
        seat_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000}
        seats: {type: array, items: {$ref: '#/components/schemas/SeatRequest'}, minItems: 1, maxItems: 1000}
        ticket_types: {$ref: '#/components/schemas/TicketCounts'}
        voucher: {type: string, minLength: 1, maxLength: 128}
        best: {$ref: '#/components/schemas/BestRequest'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1}
        expected: {type: array, items: {$ref: '#/components/schemas/SeatVersion'}, minItems: 1}
        if_version: {type: integer, format: int64, minimum: 0}
        channel_key: {type: string, minLength: 1, maxLength: 128}
    SeatRequest:
      type: object
      additionalProperties: false
      required: [seat_id]
      properties:
        seat_id: {type: string}
        ticket_type: {type: string, description: 'One of the event''s `ticket_types`.'}
    TicketCounts:
      type: object
      description: 'The number of places per ticket type: `{"child":1}`. The rest have no type.'
      additionalProperties: {type: integer, format: int64, minimum: 0, maximum: 1000}
    BestRequest:
      type: object
      additionalProperties: false
      required: [quantity]
      properties:
        quantity: {type: integer, format: int64, minimum: 1, maximum: 1000, description: The number of seats.}
        ticket_types: {$ref: '#/components/schemas/TicketCounts'}
        category: {type: string, description: 'Restricts the search to this [price level](/docs/api/charts).'}
        section: {type: string, description: Restricts the search to this section.}
        near:
          description: 'Prefer seats near this seat or this point on the chart. Defaults to the chart''s first focal point.'
          oneOf:
          - {type: string}
          - {$ref: '#/components/schemas/Point'}
        adjacent: {type: boolean, default: true, description: 'Require [adjacent seats](/docs/reference/files#adjacent-seats). If false, a party of up to 100 may be split.'}
        across_aisle: {type: boolean, default: false, description: Whether seats on either side of an aisle count as adjacent.}
        accessible: {type: integer, format: int64, minimum: 0, maximum: 1000, default: 0, description: How many of the seats must be accessible. Accessible seats are only assigned on request.}
        companion: {type: integer, format: int64, minimum: 0, maximum: 1000, default: 0, description: 'How many of the seats must be companion seats.'}
    Point:
      type: object
      additionalProperties: false
      required: [x, y]
      properties: {x: {type: number}, y: {type: number}}
    AreaRequest:
      type: object
      description: A number of places in a standing area.
      required: [area_id, quantity]
      properties:
        area_id: {type: string}
        quantity: {type: integer, format: int64, minimum: 1, maximum: 1000}
        ticket_types: {$ref: '#/components/schemas/TicketCounts', description: Only in requests.}
    SeatVersion:
      type: object
      additionalProperties: false
      required: [seat_id, version]
      properties:
        seat_id: {type: string}
        version: {type: integer, format: int64, minimum: 0, description: 'The event version at the seat''s last change, or 0 if it has never changed.'}
    Price:
      type: object
      description: 'The breakdown of `amount`: all places and fees, minus discounts, plus the taxes that are not `included`. `event_id` is included for multi-event holds other than packages.'
      required: [places]
      properties:
        places:
          type: array
          description: 'One entry per seat and per place in an area.'
          items:
            type: object
            required: [price]
            properties:
              event_id: {$ref: '#/components/schemas/EventID'}
              seat_id: {type: string}
              area_id: {type: string}
              ticket_type: {type: string}
              price: {$ref: '#/components/schemas/Money'}
              tax_amount: {type: integer, format: int64, description: 'The tax on the discounted price, included or added, in minor units. Absent if it is 0.'}
              subtotal: {$ref: '#/components/schemas/Money', description: '`price` less its share of the discount, plus its fees per ticket, without added tax. Absent if that equals `price`. The subtotals, the other fees and the added taxes add up to `amount`.'}
        fees:
          type: array
          items:
            type: object
            required: [name, amount]
            properties:
              event_id: {$ref: '#/components/schemas/EventID'}
              name: {type: string}
              amount: {$ref: '#/components/schemas/Money'}
              tax_amount: {type: integer, format: int64, description: 'The tax on the fee, included or added, in minor units. Absent if it is 0.'}
              waived: {type: boolean, description: 'Staff have waived the fee, so its `amount` is 0.'}
              per_ticket: {type: boolean, description: 'The fee is a part of the places'' `subtotal`. Absent for a fee per booking.'}
        discounts:
          type: array
          items:
            type: object
            required: [voucher, amount]
            properties:
              event_id: {$ref: '#/components/schemas/EventID'}
              voucher: {type: string, description: 'The code. A viewer gets `(hidden)`.'}
              amount: {$ref: '#/components/schemas/Money'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in the total. Absent if no tax applies.'}
    TaxBreakdown:
      type: object
      description: 'Splits an amount into net and tax, in minor units of its currency: `net` + `amount` = `gross`. Values can be negative for a move between rates.'
      required: [net, amount, gross]
      properties:
        net: {type: integer, format: int64, description: The amount without tax.}
        amount: {type: integer, format: int64, description: 'The sum of the taxes in `rates`.'}
        gross: {type: integer, format: int64, description: The amount with tax.}
        untaxed: {type: integer, format: int64, description: 'The part of `net` that no tax applies to. Absent if it is 0.'}
        rates: {type: array, items: {$ref: '#/components/schemas/TaxItem'}, description: 'By name, then by rate. Absent if there are none.'}
    TaxItem:
      type: object
      description: One tax at one rate.
      required: [name, percent, included, base, amount]
      properties:
        name: {type: string}
        percent: {type: number}
        included: {type: boolean, description: 'The prices included the tax. Otherwise it was added to them.'}
        base: {type: integer, format: int64, description: 'The net amount that the tax applies to. Taxes that apply together have the same base, so bases do not add up to `net`.'}
        amount: {type: integer, format: int64}
    QuoteRequest:
      type: object
      description: 'The fields mean what they do in a [reservation](#hold-seats).'
      additionalProperties: false
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        stock_id: {$ref: '#/components/schemas/StockID', description: 'In place of `event_id`, for a [stock](/docs/api/stock).'}
        counts: {$ref: '#/components/schemas/Counts', description: 'In place of `areas`: 1 to 1,000 units of each item or area.'}
        seat_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000}
        seats: {type: array, items: {$ref: '#/components/schemas/SeatRequest'}, minItems: 1, maxItems: 1000}
        ticket_types: {$ref: '#/components/schemas/TicketCounts'}
        voucher: {type: string, minLength: 1, maxLength: 128}
        best: {$ref: '#/components/schemas/BestRequest'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1}
        orphans: {type: string, enum: [allow, avoid, forbid], description: 'For `best`.'}
        channel_key: {type: string, minLength: 1, maxLength: 128, description: 'Without it, seats of a channel are quoted at the general prices.'}
        package: {type: string, minLength: 1}
        through: {$ref: '#/components/schemas/EventID'}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Optional. The `Admission-Token` must then be this holder''s.'}
        waive_fees: {type: array, items: {type: string}, maxItems: 20, description: 'Only [at the counter](/docs/api/counter#hold-seats-at-the-counter): the names of fees that are not charged.'}
    Quote:
      type: object
      required: [event_id, seat_ids]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, description: In the order of the chart.}
        package: {type: string}
        event_ids: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: 'For a package or a span: the nights that are priced.'}
        through: {$ref: '#/components/schemas/EventID'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}}
        amount: {$ref: '#/components/schemas/Money', description: 'The total, with all fees, taxes and the discount. Absent if the event has no prices, or the request no places.'}
        price: {$ref: '#/components/schemas/Price'}
    HoldChange:
      type: object
      description: 'The hold must keep at least one seat or place.'
      additionalProperties: false
      properties:
        seat_ids: {type: array, items: {type: string}, maxItems: 1000, description: 'All seats that the hold is to have. Those that stay keep their ticket types, and new ones get the types of those that are dropped.'}
        seats: {type: array, items: {$ref: '#/components/schemas/SeatRequest'}, maxItems: 1000, description: 'Instead of `seat_ids`: all seats, each with the ticket type that it is to have.'}
        best: {$ref: '#/components/schemas/BestRequest', description: 'Adds the best available seats. The search includes the seats that the change drops, so with an empty `seat_ids` it reseats the whole party.'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, description: 'All standing places that the hold is to have. An area without `ticket_types` keeps its types.'}
        counts: {$ref: '#/components/schemas/Counts', description: 'In place of `areas`: all units that the hold is to have. An item that is left out, or is 0, is given back.'}
        voucher: {type: string, maxLength: 128, description: 'The code of a voucher. An empty string removes the hold''s voucher.'}
        reprice: {type: boolean, default: false, description: 'Takes the current prices, even if they have risen since the hold was made.'}
        override: {type: boolean, default: false, description: 'Only at the counter: also takes places that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise).'}
        waive_fees: {type: array, items: {type: string}, maxItems: 20, description: 'Only [at the counter](/docs/api/counter#hold-seats-at-the-counter): all fees that are to be waived. Without it, the hold keeps its waivers. `[]` charges the fees again.'}
        channel_key: {type: string, minLength: 1, maxLength: 128, description: 'Unlocks the seats of a channel that the change adds. A hold has seats of at most one channel.'}
        fencing_token: {type: integer, format: int64, minimum: 1, description: 'The hold''s fencing token. Required only for leases.'}
    AcceptRequest:
      type: object
      additionalProperties: false
      properties:
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'The holder who has joined the queue. Optional only if a token or header identifies the holder.'}
    ExtendRequest:
      type: object
      additionalProperties: false
      required: [ttl_seconds]
      properties:
        ttl_seconds: {type: integer, format: int64, minimum: 1, maximum: 3888000, description: 'Values above 3,600 require permission to run sales.'}
        fencing_token: {type: integer, format: int64, minimum: 1, description: 'The hold''s fencing token (the first event''s, for a multi-event hold). Either this or `fencing_tokens` is required.'}
        fencing_tokens: {$ref: '#/components/schemas/FencingTokens'}
    FencingTokens:
      type: object
      description: 'For a multi-event hold: each event''s token, keyed by `event_id`.'
      additionalProperties: {type: integer, format: int64, minimum: 1}
    Hold:
      type: object
      description: 'For a multi-event hold, the per-event fields describe the first event.'
      required: [hold_id, event_id, seat_ids, holder_id, status, fencing_token, server_time, version]
      properties:
        hold_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, description: 'Places in standing areas, if any.'}
        counts: {type: object, additionalProperties: {type: integer, format: int64}, description: 'The units of all its stocks together, by item. The `price` of a hold in one stock lists no places.'}
        holder_id: {type: string}
        status: {type: string, enum: [held, paying, booked, released, expired]}
        fencing_token: {type: integer, format: int64, description: 'Increases with every grant in the event. [Other systems](#check-a-fencing-token) can use it to detect a stale holder.'}
        held_at: {type: string, format: date-time, description: Omitted from the response to a reservation.}
        expires_at: {type: string, format: date-time, description: 'When the hold expires or ended. Absent once it is booked.'}
        extendable_until: {type: string, format: date-time, description: 'The latest `expires_at` that this caller can get by extending the hold. Absent if there is no [limit](#limits-on-holds), or unless the status is `held`.'}
        server_time: {type: string, format: date-time, description: 'Count down from this time to `expires_at`.'}
        amount: {$ref: '#/components/schemas/Money', description: 'The cost of booking the hold, across all its events. Absent if none of them has prices.'}
        price: {$ref: '#/components/schemas/Price'}
        warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'One for each event that a long hold [outlasts](/docs/reference/events#warnings).'}
        version: {type: integer, format: int64, description: 'The event''s version after this change.'}
        mode: {type: string, const: lease, description: 'Set only for a lease, which requires the `fencing_token` at every later step.'}
        booking_id: {type: string, description: Set once the hold is booked.}
        replaced_by: {type: string, description: 'Of a released hold: the `hold_id` of the hold that a [change](#change-a-hold) has put in its place.'}
        package: {type: string, description: 'The [package](/docs/api/seasons) that is held. Its `price` is summed over the nights.'}
        through: {$ref: '#/components/schemas/EventID', description: 'The last event of the [span](/docs/reference/series#spans) that is held. Its `price` is summed over the events.'}
        renewal: {type: boolean, description: 'The hold keeps a subscriber''s seats for a [renewal](/docs/api/seasons#start-renewals).'}
        payment: {$ref: '#/components/schemas/HoldPayment', description: 'The hold''s [latest payment](/docs/api/bookings#track-a-payment), included until 24 hours after that payment ended.'}
        items: {type: array, items: {$ref: '#/components/schemas/HoldItem'}, description: 'The per-event parts of a multi-event hold. Also present for a single event if the request used `items` or `fencing_tokens`.'}
        substituted: {type: array, items: {$ref: '#/components/schemas/Substitution'}, description: Substitutes for seats that were unavailable. Only in the response to a reservation.}
        routing: {$ref: '#/components/schemas/Routing', description: 'Only in the response to a reservation with `"mode":"auto"`.'}
    HoldItem:
      type: object
      description: One event's part of a multi-event hold or booking.
      required: [event_id, seat_ids, fencing_token, version]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}}
        counts: {type: object, additionalProperties: {type: integer, format: int64}, description: 'Of a stock: `areas` by item.'}
        fencing_token: {type: integer, format: int64}
        version: {type: integer, format: int64}
        substituted: {type: array, items: {$ref: '#/components/schemas/Substitution'}}
        status: {type: string, enum: [cancelled, exchanged], description: 'Set for a [night of a booking](/docs/api/bookings#nights-of-a-booking) that has ended.'}
    Substitution:
      type: object
      required: [wanted, got]
      properties: {wanted: {type: string, description: The unavailable seat.}, got: {type: string, description: Its substitute.}}
    Routing:
      type: object
      required: [pattern, because]
      properties:
        pattern: {type: string, enum: [direct, skip_locked, optimistic, lease, queue], description: The mode that was chosen.}
        because: {type: string, description: 'Human-readable text.'}
    Fence:
      type: object
      required: [valid, hold_id, event_id, status, fencing_token, server_time]
      properties:
        valid: {type: boolean, const: true, description: 'Always true; otherwise the response is an error.'}
        hold_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        status: {type: string, enum: [held, paying, booked]}
        fencing_token: {type: integer, format: int64}
        expires_at: {type: string, format: date-time, description: Absent once the hold is booked.}
        server_time: {type: string, format: date-time}
