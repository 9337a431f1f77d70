// Keeps a chart's draft up to date with the work in an editor: one save at a time, and never over another editor's.
import { signal } from '@preact/signals';
import { jitter, newKey } from '../../../../../web/static/client/backoff.js';
import { UsherError } from '../../api/connect';
import type { Api } from '../../api/types';
import { prepareDesign, type Stamp } from './format';
import { needsDraft, samePictures, sameWork, type Work } from './work';

/** Work is saved once it has not changed for QUIET, but at least every LONGEST. All times are milliseconds. */
export const QUIET = 1000;
export const LONGEST = 10_000;
export const BACKOFF = { base: 1000, cap: 15_000 };
/** How often to check whether a drag has ended. */
const DRAG_POLL = 250;
/** For how long a design is encoded before other tasks get their turn. */
const SLICE = 4;

export interface Remote {
  /** Returns the new revision. */
  save(work: Work, stamp: Stamp, options: { revision?: string; withPictures: boolean }): Promise<string>;
  remove(revision: string): Promise<unknown>;
  /** Returns the draft without its design, which is quick. */
  describe(): Promise<Api['Draft'] | undefined>;
  read(): Promise<(Api['Draft'] & { stamp?: Stamp }) | undefined>;
}

/** Holds work in the browser until the server has it. */
export interface Local {
  /** @param revision  that of the draft which the work continues */
  keep(work: Work, stamp: Stamp, revision: string | undefined): Promise<unknown>;
  drop(): Promise<unknown>;
}

/** Without `theirs`, another editor has published or discarded the draft. */
export type Conflict = { is: 'conflict'; theirs?: Api['Draft'] };
export type Trouble = Conflict | { is: 'failed'; error: unknown; retrying: boolean };
export type SaveState = { is: 'saved' | 'saving' } | Trouble;

/** The initial state of a `Saver`. */
export interface Outset {
  work: Work;
  revision?: string;
  /** Whether the server has this work, or needs nothing of it. */
  saved: boolean;
  /** Set if the work is from a local copy, whose writer may still have a save in flight. */
  continues?: Stamp;
  trouble?: Trouble;
}

/** A token may be renewed, so 401 is worth a retry. */
const isTransient = (error: unknown) => error instanceof UsherError && (error.retryable || error.outcome === 'unknown' || error.status === 401 || error.status >= 500);

export class Saver {
  readonly state = signal<SaveState>({ is: 'saved' });
  /** Whether the browser has stored the last local copy. */
  readonly kept = signal(false);
  /** Nothing is saved while it is set, except by `flush`. */
  dragging = false;

  readonly #remote: Remote;
  readonly #local: Local;
  readonly #continues;
  #work: Work;
  #stamp: Stamp = { writer: newKey(), serial: 0 };
  #revision: string | undefined;
  /** What the server has, if that is known. */
  #saved: Work | undefined;
  /** The stamp of the local copy, if there is one. */
  #copied: Stamp | undefined;
  /** Set while the server's revision may differ from `#revision`. It says whether the draft may have been saved or removed. */
  #unsure: 'saved' | 'removed' | undefined;
  #trouble: Trouble | undefined;
  #running: Promise<void> | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #changedSince: number | undefined;
  #failures = 0;
  #retryAt = 0;
  #closed = false;

