# A sweep on eight runners of GitHub Actions, every night. Put it into .github/workflows/ of your repository,
# and set the variable FAULTLAB_REPOSITORY to the address of a copy of Faultlab.
name: sweep
on:
  schedule:
    - cron: "0 3 * * *"
  workflow_dispatch:

jobs:
  part:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8]
    env:
      # GitHub gives these numbers to workflows only, and not to programs.
      STRATEGY_JOB_INDEX: ${{ strategy.job-index }}
      STRATEGY_JOB_TOTAL: ${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v4
      - run: cargo install --git "${{ vars.FAULTLAB_REPOSITORY }}" --locked
      # 1 says that a property broke, which is a result: the job `result` reports it.
      - run: faultlab sweep storm.toml --seeds 1000000 --part auto --quiet || [ $? -eq 1 ]
      - uses: actions/upload-artifact@v4
        with:
          name: part-${{ strategy.job-index }}
          path: out

  result:
    needs: part
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: cargo install --git "${{ vars.FAULTLAB_REPOSITORY }}" --locked
      - uses: actions/download-artifact@v4
        with:
          pattern: part-*
          merge-multiple: true
          path: out
      - run: faultlab merge out/raft/storm
