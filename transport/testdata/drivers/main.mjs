// Makes calls with the client for backends, or with the browser's if the argument says so. outcomes_clients_slow_test.go describes the
// input and the output.
import { Buffer } from 'node:buffer';
import { createInterface } from 'node:readline';
import { Backend } from '../../web/backend/index.js';
import { Http } from '../../web/static/client/http.js';

/** @typedef {{Operation: string, Method: string, Path: string, IDs: string[], Body: string, Headers: Record<string, string>, File: string|null}} Call */

Math.random = () => 0; // no backoff

/** @param {Call} call */
const bodyOf = ({ Body, File }) => (File ? Buffer.from(File, 'base64') : JSON.parse(Body || '{}'));

/** @type {Record<string, (base: string, key: string) => (call: Call) => Promise<unknown>>} */
const CLIENTS = {
  backend(base, key) {
    const usher = /** @type {any} */ (new Backend({ base, key, attempts: 2 }));
    return (call) => {
      const takesBody = usher[call.Operation].length > call.IDs.length + 1;
      return usher[call.Operation](...call.IDs, ...(takesBody ? [bodyOf(call)] : []), { headers: call.Headers });
    };
  },

  // The pages' client and the console make all their calls with this class.
  browser(base, key) {
    const http = new Http({ base, fetch, attempts: 2, timeout: 60_000, headers: () => ({ Authorization: `Bearer ${key}` }), backoff: {} });
    return (call) => http.json(call.Method, call.Path, { body: call.Body || call.File ? bodyOf(call) : undefined, headers: call.Headers });
  },
};

/** @param {any} error */
function reportOf(error) {
  if (error.name !== 'UsherError') throw error;
  return { Outcome: error.outcome, Code: error.code };
}

let make;
for await (const line of createInterface({ input: process.stdin })) {
  const { Servers, Key, Calls } = JSON.parse(line);
  if (Servers) make = CLIENTS[process.argv[2]](Servers, Key);
  const reports = Calls.map((/** @type {Call} */ call) => make(call).then(() => ({ Outcome: 'applied' }), reportOf));
  console.log(JSON.stringify(await Promise.all(reports)));
}
