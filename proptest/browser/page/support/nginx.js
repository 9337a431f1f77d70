import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort, newCertificate, newFolder, Program, REPOSITORY } from '../../harness/index.js';

/** Stands in for a distribution's main file. Paths are relative to the test's directory. */
const MAIN = `daemon off; master_process off; pid pid; error_log stderr notice;
events {}
http {
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  log_format fields escape=none '$request_method|$uri|$upstream_cache_status|$http_authorization$http_cookie|$http_user_agent';
  access_log access.log fields;
  include usher.conf;
}`;

/** Runs deploy/nginx.conf, with other addresses and directories. @param {import('../../harness/index.js').Scope} t @param {string[]} gateways  two addresses */
export async function startNginx(t, gateways) {
  const [folder, address] = [newFolder(), `127.0.0.1:${await freePort()}`];
  const changes = { 'listen 443': `listen ${address}`, '127.0.0.1:8081': gateways[0], '127.0.0.1:8082': gateways[1], '/etc/nginx': folder, '/var/cache': folder };
  let config = readFileSync(join(REPOSITORY, 'deploy/nginx.conf'), 'utf8');
  for (const [from, to] of Object.entries(changes)) {
    assert.ok(config.includes(from), `deploy/nginx.conf no longer has ${from}`);
    config = config.replaceAll(from, to);
  }
  writeFileSync(join(folder, 'usher.conf'), config);
  writeFileSync(join(folder, 'nginx.conf'), MAIN);
  newCertificate(folder);
  const nginx = new Program('nginx', ['-e', 'stderr', '-p', folder, '-c', 'nginx.conf']);
  t.after(nginx.kill);
  await nginx.prints(/nginx\/\d/); // it logs its version once it listens
  return {
    origin: `https://${address}`,

    /** Returns the browser's finished requests to the API, oldest first. */
    requests: () => readFileSync(join(folder, 'access.log'), 'utf8').split('\n')
      .filter((line) => /\|\/v1\/.*Chrome/.test(line))
      .map((line) => line.split('|'))
      .map(([method, path, cache, credentials]) => ({ method, path, cache, credentials })),
  };
}
