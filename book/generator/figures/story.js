// The story of a page as a list of its captions. `web/embedded-story.js` puts the player in its place.
import { parse } from 'smol-toml';
import { read } from '../faultlab.js';
import { Mistake, blocks, escape, within } from '../text.js';

/** @typedef {{ step: { say: string }[], cure?: string, cured?: { say: string }[] }} Story */

/** @param {string} name A scenario's, such as `lock/stories/two_holders`. */
export function story(name) {
  /** @type {{ title: string, story?: Story }} */
  const { title, story: told } = Object(parse(read(`scenarios/${name}.toml`), { integersAsBigInt: true }));
  if (!told?.cure) throw new Mistake(`${name} has no [story] with a cure`);
  const numbered = (/** @type {{ say: string }[]} */ steps) => steps.map(({ say }) => `1. ${say.trim().replaceAll('\n', ' ')}`).join('\n');
  const captions = within('div class="captions"', blocks(numbered(told.step), '*With the cure:*', numbered(told.cured ?? [])));
  return within(`figure class="story" data-story="${escape(name)}"`, blocks(`**${title}**`, captions));
}
