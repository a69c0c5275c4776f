_protoward() {
    local i cur prev opts cmd
    COMPREPLY=()
    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
        cur="$2"
    else
        cur="${COMP_WORDS[COMP_CWORD]}"
    fi
    prev="$3"
    cmd=""
    opts=""

    for i in "${COMP_WORDS[@]:0:COMP_CWORD}"
    do
        case "${cmd},${i}" in
            ",$1")
                cmd="protoward"
                ;;
            protoward,accept)
                cmd="protoward__subcmd__accept"
                ;;
            protoward,audit)
                cmd="protoward__subcmd__audit"
                ;;
            protoward,check)
                cmd="protoward__subcmd__check"
                ;;
            protoward,completions)
                cmd="protoward__subcmd__completions"
                ;;
            protoward,diff)
                cmd="protoward__subcmd__diff"
                ;;
            protoward,explain)
                cmd="protoward__subcmd__explain"
                ;;
            protoward,help)
                cmd="protoward__subcmd__help"
                ;;
            protoward,init)
                cmd="protoward__subcmd__init"
                ;;
            protoward,inspect)
                cmd="protoward__subcmd__inspect"
                ;;
            protoward,man)
                cmd="protoward__subcmd__man"
                ;;
            protoward__subcmd__help,accept)
                cmd="protoward__subcmd__help__subcmd__accept"
                ;;
            protoward__subcmd__help,audit)
                cmd="protoward__subcmd__help__subcmd__audit"
                ;;
            protoward__subcmd__help,check)
                cmd="protoward__subcmd__help__subcmd__check"
                ;;
            protoward__subcmd__help,completions)
                cmd="protoward__subcmd__help__subcmd__completions"
                ;;
            protoward__subcmd__help,diff)
                cmd="protoward__subcmd__help__subcmd__diff"
                ;;
            protoward__subcmd__help,explain)
                cmd="protoward__subcmd__help__subcmd__explain"
                ;;
            protoward__subcmd__help,help)
                cmd="protoward__subcmd__help__subcmd__help"
                ;;
            protoward__subcmd__help,init)
                cmd="protoward__subcmd__help__subcmd__init"
                ;;
            protoward__subcmd__help,inspect)
                cmd="protoward__subcmd__help__subcmd__inspect"
                ;;
            protoward__subcmd__help,man)
                cmd="protoward__subcmd__help__subcmd__man"
                ;;
            *)
                ;;
        esac
    done

    case "${cmd}" in
        protoward)
            opts="-h -V --help --version check accept diff audit inspect init explain man completions help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 1 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__accept)
            opts="-I -o -q -v -h --reason --against --staged --fix --profile --strategy --deny --root --exclude --json-schemas --proto-path --input-type --max-input-size --registry --client-cert --timeout --config --format --report --output --color --quiet --verbose --as --checker --no-auto-update --no-config --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --reason)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --against)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --profile)
                    COMPREPLY=($(compgen -W "wire standard json api pulsar confluent" -- "${cur}"))
                    return 0
                    ;;
                --strategy)
                    COMPREPLY=($(compgen -W "BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE ALWAYS_COMPATIBLE ALWAYS_INCOMPATIBLE" -- "${cur}"))
                    return 0
                    ;;
                --deny)
                    COMPREPLY=($(compgen -W "warnings accepted ROOT_MESSAGE_CHANGED FIELD_NUMBER_CHANGED REQUIRED_FIELD_NOT_GUARANTEED ONEOF_CONFLICT MAP_CHANGED CARDINALITY_CHANGED TYPE_CHANGED DEFAULT_CHANGED UTF8_VALIDATION_ADDED ENUM_VALUE_NOT_READABLE SERVICE_REMOVED METHOD_REMOVED METHOD_STREAMING_CHANGED JSON_NAME_CHANGED JSON_ENUM_VALUE_RENAMED JSON_FORM_CHANGED NOT_COMPARED UNSUPPORTED_FEATURE COMPARISON_LIMIT_EXCEEDED ENUM_VALUE_RENUMBERED HTTP_ROUTE_CHANGED VALIDATION_TIGHTENED FIELD_BEHAVIOR_CHANGED PRESENCE_CHANGED FIELD_RENAMED ENUM_VALUE_RENAMED PACKAGE_RENAMED TYPE_REPLACED MESSAGE_REMOVED NOT_RESERVED NUMBER_REUSED NAME_REUSED HTTP_ROUTE_SHADOWED OPTION_CHANGED FIELD_REMOVED ENUM_VALUE_REMOVED ENUM_REMOVED GENERATED_CODE_CHANGED ADDED DEPRECATED EDITED AVRO_TYPE_NOT_READABLE AVRO_UNION_NOT_READABLE AVRO_DEFAULT_MISSING AVRO_VALUE_NOT_READABLE AVRO_VALUES_AFFECTED JSON_SCHEMA_VALUE_REJECTED JSON_SCHEMA_VALUES_AFFECTED REGISTRY_REJECTS ALWAYS_INCOMPATIBLE UNKNOWN_STRATEGY SCHEMA_RECONSTRUCTION_FAILED COPY_CONFLICT HISTORY_REWRITTEN FILE_SKIPPED SETTINGS_CHANGED" -- "${cur}"))
                    return 0
                    ;;
                --root)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --exclude)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --json-schemas)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --proto-path)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                -I)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --input-type)
                    COMPREPLY=($(compgen -W "proto descriptor-set native registry avro json-schema" -- "${cur}"))
                    return 0
                    ;;
                --max-input-size)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --registry)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --client-cert)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --timeout)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --config)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --format)
                    COMPREPLY=($(compgen -W "text short json markdown github gitlab sarif junit broker" -- "${cur}"))
                    return 0
                    ;;
                --report)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --output)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                -o)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --color)
                    COMPREPLY=($(compgen -W "auto always never" -- "${cur}"))
                    return 0
                    ;;
                --as)
                    COMPREPLY=($(compgen -W "test register consume" -- "${cur}"))
                    return 0
                    ;;
                --checker)
                    COMPREPLY=($(compgen -W "advanced root-name" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__audit)
            opts="-I -o -q -v -h --profile --strategy --deny --root --exclude --json-schemas --proto-path --input-type --max-input-size --registry --client-cert --timeout --config --no-config --format --report --output --color --quiet --verbose --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --profile)
                    COMPREPLY=($(compgen -W "wire standard json api pulsar confluent" -- "${cur}"))
                    return 0
                    ;;
                --strategy)
                    COMPREPLY=($(compgen -W "BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE ALWAYS_COMPATIBLE ALWAYS_INCOMPATIBLE" -- "${cur}"))
                    return 0
                    ;;
                --deny)
                    COMPREPLY=($(compgen -W "warnings accepted ROOT_MESSAGE_CHANGED FIELD_NUMBER_CHANGED REQUIRED_FIELD_NOT_GUARANTEED ONEOF_CONFLICT MAP_CHANGED CARDINALITY_CHANGED TYPE_CHANGED DEFAULT_CHANGED UTF8_VALIDATION_ADDED ENUM_VALUE_NOT_READABLE SERVICE_REMOVED METHOD_REMOVED METHOD_STREAMING_CHANGED JSON_NAME_CHANGED JSON_ENUM_VALUE_RENAMED JSON_FORM_CHANGED NOT_COMPARED UNSUPPORTED_FEATURE COMPARISON_LIMIT_EXCEEDED ENUM_VALUE_RENUMBERED HTTP_ROUTE_CHANGED VALIDATION_TIGHTENED FIELD_BEHAVIOR_CHANGED PRESENCE_CHANGED FIELD_RENAMED ENUM_VALUE_RENAMED PACKAGE_RENAMED TYPE_REPLACED MESSAGE_REMOVED NOT_RESERVED NUMBER_REUSED NAME_REUSED HTTP_ROUTE_SHADOWED OPTION_CHANGED FIELD_REMOVED ENUM_VALUE_REMOVED ENUM_REMOVED GENERATED_CODE_CHANGED ADDED DEPRECATED EDITED AVRO_TYPE_NOT_READABLE AVRO_UNION_NOT_READABLE AVRO_DEFAULT_MISSING AVRO_VALUE_NOT_READABLE AVRO_VALUES_AFFECTED JSON_SCHEMA_VALUE_REJECTED JSON_SCHEMA_VALUES_AFFECTED REGISTRY_REJECTS ALWAYS_INCOMPATIBLE UNKNOWN_STRATEGY SCHEMA_RECONSTRUCTION_FAILED COPY_CONFLICT HISTORY_REWRITTEN FILE_SKIPPED SETTINGS_CHANGED" -- "${cur}"))
                    return 0
                    ;;
                --root)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --exclude)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --json-schemas)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --proto-path)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                -I)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --input-type)
                    COMPREPLY=($(compgen -W "proto descriptor-set native registry avro json-schema" -- "${cur}"))
                    return 0
                    ;;
                --max-input-size)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --registry)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --client-cert)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --timeout)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --config)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --format)
                    COMPREPLY=($(compgen -W "text short markdown json html" -- "${cur}"))
                    return 0
                    ;;
                --report)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --output)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                -o)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --color)
                    COMPREPLY=($(compgen -W "auto always never" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__check)
            opts="-I -o -q -v -h --against --staged --fix --profile --strategy --deny --root --exclude --json-schemas --proto-path --input-type --max-input-size --registry --client-cert --timeout --config --no-config --format --report --output --color --quiet --verbose --as --checker --no-auto-update --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --against)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --profile)
                    COMPREPLY=($(compgen -W "wire standard json api pulsar confluent" -- "${cur}"))
                    return 0
                    ;;
                --strategy)
                    COMPREPLY=($(compgen -W "BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE ALWAYS_COMPATIBLE ALWAYS_INCOMPATIBLE" -- "${cur}"))
                    return 0
                    ;;
                --deny)
                    COMPREPLY=($(compgen -W "warnings accepted ROOT_MESSAGE_CHANGED FIELD_NUMBER_CHANGED REQUIRED_FIELD_NOT_GUARANTEED ONEOF_CONFLICT MAP_CHANGED CARDINALITY_CHANGED TYPE_CHANGED DEFAULT_CHANGED UTF8_VALIDATION_ADDED ENUM_VALUE_NOT_READABLE SERVICE_REMOVED METHOD_REMOVED METHOD_STREAMING_CHANGED JSON_NAME_CHANGED JSON_ENUM_VALUE_RENAMED JSON_FORM_CHANGED NOT_COMPARED UNSUPPORTED_FEATURE COMPARISON_LIMIT_EXCEEDED ENUM_VALUE_RENUMBERED HTTP_ROUTE_CHANGED VALIDATION_TIGHTENED FIELD_BEHAVIOR_CHANGED PRESENCE_CHANGED FIELD_RENAMED ENUM_VALUE_RENAMED PACKAGE_RENAMED TYPE_REPLACED MESSAGE_REMOVED NOT_RESERVED NUMBER_REUSED NAME_REUSED HTTP_ROUTE_SHADOWED OPTION_CHANGED FIELD_REMOVED ENUM_VALUE_REMOVED ENUM_REMOVED GENERATED_CODE_CHANGED ADDED DEPRECATED EDITED AVRO_TYPE_NOT_READABLE AVRO_UNION_NOT_READABLE AVRO_DEFAULT_MISSING AVRO_VALUE_NOT_READABLE AVRO_VALUES_AFFECTED JSON_SCHEMA_VALUE_REJECTED JSON_SCHEMA_VALUES_AFFECTED REGISTRY_REJECTS ALWAYS_INCOMPATIBLE UNKNOWN_STRATEGY SCHEMA_RECONSTRUCTION_FAILED COPY_CONFLICT HISTORY_REWRITTEN FILE_SKIPPED SETTINGS_CHANGED" -- "${cur}"))
                    return 0
                    ;;
                --root)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --exclude)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --json-schemas)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --proto-path)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                -I)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --input-type)
                    COMPREPLY=($(compgen -W "proto descriptor-set native registry avro json-schema" -- "${cur}"))
                    return 0
                    ;;
                --max-input-size)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --registry)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --client-cert)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --timeout)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --config)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --format)
                    COMPREPLY=($(compgen -W "text short json markdown github gitlab sarif junit broker" -- "${cur}"))
                    return 0
                    ;;
                --report)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --output)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                -o)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --color)
                    COMPREPLY=($(compgen -W "auto always never" -- "${cur}"))
                    return 0
                    ;;
                --as)
                    COMPREPLY=($(compgen -W "test register consume" -- "${cur}"))
                    return 0
                    ;;
                --checker)
                    COMPREPLY=($(compgen -W "advanced root-name" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__completions)
            opts="-h --help bash elvish fish powershell zsh"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__diff)
            opts="-I -o -q -v -h --format --profile --strategy --root --exclude --json-schemas --proto-path --input-type --max-input-size --registry --client-cert --timeout --config --no-config --output --color --deny --quiet --verbose --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --format)
                    COMPREPLY=($(compgen -W "text markdown json" -- "${cur}"))
                    return 0
                    ;;
                --profile)
                    COMPREPLY=($(compgen -W "wire standard json api pulsar confluent" -- "${cur}"))
                    return 0
                    ;;
                --strategy)
                    COMPREPLY=($(compgen -W "BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE ALWAYS_COMPATIBLE ALWAYS_INCOMPATIBLE" -- "${cur}"))
                    return 0
                    ;;
                --root)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --exclude)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --json-schemas)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --proto-path)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                -I)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --input-type)
                    COMPREPLY=($(compgen -W "proto descriptor-set native registry avro json-schema" -- "${cur}"))
                    return 0
                    ;;
                --max-input-size)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --registry)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --client-cert)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --timeout)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --config)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --output)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                -o)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --color)
                    COMPREPLY=($(compgen -W "auto always never" -- "${cur}"))
                    return 0
                    ;;
                --deny)
                    COMPREPLY=($(compgen -W "warnings accepted ROOT_MESSAGE_CHANGED FIELD_NUMBER_CHANGED REQUIRED_FIELD_NOT_GUARANTEED ONEOF_CONFLICT MAP_CHANGED CARDINALITY_CHANGED TYPE_CHANGED DEFAULT_CHANGED UTF8_VALIDATION_ADDED ENUM_VALUE_NOT_READABLE SERVICE_REMOVED METHOD_REMOVED METHOD_STREAMING_CHANGED JSON_NAME_CHANGED JSON_ENUM_VALUE_RENAMED JSON_FORM_CHANGED NOT_COMPARED UNSUPPORTED_FEATURE COMPARISON_LIMIT_EXCEEDED ENUM_VALUE_RENUMBERED HTTP_ROUTE_CHANGED VALIDATION_TIGHTENED FIELD_BEHAVIOR_CHANGED PRESENCE_CHANGED FIELD_RENAMED ENUM_VALUE_RENAMED PACKAGE_RENAMED TYPE_REPLACED MESSAGE_REMOVED NOT_RESERVED NUMBER_REUSED NAME_REUSED HTTP_ROUTE_SHADOWED OPTION_CHANGED FIELD_REMOVED ENUM_VALUE_REMOVED ENUM_REMOVED GENERATED_CODE_CHANGED ADDED DEPRECATED EDITED AVRO_TYPE_NOT_READABLE AVRO_UNION_NOT_READABLE AVRO_DEFAULT_MISSING AVRO_VALUE_NOT_READABLE AVRO_VALUES_AFFECTED JSON_SCHEMA_VALUE_REJECTED JSON_SCHEMA_VALUES_AFFECTED REGISTRY_REJECTS ALWAYS_INCOMPATIBLE UNKNOWN_STRATEGY SCHEMA_RECONSTRUCTION_FAILED COPY_CONFLICT HISTORY_REWRITTEN FILE_SKIPPED SETTINGS_CHANGED" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__explain)
            opts="-h --color --help ROOT_MESSAGE_CHANGED FIELD_NUMBER_CHANGED REQUIRED_FIELD_NOT_GUARANTEED ONEOF_CONFLICT MAP_CHANGED CARDINALITY_CHANGED TYPE_CHANGED DEFAULT_CHANGED UTF8_VALIDATION_ADDED ENUM_VALUE_NOT_READABLE SERVICE_REMOVED METHOD_REMOVED METHOD_STREAMING_CHANGED JSON_NAME_CHANGED JSON_ENUM_VALUE_RENAMED JSON_FORM_CHANGED NOT_COMPARED UNSUPPORTED_FEATURE COMPARISON_LIMIT_EXCEEDED ENUM_VALUE_RENUMBERED HTTP_ROUTE_CHANGED VALIDATION_TIGHTENED FIELD_BEHAVIOR_CHANGED PRESENCE_CHANGED FIELD_RENAMED ENUM_VALUE_RENAMED PACKAGE_RENAMED TYPE_REPLACED MESSAGE_REMOVED NOT_RESERVED NUMBER_REUSED NAME_REUSED HTTP_ROUTE_SHADOWED OPTION_CHANGED FIELD_REMOVED ENUM_VALUE_REMOVED ENUM_REMOVED GENERATED_CODE_CHANGED ADDED DEPRECATED EDITED AVRO_TYPE_NOT_READABLE AVRO_UNION_NOT_READABLE AVRO_DEFAULT_MISSING AVRO_VALUE_NOT_READABLE AVRO_VALUES_AFFECTED JSON_SCHEMA_VALUE_REJECTED JSON_SCHEMA_VALUES_AFFECTED REGISTRY_REJECTS ALWAYS_INCOMPATIBLE UNKNOWN_STRATEGY SCHEMA_RECONSTRUCTION_FAILED COPY_CONFLICT HISTORY_REWRITTEN FILE_SKIPPED SETTINGS_CHANGED BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE ALWAYS_COMPATIBLE PIP-246"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --color)
                    COMPREPLY=($(compgen -W "auto always never" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help)
            opts="check accept diff audit inspect init explain man completions help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__accept)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__audit)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__check)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__completions)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__diff)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__explain)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__help)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__init)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__inspect)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__help__subcmd__man)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__init)
            opts="-n -h --print --standalone --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__inspect)
            opts="-I -o -q -v -h --root --proto-path --input-type --max-input-size --registry --client-cert --timeout --format --output --color --quiet --verbose --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --root)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --proto-path)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                -I)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --input-type)
                    COMPREPLY=($(compgen -W "proto descriptor-set native registry avro json-schema" -- "${cur}"))
                    return 0
                    ;;
                --max-input-size)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --registry)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --client-cert)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --timeout)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --format)
                    COMPREPLY=($(compgen -W "text json" -- "${cur}"))
                    return 0
                    ;;
                --output)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                -o)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --color)
                    COMPREPLY=($(compgen -W "auto always never" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        protoward__subcmd__man)
            opts="-h --help check accept diff audit inspect init explain man completions"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
    esac
}

if [[ "${BASH_VERSINFO[0]}" -eq 4 && "${BASH_VERSINFO[1]}" -ge 4 || "${BASH_VERSINFO[0]}" -gt 4 ]]; then
    complete -F _protoward -o nosort -o bashdefault -o default protoward
else
    complete -F _protoward -o bashdefault -o default protoward
fi
