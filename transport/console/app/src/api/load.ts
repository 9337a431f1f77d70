import { useCallback, useEffect, useRef, useState } from 'preact/hooks';

export interface Load<T> {
  /** The last value that was loaded. It stays while a reload runs or fails. */
  value: T | undefined;
  /** Why the last attempt failed. */
  error: unknown;
  loading: boolean;
  reload(): void;
  /** Replaces the value, such as by the response to a write. */
  set(value: T): void;
}

interface State<T> {
  key: string;
  value?: T;
  error?: unknown;
  loading: boolean;
}

/**
 * Loads a value, and again whenever `inputs` change, which are compared as JSON. With `every`, it also reloads that many
 * milliseconds after each response, while the page is visible.
 */
export function useLoad<T>(load: (signal: AbortSignal) => Promise<T>, inputs: unknown[], { every }: { every?: number } = {}): Load<T> {
  const key = JSON.stringify(inputs);
  const [state, setState] = useState<State<T>>({ key, loading: true });
  const [round, setRound] = useState(0);
  const latest = useRef(load);
  latest.current = load;

  useEffect(() => {
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const update = (change: Partial<State<T>>) => stop.signal.aborted || setState((old) => ({ ...(old.key === key ? old : {}), key, loading: false, ...change }));
    const run = async () => {
      await latest.current(stop.signal).then((value) => update({ value, error: undefined }), (error: unknown) => update({ error }));
      if (every && !stop.signal.aborted) timer = setTimeout(runIfVisible, every);
    };
    const runIfVisible = () => (document.hidden ? document.addEventListener('visibilitychange', run, { once: true, signal: stop.signal }) : run());
    update({ loading: true });
    void run();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [key, round, every]);

  const reload = useCallback(() => setRound((n) => n + 1), []);
  const set = useCallback((value: T) => setState({ key, value, loading: false }), [key]);
  const { value, error, loading }: State<T> = state.key === key ? state : { key, loading: true };
  return { value, error, loading, reload, set };
}

export interface Page<T> {
  items: T[];
  next?: string;
}

export interface Pages<T> extends Load<Page<T>> {
  /** Appends the next page, if there is one. */
  more(): void;
}

/** Loads a list page by page. `after` is the cursor that the page before has returned as `next`. */
export function usePages<T>(load: (after: string | undefined, signal: AbortSignal) => Promise<Page<T>>, inputs: unknown[]): Pages<T> {
  const list = useLoad((signal) => load(undefined, signal), inputs);
  const [failure, setFailure] = useState<{ of: Page<T>; error: unknown }>();
  const extending = useRef<Page<T>>(undefined);
  const shown = useRef(list.value);
  shown.current = list.value;

  const more = () => {
    const before = list.value;
    if (!before?.next || extending.current === before) return;
    extending.current = before;
    load(before.next, new AbortController().signal).then(
      (page) => shown.current === before && list.set({ ...page, items: [...before.items, ...page.items] }),
      (error: unknown) => setFailure({ of: before, error }),
    );
  };
  return { ...list, error: list.error ?? (failure?.of === list.value ? failure?.error : undefined), more };
}

/** Returns a value once it has stopped changing, so that a search does not call the server for each key. */
export function useSettled<T>(value: T, milliseconds = 150): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), milliseconds);
    return () => clearTimeout(timer);
  }, [value, milliseconds]);
  return settled;
}
