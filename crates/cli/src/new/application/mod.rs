//! `faultlab new --application`: the same small shop in each language, with a bug, its test and its scenario.

use super::File;

/// The language of an application.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Language {
    Go,
    #[value(alias = "py")]
    Python,
    #[value(alias = "js")]
    Javascript,
    Rust,
}

/// What differs between the languages.
pub(super) struct Template {
    shop: Program,
    customer: Program,
    other_files: &'static [File],
    /// The command that builds both programs, if they need one.
    build: Option<&'static str>,
    /// The change that fixes the bug, as the lines of a diff.
    fix: &'static str,
    /// A further section of the README.
    more: &'static str,
}

struct Program {
    source: File,
    command: &'static str,
}

const GO: Template = Template {
    shop: Program { source: ("cmd/shop/main.go", include_str!("go/shop.go.txt")), command: "bin/shop" },
    customer: Program { source: ("cmd/customer/main.go", include_str!("go/customer.go.txt")), command: "bin/customer" },
    other_files: &[("go.mod", "module example.com/shop\n\ngo 1.22\n"), (".gitignore", "/bin\n/out\n")],
    build: Some("go build -o bin/ ./..."),
    fix: include_str!("go/fix.diff"),
    more: "",
};

const PYTHON: Template = Template {
    shop: Program { source: ("shop.py", include_str!("python/shop.py")), command: "python3 shop.py" },
    customer: Program { source: ("customer.py", include_str!("python/customer.py")), command: "python3 customer.py" },
    other_files: &[(".gitignore", "/out\n")],
    build: None,
    fix: include_str!("python/fix.diff"),
    more: "",
};

const JAVASCRIPT: Template = Template {
    shop: Program { source: ("shop.mjs", include_str!("javascript/shop.mjs")), command: "node shop.mjs" },
    customer: Program {
        source: ("customer.mjs", include_str!("javascript/customer.mjs")),
        command: "node customer.mjs",
    },
    other_files: &[(".gitignore", "/out\n")],
    build: None,
    fix: include_str!("javascript/fix.diff"),
    more: "",
};

const RUST: Template = Template {
    shop: Program { source: ("src/bin/shop.rs", include_str!("rust/shop.rs.txt")), command: "target/debug/shop" },
    customer: Program {
        source: ("src/bin/customer.rs", include_str!("rust/customer.rs.txt")),
        command: "target/debug/customer",
    },
    other_files: &[
        ("Cargo.toml", include_str!("rust/Cargo.toml.txt")),
        ("tests/faults.rs", include_str!("rust/faults.rs.txt")),
        (".gitignore", "/out\n/target\n"),
    ],
    build: Some("cargo build"),
    fix: include_str!("rust/fix.diff"),
    more: include_str!("rust/more.md.txt"),
};

/// What a user must know where programs cannot be traced.
pub(super) const ELSEWHERE: &str = "Faultlab runs applications only on Linux x86-64, so use these commands in such a virtual machine \
    or container. On this system you can build and edit the programs, and replay a run from there with `faultlab run --tape`.";

impl Template {
    pub(super) fn of(language: Language) -> Self {
        match language {
            Language::Go => GO,
            Language::Python => PYTHON,
            Language::Javascript => JAVASCRIPT,
            Language::Rust => RUST,
        }
    }

    /// The commands that lead to the bug.
    pub(super) fn commands(&self) -> Vec<&'static str> {
        self.build.into_iter().chain(["faultlab run shop.toml", "faultlab sweep shop.toml --fail-fast"]).collect()
    }

    /// The paths and texts of all files.
    pub(super) fn files(&self) -> Vec<(&'static str, String)> {
        let scenario = include_str!("shop.toml.txt")
            .replace("{shop}", self.shop.command)
            .replace("{customer}", self.customer.command);
        let verify: Vec<_> = self.build.into_iter().chain(["faultlab sweep shop.toml --seeds 100"]).collect();
        let readme = include_str!("README.md.txt")
            .replace("{shop source}", self.shop.source.0)
            .replace("{customer source}", self.customer.source.0)
            .replace("{commands}", &self.commands().join("\n"))
            .replace("{fix}", self.fix.trim_end())
            .replace("{verify}", &verify.join("\n"))
            .replace("{more}", self.more);
        let copied = [&self.shop.source, &self.customer.source].into_iter().chain(self.other_files);
        let copied = copied.map(|&(path, text)| (path, text.to_owned()));
        copied.chain([("shop.toml", scenario), ("README.md", readme)]).collect()
    }
}
