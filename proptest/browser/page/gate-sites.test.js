// The gate where its result depends on what a browser does with cookies: other sites, other host names, and frames.
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { newCertificate, newFolder, PHONE, Program, startChromium, startSite, until, USHER, Visitor } from '../harness/index.js';

const browser = await startChromium(['--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND', '--ignore-certificate-errors']);
after(() => browser.close());

/**
 * Starts a shop with space for one visitor in /buy. Its page /page shows the HTML of its query, under any host name. So that page also
 * plays the bank and other sites.
 * @param {import('../harness/index.js').Scope} t @param {string} scheme @param {string[]} flags
 */
async function startShop(t, scheme, ...flags) {
  const site = await startSite(t, async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://site');
    if (pathname === '/buy/move') return response.writeHead(302, { Location: searchParams.get('to') }).end();
    const cors = request.headers.origin ? { 'Access-Control-Allow-Origin': request.headers.origin, 'Access-Control-Allow-Credentials': 'true', 'Access-Control-Allow-Headers': 'content-type' } : {};
    const body = await text(request);
    return response.writeHead(200, { 'Content-Type': 'text/html', ...cors }).end(searchParams.get('html') ?? `<h1 id="shop">${request.method} ${pathname} ${body}</h1>`);
  });
  const { cert, key } = newCertificate();
  const gate = new Program(USHER, [
    'protect', '--site', site, '--listen', '127.0.0.1:0', '--node-listen', '127.0.0.1:0', '--max-active', '1', '--guard', '/buy', '--done', '/buy/thanks',
    ...(scheme === 'https' ? ['--tls-cert', cert, '--tls-key', key] : []), ...flags,
  ], { cwd: newFolder() });
  t.after(gate.kill);
  const port = (await gate.prints(/serving https?:[^ ]+:(\d+)\/ /))[1];
  const at = (/** @type {string} */ host) => `${scheme}://${host}:${port}`;
  return {
    at,
    shop: at('shop.test'),
    pageWith: (/** @type {string} */ host, /** @type {string} */ html) => `${at(host)}/page?${new URLSearchParams({ html })}`,
    async visitor() {
      const visitor = await Visitor.start(t, PHONE, browser);
      visitor.faked.push(...['shop.test', 'www.shop.test', 'app.shop.test', 'laden.test', 'bank.test'].map(at));
      visitor.expected.push(/Cross-Origin-Opener-Policy header has been ignored/, /status of 401/);
      return visitor;
    },
  };
}

/** @param {Visitor} visitor @param {string} address */
async function enters(visitor, address) {
  await visitor.page.goto(address);
  await visitor.finds('#shop');
}

for (const scheme of ['https', 'http']) {
  test(`a shopper who was long at the bank gets her result in a full room, over ${scheme}`, async (t) => {
    const { shop, pageWith, visitor } = await startShop(t, scheme, '--idle', '1s');
    const [ada, bob] = [await visitor(), await visitor()];
    await enters(ada, `${shop}/buy`);
    await ada.page.goto(pageWith('bank.test', `<form method="post" action="${shop}/buy/paid"><button name="result" value="ok">Pay</button></form>`));
    await enters(bob, `${shop}/buy`); // when her turn has run out
    await bob.page.evaluate(() => void setInterval(() => fetch('/buy/poll'), 300));

    await ada.page.getByRole('button').click();
    await ada.finds('#shop:text-is("POST /buy/paid result=ok")');
    await enters(ada, `${shop}/buy/thanks`);
    await bob.page.goto('about:blank'); // his polls would outlast the gate
  });

  test(`a frame in a full room leads to its page at the visitor's turn, over ${scheme}`, async (t) => {
    const { shop, pageWith, visitor } = await startShop(t, scheme);
    const [ada, bob] = [await visitor(), await visitor()];
    const framing = pageWith('shop.test', '<iframe src="/buy" width="360" height="500"></iframe>');
    const frameOf = (/** @type {Visitor} */ who) => who.page.frameLocator('iframe');
    await ada.page.goto(framing);
    await frameOf(ada).locator('#shop').waitFor();

    await bob.page.goto(framing);
    if (scheme === 'https') {
      await frameOf(bob).getByRole('link').waitFor();
      await bob.screenshot('gate-frame');
      await frameOf(bob).getByRole('link').click();
      await bob.finds('.position');
    } else {
      await frameOf(bob).locator('.position').waitFor();
    }
    await enters(ada, `${shop}/buy/thanks`);
    await frameOf(bob).locator('#shop').waitFor();
  });
}

