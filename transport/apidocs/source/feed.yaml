tags:
- name: Feed and webhooks
  description: |
    How a shop learns what was sold. It can [ask](#follow-the-feed) what has changed since it last asked, or have Usher [post
    each change](#take-a-message) to an address of its own. [Bookings in your own books](/docs/reference/feed) says [what you can
    count on](/docs/reference/feed#guarantees), and how to write the changes into a database.

    | `type` | the booking's last change |
    |---|---|
    | `booking.created` | it was sold; the money is reserved, and is being taken |
    | `booking.captured` | the money was taken. It may come without a `booking.created` before it |
    | `booking.seats_cancelled` | some seats were given back; `seat_ids`, `areas` and `tickets` are what is left |
    | `booking.moved` | it has other seats, with new tickets; money may be on its way back |
    | `booking.cancelled` | all of it was cancelled; the money may be on its way back |
    | `booking.refunded` | money went back; `refunded` says how much so far |
    | `booking.uncollected` | the money could not be taken after all, and the booking is cancelled |
    | `booking.changed` | its [order](/docs/api/bookings#your-own-order) was corrected |
    | `booking.imported` | it came from [another system](/docs/api/bookings#import-bookings). Webhooks leave this out |
    | `booking.resale` | tickets were [given back for resale](/docs/api/waiting-list#give-tickets-back), or taken back |
    | `booking.checked_in` | somebody came in with one of its [tickets](/docs/api/door), or that was undone; `checked_in_at` of the tickets says which |

    News that is not about one booking comes only to those who ask for it: with `?news=true`, or `--hook-news` for webhooks.

    | `type` | `data` |
    |---|---|
    | `event.changed` | the [event](/docs/api/events#event), whose settings were changed |
    | `event.cancelled` | the event; its bookings follow, one by one |
    | `event.ended` | the event, a day after it began |
    | `waitlist.offered` | the [entry](/docs/api/waiting-list#waitlistentry) of a party that was offered seats |

    Payment providers report to Usher in a similar way: with [notices](#report-a-payment).
paths:
  /v1/feed:
    get:
      operationId: feed
      tags: [Feed and webhooks]
      x-right: read
      summary: Follow the feed
      description: |
        Answers with the bookings that have changed, in the order of their last change. Begin without `after`, then send `next`
        of each answer as `after` of the next call: at once if `more` is true, else with `wait_seconds`. Then the answer
        comes as soon as something has changed, and is empty if nothing has.

        `next` is good for ever, at every node, until the server is restored from a backup. The call is for operators.
      parameters:
      - name: after
        in: query
        description: '`next` of the last answer. Default: the beginning, and so all bookings.'
        schema: {type: string}
      - name: limit
        in: query
        description: How many changes the answer has at most.
        schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}
        example: 200
      - name: news
        in: query
        description: 'Also list [news](#feed-and-webhooks) that is not about one booking.'
        schema: {type: boolean, default: false}
      - name: wait_seconds
        in: query
        description: 'How long to wait if nothing has changed yet. 1,000 callers can wait at one time; others get 503 `overloaded`.'
        schema: {type: integer, format: int64, minimum: 0, maximum: 30, default: 0}
      responses:
        '200':
          description: 'The changes. With `Accept: application/x-ndjson` each is a line, and the next place is in the headers alone.'
          headers:
            Usher-Next: {description: '`next` of the body.', schema: {type: string}}
            Link: {description: 'The address of the next call, with `rel="next"`.', schema: {type: string}}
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
              schema: {oneOf: [{$ref: '#/components/schemas/FeedItem'}, {$ref: '#/components/schemas/NewsItem'}, {$ref: '#/components/schemas/OfferItem'}]}
      x-errors: [forbidden, not_acceptable, feed_reset]
  /v1/webhooks/{method}:
    post:
      operationId: paymentNotice
      tags: [Feed and webhooks]
      summary: Report a payment
      description: |
        For payment providers, and for a shop that takes the money itself. A notice makes Usher look at the payment sooner;
        nothing is lost without it. [Notices](/docs/operations/payments#provider-webhooks) says how to set them up.

        A notice is believed for its signature over the body, in the headers that the provider uses. Stripe's has the header
        `Stripe-Signature`. Those of `external` and `sandbox` have the headers of [a message](#take-a-message). The sender must
        send it again unless the answer is 200: what Usher cannot store now is 503, whatever its `code`.
      parameters:
      - name: method
        in: path
        required: true
        description: The payment method that the notice is about.
        schema: {type: string}
        example: stripe
      requestBody:
        required: true
        description: 'In the form of the provider, at most 65,536 bytes.'
        content:
          '*/*':
            schema: {}
            example: {id: evt_1, type: payment_intent.succeeded, data: {object: {id: pi_1}}}
      responses:
        '200':
          description: The notice is stored
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NoticeResult'}
              example: {known: true, repeated: false}
      x-errors: [not_found, bad_notice, {internal: 503}, {damaged: 503}]
webhooks:
  booking:
    post:
      operationId: bookingChanged
      security: [] # the signature proves who sends it
      tags: [Feed and webhooks]
      summary: Take a message
      description: |
        Usher sends this to each address that [`--hook`](/docs/reference/feed#receive-webhooks) names, after each change of a booking.
        Messages follow [Standard Webhooks](https://www.standardwebhooks.com), so the libraries listed there verify them.

        - The same message can come again. Its `Webhook-Id` is then the same.
        - Answer within 15 s, and work later: of each group of events, the next message waits for your answer.
        - What failed is tried again after 1 s, then after twice as long each time, up to 5 min. While you are down, Usher tries
          one message at a time, for ever. Your first answer lets all others go on, and each booking comes once, as it stands.
        - A message that you refuse for 10 min is set aside, so that the later ones come. Operators can [send it
          again](/docs/reference/feed#dead-lettered-messages).
      parameters:
      - {name: Webhook-Id, in: header, required: true, description: The `id` that the change has in the feed., schema: {type: string}, example: msg_1k8d}
      - {name: Webhook-Timestamp, in: header, required: true, description: 'When the message was sent this time, in Unix seconds. Refuse what is older than 5 min.', schema: {type: string}, example: '1798106401'}
      - {name: Webhook-Signature, in: header, required: true, description: '`v1,` and the HMAC-SHA256 of `id.timestamp.body` in base64. While the [secret is replaced](/docs/reference/feed#rotate-the-secret) there are two, with a space between.', schema: {type: string}, example: 'v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE='}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Message'}
            example: {type: booking.captured, timestamp: '2026-12-24T10:00:01Z', data: *booking}
      responses:
        '2XX': {description: 'The message is delivered. Nobody reads the body of the answer.'}
        '410': {description: 'You want no more messages. None comes until a node is started again.'}
        '429': {description: 'You are busy. No message comes for as long as `Retry-After` says, at most 1 h; then this one comes again. The same goes for any error with that header.'}
        '4XX': {description: 'You refuse the message. It comes again for 10 min, and is then set aside. The first 200 bytes of your answer are in Usher''s log, if it is plain text or JSON. 408, 409 and 425 count as 5xx.'}
        '5XX': {description: 'You cannot take the message now, as when no answer comes in time. It comes again. After 10 min another message is tried as well. If you take that and still fail on this one, this one is set aside.'}
        '3XX': {description: 'Redirects are not followed. They count as no connection.'}
components:
  schemas:
    FeedPage:
      type: object
      required: [items, next, more]
      properties:
        items: {type: array, items: {oneOf: [{$ref: '#/components/schemas/FeedItem'}, {$ref: '#/components/schemas/NewsItem'}, {$ref: '#/components/schemas/OfferItem'}]}}
        next: {type: string, description: 'Where to go on: the next `after`. Store it together with the items. Do not take it apart.'}
        more: {type: boolean, description: 'There are more changes now, so do not wait.'}
    FeedItem:
      type: object
      required: [id, type, timestamp, data]
      properties:
        id: {type: string, description: 'Names the change, for everybody alike. Ids of one booking grow, compared byte by byte, until the server is restored from a backup.'}
        type: {type: string, enum: [booking.created, booking.captured, booking.seats_cancelled, booking.moved, booking.cancelled, booking.refunded, booking.uncollected, booking.checked_in, booking.changed, booking.imported, booking.resale], description: '[What changed last](#feed-and-webhooks).'}
        timestamp: {type: string, format: date-time, description: When it changed.}
        data: {$ref: '#/components/schemas/Booking', description: 'The booking as it stands now. One over several events is one item; its `items` have the parts.'}
    NewsItem:
      type: object
      description: News about an event, for readers who ask for it.
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {type: string, enum: [event.changed, event.cancelled, event.ended]}
        timestamp: {type: string, format: date-time}
        data: {$ref: '#/components/schemas/Event', description: The event as it stands now.}
    OfferItem:
      type: object
      description: News that a party of a waiting list was offered seats, for readers who ask for news.
      required: [id, type, timestamp, data]
      properties:
        id: {type: string}
        type: {type: string, enum: [waitlist.offered]}
        timestamp: {type: string, format: date-time}
        data: {$ref: '#/components/schemas/WaitlistEntry', description: The party's entry as it stands now.}
    Message:
      type: object
      description: 'A [FeedItem](#feeditem) whose `id` is in the header.'
      required: [type, timestamp, data]
      properties:
        type: {type: string, enum: [booking.created, booking.captured, booking.seats_cancelled, booking.moved, booking.cancelled, booking.refunded, booking.uncollected, booking.checked_in, booking.changed, booking.imported, booking.resale, event.changed, event.cancelled, event.ended, waitlist.offered], description: '[What changed last](#feed-and-webhooks).'}
        timestamp: {type: string, format: date-time, description: When it changed.}
        data: {description: 'The booking, or for news the event or the entry of a waiting list, as it stands now.', oneOf: [{$ref: '#/components/schemas/Booking'}, {$ref: '#/components/schemas/Event'}, {$ref: '#/components/schemas/WaitlistEntry'}]}
    NoticeResult:
      type: object
      required: [known, repeated]
      properties:
        known: {type: boolean, description: The payment is one of this server's.}
        repeated: {type: boolean, description: The same notice came before.}
