/** The parts of a venue's profile. Each is left out if the venue has not given it. */
import { h } from './dom.js';

/** @typedef {import('../usher.js').Venue|undefined} Venue @typedef {import('../texts/words.js').Words} Words */

/** The name stands beside the logo, so one that cannot be loaded just goes. @param {import('../usher.js').Usher} usher @param {Venue} venue */
export function venueLogo(usher, venue) {
  return venue?.logo_sha256 && h('img.logo', { alt: '', src: `${usher.base}/v1/venues/${venue.venue_id}/logo?sha256=${venue.logo_sha256}`, onerror: ({ target }) => target.remove() });
}

/** @param {Words} words @param {Venue} venue */
export function legalLinks(words, venue) {
  const link = (href, key) => /^https?:\/\//i.test(href ?? '') && h('a', { href, target: '_blank', rel: 'noopener noreferrer' }, words.text(key));
  const links = [link(venue?.terms_url, 'venue.terms'), link(venue?.privacy_url, 'venue.privacy')];
  return links.some(Boolean) && h('p.legal', {}, ...links);
}

/** Returns the name, the address, the contact and the links. @param {Words} words @param {Venue} venue @param {Node|''} [logo] */
export function venueFacts(words, venue, logo) {
  const { name, address, contact_email: email } = venue ?? {};
  const facts = [
    name && h('strong', {}, h('bdi', {}, name)),
    address && h('p', {}, words.list(address.split('\n').map((line) => line.trim().replace(/,$/, '')))),
    email && h('p', {}, h('a', { href: `mailto:${encodeURIComponent(email).replace('%40', '@')}`, dir: 'ltr' }, email)),
    legalLinks(words, venue),
  ];
  return (logo || facts.some(Boolean)) && h('div.venue', {}, h('div', {}, ...facts), logo);
}
