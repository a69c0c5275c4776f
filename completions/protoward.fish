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
complete -c protoward -n "__fish_protoward_needs_command" -f -a "audit" -d 'Check each version in a history against earlier ones'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "matrix" -d 'Show which versions can read each other\'s data'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "inspect" -d 'Show a Protobuf schema as protoward reads it'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "init" -d 'Create a protoward.toml with the default settings'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "explain" -d 'Explain a rule or a note, with examples'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "man" -d 'Print a man page'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "completions" -d 'Print a completion script for a shell'
complete -c protoward -n "__fish_protoward_needs_command" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l against -d 'Earlier versions: files, a directory or git:REF' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand check" -l root -d 'Check only this message and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l strategy -d 'Required compatibility, such as FULL (default)' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l contract -d 'What counts as breaking: pulsar (default) or wire' -r -f -a "pulsar\t''
wire\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l encoding -d 'How values are encoded: binary (default) or json' -r -f -a "binary\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l exclude -d 'Leave out packages or paths: \'acme.*.v1alpha1\'' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l as -d 'Act as a registry: test, register or consume' -r -f -a "test\t''
register\t''
consume\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l checker -d 'The broker\'s checker: advanced (default) or root-name' -r -f -a "advanced\t''
root-name\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l input-type -d 'Input type: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t''
descriptor-set\t''
native\t''
registry\t''
avro\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l format -d 'Output format: text (default), json, sarif, …' -r -f -a "text\t''
short\t''
json\t''
broker\t''
github\t''
gitlab\t''
sarif\t''
junit\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand check" -l color -d 'When to use colors: auto, always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l report -d 'Also write a report to a file: sarif=FILE' -r
complete -c protoward -n "__fish_protoward_using_subcommand check" -l deny -d 'Treat notes as errors: --deny MESSAGE_REMOVED' -r -f -a "notes\t''
MESSAGE_REMOVED\t''
PACKAGE_RENAMED\t''
TYPE_REPLACED\t''
FIELD_RENAMED\t''
ENUM_VALUE_RENAMED\t''
AVRO_VALUES_AFFECTED\t''
FIELD_NOT_RESERVED\t''
ENUM_VALUE_NOT_RESERVED\t''
FIELD_NUMBER_REUSED\t''
ENUM_VALUE_NUMBER_REUSED\t''
FIELD_NAME_REUSED\t''
ENUM_VALUE_NAME_REUSED\t''"
complete -c protoward -n "__fish_protoward_using_subcommand check" -l config -d 'Read settings from this file instead of protoward.toml' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand check" -l staged -d 'Check staged files instead of the working tree'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l no-auto-update -d 'With --as register: reject new schemas'
complete -c protoward -n "__fish_protoward_using_subcommand check" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand check" -s v -l verbose -d 'Also print what was read, skipped and compared'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l affected -d 'Check only subjects with uncommitted changes'
complete -c protoward -n "__fish_protoward_using_subcommand check" -l no-config -d 'Ignore protoward.toml'
complete -c protoward -n "__fish_protoward_using_subcommand check" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l strategy -d 'Required compatibility, such as FULL (default)' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l root -d 'Compare only this message and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l contract -d 'What counts as breaking: pulsar (default) or wire' -r -f -a "pulsar\t''
wire\t''"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l encoding -d 'How values are encoded: binary (default) or json' -r -f -a "binary\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l exclude -d 'Leave out packages or paths: \'acme.*.v1alpha1\'' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l input-type -d 'Input type: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t''
descriptor-set\t''
native\t''
registry\t''
avro\t''"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l format -d 'Output format: text (default) or json' -r -f -a "text\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand audit" -l color -d 'When to use colors: auto, always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s v -l verbose -d 'Also print what was read, skipped and compared'
complete -c protoward -n "__fish_protoward_using_subcommand audit" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l root -d 'Compare only this message and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l contract -d 'What counts as breaking: pulsar (default) or wire' -r -f -a "pulsar\t''
wire\t''"
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l encoding -d 'How values are encoded: binary (default) or json' -r -f -a "binary\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l exclude -d 'Leave out packages or paths: \'acme.*.v1alpha1\'' -r
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l input-type -d 'Input type: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t''
descriptor-set\t''
native\t''
registry\t''
avro\t''"
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l format -d 'Output format: text (default) or json' -r -f -a "text\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -l color -d 'When to use colors: auto, always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -s v -l verbose -d 'Also print what was read, skipped and compared'
complete -c protoward -n "__fish_protoward_using_subcommand matrix" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l root -d 'Show only this message and the types it uses' -r
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s I -l proto-path -d 'Search this directory for imports first' -r -f -a "(__fish_complete_directories)"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l input-type -d 'Input type: proto, descriptor-set, native, registry or avro' -r -f -a "proto\t''
descriptor-set\t''
native\t''
registry\t''
avro\t''"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l max-input-size -d 'The maximum size of an input, including imports' -r
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l format -d 'Output format: text (default) or json' -r -f -a "text\t''
json\t''"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l output -d 'Write to this file instead of standard output' -r -F
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -l color -d 'When to use colors: auto, always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s q -l quiet -d 'Print only problems'
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s v -l verbose -d 'Also print what was read, skipped and compared'
complete -c protoward -n "__fish_protoward_using_subcommand inspect" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand init" -s n -l print -d 'Print the file instead of writing it'
complete -c protoward -n "__fish_protoward_using_subcommand init" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand explain" -l color -d 'When to use colors: auto, always or never' -r -f -a "auto\t''
always\t''
never\t''"
complete -c protoward -n "__fish_protoward_using_subcommand explain" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand man" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c protoward -n "__fish_protoward_using_subcommand completions" -s h -l help -d 'Print help'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "check" -d 'Check schemas against earlier versions'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "audit" -d 'Check each version in a history against earlier ones'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "matrix" -d 'Show which versions can read each other\'s data'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "inspect" -d 'Show a Protobuf schema as protoward reads it'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "init" -d 'Create a protoward.toml with the default settings'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "explain" -d 'Explain a rule or a note, with examples'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "man" -d 'Print a man page'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "completions" -d 'Print a completion script for a shell'
complete -c protoward -n "__fish_protoward_using_subcommand help; and not __fish_seen_subcommand_from check audit matrix inspect init explain man completions help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
