//! Just enough of EDN, Clojure's data notation, to take Jepsen's histories apart. JSON is read as EDN.
//!
//! A *form* is an atom, a string or a bracketed collection. Forms are slices of the input, and nothing here recurses,
//! so neither a large file nor deep nesting needs more memory than the text.

use super::input::{Parsed, Problem, offset, split_string, unescape};
use super::words::is_blank;

/// Reads a sequence of forms.
pub(super) struct Forms<'a> {
    /// The text that has not been read yet.
    pub rest: &'a str,
}

impl<'a> Forms<'a> {
    pub(super) fn new(text: &'a str) -> Forms<'a> {
        Forms { rest: text }
    }

    /// Returns the next bracket, atom or string. Comments and tags such as `#jepsen.history.Op` are skipped.
    pub(super) fn token(&mut self) -> Parsed<'a, Option<&'a str>> {
        loop {
            let spaces = self.rest.bytes().take_while(|byte| is_space(*byte)).count();
            let text = &self.rest[spaces..];
            if text.is_empty() {
                return Ok(None);
            }

            let (token, rest) = text.split_at(token_length(text)?);
            self.rest = rest;

            // `#_` discards the next form, which is not supported.
            if token == "#_" {
                return Err(Problem { message_key: "linearizable.unexpected", source: token });
            }
            if !is_comment_or_tag(token) {
                return Ok(Some(token));
            }
        }
    }

    /// Returns the next whole form.
    pub(super) fn next(&mut self) -> Parsed<'a, Option<&'a str>> {
        let text = self.rest;
        let Some(mut token) = self.token()? else { return Ok(None) };
        let start = offset(text, token);

        let mut expected_closers = Vec::new();
        loop {
            if let Some(closer) = closer_of(token) {
                expected_closers.push(closer);
            } else if is_closer(token) && expected_closers.pop() != token.bytes().next() {
                return Err(Problem { message_key: "linearizable.unexpected", source: token });
            }

            if expected_closers.is_empty() {
                let end = offset(text, self.rest);
                return Ok(Some(&text[start..end]));
            }
            token = self
                .token()?
                .ok_or(Problem { message_key: "linearizable.unclosed", source: &text[start..] })?;
        }
    }
}

/// The maps of a text, which may be the elements of a vector or list. Any other form is the error `message_key`.
pub(super) fn maps<'a>(text: &'a str, message_key: &'static str) -> Parsed<'a, Vec<&'a str>> {
    let mut forms = Forms::new(text);
    let mut maps = Vec::new();
    let mut add = |source: &'a str| {
        source.starts_with('{').then(|| maps.push(source)).ok_or(Problem { message_key, source })
    };
    while let Some(form) = forms.next()? {
        match elements(form) {
            Some(mut elements) => elements.try_for_each(&mut add)?,
            None => add(form)?,
        }
    }
    Ok(maps)
}

/// The length in bytes of the token or comment at the start of a text.
#[inline]
fn token_length(text: &str) -> Parsed<'_, usize> {
    let length = match text.as_bytes() {
        [b'"', ..] => {
            let (string, _) = split_string(text)?;
            string.len()
        }
        // EDN's comments begin with `;`, but people also write `# `.
        [b';', ..] | [b'#', b' ', ..] => text.find('\n').unwrap_or(text.len()),
        [b'#', b'{', ..] => 2,
        [first, ..] if is_bracket(*first) => 1,
        // A character literal may be a bracket or a quote.
        [b'\\', next, ..] if next.is_ascii() => 2 + atom_length(&text[2..]),
        _ => atom_length(text),
    };
    Ok(length)
}

fn is_comment_or_tag(token: &str) -> bool {
    // `#{` opens a set, and `##` begins a value such as `##Inf`.
    let is_tag = token.starts_with('#') && !token.starts_with("##") && token != "#{";
    is_tag || token.starts_with(';')
}

/// In EDN, a comma counts as a space.
fn is_space(byte: u8) -> bool {
    byte == b',' || byte.is_ascii_whitespace()
}

fn is_bracket(byte: u8) -> bool {
    matches!(byte, b'(' | b')' | b'[' | b']' | b'{' | b'}')
}

fn atom_length(text: &str) -> usize {
    text.bytes().position(ends_atom).unwrap_or(text.len())
}

fn ends_atom(byte: u8) -> bool {
    is_space(byte) || is_bracket(byte) || matches!(byte, b'"' | b';')
}

fn is_closer(token: &str) -> bool {
    matches!(token, ")" | "]" | "}")
}

