// Rewrites the description in place for oapi-codegen, so that the Go client has plain types. calls.tmpl reads the x-usher of each call.
//
//   node go.mjs DESCRIPTION
import { readFileSync, writeFileSync } from 'node:fs';

const JSON_TYPE = 'application/json';
const description = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const { schemas, parameters } = description.components;
const last = (ref) => ref.split('/').at(-1);

/** Returns the name of a schema. One that has none gets this one. */
function named(schema, name) {
  if (schema.$ref) return last(schema.$ref);
  if (schemas[name]) throw new Error(`two schemas would be named ${name}`);
  schemas[name] = schema;
  return name;
}

/** Of several forms of a chart, Go has a type for the first. The others are files. */
const firstForm = (schema) => (schema.oneOf?.[0].$ref ? schema.oneOf[0] : schema);

/** Makes an optional field a pointer only if its zero value means something else than its absence. */
function optional(schema) {
  const { type, minimum, default: absent } = schema.$ref ? schemas[last(schema.$ref)] : schema;
  if (schema.oneOf) return;
  const isNumber = type === 'integer' || type === 'number';
  const isStruct = type === 'object' && (schema.$ref ? schemas[last(schema.$ref)] : schema).properties;
  if (isStruct || (type === 'boolean' && absent === true) || (isNumber && !(minimum > 0) && absent !== 0)) return;
  Object.assign(schema, { 'x-go-type-skip-optional-pointer': true, 'x-omitempty': false, 'x-omitzero': true });
}

// One type for all calls that have this parameter.
parameters.Consistency.schema = { $ref: `#/components/schemas/${named(parameters.Consistency.schema, 'Consistency')}` };

for (const operation of Object.values(description.paths).flatMap(Object.values)) {
  const name = operation.operationId.replace(/^./, (first) => first.toUpperCase());
  const all = (operation.parameters ?? []).map((p) => structuredClone(p.$ref ? parameters[last(p.$ref)] : p));
  const bodies = operation.requestBody?.content;
  const answers = Object.values(operation.responses).map((answer) => answer.content).filter(Boolean);
  const isFile = answers.some((content) => !content[JSON_TYPE]);
  const hasOtherForms = !isFile && answers.some((content) => Object.keys(content).length > 1 || content[JSON_TYPE].schema.oneOf);
  operation['x-usher'] = {
    keyed: all.some((p) => p.name === 'Idempotency-Key' && !p['x-no-retry']),
    body: bodies?.[JSON_TYPE] ? named(firstForm(bodies[JSON_TYPE].schema), `${name}Request`) : '',
    fileType: ['application/octet-stream', 'text/csv'].find((type) => bodies?.[type]) ?? '',
    isFile,
    results: isFile ? [] : [...new Set(answers.map((content) => named(firstForm(content[JSON_TYPE].schema), `${name}Result`)))],
  };
  if (operation['x-usher'].results.length > 1 && Object.keys(operation.responses).join() !== '201,202') throw new Error(`calls.tmpl cannot tell the answers of ${name} apart`);
  operation.parameters = all.filter((p) => p.in !== 'header' && !(hasOtherForms && p.name === 'format'));
  for (const p of operation.parameters.filter((p) => p.in === 'query' && !p.required)) {
    // An empty holder_id must reach the server, which refuses it. Left out, it would mean everybody.
    if (p.name !== 'holder_id') optional(p.schema);
  }
  delete operation.requestBody;
  operation.responses = { 200: { description: '' } };
}

// change.go tells the kinds of changes apart.
schemas.FeedPage.properties.items.items = { type: 'object', 'x-go-type': 'Change' };
for (const name of ['FeedItem', 'NewsItem', 'OfferItem', 'CompactChart', 'CompactRow']) delete schemas[name];

(function walk(part) {
  for (const [name, field] of Object.entries(part.type === 'object' ? part.properties ?? {} : {})) {
    if (!part.required?.includes(name)) optional(field);
  }
  for (const inner of Object.values(part)) if (inner && typeof inner === 'object') walk(inner);
})(schemas);

// These structs were released without maps and slices, and pointers keep them comparable.
for (const name of ['Fee', 'TicketTypeInfo']) schemas[name].properties.taxes['x-go-type-skip-optional-pointer'] = false;
schemas.CalendarEntry.properties.categories['x-go-type-skip-optional-pointer'] = false;

description.components = { schemas };
writeFileSync(process.argv[2], JSON.stringify(description));
