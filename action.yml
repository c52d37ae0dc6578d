name: Faultlab
description: Run the scenarios that guard your architecture, and show what a pull request makes worse
branding: { icon: activity, color: orange }
inputs:
  paths:
    description: Scenario files and folders to run. The default is `scenarios`, unless `architecture` or `import` is given
    default: ""
  architecture:
    description: A scenario of services. On a pull request, its failures are compared with those of the base branch
    default: ""
  import:
    description: In place of `architecture`, the arguments of `faultlab import`, such as k8s/ --corrections corrections.toml
    default: ""
  impact-options:
    description: More options of `faultlab impact`
    default: ""
  token:
    description: The token with which the comparison is posted as a comment. With an empty one it is only in the summary of the job
    default: ${{ github.token }}
  options:
    description: More options of `faultlab run`
    default: ""
  version:
    description: A published version to install from PyPI, such as 0.5.0 or >=0.5. Without it the action compiles its own source
    default: ""
runs:
  using: composite
  steps:
    - if: inputs.version != ''
      shell: bash
      # A bare version needs an operator before it.
      run: |
        case $VERSION in [0-9]* | v[0-9]*) VERSION="==$VERSION" ;; esac
        python3 -m pip install --quiet --user "faultlab$VERSION"
      env:
        VERSION: ${{ inputs.version }}
    # `hashFiles` sees only the workspace, and the action's source lies outside of it.
    - if: inputs.version == ''
      id: source
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        # All files count: the command also contains the lessons, pages of the book and their translations.
        files=$(find . \( -name .git -o -name target -o -name node_modules -o -path ./out \) -prune -o -type f -print | LC_ALL=C sort)
        contents=$(git hash-object --no-filters --stdin-paths <<< "$files")
        # A binary needs the system libraries of the image that built it.
        echo "key=faultlab-$RUNNER_OS-$RUNNER_ARCH-${ImageOS:-}-$(git hash-object --stdin <<< "$files $contents")" >> "$GITHUB_OUTPUT"
    - if: inputs.version == ''
      id: cache
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/faultlab
        key: ${{ steps.source.outputs.key }}
    - if: inputs.version == '' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: cargo install --path "$GITHUB_ACTION_PATH" --locked --root "$RUNNER_TEMP/faultlab"
    # The build is saved before the scenarios run, so that a failed scenario does not lose it.
    - if: inputs.version == '' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/faultlab
        key: ${{ steps.source.outputs.key }}
    - if: inputs.version == ''
      shell: bash
      run: echo "$RUNNER_TEMP/faultlab/bin" >> "$GITHUB_PATH"
    - if: inputs.paths != '' || (inputs.architecture == '' && inputs.import == '')
      shell: bash
      # Several paths and options are separate words on purpose.
      run: PATH="${VERSION:+$(python3 -m site --user-base)/bin:}$PATH" faultlab run $PATHS --github --junit faultlab.xml $OPTIONS
      env:
        VERSION: ${{ inputs.version }}
        PATHS: ${{ inputs.paths || 'scenarios' }}
        OPTIONS: ${{ inputs.options }}
    # A scenario that has failed does not hide the comparison.
    - if: ${{ !cancelled() && (inputs.architecture != '' || inputs.import != '') }}
      shell: bash
      run: PATH="${VERSION:+$(python3 -m site --user-base)/bin:}$PATH" bash "$GITHUB_ACTION_PATH/xtask/packaging/compare"
      env:
        VERSION: ${{ inputs.version }}
        ARCHITECTURE: ${{ inputs.architecture }}
        IMPORT: ${{ inputs.import }}
        OPTIONS: ${{ inputs.impact-options }}
        BASE: ${{ github.event.pull_request.base.sha }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
        GH_TOKEN: ${{ inputs.token }}
