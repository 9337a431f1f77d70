# The websocket. Schemas of the HTTP API are borrowed: openapi.yaml#/components/schemas/…
asyncapi: 3.0.0
info:
  title: Live updates
  version: v1
  license: {name: Apache-2.0, url: 'https://www.apache.org/licenses/LICENSE-2.0'}
  description: |
    One websocket at `/v1/live` of any node tells what changes: the seats of events, holds, and places in a waiting room. It also
    takes [calls of the API](#calls). In JavaScript, [the client](/docs/reference/javascript-client#live-updates) does everything on this page for you. Read on
    to write a client of your own. Programs can read this page as [AsyncAPI 3](/asyncapi.json).

    ```text
    → {"id":1,"subscribe":{"event_id":"metalist:2030-05-01:19:30"}}
    ← {"id":1,"snapshot":{"event_id":"metalist:2030-05-01:19:30","epoch":"…","version":6,"seats":"…"}}
    ← {"delta":{"event_id":"metalist:2030-05-01:19:30","from":6,"to":7,"seats":[[17,1]]}}
    ```

    ## Seat maps

    A **snapshot** has two bits a seat, in base64: 0 available, 1 held, 2 booked, 3 blocked. Seats stand in the chart's
    order, as in `GET /v1/charts/{chart_id}`. Seat *i* is in byte ⌊*i*/4⌋, at bits 2·(*i* mod 4) and up. 90,000 seats are
    22,500 bytes.

    A **delta** has pairs of a seat's index and its new state. Its `from` should be the version that you have. If it is
    another one, you missed something: subscribe again with `since`.

    **After a broken connection** subscribe with `since` and the last version you have. The answer is `recovered` and the
    changes since then, however long ago that was, or a snapshot if more than 16,384 seats have changed or if it is
    shorter. Any node can continue what another one began. After a restore from a backup the event has another `epoch`,
    and you get a snapshot. If your version is newer than this node's, it waits for up to a second.

    **Without a leader** the map stays as it was. Once a node has heard of no leader for 3 s, it tells all who follow the
    event: once, and newcomers after their snapshot. The answer to a subscription is not stale unless a `stale` frame
    follows it directly.

    ## Keys and tokens

    Once there are [keys](/docs/api/keys), the websocket opens for everybody, and shows seats and their heat. To hold seats, or
    to follow a hold or a place in a waiting room, say who you are: with a key or a buyer's token in an [`auth`](#say-who-you-are)
    frame. Programs on servers can send the header `Authorization` with the request that opens the websocket, too.

    ```text
    → {"id":1,"auth":{"token":"eyJhbGciOi…"}}
    ← {"id":1,"ok":true,"caller":{"trusted":false,"role":"buyer","holder_id":"ada",…}}
    ← {"auth":{"status":"ending","ends_in":60}}
    → {"id":2,"auth":{"token":"eyJhbGciOi…"}}
    ```

    Send a fresh token before the old one ends: nothing is interrupted. If it ends first, or its key is revoked, the websocket
    stays open for what everybody may see. What you followed by it ends with an `error`, and calls are 401 `unauthenticated`,
    until you send another one.

    ## Binary frames

    With the subprotocol `usher.v1.bin` seats come in binary frames, and everything else as in `usher.v1.json`, the
    default. Numbers are unsigned LEB128:

    | frame | content |
    |---|---|
    | snapshot | byte 1; the `id` of the subscription; version; number of seats; the 16 bytes of the epoch; the packed map as above |
    | delta | byte 2; the `id`; from; to; number of changes; for each change, by ascending index, (index − previous index − 1)·4 + state. The previous index is −1 at first |

    Standing areas come in a [text frame](#standing-areas) right behind the snapshot or delta that they belong to. After
    `recovered` all areas come, too, behind the changes: the connection may have broken before you got the last counts.
    In JavaScript, [`decodeFrame`](/docs/reference/javascript-client#custom-websocket-clients) reads binary frames.

    ## Close codes

    After a code of 4000–4499, connect again, with a random delay. After 4500–4999, do not.

    | code | |
    |---|---|
    | 4000 | the node is stopping |
    | 4408 | the client reads too slowly: its queue of 1 MiB was full twice within a minute. The first time it got a new snapshot instead of what waited |
    | 4500 | 16 malformed frames that are no calls, or a binary one |

    ## Limits

    | limit | |
    |---|---|
    | subscriptions of one websocket; events that it looks at | 64 each; the next one is refused with `too_many_subscriptions` |
    | frames to the server | text, 20 a second with a burst of 100, [calls](#calls) not counted. More are read later |
    | idle connections | the server pings every 54 s, so a proxy must allow 60 s of silence |
    | other websites | their pages are refused (403 `origin_not_allowed`) unless [`--allowed-origin`](/docs/operations/server#flags) names them |

    [Calls](#calls) have limits of their own.
defaultContentType: application/json
servers:
  node: {host: '127.0.0.1:8080', protocol: ws, description: A node on this machine}
channels:
  live:
    address: /v1/live
    title: Live updates
    description: 'The subprotocol is `usher.v1.json` (the default) or `usher.v1.bin`.'
    servers: [{$ref: '#/servers/node'}]
    bindings: {ws: {method: GET}}
    messages:
      subscribeEvent: {$ref: '#/components/messages/subscribeEvent'}
      subscribeHold: {$ref: '#/components/messages/subscribeHold'}
      subscribeTicket: {$ref: '#/components/messages/subscribeTicket'}
      unsubscribe: {$ref: '#/components/messages/unsubscribe'}
      focus: {$ref: '#/components/messages/focus'}
      auth: {$ref: '#/components/messages/auth'}
      recognised: {$ref: '#/components/messages/recognised'}
      token: {$ref: '#/components/messages/token'}
      call: {$ref: '#/components/messages/call'}
      answer: {$ref: '#/components/messages/answer'}
      ok: {$ref: '#/components/messages/ok'}
      error: {$ref: '#/components/messages/error'}
      snapshot: {$ref: '#/components/messages/snapshot'}
      recovered: {$ref: '#/components/messages/recovered'}
      delta: {$ref: '#/components/messages/delta'}
      areas: {$ref: '#/components/messages/areas'}
      binary: {$ref: '#/components/messages/binary'}
      stale: {$ref: '#/components/messages/stale'}
      fresh: {$ref: '#/components/messages/fresh'}
      hold: {$ref: '#/components/messages/hold'}
      subscribeEntry: {$ref: '#/components/messages/subscribeEntry'}
      waitlist: {$ref: '#/components/messages/waitlist'}
      queue: {$ref: '#/components/messages/queue'}
      lobby: {$ref: '#/components/messages/lobby'}
      gone: {$ref: '#/components/messages/gone'}
      heat: {$ref: '#/components/messages/heat'}
operations:
  subscribe:
    action: receive
    title: What you can follow
    description: |
      A request has an `id` of your choice, and its answer repeats it. A second subscription to the same thing replaces
      the first.
    channel: {$ref: '#/channels/live'}
    messages:
    - {$ref: '#/channels/live/messages/subscribeEvent'}
    - {$ref: '#/channels/live/messages/subscribeHold'}
    - {$ref: '#/channels/live/messages/subscribeEntry'}
    - {$ref: '#/channels/live/messages/subscribeTicket'}
    - {$ref: '#/channels/live/messages/unsubscribe'}
    - {$ref: '#/channels/live/messages/focus'}
    - {$ref: '#/channels/live/messages/auth'}
  tell:
    action: send
    title: What the server sends
    channel: {$ref: '#/channels/live'}
    messages:
    - {$ref: '#/channels/live/messages/snapshot'}
    - {$ref: '#/channels/live/messages/recovered'}
    - {$ref: '#/channels/live/messages/delta'}
    - {$ref: '#/channels/live/messages/areas'}
    - {$ref: '#/channels/live/messages/binary'}
    - {$ref: '#/channels/live/messages/stale'}
    - {$ref: '#/channels/live/messages/fresh'}
    - {$ref: '#/channels/live/messages/hold'}
    - {$ref: '#/channels/live/messages/waitlist'}
    - {$ref: '#/channels/live/messages/queue'}
    - {$ref: '#/channels/live/messages/lobby'}
    - {$ref: '#/channels/live/messages/gone'}
    - {$ref: '#/channels/live/messages/heat'}
    - {$ref: '#/channels/live/messages/recognised'}
    - {$ref: '#/channels/live/messages/token'}
    - {$ref: '#/channels/live/messages/ok'}
    - {$ref: '#/channels/live/messages/error'}
  call:
    action: receive
    title: Calls
    description: |
      Every call of the [HTTP API](/docs/api/) can also be a frame. Many can be under way at once. Each is answered as
      soon as it is decided, so answers may come in another order.

      This sells two seats of the event that [the first guide](/docs/guides/first-seat) puts on sale. Save it as
      `sell.mjs`, and run `node sell.mjs` with Node 22 or later. Or paste it into the console of a browser that shows the server's
      page.

      ```js
      const socket = new WebSocket('ws://127.0.0.1:8080/v1/live');
      const waiting = new Map();
      let last = 0;
      socket.onmessage = ({ data }) => {
        const answer = JSON.parse(data);
        waiting.get(answer.id)?.(answer);
        waiting.delete(answer.id);
      };
      const call = (call, body) => new Promise((resolve) => {
        waiting.set(++last, resolve);
        socket.send(JSON.stringify({ id: last, call, body, idempotency_key: crypto.randomUUID() }));
      });

      await new Promise((resolve) => { socket.onopen = resolve; });
      await Promise.all(['west-1-2-1', 'west-1-2-2'].map(async (seat) => {
        const held = await call('POST /v1/reservations', { event_id: 'metalist:2030-05-01:19:30', seat_ids: [seat], holder_id: 'ada' });
        if (held.status !== 201) return console.log(seat, held.status, held.body.detail);
        const booked = await call('POST /v1/bookings', { hold_id: held.body.hold_id, payment: { method: 'sandbox' } });
        console.log(seat, booked.status, booked.body.status);
      }));
      socket.close();
      ```

      | limit | |
      |---|---|
      | calls under way | 1,024, with 4 MiB in all. Further frames are read when one has ended. If none ends within a second, further calls are 503 `overloaded` until one does |
      | size | that of the [body over HTTP](/docs/api/errors#too_large) (413 `too_large`). A frame over 2 MiB closes the websocket |
      | only over HTTP | [what is uploaded or streamed, and what is not JSON](/docs/api/errors#http_only) |
      | a client that does not read | is disconnected after 5 s |

      - **Mistakes** in a frame are answered with 400 `bad_request`, and `field` names them. The answer has no `id` if the
        call had none, or one that is in use.
      - **The holder.** If the request that opened the websocket has a `Usher-Holder`, as from a proxy that knows its
        callers, all calls act for that holder. A proxy that lets only some addresses of the API through cannot do that
        here: [`--no-calls`](/docs/operations/server#flags) turns calls off.
      - **When a node stops** it refuses further calls with 503 `closing`, answers those under way within 15 s, and closes
        with 4000. Calls without an answer may have had an effect. Repeat them with their keys.
      - **Nodes without calls**, of an older release or with `--no-calls`, answer the first one with the error
        `bad_request`. Use HTTP there.
      - **Metrics** count calls as HTTP requests.

      To send many calls at once over HTTP, use [`POST /v1/batch`](/docs/api/batch).
    channel: {$ref: '#/channels/live'}
    messages: [{$ref: '#/channels/live/messages/call'}]
    reply:
      channel: {$ref: '#/channels/live'}
      messages: [{$ref: '#/channels/live/messages/answer'}]
  answer:
    action: send
    title: Answers to calls
    channel: {$ref: '#/channels/live'}
    messages: [{$ref: '#/channels/live/messages/answer'}]
components:
  messages:
    subscribeEvent:
      title: Follow an event
      summary: 'Answered with a `snapshot`, or with `recovered` if `since` was given; then a `delta` comes for each change.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe:
            type: object
            additionalProperties: false
            required: [event_id]
            properties:
              event_id: {$ref: 'openapi.yaml#/components/schemas/EventID'}
              since:
                type: object
                description: What you have, after a broken connection or a gap.
                additionalProperties: false
                required: [epoch, version]
                properties:
                  epoch: {type: string}
                  version: {type: integer, format: int64}
              heat: {type: boolean, default: false, description: 'Also send [how contested](#how-contested-an-event-is) the seats are.'}
      examples: [{name: again, payload: {id: 1, subscribe: {event_id: 'metalist:2030-05-01:19:30', since: {epoch: 0b2c63ec5ad843c7a2ddc4f6a4d7b4a1, version: 7}}}}]
    subscribeHold:
      title: Follow a hold
      summary: 'Answered with a `hold`. Another one comes at once whenever its `status`, `expires_at` or `payment` changes, also after the hold has ended.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe: {type: object, additionalProperties: false, required: [hold_id], properties: {hold_id: {type: string}}}
      examples: [{name: hold, payload: {id: 2, subscribe: {hold_id: hold_7f3k}}}]
    subscribeEntry:
      title: Follow an entry of a waiting list
      summary: 'Answered with the entry in a `waitlist` frame. Another one comes at once when the party is offered seats, and when the offer has been booked or has lapsed.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe: {type: object, additionalProperties: false, required: [entry_id], properties: {entry_id: {type: string}}}
      examples: [{name: entry, payload: {id: 5, subscribe: {entry_id: wait_3m8k}}}]
    subscribeTicket:
      title: Follow a place in a waiting room
      summary: 'Answered with the place in a `queue` frame. More of them come as it changes.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe: {type: object, additionalProperties: false, required: [ticket], properties: {ticket: {type: string}}}
      examples: [{name: ticket, payload: {id: 3, subscribe: {ticket: tick_9x2m}}}]
    unsubscribe:
      title: Stop following
      summary: 'Names one event, hold, entry or ticket. Answered with `ok`.'
      payload:
        type: object
        additionalProperties: false
        required: [id, unsubscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          unsubscribe:
            type: object
            additionalProperties: false
            properties:
              event_id: {$ref: 'openapi.yaml#/components/schemas/EventID', description: This event.}
              hold_id: {type: string}
              entry_id: {type: string}
              ticket: {type: string}
      examples: [{name: event, payload: {id: 4, unsubscribe: {event_id: 'metalist:2030-05-01:19:30'}}}]
    focus:
      title: Look at seats
      summary: 'Says what the client looks at in an event: seats, a section, or nothing. Answered with `ok`.'
      description: |
        It makes the connection a viewer. A connection has one focus an event; the next one replaces it, and it ends with
        the connection or `unsubscribe`. It needs no subscription. With one that has `heat`, the client is told how its
        focus stands whenever that changes, at most once a second: of several seats the most viewers and the least chance.
        After an error the old focus stays. What comes after the `ok` is about the new one.
      payload:
        type: object
        additionalProperties: false
        required: [id, focus]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          focus:
            type: object
            additionalProperties: false
            required: [event_id]
            properties:
              event_id: {$ref: 'openapi.yaml#/components/schemas/EventID'}
              seat_ids: {type: array, minItems: 1, maxItems: 64, items: {type: string}}
              section: {type: string, description: 'In place of `seat_ids`.'}
      examples: [{name: seat, payload: {id: 7, focus: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1]}}}]
    auth:
      title: Say who you are
      summary: 'Sends a key''s secret or a buyer''s token. Answered with `ok` and the `caller`, or with the error `unauthenticated`, which changes nothing.'
      description: |
        From then on you are that caller. If it is another one than before, what you follow of holds and places in waiting rooms
        ends with an `error`.
      payload:
        type: object
        additionalProperties: false
        required: [id, auth]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          auth: {type: object, additionalProperties: false, required: [token], properties: {token: {type: string}}}
      examples: [{name: token, payload: {id: 1, auth: {token: eyJhbGciOi…}}}]
    recognised:
      title: You are recognised
      summary: 'The answer to `auth`. `caller` is what [`GET /v1/caller`](/docs/api/keys#ask-who-one-is) answers.'
      payload:
        type: object
        required: [id, ok, caller]
        properties:
          id: {type: integer, format: int64}
          ok: {type: boolean}
          caller: {$ref: 'openapi.yaml#/components/schemas/Caller'}
      examples: [{name: buyer, payload: {id: 1, ok: true, caller: {trusted: false, role: buyer, key_id: key_d2f6k3x7q4ma, name: web-shop, holder_id: ada, venues: [metalist], expires_at: '2026-12-24T12:00:00Z'}}}]
    token:
      title: Your token ends
      summary: 'Comes a minute before your token ends, and when it has ended. With a token for less than five minutes, the first comes when a fifth of its time is left.'
      payload:
        type: object
        required: [auth]
        properties:
          auth:
            type: object
            required: [status]
            properties:
              status: {type: string, enum: [ending, ended]}
              ends_in: {type: integer, description: 'Seconds that are left. Only with `ending`.'}
              reason: {type: string, description: 'Why it has ended, for people. Only with `ended`.'}
      examples:
      - {name: ending, payload: {auth: {status: ending, ends_in: 60}}}
      - {name: ended, payload: {auth: {status: ended, reason: 'the caller was not recognised: the key key_d2f6k3x7q4ma (web-shop) is revoked'}}}
    call:
      title: A call
      summary: Makes a call of the API.
      payload:
        type: object
        additionalProperties: false
        required: [call]
        properties:
          id: {type: integer, format: int64, minimum: 0, description: A whole number that no other call under way has.}
          call: {type: string, description: 'Method, path and query, as in HTTP.'}
          body: {description: What would be the body over HTTP.}
          idempotency_key: {type: string, description: 'What would be the header [`Idempotency-Key`](/docs/api/#repeat-a-write). It is the same key over HTTP, so a call that was cut off can be repeated there.'}
          headers: {type: object, additionalProperties: {type: string}, description: 'Others, such as `{"Admission-Token":"…","Usher-Holder":"ann"}`.'}
      examples: [{name: hold, payload: {id: 7, call: POST /v1/reservations, body: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1], holder_id: ann}, idempotency_key: order-1}}]
    answer:
      title: The answer to a call
      summary: 'Has the `status` and the `body` of HTTP, also when the call is refused: then `body` is the [problem](/docs/api/errors).'
      payload:
        type: object
        required: [status]
        properties:
          id: {type: integer, format: int64, description: 'That of the call. Absent if the call had none, or one that is in use.'}
          status: {type: integer}
          headers: {type: object, additionalProperties: {type: string}, description: 'Those of `Location`, `Retry-After`, `ETag`, `Allow`, `Link` and `Usher-…` that the answer has.'}
          body: {description: 'Absent for 204 and 304.'}
      examples: [{name: held, payload: {id: 7, status: 201, headers: {Location: /v1/reservations/hold_7f3k}, body: {hold_id: hold_7f3k}}}]
    ok:
      title: Done
      summary: The request with this `id` was carried out.
      payload: {type: object, required: [id, ok], properties: {id: {type: integer, format: int64}, ok: {type: boolean}}}
      examples: [{name: ok, payload: {id: 4, ok: true}}]
    error:
      title: Refused
      summary: A request was refused.
      payload:
        type: object
        required: [error]
        properties:
          id: {type: integer, format: int64, description: Absent if the request had none that could be read.}
          error:
            type: object
            required: [code, message]
            properties:
              code: {type: string, description: 'One of the [codes of the API](/docs/api/errors).'}
              message: {type: string, description: For people.}
      examples: [{name: unknown, payload: {id: 5, error: {code: unknown_event, message: 'unknown event: hall:2030-05-01'}}}]
    snapshot:
      title: All seats
      summary: 'The [state of all seats](#seat-maps): the answer to a subscription. It comes again whenever it is shorter than the changes.'
      payload:
        type: object
        required: [id, snapshot]
        properties:
          id: {type: integer, format: int64}
          snapshot:
            type: object
            required: [event_id, epoch, version, seats]
            properties:
              event_id: {type: string}
              epoch: {type: string, description: 'To which the version belongs. For `since`.'}
              version: {type: integer, format: int64}
              seats: {type: string, description: 'Base64, two bits a seat.'}
              areas: {$ref: '#/components/schemas/FreePlaces', description: 'All standing areas, as pairs: the index in the chart, and the free places. Absent if there are none.'}
      examples: [{name: hall, payload: {id: 1, snapshot: {event_id: 'hall:2030-05-01', epoch: 0b2c63ec5ad843c7a2ddc4f6a4d7b4a1, version: 6, seats: AAQAAA==, areas: [[0, 120]]}}}]
    recovered:
      title: Nothing was missed
      summary: 'The answer to a subscription with `since`. The changes from there to `version` follow.'
      payload:
        type: object
        required: [id, recovered]
        properties:
          id: {type: integer, format: int64}
          recovered:
            type: object
            required: [event_id, epoch, version]
            properties:
              event_id: {type: string}
              epoch: {type: string}
              version: {type: integer, format: int64}
      examples: [{name: recovered, payload: {id: 1, recovered: {event_id: 'hall:2030-05-01', epoch: 0b2c63ec5ad843c7a2ddc4f6a4d7b4a1, version: 9}}}]
    delta:
      title: Seats that changed
      payload:
        type: object
        required: [delta]
        properties:
          delta:
            type: object
            required: [event_id, from, to, seats]
            properties:
              event_id: {type: string}
              from: {type: integer, format: int64, description: The version that you should have.}
              to: {type: integer, format: int64, description: The version that you have then.}
              seats:
                type: array
                description: 'Pairs: the index of a seat in the chart, and its new state.'
                items: {type: array, minItems: 2, maxItems: 2, items: {type: integer}}
              areas: {$ref: '#/components/schemas/FreePlaces', description: 'The areas that changed, as in `snapshot`. Absent if none did.'}
      examples: [{name: held, payload: {delta: {event_id: 'hall:2030-05-01', from: 6, to: 7, seats: [[17, 1]]}}}]
    areas:
      title: Standing areas
      summary: Follows a [binary frame](#binary-frames), which has no room for them.
      payload:
        type: object
        required: [areas]
        properties:
          areas:
            type: object
            required: [event_id, to, areas]
            properties:
              event_id: {type: string}
              from: {type: integer, format: int64, description: 'Absent if `areas` has all of them, as behind a snapshot.'}
              to: {type: integer, format: int64}
              areas: {$ref: '#/components/schemas/FreePlaces'}
      examples: [{name: pit, payload: {areas: {event_id: 'hall:2030-05-01', from: 6, to: 7, areas: [[0, 119]]}}}]
    binary:
      title: Seats in a binary frame
      summary: 'With `usher.v1.bin`, in place of `snapshot` and `delta`: [binary frames](#binary-frames).'
      contentType: application/octet-stream
      payload: {type: string, format: binary}
    stale:
      title: The map may be old
      summary: 'The node has heard of no leader for `seconds`.'
      payload:
        type: object
        required: [stale]
        properties: {stale: {type: object, required: [event_id, seconds], properties: {event_id: {type: string}, seconds: {type: integer}}}}
      examples: [{name: stale, payload: {stale: {event_id: 'hall:2030-05-01', seconds: 4}}}]
    fresh:
      title: The map is up to date again
      summary: The node has a leader again.
      payload:
        type: object
        required: [fresh]
        properties: {fresh: {type: object, required: [event_id], properties: {event_id: {type: string}}}}
      examples: [{name: fresh, payload: {fresh: {event_id: 'hall:2030-05-01'}}}]
    hold:
      title: A hold
      payload:
        type: object
        required: [hold]
        properties:
          id: {type: integer, format: int64, description: Only in the answer to the subscription.}
          hold:
            type: object
            required: [hold_id, status, server_time]
            properties:
              hold_id: {type: string}
              status: {type: string, enum: [held, paying, booked, released, expired]}
              expires_at: {type: string, format: date-time, description: When it ends or ended. Absent once it is booked.}
              server_time: {type: string, format: date-time, description: The log's time. Run countdowns from it.}
              payment: {$ref: '#/components/schemas/FollowedPayment'}
      examples: [{name: held, payload: {id: 2, hold: {hold_id: hold_7f3k, status: held, expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:00:00Z'}}}]
    waitlist:
      title: An entry of a waiting list
      payload:
        type: object
        required: [waitlist]
        properties:
          id: {type: integer, format: int64, description: Only in the answer to the subscription.}
          waitlist: {$ref: 'openapi.yaml#/components/schemas/WaitlistEntry'}
      examples: [{name: offered, payload: {waitlist: {entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, status: offered, joined_at: '2030-04-01T10:00:00Z', hold_id: hold_7f3k, offer_expires_at: '2030-04-03T18:15:00Z'}}}]
    queue:
      title: A place in a waiting room
      description: |
        | what | comes |
        |---|---|
        | a change of state, an admission, a pause and its end, a milestone | within a second |
        | a new position | at each change for the first 100; every second up to 1,000; every 5 s up to 10,000; every 15 s beyond |
        | a new estimate or pace | every 15 s |

        Nothing is sent when nothing has changed. Without a leader, the last known state stays. `expired` and `left` are
        final. `admission_token` is sent only to those who subscribed to that ticket.
      payload:
        type: object
        required: [queue]
        properties:
          id: {type: integer, format: int64, description: Only in the answer to the subscription.}
          queue: {$ref: '#/components/schemas/FollowedPlace'}
      examples: [{name: near, payload: {queue: {ticket: tick_9x2m, event_id: 'hall:2030-05-01', state: waiting, position: 100, ahead: 99, milestone: next_100, rate_per_minute: 600, entrant: 5f0c, phase: line, server_time: '2026-12-24T10:00:00Z'}}}]
    lobby:
      title: The lobby
      summary: 'Comes at most every 2 s, in one frame for all. It has no `ticket`, stands for all tickets in the lobby of its `event_id`, and changes nothing else of them.'
      payload:
        type: object
        required: [queue]
        properties:
          queue:
            type: object
            required: [event_id, state, phase, rate_per_minute, server_time]
            properties:
              event_id: {type: string}
              state: {type: string, const: lobby}
              phase: {type: string, enum: [before, drawing, line]}
              opens_at: {type: string, format: date-time}
              in_lobby: {type: integer, description: How many people are there.}
              rate_per_minute: {type: integer}
              paused: {type: boolean}
              paused_reason: {type: string}
              server_time: {type: string, format: date-time}
      examples: [{name: lobby, payload: {queue: {event_id: 'hall:2030-05-01', state: lobby, phase: before, opens_at: '2026-12-24T10:30:00Z', in_lobby: 48211, rate_per_minute: 0, server_time: '2026-12-24T10:00:00Z'}}}]
    gone:
      title: A ticket that is gone
      summary: The last frame about a ticket that no longer exists, because a restored backup did not have it.
      payload:
        type: object
        required: [queue]
        properties:
          queue:
            type: object
            required: [ticket, event_id, state, reason, server_time]
            properties:
              ticket: {type: string}
              event_id: {type: string}
              state: {type: string, const: left}
              reason: {type: string, const: unknown}
              server_time: {type: string, format: date-time}
      examples: [{name: gone, payload: {queue: {ticket: tick_9x2m, event_id: 'hall:2030-05-01', state: left, reason: unknown, server_time: '2026-12-24T10:00:00Z'}}}]
    heat:
      title: How contested an event is
      summary: 'For subscriptions with `heat`: first `classes` of everything, then changes, and the client''s own focus.'
      description: |
        [Heat](/docs/api/events#read-the-heat) is approximate, and belongs to the node that you ask.

        - **Classes** go from 0 (quiet) to 7, four bits a seat: seat *i* is in byte ⌊*i*/2⌋ at bits 4·(*i* mod 2) and up.
          The score is decayed attempts plus viewers. It is class 0 below 1, class 1 from 1 on, class 2 from 4 on, then
          from 16, 64, … to 4,096. A section's score is that of 16 of its average seats.
        - **Changes** come at most once a second, with at most 512 seats: the hottest of those that changed and some of the
          others. The rest follows. `classes` can come again at any time and replaces everything.
        - **Slow readers** lose heat first: it is not queued while half of the connection's queue is in use, and no seat
          frame gives way to it.
      payload:
        type: object
        required: [heat]
        properties:
          heat:
            type: object
            required: [event_id]
            properties:
              event_id: {type: string}
              classes: {type: string, description: 'Base64: the classes of all seats.'}
              sections:
                type: array
                description: "With `classes` the classes of all sections in the chart's order, else pairs of a section's index and its new class. Absent if empty."
                items: {oneOf: [{type: integer}, {type: array, minItems: 2, maxItems: 2, items: {type: integer}}]}
              seats:
                type: array
                description: "Pairs: a seat's index and its new class. Absent if empty."
                items: {type: array, minItems: 2, maxItems: 2, items: {type: integer}}
              viewers: {type: integer, description: Connections whose focus is in the event.}
              focus:
                type: object
                description: How the client's own focus stands.
                required: [viewers, chance]
                properties:
                  viewers: {type: integer, description: Connections that look there.}
                  chance: {type: number, description: How likely one more buyer is to get the seat now.}
      examples:
      - {name: all, payload: {heat: {event_id: 'hall:2030-05-01', classes: AAAFAA==, sections: [0, 3], viewers: 2210}}}
      - {name: change, payload: {heat: {event_id: 'hall:2030-05-01', seats: [[17, 5], [18, 0]], sections: [[1, 4]], viewers: 2214}}}
      - {name: focus, payload: {heat: {event_id: 'hall:2030-05-01', focus: {viewers: 1842, chance: 0.000543}}}}
  schemas:
    ID: {type: integer, format: int64, minimum: 0, description: Your choice. The answer repeats it.}
    FreePlaces:
      type: array
      description: "Pairs: a standing area's index in the chart, and its free places."
      items: {type: array, minItems: 2, maxItems: 2, items: {type: integer}}
    FollowedPayment:
      x-extends: HoldPayment
      x-without: [next]
      type: object
    FollowedPlace:
      x-extends: Place
      x-without: [redirect_url]
      type: object
      properties:
        milestone: {type: string, enum: [next_1000, next_100, next_10, next], description: 'Each comes once a subscription.'}
