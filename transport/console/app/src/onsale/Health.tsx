import type { Api } from '../api/types';
import { formatNumber, formatPercent } from '../text/format';
import { t } from '../text/t';
import { Stat } from '../ui';

/** The latency above which a waiting room with automatic pace slows down, milliseconds. */
const SLOW = 250;
/** Some cards are always declined. More than this share, of more than a few attempts, points to the provider. */
const WORRYING = { share: 0.2, failures: 5 };

/** Whether payments and the server keep up. */
export function Health({ sale: { recent, last_day, latency } }: { sale: Api['OnSale'] }) {
  const failures = recent.declined + recent.failed;
  const share = failures && failures / (failures + recent.booked);
  const worrying = share > WORRYING.share && failures >= WORRYING.failures;
  return (
    <section class="card" aria-label={t('Payments and speed')}>
      <dl class="onsale-health">
        <Stat
          label={t('Payment failures, last 5 minutes')}
          tone={worrying ? 'bad' : undefined}
          value={<>{formatNumber(failures)} {failures > 0 && <small>{t('{share} of attempts', { share: formatPercent(share) })}</small>}</>}
          note={t('{declined} declined, {failed} failed; {n} in 24 hours', { declined: recent.declined, failed: recent.failed, n: last_day.declined + last_day.failed })}
        />
        <Stat
          label={t('Time to reserve, last {n} seconds', { n: latency?.window_seconds ?? 5 })}
          tone={latency && latency.p99_ms > SLOW ? 'warn' : undefined}
          value={latency ? <>{t('{n} ms', { n: formatNumber(latency.p99_ms, latency.p99_ms < 10 ? 1 : 0) })} <small>{t('or less for 99%')}</small></> : '–'}
        />
      </dl>
    </section>
  );
}
