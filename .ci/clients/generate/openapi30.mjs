// Rewrites the description in place as OpenAPI 3.0 without unions, which is what generators for most languages can follow.
//
//   node openapi30.mjs DESCRIPTION
import { readFileSync, writeFileSync } from 'node:fs';

const JSON_TYPE = 'application/json';

function simpler(key, value) {
  if (!value || typeof value !== 'object' || Array.isArray(value) || key === 'properties') return value;
  if (value.$ref) return { $ref: value.$ref }; // 3.0 allows nothing beside it
  if (key === 'content' && value[JSON_TYPE]) return { [JSON_TYPE]: value[JSON_TYPE] };
  // A generated client would refuse a response with a new value, or outside a limit that has been raised.
  const { enum: values, const: _, pattern, maximum, maxLength, maxItems, oneOf, ...rest } = value;
  if (values) rest.description = `${rest.description ?? ''} One of: ${values.join(', ')}.`.trim();
  if (rest.in === 'query' || rest.in === 'header' || rest.type) delete rest.default; // it would be sent, also where the server refuses the field
  if (!oneOf) return rest;
  const forms = oneOf.filter((form) => form.type !== 'null');
  return forms.length === 1 ? forms[0] : { type: 'object', description: rest.description }; // plain JSON
}

const description = JSON.parse(readFileSync(process.argv[2], 'utf8'), simpler);
// A call has one type of response. The 202 of a payment is a hold, which lacks what a booking must have.
for (const { responses } of Object.values(description.paths).flatMap(Object.values)) {
  const types = new Set(Object.values(responses).map((answer) => JSON.stringify(answer.content)));
  if (types.size > 1) for (const answer of Object.values(responses)) answer.content = { [JSON_TYPE]: { schema: { type: 'object' } } };
}
writeFileSync(process.argv[2], JSON.stringify({ ...description, openapi: '3.0.3', info: { title: 'Usher', version: '1' } }));
