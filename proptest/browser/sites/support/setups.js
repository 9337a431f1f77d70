// The ways to put the gate before a wiki. What concerns the gate comes from docs/reference/gate.md, and the rest is what
// DokuWiki's sites usually have. Each setup also serves the same wiki without the gate, for comparison.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort, newCertificate, newFolder, Program, REPOSITORY, until } from '../../harness/index.js';
import { Client } from './client.js';

/** The manual's name for the site. */
export const HOST = 'shop.example';
export const UPLOAD_LIMIT = 8 << 20;
export const CERTIFICATE = newCertificate();

/**
 * @typedef {import('../../harness/index.js').Scope} Scope
 * @typedef {import('./dokuwiki.js').Wiki} Wiki
 * @typedef {{guarded: string, bare: string, flags: string[]}} Site  its origins with and without the gate, and the gate's mode
 * @typedef {(t: Scope, wiki: Wiki, gatePort: number) => Promise<Site>} Setup
 */

/** @type {Record<string, Setup>} */
export const SETUPS = { 'the reverse proxy': reverseProxy, nginx, Caddy: caddy, Traefik: traefik };

/** It has plain HTTP, over which browsers send no Sec-Fetch headers. @type {Setup} */
async function reverseProxy(t, wiki, gatePort) {
  const port = await startBackend(t, wiki);
  return { guarded: `http://${HOST}:${gatePort}`, bare: `http://${HOST}:${port}`, flags: ['--site', `http://127.0.0.1:${port}`] };
}

/** @type {Setup} */
async function nginx(t, wiki, gatePort) {
  const [port, barePort] = [await freePort(), await freePort()];
  const folder = newFolder();
  const [front, listening] = documented('Any other nginx site');
  const certificate = `ssl_certificate ${CERTIFICATE.cert}; ssl_certificate_key ${CERTIFICATE.key};`;
  const servers = change(front + nginxSite(wiki, listening + certificate), {
    'listen 443': `listen 127.0.0.1:${port}`,
    '127.0.0.1:8000': `127.0.0.1:${gatePort}`,
    '/etc/nginx/fullchain.pem': CERTIFICATE.cert,
    '/etc/nginx/privkey.pem': CERTIFICATE.key,
    '/run/': '', // a socket's path must be short
  });
  await startNginx(t, folder, servers + nginxSite(wiki, `listen 127.0.0.1:${barePort} ssl; ${certificate}`));
  return forwardAuth(port, barePort);
}

/** @type {Setup} */
async function caddy(t, wiki, gatePort) {
  const [port, barePort] = [await freePort(), await freePort()];
  const opening = (at) => `https://${HOST}:${at}, https://127.0.0.1:${at} {\n tls ${CERTIFICATE.cert} ${CERTIFICATE.key}`;
  const guarded = change(documented('Caddy')[0], {
    [`${HOST} {`]: opening(port),
    '127.0.0.1:8000': `127.0.0.1:${gatePort}`,
    'reverse_proxy 127.0.0.1:3000': caddySite(wiki),
  });
  const options = '{\n admin off\n auto_https off\n default_bind 127.0.0.1\n servers {\n protocols h1 h2\n }\n }';
  const folder = newFolder();
  writeFileSync(join(folder, 'Caddyfile'), [options, guarded, opening(barePort), caddySite(wiki), '}'].join('\n'));
  const program = new Program('caddy', ['run'], { cwd: folder, env: { XDG_CONFIG_HOME: folder, XDG_DATA_HOME: folder } });
  t.after(program.kill);
  await program.prints(/serving initial configuration/);
  return forwardAuth(port, barePort);
}

/** @type {Setup} */
async function traefik(t, wiki, gatePort) {
  const [port, barePort] = [await freePort(), await freePort()];
  const rule = `Host(\`${HOST}\`) || Host(\`127.0.0.1\`)`;
  const folder = newFolder();
  writeFileSync(join(folder, 'gate.yaml'), change(documented('Traefik')[0], {
    'PathPrefix(`/`)': rule,
    '127.0.0.1:8000': `127.0.0.1:${gatePort}`,
    '127.0.0.1:3000': `127.0.0.1:${await startBackend(t, wiki)}`,
  }));
  writeFileSync(join(folder, 'bare.yaml'), JSON.stringify({
    http: { routers: { bare: { rule, service: 'site', entryPoints: ['bare'] } } },
    tls: { stores: { default: { defaultCertificate: { certFile: CERTIFICATE.cert, keyFile: CERTIFICATE.key } } } },
  }));
  const program = new Program('traefik', [
    '--global.checkNewVersion=false', '--global.sendAnonymousUsage=false', `--providers.file.directory=${folder}`,
    `--entryPoints.web.address=127.0.0.1:${port}`, '--entryPoints.web.http.tls=true', '--entryPoints.web.asDefault=true',
    `--entryPoints.bare.address=127.0.0.1:${barePort}`, '--entryPoints.bare.http.tls=true',
  ], { cwd: folder });
  t.after(program.kill);
  const site = forwardAuth(port, barePort);
  await until('Traefik to have its routes', () => new Client(site.bare).get('/lib/images/blank.gif').then(({ status }) => status === 200, () => false));
  return site;
}

