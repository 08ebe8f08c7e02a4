//! Old public names, as hidden aliases, so that programs written against earlier releases still compile.
//!
//! The unit-test build leaves them out, which makes any use inside this crate a compile error. They are also
//! deprecated, because `cargo semver-checks` ignores hidden items otherwise.
//!
//! # How to read the table
//!
//! The last macro of this file is a table with one arm for each module that has old names, in alphabetical order after
//! the root of the crate. That module ends with a call such as `old_names!(model::id);`. The arm is expanded there, so
//! its names refer to the items and imports of that module, not of this file.
//!
//! | In an arm | Meaning |
//! |---|---|
//! | `aliases!(Diagram as Picture)` | The current name comes first: `Diagram` was once called `Picture`. |
//! | `aliases!(super::Phase)` | An item has kept its name, but has moved out of this module. |
//! | `methods! { impl NodeId { … } }` | Old methods and constants of a type. Most only call their replacement. |
//! | `pub use $crate::retired::recap` | synod no longer uses the item, so its code is in `src/retired`. |
//! | Any other item | What the two macros cannot express, written out with its own attributes |
//!
//! Old names are listed as they were released, however odd they are. To rename a public item, add its old name to the
//! arm of each module that exports it.

// In the unit-test build, every call expands to nothing.
#[cfg(test)]
macro_rules! old_names {
    ($($module:tt)*) => {};
}

// Re-exports items under their old names, hidden and deprecated.
#[cfg(not(test))]
macro_rules! aliases {
    ($($paths:tt)*) => {
        #[deprecated]
        #[doc(hidden)]
        pub use {$($paths)*};
    };
}

