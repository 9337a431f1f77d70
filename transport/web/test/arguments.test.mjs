import assert from 'node:assert/strict';
import test from 'node:test';
import { Live, Usher, UsherError } from '../static/usher.js';
import { holderText } from '../static/client/holder.js';
import { Socket } from './encode.mjs';

const BASE = 'http://127.0.0.1:1';
let calls = 0;
const usher = new Usher({ base: BASE, fetch: async () => { calls++; return Response.json({ event_id: 'e' }); } });

/** Wrong arguments for each method, with the error that must name them: missing ones, and strings where objects belong. */
const WRONG = {
  caller: [['ann', /o is the string "ann"/]],
  chart: [[undefined, /chartId is missing/], [{}, /chartId is an empty object/]],
  putChart: [['hall', undefined, /chart is missing/], ['hall', 7, /chart is 7/]],
  events: [['wembley', /query is the string "wembley"/]],
  event: [[{ event_id: 'e' }, /eventId is an object with event_id.*must be an event_id/]],
  createEvent: [['e', /event is the string/]],
  channel: [['e', 'secret', /proof is the string/]],
  seats: [[undefined, /eventId/]],
  seatList: [['e', 'north', /o is the string "north"/]],
  series: [['e', '2030-05-01', /query is the string/]],
  packages: [[undefined, /eventId/]],
  packageSeats: [['e', undefined, /name is missing/]],
  block: [['e', 'A-1', /seatIds is the string "A-1".*array/], ['e', ['A-1'], 5, /reason is 5/]],
  unblock: [['e', undefined, /seatIds is missing/]],
  allot: [['e', ['A-1'], 'fans', /to is the string/]],
  blocks: [['', /eventId is an empty string/]],
  heat: [[null, /eventId is null/]],
  reserve: [['e', /reservation is the string/], [{}, { attempts: 'many' }, /o is an object with attempts/]],
  reservation: [[{ hold_id: 'hold_1' }, /holdId is an object/]],
  fence: [['hold_1', 'x', /token is the string "x"/]],
  quote: [['e', /selection is the string/]],
  changeHold: [['hold_1', {}, /hold is the string/], [{ hold_id: 'hold_1' }, /change is missing/]],
  extend: [['hold_1', 60, /hold is the string "hold_1"/], [{ hold_id: 'hold_1' }, '60', /ttlSeconds is the string/]],
  cancelPayment: [['hold_1', /hold is the string/]],
  release: [['hold_1', /hold is the string "hold_1"; it must be the hold, as reserve\(\) returned it/], [{ id: 'hold_1' }, /an object with id/]],
  book: [['hold_1', /order/], [{ hold_id: 'hold_1' }, /payment/]],
  booking: [[undefined, /bookingId is missing/]],
  cancel: [[['book_1'], /bookingId is an array of 1/], ['book_1', 'too late', /o is the string/]],
  previewCancel: [['book_1', ['A-1'], /o is an array/]],
  bookings: [[undefined, /query is missing/]],
  feed: [['after', /query/]],
  changeEvent: [['e', 'Hamlet', /change is the string/]],
  cancelEvent: [['e', 'ill', /why is the string "ill"/]],
  holds: [['ann', /query is the string "ann"/]],
  changeOrder: [['book_1', undefined, /change is missing/]],
  move: [['book_1', ['A-1', 'C-7'], /to is an array of 2/]],
  joinWaitlist: [['e', 2, /party is 2.*quantity/]],
  waitlistEntry: [[{ entry_id: 'wait_1' }, /entryId is an object/]],
  waitlistEntries: [[undefined, /query is missing/]],
  changeWaitlistEntry: [[undefined, /entryId is missing/]],
  leaveWaitlist: [[undefined, /entryId is missing/]],
  giveBack: [['book_1', ['A-1'], /o is an array/]],
  resale: [[undefined, /bookingId is missing/]],
  takeBack: [['book_1', 'A-1', /o is the string/]],
  tickets: [[{}, /bookingId/]],
  ticketCode: [[{ ticket_id: 'tkt_1' }, /ticket is an object/]],
  ticketKeys: [[undefined, /eventId/]],
  checkIn: [['eyJh', /scan is the string.*with ticket/]],
  undoCheckIn: [[7, /checkinId is 7/]],
  joinQueue: [['e', 'ann', /who is the string "ann".*holder_id/]],
  takeOverPlaces: [['e', 'ann', /who is the string "ann".*holder_id/]],
  queue: [[undefined, /ticket is missing/]],
  leaveQueue: [[{}, /ticket/]],
  setRequest: [['tick_1', undefined, /request is missing/], ['tick_1', 2, /request is 2.*quantity/]],
  acceptHold: [[{ hold_id: 'hold_1' }, /holdId is an object/]],
  verifyAdmission: [['ua1.x', /shown.*admission_token/]],
  room: [[undefined, /eventId/]],
  setRoom: [['e', 'paused', /change is the string "paused"/]],
  venue: [[undefined, /venueId is missing/]],
  guest: [['e', /who is the string/]],
  sendCode: [['ann', /to is the string/]],
  openLink: [[null, /link is null/]],
  sendOrderLinks: [['v', 'ann', /to is the string/]],
  mailStatus: [['v', /o is the string/]],
  draw: [[undefined, /eventId/]],
};

