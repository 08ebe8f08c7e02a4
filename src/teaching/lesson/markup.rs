//! The markup of lesson texts: a subset of Markdown with values computed from the run.
//!
//! ```text
//! **n1** is in term {{ n1.term }}, and [[leads|it is the leader]]. [[src:raft]]
//! ```
//!
//! `{{ … }}` is a placeholder (a [`Placeholder`]), `[[id|…]]` marks the words that the claim `id` proves, and
//! `[[src:id]]` cites a source.
//!
//! A text is parsed once. Each placeholder is compiled and replaced by a *stand-in*, a private-use character that
//! encodes its index. The rest is parsed as Markdown into blocks of styled spans, in which each stand-in has a span of
//! its own. [`Text::fill`] replaces those spans with the values of a state, so a value is never mistaken for markup.

use super::key_names::{VIEW_KEYS, action_name};
use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, Facts};
use crate::sim::parse::Grammar;
use crate::util::text::join;
use pulldown_cmark::{Event, LinkType, Options, Parser, Tag, TagEnd};
use serde::ser::{Serialize, SerializeStruct, Serializer};
use std::ops::Range;

/// The maximum length of one text.
const MAX_BYTES: usize = 8_000;
/// How much of unsupported markup an error quotes.
const MAX_QUOTED_CHARS: usize = 20;
/// The stand-in for the first placeholder of a text. It is the first private-use character.
const FIRST_STAND_IN: u32 = 0xE000;
/// The last private-use character. A source text must not contain any of them.
const LAST_STAND_IN: u32 = 0xF8FF;
/// Pads a stand-in to the length of its placeholder, so that all byte positions stay the same.
const PADDING: char = '\u{1}';
/// Chinese punctuation, which has no spaces around it. Markdown would not close `**：**` there, so these characters also
/// have stand-ins during parsing.
const CJK_PUNCTUATION: &str = "，。：；！？、“”‘’（）《》「」…—";
const FIRST_PUNCTUATION_STAND_IN: u32 = 0xF800;
/// The start of the Chinese, Japanese and Korean blocks of Unicode.
pub(super) const FIRST_CJK_CHAR: char = '\u{2e80}';

/// The key for each action, as texts display it. Keys that work only in the lab are prefixed with the key that opens
/// the lab. For example, the row `("break", "tab b")` makes `{{ key("break") }}` display as `tab b`.
pub const ACTION_KEYS: [(&str, &str); 23] = [
    // Keys that work in a lesson.
    ("step", "space"),
    ("enter", "enter"),
    ("down", "↓"),
    ("up", "↑"),
    ("back", "←"),
    ("hint", "H"),
    ("node", "1-9"),
    ("time-out", "t"),
    ("crash", "k"),
    ("restart", "r"),
    ("request", "c"),
    ("links", "x"),
    ("drop", "d"),
    ("why", "w"),
    ("play", "p"),
    ("lab", "tab"),
    // Keys that work only in the lab.
    ("next-pane", "tab tab"),
    ("break", "tab b"),
    ("change", "tab n"),
    ("view", "tab v"),
    ("search", "tab /"),
    ("line", "tab :"),
    ("palette", "tab f"),
];

/// The keys that work only in exercises and missions.
const TURN_KEYS: [(&str, &str); 4] = [("phase", "→"), ("undo", "u"), ("rewind", "R"), ("inspect", "i")];

/// The keys that select a node.
const NODE_KEYS: [(&str, &str); 9] = [
    ("n1", "1"),
    ("n2", "2"),
    ("n3", "3"),
    ("n4", "4"),
    ("n5", "5"),
    ("n6", "6"),
    ("n7", "7"),
    ("n8", "8"),
    ("n9", "9"),
];

/// Every action that a text can name, with its key.
pub fn all_action_keys() -> impl Iterator<Item = &'static (&'static str, &'static str)> + Clone {
    ACTION_KEYS.iter().chain(&TURN_KEYS).chain(&VIEW_KEYS).chain(&NODE_KEYS)
}

/// The key for the action with this name.
pub fn key_of_action(name: &str) -> Option<String> {
    all_action_keys().find(|(known, _)| *known == name).map(|(_, label)| String::from(*label))
}

/// Looks up a key, a message label or a number of a search by name. Returns `None` for an unknown name.
pub type Lookup<'a> = &'a dyn Fn(&str) -> Option<String>;

