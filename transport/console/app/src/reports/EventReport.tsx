import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function EventReport(_: EventTabProps) {
  return <NotOffered />;
}
