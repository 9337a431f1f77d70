# The meaning of each error code, and what a caller can do. TestErrorsAreDescribed compares status, title and
# retryable with the Go source.
#   of       which requests can return it without listing it: every, body (those with a body) or write
#   fields   example values for the fields that are specific to this error

# Requests
bad_request:
  status: 400
  title: Bad Request
  group: Requests
  of: every
  cause: 'A field, parameter or header is missing, unknown, duplicated or invalid. `field` names it, and `subcode` may say why.'
  do: 'Fix the request. Retrying it unchanged will fail again.'
  fields: {field: 'seat_ids[3]'}
idempotency_mismatch:
  status: 422
  title: The idempotency key was used for a different request
  group: Requests
  cause: 'The `Idempotency-Key` has already been used with a different body.'
  do: 'Use a new key for each new order. Reuse a key only to [retry](/docs/api/#idempotency) the same request.'
superseded:
  status: 409
  title: A later request has replaced this one
  group: Requests
  of: write
  cause: 'An earlier attempt with this `Idempotency-Key` set a value, such as the role of a member of staff, and another request has changed it since. The `outcome` is `applied`.'
  do: 'Nothing. To set the value again, use a new `Idempotency-Key`.'
idempotency_full:
  status: 503
  title: The idempotency key store is full
  group: Requests
  retryable: true
  of: write
  cause: 'The event has reached its [limit of idempotency keys](/docs/api/#idempotency), or buyers together have used their part of it. Retries of earlier requests still get their responses.'
  do: 'Retry with the same key and a growing backoff. Each key frees its room 24 hours after its first use, so the wait can be much longer than `Retry-After`. Reservations, extensions and releases still work without a key.'
idempotency_share_used:
  status: 429
  title: The buyer has used too many idempotency keys
  group: Requests
  of: write
  cause: 'The buyer has used its [share of the event''s idempotency keys](/docs/api/#idempotency). Other callers are not affected.'
  do: 'Do not retry soon: each key counts for 24 hours after its first use. Send a new key only for a new request, and none when you renew a lease.'
precondition_failed:
  status: 412
  title: Precondition Failed
  group: Requests
  of: write
  cause: 'The `If-Match` header does not have the current `ETag`. See [conditional writes](/docs/api/#conditional-writes).'
  do: 'Read the resource again, and check that your change still applies.'
too_large:
  status: 413
  title: Content Too Large
  group: Requests
  of: body
  cause: 'The body exceeds `limit` bytes. [The limit](/docs/reference/guarantees#limits-of-a-request) is 64 KiB for most operations.'
  do: 'Send less per request: split up the list of seats, or the batch.'
  fields: {limit: 65536}
unsupported_media_type:
  status: 415
  title: Unsupported Media Type
  group: Requests
  of: body
  cause: 'The body is compressed, or has a content type that the operation does not accept.'
  do: 'Send UTF-8 JSON with `Content-Type: application/json`. A body with no content type, or with the default type of `curl -d`, is treated as JSON unless a web page sent it.'
body_timeout:
  status: 408
  title: Request Timeout
  group: Requests
  retryable: true
  of: body
  cause: 'The body took longer than 15 s to arrive (2 min for an uploaded file or a draft), or paused for 15 s.'
  do: 'Retry over a better connection.'
not_acceptable:
  status: 406
  title: Not Acceptable
  group: Requests
  cause: 'The operation supports none of the formats in `Accept`. `detail` lists the supported ones.'
  do: 'Request a supported format, or omit `Accept`.'
not_found:
  status: 404
  title: Not Found
  group: Requests
  cause: 'No resource exists at this path.'
  do: 'Check the path against the [list of operations](/docs/api/).'
method_not_allowed:
  status: 405
  title: Method Not Allowed
  group: Requests
  cause: 'The path does not support this method. The `Allow` header lists the supported methods.'
  do: 'Use a supported method. HEAD works wherever GET does.'
http_only:
  status: 400
  title: This operation needs its own HTTP request
  group: Requests
  cause: 'Websockets and batches cannot carry uploads, streams or anything other than JSON. This excludes storing a chart, saving or reading a draft, signing in or out, creating a sign-in link, backups, importing a file of bookings, adding or withdrawing lists of vouchers, adding invitations, provider webhooks, the lists of tickets, invitations and entrants, CSV and NDJSON lists, ticket images, and packed seat maps. Batches cannot be nested either. A Go application that mounts the API can also [keep a call from its path](/docs/reference/go-library#routers-and-middleware).'
  do: 'Send it as a separate HTTP request.'
upgrade_required:
  status: 426
  title: Upgrade Required
  group: Requests
  cause: '`/v1/live` is a [websocket](/docs/api/live) endpoint, but the request is not a websocket handshake.'
  do: 'Connect with a websocket client. In JavaScript, use `usher.live()`.'
origin_not_allowed:
  status: 403
  title: The origin is not allowed
  group: Requests
  cause: 'A page on another website tried to open the websocket, or to sign in or out.'
  do: 'Allow the website''s origin, with `--allowed-origin` or [for its venue](/docs/operations/security#origins-of-a-venue). Signing in works only on the server''s own pages.'
too_many_subscriptions:
  status: 429
  title: Too many subscriptions
  group: Requests
  cause: 'The websocket has reached its subscription limit.'
  do: 'Unsubscribe from something you no longer need, or open a second websocket.'

# Callers
unauthenticated:
  status: 401
  title: Unauthorized
  group: Callers
  of: every
  cause: 'The operation requires a key or token, and it is missing, invalid or expired. `detail` says which.'
  do: 'Send `Authorization: Bearer …` with a [key](/docs/api/keys) or token. You can test it with `GET /v1/caller`.'
forbidden:
  status: 403
  title: Forbidden
  group: Callers
  of: every
  cause: 'The caller''s role, venues or holder do not permit the operation, or a request for an operator-only operation names a holder.'
  do: 'Use a key with one of the roles listed in `detail`. Omit `Usher-Holder` and `holder_id` from operator requests.'
