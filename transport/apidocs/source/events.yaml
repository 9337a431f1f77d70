tags:
- name: Events
  description: |
    An event is one performance, or one night of a hotel. It sells the seats of a [chart](/docs/api/charts), at the prices
    of their categories. Its id is made of venue, date and time: `metalist:2030-05-01:19:30`.
paths:
  /v1/events:
    post:
      operationId: createEvent
      tags: [Events]
      x-right: make
      summary: Create an event
      description: |
        Puts an event on sale. Its seat map is a chart that was [stored](/docs/api/charts#store-a-chart) before.

        Settings can be [changed](#change-an-event) later.

        **The sale** goes from `onsale_at` to `offsale_at`.

        - From `offsale_at` on, nothing new is held, in any way. Seats that are held can still be extended, released and paid,
          and bookings cancelled. Money that comes after its hold has run out goes back.
        - Without `offsale_at`, the sale ends when `event_date` is over in `timezone`. So a show that begins at 23:30 is sold
          until midnight.
        - If the day was over when the event was created, or if the sale begins only after it, the sale has no end.
        - Refused as `bad_request` are a local time that the clocks skip or show twice, an `offsale_at` that is not after
          `onsale_at`, and one that is past while the event's day is not.

        **What a ticket costs** is decided by the most exact price that fits the place:

        1. a price of the seat itself, in `seat_prices`
        2. a price of its ticket type and category: that of the seat's channel, in `channel_prices`, or else in `ticket_types`
        3. a price of its category: that of the seat's channel, or else in `prices`

        A voucher makes the places of a reservation cheaper, and `fees` are added after that. Usher works the amount out when
        seats are held, and every hold shows its [parts](/docs/api/reservations#hold-seats). Half a cent or more is rounded up.
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EventSpec'}
            example:
              venue_id: metalist
              event_date: '2030-05-02'
              show_time: '19:30'
              timezone: Europe/Kyiv
              chart_id: metalist
              name: The second night
              onsale_at: '2026-12-01 10:00'
              offsale_at: '2030-05-02 19:30'
              prices:
                premium: {amount: 12000, currency: EUR}
                side: {amount: 6500, currency: EUR}
                end: {amount: 3000, currency: EUR}
              limits: {per_holder: 6}
              waiting_room: {max_active: 500, new_per_minute: 3000}
      responses:
        '201':
          description: The event as it was created. Its `warnings` tell which categories have no price, and so are free.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
              example:
                event_id: metalist:2030-05-02:19:30
                venue_id: metalist
                event_date: '2030-05-02'
                show_time: '19:30'
                timezone: Europe/Kyiv
                starts_at: '2030-05-02T16:30:00Z'
                chart_id: metalist
                chart_sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587
                name: The second night
                onsale_at: '2026-12-01T08:00:00Z'
                offsale_at: '2030-05-02T16:30:00Z'
                hold_seconds: 480
                prices:
                  end: {amount: 3000, currency: EUR}
                  premium: {amount: 12000, currency: EUR}
                  side: {amount: 6500, currency: EUR}
                strategy: direct
                limits: {per_holder: 6}
                waiting_room: {max_active: 500, new_per_minute: 3000, session_seconds: 600, first_use_seconds: 120, lobby: true, pace: fixed, scope: event}
                created_at: '2026-12-24T09:21:29.046Z'
                settings_version: 1
                epoch: 5ec8f953102a9a69e6a7082aadc68b35
                version: 0
                seats: {total: 39616, available: 39616, held: 0, booked: 0, blocked: 0}
                status: open
                warnings: []
      x-errors: [unknown_chart, unknown_seat, event_exists]
    get:
      operationId: events
      tags: [Events]
      x-right: see
      summary: List events
      description: By date, then by time. All filters must match.
      parameters:
      - {name: series, in: query, schema: {type: string}}
      - {name: venue_id, in: query, schema: {type: string}}
      - {name: from, in: query, description: 'The first `event_date`.', schema: {type: string, format: date}, example: '2030-05-01'}
      - {name: to, in: query, description: 'The last `event_date`.', schema: {type: string, format: date}}
      - {name: status, in: query, schema: {type: string, enum: [open, cancelled, ended]}}
      - {name: q, in: query, description: 'A part of the name or of the id, in any letter case.', schema: {type: string}}
      - {name: limit, in: query, description: How many events a page has., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: '`next` of the page before.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: A page of events.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EventPage'}
              example:
                items:
                - event_id: metalist:2030-05-01:19:30
                  venue_id: metalist
                  event_date: '2030-05-01'
                  show_time: '19:30'
                  timezone: UTC
                  starts_at: '2030-05-01T19:30:00Z'
                  chart_id: metalist
                  chart_sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587
                  offsale_at: '2030-05-02T00:00:00Z'
                  hold_seconds: 480
                  strategy: direct
                  created_at: '2026-12-24T09:21:29.004Z'
                  settings_version: 1
                  epoch: 2f4f9a8d1aecfeb8944858e4f5fbaaa1
                  version: 31
                  seats: {total: 39616, available: 39590, held: 4, booked: 21, blocked: 1}
                  status: open
        '304':
          description: The client has this page already.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
  /v1/events/{event_id}:
    get:
      operationId: event
      tags: [Events]
      x-right: see
      summary: Read an event
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The event as it stands.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
              example:
                event_id: metalist:2030-05-01:19:30
                venue_id: metalist
                event_date: '2030-05-01'
                show_time: '19:30'
                timezone: UTC
                starts_at: '2030-05-01T19:30:00Z'
                chart_id: metalist
                chart_sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587
                offsale_at: '2030-05-02T00:00:00Z'
                hold_seconds: 480
                prices:
                  end: {amount: 3000, currency: EUR}
                  premium: {amount: 12000, currency: EUR}
                  side: {amount: 6500, currency: EUR}
                strategy: direct
                created_at: '2026-12-24T09:21:29.004Z'
                settings_version: 1
                epoch: 2f4f9a8d1aecfeb8944858e4f5fbaaa1
                version: 31
                seats: {total: 39616, available: 39590, held: 4, booked: 21, blocked: 1}
                status: open
        '304':
          description: The event has not changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
      x-errors: [unknown_event]
    patch:
      operationId: changeEvent
      tags: [Events]
      x-right: make
      summary: Change an event
      description: |
        Changes settings, also while people buy. What the body does not name stays as it is, and `null` removes a setting or a
        single price ([JSON Merge Patch](https://www.rfc-editor.org/rfc/rfc7396)). The body's type may also be
        `application/merge-patch+json`. All of a change takes effect, or none.

        - **Prices** count for seats that are held from now on. Holds and bookings keep the price that they were made with. The
          currency cannot change while there are holds or bookings in the old one.
        - **To postpone** an event, change `event_date` or `show_time`. Its `event_id` stays. So does an `offsale_at` that was
          given; one that was not moves to the end of the new day. If another event of the venue has the new date and time, the
          answer is 409 `event_exists`.
        - **Limits** count for later claims. What a holder has already is counted, and stays.
        - **[Channels](#channel)** are changed by name: `{"channels":{"fanclub":{"key":"a new secret"}}}` replaces a key, and
          `{"channels":{"fanclub":null}}` ends a channel. Seats that a channel gives up are on sale to everybody. Those that
          are held or booked keep their price, and are on sale to everybody if they come back.
        - `venue_id`, `chart_id`, `timezone`, `series`, `strategy` and `waiting_room` cannot be changed here. Those of the
          [waiting room](/docs/api/waiting-room#change-the-settings) have a call of their own.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EventChange'}
            example:
              prices:
                side: {amount: 5900, currency: EUR}
              limits: {max_per_claim: 8}
      responses:
        '200':
          description: The event after the change.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
              example:
                event_id: metalist:2030-05-01:19:30
                venue_id: metalist
                event_date: '2030-05-01'
                show_time: '19:30'
                timezone: UTC
                starts_at: '2030-05-01T19:30:00Z'
                chart_id: metalist
                chart_sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587
                offsale_at: '2030-05-02T00:00:00Z'
                hold_seconds: 480
                prices:
                  end: {amount: 3000, currency: EUR}
                  premium: {amount: 12000, currency: EUR}
                  side: {amount: 5900, currency: EUR}
                strategy: direct
                limits: {max_per_claim: 8}
                created_at: '2026-12-24T09:21:29.004Z'
                settings_version: 2
                epoch: 2f4f9a8d1aecfeb8944858e4f5fbaaa1
                version: 31
                seats: {total: 39616, available: 39590, held: 4, booked: 21, blocked: 1}
                status: open
      x-errors: [unknown_event, unknown_seat, settings_changed, too_many_changes, event_cancelled, event_exists, seats_unavailable, idempotency_mismatch]
  /v1/events/{event_id}/cancel:
    post:
      operationId: cancelEvent
      tags: [Events]
      x-right: make
      summary: Cancel an event
      description: |
        Cancels an event for good. From then on every claim gets 409 `event_cancelled`. Holds are released, bookings are
        cancelled, and all their money goes back. That goes on after the answer, also if servers fail meanwhile:
        [`GET`](#read-an-event) shows `refunds` until all are done. A failed one needs a person; [open
        payments](/docs/operations/payments#alarms) say why.

        - With `"refund":false` bookings stay as they are, and no money moves. Cancel them singly, or call again without it.
        - A booking over several events is cancelled as a whole, with the seats of the other events.
        - Repeating the call is no error. The first `reason` stays.
      parameters:
      - {name: event_id, in: path, required: true, schema: {$ref: '#/components/schemas/EventID'}, example: 'metalist:2030-05-02:19:30'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {type: string, minLength: 1, maxLength: 500, description: 'For people to read. Everybody who may see the event sees it.'}
                refund: {type: boolean, default: true, description: Cancel the bookings and give their money back.}
            example: {reason: The singer is ill}
      responses:
        '202':
          description: The event. Its refunds have begun.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
              example:
                event_id: metalist:2030-05-02:19:30
                venue_id: metalist
                event_date: '2030-05-02'
                show_time: '19:30'
                timezone: UTC
                starts_at: '2030-05-02T19:30:00Z'
                chart_id: metalist
                chart_sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587
                offsale_at: '2026-12-24T18:00:00Z'
                hold_seconds: 480
                strategy: direct
                created_at: '2026-12-24T09:21:29.004Z'
                settings_version: 1
                epoch: 2f4f9a8d1aecfeb8944858e4f5fbaaa1
                version: 84
                seats: {total: 39616, available: 39615, held: 0, booked: 0, blocked: 1}
                status: cancelled
                cancelled_at: '2026-12-24T18:00:00Z'
                cancel_reason: The singer is ill
                refunds: {total: 21, done: 3, failed: 0}
      x-errors: [unknown_event]
  /v1/events/{event_id}/seats:
    get:
      operationId: seatList
      tags: [Events]
      x-right: see
      summary: Read the seats
      description: |
        The status of every seat, in the order of the [chart](/docs/api/charts#chart). The node answers from its memory, also
        without a quorum, and caches may keep the answer for a second. To follow each change, use [the
        websocket](/docs/api/live).

        **The packed form** has [two bits a seat](/docs/api/live#seat-maps), not in base64. Its version and epoch are in the
        headers alone. Ask for it with `format=packed`, or with `Accept: application/vnd.usher.seats`.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: section, in: query, description: 'Only the seats of this section, without areas. Not for the packed form.', schema: {type: string}, example: west-1}
      - name: min_version
        in: query
        description: 'Waits until the node has this version of the event, 8 s at most. Then it is 503 `version_not_reached`.'
        schema: {type: integer, format: int64, minimum: 0}
      - name: versions
        in: query
        description: '1 adds the `version` of each seat and area, for [optimistic](/docs/api/reservations#hold-seats) reservations. Not for the packed form.'
        schema: {type: integer, enum: [1]}
      - {name: format, in: query, description: The packed form., schema: {type: string, enum: [packed]}}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The seats at one version of the event.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Version: {$ref: '#/components/headers/Version'}
            Usher-Epoch: {$ref: '#/components/headers/Epoch'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeatList'}
              example:
                event_id: metalist:2030-05-01:19:30
                epoch: 2f4f9a8d1aecfeb8944858e4f5fbaaa1
                version: 31
                seats:
                - {seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, status: held}
                - {seat_id: west-1-1-2, section: west-1, row: '1', number: '2', category: premium, status: available}
            application/vnd.usher.seats: {schema: {type: string, format: binary}}
        '304':
          description: No seat has changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Version: {$ref: '#/components/headers/Version'}
            Usher-Epoch: {$ref: '#/components/headers/Epoch'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
      x-errors: [unknown_event, unknown_section, not_acceptable, version_not_reached]
    post:
      operationId: block
      tags: [Events]
      x-right: run
      summary: Block seats
      description: |
        For operators. Takes seats off sale, puts them back, or keeps them for a channel: buyers who know a key, such as a fan
        club. All of the seats, or none: if one is held or booked, the answer is 409 `seats_unavailable`.

        A channel is the same one as in the event's [`channels`](#channel): `allot` adds seats to it, and sets its key.

        To everybody else the seats of a channel are blocked, also when they come back from one of its buyers. Buyers show the
        key as `channel_key` of their [reservation](/docs/api/reservations#hold-seats).
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        description: At most 2 MiB.
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BlockRequest'}
            example: {action: allot, seat_ids: [west-1-5-1, west-1-5-2], channel: fanclub, channel_key: open sesame}
      responses:
        '200':
          description: The seats are as `action` says, also if some of them were so before.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BlockResult'}
              example: {event_id: 'metalist:2030-05-01:19:30', changed: 2, version: 32}
      x-errors: [unknown_event, unknown_seat, seats_unavailable, idempotency_mismatch]
  /v1/events/{event_id}/blocks:
    get:
      operationId: blocks
      tags: [Events]
      x-right: read
      summary: List blocked seats
      description: For operators. Lists the seats that are blocked, and all seats of channels, whoever has them now.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      responses:
        '200':
          description: The seats, by reason and channel.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BlockList'}
              example:
                event_id: metalist:2030-05-01:19:30
                version: 32
                items: [{seat_ids: [west-1-1-9], reason: camera}, {seat_ids: [west-1-5-1, west-1-5-2], channel: fanclub}]
      x-errors: [unknown_event]
  /v1/events/{event_id}/vouchers:
    get:
      operationId: vouchers
      tags: [Events]
      x-right: run
      summary: List the vouchers
      description: For operators. To add, change or remove a voucher, [change the event](#change-an-event).
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: All vouchers of the event, by code.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [code, used]
                      properties:
                        code: {type: string, description: In capitals.}
                        amount: {$ref: '#/components/schemas/Money'}
                        percent: {type: number}
                        uses: {type: integer, format: int64, description: How many holds and bookings may use it. Absent if any number may.}
                        used: {type: integer, format: int64, description: How many use it now.}
              example:
                items: [{code: SUMMER, percent: 10, uses: 100, used: 31}]
      x-errors: [unknown_event]
  /v1/events/{event_id}/heat:
    get:
      operationId: heat
      tags: [Events]
      x-right: see
      summary: Read the heat
      description: |
        Heat tells where buyers try, win, lose and look, so that a page can warn them off seats that they will hardly get. It
        is approximate, and belongs to the node that you ask. It is in the node's memory alone: after a start everything is
        quiet. No reservation waits for it or is decided by it. The report is made at most once a second. [The
        websocket](/docs/api/live) sends the heat of every seat, and takes what a buyer looks at.

        **Counts** are of seats: those of a claim that won, and those in the way of one that lost. Other refusals, repeated
        answers, blocks and releases do not count. What happened *t* seconds ago weighs 2^(−*t*/30), so a steady rate of *r* a
        second settles at about 43 *r*.

        **The chance** is how likely one more buyer is to get one seat now. A seat that few have tried is judged by its
        section, and the section by the event. Of *v* people who look at a seat at most one gets it: with 1,842 viewers the
        chance is 0.054 %. With decayed wins *w* and losses *l* of a seat, its section *s* and its event *e*, *v* viewers and
        *a* available seats:

        ```text
        p_e = (w_e + 8) / (w_e + l_e + 8)
        p_s = (w_s + 8·p_e) / (w_s + l_s + 8)
        p   = (w + 8·p_s) / (w + l + 8)

        seat:      0 if it is not available, else min(p, 1/max(1, v))
        section:   min(p_s, a_s/max(1, v_s))
        event:     min(p_e, a/max(1, v))
        ```

        Use it to warn buyers, not to promise anything. After a rush it is too low for a minute or two, because attempts on
        seats that were sold long ago count as lost. Of more than 4,096 claims a second only a sample is counted.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: seats, in: query, description: How many of the hottest seats to name., schema: {type: integer, minimum: 0, maximum: 200, default: 20}}
      responses:
        '200':
          description: The heat of all sections, and of the hottest seats.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/HeatReport'}
              example:
                event_id: metalist:2030-05-01:19:30
                half_life_seconds: 30
                attempts: 812.4
                won: 301.1
                lost: 511.3
                viewers: 2210
                chance: 0.371
                sections: [{section: west-1, viewers: 1903, attempts: 640.02, won: 190.5, lost: 449.52, chance: 0.103}]
                seats: [{seat_id: west-1-1-1, viewers: 1842, attempts: 96.3, chance: 0.000543}]
      x-errors: [unknown_event]
components:
  schemas:
    EventSpec:
      type: object
      additionalProperties: false
      required: [venue_id, event_date, chart_id]
      properties:
        venue_id: {type: string, description: 'Your own name for the place: 1 to 64 of `A-Z a-z 0-9 . _ -`.'}
        event_date: {type: string, format: date, description: 'Such as `2030-05-01`.'}
        show_time: {type: string, description: 'When it starts, such as `19:30`. It is a part of the id, so a venue can have several events a day. A hotel night has none.'}
        timezone: {type: string, default: UTC, description: 'Where `event_date` and `show_time` are: a name such as `Europe/Berlin`. A time that daylight saving skips is refused.'}
        chart_id: {type: string, description: The seat map.}
        name: {type: string, description: 'For people. At most 200 bytes.'}
        series: {type: string, description: 'Groups events, such as the nights of a tour, which can then share a waiting room. Written like `venue_id`.'}
        onsale_at: {type: string, description: 'When the sale begins: `2026-12-01T09:00:00Z`, or a local time of `timezone` such as `2026-12-01 10:00`. Default: at once.'}
        offsale_at: {type: string, description: 'When it ends, written in the same ways. Default: at the end of `event_date`.'}
        hold_seconds: {type: integer, format: int64, minimum: 1, maximum: 3600, default: 480, description: 'How long a hold lasts, if its reservation does not say.'}
        prices:
          type: object
          description: 'By category of the chart: `{"Stalls":{"amount":2500,"currency":"EUR"}}` is 25.00 EUR. An event has one currency. A category without a price is free, with a warning; one with a price of 0 is free without. A price below what any payment method can charge is refused.'
          additionalProperties: {$ref: '#/components/schemas/Money'}
        ticket_types:
          type: object
          description: 'Prices by ticket type, then by category: `{"child":{"Stalls":{"amount":1200,"currency":"EUR"}}}`. A category without a price there costs what `prices` says, so `{"member":{}}` is a type at the usual prices.'
          additionalProperties: {$ref: '#/components/schemas/Prices'}
        channel_prices:
          type: object
          description: 'Prices for the seats of a [channel](#block-seats), by its name. What they leave out is as for all other seats.'
          additionalProperties: {$ref: '#/components/schemas/ChannelPrices'}
        seat_prices:
          type: object
          description: 'Prices of single seats, by seat id, in place of those of their category.'
          additionalProperties: {$ref: '#/components/schemas/SeatPrice'}
        fees:
          type: object
          description: 'What is charged besides the prices, by name: `{"service":{"per":"ticket","amount":{"amount":150,"currency":"EUR"}}}`. At most 20.'
          additionalProperties: {$ref: '#/components/schemas/Fee'}
        vouchers:
          type: object
          description: 'Codes that make a reservation cheaper: `{"SUMMER":{"percent":10,"uses":100}}`. Capitals, and blanks around a code, do not count. Only [their list](#list-the-vouchers) shows them.'
          additionalProperties: {$ref: '#/components/schemas/Voucher'}
        ticket_rules:
          type: object
          description: 'Which ticket types are only sold together with others, by type: `{"child":{"needs":["adult"],"per_needed":3}}`.'
          additionalProperties: {$ref: '#/components/schemas/TicketRule'}
        keep_after_decline: {type: boolean, default: false, description: 'Leaves the seats with the buyer until the hold expires after a card was declined, for a second try. Otherwise a decline releases them.'}
        strategy:
          type: string
          enum: [direct, skip_locked, optimistic, lease, queue, auto]
          default: direct
          description: 'The [`mode`](/docs/api/reservations#hold-seats) of reservations that name none.'
        orphans:
          type: string
          enum: [allow, avoid, forbid]
          default: allow
          description: 'Whether a reservation may leave over a single free seat between others: `avoid` is only if there is no other choice.'
        limits: {$ref: '#/components/schemas/Limits', description: 'How much one holder may have, and one claim may ask for. Default: no limit.'}
        channels:
          type: object
          description: 'Seats for buyers who know a key, by name: `{"fanclub":{"key":"open sesame","sections":["west-1"]}}`. A name has 1 to 64 of `A-Z a-z 0-9 . _ -`. At most 255. The event is never on sale without them.'
          additionalProperties: {$ref: '#/components/schemas/Channel'}
        waiting_room: {$ref: '#/components/schemas/WaitingRoom', description: 'Lets buyers in a few at a time. Without it, everybody may buy at once.'}
    EventChange:
      type: object
      additionalProperties: false
      description: 'Settings [as for a new event](#create-an-event). `null` removes one.'
      properties:
        event_date: {type: string, format: date, description: The new date of a postponed event.}
        show_time: {oneOf: [{type: string}, {type: 'null'}]}
        name: {oneOf: [{type: string}, {type: 'null'}]}
        onsale_at: {oneOf: [{type: string}, {type: 'null'}]}
        offsale_at: {oneOf: [{type: string}, {type: 'null'}]}
        hold_seconds: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 3600}, {type: 'null'}]}
        prices:
          description: 'Only the categories that are named change.'
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{$ref: '#/components/schemas/Money'}, {type: 'null'}]}}
          - {type: 'null'}
        ticket_types:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        channel_prices:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        seat_prices:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        fees:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        vouchers:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        ticket_rules:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        keep_after_decline: {oneOf: [{type: boolean}, {type: 'null'}]}
        orphans: {oneOf: [{type: string, enum: [allow, avoid, forbid]}, {type: 'null'}]}
        limits:
          oneOf:
          - type: object
            additionalProperties: false
            properties:
              per_holder: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 1000}, {type: 'null'}]}
              min_per_claim: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 1000}, {type: 'null'}]}
              max_per_claim: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 1000}, {type: 'null'}]}
          - {type: 'null'}
        channels:
          description: 'Only the channels that are named change.'
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{$ref: '#/components/schemas/Channel'}, {type: 'null'}]}}
          - {type: 'null'}
        if_version: {type: integer, format: int64, minimum: 1, description: 'The `settings_version` that the change is for. If the event has another one by now, nothing changes: 409 `settings_changed`.'}
    Prices: {type: object, description: By category., additionalProperties: {$ref: '#/components/schemas/Money'}}
    ChannelPrices:
      type: object
      additionalProperties: false
      properties:
        prices: {$ref: '#/components/schemas/Prices'}
        ticket_types: {type: object, description: 'By ticket type, then by category.', additionalProperties: {$ref: '#/components/schemas/Prices'}}
    SeatPrice:
      type: object
      additionalProperties: false
      required: [amount, currency]
      properties:
        amount: {type: integer, format: int64, minimum: 0}
        currency: {type: string}
        ticket_types: {type: object, description: For types that cost something else on this seat., additionalProperties: {$ref: '#/components/schemas/Money'}}
    Fee:
      type: object
      additionalProperties: false
      required: [per]
      description: 'Has either `amount` or `percent`.'
      properties:
        per: {type: string, enum: [ticket, booking], description: 'A fee per `ticket` is given back with it, one per `booking` with the last place. A reservation of several events has the fees of each.'}
        amount: {$ref: '#/components/schemas/Money'}
        percent: {type: number, exclusiveMinimum: 0, maximum: 100, description: 'Of what the places cost after the discount. At most two decimals.'}
    Voucher:
      type: object
      additionalProperties: false
      description: 'Has either `amount` or `percent`. It takes off at most what the places cost, and nothing from fees.'
      properties:
        amount: {$ref: '#/components/schemas/Money'}
        percent: {type: number, exclusiveMinimum: 0, maximum: 100}
        uses: {type: integer, format: int64, minimum: 1, maximum: 10000, description: 'How many holds and bookings may use it at a time. One that ends frees its use. Default: any number.'}
    TicketRule:
      type: object
      additionalProperties: false
      properties:
        needs: {type: array, items: {type: string}, description: 'One of these types must be in the same reservation, for the same event. Default: a ticket of no type, or of a type without a rule.'}
        per_needed: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'How many may come with each of those. Default: any number.'}
    Channel:
      type: object
      additionalProperties: false
      description: |
        Seats for buyers who show its key as `channel_key`. A new channel needs `key`, and `seat_ids` or `sections`. In a change,
        what is left out stays, and `seat_ids` and `sections` together replace all its seats. [Blocked
        seats](#list-blocked-seats) lists them.
      properties:
        key: {type: string, minLength: 8, maxLength: 128, description: 'In printable ASCII, and that of no other channel. Usher keeps only a hash of it.'}
        seat_ids: {type: array, maxItems: 20000, items: {type: string}, description: 'It gets these, also if they are blocked or of another channel. If one was held or booked outside the channel, the answer is 409 `seats_unavailable`.'}
        sections: {type: array, items: {type: string}, description: 'It gets the seats of these sections that are on sale to everybody now, and keeps those that it has there.'}
    Limits:
      type: object
      description: 'Has at least one of these. A claim outside `min_per_claim` and `max_per_claim` gets 409 `claim_size`, and so does such a party for the waiting list.'
      properties:
        per_holder: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'How many seats and places a holder may have, held and booked together.'}
        min_per_claim: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The fewest seats and places of the event in one reservation.'}
        max_per_claim: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The most.'}
    WaitingRoom:
      type: object
      description: |
        Lets buyers in a few at a time: [how it works](/docs/reference/waiting-room). It opens at the event's `onsale_at`, or at once if
        there is none.

        [Choose the numbers](/docs/guides/waiting-room#choose-the-numbers-for-your-sale) by what your shop and the payments can take.
      required: [max_active, new_per_minute]
      properties:
        max_active: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'How many buyers may be inside at once: admitted, and not finished yet.'}
        new_per_minute: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'How many are admitted in any 60 seconds, at most.'}
        session_seconds: {type: integer, format: int64, minimum: 1, maximum: 86400, default: 600, description: 'How long a buyer may stay, from the first reservation on.'}
        first_use_seconds: {type: integer, format: int64, minimum: 1, maximum: 300, default: 120, description: 'How long an admitted buyer has to begin.'}
        lobby: {type: boolean, default: true, description: 'Whether those who come before the opening are put in a random order. Without it, they stand in line in the order of their arrival.'}
        tiers:
          type: object
          description: '[Lanes](/docs/reference/waiting-room#tiers) for groups of buyers, at most 16. `{"gold":"3:1"}` admits one gold buyer for every three others. Both numbers are 1 to 1,000.'
          additionalProperties: {type: string}
        pace: {type: string, enum: [fixed, auto], default: fixed, description: '`auto` admits fewer than `new_per_minute` while claims take long (p99 over 250 ms), and more again when they do not.'}
        scope: {type: string, enum: [event, series], description: '`series` is one waiting room, one place and one admission for up to 16 events of the series. Their `waiting_room` must be equal. Default: `series` if the event has one.'}
        invited_only: {type: boolean, default: false, description: 'Only people with the code of an [invitation](/docs/reference/waiting-room#invitations) may join.'}
        return_urls:
          type: array
          maxItems: 16
          description: 'Addresses of [your own shop](/docs/reference/waiting-room#standalone-waiting-room) to which buyers may be sent back: absolute https addresses of at most 500 bytes (http on this machine only), without a query. Scheme, host and port must be equal, and the path must be this one or below it.'
          items: {type: string, format: uri}
    Event:
      type: object
      description: 'Settings are as [they were given](#create-an-event). Those that were not given have their default, or are absent.'
      required: [event_id, venue_id, event_date, timezone, starts_at, chart_id, chart_sha256, hold_seconds, strategy, created_at, settings_version, epoch, version, seats, status]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        venue_id: {type: string}
        event_date: {type: string, format: date}
        show_time: {type: string}
        timezone: {type: string}
        starts_at: {type: string, format: date-time, description: 'Midnight in `timezone`, if the event has no `show_time`.'}
        chart_id: {type: string}
        chart_sha256: {type: string, description: 'Names the chart that the event has: [`GET /v1/charts/{chart_id}?sha256=`](/docs/api/charts#read-a-chart).'}
        name: {type: string}
        series: {type: string}
        onsale_at: {type: string, format: date-time}
        offsale_at: {type: string, format: date-time, description: Absent if the sale has no end.}
        hold_seconds: {type: integer, format: int64}
        prices: {type: object, description: By category., additionalProperties: {$ref: '#/components/schemas/Money'}}
        ticket_types: {type: object, additionalProperties: {$ref: '#/components/schemas/Prices'}}
        channel_prices: {type: object, additionalProperties: {$ref: '#/components/schemas/ChannelPrices'}}
        seat_prices: {type: object, additionalProperties: {$ref: '#/components/schemas/SeatPrice'}}
        fees: {type: object, additionalProperties: {$ref: '#/components/schemas/Fee'}}
        ticket_rules: {type: object, additionalProperties: {$ref: '#/components/schemas/TicketRule'}}
        keep_after_decline: {type: boolean}
        strategy: {type: string, enum: [direct, skip_locked, optimistic, lease, queue, auto]}
        orphans: {type: string, enum: [allow, avoid, forbid]}
        limits: {$ref: '#/components/schemas/Limits'}
        waiting_room: {$ref: '#/components/schemas/WaitingRoom'}
        created_at: {type: string, format: date-time}
        settings_version: {type: integer, format: int64, description: 'Grows with each change of the settings above, from 1. Sales do not change it.'}
        epoch: {type: string, description: 'Changes only when the event is restored from a backup. Versions of different epochs cannot be compared.'}
        version: {type: integer, format: int64, description: 'Counts the changes of seats.'}
        seats:
          type: object
          description: How many there are.
          required: [total, available, held, booked, blocked]
          properties:
            total: {type: integer, format: int64}
            available: {type: integer, format: int64}
            held: {type: integer, format: int64}
            booked: {type: integer, format: int64}
            blocked: {type: integer, format: int64}
        areas:
          type: array
          description: "Standing areas, in the chart's order."
          items:
            type: object
            required: [area_id, capacity, free, held, booked]
            properties:
              area_id: {type: string}
              capacity: {type: integer, format: int64}
              free: {type: integer, format: int64}
              held: {type: integer, format: int64}
              booked: {type: integer, format: int64}
        stale: {type: boolean, description: 'True while the node [has no leader](/docs/api/#how-new-a-read-is), absent otherwise.'}
        status: {type: string, enum: [open, cancelled, ended], description: '`ended`: it began at least 24 h ago, and its sale is over.'}
        cancelled_at: {type: string, format: date-time}
        cancel_reason: {type: string}
        refunds:
          type: object
          description: 'How far the refunds of a [cancelled](#cancel-an-event) event are, one for each booking with a price. Absent if no money goes back.'
          required: [total, done, failed]
          properties:
            total: {type: integer, format: int64}
            done: {type: integer, format: int64}
            failed: {type: integer, format: int64, description: The payment provider refuses them. Usher goes on trying.}
        channels:
          type: object
          description: 'The seats of each channel, by its name. Only in the answers that create and change the event, because everybody may read an event.'
          additionalProperties:
            type: object
            required: [total, available, held, booked]
            properties:
              total: {type: integer, format: int64}
              available: {type: integer, format: int64, description: To buyers who know the key.}
              held: {type: integer, format: int64}
              booked: {type: integer, format: int64}
        warnings:
          type: array
          description: 'Probable mistakes. Only in the answers that create the event, or change its prices or its chart.'
          items: {$ref: '#/components/schemas/Warning'}
    EventPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Event'}}
        next: {type: string, description: 'Pass it as `after` to get the next page. Absent on the last one.'}
    SeatList:
      type: object
      required: [event_id, epoch, version, seats]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        epoch: {type: string, description: 'As in the [event](/docs/api/events#event).'}
        version: {type: integer, format: int64}
        stale: {type: boolean, description: As in the event.}
        seats:
          type: array
          items: {$ref: '#/components/schemas/Seat'}
        areas:
          type: array
          description: Standing areas. Absent if there are none.
          items: {$ref: '#/components/schemas/Area'}
    Seat:
      type: object
      required: [seat_id, section, row, number, category, status]
      properties:
        seat_id: {type: string}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        status: {type: string, enum: [available, held, booked, blocked]}
        version: {type: integer, format: int64, description: "The event's version when the seat last changed, 0 if it never did. Only with `versions=1`."}
    Area:
      type: object
      required: [area_id, name, category, capacity, free, held, booked]
      properties:
        area_id: {type: string}
        name: {type: string}
        category: {type: string}
        capacity: {type: integer, format: int64}
        free: {type: integer, format: int64}
        held: {type: integer, format: int64}
        booked: {type: integer, format: int64}
        version: {type: integer, format: int64, description: 'As that of a [seat](#seat).'}
    BlockRequest:
      type: object
      additionalProperties: false
      required: [action, seat_ids]
      properties:
        action:
          type: string
          enum: [block, unblock, allot]
          description: '`block` takes seats off sale, `unblock` puts them on sale to everybody. Both take them out of their channel. `allot` keeps them for `channel`.'
        seat_ids: {type: array, maxItems: 20000, items: {type: string}}
        reason: {type: string, description: 'For operators. At most 255 bytes.'}
        channel: {type: string, description: 'With `allot`: the name of the channel, of `A-Z a-z 0-9 . _ -`. An event has at most 255.'}
        channel_key: {type: string, minLength: 8, maxLength: 128, description: 'With `allot`: what buyers must show, in printable ASCII. Another key for the same channel replaces the old one. The log has only a hash of it.'}
    BlockResult:
      type: object
      required: [event_id, changed, version]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        changed: {type: integer, format: int64, description: How many seats were not so before.}
        version: {type: integer, format: int64}
    BlockList:
      type: object
      required: [event_id, version, items]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        version: {type: integer, format: int64}
        items:
          type: array
          items:
            type: object
            required: [seat_ids]
            properties:
              seat_ids: {type: array, items: {type: string}}
              reason: {type: string}
              channel: {type: string}
    HeatReport:
      type: object
      required: [event_id, half_life_seconds, attempts, won, lost, viewers, chance, sections, seats]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        half_life_seconds: {type: number, description: After this time an attempt counts half.}
        attempts: {type: number, description: '`won` and `lost` together.'}
        won: {type: number}
        lost: {type: number}
        viewers: {type: integer, format: int64, description: 'Connections that [look there](/docs/api/live): once in the event, once in a section, once on each seat.'}
        chance: {type: number, description: From 0 to 1.}
        sections:
          type: array
          description: "All of them, in the chart's order."
          items:
            type: object
            required: [section, viewers, attempts, won, lost, chance]
            properties:
              section: {type: string}
              viewers: {type: integer, format: int64}
              attempts: {type: number}
              won: {type: number}
              lost: {type: number}
              chance: {type: number}
        seats:
          type: array
          description: The hottest first.
          items:
            type: object
            required: [seat_id, viewers, attempts, chance]
            properties:
              seat_id: {type: string}
              viewers: {type: integer, format: int64}
              attempts: {type: number}
              chance: {type: number}
