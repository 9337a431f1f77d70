import { signal } from '@preact/signals';
import type { Api } from '../api/types';

/** The permissions of docs/operations/security.md that decide what the console offers. */
export type Permission = 'see' | 'buy' | 'read' | 'read-door' | 'check-in' | 'run' | 'make' | 'govern';

/** Who is signed in. Screens are rendered only once it is set. */
export const caller = signal<Api['Caller'] | undefined>(undefined);

const ROLES: Record<Permission, string[]> = {
  see: ['door', 'viewer', 'box-office', 'shop', 'admin'],
  buy: ['box-office', 'shop', 'admin'],
  read: ['viewer', 'box-office', 'shop', 'admin'],
  'read-door': ['door', 'viewer', 'box-office', 'shop', 'admin'],
  'check-in': ['door', 'box-office', 'shop', 'admin'],
  run: ['box-office', 'shop', 'admin'],
  make: ['shop', 'admin'],
  govern: ['admin'],
};

/** Reports whether to offer something. The server decides whether it is allowed. */
export function may(permission: Permission): boolean {
  return Boolean(caller.value?.trusted) || ROLES[permission].includes(caller.value?.role ?? '');
}

/** Reports whether the caller works for a venue. The public events of other venues are visible, but not theirs to run. */
export function worksFor(venueId: string): boolean {
  const venues = caller.value?.venues ?? [];
  return venues.length === 0 || venues.includes(venueId);
}
