tags:
- name: Reservations
  description: |
    A reservation, or claim, holds seats for a few minutes, while their buyer [pays](/docs/api/bookings#pay-for-a-hold). What it makes is
    a hold:

    | `status` | its seats |
    |---|---|
    | `held` | are kept for the holder until `expires_at`. Extend it, release it or pay for it |
    | `paying` | are kept while the payment [goes on](/docs/api/bookings#follow-a-payment) |
    | `booked` | are sold: `booking_id` is the [booking](/docs/api/bookings#read-a-booking) |
    | `released`, `expired` | are on sale again |

    ## Ways to ask for seats

    | you want | body besides `holder_id` | you get |
    |---|---|---|
    | [these seats](#these-seats) | `event_id`, `seat_ids` | exactly these |
    | [these, or others](#these-or-others) if they are gone | `"mode":"skip_locked"`, `seat_ids` | for seats that are gone, adjacent ones of their category |
    | [these, if nobody changed them](#these-if-nobody-changed-them) since you looked | `"mode":"optimistic"`, `seat_ids`, `expected` or `if_version` | these, or 409 `version_conflict` with the present versions |
    | [a short hold](#a-short-hold-that-you-renew) that you renew | `"mode":"lease"`, `seat_ids`, `ttl_seconds` | a hold whose fencing token must be shown for every later step |
    | [only what follows a waiting room](#only-after-the-waiting-room) | `"mode":"queue"`, and an `Admission-Token` | nothing without a token |
    | [the best seats](#the-best-seats) | `"best":{"quantity":4,"category":"premium"}` | the seats nearest to the stage, or to `near`, side by side |
    | [places without numbers](#places-without-numbers) | `"areas":[{"area_id":"pit","quantity":3}]` | places in a standing area, with seats or without |
    | [several nights](#several-nights) | `"items":[{"event_id":…,"seat_ids":[…]},…]` | all of them or none, or one of them, or the same seats on all |
    | [whatever fits](#whatever-fits) | `"mode":"auto"` | one of these ways, chosen by contention and by what you ask for |

    Give exactly one of `seat_ids`, `best`, `areas` alone, or `items`. `areas` may stand beside the first two. Without a `mode`
    it is the event's `strategy`, which is `direct` unless somebody chose another: exactly these seats.

    ### These seats

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30",
     "seat_ids": ["west-1-2-1", "west-1-2-2"], "holder_id": "ada"}
    ```

    ### These, or others

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "skip_locked",
     "seat_ids": ["west-1-2-2", "west-1-2-3"], "holder_id": "bob"}
    ```

    If ada has the first of them, bob gets the second and another beside it, and `substituted` of the answer says which:
    `[{"wanted":"west-1-2-2","got":"west-1-2-4"}]`. With `"accept":"suggest"` nothing is held, and the refusal names the same
    seats as `suggested`.

    ### These, if nobody changed them

    `expected` has the version of each seat, from [`GET /v1/events/{event_id}/seats?versions=1`](/docs/api/events#read-the-seats).
    It is 0 if the seat never changed. `if_version` is shorter, and the only way for areas: the event's version when you read it.

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "optimistic",
     "seat_ids": ["west-1-3-1"], "holder_id": "ada",
     "expected": [{"seat_id": "west-1-3-1", "version": 0}]}
    ```

    ### A short hold that you renew

    A lease is for a program that buys, and may die: its seats are soon free again. [Extend](#extend-a-hold) it before it ends.
    Extending, releasing and paying it all need its `fencing_token`.

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "lease",
     "seat_ids": ["west-1-3-2"], "ttl_seconds": 60, "holder_id": "bot-7"}
    ```

    ### Only after the waiting room

    If the event has a [waiting room](/docs/api/waiting-room), every reservation needs the token of an admission, whatever its
    mode. With `"mode":"queue"` it needs one at any event.

    ```http
    POST /v1/reservations
    Admission-Token: ua1.eyJ2IjoxLCJrIjox.cr25zyUX

    {"event_id": "metalist:2030-05-01:19:30", "mode": "queue",
     "seat_ids": ["west-1-3-3"], "holder_id": "ada"}
    ```

    ### The best seats

    [BestRequest](#bestrequest) has all wishes: a section, accessible seats, a place to be near to, a party that may sit apart.

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30",
     "best": {"quantity": 4, "category": "premium"}, "holder_id": "ada"}
    ```

    ### Places without numbers

    For events whose [chart](/docs/api/charts) has standing areas.

    ```http
    POST /v1/reservations

    {"event_id": "club:2030-05-01:21:00",
     "areas": [{"area_id": "pit", "quantity": 3}], "holder_id": "ada"}
    ```

    ### Several nights

    What belongs to one event stands in its item: seats, areas, versions and the key of a channel.

    ```http
    POST /v1/reservations

    {"holder_id": "ada", "items": [
      {"event_id": "inn:2030-05-01", "seat_ids": ["204"]},
      {"event_id": "inn:2030-05-02", "seat_ids": ["204"]}]}
    ```

    - With `"any_of":true` you get the first item that can be had.
    - With `"same_seats":true` you get the best seats that are free on all nights. Each item then has the same `best`.
    - `items` of the answer has the seats and the `fencing_token` of each event. The same fields beside `items` are those of the
      first event. To extend, release or book the hold, send its first token as `fencing_token`, or all as `fencing_tokens`.

    ### Whatever fits

    ```http
    POST /v1/reservations

    {"event_id": "metalist:2030-05-01:19:30", "mode": "auto",
     "seat_ids": ["west-1-4-1"], "holder_id": "ada"}
    ```

    `routing` of the answer says which way was taken, and why. Several contested nights become a lease, which lasts as long as
    any hold, but needs its token for every later step: `mode` of the answer is `lease` then.

    ## When seats are gone

    Nothing is held, and the answer is 409 [`seats_unavailable`](/docs/api/errors#seats_unavailable) with

    | field | |
    |---|---|
    | `conflicts` | every seat in the way, with its status. Empty if `best` found nothing |
    | `areas` | standing areas with too few places, and how many are `left` |
    | `alternatives` | if `seat_ids` of one event were asked for: up to three groups of as many seats side by side, of the same category, nearest first. Nobody keeps them for you. At most 50 answers a second have them; the others have an empty list |
    | `suggested` | with `"accept":"suggest"`: a seat for each that is gone |
    | `retryable` | true if a reservation over several events has one of the seats and may still give it up. Ask again at once |

    ## Many claims a second

    What a claim over HTTP costs is mostly system calls, so the fewer requests, the better. Claims that come in one
    [batch](/docs/api/batch), or over one [websocket](/docs/api/live), are decided together, whatever they ask for, and cost a fraction of that. For single requests
    there is [a faster port](/docs/operations/server#api-only-listener). `usher bench api` measures all of these on your machine;
    with `--real --tls new` it measures buyers who each bring a token and an admission over a new TLS connection.
paths:
  /v1/reservations:
    post:
      operationId: reserve
      tags: [Reservations]
      x-right: buy
      summary: Hold seats
      description: |
        Holds seats for `holder_id`: all that was asked for, or nothing. There are several [ways to ask](#ways-to-ask-for-seats).

        **The price** is in the answer: `amount` is exactly what [booking](/docs/api/bookings) the hold takes, and `price` has its
        parts. It stays, also if the event's prices change. For the prices of children or members, name a ticket type for each
        seat: `"seats":[{"seat_id":"A-1"},{"seat_id":"A-2","ticket_type":"child"}]`. Of the best seats, and in areas, say how many
        are of which type: `"ticket_types":{"child":1}`. All others are of no type.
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
      - seats_unavailable
      - version_conflict
      - limit_exceeded
      - claim_size
      - sold_whole
      - event_cancelled
      - orphan_seats
      - not_on_sale
      - no_seating_plan
      - holds_exhausted
      - channel_key_refused
      - unknown_voucher
      - voucher_used_up
      - tickets_missing
      - settings_changed
      - admission_required
      - admission_invalid
      - admission_foreign
      - admission_expired
      - admission_replayed
      - unknown_event
      - unknown_seat
      - unknown_area
      - idempotency_mismatch
    get:
      operationId: holds
      tags: [Reservations]
      x-right: read-own
      summary: List a holder's holds
      description: The holds that a holder has now, by event, the oldest first. Those that have ended are left out.
      parameters:
      - name: holder_id
        in: query
        description: 'Needed, unless the header `Usher-Holder` or a token names the holder.'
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
        description: '`next` of the page before.'
        schema: {type: string}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The holds.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/HoldPage'}
      x-errors: [unknown_event]
  /v1/reservations/{hold_id}:
    get:
      operationId: reservation
      tags: [Reservations]
      x-right: read-own
      summary: Read a hold
      description: |
        A hold can be read until 24 hours after it ended. To be told of changes, follow it over the
        [websocket](/docs/api/live).
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The hold as it stands.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
              example: {hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], holder_id: ada, status: held, fencing_token: 7, held_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:03:20Z', version: 48}
      x-errors: [unknown_hold]
    delete:
      operationId: release
      tags: [Reservations]
      x-right: buy
      summary: Release a hold
      description: |
        Puts the seats back on sale. Repeating it is no error, nor is it one if the hold had expired. A hold that is being
        paid can be released, too: then the money goes back.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - name: fencing_token
        in: query
        description: That of the hold; of several events, that of the first. Needed for leases only.
        schema: {type: integer, format: int64, minimum: 1}
      - name: fencing_tokens
        in: query
        style: deepObject
        explode: true
        description: 'In its place, the tokens of all events: `fencing_tokens[inn:2030-05-01]=3&fencing_tokens[inn:2030-05-02]=5`.'
        schema: {type: object, additionalProperties: {type: integer, format: int64, minimum: 1}}
      responses:
        '204': {description: The seats are free again.}
      x-errors: [unknown_hold, already_booked, stale_fencing_token, idempotency_mismatch]
  /v1/reservations/{hold_id}/extend:
    post:
      operationId: extend
      tags: [Reservations]
      x-right: buy
      summary: Extend a hold
      description: |
        The hold then ends `ttl_seconds` from now, and keeps its token. A hold that is being paid cannot be extended.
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
      x-errors: [unknown_hold, hold_expired, already_booked, stale_fencing_token, payment_in_progress, idempotency_mismatch]
  /v1/reservations/{hold_id}/fence:
    get:
      operationId: fence
      tags: [Reservations]
      x-right: run
      summary: Check a fencing token
      description: |
        Tells another system, such as a door or a printer, whether the seats still belong to a holder who may be late. Ask
        before you act for them. A `fencing_token` grows with every grant of its event, so that an old one can be told
        from the present one. The answer has everything that was decided before the request came, and is never cached.

        | answer | the seats |
        |---|---|
        | 200 | belong to this hold: held, paying, or booked and not cancelled |
        | 409 [`stale_fencing_token`](/docs/api/errors#stale_fencing_token) | were granted again, or the token is another one |
        | 410 [`hold_expired`](/docs/api/errors#hold_expired) | were given up, and nobody has had them since |
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - name: token
        in: query
        required: true
        description: The hold's `fencing_token`; of several events, that of the first.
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
      description: 'Only for the answer of a service to a [check](/docs/api/errors#check_required): what to send in `Usher-Check` from now on. The service takes its own answers only once.'
      schema: {type: string}
  parameters:
    CheckAnswer:
      name: Usher-Check
      in: header
      description: 'The answer to a [check](/docs/api/errors#check_required), if there was one. It is good for ten minutes, for the same holder and event.'
      schema: {type: string, minLength: 1, maxLength: 4096}
    AdmissionToken:
      name: Admission-Token
      in: header
      description: 'From the [waiting room](/docs/api/waiting-room), if the event has one.'
      schema: {type: string, minLength: 1, maxLength: 1024}
  schemas:
    HoldPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Hold'}}
        next: {type: string, description: 'Send it as `after` to get the next page. Absent on the last one.'}
    HoldRequest:
      type: object
      additionalProperties: false
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000, description: 'These seats, each once. Seats and places are at most 1,000 together.'}
        seats: {type: array, items: {$ref: '#/components/schemas/SeatRequest'}, minItems: 1, maxItems: 1000, description: 'In place of `seat_ids`, if some are of a ticket type.'}
        ticket_types: {$ref: '#/components/schemas/TicketCounts', description: 'The same as in `best` or, without that, in the only one of `areas`.'}
        voucher: {type: string, minLength: 1, maxLength: 128, description: 'The code of a [voucher](/docs/api/events#create-an-event) of the event.'}
        best: {$ref: '#/components/schemas/BestRequest', description: The best free seats.}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1, description: 'Places in standing areas, each area once.'}
        holder_id: {type: string, description: 'Whom the seats are for, as the shop [names them](/docs/api/#names-of-holders). Only a request whose token or header names the holder can leave it out.', minLength: 1, maxLength: 128}
        ttl_seconds: {type: integer, format: int64, minimum: 1, maximum: 3888000, description: "How long the hold lasts. Default: the event's `hold_seconds`; for a lease 30. More than 3,600 is for who runs sales, such as for an order that is paid by invoice."}
        mode: {type: string, enum: [direct, skip_locked, optimistic, lease, queue, auto], description: "The [way to ask](#ways-to-ask-for-seats); `direct` is for exactly these seats. Default: the event's `strategy`."}
        accept: {type: string, enum: [exact, suggest, substitute], description: 'What may happen to seats that are gone: a refusal, a refusal with `suggested`, or others, in mode `skip_locked`. Default: what the mode does.'}
        expected: {type: array, items: {$ref: '#/components/schemas/SeatVersion'}, minItems: 1, description: 'The version of every one of `seat_ids`. Not with `areas`, `best` or substitutes.'}
        if_version: {type: integer, format: int64, minimum: 0, description: "The event's version at which seats and areas were read. Not with `best` or substitutes."}
        orphans: {type: string, enum: [allow, avoid, forbid], description: "Whether single seats may be left over. It can be stricter than the event's own rule, never laxer."}
        channel_key: {type: string, minLength: 1, maxLength: 128, description: 'Opens the seats of a [channel](/docs/api/events#block-seats). Other seats can be had with it, too.'}
        tier: {type: string, description: "The holder's, for mode `auto`: in a rush, `gold` and `platinum` are sent to the waiting room later than others."}
        items: {type: array, items: {$ref: '#/components/schemas/ItemRequest'}, minItems: 1, maxItems: 64, description: 'For several events, each once, in one currency.'}
        any_of: {type: boolean, default: false, description: 'Of `items`, only the first that can be had.'}
        same_seats: {type: boolean, default: false, description: 'The same seats for all `items`. They need the same `best`, and events of one chart.'}
    ItemRequest:
      type: object
      description: What is wanted of one of several events. The fields are those of a request for one event.
      additionalProperties: false
      required: [event_id]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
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
      description: 'How many of the places are of which ticket type: `{"child":1}`. The others are of no type.'
      additionalProperties: {type: integer, format: int64, minimum: 0, maximum: 1000}
    BestRequest:
      type: object
      additionalProperties: false
      required: [quantity]
      properties:
        quantity: {type: integer, format: int64, minimum: 1, maximum: 1000, description: How many seats.}
        ticket_types: {$ref: '#/components/schemas/TicketCounts'}
        category: {type: string, description: 'Only its seats: [a price level](/docs/api/charts).'}
        section: {type: string, description: Only its seats.}
        near:
          description: "The seats nearest to this seat, or to this point of the chart. Default: the chart's first focal point."
          oneOf:
          - {type: string}
          - {$ref: '#/components/schemas/Point'}
        adjacent: {type: boolean, default: true, description: 'Only [neighbours](/docs/reference/chart-files#adjacent-seats). With false, a party of at most 100 may sit in pieces.'}
        across_aisle: {type: boolean, default: false, description: Whether neighbours may have an aisle between them.}
        accessible: {type: integer, format: int64, minimum: 0, maximum: 1000, default: 0, description: How many of the seats are to be accessible ones. Nobody gets one unasked.}
        companion: {type: integer, format: int64, minimum: 0, maximum: 1000, default: 0, description: 'How many are to be companion seats.'}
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
        ticket_types: {$ref: '#/components/schemas/TicketCounts', description: Only in a request.}
    SeatVersion:
      type: object
      additionalProperties: false
      required: [seat_id, version]
      properties:
        seat_id: {type: string}
        version: {type: integer, format: int64, minimum: 0, description: "The event's version at the last change of the seat, 0 if it never changed."}
    Price:
      type: object
      description: 'How `amount` is made up: all places and fees, less the discounts. `event_id` is there if there are several events.'
      required: [places]
      properties:
        places:
          type: array
          description: 'One for each seat, and for each place in an area.'
          items:
            type: object
            required: [price]
            properties:
              event_id: {$ref: '#/components/schemas/EventID'}
              seat_id: {type: string}
              area_id: {type: string}
              ticket_type: {type: string}
              price: {$ref: '#/components/schemas/Money'}
        fees:
          type: array
          items:
            type: object
            required: [name, amount]
            properties:
              event_id: {$ref: '#/components/schemas/EventID'}
              name: {type: string}
              amount: {$ref: '#/components/schemas/Money'}
        discounts:
          type: array
          items:
            type: object
            required: [voucher, amount]
            properties:
              event_id: {$ref: '#/components/schemas/EventID'}
              voucher: {type: string}
              amount: {$ref: '#/components/schemas/Money'}
    ExtendRequest:
      type: object
      additionalProperties: false
      required: [ttl_seconds]
      properties:
        ttl_seconds: {type: integer, format: int64, minimum: 1, maximum: 3888000, description: "More than 3,600 is for who runs sales."}
        fencing_token: {type: integer, format: int64, minimum: 1, description: 'That of the hold; of several events, that of the first. This or `fencing_tokens` is needed.'}
        fencing_tokens: {$ref: '#/components/schemas/FencingTokens'}
    FencingTokens:
      type: object
      description: "For a hold of several events: the token of each, by `event_id`."
      additionalProperties: {type: integer, format: int64, minimum: 1}
    Hold:
      type: object
      description: 'Of several events, the fields about one event are those of the first.'
      required: [hold_id, event_id, seat_ids, holder_id, status, fencing_token, server_time, version]
      properties:
        hold_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, description: 'Places in standing areas, if it has any.'}
        holder_id: {type: string}
        status: {type: string, enum: [held, paying, booked, released, expired]}
        fencing_token: {type: integer, format: int64, description: 'Grows with every grant of the event. [Other systems](#check-a-fencing-token) can tell a late holder by it.'}
        held_at: {type: string, format: date-time, description: Not in the answer to a reservation.}
        expires_at: {type: string, format: date-time, description: 'When it ends, or has ended. Absent once it is booked.'}
        server_time: {type: string, format: date-time, description: 'Run countdowns from here to `expires_at`.'}
        amount: {$ref: '#/components/schemas/Money', description: 'What booking it costs, in all events. Absent if none of them has prices.'}
        price: {$ref: '#/components/schemas/Price'}
        version: {type: integer, format: int64, description: "The event's, after this change."}
        mode: {type: string, const: lease, description: 'Only of a lease: the `fencing_token` must be shown for every later step.'}
        booking_id: {type: string, description: Once it is booked.}
        payment: {$ref: '#/components/schemas/HoldPayment', description: '[Its newest payment](/docs/api/bookings#follow-a-payment), until 24 hours after that ended.'}
        items: {type: array, items: {$ref: '#/components/schemas/HoldItem'}, description: 'The parts of several events. In answers to `items` and to `fencing_tokens` also that of a single one.'}
        substituted: {type: array, items: {$ref: '#/components/schemas/Substitution'}, description: Seats in place of those that were gone. Only in the answer to a reservation.}
        routing: {$ref: '#/components/schemas/Routing', description: 'Only in the answer to a reservation with `"mode":"auto"`.'}
    HoldItem:
      type: object
      description: The part of a hold or booking that belongs to one of several events.
      required: [event_id, seat_ids, fencing_token, version]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}}
        fencing_token: {type: integer, format: int64}
        version: {type: integer, format: int64}
        substituted: {type: array, items: {$ref: '#/components/schemas/Substitution'}}
    Substitution:
      type: object
      required: [wanted, got]
      properties: {wanted: {type: string, description: The seat that was gone.}, got: {type: string, description: The one in its place.}}
    Routing:
      type: object
      required: [pattern, because]
      properties:
        pattern: {type: string, enum: [direct, skip_locked, optimistic, lease, queue], description: The mode that was chosen.}
        because: {type: string, description: 'For people.'}
    Fence:
      type: object
      required: [valid, hold_id, event_id, status, fencing_token, server_time]
      properties:
        valid: {type: boolean, const: true, description: 'Otherwise the answer is an error.'}
        hold_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        status: {type: string, enum: [held, paying, booked]}
        fencing_token: {type: integer, format: int64}
        expires_at: {type: string, format: date-time, description: Absent once it is booked.}
        server_time: {type: string, format: date-time}
