// These values of the header Usher-Cluster are not names.
const ANY = 'any'; // in a request, accepts every cluster
const LIVE = 'live'; // in a request, accepts every cluster but an isolated copy
const UNNAMED = 'unnamed'; // in a response, the server cannot name its cluster

/**
 * Keeps a client to one cluster. Each request has the cluster's name, and a server refuses it unless it is in that cluster, or in one
 * that has replaced it.
 */
export class Identity {
  #size;
  /** The servers that have refused LIVE. @type {Set<object>} */
  #isolated = new Set();

  /** @param {number} size  the number of the client's servers. Whoever names only one means it, even if it is a copy */
  constructor(size) {
    this.#size = size;
    /** The header's value in requests. */
    this.wanted = size === 1 ? ANY : LIVE;
  }

  /**
   * Takes the name in the response to an accepted request. The name changes when a restored cluster has replaced the old one, which
   * refuses the new name.
   *
   * @param {string} asked  `wanted` when the request began
   * @param {string} [name]
   */
  learn(asked, name) {
    if (name && name !== UNNAMED && this.wanted === asked) this.wanted = name;
  }

  /** Lets the client use an isolated copy once all its servers have turned out to be in one, as in a rehearsal. @param {object} server */
  noteRefusal(server) {
    if (this.wanted !== LIVE) return;
    this.#isolated.add(server);
    if (this.#isolated.size === this.#size) this.wanted = ANY;
  }
}
