tags:
- name: Feed and webhooks
  description: |
    The feed tells a shop what was sold. The shop can [poll](#follow-the-feed) for changes since its last request, or have Usher
    [post each change](#receive-a-webhook) to a webhook endpoint. [Feed and webhook delivery](/docs/reference/feed) describes the
    [delivery guarantees](/docs/reference/feed#guarantees) and how to write the changes to a database.

    | `type` | the booking's latest change |
    |---|---|
    | `booking.created` | it was sold; the payment is authorized and being captured |
    | `booking.captured` | the payment was captured. This can arrive without a preceding `booking.created` |
    | `booking.seats_cancelled` | some seats were cancelled; `seat_ids`, `areas` and `tickets` list what remains |
    | `booking.moved` | it has new seats and new tickets; a refund may be in progress |
    | `booking.cancelled` | it was fully cancelled; a refund may be in progress |
    | `booking.refunded` | a refund was made, or is now `owed` by you; `refunded` is the total so far |
    | `booking.uncollected` | the capture failed, and the booking is cancelled |
    | `booking.disputed` | a [chargeback](/docs/operations/payments#chargebacks) has opened, has closed, or has replaced a refund. It may have cancelled the booking |
    | `booking.changed` | its [order details](/docs/api/bookings#order-details) were updated or [erased](/docs/api/erasures), a payout was recorded, the provider keeps refusing a refund, a bank has [returned one](/docs/operations/payments#refunds) or it was made again, its ledger was corrected, or tickets were reissued or got other types or labels |
    | `booking.imported` | it was imported from [another system](/docs/api/bookings#import-bookings). Webhooks skip this type [by default](/docs/reference/feed#imported-bookings) |
    | `booking.resale` | tickets were [listed for resale](/docs/api/waiting-list#offer-tickets-for-resale), or withdrawn from it |
    | `booking.assigned` | it has got [rooms](/docs/reference/series#room-types), other ones, or none; see `units` |
    | `booking.checked_in` | one of its [tickets](/docs/api/door) was checked in, or a check-in was undone; see each ticket's `checked_in_at` |

    Event notifications, which are not about a single booking, are opt-in. Enable them with `?news=true`, or with `--hook-news` for
    webhooks.

    | `type` | `data` |
    |---|---|
    | `event.changed` | the [event](/docs/api/events#event) whose settings changed |
    | `event.cancelled` | the event; its bookings follow individually |
    | `event.ended` | the event, a day after its start |
    | `event.deleted` | the [ids](#deletedevent) of the event and its venue. A later event may have the same id |
    | `stock.changed` | the [levels](/docs/api/stock#stocklevels) of a stock, or of an event's areas, after an adjustment. Holds and sales do not cause it |
    | `waitlist.offered` | the [entry](/docs/api/waiting-list#waitlistentry) of a party that was offered seats |
    | `queue.admitted` | the [admission](#queueadmission) of a holder who joined a [ballot](/docs/guides/presale) with an `email`, while it lasts |

    In the other direction, payment providers report to Usher through [provider webhooks](#report-a-payment).
paths:
  /v1/feed:
    get:
      operationId: feed
      tags: [Feed and webhooks]
      x-right: read
      summary: Follow the feed
      description: |
        Returns the bookings that have changed, ordered by their latest change. Omit `after` in the first request, then pass each
        response's `next` as the following request's `after`. If `more` is true, continue immediately. Otherwise, long-poll with
        `wait_seconds`: the response arrives as soon as something changes, or is empty if the wait times out.

        A `next` cursor stays valid on every node until the server is restored from a backup. For operators. A key that is
        scoped to venues gets only their changes: those of other venues affect neither its pages and cursors nor its waits.
      parameters:
      - name: after
        in: query
        description: 'The `next` cursor from the previous response. By default, the feed starts at the beginning and includes all bookings.'
        schema: {type: string}
      - name: limit
        in: query
        description: The maximum number of changes to return.
        schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}
        example: 200
      - name: news
        in: query
        description: 'Include [event notifications](#feed-and-webhooks), which are not about a single booking.'
        schema: {type: boolean, default: false}
      - name: wait_seconds
        in: query
        description: 'How long to wait if there are no changes yet. Beyond the caller''s [share of waits](/docs/reference/guarantees#shared-budgets), calls get 503 `overloaded`.'
        schema: {type: integer, format: int64, minimum: 0, maximum: 30, default: 0}
      responses:
        '200':
          description: 'The changes. With `Accept: application/x-ndjson`, there is one change per line, and the cursor is only in the headers.'
          headers:
            Usher-Next: {description: 'The same cursor as `next` in the body.', schema: {type: string}}
            Link: {description: 'The URL of the next request, with `rel="next"`.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FeedPage'}
              example:
                items:
                - id: msg_1k8d
                  type: booking.captured
                  timestamp: '2026-12-24T10:00:01Z'
                  data: &booking {booking_id: book_9x2m, hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1], holder_id: ada, payment_id: pay_5c1t, payment_method: sandbox, payment_status: captured, amount: {amount: 6500, currency: EUR}, tickets: [{ticket_id: tkt_8h4w, event_id: 'metalist:2030-05-01:19:30', seat_id: west-1-1-1, section: west-1, row: '1', number: '1', category: side, price: {amount: 6500, currency: EUR}}], status: booked, booked_at: '2026-12-24T10:00:00Z'}
                next: AQEAAB7f
                more: false
            application/x-ndjson:
              schema: {oneOf: [{$ref: '#/components/schemas/FeedItem'}, {$ref: '#/components/schemas/NewsItem'}, {$ref: '#/components/schemas/OfferItem'}, {$ref: '#/components/schemas/DeletionItem'}, {$ref: '#/components/schemas/AdmissionItem'}, {$ref: '#/components/schemas/StockItem'}]}
      x-errors: [forbidden, not_acceptable, feed_reset]
  /v1/webhooks/{method}:
    post:
      operationId: paymentNotice
      tags: [Feed and webhooks]
      summary: Report a payment
      description: |
        The webhook endpoint for payment providers, and for shops that collect payments themselves. A provider webhook makes Usher
        check the payment sooner; nothing is lost if one never arrives. See
        [provider webhooks](/docs/operations/payments#provider-webhooks) for setup.

        The request is authenticated by a signature over the body, in the provider's own headers. Stripe uses `Stripe-Signature`.
        `external` and `sandbox` use the same headers as [Usher's webhooks](#receive-a-webhook). The sender must retry unless the
        response is 200. If Usher cannot store the report, it responds with 503, regardless of the `code`.
      parameters:
      - name: method
        in: path
        required: true
        description: The payment method that the webhook is for.
        schema: {type: string}
        example: stripe
      requestBody:
        required: true
        description: 'In the provider''s format, at most 65,536 bytes.'
        content:
          '*/*':
            schema: {}
            example: {id: evt_1, type: payment_intent.succeeded, data: {object: {id: pi_1}}}
      responses:
        '200':
          description: The report is stored
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NoticeResult'}
              example: {known: true, repeated: false}
      x-errors: [not_found, bad_notice, {internal: 503}, {damaged: 503}]
webhooks:
  booking:
    post:
      operationId: bookingChanged
      security: [] # authenticated by its signature
      tags: [Feed and webhooks]
      summary: Receive a webhook
      description: |
        Usher sends this request to every [`--hook`](/docs/reference/feed#receive-webhooks) URL after each change to a booking.
        Messages follow [Standard Webhooks](https://www.standardwebhooks.com), so you can verify them with the libraries listed
        there.

        - A message can be delivered more than once, always with the same `Webhook-Id`.
        - Respond within 15 s, and do the work afterwards. Within each group of events, the next message waits for your response.
        - Failed deliveries are retried with exponential backoff, starting at 1 s and doubling up to 5 min. While your endpoint is
          down, Usher retries one message at a time, indefinitely. Your first response resumes all the others, and each booking is
          delivered once, in its current state.
        - A message that you reject for 10 min is dead-lettered, so that later messages can be delivered. Operators can
          [resend it](/docs/reference/feed#dead-lettered-messages).
      parameters:
      - {name: Webhook-Id, in: header, required: true, description: The change's `id` in the feed., schema: {type: string}, example: msg_1k8d}
      - {name: Webhook-Timestamp, in: header, required: true, description: 'The time of this delivery attempt, in Unix seconds. Reject messages older than 5 min.', schema: {type: string}, example: '1798106401'}
      - {name: Webhook-Signature, in: header, required: true, description: '`v1,` followed by the base64 HMAC-SHA256 of `id.timestamp.body`. During a [secret rotation](/docs/reference/feed#rotate-the-secret) there are two signatures, separated by a space.', schema: {type: string}, example: 'v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE='}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Message'}
            example: {type: booking.captured, timestamp: '2026-12-24T10:00:01Z', data: *booking}
      responses:
        '2XX': {description: 'The message is delivered. The response body is ignored.'}
        '410': {description: 'Stops deliveries to this endpoint until a node is restarted or, for a [venue''s webhook](/docs/api/integrations), until the webhook is changed.'}
        '429': {description: 'Pauses deliveries for the time in `Retry-After`, up to 1 h, after which this message is retried. The same applies to any error response with that header.'}
        '4XX': {description: 'Rejects the message. It is retried for 10 min and then dead-lettered. If your response is plain text or JSON, Usher logs its first 200 bytes. 408, 409 and 425 are treated as 5xx.'}
        '5XX': {description: 'A temporary failure, treated like a timeout. The message is retried. After 10 min, Usher also tries another message. If you accept that one while this one still fails, this one is dead-lettered.'}
        '3XX': {description: 'Redirects are not followed, and count as connection failures.'}
components:
  schemas:
    FeedPage:
      type: object
      required: [items, next, more]
      properties:
        items: {type: array, items: {oneOf: [{$ref: '#/components/schemas/FeedItem'}, {$ref: '#/components/schemas/NewsItem'}, {$ref: '#/components/schemas/OfferItem'}, {$ref: '#/components/schemas/DeletionItem'}, {$ref: '#/components/schemas/AdmissionItem'}, {$ref: '#/components/schemas/StockItem'}]}}
        next: {type: string, description: 'The cursor to pass as the next `after`. Store it together with the items, and treat it as opaque.'}
        incomplete: {type: boolean, description: 'Present if changes are held back because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group) or has no leader. None is lost: they follow `next` once the group has resumed.'}
        more: {type: boolean, description: 'More changes are available, so continue without waiting.'}
    FeedItem:
      type: object
      required: [id, type, timestamp, data]
      properties:
        id: {type: string, description: 'Identifies the change, is the same for all readers, and does not occur in other installations. A booking''s ids increase in bytewise order, unless the server is restored from a backup.'}
        type: {type: string, enum: [booking.created, booking.captured, booking.seats_cancelled, booking.moved, booking.cancelled, booking.refunded, booking.uncollected, booking.disputed, booking.assigned, booking.checked_in, booking.changed, booking.imported, booking.resale], description: 'The [type of the latest change](#feed-and-webhooks).'}
        timestamp: {type: string, format: date-time, description: When it changed.}
        data: {$ref: '#/components/schemas/Booking', description: 'The current state of the booking. A multi-event booking is a single feed item, with its parts in `items`.'}
    NewsItem:
      type: object
      description: An event notification, for readers that have opted in.
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {type: string, enum: [event.changed, event.cancelled, event.ended]}
        timestamp: {type: string, format: date-time}
        data: {$ref: '#/components/schemas/Event', description: The current state of the event.}
    OfferItem:
      type: object
      description: A notification that a waiting list party was offered seats, for readers that have opted in.
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {type: string, enum: [waitlist.offered]}
        timestamp: {type: string, format: date-time}
        data: {$ref: '#/components/schemas/WaitlistEntry', description: The current state of the party's entry.}
    AdmissionItem:
      type: object
      description: A notification that it is a holder's turn in a ballot, for readers that have opted in.
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {type: string, enum: [queue.admitted]}
        timestamp: {type: string, format: date-time}
        data: {$ref: '#/components/schemas/QueueAdmission'}
    StockItem:
      type: object
      description: A notification that a stock was adjusted, for readers that have opted in.
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {type: string, enum: [stock.changed]}
        timestamp: {type: string, format: date-time}
        data: {$ref: '#/components/schemas/StockLevels', description: The current levels.}
    QueueAdmission:
      type: object
      description: The current state of an admission. It has neither the queue ticket nor the admission token, which are secrets.
      required: [event_id, holder_id, email, expires_at]
      properties:
        event_id: {$ref: '#/components/schemas/EventID', description: 'The event of the hold, or else the first wanted one that had something left.'}
        holder_id: {type: string}
        email: {type: string}
        language: {type: string}
        channel: {type: string, description: Only in the line of a channel.}
        hold_id: {type: string, description: 'The hold that was made for the request. Read it with your key for its seats, price and status: that does not accept it.'}
        no_hold_reason: {type: string, enum: [no_seats, too_expensive, limit, not_on_sale, network_limit], description: Why nothing was held for the request.}
        types_dropped: {type: boolean, description: 'Some ticket types were not available, so those tickets have the standard price.'}
        expires_at: {type: string, format: date-time, description: 'The latest time to begin the session or, once it has begun, its end. It is never after the end of the event''s sale or, without a hold, of the channel''s presale.'}
    DeletionItem:
      type: object
      description: A notification that an event was deleted, for readers that have opted in.
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {type: string, enum: [event.deleted]}
        timestamp: {type: string, format: date-time}
        data: {$ref: '#/components/schemas/DeletedEvent'}
    DeletedEvent:
      type: object
      additionalProperties: false
      required: [event_id, venue_id]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        venue_id: {type: string}
    Message:
      type: object
      description: 'A [FeedItem](#feeditem) whose `id` is in the header.'
      required: [type, timestamp, data]
      properties:
        type: {type: string, enum: [booking.created, booking.captured, booking.seats_cancelled, booking.moved, booking.cancelled, booking.refunded, booking.uncollected, booking.disputed, booking.assigned, booking.checked_in, booking.changed, booking.imported, booking.resale, event.changed, event.cancelled, event.ended, event.deleted, waitlist.offered, queue.admitted, stock.changed], description: 'The [type of the latest change](#feed-and-webhooks).'}
        timestamp: {type: string, format: date-time, description: When it changed.}
        data: {description: 'The current state of the booking or, for a notification, of the event, waiting list entry, admission or stock.', oneOf: [{$ref: '#/components/schemas/Booking'}, {$ref: '#/components/schemas/Event'}, {$ref: '#/components/schemas/WaitlistEntry'}, {$ref: '#/components/schemas/DeletedEvent'}, {$ref: '#/components/schemas/QueueAdmission'}, {$ref: '#/components/schemas/StockLevels'}]}
    NoticeResult:
      type: object
      required: [known, repeated]
      properties:
        known: {type: boolean, description: The payment belongs to this server.}
        repeated: {type: boolean, description: This webhook was already received.}
