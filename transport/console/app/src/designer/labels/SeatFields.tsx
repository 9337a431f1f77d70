import type { ComponentChildren } from 'preact';
import { t } from '../../text/t';
import { CheckField, SelectField, TextField } from '../../ui/fields';
import { LiveNumber } from '../properties/fields';
import type { Seating } from './contents';
import { SEATS, type SeatScheme } from './seats';
import { ALPHABETS, MAX_AFFIX, MoreFields, OnlyField, printable, SkipIOField, StartField } from './SequenceFields';

interface Props {
  value: SeatScheme | undefined;
  onChange: (scheme: SeatScheme | undefined) => void;
  seating: Seating;
  severalSections: boolean;
  /** The sample. */
  children?: ComponentChildren;
}

type Preset = [label: string, fields: Partial<SeatScheme>];

function presetsFor(seating: Seating, severalSections: boolean): Preset[] {
  const [along, back] = [{ pattern: 'along', reversed: false }, { pattern: 'along', reversed: true }] as const;
  if (seating === 'tables') return [[t('Clockwise'), along], [t('Anticlockwise'), back]];
  const plain: Preset[] = [[t('Left to right: 1 2 3 4'), along], [t('Right to left: 4 3 2 1'), back]];
  if (seating === 'boxes') return plain;
  const bySection: Preset[] = severalSections ? [[t('Left and right sections: 2 1 | 1 2'), { pattern: 'sections' }]] : [];
  return [
    ...plain,
    [t('Odd left, even right: 3 1 2 4'), { pattern: 'odd-even', oddSide: 'left' }],
    [t('Even left, odd right: 4 2 1 3'), { pattern: 'odd-even', oddSide: 'right' }],
    [t('Left and right: 2L 1L 1R 2R'), { pattern: 'marked' }],
    ...bySection,
    [t('Wings and centre: 3 1 | 101 102 | 2 4'), { pattern: 'wings' }],
  ];
}

/** How to number several seats. */
export function SeatFields({ value, onChange, seating, severalSections, children }: Props) {
  const presets = presetsFor(seating, severalSections);
  const chosen = presets.findIndex(([, fields]) => Object.entries(fields).every(([name, wanted]) => value?.[name as keyof SeatScheme] === wanted));
  const set = (fields: Partial<SeatScheme>) => onChange({ ...(value ?? SEATS), ...fields });
  function choose(index: number) {
    if (index < 0) return onChange(undefined);
    const [, fields] = presets[index];
    const kept = fields.pattern === value?.pattern ? {} : { reversed: false, only: SEATS.only, nextRow: SEATS.nextRow };
    return set({ ...kept, ...fields });
  }
  const options = presets.map(([label], i): [string, string] => [String(i), label]);
  return (
    <div class="designer-group" role="group" aria-label={t('Seats')}>
      <SelectField label={t('Seat numbers')} value={String(chosen)} options={[['-1', t('Keep as they are')], ...options]} onChange={(index) => choose(Number(index))} />
      {value && (
        <>
          {children}
          <PatternFields value={value} set={set} />
          <MoreFields value={value} set={set}>
            <SelectField label={t('Count with')} value={value.alphabet} options={ALPHABETS} onChange={(alphabet) => set({ alphabet, start: '' })} />
            <SkipIOField value={value} set={set} />
            <SelectField label={seating === 'rows' ? t('The next row') : t('The next table or box')} value={value.nextRow} onChange={(nextRow) => set({ nextRow })} options={nextRowOptions(value, seating)} />
          </MoreFields>
        </>
      )}
    </div>
  );
}

function nextRowOptions({ pattern }: SeatScheme, seating: Seating) {
  const options: [SeatScheme['nextRow'], string][] = [['restart', t('Begins again')], ['run-on', t('Counts on')]];
  if (pattern === 'along' && seating === 'rows') options.push(['snake', t('Counts on, in the other direction')]);
  return options;
}

function PatternFields({ value, set }: { value: SeatScheme; set: (fields: Partial<SeatScheme>) => void }) {
  const { pattern } = value;
  const wings = pattern === 'wings';
  return (
    <>
      <div class="designer-pairs">
        <StartField label={t('First seat')} value={value} set={set} />
        {pattern !== 'odd-even' && !wings && <OnlyField value={value} set={set} />}
        {wings && <LiveNumber label={t('Centre from')} min={0} max={99_999} value={value.centreStart} onChange={(centreStart) => set({ centreStart })} />}
        {wings && <SelectField label={t('Odd wing')} value={value.oddSide} options={[['left', t('Left')], ['right', t('Right')]]} onChange={(oddSide) => set({ oddSide })} />}
        {pattern === 'marked' && <TextField label={t('Mark for left')} maxLength={MAX_AFFIX} value={value.leftMark} onChange={(text) => set({ leftMark: printable(text) })} />}
        {pattern === 'marked' && <TextField label={t('Mark for right')} maxLength={MAX_AFFIX} value={value.rightMark} onChange={(text) => set({ rightMark: printable(text) })} />}
      </div>
      {pattern !== 'along' && <CheckField label={wings ? t('Count the centre from right to left') : t('Count inwards from the ends')} value={value.reversed} onChange={(reversed) => set({ reversed })} />}
    </>
  );
}
