import { t } from '../../text/t';
import { CheckField, SelectField } from '../../ui/fields';
import { ROWS, type RowScheme } from './rows';
import type { Alphabet } from './sequence';
import { ALPHABETS, MoreFields, OnlyField, Sample, SkipIOField, StartField } from './SequenceFields';

interface Props {
  kind: 'rows' | 'tables';
  value: RowScheme | undefined;
  onChange: (scheme: RowScheme | undefined) => void;
  severalSections: boolean;
  sample: string | undefined;
}

function wordsFor(kind: Props['kind']) {
  const rows: [RowScheme['order'], string][] = [['forwards', t('Front to back')], ['backwards', t('Back to front')]];
  const tables: typeof rows = [['forwards', t('As you read')], ['backwards', t('Reversed')], ['around', t('Around the stage')]];
  return kind === 'rows'
    ? { names: t('Row names'), start: t('First row'), order: t('Row order'), orders: rows, caption: t('From front to back') }
    : { names: t('Table and box names'), start: t('First label'), order: t('Order'), orders: tables, caption: t('From top left to bottom right') };
}

/** How to name several rows, or several tables and boxes. */
export function RowFields({ kind, value, onChange, severalSections, sample }: Props) {
  const words = wordsFor(kind);
  const set = (fields: Partial<RowScheme>) => onChange({ ...(value ?? ROWS), ...fields });
  return (
    <div class="designer-group" role="group" aria-label={kind === 'rows' ? t('Rows') : t('Tables and boxes')}>
      <SelectField<Alphabet | ''> label={words.names} value={value?.alphabet ?? ''} options={[['', t('Keep as they are')], ...ALPHABETS]} onChange={(alphabet) => (alphabet ? set({ alphabet, start: '' }) : onChange(undefined))} />
      {value && (
        <>
          {sample && <Sample caption={words.caption} text={sample} />}
          <div class="designer-pairs">
            <StartField label={words.start} value={value} set={set} />
            <SelectField label={words.order} value={value.order} options={words.orders} onChange={(order) => set({ order })} />
          </div>
          <SkipIOField value={value} set={set} />
          {severalSections && <CheckField label={t('Begin again in each section')} value={value.restart} onChange={(restart) => set({ restart })} />}
          <MoreFields value={value} set={set}><OnlyField value={value} set={set} /></MoreFields>
        </>
      )}
    </div>
  );
}
