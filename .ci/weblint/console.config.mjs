import js from '@eslint/js';
import hooks from 'eslint-plugin-react-hooks';
import globals from 'globals';
import typescript from 'typescript-eslint';
import { rules } from './eslint.config.mjs';

const app = 'transport/console/app';
const untranslated = 'Pass this text to t, so that it can be translated.';

export default [
  { ignores: [`${app}/generated/**`] },
  js.configs.recommended,
  { linterOptions: { reportUnusedDisableDirectives: 'error' }, rules },
  { files: [`${app}/**/*.js`], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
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
        { selector: 'JSXAttribute[name.name=dangerouslySetInnerHTML]', message: 'Users\' text must stay text.' },
      ],
    },
  }),
];
