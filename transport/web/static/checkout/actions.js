import { button } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { signIn } from '../elements/signin.js';

/**
 * Returns the basket's buttons; null if it has none. On a narrow screen the basket is a bottom sheet (`sheet.docked`), which shows
 * only one primary button while it is closed. If that button would act on something hidden, such as ticket types or the payment form,
 * an "opener" takes its place and opens the sheet. The classes `when-open` and `when-closed` switch between the two.
 *
 * @param {import('./basket.js').Basket} basket
 */
export function actions(basket) {
  const { checkout: c, words, sheet, finder, book, tickets, waitlist, visit } = basket;
  const make = (kind, key, text, onclick) => button(kind, key, text, onclick, { disabled: c.busy || (key === 'book' && c.changing.pending) });
  const row = (...buttons) => (buttons.some(Boolean) ? h('div.actions', {}, ...buttons) : null);
  const opener = (key) => sheet.docked && button('primary.when-closed', 'open', words.text(key), () => (c.phase === 'held' ? basket.showPayment() : sheet.open()), { disabled: c.changing.stuck });
  const waiting = (key) => h('button.primary', { type: 'button', disabled: true }, words.text(key));
  const stop = (kind) => !c.held.hold?.renewal && make(kind, 'release', words.text('basket.stop'), () => c.release()); // it would decline a renewal
  const acceptPrice = () => {
    c.rise.accept();
    if (sheet.docked) basket.showPayment();
  };
  const hold = () => {
    c.rise.acceptIfRead();
    c.holdSeats();
  };
  if (!c.visitor.mayBuy) return row(!c.sale.over && signIn(visit));
  switch (c.phase) {
    case 'holding': return row(waiting('basket.holding'));
    case 'held': {
      const amount = c.bill?.amount;
      const text = amount && (c.held.hold.price?.fees || c.held.hold.price?.tax) ? words.text('basket.book_for', { amount: words.money(amount) }) : words.text('basket.book');
      const pay = c.rise.text ? [make('primary', 'accept-price', words.text('rise.accept'), acceptPrice)] : [opener(c.held.hold.amount?.amount ? 'sheet.pay' : 'sheet.continue'), make('primary.when-open', 'book', text, () => book())];
      if (c.held.hold.renewal) return row(...pay, c.season.renewal.decline(basket));
      if (c.requested) return row(...pay, make('quiet', 'release', words.text('request.give_back'), () => c.release().then(() => sheet.open(c.phase === 'held'))));
      return row(...pay, c.offer ? waitlist.decline() : make('quiet', 'release', words.text('basket.release'), () => c.release()));
    }
    case 'paying':
      if (c.paying.mayCancel) return row(make('quiet', 'cancel-payment', words.text('payment.other_way'), () => c.paying.cancel()), stop('quiet.when-open'));
      return row(waiting('basket.paying'), !c.busy && stop('quiet'));
    case 'late':
      if (c.held.stage === 'late') return row(c.paying.mayCancel && make('quiet', 'cancel-payment', words.text('payment.cancel'), () => c.paying.cancel()));
      return row(c.held.stage === 'returning' && make('primary', 'leave', words.text('basket.choose_other'), () => c.leave()));
    // After the admission has ended, "choose more" leads back to the queue, which the confirmation hides.
    case 'booked': return row(opener('sheet.tickets'), make('quiet', 'more', words.text('basket.choose_more'), () => c.chooseMore()));
    default: {
      const clear = make('quiet', 'clear', words.text('basket.clear'), () => c.choosing.clear());
      if (waitlist.asks) return row(opener('waitlist.join'), ...waitlist.buttons());
      if (finder.best.overtaken) return row(finder.nextBest(), clear);
      // A hold has ended without a booking: offer to choose the same seats again.
      if (c.choice.total === 0 && c.choice.again && !c.sale.over) return row(make('primary', 'again', words.text(c.choice.again.seats.length ? 'basket.again' : 'basket.again_places'), () => c.choosing.chooseAgain()), finder.offered && finder.button('quiet'));
      if (c.choice.total === 0) return finder.offered ? row(opener(finder.best.seatsLeft ? 'best.title' : 'sheet.standing'), finder.button('primary.when-open')) : row(tickets.opener());
      const optional = (type) => !c.prices.isPreselected(type);
      const hasTypes = [...c.choice.selection].some((i) => c.prices.typesOfSeat(i).some(optional)) || [...c.choice.standing.chosen.keys()].some((k) => c.prices.typesOfArea(k).some(optional));
      const unseen = hasTypes || c.choice.lost.size > 0; // the buyer should see these before holding
      return row(unseen && opener(hasTypes ? 'sheet.types' : 'sheet.continue'), make(unseen ? 'primary.when-open' : 'primary', 'hold', words.text('basket.hold', { what: c.choosing.word() }), hold), clear);
    }
  }
}
