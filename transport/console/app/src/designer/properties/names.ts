// What people call drawings.
import { t } from '../../text/t';
import type { Drawing } from '../model/design';

export function drawingKind({ kind, role }: Drawing): string {
  if (role) return { stage: t('Stage'), pitch: t('Football pitch'), table: t('Table top'), section: t('Outline'), area: t('Shape of the area') }[role];
  return { rect: t('Rectangle'), ellipse: t('Ellipse'), polygon: t('Polygon'), line: t('Line'), text: t('Text'), icon: t('Icon'), image: t('Picture') }[kind];
}
