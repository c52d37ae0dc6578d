//! The ranking as a page. It needs no script and no other file.

use super::words::{self, Line};
use crate::numbers::{short, thousands};
use faultlab_core::engine::Share;
use faultlab_ops::impact::{Fault, Loss, Ranking, Row};
use faultlab_render::export::escaped;

pub(super) fn html(ranking: &Ranking) -> String {
    let Ranking { rows, events, .. } = ranking;
    let cured: String = rows.iter().chain(events).filter(|row| !row.cures.is_empty()).map(card).collect();
    let remark =
        |(about, remark): &(&str, String)| format!("<p><b>{about}.</b> {}</p>\n", escaped(&remark.replace('`', "")));
    format!(
        include_str!("page.html"),
        style = include_str!("../page.css"),
        title = escaped(&ranking.title),
        method = escaped(&words::method(ranking)),
        points = escaped(&words::single_points(ranking)),
        faults = Fault::ALL.iter().map(|fault| format!("<th scope=\"col\">{}</th>", fault.name())).collect::<String>(),
        rows = rows.iter().map(|row| lines(row, &row.target.label(), row.is_single_point())).collect::<String>(),
        events = events.iter().map(|row| lines(row, &words::event(ranking, row), false)).collect::<String>(),
        cures = if cured.is_empty() { "<p>None was tried.</p>" } else { &cured },
        remarks = words::remarks(ranking).iter().map(remark).collect::<String>(),
        watched = ranking.watched,
    )
}

fn lines(row: &Row, label: &str, is_single_point: bool) -> String {
    let link = format!("<a href=\"{}\">{}</a>", escaped(&row.target.file), escaped(label));
    let mark = if is_single_point { " <mark>single point of failure</mark>" } else { "" };
    let class = if row.losses().any(Loss::is_lasting) { " class=\"lasting\"" } else { "" };
    let line = |Line { part, shares }: Line| {
        let cells: String = shares.iter().map(cell).collect();
        match part {
            Some(part) => {
                format!("<tr><th scope=\"row\">&emsp;{}</th>{cells}<td></td></tr>\n", escaped(&words::whose(part)))
            }
            None => {
                format!("<tr><th scope=\"row\">{link}{mark}</th>{cells}<td{class}>{}</td></tr>\n", words::recovery(row))
            }
        }
    };
    words::lines(row).into_iter().map(line).collect()
}

/// The share as a number and as a bar behind it.
fn cell((share, loss): &(Share, &Loss)) -> String {
    let p99 = loss.p99.map_or("none".to_owned(), short);
    let mut hint = format!(
        "{} requests lost, {} of them late; p99 of all answers {p99}",
        thousands(loss.lost),
        thousands(loss.late)
    );
    if !loss.guessed.is_empty() {
        hint += &format!("; guessed: {}", loss.guessed.join(", "));
    }
    let width = share.as_ppm().div_ceil(10_000);
    format!("<td class=\"loss\" style=\"--lost: {width}%\" title=\"{hint}\">{}</td>", words::cell(*share, loss))
}

fn card(row: &Row) -> String {
    let code =
        |text: &str| format!("<pre><code>{}</code></pre>", text.lines().map(escaped).collect::<Vec<_>>().join("\n"));
    let mut body = String::new();
    for tried in row.helpful() {
        let cure = &tried.cure;
        body += &format!(
            "<div>✓ With {}: <b>{}</b></div>{}",
            cure.name,
            escaped(&words::effect(row, tried)),
            code(&cure.pasted())
        );
        body.extend(cure.caveat.iter().map(|caveat| format!("<p>{}</p>", escaped(caveat))));
        if !cure.manifests.is_empty() {
            body += &format!("<div>In your own files:</div>{}", code(&cure.manifests.join("\n")));
        }
    }
    body.extend(words::harmful(row).map(|harm| format!("<p>✗ {}.</p>", escaped(&harm))));
    let useless = words::useless(row);
    if !useless.is_empty() {
        body += &format!("<p>No help: {useless}.</p>");
    }
    format!("<article><h3>{}</h3>{body}</article>\n", escaped(&words::failure(row)))
}
