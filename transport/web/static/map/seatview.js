import { h } from '../elements/dom.js';

/** Shows the picture of what people see from a seat, in a dialog. It is loaded only then, and without a referrer. */
export class SeatView {
  /** @param {HTMLElement} host @param {import('./floor.js').Sale} sale */
  constructor(host, { chart, words }) {
    this.chart = chart;
    this.words = words;
    this.title = h('h2', { id: 'view-title' });
    this.note = h('p.hint', { role: 'status' });
    const close = h('button.quiet', { type: 'button', 'data-key': 'close-view', onclick: () => this.dialog.close() }, words.text('view.close'));
    // Its content covers the dialog, so a click on the dialog itself is one on the backdrop.
    const onclick = (event) => event.target === this.dialog && this.dialog.close();
    this.dialog = h('dialog.view', { 'aria-labelledby': 'view-title', onclick }, h('div.view-head', {}, this.title, close), this.note);
    host.append(this.dialog);
  }

  /** @param {number} i  a seat that has a view */
  open(i) {
    const { chart, words, note } = this;
    const seat = words.place(chart, i);
    const picture = h('img', { alt: words.text('view.alt', { seat }), hidden: true, referrerPolicy: 'no-referrer' });
    const settle = (failed) => {
      if (picture !== this.picture) return;
      picture.hidden = failed;
      note.textContent = failed ? words.text('view.failed') : '';
    };
    picture.onload = () => settle(false);
    picture.onerror = () => settle(true);
    picture.src = chart.viewOf(i);
    this.picture?.remove();
    this.picture = this.dialog.appendChild(picture);
    this.title.textContent = seat;
    note.textContent = words.text('view.loading');
    this.dialog.showModal();
  }
}
