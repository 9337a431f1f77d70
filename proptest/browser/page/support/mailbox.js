import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder, until } from '../../harness/index.js';

/** The mail that a server with `flags` has written. */
export class Mailbox {
  #folder = newFolder();
  #taken = new Set();
  flags = ['--mail', `file://${this.#folder}`, '--mail-from', 'tickets@example.org'];

  /** Waits for a message to an address that matches and was not taken before, and returns the pattern's group. @param {string} to @param {RegExp} pattern */
  #take(to, pattern) {
    return until(`a message to ${to} with ${pattern}`, () => {
      for (const name of readdirSync(this.#folder).filter((each) => each.endsWith('.eml') && !this.#taken.has(each))) {
        const text = readFileSync(join(this.#folder, name), 'utf8').replaceAll('=\r\n', '').replaceAll('=3D', '='); // quoted-printable
        const match = /^To:.*/m.exec(text)?.[0].includes(to) && pattern.exec(text);
        if (!match) continue;
        this.#taken.add(name);
        return match[1];
      }
      return '';
    });
  }

  /** @param {string} to */
  code(to) {
    return this.#take(to, /^\s*(\d{6})\s*$/m);
  }

  /** @param {string} to @param {'order'|'offer'} [kind] */
  link(to, kind = 'order') {
    return this.#take(to, new RegExp(`(http://\\S+#${kind}=[^\\s"<>]+)`));
  }
}
