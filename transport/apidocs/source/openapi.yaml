# The part of the description that all calls share. x-pages lists the files with the calls.
# Package transport/apidocs/internal/build says how these files become openapi.json and docs/api.
openapi: 3.1.0
info:
  title: The API of Usher
  version: v1
  summary: Sells each seat exactly once.
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    A shop [stores a chart](/docs/api/charts#store-a-chart) of the venue, and [creates an
    event](/docs/api/events#create-an-event) with it. Then it [holds seats](/docs/api/reservations#hold-seats) for each buyer, and
    [pays for the hold](/docs/api/bookings#pay-for-a-hold). Every node answers every call under `/v1`.

    A running server shows this reference at `/docs`, where the examples can be changed and sent. They are about the event
    that [the first guide](/docs/guides/first-seat) puts on sale. There is a client [for
    browsers](/docs/reference/javascript-client#getting-started). [Clients for backends](/docs/reference/backend-clients), in TypeScript, Go and other languages, are made
    from the description in [OpenAPI 3.1](/openapi.json).

    ## Conventions

    **Names.** An event is `venue_id:event_date[:show_time]`, such as `metalist:2030-05-01:19:30`. A hotel night has no
    time: `grand-hotel:2030-05-01`. The same `seat_id` on another night is another seat.

    **Bodies** are JSON in UTF-8. They are read strictly: a field that is unknown, given twice or of the wrong type is
    refused, with its path in `field` (`seat_ids[3]`). So is an unknown query parameter. In this reference an optional
    field has a question mark. Answers may get new fields, so ignore those that you do not know.

    **Times** are RFC 3339 in UTC. `server_time` is the log's time: run countdowns from it. It can differ from the wall
    clock, and moves towards it by at most a thousandth of the time that passes.

    **Money** is `{"amount":2500,"currency":"EUR"}` for 25.00 EUR. Amounts are in the currency's minor units by ISO 4217:
    yen have none, dinars a thousand.

    **Callers** prove who they are by [a key, or by a token](/docs/api/keys) that a shop has signed for its buyer. Until there is a
    key, all who reach the server are trusted. A gateway that knows its callers can name the holder in the header
    `Usher-Holder`, and then only that holder's [bookings](/docs/api/bookings#whose-booking) are seen and cancelled. Operators can say in the header
    `Usher-Reason` why they change something: [the audit](/docs/api/keys#read-what-operators-did) keeps it.

    **Long answers** come compressed, by gzip or Zstandard, if the client accepts that: events, seats, heat and charts. A
    [port for busy callers](/docs/operations/server#api-only-listener) answers all calls faster.

    **Other websites** may call the API from their pages if [`--allowed-origin`](/docs/operations/server#flags) names them. The
    server's own pages always may, and `/usher.js` can be imported from anywhere.

    ## Repeat a write

    Send an `Idempotency-Key` of 1 to 128 printable ASCII characters. The same key and body then give the first answer
    again, at any node, also after a failover. The same key with another body is 422
    [`idempotency_mismatch`](/docs/api/errors#idempotency_mismatch). Idempotency keys belong to
    caller, operation and event. Callers are told apart by the name of the key in `Authorization`, buyers also by their `sub`. So
    a repeated request gets its first answer also if that key was replaced by another one of the same name, or was not there yet.

    | write | its key |
    |---|---|
    | hold, extend, release, book, cancel, block | is remembered for 24 hours |
    | create an event | gives the event for ever. Another key, or none, is 409 [`event_exists`](/docs/api/errors#event_exists) |
    | store a chart, calls of the waiting room | is accepted and not needed |

    Refusals are not remembered, since the answer may be another one tomorrow. A declined payment is the exception.

    ## How new a read is

    Every node answers from its own memory. What a node has answered, it also shows: if you write and read at one node,
    you see your write. For more, reads take `?consistency=`:

    | value | the answer has |
    |---|---|
    | `stale` | what the node has. The default; it needs no quorum |
    | `leader` | everything that the group's leader has |
    | `linearizable` | everything that was decided before the request came, also if leaders change |

    Without a leader the last two are 503 `no_quorum` after 8 s. Their answers may not be cached. Before a node answers
    404 for a hold, booking, chart or event, it asks the leader.

    **Without a leader** reads go on. Once a node has heard of none for 3 s, events and seats have a header
    `Usher-Stale: <seconds>`, and their JSON has `"stale":true`. Such answers have an `ETag` of their own. `stale` is
    about the node's link to the leader, not about whether anything has changed.

    **Writes** go to the leader of the event's group, in one hop. While there is none they wait, 8 s at most, and then are
    503 `no_quorum`.

    ## Names of holders

    A `holder_id` has 1 to 128 characters of any language. It is stored, compared and answered in Unicode's normal form C,
    so a buyer is found again whichever system the name was typed on. Refused are:

    | character | because |
    |---|---|
    | control characters, tabs, line breaks | they break headers, logs and lists |
    | invisible ones: zero-width spaces, soft hyphens, byte order marks, marks that turn the direction of writing | two names could look the same. The joiners U+200C and U+200D are allowed, as some scripts need them |
    | private and unassigned ones | other systems, or a later Unicode, could take them for something else |
    | U+FFFD, half a surrogate pair, bytes that are no UTF-8 | a character was lost, so two names could have become one |

    Headers have no letters beyond ASCII. There such a name is written by RFC 8187, and so is one with spaces at its ends
    or one that begins with `UTF-8'`:

    ```text
    Usher-Holder: UTF-8''%C3%85sa%20%C3%96str%C3%B6m
    ```

    While a cluster is upgraded from a release that took ASCII alone, its old nodes refuse other names, but show those
    that new nodes took. A name of more than 128 bytes of UTF-8 is 503 `starting` until all nodes are new.

tags:
- {name: Live updates, description: "[A websocket](/docs/api/live)"}

servers:
- {url: 'http://127.0.0.1:8080', description: A node on this machine}

x-pages: [charts, events, reservations, bookings, door, waiting-list, waiting-room, feed, batch, keys, operations]

paths:
  /v1/live:
    get:
      operationId: live
      tags: [Live updates]
      x-right: ask
      summary: Open the websocket
      description: 'What goes over it: [live updates](/docs/api/live).'
      parameters: [{$ref: '#/components/parameters/Holder'}]
      responses:
        '101': {description: The websocket is open}
      x-errors: [upgrade_required, origin_not_allowed]

components:
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: 'Makes it safe to [repeat the call](/docs/api/#repeat-a-write).'
      schema: {type: string, minLength: 1, maxLength: 128}
    Holder:
      name: Usher-Holder
      in: header
      description: Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same.
      schema: {type: string, minLength: 1}
    Consistency:
      name: consistency
      in: query
      description: '[How new](/docs/api/#how-new-a-read-is) the answer must be.'
      schema: {type: string, enum: [stale, leader, linearizable], default: stale}
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: The `ETag` of an earlier answer. If nothing has changed since, the answer is 304, without a body.
      schema: {type: string}
    EventID:
      name: event_id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/EventID'}
      example: metalist:2030-05-01:19:30
    HoldID:
      name: hold_id
      in: path
      required: true
      schema: {type: string}
      example: hold_7f3k
  headers:
    Location: {description: The address of the new resource., schema: {type: string}}
    ETag: {description: 'Names this state of the answer, for `If-None-Match`.', schema: {type: string}}
    RetryAfter: {description: Seconds to wait before the next try., schema: {type: integer}}
    Version: {description: "The event's version.", schema: {type: integer, format: int64}}
    Epoch: {description: "The event's epoch.", schema: {type: string}}
    Stale: {description: 'For how many seconds the node has heard of no leader. Absent while it has one.', schema: {type: integer}}
  schemas:
    EventID: {type: string, description: 'The event: `venue_id:event_date[:show_time]`.'}
    Money:
      title: Money
      externalDocs: {url: /docs/api/#conventions}
      type: object
      required: [amount, currency]
      additionalProperties: false
      properties:
        amount: {type: integer, format: int64, description: "In the currency's minor units."}
        currency: {type: string, description: 'Three letters of ISO 4217, such as `EUR`.', minLength: 3, maxLength: 3}
    Problem:
      type: object
      description: |
        An answer with a status from 400 on is `application/problem+json` (RFC 9457). Programs decide by `code`, people
        read `detail`. Each call lists its own codes, and not those that come from any call. A 503 has a header `Retry-After`,
        in seconds. `outcome` tells what became of a write:

        | `outcome` | the write | do |
        |---|---|---|
        | `not_applied` | had no effect | |
        | `unknown` | may have taken effect: its answer was lost | repeat it with its `Idempotency-Key`, at any node. While a node waits for a leader, it repeats the write itself |
        | `applied` | took effect | |
      required: [type, title, status, detail, code, retryable]
      properties:
        type: {type: string, const: 'about:blank'}
        title: {type: string, description: 'The same for each `code`.'}
        status: {type: integer}
        detail: {type: string, description: 'What happened, for people.'}
        code: {type: string, description: One of those below.}
        help: {type: string, format: uri-reference, description: The entry of this page that the error is explained in.}
        retryable: {type: boolean, description: The same request may succeed in a moment.}
        outcome: {type: string, enum: [not_applied, unknown, applied], description: Of a write.}
        field: {type: string, description: 'The field, parameter or header that is wrong.'}
        limit: {type: integer, format: int64, description: 'How many bytes a body may have, or how many seats and places a holder.'}
        event_id: {$ref: '#/components/schemas/EventID', description: The event that is in the way.}
        version: {type: integer, format: int64, description: "That event's version."}
        conflicts:
          type: array
          description: The seats that are in the way.
          items:
            type: object
            required: [seat_id, status]
            properties:
              seat_id: {type: string}
              status: {type: string, enum: [available, held, booked, blocked]}
              version: {type: integer, format: int64, description: 'With `version_conflict`: at the last change of the seat.'}
        areas:
          type: array
          description: The standing areas that are in the way.
          items:
            type: object
            required: [area_id]
            properties:
              area_id: {type: string}
              left: {type: integer, format: int64, description: 'With `seats_unavailable`: how many places are free.'}
              version: {type: integer, format: int64, description: 'With `version_conflict`: at the last change of the area.'}
        alternatives:
          type: array
          description: 'Groups of as many seats side by side, of the same category, nearest first. Nobody keeps them for you.'
          items: {type: array, items: {type: string}}
        suggested:
          type: array
          description: 'With `"accept":"suggest"`: a free seat in place of each that is gone.'
          items:
            type: object
            required: [wanted, got]
            properties: {wanted: {type: string}, got: {type: string}}
        seat_ids: {type: array, items: {type: string}, description: 'The seats that the chart does not have, that would be left over, or that are missing of a whole table.'}
        has: {type: integer, format: int64, description: 'With `limit_exceeded`: how many seats and places the holder has already.'}
        quantity: {type: integer, format: int64, description: 'With `claim_size`: how many seats and places were asked for.'}
        min_per_claim: {type: integer, format: int64, description: 'With `claim_size`: the fewest that one claim may have.'}
        max_per_claim: {type: integer, format: int64, description: 'With `claim_size`: the most.'}
        entry_id: {type: string, description: "With `already_waiting`: the holder's entry of the waiting list."}
        still_held: {type: boolean, description: 'With `payment_declined`: whether the buyer still has the seats, and can try again.'}
        decline_code: {type: string, description: 'With `payment_declined`: why, if [the buyer can act on that](/docs/operations/payments#decline-codes).'}
        ticket_type: {type: string, description: 'With `tickets_missing`: the type that is only sold together with others.'}
        needs: {type: array, items: {type: string}, description: 'With `tickets_missing`: the types of which one is needed. Absent if any will do that needs no other itself.'}
        reason: {type: string, description: 'With `event_cancelled`: why, for people.'}
        sale_over: {type: boolean, description: 'With `not_on_sale`: true once the sale is over, absent before it begins.'}
        offsale_at: {type: string, format: date-time, description: When it ended.}
        amount: {$ref: '#/components/schemas/Money', description: 'With `payment_required`: the difference.'}
        paid: {$ref: '#/components/schemas/Money', description: 'With `amount_mismatch`: what the payment is over.'}
        due: {$ref: '#/components/schemas/Money', description: What the seats cost.}
        checkin_id: {type: string, description: 'With `already_checked_in`: the check-in that the ticket has.'}
        checked_in_at: {type: string, format: date-time, description: When that was.}
        door: {type: string, description: Where that was.}
        problems:
          type: array
          description: 'With `bad_chart`: the mistakes, at most 10,000.'
          items:
            type: object
            required: [where, problem]
            properties:
              where: {type: string, description: 'A line, a cell or a field.'}
              problem: {type: string}
        problems_total: {type: integer, format: int64, description: How many mistakes there are if `problems` does not have them all.}
        id: {type: string, description: "Finds an `internal` error in the server's log."}
        check: {$ref: '#/components/schemas/Check', description: 'With `check_required`: what proves that no program asks.'}
    Check:
      type: object
      description: 'What a buyer answers, to prove that it is no program. [People, not programs](/docs/operations/rate-limits#bot-protection) explains it. The JavaScript client answers `work` by itself.'
      required: [kind]
      properties:
        kind: {type: string, enum: [work, verifier], description: 'Work for the browser, or a widget that a service has made.'}
        challenge: {type: object, additionalProperties: true, description: 'With `work`: a challenge of ALTCHA, version 2. The answer is `{"challenge":…,"solution":…}` in Base64.'}
        verifier: {type: string, description: "With `verifier`: the service's name, such as `turnstile`. The answer is the text that its widget gives."}
        site_key: {type: string, description: 'What the widget needs.'}
