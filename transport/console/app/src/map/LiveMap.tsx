import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function LiveMap(_: EventTabProps) {
  return <NotOffered />;
}
