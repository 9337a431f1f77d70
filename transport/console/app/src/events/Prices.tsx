import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function Prices(_: EventTabProps) {
  return <NotOffered />;
}
