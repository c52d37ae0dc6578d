// Makes the README's animation and the picture of the playground anew, from the built site: `node book/tests/pictures.js`.
import fs from 'node:fs';
import { join } from 'node:path';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';
import { launch } from '../generator/browser.js';
import { ROOT } from '../generator/faultlab.js';
import { serve } from '../generator/server.js';
import { addFault } from '../web/playground/edits.js';
import { writeLink } from '../web/playground/link.js';
import { START } from '../web/playground/start.js';

const TEXT = addFault(addFault(START, 1001e6, 'crash', '"n1"'), 1381e6, 'partition', '[["n3"], "rest"]');
/** Nanoseconds of the run, and milliseconds of a frame. */
const FROM = 950e6;
const STEP = 7e6;
const FRAMES = 84;
const DELAY = 110;
const CLEAR = 255;

const server = await serve();
const browser = await launch();
const page = await browser.newPage({ viewport: { width: 1360, height: 760 }, reducedMotion: 'reduce' });
await page.goto(`${server.url}playground.html#${await writeLink({ text: TEXT, version: '', digest: '', at: 1571e6 })}`);
await page.locator('.cv-faults', { hasText: 'partition' }).waitFor();
await page.screenshot({ path: join(ROOT, 'book/src/guides/playground.png') });

await page.setViewportSize({ width: 1360, height: 720 });
const clip = await page.locator('.cv').boundingBox();
const frames = [];
for (let frame = 0; frame < FRAMES; frame++) {
  await page.evaluate((time) => window.playground.view.seek(time), FROM + frame * STEP);
  frames.push(PNG.sync.read(await page.screenshot({ clip })));
}
await browser.close();
server.close();

const gif = gifenc.GIFEncoder();
const palette = gifenc.quantize(new Uint8Array(Buffer.concat(frames.filter((_, frame) => frame % 20 === 0).map(({ data }) => data))), CLEAR);
let before;
for (const { data, width, height } of frames) {
  const now = gifenc.applyPalette(new Uint8Array(data), palette);
  // What has not changed is transparent, which keeps the file small.
  const changes = now.map((colour, place) => (before?.[place] === colour ? CLEAR : colour));
  gif.writeFrame(changes, width, height, { palette: before ? undefined : palette, delay: DELAY, transparent: true, transparentIndex: CLEAR, dispose: 1 });
  before = now;
}
gif.finish();
fs.writeFileSync(join(ROOT, 'book/assets/cluster.gif'), gif.bytes());
