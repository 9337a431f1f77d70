/**
 * What only an event with a waiting room or a presale needs. This is a bundle of its own, which is loaded on demand. It gets copies of
 * the modules that it imports from other folders, so those must have no state, and `instanceof` does not work with their classes.
 */
export { WaitingRoom } from '../queue/waiting.js';
export { Channel } from './channel.js';
export { channelNotice } from './channelview.js';
export { listButton } from './listbutton.js';
export { QueueJoin } from './queuejoin.js';
export { QueueView } from './queueview.js';
export { RequestView } from './requestview.js';
export { StockView } from './stockview.js';
export { default as viewStyle } from './views.css';
