//! The filters, such as `leaders|length` or `nodes|selectattr('up')`. The parser has already checked their names and
//! the number of their arguments.
//!
//! A filter spends one unit of work for each item that it reads, and fails once the budget of the evaluation is used
//! up.

use super::{BULK_PER_UNIT, Evaluated, Evaluation, arithmetic, brief};
use crate::expr::syntax::{Arithmetic, Test};
use crate::expr::value::Value;
use crate::model::Diagnostic;

/// The position of the first item of a value.
const FIRST: i128 = 0;
/// The position of its last item. Negative positions count from the end.
const LAST: i128 = -1;

/// Which items a selection keeps, by the result of its test.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Keep {
    Passing,
    Failing,
}

impl<'a> Evaluation<'a> {
    /// Computes `input|name(arguments)`.
    pub(super) fn apply_filter(
        &self,
        name: &str,
        input: Value<'a>,
        arguments: &[Value<'a>],
    ) -> Evaluated<'a> {
        if matches!(name, "int" | "round") {
            let to_whole = name == "int";
            let digits = arguments.first().and_then(Value::as_integer).unwrap_or(0);
            return input.rounded(to_whole, digits).ok_or_else(|| unsuitable_input(name, &input));
        }

        // All other filters need a value that has items.
        let length = input.count().ok_or_else(|| unsuitable_input(name, &input))?;
        match name {
            "length" => Ok(Value::Integer(length as i128)),
            "first" => Ok(input.item(FIRST)),
            "last" => Ok(input.item(LAST)),
            "items" => name_value_pairs(&input).ok_or_else(|| unsuitable_input(name, &input)),
            _ => {
                self.spend(length)?;
                self.apply_list_filter(name, input.into_items(), arguments)
            }
        }
    }

    /// Applies a filter that reads every item.
    fn apply_list_filter(
        &self,
        name: &str,
        mut items: Vec<Value<'a>>,
        arguments: &[Value<'a>],
    ) -> Evaluated<'a> {
        match name {
            "list" => Ok(Value::List(items)),
            "reverse" => {
                items.reverse();
                Ok(Value::List(items))
            }
            "sort" => self.sort(items),
            "min" => Ok(self.sort(items)?.item(FIRST)),
            "max" => Ok(self.sort(items)?.item(LAST)),
            "sum" => sum(&items),
            "join" => self.join(&items, arguments.first()),
            "unique" => self.unique(items),
            "map" => self.map(items, arguments),
            "select" | "selectattr" => self.select(Keep::Passing, items, arguments),
            "reject" | "rejectattr" => self.select(Keep::Failing, items, arguments),
            _ => unreachable!("the parser accepts no other filter"),
        }
    }

    /// A stable insertion sort. The standard library's sort cannot stop when a comparison fails.
    fn sort(&self, items: Vec<Value<'a>>) -> Evaluated<'a> {
        let mut sorted = Vec::with_capacity(items.len());
        for item in items {
            let index = self.insertion_index(&sorted, &item)?;
            let moved_items = sorted.len() - index;
            self.spend(moved_items / BULK_PER_UNIT)?;
            sorted.insert(index, item);
        }
        Ok(Value::List(sorted))
    }

    /// Finds the first item that is greater than `value` by binary search.
    fn insertion_index(&self, sorted: &[Value<'a>], value: &Value<'a>) -> Result<usize, Diagnostic> {
        let mut low = 0;
        let mut high = sorted.len();
        while low < high {
            let middle = usize::midpoint(low, high);
            if self.compare(&sorted[middle], value)?.is_gt() {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Ok(low)
    }

    fn join(&self, items: &[Value<'a>], separator: Option<&Value<'a>>) -> Evaluated<'a> {
        let separator = separator.map_or_default(Value::to_string);

        let mut texts = Vec::with_capacity(items.len());
        for item in items {
            let text = item.to_string();
            self.spend(text.len() + separator.len())?;
            texts.push(text);
        }
        Ok(Value::from(texts.join(&separator).as_str()))
    }

    /// Keeps the first of all equal items.
    fn unique(&self, items: Vec<Value<'a>>) -> Evaluated<'a> {
        let mut unique = Vec::new();
        for item in items {
            if !self.has_item(&unique, &item)? {
                unique.push(item);
            }
        }
        Ok(Value::List(unique))
    }

    /// Replaces each item by one of its fields, or by the result of another filter.
    ///
    /// For `map(attribute='promised.round')`, the only argument is the path. For `map('round', 2)`, the path is omitted,
    /// and the name of the filter and its own arguments follow.
    fn map(&self, items: Vec<Value<'a>>, arguments: &[Value<'a>]) -> Evaluated<'a> {
        let path = arguments.first().and_then(Value::text);
        let filter = arguments.get(1).and_then(Value::text);

        let mut mapped = Vec::new();
        for item in items {
            if let Some(filter) = filter {
                mapped.push(self.apply_filter(filter, item, &arguments[2..])?);
            } else if let Some(path) = path {
                mapped.push(self.nested_field(&item, path)?);
            }
        }
        Ok(Value::List(mapped))
    }

    /// Keeps the items that pass a test (`select`, `selectattr`) or that fail it (`reject`, `rejectattr`).
    ///
    /// The arguments are a path of fields, the name of a test and its operand. Without a path the item itself is
    /// tested, and without a test it passes if it is true.
    fn select(&self, keep: Keep, items: Vec<Value<'a>>, arguments: &[Value<'a>]) -> Evaluated<'a> {
        let keeps_passing = keep == Keep::Passing;
        let path = arguments.first().and_then(Value::text);
        let test = arguments.get(1).and_then(Value::text).and_then(Test::named);
        let operand = arguments.get(2).unwrap_or(&Value::Missing);

        let mut kept = Vec::new();
        for item in items {
            let subject = match path {
                Some(path) => &self.nested_field(&item, path)?,
                None => &item,
            };
            let passes = match test {
                Some(test) => self.passes(subject, test, operand)?,
                None => subject.is_true(),
            };
            if passes == keeps_passing {
                kept.push(item);
            }
        }
        Ok(Value::List(kept))
    }

    /// Follows a path of fields, such as `promised.round`.
    fn nested_field(&self, value: &Value<'a>, path: &str) -> Evaluated<'a> {
        let mut names = path.split('.');
        let mut field = self.field(value, names.next().unwrap_or_default())?;
        for name in names {
            field = self.field(&field, name)?;
        }
        Ok(field)
    }
}

/// The fields of a record as a list of `[name, value]` lists.
fn name_value_pairs<'a>(record: &Value<'a>) -> Option<Value<'a>> {
    let Value::Record(fields) = record else { return None };
    let pairs = fields.iter().map(|(name, value)| Value::List(vec![Value::from(&**name), value.clone()]));
    Some(Value::List(pairs.collect()))
}

/// Adds up all items that are not `none`.
fn sum<'a>(items: &[Value<'a>]) -> Evaluated<'a> {
    let mut total = Value::Integer(0);
    for item in items.iter().filter(|item| !item.is_nothing()) {
        total = arithmetic(&total, Arithmetic::Add, item).ok_or_else(|| unsuitable_input("sum", item))?;
    }
    Ok(total)
}

fn unsuitable_input(filter: &str, input: &Value<'_>) -> Diagnostic {
    Diagnostic::about_word("error.filter-value", filter).with("value", brief(input))
}
