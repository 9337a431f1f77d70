import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linkIn, Mailpit, MARKUP, Person, Server } from './support/index.js';

test('a member of staff signs in by mail, again after a change, and is signed out by their removal', async (t) => {
  const mailpit = await Mailpit.start(t);
  const server = await Server.start(t, { flags: mailpit.flags });
  await server.call('PUT', '/v1/venues/little', { name: 'Little Theatre' });
  await server.call('PUT', '/v1/venues/arena', { name: MARKUP });
  const admin = await Person.arrive(t, server);
  await admin.open('/operations/staff');
  await admin.openDialog('Add a person');
  await admin.fill({ Name: 'Kim Ito', 'E-mail': ' Kim@Example.org ', 'All venues': false });
  await admin.press('Add person');
  await admin.sees('Choose at least one venue');
  await admin.fill({ 'Little Theatre': true });
  await admin.inspectAlsoNarrow('staff-add');
  await admin.press('Add person');
  await admin.page.getByRole('row', { name: /Kim Ito.*Door.*Little Theatre/ }).waitFor();
  await admin.inspectAlsoNarrow('staff');

  const kim = await Person.arrive(t, server, { role: null });
  await kim.signInWithLink(linkIn(await mailpit.receives('kim@example.org'), '/console/sign-in#'));
  await kim.sees('Door · Little Theatre');
  await admin.openDialog('Edit');
  await admin.fill({ Role: 'Box office' });
  await admin.press('Save');
  await admin.sees('Saved.');
  await kim.page.reload();
  await kim.fill({ 'E-mail': 'KIM@example.org' });
  await kim.press('E-mail me a link');
  await kim.sees('a link is on its way');
  await kim.inspectAlsoNarrow('signin-mail');
  await kim.signInWithLink(linkIn(await mailpit.receives('kim@example.org', 2), '/console/sign-in#'));
  await kim.sees('Box office · Little Theatre');

  await admin.follow('Audit log');
  await admin.sees('Changed a member of staff Kim Ito');
  await admin.sees('Saved a venue Little Theatre');
  await admin.follow('Staff');
  await admin.openDialog('Remove');
  await admin.sees('The sessions of Kim Ito end at once');
  await admin.fill({ Reason: 'Left' });
  await admin.press('Remove person');
  await admin.sees('No staff yet');
  await kim.page.reload();
  await kim.sees('E-mail me a link');
  assert.deepEqual([...admin.questions, ...kim.questions], []);
});
