tags:
- name: Bookings
  description: |
    A booking is a [hold](/docs/api/reservations) that has been paid for. Usher authorizes the payment with the provider, books the
    seats, and only then captures the payment. No one pays without getting seats, and no one gets seats without paying.

    ## Payment methods

    The [operator chooses](/docs/operations/payments#payment-providers) which methods are available. Send an `Idempotency-Key` with
    every method. If the response is lost, retry the request: it joins the existing payment, so the buyer is charged only once.

    ### Sandbox

    `sandbox` charges nothing. Unless `--payments` names it, only [local callers](/docs/operations/security#local-callers) can pay with
    it, and others get 403 `forbidden`. Use `outcome` to simulate each way in which a payment can fail.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-1

    {"hold_id": "hold_7f3k", "payment": {"method": "sandbox"}}
    ```

    ### External payments

    If you take the money yourself, the simplest way is to [confirm the hold](#confirm-a-hold), which needs no payment method. Use
    `external` to have Usher compare the amount, or to pay for a move.

    With `external`, the shop collects the payment first, and then books with its own payment `reference`. Send an
    `Idempotency-Key`, and retry after 401, 429 and 5xx, which tell nothing about earlier attempts. A retry with the same
    hold and `reference` returns the booking, also after its key has expired. Refund the buyer after a
    [final rejection](/docs/api/#prepaid-requests) other than `already_booked` and `idempotency_mismatch`, or if the payment ends as `returned`. After a cancellation, the booking's
    [ledger](#the-ledger) says what you owe. Usher trusts this request, so allow
    [only your own servers](/docs/operations/security#roles-and-permissions) to send it.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-2

    {"hold_id": "hold_7f3k",
     "payment": {"method": "external", "reference": "order-4711",
                 "amount": {"amount": 24000, "currency": "EUR"}}}
    ```

    ### Cash and cards at a counter

    `cash` and `card` work like `external`, but need no `reference`: `"payment": {"method": "cash"}`. They keep the cash drawer and the
    card terminal apart in the [ledger](#the-ledger). See [Counter and till](/docs/api/counter).

    ### Cards with Stripe

    In the buyer's browser, Stripe.js turns the card details into a `payment_method`.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-3

    {"hold_id": "hold_7f3k",
     "payment": {"method": "stripe", "payment_method": "pm_card_visa",
                 "return_url": "https://shop.example/tickets"}}
    ```

    If the bank requires authentication, the response is 202 and `payment.next` says how to proceed. If you sent a `return_url`, it
    contains the `url` of the page to open. Otherwise, pass its `client_secret` to `stripe.handleNextAction`. Then
    [track the payment](#track-a-payment). This test card requires authentication:

    ```http
    POST /v1/bookings
    Idempotency-Key: order-4

    {"hold_id": "hold_7f3k",
     "payment": {"method": "stripe",
                 "payment_method": "pm_card_authenticationRequired",
                 "return_url": "https://shop.example/tickets"}}
    ```

    Stripe's Payment Element produces a confirmation token instead, which is what
    [`<usher-checkout>`](/docs/reference/components#stripe) sends:

    ```http
    POST /v1/bookings
    Idempotency-Key: order-4b

    {"hold_id": "hold_7f3k",
     "payment": {"method": "stripe", "confirmation_token": "ctoken_1Qx7Tk2e"}}
    ```

    ### Other methods with Stripe

    For a [method that the operator has enabled](/docs/operations/payments#more-ways-to-pay), add its `payment_method_type` and a
    `return_url`. The response is 202, as for a card that requires authentication. The booking does not depend on the buyer's return.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-4c

    {"hold_id": "hold_7f3k",
     "payment": {"method": "stripe", "payment_method_type": "ideal",
                 "confirmation_token": "ctoken_ideal",
                 "return_url": "https://shop.example/tickets"}}
    ```

    ## Track a payment

    After a 202, the payment continues in the background whether or not you poll. To get the result,
    [read the hold](/docs/api/reservations#read-a-hold) once a second, or subscribe to it over the [websocket](/docs/api/live),
    until `payment.status` is neither `pending` nor `late`. A hold includes its latest payment until 24 hours after that payment
    ended.

    | hold | `payment.status` | meaning |
    |---|---|---|
    | `paying` | `pending` | the provider has not responded, or is waiting for the buyer. `expires_at` is extended by up to [`--payment-grace`](/docs/reference/configuration#payments) (30 s) |
    | `booked` | `succeeded` | `booking_id` identifies the booking |
    | `released` | `declined` | `reason` is the human-readable cause and `decline_code` the machine-readable one. The seats are back on sale |
    | `held` | `declined` | the same, but the decline was temporary, or the event has `keep_after_decline`. The buyer can [pay again](/docs/operations/payments#declines) |
    | `held` | `failed` | `reason` is the human-readable cause. Nothing was charged. Pay again, with the same `Idempotency-Key` or a new one |
    | `expired`, `released` | `late` | the hold ended before the payment did. Usher is determining the payment's result, or whether a multi-event hold's seats can be claimed again |
    | `expired`, `released` | `succeeded`, with `"late":true` | the payment arrived while all seats were still free, so they are booked as `booking_id` |
    | `expired`, `released` | `returning`, then `returned` | there is no booking. The refund is in progress, then complete |

    While a hold is being paid for, it cannot be extended or paid for by another method. A retry with the same `Idempotency-Key`
    joins the payment, even while it is `late`. You can release the hold, in which case the payment is refunded, or
    [cancel the payment](/docs/api/reservations#cancel-a-pending-payment) and keep the hold.

    This payment takes five seconds, as if the buyer had to confirm it:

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

    ## Changing tickets

    Each ticket has its own type, price, name and check-in, in a standing area too. You can [cancel](#cancel-some-seats) tickets,
    [move them or change their types](#move-a-booking-to-other-seats), [resell](/docs/api/waiting-list#resale) them and
    [reissue](#reissue-tickets) them. The following holds for all of these.

    **Naming tickets.** Name a ticket by its seat or by its `ticket_id`. If you give only a number of places in an area, Usher takes
    unused tickets, starting with the last. It takes one that is checked in only if no other is left, and never for resale.

    **New IDs.** A ticket gets a new `ticket_id` when it is moved, changes its type or is reissued. It keeps its name and its check-in.
    The old ID never admits again, even if the booking gets the same seat back, and neither does that of a cancelled or resold
    ticket. Listing a ticket for resale only suspends it: if the buyer withdraws it unsold, the same ID admits.

    **Prices.** After a move or a change of type, a ticket costs what it would cost if it were bought that way: its current price,
    with the fees, the tax rates and the voucher of the sale. The voucher counts even if it has since expired. If the old and the new place have the
    same current price, nothing is charged or refunded, regardless of what was paid, and of the prices of the channel that sold it.
    Other tickets keep their prices. A voucher for a fixed amount is spread over the tickets again, but the share of one that was
    cancelled or listed for resale is not granted a second time. An imported ticket that cost less than the event's price keeps
    that discount, and an imported booking is neither charged nor refunded fees per booking.

    **Rules.** A change must not break a rule that a hold must follow. If the booking already breaks one, for example because the
    rule is newer, a change must not make that worse.

    | Rule | Resale and withdrawal from it | Cancellation, move and change of type |
    |---|---|---|
    | `limits.per_holder`, `waiting_room.per_holder`, and the seats of an invitation | 409 [`limit_exceeded`](/docs/api/errors#limit_exceeded) | These add no tickets |
    | `ticket_rules` | Rejected as for a hold | Allowed, with a warning, because only staff can make them |
    | A table that is sold whole | 400 [`bad_request`](/docs/api/errors#bad_request) | The same |
    | [`resale`](/docs/api/waiting-list#restrict-resale) | 409 [`resale_closed`](/docs/api/errors#resale_closed), but not for a withdrawal | It does not apply |
    | The dates of a ticket type | These do not apply | 409 [`ticket_type_not_on_sale`](/docs/api/errors#ticket_type_not_on_sale) if the booking gains a ticket of the type |
    | The cap of a ticket type | A listed ticket still counts | 409 [`ticket_type_sold_out`](/docs/api/errors#ticket_type_sold_out), even with `override` |

    With `override`, staff can make a change that would be rejected. The response's `warnings` then name the rules that the booking
    breaks. `override` has no effect with a buyer's token.

    ## Nights of a booking

    If a booking has a `series`, each of its events, or nights, can change alone. It keeps one `booking_id`. Any other multi-event
    booking can only be reissued, or cancelled as a whole.

    | To | Send |
    |---|---|
    | Cancel nights | `event_ids` to [`/cancel`](#cancel-some-seats) |
    | Cancel, move or resell seats on some nights | `event_ids` with the seats. They apply to each of these nights, atomically |
    | Exchange tickets for another night of the series | That night as `event_id` to [`/move`](#move-a-booking-to-other-seats), and the old night in `event_ids` |

    `event_ids` is not needed with ticket ids, or if only one night has the named seats.

    An exchange takes the tickets that the request names. If it names none, it takes all of that night's tickets, and they keep their
    `seat_id`s. Checked-in tickets cannot be exchanged. The old tickets admit until any difference is paid, and never afterwards.
    The new ones [keep the voucher, the channel and the fees](/docs/reference/series#exchange-for-another-night) of the sale. A night that is over needs `override`.

    A night that has ended stays in `items`, with a `status` and no seats. Only a key or token that has all `items` in its scope
    finds the booking, so do not limit a buyer's token to one event of a series. A package's fees per booking are refunded with the last night.

    ## Conditional changes

    [Reading a booking](#read-a-booking) returns its `revision`. Send that as `if_revision` with a cancellation, a move, their previews or
    an update of the order details. If the booking's status, tickets, check-ins, order details or sums have changed since, nothing is
    changed, and the response is 409 [`booking_changed`](/docs/api/errors#booking_changed). The progress of a payment or a refund does not
    count. A retry with the same `Idempotency-Key` still gets its first response.

    The check and the change are atomic, so no request overwrites details or changes tickets that its sender has not seen. A check-in
    at the same moment can count as later, like one from an offline scanner.

    ## The ledger

    A booking's `ledger` lists each payment and refund with its amount, time, method and seller, and adds them up. It is part of the
    booking in every response but that of the sale itself, and in the feed. `net` is `paid` minus `refunded` and `charged_back`.

    - **Seller.** This is the name of the key that made the sale or signed the buyer's token, unless staff state a `seller`. A refund
      has the method and the seller of the payment that it returns. The newest payment is refunded first. Buyers see no sellers.
    - **Owed.** Usher cannot refund `external`, `cash`, `card` and imported payments. Their refunds, and those that
      [a bank returns](/docs/operations/payments#refunds), are `owed` until you [record the payout](#record-a-payout).
      List these bookings with `owed=true`. `refunded` includes what is owed or pending.
      `refunds.succeeded` is what the buyer has received.
    - **Kept.** A cancellation can [keep money](#cancel-some-seats). No later cancellation refunds it, not even that of the event.
      Its entry becomes `cancelled` as far as you [refund it](#refund-kept-money), or a chargeback leaves less of its payment. A chargeback
      counts against the valid tickets first, since it will replace their refund.
    - **Several events.** Each event has entries for its share. Money that is kept counts for the first events first.
    - **Exchanges.** What was paid for an exchanged ticket moves with it, as a `transfer_out` of the old night and a `transfer_in` of the
      new one. These change each night's `net`, but not the booking's.
    - **Refunds from before cluster version 16** are one entry per payment, with a time and a reason only if the booking was cancelled.
      Those of `external` payments count as paid out.

    ## Order details

    Alongside `payment`, you can attach your shop's own data to a booking: an `order_reference`, an `email`, a `buyer_name`,
    the attendees' `names`, and up to 50 `metadata` entries. These are stored atomically with the sale, even if the payment is late. You can
    [search](#list-bookings) bookings by any of them and [update](#update-order-details) them later. They are visible to anyone who can
    read the booking.

    ```http
    POST /v1/bookings
    Idempotency-Key: order-5

    {"hold_id": "hold_7f3k", "payment": {"method": "sandbox"},
     "order_reference": "W-4711", "email": "ada@example.org",
     "names": {"west-1-1-1": "Ada Lovelace"}, "metadata": {"crm_id": 12}}
    ```

    Order details are personal data. They are kept in each node's memory and data directory, and in backups. To remove them from one
    booking, set them to `null`. They are gone from responses immediately, and from the data directories of all nodes within
    `--erase-within`, 24 hours by default. The same goes for values that you replace, but a restore repeats only removals. An [erasure](/docs/api/erasures) also removes
    the `holder_id`, and covers all records of a person. Details sent with a payment that did not result in a booking are removed after 30 days.

    The booking of a [renewal](/docs/reference/series#renewal-links-and-personal-data) gets last season's `buyer_name`, `email` and `language` by default.

    ## What the checkout asks for

    An event's [`checkout`](/docs/api/events#checkoutsettings) says which order details buyers are asked for, and
    [`<usher-checkout>`](/docs/reference/components#order-details) shows a field for each.

    | Setting | A buyer's request must have |
    |---|---|
    | `email: required` | `email` |
    | `name: required` | `buyer_name` |
    | `ticket_names: required` | An entry in `names` for each seat and standing place |
    | `terms_url` | That address in `accepted_terms` |

    Otherwise the response is 400 [`bad_request`](/docs/api/errors#bad_request) with the first missing `field`. Nothing is charged,
    and the seats stay held. The settings at the time of payment apply, also to an offer from the waiting list. A multi-event hold must
    satisfy each of its events.

    Only requests with a [buyer's token](/docs/api/keys#buyer-tokens) are checked. A box office sells to people without an address,
    and your own server may have taken the money already, so keys and imports may omit everything. A server without keys cannot tell
    buyers from staff, and leaves the check to the page.

    The booking records `accepted_terms` and `terms_accepted_at`. Neither can be updated, and an erasure keeps both. The list may
    have addresses that no event names, such as your shop's own terms, so do not put personal data into them.

    ## Booking codes

    Every booking has a `code` such as `7K3QM-X9TD4`, for a buyer to read out on the phone. It never changes, and is also on signed
    tickets, in the door list and in exports. Find the booking with `GET /v1/bookings?code=7k3qm+x9td4`.

    - Codes have no I, L, O or U. The search reads these as 1, 1, 0 and V, and ignores case, spaces and dashes.
    - A code with one wrong character, or with two swapped, gets 400 [`bad_request`](/docs/api/errors#bad_request), and
      never another booking.
    - One code says nothing about the next. Still, a code is no credential: it finds only bookings that the caller may list, and admits nobody.
    - Codes are unique within an event. Among a million bookings of many events, the chance that any two share a code is a few percent,
      and the search then returns both.

    ## Searching

    `GET /v1/bookings?q=` is for the search box of a box office. It first returns the bookings that the text names exactly, and then those
    that contain it, each newest first.

    | `q` | finds |
    |---|---|
    | A `booking_id`, a [code](#booking-codes), an order number or an e-mail address | That booking, or those bookings |
    | A `ticket_id`, or the text of a ticket's QR code | Its booking, also if the ticket has ended |
    | With `event_id`: a `seat_id`, or a row and a number, such as `A3` or `Stalls, row A, seat 3` | The booking that has the seat |
    | Words or parts of words, such as `mull ada` | Bookings that have each of them in a name, the e-mail address or the order number, in [any spelling](/docs/reference/events#searching-by-name) |

    Without `event_id`, past events that the server has moved to its archive are searched only for exact matches and for whole words
    of names. A booking that was made more than a day after its event's `offsale_at` is sorted as if it had been made then, and an imported one by
    the time of its import.

    ## Booking ownership

    A request that names a holder, in the `Usher-Holder` header or as `holder_id`, can read and cancel only that holder's bookings.
    Other bookings return 404 [`unknown_booking`](/docs/api/errors#unknown_booking). If both are given, they must match. A request
    that names no holder is treated as an operator's, and sees all bookings of its key's venues. A
    [buyer's token](/docs/api/keys#buyer-tokens) always names its holder, and cannot cancel. Nor can a request with the header and without a key.
paths:
  /v1/reservations/{hold_id}/confirm:
    post:
      operationId: confirm
      tags: [Bookings]
      x-right: run
      summary: Confirm a hold
      description: |
        Books a hold at its price, after you have taken the money yourself. It needs no payment method and no `Idempotency-Key`: the same
        hold and `reference` return the same booking forever, with its current `status`. A hold that has expired within the last 24 hours
        is booked if its places are still free and its holder's limits allow it. The booking then has another `hold_id`.
        Releasing an expired hold does not prevent that, so only the response to a confirmation tells whether to refund.

        | response | what to do |
        |---|---|
        | 201 | deliver. The response has no tickets, ledger or order details: [read the booking](#read-a-booking) for those |
        | 404, 409, 410 | refund the buyer. The rejection is final, so no delayed attempt can book the hold. `already_booked` means that another `reference` has. A key that does not cover the hold's venue also gets 404, which tells nothing |
        | 400, 403 | correct the request. Nothing has changed. A buyer cannot confirm, so a request with `Usher-Holder` gets 403 |
        | 401, 429, 5xx, none | retry |

        The booking's `payment_method` and `payment_status` are `elsewhere`. A cancellation calls no provider, and `owed` says what you
        have to refund.
      parameters:
      - {$ref: '#/components/parameters/HoldID'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ConfirmRequest'}
            example: {reference: order-4711}
      responses:
        '201':
          description: The hold is booked.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
              example: {booking_id: book_9x2m, code: 7K3QM-X9TD4, hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1, west-1-1-2], holder_id: ada, payment_id: order-4711, payment_method: elsewhere, payment_status: elsewhere, amount: {amount: 24000, currency: EUR}, status: booked, booked_at: '2026-12-24T10:02:11Z'}
      x-errors: [unknown_hold, hold_expired, already_booked, stale_fencing_token, payment_in_progress, hold_not_accepted]
  /v1/bookings:
    post:
      operationId: book
      tags: [Bookings]
      x-right: buy
      summary: Pay for a hold
      description: |
        Pays for a hold with one of the [payment methods](#payment-methods) and books its seats.

        | response | the payment | the hold |
        |---|---|---|
        | 201 | succeeded | is booked |
        | 202 | is in progress, so [track it](#track-a-payment). The provider did not respond within 10 s, or the buyer has to act first | is kept in the meantime |
        | 402 [`payment_declined`](/docs/api/errors#payment_declined) | was declined | is released |
        | 422 [`payment_failed`](/docs/api/errors#payment_failed), [`amount_mismatch`](/docs/api/errors#amount_mismatch) | failed, and nothing was charged | is still held |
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
          description: The payment is in progress. The body is the hold with its `payment`, or only its `hold_id` if the hold cannot be read at the moment.
          headers:
            Location: {description: The URL of the hold., schema: {type: string}}
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Hold'}
      x-errors:
      - hold_not_accepted
      - limit_exceeded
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
        Returns the bookings of an event or a holder by event, oldest first. A multi-event booking appears in full in each event's
        list, and once in its holder's list.

        You can also search by [`code`](#booking-codes), `order_reference`, `email`, `name` or a `metadata` entry. Results are in the order in which these
        values were set, and matching ignores case and spaces. At least one filter is required, and all filters must match.

        For staff, `q` [searches by one text](#searching), and `sort=newest` lists the newest bookings first. Neither needs another filter.
        They can be combined with `event_id`, `holder_id`, `status` and `owed` only.

        JSON is paginated. The other formats stream all bookings. Beyond the caller's [share of streams](/docs/reference/guarantees#shared-budgets), requests get 503
        [`overloaded`](/docs/api/errors#overloaded). If a stream cannot be completed, the connection is aborted. Bookings made while
        a list is streaming may be missing from it.

        **NDJSON** has one booking per line, with all text unmodified. Use it for automated processing.

        **CSV** and **XLSX** have one row per ticket (in an event's list, only that event's tickets and money), and one row
        for each booking without tickets. In the list of a [night that has ended](#nights-of-a-booking), that row's `status` is `cancelled`:

        ```text
        booking_id, event_id, holder_id, status, payment_status,
        payment_method, payment_id, booked_at, cancelled_at,
        ticket_id, seat_id, area_id, section, row, number, category,
        price, currency, price_text, ticket_type, name, order_reference, email, metadata, imported, checked_in_at,
        seller, paid, refunded, charged_back, net, owed, kept, for_resale, booking_fee, voucher,
        booked_local, cancelled_local, checked_in_local, booking_code, buyer_name, accepted_terms, terms_accepted_at,
        price_tax, price_without_tax, price_tax_rates, tax, without_tax, tax_rates, transferred, package, through, nights
        ```

        The columns from `paid` to `voucher`, and `transferred`, are the booking's [ledger](#the-ledger), and are only in its first row, so you can add them up.
        Without chargebacks, `net` is the sum of `price`, `booking_fee`, `for_resale` and `kept`. With `ledger=true` there is one row
        per [entry](#ledgerentry) instead, with what it adds to each total, so you can add them up by method, seller or day.
        Columns that end in `_local` repeat a time in the event's time zone, such as `2030-05-01 19:30 CEST`.
        The [tax columns](/docs/reference/reports#tax-columns) split `price` and `net`.

        Use XLSX for Excel: it opens correctly in every language, and its amounts are numbers such as 45.00.

        In CSV, amounts are in minor units, and `price_text` is formatted for display (`45.00 EUR`). To prevent formula injection, a `'` is
        inserted before any `=`, `+`, `-`, `@`, tab or line break that starts a cell or follows a semicolon. New columns are added
        at the end.
      parameters:
      - name: event_id
        in: query
        schema: {$ref: '#/components/schemas/EventID'}
        example: metalist:2030-05-01:19:30
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - name: code
        in: query
        description: 'A [booking code](#booking-codes), as somebody has typed it.'
        schema: {type: string, minLength: 1}
      - name: seat_id
        in: query
        description: 'The booking that has this seat now, or none. It requires `event_id`, and cannot be combined with `code` or order details.'
        schema: {type: string, minLength: 1}
      - name: order_reference
        in: query
        schema: {type: string, minLength: 1}
        example: W-4711
      - name: email
        in: query
        schema: {type: string, minLength: 1}
      - name: name
        in: query
        description: 'One or more words from the `buyer_name` or from one of the `names`, in any order and [any spelling](/docs/reference/events#searching-by-name).'
        schema: {type: string, minLength: 1}
      - name: metadata
        in: query
        description: 'A key and a value, separated by a colon.'
        schema: {type: string, minLength: 3}
        example: 'crm_id:12'
      - name: q
        in: query
        description: 'A [search](#searching) for a name, an e-mail address, a code, a ticket or a seat. At most 2,048 bytes.'
        schema: {type: string, minLength: 1}
      - name: sort
        in: query
        description: '`newest` sorts by the time of sale, over all events. `q` implies it.'
        schema: {type: string, enum: [newest]}
      - name: status
        in: query
        schema: {type: string, enum: [booked, cancelled]}
      - name: owed
        in: query
        description: 'Only bookings with refunds that have yet to be [paid out](#record-a-payout).'
        schema: {type: boolean}
      - name: limit
        in: query
        description: The page size for JSON.
        schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}
      - name: after
        in: query
        description: 'The `next` cursor from the previous page.'
        schema: {type: string}
      - name: format
        in: query
        description: 'An alternative to the `Accept` header.'
        schema: {type: string, enum: [json, ndjson, csv, xlsx], default: json}
      - {$ref: '#/components/parameters/BOM'}
      - {$ref: '#/components/parameters/Readable'}
      - name: ledger
        in: query
        description: 'For CSV and XLSX: a row for each entry of the ledgers, in place of one for each ticket.'
        schema: {type: boolean}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The bookings.
          headers:
            Content-Disposition: {description: 'The file name for downloads.', schema: {type: string}}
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
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet:
              schema: {type: string, format: binary}
      x-errors: [unknown_event, unknown_seat, not_acceptable]
  /v1/bookings/import:
    post:
      operationId: importBookings
      tags: [Bookings]
      x-right: run
      summary: Import bookings
      description: |
        Imports up to 1,000 bookings from another system, with their original order numbers and dates. Items with the same `order_reference`
        are one order, which is imported whole or not at all. A [stay](/docs/reference/files#stays-and-journeys) is one item, with `through`. The event's limits and sale period do not apply. A booking that was already imported, identified by its event
        and `order_reference`, is left unchanged, so after an error you can resend the same request. A spreadsheet can be
        [imported as it is](#import-a-file-of-bookings).

        Imports are throttled so that they do not delay claims and regular bookings. In the [feed](/docs/api/feed), imported
        bookings appear as `booking.imported`, with `imported` set. Webhooks skip them unless the server runs with
        `--hook-imported`.

        Usher did not collect these payments and cannot refund them, so their `payment_status` is `elsewhere`. After a cancellation,
        a resale or a move to cheaper seats, `to_return` is the amount to refund through the original system. Tickets without an
        amount of their own share the booking's `amount` equally.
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
          description: One result per item, in request order.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Imported'}
              example: {items: [{order_reference: '1001', status: imported, booking_id: book_9x2m}]}
      x-errors: [unknown_event, too_large]
  /v1/bookings/import-file:
    post:
      operationId: importBookingFile
      tags: [Bookings]
      x-right: run
      summary: Import a file of bookings
      description: |
        Reads [another system's export](/docs/reference/files#bookings), and [imports](#import-bookings) its bookings. The body is the
        file: CSV, .xlsx or .ods, with at most 32 MiB and 120,000 tickets. `usher bookings import` has the same options as flags.

        If a column or a value could change the bookings and is not understood, nothing is stored. The response is then a 400 with
        `questions` and `columns`. If no header is understood, these are the columns of the row that looks most like one. Answer the questions with the parameters below, and send the file again. With `dry_run`, the
        response is a preview, and nothing is recorded in the audit log.
      parameters:
      - {name: event_id, in: query, description: The event for lines that do not name one by its id., schema: {type: string}, example: 'metalist:2030-05-01:19:30'}
      - {name: override, in: query, description: 'Also imports places that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise).', schema: {type: boolean, default: false}}
      - {name: dry_run, in: query, description: Validates the bookings without importing them., schema: {type: boolean, default: false}}
      - {name: currency, in: query, description: 'The currency of amounts without one, and of shared signs such as `kr`. By default, the event''s.', schema: {type: string}}
      - {name: timezone, in: query, description: 'The time zone for times without one. By default, the one that the file names, or else the event''s.', schema: {type: string}}
      - {$ref: '#/components/parameters/DecimalMark'}
      - {$ref: '#/components/parameters/DateOrder'}
      - {$ref: '#/components/parameters/Column'}
      - {$ref: '#/components/parameters/Sheet'}
      - {name: status, in: query, description: 'Says whether lines with a status are valid: `STATUS=import` or `STATUS=skip`.', schema: {type: array, items: {type: string}}}
      - {name: product, in: query, description: 'Says what lines without a seat sell: `NAME=AREA`, `NAME=extra` or `NAME=skip`.', schema: {type: array, items: {type: string}}}
      - {name: performance, in: query, description: 'Says which event a name or date stands for: `NAME=EVENT_ID` or `NAME=skip`.', schema: {type: array, items: {type: string}}}
      - {name: area, in: query, description: The standing area for lines that have no seat and name no area., schema: {type: string}}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        description: 'Text is UTF-8, unless a byte order mark or the [`charset`](/docs/reference/files#encodings) of a `text/csv` body says otherwise.'
        content:
          text/csv:
            schema: {type: string}
            example: |
              Order,Seat ID,Name,Price
              1002,west-1-2-2,Alan Turing,60.00 EUR
      responses:
        '200':
          description: How the file was read, and one result for each booking.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ImportedFile'}
              example:
                columns: [{header: Order, field: order_reference, example: '1002'}, {header: Seat ID, field: seat_id, example: west-1-2-2}, {header: Name, field: name, example: Alan Turing}, {header: Price, field: price, example: 60.00 EUR}]
                warnings: []
                problems: []
                items: [{where: line 2, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-2-2], ticket_count: 1, amount: {amount: 6000, currency: EUR}, order_reference: '1002', status: imported, booking_id: book_4k7p}]
      x-errors: [unknown_event, too_large, unsupported_media_type]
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
          description: The current state of the booking.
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
      summary: Update order details
      description: |
        Updates the booking's [order details](#order-details). Omitted fields are unchanged, and `null` removes a field
        ([RFC 7396](https://www.rfc-editor.org/rfc/rfc7396)). The update appears in the feed as `booking.changed`.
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
      x-errors: [unknown_booking, booking_changed, idempotency_mismatch]
    delete:
      operationId: cancelAll
      tags: [Bookings]
      x-right: run
      summary: Cancel a booking
      description: Cancels the whole booking. The seats go back on sale and are [refunded or owed](#the-ledger). Cancelling it again succeeds.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: The cancelled booking.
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
  /v1/bookings/{booking_id}/history:
    get:
      operationId: bookingHistory
      tags: [Bookings]
      x-right: read
      summary: Read a booking's history
      description: |
        Returns what has happened to a booking, oldest first. Sales, refunds, payouts, resales, check-ins and disputes come from the
        booking's own records. Who did it and why comes from the [audit log](/docs/operations/security#audit-log), and so do changes of the
        order details, earlier reissues, the places of moves and cancellations, and those of them that moved no money. These are missing once
        the log has dropped their entries. All attempts with one `Idempotency-Key` are one item. Check-ins that were undone are left out.

        A history names staff, so a request with `Usher-Holder` gets 403.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The history.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BookingHistory'}
              example:
                booking_id: book_9x2m
                event_id: 'metalist:2030-05-01:19:30'
                items:
                - {type: booked, at: '2026-12-24T10:02:11Z', by: shop, method: sandbox, paid: {amount: 24000, currency: EUR}}
                ended: []
      x-errors: [unknown_booking]
  /v1/bookings/{booking_id}/reissue:
    post:
      operationId: reissueTickets
      tags: [Bookings]
      x-right: run
      summary: Reissue tickets
      description: |
        Gives tickets [new IDs](#changing-tickets) and ends the old ones, for example because a phone was lost or a ticket has a new
        owner. Seats, names and check-ins stay. Scanners that work offline accept the old codes until they download a new list.

        Each reissue also ends the booking's [mailed links](/docs/api/guests#open-a-mailed-link). A token from
        such a link lasts up to 15 minutes longer. The message with the new tickets has a new link.

        Without `ticket_ids` and `event_ids`, the booking's [season passes](/docs/api/door#season-passes) are replaced too. With either,
        the passes stay, but no longer stand for those tickets. The nights of a package change atomically.

        The events of any other multi-event booking are changed one after the other. If the request fails, retry it with the same
        `Idempotency-Key`.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ReissueRequest'}
            example: {}
      responses:
        '200':
          description: The booking, with its new tickets.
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
                tickets:
                - {ticket_id: tkt_r52n, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1}
                status: booked
                booked_at: '2026-12-24T10:02:11Z'
      x-errors: [unknown_booking, ticket_ended, event_cancelled, booking_exhausted, payment_in_progress, idempotency_mismatch]

  /v1/bookings/{booking_id}/cancel:
    post:
      operationId: cancel
      tags: [Bookings]
      x-right: run
      summary: Cancel some seats
      description: |
        Cancels [some tickets](#changing-tickets), or the whole booking if you name none. Their seats go back on sale, and they are
        refunded. The [ledger](#the-ledger) shows the refund's amount and progress.

        To charge a cancellation fee, send it as `keep`. With `"refund": false`, you keep all that would have been refunded.
        If the booking or the night is already cancelled, it is too late to keep money or write units off, and the response is 409 `booking_changed`.

        If any seat is not part of the booking, the request fails with 400 [`bad_request`](/docs/api/errors#bad_request) and nothing
        is cancelled. Use `event_ids` to cancel [nights](#nights-of-a-booking).

        For a stock, `counts` names the units that are [returned](/docs/reference/stock#returns), and `"restock": false` writes them off.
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
          description: The booking, with its remaining seats.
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
      x-errors: [unknown_booking, unknown_seat, unknown_area, unknown_item, ticket_ended, booking_changed, refund_too_high, idempotency_mismatch]
  /v1/bookings/{booking_id}/cancel/preview:
    post:
      operationId: previewCancel
      tags: [Bookings]
      x-right: run
      summary: Preview a cancellation
      description: |
        Takes the request of a [cancellation](#cancel-some-seats), and returns what it would refund and keep. Nothing is changed, and
        nothing is recorded in the audit log. To keep the fees, send the preview's `fees` as the cancellation's `keep`.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CancelRequest'}
            example: {seat_ids: [west-1-1-2]}
      responses:
        '200':
          description: The money of the cancellation.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangePreview'}
              example: {currency: EUR, due: 0, refund: 12000, kept: 0, fees: 0}
      x-errors: [unknown_booking, unknown_seat, unknown_area, unknown_item, ticket_ended, booking_changed, refund_too_high]
  /v1/bookings/{booking_id}/payout:
    post:
      operationId: payOut
      tags: [Bookings]
      x-right: run
      summary: Record a payout
      description: |
        Records that you have paid the buyer the refunds that the [ledger](#the-ledger) shows as `owed`. No money moves. Send the
        `amount` that you pay: if another amount is owed, for example because a colleague has paid it, the response is 409
        [`booking_changed`](/docs/api/errors#booking_changed). The feed reports the booking as `booking.changed`.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PayoutRequest'}
            example: {by: till 2}
      responses:
        '200':
          description: The booking.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
      x-errors: [unknown_booking, booking_changed, idempotency_mismatch]
  /v1/bookings/{booking_id}/refund:
    post:
      operationId: refundKept
      tags: [Bookings]
      x-right: run
      summary: Refund kept money
      description: |
        Refunds money that a cancellation has kept, such as its fee. Like any refund, it is made by the provider, or is `owed`.
        The [ledger](#the-ledger) gets a refund with the reason `waived`. The request is rejected while a chargeback is open, or a lost one
        would replace the refund.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/KeptRefundRequest'}
            example: {}
      responses:
        '200':
          description: The booking.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
      x-errors: [unknown_booking, booking_changed, idempotency_mismatch]
  /v1/bookings/{booking_id}/tender:
    post:
      operationId: correctTender
      tags: [Bookings]
      x-right: run
      summary: Correct cash to card
      description: |
        Changes a payment at the counter from `cash` to `card`, or back, up to 20 times. No money moves. The ledger, the reports and
        the till then show it as if it had been entered so, and the booking's history shows the correction. Payouts and
        [closings](/docs/api/counter#close-a-till) that were already recorded stay as they are.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TenderRequest'}
            example: {method: card}
      responses:
        '200':
          description: The booking.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
      x-errors: [unknown_booking, idempotency_mismatch]
  /v1/bookings/{booking_id}/disputes:
    post:
      operationId: recordDispute
      tags: [Bookings]
      x-right: run
      summary: Record a chargeback
      description: |
        Records a [chargeback](/docs/operations/payments#chargebacks) that no provider reports, such as one of an `external` payment.
        Send the same `dispute_id` again to record its outcome. A closed dispute does not reopen, but its outcome can be corrected.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DisputeRequest'}
            example: {dispute_id: case-4711, status: open}
      responses:
        '200':
          description: The booking, with its `disputes`.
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
                payment_status: disputed
                status: booked
                booked_at: '2026-12-24T10:02:11Z'
                disputes:
                - {dispute_id: case-4711, event_id: 'metalist:2030-05-01:19:30', booking_id: book_9x2m, status: open, amount: {amount: 12000, currency: EUR}, opened_at: '2027-01-12T08:00:00Z'}
      x-errors: [unknown_booking, idempotency_mismatch]
  /v1/disputes:
    get:
      operationId: listDisputes
      tags: [Bookings]
      x-right: run
      summary: List chargebacks
      description: Lists the [chargebacks](/docs/operations/payments#chargebacks) of the events that the caller may see, oldest first.
      parameters:
      - {name: event_id, in: query, schema: {type: string}, description: 'Only this event. A multi-event booking counts for each of its events.'}
      - {name: status, in: query, schema: {type: string, enum: [open, won, lost]}, description: Only disputes with this status.}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: limit, in: query, description: The page size., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of disputes.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DisputePage'}
              example:
                items:
                - {dispute_id: case-4711, event_id: 'metalist:2030-05-01:19:30', booking_id: book_9x2m, status: open, amount: {amount: 12000, currency: EUR}, opened_at: '2027-01-12T08:00:00Z'}
      x-errors: [unknown_event]
  /v1/bookings/{booking_id}/move:
    post:
      operationId: moveBooking
      tags: [Bookings]
      x-right: run
      summary: Move a booking to other seats
      description: |
        Gives some or all of a booking's tickets other seats, other types, or both: see [Changing tickets](#changing-tickets). The
        move is atomic: all tickets change, or none. The booking keeps its old tickets until the move succeeds. If its seats change,
        its `hold_id` can change too.

        If the tickets then cost less, the difference is refunded. If they cost more, it is charged to `payment`:

        | response | |
        |---|---|
        | 200 | The booking has its new seats. |
        | 202 | The payment is in progress, and the booking still has its old seats. `payment` is the same as when [paying for a hold](#pay-for-a-hold). To get the result, resend the request with the same `Idempotency-Key`. |
        | 402 [`payment_required`](/docs/api/errors#payment_required) | `payment` is missing. `amount` is the amount due. |
        | 402 [`payment_declined`](/docs/api/errors#payment_declined) | Nothing was changed. |
        | 409 [`seats_unavailable`](/docs/api/errors#seats_unavailable) | One of the seats is taken. Nothing was changed. |

        `seats` can also refer to areas: `{"A-1": "pit"}` moves from a seat to a place in the area `pit`. Two tickets of a booking can
        swap their seats. Single-seat rules and the sale period do not apply. With `event_id`, the tickets are
        [exchanged for another night](#nights-of-a-booking).

        With `through`, the call [extends, shortens or shifts a stay](/docs/reference/series#changing-a-stay), and `event_id` is its new first
        night. Only the difference is charged or refunded. The added nights must be on sale, and `seats_unavailable` lists those that are
        in the way as `event_ids`.

        Tickets can take free seats and places of the channel that they are in, or of the one that `channel` names. They then have that
        channel's prices, unless they were imported. One move takes seats of at most one channel. An old seat returns to its own channel, or
        else to general sale. To move to a blocked seat, [allot](/docs/api/events#block-seats) it to a channel first.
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
          description: The payment for the difference is in progress.
          headers:
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Booking'}
      x-errors:
      - payment_required
      - payment_declined
      - payment_failed
      - amount_mismatch
      - payment_in_progress
      - ticket_type_sold_out
      - ticket_type_not_on_sale
      - seats_unavailable
      - own_listing
      - booking_exhausted
      - places_promised
      - booking_changed
      - ticket_ended
      - already_checked_in
      - limit_exceeded
      - event_cancelled
      - unknown_booking
      - unknown_event
      - unknown_seat
      - unknown_area
      - already_booked
      - idempotency_mismatch
  /v1/bookings/{booking_id}/move/preview:
    post:
      operationId: previewMove
      tags: [Bookings]
      x-right: run
      summary: Preview a move
      description: |
        Takes the request of a [move](#move-a-booking-to-other-seats), and returns what it would charge or refund. It ignores `payment`.
        Nothing is changed, no seat is held, and nothing is recorded in the audit log.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/MoveRequest'}
            example: {seats: {west-1-1-1: west-1-4-7}}
      responses:
        '200':
          description: The money of the move.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangePreview'}
              example: {currency: EUR, due: 0, refund: 0, kept: 0, fees: 0}
      x-errors: [payment_in_progress, seats_unavailable, own_listing, booking_exhausted, places_promised, booking_changed, ticket_type_sold_out, ticket_type_not_on_sale, ticket_ended, already_checked_in, limit_exceeded, event_cancelled, unknown_booking, unknown_event, unknown_seat, unknown_area]
components:
  parameters:
    BookingID:
      name: booking_id
      in: path
      required: true
      schema: {type: string}
      example: book_9x2m
    Readable:
      name: readable
      in: query
      description: 'Writes CSV or XLSX [for people](/docs/reference/reports#exports): with the console''s headings, names in place of ids, amounts such as 208.33, and the venue''s times. Its columns may change in any release.'
      schema: {type: boolean}
    BOM:
      name: bom
      in: query
      description: 'Starts CSV with a byte order mark, which Excel needs to read it as UTF-8.'
      schema: {type: boolean}
    OfHolder:
      name: holder_id
      in: query
      description: 'Restricts the request to this holder''s bookings. See [booking ownership](#booking-ownership).'
      schema: {type: string, minLength: 1, maxLength: 128}
  schemas:
    BookRequest:
      type: object
      additionalProperties: false
      required: [hold_id, payment]
      properties:
        hold_id: {type: string}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Books the hold only if it is this holder''s. A hold from the waiting room is [accepted](/docs/api/reservations#accept-a-hold) first, and stays accepted if the booking fails.'}
        fencing_token: {type: integer, format: int64, minimum: 1, description: 'The hold''s fencing token (the first event''s, for a multi-event hold). Required only for leases.'}
        fencing_tokens: {$ref: '#/components/schemas/FencingTokens'}
        payment: {$ref: '#/components/schemas/PaymentRequest'}
        seller: {type: string, maxLength: 128, description: 'Who sells, for the [ledger](#the-ledger), such as a till. Only staff may state it. Defaults to the name of your key.'}
        order_reference: {type: string, maxLength: 128, description: 'Your shop''s order number. It does not have to be unique.'}
        names: {$ref: '#/components/schemas/SeatNames'}
        email: {type: string, maxLength: 254}
        buyer_name: {type: string, maxLength: 128}
        accepted_terms: {type: array, maxItems: 64, items: {type: string, maxLength: 512}, description: 'The addresses of the [terms](#what-the-checkout-asks-for) that the buyer has accepted.'}
        language: {type: string, maxLength: 35, description: 'The language of the buyer''s [mail](/docs/api/mail), such as `de` or `fr-CH`.'}
        metadata: {$ref: '#/components/schemas/Metadata'}
    ConfirmRequest:
      type: object
      additionalProperties: false
      required: [reference]
      properties:
        reference: {type: string, minLength: 1, maxLength: 64, description: 'Your id of the payment or the order, in printable ASCII. It becomes the booking''s `payment_id`.'}
        fencing_token: {type: integer, format: int64, minimum: 1, description: 'The hold''s fencing token (the first event''s, for a multi-event hold). Required only for leases.'}
        seller: {type: string, maxLength: 128, description: 'Who sells, for the [ledger](#the-ledger). Defaults to the name of your key.'}
        order_reference: {type: string, maxLength: 128, description: 'Your shop''s order number, by which staff can search.'}
        names: {$ref: '#/components/schemas/SeatNames'}
        email: {type: string, maxLength: 254}
        buyer_name: {type: string, maxLength: 128}
        accepted_terms: {type: array, maxItems: 64, items: {type: string, maxLength: 512}, description: 'The addresses of the [terms](#what-the-checkout-asks-for) that the buyer has accepted.'}
        language: {type: string, maxLength: 35, description: 'The language of the buyer''s [mail](/docs/api/mail), such as `de` or `fr-CH`.'}
        metadata: {$ref: '#/components/schemas/Metadata'}
    SeatNames:
      type: object
      description: 'Attendee names of up to 128 bytes, keyed by `seat_id`. For a standing place, send its number within the area, as in `pit#2`, or later its `ticket_id`. Responses use the `ticket_id`.'
      additionalProperties: {type: string}
    Metadata:
      type: object
      description: 'Up to 50 custom key-value pairs. A key is at most 64 bytes and cannot contain a colon. A value is a string of up to 512 bytes, a number within ±1.8e308, `true` or `false`. Metadata, `names` and `accepted_terms` together can be at most 32 KB.'
      additionalProperties: true
    OrderChange:
      type: object
      additionalProperties: false
      properties:
        order_reference: {oneOf: [{type: string, maxLength: 128}, {type: 'null'}]}
        names: {oneOf: [{type: object, additionalProperties: {oneOf: [{type: string}, {type: 'null'}]}}, {type: 'null'}]}
        email: {oneOf: [{type: string, maxLength: 254}, {type: 'null'}]}
        buyer_name: {oneOf: [{type: string, maxLength: 128}, {type: 'null'}]}
        metadata: {oneOf: [{type: object, additionalProperties: true}, {type: 'null'}]}
        if_revision: {type: string, minLength: 1, description: 'The `revision` that the booking [must have](#conditional-changes).'}
    ImportRequest:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ImportItem'}, minItems: 1, maxItems: 1000}
        override: {type: boolean, default: false, description: 'Also imports places that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise).'}
        dry_run: {type: boolean, default: false, description: Validate the items without importing them. Items that could be imported after the earlier ones of the same request are reported as `valid`.}
    ImportItem:
      type: object
      description: 'One booking: all of an order''s seats for one event, or for several of a series. Requires `seat_ids`, `areas` or both.'
      additionalProperties: false
      required: [event_id, order_reference]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, maxItems: 1000}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1}
        through: {type: string, description: 'Makes the booking a [span](/docs/reference/series#spans) from `event_id` through this event. Without `later_nights`, all its events have the same places.'}
        later_nights:
          type: array
          minItems: 1
          maxItems: 63
          description: 'The booking''s other events with their places, for a stay that has gaps or changes rooms. They must be in one series with `event_id`, and include `through`. Without `through`, the booking is no span.'
          items: {$ref: '#/components/schemas/ImportNight'}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Defaults to the `email`, or to the `order_reference` if there is no email.'}
        booked_at: {type: string, format: date-time, description: 'When the booking was sold. Defaults to now.'}
        amount: {$ref: '#/components/schemas/Money', description: The total amount paid.}
        payment_id: {type: string, maxLength: 200, description: 'The payment''s id in the original system.'}
        order_reference: {type: string, minLength: 1, maxLength: 128, description: 'The order number in the original system.'}
        names: {$ref: '#/components/schemas/SeatNames'}
        email: {type: string, maxLength: 254}
        buyer_name: {type: string, maxLength: 128}
        accepted_terms: {type: array, maxItems: 64, items: {type: string, maxLength: 512}, description: 'The addresses of the terms that the buyer accepted at `booked_at`.'}
        language: {type: string, maxLength: 35, description: 'The language of the buyer''s [mail](/docs/api/mail), such as `de` or `fr-CH`.'}
        metadata: {$ref: '#/components/schemas/Metadata'}
        tickets:
          type: array
          maxItems: 1000
          description: 'Details of some or all tickets. Those without an `amount` share what the others leave of the item''s. If all have one, the rest is a booking fee.'
          items: {$ref: '#/components/schemas/ImportTicket'}
    ImportNight:
      type: object
      description: 'Requires `seat_ids`, `areas` or both.'
      additionalProperties: false
      required: [event_id]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, maxItems: 1000}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1}
    ImportTicket:
      type: object
      description: 'Requires `seat_id` or `area_id`.'
      additionalProperties: false
      properties:
        event_id: {type: string, description: 'One of the item''s events. Without it, the ticket is repeated, with its `amount`, on each event that has its place.'}
        seat_id: {type: string, description: 'One of the item''s seats.'}
        area_id: {type: string, description: Each ticket with an area is the next place in that area.}
        ticket_type: {type: string, description: 'Need not be one of the event''s ticket types.'}
        name: {type: string, description: 'The attendee''s name.'}
        amount: {$ref: '#/components/schemas/Money', description: 'What was paid for the ticket, with its fees.'}
    FileColumn:
      type: object
      required: [header, field]
      properties:
        header: {type: string}
        field: {type: string, description: 'One of the [fields](/docs/reference/files#columns-of-bookings), `metadata` or `ignore`.'}
        example: {type: string, description: 'The column''s first value.'}
        samples: {type: array, items: {type: string}, description: Up to three different values from its first lines.}
    Guessed:
      type: object
      description: 'What was assumed about a spreadsheet. The parameter of the same name changes it. Several values are separated by commas.'
      properties:
        currency: {type: string, description: The currency of bare numbers and shared signs.}
        decimal: {type: string, description: '`point` or `comma`.'}
        dates: {type: string, description: 'What comes first: `day` or `month`.'}
    ImportedFile:
      type: object
      required: [columns, warnings, problems, items]
      properties:
        sheet: {type: string, description: 'For a workbook: the sheet that was read.'}
        sheets: {type: array, items: {type: string}, description: 'For a workbook: all its sheets.'}
        columns: {type: array, items: {$ref: '#/components/schemas/FileColumn'}}
        warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'What was left out, such as cancelled lines and totals, and amounts that were ambiguous, rounded or not in the event''s currency.'}
        problems: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'Lines that could not be read. Their orders are not in `items`. More than three similar problems are merged into one, which names their lines.'}
        problems_total: {type: integer, format: int64, description: 'How many lines could not be read, if any.'}
        guessed: {$ref: '#/components/schemas/Guessed'}
        items: {type: array, items: {$ref: '#/components/schemas/ImportedFileItem'}}
    ImportedFileItem:
      type: object
      required: [where, event_id, ticket_count, order_reference, status]
      properties:
        where: {type: string, description: 'The booking''s first line.'}
        warning: {type: string, description: 'Only with `override`: as for an item that is imported as JSON.'}
        event_id: {type: string}
        through: {type: string, description: The last event of a stay or a journey.}
        ticket_count: {type: integer, description: How many tickets the booking has on all its events.}
        seat_ids: {type: array, items: {type: string}, description: 'Those of `event_id`, like `areas`.'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}}
        amount: {$ref: '#/components/schemas/Money'}
        order_reference: {type: string}
        status: {type: string, description: '`imported`, `exists`, `valid` or `failed`, as in [Import bookings](#import-bookings).'}
        booking_id: {type: string}
        error: {type: object, description: 'Why it failed.', required: [code, detail], properties: {code: {type: string}, detail: {type: string}}}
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
        status: {type: string, enum: [imported, exists, valid, failed], description: '`exists` means that the booking was already imported.'}
        booking_id: {type: string, description: Set for a booking imported by this request or an earlier one.}
        warning: {type: string, description: 'Set if a new booking''s currency is not its event''s, or if its `email` is invalid. The booking then has no `email`, and has the text in the metadata field `invalid_email`, if there is room. Also set if `override` has left too few places for admitted buyers.'}
        error: {type: object, description: 'Why it failed.', required: [code, detail], properties: {code: {type: string, description: 'One of the [error codes](/docs/api/errors).'}, detail: {type: string, description: Human-readable text.}}}
    PaymentRequest:
      type: object
      description: The payment details, at most 2,048 bytes. Fields that belong to a different method are rejected.
      additionalProperties: false
      required: [method]
      properties:
        method: {type: string, description: 'The [payment method](#payment-methods).'}
        outcome: {type: string, enum: [decline, timeout, late, twice, pending, capture_fail, dispute], description: 'For `sandbox`: the failure to simulate. `decline` declines the payment. `dispute` succeeds, and is then disputed. `timeout` never responds. `late` charges immediately but responds after the delay. `twice` is charged twice under one key. `pending` waits for the delay, as if for the buyer. `capture_fail` authorizes but fails to capture.'}
        delay_ms: {type: integer, format: int64, minimum: 0, maximum: 60000, description: 'For `sandbox`: the delay. Defaults to 12,000 for `late`, 3,000 for `pending`, and 0 otherwise.'}
        reference: {type: string, minLength: 1, maxLength: 64, description: 'Required for `external`, optional for `cash` and `card`: the shop''s own payment id, in printable ASCII.'}
        amount: {$ref: '#/components/schemas/Money', description: 'For `external`, `cash` and `card`: the amount collected. If given, it must equal the total price of the seats across all events.'}
        payment_method: {type: string, maxLength: 255, description: 'For `stripe`: the `pm_…` id from Stripe.js. Either this or `confirmation_token` is required.'}
        confirmation_token: {type: string, maxLength: 255, description: 'For `stripe`: the `ctoken_…` id from `stripe.createConfirmationToken`. For a card, create the Elements with `captureMethod: "manual"` and `allowedPaymentMethodTypes: ["card"]`, or `paymentMethodTypes: ["card"]` with a Stripe.js before Endive.'}
        payment_method_type: {type: string, description: 'For `stripe`: `card`, which is the default, or [another enabled method](/docs/operations/payments#more-ways-to-pay), which needs a `return_url`. Create the Elements with only this type, and with the method''s capture as `captureMethod`.'}
        return_url: {type: string, format: uri, maxLength: 1024, description: 'For `stripe`: the URL that the bank redirects the buyer back to.'}
    HoldPayment:
      type: object
      description: 'A payment for a hold. See [payment statuses](#track-a-payment).'
      required: [status, method]
      properties:
        status: {type: string, enum: [pending, succeeded, declined, failed, late, returning, returned]}
        method: {type: string}
        amount: {$ref: '#/components/schemas/Money', description: The price of the seats. Absent if none of them has a price.}
        reason: {type: string, description: 'A human-readable reason why the payment did not succeed.'}
        decline_code: {type: string, description: 'Why the payment was `declined`, if [the buyer can act on it](/docs/operations/payments#declines).'}
        late: {type: boolean, description: The payment succeeded after the hold had ended.}
        booking_id: {type: string, description: Set once the payment has succeeded.}
        next: {$ref: '#/components/schemas/NextStep', description: 'The action that the provider requires in the buyer''s browser. Only in the 202 response.'}
    NextStep:
      type: object
      description: The fields depend on the provider.
      additionalProperties: true
      properties:
        type: {type: string, description: 'For Stripe: the type of its `next_action`.'}
        client_secret: {type: string, description: 'For Stripe: the value to pass to Stripe.js.'}
        url: {type: string, description: 'For Stripe: the bank''s authentication page, if any.'}
    Booking:
      type: object
      description: 'For a multi-event booking, `event_id`, `seat_ids` and `areas` describe the first of `items` that has not ended.'
      required: [booking_id, hold_id, event_id, seat_ids, holder_id, payment_id, status, booked_at]
      properties:
        booking_id: {type: string}
        code: {type: string, description: 'A short [code](#booking-codes) for people, such as `7K3QM-X9TD4`. Every booking has one.'}
        hold_id: {type: string, description: 'The hold that became this booking. It can change when the booking is moved, and is a new one if the hold had expired.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, description: 'Excludes cancelled seats. A fully cancelled booking lists the last seats it had.'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, description: 'Places in standing areas, if any.'}
        counts: {type: object, additionalProperties: {type: integer, format: int64}, description: 'The units of all its stocks together, by item. They have no `tickets`.'}
        items: {type: array, items: {$ref: '#/components/schemas/HoldItem'}, description: 'The per-event parts of a multi-event booking. Also present for a single event if the request used `fencing_tokens`.'}
        series: {type: string, description: 'Set if the booking''s [nights](#nights-of-a-booking) can change alone, or be exchanged.'}
        package: {type: string, description: 'The [package](/docs/api/seasons) that was sold.'}
        through: {$ref: '#/components/schemas/EventID', description: 'Of a [span](/docs/reference/series#spans): its last event that has not ended.'}
        units: {type: array, items: {$ref: '#/components/schemas/AssignedUnit'}, description: 'Its [assigned](/docs/api/series#assign-rooms) rooms, by their first nights.'}
        holder_id: {type: string}
        payment_id: {type: string, description: 'The provider''s payment id. For `external` and a [confirmation](#confirm-a-hold), the shop''s `reference`.'}
        payment_method: {type: string, description: 'As in the [request](#paymentrequest).'}
        payment_status:
          type: string
          enum: [authorized, captured, refunding, refunded, uncollected, elsewhere, disputed, charged_back]
          description: 'The payment is `authorized` and being captured, is `captured`, is being refunded, or is fully refunded. A `cash` or `card` payment, or one whose refund the bank has returned, is not `refunded` until the payout. `uncollected` means that the capture failed and the booking was cancelled. `elsewhere` means that the booking was imported or [confirmed](#confirm-a-hold): another system collected the payment and must handle any refund. `disputed` means that a [chargeback](/docs/operations/payments#chargebacks) is open, and `charged_back` that one was lost.'
        amount: {$ref: '#/components/schemas/Money', description: 'The total paid, including payments for moves and for seats that were later cancelled. Absent if no seat has a price.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `amount`. `ledger.tax` is what refunds have left of it. Absent if no tax was charged.'}
        refunded: {$ref: '#/components/schemas/Money', description: 'What providers have refunded. If you collected the sale''s payment yourself, it is the total of your own refunds instead, paid out or not: see `owed`. Absent if it is 0.'}
        owed: {$ref: '#/components/schemas/Money', description: 'The refunds that the buyer does not have yet, because you have to [pay them out](#record-a-payout). Absent if it is 0.'}
        seller: {type: string, description: 'Who [sold](#the-ledger) the booking.'}
        ledger: {$ref: '#/components/schemas/Ledger', description: 'Absent if no seat has a price, and in the response to a sale.'}
        payment: {$ref: '#/components/schemas/HoldPayment', description: 'The in-progress payment for the price difference. Only in the 202 response to a move.'}
        tickets: {type: array, items: {$ref: '#/components/schemas/Ticket'}, description: 'One ticket per remaining seat and place. Absent once the booking is fully cancelled.'}
        status: {type: string, enum: [booked, cancelled]}
        booked_at: {type: string, format: date-time}
        cancelled_at: {type: string, format: date-time, description: When the booking was fully cancelled.}
        version: {type: integer, format: int64, description: 'The event''s version after this change. Absent in reads.'}
        revision: {type: string, description: 'For [conditional changes](#conditional-changes). Only when a single booking is read.'}
        imported: {type: boolean, description: 'The booking was [imported](#import-bookings) from another system.'}
        to_return: {$ref: '#/components/schemas/Money', description: 'What is [owed](#the-ledger) to the buyer and is not in `refunded`, such as a refund that the bank has returned, or the refunds of an imported booking. Absent if it is 0.'}
        disputes: {type: array, items: {$ref: '#/components/schemas/Dispute'}, description: 'The chargebacks of the booking''s payments, if any.'}
        warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'In the response to a cancellation or a move: the [rules](#changing-tickets) that it has overridden.'}
        order_reference: {type: string, description: 'Your shop''s order number.'}
        names: {$ref: '#/components/schemas/SeatNames'}
        email: {type: string}
        buyer_name: {type: string}
        accepted_terms: {type: array, items: {type: string}, description: 'The addresses of the [terms](#what-the-checkout-asks-for) that the buyer has accepted.'}
        language: {type: string}
        terms_accepted_at: {type: string, format: date-time, description: 'When the payment with `accepted_terms` began.'}
        metadata: {$ref: '#/components/schemas/Metadata'}
    Ticket:
      type: object
      description: A ticket for one seat or place.
      required: [ticket_id, event_id]
      properties:
        ticket_id: {type: string, description: 'Unguessable, even from another ticket in the same booking, so it is safe to print as a barcode.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Set for a seat.}
        area_id: {type: string, description: Set for a place in a standing area.}
        section: {type: string, description: '`section`, `row` and `number` come from the chart. They are absent for a place in a standing area.'}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'For example, `child`. Absent if the ticket has no type.'}
        name: {type: string, description: 'The attendee''s name, from the booking''s `names`.'}
        price: {$ref: '#/components/schemas/Money', description: 'The amount paid for the ticket, including its fees and taxes, minus its share of any discount. This amount is refunded if the ticket is returned. Absent if the event has no prices or the booking was imported without an amount.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `price`. Absent if the sale had no taxes.'}
        checked_in_at: {type: string, format: date-time, description: 'When the ticket was [checked in](/docs/api/door).'}
    Ledger:
      type: object
      description: 'The [ledger](#the-ledger) of a booking. Amounts are in minor units of `currency`.'
      required: [currency, paid, refunded, charged_back, net, owed, kept, entries]
      properties:
        currency: {type: string}
        paid: {type: integer, format: int64}
        refunded: {type: integer, format: int64, description: 'Includes refunds that are `pending` or `owed`.'}
        refunds: {$ref: '#/components/schemas/LedgerRefunds'}
        charged_back: {type: integer, format: int64, description: What the buyer's bank has taken back.}
        net: {type: integer, format: int64, description: '`paid` minus `refunded` and `charged_back`.'}
        owed: {type: integer, format: int64, description: 'The part of `refunded` that you or an earlier system have yet to pay out.'}
        kept: {type: integer, format: int64, description: 'The part of `net` that was paid for cancelled tickets.'}
        for_resale: {type: integer, format: int64, description: 'The part of `net` that is refunded once listed tickets are resold, less what chargebacks have returned already. Absent if it is 0.'}
        balance: {$ref: '#/components/schemas/LedgerBalance'}
        entries: {type: array, items: {$ref: '#/components/schemas/LedgerEntry'}, description: Oldest first.}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in the ledger''s `net`. Absent if no entry has `tax`.'}
    LedgerBalance:
      type: object
      description: 'What the `net` of a ledger was paid for. The amounts add up to it.'
      required: [tickets, fees, for_resale, kept, other]
      properties:
        tickets: {type: integer, format: int64, description: 'The prices of the valid tickets, with their own fees and taxes.'}
        fees: {type: integer, format: int64, description: The fees per booking that are neither refunded nor kept.}
        for_resale: {type: integer, format: int64}
        kept: {type: integer, format: int64}
        other: {type: integer, format: int64, description: 'Negative if the payment of valid tickets was charged back, or could not be collected. For an imported booking: what was paid, less the prices that are known.'}
    LedgerRefunds:
      type: object
      description: 'How far the refunds of a ledger have come. With its `owed`, they add up to its `refunded`. An amount of 0 is absent, and so is the object if all are 0.'
      properties:
        succeeded: {type: integer, format: int64, description: 'Refunded by the provider, or paid out.'}
        pending: {type: integer, format: int64, description: 'Waits for the provider, or for the outcome of a dispute.'}
        refused: {type: integer, format: int64, description: The provider keeps refusing it.}
    LedgerEntry:
      type: object
      required: [type, state, amount, event_id, method]
      properties:
        type: {type: string, enum: [payment, refund, kept, chargeback, chargeback_reversal, tax_adjustment, transfer_out, transfer_in], description: '`kept` moves no money, and transfers move it only between nights. `tax_adjustment` has the amount 0: the tax of a payment has changed, but not its money.'}
        reason: {type: string, enum: [sale, move, cancellation, resale, waived, repayment], description: '`waived` is a refund of money that was kept. `repayment` marks two tax adjustments that [cancel out](/docs/reference/prices#several-payments).'}
        state: {type: string, enum: [pending, owed, succeeded, cancelled], description: '`pending` waits for the provider, and `owed` for your payout. `cancelled` has moved no money, like a payment that was never captured, and is not in the totals.'}
        amount: {type: integer, format: int64, minimum: 0}
        at: {type: string, format: date-time, description: 'When the payment was made, or the refund became due.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        method: {type: string, description: 'The [payment method](#payment-methods), or `imported`.'}
        payment_id: {type: string}
        seller: {type: string}
        voucher: {type: string, description: 'For the payment of the sale: the voucher that was used. A viewer gets `(hidden)`.'}
        failed_at: {type: string, format: date-time, description: 'For a refund that the provider had made: when it failed after all, as when [the bank returns it](/docs/operations/payments#refunds).'}
        paid_out_at: {type: string, format: date-time, description: 'When a [payout](#record-a-payout) was recorded, or an operator [resolved the refund manually](/docs/operations/payments#resolve-a-payment-manually).'}
        paid_out_by: {type: string}
        paid_out_with: {type: string, enum: [cash, card], description: 'How the refund was paid out, if the payout says so. Otherwise it was by `method`.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `amount`. A refund has the tax that was charged, whatever the rates are today. Absent if the payment had no taxes.'}
        refused: {type: boolean, description: 'For a `pending` refund: the provider keeps refusing it, or it has failed. The money is not on its way until staff [pay it another way](/docs/operations/payments#refunds).'}
    ChangePreview:
      type: object
      description: 'What a change would add to a booking''s [ledger](#the-ledger). Amounts are in minor units of `currency`.'
      required: [due, refund, kept, fees]
      properties:
        currency: {type: string, description: Absent if nothing has a price.}
        due: {type: integer, format: int64, description: What the buyer would have to pay.}
        refund: {type: integer, format: int64}
        kept: {type: integer, format: int64}
        covered: {type: integer, format: int64, description: 'What would be refunded or kept too, if the buyer did not have it back through a dispute. It is not part of `refund` or `kept`. Absent if 0.'}
        fees: {type: integer, format: int64, description: 'For a cancellation: the part of `refund`, `covered` and `kept` that was paid as fees. Fees per booking count if the booking would end.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `due` or in `refund`. Absent if there is none.'}
        refunds: {type: array, items: {$ref: '#/components/schemas/PaymentRefund'}, description: 'What each payment gives of `refund`, the oldest first. Absent if nothing is refunded.'}
        tax_change: {$ref: '#/components/schemas/TaxBreakdown', description: 'What the ledger''s `tax` would gain or, if negative, lose. It includes money that was paid earlier, and moves to another rate. Absent if no rate is affected.'}
        cancelled: {$ref: '#/components/schemas/CancelledMoney'}
    PaymentRefund:
      type: object
      required: [method, amount, by_hand]
      properties:
        method: {type: string, description: 'The [payment method](#payment-methods), or `imported`.'}
        payment_id: {type: string}
        amount: {type: integer, format: int64}
        by_hand: {type: boolean, description: 'No provider has the money, so you would have to [pay it out](#record-a-payout). Otherwise the provider refunds it.'}
        on_hold: {type: boolean, description: The payment has an open dispute. Nothing is refunded or owed until that is decided.}
    CancelledMoney:
      type: object
      description: 'For a cancellation: what its `refund`, `kept` and `covered` were paid for. Absent if that is nothing.'
      required: [tickets, booking_fees, total]
      properties:
        tickets: {type: integer, format: int64, description: With their own fees and taxes.}
        booking_fees: {type: integer, format: int64}
        total: {type: integer, format: int64, description: 'The sum of both, and the most that `keep` may be.'}
    BookingHistory:
      type: object
      required: [booking_id, event_id, items, ended]
      properties:
        booking_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        items: {type: array, items: {$ref: '#/components/schemas/HistoryItem'}, description: Oldest first.}
        ended: {type: array, items: {$ref: '#/components/schemas/HistoryPlace'}, description: 'The places of the tickets that were cancelled or resold, or are for resale.'}
    AssignRequest:
      type: object
      description: At most one of the fields may be set.
      additionalProperties: false
      properties:
        units: {type: array, minItems: 1, maxItems: 1000, items: {type: string}, description: 'The stay gets exactly these. They may be fewer than its places.'}
        exclude: {type: array, maxItems: 1000, items: {type: string}, description: 'The stay gets any units but these, and leaves those of them that it has.'}
        unassign: {type: boolean, default: false, description: The stay gives back all its units.}
    AssignedUnit:
      type: object
      required: [unit, event_ids]
      properties:
        unit: {type: string}
        event_ids: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: 'The nights on which the booking has it, by date, including past ones.'}
    HistoryItem:
      type: object
      required: [type, at]
      properties:
        type:
          type: string
          enum: [booked, imported, changed, moved, reissued, tickets_cancelled, cancelled, returned, paid_out, kept_refunded, tender_corrected, listed, withdrawn, resold, checked_in, checked_out, scanned_twice, disputed, dispute_won, dispute_lost, event_cancelled, assigned, unassigned]
          description: '`changed` is about the order details, and `moved` about seats or ticket types. `returned` is the refund of a payment for a move that was not made. `listed` and `withdrawn` are about resale. `scanned_twice` means that a door that was offline has admitted a ticket that was in already.'
        at: {type: string, format: date-time}
        by: {type: string, description: 'A seller, or the name of a key or a person.'}
        reason: {type: string, description: 'The `Usher-Reason` of the call, or the reason for a dispute or for the event''s cancellation.'}
        door: {type: string, description: Of a scan.}
        places: {type: array, items: {$ref: '#/components/schemas/HistoryPlace'}, description: 'For a reissue, a resale or a scan: the places that its tickets have now. For `tickets_cancelled`: those that have ended.'}
        from: {type: array, items: {$ref: '#/components/schemas/HistoryPlace'}, description: 'For `moved`: what the booking had before. A place whose events and type stay the same is left out. A change of more than about 20 places has only their events.'}
        to: {type: array, items: {$ref: '#/components/schemas/HistoryPlace'}, description: 'For `moved`: what it had instead.'}
        units: {type: array, items: {type: string}, description: 'For `assigned`: all units that the booking then had.'}
        waived_fees: {type: array, items: {type: string}, description: 'For `booked`: the names of the fees that staff have waived. The [audit log](/docs/operations/security#audit-log) says who did.'}
        method: {type: string, description: 'The payment method that the amounts are about, if it is only one.'}
        paid: {$ref: '#/components/schemas/Money'}
        refunded: {$ref: '#/components/schemas/Money', description: 'For `paid_out`: what was handed over.'}
        owed: {$ref: '#/components/schemas/Money', description: 'A refund that has yet to be paid out. It is not in `refunded`.'}
        kept: {$ref: '#/components/schemas/Money'}
        disputed: {$ref: '#/components/schemas/Money'}
    HistoryPlace:
      type: object
      required: [event_id]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        through: {$ref: '#/components/schemas/EventID', description: 'In a move or a cancellation: the place is meant on each event of this span.'}
        seat_id: {type: string}
        area_id: {type: string}
        ticket_type: {type: string, description: Only in a move or a cancellation.}
    PayoutRequest:
      type: object
      additionalProperties: false
      properties:
        amount: {$ref: '#/components/schemas/Money', description: 'The amount that you pay. If given, it must be all that is owed.'}
        method: {type: string, description: 'Only the refunds of payments by this method, such as `cash` or `imported`.'}
        by: {type: string, maxLength: 128, description: 'Who pays. Defaults to the name of your key.'}
        with: {type: string, enum: [cash, card], description: 'How you pay, for the [till''s report](/docs/api/counter). By default, each refund counts as paid out by the method of its payment.'}
    KeptRefundRequest:
      type: object
      additionalProperties: false
      properties:
        amount: {$ref: '#/components/schemas/Money', description: 'At most the ledger''s `kept`, which is the default.'}
        if_revision: {type: string, description: 'See [Conditional changes](#conditional-changes).'}
    TenderRequest:
      type: object
      additionalProperties: false
      required: [method]
      properties:
        method: {type: string, enum: [cash, card], description: How the buyer has really paid.}
        payment_id: {type: string, description: 'The payment of a move, from the ledger. By default, that of the sale.'}
    BookingPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Booking'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
    MoveRequest:
      type: object
      additionalProperties: false
      properties:
        event_id: {$ref: '#/components/schemas/EventID', description: 'The night of the series to [exchange](#nights-of-a-booking) the tickets for. With `through`, the new first night of the stay.'}
        through: {$ref: '#/components/schemas/EventID', description: 'The new last night of a stay, which is [extended, shortened or shifted](/docs/reference/series#changing-a-stay). `seats`, `areas` and `ticket_types` then apply to the nights in `event_ids`, or else [as a rule](/docs/reference/series#by-its-ends) to the added nights. It cannot be combined with `best`.'}
        nights: {type: array, items: {$ref: '#/components/schemas/StayNight'}, minItems: 1, maxItems: 64, description: 'All nights that a stay is [to have afterwards](/docs/reference/series#night-by-night), in any order. It replaces `event_id`, `event_ids`, `through`, `seats`, `areas`, `ticket_types` and `best`.'}
        event_ids: {type: array, items: {$ref: '#/components/schemas/EventID'}, minItems: 1, maxItems: 64, description: 'The [nights](#nights-of-a-booking) whose tickets are meant. An exchange takes one.'}
        seats: {type: object, additionalProperties: {type: string}, description: 'Maps each old seat, or a `ticket_id`, to the new seat. Either side can be an area, meaning one place in that area.'}
        ticket_types: {type: object, additionalProperties: {type: string}, description: 'Maps an old seat or a `ticket_id` to the ticket''s new type. An empty string removes the type.'}
        override: {type: boolean, default: false, description: 'Allows splitting a table that is sold whole, a ticket type outside its dates, taking [promised places](/docs/reference/waiting-room#what-respects-a-promise), an exchange for a night that is over or beyond a limit per holder, and adding such nights, or nights that are not on sale, to a stay.'}
        if_revision: {type: string, minLength: 1, description: 'The `revision` that the booking [must have](#conditional-changes).'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaMove'}, description: 'Moves any number of places from one area to another.'}
        best: {$ref: '#/components/schemas/BestRequest', description: 'Finds the best available seats for the tickets in `best_for`. Its `quantity` must be their number, and it cannot have `ticket_types`.'}
        best_for: {type: array, items: {type: string}, maxItems: 1000, description: 'The old seats, areas or `ticket_id`s of the tickets that get the `best` seats.'}
        channel: {type: string, minLength: 1, description: 'The name of a channel whose seats and places the tickets may take. Defaults to the channel that they are in.'}
        payment: {$ref: '#/components/schemas/PaymentRequest', description: 'Pays the price difference. If nothing is due it is ignored, unless it names money that you have collected. The move is then refused: with `amount_mismatch` for an `amount` above 0, and with `payment_failed` for a `reference` without an `amount`.'}
        seller: {type: string, maxLength: 128, description: 'Who takes that payment, for the [ledger](#the-ledger). Defaults to the name of your key.'}
    StayNight:
      type: object
      description: 'A night of a stay with all its places, named as in a claim. Without places, a night that the stay has keeps its tickets, and any other gets the places and types of the nearest earlier night, or else of the first.'
      additionalProperties: false
      required: [event_id]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000}
        seats: {type: array, items: {$ref: '#/components/schemas/SeatRequest'}, minItems: 1, maxItems: 1000, description: 'In place of `seat_ids`: seats with their ticket types.'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1}
        counts: {$ref: '#/components/schemas/Counts', description: 'In place of `areas`: the number of places in each area.'}
    AreaMove:
      type: object
      additionalProperties: false
      required: [area_id, to_area_id, quantity]
      properties:
        area_id: {type: string}
        to_area_id: {type: string}
        quantity: {type: integer, format: int64, minimum: 1, maximum: 1000}
    DisputeRequest:
      type: object
      additionalProperties: false
      required: [dispute_id, status]
      properties:
        dispute_id: {type: string, minLength: 1, maxLength: 128, description: 'The dispute''s id at the payment provider.'}
        status: {type: string, enum: [open, won, lost]}
        amount: {$ref: '#/components/schemas/Money', description: 'The disputed amount. Defaults to the recorded one, or else to the whole payment.'}
        payment_id: {type: string, minLength: 1, description: 'The disputed payment, if it is that of a move.'}
        reason: {type: string, minLength: 1, maxLength: 255, description: Why the buyer disputes the payment.}
    Dispute:
      type: object
      description: A chargeback.
      required: [dispute_id, event_id, status, amount, opened_at]
      properties:
        dispute_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        booking_id: {type: string, description: Absent if the payment has bought nothing.}
        payment_method: {type: string}
        payment_id: {type: string}
        status: {type: string, enum: [open, won, lost], description: 'The organizer has `won` the money back, or has `lost` it.'}
        amount: {$ref: '#/components/schemas/Money'}
        covered: {$ref: '#/components/schemas/Money', description: 'The part of `amount` that has replaced refunds. Absent if none has.'}
        reason: {type: string}
        respond_by: {type: string, format: date-time, description: 'The provider''s deadline for evidence.'}
        opened_at: {type: string, format: date-time, description: When Usher learned of the dispute.}
        closed_at: {type: string, format: date-time}
    DisputePage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Dispute'}}
        next: {type: string, description: 'Pass it as `after` for the next page. Absent on the last page.'}
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
    ReissueRequest:
      type: object
      additionalProperties: false
      properties:
        event_ids: {type: array, minItems: 1, items: {$ref: '#/components/schemas/EventID'}, description: 'Only the tickets for these events. Events without valid tickets are skipped, unless none has any.'}
        ticket_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000, description: 'Defaults to all tickets of the booking, except those for its cancelled events.'}
    CancelRequest:
      type: object
      additionalProperties: false
      properties:
        seat_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000, description: The seats to select. They must belong to this booking.}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}, minItems: 1, description: 'The number of places per area. With `ticket_types`, the rest are tickets without a type.'}
        counts:
          type: object
          minProperties: 1
          description: 'For a cancellation: the short form of `areas`, as units by item. Like `areas`, it needs an [`Idempotency-Key`](/docs/api/#idempotency).'
          additionalProperties: {type: integer, format: int64, minimum: 1, maximum: 1000}
        ticket_ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000, description: More tickets to select.}
        event_ids: {type: array, items: {$ref: '#/components/schemas/EventID'}, minItems: 1, maxItems: 64, description: 'The [nights](#nights-of-a-booking) that are meant. Alone, it selects all their tickets.'}
        override: {type: boolean, default: false, description: 'For staff: allows a change that breaks [a rule](/docs/api/bookings#changing-tickets).'}
        if_revision: {type: string, minLength: 1, description: 'For a cancellation: the `revision` that the booking [must have](/docs/api/bookings#conditional-changes).'}
        keep: {$ref: '#/components/schemas/Money', description: 'For a cancellation: how much of the refund to keep, such as a cancellation fee.'}
        refund: {type: boolean, default: true, description: 'For a cancellation: `false` keeps all of the refund.'}
        restock: {type: boolean, default: true, description: 'For a cancellation: `false` [writes the units off](/docs/reference/stock#returns) in the same step, so that nobody gets them. Not for a booking with numbered seats.'}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'An alternative to the query parameter.'}
