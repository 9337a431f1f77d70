import type { Api } from '../api/types';
import { t } from '../text/t';
import { Badge } from '../ui';
import { runningPresales } from './channels';
import { placesOf } from './counts';
import { isStandalone } from './room';

export function EventStatus({ event }: { event: Api['Event'] }) {
  const { sold, held, free } = placesOf(event);
  if (event.status === 'cancelled') return <Badge tone="bad">{t('Cancelled')}</Badge>;
  if (event.unpublished) return <Badge tone="warn">{t('Unpublished')}</Badge>;
  if (event.status === 'ended' || Date.parse(event.offsale_at ?? '') <= Date.now()) return <Badge>{t('Sale ended')}</Badge>;
  if (runningPresales(event).length > 0) return <Badge tone="good">{t('Presale')}</Badge>;
  if (Date.parse(event.onsale_at ?? '') > Date.now()) return <Badge tone="info">{t('Scheduled')}</Badge>;
  if (sold > 0 && held + free === 0) return <Badge tone="info">{t('Sold out')}</Badge>;
  return <Badge tone="good">{isStandalone(event) ? t('Waiting room') : t('On sale')}</Badge>;
}
