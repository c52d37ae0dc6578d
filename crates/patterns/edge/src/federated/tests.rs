//! Conversations, data files, refusals, and the studies away from their defaults.

use faultlab_edge::federated::Federated;
use faultlab_scenario::{Pattern, RunOptions};
use faultlab_search::testing::conversations::Conversations;

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Federated, "src/federated/conversations").check();
}

/// What the summary says about the data and the model.
fn remarks(settings: &str) -> String {
    let report = crate::load(&Federated, settings).unwrap().run(&RunOptions::default());
    report.stats.remarks().iter().map(|remark| format!("{}\n", remark.text)).collect()
}

/// Twenty plants from two gardens. The tall ones are trees, and one height is missing.
fn plants(delimiter: char, decimal: char) -> String {
    let mut lines = vec![["garden", "height", "soil", "kind"].map(String::from)];
    for row in 0..20 {
        let (height, kind) = if row % 2 == 0 { (9 + row % 3, "Tree") } else { (row % 3, "herb") };
        let height = if row == 6 { String::new() } else { format!("{height}{decimal}5") };
        lines.push([
            ["north", "south"][row / 10].into(),
            height,
            ["clay", "sand", "loam"][row % 3].into(),
            kind.into(),
        ]);
    }
    lines.iter().map(|cells| cells.join(&delimiter.to_string()) + "\n").collect()
}

#[test]
fn a_file_trains_the_same_model_however_it_was_saved() {
    let run = |data: String| remarks(&format!("[workload]\nlabel = 'Kind'\nclient = 'garden'\ndata = '''{data}'''"));
    let plain = run(plants(',', '.'));
    assert!(
        plain.starts_with("20 rows, 4 features, 2 classes; 2 clients with 8 training rows; empty cells"),
        "{plain}"
    );
    assert!(plain.contains("gets 4 of 4 right"), "{plain}");
    assert_eq!(run(format!("\u{feff}Plants in May;;;\n\n{}", plants(';', ','))), plain);
    assert_eq!(run(plants(',', '.').replace(".5", ".5 m")).replace("; `9.5 m` is read as 9.5", ""), plain);
}

#[test]
fn a_misspelt_class_is_pointed_out() {
    let data = plants(',', '.').replacen("herb", "herb.", 1).replacen("Tree", " TREE", 1);
    let said = remarks(&format!("[workload]\nlabel = 'kind'\ndata = '''{data}'''"));
    assert!(said.contains("3 classes") && said.contains("`herb.` occurs only in line 3"), "{said}");
}

#[test]
fn settings_and_data_that_cannot_be_are_refused_with_a_reason() {
    let with_data = |data: &str, more: &str| format!("[workload]\ntest_every = 2\ndata = '''{data}'''\n{more}");
    let row = |row: u8| format!("{}{row}\n", format!("{},", char::from(b'a' + row % 26)).repeat(100));
    let wide = "question,".repeat(100) + "label\n" + &(0..100).map(row).collect::<String>();
    let half = wide.lines().map(|line| line.splitn(61, ',').last().unwrap().to_owned() + "\n").collect::<String>();
    for (settings, reason) in [
        ("config = { secure = 'shares', rule = 'median' }".into(), "needs the single updates"),
        ("config = { secure = 'shares', buffer = 3 }".into(), "there are no such rounds"),
        ("config = { per_round = 4, goal = 5 }".into(), "`goal` is 5, which is not between 2 and 4"),
        ("config.liars = 10".into(), "one client must be honest"),
        ("config.learning_rate = nan".into(), "learning_rate"),
        ("workload.client = 'site'".into(), "name one in `data`"),
        ("workload.data = 'plants.xlsx'".into(), "not the name of a CSV file"),
        (with_data("x,kind\n1,a\n2,b\n", ""), "line 1 of the CSV: there is no column `label`"),
        (with_data("x,label\n1,a\n2,a\n", ""), "has 1 different values"),
        (with_data("x,label\n1,a\ntwo,b\n", ""), "line 3 of the CSV: `two` in the column `x` is not a number"),
        (with_data("x,label\n1 kg,a\n2 g,b\n", ""), "`2 g` in the column `x` has another unit than `1 kg`"),
        (with_data("x,label\n03/04/2025,a\n04/04/2025,b\n", ""), "day/month/year or month/day/year"),
        (with_data("version,label\n1.2.10,a\n1.3.10,b\n", ""), "`1.2.10` can be a date or a version"),
        (with_data("month,label\n05.2024,a\n11.2023,b\n", ""), "`05.2024` can be a number or a date"),
        (with_data("choices,label\n2,a\n\"1,3\",b\n", ""), "`1,3` can be a number or a list"),
        (with_data("price,label\nCHF 5.50,a\nCHF 7.20,b\n", ""), "`CHF 5.50` can be a word or an amount"),
        (with_data(&wide, ""), "100 rows of 100 classes allow 2500 features, and the first 97 columns have more"),
        (with_data(&half, "[config]\nclients = 400"), "400 clients with a model of 104100 weights"),
        (with_data("x,site,label\n1,p,a\n2,NULL,b\n", "client = 'site'"), "this row has no client"),
        (with_data("x,site,label\n1,p,a\n2,,b\n", "client = 'site'"), "line 3 of the CSV: this row has no client"),
    ] {
        let said = crate::refusal(&Federated, &settings);
        assert!(said.contains(reason), "{settings}: {said}");
    }
}

