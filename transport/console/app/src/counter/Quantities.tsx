import { useMemo } from 'preact/hooks';
import { AVAILABLE } from '../../../../web/static/client/packed.js';
import { Prices } from '../../../../web/static/event/prices.js';
import type { Api } from '../api/types';
import type { House } from '../map/house';
import { formatMoney, formatNumber } from '../text/format';
import { t } from '../text/t';
import { countOf, withCount, type Basket, type Quantity } from './basket';
import { typeName } from './names';

interface Line extends Pick<Quantity, 'of' | 'id'> {
  label: string;
  category: string;
  free: number | null;
}

function linesOf({ chart, seats }: House): Line[] {
  const [all, free] = [new Int32Array(chart.categories.length), new Int32Array(chart.categories.length)];
  for (let seat = 0; seat < chart.n; seat++) {
    all[chart.category[seat]]++;
    if (seats.state[seat] === AVAILABLE) free[chart.category[seat]]++;
  }
  return [
    ...chart.categories.map(({ name, label }, k): Line => ({ of: 'category', id: name, label, category: name, free: seats.known ? free[k] : null })).filter((_, k) => all[k] > 0),
    ...chart.areas.map(({ id, label, category }, k): Line => ({ of: 'area', id, label, category: chart.categories[category].name, free: seats.free[k] })),
  ];
}

const STEPS: Record<string, [rows: number, columns: number]> = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

/** Moves to the next field in the direction of an arrow key. */
function move(e: KeyboardEvent) {
  const cell = (e.target as HTMLElement).closest('td');
  const step = STEPS[e.key];
  if (!cell || !step) return;
  e.preventDefault();
  const { rows } = cell.closest('table')!;
  let [row, column] = [cell.closest('tr')!.rowIndex, cell.cellIndex];
  for (let next; (next = rows[(row += step[0])]?.cells[(column += step[1])]);) {
    const field = next.querySelector<HTMLInputElement>('input:enabled');
    if (field) return field.focus();
  }
}

/** A field for each category or area, and each ticket type. */
export function Quantities({ event, house, basket, onChange }: { event: Api['Event']; house: House; basket: Basket; onChange: (basket: Basket) => void }) {
  const revision = house.revision.value;
  const lines = useMemo(() => linesOf(house), [house, revision]); // eslint-disable-line react-hooks/exhaustive-deps -- the house changes in place
  const prices = new Prices(event, house.chart);
  const types = ['', ...prices.types.filter((type) => lines.some((line) => prices.typesOfCategory(line.category).includes(type)))];

  function field(line: Line, type: string) {
    if (type && !prices.typesOfCategory(line.category).includes(type)) return null;
    const cell = { of: line.of, id: line.id, type };
    const count = countOf(basket, cell);
    const price = prices.category(line.category, type);
    function edited(input: HTMLInputElement) {
      input.value = input.value.normalize('NFKC').replace(/\D/g, '');
      onChange(withCount(basket, cell, Number(input.value)));
    }
    return (
      <label>
        <input
          inputMode="numeric" maxLength={3} autocomplete="off" placeholder="0" aria-label={`${line.label}, ${typeName(event, type)}`} value={count || ''}
          onFocus={(e) => e.currentTarget.select()} onInput={(e) => edited(e.currentTarget)}
        />
        <small class="muted">{price && formatMoney(price)}</small>
      </label>
    );
  }
  return (
    <div class="counter-grid">
      <table aria-label={t('Quantities')} onKeyDown={move}>
        <thead>
          <tr><th scope="col">{t('Category')}</th>{types.map((type) => <th key={type} scope="col">{typeName(event, type)}</th>)}</tr>
        </thead>
        <tbody>
          {lines.map((line) => (
            <tr key={`${line.of} ${line.id}`}>
              <th scope="row">{line.label}<small class="muted">{line.free === null ? '…' : line.free === 0 ? t('Sold out') : t('{n} available', { n: formatNumber(line.free) })}</small></th>
              {types.map((type) => <td key={type}>{field(line, type)}</td>)}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
