# Publishes a version when its tag is pushed: see docs/contributing/releasing.md.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  licenses:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # The script reads the targets and the version of Zig from this file.
      - run: .ci/third-party-licenses
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: licenses
          path: THIRD-PARTY-LICENSES
          if-no-files-found: error

  build:
    needs: licenses
    strategy:
      matrix:
        include:
          # Zig links with old versions of the C library, so that the program also runs on old systems.
          - { target: x86_64-unknown-linux-gnu, os: ubuntu-24.04, options: --zig }
          - { target: aarch64-unknown-linux-gnu, os: ubuntu-24.04, options: --zig }
          - { target: x86_64-unknown-linux-musl, os: ubuntu-24.04, options: --zig }
          - { target: aarch64-unknown-linux-musl, os: ubuntu-24.04, options: --zig }
          - { target: x86_64-apple-darwin, os: macos-latest }
          - { target: aarch64-apple-darwin, os: macos-latest }
          - { target: x86_64-pc-windows-msvc, os: windows-latest }
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    env:
      TARGET: ${{ matrix.target }}
      OPTIONS: ${{ matrix.options }}
      # Windows does not come with VCRUNTIME140.dll, so link the C runtime statically.
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: licenses
      - name: Compare Cargo.toml with the tag and the repository
        run: |
          grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
          grep -Fx "repository = \"$GITHUB_SERVER_URL/$GITHUB_REPOSITORY\"" Cargo.toml
      - name: Prepare the README for PyPI
        run: |
          .ci/pypi-readme "$GITHUB_REPOSITORY" "$GITHUB_REF_NAME" < README.md > "$RUNNER_TEMP/README.md"
          cp "$RUNNER_TEMP/README.md" README.md
          # A published README cannot be changed.
          if grep -F "Nothing is published yet" README.md; then exit 1; fi
      - name: Build the wheel and the archive
        run: |
          rustup target add "$TARGET"
          # maturin accepts any later Zig, but adapts the linker's arguments to the versions that it knows. Update both together.
          # shellcheck disable=SC2086
          pipx run uv==0.13.15 tool run --from 'maturin[zig]==1.16.0' --with ziglang==0.16.0 \
            maturin build --profile dist --target "$TARGET" --out dist $OPTIONS
          # pyproject.toml does not require the notices, so look for them among the wheel's file names.
          grep -F .dist-info/licenses/THIRD-PARTY-LICENSES dist/*.whl
          program=protoward
          if [[ $TARGET = *windows* ]]; then program=protoward.exe; fi
          tar -czf "dist/protoward-$TARGET.tar.gz" LICENSE NOTICE THIRD-PARTY-LICENSES -C "target/$TARGET/dist" "$program"
      - name: Check that the binary needs no Visual C++ runtime
        # The runner has that library, so running the binary would not show this.
        if: ${{ contains(matrix.target, 'windows') }}
        run: if grep -qi vcruntime140.dll "target/$TARGET/dist/protoward.exe"; then exit 1; fi
      - name: Run the binary in a git repository
        # The Linux runners are x86-64. The macOS runners execute both architectures, with Rosetta.
        if: ${{ !startsWith(matrix.target, 'aarch64-unknown-linux') }}
        run: .ci/test-binary "target/$TARGET/dist/protoward"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ matrix.target }}
          path: dist
          if-no-files-found: error

  github:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write # creates the release
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          path: dist
          merge-multiple: true
      - working-directory: dist
        run: |
          sha256sum -- *.tar.gz > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag \
            --notes "[Changes]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)" \
            SHA256SUMS ./*.tar.gz ../docs/protoward.schema.json
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  pypi:
    needs: build
    runs-on: ubuntu-24.04
    environment: pypi
    permissions:
      id-token: write # proves to PyPI that this workflow may publish
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          path: dist
          merge-multiple: true
      - run: pipx run uv==0.13.15 publish --trusted-publishing always dist/*.whl
