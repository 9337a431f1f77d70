// Decides what an editor begins with: unsaved work from this browser, else an edited draft, else the current version, else a new chart.
import type { Api } from '../../api/types';
import { fromChart } from '../model/chart';
import { emptyDesign, type Design } from '../model/design';
import { readDesign, type Stamp } from './format';
import type { Copy } from './local';
import { precedes, type Outset } from './saver';
import type { Version } from './versions';
import { withTracingsOf, workOf, type Origin, type Pictures, type Work } from './work';

export interface Content {
  design: Design;
  pictures: Pictures;
  origin: Origin;
}

/** What is stored for a chart: its published version, the server's draft, and this browser's copy of unsaved work. */
export interface Found {
  version?: Version;
  draft?: Api['DraftWithDesign'] & { stamp?: Stamp };
  copy?: Copy;
  /** In place of `draft`: the revision of an unreadable one, which the first change replaces. */
  unread?: string;
}

/** It throws an `UnreadableDesign`. */
export function workIn({ design, pictures, base_sha256, edited }: Api['DraftWithDesign']): Work {
  return { design: readDesign(design), pictures, base: base_sha256, edited };
}

/** Returns what to show for some stored work. Of work without edits only the tracings count, since there may be a newer version. */
export function contentOf(work: Work | undefined, version: Version | undefined, name: string): Content {
  if (work?.edited) return { design: work.design, pictures: work.pictures, origin: { base: work.base } };
  const design = version ? fromChart(version.chart) : (work?.design ?? emptyDesign(name));
  return { design: work && version ? withTracingsOf(design, work.design) : design, pictures: work?.pictures ?? {}, origin: { base: version?.sha256, design } };
}

const isBlank = ({ sections, areas, drawings }: Design) => sections.length + areas.length + drawings.length === 0;

/** Returns the editor's content and the saver's initial state. It throws an `UnreadableDesign` if it needs an unreadable draft. */
export async function chooseOutset({ version, draft, copy, unread }: Found, start: () => Design | Promise<Design>): Promise<{ content: Content; outset: Outset }> {
  const stored = copy?.work ?? (draft && workIn(draft));
  const fresh = stored || version ? undefined : await start();
  const savesAtOnce = fresh !== undefined && !isBlank(fresh) && unread === undefined;
  const content = fresh ? { design: fresh, pictures: {}, origin: savesAtOnce ? {} : { design: fresh } } : contentOf(stored, version, '');
  const work = workOf(content.design, content.pictures, content.origin);
  if (!copy) return { content, outset: { work, revision: draft?.revision ?? unread, saved: !savesAtOnce } };
  // Another editor has saved the draft since the local copy was made.
  const overtaken = draft !== undefined && draft.revision !== copy.revision && !precedes(draft.stamp, copy.stamp);
  const outset = { work, revision: overtaken ? copy.revision : draft?.revision, saved: false, continues: copy.stamp };
  return { content, outset: overtaken ? { ...outset, trouble: { is: 'conflict', theirs: draft } } : outset };
}
