
using namespace System.Management.Automation
using namespace System.Management.Automation.Language

Register-ArgumentCompleter -Native -CommandName 'protoward' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)

    $commandElements = $commandAst.CommandElements
    $command = @(
        'protoward'
        for ($i = 1; $i -lt $commandElements.Count; $i++) {
            $element = $commandElements[$i]
            if ($element -isnot [StringConstantExpressionAst] -or
                $element.StringConstantType -ne [StringConstantType]::BareWord -or
                $element.Value.StartsWith('-') -or
                $element.Value -eq $wordToComplete -or ($i -gt 1 -and $wordToComplete -like '-*')) {
                break
        }
        $element.Value
    }) -join ';'

    $completions = @(switch ($command) {
        'protoward' {
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('-V', '-V ', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('--version', '--version', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('check', 'check', [CompletionResultType]::ParameterValue, 'Check schemas against earlier versions')
            [CompletionResult]::new('accept', 'accept', [CompletionResultType]::ParameterValue, 'Accept intentional breaks')
            [CompletionResult]::new('diff', 'diff', [CompletionResultType]::ParameterValue, 'Print a changelog of two versions')
            [CompletionResult]::new('audit', 'audit', [CompletionResultType]::ParameterValue, 'Check compatibility across a schema''s history')
            [CompletionResult]::new('inspect', 'inspect', [CompletionResultType]::ParameterValue, 'Show a Protobuf schema as protoward reads it')
            [CompletionResult]::new('init', 'init', [CompletionResultType]::ParameterValue, 'Create a protoward.toml, from buf.yaml if there is one')
            [CompletionResult]::new('explain', 'explain', [CompletionResultType]::ParameterValue, 'Explain a rule, with examples')
            [CompletionResult]::new('man', 'man', [CompletionResultType]::ParameterValue, 'Print a man page')
            [CompletionResult]::new('completions', 'completions', [CompletionResultType]::ParameterValue, 'Print a completion script for a shell')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'protoward;check' {
            [CompletionResult]::new('--against', '--against', [CompletionResultType]::ParameterName, 'Earlier versions: a revision, path or registry')
            [CompletionResult]::new('--profile', '--profile', [CompletionResultType]::ParameterName, 'wire, standard, json, api, pulsar or confluent')
            [CompletionResult]::new('--strategy', '--strategy', [CompletionResultType]::ParameterName, 'BACKWARD, FORWARD or FULL (default)')
            [CompletionResult]::new('--deny', '--deny', [CompletionResultType]::ParameterName, 'Fail on a rule, `warnings` or `accepted`')
            [CompletionResult]::new('--root', '--root', [CompletionResultType]::ParameterName, 'Check only this message or service, and its types')
            [CompletionResult]::new('--exclude', '--exclude', [CompletionResultType]::ParameterName, 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable')
            [CompletionResult]::new('--json-schemas', '--json-schemas', [CompletionResultType]::ParameterName, 'Check these JSON Schemas in a directory: ''events/**''')
            [CompletionResult]::new('-I', '-I ', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--proto-path', '--proto-path', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--input-type', '--input-type', [CompletionResultType]::ParameterName, 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema')
            [CompletionResult]::new('--max-input-size', '--max-input-size', [CompletionResultType]::ParameterName, 'The maximum size of an input, including imports')
            [CompletionResult]::new('--registry', '--registry', [CompletionResultType]::ParameterName, 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]')
            [CompletionResult]::new('--client-cert', '--client-cert', [CompletionResultType]::ParameterName, 'A PEM file with a client certificate, its key, or both')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Timeout for each request [default: 30]')
            [CompletionResult]::new('--config', '--config', [CompletionResultType]::ParameterName, 'Read settings from this file instead of protoward.toml')
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'text (default), short, markdown, json, github, gitlab, sarif, junit or broker')
            [CompletionResult]::new('--report', '--report', [CompletionResultType]::ParameterName, 'Also write a report to a file: sarif=FILE')
            [CompletionResult]::new('-o', '-o', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--output', '--output', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--color', '--color', [CompletionResultType]::ParameterName, 'When to use colors: auto (default), always or never')
            [CompletionResult]::new('--as', '--as', [CompletionResultType]::ParameterName, 'Act as a Pulsar broker: test, register or consume')
            [CompletionResult]::new('--checker', '--checker', [CompletionResultType]::ParameterName, 'The broker''s checker: advanced (default) or root-name')
            [CompletionResult]::new('--staged', '--staged', [CompletionResultType]::ParameterName, 'Check staged files instead of the working tree')
            [CompletionResult]::new('--fix', '--fix', [CompletionResultType]::ParameterName, 'Add missing reservations and null defaults')
            [CompletionResult]::new('--no-config', '--no-config', [CompletionResultType]::ParameterName, 'Ignore protoward.toml')
            [CompletionResult]::new('-q', '-q', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('--quiet', '--quiet', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('-v', '-v', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('--verbose', '--verbose', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('--no-auto-update', '--no-auto-update', [CompletionResultType]::ParameterName, 'With --as register: reject new schemas')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;accept' {
            [CompletionResult]::new('--reason', '--reason', [CompletionResultType]::ParameterName, 'Why the breaks are intended, for reviewers')
            [CompletionResult]::new('--against', '--against', [CompletionResultType]::ParameterName, 'Earlier versions: a revision, path or registry')
            [CompletionResult]::new('--profile', '--profile', [CompletionResultType]::ParameterName, 'wire, standard, json, api, pulsar or confluent')
            [CompletionResult]::new('--strategy', '--strategy', [CompletionResultType]::ParameterName, 'BACKWARD, FORWARD or FULL (default)')
            [CompletionResult]::new('--deny', '--deny', [CompletionResultType]::ParameterName, 'Fail on a rule, `warnings` or `accepted`')
            [CompletionResult]::new('--root', '--root', [CompletionResultType]::ParameterName, 'Check only this message or service, and its types')
            [CompletionResult]::new('--exclude', '--exclude', [CompletionResultType]::ParameterName, 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable')
            [CompletionResult]::new('--json-schemas', '--json-schemas', [CompletionResultType]::ParameterName, 'Check these JSON Schemas in a directory: ''events/**''')
            [CompletionResult]::new('-I', '-I ', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--proto-path', '--proto-path', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--input-type', '--input-type', [CompletionResultType]::ParameterName, 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema')
            [CompletionResult]::new('--max-input-size', '--max-input-size', [CompletionResultType]::ParameterName, 'The maximum size of an input, including imports')
            [CompletionResult]::new('--registry', '--registry', [CompletionResultType]::ParameterName, 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]')
            [CompletionResult]::new('--client-cert', '--client-cert', [CompletionResultType]::ParameterName, 'A PEM file with a client certificate, its key, or both')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Timeout for each request [default: 30]')
            [CompletionResult]::new('--config', '--config', [CompletionResultType]::ParameterName, 'Read settings from this file instead of protoward.toml')
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'text (default), short, markdown, json, github, gitlab, sarif, junit or broker')
            [CompletionResult]::new('--report', '--report', [CompletionResultType]::ParameterName, 'Also write a report to a file: sarif=FILE')
            [CompletionResult]::new('-o', '-o', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--output', '--output', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--color', '--color', [CompletionResultType]::ParameterName, 'When to use colors: auto (default), always or never')
            [CompletionResult]::new('--as', '--as', [CompletionResultType]::ParameterName, 'Act as a Pulsar broker: test, register or consume')
            [CompletionResult]::new('--checker', '--checker', [CompletionResultType]::ParameterName, 'The broker''s checker: advanced (default) or root-name')
            [CompletionResult]::new('--staged', '--staged', [CompletionResultType]::ParameterName, 'Check staged files instead of the working tree')
            [CompletionResult]::new('--fix', '--fix', [CompletionResultType]::ParameterName, 'Add missing reservations and null defaults')
            [CompletionResult]::new('-q', '-q', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('--quiet', '--quiet', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('-v', '-v', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('--verbose', '--verbose', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('--no-auto-update', '--no-auto-update', [CompletionResultType]::ParameterName, 'With --as register: reject new schemas')
            [CompletionResult]::new('--no-config', '--no-config', [CompletionResultType]::ParameterName, 'Ignore protoward.toml')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;diff' {
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'Output format')
            [CompletionResult]::new('--profile', '--profile', [CompletionResultType]::ParameterName, 'wire, standard, json, api, pulsar or confluent')
            [CompletionResult]::new('--strategy', '--strategy', [CompletionResultType]::ParameterName, 'BACKWARD, FORWARD or FULL (default)')
            [CompletionResult]::new('--root', '--root', [CompletionResultType]::ParameterName, 'Check only this message or service, and its types')
            [CompletionResult]::new('--exclude', '--exclude', [CompletionResultType]::ParameterName, 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable')
            [CompletionResult]::new('--json-schemas', '--json-schemas', [CompletionResultType]::ParameterName, 'Check these JSON Schemas in a directory: ''events/**''')
            [CompletionResult]::new('-I', '-I ', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--proto-path', '--proto-path', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--input-type', '--input-type', [CompletionResultType]::ParameterName, 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema')
            [CompletionResult]::new('--max-input-size', '--max-input-size', [CompletionResultType]::ParameterName, 'The maximum size of an input, including imports')
            [CompletionResult]::new('--registry', '--registry', [CompletionResultType]::ParameterName, 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]')
            [CompletionResult]::new('--client-cert', '--client-cert', [CompletionResultType]::ParameterName, 'A PEM file with a client certificate, its key, or both')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Timeout for each request [default: 30]')
            [CompletionResult]::new('--config', '--config', [CompletionResultType]::ParameterName, 'Read settings from this file instead of protoward.toml')
            [CompletionResult]::new('-o', '-o', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--output', '--output', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--color', '--color', [CompletionResultType]::ParameterName, 'When to use colors: auto (default), always or never')
            [CompletionResult]::new('--deny', '--deny', [CompletionResultType]::ParameterName, 'Fail on a rule, `warnings` or `accepted`')
            [CompletionResult]::new('--no-config', '--no-config', [CompletionResultType]::ParameterName, 'Ignore protoward.toml')
            [CompletionResult]::new('-q', '-q', [CompletionResultType]::ParameterName, 'Suppress notes')
            [CompletionResult]::new('--quiet', '--quiet', [CompletionResultType]::ParameterName, 'Suppress notes')
            [CompletionResult]::new('-v', '-v', [CompletionResultType]::ParameterName, 'List every declaration, without grouping')
            [CompletionResult]::new('--verbose', '--verbose', [CompletionResultType]::ParameterName, 'List every declaration, without grouping')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;audit' {
            [CompletionResult]::new('--profile', '--profile', [CompletionResultType]::ParameterName, 'wire, standard, json, api, pulsar or confluent')
            [CompletionResult]::new('--strategy', '--strategy', [CompletionResultType]::ParameterName, 'BACKWARD, FORWARD or FULL (default)')
            [CompletionResult]::new('--deny', '--deny', [CompletionResultType]::ParameterName, 'Fail on a rule, `warnings` or `accepted`')
            [CompletionResult]::new('--root', '--root', [CompletionResultType]::ParameterName, 'Check only this message or service, and its types')
            [CompletionResult]::new('--exclude', '--exclude', [CompletionResultType]::ParameterName, 'Exclude packages or paths: ''acme.*.v1alpha1'', drafts/, @unstable')
            [CompletionResult]::new('--json-schemas', '--json-schemas', [CompletionResultType]::ParameterName, 'Check these JSON Schemas in a directory: ''events/**''')
            [CompletionResult]::new('-I', '-I ', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--proto-path', '--proto-path', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--input-type', '--input-type', [CompletionResultType]::ParameterName, 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema')
            [CompletionResult]::new('--max-input-size', '--max-input-size', [CompletionResultType]::ParameterName, 'The maximum size of an input, including imports')
            [CompletionResult]::new('--registry', '--registry', [CompletionResultType]::ParameterName, 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]')
            [CompletionResult]::new('--client-cert', '--client-cert', [CompletionResultType]::ParameterName, 'A PEM file with a client certificate, its key, or both')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Timeout for each request [default: 30]')
            [CompletionResult]::new('--config', '--config', [CompletionResultType]::ParameterName, 'Read settings from this file instead of protoward.toml')
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'Output format')
            [CompletionResult]::new('--report', '--report', [CompletionResultType]::ParameterName, 'Also write a report to a file: html=FILE')
            [CompletionResult]::new('-o', '-o', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--output', '--output', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--color', '--color', [CompletionResultType]::ParameterName, 'When to use colors: auto (default), always or never')
            [CompletionResult]::new('--no-config', '--no-config', [CompletionResultType]::ParameterName, 'Ignore protoward.toml')
            [CompletionResult]::new('-q', '-q', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('--quiet', '--quiet', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('-v', '-v', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('--verbose', '--verbose', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;inspect' {
            [CompletionResult]::new('--root', '--root', [CompletionResultType]::ParameterName, 'Show only this message and the types it uses')
            [CompletionResult]::new('-I', '-I ', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--proto-path', '--proto-path', [CompletionResultType]::ParameterName, 'Search this directory for imports first')
            [CompletionResult]::new('--input-type', '--input-type', [CompletionResultType]::ParameterName, 'Skip detection: proto, descriptor-set, native, registry, avro or json-schema')
            [CompletionResult]::new('--max-input-size', '--max-input-size', [CompletionResultType]::ParameterName, 'The maximum size of an input, including imports')
            [CompletionResult]::new('--registry', '--registry', [CompletionResultType]::ParameterName, 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]')
            [CompletionResult]::new('--client-cert', '--client-cert', [CompletionResultType]::ParameterName, 'A PEM file with a client certificate, its key, or both')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Timeout for each request [default: 30]')
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'Output format')
            [CompletionResult]::new('-o', '-o', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--output', '--output', [CompletionResultType]::ParameterName, 'Write to this file instead of standard output')
            [CompletionResult]::new('--color', '--color', [CompletionResultType]::ParameterName, 'When to use colors: auto (default), always or never')
            [CompletionResult]::new('-q', '-q', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('--quiet', '--quiet', [CompletionResultType]::ParameterName, 'Print only problems')
            [CompletionResult]::new('-v', '-v', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('--verbose', '--verbose', [CompletionResultType]::ParameterName, 'List all changes, and the inputs that were read')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;init' {
            [CompletionResult]::new('-n', '-n', [CompletionResultType]::ParameterName, 'Print the file instead of writing it')
            [CompletionResult]::new('--print', '--print', [CompletionResultType]::ParameterName, 'Print the file instead of writing it')
            [CompletionResult]::new('--standalone', '--standalone', [CompletionResultType]::ParameterName, 'Translate the buf files once, so that the settings work without them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;explain' {
            [CompletionResult]::new('--color', '--color', [CompletionResultType]::ParameterName, 'When to use colors')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;man' {
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'protoward;completions' {
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help')
            break
        }
        'protoward;help' {
            [CompletionResult]::new('check', 'check', [CompletionResultType]::ParameterValue, 'Check schemas against earlier versions')
            [CompletionResult]::new('accept', 'accept', [CompletionResultType]::ParameterValue, 'Accept intentional breaks')
            [CompletionResult]::new('diff', 'diff', [CompletionResultType]::ParameterValue, 'Print a changelog of two versions')
            [CompletionResult]::new('audit', 'audit', [CompletionResultType]::ParameterValue, 'Check compatibility across a schema''s history')
            [CompletionResult]::new('inspect', 'inspect', [CompletionResultType]::ParameterValue, 'Show a Protobuf schema as protoward reads it')
            [CompletionResult]::new('init', 'init', [CompletionResultType]::ParameterValue, 'Create a protoward.toml, from buf.yaml if there is one')
            [CompletionResult]::new('explain', 'explain', [CompletionResultType]::ParameterValue, 'Explain a rule, with examples')
            [CompletionResult]::new('man', 'man', [CompletionResultType]::ParameterValue, 'Print a man page')
            [CompletionResult]::new('completions', 'completions', [CompletionResultType]::ParameterValue, 'Print a completion script for a shell')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'protoward;help;check' {
            break
        }
        'protoward;help;accept' {
            break
        }
        'protoward;help;diff' {
            break
        }
        'protoward;help;audit' {
            break
        }
        'protoward;help;inspect' {
            break
        }
        'protoward;help;init' {
            break
        }
        'protoward;help;explain' {
            break
        }
        'protoward;help;man' {
            break
        }
        'protoward;help;completions' {
            break
        }
        'protoward;help;help' {
            break
        }
    })

    $completions.Where{ $_.CompletionText -like "$wordToComplete*" } |
        Sort-Object -Property ListItemText
}
