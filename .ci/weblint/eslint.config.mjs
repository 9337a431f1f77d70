import js from '@eslint/js';
import hooks from 'eslint-plugin-react-hooks';
import globals from 'globals';
import typescript from 'typescript-eslint';

const app = 'transport/console/app';
const untranslated = 'Pass this text to t, so that it can be translated.';
const rawMarkup = { selector: 'JSXAttribute[name.name=dangerouslySetInnerHTML]', message: 'Users\' text must stay text.' };

const rules = {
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
  { ignores: ['transport/web/dist/**', 'transport/web/backend/calls.js', `${app}/generated/**`] }, // generated
  js.configs.recommended,
  { languageOptions: { ecmaVersion: 2024, globals: globals.browser }, linterOptions: { reportUnusedDisableDirectives: 'error' }, rules },
  {
    files: ['proptest/browser/**/*.js', 'proptest/cluster/**/*.mjs', 'transport/web/test/**/*.{js,mjs}', `${app}/**/*.js`, 'transport/examples/shop/{start,backend/*,launch/*}.js'],
    languageOptions: { globals: globals.node },
  },
  ...typescript.config({
    files: [`${app}/**/*.{ts,tsx}`],
    extends: [typescript.configs.recommended],
    plugins: { 'react-hooks': hooks },
    rules: {
      '@typescript-eslint/no-unused-vars': rules['no-unused-vars'],
      'react-hooks/rules-of-hooks': 'error',
      'react-hooks/exhaustive-deps': 'error',
      'no-restricted-imports': ['error', { name: 'preact/hooks', importNames: ['useId'], message: 'Its ids can repeat. Import it from ui.' }],
      'no-restricted-syntax': [
        'error',
        { selector: 'JSXText[value=/[A-Za-z]{2}/]', message: untranslated },
        { selector: 'JSXAttribute[name.name=/^(label|title|hint|submit|confirm|alt|aria-label)$/] > Literal[value=/[A-Za-z]{2}/]', message: untranslated },
        { selector: 'CallExpression[callee.name=/^(t|plural)$/] > :first-child:not(Literal[raw=/^\'/])', message: 'build.js finds only texts that are literals in single quotes.' },
        rawMarkup,
      ],
    },
  }),
  { files: [`${app}/src/demo/**/*.{ts,tsx}`], rules: { 'no-restricted-syntax': ['error', rawMarkup] } }, // the demo is in English only
];
