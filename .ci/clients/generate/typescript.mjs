// Generates calls.js and index.d.ts of transport/web/backend. The schemas are not repeated: transport/web/types/usher.d.ts has them.
//
//   node typescript.mjs DESCRIPTION DIR   from the project's directory
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { astToString, transformSchemaObject } from 'openapi-typescript';
import ts from 'typescript';

const HEAD = '// Made by `.ci/run generate`. Do not edit.\n\n';
const JSON_TYPE = 'application/json';
/** The hand-written files that the package's types are made from. Those that they import are only checked. */
const HAND_WRITTEN = ['connection', 'token', 'webhook'].map((name) => `transport/web/backend/${name}.js`);

const [file, folder] = process.argv.slice(2);
const description = JSON.parse(readFileSync(file, 'utf8'));
const resolve = (ref) => ref.split('/').slice(1).reduce((at, name) => at[name], description);

/** Returns a schema as a type, on one line. */
function typeOf(schema) {
  const node = transformSchemaObject(schema, { path: '#', ctx: { discriminators: { objects: {}, refsHandled: [] }, injectFooter: [], emptyObjectsUnknown: true, resolve } });
  return astToString(node, { formatOptions: { removeComments: true } }).replace(/components\["schemas"\]\["(\w+)"\]/g, '$1').replace(/\s+/g, ' ').trim();
}

/** Returns the code and the declaration of one call's method. */
function method(verb, path, operation) {
  const name = operation.operationId;
  const parameters = (operation.parameters ?? []).map((p) => (p.$ref ? resolve(p.$ref) : p));
  const ids = [...path.matchAll(/{(\w+)}/g)].map((match) => match[1]);
  const keyed = parameters.some((p) => p.name === 'Idempotency-Key' && !p['x-no-retry']);
  const bodies = operation.requestBody?.content;
  const fileType = ['application/octet-stream', 'text/csv'].find((type) => bodies?.[type]);
  const answers = Object.entries(operation.responses).filter(([status]) => status.startsWith('2')).map(([, answer]) => answer.content);
  const isFile = answers.some((content) => content && !content[JSON_TYPE]);
  const hasOtherForms = !isFile && answers.some((content) => Object.keys(content ?? {}).length > 1);

  const target = ids.length > 0 ? `\`${path.replace(/{(\w+)}/g, (_, id) => `\${segment('${id}', ${id})}`)}\`` : `'${path}'`;
  const call = [bodies && 'body', keyed && 'keyed: true', fileType && `fileType: '${fileType}'`, operation['x-combined'] && `combined: '${name}'`].filter(Boolean).join(', ');
  const sent = isFile ? `download(${target}, o)` : `call('${verb}', ${target}, o${call && `, { ${call} }`})`;
  const code = `  async ${name}(${[...ids, ...(bodies ? ['body'] : []), 'o'].join(', ')}) { return this.${sent}; }`;

  const query = parameters.filter((p) => p.in === 'query');
  const queryType = hasOtherForms && query.some((p) => p.name === 'format') ? `Omit<Query<"${name}">, "format">` : `Query<"${name}">`;
  const args = [
    ...ids.map((id) => `${id}: string`),
    ...(bodies ? [`body: ${[bodies[JSON_TYPE] && typeOf(bodies[JSON_TYPE].schema), fileType && 'string | Uint8Array'].filter(Boolean).join(' | ')}`] : []),
    `o${query.some((p) => p.required) ? '' : '?'}: ${keyed ? 'WriteOptions' : 'CallOptions'}${query.length > 0 ? ` & ${queryType}` : ''}`,
  ];
  const result = isFile ? 'Response' : [...new Set(answers.map((content) => (content ? typeOf(content[JSON_TYPE].schema) : 'void')))].join(' | ');
  return { code, declaration: `    /** ${operation.summary}: \`${verb} ${path}\` */\n    ${name}(${args.join(', ')}): Promise<${result}>;` };
}

/** Checks the hand-written files, and returns the declarations that their JSDoc gives. */
function handWritten() {
  const program = ts.createProgram(HAND_WRITTEN, {
    allowJs: true, checkJs: true, strict: true, declaration: true, emitDeclarationOnly: true, skipLibCheck: true, newLine: ts.NewLineKind.LineFeed,
    target: ts.ScriptTarget.ES2024, module: ts.ModuleKind.ESNext, moduleResolution: ts.ModuleResolutionKind.Bundler,
    types: ['node'], typeRoots: [fileURLToPath(new URL('../node_modules/@types', import.meta.url))],
  });
  const sources = program.getSourceFiles().filter((source) => !source.isDeclarationFile);
  const faults = sources.flatMap((source) => [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)]);
  if (faults.length > 0) throw new Error(ts.formatDiagnostics(faults, ts.createCompilerHost({})));
  return HAND_WRITTEN.map((name) => {
    const source = program.getSourceFile(name);
    let text;
    program.emit(source, (_, emitted) => (text = emitted));
    return text
      .replace(/^ *\/\*\*(?:(?!\*\/)[^])*@internal[^]*?\*\/\n[^]*?\): .*;\n/gm, '') // the comment, and what it is about
      .replace(/^ *\/\*\*(?:(?!\*\/)[^])*@typedef[^]*?\*\/\n/gm, '') // tsc makes a type of each, and keeps the comment too
      .replace(/\/\*\*\n +\* (.*)\n +\*\//g, '/** $1 */')
      .replace(/^ *#private;\n/m, '')
      .replace('export class Connection', 'declare class Connection');
  }).join('\n');
}

const methods = Object.entries(description.paths).flatMap(([path, item]) => Object.entries(item).map(([verb, operation]) => method(verb.toUpperCase(), path, operation)));

mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'calls.js'), `${HEAD}import { Connection, segment } from './connection.js';

export class Backend extends Connection {
${methods.map((m) => m.code).join('\n')}
}
`);
writeFileSync(join(folder, 'index.d.ts'), `${HEAD}import type { Api, Operations } from "@usherhq/usher";

export { UsherError } from "@usherhq/usher";

${handWritten()}
type Query<Call extends keyof Operations> = NonNullable<Operations[Call]["parameters"]["query"]>;

/**
 * The calls of the API. Each takes the ids of its path, its body, and \`o\`: the parameters of its query, and options.
 * A call that fails rejects with an \`UsherError\`. Before that it was tried again, if that could help and was safe.
 */
export class Backend extends Connection {
${methods.map((m) => m.declaration).join('\n')}
}

${Object.keys(description.components.schemas).map((name) => `export type ${name} = Api["${name}"];`).join('\n')}

export {};
`);
