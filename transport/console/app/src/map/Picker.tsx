import { useMemo, useState } from 'preact/hooks';
import { plural, t } from '../text/t';
import { Button, SelectField, TextField } from '../ui';
import { sectionLabel, type Chart } from './seats';
import { numberFilter, seatsWhere } from './selection';

/** Selects seats by their names, which needs no pointer. */
export function Picker({ chart, onPick }: { chart: Chart; onPick(seats: number[], add: boolean): void }) {
  const [category, setCategory] = useState('');
  const [section, setSection] = useState('');
  const [row, setRow] = useState('');
  const [numbers, setNumbers] = useState('');
  const seats = useMemo(() => {
    const hasNumber = numberFilter(numbers);
    const is = (chosen: string, index: number) => chosen === '' || Number(chosen) === index;
    return seatsWhere(chart, (seat) => is(category, chart.category[seat]) && is(section, chart.section[seat]) && is(row, chart.row[seat]) && hasNumber(chart.numbers[seat]));
  }, [chart, category, section, row, numbers]);
  const categories = useMemo(() => [...new Set(chart.category)].sort((a, b) => a - b), [chart]);
  const options = (indexes: number[], label: (index: number) => string): [string, string][] => [['', t('All')], ...indexes.map((index): [string, string] => [String(index), label(index)])];

  function submitted(event: Event) {
    event.preventDefault();
    onPick(seats, true);
  }
  return (
    <form class="map-picker" onSubmit={submitted}>
      <SelectField label={t('Category')} value={category} onChange={setCategory} options={options(categories, (k) => chart.categories[k].label)} />
      <SelectField label={t('Section')} value={section} onChange={(chosen) => (setSection(chosen), setRow(''))} options={options([...chart.sections.keys()], (k) => sectionLabel(chart, k))} />
      <SelectField label={t('Row')} disabled={section === ''} value={row} onChange={setRow} options={options(section ? chart.sections[Number(section)].rows : [], (k) => chart.rows[k].name || '–')} />
      <TextField label={t('Seat numbers')} placeholder="1-6, 9" value={numbers} onChange={setNumbers} />
      <div class="row">
        <Button type="submit" disabled={seats.length === 0}>{plural('Select {n} seat', 'Select {n} seats', seats.length)}</Button>
        <Button kind="quiet" disabled={seats.length === 0} onClick={() => onPick(seats, false)}>{t('Deselect')}</Button>
      </div>
    </form>
  );
}
