tags:
- name: Waiting list
  description: |
    Seats of a sold-out event come back: a payment fails, a booking is cancelled, a buyer gives tickets back. A party that
    [joins the waiting list](#join-the-waiting-list) gets such seats without having to look for them.

    As soon as seats are free, Usher holds them for the first party that they suit. So a party of four waits until there are four
    seats side by side, and meanwhile single seats go to those who came later and are alone. Nobody else can claim seats that
    suit somebody on the list.

    ## Take an offer

    An offer is a [hold](/docs/api/reservations#read-a-hold) in the name of the party's `holder_id`. It needs no admission from a
    waiting room, and is [paid](/docs/api/bookings#pay-for-a-hold) like any other. It lasts for the `hold_seconds` that the event
    had when the party joined, at most until the sale ends. To give a party more time, [extend](/docs/api/reservations#extend-a-hold)
    it. If the party does not pay in time, or releases the hold, the seats go to the next party, and the entry has `lapsed`.
    The holder can then join again, at the end.

    | `status` | means |
    |---|---|
    | `waiting` | `ahead` is how many waiting parties came before |
    | `offered` | `hold_id` is to be paid until `offer_expires_at` |
    | `booked` | `booking_id` is the booking |
    | `lapsed` | the offer was not taken, or the sale ended without one |
    | `left` | the party has left the list |

    ## Resale

    Buyers who cannot come [give their tickets back](#give-tickets-back). The seats leave the booking and are on sale again, first to
    the waiting list. What the buyer paid for a seat goes back when somebody has bought it, whatever it costs by then. Until then
    the buyer can [take it back](#take-tickets-back).

    | then | a seat that is not sold |
    |---|---|
    | the sale ends | is the buyer's, who can still take it back, and gets no money |
    | the event is postponed | stays on sale as long as the event |
    | the event is cancelled, or the whole booking | is refunded with the rest of the booking |

    In a standing area the organizer's own places are sold first, and then those of buyers, in the order in which they were given
    back.
paths:
  /v1/events/{event_id}/waitlist:
    post:
      operationId: joinWaitlist
      tags: [Waiting list]
      x-right: buy
      summary: Join the waiting list
      description: |
        For a party that finds no seats. While there are seats for it, the answer is 409
        [`seats_left`](/docs/api/errors#seats_left): claim them. A holder can wait once for each event. 100,000 parties can wait for an
        event at a time.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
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
          description: The party waits.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistEntry'}
              example: {entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, category: premium, status: waiting, joined_at: '2030-04-01T10:00:00Z', ahead: 12}
      x-errors: [unknown_event, seats_left, already_waiting, limit_exceeded, claim_size, waitlist_full, not_on_sale, no_seating_plan, idempotency_mismatch]
    get:
      operationId: waitlist
      tags: [Waiting list]
      x-right: read
      summary: List who waits
      description: For operators. Lists all parties, in the order in which they came.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: status, in: query, description: Only entries with this status., schema: {$ref: '#/components/schemas/WaitStatus'}}
      - {name: limit, in: query, description: The length of a page., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: '`next` of the page before.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The entries
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistPage'}
              example: {items: [{entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, category: premium, status: waiting, joined_at: '2030-04-01T10:00:00Z', ahead: 0}]}
      x-errors: [unknown_event]
  /v1/waitlist/{entry_id}:
    get:
      operationId: waitlistEntry
      tags: [Waiting list]
      x-right: read-own
      summary: Read an entry
      description: Tells whether there are seats for the party. Only its holder and operators can read it.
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
      description: Seats that were offered to the party go to the next one. Repeating it is no error.
      parameters:
      - {$ref: '#/components/parameters/EntryID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: 'The party has left, now or before'}
      x-errors: [unknown_entry, already_booked, payment_in_progress]
  /v1/bookings/{booking_id}/resale:
    post:
      operationId: giveBack
      tags: [Waiting list]
      x-right: buy
      summary: Give tickets back
      description: |
        Puts seats and places of a booking [on sale again](#resale), all or none. Without `seat_ids` and `areas` that is all of them. A
        booking without seats stays `booked`, and keeps its fees per booking, until it is cancelled.

        These cannot be given back: a ticket with which somebody has come in, a part of a table that is sold whole, and the tickets of
        a booking over several events.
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
          description: What the booking has given back, now and before
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Resale'}
              example: {booking_id: book_9x2m, items: [{seat_id: west-1-1-2, status: on_sale, amount: {amount: 12000, currency: EUR}, given_at: '2030-04-03T18:00:00Z'}]}
      x-errors: [unknown_booking, unknown_seat, unknown_area, not_on_sale, event_cancelled, already_checked_in, payment_in_progress, idempotency_mismatch]
    get:
      operationId: resale
      tags: [Waiting list]
      x-right: read-own
      summary: See what is for resale
      description: Tells which of the tickets have been sold.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: What the booking has given back
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Resale'}
              example: {booking_id: book_9x2m, items: [{seat_id: west-1-1-2, status: sold, amount: {amount: 12000, currency: EUR}, given_at: '2030-04-03T18:00:00Z', ended_at: '2030-04-03T19:20:00Z'}]}
      x-errors: [unknown_booking]
    delete:
      operationId: takeBack
      tags: [Waiting list]
      x-right: buy
      summary: Take tickets back
      description: |
        Gives a seat or a place that nobody has bought to the booking again, or all of them. While somebody holds one of them, the
        answer is 409 [`seats_unavailable`](/docs/api/errors#seats_unavailable), and nothing changes. The booking gets a new `hold_id`;
        its tickets are the same as before.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {name: seat_id, in: query, description: The only seat to take back., schema: {type: string}}
      - {name: area_id, in: query, description: The area of the only place to take back., schema: {type: string}}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: What the booking has given back, now and before
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Resale'}
              example: {booking_id: book_9x2m, items: [{seat_id: west-1-1-2, status: taken_back, amount: {amount: 12000, currency: EUR}, given_at: '2030-04-03T18:00:00Z', ended_at: '2030-04-03T18:05:00Z'}]}
      x-errors: [unknown_booking, unknown_seat, unknown_area, seats_unavailable, not_for_resale, payment_in_progress, idempotency_mismatch]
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
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Whom the seats are for, as the shop [names them](/docs/api/#names-of-holders). Only a request whose token or header names the holder can leave it out.'}
        quantity: {type: integer, format: int64, minimum: 1, maximum: 100, description: 'How many seats or places. The party gets all of them or none.'}
        category: {type: string, description: 'A category of the chart. Without one, any seats suit, and places in any area.'}
        adjacent: {type: boolean, default: true, description: 'With `false`, seats suit that are not side by side.'}
        accessible: {type: integer, format: int64, minimum: 0, maximum: 100, description: How many of the seats must be accessible ones.}
        companion: {type: integer, format: int64, minimum: 0, maximum: 100, description: How many of the seats must be companion seats.}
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
        apart: {type: boolean, description: 'Seats suit that are not side by side.'}
        accessible: {type: integer, format: int64}
        companion: {type: integer, format: int64}
        status: {$ref: '#/components/schemas/WaitStatus'}
        joined_at: {type: string, format: date-time}
        ahead: {type: integer, format: int64, description: How many waiting parties came before. Some of them may want other seats.}
        hold_id: {type: string, description: The hold that was offered.}
        offer_expires_at: {type: string, format: date-time}
        booking_id: {type: string}
    WaitlistPage:
      type: object
      required: [items]
      additionalProperties: false
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/WaitlistEntry'}}
        next: {type: string, description: 'Where the next page begins. The last page has none.'}
    Resale:
      type: object
      required: [booking_id, items]
      additionalProperties: false
      properties:
        booking_id: {type: string}
        items: {type: array, items: {$ref: '#/components/schemas/ResaleItem'}}
    ResaleItem:
      type: object
      required: [status, given_at]
      additionalProperties: false
      properties:
        seat_id: {type: string}
        area_id: {type: string, description: 'For one place in this area.'}
        status: {type: string, enum: [on_sale, sold, taken_back, cancelled], description: "`cancelled`: the booking was cancelled before the ticket was sold."}
        amount: {$ref: '#/components/schemas/Money'}
        given_at: {type: string, format: date-time}
        ended_at: {type: string, format: date-time, description: When it was sold or taken back.}