test('a visitor has one place on all host names', async (t) => {
  const { at, visitor } = await startShop(t, 'https', '--domain', 'shop.test', '--domain', 'laden.test');
  const ada = await visitor();
  await enters(ada, `${at('laden.test')}/buy/move?to=${at('www.shop.test')}/buy`);
  assert.equal(ada.page.url(), `${at('www.shop.test')}/buy`);
});

test('www shares a place with the bare name, and another origin can call the site', async (t) => {
  const { at, shop, pageWith, visitor } = await startShop(t, 'https');
  const [ada, bob] = [await visitor(), await visitor()];
  await enters(ada, `${at('www.shop.test')}/buy/move?to=${shop}/buy`);

  const post = async (/** @type {Visitor} */ who) => {
    await who.page.goto(pageWith('app.shop.test', 'app'));
    return who.page.evaluate(async (address) => {
      const response = await fetch(address, { method: 'POST', credentials: 'include', headers: { 'Content-Type': 'application/json' }, body: '{}' });
      return [response.status, response.headers.has('Usher-Queue')];
    }, `${shop}/buy/cart`);
  };
  assert.deepEqual(await post(ada), [200, false]);
  assert.deepEqual(await post(bob), [401, true]);
});

test("another site's page and a prefetch end no turn", async (t) => {
  const { shop, pageWith, visitor } = await startShop(t, 'https');
  const ada = await visitor();
  await enters(ada, `${shop}/buy`);
  for (const [host, html] of [['bank.test', '<iframe src=URL></iframe>'], ['shop.test', '<link rel="prefetch" href=URL>'], ['shop.test', '<script>fetch(URL)</script>']]) {
    const requested = ada.page.waitForResponse(`${shop}/buy/thanks`);
    await ada.page.goto(pageWith(host, html.replace('URL', `"${shop}/buy/thanks"`)));
    assert.equal((await requested).status(), 200);
    assert.equal((await ada.page.goto(`${shop}/buy`)).request().redirectedFrom(), null, html);
  }
});

test('a large upload arrives as the first request, and after a pause', async (t) => {
  const { shop, pageWith, visitor } = await startShop(t, 'http', '--idle', '1s');
  const [ada, bob] = [await visitor(), await visitor()];
  const upload = async () => {
    await ada.page.goto(pageWith('shop.test', '<form method="post" action="/buy?html=<p id=saved>" enctype="multipart/form-data"><input type="file" name="f"><button>Send</button></form>'));
    await ada.page.locator('input').setInputFiles({ name: 'photo.jpg', mimeType: 'image/jpeg', buffer: Buffer.alloc(12 << 20) });
    await ada.page.getByText('Send').click();
    await ada.finds('#saved');
  };
  await upload();
  await enters(bob, `${shop}/buy`); // when her turn has run out
  await enters(bob, `${shop}/buy/thanks`);
  await until('the room to have space', async () => (await bob.page.evaluate(() => fetch('/buy', { credentials: 'omit' }).then((response) => response.ok))));
  await upload();
});

test('a form that a full room has refused can be sent at the turn', async (t) => {
  const { shop, pageWith, visitor } = await startShop(t, 'https');
  const [ada, bob] = [await visitor(), await visitor()];
  await enters(ada, `${shop}/buy`);
  await bob.page.goto(pageWith('shop.test', '<form method="post" action="/buy"><button name="size" value="9">Buy</button></form>'));
  await bob.page.getByRole('button').click();
  await bob.finds('a');
  await bob.screenshot('gate-form');
  const opened = bob.page.context().waitForEvent('page');
  await bob.page.getByRole('link').click();
  const waiting = await opened;
  await waiting.locator('.position').waitFor();

  await enters(ada, `${shop}/buy/thanks`);
  await waiting.getByRole('button', { name: 'Buy' }).waitFor();
  await bob.page.reload();
  await bob.finds('#shop:text-is("POST /buy size=9")');
});
