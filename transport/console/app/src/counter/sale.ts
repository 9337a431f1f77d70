// The steps of one sale: choosing, paying, sold. A hold can be booked only once, so whatever goes wrong, reading the hold tells
// whether the sale was made.
import { signal } from '@preact/signals';
import type { Attempt } from '../api/action';
import { BASE } from '../api/base';
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import type { Block } from '../map/house';
import { t } from '../text/t';
import { EMPTY, type Basket } from './basket';
import { tillName } from './desk';
import { giveBack, hasCode, hold, newAttempt, type Taken } from './holding';

export type Stage =
  | { at: 'resuming' | 'choosing' }
  /** `endsAt` is when the hold expires, by this browser's clock. */
  | { at: 'paying'; hold: Api['Hold']; endsAt: number; ended?: Ending }
  | { at: 'sold'; hold: Api['Hold']; booking: Api['Booking']; received?: number };

/** Why a hold has ended without a sale. */
export type Ending = 'expired' | 'released' | 'event cancelled';

export type Order = Omit<Api['BookRequest'], 'hold_id' | 'seller'>;

/** What a reload of the page must not lose. */
interface Open {
  taken: Taken;
  basket: Basket;
  /** A payment was sent, and may have gone through. */
  unsure?: boolean;
  /** The cash that was handed over for it, in minor units. */
  received?: number;
}

const POLL_EVERY = 300;
const POLLS = 30;

const readHold = (hold_id: string) => call('GET', '/v1/reservations/{hold_id}', { path: { hold_id }, query: { consistency: 'linearizable' } });
const paying = (held: Api['Hold']): Stage => ({ at: 'paying', hold: held, endsAt: Date.now() + Date.parse(held.expires_at ?? held.server_time) - Date.parse(held.server_time) });

/** The cancellation of an event ends its holds, so the events tell whether that was the cause. */
async function endingOf({ status, event_id, items }: Api['Hold']): Promise<Ending | undefined> {
  if (status !== 'expired' && status !== 'released') return undefined;
  const read = (id: string) => call('GET', '/v1/events/{event_id}', { path: { event_id: id }, query: { consistency: 'linearizable' } });
  const events = await Promise.all((items?.map((item) => item.event_id) ?? [event_id]).map(read));
  return events.some((event) => event.status === 'cancelled') ? 'event cancelled' : status;
}

export class Sale {
  readonly basket = signal(EMPTY);
  readonly stage = signal<Stage>({ at: 'resuming' });
  readonly #key: string;
  #open: Open | undefined;
  #left = false;

