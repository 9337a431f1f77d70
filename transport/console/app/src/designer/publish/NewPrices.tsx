import { entry, withEntry } from '../../events/patch';
import { t } from '../../text/t';
import { AmountField } from '../../ui/fields';
import { keyOf, type Entered, type Need } from './prices';

/**
 * Asks for the prices that events need to move to a chart with new categories: one field for each category and currency. A price is
 * optional if it is `carried`, which means that a renamed category keeps its former price.
 */
export function NewPrices({ needs, value, onChange }: { needs: readonly Need[]; value: Entered; onChange: (value: Entered) => void }) {
  const fields = new Map<string, Need>();
  for (const need of needs) if (!fields.has(keyOf(need)) || !need.carried) fields.set(keyOf(need), need);
  if (fields.size === 0) return null;
  return (
    <fieldset>
      <legend>{t('Prices of the new categories')}</legend>
      <div class="fields publish-prices">
        {Array.from(fields, ([key, { name, label, currency, formerly, carried }]) => (
          <AmountField
            key={key} label={label} name={`prices.${name}`} currency={currency} required={!carried} hint={carried ? t('Empty: the price of {category}.', { category: formerly! }) : undefined}
            value={entry(value, key)} onChange={(amount) => onChange(withEntry(value, key, amount))}
          />
        ))}
      </div>
    </fieldset>
  );
}
