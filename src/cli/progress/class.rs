//! `synod progress DIRECTORY`: a row for each student, as a table, CSV or JSON.

use super::assignment::{AssignedLesson, MissedQuestion, most_missed};
use super::formats::{csv_field, with_byte_order_mark};
use super::results::{Counts, LessonResult};
use super::students::{Student, readable_progress};
use crate::i18n::MessageCatalog;
use crate::model::{Datum, UiText};
use crate::teaching::progress::record::Progress;
use crate::util::text::{escape_controls, join};
use crate::util::text_layout::{self, Alignment, wrap};
use serde_json::{Value, json};

/// The width at which the text of a question is wrapped.
const QUESTION_WIDTH: usize = 96;

/// The results of a class in some lessons.
pub struct Report<'a> {
    pub students: &'a [Student],
    pub lessons: &'a [AssignedLesson],
    pub catalog: &'a MessageCatalog,
}

/// A column of the table.
struct Column {
    /// A catalog key.
    heading: &'static str,
    count: fn(&Counts) -> usize,
    out_of: Option<fn(&Counts) -> usize>,
}

static COLUMNS: [Column; 3] = [
    Column {
        heading: "class.finished",
        count: |it| it.lessons_finished,
        out_of: Some(|it| it.lessons_assigned),
    },
    Column { heading: "class.right", count: |it| it.right_at_first, out_of: Some(|it| it.questions) },
    Column { heading: "class.unanswered", count: |it| it.questions - it.answered, out_of: None },
];
static OPTIONAL_COLUMNS: [Column; 5] = [
    Column { heading: "class.corrected", count: |it| it.corrected, out_of: None },
    Column { heading: "class.not-asked", count: |it| it.questions_added_later, out_of: None },
    Column { heading: "class.solved", count: |it| it.missions_solved, out_of: Some(|it| it.missions) },
    Column { heading: "class.exercises", count: |it| it.exercises_solved, out_of: Some(|it| it.exercises) },
    Column { heading: "class.hints", count: |it| it.hints, out_of: None },
];

impl Report<'_> {
    fn results(&self, progress: &Progress) -> Vec<LessonResult> {
        self.lessons.iter().map(|lesson| LessonResult::of(lesson, progress)).collect()
    }

    fn missed(&self) -> Vec<MissedQuestion<'_>> {
        most_missed(self.lessons, &readable_progress(self.students))
    }

    /// Why a file of a student could not be read.
    fn problem(&self, student: &Student) -> Option<String> {
        let error = student.error.as_ref()?;
        Some(escape_controls(&self.catalog.diagnostic(error)).into_owned())
    }

    /// The list of lessons, a row for each student, and the questions that were missed most.
    pub fn table(&self) -> String {
        let columns = self.columns();
        let headings = std::iter::once("class.student").chain(columns.iter().map(|column| column.heading));
        let mut rows = vec![headings.map(|key| self.catalog.get(key).to_string()).collect()];
        rows.extend(self.students.iter().map(|student| self.table_row(student, &columns)));

        let introduction = wrap(&self.introduction(), QUESTION_WIDTH).join("\n");
        let table = text_layout::table(&rows, Alignment::Left).join("\n");
        let missed = missed_text(&self.missed(), self.catalog);
        format!("{introduction}\n\n{table}\n{missed}")
    }

    fn introduction(&self) -> String {
        if self.lessons.is_empty() {
            return self.catalog.get("kept.nothing").into();
        }
        let ids = Datum::texts(self.lessons.iter().map(|lesson| &lesson.id));
        self.catalog.fill("class.lessons", &[("count", self.lessons.len().into()), ("list", ids)])
    }

    /// A student's name, followed by the totals and by an error, as far as there are any.
    fn table_row(&self, student: &Student, columns: &[&Column]) -> Vec<String> {
        let mut row = vec![student.name.clone()];
        if let Some(progress) = &student.progress {
            let total = Counts::total(&self.results(progress));
            row.extend(columns.iter().map(|column| self.cell(column, &total)));
        }
        row.extend(self.problem(student));
        row
    }

    fn cell(&self, column: &Column, counts: &Counts) -> String {
        let count = (column.count)(counts);
        match column.out_of {
            Some(all) => {
                self.catalog.fill("class.of", &[("count", count.into()), ("all", all(counts).into())])
            }
            None => count.to_string(),
        }
    }

    /// The columns of the table. An optional one is left out if it would have only zeros.
    fn columns(&self) -> Vec<&'static Column> {
        let class = readable_progress(self.students);
        let results: Vec<LessonResult> = class.iter().flat_map(|progress| self.results(progress)).collect();
        let total = Counts::total(&results);

        let optional =
            OPTIONAL_COLUMNS.iter().filter(|column| column.out_of.unwrap_or(column.count)(&total) > 0);
        COLUMNS.iter().chain(optional).collect()
    }

    /// The totals, the status of each lesson, and the error if the student's file cannot be read.
    pub fn csv(&self) -> String {
        let mut header = vec!["student"];
        header.extend(Counts::default().fields_before_lessons().map(|(name, _)| name));
        header.extend(self.lessons.iter().map(|lesson| lesson.id.as_str()));
        header.push("error");
        header.extend(Counts::default().fields_after_lessons().map(|(name, _)| name));

        let mut lines = vec![join(header.into_iter().map(csv_field), ",")];
        for student in self.students {
            lines.push(join(self.csv_row(student).iter().map(|cell| csv_field(cell)), ","));
        }
        with_byte_order_mark(lines.join("\n") + "\n")
    }

    fn csv_row(&self, student: &Student) -> Vec<String> {
        let mut row = vec![student.name.clone()];
        let Some(progress) = &student.progress else {
            let blank = Counts::default();
            row.extend(vec![String::new(); blank.fields_before_lessons().len() + self.lessons.len()]);
            row.extend(self.problem(student));
            row.extend(blank.fields_after_lessons().map(|_| String::new()));
            return row;
        };

        let results = self.results(progress);
        let total = Counts::total(&results);
        row.extend(total.fields_before_lessons().map(|(_, count)| count.to_string()));
        row.extend(results.iter().map(|result| result.status.name().into()));
        row.push(self.problem(student).unwrap_or_default());
        row.extend(total.fields_after_lessons().map(|(_, count)| count.to_string()));
        row
    }

    pub fn json(&self) -> Value {
        let mut lessons = Vec::new();
        for lesson in self.lessons {
            let title = lesson.title(self.catalog);
            lessons.push(json!({
                "id": lesson.id, "title": title, "questions": lesson.scored_questions().count(),
                "missions": lesson.missions.len(), "exercises": lesson.exercises.len(),
            }));
        }

        let mut missed_questions = Vec::new();
        for missed in self.missed() {
            let texts = missed.texts(self.catalog);
            let question = texts.as_ref().map(|texts| &texts.question);
            let answer = texts.as_ref().and_then(|texts| texts.commonest_wrong_answer.as_ref());
            missed_questions.push(json!({
                "lesson": missed.lesson.id, "task": missed.task, "question": question, "wrong": missed.wrong_count,
                "answered": missed.answered_count, "option": missed.commonest_wrong_option, "answer": answer,
                "guess": missed.lesson.is_unscored_guess(missed.task),
            }));
        }

        let students: Vec<Value> = self.students.iter().map(|student| self.student_json(student)).collect();
        json!({ "lessons": lessons, "students": students, "missed": missed_questions })
    }

    fn student_json(&self, student: &Student) -> Value {
        let mut row =
            json!({ "student": student.name, "file": student.file, "error": self.problem(student) });
        let Some(progress) = &student.progress else { return row };
        let results = self.results(progress);
        let total = Counts::total(&results);

        add_fields(&mut row, &total.fields_before_lessons());
        row["lessons"] =
            self.lessons.iter().zip(results).map(|(lesson, result)| result_json(lesson, result)).collect();
        add_fields(&mut row, &total.fields_after_lessons());
        row
    }
}

