// The package in plain Node, as a server uses it that renders pages.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { folderInProject, installed, REPOSITORY } from './support/index.js';

/** A name that each entry exports. */
const ENTRIES = { '': 'Usher', '/elements': 'UsherSeatMap', '/backend': 'Backend', '/react': 'SeatMap', '/designer': 'loadDesigner' };

function importAll(project, entries) {
  const program = entries.map((entry) => `import { ${ENTRIES[entry]} } from '@usherhq/usher${entry}';`).join('');
  execFileSync(process.execPath, ['--input-type=module', '-e', program], { cwd: project, timeout: 20_000 });
}

/** Installs the repository's directory into an empty project. That is below this one, and so finds React. */
function installFolder(...flags) {
  const project = folderInProject();
  writeFileSync(join(project, 'package.json'), '{}');
  execFileSync('npm', ['install', '--offline', ...flags, join(REPOSITORY, 'transport/web')], { cwd: project });
  const { packages } = JSON.parse(readFileSync(join(project, 'package-lock.json'), 'utf8'));
  assert.deepEqual(Object.keys(packages).filter((path) => path.startsWith('node_modules/')), ['node_modules/@usherhq/usher'], 'it has no dependencies');
  return project;
}

test('Node imports every entry of the packed package', () => importAll('.', Object.keys(ENTRIES)));

// Vite's template has this lib.
test('the types compile with lib ES2020, and without skipLibCheck', () => {
  const types = ['usher', 'elements', 'texts'].map((name) => `node_modules/@usherhq/usher/types/${name}.d.ts`);
  const options = ['--ignoreConfig', '--noEmit', '--strict', '--lib', 'es2020,dom', '--target', 'es2020', '--module', 'esnext', '--moduleResolution', 'bundler', '--typeRoots', 'none'];
  const { status, stdout } = spawnSync('node_modules/.bin/tsc', [...options, ...types, 'node_modules/@usherhq/usher/designer/index.d.ts'], { encoding: 'utf8' });
  assert.equal(status, 0, stdout);
});

test('the folder installs as a copy', () => importAll(installFolder('--install-links'), Object.keys(ENTRIES)));

// Node looks for React from the place that a link leads to, so that entry needs a copy.
test('the folder installs as a link', () => importAll(installFolder(), ['', '/elements', '/backend', '/designer']));

test('on a server, loading the designer does nothing', async () => {
  const { loadDesigner } = await installed('@usherhq/usher/designer');
  assert.equal(await loadDesigner('http://127.0.0.1'), undefined);
});

test('a server renders the React components, without the token', async () => {
  const [{ createElement }, { renderToString }] = await Promise.all(['react', 'react-dom/server'].map(installed));
  const { SeatMap, Queue, Checkout, Tickets } = await installed('@usherhq/usher/react');
  for (const [tag, component] of Object.entries({ 'usher-seat-map': SeatMap, 'usher-queue': Queue, 'usher-checkout': Checkout, 'usher-tickets': Tickets })) {
    const markup = renderToString(createElement(component, { server: 'https://tickets.example.com', event: 'hall:2030-05-01', token: 'secret' }));
    assert.ok(markup.startsWith(`<${tag}`), markup);
    assert.doesNotMatch(markup, /secret/);
  }
});
