tags:
- name: Waiting room
  description: |
    An event can have a waiting room, which lets buyers in a few at a time. `waiting_room` of
    [`POST /v1/events`](/docs/api/events#create-an-event) gives it one, with [these settings](/docs/api/events#waitingroom). A buyer

    1. [joins the queue](#join-the-queue), and gets a queue ticket,
    2. [reads the place](#read-a-place) until its `state` is `admitted`, or [follows it
       live](/docs/api/live#follow-a-place-in-a-waiting-room),
    3. [holds seats](/docs/api/reservations#hold-seats) with the `admission_token` in the header `Admission-Token`.

    Whoever has a queue ticket gets its admission token, so treat the ticket as a secret. These calls accept an
    `Idempotency-Key` and need none: a holder has one place, and a session begins once.

    [How the waiting room works](/docs/reference/waiting-room) is about lobby, draw, line and admissions. [A guide](/docs/guides/waiting-room)
    leads through an on-sale; the examples below are about its event, `metalist:2030-06-01`.
paths:
  /v1/events/{event_id}/queue:
    post:
      operationId: joinQueue
      tags: [Waiting room]
      x-right: buy
      summary: Join the queue
      description: |
        Gives the holder a place: in the lobby before the event's `onsale_at`, at the end of the line after it. A holder who
        has a place keeps it, whatever the request says. One whose place is `left` or `expired` gets a new one.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/JoinRequest'}
            example: {holder_id: ada}
      responses:
        '201':
          description: The holder has a new place
          headers:
            Location: {$ref: '#/components/headers/Location'}
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
              example: {ticket: tick_04q7, event_id: 'metalist:2030-06-01', state: waiting, position: 1401, ahead: 1400, eta_seconds: {low: 25, high: 36}, rate_per_minute: 3000, entrant: 40572ba07ae29491e7c95d55dc20d447, drawn_place: 9207, phase: line, server_time: '2030-03-01T10:00:00Z'}
        '200':
          description: The place that the holder has already
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
      x-errors: [check_required, unknown_event, no_waiting_room, not_on_sale, room_closed, room_full, invitation_required, invitation_invalid, invitation_used]
  /v1/queue/{ticket}:
    get:
      operationId: queue
      tags: [Waiting room]
      x-right: buy
      summary: Read a place
      description: |
        Ask every few seconds, or [follow the ticket](/docs/api/live#follow-a-place-in-a-waiting-room) over a websocket, which
        tells only changes. Nobody has to ask to keep a place: whoever closes the page finds it again.
      parameters:
      - {$ref: '#/components/parameters/QueueTicket'}
      - name: return_url
        in: query
        description: 'Where the buyer goes once admitted, as in [`return_url`](#join-the-queue).'
        schema: {type: string, format: uri}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The place as it is now
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Place'}
              example: {ticket: tick_04q7, event_id: 'metalist:2030-06-01', state: admitted, rate_per_minute: 3000, entrant: 40572ba07ae29491e7c95d55dc20d447, drawn_place: 9207, phase: line, admission_token: ua1.eyJ2IjoxLCJrIjox.cr25zyUX, expires_at: '2030-03-01T10:02:30Z', server_time: '2030-03-01T10:00:30Z'}
      x-errors: [unknown_ticket]
    delete:
      operationId: leaveQueue
      tags: [Waiting room]
      x-right: buy
      summary: Leave the queue
      description: |
        Gives the place up, or ends the admission, so that the next buyer is let in. What the buyer holds stays held.
      parameters:
      - {$ref: '#/components/parameters/QueueTicket'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: 'The place is given up, now or before'}
      x-errors: [unknown_ticket]
  /v1/admissions:
    post:
      operationId: verifyAdmission
      tags: [Waiting room]
      x-right: run
      summary: Verify an admission
      description: |
        For [a shop that sells its own seats](/docs/reference/waiting-room#standalone-waiting-room) behind Usher's waiting room: tells
        whether a token is good now. The answer comes from the log, so a token that was used and has ended is refused.
        Shops that hold seats at Usher need no such call, as each hold verifies its token.
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/VerifyRequest'}
            example: {event_id: 'metalist:2030-06-01', admission_token: ua1.eyJ2IjoxLCJrIjox.cr25zyUX, start: true}
      responses:
        '200':
          description: The token is good
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VerifiedAdmission'}
              example: {valid: true, ticket: tick_04q7, event_id: 'metalist:2030-06-01', entrant: 40572ba07ae29491e7c95d55dc20d447, session_started: true, expires_at: '2030-03-01T10:10:41Z', server_time: '2030-03-01T10:00:41Z'}
      x-errors: [unknown_event, no_waiting_room, admission_required, admission_invalid, admission_foreign, admission_expired, admission_replayed]
  /v1/events/{event_id}/room:
    get:
      operationId: room
      tags: [Waiting room]
      x-right: read
      summary: Read the figures
      description: For operators. How many people wait and shop, and the present settings.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The figures
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Room'}
              example: {room_id: 'event/metalist:2030-06-01', events: ['metalist:2030-06-01'], state: open, phase: line, opens_at: '2030-03-01T09:57:00Z', max_active: 500, new_per_minute: 3000, pace: 3000, pace_mode: fixed, session_seconds: 600, first_use_seconds: 120, joined: 20014, in_lobby: 0, waiting: 11020, possible: 11020, admitted: 61, in_shop: 439, over: 8494, admitted_last_minute: 2988, gave_up_last_minute: 12, rate_per_minute: 2988, epoch: f82b23590694cde4eb937c88d74edfc6, key_no: 1, version: 48211, server_time: '2030-03-01T10:00:00Z'}
      x-errors: [unknown_event, no_waiting_room]
    patch:
      operationId: setRoom
      tags: [Waiting room]
      x-right: run
      summary: Change the settings
      description: |
        For operators. Changes what the body names, from the next admission on. [Run an
        on-sale](/docs/guides/waiting-room#run-an-on-sale) says when to do what.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RoomChange'}
            example: {state: paused, reason: We are back in ten minutes.}
      responses:
        '200':
          description: The figures after the change
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Room'}
      x-errors: [unknown_event, no_waiting_room]
  /v1/events/{event_id}/room/invitations:
    post:
      operationId: invite
      tags: [Waiting room]
      x-right: run
      summary: Add invitations
      description: |
        For operators. Adds codes to a waiting room with `invited_only`, of which [each lets one holder in](/docs/reference/waiting-room#invitations).
        The body is one of these, of at most 32 MiB:

        - a list in JSON. An invitation without a `code` gets a new one.
        - `{"count":100,"seats":2}` for 100 new codes.
        - a spreadsheet with the columns `code` and `seats`, as CSV, .xlsx or .ods. Send it with `curl -T`.

        A code that the waiting room has already keeps its holder, and gets the new `seats`. So a list can be sent again. With
        the same `Idempotency-Key`, a repeated request for new codes gets the same ones.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {name: seats, in: query, description: 'The `seats` of those invitations for which the body says none.', schema: {type: integer, format: int64, minimum: 1, maximum: 1000}}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf:
              - {type: array, maxItems: 500000, items: {$ref: '#/components/schemas/NewInvitation'}}
              - {$ref: '#/components/schemas/NewCodes'}
            example: [{code: SEASON-0017, seats: 2}, {code: SEASON-0018}]
          text/csv:
            schema: {type: string}
            example: |
              code,seats
              SEASON-0017,2
              SEASON-0018,
      responses:
        '200':
          description: The invitations are good from now on
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Invited'}
              example: {added: 2, changed: 0, made: []}
      x-errors: [unknown_event, no_waiting_room, too_many_invitations, too_large, unsupported_media_type]
    get:
      operationId: invitations
      tags: [Waiting room]
      x-right: run
      summary: List the invitations
      description: |
        For operators. Tells who has used which code, in the order in which the codes were added: a page as JSON, or all of them
        as CSV. In CSV, an apostrophe comes before names that a spreadsheet would take for a formula.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {name: format, in: query, description: 'Instead of an `Accept` header.', schema: {type: string, enum: [json, csv]}}
      - {name: limit, in: query, description: The length of a page of JSON., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: '`next` of the page before.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The invitations
          headers:
            Content-Disposition: {description: 'Names the file in which a browser saves CSV.', schema: {type: string}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InvitationPage'}
              example: {items: [{code: SEASON-0017, seats: 2, holder_id: ada, holder_seats: 1}, {code: SEASON-0018}]}
            text/csv:
              schema: {type: string}
              example: |
                code,seats,holder_id,holder_seats
                SEASON-0017,2,ada,1
                SEASON-0018,,,
      x-errors: [unknown_event, no_waiting_room, not_acceptable]
  /v1/events/{event_id}/room/invitations/{code}:
    delete:
      operationId: withdrawInvitation
      tags: [Waiting room]
      x-right: run
      summary: Withdraw an invitation
      description: |
        For operators. Nobody can join with the code any more. If its holder has used no other one, the holder's place in the
        queue or admission ends. What the holder has held or booked stays.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {name: code, in: path, required: true, description: 'Case, blanks and dashes do not matter.', schema: {type: string}, example: SEASON-0017}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The invitation is withdrawn}
      x-errors: [unknown_event, no_waiting_room, unknown_invitation]
  /v1/events/{event_id}/room/draw:
    get:
      operationId: draw
      tags: [Waiting room]
      x-right: see
      summary: Read the draw
      description: |
        What one needs to [repeat the draw](/docs/reference/waiting-room#the-draw). The `commitment` is public from the beginning, the
        rest once the draw is done. From then on the answer may be cached for an hour.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The draw
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draw'}
              example: {commitment: 51c2f41e84e9ddde1e897c9115e4e70b30e80f756a7b9267da41d0f831bf658d, done: false, entrants: 0}
      x-errors: [unknown_event, no_waiting_room]
  /v1/events/{event_id}/room/entrants:
    get:
      operationId: entrants
      tags: [Waiting room]
      x-right: see
      summary: List the entrants of the draw
      description: |
        Everybody who was in the lobby, in the order of their queue tickets: `entrant`, `tier`, and the `place` that was
        drawn for them in their tier. Buyers find themselves by `entrant` of [their place](#place). A connection that
        breaks off means that the list is incomplete.
      parameters:
      - {$ref: '#/components/parameters/RoomEventID'}
      responses:
        '200':
          description: The list, with a header line
          headers:
            Content-Disposition: {description: The name of the file., schema: {type: string}}
          content:
            text/csv:
              schema: {type: string}
              example: |
                entrant,tier,place
                ee466e8384d2e0400c0ae21db3d2ee09,gold,1
                40572ba07ae29491e7c95d55dc20d447,,1
      x-errors: [unknown_event, no_waiting_room, draw_not_done]
components:
  parameters:
    RoomEventID:
      name: event_id
      in: path
      required: true
      description: 'The event, or any event of a series that shares the waiting room.'
      schema: {$ref: '#/components/schemas/EventID'}
      example: metalist:2030-06-01
    QueueTicket:
      name: ticket
      in: path
      required: true
      schema: {type: string}
      example: tick_04q7
  schemas:
    JoinRequest:
      type: object
      additionalProperties: false
      properties:
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Whom the place is for, as the shop [names them](/docs/api/#names-of-holders). Only a request whose token or header names the holder can leave it out. Seats must be held in the same name.'}
        tier: {type: string, description: One of the room's tiers. That of a buyer's token is taken by itself.}
        nights:
          type: array
          maxItems: 16
          items: {$ref: '#/components/schemas/EventID'}
          description: 'In the waiting room of a series: the wanted events, the most wanted first. The order of the first four counts. Default: all.'
        invitation: {type: string, description: 'The code of the buyer''s [invitation](/docs/reference/waiting-room#invitations). Only a waiting room with `invited_only` needs it. Case, blanks and dashes do not matter.'}
        return_url: {type: string, format: uri, description: 'Where the buyer goes once admitted. The event''s `return_urls` must allow it. It may have a query, but not `usher_token` or `usher_ticket`.'}
    Place:
      type: object
      description: |
        | `state` | the buyer | next |
        |---|---|---|
        | `lobby` | waits for the opening and the draw | `waiting` |
        | `waiting` | stands in line | `admitted` |
        | `admitted` | may buy: `admission_token` is there | `left`, `expired` |
        | `left` | is done. `reason` is `booked`, or `left` for those who gave up | may join again, at the end of the line |
        | `expired` | was too late. `reason` is `not_used` if the session never began, else `timed_out` | the same |
      required: [ticket, event_id, state, rate_per_minute, entrant, phase, server_time]
      properties:
        ticket: {type: string, description: 'The queue ticket: a secret of this buyer.'}
        event_id: {$ref: '#/components/schemas/EventID', description: 'Where to buy: the first wanted event that has seats left.'}
        events: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: 'All wanted events, in the waiting room of a series.'}
        state: {type: string, enum: [lobby, waiting, admitted, left, expired]}
        reason: {type: string, enum: [booked, left, not_used, timed_out], description: Why the state is `left` or `expired`.}
        tier: {type: string, description: The lane. Absent in the general one.}
        position: {type: integer, format: int64, description: 'The place among those who wait, from 1. It can grow when people join another [tier](/docs/reference/waiting-room#tiers). Only while `waiting`.'}
        ahead: {type: integer, format: int64, description: 'How many are admitted before: `position` less 1.'}
        eta_seconds:
          type: object
          description: 'The expected wait. Absent when nobody can tell: while `paused` or `nothing_left`.'
          required: [low, high]
          properties:
            low: {type: integer, format: int64}
            high: {type: integer, format: int64}
        rate_per_minute: {type: integer, format: int64, description: How many people are admitted in a minute.}
        entrant: {type: string, description: 'A keyed hash of the holder, as in the [list of the draw](/docs/api/waiting-room#list-the-entrants-of-the-draw).'}
        drawn_place: {type: integer, format: int64, description: 'The first position within the tier, by draw or by arrival. It stays when others leave.'}
        opens_at: {type: string, format: date-time, description: 'The event''s `onsale_at`, if it has one.'}
        phase: {type: string, enum: [before, drawing, line], description: 'Of the waiting room: before the opening, while places are drawn, and after.'}
        paused: {type: boolean, description: 'Nobody is admitted now. Absent if false, as are all such fields here.'}
        paused_reason: {type: string, description: 'What operators tell people about it.'}
        nothing_left: {type: boolean, description: 'The wanted events have no free seats. The buyer is passed over and keeps the place, as seats may come back.'}
        sale_over: {type: boolean, description: 'The sale of all wanted events has ended, and nobody is admitted for them any more.'}
        in_lobby: {type: integer, format: int64, description: 'How many people are in the lobby. Only in state `lobby`.'}
        admission_token: {type: string, description: 'What lets the buyer buy, in the header `Admission-Token`. Only while `admitted`.'}
        expires_at: {type: string, format: date-time, description: 'While `admitted`: by when the session must begin, or when it ends if `session_started`.'}
        session_started: {type: boolean, description: 'The first hold has begun the session, or [`start`](/docs/api/waiting-room#verify-an-admission) has.'}
        server_time: {type: string, format: date-time}
        redirect_url: {type: string, format: uri, description: 'Where to send the admitted buyer: the `return_url` of the request, with `usher_token` and `usher_ticket` in its query.'}
    VerifyRequest:
      type: object
      additionalProperties: false
      required: [event_id, admission_token]
      properties:
        event_id: {$ref: '#/components/schemas/EventID'}
        admission_token: {type: string, description: '`usher_token` of the address to which the buyer was sent.'}
        holder_id: {type: string, minLength: 1, maxLength: 128, description: 'Refuses a token that was made for another holder. Default: any holder''s is good.'}
        start: {type: boolean, default: false, description: 'Begins the session, if it has not begun. Do so when the buyer arrives: who does not begin within `first_use_seconds` loses the admission.'}
    VerifiedAdmission:
      type: object
      required: [valid, ticket, event_id, entrant, session_started, expires_at, server_time]
      properties:
        valid: {type: boolean, const: true, description: Any other token is an error.}
        ticket: {type: string, description: 'The queue ticket. [Leave the queue](#leave-the-queue) with it when the buyer is done.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        entrant: {type: string, description: 'As in the [place](#place).'}
        tier: {type: string}
        session_started: {type: boolean}
        expires_at: {type: string, format: date-time, description: 'When the session ends, or by when it must begin.'}
        server_time: {type: string, format: date-time}
    Room:
      type: object
      description: '`in_lobby`, `waiting`, `admitted`, `in_shop` and `over` add up to `joined`.'
      required: [room_id, events, state, phase, max_active, new_per_minute, pace, pace_mode, session_seconds, first_use_seconds, joined, in_lobby, waiting, possible, admitted, in_shop, over, admitted_last_minute, gave_up_last_minute, rate_per_minute, epoch, key_no, version, server_time]
      properties:
        room_id: {type: string, description: '`event/` or `series/`, and the name.'}
        events: {type: array, items: {$ref: '#/components/schemas/EventID'}, description: The events that share the waiting room.}
        state: {type: string, enum: [open, paused, closed, draining], description: 'What each means is said at [`state`](#change-the-settings) of a change.'}
        reason: {type: string, description: What people are told while it is `paused` or `closed`.}
        phase: {type: string, enum: [before, drawing, line], description: 'Before the opening, while places are drawn, and after.'}
        opens_at: {type: string, format: date-time}
        max_active: {type: integer, format: int64}
        new_per_minute: {type: integer, format: int64}
        pace: {type: integer, format: int64, description: 'How many admissions a minute are tried now.'}
        pace_mode: {type: string, enum: [fixed, auto]}
        session_seconds: {type: integer, format: int64}
        first_use_seconds: {type: integer, format: int64}
        joined: {type: integer, format: int64, description: Queue tickets given out so far.}
        in_lobby: {type: integer, format: int64}
        waiting: {type: integer, format: int64, description: People in line.}
        possible: {type: integer, format: int64, description: 'Those of `waiting` for whom seats are left.'}
        admitted: {type: integer, format: int64, description: 'People who may begin, and have not yet.'}
        in_shop: {type: integer, format: int64, description: Sessions under way.}
        over: {type: integer, format: int64, description: Queue tickets that have ended.}
        invitations:
          type: object
          description: 'Only of a waiting room with `invited_only`.'
          required: [total, used]
          properties:
            total: {type: integer, format: int64, description: 'How many there are, of at most 500,000.'}
            used: {type: integer, format: int64, description: 'With how many somebody has joined.'}
        admitted_last_minute: {type: integer, format: int64}
        gave_up_last_minute: {type: integer, format: int64, description: People who left the line.}
        rate_per_minute: {type: integer, format: int64, description: How fast the line moves.}
        epoch: {type: string, description: 'Changes when the server is restored from a backup.'}
        key_no: {type: integer, format: int64, description: 'The number of the [key](/docs/api/operations#read-the-keys-of-a-waiting-room) that signs tokens.'}
        version: {type: integer, format: int64, description: Grows with every change of the waiting room.}
        server_time: {type: string, format: date-time}
    RoomChange:
      type: object
      additionalProperties: false
      minProperties: 1
      properties:
        max_active: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'This and the next are [as in the event](/docs/api/events#waitingroom).'}
        new_per_minute: {type: integer, format: int64, minimum: 1, maximum: 10000000}
        pace: {type: integer, format: int64, minimum: 1, maximum: 10000000, description: 'How many admissions a minute a room with `"pace":"auto"` continues from. At most `new_per_minute`.'}
        state:
          type: string
          enum: [open, paused, closed, draining]
          description: '`paused`: people may join, and nobody is admitted. `draining`: nobody may join, and those who wait are still admitted. `closed`: neither. Sessions go on in each.'
        reason: {type: string, maxLength: 200, description: 'What people are told. Only with `paused` and `closed`.'}
        rotate_key: {type: boolean, default: false, description: 'Signs tokens with a new key. Those of the key before stay good until the next rotation. Do not repeat it blindly: it would rotate again.'}
    NewInvitation:
      type: object
      additionalProperties: false
      properties:
        code: {type: string, minLength: 4, maxLength: 40, description: 'Letters from A to Z, digits, blanks, and the characters `- . _ /`. At least four of them are letters and digits. Default: a new code such as `ACDE-FGHJ-KMNP`, which nobody can guess.'}
        seats: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'How many seats and places the holder may have in the event, held and booked together. Default: no limit but that of the event.'}
    NewCodes:
      type: object
      additionalProperties: false
      required: [count]
      properties:
        count: {type: integer, format: int64, minimum: 1, maximum: 500000, description: How many codes to make.}
        seats: {type: integer, format: int64, minimum: 1, maximum: 1000, description: 'What each of them is good for, as above.'}
    Invited:
      type: object
      required: [added, changed, made]
      properties:
        added: {type: integer, format: int64, description: How many invitations are new.}
        changed: {type: integer, format: int64, description: 'How many were there already, and have the new `seats`.'}
        made: {type: array, items: {$ref: '#/components/schemas/Invitation'}, description: 'The invitations with new codes, in the order of the request.'}
    Invitation:
      type: object
      required: [code]
      properties:
        code: {type: string}
        seats: {type: integer, format: int64, description: Absent without a limit.}
        holder_id: {type: string, description: 'Who has joined with the code. Absent if nobody has.'}
        holder_seats: {type: integer, format: int64, description: 'How many seats and places of this event the holder has now.'}
    InvitationPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Invitation'}}
        next: {type: string, description: 'Where the next page begins. Absent on the last one.'}
    Draw:
      type: object
      required: [commitment, done, entrants]
      properties:
        commitment: {type: string, description: 'SHA-256 of the seed, in hexadecimal.'}
        done: {type: boolean, description: 'Stays false if the event has no lobby, as without `onsale_at`.'}
        seed: {type: string, description: 'In hexadecimal. Secret until the draw is done.'}
        digest: {type: string, description: 'SHA-256 over all entrants, in hexadecimal.'}
        entrants: {type: integer, format: int64, description: How many people were in the draw.}
        at: {type: string, format: date-time, description: When the draw began.}
