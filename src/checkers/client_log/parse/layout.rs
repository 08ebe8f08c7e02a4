//! What the headings of a table, or the fields of JSON objects, stand for.
//!
//! Each heading makes a [`Claim`] to a role. For example, `Start Time (ms)` is reduced to its letters, `starttime`, and
//! then loses its suffix `time`, so it is the exact name of the start. If several claim a role that only one can have,
//! the best [`Rank`] wins, wherever it stands.

use super::columns::{CellRole, REQUIRED};
use super::overrides::Overrides;
use crate::model::lookalike::fold_to_ascii;

/// Roles with their headings, which are separated by spaces, in lower case, with only letters and without [`SUFFIXES`].
type Headings = [(CellRole, &'static str)];

const EXACT_NAMES: [(CellRole, &str); 6] = [
    (CellRole::Client, "client 客户端"),
    (CellRole::Start, "start 开始"),
    (CellRole::End, "end 结束"),
    (CellRole::Operation, "operation op 操作"),
    (CellRole::Key, "key 键"),
    (CellRole::Expected, "expected expectedvalue 期望值"),
];

const SYNONYMS: [(CellRole, &str); 14] = [
    (CellRole::Client, "process proc thread 进程"),
    (CellRole::Start, "begin call invoke invoked invocation sent 调用"),
    (CellRole::End, "finish complete completed completion"),
    (CellRole::Operation, "action type f function method"),
    (CellRole::Status, "status outcome statuscode httpstatus httpcode 状态"),
    (CellRole::SuccessFlag, "ok isok success successful succeeded ack acked acknowledged 成功 是否成功"),
    (
        CellRole::Error,
        "error err errormessage errormsg errmsg errorcode exception timedout unknown 错误 错误信息 异常",
    ),
    (CellRole::KeyFound, "found exists"),
    (CellRole::CasSucceeded, "swapped"),
    (CellRole::Key, "register variable object"),
    (CellRole::Expected, "old oldvalue"),
    (CellRole::Value, "value argument arg input 值"),
    (CellRole::WrittenValue, "new newvalue"),
    (CellRole::Result, "result output returned returnvalue 结果 返回值"),
];

const FALLBACKS: [(CellRole, &str); 10] = [
    (CellRole::Client, "worker session"),
    (CellRole::Start, "started began tstart starts"),
    (CellRole::End, "ended finished stop tend ends"),
    (CellRole::Operation, "optype command cmd kind"),
    (CellRole::Key, "k"),
    (CellRole::Expected, "expect compare"),
    (CellRole::Value, "val v writevalue writtenvalue"),
    (CellRole::WrittenValue, "inputvalue"),
    (CellRole::ReadValue, "outputvalue"),
    (CellRole::Result, "got observed ret readvalue"),
];

/// Only for required roles, so that they never change how a log is read that has better headings.
const LAST_RESORTS: [(CellRole, &str); 3] = [
    (CellRole::End, "returned repliedat respondedat"),
    (CellRole::Client, "clientname threadname workername conn connection pid tid goroutine actor"),
    (CellRole::Operation, "opname operationname operationtype methodname httpmethod verb rpc fn func"),
];

/// These may name the time of the reply, its contents, or with a suffix how long it took.
const REPLIES: [(CellRole, &str); 1] = [(CellRole::End, "return response received 返回")];
const DURATIONS: [(CellRole, &str); 1] =
    [(CellRole::Duration, "duration dur latency lat elapsed took rtt 耗时 延迟")];

/// Vague names, which count only for a required role that is still missing in the end.
const VAGUE_NAMES: [(CellRole, &str); 4] = [
    (CellRole::Client, "user who caller cid agent task 用户 线程"),
    (CellRole::Start, "start begin called call invoke send sent issued submitted requested requesttime"),
    (CellRole::End, "end finish done return recv receive ack acked answered replytime"),
    (CellRole::Operation, "request event 命令 类型"),
];

/// The headings of a log with separate rows for calls and returns, the best first.
const EVENT_NAMES: [(CellRole, &str); 4] = [
    (CellRole::Time, "time timestamp ts t at when clock datetime eventtime 时间 时间戳"),
    (CellRole::CallOrReturn, "phase event eventtype ev stage direction dir 事件 阶段"),
    (CellRole::CallOrReturn, "type kind action"),
    (CellRole::RequestId, "requestid reqid rid opid operationid callid"),
];

/// Units and other words that may end a heading, as in `start_time_ns`.
const SUFFIXES: &str = "millis micros nanos seconds timestamp time 时间 ms us ns ts sec id at";

/// How well a heading names a role, from best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Given,
    Exact,
    Synonym,
    /// It counts only if no better heading names the role, even if several columns can have that.
    Fallback,
    LastResort,
    ReplyWithSuffix,
    /// If one of these two is not the end, it is the result.
    Return,
    BareReply,
}

#[derive(Clone, Copy)]
struct Claim {
    column: CellRole,
    rank: Rank,
}

/// A JSON object whose fields are read like those around it, under names such as `input.key`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Envelope {
    Request,
    Reply,
}

