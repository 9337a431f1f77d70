// A `Station` is a door phone's offline copy of one event, which it keeps current by polling. `list` has the valid tickets, and
// `kit` has the rest: the event, its public keys, the check-in counts and the list's cursor.
import { signal } from '@preact/signals';
import { call, send } from '../api/client';
import type { Api } from '../api/types';
import { partyOf, TicketList } from './list';
import { isPending, type Guest, type Party, type Passage, type Scan } from './model';
import { connected, loadScans, mayScanFor, scans, sendScans } from './queue';
import { ListChanged, readList, writeList, type Kit } from './storage';

/** Milliseconds between two refreshes. */
const REFRESH = 5000;
const POLL_OPTIONS = { attempts: 1, timeout: 15_000 };

const pause = (milliseconds = 0) => new Promise((resolve) => setTimeout(resolve, milliseconds));

export class Station {
  readonly kit;
  /** It changes when the list does. */
  readonly version = signal(0);
  /** The browser does not store the list, so it is lost in a reload. */
  readonly volatile = signal(false);
  readonly eventId: string;
  #wake = () => {};

  private constructor(kit: Kit, public list: TicketList) {
    this.kit = signal(kit);
    this.eventId = kit.event.event_id;
  }

  /** Opens an event from the phone, or else from the server. It does not wait for the list. */
  static async open(eventId: string, abort: AbortSignal): Promise<Station> {
    const [[kit, pages]] = await Promise.all([readList(eventId).catch(() => [undefined, undefined]), loadScans()]);
    if (kit && mayScanFor(eventId)) return new Station(kit, new TicketList(pages));
    const options = { path: { event_id: eventId }, signal: abort };
    const [event, keys, counts] = await Promise.all([
      call('GET', '/v1/events/{event_id}', options),
      fetchKeys(eventId, abort),
      call('GET', '/v1/events/{event_id}/checkins', options),
    ]);
    return new Station({ event, keys, counts, countedAt: Date.now() }, new TicketList());
  }

  /** The server's time. */
  now = () => Date.now() + (this.kit.value.skew ?? 0);

  /** Refreshes the list and the counts until it is stopped. */
  async run(abort: AbortSignal): Promise<void> {
    addEventListener('online', () => this.refreshSoon(), { signal: abort });
    addEventListener('offline', () => (connected.value = false), { signal: abort });
    for (let round = 0; !abort.aborted; round++) {
      const woken = new Promise<void>((resolve) => (this.#wake = resolve));
      await this.#readStored(abort);
      try {
        await sendScans();
        await this.#refresh(abort, round % 60 === 0);
      } catch (error) {
        if (error instanceof ListChanged) await this.#reopen();
        else if (!abort.aborted) connected.value = false;
      }
      await Promise.race([pause(REFRESH), woken]);
    }
  }

  refreshSoon(): void {
    this.#wake();
  }

  /** Returns a ticket's newest entry or exit, of the list's and this phone's. */
  lastPassage(guest: Guest): Passage | undefined {
    const own = scans.value.filter((scan) => scan.ticketId === guest.id && this.#isNewerThanList(scan));
    const isUndone = own.some(({ undo, at, door }) => undo && at === guest.last?.at && door === guest.last.door);
    // If this phone has undone the list's last passage, ignore it. After an undone exit, a guest who had come is inside again.
    const listed = isUndone ? guest.last!.exit && guest.came && { ...guest.last!, exit: false } : guest.last;
    return [listed || [], own.filter(({ undo }) => !undo)].flat().sort((a, b) => a.at - b.at).at(-1);
  }

  /** The server's counts, with this phone's scans that they lack. */
  counts(): { inside: number; came: number; tickets: number } {
    const { checked_in = 0, inside = 0, tickets = 0 } = this.kit.value.counts ?? {};
    const total = { inside, came: checked_in, tickets };
    for (const scan of scans.value.filter(({ eventId, conflict }) => eventId === this.eventId && !conflict)) {
      const isCounted = Boolean(scan.sentAt) && scan.sentAt! <= (this.kit.value.countedAt ?? 0);
      const change = scan.undo === 'wanted' ? -Number(isCounted) : Number(!scan.undo && !isCounted);
      total.inside += scan.exit ? -change : change;
      total.came += scan.first ? change : 0;
    }
    return { ...total, inside: Math.max(total.inside, 0) };
  }

  #isNewerThanList = (scan: Scan) => isPending(scan) || (scan.sentAt ?? 0) >= (this.kit.value.listedAt ?? 0);

  async #readStored(abort: AbortSignal) {
    while (!this.list.isRead && !abort.aborted) {
      await pause();
      this.list.readSome();
      if (this.list.isRead) this.version.value++;
    }
  }

  async #reopen() {
    const [kit, pages] = await readList(this.eventId);
    const { event, keys } = this.kit.value;
    [this.kit.value, this.list] = [kit ?? { event, keys }, new TicketList(pages)];
    this.refreshSoon();
  }

  async #refresh(abort: AbortSignal, withEvent: boolean) {
    const options = { path: { event_id: this.eventId }, signal: abort, ...POLL_OPTIONS };
    const began = Date.now();
    const response = await send('GET', '/v1/events/{event_id}/checkins', { ...options, query: { consistency: 'linearizable' } });
    const skew = skewOf(response, began) ?? this.kit.value.skew;
    this.kit.value = { ...this.kit.value, skew, counts: await response.json(), countedAt: began };
    connected.value = true;
    for (let more = true; more; ) {
      const { cursor } = this.kit.value;
      const page = await call('GET', '/v1/events/{event_id}/door-list', { ...options, query: { after: cursor, limit: 1000, consistency: 'linearizable' } });
      abort.throwIfAborted();
      if (page.reset && cursor) await this.#refreshEvent(abort);
      await this.#take(page, began);
      more = Boolean(page.more);
    }
    if (withEvent) await this.#refreshEvent(abort);
  }

