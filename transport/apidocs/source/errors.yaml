# What each code of an error means, and what a caller can do. TestErrorsAreDescribed compares status, title and
# retryable with the sources.
#   of: every   any call may answer so; body: any call with a body; write: any call that changes something
#   fields      an example of the members that this error has besides those of all problems

# Requests
bad_request:
  status: 400
  title: The request is malformed
  group: Requests
  of: every
  cause: 'A field, a parameter or a header is missing, unknown, given twice or wrong. `field` names it.'
  do: 'Mend the request. The same request will be refused again.'
  fields: {field: 'seat_ids[3]'}
idempotency_mismatch:
  status: 422
  title: The idempotency key was used for another request
  group: Requests
  cause: 'The `Idempotency-Key` was used before, with another body.'
  do: 'Use a new key for each new order, and the same key only to [repeat](/docs/api/#repeat-a-write) the same one.'
idempotency_full:
  status: 503
  title: No more idempotency keys can be remembered for now
  group: Requests
  retryable: true
  of: write
  cause: 'The node has no room to remember further idempotency keys.'
  do: 'Wait a second, and repeat the request with its key.'
too_large:
  status: 413
  title: The body is too large
  group: Requests
  of: body
  cause: 'The body has more than `limit` bytes. That is 64 KiB, unless the call names another limit.'
  do: 'Send less at a time: a list of seats in parts, a batch in several.'
  fields: {limit: 65536}
unsupported_media_type:
  status: 415
  title: The body's type is not supported
  group: Requests
  of: body
  cause: 'The body is compressed, or of a type that the call does not take.'
  do: 'Send JSON in UTF-8, with `Content-Type: application/json`. Without a type, or with that of `curl -d`, a body is taken for JSON, unless a web page sent it.'
body_timeout:
  status: 408
  title: The body did not arrive in time
  group: Requests
  retryable: true
  of: body
  cause: 'The body took longer than 15 s to arrive, that of a chart longer than 2 min.'
  do: 'Try again over a better connection.'
not_acceptable:
  status: 406
  title: None of the accepted formats is available
  group: Requests
  cause: 'The call has none of the formats that `Accept` lists. `detail` names those it has.'
  do: 'Ask for one of these, or leave `Accept` out.'
not_found:
  status: 404
  title: There is nothing here
  group: Requests
  cause: 'There is nothing at this address.'
  do: 'Compare the path with the [list of calls](/docs/api/).'
method_not_allowed:
  status: 405
  title: The method is not allowed here
  group: Requests
  cause: 'The address does not take this method. The header `Allow` lists those it takes.'
  do: 'Use one of these. HEAD works wherever GET does.'
http_only:
  status: 400
  title: This call is made over HTTP
  group: Requests
  cause: 'A websocket or a batch cannot carry what is uploaded or streamed, or is not JSON: storing a chart, lists as CSV or NDJSON, packed seat maps. A batch cannot carry another batch either.'
  do: 'Make the call over HTTP.'
upgrade_required:
  status: 426
  title: This is a websocket
  group: Requests
  cause: '`/v1/live` is a [websocket](/docs/api/live), and the request is none.'
  do: 'Connect with a websocket client. In JavaScript, use `usher.live()`.'
origin_not_allowed:
  status: 403
  title: This origin may not connect
  group: Requests
  cause: 'A page of another website opens the websocket.'
  do: 'Start the server with [`--allowed-origin`](/docs/operations/server#flags) and the origin of that website.'
too_many_subscriptions:
  status: 429
  title: Too many subscriptions
  group: Requests
  cause: 'The websocket follows as many things as it may.'
  do: 'End a subscription that is no longer needed, or open a second websocket.'

# Callers
unauthenticated:
  status: 401
  title: The caller was not recognised
  group: Callers
  of: every
  cause: 'The call needs a key or a token, and has none, or one that is wrong or has ended. `detail` says which.'
  do: 'Send `Authorization: Bearer …` with a [key](/docs/api/keys) or a token. `GET /v1/caller` tells whether it works.'
forbidden:
  status: 403
  title: The caller may not do this
  group: Callers
  of: every
  cause: 'The role, the venues or the holder of the caller do not allow the call. Or it is for operators, and names a holder.'
  do: 'Use a key with one of the roles that `detail` names. Make calls for operators without `Usher-Holder` and `holder_id`.'