rate_limited:
  status: 429
  title: Too Many Requests
  group: Callers
  retryable: true
  of: every
  cause: 'The key, holder or IP address has exceeded one of its [rate limits](/docs/operations/security#rate-limits). `detail` begins with the name of the limit.'
  do: 'Wait for the time given in `Retry-After`.'
guest_checkout_off:
  status: 403
  title: The event has no guest checkout
  group: Callers
  cause: 'A guest wants to buy at an event without `guest_checkout`.'
  do: 'Sign in at the shop, or turn on [guest checkout](/docs/api/guests).'
confirmation_required:
  status: 403
  title: An e-mail address must be confirmed
  group: Callers
  cause: 'The guest is anonymous, and the event has `confirm_email`.'
  do: '[Send a code](/docs/api/guests#send-a-confirmation-code), and get a new token with it.'
network_limit:
  status: 429
  title: The caller's network has used its share
  group: Callers
  of: write
  cause: 'The guests at the caller''s IP address have [their network''s share](/docs/api/guests#the-share-of-a-network) of unpaid places, deferred queue tickets, waiting list entries or idempotency keys, or its visitors have caused too much mail. `detail` says which.'
  do: 'Ask an anonymous guest to [confirm an e-mail address](/docs/api/guests#send-a-confirmation-code), which raises every share but that of mail. Otherwise retry after `Retry-After`, with a new `Idempotency-Key`. Places count until they are paid or released, but keys and mail count for 24 hours.'
code_invalid:
  status: 403
  title: The code is wrong or has expired
  group: Callers
  cause: 'The code is mistyped, older than 10 minutes, or for another address, venue or challenge.'
  do: 'Type it again, or ask for a new one.'
link_invalid:
  status: 403
  title: The link is not valid
  group: Callers
  cause: 'The link is incomplete, its address was corrected or erased, its tickets were reissued, its offer has ended, or its secret was replaced.'
  do: 'Ask for a new link with [Find my tickets](/docs/api/mail#find-my-tickets).'
check_required:
  status: 403
  title: A bot check is required
  group: Callers
  cause: 'The operator has enabled [bot protection](/docs/operations/security#bot-protection). The request has no solved challenge, or the solution is invalid, expired, or for a different holder or event.'
  do: 'Solve the challenge in `check`, and retry with the solution in the `Usher-Check` header. The JavaScript client does this automatically.'
  fields: {check: {kind: verifier, verifier: turnstile, site_key: '0x4AAA'}}
unknown_key:
  status: 404
  title: No such key
  group: Callers
  cause: 'No key has this id.'
  do: 'List the keys with `GET /v1/keys`.'
already_created:
  status: 409
  title: An earlier attempt has created it
  group: Callers
  cause: 'An earlier attempt with this `Idempotency-Key` has created the key or the sign-in link, whose secret cannot be shown again. `detail` has its id, and the `outcome` is `applied`.'
  do: 'If you lack the secret, revoke the key or the link, and create another with a new `Idempotency-Key`.'
has_dependents:
  status: 409
  title: It has created access that would outlast it
  group: Callers
  cause: 'The key, session or member of staff has [dependents](/docs/api/keys#dependents), which `dependents` lists. Nothing has changed yet.'
  do: 'Repeat the request with `dependents=keep` or `dependents=revoke`.'
  fields: {total: 1, dependents: [{kind: webhook, id: wh_0dqnxxkkn9pp3xps, name: 'https://shop.example/hook', venues: [metalist], created_at: '2026-12-24T10:00:00Z'}]}
too_many_keys:
  status: 409
  title: There are too many keys
  group: Callers
  cause: 'The limit of 10,000 keys has been reached, and none of them is revoked.'
  do: 'Revoke unused keys to make room for new ones.'
unknown_session:
  status: 404
  title: No such session
  group: Callers
  cause: 'No session has this id. A session is forgotten some time after it has expired.'
  do: 'List the sessions with `GET /v1/sessions`.'
unknown_staff:
  status: 404
  title: No such member of staff
  group: Callers
  cause: 'Nobody on the staff list has this id. The person may have been removed.'
  do: 'List the staff with `GET /v1/staff`.'
staff_exists:
  status: 409
  title: The address is already on the staff list
  group: Callers
  cause: 'Another entry has this e-mail address, in any letter case.'
  do: 'Change that entry, or use another address.'
too_many_staff:
  status: 409
  title: The staff list is full
  group: Callers
  cause: 'The staff list has 5,000 people.'
  do: 'Remove those who have left.'
too_many_sessions:
  status: 409
  title: There are too many sessions
  group: Callers
  cause: 'One key or person has started 500 sessions, or there are 18,000 in all. One-time links have room up to 20,000. A session counts until an hour after the time at which it expires, even if it was ended early.'
  do: 'Sign in with a one-time link, or with another key.'
identity_provider_failed:
  status: 502
  title: The identity provider has failed
  group: Callers
  cause: 'The OpenID Connect provider could not be reached, or does not accept Usher''s client id or secret.'
  do: 'Sign in again later, or with a one-time link. An operator should check the `--oidc-…` flags.'
unknown_webhook:
  status: 404
  title: No such webhook
  group: Callers
  cause: 'The venue has no webhook with this id.'
  do: '[List the webhooks](/docs/api/integrations#list-the-webhooks) of the venue.'
webhook_exists:
  status: 409
  title: The venue has a webhook with this URL
  group: Callers
  cause: 'Two webhooks of one venue cannot have the same URL.'
  do: 'Use the existing webhook. If you have lost its secret, [rotate it](/docs/api/integrations#rotate-a-webhooks-secret).'
too_many_webhooks:
  status: 409
  title: There are too many webhooks
  group: Callers
  cause: 'The venue has 5 webhooks, or all venues together have 5,000.'
  do: 'Delete a webhook that is no longer used.'
