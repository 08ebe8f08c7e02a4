//! The requests of a simulated run as bars on a timeline, for lessons.
//!
//! Times are the numbers of simulation steps. Each row is labeled like `A write x=1` or `B read x=1`.

use super::operation::Word;
use super::timeline::{Interval, OPEN_END_WIDTH, Scale, abbreviate};
use crate::model::{Clients, Request, StoreValue};

/// Later requests are left out, because the timeline would not fit on a page.
const MAX_REQUESTS: usize = 10;
/// A label and a bar fit next to each other in 40 columns, unless the label is long.
const BAR_WIDTH: usize = 22;
const MAX_LABEL_WIDTH: usize = 30;

impl Clients {
    /// Returns a label and a bar for each request that was not refused. Labels begin with a letter, from A. If
    /// `with_order` is set and the history is linearizable, dots mark when the requests take effect.
    pub(crate) fn timeline(&self, with_order: bool) -> Vec<(String, String)> {
        let executed = self.newest_first().rev().filter(|(_, request)| request.may_have_executed());
        let (numbers, requests): (Vec<u64>, Vec<&Request>) = executed.take(MAX_REQUESTS).unzip();
        let intervals: Vec<Interval> = requests.iter().map(|request| interval(request)).collect();

        // The order lists the numbers of requests, but the dots need their rows.
        let mut rows_in_order = Vec::new();
        if with_order && let Some(order) = self.valid_order() {
            for number in order {
                rows_in_order.extend(numbers.iter().position(|shown| *shown == number as u64));
            }
        }

        let bars = Scale::new(&intervals).fit(BAR_WIDTH - OPEN_END_WIDTH).bars(&intervals, &rows_in_order);
        let labels = requests.iter().zip('A'..).map(|(request, letter)| label(letter, request));
        labels.zip(bars).collect()
    }
}

/// The times of a request in half steps, so that one that is answered within a step still gets a bar.
fn interval(request: &Request) -> Interval {
    let request_step = request.made_at.step;
    let reply_step = request.reply().map(|reply| reply.received_at.step);
    Interval { start: 2 * request_step, end: reply_step.map(|step| 2 * step + 1) }
}

fn label(letter: char, request: &Request) -> String {
    let command = Word(Some(request.command.as_str()));
    let is_read = request.read_mode.is_some();
    let label = if !is_read {
        format!("{letter} write {command}")
    } else if let Some(reply) = request.reply() {
        let returned_value = StoreValue::of(&reply.result.value);
        format!("{letter} read {command}={}", describe_value(returned_value))
    } else {
        format!("{letter} read {command}")
    };
    abbreviate(&label, MAX_LABEL_WIDTH)
}

fn describe_value(value: Option<StoreValue>) -> String {
    match value {
        None => "nil".into(),
        Some(StoreValue::Number(number)) => number.to_string(),
        Some(StoreValue::Text(text)) => Word(Some(&text)).to_string(),
    }
}
