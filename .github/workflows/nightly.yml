# The third tier of tests: installs, Kubernetes, other runtimes, long faults, and many seeds.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version-file: .node-version
          package-manager-cache: false
      # The tests install Bun, Deno, Helm and the programs of Kubernetes from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      # As root they install the other programs, and make namespaces for pods. Each night has other seeds.
      - run: sudo env "PATH=$PATH" "GOMQ_FIRST_SEED=${GITHUB_RUN_NUMBER}000" npm run test:nightly
