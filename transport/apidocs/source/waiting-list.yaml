tags:
- name: Waiting list
  description: |
    Seats at a sold-out event can become free again when a payment fails, a booking is cancelled or a buyer returns tickets. A party
    that [joins the waiting list](#join-the-waiting-list) is offered these seats without having to poll for them.

    As soon as seats are free, Usher holds them for the first party whose criteria they meet. A party of four waits for four
    adjacent seats, while single seats go to individuals who joined later. Nobody else can claim seats that match a party on the
    list. If thousands of parties get seats at once, the offers take several steps, and claims for the event wait for them. A claim
    that has waited for 8 seconds fails with 503 [`overloaded`](/docs/api/errors#overloaded), and can be retried.

    ## Events with a waiting room

    The waiting list is no way around the event's [waiting room](/docs/reference/waiting-room):

    | if the room | then |
    |---|---|
    | is `invited_only` | joining needs an `invitation`, unless the holder has already used one. The code then belongs to the holder, and its `seats` limit the party. A party whose invitations were withdrawn gets no offer |
    | is `closed` or `draining` | joining fails with 409 [`room_closed`](/docs/api/errors#room_closed) |
    | is `paused` or `closed` | no offers are made |
    | has buyers who wait for the event or are admitted | a party that joins gets no offer until they have bought, left or run out of time, and they can claim seats that come back. The holder's own place does not count, nor does anyone who joins the queue later |

    ## Accept an offer

    An offer is a [hold](/docs/api/reservations#read-a-hold) for the party's `holder_id`. It needs no waiting room admission, and is
    [paid for](/docs/api/bookings#pay-for-a-hold) like any other hold. It lasts for the `hold_seconds` that the event had when the
    party joined, but not past the end of the sale. To give a party more time, [extend](/docs/api/reservations#extend-a-hold) the
    hold with an API key: a buyer's token cannot. If the party releases the hold or does not pay in time, the seats go to the next party and the entry becomes `lapsed`. The
    holder can then rejoin at the end of the list.

    | `status` | meaning |
    |---|---|
    | `waiting` | `ahead` is the number of waiting parties that joined earlier |
    | `offered` | `hold_id` must be paid for by `offer_expires_at` |
    | `booked` | `booking_id` identifies the booking |
    | `lapsed` | the offer was not accepted, or the sale ended without an offer. If the sale is extended, a party that had no offer and has not left waits again |
    | `left` | the party has left the list |

    ## Ticket types and vouchers

    A party can give `ticket_types` and a `voucher` when it joins, and [replace them](#set-ticket-types-and-a-voucher) until it pays.
    Both are checked at once, like those of a claim for the `best` seats, with the event's ticket rules and reserved types. The offer
    has the prices of the moment at which it is made.

    A party that waits neither uses nor reserves its voucher. The offer is made without it if it has expired, or was used up or
    withdrawn meanwhile. The same applies to a voucher in the event's settings if both those vouchers and the prices have changed.
    The entry's `pricing.voucher` is then `rejected`, and the party can try that code again, or another one.

    The dates and caps of ticket types apply only from the offer on. Tickets whose type is then sold out or not on sale get the
    standard price, and the entry has `pricing.types_dropped`.

    ## Resale

    Buyers who cannot attend can [list their tickets for resale](#offer-tickets-for-resale). The seats are removed from the booking and go
    back on sale, starting with the waiting list. When a seat is resold, the buyer is refunded what they paid for it, regardless of
    its new price. Until then, the buyer can [withdraw it from resale](#withdraw-tickets-from-resale).

    A seat counts as resold once the new buyer's payment is captured, usually a moment after the booking. In between, its status stays
    `on_sale`, and it cannot be withdrawn. If the capture fails, the seat is for resale again.

    | if | an unsold seat |
    |---|---|
    | the sale ends | still belongs to the buyer, who can withdraw it but gets no refund |
    | the event is postponed | stays on sale for as long as the event does |
    | the event or the whole booking is cancelled | is refunded with the rest of the booking |

    A ticket that is withdrawn and listed again appears once in the resale status. Withdrawn tickets may be dropped from it after 24
    hours, or if the booking has more than 1,000 of them. Sold tickets always stay.

    In a standing area, the organizer's own places are sold first, followed by resale places in the order in which they were listed.

    A booking cannot buy its own listing: such a move gets [`own_listing`](/docs/api/errors#own_listing), and `best` skips the seat.

    ## Restrict resale

    A returned seat competes with the organizer's own unsold seats, and is refunded when it is sold. The event's setting `resale`
    says when tickets can be listed:

    | `resale` | tickets can be listed |
    |---|---|
    | `always`, the default | until the sale ends |
    | `when_sold_out` | while the organizer has no seat or standing place that is on general sale or held, in any category |
    | `off` | never |

    Blocked seats, free seats of channels and seats that buyers have listed do not keep an event from being sold out. Wheelchair
    spaces and single seats do, until they are sold or blocked.

    At other times a listing fails with 409 [`resale_closed`](/docs/api/errors#resale_closed), and the event has `resale_closed`. That
    applies to every caller, but staff can make an exception with `override`. Each night of a booking follows its own event, and a
    request that includes a closed night lists nothing.

    Listed tickets stay on sale if resale is turned off, or if the organizer gets seats back. They are refunded when they are sold,
    and can be withdrawn.
paths:
  /v1/events/{event_id}/waitlist:
    post:
      operationId: joinWaitlist
      tags: [Waiting list]
      x-right: buy
      summary: Join the waiting list
      description: |
        Adds a party that could not find seats. If matching seats are available, the response is 409
        [`seats_left`](/docs/api/errors#seats_left), and you should claim them instead. A holder can have one entry per event, and
        up to 100,000 parties can wait for an event at once. [Bot protection](/docs/operations/security#bot-protection) and the [rate limit for joins](/docs/operations/security#rate-limits)
        apply, and so do [the rules of the event's waiting room](#events-with-a-waiting-room). A guest whose network has
        [its share](/docs/api/guests#the-share-of-a-network) of the list gets 429 [`network_limit`](/docs/api/errors#network_limit).
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/WaitRequest'}
            example: {holder_id: ada, quantity: 2, category: premium}
      responses:
        '201':
          description: The party is on the list.
          headers:
            Location: {$ref: '#/components/headers/Location'}
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistEntry'}
              example: {entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, category: premium, status: waiting, joined_at: '2030-04-01T10:00:00Z', ahead: 12}
      x-errors: [check_required, guest_checkout_off, confirmation_required, unknown_event, room_closed, room_full, invitation_required, invitation_invalid, invitation_used, seats_left, already_waiting, limit_exceeded, claim_size, waitlist_full, not_on_sale, no_seating_plan, tickets_missing, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, idempotency_mismatch, companion_needs_accessible]
    get:
      operationId: waitlist
      tags: [Waiting list]
      x-right: read
      summary: List waiting list entries
      description: For operators. Lists all parties in the order in which they joined.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: status, in: query, description: Only entries with this status., schema: {$ref: '#/components/schemas/WaitStatus'}}
      - {name: limit, in: query, description: The page size., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The entries
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistPage'}
              example: {items: [{entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, category: premium, status: waiting, joined_at: '2030-04-01T10:00:00Z', ahead: 0}]}
      x-errors: [unknown_event]
  /v1/waitlist:
    get:
      operationId: waitlistEntries
      tags: [Waiting list]
      x-right: read-own
      summary: Find a holder's entry
      description: |
        Returns a holder's newest entry for an event, in any status, so that a buyer finds it again on another device. `items` is
        empty if the holder has none.
      parameters:
      - {name: event_id, in: query, required: true, schema: {$ref: '#/components/schemas/EventID'}, example: 'metalist:2030-05-01:19:30'}
      - name: holder_id
        in: query
        description: 'Required unless the `Usher-Holder` header or a token identifies the holder.'
        schema: {type: string, minLength: 1, maxLength: 128}
        example: ada
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The entry, if there is one
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistPage'}
              example: {items: [{entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, status: waiting, joined_at: '2030-04-01T10:00:00Z', ahead: 0}]}
      x-errors: [unknown_event]
  /v1/waitlist/{entry_id}:
    get:
      operationId: waitlistEntry
      tags: [Waiting list]
      x-right: read-own
      summary: Read an entry
      description: Shows whether the party has been offered seats. Only the entry's holder and operators can read it.
      parameters:
      - {$ref: '#/components/parameters/EntryID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The entry
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistEntry'}
              example: {entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, category: premium, status: offered, joined_at: '2030-04-01T10:00:00Z', hold_id: hold_7f3k, offer_expires_at: '2030-04-03T18:15:00Z'}
      x-errors: [unknown_entry]
    delete:
      operationId: leaveWaitlist
      tags: [Waiting list]
      x-right: buy
      summary: Leave the waiting list
      description: Any seats offered to the party pass to the next one. The operation is idempotent.
      parameters:
      - {$ref: '#/components/parameters/EntryID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: 'The party has left, or had already left'}
      x-errors: [unknown_entry, already_booked, payment_in_progress]
  /v1/waitlist/{entry_id}/tickets:
    put:
      operationId: changeWaitlistEntry
      tags: [Waiting list]
      x-right: buy
      summary: Set ticket types and a voucher
      description: |
        Replaces the [ticket types and the voucher](#ticket-types-and-vouchers) of a party that waits or has an offer. A field that
        is omitted is removed. The rate limits for joins and for wrong vouchers apply.

        An offer is replaced by a hold with a **new `hold_id`**, the same seats and expiry, and the current prices. The feed has
        another `waitlist.offered` for it. After an error the party keeps what it had. An entry that has `lapsed` or `left`
        gets 410 `hold_expired`.
      parameters:
      - {$ref: '#/components/parameters/EntryID'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OfferTickets'}
            example: {ticket_types: {child: 1}, voucher: SUMMER}
      responses:
        '200':
          description: The entry
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistEntry'}
              example: {entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, status: offered, joined_at: '2030-04-01T10:00:00Z', hold_id: hold_8g4m, offer_expires_at: '2030-04-03T18:15:00Z', pricing: {ticket_types: {child: 1}, voucher: applied}}
      x-errors: [unknown_entry, already_booked, payment_in_progress, hold_expired, not_on_sale, event_cancelled, tickets_missing, ticket_type_sold_out, ticket_type_not_on_sale, unknown_voucher, voucher_used_up, voucher_expired, voucher_too_small, idempotency_mismatch]
  /v1/bookings/{booking_id}/resale:
    post:
      operationId: giveBack
      tags: [Waiting list]
      x-right: buy
      summary: Offer tickets for resale
      description: |
        Atomically lists [some tickets](/docs/api/bookings#changing-tickets) of a booking [for resale](#resale), or all of them if you
        name none. A booking with no seats left stays `booked`, and its per-booking fees are not refunded, until it is cancelled.

        You cannot resell a checked-in ticket, and an event can [restrict resale](#restrict-resale). In a multi-event booking,
        `event_ids` selects the [nights](/docs/api/bookings#nights-of-a-booking).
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
          description: The tickets that the booking has listed, including earlier ones
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Resale'}
              example: {booking_id: book_9x2m, items: [{seat_id: west-1-1-2, status: on_sale, amount: {amount: 12000, currency: EUR}, given_at: '2030-04-03T18:00:00Z'}]}
      x-errors: [unknown_booking, unknown_seat, unknown_area, not_on_sale, resale_closed, event_cancelled, already_checked_in, ticket_ended, tickets_missing, payment_in_progress, idempotency_mismatch]
    get:
      operationId: resale
      tags: [Waiting list]
      x-right: read-own
      summary: Read the resale status
      description: Shows which of the booking's listed tickets have been sold.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The tickets that the booking has listed
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Resale'}
              example: {booking_id: book_9x2m, items: [{seat_id: west-1-1-2, status: sold, amount: {amount: 12000, currency: EUR}, given_at: '2030-04-03T18:00:00Z', ended_at: '2030-04-03T19:20:00Z'}]}
      x-errors: [unknown_booking]
    delete:
      operationId: takeBack
      tags: [Waiting list]
      x-right: buy
      summary: Withdraw tickets from resale
      description: |
        Restores one unsold seat or place, or all of them, to the booking. If someone is holding any of them, nothing changes and
        the response is 409 [`seats_unavailable`](/docs/api/errors#seats_unavailable). The booking gets a new `hold_id`, and its
        original tickets are valid again.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {name: seat_id, in: query, description: Withdraw only this seat., schema: {type: string}}
      - {name: area_id, in: query, description: Withdraw only one place in this area., schema: {type: string}}
      - {name: ticket_id, in: query, description: 'Withdraw only the ticket that had this ID.', schema: {type: string}}
      - {name: event_id, in: query, description: Withdraw only tickets of this night., schema: {type: string}}
      - {name: override, in: query, description: 'For staff: allows a withdrawal that breaks a rule of the event.', schema: {type: boolean}}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: The tickets that the booking has listed, including earlier ones
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Resale'}
              example: {booking_id: book_9x2m, items: [{seat_id: west-1-1-2, status: taken_back, amount: {amount: 12000, currency: EUR}, given_at: '2030-04-03T18:00:00Z', ended_at: '2030-04-03T18:05:00Z'}]}
      x-errors: [unknown_booking, unknown_seat, unknown_area, seats_unavailable, places_promised, limit_exceeded, tickets_missing, not_for_resale, payment_in_progress, idempotency_mismatch]
components:
  parameters:
    EntryID:
      name: entry_id
      in: path
      required: true
      schema: {type: string}
      example: wait_3m8k
  schemas:
    WaitStatus:
      type: string
      enum: [waiting, offered, booked, lapsed, left]
    WaitRequest:
      type: object
      required: [quantity]
      additionalProperties: false
      properties:
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'The shop''s [id for the buyer](/docs/api/#holder-ids). Optional only if a token or header identifies the holder.'}
        quantity: {type: integer, format: int64, minimum: 1, maximum: 100, description: 'The number of seats or places. The party gets all of them or none.'}
        category: {type: string, description: 'A chart category. If omitted, any seats, or places in any area, are acceptable.'}
        adjacent: {type: boolean, default: true, description: 'If `false`, the seats do not have to be adjacent.'}
        apart: {type: boolean, description: 'The opposite of `adjacent`, so that the `request` of a place in the waiting room can be sent as it is.'}
        categories: {type: array, maxItems: 4, items: {type: string}, description: 'Instead of `category`: the acceptable categories, in order of preference.'}
        max_price: {$ref: '#/components/schemas/Money', description: 'Rules out the categories in which a ticket may cost more, with its fees. It is compared once, when the party joins.'}
        accessible: {type: integer, format: int64, minimum: 0, maximum: 100, description: How many of the seats must be accessible.}
        companion: {type: integer, format: int64, minimum: 0, maximum: 100, description: How many of the seats must be companion seats.}
        invitation: {type: string, description: 'The buyer''s [invitation](/docs/reference/waiting-room#invitations) code. Required only if the event''s waiting room is `invited_only`, and the holder has not used an invitation yet.'}
        email: {type: string, maxLength: 254, description: 'Where the offer is sent, if the buyer [gets mail](/docs/api/mail#who-gets-mail). A guest who has confirmed an address can give no other.'}
        language: {type: string, maxLength: 35, description: 'The language of the buyer''s [mail](/docs/api/mail), such as `de` or `fr-CH`.'}
        ticket_types: {$ref: '#/components/schemas/TicketCounts', description: 'How many of the party are of each [ticket type](#ticket-types-and-vouchers).'}
        voucher: {type: string, minLength: 1, maxLength: 128, description: The code of a voucher for the offer.}
    OfferTickets:
      type: object
      additionalProperties: false
      properties:
        holder_id: {type: string, minLength: 1, maxLength: 128, description: Change the entry only if it is this holder's.}
        ticket_types: {$ref: '#/components/schemas/TicketCounts', description: How many of the party are of each ticket type.}
        voucher: {type: string, minLength: 1, maxLength: 128, description: The code of a voucher for the offer.}
    WaitlistEntry:
      type: object
      required: [entry_id, event_id, holder_id, quantity, status, joined_at]
      additionalProperties: false
      properties:
        entry_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        holder_id: {type: string}
        quantity: {type: integer, format: int64}
        category: {type: string}
        choices:
          type: object
          additionalProperties: false
          description: 'Only for a party with several categories or a maximum price. `category` is then the first one.'
          properties:
            categories: {type: array, items: {type: string}, description: 'The acceptable categories that were within `max_price`.'}
            max_price: {$ref: '#/components/schemas/Money'}
        apart: {type: boolean, description: 'The seats do not have to be adjacent.'}
        accessible: {type: integer, format: int64}
        companion: {type: integer, format: int64}
        status: {$ref: '#/components/schemas/WaitStatus'}
        joined_at: {type: string, format: date-time}
        ahead: {type: integer, format: int64, description: The number of waiting parties that joined earlier. Some may want different seats.}
        hold_id: {type: string, description: The hold that was offered.}
        offer_expires_at: {type: string, format: date-time}
        email: {type: string}
        booking_id: {type: string}
        pricing:
          type: object
          additionalProperties: false
          description: 'Absent if the party has asked for no [ticket types and no voucher](#ticket-types-and-vouchers).'
          properties:
            ticket_types: {$ref: '#/components/schemas/TicketCounts'}
            voucher: {type: string, enum: [pending, applied, rejected], description: '`pending` until the offer is made. The code is not shown.'}
            types_dropped: {type: boolean, description: 'Some ticket types were sold out or not on sale when the offer was made. Those tickets have the standard price, and are not in `ticket_types`.'}
    WaitlistPage:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/WaitlistEntry'}}
        next: {type: string, description: 'The cursor for the next page. Absent on the last page.'}
    Resale:
      type: object
      required: [booking_id, items]
      additionalProperties: false
      properties:
        booking_id: {type: string}
        items: {type: array, items: {$ref: '#/components/schemas/ResaleItem'}}
        warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'The rules that a request with `override` has overridden.'}
    ResaleItem:
      type: object
      required: [status, given_at]
      additionalProperties: false
      properties:
        event_id: {$ref: '#/components/schemas/EventID', description: Only in a booking of several nights.}
        seat_id: {type: string}
        area_id: {type: string, description: 'Set for one place in this area.'}
        status: {type: string, enum: [on_sale, sold, taken_back, cancelled], description: '`cancelled` means that the booking was cancelled before the ticket was sold.'}
        amount: {$ref: '#/components/schemas/Money'}
        given_at: {type: string, format: date-time}
        ended_at: {type: string, format: date-time, description: When the ticket was sold or withdrawn.}
        ticket_id: {type: string, description: 'The ID that the ticket had. Absent if it was listed before cluster version 16.'}
        ticket_type: {type: string}
