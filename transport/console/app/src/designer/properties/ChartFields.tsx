import { formatNumber } from '../../text/format';
import { t } from '../../text/t';
import { Facts } from '../../ui/display';
import { useEditor } from '../editor';
import { withFields, type Design, type Seat } from '../model/design';
import { LiveText } from './fields';
import { Group } from './Group';

function totalsOf({ sections, areas }: Design) {
  const totals = { seats: 0, accessible: 0, tables: 0, standing: areas.reduce((sum, { capacity }) => sum + capacity, 0) };
  const isAccessible = (seat: Seat) => seat.accessible;
  for (const { kind, seats } of sections.flatMap(({ rows }) => rows)) {
    totals.seats += seats.length;
    totals.accessible += seats.filter(isAccessible).length;
    totals.tables += Number(kind === 'table');
  }
  return totals;
}

export function ChartFields() {
  const design = useEditor().design.value;
  const { seats, accessible, tables, standing } = totalsOf(design);
  const ifAny = (n: number) => n > 0 && formatNumber(n);
  return (
    <Group title={t('Chart')}>
      <LiveText label={t('Chart name')} value={design.name} edit={(before, _, name) => withFields(before, { name })} />
      <Facts
        items={[
          [t('Seats'), formatNumber(seats)],
          [t('Wheelchair places'), ifAny(accessible)],
          [t('Standing places'), ifAny(standing)],
          [t('Total capacity'), standing > 0 && ifAny(seats + standing)],
          [t('Sections'), ifAny(design.sections.length)],
          [t('Tables'), ifAny(tables)],
        ]}
      />
      <p class="muted">{seats + standing + design.drawings.length > 0 ? t('Select something on the map, or under Parts, to edit it.') : t('Choose a tool to draw the first rows, tables or standing area.')}</p>
    </Group>
  );
}
