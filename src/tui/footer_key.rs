//! What a screen tells the [footer](super::app) about its keys.
//!
//! Each *mode* of a screen, such as a menu, an exercise or a pane with the focus, has one list of keys. The list must
//! depend only on what is constant in that mode. Whether a key is possible now is up to its binding.

use crate::model::{NodeId, UiText};

/// The keys of a mode.
#[derive(Debug, Default)]
pub(crate) struct FooterKeys {
    /// From the left, the most important first.
    pub listed: Vec<FooterKey>,
    /// Those at the right edge.
    pub pinned: Vec<FooterKey>,
}

impl FooterKeys {
    /// Pins the help. Of several keys with one label, the first is kept.
    pub fn new(keys: impl IntoIterator<Item = FooterKey>) -> FooterKeys {
        let mut listed: Vec<FooterKey> = Vec::new();
        for key in keys {
            if listed.iter().all(|earlier| earlier.label != key.label) {
                listed.push(key);
            }
        }
        FooterKeys { listed, pinned: vec![FooterKey::new("?", "keys.help")] }
    }

    /// Pins `esc` instead, where `?` does not open the help.
    pub fn of_window(keys: impl IntoIterator<Item = FooterKey>) -> FooterKeys {
        FooterKeys { pinned: vec![FooterKey::as_bound("esc")], ..FooterKeys::new(keys) }
    }

    /// Pins another key, to the left of the others.
    pub fn pinning(mut self, key: FooterKey) -> FooterKeys {
        self.listed.retain(|listed| listed.label != key.label);
        self.pinned.insert(0, key);
        self
    }
}

/// A key of a footer. Its texts are drawn in their short forms.
#[derive(Debug)]
pub(crate) struct FooterKey {
    pub label: &'static str,
    /// All texts that it can have in this mode. The first is shown unless the binding words it.
    pub texts: Vec<UiText>,
    /// Whether it shows the label of its binding, while it has one.
    pub is_worded_by_binding: bool,
    /// False if it is dimmed although it is bound.
    pub is_apt: bool,
}

impl FooterKey {
    /// A key with one text.
    pub fn new(label: &'static str, text: impl Into<UiText>) -> FooterKey {
        FooterKey { label, texts: vec![text.into()], is_worded_by_binding: false, is_apt: true }
    }

    /// A key whose binding has one of these labels.
    pub fn varying<T: Into<UiText>>(label: &'static str, texts: impl IntoIterator<Item = T>) -> FooterKey {
        let texts = texts.into_iter().map(Into::into).collect();
        FooterKey { label, texts, is_worded_by_binding: true, is_apt: true }
    }

    /// A key whose binding names the selected node, which may be any of `nodes`.
    pub fn about_node(
        label: &'static str,
        text: &'static str,
        selected: NodeId,
        nodes: impl Iterator<Item = NodeId>,
    ) -> FooterKey {
        let nodes = [selected].into_iter().chain(nodes);
        FooterKey::varying(label, nodes.map(|node| UiText::plain(text).with("node", node)))
    }

    /// A key whose binding is the same throughout the mode. If it has none, the mode lacks the key.
    pub fn as_bound(label: &'static str) -> FooterKey {
        FooterKey { label, texts: Vec::new(), is_worded_by_binding: true, is_apt: true }
    }

    /// Keeps room for a text that the key has at other times.
    pub fn or(mut self, text: impl Into<UiText>) -> FooterKey {
        self.texts.push(text.into());
        self
    }

    /// Dims the key while its binding would not do what its text says.
    pub fn only_if(self, is_apt: bool) -> FooterKey {
        FooterKey { is_apt, ..self }
    }
}
