//! The support scan: does a schema use anything that the contract does not cover? (contract, sections 2.2 and 4)

use foldhash::{HashMap, HashSet};

use super::progress::{HOSTILE_LIMIT, Progress, limit};
use super::violation::Violation;
use crate::model::Side;
use crate::protobuf::matching::Start;
use crate::protobuf::rules::{Facts, unsupported_feature};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{
    ElementId, EnumId, Field, FileId, MessageId, Pool, Target, Unsupported,
};

/// What the support scan finds in one schema.
#[derive(Clone, Debug)]
pub struct Scan {
    /// What the contract does not cover.
    pub violations: Vec<Violation>,
    /// The messages that the root reaches, in the order of the scan.
    pub messages: Vec<MessageId>,
    /// The work of the scan, which determines the work limit (contract, section 5).
    pub graph: u64,
}

impl Scan {
    /// Scans everything that some messages reach, without the broker's limit.
    pub fn of(pool: &Pool, roots: &[MessageId]) -> Self {
        let mut progress = Progress::with_limit(HOSTILE_LIMIT);
        let messages = scan(pool, roots, Side::Writer, &mut progress);
        Self {
            violations: progress.violations,
            messages,
            graph: progress.work.total,
        }
    }

    /// The work limit of a comparison of the schema with itself.
    pub fn limit(&self) -> u64 {
        limit(self.graph.saturating_mul(2))
    }
}

/// Scans the root messages and everything that they reach, breadth first. Returns the messages in this order.
pub(super) fn scan(
    pool: &Pool,
    roots: &[MessageId],
    side: Side,
    progress: &mut Progress,
) -> Vec<MessageId> {
    let mut scanner = Scanner::new(pool, side, progress);
    for root in roots {
        scanner.queue(*root);
    }
    let mut next = 0;
    while let Some(&id) = scanner
        .messages
        .get(next)
        .filter(|_| !scanner.progress.is_stopped())
    {
        scanner.message(id);
        next += 1;
    }
    scanner.messages
}

/// Finds unsupported constructs in the messages that changed.
pub(super) fn scan_changes(pools: [&Pool; 2], starts: &[Start]) -> Vec<Violation> {
    let mut progress = Progress::with_limit(HOSTILE_LIMIT);
    let mut equal_enums = HashMap::default();
    for Start { pair, .. } in starts.iter().filter(|start| start.replaced.is_none()) {
        if !progress.is_stopped() && is_changed(pools, *pair, &mut equal_enums) {
            let known = progress.violations.len();
            Scanner::new(pools[0], Side::Writer, &mut progress).message(pair[0]);
            Scanner::new(pools[1], Side::Reader, &mut progress).message(pair[1]);
            progress.violations[known..]
                .iter_mut()
                .for_each(|it| it.messages = Some(*pair));
        }
    }
    progress.violations
}

type Equal = HashMap<[EnumId; 2], bool>;

/// Whether a message changed, or an enum that it uses. Many fields may use one large enum, so `equal_enums` keeps those results.
fn is_changed(
    [writer, reader]: [&Pool; 2],
    [old, new]: [MessageId; 2],
    equal_enums: &mut Equal,
) -> bool {
    let mut has_same_type = |was: &Field, is: &Field| match (was.target, is.target) {
        (Target::Enum(was), Target::Enum(is)) => {
            *equal_enums.entry([was, is]).or_insert_with(|| {
                let (was, is) = (&writer[was], &reader[is]);
                was.closed == is.closed
                    && was.values == is.values
                    && was.unsupported_feature == is.unsupported_feature
            })
        }
        (Target::Message(was), Target::Message(is)) => writer[was].name == reader[is].name,
        (Target::Scalar, Target::Scalar) => true,
        _ => false,
    };
    let mut is_same = |was: &Field, is: &Field| {
        let facts = |field: &Field| {
            let Field {
                number,
                kind,
                is_repeated: repeated,
                is_required: required,
                is_map: map,
                utf8_validated,
                oneof,
                ..
            } = *field;
            (
                number,
                kind,
                repeated,
                required,
                map,
                utf8_validated,
                oneof,
                field.legacy_closed_enum,
            )
        };
        facts(was) == facts(is)
            && (was.default_value(), was.unsupported_feature())
                == (is.default_value(), is.unsupported_feature())
            && has_same_type(was, is)
    };
    let (was, is) = (&writer[old], &reader[new]);
    let (old_file, new_file) = (&writer[was.file], &reader[is.file]);
    // Extension fields may be added and removed, and the package in their names may change.
    let extended = &writer[writer.with_extensions(old)];
    let new_fields = &reader[reader.with_extensions(new)].fields;
    let mut both = new_fields
        .iter()
        .filter_map(|it| Some((extended.field(it.number)?, it)));
    was.fields.len() != is.fields.len()
        || (was.extensible, was.message_set, &was.unsupported_feature)
            != (is.extensible, is.message_set, &is.unsupported_feature)
        || (&old_file.unsupported_syntax, &old_file.unsupported_feature)
            != (&new_file.unsupported_syntax, &new_file.unsupported_feature)
        || !was
            .oneofs
            .iter()
            .map(|oneof| &oneof.unsupported_feature)
            .eq(is.oneofs.iter().map(|oneof| &oneof.unsupported_feature))
        || !was
            .fields
            .iter()
            .zip(&is.fields)
            .all(|(was, is)| was.name == is.name && is_same(was, is))
        || !both.all(|(was, is)| is_same(was, is))
}

