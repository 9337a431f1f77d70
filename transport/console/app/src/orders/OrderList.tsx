import { Download, ReceiptText, SearchX } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { call, saveAs, send } from '../api/client';
import { usePages, useSettled } from '../api/load';
import type { Api, Query } from '../api/types';
import { UndeliveredNotice } from '../mail/Undelivered';
import { useEvent } from '../shell/names';
import { orderPath } from '../shell/paths';
import { eventName, eventStart, formatDateTime, startInId } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Empty, Notice, PagedTable, SearchField, SelectField, type Column } from '../ui';
import { StayOf, stayPlaces } from './stay';
import { buyerOf, isGuest, isOfStock, itemsText, money, OrderStatus, shortPlaces, validEventIds } from './words';

const FILTERS = { all: {}, valid: { status: 'booked' }, cancelled: { status: 'cancelled' }, owed: { owed: true } } satisfies Record<string, Query<'GET', '/v1/bookings'>>;

interface Search {
  text: string;
  filter: keyof typeof FILTERS;
}

/** A link can choose the filter: `?show=owed`. */
function linkedFilter(): Search['filter'] {
  const show = new URLSearchParams(location.search).get('show') ?? '';
  return Object.hasOwn(FILTERS, show) ? (show as Search['filter']) : 'all';
}

const PAGE = 50;
const EXPORT_TIMEOUT = 600_000;

/** The search box and its results, for one event or for all. The children are more buttons. */
export function OrderList({ event, children }: { event?: Api['Event']; children?: ComponentChildren }) {
  // The search is kept with the history entry, for Back. In the address, buyers' names would get into the browser's history.
  const [search, setSearch] = useState<Search>(history.state?.orderSearch ?? { text: '', filter: linkedFilter() });
  const [entered, setEntered] = useState(false);
  const [, navigate] = useLocation();
  const text = search.text.trim();
  const settled = useSettled(text);
  const q = entered ? text : settled;
  const filters = { event_id: event?.event_id, q, ...FILTERS[search.filter] };
  const pages = usePages((after, signal) => {
    if (!after) History.prototype.replaceState.call(history, { orderSearch: { ...search, text: q } }, ''); // the router need not know
    return call('GET', '/v1/bookings', { query: { ...filters, sort: 'newest', limit: PAGE, after }, signal });
  }, [filters]);

  // A hand scanner ends with Enter, and its next scan must replace this one. On a phone, the focus would open the keyboard.
  const box = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (matchMedia('(pointer: coarse)').matches) return;
    box.current?.focus();
    box.current?.select();
  }, []);
  function pressed(e: KeyboardEvent) {
    if (e.key !== 'Enter') return;
    setEntered(true);
    box.current?.select();
  }
  const results = pages.value?.items;
  useEffect(() => void (entered && results?.length === 1 && navigate(orderPath(results[0].booking_id))), [entered, results, navigate]);

  function change(to: Partial<Search>) {
    setEntered(false);
    setSearch({ ...search, ...to });
  }
  const download = (format: 'csv' | 'xlsx', form: { readable?: true; ledger?: true } = { readable: true }) => async () => {
    const query = { ...filters, format, ...form };
    await saveAs(await send('GET', '/v1/bookings', { query, timeout: EXPORT_TIMEOUT }), `orders.${format}`);
  };
  const empty = q || search.filter !== 'all'
    ? <Empty icon={SearchX} title={t('No orders match')}><p>{event ? t('Try a part of the name, or a seat such as A 3.') : t('Try a part of the name. To find a seat, open its event.')}</p></Empty>
    : <Empty icon={ReceiptText} title={t('No orders yet')}><p>{t('Orders appear here as soon as they are paid.')}</p></Empty>;
  return (
    <div class="stack orders-list">
      <UndeliveredNotice />
      <div class="toolbar">
        <SearchField
          label={t('Search orders')} inputRef={box} maxLength={2000} value={search.text} onChange={(typed) => change({ text: typed })}
          placeholder={event ? t('Name, e-mail, code, order number, ticket or seat') : t('Name, e-mail, code, order number or ticket')}
          onKeyDown={pressed}
        />
        <SelectField
          label={t('Show')} hideLabel value={search.filter} onChange={(filter) => change({ filter })}
          options={[['all', t('All orders')], ['valid', t('Not cancelled')], ['cancelled', t('Cancelled')], ['owed', t('To pay out')]]}
        />
        <div class="row">
          {event && <ActionButton icon={Download} action={download('xlsx')}>{t('Export XLSX')}</ActionButton>}
          {event && <ActionButton icon={Download} action={download('csv')}>{t('Export CSV')}</ActionButton>}
          {event && <ActionButton icon={Download} action={download('xlsx', { readable: true, ledger: true })}>{t('Export ledger')}</ActionButton>}
          {event && <ActionButton kind="quiet" action={download('csv', {})}>{t('Export for programs')}</ActionButton>}
          {children}
        </div>
      </div>
      {(pages.value as Api['BookingPage'] | undefined)?.incomplete && <Notice tone="warn">{t('Some events cannot be read at the moment, so orders may be missing.')}</Notice>}
      <PagedTable label={t('Orders')} pages={pages} rowKey={(booking) => booking.booking_id} empty={empty} columns={columnsFor(event)} />
    </div>
  );
}

