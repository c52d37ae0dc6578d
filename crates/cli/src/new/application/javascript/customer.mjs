// The test: a customer who pays for one order after the other, until Faultlab ends the run.
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Makes one request, and returns the body of the answer.
 * @param {string} method
 * @param {string} url
 */
async function send(method, url) {
  /** @type {import('node:http').IncomingMessage} */
  const response = await new Promise((resolve, reject) => {
    request(url, { method, signal: AbortSignal.timeout(200) }, resolve).on('error', reject).end();
  });
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
  return body;
}

/**
 * Repeats a request until it succeeds.
 * @param {string} method
 * @param {string} url
 */
async function retry(method, url) {
  for (;;) {
    try {
      return await send(method, url);
    } catch (error) {
      console.log(`retrying ${method} ${url}: ${error}`);
      await sleep(100);
    }
  }
}

for (let number = 1; ; number++) {
  const order = `order-${number}`;
  const url = `http://${process.argv[2]}/charges/${order}`;
  await retry('POST', url);
  const count = await retry('GET', url);
  console.log(`faultlab: always charged-once ${count === '1'} ${order} has ${count} charges`);
  await sleep(100);
}