  constructor(remote: Remote, local: Local, { work, revision, saved, continues, trouble }: Outset) {
    [this.#remote, this.#local, this.#work, this.#revision, this.#trouble] = [remote, local, work, revision, trouble];
    this.#continues = this.#copied = continues;
    this.kept.value = continues !== undefined;
    if (saved) this.#saved = work;
    else this.#wait(0);
    this.#report();
  }

  get unsaved(): boolean {
    return !this.#saved || !sameWork(this.#work, this.#saved);
  }

  change(work: Work): void {
    if (sameWork(work, this.#work)) return;
    this.#work = work;
    this.#stamp = { ...this.#stamp, serial: this.#stamp.serial + 1 };
    this.#changedSince ??= Date.now();
    this.#wait(Math.min(QUIET, this.#changedSince + LONGEST - Date.now()));
    this.#report();
  }

  /** Saves without delay, after any save in flight. The local copy is begun before it returns. It never rejects. */
  async flush(): Promise<void> {
    this.#copied &&= { ...this.#copied }; // written again, because another tab may have taken it over
    this.#copy();
    await this.#running;
    await this.#save();
  }

  /** Tries once more to save. What remains unsaved stays in the local copy. */
  close(): Promise<void> {
    this.#closed = true;
    clearTimeout(this.#timer);
    return this.flush();
  }

  /** Looks for another editor's save, so that a conflict shows before work is based on an outdated draft. */
  async check(): Promise<void> {
    if (this.#running || this.#unsure) return; // the save will find out
    const revision = this.#revision;
    const draft = await this.#remote.describe();
    if (this.#running || this.#unsure || revision !== this.#revision || draft?.revision === revision) return;
    if (draft || needsDraft(this.#work)) this.#trouble = { is: 'conflict', theirs: draft };
    else this.#revision = undefined;
    this.#report();
  }

  /** Ends a conflict by overwriting the draft that it names. A later one is a new conflict. */
  keepMine(): Promise<void> {
    if (this.#trouble?.is === 'conflict') this.#restart(this.#trouble.theirs?.revision, undefined);
    return this.flush();
  }

  /** Ends a conflict after `change` has been given what the server has at a revision. */
  adopt(revision: string | undefined): void {
    this.#restart(revision, this.#work);
    this.#copy();
  }

  #restart(revision: string | undefined, saved: Work | undefined): void {
    [this.#revision, this.#saved, this.#unsure, this.#trouble, this.#failures, this.#retryAt] = [revision, saved, undefined, undefined, 0, 0];
    this.#report();
  }

  #report(): void {
    const is = this.unsaved ? 'saving' : 'saved';
    const trouble = this.#trouble?.is === 'conflict' || this.unsaved ? this.#trouble : undefined;
    if (trouble || this.state.peek().is !== is) this.state.value = trouble ?? { is };
  }

  #wait(milliseconds: number): void {
    clearTimeout(this.#timer);
    this.#timer = this.#closed ? undefined : setTimeout(() => this.#due(), Math.max(0, milliseconds));
  }

  #due(): void {
    this.#timer = undefined;
    if (this.dragging) return this.#wait(DRAG_POLL);
    if (this.unsaved && !prepareDesign(this.#work.design, SLICE)) return this.#wait(0);
    this.#changedSince = undefined;
    this.#copy();
    return Date.now() < this.#retryAt ? this.#wait(this.#retryAt - Date.now()) : void this.#save();
  }

  /** Makes the local copy have the work while that is unsaved, and removes it otherwise. */
  #copy(): void {
    const stamp = this.unsaved ? this.#stamp : undefined;
    if (stamp === this.#copied) return;
    this.#copied = stamp;
    const done = stamp ? this.#local.keep(this.#work, stamp, this.#revision) : this.#local.drop();
    done.then(() => (this.kept.value = stamp !== undefined), () => (this.kept.value = false));
  }

  #save(): Promise<void> | undefined {
    if (this.#running || !this.unsaved || this.#trouble?.is === 'conflict') return this.#running;
    return (this.#running = this.#write().catch((error: unknown) => this.#fail(error)).then(() => {
      this.#running = undefined;
      const trouble = this.#trouble;
      if (!this.unsaved) this.#copy();
      else if (this.#timer === undefined && (!trouble || (trouble.is === 'failed' && trouble.retrying))) this.#wait(this.#retryAt - Date.now());
      this.#report();
    }));
  }

  async #write(): Promise<void> {
    if (this.#unsure && !(await this.#reconcile())) return;
    const [work, stamp, revision, before] = [this.#work, this.#stamp, this.#revision, this.#saved];
    const withPictures = revision === undefined || !before || !samePictures(before.pictures, work.pictures);
    this.#saved = undefined;
    try {
      if (!needsDraft(work) && revision !== undefined) await this.#remote.remove(revision);
      this.#restart(needsDraft(work) ? await this.#remote.save(work, stamp, { revision, withPictures }) : undefined, work);
    } catch (error) {
      const rejected = error instanceof UsherError && error.outcome === 'not_applied';
      if (rejected && error.code === 'draft_changed') {
        [this.#unsure, this.#trouble] = ['saved', undefined];
        await this.#reconcile();
        this.#backOff();
        return;
      }
      if (!rejected) this.#unsure = needsDraft(work) ? 'saved' : 'removed';
      throw error;
    }
  }

  /** Reads the draft, and goes on from it if it is this editor's own. Otherwise there is a conflict, and it returns false. */
  async #reconcile(): Promise<boolean> {
    const draft = await this.#remote.read();
    // A missing draft is no conflict if there was none before, if this editor may have removed it, or if it needs none.
    const own = draft ? draft.revision === this.#revision || this.#wrote(draft.stamp) : this.#revision === undefined || this.#unsure === 'removed' || !needsDraft(this.#work);
    if (own) this.#revision = draft?.revision;
    else this.#trouble = { is: 'conflict', theirs: draft };
    this.#unsure = undefined;
    return own;
  }

  #wrote(stamp: Stamp | undefined): boolean {
    return stamp !== undefined && (stamp.writer === this.#stamp.writer || precedes(stamp, this.#continues));
  }

  #fail(error: unknown): void {
    this.#trouble = { is: 'failed', error, retrying: isTransient(error) };
    if (this.#trouble.retrying) this.#backOff(error instanceof UsherError ? error.retryAfter : 0);
  }

  #backOff(least = 0): void {
    this.#retryAt = Date.now() + Math.max(least, BACKOFF.base / 2, jitter(this.#failures++, BACKOFF));
  }
}

/** Reports whether `a` is from the same writer as `b`, and is not newer. */
export const precedes = (a: Stamp | undefined, b: Stamp | undefined) => a !== undefined && a.writer === b?.writer && a.serial <= b.serial;
