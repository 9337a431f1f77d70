/** Presents a span, such as a stay or a journey, by its first and last date. The console shares this module. */

/** @typedef {{event_date: string, show_time?: string}} Dated  the venue's date and time of an event */

/**
 * Groups consecutive nights that have the same key, and leaves out those whose key is empty.
 *
 * @template T
 * @param {T[]} nights  by date, with those that have ended
 * @param {(night: T) => unknown} keyOf
 * @returns {T[][]}
 */
export function stretchesOf(nights, keyOf) {
  /** @type {T[][]} */
  const all = [];
  for (const [k, night] of nights.entries()) {
    if (!keyOf(night)) continue;
    if (k > 0 && keyOf(nights[k - 1]) === keyOf(night)) all[all.length - 1].push(night);
    else all.push([night]);
  }
  return all;
}

/**
 * Returns the dates of consecutive nights. It leaves out a time that both ends have: that is a hotel's check-in, and would read as the
 * end of the stay.
 *
 * @param {Dated} first @param {Dated} last @param {string[]} [locales]
 * @returns {string} e.g. `Fri 3 – Sun 5 May 2030`, or `Fri 3 May 2030, 08:00–11:30`
 */
export function rangeOf(first, last, locales) {
  const hasTimes = first.show_time === last.show_time ? first.show_time && first.event_date === last.event_date : true;
  const start = (/** @type {Dated} */ night) => Date.parse(`${night.event_date}T${night.show_time || '00:00'}Z`);
  /** @type {Intl.DateTimeFormatOptions} */
  const time = hasTimes ? { hour: 'numeric', minute: '2-digit' } : {};
  return new Intl.DateTimeFormat(locales, { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric', ...time, timeZone: 'UTC', calendar: 'gregory' }).formatRange(start(first), start(last));
}

/** Returns the name that the first and the last night share, or else both, as for the legs of a journey. @param {string} [first] @param {string} [last] */
export const stayName = (first, last) => [...new Set([first, last].filter(Boolean))].join(' … ');
