import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { labelled, meantBy, idFromName } from '../../src/venues/naming';

test('any name gives a valid id that is not taken', async () => {
  assert.deepEqual([' Little  Theatre ', 'Großes Haus, Łódź', 'St Mary’s'].map((name) => idFromName(name, [])), ['little-theatre', 'grosses-haus-lodz', 'st-marys']);
  assert.equal(idFromName('Town Hall', ['Town-Hall', 'town-hall-2.studio']), 'town-hall-3');
  assert.equal(new Set(['Юність', 'Опера', '国家大剧院', 'Зал 1', 'Клуб 1', '🎭'].map((name) => idFromName(name, []))).size, 6);
  await fc.assert(fc.property(fc.string({ unit: 'grapheme', maxLength: 120, size: 'max' }), (name) => {
    const first = idFromName(name, []);
    const second = idFromName(name, [first]);
    return first !== second && [first, second].every((id) => /^[a-z0-9][a-z0-9-]{0,63}$/.test(id));
  }), { seed: 1 });
});

test('a venue is found by its name or its id, and namesakes are told apart', () => {
  const venues = [{ venue_id: 'a', name: 'Town Hall' }, { venue_id: 'b', name: 'Town hall' }, { venue_id: 'globe', name: 'St Mary’s' }, { venue_id: 'club' }];
  assert.deepEqual([" st  mary's", 'globe', 'Globe', 'Club', 'Town Hall', ''].map((text) => meantBy(text, venues)), [['globe'], ['globe'], [], ['club'], ['a', 'b'], []]);
  for (const [id, label] of labelled(venues)) assert.deepEqual(meantBy(label, venues), [id]);
});
