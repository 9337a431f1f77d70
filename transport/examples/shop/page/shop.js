// The script of an event's page. The elements do the selling; it gives them the buyer's token and the way to pay.
import '@usherhq/usher/elements';

const checkout = document.querySelector('usher-checkout'); // a visitor who has not logged in has only the map
const methods = /** @type {HTMLFieldSetElement} */ (document.getElementById('methods'));
const invoice = /** @type {HTMLLabelElement} */ (document.getElementById('invoice'));
const toTickets = /** @type {HTMLAnchorElement} */ (document.getElementById('to-tickets'));

if (checkout) {
  checkout.token = fetchToken; // one element is enough: those of one event share it

  methods.addEventListener('change', (event) => {
    const { value } = /** @type {HTMLInputElement} */ (event.target);
    checkout.payment = value === 'stripe' ? 'stripe' : 'sandbox';
    checkout.pay = value === 'invoice' ? payByInvoice : undefined;
    invoice.hidden = value !== 'invoice';
  });

  checkout.addEventListener('usher-book', ({ detail: booking }) => {
    toTickets.hash = booking.booking_id;
    toTickets.hidden = false;
  });
}

async function fetchToken() {
  const answer = await fetch('/token');
  if (!answer.ok) throw new Error(`/token answered ${answer.status}`);
  return answer.text();
}

/** Returns nothing, because the shop's backend books the hold. An error's message is shown to the buyer. @type {import('@usherhq/usher/elements').Pay} */
async function payByInvoice({ hold_id }) {
  const email = /** @type {HTMLInputElement} */ (invoice.control).value;
  const answer = await fetch('/invoice', { method: 'POST', body: new URLSearchParams({ hold_id, email }) }).catch(() => null);
  if (!answer?.ok) throw new Error(answer?.status === 422 ? await answer.text() : invoice.dataset.failed);
}
