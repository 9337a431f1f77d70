// The same rules for the sample shop and its tests, most of which run in Node.
import globals from 'globals';
import rules from './eslint.config.mjs';

const common = rules.find(({ files }) => files?.includes('transport/**/*.{js,mjs}'));

export default [
  ...rules,
  { ...common, files: ['.ci/shop/**/*.js'] },
  { files: ['.ci/shop/tests/**', 'transport/examples/shop/{start.js,backend/*,launch/*}'], languageOptions: { globals: globals.node } },
];
