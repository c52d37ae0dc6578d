//! Answers in Go, Java, Python and JavaScript: stubs, solutions, and answers that misbehave.

use crate::{exercises, lab, open, workplace};
use faultlab_lessons::bridge::{self, Program, Source, Stopped};
use faultlab_lessons::folder::Folder;
use faultlab_lessons::job::Showing;
use faultlab_lessons::language::Language::{self, Go, Java, JavaScript, Python};
use faultlab_lessons::part::{REFERENCE, YOURS};
use std::fs;
use std::path::PathBuf;
use std::process::Command;

const OTHERS: [Language; 4] = [Go, Java, Python, JavaScript];

/// A new folder with an answer that has these functions. Returns the folder and the file.
fn answered(test: &str, folder: &Folder, language: Language, functions: &str) -> (PathBuf, PathBuf) {
    let place = workplace(&format!("{test}-{}-{}", folder.name(), language.name()));
    let file = place.join("exercises").join(folder.name()).with_extension(language.extension());
    fs::write(&file, language.stub(folder.lesson).unwrap().with(functions)).unwrap();
    (place, file)
}

/// An empty answer gets as far as a check that it fails, and has no defect.
fn stubs_compile(language: Language) {
    let place = workplace(&format!("stubs-{}", language.name()));
    for folder in exercises() {
        let (code, output, notes) = lab(&place, &format!("start {} --language {}", folder.name(), language.name()));
        assert!(code == 1 && !output.contains("The call was"), "{} in {language:?}:\n{output}{notes}", folder.name());
    }
}

#[test]
#[ignore = "needs Python"]
fn stubs_compile_in_python() {
    stubs_compile(Python);
}

#[test]
#[ignore = "needs Java"]
fn stubs_compile_in_java() {
    stubs_compile(Java);
}

#[test]
#[ignore = "needs Go and Node.js"]
fn stubs_compile_in_go_and_javascript() {
    [Go, JavaScript].into_iter().for_each(stubs_compile);
}

/// The digest of each of the first three scenarios that a lesson checks.
fn digests(folder: &Folder, version: &str) -> Vec<String> {
    let run = |scenario| {
        Showing { scene: folder.scene(scenario, version).unwrap(), seed: None, page: None }.run(folder.lesson)
    };
    let checks = folder.syllabus.check.iter().filter(|check| check.seeds > 0);
    checks.take(3).map(|check| check.scenario.as_str()).map(|scenario| run(scenario).unwrap().digest).collect()
}

#[test]
#[ignore = "needs Go, Java, Python and Node.js"]
fn solutions_pass_the_cases_and_give_the_digests_of_the_reference() {
    for folder in exercises() {
        let reference = digests(&folder, REFERENCE);
        for language in OTHERS {
            let functions = folder.solution(language).unwrap_or_else(|| panic!("{} in {language:?}", folder.name()));
            let (place, file) = answered("solution", &folder, language, &functions);
            if language == Go {
                let changes = Command::new("gofmt").arg("-d").arg(&file).output().unwrap().stdout;
                assert_eq!(String::from_utf8_lossy(&changes), "", "{}", folder.name());
            }
            let source = Source::new(language, "answer", fs::read_to_string(&file).unwrap());
            let program = faultlab_lessons::lab::launch(folder.lesson, &source, &file, &place.join("out"));
            let program = program.unwrap_or_else(|error| panic!("{} in {language:?}: {error}", folder.name()));
            let _connection = bridge::connect(folder.lesson.part.unwrap().interface(), source, program);
            for check in folder.syllabus.check.iter().filter(|check| !check.cases.is_empty()) {
                let finding = folder.trial(check, YOURS, 0..0).unwrap().run(folder.lesson).unwrap();
                assert_eq!(finding.broke.map(|broke| broke.story), None, "{} in {language:?}", folder.name());
            }
            assert_eq!(digests(&folder, YOURS), reference, "{} in {language:?}", folder.name());
        }
    }
}

