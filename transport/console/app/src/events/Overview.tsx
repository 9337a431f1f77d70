// An event's Overview tab: its sales, the settings of the sale, and actions such as publishing, postponing and cancelling.
import { CalendarClock, Copy, Eye, EyeOff, Globe, Trash2, XCircle } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { may } from '../session/caller';
import { ChartName } from '../shell/names';
import { eventPath, owedOrdersPath } from '../shell/paths';
import { PublicLink } from '../shell/PublicLink';
import type { EventTabProps } from '../shell/screens';
import { eventStart, formatDateTime, formatMoney, formatNumber, formatPercent } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Button, Card, Facts, LinkButton, Notice, Problem, Stat, toast } from '../ui';
import { CancelDialog, Cancelled } from './Cancellation';
import { placesOf, soldShare } from './counts';
import { DeleteDialog, PostponeDialog, TimeZoneDialog } from './dialogs';
import { saveChange } from './draft';
import { editable } from './editable';
import { resaleLabels } from './fields';
import { isStandalone } from './room';
import { RoomCard } from './RoomCard';
import { SaleWarnings } from './SaleWarnings';
import './events.css';

export function Overview(tab: EventTabProps) {
  const { event } = tab;
  const cancelled = event.status === 'cancelled';
  return (
    <div class="stack">
      {cancelled && <Cancelled {...tab} />}
      {event.unpublished && !cancelled && (
        <Notice tone="warn" action={may('make') && <ActionButton kind="primary" icon={Eye} action={(attempt) => publish(tab, true, attempt)}>{t('Publish')}</ActionButton>}>
          {t('Only staff can see this event. Buyers find it once it is published.')}
        </Notice>
      )}
      {isStandalone(event) ? <Notice>{t('This is a waiting room for another site. It has no seats, and sells no tickets.')}</Notice> : <Figures event={event} />}
      <div class="columns">
        {isStandalone(event) ? <RoomCard {...tab} /> : <Sale {...tab} />}
        {may('make') && <Manage {...tab} />}
      </div>
    </div>
  );
}

async function publish(tab: EventTabProps, published: boolean, attempt: Attempt) {
  const before = editable(tab.event);
  await saveChange(tab, before, { ...before, unpublished: published ? undefined : true }, attempt);
  toast(published ? t('The event is published.') : t('The event is hidden from buyers.'));
}

function Figures({ event }: { event: Api['Event'] }) {
  const places = placesOf(event);
  const report = useLoad((signal) => call('GET', '/v1/events/{event_id}/report', { path: { event_id: event.event_id }, signal }), [event.event_id, event.refunds?.done === event.refunds?.total, event.status], { every: 30_000 });
  const money = report.value?.total;
  return (
    <>
      <dl class="stats">
        <Stat label={t('Sold')} value={formatNumber(places.sold)} note={t('{share} of {total}', { share: formatPercent(soldShare(places)), total: places.total })} />
        <Stat label={t('Available')} value={formatNumber(places.free)} note={event.status === 'cancelled' ? t('the event is cancelled') : places.held > 0 && t('{n} more in baskets', { n: places.held })} />
        <Stat label={t('Blocked')} value={formatNumber(places.blocked)} note={t('or kept for channels')} />
        <Stat label={t('Paid')} value={money ? formatMoney(money.paid) : '…'} note={money && <Refunds event={event} total={money} />} />
      </dl>
      {Boolean(report.error) && <Problem error={report.error} onRetry={report.reload} />}
    </>
  );
}

/** A report's `refunded` includes what is still to be paid out. */
function Refunds({ event, total: { refunded, owed } }: { event: Api['Event']; total: Api['ReportTotal'] }) {
  return (
    <>
      <div>{owed.amount > 0 ? t('{amount} in refunds', { amount: formatMoney(refunded) }) : t('{amount} refunded', { amount: formatMoney(refunded) })}</div>
      {owed.amount > 0 && <Link href={owedOrdersPath(event.event_id)}>{t('{amount} of it still to pay out', { amount: formatMoney(owed) })}</Link>}
    </>
  );
}