/// The bracket that closes an opening token.
fn closer_of(token: &str) -> Option<u8> {
    match token {
        "(" => Some(b')'),
        "[" => Some(b']'),
        "{" | "#{" => Some(b'}'),
        _ => None,
    }
}

/// Returns whether the text begins with a map, or with a vector or list of maps.
pub(super) fn begins_with_map(text: &str) -> bool {
    let mut forms = Forms::new(text);
    match forms.token() {
        Ok(Some("{")) => true,
        // A collection that is empty or cut off counts too, so that it gets one of the errors for this format.
        Ok(Some("[" | "(")) => matches!(forms.token(), Ok(None | Some("{" | "]" | ")")) | Err(_)),
        _ => false,
    }
}

/// Returns whether the text begins with a JSON object, or with an array of them. Comments may come first.
pub(super) fn begins_with_json(text: &str) -> bool {
    quote_of_first_key(text) == Some('"')
}

/// The same for dictionaries as Python prints them.
pub(super) fn begins_with_python_dict(text: &str) -> bool {
    quote_of_first_key(text) == Some('\'')
}

/// The character after the `{` or `[{` with which a text begins.
fn quote_of_first_key(text: &str) -> Option<char> {
    let lines = text.lines().filter(|line| !is_json_comment(line));
    let signs: String = lines.flat_map(str::chars).filter(|ch| !ch.is_whitespace()).take(3).collect();
    signs.strip_prefix('[').unwrap_or(&signs).strip_prefix('{')?.chars().next()
}

/// JSON has no comments, but people add lines that begin with `#` or `//`. An empty line also counts.
pub(super) fn is_json_comment(line: &str) -> bool {
    is_blank(line) || line.trim_start().starts_with("//")
}

/// Rewrites JSON as EDN with string keys. Every character keeps its position.
pub(super) fn from_json(json: &str) -> String {
    let mut edn = String::with_capacity(json.len());
    let mut rest = json;
    while !rest.is_empty() {
        let (unquoted, from_quote) = rest.split_at(rest.find('"').unwrap_or(rest.len()));
        edn.push_str(&unquoted.replace(':', " ").replace("null", "nil "));

        let (string, after_string) = split_string(from_quote).unwrap_or((from_quote, ""));
        edn.push_str(string);
        rest = after_string;
    }
    edn
}

/// The name in a keyword or a string: `ok` for `:ok` and `"ok"`.
pub(super) fn name(form: &str) -> &str {
    form.trim_matches('"').trim_start_matches(':')
}

/// The elements of a vector or list.
pub(super) fn elements(form: &str) -> Option<impl Iterator<Item = &str>> {
    let inside = form.strip_prefix(['[', '('])?.strip_suffix([']', ')'])?;
    let mut forms = Forms::new(inside);
    Some(std::iter::from_fn(move || forms.next().ok().flatten()))
}

/// The text between the braces of a map.
pub(super) fn map_contents(form: &str) -> Option<&str> {
    form.strip_prefix('{')?.strip_suffix('}')
}

/// The text between the quotes of a string, with its escapes.
pub(super) fn string_contents(form: &str) -> Option<&str> {
    form.strip_prefix('"')?.strip_suffix('"')
}

/// The elements of a vector or list that has exactly two.
pub(super) fn pair(form: &str) -> Option<(&str, &str)> {
    let mut elements = elements(form)?;
    let first = elements.next()?;
    let second = elements.next()?;
    if elements.next().is_none() { Some((first, second)) } else { None }
}

/// The value of a form as text, or `None` for `nil`.
pub(super) fn value(form: &str) -> Option<String> {
    if form == "nil" {
        None
    } else if let Some(contents) = string_contents(form) {
        Some(decode_string(form, contents))
    } else if form.starts_with(['[', '(', '{', '#']) {
        Some(with_standard_spacing(form))
    } else {
        Some(form.into())
    }
}

/// Resolves the escapes in a string `form`, given its `contents`.
fn decode_string(form: &str, contents: &str) -> String {
    // The JSON parser knows more escapes, but rejects a line break within a string, which EDN allows.
    if contents.contains('\\')
        && let Ok(decoded) = serde_json::from_str(form)
    {
        return decoded;
    }
    unescape(contents)
}

/// A collection with one space between its elements, so that `[1,2]` equals `[1 2]`.
fn with_standard_spacing(collection: &str) -> String {
    let mut forms = Forms::new(collection);
    let mut text = String::new();
    while let Ok(Some(token)) = forms.token() {
        let is_first_element = text.is_empty() || text.ends_with(['[', '(', '{']);
        if !is_first_element && !is_closer(token) {
            text.push(' ');
        }
        text.push_str(token);
    }
    text
}
