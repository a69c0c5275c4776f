//! The messages visible to the registry, indexed by scope.

use foldhash::{HashMap, HashSet};

use crate::compiler::descriptor::Kind;
use crate::compiler::schema::{ElementId, MessageId, Pool};
use crate::wording::simple_name;

/// The messages declared in each file or message, excluding groups and map entries.
pub(super) struct MessageScopes<'p> {
    pool: &'p Pool,
    by_scope: HashMap<ElementId, Vec<MessageId>>,
    by_name: HashMap<(ElementId, &'p str), MessageId>,
}

impl<'p> MessageScopes<'p> {
    /// Indexes the messages in `pool` by their enclosing file or message.
    pub(super) fn new(pool: &'p Pool) -> Self {
        let fields = pool.messages.iter().flat_map(|message| &message.fields);
        let groups: HashSet<MessageId> = fields
            .filter(|field| field.kind == Kind::Group)
            .filter_map(|field| field.target.message())
            .collect();

        let mut scopes = Self {
            pool,
            by_scope: HashMap::default(),
            by_name: HashMap::default(),
        };
        for id in pool.message_ids() {
            let message = &pool[id];
            if message.map_entry || groups.contains(&id) {
                continue;
            }
            let scope = message
                .parent
                .map_or(ElementId::File(message.file), ElementId::Message);
            scopes.by_scope.entry(scope).or_default().push(id);
            scopes
                .by_name
                .insert((scope, simple_name(&message.name)), id);
        }
        scopes
    }

    /// Returns the name and id of each message declared directly in `scope`.
    pub(super) fn messages_in(
        &self,
        scope: ElementId,
    ) -> impl Iterator<Item = (&'p str, MessageId)> {
        let ids = self.by_scope.get(&scope).into_iter().flatten();
        ids.map(|&id| (simple_name(&self.pool[id].name), id))
    }

    /// Looks up a message declared directly in `scope`.
    pub(super) fn message_named(&self, scope: ElementId, name: &str) -> Option<MessageId> {
        self.by_name.get(&(scope, name)).copied()
    }
}
