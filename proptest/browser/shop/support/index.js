export * from '../../harness/index.js';
export * from './guide.js';
export * from './project.js';
export * from './sample.js';
export * from './theatre.js';
