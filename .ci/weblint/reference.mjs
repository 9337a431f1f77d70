// Writes the API references of the JavaScript client and the web components from their type declarations, so that the manual and
// editors show the same text. Run it from the project's directory, after types.mjs.
import ts from 'typescript';

/** The JSDoc tags of the Custom Elements Manifest, each written as `@tag name - description`, and the headers of their tables. */
const ELEMENT_TAGS = { attr: 'Attribute', slot: 'Slot', csspart: 'CSS part', cssprop: 'CSS variable' };

const printer = ts.createPrinter({ removeComments: true });

/** @param {string} path */
function read(path) {
  const text = ts.sys.readFile(path);
  if (text === undefined) throw new Error(`cannot read ${path}`);
  return text;
}

/** Returns a node's code on one line. @param {ts.Node} node */
const code = (node) => printer.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile())
  .replace(/\s+/g, ' ').replace(/^export (declare )?|;$|;(?= })|(?<=\[) | (?=])/g, '');

/** @param {ts.Node} node */
const nameOf = (node) => ts.getNameOfDeclaration(/** @type {ts.Declaration} */ (node))?.getText().replaceAll("'", '') ?? '';

/** @param {ts.JSDoc | ts.JSDocTag | undefined} doc */
const textOf = (doc) => ts.getTextOfJSDocComment(doc?.comment) ?? '';

/** Returns a node's description, with its indented examples as fenced code. @param {ts.Node} node */
function description(node) {
  const doc = ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc);
  const text = textOf(doc) || textOf(ts.getJSDocTypeTag(node));
  return text.replace(/(?<=\n\n) {4}.*(\n {4}.*)*/g, (example) => `\`\`\`js\n${example.replace(/^ {4}/gm, '')}\n\`\`\``);
}

/** @param {string[]} header @param {string[][]} rows */
function table(header, rows) {
  /** @param {string} text */
  const cell = (text) => text.replace(/\n +- |\s+/g, ' ').replaceAll('|', '\\|').replace(/^[a-z]/, (first) => first.toUpperCase());
  return rows.length ? [header, header.map(() => '---'), ...rows].map((row) => `| ${row.map(cell).join(' | ')} |`).join('\n') : '';
}

