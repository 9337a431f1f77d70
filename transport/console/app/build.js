// Builds ../dist from src and public, and generated/api.d.ts from the API's description.
//
//   node build.js [DIR]    DIR replaces ../dist
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import esbuild from 'esbuild';
import openapiTS, { astToString } from 'openapi-typescript';

const app = dirname(fileURLToPath(import.meta.url));
const out = resolve(process.argv[2] ?? join(app, '../dist'));

/** For all browsers that have been current since 2023. @satisfies {esbuild.BuildOptions} */
const BUNDLE = { bundle: true, minify: true, charset: 'utf8', target: ['es2022', 'chrome112', 'firefox117', 'safari16.5'], absWorkingDir: app, logLevel: 'warning' };

/** The modules of the buyers' page import their stylesheets as text, for their shadow roots. @type {esbuild.Plugin} */
const stylesAsText = {
  name: 'styles as text',
  setup(build) {
    build.onLoad({ filter: /[\\/]web[\\/]static[\\/].*\.css$/ }, async ({ path }) => {
      const { outputFiles } = await esbuild.build({ ...BUNDLE, entryPoints: [path], write: false });
      return { contents: outputFiles[0].text, loader: 'text' };
    });
  },
};

/** Returns the licences of the packages that are in the bundles. @param {string[]} inputs */
function licences(inputs) {
  const folders = new Set(inputs.flatMap((input) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? []));
  return [...folders].sort().map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(resolve(app, folder, 'package.json'), 'utf8'));
    const file = readdirSync(resolve(app, folder)).find((entry) => /^licen[cs]e/i.test(entry));
    return `${name} ${version} (${license})\n\n${file ? readFileSync(resolve(app, folder, file), 'utf8').replaceAll('\r', '').trim() : ''}\n`;
  }).join('\n----\n\n');
}

/** Returns the catalogue that translators begin with: every text that the sources pass to `t` or `plural`. @param {string[]} inputs */
function englishTexts(inputs) {
  const quoted = String.raw`'((?:[^'\\]|\\.)*)'`;
  const calls = new RegExp(String.raw`\bt\(\s*${quoted}|\bplural\(\s*${quoted},\s*${quoted}`, 'g');
  const plain = (/** @type {string} */ text) => text.replace(/\\(.)/g, '$1');
  const found = inputs.filter((input) => /^src\/.*\.tsx?$/.test(input)).flatMap((input) => [...readFileSync(join(app, input), 'utf8').matchAll(calls)]);
  const entries = found.map(([, text, one, other]) => (text ? [plain(text), plain(text)] : [plain(other), { one: plain(one), other: plain(other) }]));
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : Number(a > b))));
}

async function writeApiTypes() {
  const description = JSON.parse(readFileSync(join(app, '../../apidocs/openapi.json'), 'utf8'));
  mkdirSync(join(app, 'generated'), { recursive: true });
  writeFileSync(join(app, 'generated/api.d.ts'), astToString(await openapiTS(description, { defaultNonNullable: false })));
}

await writeApiTypes();
rmSync(out, { recursive: true, force: true });
cpSync(join(app, 'public'), out, { recursive: true });
const languages = readdirSync(join(app, 'texts')).filter((name) => name.endsWith('.json')).map((name) => name.replace('.json', ''));
const { metafile } = await esbuild.build({
  ...BUNDLE,
  entryPoints: { console: 'src/main.tsx' },
  format: 'esm',
  outdir: out,
  metafile: true,
  plugins: [stylesAsText],
  define: { LANGUAGES: JSON.stringify(languages) },
});
const inputs = Object.keys(metafile.inputs);
writeFileSync(join(out, 'licenses.txt'), licences(inputs));
mkdirSync(join(out, 'texts'));
writeFileSync(join(out, 'texts/en.json'), `${JSON.stringify(englishTexts(inputs), null, 1)}\n`);
for (const language of languages) cpSync(join(app, `texts/${language}.json`), join(out, `texts/${language}.json`));
