tags:
- name: At the door
  description: |
    A booking has a ticket for each seat and place. Its code (QR) is a signed text, which any scanner can check, also without a
    network. [Scan tickets](/docs/guides/door) leads from a booking to a scanned ticket.

    ## Check in

    Each ticket is checked in once. Of several scans at the same moment, also at several doors, one gets 201. The others get 409
    [`already_checked_in`](/docs/api/errors#already_checked_in) with when and where, even seconds later at the same door: two
    people can have the same picture on their phones.

    So that a lost answer is no second scan, give each scan an `Idempotency-Key`, and repeat the request with it. The answer is then
    the first check-in again.

    A check-in follows a [move](/docs/api/bookings#move-a-booking-to-other-seats): the ticket for the new seat is checked in, too.
    The tickets of a cancelled event let nobody in.

    ## Without a network

    The text is a [JWT](https://www.rfc-editor.org/rfc/rfc7519) with an Ed25519 signature (`EdDSA`). Before the doors open, each
    scanner downloads the event's [keys](#read-the-keys-of-tickets) and the [list of valid tickets](#list-the-tickets-of-an-event).

    | claim | says |
    |---|---|
    | `jti` | the `ticket_id` |
    | `aud` | the `event_id` |
    | `seat`, `area` | the seat, or the standing area |
    | `type` | the `ticket_type`, if it has one |

    | a scanner without a network | |
    |---|---|
    | knows from the signature | that Usher made the ticket, and for which event, seat and ticket type |
    | knows from the list | whether the ticket was valid when the list was made |
    | cannot know | what was cancelled, moved, given back or sold since, and who came in at another door |

    A ticket has no end, and its signature stays right after it was cancelled. So refuse a `ticket_id` that is not in the list, and
    let each scanner remember whom it let in. Once the network is back, send these scans with `scanned_at`. A 409 then tells which
    ticket was used at two doors.

    ## A key for scanners

    A [key](/docs/api/keys) with the role `door` makes the calls of this page, and no others that need a key. Limit it to the venue.
    The list has everybody's `ticket_id`, which is as good as the ticket: keep it as safe as the tickets.
paths:
  /v1/bookings/{booking_id}/tickets:
    get:
      operationId: tickets
      tags: [At the door]
      x-right: read-own
      summary: Get the tickets of a booking
      description: The tickets for the seats and places that the booking has now. A ticket's text stays the same, unless its seat gets another id.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/OfHolder'}
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The signed tickets.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/SignedTicket'}}}
              example: {items: [{ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, price: {amount: 12000, currency: EUR}, ticket: eyJhbGciOiJFZERTQSIs…}]}
      x-errors: [unknown_booking]
  /v1/tickets/{ticket}/code:
    get:
      operationId: ticketCode
      tags: [At the door]
      x-right: see
      summary: Draw the code of a ticket
      description: |
        The QR code as a picture, for e-mails and pages. Whoever has a ticket may see its code, as with one of paper, so this needs no
        key. Print it at least 3 cm wide.
      parameters:
      - {name: ticket, in: path, required: true, description: 'The `ticket_id`, or the signed text.', schema: {type: string}, example: tkt_4h8w}
      - {name: format, in: query, description: 'Says the same as the header `Accept`.', schema: {type: string, enum: [svg, png], default: svg}}
      - {name: size, in: query, description: 'The most pixels a side of a PNG.', schema: {type: integer, format: int64, minimum: 1, maximum: 4096, default: 600}}
      responses:
        '200':
          description: The picture.
          content:
            image/svg+xml: {schema: {type: string}}
            image/png: {schema: {type: string, format: binary}}
      x-errors: [ticket_invalid, ticket_ended, event_cancelled, not_acceptable]
  /v1/events/{event_id}/ticket-keys:
    get:
      operationId: ticketKeys
      tags: [At the door]
      x-right: see
      summary: Read the keys of tickets
      description: The public keys that the event's tickets are signed with, as a JWK set (RFC 7517). They never change.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      responses:
        '200':
          description: The keys.
          content:
            application/json:
              schema:
                type: object
                required: [keys]
                properties: {keys: {type: array, items: {$ref: '#/components/schemas/TicketKey'}}}
              example: {keys: [{kty: OKP, crv: Ed25519, x: pfphd3Y-B_5_j7sKWafx7q2mKa5eTnOmsZeRQ6CV1RY, kid: EFH-k8AQ, alg: EdDSA, use: sig}]}
      x-errors: [unknown_event]
  /v1/events/{event_id}/tickets:
    get:
      operationId: guests
      tags: [At the door]
      x-right: read-door
      summary: List the tickets of an event
      description: |
        All valid tickets in the order of the chart, standing areas last: for scanners without a network, and for paper. JSON comes in
        pages. The other formats have the whole list, streamed. If it cannot be sent to its end, the connection breaks off.

        `html` is a page to print, with a box to tick for each ticket. CSV has new columns at its end, and is safe to open in a
        spreadsheet, [as that of bookings](/docs/api/bookings#list-bookings).
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: sections, in: query, description: 'Only tickets for these sections and areas, with commas between them: those that a door is for.', schema: {type: string}, example: 'west-1,west-2'}
      - {name: limit, in: query, description: The length of a page of JSON., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: '`next` of the page before.', schema: {type: string}}
      - {name: format, in: query, description: 'Says the same as the header `Accept`.', schema: {type: string, enum: [json, ndjson, csv, html], default: json}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The tickets.
          headers:
            Content-Disposition: {description: 'Names the file in which a browser saves NDJSON or CSV.', schema: {type: string}}
            Content-Security-Policy: {description: 'Of the page to print.', schema: {type: string}}
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Guest'}}
                  next: {type: string, description: 'Send it as `after` to get the next page. Absent on the last one.'}
              example: {items: [{ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, booking_id: book_9x2m, holder_id: ada, checked_in_at: '2030-05-01T18:40:11Z', door: north}]}
            application/x-ndjson:
              schema: {$ref: '#/components/schemas/Guest'}
            text/csv: {schema: {type: string}}
            text/html: {schema: {type: string}}
      x-errors: [unknown_event, unknown_section, not_acceptable]
  /v1/events/{event_id}/checkins:
    get:
      operationId: checkins
      tags: [At the door]
      x-right: read-door
      summary: Count who came in
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      responses:
        '200':
          description: The numbers.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CheckinCounts'}
              example: {event_id: 'metalist:2030-05-01:19:30', tickets: 38112, checked_in: 20415, doors: [{door: north, checked_in: 12007}, {door: south, checked_in: 8408}]}
      x-errors: [unknown_event]
  /v1/checkins:
    post:
      operationId: checkIn
      tags: [At the door]
      x-right: check-in
      summary: Check a ticket in
      description: '[Lets somebody in](#check-in) with a ticket whose booking has the seat or place now.'
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CheckinRequest'}
            example: {ticket: eyJhbGciOiJFZERTQSIs…, door: north}
      responses:
        '201':
          description: The person may come in.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Checkin'}
              example: {checkin_id: chk_2m9d, booking_id: book_9x2m, ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, door: north, checked_in_at: '2030-05-01T18:40:11Z'}
      x-errors: [already_checked_in, ticket_ended, event_cancelled, ticket_foreign, ticket_invalid, idempotency_mismatch]
  /v1/checkins/{checkin_id}:
    get:
      operationId: checkin
      tags: [At the door]
      x-right: check-in
      summary: Read a check-in
      parameters:
      - {$ref: '#/components/parameters/CheckinID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The check-in.
          content: {application/json: {schema: {$ref: '#/components/schemas/Checkin'}}}
      x-errors: [unknown_checkin]
    delete:
      operationId: undoCheckin
      tags: [At the door]
      x-right: check-in
      summary: Undo a check-in
      description: 'The ticket can be checked in again, for example after somebody has gone out. Repeating the call changes nothing.'
      parameters:
      - {$ref: '#/components/parameters/CheckinID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The check-in, with `undone_at`.
          content: {application/json: {schema: {$ref: '#/components/schemas/Checkin'}}}
      x-errors: [unknown_checkin]
components:
  parameters:
    CheckinID: {name: checkin_id, in: path, required: true, schema: {type: string}, example: chk_2m9d}
  schemas:
    SignedTicket:
      type: object
      description: A ticket with the text of its code.
      required: [ticket_id, event_id, ticket]
      properties:
        ticket_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Of a seat.}
        area_id: {type: string, description: Of a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'Such as `child`. Absent if it has none.'}
        name: {type: string, description: "Of who will use the seat, from the booking's `names`."}
        price: {$ref: '#/components/schemas/Money'}
        checked_in_at: {type: string, format: date-time, description: Absent if nobody has come in with it.}
        ticket: {type: string, description: 'The [signed text](#without-a-network) for the code.'}
    TicketKey:
      type: object
      required: [kty, crv, x, kid, alg, use]
      properties:
        kty: {type: string, const: OKP}
        crv: {type: string, const: Ed25519}
        x: {type: string, description: The key in base64url.}
        kid: {type: string, description: 'As in the header of the tickets.'}
        alg: {type: string, const: EdDSA}
        use: {type: string, const: sig}
    Guest:
      type: object
      description: A valid ticket in the list for the door.
      required: [ticket_id, event_id, booking_id, holder_id]
      properties:
        ticket_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Of a seat.}
        area_id: {type: string, description: Of a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'Such as `child`. Absent if it has none.'}
        name: {type: string, description: "Of who will use the seat, from the booking's `names`."}
        booking_id: {type: string}
        holder_id: {type: string}
        order_reference: {type: string, description: "The shop's own number."}
        checked_in_at: {type: string, format: date-time, description: Absent if nobody has come in with it.}
        door: {type: string, description: Where that was.}
    CheckinCounts:
      type: object
      required: [event_id, tickets, checked_in, doors]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        tickets: {type: integer, description: How many are valid now.}
        checked_in: {type: integer, description: 'How many people came in, also with tickets that were cancelled since.'}
        doors:
          type: array
          items:
            type: object
            required: [door, checked_in]
            properties:
              door: {type: string, description: Empty for check-ins that named none.}
              checked_in: {type: integer}
    CheckinRequest:
      type: object
      additionalProperties: false
      required: [ticket]
      properties:
        ticket: {type: string, minLength: 1, description: 'What the scanner has read, or a `ticket_id` that somebody has typed.'}
        door: {type: string, maxLength: 64, description: Which door it is.}
        event_id: {type: string, minLength: 1, description: 'The event that the door is for. Tickets for others are refused. Default: any event.'}
        scanned_at: {type: string, description: 'When the ticket was scanned, if that was earlier, without a network: at most 7 days ago.'}
    Checkin:
      type: object
      description: A ticket with which somebody has come in.
      required: [ticket_id, event_id, checkin_id, booking_id, checked_in_at]
      properties:
        ticket_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Of a seat.}
        area_id: {type: string, description: Of a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'Such as `child`. Absent if it has none.'}
        name: {type: string, description: "Of who will use the seat, from the booking's `names`."}
        checkin_id: {type: string}
        booking_id: {type: string}
        door: {type: string}
        checked_in_at: {type: string, format: date-time}
        undone_at: {type: string, format: date-time, description: Absent while it counts.}
