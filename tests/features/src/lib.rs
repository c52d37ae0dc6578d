//! Lets `cargo test` reuse what `cargo run` has compiled.
//!
//! Cargo compiles a package with all features that anything in the build asks for. Tests have more dependencies than the command,
//! and these ask for more features of packages that both use. One more feature of `serde_core` means that everything above it is
//! compiled again, which is all of Faultlab. This package has no code: as a default member of the workspace it asks for these
//! features in every build.

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::process::Command;

    /// The packages of the default members along these kinds of dependencies, each with its features.
    fn packages(kinds: &str) -> BTreeSet<(String, String)> {
        let output = Command::new(env!("CARGO"))
            .args(["tree", "--frozen", "--prefix", "none", "--format", "{p}|{f}", "--edges", kinds])
            .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
            .output()
            .unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let tree = String::from_utf8(output.stdout).unwrap();
        let lines = tree.lines().filter_map(|line| line.trim_end_matches(" (*)").split_once('|'));
        lines.map(|(package, features)| (package.to_owned(), features.to_owned())).collect()
    }

    #[test]
    fn tests_switch_on_no_feature_of_a_package_that_the_command_uses() {
        let of_command = packages("normal,no-proc-macro");
        let of_tests = packages("normal,dev,no-proc-macro");
        assert!(of_command.iter().any(|(package, _)| package.starts_with("serde_core ")));
        // The facade's feature `proptest` would cost each first build more than it saves the tests.
        let changed: Vec<_> =
            of_command.difference(&of_tests).filter(|(package, _)| !package.starts_with("faultlab ")).collect();
        assert!(changed.is_empty(), "add the features that tests switch on to tests/features/Cargo.toml: {changed:?}");
    }
}