mail_off:
  status: 409
  title: The server sends no mail
  group: Callers
  cause: 'The call needs to send a message, and this node was started without `--mail`.'
  do: 'Start all nodes with [`--mail`](/docs/api/mail).'

# Events and charts
unknown_event:
  status: 404
  title: No such event
  group: Events and charts
  cause: 'There is no event with this id, or the caller may not see it: it is unpublished, or outside the scope of the key or token.'
  do: 'Look it up with [`GET /v1/events`](/docs/api/events#list-events). An id includes the date, and the time if the event has one: `metalist:2030-05-01:19:30`.'
event_exists:
  status: 409
  title: The event already exists
  group: Events and charts
  cause: 'An event with this venue, space, date and time already exists.'
  do: 'To correct its settings, [update the event](/docs/api/events#change-an-event). If this was a retry, send the original `Idempotency-Key`. If that event was postponed or cancelled, give the new one an `id_suffix`. If both are to take place, give the new one a `space`.'
event_deleted:
  status: 409
  title: The event has been deleted since
  group: Events and charts
  of: write
  cause: 'An earlier request with this `Idempotency-Key` created or changed the event, and it was deleted in the last 24 hours.'
  do: 'To create the event again, or to change a new one with the same id, use a new `Idempotency-Key`.'
event_in_use:
  status: 409
  title: The event cannot be deleted
  group: Events and charts
  cause: 'The event has bookings, recent payments, or holds that include other events. `detail` says which.'
  do: '[Cancel the event](/docs/api/events#cancel-an-event). If it has no bookings, you can delete it 24 hours after its last payment.'
room_in_use:
  status: 409
  title: A site depends on the waiting room
  group: Events and charts
  cause: 'The event has a standalone waiting room with visitors, or the call would take away what the embedded node of [a gate](/docs/reference/gate#the-embedded-node) needs.'
  do: 'Follow `detail`. In a cluster, [close the room](/docs/api/waiting-room#change-the-settings) first.'
chart_in_use:
  status: 409
  title: An event is on the chart
  group: Events and charts
  cause: 'One of your events is on a version of this chart.'
  do: 'Delete the event, or move it to another chart. To delete only the unused versions, add `old_versions=true`.'
chart_replaced:
  status: 409
  title: The chart has another version
  group: Events and charts
  cause: 'The current version is not the one in `if_sha256`: the chart was stored or deleted after you read it. Nothing was stored.'
  do: '[Read the chart](/docs/api/charts#read-a-chart) again, and check that your change still applies.'
unknown_draft:
  status: 404
  title: No such draft
  group: Events and charts
  cause: 'This chart id has no draft.'
  do: 'Begin from [the stored chart](/docs/api/charts#read-a-chart), if there is one.'
draft_changed:
  status: 409
  title: The draft has changed
  group: Events and charts
  cause: 'The draft is not at `if_revision`: another editor has saved or deleted it. Nothing was changed.'
  do: '[Read the draft](/docs/api/drafts#read-a-draft), and let the user choose which one to keep.'
quota_exceeded:
  status: 409
  title: A quota of the venue would be exceeded
  group: Events and charts
  cause: 'The request would bring the [quota](/docs/operations/organizers#quotas) named in `quota` to `total`, which is above its `limit`.'
  do: 'Delete events or charts that you no longer need, or ask an admin to raise the quota.'
  fields: {quota: seats, limit: 10000000, total: 10040000}
event_cancelled:
  status: 409
  title: The event was cancelled
  group: Events and charts
  cause: 'The event will not take place. `reason` says why.'
  do: 'Tell the buyer. The event''s bookings are refunded, unless it was cancelled without refunds.'
  fields: {sale_over: true, event_id: 'metalist:2030-05-01:19:30', reason: The singer is ill}
settings_changed:
  status: 409
  title: The event's settings have changed
  group: Events and charts
  cause: 'The event was updated after you read the `settings_version` that you sent as `if_version`. For a reservation, the event''s prices changed twice while the seats were being held. For the payment of a [span](/docs/reference/series#delays-and-new-nights), another event has come between its ends.'
  do: 'Read the event again and check that your update still applies. A reservation can simply be retried. Release the hold of a span, and reserve again.'
too_many_changes:
  status: 409
  title: The event's prices were changed too often
  group: Events and charts
  cause: 'Usher retains the prices of all holds and bookings, up to 1,000 price lists or 4 MiB per event. That limit has been reached.'
  do: 'Keep the current prices. You can still update settings that do not affect prices, and add and withdraw vouchers.'
too_many_vouchers:
  status: 409
  title: The event has reached its voucher limit
  group: Events and charts
  cause: 'This list would take the event over its limit of 200,000 vouchers. Nothing was added.'
  do: 'Withdraw some vouchers, or add fewer.'
unknown_chart:
  status: 404
  title: No such chart
  group: Events and charts
  cause: 'There is no chart with this id.'
  do: '[Store it](/docs/api/charts#store-a-chart) first.'
bad_chart:
  status: 422
  title: The chart is invalid
  group: Events and charts
  cause: 'The chart is invalid. `problems` gives the location and description of each error.'
  do: 'Fix the file. You can validate it without storing it by adding `?dry_run=true`.'
  fields: {problems: [{where: 'line 7', problem: the seat A-1 is there already}]}
unknown_section:
  status: 404
  title: No such section
  group: Events and charts
  cause: 'The event''s chart has no section with this name.'
  do: 'Use a section name from the [chart](/docs/api/charts#read-a-chart).'
unknown_seat:
  status: 404
  title: No such seat
  group: Events and charts
  cause: 'Some seats are not in the event''s chart. `seat_ids` lists them.'
  do: 'Use ids from the event''s [seats](/docs/api/events#read-the-seats). Ids are case-sensitive.'
  fields: {seat_ids: [west-1-1-99]}
unknown_area:
  status: 404
  title: No such area
  group: Events and charts
  cause: 'The event''s chart has no such standing area.'
  do: 'Use ids from the `areas` of the [event](/docs/api/events#read-an-event).'
