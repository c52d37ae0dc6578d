// The five Raft servers of the landing page. A recorded run plays until the simulator has arrived.
import { act, leaderOf, partition } from '../playground/faults.js';
import { listenToDrags } from '../playground/knife.js';
import { writeLink } from '../playground/link.js';
import { RUNNING, START } from '../playground/start.js';
import { WORDS } from '../playground/strings.js';
import { headline } from '../playground/verdict.js';
import { ClusterView, modelOf, prefersStill, set } from '../shell/explorer.js';
import { site } from '../simulator/client.js';

/** An election then takes about four seconds, and a message a third of one. */
const SPEED = 1 / 15;

const part = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));

export class Hero {
  /** @param {import('../shell/explorer.js').RunModel} recorded @param {import('../simulator/client.js').Simulator} simulator */
  constructor(recorded, simulator) {
    this.simulator = simulator;
    this.text = START;
    /** @type {'loading' | 'live' | 'recorded'} */
    this.state = 'loading';
    this.isWaiting = false;
    /** @type {ClusterView} */
    this.view = new ClusterView(recorded, {
      speed: SPEED,
      onNode: ({ members }) => this.gesture(() => act(this.view, this.text, 'crash', members[0])),
      onChange: () => this.update(),
    });
    listenToDrags(this.view, (nodes) => this.gesture(() => partition(this.view, this.text, nodes)));
    part('cluster').replaceChildren(this.view.element);
    this.view.seek(RUNNING);
    if (!prefersStill()) this.view.play();
    part('heal').addEventListener('click', () => this.gesture(() => act(this.view, this.text, 'heal', 0)));
    part('split').addEventListener('click', () => this.gesture(() => {
      const leader = leaderOf(this.view);
      return leader === undefined ? { refused: 'nothing' } : partition(this.view, this.text, [leader]);
    }));
    /** Runs follow one another. @type {Promise<void>} */
    this.running = this.run(START);
  }

  /** @param {string} text @param {number} [at] */
  async run(text, at) {
    try {
      const { summary, block } = await this.simulator.run({ text }, { block: true, patience: 30 });
      const { tone, text: verdict } = headline(/** @type {import('../playground/verdict.js').Summary} */ (summary));
      if (block) this.view.load(await modelOf(block));
      if (at !== undefined) this.view.seek(at);
      this.text = text;
      this.state = 'live';
      set(part('verdict'), { 'data-verdict': tone }).textContent = verdict;
      const fragment = await writeLink({ text, digest: summary.digest, version: (await site()).version, at: this.view.time });
      set(part('continue'), { href: text === START ? 'playground.html' : `playground.html#${fragment}` });
    } catch {
      this.state = 'recorded';
    }
    this.update();
  }

  /** @param {() => import('../playground/faults.js').Change} change */
  gesture(change) {
    if (this.state === 'recorded') return;
    const { view } = this;
    // The picture waits, so that the fault comes at the moment of the click.
    const plays = view.player.playing;
    this.isWaiting = true;
    view.pause();
    this.running = this.running.then(async () => {
      const changed = change();
      if ('text' in changed && this.state === 'live') await this.run(changed.text, changed.at);
      this.isWaiting = false;
      if (plays) view.play();
      else view.refresh();
    });
  }

  update() {
    const { view } = this;
    const prompt = this.prompt();
    if (part('prompt').textContent !== prompt) part('prompt').textContent = prompt;
    this.updateButtons();
    view.element.classList.toggle('invites', prompt === WORDS.landing.crash);
    // The servers never stop: at the end of the run it begins again.
    if (view.time >= view.player.end && !prefersStill() && view.element.matches(':not(:has(input:focus))')) {
      view.seek(RUNNING);
      view.play();
    }
  }

  /** The buttons do by keyboard what a drag does. One that goes leaves the focus to the other. */
  updateButtons() {
    const { scene, time } = this.view;
    const faults = scene.faults(time);
    const buttons = [part('split'), part('heal')];
    const focused = buttons.find((button) => button === document.activeElement);
    part('heal').hidden = faults.length === 0;
    part('split').hidden = this.text === START || scene.islands(faults).length > 1 || leaderOf(this.view) === undefined;
    if (focused?.hidden) buttons.find((button) => !button.hidden)?.focus({ preventScroll: true });
  }

  /** What to try next, or what to look for. */
  prompt() {
    const { scene, time } = this.view;
    const words = WORDS.landing;
    if (this.state === 'recorded') return words.recorded;
    if (this.state === 'loading' && this.isWaiting) return words.waiting;
    const leader = leaderOf(this.view);
    const running = scene.servers.filter((node) => !scene.status(node, time).down);
    if (scene.islands(scene.faults(time)).length > 1) return words.apart;
    if (2 * running.length <= scene.servers.length) return words.noMajority;
    if (leader === undefined) return words.election;
    if (this.text === START) return words.crash;
    return this.text.includes('partition') ? words.free : words.split(scene.nodes[leader].name);
  }
}
