# Runs every suite whole. The gate runs only samples of the long ones.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    uses: ./.github/workflows/gate.yml
    with:
      task: full --keep-going