unknown_item:
  status: 404
  title: No such item
  group: Events and charts
  cause: 'The stock has no item of this name. Names are case-sensitive.'
  do: 'Use a name from the stock''s [levels](/docs/api/stock#read-the-levels), or create the item with a delivery.'
version_not_reached:
  status: 503
  title: The version has not been reached
  group: Events and charts
  retryable: true
  cause: 'The node did not reach the requested `min_version` within 8 s.'
  do: 'Retry, on this node or another.'

# Seats
seats_unavailable:
  status: 409
  title: Seats are not available
  group: Seats
  cause: 'A seat is taken or is not for sale. `conflicts` lists the unavailable seats; it is empty if no seats match `best`. For a span, `event_ids` lists the [events that are in the way](/docs/reference/series#spans).'
  do: 'Offer the buyer the seats in `alternatives`, or let Usher choose by using `"mode":"skip_locked"` or `best`. If `retryable` is true, a multi-event reservation may still release a seat, so retry immediately.'
  fields: {event_id: 'metalist:2030-05-01:19:30', version: 31, conflicts: [{seat_id: west-1-1-1, status: held}], alternatives: [[west-1-1-3, west-1-1-4]]}
out_of_stock:
  status: 409
  title: Too few units are left
  group: Seats
  cause: 'A claim or an adjustment wants more units than are free. `counts_left` names each item that is short.'
  do: 'Offer the buyer what is left. Held units may come back when their holds expire.'
  fields: {event_id: shop, counts_left: {air.42: 0}}
count_changed:
  status: 409
  title: The count has changed since it was read
  group: Seats
  cause: 'Units were sold, returned or adjusted during a stocktake, so `if_on_hand` does not match. `on_hand` has the current numbers.'
  do: 'Count again, or correct your count by what has changed. Then send the current `on_hand`.'
  fields: {event_id: shop, on_hand: {socks: 48}}
version_conflict:
  status: 409
  title: The seats have changed since they were read
  group: Seats
  cause: 'The seats have changed since you read them. `conflicts` gives their current versions.'
  do: 'Read the seats again and let the buyer choose again.'
  fields: {event_id: 'metalist:2030-05-01:19:30', version: 31, conflicts: [{seat_id: west-1-1-1, version: 30, status: held}]}
limit_exceeded:
  status: 409
  title: The holder would exceed the limit
  group: Seats
  cause: 'The holder would exceed the seat limit set by the event''s `per_holder` or by the holder''s [invitation](/docs/reference/waiting-room#invitations). `has` counts the seats already held and booked. With `at_a_time`, the limit is on what a [buyer''s token may hold at a time](/docs/api/reservations#limits-on-holds), and `has` counts only those seats. With `all_nights`, it is the [limit of a tour](/docs/reference/waiting-room#one-limit-for-a-tour), and `has` counts all its nights. With `product`, it is the limit of that product in `per_product`, and `has` counts only its items.'
  do: 'Request fewer seats, or release some.'
  fields: {event_id: 'metalist:2030-05-01:19:30', limit: 6, has: 5}
places_promised:
  status: 409
  title: The free places are promised to other buyers
  group: Seats
  cause: 'The request would leave too few places for the buyers whom a waiting room has admitted with a [guarantee](/docs/reference/waiting-room#what-respects-a-promise).'
  do: 'Take at most `available` places, or wait until a turn has ended. Staff can take more with `override`.'
  fields: {event_id: 'metalist:2030-05-01:19:30', available: 2}
not_extendable:
  status: 409
  title: The hold cannot be extended any further
  group: Seats
  cause: 'The hold already lasts [as long as it may](/docs/api/reservations#limits-on-holds): `max_hold_seconds` from `held_at`. Without that field, it is a waiting list offer, which a buyer cannot extend.'
  do: 'Pay before `expires_at`. The seats are held until then.'
  fields: {expires_at: '2026-12-24T12:00:00Z', max_hold_seconds: 7200}
not_changeable:
  status: 409
  title: The hold cannot be changed in this way
  group: Seats
  cause: 'The hold covers several events without being a package, or pays for an exchange. Or the [change](/docs/api/reservations#change-a-hold) would alter the seats of a waiting list offer, mix two channels, or add to a long hold without permission to run sales. `detail` says which.'
  do: 'Pay for the hold as it is, or release it and make a new reservation.'
prices_changed:
  status: 409
  title: Prices have risen since the hold was made
  group: Seats
  cause: 'A [changed hold](/docs/api/reservations#change-a-hold) has the event''s current prices, and at those its total or one of its places costs more. The hold is unchanged.'
  do: 'Show the buyer `amount`. If they agree, send the change again with `"reprice":true`.'
  fields: {event_id: 'metalist:2030-05-01:19:30', amount: {amount: 18000, currency: EUR}}
claim_size:
  status: 409
  title: Too few or too many seats for one claim
  group: Seats
  cause: 'The size of the claim, or of the waiting list party, is outside the event''s [`min_per_claim` and `max_per_claim`](/docs/api/events#limits). `quantity` counts its seats and places.'
  do: 'Request a quantity within these limits.'
  fields: {event_id: 'metalist:2030-05-01:19:30', quantity: 1, min_per_claim: 2, max_per_claim: 6}
sold_whole:
  status: 409
  title: The table or box is only sold as a whole
  group: Seats
  cause: 'The claim covers only part of a [table or box](/docs/reference/files#tables-and-boxes) that is sold as a whole. `seat_ids` lists the remaining seats.'
  do: 'Add those seats to the claim. If any of them is blocked or sold, the table is unavailable.'
  fields: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [box-1-3, box-1-4]}
companion_needs_accessible:
  status: 409
  title: A companion seat is only sold with an accessible seat
  group: Seats
  cause: 'The event has `pair_companions`, and the buyer asks for a companion seat without an accessible seat.'
  do: 'Add an accessible seat, or choose other seats. Staff can sell it alone at the counter.'
