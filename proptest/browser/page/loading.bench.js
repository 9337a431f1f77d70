// Measures how long a phone on fast 3G waits until a seat of a stadium can be chosen.
import { after, test } from 'node:test';
import { phone, ProbingBuyer } from './support/buyer.js';
import { loadSlowly } from './support/network.js';
import { STADIUM, Venue } from './support/venue.js';

const venue = await Venue.start({ after });
await venue.night(STADIUM);

for (const rate of [1, 4]) {
  test(`with ${rate}× CPU throttling`, async (t) => {
    const buyer = await ProbingBuyer.start(t, { ...phone(390, 844, 3), reducedMotion: 'no-preference' });
    await buyer.devtools.send('Emulation.setCPUThrottlingRate', { rate });
    const { files, bytes, milliseconds } = await loadSlowly(buyer, venue.server.base);
    t.diagnostic(`${files.length} files, ${bytes} bytes, ${(milliseconds / 1000).toFixed(2)} s`);
  });
}
