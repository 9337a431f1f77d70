/**
 * What only an event with a waiting room or a presale needs. This is a bundle of its own, which is loaded on demand. It gets copies of
 * the modules that it imports from other folders, so those must have no state, and `instanceof` does not work with their classes.
 */
export { Leave, turnCountdown } from '../queue/turn.js';
export { channelNotice } from './channelview.js';
export { addRoom, openChannel, openRoom, watchCrowd } from './opening.js';
export { ensureQueue, showQueue } from './queuepanel.js';
export { turnNotices } from './turnnotice.js';
export { default as viewStyle } from './views.css';