/** Returns where docs/api describes each operation and schema. A schema without a heading is described with its operation. */
function apiAddresses() {
  const found = new Map([['Problem', '../api/errors.md']]);
  for (const file of ts.sys.readDirectory('docs/api', ['.md'])) {
    for (const [, heading] of read(file).matchAll(/^###? (.+)$/gm)) {
      found.set(heading, `${file.replace('docs', '..')}#${heading.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-')}`);
    }
  }
  /** @type {Record<string, Record<string, {operationId: string, summary: string}>>} */
  const paths = JSON.parse(read('transport/apidocs/openapi.json')).paths;
  for (const operation of Object.values(paths).flatMap((path) => Object.values(path))) {
    const address = found.get(operation.summary);
    for (const name of [operation.operationId, ...JSON.stringify(operation).match(/(?<=schemas\/)\w+/g) ?? []]) {
      if (address && !found.has(name)) found.set(name, address);
    }
  }
  return found;
}

const api = apiAddresses();

/** The addresses of the declared types, by name. @type {Map<string, string>} */
const addresses = new Map();

/** Returns links to the types that a node names. @param {ts.Node} node */
function typeLinks(node) {
  const links = [...code(node).matchAll(/(\[")?\b(\w+)/g)].flatMap(([, indexed, name]) => {
    const address = (indexed ? api : addresses).get(name);
    return address ? [`[\`${name}\`](${address})`] : [];
  });
  return [...new Set(links)].join(', ');
}

/** Returns a declaration as code, with links to its types. @param {ts.Node} node */
const declaration = (node) => [`\`\`\`ts\n${code(node)}\n\`\`\``, typeLinks(node) && `Types: ${typeLinks(node)}.`];

/** @param {ts.Node} node @param {string} title */
function callable(node, title) {
  const parameters = ts.getJSDocTags(node).filter(ts.isJSDocParameterTag).flatMap((tag) => {
    const type = tag.typeExpression?.type;
    return type && ts.isJSDocTypeLiteral(type) ? type.jsDocPropertyTags ?? [] : [tag];
  });
  const notes = [...parameters.map((tag) => [`\`${tag.name.getText()}\``, textOf(tag)]), ['Result', textOf(ts.getJSDocReturnTag(node))]];
  const list = notes.filter(([, text]) => text).map(([name, text]) => `- ${name} – ${text.replace(/\s+/g, ' ')}`).join('\n');
  const [signature, types] = declaration(node);
  return [`### ${title}`, signature, description(node), list, types];
}

/** Describes a class, an interface or an object type. @param {ts.Node} node @param {readonly ts.Node[]} members */
function object(node, members) {
  const name = nameOf(node);
  const properties = members.filter((m) => ts.isPropertyDeclaration(m) || ts.isPropertySignature(m) || ts.isGetAccessor(m)).flatMap((m) => {
    if (!m.type) return []; // #private
    const links = typeLinks(m.type);
    const type = addresses.has(code(m.type)) ? links : `\`${code(m.type)}\`${links && ` (${links})`}`;
    return [[`\`${nameOf(m)}${m.questionToken ? '?' : ''}\``, type, description(m)]];
  });
  const tagged = Object.entries(ELEMENT_TAGS).map(([tagName, header]) => {
    const rows = ts.getJSDocTags(node).filter((tag) => tag.tagName.text === tagName).map((tag) => textOf(tag).split(' - '));
    return table([header, 'Description'], rows.map(([key, ...text]) => [`\`${key}\``, text.join(' - ')]));
  });
  return [
    description(node), table(['Name', 'Type', 'Description'], properties), ...tagged,
    ...members.filter(ts.isConstructorDeclaration).flatMap((m) => callable(m, `new ${name}`)),
    ...members.filter((m) => ts.isMethodDeclaration(m) || ts.isMethodSignature(m)).flatMap((m) => callable(m, `${name}.${nameOf(m)}`)),
  ];
}

/** @param {string} title @param {string[]} blocks */
const section = (title, blocks) => (blocks.some(Boolean) ? [`## ${title}`, ...blocks] : []);

/** @param {{page: string, types: string, source: string, title: string, guide: string}} o */
function write({ page, types, source, title, guide }) {
  const { statements } = ts.createSourceFile(types, read(types), ts.ScriptTarget.Latest, true);
  // The names that are left out hold the whole HTTP API, which docs/api describes.
  const exported = statements.filter((node) => node.getText().startsWith('export') && !/^(components|operations|Api|Operations)$/.test(nameOf(node)));
  const sorted = exported.toSorted((a, b) => nameOf(a).localeCompare(nameOf(b), 'en'));
  const largestFirst = sorted.filter(ts.isClassDeclaration).sort((a, b) => b.members.length - a.members.length);
  const classes = [...largestFirst, ...exported.filter(ts.isInterfaceDeclaration)];
  /** Returns the address of the HTTP API's object that an alias stands for. @param {ts.TypeAliasDeclaration} alias */
  const schemaOf = (alias) => api.get(/^[\w"[\]]+\["(\w+)"]$/.exec(code(alias.type))?.[1] ?? '');
  const aliases = sorted.filter(ts.isTypeAliasDeclaration);
  for (const node of [...classes, ...aliases]) {
    addresses.set(nameOf(node), (ts.isTypeAliasDeclaration(node) && schemaOf(node)) || `${page}#${nameOf(node).toLowerCase()}`);
  }
  const constants = exported.filter(ts.isVariableStatement).filter(description).map((node) => [`\`${code(node)}\``, description(node)]);
  const blocks = [
    `<!-- Generated from ${source} by \`.ci/run generate\`. Edit the source. -->`,
    `# ${title}`,
    `This page is generated from the type declarations, so your editor shows the same descriptions. For an introduction, see ${guide}.`,
    ...classes.flatMap((node) => section(nameOf(node), object(node, node.members))),
    ...section('Functions', sorted.filter(ts.isFunctionDeclaration).flatMap((node) => callable(node, nameOf(node)))),
    ...section('Constants', [table(['Constant', 'Description'], constants)]),
    ...section('Types', aliases.filter((node) => !schemaOf(node)).flatMap((node) => [
      `### ${nameOf(node)}`,
      ...(ts.isTypeLiteralNode(node.type) ? object(node, node.type.members) : [description(node), ...declaration(node.type)]),
    ])),
  ];
  ts.sys.writeFile(`docs/reference/${page}`, `${blocks.filter(Boolean).join('\n\n').replaceAll(`](${page}#`, '](#')}\n`);
}

// The client comes first, because the components link to its types.
write({
  page: 'javascript-api.md', title: 'JavaScript client API', guide: '[JavaScript client](components.md#javascript-client)',
  types: 'transport/web/types/usher.d.ts', source: 'the JSDoc in transport/web/static',
});
write({
  page: 'components-api.md', title: 'Web components API', guide: '[Web components](components.md)',
  types: 'transport/web/types/elements.d.ts', source: 'transport/web/types/elements.d.ts',
});