#[test]
fn a_column_that_numbers_the_rows_is_no_feature() {
    let plain = plants(',', '.');
    let row = |(index, line): (usize, &str)| {
        format!("{},{line}\n", if index == 0 { "index".into() } else { index.to_string() })
    };
    let text: String = plain.lines().enumerate().map(row).collect();
    let said = remarks(&format!("[workload]\nlabel = 'kind'\nclient = 'garden'\ndata = '''{text}'''"));
    assert!(said.starts_with("20 rows, 4 features") && said.contains("`index` only numbers the rows"), "{said}");
}

#[test]
fn a_column_of_days_is_read_as_its_numbers() {
    let of = |unit: &str| {
        let row = |row: u32| format!("{}{unit},{}\n", 1500 - row * 70, row / 10);
        remarks(&format!("workload.data = '''age,label\n{}'''", (0..20).map(row).collect::<String>()))
    };
    assert_eq!(of(" days").replace("; `1500 days` is read as 1500", ""), of(""));
}

#[test]
fn what_is_skipped_or_merged_is_named() {
    for (data, remark) in [
        ("x,label\n1,a\n# 2,b\n3,b", "skipped as comments: 1"),
        ("x,label\n1,1.1\n3,1.10\n4,2", "`1.10` counts as `1.1`"),
        ("site,,x,label\np,7,1,a\np,3,2,b", "column 2 has no name, and is left out"),
        ("gene,label\nAA,a\nAa,b", "`Aa` counts as `AA`"),
        (",x,label\n2026-03-01,1,a\n2026-03-02,2,b", "column 1 has no name, and is left out"),
        ("x,label\n1,1541815603606036480\n2,1541815603606036481", "2 classes"),
    ] {
        let said = remarks(&format!("config.clients = 2\n[workload]\ntest_every = 2\ndata = '''{data}'''"));
        assert!(said.contains(remark), "{data}: {said}");
    }
}

#[test]
fn a_missing_label_is_no_class() {
    let of = |gap| {
        let text = plants(',', '.').replacen("herb", gap, 2);
        remarks(&format!("[workload]\nlabel = 'kind'\nclient = 'garden'\ndata = '''{text}'''"))
    };
    assert_eq!(of("NA"), of(""));
}

#[test]
fn ranges_are_categories_like_any_words() {
    let of = |[first, second, third]: [&str; 3]| {
        let text = plants(',', '.').replace("clay", first).replace("sand", second).replace("loam", third);
        remarks(&format!("[workload]\nlabel = 'kind'\nclient = 'garden'\ndata = '''{text}'''"))
    };
    assert_eq!(of(["18-24", "25-64", "65+"]), of(["a", "b", "c"]));
}

#[test]
fn a_model_that_overflows_is_a_finding_and_no_point_in_the_picture() {
    let settings = "config = { rounds = 3, clients = 2, proximal = 1000, learning_rate = 1000, local_steps = 80 }\nworkload.rows = 20";
    let report = crate::load(&Federated, settings).unwrap().run(&RunOptions { seed: None, trace: true });
    assert_eq!(report.violations().count(), 1);
    assert!(report.stats.remarks().iter().any(|remark| remark.text == "number 3 has diverged"));
    let marks = report.drawing().unwrap().panels.iter().flat_map(|panel| &panel.marks);
    assert!(marks.flat_map(|mark| mark.shape.points()).all(|(x, y)| x.is_finite() && y.is_finite()));
}

#[test]
fn masks_change_a_model_only_by_their_rounding() {
    let loss = |secure: &str| {
        let settings = format!("config = {{ rounds = 3, secure = '{secure}' }}\nworkload.split = 'dirichlet'");
        let report = crate::load(&Federated, &settings).unwrap().run(&RunOptions::default());
        report.stats.remarks().iter().find(|remark| remark.about == "Model").unwrap().counts["loss_millionths"]
    };
    assert!(loss("off").abs_diff(loss("masks")) < 20);
    assert_eq!(loss("masks"), loss("shares"));
}

#[test]
fn training_follows_its_formulas() {
    crate::assert_agrees(Federated::models(), "federated-central", &["clients=7", "rounds=4", "rate=1.5"], 1);
    crate::assert_agrees(Federated::models(), "federated-drift", &["steps=3", "rate=0.5", "curvature=3"], 1);
    crate::assert_agrees(Federated::models(), "federated-stragglers", &["goal=3", "spare=2"], 4);
    crate::assert_agrees(Federated::models(), "federated-staleness", &["busy=7", "buffer=4"], 3);
}
