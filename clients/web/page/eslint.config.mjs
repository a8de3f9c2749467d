import js from '@eslint/js';
import globals from 'globals';

// Tests run in Node.js, and pass functions to a browser.
export default [js.configs.recommended, { languageOptions: { globals: { ...globals.browser, ...globals.node } } }];
