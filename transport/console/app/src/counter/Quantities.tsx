import { useLayoutEffect, useMemo } from 'preact/hooks';
import { AVAILABLE } from '../../../../web/static/client/packed.js';
import type { Api } from '../api/types';
import { isOnSale, stateOf, statusText } from '../events/typeStates';
import type { House } from '../map/house';
import type { Product } from '../series/season';
import { formatMoney, formatNumber } from '../text/format';
import { t } from '../text/t';
import { countOf, EMPTY, withCount, type Basket, type Quantity } from './basket';
import { typeName } from './names';
import { counterPrices, startingType } from './offer';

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

/** Selects the field that a sale starts in. */
export const FIRST_FIELD = '.counter-grid [data-start]';

export const toQuantities = () => document.querySelector<HTMLElement>(FIRST_FIELD)?.focus();

function Availability({ event, type }: { event: Api['Event']; type: string }) {
  const { left } = stateOf(event, type);
  return <small>{isOnSale(event, type) ? left && t('{n} left', { n: left }) : statusText(event, type)}</small>;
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
export function Quantities({ event, house, basket, onChange }: { event: Product; house: House; basket: Basket; onChange: (basket: Basket) => void }) {
  const revision = house.revision.value;
  const all = useMemo(() => linesOf(house), [house, revision]); // eslint-disable-line react-hooks/exhaustive-deps -- the house changes in place
  const lines = all.filter((line) => !event.package || Object.hasOwn(event.prices ?? {}, line.category) || basket.quantities.some(({ id }) => id === line.id));
  const prices = counterPrices(event, house.chart, basket);
  // A type that is no longer on sale stays while the basket has it, so that it can be taken out.
  const offers = (line: Line, type: string) => !type || prices.typesOfCategory(line.category).includes(type) || countOf(basket, { ...line, type }) > 0;
  const types = ['', ...prices.types.filter((type) => lines.some((line) => offers(line, type)))];
  const columns = types.join('\n');
  useLayoutEffect(() => void (document.activeElement === document.body && toQuantities()), [columns]); // the focus may have gone with a column

  function field(line: Line, type: string) {
    if (!offers(line, type)) return null;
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
          data-start={type === startingType(prices, { category: line.category }, EMPTY) || undefined}
          onFocus={(e) => e.currentTarget.select()} onInput={(e) => edited(e.currentTarget)}
        />
        <small class="muted">{price && (prices.first({ category: line.category }, type)?.plusTax ? t('{price} + tax', { price: formatMoney(price) }) : formatMoney(price))}</small>
      </label>
    );
  }
  return (
    <div class="counter-grid">
      <table aria-label={t('Quantities')} onKeyDown={move}>
        <thead>
          <tr><th scope="col">{t('Category')}</th>{types.map((type) => <th key={type} scope="col">{typeName(event, type)}<Availability {...{ event, type }} /></th>)}</tr>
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