not_current_night:
  status: 409
  title: The stay does not include the current night
  group: Seats
  cause: 'The stay has not begun, is over or cancelled, or has no place in an area with `units` on the [current night](/docs/reference/series#the-current-night).'
  do: 'Assign the room at arrival. Until then, keep the guest''s preference in `metadata`.'
unit_unavailable:
  status: 409
  title: The unit is not available
  group: Seats
  cause: 'Another booking has a [unit](/docs/reference/series#room-types) that the request names, or all free units are excluded. Or a new chart would rename, move or remove an assigned unit.'
  do: 'Name another unit or none, or move the other guest first.'
too_few_units:
  status: 409
  title: The area would have more places than units
  group: Seats
  cause: 'An adjustment, or a new chart together with earlier adjustments, would give an area more places than it has [units](/docs/reference/series#room-types).'
  do: 'Add the units to the chart first, or lower the count.'
orphan_seats:
  status: 409
  title: Single seats would be left isolated
  group: Seats
  cause: 'The claim would leave isolated single seats, which the event does not allow. `seat_ids` lists them.'
  do: 'Have the buyer add the adjacent seat or shift along the row. `best` does this automatically.'
  fields: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-3]}
unknown_package:
  status: 404
  title: No such package
  group: Seats
  cause: 'The event''s series has no package with this name.'
  do: 'Use a name from the [list of packages](/docs/api/seasons#list-packages).'
not_in_package:
  status: 409
  title: The package does not sell this place
  group: Seats
  cause: 'The package has no price for a seat or an area, or not the same price on all its nights.'
  do: 'Choose from the [package''s seats](/docs/api/seasons#read-a-packages-seats).'
unknown_voucher:
  status: 404
  title: No such voucher
  group: Seats
  cause: 'The event has no voucher with this code.'
  do: 'Ask the buyer to check the code, or continue without it.'
voucher_used_up:
  status: 409
  title: The voucher is used up
  group: Seats
  cause: 'The voucher has reached its limit of `uses` or of `tickets`.'
  do: 'Continue without it. A use is freed when a hold ends or a booking is cancelled.'
voucher_expired:
  status: 409
  title: The voucher has expired
  group: Seats
  cause: 'The voucher''s `valid_until` has passed.'
  do: 'Continue without it.'
voucher_too_small:
  status: 409
  title: The voucher covers fewer tickets
  group: Seats
  cause: 'The claim is for more tickets than the voucher''s `tickets_per_use`, or than are left of its `tickets`. `limit` says how many it covers.'
  do: 'Claim at most `limit` tickets with the voucher, and the others in a hold without it.'
  fields: {event_id: 'metalist:2030-05-01:19:30', limit: 2}
tickets_missing:
  status: 409
  title: Some tickets are only sold together with others
  group: Seats
  cause: 'Tickets of `ticket_type` can only be sold together with one of the types in `needs`. If `needs` is absent, any ticket that can be sold on its own qualifies.'
  do: 'Have the buyer add such a ticket, or choose a different ticket type.'
  fields: {event_id: 'metalist:2030-05-01:19:30', ticket_type: child, needs: [adult]}
ticket_type_sold_out:
  status: 409
  title: Too few tickets of this type are left
  group: Seats
  cause: 'The request would exceed the cap of a [ticket type](/docs/api/events#tickettypeinfo). `left` says how many tickets remain, besides those that the hold or booking already has.'
  do: 'Ask for at most `left` more tickets of the type, and choose another type for the rest. Tickets return when a hold ends unpaid, or when they are cancelled.'
  fields: {event_id: 'metalist:2030-05-01:19:30', ticket_type: student, left: 2}
ticket_type_not_on_sale:
  status: 409
  title: The ticket type is not on sale
  group: Seats
  cause: 'The sale of a [ticket type](/docs/api/events#tickettypeinfo) begins at `from`, or has ended at `until`. The error has one of the two.'
  do: 'Show the buyer the price of another type, and ask for that type if they agree.'
  fields: {event_id: 'metalist:2030-05-01:19:30', ticket_type: early, until: '2030-03-01T00:00:00Z'}
not_on_sale:
  status: 409
  title: The event's sale is over
  group: Seats
  cause: 'The sale has not begun or has ended. If it has ended, the response includes `sale_over` and `offsale_at`.'
  do: 'Wait until the event''s `onsale_at`.'
  fields: {sale_over: true, event_id: 'metalist:2030-05-01:19:30', offsale_at: '2030-05-01T21:59:59Z'}
no_seating_plan:
  status: 409
  title: Best-available search is not supported for this event
  group: Seats
  cause: 'The request needs `best` or substitute seats, but an earlier release created the event without this search, or on a chart that is too large for it.'
  do: 'Request specific seats with `seat_ids`.'
channel_key_refused:
  status: 403
  title: The event has no channel with this key
  group: Seats
  cause: '`channel_key`, or the `channel` of a join, does not match any of the event''s channels.'
  do: 'Use the key that was set when the seats were [allotted to the channel](/docs/api/events#block-seats).'
holds_exhausted:
  status: 409
  title: The event has reached its hold limit
  group: Seats
  cause: 'The event has issued 2³² − 1 holds.'
  do: 'Create a new event for the remaining seats.'

# Holds and bookings
unknown_hold:
  status: 404
  title: No such hold
  group: Holds and bookings
  cause: 'The hold does not exist, or it ended more than 24 hours ago. Forged and malformed ids get the same response.'
  do: 'Use the `hold_id` exactly as the reservation returned it.'
hold_expired:
  status: 410
  title: The hold has expired
  group: Holds and bookings
  cause: 'The hold expired or was released, so its seats may be gone. `detail` says which. For a move, the new seats were not paid for in time.'
  do: 'Hold the seats again. If you need more time, extend a hold before its `expires_at`.'
