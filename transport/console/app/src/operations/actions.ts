// The entries of the audit log as sentences.
import { t } from '../text/t';

/** By route. test/unit/words.test.js fails for a route that changes something and is missing here. */
const sentences = (): Record<string, string> => ({
  'PUT /v1/charts/{chart_id}': t('Published a chart'),
  'DELETE /v1/charts/{chart_id}': t('Deleted a chart'),
  'PUT /v1/charts/{chart_id}/draft': t('Saved the draft of a chart'),
  'DELETE /v1/charts/{chart_id}/draft': t('Discarded the draft of a chart'),

  'POST /v1/events': t('Created an event'),
  'PATCH /v1/events/{event_id}': t('Changed the prices or settings of an event'),
  'DELETE /v1/events/{event_id}': t('Deleted an event'),
  'POST /v1/events/{event_id}/cancel': t('Cancelled an event'),
  'POST /v1/events/{event_id}/chart': t('Moved an event to another chart'),
  'POST /v1/events/{event_id}/seats': t('Changed blocks or channels'),
  'POST /v1/events/{event_id}/vouchers': t('Added vouchers'),
  'DELETE /v1/events/{event_id}/vouchers/{code}': t('Withdrew a voucher'),
  'POST /v1/events/{event_id}/vouchers/withdraw': t('Withdrew vouchers'),
  'POST /v1/events/{event_id}/copy': t('Copied an event'),
  'PATCH /v1/events/{event_id}/series': t('Changed the prices or settings of several dates'),
  'POST /v1/events/{event_id}/series/seats': t('Changed blocks or channels on several dates'),
  'POST /v1/events/{event_id}/series/vouchers': t('Added vouchers to several dates'),
  'POST /v1/events/{event_id}/series/vouchers/withdraw': t('Withdrew vouchers from several dates'),
  'PUT /v1/events/{event_id}/packages/{name}': t('Saved a package'),
  'DELETE /v1/events/{event_id}/packages/{name}': t('Removed a package'),
  'POST /v1/events/{event_id}/packages/{name}/renewals': t('Started renewals'),
  'PATCH /v1/events/{event_id}/room': t('Changed a waiting room'),
  'POST /v1/events/{event_id}/room/invitations': t('Added invitations'),
  'DELETE /v1/events/{event_id}/room/invitations/{code}': t('Withdrew an invitation'),
  'POST /v1/events/{event_id}/queue': t('Put a buyer in line'),
  'POST /v1/events/{event_id}/queue/takeover': t('Gave a buyer the place in line that they had as a guest'),
  'DELETE /v1/queue/{ticket}': t('Took a buyer out of the line'),
  'PUT /v1/queue/{ticket}/request': t('Changed what a buyer in line asks for'),
  'DELETE /v1/queue/{ticket}/request': t('Withdrew the request of a buyer in line'),
  'POST /v1/events/{event_id}/waitlist': t('Put a buyer on the waiting list'),
  'DELETE /v1/waitlist/{entry_id}': t('Took a buyer off the waiting list'),
  'PUT /v1/waitlist/{entry_id}/tickets': t('Changed the tickets that a buyer is waiting for'),
  'DELETE /v1/events/{event_id}/networks/{network_id}': t('Removed the guests of a network'),
  'POST /v1/events/{event_id}/adjustments': t('Changed the capacity of areas'),
  'POST /v1/stocks/{stock_id}/adjustments': t('Adjusted a stock'),

  'POST /v1/reservations': t('Held seats'),
  'POST /v1/reservations/{hold_id}/confirm': t('Confirmed an order that was paid elsewhere'),
  'POST /v1/counter/reservations': t('Held seats at the counter'),
  'PATCH /v1/counter/reservations/{hold_id}': t('Changed held seats at the counter'),
  'PATCH /v1/reservations/{hold_id}': t('Changed held seats'),
  'DELETE /v1/reservations/{hold_id}': t('Released held seats'),
  'POST /v1/reservations/{hold_id}/extend': t('Held seats for longer'),
  'POST /v1/reservations/{hold_id}/accept': t('Accepted the seats that were held for a buyer in line'),
  'DELETE /v1/reservations/{hold_id}/payment': t('Cancelled a pending payment'),
  'POST /v1/quotes': t('Asked for a price'),

  'POST /v1/bookings': t('Sold tickets'),
  'POST /v1/bookings/import': t('Imported orders'),
  'POST /v1/bookings/import-file': t('Imported a file of orders'),
  'PATCH /v1/bookings/{booking_id}': t('Edited an order'),
  'DELETE /v1/bookings/{booking_id}': t('Cancelled an order'),
  'POST /v1/bookings/{booking_id}/cancel': t('Cancelled tickets'),
  'POST /v1/bookings/{booking_id}/cancel/preview': t('Previewed a refund'),
  'POST /v1/bookings/{booking_id}/move': t('Moved or changed tickets'),
  'POST /v1/bookings/{booking_id}/assign': t('Assigned rooms to a stay'),
  'POST /v1/bookings/{booking_id}/reissue': t('Reissued tickets'),
  'POST /v1/bookings/{booking_id}/payout': t('Paid out a refund'),
  'POST /v1/bookings/{booking_id}/tender': t('Corrected how an order was paid'),
  'POST /v1/bookings/{booking_id}/refund': t('Refunded money that was kept'),
  'POST /v1/bookings/{booking_id}/disputes': t('Recorded a chargeback'),
  'POST /v1/bookings/{booking_id}/resale': t('Listed tickets for resale'),
  'DELETE /v1/bookings/{booking_id}/resale': t('Withdrew tickets from resale'),
  'POST /v1/bookings/{booking_id}/mail': t('E-mailed tickets'),
  'POST /v1/mail/retry': t('Retried undelivered mail'),
  'POST /v1/till/closings': t('Closed a till'),
  'POST /v1/checkins': t('Scanned a ticket'),
  'DELETE /v1/checkins/{checkin_id}': t('Undid a scan'),
  'POST /v1/erasures': t('Erased a person’s data'),

  'PUT /v1/venues/{venue_id}': t('Saved a venue'),
  'PUT /v1/venues/{venue_id}/logo': t('Changed the logo of a venue'),
  'DELETE /v1/venues/{venue_id}/logo': t('Removed the logo of a venue'),
  'POST /v1/venues/{venue_id}/order-links': t('Sent a buyer the links to their orders'),
  'POST /v1/venues/{venue_id}/webhooks': t('Added a webhook'),
  'PATCH /v1/venues/{venue_id}/webhooks/{webhook_id}': t('Changed a webhook'),
  'DELETE /v1/venues/{venue_id}/webhooks/{webhook_id}': t('Deleted a webhook'),
  'POST /v1/venues/{venue_id}/webhooks/{webhook_id}/rotate-secret': t('Rotated the secret of a webhook'),
  'POST /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/retry': t('Retried dead letters'),
  'POST /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/drop': t('Dropped dead letters'),
  'PUT /v1/venues/{venue_id}/origins': t('Changed which websites may sell for a venue'),
  'PATCH /v1/venues/{venue_id}/quota': t('Changed the quotas of a venue'),

  'POST /v1/keys': t('Created a key'),
  'DELETE /v1/keys/{key_id}': t('Revoked a key'),
  'POST /v1/sign-in': t('Signed in'),
  'DELETE /v1/sign-in': t('Signed out'),
  'POST /v1/sessions': t('Created a sign-in link'),
  'DELETE /v1/sessions/{session_id}': t('Revoked a session'),
  'POST /v1/sign-in/mail': t('Asked for a sign-in link'),
  'POST /v1/staff': t('Added a member of staff'),
  'PATCH /v1/staff/{staff_id}': t('Changed a member of staff'),
  'DELETE /v1/staff/{staff_id}': t('Removed a member of staff'),
  'POST /v1/guests/secret/rotate': t('Rotated the secret that signs guests in'),

  // The operations listener. Some of these are below /v1/admin too.
  'GET /backup': t('Downloaded a backup'),
  'POST /payments/end': t('Resolved a payment manually'),
  'POST /hooks/retry': t('Retried dead letters'),
  'POST /hooks/drop': t('Dropped dead letters'),
  'POST /cluster/nodes/{node_id}/add': t('Added a node to the cluster'),
  'POST /cluster/nodes/{node_id}/drain': t('Drained a node'),
  'POST /cluster/nodes/{node_id}/remove': t('Removed a node from the cluster'),
  'POST /cluster/transfer': t('Transferred leadership to another node'),
  'POST /cluster/spread': t('Rebalanced leadership'),
  'POST /cluster/skip': t('Skipped a command that had halted a group'),
});

/** Returns the sentence for a method and a path; undefined for a route of a later release. */
export function actionText(action: string): string | undefined {
  const [route, query] = action.replace(' /v1/admin/', ' /').split('?');
  if (route.startsWith('DELETE /v1/charts/') && /^(true|1)$/.test(new URLSearchParams(query).get('old_versions') ?? '')) return t('Deleted the unused versions of a chart');
  const parts = route.split('/');
  const matches = (pattern: string[]) => pattern.length === parts.length && pattern.every((part, i) => part === parts[i] || part.startsWith('{'));
  return Object.entries(sentences()).find(([pattern]) => matches(pattern.split('/')))?.[1];
}

/** Returns what an entry is about: what its path names, or else what it has created. */
export function subjectOf({ action, made = '' }: { action: string; made?: string }): { kind?: string; id: string } {
  const [, kind, id = ''] = /\/(events|bookings(?=\/book_)|charts|keys|staff|venues|nodes)\/([^/? ]+)/.exec(`${action.split('?')[0]} ${made}`) ?? [];
  return { kind, id: id.replace(/%3A/gi, ':') };
}
