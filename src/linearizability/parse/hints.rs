//! What an unknown heading or status sounds like.
//!
//! The contents alone cannot tell a column of keys from one of servers: a stale replica behaves exactly like a second
//! key. A hint never changes how a file is read. It only helps to decide which other readings are plausible.

/// Stems in lower case, separated by spaces.
#[derive(Clone, Copy)]
pub(super) struct Hint(&'static str);

/// A shorter stem must be a whole word.
const MIN_PREFIX_LENGTH: usize = 4;

/// Headings for where, when and how a request was served.
pub(super) const CIRCUMSTANCE: Hint = Hint(
    "serv srv node host replica peer member leader follower primary coordinator backend instance endpoint via port ip \
     region zone dc datacenter site role client thread worker process pid tid session conn request req reqid rid trace \
     span idempot op opid txn seq sequence attempt try tries retr redirect term epoch ballot round version rev revision phase \
     run test level mode consistency local cache timestamp latency duration elapsed rtt ms us ns size bytes etag lsn modif \
     节点 服务器 副本 请求 耗时 延迟",
);
pub(super) const REMARK: Hint = Hint("note comment remark 备注");
pub(super) const KEY: Hint = Hint("key keyname path 键");
/// Headings for what a key belongs to.
pub(super) const SCOPE: Hint = Hint("bucket namespace table collection");
pub(super) const NAME: Hint = Hint("name item account var reg obj 名 变量");
/// Headings under which anything but `0` or `false` is an error.
pub(super) const ERROR: Hint =
    Hint("err errno error fail timeout timed exception abort fault reason rc code 错误 失败 超时");
pub(super) const OUTCOME: Hint = Hint("ok succe commit status outcome result 成功 状态");
/// The names of servers, without their numbers.
pub(super) const SERVER: Hint =
    Hint("n s node server srv host localhost replica leader follower primary secondary backup");
/// Headings for the start, beside which a `response_time` is the end.
pub(super) const INVOCATION: Hint = Hint("invo call sent request 调用");
/// Headings for the end that may also name a duration, unless they name an [`INSTANT`].
pub(super) const RESPONSE: Hint = Hint("response completion");
pub(super) const INSTANT: Hint = Hint("at ts timestamp");

/// Statuses of a read that has found nothing.
pub(super) const ABSENCE: Hint = Hint("miss absent empty enoent exist nonexist unset 不存在");
/// Statuses of a compare-and-set that has found another value.
pub(super) const MISMATCH: Hint =
    Hint("mismatch nomatch noswap miss unchanged differ stale reject exists condition 不匹配");
/// Statuses of a request that the store has not accepted.
pub(super) const INVALID: Hint = Hint("invalid illegal malformed");
pub(super) const NEGATION: Hint = Hint("no not cannot never 未 不 无");
pub(super) const TROUBLE: Hint = Hint(
    "busy overload throttl limit retry again quorum denied lost drop broken eof closed down full internal partition \
     interrupt indeterminate maybe",
);
pub(super) const EFFECT: Hint = Hint(
    "stored saved updated written replaced swapped matched applied appended deleted removed hit found 已",
);

impl Hint {
    pub(super) fn fits(self, text: &str) -> bool {
        let text = separate_words(text);
        let mut words = text.split(|ch: char| !ch.is_alphabetic());
        words.any(|word| self.0.split(' ').any(|stem| has_stem(word, stem)))
    }
}

fn has_stem(word: &str, stem: &str) -> bool {
    if !stem.is_ascii() {
        word.contains(stem)
    } else if stem.len() < MIN_PREFIX_LENGTH {
        word == stem
    } else {
        word.starts_with(stem)
    }
}

/// Turns `requestID` into `request id`.
pub(super) fn separate_words(text: &str) -> String {
    let mut separated = String::new();
    let mut follows_lowercase = false;
    for ch in text.chars() {
        if follows_lowercase && ch.is_uppercase() {
            separated.push(' ');
        }
        separated.push(ch.to_ascii_lowercase());
        follows_lowercase = ch.is_lowercase();
    }
    separated
}
