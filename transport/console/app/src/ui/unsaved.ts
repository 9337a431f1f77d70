// Keeps track of what a person has entered but not saved, and asks before it is lost. Form, Dialog and the fields use it by themselves.
import { createContext, type RefObject } from 'preact';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { t } from '../text/t';

interface Entry {
  value: unknown;
  /** Set from the person's first edit until a save. A value that only follows the server is never unsaved. */
  before?: { value: unknown };
  edits: number;
  redraw(): void;
}

const differs = ({ value, before }: Entry) => before !== undefined && before.value !== value;

/** The fields of one form. */
class Edits {
  readonly entries = new Set<Entry>();
  /** Something is unsaved that no field on the screen shows. */
  besides = false;

  constructor(readonly root?: RefObject<Element | null>) {}

  get unsaved(): boolean {
    return this.besides || [...this.entries].some(differs);
  }

  /** Runs a save. What the person enters meanwhile stays unsaved. */
  async save(write: () => Promise<unknown>): Promise<void> {
    const sent = [...this.entries].map((entry) => ({ entry, ...entry }));
    await write();
    for (const { entry, value, edits } of sent) {
      entry.before = entry.edits === edits ? undefined : { value };
      entry.redraw();
    }
  }
}

const all = new Set<Edits>();

/** The form that fields belong to. With null, fields are not tracked, which suits filters. */
export const EditsContext = createContext<Edits | null>(null);

/** Guards a part of the screen while `unsaved` is true, or a field below its `EditsContext` is. Within a dialog, it needs a `root`. */
export function useEdits(unsaved = false, root?: RefObject<Element | null>): Edits {
  const [edits] = useState(() => new Edits(root));
  edits.besides = unsaved;
  useLayoutEffect(() => {
    function unloading(event: BeforeUnloadEvent) {
      if (!edits.unsaved) return;
      event.preventDefault();
      event.returnValue = true; // for browsers before 2024
    }
    all.add(edits);
    addEventListener('beforeunload', unloading);
    return () => {
      all.delete(edits);
      removeEventListener('beforeunload', unloading);
    };
  }, [edits]);
  return edits;
}

/** Tracks a field that shows `value`. It returns whether that is unsaved, and what to call in place of `onChange`. */
export function useEdited<T>(value: unknown, onChange: (value: T) => void, tracked = true): [unsaved: boolean, change: (value: T) => void] {
  const edits = useContext(EditsContext);
  const [, setRound] = useState(0);
  const entry = useRef<Entry>({ value, edits: 0, redraw: () => setRound((n) => n + 1) }).current;
  entry.value = value;
  useLayoutEffect(() => {
    edits?.entries.add(entry);
    return () => void edits?.entries.delete(entry);
  }, [edits, entry]);

  function change(next: T) {
    if (edits && tracked) entry.before ??= { value: entry.value };
    entry.edits++;
    onChange(next);
  }
  return [differs(entry), change];
}

export const askToDiscard = () => confirm(t('What you have entered is not saved. Discard it?'));

/** Reports whether an element, or else the whole screen, may go away. It asks the person if something would be lost. */
export function mayDiscard(within?: Element | null): boolean {
  return ![...all].some(({ unsaved, root }) => unsaved && (!within || within.contains(root?.current ?? null))) || askToDiscard();
}

/** Reports whether the screen behind a dialog has something unsaved. */
export const isPageUnsaved = () => [...all].some(({ unsaved, root }) => unsaved && !root?.current?.closest('dialog'));
