export { $draw_chunkOf as chunkOf } from '../usher.js';
