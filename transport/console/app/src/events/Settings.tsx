import { NotOffered } from '../shell/NotFound';
import type { EventTabProps } from '../shell/screens';

export function Settings(_: EventTabProps) {
  return <NotOffered />;
}
