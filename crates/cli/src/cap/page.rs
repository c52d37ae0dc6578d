//! The page: the picture, the numbers, and links to the scenario and the run of each store. It needs no script and no other file.

use super::table::{COLUMNS, cells};
use faultlab_ops::api::cap::{Experiment, OpOutcome, Run, Store, give_up};

pub(super) fn html(it: &Experiment, runs: &[Run], picture: &str) -> String {
    let row = |run: &Run| {
        format!("<tr><th scope=\"row\">{}</th><td>{}</td></tr>\n", run.store.title, cells(it, run).join("</td><td>"))
    };
    let parts = [
        ("{style}", include_str!("../page.css").to_owned()),
        ("{headline}", it.headline()),
        ("{columns}", COLUMNS.map(|name| format!("<th scope=\"col\">{name}</th>")).concat()),
        ("{rows}", runs.iter().map(row).collect()),
        (
            "{meanings}",
            OpOutcome::COSTS
                .map(|outcome| format!("<dt>{}</dt><dd>{}</dd>\n", outcome.word(), outcome.meaning()))
                .concat(),
        ),
        ("{stores}", runs.iter().map(|run| card(run.store)).collect()),
        ("{latency}", it.latency.to_string()),
        ("{slot}", it.slot().to_string()),
        ("{give_up}", give_up(it).to_string()),
        ("{detection}", it.detection.to_string()),
        ("{command}", it.command()),
        ("{picture}", picture.to_owned()),
    ];
    parts.iter().fold(include_str!("page.html").to_owned(), |page, (place, part)| page.replace(place, part))
}

fn card(Store { name, title, about, .. }: &Store) -> String {
    let links = format!(r#"<a href="{name}.html">Explore the run</a> · <a href="{name}.toml">{name}.toml</a>"#);
    format!("<article><h3>{title}</h3><p>{about}</p><div>{links}</div></article>\n")
}
