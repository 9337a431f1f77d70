import type { EventTabProps } from '../shell/screens';
import { StaffMap } from './StaffMap';

export function LiveMap({ event }: EventTabProps) {
  return <StaffMap eventId={event.event_id} height="34rem" />;
}