fn result_json(lesson: &AssignedLesson, result: LessonResult) -> Value {
    let LessonResult { status, counts, solved_missions } = result;
    let mut object = json!({
        "id": lesson.id, "status": status.name(), "right": counts.right_at_first, "answered": counts.answered,
        "questions": counts.questions,
    });
    add_fields(&mut object, &counts.fields_after_lessons());
    object["solved_missions"] = solved_missions.into();
    object
}

fn add_fields(object: &mut Value, fields: &[(&str, usize)]) {
    for &(name, count) in fields {
        object[name] = count.into();
    }
}

/// The list of missed questions after a blank line, or nothing if there are none.
pub fn missed_text(questions: &[MissedQuestion<'_>], catalog: &MessageCatalog) -> String {
    if questions.is_empty() {
        return String::new();
    }

    let mut text = format!("\n{}\n", catalog.get("kept.wrong-most"));
    for missed in questions {
        text += &describe_missed(missed, catalog);
    }
    text
}

/// How many students missed a question, the question itself, and their usual answer.
fn describe_missed(missed: &MissedQuestion<'_>, catalog: &MessageCatalog) -> String {
    let count =
        UiText::plain("kept.wrong").with("count", missed.wrong_count).with("of", missed.answered_count);
    let count = catalog.format(&count);

    // Of an unknown lesson, only the ids are known.
    let Some(texts) = missed.texts(catalog) else {
        return format!(
            "\n  {count}  {} {}\n",
            escape_controls(&missed.lesson.id),
            escape_controls(missed.task)
        );
    };

    let mut heading = vec![count, missed.lesson.title(catalog)];
    if missed.lesson.is_unscored_guess(missed.task) {
        heading.push(catalog.get("class.guess").into());
    }

    let mut text = format!("\n  {}\n", heading.join("  "));
    text += &indented(&texts.question);
    if let Some(answer) = texts.commonest_wrong_answer {
        text += &indented(&catalog.format(&UiText::plain("class.usual-answer").with("text", answer)));
    }
    text
}

fn indented(paragraph: &str) -> String {
    wrap(paragraph, QUESTION_WIDTH).iter().map(|line| format!("    {line}\n")).collect()
}
