import js from '@eslint/js';
import globals from 'globals';

export const rules = {
  'array-callback-return': 'error',
  eqeqeq: 'error',
  'no-eval': 'error',
  'no-implied-eval': 'error',
  'no-self-compare': 'error',
  'no-template-curly-in-string': 'error',
  'no-unreachable-loop': 'error',
  'no-unused-vars': ['error', { argsIgnorePattern: '^_', ignoreRestSiblings: true }],
  'no-var': 'error',
  'prefer-const': ['error', { destructuring: 'all' }],
};

export default [
  { ignores: ['transport/web/dist/**', 'transport/web/backend/calls.js'] }, // generated
  js.configs.recommended,
  {
    files: ['transport/**/*.{js,mjs}'],
    languageOptions: { ecmaVersion: 2024, sourceType: 'module', globals: globals.browser },
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules,
  },
  { files: ['transport/web/test/**'], languageOptions: { globals: globals.node } },
];
