// A buyer meets a room that is added with a guarantee, and a visitor meets a standalone room. proptest/product/released runs it.
import assert from 'node:assert/strict';
import { ada, base, event_id, fail, Queue, secret, shop, until, Usher } from './mix.js';

let settingsVersion = 0;
ada.live().watchSettings(event_id, (news) => (settingsVersion = news.settings_version), fail);
await until('the subscription', () => settingsVersion === 1);
/** @param {string[]} seat_ids @param {string} [admissionToken] */
const claim = (seat_ids, admissionToken) => ada.reserve({ event_id, seat_ids, holder_id: 'ada' }, { admissionToken });
await claim(['0-0']);

await shop.changeEvent(event_id, { waiting_room: { max_active: 10, new_per_minute: 600, per_holder: 2, guarantee: true } });
await until('the news of the room', () => settingsVersion === 2);
await assert.rejects(claim(['0-1']), { code: 'admission_required' });

const queue = new Queue({ usher: ada, eventId: event_id, holderId: 'ada', onChange: () => {} });
await queue.join();
await until('her turn', () => queue.token);
await assert.rejects(claim(['0-1', '0-2'], queue.token), { code: 'limit_exceeded' });
await claim(['0-1'], queue.token);

const site = await shop.createEvent({ venue_id: 'site', event_date: '2099-01-01', waiting_room: { standalone: true, max_active: 1, new_per_minute: 600 } });
const backend = new Usher({ base, token: secret });
const first = await backend.joinQueue(site.event_id, { holder_id: 'ben' });
const second = new Queue({ usher: backend, eventId: site.event_id, holderId: 'cyd', onChange: () => {} });
await second.join();
assert.equal(second.state, 'waiting');
await backend.leaveQueue(first.ticket);
await until('the next turn', () => second.token);
const visit = { event_id: site.event_id, admission_token: second.token };
await backend.verifyAdmission({ ...visit, session: 'laptop' });
await assert.rejects(backend.verifyAdmission({ ...visit, session: 'phone' }), { code: 'admission_in_use' });
process.exit(0);
