// Turns the rows of a report into the bars of a plot.

export interface Bar {
  name: string;
  value: number;
}

/** More bars than this cannot be named on a plot that is half a screen wide. */
export const MOST_BARS = 12;

/** Returns the largest bars, in their given order. */
export function largest(bars: Bar[]): Bar[] {
  const kept = new Set([...bars].sort((a, b) => b.value - a.value).slice(0, MOST_BARS));
  return bars.filter((bar) => kept.has(bar));
}

export const MINUTE = 60_000;
export const DAY = 24 * 60 * MINUTE;

/** An import from years ago must not make thousands of empty bars. */
const MOST_PERIODS = 120;

/**
 * Adds values up by periods of equal length, with a zero for each period without any. It takes the shortest of `lengths` that gives
 * few enough periods, or else a multiple of the last. Times are in milliseconds and ascending.
 */
export function periods(points: [at: number, value: number][], lengths: number[]): { length: number; sums: [start: number, value: number][] } {
  if (points.length === 0) return { length: lengths[0], sums: [] };
  const first = points[0][0];
  const span = points[points.length - 1][0] - first;
  const longest = lengths[lengths.length - 1];
  const length = lengths.find((one) => span / one < MOST_PERIODS) ?? longest * (Math.floor(span / longest / MOST_PERIODS) + 1);
  const sums = Array.from({ length: Math.floor(span / length) + 1 }, (_, i): [number, number] => [first + i * length, 0]);
  for (const [at, value] of points) sums[Math.floor((at - first) / length)][1] += value;
  return { length, sums };
}

/** The title, the day and the time in the name of an event's row. */
export const EVENT_NAME = /^(?:(.*), )?(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d))?$/s;

/** Names the bars of events by what tells them apart, the date first, since an axis cuts long names off. */
export function byDate(bars: Bar[], locale?: string): Bar[] {
  const events = bars.map(({ name }) => EVENT_NAME.exec(name) ?? []).map(([, title, day, time]) => ({ title, day, time }));
  const differ = (values: unknown[]) => new Set(values).size > 1;
  const dates = new Intl.DateTimeFormat(locale, { day: 'numeric', month: 'short', year: differ(events.map(({ day }) => day?.slice(0, 4))) ? '2-digit' : undefined, timeZone: 'UTC' });
  return events.map(({ title, day, time }, i) => {
    if (!day) return bars[i];
    const parts = [dates.format(new Date(day)), events.filter((one) => one.day === day).length > 1 && time, differ(events.map((one) => one.title)) && title];
    return { ...bars[i], name: parts.filter(Boolean).join(' ') };
  });
}
