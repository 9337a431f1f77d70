import { Mail } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import type { Api } from '../api/types';
import { SendDialog } from '../mail/SendDialog';
import { useMailEnabled } from '../mail/sending';
import type { NamedChart } from '../map/seats';
import { orderPath } from '../shell/paths';
import { formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, Stat } from '../ui';
import { Bill, placesIn } from './Bill';
import { tenderName } from './payment';
import { PrintButton } from './print';
import type { Sale } from './sale';
import { PaperField } from './sheet';
import { Key, Step } from './shortcuts';

interface Props {
  event: Api['Event'];
  chart: NamedChart;
  sale: Sale;
  /** What was booked. Its price is the bill. */
  hold: Api['Hold'];
  booking: Api['Booking'];
  received?: number;
}

/** The last step. The focus is on no button, so that a second Enter neither prints nor hides the change. */
export function Sold({ event, chart, sale, hold, booking, received }: Props) {
  const [, navigate] = useLocation();
  const { booking_id, amount, tickets = [] } = booking;
  const mail = useMailEnabled();
  const [email, setEmail] = useState(booking.email);
  const [mailed, setMailed] = useState(event.mail_to === 'everyone');
  const [mailing, setMailing] = useState(false);
  function sent(changed: Api['Booking']) {
    setEmail(changed.email);
    setMailed(true);
  }
  const keys = { M: () => setMailing(Boolean(mail)), P: () => document.getElementById('counter-print')?.click(), N: () => sale.next(), O: () => navigate(orderPath(booking_id)) };
  return (
    <Step keys={mailing ? {} : keys} start=".counter-result">
      <div class="counter-columns">
        <Card title={booking.package ? plural('Sold {n} season ticket', 'Sold {n} season tickets', placesIn(hold).length) : plural('Sold {n} ticket', 'Sold {n} tickets', tickets.length)}>
          <div class="counter-result" tabIndex={-1} role="status">
            <dl class="stats">
              {amount && received !== undefined && <Stat label={t('Change')} tone="good" value={formatMoney({ ...amount, amount: received - amount.amount })} note={t('from {amount}', { amount: formatMoney({ ...amount, amount: received }) })} />}
              <Stat label={t('Paid')} value={amount?.amount ? formatMoney(amount) : t('Free')} note={amount?.amount ? tenderName(booking.payment_method ?? '') : ''} />
            </dl>
          </div>
          <div class="toolbar">
            <PrintButton id="counter-print" kind="primary" bookingId={booking_id} aria-keyshortcuts="P"><Key name="P" /></PrintButton>
            {mail && <Button icon={Mail} aria-keyshortcuts="M" onClick={keys.M}>{t('E-mail tickets')}<Key name="M" /></Button>}
            <Button aria-keyshortcuts="N" onClick={keys.N}>{t('Next customer')}<Key name="N" /></Button>
            <div class="counter-paper"><PaperField /></div>
          </div>
        </Card>
        <Card title={t('Order {code}', { code: booking.code ?? '' })}>
          {booking.buyer_name && <p>{booking.buyer_name}</p>}
          {mail && mailed && email && <p class="muted orders-text">{t('The tickets are being e-mailed to {address}.', { address: email })}</p>}
          <Bill {...{ event, chart }} priced={hold} />
          <div class="row"><Link href={orderPath(booking_id)} aria-keyshortcuts="O">{t('Open the order')}</Link><Key name="O" /></div>
        </Card>
      </div>
      {mailing && <SendDialog order={{ booking: { ...booking, email } }} onDone={sent} onClose={() => setMailing(false)} />}
    </Step>
  );
}