rate_limited:
  status: 429
  title: Too many requests from this caller
  group: Callers
  retryable: true
  of: every
  cause: 'The key, the holder or the address has used up one of its [limits](/docs/operations/rate-limits#rate-limits). `detail` begins with its name.'
  do: 'Wait for as long as `Retry-After` says.'
check_required:
  status: 403
  title: The caller must show that it is no program
  group: Callers
  cause: 'The operator wants a [proof](/docs/operations/rate-limits#bot-protection) that no program asks. The request has none, or one that is wrong, too old, or for another holder or event.'
  do: 'Answer `check`, and send the request again with the answer in the header `Usher-Check`. The JavaScript client does so by itself.'
  fields: {check: {kind: verifier, verifier: turnstile, site_key: '0x4AAA'}}
unknown_key:
  status: 404
  title: No such key
  group: Callers
  cause: 'No key has this id.'
  do: '`GET /v1/keys` lists them all.'
too_many_keys:
  status: 409
  title: There are too many keys
  group: Callers
  cause: 'There are 10,000 keys, and none of them is revoked.'
  do: 'Revoke keys that are not used any more. Those make room for new ones.'

# Events and charts
unknown_event:
  status: 404
  title: No such event
  group: Events and charts
  cause: 'There is no event with this id.'
  do: 'Look it up with [`GET /v1/events`](/docs/api/events#list-events). An id has the date, and the time if the event has one: `metalist:2030-05-01:19:30`.'
event_exists:
  status: 409
  title: The event exists already
  group: Events and charts
  cause: 'There is an event at this venue, date and time already.'
  do: 'To correct its settings, [change it](/docs/api/events#change-an-event). If you only repeated a request, send its `Idempotency-Key` again.'
event_cancelled:
  status: 409
  title: The event was cancelled
  group: Events and charts
  cause: 'The event will not take place. `reason` says why.'
  do: 'Tell the buyer. Bookings of the event are refunded by themselves.'
  fields: {sale_over: true, event_id: 'metalist:2030-05-01:19:30', reason: The singer is ill}
settings_changed:
  status: 409
  title: The event's settings have changed
  group: Events and charts
  cause: 'Somebody changed the event since you read the `settings_version` that your `if_version` names. For a reservation: its prices changed twice while the seats were being held.'
  do: 'Read the event again, and decide whether your change still fits. A reservation can simply be repeated.'
too_many_changes:
  status: 409
  title: The event's prices were changed too often
  group: Events and charts
  cause: 'Usher keeps the prices of all holds and bookings: 1,000 sets of them for an event, of at most 4 MiB together.'
  do: 'Leave the prices as they are. Settings without a price can still be changed.'
unknown_chart:
  status: 404
  title: No such chart
  group: Events and charts
  cause: 'There is no chart with this id.'
  do: '[Store it](/docs/api/charts#store-a-chart) first.'
bad_chart:
  status: 422
  title: The chart cannot be used
  group: Events and charts
  cause: 'The chart cannot be used. `problems` says where, and what is wrong there.'
  do: 'Mend the file, and try it with `?dry_run=true`, which stores nothing.'
  fields: {problems: [{where: 'line 7', problem: the seat A-1 is there already}]}
unknown_section:
  status: 404
  title: No such section
  group: Events and charts
  cause: 'The event''s chart has no section of this name.'
  do: 'Take the name from the [chart](/docs/api/charts#read-a-chart).'
unknown_seat:
  status: 404
  title: No such seat
  group: Events and charts
  cause: 'The event''s chart has no such seats. `seat_ids` names them.'
  do: 'Take the ids from the [seats](/docs/api/events#read-the-seats) of the event. They differ in upper and lower case.'
  fields: {seat_ids: [west-1-1-99]}
unknown_area:
  status: 404
  title: No such area
  group: Events and charts
  cause: 'The event''s chart has no such standing area.'
  do: 'Take the ids from `areas` of the [event](/docs/api/events#read-an-event).'
version_not_reached:
  status: 503
  title: The version has not been reached
  group: Events and charts
  retryable: true
  cause: 'The node has not reached the `min_version` that was asked for within 8 s.'
  do: 'Ask again, or ask another node.'

