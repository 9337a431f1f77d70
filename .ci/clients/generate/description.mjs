// Writes the part of the API's description that the clients are made of: the calls of backends, and the schemas that they use.
//
//   node description.mjs FILE   from the project's directory
import { readFileSync, writeFileSync } from 'node:fs';

/** The websocket, and what payment providers call. Calls with `servers` are left out too: they are on the operations listener. */
const NOT_FOR_BACKENDS = ['live', 'relay', 'paymentNotice'];

/** The calls that clients put into batches. Each is small and quick, and can be sent again: it is a read, has an idempotency key, or needs none. */
const COMBINED = [
  'reserve', 'release', 'extend', 'changeHold', 'book', 'confirm', 'cancel', 'cancelAll', 'checkIn', 'joinQueue', 'adjustStock',
  'reservation', 'holds', 'fence', 'booking', 'checkin', 'queue',
];

const whole = JSON.parse(readFileSync('transport/apidocs/openapi.json', 'utf8'), (key, value) => {
  if (key === 'example' || key === 'examples') return undefined;
  if (key === 'responses') return Object.fromEntries(Object.entries(value).filter(([status]) => status.startsWith('2')));
  // The first paragraph is enough in an editor, where links lead nowhere.
  if (key === 'description' && typeof value === 'string') return value.split('\n\n')[0].replace(/\[([^\]]+)\]\([^)]*\)/g, '$1').trim();
  return value;
});

const paths = {};
for (const [path, item] of Object.entries(whole.paths)) {
  for (const [verb, operation] of Object.entries(item)) {
    if (COMBINED.includes(operation.operationId)) operation['x-combined'] = true;
    if (!operation.servers && !NOT_FOR_BACKENDS.includes(operation.operationId)) (paths[path] ??= {})[verb] = operation;
  }
}

const components = { securitySchemes: whole.components.securitySchemes };
function keepUsed(part) {
  for (const [, kind, name] of JSON.stringify(part).matchAll(/"#\/components\/(\w+)\/(\w+)"/g)) {
    if (!components[kind]?.[name]) keepUsed(((components[kind] ??= {})[name] = whole.components[kind][name]));
  }
}
keepUsed([paths, '#/components/schemas/Problem']);
components.schemas = Object.fromEntries(Object.entries(components.schemas).sort(([a], [b]) => (a < b ? -1 : 1)));

writeFileSync(process.argv[2], JSON.stringify({ openapi: whole.openapi, info: whole.info, paths, components }));
