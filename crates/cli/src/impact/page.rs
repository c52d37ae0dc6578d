//! The ranking as a page. It needs no script and no other file.

use super::report::{caution, failure, method, outcome, recovery, share, single_points, useless};
use crate::numbers::{short, thousands};
use faultlab_ops::impact::{Fault, Loss, Ranking, Row};
use faultlab_render::export::escaped;

pub(super) fn html(ranking: &Ranking) -> String {
    let rows = &ranking.rows;
    let cured: String = rows.iter().filter(|row| !row.cures.is_empty()).map(card).collect();
    format!(
        include_str!("page.html"),
        style = include_str!("../page.css"),
        title = escaped(&ranking.title),
        method = escaped(&method(ranking)),
        points = escaped(&single_points(ranking)),
        faults = Fault::ALL.iter().map(|fault| format!("<th scope=\"col\">{}</th>", fault.name())).collect::<String>(),
        rows = rows.iter().map(line).collect::<String>(),
        cures = if cured.is_empty() { "<p>None was tried.</p>" } else { &cured },
        caution = match caution(ranking) {
            "" => String::new(),
            caution => format!("<p><b>Caution:</b> {}.</p>\n", caution.replace("`share`", "<code>share</code>")),
        },
        watched = ranking.watched,
    )
}

fn line(row: &Row) -> String {
    let link = format!("<a href=\"{}\">{}</a>", escaped(&row.target.file), escaped(&row.target.label()));
    let mark = if row.is_single_point() { " <mark>single point of failure</mark>" } else { "" };
    let cells: String = row.losses().iter().map(cell).collect();
    let class = if row.losses().iter().any(Loss::is_lasting) { " class=\"lasting\"" } else { "" };
    format!("<tr><th scope=\"row\">{link}{mark}</th>{cells}<td{class}>{}</td></tr>\n", recovery(row))
}

/// The share as a number and as a bar behind it.
fn cell(loss: &Loss) -> String {
    let p99 = loss.p99.map_or("none".to_owned(), short);
    let hint = format!("{} requests lost; p99 of the others {p99}", thousands(loss.lost));
    let width = loss.per_mille().div_ceil(10).min(100);
    format!("<td class=\"loss\" style=\"--lost: {width}%\" title=\"{hint}\">{}</td>", share(loss))
}

fn card(row: &Row) -> String {
    let mut body = String::new();
    for (cure, loss) in row.helpful() {
        let lines = cure.changes.iter().map(|change| escaped(change)).collect::<Vec<_>>().join("\n");
        body += &format!("<div>✓ With {}: <b>{}</b></div><pre><code>{lines}</code></pre>", cure.name, outcome(loss));
    }
    if row.helpful().count() < row.cures.len() {
        body += &format!("<p>No help: {}.</p>", useless(row));
    }
    format!("<article><h3>{}</h3>{body}</article>\n", escaped(&failure(row)))
}
