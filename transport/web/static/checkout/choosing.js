import { AVAILABLE } from '../client/packed.js';
import { countWord, place, seatsWord } from '../texts/words.js';

/** Changes a shopper's choice, by the shopper's clicks or because others took seats, and announces each change. */
export class Choosing {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.chart = checkout.chart;
    this.choice = checkout.choice;
  }

  /** Chooses a seat or removes it, with the rest of its table if that is sold whole. @param {number} i @returns {boolean} whether it is selected now */
  toggle(i) {
    if (!this.#may()) return false;
    const { checkout: c, chart } = this;
    const { selection, standing, lost } = this.choice;
    const row = chart.rows[chart.row[i]];
    const seats = row.whole ? Array.from({ length: row.count }, (_, k) => row.first + k) : [i];
    const name = row.whole ? `Section ${chart.sections[row.section].name}, all of row ${row.name}` : place(chart, i);
    for (const seat of seats) lost.delete(seat);
    if (selection.has(i)) {
      for (const seat of seats) selection.delete(seat);
      c.changed(`${name} removed.`);
      return false;
    }
    if (seats.some((seat) => c.seats.state[seat] !== AVAILABLE)) {
      c.say(`${name} is not available.`, 'info');
      return false;
    }
    if (!this.#hasRoom(seats.length)) return false;
    c.notice = row.whole ? { kind: 'info', text: `These ${row.count} seats are sold only together.` } : null;
    for (const seat of seats) selection.add(seat);
    c.changed(`${name} chosen. ${countWord(selection.size, standing.total)} in your basket.`);
    return true;
  }

  #may() {
    const { checkout: c } = this;
    if (c.phase === 'booked') c.phase = 'choosing';
    if (c.phase === 'choosing' && c.sale.over) {
      c.say(c.sale.state === 'cancelled' ? 'This event is cancelled.' : 'Sales for this event have ended.', 'info');
      return false;
    }
    if (c.phase === 'choosing' && !c.visitor.mayBuy) {
      c.say(c.sale.hint(), 'info');
      return false;
    }
    if (c.phase === 'choosing' && c.isOpen()) return true;
    if (c.phase === 'choosing') {
      c.admission.showWhyClosed();
      c.announce('You can choose seats when it is your turn.');
    } else c.say(c.phase === 'held' ? 'Book or release the seats you hold first.' : 'One moment, please.', 'info');
    return false;
  }

  #hasRoom(more = 1) {
    if (this.choice.total + more <= this.choice.most) return true;
    this.checkout.say(`You can choose ${seatsWord(this.choice.most)} at most.`, 'info');
    return false;
  }

  /** @param {number} k an area @param {1|-1} by */
  addPlaces(k, by) {
    if (!this.#may() || (by > 0 && !this.#hasRoom())) return;
    const { checkout: c } = this;
    const { standing } = this.choice;
    const had = standing.chosen.get(k) ?? 0;
    const { name } = this.chart.areas[k];
    c.notice = null;
    if (by > 0 && standing.set(k, had + by) === had) return c.say(`${name} is full.`, 'info');
    if (by < 0) standing.set(k, had + by);
    c.changed(`${name}: ${countWord(0, standing.chosen.get(k) ?? 0)} chosen.`);
  }

  /** Chooses these seats and no others. @param {number[]} wanted */
  choose(wanted) {
    const all = this.choice.replace(wanted);
    this.checkout.notice = all ? null : { kind: 'warn', text: 'Not all of these seats are free any more.' };
    this.checkout.changed(`${seatsWord(this.choice.selection.size)} chosen.`);
  }

  clear() {
    this.choice.standing.clear();
    this.choose([]);
  }

  /** Chooses the server's replacements for the seats that are gone. */
  takeSuggested() {
    this.choose(this.choice.withSuggested());
  }

  /** Chooses one of the server's alternatives. @param {string[]} seatIds */
  takeAlternative(seatIds) {
    this.choose(this.choice.withAlternative(seatIds));
  }

  /** Removes the changed seats that others have taken from the choice. @param {number[]} changed */
  seatsChanged(changed) {
    if (!this.#goesOn()) return;
    const gone = this.choice.loseTaken(changed);
    if (gone.length === 0) return;
    this.checkout.changed(`${gone.map((i) => place(this.chart, i)).join('; ')}: taken by someone else.`, true);
  }

  /** Stores how many places are left in each area, and reduces the choice where there are too few. @param {number[]} left */
  areasChanged(left) {
    this.checkout.seats.setFree(left);
    if (!this.#goesOn()) return;
    const fewer = this.choice.standing.shrink();
    if (fewer.length) this.checkout.changed(`${fewer.map((k) => this.chart.areas[k].name).join(', ')}: fewer places are left than you chose.`, true);
  }

  /** Reports whether changes on the map affect the choice. While the choice is being reserved, only the server's answer counts. */
  #goesOn() {
    return this.checkout.phase === 'choosing' && !this.checkout.busy;
  }
}
