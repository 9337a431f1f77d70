import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { toCsv } from '../../src/charts/csv';
import { mergePages } from '../../src/charts/entries';

test('pages of charts and drafts give each id once, in order, with all that it has', async () => {
  const ids = fc.uniqueArray(fc.stringMatching(/^[abA.-]{1,3}$/)).map((some) => some.sort());
  await fc.assert(fc.property(ids, ids, fc.integer({ min: 1, max: 4 }), (charts, drafts, limit) => {
    /** @returns {any} */
    function pageOf(all, after) {
      const rest = all.filter((id) => id > after);
      return { items: rest.slice(0, limit).map((chart_id) => ({ chart_id })), next: rest.length > limit ? rest[limit - 1] : undefined };
    }
    const seen = [];
    for (let after = ''; after !== undefined; ) {
      const page = mergePages(pageOf(charts, after), pageOf(drafts, after));
      seen.push(...page.items.map(({ chart_id, chart, draft }) => [chart_id, Boolean(chart), Boolean(draft)]));
      after = page.next;
    }
    assert.deepEqual(seen, [...new Set([...charts, ...drafts])].sort().map((id) => [id, charts.includes(id), drafts.includes(id)]));
  }));
});

test('no label in a CSV file is run or converted by a spreadsheet', () => {
  const cellFor = (name) => toCsv({ sections: [{ name, rows: [{ name: 'A', seats: [{ seat_id: 'a', number: '1', category: 'C', x: -1.5, y: 0 }] }] }] }).split('\r\n')[1].slice('a,'.length, -',A,1,C,-1.5,0'.length);
  const cells = {
    Stalls: 'Stalls',
    'Left, front': '"Left, front"',
    '=1+1': '"=""=1+1"""',
    ' ＠x': '"="" ＠x"""',
    '007': '"=""007"""',
    '1-2': '"=""1-2"""',
    '="&A1&"': '"\'=""&A1&"""',
    'a;=A1': '"a;\'=A1"',
  };
  for (const [name, cell] of Object.entries(cells)) assert.equal(cellFor(name), cell);
});
