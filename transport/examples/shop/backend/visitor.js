// Who visits, in which language and in which colours. Your shop's own login replaces this file: here a name is all that it takes.
import { readBody, redirect } from './http.js';
import { loginPage } from './pages.js';
import { THEMES, WORDS } from './words.js';

const LANGUAGES = /** @type {(keyof typeof WORDS)[]} */ (Object.keys(WORDS));

/** @typedef {ReturnType<typeof readVisitor>} Visitor */

/**
 * Reads the cookies. `?lang=` and `?theme=` win over them, and are remembered.
 *
 * @param {import('node:http').IncomingMessage} request @param {import('node:http').ServerResponse} response @param {URL} url
 */
export function readVisitor({ headers }, response, url) {
  const cookies = new URLSearchParams(headers.cookie?.replaceAll('&', '%26').replaceAll('; ', '&'));
  /** @template {string} T @param {string} name @param {readonly T[]} choices @param {string[]} otherwise @returns {T} */
  const setting = (name, choices, otherwise = []) => {
    const known = (/** @type {string|null} */ wish) => choices.find((choice) => choice === wish?.toLowerCase());
    const chosen = known(url.searchParams.get(name));
    if (chosen) setCookie(response, name, chosen);
    return chosen ?? [cookies.get(`shop-${name}`), ...otherwise].map(known).find(Boolean) ?? choices[0];
  };
  const lang = setting('lang', LANGUAGES, headers['accept-language']?.split(',').map((tag) => tag.trim().split(/[-;]/)[0]));
  const name = cleanName(cookies.get('shop-name'));
  // A real shop takes the number of the buyer's account, which never changes.
  return { name, holderId: name.toLowerCase().normalize(), lang, words: WORDS[lang], theme: setting('theme', THEMES) };
}

/** @param {import('./shop.js').Call} call */
export async function logIn(call) {
  const form = new URLSearchParams(String(await readBody(call.request)));
  const name = cleanName(form.get('name'));
  const back = form.get('back')?.match(/^\/[!-~]*$/)?.[0] ?? '/';
  if (!name) return loginPage(call, back);
  setCookie(call.response, 'name', name);
  return redirect(call, call.config.origin + back);
}

/** @param {import('./shop.js').Call} call */
export function logOut(call) {
  setCookie(call.response, 'name', '');
  redirect(call, '/');
}

/** Removes what Usher rejects in a `holder_id`, such as invisible characters. @param {string|null} typed */
function cleanName(typed) {
  const visible = (typed ?? '').normalize('NFKC').replace(/\s/g, ' ').replace(/[\p{C}\p{Default_Ignorable_Code_Point}\uFFFD]/gu, '');
  return [...visible.replace(/ +/g, ' ').trim()].slice(0, 60).join('').trim();
}

/** @param {import('node:http').ServerResponse} response @param {string} name @param {string} value  '' removes the cookie */
function setCookie(response, name, value) {
  response.appendHeader('Set-Cookie', `shop-${name}=${encodeURIComponent(value)}; Path=/; HttpOnly; SameSite=Lax${value ? '' : '; Max-Age=0'}`);
}
