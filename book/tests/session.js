// The built site and a browser, for all tests of the file that imports this one.
import { after, before } from 'node:test';
import { launch } from '../generator/browser.js';
import { serve } from '../generator/server.js';

/** @type {import('playwright-core').Browser} */
export let browser;
/** @type {Awaited<ReturnType<typeof serve>>} */
export let server;

before(async () => {
  server = await serve();
  browser = await launch();
});
after(async () => {
  await browser?.close();
  server?.close();
});

/** @param {import('playwright-core').Page} page @param {string} name */
export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
