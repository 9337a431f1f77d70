/** It does not begin with `usher.`, so forgetOtherBuyer does not reach these entries from outside. */
const PREFIX = 'usher:guest:';

/**
 * Returns the guests' part of a storage. A shop's buyer is a guest in a tab that has no token, or none yet, and must not lose their
 * holds, payment or place in the queue by that. `storage` events have the keys with the prefix.
 *
 * @param {Storage} store @returns {Storage} without `clear`. `key` returns '' for the entries of others
 */
export function guestStore(store) {
  return /** @type {Storage} */ ({
    get length() {
      return store.length;
    },
    key: (i) => (store.key(i)?.startsWith(PREFIX) ? store.key(i).slice(PREFIX.length) : ''),
    getItem: (key) => store.getItem(PREFIX + key),
    setItem: (key, value) => store.setItem(PREFIX + key, value),
    removeItem: (key) => store.removeItem(PREFIX + key),
  });
}
