/**
 * Thousands of calls may share a signal. It gets one listener for all of them, because Node warns of more than ten, and searches
 * its list for each one that is added.
 *
 * @type {WeakMap<EventTarget, Set<() => void>>}
 */
const reactions = new WeakMap();

/** @this {EventTarget} */
function react() {
  for (const reaction of reactions.get(this) ?? []) reaction();
}

/**
 * Calls a function after a time, or when a signal aborts before that. The function must call the returned one, which cancels both.
 *
 * @param {number} ms
 * @param {AbortSignal|undefined} signal  must not have aborted yet
 * @param {() => void} reaction
 * @returns {() => void}
 */
export function afterOrOnAbort(ms, signal, reaction) {
  const timer = setTimeout(reaction, ms);
  if (!signal) return () => clearTimeout(timer);
  const all = reactions.get(signal) ?? new Set();
  if (all.size === 0) {
    reactions.set(signal, all);
    signal.addEventListener('abort', react);
  }
  all.add(reaction);
  return () => {
    clearTimeout(timer);
    all.delete(reaction);
    if (all.size === 0) signal.removeEventListener('abort', react);
  };
}

/**
 * Waits for a time, or until a signal aborts. It never rejects.
 *
 * @param {number} ms @param {AbortSignal} [signal]
 * @returns {Promise<void>}
 */
export async function pause(ms, signal) {
  if (signal?.aborted) return;
  await new Promise((resolve) => {
    const cancel = afterOrOnAbort(ms, signal, () => {
      cancel();
      resolve(undefined);
    });
  });
}
