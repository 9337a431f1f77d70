tags:
- name: Seasons
  description: |
    A package, such as a season ticket, sells the same seat on several nights of a series for one price.
    [Packages](/docs/reference/series#packages) explains how that price is split, and how fees and vouchers apply.

    A series has no id of its own, so `{event_id}` is any of its events, even a past one. A key or token must have all of a
    package's nights in its scope.

    ## Sell a package

    Add `package` to a [reservation](/docs/api/reservations#hold-seats) or a quote, online or at the counter. It holds the seats on
    all nights that are still to come, or on none. Each night's limits, sale period and waiting room apply.

    ```http
    POST /v1/reservations

    {"event_id": "inn:2030-05-01", "package": "season", "seat_ids": ["204"], "holder_id": "ada"}
    ```

    The hold has an item for each night, and its `price` is summed over them. Change it and pay for it like any other hold.
    [Each night of the booking](/docs/api/bookings#nights-of-a-booking) can then change alone.
paths:
  /v1/events/{event_id}/packages/{name}:
    put:
      operationId: putPackage
      tags: [Seasons]
      x-right: make
      summary: Create or replace a package
      description: |
        Stores the package with each of its nights, which can have 16 packages each. Holds and bookings keep their prices. If the
        request is interrupted, the package is `incomplete` and is not sold until you send the request again.
      parameters:
      - {$ref: '#/components/parameters/NightID'}
      - {$ref: '#/components/parameters/PackageName'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PackageSpec'}
            example: {display_name: Season ticket, event_ids: ['inn:2030-05-01', 'inn:2030-05-02'], prices: {standard: {amount: 15000, currency: EUR}}}
      responses:
        '200':
          description: The package.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Package'}
      x-errors: [unknown_event, event_cancelled, settings_changed]
    delete:
      operationId: deletePackage
      tags: [Seasons]
      x-right: make
      summary: Delete a package
      description: Ends the sale of a package. Its holds and bookings stay valid. Deleting it again succeeds.
      parameters:
      - {$ref: '#/components/parameters/NightID'}
      - {name: name, in: path, required: true, schema: {type: string}, example: spring}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The series has no such package now.}
      x-errors: [unknown_event, settings_changed]
  /v1/events/{event_id}/packages:
    get:
      operationId: packages
      tags: [Seasons]
      x-right: see
      summary: List packages
      description: |
        Returns the packages of the event's series by name, with the nights and prices that a buyer gets now. Only staff see a
        package that has an unpublished night to come. Once keys exist, the response to a visitor can be cached for one second.
      parameters:
      - {$ref: '#/components/parameters/NightID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The packages. An event without a series has none.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PackageList'}
              example:
                items:
                - name: season
                  event_ids: ['inn:2030-05-01', 'inn:2030-05-02']
                  prices: {standard: {amount: 15000, currency: EUR}}
                  status: open
                  nights:
                  - {event_id: 'inn:2030-05-02', event_date: '2030-05-02', starts_at: '2030-05-02T00:00:00Z'}
                  offers:
                  - {category: standard, price: {amount: 7500, currency: EUR}, first_price: {amount: 7700, currency: EUR}, per_order: {amount: 200, currency: EUR}}
      x-errors: [unknown_event]
  /v1/events/{event_id}/packages/{name}/seats:
    get:
      operationId: packageSeatList
      tags: [Seasons]
      x-right: see
      summary: Read a package's seats
      description: |
        Returns a [seat map](/docs/api/events#read-the-seats) on the chart of the package's next night. A seat is `available` if it
        is free on all remaining nights, `booked` if it is taken on any of them, and `blocked` if the package does not sell it. An area
        has the fewest free places of any night. Poll with `If-None-Match`, or [subscribe](/docs/api/live#spans-and-packages). The response can be cached
        for one second.
      parameters:
      - {$ref: '#/components/parameters/NightID'}
      - {$ref: '#/components/parameters/PackageName'}
      - {name: format, in: query, description: '`packed` has [two bits per seat](/docs/api/live#seat-maps).', schema: {type: string, enum: [packed, json], default: json}}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The seats.
          headers: &mapHeaders
            ETag: {$ref: '#/components/headers/ETag'}
            Usher-Version: {$ref: '#/components/headers/Version'}
            Usher-Epoch: {$ref: '#/components/headers/Epoch'}
            Usher-Stale: {$ref: '#/components/headers/Stale'}
            Usher-Areas: {description: 'For `packed`: the free places of each area in chart order, separated by commas. Absent unless the chart has 1 to 500 areas.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeatList'}
            application/vnd.usher.seats: {schema: {type: string, format: binary}}
        '304':
          description: No seat has changed.
          headers: *mapHeaders
      x-errors: [unknown_event, unknown_package, not_on_sale]
    post:
      operationId: packageChannelSeats
      tags: [Seasons]
      x-right: buy
      summary: Read a package's seats for a channel
      description: |
        Returns [the same map](#read-a-packages-seats), in which the seats of the caller's channels are available too: those that its
        token names, or the one that the request names. Nothing is changed. A wrong key counts toward the limit on guesses.
      parameters:
      - {$ref: '#/components/parameters/CheckAnswer'}
      - {$ref: '#/components/parameters/NightID'}
      - {$ref: '#/components/parameters/PackageName'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PackageChannelRequest'}
            example: {}
      responses:
        '200':
          description: The seats.
          headers:
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PackageSeats'}
      x-errors: [unknown_event, unknown_package, not_on_sale, channel_key_refused, check_required]
  /v1/events/{event_id}/packages/{name}/renewals:
    post:
      operationId: startRenewals
      tags: [Seasons]
      x-right: run
      summary: Start renewals
      description: |
        Holds last season's seats in this package for each subscriber, until a deadline. The work continues in the background and
        survives server failures, so [poll the report](#read-the-renewal-report). [Renewals](/docs/reference/series#renewals) has the rules.

        Another request moves the deadline of the `held` renewals, and retries those that are `not_held` or `expired`.
      parameters:
      - {$ref: '#/components/parameters/NightID'}
      - {$ref: '#/components/parameters/PackageName'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RenewalRequest'}
            example: {from_event_id: 'inn:2029-05-01', deadline: '2030-03-31'}
      responses:
        '202':
          description: The renewals have started. The report has no items.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RenewalReport'}
        '200':
          description: 'After a dry run. `counts.total` is the number of subscribers.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RenewalReport'}
      x-errors: [unknown_event, unknown_package, not_on_sale, idempotency_mismatch]
    get:
      operationId: renewals
      tags: [Seasons]
      x-right: read
      summary: Read the renewal report
      description: |
        Returns the progress of the renewals, and a page of subscribers. CSV and XLSX have a row for every subscriber, with the fields
        of an [item](#renewalitem) and `currency`. Their lists are separated by commas, and CSV has amounts in minor units.
      parameters:
      - {$ref: '#/components/parameters/NightID'}
      - {$ref: '#/components/parameters/PackageName'}
      - {name: status, in: query, description: 'Only these subscribers. `incomplete` selects those with `missed`.', schema: {type: string, enum: [held, renewed, declined, expired, not_held, incomplete]}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: limit, in: query, description: The page size for JSON., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: format, in: query, description: 'An alternative to the `Accept` header.', schema: {type: string, enum: [json, csv, xlsx], default: json}}
      - {$ref: '#/components/parameters/BOM'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The report.
          headers:
            Content-Disposition: {description: 'The file name for downloads.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RenewalReport'}
              example:
                package: season
                status: done
                from_event_id: 'inn:2029-05-01'
                deadline: '2030-04-01T00:00:00Z'
                counts: {total: 1, held: 0, renewed: 0, declined: 0, expired: 0, not_held: 1, incomplete: 1}
                items:
                - {from_booking_id: book_9x2m, from_code: 7K3QM-X9TD4, holder_id: ada, status: not_held, seat_ids: [], missed: [{seat_id: '204', reason: blocked, event_id: 'inn:2030-05-02'}]}
            text/csv:
              schema: {type: string}
            application/vnd.openxmlformats-officedocument.spreadsheetml.sheet:
              schema: {type: string, format: binary}
      x-errors: [unknown_event, unknown_package, not_acceptable]
components:
  parameters:
    NightID: {name: event_id, in: path, required: true, description: Any event of the series., schema: {$ref: '#/components/schemas/EventID'}, example: 'inn:2030-05-01'}
    PackageName: {name: name, in: path, required: true, description: 'The package''s name: up to 64 ASCII letters, digits, `.`, `_` or `-`.', schema: {type: string}, example: season}
  schemas:
    PackageSpec:
      type: object
      additionalProperties: false
      required: [event_ids, prices]
      properties:
        display_name: {type: string, description: The name that buyers see.}
        event_ids: {type: array, items: {$ref: '#/components/schemas/EventID'}, minItems: 2, maxItems: 60, description: The nights.}
        prices: &prices {type: object, additionalProperties: {$ref: '#/components/schemas/Money'}, description: 'The price of one place on all nights, by category. Other categories are not sold.'}
        ticket_types: &types {type: object, additionalProperties: {type: object, additionalProperties: {$ref: '#/components/schemas/Money'}}, description: 'Prices by ticket type and category. Each type must exist on all nights to come. A type without a price here pays `prices`.'}
    PackageList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Package'}}
    Package:
      type: object
      required: [name, event_ids, prices, status, nights, offers]
      properties:
        name: {type: string}
        display_name: {type: string}
        event_ids: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: 'All nights, including past ones.'}
        prices: *prices
        ticket_types: *types
        status: {type: string, enum: [open, ended, incomplete], description: '`ended` means that no night is left, and `incomplete` that a change was interrupted.'}
        onsale_at: {type: string, format: date-time, description: 'The latest `onsale_at` of its nights.'}
        nights: {type: array, items: {$ref: '#/components/schemas/PackageNight'}, description: 'The nights that a buyer gets now, by date. Use the first one''s chart and waiting room.'}
        offers: {type: array, items: {$ref: '#/components/schemas/PackageOffer'}, description: 'What `nights` cost, for each category and ticket type. Do not advertise an offer that has `ticket_type_status` or `sold_out`.'}
    PackageNight:
      type: object
      required: [event_id, event_date, starts_at]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        name: {type: string}
        event_date: {type: string}
        show_time: {type: string}
        starts_at: {type: string, format: date-time}
    PackageOffer:
      type: object
      required: [category, price, first_price, per_order]
      properties:
        category: {type: string}
        ticket_type: {type: string}
        price: {$ref: '#/components/schemas/Money', description: 'The sum of the remaining nights'' shares, before fees.'}
        first_price: {$ref: '#/components/schemas/Money', description: 'What one place costs online, with all fees.'}
        per_order: {$ref: '#/components/schemas/Money', description: 'The fees per booking in `first_price`.'}
        plus_tax: {type: boolean, description: 'Tax is added to `first_price`.'}
        ticket_type_status: {type: string, enum: [upcoming, sold_out, ended], description: 'Why at least one night does not sell the ticket type now. Absent if all do.'}
        sold_out: {type: boolean, description: 'No seat or place of the category is on general sale on all nights. A channel may still have some, and held ones may come back.'}
    PackageChannelRequest:
      type: object
      additionalProperties: false
      properties:
        channel_key: {type: string, minLength: 1, maxLength: 128}
        channel: {type: string, minLength: 1, description: 'For staff: the name of a channel, in place of its key.'}
    PackageSeats:
      type: object
      required: [event_id, epoch, version, packed, areas]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        epoch: {type: string}
        version: {type: integer, format: int64}
        packed: {type: string, description: '[Two bits per seat](/docs/api/live#seat-maps), in base64.'}
        areas: {type: array, items: {$ref: '#/components/schemas/PackageArea'}}
    PackageArea:
      type: object
      required: [area_id, free]
      properties:
        area_id: {type: string}
        free: {type: integer, format: int64}
    RenewalRequest:
      type: object
      additionalProperties: false
      required: [from_event_id, deadline]
      properties:
        from_event_id: {$ref: '#/components/schemas/EventID', description: Any night of last season.}
        from_package: {type: string, minLength: 1, description: 'Defaults to last season''s package of the same name. If there is none, the subscribers are the multi-event bookings that include `from_event_id`.'}
        deadline: {type: string, description: 'An RFC 3339 time, a local time, or a date, which means the end of that day. At most 45 days ahead.'}
        channel: {type: string, minLength: 1, description: 'The channel with the season''s stock. Its seats are held too, and subscribers can change to them.'}
        dry_run: {type: boolean, default: false, description: Only counts the subscribers.}
    RenewalReport:
      type: object
      required: [package, status, counts, items]
      properties:
        package: {type: string}
        status: {type: string, enum: [none, running, done, stopped], description: '`stopped` means that the deadline passed, or the package was deleted, before all seats were held.'}
        from_event_id: {$ref: '#/components/schemas/EventID', description: 'As in the latest request, like the next three.'}
        from_package: {type: string}
        channel: {type: string}
        deadline: {type: string, format: date-time}
        counts: {$ref: '#/components/schemas/RenewalCounts'}
        items: {type: array, items: {$ref: '#/components/schemas/RenewalItem'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
    RenewalCounts:
      type: object
      description: Subscribers by status.
      required: [total, held, renewed, declined, expired, not_held, incomplete]
      properties:
        total: {type: integer, format: int64, description: 'Grows while the renewals are `running`.'}
        held: {type: integer, format: int64}
        renewed: {type: integer, format: int64}
        declined: {type: integer, format: int64}
        expired: {type: integer, format: int64}
        not_held: {type: integer, format: int64}
        incomplete: {type: integer, format: int64, description: 'Those with `missed`, whatever their status.'}
    RenewalStatus:
      type: string
      enum: [held, renewed, declined, expired, not_held]
      description: '`declined` means that the hold was released, and `not_held` that none of the places could be held.'
    RenewalItem:
      type: object
      description: 'One subscriber. The first five fields are those of last season''s booking.'
      required: [from_booking_id, from_code, holder_id, status, seat_ids]
      properties:
        from_booking_id: {type: string}
        from_code: {type: string}
        holder_id: {type: string}
        buyer_name: {type: string}
        email: {type: string}
        status: {$ref: '#/components/schemas/RenewalStatus'}
        event_id: {$ref: '#/components/schemas/EventID', description: 'The hold''s first night.'}
        seat_ids: {type: array, items: {type: string}, description: 'The seats that the hold has, or had last.'}
        areas: {type: array, items: {$ref: '#/components/schemas/AreaRequest'}}
        missed: {type: array, items: {$ref: '#/components/schemas/MissedPlace'}, description: The places that could not be held.}
        types_dropped: {type: boolean, description: 'A ticket type was not available, so its place has the standard price.'}
        hold_id: {type: string, description: 'Only while `held`, like the next two. Staff can book it at the counter.'}
        amount: {$ref: '#/components/schemas/Money'}
        expires_at: {type: string, format: date-time}
        booking_id: {type: string, description: 'Once `renewed`.'}
        link: {type: string, description: 'The secret of the subscriber''s page, `/?event=EVENT_ID&package=NAME#offer=LINK`. Only for callers who may run sales.'}
    MissedPlace:
      type: object
      required: [reason]
      properties:
        seat_id: {type: string}
        area_id: {type: string, description: Set for one place in this area.}
        reason: {type: string, enum: [missing, blocked, channel, taken, unpriced, whole, too_many, erased], description: 'See [Renewals](/docs/reference/series#renewals).'}
        event_id: {$ref: '#/components/schemas/EventID', description: The first night to which the reason applies.}
    RenewalOffer:
      type: object
      description: A renewal, as its link shows it.
      required: [status, package, deadline, places]
      properties:
        status: {$ref: '#/components/schemas/RenewalStatus'}
        package: {type: string}
        deadline: {type: string, format: date-time}
        places: {type: integer, format: int64, description: The most places that the subscriber can give the hold.}
        hold_id: {type: string, description: 'The current hold, while `held`.'}
        booking_id: {type: string, description: 'Once `renewed`.'}
        buyer_name: {type: string}
