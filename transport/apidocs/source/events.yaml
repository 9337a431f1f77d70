tags:
- name: Events
  description: |
    An event is one performance, or one night at a hotel. It sells the seats of a [chart](/docs/api/charts), priced by category. Its
    id consists of the venue, date and time: `metalist:2030-05-01:19:30`.
paths:
  /v1/events:
    post:
      operationId: createEvent
      tags: [Events]
      x-right: make
      summary: Create an event
      description: |
        Puts an event on sale, using a previously [stored](/docs/api/charts#store-a-chart) chart as its seat map.

        You can [update](#change-an-event) its settings later.

        **The sale period** runs from `onsale_at` to `offsale_at`.

        - After `offsale_at`, no new holds of any kind are granted. Existing holds can still be extended, released and paid for, and
          bookings can be cancelled. A payment that arrives after its hold has expired is refunded.
        - `offsale_before_seconds` ends the sale relative to the start, in place of `offsale_at`. The response has the resulting time
          in `offsale_at`. See [the end of a sale](/docs/reference/events#the-end-of-each-sale).
        - Without either, the sale ends at the end of `event_date` in `timezone`. A show that begins at 23:30 is therefore on
          sale until midnight.
        - If that day has passed, the event is created with its sale over. You can still import bookings into it.
        - These are rejected with `bad_request`: a local time that daylight saving skips or makes ambiguous, an `offsale_at` that is
          not after `onsale_at`, an `onsale_at` after the event's day without a later end, and an `offsale_at` in the past when the event's day is not over.

        **Ticket prices.** The most specific matching price applies:

        1. the seat's own price, in `seat_prices`
        2. the price for its ticket type and category, from `channel_prices` for the seat's channel, or else from `ticket_types`
        3. the price for its category, from the seat's channel, or else from `prices`

        A voucher discounts the places in a reservation. Then `fees` are added, and `taxes` are computed for each ticket and each fee.
        Usher computes the amount when the seats are held, and every hold includes a
        [breakdown](/docs/api/reservations#hold-seats). Discounts, fees and taxes are rounded half up to an
        amount that a card can be charged: the minor unit, but 0.010 in currencies with three decimals, and whole ariary.

        **Size.** `ticket_types`, `seat_prices`, `vouchers` and each other object can have 1,000 entries, and all settings together
        can take 64 KiB as JSON. That is about 1,000 seat prices, or 1,000 vouchers with a percentage. The error names the largest
        setting. Vouchers that you [add separately](#add-vouchers) do not count.

        **An unpublished event** exists only for keys whose scope includes it, whatever their role. Visitors, buyers' tokens and
        other organizers' keys get 404 `unknown_event` from every call that names it, and do not find it in lists. A chart that only
        unpublished events use is hidden with them. Responses about it have `Cache-Control: private, no-store`. A server without
        keys shows it to everybody.

        **Reserved ticket types and channel prices** are shown to keys for the event, and to buyers whose token names the channel.
        For other buyers a reserved type does not exist, unless their claim has the `channel_key` of one of its channels. A shop's
        key can claim every type, so a backend must not pass on a `ticket_type` from a buyer unchecked.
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
          description: The new event. `warnings` lists what is free in an event without any prices, `guest_checkout` without `confirm_email`, [channel prices that a presale does not use](/docs/reference/events#presales), and [doubtful dates](/docs/reference/events#warnings).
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
      x-errors: [unknown_chart, unknown_seat, event_exists, event_deleted, quota_exceeded]
    get:
      operationId: events
      tags: [Events]
      x-right: see
      summary: List events
      description: Returns events sorted by date, then by time. All filters must match. Unpublished events are listed only for keys whose scope includes them.
      parameters:
      - {name: series, in: query, schema: {type: string}}
      - {name: venue_id, in: query, schema: {type: string}}
      - {name: from, in: query, description: 'The earliest `event_date` to include.', schema: {type: string, format: date}, example: '2030-05-01'}
      - {name: to, in: query, description: 'The latest `event_date` to include.', schema: {type: string, format: date}}
      - {name: status, in: query, schema: {type: string, enum: [open, cancelled, ended]}}
      - {name: q, in: query, description: 'A case-insensitive substring of the name or id. Accents in the name do not matter.', schema: {type: string}}
      - {name: limit, in: query, description: The page size., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      - {name: own, in: query, description: 'Only events that the caller has a key for. Without it, a key for some venues gets the public events of all others too.', schema: {type: boolean, default: false}}
      - {name: unpublished, in: query, description: Only unpublished events., schema: {type: boolean, default: false}}
      - {name: descending, in: query, description: The latest event first., schema: {type: boolean, default: false}}
      - {name: chart_id, in: query, description: Only events on any version of this chart., schema: {type: string}}
      - {name: chart_sha256, in: query, description: Only events on this version of a chart., schema: {type: string, pattern: '^[0-9a-f]{64}$'}}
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
          description: The page has not changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
  /v1/events/{event_id}:
    get:
      operationId: event
      tags: [Events]
      x-right: see
      summary: Read an event
      description: |
        [Shared caches](/docs/operations/gateways#behind-a-cdn) may keep the response to a caller without credentials for a second.
        `consistency=leader` bypasses them.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The current state of the event.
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
        Updates an event's settings, even during a sale. Omitted fields are unchanged, and `null` removes a setting or an individual
        price ([JSON Merge Patch](https://www.rfc-editor.org/rfc/rfc7396)). The content type can also be
        `application/merge-patch+json`. The update is atomic.

        - **Prices** apply to new holds. Existing holds and bookings keep their original price. The currency cannot change while
          holds or bookings in the old currency exist.
        - **Vouchers** are added, changed and withdrawn by code, and do not count as changes of prices:
          `{"vouchers":{"SUMMER":null}}` withdraws one, also if it was [added separately](#add-vouchers). `{"vouchers":null}`
          withdraws only those that came with the settings.
        - **To publish** an event, set `unpublished` to `false`. If you unpublish one, buyers keep their holds, bookings, tickets
          and places in queues and waiting lists, and can still pay. Subscriptions to the event end with `unknown_event`. Caches
          can keep what was public until it expires: the event for 1 s, a seat map for 6 s, a draw for an hour, and its chunks or
          a chart for a year.
        - **To postpone** an event, change `event_date` or `show_time`. The `event_id` does not change. An explicit `offsale_at` is
          kept, and any other end of sale moves with the event. If the venue already has an event at the new date and time, the
          response is 409 `event_exists`. A change that would [break a stay or a journey](/docs/reference/series#delays-and-new-nights) is rejected too.
          So is a later date while [blocks end before the old start](/docs/reference/events#blocks-and-channels). Check the response's [`warnings`](/docs/reference/events#warnings).
        - **To correct the time zone**, change `timezone`. The date and show time stay, so `starts_at` moves. Buyers are [mailed](/docs/api/mail) a corrected calendar entry.
          Local times in the same request are in the new zone.
        - **Limits** apply to new claims. Holders keep the seats they already have, and those count towards the limit.
        - **[Channels](#channel)** are updated by name: `{"channels":{"fanclub":{"key":"a new secret"}}}` replaces a key, and
          `{"channels":{"fanclub":null}}` removes a channel. Seats removed from a channel go on general sale. If they are held or
          booked, they keep their price, and go on general sale if they are freed.
        - **A `waiting_room`** can be [added during the sale](/docs/reference/waiting-room#adding-and-changing-a-room), by default to
          all nights of the event's series. Its `pace`, `session_seconds` and `return_urls` can be changed later. Its limits and its
          state have [their own operation](/docs/api/waiting-room#change-the-settings).
        - `venue_id`, `chart_id`, `id_suffix`, `series` and `strategy` cannot be changed here.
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
          description: The updated event.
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
      x-errors: [unknown_event, unknown_seat, settings_changed, too_many_changes, event_cancelled, event_exists, seats_unavailable, places_promised, quota_exceeded, idempotency_mismatch]
    delete:
      operationId: deleteEvent
      tags: [Events]
      x-right: make
      summary: Delete an event
      description: |
        Deletes an event that has never had a booking, along with its holds, its waiting list and its waiting room. This frees its id and
        its share of the [quota](/docs/operations/organizers#quotas). The feed reports `event.deleted`, and websockets that follow the
        event are closed. The response is 409 `event_in_use` if the event has:

        - a booking, even a cancelled one;
        - a payment that is in progress, that ended in the last 24 hours, or that an operator resolved;
        - a hold that includes other events. [Cancelling](#cancel-an-event) the event releases it.

        A standalone room with visitors must be closed first, here and for a cancellation: else the response is 409 `room_in_use`.
      parameters:
      - {name: event_id, in: path, required: true, schema: {$ref: '#/components/schemas/EventID'}, example: 'metalist:2030-05-03:19:30'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The event is deleted}
      x-errors: [unknown_event, event_in_use, room_in_use]
  /v1/events/{event_id}/cancel:
    post:
      operationId: cancelEvent
      tags: [Events]
      x-right: make
      summary: Cancel an event
      description: |
        Permanently cancels an event. All further claims get 409 `event_cancelled`. Holds are released, and bookings are cancelled
        and fully refunded. This continues in the background after the response, and survives server failures.
        [`GET`](#read-an-event) reports progress in `refunds` until all refunds are complete. Those of the counter and of imports are
        `owed` until you pay them out. A failed refund needs manual action;
        [open payments](/docs/operations/payments#refunds) shows the cause.

        - With `"refund":false`, bookings are left as they are and nothing is refunded. You can then cancel them individually, or
          send the request again without this option.
        - A booking of [several nights of a series](/docs/api/bookings#nights-of-a-booking) loses only this night, and is refunded its share.
          Any other multi-event booking is cancelled as a whole, including its seats at the other events.
        - The hold of a [renewal](/docs/api/seasons#start-renewals) is not released. This night is refunded once the hold is paid.
        - The event has nothing available from then on: its free places count as `blocked`, and it gets a new `epoch`.
        - Cancelling the event again succeeds, and keeps the original `reason`.
        - With `"dry_run":true`, nothing changes, and `cancellation` in the response says what would be cancelled and refunded.
      parameters:
      - {name: event_id, in: path, required: true, schema: {$ref: '#/components/schemas/EventID'}, example: 'metalist:2030-05-02:19:30'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {type: string, minLength: 1, maxLength: 500, description: 'A human-readable reason, visible to anyone who can read the event.'}
                refund: {type: boolean, default: true, description: Cancel and refund the bookings.}
                dry_run: {type: boolean, default: false, description: 'Only previews the cancellation. `reason` is then ignored.'}
            example: {reason: The singer is ill}
      responses:
        '202':
          description: The cancelled event. Refunds have started.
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
        '200':
          description: 'After a dry run: the unchanged event, with `cancellation`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
      x-errors: [unknown_event, room_in_use]
  /v1/events/{event_id}/seats:
    get:
      operationId: seatList
      tags: [Events]
      x-right: see
      summary: Read the seats
      description: |
        Returns the status of every seat, in [chart](/docs/api/charts#chart) order. The node serves this from memory, even without a
        quorum. With `format`, `section` or `versions`, the response can be cached for one second. Otherwise `Accept` selects the format,
        and shared caches may not keep it. To receive every change, use [the websocket](/docs/api/live).

        **The packed format** uses [two bits per seat](/docs/api/live#seat-maps), as raw bytes rather than base64. The version and
        epoch are only in the headers. Request it with `format=packed` or `Accept: application/vnd.usher.seats`.

        **With `through`**, the map shows what is free throughout a span, on the chart of its first event. A seat is `available` if it is
        free on all events, `blocked` if some event's chart lacks it, and otherwise `booked`. An area has the fewest free places of any
        event. The span has an epoch and a version of its own. If one of its events sells no more, the response is 409.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: through, in: query, description: 'The last event of a span that begins with this event. Not supported with `min_version` or `versions`.', schema: {type: string}}
      - {name: section, in: query, description: 'Returns only this section''s seats, and no areas. Not supported in the packed format.', schema: {type: string}, example: west-1}
      - name: min_version
        in: query
        description: 'Waits up to 8 s for the node to reach this event version, then fails with 503 `version_not_reached`.'
        schema: {type: integer, format: int64, minimum: 0}
      - name: versions
        in: query
        description: 'Set to 1 to include the `version` of each seat and area, for [optimistic](/docs/api/reservations#hold-seats) reservations. Not supported in the packed format.'
        schema: {type: integer, enum: [1]}
      - {name: format, in: query, description: 'Selects the format, in place of `Accept`.', schema: {type: string, enum: [packed, json]}}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The seats at a single version of the event.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Version: {$ref: '#/components/headers/Version'}
            Usher-Epoch: {$ref: '#/components/headers/Epoch'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
            Usher-Areas: &spanAreas {description: 'In the packed map of a span: the free places of each area in chart order, separated by commas. Absent with more than 500 areas.', schema: {type: string}}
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
            Usher-Areas: *spanAreas
      x-errors: [unknown_event, unknown_section, not_acceptable, version_not_reached, not_on_sale, event_cancelled]
    post:
      operationId: block
      tags: [Events]
      x-right: run
      summary: Block seats
      description: |
        For operators. Takes seats and standing places off sale, puts them back on sale, or allots them to a channel, which restricts
        them to buyers who know its key, such as a fan club. The change is atomic: if any seat is held or booked, or an area has too
        few places on general sale, the response is 409 `seats_unavailable`.

        These are the same channels as in the event's [`channels`](#channel). `allot` adds seats to a channel and sets its key.

        A channel's seats appear blocked to everyone else, even after one of its buyers frees them. Buyers send the key as
        `channel_key` in their [reservation](/docs/api/reservations#hold-seats). In an area they get the channel's places first, at its
        prices, and then places on general sale. Places add up with each request, so `areas` requires an `Idempotency-Key`.

        With `until`, the seats and places go on general sale by themselves, and are offered to the waiting list. What a channel's buyers
        hold or have booked then stays theirs, and goes on general sale if it comes back. A later request for a seat replaces its reason
        and its end.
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
          description: The action was applied. Some seats may already have been in that state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BlockResult'}
              example: {event_id: 'metalist:2030-05-01:19:30', changed: 2, version: 32}
      x-errors: [unknown_event, unknown_seat, unknown_area, seats_unavailable, places_promised, idempotency_mismatch]
  /v1/events/{event_id}/channel:
    post:
      operationId: channelAccess
      tags: [Events]
      x-right: buy
      summary: Look up a buyer's channel
      description: |
        Tells a buyer which seats their channel has, and when its presale runs. It changes nothing, and needs no admission. Wrong keys
        count against the same rate limit as in claims.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ChannelRequest'}
            example: {channel_key: open sesame}
      responses:
        '200':
          description: The channel
          headers:
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChannelAccess'}
              example: {channel: fan-club, presale: {from: '2030-02-27T10:00:00Z'}, seat_ids: [west-1-1-1, west-1-1-2]}
      x-errors: [check_required, guest_checkout_off, confirmation_required, channel_key_refused, unknown_event]
  /v1/events/{event_id}/blocks:
    get:
      operationId: blocks
      tags: [Events]
      x-right: read
      summary: List blocked seats
      description: For operators. Lists blocked seats and standing places, and every channel's regardless of who currently has them.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      responses:
        '200':
          description: The seats and places, grouped by reason, channel and end.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BlockList'}
              example:
                event_id: metalist:2030-05-01:19:30
                version: 32
                items:
                - {seat_ids: [west-1-1-9], reason: camera}
                - {seat_ids: [west-1-5-1, west-1-5-2], areas: [{area_id: pitch, quantity: 200, taken: 31}], channel: fanclub, until: '2030-04-24T12:00:00+02:00'}
      x-errors: [unknown_event]
  /v1/events/{event_id}/vouchers:
    get:
      operationId: vouchers
      tags: [Events]
      x-right: run
      summary: List the vouchers
      description: |
        For operators. Lists the vouchers of the event's settings, sorted by code, and then those that were
        [added separately](#add-vouchers), in that order. JSON is paginated, and CSV has all vouchers.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: code, in: query, description: Only the voucher with this code., schema: {type: string}}
      - {name: format, in: query, schema: {type: string, enum: [json, csv], default: json}}
      - {name: limit, in: query, description: The page size for JSON., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 1000}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The vouchers.
          headers:
            Content-Disposition: {description: 'The file name for CSV downloads.', schema: {type: string}}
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
                        code: {type: string, description: In upper case.}
                        amount: {$ref: '#/components/schemas/Money'}
                        percent: {type: number}
                        uses: {type: integer, format: int64, description: How many holds and bookings may use the voucher. Absent if unlimited.}
                        used: {type: integer, format: int64, description: How many currently use it.}
                        valid_until: {type: string, format: date-time, description: 'When the voucher expires, with the offset of the event''s time zone.'}
                        tickets: {type: integer, format: int64, description: How many tickets may have the voucher. Absent if unlimited.}
                        tickets_per_use: {type: integer, format: int64, description: How many tickets one hold with it may have. Absent if unlimited.}
                        scope: {$ref: '#/components/schemas/VoucherScope'}
                        tickets_used: {type: integer, format: int64, description: How many tickets currently have it.}
                  next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
              example:
                items: [{code: SUMMER, percent: 10, uses: 100, used: 31, tickets_used: 74}]
            text/csv:
              schema: {type: string}
              example: |
                code,percent,amount,currency,uses,used,valid_until,tickets,tickets_per_use,tickets_used,scope
                SUMMER,10,,,100,31,,,,,
      x-errors: [unknown_event]
    post:
      operationId: addVouchers
      tags: [Events]
      x-right: make
      summary: Add vouchers
      description: |
        Adds vouchers at any time, up to 200,000 per event besides those in its settings. They work like those, and do not count as
        changes of prices. The body is at most 32 MiB, in one of these forms:

        - `{"items":[…]}`. A code is generated for each voucher without a `code`.
        - `{"count":100,"percent":10,"uses":1}`, which generates 100 codes.
        - a CSV, .xlsx or .ods [spreadsheet](/docs/reference/files#invitations-and-vouchers) with the column `code`, and optionally
          `percent`, `amount`, `currency`, `uses`, `valid_until`, `tickets`, `tickets_per_use` and `scope`. An
          `amount` is in major units there, such as `12.50`. The query has the defaults for empty cells. Send it with `curl -T`.

        Nothing is added if one voucher is invalid. An existing code keeps its uses and takes the new values, so it is safe to resend
        a list. Do that if the `outcome` of an error is `unknown`: a long list is added in parts. Retrying a request for generated
        codes with the same `Idempotency-Key` returns the same codes.

        [Codes that are easy to guess](/docs/reference/prices#guessable-codes) are rejected. Buyers can try only
        [a limited number](/docs/operations/security#rate-limits) of wrong codes.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: percent, in: query, description: 'The discount for rows of a spreadsheet that have none, such as `10`.', schema: {type: string}}
      - {name: amount, in: query, description: 'The same as an amount in major units, such as `12.50`.', schema: {type: string}}
      - {name: currency, in: query, description: 'The currency for rows that have none. By default, the event''s.', schema: {type: string}}
      - {name: uses, in: query, description: 'The `uses` for rows that have none. In a file that Usher has exported, these stay unlimited.', schema: {type: integer, format: int64, minimum: 1, maximum: 10000}}
      - {name: valid_until, in: query, description: 'The `valid_until` for rows that have none.', schema: {type: string}}
      - {name: tickets, in: query, description: 'The `tickets` for rows that have none.', schema: {type: integer, format: int64, minimum: 1, maximum: 10000}}
      - {name: tickets_per_use, in: query, description: 'The `tickets_per_use` for rows that have none.', schema: {type: integer, format: int64, minimum: 1, maximum: 1000}}
      - {name: scope, in: query, description: 'The `scope` for rows that have none.', schema: {$ref: '#/components/schemas/VoucherScope'}}
      - {name: dry_run, in: query, description: 'Stores nothing. The response is the error that the list would get now, or shows how it was read. Quotas are not checked.', schema: {type: boolean, default: false}}
      - {name: allow_guessable, in: query, description: 'Accepts [codes that are easy to guess](/docs/reference/prices#guessable-codes).', schema: {type: boolean, default: false}}
      - {name: unchecked, in: query, description: 'With `dry_run`: only reads the list, for a form that asks for the missing discounts afterwards.', schema: {type: boolean, default: false}}
      - {$ref: '#/components/parameters/DecimalMark'}
      - {$ref: '#/components/parameters/DateOrder'}
      - {$ref: '#/components/parameters/Column'}
      - {$ref: '#/components/parameters/Sheet'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        description: 'Text is UTF-8, unless a byte order mark or the [`charset`](/docs/reference/files#encodings) of a `text/csv` body says otherwise.'
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NewVouchers'}
            example: {items: [{code: GIFT-7KQ4-XM2P, percent: 25, uses: 1}]}
          text/csv:
            schema: {type: string}
            example: |
              code,percent,uses
              GIFT-7KQ4-XM2P,25,1
      responses:
        '200':
          description: The vouchers are now valid.
          content:
            application/json:
              schema:
                type: object
                required: [added, changed, made, warnings]
                properties:
                  added: {type: integer, format: int64, description: How many are new.}
                  changed: {type: integer, format: int64, description: How many already existed.}
                  made: {type: array, description: Those that got a generated code., items: {$ref: '#/components/schemas/CodedVoucher'}}
                  warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}}
                  columns: {type: array, items: {$ref: '#/components/schemas/FileColumn'}, description: 'For a spreadsheet: how its columns were read.'}
                  guessed: {$ref: '#/components/schemas/Guessed'}
                  read: {type: integer, format: int64, description: 'With `dry_run`: how many vouchers the list has.'}
                  without_discount: {type: integer, format: int64, description: 'With `unchecked`: how many of them still need a `percent` or an `amount`.'}
                  preview: {type: array, description: 'With `dry_run`: the first five.', items: {$ref: '#/components/schemas/CodedVoucher'}}
              example: {added: 1, changed: 0, made: [], warnings: []}
      x-errors: [unknown_event, too_many_vouchers, quota_exceeded, too_large, unsupported_media_type]
  /v1/events/{event_id}/vouchers/{code}:
    delete:
      operationId: withdrawVoucher
      tags: [Events]
      x-right: make
      summary: Withdraw a voucher
      description: |
        Invalidates a code, whether it came with the event's settings or was added separately. No limit prevents that. Existing holds
        and bookings keep their discount.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: code, in: path, required: true, description: Case is ignored., schema: {type: string}, example: GIFT-7KQ4-XM2P}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The voucher is withdrawn.}
      x-errors: [unknown_event, unknown_voucher]
  /v1/events/{event_id}/vouchers/withdraw:
    post:
      operationId: withdrawVouchers
      tags: [Events]
      x-right: make
      summary: Withdraw many vouchers
      description: |
        [Withdraws](#withdraw-a-voucher) all codes of a list. The body is a spreadsheet or `{"items":[…]}`, as for
        [adding them](#add-vouchers). Only the codes count.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Column'}
      - {$ref: '#/components/parameters/Sheet'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        description: 'Text is UTF-8, unless a byte order mark or the [`charset`](/docs/reference/files#encodings) of a `text/csv` body says otherwise.'
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [items]
              properties:
                items: {type: array, maxItems: 200000, items: {$ref: '#/components/schemas/CodedVoucher'}}
            example: {items: [{code: GIFT-9TW3-HC4N}]}
          text/csv:
            schema: {type: string}
            example: |
              code
              GIFT-9TW3-HC4N
      responses:
        '200':
          description: None of the codes is valid any more.
          content:
            application/json:
              schema:
                type: object
                required: [withdrawn, unknown]
                properties:
                  withdrawn: {type: integer, format: int64, description: How many the event had.}
                  unknown: {type: integer, format: int64, description: How many it did not have.}
                  warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'What was left out of a spreadsheet. Absent if nothing was.'}
              example: {withdrawn: 0, unknown: 1}
      x-errors: [unknown_event, too_many_vouchers, too_large, unsupported_media_type]
  /v1/events/{event_id}/heat:
    get:
      operationId: heat
      tags: [Events]
      x-right: see
      summary: Read the heat
      description: |
        Heat shows where buyers are looking, claiming, winning and losing, so that a page can steer them away from seats they are
        unlikely to get. It is approximate and local to the node you ask. It is kept only in memory, so it resets when the node
        restarts. Reservations never wait for it or depend on it. The report is computed at most once a second.
        [The websocket](/docs/api/live) sends the heat of every seat, and accepts reports of what a buyer is viewing.

        **Counts** are in seats: the seats granted to successful claims, and the conflicting seats of failed ones. Other rejections,
        idempotent replays, blocks and releases are not counted. An attempt *t* seconds ago has weight 2^(−*t*/30), so a steady rate
        of *r* per second converges to about 43 *r*.

        **The chance** estimates the probability that one more buyer gets one seat now. A seat with few attempts is estimated from
        its section, and a section from the event. At most one of a seat's *v* viewers can get it, so with 1,842 viewers the chance
        is 0.054 %. Given the decayed wins *w* and losses *l* of a seat, its section *s* and its event *e*, with *v* viewers and *a*
        available seats:

        ```text
        p_e = (w_e + 8) / (w_e + l_e + 8)
        p_s = (w_s + 8·p_e) / (w_s + l_s + 8)
        p   = (w + 8·p_s) / (w + l + 8)

        seat:      0 if it is not available, else min(p, 1/max(1, v))
        section:   min(p_s, a_s/max(1, v_s))
        event:     min(p_e, a/max(1, v))
        ```

        Use the chance as a warning, not a promise. After a rush it stays too low for a minute or two, because attempts on seats
        sold long ago count as losses. Above 4,096 claims per second, claims are sampled.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: seats, in: query, description: How many of the hottest seats to return., schema: {type: integer, minimum: 0, maximum: 200, default: 20}}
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
      description: 'An event needs `venue_id` and `event_date`, and a stock only `stock_id`.'
      properties:
        stock_id: {$ref: '#/components/schemas/StockID', description: 'Creates a [stock](/docs/api/stock) without items, in place of `venue_id`, `event_date` and `chart_id`.'}
        venue_id: {type: string, description: 'Your own id for the venue: 1 to 64 characters from `A-Z a-z 0-9 . _ -`.'}
        event_date: {type: string, format: date, description: 'For example, `2030-05-01`.'}
        show_time: {type: string, description: 'The start time, such as `19:30`. It is part of the id, so a venue can have several events per day. Omit it for a hotel night.'}
        space: {type: string, description: 'A screen, room or vehicle, in the form of a `venue_id`. [Events in different spaces](/docs/reference/events#parallel-events) can start at the same time. It is part of the id, as in `rex:2030-05-01:20:00~screen-2`.'}
        timezone: {type: string, description: 'The time zone of `event_date` and `show_time`, such as `Europe/Berlin`. Defaults to that of the venue''s other events, and is required if they differ. A venue''s first event defaults to UTC. See [when clocks change](/docs/reference/events#times).'}
        id_suffix: {type: integer, format: int64, minimum: 2, maximum: 99, description: 'Is appended to the id, as in `hall:2030-05-01:19:30_2`. A postponed or cancelled event keeps its id, so another event at its old date and time needs a suffix.'}
        chart_id: {type: string, description: 'The seat map. Required, except with `waiting_room.standalone`.'}
        name: {type: string, description: 'The display name, at most 200 bytes.'}
        unpublished: {type: boolean, default: false, description: 'Hides the event from everybody without a key for it.'}
        series: {type: string, description: 'Groups related events, such as the nights of a tour, so that they can share a waiting room. Each [organizer](/docs/operations/organizers#series) has its own series of a name. Same format as `venue_id`.'}
        onsale_at: {type: string, description: 'When the sale begins: `2026-12-01T09:00:00Z`, or a local time in `timezone` such as `2026-12-01 10:00`. Defaults to immediately.'}
        offsale_at: {type: string, description: 'When the sale ends, in the same formats. Defaults to the end of `event_date`.'}
        offsale_before_seconds: {type: integer, format: int64, minimum: -604800, maximum: 31536000, description: 'Ends the sale so long before the start, in place of `offsale_at`. 0 is the start itself, and a negative value is after it. Without `show_time` it counts from midnight on the venue''s clock, so -100800 is 04:00 the next morning.'}
        hold_seconds: {type: integer, format: int64, minimum: 1, maximum: 3600, default: 480, description: 'The default duration of a hold, and the longest that a buyer''s token gets from one reservation or extension.'}
        prices:
          type: object
          description: 'Prices by chart category: `{"Stalls":{"amount":2500,"currency":"EUR"}}` is 25.00 EUR. An event has a single currency. An event with any price or with `guest_checkout` [needs one for each category](/docs/reference/prices#every-place-needs-a-price), which can be 0. Other events are free. A price below the minimum charge of every payment method is rejected.'
          additionalProperties: {$ref: '#/components/schemas/Money'}
        ticket_types:
          type: object
          description: 'Prices by ticket type, then by category: `{"child":{"Stalls":{"amount":1200,"currency":"EUR"}}}`. Categories not listed fall back to `prices`, so `{"member":{}}` defines a type with the standard prices.'
          additionalProperties: {$ref: '#/components/schemas/Prices'}
        channel_prices:
          type: object
          description: 'Prices for each [channel''s](#block-seats) seats, keyed by channel name. Anything not listed falls back to the standard prices.'
          additionalProperties: {$ref: '#/components/schemas/ChannelPrices'}
        seat_prices:
          type: object
          description: 'Prices for individual seats, keyed by seat id. They override the category price.'
          additionalProperties: {$ref: '#/components/schemas/SeatPrice'}
        fees:
          type: object
          description: 'Up to 20 additional charges, keyed by name: `{"service":{"per":"ticket","amount":{"amount":150,"currency":"EUR"}}}`.'
          additionalProperties: {$ref: '#/components/schemas/Fee'}
        taxes:
          type: object
          description: 'Up to 5 taxes, keyed by the name that buyers see: `{"VAT":{"percent":7,"included":true}}`. They apply to every ticket and fee that has no `taxes` of its own. No tax is charged on another.'
          additionalProperties: {$ref: '#/components/schemas/TaxRate'}
        vouchers:
          type: object
          description: 'Discount codes: `{"SUMMER":{"percent":10,"uses":100}}`. Case and surrounding spaces are ignored. An event is returned without its codes: see [the voucher list](#list-the-vouchers).'
          additionalProperties: {$ref: '#/components/schemas/Voucher'}
        ticket_rules:
          type: object
          description: 'Ticket types that can only be sold together with others, keyed by type: `{"child":{"needs":["adult"],"per_needed":3}}`.'
          additionalProperties: {$ref: '#/components/schemas/TicketRule'}
        reserved_types:
          type: object
          description: 'Ticket types that only staff may have, or also the buyers of some channels, keyed by type: `{"crew":{},"member":{"channels":["fanclub"]}}`.'
          additionalProperties: {$ref: '#/components/schemas/ReservedType'}
        ticket_type_info:
          type: object
          description: 'The display names, taxes, dates and caps of ticket types, keyed by type: `{"child":{"display_name":"Child under 14"}}`. The key `""` names the base type, which tickets without a `ticket_type` have: `{"":{"display_name":"Adult"}}`. Up to 100 types can have dates or a cap.'
          additionalProperties: {$ref: '#/components/schemas/TicketTypeInfo'}
        checkout: {$ref: '#/components/schemas/CheckoutSettings'}
        keep_after_decline: {type: boolean, default: false, description: 'After a declined card, keeps the seats held until the hold expires, so that the buyer can try again. By default, a decline releases them.'}
        pair_companions: {type: boolean, default: false, description: 'Sells a companion seat only together with an accessible seat. Other claims get 409 `companion_needs_accessible`, except at the counter.'}
        cancel_on_dispute: {type: string, enum: [open, lost], description: 'Cancels a booking as soon as a [chargeback](/docs/operations/payments#chargebacks) of it is `open`, or only once it is `lost`, unless one of the booking''s events has begun. By default, its tickets stay valid.'}
        resale: {type: string, enum: [always, when_sold_out, 'off'], default: always, description: 'When buyers can [list their tickets for resale](/docs/api/waiting-list#restrict-resale).'}
        guest_checkout: {type: boolean, default: false, description: 'Lets visitors buy as [guests](/docs/api/guests), without an account at a shop. It needs `prices`, which can be 0.'}
        confirm_email: {type: boolean, default: false, description: 'Guests must confirm an e-mail address before they join the queue or hold seats.'}
        mail_to: {type: string, enum: [guests, everyone, nobody], default: guests, description: 'Which buyers [get mail](/docs/api/mail#who-gets-mail).'}
        strategy:
          type: string
          enum: [direct, skip_locked, optimistic, lease, queue, auto]
          default: direct
          description: 'The default [`mode`](/docs/api/reservations#hold-seats) for reservations.'
        orphans:
          type: string
          enum: [allow, avoid, forbid]
          default: allow
          description: 'Whether a reservation may leave an isolated single seat. `avoid` allows it only if there is no alternative.'
        limits: {$ref: '#/components/schemas/Limits', description: 'Limits per holder and per claim. By default, there are none.'}
        channels:
          type: object
          description: 'Up to 255 sets of seats reserved for buyers who know a key, keyed by name: `{"fanclub":{"key":"open sesame","sections":["west-1"]}}`. A name is 1 to 64 characters from `A-Z a-z 0-9 . _ -`. Channels are in place before the event goes on sale.'
          additionalProperties: {$ref: '#/components/schemas/Channel'}
        waiting_room: {$ref: '#/components/schemas/WaitingRoom', description: 'Admits buyers a few at a time. Defaults to the room of the event''s series, if it has one. Without a waiting room, everyone can buy at once.'}
        allow_guessable: {type: boolean, default: false, description: 'Accepts [codes and keys that are easy to guess](/docs/reference/prices#guessable-codes).'}
        without_waiting_room: {type: boolean, default: false, description: 'Keeps the new event out of the [waiting room of its series](/docs/reference/waiting-room#series). It is not stored.'}
    EventChange:
      type: object
      additionalProperties: false
      description: 'The same settings [as for a new event](#create-an-event). `null` removes a setting.'
      properties:
        event_date: {type: string, format: date, description: The new date of a postponed event.}
        timezone: {type: string, description: The corrected time zone.}
        waiting_room: {type: object, additionalProperties: true, description: 'A [WaitingRoom](#waitingroom) for an event that has none, or else the fields to change.'}
        show_time: {oneOf: [{type: string}, {type: 'null'}]}
        space: {oneOf: [{type: string}, {type: 'null'}]}
        name: {oneOf: [{type: string}, {type: 'null'}]}
        unpublished: {oneOf: [{type: boolean}, {type: 'null'}]}
        onsale_at: {oneOf: [{type: string}, {type: 'null'}]}
        offsale_at: {oneOf: [{type: string}, {type: 'null'}], description: 'A time replaces the event''s `offsale_before_seconds`.'}
        offsale_before_seconds: {oneOf: [{type: integer, format: int64, minimum: -604800, maximum: 31536000}, {type: 'null'}], description: 'A number replaces the event''s `offsale_at`.'}
        hold_seconds: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 3600}, {type: 'null'}]}
        prices:
          description: 'Only the listed categories are changed.'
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
        taxes:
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
        reserved_types:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        ticket_type_info:
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}}
          - {type: 'null'}
        checkout:
          oneOf:
          - type: object
            additionalProperties: false
            properties:
              email: {oneOf: [{type: string, enum: [optional, required]}, {type: 'null'}]}
              name: {oneOf: [{type: string, enum: [optional, required]}, {type: 'null'}]}
              ticket_names: {oneOf: [{type: string, enum: [optional, required]}, {type: 'null'}]}
              terms_url: {oneOf: [{type: string, maxLength: 512}, {type: 'null'}]}
          - {type: 'null'}
        keep_after_decline: {oneOf: [{type: boolean}, {type: 'null'}]}
        pair_companions: {oneOf: [{type: boolean}, {type: 'null'}]}
        cancel_on_dispute: {oneOf: [{type: string, enum: [open, lost]}, {type: 'null'}]}
        resale: {oneOf: [{type: string, enum: [always, when_sold_out, 'off']}, {type: 'null'}]}
        guest_checkout: {oneOf: [{type: boolean}, {type: 'null'}]}
        confirm_email: {oneOf: [{type: boolean}, {type: 'null'}]}
        mail_to: {oneOf: [{type: string, enum: [guests, everyone, nobody]}, {type: 'null'}]}
        orphans: {oneOf: [{type: string, enum: [allow, avoid, forbid]}, {type: 'null'}]}
        limits:
          oneOf:
          - type: object
            additionalProperties: false
            properties:
              per_holder: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 1000}, {type: 'null'}]}
              per_product:
                oneOf:
                - type: object
                  additionalProperties: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 1000}, {type: 'null'}]}
                - {type: 'null'}
              min_per_claim: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 1000}, {type: 'null'}]}
              max_per_claim: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 1000}, {type: 'null'}]}
              max_hold_seconds: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 3888000}, {type: 'null'}]}
              network_percent: {oneOf: [{type: integer, format: int64, minimum: 1, maximum: 100}, {type: 'null'}]}
          - {type: 'null'}
        channels:
          description: 'Only the listed channels are changed.'
          oneOf:
          - {type: object, additionalProperties: {oneOf: [{$ref: '#/components/schemas/Channel'}, {type: 'null'}]}}
          - {type: 'null'}
        override: {type: boolean, default: false, description: 'Lets `channels` take places that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise), and a postponement leave the ends of blocks behind.'}
        allow_guessable: {type: boolean, default: false, description: 'Accepts [codes and keys that are easy to guess](/docs/reference/prices#guessable-codes).'}
        if_version: {type: integer, format: int64, minimum: 1, description: 'The expected `settings_version`. If it does not match, nothing changes and the response is 409 `settings_changed`.'}
    Prices: {type: object, description: Keyed by category., additionalProperties: {$ref: '#/components/schemas/Money'}}
    ChannelPrices:
      type: object
      additionalProperties: false
      properties:
        prices: {$ref: '#/components/schemas/Prices'}
        ticket_types: {type: object, description: 'Keyed by ticket type, then by category.', additionalProperties: {$ref: '#/components/schemas/Prices'}}
    SeatPrice:
      type: object
      additionalProperties: false
      required: [amount, currency]
      properties:
        amount: {type: integer, format: int64, minimum: 0}
        currency: {type: string}
        ticket_types: {type: object, description: Overrides for ticket types that have a different price on this seat., additionalProperties: {$ref: '#/components/schemas/Money'}}
    Fee:
      type: object
      additionalProperties: false
      required: [per]
      description: 'Requires either `amount` or `percent`.'
      properties:
        per: {type: string, enum: [ticket, booking], description: 'A per-`ticket` fee is refunded with its ticket, and a per-`booking` fee with the last place. A multi-event reservation pays each event''s fees, but a package or a span pays those per booking once.'}
        amount: {$ref: '#/components/schemas/Money'}
        percent: {type: number, exclusiveMinimum: 0, maximum: 100, description: 'A percentage of the discounted price of the places, with at most two decimals.'}
        display_name: {type: string, minLength: 1, maxLength: 128, description: 'What buyers see instead of the fee''s name.'}
        only: {type: string, enum: [online, counter], description: 'Charges the fee only for sales [at the counter](/docs/api/counter), or only for all others. By default, every sale has it.'}
        skip_free: {type: boolean, description: 'Leaves out tickets that are free after the discount. A per-`booking` fee is left out if all tickets are free.'}
        taxes: {type: object, additionalProperties: {$ref: '#/components/schemas/TaxRate'}, description: 'Taxes that apply instead of the event''s. With `{}`, the fee has no tax. In a change, `null` restores the event''s, and `{}` removes none of the fee''s own: set each of them to `null`.'}
    TaxRate:
      type: object
      additionalProperties: false
      required: [percent]
      properties:
        percent: {type: number, minimum: 0, maximum: 100, description: 'A percentage of the net amount, with at most four decimals.'}
        included: {type: boolean, description: 'Prices include the tax. By default, it is added to them.'}
        round_tax: {type: boolean, description: 'Rounds an included tax instead of the net amount, so that half a minor unit counts as tax: 24.99 with 20 % has 4.17 of tax, not 4.16. If one of several included taxes has it, their sum is rounded. An added tax is always rounded itself.'}
    Voucher:
      type: object
      additionalProperties: false
      description: 'Requires either `amount` or `percent`. The discount is capped at the price of the places, and does not apply to fees.'
      properties:
        amount: {$ref: '#/components/schemas/Money'}
        percent: {type: number, exclusiveMinimum: 0, maximum: 100}
        uses: {type: integer, format: int64, minimum: 1, maximum: 10000, description: 'How many holds and bookings may use the voucher at once. A use is freed when its hold or booking ends. Unlimited by default.'}
        valid_until: {type: string, description: 'When new holds stop getting the voucher: `2030-05-01` (through that day) or `2030-05-01 18:00`, both in the event''s time zone, or RFC 3339. A hold that was made in time keeps its discount, whenever it is paid.'}
        tickets: {type: integer, format: int64, minimum: 1, maximum: 10000, description: 'How many tickets may have the voucher at once. A ticket is freed when its hold ends, or when it is cancelled or resold. A voucher discounts all tickets of a hold, so a claim for more than are left gets 409 `voucher_too_small`. Unlimited by default.'}
        tickets_per_use: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'How many tickets one hold with the voucher may have. Unlimited by default.'}
        scope: {$ref: '#/components/schemas/VoucherScope'}
    CodedVoucher:
      type: object
      additionalProperties: false
      description: 'A [voucher](#voucher) with its code.'
      properties:
        code: {type: string, description: '1 to 64 bytes. Case and surrounding spaces are ignored. Generated if it is absent.'}
        amount: {$ref: '#/components/schemas/Money'}
        percent: {type: number, exclusiveMinimum: 0, maximum: 100}
        uses: {type: integer, format: int64, minimum: 1, maximum: 10000, description: '1 for a single-use voucher. Unlimited by default.'}
        valid_until: {type: string, description: 'As in a [voucher](#voucher), like the next two.'}
        tickets: {type: integer, format: int64, minimum: 1, maximum: 10000}
        tickets_per_use: {type: integer, format: int64, minimum: 1, maximum: 1000}
        scope: {$ref: '#/components/schemas/VoucherScope'}
    NewVouchers:
      type: object
      additionalProperties: false
      description: 'Requires either `items`, or `count` with the fields of a [voucher](#voucher).'
      properties:
        items: {type: array, maxItems: 200000, items: {$ref: '#/components/schemas/CodedVoucher'}}
        count: {type: integer, format: int64, minimum: 1, maximum: 200000, description: How many codes to generate.}
        amount: {$ref: '#/components/schemas/Money'}
        percent: {type: number, exclusiveMinimum: 0, maximum: 100}
        uses: {type: integer, format: int64, minimum: 1, maximum: 10000}
        valid_until: {type: string, description: 'As in a [voucher](#voucher), like the next two.'}
        tickets: {type: integer, format: int64, minimum: 1, maximum: 10000}
        tickets_per_use: {type: integer, format: int64, minimum: 1, maximum: 1000}
        scope: {$ref: '#/components/schemas/VoucherScope'}
    ReservedType:
      type: object
      additionalProperties: false
      properties:
        channels: {type: array, maxItems: 255, items: {type: string}, description: 'The channels whose buyers may have the type, for any seat that they can claim. By default, only staff may.'}
    TicketTypeInfo:
      type: object
      description: 'The base type can only have `display_name` and `taxes`.'
      additionalProperties: false
      properties:
        display_name: {type: string, minLength: 1, maxLength: 128, description: 'What buyers see instead of the type''s name. Requests and tickets keep using the name.'}
        taxes: {type: object, additionalProperties: {$ref: '#/components/schemas/TaxRate'}, description: 'Taxes that apply instead of the event''s, as for a [fee](#fee). With `{}`, the type has no tax.'}
        from: {type: string, description: 'When the type goes on sale: `2030-03-01` or `2030-03-01 10:00`, both in the event''s time zone, or RFC 3339. Responses have RFC 3339.'}
        until: {type: string, description: 'When its sale ends, in the same forms. A date includes that day. A hold that was made in time keeps its tickets.'}
        tickets: {type: integer, format: int64, minimum: 1, maximum: 100000000, description: 'The cap: how many tickets of the type can be held, booked or listed for resale at once. Earlier sales and imports count. Unlimited by default.'}
        preselect: {type: boolean, description: 'While the type is on sale, pages show and choose it instead of the base type, as for an early-bird price. Of several, they choose the cheapest. A claim must still name the type.'}
    TicketTypeState:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [upcoming, on_sale, sold_out, ended], description: 'The dates take precedence over the cap. A `sold_out` type is on sale again when a hold ends unpaid, or a ticket is cancelled.'}
        left: {type: integer, format: int64, description: 'How many of the type''s `tickets` are left. Absent if it has no cap.'}
    CheckoutSettings:
      type: object
      additionalProperties: false
      description: 'What buyers are [asked before they pay](/docs/api/bookings#what-the-checkout-asks-for). They are not asked for what is absent.'
      properties:
        email: {type: string, enum: [optional, required], description: 'The buyer''s e-mail address, stored as `email`.'}
        name: {type: string, enum: [optional, required], description: 'The buyer''s name, stored as `buyer_name`.'}
        ticket_names: {type: string, enum: [optional, required], description: 'A name for each ticket, stored in `names`.'}
        terms_url: {type: string, minLength: 1, maxLength: 512, description: 'The terms that buyers must accept: an `https://` or `http://` URL, or a path on the origin of the buyer''s page. Bookings record it, so give each version of your terms its own address.'}
    TicketRule:
      type: object
      additionalProperties: false
      properties:
        needs: {type: array, items: {type: string}, description: 'The same reservation must include one of these types for the same event. Defaults to any ticket with no type, or with a type that has no rule.'}
        per_needed: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The maximum number of these tickets per required ticket. Unlimited by default.'}
    Channel:
      type: object
      additionalProperties: false
      description: |
        Seats reserved for buyers who send the channel's key as `channel_key`. A new channel requires `key`, and `seat_ids`,
        `sections` or a presale with `all_seats`.
        In an update, omitted fields are unchanged, and `seat_ids` and `sections` together replace all the channel's
        seats. [Blocked seats](#list-blocked-seats) lists them.
      properties:
        key: {type: string, minLength: 8, maxLength: 128, description: 'Printable ASCII, and unique among the channels. Usher stores only its hash.'}
        seat_ids: {type: array, maxItems: 20000, items: {type: string}, description: 'Seats to assign, even if they are blocked or belong to another channel. If one was held or booked outside the channel, the response is 409 `seats_unavailable`.'}
        sections: {type: array, items: {type: string}, description: 'Assigns the seats in these sections that are currently on general sale. The channel keeps any seats it already has there.'}
        presale: {oneOf: [{$ref: '#/components/schemas/Presale'}, {type: 'null'}], description: 'In an update, its fields are merged, and `null` removes it.'}
    ChannelRequest:
      type: object
      additionalProperties: false
      properties:
        channel_key: {type: string, minLength: 1, description: 'Without it, the channels of the buyer''s token count: the one with the earliest presale that has not ended, or else the first that the event has.'}
    ChannelAccess:
      type: object
      required: [channel, seat_ids]
      properties:
        channel: {type: string}
        presale: {$ref: '#/components/schemas/Presale'}
        seat_ids: {type: array, items: {type: string}, description: 'All its seats, in any status. The seat map shows the free ones as blocked.'}
        areas:
          type: array
          description: Its free places.
          items:
            type: object
            required: [area_id, quantity]
            properties:
              area_id: {type: string}
              quantity: {type: integer, format: int64}
    Presale:
      type: object
      additionalProperties: false
      description: 'Opens seats to a channel''s buyers before `onsale_at`. With a waiting room, they have their own lobby and draw. An event can have 8 presales. A time without an offset is in the event''s time zone.'
      properties:
        from: {type: string, description: 'The start. The channel''s key opens nothing before it. Required for a new presale.'}
        until: {oneOf: [{type: string}, {type: 'null'}], description: 'The end. Defaults to `onsale_at`, from which the key opens the channel''s seats again.'}
        all_seats: {type: boolean, description: 'The presale also has the seats of the general sale, at [the general prices](/docs/reference/events#presales).'}
    Limits:
      type: object
      description: 'Requires at least one field. A claim or waiting list party outside `min_per_claim` and `max_per_claim` gets 409 `claim_size`.'
      properties:
        per_holder: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The maximum number of seats and places per holder, held and booked combined.'}
        per_product:
          type: object
          description: 'The maximum number per holder of each named product, held and booked combined. The product `air` is all items or areas whose ID is `air` or begins with `air.`, also those that are added later.'
          additionalProperties: {type: integer, format: int64, minimum: 1, maximum: 1000}
        min_per_claim: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The minimum number of the event''s seats and places per reservation.'}
        max_per_claim: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The maximum number per reservation.'}
        max_hold_seconds: {type: integer, format: int64, minimum: 1, maximum: 3888000, description: 'How long a hold can last in all, with extensions and payments. Without it, buyers'' tokens get two hours, and API keys have no limit. See [limits on holds](/docs/api/reservations#limits-on-holds).'}
        network_percent: {type: integer, format: int64, minimum: 1, maximum: 100, description: 'The [share](/docs/api/guests#the-share-of-a-network) that the guests of one network may have together. Without it, 5. With 100, there is no bound.'}
    WaitingRoom:
      type: object
      description: |
        Admits buyers a few at a time; see [how it works](/docs/reference/waiting-room). It opens at the event's `onsale_at`, or
        immediately if that is not set.

        [Choose the numbers](/docs/guides/waiting-room#choose-the-numbers-for-your-sale) to match the capacity of your shop and
        payment provider.
      required: [max_active, new_per_minute]
      properties:
        max_active: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'The maximum number of buyers who are admitted and have not finished, in [all lines](/docs/reference/waiting-room#lines-of-channels) together.'}
        new_per_minute: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'The maximum number of admissions in any 60 seconds, in all lines together.'}
        session_seconds: {type: integer, format: int64, minimum: 1, maximum: 86400, default: 600, description: 'The length of a buyer''s session, from the first reservation.'}
        first_use_seconds: {type: integer, format: int64, minimum: 1, maximum: 604800, default: 120, description: 'How long an admitted buyer has to start the session. Above 300, buyers can join with an `email`, to be told of their admission.'}
        lobby: {type: boolean, default: true, description: 'Whether buyers who arrive before the opening are put in random order. Otherwise, they queue in order of arrival.'}
        tiers:
          type: object
          description: 'Up to 16 priority [lanes](/docs/reference/waiting-room#tiers) for groups of buyers. `{"gold":"3:1"}` admits one gold buyer for every three others. Both numbers range from 1 to 1,000.'
          additionalProperties: {type: string}
        pace: {type: string, enum: [fixed, auto], default: fixed, description: '`auto` starts at no more than 600 a minute, and then [follows the slowest](/docs/reference/waiting-room#the-automatic-pace) of Usher, the payment provider and the shop''s health reports, up to `new_per_minute`.'}
        scope: {type: string, enum: [event, series], description: 'With `series`, up to 64 events of a series share one waiting room, with one place and one admission per buyer. Their `waiting_room` settings must be identical. Defaults to `series` if the event belongs to one.'}
        standalone: {type: boolean, default: false, description: 'Makes the event [only a queue](/docs/reference/waiting-room#standalone-waiting-room), without a chart, stock or default end, and turns `guest_checkout` on. A request may then leave out `max_active` (500) and `new_per_minute` (600).'}
        per_holder: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'The most places that one holder may have [in all events of the room](/docs/reference/waiting-room#one-limit-for-a-tour), held and booked combined.'}
        guarantee: {type: boolean, default: false, description: 'Admits a buyer only while [the free places cover everybody inside](/docs/reference/waiting-room#guaranteed-turns). Needs a limit per holder, and a room of one event.'}
        invited_only: {type: boolean, default: false, description: 'Only people with an [invitation](/docs/reference/waiting-room#invitations) code may join.'}
        return_urls:
          type: array
          maxItems: 16
          description: 'URLs of [your own shop](/docs/reference/waiting-room#standalone-waiting-room) that buyers may be redirected to. Each is an absolute https URL (http only for localhost) of at most 500 bytes, without a query. A redirect must have the same scheme, host and port, and the same path or one below it. A standalone room also accepts http for any host, and a bare path, which leads to the origin of the queue page.'
          items: {type: string, format: uri-reference}
    Event:
      type: object
      description: 'Settings are returned [as they were given](#create-an-event). Omitted settings have their default value or are absent.'
      required: [event_id, venue_id, event_date, timezone, chart_id, chart_sha256, hold_seconds, strategy, created_at, settings_version, epoch, version, seats, status]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        stock_id: {$ref: '#/components/schemas/StockID', description: 'Only for a [stock](/docs/api/stock), whose `event_id` is the same.'}
        venue_id: {type: string}
        event_date: {type: string, description: 'Such as `2030-05-01`. Empty for a stock.'}
        show_time: {type: string}
        space: {type: string}
        timezone: {type: string}
        starts_at: {type: string, format: date-time, description: 'The beginning of `event_date` in `timezone` if the event has no `show_time`. Absent for a stock.'}
        chart_id: {type: string, description: Empty for a stock or a standalone waiting room.}
        chart_sha256: {type: string, description: 'Identifies the event''s chart, for [`GET /v1/charts/{chart_id}?sha256=`](/docs/api/charts#read-a-chart).'}
        name: {type: string}
        unpublished: {type: boolean}
        series: {type: string}
        onsale_at: {type: string, format: date-time}
        offsale_at: {type: string, format: date-time, description: 'When the sale ends, however that was set. Absent if the sale has no end.'}
        offsale_before_seconds: {type: integer, format: int64, description: 'Present if `offsale_at` follows from the start.'}
        presale_at: {type: string, format: date-time, description: 'When the first presale begins. Absent if none begins before `onsale_at`.'}
        presales: {type: object, description: 'Keyed by channel. Only for keys, and for buyers whose token names the channel.', additionalProperties: {$ref: '#/components/schemas/Presale'}}
        hold_seconds: {type: integer, format: int64}
        prices: {type: object, description: Keyed by category., additionalProperties: {$ref: '#/components/schemas/Money'}}
        ticket_types: {type: object, additionalProperties: {$ref: '#/components/schemas/Prices'}}
        channel_prices: {type: object, description: 'Only for keys, and for buyers whose token names the channel.', additionalProperties: {$ref: '#/components/schemas/ChannelPrices'}}
        seat_prices: {type: object, additionalProperties: {$ref: '#/components/schemas/SeatPrice'}}
        fees: {type: object, additionalProperties: {$ref: '#/components/schemas/Fee'}}
        taxes: {type: object, additionalProperties: {$ref: '#/components/schemas/TaxRate'}}
        ticket_rules: {type: object, additionalProperties: {$ref: '#/components/schemas/TicketRule'}}
        reserved_types: {type: object, description: Only for keys., additionalProperties: {$ref: '#/components/schemas/ReservedType'}}
        ticket_type_info: {type: object, additionalProperties: {$ref: '#/components/schemas/TicketTypeInfo'}}
        ticket_type_states: {type: object, description: 'The ticket types with dates or a cap that the caller may see.', additionalProperties: {$ref: '#/components/schemas/TicketTypeState'}}
        checkout: {$ref: '#/components/schemas/CheckoutSettings'}
        has_vouchers: {type: boolean, description: 'True if the event has any voucher, so that a page can offer a field for the code. Adding a list of vouchers does not increase `settings_version`.'}
        keep_after_decline: {type: boolean}
        pair_companions: {type: boolean}
        cancel_on_dispute: {type: string, enum: [open, lost]}
        resale: {type: string, enum: [always, when_sold_out, 'off']}
        resale_closed: {type: boolean, description: 'True while `resale` allows no listings, so that a page need not offer them. Absent when false.'}
        guest_checkout: {type: boolean}
        confirm_email: {type: boolean}
        mail_to: {type: string, enum: [guests, everyone, nobody]}
        strategy: {type: string, enum: [direct, skip_locked, optimistic, lease, queue, auto]}
        orphans: {type: string, enum: [allow, avoid, forbid]}
        limits: {$ref: '#/components/schemas/Limits'}
        waiting_room: {$ref: '#/components/schemas/WaitingRoom'}
        created_at: {type: string, format: date-time}
        settings_version: {type: integer, format: int64, description: 'Starts at 1 and increases with each change to the settings above. Sales do not affect it.'}
        epoch: {type: string, description: 'Changes when the event moves to another chart, is cancelled, or is restored from a backup. Versions from different epochs are not comparable.'}
        version: {type: integer, format: int64, description: 'Increases with each change to the seats.'}
        seats:
          type: object
          description: Seat counts by status.
          required: [total, available, held, booked, blocked]
          properties:
            total: {type: integer, format: int64}
            available: {type: integer, format: int64}
            held: {type: integer, format: int64}
            booked: {type: integer, format: int64}
            blocked: {type: integer, format: int64}
        areas:
          type: array
          description: 'Standing areas, in chart order.'
          items:
            type: object
            required: [area_id, capacity, free, held, booked]
            properties:
              area_id: {type: string}
              capacity: {type: integer, format: int64}
              free: {type: integer, format: int64}
              held: {type: integer, format: int64}
              booked: {type: integer, format: int64}
              blocked: {type: integer, format: int64, description: 'Places that are blocked, or free for a channel only. Absent if there are none.'}
        stale: {type: boolean, description: 'True while the node [has no leader](/docs/api/#read-consistency), absent otherwise.'}
        status: {type: string, enum: [open, cancelled, ended], description: '`ended` means that the event started at least 24 h ago and its sale is over.'}
        cancelled_at: {type: string, format: date-time}
        cancel_reason: {type: string}
        refunds:
          type: object
          description: 'Refund progress for a [cancelled](#cancel-an-event) event, counting one refund per priced booking. Absent if there is nothing to refund.'
          required: [total, done, failed]
          properties:
            total: {type: integer, format: int64, description: 'Without imports and `owed`, so `done` and `failed` add up to it as soon as the providers have responded.'}
            owed: {type: integer, format: int64, description: 'Refunds that you have yet to [pay out](/docs/api/bookings#record-a-payout). Absent if it is 0.'}
            with_shop: {type: integer, format: int64, description: 'The part of `done` that was paid as `external`, and has no recorded payout: the feed has told your shop to refund it. Absent if it is 0.'}
            done: {type: integer, format: int64}
            failed: {type: integer, format: int64, description: Refunds that the payment provider is rejecting. Usher keeps retrying them.}
        channels:
          type: object
          description: 'Each channel''s seats, keyed by name. Because events are public, this appears only in responses to creating or updating the event.'
          additionalProperties:
            type: object
            required: [total, available, held, booked]
            properties:
              total: {type: integer, format: int64}
              available: {type: integer, format: int64, description: Available to buyers who know the key.}
              held: {type: integer, format: int64}
              booked: {type: integer, format: int64}
        warnings:
          type: array
          description: 'Likely configuration errors. Only in responses to creating the event or changing its [dates](/docs/reference/events#warnings), prices, presales, vouchers or chart, and to a change that lets [anonymous guests](/docs/api/guests#one-person-one-place) buy. `where` is then `guest_checkout`.'
          items: {$ref: '#/components/schemas/Warning'}
        dry_run: {type: boolean, description: 'True in the response to a dry run, absent otherwise.'}
        cancellation: {$ref: '#/components/schemas/CancellationPreview', description: 'Only after a dry run of [cancelling](#cancel-an-event) the event.'}
        chart_move: {$ref: '#/components/schemas/ChartMovePreview', description: 'Only after a dry run of [a move to another chart](/docs/api/charts#move-an-event-to-another-chart).'}
    VoucherScope:
      type: string
      enum: [event, series]
      description: 'With `series`, `uses` and `tickets` count over all nights of the series that have the code, and a booking of several nights is one use. Defaults to `series` for a new voucher with such a limit in a change of several nights, and otherwise to `event`.'
    CancellationPreview:
      type: object
      description: 'What cancelling an event would do now. Sales and refunds that follow the preview change it.'
      required: [bookings, tickets, multi_event_bookings, refunds]
      properties:
        bookings: {type: integer, format: int64, description: 'How many would be cancelled, including free ones.'}
        tickets: {type: integer, format: int64, description: Their tickets for this event.}
        multi_event_bookings: {type: integer, format: int64, description: 'How many of them would lose their tickets for other events too. The refunds include those tickets, if their events are in your scope.'}
        series_bookings: {type: integer, format: int64, description: 'How many of them would lose only this night, and keep their others. Absent if 0.'}
        refunds:
          type: array
          description: 'One item for each currency, with amounts in minor units. They leave out what was refunded or kept earlier, and what a chargeback has taken, even an open one.'
          items:
            type: object
            required: [currency, bookings, amount, by_provider, by_staff]
            properties:
              currency: {type: string}
              bookings: {type: integer, format: int64, description: How many would get a refund.}
              amount: {type: integer, format: int64, description: The sum of the next two.}
              by_provider: {type: integer, format: int64, description: 'What payment providers would refund, or release if they have not captured it yet.'}
              by_staff: {type: integer, format: int64, description: 'What the shop, the box office or an earlier system has collected, and would have to pay out.'}
    EventPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Event'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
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
        version: {type: integer, format: int64, description: 'The event version at the seat''s last change, or 0 if it has never changed. Only with `versions=1`.'}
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
        blocked: {type: integer, format: int64, description: 'Places that are blocked, or free for a channel only. Absent if there are none.'}
        version: {type: integer, format: int64, description: 'The same as for a [seat](#seat).'}
    BlockRequest:
      type: object
      additionalProperties: false
      required: [action]
      properties:
        action:
          type: string
          enum: [block, unblock, allot]
          description: '`block` takes seats off sale, and `unblock` puts them on general sale. Both remove them from their channel. `allot` assigns them to `channel`.'
        seat_ids: {type: array, maxItems: 20000, items: {type: string}, description: 'Required unless there are `areas`.'}
        areas:
          type: array
          description: '`block` and `allot` take these places from general sale. `unblock` returns up to so many: those of `channel`, or without it blocked ones, and first those with this `reason` and `until`.'
          items:
            type: object
            additionalProperties: false
            required: [area_id, quantity]
            properties:
              area_id: {type: string}
              quantity: {type: integer, format: int64, minimum: 1, maximum: 1000000}
        allow_guessable: {type: boolean, default: false, description: 'Accepts [codes and keys that are easy to guess](/docs/reference/prices#guessable-codes).'}
        override: {type: boolean, default: false, description: 'Also takes places that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise).'}
        reason: {type: string, description: 'A note for operators, at most 255 bytes.'}
        until: {type: string, description: 'When the block or allotment ends: a future time with an offset, or without one in the event''s time zone. By default it does not end.'}
        channel: {type: string, description: 'With `allot`: the channel name, using `A-Z a-z 0-9 . _ -`. An event can have at most 255 channels.'}
        channel_key: {type: string, minLength: 8, maxLength: 128, description: 'With `allot`: the key that buyers must send, in printable ASCII. It is required for a new channel, and replaces the key of an existing one. The log stores only its hash.'}
    BlockResult:
      type: object
      required: [event_id, changed, version]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        changed: {type: integer, format: int64, description: How many seats changed state.}
        warning: {type: string, description: 'Set if `override` has left too few places for admitted buyers.'}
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
              areas:
                type: array
                items:
                  type: object
                  required: [area_id, quantity, taken]
                  properties:
                    area_id: {type: string}
                    quantity: {type: integer, format: int64}
                    taken: {type: integer, format: int64, description: 'How many of these places the channel''s buyers hold or have booked.'}
              reason: {type: string}
              channel: {type: string}
              until: {type: string, format: date-time, description: 'When they go on general sale, with the offset of the event''s time zone.'}
    HeatReport:
      type: object
      required: [event_id, half_life_seconds, attempts, won, lost, viewers, chance, sections, seats]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        half_life_seconds: {type: number, description: The time after which an attempt's weight halves.}
        attempts: {type: number, description: 'The sum of `won` and `lost`.'}
        won: {type: number}
        lost: {type: number}
        viewers: {type: integer, format: int64, description: 'Connections that are [viewing it](/docs/api/live). A connection counts once per event, once per section and once per seat.'}
        chance: {type: number, description: From 0 to 1.}
        sections:
          type: array
          description: 'All sections, in chart order.'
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
          description: Hottest first.
          items:
            type: object
            required: [seat_id, viewers, attempts, chance]
            properties:
              seat_id: {type: string}
              viewers: {type: integer, format: int64}
              attempts: {type: number}
              chance: {type: number}