stale_fencing_token:
  status: 409
  title: The fencing token is stale
  group: Holds and bookings
  cause: 'The seats have since been granted to someone else, or the token belongs to a different hold. Or the hold was [changed](/docs/api/reservations#change-a-hold).'
  do: 'Stop acting for this hold, which no longer has the seats. If it has `replaced_by`, continue with that hold.'
already_booked:
  status: 409
  title: The hold is booked
  group: Holds and bookings
  cause: 'The hold is booked, so it cannot be released, extended or paid again. Or a move was rejected whose payment `reference` has already bought the booking or another move. In the response to a payment, `booking_id` names the booking if you may read it.'
  do: 'To free the seats, [cancel the booking](/docs/api/bookings#cancel-a-booking). The buyer has them, so do not refund a [prepaid request](/docs/api/#prepaid-requests) before you have compared it with the booking.'
  fields: {booking_id: book_9x2m}
unknown_erasure:
  status: 404
  title: No such erasure
  group: Holds and bookings
  cause: "The erasure does not exist, or it covers a venue that the key is not for."
  do: 'Use the `erasure_id` that `POST /v1/erasures` has returned, with a key for the same venues.'
unknown_booking:
  status: 404
  title: No such booking
  group: Holds and bookings
  cause: 'The booking does not exist, or does not belong to the holder that the request acts for.'
  do: 'Use the `booking_id` exactly as it was returned. Name the holder who made the booking, or no holder.'
payment_declined:
  status: 402
  title: The payment was declined
  group: Holds and bookings
  cause: 'The provider declined the payment. The hold is released and its seats go back on sale, unless `still_held` is true: after a temporary decline, or if the event has `keep_after_decline`, the buyer keeps the seats until the hold expires.'
  do: 'Let the buyer try another payment method: on the same hold if `still_held` is true, otherwise on a new one.'
  fields: {still_held: false}
payment_failed:
  status: 422
  title: The payment failed
  group: Holds and bookings
  cause: 'The provider rejected this payment, and a retry would fail too. Nothing was charged, and the seats are still held.'
  do: 'Show `detail` to the buyer and offer another payment method. The cause is in the server''s log.'
amount_mismatch:
  status: 422
  title: The payment has the wrong amount
  group: Holds and bookings
  cause: 'The payment amount differs from the amount due. Nothing was charged, and the seats are still held.'
  do: 'Pay the amount in `due`.'
  fields: {paid: {amount: 4000, currency: EUR}, due: {amount: 4500, currency: EUR}}
payment_in_progress:
  status: 409
  title: Another payment for the hold is in progress
  group: Holds and bookings
  retryable: true
  cause: 'Another payment for the hold is in progress.'
  do: '[Track that payment](/docs/api/bookings#track-a-payment), or join it by sending its `Idempotency-Key`. For a [prepaid request](/docs/api/#prepaid-requests) the error is not `retryable`: use a new key.'
payment_required:
  status: 402
  title: The new seats cost more
  group: Holds and bookings
  cause: 'The tickets would cost more with their new seats or types, but the request has no `payment`. `amount` is the price difference. Nothing was changed.'
  do: 'Confirm with the buyer, then resend the request with a `payment`.'
  fields: {amount: {amount: 3000, currency: EUR}}
booking_exhausted:
  status: 409
  title: The booking has been changed too often
  group: Holds and bookings
  cause: 'The booking''s history has reached [a limit](/docs/reference/series#history), which `detail` names. Nothing was changed.'
  do: 'Cancel the booking, and book again.'
booking_changed:
  status: 409
  title: The booking has changed
  group: Holds and bookings
  cause: 'The booking is not at [`if_revision`](/docs/api/bookings#conditional-changes), or owes another amount than a payout names. Or, for a move, it is cancelled, or some of its seats were cancelled while the move was being paid for. Nothing was changed, and a payment that had begun is refunded automatically.'
  do: 'Read the booking, and send the change again if it still applies.'
till_closed:
  status: 409
  title: The till has been closed meanwhile
  group: Holds and bookings
  cause: 'The span does not begin where the till''s last closing ended, usually because a colleague has closed the same till. Nothing was recorded.'
  do: 'Read the [till''s report](/docs/api/counter#read-a-tills-report) again, and close its span if there is anything left to count.'
refund_too_high:
  status: 409
  title: The refund exceeds the remaining payment
  group: Holds and bookings
  cause: 'The refund is larger than the part of the payment that has not been refunded yet.'
  do: 'Check the booking''s `refunded` amount.'
money_wanted:
  status: 409
  title: The payment may still result in a booking
  group: Holds and bookings
  cause: 'The payment may still result in a booking, or a chargeback withholds its refund, so it cannot be resolved manually.'
  do: 'Release the hold or wait for it to expire, then retry. For a chargeback, wait for its outcome.'
bad_notice:
  status: 400
  title: The provider webhook is invalid
  group: Holds and bookings
  cause: 'A payment provider''s webhook has an invalid signature, timestamp or format. The server''s log says which.'
  do: 'Check that the server and the provider use the same webhook secret.'
feed_reset:
  status: 410
  title: The feed must be read from the beginning
  group: Holds and bookings
  cause: 'The cluster was restored from a backup, which invalidates earlier feed cursors.'
  do: 'Read the [feed](/docs/reference/feed#follow-the-feed) from the beginning, without `after`.'

# Waiting lists and resale
unknown_entry:
  status: 404
  title: No such waiting list entry
  group: Waiting lists and resale
  cause: 'The `entry_id` is invalid, belongs to another holder, or refers to an entry that left the list more than a day ago.'
  do: 'Join again if the buyer still wants seats.'
seats_left:
  status: 409
  title: Seats are still available
  group: Waiting lists and resale
  cause: 'The event has free seats for this party, so there is no need to wait.'
  do: '[Hold](/docs/api/reservations#hold-seats) them. If other buyers get them first, join again.'
