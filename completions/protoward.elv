
use builtin;
use str;

set edit:completion:arg-completer[protoward] = {|@words|
    fn spaces {|n|
        builtin:repeat $n ' ' | str:join ''
    }
    fn cand {|text desc|
        edit:complex-candidate $text &display=$text' '(spaces (- 14 (wcswidth $text)))$desc
    }
    var command = 'protoward'
    for word $words[1..-1] {
        if (str:has-prefix $word '-') {
            break
        }
        set command = $command';'$word
        break
    }
    var completions = [
        &'protoward'= {
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
            cand -V 'Print version'
            cand --version 'Print version'
            cand check 'Check schemas against earlier versions'
            cand accept 'Accept intentional breaks'
            cand diff 'Print a changelog of two versions'
            cand audit 'Check compatibility across a schema''s history'
            cand inspect 'Show a Protobuf schema as protoward reads it'
            cand init 'Create a protoward.toml, from buf.yaml if there is one'
            cand explain 'Explain a rule, with examples'
            cand man 'Print a man page'
            cand completions 'Print a completion script for a shell'
            cand help 'Print this message or the help of the given subcommand(s)'
        }
        &'protoward;check'= {
            cand --against 'Earlier versions: a revision, path or registry'
            cand --profile 'wire, standard, json, api, pulsar or confluent'
            cand --strategy 'BACKWARD, FORWARD or FULL (default)'
            cand --deny 'Fail on a rule, `warnings` or `accepted`'
            cand --root 'Check only this message or service, and its types'
            cand --exclude 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable'
            cand --json-schemas 'Check these JSON Schemas in a directory: ''events/**'''
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --registry 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]'
            cand --client-cert 'A PEM file with a client certificate, its key, or both'
            cand --timeout 'Timeout for each request [default: 30]'
            cand --config 'Read settings from this file instead of protoward.toml'
            cand --format 'text (default), short, markdown, json, github, gitlab, sarif, junit or broker'
            cand --report 'Also write a report to a file: sarif=FILE'
            cand -o 'Write to this file instead of standard output'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto (default), always or never'
            cand --as 'Act as a Pulsar broker: test, register or consume'
            cand --checker 'The broker''s checker: advanced (default) or root-name'
            cand --staged 'Check staged files instead of the working tree'
            cand --fix 'Add missing reservations and null defaults'
            cand --no-config 'Ignore protoward.toml'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'List all changes, and the inputs that were read'
            cand --verbose 'List all changes, and the inputs that were read'
            cand --no-auto-update 'With --as register: reject new schemas'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;accept'= {
            cand --reason 'Why the breaks are intended, for reviewers'
            cand --against 'Earlier versions: a revision, path or registry'
            cand --profile 'wire, standard, json, api, pulsar or confluent'
            cand --strategy 'BACKWARD, FORWARD or FULL (default)'
            cand --deny 'Fail on a rule, `warnings` or `accepted`'
            cand --root 'Check only this message or service, and its types'
            cand --exclude 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable'
            cand --json-schemas 'Check these JSON Schemas in a directory: ''events/**'''
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --registry 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]'
            cand --client-cert 'A PEM file with a client certificate, its key, or both'
            cand --timeout 'Timeout for each request [default: 30]'
            cand --config 'Read settings from this file instead of protoward.toml'
            cand --format 'text (default), short, markdown, json, github, gitlab, sarif, junit or broker'
            cand --report 'Also write a report to a file: sarif=FILE'
            cand -o 'Write to this file instead of standard output'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto (default), always or never'
            cand --as 'Act as a Pulsar broker: test, register or consume'
            cand --checker 'The broker''s checker: advanced (default) or root-name'
            cand --staged 'Check staged files instead of the working tree'
            cand --fix 'Add missing reservations and null defaults'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'List all changes, and the inputs that were read'
            cand --verbose 'List all changes, and the inputs that were read'
            cand --no-auto-update 'With --as register: reject new schemas'
            cand --no-config 'Ignore protoward.toml'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;diff'= {
            cand --format 'Output format'
            cand --profile 'wire, standard, json, api, pulsar or confluent'
            cand --strategy 'BACKWARD, FORWARD or FULL (default)'
            cand --root 'Check only this message or service, and its types'
            cand --exclude 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable'
            cand --json-schemas 'Check these JSON Schemas in a directory: ''events/**'''
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --registry 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]'
            cand --client-cert 'A PEM file with a client certificate, its key, or both'
            cand --timeout 'Timeout for each request [default: 30]'
            cand --config 'Read settings from this file instead of protoward.toml'
            cand -o 'Write to this file instead of standard output'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto (default), always or never'
            cand --deny 'Fail on a rule, `warnings` or `accepted`'
            cand --no-config 'Ignore protoward.toml'
            cand -q 'Suppress notes'
            cand --quiet 'Suppress notes'
            cand -v 'List every declaration, without grouping'
            cand --verbose 'List every declaration, without grouping'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;audit'= {
            cand --profile 'wire, standard, json, api, pulsar or confluent'
            cand --strategy 'BACKWARD, FORWARD or FULL (default)'
            cand --deny 'Fail on a rule, `warnings` or `accepted`'
            cand --root 'Check only this message or service, and its types'
            cand --exclude 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable'
            cand --json-schemas 'Check these JSON Schemas in a directory: ''events/**'''
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --registry 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]'
            cand --client-cert 'A PEM file with a client certificate, its key, or both'
            cand --timeout 'Timeout for each request [default: 30]'
            cand --config 'Read settings from this file instead of protoward.toml'
            cand --format 'Output format'
            cand --report 'Also write a report to a file: html=FILE'
            cand -o 'Write to this file instead of standard output'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto (default), always or never'
            cand --no-config 'Ignore protoward.toml'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'List all changes, and the inputs that were read'
            cand --verbose 'List all changes, and the inputs that were read'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;inspect'= {
            cand --root 'Show only this message and the types it uses'
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --registry 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]'
            cand --client-cert 'A PEM file with a client certificate, its key, or both'
            cand --timeout 'Timeout for each request [default: 30]'
            cand --format 'Output format'
            cand -o 'Write to this file instead of standard output'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto (default), always or never'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'List all changes, and the inputs that were read'
            cand --verbose 'List all changes, and the inputs that were read'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;init'= {
            cand -n 'Print the file instead of writing it'
            cand --print 'Print the file instead of writing it'
            cand --standalone 'Translate the buf files once, so that the settings work without them'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;explain'= {
            cand --color 'When to use colors'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;man'= {
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;completions'= {
            cand -h 'Print help'
            cand --help 'Print help'
        }
        &'protoward;help'= {
            cand check 'Check schemas against earlier versions'
            cand accept 'Accept intentional breaks'
            cand diff 'Print a changelog of two versions'
            cand audit 'Check compatibility across a schema''s history'
            cand inspect 'Show a Protobuf schema as protoward reads it'
            cand init 'Create a protoward.toml, from buf.yaml if there is one'
            cand explain 'Explain a rule, with examples'
            cand man 'Print a man page'
            cand completions 'Print a completion script for a shell'
            cand help 'Print this message or the help of the given subcommand(s)'
        }
        &'protoward;help;check'= {
        }
        &'protoward;help;accept'= {
        }
        &'protoward;help;diff'= {
        }
        &'protoward;help;audit'= {
        }
        &'protoward;help;inspect'= {
        }
        &'protoward;help;init'= {
        }
        &'protoward;help;explain'= {
        }
        &'protoward;help;man'= {
        }
        &'protoward;help;completions'= {
        }
        &'protoward;help;help'= {
        }
    ]
    $completions[$command]
}
