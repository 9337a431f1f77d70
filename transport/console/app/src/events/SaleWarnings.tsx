// On a server with keys, a buyer needs a token from a shop or from guest checkout. These components warn where there is neither,
// where guests are not protected from scripts, and where a presale does not use its channel's prices.
import type { ComponentChildren } from 'preact';
import { useAction, type Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { useMailEnabled } from '../mail/sending';
import { may } from '../session/caller';
import type { EventTabProps } from '../shell/screens';
import { eventName, eventStart } from '../text/format';
import { anonymousGuestsText, presalePricesText } from '../text/server';
import { plural, t } from '../text/t';
import { ActionButton, Button, Details, Loaded, Notice, Problem, toast } from '../ui';
import { readVenue } from '../venues/known';
import { placesOf } from './counts';
import { saveChange } from './draft';
import { editable, forGuests } from './editable';
import { listEvents } from './lists';
import { isStandalone } from './room';
import './events.css';

/** A sale that is yet to begin counts: that is the time to fix it. */
const isForSale = (event: Api['Event']) => event.status === 'open' && !event.unpublished && !isStandalone(event) && !(Date.parse(event.offsale_at ?? '') <= Date.now());

async function sellToGuests(tab: EventTabProps, attempt: Attempt) {
  const before = editable(tab.event);
  const { terms_url } = await readVenue(tab.event.venue_id);
  await saveChange(tab, before, forGuests(before, terms_url, placesOf(tab.event).sold > 0), attempt);
}

function setConfirmation(tab: EventTabProps, on: boolean, attempt: Attempt) {
  const before = editable(tab.event);
  return saveChange(tab, before, { ...before, confirm_email: on || undefined }, attempt);
}

type Warning = NonNullable<Api['SaleCheck']['warning']>;

/** Returns all warnings that apply, the most urgent first. */
function warningsOf({ warning, unknown_addresses, anonymous_guests, presale_prices_unused }: Api['SaleCheck']): Warning[] {
  const all = new Set(warning && [warning]);
  if (unknown_addresses) all.add('unknown_addresses');
  if (anonymous_guests) all.add('anonymous_guests');
  if (presale_prices_unused) all.add('presale_prices_unused');
  return [...all];
}

export function SaleWarnings(tab: EventTabProps) {
  const { event_id, settings_version, waiting_room } = tab.event;
  const { value: check } = useLoad((signal) => call('GET', '/v1/events/{event_id}/sale-check', { path: { event_id }, signal }), [event_id, settings_version], { every: 30_000 });
  const mail = useMailEnabled();
  if (!check || !isForSale(tab.event)) return null;

  const button = (label: string, fix: (attempt: Attempt) => Promise<unknown>, done = t('Guests can now buy online.')) => (
    may('make') && <ActionButton action={(attempt) => fix(attempt).then(() => toast(done))}>{label}</ActionButton>
  );
  const confirmation = mail === false ? <p>{t('Confirmation needs mail, which is not set up.')}</p> : mail && (
    <>
      {waiting_room && <p>{t('Guests who already wait without it must then join again.')}</p>}
      {button(t('Require confirmation'), (attempt) => setConfirmation(tab, true, attempt), t('Guests must now confirm their e-mail address.'))}
    </>
  );
  const advice: Record<Warning, { cause: string; fix?: ComponentChildren }> = {
    no_prices: { cause: t('This event is sold to guests, but has no prices. Give each category a price, which can be 0.') },
    no_sign_in: {
      cause: t('This event is not sold to guests, and its venue has no shop that signs buyers in.'),
      fix: button(t('Sell online to guests'), (attempt) => sellToGuests(tab, attempt)),
    },
    codes_need_mail: {
      cause: t('Guests must confirm an e-mail address, but this server sends no mail.'),
      fix: button(t('Sell without confirmation'), (attempt) => setConfirmation(tab, false, attempt)),
    },
    tickets_not_mailed: { cause: t('This server sends no mail, so guests have their tickets only in the browser in which they buy. Ask whoever runs it to set up mail.') },
    unknown_addresses: {
      cause: t('This server does not see the IP addresses of guests, so one script can take all places. If it is behind a proxy, ask whoever runs it to trust that proxy.'),
      fix: <Details items={[[t('What to do'), t('Start the server with {flag} and the proxy’s address.', { flag: '--trusted-proxy' })]]} />,
    },
    anonymous_guests: { cause: anonymousGuestsText(), fix: confirmation },
    presale_prices_unused: { cause: presalePricesText() },
  };
  return (
    <>
      {warningsOf(check).filter((warning) => warning in advice).map((warning, i) => (
        <Notice key={warning} tone="warn">
          <div class="events-fix">
            <p>{i === 0 && !check.can_buy && <strong>{t('Nobody can buy online.')}</strong>} {advice[warning].cause}</p>
            {advice[warning].fix}
          </div>
        </Notice>
      ))}
    </>
  );
}

async function withoutGuests(signal: AbortSignal): Promise<Api['Event'][]> {
  const events: Api['Event'][] = [];
  let after: string | undefined;
  do {
    const page = await listEvents('all', { status: 'open', after }, signal);
    events.push(...page.items.filter((event) => isForSale(event) && !event.guest_checkout));
    after = page.next;
  } while (after);
  return events;
}

const NAMED = 3;

/** For the dialog of the first key, which ends the time in which anybody can buy without a token. */
export function SalesThatWouldStop() {
  const load = useLoad(withoutGuests, []);
  const { run, busy, error } = useAction();
  const fix = (events: Api['Event'][]) => run(async ({ idempotencyKey }) => {
    for (const event of events) await sellToGuests({ event, onChange() {} }, { idempotencyKey: `${idempotencyKey}-${event.event_id}` });
    load.set([]);
    toast(t('Guests can now buy online.'));
  });
  return (
    <Loaded load={load}>
      {(events) => events.length > 0 && (
        <Notice tone="warn">
          <div class="events-fix">
            <p>{plural('Online sales will stop for {n} event, unless your own shop signs buyers in:', 'Online sales will stop for {n} events, unless your own shop signs buyers in:', events.length)}</p>
            <ul class="events-list">
              {events.slice(0, NAMED).map((event) => <li key={event.event_id}>{eventName(event)}, {eventStart(event)}</li>)}
              {events.length > NAMED && <li>{plural('{n} more', '{n} more', events.length - NAMED)}</li>}
            </ul>
            <Button busy={busy} onClick={() => fix(events)}>{t('Sell online to guests')}</Button>
            {Boolean(error) && <Problem error={error} />}
          </div>
        </Notice>
      )}
    </Loaded>
  );
}
