tags:
- name: At the door
  description: |
    A booking has one ticket per seat and place. The ticket's QR code contains signed text that any scanner can verify, even
    offline. The guide [Scan tickets](/docs/guides/door) walks through the whole process.

    ## Check in

    A ticket can be checked in only once, unless it [leaves](#exit-and-re-entry). If it is scanned concurrently, even at different doors, exactly one scan gets 201. The
    others get 409 [`already_checked_in`](/docs/api/errors#already_checked_in) with the time and place of the check-in. This applies
    even seconds later at the same door, because two people can carry copies of the same code.

    Send `event_id` to name the event at the door. Without it, a ticket admits only on its event's date, or from 3 hours before the
    `show_time` to 10 hours after it, unless the key's scope is that one event. Other tickets get `ticket_foreign`, and stay unused.

    Give each scan an `Idempotency-Key`, and reuse it if you retry after a lost response. The retry then returns the original
    check-in instead of counting as a second scan.

    A check-in carries over when a booking is [moved](/docs/api/bookings#move-a-booking-to-other-seats): the ticket for the new seat
    is checked in too. Tickets for a cancelled event are rejected.

    ## Exit and re-entry

    A scan with `"exit": true` records that the holder has left, and lets the ticket in once more. The next check-in has
    `reentry`. [The counts](#count-check-ins) tell who has come (`checked_in`) from who is there now (`inside`). A ticket's
    `checked_in_at` stays the time of its first entry. [Undo](#undo-a-check-in) takes back an entry or an exit.

    The scans of a ticket are ordered by when they were made, not by when they arrive. In whatever order offline doors send theirs,
    the ticket is inside if its newest scan was at an entrance.

    | scan | result |
    |---|---|
    | an entry, with an exit between it and each other entry | 201 |
    | an entry without such an exit | 409 `already_checked_in`, which names the other entry |
    | the same, with `scanned_at` | 409 too, but the scan is kept. If the missing exit arrives, it counts as a re-entry, and a retry gets 201 |
    | an exit of a ticket that is not inside | 201 with `not_inside`, since an offline door may still have the entry |
    | an exit of a ticket that came in, and has ended since | 201. It cannot come in again |

    Usher keeps a ticket's first entry and its newest scans, 200 in all.

    ## Offline scanning

    The signed text is a [JWT](https://www.rfc-editor.org/rfc/rfc7519) with an Ed25519 signature (`EdDSA`). Before the doors open,
    each scanner downloads the event's [public keys](#get-the-ticket-signing-keys) and its
    [list of valid tickets](#list-the-tickets-of-an-event).

    | claim | value |
    |---|---|
    | `jti` | the `ticket_id` |
    | `aud` | the `event_id` |
    | `seat`, `area` | the seat, or the standing area |
    | `type` | the `ticket_type`, if it has one |

    | an offline scanner | |
    |---|---|
    | knows from the signature | that Usher issued the ticket, and for which event, seat and ticket type |
    | knows from the list | whether the ticket was valid when the list was downloaded |
    | cannot know | what has since been cancelled, moved, returned or sold, or who has entered at another door |

    Tickets do not expire, and a signature remains valid after cancellation. Scanners should therefore reject any `ticket_id` that
    is not in the list, and record the tickets they admit. Once back online, send those scans with `scanned_at`. A 409 then
    identifies a ticket that was used at two doors.

    A scanner that is mostly online can do better with the [door list](#keep-a-scanners-list-current). It fetches only what has
    changed, and tells a ticket that was sold after the last download from one that has ended.

    ## Season passes

    The booking of a package has [one pass](#get-the-tickets-of-a-booking) for each place. Check it in like a ticket: the scan
    counts for that night's ticket, so the two admit one person between them. After a move within the night, the pass admits to the
    new seat.

    Send `event_id` to name the night. Without it, Usher takes the only event in the key's scope, or else the pass's night on the day of
    the scan. A night that `offsale_before_seconds` keeps on sale after midnight counts until that sale ends.
    If there are two, the response is 400. A night outside the package gets `ticket_foreign`, even if the booking has
    exchanged a ticket for it.

    If the pass does not admit to one of its nights, the response is `ticket_ended` with a `reason`:

    | `reason` | that night's ticket | the pass |
    |---|---|---|
    | `listed` | is listed for resale | admits again once the ticket is taken back |
    | `resold`, `exchanged`, `cancelled` | has ended | still admits to the other nights |
    | `reissued` | was [reissued](/docs/api/bookings#reissue-tickets) with `event_ids` or `ticket_ids`, for a new owner | still admits to the other nights |
    | `replaced` | was reissued with the whole booking, as for a lost card | is revoked. The new pass has all its valid tickets, including those that were reissued alone |

    If some tickets of a night were exchanged and others cancelled, the reason is `exchanged` for all of them. A ticket that an
    exchange has added is on no pass, and admits with its own code. Replacing a pass leaves out the nights that ended over a week ago.

    The signed text of a pass has its `pass_id` as `jti`, and `season` as `aud`. An offline scanner does not verify its signature.
    It takes the first 32 hex digits of the SHA-256 of the `pass_id`, finds that `pass_hash` in either list, and continues with the
    `ticket_id` beside it. The lists have only hashes, so their readers cannot make passes. A pass that is newer than the list needs the server.
    Scanners that do not know passes reject them offline, and still accept each night's ticket.

    ## A key for scanners

    A [key](/docs/api/keys) with the `door` role can call the operations on this page, except the one that gets a booking's signed
    tickets. Give each scanner its own, scoped to the venue, and [protect its list of tickets](/docs/operations/security#keys).
paths:
  /v1/bookings/{booking_id}/tickets:
    get:
      operationId: tickets
      tags: [At the door]
      x-right: read-own
      summary: Get the tickets of a booking
      description: Returns the tickets for the booking's current seats and places. A ticket's signed text changes only if its seat is renamed.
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
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/SignedTicket'}}
                  passes: {type: array, description: 'The [season passes](#season-passes) of a package that admit to some night.', items: {$ref: '#/components/schemas/Pass'}}
              example: {items: [{ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, price: {amount: 12000, currency: EUR}, ticket: eyJhbGciOiJFZERTQSIs…}]}
      x-errors: [unknown_booking]
  /v1/tickets/{ticket}/code:
    get:
      operationId: ticketCode
      tags: [At the door]
      x-right: see
      summary: Get a ticket's QR code
      description: |
        Returns the QR code as an image, for emails and web pages. No key is required: as with a paper ticket, anyone who has the
        ticket can see its code. Print it at least 3 cm wide.
      parameters:
      - {name: ticket, in: path, required: true, description: 'The `ticket_id` or `pass_id`, or the signed text.', schema: {type: string}, example: tkt_4h8w}
      - {name: format, in: query, description: 'An alternative to the `Accept` header.', schema: {type: string, enum: [svg, png], default: svg}}
      - {name: size, in: query, description: 'The maximum width and height of a PNG, in pixels.', schema: {type: integer, format: int64, minimum: 1, maximum: 4096, default: 600}}
      responses:
        '200':
          description: The image.
          content:
            image/svg+xml: {schema: {type: string}}
            image/png: {schema: {type: string, format: binary}}
      x-errors: [ticket_invalid, ticket_ended, event_cancelled, not_acceptable]
  /v1/events/{event_id}/ticket-keys:
    get:
      operationId: ticketKeys
      tags: [At the door]
      x-right: see
      summary: Get the ticket signing keys
      description: Returns the public keys that verify the event's tickets, as a JWK set (RFC 7517). They never change.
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
        Returns all valid tickets in chart order, with standing areas last, for offline scanners and printed lists. JSON is
        paginated. The other formats stream the whole list, and abort the connection if the stream cannot be completed.

        `html` is a printable page with the event's name and date, and a checkbox for each ticket. In CSV, `checked_in_local` is
        `checked_in_at` in the event's time zone. New columns are added at the end, and cells are escaped
        for spreadsheets [as in the bookings export](/docs/api/bookings#list-bookings).
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: sections, in: query, description: 'A comma-separated list of sections and areas to include, such as those served by one door. A name may contain commas itself.', schema: {type: string}, example: 'west-1,west-2'}
      - {name: limit, in: query, description: The page size for JSON., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: format, in: query, description: 'An alternative to the `Accept` header.', schema: {type: string, enum: [json, ndjson, csv, html, xlsx], default: json}}
      - {$ref: '#/components/parameters/BOM'}
      - {$ref: '#/components/parameters/Readable'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The tickets.
          headers:
            Content-Disposition: {description: 'The file name for NDJSON and CSV downloads.', schema: {type: string}}
            Content-Security-Policy: {description: 'Applies to the printable page.', schema: {type: string}}
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Guest'}}
                  next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
              example: {items: [{ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, booking_id: book_9x2m, holder_id: ada, checked_in_at: '2030-05-01T18:40:11Z', door: north}]}
            application/x-ndjson:
              schema: {$ref: '#/components/schemas/Guest'}
            text/csv: {schema: {type: string}}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string, format: binary}}
            text/html: {schema: {type: string}}
      x-errors: [unknown_event, unknown_section, not_acceptable]
  /v1/events/{event_id}/door-list:
    get:
      operationId: doorList
      tags: [At the door]
      x-right: read-door
      summary: Keep a scanner's list current
      description: |
        Returns the event's bookings with their valid tickets, names and newest scans, but no email addresses, holders or
        payments. Follow `next` while `more` is set. Then keep `next`, and ask with it every few seconds: the response has only the
        bookings that have changed since. Each replaces the scanner's copy, and one without tickets has none left for this event.

        If a ticket has a valid signature and is not in the copy, compare its id with `sold_after`, character by character. An id
        that sorts after it was sold since. Any other has ended, or has replaced a listed one since. If it sorts between `from` and
        `to` of a range in `lost`, a [restore](/docs/operations/backup#the-door) has lost its sale.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: after, in: query, description: 'The `next` cursor from the previous response.', schema: {type: string}}
      - {name: limit, in: query, description: 'The page ends with the booking that reaches this many tickets.', schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: name, in: query, description: 'Returns one page with the bookings whose buyer or attendee has each of these words in their name. Not with `after`.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of bookings.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DoorList'}
              example: {items: [{booking_id: book_9x2m, buyer_name: Ada Lovelace, tickets: [{ticket_id: tkt_4h8w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: premium, checked_in_at: '2030-05-01T18:40:11Z', last_scan: {at: '2030-05-01T18:40:11Z', door: north}}]}], next: AQx7, reset: true, sold_after: tkt_4h90}
      x-errors: [unknown_event]
  /v1/events/{event_id}/checkins:
    get:
      operationId: checkins
      tags: [At the door]
      x-right: read-door
      summary: Count check-ins
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The counts.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CheckinCounts'}
              example: {event_id: 'metalist:2030-05-01:19:30', tickets: 38112, checked_in: 20415, inside: 20302, doors: [{door: north, checked_in: 12007}, {door: south, checked_in: 8408}]}
      x-errors: [unknown_event]
  /v1/checkins:
    post:
      operationId: checkIn
      tags: [At the door]
      x-right: check-in
      summary: Check a ticket in
      description: '[Checks in](#check-in) a ticket, provided that its booking still includes the seat or place. With `exit`, it [lets the ticket out](#exit-and-re-entry).'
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
          description: The person may enter, or the exit is recorded.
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
      description: 'Takes a mistaken scan back. After an entry, the ticket can be checked in again. After an exit, it is inside again. The operation is idempotent.'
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
      description: A ticket with the text of its QR code.
      required: [ticket_id, event_id, ticket]
      properties:
        ticket_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Set for a seat.}
        area_id: {type: string, description: Set for a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'For example, `child`. Absent if the ticket has no type.'}
        name: {type: string, description: 'The attendee''s name, from the booking''s `names`.'}
        price: {$ref: '#/components/schemas/Money'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `price`.'}
        checked_in_at: {type: string, format: date-time, description: Absent if the ticket is not checked in.}
        ticket: {type: string, description: 'The [signed text](#offline-scanning) to encode in the QR code.'}
        booking_code: {type: string, description: 'The booking''s [short code](/docs/api/bookings#booking-codes).'}
    Pass:
      type: object
      description: A season pass. If its tickets differ, it has the place on most of the nights that are still to come.
      required: [pass_id, ticket, package, event_ids, ticket_ids]
      properties:
        pass_id: {type: string}
        ticket: {type: string, description: The signed text to encode in the QR code. It changes only when the whole booking is reissued.}
        package: {type: string, description: The name of the package. Empty for a span.}
        event_ids: {type: array, description: The nights that the pass admits to., items: {$ref: '#/components/schemas/EventID'}}
        ticket_ids: {type: array, description: Its tickets on these nights. Any other ticket admits only with its own code., items: {type: string}}
        seat_id: {type: string, description: Set for a seat.}
        area_id: {type: string, description: Set for a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'For example, `child`. Absent if the tickets have no type.'}
        name: {type: string, description: 'The attendee''s name, from the booking''s `names`.'}
        booking_code: {type: string, description: 'The booking''s [short code](/docs/api/bookings#booking-codes).'}
    TicketKey:
      type: object
      required: [kty, crv, x, kid, alg, use]
      properties:
        kty: {type: string, const: OKP}
        crv: {type: string, const: Ed25519}
        x: {type: string, description: The key in base64url.}
        kid: {type: string, description: 'Matches the `kid` in a ticket''s JWT header.'}
        alg: {type: string, const: EdDSA}
        use: {type: string, const: sig}
    Guest:
      type: object
      description: A valid ticket in the door list.
      required: [ticket_id, event_id, booking_id, holder_id]
      properties:
        ticket_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Set for a seat.}
        area_id: {type: string, description: Set for a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'For example, `child`. Absent if the ticket has no type.'}
        name: {type: string, description: 'The attendee''s name, from the booking''s `names`.'}
        booking_id: {type: string}
        booking_code: {type: string, description: 'The booking''s [short code](/docs/api/bookings#booking-codes).'}
        holder_id: {type: string, description: 'The role `door` gets `(hidden)` in place of an e-mail address.'}
        order_reference: {type: string, description: 'The shop''s order number.'}
        checked_in_at: {type: string, format: date-time, description: Absent if the ticket is not checked in.}
        door: {type: string, description: Where the ticket was checked in.}
        left_at: {type: string, format: date-time, description: 'When the ticket [left](#exit-and-re-entry), if it has not come in since.'}
        pass_hash: {type: string, description: 'Set if a [season pass](#season-passes) stands for the ticket.'}
    DoorList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/DoorBooking'}}
        next: {type: string, description: 'Pass this as `after` to get the next page or, after the last one, later changes. Absent with `name`.'}
        more: {type: boolean, description: The next page is there already.}
        reset: {type: boolean, description: 'The list begins again, so empty the copy first. Set on the first page, and after a change of the chart or a restore.'}
        sold_after: {type: string, description: 'On the last page. The ids of tickets that are sold later sort after it, and all others before it.'}
        lost:
          type: array
          description: 'With `reset`: the ranges of ticket ids whose sales a restore has lost.'
          items: {$ref: '#/components/schemas/TicketRange'}
        cancelled: {type: boolean, description: 'The event is cancelled, so no ticket admits.'}
        section_names: {type: object, additionalProperties: {type: string}, description: 'With `reset`: the display names of sections, by `section`. An unnamed section has an empty one.'}
        area_names: {type: object, additionalProperties: {type: string}, description: 'With `reset`: the names of standing areas, by `area_id`.'}
    TicketRange:
      type: object
      required: [from, to]
      properties:
        from: {type: string, description: Sorts before the ids in the range.}
        to: {type: string, description: Sorts after them.}
    DoorBooking:
      type: object
      description: What door staff may know of a booking.
      required: [booking_id, tickets]
      properties:
        booking_id: {type: string}
        booking_code: {type: string, description: 'The booking''s [short code](/docs/api/bookings#booking-codes).'}
        buyer_name: {type: string}
        tickets: {type: array, description: The valid tickets., items: {$ref: '#/components/schemas/DoorTicket'}}
        passes: {type: array, description: 'The [season passes](#season-passes) of a package.', items: {$ref: '#/components/schemas/DoorPass'}}
    DoorPass:
      type: object
      description: What a season pass stands for at this event.
      required: [pass_hash]
      properties:
        pass_hash: {type: string}
        ticket_id: {type: string, description: Absent if the pass does not admit.}
        reason: {type: string, enum: [listed, resold, exchanged, cancelled, reissued, replaced], description: Why it does not admit.}
    DoorTicket:
      type: object
      description: A valid ticket with its newest scan.
      required: [ticket_id, event_id]
      properties:
        ticket_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Set for a seat.}
        area_id: {type: string, description: Set for a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'For example, `child`. Absent if the ticket has no type.'}
        name: {type: string, description: 'The attendee''s name, from the booking''s `names`.'}
        checked_in_at: {type: string, format: date-time, description: The time of the first entry.}
        last_scan:
          type: object
          description: The newest entry or exit.
          required: [at]
          properties:
            at: {type: string, format: date-time}
            door: {type: string}
            exit: {type: boolean}
    CheckinCounts:
      type: object
      required: [event_id, tickets, checked_in, doors]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        tickets: {type: integer, description: The number of currently valid tickets.}
        checked_in: {type: integer, description: 'The number of tickets that have come in, including those that have left or were later cancelled.'}
        inside: {type: integer, description: 'How many of these have not [left](#exit-and-re-entry).'}
        doors:
          type: array
          items:
            type: object
            required: [door, checked_in]
            properties:
              door: {type: string, description: Empty for check-ins that did not name a door.}
              checked_in: {type: integer, description: The number of tickets that first came in at this door.}
    CheckinRequest:
      type: object
      additionalProperties: false
      required: [ticket]
      properties:
        ticket: {type: string, minLength: 1, description: 'The scanned text, or a manually entered `ticket_id` or `pass_id`.'}
        door: {type: string, maxLength: 64, description: The name of the door.}
        event_id: {type: string, minLength: 1, description: 'The event that this door admits to. Tickets for other events are rejected. Without it, a ticket or a [season pass](#season-passes) admits only around the day of its event.'}
        exit: {type: boolean, default: false, description: 'The holder [leaves](#exit-and-re-entry).'}
        scanned_at: {type: string, description: 'The time of an earlier offline scan, at most 7 days ago. If the ticket has got a new ID since the door''s list was made, the scan counts for that one, unless the ticket was reissued before the scan, or twice since the list was made.'}
    Checkin:
      type: object
      description: An entry or an exit of a ticket.
      required: [ticket_id, event_id, checkin_id, booking_id, checked_in_at]
      properties:
        ticket_id: {type: string}
        event_id: {$ref: '#/components/schemas/EventID'}
        seat_id: {type: string, description: Set for a seat.}
        area_id: {type: string, description: Set for a place in a standing area.}
        section: {type: string}
        row: {type: string}
        number: {type: string}
        category: {type: string}
        ticket_type: {type: string, description: 'For example, `child`. Absent if the ticket has no type.'}
        name: {type: string, description: 'The attendee''s name, from the booking''s `names`.'}
        checkin_id: {type: string}
        booking_id: {type: string}
        door: {type: string}
        checked_in_at: {type: string, format: date-time, description: The time of this scan.}
        exit: {type: boolean, description: The holder has left.}
        reentry: {type: boolean, description: The ticket had come in before.}
        not_inside: {type: boolean, description: 'With `exit`: as far as the server knows, the ticket was not inside.'}
        undone_at: {type: string, format: date-time, description: Absent unless the check-in was undone.}
        scanner_fault: {type: string, description: 'What staff should correct, if the ticket was typed with [the wrong keyboard layout](/docs/guides/door#if-the-scanner-has-the-wrong-keyboard-layout) or Caps Lock. Only in the response to the check-in.'}