# Seats
seats_unavailable:
  status: 409
  title: Seats are not available
  group: Seats
  cause: 'Somebody else has one of the seats, or it is not for sale. `conflicts` lists those in the way. It is empty if no seats were found that suit `best`.'
  do: 'Offer the buyer the seats in `alternatives`, or let Usher choose: with `"mode":"skip_locked"`, or with `best`. If `retryable` is true, a reservation over several events may still give a seat up: ask again at once.'
  fields: {event_id: 'metalist:2030-05-01:19:30', version: 31, conflicts: [{seat_id: west-1-1-1, status: held}], alternatives: [[west-1-1-3, west-1-1-4]]}
version_conflict:
  status: 409
  title: The seats have changed since they were read
  group: Seats
  cause: 'The seats have changed since you read them. `conflicts` has their present versions.'
  do: 'Read the seats again, and let the buyer choose anew.'
  fields: {event_id: 'metalist:2030-05-01:19:30', version: 31, conflicts: [{seat_id: west-1-1-1, version: 30, status: held}]}
limit_exceeded:
  status: 409
  title: The holder would exceed the limit
  group: Seats
  cause: 'The holder would have more seats than the event''s `per_holder` or the holder''s [invitation](/docs/reference/waiting-room#invitations) allows. `has` counts what is held and booked already.'
  do: 'Ask for fewer seats, or release some.'
  fields: {event_id: 'metalist:2030-05-01:19:30', limit: 6, has: 5}
claim_size:
  status: 409
  title: Too few or too many seats for one claim
  group: Seats
  cause: 'The claim, or the party for a waiting list, is outside the event''s [`min_per_claim` and `max_per_claim`](/docs/api/events#limits). `quantity` counts its seats and places.'
  do: 'Ask for a number between the two.'
  fields: {event_id: 'metalist:2030-05-01:19:30', quantity: 1, min_per_claim: 2, max_per_claim: 6}
sold_whole:
  status: 409
  title: A table or box is sold only whole
  group: Seats
  cause: 'The claim has only a part of a [table or box](/docs/reference/chart-files#tables-and-boxes) that is sold whole. `seat_ids` names its other seats.'
  do: 'Ask for these too. If one of them is blocked or sold, the table cannot be had.'
  fields: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [box-1-3, box-1-4]}
orphan_seats:
  status: 409
  title: Single seats would be left over
  group: Seats
  cause: 'Single free seats would be left over, and the event forbids that. `seat_ids` names them.'
  do: 'Let the buyer take the neighbour too, or move along the row. `best` does so by itself.'
  fields: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-1-3]}
unknown_voucher:
  status: 404
  title: No such voucher
  group: Seats
  cause: 'The event has no voucher with this code.'
  do: 'Let the buyer check the code, or go on without it.'
voucher_used_up:
  status: 409
  title: The voucher is used up
  group: Seats
  cause: 'As many holds and bookings use the voucher as may.'
  do: 'Go on without it. A use becomes free when a hold ends or a booking is cancelled.'
tickets_missing:
  status: 409
  title: Some tickets are only sold together with others
  group: Seats
  cause: 'The event sells tickets of `ticket_type` only together with others, of one of the types in `needs`. Without `needs`, any ticket will do that needs no other itself.'
  do: 'Let the buyer add one, or take another ticket type.'
  fields: {event_id: 'metalist:2030-05-01:19:30', ticket_type: child, needs: [adult]}
not_on_sale:
  status: 409
  title: The event's sale is over
  group: Seats
  cause: 'The sale has not begun, or it is over. If it is over, the answer has `sale_over` and `offsale_at`.'
  do: 'Wait until the event''s `onsale_at`.'
  fields: {sale_over: true, event_id: 'metalist:2030-05-01:19:30', offsale_at: '2030-05-01T21:59:59Z'}
no_seating_plan:
  status: 409
  title: The event has no search for the best seats
  group: Seats
  cause: '`best` or other seats were asked for, but the event''s chart is too large for such a search, or was stored before Usher could do it.'
  do: 'Ask for seats by `seat_ids`.'
channel_key_refused:
  status: 403
  title: The event has no channel with this key
  group: Seats
  cause: '`channel_key` is none of the event''s.'
  do: 'Use the key with which the seats were [given to the channel](/docs/api/events#block-seats).'
holds_exhausted:
  status: 409
  title: The event can take no more holds
  group: Seats
  cause: 'The event has given out 2³² − 1 holds.'
  do: 'Create another event for the seats that are left.'

