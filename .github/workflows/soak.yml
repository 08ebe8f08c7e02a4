# Runs `.ci/run soak` every night, with a new seed. The log begins and ends with the seed.
name: soak
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  soak:
    uses: ./.github/workflows/ci.yml
    with:
      stages: '["soak"]'
      seed: new
