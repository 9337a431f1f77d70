// What the screen remembers of its polls, and what it concludes from them. Nothing here touches the page.
import type { Api } from '../api/types';

/** A response, as the plots show it. */
export interface Sample {
  /** Unix seconds on the server's clock. */
  at: number;
  admitted: number;
  sales: number;
  waiting: number;
  inside: number;
  booked: number;
  unsold: number;
  /** Whether there were no polls for a while before this one, so that a plot must not connect it to the last. */
  afterGap: boolean;
}

export const MAX_SAMPLES = 600;
/** These are in seconds. */
const GAP = 20;
const RATE_WINDOW = 120;
const MIN_RATE_WINDOW = 20;

/** The polls of one event, in bounded memory: the longer the page is open, the fewer of them are kept per minute. */
export class History {
  /** Samples at least `step` seconds apart. */
  #kept: Sample[] = [];
  #step = 1;
  /** All samples of the last RATE_WINDOW. */
  #recent: Sample[] = [];
  #gapSinceKept = false;

  add(sale: Api['OnSale']): void {
    const at = Date.parse(sale.server_time) / 1000;
    const since = at - (this.#recent.at(-1)?.at ?? at - 1);
    if (since < -GAP) [this.#kept, this.#recent, this.#step] = [[], [], 1]; // the server's clock was set back
    else if (since < 0.5) return; // a response seen before, or from a node whose clock is a little behind
    if (sale.stale_seconds) return; // its time is new, but its figures are not

    const { room, places } = sale;
    this.#gapSinceKept ||= since > GAP;
    const sample: Sample = {
      at, sales: sale.bookings_last_minute, booked: places.booked, unsold: places.free + places.held, afterGap: this.#gapSinceKept,
      admitted: room?.admitted_last_minute ?? 0, waiting: room ? room.in_lobby + room.waiting : 0, inside: room ? room.admitted + room.in_shop : 0,
    };
    this.#recent = [...this.#recent.filter((one) => at - one.at <= RATE_WINDOW), sample];
    if (at - (this.#kept.at(-1)?.at ?? -Infinity) < this.#step) return;
    this.#kept.push(sample);
    this.#gapSinceKept = false;
    if (this.#kept.length > MAX_SAMPLES) this.#thin();
  }

  #thin() {
    const all = this.#kept;
    this.#kept = all.flatMap((one, i) => (i % 2 ? [] : [{ ...one, afterGap: one.afterGap || Boolean(all[i - 1]?.afterGap) }]));
    this.#step = Math.max(2 * this.#step, 4);
  }

  /** Returns the times and the values for a plot, which spans at least a minute. Null is a gap. */
  plot(...names: Exclude<keyof Sample, 'afterGap'>[]): { x: number[]; values: (number | null)[][] } {
    const newest = this.#recent.at(-1);
    const samples = newest && newest.at > this.#kept.at(-1)!.at ? [...this.#kept, newest] : this.#kept;
    const points = samples.flatMap((one): [number, Sample | null][] => (one.afterGap ? [[one.at - 0.1, null], [one.at, one]] : [[one.at, one]]));
    if (newest && points[0][0] > newest.at - 60) points.unshift([newest.at - 60, null]);
    return { x: points.map(([at]) => at), values: names.map((name) => points.map(([, one]) => one?.[name] ?? null)) };
  }

  /** Returns how many places are sold in a minute, less those that are cancelled. Until polls show that, the last minute's bookings do. */
  placesPerMinute(sale: Api['OnSale']): number {
    const [first, last] = [this.#recent[0], this.#recent.at(-1)];
    if (last && last.at - first.at >= MIN_RATE_WINDOW && last.booked > first.booked) return (60 * (last.booked - first.booked)) / (last.at - first.at);
    return sale.bookings && (sale.bookings_last_minute * sale.places.booked) / sale.bookings;
  }
}

let latest: { eventId: string; history: History } | undefined;

/** Returns the history of an event. That of the last one is kept, so that a look at another tab does not empty the plots. */
export function historyOf(eventId: string): History {
  if (latest?.eventId !== eventId) latest = { eventId, history: new History() };
  return latest.history;
}
