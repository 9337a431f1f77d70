tags:
- name: Mail
  description: |
    With `usher serve --mail`, Usher sends buyers their tickets and keeps them informed. A sale never waits for the mail server.

    ## Who gets mail

    A booking, a waiting list entry or a place in a ballot needs an `email`. Its event's `mail_to` decides the rest, and for a booking over several
    events that of the first:

    | `mail_to` | who |
    |---|---|
    | `guests`, the default | Guests. A shop's buyers get nothing from Usher |
    | `everyone` | Also those who have bought at the counter or through a shop, including earlier buyers when you switch it on. An imported booking gets mail only about later changes |
    | `nobody` | Nobody |

    An `email` to which no mail can be sent, such as `ann@example,org`, is rejected with 400, before any payment, even if mail is off.

    Staff can [send the tickets](#send-the-tickets-again) of any booking. Its buyer then also hears of later changes, unless
    `mail_to` is `nobody`.

    ## Messages

    | `kind` | when |
    |---|---|
    | `tickets` | A booking is made, its `email` is [corrected](/docs/api/bookings#update-order-details), staff send it again, or the [time zone](/docs/reference/events#times) of its event is corrected |
    | `order_changed` | Its tickets, their seats or the names on them have changed, also by resale |
    | `order_cancelled` | It has no tickets left |
    | `event_postponed` | An event has another local date or time |
    | `event_cancelled` | An event is cancelled |
    | `refund_changed` | Only its money has changed, and the last message is [no longer true](/docs/operations/mail#refunds), as after a payout |
    | `waitlist_offer` | Seats are held for a party of the waiting list |
    | `queue_admitted` | It is an entrant's turn in a [ballot](/docs/guides/presale). It has the deadline, which is never after the end of the sale, and the held seats with their price or the reason why there are none. It is not sent once the admission or the sale has ended |
    | `renewal_offer` | A [renewal](/docs/reference/series#renewals) is held, or gets another deadline. Unless `mail_to` is `nobody`, every subscriber gets it, and the mail of the booking that follows |

    A message is written when it is sent, and has the tickets and amounts of that moment. So several changes in quick succession, or during
    an outage, make one message. Once an event has ended, only cancellations and `refund_changed` are sent. The language is the booking's
    `language`, or else the venue's, or else English.

    If a booking's events are in one series, a message about a change shows only the nights that have changed. A night that was
    cancelled, resold or exchanged gets no further notices. A season ticket has its passes instead of a QR code for each night.
    A [span](/docs/reference/series#spans) is always shown whole, with its first and last date and a pass for each place.

    ## Delivery

    Mail follows [the feed](/docs/reference/feed), like a webhook. A booking that is queued for a resend or for news of its event
    appears there as `booking.changed`. Each group's leader sends up to four messages at a time. The group's venues take turns, and
    each sends in this order:

    1. Waiting list offers.
    2. Paid tickets, also after a correction of the address or a resend.
    3. Free tickets, and changes of single orders.
    4. Bulk news: renewals, turns in a ballot, and news of an event.

    | what happens | result |
    |---|---|
    | The mail server is down, or rejects the password, the sender or the account | All mail waits, and is retried with a backoff of up to 5 min |
    | It rejects 20 messages in a row without blaming their recipients | The account may be at fault, so these messages are `deferred`, with the code 451 in place of a 5xx. They wait until the server accepts a message, and are then retried. Each new message is still tried, so wrong addresses stop nobody's mail |
    | It rejects one message with 4xx | The message is dead-lettered as `deferred`, and retried with a backoff of up to an hour. Others do not wait |
    | It rejects one message with 5xx | The message is dead-lettered as `rejected`, for 7 days. Any change of its booking tries it again |
    | A group has 1,000 dead letters | The venue that has the most loses one: first those that were rejected or deferred for over a day, then offers, turns and renewals, and paid tickets last. A booking's log still shows the message. Paid tickets that were deferred for less than a day are never dropped: if the venue has only those, later failures are retried without being listed. New mail does not wait |
    | A booking has had 11 messages within a day | The next `order_changed` has no tickets, and refers the buyer to the link, which always has the valid ones. Further ones are deferred, unless staff send one or reissue tickets |
    | A reissue or a change of a series has reached only some of a booking's events | The booking's mail waits until the call ends, even with an error, or for a minute at most. After a second of that it is `deferred` |
    | A leader fails | No message is lost. One that the mail server has accepted just before can be sent twice, with the same `Message-ID`. Amazon SES replaces that header, so its recipients see both copies. In a ballot or a renewal, that can be about 20 messages, or all of a venue's since one that was deferred behind a backlog |
    | A backup is restored | Only what was still queued in the backup is sent |

    `sent` means that your mail server has accepted a message. Look for later bounces [at your provider](/docs/operations/mail#set-it-up).

    Confirmation codes and links that people ask for are not logged, and wait for no backlog of other mail. The node that gets the
    request sends them for the venues in turn, tries three times, and loses them if it crashes. These requests are [rate-limited](/docs/operations/security#rate-limits).

    ## Mail that visitors cause

    Without paying, the visitors of one [network](/docs/reference/waiting-room#guests-and-networks) can cause 20 messages to one mailbox in 24 hours, and 10,000
    in all, in the whole cluster. `--mail-per-recipient` and `--mail-per-network` change these limits. Paid tickets, news of a
    cancelled or postponed event, and what staff send or reissue do not count.

    | message | past a limit |
    |---|---|
    | A confirmation code, the links to orders, or a sign-in link for staff | The request gets 429 [`network_limit`](/docs/api/errors#network_limit) |
    | A guest's offer or turn, or a message about a guest's free booking | The message is `deferred`, with the code 450 |
    | The first change or cancellation after a message with a free booking's tickets | The message is sent, with the link in place of tickets. So each message with tickets can cause one more |

paths:
  /v1/mail:
    get:
      operationId: mailStatus
      tags: [Mail]
      x-right: see
      summary: Check whether mail is on
      description: Tells a page whether to offer what needs mail.
      responses:
        '200':
          description: Whether this node sends mail
          content:
            application/json:
              schema: {type: object, required: [enabled], properties: {enabled: {type: boolean}}}
              example: {enabled: true}
  /v1/bookings/{booking_id}/mail:
    get:
      operationId: bookingMail
      tags: [Mail]
      x-right: read
      summary: List a booking's mail
      description: Returns the last 12 messages, oldest first, and the one that is queued.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200': &log
          description: The booking's mail log
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MailLog'}
              example: {booking_id: book_9x2m, items: [{kind: tickets, status: sent, to: ada@example.org, at: '2030-04-01T10:00:01Z'}]}
      x-errors: [unknown_booking]
    post:
      operationId: resendMail
      tags: [Mail]
      x-right: run
      summary: Send the tickets again
      description: Queues a message with the booking's tickets, or with its cancellation. The booking must have an `email`.
      parameters:
      - {$ref: '#/components/parameters/BookingID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '202': *log
      x-errors: [unknown_booking, mail_off, idempotency_mismatch]
  /v1/mail/failed:
    get:
      operationId: failedMail
      tags: [Mail]
      x-right: read
      summary: List undelivered mail
      description: Returns the [dead letters](#delivery) of the caller's venues, oldest first.
      parameters:
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: limit, in: query, description: 'The page size.', schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of dead letters
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FailedMailPage'}
              example: {items: [{event_id: 'metalist:2030-05-01:19:30', booking_id: book_9x2m, status: rejected, reply_code: 550, at: '2030-04-01T10:00:01Z'}]}
  /v1/mail/retry:
    post:
      operationId: retryMail
      tags: [Mail]
      x-right: govern
      summary: Retry undelivered mail
      description: Tries all dead letters again, for example after you have fixed the mail server.
      responses:
        '200':
          description: How many messages are tried again
          content:
            application/json:
              schema: {type: object, required: [messages], properties: {messages: {type: integer}}}
              example: {messages: 1}
  /v1/venues/{venue_id}/order-links:
    post:
      operationId: sendOrderLinks
      tags: [Mail]
      x-right: see
      summary: Find my tickets
      description: |
        Sends an address the links to its orders for the venue's coming events, up to 50 of those that [get mail](#who-gets-mail).
        If it has none, nothing is sent. The response is the same either way. Each request counts as
        [mail that visitors cause](#mail-that-visitors-cause).
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string}, example: metalist}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OrderLinksRequest'}
            example: {email: ada@example.org}
      responses:
        '202':
          description: The request is accepted
          content:
            application/json:
              schema: {type: object, properties: {}}
              example: {}
      x-errors: [mail_off]

components:
  schemas:
    OrderLinksRequest:
      type: object
      required: [email]
      properties:
        email: {type: string, maxLength: 254}
        language: {type: string, maxLength: 35, description: 'By default, that of the first order.'}
    MailLog:
      type: object
      required: [booking_id, items]
      properties:
        booking_id: {type: string}
        items: {type: array, items: {$ref: '#/components/schemas/MailLogEntry'}}
    MailLogEntry:
      type: object
      required: [kind, status]
      properties:
        kind: {type: string, enum: [tickets, order_changed, order_cancelled, event_postponed, event_cancelled, refund_changed]}
        status: {type: string, enum: [queued, sent, deferred, rejected]}
        to: {type: string, description: 'Absent if the booking''s `email` has changed since. Earlier addresses are not stored.'}
        at: {type: string, format: date-time, description: 'Absent while it is queued.'}
        reply_code: {type: integer, description: 'The SMTP reply code, if it was deferred or rejected.'}
    FailedMailPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/FailedMail'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last one.'}
        incomplete: {type: boolean, description: 'Items may be missing, because a group has halted.'}
    FailedMail:
      type: object
      required: [event_id, status, at]
      properties:
        event_id: {type: string}
        booking_id: {type: string, description: 'Absent for an offer from the waiting list, for a turn in a ballot, for a renewal, and for news of an event that could not be read.'}
        status: {type: string, enum: [deferred, rejected]}
        reply_code: {type: integer, description: 'The SMTP reply code. Absent if there was no reply.'}
        at: {type: string, format: date-time, description: 'The last attempt.'}
