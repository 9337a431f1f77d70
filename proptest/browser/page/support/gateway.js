import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort, newFolder, Program, until, USHER } from '../../harness/index.js';

/** @param {import('../../harness/index.js').Scope} t @param {import('../../harness/index.js').Server} node @param {string} name @param {string[]} [flags] */
export async function startGateway(t, node, name, flags = []) {
  const [address, admin, keyFile] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`, join(newFolder(), 'key')];
  writeFileSync(keyFile, (await node.createKey('gateway', { name })).secret, { mode: 0o600 });
  const listeners = ['--listen', address, '--admin-listen', admin];
  const { kill } = new Program(USHER, ['gateway', '--upstream', node.base, '--key-file', keyFile, ...listeners, ...flags]);
  t.after(kill);
  await until('the gateway to be ready', () => fetch(`http://${admin}/readyz`).then(({ ok }) => ok, () => false));
  return { address, kill, hasWebsocket: async () => /^usher_live_connections [1-9]/m.test(await (await fetch(`http://${admin}/metrics`)).text()) };
}
