//! Keeps users' comments in files that the program rewrites.

use toml::{Table, Value};
use toml_edit::{DocumentMut, Item, TableLike};

/// Applies the values of `new` to `old`, preserving the comments, blank lines and key order of `old`. Returns
/// `new` if `old` is invalid.
pub(crate) fn update_preserving_comments(old: &str, new: &str) -> String {
    if old.trim().is_empty() {
        return new.into();
    }
    let parsed = old.parse::<DocumentMut>().ok().zip(old.parse::<Table>().ok());
    let values = new.parse::<DocumentMut>().ok().zip(new.parse::<Table>().ok());
    let (Some((mut text, old_table)), Some((values, new_table))) = (parsed, values) else {
        return new.into();
    };
    update_table(text.as_table_mut(), values.as_table(), &old_table, &new_table);
    text.to_string()
}

fn update_table(text: &mut dyn TableLike, values: &dyn TableLike, old_table: &Table, new_table: &Table) {
    for key in old_table.keys().filter(|key| !new_table.contains_key(*key)) {
        text.remove(key);
    }
    for (key, value) in new_table.iter().filter(|(key, value)| old_table.get(*key) != Some(value)) {
        let Some(item) = values.get(key) else { continue };
        let parts = old_table.get(key).and_then(Value::as_table).zip(value.as_table());
        match (text.get_mut(key), parts) {
            (Some(existing), Some((old_table, new_table)))
                if existing.is_table_like() && item.is_table_like() =>
            {
                if let (Some(existing), Some(item)) = (existing.as_table_like_mut(), item.as_table_like()) {
                    update_table(existing, item, old_table, new_table);
                }
            }
            (Some(Item::Value(existing)), _) if item.is_value() => {
                // A comment after a value belongs to it.
                let decor = existing.decor().clone();
                if let Some(value) = item.as_value() {
                    *existing = value.clone();
                }
                *existing.decor_mut() = decor;
            }
            _ => drop(text.insert(key, without_position(item.clone()))),
        }
    }
}

/// Clears the positions that tables had in their source document.
fn without_position(mut item: Item) -> Item {
    if let Item::Table(table) = &mut item {
        table.set_position(None);
        for (_, child) in table.iter_mut() {
            *child = without_position(std::mem::take(child));
        }
    }
    item
}
