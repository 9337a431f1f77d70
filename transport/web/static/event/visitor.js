/**
 * Takes the buyer's token out of the page's address (`#token=…`), so that it does not end up in copied links. It is kept until the tab
 * is closed: a reload finds it again, and the next person at a shared computer does not.
 *
 * @param {Storage} session  storage of this tab
 * @param {string} [name]  of another secret in the address
 * @param {string} [key]   under which it is stored
 * @returns {string} the token; '' without one
 */
export function takeToken(session, name = 'token', key = 'usher.token') {
  const { pathname, search, hash } = globalThis.location;
  const given = new URLSearchParams(hash.slice(1));
  const token = given.get(name);
  if (token === null) return session.getItem(key) ?? '';
  given.delete(name);
  history.replaceState(history.state, '', pathname + search + (given.size ? `#${given}` : ''));
  try {
    session.setItem(key, token);
  } catch {
    // Storage is full: the token lasts as long as the page.
  }
  return token;
}

/** Who is viewing the page, and what they may do. */
export class Visitor {
  constructor() {
    /**
     * - `free`   the server has no keys, so everybody may buy
     * - `buyer`  they have a token, from the shop or from guest checkout
     * - `unconfirmed`  they may choose, and get a token once they have confirmed an e-mail address
     * - `guest`  they may only look
     * - `ended`  their token has ended
     *
     * @type {"free"|"buyer"|"unconfirmed"|"guest"|"ended"}
     */
    this.state = 'free';
    /** The holder whom the token names; '' without one. */
    this.holderId = '';
    this.onEnd = () => {};
    /** Why guest checkout has given them no token, as a sentence; '' otherwise. */
    this.refusal = '';
  }

  /**
   * Asks the server which identity it has authenticated.
   *
   * @param {import('../usher.js').Usher} usher @param {string} eventId
   * @param {() => boolean} [hadToken]  false if what the page gave was no buyer's token, such as the text of a 401
   */
  async learn(usher, eventId, hadToken = () => true) {
    const caller = await usher.caller().catch((error) => {
      if (error.code === 'unauthenticated') return null; // end() was called
      throw error;
    });
    if (!caller && !hadToken()) {
      console.warn('usher: the server rejected the token, which is not a JWT. A token function should throw if its response is not ok');
      this.state = 'guest';
    }
    if (!caller) return this.end();
    const { trusted, role, holder_id = '', events = [], venues = [] } = caller;
    const here = (!events.length || events.includes(eventId)) && (!venues.length || venues.includes(eventId.split(':')[0]));
    this.state = trusted ? 'free' : role === 'buyer' && here ? 'buyer' : 'guest';
    this.holderId = holder_id;
  }

  /** The token has expired, and only the shop can issue another one. */
  end() {
    if (this.state === 'ended' || this.state === 'guest') return;
    this.state = 'ended';
    this.onEnd();
  }

  /** Whether the page offers to buy. */
  get mayBuy() {
    return this.isHolder || this.state === 'unconfirmed';
  }

  /** Whether the server takes their requests. */
  get isHolder() {
    return this.state === 'free' || this.state === 'buyer';
  }

  /** Only the box office cancels what was bought with a token. */
  get mayCancel() {
    return this.state === 'free';
  }
}
