// Runs an answer in Node.js for the lab: a request on each line of standard input, and a reply behind a mark.
import fs from 'node:fs';
import vm from 'node:vm';
import { load } from './host.js';

/** As `load`, but a syntax error gets its line, which only Node.js can tell. @param {string} source */
function checked(source) {
  try {
    new vm.Script(`'use strict'; ${source.replace(/^export\s+(?=function|const|let)/gm, '')}`, { filename: 'answer.js' });
    return load(source);
  } catch (error) {
    const line = Number(/answer\.js:(\d+)/.exec(error instanceof Error ? (error.stack ?? '') : '')?.[1]);
    return () => JSON.stringify({ problem: 'syntax', text: String(error), line });
  }
}

const call = checked(fs.readFileSync(process.argv[2], 'utf8'));
const buffer = Buffer.alloc(1 << 16);
let request = '';
// The lab waits for each reply, so blocking reads are the fastest.
for (let length; (length = fs.readSync(0, buffer)) > 0; ) {
  request += buffer.toString('utf8', 0, length);
  if (request.endsWith('\n')) {
    const output = call(request);
    const reply = output.lastIndexOf('\n') + 1;
    fs.writeFileSync(1, `${output.slice(0, reply)}\x1e${output.slice(reply)}\n`);
    request = '';
  }
}
