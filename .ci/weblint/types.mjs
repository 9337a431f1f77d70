// Makes the types that transport/web/types has:
//
//   api.d.ts     of the API, from its description. The client's JSDoc refers to them
//   usher.d.ts   of the client, in one file for programs in TypeScript. Servers have it at /usher.d.ts
//   texts.d.ts   of a catalogue of texts: the keys that a shop can replace
//
// elements.d.ts and react.d.ts there are written by hand.
//
//   node types.mjs DIR   from the project's directory
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { generateDtsBundle } from 'dts-bundle-generator';
import openapiTS, { astToString } from 'openapi-typescript';
import ts from 'typescript';

const HEAD = '// Made by `.ci/run generate`. Do not edit.\n\n';
const here = import.meta.dirname;

/** Returns the types of the API. */
async function apiTypes(description) {
  const types = astToString(await openapiTS(JSON.parse(description, needed), { defaultNonNullable: false }));
  return types
    .replace(/^( *\*) {5}/gm, '$1 ')
    .replaceAll('@description ', '')
    .replace(/ *(\/\*\* @enum \{\w+\} \*\/|\* @enum \{\w+\})\n/g, '');
}

/** Leaves out of the description what types do not need, and links, which lead nowhere in an editor. */
function needed(key, value) {
  if (key === 'example' || key === 'examples' || key === 'requestBody' || (key === 'format' && typeof value === 'string')) return undefined;
  if (key === 'responses') return {}; // the client names the schemas of responses itself
  if (value?.operationId) return { ...value, summary: undefined, description: undefined };
  if (key === 'description' && typeof value === 'string') return value.replace(/\[([^\]]+)\]\([/#][^)]*\)/g, '$1');
  return value;
}

/** Returns the types of the client. */
function clientTypes(api) {
  const work = mkdtempSync(join(tmpdir(), 'usher-types-'));
  try {
    const options = ['--allowJs', '--declaration', '--emitDeclarationOnly', '--target', 'es2022', '--module', 'esnext', '--moduleResolution', 'bundler', '--types', ''];
    execFileSync('node', [join(here, 'node_modules/typescript7/bin/tsc'), ...options, '--rootDir', 'transport/web', '--outDir', work, 'transport/web/static/usher.js'], { stdio: 'inherit' });
    mkdirSync(join(work, 'types'), { recursive: true });
    writeFileSync(join(work, 'types/api.d.ts'), api);
    writeFileSync(join(work, 'tsconfig.json'), JSON.stringify({ compilerOptions: { target: 'es2022', module: 'esnext', moduleResolution: 'bundler', lib: ['es2024', 'dom'], types: [] }, files: ['static/usher.d.ts'] }));
    for (const name of readdirSync(join(work, 'static'), { recursive: true })) {
      const file = join(work, 'static', String(name));
      if (file.endsWith('.d.ts')) writeFileSync(file, withoutInternals(readFileSync(file, 'utf8')));
    }
    const [bundle] = generateDtsBundle([{ filePath: join(work, 'static/usher.d.ts'), output: { noBanner: true, exportReferencedTypes: true } }], { preferredConfigPath: join(work, 'tsconfig.json') });
    return bundle;
  } finally {
    rmSync(work, { recursive: true });
  }
}

/** Leaves out the members of classes that only the client itself uses: those marked @internal. */
function withoutInternals(text) {
  const source = ts.createSourceFile('module.d.ts', text, ts.ScriptTarget.Latest, true);
  const internal = (member) => ts.getJSDocTags(member).some((tag) => tag.tagName.text === 'internal');
  const members = source.statements.filter(ts.isClassDeclaration).flatMap((type) => type.members.filter(internal));
  return members.reduceRight((rest, member) => rest.slice(0, member.getFullStart()) + rest.slice(member.end), text);
}

/** Returns the type of a catalogue. */
async function textTypes() {
  const { default: english } = await import(pathToFileURL('transport/web/static/texts/en.js').href);
  return `import type { Text } from './elements.js';

export type TextKey =
${Object.keys(english).map((key) => `  | '${key}'`).join('\n')};

declare const texts: Record<TextKey, Text>;
export default texts;
`;
}

const [folder = 'transport/web/types'] = process.argv.slice(2);
const api = HEAD + (await apiTypes(readFileSync('transport/apidocs/openapi.json', 'utf8')));
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'api.d.ts'), api);
writeFileSync(join(folder, 'usher.d.ts'), HEAD + clientTypes(api));
writeFileSync(join(folder, 'texts.d.ts'), HEAD + (await textTypes()));