/// A parsed lesson text.
#[derive(Debug, Default)]
pub struct Text {
    source: String,
    /// The placeholders, in order.
    pub placeholders: Vec<Placeholder>,
    blocks: Vec<Block>,
    /// The claims and sources in it, in order.
    pub references: Vec<Reference>,
}

/// A `{{ … }}` placeholder in a text.
#[derive(Debug)]
pub struct Placeholder {
    /// What replaces it.
    pub content: PlaceholderContent,
    /// The position of `{{ … }}` in the text.
    pub byte_range: Range<usize>,
}

/// The content of a placeholder.
#[derive(Debug)]
pub enum PlaceholderContent {
    /// The value of an expression.
    Value(CompiledExpr),
    /// The key of an action.
    ActionKey(String),
    /// A number of a search, by its name.
    SearchNumber(String),
    /// The label of a message, by its catalog key.
    MessageLabel(String),
    /// The clients' requests as bars on a timeline. It replaces its whole paragraph.
    ClientTimeline {
        /// Whether dots mark a valid order, if there is one.
        marks_valid_order: bool,
    },
}

/// A reference to a claim (`[[id|…]]`) or a source (`[[src:id]]`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// The id of the claim or source.
    pub id: String,
    /// Whether it refers to a source rather than a claim.
    pub is_source: bool,
    /// The position of `[[…]]` in the text.
    pub byte_range: Range<usize>,
}

/// A paragraph, a list item or a table row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Block {
    /// The list nesting depth; 0 outside lists.
    pub depth: usize,
    /// A dash, or a number with a dot; `None` for a paragraph.
    pub bullet: Option<String>,
    /// The styled text. In a table row, each cell begins with a separator span.
    pub spans: Vec<Span>,
}

impl Block {
    /// A table row of plain texts. Headings and the first cell are bold.
    pub(crate) fn table_row<'t>(cells: impl Iterator<Item = &'t str>, is_heading: bool) -> Block {
        let mut spans = Vec::new();
        for (index, text) in cells.enumerate() {
            let style = Style { strong: is_heading || index == 0, ..Style::default() };
            spans.extend([cell_separator(), Span { text: text.into(), style }]);
        }
        Block::of_spans(spans)
    }

    /// A paragraph outside of any list.
    pub(super) fn of_spans(spans: Vec<Span>) -> Block {
        Block { spans, ..Block::default() }
    }

    pub(super) fn is_table_row(&self) -> bool {
        self.spans.iter().any(|span| span.style == BEFORE_CELL)
    }

    /// The cells of a table row. Any other block has none.
    pub(crate) fn cells(&self) -> Vec<&[Span]> {
        self.spans.split(|span| span.style == BEFORE_CELL).skip(1).collect()
    }
}

impl Serialize for Block {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Block { depth, bullet, spans } = self;
        let mut block = serializer.serialize_struct("Block", 4)?;
        block.serialize_field("depth", depth)?;
        block.serialize_field("bullet", bullet)?;
        block.serialize_field("spans", spans)?;
        block.serialize_field("cells", &self.cells())?;
        block.end()
    }
}

/// A run of text in one style.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct Span {
    /// The words, without their markup.
    pub text: String,
    /// What the markup has said about them.
    pub style: Style,
}

impl Span {
    /// A span without any style.
    pub(super) fn plain(text: impl Into<String>) -> Span {
        Span { text: text.into(), style: Style::default() }
    }

    /// The text of these spans, without their styles.
    pub(super) fn concat(spans: &[Span]) -> String {
        spans.iter().map(|span| span.text.as_str()).collect()
    }
}

/// One paragraph of unstyled text.
pub(super) fn paragraph(text: impl Into<String>) -> Vec<Block> {
    vec![Block::of_spans(vec![Span::plain(text)])]
}

/// The style of a span.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct Style {
    /// Emphasized, as in `*text*`.
    pub emphasis: bool,
    /// Bold, as in `**text**`.
    pub strong: bool,
    /// Inline code.
    pub code: bool,
    /// A value that replaced a placeholder.
    #[serde(rename = "value")]
    pub is_placeholder_value: bool,
    /// The name of a key.
    #[serde(rename = "key")]
    pub is_key_name: bool,
    /// The 1-based index of its claim in [`Text::references`], or 0 outside a claim.
    #[serde(rename = "claim")]
    pub claim_number: u8,
}

