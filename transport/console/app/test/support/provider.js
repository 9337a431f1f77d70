import { createHash, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { startSite } from '../../../../../proptest/browser/harness/index.js';

const encoded = (/** @type {unknown} */ value) => Buffer.from(JSON.stringify(value)).toString('base64url');

/** An OpenID Connect provider on loopback. It signs in `user` without asking, or refuses if that is null. @param {import('node:test').TestContext} t */
export async function startProvider(t) {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const provider = { issuer: '', secret: randomUUID(), user: /** @type {object|null} */ (null) };
  const attempts = new Map();

  function authorize(query) {
    const code = randomUUID();
    attempts.set(code, { ...Object.fromEntries(query), user: provider.user });
    return `${query.get('redirect_uri')}?${new URLSearchParams({ ...(provider.user ? { code } : { error: 'access_denied' }), state: query.get('state') })}`;
  }
  function redeem(form, authorization) {
    const attempt = attempts.get(form.get('code'));
    attempts.delete(form.get('code'));
    if (authorization !== `Basic ${btoa(`usher:${provider.secret}`)}`) return { error: 'invalid_client' };
    if (attempt?.redirect_uri !== form.get('redirect_uri') || attempt.code_challenge !== createHash('sha256').update(form.get('code_verifier')).digest('base64url')) return { error: 'invalid_grant' };
    const signed = `${encoded({ alg: 'RS256' })}.${encoded({ iss: provider.issuer, aud: 'usher', exp: Math.floor(Date.now() / 1000) + 600, nonce: attempt.nonce, ...attempt.user })}`;
    return { access_token: 'unused', token_type: 'Bearer', id_token: `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}` };
  }
  provider.issuer = await startSite(t, async (request, response) => {
    const { issuer } = provider;
    const { pathname, searchParams } = new URL(request.url, issuer);
    if (pathname === '/authorize') return response.writeHead(302, { Location: authorize(searchParams) }).end();
    const body = pathname === '/token' ? redeem(new URLSearchParams(await text(request)), request.headers.authorization)
      : pathname === '/keys' ? { keys: [publicKey.export({ format: 'jwk' })] }
        : { issuer, authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token`, jwks_uri: `${issuer}/keys` };
    return response.writeHead('error' in body ? 400 : 200, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
  });
  return provider;
}
