//! A break that is planted in an ordinary repository never passes, and a harmless edit always does.
//!
//! An application imports a type from one of the team's libraries. The repository can also have stale copies of that
//! library, and a saved release with or without it. The generator knows which file the build reads, so it knows the
//! right answer for every usual form of a check.

use serde_json::json;

use crate::support::random::{Random, repeat, sample};
use crate::support::scratch::Scratch;

const APPLICATIONS: [&str; 4] = ["proto", "services/ferry/api", "src/main/schemas", "my api"];
const LIBRARIES: [&str; 4] = ["common", "libs/fare/schemas", "third_party/fare", "zz"];
const COPIES: [&str; 4] = [
    "attic",
    "clients/ios/schemas",
    "services/ferry/demo",
    "web/node/fare",
];
const RELEASES: [&str; 4] = [
    "baseline",
    "out/schemas",
    "history/v3",
    "services/ferry/1.0",
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Language {
    Protobuf,
    Avro,
    AvroIdl,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Saved {
    Nothing,
    /// The application's file and the library's.
    Export,
    /// Only the application's file.
    Application,
    /// Only the application's file, as `versions/v1.proto`.
    Flat,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Edit {
    ExtendLibrary,
    ExtendApplication,
    RetypeLibrary,
    RetypeApplication,
    DeleteLibrary,
    /// The library moves to another directory, and a field gets another type.
    MoveAndRetypeLibrary,
    /// A search and replace changes the library and all of its copies.
    RetypeEverywhere,
}

#[derive(Debug)]
struct Case {
    language: Language,
    application: &'static str,
    library: &'static str,
    copies: Vec<&'static str>,
    release: &'static str,
    saved: Saved,
    has_workspace: bool,
    edit: Edit,
    /// Whether the edit is only in the index, as in a hook.
    is_staged: bool,
}

impl Language {
    fn extension(self) -> &'static str {
        match self {
            Self::Protobuf => "proto",
            Self::Avro => "avsc",
            Self::AvroIdl => "avdl",
        }
    }

    /// Returns `fare.Price` or `ferry.Ticket`, which uses it, after an `edit`.
    fn text(self, name: &str, edit: Option<Edit>) -> String {
        let is_extended = matches!(edit, Some(Edit::ExtendLibrary | Edit::ExtendApplication));
        let kind = match self {
            _ if edit.is_some() && !is_extended => "string",
            Self::Protobuf => "int64",
            Self::Avro | Self::AvroIdl => "long",
        };
        let is_ticket = name == "Ticket";
        let package = if is_ticket { "ferry" } else { "fare" };
        let only_if = |condition, text| if condition { text } else { "" };
        match self {
            Self::Protobuf => format!(
                "syntax = 'proto3'; package {package}; {} message {name} {{ {kind} id = 1; {} {} }}",
                only_if(is_ticket, "import 'fare/price.proto';"),
                only_if(is_ticket, "fare.Price price = 2;"),
                only_if(is_extended, "int64 extra = 3;"),
            ),
            Self::AvroIdl => format!(
                "namespace {package}; {} record {name} {{ {kind} id; {} {} }}",
                only_if(is_ticket, "import idl \"fare/price.avdl\";"),
                only_if(is_ticket, "fare.Price price;"),
                only_if(is_extended, "long extra = 0;"),
            ),
            Self::Avro => {
                let mut fields = vec![json!({"name": "id", "type": kind})];
                fields.extend(is_ticket.then(|| json!({"name": "price", "type": "fare.Price"})));
                fields.extend(
                    is_extended.then(|| json!({"name": "extra", "type": "long", "default": 0})),
                );
                json!({"type": "record", "name": name, "namespace": package, "fields": fields})
                    .to_string()
            }
        }
    }
}

impl Case {
    fn new(random: &mut Random) -> Self {
        use Edit::{
            DeleteLibrary, ExtendApplication, ExtendLibrary, MoveAndRetypeLibrary,
            RetypeApplication, RetypeEverywhere, RetypeLibrary,
        };
        let language = *random.pick(&[
            Language::Protobuf,
            Language::Protobuf,
            Language::Avro,
            Language::AvroIdl,
        ]);
        let application = *random.pick(&APPLICATIONS);
        let sibling = *random.pick(&LIBRARIES);
        Self {
            language,
            application,
            library: *random.pick(&[application, sibling, sibling]),
            copies: (0..random.below(3))
                .map(|_| *random.pick(&COPIES))
                .collect(),
            release: RELEASES[random.below(RELEASES.len())],
            saved: *random.pick(&[
                Saved::Nothing,
                Saved::Export,
                Saved::Application,
                Saved::Flat,
            ]),
            has_workspace: language == Language::Protobuf && random.below(3) == 0,
            edit: *random.pick(&[
                ExtendLibrary,
                ExtendApplication,
                RetypeLibrary,
                RetypeApplication,
                DeleteLibrary,
                MoveAndRetypeLibrary,
                RetypeEverywhere,
            ]),
            is_staged: random.below(4) == 0,
        }
    }

    fn ticket_in(&self, directory: &str) -> String {
        format!("{directory}/ferry/ticket.{}", self.language.extension())
    }

    fn price_in(&self, directory: &str) -> String {
        format!("{directory}/fare/price.{}", self.language.extension())
    }

    fn has_price_in_release(&self) -> bool {
        self.saved == Saved::Export
            || (self.saved == Saved::Application && self.library == self.application)
    }

    fn write_price(&self, scratch: &Scratch, directory: &str, edit: Option<Edit>) {
        scratch.write(
            &format!("repo/{}", self.price_in(directory)),
            &self.language.text("Price", edit),
        );
    }

    fn write_ticket(&self, scratch: &Scratch, path: &str, edit: Option<Edit>) {
        scratch.write(&format!("repo/{path}"), &self.language.text("Ticket", edit));
    }

    fn write_workspace(&self, scratch: &Scratch, library: &str) {
        let mut modules = vec![self.application, library];
        modules.dedup();
        let modules: Vec<_> = modules.iter().map(|path| json!({"path": path})).collect();
        if self.has_workspace {
            scratch.write(
                "repo/buf.yaml",
                &json!({"version": "v2", "modules": modules}).to_string(),
            );
        }
    }

    fn write_prices(&self, scratch: &Scratch, edit: Option<Edit>) {
        let release = self.has_price_in_release().then_some(self.release);
        for directory in self
            .copies
            .iter()
            .copied()
            .chain([self.library])
            .chain(release)
        {
            self.write_price(scratch, directory, edit);
        }
    }

    fn commit_main(&self, scratch: &Scratch) {
        self.write_ticket(scratch, &self.ticket_in(self.application), None);
        self.write_prices(scratch, None);
        self.write_workspace(scratch, self.library);
        match self.saved {
            Saved::Nothing => {}
            Saved::Flat => self.write_ticket(
                scratch,
                &format!("versions/v1.{}", self.language.extension()),
                None,
            ),
            Saved::Export | Saved::Application => {
                self.write_ticket(scratch, &self.ticket_in(self.release), None);
            }
        }
        scratch.commit(&[]);
    }

    fn make_edit(&self, scratch: &Scratch) {
        let edit = Some(self.edit);
        scratch.git("repo", &["checkout", "-qb", "topic"]);
        match self.edit {
            Edit::ExtendLibrary | Edit::RetypeLibrary => {
                self.write_price(scratch, self.library, edit);
            }
            Edit::ExtendApplication | Edit::RetypeApplication => {
                self.write_ticket(scratch, &self.ticket_in(self.application), edit);
            }
            Edit::RetypeEverywhere => self.write_prices(scratch, edit),
            Edit::DeleteLibrary | Edit::MoveAndRetypeLibrary => {
                scratch.git("repo", &["rm", "-q", &self.price_in(self.library)]);
            }
        }
        if self.edit == Edit::MoveAndRetypeLibrary {
            self.write_price(scratch, "platform/fare", edit);
            self.write_workspace(scratch, "platform/fare");
        }

        if self.is_staged {
            scratch.git("repo", &["add", "-A"]);
        } else {
            scratch.commit(&[]);
        }
    }

    /// Returns the arguments of each check.
    fn checks(&self) -> Vec<Vec<String>> {
        let (directory, file) = (
            self.application.to_owned(),
            self.ticket_in(self.application),
        );
        let against = |proposed: &str, baseline: &str| {
            [proposed, "--against", baseline]
                .map(str::to_owned)
                .to_vec()
        };
        let mut checks = vec![
            vec![],
            vec![directory.clone()],
            vec![file.clone()],
            against(&directory, "main"),
        ];
        match self.saved {
            Saved::Nothing => {}
            Saved::Flat => checks.push(against(&file, "versions")),
            Saved::Export | Saved::Application => {
                checks.push(against(&directory, self.release));
                checks.push(against(&file, &self.ticket_in(self.release)));
            }
        }
        checks
    }
}

#[test]
fn a_break_never_passes_and_a_harmless_edit_does() {
    repeat(sample(500), |random| {
        let case = Case::new(random);
        let scratch = Scratch::with_repository();
        case.commit_main(&scratch);
        case.make_edit(&scratch);

        let is_harmless = matches!(case.edit, Edit::ExtendLibrary | Edit::ExtendApplication);
        for check in case.checks() {
            let mut args: Vec<&str> = check.iter().map(String::as_str).collect();
            args.extend(case.is_staged.then_some("--staged"));
            let output = scratch.check("repo", &args);
            let is_right = match output.exit {
                Some(0) => is_harmless,
                Some(1..=3) => !is_harmless,
                _ => false,
            };
            assert!(is_right, "{case:#?}\ncheck {args:?}\n{}", output.text);
        }
    });
}
