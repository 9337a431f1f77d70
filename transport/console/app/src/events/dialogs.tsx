import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { call } from '../api/client';
import type { Api } from '../api/types';
import type { EventTabProps } from '../shell/screens';
import { eventName, eventStart } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Confirm, Dialog, toast } from '../ui';
import { placesOf } from './counts';
import { addDays } from './dates';
import { SettingsForm } from './draft';
import { editable } from './editable';
import { DateFields, SaleEndsField } from './fields';
import { Warnings } from './Warnings';

export function PostponeDialog({ onClose, ...tab }: EventTabProps & { onClose: () => void }) {
  const [warnings, setWarnings] = useState<Api['Warning'][]>();
  const { sold } = placesOf(tab.event);
  const endsWithDay = editable(tab.event).offsale_at === `${addDays(tab.event.event_date, 1)}T00:00`;
  return (
    <Dialog title={t('Postpone the event')} onClose={onClose}>
      {warnings ? (
        <>
          <p>{t('The event now begins on {when}.', { when: eventStart(tab.event) })}</p>
          <Warnings warnings={warnings} />
          <div><Button kind="primary" autoFocus onClick={onClose}>{t('Done')}</Button></div>
        </>
      ) : (
        <SettingsForm {...tab} submit={t('Postpone')} onSaved={(found) => (found.length > 0 ? setWarnings(found) : onClose())}>
          {(editing) => (
            <>
              {sold > 0 && <p>{plural('{n} ticket stays valid for the new date. Usher does not tell its buyer.', '{n} tickets stay valid for the new date. Usher does not tell their buyers.', sold)}</p>}
              <DateFields {...editing} />
              {!endsWithDay && <SaleEndsField {...editing} />}
            </>
          )}
        </SettingsForm>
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
