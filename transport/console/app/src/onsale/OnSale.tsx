import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function OnSale(_: EventTabProps) {
  return <NotOffered />;
}
