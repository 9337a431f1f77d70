import type { Api } from '../api/types';
import { formatMoney, formatNumber, formatPercent } from '../text/format';
import { plural, t } from '../text/t';
import { Stat } from '../ui';
import { NO_CURRENCY } from './keys';

/** The large figures above a report. */
export function Totals({ total }: { total: Api['ReportTotal'] }) {
  const { tickets, capacity, bookings, paid, refunded, charged_back, net, owed, kept, fees, discounts } = total;
  const note = (...parts: [Api['Money'], string][]) => parts.filter(([money]) => money.amount !== 0).map(([, text]) => <div key={text}>{text}</div>);
  const amount = (money: Api['Money']) => ({ amount: formatMoney(money) });
  return (
    <dl class="stats report-totals">
      <Stat
        label={t('Tickets')}
        value={formatNumber(tickets)}
        note={
          <>
            <div>{plural('in {n} order', 'in {n} orders', bookings)}</div>
            {capacity && <div>{t('{share} of {capacity} places', { share: formatPercent(tickets / capacity), capacity })}</div>}
          </>
        }
      />
      {paid.currency !== NO_CURRENCY && (
        <>
          <Stat label={t('Paid')} value={formatMoney(paid)} note={note([discounts, t('after {amount} in vouchers', amount(discounts))])} />
          <Stat label={t('Refunded')} value={formatMoney(refunded)} note={note([owed, t('{amount} still to be paid out', amount(owed))])} />
          {charged_back.amount !== 0 && <Stat label={t('Charged back')} value={formatMoney(charged_back)} tone="warn" />}
          <Stat label={t('Net')} value={formatMoney(net)} note={note([fees, t('with {amount} in fees', amount(fees))], [kept, t('with {amount} kept from cancellations', amount(kept))])} />
        </>
      )}
    </dl>
  );
}