/// The style of the separator before a table cell. No text has it, because a span is never both a value and a key.
const BEFORE_CELL: Style = Style {
    emphasis: false,
    strong: false,
    code: false,
    is_placeholder_value: true,
    is_key_name: true,
    claim_number: 0,
};

impl Text {
    /// Parses a text. `numbers` names the search numbers that it may use. Errors carry a column.
    pub fn parse(source: &str, grammar: &Grammar, numbers: &[&str]) -> Result<Text, Diagnostic> {
        check_source(source)?;

        let (placeholders, markdown) = extract_placeholders(source, grammar, numbers)?;
        let markdown: String = markdown.chars().map(hide_punctuation).collect();
        let parser = Parser::new_ext(&markdown, Options::ENABLE_WIKILINKS | Options::ENABLE_TABLES);

        let mut builder = BlockBuilder::default();
        for (event, range) in parser.into_offset_iter() {
            let start = range.start;
            if let Err(UnsupportedMarkup) = builder.add_event(event, range) {
                return Err(unsupported_markup_error(source, start));
            }
        }

        let text = Text {
            source: source.into(),
            placeholders,
            blocks: builder.blocks,
            references: builder.references,
        };
        text.check_timelines()?;
        Ok(text)
    }

    /// A timeline replaces its whole paragraph, so nothing else may be in it.
    fn check_timelines(&self) -> Result<(), Diagnostic> {
        for block in self.blocks.iter().filter(|block| block.spans.len() > 1) {
            for index in block.spans.iter().filter_map(placeholder_index) {
                let placeholder = &self.placeholders[index];
                if matches!(placeholder.content, PlaceholderContent::ClientTimeline { .. }) {
                    return Err(Diagnostic::from_key("lesson.timeline-alone")
                        .at_column(column(&self.source, placeholder.byte_range.start)));
                }
            }
        }
        Ok(())
    }

    /// The unparsed text.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// Whether the text has no content.
    pub fn is_empty(&self) -> bool {
        self.blocks.is_empty()
    }

    /// The blocks with unfilled placeholders. This is the final text if there are none.
    pub(crate) fn blocks(&self) -> &[Block] {
        &self.blocks
    }

    pub(crate) fn has_timeline(&self) -> bool {
        self.placeholders
            .iter()
            .any(|placeholder| matches!(placeholder.content, PlaceholderContent::ClientTimeline { .. }))
    }

    /// Whether the text refers to the claim with this id.
    pub fn refers_to_claim(&self, id: &str) -> bool {
        self.references.iter().any(|reference| !reference.is_source && reference.id == id)
    }

    /// Fills the placeholders with values from this state, key names, message labels and search numbers.
    pub fn fill(
        &self,
        facts: &Facts,
        keys: Lookup<'_>,
        numbers: Lookup<'_>,
    ) -> Result<Vec<Block>, Diagnostic> {
        let mut values = Vec::new();
        for placeholder in &self.placeholders {
            values.push(placeholder.content.value(facts, keys, numbers)?);
        }

        let mut blocks = self.blocks_with_timelines(facts);
        for block in &mut blocks {
            for span in &mut block.spans {
                let Some(index) = placeholder_index(span) else { continue };
                let is_key = matches!(self.placeholders[index].content, PlaceholderContent::ActionKey(_));
                span.text = values[index].clone();
                span.style.is_key_name = is_key;
                span.style.is_placeholder_value = !is_key;
            }
            block.spans.retain(|span| !span.text.is_empty());
        }
        Ok(blocks)
    }

    /// The blocks, with each timeline placeholder replaced by the rows of the timeline in this state.
    fn blocks_with_timelines(&self, facts: &Facts) -> Vec<Block> {
        let mut blocks = Vec::new();
        for block in &self.blocks {
            let first_placeholder =
                block.spans.first().and_then(placeholder_index).map(|index| &self.placeholders[index]);
            if let Some(Placeholder {
                content: PlaceholderContent::ClientTimeline { marks_valid_order },
                ..
            }) = first_placeholder
            {
                blocks.extend(facts.clients.timeline(*marks_valid_order).into_iter().map(timeline_row));
            } else {
                blocks.push(block.clone());
            }
        }
        blocks
    }
}

