import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { readChart } from '../static/event/chart.js';
import { Prices } from '../static/event/prices.js';
import { Seats } from '../static/event/seats.js';
import { PriceRange } from '../static/map/pricerange.js';
import { Words } from '../static/texts/words.js';

const house = () => JSON.parse(readFileSync(new URL('testdata/floors.json', import.meta.url), 'utf8'));
const euros = (amount) => ({ amount, currency: 'EUR' });

test('each floor has its own sections, areas and box', () => {
  const { floors, sections, areas } = readChart(house());
  assert.deepEqual(floors.map((f) => f.name), ['Ground', 'Balcony']);
  assert.deepEqual([...sections, ...areas].map((part) => part.floor), [0, 1, 1]);
  assert.equal(floors[0].box.bottom, 16);
  assert.ok(floors[1].box.bottom > 100, 'the bar is on the balcony');
});

test('the words for a seat name its floor, once', () => {
  const json = house();
  const place = () => new Words().place(readChart(json), 3);
  assert.equal(place(), 'Section Circle (Balcony), row C, seat 1');
  json.sections[1].name = 'balcony left';
  assert.equal(place(), 'Section balcony left, row C, seat 1');
  for (const part of [...json.sections, ...json.areas]) part.floor = 'Ground';
  assert.equal(readChart(json).sections[0].label, 'Stalls');
});

test('the view of a seat counts before that of its row, and that before the section’s', () => {
  assert.deepEqual([0, 1, 2, 3].map(readChart(house()).viewOf), ['/a.jpg', '/a2.jpg', 'https://example.com/stalls.jpg', '']);
});

function rangeOf(json, event) {
  const chart = readChart(json);
  const seats = new Seats(chart);
  return { seats, range: new PriceRange(chart, seats, new Prices(event, chart)) };
}

test('a range of prices counts the free seats in it, and follows sales and new prices', () => {
  const event = { prices: { Gold: euros(5000) }, seat_prices: { A2: euros(9000), C1: euros(1000) } };
  const { range, seats } = rangeOf(house(), event);
  assert.deepEqual([range.steps, range.active, range.left(0)], [[1000, 5000, 9000], false, 3]);
  range.set(5000, 5000);
  assert.deepEqual([[...range.outside], range.left(0), range.excludes(1), range.hasArea(0)], [[0, 1, 0, 1], 2, true, true]);
  seats.apply([[0, 2], [3, 2]], 1);
  assert.deepEqual([range.left(0), range.excludes(1)], [1, false], 'a section that is sold out is not one of other prices');
  event.prices.Gold = euros(6000);
  range.readPrices();
  assert.deepEqual([range.steps, range.left(0), range.hasArea(0)], [[1000, 6000, 9000], 0, false]);
});

test('seats without a price are free of charge, and of many prices only some are offered', () => {
  const seats = Array.from({ length: 500 }, (_, k) => ({ seat_id: `s${k}`, number: k, category: 'c' }));
  const seat_prices = Object.fromEntries(seats.slice(1).map((s) => [s.seat_id, euros(s.number)]));
  const { steps, currency } = rangeOf({ sections: [{ name: 'S', rows: [{ name: 'A', seats }] }] }, { seat_prices }).range;
  assert.deepEqual([steps.length, steps[0], steps.at(-1), currency], [24, 0, 499, 'EUR']);
});

test('the lowest price of a category is that of a free seat', () => {
  const { range, seats } = rangeOf(house(), { prices: { Gold: euros(5000) }, seat_prices: { C1: euros(1000) } });
  const gold = () => [range.followSeats(), range.ofCategory[0].low];
  assert.deepEqual(gold(), [false, 1000]);
  seats.apply([[3, 2]], 1);
  assert.deepEqual(gold(), [true, 5000]);
  seats.apply([[3, 0]], 2);
  assert.deepEqual(gold(), [true, 1000]);
});
