import js from '@eslint/js';
import globals from 'globals';

export default [
  {ignores: ['console/vendor/**']},
  js.configs.recommended,
  {
    files: ['console/**/*.js'],
    languageOptions: {globals: globals.browser},
    rules: {
      eqeqeq: 'error',
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
      'no-restricted-properties': [
        'error',
        ...['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'dangerouslySetInnerHTML'].map(property => ({property})),
      ],
    },
  },
];