impl PlaceholderContent {
    /// The text that replaces the placeholder in this state. An unknown name stands for itself.
    fn value(&self, facts: &Facts, keys: Lookup<'_>, numbers: Lookup<'_>) -> Result<String, Diagnostic> {
        Ok(match self {
            PlaceholderContent::Value(expr) => expr.value(facts)?,
            PlaceholderContent::ActionKey(name) => {
                let label = keys(name).unwrap_or_else(|| name.clone());
                // The key `1-9` is shown with the number of nodes, as in `1-3`.
                label.replace('9', &facts.nodes.len().to_string())
            }
            PlaceholderContent::SearchNumber(name) => numbers(name).unwrap_or_else(|| name.clone()),
            PlaceholderContent::MessageLabel(key) => keys(key).unwrap_or_else(|| key.clone()),
            // A timeline is a table rather than a text.
            PlaceholderContent::ClientTimeline { .. } => String::new(),
        })
    }
}

/// The error for Markdown that lessons cannot display. It quotes the start of that markup, which is at this byte.
fn unsupported_markup_error(source: &str, start: usize) -> Diagnostic {
    let quoted: String =
        source[start..].chars().take(MAX_QUOTED_CHARS).take_while(|ch| *ch != '\n').collect();
    Diagnostic::about_word("lesson.markup", &quoted).at_column(column(source, start))
}

/// Rejects a text that is too long, has characters that are reserved for stand-ins, or has template statements.
fn check_source(source: &str) -> Result<(), Diagnostic> {
    if source.len() > MAX_BYTES {
        return Err(Diagnostic::from_key("lesson.text-long").with("most", MAX_BYTES));
    }
    if let Some(byte) = source.find(is_stand_in) {
        return Err(Diagnostic::from_key("lesson.private-letter").at_column(column(source, byte)));
    }
    for opening in ["{%", "{#"] {
        if let Some(byte) = source.find(opening) {
            return Err(Diagnostic::about_word("lesson.statement", opening).at_column(column(source, byte)));
        }
    }
    Ok(())
}

/// Each block as one line without styles.
pub fn plain_lines(blocks: &[Block]) -> Vec<String> {
    blocks.iter().map(plain_line).collect()
}

fn plain_line(block: &Block) -> String {
    let text = if block.is_table_row() {
        join(block.cells().into_iter().map(Span::concat), " | ")
    } else {
        Span::concat(&block.spans)
    };

    let indent = "  ".repeat(block.depth.saturating_sub(1));
    match &block.bullet {
        Some(bullet) => format!("{indent}{bullet} {text}"),
        None => format!("{indent}{text}"),
    }
}

fn cell_separator() -> Span {
    Span { text: String::from("│ "), style: BEFORE_CELL }
}

/// The stand-in for Chinese punctuation. Other characters stay.
fn hide_punctuation(ch: char) -> char {
    // Most characters are letters, and the search below is slow in an unoptimized build.
    if ch.is_ascii() || matches!(ch, '一'..='鿿') {
        return ch;
    }
    let index = CJK_PUNCTUATION.chars().position(|mark| mark == ch);
    index.and_then(|index| char::from_u32(FIRST_PUNCTUATION_STAND_IN + index as u32)).unwrap_or(ch)
}

/// The inverse of [`hide_punctuation`].
fn restore_punctuation(ch: char) -> char {
    let Some(index) = u32::from(ch).checked_sub(FIRST_PUNCTUATION_STAND_IN) else { return ch };
    CJK_PUNCTUATION.chars().nth(index as usize).unwrap_or(ch)
}

/// Whether a character belongs to a script that has no spaces between words.
fn is_cjk(ch: char) -> bool {
    ch >= FIRST_CJK_CHAR && !is_stand_in(ch)
}

/// A table row with a label and a bar. Dots indent the bar, because spaces would not survive wrapping.
fn timeline_row((label, bar): (String, String)) -> Block {
    let bar = Span { text: bar.replace(' ', "·"), style: Style { code: true, ..Style::default() } };
    Block::of_spans(vec![cell_separator(), Span::plain(label), cell_separator(), bar])
}

/// The index of the placeholder that a span stands for.
fn placeholder_index(span: &Span) -> Option<usize> {
    let first = span.text.chars().next()?;
    if !is_stand_in(first) {
        return None;
    }
    Some((u32::from(first) - FIRST_STAND_IN) as usize)
}

