// The property test that a pattern's page shows. `cargo test --test against` compiles and runs each.
import { read } from './faultlab.js';
import { Mistake, blocks, fenced } from './text.js';

const MOST_LINES = 25;
const FOLDER = 'tests/against/catalogue';

/** @param {import('./pages.js').Page} page */
export function propertyTest(page) {
  const name = page.id.replaceAll('-', '_');
  const hasOwn = read(`${FOLDER}/mod.rs`).includes(`mod ${name};`);
  const file = hasOwn ? `${FOLDER}/${name}.rs` : `crates/cli/src/new/against/${page.patterns[0]}.rs`;
  const [head, first] = read(file).split('#[test]');
  const code = `${head}#[test]${first}`.trim();
  if (code.split('\n').length > MOST_LINES) throw new Mistake(`the first test of ${file} must end within ${MOST_LINES} lines`);
  const pattern = code.match(/against::(\w+)/)?.[1];
  return blocks(
    'You can also [test a property of your own](../../guides/test_a_pattern.md) in Rust. '
      + `To run this test, put it into the crate that \`faultlab new my-tests --against ${pattern}\` writes.`,
    fenced('rust,ignore', code),
  );
}
