import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const USAGE = `Usage: node start.js [flags] [-- more flags of usher serve]

  --port N        the shop's port (3000); 0 chooses a free one
  --usher-port N  Usher's port (8080); 0 chooses a free one
  --data DIR      where Usher's data, the keys and the orders are kept (data, beside start.js)
  --usher FILE    the program to run; default: it is built with Go
  --bundle DIR    where a bundler has put page/shop.js; default: the elements are loaded from Usher

With STRIPE_SECRET_KEY (sk_test_…) and STRIPE_PUBLISHABLE_KEY (pk_test_…) buyers can pay by card.`;

/** An error that its reader can fix. It is shown without a stack. */
export class Mistake extends Error {}

/** @typedef {ReturnType<typeof readOptions>} Options */

/** @param {string[]} args @param {NodeJS.ProcessEnv} env */
export function readOptions(args, env) {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const flags = readFlags(args.slice(0, end));
  if (flags.help) {
    console.log(USAGE);
    process.exit(0);
  }
  return {
    port: port('--port', flags.port ?? '3000'),
    usherPort: port('--usher-port', flags['usher-port'] ?? '8080'),
    data: resolve(flags.data ?? fileURLToPath(new URL('../data', import.meta.url))),
    usher: flags.usher,
    bundle: flags.bundle,
    usherFlags: args.slice(end + 1),
    stripe: stripeKeys(env),
  };
}

/** @param {string[]} args */
function readFlags(args) {
  const text = /** @type {const} */ ({ type: 'string' });
  try {
    return parseArgs({ args, options: { port: text, 'usher-port': text, data: text, usher: text, bundle: text, help: { type: 'boolean', short: 'h' } } }).values;
  } catch (error) {
    throw new Mistake(`${/** @type {Error} */ (error).message}\n\n${USAGE}`);
  }
}

/** @param {string} flag @param {string} text */
function port(flag, text) {
  if (!/^\d+$/.test(text) || Number(text) > 65535) throw new Mistake(`${flag} must be a number from 0 to 65535, not "${text}"`);
  return Number(text);
}

/** Rejects live keys: here anybody logs in as anybody, and the sandbox sells seats for nothing. @param {NodeJS.ProcessEnv} env */
function stripeKeys(env) {
  const [secret, publishable] = [env.STRIPE_SECRET_KEY?.trim() ?? '', env.STRIPE_PUBLISHABLE_KEY?.trim() ?? ''];
  if (!secret && !publishable) return undefined;
  if (!/^[sr]k_test_/.test(secret)) throw new Mistake('STRIPE_SECRET_KEY must be a test key of Stripe: sk_test_…');
  if (!publishable.startsWith('pk_test_')) throw new Mistake('STRIPE_PUBLISHABLE_KEY must be a test key of Stripe: pk_test_…');
  return { secret, publishable };
}