impl Envelope {
    pub(super) fn named(heading: &str) -> Option<Envelope> {
        match letters(heading).as_str() {
            "input" | "in" | "request" | "req" | "args" | "arguments" | "params" | "op" | "operation" => {
                Some(Envelope::Request)
            }
            "output" | "out" | "response" | "resp" | "res" | "reply" | "result" | "return" => {
                Some(Envelope::Reply)
            }
            _ => None,
        }
    }
}

/// The columns of a file.
#[derive(Default)]
pub(super) struct Layout {
    /// Each heading with its role, if it has one.
    pub columns: Vec<(String, Option<CellRole>)>,
    /// Whether some column has each role. Every row asks that many times.
    is_filled: [bool; CellRole::COUNT],
    /// Whether the start is a column that is only known to hold a time.
    pub is_start_column_guessed: bool,
}

impl Layout {
    fn without_roles(headings: Vec<String>) -> Layout {
        Layout { columns: headings.into_iter().map(|heading| (heading, None)).collect(), ..Layout::default() }
    }

    /// The [`REQUIRED`] columns without headings, beginning at this position.
    pub(super) fn implied(first: usize) -> Layout {
        let mut layout = Layout::without_roles(vec![String::new(); first + REQUIRED.len()]);
        for (position, role) in (first..).zip(REQUIRED) {
            layout.assign(position, role);
        }
        layout
    }

    pub(super) fn of(headings: Vec<String>, overrides: &Overrides) -> Layout {
        let mut claims: Vec<Option<Claim>> =
            headings.iter().map(|heading| claim(heading, overrides)).collect();
        let mut layout = Layout::from_claims(headings.clone(), &claims);
        if layout.has(CellRole::Start) {
            return layout;
        }

        // Without a start, the rows may be events.
        for names @ (column, _) in EVENT_NAMES {
            let is_named = |heading: &String| {
                overrides.role_of(heading).is_none() && find_vaguely(&[names], heading).is_some()
            };
            if !claims.iter().flatten().any(|claim| claim.column == column)
                && let Some(position) = headings.iter().position(is_named)
            {
                claims[position] = Some(Claim { column, rank: Rank::Exact });
            }
        }
        let events = Layout::from_claims(headings, &claims);
        if events.has_events() && events.has(CellRole::Operation) {
            return events;
        }

        // Beside a duration, the only time of a row is taken for its start.
        let time = events.columns.iter().position(|(_, role)| *role == Some(CellRole::Time));
        let is_end_given =
            claims.iter().flatten().any(|it| it.column == CellRole::End && it.rank == Rank::Given);
        if let Some(position) = time.filter(|at| layout.columns[*at].1.is_none())
            && layout.has(CellRole::Duration)
            && !is_end_given
        {
            layout.assign(position, CellRole::Start);
            layout.is_start_column_guessed = true;
        } else {
            layout.pair_end_with_duration(&claims);
        }
        layout
    }

    /// Lets a log without a start have both an end and a duration, which otherwise replace each other.
    fn pair_end_with_duration(&mut self, claims: &[Option<Claim>]) {
        let position_of = |role: CellRole| {
            let candidates = claims.iter().zip(&self.columns).enumerate();
            let ranked = candidates.filter_map(|(position, (claim, (heading, assigned)))| {
                let vague = || Some(Claim { column: vague_role(heading)?, rank: Rank::LastResort });
                let claim = claim.or_else(vague).filter(|claim| claim.column == role)?;
                let is_free = assigned.is_none_or(|assigned| assigned == role);

                // A `response` may be a result, and a `response_time` a duration.
                (is_free && claim.rank <= Rank::LastResort).then_some((
                    assigned.is_none(),
                    claim.rank,
                    position,
                ))
            });
            ranked.min().map(|(.., position)| position)
        };

        if let Some((end, duration)) = position_of(CellRole::End).zip(position_of(CellRole::Duration))
            && self.heading_of(CellRole::End).is_none_or(|heading| heading == self.heading(end))
        {
            self.assign(end, CellRole::End);
            self.assign(duration, CellRole::Duration);
        }
    }

