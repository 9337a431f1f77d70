import { button, dialog } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { CheckedField, form } from '../guests/forms.js';

/** @typedef {import('../elements/visit.js').Visit} Visit */

/** Returns what a buyer should know about presales, with the ways to enter a code and to change lines; null if there is nothing. @param {Visit} visit */
export function channelNotice(visit) {
  const { channel, words, event, room, visitor } = visit;
  if (!visitor.mayBuy || event.status === 'cancelled' || (room?.isOpen() && !channel.outdated)) return null;
  const { phase, inLine, access, hasSeats } = channel;
  const place = room?.queue.place;
  const link = (key, text, onclick) => button('link', key, words.text(text), onclick);
  const general = phase !== 'general' && words.text('presale.general_at', { date: words.moment(event.onsale_at) });
  const warning = channel.rejected ? 'presale.wrong_code' : channel.outdated ? 'presale.old_code' : channel.strandedPlace && 'presale.stranded';
  const line = room && channel.early && words.sentences(words.text(inLine ? 'presale.own_line' : 'presale.general_line'), inLine && !room.other?.waits && words.text('presale.separate'));
  const status = warning ? words.text(warning)
    : phase === 'none' || phase === 'general' ? (inLine || (access && place)) && words.text(inLine ? 'presale.own_line' : 'presale.general_line')
      : words.sentences(words.text(`presale.phase.${phase}`, { date: words.moment(access.presale.from) }), line, phase === 'over' && general);
  const needsCode = (event.presale_at && general && !channel.early) || (!access && (warning || (event.presale_at && place?.nothing_left)));
  const mayChange = room && !room.isOpen() && !visit.guest?.ticket && (inLine || channel.early || (hasSeats && place?.nothing_left));
  const links = [
    needsCode && link('presale-open', 'presale.have_code', () => askForCode(visit)),
    mayChange && link('other-line', inLine ? 'presale.to_general' : 'presale.to_own', () => channel.useLine(!inLine)),
  ].filter(Boolean);
  return status || links.length > 0 ? h('div.presale', {}, status && h(warning ? 'p.notice.warn' : 'p.notice.info', {}, status), ...links) : null;
}

/** @param {Visit} visit */
function askForCode({ channel, words, o }) {
  const entry = new CheckedField(words, 'presale-code', words.text('presale.code'), { type: 'text', autocomplete: 'off', autocapitalize: 'none', maxLength: 128 });
  const wrong = () => entry.complain(words.text('presale.wrong_code'));
  const submit = () => {
    const code = entry.input.value.trim();
    if (!code) return wrong();
    return entry.send(() => channel.enter(code).then(() => box.close(), (error) => (['channel_key_refused', 'bad_request'].includes(error.code) ? wrong() : Promise.reject(error))));
  };
  const box = dialog(o.frame(), words, words.text('presale.have_code'), form('presale-apply', words.text('sheet.continue'), submit, entry.element));
  entry.input.focus();
}
