tags:
- name: Reports
  description: |
    A report adds up the [ledgers](/docs/api/bookings#the-ledger) of bookings. Its `total` is their sum, and its `items` add up to
    the `total`, to the cent. [Reports](/docs/reference/reports) has the rules by which money is divided among the items.

    Reports do not hold up sales. Each event is shown as it was at one moment during the request.

    As CSV or XLSX, a report has one row for each item, in all currencies, and no row of sums. Without `by`, its rows are the totals.
    Amounts and texts are written as in [lists of bookings](/docs/api/bookings#list-bookings), so no cell can become a formula.
paths:
  /v1/events/{event_id}/report:
    get:
      operationId: eventReport
      tags: [Reports]
      x-right: read
      summary: Read an event's sales
      description: |
        Returns the event's valid tickets and its money. A multi-event booking counts with this event's share.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - name: by
        in: query
        description: What the items are. Without it there are none.
        schema: {type: string, enum: [category, section, ticket_type, channel, voucher, payment_method, seller, day, tax]}
        example: category
      - {$ref: '#/components/parameters/ReportTop'}
      - {$ref: '#/components/parameters/ReportFormat'}
      - {$ref: '#/components/parameters/BOM'}
      - {$ref: '#/components/parameters/Readable'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The report.
          headers:
            Content-Disposition: {description: 'The file name for downloads.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Report'}
              example:
                by: category
                events: 1
                total:
                  tickets: 2
                  checked_in: 0
                  capacity: 400
                  bookings: 1
                  paid: {amount: 36000, currency: EUR}
                  refunded: {amount: 12000, currency: EUR}
                  charged_back: {amount: 0, currency: EUR}
                  net: {amount: 24000, currency: EUR}
                  owed: {amount: 0, currency: EUR}
                  kept: {amount: 0, currency: EUR}
                  fees: {amount: 0, currency: EUR}
                  discounts: {amount: 0, currency: EUR}
                items:
                - key: premium
                  name: Premium
                  tickets: 2
                  checked_in: 0
                  capacity: 400
                  bookings: 1
                  paid: {amount: 36000, currency: EUR}
                  refunded: {amount: 12000, currency: EUR}
                  charged_back: {amount: 0, currency: EUR}
                  net: {amount: 24000, currency: EUR}
                  owed: {amount: 0, currency: EUR}
                  kept: {amount: 0, currency: EUR}
                  fees: {amount: 0, currency: EUR}
                  discounts: {amount: 0, currency: EUR}
            text/csv:
              schema: {type: string}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet:
              schema: {type: string, format: binary}
      x-errors: [unknown_event]
  /v1/venues/{venue_id}/report:
    get:
      operationId: venueReport
      tags: [Reports]
      x-right: read
      summary: Read a venue's sales
      description: |
        Adds up the reports of the venue's events, including unpublished, cancelled and archived ones. Items with the same `key` in
        several events become one.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {name: from, in: query, description: 'Only events on this date or later, whenever their tickets were sold.', schema: {type: string, format: date}}
      - {name: to, in: query, description: Only events on this date or earlier., schema: {type: string, format: date}}
      - name: by
        in: query
        description: What the items are. Without it there are none.
        schema: {type: string, enum: [event, category, section, ticket_type, channel, voucher, payment_method, seller, day, tax]}
        example: event
      - {$ref: '#/components/parameters/ReportTop'}
      - {$ref: '#/components/parameters/ReportFormat'}
      - {$ref: '#/components/parameters/BOM'}
      - {$ref: '#/components/parameters/Readable'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The report.
          headers:
            Content-Disposition: {description: 'The file name for downloads.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Report'}
            text/csv:
              schema: {type: string}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet:
              schema: {type: string, format: binary}
  /v1/events/{event_id}/attendance:
    get:
      operationId: attendance
      tags: [Reports]
      x-right: read
      summary: Read an event's attendance
      description: |
        Returns how many of the event's valid tickets are checked in. An unused ticket has no door and no time, so with these only
        `checked_in` adds up to the total.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - name: by
        in: query
        description: 'What the items are. Without it there are none. With `time`, each is five minutes in which somebody was checked in.'
        schema: {type: string, enum: [door, time, category, section, ticket_type]}
        example: section
      - {$ref: '#/components/parameters/ReportFormat'}
      - {$ref: '#/components/parameters/BOM'}
      - {$ref: '#/components/parameters/Readable'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The counts.
          headers:
            Content-Disposition: {description: 'The file name for downloads.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Attendance'}
              example:
                by: section
                total: {tickets: 380, checked_in: 212, capacity: 400}
                items:
                - {key: west-1, name: West stand, tickets: 380, checked_in: 212, capacity: 400}
            text/csv:
              schema: {type: string}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet:
              schema: {type: string, format: binary}
      x-errors: [unknown_event]
components:
  parameters:
    ReportTop:
      name: top
      in: query
      description: 'For JSON: list only so many items, those with the highest `net`, in their usual order. `rest` has the sums of the others.'
      schema: {type: integer, format: int64, minimum: 1, maximum: 10000}
    ReportFormat:
      name: format
      in: query
      description: 'An alternative to the `Accept` header.'
      schema: {type: string, enum: [json, csv, xlsx], default: json}
  schemas:
    Report:
      type: object
      required: [events, total, items]
      additionalProperties: false
      properties:
        by: {type: string, description: As in the request.}
        events: {type: integer, format: int64, description: How many events the report covers.}
        total: {$ref: '#/components/schemas/ReportTotal'}
        items:
          type: array
          description: 'Categories and sections are in the order of the chart, and events by date; these are listed even without sales. Other items are ordered by `key`. An empty `key` is last.'
          items: {$ref: '#/components/schemas/ReportItem'}
        omitted: {type: integer, format: int64, description: 'How many items `top` has left out.'}
        rest: {$ref: '#/components/schemas/ReportTotal', description: 'The sums of these items. Together with `items`, they add up to `total`.'}
        other_currencies:
          type: array
          description: 'Amounts in different currencies are never added up. `total` and `items` are in the currency of most bookings, and any other bookings are here, with their tickets.'
          items: {$ref: '#/components/schemas/ReportInCurrency'}
    ReportInCurrency:
      type: object
      required: [total, items]
      additionalProperties: false
      properties:
        total: {$ref: '#/components/schemas/ReportTotal'}
        items: {type: array, items: {$ref: '#/components/schemas/ReportItem'}}
        omitted: {type: integer, format: int64, description: 'How many items `top` has left out.'}
        rest: {$ref: '#/components/schemas/ReportTotal', description: 'The sums of these items. Together with `items`, they add up to `total`.'}
    ReportTotal:
      type: object
      description: 'All amounts are in one currency. If nothing has a price, it is `XXX`.'
      required: [tickets, checked_in, bookings, paid, refunded, charged_back, net, owed, kept, fees, discounts]
      additionalProperties: false
      properties:
        tickets: {type: integer, format: int64, description: 'Tickets that are valid now. A cancelled event has none.'}
        checked_in: {type: integer, format: int64, description: How many of them are checked in.}
        capacity: {type: integer, format: int64, description: 'Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it.'}
        bookings: {type: integer, format: int64, description: 'Bookings that are not cancelled. One whose tickets are in several items counts with its first valid ticket. A venue counts a multi-event booking once, except in its items by event.'}
        paid: {$ref: '#/components/schemas/Money', description: 'Payments, including those that were refunded later.'}
        refunded: {$ref: '#/components/schemas/Money', description: 'Refunds, including those that are pending or owed.'}
        charged_back: {$ref: '#/components/schemas/Money', description: 'Chargebacks that are open or lost.'}
        transferred: {$ref: '#/components/schemas/Money', description: 'What exchanges have brought from other nights, less what they have taken there. Absent if it is 0.'}
        net: {$ref: '#/components/schemas/Money', description: '`paid` − `refunded` − `charged_back` + `transferred`. It includes tax.'}
        owed: {$ref: '#/components/schemas/Money', description: 'The part of `refunded` that has yet to be paid out without a provider.'}
        kept: {$ref: '#/components/schemas/Money', description: 'The part of `net` that was paid for cancelled tickets.'}
        fees: {$ref: '#/components/schemas/Money', description: 'The fees in the prices of the valid tickets, and those of their bookings.'}
        discounts: {$ref: '#/components/schemas/Money', description: 'How much more the valid tickets would have cost without vouchers.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `net`, so `tax.gross` is `net`. Absent if no booking in this currency has tax, and in `rest` if the items have none.'}
    ReportItem:
      type: object
      required: [key, name, tickets, checked_in, bookings, paid, refunded, charged_back, net, owed, kept, fees, discounts]
      additionalProperties: false
      properties:
        key: {type: string, description: "The category, seller, date and so on. A standing area is a section whose key is its `area_id`. With `by=tax`, a rate such as `VAT 7% included`, or [`overlap`](/docs/reference/reports#tax). Empty for what has none, such as the sales without a voucher."}
        name: {type: string, description: "For people: the display name of a category, section or ticket type, an event's name and date, or else the `key`."}
        tickets: {type: integer, format: int64, description: 'Tickets that are valid now. A cancelled event has none.'}
        checked_in: {type: integer, format: int64, description: How many of them are checked in.}
        capacity: {type: integer, format: int64, description: 'Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it.'}
        bookings: {type: integer, format: int64, description: 'Bookings that are not cancelled. One whose tickets are in several items counts with its first valid ticket. A venue counts a multi-event booking once, except in its items by event.'}
        paid: {$ref: '#/components/schemas/Money', description: 'Payments, including those that were refunded later.'}
        refunded: {$ref: '#/components/schemas/Money', description: 'Refunds, including those that are pending or owed.'}
        charged_back: {$ref: '#/components/schemas/Money', description: 'Chargebacks that are open or lost.'}
        transferred: {$ref: '#/components/schemas/Money', description: 'What exchanges have brought from other nights, less what they have taken there. Absent if it is 0.'}
        net: {$ref: '#/components/schemas/Money', description: '`paid` − `refunded` − `charged_back` + `transferred`. It includes tax.'}
        owed: {$ref: '#/components/schemas/Money', description: 'The part of `refunded` that has yet to be paid out without a provider.'}
        kept: {$ref: '#/components/schemas/Money', description: 'The part of `net` that was paid for cancelled tickets.'}
        fees: {$ref: '#/components/schemas/Money', description: 'The fees in the prices of the valid tickets, and those of their bookings.'}
        discounts: {$ref: '#/components/schemas/Money', description: 'How much more the valid tickets would have cost without vouchers.'}
        tax: {$ref: '#/components/schemas/TaxBreakdown', description: 'The tax in `net`. Present if the total has it, except by `category`, `section`, `ticket_type` and `channel`.'}
    Attendance:
      type: object
      required: [total, items]
      additionalProperties: false
      properties:
        by: {type: string, description: As in the request.}
        total: {$ref: '#/components/schemas/AttendanceTotal'}
        items: {type: array, items: {$ref: '#/components/schemas/AttendanceItem'}}
    AttendanceTotal:
      type: object
      required: [tickets, checked_in]
      additionalProperties: false
      properties:
        tickets: {type: integer, format: int64, description: 'Tickets that are valid now. A cancelled event has none.'}
        checked_in: {type: integer, format: int64, description: How many of them are checked in.}
        capacity: {type: integer, format: int64, description: 'Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it.'}
    AttendanceItem:
      type: object
      required: [key, name, tickets, checked_in]
      additionalProperties: false
      properties:
        key: {type: string, description: "As in a report. With `by=time`, the start of the five minutes in the event's time zone, such as `2030-05-01T18:40:00+02:00`."}
        name: {type: string, description: As in a report.}
        tickets: {type: integer, format: int64, description: 'Tickets that are valid now. A cancelled event has none.'}
        checked_in: {type: integer, format: int64, description: How many of them are checked in.}
        capacity: {type: integer, format: int64, description: 'Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it.'}