function Sale(tab: EventTabProps) {
  const { event } = tab;
  const prices = Object.values(event.prices ?? {}).sort((a, b) => a.amount - b.amount).map(formatMoney);
  const limit = event.limits?.per_holder;
  return (
    <Card title={t('Sale')}>
      <Facts
        items={[
          [t('Event begins'), `${eventStart(event)} (${event.timezone.replaceAll('_', ' ')})`],
          [t('Presale begins'), event.presale_at && formatDateTime(event.presale_at, event.timezone)],
          [t('Sale begins'), formatDateTime(event.onsale_at ?? event.created_at, event.timezone)],
          [t('Sale ends'), event.offsale_at ? formatDateTime(event.offsale_at, event.timezone) : t('Never')],
          [t('Prices'), prices.length === 0 ? t('Free') : [...new Set([prices[0], prices.at(-1)])].join(' – ')],
          [t('Online'), event.guest_checkout && (event.confirm_email ? t('Guests can buy, with a confirmed e-mail address') : t('Guests can buy'))],
          [t('Limit'), limit && plural('{n} ticket per buyer', '{n} tickets per buyer', limit)],
          [t('Resale'), resaleLabels()[event.resale ?? 'always']],
          [t('Waiting room'), event.waiting_room ? <Link href={eventPath(event.event_id, 'onsale')}>{t('Watch the on-sale')}</Link> : t('None')],
          [t('Chart'), <ChartName key="chart" id={event.chart_id} />],
        ]}
      />
      <SaleWarnings {...tab} />
      {!event.unpublished && <PublicLink query={{ event: event.event_id }}>{t('Open the buyers’ page')}</PublicLink>}
    </Card>
  );
}

function Manage(tab: EventTabProps) {
  const { event } = tab;
  const [dialog, setDialog] = useState<'postpone' | 'zone' | 'cancel' | 'delete'>();
  const onClose = () => setDialog(undefined);
  const sells = !isStandalone(event);
  const open = sells && event.status !== 'cancelled';
  return (
    <Card title={t('Manage')}>
      <div class="events-actions">
        {sells && <LinkButton icon={Copy} href={`/events/new?${new URLSearchParams({ copy: event.event_id })}`}>{t('Copy to other dates')}</LinkButton>}
        {sells && <small>{t('With its prices, settings, blocks and vouchers.')}</small>}
        {open && <><Button icon={CalendarClock} onClick={() => setDialog('postpone')}>{t('Postpone')}</Button><small>{t('Tickets stay valid.')}</small></>}
        {open && <><Button icon={Globe} onClick={() => setDialog('zone')}>{t('Correct the time zone…')}</Button><small>{t('The date and time stay.')}</small></>}
        {open && !event.unpublished && <><ActionButton icon={EyeOff} action={(attempt) => publish(tab, false, attempt)}>{t('Unpublish')}</ActionButton><small>{t('Buyers keep their tickets, but cannot buy more.')}</small></>}
        {open && <><Button icon={XCircle} onClick={() => setDialog('cancel')}>{t('Cancel event…')}</Button><small>{t('Shows the refunds before you decide.')}</small></>}
        {placesOf(event).sold === 0 && !event.refunds?.total && <><Button icon={Trash2} onClick={() => setDialog('delete')}>{t('Delete event…')}</Button><small>{sells ? t('Only if it has never had an order.') : t('The site loses its waiting room.')}</small></>}
      </div>
      {dialog === 'postpone' && <PostponeDialog {...tab} onClose={onClose} />}
      {dialog === 'zone' && <TimeZoneDialog {...tab} onClose={onClose} />}
      {dialog === 'cancel' && <CancelDialog {...tab} onClose={onClose} />}
      {dialog === 'delete' && <DeleteDialog event={event} onClose={onClose} />}
    </Card>
  );
}