already_waiting:
  status: 409
  title: The holder is already on the waiting list
  group: Waiting lists and resale
  cause: 'The holder is already waiting for seats at this event, or has an open offer. `entry_id` identifies the entry.'
  do: 'Keep that entry. To wait for different seats, [leave](/docs/api/waiting-list#leave-the-waiting-list) the list first.'
  fields: {event_id: 'metalist:2030-05-01:19:30', entry_id: wait_3m8k}
waitlist_full:
  status: 409
  title: The waiting list is full
  group: Waiting lists and resale
  cause: 'The event''s waiting list has reached its limit of 100,000 parties.'
  do: 'Try again later.'
not_for_resale:
  status: 409
  title: The booking has no such seat for resale
  group: Waiting lists and resale
  cause: 'The booking has not listed this seat for resale, or it has already been sold.'
  do: '[Check](/docs/api/waiting-list#read-the-resale-status) which tickets are still listed for resale.'
own_listing:
  status: 409
  title: The booking has listed this place for resale
  group: Waiting lists and resale
  cause: 'A move would take a seat that the same booking has listed for resale, or a place in an area in which its listing is the next to be sold. `detail` names the place.'
  do: 'Withdraw the listing, which returns the ticket to the booking. Or choose another place.'
resale_closed:
  status: 409
  title: The event allows no resale at the moment
  group: Waiting lists and resale
  cause: 'The event''s [`resale`](/docs/api/waiting-list#restrict-resale) is `off`, or it is `when_sold_out` and the event is not sold out.'
  do: 'Offer resale only while the event does not have `resale_closed`. Staff can make an exception with `override`.'

# The waiting room
no_waiting_room:
  status: 404
  title: The event has no waiting room
  group: The waiting room
  cause: 'The event has no waiting room, or that has no line with the id in `line`.'
  do: 'Hold seats without an admission.'
admission_required:
  status: 403
  title: An admission is required
  group: The waiting room
  cause: 'The event has a waiting room, or the `mode` is `queue`, and the request has no `Admission-Token`.'
  do: '[Join the queue](/docs/api/waiting-room#join-the-queue), then send the token that you receive on admission.'
admission_invalid:
  status: 403
  title: The admission token is not valid
  group: The waiting room
  cause: 'The `Admission-Token` is forged, truncated, or signed with a retired key.'
  do: 'Get a new one with [`GET /v1/queue/{ticket}`](/docs/api/waiting-room#read-a-place).'
admission_foreign:
  status: 403
  title: The admission is for a different event or holder
  group: The waiting room
  cause: 'The admission is for a different event or holder. Or it is from a channel''s line, and the claim lacks that channel''s key.'
  do: 'Send the token issued to this holder for this event.'
admission_expired:
  status: 403
  title: The admission was not used in time
  group: The waiting room
  cause: 'The admission was not used in time and has passed to the next buyer.'
  do: 'Join the queue again.'
admission_replayed:
  status: 403
  title: The admission's session has ended
  group: The waiting room
  cause: 'The admission''s session has ended because everything was booked, the buyer left, or it timed out.'
  do: 'Join the queue again.'
admission_in_use:
  status: 403
  title: Another session uses the admission
  group: The waiting room
  cause: 'The admission was first verified with another `session`, usually because its link was shared. Or a guest whose places were to be taken over has got seats with them.'
  do: 'Send this visitor to the queue. Let a guest pay or release the hold first.'
unknown_ticket:
  status: 404
  title: No such ticket
  group: The waiting room
  cause: 'The queue ticket does not exist. Forged and malformed tickets get the same response.'
  do: 'Join the queue again. A holder who already has a place keeps it.'
invitation_required:
  status: 403
  title: The waiting room requires an invitation
  group: The waiting room
  cause: 'The waiting room is `invited_only`, and the request has no `invitation`.'
  do: 'Ask the buyer for their invitation code.'
invitation_invalid:
  status: 403
  title: The invitation code is not valid
  group: The waiting room
  cause: 'The waiting room has no invitation with this code, or it has been withdrawn.'
  do: 'Ask the buyer to check the code. Case, spaces and dashes are ignored.'
invitation_used:
  status: 403
  title: The invitation has already been used
  group: The waiting room
  cause: 'Another holder has joined with this code, and it stays bound to them.'
  do: 'Join as that holder. An operator can also [withdraw](/docs/api/waiting-room#withdraw-an-invitation) the code and add it again.'
unknown_invitation:
  status: 404
  title: No such invitation
  group: The waiting room
  cause: 'The waiting room has no invitation with this code. It may already have been withdrawn.'
  do: '[List the invitations](/docs/api/waiting-room#list-the-invitations).'
too_many_invitations:
  status: 409
  title: The waiting room has reached its invitation limit
  group: The waiting room
  cause: 'This list would take the waiting room over its limit of 500,000 invitations. Nothing was added.'
  do: 'Withdraw some invitations, or add fewer.'
room_closed:
  status: 409
  title: The waiting room is closed
  group: The waiting room
  cause: 'The waiting room is not accepting new buyers.'
  do: 'An operator can reopen it with `{"state":"open"}`.'
room_full:
  status: 409
  title: The waiting room is full
  group: The waiting room
  cause: 'The waiting room has 2²⁷ tickets at once.'
  do: 'Sell the remaining seats through a new event.'
too_many_lines:
  status: 409
  title: The waiting room has too many lines
  group: The waiting room
  cause: 'The waiting room already has lines for 15 channels.'
  do: 'Join the general line, with `"channel":""`, and send the channel''s key with the claim.'
not_waiting:
  status: 409
  title: The buyer is no longer waiting
  group: The waiting room
  cause: 'A request cannot change after the buyer has been admitted or has left.'
  do: 'Read the place. An admitted buyer can change or release the hold, and choose other seats.'
hold_not_accepted:
  status: 409
  title: The hold must be accepted first
  group: The waiting room
  cause: 'The waiting room has made the hold for a request, and does not know its holder yet.'
  do: '[Accept the hold](/docs/api/reservations#accept-a-hold), or send `holder_id` with the booking.'
