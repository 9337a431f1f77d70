// The script of the pages of an event and of the tickets. The elements do the selling; it gives them the buyer's token and the way to pay.
import '@usherhq/usher/elements';

const checkout = document.querySelector('usher-checkout'); // a visitor who has not logged in has only the map
const methods = /** @type {HTMLFieldSetElement} */ (document.getElementById('methods'));
const invoice = /** @type {HTMLLabelElement} */ (document.getElementById('invoice'));
const toTickets = /** @type {HTMLAnchorElement} */ (document.getElementById('to-tickets'));

for (const tickets of document.querySelectorAll('usher-tickets')) tickets.token = fetchToken;

if (checkout) {
  checkout.token = fetchToken; // one element is enough: those of one event share it

  methods.addEventListener('change', (event) => {
    const { value } = /** @type {HTMLInputElement} */ (event.target);
    checkout.payment = value === 'stripe' ? 'stripe' : 'sandbox';
    checkout.pay = value === 'invoice' ? payByInvoice : undefined;
    invoice.hidden = value !== 'invoice';
  });

  checkout.addEventListener('usher-book', ({ detail: booking }) => {
    toTickets.hash = booking.event_id;
    toTickets.hidden = false;
  });
}

/** Logging in or out loads another page, so the elements never keep the token of an earlier buyer. */
async function fetchToken() {
  const response = await fetch('/token');
  if (!response.ok) throw new Error(`/token responded with ${response.status}`);
  return response.text();
}

/** Returns nothing, because the shop's backend books the hold. An error's message is shown to the buyer. @type {import('@usherhq/usher/elements').Pay} */
async function payByInvoice({ hold_id }) {
  const email = /** @type {HTMLInputElement} */ (invoice.control).value;
  const answer = await fetch('/invoice', { method: 'POST', body: new URLSearchParams({ hold_id, email }) }).catch(() => null);
  if (!answer?.ok) throw new Error(answer?.status === 422 ? await answer.text() : invoice.dataset.failed);
}
