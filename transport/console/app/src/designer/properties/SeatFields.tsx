import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { TextField } from '../../ui/fields';
import { useEditor } from '../editor';
import { renameRow, setSeatFields } from '../edits/fields';
import { canJoin } from '../edits/sections';
import { partsOf } from '../model/names';
import { keysOfRow, type PickedRow } from '../model/selection';
import { LiveText } from './fields';
import { Group } from './Group';

/** The fields of the only selected seat. Neither accepts a label that another seat has. */
export function SeatFields({ picked: { section, row, seats: [seat], complete } }: { picked: PickedRow }) {
  const editor = useEditor();
  const named = (name: string) => partsOf(section).get(name) ?? [];
  const checkRow = (name: string) => (name === row.name || canJoin(named(name), [row]) ? undefined : t('This section has another row of this name.'));
  const isTaken = (number: string) => named(row.name).some(({ seats }) => seats.some((other) => other !== seat && other.number === number));
  return (
    <Group title={t('Seat')}>
      <div class="designer-pairs">
        <LiveText label={row.kind === 'table' ? t('Table name') : t('Row name')} required={named('').some((other) => other !== row)} value={row.name} check={checkRow} edit={(design, _, name) => renameRow(design, row.key, name)} />
        <LiveText
          label={t('Seat number')}
          required={isTaken('')}
          value={seat.number}
          check={(number) => (isTaken(number) ? t('Another seat of this row has this number.') : undefined)}
          edit={(design, selection, number) => setSeatFields(design, selection, { number })}
        />
      </div>
      <TextField label={t('Seat ID')} hint={t('It stays the same when the seat is relabelled or moved.')} readOnly value={seat.seat_id} onChange={() => {}} />
      {!complete && <div class="row"><Button onClick={() => editor.select(keysOfRow(row))}>{row.kind === 'table' ? t('Select the whole table') : t('Select the whole row')}</Button></div>}
    </Group>
  );
}
