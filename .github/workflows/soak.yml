# Runs `.ci/run soak` every night, and before a release. The log begins and ends with the seed.
name: soak
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  soak:
    uses: ./.github/workflows/ci.yml
    with:
      stages: '["soak"]'
