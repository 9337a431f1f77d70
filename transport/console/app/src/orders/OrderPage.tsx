import { ArrowLeftRight, CalendarDays, CalendarSync, Pencil, RefreshCcw, Tag, Undo2 } from 'lucide-preact';
import type { ComponentType } from 'preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { UsherError } from '../api/client';
import type { Api } from '../api/types';
import { PrintButton } from '../counter/print';
import { OrderMail } from '../mail/OrderMail';
import { SendDialog } from '../mail/SendDialog';
import { may } from '../session/caller';
import { PackageName } from '../shell/names';
import { NotFound } from '../shell/NotFound';
import { eventPath } from '../shell/paths';
import { eventName, eventStart } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, Dialog, Loaded, Notice, Page } from '../ui';
import { Balance, Buyer, Disputes, Payment, Resale, Tickets } from './cards';
import { counterPayments, KeptRefundDialog, TenderDialog } from './corrections';
import { EditDialog } from './EditDialog';
import { ExchangeDialog } from './ExchangeDialog';
import { History } from './History';
import { Ledger } from './Ledger';
import { MoveDialog, OtherDateDialog } from './MoveDialog';
import { Nights } from './Nights';
import { nightOf, useOrder, type ChangeProps, type Order } from './order';
import { PayoutDialog } from './PayoutDialog';
import { RefundDialog } from './RefundDialog';
import { reissuable, ReissueDialog } from './ReissueDialog';
import { ResaleDialog, resellable } from './ResaleDialog';
import { runsOf, StayTickets, stayWords } from './stay';
import { changesDates, StayDialog } from './StayDialog';
import { itemsText, money, OrderStatus, validEventIds } from './words';

interface Open {
  Dialog: ComponentType<ChangeProps>;
  order: Order;
}

export function OrderPage({ bookingId }: { bookingId: string }) {
  const load = useOrder(bookingId);
  const [open, setOpen] = useState<Open>();
  const [outdated, setOutdated] = useState<Order>();
  const [nightId, setNightId] = useState<string>();
  const order = load.value;
  if (load.error instanceof UsherError && load.error.code === 'unknown_booking') return <NotFound />;
  if (!order) return <Page title={t('Order')}><Loaded load={load}>{() => null}</Loaded></Page>;

  const { booking, event } = order;
  const owed = booking.ledger?.owed ?? 0;
  // A dialog keeps the revision that it opens with, so it must not open with the one from before this clerk's own change.
  const busy = load.loading || order === outdated;
  const opener: ActionsProps['opener'] = (Change, of = order) => ({
    busy,
    onClick() {
      if (busy) return;
      setNightId(undefined);
      setOpen({ Dialog: Change, order: of });
    },
  });
  const valid = validEventIds(booking);
  const byNight = Boolean(booking.series) && valid.length > 1;
  // After an exchange, an order with one date left is changed like any other.
  const current = booking.series && valid.length === 1 ? { ...order, parts: nightOf(order, valid[0]).parts } : order;
  const night = nightId && nightOf(order, nightId);
  const nightButton = ({ event: one }: Order) => byNight && booking.status === 'booked' && valid.includes(one.event_id) && (
    <Button kind="quiet" aria-label={t('Open {when}', { when: eventStart(one) })} onClick={() => setNightId(one.event_id)}>{t('Open…')}</Button>
  );
  function done(changed: Api['Booking']) {
    if ((changed.ledger?.owed ?? 0) > owed) setOpen({ Dialog: PayoutDialog, order: { ...order!, booking: changed } });
  }
  function close() {
    setOpen((now) => (now === open ? undefined : now));
    setOutdated(order);
    load.reload();
  }
  const stay = booking.through ? stayWords(runsOf(order), (id) => order.parts.get(id)!.event) : undefined;
  const subtitle = (
    <>
      <Link href={eventPath(event.event_id, 'orders')}>{booking.package ? <PackageName event={event} name={booking.package} /> : stay?.name ?? eventName(event)}</Link>
      {!event.stock_id && <><span aria-hidden>·</span><span>{stay?.when ?? (byNight ? plural('{n} date', '{n} dates', valid.length) : eventStart(event))}</span></>}
      <OrderStatus booking={booking} />
    </>
  );
  return (
    <Page title={t('Order {code}', { code: booking.code ?? '' })} subtitle={subtitle} actions={may('run') && !event.stock_id && <Actions order={current} opener={opener} />}>
      <Loaded load={load}>{() => null}</Loaded>
      {[...current.parts.values()].filter((part) => part.event.status === 'cancelled').map((part) => (
        <Notice key={part.event.event_id} tone="warn">{t('{event} on {date} is cancelled.', { event: eventName(part.event), date: eventStart(part.event) })} <q>{part.event.cancel_reason}</q></Notice>
      ))}
      {owed > 0 && (
        <Notice tone="warn" action={may('run') && <div class="nowrap"><Button kind="primary" {...opener(PayoutDialog)}>{t('Pay out')}</Button></div>}>
          {t('{amount} has yet to be paid out to the buyer.', { amount: money(owed, booking.ledger!.currency) })}
        </Notice>
      )}
      <div class="orders-page">
        <div class="stack orders-side">
          <Card title={t('Buyer')} actions={may('run') && <Button icon={Pencil} {...opener(EditDialog)}>{t('Edit')}</Button>}><Buyer order={order} /></Card>
          <Disputes order={order} />
          <Payment order={order} />
        </div>
        <div class="stack orders-main">
          {event.stock_id && <Card title={t('Items')}><p>{itemsText(booking)}</p></Card>}
          {stay ? <StayTickets order={order} /> : !byNight && !event.stock_id && <Tickets order={current} />}
          {booking.series && order.parts.size > 1 && <Nights order={order} action={nightButton} />}
          <Balance order={order} />
          {!event.stock_id && <OrderMail order={order} sender={opener(SendDialog)} />}
          <Resale order={order} onChange={close} />
          <Ledger order={order} actions={may('run') && <Corrections order={order} opener={opener} />} />
          <History order={order} />
        </div>
      </div>
      {night && (
        <Dialog title={`${eventName(night.event)}, ${eventStart(night.event)}`} onClose={() => setNightId(undefined)}>
          <Tickets order={night} />
          {may('run') && <div class="row"><Actions order={night} opener={opener} /></div>}
        </Dialog>
      )}
      {open && <open.Dialog order={open.order} onDone={done} onClose={close} />}
    </Page>
  );
}