# Holds and bookings
unknown_hold:
  status: 404
  title: No such hold
  group: Holds and bookings
  cause: 'There is no such hold, or it ended more than 24 hours ago. Forged and malformed ids are answered in the same way.'
  do: 'Use the `hold_id` as the reservation answered it.'
hold_expired:
  status: 410
  title: The hold has expired
  group: Holds and bookings
  cause: 'The hold ran out or was released, so the seats may be gone. `detail` says which.'
  do: 'Hold the seats again. To have more time, extend a hold before its `expires_at`.'
stale_fencing_token:
  status: 409
  title: The fencing token is stale
  group: Holds and bookings
  cause: 'The seats were granted to somebody else since, or the token is that of another hold.'
  do: 'Stop acting for this holder: the seats are no longer theirs.'
already_booked:
  status: 409
  title: The hold is booked
  group: Holds and bookings
  cause: 'The hold is booked, so it cannot be released or extended.'
  do: 'To give the seats back, [cancel the booking](/docs/api/bookings#cancel-a-booking).'
unknown_booking:
  status: 404
  title: No such booking
  group: Holds and bookings
  cause: 'There is no such booking, or it is not of the holder for whom the call is made.'
  do: 'Use the `booking_id` as it was answered. Name the holder who booked, or nobody.'
payment_declined:
  status: 402
  title: The payment was declined
  group: Holds and bookings
  cause: 'The provider declined the payment. The hold is released, and its seats are on sale again. With `still_held`, the event leaves the seats with the buyer until the hold expires.'
  do: 'Let the buyer pay in another way: the same hold if it is `still_held`, else a new one.'
  fields: {still_held: false}
payment_failed:
  status: 422
  title: The payment could not be made
  group: Holds and bookings
  cause: 'The provider refuses this payment, and would again. Nothing was taken, and the seats are still held.'
  do: 'Show `detail` to the buyer, and let them pay in another way. The reason is in the server''s log.'
amount_mismatch:
  status: 422
  title: The payment has the wrong amount
  group: Holds and bookings
  cause: 'The payment is over another sum than is due. Nothing was taken, and the seats are still held.'
  do: 'Pay the sum in `due`.'
  fields: {paid: {amount: 4000, currency: EUR}, due: {amount: 4500, currency: EUR}}
payment_in_progress:
  status: 409
  title: Another payment of the hold is under way
  group: Holds and bookings
  retryable: true
  cause: 'Another payment of the hold is under way.'
  do: '[Follow it](/docs/api/bookings#follow-a-payment), or join it with its `Idempotency-Key`.'
payment_required:
  status: 402
  title: The new seats cost more
  group: Holds and bookings
  cause: 'The booking was to move to dearer seats, and the request has no `payment`. `amount` is the difference. Nothing was changed.'
  do: 'Ask the buyer, then send the request again with a `payment`.'
  fields: {amount: {amount: 3000, currency: EUR}}
booking_changed:
  status: 409
  title: The booking has changed meanwhile
  group: Holds and bookings
  cause: 'Seats of the booking were cancelled while its move was being paid. The payment goes back by itself, and the booking was not moved.'
  do: 'Read the booking, and move it again if the buyer still wants that.'
refund_too_high:
  status: 409
  title: The refund is more than is left of the payment
  group: Holds and bookings
  cause: 'More money would go back than is left of what was paid.'
  do: 'Look at `refunded` of the booking.'
money_wanted:
  status: 409
  title: The payment may still pay for seats
  group: Holds and bookings
  cause: 'The payment may still pay for seats, so it cannot be ended by hand.'
  do: 'Release the hold, or wait until it ends. Then try again.'
bad_notice:
  status: 400
  title: The payment notice is not valid
  group: Holds and bookings
  cause: 'The notice of a payment provider has a wrong signature, age or form. The server''s log says which.'
  do: 'Compare the secret that the server has with that of the provider.'
feed_reset:
  status: 410
  title: The feed must be read from the beginning
  group: Holds and bookings
  cause: 'The cluster was restored from a backup, so positions in the feed from before mean nothing.'
  do: 'Read the [feed](/docs/reference/feed#follow-the-feed) from the beginning, without `after`.'

# Waiting lists and resale
unknown_entry:
  status: 404
  title: No such entry of a waiting list
  group: Waiting lists and resale
  cause: 'The `entry_id` is wrong, belongs to another holder, or was left more than a day ago.'
  do: 'Join again, if the buyer still wants seats.'
