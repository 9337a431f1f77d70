// What surrounds the map: floors, the list of seats, the price filter, heat and counters.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ProbingBuyer, visit } from './support/buyer.js';
import { eur, THEATRE, upTo, Venue } from './support/venue.js';

const venue = await Venue.start({ after });

test('one floor is shown at a time, and the map goes to the floor of a seat', async (t) => {
  const ada = await visit(t, await venue.night(THEATRE));
  const { map, page } = ada;
  async function goesToTheBalcony(act) {
    await ada.keysAt('#floors', 'ArrowUp');
    await map.draws('Stalls-1-1', 'category'); // without the mark of the seat above it
    await act();
    await ada.gets(({ $, map: { floor } }) => [$('#floors').value, floor.index], ['Balcony', 1]);
  }
  const at = await map.show('Stalls-1-1');
  await goesToTheBalcony(() => ada.keys('ArrowDown'));
  await map.draws('Circle-1-1', 'category');
  await page.mouse.click(...at);
  await map.marks('selected', ['Circle-1-1']);
  await map.draws('Circle-1-1', 'selected');
  await ada.reads('.chosen li', /Balcony Circle/);

  await goesToTheBalcony(() => page.click('.chosen .where'));
  await goesToTheBalcony(() => ada.openFirstRow(1));
  await ada.readsAll('.list h2', ['Ground', 'Balcony']);
  await ada.press('clear');
  await ada.keysAt('#best-category', 'End');
  await goesToTheBalcony(() => ada.holdBest());
});

test('seats of other prices recede, also after sales and new prices', async (t) => {
  const night = await venue.night(THEATRE, { seat_prices: { 'Circle-4-10': eur(50) } });
  const ada = await visit(t, night);
  const sectionsHave = (...texts) => ada.readsAll('.section > summary .left', texts);
  await ada.openFirstRow(0);
  await ada.keysAt('[data-key=prices]', 'Enter', 'Tab', 'Tab', 'ArrowDown');
  await ada.reads('[data-key=prices]', 'Up to €20.00');
  await sectionsHave('other price', '39 left');
  await ada.keys('ArrowDown');
  await ada.reads('.filter [role=status]', 'Free seats at these prices: 60');
  await sectionsHave('20 left', '40 left');
  await ada.map.draws('Stalls-2-1', 'another');
  await ada.map.draws('Stalls-3-1', 'category');
  await ada.counts('.seat.outside[aria-label$="€80.00, other price"]', 10);
  await ada.keys('Escape');
  await ada.finds('#filter:not([open])');
  await ada.finds('[data-key=prices]:focus');

  await night.hold(['Stalls-3-1', 'Stalls-1-9']);
  await sectionsHave('19 left', '40 left');
  await night.change({ prices: { front: eur(40) } });
  await sectionsHave('38 left', '40 left');
  await ada.map.draws('Stalls-2-1', 'category');
});

test('in Arabic the list runs from right to left, and the map does not', async (t) => {
  const leila = await ProbingBuyer.start(t);
  await leila.open(await venue.night(THEATRE), '&lang=ar');
  await leila.openFirstRow(0);
  await leila.keys('ArrowLeft');
  await leila.reads('.seat:focus', '2');
  await leila.until(({ $ }) => $('.seat:focus').getBoundingClientRect().x < $('.seat').getBoundingClientRect().x);
  await leila.map.draws('Stalls-3-2', 'category');
  const [[first], [second]] = [await leila.map.show('Stalls-1-1'), await leila.map.show('Stalls-1-2')];
  assert.ok(first < second, 'the map is mirrored');
});

test('sections are found as people type them', async (t) => {
  const ada = await visit(t, await venue.night({ chart: 'seat_id,section,row,number,category\nb,Balcón-1,A,1,all\nl,Große Loge,A,1,all\n' }));
  await ada.press('list');
  for (const [typed, found] of Object.entries({ 'balcon 1': ['Balcón-1'], 'GROSSE  loge': ['Große Loge'], 'Balco\u0301n': ['Balcón-1'], pit: [] })) {
    await ada.page.fill('#find', typed);
    await ada.readsAll('.section:not([hidden]) .name', found);
  }
});

test('a seat and standing places are chosen in the list, by keyboard', async (t) => {
  const ada = await visit(t, await venue.night());
  await ada.keysAt('[data-key=list]', 'Enter');
  await ada.run(({ $, kept }) => void (kept.count = $('.areas output').firstChild));
  await ada.keysAt('.seat', 'Space'); // the only row is open already
  await ada.finds('.seat[aria-pressed=true]:focus');
  await ada.map.marks('selected', ['A-1']);
  assert.ok(await ada.run(({ kept }) => kept.count.isConnected), 'the number of places was rewritten, so screen readers say it again');
  await ada.keysAt('.areas .step:last-child', ...Array(5).fill('Enter'));
  await ada.finds('.areas .step:last-child:disabled');
  await ada.finds('.areas output:focus');
  await ada.keys('Escape');
  await ada.finds('#pane[hidden]');
  await ada.finds('[data-key=list]:focus');
});

test('heat shows where others look and lose claims', async (t) => {
  const night = await venue.night(THEATRE);
  const ada = await visit(t, night);
  const [watched, contested] = ['Stalls-1-1', 'Stalls-1-3'];
  const hasHeat = async (seat, level) => ada.gets(({ map }, i) => map.heat.classes[i], level, await ada.map.indexOf(seat));
  await ada.run(({ kept }, focus) => {
    kept.viewers = Array.from({ length: 9 }, () => new WebSocket('/v1/live'));
    for (const socket of kept.viewers) socket.onopen = () => socket.send(JSON.stringify({ id: 1, focus }));
  }, { event_id: night.id, seat_ids: [watched] });
  await night.hold([contested]);
  await Promise.all(upTo(29).map(() => assert.rejects(night.hold([contested]), /seats_unavailable/)));
  await ada.page.click('#heat[aria-pressed=false]');
  await ada.reads('.viewers', /9 looking/);
  await hasHeat(watched, 2);
  await hasHeat(contested, 3);

  await ada.page.mouse.move(...(await ada.map.show(watched)));
  await ada.reads('.tip .contested', '10 people are looking at this seat, chance 10 %');
  await ada.map.draws(watched, 'heat 2');
  await ada.run(({ kept }) => kept.viewers.slice(1).forEach((socket) => socket.close()));
  await ada.reads('.tip .contested', /^2 people are looking at this seat, chance \d+ %$/);
  await hasHeat(watched, 1);
  await ada.page.click('#heat[aria-pressed=true]');
  await ada.map.draws(watched, 'category');
});

test('a shop can turn heat and counters off', async (t) => {
  const ada = await visit(t, await venue.night());
  const areOn = (on) => ada.gets(({ $, map }) =>
    [map.heat.on, $('#heat').checkVisibility(), $('.status .count').checkVisibility(), $('#pane').textContent.includes('left')], [on, on, on, on]);
  await ada.reads('.status .count', '13 free'); // with the standing places
  await ada.page.click('#heat');
  await ada.press('list');
  await areOn(true);
  await ada.set('usher-seat-map', { heat: 'off', counters: 'off' });
  await areOn(false);
  await ada.set('usher-seat-map', { heat: '', counters: '' });
  await areOn(true);
});
