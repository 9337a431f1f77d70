// The dialogs that postpone an event, correct its time zone, or delete it.
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import type { Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { WhoIsTold } from '../mail/WhoIsTold';
import type { EventTabProps } from '../shell/screens';
import { eventName, eventStart, localTimeOf } from '../text/format';
import { plural, t } from '../text/t';
import { Button, CheckField, Confirm, Dialog, Form, toast } from '../ui';
import { placesOf } from './counts';
import { addDays } from './dates';
import { SettingsForm } from './draft';
import { editable, eventPatch } from './editable';
import { DateFields, SaleEndFields, TimeZoneField } from './fields';
import { mapValues } from './patch';
import { Warnings } from './Warnings';

const endsWithDay = (event: Api['Event']) => editable(event).offsale_at === `${addDays(event.event_date, 1)}T00:00`;

function NewStart({ event, warnings, onClose }: { event: Api['Event']; warnings: Api['Warning'][]; onClose: () => void }) {
  return (
    <>
      <p>{t('The event now begins on {when}.', { when: eventStart(event) })}</p>
      <Warnings warnings={warnings} />
      <div><Button kind="primary" autoFocus onClick={onClose}>{t('Done')}</Button></div>
    </>
  );
}

export function PostponeDialog({ onClose, ...tab }: EventTabProps & { onClose: () => void }) {
  const [warnings, setWarnings] = useState<Api['Warning'][]>();
  const { sold } = placesOf(tab.event);
  return (
    <Dialog title={t('Postpone the event')} onClose={onClose}>
      {warnings ? <NewStart event={tab.event} {...{ warnings, onClose }} /> : (
        <SettingsForm {...tab} submit={t('Postpone')} onSaved={(found) => (found.length > 0 ? setWarnings(found) : onClose())}>
          {(editing) => (
            <>
              {sold > 0 && <p>{plural('{n} ticket stays valid for the new date.', '{n} tickets stay valid for the new date.', sold)}</p>}
              {sold > 0 && <WhoIsTold event={tab.event} />}
              <DateFields {...editing} />
              {!endsWithDay(tab.event) && <SaleEndFields {...editing} />}
              {Object.values(editing.value.ticket_type_info).some((info) => info.from ?? info.until) && <p class="muted">{t('The dates of ticket types do not move. Change them in the tab Prices.')}</p>}
            </>
          )}
        </SettingsForm>
      )}
    </Dialog>
  );
}

/** Returns the local times of the sale that staff have set, and that are still to come. */
function comingSaleTimes(event: Api['Event']) {
  const coming = (moment = '') => (Date.parse(moment) > Date.now() ? localTimeOf(moment, event.timezone) : undefined);
  const presales = mapValues(event.presales, ({ from, until }) => ({ from: coming(from), until: coming(until ?? '') }));
  const followsEvent = endsWithDay(event) || event.offsale_before_seconds !== undefined;
  return { onsale_at: coming(event.onsale_at), offsale_at: followsEvent ? undefined : coming(event.offsale_at), presales };
}

export function TimeZoneDialog({ event, onChange, onClose }: EventTabProps & { onClose: () => void }) {
  const [{ sale, if_version }] = useState({ sale: comingSaleTimes(event), if_version: event.settings_version }); // a retry repeats them
  const [timezone, setTimezone] = useState(event.timezone);
  const [withSale, setWithSale] = useState(true);
  const [warnings, setWarnings] = useState<Api['Warning'][]>();
  async function save(attempt: Attempt) {
    const path = { event_id: event.event_id };
    const changed = await call('PATCH', '/v1/events/{event_id}', { ...attempt, path, body: { timezone, ...(withSale && eventPatch(sale)), if_version } }).catch(async (error: unknown) => {
      if (!(error instanceof UsherError) || error.code !== 'settings_changed') throw error;
      onChange(await call('GET', '/v1/events/{event_id}', { path, query: { consistency: 'leader' } }));
      throw new Error(t('A colleague has just changed this event. Close this dialog, and try again.'));
    });
    onChange(changed);
    toast(t('Saved.'));
    if (changed.warnings?.length) setWarnings(changed.warnings);
    else onClose();
  }
  return (
    <Dialog title={t('Correct the time zone')} onClose={onClose}>
      {warnings ? <NewStart {...{ event, warnings, onClose }} /> : (
        <Form submit={t('Save time zone')} onSubmit={save} onCancel={onClose}>
          <p>{t('The event still begins on {when}, but in the new time zone. Tickets stay valid.', { when: eventStart(event) })}</p>
          {event.show_time && placesOf(event).sold > 0 && <WhoIsTold event={event} />}
          <TimeZoneField value={timezone} onChange={setTimezone} />
          {(sale.onsale_at ?? sale.offsale_at) && <CheckField label={t('Keep the local times at which the sale begins and ends')} value={withSale} onChange={setWithSale} />}
        </Form>
      )}
    </Dialog>
  );
}

export function DeleteDialog({ event, onClose }: { event: Api['Event']; onClose: () => void }) {
  const [, navigate] = useLocation();
  const { held } = placesOf(event);
  return (
    <Confirm
      title={t('Delete the event?')} confirm={t('Delete event')} onClose={onClose}
      onConfirm={async (attempt) => {
        await call('DELETE', '/v1/events/{event_id}', { ...attempt, path: { event_id: event.event_id } });
        toast(t('The event is deleted.'));
        navigate('/events');
      }}
    >
      <p>{t('This deletes {name} on {when}, with its prices, vouchers, blocks and waiting list. It cannot be undone.', { name: eventName(event), when: eventStart(event) })}</p>
      {held > 0 && <p>{plural('A buyer loses {n} ticket from their basket.', 'Buyers lose {n} tickets from their baskets.', held)}</p>}
    </Confirm>
  );
}
