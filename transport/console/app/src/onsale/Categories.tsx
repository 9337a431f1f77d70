import type { Api } from '../api/types';
import { useChart } from '../map/seats';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Card } from '../ui';
import { soldShare } from './Figures';

/** What is left of each category, with a bar of where the rest has gone. */
export function Categories({ event, sale: { places, categories } }: { event: Api['Event']; sale: Api['OnSale'] }) {
  const parts = [['booked', t('Sold')], ['held', t('Held')], ['blocked', t('Blocked')]] as const;
  const named = useChart(event).value?.chart.categories;
  const labelOf = ({ name }: Api['OnSaleCategory']) => named?.find((one) => one.name === name)?.label || name || t('No category');
  return (
    <Card title={t('Places left')} actions={<small class="muted">{t('{n} available, {share} sold', { n: places.free, share: soldShare(places) })}</small>}>
      <ul class="onsale-categories" tabIndex={0} aria-label={t('Places left by category')}>
        {categories.map((one) => (
          <li key={one.name}>
            <span class="onsale-category">
              {labelOf(one)} {one.standing > 0 && labelOf(one).toLowerCase() !== t('standing') && <small class="muted">{one.standing === one.total ? t('standing') : t('{n} standing', { n: one.standing })}</small>}
            </span>
            <span class="onsale-left"><strong>{formatNumber(one.free)}</strong> <small class="muted">{t('of {n}', { n: one.total })}</small></span>
            <span class="onsale-share" role="img" aria-label={t('{booked} sold, {held} held, {blocked} blocked', { booked: one.booked, held: one.held, blocked: one.blocked })}>
              {parts.map(([part]) => <i key={part} class={`onsale-${part}`} style={{ width: `${(100 * one[part]) / one.total}%` }} />)}
            </span>
          </li>
        ))}
      </ul>
      <p class="onsale-key" aria-hidden>{parts.map(([part, label]) => <span key={part}><i class={`onsale-${part}`} />{label}</span>)}</p>
    </Card>
  );
}
