tags:
- name: Waiting room
  description: |
    A waiting room admits buyers to an event a few at a time. To add one, pass `waiting_room` to
    [`POST /v1/events`](/docs/api/events#create-an-event) with [these settings](/docs/api/events#waitingroom). A buyer then

    1. [joins the queue](#join-the-queue) and gets a queue ticket,
    2. [polls the place](#read-a-place) until its `state` is `admitted`, or
       [subscribes to it](/docs/api/live#subscribe-to-a-waiting-room-place),
    3. [holds seats](/docs/api/reservations#hold-seats), sending the `admission_token` in the `Admission-Token` header.

    A buyer who joins with a [`request`](#set-a-request) can skip the third step. The admission holds the best seats that fit, and the
    place has their `hold_id`. [Accept the hold](/docs/api/reservations#accept-a-hold) when the buyer is present, and book it.

    A queue ticket acts only for its holder: any other buyer gets 404 `unknown_ticket`. These operations accept an
    `Idempotency-Key` but do not need one, because a holder has only one place and a session starts only once.

    [The waiting room](/docs/reference/waiting-room) explains the lobby, the draw, the line and admissions.
    [A guide](/docs/guides/waiting-room) walks through an on-sale, and the examples below use its event, `metalist:2030-06-01`.
paths:
  /v1/events/{event_id}/queue:
    post:
      operationId: joinQueue
      tags: [Waiting room]
      x-right: buy
      summary: Join the queue
      description: |
        Gives the holder a place: in the lobby before the event's `onsale_at`, or at the end of the line after it. A holder who
        already has a place keeps it: only `request` and `email` replace the earlier ones, if they are given. A holder whose place is
        `left` or `expired` gets a new one.

        A guest whose network has [its share](/docs/api/guests#the-share-of-a-network) of the line is deferred: the place is `waiting`,
        with the `reason` `network_limit` and no `position`, and takes no part in the draw. It moves to the lobby, or to the end of the
        line, when the network is below its share or nobody else can be admitted. Once 10,000 anonymous or 10,000 confirmed guests
        of a network are deferred, the next of that kind gets 429 [`network_limit`](/docs/api/errors#network_limit). With a guarantee, a
        guest is also deferred at their turn, [until the network may hold the promised places](/docs/reference/waiting-room#deferred-tickets).

        Each channel can have a line of its own, with its own lobby and draw. It admits to the channel's seats, and to all
        seats during a [presale](/docs/api/events#presale) with `all_seats`. `channel_key` or `channel` chooses it. Without them, a buyer
        joins the earliest presale of their token's channels that has not ended, or else the general line. A holder can wait in both.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/JoinRequest'}
            example: {holder_id: ada}
      responses:
        '201':
          description: The holder has a new place
          headers:
            Location: {$ref: '#/components/headers/Location'}
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
              example: {ticket: tick_04q7, event_id: 'metalist:2030-06-01', state: waiting, position: 1401, ahead: 1400, eta_seconds: {low: 25, high: 36}, rate_per_minute: 3000, entrant: 40572ba07ae29491e7c95d55dc20d447, drawn_place: 9207, phase: line, server_time: '2030-03-01T10:00:00Z'}
        '200':
          description: The holder's existing place
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
      x-errors: [check_required, guest_checkout_off, confirmation_required, unknown_event, no_waiting_room, not_on_sale, room_closed, room_full, invitation_required, invitation_invalid, invitation_used, channel_key_refused, too_many_lines, claim_size, tickets_missing, companion_needs_accessible]
  /v1/events/{event_id}/queue/takeover:
    post:
      operationId: takeOverPlaces
      tags: [Waiting room]
      x-right: buy
      summary: Take over a guest's places
      description: |
        For an anonymous [guest](/docs/api/guests) who has confirmed an address, or has signed in at your shop. The new holder gets the
        guest's positions, admissions and invitations in all lines of the room, with new tickets and the same deadlines. The guest's
        tickets end as `left`. A holder who has a place in the same line keeps the better one. A deferred place joins anew.

        A guest who holds or has booked seats with this turn or invitation keeps everything, and the call gets `admission_in_use`. So
        does one who has begun a turn in a standalone room. During the draw, the call gets `overloaded`. It counts against the rate
        limit of joins. The buyers' page and the components make it by themselves.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [refresh_token]
              additionalProperties: false
              properties:
                refresh_token: {type: string, description: That of the anonymous guest.}
                holder_id: {type: string, description: The new holder. A buyer's token names it.}
            example: {holder_id: ada, refresh_token: …}
      responses:
        '200':
          description: The new holder's places that have not ended, one for each line
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items: {$ref: '#/components/schemas/Place'}
      x-errors: [unknown_event, no_waiting_room, guest_checkout_off, admission_in_use]
  /v1/queue/{ticket}:
    get:
      operationId: queue
      tags: [Waiting room]
      x-right: buy
      summary: Read a place
      description: |
        Poll every few seconds, or [subscribe to the ticket](/docs/api/live#subscribe-to-a-waiting-room-place) over a websocket to
        receive only changes. Polling is not needed to keep a place, but a buyer who is away at their turn loses it after `first_use_seconds`.

        In the general line of a room that is standalone or has `return_urls`, a guest may watch another holder's place, as Usher's page
        does for a shop's visitor. The place then lacks the admission token, the request and its hold.
      parameters:
      - {$ref: '#/components/parameters/QueueTicket'}
      - {$ref: '#/components/parameters/Holder'}
      - name: return_url
        in: query
        description: 'Where to redirect the buyer on admission. See [`return_url`](#join-the-queue).'
        schema: {type: string, format: uri}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The current state of the place
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
              example: {ticket: tick_04q7, event_id: 'metalist:2030-06-01', state: admitted, rate_per_minute: 3000, entrant: 40572ba07ae29491e7c95d55dc20d447, drawn_place: 9207, phase: line, admission_token: ua1.eyJ2IjoxLCJrIjox.cr25zyUX, expires_at: '2030-03-01T10:02:30Z', server_time: '2030-03-01T10:00:30Z'}
      x-errors: [unknown_ticket]
    delete:
      operationId: leaveQueue
      tags: [Waiting room]
      x-right: buy
      summary: Leave the queue
      description: |
        Gives up the place or ends the admission, so that the next buyer is admitted. The buyer's holds are not released, except
        one that was made for a request and has not been accepted.
      parameters:
      - {$ref: '#/components/parameters/QueueTicket'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: 'The place was given up, by this request or an earlier one'}
      x-errors: [unknown_ticket]
  /v1/queue/{ticket}/request:
    put:
      operationId: setRequest
      tags: [Waiting room]
      x-right: buy
      summary: Set a request
      description: |
        Sets or replaces the request of a buyer in the lobby or in line, who keeps the place. It counts against the rate limit of joins.
      parameters:
      - {$ref: '#/components/parameters/QueueTicket'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QueueRequest'}
            example: {quantity: 2}
      responses:
        '200':
          description: The place, with the request
          headers:
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
      x-errors: [check_required, unknown_ticket, not_waiting, claim_size, tickets_missing, companion_needs_accessible]
    delete:
      operationId: withdrawRequest
      tags: [Waiting room]
      x-right: buy
      summary: Withdraw a request
      description: |
        The buyer keeps the place, and chooses seats after the admission. It counts against the rate limit of joins.
      parameters:
      - {$ref: '#/components/parameters/QueueTicket'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: The place, without a request
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
      x-errors: [unknown_ticket, not_waiting]
  /v1/admissions:
    post:
      operationId: verifyAdmission
      tags: [Waiting room]
      x-right: run
      summary: Verify an admission
      description: |
        Checks whether an admission token is currently valid, for
        [a shop that sells its own seats](/docs/reference/waiting-room#standalone-waiting-room) behind Usher's waiting room. The
        check uses the replicated state, so a token whose session has ended is rejected. Shops that hold seats in Usher do not need
        this, because every reservation verifies its token.
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/VerifyRequest'}
            example: {event_id: 'metalist:2030-06-01', admission_token: ua1.eyJ2IjoxLCJrIjox.cr25zyUX, start: true}
      responses:
        '200':
          description: The token is valid
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VerifiedAdmission'}
              example: {valid: true, ticket: tick_04q7, event_id: 'metalist:2030-06-01', entrant: 40572ba07ae29491e7c95d55dc20d447, session_started: true, expires_at: '2030-03-01T10:10:41Z', server_time: '2030-03-01T10:00:41Z'}
      x-errors: [unknown_event, no_waiting_room, admission_required, admission_invalid, admission_foreign, admission_expired, admission_replayed, admission_in_use]
  /v1/events/{event_id}/room:
    get:
      operationId: room
      tags: [Waiting room]
      x-right: read
      summary: Read the statistics
      description: For operators. Returns how many people are waiting and shopping, and the current settings.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Line'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The statistics
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Room'}
              example: {room_id: 'event/metalist:2030-06-01', events: ['metalist:2030-06-01'], state: open, phase: line, opens_at: '2030-03-01T09:57:00Z', max_active: 500, new_per_minute: 3000, pace: 3000, pace_mode: fixed, session_seconds: 600, first_use_seconds: 120, joined: 20014, in_lobby: 0, waiting: 11020, possible: 11020, admitted: 61, in_shop: 439, over: 8494, admitted_last_minute: 2988, gave_up_last_minute: 12, rate_per_minute: 2988, epoch: f82b23590694cde4eb937c88d74edfc6, key_no: 1, version: 48211, server_time: '2030-03-01T10:00:00Z'}
      x-errors: [unknown_event, no_waiting_room]
    patch:
      operationId: setRoom
      tags: [Waiting room]
      x-right: run
      summary: Change the settings
      description: |
        For operators. Updates the settings given in the body, effective from the next admission.
        [Run an on-sale](/docs/guides/waiting-room#run-an-on-sale) explains when to change what.
        A change without `line` also applies to the lines of channels, except for `pace`. With `line`, the limits can only
        restrict that line further, since those of the room count all lines together.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Line'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RoomChange'}
            example: {state: paused, reason: We are back in ten minutes.}
      responses:
        '200':
          description: The statistics after the change
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Room'}
      x-errors: [unknown_event, no_waiting_room]
  /v1/events/{event_id}/room/health:
    post:
      operationId: reportHealth
      tags: [Waiting room]
      x-right: run
      summary: Report the shop's health
      description: |
        Tells a room with [an automatic pace](/docs/reference/waiting-room#the-automatic-pace) how its shop is doing. Each of the shop's servers can report, to any
        node or gateway, at a steady interval of 1 to 10 seconds. A report applies to all lines and events of the room. A room with a
        fixed pace ignores it.

        Drop a report that fails. A retry would distort the shop's request rate.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/HealthReport'}
            example: {requests: 1000, slow: 10}
      responses:
        '204':
          description: The leader has the report
      x-errors: [unknown_event, no_waiting_room]
  /v1/events/{event_id}/room/demand:
    get:
      operationId: roomDemand
      tags: [Waiting room]
      x-right: read
      summary: Read the requested tickets
      description: |
        For operators. Counts the requests of the people in the lobby and in line, by their first night, first category and party size.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Line'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The counts
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RoomDemand'}
              example: {people: 1200, requests: 900, tickets: 2200, items: [{quantity: 2, requests: 700}, {category: Stalls, quantity: 4, requests: 200}]}
      x-errors: [unknown_event, no_waiting_room]
  /v1/events/{event_id}/onsale:
    get:
      operationId: onSale
      tags: [Waiting room]
      x-right: read
      summary: Read the live figures of a sale
      description: |
        For operators, with or without a waiting room. Poll it every second or two: its cost does not depend on how many people have
        booked or wait. It is behind the console's [on-sale room](/docs/console/daily-work#the-on-sale-room).

        All figures but `latency` come from the replicated state. Every node gives the same, also after a restart, and they cover only
        this event, except that a series can share `room`. For other rates, divide the difference of a count between two responses by
        that of `server_time`.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The figures
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OnSale'}
              example:
                event_id: 'metalist:2030-06-01'
                server_time: '2030-03-01T10:04:30Z'
                places: {total: 5000, free: 3100, held: 260, booked: 1600, blocked: 40}
                categories:
                - {name: Stalls, total: 3000, free: 1500, held: 200, booked: 1260, blocked: 40, standing: 0}
                - {name: Floor, total: 2000, free: 1600, held: 60, booked: 340, blocked: 0, standing: 2000}
                bookings: 702
                bookings_last_minute: 180
                recent: {since: '2030-03-01T10:00:00Z', booked: 702, declined: 21, failed: 1}
                last_day: {since: '2030-02-28T10:05:00Z', booked: 702, declined: 21, failed: 1}
                latency: {p99_ms: 4.2, window_seconds: 5}
      x-errors: [unknown_event]
  /v1/events/{event_id}/onsale/summary:
    get:
      operationId: saleSummary
      tags: [Waiting room]
      x-right: read
      summary: Read the revenue, demand and history of a sale
      description: |
        For operators, with or without a waiting room. It shares the cache of the event's
        [report](/docs/reference/reports#consistency-and-cost), and costs as much, so poll it only every few seconds.

        Sales and revenue come from the stored bookings, so every node gives the same history, also after a restart. The history of
        `line` is not stored: each node samples it every 5 seconds while it runs.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: minutes, in: query, description: 'Limits `history` to the last so many minutes. By default it covers the whole sale.', schema: {type: integer, format: int64, minimum: 1, maximum: 527040}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The summary
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SaleSummary'}
              example:
                revenue: [{amount: 18000, currency: EUR}]
                tickets: 4
                bookings: 2
                tickets_last_minute: 4
                bookings_last_minute: 2
                step_seconds: 5
                history:
                - {at: '2030-03-01T10:00:00Z', tickets: 0, bookings: 0, revenue: 0}
                - {at: '2030-03-01T10:00:05Z', tickets: 4, bookings: 2, revenue: 18000}
      x-errors: [unknown_event]
  /v1/events/{event_id}/room/invitations:
    post:
      operationId: invite
      tags: [Waiting room]
      x-right: run
      summary: Add invitations
      description: |
        For operators. Adds codes to an `invited_only` waiting room.
        [Each code admits one holder](/docs/reference/waiting-room#invitations). The body is at most 32 MiB, in one of these forms:

        - a JSON list. A code is generated for each invitation without a `code`.
        - `{"count":100,"seats":2}`, which generates 100 codes.
        - a CSV, .xlsx or .ods [spreadsheet](/docs/reference/files#invitations-and-vouchers) with the columns `code` and `seats`. Send it with `curl -T`.

        An existing code keeps its holder and takes the new `seats` value, so it is safe to resend a list. Retrying a request for
        generated codes with the same `Idempotency-Key` returns the same codes.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {name: allow_guessable, in: query, description: 'Accepts [codes that are easy to guess](/docs/reference/prices#guessable-codes).', schema: {type: boolean, default: false}}
      - {name: seats, in: query, description: 'The default `seats` for invitations that do not specify it.', schema: {type: integer, format: int64, minimum: 1, maximum: 1000}}
      - {$ref: '#/components/parameters/Column'}
      - {$ref: '#/components/parameters/Sheet'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        description: 'Text is UTF-8, unless a byte order mark or the [`charset`](/docs/reference/files#encodings) of a `text/csv` body says otherwise.'
        content:
          application/json:
            schema:
              oneOf:
              - {type: array, maxItems: 500000, items: {$ref: '#/components/schemas/NewInvitation'}}
              - {$ref: '#/components/schemas/NewCodes'}
            example: [{code: SEASON-0017, seats: 2}, {code: SEASON-0018}]
          text/csv:
            schema: {type: string}
            example: |
              code,seats
              SEASON-0017,2
              SEASON-0018,
      responses:
        '200':
          description: The invitations are now valid
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Invited'}
              example: {added: 2, changed: 0, made: []}
      x-errors: [unknown_event, no_waiting_room, too_many_invitations, too_large, unsupported_media_type]
    get:
      operationId: invitations
      tags: [Waiting room]
      x-right: run
      summary: List the invitations
      description: |
        For operators. Lists the codes in the order in which they were added, and who has used each. JSON is paginated, and CSV has
        all codes. In CSV, names that a spreadsheet would treat as formulas are prefixed with an apostrophe.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {name: format, in: query, description: 'An alternative to the `Accept` header.', schema: {type: string, enum: [json, csv]}}
      - {name: limit, in: query, description: The page size for JSON., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The invitations
          headers:
            Content-Disposition: {description: 'The file name for CSV downloads.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InvitationPage'}
              example: {items: [{code: SEASON-0017, seats: 2, holder_id: ada, holder_seats: 1}, {code: SEASON-0018}]}
            text/csv:
              schema: {type: string}
              example: |
                code,seats,holder_id,holder_seats
                SEASON-0017,2,ada,1
                SEASON-0018,,,
      x-errors: [unknown_event, no_waiting_room, not_acceptable]
  /v1/events/{event_id}/room/invitations/{code}:
    delete:
      operationId: withdrawInvitation
      tags: [Waiting room]
      x-right: run
      summary: Withdraw an invitation
      description: |
        For operators. Invalidates the code. Unless its holder has also used another code, the holder loses their place in the queue
        or their admission. Existing holds and bookings are not affected.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {name: code, in: path, required: true, description: 'Case, spaces and dashes are ignored.', schema: {type: string}, example: SEASON-0017}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The invitation is withdrawn}
      x-errors: [unknown_event, no_waiting_room, unknown_invitation]
  /v1/events/{event_id}/room/progress:
    get:
      operationId: progress
      tags: [Waiting room]
      x-right: see
      summary: Read the progress of the line
      description: |
        Returns the document from which buyers [compute their position and wait](/docs/reference/waiting-room#the-progress-document).
        It is the same for everyone, is at most a second old, and can be cached for another second.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Line'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The progress document
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Progress'}
              example:
                epoch: 9f2c41e84e9ddde1e897c9115e4e70b3
                version: 812
                server_time: '2030-05-01T10:01:35.123Z'
                phase: line
                in_lobby: 0
                waiting: 99000
                rate_per_minute: 600
                first_use_seconds: 120
                poll_seconds: 30
                spread_seconds: 19
                near: 600
                pace: {per_second: 10, free: 0, free_per_second: 10, share: 1, give_up: 0}
                clock: 950
                nights: [{event_id: 'metalist:2030-06-01'}]
                lanes: [{waiting: 99000, runs: [950, 0, 2000, 2000, 97050, 97000], fronts: [951]}]
        '304':
          description: The document has not changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
      x-errors: [unknown_event, no_waiting_room]
  /v1/events/{event_id}/room/draw:
    get:
      operationId: draw
      tags: [Waiting room]
      x-right: see
      summary: Read the draw
      description: |
        Returns the data needed to [verify the draw](/docs/reference/waiting-room#the-draw). The `commitment` is public from the
        start, and the rest once the draw is complete. From then on, the response can be cached for an hour.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Line'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The draw
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draw'}
              example: {commitment: 51c2f41e84e9ddde1e897c9115e4e70b30e80f756a7b9267da41d0f831bf658d, done: false, entrants: 0}
      x-errors: [unknown_event, no_waiting_room]
  /v1/events/{event_id}/room/draw/{draw_id}/{chunk}:
    get:
      operationId: drawChunk
      tags: [Waiting room]
      x-right: see
      summary: Read a chunk of the draw
      description: |
        Returns the drawn places of 1,024 queue tickets, in which buyers [look up their own](/docs/reference/waiting-room#drawn-places).
        The response is immutable and can be cached for a year.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {name: draw_id, in: path, required: true, description: 'From the progress document.', schema: {type: string}, example: 5d1f0c7be2a94c6f8b3e7a1d9c04f2e6}
      - {name: chunk, in: path, required: true, description: 'The number of the chunk, from 0.', schema: {type: string}, example: '0'}
      responses:
        '200':
          description: A big-endian 32-bit place for each ticket, or 0 if it took no part. The last chunk may be shorter.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
      x-errors: [unknown_event, no_waiting_room, draw_not_done, not_found]
  /v1/events/{event_id}/room/entrants:
    get:
      operationId: entrants
      tags: [Waiting room]
      x-right: see
      summary: List the entrants of the draw
      description: |
        Lists everyone who was in the lobby, in queue ticket order, with `entrant`, `tier`, and the `place` drawn within that tier.
        Buyers can find their row by the `entrant` value of [their place](#place). If the connection is aborted, the list is
        incomplete.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Line'}
      responses:
        '200':
          description: The list, with a header row
          headers:
            Content-Disposition: {description: The file name., schema: {type: string}}
          content:
            text/csv:
              schema: {type: string}
              example: |
                entrant,tier,place
                ee466e8384d2e0400c0ae21db3d2ee09,gold,1
                40572ba07ae29491e7c95d55dc20d447,,1
      x-errors: [unknown_event, no_waiting_room, draw_not_done]
components:
  parameters:
    RoomEventID:
      name: event_id
      in: path
      required: true
      description: 'The event, or any event in a series that shares the waiting room.'
      schema: {$ref: '#/components/schemas/EventID'}
      example: metalist:2030-06-01
    Line:
      name: line
      in: query
      description: 'The `line_id` of a channel''s line, from a place or from the `lines` of the waiting room. Defaults to the general line.'
      schema: {type: string}
    QueueTicket:
      name: ticket
      in: path
      required: true
      schema: {type: string}
      example: tick_04q7
  schemas:
    JoinRequest:
      type: object
      additionalProperties: false
      properties:
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'The shop''s [id for the buyer](/docs/api/#holder-ids). Optional only if a token or header identifies the holder. Seats must be held under the same id.'}
        tier: {type: string, description: One of the room's tiers. The tier in a buyer's token is applied automatically.}
        nights:
          type: array
          maxItems: 64
          items: {$ref: '#/components/schemas/EventID'}
          description: 'For a series waiting room: the events that the buyer wants, in order of preference. Only the first four are ranked. Defaults to all events that the token or key is for.'
        invitation: {type: string, description: 'The buyer''s [invitation](/docs/reference/waiting-room#invitations) code. Required only if the waiting room is `invited_only`. Case, spaces and dashes are ignored.'}
        return_url: {type: string, format: uri-reference, description: 'Where to redirect the buyer on admission. It must match the event''s `return_urls`. It can have a query, but not the parameters `usher_token` or `usher_ticket`.'}
        request: {$ref: '#/components/schemas/QueueRequest'}
        visitor_address: {type: string, description: 'The IP address of a visitor for whom a backend joins. The holder then counts as an anonymous guest of that [network](/docs/reference/waiting-room#guests-and-networks), with its share, its rate limits of joins and the bot check. The event needs `guest_checkout`. A buyer''s token cannot send it.'}
        channel_key: {type: string, minLength: 1, description: 'Joins the line of the channel with this key. Claims with its admission need the key too. Wrong keys count against the same rate limit as in claims.'}
        channel: {type: string, description: 'Joins the line of the channel with this name. A buyer''s token must name it. An API key can name any, so a shop must not pass this field on from its buyers. `""` joins the general line, whatever the token names.'}
        email: {type: string, maxLength: 254, description: 'Where to announce the admission, if the buyer [gets mail](/docs/api/mail#who-gets-mail). Only if `first_use_seconds` is above 300. A guest who has confirmed an address can give no other, and with their own token need not give it.'}
        language: {type: string, maxLength: 35, description: 'The language of that mail, such as `de` or `fr-CH`.'}
    QueueRequest:
      type: object
      additionalProperties: false
      description: 'The seats that the admission should hold, at the first of the buyer''s nights that has them. A request never affects the draw, the order or a price.'
      required: [quantity]
      properties:
        quantity: {type: integer, format: int64, minimum: 1, maximum: 15, description: 'The number of seats or places. The party gets all of them or none.'}
        adjacent: {type: boolean, default: true, description: 'If `false`, the seats do not have to be adjacent. Responses have `apart` instead.'}
        apart: {type: boolean, description: 'The opposite of `adjacent`.'}
        accessible: {type: integer, format: int64, minimum: 0, maximum: 7, description: How many of the seats must be accessible.}
        companion: {type: integer, format: int64, minimum: 0, maximum: 7, description: How many of the seats must be companion seats.}
        categories: {type: array, maxItems: 4, items: {type: string}, description: 'The acceptable categories, in order of preference. Defaults to any.'}
        ticket_types: {$ref: '#/components/schemas/TicketCounts', description: 'How many of the party are of each ticket type, for at most three types.'}
        max_price: {$ref: '#/components/schemas/Money', description: 'Rules out the categories in which a ticket may cost more at the admission, with its fees. An amount above 262,142 is rounded down, and keeps at least five digits.'}
    RoomDemand:
      type: object
      required: [people, requests, tickets, items]
      properties:
        people: {type: integer, format: int64, description: 'In the lobby and in line, with or without a request.'}
        requests: {type: integer, format: int64}
        tickets: {type: integer, format: int64, description: 'The sum of the requests'' quantities.'}
        items: {type: array, items: {$ref: '#/components/schemas/RequestCount'}, description: 'Ordered by event, category and quantity.'}
    RequestCount:
      type: object
      required: [quantity, requests]
      properties:
        event_id: {$ref: '#/components/schemas/EventID', description: 'The preferred night. Absent for buyers who take any.'}
        category: {type: string, description: 'The preferred category. Absent for buyers who take any.'}
        quantity: {type: integer, format: int64, description: The size of the party.}
        requests: {type: integer, format: int64}
    Place:
      type: object
      description: |
        | `state` | the buyer | next |
        |---|---|---|
        | `lobby` | is waiting for the opening and the draw | `waiting` |
        | `waiting` | is in line or, with the `reason` `network_limit`, is a [deferred guest](#join-the-queue) | `admitted`. A guest who was deferred on joining first gets a place in the `lobby` or in line |
        | `admitted` | may buy, using the `admission_token` | `left`, `expired` |
        | `left` | is done. `reason` is `booked`, or `left` if the buyer gave up | can rejoin at the end of the line |
        | `expired` | ran out of time. `reason` is `not_used` if the session never started, otherwise `timed_out`. With `not_eligible`, the event [no longer sells to this guest](/docs/api/guests#where-a-guest-can-buy). With `forgotten`, the ticket [ended long ago](/docs/reference/waiting-room#ended-turns) | can rejoin at the end of the line |
      required: [ticket, event_id, state, rate_per_minute, entrant, phase, server_time]
      properties:
        ticket: {type: string, description: 'The queue ticket.'}
        event_id: {$ref: '#/components/schemas/EventID', description: 'The event to buy for: that of `hold_id`, or else the first preferred event that has seats left.'}
        events: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: 'For a series waiting room: all the events that the buyer wants.'}
        state: {type: string, enum: [lobby, waiting, admitted, left, expired]}
        reason: {type: string, enum: [booked, left, not_used, timed_out, not_eligible, forgotten, network_limit, guarantee], description: 'Why the state is `left` or `expired`, or why a guest is `waiting` without a position. With `guarantee`, the free places are kept for the buyers inside.'}
        tier: {type: string, description: The buyer's lane. Absent for the general lane.}
        channel: {type: string, description: 'The channel in whose line the buyer waits. Absent in the general line.'}
        line_id: {type: string, description: 'With `channel`: pass it as `line` to read this line''s progress and draw. Anyone who has it can see the channel''s prices.'}
        request: {$ref: '#/components/schemas/QueueRequest'}
        hold_id: {type: string, description: 'While `admitted`: the hold that was made for the request, which must be [accepted](/docs/api/reservations#accept-a-hold). It follows a change of the hold, and stays if the hold ends.'}
        no_hold_reason: {type: string, enum: [no_seats, too_expensive, limit, not_on_sale, network_limit], description: 'While `admitted`: why nothing was held for the request. `limit` means the event''s limits or the invitation, and `network_limit` the [share of the guest''s network](/docs/api/guests#the-share-of-a-network). The buyer can still choose seats.'}
        types_dropped: {type: boolean, description: 'Some requested ticket types were not available, so those tickets have the standard price.'}
        has_email: {type: boolean, description: 'The place has an address: the join''s `email`, or the one that its guest has confirmed.'}
        position: {type: integer, format: int64, description: 'The position in line, starting at 1. It can increase when people join another [tier](/docs/reference/waiting-room#tiers). Only while `waiting`, and not for a deferred guest.'}
        ahead: {type: integer, format: int64, description: 'The number of people ahead: `position` minus 1.'}
        eta_seconds:
          type: object
          description: 'The estimated wait. Absent [until the speed of the line is known](/docs/reference/waiting-room#the-estimated-wait), while `paused` or `nothing_left`, and for a deferred guest.'
          required: [low, high]
          properties:
            low: {type: integer, format: int64}
            high: {type: integer, format: int64}
        rate_per_minute: {type: integer, format: int64, description: 'The number of admissions per minute, or 0 while it is unknown.'}
        entrant: {type: string, description: 'A keyed hash of the holder, as shown in the [list of entrants](/docs/api/waiting-room#list-the-entrants-of-the-draw).'}
        drawn_place: {type: integer, format: int64, description: 'The initial position within the tier, by draw or by arrival. It does not change when others leave. Absent while a guest is deferred.'}
        opens_at: {type: string, format: date-time, description: 'When the line opens: at the event''s `onsale_at`, or at the start of the channel''s presale.'}
        phase: {type: string, enum: [before, drawing, line], description: 'The waiting room''s phase: before the opening, during the draw, or after it.'}
        paused: {type: boolean, description: 'Admissions are paused. Like all flags in this object, it is absent when false.'}
        paused_reason: {type: string, description: 'The operator''s message to buyers.'}
        message: {type: string, description: 'The [message to everybody who waits](/docs/reference/waiting-room#messages-to-those-who-wait), as plain text. Only in the states `lobby` and `waiting`.'}
        nothing_left: {type: boolean, description: 'The requested events have no free seats. The buyer is skipped but keeps the place, in case seats are freed.'}
        sale_over: {type: boolean, description: 'The sale has ended for all requested events, so nobody else is admitted for them.'}
        in_lobby: {type: integer, format: int64, description: 'The number of people in the lobby. Only in state `lobby`.'}
        epoch: {type: string, description: 'The epoch of the waiting room, for [looking up the drawn place](/docs/reference/waiting-room#drawn-places). Only in state `lobby`.'}
        admission_token: {type: string, description: 'The token to send in the `Admission-Token` header. Only while `admitted`.'}
        expires_at: {type: string, format: date-time, description: 'While `admitted`: the deadline for starting the session or, if `session_started`, when it ends.'}
        guaranteed: {type: integer, format: int64, description: 'While `admitted` to the general line of a room with a [guarantee](/docs/reference/waiting-room#guaranteed-turns): how many more places are kept for this buyer.'}
        session_started: {type: boolean, description: 'The session was started by the first hold or by [`start`](/docs/api/waiting-room#verify-an-admission).'}
        server_time: {type: string, format: date-time}
        redirect_url: {type: string, format: uri-reference, description: 'Where to redirect the admitted buyer: the request''s `return_url`, with `usher_ticket` added to the query, and `usher_token` if the place has an `admission_token`.'}
    VerifyRequest:
      type: object
      additionalProperties: false
      required: [event_id, admission_token]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        admission_token: {type: string, description: 'The `usher_token` parameter from the buyer''s redirect URL.'}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Rejects a token issued to a different holder. By default, any holder''s token is accepted.'}
        start: {type: boolean, default: false, description: 'Starts the session if it has not started. Set this when the buyer arrives, because an admission expires unless its session starts within `first_use_seconds`.'}
        session: {type: string, minLength: 1, maxLength: 128, description: 'Your ID for the visitor''s browser, such as a random cookie. The first one starts the session and binds the admission. The same admission with another one gets `admission_in_use`. A call without it is not checked.'}
        idle_seconds: {type: integer, format: int64, minimum: 1, maximum: 86400, description: 'Starts the session, and ends it after this time unless another call with `idle_seconds` comes. The session never lasts longer than `session_seconds`. Each such call is a write.'}
    VerifiedAdmission:
      type: object
      required: [valid, ticket, event_id, entrant, session_started, expires_at, server_time]
      properties:
        valid: {type: boolean, const: true, description: Always true; an invalid token returns an error.}
        ticket: {type: string, description: 'The queue ticket. Use it to [leave the queue](#leave-the-queue) when the buyer is done.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        entrant: {type: string, description: 'As in the [place](#place).'}
        tier: {type: string}
        channel: {type: string, description: 'The channel whose presale has admitted the buyer. Outside its presale, an admission from a channel''s line gets `admission_foreign`.'}
        session_started: {type: boolean}
        expires_at: {type: string, format: date-time, description: 'When the session ends, or the deadline for starting it.'}
        session_ends_at: {type: string, format: date-time, description: 'With `session` or `idle_seconds`: the latest that `expires_at` can become.'}
        server_time: {type: string, format: date-time}
    HealthReport:
      type: object
      additionalProperties: false
      required: [requests, slow]
      properties:
        requests: {type: integer, format: int64, minimum: 0, maximum: 1000000000, description: Requests since this reporter's last report.}
        slow: {type: integer, format: int64, minimum: 0, maximum: 1000000000, description: Those of `requests` that were slow or failed.}
    Room:
      type: object
      description: '`in_lobby`, `waiting`, `admitted`, `in_shop` and `over` add up to `joined`.'
      required: [room_id, events, state, phase, max_active, new_per_minute, pace, pace_mode, session_seconds, first_use_seconds, joined, in_lobby, waiting, possible, admitted, in_shop, over, admitted_last_minute, gave_up_last_minute, rate_per_minute, epoch, key_no, version, server_time]
      properties:
        room_id: {type: string, description: '`event/` or `series/`, followed by the name. A series has a number after that if another organizer has used its name first. The id of a channel''s line begins with `channel/`.'}
        events: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: The events that share the waiting room.}
        state: {type: string, enum: [open, paused, closed, draining], description: 'See [`state`](#change-the-settings) in the settings for the meaning of each value.'}
        reason: {type: string, description: The message shown to buyers while the room is `paused` or `closed`.}
        message: {type: string, description: 'The message to everybody who waits, in any state.'}
        phase: {type: string, enum: [before, drawing, line], description: 'Before the opening, during the draw, or after it.'}
        opens_at: {type: string, format: date-time}
        max_active: {type: integer, format: int64}
        new_per_minute: {type: integer, format: int64}
        pace: {type: integer, format: int64, description: 'The current target rate, in admissions per minute.'}
        pace_mode: {type: string, enum: [fixed, auto]}
        session_seconds: {type: integer, format: int64}
        first_use_seconds: {type: integer, format: int64}
        limited_by: {type: string, enum: [max_active, new_per_minute, guarantee, ramp_up, usher, payments, shop], description: '[What holds the line back](/docs/reference/waiting-room#what-limits-a-line). Absent if nothing does, or the room does not admit.'}
        health_reports: {type: string, enum: [arriving, stopped], description: 'Present once the shop has reported its health to a room with an automatic pace. It is `stopped` after 30 seconds without a report, and the pace then does not rise.'}
        joined: {type: integer, format: int64, description: Queue tickets issued so far.}
        in_lobby: {type: integer, format: int64}
        waiting: {type: integer, format: int64, description: 'People in line, and deferred guests.'}
        deferred: {type: integer, format: int64, description: 'Guests in `waiting` who have no place yet, because their networks have [their share](/docs/api/guests#the-share-of-a-network). Absent if there are none.'}
        possible: {type: integer, format: int64, description: 'People in `waiting` whose events still have seats.'}
        admitted: {type: integer, format: int64, description: 'People who are admitted but have not started their session.'}
        in_shop: {type: integer, format: int64, description: Active sessions.}
        promised: {type: integer, format: int64, description: 'With a guarantee: the free places that are kept for those inside.'}
        over: {type: integer, format: int64, description: Queue tickets that have ended.}
        invitations:
          type: object
          description: 'Only for an `invited_only` waiting room.'
          required: [total, used]
          properties:
            total: {type: integer, format: int64, description: 'The number of invitations, at most 500,000.'}
            used: {type: integer, format: int64, description: 'The number that have been used to join.'}
        admitted_last_minute: {type: integer, format: int64}
        gave_up_last_minute: {type: integer, format: int64, description: People who left the line.}
        rate_per_minute: {type: integer, format: int64, description: How fast the line moves.}
        epoch: {type: string, description: 'Changes when the server is restored from a backup.'}
        key_no: {type: integer, format: int64, description: 'The number of the [key](/docs/api/operations#read-the-keys-of-a-waiting-room) that currently signs tokens.'}
        version: {type: integer, format: int64, description: Increases with every change to the waiting room.}
        server_time: {type: string, format: date-time}
        channel: {type: string, description: 'Only with `line`: the channel of that line.'}
        line_id: {type: string}
        lines: {type: array, items: {$ref: '#/components/schemas/ChannelLine'}, description: 'Only without `line`: the lines of channels. The other fields do not count their people.'}
    ChannelLine:
      type: object
      required: [channel, line_id, waiting, inside]
      properties:
        channel: {type: string}
        line_id: {type: string, description: 'The value for the `line` parameter.'}
        opens_at: {type: string, format: date-time}
        waiting: {type: integer, format: int64, description: In the lobby and in line.}
        inside: {type: integer, format: int64, description: 'Admitted, or in their sessions.'}
    RoomChange:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        max_active: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'This field and the next are the same [as in the event](/docs/api/events#waitingroom).'}
        new_per_minute: {type: integer, format: int64, minimum: 1, maximum: 10000000}
        pace: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'Sets the current admissions per minute of a room with `"pace":"auto"`, which keeps adjusting from there. At most `new_per_minute`.'}
        state:
          type: string
          enum: [open, paused, closed, draining]
          description: '`paused`: people can join, but nobody is admitted. `draining`: nobody can join, but those waiting are still admitted. `closed`: nobody can join or is admitted. Active sessions continue in every state.'
        reason: {type: string, maxLength: 200, description: 'The message to show to buyers. Only with `paused` and `closed`.'}
        message: {type: string, maxLength: 500, description: 'A [message to everybody who waits](/docs/reference/waiting-room#messages-to-those-who-wait): one line of plain text, at most 500 bytes. It replaces the previous one, and `""` withdraws it.'}
        rotate_key: {type: boolean, default: false, description: 'Rotates the token signing key. Tokens signed with the previous key stay valid until the next rotation. This is not idempotent: a retry rotates the key again.'}
    OnSale:
      type: object
      required: [event_id, server_time, places, categories, bookings, bookings_last_minute, recent, last_day]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        server_time: {type: string, format: date-time}
        stale_seconds: {type: integer, format: int64, description: 'For how long this node has had no contact with the leader. Absent unless the figures may be old.'}
        places: {$ref: '#/components/schemas/OnSalePlaces'}
        categories: {type: array, items: {$ref: '#/components/schemas/OnSaleCategory'}, description: 'The categories that have places, in chart order.'}
        bookings: {type: integer, format: int64, description: 'All bookings ever made, including imported ones and those that were cancelled since.'}
        bookings_last_minute: {type: integer, format: int64, description: 'Those of the last 60 seconds.'}
        recent: {$ref: '#/components/schemas/OnSaleCheckouts'}
        last_day: {$ref: '#/components/schemas/OnSaleCheckouts'}
        latency:
          type: object
          description: 'The time from a claim''s arrival at the leader to its result, without the network and the HTTP server. The leader measures it on a sample of the claims for all events in this event''s Raft group, since those wait for each other. Absent if this event has granted no hold within the window, or if the leader does not respond within 500 ms.'
          required: [p99_ms, window_seconds]
          properties:
            p99_ms: {type: number, format: double, description: 'The 99th percentile, in milliseconds.'}
            window_seconds: {type: integer, format: int64, description: 'How far back the sample goes.'}
        room: {$ref: '#/components/schemas/Room'}
    SaleSummary:
      type: object
      required: [revenue, tickets, bookings, tickets_last_minute, bookings_last_minute, history, step_seconds]
      properties:
        revenue: {type: array, items: {$ref: '#/components/schemas/Money'}, description: 'The `net` of the event''s report in each currency, first in that of most bookings. Empty if nothing has a price.'}
        tickets: {type: integer, format: int64, description: 'Tickets sold, including those that were cancelled since. Imports and sales whose payment has failed do not count.'}
        bookings: {type: integer, format: int64, description: 'The bookings of these tickets.'}
        tickets_last_minute: {type: integer, format: int64, description: 'Those of the last 60 seconds.'}
        bookings_last_minute: {type: integer, format: int64, description: 'Those of the last 60 seconds.'}
        demand: {$ref: '#/components/schemas/SaleDemand'}
        sell_out_seconds: {type: integer, format: int64, description: 'How long the free and held places last at the last minute''s pace. Absent unless that minute had at least five orders, the line moves, and its demand covers all remaining places. Without a waiting room, the estimate looks at most 30 minutes ahead.'}
        history: {type: array, maxItems: 200, items: {$ref: '#/components/schemas/SalePoint'}, description: 'From the first sale or the first person in the waiting room. If nothing has happened for an hour, the history of the whole sale ends with its last change.'}
        step_seconds: {type: integer, format: int64, description: 'The time between two points. The last one may be nearer.'}
    SaleDemand:
      type: object
      description: 'Covers all events that share the waiting room. Absent without one.'
      required: [people, tickets, places_left]
      properties:
        people: {type: integer, format: int64, description: 'In the lobby, in line and inside.'}
        tickets: {type: integer, format: int64, description: 'What they want if each buys as many tickets as this event''s average booking has, or one before the first sale.'}
        places_left: {type: integer, format: int64, description: 'Free and held places of the events whose sale has not ended.'}
        wait_seconds:
          type: object
          description: 'How long the last person will wait, counted from the opening if that is still to come. Absent if nobody waits, or nobody is admitted.'
          required: [low, high]
          properties:
            low: {type: integer, format: int64}
            high: {type: integer, format: int64}
    SalePoint:
      type: object
      description: 'The sums of the sale before a moment.'
      required: [at, tickets, bookings, revenue]
      properties:
        at: {type: string, format: date-time}
        tickets: {type: integer, format: int64}
        bookings: {type: integer, format: int64}
        revenue: {type: integer, format: int64, description: 'In minor units of the first currency of the summary''s `revenue`.'}
        line:
          type: object
          description: 'The waiting room''s highest counts since the point before. Absent before this node has seen anybody in it.'
          required: [waiting, inside, admitted_last_minute]
          properties:
            waiting: {type: integer, format: int64, description: 'In the lobby and in line.'}
            inside: {type: integer, format: int64}
            admitted_last_minute: {type: integer, format: int64}
    OnSalePlaces:
      type: object
      required: [total, free, held, booked, blocked]
      properties:
        total: {type: integer, format: int64, description: 'Seats and standing places. The next four add up to it.'}
        free: {type: integer, format: int64}
        held: {type: integer, format: int64}
        booked: {type: integer, format: int64}
        blocked: {type: integer, format: int64, description: 'Including the unsold seats of channels.'}
    OnSaleCategory:
      type: object
      required: [name, total, free, held, booked, blocked, standing]
      properties:
        name: {type: string, description: 'Empty for places without a category.'}
        total: {type: integer, format: int64, description: 'Seats and standing places. The next four add up to it.'}
        free: {type: integer, format: int64}
        held: {type: integer, format: int64}
        booked: {type: integer, format: int64}
        blocked: {type: integer, format: int64, description: 'Including the unsold seats of channels.'}
        standing: {type: integer, format: int64, description: 'How many of `total` are standing places.'}
    OnSaleCheckouts:
      type: object
      description: 'How the attempts to buy have ended: in `recent` during the last 5 minutes, and in `last_day` during the last 24 hours, each less at most a minute. The payment of a booking for several events counts for one of them. A payment that the buyer has abandoned until the hold expired does not count.'
      required: [since, booked, declined, failed]
      properties:
        since: {type: string, format: date-time, description: 'When the window begins: a whole minute.'}
        booked: {type: integer, format: int64, description: 'Bookings, as in `bookings`.'}
        declined: {type: integer, format: int64, description: 'Payments that the provider has declined.'}
        failed: {type: integer, format: int64, description: 'Payments that the provider has rejected as invalid, has cancelled, or could not capture.'}
    NewInvitation:
      type: object
      additionalProperties: false
      properties:
        code: {type: string, minLength: 4, maxLength: 40, description: 'Letters A to Z, digits, spaces and `- . _ /`, including at least four letters or digits. Defaults to an unguessable generated code such as `ACDE-FGHJ-KMNP`.'}
        seats: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The holder''s limit of seats and places at the event, held and booked combined. By default, only the event''s limit applies.'}
    NewCodes:
      type: object
      additionalProperties: false
      required: [count]
      properties:
        count: {type: integer, format: int64, minimum: 1, maximum: 500000, description: The number of codes to generate.}
        seats: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The seat limit for each code, as above.'}
    Invited:
      type: object
      required: [added, changed, made]
      properties:
        added: {type: integer, format: int64, description: The number of new invitations.}
        changed: {type: integer, format: int64, description: 'The number of existing invitations whose `seats` was updated.'}
        made: {type: array, items: {$ref: '#/components/schemas/Invitation'}, description: 'The invitations with generated codes, in request order.'}
        columns: {type: array, items: {$ref: '#/components/schemas/FileColumn'}, description: 'For a spreadsheet: how its columns were read.'}
        warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'What was left out of a spreadsheet. Absent if nothing was.'}
    Invitation:
      type: object
      required: [code]
      properties:
        code: {type: string}
        seats: {type: integer, format: int64, description: Absent if there is no limit.}
        holder_id: {type: string, description: 'The holder who joined with the code. Absent if it is unused.'}
        holder_seats: {type: integer, format: int64, description: 'How many seats and places the holder currently has at this event.'}
    InvitationPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Invitation'}}
        next: {type: string, description: 'The cursor for the next page. Absent on the last page.'}
    Progress:
      type: object
      required: [epoch, version, server_time, phase, in_lobby, waiting, rate_per_minute, first_use_seconds, poll_seconds, spread_seconds, near, pace, clock, nights, lanes]
      properties:
        epoch: {type: string, description: 'Changes after a restore from a backup. Places must then be read again.'}
        version: {type: integer, format: int64, description: 'Grows with each change of the waiting room, within an epoch.'}
        server_time: {type: string, format: date-time, description: 'When the document was made. It advances even if nothing changes.'}
        phase: {type: string, description: '`before`, `drawing` or `line`.'}
        opens_at: {type: string, format: date-time, description: 'When the sale and the draw begin.'}
        paused: {type: boolean, description: 'Nobody is being admitted.'}
        paused_reason: {type: string, description: 'The message from the operator.'}
        message: {type: string, description: 'The message to everybody who waits, as plain text.'}
        in_lobby: {type: integer, format: int64, description: 'The number of people who wait for the draw.'}
        waiting: {type: integer, format: int64, description: 'The number of people in line.'}
        rate_per_minute: {type: integer, format: int64, description: 'Admissions per minute, or 0 while they are unknown.'}
        held_by_guarantee: {type: boolean, description: 'The free places are kept for the buyers inside. A place in line then has the `reason` `guarantee`.'}
        draw_id: {type: string, description: 'Names the [chunks with the drawn places](/docs/reference/waiting-room#drawn-places). Absent until the draw is complete.'}
        first_use_seconds: {type: integer, format: int64, description: 'How long an admitted buyer has to start the session.'}
        poll_seconds: {type: integer, format: int64, description: 'The longest safe interval between two reads of this document.'}
        spread_seconds: {type: integer, format: int64, description: 'Buyers read their drawn place at a random moment within this time after `opens_at`.'}
        near: {type: integer, format: int64, description: 'Buyers connect when they are fewer than this many positions from the front.'}
        pace: {$ref: '#/components/schemas/ProgressPace'}
        clock: {type: integer, format: int64, description: 'The clock by which [tiers](/docs/reference/waiting-room#tiers) share admissions.'}
        nights: {type: array, items: {$ref: '#/components/schemas/ProgressNight'}, description: 'The published events of the waiting room.'}
        lanes: {type: array, items: {$ref: '#/components/schemas/ProgressLane'}, description: 'The general lane, then the tiers by name.'}
        line_id: {type: string, description: 'Absent for the general line.'}
        requested: {type: array, items: {type: integer, format: int64}, description: 'Pairs of numbers, ascending: a position, and the tickets that are requested up to and including it, for any night. Absent until the draw is complete, and while nobody has a request.'}
    ProgressPace:
      type: object
      description: How fast the line moves.
      required: [per_second, free, free_per_second, share, give_up]
      properties:
        per_second: {type: number, format: double, description: 'Admissions per second. With 0 they are unknown, and so is the wait.'}
        free: {type: integer, format: int64, description: 'How many buyers are admitted first, at `free_per_second`.'}
        free_per_second: {type: number, format: double, description: 'Admissions per second until `max_active` is reached.'}
        share: {type: number, format: double, description: 'The fraction of the line for whom something is left.'}
        give_up: {type: number, format: double, description: 'The fraction of those near the front that leaves each second.'}
        steady: {type: boolean, description: 'The rate was measured for a whole minute.'}
    ProgressNight:
      type: object
      required: [event_id]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        nothing_left: {type: boolean, description: 'Nothing is free for this line at the moment.'}
        sale_over: {type: boolean, description: 'The sale has ended.'}
        stock: {$ref: '#/components/schemas/ProgressStock'}
    ProgressStock:
      type: object
      description: 'What an event has for the people in this line. It changes without a new `version`. Absent after the sale.'
      required: [left, categories]
      properties:
        left: {type: integer, format: int64, description: 'Free seats and places. Held ones may come back.'}
        currency: {type: string, description: Absent if nothing has a price.}
        categories: {type: array, maxItems: 63, items: {$ref: '#/components/schemas/ProgressCategory'}}
    ProgressCategory:
      type: object
      required: [name, left, price]
      properties:
        name: {type: string}
        left: {type: integer, format: int64}
        price: {type: integer, format: int64, description: 'The lowest price of an order of one ticket with all fees, in minor units: of what is left, or of the whole category if nothing is.'}
        max_price: {type: integer, format: int64, description: 'The highest price of the whole category, if it differs. A request gets the category only if its `max_price` covers that.'}
        plus_tax: {type: boolean, description: A tax is added to these prices.}
        ticket_type: {type: string, description: 'The preselected ticket type that has these prices. Absent for the standard price.'}
        type_left: {type: integer, format: int64, description: 'How many more tickets the cap of `ticket_type` allows, in all categories together. Only if that is below `left`.'}
        later_price: {type: integer, format: int64, description: 'With `type_left`: the lowest price of the tickets after those. Absent if they are free of charge.'}
        later_max_price: {type: integer, format: int64, description: 'The highest price of those later tickets, if it differs.'}
    ProgressLane:
      type: object
      required: [waiting, runs, fronts]
      properties:
        tier: {type: string, description: 'Absent for the general lane.'}
        every: {type: integer, format: int64, description: 'The *a* of the ratio `"a:b"`.'}
        share: {type: integer, format: int64, description: 'The *b* of that ratio.'}
        base: {type: integer, format: int64, description: 'The clock when people began to wait in this tier. Absent if 0.'}
        served: {type: integer, format: int64, description: 'Admissions from this tier since then. Absent if 0.'}
        waiting: {type: integer, format: int64, description: 'The number of people in this lane.'}
        runs: {type: array, items: {type: integer, format: int64}, description: 'Pairs of numbers, from place 1 on: the length of a stretch of places, and how many of them still wait.'}
        fronts: {type: array, items: {type: integer, format: int64}, description: 'For each of `nights`, the first place that still waits for it, or else the first place not yet given.'}
        check_up_to: {type: integer, format: int64, description: 'Places up to this one may have been admitted for an event that `nights` does not list.'}
    Draw:
      type: object
      required: [commitment, done, entrants]
      properties:
        commitment: {type: string, description: 'SHA-256 of the seed, in hexadecimal.'}
        done: {type: boolean, description: 'Stays false if the event has no lobby, for example because it has no `onsale_at`.'}
        seed: {type: string, description: 'In hexadecimal. Secret until the draw is complete.'}
        entropy: {type: string, description: 'Random bytes that were added once the lobby had closed, in hexadecimal. Absent until the draw is complete, and in draws from before cluster version 19.'}
        digest: {type: string, description: 'SHA-256 over all entrants, in hexadecimal.'}
        entrants: {type: integer, format: int64, description: The number of people in the draw.}
        at: {type: string, format: date-time, description: When the draw began.}
