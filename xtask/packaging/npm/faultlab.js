#!/usr/bin/env node
// Starts the command. npm has installed it with the one optional dependency that fits this platform.
const { spawn } = require('node:child_process');
const { constants } = require('node:os');

const name = `faultlab-${process.platform}-${process.arch}`;
let program;
try {
  program = require.resolve(`${name}/faultlab${process.platform === 'win32' ? '.exe' : ''}`);
} catch {
  console.error(`The package ${name} is not installed. Install faultlab without --omit=optional, or build it with cargo.`);
  process.exit(2);
}

const child = spawn(program, process.argv.slice(2), { stdio: 'inherit' });
// Ctrl-C reaches both processes. A sweep then saves its results, and the shell must wait for that.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => child.kill('SIGTERM'));
child.on('error', (error) => {
  console.error(`${program} does not start: ${error.message}`);
  process.exit(3);
});
child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
