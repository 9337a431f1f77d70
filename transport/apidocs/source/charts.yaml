tags:
- name: Charts
  description: |
    A chart is a venue's seat map, and can be shared by many events. [Files that Usher imports](/docs/reference/files#charts) describes how
    spreadsheets, seats.io charts and pretix plans are imported.
paths:
  /v1/charts:
    get:
      operationId: charts
      tags: [Charts]
      x-right: read
      summary: List charts
      description: |
        Returns the current version of each chart, sorted by id. A key for some venues gets only the charts that
        [they own](/docs/operations/organizers#charts).
      parameters:
      - {name: q, in: query, description: 'A case-insensitive substring of the name or id. Accents in the name do not matter.', schema: {type: string}}
      - {name: limit, in: query, description: The page size., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of charts.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChartPage'}
              example:
                items:
                - {chart_id: metalist, seats: 39616, sections: 40, categories: 3, areas: 0, sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587, standing: 0, events: 1}
  /v1/charts/{chart_id}:
    put:
      operationId: putChart
      tags: [Charts]
      x-right: make
      summary: Store a chart
      description: |
        Stores a chart and returns a summary of what was imported. Check its numbers against the venue. Instead of Usher's JSON, the
        body can be [a file](/docs/reference/files#charts) exported from another application:

        ```sh
        curl -T hall.csv 'http://127.0.0.1:8080/v1/charts/hall?dry_run=true'
        ```

        An existing chart with this id is replaced, but events keep their current chart until you
        [move them](#move-an-event-to-another-chart). An invalid chart is not stored, and returns 422
        [`bad_chart`](/docs/api/errors#bad_chart) with its problems. Repeated ones are grouped.
      parameters:
      - name: chart_id
        in: path
        required: true
        schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}
        example: hall
      - name: format
        in: query
        description: 'The expected file format. By default, it is detected from the content.'
        schema: {type: string, enum: [usher, csv, tsv, xlsx, ods, pretix, seatsio]}
      - name: dry_run
        in: query
        description: Validates the chart without storing it. Without `event_id`, this works on any node, even without a quorum.
        schema: {type: boolean, default: false}
      - name: drawings
        in: query
        description: |
          Whether to keep [drawings](/docs/reference/files#drawings) and display names. By default they are kept, unless the
          file is not in Usher's own format and this id already has the same chart without them.
        schema: {type: string, enum: ['true', 'false']}
      - {$ref: '#/components/parameters/Column'}
      - {$ref: '#/components/parameters/Sheet'}
      - {name: ranges, in: query, description: 'Whether `1-12` and `1,3,5` in a spreadsheet are several seats, or the name of one. By default they are several, unless such cells look like labels: `1-1`, `1-2`, `1-3`.', schema: {type: boolean}}
      - {name: split, in: query, description: 'Whether `A12` is seat 12 in row A, in a spreadsheet without a row column. By default, it is detected.', schema: {type: boolean}}
      - {name: headings, in: query, description: 'Whether lines of text between the seats name the sections, in a spreadsheet without a section column. By default, they do.', schema: {type: boolean}}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - {name: allow_duplicate_seats, in: query, description: 'Accepts seats with different ids and the same section, row and number. Each of them is sold.', schema: {type: boolean, default: false}}
      - {name: with_chart, in: query, description: 'Adds the imported chart to the response, so that a page can draw the result of a dry run.', schema: {type: boolean, default: false}}
      - name: if_sha256
        in: query
        description: |
          Stores the chart only if this is the `sha256` of the current version or, with `none`, if the id has no chart. Otherwise the
          response is 409 `chart_replaced`, unless the same chart is already the current version. A dry run does not compare it.
        schema: {type: string, pattern: '^([0-9a-f]{64}|none)$'}
      - name: event_id
        in: query
        description: 'With `dry_run`: adds to `moves` what [moving](#move-an-event-to-another-chart) this event to the uploaded chart would do now. Repeat it for up to 20 events. One outside the key''s scope fails the request with 404.'
        schema: {type: array, maxItems: 20, items: {type: string}}
      requestBody:
        required: true
        description: 'At most 32 MiB, with a JSON, CSV or spreadsheet `Content-Type`, or none. Send the raw file, as with `curl -T`. Multipart form uploads (`curl -F`) are rejected. Text is UTF-8, unless a byte order mark or the [`charset`](/docs/reference/files#encodings) of a `text/csv` body says otherwise.'
        content:
          application/json:
            schema:
              oneOf:
              - {$ref: '#/components/schemas/Chart'}
              - {title: a pretix seating plan, type: object, required: [zones]}
              - {title: a seats.io chart, type: object, required: [subChart]}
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
          description: 'The same chart was already stored, or `dry_run` was set.'
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChartReport'}
      x-errors: [bad_chart, chart_replaced, quota_exceeded, unknown_event]
    get:
      operationId: chart
      tags: [Charts]
      x-right: see
      summary: Read a chart
      description: |
        Returns the chart in Usher's format, regardless of the format it was uploaded in. The `ETag` is the chart's SHA-256.

        A version that only unpublished events use is hidden, except from their staff and from those who may replace the chart. Without
        `sha256`, you get the newest version that you may see.
      parameters:
      - name: chart_id
        in: path
        required: true
        schema: {type: string}
        example: metalist
      - name: sha256
        in: query
        description: 'Returns the chart with this SHA-256, even if the id now refers to a newer one. An event''s `chart_sha256` gives this value. The response is immutable and can be cached for a year.'
        schema: {type: string}
      - name: format
        in: query
        description: '`compact` returns a [CompactChart](/docs/api/charts#compactchart), which has the same content at a tenth of the size.'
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
          description: The chart has not changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
      x-errors: [unknown_chart]
    delete:
      operationId: deleteChart
      tags: [Charts]
      x-right: make
      summary: Delete a chart
      description: |
        Deletes all versions of a chart and its [draft](/docs/api/drafts), which frees its id and its share of the
        [quota](/docs/operations/organizers#quotas). This fails while one of the caller's events is on the chart. Events of other venues
        keep their version, which then counts for them. A caller that may not delete the draft gets 403 while there is one.
      parameters:
      - {name: chart_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: hall}
      - {name: old_versions, in: query, description: 'Keep the chart and its draft, and delete only the earlier versions that none of the caller''s events is on.', schema: {type: boolean, default: false}}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: 'The chart, or its unused versions, are deleted'}
      x-errors: [unknown_chart, chart_in_use]
  /v1/charts/{chart_id}/versions:
    get:
      operationId: chartVersions
      tags: [Charts]
      x-right: read
      summary: List a chart's versions
      description: |
        Returns the versions of a chart that the caller's venues own, newest first. A version that was stored again is listed once, at
        its latest position. [Read a version](#read-a-chart) by its `sha256`.
      parameters:
      - {name: chart_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {name: limit, in: query, description: The page size., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of versions.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChartVersionPage'}
              example:
                items:
                - {sha256: cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587, name: '', seats: 39616, standing: 0, current: true, stored_at: '2026-12-24T09:21:29.004Z', events: 1}
      x-errors: [unknown_chart]
  /v1/events/{event_id}/chart:
    post:
      operationId: moveToChart
      tags: [Charts]
      x-right: make
      summary: Move an event to another chart
      description: |
        Adds, removes or renames an event's seats, rows and areas, even during a sale. First [store](#store-a-chart) the new chart,
        under the same id or a different one.

        - Seats are matched by `seat_id`, regardless of their position in the new chart. List any changed ids in `renamed`:
          `{"A-1":"A-101"}`.
        - Seats that are held, booked or listed for resale are kept at their existing price. If the chart omits one of them, or has
          an area too small for the places already sold, nothing changes, and 409 `seats_unavailable` lists the conflicts.
        - A sold seat can get another section, row, number or category. Its ticket stays valid and keeps its price. Bookings, door lists
          and reports then show the new values, and the [feed](/docs/reference/feed) reports the booking again, so that you can reprint it.
        - Categories are matched by name. List any changed names in `renamed_categories`, or their prices are lost. Parties on the
          waiting list then wait for the new name, and keep their turn. A party whose category is removed, or renamed without an entry
          there, gets no offer until a chart has that name again.
        - Blocks, channels and seat prices stay with their seats. A move that [would lose any](/docs/reference/events#moving-to-another-chart)
          gets 400 with the subcode `drops_settings`, unless it has `override`. A dry run lists the losses in `warnings`.
        - If the event has prices or guests, `prices` must give each new category one. A dry run lists the missing ones in `warnings`.
        - The event gets a new `epoch`, because its seats are renumbered. [Live](/docs/api/live) subscribers receive a full
          snapshot, and then fetch the event's new chart.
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
      x-errors: [unit_unavailable, too_few_units, unknown_event, unknown_chart, seats_unavailable, places_promised, settings_changed, too_many_changes, quota_exceeded, idempotency_mismatch]
components:
  schemas:
    ChartPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ListedChart'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
    ListedChart:
      type: object
      required: [chart_id, seats, sections, categories, areas, sha256, standing, events]
      properties:
        chart_id: {type: string}
        name: {type: string, description: Absent if the chart has none.}
        seats: {type: integer, format: int64}
        standing: {type: integer, format: int64, description: Places in areas.}
        sections: {type: integer, format: int64}
        categories: {type: integer, format: int64}
        areas: {type: integer, format: int64}
        sha256: {type: string, description: 'Of the current version. An event whose `chart_sha256` differs is on an earlier one.'}
        events: {type: integer, format: int64, description: 'How many of the caller''s events are on any version. They prevent its [deletion](#delete-a-chart).'}
    ChartVersionPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ChartVersion'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
    ChartVersion:
      type: object
      required: [sha256, name, seats, standing, current, events]
      properties:
        sha256: {type: string}
        name: {type: string, description: Empty if the chart has none.}
        seats: {type: integer, format: int64}
        standing: {type: integer, format: int64, description: Places in areas.}
        current: {type: boolean, description: New events get this version.}
        stored_at: {type: string, format: date-time, description: 'Absent if it was stored before [cluster version](/docs/operations/upgrade#cluster-versions) 16.'}
        events: {type: integer, format: int64, description: 'How many of the caller''s events are on this version.'}
    EventMovePreview:
      type: object
      description: 'What moving an event to an uploaded chart would do now. Seats are matched by `seat_id`, and quotas are not checked. Each list has at most 5,000 entries.'
      required: [event_id, possible, added_seats, removed_seats, conflicts, areas, relabeled, warnings]
      properties:
        event_id: {type: string}
        possible: {type: boolean, description: 'If false, `problem` says why.'}
        added_seats: {type: integer, format: int64}
        removed_seats: {type: integer, format: int64}
        conflicts:
          type: array
          description: 'Seats that the chart lacks, and that are held, booked or listed for resale.'
          items:
            type: object
            required: [seat_id, status]
            properties:
              seat_id: {type: string}
              status: {type: string, enum: [available, held, booked, blocked]}
        areas:
          type: array
          description: 'Areas that the chart lacks, or that are too small for the places that are held and booked.'
          items:
            type: object
            required: [area_id, left]
            properties:
              area_id: {type: string}
              left: {type: integer, format: int64, description: 'How many places are free now.'}
        relabeled: {type: array, items: {type: string}, description: 'The ids of held, booked and listed seats whose section, row or number would change. Tickets that are already printed show the old ones.'}
        needs_override: {type: boolean, description: 'The move would lose blocks, allotments, prices or limits, which `warnings` names. It needs `renamed`, `renamed_categories` or `override`.'}
        warnings: {type: array, items: {$ref: '#/components/schemas/Warning'}, description: 'Those of the move, such as a category without a price.'}
        problem:
          type: object
          description: 'The [error](/docs/api/errors) that the move would get. With `conflicts` or `areas`, its code is `seats_unavailable`.'
          required: [code, detail]
          properties:
            code: {type: string}
            detail: {type: string}
    ChartMovePreview:
      type: object
      description: 'What a move to another chart would do. A renamed seat is neither added nor removed.'
      required: [seats, standing, added_seats, removed_seats]
      properties:
        seats: {type: integer, format: int64, description: Of the new chart.}
        standing: {type: integer, format: int64, description: 'Places in its areas, with the event''s adjustments.'}
        added_seats: {type: integer, format: int64}
        removed_seats: {type: integer, format: int64}
        needs_override: {type: boolean, description: 'The move would lose blocks, allotments, prices or limits, which `warnings` names. It needs `renamed`, `renamed_categories` or `override`.'}
        relabeled: {type: array, items: {type: string}, description: 'The present ids of held, booked and listed seats whose section, row or number would change. Absent if there are none.'}
    ChartMove:
      type: object
      required: [chart_id]
      additionalProperties: false
      properties:
        chart_id: {type: string, description: 'The new chart.'}
        chart_sha256: {type: string, pattern: '^[0-9a-f]{64}$', description: 'One of its [versions](#list-a-charts-versions). Defaults to the current one.'}
        renamed:
          type: object
          description: 'Maps old seat and area ids to new ones.'
          additionalProperties: {type: string}
        renamed_categories:
          type: object
          description: >-
            Maps names of categories of the event's chart to names in the new chart, each to a different one. The new name gets the old
            one's price and its prices for ticket types and channels, in place of any that it had. Two categories can swap names.
            An entry in `prices` overrides only the base price. At most 256 categories can be merged into others at a time.
          additionalProperties: {type: string}
        prices:
          type: object
          description: 'Prices for categories of the new chart. Other categories keep their prices.'
          additionalProperties: {$ref: '#/components/schemas/Money'}
        override: {type: boolean, default: false, description: 'Accepts the [loss of blocks, allotments, prices and limits](/docs/reference/events#moving-to-another-chart), and lets the new chart remove places that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise).'}
        if_version: {type: integer, format: int64, minimum: 1, description: 'The expected `settings_version`. If it does not match, nothing changes and the response is 409 `settings_changed`.'}
        dry_run: {type: boolean, default: false, description: 'Changes nothing. The response is the error that the move would get now, or the unchanged event with `chart_move` and `warnings`. Quotas are not checked.'}
    Chart:
      type: object
      additionalProperties: false
      description: |
        Usher's native chart format. A chart has at least one seat or area, and at most 1,000,000 seats. The order of its sections,
        rows and seats determines the order in [packed maps](/docs/api/events#read-the-seats) and live updates.

        Names are at most 128 characters. On upload, section, row and seat names can also be numbers: 14 becomes `"14"`.

        A chart can include [floors and seat views](/docs/reference/files#floors-and-views), and [drawings](/docs/reference/files#drawings).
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
          description: Standing areas.
          items: {$ref: '#/components/schemas/ChartArea'}
        focal_points:
          type: array
          description: 'What the audience faces, such as the stage. `best` prefers seats near the first focal point.'
          items:
            type: object
            additionalProperties: false
            required: [x, y]
            properties: {x: {type: number}, y: {type: number}}
        drawings:
          type: array
          description: 'At most 20,000. They are painted in this order, under the seats.'
          items: {$ref: '#/components/schemas/ChartDrawing'}
    ChartDrawing:
      type: object
      additionalProperties: false
      description: |
        Something on the seat map that is not sold. Lengths are in the unit of the seats' coordinates. Each kind has
        [its own fields](/docs/reference/files#drawings). Where a color, a stroke width or a text size is absent, the map's theme decides.
      required: [kind]
      properties:
        kind: {type: string, enum: [rect, ellipse, polygon, line, text, icon, image]}
        role: {type: string, enum: [stage, pitch, table, section, area], description: 'What a rect, an ellipse or a polygon stands for.'}
        floor: {type: string, description: 'Defaults to the floor of its section or area, otherwise to every floor.'}
        section: {type: string, description: 'The `name` of a section, for the roles `section` and `table`.'}
        row: {type: string, description: 'The `name` of a row, for the role `table`.'}
        area_id: {type: string, description: 'For the role `area`.'}
        x: {type: number, description: The position of its center.}
        y: {type: number}
        width: {type: number}
        height: {type: number}
        rotation: {type: number, minimum: -360, maximum: 360, description: Degrees clockwise about the center.}
        corner_radius: {type: number}
        points:
          type: array
          description: 'The corners of a polygon or a line. At most 200,000 in a chart.'
          items:
            type: object
            additionalProperties: false
            required: [x, y]
            properties: {x: {type: number}, y: {type: number}}
        fill: {type: string, description: 'A CSS color: `#fa0`, `#0072b2`, `orange`. Responses use the form `#rrggbb`.'}
        stroke: {type: string, description: The color of the border or line.}
        stroke_width: {type: number}
        opacity: {type: number, minimum: 0.01, maximum: 1, description: Absent when 1.}
        text: {type: string, description: 'One line of at most 128 characters. In a shape, it is centered.'}
        text_size: {type: number, description: The font size.}
        text_color: {type: string}
        icon: {type: string, enum: [stage, entrance, exit, stairs, elevator, restrooms, restrooms-men, restrooms-women, wheelchair, food, bar, cafe, cloakroom, first-aid, info, warning]}
        url: {type: string, description: 'The URL of an image: `https://…`, a path on the page''s origin, or a base64 `data:` URL of a PNG, JPEG or WebP file. Usher never fetches it.'}
    ChartCategory:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name: {type: string, description: 'An event''s prices refer to this name.'}
        display_name: {type: string, description: 'What buyers see instead of `name`.'}
        color: {type: string, description: 'A CSS color: `#fa0`, `#0072b2`, `orange`. Responses use the `#` form, or `""`.'}
    ChartSection:
      type: object
      additionalProperties: false
      required: [name, rows]
      properties:
        name: {type: string, description: Unique within the chart.}
        display_name: {type: string, description: 'What buyers see instead of `name`.'}
        unnamed: {type: boolean, description: 'The venue has no name for this section, so buyers do not see `name`. Absent when false.'}
        floor: {type: string, description: 'The name of its floor. Either all sections and areas in a chart have a floor, or none does. Floors can overlap.'}
        view: {type: string, description: 'The URL of an image of the view from here: `https://…`, `http://…`, or a path on the page''s origin, `/…`. At most 512 bytes. Usher never fetches it.'}
        x: {type: number, description: 'The position of its label. Defaults to the center of its seats.'}
        y: {type: number}
        rows:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, seats]
            properties:
              name: {type: string, description: Unique within the section. Can be empty.}
              kind: {type: string, enum: [table, booth, box], description: What buyers call it. Absent for an ordinary row.}
              whole: {type: boolean, description: 'The seats are only sold together, as a table or box of at most 1,000 seats. Absent when false.'}
              view: {type: string, description: 'Overrides the section''s view.'}
              seats:
                type: array
                description: In order from one end of the row to the other.
                items: {$ref: '#/components/schemas/ChartSeat'}
    ChartSeat:
      type: object
      additionalProperties: false
      required: [seat_id, number, category]
      properties:
        seat_id: {type: string, description: '1 to 64 characters from `A-Z a-z 0-9 . _ -`. Unique among the chart''s seats and areas.'}
        number: {type: string, description: The number shown on the seat.}
        category: {type: string, description: One of `categories`.}
        x: {type: number, description: 'Increases to the right, in any unit. Within a section, either all seats have `x` and `y`, or none does. Without coordinates, the layout is generated.'}
        y: {type: number, description: Increases downwards.}
        accessible: {type: boolean, description: A wheelchair space. This flag and the following ones are absent when false.}
        companion: {type: boolean, description: Next to an accessible seat.}
        restricted_view: {type: boolean}
        view: {type: string, description: 'Overrides the row''s and section''s view.'}
    ChartArea:
      type: object
      additionalProperties: false
      required: [area_id, name, category, capacity]
      properties:
        area_id: {type: string, description: Same format as a `seat_id`.}
        name: {type: string}
        category: {type: string, description: One of `categories`.}
        capacity: {type: integer, format: int64, minimum: 0, maximum: 1000000, description: The number of people it can hold.}
        units: {type: array, items: {type: string}, description: 'Names its places, such as the [rooms of one type](/docs/reference/series#room-types): none, or at least `capacity`. Same format as a `seat_id`, and unique among the chart''s units.'}
        floor: {type: string, description: 'The same as for a section.'}
        x: {type: number, description: The position of its center.}
        y: {type: number}
    CompactChart:
      type: object
      description: |
        A chart that stores values shared by a row's seats only once. `expandChart`, in a running server's `/client/chart.js`,
        converts it to a [Chart](/docs/api/charts#chart). A chart's compact encoding is stable, so it can be cached too.
      required: [name, categories, sections, areas]
      properties:
        name: {type: string}
        categories: {type: array, items: {$ref: '#/components/schemas/ChartCategory'}}
        sections:
          type: array
          minItems: 1 # without sections the two formats are identical, and the response counts as a Chart
          items:
            type: object
            required: [name, rows]
            properties:
              name: {type: string}
              display_name: {type: string}
              unnamed: {type: boolean}
              floor: {type: string}
              view: {type: string}
              x: {type: number}
              y: {type: number}
              rows: {type: array, items: {$ref: '#/components/schemas/CompactRow'}}
        areas: {type: array, items: {$ref: '#/components/schemas/ChartArea'}, description: 'At most 2,048.'}
        focal_points:
          type: array
          items:
            type: object
            properties: {x: {type: number}, y: {type: number}}
        drawings: {type: array, items: {$ref: '#/components/schemas/ChartDrawing'}}
    CompactRow:
      type: object
      required: [name, n, numbers, ids, category]
      properties:
        name: {type: string}
        kind: {type: string, description: 'The same as in a [Chart](/docs/api/charts#chart).'}
        whole: {type: boolean, description: The row's seats are only sold together.}
        view: {type: string}
        n: {type: integer, format: int64, description: The number of seats in the row.}
        numbers:
          description: 'The first seat''s number if the numbers are consecutive, otherwise all numbers.'
          oneOf:
          - {type: integer, format: int64}
          - {type: array, items: {type: string}}
        ids:
          description: 'The prefix before the number in each `seat_id` if all seats share it, otherwise all ids.'
          oneOf:
          - {type: string}
          - {type: array, items: {type: string}}
        category:
          description: 'A zero-based index into `categories`: one for the whole row, or one per seat.'
          oneOf:
          - {type: integer, format: int64}
          - {type: array, items: {type: integer, format: int64}}
        marked:
          type: object
          description: 'Seat flags, keyed by index in the row. Each value is a bit mask: 1 for `accessible`, 2 for `companion`, 4 for `restricted_view`.'
          additionalProperties: {type: integer, format: int64}
        x:
          type: array
          description: 'Integers in hundredths, delta-of-delta encoded. The first number is the first seat''s `x`, and the second is the distance to the next seat. Each further number is the difference between a distance and the previous one.'
          items: {type: integer, format: int64}
        y:
          type: array
          description: Encoded in the same way as `x`.
          items: {type: integer, format: int64}
        views:
          type: object
          description: Per-seat views, keyed by index in the row.
          additionalProperties: {type: string}
    ChartReport:
      type: object
      description: A summary of an imported chart.
      required: [chart_id, seats, sections, categories, areas, rows, sha256, format, warnings, contents]
      properties:
        chart_id: {type: string}
        seats: {type: integer, format: int64}
        sections: {type: integer, format: int64}
        categories: {type: integer, format: int64}
        areas: {type: integer, format: int64}
        rows: {type: integer, format: int64}
        sha256: {type: string, description: 'The hex SHA-256 of the chart [as the API returns it](/docs/api/charts#read-a-chart). Identical charts have the same hash.'}
        format: {type: string, enum: [usher, csv, tsv, xlsx, ods, pretix, seatsio], description: The detected file format.}
        warnings:
          type: array
          description: 'Up to 100 likely errors, such as two seats at one position, or categories whose names differ only in case.'
          items: {$ref: '#/components/schemas/Warning'}
        contents: {$ref: '#/components/schemas/ChartContents'}
        dry_run: {type: boolean, description: 'True if nothing was stored, absent otherwise.'}
        chart: {$ref: '#/components/schemas/Chart', description: 'With `with_chart`: the chart in Usher''s format, with its layout.'}
        moves: {type: array, items: {$ref: '#/components/schemas/EventMovePreview'}, description: 'One for each `event_id`, in their order.'}
        read_as: {$ref: '#/components/schemas/ChartReadAs'}
    ChartReadAs:
      type: object
      description: 'How a spreadsheet was [interpreted](/docs/reference/files#columns-of-a-chart). Absent for other files.'
      properties:
        sheet: {type: string, description: 'For a workbook: the sheet that was read.'}
        sheets: {type: array, items: {type: string}, description: All sheets of the workbook.}
        columns:
          type: array
          items:
            type: object
            required: [header, field]
            properties:
              header: {type: string}
              field: {type: string, description: 'One of the [fields](/docs/reference/files#columns-of-a-chart), or `ignore`. The parameter `column` changes it, and is required if this is empty.'}
              samples: {type: array, items: {type: string}, description: Up to three different values from its first lines.}
        choices:
          type: array
          description: How cells with two possible meanings were read, if the file has any.
          items:
            type: object
            required: [option, value, example]
            properties:
              option: {type: string, description: 'The parameter that changes it: `ranges`, `split` or `headings`.'}
              value: {type: boolean, description: 'The value that was given, or else detected.'}
              example: {type: string, description: One such cell.}
    ChartContents:
      type: object
      description: Its lists are in chart order, with at most 5,000 entries each.
      required: [seats, accessible, companion, restricted_view, rows, sections, categories, areas]
      properties:
        seats: {type: integer, format: int64}
        accessible: {type: integer, format: int64, description: 'The number of seats with this flag. The following fields count the other flags.'}
        companion: {type: integer, format: int64}
        restricted_view: {type: integer, format: int64}
        rows: {type: integer, format: int64}
        drawings: {type: integer, format: int64, description: The number of drawings. Absent when 0.}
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
      description: Something that is valid but probably unintended.
      required: [where, problem]
      properties:
        where: {type: string, description: 'A line, a cell or a field, such as `line 5` or `prices.Rear`.'}
        problem: {type: string, description: Human-readable text.}
