// Debian's DokuWiki and PHP-FPM. DEBIAN_ROOT has their packages, as need_dokuwiki in .ci/steps/tools.sh unpacks them.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cpSync, globSync, lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort, newFolder, Program } from '../../harness/index.js';

const DEBIAN = process.env.DEBIAN_ROOT ?? assert.fail('set DEBIAN_ROOT to the unpacked packages');

export const PASSWORD = 'correct horse';
export const SECRET_PAGE = 'Only members read this.';

/** The files in which Debian names its libraries by absolute paths. */
const WITH_PATHS = ['lib/exe/{jquery,js}.php', 'vendor/composer/autoload_*.php', 'inc/{load,parserutils}.php'];

const FILES = {
  'conf/local.php': `<?php
    $conf['savedir'] = './data';
    $conf['useacl'] = 1;
    $conf['userewrite'] = 1;
    $conf['send404'] = 1;
    $conf['sitemap'] = 1;
    $conf['updatecheck'] = 0;
    $conf['dnslookups'] = 0;`,
  'conf/acl.auth.php': '* @ALL 1\n* @user 8\nmembers:* @ALL 0\nmembers:* @user 8\n',
  'conf/users.auth.php': `ada:${createHash('md5').update(PASSWORD).digest('hex')}:Ada:ada@shop.example:user\n`,
  'data/pages/start.txt': '====== Shoes ======\n',
  'data/pages/wiki/sizes.txt': '====== Sizes ======\n',
  'data/pages/members/plans.txt': SECRET_PAGE,
};

/** PHP runs this before each script. */
const RECORDER = `<?php file_put_contents(__DIR__ . '/requests', json_encode([
  'host' => $_SERVER['HTTP_HOST'],
  'target' => $_SERVER['REQUEST_URI'],
  'cookies' => $_SERVER['HTTP_COOKIE'] ?? '',
  'scheme' => ($_SERVER['HTTPS'] ?? '') === 'on' ? 'https' : 'http',
  'forwardedScheme' => $_SERVER['HTTP_X_FORWARDED_PROTO'] ?? null,
  'address' => $_SERVER['REMOTE_ADDR'],
]) . "\\n", FILE_APPEND | LOCK_EX);`;

/**
 * @typedef {object} Seen  a request, as PHP saw it
 * @property {string} host
 * @property {string} target
 * @property {string} cookies
 * @property {string} scheme
 * @property {string|null} forwardedScheme
 * @property {string} address
 *
 * @typedef {{root: string, fastcgi: string, seen: () => Seen[]}} Wiki  its document root, and the address of PHP-FPM
 */

/** Starts a new wiki, in which everybody reads and the member ada writes. @param {import('../../harness/index.js').Scope} t @returns {Promise<Wiki>} */
export async function startWiki(t) {
  const folder = newFolder();
  const root = join(folder, 'www');
  install(root);
  const fastcgi = await startPHP(t, folder);
  const seen = () => readFileSync(join(folder, 'requests'), 'utf8').split('\n').slice(0, -1).map((line) => JSON.parse(line));
  return { root, fastcgi, seen };
}

/** Restores the layout of DokuWiki's own archive, in which only the web server's rules protect conf and data. @param {string} root */
function install(root) {
  const places = { 'usr/share/dokuwiki': '', 'var/lib/dokuwiki/lib': 'lib', 'var/lib/dokuwiki/data': 'data', 'etc/dokuwiki': 'conf' };
  const filter = (path) => !lstatSync(path).isSymbolicLink() && !/\/lang\/(?!en(\/|$))/.test(path);
  for (const [from, to] of Object.entries(places)) cpSync(join(DEBIAN, from), join(root, to), { recursive: true, filter });
  rmSync(join(root, 'inc/preload.php'));
  for (const name of globSync(WITH_PATHS, { cwd: root })) {
    const path = join(root, name);
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll("'/usr/share/", `'${DEBIAN}/usr/share/`));
  }
  mkdirSync(join(root, 'data/pages/members'));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);
}

/** Returns the address of a PHP-FPM that can call no other host. @param {import('../../harness/index.js').Scope} t @param {string} folder */
async function startPHP(t, folder) {
  const address = `127.0.0.1:${await freePort()}`;
  const [program] = globSync(join(DEBIAN, 'usr/sbin/php-fpm*'));
  const [extensions] = globSync(join(DEBIAN, 'usr/lib/php/20*'));
  writeFileSync(join(folder, 'recorder.php'), RECORDER);
  writeFileSync(join(folder, 'php.ini'), `
    extension_dir = ${extensions}
    zend_extension = opcache
    extension = ctype
    extension = xml
    include_path = ${DEBIAN}/usr/share/php
    auto_prepend_file = ${folder}/recorder.php
    session.save_path = ${folder}
    upload_tmp_dir = ${folder}
    upload_max_filesize = 20M
    post_max_size = 20M
    display_errors = off
    allow_url_fopen = off
    disable_functions = fsockopen,stream_socket_client,mail`);
  const pool = ['[global]', `error_log = ${folder}/fpm.log`, '[wiki]', `listen = ${address}`, 'pm = static', 'pm.max_children = 4'];
  writeFileSync(join(folder, 'fpm.conf'), pool.join('\n'));
  const flags = ['--nodaemonize', '--force-stderr', '--allow-to-run-as-root', '-c', 'php.ini', '--fpm-config', join(folder, 'fpm.conf')];
  const fpm = new Program(program, flags, { cwd: folder, env: { PHP_INI_SCAN_DIR: '' } });
  t.after(fpm.kill);
  await fpm.prints(/ready to handle connections/);
  return address;
}
