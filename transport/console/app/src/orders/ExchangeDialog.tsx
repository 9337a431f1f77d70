// The dialog that exchanges tickets for those of another event, by a new sale and then a refund (see exchange.ts). `source` says
// which channel or block the new seats come from. `setsOff` is true if only the price difference changes hands.
import { useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { EventPicker } from '../events/EventPicker';
import { isOnSale } from '../events/typeStates';
import { useMailEnabled } from '../mail/sending';
import { useChart } from '../map/seats';
import { orderPath } from '../shell/paths';
import { formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { includesTax, type Breakdown } from '../text/tax';
import { Confirm, Facts, Loaded, Notice, toast } from '../ui';
import { RefundRoutes } from './Difference';
import { cancellationOf, claimOf, exchange, keepInformed, setsOff, type Line, type Progress } from './exchange';
import { explainTaken, useTender } from './MoveDialog';
import { explainConflict, type ChangeProps, type Order } from './order';
import { Targets } from './Targets';
import { readPlace, type Target } from './places';
import { useSource } from './source';
import { money } from './words';

export function ExchangeDialog({ order, onDone, onClose }: ChangeProps) {
  const [, navigate] = useLocation();
  const [event, setEvent] = useState<Api['Event']>();
  const [targets, setTargets] = useState<Target[]>([]);
  const [progress, setProgress] = useState<Progress>({});
  const chart = useChart(event);
  const { tender, choice } = useTender();
  const mail = useMailEnabled();

  function chooseEvent(chosen: Api['Event'] | undefined) {
    setEvent(chosen);
    setTargets(order.tickets.map(({ ticket_type = '' }) => ({ text: '', type: Object.hasOwn(chosen?.ticket_types ?? {}, ticket_type) && isOnSale(chosen!, ticket_type) ? ticket_type : '' })));
  }
  const read: Line[] = chart.value ? targets.map(({ text, type }, i) => ({ ...readPlace(chart.value!.chart, text), type, ticket: order.tickets[i] })) : [];
  const lines = read.some((line) => line.problem) ? [] : read.filter((line) => line.seat_id ?? line.area_id);
  const source = useSource(event?.event_id ?? '', lines);
  const { channel } = source;
  const sums = useLoad(async (signal) => {
    if (lines.length === 0 || !source.ready) return null;
    const [quote, preview] = await Promise.all([
      call('POST', '/v1/counter/quotes', { query: { channel }, body: claimOf(event!.event_id, lines), signal }).catch(explainTaken({ event: event!, chart: chart.value! })),
      call('POST', '/v1/bookings/{booking_id}/cancel/preview', { path: { booking_id: order.booking.booking_id }, body: cancellationOf(order, lines), signal }).catch(explainConflict),
    ]);
    return { price: quote.amount, priceTax: quote.price?.tax, preview, setOff: setsOff(order, quote.amount, preview) };
  }, [event?.event_id, lines, channel, source.ready]);

  async function confirm(attempt: Attempt & { reason: string }) {
    const done = { ...progress };
    const { sold, cancelled } = await exchange({ order, eventId: event!.event_id, lines, channel, price: sums.value?.price, setOff: Boolean(sums.value?.setOff), tender: tender!, ...attempt }, done).catch((error: unknown) => {
      setProgress(done);
      return explainTaken({ event: event!, chart: chart.value! })(error);
    });
    source.keep();
    if (mail !== false) await keepInformed(cancelled, sold).catch(() => toast(t('The new tickets may not have been e-mailed. Check the new order’s mail.'), 'bad'));
    toast(t('The new tickets are in order {code}.', { code: sold.code ?? '' }));
    if (cancelled.ledger?.owed) onDone(cancelled);
    else navigate(orderPath(sold.booking_id));
  }
  const { held, sold } = progress;
  return (
    <Confirm wide title={t('Exchange for another event')} confirm={t('Exchange tickets')} disabled={!held && (!sums.value || !tender)} onConfirm={confirm} onClose={onClose}>
      {sold && (
        <Notice tone="warn">
          {progress.cancelled ? t('The new tickets are sold, and the old ones are cancelled. Their payout is not recorded yet.') : t('The new tickets are sold, but the old ones are not refunded yet. If that fails, refund one of the two orders.')}
          {' '}<Link href={orderPath(sold.booking_id)}>{t('Order {code}', { code: sold.code ?? '' })}</Link>
        </Notice>
      )}
      {held && !sold && <Notice tone="warn">{t('The new tickets may be sold already. Try again to finish the exchange. If you close this, look for the new order before you start another.')}</Notice>}
      {!held && <div class={event ? undefined : 'orders-picking'}><EventPicker label={t('New event')} upcoming required value={event} onChange={chooseEvent} /></div>}
      {!held && event && (
        <Loaded load={chart}>
          {(named) => (
            <Targets order={order} to={{ event, chart: named }} value={targets} onChange={setTargets}>
              {source.fields}
              <div class="orders-outcome">
                <Loaded load={sums}>{(loaded) => (loaded ? <Sums order={order} count={lines.length} {...loaded} /> : lines.length === 0 && <p class="muted">{t('Click the new seats on the map, or type them, as in B 4. Tickets that you leave alone stay as they are.')}</p>)}</Loaded>
              </div>
              {sums.value && choice}
            </Targets>
          )}
        </Loaded>
      )}
    </Confirm>
  );
}

interface SumsProps {
  order: Order;
  count: number;
  price?: Api['Money'];
  priceTax?: Breakdown;
  preview: Api['ChangePreview'];
  setOff: boolean;
}

const withTax = (amount: Api['Money'], tax?: Breakdown) => <>{formatMoney(amount)}<small class="orders-line">{includesTax(tax, amount.currency)}</small></>;

function Sums({ order, count, price, priceTax, preview, setOff }: SumsProps) {
  const { refund, tax: refundTax } = preview;
  const currency = order.booking.ledger?.currency;
  const more = (price?.amount ?? 0) - refund;
  const difference = more > 0 ? t('The buyer pays {amount} more.', { amount: money(more, currency) }) : more < 0 ? t('The buyer gets {amount} back.', { amount: money(-more, currency) }) : t('The price stays the same.');
  return (
    <>
      <Facts items={[[t('New tickets'), price && withTax(price, priceTax)], [t('Refund of the old ones'), currency && withTax({ amount: refund, currency }, refundTax)]]} />
      <Notice>
        <p>
          <strong>{setOff ? difference : price ? t('The buyer pays {amount} now.', { amount: formatMoney(price) }) : t('The new tickets are free.')}</strong>
        </p>
        {!setOff && <RefundRoutes preview={preview} />}
        <p>{plural('Cancels {n} ticket, and makes a new order at today’s prices.', 'Cancels {n} tickets, and makes a new order at today’s prices.', count)}</p>
      </Notice>
    </>
  );
}
