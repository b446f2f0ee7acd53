# All tiers with GOMQ_LONG: campaigns of faults, long random tests, and the bounds on time.
name: weekly
on:
  schedule:
    - cron: "43 4 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      # A hosted runner ends a job after six hours, and one file may take two.
      matrix:
        tier: [quick, full, nightly]
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v2
      - run: npm run build
      - run: sudo env "PATH=$PATH" node tools/test-support/dist/install-programs.js ${{ matrix.tier }}
      # One file at a time, because the bounds on time need a quiet machine.
      - run: >-
          sudo env "PATH=$PATH" GOMQ_LONG=1
          npm test -- --mode=${{ matrix.tier }} --shard=${{ matrix.shard }}/8 --maxWorkers=1
