// The names of the toolbar's tools, and the keys that choose them.
import { t } from '../../text/t';

export const TOOL_KEYS = {
  select: 'V',
  block: 'R',
  row: 'W',
  seat: 'S',
  box: 'B',
  roundTable: 'T',
  rectangularTable: 'U',
  area: 'A',
  outline: 'O',
  stage: 'D',
  rectangle: 'Q',
  ellipse: 'E',
  polygon: 'P',
  line: 'L',
  text: 'X',
  icon: 'I',
  tracing: 'N',
} as const;

export type ToolName = keyof typeof TOOL_KEYS;

export const TOOL_NAMES = Object.keys(TOOL_KEYS) as ToolName[];

export const toolLabels = (): Record<ToolName, string> => ({
  select: t('Select'),
  block: t('Rows'),
  row: t('Single row'),
  seat: t('Seat'),
  box: t('Box'),
  roundTable: t('Round table'),
  rectangularTable: t('Rectangular table'),
  area: t('Standing area'),
  outline: t('Section outline'),
  stage: t('Stage'),
  rectangle: t('Rectangle'),
  ellipse: t('Ellipse'),
  polygon: t('Polygon'),
  line: t('Line'),
  text: t('Text'),
  icon: t('Icon'),
  tracing: t('Trace a plan'),
});

/** They act while the canvas or the toolbar has the focus. */
export function toolShortcuts(): [key: string, label: string][] {
  const labels = toolLabels();
  return TOOL_NAMES.map((name) => [TOOL_KEYS[name], labels[name]]);
}

type KeyPress = Pick<KeyboardEvent, 'key' | 'code'>;

/** Returns a key's name. On a layout without Latin letters, a letter's place counts. */
export const latinKey = ({ key, code }: KeyPress): string => (/^(?!\p{sc=Latin})\p{L}$/u.test(key) ? code.replace('Key', '') : key);

export function toolForKey(press: KeyPress): ToolName | undefined {
  const letter = latinKey(press).toUpperCase();
  return TOOL_NAMES.find((name) => TOOL_KEYS[name] === letter);
}
