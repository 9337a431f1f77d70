// Builds ../dist from src and public, the dist of usher demo from src/demo, and generated from the API's description and
// internal/keyboard.
//
//   node build.js [DIR]    DIR replaces ../dist, and DIR-demo the demo's
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import esbuild from 'esbuild';
import openapiTS, { astToString } from 'openapi-typescript';

const app = import.meta.dirname;
const out = resolve(process.argv[2] ?? join(app, '../dist'));
const demoOut = process.argv[2] ? `${out}-demo` : join(app, '../../../cmd/usher/internal/tools/demo/dist');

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

/** The preview is in English, so nothing loads the buyers' other languages. esbuild would still give each a chunk. @type {esbuild.Plugin} */
const withoutBuyersLanguages = {
  name: "without the buyers' languages",
  setup(build) {
    build.onResolve({ filter: /^\.\/\w+\.js$/ }, ({ kind, resolveDir }) => (kind === 'dynamic-import' && /[\\/]web[\\/]static[\\/]texts$/.test(resolveDir) ? { external: true } : undefined));
  },
};

/** The same for the designer's element. It must have no external import, since a site's own bundler would try to resolve that. @type {esbuild.Plugin} */
const emptyBuyersLanguages = {
  name: "empty buyers' languages",
  setup(build) {
    build.onLoad({ filter: /[\\/]web[\\/]static[\\/]texts[\\/]\w\w\.js$/ }, ({ path }) => (basename(path) === 'en.js' ? undefined : { contents: 'export default {};' }));
  },
};

/** Returns the folders of the packages that are in the bundles. @param {string[]} inputs */
const packagesOf = (inputs) => [...new Set(inputs.flatMap((input) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? []))].sort();

