// Runs child processes, and makes sure that none of them outlives the shop.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Mistake } from './options.js';

const SHOP = fileURLToPath(new URL('..', import.meta.url));
const REPOSITORY = fileURLToPath(new URL('../../../..', import.meta.url));

/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set();
process.on('exit', () => running.forEach((child) => child.kill())); // also after a crash

/**
 * @param {string} program
 * @param {string[]} args
 * @param {{cwd?: string, missing?: string}} [o]  `missing`: what to say if there is no such program
 */
export async function launch(program, args, { cwd, missing = `${program} was not found` } = {}) {
  // Usher reads its flags from USHER_… too, and those in the user's shell are meant for another server.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('USHER_')));
  const child = spawn(program, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  if (child.pid) running.add(child.on('exit', () => running.delete(child)));
  await once(child, 'spawn').catch((error) => {
    throw new Mistake(error.code === 'ENOENT' ? missing : `${program} cannot be run (${error.code})`);
  });
  return child;
}

/** Runs a command to completion, and returns its output. @param {Parameters<typeof launch>} call */
export async function run(...call) {
  const child = await launch(...call);
  let [printed, complaints] = ['', ''];
  child.stdout.on('data', (text) => (printed += text));
  child.stderr.on('data', (text) => (complaints += text));
  const [status] = await once(child, 'close');
  if (status !== 0) throw new Mistake(`${call[0]} ${call[1][0]} failed:\n${complaints.trim()}`);
  return printed;
}

/** Stops all child processes, and waits for them to exit. @param {number} timeout  how long they may take to end by themselves, milliseconds */
export async function stopPrograms(timeout) {
  await Promise.all([...running].map(async (child) => {
    const ended = once(child, 'exit');
    await Promise.race([ended, sleep(timeout).then(() => child.kill())]);
    await ended;
  }));
}

export async function installPackage() {
  try {
    createRequire(import.meta.url).resolve('@usherhq/usher/backend');
  } catch {
    await run('npm', ['install'], { cwd: SHOP, missing: 'npm is not installed. It comes with Node, or as the package npm of your system' });
  }
}

/** Builds at every start, so that the binary matches the sources. Go caches what has not changed. @param {string} file */
export async function buildUsher(file) {
  console.log('shop: building Usher; the first time takes a minute or two');
  await run('go', ['build', '-o', file, './cmd/usher'], { cwd: REPOSITORY, missing: 'Go is not installed. Install Go 1.27 or later, or name a built program with --usher' });
  return file;
}
