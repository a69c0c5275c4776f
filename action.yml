# The action downloads no dependencies. To check updates of `buf.lock`, install buf and run this in a step before it:
#
#   buf build
#   for commit in $(git log -10 --format=%H -- '*buf.lock'); do buf build ".git#ref=$commit" || true; done
#
# To check updates of submodules, set `submodules: recursive` and `fetch-depth: 0` in the checkout step.
name: protoward
description: Checks whether a change to Protobuf, Avro or JSON schemas breaks readers or writers on other versions
inputs:
  args:
    description: The arguments, separated by spaces and without quotes
    default: check --format github
  summary:
    description: Whether to add the report to the summary of the job
    default: "true"
  comment:
    description: Whether to keep a comment with the report on the pull request. This needs the permission `pull-requests` to be `write`
    default: "false"
  token:
    description: The token for the comment, and for fetching what a shallow or sparse checkout lacks
    default: ${{ github.token }}
runs:
  using: composite
  steps:
    - name: Fetch the history
      shell: bash
      env:
        TOKEN: ${{ inputs.token }}
      run: |
        # shellcheck disable=SC2016
        helper='!credentials() { echo username=x-access-token; echo "password=$TOKEN"; }; credentials'
        git() { command git -c "credential.$GITHUB_SERVER_URL.helper=$helper" "$@"; }

        # Only the history shows whether a new number was used before. The merge commit of a pull request is on no branch.
        if [[ $(git rev-parse --is-shallow-repository 2> /dev/null) = true ]]; then
          git fetch --quiet --unshallow --force --tags --no-recurse-submodules \
            origin '+refs/heads/*:refs/remotes/origin/*' "$(git rev-parse HEAD)" ||
            echo "::warning title=protoward::Cannot fetch the history. Set 'fetch-depth: 0' in the checkout step."
        fi

        # With `sparse-checkout` or `filter`, the clone only has the contents of the files that are checked out.
        git config remote.origin.partialclonefilter > /dev/null || exit 0
        versions() {
          git log -m --raw --no-abbrev --no-renames --format= "${@:2}" | { grep -iE "$1" || true; } | cut -d' ' -f3,4 | tr ' ' '\n'
        }
        {
          # Symlinks, sources and settings are small. Other files can be large, so only those of this change are fetched.
          versions ' 120000 |\.protoward/|(\.proto|\.av(sc|dl|pr)|protoward\.toml|buf\.[a-z.]+)"?$' --all
          versions '\.(json|yaml|binpb|txtpb|pb|bin|desc|descriptor|dsc|fds|protoset|protobin)(\.gz|\.zst)?"?$' -1 --first-parent
        } | sed '/^0*$/d' | sort -u |
          git -c fetch.negotiationAlgorithm=noop fetch --quiet --no-tags --no-write-fetch-head --no-recurse-submodules --stdin origin ||
          echo "::warning title=protoward::Cannot fetch the earlier schemas. Remove 'sparse-checkout' and 'filter' from the checkout step."

    - name: Run protoward
      shell: bash
      env:
        ARGS: ${{ inputs.args }}
        SUMMARY: ${{ inputs.summary }}
      run: |
        # If the program ends before it writes a report, an earlier one must not stay.
        report=$RUNNER_TEMP/protoward.md
        echo '### ❓ protoward: no report, see the log of the job' > "$report"
        trap 'if [[ $SUMMARY = true ]]; then cat "$report" >> "$GITHUB_STEP_SUMMARY"; fi' EXIT

        # Download the release that belongs to this version of the action. GitHub does not tell an action which version it is.
        field() { sed -n "s/^$1 = \"\(.*\)\"$/\1/p" "$GITHUB_ACTION_PATH/Cargo.toml"; }
        case $RUNNER_OS-$RUNNER_ARCH in
          Linux-X64) target=x86_64-unknown-linux-gnu ;;
          Linux-ARM64) target=aarch64-unknown-linux-gnu ;;
          macOS-X64) target=x86_64-apple-darwin ;;
          macOS-ARM64) target=aarch64-apple-darwin ;;
          Windows-*) target=x86_64-pc-windows-msvc ;;
          *) target=unknown ;;
        esac
        release=$(field repository)/releases/download/v$(field version)
        archive=protoward-$target.tar.gz
        bin=$RUNNER_TEMP/protoward/bin
        mkdir -p "$bin"
        download() { curl -fsL --retry 3 "$release/$1" > "$bin/$1" 2> /dev/null; }
        sha256() { if command -v sha256sum > /dev/null; then sha256sum; else shasum -a 256; fi; }
        if download "$archive" && download SHA256SUMS; then
          checksum=$(sha256 < "$bin/$archive")
          if ! grep -qFx "${checksum%% *}  $archive" "$bin/SHA256SUMS"; then
            echo "::error title=protoward::$archive does not match the checksum of its release"
            exit 2
          fi
          # `tar -C` would treat the backslashes of a Windows path as escapes.
          (cd "$bin" && tar -xzf "$archive")
        else
          echo "No prebuilt binary is available: building from source"
          # Not in the user's directory, whose settings for Rust would apply.
          (cd "$GITHUB_ACTION_PATH" && cargo install --locked --path . --root "$RUNNER_TEMP/protoward")
        fi
        set -f # Arguments such as git:v* are not file names.
        # shellcheck disable=SC2086
        set -- $ARGS
        case ${1-} in
          check | audit) "$bin/protoward" "$1" --report "markdown=$report" "${@:2}" ;;
          *) SUMMARY=false; "$bin/protoward" "$@" ;;
        esac

    - name: Comment on the pull request
      if: ${{ !cancelled() && inputs.comment == 'true' && github.event.pull_request.number }}
      shell: bash
      env:
        GH_TOKEN: ${{ inputs.token }}
        GH_ENTERPRISE_TOKEN: ${{ inputs.token }}
        NUMBER: ${{ github.event.pull_request.number }}
        MATRIX: ${{ toJSON(matrix) }}
      run: |
        export GH_HOST=${GITHUB_SERVER_URL#https://} GH_REPO=$GITHUB_REPOSITORY
        # Each use of the action has its own comment. Anyone can copy the marker, so the author counts, too.
        marker="<!-- protoward $(cksum <<< "$GITHUB_WORKFLOW $GITHUB_JOB $GITHUB_ACTION $MATRIX") -->"
        body=$RUNNER_TEMP/protoward-comment.md
        { echo "$marker"; cat "$RUNNER_TEMP/protoward.md"; } > "$body"
        comment() {
          own="[.comments[] | select(.viewerDidAuthor and (.body | startswith(\"$marker\")))][0].url // empty"
          url=$(gh pr view "$NUMBER" --json comments --jq "$own") || return
          if [[ $url ]]; then
            gh api --silent --method PATCH "repos/$GH_REPO/issues/comments/${url##*-}" --field "body=@$body"
          else
            gh api --silent --method POST "repos/$GH_REPO/issues/$NUMBER/comments" --field "body=@$body"
          fi
        }
        comment || echo "::warning title=protoward::Cannot comment. This needs 'pull-requests: write', which forks never get."
