import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function Counter(_: EventTabProps) {
  return <NotOffered />;
}
