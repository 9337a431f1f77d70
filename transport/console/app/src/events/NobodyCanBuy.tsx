// On a server with keys, a buyer needs a token from a shop or from guest checkout. These warn where there is neither.
import { useAction, type Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { may } from '../session/caller';
import type { EventTabProps } from '../shell/screens';
import { eventName, eventStart } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Button, Loaded, Notice, Problem, toast } from '../ui';
import { readVenue } from '../venues/known';
import { placesOf } from './counts';
import { saveChange } from './draft';
import { editable, forGuests } from './editable';
import { listEvents } from './lists';
import './events.css';

/** A sale that is yet to begin counts: that is the time to fix it. */
const isForSale = (event: Api['Event']) => event.status === 'open' && !event.unpublished && !(Date.parse(event.offsale_at ?? '') <= Date.now());

async function sellToGuests(tab: EventTabProps, attempt: Attempt) {
  const before = editable(tab.event);
  const { terms_url } = await readVenue(tab.event.venue_id);
  await saveChange(tab, before, forGuests(before, terms_url, placesOf(tab.event).sold > 0), attempt);
}

function dropConfirmation(tab: EventTabProps, attempt: Attempt) {
  const before = editable(tab.event);
  return saveChange(tab, before, { ...before, confirm_email: undefined }, attempt);
}

export function NobodyCanBuy(tab: EventTabProps) {
  const { event_id, settings_version } = tab.event;
  const { value: check } = useLoad((signal) => call('GET', '/v1/events/{event_id}/sale-check', { path: { event_id }, signal }), [event_id, settings_version], { every: 30_000 });
  if (!check?.warning || !isForSale(tab.event)) return null;
  const button = (label: string, fix: (tab: EventTabProps, attempt: Attempt) => Promise<unknown>) => (
    <ActionButton action={(attempt) => fix(tab, attempt).then(() => toast(t('Guests can now buy online.')))}>{label}</ActionButton>
  );
  const [cause, fix] = {
    no_sign_in: [t('This event is not sold to guests, and its venue has no shop that signs buyers in.'), button(t('Sell online to guests'), sellToGuests)],
    codes_need_mail: [t('Guests must confirm an e-mail address, but this server sends no mail.'), button(t('Sell without confirmation'), dropConfirmation)],
    tickets_not_mailed: [t('This server sends no mail, so guests have their tickets only in the browser in which they buy. Ask whoever runs it to set up mail.')],
  }[check.warning] ?? [];
  return (
    <Notice tone="warn">
      <div class="events-fix">
        <p>{!check.can_buy && <strong>{t('Nobody can buy online.')}</strong>} {cause}</p>
        {may('make') && fix}
      </div>
    </Notice>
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
