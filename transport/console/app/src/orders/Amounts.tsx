import { money } from './words';

export type Amount = [label: string, amount: number | undefined];

interface Props {
  items: Amount[];
  total: Amount;
  currency: string;
}

/** A list of the server's amounts with the server's total. Amounts of 0 are left out. */
export function Amounts({ items, total: [totalLabel, total = 0], currency }: Props) {
  return (
    <dl class="orders-amounts">
      {items.map(([label, amount]) => Boolean(amount) && <div key={label}><dt>{label}</dt><dd>{money(amount!, currency)}</dd></div>)}
      <div class="orders-total"><dt>{totalLabel}</dt><dd>{money(total, currency)}</dd></div>
    </dl>
  );
}

/** Shows an amount as one that is taken off. */
export const less = (amount = 0) => -amount;
