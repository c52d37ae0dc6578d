// The worker in which the simulator runs. It answers one job after the other.
import { sketchOf } from '../generator/sketch.js';
import { Trap, start } from './simulator/module.js';

/**
 * @typedef {{ name: string, module: WebAssembly.Module, request: object & { answers?: Record<string, string> }, seconds?: number }} Job
 * @typedef {{ progress?: object, answer?: Record<string, unknown>, failure?: { message: string, isPanic?: boolean, isOutOfMemory?: boolean } }} Reply
 */

/** The modules that are running, by their names. @type {Map<string, Awaited<ReturnType<typeof start>>>} */
const started = new Map();

/** @param {Reply} message */
const reply = (message) => postMessage(message);

/** @param {Job} job */
async function work({ name, module, request, seconds = Infinity }) {
  const ask = started.get(name) ?? await start(module);
  started.set(name, ask);
  const onCall = request.answers && (await import('./lesson/programs.js')).programs(request.answers, () => reply({ progress: {} }));
  const end = performance.now() + seconds * 1000;
  const { trace, samples, ...answer } = ask(request, (progress) => {
    reply({ progress });
    return performance.now() < end;
  }, onCall);
  if (typeof trace !== 'string') return answer;
  // Samples can have megabytes, so they are reduced here and not in the page's thread.
  return { ...answer, sketch: sketchOf(trace, /** @type {import('../generator/sketch.js').Samples} */ (samples)).sketch };
}

addEventListener('message', async (/** @type {MessageEvent<Job>} */ { data: job }) => {
  try {
    reply({ answer: await work(job) });
  } catch (error) {
    started.delete(job.name);
    reply({ failure: error instanceof Trap ? { ...error, message: error.message } : { message: String(error) } });
  }
});
