tags:
- name: Counter and till
  description: |
    Staff who serve customers in person hold seats and change holds with routes of their own, and then [book](/docs/api/bookings#pay-for-a-hold) them
    with the method `cash` or `card`. The `seller` of the booking names the till that has taken the money.

    | At the counter | |
    |---|---|
    | Waiting room | No admission is needed, and no place in the room is used |
    | Channels | Their seats can be sold by the channel's name, at the channel's prices |
    | Blocked seats | Cannot be held. [Allot](/docs/api/events#block-seats) them to a channel first, so that they are never on general sale |
    | Limits per holder | Apply. Give each customer a `holder_id` of their own |
    | Fees | Those with `"only":"counter"` apply instead of those with `"only":"online"`, and `waive_fees` leaves out any of them. A change of the hold through the ordinary route gets the online fees, unless it only gives seats back |
    | Dates of the sale, dates and caps of ticket types, ticket rules, the waiting list's priority | Apply, as for every reservation |

    ## Tills

    A till is a name, in any letter case: the `seller` of payments and the `by` of [payouts](/docs/api/bookings#record-a-payout). Both default to the
    caller's name. Its [report](#read-a-tills-report) adds up the [ledgers](/docs/api/bookings#the-ledger) of all events in the
    caller's scope, and its [closing](#close-a-till) records what was counted.

    - A payment counts when it is made, and stays in its span if the booking is cancelled later.
    - A refund counts when it is paid out, against the till that pays it, under the payout's `with` or else the payment's method.
      Refunds that are still owed, and those that a provider makes, are in no till.
    - Tax counts with its money. A move that changes only the tax is a `tax_adjustment` with the amount 0, in the till of the sale. So is the change of tax in money that an exchange takes to a night with other rates. A surcharge that is refunded with other tax than it collected gets [one too](/docs/reference/prices#several-payments).
    - Each span begins where the till's last closing ended. Callers who have no venue in common have separate tills, even under one
      name.
    - A closing covers only the venues of whoever makes it. If you can see more venues than the last closing covered, your
      report also includes their money since they were last closed.
    - Closings are entries of the [audit log](/docs/operations/security#audit-log), and are retained as long as its other changes.

    Usher is not a certified till, which France, Italy and other countries require, and it issues no invoices.
paths:
  /v1/counter:
    get:
      operationId: counter
      tags: [Counter and till]
      x-right: run
      summary: Read the counter's payment methods
      description: |
        Returns which of `cash` and `card` the [operator has enabled](/docs/operations/payments#payment-providers).
      responses:
        '200':
          description: What the counter can take.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Counter'}
              example: {payment_methods: [cash, card]}
  /v1/counter/reservations:
    post:
      operationId: reserveAtCounter
      tags: [Counter and till]
      x-right: run
      summary: Hold seats at the counter
      description: |
        Works like [`POST /v1/reservations`](/docs/api/reservations#hold-seats), but needs no admission to the event's waiting room.
        The hold has the counter's [fees](/docs/api/events#fee), except those in `waive_fees`. The audit log records it as a routine
        action, or [as a change](/docs/operations/security#audit-log) if it waives fees.
      parameters:
      - {name: channel, in: query, schema: {type: string}, description: 'The name of a channel whose seats the hold may have.'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/HoldRequest'}
            example: {event_id: 'metalist:2030-05-01:19:30', best: {quantity: 2}, holder_id: counter-8f3a}
      responses:
        '201':
          description: The seats are held.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
              example: {hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], holder_id: counter-8f3a, status: held, fencing_token: 7, expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:00:00Z', version: 31}
      x-errors: [seats_unavailable, places_promised, version_conflict, limit_exceeded, claim_size, sold_whole, event_cancelled, orphan_seats, not_on_sale, no_seating_plan, holds_exhausted, channel_key_refused, unknown_package, not_in_package, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, tickets_missing, ticket_type_sold_out, ticket_type_not_on_sale, settings_changed, unknown_event, unknown_seat, unknown_area, unknown_item, out_of_stock, idempotency_mismatch]
  /v1/counter/reservations/{hold_id}:
    patch:
      operationId: changeHoldAtCounter
      tags: [Counter and till]
      x-right: run
      summary: Change a hold at the counter
      description: |
        Works like [`PATCH /v1/reservations/{hold_id}`](/docs/api/reservations#change-a-hold), but needs no admission, and no key for the
        channel that the hold already has seats of. If the change only gives seats back, ticket rules, `min_per_claim` and the orphan
        rule do not apply. The audit log records it as a routine action, or as a change if it names fees in `waive_fees`.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      - {name: channel, in: query, schema: {type: string}, description: 'The name of a channel whose seats the change may add.'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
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
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
              example: {hold_id: hold_9q2m, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2, west-1-1-3], holder_id: counter-8f3a, status: held, fencing_token: 9, held_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:02:10Z', version: 44}
      x-errors: [not_changeable, prices_changed, seats_unavailable, places_promised, limit_exceeded, claim_size, sold_whole, event_cancelled, orphan_seats, not_on_sale, no_seating_plan, holds_exhausted, channel_key_refused, unknown_package, not_in_package, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, tickets_missing, ticket_type_sold_out, ticket_type_not_on_sale, settings_changed, unknown_hold, unknown_event, unknown_seat, unknown_area, unknown_item, out_of_stock, hold_expired, already_booked, stale_fencing_token, payment_in_progress, idempotency_mismatch, hold_not_accepted]
  /v1/counter/quotes:
    post:
      operationId: quoteAtCounter
      tags: [Counter and till]
      x-right: run
      summary: Price a selection at the counter
      description: |
        Works like [`POST /v1/quotes`](/docs/api/reservations#price-a-selection), but needs no admission to the event's waiting room.
        The quote has the counter's fees, except those in `waive_fees`.
      parameters:
      - {name: channel, in: query, schema: {type: string}, description: 'The name of a channel whose seats and prices the quote may have.'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QuoteRequest'}
            example: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1]}
      responses:
        '200':
          description: What the places cost now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Quote'}
              example: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1], amount: {amount: 4500, currency: EUR}, price: {places: [{seat_id: west-1-1-1, price: {amount: 4500, currency: EUR}}]}}
      x-errors: [seats_unavailable, claim_size, no_seating_plan, channel_key_refused, unknown_package, not_in_package, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, tickets_missing, ticket_type_sold_out, ticket_type_not_on_sale, settings_changed, unknown_event, unknown_seat, unknown_area, unknown_item, out_of_stock]
  /v1/till/report:
    get:
      operationId: tillReport
      tags: [Counter and till]
      x-right: read
      summary: Read a till's report
      description: |
        Returns what a seller has taken and paid out from `from` until before `to`. The read is linearizable. CSV has a row for each
        item, or with `entries` for each entry.
      parameters:
      - {name: seller, in: query, schema: {type: string, maxLength: 128}, description: 'The till. Defaults to your name.', example: till 2}
      - {name: from, in: query, schema: {type: string, format: date-time}, description: 'Defaults to the end of the last closing up to `to`. Without one, the span has no beginning.'}
      - {name: to, in: query, schema: {type: string, format: date-time}, description: Defaults to now.}
      - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: 'The most entries to list: by default 100, and all in a file. The items always cover the whole span.'}
      - {name: format, in: query, schema: {type: string, enum: [json, csv, xlsx]}, description: 'An alternative to the `Accept` header.'}
      - {name: entries, in: query, schema: {type: boolean}, description: 'For CSV and XLSX: lists the entries in place of the items.'}
      - {name: bom, in: query, schema: {type: boolean}, description: 'Starts CSV with a byte order mark, for Excel.'}
      - {$ref: '#/components/parameters/Readable'}
      responses:
        '200':
          description: The report.
          headers:
            Content-Disposition: {description: The file name for downloads., schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TillReport'}
              example:
                seller: till 2
                to: '2026-12-24T18:00:00Z'
                items: [{method: cash, currency: EUR, tickets: 2, paid: 9000, paid_out: 0, net: 9000}]
                entries: [{at: '2026-12-24T10:01:00Z', type: sale, booking_id: book_9x2m, event_id: 'metalist:2030-05-01:19:30', tickets: 2, method: cash, currency: EUR, amount: 9000}]
                entry_count: 1
            text/csv: {schema: {type: string}}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string, format: binary}}
      x-errors: [not_acceptable]
  /v1/till/closings:
    post:
      operationId: closeTill
      tags: [Counter and till]
      x-right: run
      summary: Close a till
      description: |
        Records the counts beside the sums from the ledgers, with the caller's name and the `Usher-Reason`. Send the `from` and `to`
        of the report that was counted against: later sales then belong to the next span. A closing cannot be changed or undone.

        The same request by the same caller returns the first closing, so it is safe to retry. If somebody else has closed the till
        meanwhile, the response is 409 [`till_closed`](/docs/api/errors#till_closed).
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TillClosingRequest'}
            example: {seller: till 9, to: '2026-01-24T18:00:00Z', counts: [{method: cash, currency: EUR, float: 10000, counted: 10000}]}
      responses:
        '201':
          description: The till is closed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TillClosing'}
              example:
                seller: till 9
                to: '2026-01-24T18:00:00Z'
                items: [{method: cash, currency: EUR, float: 10000, counted: 10000, paid: 0, paid_out: 0, expected: 10000, difference: 0}]
                closed_at: '2026-12-24T18:04:00Z'
      x-errors: [till_closed]
    get:
      operationId: tillClosings
      tags: [Counter and till]
      x-right: read
      summary: List a till's closings
      description: |
        Returns the closings, newest first, except those that cover venues beyond the caller's. CSV has a row for each count.
      parameters:
      - {name: seller, in: query, schema: {type: string, maxLength: 128}, description: 'The till. Defaults to your name.', example: till 9}
      - {name: until, in: query, schema: {type: string, format: date-time}, description: 'Only closings whose `to` is at most this. Send the `from` of the last item to get the next page.'}
      - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: 'By default 100, and all in a file.'}
      - {name: format, in: query, schema: {type: string, enum: [json, csv, xlsx]}, description: 'An alternative to the `Accept` header.'}
      - {name: bom, in: query, schema: {type: boolean}, description: 'Starts CSV with a byte order mark, for Excel.'}
      - {$ref: '#/components/parameters/Readable'}
      responses:
        '200':
          description: The closings.
          headers:
            Content-Disposition: {description: The file name for downloads., schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TillClosingList'}
            text/csv: {schema: {type: string}}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string, format: binary}}
      x-errors: [not_acceptable]
components:
  schemas:
    Counter:
      type: object
      required: [payment_methods]
      properties:
        payment_methods: {type: array, items: {type: string, enum: [cash, card]}}
    TillReport:
      type: object
      required: [seller, to, items, entries, entry_count]
      properties:
        seller: {type: string}
        from: {type: string, format: date-time, description: Absent if the span has no beginning.}
        to: {type: string, format: date-time}
        items: {type: array, items: {$ref: '#/components/schemas/TillItem'}, description: 'One for each currency and payment method, cash first.'}
        entries: {type: array, items: {$ref: '#/components/schemas/TillEntry'}, description: Newest first.}
        entry_count: {type: integer, description: 'How many entries the span has, regardless of `limit`.'}
        last_closing: {$ref: '#/components/schemas/TillClosing', description: 'The last closing up to `to`, if you may see it.'}
        closed_until: {type: string, format: date-time, description: 'The end of the last closing up to `to`, even of one that you may not see.'}
    TillItem:
      type: object
      description: 'Amounts are in minor units of `currency`.'
      required: [method, currency, tickets, paid, paid_out, net]
      properties:
        method: {type: string}
        currency: {type: string}
        tickets: {type: integer, description: 'Tickets sold, including those that were cancelled later. Events without prices have no ledgers, and are not counted.'}
        paid: {type: integer, format: int64, description: 'Sales, and surcharges for moves.'}
        paid_out: {type: integer, format: int64}
        net: {type: integer, format: int64, description: '`paid` minus `paid_out`. It includes tax, and can be negative.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `net`. Absent if no entry has any.'}
    TillEntry:
      type: object
      description: A multi-event booking has an entry for each event's share.
      required: [at, type, booking_id, event_id, tickets, method, currency, amount]
      properties:
        at: {type: string, format: date-time}
        type: {type: string, enum: [sale, move, payout, tax_adjustment]}
        booking_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        tickets: {type: integer, description: '0 unless it is a sale.'}
        method: {type: string}
        currency: {type: string}
        amount: {type: integer, format: int64, description: 'In minor units. Negative for a payout.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `amount`, so it is negative for a payout.'}
    TillClosingRequest:
      type: object
      additionalProperties: false
      required: [to, counts]
      properties:
        seller: {type: string, maxLength: 128, description: 'The till. Defaults to your name.'}
        from: {type: string, format: date-time, description: 'Must be the end of the last closing, which is the default. A first closing may begin at any time.'}
        to: {type: string, format: date-time, description: A time that has passed.}
        counts: {type: array, maxItems: 12, items: {$ref: '#/components/schemas/TillCount'}, description: 'Each `cash` and `card` item of the report that has moved money or tax needs one.'}
    TillCount:
      type: object
      description: 'Amounts are in minor units of `currency`.'
      additionalProperties: false
      required: [method, currency, counted]
      properties:
        method: {type: string, enum: [cash, card]}
        currency: {type: string}
        float: {type: integer, format: int64, minimum: 0, default: 0, description: What was in the drawer at the beginning of the span.}
        counted: {type: integer, format: int64, description: 'What is in the drawer, with the float, or the card terminal''s total. Only a card total can be negative.'}
    TillClosing:
      type: object
      required: [seller, to, items, closed_at]
      properties:
        seller: {type: string}
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
        items: {type: array, items: {$ref: '#/components/schemas/TillBalance'}}
        closed_at: {type: string, format: date-time}
        closed_by: {type: string, description: 'The name of the person or key. Absent on a server without keys.'}
        reason: {type: string}
        tax_omitted: {type: boolean, description: 'The items lack `tax`, because a closing has room for only about 15 rates. The report for `from` and `to` has it.'}
    TillBalance:
      type: object
      description: 'A [count](#tillcount), with the sums that the ledgers had at the closing.'
      required: [method, currency, float, counted, paid, paid_out, expected, difference]
      properties:
        method: {type: string, enum: [cash, card]}
        currency: {type: string}
        float: {type: integer, format: int64}
        counted: {type: integer, format: int64}
        paid: {type: integer, format: int64}
        paid_out: {type: integer, format: int64}
        expected: {type: integer, format: int64, description: '`float` plus `paid` minus `paid_out`.'}
        difference: {type: integer, format: int64, description: '`counted` minus `expected`.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `paid` minus `paid_out`.'}
    TillClosingList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/TillClosing'}}
