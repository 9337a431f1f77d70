# The websocket protocol. It reuses schemas of the HTTP API as openapi.yaml#/components/schemas/…
asyncapi: 3.0.0
info:
  title: Live updates
  version: v1
  license: {name: Apache-2.0, url: 'https://www.apache.org/licenses/LICENSE-2.0'}
  description: |
    A single websocket at `/v1/live`, on any node or gateway, streams changes to seats, a stock's counts, an event's settings, a holder's tickets, holds and
    waiting room places. It also accepts [API calls](#calls). [The JavaScript client](/docs/reference/components#live-updates) implements everything on this page,
    so read on only if you are writing your own client. The protocol is also described in [AsyncAPI 3](/asyncapi.json).

    ```text
    → {"id":1,"subscribe":{"event_id":"metalist:2030-05-01:19:30"}}
    ← {"id":1,"snapshot":{"event_id":"metalist:2030-05-01:19:30","epoch":"…","version":6,"seats":"…"}}
    ← {"delta":{"event_id":"metalist:2030-05-01:19:30","from":6,"to":7,"seats":[[17,1]]}}
    ```

    ## Seat maps

    A **snapshot** is base64 with two bits per seat: 0 available, 1 held, 2 booked, 3 blocked. Seats are in chart order, as in
    `GET /v1/charts/{chart_id}?sha256=…` with the event's `chart_sha256`. Without `sha256`, you may get a newer chart with another
    order. Seat *i* is in byte ⌊*i*/4⌋, starting at bit 2·(*i* mod 4). 90,000 seats take 22,500 bytes.

    A **delta** lists pairs of a seat index and its new state. Its `from` should equal your current version. If it does not, you
    missed an update and should resubscribe with `since`.

    **After reconnecting**, subscribe with `since` set to your last version. The server responds with `recovered` and all changes
    since that version, however old it is. It sends a snapshot instead if more than 16,384 seats have changed, or if a snapshot is
    smaller. You can resume on any node. After a restore from a backup, the event has a new `epoch` and you get a snapshot. If your
    version is ahead of the node's, the node waits up to a second to catch up.

    **Without a leader**, the seat map stops changing. When a node has not heard from a leader for 3 s, it notifies each of the
    event's subscribers once; new subscribers are notified after their snapshot. The response to a subscription is current unless a
    `stale` frame immediately follows it.

    ## Spans and packages

    With `through` or `package`, you get the map of what is free on all events of a span or a package, as over
    [HTTP](/docs/api/events#read-the-seats). The frames are those of an event, but their `event_id` is the map's name:
    `{event_id}/through/{through}` or `{event_id}/packages/{package}`. Use that name in `priority` too.

    ```text
    → {"id":1,"subscribe":{"event_id":"inn:2030-05-03","through":"inn:2030-05-05"}}
    ← {"id":1,"snapshot":{"event_id":"inn:2030-05-03/through/inn:2030-05-05","epoch":"…","version":6,"seats":"…","n":20}}
    ← {"delta":{"event_id":"inn:2030-05-03/through/inn:2030-05-05","from":6,"to":9,"seats":[[17,2]]}}
    ```

    The response is always a snapshot, even with `since`. Another follows when an event's settings change, or when the list of events
    does, which can take two seconds. An `error` with the subscription's `id` ends it if an event of a span is cancelled, goes off sale
    or is unpublished, or if a package is deleted or has no nights left. There is no heat.

    Each map counts as one subscription of its websocket. One that nobody follows yet also needs room in your share of a
    [budget](/docs/reference/guarantees#shared-budgets), or the response is `overloaded`.

    ## Counts of a stock

    A subscription to a [stock](/docs/api/stock) gives the free units by item. A frame with your `id` has all items, and replaces what you
    have. It comes first, and again after a new item, a restore or dropped frames. Other frames have only the items that have changed.

    ```text
    → {"id":1,"subscribe":{"stock_id":"shop"}}
    ← {"id":1,"stock_id":"shop","counts":{"air.42":3000,"socks":50}}
    ← {"stock_id":"shop","counts":{"socks":48}}
    ```

    The frames are JSON in both subprotocols. After a reconnect, subscribe again. `stale` and `fresh` name the stock in `event_id`.

    ## Update rate

    You get up to 20 deltas a second. When a server has more subscribers than its [budget for frames](/docs/reference/guarantees#live-maps)
    can serve at that rate, they take turns, and get fewer and larger deltas. No change is lost. Changes of the heat wait for your turn
    too, so several can arrive together.

    Your own changes do not wait, and neither does the map after a rejected claim. Your maps are updated immediately:

    - after the response to a [call](#calls) on the websocket;
    - after your holder has claimed, released or booked seats over HTTP on the same server, with a buyer token or `Usher-Holder`;
    - when a hold, holder or waiting list entry that you subscribe to changes;
    - after a [`priority`](#set-the-priority) frame. Send one after an HTTP write that may have reached another server.

    ## Prices, dates and cancellations

    The topic `settings` reports each change of an event's settings, and its cancellation. The first frame has only the current
    version, for comparison with the event that you have read. Later frames include the [event](/docs/api/events#event).

    ```text
    → {"id":2,"subscribe":{"event_id":"metalist:2030-05-01:19:30","topic":"settings"}}
    ← {"id":2,"settings":{"event_id":"metalist:2030-05-01:19:30","epoch":"…","settings_version":1,"spread_seconds":1}}
    ← {"settings":{"event_id":"metalist:2030-05-01:19:30","epoch":"…","settings_version":2,"event":{"prices":{…},…}}}
    ```

    `event` is left out if it is longer than 16 KiB, or if you may see more of it than visitors do, such as reserved ticket types.
    [Read the event](/docs/api/events#read-an-event) then, at a random time within `spread_seconds`. Ignore a frame that is older than
    what you have: after a reconnect, the node may be behind.

    If ticket types have dates or a cap, every frame has their status in `limited_types`. When it changes, you get a
    frame with the same `settings_version`, and need not read the event:

    ```text
    ← {"settings":{"event_id":"metalist:2030-05-01:19:30","epoch":"…","settings_version":2,"limited_types":{"early":"sold_out"},"spread_seconds":1}}
    ```

    - The last frame takes precedence over the `ticket_type_states` of an event with the same `settings_version`.
    - These frames are at least a second apart, or a second for every 10,000 subscribers of the event on your server. One can take
      up to two seconds longer.
    - Reserved types are left out. Poll the event for a limited type that the frames do not name.

    ## A holder's tickets

    The topic `holder` names one holder's active holds, bookings and waiting list entry at an event, each with a revision. A frame
    follows within about a second of a change, whoever made it.

    ```text
    → {"id":3,"subscribe":{"event_id":"metalist:2030-05-01:19:30","topic":"holder","holder_id":"ada"}}
    ← {"id":3,"holder":{"event_id":"metalist:2030-05-01:19:30","holder_id":"ada","holds":{},"bookings":{"book_5d2e":"Zk3…"},"entries":{}}}
    ```

    Each frame is complete, so a reconnect needs no cursor. Read by id what has a new revision, and what you know but the frame lacks:
    either it has ended, or the node is behind. Revisions are the same on all nodes. A buyer who has nothing thus makes no call.

    | a revision changes | |
    |---|---|
    | of a hold | when it is extended, and when a payment begins or fails |
    | of a booking | with each change that the [feed](/docs/api/feed) reports, such as a cancellation, a move, a resale, a reissue or a check-in |
    | of an entry | with its status, ticket types and voucher, and with `ahead`: at each step up to 8, and beyond that at the latest when it has fallen by a fifth |

    You may subscribe to a holder whose holds you may [list](/docs/api/reservations#list-a-holders-holds). A server that lacks a topic
    responds with `bad_request`, and you should poll instead. A server with `--no-calls` lacks `holder`.

    ## Keys and tokens

    Even after [keys](/docs/api/keys) are created, anyone can open the websocket and subscribe to seats, counts, settings and heat. To hold seats, or
    to subscribe to a hold, a holder or a waiting room place, authenticate by sending a key or buyer token in an [`auth`](#authenticate)
    frame. Server-side clients can instead send the `Authorization` header in the handshake.

    ```text
    → {"id":1,"auth":{"token":"eyJhbGciOi…"}}
    ← {"id":1,"ok":true,"caller":{"trusted":false,"role":"buyer","holder_id":"ada",…}}
    ← {"auth":{"status":"ending","ends_in":60}}
    → {"id":2,"auth":{"token":"eyJhbGciOi…"}}
    ```

    Send a fresh token before the old one expires to continue without interruption. If the token expires or its key is revoked, the
    websocket stays open for public data. Subscriptions that needed the token end with an `error`, and calls return 401
    `unauthenticated` until you send a new one.

    ## Opening in one step

    Send the token and all subscriptions as one [batch](#several-requests), which costs the server less than a frame for each.

    ```text
    → {"id":3,"batch":[{"id":1,"auth":{"token":"eyJhbGciOi…"}},{"id":2,"subscribe":{"ticket":"…"}}]}
    ← {"id":1,"ok":true,"caller":{…}}
    ← {"id":2,"queue":{"state":"waiting","position":812,…}}
    ```

    Make no calls before `auth` has its response.
    If `auth` fails with `overloaded` or `no_quorum`, retry it and the rejected subscriptions after a random delay.

    ## Binary frames

    With the `usher.v1.bin` subprotocol, seats are sent in binary frames. Everything else is the same as in the default,
    `usher.v1.json`. Numbers are unsigned LEB128:

    | frame | content |
    |---|---|
    | snapshot | byte 1; the subscription's `id`; version; number of seats; the 16-byte epoch; the packed map described above |
    | delta | byte 2; the `id`; from; to; number of changes; for each change, in ascending index order, (index − previous index − 1)·4 + state. The previous index starts at −1 |

    Standing areas are sent in a [text frame](#standing-areas) immediately after their snapshot or delta. After `recovered`, the
    changes are followed by all areas, because the connection may have dropped before you received the latest counts. In JavaScript,
    [`decodeFrame`](/docs/reference/javascript-api#decodeframe) decodes binary frames.

    ## Close codes

    After a code in 4000–4499, reconnect after a random delay. After 4500–4999, do not reconnect.

    | code | |
    |---|---|
    | 4000 | the node is shutting down, or a long frame exceeded the caller's [share of memory](/docs/reference/guarantees#shared-budgets) |
    | 4408 | the client is reading too slowly: its 1 MiB queue overflowed twice within a minute. On the first overflow, the queued frames are replaced by a snapshot |
    | 4500 | the client sent 16 malformed frames other than calls, or a binary frame |
    | 4501 | the [session](/docs/api/sessions) in which the websocket was opened has ended |

    ## Limits

    | limit | |
    |---|---|
    | subscriptions per websocket; events in focus per websocket | 64 each; more are rejected with `too_many_subscriptions` |
    | frames to the server | text only, 20 per second with a burst of 100, excluding [calls](#calls). Additional frames are delayed |
    | idle connections | the server pings every 54 s, so a proxy needs an idle timeout of at least 60 s. It closes a connection after 2 minutes without a pong |
    | other origins | rejected with 403 `origin_not_allowed` unless listed in `--allowed-origin` or [by a venue](/docs/operations/security#origins-of-a-venue) |

    [Calls](#calls) have their own limits.
defaultContentType: application/json
servers:
  node: {host: '127.0.0.1:8080', protocol: ws, description: A node on this machine}
channels:
  live:
    address: /v1/live
    title: Live updates
    description: 'The subprotocol is `usher.v1.json` (the default) or `usher.v1.bin`. A holder who is admitted or near the front also offers `usher.ticket.` followed by the queue ticket, to get into a [full server](/docs/reference/guarantees#when-websockets-run-out).'
    servers: [{$ref: '#/servers/node'}]
    bindings: {ws: {method: GET}}
    messages:
      subscribeEvent: {$ref: '#/components/messages/subscribeEvent'}
      subscribeStock: {$ref: '#/components/messages/subscribeStock'}
      subscribeSettings: {$ref: '#/components/messages/subscribeSettings'}
      subscribeHolder: {$ref: '#/components/messages/subscribeHolder'}
      subscribeHold: {$ref: '#/components/messages/subscribeHold'}
      subscribeTicket: {$ref: '#/components/messages/subscribeTicket'}
      unsubscribe: {$ref: '#/components/messages/unsubscribe'}
      focus: {$ref: '#/components/messages/focus'}
      priority: {$ref: '#/components/messages/priority'}
      auth: {$ref: '#/components/messages/auth'}
      batch: {$ref: '#/components/messages/batch'}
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
      counts: {$ref: '#/components/messages/counts'}
      binary: {$ref: '#/components/messages/binary'}
      stale: {$ref: '#/components/messages/stale'}
      fresh: {$ref: '#/components/messages/fresh'}
      settings: {$ref: '#/components/messages/settings'}
      holder: {$ref: '#/components/messages/holder'}
      hold: {$ref: '#/components/messages/hold'}
      subscribeEntry: {$ref: '#/components/messages/subscribeEntry'}
      waitlist: {$ref: '#/components/messages/waitlist'}
      queue: {$ref: '#/components/messages/queue'}
      lobby: {$ref: '#/components/messages/lobby'}
      announcement: {$ref: '#/components/messages/announcement'}
      gone: {$ref: '#/components/messages/gone'}
      heat: {$ref: '#/components/messages/heat'}
operations:
  subscribe:
    action: receive
    title: Client frames
    description: |
      Each request has an `id` of your choice, which the response echoes. A second subscription to the same resource replaces the
      first.
    channel: {$ref: '#/channels/live'}
    messages:
    - {$ref: '#/channels/live/messages/subscribeEvent'}
    - {$ref: '#/channels/live/messages/subscribeStock'}
    - {$ref: '#/channels/live/messages/subscribeSettings'}
    - {$ref: '#/channels/live/messages/subscribeHolder'}
    - {$ref: '#/channels/live/messages/subscribeHold'}
    - {$ref: '#/channels/live/messages/subscribeEntry'}
    - {$ref: '#/channels/live/messages/subscribeTicket'}
    - {$ref: '#/channels/live/messages/unsubscribe'}
    - {$ref: '#/channels/live/messages/focus'}
    - {$ref: '#/channels/live/messages/priority'}
    - {$ref: '#/channels/live/messages/auth'}
    - {$ref: '#/channels/live/messages/batch'}
  tell:
    action: send
    title: Server frames
    channel: {$ref: '#/channels/live'}
    messages:
    - {$ref: '#/channels/live/messages/snapshot'}
    - {$ref: '#/channels/live/messages/recovered'}
    - {$ref: '#/channels/live/messages/delta'}
    - {$ref: '#/channels/live/messages/areas'}
    - {$ref: '#/channels/live/messages/binary'}
    - {$ref: '#/channels/live/messages/counts'}
    - {$ref: '#/channels/live/messages/stale'}
    - {$ref: '#/channels/live/messages/fresh'}
    - {$ref: '#/channels/live/messages/settings'}
    - {$ref: '#/channels/live/messages/holder'}
    - {$ref: '#/channels/live/messages/hold'}
    - {$ref: '#/channels/live/messages/waitlist'}
    - {$ref: '#/channels/live/messages/queue'}
    - {$ref: '#/channels/live/messages/lobby'}
    - {$ref: '#/channels/live/messages/announcement'}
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
      Any [HTTP API](/docs/api/) call can also be sent as a frame. Many calls can be in flight at once. Each response is sent as
      soon as it is ready, so responses can arrive out of order.

      This example sells two seats at the event that [the first guide](/docs/guides/first-seat) puts on sale. Save it as `sell.mjs`
      and run `node sell.mjs` with Node 26 or later, or paste it into the browser console on the server's page.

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
      | calls in flight | 1,024, totalling 4 MiB. The server reads further frames when a call completes. If none completes within a second, further calls get 503 `overloaded` until one does |
      | size | the same as for an [HTTP body](/docs/api/errors#too_large) (413 `too_large`). A frame over 2 MiB closes the websocket |
      | HTTP only | [uploads, streams and anything other than JSON](/docs/api/errors#http_only) |
      | a client that stops reading | is disconnected after 5 s, or sooner if its unread responses exceed its [share of memory](/docs/reference/guarantees#shared-budgets) |

      - **Invalid frames** get 400 `bad_request`, with the invalid field in `field`. The response has no `id` if the call had none,
        or used one that is already in flight.
      - **Holder.** If the handshake has a `Usher-Holder` header, for example from an authenticating proxy, all calls act for that
        holder. A proxy that allows only some API paths cannot filter websocket calls; disable them with
        [`--no-calls`](/docs/reference/configuration#callers).
      - **On shutdown**, a node rejects new calls with 503 `closing`, completes those in flight within 15 s, and closes with code
        4000. A call that got no response may have taken effect, so retry it with the same idempotency key.
      - **Nodes with `--no-calls`** respond to the first call with the error `bad_request`. Fall back to HTTP.
      - **Metrics** count calls as HTTP requests.

      To send many calls at once over HTTP, use [`POST /v1/batch`](/docs/api/batch).
    channel: {$ref: '#/channels/live'}
    messages: [{$ref: '#/channels/live/messages/call'}]
    reply:
      channel: {$ref: '#/channels/live'}
      messages: [{$ref: '#/channels/live/messages/answer'}]
  answer:
    action: send
    title: Call responses
    channel: {$ref: '#/channels/live'}
    messages: [{$ref: '#/channels/live/messages/answer'}]
components:
  messages:
    subscribeEvent:
      title: Subscribe to an event
      summary: 'The server responds with a `snapshot`, or with `recovered` if `since` was given, and then sends a `delta` for each change.'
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
              through: {type: string, description: 'The last event of a [span](#spans-and-packages) that begins with `event_id`.'}
              package: {type: string, description: 'The name of a [package](#spans-and-packages) of the event''s series.'}
              since:
                type: object
                description: Your last known state, when resuming after a disconnect or a gap.
                additionalProperties: false
                required: [epoch, version]
                properties:
                  epoch: {type: string}
                  version: {type: integer, format: int64}
              heat: {type: boolean, default: false, description: 'Also send the seats'' [heat](#heat).'}
      examples: [{name: again, payload: {id: 1, subscribe: {event_id: 'metalist:2030-05-01:19:30', since: {epoch: 0b2c63ec5ad843c7a2ddc4f6a4d7b4a1, version: 7}}}}]
    subscribeStock:
      title: Subscribe to a stock
      summary: 'The server responds with the `counts` of all items, and then sends [those that change](#counts-of-a-stock).'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe:
            type: object
            additionalProperties: false
            required: [stock_id]
            properties:
              stock_id: {$ref: 'openapi.yaml#/components/schemas/StockID'}
      examples: [{name: stock, payload: {id: 1, subscribe: {stock_id: shop}}}]
    subscribeSettings:
      title: Subscribe to an event's settings
      summary: 'The server responds with a `settings` frame, and sends another when [prices, dates or rules change](#prices-dates-and-cancellations), the status of a ticket type changes, or the event is cancelled.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe:
            type: object
            additionalProperties: false
            required: [event_id, topic]
            properties:
              event_id: {$ref: 'openapi.yaml#/components/schemas/EventID'}
              topic: {type: string, const: settings}
      examples: [{name: settings, payload: {id: 6, subscribe: {event_id: 'metalist:2030-05-01:19:30', topic: settings}}}]
    subscribeHolder:
      title: Subscribe to a holder
      summary: 'The server responds with a `holder` frame, and sends another when [something of the holder changes](#a-holders-tickets).'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe:
            type: object
            additionalProperties: false
            required: [event_id, topic, holder_id]
            properties:
              event_id: {$ref: 'openapi.yaml#/components/schemas/EventID'}
              topic: {type: string, const: holder}
              holder_id: {type: string, description: 'It must match a buyer''s token, and the `Usher-Holder` header of the handshake.'}
      examples: [{name: holder, payload: {id: 7, subscribe: {event_id: 'metalist:2030-05-01:19:30', topic: holder, holder_id: ada}}}]
    subscribeHold:
      title: Subscribe to a hold
      summary: 'The server responds with a `hold` frame, and sends another whenever the `status`, `expires_at` or `payment` changes, even after the hold has ended. With a buyer''s token, subscribing accepts a hold that a waiting room has made for them.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe: {type: object, additionalProperties: false, required: [hold_id], properties: {hold_id: {type: string}}}
      examples: [{name: hold, payload: {id: 2, subscribe: {hold_id: hold_7f3k}}}]
    subscribeEntry:
      title: Subscribe to a waiting list entry
      summary: 'The server responds with the entry in a `waitlist` frame. It sends another when the party is offered seats, and when the offer is booked or expires.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe: {type: object, additionalProperties: false, required: [entry_id], properties: {entry_id: {type: string}}}
      examples: [{name: entry, payload: {id: 5, subscribe: {entry_id: wait_3m8k}}}]
    subscribeTicket:
      title: Subscribe to a waiting room place
      summary: 'The server responds with the place in a `queue` frame, and sends more as the place changes.'
      payload:
        type: object
        additionalProperties: false
        required: [id, subscribe]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          subscribe: {type: object, additionalProperties: false, required: [ticket], properties: {ticket: {type: string}}}
      examples: [{name: ticket, payload: {id: 3, subscribe: {ticket: tick_9x2m}}}]
    unsubscribe:
      title: Unsubscribe
      summary: 'Ends the subscription to one event, stock, topic, hold, entry or ticket. The server responds with `ok`.'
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
              event_id: {$ref: 'openapi.yaml#/components/schemas/EventID', description: The event to unsubscribe from.}
              topic: {type: string, enum: [settings, holder], description: 'With `event_id`. Without it, the subscription to the seats ends.'}
              holder_id: {type: string, description: As in the subscription.}
              through: {type: string, description: As in the subscription.}
              package: {type: string, description: As in the subscription.}
              stock_id: {type: string}
              hold_id: {type: string}
              entry_id: {type: string}
              ticket: {type: string}
      examples: [{name: event, payload: {id: 4, unsubscribe: {event_id: 'metalist:2030-05-01:19:30'}}}]
    focus:
      title: Set the focus
      summary: 'Reports what the client is viewing in an event: seats, a section, or nothing. The server responds with `ok`.'
      description: |
        Setting a focus counts the connection as a viewer, and does not require a subscription. A connection has one focus per
        event. It lasts until it is replaced, the client sends `unsubscribe`, or the connection closes. If the subscription has
        `heat`, the client receives at most one update of its focus for each second; for several seats, these give the highest viewer
        count and the lowest chance. After an error, the previous focus remains. Frames that follow the `ok` refer to the new focus.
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
              section: {type: string, description: 'An alternative to `seat_ids`.'}
      examples: [{name: seat, payload: {id: 7, focus: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1]}}}]
    priority:
      title: Set the priority
      summary: 'Says how much the client needs a current seat map, and brings that up to date. The server responds with `ok`.'
      description: |
        Send `low` while the buyer waits or pays, or the page is hidden. A [crowded server](#update-rate) then updates the map up to five
        times less often, in favor of buyers who are choosing seats. Each subscription to seats begins as `normal`. Without one, the
        frame has no effect.
      payload:
        type: object
        additionalProperties: false
        required: [id, priority]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          priority:
            type: object
            additionalProperties: false
            required: [event_id, level]
            properties:
              event_id: {type: string, description: 'An event''s id, or the name of the map of [a span or a package](#spans-and-packages).'}
              level: {type: string, enum: [normal, low]}
      examples: [{name: low, payload: {id: 8, priority: {event_id: 'metalist:2030-05-01:19:30', level: low}}}]
    auth:
      title: Authenticate
      summary: 'Sends a key''s secret or a buyer token. The server responds with `ok` and the `caller`, or with the error `unauthenticated`, which leaves the connection unchanged.'
      description: |
        The connection then acts as that caller. If the caller has changed, subscriptions to holds and waiting room places end with
        an `error`.
      payload:
        type: object
        additionalProperties: false
        required: [id, auth]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          auth: {type: object, additionalProperties: false, required: [token], properties: {token: {type: string}}}
      examples: [{name: token, payload: {id: 1, auth: {token: eyJhbGciOi…}}}]
    batch:
      title: Several requests
      summary: 'Up to 64 of the other client frames, but no calls. They are handled in order, and each gets its own response and counts toward the rate limit. The batch itself gets a response only if it is malformed.'
      payload:
        type: object
        additionalProperties: false
        required: [id, batch]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          batch: {type: array, minItems: 1, maxItems: 64, items: {type: object}}
      examples: [{name: opening, payload: {id: 3, batch: [{id: 1, auth: {token: eyJhbGciOi…}}, {id: 2, subscribe: {event_id: 'metalist:2030-05-01:19:30'}}]}}]
    recognised:
      title: Authenticated
      summary: 'The response to `auth`. `caller` is the same as in [`GET /v1/caller`](/docs/api/keys#identify-the-caller).'
      payload:
        type: object
        required: [id, ok, caller]
        properties:
          id: {type: integer, format: int64}
          ok: {type: boolean}
          caller: {$ref: 'openapi.yaml#/components/schemas/Caller'}
      examples: [{name: buyer, payload: {id: 1, ok: true, caller: {trusted: false, role: buyer, key_id: key_d2f6k3x7q4ma, name: web-shop, holder_id: ada, venues: [metalist], expires_at: '2026-12-24T12:00:00Z'}}}]
    token:
      title: Token expiry
      summary: 'Sent one minute before your token expires, and again when it has expired. For a token valid for less than five minutes, the first is sent when a fifth of its lifetime remains.'
      payload:
        type: object
        required: [auth]
        properties:
          auth:
            type: object
            required: [status]
            properties:
              status: {type: string, enum: [ending, ended]}
              ends_in: {type: integer, description: 'Seconds remaining. Only with `ending`.'}
              reason: {type: string, description: 'A human-readable reason. Only with `ended`.'}
      examples:
      - {name: ending, payload: {auth: {status: ending, ends_in: 60}}}
      - {name: ended, payload: {auth: {status: ended, reason: 'the caller could not be authenticated: the key key_d2f6k3x7q4ma (web-shop) is revoked'}}}
    call:
      title: A call
      summary: Makes an API call.
      payload:
        type: object
        additionalProperties: false
        required: [call]
        properties:
          id: {type: integer, format: int64, minimum: 0, description: An integer that is unique among the calls in flight.}
          call: {type: string, description: 'Method, path and query, as in HTTP.'}
          body: {description: The request body.}
          idempotency_key: {type: string, description: 'Equivalent to the [`Idempotency-Key`](/docs/api/#idempotency) header. Keys are shared with HTTP, so you can retry an interrupted call there.'}
          headers: {type: object, additionalProperties: {type: string}, description: 'Other headers, such as `{"Admission-Token":"…","Usher-Holder":"ann"}`.'}
      examples: [{name: hold, payload: {id: 7, call: POST /v1/reservations, body: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-1], holder_id: ann}, idempotency_key: order-1}}]
    answer:
      title: A call response
      summary: 'Carries the HTTP `status` and `body`. If the call was rejected, `body` is the [problem](/docs/api/errors).'
      payload:
        type: object
        required: [status]
        properties:
          id: {type: integer, format: int64, description: 'The call''s `id`. Absent if the call had none, or used one that is already in flight.'}
          status: {type: integer}
          headers: {type: object, additionalProperties: {type: string}, description: '`X-Request-Id`, and any `Location`, `Retry-After`, `ETag`, `Allow`, `Link` and `Usher-…` headers of the response.'}
          body: {description: 'Absent for 204 and 304.'}
      examples: [{name: held, payload: {id: 7, status: 201, headers: {Location: /v1/reservations/hold_7f3k, X-Request-Id: JX4QW7ZK2M5TRB3D}, body: {hold_id: hold_7f3k}}}]
    ok:
      title: Done
      summary: The request with this `id` succeeded.
      payload: {type: object, required: [id, ok], properties: {id: {type: integer, format: int64}, ok: {type: boolean}}}
      examples: [{name: ok, payload: {id: 4, ok: true}}]
    error:
      title: Refused
      summary: A request was rejected.
      payload:
        type: object
        required: [error]
        properties:
          id: {type: integer, format: int64, description: Absent if the request had no valid `id`.}
          error:
            type: object
            required: [code, message]
            properties:
              code: {type: string, description: 'One of the [API error codes](/docs/api/errors).'}
              message: {type: string, description: Human-readable text.}
      examples: [{name: unknown, payload: {id: 5, error: {code: unknown_event, message: 'unknown event: hall:2030-05-01'}}}]
    snapshot:
      title: All seats
      summary: 'The [state of all seats](#seat-maps), sent in response to a subscription. It is sent again whenever it is smaller than the equivalent delta.'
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
              epoch: {type: string, description: 'The epoch of the version, for use in `since`.'}
              version: {type: integer, format: int64}
              seats: {type: string, description: 'Base64, two bits per seat.'}
              'n': {type: integer, description: 'The number of seats. Only for a span or a package.'}
              areas: {$ref: '#/components/schemas/FreePlaces', description: 'All standing areas, as pairs of chart index and free places. Absent if there are none.'}
      examples: [{name: hall, payload: {id: 1, snapshot: {event_id: 'hall:2030-05-01', epoch: 0b2c63ec5ad843c7a2ddc4f6a4d7b4a1, version: 6, seats: AAQAAA==, areas: [[0, 120]]}}}]
    recovered:
      title: Subscription recovered
      summary: 'The response to a subscription with `since`. It is followed by the changes from there to `version`.'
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
              from: {type: integer, format: int64, description: The version that the delta applies to.}
              to: {type: integer, format: int64, description: The version after applying the delta.}
              seats:
                type: array
                description: 'Pairs of a seat''s chart index and its new state.'
                items: {type: array, minItems: 2, maxItems: 2, items: {type: integer}}
              areas: {$ref: '#/components/schemas/FreePlaces', description: 'The areas that changed, as in `snapshot`. Absent if none did.'}
      examples: [{name: held, payload: {delta: {event_id: 'hall:2030-05-01', from: 6, to: 7, seats: [[17, 1]]}}}]
    areas:
      title: Standing areas
      summary: Follows a [binary frame](#binary-frames), which cannot carry areas.
      payload:
        type: object
        required: [areas]
        properties:
          areas:
            type: object
            required: [event_id, to, areas]
            properties:
              event_id: {type: string}
              from: {type: integer, format: int64, description: 'Absent if `areas` lists every area, as it does after a snapshot.'}
              to: {type: integer, format: int64}
              areas: {$ref: '#/components/schemas/FreePlaces'}
      examples: [{name: pit, payload: {areas: {event_id: 'hall:2030-05-01', from: 6, to: 7, areas: [[0, 119]]}}}]
    counts:
      title: Free units
      summary: 'The [counts of a stock](#counts-of-a-stock): all items if the frame has an `id`, and otherwise the changed ones.'
      payload:
        type: object
        required: [stock_id, counts]
        properties:
          id: {$ref: '#/components/schemas/ID'}
          stock_id: {type: string}
          counts: {$ref: 'openapi.yaml#/components/schemas/Counts'}
      examples: [{name: socks, payload: {stock_id: shop, counts: {socks: 48}}}]
    binary:
      title: Seats in a binary frame
      summary: 'With `usher.v1.bin`, [binary frames](#binary-frames) replace `snapshot` and `delta`.'
      contentType: application/octet-stream
      payload: {type: string, format: binary}
    stale:
      title: The map may be stale
      summary: 'The node has not heard from a leader for `seconds`.'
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
    settings:
      title: An event's settings
      payload:
        type: object
        required: [settings]
        properties:
          id: {type: integer, format: int64, description: Only in the response to the subscription.}
          settings:
            type: object
            required: [event_id, epoch, settings_version]
            properties:
              event_id: {type: string}
              epoch: {type: string, description: The version counts within this epoch.}
              settings_version: {type: integer}
              cancelled: {type: boolean, description: 'A cancellation does not change `settings_version`.'}
              limited_types:
                type: object
                additionalProperties: {type: string}
                description: 'The status of each ticket type that has dates or a cap, and is not reserved: `upcoming`, `on_sale`, `sold_out` or `ended`.'
              event: {type: object, description: 'The [event](/docs/api/events#event) at that version.'}
              spread_seconds: {type: integer, description: 'Without `event`: if you must read it, do so at a random time within this many seconds.'}
      examples: [{name: first, payload: {id: 6, settings: {event_id: 'hall:2030-05-01', epoch: 0b2c63ec5ad843c7a2ddc4f6a4d7b4a1, settings_version: 2, spread_seconds: 1}}}]
    holder:
      title: What a holder has
      payload:
        type: object
        required: [id, holder]
        properties:
          id: {type: integer, format: int64, description: That of the subscription.}
          holder:
            type: object
            required: [event_id, holder_id, holds, bookings, entries]
            properties:
              event_id: {type: string}
              holder_id: {type: string}
              holds: {type: object, additionalProperties: {type: string}, description: 'The revision of each active hold, by `hold_id`.'}
              bookings: {type: object, additionalProperties: {type: string}, description: 'The revision of each booking, by `booking_id`. Cancelled ones are included.'}
              entries: {type: object, additionalProperties: {type: string}, description: 'The revision of the newest waiting list entry, by `entry_id`.'}
              truncated: {type: boolean, description: 'The holder has had more than 100 holds or bookings at once, and older ones are missing.'}
      examples: [{name: offer, payload: {id: 7, holder: {event_id: 'hall:2030-05-01', holder_id: ada, holds: {hold_7f3k: q1LmXw3dT0aB}, bookings: {}, entries: {wait_3m8k: Zk3PZ8u-c9Qe}}}}]
    hold:
      title: A hold
      payload:
        type: object
        required: [hold]
        properties:
          id: {type: integer, format: int64, description: Only in the response to the subscription.}
          hold:
            type: object
            required: [hold_id, status, server_time]
            properties:
              hold_id: {type: string}
              status: {type: string, enum: [held, paying, booked, released, expired]}
              expires_at: {type: string, format: date-time, description: When the hold expires or ended. Absent once it is booked.}
              server_time: {type: string, format: date-time, description: The log's clock. Base countdowns on it.}
              payment: {$ref: '#/components/schemas/FollowedPayment'}
              replaced_by: {type: string, description: 'Set if the hold was released by a [change](/docs/api/reservations#change-a-hold). Subscribe to this hold next.'}
      examples: [{name: held, payload: {id: 2, hold: {hold_id: hold_7f3k, status: held, expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:00:00Z'}}}]
    waitlist:
      title: A waiting list entry
      payload:
        type: object
        required: [waitlist]
        properties:
          id: {type: integer, format: int64, description: Only in the response to the subscription.}
          waitlist: {$ref: 'openapi.yaml#/components/schemas/WaitlistEntry'}
      examples: [{name: offered, payload: {waitlist: {entry_id: wait_3m8k, event_id: 'metalist:2030-05-01:19:30', holder_id: ada, quantity: 2, status: offered, joined_at: '2030-04-01T10:00:00Z', hold_id: hold_7f3k, offer_expires_at: '2030-04-03T18:15:00Z'}}}]
    queue:
      title: A place in a waiting room
      description: |
        | change | is sent |
        |---|---|
        | a state change, an admission, a pause or resumption, a milestone, a deferred guest's first `position`, a changed `request` or `hold_id` | within a second |
        | a new position | on every change for the first 100; every second up to 1,000; every 5 s up to 10,000; every 15 s beyond |
        | a new estimate or pace | every 15 s |

        Frames are sent only when something has changed. Without a leader, the last known state remains. `expired` and `left` are
        final. `admission_token` is sent only to subscribers of that ticket. A [deferred guest](/docs/api/waiting-room#join-the-queue)
        is `waiting`, with the `reason` `network_limit` and no `position`.
      payload:
        type: object
        required: [queue]
        properties:
          id: {type: integer, format: int64, description: Only in the response to the subscription.}
          queue: {$ref: '#/components/schemas/FollowedPlace'}
      examples: [{name: near, payload: {queue: {ticket: tick_9x2m, event_id: 'hall:2030-05-01', state: waiting, position: 100, ahead: 99, milestone: next_100, rate_per_minute: 600, entrant: 5f0c, phase: line, server_time: '2026-12-24T10:00:00Z'}}}]
    lobby:
      title: The lobby
      summary: 'Sent at most every 2 s, and less often if more than 1,000 people follow the lobby on one server. It is a single shared frame. It has no `ticket`: it applies to all tickets in the lobby of its `event_id` and `line_id`, and leaves their other fields unchanged.'
      payload:
        type: object
        required: [queue]
        properties:
          queue:
            type: object
            required: [event_id, state, phase, rate_per_minute, server_time]
            properties:
              event_id: {type: string}
              line_id: {type: string, description: 'As in the places of a channel''s line. Absent for the general line.'}
              state: {type: string, const: lobby}
              phase: {type: string, enum: [before, drawing, line]}
              opens_at: {type: string, format: date-time}
              in_lobby: {type: integer, description: The number of people in the lobby.}
              rate_per_minute: {type: integer}
              paused: {type: boolean}
              paused_reason: {type: string}
              message: {type: string, description: The message to everybody who waits.}
              server_time: {type: string, format: date-time}
      examples: [{name: lobby, payload: {queue: {event_id: 'hall:2030-05-01', state: lobby, phase: before, opens_at: '2026-12-24T10:30:00Z', in_lobby: 48211, rate_per_minute: 0, server_time: '2026-12-24T10:00:00Z'}}}]
    announcement:
      title: A message to the line
      summary: 'Sent as a single shared frame when the [message to everybody who waits](/docs/reference/waiting-room#messages-to-those-who-wait) changes. It replaces `message` in the places of all tickets of its `event_id` and `line_id` that are `waiting`. The lobby gets the message in its own frame.'
      payload:
        type: object
        required: [announcement]
        properties:
          announcement:
            type: object
            required: [event_id, message, server_time]
            properties:
              event_id: {type: string}
              line_id: {type: string, description: 'As in the places of a channel''s line. Absent for the general line.'}
              message: {type: string, description: 'Plain text. Empty if the message was withdrawn.'}
              server_time: {type: string, format: date-time}
      examples: [{name: announcement, payload: {announcement: {event_id: 'hall:2030-05-01', message: The stalls are sold out., server_time: '2026-12-24T10:00:00Z'}}}]
    gone:
      title: A ticket that is gone
      summary: The final frame for a ticket that no longer exists because the server was restored from an earlier backup.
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
      title: Heat
      summary: 'For subscriptions with `heat`: first the `classes` of all seats and sections, then changes and the client''s own focus.'
      description: |
        [Heat](/docs/api/events#read-the-heat) is approximate and local to the node you are connected to.

        - **Classes** range from 0 (quiet) to 7, with four bits per seat: seat *i* is in byte ⌊*i*/2⌋, starting at bit 4·(*i* mod
          2). The score is decayed attempts plus viewers. A score below 1 is class 0; class 1 starts at 1, class 2 at 4, and the
          following classes at 16, 64, … up to 4,096. A section's score is 16 times that of its average seat.
        - **Changes** are collected at most once a second, with up to 512 seats: the hottest changed seats and some of the others. The
          rest follow in later frames. `classes` can be sent again at any time, and replaces all previous state.
        - **Slow readers** lose heat frames first. Heat is not queued while the connection's queue is at least half full, and it
          never displaces seat frames.
      payload:
        type: object
        required: [heat]
        properties:
          heat:
            type: object
            required: [event_id]
            properties:
              event_id: {type: string}
              classes: {type: string, description: 'The classes of all seats, in base64.'}
              sections:
                type: array
                description: 'With `classes`: the classes of all sections, in chart order. Otherwise, pairs of a section''s index and its new class. Absent if empty.'
                items: {oneOf: [{type: integer}, {type: array, minItems: 2, maxItems: 2, items: {type: integer}}]}
              seats:
                type: array
                description: 'Pairs of a seat''s index and its new class. Absent if empty.'
                items: {type: array, minItems: 2, maxItems: 2, items: {type: integer}}
              viewers: {type: integer, description: Connections whose focus is in the event.}
              focus:
                type: object
                description: The heat of the client's own focus.
                required: [viewers, chance]
                properties:
                  viewers: {type: integer, description: Connections with the same focus.}
                  chance: {type: number, description: The probability that one more buyer gets the seat now.}
      examples:
      - {name: all, payload: {heat: {event_id: 'hall:2030-05-01', classes: AAAFAA==, sections: [0, 3], viewers: 2210}}}
      - {name: change, payload: {heat: {event_id: 'hall:2030-05-01', seats: [[17, 5], [18, 0]], sections: [[1, 4]], viewers: 2214}}}
      - {name: focus, payload: {heat: {event_id: 'hall:2030-05-01', focus: {viewers: 1842, chance: 0.000543}}}}
  schemas:
    ID: {type: integer, format: int64, minimum: 0, description: Chosen by the client and echoed in the response.}
    FreePlaces:
      type: array
      description: 'Pairs of a standing area''s chart index and its free places.'
      items: {type: array, minItems: 2, maxItems: 2, items: {type: integer}}
    FollowedPayment:
      x-extends: HoldPayment
      x-without: [next]
      type: object
    FollowedRequest:
      x-extends: QueueRequest
      x-without: [adjacent]
      type: object
    FollowedPlace:
      x-extends: Place
      x-without: [redirect_url, request]
      type: object
      properties:
        request: {$ref: '#/components/schemas/FollowedRequest', description: 'What the admission should hold.'}
        milestone: {type: string, enum: [next_1000, next_100, next_10, next], description: 'Each is sent once per subscription.'}