interface ActionsProps {
  order: Order;
  opener: (Change: Open['Dialog'], of?: Order) => object;
}

function Corrections({ order: { booking }, opener }: ActionsProps) {
  return (
    <>
      {counterPayments(booking).length > 0 && <Button {...opener(TenderDialog)}>{t('Correct payment')}</Button>}
      {Boolean(booking.ledger?.kept) && booking.payment_status !== 'disputed' && <Button {...opener(KeptRefundDialog)}>{t('Return kept money')}</Button>}
    </>
  );
}

function Actions({ order, opener }: ActionsProps) {
  if (order.booking.status !== 'booked') return null;
  const single = order.parts.size === 1 && order.tickets.length > 0;
  const admits = reissuable(order).length > 0;
  // An exchange would take a date out of its span, and off its pass.
  const exchanges = single && !order.booking.through;
  return (
    <>
      {admits && !order.oneNight && <PrintButton bookingId={order.booking.booking_id} />}
      {single && admits && <Button icon={ArrowLeftRight} {...opener(MoveDialog, order)}>{t('Move or change')}</Button>}
      {admits && changesDates(order.booking) && !order.oneNight && <Button icon={CalendarDays} {...opener(StayDialog, order)}>{t('Change dates')}</Button>}
      {exchanges && admits && order.booking.series && <Button icon={CalendarDays} {...opener(OtherDateDialog, order)}>{t('Exchange for another date')}</Button>}
      {exchanges && !order.oneNight && <Button icon={CalendarSync} {...opener(ExchangeDialog, order)}>{t('Another event')}</Button>}
      {admits && <Button icon={RefreshCcw} {...opener(ReissueDialog, order)}>{t('Reissue')}</Button>}
      {(single || order.booking.series) && resellable(order).length > 0 && <Button icon={Tag} {...opener(ResaleDialog, order)}>{t('Resell')}</Button>}
      <Button icon={Undo2} {...opener(RefundDialog, order)}>{t('Refund')}</Button>
    </>
  );
}