fn is_stand_in(ch: char) -> bool {
    (FIRST_STAND_IN..=LAST_STAND_IN).contains(&u32::from(ch))
}

/// The column of a byte, counted from 1.
fn column(text: &str, byte: usize) -> usize {
    text[..byte].chars().count() + 1
}

/// Compiles each `{{ … }}`. Returns the placeholders, and the text with a padded stand-in in place of each.
fn extract_placeholders(
    source: &str,
    grammar: &Grammar,
    numbers: &[&str],
) -> Result<(Vec<Placeholder>, String), Diagnostic> {
    let mut placeholders = Vec::new();
    let mut markdown = String::new();
    let mut copied_bytes = 0;

    while let Some(distance) = source[copied_bytes..].find("{{") {
        let open = copied_bytes + distance;
        let Some(length) = source[open..].find("}}") else {
            return Err(Diagnostic::about_word("lesson.braces", "{{").at_column(column(source, open)));
        };
        let close = open + length;
        let end = close + "}}".len();

        let written = source[open + "{{".len()..close].trim_start();
        let content = content_of(written.trim_end(), grammar, numbers).map_err(|error| {
            // The column of the error counts from the start of the content.
            let content_column = column(source, close - written.len());
            let offset = error.column.unwrap_or(1) - 1;
            error.at_column(content_column + offset)
        })?;

        markdown.push_str(&source[copied_bytes..open]);
        markdown.extend(char::from_u32(FIRST_STAND_IN + placeholders.len() as u32));
        markdown.extend(std::iter::repeat_n(PADDING, end - markdown.len()));
        placeholders.push(Placeholder { content, byte_range: open..end });
        copied_bytes = end;
    }

    markdown.push_str(&source[copied_bytes..]);
    Ok((placeholders, markdown))
}

/// Parses the content of a placeholder.
fn content_of(content: &str, grammar: &Grammar, numbers: &[&str]) -> Result<PlaceholderContent, Diagnostic> {
    if let Some(name) = call_argument("key", content) {
        return Ok(PlaceholderContent::ActionKey(action_name(name)));
    }
    if let Some(name) = call_argument("label", content) {
        return Ok(PlaceholderContent::MessageLabel(format!("message.{}.{name}", grammar.profile.name)));
    }
    let marks_valid_order = call_argument("timeline", content) == Some("order");
    if marks_valid_order || content == "timeline()" {
        return Ok(PlaceholderContent::ClientTimeline { marks_valid_order });
    }
    if numbers.contains(&content) {
        return Ok(PlaceholderContent::SearchNumber(content.into()));
    }
    CompiledExpr::new(content, grammar.profile, grammar.nodes).map(PlaceholderContent::Value)
}

/// The name in `key("…")` or `label("…")`.
fn call_argument<'a>(function: &str, expression: &'a str) -> Option<&'a str> {
    let call = expression.strip_prefix(function)?;
    let argument = call.strip_circumfix('(', ')')?.trim();
    ['"', '\''].into_iter().find_map(|quote| argument.strip_circumfix(quote, quote))
}

/// Markdown that lessons cannot display, such as a heading or an image.
struct UnsupportedMarkup;

/// Builds blocks from the events of the parser. Complex Markdown is an error.
#[derive(Default)]
struct BlockBuilder {
    blocks: Vec<Block>,
    references: Vec<Reference>,
    style: Style,
    /// The open lists, each with its next number if it is numbered.
    lists: Vec<Option<u64>>,
    /// The bullet of a list item whose text has not begun.
    bullet: Option<String>,
    /// Whether more text continues the last block.
    is_block_open: bool,
    /// Whether a line has just ended. The surrounding characters decide whether that becomes a space.
    pending_break: bool,
    /// Whether the parser is inside a source reference, whose id is not displayed.
    is_in_source: bool,
}

impl BlockBuilder {
    /// Adds an event of the parser, which has this position in the text.
    fn add_event(&mut self, event: Event<'_>, at: Range<usize>) -> Result<(), UnsupportedMarkup> {
        match event {
            Event::Start(tag) => return self.start(tag, at),
            Event::End(tag) => self.end(tag),
            Event::Text(text) => self.push_text(&text),
            Event::Code(code) => {
                self.style.code = true;
                self.push_text(&code);
                self.style.code = false;
            }
            Event::SoftBreak | Event::HardBreak => self.pending_break = true,
            _ => return Err(UnsupportedMarkup),
        }
        Ok(())
    }

