tags:
- name: Counter and till
  description: |
    Staff who serve customers in person hold seats with a route of their own, and then [book](/docs/api/bookings#pay-for-a-hold) them
    with the method `cash` or `card`. The `seller` of the booking names the till that has taken the money.

    | At the counter | |
    |---|---|
    | Waiting room | No admission is needed, and no place in the room is used |
    | Channels | Their seats can be sold by the channel's name, at the channel's prices |
    | Blocked seats | Cannot be held. [Allot](/docs/api/events#block-seats) them to a channel first, so that they are never on general sale |
    | Limits per holder | Apply. Give each customer a `holder_id` of their own |
    | Dates of the sale, ticket rules, the waiting list's priority | Apply, as for every reservation |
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
        The audit log records it as a routine action.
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
      x-errors: [seats_unavailable, version_conflict, limit_exceeded, claim_size, sold_whole, event_cancelled, orphan_seats, not_on_sale, no_seating_plan, holds_exhausted, channel_key_refused, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, tickets_missing, settings_changed, unknown_event, unknown_seat, unknown_area, idempotency_mismatch]
  /v1/counter/quotes:
    post:
      operationId: quoteAtCounter
      tags: [Counter and till]
      x-right: run
      summary: Price a selection at the counter
      description: |
        Works like [`POST /v1/quotes`](/docs/api/reservations#price-a-selection), but needs no admission to the event's waiting room.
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
      x-errors: [seats_unavailable, claim_size, no_seating_plan, channel_key_refused, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, tickets_missing, settings_changed, unknown_event, unknown_seat, unknown_area]
components:
  schemas:
    Counter:
      type: object
      required: [payment_methods]
      properties:
        payment_methods: {type: array, items: {type: string, enum: [cash, card]}}
