//! Joins JavaScript modules into one script.
//!
//! Browsers do not load modules from files beside a page that was opened from a disk, so the page carries one script. The
//! modules are written for that: an import stands on one line and names its source by a relative path, an export is a
//! declaration. Each module becomes a function that is called once, in the order of the list, in which a module comes
//! after all that it imports. Letters beyond ASCII are written as escapes: a browser reads a page of plain ASCII three times as fast.

use std::fmt::Write;

/// A module: its path below the folder of the page, and its text.
pub(crate) type Module = (&'static str, &'static str);

/// The script.
///
/// # Panics
/// If a module is not written as described above, or comes before one that it imports; tests link all that there are.
pub(super) fn link(modules: &[Module]) -> String {
    let mut out = String::from("'use strict';\nconst modules = {};\n");
    for (place, (path, text)) in modules.iter().enumerate() {
        let _ = writeln!(out, "modules['{path}'] = (() => {{");
        let mut exports = Vec::new();
        for line in text.lines().filter(|line| !is_comment(line)) {
            if let Some(import) = line.strip_prefix("import ") {
                let (names, from) = parse(import).unwrap_or_else(|| panic!("{path}: `{line}` cannot be joined"));
                let from = resolve(path, from);
                let known = modules[..place].iter().any(|(known, _)| *known == from);
                assert!(known, "{path} imports {from}, which does not come before it");
                let _ = writeln!(out, "const {} = modules['{from}'];", names.replace(" as ", ": "));
            } else if let Some(declaration) = line.strip_prefix("export ") {
                exports.push(name(declaration).unwrap_or_else(|| panic!("{path}: `{line}` cannot be joined")));
                out.extend([declaration, "\n"]);
            } else {
                out.extend([line, "\n"]);
            }
        }
        let _ = writeln!(out, "return {{ {} }};\n}})();", exports.join(", "));
    }
    plain(&out)
}

/// The script in ASCII. Only texts have other letters, and texts may have escapes in their place.
fn plain(script: &str) -> String {
    let mut out = String::with_capacity(script.len());
    let mut done = 0;
    for (place, letter) in script.match_indices(|letter: char| !letter.is_ascii()) {
        out.push_str(&script[done..place]);
        for unit in letter.encode_utf16() {
            let _ = write!(out, "\\u{unit:04x}");
        }
        done = place + letter.len();
    }
    out + &script[done..]
}

/// Comments are for readers of the modules, not of the page.
fn is_comment(line: &str) -> bool {
    let line = line.trim_start();
    line.starts_with("//") || line.starts_with("/**") || line.starts_with("* ") || line == "*" || line == "*/"
}

/// The names and the source of `{ a, b as c } from './d.js';`.
fn parse(import: &str) -> Option<(&str, &str)> {
    let (names, rest) = import.split_once(" from '")?;
    (names.starts_with('{') && names.ends_with('}')).then_some((names, rest.strip_suffix("';")?))
}

/// What a declaration declares.
fn name(declaration: &str) -> Option<&str> {
    let words = ["async function* ", "async function ", "function* ", "function ", "class ", "const "];
    let rest = words.iter().find_map(|word| declaration.strip_prefix(word))?;
    rest.split(|c: char| !c.is_alphanumeric() && c != '_' && c != '$').next().filter(|name| !name.is_empty())
}

/// A relative path as seen from a module.
fn resolve(module: &str, path: &str) -> String {
    let mut parts: Vec<&str> = module.split('/').collect();
    parts.pop();
    for part in path.split('/') {
        match part {
            "." => {}
            ".." => {
                parts.pop();
            }
            part => parts.push(part),
        }
    }
    parts.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn modules_become_functions_of_one_script() {
        let modules = [
            ("a/one.js", "// Why.\nexport const ONE = 1;\nconst own = 2;\n"),
            (
                "b.js",
                "import { ONE, ONE as uno } from './a/one.js';\nexport function two() {\n  return ONE + uno;\n}\n",
            ),
        ];
        let script = link(&modules);
        assert_eq!(
            script,
            "'use strict';\nconst modules = {};\n\
            modules['a/one.js'] = (() => {\nconst ONE = 1;\nconst own = 2;\nreturn { ONE };\n})();\n\
            modules['b.js'] = (() => {\nconst { ONE, ONE: uno } = modules['a/one.js'];\n\
            function two() {\n  return ONE + uno;\n}\nreturn { two };\n})();\n"
        );
    }

    #[test]
    fn letters_beyond_ascii_become_escapes() {
        let script = link(&[("a.js", "export const A = '– 🎲';\n")]);
        assert!(script.contains(r"const A = '\u2013 \ud83c\udfb2';"), "{script}");
    }

    #[test]
    #[should_panic(expected = "does not come before it")]
    fn an_import_of_what_comes_later_is_refused() {
        link(&[("a.js", "import { b } from './b.js';"), ("b.js", "export const b = 1;")]);
    }

    #[test]
    #[should_panic(expected = "cannot be joined")]
    fn what_cannot_be_joined_is_refused() {
        link(&[("a.js", "export default 1;")]);
    }
}