/// For a language: the code before the functions, the body of `admit`, the exit code, and what is said about the line with `HERE`.
#[rustfmt::skip]
const MISBEHAVING: &[(Language, &str, &str, u8, &str)] = &[
    (Python, "", "while True: pass  # HERE", 4, "did not return"),
    (Python, "", "x = 1\n    return [][x]  # HERE", 1, "IndexError"),
    (Python, "", "print('hello', end='')  # HERE\n    return True", 1, "prints"),
    (Python, "seen = []  # HERE", "seen.append(now)\n    return True", 1, "keeps state between calls in `seen`"),
    (Python, "", "return (  # HERE", 2, "SyntaxError"),
    (Python, "", "raise SystemExit(0)  # HERE", 1, "SystemExit"),
    (JavaScript, "", "for (;;) {} // HERE", 4, "did not return"),
    (JavaScript, "", "let x = 1;\n  return x.y.z; // HERE", 1, "TypeError"),
    (JavaScript, "", "console.log(bucket); // HERE\n  return true;", 1, "prints"),
    (JavaScript, "let count = 0; // HERE", "return ++count < 11;", 1, "keeps state between calls in `count`"),
    (JavaScript, "", "return Date.now() > 0; // HERE", 1, "another result in each run"),
    (JavaScript, "", "return ); // HERE", 2, "SyntaxError"),
    (Go, "", "for now > 0 { now++ } // HERE\n\treturn true", 4, "did not return"),
    (Go, "", "var list []bool\n\treturn list[now] // HERE", 1, "index out of range"),
    (Go, "", "return Admit(bucket, now) // HERE", 1, "stack overflow"),
    (Go, "", "println(now) // HERE\n\treturn true", 1, "prints"),
    (Go, "var count int // HERE", "count++\n\treturn count < 11", 1, "keeps state between calls in `count`"),
    (Go, "", "return 1 // HERE", 2, "cannot use 1"),
    (Go, "// }", "_ = \"}\\\"}\"\nvar local []bool\nreturn local[now] // HERE", 1, "index out of range"),
    (Java, "", "while (true) {} // HERE", 4, "did not return"),
    (Java, "", "long zero = 0;\nreturn now / zero > 0; // HERE", 1, "ArithmeticException"),
    (Java, "", "System.out.print(now); // HERE\nreturn true;", 1, "prints"),
    (Java, "static int count; // HERE", "return ++count < 11;", 1, "keeps state between calls in `count`"),
];

/// The functions of the lesson on rate limiting.
fn limiter(language: Language, admit: &str) -> String {
    match language {
        Go => format!(
            "func Admit(bucket *Bucket, now int) bool {{\n\t{admit}\n}}\nfunc RetryAfter(Bucket, int) int {{ return 0 }}"
        ),
        Java => format!("static boolean admit(Bucket bucket, long now) {{\n{admit}\n}}"),
        Python => format!("def admit(bucket, now):\n    {admit}"),
        _ => format!("function admit(bucket, now) {{\n  {admit}\n}}"),
    }
}

/// Checks an answer, and demands a finding that names the line with this text.
fn assert_finding(language: Language, functions: &str, marker: &str, exit: u8, said: &str) {
    let (place, file) =
        answered(if marker == "HERE" { "bad" } else { "shape" }, &open("rate-limiting"), language, functions);
    let line = 1 + fs::read_to_string(file).unwrap().lines().position(|line| line.contains(marker)).unwrap();
    let (code, output, notes) = lab(&place, "check rate-limiting");
    let at = format!("rate-limiting.{}:{line}", language.extension());
    let all = output + &notes;
    assert!(
        code == exit && all.contains(&at) && all.contains(said),
        "{functions}\nexit {code}, no {at} or `{said}`:\n{all}"
    );
}

#[test]
#[ignore = "needs Go, Java, Python and Node.js"]
fn an_answer_that_misbehaves_gets_a_finding_with_its_line() {
    for (language, before, body, exit, said) in MISBEHAVING {
        assert_finding(*language, &format!("{before}\n{}", limiter(*language, body)), "HERE", *exit, said);
    }
}

#[test]
#[ignore = "needs Python and Node.js"]
fn a_wrong_shape_and_hidden_state_get_the_line_of_their_function() {
    for (language, body, said) in [
        (Python, "pass", "its result is None. It must be true or false"),
        (Python, "bucket.tokens = 0.5\n    return True", "`tokens` in `bucket` is 0.5. It must be a whole number"),
        (Python, "return {1}", "no data: a set"),
        (Python, "import random\n    bucket.tokens = random.getrandbits(40)\n    return True", "two different results"),
        (JavaScript, "", "its result is undefined or null"),
        (JavaScript, "bucket.tokens = 0 / 0;\n  return true;", "`tokens` in `bucket` is \"NaN\""),
    ] {
        assert_finding(language, &limiter(language, body), " admit(", 1, said);
    }
}

/// Replies as a page would: without a process or a file.
struct AlwaysAdmits;

impl Program for AlwaysAdmits {
    fn call(&mut self, request: &str) -> Result<String, Stopped> {
        let request: serde_json::Value = serde_json::from_str(request).unwrap();
        Ok(serde_json::json!({"result": true, "changed": [request["arguments"][0]]}).to_string())
    }
}

#[test]
fn any_program_can_answer_with_the_embedded_lessons() {
    let lesson = open("rate-limiting").lesson;
    let folder = Folder::open(&faultlab_lessons::folder::Files::Embedded, lesson).unwrap();
    let source = Source::new(JavaScript, "answer.js", "");
    let connection = bridge::connect(lesson.part.unwrap().interface(), source, Box::new(AlwaysAdmits));
    let check = &folder.syllabus.check[0];
    let trial = folder.trial(check, YOURS, 0..0).unwrap();
    let broke = trial.run(lesson).unwrap().broke.unwrap();
    assert!(broke.story.ends_with("should be 10, yours is 15."), "{}", broke.story);
    assert_eq!(folder.advice(check, &broke).unwrap().name, "naive");
    drop(connection);
    assert!(trial.run(lesson).unwrap_err().contains("there is no version `yours`"));
}
