// The shop charges orders. POST /charges/ORDER charges one, and GET /charges/ORDER says how often it was charged.
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

// One line for each charge. All calls are synchronous, so no other request comes between two of them.
const LEDGER = 'charges.txt';
const file = openSync(LEDGER, 'a');

/** @param {string} order */
function count(order) {
  const lines = readFileSync(LEDGER, 'utf8').split('\n');
  return lines.filter((line) => line === order).length;
}

/** @param {string} order */
function charge(order) {
  // BUG: a retry of a payment is charged like a new one.
  appendFileSync(file, `${order}\n`);
  console.log('charged', order);
  fsyncSync(file);
}

const server = createServer((request, response) => {
  const order = request.url?.match(/^\/charges\/(.+)$/)?.[1];
  if (order === undefined) {
    response.writeHead(404).end();
  } else if (request.method === 'POST') {
    charge(order);
    response.end('paid');
  } else {
    response.end(String(count(order)));
  }
});
server.listen(8080);
