//! Parses a crate's module tree and resolves the paths used in each module.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{Spacing, TokenStream, TokenTree};
use syn::visit::{self, Visit};

/// Path segments. Module paths are relative to the crate root, without `crate`.
pub(super) type Segments = Vec<String>;

/// All non-test modules of a crate.
pub(super) struct ModuleTree {
    pub(super) modules: BTreeMap<Segments, Module>,
}

/// A module's declarations and references, excluding its submodules' contents.
#[derive(Default)]
pub(super) struct Module {
    /// In declaration order.
    pub(super) children: Vec<String>,
    /// Unresolved paths from imports, code and macro arguments.
    pub(super) paths: BTreeSet<Segments>,
    /// The names of its types, functions and other items.
    items: BTreeSet<String>,
    /// Maps each imported name to its path.
    imports: BTreeMap<String, Segments>,
    /// Glob imports.
    globs: Vec<Segments>,
}

impl ModuleTree {
    /// Parses a crate. `files` maps paths relative to `src/` to their contents.
    pub(super) fn parse(files: &BTreeMap<String, String>) -> Self {
        let mut collector = Collector {
            files,
            current: Segments::new(),
            modules: BTreeMap::new(),
        };
        collector.read_file("lib.rs");
        Self {
            modules: collector.modules,
        }
    }

    /// Resolves `path` in module `from`, following imports and re-exports. Returns every module
    /// visited, up to the defining module.
    pub(super) fn modules_behind(&self, from: &[String], path: &[String]) -> Vec<Segments> {
        let mut resolver = Resolver {
            tree: self,
            passed: Vec::new(),
            open_lookups: Vec::new(),
        };
        resolver.resolve(from, path);
        resolver.passed
    }
}

/// The result of resolving a path or name.
enum Meaning {
    Module(Segments),
    /// A non-module item, or an import from another crate.
    Item,
    Unknown,
}

/// Resolves one path.
struct Resolver<'a> {
    tree: &'a ModuleTree,
    /// The modules visited so far.
    passed: Vec<Segments>,
    /// Lookups in progress, as module path plus name. Guards against glob import cycles.
    open_lookups: Vec<Segments>,
}

impl Resolver<'_> {
    fn resolve(&mut self, from: &[String], path: &[String]) -> Meaning {
        let mut module = from.to_vec();
        for segment in path {
            match segment.as_str() {
                "self" => {}
                "crate" => module.clear(),
                "super" => {
                    module.pop();
                }
                name => match self.look_up(&module, name) {
                    Meaning::Module(inner) => module = inner,
                    end => return end,
                },
            }
        }
        Meaning::Module(module)
    }

    fn look_up(&mut self, scope: &[String], name: &str) -> Meaning {
        let full_name = joined(scope, name);
        if self.tree.modules.contains_key(&full_name) {
            self.passed.push(full_name.clone());
            return Meaning::Module(full_name);
        }
        if self.tree.modules[scope].items.contains(name) {
            return Meaning::Item;
        }
        if self.open_lookups.contains(&full_name) {
            return Meaning::Unknown;
        }

        self.open_lookups.push(full_name);
        let meaning = self.look_up_in_imports(scope, name);
        self.open_lookups.pop();
        meaning
    }

    fn look_up_in_imports(&mut self, scope: &[String], name: &str) -> Meaning {
        let module = &self.tree.modules[scope];
        if let Some(path) = module.imports.get(name) {
            return match self.resolve(scope, path) {
                Meaning::Unknown => Meaning::Item,
                known => known,
            };
        }

        for glob in &module.globs {
            let passed_before = self.passed.len();
            match self.resolve(scope, &joined(glob, name)) {
                // A module that does not provide the name is not a dependency.
                Meaning::Unknown => self.passed.truncate(passed_before),
                known => return known,
            }
        }
        Meaning::Unknown
    }
}

/// Syntax visitor that builds the module tree.
struct Collector<'a> {
    files: &'a BTreeMap<String, String>,
    /// The module being visited.
    current: Segments,
    modules: BTreeMap<Segments, Module>,
}

