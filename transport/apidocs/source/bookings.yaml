tags:
- name: Bookings
  description: |
    A booking is a [hold](/docs/api/reservations) that was paid. Usher reserves the money at a payment provider, books the seats,
    and only then takes the money. So nobody pays without getting seats, nor the other way round.

    ## Payment methods

    Which ones there are is the [operator's choice](/docs/operations/payments#payment-providers). Send an `Idempotency-Key` with
    all of them. If the answer is lost, repeat the call: it joins the payment, and pays only once.

    ### Try it out

    `sandbox` takes no money. With `outcome` it fails in all the ways in which a payment can.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-1

    {"hold_id": "hold_7f3k", "payment": {"method": "sandbox"}}
    ```

    ### Take the money yourself

    With `external` the shop first takes the money, and then books with its own `reference` of the payment. Give the money back if
    the answer is an error (4xx), or if the payment ends as `returned`. After a cancellation, `refunded` of the booking says how
    much is to go back. Usher believes this call, so [only your own servers](/docs/operations/payments#payment-providers) may make it.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-2

    {"hold_id": "hold_7f3k",
     "payment": {"method": "external", "reference": "order-4711",
                 "amount": {"amount": 24000, "currency": "EUR"}}}
    ```

    ### Cards with Stripe

    Stripe.js makes a `payment_method` of the card in the buyer's page.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-3

    {"hold_id": "hold_7f3k",
     "payment": {"method": "stripe", "payment_method": "pm_card_visa",
                 "return_url": "https://shop.example/tickets"}}
    ```

    If the bank wants to hear from the buyer, the answer is 202, and `payment.next` says how. With `return_url` it has the `url`
    of the page to open. Without, give its `client_secret` to `stripe.handleNextAction`. Then [follow the
    payment](#follow-a-payment). A test card that needs this is

    ```http
    POST /v1/bookings
    Idempotency-Key: order-4

    {"hold_id": "hold_7f3k",
     "payment": {"method": "stripe",
                 "payment_method": "pm_card_authenticationRequired",
                 "return_url": "https://shop.example/tickets"}}
    ```

    Stripe's Payment Element gives a confirmation token instead. [`<usher-checkout>`](/docs/reference/components#stripe) uses that:

    ```http
    POST /v1/bookings
    Idempotency-Key: order-4b

    {"hold_id": "hold_7f3k",
     "payment": {"method": "stripe", "confirmation_token": "ctoken_1Qx7Tk2e"}}
    ```

    ## Follow a payment

    After a 202 the payment goes on by itself, even if nobody asks. To learn how it ends, [read the
    hold](/docs/api/reservations#read-a-hold) once a second, or follow it over the [websocket](/docs/api/live), until its
    `payment.status` is neither `pending` nor `late`. The hold shows its newest payment until 24 hours after that ended.

    | hold | `payment.status` | means |
    |---|---|---|
    | `paying` | `pending` | the provider has not answered, or waits for the buyer. `expires_at` is put off by [`--payment-grace`](/docs/operations/payments#payment-providers) (30 s) at most |
    | `booked` | `succeeded` | `booking_id` is the booking |
    | `released` | `declined` | `reason` says why, for people, and `decline_code` for programs. The seats are on sale again |
    | `held` | `failed` | `reason` says why, for people. Nothing was taken. Pay again, with the same `Idempotency-Key` or another |
    | `expired`, `released` | `late` | the hold ended first. Usher finds out what became of the money, or whether the seats of several events can be had again |
    | `expired`, `released` | `succeeded`, with `"late":true` | the money came, all seats were still free, and they are booked: `booking_id` |
    | `expired`, `released` | `returning`, then `returned` | there is no booking; the money goes back, has gone back |

    A hold that is being paid cannot be extended, or paid in another way. The same call with its `Idempotency-Key` joins the
    payment, also while its money is `late`. Releasing the hold is allowed: then the money goes back.

    This payment takes five seconds, as if a buyer had to confirm it:

    ```http
    POST /v1/bookings

    {"hold_id": "hold_7f3k", "payment":
      {"method": "sandbox", "outcome": "pending", "delay_ms": 5000}}
    ```

    ```json
    {"hold_id": "hold_7f3k", "status": "paying", …,
     "payment": {"status": "pending", "method": "sandbox",
                 "amount": {"amount": 24000, "currency": "EUR"},
                 "next": {"type": "sandbox", "delay_ms": 5000}}}
    ```

    ## Your own order

    Besides `payment`, a booking takes what your shop wants to remember with it: `order_reference`, its own number; `email`; `names`
    of those who will use the seats; and up to 50 free fields as `metadata`. They are stored together with the sale, also if the money
    comes late. [Find](#list-bookings) bookings by any of them, and [correct](#correct-an-order) them later. Whoever may read the
    booking sees them.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-5

    {"hold_id": "hold_7f3k", "payment": {"method": "sandbox"},
     "order_reference": "W-4711", "email": "ada@example.org",
     "names": {"west-1-1-1": "Ada Lovelace"}, "metadata": {"crm_id": 12}}
    ```

    They are personal data. They are in the memory and the data folder of each node, and in backups. To remove them, set them to
    `null`: they are then gone from memory at once, from the data folders after the next two snapshots, and from backups when you
    delete these. What was sent with a payment that made no booking is removed after 30 days.

    ## Whose booking

    A call that names a holder, in the header `Usher-Holder` or as `holder_id`, sees and cancels only that holder's bookings;
    others are 404 [`unknown_booking`](/docs/api/errors#unknown_booking). If both name one, it must be the same. A call that names
    nobody is an operator's, and sees all.
paths:
  /v1/bookings:
    post:
      operationId: book
      tags: [Bookings]
      x-right: buy
      summary: Pay for a hold
      description: |
        Pays for a hold in one of several [ways](#payment-methods), and books its seats.

        | answer | the payment | the hold |
        |---|---|---|
        | 201 | has succeeded | is booked |
        | 202 | goes on, and you [follow it](#follow-a-payment): the provider has not answered within 10 s, or the buyer has to do something first | is kept meanwhile |
        | 402 [`payment_declined`](/docs/api/errors#payment_declined) | was declined | is released |
        | 422 [`payment_failed`](/docs/api/errors#payment_failed), [`amount_mismatch`](/docs/api/errors#amount_mismatch) | could not be made, and nothing was taken | is held as before |
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BookRequest'}
            example: {hold_id: hold_7f3k, payment: {method: sandbox}}
      responses:
        '201':
          description: The seats are booked.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
              example:
                booking_id: book_9x2m
                hold_id: hold_7f3k
                event_id: 'metalist:2030-05-01:19:30'
                seat_ids: [west-1-1-1, west-1-1-2]
                holder_id: ada
                payment_id: sandbox_5d0c
                payment_method: sandbox
                payment_status: captured
                amount: {amount: 24000, currency: EUR}
                tickets:
                - {ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, price: {amount: 12000, currency: EUR}}
                - {ticket_id: tkt_p61z, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-2, section: west-1, row: '1', number: '2', category: premium, price: {amount: 12000, currency: EUR}}
                status: booked
                booked_at: '2026-12-24T10:02:11Z'
                version: 33
        '202':
          description: The payment goes on. This is the hold, with its `payment`; if it cannot be read now, it has only its `hold_id`.
          headers:
            Location: {description: The address of the hold., schema: {type: string}}
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
      x-errors:
      - payment_declined
      - payment_failed
      - amount_mismatch
      - payment_in_progress
      - unknown_hold
      - hold_expired
      - stale_fencing_token
      - already_booked
      - idempotency_mismatch
    get:
      operationId: bookings
      tags: [Bookings]
      x-right: read-own
      summary: List bookings
      description: |
        The bookings of an event or of a holder, by event, the oldest first. A booking over several events is whole in the list of
        each, and once in its holder's.

        Or those with an `order_reference`, an `email`, a `name` or a field of the `metadata`, in the order in which they got these.
        Letter case and blanks do not matter. All that you name must match, and you must name at least one.

        JSON comes in pages. The other formats have all bookings, streamed. At most 4 such lists are sent at once, then the
        answer is 503 [`overloaded`](/docs/api/errors#overloaded). If a list cannot be sent to its end, the connection breaks
        off. Bookings that are made while it is sent may be missing from it.

        **NDJSON** has a booking a line, with every text as it is: take it for programs.

        **CSV** is for spreadsheets. It has a line for each ticket (in an event's list, of that event), and one for each booking
        without tickets:

        ```text
        booking_id, event_id, holder_id, status, payment_status,
        payment_method, payment_id, booked_at, cancelled_at,
        ticket_id, seat_id, area_id, section, row, number, category,
        price, currency, price_text, ticket_type, name, order_reference, email, metadata, imported, checked_in_at
        ```

        `price` is in minor units, `price_text` is for people (`45.00 EUR`). A spreadsheet could run some texts as formulas. So a
        `'` is put before `=`, `+`, `-`, `@`, a tab or a line end that stands at the start of a cell or after a semicolon. New
        columns come at the end.
      parameters:
      - name: event_id
        in: query
        schema: {$ref: '#/components/schemas/EventID'}
        example: metalist:2030-05-01:19:30
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - name: order_reference
        in: query
        schema: {type: string, minLength: 1}
        example: W-4711
      - name: email
        in: query
        schema: {type: string, minLength: 1}
      - name: name
        in: query
        description: 'Some words of one of the `names`, in any order.'
        schema: {type: string, minLength: 1}
      - name: metadata
        in: query
        description: 'A key, a colon, and the value.'
        schema: {type: string, minLength: 3}
        example: 'crm_id:12'
      - name: status
        in: query
        schema: {type: string, enum: [booked, cancelled]}
      - name: limit
        in: query
        description: The length of a page of JSON.
        schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}
      - name: after
        in: query
        description: '`next` of the page before.'
        schema: {type: string}
      - name: format
        in: query
        description: 'Says the same as the header `Accept`.'
        schema: {type: string, enum: [json, ndjson, csv], default: json}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The bookings.
          headers:
            Content-Disposition: {description: 'Names the file in which a browser saves NDJSON or CSV.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BookingPage'}
              example:
                items:
                - {booking_id: book_9x2m, hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1], holder_id: ada, payment_id: sandbox_5d0c, payment_method: sandbox, payment_status: captured, status: booked, booked_at: '2026-12-24T10:02:11Z'}
                next: AQAAAAEAAAAB
            application/x-ndjson:
              schema: {$ref: '#/components/schemas/Booking'}
            text/csv:
              schema: {type: string}
      x-errors: [unknown_event, not_acceptable]
  /v1/bookings/import:
    post:
      operationId: importBookings
      tags: [Bookings]
      x-right: run
      summary: Import bookings
      description: |
        Stores up to 1,000 bookings that another system has made, with their own numbers and dates. Each is imported or not for
        itself; the event's limits and times of sale do not count. What was imported before, by its event and `order_reference`, is left
        as it is: after an error, send the same again. `usher bookings import` reads them from a spreadsheet.

        An import takes its time, so that claims and current bookings do not wait. The [feed](/docs/api/feed) has imported bookings as
        `booking.imported`, with `imported`; webhooks leave these out, unless the server has `--hook-imported`.

        Usher did not take their money, so it cannot return it: their `payment_status` is `elsewhere`. If you cancel one, its seats are on
        sale again, and `to_return` is what the buyer is to get back from where it was paid.
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ImportRequest'}
            example: {items: [{event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-2-1], order_reference: '1001', booked_at: '2025-11-30T18:05:00Z', amount: {amount: 12000, currency: EUR}, payment_id: TX-1, email: ada@example.org}]}
      responses:
        '200':
          description: A result for each item, in their order.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Imported'}
              example: {items: [{order_reference: '1001', status: imported, booking_id: book_9x2m}]}
      x-errors: [unknown_event, too_large]
  /v1/bookings/{booking_id}:
    get:
      operationId: booking
      tags: [Bookings]
      x-right: read-own
      summary: Read a booking
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The booking as it stands.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
              example:
                booking_id: book_9x2m
                hold_id: hold_7f3k
                event_id: 'metalist:2030-05-01:19:30'
                seat_ids: [west-1-1-1]
                holder_id: ada
                payment_id: sandbox_5d0c
                payment_method: sandbox
                payment_status: captured
                amount: {amount: 12000, currency: EUR}
                tickets:
                - {ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, price: {amount: 12000, currency: EUR}}
                status: booked
                booked_at: '2026-12-24T10:02:11Z'
      x-errors: [unknown_booking]
    patch:
      operationId: correctOrder
      tags: [Bookings]
      x-right: run
      summary: Correct an order
      description: |
        Changes [what your shop has stored](#your-own-order) with the booking. What is not named stays, and `null` removes
        ([RFC 7396](https://www.rfc-editor.org/rfc/rfc7396)). The feed then has the booking as `booking.changed`.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OrderChange'}
            example: {email: ada@example.com, metadata: {crm_id: null}}
      responses:
        '200':
          description: The booking.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
      x-errors: [unknown_booking, idempotency_mismatch]
    delete:
      operationId: cancelAll
      tags: [Bookings]
      x-right: run
      summary: Cancel a booking
      description: Cancels all of it. The seats are on sale again, and their money goes back by itself. Repeating it is no error.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: The booking, which is cancelled.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
              example:
                booking_id: book_9x2m
                hold_id: hold_7f3k
                event_id: 'metalist:2030-05-01:19:30'
                seat_ids: [west-1-1-1]
                holder_id: ada
                payment_id: sandbox_5d0c
                payment_method: sandbox
                payment_status: refunded
                amount: {amount: 12000, currency: EUR}
                refunded: {amount: 12000, currency: EUR}
                status: cancelled
                booked_at: '2026-12-24T10:02:11Z'
                cancelled_at: '2026-12-24T10:40:00Z'
                version: 65
      x-errors: [unknown_booking, idempotency_mismatch]
  /v1/bookings/{booking_id}/cancel:
    post:
      operationId: cancel
      tags: [Bookings]
      x-right: run
      summary: Cancel some seats
      description: |
        Cancels some of the seats and places, or without `seat_ids` and `areas` all of them. They are on sale again, and their
        money goes back by itself: `payment_status` says how far it is, and `refunded` how much it is.

        Seats that are not the booking's are refused with 400 [`bad_request`](/docs/api/errors#bad_request), and nothing is
        cancelled. A booking over several events can only be cancelled as a whole.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CancelRequest'}
            example: {seat_ids: [west-1-1-2]}
      responses:
        '200':
          description: The booking, with what is left of it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
              example:
                booking_id: book_9x2m
                hold_id: hold_7f3k
                event_id: 'metalist:2030-05-01:19:30'
                seat_ids: [west-1-1-1]
                holder_id: ada
                payment_id: sandbox_5d0c
                payment_method: sandbox
                payment_status: captured
                amount: {amount: 24000, currency: EUR}
                refunded: {amount: 12000, currency: EUR}
                tickets:
                - {ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, price: {amount: 12000, currency: EUR}}
                status: booked
                booked_at: '2026-12-24T10:02:11Z'
                version: 64
      x-errors: [unknown_booking, unknown_seat, unknown_area, refund_too_high, idempotency_mismatch]
  /v1/bookings/{booking_id}/move:
    post:
      operationId: moveBooking
      tags: [Bookings]
      x-right: run
      summary: Move a booking to other seats
      description: |
        Gives the booking other seats, in place of some or all that it has. It gets all of them, or nothing changes. The old
        seats stay until that has succeeded. Then they are on sale again, and the new ones have [new tickets](#ticket).

        Ticket types, names and check-ins go with their seats, and the booking gets a new `hold_id`.

        A new seat costs what it costs today, less what a voucher took off the old one. If both seats have the same price today, no
        money changes hands, whatever was paid. If the new seats cost less than was paid for the old ones, the difference goes back by
        itself. If they cost more, `payment` pays the difference:

        | answer | |
        |---|---|
        | 200 | The booking has its new seats. |
        | 202 | The payment goes on, and the booking still has its old seats. `payment` is as in [paying for a hold](#pay-for-a-hold). Send the same request with the same `Idempotency-Key` again for the result. |
        | 402 [`payment_required`](/docs/api/errors#payment_required) | There is no `payment`. `amount` says what is to be paid. |
        | 402 [`payment_declined`](/docs/api/errors#payment_declined) | Nothing was changed. |
        | 409 [`seats_unavailable`](/docs/api/errors#seats_unavailable) | One of the seats is taken. Nothing was changed. |

        `seats` can also name areas: `{"A-1": "pit"}` moves from a seat to a place in the area `pit`. Limits for holders, rules
        about single seats, and the times of the sale do not count. A table that is sold whole is given and taken whole. A
        booking over several events cannot be moved.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/MoveRequest'}
            example: {seats: {west-1-1-1: west-1-4-7}, payment: {method: sandbox}}
      responses:
        '200':
          description: The booking, with its new seats.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
              example:
                booking_id: book_9x2m
                hold_id: hold_c02d
                event_id: 'metalist:2030-05-01:19:30'
                seat_ids: [west-1-4-7]
                holder_id: ada
                payment_id: sandbox_5d0c
                payment_method: sandbox
                payment_status: captured
                amount: {amount: 15000, currency: EUR}
                tickets:
                - {ticket_id: tkt_b83q, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-4-7, section: west-1, row: '4', number: '7', category: premium, price: {amount: 15000, currency: EUR}}
                status: booked
                booked_at: '2026-12-24T10:02:11Z'
                version: 64
        '202':
          description: The payment of the difference goes on.
          headers:
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
      x-errors:
      - payment_required
      - payment_declined
      - payment_failed
      - payment_in_progress
      - seats_unavailable
      - booking_changed
      - event_cancelled
      - unknown_booking
      - unknown_seat
      - unknown_area
      - idempotency_mismatch
components:
  parameters:
    BookingID:
      name: booking_id
      in: path
      required: true
      schema: {type: string}
      example: book_9x2m
    OfHolder:
      name: holder_id
      in: query
      description: "Only this holder's bookings: [whose booking](#whose-booking)."
      schema: {type: string, minLength: 1, maxLength: 128}
  schemas:
    BookRequest:
      type: object
      additionalProperties: false
      required: [hold_id, payment]
      properties:
        hold_id: {type: string}
        fencing_token: {type: integer, format: int64, minimum: 1, description: 'That of the hold; of several events, that of the first. Needed for leases only.'}
        fencing_tokens: {$ref: '#/components/schemas/FencingTokens'}
        payment: {$ref: '#/components/schemas/PaymentRequest'}
        order_reference: {type: string, maxLength: 128, description: "Your shop's own number. Several bookings may have the same."}
        names: {$ref: '#/components/schemas/SeatNames'}
        email: {type: string, maxLength: 254}
        metadata: {$ref: '#/components/schemas/Metadata'}
    SeatNames:
      type: object
      description: 'Who will use the seats, by `seat_id`: up to 128 bytes each.'
      additionalProperties: {type: string}
    Metadata:
      type: object
      description: 'Up to 50 free fields. A key has up to 64 bytes and no colon. A value is a text of up to 512 bytes, a number, `true` or `false`. With the names they have up to 32 KB.'
      additionalProperties: true
    OrderChange:
      type: object
      additionalProperties: false
      properties:
        order_reference: {oneOf: [{type: string, maxLength: 128}, {type: 'null'}]}
        names: {oneOf: [{type: object, additionalProperties: {oneOf: [{type: string}, {type: 'null'}]}}, {type: 'null'}]}
        email: {oneOf: [{type: string, maxLength: 254}, {type: 'null'}]}
        metadata: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}
    ImportRequest:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ImportItem'}, minItems: 1, maxItems: 1000}
        dry_run: {type: boolean, default: false, description: Only check the items. Those that could be imported are `valid`.}
    ImportItem:
      type: object
      description: 'All seats of an order for one event. It has `seat_ids`, `areas` or both.'
      additionalProperties: false
      required: [event_id, order_reference]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, maxItems: 1000}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Default: the `email` or, without one, the `order_reference`.'}
        booked_at: {type: string, format: date-time, description: 'When it was sold. Default: now.'}
        amount: {$ref: '#/components/schemas/Money', description: What was paid for all of it.}
        payment_id: {type: string, maxLength: 200, description: "The payment's id where it was made."}
        order_reference: {type: string, minLength: 1, maxLength: 128, description: "The order's number in the other system."}
        names: {$ref: '#/components/schemas/SeatNames'}
        email: {type: string, maxLength: 254}
        metadata: {$ref: '#/components/schemas/Metadata'}
    Imported:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ImportedItem'}}
    ImportedItem:
      type: object
      required: [order_reference, status]
      properties:
        order_reference: {type: string}
        status: {type: string, enum: [imported, exists, valid, failed], description: 'It `exists` if it was imported before.'}
        booking_id: {type: string, description: Of a booking that was imported now or before.}
        error: {type: object, description: 'Why it failed.', required: [code, detail], properties: {code: {type: string, description: 'One of [these](/docs/api/errors).'}, detail: {type: string, description: For people.}}}
    PaymentRequest:
      type: object
      description: How to pay. It has at most 2,048 bytes. Fields of another method are refused.
      additionalProperties: false
      required: [method]
      properties:
        method: {type: string, description: 'Who takes the money: [payment methods](#payment-methods).'}
        outcome: {type: string, enum: [decline, timeout, late, twice, pending, capture_fail], description: 'Of `sandbox`: what is to go wrong. `decline` refuses the money, `timeout` never answers, `late` takes it at once and answers after the delay, `twice` is charged two times under one key, `pending` waits for the delay as if for the buyer, `capture_fail` cannot take what it reserved.'}
        delay_ms: {type: integer, format: int64, minimum: 0, maximum: 60000, description: 'Of `sandbox`: how long that takes. Default: 12,000 for `late`, 3,000 for `pending`, else 0.'}
        reference: {type: string, minLength: 1, maxLength: 64, description: "Of `external`, and needed: the shop's own name of the payment, in printable ASCII."}
        amount: {$ref: '#/components/schemas/Money', description: 'Of `external`: what was taken. It must then be what the seats cost, of all events together.'}
        payment_method: {type: string, maxLength: 255, description: 'Of `stripe`: the id that Stripe.js gave, `pm_…`. Either this or the next is needed.'}
        confirmation_token: {type: string, maxLength: 255, description: 'Of `stripe`: the id that `stripe.createConfirmationToken` gave, `ctoken_…`. Give the elements `captureMethod: "manual"` and `paymentMethodTypes: ["card"]`.'}
        return_url: {type: string, format: uri, maxLength: 1024, description: 'Of `stripe`: where the bank sends the buyer back to.'}
    HoldPayment:
      type: object
      description: 'A payment of a hold. [Its status](#follow-a-payment) says how it stands.'
      required: [status, method]
      properties:
        status: {type: string, enum: [pending, succeeded, declined, failed, late, returning, returned]}
        method: {type: string}
        amount: {$ref: '#/components/schemas/Money', description: What the seats cost. Absent if none has a price.}
        reason: {type: string, description: 'Why it did not succeed, for people.'}
        decline_code: {type: string, description: 'Why it was `declined`, if [the buyer can act on that](/docs/operations/payments#decline-codes).'}
        late: {type: boolean, description: It succeeded after the hold had ended.}
        booking_id: {type: string, description: Once it has succeeded.}
        next: {$ref: '#/components/schemas/NextStep', description: "What the buyer's page has to do for the provider. Only in the 202."}
    NextStep:
      type: object
      description: Other providers have other fields.
      additionalProperties: true
      properties:
        type: {type: string, description: 'Of Stripe: the type of its `next_action`.'}
        client_secret: {type: string, description: 'Of Stripe: for Stripe.js.'}
        url: {type: string, description: 'Of Stripe: the page of the bank, if there is one.'}
    Booking:
      type: object
      description: 'Of several events, the fields about one event are those of the first.'
      required: [booking_id, hold_id, event_id, seat_ids, holder_id, payment_id, status, booked_at]
      properties:
        booking_id: {type: string}
        hold_id: {type: string, description: 'The hold that has become the booking. A move gives the booking a new one.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, description: 'Without those that were cancelled. If all were, it has the last ones.'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, description: 'Places in standing areas, if it has any.'}
        items: {type: array, items: {$ref: '#/components/schemas/HoldItem'}, description: 'The parts of several events. In answers to `fencing_tokens` also that of a single one.'}
        holder_id: {type: string}
        payment_id: {type: string, description: "The provider's id of the payment; of `external`, the shop's `reference`."}
        payment_method: {type: string, description: 'As in the [request](#paymentrequest).'}
        payment_status:
          type: string
          enum: [authorized, captured, refunding, refunded, uncollected, elsewhere]
          description: 'The money is reserved, and is being taken (`authorized`); was taken (`captured`); goes back; has all gone back; could not be taken after all, and the booking was cancelled (`uncollected`). Another system took it, and must return it (`elsewhere`).'
        amount: {$ref: '#/components/schemas/Money', description: 'What was paid in all, also after some of it was cancelled, and with what was paid for moves. Absent if no seat has a price.'}
        refunded: {$ref: '#/components/schemas/Money', description: What of it has gone back. Absent while nothing has.}
        payment: {$ref: '#/components/schemas/HoldPayment', description: 'Only in the 202 of a move: the payment of the difference, while it goes on.'}
        tickets: {type: array, items: {$ref: '#/components/schemas/Ticket'}, description: 'One for each seat and place that is left. Absent once all of it was cancelled.'}
        status: {type: string, enum: [booked, cancelled]}
        booked_at: {type: string, format: date-time}
        cancelled_at: {type: string, format: date-time, description: When all of it was cancelled.}
        version: {type: integer, format: int64, description: "The event's, after this change. Absent when read."}
        imported: {type: boolean, description: 'Another system has made it: [import](#import-bookings).'}
        to_return: {$ref: '#/components/schemas/Money', description: 'Of a cancelled booking that was imported: what the buyer is to get back from where it was paid. Usher cannot return it.'}
        order_reference: {type: string, description: "Your shop's own number."}
        names: {$ref: '#/components/schemas/SeatNames'}
        email: {type: string}
        metadata: {$ref: '#/components/schemas/Metadata'}
    Ticket:
      type: object
      description: The right to one seat or place.
      required: [ticket_id, event_id]
      properties:
        ticket_id: {type: string, description: 'Cannot be guessed, not even from another ticket of the booking: print it as a barcode.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Of a seat.}
        area_id: {type: string, description: Of a place in a standing area.}
        section: {type: string, description: 'This, `row` and `number` are as in the chart, and absent for a place in a standing area.'}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'Such as `child`. Absent if it has none.'}
        name: {type: string, description: "Of who will use the seat, from the booking's `names`."}
        price: {$ref: '#/components/schemas/Money', description: 'What was paid for it: with its fees, and less its share of a discount. It comes back if this ticket is given back. Absent if the event has no prices, and if the booking was imported.'}
        checked_in_at: {type: string, format: date-time, description: 'When somebody [came in](/docs/api/door) with it.'}
    BookingPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Booking'}}
        next: {type: string, description: 'Send it as `after` to get the next page. Absent on the last one.'}
    MoveRequest:
      type: object
      additionalProperties: false
      properties:
        seats: {type: object, additionalProperties: {type: string}, description: 'By each seat that the booking gives back, the one that it gets for that. In place of either can stand an area, for one place there.'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaMove'}, description: 'Any number of places, from area to area.'}
        payment: {$ref: '#/components/schemas/PaymentRequest', description: 'For the difference. It is not used if there is nothing to pay.'}
    AreaMove:
      type: object
      additionalProperties: false
      required: [area_id, to_area_id, quantity]
      properties:
        area_id: {type: string}
        to_area_id: {type: string}
        quantity: {type: integer, format: int64, minimum: 1, maximum: 1000}
    CancelRequest:
      type: object
      additionalProperties: false
      properties:
        seat_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000, description: Seats of this booking.}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1, description: How many places of each area.}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Can stand here in place of the query.'}
