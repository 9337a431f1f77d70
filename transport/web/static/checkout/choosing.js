/** Changes a buyer's choice, by the buyer's clicks or because others took seats, and announces each change. While seats are held, it changes the draft: see Changing. */
export class Choosing {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.chart = checkout.chart;
    this.words = checkout.words;
  }

  get choice() {
    return this.checkout.changing.draft ?? this.checkout.choice;
  }

  /** @returns {string} what is chosen, e.g. `2 seats and one place` */
  word() {
    return this.words.count(this.choice.selection.size, this.choice.standing.total);
  }

  /** Chooses a seat or removes it, with the rest of its table if that is sold whole. @param {number} i @returns {boolean} whether it is selected now */
  toggle(i) {
    if (!this.#mayChoose(!this.checkout.held.seats.includes(i) && !this.choice.selection.has(i))) return false;
    const { checkout: c, chart, words } = this;
    const { selection, lost } = this.choice;
    const row = chart.rows[chart.row[i]];
    const seats = row.whole ? Array.from({ length: row.count }, (_, k) => row.first + k) : [i];
    const name = row.whole ? words.text('seat.whole_row', { section: chart.sections[row.section].name, row: row.name }) : words.place(chart, i);
    for (const seat of seats) lost.delete(seat);
    if (selection.has(i)) {
      for (const seat of seats) selection.delete(seat);
      c.changed(words.text('choice.removed', { seat: name }));
      return false;
    }
    if (seats.some((seat) => !this.choice.isFree(seat))) {
      c.say(words.text('choice.unavailable', { seat: name }), 'info');
      return false;
    }
    if (!this.#hasRoom(seats.length)) return false;
    c.notice = row.whole ? { kind: 'info', text: words.text('choice.whole', { count: row.count }) } : null;
    for (const seat of seats) {
      this.choice.types.set(seat, c.types.initial({ seat }));
      selection.add(seat);
    }
    c.changed(words.text('choice.added', { seat: name, what: this.word() }));
    return true;
  }

  /**
   * Reports whether the buyer may change the choice now. If not, it tells them why.
   *
   * @param {boolean} more  whether the buyer asks for a seat or place that they do not have, which needs an admission
   */
  #mayChoose(more) {
    const { checkout: c, words } = this;
    if (c.changing.possible) return this.#mayChange(more);
    if (c.phase === 'booked') c.phase = 'choosing';
    if (c.phase === 'choosing' && c.sale.over) {
      c.say(c.season?.hint || words.text(c.sale.state === 'cancelled' ? 'error.event_cancelled' : 'error.not_on_sale.over'), 'info');
      return false;
    }
    if (c.phase === 'choosing' && !c.visitor.mayBuy) {
      c.say(c.sale.hint(), 'info');
      return false;
    }
    if (c.phase === 'choosing' && c.isOpen()) return true;
    if (c.phase === 'choosing') {
      c.admission.showWhyClosed();
      c.announce(words.text('choice.wait_for_turn'));
    } else c.say(words.text(c.phase === 'held' ? 'choice.holds_already' : 'choice.busy'), 'info');
    return false;
  }

  #mayChange(more) {
    const { checkout: c, words } = this;
    const why = c.offer ? 'change.offer' : more && !c.isOpen() ? 'change.turn_over' : !c.changing.edit() && 'choice.busy';
    if (why) c.say(words.text(why), 'info');
    return !why;
  }

  #hasRoom(more = 1) {
    if (this.choice.total + more <= this.choice.most) return true;
    const { checkout: c, words, choice: { most } } = this;
    const room = c.event.waiting_room;
    const tour = room?.scope === 'series' && most === c.mostOfTour && words.text('error.limit_exceeded.tour', { count: room.per_holder });
    c.say(words.sentences(words.text('choice.most', { count: most }), tour), 'info');
    return false;
  }

  /** Adds or removes one place in a standing area. @param {number} k an area @param {1|-1} by */
  addPlaces(k, by) {
    if (!this.#mayChoose(by > 0) || (by > 0 && !this.#hasRoom())) return;
    const { checkout: c, words } = this;
    const { standing } = this.choice;
    const had = standing.chosen.get(k) ?? 0;
    const { name } = this.chart.areas[k];
    c.notice = null;
    if (by > 0 && standing.set(k, had + by) === had) return c.say(words.text('choice.area_full', { area: name }), 'info');
    if (by < 0) standing.set(k, had + by);
    else standing.types.get(k)[had] = c.types.initial({ area: k });
    c.changed(words.text('choice.places', { area: name, count: standing.chosen.get(k) ?? 0 }));
  }

  /** Gives a chosen seat a ticket type. @param {number} i @param {string} type  '' for none */
  setType(i, type) {
    this.checkout.types.pick({ seat: i }, type);
    this.#editableChoice()?.types.set(i, type);
    this.checkout.onChange();
  }

  /** Gives a chosen place in area `k` a ticket type. @param {number} k @param {number} place  from 0 @param {string} type */
  setPlaceType(k, place, type) {
    this.checkout.types.pick({ area: k }, type);
    const standing = this.#editableChoice()?.standing;
    standing?.types.set(k, standing.typesIn(k).with(place, type));
    this.checkout.onChange();
  }

  #editableChoice() {
    const { checkout: c } = this;
    return c.held.hold ? c.changing.edit() : c.choice;
  }

  /** Chooses these seats and no others. @param {number[]} wanted */
  choose(wanted) {
    const { choice, checkout: { types } } = this;
    const all = choice.replace(wanted);
    for (const seat of choice.selection) choice.types.set(seat, choice.types.get(seat) ?? types.initial({ seat }));
    this.checkout.notice = all ? null : { kind: 'warn', text: this.words.text('choice.not_all_free') };
    types.prune(); // a lost seat may have passed on a type that has been removed since
    this.checkout.changed(this.words.text('choice.seats', { count: this.choice.selection.size }));
  }

  /** Chooses the seats and places of the hold that has ended, as far as they are free. */
  chooseAgain() {
    const { checkout: c, choice, words } = this;
    if (!choice.again) return;
    const { seats, areas } = choice.again;
    choice.standing.restore(areas);
    const fewer = choice.standing.shrink().length > 0;
    c.notice = choice.replace(seats) && !fewer ? null : { kind: 'warn', text: words.text('choice.not_all_free') };
    c.types.prune(); // a type that this very hold had sold out may be back, which the quote will show
    c.types.upgrade();
    c.changed(words.sentences(c.notice?.text, choice.total > 0 && words.text('basket.title.choice', { what: this.word() })));
  }

  clear() {
    this.choice.standing.clear();
    this.choose([]);
  }

  /** Chooses the server's replacements for the unavailable seats. */
  takeSuggested() {
    this.choose(this.choice.withSuggested());
  }

  /** Chooses one of the server's alternatives. @param {string[]} seatIds */
  takeAlternative(seatIds) {
    this.choose(this.choice.withAlternative(seatIds));
  }

  /** Removes the seats that others have taken from the choice. It checks all of them, since a restored choice is older than the map. */
  seatsChanged() {
    if (!this.#followsMap()) return;
    const gone = this.choice.loseTaken();
    if (gone.length === 0) return;
    const { words } = this;
    this.checkout.changed(words.text('choice.taken', { seats: words.groups(gone.map((i) => words.place(this.chart, i))) }), true);
  }

  /** Stores how many places are left in each area, and reduces the choice where there are too few. @param {number[]} left */
  areasChanged(left) {
    this.checkout.seats.setFree(left);
    if (!this.#followsMap()) return;
    const fewer = this.choice.standing.shrink();
    if (fewer.length) this.checkout.changed(this.words.text('choice.fewer_places', { areas: this.words.list(fewer.map((k) => this.chart.areas[k].name)) }), true);
  }

  /** Reports whether changes on the map affect the choice. While the choice is being reserved, only the server's response counts. */
  #followsMap() {
    return this.checkout.phase === 'choosing' && !this.checkout.busy;
  }
}