  async #refreshEvent(abort: AbortSignal) {
    const [event, keys] = await Promise.all([call('GET', '/v1/events/{event_id}', { path: { event_id: this.eventId }, signal: abort, ...POLL_OPTIONS }), fetchKeys(this.eventId, abort)]);
    this.kit.value = { ...this.kit.value, event, keys };
  }

  async #take(page: Api['DoorList'], began: number) {
    const before = this.kit.value;
    const fresh = page.reset && { sectionNames: page.section_names, areaNames: page.area_names, lost: page.lost, soldAfter: undefined, listedAt: undefined };
    const kit: Kit = { ...before, ...fresh, cursor: page.next, cancelled: page.cancelled, ...(!page.more && { soldAfter: page.sold_after, listedAt: began }) };
    const parties: Party[] = page.items.map(partyOf);
    let list = page.reset ? new TicketList() : this.list;
    let [from, pages] = [list.pages, parties.length > 0 ? [JSON.stringify(parties)] : []];
    if (parties.length > 0) list.add(parties);
    if (list.isBloated) {
      [from, pages] = [0, list.compacted()];
      list = new TicketList(pages);
    }
    [this.list, this.kit.value] = [list, kit];
    if (pages.length > 0 || page.reset) this.version.value++;
    if (this.volatile.value) return;
    await writeList(kit, before.cursor, from, pages).catch((error: unknown) => {
      if (error instanceof ListChanged) throw error;
      this.volatile.value = true;
    });
  }
}

/** It bypasses the browser's cache: an event that is deleted and created again has other keys. */
async function fetchKeys(eventId: string, abort: AbortSignal) {
  return (await call('GET', '/v1/events/{event_id}/ticket-keys', { path: { event_id: eventId }, headers: { 'Cache-Control': 'no-cache' }, signal: abort })).keys;
}

/** Returns how far the server's clock is ahead, if the response can tell. Its Date has whole seconds, so less is not noticed. */
function skewOf(response: Response, sentAt: number): number | undefined {
  const [now, date] = [Date.now(), Date.parse(response.headers.get('Date') ?? '')];
  if (Number.isNaN(date) || now - sentAt > 2000) return undefined;
  const skew = date + 500 - (sentAt + now) / 2;
  return Math.abs(skew) > 1500 ? Math.round(skew) : 0;
}