  constructor(product: string) {
    this.#key = `usher-console-sale${BASE} ${product}`;
    this.#open = JSON.parse(sessionStorage.getItem(this.#key) ?? 'null') ?? undefined;
    if (!this.#open) this.stage.value = { at: 'choosing' };
  }

  #remember(open: Open | undefined) {
    this.#open = open;
    if (open) sessionStorage.setItem(this.#key, JSON.stringify(open));
    else sessionStorage.removeItem(this.#key);
  }

  /** Continues the sale that was open when the page was left. */
  async resume(): Promise<void> {
    if (this.stage.value.at !== 'resuming') return;
    const { basket, taken } = this.#open!;
    this.basket.value = basket;
    try {
      const held = taken.hold_id ? await this.#settled(taken.hold_id) : undefined;
      if (held?.booking_id) await this.#soldAs(held);
      else if (held && ['held', 'paying'].includes(held.status)) this.stage.value = paying(held);
      else await this.back();
    } catch (error) {
      if (!hasCode(error, 'unknown_hold')) throw error;
      this.#remember(undefined); // it ended more than a day ago
      this.stage.value = { at: 'choosing' };
    }
  }

  async hold(event: Api['Event'], blocks: Block[]): Promise<void> {
    if (this.#open) await this.back();
    const basket = this.basket.value;
    const taken = newAttempt(event, blocks);
    this.#remember({ taken, basket });
    try {
      const held = await hold(event, basket, blocks, taken);
      this.#remember({ taken: { ...taken, hold_id: held.hold_id }, basket });
      this.stage.value = paying(held);
      if (this.#left) await this.back();
    } catch (error) {
      await this.back().catch(() => {}); // the next attempt tries again
      throw error;
    }
  }

  async extend({ hold_id, fencing_token }: Api['Hold'], seconds: number): Promise<void> {
    const held = await call('POST', '/v1/reservations/{hold_id}/extend', { path: { hold_id }, body: { fencing_token, ttl_seconds: seconds } });
    const now = this.stage.value;
    if (now.at === 'paying' && now.hold.hold_id === hold_id) this.stage.value = paying({ ...now.hold, expires_at: held.expires_at, server_time: held.server_time });
  }

  /** Asks the server what has become of the hold that is being paid. A colleague may have extended, released or sold it. */
  async follow(hold: Api['Hold']): Promise<void> {
    const before = this.stage.value;
    const held = await readHold(hold.hold_id);
    const ended = await endingOf(held);
    if (this.stage.value !== before || before.at !== 'paying') return; // the response is older than what is shown
    if (ended) this.stage.value = { ...before, ended };
    else if (held.booking_id && !this.#open?.unsure) await this.#soldAs(held);
    else if (held.status === 'held' && held.expires_at !== before.hold.expires_at) this.stage.value = paying(held);
  }

  async pay(hold: Api['Hold'], order: Order, received: number | undefined, attempt: Attempt): Promise<void> {
    const { hold_id } = hold;
    const wasUnsure = this.#open!.unsure;
    this.#remember({ ...this.#open!, unsure: true, received });
    let failure: unknown;
    try {
      const result = await call('POST', '/v1/bookings', { ...attempt, body: { ...order, hold_id, seller: tillName() } });
      if ('booked_at' in result) return this.#sold(hold, result);
    } catch (error) {
      failure = error;
    }
    const held = await this.#settled(hold_id).catch((error: unknown) => Promise.reject(failure ?? error));
    if (held.booking_id) return this.#soldAs(held);
    if (!wasUnsure && failure instanceof UsherError && failure.outcome === 'not_applied') this.#remember({ ...this.#open!, unsure: false });
    throw failure ?? new Error(held.payment?.reason ?? t('The server did not confirm this. Try again: it will not be done twice.'));
  }

  /** Reads a hold once no payment of it is in progress, or after some seconds. */
  async #settled(holdId: string): Promise<Api['Hold']> {
    for (let poll = 1; ; poll++) {
      const held = await readHold(holdId);
      if (poll === POLLS || !['pending', 'late'].includes(held.payment?.status ?? '') || held.booking_id) return { ...held, booking_id: held.booking_id ?? held.payment?.booking_id };
      await new Promise((done) => setTimeout(done, POLL_EVERY));
    }
  }

  async #soldAs(booked: Api['Hold']) {
    this.#sold(booked, await call('GET', '/v1/bookings/{booking_id}', { path: { booking_id: booked.booking_id! }, query: { consistency: 'linearizable' } }));
  }

  #sold(hold: Api['Hold'], booking: Api['Booking']) {
    this.stage.value = { at: 'sold', hold, booking, received: booking.payment_method === 'cash' ? this.#open?.received : undefined };
    if (!this.#left) this.#remember(undefined); // else the person is told when they return
  }

  /** Releases the seats, and returns to the basket. If the sale turns out to be made, it shows that instead. */
  async back(): Promise<void> {
    const open = this.#open;
    if (open?.unsure) {
      const held = await this.#settled(open.taken.hold_id!);
      if (held.booking_id) return this.#soldAs(held);
    }
    if (open) await giveBack(open.taken);
    if (this.#open === open) this.#remember(undefined);
    this.stage.value = { at: 'choosing' };
  }

  next(): void {
    this.basket.value = EMPTY;
    this.stage.value = { at: 'choosing' };
  }

  /** The person has gone to another screen. A sale that may be paid stays open until they return. */
  leave(): void {
    this.#left = true;
    if (this.#open?.taken.hold_id && !this.#open.unsure) this.back().catch(() => {}); // the hold expires anyway
  }
}