impl Collector<'_> {
    fn module(&mut self) -> &mut Module {
        self.modules.entry(self.current.clone()).or_default()
    }

    fn read_file(&mut self, name: &str) {
        match syn::parse_file(&self.files[name]) {
            Ok(file) => self.read_items(&file.items),
            Err(error) => panic!("src/{name}: {error}"),
        }
    }

    fn read_items(&mut self, items: &[syn::Item]) {
        self.module().items = items.iter().filter_map(item_name).collect();
        for item in items {
            self.visit_item(item);
        }
    }

    /// Records a `use` tree under `prefix`. Function-local imports are treated as module-wide.
    fn read_import(&mut self, prefix: &[String], tree: &syn::UseTree) {
        match tree {
            syn::UseTree::Path(path) => {
                self.read_import(&joined(prefix, &path.ident.to_string()), &path.tree);
            }
            syn::UseTree::Group(group) => {
                for item in &group.items {
                    self.read_import(prefix, item);
                }
            }
            syn::UseTree::Name(leaf) => {
                let path = joined(prefix, &leaf.ident.to_string());
                let name = path.iter().rfind(|segment| *segment != "self");
                self.add_import(name.expect("a name").clone(), path);
            }
            syn::UseTree::Rename(leaf) => {
                let path = joined(prefix, &leaf.ident.to_string());
                self.add_import(leaf.rename.to_string(), path);
            }
            syn::UseTree::Glob(_) => {
                self.module().paths.insert(prefix.to_vec());
                self.module().globs.push(prefix.to_vec());
            }
        }
    }

    fn add_import(&mut self, name: String, path: Segments) {
        self.module().paths.insert(path.clone());
        self.module().imports.insert(name, path);
    }

    /// Finds the paths in the body of a macro, which need not be valid Rust.
    fn read_tokens(&mut self, tokens: TokenStream) {
        let mut path = Segments::new();
        let mut follows_separator = false;
        for token in tokens {
            match token {
                TokenTree::Punct(mark) if mark.as_char() == ':' => {
                    follows_separator |= mark.spacing() == Spacing::Joint;
                    continue;
                }
                TokenTree::Ident(name) if follows_separator => {
                    path.push(name.to_string());
                    self.module().paths.insert(path.clone());
                }
                TokenTree::Ident(name) => path = vec![name.to_string()],
                TokenTree::Group(group) => self.read_tokens(group.stream()),
                TokenTree::Punct(_) | TokenTree::Literal(_) => path.clear(),
            }
            follows_separator = false;
        }
    }
}

impl Visit<'_> for Collector<'_> {
    fn visit_item_mod(&mut self, declaration: &syn::ItemMod) {
        if declaration.attrs.iter().any(is_for_tests) {
            return;
        }

        let name = declaration.ident.to_string();
        self.module().children.push(name.clone());
        self.current.push(name);

        let stem = self.current.join("/");
        if let Some((_, items)) = &declaration.content {
            self.read_items(items);
        } else if self.files.contains_key(&format!("{stem}.rs")) {
            self.read_file(&format!("{stem}.rs"));
        } else {
            self.read_file(&format!("{stem}/mod.rs"));
        }
        self.current.pop();
    }

    fn visit_item_use(&mut self, import: &syn::ItemUse) {
        self.read_import(&[], &import.tree);
    }

    fn visit_path(&mut self, path: &syn::Path) {
        let segments = path.segments.iter().map(|part| part.ident.to_string());
        self.module().paths.insert(segments.collect());
        visit::visit_path(self, path);
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.visit_path(&call.path);
        self.read_tokens(call.tokens.clone());
    }
}

/// Whether an attribute is `#[cfg(test)]` or `#[cfg(any(test, …))]`.
fn is_for_tests(attribute: &syn::Attribute) -> bool {
    let syn::Meta::List(list) = &attribute.meta else {
        return false;
    };
    let condition = list.tokens.to_string().replace(' ', "");
    list.path.is_ident("cfg") && (condition == "test" || condition.contains("any(test,"))
}

/// The name of a nameable item other than a module.
fn item_name(item: &syn::Item) -> Option<String> {
    let name = match item {
        syn::Item::Const(item) => &item.ident,
        syn::Item::Enum(item) => &item.ident,
        syn::Item::Fn(item) => &item.sig.ident,
        syn::Item::Static(item) => &item.ident,
        syn::Item::Struct(item) => &item.ident,
        syn::Item::Trait(item) => &item.ident,
        syn::Item::Type(item) => &item.ident,
        _ => return None,
    };
    Some(name.to_string())
}

fn joined(path: &[String], name: &str) -> Segments {
    let mut longer = path.to_vec();
    longer.push(name.to_owned());
    longer
}