    fn from_claims(headings: Vec<String>, claims: &[Option<Claim>]) -> Layout {
        // Beside `start` and `latency`, a `response` is not the end.
        let has_duration = headings.iter().any(|heading| find(&DURATIONS, &letters(heading)).is_some());
        let has_plain_start =
            claims.iter().flatten().any(|it| it.column == CellRole::Start && it.rank == Rank::Exact);
        let is_reply_a_result = has_duration && has_plain_start;

        // The sort is stable, so the first of two equal claims wins.
        let mut ranked: Vec<(usize, Claim)> =
            (0..claims.len()).filter_map(|at| Some((at, claims[at]?))).collect();
        ranked.sort_by_key(|(_, claim)| claim.rank);

        let mut layout = Layout::without_roles(headings);
        let mut has_named_key = false;
        for (index, Claim { column, rank }) in ranked {
            let mut is_taken = layout.supplies(column) && (column.is_unique() || rank >= Rank::Fallback);
            if column == CellRole::Key {
                // The key consists of the columns that the user gives, and of one that is known by its name.
                is_taken = has_named_key && rank != Rank::Given;
                has_named_key |= role(layout.heading(index), &Overrides::default()) == Some(CellRole::Key);
            }

            let role = if rank >= Rank::Return && (is_taken || is_reply_a_result) {
                Some(CellRole::Result).filter(|result| !layout.has(*result))
            } else if is_taken {
                None
            } else {
                Some(column)
            };
            if let Some(role) = role {
                layout.assign(index, role);
            }
        }

        for (position, claim) in claims.iter().enumerate() {
            let role = vague_role(layout.heading(position));
            if let Some(role) = role.filter(|role| claim.is_none() && !layout.supplies(*role)) {
                layout.assign(position, role);
            }
        }
        layout
    }

    pub(super) fn assign(&mut self, position: usize, role: CellRole) {
        self.columns[position].1 = Some(role);
        self.is_filled[role as usize] = true;
    }

    pub(super) fn heading(&self, position: usize) -> &str {
        self.columns.get(position).map_or("", |(heading, _)| heading)
    }

    pub(super) fn heading_of(&self, role: CellRole) -> Option<&str> {
        let (heading, _) = self.columns.iter().find(|(_, column)| *column == Some(role))?;
        Some(heading)
    }

    pub(super) fn roles(&self) -> impl Iterator<Item = CellRole> {
        self.columns.iter().filter_map(|(_, column)| *column)
    }

    pub(super) fn has(&self, column: CellRole) -> bool {
        self.is_filled[column as usize]
    }

    /// Whether a column says how any kind of operation ended.
    pub(super) fn has_status(&self) -> bool {
        self.has(CellRole::Status) || self.has(CellRole::SuccessFlag) || self.has(CellRole::Error)
    }

    /// Whether a column holds a key, a value or a result.
    pub(super) fn has_arguments(&self) -> bool {
        self.is_filled[CellRole::Key as usize..].contains(&true)
    }

    /// Whether calls and returns have separate rows.
    pub(super) fn has_events(&self) -> bool {
        self.has(CellRole::CallOrReturn) && self.has(CellRole::Time)
    }

    /// Whether the start of each operation follows from its end and its duration.
    pub(super) fn counts_from_end(&self) -> bool {
        self.has(CellRole::End) && self.has(CellRole::Duration) && !self.has(CellRole::Start)
    }

    /// Like [`Layout::has`], but the times may follow from other columns.
    fn supplies(&self, column: CellRole) -> bool {
        match column {
            CellRole::Start => self.has(column) || self.has_events() || self.counts_from_end(),
            CellRole::End | CellRole::Duration => {
                self.has(CellRole::End) || self.has(CellRole::Duration) || self.has_events()
            }
            _ => self.has(column),
        }
    }

    /// The [`REQUIRED`] columns that it lacks.
    pub(super) fn missing(&self) -> Vec<CellRole> {
        REQUIRED.into_iter().filter(|required| !self.supplies(*required)).collect()
    }
}

/// The role that a heading would have if it were the only one.
pub(super) fn role(heading: &str, overrides: &Overrides) -> Option<CellRole> {
    claim(heading, overrides).map(|claim| claim.column)
}

