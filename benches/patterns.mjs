// What each pattern costs: its files, its lines, and the machine code that the command is larger for.
//
//     node benches/patterns.mjs [PROGRAM]
//
// Unless it is given one that was built with the flags below, it builds the command
// in a folder of its own, which takes as long as a release build. Code is counted for a pattern if its name or one of its
// type arguments belongs to the pattern, so what the simulator compiles anew for each pattern is part of the figure.
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const crates = join(root, "crates/patterns");
const folders = (path) => readdirSync(path).map((name) => join(path, name)).filter((entry) => statSync(entry).isDirectory());
const files = (path) => readdirSync(path).map((name) => join(path, name)).flatMap((entry) => (statSync(entry).isDirectory() ? files(entry) : [entry]));

const target = join(root, "target/patterns");
// Names that keep type arguments.
const env = { ...process.env, CARGO_TARGET_DIR: target, RUSTFLAGS: "-C symbol-mangling-version=v0" };
const given = process.argv[2];
if (!given) execFileSync("cargo", ["build", "--release", "--locked", "--bin", "faultlab"], { cwd: root, env, stdio: ["ignore", "inherit", "inherit"] });
const symbols = execFileSync("nm", ["--demangle", "--print-size", "--radix=d", given ?? join(target, "release/faultlab")], { maxBuffer: 1 << 30 })
  .toString().split("\n").map((line) => /^\d+ (\d+) [tTrRdD] (.*)$/.exec(line)).filter(Boolean);

// The crate `services` is one pattern. The other groups have a folder for each.
const groups = ["basics", "consensus", "data", "discovery", "edge", "operations", "physics", "programs", "security", "services", "transactions"];
const patterns = groups.flatMap((group) => (group === "services" ? [join(crates, group, "src")] : folders(join(crates, group, "src"))));
const rows = patterns.map((folder) => {
  const sources = files(folder).filter((file) => file.endsWith(".rs") && !relative(folder, file).startsWith("tests"));
  const lines = sources.reduce((sum, file) => sum + readFileSync(file, "utf8").split("\n").length - 1, 0);
  const name = relative(crates, folder).replace("/src", "").replaceAll("/", "::");
  const own = symbols.filter(([, , symbol]) => symbol.includes(`faultlab_${name}::`));
  const code = own.reduce((sum, [, size]) => sum + Number(size), 0);
  return { name: name.replace("::", "/"), files: sources.length, lines, code: Math.round(code / 1000) };
});
console.log("| pattern or component | files | lines | machine code |\n|---|--:|--:|--:|");
for (const { name, files, lines, code } of rows) {
  console.log(`| \`${name}\` | ${files} | ${lines.toLocaleString("en")} | ${code.toLocaleString("en")} kB |`);
}
