import { h } from '../elements/dom.js';
import { missWords } from '../queue/turn.js';
import { guaranteeWords } from './advice.js';
import { listButton } from './listbutton.js';

/**
 * Returns what the basket says at the start of a turn: why the request got no seats, and what is guaranteed.
 *
 * @param {import('../checkout/basket.js').Basket} basket
 */
export function turnNotices({ checkout, visit, waitlist, words, sheet }) {
  const { room } = visit;
  if (!room?.isOpen() || checkout.phase !== 'choosing' || checkout.choice.total > 0) return [];
  const why = missWords(words, room.queue.place);
  const miss = why && h('div.notice.warn.problem.miss', {},
    h('p', {}, words.sentences(why, waitlist.list.waits && words.text('waitlist.waiting'), checkout.sale.state === 'open' && words.text('request.choose_yourself'))),
    room.queue.place.no_hold_reason === 'no_seats' && listButton(visit, 'link'));
  const promise = sheet.docked && guaranteeWords(room); // otherwise the queue is in view, and says it
  return [miss, promise && h('p.hint.guarantee', {}, promise)];
}
