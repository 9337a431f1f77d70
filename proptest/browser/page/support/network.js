/** What Chromium's tools call fast 3G. */
const FAST_3G = { offline: false, latency: 562.5, downloadThroughput: 180_000, uploadThroughput: 84_375 };

/**
 * Loads Usher's page over fast 3G, until a seat can be chosen. It returns the time, and what has come over the network.
 *
 * @param {import('./buyer.js').ProbingBuyer} buyer @param {string} url
 */
export async function loadSlowly(buyer, url) {
  const { devtools, page } = buyer;
  const [urls, files] = [new Map(), []];
  let bytes = 0;
  devtools.on('Network.requestWillBeSent', ({ requestId, request }) => urls.set(requestId, request.url));
  devtools.on('Network.loadingFinished', ({ requestId, encodedDataLength }) => {
    if (encodedDataLength > 0) files.push(urls.get(requestId));
    bytes += encodedDataLength;
  });
  await devtools.send('Network.enable');
  await devtools.send('Network.emulateNetworkConditions', FAST_3G);
  await page.goto(url);
  const milliseconds = await buyer.until(({ $ }) => $('#curtain')?.hidden && performance.now());
  return { files: [...files], bytes, milliseconds };
}
