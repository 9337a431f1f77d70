tags:
- name: Charts
  description: |
    A chart is the seat map of a venue. One chart serves many events. [Charts from
    files](/docs/reference/chart-files) says what is understood of a spreadsheet, and of charts of seats.io and pretix.
paths:
  /v1/charts/{chart_id}:
    put:
      operationId: putChart
      tags: [Charts]
      x-right: make
      summary: Store a chart
      description: |
        Stores a chart, and tells what was understood of it. Compare the numbers with the venue. In place of JSON, the body
        can be [a file](/docs/reference/chart-files#formats) as another program saved it:

        ```sh
        curl -T hall.csv 'http://127.0.0.1:8080/v1/charts/hall?dry_run=true'
        ```

        A chart that has this id already is replaced, but events keep the one that they have until you
        [move them](#move-an-event-to-another-chart). A chart that
        cannot be sold is 422 [`bad_chart`](/docs/api/errors#bad_chart) with all its problems, and nothing is stored.
      parameters:
      - name: chart_id
        in: path
        required: true
        schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}
        example: hall
      - name: format
        in: query
        description: "What the file must be. Without it, the format is found from the file's content."
        schema: {type: string, enum: [usher, csv, tsv, xlsx, ods, pretix, seatsio]}
      - name: dry_run
        in: query
        description: Only tells what it would store. Any node does that, also without a quorum.
        schema: {type: boolean, default: false}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        description: 'At most 32 MiB, with the `Content-Type` of JSON, CSV or a spreadsheet, or without one. Send the file as it is, with `curl -T`. As a field of a web form (`curl -F`) it is refused.'
        content:
          application/json:
            schema:
              oneOf:
              - {$ref: '#/components/schemas/Chart'}
              - {title: a seating plan of pretix, type: object, required: [zones]}
              - {title: a chart of seats.io, type: object, required: [subChart]}
            example:
              name: Town hall
              categories: [{name: Front, color: '#0072b2'}, {name: Standing}]
              sections:
              - name: Stalls
                rows:
                - name: A
                  seats:
                  - {seat_id: A-1, number: '1', category: Front}
                  - {seat_id: A-2, number: '2', category: Front, accessible: true}
              areas: [{area_id: pit, name: Pit, category: Standing, capacity: 200}]
          text/csv: {schema: {type: string}}
          text/tab-separated-values: {schema: {type: string}}
          application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {schema: {type: string, format: binary}}
          application/vnd.ms-excel: {schema: {type: string, format: binary}}
          application/vnd.oasis.opendocument.spreadsheet: {schema: {type: string, format: binary}}
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        '201':
          description: The chart is stored.
          headers:
            Location: {$ref: '#/components/headers/Location'}
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChartReport'}
              example:
                chart_id: hall
                seats: 2
                sections: 1
                categories: 2
                areas: 1
                sha256: 35b80bc812bd9809dc890769b6e1692214a887858ad0c5516853c94e1d0465c1
                rows: 1
                format: usher
                warnings: []
                contents:
                  seats: 2
                  accessible: 1
                  companion: 0
                  restricted_view: 0
                  rows: 1
                  sections: [{name: Stalls, rows: 1, seats: 2, accessible: 1, companion: 0, restricted_view: 0}]
                  categories:
                  - {name: Front, seats: 2, accessible: 1, companion: 0, restricted_view: 0, standing: 0}
                  - {name: Standing, seats: 0, accessible: 0, companion: 0, restricted_view: 0, standing: 200}
                  areas: [{area_id: pit, name: Pit, category: Standing, capacity: 200}]
        '200':
          description: 'The same chart was stored already, or `dry_run` was given.'
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChartReport'}
      x-errors: [bad_chart]
    get:
      operationId: chart
      tags: [Charts]
      x-right: see
      summary: Read a chart
      description: |
        Answers in Usher's own form, whatever form the chart came in. The `ETag` is the chart's SHA-256.
      parameters:
      - name: chart_id
        in: path
        required: true
        schema: {type: string}
        example: metalist
      - name: sha256
        in: query
        description: "Reads the chart that had this SHA-256, also if the id has another one by now. An event's is in `chart_sha256`. The answer never changes, and caches may keep it for a year."
        schema: {type: string}
      - name: format
        in: query
        description: '`compact` has the same content in a tenth of the bytes: a [CompactChart](/docs/api/charts#compactchart).'
        schema: {type: string, enum: [usher, compact], default: usher}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The chart.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema:
                oneOf:
                - {$ref: '#/components/schemas/Chart'}
                - {$ref: '#/components/schemas/CompactChart'}
              example:
                name: ''
                categories: [{name: premium, color: '#0072b2'}, {name: side, color: '#e69f00'}, {name: end, color: '#009e73'}]
                sections:
                - name: west-1
                  x: 509.55
                  y: 3529.8
                  rows:
                  - name: '1'
                    seats:
                    - {seat_id: west-1-1-1, number: '1', category: premium, x: 835.46, y: 3393.85}
                    - {seat_id: west-1-1-2, number: '2', category: premium, x: 828.84, y: 3386.36}
                areas: []
                focal_points: [{x: 3128.13, y: 2172.45}]
        '304':
          description: The chart is the one that the client has.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
      x-errors: [unknown_chart]
  /v1/events/{event_id}/chart:
    post:
      operationId: moveToChart
      tags: [Charts]
      x-right: make
      summary: Move an event to another chart
      description: |
        Adds seats, rows and areas to an event, takes some out, or renames them, also while people buy. First
        [store](#store-a-chart) the chart that the event is to have, under the same id or another one.

        - A seat is known by its `seat_id`, wherever it stands in the new chart. `renamed` has the new ids of those that get one:
          `{"A-1":"A-101"}`.
        - Seats that are held, booked or for resale stay, with what they cost. A chart without one of them, or with an area that is too
          small for what is sold there, is refused: 409 `seats_unavailable` lists them, and nothing changes.
        - A new category has no price until `prices` gives it one, and is free until then: see `warnings`.
        - The event gets another `epoch`, because its seats are numbered anew. Whoever follows it [live](/docs/api/live) is sent the
          whole seat map again, and reads the chart that the event then names.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ChartMove'}
            example: {chart_id: metalist, prices: {side: {amount: 6500, currency: EUR}}}
      responses:
        '200':
          description: The event with its new chart.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Event'}
              example:
                event_id: metalist:2030-05-01:19:30
                venue_id: metalist
                event_date: '2030-05-01'
                show_time: '19:30'
                timezone: UTC
                starts_at: '2030-05-01T19:30:00Z'
                chart_id: metalist
                chart_sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587
                offsale_at: '2030-05-02T00:00:00Z'
                hold_seconds: 480
                strategy: direct
                created_at: '2026-12-24T09:21:29.004Z'
                settings_version: 2
                epoch: 2f4f9a8d1aecfeb8944858e4f5fbaaa1
                version: 31
                seats: {total: 39616, available: 39590, held: 4, booked: 21, blocked: 1}
                status: open
      x-errors: [unknown_event, unknown_chart, seats_unavailable, settings_changed, too_many_changes, idempotency_mismatch]
components:
  schemas:
    ChartMove:
      type: object
      required: [chart_id]
      additionalProperties: false
      properties:
        chart_id: {type: string, description: 'The chart that the event is to have, as it is stored now.'}
        renamed:
          type: object
          description: 'New ids of seats and areas, by the ids that they had.'
          additionalProperties: {type: string}
        prices:
          type: object
          description: 'Prices of categories of the new chart. All others keep theirs.'
          additionalProperties: {$ref: '#/components/schemas/Money'}
        if_version: {type: integer, format: int64, minimum: 1, description: 'The `settings_version` that the change is for. If the event has another one by now, nothing changes: 409 `settings_changed`.'}
    Chart:
      type: object
      additionalProperties: false
      description: |
        Usher's own form. A chart has at least one seat or area, and at most 1,000,000 seats. The order of sections, rows and
        seats is that of [packed maps](/docs/api/events#read-the-seats) and live updates.

        Names have at most 128 characters. When a chart is stored, names of sections, rows and seats may also be numbers: 14
        becomes `"14"`.

        A chart can have [floors, and views from its seats](/docs/reference/chart-files#floors-and-views).
      properties:
        name: {type: string}
        categories:
          type: array
          description: Price levels.
          items: {$ref: '#/components/schemas/ChartCategory'}
        sections:
          type: array
          items: {$ref: '#/components/schemas/ChartSection'}
        areas:
          type: array
          description: Standing room.
          items: {$ref: '#/components/schemas/ChartArea'}
        focal_points:
          type: array
          description: 'What people look at, such as the stage. `best` chooses seats near the first one.'
          items:
            type: object
            additionalProperties: false
            required: [x, y]
            properties: {x: {type: number}, y: {type: number}}
    ChartCategory:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string, description: 'Prices of an event are given by this name.'}
        color: {type: string, description: 'As CSS writes it: `#fa0`, `#0072b2`, `orange`. An answer has the form with `#`, or `""`.'}
    ChartSection:
      type: object
      additionalProperties: false
      required: [name, rows]
      properties:
        name: {type: string, description: Unique in the chart.}
        floor: {type: string, description: 'The name of its floor. All sections and areas of a chart have one, or none has. Floors may lie over each other.'}
        view: {type: string, description: 'The address of a picture of what people see from here: `https://…`, `http://…`, or a path on the origin of the page, `/…`. At most 512 bytes. Usher never fetches it.'}
        x: {type: number, description: "Where its name stands. Default: the middle of its seats."}
        y: {type: number}
        rows:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, seats]
            properties:
              name: {type: string, description: Unique in the section. It may be empty.}
              whole: {type: boolean, description: 'The seats are sold only together: a table, or a box of at most 1,000 seats. Absent when false.'}
              view: {type: string, description: "In place of its section's."}
              seats:
                type: array
                description: From one end of the row to the other.
                items: {$ref: '#/components/schemas/ChartSeat'}
    ChartSeat:
      type: object
      additionalProperties: false
      required: [seat_id, number, category]
      properties:
        seat_id: {type: string, description: '1 to 64 of `A-Z a-z 0-9 . _ -`, unique in the chart, among its areas too.'}
        number: {type: string, description: As it stands on the seat.}
        category: {type: string, description: One of `categories`.}
        x: {type: number, description: 'To the right, in any unit. The seats of a section have `x` and `y` all or none. Without them the chart is laid out.'}
        y: {type: number, description: Down.}
        accessible: {type: boolean, description: For a wheelchair. These marks are absent when false.}
        companion: {type: boolean, description: Beside an accessible seat.}
        restricted_view: {type: boolean}
        view: {type: string, description: "In place of its row's and its section's."}
    ChartArea:
      type: object
      additionalProperties: false
      required: [area_id, name, category, capacity]
      properties:
        area_id: {type: string, description: As a `seat_id`.}
        name: {type: string}
        category: {type: string, description: One of `categories`.}
        capacity: {type: integer, format: int64, minimum: 1, maximum: 1000000, description: People.}
        floor: {type: string, description: "As a section's."}
        x: {type: number, description: Its middle.}
        y: {type: number}
    CompactChart:
      type: object
      description: |
        A chart in which the values that the seats of a row share stand once. `expandChart` in `/client/chart.js` of a
        running server makes it a [Chart](/docs/api/charts#chart). A chart's bytes in this form will not change, so caches may keep it, too.
      required: [name, categories, sections, areas]
      properties:
        name: {type: string}
        categories: {type: array, items: {$ref: '#/components/schemas/ChartCategory'}}
        sections:
          type: array
          minItems: 1 # without sections both forms are the same, and such an answer counts as a Chart
          items:
            type: object
            required: [name, rows]
            properties:
              name: {type: string}
              floor: {type: string}
              view: {type: string}
              x: {type: number}
              y: {type: number}
              rows: {type: array, items: {$ref: '#/components/schemas/CompactRow'}}
        areas: {type: array, items: {$ref: '#/components/schemas/ChartArea'}}
        focal_points:
          type: array
          items:
            type: object
            properties: {x: {type: number}, y: {type: number}}
    CompactRow:
      type: object
      required: [name, n, numbers, ids, category]
      properties:
        name: {type: string}
        whole: {type: boolean, description: Its seats are sold only together.}
        view: {type: string}
        n: {type: integer, format: int64, description: How many seats it has.}
        numbers:
          description: "The first seat's number, if the others count on from it. Otherwise all numbers."
          oneOf:
          - {type: integer, format: int64}
          - {type: array, items: {type: string}}
        ids:
          description: 'The text before the number in each `seat_id`, if it is the same. Otherwise all ids.'
          oneOf:
          - {type: string}
          - {type: array, items: {type: string}}
        category:
          description: "The index in `categories`, from 0: one for all seats, or one for each."
          oneOf:
          - {type: integer, format: int64}
          - {type: array, items: {type: integer, format: int64}}
        marked:
          type: object
          description: 'Marked seats, by their index in the row. Each value is a sum: 1 for `accessible`, 2 for `companion`, 4 for `restricted_view`.'
          additionalProperties: {type: integer, format: int64}
        x:
          type: array
          description: 'Whole hundredths. The first number is the first seat''s `x`, the second how far the next seat is from it. Each further number is how much a distance differs from the one before it.'
          items: {type: integer, format: int64}
        y:
          type: array
          description: Likewise.
          items: {type: integer, format: int64}
        views:
          type: object
          description: The views of seats that have their own, by their index in the row.
          additionalProperties: {type: string}
    ChartReport:
      type: object
      description: What was understood of a chart.
      required: [chart_id, seats, sections, categories, areas, rows, sha256, format, warnings, contents]
      properties:
        chart_id: {type: string}
        seats: {type: integer, format: int64}
        sections: {type: integer, format: int64}
        categories: {type: integer, format: int64}
        areas: {type: integer, format: int64}
        rows: {type: integer, format: int64}
        sha256: {type: string, description: 'Of the chart as [it is answered](/docs/api/charts#read-a-chart), in hex. Equal charts have the same.'}
        format: {type: string, enum: [usher, csv, tsv, xlsx, ods, pretix, seatsio], description: What the file was taken for.}
        warnings:
          type: array
          description: '[Probable mistakes](/docs/reference/chart-files#warnings), at most 100.'
          items: {$ref: '#/components/schemas/Warning'}
        contents: {$ref: '#/components/schemas/ChartContents'}
        dry_run: {type: boolean, description: 'True if nothing was stored, absent otherwise.'}
    ChartContents:
      type: object
      description: Its lists are in the chart's order, and have at most 5,000 entries each.
      required: [seats, accessible, companion, restricted_view, rows, sections, categories, areas]
      properties:
        seats: {type: integer, format: int64}
        accessible: {type: integer, format: int64, description: 'So many of the seats are marked so, and likewise below.'}
        companion: {type: integer, format: int64}
        restricted_view: {type: integer, format: int64}
        rows: {type: integer, format: int64}
        sections:
          type: array
          items:
            type: object
            required: [name, rows, seats, accessible, companion, restricted_view]
            properties:
              name: {type: string}
              rows: {type: integer, format: int64}
              seats: {type: integer, format: int64}
              accessible: {type: integer, format: int64}
              companion: {type: integer, format: int64}
              restricted_view: {type: integer, format: int64}
        categories:
          type: array
          items:
            type: object
            required: [name, seats, accessible, companion, restricted_view, standing]
            properties:
              name: {type: string}
              seats: {type: integer, format: int64}
              accessible: {type: integer, format: int64}
              companion: {type: integer, format: int64}
              restricted_view: {type: integer, format: int64}
              standing: {type: integer, format: int64, description: Places in areas.}
        areas:
          type: array
          items:
            type: object
            required: [area_id, name, category, capacity]
            properties:
              area_id: {type: string}
              name: {type: string}
              category: {type: string}
              capacity: {type: integer, format: int64}
    Warning:
      type: object
      description: What is possible, but probably a mistake.
      required: [where, problem]
      properties:
        where: {type: string, description: 'A line, a cell or a field, such as `line 5` or `prices.Rear`.'}
        problem: {type: string, description: For people.}
