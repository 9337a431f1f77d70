// What people call drawings.
import { t } from '../../text/t';
import type { Design, Drawing, Key, Section } from '../model/design';
import { memo } from '../model/memo';

const boxesOf = memo((sections: readonly Section[]) => new Set<Key | undefined>(sections.flatMap(({ rows }) => rows.filter(({ kind }) => kind === 'box').map(({ key }) => key))));

export function drawingKind({ kind, role, owner }: Drawing, { sections }: Design): string {
  if (role === 'table' && boxesOf(sections).has(owner)) return t('Wall of the box');
  if (role) return { stage: t('Stage'), pitch: t('Football pitch'), table: t('Table top'), section: t('Section outline'), area: t('Shape of the area') }[role];
  return { rect: t('Rectangle'), ellipse: t('Ellipse'), polygon: t('Polygon'), line: t('Line'), text: t('Text'), icon: t('Icon'), image: t('Picture') }[kind];
}
