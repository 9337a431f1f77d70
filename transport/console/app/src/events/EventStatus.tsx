import type { Api } from '../api/types';
import { t } from '../text/t';
import { Badge } from '../ui';

export function EventStatus({ event }: { event: Api['Event'] }) {
  if (event.status === 'cancelled') return <Badge tone="bad">{t('Cancelled')}</Badge>;
  if (event.unpublished) return <Badge tone="warn">{t('Unpublished')}</Badge>;
  if (event.status === 'ended') return <Badge>{t('Sale ended')}</Badge>;
  if (event.onsale_at && Date.parse(event.onsale_at) > Date.now()) return <Badge tone="info">{t('Scheduled')}</Badge>;
  return <Badge tone="good">{t('On sale')}</Badge>;
}
