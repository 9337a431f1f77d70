tags:
- name: Stock
  description: |
    A stock counts the units of named items, such as `socks` or `air.42`. [Sell counted stock](/docs/guides/stock) shows a whole sale.

    A stock is an event without a date, and each item is one of its areas. Its `stock_id` is therefore the `event_id` of every other call:

    | to | call |
    |---|---|
    | hold a basket | [`POST /v1/reservations`](/docs/api/reservations#counted-stock) with `stock_id` and `counts` |
    | set prices, limits, sale times or a waiting room | [`PATCH /v1/events/{stock_id}`](/docs/api/events#change-an-event), or [create](/docs/api/events#create-an-event) the stock with them |
    | show live counts | [a subscription](/docs/api/live#counts-of-a-stock) on the websocket |
paths:
  /v1/stocks/{stock_id}/adjustments:
    post:
      operationId: adjustStock
      tags: [Stock]
      x-right: make
      summary: Adjust a stock
      description: |
        Records a delivery, a loss or a stocktake, for all named items or for none. The first adjustment creates the stock, and a
        new name creates its item.

        A negative count takes only free units. For a stocktake, send what you counted in `set`, and the `on_hand` that you read before
        counting in `if_on_hand`.

        The `Idempotency-Key` is remembered for as long as the stock exists. If another caller has recorded the same counts with the same
        key, the response is 422 `idempotency_mismatch`.
      parameters:
      - {$ref: '#/components/parameters/StockID'}
      - {$ref: '#/components/parameters/RequiredKey'}
      requestBody:
        required: true
        description: At most 2 MiB.
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Adjustment'}
            example: {counts: {air.42: 3000, socks: 50}, reason: delivery}
      responses:
        '200':
          description: The levels of the named items.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StockLevels'}
              example: &levels
                stock_id: shop
                items:
                  air.42: {free: 3000, held: 0, sold: 0, blocked: 0, on_hand: 3000}
                  socks: {free: 50, held: 0, sold: 0, blocked: 0, on_hand: 50}
      x-errors: [unknown_event, unknown_item, unknown_area, out_of_stock, count_changed, too_few_units, places_promised, event_cancelled, event_deleted, quota_exceeded, idempotency_mismatch]
    get:
      operationId: stockAdjustments
      tags: [Stock]
      x-right: read
      summary: List adjustments
      description: For operators. The newest adjustment comes first. An `event_id` in place of the `stock_id` lists that event's.
      parameters:
      - {$ref: '#/components/parameters/StockID'}
      - &limit {name: limit, in: query, description: The page size., schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      - &after {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of adjustments.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AdjustmentPage'}
              example: {items: [{at: '2026-12-24T10:00:00Z', counts: {air.42: 3000, socks: 50}, reason: delivery, by: warehouse}]}
      x-errors: [unknown_event]
  /v1/stocks/{stock_id}:
    get:
      operationId: stock
      tags: [Stock]
      x-right: see
      summary: Read the levels
      description: |
        Returns the levels of all items. A caller without a key for the stock's venue gets only `free`, or 404 if the stock is `unpublished`.
        An `event_id` in place of the `stock_id` gives the levels of that event's areas.
      parameters:
      - {$ref: '#/components/parameters/StockID'}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The levels.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StockLevels'}
              example: *levels
        '304':
          description: Nothing has changed.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
      x-errors: [unknown_event]
  /v1/stocks:
    get:
      operationId: stocks
      tags: [Stock]
      x-right: read
      summary: List stocks
      description: For operators. Lists the stocks that the caller has a key for, as events with a `stock_id`.
      parameters:
      - {name: venue_id, in: query, schema: {type: string}}
      - {name: q, in: query, description: A case-insensitive substring of the name or id., schema: {type: string}}
      - *limit
      - *after
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of stocks.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EventPage'}
              example: {items: []}
  /v1/events/{event_id}/adjustments:
    post:
      operationId: adjustEvent
      tags: [Stock]
      x-right: make
      summary: Adjust an event's areas
      description: |
        Changes the capacities of an event's areas, such as a hotel's room types, as [an adjustment](#adjust-a-stock) changes a stock.
        With `through`, it changes each night of a span, all or none. It creates nothing.
      parameters:
      - {name: event_id, in: path, required: true, schema: {$ref: '#/components/schemas/EventID'}, example: 'club:2030-05-01:21:00'}
      - {$ref: '#/components/parameters/RequiredKey'}
      requestBody:
        required: true
        description: At most 2 MiB.
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Adjustment'}
            example: {counts: {pit: 20}, reason: barrier moved}
      responses:
        '200':
          description: The levels of the named areas at this event.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StockLevels'}
              example: {stock_id: 'club:2030-05-01:21:00', items: {pit: {free: 220, held: 0, sold: 0, blocked: 0, on_hand: 220}}}
      x-errors: [unknown_event, unknown_item, unknown_area, out_of_stock, count_changed, too_few_units, places_promised, event_cancelled, quota_exceeded, idempotency_mismatch]
components:
  parameters:
    StockID:
      name: stock_id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/StockID'}
      example: shop
    RequiredKey:
      name: Idempotency-Key
      in: header
      required: true
      description: 'Identifies the change, so that [a retry](/docs/api/#idempotency) does not apply it again.'
      schema: {type: string, minLength: 1, maxLength: 128}
      example: delivery-1
  schemas:
    StockID: {type: string, description: 'A `venue_id`, or a `venue_id`, a colon and a name that begins with a letter: `shop` or `shop:outlet`.'}
    Counts:
      type: object
      description: 'A number of units for each item or area: `{"air.42":1,"socks":2}`.'
      additionalProperties: {type: integer, format: int64}
    Adjustment:
      type: object
      description: 'Needs `counts` or `set`, with at most 2,048 items.'
      additionalProperties: false
      properties:
        counts: {$ref: '#/components/schemas/Counts', description: 'The units to add. A negative number removes units.'}
        set: {$ref: '#/components/schemas/Counts', description: 'For a stocktake: the new `on_hand` of items that are not in `counts`. Each needs `if_on_hand`.'}
        if_on_hand: {$ref: '#/components/schemas/Counts', description: 'The `on_hand` that each item must have now. Otherwise the response is 409 `count_changed`.'}
        reason: {type: string, description: 'At most 255 bytes, for the list of adjustments and the audit log.'}
        prices: {type: object, description: 'The prices of the items that this adjustment creates, which a stock with prices requires.', additionalProperties: {$ref: '#/components/schemas/Money'}}
        through: {$ref: '#/components/schemas/EventID', description: 'For an event of a series: the last night to change, of at most 64. Only with `counts`.'}
        override: {type: boolean, default: false, description: 'Also removes units that the waiting room has [promised](/docs/reference/waiting-room#what-respects-a-promise).'}
    StockLevels:
      type: object
      required: [stock_id, items]
      properties:
        stock_id: {type: string, description: 'Or the `event_id`, for an event''s areas.'}
        items: {type: object, description: Keyed by item., additionalProperties: {$ref: '#/components/schemas/Level'}}
        free_only: {type: boolean, description: 'Set if the caller has no key for the stock''s venue, so that the levels have only `free`.'}
    Level:
      type: object
      description: 'The fields besides `free` are absent only with `free_only`.'
      required: [free]
      properties:
        free: {type: integer, format: int64, description: Can be held now.}
        held: {type: integer, format: int64}
        sold: {type: integer, format: int64, description: 'All units ever sold, less those returned.'}
        blocked: {type: integer, format: int64, description: 'Blocked, or kept for a channel.'}
        on_hand: {type: integer, format: int64, description: '`free` + `held` + `blocked`. Units that are sold but not yet shipped are not in it.'}
    AdjustmentPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/AdjustmentRecord'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
    AdjustmentRecord:
      type: object
      required: [at, counts]
      properties:
        at: {type: string, format: date-time}
        counts: {$ref: '#/components/schemas/Counts', description: 'The changes that were applied, also by a stocktake.'}
        reason: {type: string}
        by: {type: string, description: 'The name of the key or person that made it.'}
