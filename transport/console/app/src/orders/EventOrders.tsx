import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function EventOrders(_: EventTabProps) {
  return <NotOffered />;
}
