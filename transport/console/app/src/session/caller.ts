import { signal } from '@preact/signals';
import type { Api } from '../api/types';

/** The permissions of docs/operations/security.md. */
export type Permission = Api['Caller']['permissions'][number];

/** Who is signed in. Screens are rendered only once it is set. */
export const caller = signal<Api['Caller'] | undefined>(undefined);

/** Reports whether to offer something. The server decides whether it is allowed. */
export function may(permission: Permission): boolean {
  return caller.value?.permissions.includes(permission) ?? false;
}

/** Reports whether the caller works for a venue. The public events of other venues are visible, but not theirs to run. */
export function worksFor(venueId: string): boolean {
  const venues = caller.value?.venues ?? [];
  return venues.length === 0 || venues.includes(venueId);
}

/** Reports whether the caller has whole venues. An application that embeds the server can limit its staff to some events. */
export const hasWholeVenues = () => !caller.value?.events?.length;
