tags:
- name: Guests
  description: |
    With an event's `guest_checkout`, visitors buy without an account at a shop: the cluster issues their
    [buyer tokens](/docs/api/keys#buyer-tokens). Any node issues and checks tokens, codes and links, and none of them is stored.
    The buyers' page and the components make these calls by themselves.

    ## Where a guest can buy

    A guest's token lasts an hour and is for one venue. It has the limits and the bot protection of any buyer token. Each claim, quote
    and join of a queue or a waiting list is checked against the present settings of its events:

    | the event has | anonymous guest | confirmed guest |
    |---|---|---|
    | no `guest_checkout` | `guest_checkout_off` | `guest_checkout_off` |
    | `guest_checkout` | buys | buys |
    | `guest_checkout` and `confirm_email` | `confirmation_required` | buys |

    After a change of the settings, guests can still pay for what they hold or are offered, and read their orders. Those who may no
    longer buy get no new offer, and when their turn in a line comes, the place ends as `expired`, with the reason `not_eligible`.

    In a series' waiting room, a guest waits only for the nights that the token can buy. Set `confirm_email` on all of them: anonymous
    guests of one night cannot take the seats of another, but they lengthen the common line.
    In a room that spans venues, a guest queues and buys separately for each venue.

    ## One person, one place

    Anybody can become any number of anonymous guests. For a limit per holder or a fair draw, set `confirm_email`. A confirmed guest's
    `holder_id` is a keyed hash of the mailbox and the venue, and so is the same on every device. Letter case, a `+tag` and the dots
    in a name at Gmail make no difference. Somebody with several mailboxes still counts several times. Orders that were made
    anonymously stay with the anonymous guest.

    Guests' ids begin with `usher-guest-`. A shop's token with such a `sub` is rejected.

    ## The share of a network

    The guests of one network, which is an IPv4 address or an IPv6 /48, have [a share of an event](/docs/reference/waiting-room#guests-and-networks) together.
    Anonymous guests stop at half of it. The event's `limits.network_percent` replaces the 5 % below, and with 100 there is no bound.

    | of | a network's share | past the share |
    |---|---|---|
    | Unpaid seats and places | 5 % of the capacity, at least 30. A party that is alone in its network has only [the limit of one guest](/docs/api/reservations#limits-on-holds) | Claims and changes of holds get 429 [`network_limit`](/docs/api/errors#network_limit). An admission holds nothing, and has the `no_hold_reason` `network_limit`. A party on the waiting list is passed over. A [guaranteed turn](/docs/reference/waiting-room#deferred-tickets) waits |
    | Places in a line, with its lobby and admissions | 5 % of the people there, at least 14 | The guest is deferred: the place is `waiting`, with the `reason` `network_limit` and no `position` |
    | Waiting list entries | 5 % of the parties that wait, at least 14 | Joining gets `network_limit` |
    | [Idempotency keys](/docs/api/#idempotency) | 5 % of the event's keys | Writes with a new key get `network_limit`. Payments and releases still work |

    [Mail](/docs/api/mail#mail-that-visitors-cause) has limits of its own. Buyers with a shop's token, and staff, have no share. Neither
    have guests with a loopback or private IP address. Behind a private proxy that `--trusted-proxy` does not name,
    [guests get 403](/docs/reference/waiting-room#unknown-addresses).

    Staff can [list the networks](#list-the-networks-of-guests) that have the most, and [remove one](#remove-a-network).

    ## Can anybody buy?

    Once there are keys, a buyer needs a token from a shop or from guest checkout. [`GET /v1/events/{event_id}/sale-check`](#check-that-buyers-can-buy)
    tells an event's staff of any role whether there is a way to get one, and whether guests are protected from scripts.
    `warning` is the first of these that applies. `usher doctor` checks all events on sale for the first three.

    | `warning` | cause | `can_buy` |
    |---|---|---|
    | `no_prices` | An earlier release has stored the event with `guest_checkout` and without prices. Set them, or 0 | false |
    | `no_sign_in` | Keys are required, the event has no `guest_checkout`, and no valid `shop` key covers its venue | false |
    | `codes_need_mail` | Guests must confirm an address, but the node sends no mail | false, unless a shop can sell |
    | `tickets_not_mailed` | Guests can buy, but the node sends no mail | true |
    | `unknown_addresses` | Most of the node's latest guests had a loopback or private IP address, so no network's share applies. Before guests have come, the node judges by this request. Behind a proxy that marks its requests, guests are refused instead. Name your proxy in `--trusted-proxy` | true |
    | `anonymous_guests` | The event has `guest_checkout` without `confirm_email`, so a script with many IP addresses can hold the seats or win a draw | true |
    | `presale_prices_unused` | A presale with `all_seats` has not ended, and [sells at the general prices](/docs/reference/events#presales) although its channel has prices | true |

    Usher cannot tell whether a shop is really running with its key.

paths:
  /v1/guests:
    post:
      operationId: guestToken
      tags: [Guests]
      x-right: see
      summary: Get a guest's token
      description: |
        | besides `event_id`, send | to get the token of |
        |---|---|
        | nothing | A new, anonymous guest, if such a guest may buy at the event |
        | `refresh_token` | The same guest as before. This succeeds for any published event of the venue, whatever its settings, so that guests can always read their orders. Compare `confirmed` with the event's `confirm_email` |
        | `email`, `challenge` and `code` | The confirmed guest with this address. A challenge allows [5 wrong codes](/docs/operations/security#rate-limits) |

        An invalid `Authorization` header is ignored, and an invalid `refresh_token` gets `unauthenticated`. The bot check comes when
        the guest joins or holds.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GuestRequest'}
            example: {event_id: 'metalist:2030-05-01:19:30'}
      responses:
        '201':
          description: The token
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GuestToken'}
              example: {token: eyJhbGciOi…, expires_at: '2030-04-01T11:00:00Z', holder_id: usher-guest-a7k2m9x4q1c8v5b3n6t0r2wg, refresh_token: usher-guest-a7k2…, confirmed: false}
      x-errors: [unauthenticated, guest_checkout_off, confirmation_required, code_invalid, unknown_event]
  /v1/guests/codes:
    post:
      operationId: sendGuestCode
      tags: [Guests]
      x-right: see
      summary: Send a confirmation code
      description: |
        Mails a code of 6 digits, which is valid with the response's `challenge` for 10 minutes. Requests are
        [limited](/docs/operations/security#rate-limits) by recipient and by IP address, and count as
        [mail that visitors cause](/docs/api/mail#mail-that-visitors-cause). If the server has a bot check for joins or holds, each
        recipient needs a solution.
      parameters:
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GuestCodeRequest'}
            example: {event_id: 'metalist:2030-05-01:19:30', email: ada@example.org}
      responses:
        '202':
          description: The code is being sent
          headers:
            Usher-Check: {$ref: '#/components/headers/Check'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GuestChallenge'}
              example: {challenge: Q3ZK7M…, expires_at: '2030-04-01T10:10:00Z'}
      x-errors: [guest_checkout_off, check_required, unknown_event, mail_off]
  /v1/guests/links:
    post:
      operationId: openLink
      tags: [Guests]
      x-right: see
      summary: Open a mailed link
      description: |
        Exchanges the link in a [message](/docs/api/mail) for a token that lasts 15 minutes. Call it again to renew the token.

        | link | works | its token reaches |
        |---|---|---|
        | To an order, also one from the counter or a shop | Until the booking's `email` is corrected or erased, or any of its tickets is [reissued](/docs/api/bookings#reissue-tickets) | `GET /v1/bookings/{booking_id}` with its `/tickets` and `/resale`, and what is public. Everything else is `forbidden` |
        | To an offer from the waiting list | While the offer is open, and for an hour after it was booked, unless the guest's tickets there were reissued. Never if the guest has another booking there without that address | All that the guest may do at that event |
        | To a turn in a [ballot](/docs/guides/presale) | While the admission lasts and has that address. Then while the guest has a hold there, and for an hour after a booking, unless the address was corrected or erased, or the guest's tickets there were reissued. Never if the guest has a booking there without that address, unless they have confirmed it | All that the guest may do at the venue's nights that they wait for, with the channel of their line |
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/MailedLink'}
            example: {link: book_9x2m.4hq7…}
      responses:
        '201':
          description: The token
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LinkToken'}
              example: {token: eyJhbGciOi…, expires_at: '2030-04-01T10:15:00Z', holder_id: ada, event_id: 'metalist:2030-05-01:19:30', booking_id: book_9x2m}
      x-errors: [link_invalid]
  /v1/guests/secret/rotate:
    post:
      operationId: rotateGuestSecret
      tags: [Guests]
      x-right: govern
      summary: Rotate the guests' secret
      description: |
        Replaces the secret that signs guests' tokens, refresh tokens, codes and mailed links. Holder ids and tickets stay the same.

        Only one previous secret is kept, so a rotation ends the overlap of the one before. Send an `Idempotency-Key`, which is
        remembered until the next rotation.
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GuestSecretRotation'}
            example: {overlap_seconds: 0}
      responses:
        '200':
          description: The secret is replaced
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GuestSecret'}
              example: {revision: 2, created_at: '2030-04-01T10:00:00Z'}
      x-errors: [idempotency_mismatch]
  /v1/events/{event_id}/sale-check:
    get:
      operationId: checkSale
      tags: [Guests]
      x-right: read-door
      summary: Check that buyers can buy
      description: Says whether buyers [can get a token](#can-anybody-buy) for the event, and whether its guests are protected from scripts. It ignores whether the event is published and on sale.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The result
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SaleCheck'}
              example: {can_buy: false, warning: no_sign_in}
      x-errors: [unknown_event]
  /v1/events/{event_id}/networks:
    get:
      operationId: listNetworks
      tags: [Guests]
      x-right: read
      summary: List the networks of guests
      description: |
        Returns the 20 networks whose guests have the most of the event, and [the share](#the-share-of-a-network) of one network.
        A network that has only queue tickets is listed once it has 5 in one line. A campus or a mobile carrier can be one network too.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      responses:
        '200':
          description: The networks
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NetworkList'}
              example: {network_percent: 5, places_share: 100, queue_share: 14, items: [{network_id: net_1a2b3c4d, held_places: 48, queued: 5, inside: 2, deferred: 1993, waitlisted: 0}]}
      x-errors: [unknown_event]
  /v1/events/{event_id}/networks/{network_id}:
    delete:
      operationId: removeNetwork
      tags: [Guests]
      x-right: run
      summary: Remove a network
      description: |
        Ends what the guests of a network have of the event: their waiting list entries, their queue tickets in all lines of its
        waiting room, which a series may share, and their unpaid holds. A hold with several events is released as a whole.
        Bookings stay, and so do holds that are being paid for. The call is recorded in the audit log.

        The network is not banned: its guests can come back, behind everybody who waits. A retry with the `Idempotency-Key` of a
        completed removal removes nothing, and its counts are 0.
      parameters:
      - {$ref: '#/components/parameters/EventID'}
      - {name: network_id, in: path, required: true, description: 'From the list of networks.', schema: {type: string}, example: net_1a2b3c4d}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '200':
          description: What has ended, and what was kept
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RemovedNetwork'}
              example: {holds: 11, queued: 2000, waitlisted: 0, holds_kept: 1}
      x-errors: [unknown_event]

components:
  schemas:
    GuestRequest:
      type: object
      additionalProperties: false
      required: [event_id]
      properties:
        event_id: {type: string}
        refresh_token: {type: string, description: 'From an earlier response for the same venue. Ignored if there is a `code`.'}
        email: {type: string, description: 'The address to which the code was sent.'}
        challenge: {type: string}
        code: {type: string, description: 'In the digits of any script. Spaces and dashes are ignored.'}
    GuestToken:
      type: object
      required: [token, expires_at, holder_id, refresh_token, confirmed]
      properties:
        token: {type: string}
        expires_at: {type: string, format: date-time}
        holder_id: {type: string}
        refresh_token: {type: string, description: 'Valid for 400 days. Keep the newest one for each venue, as a secret.'}
        confirmed: {type: boolean, description: 'The guest has confirmed an address.'}
    GuestCodeRequest:
      type: object
      additionalProperties: false
      required: [event_id, email]
      properties:
        event_id: {type: string}
        email: {type: string, maxLength: 254, description: 'One plain address in ASCII, without a name, quotes or comments. Write an international domain as `xn--…`.'}
        language: {type: string, maxLength: 35, description: 'By default, the first in `Accept-Language`. So it is for a guest''s bookings and waiting list entries.'}
    GuestChallenge:
      type: object
      required: [challenge, expires_at]
      properties:
        challenge: {type: string}
        expires_at: {type: string, format: date-time}
    MailedLink:
      type: object
      additionalProperties: false
      required: [link]
      properties:
        link: {type: string, description: 'What follows `#order=` or `#offer=` in the URL.'}
    LinkToken:
      type: object
      required: [token, expires_at, holder_id, event_id]
      properties:
        token: {type: string}
        expires_at: {type: string, format: date-time}
        holder_id: {type: string}
        event_id: {type: string, description: 'For a booking over several events, the first.'}
        booking_id: {type: string, description: 'Only for an order.'}
        entry_id: {type: string, description: 'Only for an offer.'}
        ticket: {type: string, description: 'The queue ticket. Only for a turn in a ballot.'}
        email: {type: string, description: 'The address to which the link was sent. Only for a turn in a ballot, or a renewal.'}
        renewal: {$ref: '#/components/schemas/RenewalOffer', description: 'Only for a renewal. The token can change, release and pay for its hold, and then works like that of an order. It reaches nothing else of the holder.'}
    GuestSecretRotation:
      type: object
      additionalProperties: false
      properties:
        overlap_seconds: {type: integer, minimum: 0, maximum: 63072000, default: 31536000, description: 'How long the previous secret is still accepted. The default is a year, for the links in buyers'' mail. Use 0 after a leak.'}
    GuestSecret:
      type: object
      required: [revision, created_at]
      properties:
        revision: {type: integer}
        created_at: {type: string, format: date-time}
        old_secret_expires_at: {type: string, format: date-time, description: 'Absent if there is no overlap.'}
    SaleCheck:
      type: object
      required: [can_buy]
      properties:
        can_buy: {type: boolean}
        warning: {type: string, enum: [no_prices, no_sign_in, codes_need_mail, tickets_not_mailed, unknown_addresses, anonymous_guests, presale_prices_unused], description: 'The most urgent one.'}
        unknown_addresses: {type: boolean, description: 'The warning of this name applies, even if `warning` is another. Absent when false.'}
        anonymous_guests: {type: boolean, description: 'The warning of this name applies, even if `warning` is another. Absent when false.'}
        presale_prices_unused: {type: boolean, description: 'The warning of this name applies, even if `warning` is another. Absent when false.'}
    NetworkList:
      type: object
      required: [network_percent, items]
      properties:
        network_percent: {type: integer, description: 'The event''s `limits.network_percent`, or its default.'}
        places_share: {type: integer, description: 'How many unpaid seats and places one network may hold. Anonymous guests stop at half. Absent if there is no bound.'}
        queue_share: {type: integer, description: 'How many places one network may now have in the general line. Anonymous guests stop at half. Absent if there is no bound, or no waiting room.'}
        items: {type: array, maxItems: 20, items: {$ref: '#/components/schemas/Network'}, description: 'By the sum of their counts, the highest first.'}
    Network:
      type: object
      description: What the guests of one network have of an event.
      required: [network_id, held_places, queued, inside, deferred, waitlisted]
      properties:
        network_id: {type: string, description: 'A keyed hash, which does not reveal the IP address.'}
        held_places: {type: integer, description: 'Seats and places that are not paid yet.'}
        queued: {type: integer, description: 'Queue tickets in the lobby or in line, in all lines of the waiting room.'}
        inside: {type: integer, description: 'Queue tickets that are admitted and have not finished.'}
        deferred: {type: integer, description: 'Queue tickets that wait for a place, because the network has its share of a line or, with a guarantee, of the places.'}
        waitlisted: {type: integer, description: 'Parties that wait on the waiting list.'}
    RemovedNetwork:
      type: object
      required: [holds, queued, waitlisted, holds_kept]
      properties:
        holds: {type: integer, description: 'Released holds, without the offers that have ended with their admissions.'}
        queued: {type: integer, description: 'Ended queue tickets, including deferred ones.'}
        waitlisted: {type: integer, description: 'Parties that were taken off the waiting list.'}
        holds_kept: {type: integer, description: 'Holds that stay, because they are being paid for or are not complete yet.'}
