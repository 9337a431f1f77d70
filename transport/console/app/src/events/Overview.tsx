import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function Overview(_: EventTabProps) {
  return <NotOffered />;
}