const methodsOf = (type) => Object.getOwnPropertyNames(type.prototype).filter((name) => name !== 'constructor' && name !== 'reads' && name !== 'live');

test('every method names the argument that is wrong, and sends nothing', async () => {
  assert.deepEqual(Object.keys(WRONG).sort(), methodsOf(Usher).sort());
  for (const [method, cases] of Object.entries(WRONG)) {
    for (const given of cases) {
      const [want, ...args] = [given.at(-1), ...given.slice(0, -1)];
      const error = await usher[method](...args).then(() => null, (e) => e);
      assert.ok(error instanceof TypeError && !(error instanceof UsherError), `${method}(${JSON.stringify(args)}): ${error}`);
      assert.match(error.message, want);
      assert.ok(error.message.startsWith(`usher: ${method}(`), error.message);
    }
  }
  assert.equal(calls, 0);
});

test('so do the live connection’s, and the client itself', () => {
  const live = new Live({ url: 'ws://x', WebSocket: Socket });
  assert.throws(() => live.watchEvent(undefined, {}), /eventId is missing/);
  assert.throws(() => live.watchEvent('e', () => {}), /handlers is a function.*functions/);
  assert.throws(() => live.watchEvent('e', { onDelta: 'draw' }), /handlers/);
  live.watchEvent('e', { onDelta: null, onStale: undefined }).close();
  assert.throws(() => live.focus('e', 'A-1'), /at is the string/);
  assert.throws(() => live.watchHold({ hold_id: 'h' }, () => {}), /holdId is an object/);
  assert.throws(() => live.watchHold('h'), /onHold is missing/);
  assert.throws(() => live.watchTicket('t', () => {}, 'x'), /onError/);
  assert.throws(() => live.onState(), /fn is missing/);
  live.close();
  assert.throws(() => new Usher('https://tickets.example'), /o is the string "https:\/\/tickets.example".*base/);
  assert.throws(() => new Usher({ base: BASE, fetch: 'x' }), /fetch/);
});

test('a server that is missing is named, once it is needed', async () => {
  const usher = new Usher(); // as in a module that is also rendered on a server
  await assert.rejects(usher.event('e'), (e) => e instanceof TypeError && /base option/.test(e.message)); // node has no page whose address could be used
  assert.throws(() => usher.live(), /base option/);
});

test('without a WebSocket the option is named', () => {
  const own = Object.getOwnPropertyDescriptor(globalThis, 'WebSocket');
  Object.defineProperty(globalThis, 'WebSocket', { value: undefined, configurable: true, writable: true });
  try {
    assert.throws(() => new Usher({ base: BASE }).live().watchEvent('e', {}), /WebSocket option.*ws package.*new Usher\(\{ base, WebSocket \}\)/);
    const live = new Usher({ base: BASE, WebSocket: Socket }).live();
    live.watchEvent('e', {});
    assert.equal(Socket.all.at(-1).url, 'ws://127.0.0.1:1/v1/live');
    live.close();
  } finally {
    Object.defineProperty(globalThis, 'WebSocket', own);
  }
});

test('a holder of any language fits into the header', async () => {
  for (const [holder, text] of [['ada', 'ada'], ['Ann Lee', 'Ann Lee'], ['=1+1', '=1+1'], ['Åsa', "UTF-8''%C3%85sa"], ['李雷', "UTF-8''%E6%9D%8E%E9%9B%B7"], [' x', "UTF-8''%20x"], ["O'Brien (é)", "UTF-8''O%27Brien%20%28%C3%A9%29"], ["utf-8''x", "UTF-8''utf-8%27%27x"], ['a\ud800', "UTF-8''a%EF%BF%BD"]]) {
    assert.equal(holderText(holder), text);
    const sent = [];
    const fetch = async (_, init) => { sent.push(init.headers['Usher-Holder'] ?? init.headers['usher-holder']); return Response.json({ event_id: 'e' }); };
    await new Usher({ base: BASE, fetch, holderId: holder }).booking('book_1');
    await new Usher({ base: BASE, fetch, headers: () => ({ 'usher-holder': text }) }).booking('book_1'); // callers may encode the name themselves
    assert.deepEqual(sent, [text, text]);
  }
});
