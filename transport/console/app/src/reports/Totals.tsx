import type { Api } from '../api/types';
import { formatMoney, formatNumber, formatPercent } from '../text/format';
import { plural, t } from '../text/t';
import { Stat } from '../ui';
import { NO_CURRENCY, paidBack } from './keys';

/** The large figures above a report. */
export function Totals({ total }: { total: Api['ReportTotal'] }) {
  const { tickets, capacity, bookings, paid, charged_back, transferred, net, owed, kept, fees, discounts, tax } = total;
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
          <Stat label={t('Refunded')} value={formatMoney(paidBack(total))} />
          {owed.amount !== 0 && <Stat label={t('To pay out')} value={formatMoney(owed)} tone="warn" note={t('still owed to buyers')} />}
          {charged_back.amount !== 0 && <Stat label={t('Charged back')} value={formatMoney(charged_back)} tone="warn" />}
          {transferred && transferred.amount !== 0 && <Stat label={t('Transferred')} value={formatMoney(transferred)} note={t('by exchanges between dates')} />}
          <Stat label={t('Net')} value={formatMoney(net)} note={note([fees, t('with {amount} in fees', amount(fees))], [kept, t('with {amount} kept from cancellations', amount(kept))])} />
          {tax && <Stat label={t('Tax')} value={formatMoney({ ...net, amount: tax.amount })} note={t('{amount} before tax', amount({ ...net, amount: tax.net }))} />}
        </>
      )}
    </dl>
  );
}
