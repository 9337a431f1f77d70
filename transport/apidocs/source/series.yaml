tags:
- name: Series
  description: |
    The events with the same `series` are the nights of a run. Any of them names the series in a path. A change has the body and
    the role of the operation on one event, and applies to all nights that are to come, or to those that the query selects.
    [Series](/docs/reference/series) has the rules.
paths:
  /v1/events/{event_id}/series:
    get:
      operationId: calendar
      tags: [Series]
      x-right: see
      summary: Read the calendar
      description: Lists the published nights by date, with what the public can buy. Shared caches can keep it for a second.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/NightsFrom'}
      - {$ref: '#/components/parameters/NightsTo'}
      - {name: unpublished, in: query, description: Adds the unpublished nights that the caller has a key for., schema: {type: boolean, default: false}}
      - {name: limit, in: query, description: The most nights on a page., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: '`next` of the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of nights.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Calendar'}
              example:
                series: tour
                items:
                - {event_id: 'metalist:2030-05-01:19:30', venue_id: metalist, event_date: '2030-05-01', show_time: '19:30', starts_at: '2030-05-01T19:30:00Z', status: on_sale, left: 39590, capacity: 39616, price: {amount: 3000, currency: EUR}}
      x-errors: [unknown_event]
    patch:
      operationId: changeSeries
      tags: [Series]
      x-right: make
      summary: Change several nights
      description: |
        Applies a [merge patch](/docs/api/events#change-an-event) to each night's own settings, so what it does not name stays as that
        night has it. It cannot have `event_date`, `show_time` or `if_version`, and `offsale_at` can only be removed.
        `offsale_before_seconds` ends each night's sale relative to its own start.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Nights'}
      - {$ref: '#/components/parameters/NightsFrom'}
      - {$ref: '#/components/parameters/NightsTo'}
      - {$ref: '#/components/parameters/NightsWeekday'}
      - {$ref: '#/components/parameters/NightsShowTime'}
      - {$ref: '#/components/parameters/NightsDryRun'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EventChange'}
            example: {prices: {side: {amount: 5900, currency: EUR}}}
      responses:
        '200':
          description: The result for each night. Check `rejected`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeriesResult'}
              example: {series: tour, rejected: 0, items: [{event_id: 'metalist:2030-05-01:19:30', event_date: '2030-05-01', show_time: '19:30', status: applied}]}
      x-errors: [unknown_event, idempotency_mismatch]
  /v1/events/{event_id}/series/availability:
    get:
      operationId: availability
      tags: [Series]
      x-right: see
      summary: Read what is free throughout a span
      description: |
        Returns how many seats and places on general sale are free on all events from this one through `through`, and what one costs for
        the whole span. A seat counts only if that same seat is free throughout. If one of the events sells no more, the response is 409.
        Shared caches can keep a visitor's response for a second.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: through, in: query, required: true, description: 'The last event of the span, which may be the first.', schema: {type: string}, example: 'metalist:2030-05-01:19:30'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: What is left.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Availability'}
              example:
                event_id: 'metalist:2030-05-01:19:30'
                through: 'metalist:2030-05-01:19:30'
                events: 1
                status: on_sale
                categories: {premium: {left: 10, amount: {amount: 12000, currency: EUR}}}
                areas: {}
      x-errors: [unknown_event, not_on_sale, event_cancelled]
  /v1/bookings/{booking_id}/assign:
    post:
      operationId: assign
      tags: [Series]
      x-right: run
      summary: Assign rooms
      description: |
        Sets the [units](/docs/reference/series#room-types) of a stay that includes the current night, until its departure or its next gap.
        With `{}`, the stay keeps the units that it has, and each of its other places gets a free one. There always is one.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AssignRequest'}
            example: {units: ['101']}
      responses:
        '200':
          description: The booking, with its units.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
      x-errors: [unknown_booking, not_current_night, unit_unavailable, booking_changed, idempotency_mismatch]
  /v1/events/{event_id}/units:
    get:
      operationId: units
      tags: [Series]
      x-right: read
      summary: List the rooms of a night
      description: |
        Returns each [unit](/docs/reference/series#room-types) of the event with the booking that has it, and the bookings that still lack units.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The units.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NightUnits'}
              example: {event_id: 'metalist:2030-05-01:19:30', units: [], unassigned: []}
      x-errors: [unknown_event]
  /v1/events/{event_id}/series/seats:
    post:
      operationId: blockInSeries
      tags: [Series]
      x-right: run
      summary: Block seats on several nights
      description: |
        [Blocks, unblocks or allots](/docs/api/events#block-seats) the same seats and places on each night.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Nights'}
      - {$ref: '#/components/parameters/NightsFrom'}
      - {$ref: '#/components/parameters/NightsTo'}
      - {$ref: '#/components/parameters/NightsWeekday'}
      - {$ref: '#/components/parameters/NightsShowTime'}
      - {$ref: '#/components/parameters/NightsDryRun'}
      - {name: shift_until, in: query, description: '`until` is meant for the event in the path, and each night''s block ends as long before its own start.', schema: {type: boolean, default: false}}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BlockRequest'}
            example: {action: block, seat_ids: [west-1-6-1, west-1-6-2], reason: House seats}
      responses:
        '200':
          description: The result for each night. Check `rejected`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeriesResult'}
              example: {series: tour, rejected: 0, items: [{event_id: 'metalist:2030-05-01:19:30', event_date: '2030-05-01', show_time: '19:30', status: applied, changed: 2}]}
      x-errors: [unknown_event, idempotency_mismatch]
  /v1/events/{event_id}/series/vouchers:
    post:
      operationId: addSeriesVouchers
      tags: [Series]
      x-right: make
      summary: Add vouchers to several nights
      description: |
        [Adds](/docs/api/events#add-vouchers) the same vouchers to each night, also those with generated codes. The number of codes
        times the number of nights can be 200,000.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Nights'}
      - {$ref: '#/components/parameters/NightsFrom'}
      - {$ref: '#/components/parameters/NightsTo'}
      - {$ref: '#/components/parameters/NightsWeekday'}
      - {$ref: '#/components/parameters/NightsShowTime'}
      - {name: allow_guessable, in: query, description: 'Accepts [codes that are easy to guess](/docs/reference/prices#guessable-codes).', schema: {type: boolean, default: false}}
      - {$ref: '#/components/parameters/NightsDryRun'}
      - {name: percent, in: query, description: 'The discount for rows of a spreadsheet that have none, such as `10`.', schema: {type: string}}
      - {name: amount, in: query, description: 'The same as an amount in major units, such as `12.50`.', schema: {type: string}}
      - {name: currency, in: query, description: 'The currency for rows that have none. By default, the event''s.', schema: {type: string}}
      - {name: uses, in: query, description: 'The `uses` for rows that have none. In a file that Usher has exported, these stay unlimited.', schema: {type: integer, format: int64, minimum: 1, maximum: 10000}}
      - {name: valid_until, in: query, description: 'The `valid_until` for rows that have none.', schema: {type: string}}
      - {name: tickets, in: query, description: 'The `tickets` for rows that have none.', schema: {type: integer, format: int64, minimum: 1, maximum: 10000}}
      - {name: tickets_per_use, in: query, description: 'The `tickets_per_use` for rows that have none.', schema: {type: integer, format: int64, minimum: 1, maximum: 1000}}
      - {name: scope, in: query, description: 'The `scope` for rows that have none.', schema: {$ref: '#/components/schemas/VoucherScope'}}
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
            example: {items: [{code: FRIENDS, percent: 10}]}
          text/csv:
            schema: {type: string}
            example: |
              code,percent
              FRIENDS,10
      responses:
        '200':
          description: The result for each night. Check `rejected`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeriesResult'}
              example: {series: tour, rejected: 0, items: [{event_id: 'metalist:2030-05-01:19:30', event_date: '2030-05-01', show_time: '19:30', status: applied, changed: 1}]}
      x-errors: [unknown_event, idempotency_mismatch, too_many_vouchers, too_large, unsupported_media_type]
  /v1/events/{event_id}/series/vouchers/withdraw:
    post:
      operationId: withdrawSeriesVouchers
      tags: [Series]
      x-right: make
      summary: Withdraw vouchers from several nights
      description: |
        [Withdraws](/docs/api/events#withdraw-many-vouchers) the codes from each night that has them.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Nights'}
      - {$ref: '#/components/parameters/NightsFrom'}
      - {$ref: '#/components/parameters/NightsTo'}
      - {$ref: '#/components/parameters/NightsWeekday'}
      - {$ref: '#/components/parameters/NightsShowTime'}
      - {$ref: '#/components/parameters/NightsDryRun'}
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
            example: {items: [{code: FRIENDS}]}
          text/csv:
            schema: {type: string}
            example: |
              code
              FRIENDS
      responses:
        '200':
          description: The result for each night. Check `rejected`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeriesResult'}
              example: {series: tour, rejected: 0, items: [{event_id: 'metalist:2030-05-01:19:30', event_date: '2030-05-01', show_time: '19:30', status: applied, changed: 1}]}
      x-errors: [unknown_event, idempotency_mismatch, too_many_vouchers, too_large, unsupported_media_type]
  /v1/events/{event_id}/copy:
    post:
      operationId: copyEvent
      tags: [Series]
      x-right: make
      summary: Copy an event
      description: |
        Creates an event with the settings, blocks, channels and vouchers of this one, which need not be in a series. The copy is
        unpublished until it is complete. A retry with the same `Idempotency-Key` completes it. See
        [what is copied](/docs/reference/series#copies).
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EventCopy'}
            example: {event_date: '2030-05-08'}
      responses:
        '201':
          description: The new event. `warnings` says what could not be copied.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
              example:
                event_id: metalist:2030-05-08:19:30
                venue_id: metalist
                event_date: '2030-05-08'
                show_time: '19:30'
                timezone: UTC
                starts_at: '2030-05-08T19:30:00Z'
                chart_id: metalist
                chart_sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587
                hold_seconds: 480
                strategy: direct
                created_at: '2026-12-24T09:21:29.004Z'
                settings_version: 2
                epoch: 7c1e5a8d1aecfeb8944858e4f5fb03d2
                version: 2
                seats: {total: 39616, available: 39614, held: 0, booked: 0, blocked: 2}
                status: open
                warnings: []
      x-errors: [unknown_event, unknown_chart, unknown_seat, event_exists, event_deleted, quota_exceeded]
components:
  parameters:
    Nights: {name: night, in: query, description: 'Only these events. Repeatable.', schema: {type: array, items: {type: string}}}
    NightsFrom: {name: from, in: query, description: 'The first date. Without it, past nights are left out.', schema: {type: string, format: date}}
    NightsTo: {name: to, in: query, description: The last date., schema: {type: string, format: date}}
    NightsWeekday: {name: weekday, in: query, description: 'Only on these days, `mon` to `sun`. Repeatable.', schema: {type: array, items: {type: string}}}
    NightsShowTime: {name: show_time, in: query, description: 'Only at this time, such as `14:30`.', schema: {type: string}}
    NightsDryRun: {name: dry_run, in: query, description: 'Changes nothing, and shows what would happen. Quotas are not checked.', schema: {type: boolean, default: false}}
  schemas:
    Calendar:
      type: object
      required: [items]
      properties:
        series: {type: string, description: 'Absent if the event is in none. There are no items then.'}
        items: {type: array, items: {$ref: '#/components/schemas/CalendarEntry'}}
        next: {type: string, description: Absent on the last page.}
    CalendarEntry:
      type: object
      description: 'A night that is cancelled, or whose sale is over, has nothing left, and none of the fields after `left`.'
      required: [event_id, venue_id, event_date, starts_at, status, left]
      properties:
        event_id: {type: string}
        venue_id: {type: string}
        event_date: {type: string, format: date}
        show_time: {type: string}
        space: {type: string}
        starts_at: {type: string, format: date-time}
        unpublished: {type: boolean}
        status: {type: string, enum: [upcoming, on_sale, sold_out, sale_over, cancelled], description: '`upcoming` is before `onsale_at`.'}
        left: {type: integer, format: int64, description: The free seats and places of the general sale.}
        capacity: {type: integer, format: int64, description: All seats and places.}
        name: {type: string}
        onsale_at: {type: string, format: date-time}
        price: {$ref: '#/components/schemas/Money', description: 'The lowest price of one ticket with all fees, among the seats and places that are left.'}
        plus_tax: {type: boolean, description: A tax is added to `price`.}
        categories: {type: array, description: '`left` by category, in the order of the chart. They need not be the same seats on two nights, so read [a span](#read-what-is-free-throughout-a-span) for a stay.', items: {$ref: '#/components/schemas/CategoryCount'}}
        resale_closed: {type: boolean, description: 'The night [allows no listings for resale](/docs/api/waiting-list#restrict-resale) at the moment. Absent when false.'}
    CategoryCount:
      type: object
      required: [name, left]
      properties:
        name: {type: string}
        left: {type: integer, format: int64, description: The seats and places on general sale.}
    NightUnits:
      type: object
      required: [event_id, units, unassigned]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        ends_at: {type: string, format: date-time, description: 'When the next night becomes the [current one](/docs/reference/series#the-current-night). Absent if the event has no units.'}
        units: {type: array, items: {$ref: '#/components/schemas/Unit'}, description: In chart order.}
        unassigned: {type: array, items: {$ref: '#/components/schemas/Unassigned'}, description: In the order of their sale.}
    Unit:
      type: object
      required: [unit, area_id]
      properties:
        unit: {type: string}
        area_id: {type: string}
        booking_id: {type: string, description: Absent if the unit is free.}
    Unassigned:
      type: object
      description: The places of a booking in one area that have no unit yet.
      required: [booking_id, area_id, quantity]
      properties:
        booking_id: {type: string}
        area_id: {type: string}
        quantity: {type: integer, format: int64}
    Availability:
      type: object
      required: [event_id, through, events, status, categories, areas]
      properties:
        event_id: {type: string}
        through: {type: string}
        events: {type: integer, format: int64, description: How many events the span has.}
        status: {type: string, enum: [upcoming, on_sale, sold_out], description: 'A span is `upcoming`, and has nothing left, until the general sale of all its events has begun.'}
        onsale_at: {type: string, format: date-time, description: When an `upcoming` span goes on sale.}
        categories: {type: object, description: 'By the name of a category of the first event. Each counts its seats, and the places of its areas.', additionalProperties: {$ref: '#/components/schemas/SpanOffer'}}
        areas: {type: object, description: By `area_id`., additionalProperties: {$ref: '#/components/schemas/SpanOffer'}}
    SpanOffer:
      type: object
      required: [left]
      properties:
        left: {type: integer, format: int64, description: The seats and places that are free throughout.}
        amount: {$ref: '#/components/schemas/Money', description: 'What a quote for the cheapest of them would say, with all fees and taxes, and without a ticket type. Absent if none is left, or if no event has prices.'}
        max_amount: {$ref: '#/components/schemas/Money', description: 'The same for the most expensive of them. Absent if all cost the same.'}
    SeriesResult:
      type: object
      required: [series, rejected, items]
      properties:
        series: {type: string}
        dry_run: {type: boolean}
        rejected: {type: integer, format: int64, description: How many nights cannot take the change.}
        items: {type: array, description: The selected nights by date., items: {$ref: '#/components/schemas/NightResult'}}
        made: {type: array, description: The vouchers that got a generated code., items: {$ref: '#/components/schemas/CodedVoucher'}}
        warnings: {type: array, description: What was left out of a spreadsheet., items: {$ref: '#/components/schemas/Warning'}}
    NightResult:
      type: object
      required: [event_id, event_date, status]
      properties:
        event_id: {type: string}
        event_date: {type: string, format: date}
        show_time: {type: string}
        status: {type: string, enum: [applied, would_change, unchanged, skipped, rejected], description: 'A dry run has `would_change` or `unchanged` in place of `applied`.'}
        reason: {type: string, enum: [past, cancelled, out_of_scope], description: Why the night is skipped.}
        error: {$ref: '#/components/schemas/Problem', description: 'Why it is rejected, as for a request about this event alone. It lists at most 50 seats.'}
        changed: {type: integer, format: int64, description: 'Counts the seats and places that leave or return to general sale, the vouchers, or the differences in a dry run of settings.'}
        changes: {type: array, description: The first 50 of these differences., items: {$ref: '#/components/schemas/Difference'}}
        warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}}
    Difference:
      type: object
      description: 'Presales are below `presales`. Below `channels` and a name, `key` is `true` for a new key, and `seats_added` and `seats_removed` are counts.'
      required: [path]
      properties:
        path: {type: array, items: {type: string}, description: 'The setting, such as `["prices","Stalls"]`.'}
        from: {description: Its value now. Absent if it is added.}
        to: {description: Its new value. Absent if it is removed.}
    EventCopy:
      type: object
      description: 'All other fields are a merge patch on the source''s settings. It can have any [setting of a new event](/docs/api/events#create-an-event).'
      additionalProperties: true
      required: [event_date]
      properties:
        event_date: {type: string, format: date}
        copy_blocks: {type: boolean, default: true, description: 'Copies the blocks, and the seats and places of channels.'}
        copy_vouchers: {type: boolean, default: true, description: 'A voucher with `uses` or `tickets` is copied only if that limit counts for a series that has both events, or if `vouchers` names its code, as in `{"EARLYBIRD":{}}`.'}
        override: {type: boolean, default: false, description: 'Copies even if the chart lacks places that are blocked or in a channel. Otherwise a copy at the same venue gets 400 with the subcode `drops_settings`.'}
        allow_guessable: {type: boolean, default: false, description: 'Accepts [codes and keys that are easy to guess](/docs/reference/prices#guessable-codes).'}
        without_waiting_room: {type: boolean, default: false, description: 'Gives the copy no waiting room, neither the source''s nor that of its series.'}
