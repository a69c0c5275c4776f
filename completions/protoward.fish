# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_protoward_global_optspecs
    string join \n h/help V/version
end

function __fish_protoward_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_protoward_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_protoward_using_subcommand
    set -l cmd (__fish_protoward_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c protoward -n "__fish_protoward_needs_command" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_needs_command" -s V -l version -d 'Print version'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "check" -d 'Check schemas against earlier versions'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "accept" -d 'Accept intentional breaks'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "diff" -d 'Print a changelog of two versions'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "audit" -d 'Check compatibility across a schema\'s history'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "inspect" -d 'Show a Protobuf schema as protoward reads it'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "init" -d 'Create a protoward.toml, from buf.yaml if there is one'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "explain" -d 'Explain a rule, with examples'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "man" -d 'Print a man page'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "completions" -d 'Print a completion script for a shell'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l against -d 'Earlier versions: a revision, path or registry' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand check" -l profile -d 'wire, standard, json, api, pulsar or confluent' -r -f -a "wire\t'A value is lost, misread or refused, or a call fails. In Avro, a renamed optional field only warns'
standard\t'Also changes that conservative rules reject, such as int32 to int64 with BACKWARD'
json\t'Also changes to JSON names or representations'
api\t'Also changes that can affect generated code or the meaning of a number'
pulsar\t'Exactly the changes that Pulsar\'s broker rejects under PIP-246'
confluent\t'Like standard, plus any change that Confluent\'s Schema Registry rejects'"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l strategy -d 'BACKWARD, FORWARD or FULL (default)' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l deny -d 'Fail on a rule, `warnings` or `accepted`' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l root -d 'Check only this message, and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l exclude -d 'Exclude packages or paths: \'acme.*.v1alpha1\', drafts/, @unstable' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l input-type -d 'Skip detection: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t'A `.proto` source'
descriptor-set\t'An encoded `FileDescriptorSet`'
native\t'Native schema data, a JSON object that contains a descriptor set'
registry\t'A registry response with one version or several'
avro\t'An Avro schema, a protocol or IDL'"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l registry -d 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]' -r -f
complete -c protoward -n "__fish_protoward_using_subcommand check" -l client-cert -d 'A PEM file with a client certificate, its key, or both' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand check" -l timeout -d 'Timeout for each request [default: 30]' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l config -d 'Read settings from this file instead of protoward.toml' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand check" -l format -d 'text (default), short, markdown, json, github, gitlab, sarif, junit or broker' -r -f -a "text\t'Human-readable text'
short\t'One line per finding'
json\t'Machine-readable, documented and stable'
markdown\t'For reviewers and release notes'
github\t'Annotations for GitHub Actions'
gitlab\t'GitLab\'s code quality report'
sarif\t'For code scanning'
junit\t'For tools that show test results'
broker\t'The lines that Pulsar\'s broker logs'"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l report -d 'Also write a report to a file: sarif=FILE' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -s o -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand check" -l color -d 'When to use colors: auto (default), always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l as -d 'Act as a Pulsar broker: test, register or consume' -r -f -a "test\t'Answer a compatibility request'
register\t'A producer connects. A schema that is already registered is reused'
consume\t'A consumer connects, and must be able to read the topic\'s data'"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l checker -d 'The broker\'s checker: advanced (default) or root-name' -r -f -a "advanced\t'All rules of PIP-246'
root-name\t'Compare only root message names. This is the default on brokers'"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l staged -d 'Check staged files instead of the working tree'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l fix -d 'Add missing reservations and null defaults'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l no-config -d 'Ignore protoward.toml'
complete -c protoward -n "__fish_protoward_using_subcommand check" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand check" -s v -l verbose -d 'List all changes, and the inputs that were read'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l no-auto-update -d 'With --as register: reject new schemas'
complete -c protoward -n "__fish_protoward_using_subcommand check" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l reason -d 'Why the breaks are intended, for reviewers' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l against -d 'Earlier versions: a revision, path or registry' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l profile -d 'wire, standard, json, api, pulsar or confluent' -r -f -a "wire\t'A value is lost, misread or refused, or a call fails. In Avro, a renamed optional field only warns'
standard\t'Also changes that conservative rules reject, such as int32 to int64 with BACKWARD'
json\t'Also changes to JSON names or representations'
api\t'Also changes that can affect generated code or the meaning of a number'
pulsar\t'Exactly the changes that Pulsar\'s broker rejects under PIP-246'
confluent\t'Like standard, plus any change that Confluent\'s Schema Registry rejects'"
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l strategy -d 'BACKWARD, FORWARD or FULL (default)' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l deny -d 'Fail on a rule, `warnings` or `accepted`' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l root -d 'Check only this message, and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l exclude -d 'Exclude packages or paths: \'acme.*.v1alpha1\', drafts/, @unstable' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l input-type -d 'Skip detection: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t'A `.proto` source'
descriptor-set\t'An encoded `FileDescriptorSet`'
native\t'Native schema data, a JSON object that contains a descriptor set'
registry\t'A registry response with one version or several'
avro\t'An Avro schema, a protocol or IDL'"
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l registry -d 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]' -r -f
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l client-cert -d 'A PEM file with a client certificate, its key, or both' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l timeout -d 'Timeout for each request [default: 30]' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l config -d 'Read settings from this file instead of protoward.toml' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l format -d 'text (default), short, markdown, json, github, gitlab, sarif, junit or broker' -r -f -a "text\t'Human-readable text'
short\t'One line per finding'
json\t'Machine-readable, documented and stable'
markdown\t'For reviewers and release notes'
github\t'Annotations for GitHub Actions'
gitlab\t'GitLab\'s code quality report'
sarif\t'For code scanning'
junit\t'For tools that show test results'
broker\t'The lines that Pulsar\'s broker logs'"
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l report -d 'Also write a report to a file: sarif=FILE' -r
complete -c protoward -n "__fish_protoward_using_subcommand accept" -s o -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l color -d 'When to use colors: auto (default), always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l as -d 'Act as a Pulsar broker: test, register or consume' -r -f -a "test\t'Answer a compatibility request'
register\t'A producer connects. A schema that is already registered is reused'
consume\t'A consumer connects, and must be able to read the topic\'s data'"
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l checker -d 'The broker\'s checker: advanced (default) or root-name' -r -f -a "advanced\t'All rules of PIP-246'
root-name\t'Compare only root message names. This is the default on brokers'"
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l staged -d 'Check staged files instead of the working tree'
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l fix -d 'Add missing reservations and null defaults'
complete -c protoward -n "__fish_protoward_using_subcommand accept" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand accept" -s v -l verbose -d 'List all changes, and the inputs that were read'
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l no-auto-update -d 'With --as register: reject new schemas'
complete -c protoward -n "__fish_protoward_using_subcommand accept" -l no-config -d 'Ignore protoward.toml'
complete -c protoward -n "__fish_protoward_using_subcommand accept" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l format -d 'Output format' -r -f -a "text\t''
markdown\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l profile -d 'wire, standard, json, api, pulsar or confluent' -r -f -a "wire\t'A value is lost, misread or refused, or a call fails. In Avro, a renamed optional field only warns'
standard\t'Also changes that conservative rules reject, such as int32 to int64 with BACKWARD'
json\t'Also changes to JSON names or representations'
api\t'Also changes that can affect generated code or the meaning of a number'
pulsar\t'Exactly the changes that Pulsar\'s broker rejects under PIP-246'
confluent\t'Like standard, plus any change that Confluent\'s Schema Registry rejects'"
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l strategy -d 'BACKWARD, FORWARD or FULL (default)' -r
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l root -d 'Check only this message, and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l exclude -d 'Exclude packages or paths: \'acme.*.v1alpha1\', drafts/, @unstable' -r
complete -c protoward -n "__fish_protoward_using_subcommand diff" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l input-type -d 'Skip detection: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t'A `.proto` source'
descriptor-set\t'An encoded `FileDescriptorSet`'
native\t'Native schema data, a JSON object that contains a descriptor set'
registry\t'A registry response with one version or several'
avro\t'An Avro schema, a protocol or IDL'"
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l registry -d 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]' -r -f
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l client-cert -d 'A PEM file with a client certificate, its key, or both' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l timeout -d 'Timeout for each request [default: 30]' -r
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l config -d 'Read settings from this file instead of protoward.toml' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand diff" -s o -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l color -d 'When to use colors: auto (default), always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l deny -d 'Fail on a rule, `warnings` or `accepted`' -r
complete -c protoward -n "__fish_protoward_using_subcommand diff" -l no-config -d 'Ignore protoward.toml'
complete -c protoward -n "__fish_protoward_using_subcommand diff" -s q -l quiet -d 'Suppress notes'
complete -c protoward -n "__fish_protoward_using_subcommand diff" -s v -l verbose -d 'List every declaration, without grouping'
complete -c protoward -n "__fish_protoward_using_subcommand diff" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l profile -d 'wire, standard, json, api, pulsar or confluent' -r -f -a "wire\t'A value is lost, misread or refused, or a call fails. In Avro, a renamed optional field only warns'
standard\t'Also changes that conservative rules reject, such as int32 to int64 with BACKWARD'
json\t'Also changes to JSON names or representations'
api\t'Also changes that can affect generated code or the meaning of a number'
pulsar\t'Exactly the changes that Pulsar\'s broker rejects under PIP-246'
confluent\t'Like standard, plus any change that Confluent\'s Schema Registry rejects'"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l strategy -d 'BACKWARD, FORWARD or FULL (default)' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l deny -d 'Fail on a rule, `warnings` or `accepted`' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l root -d 'Check only this message, and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l exclude -d 'Exclude packages or paths: \'acme.*.v1alpha1\', drafts/, @unstable' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l input-type -d 'Skip detection: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t'A `.proto` source'
descriptor-set\t'An encoded `FileDescriptorSet`'
native\t'Native schema data, a JSON object that contains a descriptor set'
registry\t'A registry response with one version or several'
avro\t'An Avro schema, a protocol or IDL'"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l registry -d 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]' -r -f
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l client-cert -d 'A PEM file with a client certificate, its key, or both' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l timeout -d 'Timeout for each request [default: 30]' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l config -d 'Read settings from this file instead of protoward.toml' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l format -d 'Output format' -r -f -a "text\t''
short\t''
markdown\t''
json\t''
html\t''"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l report -d 'Also write a report to a file: html=FILE' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s o -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l color -d 'When to use colors: auto (default), always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l no-config -d 'Ignore protoward.toml'
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s v -l verbose -d 'List all changes, and the inputs that were read'
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l root -d 'Show only this message and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l input-type -d 'Skip detection: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t'A `.proto` source'
descriptor-set\t'An encoded `FileDescriptorSet`'
native\t'Native schema data, a JSON object that contains a descriptor set'
registry\t'A registry response with one version or several'
avro\t'An Avro schema, a protocol or IDL'"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l registry -d 'Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL]' -r -f
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l client-cert -d 'A PEM file with a client certificate, its key, or both' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l timeout -d 'Timeout for each request [default: 30]' -r
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l format -d 'Output format' -r -f -a "text\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s o -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l color -d 'When to use colors: auto (default), always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s v -l verbose -d 'List all changes, and the inputs that were read'
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand init" -s n -l print -d 'Print the file instead of writing it'
complete -c protoward -n "__fish_protoward_using_subcommand init" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand explain" -l color -d 'When to use colors' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand explain" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand man" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand completions" -s h -l help -d 'Print help'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "check" -d 'Check schemas against earlier versions'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "accept" -d 'Accept intentional breaks'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "diff" -d 'Print a changelog of two versions'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "audit" -d 'Check compatibility across a schema\'s history'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "inspect" -d 'Show a Protobuf schema as protoward reads it'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "init" -d 'Create a protoward.toml, from buf.yaml if there is one'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "explain" -d 'Explain a rule, with examples'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "man" -d 'Print a man page'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "completions" -d 'Print a completion script for a shell'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check accept diff audit inspect init explain man completions help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
