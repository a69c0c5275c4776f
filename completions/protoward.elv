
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
    }
    var completions = [
        &'protoward'= {
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
            cand -V 'Print version'
            cand --version 'Print version'
            cand check 'Check schemas against earlier versions'
            cand audit 'Check each version in a history against earlier ones'
            cand matrix 'Show which versions can read each other''s data'
            cand inspect 'Show a Protobuf schema as protoward reads it'
            cand init 'Create a protoward.toml with the default settings'
            cand explain 'Explain a rule or a note, with examples'
            cand man 'Print a man page'
            cand completions 'Print a completion script for a shell'
            cand help 'Print this message or the help of the given subcommand(s)'
        }
        &'protoward;check'= {
            cand --against 'Earlier versions: files, a directory or git:REF'
            cand --root 'Check only this message and the types it uses'
            cand --strategy 'Required compatibility, such as FULL (default)'
            cand --contract 'What counts as breaking: pulsar (default) or wire'
            cand --encoding 'How values are encoded: binary (default) or json'
            cand --exclude 'Leave out packages or paths: ''acme.*.v1alpha1'''
            cand --as 'Act as a registry: test, register or consume'
            cand --checker 'The broker''s checker: advanced (default) or root-name'
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Input type: proto, descriptor-set, native, registry or avro'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --format 'Output format: text (default), json, sarif, …'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto, always or never'
            cand --report 'Also write a report to a file: sarif=FILE'
            cand --deny 'Treat notes as errors: --deny MESSAGE_REMOVED'
            cand --config 'Read settings from this file instead of protoward.toml'
            cand --staged 'Check staged files instead of the working tree'
            cand --no-auto-update 'With --as register: reject new schemas'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'Also print what was read, skipped and compared'
            cand --verbose 'Also print what was read, skipped and compared'
            cand --affected 'Check only subjects with uncommitted changes'
            cand --no-config 'Ignore protoward.toml'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;audit'= {
            cand --strategy 'Required compatibility, such as FULL (default)'
            cand --root 'Compare only this message and the types it uses'
            cand --contract 'What counts as breaking: pulsar (default) or wire'
            cand --encoding 'How values are encoded: binary (default) or json'
            cand --exclude 'Leave out packages or paths: ''acme.*.v1alpha1'''
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Input type: proto, descriptor-set, native, registry or avro'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --format 'Output format: text (default) or json'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto, always or never'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'Also print what was read, skipped and compared'
            cand --verbose 'Also print what was read, skipped and compared'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;matrix'= {
            cand --root 'Compare only this message and the types it uses'
            cand --contract 'What counts as breaking: pulsar (default) or wire'
            cand --encoding 'How values are encoded: binary (default) or json'
            cand --exclude 'Leave out packages or paths: ''acme.*.v1alpha1'''
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Input type: proto, descriptor-set, native, registry or avro'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --format 'Output format: text (default) or json'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto, always or never'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'Also print what was read, skipped and compared'
            cand --verbose 'Also print what was read, skipped and compared'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;inspect'= {
            cand --root 'Show only this message and the types it uses'
            cand -I 'Search this directory for imports first'
            cand --proto-path 'Search this directory for imports first'
            cand --input-type 'Input type: proto, descriptor-set, native, registry or avro'
            cand --max-input-size 'The maximum size of an input, including imports'
            cand --format 'Output format: text (default) or json'
            cand --output 'Write to this file instead of standard output'
            cand --color 'When to use colors: auto, always or never'
            cand -q 'Print only problems'
            cand --quiet 'Print only problems'
            cand -v 'Also print what was read, skipped and compared'
            cand --verbose 'Also print what was read, skipped and compared'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;init'= {
            cand -n 'Print the file instead of writing it'
            cand --print 'Print the file instead of writing it'
            cand -h 'Print help (see more with ''--help'')'
            cand --help 'Print help (see more with ''--help'')'
        }
        &'protoward;explain'= {
            cand --color 'When to use colors: auto, always or never'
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
            cand audit 'Check each version in a history against earlier ones'
            cand matrix 'Show which versions can read each other''s data'
            cand inspect 'Show a Protobuf schema as protoward reads it'
            cand init 'Create a protoward.toml with the default settings'
            cand explain 'Explain a rule or a note, with examples'
            cand man 'Print a man page'
            cand completions 'Print a completion script for a shell'
            cand help 'Print this message or the help of the given subcommand(s)'
        }
        &'protoward;help;check'= {
        }
        &'protoward;help;audit'= {
        }
        &'protoward;help;matrix'= {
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
