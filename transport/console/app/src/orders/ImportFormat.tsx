import type { Api } from '../api/types';
import { t } from '../text/t';
import { SelectField } from '../ui';

/** How a file writes dates and amounts. Empty: the server decides. */
export type Format = Record<'currency' | 'decimal' | 'dates', string>;

/** The fields that show what the server has assumed about a file, and change it. */
export function FormatFields({ guessed = {}, value, onChange, only }: { guessed?: Api['Guessed']; value: Format; onChange: (change: Partial<Format>) => void; only?: (keyof Format)[] }) {
  function field(name: keyof Format, label: string, options: [string, string][]) {
    const guess = guessed[name]?.split(', ').map((one) => new Map(options).get(one) ?? one).join(', ');
    const usual = guess ? t('Detected: {guess}', { guess }) : t('Automatic');
    return (only?.includes(name) ?? true) && <SelectField label={label} value={value[name]} options={[['', usual], ...options]} onChange={(chosen) => onChange({ [name]: chosen })} />;
  }
  return (
    <>
      {field('currency', t('Currency'), Intl.supportedValuesOf('currency').map((code) => [code, code]))}
      {field('decimal', t('Decimal mark'), [['point', t('Point')], ['comma', t('Comma')]])}
      {field('dates', t('Order of dates'), [['day', t('Day first')], ['month', t('Month first')]])}
    </>
  );
}
