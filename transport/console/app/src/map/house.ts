import { signal } from '@preact/signals';
import { AVAILABLE, BLOCKED, HELD, PackedMap } from '../../../../web/static/client/packed.js';
import type { Link } from '../../../../web/static/event/feed.js';
import { Seats } from '../../../../web/static/event/seats.js';
import { HeatLayer } from '../../../../web/static/map/heatlayer.js';
import type { Api } from '../api/types';
import type { Chart } from './seats';

export type Block = Api['BlockList']['items'][number];

/** A seat's state as staff see it. To buyers, the free seats of a channel are blocked. */
export type Kind = 'free' | 'held' | 'sold' | 'blocked' | 'channel';
export type Tally = Record<Kind, number>;

/** What must be painted again. `seats` is null if all may have changed. */
export type Change = { of: 'seats' | 'heat'; seats: number[] | null } | { of: 'places' };

/** The seats of one event as they are now, with the blocks and channels that they are in. */
export class House {
  readonly seats: Seats;
  readonly heat: HeatLayer;
  readonly link = signal<Link>('connecting');
  readonly blocks = signal<Block[] | undefined>(undefined);
  /** The free seats of a cancelled event are not available. */
  readonly cancelled = signal(false);
  /** Rises with each change of the seats. A component that reads it is rendered again. */
  readonly revision = signal(0);
  /** By seat: the index of its block plus one, or 0. */
  #blockOf: Int32Array;
  readonly #listeners = new Set<(change: Change) => void>();

  constructor(readonly chart: Chart) {
    this.seats = new Seats(chart);
    this.heat = new HeatLayer(chart);
    this.#blockOf = new Int32Array(chart.n);
  }

  /** Returns the house of a chart without an event, in which everything is free. */
  static empty(chart: Chart): House {
    const house = new House(chart);
    house.seats.known = true;
    return house;
  }

  listen(listener: (change: Change) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  tell(change: Change): void {
    for (const listener of this.#listeners) listener(change);
    if (change.of !== 'heat') this.revision.value++;
  }

  replaceSeats(packed: Uint8Array, version: number): void {
    const first = !this.seats.known;
    const changed = this.seats.replace(new PackedMap(this.chart.n, packed.slice(0, Math.ceil(this.chart.n / 4))), version);
    this.tell({ of: 'seats', seats: first ? null : changed });
  }

  replaceBlocks(blocks: Block[]): void {
    const blockOf = new Int32Array(this.chart.n);
    blocks.forEach((block, k) => this.chart.seatsOf(block.seat_ids).forEach((seat) => (blockOf[seat] = k + 1)));
    this.#blockOf = blockOf;
    this.blocks.value = blocks;
    this.tell({ of: 'seats', seats: null });
  }

  blockOf(seat: number): Block | undefined {
    const k = this.#blockOf[seat];
    return k > 0 ? this.blocks.peek()![k - 1] : undefined;
  }

  /** Reports whether a seat's state shows that the list of blocks is out of date. */
  contradictsBlocks(seat: number): boolean {
    return this.seats.state[seat] === (this.#blockOf[seat] > 0 ? AVAILABLE : BLOCKED);
  }

  kindOf(seat: number): Kind {
    const state = this.seats.state[seat];
    if (state === BLOCKED) return this.blockOf(seat)?.channel ? 'channel' : 'blocked';
    return state === AVAILABLE ? 'free' : state === HELD ? 'held' : 'sold';
  }

  tally(seats: Iterable<number> = this.seats.state.keys()): Tally {
    const counts = { free: 0, held: 0, sold: 0, blocked: 0, channel: 0 };
    for (const seat of seats) counts[this.kindOf(seat)]++;
    return counts;
  }
}
