// An open gala that takes cards, shared by the tests of one file.

import { CARDS, startFakeStripe } from '../servers/fake_stripe.mjs';
import { GalaRoom } from './gala_room.mjs';

export async function openCardRoom(t, browser, environment = {}) {
  const fake = await startFakeStripe();
  const room = await GalaRoom.open(t, browser, 'en-GB', { ...fake.env, ...environment });
  t.after(() => fake.close());
  const path = `/api/sales/${room.sale.id}`;
  await room.operator.request('PATCH', path, { card_limit: 500 });
  await room.api('POST', 'open', {});
  return Object.assign(room, {
    fake, path,
    at: (key) => `#/operators/sales/${room.sale.id}/${key}`,
    invoiceOf: async ({ number }) => (await room.api('GET', `invoices/${number}`)).invoice,
    saveCard: (guest, consent = 500, number = CARDS.good) => guest.saveCard(fake, room.sale.id, consent, number),
  });
}