    fn start(&mut self, tag: Tag<'_>, at: Range<usize>) -> Result<(), UnsupportedMarkup> {
        let is_inline = matches!(tag, Tag::Emphasis | Tag::Strong | Tag::Link { .. });
        if !is_inline {
            self.is_block_open = false;
        }

        match tag {
            Tag::Paragraph | Tag::Table(_) => {}
            Tag::TableHead | Tag::TableRow => {
                self.style.strong = matches!(tag, Tag::TableHead);
                self.blocks.push(Block::default());
            }
            Tag::TableCell => {
                if let Some(row) = self.blocks.last_mut() {
                    row.spans.push(cell_separator());
                }
                self.is_block_open = true;
                self.pending_break = false;
            }
            Tag::List(first) => self.lists.push(first),
            Tag::Item => self.bullet = Some(self.take_next_bullet()),
            Tag::Emphasis => self.style.emphasis = true,
            Tag::Strong => self.style.strong = true,
            Tag::Link { link_type: LinkType::WikiLink { .. }, dest_url, .. } => {
                self.start_reference(&dest_url, at);
            }
            _ => return Err(UnsupportedMarkup),
        }
        Ok(())
    }

    /// The bullet of the next item in the innermost list. A numbered list counts on.
    fn take_next_bullet(&mut self) -> String {
        let Some(Some(number)) = self.lists.last_mut() else { return "-".into() };
        let bullet = format!("{number}.");
        *number += 1;
        bullet
    }

    /// Begins `[[src:id]]` or `[[id|…]]`, which the parser reports as a link to this target.
    fn start_reference(&mut self, target: &str, byte_range: Range<usize>) {
        let source_id = target.strip_prefix("src:");
        let is_source = source_id.is_some();
        self.references.push(Reference { id: source_id.unwrap_or(target).into(), is_source, byte_range });

        self.is_in_source = is_source;
        self.style.claim_number = if is_source { 0 } else { self.references.len().try_into().unwrap_or(0) };
    }

    fn end(&mut self, tag: TagEnd) {
        let is_inline = matches!(tag, TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link);
        if !is_inline {
            self.is_block_open = false;
        }

        match tag {
            TagEnd::Emphasis => self.style.emphasis = false,
            TagEnd::Strong | TagEnd::TableHead => self.style.strong = false,
            TagEnd::Link => {
                self.is_in_source = false;
                self.style.claim_number = 0;
            }
            TagEnd::List(_) => {
                self.lists.pop();
            }
            _ => {}
        }
    }

    /// Appends text in the current style, and begins a block if none is open.
    fn push_text(&mut self, text: &str) {
        let text: String = text.chars().filter(|ch| *ch != PADDING).map(restore_punctuation).collect();
        if !self.is_block_open {
            self.open_block();
        }
        let Some(Block { spans, .. }) = self.blocks.last_mut() else { return };

        // A source reference is invisible, and so is the space before it.
        if self.is_in_source {
            if let Some(last) = spans.last_mut() {
                last.text.truncate(last.text.trim_end().len());
            }
            return;
        }

        // A line break becomes a space, except next to Chinese text.
        if self.pending_break {
            self.pending_break = false;
            let follows_cjk = spans.last().is_some_and(|span| span.text.ends_with(is_cjk));
            if !follows_cjk && !text.starts_with(is_cjk) {
                spans.push(Span { text: String::from(" "), style: self.style });
            }
        }

        for ch in text.chars() {
            push_char(spans, ch, self.style);
        }
    }

    fn open_block(&mut self) {
        self.blocks.push(Block { depth: self.lists.len(), bullet: self.bullet.take(), spans: Vec::new() });
        self.is_block_open = true;
        self.pending_break = false;
    }
}

/// Appends a character to the last span if that has the same style. A stand-in always has a span of its own.
fn push_char(spans: &mut Vec<Span>, ch: char, style: Style) {
    if let Some(last) = spans.last_mut()
        && last.style == style
        && !is_stand_in(ch)
        && !last.text.starts_with(is_stand_in)
    {
        last.text.push(ch);
    } else {
        spans.push(Span { text: ch.into(), style });
    }
}