draw_not_done:
  status: 409
  title: The draw is not complete
  group: The waiting room
  retryable: true
  cause: 'The draw is not complete yet.'
  do: 'Retry in a second.'


# At the door
already_checked_in:
  status: 409
  title: The ticket is already checked in
  group: At the door
  cause: 'The ticket was checked in at `checked_in_at`, at the entrance named in `door`. This may be only seconds ago, because two people can carry copies of the same code.'
  do: 'Check the person and the time of the check-in. To let people come back, [scan their exit](/docs/api/door#exit-and-re-entry). If the check-in was a mistake, undo `checkin_id`.'
  fields: {checkin_id: chk_2m9d, event_id: 'metalist:2030-05-01:19:30', checked_in_at: '2030-05-01T18:40:11Z', door: north}
ticket_ended:
  status: 409
  title: The ticket is no longer valid
  group: At the door
  cause: 'The ticket was cancelled or listed for resale, or [a new ID has replaced this one](/docs/api/bookings#changing-tickets).'
  do: 'Ask for a newer ticket. The booking lists the currently valid ones.'
ticket_foreign:
  status: 409
  title: The ticket is for a different event
  group: At the door
  cause: 'The ticket is for an event other than `event_id`, for another day if the scan names no event, or for a venue outside the key''s scope. `event_id` is the ticket''s own event, unless it is a pass or outside the scope.'
  do: 'Direct the person to the correct entrance or date.'
ticket_invalid:
  status: 422
  title: The ticket was not issued by this server
  group: At the door
  cause: 'The text is neither a signed ticket nor a `ticket_id` issued by this server. With `lost`, the ticket is genuine, but a [restore](/docs/operations/backup#buyers-whose-sales-were-lost) has lost its sale.'
  do: 'Scan the code again, or type in the `ticket_id`. With `lost`, send the guest to the box office: the seat may have been sold again.'
unknown_checkin:
  status: 404
  title: No such check-in
  group: At the door
  cause: 'The check-in does not exist, or it was undone more than a day ago.'
  do: 'Use the `checkin_id` from the check-in response, or from the 409.'

# Servers
internal:
  status: 500
  title: Internal Server Error
  group: Servers
  of: every
  cause: 'The server encountered an unexpected error. Search its log for `id` to find the details.'
  do: 'Report the `id` to the server''s operator. Retry a write with the same `Idempotency-Key`.'
  fields: {id: 7DKQXN4M2BPVA}
damaged:
  status: 500
  title: Stored data is corrupt
  group: Servers
  of: every
  cause: 'Stored data failed a checksum.'
  do: 'Report this to the server''s operator. [`usher check`](/docs/operations/server#data-directory) shows what is corrupt.'
no_quorum:
  status: 503
  title: The request timed out
  group: Servers
  retryable: true
  of: every
  cause: 'The event''s group has no leader, the leader did not respond in time, or a gateway has [lost its upstream](/docs/operations/gateways#failures).'
  do: 'Retry the request. If `outcome` is `unknown`, a write must reuse its `Idempotency-Key`.'
wrong_cluster:
  status: 503
  title: The server is in another cluster
  group: Servers
  retryable: true
  of: every
  cause: 'The request''s `Usher-Cluster` header [asks for another cluster](/docs/reference/backend-clients#clusters). The server may be in a copy, or in a cluster that has been replaced.'
  do: 'Retry at another server, and remove this one from the client''s list. If it is the right one, restart the client.'
starting:
  status: 503
  title: This node is still catching up
  group: Servers
  retryable: true
  of: every
  cause: 'The node is still catching up with the cluster, or the request needs a [cluster version](/docs/operations/upgrade#cluster-versions) that not all nodes support.'
  do: 'Use another node, or wait. The node serves requests once `GET /v1/events` returns 200. A cluster version rises when the last node is upgraded.'
closing:
  status: 503
  title: This node is shutting down
  group: Servers
  retryable: true
  of: every
  cause: 'The node is shutting down.'
  do: 'Use another node, or wait for this one to restart.'
halted:
  status: 503
  title: This replica has halted
  group: Servers
  retryable: true
  of: every
  cause: 'This node''s replica of the event''s group halted on a log entry that it cannot apply, which does not affect other groups. Or the whole node has stopped because of a fault, such as a failed write to its disk.'
  do: 'Try another node, and otherwise retry later with the same idempotency key. The operator can [resume the group](/docs/operations/troubleshooting#resume-a-halted-group).'
overloaded:
  status: 503
  title: Too many requests in flight
  group: Servers
  retryable: true
  of: every
  cause: 'The node has reached its limit of concurrent requests, or the caller has used up its share of a [budget](/docs/reference/guarantees#shared-budgets). `detail` says which.'
  do: 'Wait a second, then retry. High-volume clients can send their requests [in a batch](/docs/api/batch).'

# Clusters
cluster_refused:
  status: 409
  title: The cluster cannot do this right now
  group: Clusters
  cause: 'The cluster''s current state does not allow the operation. `detail` says why.'
  do: 'Fix the problem described in `detail`, such as an unreachable node. Moving votes [while a group is selling](/docs/operations/cluster#commands) needs `during_sales`.'
unknown_node:
  status: 404
  title: No such node
  group: Clusters
  cause: 'The cluster has no node with this id.'
  do: '`usher cluster status` lists the nodes.'
skip_refused:
  status: 409
  title: The command cannot be skipped
  group: Clusters
  cause: 'A replica may have applied the command, or has not halted at it.'
  do: '`detail` names each node that objects, and why. See [what to do about each objection](/docs/operations/troubleshooting#if-the-skip-is-refused).'
node_removed:
  status: 409
  title: The node was permanently removed
  group: Clusters
  cause: 'The node was permanently removed from the cluster.'
  do: 'Give the machine a new node id and an empty data directory, then join it again.'
