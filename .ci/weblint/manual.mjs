// Checks that the manual has all of the JavaScript client, and that its program in TypeScript compiles:
//
//   node manual.mjs docs/reference/javascript-client.md transport/web/types/usher.d.ts
//
// The page must have the signature of every exported function and method, with its options, as in `seats(eventId, { etag? })`, and the
// name of every other export, property, option and field. What the API's own description has is left out: docs/api has it.
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const [page, types] = process.argv.slice(2);
const text = readFileSync(page, 'utf8');
const wrong = [];

/** Options that every call takes: a signature does not show them. */
const COMMON = new Set(['ReadOptions', 'WriteOptions']);

const code = [...text.matchAll(/^```\w*\n(.*?)^```$|`([^`\n]+)`/gms)].map(([, block, span]) => block ?? span);
const spans = new Set(code);
const words = new Set(code.flatMap((part) => part.match(/[\w$]+/g) ?? []));

/** Returns the fields that a type writes out, as `a, b?`. */
function fields(type) {
  if (!type) return '';
  if (ts.isIntersectionTypeNode(type)) return type.types.map(fields).filter(Boolean).join(', ');
  return ts.isTypeLiteralNode(type) ? type.members.filter((m) => m.name).map((m) => m.name.getText() + (m.questionToken ? '?' : '')).join(', ') : '';
}

function signature(name, { parameters }) {
  const shown = parameters.filter(({ type }) => !COMMON.has(type?.getText())).map((p) => {
    const own = fields(p.type);
    return own ? `{ ${own} }` : p.name.getText() + (p.questionToken ? '?' : '');
  });
  return `${name}(${shown.join(', ')})`;
}

function wantSignature(name, node) {
  const want = signature(name, node);
  if (!spans.has(want)) wrong.push(`\`${want}\``);
}

function wantWord(name) {
  if (!words.has(name)) wrong.push(`\`${name}\``);
}

function visit(node, owner) {
  if (ts.isInterfaceDeclaration(node)) return; // of the API
  if (ts.isClassDeclaration(node)) owner = node.name.text;
  if (ts.isConstructorDeclaration(node)) wantSignature(`new ${owner}`, node);
  else if (ts.isMethodDeclaration(node) || ts.isFunctionDeclaration(node)) wantSignature(node.name.getText(), node);
  else if ((ts.isPropertyDeclaration(node) || ts.isPropertySignature(node) || ts.isGetAccessor(node)) && !ts.isPrivateIdentifier(node.name)) wantWord(node.name.getText());
  else if (ts.isVariableStatement(node) && node.modifiers?.some((m) => m.kind === ts.SyntaxKind.ExportKeyword)) node.declarationList.declarations.forEach((d) => wantWord(d.name.getText()));
  ts.forEachChild(node, (child) => visit(child, owner));
}

visit(ts.createSourceFile(types, readFileSync(types, 'utf8'), ts.ScriptTarget.Latest, true), '');
if (wrong.length) console.log(`${page} lacks ${wrong.length} of the client's names:\n${[...new Set(wrong)].join('\n')}`);

/** Compiles the page's program as its reader would: with the settings that stand before it. */
function compile() {
  const block = (language) => text.match(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'ms'))?.[1];
  const folder = mkdtempSync(join(tmpdir(), 'usher-manual-'));
  try {
    copyFileSync(types, join(folder, 'usher.d.ts'));
    writeFileSync(join(folder, 'tsconfig.json'), block('json') ?? '');
    writeFileSync(join(folder, 'shop.ts'), block('ts') ?? '');
    const tsc = join(dirname(fileURLToPath(import.meta.url)), 'node_modules/typescript7/bin/tsc');
    const { status, stdout } = spawnSync('node', [tsc, '--noEmit', '-p', folder], { encoding: 'utf8' });
    if (status !== 0) console.log(`the program in ${page} does not compile:\n${stdout}`);
    return status === 0;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

process.exitCode = compile() && !wrong.length ? 0 : 1;