seats_left:
  status: 409
  title: There are seats to claim
  group: Waiting lists and resale
  cause: 'The event has free seats for this party, so it need not wait.'
  do: '[Hold](/docs/api/reservations#hold-seats) them. If others are faster, join again.'
already_waiting:
  status: 409
  title: The holder is on the waiting list already
  group: Waiting lists and resale
  cause: 'The holder waits for seats of this event, or was offered some. `entry_id` is the entry.'
  do: 'Keep that entry. To wait for other seats, [leave](/docs/api/waiting-list#leave-the-waiting-list) with it first.'
  fields: {event_id: 'metalist:2030-05-01:19:30', entry_id: wait_3m8k}
waitlist_full:
  status: 409
  title: The waiting list is full
  group: Waiting lists and resale
  cause: '100,000 parties wait for seats of the event.'
  do: 'Try again another day.'
not_for_resale:
  status: 409
  title: The booking has no such seat for resale
  group: Waiting lists and resale
  cause: 'The booking has not given this seat back, or somebody has bought it.'
  do: '[Look](/docs/api/waiting-list#see-what-is-for-resale) what is still for resale.'

# The waiting room
no_waiting_room:
  status: 404
  title: The event has no waiting room
  group: The waiting room
  cause: 'The event has no waiting room.'
  do: 'Hold seats without an admission.'
admission_required:
  status: 403
  title: The event has a waiting room
  group: The waiting room
  cause: 'The event has a waiting room, or the `mode` is `queue`, and the request has no `Admission-Token`.'
  do: '[Join the queue](/docs/api/waiting-room#join-the-queue), and send the token that comes with the admission.'
admission_invalid:
  status: 403
  title: The admission token is not valid
  group: The waiting room
  cause: 'The `Admission-Token` is forged, cut off, or signed with a key that is no longer used.'
  do: 'Get a new one with [`GET /v1/queue/{ticket}`](/docs/api/waiting-room#read-a-place).'
admission_foreign:
  status: 403
  title: The admission is for another event or holder
  group: The waiting room
  cause: 'The admission is for another event or another holder.'
  do: 'Send the token of this holder for this event.'
admission_expired:
  status: 403
  title: The admission was not used in time
  group: The waiting room
  cause: 'The admission was not used in time, and went to the next buyer.'
  do: 'Join the queue again.'
admission_replayed:
  status: 403
  title: The admission's session is over
  group: The waiting room
  cause: 'The admission''s session is over: all was booked, the buyer left, or the time was up.'
  do: 'Join the queue again.'
unknown_ticket:
  status: 404
  title: No such ticket
  group: The waiting room
  cause: 'There is no such queue ticket. Forged and malformed ones are answered in the same way.'
  do: 'Join the queue again. A holder who has a place gets the same one.'
invitation_required:
  status: 403
  title: The waiting room is for invited people only
  group: The waiting room
  cause: 'The waiting room has `invited_only`, and the request has no `invitation`.'
  do: 'Ask the buyer for the code of the invitation.'
invitation_invalid:
  status: 403
  title: The code of the invitation is not valid
  group: The waiting room
  cause: 'The waiting room has no invitation with this code, or has none any more.'
  do: 'Let the buyer look at the code again. Case, blanks and dashes do not matter.'
invitation_used:
  status: 403
  title: Somebody else has used the invitation
  group: The waiting room
  cause: 'Another holder has joined with this code, and keeps it.'
  do: 'Join as that holder. An operator can also [withdraw](/docs/api/waiting-room#withdraw-an-invitation) the code and add it again.'
unknown_invitation:
  status: 404
  title: No such invitation
  group: The waiting room
  cause: 'The waiting room has no invitation with this code. Perhaps it was withdrawn before.'
  do: '[List the invitations](/docs/api/waiting-room#list-the-invitations).'
too_many_invitations:
  status: 409
  title: The waiting room can have no more invitations
  group: The waiting room
  cause: 'With this list, the waiting room would have more than 500,000 invitations. None of the list was added.'
  do: 'Withdraw some, or add fewer.'
room_closed:
  status: 409
  title: The waiting room is closed
  group: The waiting room
  cause: 'The waiting room takes nobody now.'
  do: 'An operator can open it again: `{"state":"open"}`.'
