// The dialogs that start a package's renewals, and take a subscriber's payment.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import type { Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import { useLoad, useSettled } from '../api/load';
import type { Api, Result } from '../api/types';
import { paymentOf, tillName } from '../counter/payment';
import { ChannelField } from '../events/channelFields';
import { EventPicker } from '../events/EventPicker';
import { useMailEnabled } from '../mail/sending';
import { useTender } from '../orders/MoveDialog';
import { orderPath } from '../shell/paths';
import { formatMoney, localTimeOf } from '../text/format';
import { plural, t } from '../text/t';
import { Dialog, Form, Loaded, Notice, SelectField, Stat, TextField, toast } from '../ui';
import { packageName, useFirstNight, usePackages, type Package } from './season';

export const RENEWALS = '/v1/events/{event_id}/packages/{name}/renewals';
export type Report = Result<'GET', typeof RENEWALS>;
export type Subscriber = Report['items'][number];

export function StartDialog({ event, of, report, onDone, onClose }: { event: Api['Event']; of: Package; report: Report; onDone: () => void; onClose: () => void }) {
  const [again] = useState(report.status !== 'none');
  const [from, setFrom] = useState<Api['Event']>();
  const [picked, pick] = useState(of.name);
  const [deadline, setDeadline] = useState(report.deadline ? localTimeOf(report.deadline, event.timezone) : '');
  const [channel, setChannel] = useState(report.channel ?? '');
  const mail = useMailEnabled();
  const { event: first, channels = [] } = useFirstNight(of).value ?? {};
  const packages = usePackages(from).value;
  const source = from ? { from_event_id: from.event_id, from_package: (packages?.find(({ name }) => name === picked) ?? packages?.[0])?.name } : { from_event_id: report.from_event_id ?? '', from_package: report.from_package };
  const path = { event_id: event.event_id, name: of.name };
  const body = { ...source, deadline, channel: channel || undefined };
  const ready = Boolean(useSettled(deadline, 400) === deadline && deadline && packages && source.from_event_id);
  const preview = useLoad(async (signal) => (ready ? call('POST', RENEWALS, { path, body: { ...body, dry_run: true }, signal }) : null), [body, ready]);

  async function start(attempt: Attempt) {
    await call('POST', RENEWALS, { ...attempt, path, body });
    onDone();
    onClose();
  }
  return (
    <Dialog title={again ? t('Extend or retry') : t('Start renewals')} onClose={onClose}>
      <Form submit={t('Hold seats')} disabled={!preview.value?.counts.total} onSubmit={start} onCancel={onClose}>
        {again
          ? <p>{t('Held seats get the new deadline. Usher tries again for subscribers whose seats were not held, or have expired.')}</p>
          : <EventPicker label={t('Last season')} name="from_event_id" hint={t('Any of its dates.')} required value={from} onChange={setFrom} />}
        {packages?.[0] && <SelectField label={t('Subscribers of')} name="from_package" value={source.from_package!} onChange={pick} options={packages.map((one) => [one.name, packageName(one)])} />}
        <TextField label={t('Deadline')} name="deadline" type="datetime-local" required hint={t('At most 45 days ahead. {zone} time.', { zone: event.timezone.replaceAll('_', ' ') })} value={deadline} onChange={setDeadline} />
        {channels.length > 0 && <ChannelField channels={channels} value={channel} onChange={setChannel} />}
        <div class="orders-outcome">
          <Loaded load={preview}>
            {(loaded) => loaded && (
              <Notice>
                <strong>{plural('Last season has {n} subscriber.', 'Last season has {n} subscribers.', loaded.counts.total)}</strong>{' '}
                {mail && first?.mail_to !== 'nobody' ? t('Each with an e-mail address is sent a link to pay, or to choose other seats. The report has all links.') : t('No mail is sent. Send each subscriber the link from the report.')}
              </Notice>
            )}
          </Loaded>
        </div>
      </Form>
    </Dialog>
  );
}

/** The children name the places. */
export function PayDialog({ item: { hold_id, amount, buyer_name, from_code }, onClose, children }: { item: Subscriber; onClose: () => void; children: ComponentChildren }) {
  const [, navigate] = useLocation();
  const { tender, choice } = useTender();
  async function pay(attempt: Attempt) {
    const sold = await call('POST', '/v1/bookings', { ...attempt, body: { hold_id: hold_id!, payment: paymentOf(tender!, amount), seller: tillName() } });
    if (!('booked_at' in sold)) throw new UsherError({ code: 'payment_pending', outcome: 'unknown' });
    toast(t('The season ticket is renewed.'));
    navigate(orderPath(sold.booking_id));
  }
  return (
    <Dialog title={t('Take payment from {name}', { name: buyer_name || from_code })} onClose={onClose}>
      <Form submit={t('Complete sale')} disabled={!tender} onSubmit={pay} onCancel={onClose}>
        <div>{children}</div>
        <dl class="stats"><Stat label={t('To pay')} value={amount ? formatMoney(amount) : t('Free')} /></dl>
        {choice}
      </Form>
    </Dialog>
  );
}
