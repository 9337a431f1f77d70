import { t } from '../../text/t';
import { setRowFields, setSeatFields } from '../edits/fields';
import { setSectionFields } from '../edits/sections';
import { isView, MAX_URL_BYTES } from '../model/rules';
import { keysOfRow, type Picked } from '../model/selection';
import { LiveText } from './fields';
import { common } from './values';

/** The picture that buyers see of the view, for each level that is selected completely. */
export function ViewFields({ picked: { sections, rows, seats } }: { picked: Picked }) {
  const complete = rows.filter((one) => one.complete).map(({ row }) => row);
  const field = (parts: readonly { view?: string }[]) => ({
    value: common(parts, ({ view }) => view ?? ''),
    placeholder: 'https://…',
    maxLength: MAX_URL_BYTES,
    check: (text: string) => (isView(text) ? undefined : t('Enter an address such as https://example.com/view.jpg or /view.jpg.')),
  });
  return (
    <details>
      <summary>{t('Picture of the view')}</summary>
      <div class="designer-group">
        {sections.length > 0 && <LiveText label={t('View from the section')} {...field(sections)} edit={(design, selection, view) => setSectionFields(design, selection, { view: view || undefined })} />}
        {complete.length > 0 && <LiveText label={t('View from the row')} {...field(complete)} edit={(design, _, view) => setRowFields(design, new Set(complete.flatMap(keysOfRow)), { view: view || undefined })} />}
        <LiveText label={t('View from the seat')} {...field(seats)} edit={(design, selection, view) => setSeatFields(design, selection, { view: view || undefined })} />
        <small class="muted">{t('Buyers see the seat’s picture, or else the row’s, or else the section’s.')}</small>
      </div>
    </details>
  );
}
