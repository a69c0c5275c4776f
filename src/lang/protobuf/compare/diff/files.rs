//! Compares files, services and methods.

use std::collections::BTreeSet;

use super::changes::ChangeList;
use super::values;
use crate::compiler::schema::{ElementId, File, FileId, MessageId, Method, Service, ServiceId};
use crate::lang::protobuf::compare::matching::Matching;
use crate::model::{Change, OldNew, Property};

/// Returns the differences between two files, excluding their declarations.
pub(super) fn file_changes(matching: &Matching<'_>, ids: OldNew<FileId>) -> Vec<Change> {
    let files = matching.pools.get(ids);
    let new = files.new;
    let File {
        name,
        package,
        dialect,
        imports,
        is_deprecated,
        options,
        is_broken,
        // The following fields are derived from the file's dialect and features, so they need no
        // comparison.
        edition: _,
        unsupported_syntax: _,
        unsupported_feature: _,
        error: _,
        // Extensions are compared as members of the message they extend.
        has_extensions: _,
        // Types are compared where they are used.
        has_unknown_types: _,
        // It makes no difference whether a file was read from source or from a descriptor.
        format: _,
        is_bundled: _,
    } = files.old;

    // A file with errors can't be compared reliably. Its errors are reported instead.
    if *is_broken || new.is_broken {
        return Vec::new();
    }

    let mut changes = ChangeList::default();
    if !matching.is_same_place(ids) {
        changes.compare(Property::Name, name, &new.name);
    } else if let Some(paths) = matching.moved_import(ids.new) {
        changes.compare(Property::Name, paths.old, paths.new);
    }
    changes.compare(Property::Package, package, &new.package);
    changes.compare(Property::Syntax, dialect, &new.dialect);

    // Non-public imports only matter through the types they provide.
    if *imports != new.imports {
        let public: OldNew<BTreeSet<&str>> = files.map(|file| file.public_imports().collect());
        if public.old != public.new {
            let texts = public.map(|paths| values::list(paths.iter()));
            changes.add(Property::PublicImports, texts);
        }
    }

    changes.compare(Property::Deprecated, is_deprecated, &new.is_deprecated);
    changes.compare_options(
        matching.pools,
        ids.map(ElementId::File),
        options,
        &new.options,
    );
    changes.0
}

/// Returns the differences between two services, excluding their methods and files.
pub(super) fn service_changes(matching: &Matching<'_>, ids: OldNew<ServiceId>) -> Vec<Change> {
    let OldNew { old, new } = matching.pools.get(ids);
    let Service {
        name,
        is_deprecated,
        options,
        // Moves between files are handled by `file_change`.
        file: _,
        // Each method is compared separately.
        methods: _,
        // Declaration order is irrelevant.
        index: _,
    } = old;

    let mut changes = ChangeList::default();
    changes.compare(Property::Name, name, &new.name);
    changes.compare(Property::Deprecated, is_deprecated, &new.is_deprecated);
    changes.compare_options(
        matching.pools,
        ids.map(ElementId::Service),
        options,
        &new.options,
    );
    changes.0
}

pub(super) fn method_changes(matching: &Matching<'_>, ids: OldNew<ElementId>) -> Vec<Change> {
    let Some(methods) = matching.pools.methods(ids) else {
        return Vec::new();
    };
    let new = methods.new;
    let Method {
        name,
        request,
        response,
        client_streaming,
        server_streaming,
        is_deprecated,
        options,
    } = methods.old;

    let mut changes = ChangeList::default();
    changes.compare(Property::Name, name, &new.name);
    for (property, old, new) in [
        (Property::Request, *request, new.request),
        (Property::Response, *response, new.response),
    ] {
        let ids = OldNew { old, new };
        if !matching.are_versions(ids.map(MessageId::target)) {
            let names = matching.pools.get(ids).map(|message| Some(&message.name));
            changes.add(property, names);
        }
    }
    if *client_streaming != new.client_streaming || *server_streaming != new.server_streaming {
        changes.add(
            Property::Streaming,
            methods.map(values::streaming).map(Some),
        );
    }
    changes.compare(Property::Deprecated, is_deprecated, &new.is_deprecated);
    changes.compare_options(matching.pools, ids, options, &new.options);
    changes.0
}
