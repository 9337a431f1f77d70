// The options of each drawing tool.
import type { ComponentType } from 'preact';
import { t } from '../../text/t';
import { CheckField, SelectField } from '../../ui/fields';
import { useId } from '../../ui/id';
import { useEditor } from '../editor';
import { MAX_CAPACITY } from '../model/rules';
import { LiveNumber, LiveText } from '../properties/fields';
import { parseList } from '../properties/values';
import { categoryFor } from './home';
import { IconPicker } from './IconPicker';
import { METRE } from './metres';
import { stretches } from './recipe';
import { MOST, type Settings } from './settings';
import type { ToolName } from './shortcuts';
import { toolboxOf } from './toolbox';

/** Returns a function that gives a field the value of a setting, and the means to change it. */
function useSettings() {
  const toolbox = toolboxOf(useEditor());
  const settings = toolbox.settings.value;
  return <K extends keyof Settings>(name: K) => ({ value: settings[name], onChange: (value: Settings[K]) => toolbox.set({ [name]: value }) });
}

function Length({ label, name }: { label: string; name: 'spacing' | 'rowSpacing' | 'aisleWidth' }) {
  const { value, onChange } = useSettings()(name);
  const range = { min: 0.4, max: 10 };
  return <LiveNumber label={label} hint={name === 'aisleWidth' && t('From {min} to {max}', range)} {...range} decimals={2} step={0.05} value={value / METRE} onChange={(metres) => onChange(metres * METRE)} />;
}

function Section({ placeholder }: { placeholder: string }) {
  const { design, floor } = useEditor();
  const id = useId();
  const known = design.value.sections.filter((section) => section.floor === floor.value).slice(0, 500);
  return (
    <>
      <LiveText label={t('Section')} placeholder={placeholder} list={id} {...useSettings()('section')} />
      <datalist id={id}>{known.map(({ key, name }) => <option key={key} value={name} />)}</datalist>
    </>
  );
}

function Category() {
  const { design, category } = useEditor();
  const { categories } = design.value;
  if (categories.length < 2) return null;
  return <SelectField label={t('Category')} options={categories.map(({ name }) => [name, name])} value={categoryFor(design.value, category.value)} onChange={(name) => (category.value = name)} />;
}

function Facing() {
  return <SelectField label={t('Facing')} options={[['stage', t('The stage')], ['up', t('Up')], ['down', t('Down')], ['left', t('Left')], ['right', t('Right')]]} {...useSettings()('facing')} />;
}

function Block() {
  const bind = useSettings();
  const aisles = bind('aisles');
  const checkAisles = (text: string) => (parseList(text) ? undefined : t('Enter seat numbers, such as 6, 18.'));
  return (
    <div class="designer-pairs">
      <LiveNumber label={t('Number of rows')} min={1} max={MOST.rows} {...bind('rows')} />
      <LiveNumber label={t('Seats in a row')} min={1} max={MOST.seats} {...bind('seats')} />
      <LiveNumber label={t('Curve (°)')} min={-360} max={360} step={5} {...bind('curve')} />
      <LiveText label={t('Aisles after seats')} placeholder={t('Such as 6, 18')} check={checkAisles} value={aisles.value.join(', ')} onChange={(text) => aisles.onChange(parseList(text)!)} />
      <Section placeholder={t('A new one')} />
      <Facing />
      <Length label={t('Seat spacing (m)')} name="spacing" />
      <Length label={t('Row spacing (m)')} name="rowSpacing" />
      <Length label={t('Aisle width (m)')} name="aisleWidth" />
      <Widening />
      <Category />
    </div>
  );
}

function Stretching() {
  const editor = useEditor();
  const toolbox = toolboxOf(editor);
  const settings = toolbox.settings.value;
  if (settings.curve !== 0) return null;
  const value = stretches({ design: editor.design.value, floor: editor.floor.value, settings });
  return <CheckField label={t('Stretch to the drag')} hint={t('A drag keeps the number of rows, and sets their spacing.')} value={value} onChange={(stretch) => toolbox.set({ stretch })} />;
}

