// A chart that is open in the designer: its editor, tied to its draft and its versions.
import { batch, computed, effect, signal, untracked } from '@preact/signals';
import { newKey } from '../../../../../web/static/client/backoff.js';
import { UsherError, type Client } from '../../api/connect';
import type { Api } from '../../api/types';
import { t } from '../../text/t';
import { Editor } from '../editor';
import type { Design } from '../model/design';
import { NOTHING } from '../model/selection';
import { UnreadableDesign } from './format';
import { LocalCopies } from './local';
import { chooseOutset, contentOf, workIn, type Content } from './opening';
import { RemoteDraft } from './remote';
import { precedes, Saver, type Outset } from './saver';
import { Versions } from './versions';
import { fitsChart, workOf, type Origin, type Work } from './work';

export interface Source {
  client: Client;
  /** Tells the local copies of two servers apart. */
  server: string;
  chartId: string;
  start: () => Design | Promise<Design>;
  /** The revision of an unreadable draft that the person has chosen to replace. */
  replace?: string;
}

export interface Unreadable {
  draft: Api['DraftWithDesign'];
  newer: boolean;
}

export async function openChart({ client, server, chartId, start, replace }: Source, abort: AbortSignal): Promise<OpenChart | Unreadable> {
  const [versions, remote, local] = [new Versions(client, chartId), new RemoteDraft(client, chartId), new LocalCopies(server, chartId)];
  let forbidden = false;
  const draft = await remote.read(abort).catch((error: unknown) => {
    forbidden = error instanceof UsherError && error.status === 403;
    return forbidden ? undefined : Promise.reject(error);
  });
  const version = await versions.current(abort); // read second: publishing stores the version before it deletes the draft
  const copy = forbidden ? undefined : await local.recover((stamp) => precedes(stamp, draft?.stamp));
  const replaced = !copy && draft !== undefined && draft.revision === replace;
  try {
    const { content, outset } = await chooseOutset(replaced ? { version, unread: replace } : { version, draft, copy }, start);
    abort.throwIfAborted();
    return new OpenChart({ versions, remote, local, content, outset, current: version?.sha256, forbidden });
  } catch (error) {
    if (error instanceof UnreadableDesign) return { draft: draft!, newer: error.newer };
    throw error;
  }
}

interface Parts {
  versions: Versions;
  remote: RemoteDraft;
  local: LocalCopies;
  content: Content;
  outset: Outset;
  current?: string;
  forbidden: boolean;
}

export class OpenChart {
  readonly editor;
  readonly saver;
  readonly versions: Versions;
  /** Whether the person may not change the chart, so that nothing is saved. */
  readonly forbidden: boolean;
  /** Whether the work is from a local copy. */
  readonly recovered;
  /** The sha256 of the current version, as last seen. */
  readonly current;
  readonly work;
  /** Whether another version has been published since the work began. */
  readonly outdated = computed(() => this.current.value !== undefined && this.current.value !== this.work.value.base);

  readonly #remote: RemoteDraft;
  /** The version that each design is based on, so that undoing "Load theirs" restores that too. An edit inherits the origin. */
  readonly #origins = new WeakMap<Design, Origin>();
  #origin: Origin;
  /** The writer id for `saveCopy`. It changes after each success, so a retry can overwrite its own attempt, but no finished copy. */
  #copier = newKey();

  constructor({ versions, remote, local, content, outset, current, forbidden }: Parts) {
    [this.versions, this.#remote, this.#origin, this.forbidden] = [versions, remote, content.origin, forbidden];
    this.recovered = outset.continues !== undefined;
    this.current = signal(current);
    this.work = signal<Work>(outset.work);
    this.editor = new Editor(content.design);
    this.editor.pictures.value = content.pictures;
    // Work that the person may not save must not be offered to the next one who uses this browser.
    const nowhere = { keep: () => Promise.reject(new Error('no local copy is kept')), drop: () => Promise.resolve() };
    this.saver = new Saver(remote, forbidden ? nowhere : local, outset);
    effect(() => this.#follow());
  }

  get client(): Client {
    return this.versions.client;
  }

  get chartId(): string {
    return this.versions.chartId;
  }

  /** Passes the editor's current design and pictures to the saver. */
  #follow(): void {
    const [design, pictures] = [this.editor.design.value, this.editor.pictures.value];
    this.#origins.set(design, (this.#origin = this.#origins.get(design) ?? this.#origin));
    const work = workOf(design, pictures, this.#origin);
    this.work.value = work;
    untracked(() => this.saver.change(work));
  }

  /** Checks whether others have saved or published. Errors are ignored, since the next save or publication checks again. */
  async check(): Promise<void> {
    await Promise.allSettled([this.forbidden ? undefined : this.saver.check(), this.readCurrent()]);
  }

  async readCurrent(abort?: AbortSignal) {
    const before = this.current.peek();
    const version = await this.versions.current(abort);
    if (this.current.peek() === before) this.current.value = version?.sha256; // unless a publication has overtaken the read
    return version;
  }

  /** Notes that a design has become the current version. The history stays, and an undo is then an edit of that version. */
  published(design: Design, sha256: string): void {
    batch(() => {
      this.current.value = sha256;
      Object.assign(this.#origins.get(design)!, { base: sha256, design: fitsChart(design) ? design : undefined });
      this.#follow();
    });
    void this.saver.flush();
  }

  /** Ends a conflict with what the server has. It can be undone. */
  async loadTheirs(): Promise<void> {
    const draft = await this.#remote.read();
    this.#show(t('Load theirs'), contentOf(draft && workIn(draft), await this.readCurrent(), this.editor.design.peek().name));
    this.saver.adopt(draft?.revision);
  }

  /** Reverts to the current version. It can be undone. */
  async discard({ keepTracings = false } = {}): Promise<void> {
    const version = await this.readCurrent();
    const work = this.work.peek();
    this.#show(keepTracings ? t('Open the new version') : t('Discard draft'), contentOf(keepTracings ? { ...work, edited: false } : undefined, version, work.design.name));
    void this.saver.flush();
  }

  /** Stores the work as the draft of a new chart. It resolves to false if that id has a chart or a draft. */
  async saveCopy(chartId: string): Promise<boolean> {
    if (await new Versions(this.client, chartId).current()) return false;
    const remote = new RemoteDraft(this.client, chartId);
    const existing = await remote.read();
    if (existing && existing.stamp?.writer !== this.#copier) return false; // its own is from an attempt whose response was lost
    await remote.save({ ...this.work.peek(), base: undefined, edited: true }, { writer: this.#copier, serial: 0 }, { revision: existing?.revision, withPictures: true });
    this.#copier = newKey();
    return true;
  }

  #show(label: string, { design, pictures, origin }: Content): void {
    const { editor } = this;
    this.#origins.set(design, origin);
    batch(() => {
      editor.pictures.value = { ...editor.pictures.peek(), ...pictures };
      editor.edit(label, () => ({ design, selection: NOTHING }));
    });
  }
}
