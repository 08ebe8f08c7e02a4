//! The built-in questions, read from `assets/tradeoffs` in the order of their file names.
//!
//! The conclusion and the claims are written in Jinja's syntax, where `a` and `b` are the [`Figures`] of the two designs.

use super::{Design, Experiment, Fault, Figure, Figures, FinishedRun, Target};
use crate::i18n::{Language, MessageCatalog};
use crate::model::NodeId;
use crate::util::source_files::is_source;
use include_dir::{Dir, include_dir};
use minijinja::value::Serde;
use minijinja::{Environment, UndefinedBehavior, Value, context};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

static FILES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/assets/tradeoffs");
const TESTED: &str = "a test runs every question";

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// Its name for `synod learn`.
    pub id: String,
    /// The id of the lesson on the same subject.
    pub lesson: String,
    pub title: TranslatedText,
    /// What is compared, without the result.
    pub about: TranslatedText,
    /// More words by which the search finds it.
    pub(crate) keywords: TranslatedText,
    seed: u64,
    a: DesignSource,
    b: DesignSource,
    faults: Vec<Fault>,
    figures: Vec<Figure>,
    /// The conditions under which the conclusion is true.
    claims: Vec<String>,
    headline: TranslatedText,
    explanation: TranslatedText,
    /// Where the result depends on the model.
    caveat: TranslatedText,
    #[serde(default)]
    pub variations: Vec<Variation>,
}

/// A changed experiment that the conclusion says something about.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Variation {
    /// Changed settings, as in a link: `a.nodes=5`.
    #[serde(default)]
    settings: Vec<String>,
    /// These replace the question's faults.
    faults: Option<Vec<Fault>>,
    claims: Vec<String>,
    /// For how many of 50 seeds the claims hold, if not for nearly all. The caveat must give this number.
    #[serde(rename = "seeds")]
    pub holds_for_seeds: Option<usize>,
}

impl Variation {
    pub fn experiment(&self, question: &Question) -> Experiment {
        let mut experiment = question.experiment();
        for setting in &self.settings {
            experiment.apply(setting).expect(TESTED);
        }
        Experiment { faults: self.faults.clone().unwrap_or(experiment.faults), ..experiment }
    }

    pub fn failed_claims(&self, records: &[FinishedRun; 2]) -> Vec<&str> {
        failed(&self.claims, records)
    }
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct DesignSource {
    name: TranslatedText,
    protocol: String,
    /// Each is `name=value`. With `read` there is a reader, and `sites` takes the place of `nodes`.
    settings: Vec<String>,
}

/// A text by the code of its language.
#[derive(Debug, Deserialize)]
pub struct TranslatedText(BTreeMap<String, String>);

impl TranslatedText {
    pub fn get(&self, language: Language) -> &str {
        self.0.get(language.code()).or(self.0.get(Language::En.code())).map_or("", String::as_str)
    }
}

/// The answer to a question, with the figures filled in.
#[derive(Debug)]
pub struct Conclusion {
    pub headline: String,
    pub explanation: String,
    pub caveat: String,
}

pub fn questions() -> &'static [Question] {
    static QUESTIONS: LazyLock<Vec<Question>> = LazyLock::new(|| {
        let files = FILES.files().filter(|file| is_source(file.path(), "toml"));
        let files: BTreeMap<_, _> = files.map(|file| (file.path(), file.contents())).collect();
        files.into_values().map(|text| toml::from_slice(text).expect(TESTED)).collect()
    });
    &QUESTIONS
}

pub fn question(id: &str) -> Option<&'static Question> {
    questions().iter().find(|question| question.id == id)
}

impl Question {
    fn design(&self, source: &DesignSource) -> Design {
        // A single node has no network that could fail.
        let mut min_nodes = 2;
        for fault in &self.faults {
            if let Target::Nodes(nodes) = fault.target {
                min_nodes = nodes.iter().map(NodeId::number).fold(min_nodes, u8::max);
            }
        }
        Design::new(&source.protocol, &source.settings, min_nodes).expect(TESTED)
    }

    pub fn experiment(&self) -> Experiment {
        Experiment {
            designs: [self.design(&self.a), self.design(&self.b)],
            faults: self.faults.clone(),
            seed: self.seed,
        }
    }

    /// The name of each design. One that was changed is described by its settings, since its name may no longer be true.
    pub fn design_names(&self, experiment: &Experiment, catalog: &MessageCatalog) -> [String; 2] {
        let [a, b] = &experiment.designs;
        [(&self.a, a), (&self.b, b)].map(|(source, design)| {
            let original = self.design(source);
            let name = if *design == original {
                source.name.get(catalog.language).into()
            } else {
                design.describe(&original, catalog)
            };
            if design.sites().is_empty() { name } else { format!("{name}  {}", design.sites()) }
        })
    }

    /// The figures of an experiment. One about the time before or after a fault needs the question's own times.
    pub(crate) fn shown_figures(&self, experiment: &Experiment) -> Vec<Figure> {
        let has_same_times =
            experiment.faults.iter().map(|fault| fault.at).eq(self.faults.iter().map(|fault| fault.at));
        let adapt = |figure| match figure {
            Figure::WriteBeforeFault | Figure::WriteAfterFault if !has_same_times => Figure::WriteLatency,
            other => other,
        };
        self.figures.iter().copied().map(adapt).collect()
    }

    /// The claims that do not hold for these runs, or cannot be evaluated.
    pub fn failed_claims(&self, records: &[FinishedRun; 2]) -> Vec<&str> {
        failed(&self.claims, records)
    }

    /// The conclusion, unless the experiment was changed.
    pub fn conclusion(
        &self,
        experiment: &Experiment,
        records: &[FinishedRun; 2],
        language: Language,
    ) -> Option<Conclusion> {
        if *experiment != self.experiment() {
            return None;
        }

        let environment = environment();
        let variables = variables(records);
        let fill =
            |text: &TranslatedText| environment.render_str(text.get(language), &variables).expect(TESTED);
        Some(Conclusion {
            headline: fill(&self.headline),
            explanation: fill(&self.explanation),
            caveat: fill(&self.caveat),
        })
    }
}

fn failed<'a>(claims: &'a [String], records: &[FinishedRun; 2]) -> Vec<&'a str> {
    let environment = environment();
    let variables = variables(records);
    let holds = |claim| {
        let value = environment.compile_expression(claim).and_then(|claim| claim.eval(&variables));
        value.is_ok_and(|value| value.is_true())
    };
    claims.iter().map(String::as_str).filter(|claim| !holds(*claim)).collect()
}

fn environment<'a>() -> Environment<'a> {
    let mut environment = Environment::empty();
    environment.set_undefined_behavior(UndefinedBehavior::Strict);
    environment
}

fn variables(records: &[FinishedRun; 2]) -> Value {
    let [a, b]: [&Figures; 2] = records.each_ref().map(|record| &record.figures);
    context! { a => Serde(a), b => Serde(b) }
}
