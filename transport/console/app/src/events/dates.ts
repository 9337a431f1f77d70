// Days are strings such as 2030-05-01, and times such as 19:30. They belong to no time zone until the server gives them one.

const DAY = 86_400_000;

export const addDays = (day: string, days: number) => new Date(Date.parse(day) + days * DAY).toISOString().slice(0, 10);

/** 0 is Sunday, as was 2030-01-06. */
export const weekdayName = (day: number) => new Date(Date.UTC(2030, 0, 6 + day)).toLocaleDateString(undefined, { weekday: 'short', timeZone: 'UTC' });

/** When one event begins. `time` is empty for one that lasts all day. */
export interface Slot {
  day: string;
  time: string;
}

export const slotKey = ({ day, time }: Slot) => (time ? `${day}:${time}` : day);

/** Sorts slots, and drops duplicates and those without a day. */
export function inOrder(slots: Slot[]): Slot[] {
  const byKey = new Map(slots.filter((slot) => slot.day).map((slot) => [slotKey(slot), slot]));
  return [...byKey.keys()].sort().map((key) => byKey.get(key)!);
}

/** The most events that one form creates. */
export const MAX_SLOTS = 500;

/** Returns each of the times on each of the weekdays (0 is Sunday) in a range of days. It stops soon after MAX_SLOTS. */
export function repeat(first: string, last: string, weekdays: number[], times: string[]): Slot[] {
  const slots: Slot[] = [];
  const given = [...new Set(times.filter(Boolean))];
  // Not by comparing strings: while a year is typed, it can have any number of digits.
  for (let at = Date.parse(first); weekdays.length > 0 && at <= Date.parse(last) && slots.length <= MAX_SLOTS; at += DAY) {
    const date = new Date(at);
    if (weekdays.includes(date.getUTCDay())) slots.push(...(given.length > 0 ? given : ['']).map((time) => ({ day: date.toISOString().slice(0, 10), time })));
  }
  return inOrder(slots);
}

/** Returns the local time that is so many minutes before a slot, on the wall clock: 2030-05-01T18:30. */
export function before({ day, time }: Slot, minutes: number): string {
  return new Date(Date.parse(`${day}T${time || '00:00'}Z`) - minutes * 60_000).toISOString().slice(0, 16);
}

/**
 * Moves a local time from one event to another by whole days. A time during the event's own day, such as that of a price at the
 * door, keeps its distance from the start instead.
 */
export function moveWith(local: string, from: Slot, to: Slot): string {
  const [day, time] = local.split('T');
  const followsStart = day === from.day && time !== '00:00' && from.time && to.time;
  const minutes = (Date.parse(`${from.day}T${from.time || '00:00'}Z`) - Date.parse(`${local}Z`)) / 60_000;
  return before(followsStart ? to : { day: to.day, time: from.time }, minutes);
}
