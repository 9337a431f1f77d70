// pages/released.html was written for the components of cluster version 9. It must work as it is, so never change it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Buyer, DESKTOP, openTheatre, PHONE } from './support/index.js';

const theatre = await openTheatre();

for (const [size, device] of Object.entries({ phone: PHONE, desktop: DESKTOP })) {
  test(`a page of the release sells a seat, and ends with a ticket: ${size}`, async (t) => {
    const event_id = await theatre.night({ waiting_room: { max_active: 100, new_per_minute: 60, first_use_seconds: 300 } });
    const ada = await Buyer.start(t, device);
    await theatre.open(ada, 'ada', event_id, '/released');
    await ada.mapIsReady();
    await ada.passQueue();
    await ada.sees(ada.page.getByText(/your turn/i));
    await ada.inspect(`released-${size}-turn`);
    await ada.hold('B-2');
    const { tickets } = await ada.book();
    await ada.page.getByRole('heading', { name: 'Thank you, ada' }).waitFor();
    assert.equal((await theatre.usher.checkIn({ ticket: await ada.scan(tickets[0].ticket_id), event_id })).seat_id, 'B-2');
    await ada.inspect(`released-${size}-ticket`);
  });
}
