//! A question as an examinee sees it: a table and some English sentences, read from the JSON or from an exam sheet.

use serde_json::Value;

#[derive(Debug, Default)]
pub struct Shown {
    pub intro: String,
    pub headings: Vec<String>,
    pub rows: Vec<(String, Vec<String>)>,
    /// The message, and the sentences with further facts.
    pub text: String,
    pub asks: String,
}

/// The numbers in a text.
pub fn numbers(text: &str) -> Vec<u64> {
    text.split(|ch: char| !ch.is_ascii_digit()).filter_map(|word| word.parse().ok()).collect()
}

/// The names of nodes in a text.
pub fn names(text: &str) -> Vec<&str> {
    let is_name = |word: &&str| word.len() == 2 && word.starts_with('n') && numbers(word).len() == 1;
    text.split(|ch: char| !ch.is_ascii_alphanumeric()).filter(is_name).collect()
}

/// The first ballot in a text, as its round and node.
pub fn ballot(text: &str) -> Option<(u64, u64)> {
    let (before, after) = text.split_once(".n")?;
    Some((*numbers(before).last()?, numbers(after)[0]))
}

/// The parts of a text that are between `open` and `close`.
pub fn between<'a>(text: &'a str, open: &str, close: &str) -> Vec<&'a str> {
    text.split(open).skip(1).map(|rest| rest.split(close).next().unwrap()).collect()
}

/// The text of the contents of an element, given the HTML after the element's name.
fn contents(html: &str) -> String {
    let text: String =
        html.split('<').map(|part| part.split_once('>').map_or("", |(_, text)| text)).collect();
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&#39;", "'"), ("&quot;", "\""), ("&amp;", "&")];
    entities.iter().fold(text, |text, (entity, ch)| text.replace(entity, ch))
}

/// The English questions of an exam sheet, each with the answer that the key gives.
pub fn of_sheet(page: &str, key: &str) -> Vec<(Shown, String)> {
    let article = between(page, "<article lang=\"en\"", "</article>")[0];
    let keys = between(
        between(key, "<article lang=\"en\"", "</article>")[0],
        "<div class=\"solution\">\n<p",
        "</p>",
    );
    let question = |html: &str| {
        let elements = |html: &str, name: &str| -> Vec<String> {
            between(html, &format!("<{name}"), &format!("</{name}>")).into_iter().map(contents).collect()
        };
        let (head, body) = html.split_once("<thead>").unwrap().1.split_once("</thead>").unwrap();
        let rows = between(body, "<tr>", "</tr>").into_iter();
        let rows = rows.map(|row| (elements(row, "th").remove(0), elements(row, "td"))).collect();
        let mut lines = elements(&html.replace("<pre", "<code").replace("<p class=\"legend", "<code"), "p");
        let (asks, intro) = (lines.pop().unwrap(), lines.remove(0));
        Shown { intro, headings: elements(head, "th"), rows, text: lines.join(" "), asks }
    };
    let questions = between(article, "<div class=\"question\">", "<dl>");
    assert_eq!(questions.len(), keys.len());
    questions.into_iter().map(question).zip(keys.into_iter().map(contents)).collect()
}

impl Shown {
    pub fn of_json(json: &Value) -> Shown {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_string();
        let texts = |value: &Value| value.as_array().unwrap().iter().map(text).collect::<Vec<_>>();
        let rows = json["table"]["rows"].as_array().unwrap().iter();
        Shown {
            intro: text(&json["intro"]),
            headings: texts(&json["table"]["headings"]),
            rows: rows.map(|row| (text(&row["name"]), texts(&row["cells"]))).collect(),
            text: format!("{} {}", text(&json["says"]), texts(&json["heard"]).join(" ")),
            asks: text(&json["asks"]),
        }
    }

    pub fn me(&self) -> &str {
        names(&self.intro)[0]
    }

    pub fn sender(&self) -> &str {
        names(&self.intro)[1]
    }

    /// A node's cell. Like every method that reads a fact, it panics if the question does not show the fact.
    pub fn cell(&self, node: &str, heading: &str) -> &str {
        let column = self.headings.iter().position(|it| it == heading);
        let row = self.rows.iter().find(|(name, _)| name == node);
        let (column, (_, cells)) =
            column.zip(row).unwrap_or_else(|| panic!("no {heading} of {node}: {self:#?}"));
        &cells[column]
    }

    pub fn own(&self, heading: &str) -> &str {
        self.cell(self.me(), heading)
    }

    /// A node's cells in the columns whose headings start with this word.
    pub fn cells(&self, node: &str, word: &str) -> Vec<&str> {
        self.headings.iter().filter(|it| it.starts_with(word)).map(|it| self.cell(node, it)).collect()
    }

    /// The terms of a node's entries, with 0 for an unknown one.
    pub fn log(&self, node: &str) -> Vec<u64> {
        let entries = self.cells(node, "index ").into_iter().take_while(|cell| !cell.is_empty());
        entries.map(|cell| cell.strip_prefix('t').map_or(0, |rest| numbers(rest)[0])).collect()
    }

    pub fn says(&self, words: &str) -> bool {
        self.text.contains(words)
    }

    /// The rest of the sentence after these words.
    pub fn after(&self, words: &str) -> &str {
        let rest =
            self.text.split_once(words).unwrap_or_else(|| panic!("“{words}” is not shown: {self:#?}")).1;
        rest.split(". ").next().unwrap()
    }

    pub fn number_after(&self, words: &str) -> u64 {
        numbers(self.after(words))[0]
    }

    pub fn majority(&self) -> usize {
        self.number_after(if self.says("Multi-Paxos with") { "Multi-Paxos with" } else { "cluster has" })
            as usize
            / 2
            + 1
    }
}
