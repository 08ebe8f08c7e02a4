//! Old public names, as hidden aliases. Programs that use them still compile; this crate does not use them.
//!
//! They are deprecated too, because otherwise `cargo semver-checks` ignores hidden items.

macro_rules! old_names {
    (catalog) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {FileLine as Place, ProtocolEntry as Entry, TraceReader as Reader};
    };
    (history) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {HistoryReader as Reader, message_path as course, trail as touch};
    };
    (history::cone) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {CausalOrder as Tie, causal_order as ties};
    };
    (history::message_path) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {MessageEnd as End, MessagePath as Course, message_paths as courses};
    };
    (history::reader) => {
        #[deprecated]
        #[doc(hidden)]
        pub use HistoryReader as Reader;
    };
    (history::trail) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {ChangedFields as Touch, EventSummary as Mark};
    };
    (lesson) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {article as statements, playthrough as attempt, playthrough as score};
    };
    (lesson::article) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {ExcerptKind as Kind, StatementVerdict as Verdict};
    };
    (lesson::explore) => {
        #[deprecated]
        #[doc(hidden)]
        pub use SearchNumbers as Proof;
        #[cfg(feature = "terminal")]
        #[deprecated]
        #[doc(hidden)]
        pub use in_background as beside;
    };
    (lesson::format) => {
        #[deprecated]
        #[doc(hidden)]
        pub use TaskKind as Kind;
        impl Lesson {
            #[deprecated]
            #[doc(hidden)]
            pub fn beside(&self, task: usize) -> Option<&Beside> {
                self.twin_at(task)
            }
        }
    };
    (lesson::library) => {
        #[deprecated]
        #[doc(hidden)]
        pub use LessonCard as Card;
    };
    (lesson::markup) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {Lookup as Names, Reference as Mark};
    };
    (lesson::playthrough) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {Checkpoint as Stop, PlayedTask as Scene, Playthrough as Score};
    };
    (lesson::record) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {LearnerAnswer as Answer, LessonRecord as Record};
    };
    (lesson::runner) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {PageLayout as Places, ParagraphKind as Part};
        impl Runner {
            #[deprecated]
            #[doc(hidden)]
            pub fn score(&self) -> &Playthrough {
                self.playthrough()
            }
        }
        impl Runner {
            #[deprecated]
            #[doc(hidden)]
            pub fn stop(&self) -> &Checkpoint {
                self.checkpoint()
            }
        }
    };
    (lesson::sheet) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {SheetItem as Item, SheetRow as Row};
    };
    (measure) => {
        #[deprecated]
        #[doc(hidden)]
        pub use Variant as Choice;
    };
    (model) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {
            AnyEnvelope as Letter, AnyInFlight as Flight, FactName as Name, FieldPart as Part,
            MessageKind as Kind, PictureSlot as Spot, ProtocolOption as Choice, RuleSentence as Row,
            ServiceState as State, SharedMap as Shelf, Storage as Home, TimeRange as Span, config as latency,
            event as kind, facts as node, id as ballot, ledger as guarantee, numbers as availability,
            numbers as shards, numbers as spread, profile as column, profile as purpose, rule as card,
            rule as shortest, saying as trouble, shared_map as shelf,
        };
    };
    (model::config) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {ProtocolOption as Choice, TimeRange as Span};
    };
    (model::event) => {
        #[deprecated]
        #[doc(hidden)]
        pub use MessageKind as Kind;
    };
    (model::facts) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {AnyEnvelope as Letter, AnyInFlight as Flight, table as view};
        impl NodeFacts {
            #[deprecated]
            #[doc(hidden)]
            pub const VOTES: &str = "votes_granted";
        }
    };
    (model::field) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {FieldPart as Part, PictureSlot as Spot, Storage as Home};
    };
    (model::profile) => {
        #[deprecated]
        #[doc(hidden)]
        pub use FactName as Name;
    };
    (model::rule) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {FieldRead as Look, RuleSentence as Row};
    };
    (model::service) => {
        #[deprecated]
        #[doc(hidden)]
        pub use ServiceState as State;
    };
    (model::shared_map) => {
        #[deprecated]
        #[doc(hidden)]
        pub use SharedMap as Shelf;
    };
    (model::why_not) => {
        #[deprecated]
        #[doc(hidden)]
        pub use MessageTest as Test;
    };
    (progress::path) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {LessonStatus as Standing, QuestionId as Question};
    };
    (progress::record) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {LearnerAnswer as Answer, LessonRecord as Record};
    };
    (progress::store) => {
        #[deprecated]
        #[doc(hidden)]
        pub use ProgressStore as Store;
    };
    (progress::traces) => {
        #[deprecated]
        #[doc(hidden)]
        pub use TraceNote as Note;
    };
    (protocol) => {
        #[deprecated]
        #[doc(hidden)]
        pub use RecordedRun as Script;
    };
    (protocol::multi_paxos) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {SlotProposal as Proposal, SlotValue as Value};
    };
    (protocol::passive) => {
        #[deprecated]
        #[doc(hidden)]
        pub use super::passive as poll;
    };
    (protocol::paxos) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {
            phases as acceptor, phases as learner, phases as proposer, rules as breakages, rules as wrong,
        };
    };
    (protocol::paxos::told::fields) => {
        #[doc(hidden)]
        impl From<Proposer> for Datum {
            fn from(proposer: Proposer) -> Datum {
                Datum::from(&proposer)
            }
        }
    };
    (protocol::paxos::told::purpose) => {
        #[deprecated]
        #[doc(hidden)]
        pub use super::grants::poll;
    };
    (protocol::raft) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {
            replication as serials, rounds as check_quorum, rounds as lease, rounds as reads,
            rules as breakages, rules as wrong,
        };
    };
    (protocol::raft::recorded) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {FileLine as Place, RecordedState as State, TraceReader as Reader};
    };
    (protocol::raft::recorded::read) => {
        #[deprecated]
        #[doc(hidden)]
        pub use TraceReader as Reader;
    };
    (protocol::two_phase_commit) => {
        #[deprecated]
        #[doc(hidden)]
        pub use purpose as why_not;
    };
    (protocol::two_phase_commit::coordinator) => {
        #[deprecated]
        #[doc(hidden)]
        pub use OpenTransaction as Open;
    };
    (search) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {
            Background as Beside, SearchEnd as End, SearchGoal as Goal, SearchProgress as Progress,
            SearchRequest as Asked, background as beside,
        };
    };
    (search::background) => {
        #[deprecated]
        #[doc(hidden)]
        pub use Background as Beside;
    };
    (search::outlook) => {
        #[deprecated]
        #[doc(hidden)]
        pub use ProspectStatus as Standing;
        impl Lookout {
            #[deprecated]
            #[doc(hidden)]
            pub fn beside(self) -> Background<Outlook> {
                self.in_background()
            }
        }
    };
    (search::report) => {
        impl Search {
            #[deprecated]
            #[doc(hidden)]
            pub fn beside(self) -> Background<Report> {
                self.in_background()
            }
        }
    };
    (search::written) => {
        #[deprecated]
        #[doc(hidden)]
        pub use SearchRequest as Asked;
    };
    (session) => {
        impl Session {
            #[deprecated]
            #[doc(hidden)]
            pub fn beside(&self) -> Option<&Comparison> {
                self.twin()
            }
        }
    };
    (session::complete) => {
        #[deprecated]
        #[doc(hidden)]
        pub use Suggestion as Choice;
    };
    (sim::explore) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {Explorable as Explore, SearchEnd as End, SearchGoal as Goal, SearchProgress as Progress};
    };
    (sim::line::parse) => {
        #[deprecated]
        #[doc(hidden)]
        pub use LineWords as Words;
    };
    (story::film) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {FilmMessage as Move, FilmStep as Sight};
        impl Film {
            #[deprecated]
            #[doc(hidden)]
            pub fn round_time(&self) -> u64 {
                (self.ends() / self.rounds.len().max(1) as u64).min(500)
            }
        }
    };
    (story::page) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {Area as Part, PageAreas as Page};
    };
    (story::picture) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {CardLine as Entry, ShownMessage as Note, TableColumn as Column};
    };
    (why) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {
            super::why as place, CausalLink as Link, Findings as Answer, NonEvent as Question, past as fate,
        };
    };
    (why::not) => {
        #[deprecated]
        #[doc(hidden)]
        pub use NonEvent as Question;
    };
    (why::past) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {CausalLink as Link, MessageFate as Fate};
    };
}
