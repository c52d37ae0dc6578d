//! The compilers and interpreters of Go, Java, Python and JavaScript.

use super::process::Process;
use super::{Result, child};
use crate::Lesson;
use crate::bridge::{Program, Source};
use crate::exercises::{update, write};
use crate::language::{self, Language};
use std::env::consts;
use std::path::Path;
use std::process::Command;
use std::{fs, io};

/// What lets a virtual machine start quickly.
const QUICK_JVM: [&str; 3] = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"];

/// Compiles an answer with its host in `folder`, and starts it. `file` is where the answer lies.
///
/// # Errors
/// What the compiler says, or how to install it.
pub fn launch(lesson: &Lesson, source: &Source, file: &Path, folder: &Path) -> Result<Box<dyn Program>> {
    let language = source.language;
    let command = match language {
        Language::Go => go(lesson, source, folder)?,
        Language::Java => java(lesson, source, folder)?,
        Language::Python => {
            update(&folder.join("host.py"), language.host())?;
            let mut python = Command::new(if cfg!(windows) { "python" } else { "python3" });
            python.arg(folder.join("host.py")).arg(file).env("PYTHONIOENCODING", "utf-8").env("PYTHONHASHSEED", "0");
            python
        }
        Language::JavaScript => {
            update(&folder.join("host.js"), language.host())?;
            update(&folder.join("node.js"), include_str!("../language/hosts/node.js"))?;
            update(&folder.join("package.json"), "{ \"type\": \"module\" }\n")?;
            update(&folder.join("answer.js"), &source.text)?;
            let mut node = Command::new("node");
            node.arg("--max-old-space-size=512").arg(folder.join("node.js")).arg(folder.join("answer.js"));
            node
        }
        Language::Rust => return Err("an answer in Rust needs no host".into()),
    };
    let name = command.get_program().to_string_lossy().into_owned();
    Ok(Box::new(Process::start(command).map_err(|error| cannot_run(language, &name, &error))?))
}

fn go(lesson: &Lesson, source: &Source, folder: &Path) -> Result<Command> {
    let interface = lesson.part.ok_or("the lesson has no exercise")?.interface();
    let glue = language::go_glue(interface, &source.text);
    let files = [("answer.go", source.text.as_str()), ("host.go", Language::Go.host()), ("exercise.go", &glue)];
    let program = format!("answer{}", consts::EXE_SUFFIX);
    let mut build = Command::new("go");
    // Without inlining, stack traces have exact lines. Without debug information, linking takes half the time.
    build.args(["build", "-gcflags=-N -l", "-ldflags=-s -w", "-o", &program]).args(files.map(|(name, _)| name));
    build.env("GOWORK", "off").env("GOFLAGS", "").env_remove("GOOS").env_remove("GOARCH");
    compile(build, source, &files, folder)?;
    Ok(Command::new(folder.join(program)))
}

fn java(lesson: &Lesson, source: &Source, folder: &Path) -> Result<Command> {
    let class = language::java_class(lesson);
    let file = format!("{class}.java");
    // The host takes longer to compile than the answer, and changes only with Faultlab.
    let host = [("Host.java", Language::Java.host())];
    let has_host = folder.join("Host.class").exists()
        && fs::read_to_string(folder.join(host[0].0)).is_ok_and(|old| old == host[0].1);
    let mut build = Command::new("javac");
    build.args(QUICK_JVM.map(|option| format!("-J{option}")));
    // Joining strings in the newer way costs a program 50 ms at its start.
    build.args(["-g", "-proc:none", "-XDstringConcat=inline", "-encoding", "UTF-8", "-cp", ".", "-d", ".", &file]);
    if !has_host {
        let _ = fs::remove_file(folder.join("Host.class"));
        build.arg(host[0].0);
    }
    compile(build, source, &[(&file, &source.text), host[0]], folder)?;
    let mut java = Command::new("java");
    java.args(QUICK_JVM).args(["-Xmx256m", "-ea", "-cp"]).arg(folder).args(["Host", &class]);
    Ok(java)
}

/// Writes the files, of which the first is the answer, and runs the compiler, unless it has compiled just these before.
fn compile(mut compiler: Command, source: &Source, files: &[(&str, &str)], folder: &Path) -> Result<()> {
    let stamp = folder.join("compiled.txt");
    let all: String = files.iter().map(|(_, text)| *text).collect();
    if fs::read_to_string(&stamp).is_ok_and(|old| old == all) {
        return Ok(());
    }
    let _ = fs::remove_file(&stamp);
    for (name, text) in files {
        update(&folder.join(name), text)?;
    }
    let name = compiler.get_program().to_string_lossy().into_owned();
    // Go leaves its temporary files behind when it is killed.
    let temporary = folder.join("tmp");
    let _ = fs::create_dir(&temporary);
    compiler.current_dir(folder).env("GOTMPDIR", "tmp");
    let (is_built, said) =
        child::run(compiler, Some(&temporary)).map_err(|error| cannot_run(source.language, &name, &error))?;
    if is_built {
        return write(&stamp, &all);
    }
    let lines = said.lines().filter(|line| !line.starts_with("# ")).take(40).map(|line| {
        let line = line.trim_start_matches("./").trim_start_matches(".\\");
        match line.strip_prefix("exercise.go:").and_then(|rest| rest.split_once(' ')) {
            Some((_, cause)) => format!("{}: a function of the exercise is missing or changed: {cause}", source.path),
            None => line.replace(&format!("./{}", files[0].0), files[0].0).replace(files[0].0, &source.path),
        }
    });
    let mut text = format!("{} does not compile yet:\n{}", source.path, lines.collect::<Vec<_>>().join("\n"));
    if said
        .lines()
        .any(|line| line.contains("Host.java:") || line.contains("host.go:") && !line.contains("main redeclared"))
    {
        text += "\nThe lab needs Go 1.18 or Java 17, or later. Your file needs no function `main`.";
    }
    Err(text)
}

/// Says how to install a program that is missing.
pub(super) fn cannot_run(language: Language, program: &str, error: &io::Error) -> String {
    if error.kind() != io::ErrorKind::NotFound {
        return format!("`{program}` cannot be run: {error}");
    }
    let [brew, winget, apt, dnf, pacman, apk] = match language {
        Language::Go => ["go", "GoLang.Go", "golang-go", "golang", "go", "go"],
        Language::Java => {
            ["openjdk", "Microsoft.OpenJDK.21", "default-jdk", "java-latest-openjdk-devel", "jdk-openjdk", "openjdk21"]
        }
        Language::Python => ["python", "Python.Python.3.13", "python3", "python3", "python", "python3"],
        Language::JavaScript => ["node", "OpenJS.NodeJS.LTS", "nodejs", "nodejs", "nodejs", "nodejs"],
        Language::Rust => ["rust", "Rustlang.Rustup", "rustup && rustup default stable", "cargo", "rust", "cargo"],
    };
    let has = |file: &str| Path::new(file).exists();
    let install = match consts::OS {
        "macos" => format!("brew install {brew}"),
        "windows" => format!("winget install {winget}"),
        _ if has("/etc/redhat-release") => format!("sudo dnf install {dnf}"),
        _ if has("/etc/arch-release") => format!("sudo pacman -S {pacman}"),
        _ if has("/etc/alpine-release") => format!("apk add {apk}"),
        _ => format!("sudo apt install {apt}"),
    };
    format!(
        "`{program}` is not installed, or not on your PATH. Install it with:\n\n  {install}\n\nOr choose another `--language`."
    )
}
