import { pollDelay } from '../client/backoff.js';
import { later } from '../elements/dom.js';
import { isSameSale } from './epoch.js';

/** Without a subscription, the page polls the event at a random interval of 1 to 2 times this many milliseconds, so that pages do not all poll at once. */
const POLL_INTERVAL_MS = 30_000;
/** The first delay before the event is read again, if a cache or a node that is behind had an older one, in milliseconds. It doubles. */
const STALE_RETRY_MS = 1500;

/** Keeps the page's event up to date: its date, prices and rules can change, ticket types can sell out, and it can be cancelled. */
export class Settings {
  /** The last message, while the subscription stands. @type {import('../client/live.js').SettingsNews|null} */
  #lastMessage = null;
  #timer;

  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../usher.js').EventInfo} o.event  is changed in place, because all parts of the page have it
   * @param {(before: import('../usher.js').EventInfo) => void} o.onChange
   * @param {() => void} [o.onEpoch]  the event has another epoch, and perhaps another chart
   * @param {AbortSignal} [o.signal]
   */
  constructor(o) {
    this.o = o;
  }

  /** Subscribes, and polls for what no subscription reports. @param {import('../client/live.js').Live} live @param {() => boolean} wanted  whether anyone needs a poll now */
  follow(live, wanted) {
    const { event, signal } = this.o;
    // Messages leave out reserved types.
    const unreported = (name) => !this.#lastMessage.limited_types?.[name];
    const poll = () => (!this.#lastMessage || Object.keys(event.ticket_type_states ?? {}).some(unreported)) && wanted() && this.ask();
    const pollLater = () => later(async () => {
      await poll();
      pollLater();
    }, POLL_INTERVAL_MS * (1 + Math.random()), signal);
    live.onState((state) => state !== 'live' && (this.#lastMessage = null));
    live.watchSettings(event.event_id, (news) => this.#onMessage(news), () => (this.#lastMessage = null));
    pollLater();
    globalThis.document?.addEventListener('visibilitychange', poll, { signal });
  }

  /** @param {import('../client/live.js').SettingsNews} news */
  #onMessage(news) {
    this.#lastMessage = news;
    if (!isSameSale(news.epoch, this.o.event.epoch)) return this.o.onEpoch?.();
    this.#apply(news.event ?? this.o.event);
    this.#catchUp(news, Math.random() * (news.spread_seconds ?? 1) * 1000, STALE_RETRY_MS);
  }

  /** Reads the event until it has the version of a message. @param {import('../client/live.js').SettingsNews} news @param {number} delay  milliseconds @param {number} backoff  before the next read */
  #catchUp(news, delay, backoff) {
    const lacks = () => this.#isNewer(news.settings_version, news.cancelled);
    clearTimeout(this.#timer);
    if (!lacks()) return;
    this.#timer = later(async () => {
      if (lacks()) await this.ask();
      if (news === this.#lastMessage) this.#catchUp(news, pollDelay(backoff), Math.min(2 * backoff, POLL_INTERVAL_MS));
    }, delay, this.o.signal);
  }

  /** Reads the event until it has a waiting room, which a claim has met. A cache may still have the event from before. @param {number} [backoff]  milliseconds */
  async awaitRoom(backoff = STALE_RETRY_MS) {
    const { event, signal } = this.o;
    if (!event.waiting_room) await this.ask();
    // An application's own admission has the same error, and no room ever comes.
    if (!event.waiting_room && backoff < POLL_INTERVAL_MS) later(() => this.awaitRoom(2 * backoff), pollDelay(backoff), signal);
  }

  /** Reads the event now. Without a response, the page continues with what it has, since the server decides every purchase anyway. */
  async ask() {
    const now = await this.o.usher.event(this.o.event.event_id, { attempts: 1 }).catch(() => null);
    if (now) this.#apply(now);
  }

  /** @param {number} version @param {boolean} [cancelled] */
  #isNewer(version, cancelled) {
    const { event } = this.o;
    return event.status === 'cancelled' ? cancelled && version > event.settings_version : cancelled || version > event.settings_version;
  }

  /** @param {import('../usher.js').EventInfo} now */
  #apply(now) {
    const { event, onChange } = this.o;
    const newer = this.#isNewer(now.settings_version, now.status === 'cancelled');
    if (!isSameSale(now.epoch, event.epoch) || (!newer && now.settings_version !== event.settings_version)) return; // another epoch begins a new visit
    const before = { ...event };
    const states = { ...now.ticket_type_states };
    let changed = newer;
    for (const name of Object.keys(states)) {
      // The last message wins over a read, because no further message would correct an outdated read.
      const status = this.#lastMessage?.settings_version === now.settings_version && this.#lastMessage.limited_types?.[name];
      if (status && status !== states[name].status) states[name] = { status };
      changed ||= states[name].status !== event.ticket_type_states?.[name]?.status;
    }
    if (!changed) return;
    if (newer) for (const name of Object.keys(event)) delete event[name];
    Object.assign(event, newer && now, now.ticket_type_states && { ticket_type_states: states });
    onChange(before);
  }
}

/** Returns what a buyer must know about a change; '' if nothing. @param {import('../texts/words.js').Words} words @param {import('../usher.js').EventInfo} before @param {import('../usher.js').EventInfo} now @param {{keeps: boolean, warned: boolean, repriced?: boolean}} buyer  whether their hold keeps an old price, whether they are warned of a rise anyway, and whether another type is preselected */
export function changeWords(words, before, now, { keeps, warned, repriced }) {
  const differ = (...names) => names.some((name) => JSON.stringify(before[name]) !== JSON.stringify(now[name]));
  const priced = !warned && (repriced || differ('prices', 'seat_prices', 'ticket_types', 'fees', 'taxes'));
  return words.sentences(differ('starts_at') && words.text('event.moved', { date: words.when(now) }), priced && words.text('event.new_prices'), priced && keeps && words.text('event.held_prices'));
}

/**
 * Returns the note after an event's date that says that it was cancelled or moved; '' if it was neither.
 *
 * @param {import('../texts/words.js').Words} words
 * @param {import('../usher.js').EventInfo} event
 */
export function fateWords(words, event) {
  if (event.status === 'cancelled') return words.text('event.cancelled');
  const { event_date, show_time } = plannedAs(event.event_id);
  if (!event.event_date || (event_date === event.event_date && show_time === (event.show_time ?? ''))) return '';
  return words.text('event.moved_from', { date: words.when({ ...event, event_date, show_time, space: undefined }) });
}

/** Returns what an event was created with, which its id keeps: `venue:date[:time][_suffix][~space]`. @param {string} event_id */
export function plannedAs(event_id) {
  const [, venue_id, event_date, show_time = '', space] = /^([^:]*):?([\d-]*)(?::(\d\d:\d\d))?[^~]*(?:~(.*))?$/s.exec(event_id) ?? [];
  return { event_id, venue_id, event_date, show_time, space };
}