function columnsFor(event: Api['Event'] | undefined): Column<Api['Booking']>[] {
  const places = (b: Api['Booking']) => (b.through ? stayPlaces(b, event?.event_id) : isOfStock(b) ? itemsText(b) : shortPlaces(b.tickets?.filter((ticket) => (!event && !b.package) || ticket.event_id === (event ?? b).event_id) ?? []));
  const eventOf = (b: Api['Booking']) => (b.through ? <StayOf booking={b} datesOnly={Boolean(event)} /> : !event && <EventOf booking={b} />);
  return [
    { title: t('Order'), cell: (b) => <><Link className="orders-code" href={orderPath(b.booking_id)}>{b.code}</Link><small class="orders-line">{b.order_reference}</small></> },
    { title: t('Buyer'), cell: (b) => <BuyerOf booking={b}>{eventOf(b)}<small class="orders-line">{places(b)}</small></BuyerOf> },
    ...(event ? [] : [{ title: t('Event'), minor: true, cell: eventOf }]),
    { title: t('Tickets'), minor: true, cell: (b) => <>{places(b)}{event ? eventOf(b) : <small class="orders-line nowrap">{formatDateTime(b.booked_at)}</small>}</> },
    ...(event ? [{ title: t('Ordered'), minor: true, cell: (b: Api['Booking']) => formatDateTime(b.booked_at, event.timezone) }] : []),
    { title: t('Status'), minor: true, cell: (b) => <OrderStatus booking={b} /> },
    { title: t('Total'), end: true, minor: true, cell: ({ ledger }) => ledger && money(ledger.net, ledger.currency) },
  ];
}

/** The children are for a phone, which has no room for their columns. */
function BuyerOf({ booking, children }: { booking: Api['Booking']; children: ComponentChildren }) {
  return (
    <span class="orders-text orders-buyer">
      {buyerOf(booking) || (!booking.email && <span class="muted">{isGuest(booking.holder_id) ? t('Guest') : t('No name')}</span>)}
      <small class="orders-line">{booking.email}</small>
      <span class="orders-phone">{children}<OrderStatus booking={booking} /></span>
    </span>
  );
}

function EventOf({ booking }: { booking: Api['Booking'] }) {
  const { value: event, error } = useEvent(booking.event_id);
  const more = validEventIds(booking).length - 1;
  return (
    <span class="orders-text orders-event">
      {event ? eventName(event) : Boolean(error) && startInId(booking.event_id)}
      <small class="orders-line">{event && eventStart(event)} {more > 0 && plural('and {n} more event', 'and {n} more events', more)}</small>
    </span>
  );
}
