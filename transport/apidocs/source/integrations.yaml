tags:
- name: Webhooks and origins of a venue
  description: |
    An organizer connects a venue with its shop through the API, with a `shop` key for that venue. Changes are stored in the log, and
    take effect on every node without a restart. [Follow your bookings](/docs/guides/bookings#3-receive-webhooks) sets up a webhook.

    A **webhook** receives [the same messages](/docs/api/feed#receive-a-webhook) as one that the operator configures with `--hook`,
    with the same [guarantees](/docs/reference/feed#webhooks-of-a-venue), but only those of its venue. An **origin** lets the pages
    of the venue's shop call the API and open the websocket.
paths:
  /v1/venues/{venue_id}/webhooks:
    get:
      operationId: venueWebhooks
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: List the webhooks
      description: Returns the venue's webhooks in creation order, without their secrets.
      parameters:
      - &venue {name: venue_id, in: path, required: true, schema: {type: string}, example: metalist}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The webhooks
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/VenueWebhook'}}}
              example:
                items:
                - &webhook {webhook_id: wh_3k9d, venue_id: metalist, url: 'https://shop.example/usher', news: false, imported: false, created_at: '2026-12-24T10:00:00Z'}
      x-errors: [forbidden]
    post:
      operationId: createVenueWebhook
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Create a webhook
      description: |
        The receiver first gets the current state of every booking that the venue already has, and then each change. The response
        contains the secret that signs the messages, which cannot be retrieved later. A retry with the same `Idempotency-Key` returns
        the same webhook for as long as it exists.
      parameters: [*venue, {$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [url]
              additionalProperties: false
              properties: &settings
                url: &url {type: string, maxLength: 2048, description: 'Where messages are posted. It must use `https`, have no user or fragment, and lead to a [public address](/docs/reference/feed#allowed-addresses).'}
                news: &news {type: boolean, description: 'Also send [event notifications](/docs/reference/feed#event-notifications). Off in a new webhook.'}
                imported: &imported {type: boolean, description: 'Also send `booking.imported`. Off in a new webhook.'}
                other_venues: &others {type: array, maxItems: 100, items: {type: string}, description: 'A multi-event booking is sent to the webhooks of its first event''s venue. If it includes events of other venues, it is sent only if they are all listed here. Your key must cover them.'}
            example: {url: 'https://shop.example/usher'}
      responses:
        '201':
          description: The webhook with its secret
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueWebhook'}
              example: {webhook_id: wh_3k9d, venue_id: metalist, url: 'https://shop.example/usher', news: false, imported: false, created_at: '2026-12-24T10:00:00Z', secret: whsec_q8V…}
      x-errors: [forbidden, webhook_exists, too_many_webhooks, unknown_webhook, idempotency_mismatch]
  /v1/venues/{venue_id}/webhooks/{webhook_id}:
    get:
      operationId: venueWebhook
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Get a webhook
      description: If `pending_since` is more than a few seconds ago, the receiver is slow, down or unreachable.
      parameters:
      - *venue
      - &id {name: webhook_id, in: path, required: true, schema: {type: string}, example: wh_3k9d}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200': &one
          description: The webhook, without its secret
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueWebhook'}
              example: *webhook
      x-errors: [forbidden, unknown_webhook]
    patch:
      operationId: changeVenueWebhook
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Change a webhook
      description: |
        Changes the fields that you send. The webhook keeps its secret, its position and its dead letters, even with a new `url`.
        Any change, including `{}`, ends the current backoff and resumes delivery after a 410.
      parameters: [*venue, *id, {$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: *settings}
            example: {news: true}
      responses:
        '200': *one
      x-errors: [forbidden, unknown_webhook, webhook_exists]
    delete:
      operationId: deleteVenueWebhook
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Delete a webhook
      description: Stops delivery and discards the dead letters. A message that is in flight may still arrive.
      parameters: [*venue, *id, {$ref: '#/components/parameters/IdempotencyKey'}]
      responses:
        '204': {description: The webhook is deleted}
      x-errors: [forbidden, unknown_webhook]
  /v1/venues/{venue_id}/webhooks/{webhook_id}/rotate-secret:
    post:
      operationId: rotateVenueWebhookSecret
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Rotate a webhook's secret
      description: |
        Returns a new secret. During the overlap, each message is signed with both the new and the previous secret, so you can switch
        the receiver without losing a message. Send an `Idempotency-Key`: a second rotation would end the overlap of the first.
      parameters: [*venue, *id, {$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                overlap_seconds: {type: integer, format: int64, minimum: 0, maximum: 604800, default: 86400, description: 'How long the previous secret keeps signing. Use 0 if it has leaked.'}
            example: {overlap_seconds: 3600}
      responses:
        '200':
          description: The webhook with its new secret
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueWebhook'}
              example: {webhook_id: wh_3k9d, venue_id: metalist, url: 'https://shop.example/usher', news: false, imported: false, created_at: '2026-12-24T10:00:00Z', secret: whsec_Zt4…, old_secret_expires_at: '2026-12-24T12:00:00Z'}
      x-errors: [forbidden, unknown_webhook]
  /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters:
    get:
      operationId: deadLetters
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: List a webhook's dead letters
      description: Returns the [messages that the receiver kept rejecting](/docs/reference/feed#dead-lettered-messages), oldest first.
      parameters:
      - *venue
      - *id
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: limit, in: query, description: 'The page size.', schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of dead letters
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DeadLetterPage'}
              example: {items: [{message_id: msg_1k8d, type: booking.captured, event_id: 'metalist:2030-05-01:19:30', booking_id: book_9x2m, status: 422, failed_at: '2026-12-24T10:10:00Z'}]}
      x-errors: [forbidden, unknown_webhook]
  /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/retry:
    post:
      operationId: retryDeadLetters
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Retry dead letters
      description: Resends messages with their original ids and the booking's current state. A message that is rejected again returns to the list.
      parameters: [*venue, *id, {$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody: &choice
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DeadLetterChoice'}
            example: {all: true}
      responses:
        '200': &count
          description: How many messages were affected
          content:
            application/json:
              schema: {type: object, required: [messages], properties: {messages: {type: integer}}}
              example: {messages: 1}
      x-errors: [forbidden, unknown_webhook]
  /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/drop:
    post:
      operationId: dropDeadLetters
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Drop dead letters
      description: Removes messages from the list without sending them.
      parameters: [*venue, *id, {$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody: *choice
      responses:
        '200': *count
      x-errors: [forbidden, unknown_webhook]
  /v1/venues/{venue_id}/origins:
    get:
      operationId: venueOrigins
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: List the allowed origins
      description: Returns the venue's own origins. Those in the server's `--allowed-origin` are allowed too, at all venues.
      parameters: [*venue, {$ref: '#/components/parameters/Consistency'}]
      responses:
        '200': &origins
          description: The origins, as browsers send them
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueOrigins'}
              example: {venue_id: metalist, origins: ['https://shop.example']}
      x-errors: [forbidden]
    put:
      operationId: setVenueOrigins
      tags: [Webhooks and origins of a venue]
      x-right: make
      summary: Set the allowed origins
      description: |
        Replaces the list. Pages of these origins may call the API and open the websocket. Whatever key or token such a page sends
        counts only for [the venues that allow its origin](/docs/operations/security#origins-of-a-venue); at other venues the page
        sees only what is public.

        Only a caller for all venues may add an origin. One that is limited to some venues gets 403 unless one of them lists it already.
      parameters: [*venue, {$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [origins]
              additionalProperties: false
              properties:
                origins: {type: array, maxItems: 50, items: {type: string, maxLength: 255}, description: 'Each has a scheme, a host and optionally a port. Wildcards are not supported. Write non-ASCII host names in Punycode.'}
            example: {origins: ['https://shop.example']}
      responses:
        '200': *origins
      x-errors: [forbidden]
components:
  schemas:
    VenueWebhook:
      type: object
      required: [webhook_id, venue_id, url, news, imported, created_at]
      properties:
        webhook_id: {type: string}
        venue_id: {type: string}
        url: *url
        news: *news
        imported: *imported
        other_venues: *others
        created_at: {type: string, format: date-time}
        secret: {type: string, description: 'Signs the messages. Present only after creation and rotation.'}
        old_secret_expires_at: {type: string, format: date-time, description: 'When the previous secret stops signing. Absent if it already has.'}
        pending_since: {type: string, format: date-time, description: 'The time of the oldest change that has not been delivered yet, as of about a second ago. Present only in reads, and only if there is such a change.'}
    DeadLetter:
      type: object
      required: [message_id, type, event_id, failed_at]
      properties:
        message_id: {type: string, description: 'The message''s `Webhook-Id`.'}
        type: {type: string, description: 'The [type of the change](/docs/api/feed#feed-and-webhooks).'}
        event_id: {$ref: '#/components/schemas/EventID'}
        booking_id: {type: string, description: Absent for an event notification.}
        status: {type: integer, description: 'The HTTP status of the receiver''s last response. Absent if there was none.'}
        failed_at: {type: string, format: date-time, description: When the message was dead-lettered.}
        retrying: {type: boolean, description: A retry is in flight.}
    DeadLetterPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/DeadLetter'}}
        next: {type: string, description: 'The cursor to pass as `after`. Absent on the last page.'}
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
    DeadLetterChoice:
      type: object
      description: 'Give either `message_ids` or `all`.'
      additionalProperties: false
      properties:
        message_ids: {type: array, maxItems: 1000, items: {type: string}}
        all: {type: boolean, description: All dead letters of the webhook.}
    VenueOrigins:
      type: object
      required: [venue_id, origins]
      properties:
        venue_id: {type: string}
        origins: {type: array, items: {type: string}}