struct Scanner<'s> {
    pool: &'s Pool,
    side: Side,
    progress: &'s mut Progress,
    /// The names of the current message and of the field or oneof in it. The second name may be empty.
    path: [&'s str; 2],
    files: HashSet<FileId>,
    /// Messages whose own features were examined.
    scopes: HashSet<MessageId>,
    enums: HashSet<EnumId>,
    queued: HashSet<MessageId>,
    messages: Vec<MessageId>,
}

impl<'s> Scanner<'s> {
    fn new(pool: &'s Pool, side: Side, progress: &'s mut Progress) -> Self {
        let (path, files, scopes, enums, queued, messages) = Default::default();
        Self {
            pool,
            side,
            progress,
            path,
            files,
            scopes,
            enums,
            queued,
            messages,
        }
    }

    fn queue(&mut self, id: MessageId) {
        if self.queued.insert(id) {
            self.messages.push(id);
        }
    }

    fn message(&mut self, id: MessageId) {
        let message = &self.pool[id];
        self.path = [&message.name, ""];
        self.charge(1);
        self.file(message.file, ElementId::Message(id));
        self.add(
            message.extensible.then_some(&Unsupported::Extensible),
            ElementId::Message(id),
        );
        self.scopes(Some(id));
        self.charge(message.fields.len());
        for (at, field) in (0..).zip(&message.fields) {
            self.path[1] = &field.name;
            self.field(field, |aspect| ElementId::Field(id, at, aspect));
        }
        self.path[1] = "";
        self.charge(message.oneofs.len());
        for oneof in &message.oneofs {
            self.charge(oneof.members.len());
        }
        for at in message.oneofs_by_member() {
            self.path[1] = "";
            self.charge(1);
            let oneof = &message.oneofs[at as usize];
            self.path[1] = &oneof.name;
            self.add(
                oneof.unsupported_feature.as_deref(),
                ElementId::Oneof(id, at),
            );
        }
    }

    fn field(&mut self, field: &Field, element: impl Fn(Aspect) -> ElementId) {
        self.charge(1);
        self.add(field.unsupported_feature(), element(Aspect::Whole));
        match field.target {
            Target::Scalar => {}
            Target::Message(target) => self.queue(target),
            Target::Enum(target) => {
                self.enumeration(target, element(Aspect::Type));
                if field.legacy_closed_enum && !self.pool[target].closed {
                    // This is the only such construct for which the broker prints the field number (contract, section 3).
                    let violation =
                        self.violation(&Unsupported::LegacyClosedEnum, element(Aspect::Type));
                    self.progress.violations.push(Violation {
                        field: Some(field.number),
                        ..violation
                    });
                }
            }
        }
    }

    /// Scans an enum the first time that a field uses it.
    fn enumeration(&mut self, id: EnumId, field: ElementId) {
        if !self.enums.insert(id) {
            return;
        }
        let enumeration = &self.pool[id];
        self.charge(1 + enumeration.values.len());
        self.file(enumeration.file, field);
        self.scopes(enumeration.parent);
        self.add(
            enumeration.unsupported_feature.as_deref(),
            ElementId::Enum(id),
        );
        for (at, value) in (0..).zip(&enumeration.values) {
            self.add(
                value.unsupported_feature.as_deref(),
                ElementId::EnumValue(id, at),
            );
        }
    }

    /// Scans a file the first time that a message or field leads to it.
    fn file(&mut self, id: FileId, from: ElementId) {
        if self.files.insert(id) {
            self.charge(1);
            self.add(
                self.pool[id].unsupported_syntax.as_ref(),
                ElementId::File(id),
            );
            self.add(self.pool[id].unsupported_feature.as_deref(), from);
        }
    }

    /// Scans a message's features, then those of the messages around it, up to the first one that is already done.
    fn scopes(&mut self, innermost: Option<MessageId>) {
        let mut scope = innermost;
        while let Some(id) = scope.filter(|id| self.scopes.insert(*id)) {
            self.charge(1);
            let message = &self.pool[id];
            let path = std::mem::replace(&mut self.path, [&message.name, ""]);
            self.add(
                message.unsupported_feature.as_deref(),
                ElementId::Message(id),
            );
            self.path = path;
            scope = message.parent;
        }
    }

    fn charge(&mut self, amount: usize) {
        self.progress.charge(amount, || join(self.path));
    }

    fn add(&mut self, detail: Option<&Unsupported>, element: ElementId) {
        let violation = detail.map(|detail| self.violation(detail, element));
        self.progress.violations.extend(violation);
    }

    fn violation(&self, detail: &Unsupported, element: ElementId) -> Violation {
        let declarations =
            [Side::Writer, Side::Reader].map(|side| (side == self.side).then_some(element));
        let facts = Facts::Unsupported {
            side: self.side,
            detail: detail.clone(),
        };
        Violation::new(&unsupported_feature::RULE, join(self.path), facts).at(declarations)
    }
}

fn join([message, member]: [&str; 2]) -> String {
    if member.is_empty() {
        message.to_owned()
    } else {
        format!("{message}.{member}")
    }
}
