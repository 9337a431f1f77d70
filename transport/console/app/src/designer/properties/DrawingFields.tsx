import { BringToFront, SendToBack } from 'lucide-preact';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { useEditor } from '../editor';
import { setDrawingFields, setSize, sizeOf, type Look, type Side } from '../edits/fields';
import { setDrawingsFloor } from '../edits/floors';
import type { Design, Drawing } from '../model/design';
import { isImage, MAX_URL_BYTES } from '../model/rules';
import { iconLabels } from '../tools/icons';
import type { IconName } from '../tools/settings';
import { reorderSelected } from './commands';
import { Check, Choice, Colour, FARTHEST, Length } from './controls';
import { LiveNumber, LiveText } from './fields';
import { Group } from './Group';
import { drawingKind } from './names';
import { common, commonNumber } from './values';

type Kind = Drawing['kind'];

const SHAPES: Kind[] = ['rect', 'ellipse', 'polygon'];

/** The fields that all these drawings may have, by docs/reference/files.md#drawings. */
export function DrawingFields({ drawings }: { drawings: Drawing[] }) {
  const editor = useEditor();
  const { floors } = editor.design.value;
  const keys = new Set(drawings.map(({ key }) => key));
  const all = (...kinds: Kind[]) => drawings.every(({ kind }) => kinds.includes(kind));
  const free = drawings.every(({ owner }) => !owner);
  const set = (design: Design, fields: Look) => setDrawingFields(design, keys, fields);

  // The chart leaves out '' and 0.
  const text = (name: 'text' | 'fill' | 'stroke' | 'text_color') => ({
    value: common(drawings, (drawing) => drawing[name] ?? ''),
    edit: (design: Design, _: unknown, value: string) => set(design, { [name]: value || undefined }),
  });
  const number = (name: 'rotation' | 'corner_radius' | 'stroke_width' | 'text_size') => ({
    value: commonNumber(drawings, (drawing) => drawing[name] ?? 0),
    edit: (design: Design, _: unknown, value: number) => set(design, { [name]: value || undefined }),
  });
  const size = (side: Side) => ({
    min: 0.01, max: FARTHEST, step: 0.25,
    value: commonNumber(drawings, (drawing) => sizeOf(drawing, side)),
    disabled: drawings.every((drawing) => sizeOf(drawing, side) === 0),
    edit: (design: Design, _: unknown, value: number) => setSize(design, keys, side, value),
  });
  const automatic = { optional: true, placeholder: t('Auto'), max: 100 };
  const written = all(...SHAPES, 'text');
  const url = common(drawings, (drawing) => drawing.url);
  const embedded = url?.startsWith('data:');

  return (
    <Group title={drawings.length > 1 ? t('Drawings') : drawingKind(drawings[0], editor.design.value)}>
      {written && <LiveText label={t('Text')} placeholder={drawings.every(({ role }) => role === 'stage') ? t('Stage') : undefined} required={drawings.some(({ kind }) => kind === 'text')} {...text('text')} />}
      {all('icon') && <Choice label={t('Icon')} value={common(drawings, ({ icon }) => icon!)} options={Object.entries(iconLabels()) as [IconName, string][]} edit={(design, _, icon) => set(design, { icon })} />}
      {all('image') && (
        <LiveText
          label={t('Address of the picture')}
          required
          maxLength={MAX_URL_BYTES}
          placeholder={embedded ? t('Embedded in the chart') : undefined}
          value={embedded ? '' : url}
          check={(address) => (isImage(address) ? undefined : t('Enter an address such as https://example.com/hall.png or /hall.png.'))}
          edit={(design, _, address) => set(design, { url: address })}
        />
      )}
      <div class="designer-pairs">
        {drawings.every(({ kind }) => kind !== 'text') && <><Length label={t('Width (m)')} {...size('width')} /><Length label={t('Height (m)')} {...size('height')} /></>}
        {all('rect', 'ellipse', 'text', 'icon', 'image') && <LiveNumber label={t('Rotation (°)')} min={-360} max={360} decimals={1} step={5} {...number('rotation')} />}
        {all('rect') && <Length label={t('Corner radius (m)')} min={0} max={FARTHEST} step={0.1} {...number('corner_radius')} />}
        {written && <Length label={t('Text size (m)')} min={0.01} step={0.1} {...automatic} {...number('text_size')} />}
        {all(...SHAPES, 'line') && <Length label={t('Line width (m)')} min={0.01} step={0.05} {...automatic} {...number('stroke_width')} />}
        <LiveNumber
          label={t('Opacity (%)')}
          min={1}
          max={100}
          step={5}
          value={commonNumber(drawings, ({ opacity = 1 }) => 100 * opacity)}
          edit={(design, _, percent) => set(design, { opacity: percent < 100 ? percent / 100 : undefined })}
        />
        {free && all(...SHAPES) && (
          <Choice
            label={t('Stands for')}
            value={common(drawings, ({ role }) => role ?? 'shape')}
            options={[['shape', t('Just a shape')], ['stage', t('Stage')], ['pitch', t('Football pitch')]]}
            edit={(design, _, role) => set(design, { role: role === 'shape' ? undefined : role })}
          />
        )}
      </div>
      {all(...SHAPES, 'icon') && <Colour label={all('icon') ? t('Colour') : t('Fill colour')} {...text('fill')} />}
      {all(...SHAPES, 'line') && <Colour label={t('Line colour')} {...text('stroke')} />}
      {written && <Colour label={t('Text colour')} {...text('text_color')} />}
      {free && floors.length > 1 && (
        <Check label={t('Show on all floors')} value={common(drawings, ({ floor }) => floor === '')} edit={(design, _, everywhere) => setDrawingsFloor(design, keys, everywhere ? '' : editor.floor.peek())} />
      )}
      <div class="designer-buttons">
        <Button icon={BringToFront} onClick={() => reorderSelected(editor, 'forward')}>{t('Bring forward')}</Button>
        <Button icon={SendToBack} onClick={() => reorderSelected(editor, 'backward')}>{t('Send backward')}</Button>
      </div>
    </Group>
  );
}