/// The role of a heading without a claim, if no other column supplies it.
fn vague_role(heading: &str) -> Option<CellRole> {
    find_vaguely(&DURATIONS, heading).or_else(|| find_vaguely(&VAGUE_NAMES, heading))
}

fn claim(heading: &str, overrides: &Overrides) -> Option<Claim> {
    if let Some(column) = overrides.role_of(heading) {
        return Some(Claim { column, rank: Rank::Given });
    }
    claim_in_envelope(heading).or_else(|| claim_by_name(&letters(heading)))
}

/// A value means what was written in a request, and what was read in a reply.
fn claim_in_envelope(heading: &str) -> Option<Claim> {
    let (envelope, field) = heading.split_once('.')?;
    let Claim { column, rank } = claim_by_name(&letters(field))?;

    Some(match (Envelope::named(envelope)?, column) {
        (Envelope::Request, CellRole::Value) => Claim { column: CellRole::WrittenValue, rank },
        (Envelope::Reply, CellRole::Value) => Claim { column: CellRole::ReadValue, rank },
        // A reply may repeat parts of the request, but not every operation has a reply.
        (Envelope::Reply, CellRole::Expected | CellRole::WrittenValue) => return None,
        (Envelope::Reply, _) if column.is_unique() => Claim { column, rank: rank.max(Rank::Fallback) },
        _ => Claim { column, rank },
    })
}

fn claim_by_name(name: &str) -> Option<Claim> {
    if let Some(column) = find_exact(&REPLIES, name) {
        // `call` and `return` are the usual pair of times, so a `response` beside them is the result.
        let rank = if name == "return" { Rank::Return } else { Rank::BareReply };
        return Some(Claim { column, rank });
    }

    let tables: [(&Headings, Rank); 5] = [
        (&EXACT_NAMES, Rank::Exact),
        (&SYNONYMS, Rank::Synonym),
        (&FALLBACKS, Rank::Fallback),
        (&LAST_RESORTS, Rank::LastResort),
        (&REPLIES, Rank::ReplyWithSuffix),
    ];
    tables.into_iter().find_map(|(headings, rank)| Some(Claim { column: find(headings, name)?, rank }))
}

/// The letters of a heading before its unit in brackets, in lower case.
pub(super) fn letters(heading: &str) -> String {
    let heading = fold_to_ascii(heading).to_lowercase();
    let before_unit = heading.split(['(', '[']).next().unwrap_or_default();
    before_unit.chars().filter(|ch| ch.is_alphabetic()).collect()
}

/// Looks up a name as it is, or else without its suffixes.
fn find(headings: &Headings, name: &str) -> Option<CellRole> {
    if let Some(column) = find_exact(headings, name) {
        return Some(column);
    }

    // A suffix changes the meaning of most headings: `op_id` only numbers the rows, and `result_time` is no result.
    let column = find_without_suffixes(headings, name)?;
    let keeps_meaning = match column {
        CellRole::Start | CellRole::End | CellRole::Duration | CellRole::Time => !name.ends_with("id"),
        CellRole::Client | CellRole::Key | CellRole::Value => name.ends_with("id"),
        _ => false,
    };
    keeps_meaning.then_some(column)
}

/// Like [`find`], but it also finds times such as `t_call`, `elapsed_s` and `start_unix_ms`.
fn find_vaguely(headings: &Headings, heading: &str) -> Option<CellRole> {
    let heading = heading.to_lowercase().replace("unix", "").replace("epoch", "");
    let unprefixed = ["t_", "ts_", "time_"].iter().find_map(|prefix| heading.strip_prefix(prefix));
    let stem = unprefixed.unwrap_or(&heading).trim_end_matches("_s");
    find(headings, &letters(&heading)).or_else(|| find(headings, &letters(stem)))
}

fn find_exact(headings: &Headings, name: &str) -> Option<CellRole> {
    let (column, _) = headings.iter().find(|(_, names)| names.split(' ').any(|known| known == name))?;
    Some(*column)
}

/// Looks up a name without one or two suffixes.
fn find_without_suffixes(headings: &Headings, name: &str) -> Option<CellRole> {
    let mut stems =
        without_suffix(name).flat_map(|shorter| [shorter].into_iter().chain(without_suffix(shorter)));
    stems.find_map(|stem| find_exact(headings, stem))
}

/// What remains of a name without each of the suffixes that it ends with.
fn without_suffix(name: &str) -> impl Iterator<Item = &str> {
    SUFFIXES.split(' ').filter_map(|suffix| name.strip_suffix(suffix))
}