/// Adds hidden methods and constants to a type. Generic parameters go in square brackets.
#[cfg(not(test))]
macro_rules! methods {
    (impl[$($generics:tt)*] $type:ty { $($method:item)* }) => {
        impl<$($generics)*> $type {
            $(#[deprecated] #[doc(hidden)] $method)*
        }
    };
    (impl $type:ty { $($method:item)* }) => {
        methods! { impl[] $type { $($method)* } }
    };
}

// The table of old names, by module.
#[cfg(not(test))]
macro_rules! old_names {
    // The root of the crate.
    (crate) => {
        aliases!(diagram as story, i18n as words);
    };

    // The list of protocols.
    (catalog) => {
        aliases! {
            DEFAULT_PROTOCOL as USUAL,

            register as welcome,
            set_trace_loader as open_archive,

            FileLine as Place,
            ProtocolEntry as Entry,
            TraceReader as Reader,

            with_empty_disks as unplanted,
        }
    };

    // The checker of other Raft implementations.
    (conformance) => {
        aliases! {
            crate::conformance::parse::read,
            FileLine as Place,
            RecordedState as State,
            TraceReader as Reader,
        }

        methods! {
            impl Recording {
                pub fn place(&self, step: u64) -> (&str, u32) {
                    self.location(step)
                }

                pub fn who(&self) -> Vec<String> {
                    self.describe_renaming()
                }

                pub fn named(&self, text: &str) -> String {
                    self.with_recorded_names(text)
                }
            }
        }
    };

    (conformance::parse::read) => {
        aliases!(TraceReader as Reader);
    };

    // Diagrams.
    (diagram) => {
        pub use $crate::retired::recap;

        aliases! {
            Animation as Film,
            Diagram as Picture,

            animation as film,
            areas as page,
            contents as picture,
            placement as stage,
        }
    };

    (diagram::animation) => {
        aliases! {
            AnimatedMessage as Move,
            AnimationStep as Sight,
            AnimatedMessage as FilmMessage,
            Animation as Film,
            AnimationFrame as Shot,
            AnimationStep as FilmStep,

            FLIGHT_MS as FLIGHT,
            HIGHLIGHT_MS as NEWS,
        }

        methods! {
            impl Animation {
                pub fn round_time(&self) -> u64 {
                    (self.ends() / self.rounds.len().max(1) as u64).min(500)
                }

                pub fn told(
                    history: &History,
                    moments: (MomentId, MomentId),
                    show: &Show,
                    revealed_at: &dyn Fn(Facts) -> usize
                ) -> Animation {
                    Self::with_caption(history, moments, show, revealed_at)
                }
            }
        }
    };

    (diagram::areas) => {
        pub use $crate::retired::page_areas::{MARK, NUMBER_COLUMNS, PageAreas, overflow_rows, rows};

        aliases!(Area as Part, PageAreas as Page, MIN_SCREEN_SIZE as CHECKED, NUMBER_COLUMNS as NUMBER);

        aliases!(overflow_rows as surplus);
    };

    (diagram::chart) => {
        aliases!(bar_label as says);
    };

    (diagram::contents) => {
        aliases!(Diagram as Picture, CardLine as Entry, ShownMessage as Note, TableColumn as Column);

        methods! {
            impl Diagram {
                pub fn stands_as(&self, other: &Diagram) -> bool {
                    self.same_state_as(other)
                }
            }
        }

        methods! {
            impl Card {
                pub fn leads(&self) -> bool {
                    self.is_leader()
                }

                pub fn word(&self) -> &'static str {
                    self.role_key()
                }
            }
        }

        methods! {
            impl ShownMessage {
                pub fn refuses(&self) -> bool {
                    self.is_rejection()
                }

                pub fn told(&self, catalog: &MessageCatalog) -> String {
                    self.description(catalog)
                }
            }
        }
    };

    (diagram::hue) => {
        aliases!(of_message as of_letter);
    };

    (diagram::placement) => {
        pub use $crate::retired::placement::{CLIENT_COLUMNS, LARGE_CHAR_COLUMNS};

        aliases! {
            EntryLabel as Slip,
            Placement as Stage,
            LARGE_CHAR_COLUMNS as LETTER,
            CLIENT_COLUMNS as CLIENT,
        }

        methods! {
            impl Placement {
                pub fn head(&self) -> u16 {
                    self.header_width()
                }

                pub fn seat(&self, node: NodeId) -> Option<Area> {
                    self.node_area(node)
                }
            }
        }

        methods! {
            impl super::contents::Card {
                pub fn does(&self, catalog: &$crate::i18n::MessageCatalog) -> String {
                    self.role_text(catalog)
                }

                pub fn big(&self) -> Option<&str> {
                    self.main_number()
                }
            }
        }

        methods! {
            impl Area {
                pub fn meets(&self, other: &Area) -> bool {
                    self.overlaps(other)
                }

                pub fn holds(&self, other: &Area) -> bool {
                    self.contains(other)
                }
            }
        }
    };

    (diagram::show) => {
        methods! {
            impl Show {
                pub fn usual(profile: &'static Profile, nodes: u8) -> Show {
                    Self::default_for(profile, nodes)
                }

                pub fn word(&self, message: &dyn AnyEnvelope, profile: &Profile, is_later: bool) -> UiText {
                    self.short_label(message, profile, is_later)
                }
            }
        }
    };

    // Expressions.
    (expr) => {
        aliases!(CompiledExpr as Question, MAX_BYTES as MOST_BYTES, MAX_TOKENS as MOST_TOKENS);

        methods! {
            impl CompiledExpr {
                pub fn ask<'a>(&self, facts: &'a Facts) -> Result<Value<'a>, Diagnostic> {
                    self.evaluate(facts)
                }
            }
        }
    };

    // The history of a run.
    (history) => {
        pub use $crate::retired::message_path;

        aliases! {
            HistoryReader as Reader,

            message_path as course,
            timeline as touch,

            MAX_MOMENTS as MOST_MOMENTS,

            causality as cone,
            timeline as trail,
        }

        methods! {
            impl History {
                pub fn branch_place(&self) -> usize {
                    self.branch_index()
                }
            }
        }
    };

    (history::causality) => {
        aliases!(CausalOrder as Tie, causal_order as ties);
    };

    (history::message_path) => {
        aliases!(MessageEnd as End, MessagePath as Course, message_paths as courses);

        methods! {
            impl MessagePath {
                pub fn waits(&self) -> bool {
                    self.is_held()
                }
            }
        }
    };

    (history::reader) => {
        aliases!(HistoryReader as Reader);
    };

    (history::timeline) => {
        aliases!(ChangedFields as Touch, EventSummary as Mark, Timeline as Trail, Activities as Standings);

        methods! {
            impl['a] Timeline<'a> {
                pub fn stretch_end(&self, number: u64) -> u64 {
                    self.replay_chunk_end(number)
                }

                pub fn standings(&self, number: u64) -> Activities {
                    self.activities(number)
                }

                pub fn letter(&self, number: u64) -> Option<&'a Arc<dyn AnyEnvelope>> {
                    self.message(number)
                }
            }
        }
    };

    // Localization.
    (i18n) => {
        methods! {
            impl Language {
                pub fn words(self) -> &'static MessageCatalog {
                    self.catalog()
                }
            }
        }

        methods! {
            impl MessageCatalog {
                pub fn say(&self, text: &crate::model::UiText) -> String {
                    self.format(text)
                }
            }
        }

        aliases!(MessageCatalog as Words, text_layout as lines);

        methods! {
            impl Language {
                pub fn in_field_words(self, with_detail: bool) -> Language {
                    self.with_detail(with_detail)
                }

                pub fn has_field_words(self) -> bool {
                    self.is_detailed()
                }

                pub fn is_spoken(self) -> bool {
                    self.has_catalog()
                }
            }
        }
    };

    // The judge of traces.
    (judge::input) => {
        pub use $crate::retired::items::{open, read};

        aliases!(TraceNote as Note);
    };

    // Lessons.
    (lesson) => {
        aliases! {
            template as skeleton,
            article as statements,
            playthrough as attempt,
            playthrough as score,

            LessonPosition as Stand,
        }
    };

    (lesson::article) => {
        aliases!(ExcerptKind as Kind, StatementVerdict as Verdict);

        methods! {
            impl Excerpt {
                pub fn ran(&self, reasons: &[Reason], enabled_bugs: &[&'static InjectedBug]) -> Vec<usize> {
                    self.executed_lines(reasons, enabled_bugs)
                }
            }
        }

        aliases!(executed_lines as ran);

        methods! {
            impl Statement {
                pub fn says(&self, language: Language) -> &str {
                    self.text(language)
                }
            }
        }
    };

    (lesson::check) => {
        aliases!(cross_references as across, CompletedSearch as Searched);
    };

    (lesson::explore) => {
        #[cfg(feature = "terminal")]
        pub use $crate::retired::search_thread::in_background;

        aliases!(MAX_STATES as MOST_STATES, SearchNumbers as Proof);

        #[cfg(feature = "terminal")]
        #[deprecated]
        #[doc(hidden)]
        pub use in_background as beside;
    };

    (lesson::file) => {
        methods! {
            impl LessonFile {
                pub fn place(&self, byte: usize) -> (usize, usize) {
                    self.position(byte)
                }
            }
        }
    };

    (lesson::format) => {
        aliases! {
            TaskKind as Kind,
            SpannedExpr as Asked,
            Translated as Tongues,
            TwinSpec as Beside,
            SpannedCommand as Scripted,
            SearchProperty as Sought,
        }

        methods! {
            impl Lesson {
                pub fn beside(&self, task: usize) -> Option<&TwinSpec> {
                    self.twin_at(task)
                }
            }
        }
    };

    (lesson::from_script) => {
        aliases!(lesson_toml as written);
    };

    (lesson::library) => {
        pub use $crate::retired::lessons::has;

        aliases!(LessonCard as Card, legacy_record_name as older_name);

        aliases!(sort_key as place);
    };

    (lesson::markup) => {
        aliases!(Lookup as Names, Reference as Mark);
    };

    (lesson::playthrough) => {
        aliases!(Checkpoint as Stop, PlayedTask as Scene, Playthrough as Score);

        methods! {
            impl Playthrough {
                pub fn try_way<'a>(
                    &mut self,
                    lesson: &Lesson,
                    commands: impl IntoIterator<Item = &'a SpannedCommand>
                ) -> Result<(Session, Attempt), Fault> {
                    self.try_solution(lesson, commands)
                }
            }
        }

        methods! {
            impl PlayedTask {
                pub fn truth(&self, task: &Task) -> Option<usize> {
                    self.correct_option(task)
                }
            }
        }

        methods! {
            impl Playthrough {
                pub fn is_whole(&self, lesson: &Lesson) -> bool {
                    self.is_complete(lesson)
                }
            }
        }

        methods! {
            impl Attempt {
                pub fn look(&mut self, session: &Session, task: &Task) {
                    self.check_new_states(session, task)
                }
            }
        }
    };

    (lesson::read) => {
        aliases!(MAX_BYTES as MOST_BYTES);
    };

    (lesson::record) => {
        aliases!(LearnerAnswer as Answer, LessonRecord as Record);

        methods! {
            impl LessonRecord {
                pub fn know(&mut self, now: LessonRecord) {
                    self.merge_test_answers(now)
                }
            }
        }
    };

    (lesson::runner) => {
        pub use $crate::retired::lessons::{LONGEST, ROOMY};

        aliases! {
            PageLayout as Places,
            ParagraphKind as Part,
            AnimationRange as Reel,
            LessonPosition as Stand,
        }

        methods! {
            impl Runner {
                pub fn score(&self) -> &Playthrough {
                    self.playthrough()
                }

                pub fn stop(&self) -> &Checkpoint {
                    self.checkpoint()
                }

                pub fn show_way(&mut self) -> bool {
                    self.show_solution()
                }

                pub fn stand(&self) -> LessonPosition {
                    self.position()
                }

                pub fn film(&self) -> Option<AnimationRange<'_>> {
                    self.animated_part()
                }

                pub fn told(&self) -> usize {
                    self.page_event_count()
                }

                pub fn ran(&self) -> Vec<usize> {
                    self.executed_lines()
                }

                pub fn go_on(&mut self) -> Result<(), UiText> {
                    self.advance()
                }

                pub fn pass(&mut self) -> Result<(), UiText> {
                    self.skip()
                }
            }
        }
    };

    (lesson::runner::layout) => {
        methods! {
            impl Runner {
                pub fn true_letters(&self, facts: &Arc<Facts>) -> usize {
                    self.revealed_chars(facts)
                }

                pub fn pictures(&self) -> Vec<Vec<Diagram>> {
                    self.diagrams()
                }

                pub fn places(
                    &mut self,
                    size: (u16, u16),
                    page_items: &dyn Fn(&Runner) -> Vec<SheetItem>
                ) -> PageLayout {
                    self.layouts(size, page_items)
                }
            }
        }
    };

    (lesson::runner::learner_run) => {
        methods! {
            impl Runner {
                pub fn take_back(&mut self) -> bool {
                    self.undo()
                }
            }
        }
    };

    (lesson::runner::page_text) => {
        methods! {
            impl Runner {
                pub fn told_by_film(&self) -> Vec<Block> {
                    self.caption()
                }

                pub fn led_here(&self) -> Vec<Block> {
                    self.previous_caption()
                }
            }
        }
    };

    (lesson::sheet) => {
        aliases!(Compactness as Air, SheetItem as Item, SheetRow as Row);

        aliases!(lay_out as lay);
    };

    // Measurements.
    (measure) => {
        aliases!(Variant as Choice);

        methods! {
            impl Plan {
                pub fn spreads(&self, values: &Values) -> Vec<Distribution> {
                    self.distributions(values)
                }
            }
        }
    };

    // The data model.
    (model) => {
        aliases! {
            // What has moved to `expr`.
            crate::expr as expression,
            crate::expr::CompiledExpr as Question,
            crate::expr::Value,

            // Types.
            Activity as Doing,
            AdminCommand as Order,
            AnyNode as Kept,
            BugEffect as Damage,
            BugSet as BreakageSet,
            ClientReply as Told,
            CommandResult as Done,
            Diagnostic as Trouble,
            Distribution as Spread,
            EventTime as When,
            InjectedBug as Breakage,
            MinimalCounterexample as Shortest,
            NodeRenaming as Names,
            Obstacle as Ground,
            PollAnswer as Stance,
            ProgressSpec as Purpose,
            QuestionArgument as Blank,
            RandomSource as Dice,
            ReadResult as Seen,
            SafetyHistory as Ledger,
            SearchRead as SoughtRead,
            Selector as Of,
            StoreValue as Held,
            UiText as Saying,

            // Modules.
            labels as spoken,
            renaming as names,
            safety as ledger,
            statistics as numbers,
            ui_text as saying,

            // More types.
            AnyEnvelope as Letter,
            AnyInFlight as Flight,
            FactName as Name,
            FieldPart as Part,
            MessageKind as Kind,
            PictureSlot as Spot,
            ProtocolOption as Choice,
            RuleSentence as Row,
            ServiceState as State,
            SharedMap as Shelf,
            Storage as Home,
            TimeRange as Span,

            // More modules. One that has taken in several others has an alias for each.
            config as latency,
            event as kind,
            facts as node,
            id as ballot,
            profile as column,
            profile as purpose,
            rule as card,
            rule as shortest,
            safety as guarantee,
            shared_map as shelf,
            statistics as availability,
            statistics as shards,
            statistics as spread,
            ui_text as trouble,
        }
    };

    (model::clients) => {
        aliases!(ClientReply as Told, CommandResult as Done, EventTime as When, ReadResult as Seen);

        methods! {
            impl Clients {
                pub fn newest_write(&self, key: &str) -> u64 {
                    let told = self
                        .newest()
                        .filter(|(_, request)| crate::model::Store::key(&request.command) == key);
                    told.filter_map(|(_, request)| request.reply()?.done.place).max().unwrap_or(0)
                }

                pub fn pass_over(&mut self, count: u64) {
                    self.set_next_request_number(self.len() + count);
                }

                pub fn take_sought(&mut self, read: &super::SearchRead, when: EventTime) {
                    let Some((node, _)) = read.asked else { return };
                    self.record_request((node, &read.key, when), Ok(Ticket::default()));
                    self.reads(read.mode);
                }

                pub fn twice(&self, _: impl Fn(&Request) -> bool) -> Option<Contradiction> {
                    self.contradiction().filter(|known| matches!(known, Contradiction::Twice(..)))
                }

                pub fn ask_again(&mut self, number: u64, node: NodeId, admission: Admission) {
                    self.retry_request(number, node, admission)
                }
            }
        }

        methods! {
            impl Clients {
                pub fn ask(&mut self, request: (NodeId, &Command, EventTime), admission: Admission) {
                    self.record_request(request, admission)
                }

                pub fn tell(
                    &mut self,
                    node: NodeId,
                    ticket: Ticket,
                    reply: ClientReply,
                    was_requested: bool
                ) {
                    self.record_reply(node, ticket, reply, was_requested)
                }

                pub fn waits(&self, node: NodeId) -> bool {
                    self.has_pending(node)
                }

                pub fn leave(&mut self, node: NodeId) {
                    self.abandon(node)
                }
            }
        }
    };

    (model::clients::request) => {
        methods! {
            impl Request {
                pub fn told(&self) -> Option<&ClientReply> {
                    self.reply()
                }
            }
        }
    };

    (model::config) => {
        aliases!(MAX_MS as MOST_MS, ProtocolOption as Choice, TimeRange as Span);

        methods! {
            impl ProtocolOption {
                pub fn right(&self) -> String {
                    self.valid_values()
                }
            }
        }
    };

    (model::datum) => {
        methods! {
            impl Datum {
                pub fn is_something(&self) -> bool {
                    self.is_truthy()
                }
            }
        }
    };

    (model::event) => {
        aliases!(AdminCommand as Order, MessageKind as Kind);

        methods! {
            impl Verb {
                pub fn means(self, held: bool) -> bool {
                    self.applies_to(held)
                }
            }
        }

        methods! {
            impl Ends {
                pub fn ways(self, nodes: u8) -> impl Iterator<Item = (NodeId, NodeId)> {
                    self.directions(nodes)
                }
            }
        }

        methods! {
            impl Link {
                pub fn way(from: NodeId, to: NodeId) -> Link {
                    Self::one_way(from, to)
                }

                pub fn ways(self) -> impl Iterator<Item = (NodeId, NodeId)> {
                    self.directions()
                }
            }
        }

        methods! {
            impl MessageKind {
                pub const fn tells(self, tells: &'static str) -> MessageKind {
                    self.with_outcome(tells)
                }
            }
        }
    };

    (model::facts) => {
        methods! {
            impl Facts {
                pub const CHIEF: &str = Facts::LEADER_KEYWORD;
            }
        }

        aliases! {
            crate::expr::fact_table as view,

            AnyEnvelope as Letter,
            AnyInFlight as Flight,

            crate::expr::fact_table as table,

            Activity as Doing,
        }

        methods! {
            impl NodeFacts {
                pub const VOTES: &str = "votes_granted";
            }
        }

        methods! {
            impl Facts {
                pub fn heard_by(&self, node: NodeId) -> NodeSet {
                    self.connected_to(node)
                }
            }
        }

        methods! {
            impl NodeFacts {
                pub fn keeps_as(&self, other: &NodeFacts) -> bool {
                    self.has_same_state(other)
                }

                pub fn heard_leader(&self) -> Option<NodeId> {
                    self.known_leader()
                }
            }
        }

        methods! {
            impl Facts {
                pub fn chief(&self) -> Option<&NodeFacts> {
                    self.newest_leader()
                }

                pub fn unrest(&self) -> Option<super::UiText> {
                    self.instability()
                }
            }
        }

        methods! {
            impl NodeFacts {
                pub fn written(&self, index: u64, entry: &Entry) -> String {
                    self.format_entry(index, entry)
                }
            }
        }
    };

    (model::field) => {
        aliases!(AnyNode as Kept, Selector as Of, FieldPart as Part, PictureSlot as Spot, Storage as Home);
    };

    (model::id) => {
        methods! {
            impl NodeId {
                pub fn place(self) -> usize {
                    self.index()
                }
            }
        }
    };

    (model::log) => {
        methods! {
            impl Entries {
                pub fn behind(&self, index: u64) -> Entries {
                    self.starting_after(index)
                }
            }
        }
    };

    (model::poll) => {
        aliases!(PollAnswer as Stance);

        methods! {
            impl Facts {
                pub fn under_way(
                    &self,
                    kind: &MessageKind,
                    route: (NodeId, NodeId),
                    predicate: impl Fn(&AnyInFlight) -> bool,
                    status: PollAnswer
                ) -> Option<PollAnswer> {
                    self.in_flight_status(kind, route, predicate, status)
                }
            }
        }
    };

    (model::profile) => {
        aliases!(FactName as Name, ProgressSpec as Purpose);

        methods! {
            impl Profile {
                pub fn shortest_of(
                    &self,
                    bug: &InjectedBug
                ) -> impl Iterator<Item = &'static MinimalCounterexample> {
                    self.counterexamples_of(bug)
                }

                pub fn breakages(&self) -> impl Iterator<Item = &'static InjectedBug> {
                    self.bugs()
                }

                pub fn breakage(&self, name: &str) -> Option<&'static InjectedBug> {
                    self.bug(name)
                }

                pub fn place(&self, rule: &Rule) -> Option<usize> {
                    self.rule_index(rule)
                }
            }
        }
    };

    (model::renaming) => {
        aliases!(NodeRenaming as Names);
    };

    (model::rule) => {
        aliases! {
            BugEffect as Damage,
            BugSet as BreakageSet,
            InjectedBug as Breakage,
            MinimalCounterexample as Shortest,
            FieldRead as Look,
            RuleSentence as Row,

            SUSPECTED as DOUBTED,
        }

        methods! {
            impl Reason {
                pub fn kept_secret(self, in_crash: bool) -> Option<Reason> {
                    self.redacted(in_crash)
                }

                pub fn broken_says(&mut self, bug: &'static InjectedBug, says: &'static str) -> &mut Reason {
                    self.broken_with_text(bug, says)
                }

                pub fn saying(&self, protocol: &str) -> UiText {
                    self.text(protocol)
                }
            }
        }

        methods! {
            impl RuleSentence {
                pub fn breakages(&self) -> impl Iterator<Item = &'static InjectedBug> + use<> {
                    self.bugs()
                }
            }
        }
    };

    (model::safety) => {
        aliases!(SafetyHistory as Ledger, SearchRead as SoughtRead);

        methods! {
            impl['a] Change<'a> {
                pub fn fell<T: PartialOrd + Into<Datum>>(&self, old: T, new: T) -> Option<Witness> {
                    self.decrease(old, new)
                }
            }
        }

        methods! {
            impl Violation {
                pub fn saying(&self) -> UiText {
                    self.text()
                }
            }
        }

        methods! {
            impl SafetyHistory {
                pub fn wish(&mut self, value: &Command) {
                    self.record_request(value)
                }

                pub fn is_wish(&self, value: &Command) -> bool {
                    self.was_requested(value)
                }

                pub fn wishes(&self) -> Vec<Command> {
                    self.requested()
                }

                pub fn tell(&mut self, command: &Command) {
                    self.record_acknowledgment(command)
                }
            }
        }
    };

    (model::service) => {
        aliases!(ServiceState as State);

        methods! {
            impl Service {
                pub fn leads(&self) -> impl Iterator<Item = Lead> + '_ {
                    self.leaderships()
                }

                pub fn says(&self, now: u64) -> UiText {
                    self.summary(now)
                }
            }
        }
    };

    (model::shared_map) => {
        aliases!(SharedMap as Shelf);
    };

    (model::statistics) => {
        aliases!(Distribution as Spread);
    };

    (model::store) => {
        aliases!(RandomSource as Dice, StoreValue as Held);

        aliases!(is_unsupported_update as is_strange, normalize_command as tight);
    };

    (model::text) => {
        aliases!(normalize_text as unified);
    };

    (model::ui_text) => {
        aliases!(super::Diagnostic, super::Diagnostic as Trouble, UiText as Saying);
    };

    (model::why_not) => {
        aliases!(MessageTest as Test, Obstacle as Ground, QuestionArgument as Blank);
    };

    // Practice.
    (practice) => {
        aliases!(ExampleRun as Tale, Mastery as Sure, MasteryByRule as Known, SHIFT_LENGTH as MORNING);
    };

    (practice::case) => {
        methods! {
            impl PracticeCase {
                pub fn letter(&self) -> Option<&Arc<dyn AnyEnvelope>> {
                    self.message()
                }

                pub fn says(&self) -> UiText {
                    self.message_text()
                }

                pub fn heard(&self) -> Option<UiText> {
                    self.earlier_messages()
                }

                pub fn asks(&self) -> UiText {
                    self.question_text()
                }

                pub fn right(&self) -> usize {
                    self.correct_index()
                }
            }
        }
    };

    (practice::case_diagram) => {
        methods! {
            impl PracticeCase {
                pub fn picture(&self) -> Diagram {
                    self.diagram()
                }
            }
        }
    };

    (practice::consequence) => {
        methods! {
            impl Consequence {
                pub fn tale(&self) -> Option<&ExampleRun> {
                    self.example_run()
                }
            }
        }

        methods! {
            impl ExampleRun {
                pub fn film(&self, show: &Show) -> Animation {
                    self.animation(show)
                }
            }
        }
    };

    (practice::mastery) => {
        methods! {
            impl Mastery {
                pub fn is_sure(&self) -> bool {
                    self.is_mastered()
                }

                pub fn waits(&self, today: u64) -> bool {
                    self.is_due(today)
                }
            }
        }

        methods! {
            impl MasteryByRule {
                pub fn is_sure(&self, rule: &str) -> bool {
                    self.is_mastered(rule)
                }
            }
        }
    };

    (practice::round) => {
        methods! {
            impl PracticeRound {
                pub fn go_on(&mut self) -> Result<(), Diagnostic> {
                    self.advance()
                }
            }
        }
    };

    // The learner's progress.
    (progress) => {
        aliases! {
            crate::judge::input as traces,
            crate::judge::verdict,
            crate::storage::files,
            crate::storage::journal,
            crate::storage::save,
            crate::storage::settings,
            status as path,
        }
    };

    (progress::record) => {
        aliases!(LearnerAnswer as Answer, LessonRecord as Record);
    };

    (progress::status) => {
        pub use $crate::retired::placement_test::test;

        aliases!(LessonStatus as Standing, QuestionId as Question);

        methods! {
            impl Progress {
                pub fn asked_next(&self) -> Vec<QuestionId> {
                    self.remaining_test_questions()
                }

                pub fn standings(&self) -> Vec<LessonStatus> {
                    self.statuses()
                }
            }
        }
    };

    (progress::store) => {
        aliases!(ProgressStore as Store);

        methods! {
            impl Progress {
                pub fn look(folder: Option<&Path>) -> (Progress, Option<UiText>) {
                    Self::read_from(folder)
                }
            }
        }
    };

    // The protocols.
    (protocol) => {
        aliases!(RecordedRun as Script, external as written);

        #[deprecated]
        #[doc(hidden)]
        pub type Trade = Symmetry;
    };

    (protocol::active) => {
        aliases!(guarantees as guarantee);
    };

    (protocol::external) => {
        aliases!(ExternalServer as WrittenServer);
    };

    (protocol::multi_paxos) => {
        pub use $crate::retired::items::Served;

        aliases! {
            SlotProposal as Proposal,
            SlotValue as Value,
            guarantees as guarantee,
            liveness as purpose,
        }
    };

    (protocol::multi_paxos::replica) => {
        pub use $crate::retired::items::Served;
    };

    (protocol::passive) => {
        aliases!(super::passive as poll);
    };

    (protocol::paxos) => {
        aliases! {
            explain as told,
            proposer as phases,
            rules as breakages,
            rules as wrong,
            guarantees as guarantee,
            liveness as purpose,
            safety_history as ledger,
        }

        #[allow(deprecated)]
        #[deprecated]
        #[doc(hidden)]
        pub use explain::shortest;
    };

    (protocol::paxos::acceptor) => {
        aliases!(super::Phase, super::Proposer);
    };

    (protocol::paxos::explain) => {
        aliases!(guarantees as guarantee, liveness as purpose, safety_history as ledger);

        #[deprecated]
        #[doc(hidden)]
        pub mod shortest {
            pub use super::rules::SHORTEST as ALL;
        }
    };

    (protocol::paxos::explain::fields) => {
        #[doc(hidden)]
        impl From<Proposer> for Datum {
            fn from(proposer: Proposer) -> Datum {
                Datum::from(&proposer)
            }
        }
    };

    (protocol::paxos::explain::liveness) => {
        aliases!(super::grants::poll);
    };

    (protocol::paxos::learner) => {
        aliases!(super::Phase, super::Proposer);
    };

    (protocol::raft) => {
        aliases! {
            // The checker of traces, and the explanations.
            crate::conformance as recorded,
            explain as told,

            // The extensions.
            extensions::leader_contact as heard,
            extensions::membership as members,
            extensions::prevote,
            extensions::read_index as check_quorum,
            extensions::read_index as lease,
            extensions::read_index as reads,
            extensions::read_index as rounds,
            extensions::snapshot,
            extensions::transfer,

            // The other modules.
            replication as serials,
            rules as breakages,
            rules as wrong,
            guarantees as guarantee,
            liveness as purpose,
            safety_history as ledger,
        }
    };

    (protocol::raft::adapter) => {
        const WRITTEN: Option<&'static crate::protocol::external::ExternalServer<Raft>> =
            Some(&crate::conformance::RAFT_SERVER);
    };

    (protocol::raft::explain) => {
        aliases!(guarantees as guarantee, liveness as purpose, safety_history as ledger);
    };

    (protocol::raft::message) => {
        aliases! {
            AppendEntries as Append,
            AppendEntriesReply as AppendReply,
            InstallSnapshot as Install,
            RequestVote as Vote,
        }
    };

    (protocol::two_phase_commit) => {
        aliases!(liveness as why_not, MessageBody as Says, TransactionState as Fate, liveness as purpose);
    };

    (protocol::two_phase_commit::coordinator) => {
        aliases!(OpenTransaction as Open);
    };

    (protocol::two_phase_commit::message) => {
        aliases!(MessageBody as Says);
        aliases!(balance_command as written);
    };

    // Searches.
    (search) => {
        aliases! {
            parse as written,

            Background as Beside,
            SearchEnd as End,
            SearchGoal as Goal,
            SearchProgress as Progress,
            SearchRequest as Asked,

            background as beside,
            default_bounds_from as usual_from,
            dead_end_bounds_from as last_chances_from,
        }

        methods! {
            impl Search {
                pub fn written(&self) -> String {
                    self.bounds_as_options()
                }
            }
        }

        aliases! {
            default_bounds as usual,
            as_options as written,
            is_futile as is_in_vain,
            dead_end_bounds as last_chances,
        }
    };

    (search::background) => {
        aliases!(Background as Beside);
    };

    (search::dead_end) => {
        aliases!(dead_end_bounds_from as last_chances_from);
        aliases!(dead_end_bounds as last_chances);
    };

    (search::outage) => {
        methods! {
            impl Outage {
                pub fn in_words(&self, catalog: &MessageCatalog) -> String {
                    self.describe(catalog)
                }
            }
        }
    };

    (search::outlook) => {
        aliases! {
            ProspectStatus as Standing,
            MAX_STATES as MOST_STATES,
            OutlookSearch as Lookout,
            outlook_bounds as chances,
        }

        methods! {
            impl OutlookSearch {
                pub fn beside(self) -> Background<Outlook> {
                    self.in_background()
                }
            }
        }
    };

    (search::parse) => {
        aliases!(SearchRequest as Asked);

        aliases!(
            valid_values as right,
            as_options as written,
            describe_bounds as in_words,
            describe_coverage as looked
        );
    };

    (search::plan) => {
        aliases!(is_futile as is_in_vain);
    };

    (search::report) => {
        methods! {
            impl Search {
                pub fn beside(self) -> Background<Report> {
                    self.in_background()
                }
            }
        }

        methods! {
            impl Report {
                pub fn says(&self, catalog: &MessageCatalog, seconds: f64) -> Vec<String> {
                    self.summary(catalog, seconds)
                }
            }
        }
    };

    // Sessions.
    (session) => {
        aliases! {
            FailedExpectation as Disappointment,
            describe as tell,
            export as script,
            multi_step as long,
        }

        methods! {
            impl Session {
                pub fn beside(&self) -> Option<&Comparison> {
                    self.twin()
                }

                pub fn own_branch(&mut self, name: &str) -> String {
                    self.start_unique_branch(name)
                }

                pub fn news(&mut self) -> Vec<NewDifferences> {
                    self.take_differences()
                }
            }
        }
    };

    (session::clients) => {
        aliases!(conflicting_requests as at_fault, rejection_summary as answer_with_reason);
    };

    (session::compare) => {
        aliases!(FirstDifferences as Firsts, NewDifferences as News);

        methods! {
            impl OtherRun {
                pub fn turned(
                    bugs: impl IntoIterator<Item = &'static InjectedBug>,
                    enabled: &[&'static InjectedBug]
                ) -> OtherRun {
                    Self::toggled(bugs, enabled)
                }
            }
        }

        methods! {
            impl Comparison {
                pub fn news(&mut self) -> Vec<NewDifferences> {
                    self.take_differences()
                }
            }
        }
    };

    (session::compare::difference) => {
        aliases!(FirstDifferences as Firsts, SentMessage as Sent);

        aliases!(message_differences as letters, result_differences as standing);
    };

    (session::compare::text) => {
        aliases!(describe_impossible as cannot, describe_differences as news);
    };

    (session::complete) => {
        aliases!(Suggestion as Choice);
    };

    (session::describe) => {
        pub use $crate::retired::describe::{brief, line, point, sent};

        aliases!(failed_expectation as disappointment, event_sentence as happening);

        aliases!(diagnostic as trouble);
    };

    (session::export) => {
        aliases!(SavedPosition as Written);

        methods! {
            impl Session {
                pub fn written(&self) -> SavedPosition {
                    self.saved_position()
                }
            }
        }
    };

    (session::incidents) => {
        methods! {
            impl Session {
                pub fn scripted(script: &str) -> Result<(Session, Option<Stop>), Diagnostic> {
                    Self::from_script(script)
                }

                pub fn is_written(script: &str) -> bool {
                    Self::is_saved_run(script)
                }
            }
        }
    };

    (session::multi_step) => {
        aliases!(MultiStepCommand as LongLine);

        methods! {
            impl Session {
                pub fn long_line(&self, line: &ScriptCommand) -> Result<Option<MultiStepCommand>, Stop> {
                    self.start_multi_step(line)
                }

                pub fn go_on(
                    &mut self,
                    line: &mut MultiStepCommand,
                    max: u64,
                    listener: Listener<'_>
                ) -> Result<bool, Stop> {
                    self.continue_multi_step(line, max, listener)
                }
            }
        }
    };

    (session::outlook) => {
        aliases!(describe_prospect as says);
    };

    (session::show) => {
        aliases!(VIEW_NAMES as PANES);
    };

    // The simulator.
    (sim) => {
        aliases!(crate::sim::script::resolve, script as line);

        methods! {
            impl Step {
                pub fn is_right(&self) -> bool {
                    self.is_correct()
                }

                pub fn is_doubted(&self) -> bool {
                    self.is_inconclusive()
                }
            }
        }
    };

    (sim::cluster) => {
        aliases!(InitialFields as Planting);
    };

    (sim::explore) => {
        aliases!(Explorable as Explore, SearchEnd as End, SearchGoal as Goal, SearchProgress as Progress);
    };

    (sim::network) => {
        methods! {
            impl[M: Message] Network<M> {
                pub fn slowed(&self) -> Vec<((NodeId, NodeId), TimeRange)> {
                    self.latency_overrides()
                }

                pub fn meant(&self, verb: Verb, id: MessageId) -> Option<usize> {
                    self.target_index(verb, id)
                }
            }
        }
    };

    (sim::no_threads) => {
        methods! {
            impl[T: Clone + Send + 'static] Background<T> {
                pub fn news(&self) -> (T, bool) {
                    self.poll()
                }
            }
        }
    };

    (sim::schedule) => {
        pub use $crate::retired::items::patience;

        aliases!(draw_timeout as own_patience);
    };

    (sim::script) => {
        aliases! {
            ClusterCommand as ClusterLine,
            MAX_EVENTS as MOST_EVENTS,
            ScriptCommand as Line,
            InitialFields as Planting,
        }

        #[allow(deprecated, reason = "the old names stay at their old paths")]
        #[deprecated]
        #[doc(hidden)]
        pub use parse::{FORMS, VERBS};
    };

    (sim::script::parse) => {
        aliases!(CommandWords as Words, CommandWords as LineWords);

        // The length is part of the type of these arrays, so they lack the newer verbs.
        #[deprecated = "use `ALL_FORMS`"]
        #[doc(hidden)]
        pub const FORMS: [(&str, &str); 45] = without_newer_verbs(ALL_FORMS);
        #[deprecated = "use `ALL_VERBS`"]
        #[doc(hidden)]
        pub const VERBS: [&str; 45] = without_newer_verbs(ALL_VERBS);

        const fn without_newer_verbs<T: Copy>(rows: &[T]) -> [T; 45] {
            let mut kept = [rows[0]; 45];
            let mut count = 0;
            let mut index = 0;
            while index < rows.len() {
                if !matches!(ALL_VERBS[index].as_bytes(), b"loss" | b"ballot") {
                    kept[count] = rows[index];
                    count += 1;
                }
                index += 1;
            }
            kept
        }

        methods! {
            impl Word<'_> {
                pub fn names_chief(&self) -> bool {
                    self.names_leader()
                }
            }
        }

        aliases!(injected_bug as breakage);
    };

    (sim::script::resolve) => {
        aliases!(hold_error_key as unfit);
    };

    (sim::threads) => {
        methods! {
            impl[T: Clone + Send + 'static] Background<T> {
                pub fn news(&self) -> (T, bool) {
                    self.poll()
                }
            }
        }
    };

    // Files.
    (storage::files) => {
        aliases! {
            AtomicFile as Whole,

            MAX_BYTES as MOST_BYTES,

            read_state_file as read_kept,
            open_state_file as open_kept,
            move_aside as set_aside,
        }

        aliases!(io_error as trouble);
    };

    (storage::journal) => {
        methods! {
            impl Journal {
                pub fn loses(&mut self) -> bool {
                    self.take_write_failure()
                }
            }
        }
    };

    (storage::save) => {
        aliases!(back_up as spare);
    };

    (storage::settings) => {
        methods! {
            impl Settings {
                pub fn news(&mut self) -> Option<UiText> {
                    self.take_warning()
                }
            }
        }
    };

    // Answers to `why` questions.
    (why) => {
        pub use $crate::retired::suggestions;

        aliases! {
            super::why as place,

            CausalLink as Link,
            Findings as Answer,
            NonEvent as Question,

            past as fate,
            non_event as not,
            suggestions as wonder,
        }

        methods! {
            impl Findings {
                pub fn shown_by(self, numbers: impl IntoIterator<Item = u64>) -> Findings {
                    self.with_evidence_from(numbers)
                }
            }
        }

        methods! {
            impl Place {
                pub fn saying(self, node_facts: Option<&NodeFacts>) -> UiText {
                    self.text(node_facts)
                }
            }
        }
    };

    (why::health) => {
        pub use $crate::retired::items::{of, sentence};

        aliases!(describe_idle as waits);
    };

    (why::non_event) => {
        aliases!(NonEvent as Question);

        methods! {
            impl NonEvent {
                pub fn saying(&self) -> UiText {
                    self.question_text()
                }
            }
        }
    };

    (why::past) => {
        aliases!(CausalLink as Link, MessageFate as Fate);

        aliases!(about_message as about_letter);
    };

    (why::suggestions) => {
        aliases!(suggested_questions as wonders);
    };
}
