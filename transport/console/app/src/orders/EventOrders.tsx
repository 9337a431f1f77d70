import { Upload } from 'lucide-preact';
import { useLocation } from 'wouter-preact';
import { may } from '../session/caller';
import { NotOffered } from '../shell/NotFound';
import { eventPath } from '../shell/paths';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { LinkButton } from '../ui';
import { Import } from './Import';
import { OrderList } from './OrderList';
import './orders.css';

export function EventOrders({ event }: EventTabProps) {
  const [location] = useLocation();
  const imports = may('run') && event.status !== 'cancelled';
  if (location.endsWith('/orders/import')) return imports ? <Import event={event} /> : <NotOffered />;
  return (
    <OrderList event={event}>
      {imports && <LinkButton icon={Upload} href={eventPath(event.event_id, 'orders/import')}>{t('Import')}</LinkButton>}
    </OrderList>
  );
}
