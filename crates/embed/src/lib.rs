//! Compresses a folder of texts into the program.
//!
//! A build script could do it too, but each change of a text would then compile the library and its tests again.

use proc_macro::{Literal, TokenStream, TokenTree};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

/// The texts below a folder of the package, as a `&[u8]`: `deflated!("scenarios")`, or `deflated!("scenarios", without = "a.json")`.
///
/// Inflated, it has the path of each file below the folder and then its text, each followed by a zero byte. Files that are not text are
/// left out. Cargo notices a changed file, but not a new one.
#[proc_macro]
pub fn deflated(arguments: TokenStream) -> TokenStream {
    let names: Vec<String> = arguments.into_iter().filter_map(string).collect();
    let (folder, without) = names.split_first().expect("the first argument is a folder");
    let package = env::var_os("CARGO_MANIFEST_DIR").expect("Cargo names the folder of the package");
    let code = code(&Path::new(&package).join(folder), without);
    let code =
        code.unwrap_or_else(|error| format!("compile_error!({:?})", format!("{folder} cannot be read: {error}")));
    code.parse().expect("this is Rust")
}

fn string(token: TokenTree) -> Option<String> {
    let TokenTree::Literal(literal) = token else { return None };
    Some(literal.to_string().trim_matches('"').to_owned())
}

fn code(folder: &Path, without: &[String]) -> io::Result<String> {
    let mut archive = String::new();
    let mut dependencies = String::new();
    for path in files(folder)? {
        let parts = path.iter().skip(folder.iter().count());
        let name = parts.map(|part| part.to_string_lossy()).collect::<Vec<_>>().join("/");
        let Ok(text) = String::from_utf8(fs::read(&path)?) else { continue };
        if !without.contains(&name) && !text.contains('\0') {
            let _ = write!(archive, "{name}\0{text}\0");
            // This tells Cargo of the file. The constant is not used, so the program does not contain it.
            let _ = write!(dependencies, "const _: &[u8] = include_bytes!({path:?});");
        }
    }
    let deflated = miniz_oxide::deflate::compress_to_vec(archive.as_bytes(), 6);
    Ok(format!("{{ {dependencies} {} }}", Literal::byte_string(&deflated)))
}

/// The files of a folder and of those below it, in the same order on every machine.
fn files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            found.append(&mut files(&path)?);
        } else {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}
