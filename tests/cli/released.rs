//! Programs that were written against the released library go on compiling.

use crate::support::Place;
use std::fs;
use std::path::Path;

#[test]
#[ignore = "long"]
fn programs_of_the_first_release_compile() {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    let library = toml::Value::String(here.display().to_string());
    let manifest = format!(
        "[package]\nname = \"released\"\nversion = \"0.1.0\"\nedition = \"2024\"\n[workspace]\n\
         [features]\ndefault = [\"patterns\"]\npatterns = []\n[dev-dependencies]\nschemars = \"1.2\"\nserde_json = \"1\"\n\
         faultlab = {{ path = {library}, default-features = false, features = [\"patterns\"] }}\n\
         serde = {{ version = \"1\", features = [\"derive\"] }}\n"
    );
    let place = Place::with(&[("old/Cargo.toml", &manifest), ("old/src/lib.rs", "")]);
    for folder in ["tests", "examples"] {
        for file in fs::read_dir(here.join("tests/released").join(folder)).unwrap() {
            let file = file.unwrap();
            let name = file.file_name().into_string().unwrap();
            place.write(&format!("old/{folder}/{name}"), fs::read_to_string(file.path()).unwrap());
        }
    }
    place.assert_compiles("old");
}