/** Returns the licences of the packages that are in the bundles. @param {string[]} inputs */
function licences(inputs) {
  return packagesOf(inputs).map((folder) => {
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

/** Copies the keyboard layouts that the server can undo, for doors that are offline. */
function writeKeyboardTables() {
  const source = ['keyboard.go', 'layouts.go'].map((name) => readFileSync(join(app, '../../../internal/keyboard', name), 'utf8')).join('');
  const text = (/** @type {string} */ name) => new RegExp(`^const ${name} = .(.*).$`, 'm').exec(source)[1];
  const list = (/** @type {string} */ name) => [...new RegExp(`^var ${name} = [^]*?^}`, 'm').exec(source)[0].matchAll(/`(.*)`/g)].map(([, layout]) => layout);
  writeFileSync(join(app, 'generated/keyboard.json'), JSON.stringify({ header: text('header'), alphabet: text('alphabet'), layouts: list('layouts'), shiftLocked: list('shiftLocked') }));
}

/** Returns a hash of built files. @param {string[]} names */
const hashOf = (names) => names.reduce((hash, name) => hash.update(readFileSync(join(out, name))), createHash('sha256')).digest('hex').slice(0, 16);

const WASM = 'node_modules/zxing-wasm/dist/reader/zxing_reader.wasm';

/** The package's own licence does not cover the library that it compiles. */
const WASM_LICENCE = `zxing-cpp, https://github.com/zxing-cpp/zxing-cpp, and zxing-wasm's bindings for it, in decoder.wasm (Apache-2.0)\n\n${readFileSync(join(app, 'licenses/Apache-2.0.txt'), 'utf8').trim()}\n`;

/** Builds the QR decoder, which only the door's camera loads. Its script and its WebAssembly must be of one release. */
async function buildDecoder() {
  const built = await esbuild.build({ ...BUNDLE, entryPoints: { decoder: 'src/door/decoder.ts' }, format: 'esm', outdir: out, metafile: true });
  cpSync(join(app, WASM), join(out, 'decoder.wasm'));
  const version = hashOf(['decoder.js', 'decoder.wasm']);
  return { inputs: [...Object.keys(built.metafile.inputs), WASM], urls: { script: `/console/decoder.js?v=${version}`, wasm: `/console/decoder.wasm?v=${version}` } };
}

/**
 * Makes a chunk take its imports from the console that is running. A static import cannot, since the server puts a version into the
 * console's URL, and another URL would start another console. The values are copied, so the console must not use `export let`.
 *
 * @param {string} script @param {string} chunk  the name that esbuild has given the console
 */
function linkToConsole(script, chunk) {
  const [statement, names] = new RegExp(String.raw`^import\{([^}]*)\}from"\./${chunk}";`).exec(script) ?? [];
  if (!statement || script.includes(chunk, statement.length)) throw new Error(`expected one import of ${chunk}, at the start of its sibling`);
  return `const{${names.replaceAll(' as ', ':')}}=await import(document.querySelector('script[src*="/console/console.js"]').src);${script.slice(statement.length)}`;
}

/**
 * Builds console.js, console.css with the styles of all screens, and drawing-HASH.js, which is loaded on demand. The hash covers both
 * scripts, so a console never gets another release's. console.js alone starts the console, and has no hash in its name, so that any
 * node can serve it during a rolling upgrade.
 *
 * @param {string[]} languages @param {{script: string, wasm: string}} decoder
 */
async function buildConsole(languages, decoder) {
  const define = { LANGUAGES: JSON.stringify(languages), DECODER: JSON.stringify(decoder) };
  const { outputFiles, metafile } = await esbuild.build({ ...BUNDLE, entryPoints: { console: 'src/main.tsx' }, format: 'esm', splitting: true, outdir: out, write: false, metafile: true, plugins: [stylesAsText, withoutBuyersLanguages], define });
  const files = new Map(outputFiles.map(({ path, text }) => [basename(path), text]));
  const [shared, entry, drawing, ...others] = [...files.keys()].filter((name) => name.endsWith('.js')).sort();
  if (others.length > 0 || !drawing?.startsWith('drawing-') || files.get(entry).trim() !== `import"./${shared}";`) throw new Error(`only src/charts/drawing.ts may be split off, and it must import src/main.tsx: ${[...files.keys()].join(' ')}`);
  const inputs = Object.keys(metafile.inputs);
  const mutable = inputs.filter((input) => /\.[jt]sx?$/.test(input) && !input.includes('node_modules') && /^export (let|var) /m.test(readFileSync(join(app, input), 'utf8')));
  if (mutable.length > 0) throw new Error(`the designer would not see an exported variable change. Export a signal or a function in ${mutable.join(', ')}`);
  writeFileSync(join(out, 'console.js'), files.get(shared));
  writeFileSync(join(out, 'console.css'), files.get('console.css'));
  writeFileSync(join(out, drawing), linkToConsole(files.get(drawing), shared));
  return inputs;
}

/** Modules that change the page, or use the console's session or storage. Loading the designer must leave other sites' pages alone. */
const CONSOLE_ONLY = /node_modules\/wouter|^src\/(session|shell)\/|^src\/api\/(client|credentials|usher)\.ts$|^src\/ui\/(theme\.ts|Page\.tsx|Toasts\.tsx)$/;

/**
 * Adapts the console's minified styles to a shadow root. The element's frame takes the place of the page, and its width that of the
 * window. A rem is at least 16 px, because many sites make theirs 10.
 *
 * @param {string} css
 */
function forShadowRoot(css) {
  return css
    .replace(/:root\b|(?<=^|[{},])body(?=[{,])/g, '.frame')
    .replace(/@media ?(\((?:m(?:in|ax)-)?width[^)]*\))\{/g, '@container $1{')
    .replace(/@(?:media|container)[^{]*|(-?\d*\.?\d+)rem\b/g, (query, rems) => (rems ? `calc(${rems}*max(1rem,16px))` : query.replace(/([\d.]+)rem/g, (_, n) => `${16 * n}px`)));
}

/** Builds <usher-chart-designer>, with its styles in the script. @param {string[]} languages */
async function buildDesigner(languages) {
  const define = { LANGUAGES: JSON.stringify(languages) };
  const { outputFiles, metafile } = await esbuild.build({ ...BUNDLE, entryPoints: { designer: 'src/designer/element/main.tsx' }, format: 'esm', outdir: out, write: false, metafile: true, plugins: [stylesAsText, emptyBuyersLanguages], define });
  const strays = Object.entries(metafile.inputs).flatMap(([input, { imports }]) => imports.filter(({ path }) => CONSOLE_ONLY.test(path) && !CONSOLE_ONLY.test(input)).map(({ path }) => `${input} imports ${path}`));
  if (strays.length > 0) throw new Error(`designer.js must not contain the console's own modules. Import controls from their files, and calls from api/connect.\n${strays.join('\n')}`);
  const text = (/** @type {string} */ extension) => outputFiles.find(({ path }) => path.endsWith(extension)).text;
  writeFileSync(join(out, 'designer.js'), `const STYLES=${JSON.stringify(forShadowRoot(text('.css')))};${text('.js')}`);
  cpSync(join(app, '../../web/designer/element.d.ts'), join(out, 'designer.d.ts'));
  return Object.keys(metafile.inputs);
}

/** Builds the service worker, last. It changes with any file, which is how browsers notice a release. @param {string[]} files  to keep besides the page's own */
function buildWorker(files) {
  const hash = hashOf(readdirSync(out, { recursive: true, encoding: 'utf8' }).filter((name) => name.includes('.')).sort());
  return esbuild.build({ ...BUNDLE, entryPoints: { worker: 'src/door/worker.ts' }, outdir: out, define: { RELEASE: JSON.stringify({ hash, files }) } });
}

/**
 * Builds the engine panel of usher demo, and the styles of its banner and of the console's link back. The binary's list of
 * licences is made from the console's, so the panel may bundle no other package.
 *
 * @param {string[]} consoleInputs
 */
async function buildDemo(consoleInputs) {
  const entryPoints = { panel: 'src/demo/main.tsx', map: 'src/demo/map.css', banner: 'src/demo/banner.css', console: 'src/demo/console.css' };
  rmSync(demoOut, { recursive: true, force: true });
  const { metafile } = await esbuild.build({ ...BUNDLE, entryPoints, format: 'esm', outdir: demoOut, metafile: true });
  const inputs = Object.keys(metafile.inputs);
  const unlisted = packagesOf(inputs).filter((folder) => !packagesOf(consoleInputs).includes(folder));
  if (unlisted.length > 0) throw new Error(`the demo's panel may bundle only packages that the console has: ${unlisted.join(' ')}`);
  writeFileSync(join(demoOut, 'licenses.txt'), licences(inputs));
}

await writeApiTypes();
writeKeyboardTables();
rmSync(out, { recursive: true, force: true });
cpSync(join(app, 'public'), out, { recursive: true });
const languages = readdirSync(join(app, 'texts')).filter((name) => name.endsWith('.json')).map((name) => name.replace('.json', ''));
const decoder = await buildDecoder();
const inputs = [...new Set([...(await buildConsole(languages, decoder.urls)), ...(await buildDesigner(languages))])];
writeFileSync(join(out, 'licenses.txt'), [licences([...inputs, ...decoder.inputs]), WASM_LICENCE].join('\n----\n\n'));
mkdirSync(join(out, 'texts'));
writeFileSync(join(out, 'texts/en.json'), `${JSON.stringify(englishTexts(inputs), null, 1)}\n`);
for (const language of languages) cpSync(join(app, `texts/${language}.json`), join(out, `texts/${language}.json`));
await buildWorker([...Object.values(decoder.urls), '/console/icon.svg', ...languages.map((language) => `/console/texts/${language}.json`)]);
await buildDemo(inputs);