room_full:
  status: 409
  title: The waiting room is full
  group: The waiting room
  cause: 'The waiting room has given out 2²⁷ tickets.'
  do: 'Sell the seats that are left in another event.'
draw_not_done:
  status: 409
  title: The draw has not been done yet
  group: The waiting room
  retryable: true
  cause: 'The draw is not complete yet.'
  do: 'Ask again in a second.'


# At the door
already_checked_in:
  status: 409
  title: Somebody has come in with this ticket
  group: At the door
  cause: 'The ticket was checked in at `checked_in_at`, at the door `door`. That can be seconds ago: two people can have the same picture.'
  do: 'Look at who stands there, and at the time. To let somebody in again who has gone out, undo `checkin_id` first.'
  fields: {checkin_id: chk_2m9d, event_id: 'metalist:2030-05-01:19:30', checked_in_at: '2030-05-01T18:40:11Z', door: north}
ticket_ended:
  status: 409
  title: The ticket is no longer valid
  group: At the door
  cause: 'Its booking no longer has the seat or place: it was cancelled, moved or given back.'
  do: 'Ask for a newer ticket. The booking has those that are valid now.'
ticket_foreign:
  status: 409
  title: The ticket is for another event
  group: At the door
  cause: 'The ticket is for another event than `event_id`, or for a venue that the key is not for. `detail` names the event.'
  do: 'Send the person to the right door, or home until the right night.'
ticket_invalid:
  status: 422
  title: This is no ticket
  group: At the door
  cause: 'The text is neither a signed ticket nor a `ticket_id` of this server. Tickets are also refused if they were sold after the backup from which the server was restored.'
  do: 'Scan the code again, or type the `ticket_id`.'
unknown_checkin:
  status: 404
  title: No such check-in
  group: At the door
  cause: 'There is no such check-in, or it was undone more than a day ago.'
  do: 'Read `checkin_id` from the answer to the check-in, or from the 409.'

# Servers
internal:
  status: 500
  title: Something went wrong here
  group: Servers
  of: every
  cause: 'The server met an error that it did not expect. Its log has the details under `id`.'
  do: 'Tell whoever runs the server, with the `id`. Repeat a write with its `Idempotency-Key`.'
  fields: {id: 7DKQXN4M2BPVA}
damaged:
  status: 500
  title: Stored data is damaged
  group: Servers
  of: every
  cause: 'Stored data failed a checksum.'
  do: 'Tell whoever runs the server. [`usher check`](/docs/operations/server) shows what is damaged.'
no_quorum:
  status: 503
  title: No answer in time
  group: Servers
  retryable: true
  of: every
  cause: 'The group of the event has no leader, or it did not answer in time.'
  do: 'Repeat the request. A write needs its `Idempotency-Key` if `outcome` is `unknown`.'
starting:
  status: 503
  title: This node is still catching up
  group: Servers
  retryable: true
  of: every
  cause: 'The node is still catching up with the others.'
  do: 'Ask another node, or wait. Once `GET /v1/events` is 200, the node is ready.'
closing:
  status: 503
  title: This node is shutting down
  group: Servers
  retryable: true
  of: every
  cause: 'The node is shutting down.'
  do: 'Ask another node, or wait until this one is back.'
halted:
  status: 503
  title: This replica has stopped
  group: Servers
  retryable: true
  of: every
  cause: 'This replica met a log entry that it cannot apply, and has stopped.'
  do: 'Ask another node. Whoever runs the server finds the reason in its log.'
overloaded:
  status: 503
  title: Too many requests under way
  group: Servers
  retryable: true
  of: every
  cause: 'The node has as many requests under way as it may.'
  do: 'Wait a second, and ask again. A client that makes many calls can send them [in a batch](/docs/api/batch).'

# Clusters
cluster_refused:
  status: 409
  title: The cluster cannot do that now
  group: Clusters
  cause: 'The cluster cannot do that now. `detail` says why.'
  do: 'Mend what `detail` names, such as a node that does not answer. [Clusters](/docs/operations/cluster#commands) has the conditions of each command.'
unknown_node:
  status: 404
  title: No such node
  group: Clusters
  cause: 'The cluster has no node with this id.'
  do: '`usher cluster status` lists the nodes.'
node_removed:
  status: 409
  title: The node was removed for good
  group: Clusters
  cause: 'The node was removed for good.'
  do: 'Give the machine a new node id and an empty data folder, and let it join.'
