import { later } from '../elements/dom.js';

/** The page polls the event's settings at a random interval of 1 to 2 times this many milliseconds, so that pages do not all poll at once. */
const ASK_EVERY = 30_000;

/** Keeps the page's event up to date: its date, prices and rules can change, and it can be cancelled. The live connection has only its seats. */
export class Settings {
  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../usher.js').EventInfo} o.event  is changed in place, because all parts of the page have it
   * @param {(before: import('../usher.js').EventInfo) => void} o.onChange
   */
  constructor({ usher, event, onChange }) {
    this.usher = usher;
    this.event = event;
    this.onChange = onChange;
  }

  /** Polls periodically. @param {() => boolean} wanted  whether anyone needs the result now @param {AbortSignal} signal */
  follow(wanted, signal) {
    later(async () => {
      if (wanted()) await this.ask();
      this.follow(wanted, signal);
    }, ASK_EVERY * (1 + Math.random()), signal);
  }

  /** Polls now. Without a response, the page continues with what it has, since the server decides every purchase anyway. */
  async ask() {
    const { event } = this;
    const now = await this.usher.event(event.event_id, { attempts: 1 }).catch(() => null);
    const cancelled = now?.status === 'cancelled' && event.status !== 'cancelled';
    if (!now || now.epoch !== event.epoch || !(cancelled || now.settings_version > event.settings_version)) return; // another epoch begins a new visit
    const before = { ...event };
    for (const name of Object.keys(event)) delete event[name];
    Object.assign(event, now);
    this.onChange(before);
  }
}

/** Returns what a buyer must know about a change; '' if nothing. @param {import('../texts/words.js').Words} words @param {import('../usher.js').EventInfo} before @param {import('../usher.js').EventInfo} now @param {boolean} holds  whether the buyer holds seats */
export function changeWords(words, before, now, holds) {
  const differ = (...names) => names.some((name) => JSON.stringify(before[name]) !== JSON.stringify(now[name]));
  const priced = differ('prices', 'seat_prices', 'ticket_types', 'fees');
  return words.sentences(differ('starts_at') && words.text('event.moved', { date: words.when(now) }), priced && words.text('event.new_prices'), priced && holds && words.text('event.held_prices'));
}

/** Returns what follows an event's date in the page's head; '' if all is as planned. @param {import('../texts/words.js').Words} words @param {import('../usher.js').EventInfo} event */
export function fateWords(words, event) {
  if (event.status === 'cancelled') return words.text('event.cancelled');
  const [, date, ...time] = event.event_id.split(':'); // the id keeps the date that the event was created with
  if (!event.event_date || (date === event.event_date && time.join(':') === (event.show_time ?? ''))) return '';
  return words.text('event.moved_from', { date: words.when({ ...event, event_date: date, show_time: time.join(':') }) });
}
