version: v2
modules:
  - path: proto
breaking:
  use:
    - WIRE_JSON
  ignore_unstable_packages: true
