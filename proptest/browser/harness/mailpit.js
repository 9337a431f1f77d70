import assert from 'node:assert/strict';
import { join } from 'node:path';
import { newFolder, Program } from './program.js';
import { freePort } from './site.js';
import { until } from './wait.js';

/**
 * A message, as Mailpit has parsed it.
 *
 * @typedef {{Name: string, Address: string}} Mailbox
 * @typedef {{ID: string, From: Mailbox, ReplyTo: Mailbox[], Subject: string, Text: string, HTML: string, Attachments: {ContentType: string}[]}} Message
 */

/** A real SMTP server on loopback, which keeps what it receives. It rejects recipients outside example.org with 550. */
export class Mailpit {
  /** The origin of its API. */
  base = '';
  /** The value of `--mail`. */
  smtp = '';

  /** @param {import('./index.js').Scope} t */
  static async start(t) {
    const [web, smtp] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const program = new Program('mailpit', [
      '--listen', web, '--smtp', smtp, '--database', join(newFolder(), 'mail.db'),
      '--disable-version-check', '--smtp-disable-rdns', '--smtp-allowed-recipients', '(?i)@example\\.org$',
    ]);
    t.after(program.kill);
    await program.prints(/\[smtpd\] starting/);
    await until('Mailpit to be ready', () => fetch(`http://${web}/readyz`).then(({ ok }) => ok, () => false));
    return Object.assign(new Mailpit(), { base: `http://${web}`, smtp: `smtp://${smtp}` });
  }

  /** The flags that make Usher send its mail here. */
  get flags() {
    return ['--mail', this.smtp, '--mail-from', 'tickets@example.org'];
  }

  /** @param {string} path */
  async #read(path) {
    const response = await fetch(`${this.base}/api/v1${path}`);
    assert.ok(response.ok, path);
    return response.json();
  }

  /** Waits for the nth message to an address, and fails if there are more. @param {string} address @returns {Promise<Message>} */
  async receives(address, nth = 1) {
    const newestFirst = await until(`message ${nth} to ${address}`, async () => {
      const own = (await this.#read('/messages?limit=1000')).messages.filter(({ To }) => To.some(({ Address }) => Address.toLowerCase() === address));
      return own.length >= nth && own;
    });
    assert.equal(newestFirst.length, nth, newestFirst.map(({ Subject }) => Subject).join('\n'));
    return this.#read(`/message/${newestFirst[0].ID}`);
  }

  /** Returns the address of a page that shows a message's HTML with its embedded images. @param {Message} message */
  pageOf({ ID }) {
    return `${this.base}/view/${ID}.html`;
  }
}

/** Returns the first link in a message's text that contains `part`. @param {Message} message @param {string} part */
export const linkIn = ({ Text }, part) => Text.match(/https?:\/\/\S+/g)?.find((link) => link.includes(part)) ?? assert.fail(`no link with ${part} in:\n${Text}`);
