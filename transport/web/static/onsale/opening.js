/** Gives a visit its channel and its waiting room: when it opens, or when a room is added during the sale. */
import { claimsIn } from '../elements/buyer.js';
import { Crowd } from '../queue/crowd.js';
import { WaitingRoom } from '../queue/waiting.js';
import { Channel } from './channel.js';

/** @typedef {import('../elements/visit.js').Visit} Visit */

/** Sets `channel`. It may be called again after an error. @param {Visit} visit @param {Storage} session @param {string} token  the shop's, or '' */
export function openChannel(visit, session, token) {
  const { guest, visitor, event } = visit;
  visit.channel = new Channel(visit, session);
  return visit.channel.start(guest?.hasChannel || claimsIn(token).channels?.length > 0 || (visitor.state === 'buyer' && Boolean(event.presales)));
}

/**
 * Sets `knowsRoom`, and `room` if the visitor may join.
 *
 * @param {Visit} visit
 * @param {typeof import('../client/queue.js').Queue} Queue  the client's own class
 * @param {import('../usher.js').EventInfo[]} others  of the series
 */
export function openRoom(visit, Queue, others) {
  const { visitor, o } = visit;
  visit.knowsRoom = true;
  if (!visitor.mayBuy || visit.season?.closed) return;
  visit.room = new WaitingRoom({
    ...visit.shared(), Queue, others, begins: visitor.state === 'free', isOwnPage: Boolean(o.options?.ownPage),
    returnUrl: o.returnUrl, openEvent: o.openEvent, onRefused: () => visit.tell('waiting'),
  });
  visit.roomStarted = visit.room.start(visit.intent.wish);
}

/** Sets `crowd`, once the visit knows its waiting room. @param {Visit} visit */
export function watchCrowd(visit) {
  const { live, room, signal, o: { eventId } } = visit;
  if (visit.knowsRoom) visit.crowd ??= new Crowd({ live, eventId, queue: room?.queue, signal });
}

/** Like openRoom, for a visit that is open. Further holds wait for a turn, and one that exists is not disturbed. @type {typeof openRoom} */
export function addRoom(visit, Queue, others) {
  const { checkout, channel, words } = visit;
  visit.signal.throwIfAborted();
  channel.chooseLine();
  openRoom(visit, Queue, others);
  watchCrowd(visit);
  if (checkout) {
    checkout.admission = visit.room;
    checkout.channel = channel;
    checkout.sale.channel = channel;
    const reason = words.text('error.admission_required');
    if (checkout.notice?.text === reason) checkout.notice = null; // it would still be there at the turn
    if (!checkout.held.hold) visit.announce(reason, true);
  }
  visit.tell('room');
  visit.tell('reach');
}