/** `widen` is the number of extra seats at each end of a row. The field shows the total of both ends. */
function Widening() {
  const { value, onChange } = useSettings()('widen');
  const range = { min: -10, max: 10 };
  return <LiveNumber label={t('More seats per row')} hint={t('From {min} to {max}', range)} {...range} value={2 * value} onChange={(more) => onChange(more / 2)} />;
}

function SectionAndCategory() {
  return (
    <>
      <Section placeholder={t('The nearest')} />
      <Category />
    </>
  );
}

function Row() {
  const bind = useSettings();
  return (
    <>
      <div class="designer-pairs">
        <LiveNumber label={t('Seats')} optional placeholder={t('Fill')} min={1} max={MOST.seats} {...bind('rowSeats')} />
        <Length label={t('Seat spacing (m)')} name="spacing" />
        <SectionAndCategory />
      </div>
      <CheckField label={t('Curved')} hint={t('A third click bends the row.')} {...bind('bent')} />
    </>
  );
}

function Seat() {
  return <div class="designer-pairs"><SectionAndCategory /></div>;
}

function SoldWhole() {
  return <CheckField label={t('Sold whole')} hint={t('A buyer must take all its chairs.')} {...useSettings()('whole')} />;
}

function Box() {
  const bind = useSettings();
  return (
    <>
      <div class="designer-pairs">
        <LiveNumber label={t('Lines')} min={1} max={MOST.boxLines} {...bind('boxLines')} />
        <LiveNumber label={t('Chairs in a line')} min={1} max={MOST.boxChairs} {...bind('boxChairs')} />
        <Facing />
        <SectionAndCategory />
      </div>
      <SoldWhole />
    </>
  );
}

function Table({ chairs }: { chairs: 'roundChairs' | 'rectangularChairs' }) {
  const bind = useSettings();
  return (
    <>
      <div class="designer-pairs">
        <LiveNumber label={t('Chairs')} min={1} max={MOST.chairs} {...bind(chairs)} />
        <SectionAndCategory />
      </div>
      {chairs === 'rectangularChairs' && <CheckField label={t('A chair at each end')} {...bind('chairsAtEnds')} />}
      <SoldWhole />
    </>
  );
}

function Area() {
  const bind = useSettings();
  return (
    <div class="designer-pairs">
      <LiveText label={t('Name')} placeholder={t('Standing')} {...bind('areaName')} />
      <LiveNumber label={t('Capacity')} min={1} max={MAX_CAPACITY} step={10} {...bind('capacity')} />
      <SelectField label={t('Shape')} options={[['rect', t('Rectangle')], ['ellipse', t('Ellipse')], ['polygon', t('Polygon')]]} {...bind('areaForm')} />
      <Category />
    </div>
  );
}

function Outline() {
  return (
    <>
      <div class="designer-pairs">
        <SelectField label={t('Shape')} options={[['rect', t('Rectangle')], ['polygon', t('Polygon')]]} {...useSettings()('outlineForm')} />
        <Section placeholder={t('Automatic')} />
      </div>
      <small class="muted">{t('The rows within the outline become one section. Seats that you draw there later join it.')}</small>
    </>
  );
}

function Stage() {
  return <SelectField label={t('Kind')} options={[['stage', t('Stage')], ['pitch', t('Football pitch')]]} {...useSettings()('stageRole')} />;
}

function Text() {
  const bind = useSettings();
  return (
    <div class="designer-pairs">
      <LiveText label={t('Text')} placeholder={t('Text')} {...bind('text')} />
      <LiveNumber label={t('Text size')} min={2} max={500} step={2} {...bind('textSize')} />
    </div>
  );
}

function Icon() {
  return <IconPicker {...useSettings()('icon')} />;
}

export const OPTIONS: Partial<Record<ToolName, ComponentType>> = {
  block: () => <><Block /><Stretching /></>,
  row: Row,
  seat: Seat,
  box: Box,
  roundTable: () => <Table chairs="roundChairs" />,
  rectangularTable: () => <Table chairs="rectangularChairs" />,
  area: Area,
  outline: Outline,
  stage: Stage,
  text: Text,
  icon: Icon,
};
