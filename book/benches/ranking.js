// How long a reader waits from dropping a manifest to its ranked failures: `node book/benches/ranking.js [MANIFEST]`.
// It needs the site of `book/build`, with the modules of `book/modules/build`. Without a file, it drops a shop of 15 services.
// For each of three visits it prints a line of JSON with the milliseconds until the first row, the verdict, and the cures.
import fs from 'node:fs';
import { launch } from '../generator/browser.js';
import { serve } from '../generator/server.js';

/** The replicas of each service, and whom it calls. @type {Record<string, [number, ...string[]]>} */
const SHOP = {
  gateway: [2, 'frontend'],
  frontend: [3, 'ads', 'cart', 'catalog', 'checkout', 'currency', 'recommendations', 'shipping'],
  cart: [2, 'redis'],
  catalog: [2, 'postgres'],
  checkout: [2, 'payment', 'email', 'orders'],
  recommendations: [1, 'catalog'],
  payment: [2, 'fraud'],
  orders: [2, 'postgres'],
  ads: [1], currency: [2], shipping: [2], email: [1], fraud: [1], redis: [1], postgres: [1],
};

/** A Deployment and its Service. JSON is YAML too. @param {[string, [number, ...string[]]]} service */
function objectsOf([name, [replicas, ...callees]]) {
  const labels = { app: name };
  const env = callees.map((callee) => ({ name: `${callee.toUpperCase()}_URL`, value: `http://${callee}:8080` }));
  const template = { metadata: { labels }, spec: { containers: [{ name, image: `example/${name}`, env }] } };
  return [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: { replicas, selector: { matchLabels: labels }, template } },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports: [{ port: 8080 }] } },
  ];
}

const [file] = process.argv.slice(2);
const shop = () => Object.entries(SHOP).flatMap(objectsOf).map((object) => `---\n${JSON.stringify(object)}\n`).join('');
const buffer = file ? fs.readFileSync(file) : Buffer.from(shop());
const server = await serve();
const browser = await launch();

async function visit() {
  const page = await browser.newPage();
  page.setDefaultTimeout(600_000);
  await page.goto(`${server.url}architecture.html`, { waitUntil: 'networkidle' });
  const begun = performance.now();
  const until = (/** @type {string} */ condition) => page.waitForFunction(condition, undefined, { polling: 50 }).then(() => Math.round(performance.now() - begun));
  await page.locator('input[type="file"]').setInputFiles({ name: 'shop.yaml', mimeType: 'text/yaml', buffer });
  const firstRow = await until('architecture.analysis.rows.length > 0');
  const verdict = await until('architecture.analysis.ranked');
  const cures = await until('architecture.analysis.phase === "done"');
  const services = await page.evaluate('architecture.services');
  await page.close();
  return { services, firstRow, verdict, cures };
}

try {
  for (let count = 0; count < 3; count++) console.log(JSON.stringify(await visit()));
} finally {
  await browser.close();
  server.close();
}