/** @param {number} port @param {number} barePort @returns {Site} */
const forwardAuth = (port, barePort) => ({ guarded: `https://${HOST}:${port}`, bare: `https://${HOST}:${barePort}`, flags: ['--forward-auth'] });

/** Returns the code blocks under a heading of the gate's reference. @param {string} heading */
function documented(heading) {
  const page = readFileSync(join(REPOSITORY, 'docs/reference/gate.md'), 'utf8');
  const section = page.split(/^#{2,} /m).find((text) => text.startsWith(`${heading}\n`)) ?? assert.fail(`the manual has no heading ${heading}`);
  return [...section.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, block]) => block);
}

/** @param {string} config @param {Record<string, string>} changes */
function change(config, changes) {
  for (const [from, to] of Object.entries(changes)) {
    assert.ok(config.includes(from), `the manual no longer has ${from}`);
    config = config.replaceAll(from, () => to);
  }
  return config;
}

/** Returns the port of a web server that trusts a proxy on this machine. @param {Scope} t @param {Wiki} wiki */
async function startBackend(t, wiki) {
  const port = await freePort();
  const listening = `listen 127.0.0.1:${port}; set_real_ip_from 127.0.0.1; real_ip_header X-Forwarded-For;`;
  await startNginx(t, newFolder(), `map $http_x_forwarded_proto $forwarded_https { https on; } ${nginxSite(wiki, listening, '$forwarded_https')}`);
  return port;
}

/** @param {Scope} t @param {string} folder @param {string} servers  the contents of the http block */
async function startNginx(t, folder, servers) {
  writeFileSync(join(folder, 'nginx.conf'), `daemon off; master_process off; pid pid; error_log stderr notice;
    events {}
    http {
      client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
      access_log off;
      types { image/gif gif; image/png png; image/svg+xml svg; }
      ${servers}
    }`);
  const program = new Program('nginx', ['-e', 'stderr', '-p', folder, '-c', 'nginx.conf'], { cwd: folder });
  t.after(program.kill);
  await program.prints(/nginx\/\d/); // it logs its version once it listens
}

/** @param {Wiki} wiki @param {string} listening  the block's first lines @param {string} [https]  the variable that is "on" for HTTPS */
const nginxSite = (wiki, listening, https = '$https') => String.raw`server {
  ${listening}
  server_name ${HOST};
  root ${wiki.root};
  index doku.php;
  client_max_body_size ${UPLOAD_LIMIT};

  location ~ ^/(data|conf|bin|inc|vendor)/ { deny all; }
  location / { try_files $uri $uri/ @dokuwiki; }
  location @dokuwiki {
    rewrite ^/_media/(.*) /lib/exe/fetch.php?media=$1 last;
    rewrite ^/_detail/(.*) /lib/exe/detail.php?media=$1 last;
    rewrite ^/_export/([^/]+)/(.*) /doku.php?do=export_$1&id=$2 last;
    rewrite ^/(.*) /doku.php?id=$1&$args last;
  }
  location ~ \.php$ {
    try_files $uri =404;
    fastcgi_pass ${wiki.fastcgi};
    fastcgi_param SCRIPT_FILENAME $document_root$fastcgi_script_name;
    fastcgi_param SCRIPT_NAME $fastcgi_script_name;
    fastcgi_param DOCUMENT_ROOT $document_root;
    fastcgi_param REQUEST_METHOD $request_method;
    fastcgi_param REQUEST_URI $request_uri;
    fastcgi_param QUERY_STRING $query_string;
    fastcgi_param CONTENT_TYPE $content_type;
    fastcgi_param CONTENT_LENGTH $content_length;
    fastcgi_param SERVER_PROTOCOL $server_protocol;
    fastcgi_param SERVER_NAME $server_name;
    fastcgi_param SERVER_PORT $server_port;
    fastcgi_param REMOTE_ADDR $remote_addr;
    fastcgi_param HTTPS ${https} if_not_empty;
  }
}
`;

/** @param {Wiki} wiki */
const caddySite = (wiki) => `root * ${wiki.root}
  request_body {
    max_size ${UPLOAD_LIMIT}
  }
  @private path /data/* /conf/* /bin/* /inc/* /vendor/*
  @media path_regexp media ^/_media/(.*)$
  @detail path_regexp detail ^/_detail/(.*)$
  @export path_regexp export ^/_export/([^/]+)/(.*)$
  @page {
    not file
    not path /_media/* /_detail/* /_export/* *.php
    path_regexp page ^/(.*)$
  }
  rewrite @media /lib/exe/fetch.php?media={re.media.1}&{query}
  rewrite @detail /lib/exe/detail.php?media={re.detail.1}&{query}
  rewrite @export /doku.php?do=export_{re.export.1}&id={re.export.2}&{query}
  rewrite @page /doku.php?id={re.page.1}&{query}
  respond @private 403
  php_fastcgi ${wiki.fastcgi} {
    try_files {path}
  }
  file_server`;
