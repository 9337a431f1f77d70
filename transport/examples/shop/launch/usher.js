// Sets Usher up for the shop: its flags, the secret of webhooks, and the shop's key.
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Mistake } from './options.js';
import { launch, run } from './programs.js';

export const VENUE = 'metalist';

const OWNER_ONLY = { mode: 0o600 };

/**
 * Starts Usher, and returns its addresses once it serves.
 *
 * @param {string} program
 * @param {string} origin  the shop's
 * @param {import('./options.js').Options} options
 * @param {(error: Mistake) => void} onEnd
 * @returns {Promise<{base: string, operations: string}>}
 */
export async function runUsher(program, origin, options, onEnd) {
  const usher = await launch(program, [
    'serve', '--data', join(options.data, 'usher-data'), '--listen', `127.0.0.1:${options.usherPort}`, '--admin-listen', '127.0.0.1:0', '--log-level', 'error',
    '--allowed-origin', origin,
    '--hook', `${origin}/webhook`, '--hook-secret-file', hookSecret(options.data).file,
    ...paymentFlags(options),
    ...options.usherFlags,
  ]);
  let portInUse = false;
  createInterface(usher.stderr).on('line', (line) => {
    portInUse ||= line.includes(`:${options.usherPort} is in use`); // Usher's own advice names a flag that this command does not have
    if (!portInUse) console.error(line);
  });
  usher.on('close', () => onEnd(new Mistake(portInUse ? `port ${options.usherPort} is in use. Choose another one with --usher-port` : 'Usher has ended')));
  return new Promise((resolve) => {
    createInterface(usher.stdout).on('line', (line) => {
      const [, base, operations] = /serving (\S+)\/ \(operations (\S+)\/\)/.exec(line) ?? [];
      if (base) resolve({ base, operations });
    });
  });
}

/** The method `external` is for the shop's invoices. @param {import('./options.js').Options} options */
function paymentFlags({ stripe, data }) {
  if (!stripe) return ['--payments', 'sandbox,external'];
  const file = join(data, 'stripe.key');
  writeFileSync(file, stripe.secret, OWNER_ONLY);
  return ['--payments', 'sandbox,external,stripe', '--stripe-key-file', file];
}

/** Returns the secret with which Usher signs webhooks, and creates it on the first start. @param {string} data */
export function hookSecret(data) {
  const file = join(data, 'hook.secret');
  if (!existsSync(file)) writeFileSync(file, `whsec_${randomBytes(32).toString('base64')}`, OWNER_ONLY);
  return { file, text: readFileSync(file, 'utf8') };
}

/**
 * Returns the shop's key, and creates it on the first start. Usher shows a key's secrets only once, so they are kept in a file.
 *
 * @param {string} program @param {string} operations @param {string} data
 * @returns {Promise<import('@usherhq/usher/backend').NewKey>}
 */
export async function shopKey(program, operations, data) {
  const file = join(data, 'key.json');
  if (!existsSync(file)) {
    writeFileSync(file, await run(program, ['key', 'create', '--admin', operations, '--name', 'sample-shop', '--role', 'shop', '--venue', VENUE, '--json']), OWNER_ONLY);
  }
  return JSON.parse(readFileSync(file, 'utf8'));
}
